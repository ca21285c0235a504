//! Measures what more workers and more threads cost an exploration, and extrapolates to more cores and machines.
//!
//! ```text
//! cargo bench -p highwater-benches --bench scale         # three rounds of each, in turn; the medians
//! cargo bench -p highwater-benches --bench scale -- 5    # five rounds
//! ```
//!
//! It reads processor time from `/proc`, so it requires Linux.

use highwater::kip::{KipModel, Preset};
use highwater_engine::explore::{Exploration, Limits, Trouble};
use highwater_engine::team::{Lost, Team, Workers, run_on};
use highwater_kafka::kip::KipSettings;
use std::process::Command;

/// The machines of the extrapolation: cores, bytes of memory for states, and bytes a second on the network.
const CORES: f64 = 16.0;
const MEMORY: f64 = 48e9;
const BANDWIDTH: f64 = 1.25e9;
/// Assumed seconds for which an exchange waits for the network and for the slowest machine.
const LATENCY: f64 = 1e-3;

/// Workers, threads that they share, maximum depth, and bits of a fingerprint.
type Setting = [usize; 4];

/// A depth that the exploration does not reach.
const ALL: usize = 100;

/// The measurements of an exploration, summed over its workers.
#[derive(Clone, Copy, Default)]
struct Measured {
    states: f64,
    /// Seconds of processor time: in all, and outside of the shared threads.
    time: f64,
    serial: f64,
    /// Exchanges, and bytes sent to other workers.
    exchanges: f64,
    sent: f64,
    /// The most bytes of memory for states.
    memory: f64,
}

/// Counts what a worker sends.
struct Counting<'t> {
    team: &'t mut dyn Team,
    measured: Measured,
}

impl Team for Counting<'_> {
    fn index(&self) -> usize {
        self.team.index()
    }

    fn size(&self) -> usize {
        self.team.size()
    }

    fn exchange(&mut self, parcels: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, Lost> {
        let all: usize = parcels.iter().map(Vec::len).sum();
        self.measured.sent += (all - parcels[self.index()].len()) as f64;
        self.measured.exchanges += 1.0;
        self.team.exchange(parcels)
    }
}

/// Seconds of processor time so far: of this process, and of this thread.
fn processor_time() -> (f64, f64) {
    let read = |file| std::fs::read_to_string(file).expect("this is Linux");
    let number = |text: &str| text.parse::<f64>().expect("a number");
    let (process, thread) = (read("/proc/self/stat"), read("/proc/thread-self/schedstat"));
    let after_name = process.rsplit(')').next().unwrap_or_default();
    let ticks: f64 = after_name.split_whitespace().skip(11).take(2).map(number).sum();
    (ticks / 100.0, thread.split(' ').take(1).map(number).sum::<f64>() / 1e9)
}

/// Explores `kip:320 --log-size 3 --max-records 3 --max-leader-epoch 2`, and prints the measurements.
fn explore([workers, threads, depth_max, bits]: Setting) {
    rayon::ThreadPoolBuilder::new().num_threads(threads).build_global().expect("threads start");
    let all = run_on(Workers::threads(workers), move |team| {
        let rules = Preset::Kip320.rules();
        let settings =
            KipSettings { replicas: 3, log_size: 3, max_records: 3, max_leader_epoch: 2, rules };
        let (model, limits) = (KipModel { settings }, Limits { depth_max, ..Limits::default() });
        let selection = KipModel::SPECIFIED;
        let fingerprint_bits = bits as u32;
        let exploration =
            Exploration { selection, fingerprint_bits, limits, ..Exploration::of(&model) };
        let (mut counting, mut memory) = (Counting { team, measured: Measured::default() }, 0);
        let on_progress =
            |done: highwater_engine::explore::Progress| memory = memory.max(done.bytes);
        let explored = exploration.run_together(&mut counting, None, || true, on_progress)?;
        assert!(explored.counterexamples.is_empty() && explored.unsound.is_none());
        let (states, serial) = (explored.distinct() as f64, processor_time().1);
        Ok::<_, Trouble>(Measured { states, serial, memory: memory as f64, ..counting.measured })
    });
    let all = all.expect("workers of this process");
    let sum = |of: fn(&Measured) -> f64| all.iter().map(of).sum::<f64>();
    let sums =
        [sum(|it| it.serial), sum(|it| it.exchanges), sum(|it| it.sent), sum(|it| it.memory)];
    println!(
        "{} {} {}",
        all[0].states,
        processor_time().0,
        sums.map(|it| it.to_string()).join(" ")
    );
}

/// Explores in another process, because the number of shared threads can be set only once.
fn measure(setting: Setting) -> Measured {
    let mut command = Command::new(std::env::current_exe().expect("this program has a name"));
    let output =
        command.args(setting.map(|number| number.to_string())).output().expect("it starts");
    let text = String::from_utf8_lossy(&output.stdout);
    let numbers: Vec<f64> = text.split_whitespace().filter_map(|word| word.parse().ok()).collect();
    let [states, time, serial, exchanges, sent, memory] = numbers[..] else {
        panic!("{}", String::from_utf8_lossy(&output.stderr))
    };
    Measured { states, time, serial, exchanges, sent, memory }
}

/// Measures all settings in turn. Returns the run with the median time of each.
fn side_by_side<const N: usize>(settings: [Setting; N], rounds: usize) -> [Measured; N] {
    let all: Vec<_> = (0..rounds).map(|_| settings.map(measure)).collect();
    std::array::from_fn(|setting| {
        let mut runs: Vec<_> = all.iter().map(|round| round[setting]).collect();
        runs.sort_by(|one, other| one.time.total_cmp(&other.time));
        runs[rounds / 2]
    })
}

/// Prints the time and the bytes sent for several numbers of workers. Returns the seconds that a parcel costs, whatever
/// its size, and the number of states that a thread expands for each exchange.
fn print_workers(rounds: usize) -> (f64, f64) {
    let numbers = [1, 2, 8, 32, 64];
    let runs = side_by_side(numbers.map(|workers| [workers, 1, ALL, 64]), rounds);
    println!("| workers | processor time | against one | bytes sent a state |\n|-:|-:|-:|-:|");
    for (workers, run) in numbers.iter().zip(&runs) {
        let (time, sent) = (run.time, run.sent / run.states);
        println!("| {workers} | {time:.1} s | {:.2} | {sent:.1} |", time / runs[0].time);
    }
    let [_, two, .., many] = runs;
    let parcel = (many.time - two.time) / (many.exchanges * 64.0 - two.exchanges * 2.0);
    println!("\nA parcel costs {:.1} µs.\n", 1e6 * parcel);
    (parcel, two.states / two.exchanges)
}

fn print_memory() {
    println!("| workers | bytes of a worker, to depth 15 |\n|-:|-:|");
    for workers in [16, 32, 64] {
        println!("| {workers} | {:.0} |", measure([workers, 1, 15, 64]).memory / workers as f64);
    }
}

/// Amdahl's law, with the part of the work that is not done on the shared threads.
fn print_cores(rounds: usize) {
    let [one, many] = side_by_side([[1, 1, ALL, 64], [1, 64, ALL, 64]], rounds);
    let on_64 = many.serial + (many.time - many.serial) / 64.0;
    println!(
        "\n64 threads take {:.2} times the processor time of one, and {:.2} % of it is serial: {:.0} times as fast on 64 cores.\n",
        many.time / one.time,
        100.0 * many.serial / many.time,
        one.time / on_64
    );
}

/// Adds up the time of a state on each machine, as if nothing overlapped.
fn print_machines(rounds: usize, (parcel, states_of_exchange): (f64, f64)) {
    let [run] = side_by_side([[2, CORES as usize, ALL, 96]], rounds);
    let [time, serial, memory] = [run.time, run.serial, run.memory].map(|all| all / run.states);
    // One half stays with its worker.
    let sent = 2.0 * run.sent / run.states;
    println!(
        "With 96 bits, a state takes {:.0} ns, {:.0} of them serial, {sent:.0} bytes of network and {memory:.0} of \
         memory. A thread expands {states_of_exchange:.0} states for each exchange.\n",
        1e9 * time,
        1e9 * serial
    );
    println!("| machines | states that fit | million states/s |\n|-:|-:|-:|");
    for machines in [2.0, 10.0, 100.0] {
        let exchange = (LATENCY + machines * parcel) / (CORES * states_of_exchange);
        let state = (time - serial) / CORES + serial + sent / BANDWIDTH + exchange;
        let (states, rate) = (machines * MEMORY / memory, machines / state / 1e6);
        println!("| {machines} | {states:.0e} | {rate:.0} |");
    }
}

fn main() {
    let numbers: Vec<usize> = std::env::args().filter_map(|one| one.parse().ok()).collect();
    if let Ok(setting) = numbers[..].try_into() {
        return explore(setting);
    }
    let rounds = numbers.first().map_or(3, |&rounds| rounds.max(1));
    let exchanges = print_workers(rounds);
    print_memory();
    print_cores(rounds);
    print_machines(rounds, exchanges);
}
