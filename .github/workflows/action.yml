name: action

# `action.yml` as others use it.
on:
  push:
    branches: [main]
    paths: [action.yml, ".ci/github/action-*", .github/workflows/action.yml]
  pull_request:
    paths: [action.yml, ".ci/github/action-*", .github/workflows/action.yml]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  search:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable

      # The protocol that is searched by default has known bugs.
      - name: Search
        id: highwater
        uses: ./
        continue-on-error: true
        with:
          arguments: search --seed 1

      - name: Look at what came of it
        env:
          VERDICT: ${{ steps.highwater.outputs.verdict }}
          FINDINGS: ${{ steps.highwater.outputs.findings }}
        run: |
          [ "$VERDICT" = violated ]
          ls "$FINDINGS"/*.json
