//! Clones into an existing value.

/// Implements `Clone` with a `clone_from` that overwrites each field in place.
///
/// An engine that copies a million states a second must not allocate memory for them. Fields in `copied` are lists of
/// `Copy` values; fields in `plain` are arrays of such values; fields in `each` are other lists,
/// whose length rarely changes; all others are `cloned`. A missing field is a compile error.
#[macro_export]
macro_rules! clone_in_place {
    (@field $own:expr, $other:expr) => { $own.clone_from(&$other) };
    (@field $own:expr, $other:expr, copied) => {
        $own.clear();
        // Most lists of a small state are empty.
        if !$other.is_empty() {
            $own.extend($other.as_slice());
        }
    };
    (@field $own:expr, $other:expr, each) => {
        if $own.len() == $other.len() {
            for (place, own) in $own.iter_mut().enumerate() {
                own.clone_from(&$other[place]);
            }
        } else {
            $own.clone_from(&$other);
        }
    };
    ($type:ident $(<$parameter:ident: $bound:ident>)?: $(plain { $($plain:ident),* $(,)? })?
        copied { $($copied:ident),* $(,)? } $(each { $($each:ident),* })? cloned { $($cloned:ident),* $(,)? }) => {
        impl $(<$parameter: $bound>)? Clone for $type $(<$parameter>)? {
            #[inline]
            fn clone(&self) -> Self {
                Self {
                    $($($plain: self.$plain,)*)?
                    $($copied: self.$copied.clone(),)*
                    $($($each: self.$each.clone(),)*)?
                    $($cloned: self.$cloned.clone(),)*
                }
            }

            #[inline]
            fn clone_from(&mut self, other: &Self) {
                $($(self.$plain = other.$plain;)*)?
                $($crate::clone_in_place!(@field self.$copied, other.$copied, copied);)*
                $($($crate::clone_in_place!(@field self.$each, other.$each, each);)*)?
                $(self.$cloned.clone_from(&other.$cloned);)*
            }
        }
    };
}
