//! Nodes with one peculiarity each, and what they must lead to.

use super::{Stop, audit, rung, searched};
use crate::{
    Cluster, Electing, Fault, Id, Io, Limit, LogNode, LogView, Node, Nodes, Request, Value,
};
use highwater_engine::collections::Set;
use highwater_engine::declare_model;
use highwater_engine::model::{Checked, Fixed, with_rule};
use highwater_engine::property::{Property, always};
use highwater_engine::scenario::property_named;
use highwater_engine::search::SequenceOptions;
use highwater_invariants::Selection;
use highwater_registry::proof::{End, Rung, Task, prove};
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

declare_model! {
    #[derive(Default)]
    struct Quirks {
        /// It counts its timeouts.
        counts: bool,
        /// It answers each number with the next.
        echoes: bool,
        /// It counts its timeouts outside of its hash.
        hides: bool,
        /// That count matters in the end.
        gives_up: bool,
        /// It reads a global variable.
        wavers: bool,
        /// It panics at the fifth copy of a message.
        dislikes_copies: bool,
        /// It panics if the seventh sync of a step fails.
        syncs_often: bool,
        /// Each of its processes greets the controller, and not only the first.
        greets_again: bool,
        /// Each timeout begins an epoch, and the third panics.
        campaigns: bool,
        /// It begins in epoch 1, and a message of any epoch leads it to epoch 2.
        obeys_anyone: bool,
/// After its first timeout, it counts its messages.
wakes: bool,
    }
}

#[derive(Clone, Debug, Default)]
struct Quirky {
    retries: u32,
    hidden: u32,
    epoch: u32,
    log: Option<Value>,
}

impl Hash for Quirky {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.retries, self.epoch, self.log).hash(hasher);
    }
}

static CALLS: AtomicU32 = AtomicU32::new(0);

impl Node for Quirky {
    type Config = Quirks;
    type Message = u32;
    type Disk = Value;

    const PROPERTIES: &'static [Property<Nodes<Self>>] =
        &[always("few-messages", |_, cluster: &Cluster<Self>| cluster.messages().count() < 5)];

    fn start(log: Option<Value>, io: &mut Io<Self>) -> Self {
        if io.nonce() == 0 || io.config().greets_again {
            io.send(Id::CONTROLLER, 0);
        }
        let epoch = io.config().obeys_anyone.into();
        io.send(io.id(), epoch);
        io.send(io.id(), 0);
        io.set_timer("retry", 1);
        Self { epoch, log, ..Self::default() }
    }

    fn receive(&mut self, from: Id, number: u32, io: &mut Io<Self>) {
        if io.config().obeys_anyone {
            self.epoch = 2;
        }
        self.retries += u32::from(io.config().wakes && self.retries > 0);
        if io.config().echoes {
            io.send(from, number + 1);
        }
        if io.config().dislikes_copies {
            self.retries += 1;
            assert!(self.retries < 5);
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        let quirks = io.config();
        io.set_timer(timer, 1);
        self.retries += u32::from(quirks.counts || quirks.wakes);
        self.hidden += u32::from(quirks.hides);
        self.epoch += u32::from(quirks.campaigns);
        assert!(self.epoch < 3 && !(quirks.gives_up && self.hidden == 500));
        if quirks.wavers {
            io.send(io.id(), CALLS.fetch_add(1, Relaxed));
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        self.log = request.value();
        if let Some(value) = self.log {
            io.save(value);
        }
        if io.config().syncs_often {
            assert_ne!((1..=7).find(|_| io.try_sync().is_err()), Some(7));
        }
    }
}

impl LogNode for Quirky {
    fn log(&self) -> LogView {
        LogView::new(self.epoch, self.log.map(|it| (0, it)), self.log.iter().len())
    }

    fn epoch_of(number: &u32) -> Option<u64> {
        Some((*number).into())
    }
}

/// It may elect the node from its greeting on.
#[derive(Clone, Hash, Debug)]
struct Trusting(Set<Id>);

impl Node for Trusting {
    type Config = Quirks;
    type Message = u32;
    type Disk = ();

    fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
        Self(Set::new())
    }

    fn receive(&mut self, from: Id, _: u32, _: &mut Io<Self>) {
        self.0.insert(from);
    }
}

impl Electing for Trusting {
    fn electable(&self) -> Set<Id> {
        self.0
    }
}

fn model(quirks: &[&str]) -> Nodes<Quirky> {
    let model = Nodes::new(1, Quirks::default()).with_controller::<Trusting>();
    let model = model.with_electable::<Trusting>().surviving(Fault::IoError, Limit::All);
    quirks.iter().fold(model, |model, quirk| with_rule(&model, quirk).unwrap())
}

fn explored(quirks: &[&str], operations: &str) -> Rung {
    let model = model(quirks);
    let electable = property_named(&model, "electable-has-committed").unwrap();
    rung(&model, operations, Selection::only(electable))
}

#[test]
fn what_keeps_changing_is_named() {
    let cases = [
        (
            "counts",
            "node-1 keeps changing `retries`: 1 → 2 → 3 → …, as in `timeout \"retry\" at node-1`",
        ),
        ("echoes", "node-1 keeps answering with new messages: 0 → 1 → 2 → …"),
    ];
    for (quirk, expected) in cases {
        let Rung { end, growth, .. } = explored(&[quirk], "write=1");
        assert_eq!((end, growth.as_deref()), (End::CutShort, Some(expected)));
    }
    let Rung { end, bounds, .. } = explored(&["counts"], "write=1,timeout=2");
    assert_eq!((end, &*bounds.join(", ")), (End::Proved, "1 write, 2 timeouts"));
}

#[test]
fn a_hash_may_omit_only_what_never_matters() {
    assert_eq!(explored(&["hides"], "write=1").end, End::Proved);
    let Rung { end, reason, .. } = explored(&["hides", "gives-up"], "write=1");
    assert!(end == End::Flawed && reason.contains("hidden: 499"), "{reason}");
}

#[test]
fn a_step_with_two_results_proves_nothing() {
    let Rung { end, reason, .. } = explored(&["wavers"], "write=1");
    assert!(end == End::Flawed && reason.contains("different results"), "{reason}");
}

#[test]
fn a_message_arrives_any_number_of_times() {
    assert_eq!(explored(&["dislikes-copies"], "deliver").end, End::Violated);
}

#[test]
fn an_io_error_reaches_each_sync_of_a_step() {
    assert_eq!(explored(&["syncs-often"], "write=1").end, End::Proved);
    assert_eq!(explored(&["syncs-often"], "write=1,io_error=1").end, End::Violated);
}

#[test]
fn a_bound_of_epochs_is_exact() {
    assert_eq!(explored(&["campaigns"], "epoch=1").end, End::Proved);
    // A step that panics shows no epoch.
    assert_eq!(explored(&["campaigns"], "epoch=2").end, End::Violated);
}

#[test]
fn equal_messages_of_two_processes_are_told_apart() {
    let bounds = "write=1,power_loss=1,decision=1";
    assert_eq!(explored(&[], bounds).end, End::Proved);
    assert_eq!(explored(&["greets-again"], bounds).end, End::Violated);
    assert_eq!(explored(&["greets-again"], "write=1,power_loss=1").end, End::Proved);
}

#[test]
fn a_property_of_the_messages_in_flight_is_refused() {
    let model = model(&[]);
    let why = prove(&model, &Task::new(model.usual())).unwrap_err();
    assert!(why.contains("`Cluster::messages`"), "{why}");
}

#[test]
fn a_stale_message_differs_from_a_current_one_with_its_effect() {
    let model = model(&["obeys-anyone"]);
    let selection = Selection::only(property_named(&model, "stale-epoch-rejection").unwrap());
    assert!(matches!(searched(&model, "deliver", selection, |_| Ok(())), Err(Stop::Violation(..))));
}

#[test]
fn the_audit_notices_missing_states() {
    let result = searched(&model(&["counts"]), "timeout=2", Selection::NONE, |search| {
        let entries = &mut search.visited.all.entries;
        entries.ids().skip(1).for_each(|it| entries[it].is_covered = true);
        audit::cover_runs(search, 10).map(drop)
    });
    assert!(
        matches!(result, Err(Stop::Flaw(why)) if why.contains("leaves the explored states at `timeout"))
    );
}

#[test]
fn a_step_counts_once_in_a_shared_bound() {
    assert_eq!(explored(&["campaigns"], "timeout+epoch=2").end, End::Proved);
    assert_eq!(explored(&["campaigns"], "timeout+epoch=3").end, End::Violated);
}

#[test]
fn endless_states_beyond_the_bounds_do_not_matter() {
    assert_eq!(explored(&["wakes"], "timeout=0").end, End::Proved);
    assert_eq!(explored(&["wakes"], "timeout=1").end, End::CutShort);
}

#[test]
fn the_limit_of_states_also_holds_for_one_node() {
    let mut task = Task::new(Selection::NONE);
    task.operations = Some("deliver");
    task.states_max = 10;
    assert_eq!(prove(&model(&["counts"]), &task).unwrap().rungs[0].reason, "too many states");
}

#[test]
fn a_configuration_keeps_the_given_rules() {
    let model = model(&[]).with_configurations(&[(2, |it| it.counts = false)]);
    assert!(with_rule(&model, "counts").unwrap().configured(&Fixed::NONE)[0].config.counts);
}

#[test]
#[should_panic(expected = "cannot change a rule")]
fn a_configuration_that_changes_a_rule_is_refused() {
    drop(model(&[]).with_configurations(&[(2, |it| it.counts = true)]));
}

#[test]
fn runs_of_each_configuration_draw_their_seeds() {
    let mut model = model(&[]).with_configurations(&[(2, |_| ())]);
    model.search.seeds = 1000;
    let source = crate::generate::sequences().source(&model, &SequenceOptions::default());
    let mut setups = (0..20).map(|it| source.draw(0, it, Vec::new()).model.setup);
    assert!(setups.any(|it| it.nodes == 2 && it.seed != model.setup.seed));
}
