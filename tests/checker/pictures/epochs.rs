//! A picture keeps a protocol's own names of epochs apart from the values of its entries.

use highwater::invariants::Selection;
use highwater::picture::Picture;
use highwater::run::Scenario;
use highwater::scenario::ScenarioFile;
use highwater::{nodes::*, prelude::*};
use serde_json::json;

model! {
    struct Ballots {}
}

/// Has one entry, of an earlier ballot than its own.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Acceptor;

impl Node for Acceptor {
    type Config = Ballots;
    type Message = ();
    type Disk = ();

    fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
        Self
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}
}

impl LogNode for Acceptor {
    const EPOCH: &'static str = "ballot";

    fn log(&self) -> LogView {
        LogView::new(31, [(12, Value::new(0))], 0)
    }

    fn epoch_in_words(epoch: u64) -> String {
        format!("{} · {}", epoch / 10, epoch % 10)
    }
}

pub(super) fn with_ballots() -> Picture {
    let model = Nodes::<Acceptor>::new(1, Ballots {}).with_log_invariants();
    Picture::so_far(&ScenarioFile::new(Scenario::new(model, Vec::new())), Selection::NONE)
}

#[test]
fn names_of_epochs_stay_apart_from_values() {
    let picture = with_ballots();
    let text = picture.text(200);
    assert!(text.contains("[v1@1 · 2]"), "{text}");
    let json = json!(picture);
    assert_eq!(json["entries"][0]["text"], "v1");
    assert_eq!(json["epochs"], json!({"word": "ballot", "names": {"12": "1 · 2", "31": "3 · 1"}}));
}
