//! Single faults, as two nodes see them.

use highwater::model::Checked;
use highwater::run::Scenario;
use highwater::{nodes::*, prelude::*};
use highwater_tokio::tcp::{Server, Turmoil};
use highwater_tokio::{Disk, Host};
use std::cell::{OnceCell, RefCell};
use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::rc::Rc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::spawn_local;
use tokio::time::{Instant, sleep};
use turmoil::net::{TcpListener, TcpStream, UdpSocket};

model! {
    struct Script {
        /// One of the constants below.
        number: u8 = 0..=4,
    }
}

/// The writer counts, once a tick, on one stream and in datagrams.
const COUNT: u8 = 0;
/// The writer starts two syncs, each after a write.
const SYNC: u8 = 1;
const PANIC: u8 = 2;
const ERROR: u8 = 3;
const RETURN: u8 = 4;

const WRITER: Id = Id::new(0);
const READER: Id = Id::new(1);
const PORT: u16 = 7000;

#[derive(Clone, Default, Debug)]
struct Seen {
    /// At each timer of the writer: the time since its `new`, and `turmoil::elapsed`.
    beats: Vec<(Duration, Duration)>,
    /// The number of timers of a local task of the writer.
    local_beats: usize,
    write_error: Option<ErrorKind>,
    stream: Vec<u16>,
    read_error: Option<ErrorKind>,
    datagrams: BTreeSet<u16>,
    /// The outcomes of clients' connections.
    connected: Vec<Result<(), ErrorKind>>,
    /// The number of writes before each sync that has returned.
    synced: Vec<u8>,
}

thread_local!(static SEEN: RefCell<Seen> = RefCell::default());

fn note<T>(change: impl FnOnce(&mut Seen) -> T) {
    SEEN.with_borrow_mut(change);
}

struct Probe<const TICK_MICROS: u64 = 10_000> {
    host: Host<Script, u8>,
    started: Instant,
    /// A socket that no task owns.
    listener: OnceCell<TcpListener>,
}

async fn count(started: Instant, tick: Duration) -> std::io::Result<()> {
    let socket = UdpSocket::bind(("0.0.0.0", PORT)).await?;
    let mut stream = TcpStream::connect((READER.to_string(), PORT)).await?;
    for number in 0..u16::MAX {
        note(|seen| seen.beats.push((started.elapsed(), turmoil::elapsed())));
        socket.send_to(&number.to_be_bytes(), (READER.to_string(), PORT)).await?;
        if let Err(error) = stream.write_u16(number).await {
            note(|seen| seen.write_error = Some(error.kind()));
        }
        sleep(tick).await;
    }
    Ok(())
}

async fn read(mut stream: TcpStream) {
    loop {
        match stream.read_u16().await {
            Ok(number) => note(|seen| seen.stream.push(number)),
            Err(error) => return note(|seen| seen.read_error = Some(error.kind())),
        }
    }
}

async fn read_datagrams(socket: UdpSocket) {
    let mut bytes = [0; 2];
    while socket.recv_from(&mut bytes).await.is_ok() {
        note(|seen| seen.datagrams.insert(u16::from_be_bytes(bytes)));
    }
}

async fn store(disk: Disk<u8>, number: u8) {
    disk.write(|content| *content = number);
    disk.sync().await;
    note(|seen| seen.synced.push(number));
}

impl<const TICK_MICROS: u64> Server for Probe<TICK_MICROS> {
    type Config = Script;
    type Disk = u8;

    const TICK: Duration = Duration::from_micros(TICK_MICROS);

    fn new(host: Host<Script, u8>) -> Self {
        Self { host, started: Instant::now(), listener: OnceCell::new() }
    }

    async fn run(self: Rc<Self>) -> turmoil::Result {
        let Host { id, config, disk, .. } = &self.host;
        if *id == READER {
            let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
            let listener = self.listener.get_or_init(|| listener);
            spawn_local(read_datagrams(UdpSocket::bind(("0.0.0.0", PORT)).await?));
            loop {
                spawn_local(read(listener.accept().await?.0));
            }
        }
        // The reader must listen first.
        sleep(Self::TICK).await;
        match config.number {
            SYNC => _ = tokio::join!(store(disk.clone(), 1), store(disk.clone(), 2)),
            PANIC => _ = tokio::spawn(async { panic!("in a task") }),
            ERROR => return Err("out of luck".into()),
            _ => _ = tokio::spawn(count(self.started, Self::TICK)),
        }
        while config.number != RETURN || self.started.elapsed() < Self::TICK * 10 {
            note(|seen| seen.local_beats += 1);
            sleep(Self::TICK).await;
        }
        Ok(())
    }

    async fn request(node: Id, _request: Request) -> Option<Answer> {
        let stream = TcpStream::connect((node.to_string(), PORT)).await;
        note(|seen| seen.connected.push(stream.map(drop).map_err(|error| error.kind())));
        None
    }
}

struct Run<const TICK_MICROS: u64 = 10_000>(Turmoil<Probe<TICK_MICROS>>);

impl<const TICK_MICROS: u64> Run<TICK_MICROS> {
    fn of(number: u8, seed: u64) -> Self {
        SEEN.take();
        Self(Turmoil::start(&Script { number }, 2, seed))
    }

    /// Applies steps, and then lets ticks pass.
    fn after(&mut self, steps: &[Step], ticks: usize) -> Seen {
        for step in steps.iter().chain(std::iter::repeat_n(&Step::Tick, ticks)) {
            self.0.apply(step);
        }
        SEEN.with_borrow(Seen::clone)
    }
}

/// A run in which the writer has been counting for a while.
fn counting() -> Run {
    let mut run = Run::of(COUNT, 0);
    assert!(!run.after(&[], 10).stream.is_empty());
    run
}

/// Asserts that the reader has all numbers in order, but for the last two, which may be in flight.
#[track_caller]
fn assert_whole(seen: &Seen) {
    assert!(seen.stream.iter().copied().eq(0..seen.stream.len() as u16), "{seen:?}");
    assert!(seen.stream.len() + 2 >= seen.beats.len(), "{seen:?}");
    assert_eq!((seen.read_error, seen.write_error), (None, None));
}

const CUT: Step = Step::Cut { from: WRITER, to: READER };

const fn power_loss(node: Id) -> Step {
    Step::PowerLoss { node, keep: 0 }
}

const fn restart(node: Id) -> Step {
    Step::Restart { node, choice: 0 }
}

#[test]
fn a_stream_is_resent_after_a_cut() {
    let mut run = counting();
    let arrived = run.after(&[CUT], 1).stream;
    assert_eq!(run.after(&[], 5).stream, arrived);
    assert_whole(&run.after(&[Step::Heal], 5));
}

#[test]
fn a_cut_loses_datagrams() {
    let mut run = counting();
    let first = run.after(&[], 0).beats.len() as u16;
    let end = run.after(&[CUT], 5).beats.len() as u16;
    let datagrams = run.after(&[Step::Heal], 5).datagrams;
    assert_eq!(datagrams.range(first..).next(), Some(&end));
}

#[test]
fn a_cut_spares_the_other_direction() {
    assert_whole(&counting().after(&[Step::Cut { from: READER, to: WRITER }], 10));
}

#[test]
fn a_paused_node_runs_no_task_but_its_clock() {
    let mut run = counting();
    let before = run.after(&[], 0);
    let paused = run.after(&[Step::Pause { node: WRITER }], 100);
    assert_eq!((&paused.beats, paused.local_beats), (&before.beats, before.local_beats));
    let resumed = run.after(&[Step::Resume { node: WRITER }], 5);
    assert_eq!(resumed.beats[before.beats.len()].0, Duration::from_millis(1100));
    assert_whole(&resumed);
}

#[test]
fn a_paused_node_reads_its_stream_afterwards() {
    let mut run = counting();
    let arrived = run.after(&[], 0).stream;
    assert_eq!(run.after(&[Step::Pause { node: READER }], 10).stream, arrived);
    assert_whole(&run.after(&[Step::Resume { node: READER }], 1));
}

#[test]
fn a_crash_sends_eof_but_a_power_loss_does_not() {
    let crashed = counting().after(&[Step::Crash { node: WRITER }], 5);
    assert_eq!(crashed.read_error, Some(ErrorKind::UnexpectedEof));
    for loss in [power_loss(WRITER), Step::LoseDisk { node: WRITER }] {
        let mut run = counting();
        assert_eq!(run.after(&[loss], 5).read_error, None);
        assert_eq!(run.after(&[restart(WRITER)], 5).read_error, None);
    }
}

#[test]
fn a_power_loss_takes_the_segments_to_resend() {
    let mut run = counting();
    let arrived = run.after(&[CUT], 5).stream;
    assert_eq!(run.after(&[power_loss(WRITER), Step::Heal], 5).stream, arrived);
}

#[test]
fn a_rebooted_node_resets_its_old_streams() {
    let mut run = counting();
    assert_eq!(run.after(&[power_loss(READER)], 10).write_error, None);
    assert_eq!(run.after(&[restart(READER)], 5).write_error, Some(ErrorKind::BrokenPipe));
}

#[test]
fn only_a_machine_with_power_refuses_connections() {
    let connect = Step::Write { node: READER, value: Value::new(0), choice: 0 };
    let crashed = counting().after(&[connect.clone(), Step::Crash { node: READER }], 5);
    assert_eq!(crashed.connected, [Err(ErrorKind::ConnectionRefused)]);
    assert_eq!(counting().after(&[connect, power_loss(READER)], 5).connected, []);
}

#[test]
fn a_crash_frees_a_port_that_the_server_holds() {
    let connect = Step::Write { node: READER, value: Value::new(0), choice: 0 };
    let steps = [Step::Crash { node: READER }, restart(READER), Step::Tick, connect];
    assert_eq!(counting().after(&steps, 5).connected, [Ok(())]);
}

#[test]
fn clocks_advance_by_one_tick_of_any_length() {
    fn check<const TICK_MICROS: u64>() {
        let beats = Run::<TICK_MICROS>::of(COUNT, 0).after(&[], 100).beats;
        let (tick, last) = (Duration::from_micros(TICK_MICROS), beats.last().unwrap().0);
        assert!((tick * 98..=tick * 100).contains(&last), "{last:?} after 100 ticks of {tick:?}");
        let offsets: BTreeSet<_> = beats.iter().map(|&(own, turmoils)| turmoils - own).collect();
        assert!(offsets.len() == 1 && offsets.iter().all(|&it| it <= tick * 2), "{offsets:?}");
    }
    check::<500>();
    check::<1000>();
    check::<3000>();
    check::<10_000>();
    check::<25_000>();
}

#[test]
fn overlapping_syncs_return_one_by_one_in_any_order() {
    let first = |seed| {
        let mut run = Run::<1000>::of(SYNC, seed);
        let synced = (0..5).map(|_| run.after(&[], 1).synced).find(|synced| !synced.is_empty());
        let unsynced = run.0.unsynced(WRITER);
        assert_eq!((run.after(&[], 1).synced.len(), run.0.unsynced(WRITER)), (2, 0));
        (synced.unwrap(), unsynced)
    };
    assert_eq!((0..32).map(first).collect::<BTreeSet<_>>(), [(vec![1], 1), (vec![2], 0)].into());
}

#[test]
fn the_return_of_run_ends_all_tasks() {
    let mut run: Run = Run::of(RETURN, 0);
    let beats = run.after(&[], 12).beats;
    assert!(!beats.is_empty() && run.after(&[], 10).beats == beats);
}

#[test]
fn a_panic_or_an_error_is_a_violation() {
    for (number, text) in [(PANIC, "in a task"), (ERROR, "ended with an error: out of luck")] {
        let model = Nodes::<Simulated<Turmoil<Probe>>>::simulated(2, Script { number });
        let failure =
            Scenario::new(model.clone(), vec![Step::Tick; 3]).verdict().failures.remove(0);
        let words = model.explain(&failure.violation.evidence);
        assert!(words.contains(text), "{words}");
    }
}
