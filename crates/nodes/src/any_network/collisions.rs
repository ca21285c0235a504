//! A *collision* is a state of a node, or a message, with a known hash and another `Debug` text. Every merge is tested
//! for one.

use super::ids::{Interned, NodeStateId};
use crate::MessageName;
use crate::world::Host;
use foldhash::quality::FixedState;
use foldhash::{HashMap, HashSet};
use highwater_base::debug_text::{exact_differences, name};
use highwater_engine::symmetry::digest;
use highwater_engine::vocabulary::NodeText;
use highwater_invariants::Stamped;
use std::collections::{BTreeMap, VecDeque};
use std::fmt::Write;
use std::hash::{BuildHasher, Hasher};

/// A field with so many values outside the hash counts as endless.
const VALUES_MAX: usize = 64;

/// The most collisions that wait for their audit.
const WAITING_MAX: usize = 1 << 16;

/// What tells states of a node apart.
#[derive(Clone, Default)]
pub(super) enum Identity {
    #[default]
    Hash,
    /// The hash, and the text except for these fields.
    TextWithout(Vec<String>),
    /// The hash and the text. No step is invisible, so that the checks see an endless field before its end.
    EachText,
}

/// A value in which a collision differs from its state.
#[derive(Hash)]
struct Difference {
    /// The path up to its first index.
    field: String,
    path: String,
    value: String,
}

#[derive(Default)]
pub(super) struct Collisions {
    pub identity: Identity,
    /// The collisions without an audit, each after the state that stands for it.
    pub waiting: VecDeque<(NodeStateId, Stamped<Host>)>,
    /// Whether others escape that audit: they are messages, or too many.
    pub has_others: bool,
    met: HashSet<(NodeStateId, u64)>,
    /// For the hash of each message, the digest of its first text.
    messages: HashMap<u128, u128>,
    /// The first values of each field or kind of messages in which collisions differ.
    values: BTreeMap<String, Interned<String>>,
}

/// The digest of a node's text. Every step needs it, so the text itself is never built.
pub(super) fn text_digest(host: &Host) -> u64 {
    struct Digest<H>(H);

    impl<H: Hasher> Write for Digest<H> {
        fn write_str(&mut self, piece: &str) -> std::fmt::Result {
            self.0.write(piece.as_bytes());
            Ok(())
        }
    }

    let mut digest = Digest(FixedState::default().build_hasher());
    let _ = write!(digest, "{:?}", host.process);
    digest.0.finish()
}

fn text(host: &Host) -> String {
    format!("{:?}", host.process)
}

impl Collisions {
    /// Judges a collision of a state, with the digest of its text. Returns its own identity, unless it is merged.
    pub(super) fn split(
        &mut self,
        (state, known): (NodeStateId, &Host),
        (collision, text_digest): (&Stamped<Host>, u64),
    ) -> Option<u128> {
        match &self.identity {
            Identity::Hash if self.waiting.len() >= WAITING_MAX => self.has_others = true,
            Identity::Hash => {
                if self.met.insert((state, text_digest)) {
                    self.waiting.push_back((state, collision.clone()));
                    for Difference { field, value, .. } in
                        differences(&text(known), &text(collision))
                    {
                        self.note(field, value);
                    }
                }
            }
            Identity::TextWithout(fields) if !fields.is_empty() => {
                return identity_without(fields, &text(known), &text(collision));
            }
            Identity::TextWithout(_) | Identity::EachText => return Some(digest(&text(collision))),
        }
        None
    }

    /// The identity of a message. `is_known` says that it has been here before.
    pub(super) fn of_message(&mut self, message: &MessageName, is_known: bool) -> u128 {
        let hash = message.digest(false);
        if is_known && matches!(self.identity, Identity::Hash) {
            return hash;
        }
        let text = format!("{message:?}");
        let own = digest(&(hash, &text));
        match &self.identity {
            _ if *self.messages.entry(hash).or_insert(own) == own => {}
            Identity::Hash => {
                self.has_others = true;
                self.note(name(&text).into(), text);
            }
            Identity::TextWithout(kinds) if kinds.iter().any(|it| it == name(&text)) => {}
            Identity::TextWithout(_) | Identity::EachText => return own,
        }
        hash
    }

    fn note(&mut self, field: String, value: String) {
        let values = self.values.entry(field).or_default();
        if values.len() < VALUES_MAX {
            values.insert(value);
        }
    }

    /// The fields in which collisions differ.
    pub(super) fn fields(&self) -> Vec<String> {
        self.values.keys().cloned().collect()
    }

    pub(crate) fn endless_fields(&self) -> Vec<String> {
        self.values.iter().filter(|it| it.1.len() == VALUES_MAX).map(|it| it.0.clone()).collect()
    }
}

/// The values in which the text of a collision differs from the known one.
fn differences(known: &str, collision: &str) -> Vec<Difference> {
    let all = exact_differences(known, collision).into_iter();
    all.map(|(path, [_, value])| Difference {
        field: field_of(&path).into(),
        path,
        value: value.into(),
    })
    .collect()
}

/// The digest of the differences outside these fields, if there are any.
fn identity_without(fields: &[String], known: &str, collision: &str) -> Option<u128> {
    let mut rest = differences(known, collision);
    rest.retain(|it| !fields.contains(&it.field));
    (!rest.is_empty()).then(|| digest(&rest))
}

/// A path in a node's text up to its first index, as reports name it.
pub(super) fn field_of(path: &str) -> &str {
    let path = NodeText::relative(NodeText::MEMORY, path);
    path.split_once('[').map_or(path, |it| it.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Id, Io, Node, Nodes};
    use highwater_engine::machine::Declared;
    use highwater_engine::model::Model;

    #[derive(Clone, Hash, Debug)]
    struct Peer {
        role: u8,
    }

    impl Declared for Peer {}

    impl Node for Peer {
        type Config = Self;
        type Message = ();
        type Disk = ();

        fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
            Self { role: 0 }
        }

        fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}
    }

    #[test]
    fn values_that_reports_shorten_alike_stay_apart() {
        let cluster = Nodes::<Peer>::new(1, Peer { role: 0 }).start(0).unwrap();
        let known = text(&cluster.world.hosts[0]);
        let identity_with = |role: &str| {
            let collision = known.replace("role: 0", &format!("role: {role}"));
            identity_without(&["turns".into()], &known, &collision).unwrap()
        };
        for roles in [["Leader { term: 1 }", "Voter { term: 1 }"], ["[1, 2, 3, 4]", "[1, 3, 2, 4]"]]
        {
            assert_ne!(identity_with(roles[0]), identity_with(roles[1]), "{roles:?}");
        }
    }
}
