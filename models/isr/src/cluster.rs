//! The common cluster interface and the reference simulator's format, implemented for the partition.

use crate::{GroupBuilder, IsrGroup, ReadResult, Recorder, Rules, Trace, WriteResult};
use highwater_engine::model::BadOperation;
use highwater_engine::panel::Story;
use highwater_invariants::{AckLevel, ReadLevel};
use highwater_ticks::golden::{Golden, NotStarted, Reference};
use highwater_ticks::{Bytes, Cluster, Fault, Served, Variant, Written, apply_golden};
use serde_json::{Value, json};

impl From<ReadResult> for Served {
    fn from(ReadResult { node, offset, value }: ReadResult) -> Self {
        Self { node, offset: offset.into(), value }
    }
}

impl<R: Recorder> Cluster for IsrGroup<R> {
    fn nodes(&self) -> Vec<String> {
        self.names.node_names().to_vec()
    }
    fn now(&self) -> u64 {
        self.partition.now().0
    }
    fn limit(&self) -> Option<&'static str> {
        self.partition.limit()
    }
    fn leader(&self) -> Option<String> {
        Some(self.leader().to_owned())
    }
    fn write(&mut self, key: &[u8], value: &[u8], ack: AckLevel) -> Result<Written, Fault> {
        let WriteResult { accepted, offset, reason } = self.client_write(key, value, ack)?;
        Ok(Written { accepted, offset: offset.into(), message: reason.message() })
    }
    fn read(&mut self, key: &[u8], level: ReadLevel, node: Option<&str>) -> Result<Served, Fault> {
        Ok(self.client_read(key, level, node)?.into())
    }
    fn tick(&mut self) {
        self.tick();
    }
    fn fsync(&mut self, node: &str) -> Result<(), Fault> {
        Ok(self.fsync(node)?)
    }
    fn crash(&mut self, node: &str, lose_unfsynced: bool) -> Result<(), Fault> {
        Ok(self.crash(node, lose_unfsynced)?)
    }
    fn restart(&mut self, node: &str) -> Result<(), Fault> {
        Ok(self.restart(node)?)
    }
    fn isolate(&mut self, node: &str) -> Result<(), Fault> {
        Ok(self.isolate(node)?)
    }
    fn heal(&mut self, node: &str) -> Result<(), Fault> {
        Ok(self.heal(node)?)
    }
    fn settle(&mut self) -> Result<u64, Fault> {
        Ok(self.run_until_idle()?)
    }
    fn fail_over(&mut self, node: &str) -> Result<String, Fault> {
        self.controller_elect(node)?;
        Ok(node.to_owned())
    }
}

/// A partition to compare with golden runs. `HARDENED` replaces the published rules by the hardened ones.
#[derive(Clone, Debug)]
pub struct GoldenGroup<const HARDENED: bool = false>(IsrGroup<Trace>);

impl<const HARDENED: bool> Reference for GoldenGroup<HARDENED> {
    const FORMAT: &'static str = "isr-scenario/1";

    fn start(golden: &Golden) -> Result<Self, NotStarted> {
        let builder: GroupBuilder = NotStarted::read(&golden.config)?;
        let rules = Rules::of(if HARDENED { Variant::Hardened } else { Variant::Published });
        let group = builder.build_with(rules, false, Trace::recording());
        group.map(Self).map_err(|error| NotStarted::refused(&error))
    }

    fn state(&self) -> Value {
        json!(self.0.probe())
    }

    fn apply(&mut self, operation: &Value) -> Result<Value, BadOperation> {
        apply_golden(&mut self.0, operation, |group, fields| {
            let answered = match fields.operation.as_str() {
                "run_until_idle" => group.run_until_idle().map(|ticks| json!({ "ticks": ticks })),
                "lease_read" => {
                    let node: String = fields.take("node")?;
                    let Bytes(key) = fields.take("key")?;
                    group.lease_read(&node, key).map(|read| Served::from(read).into_golden())
                }
                "set_replica_slow" => {
                    let node: String = fields.take("node")?;
                    let slow = fields.take("slow")?;
                    group.set_replica_slow(&node, slow).map(|()| json!({}))
                }
                "controller_elect" => {
                    let node: String = fields.take("node")?;
                    group.controller_elect(&node).map(|()| json!({}))
                }
                _ => return Ok(None),
            };
            Ok(Some(answered.map_err(Fault::from)))
        })
    }

    fn events(&self, since: usize) -> Vec<Value> {
        self.0.trace().as_golden(since, &self.0.names)
    }

    fn tell(&self, since: usize, story: &mut Story) -> usize {
        self.0.trace().report_since(since, &self.0.names, story)
    }
}
