//! Rules of simulated protocols, each of which can be disabled.

#[doc(hidden)]
pub use highwater_engine::model::Parameter;
use highwater_engine::model::Rule;
use std::fmt;
use std::marker::PhantomData;

/// A named set of rules.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Variant {
    /// The rules of the reference simulator, including its bugs.
    #[default]
    Published,
    /// All rules, including the corrections that the reference lacks.
    Hardened,
}

impl Variant {
    /// Both variants.
    pub const ALL: [Self; 2] = [Self::Published, Self::Hardened];
    /// Their names, in order.
    pub const NAMES: [&'static str; 2] = ["published", "hardened"];

    /// The name, as on the command line and in files.
    pub const fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// The variant of that name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|variant| variant.name() == name)
    }
}

/// The usual descriptions of the variants.
pub const VARIANTS: &[(&str, &str)] = &[
    ("published", "exactly the reference simulator's protocol, including its bugs"),
    ("hardened", "with every rule of `list rules`: no known violation"),
];

impl fmt::Display for Variant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A rule of a simulated protocol, implemented by `rules!`.
pub trait ProtocolRule: Copy + Send + Sync + 'static {
    /// All rules: name, statement, and whether the reference has it.
    const ALL: &'static [(Self, &'static str, &'static str, bool)];
    /// The index of the rule.
    fn number(self) -> usize;
}

/// The rules of a variant, without disabled ones.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Rules<R> {
    pub(crate) variant: Variant,
    /// A bit for each enabled rule of `R`.
    pub(crate) on: u32,
    pub(crate) of: PhantomData<R>,
}

impl<R: ProtocolRule> Default for Rules<R> {
    fn default() -> Self {
        Self::of(Variant::default())
    }
}

impl<R: ProtocolRule> Rules<R> {
    /// All rules of a variant.
    pub const fn of(variant: Variant) -> Self {
        const { assert!(R::ALL.len() <= u32::BITS as usize, "too many rules: widen `Rules::on`") };
        let (mut on, mut place) = (0, 0);
        while place < R::ALL.len() {
            let is_in_place = matches!(variant, Variant::Hardened) || R::ALL[place].3;
            on |= (is_in_place as u32) << place;
            place += 1;
        }
        Self { variant, on, of: PhantomData }
    }

    /// The variant that the rules belong to.
    pub const fn variant(self) -> Variant {
        self.variant
    }

    /// Whether `rule` is enabled.
    #[inline]
    pub fn has(self, rule: R) -> bool {
        self.on >> rule.number() & 1 != 0
    }

    /// Disables `rule`.
    #[must_use]
    pub fn without(self, rule: R) -> Self {
        Self { on: self.on & !(1 << rule.number()), ..self }
    }

    /// The rules of the variant that are disabled.
    pub fn disabled(self) -> impl Iterator<Item = R> {
        let whole = Self::of(self.variant);
        let all = R::ALL.iter().map(|&(rule, ..)| rule);
        all.filter(move |&rule| whole.has(rule) && !self.has(rule))
    }

    /// The name of the variant, then `without` and the name of each disabled rule.
    pub fn joined(self, without: &str) -> String {
        self.disabled()
            .fold(self.variant.to_string(), |all, rule| all + without + R::ALL[rule.number()].1)
    }

    /// Parses the name of a variant, then `-without-RULE` for each disabled rule. An error names the unknown part.
    pub fn from_name(name: &str) -> Result<Self, String> {
        let mut parts = name.split("-without-");
        let name = parts.next().unwrap_or_default();
        let unknown = || format!("unknown variant {name:?}; known are published, hardened");
        let whole = Self::of(Variant::from_name(name).ok_or_else(unknown)?);
        parts.try_fold(whole, |rules, off| {
            let row = R::ALL.iter().find(|&&(rule, name, ..)| name == off && whole.has(rule));
            let unknown = || format!("{name} has no rule {off:?}; see highwater list rules");
            Ok(rules.without(row.ok_or_else(unknown)?.0))
        })
    }

    /// The parameter `variant` of a model that stores its rules in this field.
    pub fn variant_of<M: Clone + 'static>(field: fn(&mut M) -> &mut Self) -> Parameter<M> {
        Parameter::choice(
            "variant",
            "Variant of the protocol",
            &Variant::NAMES,
            move |model: &M| field(&mut model.clone()).variant.name(),
            move |model: &mut M, name| {
                let (rules, variant) = (field(model), Variant::from_name(name).unwrap_or_default());
                // Selecting the current variant again keeps its disabled rules disabled.
                if rules.variant != variant {
                    *rules = Self::of(variant);
                }
            },
        )
        .quiet()
    }

    /// The rules that can be disabled in a model that stores them in this field.
    pub fn rules_of<M: Clone + 'static>(field: fn(&mut M) -> &mut Self) -> Vec<Rule<M>> {
        let rule = |&(rule, name, statement, _): &(R, _, _, _)| {
            let is_on = move |model: &M| {
                let rules = *field(&mut model.clone());
                Self::of(rules.variant).has(rule).then(|| rules.has(rule))
            };
            let switch_off = move |model: &mut M| {
                let rules = field(model);
                *rules = rules.without(rule);
            };
            Rule::of(name, statement, is_on, switch_off)
        };
        R::ALL.iter().map(rule).collect()
    }
}

/// The rules of a simulated protocol, one per row: the name in Rust, the name in files, whether the reference has the
/// rule, and its statement.
#[doc(hidden)]
#[macro_export]
macro_rules! rules {
    ($(#[$about:meta])* $visibility:vis enum $rules:ident {
        $($rule:ident, $name:literal, $is_published:literal, $statement:literal;)*
    }) => {
        $(#[$about])*
        #[allow(clippy::doc_markdown, reason = "statements are for the terminal too")]
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        $visibility enum $rules { $(#[doc = $statement] $rule),* }

        impl $rules {
            /// All rules.
            pub const ALL: &'static [Self] = &[$(Self::$rule),*];

            /// The name, as on the command line and in files.
            pub const fn name(self) -> &'static str {
                [$($name),*][self as usize]
            }

            /// The statement, in a sentence.
            pub const fn statement(self) -> &'static str {
                [$($statement),*][self as usize]
            }

            /// Whether the reference has it.
            pub const fn is_published(self) -> bool {
                [$($is_published),*][self as usize]
            }
        }

        impl ::std::fmt::Display for $rules {
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                f.write_str(self.name())
            }
        }

        impl $crate::ProtocolRule for $rules {
            const ALL: &'static [(Self, &'static str, &'static str, bool)] =
                &[$((Self::$rule, $name, $statement, $is_published)),*];

            #[inline]
            fn number(self) -> usize {
                self as usize
            }
        }
    };
}

/// Numeric parameters, one per row: the name, the field, its range and its description. Further options of
/// [`Parameter`] follow. `, Rules in FIELD` puts the parameter `variant` first.
#[doc(hidden)]
#[macro_export]
macro_rules! parameters {
    ($model:ty, $rules:ident in $($of:ident).+; $($rows:tt)*) => {{
        let mut all = vec![$rules::variant_of(|model: &mut $model| &mut model.$($of).+)];
        all.extend($crate::parameters! { $model: $($rows)* });
        all
    }};
    ($model:ty: $(
        $name:literal = $($field:ident).+ in $numbers:expr, $help:literal $(, $more:ident($($what:expr),*))*;
    )*) => {
        vec![$(
            $crate::Parameter::number($name, $help, $numbers, |model: &mut $model| {
                &mut model.$($field).+
            })$(.$more($($what),*))*
        ),*]
    };
}
