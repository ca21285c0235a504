//! A node that loops for ever at its sixth write. `.ci/checks/fuzz` tests that `-timeout` saves its input.

#![no_main]

use highwater_nodes::{Answer, Id, Io, Node, Nodes, Request};

highwater_engine::declare_model! {
    struct Endless {}
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Store {
    writes: u8,
}

impl Node for Store {
    type Config = Endless;
    type Message = ();
    type Disk = ();

    fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
        Self { writes: 0 }
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        self.writes += 1;
        while std::hint::black_box(self.writes) == 6 {}
        io.answer(request, Answer::Done);
    }

    fn receive(&mut self, _: Id, (): (), _: &mut Io<Self>) {}
}

fn model() -> Nodes<Store> {
    Nodes::new(1, Endless {}).with_clients().without_reads()
}

highwater_fuzz::protocol_target!(|bytes| highwater_fuzz::run_model(&model(), bytes));

libfuzzer_sys::fuzz_mutator!(|data: &mut [u8], size: usize, max_size: usize, seed: u32| {
    model().mutate(data, size, max_size, seed)
});
