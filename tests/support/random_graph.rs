//! Random graphs as models, with a naive liveness checker.

use highwater::prelude::*;
use highwater_engine::live::Lasso;

/// A small random graph, with fairness conditions and two predicates on states.
#[derive(Clone, Debug)]
pub struct Random {
    /// By state: where each step leads, and which conditions it serves.
    pub steps: Vec<Vec<(usize, u8)>>,
    pub first: u8,
    pub then: u8,
    pub initial: u8,
    pub strong: u8,
}

const CONDITIONS: usize = 3;

/// Random numbers, each below the requested limit.
pub fn draws(seed: u64) -> impl FnMut(usize) -> usize {
    let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
    move |below| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        (state >> 11) as usize % below
    }
}

impl Random {
    pub fn new(seed: u64) -> Self {
        let mut draw = draws(seed);
        let number = 1 + draw(5);
        let mut some_steps = |_| {
            let degree = draw(4);
            (0..degree).map(|_| (draw(number), (draw(8) & draw(8)) as u8)).collect()
        };
        let steps = (0..number).map(&mut some_steps).collect();
        let mut bits = || draw(1 << number) as u8;
        let (first, then, initial) = (bits(), bits(), bits() | 1);
        Self { steps, first, then, initial, strong: bits() % 8 }
    }
}

impl Model for Random {
    type State = usize;
    /// The number of a step, and the conditions that it serves.
    type Operation = (usize, u8);
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = usize> {
        (0..self.steps.len()).filter(|state| self.initial >> state & 1 != 0)
    }

    fn operations(&self, &state: &usize) -> impl IntoIterator<Item = (usize, u8)> {
        self.steps[state].iter().enumerate().map(|(number, &(_, serves))| (number, serves))
    }

    fn apply(&self, state: &mut usize, &(number, _): &(usize, u8)) -> Outcome {
        *state = self.steps[*state][number].0;
        Outcome::Applied(())
    }
}

const FIRST: fn(&Random, &usize) -> bool = |model, state| model.first >> state & 1 != 0;
const THEN: fn(&Random, &usize) -> bool = |model, state| model.then >> state & 1 != 0;

impl Properties for Random {
    const PROPERTIES: &'static [Property<Self>] = &[];
}

impl Liveness for Random {
    const PROMISES: &'static [Promise<Self>] = &[
        eventually("eventually", THEN),
        always_eventually("always-eventually", THEN),
        eventually_always("eventually-always", THEN),
        leads_to("leads-to", FIRST, THEN),
        eventually_every_step("eventually-every-step", |model, step| {
            !model.is_exception(*step.before, *step.after)
        }),
    ];

    fn fairness(&self) -> Vec<Fairness<Self>> {
        let condition = |number: usize| {
            let is_meant = move |&(_, serves): &(usize, u8)| serves >> number & 1 != 0;
            if self.strong >> number & 1 != 0 {
                strongly(number.to_string(), is_meant)
            } else {
                weakly(number.to_string(), is_meant)
            }
        };
        (0..CONDITIONS).map(condition).collect()
    }
}

/// The textbook method: tries all sets of states that can be visited for ever.
impl Random {
    fn has(set: u8, state: usize) -> bool {
        set >> state & 1 != 0
    }

    /// The states reachable from `from` through `allowed` ones, including `from`.
    fn reach(&self, from: u8, allowed: u8) -> u8 {
        let mut reached = from & allowed;
        loop {
            let before = reached;
            for state in (0..self.steps.len()).filter(|&state| Self::has(before, state)) {
                for &(to, _) in &self.steps[state] {
                    reached |= 1 << to & allowed;
                }
            }
            if reached == before {
                return reached;
            }
        }
    }

    /// Whether the step between these states is an exception to the last promise.
    fn is_exception(&self, from: usize, to: usize) -> bool {
        from != to && Self::has(self.first, from) && !Self::has(self.then, to)
    }

    fn has_exception(&self, set: u8) -> bool {
        let states = (0..self.steps.len()).filter(|&state| Self::has(set, state));
        states.into_iter().any(|from| {
            self.steps[from]
                .iter()
                .any(|&(to, _)| Self::has(set, to) && self.is_exception(from, to))
        })
    }

    fn can_stay_in(&self, set: u8) -> bool {
        let states: Vec<_> = (0..self.steps.len()).filter(|&state| Self::has(set, state)).collect();
        if !states.iter().all(|&state| self.reach(1 << state, set) == set) {
            return false;
        }
        (0..CONDITIONS).all(|condition| {
            let serves = |state: usize, &(to, serves): &(usize, u8)| {
                to != state && serves >> condition & 1 != 0
            };
            let is_enabled =
                |state: usize| self.steps[state].iter().any(|step| serves(state, step));
            let is_done = states.iter().any(|&state| {
                self.steps[state].iter().any(|step| serves(state, step) && Self::has(set, step.0))
            });
            let rests = if self.strong >> condition & 1 != 0 {
                !states.iter().any(|&state| is_enabled(state))
            } else {
                states.iter().any(|&state| !is_enabled(state))
            };
            is_done || rests
        })
    }

    pub fn is_broken(&self, promise: usize) -> bool {
        let everything = u8::MAX >> (8 - self.steps.len());
        let (reached, missing) = (self.reach(self.initial, everything), !self.then & everything);
        let owed = match promise {
            0 => self.reach(self.initial, missing),
            1 => reached & missing,
            2 | 4 => reached,
            _ => self.reach(reached & self.first & missing, missing),
        };
        (1..=everything)
            .filter(|&set| {
                let breaks =
                    if promise == 4 { self.has_exception(set) } else { set & missing != 0 };
                set & !owed == 0 && breaks
            })
            .any(|set| self.can_stay_in(set))
    }

    /// Follows a lasso, and makes sure that it is one: it comes back, is fair, and breaks the promise.
    pub fn follow(&self, promise: usize, lasso: &Lasso<Self>) {
        let mut state = self.initial().into_iter().nth(lasso.start).unwrap();
        let mut stem = vec![state];
        for operation in &lasso.stem {
            let _ = self.apply(&mut state, operation);
            stem.push(state);
        }
        let entry = state;
        let (mut cycle, mut done, mut has_exception) = (1_u8 << state, 0, false);
        for operation in &lasso.cycle {
            let before = state;
            let _ = self.apply(&mut state, operation);
            has_exception |= self.is_exception(before, state);
            cycle |= 1 << state;
            done |= operation.1;
        }
        assert_eq!(state, entry, "{self:?} {lasso:?}");
        let visited = (0..self.steps.len()).filter(|&state| Self::has(cycle, state));
        for condition in (0..CONDITIONS).filter(|condition| done >> condition & 1 == 0) {
            let is_enabled = |state: usize| {
                self.steps[state]
                    .iter()
                    .any(|&(to, serves)| to != state && serves >> condition & 1 != 0)
            };
            let is_strong = self.strong >> condition & 1 != 0;
            let mut visited = visited.clone();
            let is_fair =
                if is_strong { !visited.any(is_enabled) } else { !visited.all(is_enabled) };
            assert!(is_fair, "{condition} of {self:?} {lasso:?}");
        }
        let missing = |state: &usize| !Self::has(self.then, *state);
        match promise {
            0 => assert!(stem.iter().all(missing) && cycle & self.then == 0),
            2 => assert!(cycle & !self.then != 0),
            4 => assert!(has_exception, "{self:?} {lasso:?}"),
            _ => assert_eq!(cycle & self.then, 0),
        }
        // The state that `leads_to` starts from is in the stem, or in the cycle.
        if promise == 3 && cycle & self.first == 0 {
            let owed =
                stem.iter().rposition(|&state| Self::has(self.first, state) && missing(&state));
            assert!(stem[owed.unwrap()..].iter().all(missing), "{self:?} {lasso:?}");
        }
    }
}
