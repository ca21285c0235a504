name: mutants

on:
  schedule:
    - cron: "41 3 * * 6"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false

env:
  CARGO_TERM_COLOR: always

# With pipefail, so that no exit code is lost.
defaults:
  run:
    shell: bash

jobs:
  mutate:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        part: [invariants, explore, search, scenario, model, isr, nodes, protocol]
        shard: [0, 1, 2, 3]
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust and cargo-mutants
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable
          cargo install cargo-mutants --locked

      - name: Mutate, and ask the tests
        env:
          PART: ${{ matrix.part }}
          SHARD: ${{ matrix.shard }}/4
        run: bash .ci/mutants "$PART" --shard "$SHARD" --sharding round-robin

      - name: Show what no test noticed
        if: always()
        env:
          PART: ${{ matrix.part }}
        run: |
          for list in missed timeout; do
            file=target/mutants/$PART/mutants.out/$list.txt
            if [ -s "$file" ]; then
              printf '%s, %s:\n\n```text\n%s\n```\n' "$PART" "$list" "$(cat "$file")" >> "$GITHUB_STEP_SUMMARY"
            fi
          done

      - name: Keep what came out
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: mutants-${{ matrix.part }}-${{ matrix.shard }}
          path: target/mutants/${{ matrix.part }}/mutants.out
          if-no-files-found: warn
