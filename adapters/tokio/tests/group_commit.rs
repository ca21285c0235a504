//! A search finds the classic bug of group commit: the log's length is read after the sync, not before it.

#[path = "support/search.rs"]
mod search;

use highwater::{nodes::*, prelude::*};
use highwater_tokio::{Disk, Host, Links, Service, Tokio};
use std::rc::Rc;
use std::time::Duration;
use tokio::sync::{Notify, watch};

model! {
    struct GroupCommit {
        /// A sync counts only for the entries that the log had at its call.
        measure_before_sync: bool,
        /// 1 if each write starts a sync at once, and 0 if one task syncs for all.
        overlapping: u8 = 0..=1,
    }
}

struct Log {
    config: GroupCommit,
    disk: Disk<Vec<Value>>,
    durable: watch::Sender<usize>,
    appended: Notify,
}

impl Log {
    async fn flush(self: Rc<Self>) {
        let before = self.disk.read(Vec::len);
        self.disk.sync().await;
        let length =
            if self.config.measure_before_sync { before } else { self.disk.read(Vec::len) };
        self.durable.send_modify(|durable| *durable = length.max(*durable));
    }

    async fn flush_forever(self: Rc<Self>) {
        loop {
            self.appended.notified().await;
            let flush = Rc::clone(&self).flush();
            if self.config.overlapping == 1 {
                tokio::task::spawn_local(flush);
            } else {
                flush.await;
            }
        }
    }
}

struct Store(Rc<Log>);

impl Service for Store {
    type Config = GroupCommit;
    type Call = ();
    type Reply = ();
    type Disk = Vec<Value>;

    const TICK: Duration = Duration::from_millis(100);

    async fn start(
        Host { config, disk, .. }: Host<GroupCommit, Vec<Value>>,
        _: Links<Self>,
    ) -> Self {
        let (durable, appended) = (watch::Sender::new(0), Notify::new());
        let log = Rc::new(Log { config, disk, durable, appended });
        Rc::clone(&log).flush().await;
        tokio::task::spawn_local(Rc::clone(&log).flush_forever());
        Self(log)
    }

    async fn serve(&self, _from: Id, (): ()) -> Option<()> {
        None
    }

    async fn request(&self, request: Request) -> Option<Answer> {
        let Log { disk, durable, appended, .. } = &*self.0;
        let Some(value) = request.value() else {
            return Some(Answer::Log(disk.read(|log| log[..*durable.borrow()].to_vec())));
        };
        disk.write(|log| log.push(value));
        let length = disk.read(Vec::len);
        appended.notify_one();
        durable.subscribe().wait_for(|&durable| durable >= length).await.ok()?;
        Some(Answer::Done)
    }
}

fn violated(measure_before_sync: bool, overlapping: u8) -> Vec<&'static str> {
    let config = GroupCommit { measure_before_sync, overlapping };
    search::violated(&Nodes::<Tokio<Store>>::replayed(1, config).linearizable(), 2000)
}

#[test]
fn correct_group_commit_is_clean() {
    assert_eq!([violated(true, 0), violated(true, 1)], [[""; 0]; 2]);
}

#[test]
fn measuring_after_the_sync_loses_a_write() {
    assert_eq!(violated(false, 0), ["client-linearizability"]);
}

#[test]
fn overlapping_syncs_do_not_hide_that_loss() {
    assert_eq!(violated(false, 1), ["client-linearizability"]);
}
