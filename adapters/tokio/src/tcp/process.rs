//! Tasks that use the sockets of a turmoil host, but run only when told to.
//!
//! Turmoil runs the tasks of every host in every step, so it cannot pause a node. A process therefore has a runtime of
//! its own. That must run inside of turmoil's host, or sockets fail, but outside of turmoil's runtime, because runtimes
//! do not nest. Turmoil calls foreign code in only one such place: in destructors, when it restarts a host. So the
//! host's software is only a [`Trigger`], and each job restarts it. Sockets belong to the host, and outlive that.

use crate::paused::{Paused, jump};
use std::cell::RefCell;
use std::net::IpAddr;
use std::rc::Rc;
use std::time::Duration;
use tokio::time::Instant;
use turmoil::Sim;

pub(super) struct Process {
    pub address: IpAddr,
    state: Rc<RefCell<State>>,
}

struct State {
    runtime: Paused,
    job: Option<Job>,
}

type Job = Box<dyn FnOnce(&mut Paused)>;

/// Runs the job when it is dropped.
struct Trigger(Rc<RefCell<State>>);

impl Drop for Trigger {
    fn drop(&mut self) {
        let State { runtime, job } = &mut *self.0.borrow_mut();
        if let Some(job) = job.take() {
            job(runtime);
        }
    }
}

/// `turmoil::elapsed` compares the clocks of both runtimes, so they must agree. Turmoil's begins at the real time in
/// each restart, and can only be moved forward. So that of the process is far ahead.
const HEAD_START: Duration = Duration::from_secs(365 * 24 * 60 * 60);

fn new_runtime(seed: u64) -> Paused {
    let runtime = Paused::new(seed);
    runtime.jump(HEAD_START);
    runtime
}

impl Process {
    /// Adds a host, with a process that has no tasks.
    pub(super) fn new(sim: &mut Sim, name: &str, seed: u64) -> Self {
        let state = Rc::new(RefCell::new(State { runtime: new_runtime(seed), job: None }));
        let process = Self { address: sim.lookup(name), state: Rc::clone(&state) };
        sim.host(name, move || {
            jump(state.borrow().runtime.within(Instant::now) - Instant::now());
            let trigger = Trigger(Rc::clone(&state));
            async move {
                let _trigger = trigger;
                std::future::pending().await
            }
        });
        process
    }

    /// Adds a task, which begins at the next [`Process::run`].
    pub(super) fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.state.borrow().runtime.spawn(task);
    }

    /// Calls a function that may use the clock of the process.
    pub(super) fn within<T>(&self, call: impl FnOnce() -> T) -> T {
        self.state.borrow().runtime.within(call)
    }

    /// Lets time pass, and runs the tasks.
    pub(super) fn run(&self, sim: &mut Sim, time: Duration) {
        self.in_host(sim, move |runtime| runtime.advance(time));
    }

    /// Lets time pass, but runs no task.
    pub(super) fn stall(&self, sim: &mut Sim, time: Duration) {
        self.in_host(sim, move |runtime| runtime.jump(time));
    }

    /// Drops the tasks, which closes their sockets. `seed` is for later tasks.
    pub(super) fn reset(&self, sim: &mut Sim, seed: u64) {
        self.in_host(sim, move |runtime| *runtime = new_runtime(seed));
    }

    fn in_host(&self, sim: &mut Sim, job: impl FnOnce(&mut Paused) + 'static) {
        self.state.borrow_mut().job = Some(Box::new(job));
        sim.bounce(self.address);
        assert!(self.state.borrow().job.is_none(), "turmoil drops a host's tasks in a restart");
    }
}
