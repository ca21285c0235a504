//! A user's program, with the mistakes that users make. `user_mistakes.rs` runs its commands.

mod mistakes;
mod real;
mod register;

use highwater::prelude::*;

fn main() -> ExitCode {
    let register = register::Register { write_back: true, sync_before_ack: true };
    let lab = Lab::new().lively(mistakes::Counter::default()).lively(mistakes::Tasks { tasks: 3 });
    let queue = highwater::system::Real::<real::Running>::new(real::SOUND);
    lab.model(mistakes::Token).model(register).model(queue).model(real::one_copy()).main()
}
