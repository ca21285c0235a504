//! A JSON object whose fields have one type.

use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

/// Rows with their names, in order.
#[derive(Default)]
pub(crate) struct Named<T>(Vec<(String, T)>);

impl<T> Named<T> {
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &T)> {
        self.0.iter().map(|(name, row)| (name.as_str(), row))
    }

    pub(crate) fn get(&self, name: &str) -> Option<&T> {
        self.iter().find(|&(other, _)| other == name).map(|(_, row)| row)
    }

    pub(crate) const fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn names_where(&self, condition: impl Fn(&T) -> bool) -> Vec<&str> {
        self.iter().filter(|(_, row)| condition(row)).map(|(name, _)| name).collect()
    }

    /// The width of a column with the names, at least `least`.
    pub(crate) fn width(&self, least: usize) -> usize {
        self.iter().map(|(name, _)| name.len()).fold(least, usize::max)
    }
}

impl<T: DeserializeOwned> Named<T> {
    /// Those fields of an object that have this type.
    pub(crate) fn among(object: &Value) -> Self {
        let fields = object.as_object().into_iter().flatten();
        fields.filter_map(|(name, row)| Some((name, T::deserialize(row).ok()?))).collect()
    }
}

impl<T> IntoIterator for Named<T> {
    type Item = (String, T);
    type IntoIter = std::vec::IntoIter<(String, T)>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<N: Into<String>, T> FromIterator<(N, T)> for Named<T> {
    fn from_iter<I: IntoIterator<Item = (N, T)>>(rows: I) -> Self {
        Self(rows.into_iter().map(|(name, row)| (name.into(), row)).collect())
    }
}

impl<T: Serialize> Serialize for Named<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.iter())
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Named<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let row = |(name, row)| match serde_json::from_value(row) {
            Ok(row) => Ok((name, row)),
            Err(why) => Err(D::Error::custom(format!("{name}: {why}"))),
        };
        Map::deserialize(deserializer)?.into_iter().map(row).collect()
    }
}
