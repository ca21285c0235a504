name: slow-jobs

# Each job runs when its files change, and every night.
on:
  push:
  pull_request:
  schedule:
    - cron: "7 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always

jobs:
  choose:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      jobs: ${{ steps.changed.outputs.jobs }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0

      - id: changed
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: echo "jobs=$(bash .ci/changed "$BASE")" >>"$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.job }}
    needs: choose
    if: needs.choose.outputs.jobs != '[]'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.choose.outputs.jobs) }}
    steps:
      - uses: actions/checkout@v7

      - run: bash .ci/run ${{ matrix.job }}
