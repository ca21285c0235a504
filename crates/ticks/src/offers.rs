//! Selects the operations that a model of a simulated group offers.

use crate::HasFields;
use highwater_engine::model::{Class, Operation};

/// The selection of offered operations.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Offers {
    /// Number of keys that are written and read.
    pub keys: u16,
    /// Faults can affect only this many messages in flight: the first to arrive.
    pub messages: u16,
    /// Longest delay of a message, in ticks.
    pub delay_ticks_max: u16,
    /// Excluded kinds of operations, a bit each.
    pub left_out: u32,
}

/// The last six kinds of operations, a bit each: faults of single messages, and of one direction of a link.
pub const OF_NETWORK: u32 = 0b11_1111 << 11;

impl Offers {
    /// All kinds of operations.
    pub const ALL: Self = Self { keys: 2, messages: 4, delay_ticks_max: 2, left_out: 0 };
    /// One key, and no operations of [`OF_NETWORK`].
    pub const OF_NODES: Self =
        Self { keys: 1, messages: 1_000, delay_ticks_max: 1, left_out: OF_NETWORK };

    /// Offers only the kinds that `is_offered` accepts.
    #[must_use]
    pub fn of_kinds<O: Operation>(self, is_offered: impl Fn(Class) -> bool) -> Self {
        let left_out = (0..O::kinds().len()).filter(|&kind| !is_offered(Class(kind)));
        Self { left_out: left_out.fold(0, |all, kind| all | 1 << kind), ..self }
    }

    /// Raises the limits so that these operations are within them.
    #[must_use]
    pub fn with_room_for<O: HasFields>(mut self, operations: &[O]) -> Self {
        for operation in operations {
            let number = |field| operation.sum(|name| name == field) as u16;
            self.keys = self.keys.max(number("key") + 1);
            self.delay_ticks_max = self.delay_ticks_max.max(number("ticks"));
        }
        self
    }

    /// Whether any fault in [`OF_NETWORK`] is offered.
    #[inline]
    pub const fn has_faults_of_network(self) -> bool {
        self.left_out & OF_NETWORK != OF_NETWORK
    }
}

/// Adds operations of the type `Op` to a list, row by row. A row has a kind, its fields, and optionally a condition. A
/// field with `in` loops over the given values; the last field is the innermost loop. A field without `in` takes the
/// variable of the same name. Kinds in the bit mask after `unless` are skipped.
#[doc(hidden)]
#[macro_export]
macro_rules! offer {
    ($list:ident, unless $left_out:expr; $($rows:tt)*) => {
        $crate::offer! { $list of Op, unless $left_out; $($rows)* }
    };
    ($list:ident of $Operation:ident, unless $left_out:expr; $($kind:ident { $($field:ident $(in $values:expr)?),* } $(if $condition:expr)?;)*) => {$(
        'row: {
            $crate::offer!(@each $($field $(in $values)?,)* {
                let operation = $Operation::$kind { $($field),* };
                if $left_out >> operation.kind().0 & 1 != 0 {
                    break 'row;
                }
                $(if $condition)? {
                    $list.push(operation);
                }
            });
        }
    )*};
    // For each link from `$node`: heal it if it is cut, else cut it.
    ($list:ident, unless $left_out:expr, links of $node:ident in $hosts:expr) => {
        for peer in $hosts.peers($node) {
            $crate::offer! { $list, unless $left_out;
                HealLink { $node, peer } if $hosts.network.is_cut($node, peer);
                CutLink { $node, peer } if !$hosts.network.is_cut($node, peer);
            }
        }
    };
    (@each $field:ident, $($rest:tt)*) => { $crate::offer!(@each $($rest)*) };
    (@each $field:ident in $values:expr, $($rest:tt)*) => {
        for $field in Clone::clone(&$values) {
            $crate::offer!(@each $($rest)*);
        }
    };
    (@each $body:block) => { $body };
}
