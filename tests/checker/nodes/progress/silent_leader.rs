//! Equal election timeouts get their jitter beside a deaf leader too, although its view says that it leads.

use super::{result, with_stress};
use highwater::model::Model;
use highwater::{nodes::*, prelude::*};

model! {
    struct Election {
        /// A leader that hears nobody stops its heartbeats.
        falls_silent: bool,
        /// The timeout of all followers.
        timeout: u16 = 12..=30,
    }
}

type Log = Vec<(u32, Value)>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Said {
    Ask,
    Vote,
    Copy(Log, usize),
    Have(usize),
}

/// Raft, as far as a run needs it in which all followers have the same log.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Voter {
    term: u32,
    has_voted: bool,
    leads: bool,
    unheard_beats: u8,
    log: Log,
    committed: usize,
}

impl Node for Voter {
    type Config = Election;
    type Message = (u32, Said);
    type Disk = ();

    fn start(_: Option<()>, io: &mut Io<Self>) -> Self {
        io.set_timer("election", io.config().timeout);
        io.set_timer("beat", 3);
        Self { term: 1, leads: io.id() == Id::new(0), ..Self::default() }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        match request.value().filter(|_| self.leads && self.unheard_beats < 2) {
            Some(value) => self.log.push((self.term, value)),
            None => io.answer(request, Answer::Refused),
        }
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        io.set_timer(timer, if timer == "beat" { 3 } else { io.config().timeout });
        if timer == "beat" && self.leads {
            self.unheard_beats = 3.min(self.unheard_beats + 1);
            if self.unheard_beats < 3 || !io.config().falls_silent {
                io.broadcast((self.term, Said::Copy(self.log.clone(), self.committed)));
            }
        } else if timer == "election" && !self.leads {
            (self.term, self.has_voted) = (self.term + 1, true);
            io.broadcast((self.term, Said::Ask));
        }
    }

    fn receive(&mut self, from: Id, (term, said): (u32, Said), io: &mut Io<Self>) {
        if term > self.term {
            (self.term, self.has_voted, self.leads) = (term, false, false);
        }
        match said {
            _ if term < self.term => {}
            Said::Ask if self.has_voted => {}
            Said::Ask => {
                self.has_voted = true;
                io.set_timer("election", io.config().timeout);
                io.send(from, (term, Said::Vote));
            }
            Said::Vote => (self.leads, self.unheard_beats) = (true, 0),
            Said::Copy(log, committed) => {
                io.set_timer("election", io.config().timeout);
                (self.log, self.committed) = (log, self.committed.max(committed));
                io.send(from, (term, Said::Have(self.log.len())));
            }
            Said::Have(end) => {
                (self.unheard_beats, self.committed) = (0, self.committed.max(end));
                for &(_, value) in &self.log[..end] {
                    io.answer(Request::Write(value), Answer::Done);
                }
            }
        }
    }
}

impl LogNode for Voter {
    fn log(&self) -> LogView {
        LogView::new(self.term, self.log.iter().copied(), self.committed).leading(self.leads)
    }
}

fn result_of(falls_silent: bool, timeout: u16, checks_revision: &str) -> &'static str {
    let model = Nodes::<Voter>::new(3, Election { falls_silent, timeout });
    let model = model.with_log_invariants().without_reads().surviving_gray_failures();
    let mut model = with_stress(model, "recover,leader-sends-only,lone-write");
    let revision = model.parameters().into_iter().find(|it| it.name() == "checks_revision");
    revision.unwrap().set(&mut model, &checks_revision.parse().unwrap()).unwrap();
    result(model)
}

#[test]
fn followers_replace_a_silent_leader_but_no_other() {
    for timeout in 12..=30 {
        assert_eq!(result_of(true, timeout, "2"), "clean", "{timeout}");
        assert_eq!(result_of(false, timeout, "2"), "retries-never-succeed", "{timeout}");
        assert_eq!(result_of(true, timeout, "1"), "retries-never-succeed", "an earlier finding");
    }
}
