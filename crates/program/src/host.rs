//! A process of the program, with the instances of nodes that it keeps.

use crate::child::{Child, Silence};
use crate::failure::{end_if_retracted, fail, require_same};
use crate::program::{Link, Question, program};
use crate::reply::Reply;
use crate::requests::Cause;
use highwater_cli::lab::Exit;
use std::collections::VecDeque;
use std::fmt::Write;
use std::sync::atomic::Ordering::Relaxed;

/// Number of instances that a process keeps.
const INSTANCES_MAX: usize = 48;

/// Maximum number of bytes sent before the answers are read. They fit into a pipe's buffer, which prevents a deadlock.
const UNREAD_MAX: usize = 4096;

pub(crate) struct Host {
    pub child: Child,
    /// The key of each instance's last step, and its number. The one that was used last is at the back.
    instances: VecDeque<(u128, u64)>,
    /// Number of instances so far.
    pub started: u64,
}

impl Host {
    pub(crate) fn new(child: Child) -> Box<Self> {
        Box::new(Self { child, instances: VecDeque::new(), started: 0 })
    }

    pub(crate) fn ask(&mut self, question: Question<'_>) -> Result<Reply, Silence> {
        let Question { key, step, has_instance, before, cause, flaw } = question;
        program().requests.count(cause);
        let mut lines = String::with_capacity(512);
        if has_instance {
            let instance = self.instance_after(before)?;
            self.instances.push_back((key, instance));
            if self.instances.len() > INSTANCES_MAX
                && let Some((_, oldest)) = self.instances.pop_front()
            {
                let _ = writeln!(lines, r#"{{"op":"forget","instance":{oldest}}}"#);
            }
            let _ = writeln!(lines, r#"{{{step},"instance":{instance}}}"#);
        } else {
            let _ = writeln!(lines, "{{{step}}}");
        }
        self.child.send(&lines);
        self.child.receive()?;
        program().first_request.get_or_init(|| lines.clone());
        let line = lines.lines().next_back().unwrap_or_default();
        let reply = self.child.parse::<Reply>(line).and_then(|reply| {
            let flaw = flaw(&reply).filter(|_| reply.failed.is_none() && reply.error.is_none());
            flaw.map_or(Ok(reply), |why| Err(self.child.complaint(line, &why, 0)))
        });
        let reply = reply.unwrap_or_else(|why| fail(Exit::BadInput, &why));
        if reply.retracts {
            end_if_retracted(&self.child.line);
        }
        // `hidden` may depend on addresses, so a repeated answer need not have the same.
        let line = match reply.hidden.as_ref().map(|it| format!(r#""hidden":{it}"#)) {
            Some(field) => {
                self.child.line.replace(&format!(",{field}"), "").replace(&field, "").into()
            }
            None => self.child.line.as_str().into(),
        };
        Ok(Reply { line, ..reply })
    }

    /// An instance with this history: takes the one with the longest prefix of it, or a new one, and replays the rest.
    fn instance_after(&mut self, last: Option<&Link>) -> Result<u64, Silence> {
        let mut missed = Vec::new();
        let kept = std::iter::successors(last, |link| link.before.as_deref()).find_map(|link| {
            let place = self.instances.iter().rposition(|&(key, _)| key == link.key);
            missed.extend(place.is_none().then_some(link));
            self.instances.remove(place?)
        });
        self.started += u64::from(kept.is_none());
        let instance = kept.map_or(self.started, |(_, instance)| instance);
        let line = |link: &Link| format!("{{{},\"instance\":{instance}}}\n", link.step);
        let mut missed = missed.into_iter().rev().map(|link| (link, line(link))).peekable();
        while let Some((first, mut lines)) = missed.next() {
            let mut sent = vec![first];
            while let Some((link, line)) =
                missed.next_if(|(_, line)| lines.len() + line.len() <= UNREAD_MAX)
            {
                lines.push_str(&line);
                sent.push(link);
            }
            self.child.send(&lines);
            for (link, line) in sent.into_iter().zip(lines.lines()) {
                program().requests.count(Cause::Restoring);
                self.child.receive()?;
                require_same(line, &link.reply.line, &self.child.line, program().shown_fields());
                link.reply.is_confirmed.store(true, Relaxed);
            }
        }
        Ok(instance)
    }
}
