//! Seeds the random numbers that real code takes from the operating system.
//!
//! [`seed_randomness!`](super::seed_randomness) replaces two functions of the C library. They answer from a seed on a
//! `SeededThread`, and ask the kernel on any other thread. Each object needs a thread of its own, because std and
//! `rand` keep their state in thread-locals that nothing can reset.

#![allow(unsafe_code, reason = "it replaces C functions, and lends closures to another thread")]

use highwater_base::dice::Dice;
use highwater_base::panics::{Panic, held};
use std::cell::RefCell;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::{Builder, JoinHandle};

static IS_SEEDED: AtomicBool = AtomicBool::new(false);

thread_local! {
    /// The random numbers of a [`SeededThread`].
    static STREAM: RefCell<Option<Dice>> = const { RefCell::new(None) };
}

/// Whether the program has the line `seed_randomness!();`.
pub(super) fn is_seeded() -> bool {
    IS_SEEDED.load(Ordering::Relaxed)
}

/// That of a main thread, where `replay` steps objects otherwise.
const STACK_BYTES: usize = 8 << 20;

/// A call whose caller waits for its end.
struct Job(*mut (dyn FnMut() + 'static));

// SAFETY: A seeded thread runs only while its owner waits for it, in `run` or in `drop`, and a channel or the join
// orders their accesses. So the two never use a value at once, even if they share an `Rc`.
unsafe impl Send for Job {}

/// A thread whose random numbers depend only on a seed, and on the calls that it has run.
pub(super) struct SeededThread {
    /// `None` only while it is dropped.
    running: Option<(SyncSender<Job>, JoinHandle<()>)>,
    ends: Receiver<()>,
}

impl SeededThread {
    /// Starts a thread. If the system has none left, this ends the process: a panic would count as a violation.
    pub(super) fn new(seed: u64) -> Self {
        let ((jobs, waiting), (ended, ends)) = (sync_channel(1), sync_channel(1));
        let serve = move || {
            // Not the stream 0, which the code may make from the same seed.
            STREAM.set(Some(Dice::new(seed, u64::MAX)));
            for Job(call) in waiting {
                // SAFETY: `run` keeps the closure alive, and does not touch it, until the message below.
                unsafe { (*call)() };
                let _ = ended.send(());
            }
        };
        let thread = Builder::new().stack_size(STACK_BYTES).spawn(serve).unwrap_or_else(|error| {
            refuse(&format!("cannot start a thread for real code: {error}. Lower --threads"))
        });
        Self { running: Some((jobs, thread)), ends }
    }

    /// Runs `work` on the thread, and waits for it.
    pub(super) fn run<T>(&self, work: impl FnOnce() -> T) -> Result<T, Panic> {
        let mut work = Some(work);
        let mut result = None;
        let call: *mut (dyn FnMut() + '_) = &mut || result = work.take().map(held);
        // SAFETY: Only the lifetime changes. This function returns after the call has ended, or its thread has.
        #[allow(clippy::transmute_ptr_to_ptr, reason = "a cast must not extend the lifetime")]
        let call = unsafe {
            std::mem::transmute::<*mut (dyn FnMut() + '_), *mut (dyn FnMut() + 'static)>(call)
        };
        if self.running.as_ref().is_some_and(|(jobs, _)| jobs.send(Job(call)).is_ok()) {
            let _ = self.ends.recv();
        }
        result.expect("the thread catches panics, so it lives until it is dropped")
    }
}

impl Drop for SeededThread {
    fn drop(&mut self) {
        if let Some((jobs, thread)) = self.running.take() {
            drop(jobs);
            let _ = thread.join();
        }
    }
}

/// Ends the process with the exit code of bad input.
fn refuse(why: &str) -> ! {
    // Not `eprintln!`: a test would capture that, and never show it.
    let text = format!("error: `seed_randomness!` {why}\n");
    let _ = std::io::Write::write_all(&mut std::io::stderr(), text.as_bytes());
    std::process::exit(2)
}

// On these, a variadic call passes integers as any other call does, so stable Rust can define `syscall`.
#[cfg(all(
    target_os = "linux",
    target_env = "gnu",
    target_pointer_width = "64",
    any(target_arch = "x86_64", target_arch = "aarch64"),
    not(target_feature = "crt-static"),
))]
#[doc(hidden)]
pub mod c {
    //! What the functions of `seed_randomness!` do. They cannot be defined here, because every program would have them.

    use super::{IS_SEEDED, STREAM, refuse};
    use std::ffi::{c_char, c_void};
    use std::ptr::{null_mut, with_exposed_provenance_mut, without_provenance_mut};
    use std::sync::atomic::{AtomicPtr, Ordering};

    /// The number of the system call `getrandom`.
    pub const GETRANDOM: isize = if cfg!(target_arch = "x86_64") { 318 } else { 278 };

    const RTLD_DEFAULT: *mut c_void = null_mut();
    const RTLD_NEXT: *mut c_void = without_provenance_mut(usize::MAX);

    unsafe extern "C" {
        fn dlsym(handle: *mut c_void, name: *const c_char) -> *mut c_void;
    }

    /// Runs before `main`. `getrandom` is the address of the program's own function.
    pub fn enable(getrandom: *const c_void) {
        // SAFETY: The name ends with a zero byte.
        let found = unsafe { dlsym(RTLD_DEFAULT, c"getrandom".as_ptr()) };
        // Since 0.3, the crate `getrandom` finds the function this way.
        if found.cast_const() != getrandom {
            refuse(
                "cannot seed `rand`: the program does not export its function `getrandom`. Put the line into an \
                 executable, and link that with `-C link-arg=-Wl,--export-dynamic-symbol=getrandom`",
            );
        }
        IS_SEEDED.store(true, Ordering::Relaxed);
    }

    /// The C function `syscall`. On a seeded thread, it answers `getrandom` itself.
    ///
    /// # Safety
    /// As for that function.
    pub unsafe fn syscall(number: isize, arguments: [usize; 6]) -> isize {
        // Not a `OnceLock`, which waits by a call of this function.
        static ORIGINAL: AtomicPtr<c_void> = AtomicPtr::new(null_mut());
        let [first, second, third, fourth, fifth, sixth] = arguments;
        // SAFETY: The first two arguments of `getrandom` are a buffer and its length.
        if number == GETRANDOM && unsafe { fill(with_exposed_provenance_mut(first), second) } {
            return second as isize;
        }
        let mut original = ORIGINAL.load(Ordering::Relaxed);
        if original.is_null() {
            // SAFETY: The name ends with a zero byte.
            original = unsafe { dlsym(RTLD_NEXT, c"syscall".as_ptr()) };
            ORIGINAL.store(original, Ordering::Relaxed);
        }
        // SAFETY: Every glibc has this function, with this signature. The kernel ignores surplus arguments.
        unsafe {
            let original: unsafe extern "C" fn(isize, ...) -> isize = std::mem::transmute(original);
            original(number, first, second, third, fourth, fifth, sixth)
        }
    }

    /// Fills a buffer if this thread is seeded, and returns whether it is.
    unsafe fn fill(buffer: *mut u8, length: usize) -> bool {
        STREAM.with_borrow_mut(|stream| {
            let Some(dice) = stream else { return false };
            for place in 0..length {
                // SAFETY: The caller has this many bytes.
                unsafe { buffer.add(place).write(dice.below(256) as u8) };
            }
            true
        })
    }

    #[doc(hidden)]
    #[macro_export]
    macro_rules! seed_randomness {
        () => {
            const _: () = {
                use $crate::system::randomness::c;

                // For std, and for the crate `getrandom` since 0.3.
                #[unsafe(no_mangle)]
                unsafe extern "C" fn getrandom(to: *mut u8, length: usize, flags: u32) -> isize {
                    let arguments = [to.expose_provenance(), length, flags as usize, 0, 0, 0];
                    unsafe { c::syscall(c::GETRANDOM, arguments) }
                }

                // For `getrandom` 0.2.
                #[unsafe(no_mangle)]
                unsafe extern "C" fn syscall(
                    number: isize,
                    first: usize,
                    second: usize,
                    third: usize,
                    fourth: usize,
                    fifth: usize,
                    sixth: usize,
                ) -> isize {
                    unsafe { c::syscall(number, [first, second, third, fourth, fifth, sixth]) }
                }

                extern "C" fn enable() {
                    c::enable(getrandom as *const _);
                }

                #[used]
                #[unsafe(link_section = ".init_array")]
                static ENABLE: extern "C" fn() = enable;
            };
        };
    }
}

#[cfg(not(all(
    target_os = "linux",
    target_env = "gnu",
    target_pointer_width = "64",
    any(target_arch = "x86_64", target_arch = "aarch64"),
    not(target_feature = "crt-static"),
)))]
#[doc(hidden)]
#[macro_export]
macro_rules! seed_randomness {
    () => {
        compile_error!(
            "`seed_randomness!` works only on Linux with a dynamically linked glibc, on x86-64 and ARM64. Run the \
             program there, as in a container, or remove the line and give the code `io.seed()`"
        );
    };
}
