name: nightly

# The time limits of the jobs add up to 150 minutes. A finding makes a search take up to half as long again.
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
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.limit }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: isr, for: 20m, limit: 45, job: search --corpus corpus --fuzz-dir fuzz }
          - { name: isr-distributed, for: 20m, limit: 45, job: "search --model isr:distributed" }
          - { name: kafka-code, for: 30m, limit: 55, job: kafka-code }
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

      - uses: ./.github/actions/toolchains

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
          name: found-${{ matrix.name }}
          path: out
          if-no-files-found: ignore

      - name: Hand the program to the job issues
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: program-${{ matrix.name }}
          path: target/release/highwater
          if-no-files-found: ignore
          retention-days: 1

  issues:
    needs: search
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read
      contents: read
      issues: write
    steps:
      - uses: actions/checkout@v7

      # The alarm must also sound if there is nothing to download.
      - uses: actions/download-artifact@v8
        continue-on-error: true
        with:
          pattern: found-*
          path: searches
          merge-multiple: true

      - uses: actions/download-artifact@v8
        continue-on-error: true
        with:
          pattern: program-*
          path: programs

      - name: Open issues
        run: |
          mkdir -p programs
          HIGHWATER=$(find programs -type f -name highwater -exec chmod +x {} \; -print -quit) \
            bash .ci/night issues searches isr isr-distributed kafka-code
        env:
          GH_TOKEN: ${{ github.token }}
