//! Draws a picture in the terminal: one lane for each actor, time runs downwards.

mod rows;
mod stall;

use crate::parts::{Event, NOTHING_MORE};
use crate::wrap::columns;
use crate::{ActorState, Picture, State, Step};
use highwater_base::debug_text;
use highwater_engine::model::notable_answer;
use highwater_engine::panel::{EventKind, Fate, Look, Message, Tone};
use highwater_engine::vocabulary::events::{OUTPUT, STALL_HEADING};

/// Minimum width of a readable lane.
const LANE_MIN: usize = 10;
/// Width of the column for numbers at the left.
const GUTTER: usize = 7;
/// Length of a message that is shown in full where it is sent.
const SENT_MAX: usize = 32;

const BOLD: &str = "1";
const DIM: &str = "2";
const RED: &str = "1;31";
const GREEN: &str = "32";
const YELLOW: &str = "33";

impl Picture {
    /// The run as lanes, with terminal colours. It is at most `width` columns wide, unless the actors need more.
    pub fn lanes(&self, width: usize) -> String {
        let mut lanes = Lanes::new(self, width);
        lanes.head();
        let mut moments = self.moments();
        lanes.is_finding = lanes.has_nodes && !self.violations.is_empty();
        // The phases after the first violation only show its consequences.
        let first = self.violations.first().map_or(usize::MAX, |violation| violation.step);
        while let Some((index, step, before, after)) = moments.step() {
            if step.number.is_some() || index <= first {
                lanes.step(index, step, before, after, self.is_repeated(index));
            }
        }
        lanes.legend();
        lanes.text
    }

    /// One step, and the complete state after it.
    pub fn moment_in_lanes(&self, place: usize, width: usize) -> String {
        let mut lanes = Lanes::new(self, width);
        lanes.head();
        let mut moments = self.moments();
        if let Some((index, step, _, after)) = moments.at(place) {
            lanes.step(index, step, &State::default(), after, false);
        }
        lanes.legend();
        lanes.text
    }

    /// Whether the next operation is the same as that of this step. The steps of a cycle keep their own rows.
    fn is_repeated(&self, index: usize) -> bool {
        let [step, next, ..] = &self.steps[index..] else { return false };
        index > 0
            && step.words == next.words
            && next.number.is_some_and(|next| self.cycle_from.is_none_or(|from| next < from))
    }
}

struct Lanes<'p> {
    picture: &'p Picture,
    /// The width of a lane, and of the diagram.
    lane: usize,
    width: usize,
    /// Number of steps without an effect that share the row of the next step.
    repeats: usize,
    has_nodes: bool,
    /// Whether it is a whole counterexample of nodes, which leaves out the messages that play no part.
    is_finding: bool,
    text: String,
}

impl<'p> Lanes<'p> {
    fn new(picture: &'p Picture, width: usize) -> Self {
        let actors = picture.actors.len().max(1);
        let lane = (width.saturating_sub(GUTTER) / actors).max(LANE_MIN);
        Self {
            picture,
            lane,
            width: GUTTER + lane * actors,
            repeats: 0,
            has_nodes: picture.has_nodes(),
            is_finding: false,
            text: String::new(),
        }
    }

    fn head(&mut self) {
        let names: Vec<_> = self.picture.actors.iter().map(|name| (BOLD, name.clone())).collect();
        if !names.is_empty() {
            self.row("", &names, |_| " ");
        }
    }

    fn step(
        &mut self,
        index: usize,
        step: &Step,
        before: &State,
        after: &State,
        is_repeated: bool,
    ) {
        let violations = self.picture.violations_at(index);
        let violations: Vec<_> = violations.map(|one| one.invariant.clone()).collect();
        if !self.picture.is_in_full(index) {
            self.across("", DIM, &format!("afterwards {}{}", step.words, self.hint_of_trace()));
            self.violations(&violations);
            return;
        }
        let start = self.text.len();
        self.effects(step, before, after);
        self.violations(&violations);
        let effects = self.text.split_off(start);
        if is_repeated && effects.is_empty() && notable_answer(&step.answer).is_none() {
            self.repeats += 1;
            return;
        }
        if index > 0 {
            self.operation(index, step);
        }
        self.text.push_str(&effects);
        if self.picture.cycle().is_some_and(|cycle| cycle.is_empty() && cycle.end == index + 1) {
            self.across("∞", "", NOTHING_MORE);
        }
    }

    /// Adds the number, the text and the answer of a step, and of the equal steps before it.
    fn operation(&mut self, index: usize, step: &Step) {
        let number = |step: &Step| step.number.map_or("·".into(), |number| number.to_string());
        let (mut label, mut words) = (number(step), step.words.clone());
        let repeats = std::mem::take(&mut self.repeats);
        if repeats > 0 {
            label = format!("{}–{label}", number(&self.picture.steps[index - repeats]));
            words.push_str(&format!(", {} times", repeats + 1));
        }
        if self.picture.cycle().is_some_and(|cycle| cycle.contains(&index)) {
            label = format!("∞ {label}");
        }
        words.extend(notable_answer(&step.answer).map(|answer| format!(" ─ {answer}")));
        self.across(&label, BOLD, &words);
    }

    const fn hint_of_trace(&self) -> &'static str {
        if self.picture.is_traced { "" } else { " (--trace shows all events)" }
    }

    fn effects(&mut self, step: &Step, before: &State, after: &State) {
        if step.events.iter().any(|it| *self.picture.kind_of(it) == STALL_HEADING) {
            self.stall(step);
        } else if let Some(repeated) = self.picture.summary_of(step) {
            for words in &repeated {
                self.across("", "", words);
            }
            self.across("", DIM, &format!("it ends like this{}:", self.hint_of_trace()));
        } else {
            self.events(step, after);
        }
        if step.number.is_some() {
            self.state(step, before, after);
        } else {
            self.state(step, &State::default(), after);
            self.picture.first_difference(after).inspect(|words| self.across("", "", words));
        }
    }

    fn events(&mut self, step: &Step, after: &State) {
        let picture = self.picture;
        let mark = |actor: usize| mark(&after.actors[actor]);
        let message = |event: &Event, kind| {
            // With a clock, a step has many messages, so each one needs its text where it arrives.
            let is_meant = *picture.kind_of(event) == kind && after.tick.is_none();
            event.message.filter(|_| is_meant).map(|message| &picture.messages[message])
        };
        let is_broadcast = |one: &Event, other: &Event| {
            let sent = message(one, EventKind::SENT).zip(message(other, EventKind::SENT));
            sent.is_some_and(|(one, other)| (one.from, &one.words) == (other.from, &other.words))
        };
        let shown: Vec<_> = step.events.iter().filter(|it| self.matters(step, it)).collect();
        for events in shown.chunk_by(|one, other| is_broadcast(one, other)) {
            let (event, kind) = (events[0], picture.kind_of(events[0]));
            if *kind == EventKind::STEP {
                // The event would only repeat the operation's text.
                continue;
            }
            if let Some(arrived) =
                message(event, EventKind::DELIVERED).filter(|it| it.from != it.to)
            {
                self.arrow(arrived, mark);
                if step.words.contains(&arrived.words) {
                    continue;
                }
            }
            let at = event.tick.map_or(String::new(), |tick| format!("@{tick}"));
            let mut words = picture.words_of(event).into_owned();
            // The fields would fill the lane. The step that delivers the message has them.
            if let Some(sent) = message(event, EventKind::SENT).filter(|_| step.number.is_some())
                && (sent.words.contains(" { ") || sent.words.len() > SENT_MAX)
            {
                words = words.replacen(&sent.words, debug_text::name(&sent.words), 1);
            }
            for sent in events[1..].iter().filter_map(|event| message(event, EventKind::SENT)) {
                words.push_str(&format!(", {}", picture.actors[sent.to]));
            }
            match event.actor {
                None => self.across(&at, "", &words),
                Some(actor) if *kind == OUTPUT => self.output(step, actor, &words),
                Some(place) => self.remark(&at, place, (style_of(kind.tone), words), mark),
            }
        }
    }

    /// Adds a line that a node has printed. An operation names its node, and the start of a cluster is routine.
    fn output(&mut self, step: &Step, actor: usize, words: &str) {
        match step.number {
            Some(0) if self.picture.violations_at(0).next().is_none() => {}
            Some(1..) => self.across(">", DIM, words),
            _ => self.across(">", DIM, &format!("{}: {words}", self.picture.actors[actor])),
        }
    }

    /// Whether an event is worth a line. A message that never arrives is not, unless a failed recovery may have got it.
    /// A broadcast keeps all its receivers.
    fn matters(&self, step: &Step, event: &Event) -> bool {
        let picture = self.picture;
        let kind = picture.kind_of(event);
        let Some(message) = event.message.filter(|_| self.is_finding) else { return true };
        let message = &picture.messages[message];
        if *kind == EventKind::DUPLICATED {
            return false;
        }
        let is_stalled =
            picture.steps.get(picture.violations[0].step).is_none_or(|it| it.number.is_none());
        let arrives =
            |message: &Message| message.arrivals.iter().any(|it| it.fate != Fate::Dropped);
        if arrives(message) || is_stalled && step.number != Some(0) {
            return true;
        }
        let sends = step.events.iter().filter(|it| *picture.kind_of(it) == EventKind::SENT);
        let mut sent = sends.filter_map(|it| Some(&picture.messages[it.message?]));
        *kind == EventKind::SENT
            && sent.any(|it| {
                it.from == message.from
                    && it.to != message.to
                    && it.words == message.words
                    && arrives(it)
            })
    }

    /// Adds a text in one lane.
    fn remark<'m>(
        &mut self,
        left: &str,
        place: usize,
        cell: (&str, String),
        mark: impl Fn(usize) -> &'m str,
    ) {
        let mut cells = vec![("", String::new()); self.picture.actors.len()];
        cells[place] = cell;
        self.row(left, &cells, mark);
    }

    /// Adds an arrow from the lane of a message's sender to that of its receiver.
    fn arrow<'m>(&mut self, message: &Message, mark: impl Fn(usize) -> &'m str) {
        let (start, &Message { from, to, .. }) = (self.begin(""), message);
        for actor in 0..self.picture.actors.len() {
            self.text.push_str(mark(actor));
            if (from.min(to)..from.max(to)).contains(&actor) {
                let [left, right] = [(actor == to, "◀"), (actor + 1 == to, "▶")]
                    .map(|(is_end, head)| if is_end { head } else { "─" });
                self.text.push_str(&[left, &"─".repeat(self.lane - 3), right].concat());
            } else {
                self.space(self.lane - 1);
            }
        }
        self.end(start);
    }

    fn violations(&mut self, invariants: &[String]) {
        for invariant in invariants {
            self.across("✗", RED, &format!("VIOLATED {invariant}"));
        }
    }

    /// Adds the changed state of each actor and of the whole system.
    fn state(&mut self, step: &Step, before: &State, after: &State) {
        let cells: Vec<_> = after
            .actors
            .iter()
            .enumerate()
            .map(|(index, actor)| (DIM, self.actor(before.actors.get(index), actor)))
            .collect();
        if cells.iter().any(|(_, words)| !words.is_empty()) {
            self.row("", &cells, |actor| mark(&after.actors[actor]));
        }
        let committed = self.picture.legend.committed;
        let now = after.in_words(committed);
        if !now.is_empty() && before.in_words(committed) != now {
            self.across("", DIM, &now);
        }
        if before.table.is_empty() || step.differences.is_empty() {
            self.table(&before.table, &after.table);
        } else {
            for difference in &step.differences {
                self.across(difference.sign(), DIM, &difference.to_string());
            }
        }
    }

    /// The state of an actor that has changed: all of it if that fits a line, or else the changes.
    fn actor(&self, before: Option<&ActorState>, actor: &ActorState) -> String {
        if before == Some(actor) {
            return String::new();
        }
        let whole = self.picture.actor_in_words(actor);
        if self.has_nodes
            && before.is_some_and(|it| {
                self.picture.actor_in_words(it) == whole
                    && it.looks.has(Look::Leads) == actor.looks.has(Look::Leads)
            })
        {
            return String::new();
        }
        match before.filter(|_| columns(&whole) > self.lane - 3) {
            Some(before) => self.picture.changes_in_words(before, actor),
            None => whole,
        }
    }

    /// The added and removed rows of a table.
    fn table(&mut self, before: &[(String, String)], after: &[(String, String)]) {
        let is_known = |row: &(String, String), rows: &[(String, String)]| rows.contains(row);
        let has_place = |place: &str, rows: &[(String, String)]| {
            rows.iter().filter(|(known, _)| known == place).count() == 1
        };
        for (place, value) in before.iter().filter(|row| !is_known(row, after)) {
            // A changed value is reported below.
            if !has_place(place, after) || !has_place(place, before) {
                self.across("−", DIM, format!("{place} {value}").trim());
            }
        }
        for (place, value) in after.iter().filter(|row| !is_known(row, before)) {
            let is_changed = has_place(place, before) && has_place(place, after);
            let mark = if is_changed || before.is_empty() { "" } else { "+" };
            self.across(mark, DIM, format!("{place} {value}").trim());
        }
    }

    fn legend(&mut self) {
        let picture = self.picture;
        let is_ever =
            |look| picture.is_ever(|actor| actor.looks.is_some_and(|looks| looks.has(look)));
        let group = picture.legend.group;
        let has_group = !group.is_empty() && is_ever(Look::Member);
        let (member, other) = (format!("┃ in the {group}"), format!("│ not in the {group}"));
        let symbols = [
            (is_ever(Look::Leads), "★ leads"),
            (has_group, &member),
            (has_group, &other),
            (is_ever(Look::Down), "┊ down"),
            (is_ever(Look::CutOff), "≀ cut off"),
        ];
        let symbols = symbols.into_iter().filter(|(is_used, _)| *is_used);
        let mut legend: Vec<_> = symbols.map(|(_, symbol)| symbol.to_owned()).collect();
        for (place, mark) in picture.legend.marks.iter().enumerate() {
            let has = |marks: &Vec<Option<u64>>| marks.get(place).is_some_and(Option::is_some);
            if picture.is_ever(|actor| actor.marks.as_ref().is_some_and(has)) {
                legend.push(format!("{}: {}", mark.name, mark.meaning));
            }
        }
        if !legend.is_empty() {
            self.across("", DIM, &legend.join(" · "));
        }
        if picture.shows_harm() {
            self.across(
                "",
                DIM,
                "should: what the same step leaves if the disabled rule is enabled",
            );
        }
    }
}

/// The symbol of a lane.
fn mark(actor: &ActorState) -> &'static str {
    let marks = [(Look::Down, "┊"), (Look::Leads, "★"), (Look::CutOff, "≀"), (Look::Member, "┃")];
    let first = marks.into_iter().find(|&(look, _)| actor.looks.has(look));
    first.map_or("│", |(_, mark)| mark)
}

const fn style_of(tone: Tone) -> &'static str {
    match tone {
        Tone::Plain => "",
        Tone::Good => GREEN,
        Tone::Notable => YELLOW,
        Tone::Bad => RED,
    }
}
