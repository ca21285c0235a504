//! The default name of a model.

use highwater_base::text::lasting;
use std::any::type_name;

/// The name of a type as commands and files write it: `two-phase-commit` for `TwoPhaseCommit`.
pub(crate) fn name_of<T: ?Sized>() -> &'static str {
    lasting(spelled(type_name::<T>()))
}

/// The last part of a type's path, in kebab case.
fn spelled(path: &str) -> String {
    let (path, _) = path.split_once('<').unwrap_or((path, ""));
    let name = path.rsplit("::").next().unwrap_or(path);
    let mut spelled = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !spelled.is_empty() {
            spelled.push('-');
        }
        spelled.extend(letter.to_lowercase());
    }
    spelled
}

#[cfg(test)]
mod tests {
    use super::*;

    struct TwoPhaseCommit<T>(T);

    #[test]
    fn a_model_is_named_after_its_type() {
        assert_eq!(name_of::<TwoPhaseCommit<Vec<u8>>>(), "two-phase-commit");
        assert!(std::ptr::eq(name_of::<TwoPhaseCommit<u8>>(), name_of::<TwoPhaseCommit<u8>>()));
    }
}
