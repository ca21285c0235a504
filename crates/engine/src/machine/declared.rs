//! Declares the struct of a [`StateMachine`] once: its fields become command options and rules.

use crate::machine::{Parts, StateMachine};
use crate::model::{Parameter, Rule, name_of};
use std::fmt::Debug;

/// The configuration of a [`StateMachine`], or of nodes. [`model!`](crate::declare_model!) implements it.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not declared as a model",
    label = "declare it as `model! {{ struct {Self} {{ … }} }}`"
)]
pub trait Declared: Clone + Debug + Send + Sync + 'static {
    /// The model's name on the command line and in files.
    fn declared_name() -> &'static str {
        name_of::<Self>()
    }

    /// The parameters: options of commands, and fields of scenario files.
    fn declared_parameters() -> Vec<Parameter<Self>> {
        Vec::new()
    }

    /// The rules that can be disabled, one by one, to see which failure each prevents.
    fn declared_rules() -> Vec<Rule<Self>> {
        Vec::new()
    }

    /// The optional traits that the type implements.
    #[doc(hidden)]
    #[inline]
    fn parts() -> Parts<Self>
    where
        Self: StateMachine,
    {
        Parts { drawing: None, shrinking: None, reduction: None, future: None }
    }
}

/// `model!`: declares the struct of a [`StateMachine`]. A whole number is a parameter: an option of every command,
/// and a field of every scenario file. Without a range, it can have any value of its type. A `bool` is a rule that can
/// be disabled, to see which failure it prevents. The comments are shown in help and lists.
///
/// ```
/// use highwater::prelude::*;
///
/// model! {
///     struct PrimaryBackup {
///         /// How many writes there are at most.
///         writes: u32 = 1..=1000,
///         /// A write is acknowledged once the backup has it.
///         wait_for_backup: bool,
///     }
/// }
/// # impl StateMachine for PrimaryBackup {
/// #     type State = ();
/// #     type Operation = ();
/// #     const PROPERTIES: &'static [Property<Self>] = &[];
/// #     fn initial_states(&self) -> impl IntoIterator<Item = ()> { [()] }
/// #     fn next_operations(&self, _: &(), next: &mut Vec<()>) { next.push(()) }
/// #     fn step(&self, _: &mut (), _: &()) -> Result<(), &'static str> { Ok(()) }
/// # }
///
/// let model = PrimaryBackup { writes: 3, wait_for_backup: true };
/// assert_eq!(model.parameters()[0].help(), "How many writes there are at most");
/// assert_eq!(model.rules()[0].name(), "wait-for-backup");
/// assert_eq!(model.name(), "primary-backup");
/// ```
///
/// The model's name comes from the type's. If you rename the type, add the old name, so that files stay valid:
/// `struct Replication "primary-backup" { … }`.
#[macro_export]
macro_rules! declare_model {
    ($(#[$attribute:meta])* $visibility:vis struct $name:ident $($called:literal)?;) => {
        $(#[$attribute])*
        #[derive(Clone, Debug)]
        $visibility struct $name;
        $crate::declare_model!(@implement $name $($called)? {});
    };
    (
        $(#[$attribute:meta])*
        $visibility:vis struct $name:ident $($called:literal)? {
            $(
                $(#[doc = $says:literal])*
                $of_field:vis $field:ident: $type:ty $(= $range:expr)?
            ),* $(,)?
        }
    ) => {
        $(#[$attribute])*
        #[derive(Clone, Debug)]
        $visibility struct $name {
            $($(#[doc = $says])* $of_field $field: $type,)*
        }
        $crate::declare_model!(@implement $name $($called)? {
            $([concat!($($says),*)] $field $(= $range)?;)*
        });
    };
    (@implement $name:ident $($called:literal)? {
        $([$says:expr] $field:ident $(= $range:expr)?;)*
    }) => {
        impl $crate::machine::Declared for $name {
            $(fn declared_name() -> &'static str {
                $called
            })?

            fn declared_parameters() -> Vec<$crate::model::Parameter<Self>> {
                let all: Vec<Option<_>> =
                    vec![$($crate::declare_model!(@parameter $name [$says] $field $(= $range)?)),*];
                all.into_iter().flatten().collect()
            }

            fn declared_rules() -> Vec<$crate::model::Rule<Self>> {
                let all: Vec<Option<_>> =
                    vec![$($crate::declare_model!(@rule $name [$says] $field $(= $range)?)),*];
                all.into_iter().flatten().collect()
            }

            #[inline]
            // The lifetime defers the check of this bound: the configuration of nodes is no state machine.
            fn parts() -> $crate::machine::Parts<Self>
            where
                for<'any> Self: $crate::machine::StateMachine,
            {
                #[allow(unused_imports, reason = "it is not needed if all optional traits are there")]
                use $crate::machine::Without as _;
                $crate::machine::Parts {
                    drawing: $crate::machine::Probe::<$name>::DRAWING,
                    shrinking: $crate::machine::Probe::<$name>::SHRINKING,
                    reduction: $crate::machine::Probe::<$name>::REDUCTION,
                    future: $crate::machine::Probe::<$name>::FUTURE,
                }
            }
        }
    };
    (@parameter $name:ident [$says:expr] $field:ident = $range:expr) => {
        Some($crate::model::Parameter::number(
            stringify!($field),
            $says.trim().trim_end_matches('.'),
            $range,
            |it: &mut $name| &mut it.$field,
        ))
    };
    (@parameter $name:ident [$says:expr] $field:ident) => {
        $crate::machine::Field::parameter(
            stringify!($field),
            $says.trim().trim_end_matches('.'),
            |it: &mut $name| &mut it.$field,
        )
    };
    (@rule $name:ident [$says:expr] $field:ident = $range:expr) => {
        None
    };
    (@rule $name:ident [$says:expr] $field:ident) => {
        $crate::machine::Field::rule(
            $crate::model::rows::const_str::convert_ascii_case!(kebab, stringify!($field)),
            $says.trim(),
            |it: &mut $name| &mut it.$field,
        )
    };
}
