//! The running program: it answers steps from the cache, or by one of its processes.

use crate::arguments::Source;
use crate::cache::Cache;
use crate::child::{Child, Silence};
use crate::failure::{cut_off, fail, give_up_rebuilding, require_same};
use crate::form::Form;
use crate::hello::{Hello, PROTOCOL};
use crate::host::Host;
use crate::notes::Notes;
use crate::reply::Reply;
use crate::requests::{Cause, Requests};
use crate::variants::Variants;
use highwater_base::panics::Panic;
use highwater_base::parallel::lock;
use highwater_base::stop;
use highwater_cli::lab::Exit;
use highwater_engine::system::abandon_step;
use highwater_engine::watch::{is_rescuing, is_trailed};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fmt::Display;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, OnceLock};
use std::thread::ThreadId;

/// To ask for a step again, an instance repeats all earlier ones. After this many, that is done only once.
const LONG_HISTORY: usize = 256;

/// A global, because `Declared` lists rules and options in functions without `self`.
static PROGRAM: OnceLock<Program> = OnceLock::new();

pub(crate) struct Program {
    pub hello: Hello,
    /// That of the command. [`Program::present_form`] may differ.
    pub form: Form,
    pub requests: Requests,
    /// Number of paths that were compared with instances.
    compared: AtomicU64,
    /// Those of real steps, and those of [tentative](stop::tentatively) ones.
    pub variants: [Variants; 2],
    greeting: String,
    source: Source,
    /// Whether every cached answer is asked for again.
    repeats_all: bool,
    cache: Cache,
    /// The processes of real steps, and those that [rebuild](Program::is_rebuilding) nodes.
    idle: [Idle; 2],
    limit: OnceLock<String>,
    notes: Mutex<Notes>,
    /// The texts of the failures so far.
    failures: Mutex<BTreeSet<String>>,
    /// The first line that a process has answered after `hello`, and so one that any new process can answer.
    pub first_request: OnceLock<String>,
    /// Why no process answers any longer.
    breakdown: OnceLock<String>,
}

/// Idle processes, each with the thread that used it last.
type Idle = Mutex<Vec<(ThreadId, Box<Host>)>>;

/// A node's history, as a linked list from its latest step back.
pub(crate) struct Link {
    pub before: Option<Arc<Self>>,
    /// A digest of all those steps.
    pub key: u128,
    pub step: Arc<dyn Display + Send + Sync>,
    pub reply: Arc<Reply>,
}

impl Drop for Link {
    /// Drops the list in a loop, because recursion would overflow the stack after a long run.
    fn drop(&mut self) {
        let mut next = self.before.take();
        while let Some(mut link) = next.and_then(Arc::into_inner) {
            next = link.before.take();
        }
    }
}

/// A request to the program.
#[derive(Clone, Copy)]
pub(crate) struct Question<'q> {
    /// A digest of all that the answer depends on.
    pub key: u128,
    /// The fields of the line, without its braces.
    pub step: &'q dyn Display,
    /// Whether the step goes to an instance. If so, `before` is that instance's history.
    pub has_instance: bool,
    pub before: Option<&'q Link>,
    pub cause: Cause,
    /// Finds what is wrong with a well-formed answer.
    pub flaw: &'q dyn Fn(&Reply) -> Option<String>,
}

pub(crate) fn program() -> &'static Program {
    PROGRAM.get().expect("the model is made after the program has started")
}

impl Program {
    pub(crate) fn start(source: Source, arguments: &[OsString]) -> Result<&'static Self, String> {
        let child = Child::start(&source, false)?;
        let hello: Hello = child.parse("hello")?;
        if hello.protocol != PROTOCOL {
            return Err(child.complaint(
                "hello",
                "protocol: it is another one; use the library of this release",
                0,
            ));
        }
        let (greeting, (cache, limit, failures)) = (child.line.clone(), Default::default());
        let idle = Mutex::new(vec![(std::thread::current().id(), Host::new(child))]);
        Ok(PROGRAM.get_or_init(|| Self {
            form: Form::of(&hello, arguments),
            compared: AtomicU64::new(0),
            variants: Default::default(),
            hello,
            greeting,
            source,
            repeats_all: arguments.iter().any(|it| it == "--check-determinism"),
            cache,
            idle: [idle, Idle::default()],
            requests: Requests::default(),
            limit,
            notes: Mutex::default(),
            failures,
            first_request: OnceLock::new(),
            breakdown: OnceLock::new(),
        }))
    }

    /// Whether this thread tries out a run on nodes that are rebuilt from their states, in place of instances. The cache
    /// then knows a node by its state, so a run that goes in circles needs few requests.
    ///
    /// A state may omit something, so such a run only suggests what to try on instances. It has processes of its own,
    /// and no failure in them counts.
    pub(crate) fn is_rebuilding(&self) -> bool {
        self.can_rebuild() && stop::is_tentative()
    }

    pub(crate) const fn can_rebuild(&self) -> bool {
        self.form.has_instance() && self.hello.reports_state
    }

    /// How this thread keeps nodes.
    pub(crate) fn present_form(&self) -> Form {
        if self.is_rebuilding() { Form::State } else { self.form }
    }

    fn idle(&self) -> &Idle {
        &self.idle[usize::from(self.is_rebuilding())]
    }

    /// Where the requests so far have gone.
    pub(crate) fn requests_in_words(&self) -> String {
        self.requests.in_words(self.cache.hits())
    }

    /// What the processes have noticed about the code, as a line for each heading.
    pub(crate) fn notes(&self) -> Result<Vec<String>, String> {
        let mut notes = lock(&self.notes);
        if self.hello.notes {
            lock(self.idle()).retain_mut(|(_, host)| notes.ask(&mut host.child));
        }
        notes.lines()
    }

    /// Ends all processes.
    pub(crate) fn stop(&self) {
        let all: Vec<_> = self.idle.iter().flat_map(|it| std::mem::take(&mut *lock(it))).collect();
        Child::close_all(all.into_iter().map(|(_, host)| host.child));
    }

    /// The limit that a step has exceeded, in words, if one has.
    pub(crate) fn exceeded_limit(&self) -> Option<String> {
        self.limit.get().map(|why| format!("a step that was only tried out {why}"))
    }

    /// Why a clean verdict would not hold. A process may retract its answers when it is asked for its notes, so that
    /// must happen before a verdict is published.
    pub(crate) fn doubt(&self) -> Option<String> {
        self.exceeded_limit().or_else(|| self.notes().err())
    }

    /// The answer to a step. `print` gets the node's output, even if the node fails.
    ///
    /// # Panics
    /// If the node fails in it.
    pub(crate) fn step(
        &self,
        question: Question<'_>,
        print: impl FnOnce(&[Box<str>]),
    ) -> Arc<Reply> {
        let reply = self.answer(question);
        print(&reply.output);
        if let Some(why) = &reply.error {
            fail(Exit::BadInput, why);
        }
        // The next such step would cost another process.
        if reply.limit.is_some() || reply.is_death {
            stop::give_up();
        }
        if let Some(why) = &reply.limit {
            abandon_step(why);
            self.limit.get_or_init(|| why.clone());
            // Outside of a search's own runs, as in shrinking, nothing expects a known step to panic.
            if is_trailed() {
                cut_off(Exit::Undecided, &format!("a step that was only tried out {why}"));
            }
        }
        if let Some(why) = reply.failed.as_ref().or(reply.limit.as_ref()) {
            Panic::foreign(why.replace('\n', ", "), reply.at.as_deref()).raise();
        }
        reply
    }

    /// For a sample of paths, lets the program compare a step from a state with the same step of an instance that has
    /// had the earlier ones. `path` is a digest of them all. A difference is a failure.
    pub(crate) fn compare(&self, question: Question<'_>, path: u128, reorders: bool) {
        let is_new = self.cache.get_quietly(question.key).is_none();
        // Comparing is slow, so the sample thins out as the exploration grows.
        let one_in = (self.compared.load(Relaxed) / 2048 + 1).pow(2) << if is_new { 0 } else { 4 };
        // Without this, the time for a node that never ends would be quadratic in its steps.
        let earlier = std::iter::successors(question.before, |link| link.before.as_deref());
        let is_sampled = (path as u64).is_multiple_of(one_in)
            && (path >> 64).is_multiple_of(earlier.clone().count() as u128 / 64 + 1);
        let has_failed = || self.answer(question).failed.is_some();
        // A tentative comparison does not report its difference.
        if !is_sampled && !has_failed()
            || self.cache.get_quietly(!path).is_some_and(|it| it.error.is_none())
        {
            return;
        }
        self.compared.fetch_add(1, Relaxed);
        let steps =
            [question.step].into_iter().chain(earlier.map(|link| &*link.step as &dyn Display));
        let step = &self.comparison(steps.collect::<Vec<_>>().into_iter().rev(), reorders);
        let cause = Cause::Comparing;
        let question = Question { key: !path, step, cause, flaw: &|_| None, ..question };
        if let Some(why) = &self.answer(question).error {
            fail(Exit::BadInput, why);
        }
    }

    /// The same for the steps that make a [variant](crate::variants), and one more.
    pub(crate) fn compare_variant(
        &self,
        steps: impl Iterator<Item = impl Display>,
        reorders: bool,
    ) -> Reply {
        let step = &self.comparison(steps, reorders);
        let (cause, flaw) = (Cause::Comparing, &|_: &Reply| None);
        let reply =
            self.ask(Question { key: 0, step, has_instance: false, before: None, cause, flaw });
        if let Some(why) = &reply.error {
            fail(Exit::BadInput, why);
        }
        reply
    }

    fn comparison(&self, steps: impl Iterator<Item = impl Display>, reorders: bool) -> String {
        let steps: Vec<_> = steps.map(|step| format!("{{{step}}}")).collect();
        let order = if reorders && self.hello.reports_hidden { r#","reorders":true"# } else { "" };
        format!(r#""op":"compare","steps":[{}]{order}"#, steps.join(","))
    }

    pub(crate) fn answer(&self, mut question: Question<'_>) -> Arc<Reply> {
        // No real step may get an answer from a process that rebuilds nodes.
        question.key ^= u128::from(self.is_rebuilding());
        let Some((reply, is_sampled)) = self.cache.get(question.key) else {
            return self.first_answer(question);
        };
        let mut history = std::iter::successors(question.before, |it| it.before.as_deref());
        let is_doubted = is_sampled
            && !(reply.is_confirmed.load(Relaxed) && history.nth(LONG_HISTORY).is_some());
        // The violations that were seen must then be saved without the program.
        let has_failed = stop::failure().is_some() || is_rescuing();
        if (is_doubted || self.repeats_all) && !has_failed {
            self.confirmed(question, reply)
        } else {
            reply
        }
    }

    fn first_answer(&self, question: Question<'_>) -> Arc<Reply> {
        let mut reply = Arc::new(self.ask(question));
        // A process can also be killed from outside, so a death or a new failure counts only if it happens again.
        if let Some(failed) = reply.failed.clone() {
            let is_new = lock(&self.failures).insert(failed);
            if is_new || reply.is_death {
                reply = self.confirmed(question, reply);
            }
        }
        if reply.is_death {
            self.require_alive();
        }
        self.cache.insert(question.key, &reply);
        reply
    }

    /// Asks again, and requires the same answer or a limit.
    fn confirmed(&self, question: Question<'_>, reply: Arc<Reply>) -> Arc<Reply> {
        if reply.limit.is_some() {
            return reply;
        }
        let again = self.ask(Question { cause: Cause::Confirming, ..question });
        if again.limit.is_some() {
            return Arc::new(again);
        }
        require_same(&question.step.to_string(), &reply.line, &again.line, self.shown_fields());
        reply.is_confirmed.store(true, Relaxed);
        reply
    }

    /// The fields of an answer on which no later step depends. They may differ, as by a random id for a logger.
    pub(crate) fn shown_fields(&self) -> &'static [&'static str] {
        if self.present_form().has_instance() { &["output", "state"] } else { &["output"] }
    }

    /// A step is to blame for a death only if a new process answers another one.
    fn require_alive(&self) {
        let Some(request) = self.first_request.get() else { return };
        let mut host = self.new_host();
        host.child.send(request);
        if let Err(Silence::Died(why) | Silence::Limit(why) | Silence::Experiment(why)) =
            host.child.receive()
        {
            self.break_down(format!(
                "the program {why}, even in a step that it has answered before"
            ));
        }
        // The request may have used the first number of an instance.
        host.started = 1;
        lock(self.idle()).push((std::thread::current().id(), host));
    }

    fn break_down(&self, why: String) -> ! {
        give_up_rebuilding();
        fail(Exit::BadInput, self.breakdown.get_or_init(|| why))
    }

    fn ask(&self, question: Question<'_>) -> Reply {
        if let Some(why) = self.breakdown.get() {
            fail(Exit::BadInput, why);
        }
        let thread = std::thread::current().id();
        let mut host = self.host_for(thread);
        match host.ask(question) {
            Ok(reply) => {
                lock(self.idle()).push((thread, host));
                reply
            }
            Err(Silence::Experiment(why)) => fail(Exit::BadInput, &why),
            Err(Silence::Limit(why)) => Reply { limit: Some(why), ..Reply::default() },
            Err(Silence::Died(why)) => {
                let why = format!("the program {why}; HIGHWATER_STDERR=1 shows what it prints");
                Reply {
                    line: why.as_str().into(),
                    failed: Some(why),
                    is_death: true,
                    ..Reply::default()
                }
            }
        }
    }

    /// Prefers the process that this thread used last, which holds its instances. Starts a new one if all are busy.
    fn host_for(&self, thread: ThreadId) -> Box<Host> {
        let mut idle = lock(self.idle());
        if !idle.is_empty() {
            let place = idle.iter().position(|(last, _)| *last == thread);
            return idle.remove(place.unwrap_or(0)).1;
        }
        drop(idle);
        self.new_host()
    }

    fn new_host(&self) -> Box<Host> {
        let is_rebuilding = self.is_rebuilding();
        let child =
            Child::start(&self.source, is_rebuilding).unwrap_or_else(|why| self.break_down(why));
        let ignored: &[_] = if is_rebuilding { &["reports_hidden"] } else { &[] };
        require_same("hello", &self.greeting, &child.line, ignored);
        Host::new(child)
    }
}
