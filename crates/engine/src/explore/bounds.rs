//! Bounds of an exploration: which operations are offered, and how often on one path.

use crate::model::{Class, Model, Places};
use arrayvec::ArrayVec;
use highwater_base::text::expected;
use std::fmt;

/// Maximum number of counted bounds, as in `write=2`.
const COUNTED_MAX: usize = 16;

/// For each bound, the number of counted operations on the path to a state.
pub type Used = [u8; COUNTED_MAX];

/// The offered classes of operations, with their limits.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Bounds {
    /// For each class: whether it is offered, and the index of its counted bound.
    classes: Vec<Offer>,
    /// The counted bounds.
    limits: ArrayVec<u8, COUNTED_MAX>,
    /// Whether every class is offered, any number of times.
    are_open: bool,
    /// The bounds as the user typed them.
    text: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Offer {
    NotOffered,
    Unbounded,
    Counted(u8),
}

/// Errors in bounds given as text.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum BadBounds {
    /// The list is empty.
    #[error("nothing is offered; give operations, as in write=2,tick")]
    Empty,
    /// No such class.
    #[error("unknown operation {name:?}; {}", expected(name, known.split(", ")))]
    Unknown {
        /// The unknown name.
        name: String,
        /// The known names.
        known: String,
    },
    /// A class is given twice.
    #[error("{0} is given twice")]
    Twice(String),
    /// A limit is not a number from 0 to 255.
    #[error("{0:?}: give a number from 0 to 255, as in write=2")]
    Number(String),
    /// There are too many counted bounds.
    #[error("more than {COUNTED_MAX} bounds with a number")]
    TooMany,
}

impl Bounds {
    /// No bounds: every operation that the model offers, any number of times.
    pub fn none(model: &impl Model) -> Self {
        Self::all_of(model.facts().classes)
    }

    /// Like [`Bounds::none`], for classes with these names.
    fn all_of(classes: &[&str]) -> Self {
        let text = classes.join(",");
        let classes = vec![Offer::Unbounded; classes.len()];
        Self { classes, limits: ArrayVec::new(), are_open: true, text }
    }

    /// Parses bounds such as `write+submit=2,crash=1,tick`: at most two writes of either kind, at most one crash, any
    /// number of ticks, and nothing else.
    ///
    /// # Errors
    /// A name that is unknown or repeated, or a wrong number.
    pub fn parse(model: &impl Model, text: &str) -> Result<Self, BadBounds> {
        Self::parse_of(model.facts().classes, text)
    }

    /// Like [`Bounds::parse`], for classes with these names.
    ///
    /// # Errors
    /// As [`Bounds::parse`].
    pub fn parse_of(known_classes: &[&str], text: &str) -> Result<Self, BadBounds> {
        let mut bounds = Self {
            classes: vec![Offer::NotOffered; known_classes.len()],
            limits: ArrayVec::new(),
            are_open: false,
            text: text.to_owned(),
        };
        let mut is_given = vec![false; known_classes.len()];
        for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
            let (names, number) = match part.split_once('=') {
                None => (part, None),
                Some((names, number)) => {
                    let bad = || BadBounds::Number(number.to_owned());
                    (names, Some(number.trim().parse().map_err(|_| bad())?))
                }
            };
            let class = match number {
                None => Offer::Unbounded,
                Some(0) => Offer::NotOffered,
                Some(limit) => {
                    let place = bounds.limits.len() as u8;
                    bounds.limits.try_push(limit).map_err(|_| BadBounds::TooMany)?;
                    Offer::Counted(place)
                }
            };
            for name in names.split('+').map(str::trim) {
                let known = known_classes.iter().position(|&known| known == name);
                let index = known.ok_or_else(|| BadBounds::Unknown {
                    name: name.to_owned(),
                    known: known_classes.join(", "),
                })?;
                if std::mem::replace(&mut is_given[index], true) {
                    return Err(BadBounds::Twice(name.to_owned()));
                }
                bounds.classes[index] = class;
            }
        }
        if bounds.classes.iter().all(|&class| class == Offer::NotOffered) {
            return Err(BadBounds::Empty);
        }
        bounds.are_open = bounds.classes.iter().all(|&class| class == Offer::Unbounded);
        Ok(bounds)
    }

    /// Bounds that allow each class of operations as often as it occurs in `operations`.
    pub fn of<M: Model>(model: &M, operations: &[M::Operation]) -> Self {
        let classes = model.facts().classes;
        let count =
            |class| operations.iter().filter(|&operation| M::class(operation) == class).count();
        let parts = classes.iter().enumerate().map(|(class, name)| (name, count(Class(class))));
        let parts = parts.filter(|&(_, number)| number > 0);
        // Classes that occur more than 255 times, or have no counter left, are unlimited.
        let text = parts.enumerate().map(|(place, (name, number))| {
            let is_counted = place < COUNTED_MAX && number <= u8::MAX.into();
            if is_counted { format!("{name}={number}") } else { (*name).to_owned() }
        });
        Self::parse_of(classes, &text.collect::<Vec<_>>().join(","))
            .unwrap_or_else(|_| Self::all_of(classes))
    }

    /// The text of these bounds, but without a limit for the class of this name.
    pub(crate) fn lifting(&self, name: &str) -> String {
        let parts = self.text.split(',').filter_map(|part| {
            let (names, number) = part.split_at(part.find('=').unwrap_or(part.len()));
            let others: Vec<_> = names.split('+').map(str::trim).filter(|&it| it != name).collect();
            (!others.is_empty()).then(|| others.join("+") + number.trim_end())
        });
        parts.chain([name.into()]).collect::<Vec<_>>().join(",")
    }

    /// Whether every operation is offered, any number of times.
    #[inline]
    pub(super) const fn are_open(&self) -> bool {
        self.are_open
    }

    /// Whether another operation of this class is allowed after the `used` ones.
    #[inline]
    pub fn allow(&self, class: Class, used: &Used) -> bool {
        match self.classes[class.0] {
            Offer::NotOffered => false,
            Offer::Unbounded => true,
            Offer::Counted(place) => used[place as usize] < self.limits[place as usize],
        }
    }

    /// The class's counter as a place in a footprint: every operation of the class reads and writes it. Empty if the
    /// class is not counted.
    #[inline]
    pub(super) fn place(&self, class: Class) -> Places {
        match self.classes[class.0] {
            Offer::NotOffered | Offer::Unbounded => Places::NONE,
            Offer::Counted(place) => Places::of_bound(place.into()),
        }
    }

    /// Counts an operation of this class.
    #[inline]
    pub fn count(&self, class: Class, used: &mut Used) {
        if let Offer::Counted(place) = self.classes[class.0] {
            used[place as usize] += 1;
        }
    }

    /// Number of counters in use in [`Used`].
    #[inline]
    pub(super) fn counted(&self) -> usize {
        self.limits.len()
    }

    /// Whether operations of this class are offered at all.
    pub fn offers(&self, class: Class) -> bool {
        self.classes[class.0] != Offer::NotOffered
    }
}

impl fmt::Display for Bounds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
