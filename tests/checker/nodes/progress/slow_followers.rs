//! The judge of slow followers, on a protocol whose waits follow from its parameters.

use super::{result, with_stress};
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;

model! {
    pub struct Times {
        /// The ticks from the first confirmation of a write to its answer.
        pub work: u16 = 1..=60_000,
        /// The further ticks, if some follower has confirmed a write late within the last timeout.
        pub grace: u16 = 0..=60_000,
        /// The longest timeout.
        pub timeout: u16 = 1..=60_000,
    }
}

/// The first node leads, and the others send each value back.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Patient {
    unconfirmed: Vec<Value>,
    confirmed: Vec<Value>,
    has_straggler: bool,
}

const LEADER: Id = Id::new(0);

impl Node for Patient {
    type Config = Times;
    type Message = Value;
    type Disk = ();

    fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
        Self::default()
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match request.value().filter(|_| io.id() == LEADER) {
            Some(value) => {
                self.unconfirmed.push(value);
                io.broadcast(value);
            }
            None => io.answer(request, Answer::Refused),
        }
    }

    fn receive(&mut self, _: Id, value: Value, io: &mut Io<Self>) {
        let times = io.config();
        if io.id() != LEADER {
            io.send(LEADER, value);
        } else if self.unconfirmed.contains(&value) {
            self.unconfirmed.retain(|&it| it != value);
            if self.confirmed.is_empty() {
                io.set_timer(
                    "answer",
                    times.work + if self.has_straggler { times.grace } else { 0 },
                );
            }
            self.confirmed.push(value);
        } else if !self.confirmed.contains(&value) {
            self.has_straggler = true;
            io.set_timer("forget", times.timeout);
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if timer == "forget" {
            self.has_straggler = false;
        } else {
            self.confirmed.drain(..).for_each(|it| io.answer(Request::Write(it), Answer::Done));
        }
    }
}

#[test]
fn a_client_may_wait_twice_as_long_as_beside_a_follower_that_is_cut_off_plus_a_round_trip() {
    for seed in seeds(sized(20, 2000)) {
        let dice = &mut Dice::new(seed, 0);
        let scale = dice.pick(&[1, 1, 10, 300]);
        let latency = dice.within(&(1..=3 * scale)) as u16;
        let work = dice.within(&(1..=8 * scale)) as u16;
        let timeout = dice.within(&(40 * scale..=100 * scale)) as u16;
        let case = format!("latency-{latency},follower-slow,{}", dice.pick(&["steady", "busy"]));
        let nodes = dice.pick(&[3, 5]);

        let round_trip = 2 * latency;
        let usual = round_trip + work;
        let allowed = 2 * usual + round_trip;
        let results = [usual, allowed, allowed + 1].map(|wait| {
            let model = Nodes::<Patient>::new(nodes, Times { work, grace: wait - usual, timeout })
                .without_reads()
                .with_longest_timeout(timeout.into())
                .with_latency(latency)
                .surviving_slow_followers();
            result(with_stress(model, &case))
        });
        assert_eq!(results, ["clean", "clean", "slow-replica-delays-writes"], "seed {seed}");
    }
}
