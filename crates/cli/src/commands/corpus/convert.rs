//! `corpus convert`: rewrites scenario files of earlier versions in the current format.

use crate::lab::output::print;
use crate::lab::{Exit, Failed, Lab};
use clap::Args;
use highwater_base::files::replace;
use highwater_base::input;
use highwater_base::own_files::cannot_write;
use std::path::{Path, PathBuf};

/// Rewrite scenario files in the format of this version
#[derive(Args, Debug)]
#[command(after_help = "\
Files in the current format stay as they are, and expectations are not checked. If one file cannot be read, none is
changed. Standard input is converted to standard output.

Exit code 0 if all were converted, 2 for bad input.

Examples:
  highwater corpus convert findings/*.json")]
pub(super) struct Convert {
    /// Scenario files, plain or gzip, or `-` alone for standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
}

impl Convert {
    pub(super) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        if let [file] = &self.files[..]
            && file == Path::new("-")
        {
            print(&lab.read(file)?.to_json())?;
            return Ok(Exit::Clean);
        }
        if self.files.iter().any(|file| file == Path::new("-")) {
            return Err(Failed::from("standard input is converted alone, without other files"));
        }
        let read = |file: &PathBuf| Ok(lab.read(file)?.to_json());
        let converted = self.files.iter().map(read).collect::<Result<Vec<_>, Failed>>()?;
        let mut changed = 0;
        for (file, content) in self.files.iter().zip(converted) {
            if input::read(file).is_ok_and(|there| there == content) {
                continue;
            }
            // A link stays a link.
            let write = |content: Vec<u8>| replace(&file.canonicalize()?, &content);
            input::packed_like(file, content)
                .and_then(write)
                .map_err(|it| cannot_write(file, &it))?;
            print(&format!("{}\n", file.display()))?;
            changed += 1;
        }
        print(&format!("{changed} of {} files converted\n", self.files.len()))?;
        Ok(Exit::Clean)
    }
}
