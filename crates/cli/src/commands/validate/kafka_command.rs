//! The command `validate kafka`.

use crate::commands::validate::kafka::{Filter, Folder, validate};
use crate::lab::{Exit, Failed, Pages, print, print_json, thread_pool};
use clap::Args;
use highwater_base::page::PAGE;
use indicatif::{ProgressBar, ProgressStyle};
use std::path::PathBuf;

/// The folders to check, and the output options.
#[derive(Args, Debug)]
pub(in crate::commands::validate) struct Kafka {
    /// Data folders of brokers
    #[arg(required = true, value_name = "DIR")]
    folders: Vec<PathBuf>,

    /// Check only this topic
    #[arg(long, value_name = "NAME")]
    topic: Option<String>,

    /// Check only partitions with this number
    #[arg(long, value_name = "N")]
    partition: Option<u32>,

    /// Print the history of leaders and in-sync replicas from the controller's log
    #[arg(long)]
    lives: bool,

    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Write a page with the findings and the history of partitions to this file
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Kafka {
    pub(in crate::commands::validate) fn run(&self) -> Result<Exit, Failed> {
        Pages::require_place(self.html.as_deref())?;
        let folders: Result<Vec<_>, _> =
            self.folders.iter().map(|path| Folder::read(path)).collect();
        let folders = folders.map_err(|error| Failed::from(error.to_string()))?;
        if let Some(clash) = Folder::clash(&folders) {
            return Err(Failed::from(clash.to_string()));
        }
        let filter = Filter { topic: self.topic.clone(), partition: self.partition };
        let progress = ProgressBar::new_spinner();
        if let Ok(style) = ProgressStyle::with_template("{spinner} {bytes} read, {bytes_per_sec}") {
            progress.set_style(style);
        }
        let on_bytes = |bytes| progress.inc(bytes);
        let report = thread_pool(self.threads)?.install(|| validate(&folders, &filter, &on_bytes));
        progress.finish_and_clear();
        if report.partitions.is_empty() {
            return Err(Failed::from("there is no such partition in these folders"));
        }
        if let Some(file) = &self.html {
            PAGE.write(file, &report.to_html())?;
        }
        if self.json {
            print_json(&report.to_json())?;
        } else {
            print(&report.to_text(self.lives))?;
        }
        Ok(super::exit_of(report.verdict()))
    }
}
