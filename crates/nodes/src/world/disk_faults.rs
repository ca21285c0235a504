//! Faults that harm a part of a disk, and nodes that stop themselves.

use crate::interface::step;
use crate::world::apply::{NOT_CLAIMED, Possible, require};
use crate::world::disk::Loss;
use crate::world::setup::Setup;
use crate::world::storage::Damage;
use crate::world::{Effects, Simulator, World, tell};
use crate::{Fault, Id, Step};
use highwater_base::panics::caught;
use highwater_engine::model::Kind;
use highwater_engine::panel::Story;
use highwater_ticks::kernel::MessageId;

/// The most writes and syncs that succeed before a failing one, unless a step makes more.
pub(crate) const SUCCESSES_MAX: u8 = 3;

fn damage_of(setup: &Setup, fault: Fault) -> Option<&dyn Damage> {
    let storage = &setup.storage;
    if fault == Fault::TornWrite {
        storage.torn_writes.as_deref()
    } else {
        storage.corruption.as_deref()
    }
}

impl World {
    /// Number of ways in which a fault can damage a disk.
    pub(super) fn ways(&self, setup: &Setup, fault: Fault, node: Id, keep: u16) -> u16 {
        let Some(host) = self.hosts[..self.replicas].get(node.index()) else { return 0 };
        let Some(damage) = damage_of(setup, fault) else { return 0 };
        let ways = damage.ways(host.process.disk(), keep.into());
        ways.try_into().unwrap_or(u16::MAX)
    }

    /// Offers the steps of one kind at a node that its fault can hit.
    pub(super) fn offer_disk_faults(
        &self,
        setup: &Setup,
        kind: Kind,
        node: Id,
        steps: &mut Vec<Step>,
    ) {
        let process = &self.hosts[setup.host_index(node)].process;
        match kind {
            step::TORN_WRITE => {
                for keep in 0..process.unsynced() as u16 {
                    let ways = 0..self.ways(setup, Fault::TornWrite, node, keep);
                    steps.extend(ways.map(|way| Step::TornWrite { node, keep, way }));
                }
            }
            step::CORRUPTION => {
                let ways = 0..self.ways(setup, Fault::Corruption, node, 0);
                steps.extend(ways.map(|way| Step::Corruption { node, way }));
            }
            step::IO_ERROR if self.shared.local(node).failing == 0 => {
                steps.extend((0..=SUCCESSES_MAX).map(|after| Step::IoError { node, after }));
            }
            step::UNEVEN_POWER_LOSS if node != Id::CONTROLLER && process.unsynced() > 0 => {
                let Some((_, files)) = &setup.storage.files else { return };
                let versions = files.versions(process.disk());
                for (&even, first) in versions.iter().zip(0..) {
                    let others = (0..versions.len()).filter(|&it| versions[it] == it && it != even);
                    steps.extend(others.map(|second| Step::UnevenPowerLoss {
                        node,
                        first,
                        second: second as u16,
                    }));
                }
            }
            _ => {}
        }
    }

    /// Offers errors of the later writes and syncs of the longest step that can follow, among `steps[first..]`.
    pub(super) fn add_late_io_errors(
        &self,
        simulator: Simulator<'_>,
        steps: &mut Vec<Step>,
        first: usize,
    ) {
        let mut late = Vec::new();
        for offered in &steps[first..] {
            let &Step::IoError { node, after: 0 } = offered else { continue };
            let own = steps[first..]
                .iter()
                .filter(|it| it.node() == Some(node) && !matches!(it, Step::IoError { .. }));
            let most = own.map(|it| self.disk_operations(simulator, node, it)).max().unwrap_or(0);
            let most = u8::try_from(most).unwrap_or(u8::MAX);
            late.extend((SUCCESSES_MAX + 1..most).map(|after| Step::IoError { node, after }));
        }
        steps.append(&mut late);
    }

    /// The most writes and syncs of a step, and of the restarts that its node needs to be up again. Only trying them
    /// shows that.
    fn disk_operations(&self, simulator: Simulator<'_>, node: Id, step: &Step) -> usize {
        let mut trials = vec![(self.clone(), step.clone(), 0)];
        let mut seen = Vec::new();
        let mut most = 0;
        while let Some((mut world, step, before)) = trials.pop() {
            let mut effects = Effects::default();
            let has_ended = caught(|| world.apply(simulator, &step, &mut effects, None)).is_ok();
            let made = before + effects.disk_operations;
            most = most.max(made);
            if !has_ended || !world.shared.down.contains(&node) {
                continue;
            }
            let host = &world.hosts[simulator.host_index(node)];
            let state = (host.state_digest(), world.shared.local(node).nonce);
            // The digest of real code does not show that its restarts go round in a circle.
            let starts_max = if simulator.replica.is_replayed { 1 } else { u8::MAX.into() };
            if !seen.contains(&state) && seen.len() < starts_max {
                seen.push(state);
                let mut restarts = vec![Step::Restart { node, choice: 0 }];
                world.add_choices(simulator, &mut restarts, 0);
                trials.extend(restarts.into_iter().map(|restart| (world.clone(), restart, made)));
            }
        }
        most
    }

    /// Tears a write, or corrupts a disk. `way` is clamped, so that the step stays valid when shrinking shortens the log.
    pub(super) fn damage(
        &mut self,
        simulator: Simulator<'_>,
        fault: Fault,
        node: Id,
        keep: u16,
        way: u16,
        story: Option<&mut Story>,
    ) -> Possible {
        let damage = damage_of(simulator.setup, fault).ok_or(NOT_CLAIMED)?;
        let last = self
            .ways(&simulator, fault, node, keep)
            .checked_sub(1)
            .ok_or("there is nothing to damage")?;
        self.stop(simulator, fault, node, Loss::Nothing)?;
        let disk = self.hosts[node.index()].process.disk_mut();
        let mut words = String::new();
        damage.apply(
            disk,
            keep.into(),
            way.min(last).into(),
            story.is_some().then_some(&mut words),
        );
        if let Some(story) = story {
            tell::damage(node.index(), words, story);
        }
        Ok(())
    }

    pub(super) fn lose_files(
        &mut self,
        simulator: Simulator<'_>,
        node: Id,
        keep: [u16; 2],
    ) -> Possible {
        let files = match &simulator.setup.storage.files {
            Some((_, files)) if node != Id::CONTROLLER => files,
            _ => return Err("the node has only one file"),
        };
        self.stop(simulator, Fault::PowerLoss, node, Loss::Nothing)?;
        files.lose(self.hosts[node.index()].process.disk_mut(), keep.map(usize::from));
        Ok(())
    }

    pub(super) fn fail_disk(&mut self, simulator: Simulator<'_>, node: Id, after: u8) -> Possible {
        require(self.shared.local(node).failing == 0, "the disk is failing already")?;
        self.hit(simulator, Fault::IoError, node)?;
        self.shared.disks.get_or_insert_default().failing[node.index()] = after.saturating_add(1);
        Ok(())
    }

    /// Ends a step in which the node has stopped. Takes back its answers, and its messages from `first` on.
    #[cold]
    pub(super) fn abort(
        &mut self,
        setup: &Setup,
        node: Id,
        first: MessageId,
        effects: &mut Effects,
        mut story: Option<&mut Story>,
    ) {
        while let Some(last) = self.shared.wire.messages().last().filter(|it| it.id >= first) {
            let message = self.shared.wire.take(last);
            if let Some(story) = &mut story {
                tell::loss(setup, last, &message, "the sender stops", story);
            }
        }
        if let Some(story) = story {
            tell::stop(setup.host_index(node), !effects.answers.is_empty(), story);
        }
        for (_, request, _) in effects.answers.drain(..) {
            self.shared.clients.reopen(request);
        }
        self.take_down(setup, node, Loss::Nothing);
        self.shared.disks.get_or_insert_default().stopped.insert(node);
    }
}
