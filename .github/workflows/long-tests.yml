name: long-tests

on:
  schedule:
    - cron: "47 2 * * *"
  workflow_dispatch:
    inputs:
      duration:
        description: How long each search on a real Kafka runs, as in 40m
        default: 40m

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false

env:
  CARGO_TERM_COLOR: always
  DURATION: ${{ inputs.duration || '40m' }}
  SEED: ${{ github.run_id }}

jobs:
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        name: [new-seeds, full-tests, known-bugs, fuzzed-bugs, kafka-mutants, play-kafka, play-risk]
    steps:
      - uses: actions/checkout@v7

      - run: bash .ci/night ${{ matrix.name }}

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: out
          if-no-files-found: ignore
