//! The part of [`Io`](crate::Io) that is the same for all types of nodes.

use crate::world::setup::Setup;
use crate::world::shared::Shared;
use crate::world::timers::Timers;
use crate::world::{Fence, StaleDelivery, tell};
use crate::{Answer, Fault, Id, MessageName, Request, Step};
use highwater_engine::panel::Story;
use highwater_ticks::kernel::MessageId;
use smallvec::SmallVec;
use std::io;

/// The surroundings of a node during a step.
pub(crate) struct Context<'s> {
    pub id: Id,
    pub choice: u8,
    pub setup: &'s Setup,
    pub timers: &'s mut Timers,
    pub shared: &'s mut Shared,
    pub effects: &'s mut Effects,
    pub story: Option<&'s mut Story>,
}

/// The effects of a step that the state does not show.
#[derive(Debug)]
pub(crate) struct Effects {
    /// The message that the step has delivered, dropped or duplicated.
    pub message: Option<MessageName>,
    /// The number of the message that the step has delivered.
    pub delivered: MessageId,
    /// The answers that have reached clients, each with the node that gave it.
    pub answers: SmallVec<(Id, Request, Answer), 1>,
    /// All answers, also those that no client awaits; recorded only if this is `Some`.
    pub given_answers: Option<Vec<(Request, Answer)>>,
    /// The messages that the step has sent; recorded only if this is `Some`.
    pub sent: Option<Vec<(Id, MessageName)>>,
    /// Number of outcomes of the step's choices.
    pub outcomes: usize,
    /// Whether the node has ended its own process.
    pub has_stopped: bool,
    pub is_restart: bool,
    /// Whether the step is one of a warm start, a recovery or a liveness test.
    pub is_driven: bool,
    /// Number of writes and syncs, and whether one has failed.
    pub disk_operations: usize,
    pub has_io_error: bool,
    /// Whether a write has changed the content of the disk.
    pub has_saved: bool,
    /// The invariants that a program has checked itself, each with its violation.
    pub checks: Vec<(highwater_invariants::PropertyId, Option<String>)>,
    /// The further epochs of the node before the step, if the checks have noted them.
    pub known: Option<highwater_invariants::distributed::Known>,
    /// Asks the step to set `stale`, if its message is, and `carried`.
    pub fence: Option<Fence>,
    /// The further epochs of the delivered message.
    pub carried: Option<highwater_invariants::distributed::Epochs>,
    pub stale: Option<Box<StaleDelivery>>,
}

impl Default for Effects {
    #[inline]
    fn default() -> Self {
        Self {
            message: None,
            delivered: MessageId(0),
            answers: SmallVec::new(),
            sent: None,
            given_answers: None,
            outcomes: 1,
            has_stopped: false,
            is_restart: false,
            is_driven: false,
            disk_operations: 0,
            has_io_error: false,
            has_saved: false,
            checks: Vec::new(),
            known: None,
            fence: None,
            carried: None,
            stale: None,
        }
    }
}

impl Effects {
    /// Normalizes the step that had these effects: it names its actual message, and the smallest equivalent choice.
    pub(crate) fn into_offered(self, mut step: Step) -> Step {
        if let Some(choice) = step.choice_mut() {
            *choice = (usize::from(*choice) % self.outcomes) as u8;
        }
        if let Some((_, _, message)) = step.message_mut()
            && let Some(taken) = self.message
        {
            *message = taken;
        }
        step
    }
}

impl Context<'_> {
    pub(crate) fn reborrow(&mut self) -> Context<'_> {
        let Self { id, choice, setup, timers, shared, effects, story } = self;
        Context {
            id: *id,
            choice: *choice,
            setup,
            timers,
            shared,
            effects,
            story: story.as_deref_mut(),
        }
    }

    /// Decides whether a write or a sync succeeds.
    #[inline]
    pub(crate) fn use_disk(&mut self, operation: &'static str) -> io::Result<()> {
        if self.effects.has_stopped {
            return Err(io::Error::other("the node has stopped"));
        }
        self.effects.disk_operations += 1;
        let Some(disks) = &mut self.shared.disks else { return Ok(()) };
        let fails = disks.count_operation(self.id);
        if !fails {
            return Ok(());
        }
        if let Some(story) = &mut self.story {
            tell::io_error(self.setup.host_index(self.id), operation, story);
        }
        self.effects.has_io_error = true;
        Err(io::Error::other("simulated I/O error"))
    }

    #[track_caller]
    pub(crate) fn send(&mut self, to: Id, message: MessageName) {
        if self.effects.has_stopped {
            return;
        }
        let Self { id, setup, shared, story, effects, .. } = self;
        if let Some(sent) = &mut effects.sent {
            sent.push((to, message.clone()));
        }
        assert!(setup.has(to), "{id} sends {message:?} to {to}, which does not exist");
        let from = *id;
        let wire = &mut shared.wire;
        let is_full = || wire.has_copies(from, to, &message, setup.copies.into());
        let lost = if wire.is_cut(from, to) {
            Some("the link is cut")
        } else if shared.down.contains(&to) {
            Some("the receiver is down")
        } else if setup.faults.has(Fault::Drop) && is_full() {
            Some("equal messages fill the link")
        } else {
            None
        };
        if let Some(story) = story {
            tell::send(setup, wire.next_id(), (from, to), &message, lost, story);
        }
        if lost.is_none() {
            wire.send(from, to, message);
        }
    }

    #[track_caller]
    pub(crate) fn answer(&mut self, request: Request, answer: Answer) {
        let id = self.id;
        assert!(
            answer.fits(request),
            "{id} answers {request:?} with {answer:?}, but a write takes Done, Failed or Refused, and a read takes Value, Log or Refused"
        );
        assert!(
            self.shared.clients.knows(request),
            "{id} answers {request:?}, which no client has requested"
        );
        if let Some(given) = &mut self.effects.given_answers {
            given.push((request, answer.clone()));
        }
        if self.effects.has_stopped {
            return;
        }
        let was_open = self.shared.clients.close(request);
        if was_open {
            if let Some(story) = &mut self.story {
                tell::answer(self.setup.host_index(self.id), request, &answer, story);
            }
            self.shared.services.note(id, &answer);
            self.effects.answers.push((id, request, answer));
        }
    }
}
