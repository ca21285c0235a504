//! Failures of the program that are no violations. A violation that was seen before remains the verdict.

use crate::night;
use crate::program::program;
use highwater_base::stop;
use highwater_base::text::printable;
use highwater_cli::lab::Exit;
use serde_json::Value;
use std::io::Write;
use std::process::ExitCode;
use std::sync::OnceLock;

const USUAL_CAUSES: &str = "the system's clock, random numbers without a seed, the order of a hash table, threads, \
                            and variables that nodes share";

/// The first failure that has cut off a run, with its exit code.
static FIRST: OnceLock<(Exit, String)> = OnceLock::new();

/// Cuts off the present run, if the command may have a violation to report. Otherwise ends this process.
pub(crate) fn fail(exit: Exit, why: &str) -> ! {
    cut_off(exit, why);
    end(exit, why)
}

/// The same, but otherwise it returns.
pub(crate) fn cut_off(exit: Exit, why: &str) {
    stop::give_up();
    FIRST.get_or_init(|| (exit, why.into()));
    stop::fail(why);
}

/// Leaves a run of [rebuilt](crate::program::Program::is_rebuilding) nodes. Elsewhere it returns.
pub(crate) fn give_up_rebuilding() {
    if program().is_rebuilding() {
        stop::give_up();
    }
}

/// Ends this process if an error says that earlier answers are wrong, and so are their violations.
pub(crate) fn end_if_retracted(answer: &str) {
    let answer: Value = answer.parse().unwrap_or_default();
    if answer["retracts"] == true {
        give_up_rebuilding();
        night::forget();
        end(Exit::BadInput, answer["error"].as_str().unwrap_or("the program retracts its answers"));
    }
}

/// Reports the failure that has cut off a run, if there is one. Ends this process if the command has no result.
pub(crate) fn report_first(of_command: ExitCode) {
    match stop::failure().and(FIRST.get()) {
        Some((exit, why)) if of_command == Exit::BadInput.into() => end(*exit, why),
        Some((_, why)) => mention(why),
        None => {}
    }
}

/// Reports a failure that leaves the verdict alone.
pub(crate) fn mention(why: &str) {
    print(&format!("the program has also failed: {why}"));
}

/// Ends this process. A panic would not do, because the engines take it for a violation.
pub(crate) fn end(exit: Exit, why: &str) -> ! {
    // The lock keeps other threads from reporting too.
    let _errors = std::io::stderr().lock();
    night::forget_if_clean();
    print(why);
    std::process::exit(match exit {
        Exit::Undecided => 3,
        Exit::Nondeterministic => 4,
        _ => 2,
    })
}

fn print(why: &str) {
    let lines: Vec<_> = why.lines().map(printable).collect();
    let _ = writeln!(std::io::stderr(), "highwater: {}", lines.join("\n"));
}

/// A part of a line that begins shortly before byte `place`.
pub(crate) fn excerpt(line: &str, place: usize) -> String {
    let first = place.saturating_sub(100);
    let mut rest = line.trim_end().char_indices().filter(|&(index, _)| index >= first);
    let shown: String = rest.by_ref().take(300).map(|(_, letter)| letter).collect();
    let dots = |is_cut| if is_cut { "…" } else { "" };
    format!("{}{shown}{}", dots(first > 0), dots(rest.next().is_some()))
}

/// Returns only if two answers to the same step are equal, apart from the fields `ignored`.
pub(crate) fn require_same(step: &str, first: &str, second: &str, ignored: &[&str]) {
    if first == second {
        return;
    }
    end_if_retracted(second);
    let answers = [first, second].map(|line| match line.parse() {
        Ok(Value::Object(fields)) => Some(fields),
        _ => None,
    });
    let [Some(one), Some(other)] = answers else {
        // A death is no other answer, so what the program has answered holds.
        fail(
            Exit::Nondeterministic,
            &difference(step, first, second, "the program does not always answer a step"),
        )
    };
    // A program may give up at any step, also at one that it has answered before.
    if let Some(why) = other.get("error").and_then(Value::as_str) {
        fail(Exit::BadInput, why);
    }
    // As texts, because the order of keys matters.
    let is_ignored = |name: &String| ignored.contains(&name.as_str());
    let has_ignored = one.keys().chain(other.keys()).any(is_ignored);
    let [one, other] = [one, other].map(|mut fields| {
        fields.retain(|name, _| !is_ignored(name));
        Value::Object(fields).to_string()
    });
    if has_ignored && one == other {
        return;
    }
    give_up_rebuilding();
    let why =
        difference(step, first, second, "the program is not deterministic, so no result holds");
    let causes = program().hello.nondeterminism.map_or(USUAL_CAUSES, |it| it.0);
    end(Exit::Nondeterministic, &format!("{why}\nThe usual causes are {causes}."));
}

fn difference(step: &str, first: &str, second: &str, heading: &str) -> String {
    let place = first.bytes().zip(second.bytes()).take_while(|(one, other)| one == other).count();
    let [step, first, second] = [excerpt(step, 0), excerpt(first, place), excerpt(second, place)];
    format!("{heading}\n  step:   {step}\n  first:  {first}\n  second: {second}")
}
