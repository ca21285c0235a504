//! The size of long tests: small by default, and full with `HIGHWATER_FULL=1`.

/// Returns `quick`, or `full` if tests run at full size.
///
/// # Panics
/// If the variable is neither 0 nor 1.
pub fn sized<T>(quick: T, full: T) -> T {
    if is_full() { full } else { quick }
}

/// Whether tests run at full size.
///
/// # Panics
/// If the variable is neither 0 nor 1.
pub fn is_full() -> bool {
    let value = std::env::var_os("HIGHWATER_FULL").unwrap_or_default();
    assert!(value.is_empty() || value == "0" || value == "1", "HIGHWATER_FULL is 0 or 1");
    value == "1"
}
