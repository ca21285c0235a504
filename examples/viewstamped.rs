//! Viewstamped Replication (Liskov and Cowling, 2012), as nodes. The log is only in memory, so a replica that restarts
//! recovers it from the others. The disk has the number of starts, and the latest view: without that, a replica could
//! recover into a view that it has left (Michael, Ports, Sharma and Szekeres, 2017). Reads go through the log.
//!
//! ```text
//! cargo run --release --example viewstamped -- search --without latest-normal-view
//! ```

use highwater::{nodes::*, prelude::*};

model! {
    pub(crate) struct Viewstamped {
        /// A replica that has missed a view change keeps its log until it has the new one.
        keep_log: bool,
        /// A new primary prefers the log of the latest normal view to the longest one.
        latest_normal_view: bool,
        /// A replica keeps its view on disk, so it never recovers into a view that it has left.
        remember_view: bool,
    }
}

type View = u32;

/// The protocol needs no view in an entry; the invariants and the pictures use it.
type Entry = (View, Request);

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Log {
    entries: Vec<Entry>,
    commit: usize,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Message {
    /// Without an entry, it is a heartbeat.
    Prepare {
        view: View,
        op: usize,
        entry: Option<Entry>,
        commit: usize,
    },
    PrepareOk {
        view: View,
        op: usize,
    },
    GetState {
        view: View,
    },
    StartViewChange {
        view: View,
    },
    DoViewChange {
        view: View,
        normal: View,
        log: Log,
    },
    StartView {
        view: View,
        log: Log,
    },
    Recovery {
        nonce: u32,
    },
    /// Only the primary sends its log.
    RecoveryResponse {
        view: View,
        nonce: u32,
        log: Option<Log>,
    },
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Status {
    /// At the primary: the number of entries that each backup has confirmed.
    Normal {
        confirmed: Map<Id, usize, 8>,
    },
    /// At the new primary, `best` is the best log of those that are `done`, after its last normal view.
    ViewChange {
        started: Set<Id>,
        done: Set<Id>,
        best: (View, Log),
    },
    Recovering {
        heard: Set<Id>,
        latest: View,
        of_primary: Option<(View, Log)>,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Saved {
    restarts: u32,
    view: View,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Replica {
    saved: Saved,
    status: Status,
    /// The last view in which its status was normal.
    normal: View,
    leads: bool,
    log: Log,
}

impl Node for Replica {
    type Config = Viewstamped;
    type Message = Message;
    type Disk = Saved;

    const BOUNDS: &'static str = "deliver,write=1,read=1";

    fn start(disk: Option<Saved>, io: &mut Io<Self>) -> Self {
        let saved = match disk {
            Some(saved) => Saved { restarts: saved.restarts + 1, ..saved },
            None => Saved { restarts: 0, view: 0 },
        };
        let status = Status::Recovering { heard: Set::new(), latest: saved.view, of_primary: None };
        let mut replica = Self { saved, status, normal: 0, leads: false, log: Log::default() };
        replica.join(saved.view, io);
        if saved.restarts == 0 {
            replica.start_view(0, Log::default(), io);
        } else {
            replica.ask_for_recovery(io);
        }
        replica
    }

    fn timeout(&mut self, _tick: &'static str, io: &mut Io<Self>) {
        let view = self.saved.view;
        if self.is_recovering() {
            // The others may still be in the view before, whose primary cannot help.
            io.broadcast(Message::StartViewChange { view });
            self.ask_for_recovery(io);
        } else if self.leads {
            self.prepare(None, io);
            io.set_timer("tick", 3);
        } else {
            self.change_view(view + 1, io);
            io.broadcast(Message::StartViewChange { view: view + 1 });
        }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        if !self.leads {
            return io.answer(request, Answer::Refused);
        }
        self.log.entries.push((self.saved.view, request));
        self.prepare(self.log.entries.last().copied(), io);
    }

    fn receive(&mut self, from: Id, message: Message, io: &mut Io<Self>) {
        let own = self.saved.view;
        let is_normal = matches!(self.status, Status::Normal { .. });
        let is_news = |view| view > own || view == own && !is_normal;
        match message {
            Message::RecoveryResponse { view, nonce, log } if nonce == self.saved.restarts => {
                self.count_response(from, view, log, io);
            }
            _ if self.is_recovering() => {}
            Message::Recovery { nonce } if is_normal => {
                let log = self.leads.then(|| self.log.clone());
                io.send(from, Message::RecoveryResponse { view: own, nonce, log });
            }
            Message::Prepare { view, .. } if is_news(view) => self.get_state(from, view, io),
            Message::Prepare { view, op, entry, commit } if view == own => {
                io.set_timer("tick", 14);
                let Log { entries, commit: known } = &mut self.log;
                if let Some(entry) = entry
                    && op == entries.len() + 1
                {
                    entries.push(entry);
                }
                *known = commit.min(entries.len()).max(*known);
                if op > entries.len() {
                    io.send(from, Message::GetState { view });
                } else if op > commit {
                    io.send(from, Message::PrepareOk { view, op });
                }
            }
            Message::PrepareOk { view, op } if view == own && self.leads => {
                self.count_ok(from, op, io);
            }
            Message::GetState { view } if view == own && self.leads => {
                io.send(from, Message::StartView { view, log: self.log.clone() });
            }
            Message::StartView { view, log }
                if is_news(view) || view == own && log.entries.len() > self.log.entries.len() =>
            {
                self.start_view(view, log, io);
            }
            Message::StartViewChange { view } if view >= own => self.count_start(from, view, io),
            Message::DoViewChange { view, normal, log } if view >= own => {
                self.count_start(from, view, io);
                self.count_log(from, normal, log, io);
            }
            _ => {}
        }
    }

    fn is_recovering(&self) -> bool {
        matches!(self.status, Status::Recovering { .. })
    }
}

fn primary(view: View, io: &Io<Replica>) -> Id {
    Id::new(view as usize % io.nodes().count())
}

impl Replica {
    fn join(&mut self, view: View, io: &mut Io<Self>) {
        self.saved.view = view;
        io.save(Saved { view: if io.config().remember_view { view } else { 0 }, ..self.saved });
        io.sync();
    }

    fn prepare(&self, entry: Option<Entry>, io: &mut Io<Self>) {
        let op = self.log.entries.len();
        let commit = self.log.commit;
        io.broadcast(Message::Prepare { view: self.saved.view, op, entry, commit });
    }

    fn count_ok(&mut self, from: Id, op: usize, io: &mut Io<Self>) {
        let Status::Normal { confirmed } = &mut self.status else { return };
        let Log { entries, commit } = &mut self.log;
        confirmed.insert(from, op);
        let holders = |index| 1 + confirmed.values().filter(|&&op| op > index).count();
        while *commit < op.min(entries.len()) && holders(*commit) >= io.majority() {
            let (_, request) = entries[*commit];
            let values = entries[..*commit].iter().filter_map(|(_, request)| request.value());
            let answer = match request {
                Request::Write(_) => Answer::Done,
                Request::Read(_) => Answer::Log(values.collect()),
            };
            io.answer(request, answer);
            *commit += 1;
        }
    }

    fn get_state(&mut self, from: Id, view: View, io: &mut Io<Self>) {
        if io.config().keep_log {
            self.change_view(view, io);
        } else {
            let entries = self.log.entries.iter().take(self.log.commit).copied().collect();
            self.start_view(view, Log { entries, commit: 0 }, io);
        }
        io.send(from, Message::GetState { view });
    }

    fn change_view(&mut self, view: View, io: &mut Io<Self>) {
        self.join(view, io);
        self.status =
            Status::ViewChange { started: Set::new(), done: Set::new(), best: (0, Log::default()) };
        self.leads = false;
        io.set_timer("tick", 14);
    }

    /// Offers the log to the new primary, once a majority has left the old view.
    fn count_start(&mut self, from: Id, view: View, io: &mut Io<Self>) {
        if view > self.saved.view {
            self.change_view(view, io);
            io.broadcast(Message::StartViewChange { view });
        }
        let Status::ViewChange { started, .. } = &mut self.status else { return };
        let is_new = started.insert(from);
        if is_new && started.len() + 1 == io.majority() {
            let normal = self.normal;
            let log = self.log.clone();
            if primary(view, io) == io.id() {
                self.count_log(io.id(), normal, log, io);
            } else {
                io.send(primary(view, io), Message::DoViewChange { view, normal, log });
            }
        }
    }

    fn count_log(&mut self, from: Id, normal: View, log: Log, io: &mut Io<Self>) {
        let Status::ViewChange { done, best, .. } = &mut self.status else { return };
        done.insert(from);
        let normal = if io.config().latest_normal_view { normal } else { 0 };
        let commit = best.1.commit.max(log.commit);
        if (normal, log.entries.len()) > (best.0, best.1.entries.len()) {
            *best = (normal, log);
        }
        best.1.commit = commit;
        if done.len() >= io.majority() && done.contains(&io.id()) {
            let view = self.saved.view;
            let log = best.1.clone();
            self.start_view(view, log, io);
            io.broadcast(Message::StartView { view, log: self.log.clone() });
        }
    }

    fn start_view(&mut self, view: View, log: Log, io: &mut Io<Self>) {
        self.join(view, io);
        self.log = Log { commit: self.log.commit.max(log.commit), ..log };
        self.normal = view;
        self.leads = primary(view, io) == io.id();
        self.status = Status::Normal { confirmed: Map::new() };
        io.set_timer("tick", if self.leads { 3 } else { 14 });
        if !self.leads && !self.log.entries.is_empty() {
            io.send(primary(view, io), Message::PrepareOk { view, op: self.log.entries.len() });
        }
    }

    fn ask_for_recovery(&self, io: &mut Io<Self>) {
        io.broadcast(Message::Recovery { nonce: self.saved.restarts });
        io.set_timer("tick", 6);
    }

    /// Recovers once a majority has answered, with the primary of the latest view among them.
    fn count_response(&mut self, from: Id, view: View, log: Option<Log>, io: &mut Io<Self>) {
        let Status::Recovering { heard, latest, of_primary } = &mut self.status else { return };
        heard.insert(from);
        *latest = view.max(*latest);
        if let Some(log) = log
            && view == *latest
        {
            *of_primary = Some((view, log));
        }
        if heard.len() < io.majority() {
            return;
        }
        if let Some((view, log)) = of_primary.take_if(|(view, _)| view == latest) {
            self.start_view(view, log, io);
        }
    }
}

impl LogNode for Replica {
    const EPOCH: &'static str = "view";

    fn log(&self) -> LogView {
        let entries = self.log.entries.iter().map(|&(view, request)| (view, request.value()));
        LogView::new(self.saved.view, entries, self.log.commit).leading(self.leads)
    }

    fn epoch_of(message: &Message) -> Option<u64> {
        match *message {
            Message::Prepare { view, .. }
            | Message::PrepareOk { view, .. }
            | Message::StartView { view, .. } => Some(view.into()),
            _ => None,
        }
    }
}

pub(crate) fn model() -> Nodes<Replica> {
    Nodes::new(3, Viewstamped { keep_log: true, latest_normal_view: true, remember_view: true })
        .with_log_invariants()
        .surviving(Fault::Crash, Limit::Minority)
        .serving_while_down(Limit::Minority)
        .responsive()
        .serving_under_load()
        .failing_over()
        .without_faults([Fault::PowerLoss])
}

pub(crate) fn main() -> ExitCode {
    Lab::new().model_with_liveness(model()).main()
}
