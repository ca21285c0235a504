name: toolchains
description: Installs the Python, JDK and Node.js that the scripts of `.ci` expect. They select Rust and Go themselves.

runs:
  using: composite
  steps:
    - uses: actions/setup-python@v6
      with:
        python-version: "3.15"

    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25

    - uses: actions/setup-node@v7
      with:
        node-version: 26
