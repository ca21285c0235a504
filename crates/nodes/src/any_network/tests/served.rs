//! The kinds of requests that succeed.

use super::rung;
use crate::{Answer, Id, Io, Level, LogNode, LogView, Node, Nodes, Request};
use highwater_engine::declare_model;
use highwater_invariants::{PropertyId, Selection};

declare_model! {
    struct Plain {}
}

/// It serves only `LOCAL` reads, a step later. It refuses other requests before it tries to serve them.
#[derive(Clone, Hash, Debug)]
struct Reader;

impl Node for Reader {
    type Config = Plain;
    type Message = Request;
    type Disk = ();

    fn start(_: Option<()>, _: &mut Io<Self>) -> Self {
        Self
    }

    fn receive(&mut self, _: Id, request: Request, io: &mut Io<Self>) {
        io.answer(request, request.value().map_or(Answer::Value(None), |_| Answer::Done));
    }

    fn request(&mut self, request: Request, io: &mut Io<Self>) {
        io.answer(request, Answer::Refused);
        io.send(io.id(), request);
    }

    fn weak_request(&mut self, request: Request, _: Level, io: &mut Io<Self>) {
        io.send(io.id(), request);
    }
}

impl LogNode for Reader {
    fn log(&self) -> LogView {
        LogView::default()
    }
}

#[test]
fn each_kind_of_requests_succeeds_on_its_own() {
    let model = Nodes::<Reader>::new(1, Plain {}).with_reads_at(Level::Local);
    let requests = |bounds| rung(&model, bounds, Selection::only(PropertyId::Recovery)).requests;
    assert_eq!(
        requests("write=1,read=1"),
        [("write", false), ("read", false), ("LOCAL read", true)]
    );
    assert_eq!(requests("read=1,weak=0"), [("read", false)]);
}
