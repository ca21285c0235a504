//! All operations with fields from a range of numbers.

use crate::model::operation::rows::{Plain, Supplies, Supply, Visits};
use std::collections::BTreeSet;
use std::ops::Range;

/// The range of values of each field.
#[diagnostic::on_unimplemented(
    message = "expected a `Range<usize>`, found `{Self}`",
    note = "write `0..nodes as usize`, or a closure that returns such a range for the name of a field"
)]
pub trait Numbers {
    /// The range of the field with this name.
    fn of_field(&self, field: &'static str) -> Range<usize>;
}

impl Numbers for Range<usize> {
    #[inline]
    fn of_field(&self, _field: &'static str) -> Range<usize> {
        self.clone()
    }
}

#[diagnostic::do_not_recommend]
impl<F: Fn(&'static str) -> Range<usize>> Numbers for F {
    #[inline]
    fn of_field(&self, field: &'static str) -> Range<usize> {
        self(field)
    }
}

/// A field type with numbered values, so that all of them can be offered.
pub trait Numbered: Sized {
    /// The numbers of the possible values, for fields with the range `numbers`.
    #[inline]
    fn among(numbers: Range<usize>) -> Range<usize> {
        numbers
    }

    /// The value with this number, if it exists.
    fn numbered(number: usize) -> Option<Self>;

    /// The value with that number, for fields with the range `numbers`.
    #[inline]
    fn numbered_among(number: usize, numbers: Range<usize>) -> Option<Self> {
        let _ = numbers;
        Self::numbered(number)
    }

    /// Whether this value is possible for a field with the range `numbers`.
    fn is_among(&self, numbers: Range<usize>) -> bool
    where
        Self: PartialEq,
    {
        let value = |number| Self::numbered_among(number, numbers.clone());
        Self::among(numbers.clone()).any(|number| value(number).as_ref() == Some(self))
    }
}

macro_rules! are_numbered {
    ($($number:ty)*) => {
        $(impl Numbered for $number {
            #[inline]
            fn numbered(number: usize) -> Option<Self> {
                number.try_into().ok()
            }

            #[inline]
            fn is_among(&self, numbers: Range<usize>) -> bool {
                usize::try_from(*self).is_ok_and(|number| numbers.contains(&number))
            }
        })*
    };
}

are_numbered!(u8 u16 u32 u64 usize i8 i16 i32 i64);

impl Numbered for bool {
    fn among(_numbers: Range<usize>) -> Range<usize> {
        0..2
    }

    fn numbered(number: usize) -> Option<Self> {
        Some(number > 0)
    }
}

/// All sets of numbers from a range, beginning with the empty one.
impl<T: Numbered + Ord> Numbered for BTreeSet<T> {
    fn among(numbers: Range<usize>) -> Range<usize> {
        0..1 << T::among(numbers).len()
    }

    fn numbered(number: usize) -> Option<Self> {
        Self::numbered_among(number, 0..usize::BITS as usize)
    }

    fn numbered_among(number: usize, numbers: Range<usize>) -> Option<Self> {
        let members = T::among(numbers.clone()).enumerate();
        let members = members.filter(|(place, _)| number >> place & 1 != 0);
        members.map(|(_, member)| T::numbered_among(member, numbers.clone())).collect()
    }

    fn is_among(&self, numbers: Range<usize>) -> bool {
        self.iter().all(|member| member.is_among(numbers.clone()))
    }
}

/// Whether all fields of an operation are among `numbers`.
#[derive(Debug)]
pub struct Among<N> {
    numbers: N,
    /// The answer so far.
    #[doc(hidden)]
    pub are_all: bool,
}

impl<N> Among<N> {
    /// Before the first field.
    #[doc(hidden)]
    #[inline]
    pub fn new(numbers: N) -> Self {
        Self { numbers, are_all: true }
    }
}

impl<N: Numbers, T: Numbered + PartialEq> Visits<T, Plain> for Among<N> {
    #[inline]
    fn visit(&mut self, field: &'static str, value: &T) {
        self.are_all &= value.is_among(self.numbers.of_field(field));
    }
}

/// Maximum number of fields of an operation: even with two values each, 16 fields have 65,536 combinations.
const FIELDS_MAX: usize = 16;

/// Enumerates combinations of field values; the last field changes first.
#[derive(Debug)]
pub struct Every<N> {
    numbers: N,
    /// The fields of the current kind of operations; the first `known` are in use.
    fields: [Field; FIELDS_MAX],
    known: usize,
    /// Number of fields supplied for the current combination.
    supplied: usize,
}

#[derive(Default, Debug)]
struct Field {
    /// The remaining values, the current one first.
    values: Range<usize>,
    /// The requested range.
    numbers: Range<usize>,
}

/// A field has no possible value.
#[derive(Debug)]
pub struct NoValue;

impl<N> Supply for Every<N> {
    type Error = NoValue;
}

impl<N: Numbers, T: Numbered> Supplies<T, Plain> for Every<N> {
    #[inline]
    fn supply(&mut self, field: &'static str) -> Result<T, NoValue> {
        let place = self.supplied;
        self.supplied += 1;
        if place == self.known {
            let numbers = self.numbers.of_field(field);
            let values = T::among(numbers.clone());
            if values.is_empty() {
                return Err(NoValue);
            }
            self.fields[place] = Field { values, numbers };
            self.known += 1;
        }
        let Field { values, numbers } = &self.fields[place];
        T::numbered_among(values.start, numbers.clone()).ok_or(NoValue)
    }
}

impl<N> Every<N> {
    /// Starts with the first combination.
    #[doc(hidden)]
    #[inline]
    pub fn new(numbers: N) -> Self {
        Self { numbers, fields: Default::default(), known: 0, supplied: 0 }
    }

    /// Adds the operations that `make` creates for all combinations of field values. If a field has no values, there is
    /// no such operation.
    #[doc(hidden)]
    #[inline]
    pub fn make_all<O>(
        &mut self,
        all: &mut Vec<O>,
        make: impl Fn(&mut Self) -> Result<O, <Self as Supply>::Error>,
    ) {
        self.known = 0;
        self.supplied = 0;
        while let Ok(operation) = make(self) {
            all.push(operation);
            if !self.advance() {
                break;
            }
        }
    }

    /// Advances to the next combination. Returns false after the last.
    #[inline]
    fn advance(&mut self) -> bool {
        self.supplied = 0;
        while let Some(last) = self.known.checked_sub(1) {
            let values = &mut self.fields[last].values;
            values.start += 1;
            if values.start < values.end {
                return true;
            }
            self.known = last;
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A type whose values are numbered by the model.
    #[derive(PartialEq, Debug)]
    struct Even(usize);

    impl Numbered for Even {
        fn numbered(number: usize) -> Option<Self> {
            number.is_multiple_of(2).then_some(Self(number))
        }
    }

    #[test]
    fn values_out_of_range_are_noticed() {
        assert!(2_u8.is_among(0..3) && !3_u8.is_among(0..3) && !0_usize.is_among(1..3));
        assert!(!(-1_i32).is_among(0..3) && !u64::MAX.is_among(0..3));
        assert!(true.is_among(0..0));
        let set = |members: &[u8]| members.iter().copied().collect::<BTreeSet<_>>();
        assert!(set(&[]).is_among(0..3) && set(&[0, 2]).is_among(0..3));
        assert!(!set(&[0, 3]).is_among(0..3));
        assert!(Even(2).is_among(0..3) && !Even(4).is_among(0..3) && !Even(1).is_among(0..3));
    }

    #[test]
    fn each_field_can_have_a_range_of_its_own() {
        let mut among = Among::new(|field| if field == "key" { 0..2 } else { 5..9 });
        Visits::<u8>::visit(&mut among, "key", &1);
        Visits::<u8>::visit(&mut among, "value", &5);
        assert!(among.are_all);
        Visits::<u8>::visit(&mut among, "key", &5);
        Visits::<u8>::visit(&mut among, "value", &5);
        assert!(!among.are_all);
    }
}
