//! Measures the inputs of 32 operations that the fuzz target `isr_ops` handles per second, on one thread. Inputs are
//! decoded, and run with all invariants and both phases, without a fuzzer's instrumentation.

use criterion::{Criterion, Throughput, criterion_group, criterion_main};
use highwater::isr::{Rules, Variant};
use highwater_engine::search::Source;
use highwater_isr::{Generator, fuzz, fuzz_input};

const INPUTS: u64 = 1_000;

fn inputs(rules: Rules) -> Vec<Vec<u8>> {
    let generator = Generator { rules, operations: 32..=32, ..Generator::default() };
    let inputs = (0..INPUTS).map(|index| {
        let scenario = Source::draw(&generator, 0, index, Vec::new());
        fuzz_input::encode(&scenario).expect("generated numbers are small")
    });
    inputs.collect()
}

fn executions(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("fuzz target isr_ops, 32 operations, executions");
    let rules = Rules::of(Variant::Hardened);
    let inputs = inputs(rules);
    group.throughput(Throughput::Elements(INPUTS));
    group.bench_function("hardened", |bencher| {
        bencher.iter(|| {
            for bytes in &inputs {
                fuzz::fuzz(bytes, rules).expect("hardened is clean");
            }
        });
    });
    group.finish();
}

criterion_group!(benches, executions);
criterion_main!(benches);
