//! One client with one request at a time, so that no other request helps it along.

use super::{End, Failure, Retries, Trial};
use crate::recovery::requests::RequestKind;
use crate::stress::Workload;
use std::mem::discriminant;

impl Trial<'_, '_> {
    pub(super) fn lone_client(&mut self, workload: Workload) -> Result<(), End> {
        self.await_calm()?;
        self.must_serve()?;
        self.await_earlier_requests()?;
        if self.is_settled() {
            return self.ask_when_settled(workload);
        }
        let executor = &mut self.recovery.copy_of_executor();
        let (fork, core) = (self.recovery.fork(executor), self.core.clone());
        let early = match self.ask_alone(workload) {
            Err(End::Failure(failure)) => failure,
            ended => return ended,
        };
        // It may have come too early. A second try could profit from the first, so a copy of the cluster decides.
        let is_confirmed = fork.passes(&mut |recovery| {
            let late = Trial { recovery, core: core.clone() }.ask_when_settled(workload);
            Ok(matches!(late, Err(End::Failure(it)) if discriminant(&it) == discriminant(&early)))
        });
        if is_confirmed { Err(early.into()) } else { self.ask_when_settled(workload) }
    }

    /// Waits until the core seems to have settled.
    fn await_calm(&mut self) -> Result<(), End> {
        while !self.is_settled() && self.now() < self.core.changed_at + self.core.bounds.calm() {
            self.tick()?;
        }
        Ok(())
    }

    fn ask_when_settled(&mut self, workload: Workload) -> Result<(), End> {
        while !self.is_settled() {
            self.tick()?;
        }
        self.ask_alone(workload)?;
        // A core that never gets calm may drop its replicas again and again.
        for _ in 0..if self.must_serve()? { self.core.bounds.window } else { 0 } {
            self.tick()?;
            self.outside_isr().first().map_or(Ok(()), |it| Err(Failure::LeavesIsr(it)))?;
        }
        Ok(())
    }

    fn ask_alone(&mut self, workload: Workload) -> Result<(), End> {
        let must_serve = self.must_serve()?;
        self.recovery.requests.abandon();
        for kind in self.kinds(workload) {
            self.ask_each_node(kind, must_serve)?;
            if must_serve && kind.level.is_none() {
                let committed = self.core.replicas.committed_values();
                self.await_that(
                    |it| it.require_replicas(committed),
                    |it| it.core.replicas.missing(committed),
                )?;
            }
        }
        Ok(())
    }

    /// Asks the nodes in turn, until each has answered and one has served.
    fn ask_each_node(&mut self, kind: RequestKind, mut must_serve: bool) -> Result<(), End> {
        let mut unasked = self.core.serving;
        let mut retries = Retries::new(self.recovery.leader(), self.now());
        while must_serve || !(unasked & self.core.serving).is_empty() {
            unasked.remove(&retries.node);
            if self.core.serving.contains(&retries.node) {
                self.recovery.send(kind, retries.node, Some(0))?;
            }
            while self.recovery.requests.awaited().next().is_some() {
                self.require_answers(self.core.bounds.answer)?;
                self.tick()?;
            }
            must_serve &= !self.recovery.requests.answered.pop().is_some_and(|(_, serves)| serves);
            retries.back_off(self);
            if must_serve {
                retries.require_success(kind, self)?;
            }
            while self.now() < retries.resumes_at {
                self.tick()?;
            }
        }
        Ok(())
    }
}
