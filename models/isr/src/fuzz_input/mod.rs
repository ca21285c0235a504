//! Scenarios as the bytes that a fuzzer mutates.
//!
//! | bytes | meaning |
//! |---|---|
//! | 1 | the version: [`FUZZ_INPUT_VERSION`], which is 1, or 2; an input of another version is refused |
//! | 4 | the rules: the variant, then a bit mask of the [`Guard`]s that are off, lowest byte first |
//! | 8 | the configuration: nodes, leader, min.insync.replicas, lag timeout, retention, delay, ack timeout, lease |
//! | 4 | only in version 2: a bit mask of the later guards that are off, lowest byte first |
//! | 4 each | the operations: kind, then up to three arguments |
//!
//! Every field is one byte. Numbers in range stand for themselves; other numbers are mapped to the smallest values of
//! the range, so that any byte is valid and most are interesting. The value of a write is *fresh* (0) or *the n-th most
//! recent distinct value*, so that the remaining operations stay meaningful when some are removed. Keys and values are
//! numbered in order of first use.
//!
//! A *later guard* is one after the first 24. Version 1 has all later guards of its
//! variant, so [`encode`] writes version 2 only if one is off. An input that disables an unknown guard is refused,
//! because it would mean another scenario in the release that has the guard.
//!
//! [`encode`] returns the canonical form of an input: decoding and encoding it again changes nothing.

mod arbitrary;
pub mod mutate;

use crate::operation::OperationKind;
use crate::{Guard, Hw, IsrModel, Operation, Reads, Rules, Settings};
use highwater_engine::model::Operation as _;
use highwater_engine::run::Scenario;
use highwater_invariants::{AckLevel, KeyId, MAX_NODES, NodeId, ReadLevel, ValueId};
use highwater_ticks::{Variant, number_of};

/// First byte of an input, unless it disables a later guard.
pub const FUZZ_INPUT_VERSION: u8 = 1;
/// First byte of an input that has a bit mask of later guards. Stored inputs keep their meaning, so any other change of
/// the format needs a further version.
const LATER_VERSION: u8 = 2;

/// Maximum number of operations in an input; the rest is ignored.
pub const OPERATIONS_MAX: usize = 256;

/// Bytes of the version, the rules and the configuration.
const HEADER: usize = 13;
/// Bytes of the configuration.
const NUMBERS: usize = 8;
/// Bytes of the bit mask of later guards.
const LATER_MASK: usize = 4;
/// Bytes of an operation.
const RECORD: usize = 4;

/// Largest number of ticks, and largest position of a message in flight.
const NUMBER_MAX: u8 = 64;
/// Maximum number of keys.
const KEYS: u8 = 16;
/// Supported levels come first: most bytes are folded onto them.
const ACK_LEVELS: [AckLevel; 4] =
    [AckLevel::AllIsr, AckLevel::Leader, AckLevel::None, AckLevel::Quorum];
const READ_LEVELS: [ReadLevel; 3] = [ReadLevel::Local, ReadLevel::Leader, ReadLevel::Linearizable];
/// Largest configured delay of messages.
const DELAY_MAX: u8 = 16;
/// Encodes a lease duration of -1, with which no lease is ever valid.
const NO_LEASE: u8 = 255;

/// The guards that fit into the first bit mask.
const FIRST_GUARDS: usize = 24;
const _: () = assert!(Guard::ALL.len() <= FIRST_GUARDS + 8 * LATER_MASK);

/// Decodes a scenario from bytes.
///
/// # Errors
/// If the version or a disabled guard is unknown, or the bytes are too few for a configuration. All other bytes are
/// valid.
pub fn decode(bytes: &[u8]) -> Result<Scenario<IsrModel>, String> {
    let Parts { rules, numbers, records } = parts(bytes)?;
    Ok(scenario(settings(numbers, rules), records))
}

/// The rules of an input, and the bytes of its configuration and operations.
struct Parts<'b> {
    rules: Rules,
    numbers: [u8; NUMBERS],
    records: &'b [[u8; RECORD]],
}

fn parts(bytes: &[u8]) -> Result<Parts<'_>, String> {
    let size = match bytes.first() {
        None | Some(&FUZZ_INPUT_VERSION) => HEADER,
        Some(&LATER_VERSION) => HEADER + LATER_MASK,
        Some(version) => {
            return Err(format!(
                "its version is {version}, but this version of highwater reads \
                 {FUZZ_INPUT_VERSION} and {LATER_VERSION}"
            ));
        }
    };
    let (header, records) = bytes.split_at_checked(size).ok_or_else(|| {
        format!("{} bytes are too few: a configuration alone takes {size}", bytes.len())
    })?;
    // In version 1, the mask of later guards stays 0.
    let mut padded = [0; HEADER + LATER_MASK];
    padded[..size].copy_from_slice(header);
    let [_, variant, m0, m1, m2, numbers @ .., m3, m4, m5, m6] = padded;
    let off = u64::from_le_bytes([m0, m1, m2, m3, m4, m5, m6, 0]);
    Ok(Parts { rules: rules(variant, off)?, numbers, records: records.as_chunks().0 })
}

fn scenario(settings: Settings, records: &[[u8; RECORD]]) -> Scenario<IsrModel> {
    let mut names = Names { nodes: settings.nodes, keys: Vec::new(), values: 0 };
    let operations = records.iter().take(OPERATIONS_MAX).map(|&record| names.operation(record));
    Scenario::new(IsrModel::of(settings), operations.collect())
}

/// `byte` itself if it is in `first..=last`, else one of the `usual` smallest numbers in that range.
const fn fold(byte: u8, first: u8, last: u8, usual: u8) -> u8 {
    if first <= byte && byte <= last { byte } else { first + byte % usual }
}

/// The keys of an input so far, as encoded, and its number of distinct values.
pub(super) struct Names {
    pub nodes: usize,
    pub keys: Vec<u8>,
    pub values: usize,
}

impl Names {
    fn node(&self, byte: u8) -> NodeId {
        NodeId::new(usize::from(byte) % self.nodes)
    }

    fn key(&mut self, byte: u8) -> KeyId {
        KeyId(number_of(fold(byte, 0, KEYS - 1, 3), &mut self.keys) as u16)
    }

    /// A fresh value for 0, else the `byte`-th most recent distinct value.
    fn value(&mut self, byte: u8) -> ValueId {
        let back = if self.values == 0 { 0 } else { usize::from(byte) };
        self.values += usize::from(back == 0);
        let index = self.values - 1 - back.saturating_sub(1) % self.values;
        // There are far fewer operations than values.
        ValueId::from_index(index).unwrap_or(Settings::PROBE_VALUE)
    }

    /// Decodes the bytes of an operation.
    pub(crate) fn operation(&mut self, [kind, one, two, three]: [u8; RECORD]) -> Operation {
        let number = |byte| fold(byte, 0, NUMBER_MAX, 4);
        let ack = ACK_LEVELS[usize::from(fold(one, 0, 3, 2))];
        let node = self.node(one);
        let peer = self.node(two);
        let message = number(one).into();
        match OperationKind::ALL[usize::from(kind) % OperationKind::ALL.len()] {
            OperationKind::Write => {
                Operation::Write { ack, key: self.key(two), value: self.value(three) }
            }
            OperationKind::Submit => {
                Operation::Submit { ack, key: self.key(two), value: self.value(three) }
            }
            OperationKind::Read => Operation::Read {
                level: READ_LEVELS[usize::from(one % 3)],
                key: self.key(two),
                node: three.checked_sub(1).map(|node| self.node(node)),
            },
            OperationKind::LeaseRead => Operation::LeaseRead { node, key: self.key(two) },
            OperationKind::Tick => Operation::Tick,
            OperationKind::RunUntilIdle => Operation::RunUntilIdle,
            OperationKind::SetReplicaSlow => Operation::SetReplicaSlow { node, slow: two % 2 == 1 },
            OperationKind::Fsync => Operation::Fsync { node },
            OperationKind::Crash => Operation::Crash { node, lose_unfsynced: two % 2 == 1 },
            OperationKind::Restart => Operation::Restart { node },
            OperationKind::Isolate => Operation::Isolate { node },
            OperationKind::Heal => Operation::Heal { node },
            OperationKind::ControllerElect => Operation::ControllerElect { node },
            OperationKind::DropMessage => Operation::DropMessage { message },
            OperationKind::DuplicateMessage => Operation::DuplicateMessage { message },
            OperationKind::DelayMessage => {
                Operation::DelayMessage { message, ticks: number(two).into() }
            }
            OperationKind::ReorderMessage => Operation::ReorderMessage { message },
            OperationKind::CutLink => Operation::CutLink { node, peer },
            OperationKind::HealLink => Operation::HealLink { node, peer },
        }
    }
}

pub(super) fn settings(numbers: [u8; NUMBERS], rules: Rules) -> Settings {
    let [nodes, leader, min_insync, lag, retention, delay, ack, lease] = numbers;
    let nodes = fold(nodes, 2, MAX_NODES as u8, 4);
    Settings {
        nodes: nodes.into(),
        leader: NodeId::new((leader % nodes).into()),
        min_insync_replicas: fold(min_insync, 1, nodes, nodes).into(),
        replica_lag_timeout_ticks: fold(lag, 1, NUMBER_MAX, 8).into(),
        log_retention_entries: fold(retention, 1, NUMBER_MAX, 8).into(),
        replication_delay_ticks: fold(delay, 1, DELAY_MAX, 3).into(),
        ack_timeout_ticks: fold(ack, 1, NUMBER_MAX, 8).into(),
        lease_duration_ticks: match lease {
            NO_LEASE => -1,
            lease => fold(lease, 0, NUMBER_MAX, 8).into(),
        },
        rules,
        ..Settings::DEFAULTS
    }
}

/// The rules of a variant, without the guards in the bit mask `off`.
fn rules(variant: u8, off: u64) -> Result<Rules, String> {
    let known = Guard::ALL.len();
    if off >> known != 0 {
        let number = off.ilog2() + 1;
        return Err(format!(
            "it disables rule {number}, but this version of highwater has {known} rules"
        ));
    }
    let variant = Variant::ALL[usize::from(variant) % Variant::ALL.len()];
    let off = Guard::ALL.iter().filter(|&&guard| off >> guard as u32 & 1 != 0);
    Ok(off.fold(Rules::of(variant), |rules, &guard| rules.without(guard)))
}

/// The bit mask of the disabled guards.
fn mask(rules: Rules) -> u64 {
    rules.guards.disabled().map(|guard| 1 << guard as u32).sum()
}

/// Bytes before the first operation, in the canonical form of an input with these rules.
fn header_size(rules: Rules) -> usize {
    if mask(rules) >> FIRST_GUARDS == 0 { HEADER } else { HEADER + LATER_MASK }
}

/// The canonical encoding of a scenario.
///
/// # Errors
/// If the scenario has larger numbers, more keys or more operations than an input can hold. Decoded inputs can always
/// be encoded. The error begins with the place: `at parameters.ack_timeout: `.
pub fn encode(scenario: &Scenario<IsrModel>) -> Result<Vec<u8>, String> {
    let Scenario { model, operations, .. } = scenario;
    if operations.len() > OPERATIONS_MAX {
        let number = operations.len();
        return Err(format!("at operations: {number} operations are more than {OPERATIONS_MAX}"));
    }
    let mut bytes = header(&model.settings).map_err(|error| format!("at parameters.{error}"))?;
    let mut keys = Vec::new();
    let mut values = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        let fields = fields(operation, &mut keys, &mut values);
        bytes.push(operation.kind().0 as u8);
        bytes.extend(fields.map_err(|error| format!("at operations[{index}].{error}"))?);
    }
    Ok(bytes)
}

/// Encodes the arguments of an operation. `keys` and `values` collect those used so far.
fn fields(
    operation: &Operation,
    keys: &mut Vec<KeyId>,
    values: &mut Vec<ValueId>,
) -> Result<[u8; RECORD - 1], String> {
    let index_of = |node: NodeId| node.index() as u8;
    let mut key = |key| match number_of(key, keys) as u8 {
        KEYS.. => Err(format!("key: more than {KEYS} keys, the most that a fuzz input can encode")),
        number => Ok(number),
    };
    Ok(match *operation {
        Operation::Write { ack, key: of, value } | Operation::Submit { ack, key: of, value } => {
            // An input has at most 256 operations, so the distance fits a byte.
            let before = values.len();
            let number = number_of(value, values);
            [position_in(&ACK_LEVELS, &ack), key(of)?, before.saturating_sub(number) as u8]
        }
        Operation::Read { level, key: of, node } => {
            [position_in(&READ_LEVELS, &level), key(of)?, node.map_or(0, |node| index_of(node) + 1)]
        }
        Operation::LeaseRead { node, key: of } => [index_of(node), key(of)?, 0],
        Operation::Tick | Operation::RunUntilIdle => [0; 3],
        Operation::SetReplicaSlow { node, slow: yes }
        | Operation::Crash { node, lose_unfsynced: yes } => [index_of(node), yes.into(), 0],
        Operation::Fsync { node }
        | Operation::Restart { node }
        | Operation::Isolate { node }
        | Operation::Heal { node }
        | Operation::ControllerElect { node } => [index_of(node), 0, 0],
        Operation::DropMessage { message }
        | Operation::DuplicateMessage { message }
        | Operation::ReorderMessage { message } => {
            [small("message", message as u64, NUMBER_MAX)?, 0, 0]
        }
        Operation::DelayMessage { message, ticks } => {
            [small("message", message as u64, NUMBER_MAX)?, small("ticks", ticks, NUMBER_MAX)?, 0]
        }
        Operation::CutLink { node, peer } | Operation::HealLink { node, peer } => {
            [index_of(node), index_of(peer), 0]
        }
    })
}

/// The index of `value` in `all`, which contains it.
fn position_in<T: PartialEq>(all: &[T], value: &T) -> u8 {
    all.iter().position(|one| one == value).unwrap_or_default() as u8
}

/// `number` as a byte, if it is at most `max`.
fn small(field: &str, number: u64, max: u8) -> Result<u8, String> {
    let byte = u8::try_from(number).ok().filter(|&byte| byte <= max);
    byte.ok_or_else(|| {
        format!("{field}: {number} is beyond {max}, the most that a fuzz input can encode")
    })
}

fn header(settings: &Settings) -> Result<Vec<u8>, String> {
    let Rules { guards, hw, reads } = settings.rules;
    let unusual = [("hw", hw != Hw::default()), ("reads", reads != Reads::default())];
    if let Some((field, _)) = unusual.into_iter().find(|(_, is_so)| *is_so) {
        return Err(format!("{field}: a fuzz input can encode only the default"));
    }
    let size = header_size(settings.rules);
    let version = if size == HEADER { FUZZ_INPUT_VERSION } else { LATER_VERSION };
    let [low, middle, high, later @ .., _] = mask(settings.rules).to_le_bytes();
    let rules = [version, guards.variant() as u8, low, middle, high];
    Ok([&rules[..], &numbers(settings)?, &later[..size - HEADER]].concat())
}

fn numbers(settings: &Settings) -> Result<[u8; NUMBERS], String> {
    Ok([
        settings.nodes as u8,
        settings.leader.index() as u8,
        settings.min_insync_replicas as u8,
        small("replica_lag_timeout", settings.replica_lag_timeout_ticks, NUMBER_MAX)?,
        small("log_retention", settings.log_retention_entries as u64, NUMBER_MAX)?,
        small("replication_delay", settings.replication_delay_ticks, DELAY_MAX)?,
        small("ack_timeout", settings.ack_timeout_ticks, NUMBER_MAX)?,
        // With any negative duration no lease is ever valid.
        u64::try_from(settings.lease_duration_ticks)
            .map_or(Ok(NO_LEASE), |ticks| small("lease_duration", ticks, NUMBER_MAX))?,
    ])
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;

    const HARDENED: Rules = Rules::of(Variant::Hardened);
    /// `hardened` without the first and the 24th [`Guard`], and a tick.
    const STORED: [u8; 17] = [1, 1, 0x01, 0, 0x80, 3, 0, 2, 3, 8, 1, 32, 4, 4, 0, 0, 0];

    /// [`STORED`] in version 2, with this mask of later guards.
    fn with_mask(later: u32) -> Vec<u8> {
        [&[2], &STORED[1..13], &later.to_le_bytes(), &STORED[13..]].concat()
    }

    #[test]
    fn only_a_disabled_later_guard_needs_version_2() {
        let stored = HARDENED.without(Guard::EpochCheck).without(Guard::AdmitOnMinInsync);
        let later = with_mask(1 << (Guard::TestOnly as usize - FIRST_GUARDS));
        for (bytes, rules, canonical) in [
            (&STORED[..], stored, &STORED[..]),
            (&with_mask(0), stored, &STORED),
            (&later, stored.without(Guard::TestOnly), &later),
        ] {
            let input = decode(bytes).unwrap();
            assert_eq!(input.model.settings, Settings { rules, ..Settings::DEFAULTS });
            assert_eq!(input.operations, [Operation::Tick]);
            assert_eq!(encode(&input).unwrap(), canonical);
        }
    }

    #[test]
    fn an_unknown_guard_or_a_short_mask_is_refused() {
        let known = Guard::ALL.len();
        for number in [known + 1, 56] {
            let reason = decode(&with_mask(1 << (number - 25))).unwrap_err();
            assert!(reason.starts_with(&format!("it disables rule {number}, ")), "{reason}");
        }
        let reason = decode(&with_mask(0)[..16]).unwrap_err();
        assert_eq!(reason, "16 bytes are too few: a configuration alone takes 17");
    }

    #[test]
    fn mutants_have_the_same_operations_in_both_versions() {
        let later = HARDENED.without(Guard::TestOnly);
        let (mut first, mut second) = (STORED.to_vec(), with_mask(0));
        for seed in 0..500 {
            let operations_max = [0, 1, 30, 30, 30][seed as usize % 5];
            let changed = |bytes: &[u8], header: usize, rules| {
                let (size, dice) = (header + operations_max * RECORD, &mut Dice::new(seed, 0));
                let mutant = mutate::mutant(bytes, size, rules, dice);
                mutate::cross(&mutant, bytes, size, rules, dice)
            };
            first = changed(&first, 13, HARDENED);
            second = changed(&second, 17, later);
            assert_eq!((&first[5..13], &first[13..]), (&second[5..13], &second[17..]));
            assert_eq!(decode(&second).unwrap().model.settings.rules, later);
        }
    }
}
