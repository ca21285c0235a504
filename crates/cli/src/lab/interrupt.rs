//! Ctrl-C: the first stops the work and prints its results so far, the second ends the program at once.

use crate::lab::Failed;
use highwater_base::stop;

/// Makes Ctrl-C request a stop.
///
/// # Errors
/// If the signal handler cannot be installed.
pub fn listen() -> Result<(), Failed> {
    ctrlc::set_handler(|| {
        if stop::request() {
            std::process::exit(130);
        }
    })
    .map_err(|error| Failed::from(format!("cannot listen for Ctrl-C: {error}")))
}

/// Whether a stop was requested.
pub fn is_requested() -> bool {
    stop::is_requested()
}
