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

# With pipefail, so that no exit code is lost.
defaults:
  run:
    shell: bash

jobs:
  search:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7

      - name: Install stable and nightly Rust, and cargo-fuzz
        run: |
          rustup toolchain install stable --profile minimal
          rustup toolchain install nightly --profile minimal
          rustup default stable
          cargo install cargo-fuzz --locked

      # Restored and saved apart, so that what a failing night has learned is not lost.
      - name: Restore the corpora of earlier nights
        uses: actions/cache/restore@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-${{ matrix.shard }}-${{ github.run_id }}
          restore-keys: fuzz-corpus-${{ matrix.shard }}-

      - name: Look for violations
        env:
          DURATION: ${{ inputs.duration || '40m' }}
          SEED: ${{ github.run_id }}
          SHARD: ${{ matrix.shard }}/4
        run: |
          cargo run --release -- nightly --out out --for "$DURATION" \
            --seed "$SEED" --shard "$SHARD" --corpus corpus --fuzz-dir fuzz

      - name: Show the summary
        if: always()
        run: if [ -f out/summary.md ]; then cat out/summary.md >> "$GITHUB_STEP_SUMMARY"; fi

      - name: Save the corpora
        if: always()
        uses: actions/cache/save@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-${{ matrix.shard }}-${{ github.run_id }}

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: nightly-${{ matrix.shard }}
          path: out
          if-no-files-found: warn

  lost-acknowledgements:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    permissions:
      contents: read
      issues: write
    steps:
      - uses: actions/checkout@v7

      - name: Install stable and nightly Rust, and cargo-fuzz
        run: |
          rustup toolchain install stable --profile minimal
          rustup toolchain install nightly --profile minimal
          rustup default stable
          cargo install cargo-fuzz --locked

      - name: Restore the corpus of earlier nights
        uses: actions/cache/restore@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-fetch-${{ github.run_id }}
          restore-keys: fuzz-corpus-fetch-

      - name: Search and fuzz isr:fetch
        env:
          DURATION: ${{ inputs.duration || '40m' }}
          SEED: ${{ github.run_id }}
        run: cargo run --release -- nightly --model isr:fetch --out out --for "$DURATION" --seed "$SEED"

      - name: Save the corpus
        if: always()
        uses: actions/cache/save@v5
        with:
          path: fuzz/corpus
          key: fuzz-corpus-fetch-${{ github.run_id }}

      - name: Show the summary, and open an issue for each new cause
        if: always()
        env:
          GH_TOKEN: ${{ github.token }}
        run: cargo run --release -- report nightly out/summary.json --open-issues | tee -a "$GITHUB_STEP_SUMMARY"

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: isr-fetch
          path: out
          if-no-files-found: warn

  engines:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable

      - name: Test the engines, validate and play against generated truth, with new seeds
        env:
          SEED: ${{ github.run_id }}
        run: |
          export HIGHWATER_CASES=${SEED}00000..${SEED}30000
          PROPTEST_RNG_SEED=$SEED PROPTEST_CASES=2000000 cargo test --release --test main five_invariants -- --skip would
          cargo test --release --workspace --test own_models differential
          cargo test --release --workspace --test all play_mocks::a_harmed
          cargo test --release -p highwater-brokers never_clean
          cargo test --release -p highwater-history never_clean
          echo "# Highwater nightly: all agree with generated truth, seeds $HIGHWATER_CASES" >>"$GITHUB_STEP_SUMMARY"

      # The second test gets fewer seeds: each is a run of 200 steps for every rule of two protocols.
      - name: Test the checkers of nodes against naive ones, with new seeds
        env:
          SEED: ${{ github.run_id }}
        run: |
          export HIGHWATER_CASES=${SEED}00000..${SEED}99999
          cargo test --release -p highwater-nodes --lib linearizability
          echo "- linearizability of nodes: seeds $HIGHWATER_CASES" >>"$GITHUB_STEP_SUMMARY"
          export HIGHWATER_CASES=${SEED}00000..${SEED}05000
          cargo test --release --workspace --test own_models nodes::log_invariants
          cargo test --release --workspace --test all same_verdict
          echo "- log invariants of nodes and traces: seeds $HIGHWATER_CASES" >>"$GITHUB_STEP_SUMMARY"

  full-tests:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable

      - name: Run all tests at full size
        run: |
          HIGHWATER_FULL=1 cargo test --release --workspace
          echo "# Highwater nightly: all tests pass at full size" >>"$GITHUB_STEP_SUMMARY"

  known-bugs:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7

      - name: Install stable and nightly Rust, and cargo-fuzz
        run: |
          rustup toolchain install stable --profile minimal
          rustup toolchain install nightly --profile minimal
          rustup default stable
          cargo install cargo-fuzz --locked

      - name: Count the runs until each known bug is found
        run: |
          printf '# Highwater nightly: known bugs\n\n' >>"$GITHUB_STEP_SUMMARY"
          cargo bench --profile release -p highwater-benches --bench bugs -- --check | tee -a "$GITHUB_STEP_SUMMARY"

      - name: Count the executions until each fuzz target finds each bug
        if: always()
        run: bash benches/bugs/fuzz | tee -a "$GITHUB_STEP_SUMMARY"

  parsers:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        target: [history_file, trace_file, segment_file]
    steps:
      - uses: actions/checkout@v7

      - name: Install stable and nightly Rust, and cargo-fuzz
        run: |
          rustup toolchain install stable --profile minimal
          rustup toolchain install nightly --profile minimal
          rustup default stable
          cargo install cargo-fuzz --locked

      - name: Fuzz a parser
        env:
          TARGET: ${{ matrix.target }}
          # Each input is written to a file.
          TMPDIR: /dev/shm
        run: |
          mkdir -p fuzz/artifacts
          cargo +nightly fuzz run --sanitizer none "$TARGET" -- -max_total_time=1200 -timeout=60
          echo "# Highwater nightly: $TARGET found nothing" >>"$GITHUB_STEP_SUMMARY"

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: fuzz-${{ matrix.target }}
          path: fuzz/artifacts
          if-no-files-found: ignore

  kafka:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable

      - name: Make a real Kafka fail
        env:
          DURATION: ${{ inputs.duration || '40m' }}
          SEED: ${{ github.run_id }}
        run: bash .ci/play-kafka "$DURATION" "$SEED" out

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: kafka
          path: out
          if-no-files-found: warn

  kafka-code:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable

      - name: Search Kafka's own code
        env:
          DURATION: ${{ inputs.duration || '40m' }}
          SEED: ${{ github.run_id }}
        run: |
          mvn --quiet --file crates/kafka-driver/pom.xml dependency:copy-dependencies "-DoutputDirectory=$PWD/jars"
          # In an empty folder: corpus/ and fuzz/ belong to the built-in models.
          mkdir empty
          cd empty
          cargo run --release -- nightly --kafka ../jars --out ../out --for "$DURATION" --seed "$SEED"

      - name: Show the summary
        if: always()
        run: if [ -f out/summary.md ]; then cat out/summary.md >> "$GITHUB_STEP_SUMMARY"; fi

      - name: Keep what was found
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: kafka-code
          path: out
          if-no-files-found: warn

  risk:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7

      - name: Install stable Rust
        run: |
          rustup toolchain install stable --profile minimal
          rustup default stable

      - name: Play the losses and remedies of risk, and random cases, on a real Kafka
        env:
          RISK_SEED: ${{ github.run_id }}00
        run: bash .ci/play-risk out

      - name: Keep the scenarios and their results
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: risk
          path: out
          if-no-files-found: warn

  issues:
    needs: search
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      issues: write
    steps:
      - uses: actions/checkout@v7

      - uses: actions/download-artifact@v8
        with:
          pattern: nightly-*
          path: shards

      - name: Put the shards together, and open an issue for each new cause
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          # download-artifact makes a folder for each artifact, but none if there is only one.
          shopt -s globstar nullglob
          summaries=(shards/**/summary.json)
          if [ "${#summaries[@]}" -eq 0 ]; then
            echo 'FAILED: no shard uploaded a summary; see the logs of the job search' | tee -a "$GITHUB_STEP_SUMMARY" >&2
            exit 2
          fi
          cargo run --release -- report nightly "${summaries[@]}" --open-issues \
            | tee -a "$GITHUB_STEP_SUMMARY"
