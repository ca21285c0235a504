//! Finds the variants of an enum through its derived implementations of serde's traits.
//!
//! A derived `Deserialize` first passes the names of all variants to the deserializer, and a derived `Serialize` passes
//! the name of the current one. [`Probe`] records them and stops, so that nothing is read or written.

use serde::de::{self, DeserializeOwned, Deserializer, Visitor};
use serde::ser::{self, Impossible, Serialize, Serializer};
use std::fmt;

/// The single kind of a type that is not an enum, or whose variants serde writes in another form.
const ONLY: &[&str] = &["operation"];

/// The names of the variants, by number.
pub(super) fn variants<T: DeserializeOwned>() -> &'static [&'static str] {
    named::<T>().unwrap_or(ONLY)
}

/// The names of the variants, if there are any.
fn named<T: DeserializeOwned>() -> Option<&'static [&'static str]> {
    T::deserialize(Probe).err().and_then(|Probed(variants)| variants.filter(|all| !all.is_empty()))
}

/// The index of the value's variant in [`variants`].
///
/// # Panics
/// If serde cannot write the value's variant and read it back: no file could contain such an operation.
#[inline]
pub(super) fn variant<T: Serialize + DeserializeOwned>(value: &T) -> usize {
    let Some(variants) = named::<T>() else { return 0 };
    let Err(Probed(Some((index, name)))) = value.serialize(Probe) else {
        panic!("an operation cannot be written by serde, so it has no kind; known are {variants:?}")
    };
    // Aliases and skipped variants make serde's two numberings differ.
    if variants.get(index) == Some(&name) {
        return index;
    }
    let named = variants.iter().position(|known| *known == name);
    named.unwrap_or_else(|| {
        panic!("serde writes {name:?} and does not read it; known are {variants:?}")
    })
}

/// The number that serde gives a variant, and its name.
type Variant = (usize, &'static str);

/// Records what serde reports, and then stops.
struct Probe;

/// What serde has reported about variants; `None` if the type has none.
#[derive(Debug)]
struct Probed<T>(Option<T>);

impl<T> fmt::Display for Probed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the probe stops here")
    }
}

impl<T: fmt::Debug> std::error::Error for Probed<T> {}

impl de::Error for Probed<&'static [&'static str]> {
    fn custom<M: fmt::Display>(_message: M) -> Self {
        Self(None)
    }
}

impl ser::Error for Probed<Variant> {
    fn custom<M: fmt::Display>(_message: M) -> Self {
        Self(None)
    }
}

impl<'de> Deserializer<'de> for Probe {
    type Error = Probed<&'static [&'static str]>;

    fn deserialize_any<V: Visitor<'de>>(self, _visitor: V) -> Result<V::Value, Self::Error> {
        Err(Probed(None))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &'static str,
        variants: &'static [&'static str],
        _visitor: V,
    ) -> Result<V::Value, Self::Error> {
        Err(Probed(Some(variants)))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map struct identifier ignored_any
    }
}

/// Defines methods that stop at once, with a variant or without.
macro_rules! end {
    ($($method:ident($($argument:ident: $type:ty),*) $(<$generic:ident>)? -> $returned:ty = $probed:expr;)*) => {
        $(
            #[inline]
            fn $method $(<$generic: ?Sized + Serialize>)? (
                self, $($argument: $type),*
            ) -> Result<$returned, Probed<Variant>> {
                $(let _ = $argument;)*
                Err(Probed($probed))
            }
        )*
    };
}

type Never = Impossible<(), Probed<Variant>>;

impl Serializer for Probe {
    type Ok = ();
    type Error = Probed<Variant>;
    type SerializeSeq = Never;
    type SerializeTuple = Never;
    type SerializeTupleStruct = Never;
    type SerializeTupleVariant = Never;
    type SerializeMap = Never;
    type SerializeStruct = Never;
    type SerializeStructVariant = Never;

    end! {
        serialize_unit_variant(name: &'static str, index: u32, variant: &'static str) -> () = Some((index as usize, variant));
        serialize_newtype_variant(name: &'static str, index: u32, variant: &'static str, value: &T) <T> -> () = Some((index as usize, variant));
        serialize_tuple_variant(name: &'static str, index: u32, variant: &'static str, length: usize) -> Never = Some((index as usize, variant));
        serialize_struct_variant(name: &'static str, index: u32, variant: &'static str, length: usize) -> Never = Some((index as usize, variant));
        serialize_bool(value: bool) -> () = None;
        serialize_i8(value: i8) -> () = None;
        serialize_i16(value: i16) -> () = None;
        serialize_i32(value: i32) -> () = None;
        serialize_i64(value: i64) -> () = None;
        serialize_u8(value: u8) -> () = None;
        serialize_u16(value: u16) -> () = None;
        serialize_u32(value: u32) -> () = None;
        serialize_u64(value: u64) -> () = None;
        serialize_f32(value: f32) -> () = None;
        serialize_f64(value: f64) -> () = None;
        serialize_char(value: char) -> () = None;
        serialize_str(value: &str) -> () = None;
        serialize_bytes(value: &[u8]) -> () = None;
        serialize_none() -> () = None;
        serialize_some(value: &T) <T> -> () = None;
        serialize_unit() -> () = None;
        serialize_unit_struct(name: &'static str) -> () = None;
        serialize_newtype_struct(name: &'static str, value: &T) <T> -> () = None;
        serialize_seq(length: Option<usize>) -> Never = None;
        serialize_tuple(length: usize) -> Never = None;
        serialize_tuple_struct(name: &'static str, length: usize) -> Never = None;
        serialize_map(length: Option<usize>) -> Never = None;
        serialize_struct(name: &'static str, length: usize) -> Never = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::{Deserialize, Serialize};

    #[derive(Serialize, Deserialize)]
    enum Step {
        Tick,
        Send(u8),
        #[serde(rename = "receive")]
        Receive(u8, u8),
        Crash {
            node: u8,
        },
    }

    #[test]
    fn variants_of_an_enum_are_known_without_an_instance() {
        assert_eq!(variants::<Step>(), ["Tick", "Send", "receive", "Crash"]);
        let steps = [Step::Tick, Step::Send(1), Step::Receive(1, 2), Step::Crash { node: 3 }];
        assert_eq!(steps.each_ref().map(variant), [0, 1, 2, 3]);
    }

    #[test]
    fn other_types_have_one_kind() {
        assert_eq!((variants::<u8>(), variant(&7_u8)), (ONLY, 0));
        assert_eq!((variants::<(u8, String)>(), variant(&(7_u8, "x".to_owned()))), (ONLY, 0));
    }
}
