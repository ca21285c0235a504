//! A protocol's own words for its epochs.

/// How a protocol writes an epoch, as in `term 2` or `ballot 3.1`.
#[derive(Clone, Copy, Debug)]
pub struct Epochs {
    /// Its word for an epoch, such as `term`.
    pub word: &'static str,
    /// The name of the epoch with this number, such as `3.1`.
    pub name: fn(u64) -> String,
}

impl Default for Epochs {
    fn default() -> Self {
        Self { word: Self::USUAL_WORD, name: |epoch| epoch.to_string() }
    }
}

impl Epochs {
    /// The word of a protocol without one of its own.
    pub const USUAL_WORD: &str = "epoch";

    /// The name of an epoch, unless the protocol writes it as usual, as in `epoch 2`.
    pub fn own_name(&self, epoch: i64) -> Option<String> {
        let name = (self.name)(epoch.try_into().ok()?);
        (self.word != Self::USUAL_WORD || name != epoch.to_string()).then_some(name)
    }
}
