//! Successors that are not in memory but may be on disk. They wait, and are looked up together.

use crate::explore::disk::wanted::Wanted;
use crate::explore::fingerprint::Fingerprint;
use crate::explore::levels::Choice;
use crate::explore::table::{Marks, Table};
use highwater_base::parallel;

/// Waiting states, in the order of parents and operations.
#[derive(Debug)]
struct Batch {
    /// Number of waiting states of each parent.
    children: Vec<u16>,
    choices: Vec<Choice>,
    fingerprints: Fingerprints,
}

/// The new states of a [`Batch`].
pub(in crate::explore) struct Settled {
    pub(in crate::explore) children: Vec<u16>,
    pub(in crate::explore) choices: Vec<Choice>,
}

/// All waiting states. The table in memory contains them too, so that none waits twice.
#[derive(Debug, Default)]
pub(in crate::explore) struct Waiting {
    batches: Vec<Batch>,
    /// Fingerprints of visited states, which must be on disk.
    known: Vec<Fingerprint>,
    len: usize,
}

impl Waiting {
    /// Number of waiting states.
    pub(in crate::explore) const fn len(&self) -> usize {
        self.len
    }

    pub(in crate::explore) const fn is_empty(&self) -> bool {
        self.len == 0 && self.known.is_empty()
    }

    /// Size in bytes if `more` states are added, with fingerprints of `bits` bits.
    pub(in crate::explore) fn bytes_with(&self, more: usize, bits: u32) -> usize {
        let of_state = size_of::<Choice>() + if bits > 64 { 16 } else { 8 };
        let children: usize = self.batches.iter().map(|batch| batch.children.len()).sum();
        let known = self.known.capacity() * size_of::<Fingerprint>();
        (self.len + more) * of_state + children * size_of::<u16>() + known
    }

    /// Adds waiting states, given the number of children of each parent, and each child's operation and fingerprint.
    pub(in crate::explore) fn add(
        &mut self,
        children: Vec<u16>,
        states: impl ExactSizeIterator<Item = (Choice, Fingerprint)>,
        bits: u32,
    ) {
        self.len += states.len();
        let mut fingerprints = Fingerprints::with_capacity(states.len(), bits);
        let mut choices = Vec::with_capacity(states.len());
        for (choice, fingerprint) in states {
            choices.push(choice);
            fingerprints.push(fingerprint);
        }
        self.batches.push(Batch { children, choices, fingerprints });
    }

    /// Adds fingerprints that must be on disk.
    pub(in crate::explore) fn expect(&mut self, known: Vec<Fingerprint>) {
        self.known.extend(known);
    }

    /// The ranges of fingerprints that must be read from disk.
    pub(in crate::explore) fn wanted(&self) -> Wanted {
        let states = self.batches.iter().flat_map(|batch| batch.fingerprints.iter());
        Wanted::new(states.chain(self.known.iter().copied()))
    }

    /// Returns the new states in order, and whether every expected state was found. `marks` tells which states of
    /// `table` are on disk.
    pub(in crate::explore) fn settle(
        &mut self,
        table: &Table,
        marks: &[Marks],
    ) -> (Vec<Settled>, bool) {
        let Self { batches, known, .. } = std::mem::take(self);
        let is_all_known = table.are_marked(&known, marks).iter().all(|&is_marked| is_marked);
        let settled = parallel::map(batches.len(), |number| batches[number].settled(table, marks));
        (settled, is_all_known)
    }
}

impl Batch {
    fn settled(&self, table: &Table, marks: &[Marks]) -> Settled {
        let fingerprints: Vec<_> = self.fingerprints.iter().collect();
        let are_known = table.are_marked(&fingerprints, marks);
        let mut rest = are_known.iter().zip(&self.choices);
        let mut choices = Vec::new();
        let children = self.children.iter().map(|&number| {
            let before = choices.len();
            let mine = rest.by_ref().take(number.into());
            choices.extend(mine.filter(|&(&is_known, _)| !is_known).map(|(_, &choice)| choice));
            (choices.len() - before) as u16
        });
        let children = children.collect();
        Settled { children, choices }
    }
}

/// Fingerprints, in one word each if they have at most 64 bits.
#[derive(Debug)]
enum Fingerprints {
    Narrow(Vec<u64>),
    Wide(Vec<Fingerprint>),
}

impl Fingerprints {
    fn with_capacity(number: usize, bits: u32) -> Self {
        if bits <= 64 {
            Self::Narrow(Vec::with_capacity(number))
        } else {
            Self::Wide(Vec::with_capacity(number))
        }
    }

    fn push(&mut self, fingerprint: Fingerprint) {
        match self {
            Self::Narrow(words) => words.push(fingerprint.words().0),
            Self::Wide(all) => all.push(fingerprint),
        }
    }

    fn iter(&self) -> Box<dyn Iterator<Item = Fingerprint> + '_> {
        match self {
            Self::Narrow(words) => {
                Box::new(words.iter().map(|&word| Fingerprint::from_words(word, 0, 64)))
            }
            Self::Wide(all) => Box::new(all.iter().copied()),
        }
    }
}
