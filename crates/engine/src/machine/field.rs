//! Fields of [`model!`](crate::declare_model!) that have no range.

use crate::model::{Parameter, Rule};

/// Selects a field of a model.
type Of<M, T> = fn(&mut M) -> &mut T;

/// The type of a field, which decides whether the field is a parameter or a rule.
#[diagnostic::on_unimplemented(
    message = "a field of `model!` cannot have the type `{Self}`",
    label = "write a whole number, as in `nodes: u8 = 1..=5`, or a rule, as in `waits: bool`",
    note = "for other fields, declare the struct yourself and write `impl highwater::machine::Declared for YourModel {{}}`"
)]
pub trait Field: Sized {
    /// The parameter in this field, if it is a number.
    fn parameter<M: Clone + 'static>(
        _name: &'static str,
        _help: &'static str,
        _field: Of<M, Self>,
    ) -> Option<Parameter<M>> {
        None
    }

    /// The rule in this field, if it is a `bool`.
    fn rule<M: Clone + 'static>(
        _name: &'static str,
        _statement: &'static str,
        _field: Of<M, Self>,
    ) -> Option<Rule<M>> {
        None
    }
}

impl Field for bool {
    fn rule<M: Clone + 'static>(
        name: &'static str,
        statement: &'static str,
        field: Of<M, Self>,
    ) -> Option<Rule<M>> {
        Some(Rule::new(name, statement, field))
    }
}

macro_rules! numbers {
    ($($number:ty)*) => {
        $(impl Field for $number {
            fn parameter<M: Clone + 'static>(
                name: &'static str,
                help: &'static str,
                field: Of<M, Self>,
            ) -> Option<Parameter<M>> {
                Some(Parameter::number(name, help, Self::MIN..=Self::MAX, field))
            }
        })*
    };
}

numbers!(u8 u16 u32 u64 usize i8 i16 i32 i64 isize);
