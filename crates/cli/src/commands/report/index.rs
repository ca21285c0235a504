//! `report FILE...`: an index page over many scenarios, and a page for each.

use crate::lab::output::{print, print_json};
use crate::lab::pages::{Pages, free_name};
use crate::lab::{Exit, Failed, Lab};
use clap::Args;
use highwater_base::page::PAGE;
use highwater_base::text::typed;
use highwater_render::{Index, IndexEntry, Picture};
use serde_json::json;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Options for pages of several runs.
#[derive(Args, Debug)]
pub(super) struct IndexOptions {
    /// Scenario files
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,

    /// Write index.html and a page for each scenario into this folder
    #[arg(long, default_value = "report", value_name = "DIR")]
    out: PathBuf,

    /// Print the index as JSON
    #[arg(long)]
    json: bool,
}

impl IndexOptions {
    pub(super) fn run(&self, lab: &Lab) -> Result<Exit, Failed> {
        if self.files.is_empty() {
            let program = typed();
            return Err(Failed::from(format!(
                "report: expected scenario files, as in {program} report findings/*.json"
            )));
        }
        let read = |file: &PathBuf| lab.read(file);
        let scenarios = self.files.iter().map(read).collect::<Result<Vec<_>, _>>()?;
        Pages::require_folder(Some(&self.out), "index.html")?;
        let mut taken = BTreeSet::from(["index.html".to_owned()]);
        let names: Vec<_> = self.files.iter().map(|file| free_name(&mut taken, file)).collect();
        names.iter().try_for_each(|name| PAGE.require_place(&self.out.join(name)))?;
        let (mut pages, mut entries) = (Pages::default(), Vec::new());
        for ((file, scenario), page) in self.files.iter().zip(&scenarios).zip(names) {
            let picture = Picture::of(scenario).in_file(file);
            pages.add(self.out.join(&page), &picture.html_of_command(Some("index.html")))?;
            entries.push(IndexEntry::of(&picture, Some(page)));
        }
        let title = match entries.len() {
            1 => "1 scenario".to_owned(),
            number => format!("{number} scenarios"),
        };
        let index = Index::of(&title, entries);
        let file = self.out.join("index.html");
        pages.add(file.clone(), &index.html())?;
        pages.write()?;
        if self.json {
            print_json(&json!(index))?;
        } else {
            print(&format!("{title}: {}\n", file.display()))?;
        }
        Ok(Exit::Clean)
    }
}
