//! Clients: their requests, and the answers that they wait for.

use crate::{Id, Read, Request, Value};
use highwater_engine::model::Words;
use highwater_invariants::{Sink, clone_in_place};
use smallvec::SmallVec;

/// All clients. Each request comes from a new one, so any number of requests can be concurrent.
#[derive(Debug, Default)]
pub(crate) struct Clients {
    /// The highest value that a client has written, from 1.
    pub writes: u16,
    /// The number of the last read.
    pub reads: u16,
    /// Requests without an answer, each with the node that took it, unless that has stopped since.
    open: Vec<(Request, Option<Id>)>,
}

clone_in_place!(Clients: copied { open } cloned { writes, reads });

impl Clients {
    /// Clients for which every request counts as made and answered.
    pub(crate) const fn all_served() -> Self {
        Self { writes: u16::MAX, reads: u16::MAX, open: Vec::new() }
    }

    pub(crate) fn next_value(&self) -> Option<Value> {
        let index = usize::from(self.writes);
        (index < Value::COUNT).then(|| Value::new(index))
    }

    pub(crate) fn next_read(&self) -> Option<Read> {
        self.reads.checked_add(1).map(Read)
    }

    /// Notes a request. Numbers may be skipped, so that a request keeps its name when earlier ones are removed.
    pub(crate) fn ask(&mut self, request: Request, node: Id) -> Result<(), &'static str> {
        let (last, number) = match request {
            Request::Write(value) => (&mut self.writes, value.index() as u16 + 1),
            Request::Read(Read(number)) => (&mut self.reads, number),
        };
        if number <= *last {
            return Err("an earlier request has this number or a greater one");
        }
        *last = number;
        self.open.push((request, Some(node)));
        Ok(())
    }

    /// Whether a request may have been made.
    pub(crate) fn knows(&self, request: Request) -> bool {
        match request {
            Request::Write(value) => value.index() < self.writes.into(),
            Request::Read(Read(number)) => number <= self.reads,
        }
    }

    /// Closes a request; false if it is not open.
    pub(crate) fn close(&mut self, request: Request) -> bool {
        let position = self.open.iter().rposition(|&(open, _)| open == request);
        position.map(|position| self.open.remove(position)).is_some()
    }

    /// Takes back an answer that has never left its node.
    pub(crate) fn reopen(&mut self, request: Request) {
        self.open.push((request, None));
    }

    /// The clients of a node that stops expect no answer any more.
    pub(crate) fn disconnect(&mut self, node: Id) {
        for (_, taken_by) in &mut self.open {
            taken_by.take_if(|taken_by| *taken_by == node);
        }
    }

    pub(crate) fn is_open(&self, request: Request) -> bool {
        self.open.iter().any(|&(open, _)| open == request)
    }

    /// Whether some request has had no answer.
    pub(crate) const fn has_open(&self) -> bool {
        !self.open.is_empty()
    }

    /// The last request that was made, among those that wait.
    #[inline]
    pub(crate) fn newest(&self) -> Option<Request> {
        self.open.iter().rev().find(|(_, node)| node.is_some()).map(|&(request, _)| request)
    }

    pub(crate) fn waiting(&self) -> impl Iterator<Item = Request> {
        self.taken().map(|(request, _)| request)
    }

    /// The waiting requests, each with the node that has taken it.
    pub(crate) fn taken(&self) -> impl Iterator<Item = (Request, Id)> {
        self.open.iter().filter_map(|&(request, node)| Some((request, node?)))
    }

    /// Adds the clients to a fingerprint. A symmetry renaming may change the first `renamed_values` values.
    pub(crate) fn identify(&self, renamed_values: usize, words: &mut Words) {
        let used = Value::all(renamed_values.min(self.writes.into()));
        let used = used.fold(0, |bits, value| bits | 1 << value.renamed().index());
        let counts = [self.writes.into(), self.reads.into(), self.open.len() as u64, used];
        words.word(counts.into_iter().fold(0, |word, count| word << 16 | count));
        let open = self.open.iter().map(|&(request, node)| {
            let request = match request {
                Request::Write(value) => value.renamed().index() as u64,
                Request::Read(Read(number)) => 1 << 16 | u64::from(number),
            };
            request << 8 | node.map_or(0xff, |node| node.renamed().index() as u64)
        });
        let mut open: SmallVec<u64, 8> = open.collect();
        open.sort_unstable();
        open.into_iter().for_each(|word| words.word(word));
    }
}
