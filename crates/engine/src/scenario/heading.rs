//! The part of a scenario file that names its model.

use crate::migrate::implied_model;
use serde::de::{self, Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::Value;
use std::fmt;

/// The fields that name the model of a file.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Heading {
    /// The format, if it has one.
    format: Option<Value>,
    /// The model, if it names one.
    pub model: Option<Value>,
}

impl Heading {
    /// Reads the heading of a scenario file. Errors in the rest are reported by the full parser.
    pub fn of(text: &str) -> Self {
        let mut heading = Self::default();
        // Parsing stops with an error as soon as both fields are known.
        let _ = serde_json::Deserializer::from_str(text).deserialize_map(Top(&mut heading));
        heading.model = heading.model.or_else(|| implied_model(heading.format.as_ref()?));
        heading
    }
}

/// Reads the top-level fields until both fields of the heading are known; these usually come first.
struct Top<'h>(&'h mut Heading);

impl<'de> Visitor<'de> for Top<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<(), A::Error> {
        let Self(heading) = self;
        while let Some(name) = object.next_key::<String>()? {
            match name.as_str() {
                "format" => heading.format = object.next_value()?,
                "model" => heading.model = object.next_value()?,
                _ => drop(object.next_value::<IgnoredAny>()?),
            }
            if heading.format.is_some() && heading.model.is_some() {
                return Err(de::Error::custom("the heading is complete"));
            }
        }
        Ok(())
    }
}
