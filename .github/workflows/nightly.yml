name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      duration:
        description: How long searches and fuzz targets run, as in 40m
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
  search:
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: nightly-1, job: search --shard 1/4 --corpus corpus --fuzz-dir fuzz }
          - { name: nightly-2, job: search --shard 2/4 --corpus corpus --fuzz-dir fuzz }
          - { name: nightly-3, job: search --shard 3/4 --corpus corpus --fuzz-dir fuzz }
          - { name: nightly-4, job: search --shard 4/4 --corpus corpus --fuzz-dir fuzz }
          - { name: isr-distributed, job: "search --model isr:distributed" }
          - { name: kafka-code, job: kafka-code }
          - { name: history_file, job: parser history_file }
          - { name: trace_file, job: parser trace_file }
          - { name: segment_file, job: parser segment_file }
    steps:
      - uses: actions/checkout@v7

      # Restored and saved apart, so that what a failing night has learned is not lost.
      - name: Restore the corpora of earlier nights
        uses: actions/cache/restore@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-${{ matrix.name }}-${{ github.run_id }}
          restore-keys: fuzz-corpus-${{ matrix.name }}-

      - run: bash .ci/night ${{ matrix.job }}

      - name: Save the corpora
        if: always() && matrix.name != 'kafka-code'
        uses: actions/cache/save@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-${{ matrix.name }}-${{ github.run_id }}

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: out
          if-no-files-found: ignore

  issues:
    needs: search
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      issues: write
    strategy:
      fail-fast: false
      matrix:
        searches: ["nightly-*", isr-distributed, kafka-code]
    steps:
      - uses: actions/checkout@v7

      - uses: actions/download-artifact@v8
        with:
          pattern: ${{ matrix.searches }}
          path: shards

      - run: bash .ci/night issues shards
        env:
          GH_TOKEN: ${{ github.token }}
