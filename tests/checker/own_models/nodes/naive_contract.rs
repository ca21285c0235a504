//! The clients' contract of `docs/reference/nodes.md`, checked naively on a complete run. It sees only what a reader of the
//! pictures sees.

use highwater::nodes::{Node, Nodes, Step};
use highwater::panel::{Panel, Story};
use highwater::prelude::*;
use highwater::run::Scenario;
use highwater_engine::search::shrink::Shrinking;
use std::collections::BTreeSet;

#[derive(Clone, PartialEq, Debug)]
enum Reply {
    Done,
    Refused,
    /// The last value, if there is one.
    Last(Vec<String>),
    All(Vec<String>),
}

#[derive(Debug)]
struct Call {
    /// As in `write v1` or `read r1`.
    request: String,
    began: usize,
    reply: Option<(usize, Reply)>,
}

impl Call {
    fn value(&self) -> Option<&str> {
        self.request.strip_prefix("write ")
    }

    fn is_refused(&self) -> bool {
        matches!(self.reply, Some((_, Reply::Refused)))
    }

    /// The values that the reply shows to be committed.
    fn shown(&self) -> Vec<String> {
        match &self.reply {
            Some((_, Reply::Done)) => self.value().map(str::to_owned).into_iter().collect(),
            Some((_, Reply::Last(values) | Reply::All(values))) => values.clone(),
            Some((_, Reply::Refused)) | None => Vec::new(),
        }
    }
}

/// The judgement of a run.
#[derive(Debug)]
pub(super) struct Judgement {
    /// The first clause of the contract that is broken.
    pub breach: Option<&'static str>,
    /// Whether each kind of request that clients made in recovery has succeeded.
    pub has_recovered: bool,
    /// Whether undamaged nodes are a majority of each set of voters that an undamaged node shows at the end.
    pub has_intact_majority: bool,
}

/// Judges a run with its recovery; `None` if a picture has abbreviated an answer.
pub(super) fn judge<N: Node>(scenario: &Scenario<Nodes<N>>) -> Option<Judgement> {
    let Scenario { model, start, operations } = scenario;
    let steps =
        [operations.clone(), (Shrinking::usual(model).written_out_recovery)(scenario, None)]
            .concat();
    let (mut cluster, mut story, mut panel) =
        (model.start(*start)?, Story::default(), Panel::default());
    let (mut calls, mut sequence, mut breach) = (Vec::<Call>::new(), Vec::new(), None);
    let mut entries = Vec::new();
    let mut require = |holds: bool, clause| breach = breach.or((!holds).then_some(clause));
    for (time, step) in steps.iter().enumerate() {
        model.tell(&mut cluster, step, &mut story);
        model.draw(&cluster, &mut panel);
        let request = match step {
            Step::Write { value, .. } => Some(format!("write {value}")),
            Step::Read { read, .. } => Some(format!("read {read:?}")),
            _ => None,
        };
        calls.extend(request.map(|request| Call { request, began: time, reply: None }));
        for committed in logs(&panel, true) {
            let values = values_of(&committed, &entries);
            require(values.iter().zip(&sequence).all(|(one, other)| one == other), "one sequence");
            sequence.extend(values.into_iter().skip(sequence.len()));
            entries.extend(committed.into_iter().skip(entries.len()));
        }
        let mut events = story.take();
        if events.iter().any(|event| event.kind.name == "node_stopped") {
            events.clear();
        }
        for event in events.iter().filter(|event| event.kind.name.starts_with("request_")) {
            let (request, reply) = parse(&event.kind.in_words(&event.values))?;
            let call = calls.iter_mut().find(|call| call.request == request).unwrap();
            call.reply = Some((time, reply));
            let is_committed = call.shown().iter().all(|value| sequence.contains(value));
            require(is_committed || logs(&panel, true).is_empty(), "answers show committed values");
        }
    }
    for (index, value) in sequence.iter().enumerate() {
        require(!sequence[..index].contains(value), "at most once");
        require(
            calls.iter().any(|it| it.value() == Some(value) && !it.is_refused()),
            "nothing else",
        );
    }
    let last = logs(&panel, false);
    require(
        last.is_empty() || last.iter().any(|log| values_of(log, &entries).starts_with(&sequence)),
        "still there",
    );
    // A request without an answer matters only if its value shows.
    let shown: Vec<_> = calls.iter().flat_map(Call::shown).chain(sequence.clone()).collect();
    let matters =
        |it: &&Call| it.reply.is_some() || shown.iter().any(|value| it.value() == Some(value));
    let relevant: Vec<_> = calls.iter().filter(|it| !it.is_refused()).filter(matters).collect();
    require(
        has_order(&relevant, &mut Vec::new(), &sequence, &mut BTreeSet::new()),
        "prefixes in real time",
    );
    let late = || calls.iter().filter(|call| call.began >= operations.len());
    let has_recovered = late().all(|call| {
        late().any(|it| {
            it.value().is_some() == call.value().is_some() && it.reply.is_some() && !it.is_refused()
        })
    });
    Some(Judgement {
        breach,
        has_recovered,
        has_intact_majority: has_intact_majority(&panel, operations),
    })
}

fn has_intact_majority(panel: &Panel, steps: &[Step]) -> bool {
    let is_intact = |number: &usize| {
        !steps.iter().any(
            |step| matches!(step, Step::Corruption { node, .. } if node.index() + 1 == *number),
        )
    };
    let cells = (1..)
        .zip(&panel.actors)
        .filter(|(number, _)| is_intact(number))
        .flat_map(|(_, actor)| &actor.cells);
    cells.filter(|(name, _)| *name == "voters").all(|(_, voters)| {
        let voters = || voters.split(',').map(|number| number.parse().unwrap());
        2 * voters().filter(is_intact).count() > voters().count()
    })
}

/// The entries of each node that has a log.
fn logs(panel: &Panel, only_committed: bool) -> Vec<Vec<String>> {
    let logs = panel.actors.iter().filter_map(|actor| {
        let committed = (*actor.marks.first()?)? as usize;
        let entries =
            actor.log.entries().iter().take(if only_committed { committed } else { usize::MAX });
        Some(entries.map(|entry| entry.text.split(" · ").next().unwrap().to_owned()).collect())
    });
    logs.collect()
}

/// The values of a log, whose snapshot stands for `committed` entries.
fn values_of(log: &[String], committed: &[String]) -> Vec<String> {
    let entries = log
        .iter()
        .enumerate()
        .map(|(index, entry)| committed.get(index).filter(|_| entry == "░").unwrap_or(entry));
    entries.flat_map(|entry| values_in(entry)).collect()
}

fn values_in(text: &str) -> Vec<String> {
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    words.filter(|word| word.starts_with('v')).map(str::to_owned).collect()
}

fn parse(words: &str) -> Option<(String, Reply)> {
    let (request, rest) =
        words.split_once(" is ").or_else(|| words.split_once(" returns ")).unwrap();
    let reply = match rest {
        "done" => Reply::Done,
        "refused" => Reply::Refused,
        _ if rest.contains('…') => return None,
        _ if rest.starts_with('[') => Reply::All(values_in(rest)),
        _ => Reply::Last(values_in(rest)),
    };
    Some((request.to_owned(), reply))
}

/// Whether the calls can take effect one by one after `done`, in agreement with real time and with `sequence`.
/// `tried` has the remaining calls of earlier attempts, with the last value: without it, some runs take hours.
fn has_order(
    calls: &[&Call],
    done: &mut Vec<String>,
    sequence: &[String],
    tried: &mut BTreeSet<(Vec<usize>, Option<String>)>,
) -> bool {
    // `done` only grows. Without this, all orders of the writes would be tried before a read of the whole log.
    let is_missed =
        |call: &&Call| matches!(&call.reply, Some((_, Reply::All(all))) if !all.starts_with(done));
    let remaining = calls.iter().map(|call| call.began).collect();
    if calls.iter().any(is_missed) || !tried.insert((remaining, done.last().cloned())) {
        return false;
    }
    let Some(deadline) = calls.iter().filter_map(|call| Some(call.reply.as_ref()?.0)).min() else {
        return true;
    };
    (0..calls.len()).filter(|&next| calls[next].began <= deadline).any(|next| {
        let before = done.len();
        let fits = match (calls[next].value(), &calls[next].reply) {
            (Some(value), _) => {
                done.push(value.to_owned());
                sequence.get(before).is_none_or(|committed| committed == value)
            }
            (None, Some((_, Reply::Last(last)))) => done.last() == last.first(),
            (None, reply) => reply.as_ref().is_some_and(|(_, it)| *it == Reply::All(done.clone())),
        };
        let fits = fits
            && has_order(&[&calls[..next], &calls[next + 1..]].concat(), done, sequence, tried);
        done.truncate(before);
        fits
    })
}
