//! The trait [`System`]: real code that can only be started and stepped.

mod history;
mod model;
#[doc(hidden)]
pub mod randomness;

/// Makes `HashMap`, `HashSet` and `rand` deterministic in real code. Write it once, beside `main` or the tests:
///
/// ```ignore
/// highwater::system::seed_randomness!();
/// ```
///
/// Each [`System`], each node of `Nodes::replayed` and each simulation then runs its steps on a thread of
/// its own. There, std and the crate `getrandom` (0.2 to 0.4) get bytes that depend only on the run's `system_seed`, the
/// node and its number of starts. All other threads get the kernel's. See `docs/reference/real-code.md`.
///
/// It defines the C functions `getrandom` and `syscall`. It compiles only for Linux with a dynamically linked glibc, on
/// x86-64 and ARM64.
#[doc(inline)]
pub use crate::seed_randomness;
#[doc(hidden)]
pub use crate::watch::{Trail, abandon_step, save_unfinished_in, step_limit};
pub(crate) use history::causes;
#[doc(hidden)]
pub use history::{History, nondeterminism};
#[doc(hidden)]
pub use model::seed_parameter;
pub use model::{Observed, Real};

use crate::machine::Declared;
use crate::model::{Kind, Operation};
use crate::property::Property;
use std::fmt::Debug;
use std::ops::RangeInclusive;

/// A running system. It need not be `Clone`, `Hash` or `Send`: the engines get back to a state by replaying its
/// operations. [`Real`] makes it a model.
///
/// With the same configuration, seed and operations it must offer and show the same. A panic is a violation, also one
/// that an executor catches.
pub trait System: Sized + 'static {
    /// The parameters and rules, declared by `model!`. Its name is the model's name.
    type Config: Declared;
    /// An event, such as a call, a fault, or the passing of time.
    type Operation: Operation;
    /// All that properties and pictures see of the system.
    type Observation: PartialEq + Debug + Send + Sync;

    /// The properties that must hold. Their state dereferences to the observation.
    const PROPERTIES: &'static [Property<Real<Self>>];

    /// The number of operations in a random run.
    const LENGTHS: RangeInclusive<u32> = 5..=100;

    /// Starts the system. `seed` is for its random numbers; a search draws one for each run.
    fn start(config: &Self::Config, seed: u64) -> Self;

    /// Adds the operations that are possible, in a fixed order. Others are refused without a call of [`System::apply`].
    fn operations(&self, next: &mut Vec<Self::Operation>);

    /// Applies an operation.
    fn apply(&mut self, operation: &Self::Operation);

    /// Reports the present state.
    fn observe(&self) -> Self::Observation;

    /// The relative frequency of a kind of operations in random runs.
    fn weight(kind: Kind) -> u32 {
        let _ = kind;
        1
    }
}
