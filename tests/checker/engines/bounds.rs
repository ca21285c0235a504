//! The bounds of an exploration limit the offered operations, and nothing else.

use highwater::isr::{IsrModel, Operation};
use highwater::model::{Class, Model};
use highwater_engine::explore::{BadBounds, Bounds};

fn parse(text: &str) -> Result<Bounds, BadBounds> {
    Bounds::parse(&IsrModel::default(), text)
}

fn class(name: &str) -> Class {
    Class(IsrModel::default().facts().classes.iter().position(|&class| class == name).unwrap())
}

/// The number of consecutive operations of a class that are allowed; at most 300 are tried.
fn allowed(bounds: &Bounds, name: &str) -> usize {
    let mut used = [0; 16];
    let is_allowed = |_: &usize| {
        let is_allowed = bounds.allow(class(name), &used);
        if is_allowed {
            bounds.count(class(name), &mut used);
        }
        is_allowed
    };
    (0..300).take_while(is_allowed).count()
}

#[test]
fn bounds_limit_named_operations() {
    let bounds = parse(" write=2, crash_losing=1,tick ,fsync=0,elect+heal=3").unwrap_err();
    let known = IsrModel::default().facts().classes.join(", ");
    assert_eq!(bounds, BadBounds::Unknown { name: "elect".to_owned(), known });

    let bounds = parse(" write=2, crash_losing=1,tick ,fsync=0,restart=255").unwrap();
    let expected =
        [("write", 2), ("crash_losing", 1), ("tick", 300), ("fsync", 0), ("restart", 255)];
    for (name, times) in expected {
        assert_eq!(allowed(&bounds, name), times, "{name}");
        assert_eq!(bounds.offers(class(name)), times > 0, "{name}");
    }
    assert_eq!((allowed(&bounds, "crash"), bounds.offers(class("crash"))), (0, false));
}

#[test]
fn classes_can_share_a_limit() {
    let bounds = parse("write+submit=2,tick=1").unwrap();
    let mut used = [0; 16];
    for name in ["write", "submit"] {
        assert!(bounds.allow(class(name), &used));
        bounds.count(class(name), &mut used);
    }
    for name in ["write", "submit"] {
        assert!(!bounds.allow(class(name), &used), "{name}");
    }
    assert!(bounds.allow(class("tick"), &used));
    assert_eq!(used[..3], [2, 0, 0]);
}

#[test]
fn without_bounds_every_operation_is_offered() {
    let bounds = Bounds::none(&IsrModel::default());
    for &name in IsrModel::default().facts().classes {
        assert_eq!((allowed(&bounds, name), bounds.offers(class(name))), (300, true), "{name}");
    }
    assert_eq!(bounds.to_string(), IsrModel::default().facts().classes.join(","));
}

#[test]
fn errors_name_their_cause() {
    let number = |text: &str| BadBounds::Number(text.to_owned());
    for (text, expected) in [
        ("", BadBounds::Empty),
        (" , ", BadBounds::Empty),
        ("write=0", BadBounds::Empty),
        ("tick,write,tick=2", BadBounds::Twice("tick".to_owned())),
        ("tick+tick", BadBounds::Twice("tick".to_owned())),
        ("tick=256", number("256")),
        ("tick=-1", number("-1")),
        ("tick=", number("")),
    ] {
        assert_eq!(parse(text).unwrap_err(), expected, "{text:?}");
    }
    let of_all = |count: usize| {
        IsrModel::default().facts().classes[..count]
            .iter()
            .map(|name| format!("{name}=1"))
            .collect::<Vec<_>>()
    };
    assert!(parse(&of_all(16).join(",")).is_ok());
    assert_eq!(parse(&of_all(17).join(",")).unwrap_err(), BadBounds::TooMany);
}

#[test]
fn bounds_follow_from_a_sequence() {
    let node = highwater::invariants::NodeId::new(0);
    let crash = |lose_unfsynced| Operation::Crash { node, lose_unfsynced };
    let of = |operations: &[Operation]| Bounds::of(&IsrModel::default(), operations);
    let bounds = of(&[Operation::Tick, crash(true), Operation::Tick, crash(false), crash(true)]);
    assert_eq!(bounds.to_string(), "tick=2,crash=1,crash_losing=2");
    assert_eq!((allowed(&bounds, "tick"), allowed(&bounds, "write")), (2, 0));
    assert_eq!(of(&[Operation::Tick; 255]).to_string(), "tick=255");
    // A number above 255 does not fit into a byte, and becomes no limit.
    assert_eq!(of(&[Operation::Tick; 256]).to_string(), "tick");
    assert_eq!(allowed(&of(&[Operation::Tick; 256]), "tick"), 300);
    assert_eq!(of(&[]), Bounds::none(&IsrModel::default()));
}
