//! Programs and tests written against the released version compile and behave as they did.

mod generated;
mod hands_on_example;
#[path = "../../recorded.rs"]
mod recorded;

use assert_cmd::Command;

#[test]
fn released_programs_keep_exit_codes_and_json_fields() {
    recorded::check(include_str!("../../programs.txt"), |words| {
        let mut program = Command::new(env!("CARGO_BIN_EXE_released"));
        program.env("RELEASED_PROGRAM", words[0]).args(&words[1..]);
        program
    });
}
