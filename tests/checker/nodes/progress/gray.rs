//! Broken links and hung disks, on protocols whose verdicts follow from what their leaders watch.

use super::family::Quirk::Plain;
use super::{Counts, result, with_case, with_short_timers, with_stress};
use highwater::{nodes::*, prelude::*};
use highwater_base::dice::{Dice, seeds};
use highwater_base::test_size::sized;
use highwater_tests::scope::{Method, topics};

const DEAF: [&str; 2] = ["leader-sends-only", "leader-reaches-only-controller"];

const LINKS: [&str; 11] = [
    "cut-leader-and-follower",
    "cut-leader-to-follower",
    "cut-follower-to-leader",
    "cut-follower-to-follower",
    "cut-follower-and-follower",
    "cut-controller-and-leader",
    "cut-controller-to-leader",
    "cut-leader-to-controller",
    "cut-controller-and-follower",
    "cut-controller-to-follower",
    "cut-follower-to-controller",
];

const DISKS: [&str; 2] = ["leader-disk-hangs", "follower-disk-hangs"];

model! {
    struct Watch {
        /// A leader stops its heartbeats if a sync takes too long.
        disk: bool,
        /// It does so if it does not hear the controller.
        controller: bool,
        /// It does so if it hears no backup.
        backups: bool,
        /// The ticks between heartbeats.
        beat: u16 = 3..=9,
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Heartbeat,
    Leader(u32, Id),
    Copy(Vec<Value>),
    Copied(Vec<Value>),
}

/// Passes the lead on to the next node whenever a session ends.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Controller(u32);

impl Node for Controller {
    type Config = Watch;
    type Message = Message;
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("session", 4 * io.config().beat);
        io.set_timer("beat", 1);
        Self(0)
    }

    fn receive(&mut self, from: Id, _: Message, io: &mut Io<Self>) {
        if from.index() == self.0 as usize % 3 {
            io.set_timer("session", 4 * io.config().beat);
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.0 += u32::from(timer == "session");
        io.set_timer(timer, io.config().beat * if timer == "session" { 4 } else { 1 });
        io.broadcast(Message::Leader(self.0, Id::new(self.0 as usize % 3)));
    }
}

/// A write needs the leader's disk, and one backup. No view shows who leads.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Replica {
    epoch: u32,
    leads: bool,
    unsynced: Vec<Value>,
    synced: Vec<Value>,
    /// The beats for which it has waited for its disk, the controller, and a backup.
    waits: [u8; 3],
}

impl Node for Replica {
    type Config = Watch;
    type Message = Message;
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("beat", io.config().beat);
        Self::default()
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if !self.leads {
            return io.answer(request, Answer::Refused);
        }
        self.unsynced.extend(request.value());
        io.set_timer("sync", 0);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        if timer == "sync" {
            self.synced.append(&mut self.unsynced);
            self.waits[0] = 0;
        } else {
            io.set_timer("beat", io.config().beat);
            self.waits = self.waits.map(|it| 3.min(it + 1));
            if self.unsynced.is_empty() {
                self.waits[0] = 0;
            }
            let Watch { disk, controller, backups, .. } = *io.config();
            let mut watched = [disk, controller, backups].into_iter().zip(self.waits);
            if self.leads && !watched.any(|(is_watched, beats)| is_watched && beats == 3) {
                io.send(Id::CONTROLLER, Message::Heartbeat);
            }
        }
        if self.leads {
            io.broadcast(Message::Copy(self.synced.clone()));
        }
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        match message {
            Message::Leader(epoch, leader) if epoch >= self.epoch => {
                self.epoch = epoch;
                self.leads = leader == io.id();
                self.waits[1] = 0;
            }
            Message::Copy(values) => io.send(from, Message::Copied(values)),
            Message::Copied(values) => {
                self.waits[2] = 0;
                for value in self.synced.extract_if(.., |it| values.contains(it)) {
                    io.answer(Request::Write(value), Answer::Done);
                }
            }
            _ => {}
        }
    }
}

fn watching(disk: bool, controller: bool, backups: bool, beat: u16) -> Nodes<Replica> {
    let model = Nodes::new(3, Watch { disk, controller, backups, beat });
    model.with_controller::<Controller>().responsive().without_reads()
}

#[test]
fn a_hidden_leader_stalls_exactly_where_it_does_not_watch() {
    for seed in seeds(sized(3, 200)) {
        let dice = &mut Dice::new(seed, 0);
        for fault in DEAF.into_iter().chain(LINKS).chain(DISKS) {
            let [disk, controller, backups] = [(); 3].map(|()| dice.chance(1, 2));
            let stalls = match fault {
                "leader-disk-hangs" => !disk,
                "leader-sends-only" => !controller && !backups,
                "leader-reaches-only-controller" => !backups,
                _ => false,
            };
            let model = watching(disk, controller, backups, dice.within(&(3..=9)) as u16);
            let case = format!("recover,{fault},{}", dice.pick(&["lone-write", "busy"]));
            let expected = if stalls { "retries-never-succeed" } else { "clean" };
            assert_eq!(result(with_stress(model, &case)), expected, "seed {seed}: {case}");
        }
    }
}

#[test]
fn a_shown_leader_that_keeps_its_session_must_serve() {
    for seed in seeds(sized(2, 100)) {
        let dice = &mut Dice::new(seed, 0);
        for fault in DEAF.into_iter().chain(LINKS) {
            let clients = dice.pick(&["lone-write", "steady-writes", "busy"]);
            let case = format!("recover,{fault},{clients}");
            let found = result(with_case(with_short_timers(Plain, dice), &case));
            // Its shrink outdates the heartbeats of a leader that hears nobody, but nobody is left to succeed it.
            assert_eq!(found != "clean", DEAF.contains(&fault), "seed {seed}: {case} is {found}");
            assert_ne!(found, "undecided", "seed {seed}: {case}");
        }
    }
}

#[test]
fn a_search_draws_the_claimed_parts_and_no_others() {
    for seed in seeds(sized(1, 20)) {
        let violated = |model: Nodes<Replica>| Counts::of(&model, seed, 0..64).sum("violated") > 0;
        let blind = || watching(false, false, false, 3);
        let claimed = || blind().surviving_gray_failures();
        assert!(!violated(blind()), "seed {seed}");
        assert!(violated(claimed().except("hung-disks", "a test")), "seed {seed}");
        assert!(violated(claimed().except("broken-links", "a test")), "seed {seed}");
        for links in ["broken-links", "deaf-leaders"] {
            let model = claimed().except("hung-disks", "a test").except(links, "a test");
            assert!(!violated(model), "seed {seed}: {links}");
        }
    }
}

#[test]
fn a_clean_search_has_tested_each_part_and_lost_no_other_case() {
    let model = || watching(true, true, true, 3);
    let counts = Counts::of(&model().surviving_gray_failures(), 0, 0..72);
    assert_eq!(["violated", "undecided"].map(|it| counts.sum(it)), [0, 0]);
    let mut served = 0;
    for fault in ["a broken link", "a deaf leader", "a hung disk"] {
        let count = counts.sum(&format!("situations.clients are served despite {fault}"));
        assert!(count > 0, "{fault}");
        served += count;
    }
    assert!(counts.sum("claims") >= Counts::of(&model(), 0, 0..72).sum("claims") + served);
}

#[test]
fn a_disk_without_work_is_not_tested() {
    let counted = |case| {
        let counts =
            Counts::of_lengths(&with_stress(watching(true, true, true, 3), case), 0, 0..1, 0..=0);
        ["claims", "not_judged.a hung disk"].map(|it| counts.sum(it))
    };
    assert_eq!(counted("recover,leader-disk-hangs,lone-write"), [1, 0]);
    assert_eq!(counted("recover,follower-disk-hangs,lone-write"), [0, 1]);
}

#[test]
fn a_clean_search_names_the_faults_that_are_not_claimed() {
    let names = |model: Nodes<Replica>| {
        let open = topics(&model, Method::Search);
        open.into_iter().map(|(name, _)| name).find(|it| it.starts_with("broken links"))
    };
    let model = || watching(true, true, true, 3);
    assert_eq!(names(model()).as_deref(), Some("broken links, hung disks"));
    assert_eq!(names(model().surviving_gray_failures()), None);
    let uncut = model().surviving_gray_failures().without_faults([Fault::Cut]);
    assert_eq!(names(uncut).as_deref(), Some("broken links"));
}
