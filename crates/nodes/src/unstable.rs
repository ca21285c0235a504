//! Hooks that Highwater's crates share. **Unstable:** any release may change or remove them.

use crate::api::call::Call;

/// Declares the values of the option `NAME`.
pub const OPTION_VALUES: Call = Call(r#".varying("NAME", [...])"#);
/// Shows the nodes that the controller may elect.
pub const ELECTABLE: Call = Call("`.with_electable::<Controller>()`");
/// Claims that a leader with a small ISR appends nothing.
pub const REFUSING_BELOW_MIN_INSYNC: Call = Call("`.refusing_below_min_insync()`");
