//! The answers to earlier steps. Runs repeat each other's beginnings, and shrinking repeats nearly everything.

use crate::reply::Reply;
use foldhash::HashMap;
use highwater_base::parallel::lock;
use std::sync::{Arc, Mutex};

const SHARDS: usize = 32;

/// The approximate limit of the cache's size.
const BYTES_MAX: usize = 256 << 20;

#[derive(Default)]
pub(crate) struct Cache([Mutex<Shard>; SHARDS]);

/// When `young` is full it replaces `old`, so an answer stays for as long as it is used.
#[derive(Default)]
struct Shard {
    young: HashMap<u128, Arc<Reply>>,
    old: HashMap<u128, Arc<Reply>>,
    bytes: usize,
    hits: u64,
}

impl Cache {
    /// A cached answer, and whether to ask again as a check of determinism. Such checks get rarer over time.
    pub(crate) fn get(&self, key: u128) -> Option<(Arc<Reply>, bool)> {
        let mut shard = lock(&self.0[key as usize % SHARDS]);
        let young = shard.young.get(&key).cloned();
        let reply = young.or_else(|| shard.old.remove(&key).inspect(|it| shard.insert(key, it)))?;
        shard.hits += 1;
        Some((reply, shard.hits.is_multiple_of((shard.hits / 8).next_power_of_two().min(512))))
    }

    /// A cached answer, without counting its use.
    pub(crate) fn get_quietly(&self, key: u128) -> Option<Arc<Reply>> {
        let shard = lock(&self.0[key as usize % SHARDS]);
        shard.young.get(&key).or_else(|| shard.old.get(&key)).cloned()
    }

    /// The number of answers that [`Cache::get`] has had.
    pub(crate) fn hits(&self) -> u64 {
        self.0.iter().map(|it| lock(it).hits).sum()
    }

    pub(crate) fn insert(&self, key: u128, reply: &Arc<Reply>) {
        lock(&self.0[key as usize % SHARDS]).insert(key, reply);
    }
}

impl Shard {
    fn insert(&mut self, key: u128, reply: &Arc<Reply>) {
        self.bytes += 2 * size_of::<Reply>() + 3 * reply.line.len();
        self.young.insert(key, Arc::clone(reply));
        if self.bytes > BYTES_MAX / SHARDS / 2 {
            (self.old, self.bytes) = (std::mem::take(&mut self.young), 0);
        }
    }
}
