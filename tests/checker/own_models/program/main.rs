//! `user_mistakes.rs` runs this program, and other tests run links to it that have the names of examples.

fn main() -> std::process::ExitCode {
    own_models::run()
}
