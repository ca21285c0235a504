//! `ui`: walk through a model in the browser.

mod answer;
mod http;
mod server;
mod walked;

use crate::commands::ui::answer::Opened;
use crate::lab::any::AnyScenario;
use crate::lab::options::ModelArguments;
use crate::lab::{Exit, Failed, Lab, interrupt, print};
use clap::Args;
use std::net::{Ipv4Addr, TcpListener};
use std::path::PathBuf;

/// Step through a model in the browser: take steps, undo them, look ahead
#[derive(Args, Debug)]
#[command(after_help = "\
Prints an address, which works only on this machine, and runs until Ctrl-C. The page shows the possible steps in each
state and what they would violate, and finds paths to a violation or to a state that you describe.

Exit code 0 after Ctrl-C, 2 for bad input.

Examples:
  highwater ui
  highwater ui --variant hardened
  highwater ui findings/*.json")]
pub(crate) struct Ui {
    /// Scenario files to open [default: an empty run of the model]
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Listen on this port [default: a free one]
    #[arg(long, value_name = "PORT", default_value = "0", hide_default_value = true)]
    port: u16,
}

impl Ui {
    pub(crate) fn run(&self, lab: &Lab, given: &ModelArguments) -> Result<Exit, Failed> {
        let mut runs = Vec::new();
        for file in &self.files {
            runs.push(Opened::of(&file.display().to_string(), &lab.read(file)?));
        }
        if runs.is_empty() || !given.is_plain() {
            let registered = given.registered(lab)?;
            runs.push(Opened::of("", &walked::beginning(registered, given)?));
        }
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, self.port)).map_err(|error| {
            let port = self.port;
            Failed::from(format!(
                "--port: cannot listen on port {port}: {error}; choose another one"
            ))
        })?;
        interrupt::listen()?;
        server::serve(lab, &runs, listener, |address| {
            print(&format!("open {address}\nCtrl-C ends it\n"))
        })?;
        Ok(Exit::Clean)
    }
}

impl Opened {
    /// The initial data of a page about a scenario.
    fn of(file: &str, scenario: &AnyScenario) -> Self {
        Self { file: file.to_owned(), scenario: scenario.to_json() }
    }
}
