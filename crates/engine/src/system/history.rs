//! States of an object that cannot be copied.
//!
//! A state is the list of inputs so far. The object itself stays with the thread that made it, and belongs to the state
//! that stepped it last. Any other state gets an object by replaying its inputs. So a run that only goes forward
//! executes each step once.

use crate::run::state_in_short;
use crate::system::randomness::{SeededThread, is_seeded};
use highwater_base::panics::{caught, rethrowing};
use highwater_base::text::printable;
use std::any::Any;
use std::cell::RefCell;
use std::fmt::Debug;
use std::mem::ManuallyDrop;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

/// The causes that every report of nondeterminism names.
pub(crate) const USUAL_CAUSES: &str = "The usual causes are the order of a `HashMap` or `HashSet`, `select!` without a seed, the \
    system clock, `rand` without a seed, threads, and global variables";

/// The usual causes in this program, with a remedy.
pub(crate) fn causes() -> String {
    if is_seeded() {
        return "`seed_randomness!` seeds `HashMap` and `rand` only in the steps of real code, not in properties or \
            summaries. The usual other causes are `select!` without a seed, the system clock, threads, hashers such as \
            `ahash`, and global variables, also those that are initialized on first use"
            .into();
    }
    format!(
        "{USUAL_CAUSES}. To seed `HashMap`, `HashSet` and `rand` in real code, add the line \
         `highwater::system::seed_randomness!();` beside `main`"
    )
}

static NONDETERMINISM: OnceLock<String> = OnceLock::new();

/// Describes the first replay in this process that differed from its original. Such a replay panics, but engines take
/// a panic for a violation, or try again. So only this tells that no verdict can be trusted.
pub fn nondeterminism() -> Option<&'static str> {
    NONDETERMINISM.get().map(String::as_str)
}

/// Records a replay that differs, and panics. `again` is its output, or its panic.
#[cold]
fn diverge(input: &dyn Debug, output: &dyn Debug, again: Result<&dyn Debug, &String>) -> ! {
    let what = match again {
        Ok(again) => {
            let [output, again] = from_difference([output, again].map(|it| format!("{it:?}")));
            format!("gave `{output}`, but in a replay `{again}`")
        }
        Err(why) => format!("panics only in a replay: {why}"),
    };
    let input = state_in_short(input);
    let why =
        printable(&format!("the system is not deterministic: `{input}` {what}. {}", causes()));
    NONDETERMINISM.get_or_init(|| why.clone());
    panic!("{why}")
}

/// Shortens two texts to the surroundings of their first difference.
fn from_difference(texts: [String; 2]) -> [String; 2] {
    const BEFORE: usize = 60;
    let same = texts[0].chars().zip(texts[1].chars()).take_while(|(one, other)| one == other);
    let skipped = same.count().saturating_sub(BEFORE);
    texts.map(|text| {
        let mut rest = text.chars().skip(skipped);
        let shown: String = rest.by_ref().take(3 * BEFORE).collect();
        let dots = |is_cut| if is_cut { "…" } else { "" };
        format!("{}{shown}{}", dots(skipped > 0), dots(rest.next().is_some()))
    })
}

/// Maximum number of objects that a thread keeps. An object is normally dropped with its state.
const KEPT_MAX: usize = 64;

/// An `Option` of the real code. If it has a thread, it is made, stepped and dropped there.
struct Object {
    value: Box<dyn Any>,
    thread: Option<Box<SeededThread>>,
}

impl Object {
    fn new<T: 'static>(seed: u64) -> Self {
        let thread = is_seeded().then(|| {
            THREADS_END.with(|_| {});
            Box::new(SeededThread::new(seed))
        });
        Self { value: Box::new(None::<T>), thread }
    }

    /// Runs a step. A panic that the object swallows is raised again.
    fn step<T: 'static, R>(&mut self, step: impl FnOnce(&mut Option<T>) -> R) -> R {
        let value = self.value.downcast_mut().expect("its type was checked");
        let step = || rethrowing(|| step(value));
        match &self.thread {
            None => step(),
            Some(thread) => thread.run(step).unwrap_or_else(|panic| panic.raise()),
        }
    }
}

impl Drop for Object {
    fn drop(&mut self) {
        let Some(thread) = &self.thread else { return };
        if let Err(panic) = thread.run(|| self.value = Box::new(()))
            && !std::thread::panicking()
        {
            panic.raise();
        }
    }
}

/// Ends the threads of the objects that are leaked.
struct ThreadsEnd;

impl Drop for ThreadsEnd {
    fn drop(&mut self) {
        OBJECTS.with_borrow_mut(|objects| {
            objects.iter_mut().for_each(|(_, object)| object.thread = None);
        });
    }
}

type Objects = Vec<(u64, Object)>;

thread_local! {
    /// Each object after the number of its last link. Those left when a thread ends are leaked, because their
    /// destructors may need other thread-locals.
    static OBJECTS: RefCell<ManuallyDrop<Objects>> = const { RefCell::new(ManuallyDrop::new(Vec::new())) };
    static THREADS_END: ThreadsEnd = const { ThreadsEnd };
}

fn take(link: u64) -> Option<Object> {
    OBJECTS.with_borrow_mut(|objects| {
        let place = objects.iter().rposition(|&(last, _)| last == link)?;
        Some(objects.remove(place).1)
    })
}

fn keep(link: u64, object: Object) {
    let oldest = OBJECTS.with_borrow_mut(|objects| {
        objects.push((link, object));
        (objects.len() > KEPT_MAX).then(|| objects.remove(0))
    });
    drop(oldest);
}

/// The inputs of an object, each with its output. Copies share them.
#[derive(Debug)]
pub struct History<I, O> {
    last: Option<Arc<Link<I, O>>>,
    seed: u64,
}

#[derive(Debug)]
struct Link<I, O> {
    number: u64,
    before: Option<Arc<Self>>,
    input: I,
    output: O,
}

impl<I, O> Drop for Link<I, O> {
    fn drop(&mut self) {
        drop(take(self.number));
        // A loop, because a recursion as deep as a long run would overflow the stack.
        let mut next = self.before.take();
        while let Some(mut link) = next.and_then(Arc::into_inner) {
            next = link.before.take();
        }
    }
}

impl<I, O> Clone for History<I, O> {
    fn clone(&self) -> Self {
        Self { last: self.last.clone(), seed: self.seed }
    }
}

impl<I, O> Default for History<I, O> {
    fn default() -> Self {
        Self::seeded(0)
    }
}

impl<I, O> History<I, O> {
    /// A history without inputs. Under [`seed_randomness!`](super::seed_randomness), its object draws from this seed.
    pub const fn seeded(seed: u64) -> Self {
        Self { last: None, seed }
    }

    /// The last output; `None` before the first input.
    pub fn output(&self) -> Option<&O> {
        self.last.as_ref().map(|link| &link.output)
    }

    /// The inputs, the last one first.
    pub fn inputs(&self) -> impl Iterator<Item = &I> {
        self.links().map(|link| &link.input)
    }

    fn links(&self) -> impl Iterator<Item = &Link<I, O>> {
        std::iter::successors(self.last.as_deref(), |link| link.before.as_deref())
    }

    /// Adds an input that needs no object.
    pub fn record(&mut self, input: I, output: O) -> u64 {
        static LINKS: AtomicU64 = AtomicU64::new(0);
        let number = LINKS.fetch_add(1, Ordering::Relaxed);
        self.last = Some(Arc::new(Link { number, before: self.last.take(), input, output }));
        number
    }
}

/// `replay` repeats an input, without effects outside the object. The object is `None` before the first input.
impl<I: Debug, O: PartialEq + Debug> History<I, O> {
    /// Executes an input. A panic that the object swallows, as an executor does for its tasks, is raised again.
    pub fn step<T: 'static>(
        &mut self,
        input: I,
        execute: impl FnOnce(&mut Option<T>, &I) -> O,
        replay: impl Fn(&mut Option<T>, &I) -> O,
    ) {
        let mut object = self.object(replay);
        let output = object.step(|object| execute(object, &input));
        keep(self.record(input, output), object);
    }

    /// Looks at the object; `None` if there is none. A look is not replayed, so it runs on this thread, where it takes
    /// none of the object's random numbers.
    pub fn inspect<T: 'static, R>(
        &self,
        look: impl FnOnce(&T) -> R,
        replay: impl Fn(&mut Option<T>, &I) -> O,
    ) -> Option<R> {
        let last = self.last.as_ref()?.number;
        let object = self.object(replay);
        let seen = object.value.downcast_ref().and_then(Option::as_ref).map(look);
        keep(last, object);
        seen
    }

    /// Takes the object of this state, or that of an earlier state, and replays the rest.
    fn object<T: 'static>(&self, replay: impl Fn(&mut Option<T>, &I) -> O) -> Object {
        let mut later = Vec::new();
        let kept = self.links().find_map(|link| {
            let kept = take(link.number).filter(|object| object.value.is::<Option<T>>());
            later.extend(kept.is_none().then_some(link));
            kept
        });
        let mut object = kept.unwrap_or_else(|| Object::new::<T>(self.seed));
        for Link { input, output, .. } in later.into_iter().rev() {
            match caught(|| object.step(|object| replay(object, input))) {
                Ok(again) if again == *output => {}
                again => diverge(input, output, again.as_ref().map(|again| again as &dyn Debug)),
            }
        }
        object
    }
}
