//! A partition as it is, and the states of the model that fit it.

use crate::analysis::failures::Harm;
use foldhash::HashSet;
use highwater_kafka::apache::{Acks, Partition, Replicas, Settings, Step};

/// Everything that the risks of a partition depend on. Brokers are positions in its assignment.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct Situation {
    /// Where brokers or producers differ: the least durable settings, and those that stop writes first.
    pub(crate) settings: Settings,
    pub(crate) for_writes: Settings,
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
    /// The replicas outside the ISR whose brokers are known to run, and those that are known to be down.
    pub(crate) up: Replicas,
    pub(crate) down: Replicas,
    /// The replicas that a running reassignment adds.
    pub(crate) adding: Replicas,
    /// Whether a broker that is no longer a replica is eligible.
    pub(crate) has_removed_eligible: bool,
}

impl Observed {
    pub(crate) fn healthy(settings: Settings) -> Self {
        let none = Replicas::NONE;
        Self {
            leader: Some(0),
            isr: settings.replicas(),
            elr: none,
            last_leader: None,
            up: none,
            down: none,
            adding: none,
            has_removed_eligible: false,
        }
    }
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
    /// A healthy partition with a rack for each replica.
    pub(crate) fn healthy(settings: Settings) -> Self {
        let (observed, stopping) = (Observed::healthy(settings), Replicas::NONE);
        Self { settings, for_writes: settings, racks: Vec::new(), observed, stopping }
    }

    pub(crate) fn is_degraded(&self) -> bool {
        self.observed.leader.is_none() || self.observed.isr != self.settings.replicas()
    }

    /// The replicas that lack in the ISR; all, if there is no leader.
    pub(crate) fn missing(&self) -> Replicas {
        let Observed { leader, isr, .. } = self.observed;
        self.settings.replicas().minus(leader.map_or(Replicas::NONE, |_| isr))
    }

    /// Whether the first replica that returns becomes leader, whatever it lacks.
    pub(crate) fn awaits_unclean_election(&self) -> bool {
        self.observed.leader.is_none()
            && self.settings.unclean_elections
            && self.settings.replication_factor > 1
    }

    /// The situation with the settings that count for a harm.
    pub(crate) fn for_harm(&self, harm: Harm) -> Self {
        let mut settings = if harm == Harm::Loss { self.settings } else { self.for_writes };
        // Before Kafka 3.7, such a partition refuses all writes. But it may have records from before that setting.
        if harm == Harm::Loss && settings.min_isr() > settings.replication_factor {
            settings.min_insync_replicas = settings.replication_factor;
        }
        Self { settings, ..self.clone() }
    }

    /// The number of replicas that are in sync with a leader.
    pub(crate) fn members(&self) -> u8 {
        self.observed.leader.map_or(0, |_| self.observed.isr.len())
    }

    /// The number of replicas that are in sync, and stay so after the operator's stops.
    pub(crate) fn staying(&self) -> u8 {
        self.observed.leader.map_or(0, |_| self.observed.isr.minus(self.stopping).len())
    }

    /// Whether writes succeed with an ISR of this size.
    pub(crate) fn accepts_writes(&self, members: u8) -> bool {
        members > 0
            && (self.for_writes.acks == Acks::Leader || members >= self.for_writes.min_isr())
    }

    /// Whether new records reach consumers with an ISR of this size.
    pub(crate) fn serves_consumers(&self, members: u8) -> bool {
        let is_held = self.holds_high_watermark() && members < self.for_writes.min_isr();
        self.accepts_writes(members) && !is_held
    }

    /// From Kafka 3.7, the HW stands still below `min.insync.replicas` (KAFKA-15583). That release also caps the setting at
    /// the number of replicas.
    pub(crate) fn holds_high_watermark(&self) -> bool {
        self.for_writes.caps_min_isr()
    }

    /// The states that the partition may be in, after the operator's stops.
    ///
    /// The tools do not say why a replica is out of sync, or when it left. So these are all the states with the observed
    /// leader, ISR and eligible replicas that lags and crashes lead to, before or after the record is written.
    pub(super) fn states(&self) -> Vec<Reached> {
        let Observed { leader, isr, elr, last_leader, up, down, .. } = self.observed;
        let mut states = self.histories();
        states.retain(|(state, _)| state.leader() == leader);
        // A change of settings, or ZooKeeper, can leave details that the model never has.
        let details: [&dyn Fn(&Partition) -> bool; 4] = [
            &|state| state.isr() == isr,
            &|state| state.elr() == elr,
            &|state| state.last_leader() == last_leader,
            &|state| state.down().and(up.or(down)) == down,
        ];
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
        let states = self.reachable(states, &[Step::Write, Step::WriteInFlight], false);
        states.into_iter().flat_map(stopped).collect()
    }

    fn histories(&self) -> Vec<Reached> {
        let Observed { leader, isr, elr, .. } = self.observed;
        let all = self.settings.replicas();
        let out = self.missing();
        // The leader is the first replica that could be elected, so all before it were down once.
        let were_down = out.or(Replicas::first(leader.unwrap_or_default()));
        let mut steps = vec![Step::Write];
        for broker in were_down.iter().map(u32::from) {
            steps.extend([Step::Crash { broker }, Step::Start { broker }]);
        }
        // Only followers that leave together make so many eligible.
        let was_unreachable = isr.or(elr).len() > self.settings.min_isr() && !elr.is_empty();
        let lagging = if was_unreachable { all } else { out };
        steps.extend(lagging.iter().map(|broker| Step::Lag { broker: broker.into() }));
        self.reachable(vec![(Partition::new(self.settings), Vec::new())], &steps, was_unreachable)
    }

    /// The states without a loss that these steps lead to, each by a shortest way.
    fn reachable(
        &self,
        mut reached: Vec<Reached>,
        steps: &[Step],
        leaders_lag: bool,
    ) -> Vec<Reached> {
        let mut seen: HashSet<_> = reached.iter().map(|&(state, _)| state).collect();
        let mut next = 0;
        while let Some((state, before)) = reached.get(next).cloned() {
            next += 1;
            let of_leader = state.leader().map(|leader| Step::Lag { broker: leader.into() });
            for &step in steps.iter().filter(|&&step| leaders_lag || Some(step) != of_leader) {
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

    /// The states after the followers have lost their way to the leader. They leave the ISR together, or some earlier
    /// than the others, which then acknowledge one more record and alone stay eligible.
    pub(super) fn unreachable(&self, state: Partition) -> impl Iterator<Item = Reached> {
        let (settings, leader) = (self.settings, state.leader().unwrap_or_default());
        let mut subsets = vec![Replicas::NONE];
        for follower in state.isr().without(leader).iter().filter(|_| settings.min_isr() > 1) {
            subsets.extend(subsets.clone().iter().map(|set| set.with(follower)));
        }
        subsets.retain(|early| {
            early.is_empty() || state.isr().minus(*early).len() == settings.min_isr()
        });
        subsets.into_iter().map(move |early| {
            let each = |step: StepAt| early.iter().map(move |broker| step(broker.into()));
            let steps = each(|broker| Step::Lag { broker })
                .chain((!early.is_empty()).then_some(Step::Write))
                .chain([Step::Lag { broker: leader.into() }])
                .chain(each(|broker| Step::Heal { broker }));
            let mut end = state;
            let steps = steps
                .filter(|&step| end.after(settings, step).map(|it| end = it).is_ok())
                .collect();
            (end, steps)
        })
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
                if seen.insert((after.key(self.settings), left.without(broker))) {
                    let taken = (after != state).then_some(step);
                    let steps = steps.iter().copied().chain(taken).collect();
                    open.push((after, left.without(broker), steps));
                }
            }
        }
        ends
    }
}
