//! Messages and timers as steps name them: by content, so that a name survives the removal of earlier steps.

use crate::interface::shape::{kind_by_text, kind_by_variant};
use highwater_base::debug_text::beginning_of;
use highwater_engine::symmetry::digest;
use highwater_invariants::Stamped;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::any::Any;
use std::borrow::Cow;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};

/// A message in a [`Step`](crate::Step). Files have its `Debug` text.
///
/// If no such message is in flight, the step takes the most similar one that begins with the same word. So a scenario
/// goes on after an epoch or a field has changed, and `"Append"` is enough in a handwritten one.
pub struct MessageName {
    shared: Arc<Shared<dyn Content>>,
    /// Whether it was the oldest of its link when the step was offered. Fairness needs that.
    pub(crate) is_oldest: bool,
    /// Whether it is a duplicate in flight on a FIFO link, and so outside the link's order.
    pub(crate) is_copy: bool,
}

struct Shared<C: ?Sized> {
    /// A cache of [`MessageName::kind`]; 0 until its first call.
    kind: AtomicU32,
    content: C,
}

/// A message of any type, or its text.
trait Content: Any + Debug + Send + Sync {
    /// `None` for a text.
    fn message(&self) -> Option<&dyn Any>;
    fn equals(&self, other: &dyn Content) -> bool;
    fn digest(&self, is_renamed: bool) -> u128;

    /// The kind, if it is known without the text.
    fn kind(&self) -> Option<u32> {
        None
    }
}

impl<M: Eq + Hash + Debug + Send + Sync + 'static> Content for Stamped<M> {
    fn message(&self) -> Option<&dyn Any> {
        Some(&**self)
    }

    fn kind(&self) -> Option<u32> {
        kind_by_variant(&**self)
    }

    fn equals(&self, other: &dyn Content) -> bool {
        (other as &dyn Any).downcast_ref::<Self>().is_some_and(|other| **other == **self)
    }

    fn digest(&self, is_renamed: bool) -> u128 {
        if is_renamed { digest(&**self) } else { Stamped::digest(self, digest) }
    }
}

/// A message of real code, which is compared by its text.
struct ByText<M>(M, OnceLock<String>);

impl<M: Debug> ByText<M> {
    fn text(&self) -> &str {
        self.1.get_or_init(|| format!("{:?}", self.0))
    }
}

impl<M: Debug> Debug for ByText<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.text())
    }
}

impl<M: Debug + Send + Sync + 'static> Content for ByText<M> {
    fn message(&self) -> Option<&dyn Any> {
        Some(&self.0)
    }

    fn equals(&self, other: &dyn Content) -> bool {
        (other as &dyn Any).downcast_ref::<Self>().is_some_and(|other| other.text() == self.text())
    }

    fn digest(&self, _is_renamed: bool) -> u128 {
        digest(&self.text())
    }
}

/// The name in a file.
struct Text(String);

impl Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Content for Text {
    fn message(&self) -> Option<&dyn Any> {
        None
    }

    fn equals(&self, _other: &dyn Content) -> bool {
        false
    }

    fn digest(&self, _is_renamed: bool) -> u128 {
        digest(&self.0)
    }
}

/// Stands for any message that differs from the others with its flag. It sets that flag if its content would matter.
struct StandIn(Arc<AtomicBool>);

impl StandIn {
    fn note_read(&self) {
        self.0.store(true, Relaxed);
    }
}

impl Debug for StandIn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.note_read();
        f.write_str("StandIn")
    }
}

impl Content for StandIn {
    fn message(&self) -> Option<&dyn Any> {
        self.note_read();
        None
    }

    fn equals(&self, other: &dyn Content) -> bool {
        let other = (other as &dyn Any).downcast_ref::<Self>();
        if !other.is_some_and(|it| Arc::ptr_eq(&it.0, &self.0)) {
            self.note_read();
        }
        false
    }

    fn digest(&self, _is_renamed: bool) -> u128 {
        self.note_read();
        0
    }
}

impl MessageName {
    fn new(content: impl Content) -> Self {
        Self {
            shared: Arc::new(Shared { kind: AtomicU32::new(0), content }),
            is_oldest: false,
            is_copy: false,
        }
    }

    pub(crate) fn of<M: Eq + Hash + Debug + Send + Sync + 'static>(message: M) -> Self {
        Self::new(Stamped::new(message))
    }

    pub(crate) fn by_text<M: Debug + Send + Sync + 'static>(message: M) -> Self {
        Self::new(ByText(message, OnceLock::new()))
    }

    pub(crate) fn of_text(text: String) -> Self {
        Self::new(Text(text))
    }

    /// A [`StandIn`]. It must be older than the real messages of its link, because the older of two compares them.
    pub(crate) fn stand_in(is_read: Arc<AtomicBool>) -> Self {
        Self::new(StandIn(is_read))
    }

    /// A number that messages of one kind share.
    #[inline]
    pub(crate) fn kind(&self) -> u32 {
        let kind = &self.shared.kind;
        if kind.load(Relaxed) == 0 {
            kind.store(self.shared.content.kind().unwrap_or_else(|| kind_by_text(self)), Relaxed);
        }
        kind.load(Relaxed)
    }

    /// The message; `None` if the step was read from a file.
    pub(crate) fn get<M: 'static>(&self) -> Option<&M> {
        self.shared.content.message()?.downcast_ref()
    }

    pub(crate) fn digest(&self, is_renamed: bool) -> u128 {
        self.shared.content.digest(is_renamed)
    }

    /// Whether both are messages, and equal.
    #[inline]
    pub(crate) fn is_message(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.shared, &other.shared)
            || self.shared.content.equals(&other.shared.content)
    }

    /// How much this message resembles `text`; `None` if it begins with another word. Numbers count last, because they
    /// are what changes when earlier steps are removed.
    pub(crate) fn similarity(&self, text: &str) -> Option<(bool, usize, usize)> {
        fn words(text: &str) -> impl Iterator<Item = &str> {
            text.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
                .filter(|it| !it.is_empty())
        }
        fn stem(word: &str) -> &str {
            word.trim_end_matches(|letter: char| letter.is_ascii_digit())
        }
        // Further words have no counterpart in `text`.
        let own = beginning_of(self, 4 * text.len() + 256);
        let pairs = || words(&own).zip(words(text));
        let alike = pairs().take_while(|(one, other)| stem(one) == stem(other)).count();
        let equal = pairs().filter(|(one, other)| one == other).count();
        (alike > 0 || own == text).then_some((own == text, alike, equal))
    }
}

impl Clone for MessageName {
    #[inline]
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared), ..*self }
    }

    /// Skips the atomic reference count if both share the message, as they usually do.
    #[inline]
    fn clone_from(&mut self, other: &Self) {
        if !Arc::ptr_eq(&self.shared, &other.shared) {
            self.shared = Arc::clone(&other.shared);
        }
        self.is_oldest = other.is_oldest;
        self.is_copy = other.is_copy;
    }
}

impl PartialEq for MessageName {
    fn eq(&self, other: &Self) -> bool {
        let has_text =
            || self.shared.content.message().and(other.shared.content.message()).is_none();
        self.is_message(other) || has_text() && format!("{self:?}") == format!("{other:?}")
    }
}

impl Eq for MessageName {}

impl Hash for MessageName {
    /// Writes nothing: a message equals its text, and formatting is slow.
    fn hash<H: Hasher>(&self, _hasher: &mut H) {}
}

impl Debug for MessageName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", &self.shared.content)
    }
}

impl Serialize for MessageName {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{self:?}"))
    }
}

impl<'de> Deserialize<'de> for MessageName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(Self::of_text)
    }
}

/// A timer in a [`Step`](crate::Step).
#[derive(Clone, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TimerName {
    pub(crate) name: Cow<'static, str>,
    /// Whether no timer of its node had been set for longer when the step was offered. Fairness needs that.
    #[serde(skip)]
    pub(crate) is_oldest: bool,
}

impl TimerName {
    /// The name that [`Io::set_timer`](crate::Io::set_timer) has given.
    pub fn as_str(&self) -> &str {
        &self.name
    }
}

impl PartialEq for TimerName {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Hash for TimerName {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.name.hash(hasher);
    }
}

impl Debug for TimerName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.name.fmt(f)
    }
}
