// Runs the shell commands of every step of workflow files, as GitHub would, in a copy of the checkout:
// `node dry-run-workflows.mjs YAML_MODULE HIGHWATER FILE...`. Stand-ins replace the tools that need the
// network (rustup, gh) or take long (cargo). Searches take a second. .ci/run is skipped, because it calls
// this script. Exits with 1 if a step fails, or if a file uses something that this script does not support.
import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";

const [yamlModule, highwater, ...files] = process.argv.slice(2);
const { parse } = await import(pathToFileURL(path.resolve(yamlModule)));
const scratch = fs.mkdtempSync(path.join(tmpdir(), "dry-run-"));
process.on("exit", () => fs.rmSync(scratch, { recursive: true, force: true }));

/** The exit code of a step. The action searches a model with known bugs, and the shards get a planted finding. */
const exitCode = (run) => (/report nightly "\$\{summaries|action-run/.test(run) ? 1 : 0);

const STAND_INS = {
  cargo: `case "$*" in
    # A second is too short for a verdict on Kafka. The real command must accept its options and get an answer from
    # the driver; the stand-in then gives the verdict of a long run.
    "run --release -- play --kafka "*" --for 1s "*)
      shift 3; printed=$("$HIGHWATER" "$@"); code=$?; echo "$printed"
      [ $code -eq 0 ] || echo "$printed" | grep -qx undecided || { echo "$printed" >&2; exit $code; }
      case "$*" in *" producer.acks=1") exit 1;; esac;;
    # A night that was too short for a verdict gets more time.
    "run --release -- nightly "*)
      shift 3
      for time in 2s 20s 90s 400s; do
        "$HIGHWATER" $(echo "$*" | sed "s/--for 1s/--for $time/"); code=$?
        [ $code -eq 3 ] || break
      done
      exit $code;;
    "run --release -- "*) shift 3; exec "$HIGHWATER" "$@";;
    "install cargo-fuzz --locked") ;;
    "test --release --workspace --test own_models differential" | "test --release --workspace --test all play_mocks::a_harmed" | \\
    "test --release --workspace --test all same_verdict" | \\
    "test --release -p highwater-brokers never_clean" | "test --release -p highwater-history never_clean" | \\
    "test --release -p highwater-nodes --lib linearizability" | "test --release --workspace --test own_models nodes::log_invariants")
      [ "\${HIGHWATER_CASES%..*}" -lt "\${HIGHWATER_CASES#*..}" ];;
    "test --release --workspace" | "test --release --test main five_invariants -- --skip would") ;;
    "bench --profile release -p highwater-benches --bench bugs -- --check") ;;
    "pkgid --package highwater") echo 'path+file:///highwater#0.1.0';;
    "build --profile dist --locked --bin highwater --target "*)
      case "$8" in *-windows-*) exe=.exe;; *) exe=;; esac
      mkdir -p "target/$8/dist" && cp "$HIGHWATER" "target/$8/dist/highwater$exe";;
    "build --release --locked --bin highwater --manifest-path "*" --target-dir "*)
      mkdir -p "$9/release" && cp "$HIGHWATER" "$9/release/highwater";;
    "install cargo-mutants --locked"|"mutants --version") ;;
    # Writes the list of missed mutants, which a later step shows.
    "mutants --in-place "*)
      out=\${*#*--output }; out=\${out%% *}/mutants.out
      mkdir -p "$out" && echo 'src/a.rs:1:1: replace a with b' > "$out/missed.txt";;
    "+nightly fuzz build "*) ;;
    "+nightly fuzz run "*" -runs="*) echo 'VIOLATED on purpose' >&2; echo 'stat::number_of_executed_units: 1' >&2; exit 1;;
    "+nightly fuzz run "*) echo 'stat::number_of_executed_units: 1' >&2;;
    *) echo "cargo: not known here: $*" >&2; exit 64;;
  esac`,
  "7z": `[ "$1 $2" = "a -bso0" ] && echo packed > "$3"`,
  rustup: `case "$*" in
    "toolchain install stable --profile minimal"*|"toolchain install nightly --profile minimal"|"default stable") ;;
    *) echo "rustup: not known here: $*" >&2; exit 64;;
  esac`,
  gh: `[ -n "$GH_TOKEN" ] || { echo 'gh: not logged in' >&2; exit 4; }
  case "$1 $2" in
    "label create") ;;
    "issue list") ;;
    "issue create") cat >/dev/null; echo "$*" >> "$GH_LOG";;
    "release create") echo "$*" >> "$GH_LOG";;
    *) echo "gh: not known here: $*" >&2; exit 64;;
  esac`,
};

function fail(why) {
  throw new Error(why);
}
process.on("uncaughtException", ({ message }) => {
  console.error(`FAILED: ${message}`);
  process.exit(1);
});

const bin = path.join(scratch, "bin");
const ghLog = path.join(scratch, "gh.log");
fs.mkdirSync(bin);
fs.writeFileSync(ghLog, "");
for (const [name, script] of Object.entries(STAND_INS)) {
  fs.writeFileSync(path.join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

/** A copy of what is under version control, as a checkout would be. */
function checkOut(folder) {
  // Jobs take turns in one copy, because writing and deleting one for each takes minutes.
  if (fs.existsSync(folder)) {
    for (const words of [["checkout", "--quiet", "--", "."], ["clean", "-ffdxq"]]) execFileSync("git", words, { cwd: folder });
    return;
  }
  const tracked = execFileSync("git", ["ls-files", "-z"], { encoding: "utf8" }).split("\0");
  for (const file of tracked.filter((name) => name !== "" && fs.existsSync(name))) {
    fs.mkdirSync(path.join(folder, path.dirname(file)), { recursive: true });
    fs.copyFileSync(file, path.join(folder, file));
  }
  fs.writeFileSync(path.join(folder, ".ci/run"), "exit 0\n");
  for (const words of [["init", "--quiet"], ["add", "--all", "--force"]]) execFileSync("git", words, { cwd: folder });
}

/** Replaces the expressions in a text by their values. `named` has the values of matrix, step outputs and inputs. */
function evaluate(text, env, named) {
  const values = {
    "github.run_id": "1",
    "github.token": "token",
    "github.ref_name": "v0.1.0",
    "github.action_ref": "",
    "github.action_repository": "",
    "inputs.duration || '40m'": "1s",
    "runner.os": "Linux",
    "hashFiles('Cargo.lock')": "digest",
  };
  for (const [name, value] of Object.entries(named)) values[name] = String(value);
  for (const [name, value] of Object.entries(env)) values[`env.${name}`] = value;
  return String(text).replaceAll(/\$\{\{\s*(.*?)\s*\}\}/g, (_, expression) => {
    return values[expression] ?? fail(`no value for the expression ${expression}`);
  });
}

/** What an action does, as far as later steps depend on it. */
function act(uses, given, folder, artifacts) {
  const [action] = uses.split("@");
  const place = given.path === undefined ? undefined : path.resolve(folder, given.path.split("\n")[0]);
  switch (action) {
    case "actions/checkout":
    case "actions/cache":
    case "actions/cache/restore":
      return;
    case "actions/cache/save":
      if (!fs.existsSync(place)) fail(`${uses}: there is no ${given.path}`);
      return;
    case "actions/upload-artifact":
      if (!fs.existsSync(place)) fail(`${uses}: there is no ${given.path}`);
      fs.cpSync(place, path.join(artifacts, given.name), { recursive: true });
      return;
    case "actions/download-artifact": {
      const prefix = given.pattern.replace(/\*$/, "");
      const names = fs.readdirSync(artifacts).filter((one) => one.startsWith(prefix));
      for (const name of names) {
        const own = given["merge-multiple"] === "true" || names.length === 1 ? "" : name;
        fs.cpSync(path.join(artifacts, name), path.join(place, own), { recursive: true });
      }
      return;
    }
    default:
      fail(`the action ${uses} is not known here`);
  }
}

/** Whether a step runs, by its `if`. Fails for conditions that this script does not support. */
function isMeant(step, hasFailed, outputs, title) {
  const [, output] = /^always\(\) && (steps\.[\w.]+) != ''$/.exec(step.if ?? "") ?? [];
  if (output !== undefined) return (outputs[output] ?? "") !== "";
  if (![undefined, "always()"].includes(step.if)) fail(`${title}: the condition ${step.if} is not known here`);
  return !hasFailed || step.if === "always()";
}

/** Reads the lines `NAME=VALUE` that steps have written to a file, and empties the file. */
function taken(file) {
  const lines = fs.readFileSync(file, "utf8").split("\n").filter((line) => line !== "");
  fs.writeFileSync(file, "");
  return lines.map((line) => line.split(/=(.*)/s).slice(0, 2));
}

/** Runs the steps of a job, or of this repository's action. `place` has the folders of the job. */
function runSteps(title, steps, { env, named, shell }, place) {
  const { folder, artifacts, file } = place;
  const [added, summary, outputs, paths] = ["env", "summary", "outputs", "paths"].map(file);
  let hasFailed = false;
  for (const step of steps) {
    const own = `${title}: ${step.name ?? step.uses}`;
    if (!isMeant(step, hasFailed, named, own)) continue;
    const value = (text) => evaluate(text, env, named);
    const valuesOf = (all) => Object.fromEntries(Object.entries(all ?? {}).map(([key, text]) => [key, value(text)]));
    const note = (pairs) => {
      for (const [name, text] of pairs) named[`steps.${step.id}.outputs.${name}`] = text;
    };
    if (step.uses === "./") {
      const result = runAction(own, valuesOf(step.with), place);
      note(result.outputs);
      hasFailed ||= result.hasFailed && !step["continue-on-error"];
      continue;
    }
    if (step.uses !== undefined) {
      act(step.uses, valuesOf(step.with), folder, artifacts);
      continue;
    }
    const script = file("sh");
    fs.writeFileSync(script, value(step.run));
    const inShell = step.shell ?? shell;
    if (![undefined, "bash"].includes(inShell)) fail(`${own}: the shell ${inShell} is not known here`);
    const options = inShell === "bash" ? ["--noprofile", "--norc", "-eo", "pipefail"] : ["-e"];
    const { status } = spawnSync("bash", [...options, script], {
      cwd: folder,
      stdio: ["ignore", "ignore", "inherit"],
      env: {
        ...process.env,
        PATH: `${place.path}:${process.env.PATH}`,
        HIGHWATER: path.resolve(highwater),
        GH_LOG: ghLog,
        RUNNER_TEMP: scratch,
        RUNNER_OS: "Linux",
        RUNNER_ARCH: "X64",
        GITHUB_ACTION_PATH: folder,
        GITHUB_SERVER_URL: "https://example.com",
        GITHUB_REPOSITORY: "owner/highwater",
        GITHUB_ENV: added,
        GITHUB_OUTPUT: outputs,
        GITHUB_PATH: paths,
        GITHUB_STEP_SUMMARY: summary,
        ...env,
        ...valuesOf(step.env),
      },
    });
    if (status !== exitCode(step.run)) fail(`${own}: exit code ${status}`);
    console.log(`${own}: exit code ${status}`);
    hasFailed ||= status !== 0;
    env = { ...env, ...Object.fromEntries(taken(added)) };
    note(taken(outputs));
    for (const [more] of taken(paths)) place.path = `${more}:${place.path}`;
  }
  return hasFailed;
}

/** Runs the steps of `action.yml`. */
function runAction(title, given, place) {
  const action = parse(fs.readFileSync(path.join(place.folder, "action.yml"), "utf8"));
  const unknown = Object.keys(given).find((name) => action.inputs[name] === undefined);
  if (unknown !== undefined) fail(`${title}: the action has no input ${unknown}`);
  const inputs = Object.entries(action.inputs).map(([name, input]) => [`inputs.${name}`, given[name] ?? input.default]);
  const named = Object.fromEntries(inputs);
  const hasFailed = runSteps(title, action.runs.steps, { env: {}, named, shell: undefined }, place);
  const outputs = Object.entries(action.outputs).map(([name, output]) => [name, evaluate(output.value, {}, named)]);
  return { hasFailed, outputs };
}

/** Runs one job with one value of its matrix. */
function runJob(name, job, workflow, matrix, artifacts) {
  const folder = path.join(scratch, "checkout");
  const file = (of) => path.join(scratch, `${path.basename(folder)}.${of}`);
  for (const of of ["env", "summary", "outputs", "paths"]) fs.writeFileSync(file(of), "");
  checkOut(folder);
  const named = Object.fromEntries(Object.entries(matrix).map(([key, value]) => [`matrix.${key}`, value]));
  const given = Object.entries({ ...workflow.env, ...job.env });
  const env = Object.fromEntries(given.map(([key, text]) => [key, evaluate(text, {}, named)]));
  const shell = job.defaults?.run?.shell ?? workflow.defaults?.run?.shell;
  const place = { folder, artifacts, file, path: bin };
  const title = `${name} ${JSON.stringify(matrix)}`;
  const hasFailed = runSteps(title, job.steps, { env, named, shell }, place);
  return { hasFailed, summary: fs.readFileSync(file("summary"), "utf8") };
}

/** Each combination of the values of a matrix. */
function combinations({ include, ...matrix }) {
  if (include !== undefined) return include;
  const grown = (all, [key, values]) => all.flatMap((one) => values.map((value) => ({ ...one, [key]: value })));
  return Object.entries(matrix).reduce(grown, [{}]);
}

/** Adds a finding to the nightly results, so that the step that opens issues has something to do. */
function plant(artifacts) {
  const file = path.join(artifacts, "nightly-1", "summary.json");
  const result = JSON.parse(fs.readFileSync(file, "utf8"));
  const nothing = { invariant: null, file: null, page: null, scenario: null, command: null };
  const finding = { signature: "dry-run", stage: "dry run", count: 1, operations: [], explanation: "planted" };
  result.findings.push({ ...finding, ...nothing });
  result.verdict = "violated";
  fs.writeFileSync(file, JSON.stringify(result));
}

/** Fails unless the nightly merge reports a single shard, and fails without any. */
function requireMergeOfFewShards(workflow, artifacts) {
  const few = fs.mkdtempSync(path.join(scratch, "artifacts-"));
  let withoutShards = "it passes";
  try {
    runJob("no-shard-on-purpose", workflow.jobs.issues, workflow, {}, few);
  } catch ({ message }) {
    withoutShards = message;
  }
  if (!withoutShards.endsWith("exit code 2")) fail(`the merge of no shard must exit with 2: ${withoutShards}`);
  console.log(`${withoutShards}, as expected`);
  fs.cpSync(path.join(artifacts, "nightly-1"), path.join(few, "nightly-1"), { recursive: true });
  const { summary } = runJob("one-shard", workflow.jobs.issues, workflow, {}, few);
  for (const part of ["shard 1/4.", "its summary is missing", "dry-run"]) {
    if (!summary.includes(part)) fail(`the merge of one shard lacks ${JSON.stringify(part)}:\n${summary}`);
  }
}

/** Fails unless the scripts that play on Kafka fail, with the reason, when they have no verdict. Starts no Kafka. */
function requireFailureWithoutVerdict() {
  const which = (name) => execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim();
  const kafka = [".ci/play-kafka", "1s", "1"];
  // A script, its tools, the exit codes of its calls of play, its own exit code, and its message.
  for (const [script, tools, plays, code, message] of [
    [kafka, ["javac", "mvn"], [3], 3, "no verdict in the check that losses are detected"],
    [kafka, ["javac", "mvn"], [0], 1, "exit code 0 instead of 1"],
    [kafka, ["javac", "mvn"], [1, 3, 0], 3, "no verdict with --leave-out=lose-power:"],
    [kafka, ["javac", "mvn"], [1, 0, 3], 3, "no verdict with --max-down=1:"],
    [kafka, ["javac", "mvn"], [1, 3, 1], 1, ""],
    [kafka, ["mvn"], [], 2, "there is no javac"],
    [kafka, ["javac"], [], 2, "there is no mvn"],
    [[".ci/play-risk"], ["mvn"], [], 2, "there is no javac"],
    [[".ci/play-risk"], ["javac"], [], 2, "there is no mvn"],
    [[".ci/play-risk"], ["javac", "mvn"], [], 2, "there is no python3"],
  ]) {
    const folder = fs.mkdtempSync(path.join(scratch, "no-verdict-"));
    const file = (name) => path.join(folder, name);
    for (const name of ["bash", "dirname", "mkdir", "mktemp", "tee"]) fs.symlinkSync(which(name), file(name));
    for (const name of tools) fs.writeFileSync(file(name), "#!/bin/sh\n", { mode: 0o755 });
    fs.writeFileSync(file("plays"), plays.join(" "));
    const cargo = `read -r code rest <"$TMPDIR/plays"; echo "$rest" >"$TMPDIR/plays"; exit "$code"`;
    fs.writeFileSync(file("cargo"), `#!/bin/sh\n${cargo}\n`, { mode: 0o755 });
    const env = { PATH: folder, TMPDIR: folder };
    const { status, stderr } = spawnSync("bash", [...script, file("out")], { env, encoding: "utf8" });
    if (status !== code || !stderr.includes(message)) {
      fail(`${script[0]} with ${tools}, plays [${plays}]: exit code ${status}, expected ${code} and "${message}":\n${stderr}`);
    }
  }
}

/** Fails unless the job summary of the action shows a violation, with its diagram. */
function requireDiagram(summary) {
  for (const part of ["## Highwater: violated", "VIOLATED ", "```mermaid\nsequenceDiagram", "All that was printed"]) {
    if (!summary.includes(part)) fail(`the summary of the action lacks ${JSON.stringify(part)}:\n${summary}`);
  }
}

// First makes sure that broken steps are detected.
for (const broken of [{ run: "no-such-command" }, { run: "false | true", shell: "bash" }, { uses: "no/such@v1" }]) {
  let isSeen = false;
  try {
    runJob("broken", { steps: [{ name: "broken on purpose", ...broken }] }, {}, {}, scratch);
  } catch {
    isSeen = true;
  }
  if (!isSeen) fail(`a broken step is not seen: ${JSON.stringify(broken)}`);
}

for (const file of files) {
  const workflow = parse(fs.readFileSync(file, "utf8"));
  const artifacts = fs.mkdtempSync(path.join(scratch, "artifacts-"));
  const isNightly = path.basename(file) === "nightly.yml";
  for (const [name, job] of Object.entries(workflow.jobs)) {
    if (isNightly && job.needs !== undefined) plant(artifacts);
    for (const matrix of combinations(job.strategy?.matrix ?? {})) {
      const { summary } = runJob(name, job, workflow, matrix, artifacts);
      if (isNightly && !/^# Highwater (nightly: |on Apache Kafka)/m.test(summary)) fail(`${name}: the step summary is empty`);
      if (path.basename(file) === "action.yml") requireDiagram(summary);
    }
  }
  const isRelease = path.basename(file) === "release.yml";
  if (isRelease && !/release create v0.1.0( \S+){10} /.test(fs.readFileSync(ghLog, "utf8"))) {
    fail(`${file}: not every archive and checksum is published`);
  }
  if (isRelease && !fs.readFileSync(ghLog, "utf8").includes("--git https://example.com/owner/highwater --pkg-url ")) {
    fail(`${file}: the release does not say how to install it`);
  }
  if (isNightly && !fs.readFileSync(ghLog, "utf8").includes("--title Nightly: dry-run ")) {
    fail(`${file}: no issue was opened for what was found`);
  }
  if (isNightly) requireMergeOfFewShards(workflow, artifacts);
  if (isNightly) requireFailureWithoutVerdict();
}
if (files.length === 0) fail("no workflow file is given");
console.log(`${files.length} workflow files, every step runs`);
