//! Declares the types of a protocol as tables, so that each field or variant is named once.

/// Defines a state: each field with its type and its initial value, or [`Default`] if none is given. The arguments
/// after the struct's name become those of the private function `initial`. Lists can be `as copied` or `as each`: see
/// `clone_in_place!`.
#[doc(hidden)]
#[macro_export]
macro_rules! state {
    ($(#[$about:meta])* $visibility:vis struct $name:ident($($argument:ident: $of:ty),*) {
        $($(#[$doc:meta])* $seen:vis $field:ident: $type:ty $(as $how:ident)? $(= $initial:expr)?,)*
    }) => {
        $(#[$about])*
        #[derive(Debug)]
        $visibility struct $name { $($(#[$doc])* $seen $field: $type,)* }

        impl $name {
            pub(super) fn initial($($argument: $of),*) -> Self {
                Self { $($field: $crate::state!(@initial $($initial)?),)* }
            }
        }

        impl Clone for $name {
            fn clone(&self) -> Self {
                Self { $($field: self.$field.clone(),)* }
            }

            fn clone_from(&mut self, other: &Self) {
                $(clone_in_place!(@field self.$field, other.$field $(, $how)?);)*
            }
        }
    };
    (@initial) => { Default::default() };
    (@initial $initial:expr) => { $initial };
}

/// The type `Settings`: each field with its type and its value in `Settings::DEFAULTS`.
#[doc(hidden)]
#[macro_export]
macro_rules! settings {
    ($($(#[$doc:meta])* $field:ident: $type:ty = $default:expr,)*) => {
        /// The configuration of a group (PROTOCOL.md section 2), with ids instead of names.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        pub struct Settings { $($(#[$doc])* pub $field: $type,)* }

        impl Settings {
            /// The default settings.
            pub const DEFAULTS: Self = Self { $($field: $default,)* };
        }
    };
}

/// A configuration as callers and golden runs write it: each field with its type and default. `as` gives the name of a
/// number in golden runs.
#[doc(hidden)]
#[macro_export]
macro_rules! configuration {
    ($name:ident: $($(#[$doc:meta])* $field:ident $(as $golden:literal)?: $type:ty = $default:expr,)*) => {
        /// The configuration of a group, with the names of its nodes. The defaults are the reference simulator's.
        #[derive(Clone, PartialEq, Eq, Hash, Debug, Deserialize)]
        #[serde(deny_unknown_fields)]
        pub struct $name {
            $($(#[$doc])* $(#[serde(rename = $golden, deserialize_with = "number")])? pub $field: $type,)*
        }

        impl Default for $name {
            fn default() -> Self {
                Self { $($field: $default,)* }
            }
        }
    };
}

/// The descriptions of answers, one per row: a pattern, the kind of answer for statistics, and the full text if it
/// differs.
#[doc(hidden)]
#[macro_export]
macro_rules! answers {
    ($type:ident $(($names:ident))?: $($answer:pat => $short:expr $(, $words:expr)?;)*) => {
        #[allow(unused_variables, clippy::match_same_arms, reason = "only the full text uses the values")]
        impl $type {
            /// The kind of answer, without its values.
            #[inline]
            pub const fn in_short(&self) -> &'static str {
                match *self { $($answer => $short,)* }
            }

            /// The answer in full detail.
            pub fn in_words(&self $(, $names: &dyn Names)?) -> String {
                match *self { $($answer => String::from($crate::answers!(@first $($words,)? $short)),)* }
            }
        }
    };
    (@first $first:expr $(, $other:expr)?) => { $first };
}

/// Branches of a protocol, each with its description.
#[doc(hidden)]
#[macro_export]
macro_rules! branches {
    ($type:ident: $($name:ident: $words:literal,)*) => {
        /// A branch of the protocol that a good search must reach. Branches influence no behaviour, and are not part of
        /// a state's identity.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum $type { $(#[doc = concat!("`", $words, "`")] $name),* }

        impl $type {
            /// The description of each branch, by number.
            pub const WORDS: &'static [&'static str] = &[$($words),*];
            /// Every branch.
            pub const ALL: &'static [Self] = &[$(Self::$name),*];
        }

        const _: () = assert!($type::ALL.len() <= $crate::prelude::BRANCHES_MAX);
    };
}
