//! Operations defined by rows, from which everything else is derived.
//!
//! A row has a sentence, a name and typed fields. Generic processing (writing and reading files, random generation,
//! fuzz input, text, shrinking) is implemented once for each *type* of field, not for each operation. Such code
//! implements [`Supplies`](crate::model::rows::Supplies) to create fields, [`Visits`](crate::model::rows::Visits) to
//! read them, or [`Changes`](crate::model::rows::Changes) to change them.

pub use crate::model::operation::every::{Among, Every, Numbered, Numbers};
pub use crate::model::operation::json::{FromJson, ToJson};
pub use crate::model::operation::words::ToWords;
#[doc(hidden)]
pub use crate::operations;
#[doc(hidden)]
pub use {const_str, serde_json};

use std::hash::{Hash, Hasher};

/// The default domain, which writes and reads a field with serde. A domain defines how a field is written, and which
/// values are likely.
#[derive(Clone, Copy, Debug)]
pub struct Plain;

/// Supplies the fields of new operations.
pub trait Supply {
    /// The reason why a field has no value.
    type Error;
}

/// Supplies values for fields of type `T` and domain `D`.
pub trait Supplies<T, D = Plain>: Supply {
    /// The value of `field`. Fields are requested in the order of their row.
    ///
    /// # Errors
    /// The field has no value.
    fn supply(&mut self, field: &'static str) -> Result<T, Self::Error>;
}

/// Visits fields of type `T` and domain `D`.
pub trait Visits<T, D = Plain> {
    /// Visits `field`. Fields come in the order of their row.
    fn visit(&mut self, field: &'static str, value: &T);
}

/// Changes fields of type `T` and domain `D`.
pub trait Changes<T, D = Plain> {
    /// Changes `field`. Fields come in the order of their row.
    fn change(&mut self, field: &'static str, value: &mut T);
}

/// Defines the operations of a model, one a row: a sentence, a name, an optional template for its text, and its fields.
///
/// ```
/// use highwater::model::Operation;
/// use highwater::operations;
///
/// operations! {
///     /// What can happen to a light.
///     #[derive(Copy)]
///     pub enum Step {
///         /// Somebody turns the switch.
///         TurnSwitch,
///         /// It is dimmed.
///         Dim "dim it to {percent} %" { percent: u8 },
///     }
/// }
///
/// assert_eq!(Step::kinds(), ["turn_switch", "dim"]);
/// assert_eq!(Step::statements(), ["Somebody turns the switch.", "It is dimmed."]);
/// assert_eq!(Step::Dim { percent: 40 }.in_words(), "dim it to 40 %");
/// let json = serde_json::json!({"op": "dim", "percent": 40});
/// assert_eq!(Step::Dim { percent: 40 }.to_json(), json);
/// assert_eq!(Step::from_json(&json), Ok(Step::Dim { percent: 40 }));
/// let all: Vec<_> = Step::all(1..3).collect();
/// assert_eq!(all, [Step::TurnSwitch, Step::Dim { percent: 1 }, Step::Dim { percent: 2 }]);
/// assert!(all[1].is_among(1..3) && !Step::Dim { percent: 9 }.is_among(1..3));
/// ```
///
/// Fields need names. For a tuple variant, the error says what to write:
///
/// ```compile_fail
/// highwater::operations! { enum Step { Dim(u8) } }
/// ```
///
/// A field can have a domain, as in `{ node: u8 as Follower }`: a type of the model that defines how the field is
/// written and read. If files contain names, of nodes for example, a type of the model translates them, as in `enum
/// Step, spelled by Names`. Rows can have further options, as in `enum Step: Row { Tick = Row { weight: 3 } }`; they
/// are in `Step::ROWS`.
#[macro_export]
macro_rules! operations {
    (
        $(#[$attribute:meta])*
        $visibility:vis enum $name:ident $(: $row:ty)? $(, spelled by $names:ty)? {
            $(
                $(#[doc = $statement:literal])*
                $kind:ident $($words:literal)?
                $({ $($field:ident: $type:ty $(as $domain:ty)?),* $(,)? })?
                $(= $more:expr)?
            ),* $(,)?
        }
    ) => {
        $(#[$attribute])*
        #[derive(Clone, PartialEq, Eq, Hash, Debug)]
        $visibility enum $name {
            $(
                $(#[doc = $statement])*
                $kind $({
                    $(
                        #[allow(missing_docs, reason = "the variant documents its fields")]
                        $field: $type,
                    )*
                })?,
            )*
        }

        const _: () = {
            use $crate::model::rows;

            $($($(const _: () = assert!(
                !rows::is_taken(stringify!($field)),
                "no field can be called `op`, which is the kind of the operation in files"
            );)*)?)*

            // The number of each kind, and its name.
            enum Number { $($kind),* }
            const STATEMENTS: &[&str] = &[$(concat!($($statement),*).trim_ascii_start()),*];

            #[allow(dead_code, unused_variables, reason = "a model need not use all, and an operation may have no fields")]
            impl $name {
                /// The names of all kinds, by number.
                pub const NAMES: &'static [&'static str] =
                    &[$(rows::const_str::convert_ascii_case!(snake, stringify!($kind))),*];

                /// The additional options of each row, by number.
                pub const ROWS: &'static [$crate::or_nothing!($($row)?)] =
                    &[$($crate::or_nothing!(= $($more)?)),*];

                /// All operations whose fields are among `numbers`: a range for all fields, or a function that returns
                /// the range for a field's name. See [`Numbered`]($crate::model::rows::Numbered) for fields that are
                /// not numbers.
                pub fn all<N: rows::Numbers>(numbers: N) -> impl Iterator<Item = Self>
                where
                    $($($(
                        rows::Every<N>: rows::Supplies<$type, $crate::domain!($($domain)?)>,
                    )*)?)*
                {
                    let mut every = rows::Every::new(numbers);
                    // Enough for most models.
                    let mut all = ::std::vec::Vec::with_capacity(32);
                    $(every.make_all(&mut all, |_every| Ok(Self::$kind $({
                        $($field: <
                            rows::Every<N> as rows::Supplies<$type, $crate::domain!($($domain)?)>
                        >::supply(_every, stringify!($field))?,)*
                    })?));)*
                    all.into_iter()
                }

                /// Whether all fields are among `numbers`, as in [`all`](Self::all). Operations from a scenario file
                /// can have other values.
                pub fn is_among<N: rows::Numbers>(&self, numbers: N) -> bool
                where
                    $($($(
                        rows::Among<N>: rows::Visits<$type, $crate::domain!($($domain)?)>,
                    )*)?)*
                {
                    let mut among = rows::Among::new(numbers);
                    self.visit(&mut among);
                    among.are_all
                }

                /// Makes an operation of a kind, field by field.
                ///
                /// # Errors
                /// A field has no value.
                ///
                /// # Panics
                /// There is no kind of that number.
                pub fn supplied<S>(
                    kind: $crate::model::Kind,
                    supply: &mut S,
                ) -> ::core::result::Result<Self, S::Error>
                where
                    S: rows::Supply,
                    $($($(S: rows::Supplies<$type, $crate::domain!($($domain)?)>,)*)?)*
                {
                    $(if kind.0 == Number::$kind as usize {
                        return Ok(Self::$kind $({
                            $($field: <S as rows::Supplies<$type, $crate::domain!($($domain)?)>>::supply(
                                supply,
                                stringify!($field),
                            )?,)*
                        })?);
                    })*
                    panic!("there is no operation number {}", kind.0)
                }

                /// Shows all fields to `visitor`.
                pub fn visit<V>(&self, visitor: &mut V)
                where
                    $($($(V: rows::Visits<$type, $crate::domain!($($domain)?)>,)*)?)*
                {
                    match self {
                        $(Self::$kind $({ $($field),* })? => {
                            $($(<V as rows::Visits<$type, $crate::domain!($($domain)?)>>::visit(
                                visitor,
                                stringify!($field),
                                $field,
                            );)*)?
                        })*
                    }
                }

                /// Lets `changer` change all fields.
                pub fn change<C>(&mut self, changer: &mut C)
                where
                    $($($(C: rows::Changes<$type, $crate::domain!($($domain)?)>,)*)?)*
                {
                    match self {
                        $(Self::$kind $({ $($field),* })? => {
                            $($(<C as rows::Changes<$type, $crate::domain!($($domain)?)>>::change(
                                changer,
                                stringify!($field),
                                $field,
                            );)*)?
                        })*
                    }
                }

                /// The text of operations of this kind, with `{field}` in place of a field. Empty if the row has none.
                pub const fn template(&self) -> &'static str {
                    match self {
                        $(Self::$kind $({ $($field: _),* })? => concat!($($words)?),)*
                    }
                }
            }

            #[automatically_derived]
            impl $crate::model::Operation for $name {
                fn kinds() -> &'static [&'static str] {
                    Self::NAMES
                }

                fn statements() -> &'static [&'static str] {
                    STATEMENTS
                }

                #[inline]
                fn kind(&self) -> $crate::model::Kind {
                    $crate::model::Kind(match self {
                        $(Self::$kind $({ $($field: _),* })? => Number::$kind as usize,)*
                    })
                }

                #[inline]
                fn mark(&self) -> u64 {
                    rows::mark(self)
                }

                fn to_json(&self) -> rows::serde_json::Value {
                    let mut json = rows::ToJson::<$crate::or_nothing!($($names)?)>::new(
                        self.kind_name(),
                        Default::default(),
                    );
                    self.visit(&mut json);
                    json.finish()
                }

                fn from_json(
                    json: &rows::serde_json::Value,
                ) -> ::core::result::Result<Self, $crate::model::BadOperation> {
                    let (kind, mut json) = rows::FromJson::<$crate::or_nothing!($($names)?)>::of::<Self>(
                        json,
                        Default::default(),
                    )?;
                    let operation = Self::supplied(kind, &mut json)?;
                    json.finish()?;
                    Ok(operation)
                }

                fn in_words(&self) -> String {
                    let mut words = rows::ToWords::<$crate::or_nothing!($($names)?)>::new(
                        self.kind_name(),
                        self.template(),
                        Default::default(),
                    );
                    self.visit(&mut words);
                    words.finish()
                }
            }
        };
    };
    // The same with tuple variants. Files and `all` need the names of fields.
    (
        $(#[$attribute:meta])*
        $visibility:vis enum $name:ident $(: $row:ty)? $(, spelled by $names:ty)? {
            $(
                $(#[doc = $statement:literal])*
                $kind:ident $($words:literal)?
                $(($($tuple:ty),* $(,)?) $($more_words:literal)?)?
                $({ $($field:ident: $type:ty $(as $domain:ty)?),* $(,)? })?
                $(= $more:expr)?
            ),* $(,)?
        }
    ) => {
        compile_error!(concat!(
            "the fields of an operation need names, which scenario files use"
            $($(, "; write `", stringify!($kind), " { ", $("some_name: ", stringify!($tuple), ", ",)* "}`")?)*
        ));
    };
}

/// See [`Operation::mark`](crate::model::Operation::mark).
#[doc(hidden)]
#[inline]
pub fn mark(operation: &impl Hash) -> u64 {
    let mut mixer = Mixer(0);
    operation.hash(&mut mixer);
    mixer.finish()
}

/// Hashes a few numbers in a few instructions, for tables in memory.
struct Mixer(u64);

impl Hasher for Mixer {
    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for &word in words {
            self.write_u64(u64::from_le_bytes(word));
        }
        for &byte in rest {
            self.write_u8(byte);
        }
    }

    #[inline]
    fn write_u8(&mut self, number: u8) {
        self.write_u64(number.into());
    }

    #[inline]
    fn write_u16(&mut self, number: u16) {
        self.write_u64(number.into());
    }

    #[inline]
    fn write_u32(&mut self, number: u32) {
        self.write_u64(number.into());
    }

    #[inline]
    fn write_u64(&mut self, number: u64) {
        self.0 = (self.0.rotate_left(5) ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }

    #[inline]
    fn write_usize(&mut self, number: usize) {
        self.write_u64(number as u64);
    }

    #[inline]
    fn finish(&self) -> u64 {
        self.0 ^ self.0 >> 32
    }
}

/// Whether files use this field name for something else.
#[doc(hidden)]
pub const fn is_taken(field: &str) -> bool {
    matches!(field.as_bytes(), b"op")
}

/// The domain that is named, or [`Plain`].
#[doc(hidden)]
#[macro_export]
macro_rules! domain {
    () => {
        $crate::model::rows::Plain
    };
    ($domain:ty) => {
        $domain
    };
}

/// The type or the value that is given, or `()`.
#[doc(hidden)]
#[macro_export]
macro_rules! or_nothing {
    ($(=)?) => {
        ()
    };
    (= $value:expr) => {
        $value
    };
    ($type:ty) => {
        $type
    };
}
