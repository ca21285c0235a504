//! Lets each method that [`AnyModel`](crate::any::AnyModel) forwards be written once.

/// Implements a trait for `AnyModel`. The items of the `impl` are taken as they are. Each method of the `trait` has the
/// body for a concrete model `M`, and `AnyModel` calls it through that object-safe trait.
macro_rules! forward {
    (
        $(#[$about:meta])*
        impl $trait:ident for AnyModel { $($item:item)* }
        trait $object:ident {
            $(fn $name:ident(&$self:ident $(, $argument:ident: $type:ty)* $(,)?) $(-> $result:ty)? $body:block)*
        }
    ) => {
        $(#[$about])*
        #[deny(clippy::missing_trait_methods, reason = "a default would ignore the model")]
        impl $trait for AnyModel {
            $($item)*
            $(fn $name(&self $(, $argument: $type)*) $(-> $result)? {
                $object::$name(&*self.0 $(, $argument)*)
            })*
        }

        pub(super) trait $object {
            $(fn $name(&self $(, $argument: $type)*) $(-> $result)?;)*
        }

        impl<M: Checked> $object for M {
            $(fn $name(&$self $(, $argument: $type)*) $(-> $result)? $body)*
        }
    };
}

pub(super) use forward;
