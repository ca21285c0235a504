//! A controller of real code needs neither `Clone` nor `Hash`.

use highwater::{nodes::*, prelude::*};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

model! { struct Counting; }

/// The count after the last step of any instance.
static LAST: AtomicU32 = AtomicU32::new(0);

struct Counter(u32);

impl Node for Counter {
    type Config = Counting;
    type Message = ();
    type Disk = ();

    const ACTIONS: &'static [Action] = &[Action::Alone("count")];

    fn start(_disk: Option<()>, _io: &mut Io<Self>) -> Self {
        Self(0)
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}

    fn act(&mut self, _action: &'static str, _peer: Id, _io: &mut Io<Self>) {
        self.0 += 1;
        LAST.store(self.0, Relaxed);
    }
}

#[test]
fn copies_of_a_cluster_have_independent_controllers() {
    let model = Nodes::<Counter>::replayed(1, Counting).with_replayed_controller::<Counter>();
    let count = Step::Act { node: Id::CONTROLLER, action: "count".into(), peer: None, choice: 0 };
    let next = |cluster: &Cluster<Counter>, expected: u32| {
        let mut copy = cluster.clone();
        assert!(!model.apply(&mut copy, &count).is_refused());
        assert_eq!(LAST.load(Relaxed), expected);
        copy
    };
    let first = next(&model.start(0).unwrap(), 1);
    let second = next(&first, 2);
    next(&second, 3);
    next(&first, 2);
    next(&second, 3);
}
