name: weekly

# The long checks, if anything has changed since their last run.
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
  DURATION: 15m
  SEED: ${{ github.run_id }}

jobs:
  last:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read
    outputs:
      commit: ${{ steps.last.outputs.commit }}
    steps:
      - id: last
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          commit=$(gh run list --workflow weekly.yml --branch "$GITHUB_REF_NAME" --json conclusion,headSha \
            --jq 'map(select(.conclusion == "success" or .conclusion == "failure"))[0].headSha // empty')
          echo "commit=$commit" >>"$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.job }}
    needs: last
    if: needs.last.outputs.commit != github.sha || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        job:
          - run browser
          - run fuzz
          - run go-servers
          - run guides
          - run kafka
          - run older-kafka
          - run package
          - run real-code
          - run workflows
          - night new-seeds
          - night full-tests
          - night proofs
          - night known-bugs
          - night fuzzed-bugs
          - night parser
          - night kafka-mutants
          - night play-kafka
          - night play-risk
          - night mutants invariants
          - night mutants explore
          - night mutants search
          - night mutants scenario
          - night mutants model
          - night mutants isr
          - night mutants nodes
          - night mutants prover
          - night mutants protocol
          - night mutants distributed
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0

      - name: Restore and save the corpora of the parsers
        if: matrix.job == 'night parser'
        uses: actions/cache@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-parsers-${{ github.run_id }}
          restore-keys: fuzz-corpus-parsers-

      - uses: ./.github/actions/toolchains

      - run: bash .ci/${{ matrix.job }}
        env:
          BASE: ${{ needs.last.outputs.commit }}

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.job }}
          path: |
            out
            target/mutants/*/mutants.out
          if-no-files-found: ignore

  # Toolchains change even if nothing here does.
  newest:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7

      - uses: mamba-org/setup-micromamba@v3

      - run: bash .ci/night newest

  alarm:
    needs: [last, check, newest]
    # A job that exceeds its time limit counts as cancelled.
    if: ${{ !cancelled() && (contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: read
      contents: read
      issues: write
    steps:
      - uses: actions/checkout@v7

      - run: bash .ci/night alarm
        env:
          GH_TOKEN: ${{ github.token }}
