//! Measures the cost of a state when several workers explore together.
//!
//! `cargo bench -p highwater-benches --bench scale` prints the work that workers share, the work that each repeats, and
//! the bytes that they send. It reads processor time from `/proc`, so it requires Linux.

use highwater::explore::{Exploration, Limits, Trouble};
use highwater::isr::{IsrModel, Offers, Rules, Settings, Variant};
use highwater::kip::{KipModel, KipSettings, Preset};
use highwater::model::{Model, Words};
use highwater::team::{Lost, Team, Workers, run_on};
use std::collections::{HashSet, VecDeque};

/// The cost of a state.
#[derive(Clone, Copy, Debug)]
struct Cost {
    /// Seconds of work that workers share.
    shared: f64,
    /// Seconds of work that each worker repeats.
    own: f64,
    /// Bytes sent from the worker that reaches a state to the one that stores it.
    reached: f64,
    /// Bytes that each worker receives about a new state.
    told: f64,
    /// Bytes of memory per stored state, without the tree of paths, which takes two more on each worker.
    kept: f64,
}

/// Counts the bytes sent to other workers.
struct Counting<'t> {
    team: &'t mut dyn Team,
    bytes: usize,
}

impl Team for Counting<'_> {
    fn index(&self) -> usize {
        self.team.index()
    }

    fn size(&self) -> usize {
        self.team.size()
    }

    fn exchange(&mut self, parcels: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, Lost> {
        let own = self.index();
        let to_others = parcels.iter().enumerate().filter(|&(to, _)| to != own);
        self.bytes += to_others.map(|(_, parcel)| parcel.len()).sum::<usize>();
        self.team.exchange(parcels)
    }
}

/// Processor time of this process so far, in seconds.
fn processor_time() -> f64 {
    let stat = std::fs::read_to_string("/proc/self/stat").expect("this is Linux");
    let after_name = stat.rsplit(')').next().unwrap_or_default();
    let ticks = after_name.split_whitespace().skip(11).take(2);
    ticks.map(|ticks| ticks.parse::<f64>().unwrap_or_default()).sum::<f64>() / 100.0
}

/// The average size in bytes of a state in the engines' shortest encoding, over the first 100,000 states. Sending
/// whole states would cost at least this.
fn encoded<M: Model>(model: &M) -> f64 {
    let mut waiting: VecDeque<_> = model.initial().into_iter().collect();
    let (mut seen, mut bytes) = (HashSet::new(), 0);
    let (mut words, mut offered) = (Words::default(), Vec::new());
    while let Some(state) = waiting.pop_front().filter(|_| seen.len() < 100_000) {
        words.clear();
        model.identify(&state, &mut words);
        if !seen.insert(words.wide_hash()) {
            continue;
        }
        bytes += size_of_val(words.words());
        offered.clear();
        model.offer(&state, &mut offered);
        waiting.extend(offered.iter().map(|operation| {
            let mut next = state.clone();
            model.apply(&mut next, operation);
            next
        }));
    }
    bytes as f64 / seen.len() as f64
}

fn kip() -> KipModel {
    let rules = Preset::Kip320.rules();
    KipModel {
        settings: KipSettings {
            replicas: 3,
            log_size: 3,
            max_records: 3,
            max_leader_epoch: 2,
            rules,
        },
    }
}

/// Per state, for all workers together: seconds, bytes sent, and bytes stored.
fn measured(workers: usize) -> (f64, f64, f64) {
    let before = processor_time();
    let all = run_on(Workers::threads(workers), |team| {
        let model = kip();
        let limits = Limits { depth_max: 16, ..Limits::default() };
        let exploration = Exploration { limits, ..Exploration::of(&model) };
        let mut counting = Counting { team, bytes: 0 };
        let explored = exploration.run_together(&mut counting, None, || true, |_| ())?;
        Ok::<_, Trouble>((explored.distinct() as f64, counting.bytes as f64, explored.bytes as f64))
    });
    let all = all.expect("workers of this process");
    let seconds = processor_time() - before;
    let states = all[0].0;
    let [bytes, kept] =
        [all.iter().map(|one| one.1).sum::<f64>(), all.iter().map(|one| one.2).sum()];
    println!(
        "{workers} workers: {states} states, {:.0} ns and {:.1} bytes each",
        1e9 * seconds / states,
        bytes / states
    );
    (seconds / states, bytes / states, kept / states)
}

impl Cost {
    /// Compares few and many workers. Repeated work grows with their number.
    fn measured() -> Self {
        let (few, many) = (8, 32);
        let (of_few, bytes, kept) = measured(few);
        let (of_many, ..) = measured(many);
        let own = (of_many - of_few).max(0.0) / (many - few) as f64;
        let few = few as f64;
        // One byte for the parent and two for the operation.
        let told = 3.0;
        let reached = (bytes - told * (few - 1.0)).max(0.0) * few / (few - 1.0);
        Self { shared: of_few - few * own, own, reached, told, kept: kept - 2.0 * few }
    }
}

fn main() {
    let Cost { shared, own, reached, told, kept } = Cost::measured();
    println!("work: {:.0} ns shared, {:.0} ns on each worker", 1e9 * shared, 1e9 * own);
    println!("bytes: {reached:.1} to the owner, {told:.1} to each worker, {kept:.1} stored");
    let settings = Settings { rules: Rules::of(Variant::Hardened), ..Settings::SMALL };
    let isr = IsrModel::of(settings).offering(Offers::FRESH);
    println!("encoded: {:.0} bytes of kip:320, {:.0} of isr", encoded(&kip()), encoded(&isr));
}
