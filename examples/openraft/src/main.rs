//! The crate openraft, unmodified: elections, crashes, power losses, snapshots and changes of membership.
//!
//! ```text
//! cargo run --release -- search
//! ```

mod network;
mod storage;

use highwater::{nodes::*, prelude::*};
use highwater_tokio::{Host, Links, LogService, Service, Tokio};
use network::{Call, Network, Reply};
use openraft::entry::RaftPayload;
use openraft::{
    ChangeMembers, Config, EntryPayload, LeaderId, LogIdOptionExt, Raft, ServerState,
    SnapshotPolicy,
};
use std::collections::BTreeSet;
use std::io::Cursor;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use storage::{Machine, Storage, Stored};

openraft::declare_raft_types!(pub Types: D = Value, R = (), Node = openraft::EmptyNode);

model! {
    pub struct Openraft {
        /// The storage delays a purge until the snapshot that replaces the entries is written.
        purge_after_snapshot: bool,
        /// A node takes a snapshot after this number of entries; with 0, only on command.
        snapshot_every: u64 = 0..=1000,
        /// Number of entries that stay in the log although a snapshot has them.
        kept_entries: u64 = 0..=1000,
    }
}

pub struct Replica {
    raft: Raft<Types>,
    machine: Machine,
}

fn number(id: Id) -> u64 {
    id.index() as u64 + 1
}

fn id(number: u64) -> Id {
    Id::new(number as usize - 1)
}

/// A term can have several leaders, ordered by their numbers. Epoch 32 is node 2's in term 3.
fn epoch(leader: &LeaderId<u64>) -> u64 {
    leader.term * 10 + leader.node_id
}

/// Making it runs a parser of arguments, which is slow.
static DEFAULTS: LazyLock<Config> = LazyLock::new(Config::default);

impl Service for Replica {
    type Config = Openraft;
    type Call = Call;
    type Reply = Reply;
    type Disk = Stored;

    /// Openraft looks at its clock every one and a half heartbeats.
    const TICK: Duration = Duration::from_millis(150);

    const ACTIONS: &'static [Action] =
        &[Action::Alone("snapshot"), Action::WithPeer("demote"), Action::WithPeer("promote")];

    async fn start(
        Host { id, nodes, seed, disk, config: rules, .. }: Host<Openraft, Stored>,
        links: Links<Self>,
    ) -> Self {
        // Openraft draws its timeout from a range by `rand`, so it gets a range of one, drawn from the seed.
        let timeout = 160 + seed % 300;
        let config = Config {
            heartbeat_interval: 100,
            election_timeout_min: timeout,
            election_timeout_max: timeout + 1,
            max_payload_entries: [1, 2, 300][(seed >> 32) as usize % 3],
            snapshot_policy: match rules.snapshot_every {
                0 => SnapshotPolicy::Never,
                entries => SnapshotPolicy::LogsSinceLast(entries),
            },
            max_in_snapshot_log_to_keep: rules.kept_entries,
            ..DEFAULTS.clone()
        };
        let is_new = disk.read(Stored::is_empty);
        let machine = Machine::on(disk.clone());
        if !is_new {
            // Openraft takes all that it reads for durable, and a crash may have left unsynced writes.
            disk.sync().await;
        }
        let raft = Raft::new(
            number(id),
            Arc::new(config),
            Network(links, id),
            Storage { disk, delays_purge: rules.purge_after_snapshot },
            machine.clone(),
        );
        let raft = raft.await.expect("the storage never fails");
        if is_new && id == nodes[0] {
            let _ = raft.initialize(nodes.into_iter().map(number).collect::<BTreeSet<_>>()).await;
        }
        Self { raft, machine }
    }

    async fn serve(&self, _from: Id, call: Call) -> Option<Reply> {
        network::serve(&self.raft, call).await
    }

    async fn request(&self, request: Request) -> Option<Answer> {
        match request {
            _ if self.raft.metrics().borrow().state != ServerState::Leader => Some(Answer::Refused),
            // After an error, another leader may still commit the write.
            Request::Write(value) => self.raft.client_write(value).await.ok().map(|_| Answer::Done),
            Request::Read(_) => {
                let is_confirmed = self.raft.ensure_linearizable().await.is_ok();
                let values = self.machine.applied().values.clone();
                Some(if is_confirmed { Answer::Log(values) } else { Answer::Refused })
            }
        }
    }

    /// A membership lists all nodes, which would fill the line.
    fn call_summary(call: &Call) -> Option<String> {
        let Call::Append(call) = call else { return None };
        let entries = call.entries.iter().map(|entry| match &entry.payload {
            EntryPayload::Blank => "blank".into(),
            EntryPayload::Normal(value) => value.to_string(),
            EntryPayload::Membership(members) => format!("voters {:?}", members.get_joint_config()),
        });
        let entries = entries.collect::<Vec<_>>().join(", ");
        let leader = call.vote.leader_id;
        let [after, commit] = [call.prev_log_id, call.leader_commit].map(|it| it.next_index());
        Some(format!("Append {{ {leader}, after {after}: [{entries}], commit {commit} }}"))
    }

    /// A demoted node stays a learner.
    async fn act(&self, action: &'static str, peer: Id) {
        let peer = BTreeSet::from([number(peer)]);
        match action {
            "snapshot" => _ = self.raft.trigger().snapshot().await,
            "demote" => {
                _ = self.raft.change_membership(ChangeMembers::RemoveVoters(peer), true).await
            }
            _ => _ = self.raft.change_membership(ChangeMembers::AddVoterIds(peer), true).await,
        }
    }
}

impl LogService for Replica {
    const EPOCH: &'static str = "term";

    fn log(disk: &Stored, running: Option<&Self>) -> LogView {
        let vote = disk.vote.unwrap_or_default();
        let snapshot = &disk.snapshot;
        let applied = running.map(|it| it.machine.applied());
        let applied = applied.as_deref().unwrap_or(snapshot);
        // The metrics would not do: they lag behind the disk.
        let leads = vote.committed
            && running.is_some_and(|it| it.raft.metrics().borrow().id == vote.leader_id.node_id);
        let changes = disk.entries().filter_map(|entry| entry.get_membership());
        let members = changes.last().unwrap_or(snapshot.membership.membership());
        let shown =
            disk.entries().map(|entry| (epoch(&entry.log_id.leader_id), storage::value(entry)));
        // The commit index is private.
        let committed = applied.last.next_index() as usize;
        let view = LogView::new(epoch(&vote.leader_id), shown, committed)
            .leading(leads)
            .after_snapshot(
                snapshot.last.map_or(0, |it| epoch(&it.leader_id)),
                snapshot.last.next_index() as usize,
            )
            .with_applied(committed, applied.values.clone())
            .with_learners(members.learner_ids().map(id));
        let voters = members.get_joint_config().iter().map(|set| set.iter().copied().map(id));
        voters.fold(view, LogView::with_voters)
    }

    fn epoch_of(call: &Call) -> Option<u64> {
        Some(epoch(&call.vote().leader_id))
    }

    fn epoch_in_words(epoch: u64) -> String {
        format!("T{}-N{}", epoch / 10, epoch % 10)
    }
}

fn main() -> ExitCode {
    let defaults = Openraft { purge_after_snapshot: false, snapshot_every: 0, kept_entries: 0 };
    let nodes = Nodes::<Tokio<Replica>>::replayed(7, defaults)
        .with_sizes_from(3)
        .varying("snapshot_every", [8])
        .varying("kept_entries", [2])
        .with_state_machine(<[Value]>::to_vec)
        .catching_up_without_writes()
        .serving_under_load()
        .failing_over();
    Lab::new().model(nodes).main()
}
