//! A violation under [`Node::for_proofs`] is not blamed on the given model without evidence.

use crate::any_network::configuration;
use crate::any_network::stop::Stop;
use crate::any_network::widening::retrace;
use crate::{Cluster, Id, Io, Node, Nodes};
use highwater_engine::declare_model;
use highwater_engine::model::{Checked, Fixed};
use highwater_engine::property::{Property, always};
use highwater_registry::proof::{Ladder, Task, prove};

declare_model! {
    struct Fuse {
        /// The number of timeouts after which the node fails.
        length: u8 = 1..=9,
    }
}

/// The number of timeouts that are left.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Burning(u8);

impl Node for Burning {
    type Config = Fuse;
    type Message = ();
    type Disk = ();

    const PROPERTIES: &'static [Property<Nodes<Self>>] =
        &[always("burns", |_, cluster: &Cluster<Self>| cluster.nodes().all(|(_, it)| it.0 > 0))];

    fn start(_disk: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("burn", 1);
        Self(io.config().length)
    }

    fn receive(&mut self, _from: Id, (): (), _io: &mut Io<Self>) {}

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.0 = self.0.saturating_sub(2);
        io.set_timer(timer, 1);
    }

    fn for_proofs(config: &mut Fuse) {
        config.length = 1;
    }
}

fn explored(length: u8, bounds: &str, fixed: Fixed) -> Ladder<Nodes<Burning>> {
    let model = Nodes::<Burning>::new(1, Fuse { length });
    let mut task = Task::new(model.usual());
    task.operations = Some(bounds);
    task.fixed = fixed;
    prove(&model, &task).unwrap()
}

#[test]
fn a_violation_keeps_the_given_configuration_if_it_can() {
    for (given, bounds, saved, cluster) in [
        (2, "timeout=1", 2, "1 node"),
        // The given model needs more steps.
        (5, "timeout=3", 5, "1 node"),
        (5, "timeout", 5, "1 node"),
        (3, "timeout=1", 1, "1 node, length 1"),
    ] {
        let ladder = explored(given, bounds, Fixed::NONE);
        assert_eq!(ladder.counterexample.unwrap().scenario.model.config().length, saved);
        assert_eq!(ladder.rungs[0].cluster, cluster);
    }
}

#[test]
fn retracing_ends_with_the_time() {
    let [given, wide] = [9, 1].map(|length| Nodes::<Burning>::new(1, Fuse { length }));
    let budget = configuration(&given, &given).classes.budget("timeout").unwrap();
    let mut task = Task::new(given.usual());
    let run = &explored(1, "timeout", Fixed::NONE).counterexample.unwrap().scenario.operations[..];
    let retraced = |task: &Task<'_>| retrace([&given, &wide], (0, run), &budget, task);
    assert!(matches!(retraced(&task), Err(Stop::Violation(..))));
    task.proceed = &|| false;
    assert!(matches!(retraced(&task), Err(Stop::Limit(_))));
}

#[test]
fn a_given_option_is_not_overwritten() {
    assert!(
        explored(3, "timeout=1", Fixed::new([("length", "3".into())])).counterexample.is_none()
    );
}
