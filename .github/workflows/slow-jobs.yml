name: slow-jobs

# Each job runs when its files change.
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

# A push checks only its own commits, so the next one does not supersede it.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

env:
  CARGO_TERM_COLOR: always

jobs:
  choose:
    runs-on: ubuntu-24.04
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
        run: |
          jobs=$(bash .ci/github/changed "$BASE")
          echo "jobs=$jobs" >>"$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.job }}
    needs: choose
    if: needs.choose.outputs.jobs != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.choose.outputs.jobs) }}
    steps:
      - uses: actions/checkout@v7

      - uses: ./.github/actions/toolchains

      - run: bash .ci/run ${{ matrix.job }}
