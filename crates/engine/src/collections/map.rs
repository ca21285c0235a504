//! A map over few keys.

use crate::collections::Small;
use crate::collections::narrow::Narrow;
use crate::symmetry;
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::ops::Index;

/// A map whose keys are numbers below `N`, as an array of values. It is used like a
/// [`BTreeMap`](std::collections::BTreeMap), but its iterators return keys by value.
pub struct Map<K, V, const N: usize> {
    values: [Option<V>; N],
    keys: PhantomData<fn() -> K>,
}

impl<K: Small, V, const N: usize> Map<K, V, N> {
    /// The empty map.
    #[inline]
    pub const fn new() -> Self {
        Self { values: [const { None }; N], keys: PhantomData }
    }

    /// Sets the value of a key, and returns the old one.
    ///
    /// # Panics
    /// If the number of the key is `N` or more.
    #[inline]
    #[track_caller]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.place(key).replace(value)
    }

    #[inline]
    #[track_caller]
    fn place(&mut self, key: K) -> &mut Option<V> {
        assert!(key.number() < N, "a Map of {N} has no key {}", key.number());
        &mut self.values[key.number()]
    }

    /// Removes a key, and returns its value.
    #[inline]
    pub fn remove(&mut self, key: &K) -> Option<V> {
        self.values.get_mut(key.number())?.take()
    }

    /// The value of a key.
    #[inline]
    pub fn get(&self, key: &K) -> Option<&V> {
        self.values.get(key.number())?.as_ref()
    }

    /// The value of a key, for modification.
    #[inline]
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.values.get_mut(key.number())?.as_mut()
    }

    /// Whether a key has a value.
    #[inline]
    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }

    /// The entry of a key, with or without a value.
    ///
    /// # Panics
    /// If the number of the key is `N` or more.
    #[inline]
    #[track_caller]
    pub fn entry(&mut self, key: K) -> Entry<'_, V> {
        Entry(self.place(key))
    }

    /// Number of keys with a value.
    #[inline]
    pub fn len(&self) -> usize {
        self.values.iter().flatten().count()
    }

    /// Whether no key has a value.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.values.iter().all(Option::is_none)
    }

    /// Removes all keys.
    pub fn clear(&mut self) {
        *self = Self::new();
    }

    /// Keeps only keys for which `is_kept` returns true.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&K, &mut V) -> bool) {
        for (number, place) in self.values.iter_mut().enumerate() {
            if place.as_mut().is_some_and(|value| !is_kept(&K::numbered(number), value)) {
                *place = None;
            }
        }
    }

    /// The keys with their values, in ascending order.
    #[inline]
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (K, &V)> + Clone {
        let values = self.values.iter().enumerate();
        values.filter_map(|(number, value)| Some((K::numbered(number), value.as_ref()?)))
    }

    /// The keys with their values for modification, in ascending order.
    #[inline]
    pub fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = (K, &mut V)> {
        let values = self.values.iter_mut().enumerate();
        values.filter_map(|(number, value)| Some((K::numbered(number), value.as_mut()?)))
    }

    /// The keys, in ascending order.
    #[inline]
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    /// The values, in the order of their keys.
    #[inline]
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.values.iter().flatten()
    }

    /// The values for modification, in the order of their keys.
    #[inline]
    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> {
        self.values.iter_mut().flatten()
    }
}

/// The place of a key in a [`Map`].
#[derive(Debug)]
pub struct Entry<'m, V>(&'m mut Option<V>);

impl<'m, V> Entry<'m, V> {
    /// Returns the value of the key. If it has none, inserts `value` first.
    #[inline]
    pub fn or_insert(self, value: V) -> &'m mut V {
        self.0.get_or_insert(value)
    }

    /// Returns the value of the key. If it has none, inserts the default first.
    #[inline]
    pub fn or_default(self) -> &'m mut V
    where
        V: Default,
    {
        self.0.get_or_insert_with(V::default)
    }

    /// Changes the value of the key, if it has one.
    #[inline]
    #[must_use]
    pub fn and_modify(self, change: impl FnOnce(&mut V)) -> Self {
        if let Some(value) = &mut *self.0 {
            change(value);
        }
        self
    }
}

impl<K: Small, V, const N: usize> Index<&K> for Map<K, V, N> {
    type Output = V;

    #[inline]
    #[track_caller]
    fn index(&self, key: &K) -> &V {
        let Some(value) = self.get(key) else { panic!("key {} has no value", key.number()) };
        value
    }
}

impl<K, V: Clone, const N: usize> Clone for Map<K, V, N> {
    #[inline]
    fn clone(&self) -> Self {
        Self { values: self.values.clone(), keys: PhantomData }
    }
}

impl<K, V: Copy, const N: usize> Copy for Map<K, V, N> {}

impl<K: Small, V, const N: usize> Default for Map<K, V, N> {
    #[inline]
    fn default() -> Self {
        Self::new()
    }
}

impl<K, V: PartialEq, const N: usize> PartialEq for Map<K, V, N> {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        self.values == other.values
    }
}

impl<K, V: Eq, const N: usize> Eq for Map<K, V, N> {}

impl<K: Small + Ord, V: PartialOrd, const N: usize> PartialOrd for Map<K, V, N> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.iter().partial_cmp(other.iter())
    }
}

impl<K: Small + Ord, V: Ord, const N: usize> Ord for Map<K, V, N> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other.iter())
    }
}

impl<K, V: Hash, const N: usize> Hash for Map<K, V, N> {
    #[inline]
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let mut narrow = Narrow::new(hasher);
        let mut unchanged = &self.values[..];
        if let Some(numbers) = symmetry::numbers_of::<K>() {
            let mut moved = numbers.map(|_| None);
            for (value, new) in unchanged.iter().zip(numbers) {
                moved[usize::from(new)] = value.as_ref();
            }
            for value in moved {
                value.hash(&mut narrow);
            }
            unchanged = &unchanged[N.min(numbers.len())..];
        }
        for value in unchanged {
            value.hash(&mut narrow);
        }
        narrow.end();
    }
}

impl<K: Small + fmt::Debug, V: fmt::Debug, const N: usize> fmt::Debug for Map<K, V, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K: Small, V, const N: usize> Extend<(K, V)> for Map<K, V, N> {
    #[track_caller]
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Small, V, const N: usize> FromIterator<(K, V)> for Map<K, V, N> {
    #[track_caller]
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Small, V, const N: usize, const M: usize> From<[(K, V); M]> for Map<K, V, N> {
    #[track_caller]
    fn from(entries: [(K, V); M]) -> Self {
        Self::from_iter(entries)
    }
}

impl<K: Small + Serialize, V: Serialize, const N: usize> Serialize for Map<K, V, N> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.iter())
    }
}

impl<'de, K, V, const N: usize> Deserialize<'de> for Map<K, V, N>
where
    K: Small + Deserialize<'de>,
    V: Deserialize<'de>,
{
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader<K, V, const N: usize>(PhantomData<(K, V)>);

        impl<'de, K, V, const N: usize> Visitor<'de> for Reader<K, V, N>
        where
            K: Small + Deserialize<'de>,
            V: Deserialize<'de>,
        {
            type Value = Map<K, V, N>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "a map of {N} keys at most")
            }

            fn visit_map<A: MapAccess<'de>>(
                self,
                mut entries: A,
            ) -> Result<Map<K, V, N>, A::Error> {
                let mut map = Map::new();
                while let Some((key, value)) = entries.next_entry::<K, V>()? {
                    if key.number() >= N {
                        return Err(Error::custom(format!("expected keys below {N}")));
                    }
                    map.insert(key, value);
                }
                Ok(map)
            }
        }

        deserializer.deserialize_map(Reader(PhantomData))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use highwater_base::dice::Dice;
    use std::collections::BTreeMap;

    #[test]
    fn a_map_behaves_like_a_btree_map() {
        let mut dice = Dice::new(1, 1);
        let mut map = Map::<u8, u32, 7>::new();
        let mut standard = BTreeMap::new();
        let mut before = map;
        let mut standard_before = standard.clone();
        for value in 0..10_000 {
            let key = dice.below(7) as u8;
            match dice.below(5) {
                0 | 1 => assert_eq!(map.remove(&key), standard.remove(&key)),
                2 if key == 0 => {
                    before = map;
                    standard_before = standard.clone();
                    map.retain(|key, value| (u32::from(*key) + *value) % 2 == 0);
                    standard.retain(|key, value| (u32::from(*key) + *value) % 2 == 0);
                }
                3 => {
                    *map.entry(key).and_modify(|one| *one += 1).or_default() += 1;
                    *standard.entry(key).and_modify(|one| *one += 1).or_default() += 1;
                }
                _ => assert_eq!(map.insert(key, value), standard.insert(key, value)),
            }
            assert_eq!(map.get(&key), standard.get(&key));
            assert_eq!((map.len(), map.is_empty()), (standard.len(), standard.is_empty()));
            assert!(map.iter().eq(standard.iter().map(|(&key, value)| (key, value))));
            assert_eq!(map.cmp(&before), standard.cmp(&standard_before));
        }
        assert_eq!(format!("{map:?} {map:#?}"), format!("{standard:?} {standard:#?}"));
        let json = serde_json::to_string(&map).unwrap();
        assert_eq!(json, serde_json::to_string(&standard).unwrap());
        assert_eq!(serde_json::from_str::<Map<u8, u32, 7>>(&json).unwrap(), map);
    }

    #[test]
    fn large_keys_are_refused_and_absent() {
        let mut map = Map::<u8, bool, 2>::from([(1, true)]);
        assert_eq!((map.remove(&2), map.get(&2), map[&1]), (None, None, true));
        let error = serde_json::from_str::<Map<u8, bool, 2>>(r#"{"2": true}"#).unwrap_err();
        assert!(error.to_string().contains("below 2"), "{error}");
        let panic = std::panic::catch_unwind(move || map.insert(2, true)).unwrap_err();
        assert!(panic.downcast::<String>().unwrap().contains("no key 2"));
    }
}
