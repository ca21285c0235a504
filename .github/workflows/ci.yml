name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  CARGO_TERM_COLOR: always

jobs:
  checks:
    name: ${{ matrix.job }} on ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - { job: lints, system: ubuntu-24.04, command: bash .ci/run lints }
          - { job: tests, system: ubuntu-24.04, command: bash .ci/run tests }
          - { job: kafka-code, system: ubuntu-24.04, command: bash .ci/run kafka-code }
          - { job: isr-ops, system: ubuntu-24.04, command: bash .ci/run isr-ops }
          # `.ci/run` selects its own version of Rust. Most users have the latest.
          - { job: latest-rust, system: ubuntu-24.04, command: cargo test --release --workspace }
          - { job: latest-rust, system: macos-15, command: cargo test --release --workspace }
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable
          rustc --version
          echo "RUSTC_KEY=$(rustc --version | git hash-object --stdin | cut -c 1-16)" >> "$GITHUB_ENV"

      - uses: ./.github/actions/toolchains

      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            ~/.cargo/git/db
            target
            fuzz/target
          key: cargo-${{ matrix.job }}-${{ runner.os }}-${{ env.RUSTC_KEY }}-${{ hashFiles('Cargo.lock', 'fuzz/Cargo.lock', '.ci/run') }}
          restore-keys: |
            cargo-${{ matrix.job }}-${{ runner.os }}-${{ env.RUSTC_KEY }}-

      - name: Run the checks
        run: ${{ matrix.command }}
