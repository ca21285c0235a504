//! `committed-prefix-agreement`: replicas agree on committed entries.

use crate::InvariantId;
use crate::distributed::files::{Files, IF_LEADING, Place, Record, Verdicts};
use crate::distributed::{Seen, Sight};
use crate::invariant::{Finding, Invariant};
use crate::ledger::{Ledger, LogChange};
use crate::vocabulary::{
    Entry, Event, Evidence, Fact, LeaderEpoch, MAX_NODE_IDS, NodeId, NodeSet, Offset, View,
    entry_at, first_difference,
};
use highwater_types::canonical::{Canonical, Sink};

/// Up to the high watermark, any two live ISR members have the same entry at every offset that both logs reach. Any two
/// live replicas agree on the entries that both have applied. The live leader's log contains the whole committed
/// history.
///
/// A live, isolated, deposed leader can legitimately have uncommitted entries below the group's high watermark. So
/// replicas outside the ISR must agree only on applied entries.
///
/// Among nodes and in traces, an entry stays committed when all that knew so have crashed, and no node claims a HW that
/// none has reached. Among nodes, a snapshot has only committed entries, and each member of the ISR has all of them,
/// unless it has lost them in a crash; for traces, `hw-within-isr` checks the members.
#[derive(Debug)]
pub struct CommittedPrefixAgreement;

/// The length of each node's verified common prefix with the committed history.
#[derive(Clone, Copy, Debug, Default)]
pub struct Compared([u32; MAX_NODE_IDS]);

/// Empty, because this is only a cache: it follows from the logs.
impl Canonical for Compared {
    fn encode(&self, _sink: &mut impl Sink) {}
}

impl Compared {
    /// Compares new entries with the committed history. If each replica has its required prefix of that history, all
    /// replicas agree: returns the number of checks that [`compare_all`] would count. Otherwise returns `None`,
    /// although the replicas may still agree.
    #[inline]
    fn all_have_history<V: View>(&mut self, ledger: &Ledger, view: &V) -> Option<u64> {
        for node in ledger.changed().iter() {
            if let LogChange::Rewritten { from } = ledger.replica(node).log_change() {
                self.0[node.index()] = self.0[node.index()].min(from as u32);
            }
        }
        let (history, committed) = (ledger.history(), view.high_watermark().entries());
        let (isr, leader) = (view.isr(), view.leader());
        // Counts the nodes that have entries to compare, and the pairs of such nodes.
        let (mut members, mut appliers, mut checks, mut pairs_of_appliers) = (0, 0, 0, 0);
        let mut applied_matters = view.alive() != view.live_isr();
        for node in view.alive().iter() {
            let (log, applied) = (view.log(node), view.applied_high_watermark(node).entries());
            applied_matters |= applied > committed;
            let mut needed = applied.min(log.len());
            if needed > 0 {
                pairs_of_appliers += appliers;
                appliers += 1;
            }
            if isr.contains(node) && committed.min(log.len()) > 0 {
                needed = needed.max(committed.min(log.len()));
                checks += members;
                members += 1;
            }
            if leader == Some(node) && !history.is_empty() {
                needed = needed.max(history.len());
                checks += 1;
            }
            let known = &mut self.0[node.index()];
            while (*known as usize) < needed {
                if log.get(*known as usize)? != history.get(*known as usize)? {
                    return None;
                }
                *known += 1;
            }
        }
        Some(checks + if applied_matters { pairs_of_appliers } else { 0 })
    }
}

impl Invariant for CommittedPrefixAgreement {
    type Ghost = Compared;
    const NAME: &'static str = InvariantId::CommittedPrefixAgreement.name();
    const STATEMENT: &'static str = InvariantId::CommittedPrefixAgreement.statement();
    const CHECKS_STATES: bool = true;

    #[inline]
    fn check<V: View>(
        ghost: &mut Compared,
        ledger: &Ledger,
        _event: Event,
        view: &V,
        tested: &mut u64,
    ) -> Result<(), Finding> {
        let is_distributed = view.sight() != Sight::Whole;
        if is_distributed {
            check_claims(ledger, view)?;
        }
        let Some(checks) = ghost.all_have_history(ledger, view) else {
            compare_all(ledger, view, tested)?;
            return if is_distributed { compare_with_history(ledger, view) } else { Ok(()) };
        };
        *tested += checks;
        Ok(())
    }
}

/// A node may learn of a commit before it has the entry, but only if some node has had both.
#[inline]
fn check_claims<V: View>(ledger: &Ledger, view: &V) -> Result<(), Finding> {
    let is_wrong = |&node: &NodeId| view.claimed_high_watermark(node) > view.high_watermark();
    let Some(node) = ledger.changed().iter().find(is_wrong) else { return Ok(()) };
    Err(Evidence::new(
        "committed-beyond-log",
        "{node} claims that offset {claimed} is committed, but its log ends at {end}, and HW is {hw}",
    )
    .with("node", Fact::Node(node))
    .with("claimed", Fact::Offset(view.claimed_high_watermark(node)))
    .with("end", Fact::Offset(view.log_end_offset(node)))
    .with("hw", Fact::Offset(view.high_watermark()))
    .into())
}

/// Compares the logs in full.
#[inline(never)]
fn compare_all<V: View>(ledger: &Ledger, view: &V, tested: &mut u64) -> Result<(), Finding> {
    if !ledger.history().is_empty()
        && let Some(leader) = view.live_leader()
    {
        *tested += 1;
        if !ledger.is_history_in(view.log(leader)) {
            return Err(leader_lacks_history(ledger, view.log(leader), leader).into());
        }
    }
    let high_watermark = view.high_watermark();
    let committed = |node| through(high_watermark, view.log(node));
    if !agree(view.live_isr(), committed, tested) {
        let words = isr_members_disagree(high_watermark);
        return Err(disagreement(view.live_isr(), committed, words).into());
    }
    let is_part_of_that = view.alive() == view.live_isr()
        && view.alive().iter().all(|node| view.applied_high_watermark(node) <= high_watermark);
    if is_part_of_that {
        return Ok(());
    }
    let applied = |node| through(view.applied_high_watermark(node), view.log(node));
    if !agree(view.alive(), applied, tested) {
        let words = replicas_disagree(high_watermark);
        return Err(disagreement(view.alive(), applied, words).into());
    }
    Ok(())
}

/// Compares applied entries with the committed history: all nodes that applied it before may have crashed since.
#[cold]
fn compare_with_history<V: View>(ledger: &Ledger, view: &V) -> Result<(), Finding> {
    for node in view.alive().iter() {
        let applied = through(view.applied_high_watermark(node), view.log(node));
        if let Some(offset) = first_difference(applied, ledger.history()) {
            return Err(Evidence::new(
                "committed-again",
                "{node} takes {found} at offset {@offset} for committed, but {committed} was committed there",
            )
            .with("node", Fact::Node(node))
            .with("offset", Fact::Offset(offset))
            .with("found", Fact::Entry(entry_at(applied, offset)))
            .with("committed", Fact::Entry(entry_at(ledger.history(), offset)))
            .into());
        }
    }
    Ok(())
}

/// The entries of `log` up to `offset`, or up to its end.
#[inline]
fn through(offset: Offset, log: &[Entry]) -> &[Entry] {
    &log[..offset.entries().min(log.len())]
}

/// Whether any two of `nodes` have the same entries, up to the end of the shorter log.
///
/// It suffices to compare each log with the longest one so far, because all earlier logs are prefixes of that one.
#[inline]
fn agree<'v>(nodes: NodeSet, held: impl Fn(NodeId) -> &'v [Entry], tested: &mut u64) -> bool {
    let (mut longest, mut holders): (&[Entry], u64) = (&[], 0);
    for node in nodes.iter() {
        let entries = held(node);
        if first_difference(longest, entries).is_some() {
            *tested += 1;
            return false;
        }
        *tested += if entries.is_empty() { 0 } else { holders };
        holders += u64::from(!entries.is_empty());
        if entries.len() > longest.len() {
            longest = entries;
        }
    }
    true
}

/// The first two of `nodes` that disagree.
#[cold]
fn disagreement<'v>(
    nodes: NodeSet,
    held: impl Fn(NodeId) -> &'v [Entry],
    words: Evidence,
) -> Evidence {
    let pairs = nodes.iter().flat_map(|a| nodes.iter().map(move |b| (a, b)));
    let mut found = pairs.filter_map(|(a, b)| Some((a, b, first_difference(held(a), held(b))?)));
    let Some((a, b, offset)) = found.next() else { return words };
    words
        .with("a", Fact::Node(a))
        .with("b", Fact::Node(b))
        .with("offset", Fact::Offset(offset))
        .with("entry_a", Fact::Entry(entry_at(held(a), offset)))
        .with("entry_b", Fact::Entry(entry_at(held(b), offset)))
}

#[cold]
fn isr_members_disagree(high_watermark: Offset) -> Evidence {
    Evidence::new(
        "isr-members-disagree",
        "{a} and {b} are both in the ISR and HW is {hw}, but at offset {@offset} {a} has {entry_a} and {b} has {entry_b}",
    )
    .with("hw", Fact::Offset(high_watermark))
}

#[cold]
fn replicas_disagree(high_watermark: Offset) -> Evidence {
    Evidence::new(
        "applied-prefixes-disagree",
        "{a} and {b} have both applied offset {@offset} as committed (HW is {hw}), but {a} has {entry_a} there and {b} has {entry_b}",
    )
    .with("hw", Fact::Offset(high_watermark))
}

#[cold]
fn leader_lacks_history(ledger: &Ledger, log: &[Entry], leader: NodeId) -> Evidence {
    let history = ledger.history();
    let offset = first_difference(history, log).unwrap_or(Offset(log.len() as u32 + 1));
    let entry = |log: &[Entry]| Fact::Entry(entry_at(log, offset));
    let (kind, sentence) = if offset.entries() > log.len() {
        (
            "leader-lacks-committed-entry",
            "{committed} was committed at offset {@offset}, but the log of the live leader {leader} ends at {end}",
        )
    } else {
        (
            "leader-replaced-committed-entry",
            "{committed} was committed at offset {@offset}, but the live leader {leader} has {found} there",
        )
    };
    Evidence::new(kind, sentence)
        .with("leader", Fact::Node(leader))
        .with("offset", Fact::Offset(offset))
        .with("committed", entry(history))
        .with("found", entry(log))
        .with("end", Fact::Offset(Offset(log.len() as u32)))
}

/// A snapshot at the beginning of a node's log.
#[derive(Clone, Copy, Debug)]
pub struct Snapshot {
    /// The node.
    pub node: NodeId,
    /// The offset and the epoch of its last entry.
    pub end: (Offset, LeaderEpoch),
    /// The entry at that offset: the committed one, or else the one in the node's log before the step.
    pub known: Option<Entry>,
    /// The node's HW.
    pub high_watermark: Offset,
}

/// Checks a snapshot, or the ISR.
#[inline]
pub(crate) fn check_seen<V: View>(seen: Seen, ledger: &Ledger, view: &V) -> Option<Evidence> {
    match seen {
        Seen::Snapshot(snapshot) => wrongly_compacted(snapshot, ledger.history()),
        Seen::Isr => {
            // A leader cannot know that a member has lost an entry in a crash.
            let has_had = |node, offset, entry| view.has_had(node, offset, entry);
            let wording = (
                "isr-member-lacks-committed-entry",
                "{committed} was committed at offset {@offset}, but {node}, a member of the ISR {nodes}, has {found} there",
            );
            lacking(view, ledger.history(), view.isr(), has_had, wording)
        }
        _ => None,
    }
}

/// Evidence against the first of `nodes` that lacks a committed entry, according to `has`. It gets this kind and this
/// sentence.
#[inline]
pub fn lacking<V: View>(
    view: &V,
    history: &[Entry],
    nodes: NodeSet,
    has: impl Fn(NodeId, Offset, Entry) -> bool,
    (kind, sentence): (&'static str, &'static str),
) -> Option<Evidence> {
    let mut suspects =
        nodes.iter().filter(|&node| !view.log(node).starts_with(history) && view.keeps_log(node));
    suspects.find_map(|node| {
        let mut entries = (1..).map(Offset).zip(history);
        let (offset, &committed) = entries.find(|&(offset, &entry)| !has(node, offset, entry))?;
        let evidence = Evidence::new(kind, sentence)
            .with("node", Fact::Node(node))
            .with("nodes", Fact::Nodes(nodes))
            .with("offset", Fact::Offset(offset))
            .with("committed", Fact::Entry(Some(committed)));
        Some(evidence.with("found", Fact::Entry(view.entry(node, offset))))
    })
}

fn wrongly_compacted(snapshot: Snapshot, history: &[Entry]) -> Option<Evidence> {
    let Snapshot { node, end: (end, epoch), known, high_watermark } = snapshot;
    // One step may both commit and compact an entry.
    let committed = high_watermark.max(Offset(history.len() as u32));
    let evidence = match known {
        _ if end > committed => {
            let sentence = "{node} has a snapshot up to offset {@offset}, but HW is {hw}";
            Evidence::new("uncommitted-entry-compacted", sentence)
                .with("hw", Fact::Offset(committed))
        }
        None => Evidence::new(
            "unknown-entry-compacted",
            "{node} has a snapshot up to offset {@offset}, which was neither committed nor in its log; if one step \
             appends, commits and compacts an entry, compact in a later step",
        ),
        Some(known) if known.leader_epoch() != epoch => {
            let sentence = "the snapshot of {node} ends with epoch {epoch} at offset {@offset}, but {committed} was committed there";
            Evidence::new("wrong-entry-compacted", sentence)
                .with("epoch", Fact::Count(epoch.0.into()))
                .with("committed", Fact::Entry(Some(known)))
        }
        Some(_) => return None,
    };
    Some(evidence.with("node", Fact::Node(node)).with("offset", Fact::Offset(end)))
}

/// Checks several files: all nodes commit the same record at an offset, and later leaders have it and keep it.
pub(crate) fn check_files(files: &Files, verdicts: &mut Verdicts) {
    let mut fail = |places, evidence: Evidence, committed: &Record, doubt| {
        let evidence = evidence
            .with("offset", Fact::Offset(committed.offset))
            .with("committed", Fact::Entry(Some(committed.entry)));
        verdicts.fail(CommittedPrefixAgreement::ID, places, evidence, doubt);
    };
    let found = |record: &Record| Fact::Entry(Some(record.entry));
    let mut agreeing = 0;
    for claims in files.claims.values() {
        let first = &files.records[claims[0].record];
        for claim in claims {
            let record = &files.records[claim.record];
            if first.is(record.entry) {
                agreeing += 1;
                continue;
            }
            let sentence = "offset {@offset} is committed as {found}, and as {committed}";
            let evidence = Evidence::new("committed-again", sentence).with("found", found(record));
            fail([claim.place, claims[0].place], evidence, first, None);
        }
    }
    for record in &files.records {
        if let Some((committed, other)) = committed_before(files, record.offset, record.epoch)
            && !committed.is(record.entry)
        {
            let sentence = "{found} is written at offset {@offset}, where {committed} is committed";
            let evidence = Evidence::new("leader-replaced-committed-entry", sentence);
            fail([record.place, other], evidence.with("found", found(record)), committed, None);
        }
    }
    let divergences = divergences(files);
    for &(epoch, last, place) in &files.elections {
        let lacking = last.map_or([Some(Offset(1)), None], |last| {
            [lack_shown_by(files, &files.records[files.appends[last].0]), divergences[last]]
        });
        let mut lacking = lacking.into_iter().flatten();
        if let Some((committed, other)) = lacking.find_map(|it| committed_before(files, it, epoch))
        {
            let sentence = "the leader of epoch {epoch} lacks {committed}, which is committed at offset {@offset}";
            let evidence = Evidence::new("leader-lacks-committed-entry", sentence);
            fail([place, other], evidence.with("epoch", Fact::LeaderEpoch(epoch)), committed, None);
        }
    }
    for &(record, act) in files.cuts.values() {
        let record = &files.records[record];
        if let Some(other) = files.commit_of(record) {
            let sentence = "{node}, the leader of epoch {epoch}, cuts {committed} from its log, which is committed at offset {@offset}";
            let evidence = Evidence::new("leader-lacks-committed-entry", sentence)
                .with("node", Fact::Node(act.node))
                .with("epoch", Fact::LeaderEpoch(act.epoch));
            let doubt = (act.epoch < files.overview.last_epoch).then_some(IF_LEADING);
            fail([act.place, other], evidence, record, doubt);
        }
    }
    verdicts.tested[CommittedPrefixAgreement::ID.index()] += agreeing;
}

/// The record at `offset`, and the line of its commit, if the leader of `epoch` must have it. A later leader may commit
/// the record of an early epoch, so the epoch of the record alone proves nothing.
fn committed_before(files: &Files, offset: Offset, epoch: LeaderEpoch) -> Option<(&Record, Place)> {
    let overview = &files.overview;
    let commit @ (record, _) = files.committed(offset).filter(|(it, _)| it.epoch < epoch)?;
    let mut claims = files.claims[&offset].iter().filter_map(|it| it.by);
    // A deposed leader may have the HW from that later one.
    let is_by_earlier_leader = claims.clone().all(|(_, known)| known <= epoch)
        && claims.any(|(node, known)| {
            let was_reelected = overview.leaders.range(epoch..).any(|(_, it)| *it == node);
            known < epoch && overview.leaders.get(&known) == Some(&node) && !was_reelected
        });
    let is_by_sure_leader =
        record.commits.iter().any(|&act| act.epoch < epoch && overview.is_sure(act));
    (epoch == overview.last_epoch || is_by_earlier_leader || is_by_sure_leader).then_some(commit)
}

/// An offset at which a log with this last record lacks the commit, if there is one. It needs no earlier record, so it
/// also serves a file that begins in the middle of a log.
fn lack_shown_by(files: &Files, last: &Record) -> Option<Offset> {
    let (&offset, _) = files.claims.range(..=last.offset).next_back()?;
    let (committed, _) = files.committed(offset)?;
    if offset == last.offset && committed.is(last.entry) {
        return offset.0.checked_add(1).map(Offset);
    }
    let is_later = committed.entry.leader_epoch() > last.entry.leader_epoch();
    (offset == last.offset || is_later).then_some(offset)
}

/// For the log after each append, the first offset at which another record is committed.
fn divergences(files: &Files) -> Vec<Option<Offset>> {
    let mut all: Vec<Option<Offset>> = Vec::with_capacity(files.appends.len());
    for &(record, previous) in &files.appends {
        let Record { offset, entry, .. } = files.records[record];
        let differs = files.committed(offset).is_some_and(|(it, _)| !it.is(entry));
        all.push(previous.and_then(|it| all[it]).or(differs.then_some(offset)));
    }
    all
}

#[cfg(test)]
mod tests;
