//! The seven experiments. Each answers one question for every protocol.

use crate::family::protocol::{Protocol, Setup};
use crate::family::subject::Subject;
use highwater_invariants::AckLevel;
use serde_json::{Value, json};

/// A question, and the runs that answer it.
#[derive(Clone, Copy, Debug)]
pub struct Experiment {
    /// The question.
    pub question: &'static str,
    /// Runs the experiment on a protocol.
    pub run: fn(&'static Protocol) -> Vec<Trial>,
}

/// A run of an experiment, with its observations.
pub struct Trial {
    /// The variant; empty if there is only one.
    pub name: &'static str,
    /// The cluster afterwards.
    pub subject: Subject,
    /// The observations, in order.
    pub facts: Vec<(&'static str, Value)>,
}

/// All experiments; the first is number 1.
pub const EXPERIMENTS: [Experiment; 7] = [
    Experiment {
        question: "When does a follower receive a write?",
        run: |protocol| only(normal_replication(protocol)),
    },
    Experiment {
        question: "Does an acknowledged write survive the loss of the node that acknowledged it?",
        run: |protocol| only(acknowledged_write(protocol)),
    },
    Experiment {
        question: "What happens to writes to a leader that was cut off and replaced?",
        run: |protocol| only(old_leader(protocol)),
    },
    Experiment {
        question: "Does a slow follower block writes?",
        run: |protocol| only(slow_follower(protocol)),
    },
    Experiment {
        question: "How does a follower catch up after it was away?",
        run: |protocol| {
            let within = reconnection(protocol, "inside the window", 3, 2);
            vec![within, reconnection(protocol, "outside", 2, 3)]
        },
    },
    Experiment {
        question: "What does a read return right after a write?",
        run: |protocol| only(read_levels(protocol)),
    },
    Experiment {
        question: "What does a replaced leader answer before it learns of its replacement?",
        run: |protocol| only(split_brain(protocol)),
    },
];

/// A cluster after an experiment, and the observations.
type Observed = (Subject, Vec<(&'static str, Value)>);

/// The only run of an experiment.
fn only((subject, facts): Observed) -> Vec<Trial> {
    vec![Trial { name: "", subject, facts }]
}

/// Writes, and checks when a follower has the write.
fn normal_replication(protocol: &'static Protocol) -> Observed {
    let mut subject = Subject::new(protocol, &Setup { followers: 1, ..Setup::default() });
    let (leader, follower) = (subject.leader(), subject.follower());
    let write = subject.write_at("project", "MiniDist", leader_only_ack(protocol));
    let before = subject.read_at(follower, "project");
    subject.tick();
    let after = subject.read_at(follower, "project");
    let mut offset = |node| subject.read_local(node, "project")["offset"].take();
    let facts = vec![
        ("offset", write["offset"].clone()),
        ("before", before),
        ("after", after),
        ("leader_offset", offset(&leader)),
        ("follower_offset", offset(follower)),
    ];
    (subject, facts)
}

/// Crashes the leader after an acknowledged write, and reads at the new leader.
fn acknowledged_write(protocol: &'static Protocol) -> Observed {
    let setup = Setup { followers: 1, delay_ticks: 2, ..Setup::default() };
    let mut subject = Subject::new(protocol, &setup);
    let (old, next) = (subject.leader(), subject.follower());
    let write = subject.write("order:42", "confirmed");
    let before = subject.read("order:42", protocol.authoritative);
    subject.at("crash", &old);
    let new = subject.replace(&old, next);
    subject.settle();
    let after = subject.read("order:42", protocol.authoritative);
    let facts = vec![
        ("accepted", write["accepted"].clone()),
        ("offset", write["offset"].clone()),
        ("before", before["value"].clone()),
        ("after", after["value"].clone()),
        ("old_leader", old.into()),
        ("new_leader", new.into()),
    ];
    (subject, facts)
}

/// Isolates the leader, replaces it, and writes to both.
fn old_leader(protocol: &'static Protocol) -> Observed {
    let mut subject = Subject::new(protocol, &Setup::default());
    let (old, next) = (subject.leader(), subject.follower());
    subject.at("isolate", &old);
    let to_old = subject.write("old-primary-dirty", "old-primary");
    let new = subject.replace(&old, next);
    let to_new = subject.write("new-primary-dirty", "new-primary");
    subject.settle_apart();
    let both = |subject: &mut Subject, node: &str| {
        ["old-primary-dirty", "new-primary-dirty"].map(|key| subject.read_at(node, key)).to_vec()
    };
    let (old_side, new_side) = (both(&mut subject, &old), both(&mut subject, &new));
    subject.at("heal", &old);
    subject.settle();
    let healed = both(&mut subject, &old);
    let facts = vec![
        ("old_leader_accepted", to_old["accepted"].clone()),
        ("new_leader_accepted", to_new["accepted"].clone()),
        ("new_leader", new.into()),
        ("old_side", old_side.into()),
        ("new_side", new_side.into()),
        ("converged", subject.is_converged().into()),
        ("after_heal", healed.into()),
    ];
    (subject, facts)
}

/// Writes while one of two followers is slow or isolated.
fn slow_follower(protocol: &'static Protocol) -> Observed {
    let mut subject = Subject::new(protocol, &Setup { lag_timeout_ticks: 2, ..Setup::default() });
    let slow = subject.follower();
    subject.ask((protocol.slow_down)(slow));
    let write = subject.write("k", "v");
    subject.tick();
    subject.tick();
    let is_stale = subject.read_at(slow, "k") != json!("v");
    let membership = match subject.state()["isr"].as_array() {
        Some(isr) if !isr.contains(&json!(slow)) => "removed from ISR",
        Some(_) | None => protocol.membership,
    };
    let facts = vec![
        ("write_available", write["accepted"].clone()),
        ("slow_replica_stale", is_stale.into()),
        ("membership", membership.into()),
    ];
    (subject, facts)
}

/// Restarts a follower that missed `writes` writes, of which the leader retains `retained_entries`.
fn reconnection(
    protocol: &'static Protocol,
    name: &'static str,
    retained_entries: u64,
    writes: usize,
) -> Trial {
    let setup = Setup { followers: 1, retained_entries, ..Setup::default() };
    let mut subject = Subject::new(protocol, &setup);
    let away = subject.follower();
    subject.at("crash", away);
    for number in 0..writes {
        subject.write(&format!("k{number}"), &number.to_string());
    }
    subject.at("restart", away);
    subject.settle();
    let state = subject.state_of(away);
    let mode = state.get("sync_mode").or(state.get("catch_up_mode"));
    let mode = match mode.and_then(Value::as_str) {
        Some("partial") => "incremental",
        Some(mode) => mode,
        None => "replays the log",
    };
    let facts = vec![("mode", mode.into()), ("converged", subject.is_converged().into())];
    Trial { name, subject, facts }
}

/// The result of each read level directly after a write.
fn read_levels(protocol: &'static Protocol) -> Observed {
    let mut subject = Subject::new(protocol, &Setup { delay_ticks: 2, ..Setup::default() });
    let follower = subject.follower();
    subject.write_at("k", "v", leader_only_ack(protocol));
    let in_a_word = |answer: Value| match answer.get("error") {
        Some(error) if error["type"] == json!("UnsupportedLevelError") => "unsupported",
        Some(_) => "blocked",
        None if answer["value"] == json!("v") => "fresh",
        None => "stale",
    };
    let facts = vec![
        ("LOCAL", in_a_word(subject.read_local(follower, "k")).into()),
        ("LEADER", in_a_word(subject.read("k", "LEADER")).into()),
        ("LINEARIZABLE", in_a_word(subject.read("k", "LINEARIZABLE")).into()),
    ];
    (subject, facts)
}

/// Reads at a leader that was replaced, but does not know it.
fn split_brain(protocol: &'static Protocol) -> Observed {
    let mut subject = Subject::new(protocol, &Setup::default());
    let (old, next) = (subject.leader(), subject.follower());
    subject.write("state", "before");
    subject.settle();
    subject.at("isolate", &old);
    // The rule that keeps the old leader from answering linearizable reads.
    let (read, what_keeps_it) = protocol.guarded;
    let guard = |subject: &mut Subject| match subject.ask(read(&old, "state")).get("error") {
        Some(error) if error["type"] == json!("UnsupportedLevelError") => "unsupported",
        Some(_) => what_keeps_it,
        None => "none: it answers",
    };
    // In protocols with elections, the old leader is tested before it is replaced.
    let asked_alone = protocol.promote.is_none().then(|| guard(&mut subject));
    subject.replace(&old, next);
    subject.write("state", "after");
    subject.settle_apart();
    let at_old = subject.read_at(&old, "state");
    let current = subject.read("state", protocol.authoritative);
    let guard = asked_alone.unwrap_or_else(|| guard(&mut subject));
    let facts =
        vec![("old", at_old), ("current", current["value"].clone()), ("guard", guard.into())];
    (subject, facts)
}

/// The level of a write that waits for no follower, if the protocol has one.
fn leader_only_ack(protocol: &Protocol) -> AckLevel {
    if protocol.promote.is_some() { AckLevel::Leader } else { protocol.ack }
}
