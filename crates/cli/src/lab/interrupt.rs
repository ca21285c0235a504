//! Ctrl-C and SIGTERM: the first stops the work and prints its results so far, the second ends the program at once.

use crate::lab::Failed;
use highwater_base::stop;

/// Makes Ctrl-C and SIGTERM request a stop.
///
/// # Errors
/// If the signal handler cannot be installed.
pub fn listen() -> Result<(), Failed> {
    let on_signal = || {
        // `timeout` signals a program and then its group, so two signals in a row count as one.
        if stop::request() && stop::is_overdue() {
            std::process::exit(130);
        }
    };
    handle(on_signal).map_err(|error| Failed::from(format!("cannot listen for Ctrl-C: {error}")))
}

#[cfg(unix)]
fn handle(on_signal: fn()) -> std::io::Result<()> {
    use signal_hook::consts::{SIGINT, SIGTERM};
    let mut signals = signal_hook::iterator::Signals::new([SIGINT, SIGTERM])?;
    let listen = move || signals.forever().for_each(|_| on_signal());
    std::thread::Builder::new().name("signals".into()).spawn(listen).map(drop)
}

#[cfg(not(unix))]
fn handle(on_signal: fn()) -> Result<(), ctrlc::Error> {
    ctrlc::set_handler(on_signal)
}

/// Whether a stop was requested.
pub fn is_requested() -> bool {
    stop::is_requested()
}
