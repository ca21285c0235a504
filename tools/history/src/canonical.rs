//! Canonical forms of JSON values, so that equal ones have the same text: `1` and `1.0`, or objects with different
//! field orders.

use crate::values::{escaped, scalar};
use serde_json::{Map, Number, Value};

/// Outside -2^63 to 2^64, JSON parsers do not represent integers exactly.
const EXACT_START: f64 = -9_223_372_036_854_775_808.0;
const EXACT_END: f64 = 18_446_744_073_709_551_616.0;

/// The canonical form of a JSON value.
///
/// # Errors
/// If a number is so large that another number could have the same form.
pub(super) fn of_json(value: Value) -> Result<Value, String> {
    Ok(match value {
        Value::Number(number) => match number.as_f64() {
            Some(float) if number.is_f64() && (float <= EXACT_START || float >= EXACT_END) => {
                return Err(format!(
                    "the number {number} is too large to compare exactly: write it as a string"
                ));
            }
            _ if number.is_f64() => decimal(&number.to_string()).unwrap_or(Value::Number(number)),
            _ => Value::Number(number),
        },
        Value::String(text) => escaped(text).into(),
        Value::Array(all) => all.into_iter().map(of_json).collect::<Result<_, _>>()?,
        Value::Object(fields) => {
            let fields =
                fields.into_iter().map(|(name, value)| Ok((escaped(name), of_json(value)?)));
            Value::Object(keys_sorted(fields.collect::<Result<_, String>>()?))
        }
        other => other,
    })
}

/// The object with its fields in alphabetical order.
pub(super) fn keys_sorted(mut fields: Map<String, Value>) -> Map<String, Value> {
    if !fields.keys().is_sorted() {
        fields.sort_keys();
    }
    fields
}

/// The canonical form of a 64-bit floating-point number. `None` if it is not finite.
pub(super) fn float(number: f64) -> Option<Value> {
    // The shortest notation of a large whole number would be another integer.
    decimal(&if number.fract() == 0.0 { format!("{number:.0}") } else { format!("{number:e}") })
}

/// The canonical form of a decimal number of any length: an integer if possible, and a [`scalar`] if no JSON number
/// represents it exactly. `None` if the text is not a number.
pub(super) fn decimal(text: &str) -> Option<Value> {
    if let Ok(number) = text.parse::<i64>() {
        return Some(number.into());
    }
    let (sign, digits) = match text.strip_prefix('-') {
        Some(digits) => ("-", digits),
        None => ("", text.strip_prefix('+').unwrap_or(text)),
    };
    let (digits, power) = digits.split_once(['e', 'E']).unwrap_or((digits, "0"));
    let power: i32 = power.parse().ok()?;
    let (whole, part) = digits.split_once('.').unwrap_or((digits, ""));
    if whole.is_empty() || !whole.bytes().chain(part.bytes()).all(|it| it.is_ascii_digit()) {
        return None;
    }
    // The digits without leading and trailing zeros, and the position of the decimal point.
    let digits = format!("{whole}{part}");
    let leading = digits.len() - digits.trim_start_matches('0').len();
    let point = i64::from(power) + whole.len() as i64 - leading as i64;
    let digits = digits.trim_matches('0');
    if digits.is_empty() {
        return Some(0.into());
    }
    let zeros = point - digits.len() as i64;
    if (0..=400).contains(&zeros) {
        let integer = format!("{sign}{digits}{}", "0".repeat(zeros as usize));
        let number = integer.parse::<i64>().map(Value::from);
        let number = number.or_else(|_| integer.parse::<u64>().map(Value::from));
        return Some(number.unwrap_or_else(|_| scalar(&integer)));
    }
    let exact = format!("{sign}0.{digits}e{point}");
    let float = exact.parse::<f64>().ok().and_then(Number::from_f64);
    // The float is exact if its shortest notation has the same digits.
    let is_all = |float: &Number| {
        let shortest = format!("{:e}", float.as_f64().unwrap_or_default());
        let (shortest, _) = shortest.split_once('e').unwrap_or((&shortest, ""));
        shortest.trim_start_matches('-').replace('.', "") == digits
    };
    Some(float.filter(is_all).map_or_else(|| scalar(&(exact + "M")), Value::Number))
}

/// A ratio in its lowest terms. `None` if the text is not a ratio.
pub(super) fn ratio(one: &str, by: &str) -> Option<Value> {
    let (one, by) = (one.parse::<i64>().ok()?, by.parse::<i64>().ok()?);
    let (mut divisor, mut rest) = (one.unsigned_abs(), by.unsigned_abs());
    while rest != 0 {
        (divisor, rest) = (rest, divisor % rest);
    }
    let divisor = i64::try_from(divisor).ok().filter(|_| by > 0)?;
    let (one, by) = (one / divisor, by / divisor);
    Some(if by == 1 { one.into() } else { scalar(&format!("{one}/{by}")) })
}
