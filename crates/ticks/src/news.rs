//! Guarantees that operations can break, and whether the last operation broke them.

/// For each guarantee, by number: whether the last operation could have broken it, and whether it did. Only the checks
/// right after the operation read this, so it is not part of a state's identity.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct News {
    tested: u32,
    broken: u32,
}

impl News {
    /// Records a case in which a guarantee could have been broken, and whether it was kept.
    #[inline]
    pub fn note(&mut self, promise: impl Into<u32>, is_kept: bool) {
        let bit = 1 << promise.into();
        self.tested |= bit;
        self.broken |= if is_kept { 0 } else { bit };
    }

    /// Whether the guarantee could have been broken.
    #[inline]
    pub fn is_tested(self, promise: impl Into<u32>) -> bool {
        self.tested >> promise.into() & 1 != 0
    }

    /// Whether the guarantee was kept.
    #[inline]
    pub fn is_kept(self, promise: impl Into<u32>) -> bool {
        self.broken >> promise.into() & 1 == 0
    }
}

/// The properties of a model, one per row: the name, the statement, the states that it applies to (`if`), and the
/// condition (`=>`). A row with `=` after the name has no condition: it names a guarantee that
/// [`News`](crate::News) records. `showing` describes a state, and `usual` selects the properties that are
/// checked by default.
#[doc(hidden)]
#[macro_export]
macro_rules! properties {
    (
        $Model:ty, showing $words:expr, usual: $usual:expr;
        $($name:literal, $says:literal, if $when:expr => $holds:expr;)*
    ) => {
        impl Properties for $Model {
            const PROPERTIES: &'static [Property<Self>] =
                &[$(always::<Self>($name, $holds).says($says).when($when).showing($words)),*];

            fn is_usual(&self, name: &str) -> bool {
                $usual(self, name)
            }
        }
    };
    (
        $Model:ty, showing $words:expr, usual: $usual:expr;
        $(#[$about:meta])* $visibility:vis enum $Promise:ident in $news:expr;
        $($name:literal $(= $promise:ident)?, $says:literal $(, if $when:expr => $holds:expr)?;)*
    ) => {
        $(#[$about])*
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        $visibility enum $Promise { $($(#[doc = $says] $promise,)?)* }

        impl From<$Promise> for u32 {
            #[inline]
            fn from(promise: $Promise) -> Self {
                promise as Self
            }
        }

        $crate::properties! {
            $Model, showing $words, usual: $usual;
            $($name, $says,
                $(if |_, state| $news(state).is_tested($Promise::$promise)
                    => |_, state| $news(state).is_kept($Promise::$promise))?
                $(if $when => $holds)?;)*
        }
    };
}
