//! `corpus minimize`: fewer and shorter inputs with the same coverage.

use super::inputs;
use crate::lab::options::{ModelArguments, require_writable, thread_pool};
use crate::lab::output::print;
use crate::lab::{Exit, Failed};
use clap::Args;
use highwater_base::text::typed;
use highwater_engine::model::Checked;
use highwater_engine::run::Scenario;
use highwater_fuzzing::{Coverage, features_of, minimize};
use highwater_registry::Registration;
use std::path::PathBuf;

/// Replace the inputs of a folder by fewer and shorter ones with the same coverage
#[derive(Args, Debug)]
#[command(after_help = "\
Coverage consists of branches of the protocol, premises of invariants, and pairs of consecutive operations with the
answer to the second. (`cargo fuzz cmin` uses edges of the code instead.) Inputs of other versions, and inputs that
violate an invariant or are undecided, are listed and kept. Without --out, DIR itself is changed: new inputs are
written before old ones are removed. Only files that are named by the digest of their content are removed, as libFuzzer
and `corpus` name them; the others are listed and kept.

Exit code 0 if all inputs are clean or of another version, 1 if one violates an invariant, 2 for bad input, 3 if
one is undecided.

Examples:
  highwater corpus minimize fuzz/corpus/TARGET
  highwater corpus minimize fuzz/corpus/TARGET --out corpus/TARGET")]
pub(super) struct Minimize {
    /// Folder with the inputs
    #[arg(value_name = "DIR")]
    folder: PathBuf,

    /// Write the result into this folder, and leave DIR as it is
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

impl Minimize {
    pub(super) fn run<M: Checked>(
        &self,
        registered: &Registration<M>,
        given: &ModelArguments,
    ) -> Result<Exit, Failed> {
        let asked_for = given.asked_for(&registered.strict)?;
        let files = inputs::files(&self.folder)?;
        let out = self.out.as_ref().unwrap_or(&self.folder);
        require_writable(out)?;
        let (mut old, mut taken, mut left_alone) = (Vec::new(), Vec::new(), Vec::new());
        let mut exit = Exit::Clean;
        for file in files {
            match inputs::read(registered, asked_for.as_ref(), &file) {
                Err(error) => left_alone.push(error.0),
                Ok(input) => match Coverage::of(&input) {
                    Coverage { is_clean: true, .. } => {
                        taken.push(input);
                        old.push(file);
                    }
                    Coverage { is_violated: true, .. } => {
                        exit = exit.and(Exit::Violated);
                        left_alone.push(format!(
                            "{}: violates an invariant; see {} corpus to-scenario --shrink",
                            file.display(),
                            typed()
                        ));
                    }
                    Coverage { .. } => {
                        exit = exit.and(Exit::Undecided);
                        left_alone.push(format!("{}: undecided", file.display()));
                    }
                },
            }
        }
        if taken.is_empty() {
            let reasons = left_alone.iter().map(|reason| format!("\n  {reason}"));
            let reasons: String = reasons.collect();
            let why = format!("{}: no clean inputs{reasons}", self.folder.display());
            return Err(Failed(why, if exit == Exit::Clean { Exit::BadInput } else { exit }));
        }
        let minimized = thread_pool(None)?.install(|| minimize(&taken, &*registered.codec));
        let kept = inputs::save_all(registered, &minimized, out)?;
        if self.out.is_none() {
            for file in old.iter().filter(|file| !kept.contains(*file)) {
                if !inputs::is_named_by_digest(file) {
                    let why = "not named by its digest, so it may be no input";
                    left_alone.push(format!("{}: {why}", file.display()));
                    continue;
                }
                std::fs::remove_file(file).map_err(|error| {
                    Failed::from(format!("{}: cannot be removed: {error}", file.display()))
                })?;
            }
        }
        let operations = |inputs: &[Scenario<M>]| {
            inputs.iter().map(|input| input.operations.len()).sum::<usize>()
        };
        let mut text = format!(
            "{} inputs with {} operations -> {} inputs with {} operations, with the same coverage: {} features\n",
            taken.len(),
            operations(&taken),
            minimized.len(),
            operations(&minimized),
            features_of(&minimized).len()
        );
        for reason in &left_alone {
            text.push_str(&format!("left alone: {reason}\n"));
        }
        print(&text)?;
        Ok(exit)
    }
}
