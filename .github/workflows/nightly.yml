name: nightly

# The time limits of the jobs add up to 150 minutes. Disabling the rules of a model may take as long as its search.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}
  cancel-in-progress: false

env:
  CARGO_TERM_COLOR: always
  SEED: ${{ github.run_id }}

jobs:
  search:
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.limit }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: isr, for: 20m, limit: 50, job: search --corpus corpus --fuzz-dir fuzz }
          - { name: isr-distributed, for: 20m, limit: 50, job: "search --model isr:distributed" }
          - { name: kafka-code, for: 30m, limit: 40, job: kafka-code }
    steps:
      - uses: actions/checkout@v7

      # Restored and saved apart, so that what a failing night has learned is not lost.
      - name: Restore the corpora of earlier nights
        uses: actions/cache/restore@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-${{ matrix.name }}-run-${{ github.run_id }}
          # A prefix: without `run`, that of `isr` would also match `isr-distributed`.
          restore-keys: fuzz-corpus-${{ matrix.name }}-run-

      - run: bash .ci/night ${{ matrix.job }}
        env:
          DURATION: ${{ matrix.for }}
          OUT: out/${{ matrix.name }}

      - name: Save the corpora
        if: always() && matrix.name != 'kafka-code'
        uses: actions/cache/save@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-${{ matrix.name }}-run-${{ github.run_id }}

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
    timeout-minutes: 10
    permissions:
      actions: read
      contents: read
      issues: write
    steps:
      - uses: actions/checkout@v7

      - uses: actions/download-artifact@v8
        with:
          path: searches
          merge-multiple: true

      - run: bash .ci/night issues searches isr isr-distributed kafka-code
        env:
          GH_TOKEN: ${{ github.token }}
