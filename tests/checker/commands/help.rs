//! Help fits on a screen or two, and is about the model that is named.

use crate::support::command::{Printed, run};

fn help(arguments: &str) -> String {
    run(&format!("{arguments} --help"), 0).text()
}

/// The text under a heading.
fn section<'h>(help: &'h str, heading: &str) -> &'h str {
    let (_, section) =
        help.split_once(&format!("\n{heading}:\n")).unwrap_or_else(|| panic!("{help}"));
    section.split("\n\n").next().unwrap()
}

#[test]
fn help_of_each_command_fits_on_two_screens() {
    for command in
        ["search", "explore", "live", "replay", "shrink", "ablate", "nightly", "validate history"]
    {
        let help = help(command);
        assert!(help.lines().count() <= 100, "{command}: {} lines\n{help}", help.lines().count());
    }
}

#[test]
fn the_most_used_options_come_first() {
    for command in ["search", "explore", "live"] {
        let help = help(command);
        let first = section(&help, "Options");
        let number = first.lines().filter(|line| line.trim_start().starts_with('-')).count();
        assert!((6..=12).contains(&number), "{command}: {first}");
        assert!(first.trim_start().starts_with("--model <MODEL>"), "{command}: {first}");
        assert!(first.contains("--for <TIME>") && first.contains("--json"), "{command}: {first}");
    }
}

#[test]
fn help_shows_the_options_of_the_named_model_alone() {
    for named in ["--model kraft:kip-966", "--model=kraft:kip-966"] {
        let help = help(&format!("explore {named}"));
        assert!(help.contains("--fencings <N>") && !help.contains("--lease-duration"), "{help}");
    }
    let help = help("explore");
    assert!(help.contains("--lease-duration <N>") && !help.contains("--fencings <N>"), "{help}");
    // Options that the help omits are accepted, too.
    run("explore --fencings 1 --help", 0);
}
