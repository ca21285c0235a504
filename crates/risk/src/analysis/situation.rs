//! A partition as it is, and the states of the model that fit it.

use foldhash::HashSet;
use highwater_kafka::apache::{Partition, Replicas, Settings, Step};

/// Everything that the risks of a partition depend on. Brokers are positions in its assignment.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Situation {
    pub(crate) settings: Settings,
    /// The racks that have several of the replicas.
    pub(crate) racks: Vec<Replicas>,
    pub(crate) observed: Observed,
    /// The brokers that the operator is about to stop.
    pub(crate) stopping: Replicas,
}

/// The partition as Kafka's tools describe it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Observed {
    pub(crate) leader: Option<u8>,
    pub(crate) isr: Replicas,
    pub(crate) elr: Replicas,
    pub(crate) last_leader: Option<u8>,
}

/// Makes a step for a broker.
pub(super) type StepAt = fn(u32) -> Step;

/// A state of the model, and the steps that lead to it.
pub(super) type Reached = (Partition, Vec<Step>);

/// The state that these steps lead a healthy partition to. Refused steps change nothing.
pub(crate) fn replayed(settings: Settings, steps: &[Step]) -> Partition {
    let take = |state: Partition, &step| state.after(settings, step).unwrap_or(state);
    steps.iter().fold(Partition::new(settings), take)
}

impl Situation {
    /// The situation in which its records were written. Before Kafka 3.7, a partition with fewer replicas than
    /// `min.insync.replicas` refuses all writes, but it may have records from before that setting.
    pub(crate) fn when_written(&self) -> Self {
        let mut settings = self.settings;
        if settings.min_isr() > settings.replication_factor {
            settings.min_insync_replicas = settings.replication_factor;
        }
        Self { settings, ..self.clone() }
    }

    /// The states that the partition may be in, after the operator's stops.
    ///
    /// The tools do not say why a replica is out of sync, or when it left. So these are all the states with the observed
    /// leader, ISR and eligible replicas that lags and crashes lead to, before or after the record is written.
    pub(super) fn states(&self) -> Vec<Reached> {
        let Observed { leader, isr, elr, last_leader } = self.observed;
        let mut states = self.histories();
        states.retain(|(state, _)| state.leader() == leader);
        // A change of settings, or ZooKeeper, can leave details that the model never has.
        let details: [&dyn Fn(&Partition) -> bool; 3] =
            [&|state| state.isr() == isr, &|state| state.elr() == elr, &|state| {
                state.last_leader() == last_leader
            }];
        for fits in details {
            if states.iter().any(|(state, _)| fits(state)) {
                states.retain(|(state, _)| fits(state));
            }
        }
        if self.stopping.is_empty() {
            return states;
        }
        let stopped = |(state, steps): Reached| {
            let ends = self.in_any_order(state, self.stopping, |broker| Step::Stop { broker });
            ends.into_iter().map(move |(end, more)| (end, [&steps[..], &more].concat()))
        };
        let states = self.reachable(states, &[Step::Write, Step::WriteInFlight]);
        states.into_iter().flat_map(stopped).collect()
    }

    fn histories(&self) -> Vec<Reached> {
        let Observed { leader, isr, .. } = self.observed;
        let all = self.settings.replicas();
        let out = if leader.is_some() { all.minus(isr) } else { all };
        // The leader is the first replica that could be elected, so all before it were down once.
        let were_down = out.or(Replicas::first(leader.unwrap_or_default()));
        let mut steps = vec![Step::Write];
        for broker in were_down.iter().map(u32::from) {
            steps.extend([Step::Crash { broker }, Step::Start { broker }]);
        }
        steps.extend(out.iter().map(|broker| Step::Lag { broker: broker.into() }));
        self.reachable(vec![(Partition::new(self.settings), Vec::new())], &steps)
    }

    /// The states without a loss that these steps lead to, each by a shortest way.
    fn reachable(&self, mut reached: Vec<Reached>, steps: &[Step]) -> Vec<Reached> {
        let mut seen: HashSet<_> = reached.iter().map(|&(state, _)| state).collect();
        let mut next = 0;
        while let Some((state, before)) = reached.get(next).cloned() {
            next += 1;
            for &step in steps {
                if let Ok(after) = state.after(self.settings, step)
                    && !after.has_lost_record()
                    && seen.insert(after)
                {
                    reached.push((after, [&before[..], &[step]].concat()));
                }
            }
        }
        reached
    }

    /// The states after all these brokers have failed at once: the controller notices them in any order.
    pub(super) fn in_any_order(
        &self,
        state: Partition,
        brokers: Replicas,
        failure: StepAt,
    ) -> Vec<Reached> {
        let mut ends = Vec::new();
        let mut seen = HashSet::default();
        let mut open = vec![(state, brokers, Vec::new())];
        while let Some((state, left, steps)) = open.pop() {
            if left.is_empty() || state.has_lost_record() {
                ends.push((state, steps));
                continue;
            }
            // The first broker is pushed last, and so fails first.
            for broker in left.iter().collect::<Vec<_>>().into_iter().rev() {
                let step = failure(broker.into());
                let after = state.after(self.settings, step).unwrap_or(state);
                if seen.insert((after, left.without(broker))) {
                    let taken = (after != state).then_some(step);
                    let steps = steps.iter().copied().chain(taken).collect();
                    open.push((after, left.without(broker), steps));
                }
            }
        }
        ends
    }
}
