//! Messages between workers about finished sequences.

use crate::model::Kind;
use crate::run::{NO_PANIC, Phase};
use crate::search::answered::Answered;
use crate::search::batch::{Batch, Round, Unsound};
use crate::search::groups::{Candidate, Group, Groups};
use crate::search::shrink::Target;
use crate::search::tally::{Answers, Tally};
use crate::search::unseen::Seen;
use crate::workers::{Lost, Team, hear_all};
use highwater_base::text::lasting;
use highwater_types::PropertyId;
use serde::{Deserialize, Serialize};

/// A round in serialized form, with names instead of process-local data.
#[derive(Serialize, Deserialize)]
struct WireRound {
    #[serde(rename = "is_whole")]
    is_complete: bool,
    unsound: Option<Unsound>,
    groups: Vec<WireGroup>,
    sequences: u64,
    operations: u64,
    halted: u64,
    /// Per property: tested, violated, undecided. Then per branch, and per statistic of the model.
    counts: [Vec<u64>; 5],
    /// For each answer: whether the operation was applied, the text, and the counts by kind of operation.
    answers: Vec<(bool, String, Vec<u64>)>,
    seen: Seen,
}

#[derive(Serialize, Deserialize)]
struct WireGroup {
    property: usize,
    kind: String,
    phase: String,
    count: u64,
    first_sequence: u64,
    candidates: Vec<(usize, u64)>,
}

/// The rounds of all workers, in order.
pub(super) fn all_rounds(
    workers: &mut dyn Team,
    own: &[Round],
    properties: &[PropertyId],
) -> Result<Vec<Round>, Lost> {
    let wire: Vec<_> = own.iter().map(WireRound::of).collect();
    let all = hear_all(workers, &wire)?;
    Ok(all.into_iter().flatten().map(|wire| wire.round(properties)).collect())
}

impl WireRound {
    fn of(round: &Round) -> Self {
        let Round { batch: Batch { tally, groups, unsound }, is_complete } = round;
        let group = |(target, group): (Target, &Group)| WireGroup {
            property: target.property.index(),
            kind: target.kind.into(),
            phase: target.phase.name().into(),
            count: group.count,
            first_sequence: group.first_sequence,
            candidates: group.candidates.iter().map(|one| (one.operation, one.sequence)).collect(),
        };
        let answer = |(answered, counts): (Answered, &[u64])| {
            let (is_applied, words) = answered.parts();
            (is_applied, words.to_owned(), counts.to_vec())
        };
        Self {
            is_complete: *is_complete,
            unsound: unsound.clone(),
            groups: groups.iter().map(group).collect(),
            sequences: tally.sequences,
            operations: tally.operations,
            halted: tally.halted,
            counts: [
                tally.tested.to_vec(),
                tally.violated.to_vec(),
                tally.undecided.to_vec(),
                tally.branches.to_vec(),
                tally.counted.clone(),
            ],
            answers: tally.answers.iter().map(answer).collect(),
            seen: tally.seen.clone(),
        }
    }

    fn round(self, properties: &[PropertyId]) -> Round {
        let Self { sequences, operations, halted, .. } = self;
        let counted = vec![0; self.counts[4].len()];
        let mut tally = Tally { sequences, operations, halted, counted, ..Tally::default() };
        let own = [
            tally.tested.as_mut_slice(),
            &mut tally.violated,
            &mut tally.undecided,
            &mut tally.branches,
            &mut tally.counted,
        ];
        for (own, counts) in own.into_iter().zip(&self.counts) {
            own.iter_mut().zip(counts).for_each(|(own, &count)| *own = count);
        }
        tally.answers = answers(self.answers);
        tally.seen = self.seen;
        let groups = self.groups.into_iter().map(|wire| wire.group(properties)).collect();
        Round {
            batch: Batch { tally, groups, unsound: self.unsound },
            is_complete: self.is_complete,
        }
    }
}

fn answers(wire: Vec<(bool, String, Vec<u64>)>) -> Answers {
    let mut answers = Answers::default();
    for (is_applied, words, counts) in wire {
        let words = lasting(words);
        let answered = if is_applied { Answered::Applied(words) } else { Answered::Refused(words) };
        for (kind, &count) in counts.iter().enumerate() {
            answers.count(Kind(kind), answered, count, counts.len());
        }
    }
    answers
}

impl WireGroup {
    fn group(self, properties: &[PropertyId]) -> (Target, Group) {
        let property = properties.iter().find(|one| one.index() == self.property);
        let target = Target {
            property: property.copied().unwrap_or(NO_PANIC),
            kind: lasting(self.kind),
            phase: Phase::from_name(&self.phase).unwrap_or(Phase::Operations),
        };
        let candidates = self.candidates.into_iter();
        let candidates = candidates.map(|(operation, sequence)| Candidate { operation, sequence });
        let count = self.count;
        let first_sequence = self.first_sequence;
        (target, Group { count, first_sequence, candidates: candidates.collect() })
    }
}

impl FromIterator<(Target, Group)> for Groups {
    fn from_iter<I: IntoIterator<Item = (Target, Group)>>(groups: I) -> Self {
        Self(groups.into_iter().collect())
    }
}
