//! Workers on the channels of timely dataflow. In each round, every worker sends one parcel to every worker.

use crate::workers::connect::connect_all;
use crate::workers::health::Health;
use crate::workers::link::Link;
use crate::workers::{Hosts, Lost, Team};
use std::any::Any;
use std::collections::VecDeque;
use std::io::Write;
use std::sync::Arc;
use std::time::{Duration, Instant};
use timely_bytes::arc::Bytes;
use timely_communication::allocator::ProcessBuilder;
use timely_communication::allocator::zero_copy::initialize::initialize_networking_from_sockets;
use timely_communication::{Allocator, AllocatorBuilder, Bytesable, Hooks, Pull, Push};

/// Interval at which a waiting worker checks for failed processes.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The workers of all processes.
#[derive(Debug)]
pub struct Workers {
    pub(super) threads: usize,
    process: usize,
    /// Connections to all other processes.
    pub(super) connections: Vec<Option<std::net::TcpStream>>,
    pub(super) addresses: Vec<String>,
    /// How long to wait for another worker in a round.
    pub(super) timeout: Duration,
}

impl Workers {
    /// Workers in this process only, one per thread.
    pub fn threads(threads: usize) -> Self {
        let (connections, addresses) = (vec![None], vec!["this process".into()]);
        Self { threads, process: 0, connections, addresses, timeout: Duration::MAX }
    }

    /// Workers in several processes, which connect to each other here. A process that is silent for `timeout` counts
    /// as failed. `keep_waiting` receives the missing processes, and decides whether to continue.
    ///
    /// # Errors
    /// If the processes cannot connect.
    pub fn of(
        hosts: &Hosts,
        threads: usize,
        timeout: Duration,
        keep_waiting: impl FnMut(&[&str]) -> bool,
    ) -> Result<Self, Lost> {
        let connections = connect_all(hosts, keep_waiting)?;
        let Hosts { process, addresses, .. } = hosts.clone();
        Ok(Self { threads, process, connections, addresses, timeout })
    }

    /// Number of workers in this process.
    pub const fn here(&self) -> usize {
        self.threads
    }

    /// Creates timely's communication layer.
    pub(super) fn communication(
        self,
        health: &Arc<Health>,
    ) -> Result<(Vec<AllocatorBuilder>, Box<dyn Any + Send>), Lost> {
        let hooks = Hooks::default();
        let refill = hooks.refill.clone();
        let here = ProcessBuilder::new_typed_vector(self.threads, refill, None);
        if self.connections.len() == 1 {
            return Ok((here.into_iter().map(AllocatorBuilder::Process).collect(), Box::new(())));
        }
        let link = |(stream, process): (Option<_>, usize)| {
            stream.map(|stream| Link { stream, process, health: Arc::clone(health) })
        };
        let links = self.connections.into_iter().zip(0..).map(link).collect();
        let (all, guard) =
            initialize_networking_from_sockets(here, links, self.process, self.threads, hooks)
                .map_err(|error| Lost(format!("cannot use a connection: {error}")))?;
        Ok((all.into_iter().map(AllocatorBuilder::Tcp).collect(), Box::new(guard)))
    }
}

/// Data from one worker to another.
struct Parcel {
    from: u32,
    /// `None` if the sender has finished.
    content: Option<Vec<u8>>,
}

/// The encoding: the sender, whether there is content, and the content.
impl Bytesable for Parcel {
    fn from_bytes(bytes: Bytes) -> Self {
        let ([from @ .., has_content], content) =
            bytes.split_first_chunk::<5>().expect("a parcel has a 5-byte header");
        let content = (*has_content == 1).then(|| content.to_vec());
        Self { from: u32::from_le_bytes(*from), content }
    }

    fn length_in_bytes(&self) -> usize {
        5 + self.content.as_ref().map_or(0, Vec::len)
    }

    fn into_bytes<W: Write>(&self, writer: &mut W) {
        let [a, b, c, d] = self.from.to_le_bytes();
        let begin = [a, b, c, d, u8::from(self.content.is_some())];
        let content = self.content.as_deref().unwrap_or_default();
        writer
            .write_all(&begin)
            .and_then(|()| writer.write_all(content))
            .expect("the buffer has length_in_bytes() bytes");
    }
}

/// A worker of this process.
pub(super) struct Worker {
    allocator: Allocator,
    /// A channel to each worker.
    senders: Vec<Box<dyn Push<Parcel>>>,
    receiver: Box<dyn Pull<Parcel>>,
    /// Data received from each worker. A faster worker can be one round ahead.
    received: Vec<VecDeque<Option<Vec<u8>>>>,
    health: Arc<Health>,
    /// Workers of each process.
    threads: usize,
    timeout: Duration,
}

impl Worker {
    pub(super) fn new(
        mut allocator: Allocator,
        health: Arc<Health>,
        threads: usize,
        timeout: Duration,
    ) -> Self {
        let (senders, receiver) = allocator.allocate(0);
        let received = senders.iter().map(|_| VecDeque::new()).collect();
        Self { allocator, senders, receiver, received, health, threads, timeout }
    }

    fn send(&mut self, to: usize, content: Option<Vec<u8>>) {
        let from = self.allocator.index() as u32;
        self.senders[to].send(Parcel { from, content });
    }

    /// Announces that this worker has finished, and waits until all others have: if it ended earlier, they would report
    /// it as failed.
    pub(super) fn leave(mut self) {
        for to in 0..self.size() {
            self.send(to, None);
        }
        // A failure of another worker no longer matters.
        let _ = self.wait();
    }

    /// Waits until a parcel of each worker has arrived.
    fn wait(&mut self) -> Result<(), Lost> {
        let since = Instant::now();
        self.allocator.release();
        loop {
            self.allocator.receive();
            while let Some(Parcel { from, content }) = self.receiver.recv() {
                self.received[from as usize].push_back(content);
            }
            self.allocator.release();
            let Some(silent) = self.received.iter().position(VecDeque::is_empty) else {
                return Ok(());
            };
            if let Some(lost) = self.health.lost() {
                return Err(lost);
            }
            if since.elapsed() > self.timeout {
                return Err(self.timed_out(silent / self.threads));
            }
            self.allocator.events().borrow_mut().clear();
            self.allocator.await_events(Some(POLL_INTERVAL));
        }
    }

    /// The error if a process has sent nothing in this round.
    fn timed_out(&self, process: usize) -> Lost {
        let (address, timeout) = (self.health.address(process), self.timeout.as_secs());
        Lost(format!("process {process} at {address} has been silent for {timeout} s"))
    }
}

impl Team for Worker {
    fn index(&self) -> usize {
        self.allocator.index()
    }

    fn size(&self) -> usize {
        self.allocator.peers()
    }

    fn exchange(&mut self, parcels: Vec<Vec<u8>>) -> Result<Vec<Vec<u8>>, Lost> {
        for (to, parcel) in parcels.into_iter().enumerate() {
            self.send(to, Some(parcel));
        }
        self.wait()?;
        let parcels = self.received.iter_mut().map(|from| from.pop_front().flatten());
        parcels
            .collect::<Option<_>>()
            .ok_or_else(|| Lost("another worker has ended before the work was done".into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workers::hosts::tests::hosts;
    use crate::workers::{hear_all, run_on, share_of};
    use std::panic::catch_unwind;
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::sync::mpsc;

    /// Time limit of a test. A busy machine needs some seconds.
    const LIMIT: Duration = Duration::from_secs(60);

    /// Workers in threads of this process, with a time limit.
    fn threads(threads: usize) -> Workers {
        Workers { timeout: LIMIT, ..Workers::threads(threads) }
    }

    #[test]
    fn parcels_arrive_round_by_round() {
        for number in [1, 2, 5] {
            let reply = run_on(threads(number), move |worker| {
                let mut reply = Vec::new();
                for round in 0..50 {
                    let parcel = |to| vec![round, worker.index() as u8, to];
                    let parcels = (0..worker.size() as u8).map(parcel).collect();
                    reply.push(worker.exchange(parcels)?);
                }
                let own = share_of(worker, 17);
                let all = hear_all(worker, &own)?;
                assert!(all.into_iter().flatten().eq(0..17), "each thing is somebody's");
                Ok::<_, Lost>(reply)
            });
            for (own, reply) in (0..).zip(reply.unwrap()) {
                for (round, reply) in (0..).zip(reply) {
                    let from = 0..number as u8;
                    assert!(from.map(|from| vec![round, from, own]).eq(reply));
                }
            }
        }
    }

    #[test]
    fn a_failure_ends_the_work_of_all_with_its_reason() {
        for failing in 0..3 {
            let ended = run_on(threads(3), move |worker| {
                hear_all(worker, &1)?;
                if worker.index() == failing {
                    return Err(Lost("no more".into()));
                }
                hear_all(worker, &2)
            });
            assert_eq!(ended, Err(Lost("no more".into())));
        }
    }

    #[test]
    fn a_panic_reaches_the_caller() {
        let asked = catch_unwind(|| {
            run_on(threads(2), |worker| {
                assert!(worker.index() == 0, "the second one");
                hear_all(worker, &1)
            })
        });
        assert!(asked.is_err());
    }

    /// Starts some processes, as threads, with two workers each.
    fn processes<T: Send + 'static>(
        number: usize,
        work: impl Fn(&mut dyn Team) -> Result<T, Lost> + Clone + Send + Sync + 'static,
    ) -> Vec<Result<Vec<T>, Lost>> {
        let start = |host: Hosts| {
            let (work, (sender, ended)) = (work.clone(), mpsc::channel());
            std::thread::spawn(move || {
                let started = Instant::now();
                let workers = Workers::of(&host, 2, LIMIT, |_| started.elapsed() < LIMIT);
                sender.send(workers.and_then(|workers| run_on(workers, work))).unwrap();
            });
            ended
        };
        let ends: Vec<_> = hosts(number).into_iter().map(start).collect();
        ends.iter().map(|ended| ended.recv_timeout(3 * LIMIT).unwrap()).collect()
    }

    #[test]
    fn processes_exchange_large_parcels() {
        let ended = processes(3, |worker| {
            for length in [0, 1, 3 << 20, 7] {
                let parcels = (0..worker.size()).map(|to| vec![to as u8; length]).collect();
                let reply = worker.exchange(parcels)?;
                assert_eq!(reply, vec![vec![worker.index() as u8; length]; worker.size()]);
            }
            Ok(worker.index())
        });
        assert_eq!(ended, [Ok(vec![0, 1]), Ok(vec![2, 3]), Ok(vec![4, 5])]);
    }

    /// The second process fails after the first one has finished its work.
    #[test]
    fn a_finished_worker_needs_no_others() {
        let done = Arc::new(AtomicUsize::new(0));
        let ended = processes(2, move |worker| {
            hear_all(worker, &1)?;
            if worker.index() < 2 {
                done.fetch_add(1, Ordering::SeqCst);
                return Ok(());
            }
            let started = Instant::now();
            while done.load(Ordering::SeqCst) < 2 && started.elapsed() < LIMIT {
                std::thread::sleep(Duration::from_millis(1));
            }
            Err(Lost("no more".into()))
        });
        assert_eq!(ended, [Ok(vec![(), ()]), Err(Lost("no more".into()))]);
    }
}
