//! Failures after which no verdict holds.

use highwater_base::text::printable;
use highwater_cli::lab::Exit;
use std::io::Write;

/// Ends this process. A panic would not do, because the engines take it for a violation.
pub(crate) fn end(exit: Exit, why: &str) -> ! {
    let lines: Vec<_> = why.lines().map(printable).collect();
    // The lock keeps other threads from reporting too.
    let mut errors = std::io::stderr().lock();
    let _ = writeln!(errors, "highwater: {}", lines.join("\n"));
    std::process::exit(match exit {
        Exit::Undecided => 3,
        Exit::Nondeterministic => 4,
        _ => 2,
    })
}

/// A part of a line that begins shortly before byte `place`.
pub(crate) fn excerpt(line: &str, place: usize) -> String {
    let first = place.saturating_sub(100);
    let mut rest = line.trim_end().char_indices().filter(|&(index, _)| index >= first);
    let shown: String = rest.by_ref().take(300).map(|(_, letter)| letter).collect();
    let dots = |is_cut| if is_cut { "…" } else { "" };
    format!("{}{shown}{}", dots(first > 0), dots(rest.next().is_some()))
}

/// Ends this process unless two answers to the same step are equal.
pub(crate) fn require_same(step: &str, first: &str, second: &str) {
    if first != second {
        // A program may give up at any step, also at one that it has answered before.
        if let Some(why) = second.parse::<serde_json::Value>().unwrap_or_default()["error"].as_str()
        {
            end(Exit::BadInput, why);
        }
        let place =
            first.bytes().zip(second.bytes()).take_while(|(one, other)| one == other).count();
        let [step, first, second] =
            [excerpt(step, 0), excerpt(first, place), excerpt(second, place)];
        let why = format!(
            "the program is not deterministic, so no result holds\n  step:   {step}\n  first:  {first}\n  \
             second: {second}\nThe usual causes are the system's clock, random numbers without a seed, the order of \
             a hash table, threads, and variables that nodes share."
        );
        end(Exit::Nondeterministic, &why);
    }
}
