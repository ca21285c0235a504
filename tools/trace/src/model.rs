//! A trace as a model: each line is an operation, so the usual checks apply.

use crate::gaps::Gaps;
use crate::line::{Header, Line};
use crate::mirror::{Mirror, Misfit};
use crate::misfit;
use crate::names::TraceNames;
use crate::terms::{PARTS, Terms};
use highwater_base::text::expected;
use highwater_engine::model::{Checked, Class, Facts, Identity, Model, Outcome, Words};
use highwater_engine::panel::{Legend, LogEntry, Look, Looks, Mark, Panel};
use highwater_engine::result::Cause;
use highwater_engine::run::{Run, Scenario};
use highwater_engine::test_scope::{Method, TestScope};
use highwater_invariants::distributed::{Seen, weak_reads};
use highwater_invariants::{
    Canonical, Checker, Entry, Event, Evidence, Fact, Findings, GENERAL, INVARIANTS, InvariantId,
    Names, NodeSet, Observer, PropertyId, SPECIFIED, Selection, View, Watch, WriteId,
};
use std::sync::Arc;

/// The model of a trace's events.
#[derive(Clone, Debug)]
pub struct TraceModel {
    /// The title of the run.
    pub title: String,
    /// The first line of the trace file.
    pub header: Arc<Header>,
    /// The names used in the trace.
    pub called: Arc<TraceNames>,
    pub(crate) terms: Arc<Terms>,
}

impl TraceModel {
    /// Declares that the protocol does not promise an invariant, or one of the parts `catch-up`, `follower-hw` and
    /// `fresh-reads`. Without `epoch-order`, records are compared by their values alone.
    ///
    /// # Errors
    /// If there is no such name.
    pub fn except(&mut self, name: &str) -> Result<(), String> {
        let names = self.properties().into_iter().map(|it| it.name()).chain(PARTS);
        let Some(known) = names.clone().find(|&it| it == name) else {
            return Err(format!("a trace has no invariant {name:?}; {}", expected(name, names)));
        };
        let waivers = &mut Arc::make_mut(&mut self.terms).waivers;
        waivers.extend((!waivers.contains(&known)).then_some(known));
        Arc::make_mut(&mut self.called).omits_epochs = self.terms.excepts(InvariantId::EpochOrder);
        Ok(())
    }

    /// Tells the checks what the files of this trace leave open.
    #[doc(hidden)]
    pub fn set_gaps(&mut self, mut gaps: Gaps) {
        let called = Arc::make_mut(&mut self.called);
        called.set_blanks(std::mem::take(&mut gaps.blanks));
        called.write_ids = std::mem::take(&mut gaps.write_ids);
        Arc::make_mut(&mut self.terms).gaps = gaps;
    }

    /// Whether the trace logs no HW, so that a record counts as committed once it is acknowledged.
    #[doc(hidden)]
    pub fn lacks_hw(&self) -> bool {
        self.terms.lacks_hw
    }

    /// The doubt about a violation at the line with this index, if `isr` lines of a deposed leader can explain it.
    #[doc(hidden)]
    pub fn late_isr_doubt(
        &self,
        lines: &[Line],
        index: usize,
        property: PropertyId,
    ) -> Option<&'static str> {
        let gaps = &self.terms.gaps;
        let lines = &lines[..gaps.late_isrs.next_possible(index).unwrap_or(lines.len())];
        let is_explained = gaps.late_isrs.alternatives(index).any(|late| {
            let mut scenario = Scenario::new(self.clone(), Vec::new());
            Arc::make_mut(&mut scenario.model.terms).gaps.late_isrs.certain = late;
            let mut run = Run::of(&scenario, Selection::of(&[property]));
            for (at, line) in lines.iter().enumerate() {
                // A violation after a skipped line would prove nothing.
                if matches!(run.apply(line), Outcome::Refused(_)) && at > index {
                    break;
                }
                if let Some(failure) = run.failures().first() {
                    return gaps.doubt(at, &failure.violation).is_some();
                }
            }
            true
        });
        is_explained.then_some(
            "That is a violation unless a deposed leader has logged an `isr` line late; give those lines `node` and `epoch`",
        )
    }

    /// Explains why a line contradicts earlier ones. `misfit` is the general reason.
    pub fn misfit_in_words(&self, mirror: &Mirror, line: &Line, misfit: Misfit) -> String {
        misfit::in_words(mirror, line, &self.called, misfit)
    }
}

/// The only kind of operation. Without this constant, each event would be a kind.
const ONE_KIND: &[&str] = &["operation"];

/// Traces are replayed but never explored, so states need no identity.
impl Identity for Mirror {
    const IS_COMPLETE: bool = false;

    fn identify(&self, words: &mut Words) {
        for node in self.nodes().iter() {
            std::hash::Hash::hash(self.log(node), words);
        }
    }
}

const LEGEND: Legend = Legend {
    group: "ISR",
    committed: "HW",
    marks: &[
        Mark { name: "HW", meaning: "the node's own high watermark", is_usually_the_end: false },
        Mark {
            name: "synced",
            meaning: "the part of the log that survives a power loss",
            is_usually_the_end: true,
        },
    ],
};

impl Model for TraceModel {
    type State = Mirror;
    type Operation = Line;
    type Answer = ();

    fn name(&self) -> &'static str {
        "trace"
    }

    fn title(&self) -> String {
        self.title.clone()
    }

    fn initial(&self) -> impl IntoIterator<Item = Mirror> {
        Mirror::new(&self.header, &self.called, &self.terms)
    }

    fn operations(&self, _: &Mirror) -> impl IntoIterator<Item = Line> {
        []
    }

    fn apply(&self, mirror: &mut Mirror, line: &Line) -> Outcome {
        match mirror.take(line, &self.called, &self.terms) {
            Ok(_) => Outcome::Applied(()),
            Err(misfit) => Outcome::Refused(misfit),
        }
    }

    fn facts(&self) -> Facts {
        Facts { legend: LEGEND, ..Facts::with_kinds::<Self>(ONE_KIND) }
    }

    fn class(_: &Line) -> Class {
        Class(0)
    }

    fn operation_in_words(&self, line: &Line) -> String {
        let mut json = serde_json::to_value(line).unwrap_or_default();
        if let Some(write) = json["write"].as_u64() {
            json["write"] = self.called.write(WriteId(write as u32)).into();
        }
        fields_in_words(&json)
    }

    fn draw(&self, mirror: &Mirror, panel: &mut Panel) {
        let called = &*self.called;
        let all = |nodes: NodeSet| {
            nodes.iter().map(|node| called.node(node)).collect::<Vec<_>>().join(" ")
        };
        let leader = mirror.leader().map_or("nobody".into(), |leader| called.node(leader));
        panel.facts = vec![
            ("leader", leader),
            ("epoch", mirror.leader_epoch().to_string()),
            ("ISR", all(mirror.isr())),
        ];
        panel.committed = Some(mirror.high_watermark().0.into());
        for node in mirror.nodes().iter() {
            let actor = panel.actor(node.index());
            actor.name = called.node(node);
            actor.looks = Looks::of([
                (Look::Leads, mirror.leader() == Some(node)),
                (Look::Member, mirror.isr().contains(node)),
                (Look::Down, !mirror.alive().contains(node)),
            ]);
            actor.marks.clear();
            actor.marks.push(Some(mirror.applied_high_watermark(node).0.into()));
            actor.marks.push(mirror.durable(node).map(|durable| durable.len() as u64));
            let tell = |entry: &Entry| LogEntry {
                epoch: entry.leader_epoch().0.into(),
                text: called.record(*entry),
            };
            let id = |entry: &Entry| {
                let mut words = Words::default();
                std::hash::Hash::hash(entry, &mut words);
                words.hash()
            };
            actor.log.show(mirror.log(node), mirror.log_rewrites(node), id, tell);
        }
    }
}

/// A trace line as text, without quotation marks.
pub(super) fn in_words(line: &Line) -> String {
    fields_in_words(&serde_json::to_value(line).unwrap_or_default())
}

fn fields_in_words(json: &serde_json::Value) -> String {
    let mut fields = json.as_object().cloned().unwrap_or_default();
    let kind = fields.shift_remove("event");
    let node = fields.shift_remove("node");
    let words = [node, kind].into_iter().flatten().filter(|word| !word.is_null());
    let mut words: Vec<_> = words.map(|word| plain(&word).replace('_', " ")).collect();
    if let (Some(key), Some(value)) = (fields.shift_remove("key"), fields.get("value").cloned()) {
        fields.shift_remove("value");
        words.push(format!("{}={}", plain(&key), plain(&value)));
    }
    let rest =
        fields.iter().map(|(name, value)| format!("{} {}", name.replace('_', " "), plain(value)));
    words.extend(rest);
    words.join(" ")
}

fn plain(value: &serde_json::Value) -> String {
    match value {
        serde_json::Value::String(text) => text.clone(),
        serde_json::Value::Array(all) => all.iter().map(plain).collect::<Vec<_>>().join(" "),
        value => value.to_string(),
    }
}

impl Checked for TraceModel {
    type Ghost = Checker;

    /// All properties except those of derived data, which traces do not report.
    fn properties(&self) -> Vec<PropertyId> {
        let all = GENERAL.or(SPECIFIED).with(InvariantId::AckedByLeader);
        let all = all.without(InvariantId::CommittedDataReplay);
        all.among(&INVARIANTS).chain([weak_reads::OF_TRACES]).collect()
    }

    fn usual(&self) -> Selection {
        let named = &self.header.invariants;
        let is_usual = |&one: &PropertyId| match named[..] {
            _ if self.terms.excepts(one) => false,
            [] => GENERAL.contains(one),
            _ => named.iter().any(|named| named == one.name()),
        };
        Selection::of(&self.properties().into_iter().filter(is_usual).collect::<Vec<_>>())
    }

    fn test_scope(&self, _method: Method) -> TestScope {
        let gaps =
            self.terms.waivers.iter().map(|&it| Cause::NotApplicable.gap(it).because("--except"));
        TestScope { gaps: gaps.collect(), ..TestScope::default() }
    }

    fn watch(&self, mirror: &Mirror, selection: Selection, _: &mut Findings) -> Checker {
        Checker::new(self.terms.testable(selection), mirror)
    }

    fn apply_watched(
        &self,
        mirror: &mut Mirror,
        line: &Line,
        checker: &mut Checker,
        findings: &mut Findings,
    ) -> Outcome {
        let events = match mirror.take(line, &self.called, &self.terms) {
            Ok(events) => events,
            Err(misfit) => return Outcome::Refused(misfit),
        };
        Seen::Outcomes.check(checker, mirror, findings);
        let mut watch = Watch { checker, findings };
        for event in events {
            watch.observe(event, mirror);
            if let Some(evidence) = mirror.stale_read(event).filter(|_| !self.header.is_of_model())
            {
                watch.checker.report(InvariantId::ClientLinearizability, evidence, watch.findings);
            }
            match mirror.check_weak_read(event) {
                Some(Ok(())) => watch.findings.tested[weak_reads::OF_TRACES.index()] += 1,
                Some(Err(evidence)) => {
                    watch.checker.report(weak_reads::OF_TRACES, *evidence, watch.findings);
                }
                None => {}
            }
        }
        if !self.header.tells_steps {
            watch.observe(Event::OperationEnded, mirror);
        }
        Outcome::Applied(())
    }

    fn explain(&self, evidence: &Evidence) -> String {
        let mut words = evidence.in_words(&*self.called);
        for fact in evidence.facts() {
            if let ("write", Fact::Count(number)) = *fact
                && let Some(id) = self.called.write_ids.get(&(number as u32))
            {
                words.push_str(&format!(" ({number} stands for {id:?})"));
            }
        }
        self.terms.hint(evidence).map_or(words.clone(), |hint| format!("{words}. {hint}"))
    }

    fn identify_ghost(&self, checker: &Checker, words: &mut Words) {
        checker.encode(words);
    }
}
