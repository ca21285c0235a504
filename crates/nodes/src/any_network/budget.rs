//! The bounds of a rung: those of `explore`, with decisions and epochs, and none for the network.

use crate::Fault;
use crate::interface::faults::Attribute;
use crate::interface::step::{self, CLASSES};
use crate::world::setup::Setup;
use highwater_engine::explore::{Bounds, Used};
use highwater_engine::model::{Class, Kind};
use std::ops::RangeInclusive;

pub(super) const DECISION: Class = Class(CLASSES.len());
pub(super) const EPOCH: Class = Class(CLASSES.len() + 1);
/// The requests at weak levels, which also count as writes or reads.
pub(super) const WEAK: Class = Class(CLASSES.len() + 2);

/// The greatest number in a bound of a ladder. It ends the ladder of a model whose states do not grow.
const NUMBER_MAX: u8 = 12;

/// The numbers of the weak levels in a ladder: off, and without a bound of their own.
pub(super) const SWITCH: RangeInclusive<u8> = 0..=1;

/// The steps that the growing set of messages stands for.
const OF_NETWORK: [&str; 8] =
    ["deliver", "drop", "duplicate", "cut", "partition", "heal", "pause", "resume"];

/// The classes of the faults that the set of messages does not stand for.
fn failure_classes() -> impl Iterator<Item = (Class, Fault)> {
    step::fault_classes().filter(|it| !OF_NETWORK.contains(&CLASSES[it.0.0]))
}

fn crash_classes() -> impl Iterator<Item = (Class, Fault)> {
    step::fault_classes().filter(|it| it.1.is(Attribute::Stops))
}

#[derive(Clone)]
pub(super) struct Budget {
    bounds: Bounds,
    /// Each bound in words.
    pub words: Vec<String>,
    /// Whether one bound covers all faults that stop a node.
    has_any_crash: bool,
    /// The offered classes of the steps that no message and no timer causes.
    pub events: Vec<Class>,
    /// The offered faults that lose or damage data, and whether each strikes at once.
    lossy: Vec<(Class, bool)>,
}

/// Why a model has no steps of a class, if so.
pub(super) type Excludes<'e> = &'e dyn Fn(Class) -> Option<String>;

/// The classes of a model that bounds can name.
pub(super) struct Classes {
    /// Each name, with the reason why the model lacks it.
    all: Vec<(&'static str, Option<String>)>,
    has_controller: bool,
    epoch: &'static str,
}

impl Classes {
    pub(super) fn new(setup: &Setup, excludes: Excludes<'_>) -> Self {
        let has_controller = setup.controller.is_some();
        let mut all: Vec<_> =
            (0..).zip(CLASSES).map(|(class, name)| (name, excludes(Class(class)))).collect();
        let lacks = |has: bool, why| (!has).then(|| format!("{} {why}", setup.name));
        all.push(("decision", lacks(has_controller, "has no controller that makes a decision")));
        all.push(("epoch", lacks(setup.log.is_some(), "has no log that shows an epoch")));
        all.push(("weak", lacks(setup.weak.has_any(), "has no requests at weak levels")));
        // The limits of these faults do not hold for the controller.
        for (class, fault) in crash_classes().filter(|it| it.1.is(Attribute::HitsController)) {
            if setup.faults.has(fault) && setup.faults.has(Fault::Controller) {
                all[class.0].1 = None;
            }
        }
        Self { all, has_controller, epoch: setup.log.map_or("epoch", |it| it.epoch) }
    }

    fn has(&self, name: &str) -> bool {
        self.all.iter().any(|(known, why_not)| *known == name && why_not.is_none())
    }

    fn crashes(&self) -> Vec<&'static str> {
        crash_classes().map(|it| CLASSES[it.0.0]).filter(|it| self.has(it)).collect()
    }

    fn is_any_crash(&self, names: &[&str]) -> bool {
        let crashes = self.crashes();
        names.len() == crashes.len() && crashes.iter().all(|it| names.contains(it))
    }

    /// The bounds that a ladder raises, each with the range of its numbers.
    pub(crate) fn dimensions(&self) -> Vec<(String, RangeInclusive<u8>)> {
        let crashes = self.crashes().join("+");
        let turn = if self.has_controller { "decision" } else { "epoch" };
        let other_faults = failure_classes()
            .filter(|it| !it.1.is(Attribute::Stops))
            .map(|it| (CLASSES[it.0.0], 0));
        let all =
            [("write", 1), ("read", 0), ("act", 0), (&crashes, 0)].into_iter().chain(other_faults);
        let all = all.chain([(turn, 1)]).map(|(names, first)| (names, first..=NUMBER_MAX));
        let own =
            all.chain([("weak", SWITCH)]).filter(|it| it.0.split('+').all(|name| self.has(name)));
        own.map(|(names, numbers)| (names.to_owned(), numbers)).collect()
    }

    /// The bounds with these numbers in the dimensions, as `--operations` takes them.
    pub(super) fn operations(&self, numbers: &[u8]) -> String {
        let all = self.dimensions().into_iter().zip(numbers);
        let named = all.filter(|((_, range), number)| (**number == 0) == (*range == SWITCH));
        let named = named.map(|((names, _), number)| format!("{names}={number}"));
        named.reduce(|all, one| format!("{all},{one}")).unwrap_or_else(|| "deliver".into())
    }

    /// Reads the bounds of `--operations`.
    pub(super) fn budget(&self, text: &str) -> Result<Budget, String> {
        if text.trim_matches([',', ' ']).is_empty() {
            return Err("nothing is offered; give bounds, as in write=1,crash=1".into());
        }
        let known: Vec<_> = self.all.iter().map(|it| it.0).collect();
        let mut free = vec!["deliver", "drop", "duplicate", "timeout", "restart", "weak"];
        if self.has_controller {
            free.push("epoch");
        }
        let mut words = Vec::new();
        let mut has_any_crash = false;
        for part in text.split(',').map(str::trim).filter(|it| !it.is_empty()) {
            let (names, number) =
                part.split_once('=').map_or((part, None), |it| (it.0, Some(it.1)));
            let names: Vec<_> = names.split('+').map(str::trim).collect();
            // `Bounds` reports a wrong number.
            let number = number.map(|it| it.trim().parse().unwrap_or(1));
            names.iter().try_for_each(|name| self.check(name, number))?;
            let is_free = names.iter().all(|it| free.contains(it) || OF_NETWORK.contains(it));
            let is_default = if number == Some(0) {
                !names.iter().any(|it| free.contains(it))
            } else {
                number.is_none() && is_free
            };
            if !is_default {
                words.push(self.in_words(&names, number));
            }
            has_any_crash |= !is_default && self.is_any_crash(&names);
            free.retain(|it| !names.contains(it));
        }
        let bounds = Bounds::parse_of(&known, &format!("{text},{}", free.join(",")));
        let bounds = bounds.map_err(|why| why.to_string())?;
        let events = [step::WRITE, step::READ, step::ACT, step::RESTART].map(step::class_of);
        let events = events
            .into_iter()
            .chain(failure_classes().map(|it| it.0))
            .filter(|&it| bounds.offers(it))
            .collect();
        let lossy =
            failure_classes().filter(|&(class, fault)| fault.loses_data() && bounds.offers(class));
        let lossy = lossy.map(|(class, fault)| (class, fault.is(Attribute::Stops))).collect();
        Ok(Budget { bounds, words, has_any_crash, events, lossy })
    }

    fn check(&self, name: &str, number: Option<u8>) -> Result<(), String> {
        let why_not = self.all.iter().find(|it| it.0 == name).and_then(|it| it.1.clone());
        match (number, why_not) {
            (Some(_), _) if OF_NETWORK.contains(&name) => {
                Err(format!("{name} has no bound under --any-network; leave it out"))
            }
            (None | Some(1..), Some(why)) => Err(why),
            (None, _) if ["write", "read"].contains(&name) => {
                Err(format!("each {name} is a new one, so give a number, as in {name}=1"))
            }
            _ => Ok(()),
        }
    }

    fn in_words(&self, names: &[&str], number: Option<u8>) -> String {
        let nouns = if self.is_any_crash(names) { vec!["crash".into()] } else { self.nouns(names) };
        let inflected = nouns.iter().map(|noun| match number {
            Some(1) => noun.clone(),
            _ if noun.ends_with('s') || noun.ends_with("sh") => format!("{noun}es"),
            _ => format!("{noun}s"),
        });
        let number = number.map_or("any number of".into(), |it| it.to_string());
        format!("{number} {}", inflected.collect::<Vec<_>>().join(" or "))
    }

    fn nouns(&self, names: &[&str]) -> Vec<String> {
        let noun = |&name: &&str| match name {
            "crash" => "process crash".into(),
            "lose_disk" => "lost disk".into(),
            "io_error" => "I/O error".into(),
            "weak" => "weak request".into(),
            "act" => "operator's command".into(),
            "epoch" => format!("new {}", self.epoch),
            _ => name.replace('_', " "),
        };
        names.iter().map(noun).collect()
    }

    /// What the words of these budgets mean.
    pub(super) fn terms(&self, setup: &Setup, budgets: &[&Budget]) -> Vec<String> {
        let mut terms = Vec::new();
        if budgets.iter().any(|it| it.has_any_crash) {
            terms.push(format!(
                "A crash is a {}, within the limits of each cluster.",
                self.nouns(&self.crashes()).join(" or a ")
            ));
        }
        if budgets.iter().any(|it| it.offers(DECISION)) {
            let what =
                setup.assignment.map_or("state", |_| "disk, the epoch, the leader or the ISR");
            terms.push(format!("A decision is a step in which the controller changes its {what}."));
        }
        if budgets.iter().any(|it| !it.is_free(WEAK)) {
            terms.push("A weak request is one at the level LEADER or LOCAL.".into());
        }
        terms
    }

    /// The steps of the model that none of these budgets allows, in words.
    pub(super) fn left_out(&self, budgets: &[&Budget]) -> Vec<String> {
        let all = (0..).map(Class).zip(&self.all).filter(|&(class, (name, why_not))| {
            why_not.is_none()
                && !OF_NETWORK.contains(name)
                && !budgets.iter().any(|it| it.offers(class))
        });
        self.nouns(&all.map(|(_, it)| it.0).collect::<Vec<_>>())
    }
}

impl Budget {
    pub(super) fn offers(&self, class: Class) -> bool {
        self.bounds.offers(class)
    }

    pub(crate) fn offers_kind(&self, kind: Kind) -> bool {
        self.offers(step::class_of(kind)) && (self.offers(WEAK) || !step::is_weak(kind))
    }

    /// Whether steps of a class may happen any number of times.
    pub(super) fn is_free(&self, class: Class) -> bool {
        self.bounds.allow(class, &Used::default().map(|_| u8::MAX))
    }

    /// Whether no fault that loses or damages data is left. An I/O error may be counted long before it strikes.
    #[inline]
    pub(crate) fn is_lossless(&self, used: &Used) -> bool {
        self.lossy.iter().all(|&(class, is_at_once)| is_at_once && !self.bounds.allow(class, used))
    }

    /// Counts a step; false if it is beyond its bound.
    #[inline]
    pub(super) fn spend(&self, class: Class, used: &mut Used) -> bool {
        self.bounds.allow(class, used).then(|| self.bounds.count(class, used)).is_some()
    }

    /// Counts the same step in a further class. In a bound that both share, as in `timeout+epoch=1`, it counts once.
    pub(crate) fn spend_also(&self, class: Class, mut before: Used, used: &mut Used) -> bool {
        let is_allowed = self.spend(class, &mut before);
        used.iter_mut().zip(before).for_each(|(it, alone)| *it = alone.max(*it));
        is_allowed
    }
}
