//! Engines refuse faulty models at the start, and name the fault.

use highwater::model::{Facts, Identity, Words};
use highwater::prelude::*;
use highwater_engine::explore::obstacle;
use highwater_engine::model::flaw;

/// A model in which something is wrong.
#[derive(Clone, Debug)]
struct Flawed<const WHAT: char>;

impl<const WHAT: char> Model for Flawed<WHAT> {
    type State = u8;
    type Operation = ();
    type Answer = ();

    fn name(&self) -> &'static str {
        "flawed"
    }

    fn initial(&self) -> impl IntoIterator<Item = u8> {
        (WHAT != 'i').then_some(0)
    }

    fn operations(&self, _state: &u8) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, _state: &mut u8, (): &()) -> Outcome {
        Outcome::Applied(())
    }

    fn parameters(&self) -> Vec<Parameter<Self>> {
        let one = || Parameter::new("size", "How large", |_| 1.into(), |_, _| Ok(()));
        if WHAT == 'o' { vec![one(), one()] } else { vec![one()] }
    }

    fn facts(&self) -> Facts {
        Facts { branches: if WHAT == 'b' { &["same"; 65] } else { &[] }, ..Facts::of::<Self>() }
    }
}

impl<const WHAT: char> Properties for Flawed<WHAT> {
    const PROPERTIES: &'static [Property<Self>] = match WHAT {
        'p' => &[always("same", |_, _| true), reachable("same", |_, _| true)],
        'm' => &[const { always("many", |_, _| true) }; 64],
        _ => &[],
    };
}

#[test]
fn each_flaw_is_named() {
    assert_eq!(flaw(&Flawed::<' '>), None);
    let said = [
        flaw(&Flawed::<'i'>),
        flaw(&Flawed::<'o'>),
        flaw(&Flawed::<'b'>),
        flaw(&Flawed::<'p'>),
        flaw(&Flawed::<'m'>),
    ];
    let said = said.map(|flaw| flaw.expect("the model has a flaw"));
    assert_eq!(
        said,
        [
            "it has no initial state",
            "two of its parameters are called \"size\"",
            "it has 65 branches, but the maximum is 64",
            "two of its properties are called \"same\"",
            "it has 64 properties, but the maximum is 63",
        ]
    );
}

/// Foreign code with a partly visible state.
#[derive(Clone, Debug)]
struct Opaque(u8);

impl Identity for Opaque {
    const IS_COMPLETE: bool = false;

    fn identify(&self, words: &mut Words) {
        (self.0 / 2).identify(words);
    }
}

#[derive(Clone, Debug)]
struct Driver;

impl Model for Driver {
    type State = Opaque;
    type Operation = ();
    type Answer = ();

    fn initial(&self) -> impl IntoIterator<Item = Opaque> {
        [Opaque(0)]
    }

    fn operations(&self, _state: &Opaque) -> impl IntoIterator<Item = ()> {
        [()]
    }

    fn apply(&self, state: &mut Opaque, (): &()) -> Outcome {
        state.0 = state.0.wrapping_add(1);
        Outcome::Applied(())
    }
}

impl Properties for Driver {
    const PROPERTIES: &'static [Property<Self>] = &[];
}

#[test]
fn a_model_without_identities_is_not_explored() {
    assert_eq!(obstacle(&Flawed::<' '>), None);
    let why = obstacle(&Driver).expect("an incomplete identity prevents exploration");
    assert!(why.starts_with("driver cannot be explored: the identity of its states"), "{why}");
}
