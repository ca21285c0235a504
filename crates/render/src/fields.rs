//! What a debugger would show of a counterexample that no rule explains: the fields that its last steps change, and the
//! disks of the nodes that crash.

use crate::remarks::Remark;
use crate::{Annotations, Picture};
use highwater_base::debug_text::{changes_of, outline};
use highwater_engine::model::Checked;
use highwater_engine::panel::{EventKind, Look, Story, event_kinds};
use highwater_engine::run::Scenario;
use highwater_engine::vocabulary::NodeText;

/// Number of steps whose fields are shown, and of steps that are looked at.
const CHANGES_MAX: usize = 8;
const STEPS_MAX: usize = 100;

/// A longer text of a disk is not shown. That of real code has whole files.
const DISK_MAX: usize = 600;

event_kinds! {
    pub(super) CHANGED = "fields_changed", "{}";
    pub(super) DISK = "disk_used", "{}";
}

impl Picture {
    /// The remarks on the first `steps` operations.
    pub(super) fn fields<M: Checked>(
        &self,
        scenario: &Scenario<M>,
        annotations: &Annotations<M>,
        steps: usize,
    ) -> Option<Vec<Remark>> {
        let (model, story) = (&scenario.model, &mut Story::default());
        let mut state = model.tell_start(scenario.start, story)?;
        let (mut changes, mut disks, mut moments) = (Vec::new(), Vec::new(), self.moments());
        // For each actor, the uses of its disk since its last crash.
        let mut uses: Vec<Vec<_>> = self.actors.iter().map(|_| Vec::new()).collect();
        moments.step()?;
        for operation in &scenario.operations[..steps] {
            let (step, _, before, after) = moments.step()?;
            let texts = |state: &M::State| {
                if step + STEPS_MAX > steps {
                    (annotations.actor_states)(model, state)
                } else {
                    Vec::new()
                }
            };
            let old = texts(&state);
            model.tell(&mut state, operation, story);
            for (actor, (old, new)) in old.iter().zip(&texts(&state)).enumerate() {
                let (before, after) = (&before.actors[actor], &after.actors[actor]);
                let remark = |kind, words| Remark { step, kind, actor, words };
                match [before, after].map(|it| it.looks.has(Look::Down)) {
                    [false, true] => disks.append(&mut uses[actor]),
                    [true, false] => disks.extend(
                        content(old).map(|it| remark(&DISK, format!("reads {it} from its disk"))),
                    ),
                    [true, true] => {}
                    [false, false] => {
                        uses[actor].extend(
                            disk_use(
                                old,
                                new,
                                before.log != after.log
                                    || after.marks.is_empty() && before.cells != after.cells,
                            )
                            .map(|it| remark(&DISK, it.into())),
                        );
                        // Without a log and a summary, the lane has the fields already.
                        let is_shown = after.marks.is_empty()
                            && after.cells.iter().any(|it| new.contains(&it.1));
                        changes.extend(
                            changes_of(NodeText::MEMORY, old, new)
                                .filter(|_| !is_shown)
                                .map(|it| remark(&CHANGED, it)),
                        );
                    }
                }
            }
        }
        Some(changes.into_iter().rev().take(CHANGES_MAX).chain(disks).collect())
    }
}

fn content(actor: &str) -> Option<String> {
    let disk = NodeText(actor).disk().filter(|it| it.len() <= DISK_MAX)?;
    Some(if NodeText(actor).has_empty_disk() { "nothing".into() } else { outline(disk) })
}

fn disk_use(old: &str, new: &str, has_changed: bool) -> Option<&'static str> {
    let [before, after] = [old, new].map(|it| NodeText(it).unsynced_writes());
    let [had, has] = [old, new].map(|it| NodeText(it).disk());
    match (had != has, after == Some(0)) {
        (true, true) => Some("saves and syncs"),
        (false, true) if before != after => Some("syncs"),
        (is_saved, false) if is_saved || before != after => Some("saves, without a sync"),
        // Real code does not show its disk.
        _ => (has_changed && has.is_some()).then_some("saves nothing"),
    }
}
