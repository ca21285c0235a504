//! A node of the program, as the simulator sees it.

use crate::config::Config;
use crate::form::Form;
use crate::hello::Claim;
use crate::json::{Name, NodeNumber, Opaque, Shown};
use crate::program::{Link, Question, program};
use crate::reply::{Effect, Message, Reply, Sent, View, values};
use crate::requests::Cause;
use crate::variants::Edge;
use highwater_base::stop;
use highwater_engine::collections::Set;
use highwater_engine::symmetry::digest;
use highwater_nodes::{
    Answer, Assigning, Assignment, Electing, Epochs, Fencing, Hosted, Id, Io, Level, LogNode,
    LogView, Node, Request,
};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Once};

/// The content of a disk: of its one file, or of its two.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct Disk(pub [Option<Opaque>; 2]);

impl fmt::Display for Disk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [first, second] = self.0.each_ref().map(|it| Opaque::or_null(it.as_ref()));
        match program().hello.files {
            None => f.write_str(first),
            Some([one, other]) => write!(f, r#"{{"{}":{first},"{}":{second}}}"#, one.0, other.0),
        }
    }
}

impl fmt::Debug for Disk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Shown(self.to_string()).fmt(f)
    }
}

#[derive(Hash)]
enum Input {
    Start(Disk),
    Receive(Id, Arc<Message>),
    Timeout(&'static str),
    Request(Request, Option<Level>),
    Act(&'static str, Id),
}

/// The inputs of a step, apart from the instance's history.
#[derive(Hash)]
struct Step {
    input: Input,
    /// The node, the number of nodes, the seed and the configuration. An instance remembers them.
    cluster: Option<(Id, usize, u32, Opaque)>,
    state: Option<Opaque>,
    circumstances: (Option<u64>, u8, u8),
    /// An incarnation number for an instance that restarts with an empty disk.
    new_disk: Option<u64>,
    /// In a start, the number of the node's earlier starts, if the program asks for it.
    restarts: u16,
    /// In a start, the number of writes that a power loss can still take, if the program asks for it.
    unsynced: usize,
    /// Whether it is a start in a run that ends under load.
    load: bool,
    wants_state: bool,
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.input {
            Input::Start(disk)
                if self.cluster.as_ref().is_some_and(|it| it.0 == Id::CONTROLLER) =>
            {
                write!(f, r#""op":"start","disk":{}"#, Opaque::or_null(disk.0[0].as_ref()))
            }
            Input::Start(disk) => write!(f, r#""op":"start","disk":{disk}"#),
            Input::Receive(from, message) => {
                let (from, kind, body) =
                    (NodeNumber(*from), message.kind.0, Opaque::or_null(message.body.as_ref()));
                write!(f, r#""op":"receive","from":{from},"kind":"{kind}","body":{body}"#)
            }
            Input::Timeout(name) => write!(f, r#""op":"timeout","name":"{name}""#),
            Input::Request(Request::Write(value), _) => {
                write!(f, r#""op":"write","value":{}"#, value.index() + 1)
            }
            Input::Request(Request::Read(read), _) => {
                write!(f, r#""op":"read","read":{}"#, serde_json::json!(read))
            }
            Input::Act(name, peer) => {
                write!(f, r#""op":"act","name":"{name}","peer":{}"#, NodeNumber(*peer))
            }
        }?;
        if let Input::Request(_, Some(level)) = self.input {
            write!(f, r#","level":"{}""#, if level == Level::Local { "local" } else { "leader" })?;
        }
        if let Some((id, nodes, seed, config)) = &self.cluster {
            write!(
                f,
                r#","id":{},"nodes":{nodes},"seed":{seed},"config":{config}"#,
                NodeNumber(*id)
            )?;
        }
        let (clock, choice, failing) = self.circumstances;
        for (name, number) in [
            ("now", clock.unwrap_or(0)),
            ("choice", choice.into()),
            ("failing", failing.into()),
            ("new_disk", self.new_disk.unwrap_or(0)),
            ("restarts", self.restarts.into()),
            ("unsynced", self.unsynced as u64),
            ("load", self.load.into()),
        ] {
            if number > 0 {
                write!(f, r#","{name}":{number}"#)?;
            }
        }
        if self.wants_state {
            f.write_str(r#","wants_state":true"#)?;
        }
        self.state.iter().try_for_each(|state| write!(f, r#","state":{state}"#))
    }
}

/// A replica or the controller: the state that it has reported, or else its steps.
#[derive(Clone, Default)]
pub(crate) struct Remote {
    state: Option<Opaque>,
    last: Option<Arc<Link>>,
    view: Arc<View>,
    /// The answer to its last step, if that has features.
    featured: Option<Arc<Reply>>,
    /// The configuration that its instance knows.
    config: Option<Opaque>,
}

impl Hash for Remote {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (&self.state, self.last.as_ref().filter(|_| self.state.is_none()).map(|link| link.key))
            .hash(hasher);
    }
}

impl fmt::Debug for Remote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.state {
            Some(state) => write!(f, "Remote {:?}", Shown(state.to_string())),
            None => f.write_str(self.view.summary.as_deref().unwrap_or("up")),
        }
    }
}

impl Remote {
    /// Whether a view has had a log that no claim checks.
    pub(crate) fn has_unchecked_logs() -> bool {
        WARNED.is_completed()
    }

    /// The coverage features of a node's last step.
    pub(crate) fn features(node: &dyn std::any::Any) -> &[u64] {
        node.downcast_ref::<Self>()
            .and_then(|it| it.featured.as_ref())
            .map_or(&[], |it| &it.features)
    }

    fn step(&mut self, input: Input, io: &mut Io<'_, Self>) {
        let (id, is_start) = (io.id(), matches!(input, Input::Start(_)));
        let (hello, form, config) =
            (&program().hello, program().present_form(), io.config().json());
        let has_instance = form.has_instance();
        // The configuration can change in mid-run: that is how a report finds the step to blame.
        let is_new = self
            .config
            .as_ref()
            .is_none_or(|known| (hello.live_objects || hello.rereads_config) && known != config);
        if is_new && has_instance {
            self.config = Some(config.clone());
        }
        let step = Step {
            new_disk: Hosted::restart(io)
                .filter(|_| !hello.reports_state && Hosted::disk(io).is_none()),
            restarts: if is_start { Hosted::restarts(io) } else { 0 },
            unsynced: if is_start && hello.counts_unsynced { Hosted::unsynced(io) } else { 0 },
            load: is_start && Hosted::ends_under_load(io),
            wants_state: form == Form::InstanceWithState
                || has_instance && hello.reports_state && Hosted::is_told(io),
            input,
            cluster: is_new.then(|| (id, io.nodes().count(), Hosted::seed(io), config.clone())),
            state: self.state.clone().filter(|_| !has_instance),
            circumstances: Hosted::circumstances(io),
        };
        let (before, own) = (self.last.as_deref(), digest(&step));
        let path = digest(&(before.map(|link| link.key), own));
        let flaw = &|reply: &Reply| {
            warn_of_unchecked_logs(reply);
            flaw(reply, id, is_start)
        };
        let key = if has_instance { path } else { own };
        let cause = match () {
            () if program().is_rebuilding() => Cause::Rebuilding,
            () if Hosted::is_driven(io) => Cause::Driven,
            () => Cause::Operation,
        };
        let question = Question { key, step: &step, has_instance, before, cause, flaw };
        if form == Form::ComparedState && !is_start {
            program().compare(question, path, Hosted::reorders(io));
        }
        let reply = program().step(question, |output| Hosted::print(io, output));
        let step = Arc::new(step);
        if form == Form::ComparedState && hello.reports_hidden {
            program().variants[usize::from(stop::is_tentative())].add(own, || Edge {
                states: [&step.state, &reply.state]
                    .map(|it| Some(digest(&(&step.cluster, it.as_ref()?)))),
                step: step.clone(),
                hidden: reply.hidden.clone(),
                reorders: Hosted::reorders(io),
            });
        }
        if let Some(view) = &reply.view {
            self.view = Arc::clone(view);
        }
        let may_omit_epoch =
            hello.omits_zero_epoch && self.view.log.as_ref().is_none_or(|it| it.epoch == 0);
        for effect in &reply.effects {
            match effect {
                Effect::Send(Sent(to, message)) if may_omit_epoch && message.epoch.is_none() => {
                    io.send(*to, Arc::new(Message { epoch: Some(0), ..Message::clone(message) }));
                }
                _ => perform(effect, io),
            }
        }
        self.state.clone_from(&reply.state);
        self.featured = (!reply.features.is_empty()).then(|| Arc::clone(&reply));
        if form != Form::State {
            let link = Link { before: self.last.take(), key: path, step, reply };
            self.last = Some(Arc::new(link));
        }
    }
}

static WARNED: Once = Once::new();

/// Warns once if views have logs that no claim checks.
fn warn_of_unchecked_logs(reply: &Reply) {
    if reply.view.as_ref().is_some_and(|it| it.log.is_some())
        && !program().hello.claims().iter().any(|it| it.checks_logs())
    {
        WARNED.call_once(|| {
            eprintln!("NOT CHECKED: the logs in the nodes' views; add the claim \"log\"");
        });
    }
}

/// Describes how an answer contradicts the program's declarations, if it does.
fn flaw(reply: &Reply, id: Id, is_start: bool) -> Option<String> {
    let hello = &program().hello;
    let controller = hello.controller.as_ref().filter(|_| id == Id::CONTROLLER);
    let files = hello.files.filter(|_| controller.is_none());
    let is_file = |file: &Name| files.is_some_and(|files| files.contains(file));
    let has_fencing = hello.claims().contains(&Claim::Fencing);
    let of_effect = |effect: &Effect| match effect {
        Effect::Send(Sent(_, message)) if message.epochs.is_some() && !has_fencing => {
            Some("send.epochs: it needs the claim `fencing`")
        }
        Effect::Choose(_) if !controller.unwrap_or(&hello.replica).chooses => {
            Some("choose: the node must declare `chooses`")
        }
        Effect::Check { .. } if is_start => Some("check: a start cannot have it; answer `failed`"),
        Effect::Check { invariant, .. }
            if hello.invariants.iter().all(|it| it.name != *invariant) =>
        {
            Some("check: it must name one of the declared `invariants`")
        }
        Effect::Save { file: None, .. } if files.is_some() => {
            Some("save: it must name one of the declared `files`")
        }
        Effect::Save { file: Some(file), .. } | Effect::Sync { file: Some(file), .. }
            if !is_file(file) =>
        {
            Some("file: it is not among the declared `files` of replicas")
        }
        _ => None,
    };
    let is_up = !reply.effects.iter().any(|it| matches!(it, Effect::Stop));
    let is_optional = hello.live_objects && program().present_form().has_instance();
    let why = match &reply.view {
        _ if is_up && !is_optional && reply.state.is_some() != hello.reports_state => {
            Some("state: give it if, and only if, hello has `reports_state`")
        }
        None if is_up && is_start => Some("view: a start needs one"),
        Some(view)
            if controller.is_some()
                && view.electable.is_some() != hello.claims().contains(&Claim::Electable) =>
        {
            Some("view.electable: give it if, and only if, hello has the claim `electable`")
        }
        Some(view)
            if controller.is_some()
                && view.assignment.is_some() != hello.claims().contains(&Claim::Assignment) =>
        {
            Some("view.assignment: give it if, and only if, hello has the claim `assignment`")
        }
        Some(view) if view.epochs.is_some() != has_fencing => {
            Some("view.epochs: give it if, and only if, hello has the claim `fencing`")
        }
        _ => reply.effects.iter().find_map(of_effect),
    };
    why.map(str::to_owned)
}

fn perform(effect: &Effect, io: &mut Io<'_, Remote>) {
    match *effect {
        Effect::Send(Sent(to, ref message)) => io.send(to, Arc::clone(message)),
        Effect::SetTimer { name, ticks } => io.set_timer(name.0, ticks),
        Effect::CancelTimer(name) => io.cancel_timer(name.0),
        Effect::Save { ref disk, file, checked } => {
            let mut whole = Hosted::disk(io).cloned().unwrap_or_default();
            let is_second = program().hello.files.is_some_and(|files| Some(files[1]) == file);
            whole.0[usize::from(is_second)] = Some(disk.clone());
            if io.try_save(whole).is_err() && !checked {
                io.stop();
            }
        }
        Effect::Sync { file, checked } => {
            let synced = match file {
                Some(file) => io.try_sync_file(file.0),
                None => io.try_sync(),
            };
            if synced.is_err() && !checked {
                io.stop();
            }
        }
        Effect::Stop => io.stop(),
        Effect::Check { invariant, ref violated } => {
            Hosted::check(io, invariant.0, violated.as_deref());
        }
        Effect::Choose(options) => _ = io.choose(0..options),
        Effect::Acknowledge(value) => io.answer(Request::Write(value.0), Answer::Done),
        Effect::RefuseWrite(value) => io.answer(Request::Write(value.0), Answer::Refused),
        Effect::FailWrite(value) => io.answer(Request::Write(value.0), Answer::Failed),
        Effect::RefuseRead(read) => io.answer(Request::Read(read), Answer::Refused),
        Effect::AnswerValue { read, value } => {
            io.answer(Request::Read(read), Answer::Value(value.map(|it| it.0)));
        }
        Effect::AnswerLog { read, values: ref all } => {
            io.answer(Request::Read(read), Answer::Log(values(all)));
        }
    }
}

impl Node for Remote {
    type Config = Config;
    type Message = Arc<Message>;
    type Disk = Disk;

    fn start(disk: Option<Disk>, io: &mut Io<Self>) -> Self {
        let mut node = Self::default();
        node.step(Input::Start(disk.unwrap_or_default()), io);
        node
    }

    fn receive(&mut self, from: Id, message: Arc<Message>, io: &mut Io<Self>) {
        self.step(Input::Receive(from, message), io);
    }

    fn timeout(&mut self, timer: &'static str, io: &mut Io<Self>) {
        self.step(Input::Timeout(timer), io);
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        self.step(Input::Request(request, None), io);
    }

    fn weak_request(&mut self, request: Request, level: Level, io: &mut Io<Self>) {
        self.step(Input::Request(request, Some(level)), io);
    }

    fn act(&mut self, action: &'static str, peer: Id, io: &mut Io<Self>) {
        self.step(Input::Act(action, peer), io);
    }

    fn has_action(config: &Config, action: &str) -> bool {
        let hello = &program().hello;
        let mut all =
            hello.controller.iter().chain([&hello.replica]).flat_map(|role| &role.actions);
        all.any(|it| it.name.0 == action && it.needs.is_none_or(|option| config.get(option.0) != 0))
    }

    fn is_recovering(&self) -> bool {
        self.view.recovering
    }

    fn clock_drift(_config: &Config) -> Option<u8> {
        program().hello.clock_drift
    }

    fn counts_restarts() -> bool {
        // The count would tell equal states apart.
        program().hello.counts_restarts && !program().hello.reports_state
    }

    fn summary(&self) -> Option<String> {
        self.view.summary.clone()
    }

    fn message_summary(message: &Arc<Message>) -> Option<String> {
        message
            .summary
            .as_ref()
            .map(|summary| format!("{} {summary}", message.kind.0).trim_end().to_owned())
    }
}

impl LogNode for Remote {
    fn log(&self) -> LogView {
        self.view.log.as_ref().map_or_else(LogView::none, |log| log.view.clone())
    }

    fn epoch_of(message: &Arc<Message>) -> Option<u64> {
        message.epoch.map(u64::from)
    }
}

impl Assigning for Remote {
    fn assignment(&self) -> Assignment {
        self.view.assignment.unwrap_or_default().into()
    }
}

impl Fencing for Remote {
    fn known_epochs(&self) -> Epochs {
        self.view.epochs.as_ref().map_or_default(Epochs::from)
    }

    fn epochs_of(_: Id, message: &Arc<Message>) -> Epochs {
        message.epochs.as_deref().map_or_default(Epochs::from)
    }

    fn metadata(&self) -> Option<Assignment> {
        self.view.assignment.map(Assignment::from)
    }
}

impl Electing for Remote {
    fn electable(&self) -> Set<Id> {
        self.view.electable.unwrap_or_default().0
    }
}
