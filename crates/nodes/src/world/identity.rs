//! The identity of a cluster's state: the data from which its fingerprint is computed.

use crate::world::setup::Setup;
use crate::world::{Host, World};
use crate::{Fault, Id};
use highwater_engine::model::Words;
use highwater_engine::symmetry::{self, digest};
use highwater_invariants::{MAX_NODES, Sink};
use smallvec::SmallVec;
use std::hash::{Hash, Hasher};
use std::sync::LazyLock;

/// Keeps a link's factor apart from the digest of a message that is a number: products commute.
const SALT: &str = "the factor of a link, and no message";

/// An odd pseudo-random number for each link.
static FACTORS: LazyLock<[u128; (MAX_NODES + 1).pow(2)]> =
    LazyLock::new(|| std::array::from_fn(|link| digest(&(SALT, link)) | 1));

/// What a state's digest is used for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Purpose {
    Plain,
    /// A symmetry renaming is active, so cached digests are invalid.
    Renamed,
    /// Fairness depends on the age of messages and timers.
    Liveness,
}

impl World {
    #[inline]
    pub(crate) fn identify(&self, setup: &Setup, words: &mut Words) {
        self.encode(setup.faults.has(Fault::Reorder), 0, Purpose::Plain, words);
    }

    /// Writes the identity under the current symmetry renaming.
    pub(crate) fn identify_renamed(&self, setup: &Setup, words: &mut Words) {
        self.encode(
            setup.faults.has(Fault::Reorder),
            setup.renamed_values,
            Purpose::Renamed,
            words,
        );
    }

    /// Writes an identity that also has the order of each link's messages, and of each node's timers.
    pub(crate) fn identify_in_order(&self, words: &mut Words) {
        self.encode(false, 0, Purpose::Liveness, words);
    }

    /// Writes an identity that also has all that a schedule depends on: when each timer is due, and the order of all messages.
    pub(crate) fn identify_with_schedule(&self, words: &mut Words) {
        self.identify_in_order(words);
        for timer in self.timers() {
            words.word(timer.due.wrapping_sub(self.shared.now));
        }
        let links = self.shared.wire.messages().map(|it| it.from.index() << 8 | it.to.index());
        links.for_each(|link| words.word(link as u64));
    }

    fn encode(&self, reorders: bool, renamed_values: usize, purpose: Purpose, words: &mut Words) {
        let shared = &self.shared;
        let is_renamed = purpose == Purpose::Renamed;
        let mut digests = [0; MAX_NODES + 1];
        for (host_index, host) in self.hosts.iter().enumerate() {
            if is_renamed {
                // The controller comes after all nodes that are renamed, so its index stays.
                digests[Id::new(host_index).renamed().index()] = host.state_digest();
            } else {
                digests[host_index] = host.digest(Host::state_digest);
            }
            if purpose == Purpose::Liveness {
                host.timers.set.iter().for_each(|timer| timer.name.hash(words));
            }
        }
        digests[..self.hosts.len()].iter().for_each(|&digest| words.write_u128(digest));
        let sets = [shared.down, shared.paused, shared.without_power, shared.without_disk];
        let mut flags = 0;
        for (set, shift) in sets.iter().zip([0, 16, 32, 48]) {
            for id in *set {
                flags |= 1 << (shift + id.renamed().index());
            }
        }
        words.word(flags);

        let link =
            |from: Id, to: Id| from.renamed().index() * (MAX_NODES + 1) + to.renamed().index();
        // A sum ignores the order of its terms, which are the digests of cut links and of messages.
        let mut sum = 0_u128;
        for host_index in 0..self.hosts.len() {
            let from =
                if host_index < self.replicas { Id::new(host_index) } else { Id::CONTROLLER };
            for to in shared.wire.cut_from(from) {
                sum = sum.wrapping_add(FACTORS[link(from, to)]);
            }
        }
        if let Some(disks) = &shared.disks {
            for id in Id::all(MAX_NODES + 1) {
                let faults = disks.of(id);
                if faults > 0 {
                    sum = sum.wrapping_add(digest(&("disk", (id, faults))));
                }
            }
        }
        if let Some(clocks) = &shared.clocks {
            clocks.hash(words);
        }
        let mut ordered = SmallVec::<_, 8>::new();
        for message in shared.wire.messages() {
            let link = link(message.from, message.to);
            let digest = shared.wire.content(message).digest(is_renamed);
            let is_copy = shared.wire.content(message).is_copy;
            // The position of a duplicate in its link is the number of messages that it waits for.
            let positioned = || (digest, shared.wire.ahead_of(message));
            let digest = if is_copy { symmetry::digest(&positioned()) } else { digest };
            if reorders || is_copy && purpose != Purpose::Liveness {
                sum = sum.wrapping_add(digest.wrapping_mul(FACTORS[link]));
            } else {
                ordered.push((link, digest));
            }
        }
        words.write_u128(sum);
        if !reorders {
            ordered.sort_by_key(|&(link, _)| link);
            ordered.hash(words);
        }
        shared.clients.identify(renamed_values, words);
    }
}
