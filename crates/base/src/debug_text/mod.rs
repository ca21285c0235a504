//! Makes `Debug` texts readable: shortens messages, and finds the fields in which two texts differ.
//!
//! Any text is accepted, since a `Debug` can be handwritten. One without the usual structure is only cut.

mod compare;
mod message;
mod shorten;
#[doc(hidden)]
pub mod syntax;

pub use compare::{changes, changes_of, differences, exact_differences};
pub use message::brief;
pub use shorten::{beginning_of, outline};
pub use syntax::{member, name};

/// Length of a message that fits a line beside its sender and receiver.
const LINE: usize = 76;
/// Length of a message that fits two lines.
const TWO_LINES: usize = 160;
/// Brackets that are nested deeper are not looked into.
const DEPTH_MAX: usize = 6;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dice::Dice;

    #[test]
    fn any_text_is_accepted_and_gets_short() {
        let pieces =
            ["(", ")", "{", "}", "[", "]", "\"", "\\", ", ", " ", "msg: ", "Msg", "é", "a {"];
        let mut dice = Dice::new(0, 0);
        for _ in 0..5_000 {
            let mut text = || (0..dice.below(90)).map(|_| dice.pick(&pieces)).collect::<String>();
            let (one, other) = (text(), text());
            assert!(brief(&one).chars().count() <= TWO_LINES, "{one}");
            assert!(changes(&one, &one).is_none_or(|all| all.is_empty()), "{one}");
            let _ = (changes(&one, &other), differences(&one, &other));
        }
        assert_eq!(beginning_of(&[1; 1000], 5), "[1, 1, …");
    }
}
