//! Exports a picture as a Mermaid sequence diagram, for READMEs, issues and wikis.

use crate::parts::NOTHING_MORE;
use crate::{Event, Picture, State, Step};
use highwater_engine::model::notable_answer;
use highwater_engine::panel::{EventKind, Fate, Message};

impl Picture {
    /// The diagram. An arrow shows where a message arrives or is lost.
    pub fn mermaid(&self) -> String {
        let text = String::from("sequenceDiagram\n");
        let mut diagram = Diagram { picture: self, text, events: 0 };
        for (number, name) in self.actors.iter().enumerate() {
            diagram.line(&format!("participant n{number} as {}", text_of(name)));
        }
        if self.actors.is_empty() {
            // Mermaid requires a participant.
            diagram.line(&format!("participant n0 as {}", text_of(&self.model)));
        }
        let mut moments = self.moments();
        while let Some((index, step, before, after)) = moments.step() {
            diagram.step(index, step, before, after);
        }
        diagram.in_flight();
        for (heading, names) in self.reservations() {
            diagram.note(&format!("{heading}: {}", names.join(", ")));
        }
        diagram.text
    }
}

struct Diagram<'p> {
    picture: &'p Picture,
    text: String,
    /// Number of events in the previous steps.
    events: usize,
}

impl Diagram<'_> {
    fn line(&mut self, line: &str) {
        self.text.push_str("    ");
        self.text.push_str(line);
        self.text.push('\n');
    }

    /// A note over all actors.
    fn note(&mut self, words: &str) {
        let last = self.picture.actors.len().saturating_sub(1);
        let over = if last == 0 { "n0".into() } else { format!("n0,n{last}") };
        self.line(&format!("Note over {over}: {}", text_of(words)));
    }

    fn step(&mut self, index: usize, step: &Step, before: &State, after: &State) {
        let cycle = self.picture.cycle();
        if cycle.as_ref().is_some_and(|cycle| cycle.start == index && !cycle.is_empty()) {
            self.line("loop for ever");
        }
        self.draw(index, step, before, after);
        match cycle {
            Some(cycle) if cycle.end != index + 1 => {}
            Some(cycle) if cycle.is_empty() => self.note(NOTHING_MORE),
            Some(_) => self.line("end"),
            None => {}
        }
    }

    fn draw(&mut self, index: usize, step: &Step, before: &State, after: &State) {
        if self.picture.is_in_full(index) {
            let number = step.number.map_or(String::new(), |number| format!("{number}. "));
            let answer =
                notable_answer(&step.answer).map_or(String::new(), |answer| format!(" → {answer}"));
            self.note(&format!("{number}{}{answer}", step.words));
            for (event, number) in step.events.iter().zip(self.events..) {
                self.event(event, number);
            }
            let committed = self.picture.legend.committed;
            let now = after.in_words(committed);
            if !now.is_empty() && before.in_words(committed) != now {
                self.note(&now);
            }
        }
        self.events += step.events.len();
        for violation in self.picture.violations_at(index) {
            let (invariant, evidence) = (&violation.invariant, &violation.evidence);
            self.note(&format!("✗ VIOLATED {invariant}: {evidence}"));
        }
    }

    fn event(&mut self, event: &Event, number: usize) {
        let kind = self.picture.kind_of(event);
        if let Some((message, arrival)) = self.picture.arrival(event, number) {
            let arrow = match arrival.fate {
                Fate::Delivered => "->>",
                Fate::Rejected => "--x",
                Fate::Dropped => "-x",
            };
            let why =
                if arrival.why.is_empty() { String::new() } else { format!(" ({})", arrival.why) };
            self.arrow(message, arrow, &why);
        } else if event.message.is_some() && kind.follows.contains(&EventKind::DELIVERED.name) {
            // The arrow already has the reason for the rejection.
        } else if let Some(actor) = event.actor {
            let words = self.picture.words_of(event);
            // Empty if the event would repeat the step's text.
            if !words.is_empty() {
                self.line(&format!("Note over n{actor}: {}", text_of(&words)));
            }
        }
    }

    fn arrow(&mut self, message: &Message, arrow: &str, why: &str) {
        let words = text_of(&format!("{}{why}", message.words));
        self.line(&format!("n{}{arrow}n{}: {words}", message.from, message.to));
    }

    /// Messages that have not arrived.
    fn in_flight(&mut self) {
        for message in self.picture.messages.iter().filter(|message| message.arrivals.is_empty()) {
            self.arrow(message, "--)", " (in flight at the end)");
        }
    }
}

/// Escapes text for Mermaid: all but letters, digits and a few signs become entities.
fn text_of(words: &str) -> String {
    let mut text = String::new();
    for letter in words.chars() {
        if letter.is_ascii_alphanumeric() || " .,:=@()[]{}-_/'→✗".contains(letter) {
            text.push(letter);
        } else {
            text.push_str(&format!("#{};", u32::from(letter)));
        }
    }
    // Mermaid rejects an empty name or note.
    if text.trim().is_empty() { "#32;".into() } else { text }
}
