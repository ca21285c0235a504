//! Connects the processes of a team: each calls those before it in the list, and is called by those after it.

use crate::workers::{Hosts, Lost};
use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream, ToSocketAddrs};
use std::time::Duration;

/// Time spent on one process before the others have their turn.
const TURN: Duration = Duration::from_millis(100);
/// Time limit for the greeting of a caller.
const GREETING: Duration = Duration::from_secs(5);
/// First bytes of a greeting. Connections that begin otherwise are closed.
const MAGIC: u64 = u64::from_le_bytes(*b"hwteam02");
/// Each process sends this to process 0 when it is connected to all others. After receiving it from every process,
/// process 0 sends it to all.
const MET: [u8; 1] = [1];

/// Identifies the caller, the called process and the size of the team. The reply has the same form.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Greeting {
    from: u64,
    to: u64,
    processes: u64,
}

impl Greeting {
    fn send(self, stream: &mut TcpStream) -> std::io::Result<()> {
        let words = [MAGIC, self.from, self.to, self.processes];
        stream.write_all(&words.map(u64::to_le_bytes).concat())
    }

    fn receive(stream: &mut TcpStream) -> std::io::Result<Self> {
        stream.set_read_timeout(Some(GREETING))?;
        let mut word = || {
            let mut word = [0; 8];
            stream.read_exact(&mut word).map(|()| u64::from_le_bytes(word))
        };
        if word()? != MAGIC {
            return Err(ErrorKind::InvalidData.into());
        }
        let greeting = Self { from: word()?, to: word()?, processes: word()? };
        stream.set_read_timeout(None)?;
        Ok(greeting)
    }

    const fn answer(self) -> Self {
        Self { from: self.to, to: self.from, processes: self.processes }
    }
}

/// A connection to another process.
struct Way {
    stream: TcpStream,
    /// In process 0: whether the other end has reported that it is connected to all. In the others: whether this
    /// process has reported that to process 0.
    is_settled: bool,
}

impl Way {
    fn new(stream: TcpStream) -> Result<Self, Lost> {
        // Send without delay, because the other end waits for each message.
        stream
            .set_nodelay(true)
            .map_err(|error| Lost(format!("cannot use a connection: {error}")))?;
        Ok(Self { stream, is_settled: false })
    }

    /// Whether the connection is open at the other end.
    fn is_open(&self) -> bool {
        let way = &self.stream;
        let peeked = way.set_nonblocking(true).and_then(|()| way.peek(&mut [0]));
        let is_silent = |error: &std::io::Error| error.kind() == ErrorKind::WouldBlock;
        peeked.map_or_else(|error| is_silent(&error), |bytes| bytes > 0)
            && way.set_nonblocking(false).is_ok()
    }

    fn tell(&mut self) -> bool {
        self.stream.write_all(&MET).is_ok()
    }

    /// Whether `MET` arrives during this turn.
    fn hear(&mut self) -> bool {
        let mut told = [0];
        let way = &mut self.stream;
        let heard = way.set_read_timeout(Some(TURN)).and_then(|()| way.read_exact(&mut told));
        heard.and_then(|()| way.set_read_timeout(None)).is_ok() && told == MET
    }
}

/// Connects to all other processes. Returns the connections in order, once all processes have theirs. Meanwhile, it
/// repeatedly passes the addresses of missing processes to `keep_waiting`, and gives up if this returns false.
pub(super) fn meet(
    hosts: &Hosts,
    mut keep_waiting: impl FnMut(&[&str]) -> bool,
) -> Result<Vec<Option<TcpStream>>, Lost> {
    let Hosts { process: own, addresses, bind } = hosts;
    let listener = TcpListener::bind(bind)
        .and_then(|listener| listener.set_nonblocking(true).map(|()| listener))
        .map_err(|error| Lost(format!("cannot listen at {bind}: {error}")))?;
    let mut ways: Vec<Option<Way>> = addresses.iter().map(|_| None).collect();
    loop {
        // A restarted process must be called again.
        for way in &mut ways {
            *way = way.take().filter(Way::is_open);
        }
        let is_missing = |&process: &usize| process != *own && ways[process].is_none();
        let mut missing: Vec<_> = (0..addresses.len()).filter(is_missing).collect();
        let has_all = missing.is_empty();
        if has_all {
            let Some(process) = who_is_not_settled(*own, &mut ways) else {
                return Ok(ways.into_iter().map(|way| way.map(|way| way.stream)).collect());
            };
            missing.push(process);
        }
        let named: Vec<_> = missing.iter().map(|&process| &*addresses[process]).collect();
        if !keep_waiting(&named) {
            return Err(Lost(format!(
                "{} did not connect: start the same program there with the same options, or leave it out of --hosts",
                named.join(", ")
            )));
        }
        for (process, way) in ways.iter_mut().enumerate().take(*own) {
            if way.is_none() {
                *way = call(hosts, process)?;
            }
        }
        if let Ok((caller, _)) = listener.accept() {
            // A process that calls again has given up its former connection.
            if let Some((process, way)) = admit(caller, hosts)? {
                ways[process] = Some(way);
            }
        } else if !has_all {
            std::thread::sleep(TURN);
        }
    }
}

/// Returns a process that is not yet connected to all others; `None` if every process is. Work starts only when all are
/// connected. Otherwise a process could fail during the work, and peers not yet connected to it would wait for its
/// restart.
fn who_is_not_settled(own: usize, ways: &mut [Option<Way>]) -> Option<usize> {
    let others = (0..).zip(ways).filter_map(|(process, way)| Some((process, way.as_mut()?)));
    let mut others: Vec<(usize, &mut Way)> = others.collect();
    if own > 0 {
        let (first, way) = others.first_mut()?;
        way.is_settled = way.is_settled || way.tell();
        return (!way.hear()).then_some(*first);
    }
    let unsettled = others.iter_mut().find_map(|(process, way)| {
        way.is_settled = way.is_settled || way.hear();
        (!way.is_settled).then_some(*process)
    });
    if unsettled.is_none() {
        for (_, way) in others {
            // If a process has failed, the others notice it during the work.
            way.tell();
        }
    }
    unsettled
}

/// Connects to a process before this one, if it is listening.
fn call(hosts: &Hosts, process: usize) -> Result<Option<Way>, Lost> {
    let address = &hosts.addresses[process];
    // A host name may be unknown until that machine has started.
    let Ok(mut found) = address.to_socket_addrs() else { return Ok(None) };
    let connected = found.find_map(|one| TcpStream::connect_timeout(&one, 10 * TURN).ok());
    // If nothing listens at a local port, the system may assign that port to the caller, which would then connect to
    // itself.
    let others = connected.filter(|way| way.local_addr().ok() != way.peer_addr().ok());
    let Some(mut way) = others else { return Ok(None) };
    let greeting = Greeting {
        from: hosts.process as u64,
        to: process as u64,
        processes: hosts.addresses.len() as u64,
    };
    let answer = greeting.send(&mut way).and_then(|()| Greeting::receive(&mut way));
    match answer {
        Ok(answer) if answer == greeting.answer() => Way::new(way).map(Some),
        Ok(Greeting { from, processes, .. }) => Err(Lost(format!(
            "the peer at {address} is process {from} of {processes}, not {process} of {}: give all of them the same \
             --hosts",
            hosts.addresses.len()
        ))),
        // The process may be about to end, or to start.
        Err(_) => Ok(None),
    }
}

/// Accepts the call of a process after this one. `None` for other callers.
fn admit(mut way: TcpStream, hosts: &Hosts) -> Result<Option<(usize, Way)>, Lost> {
    let greeting = way.set_nonblocking(false).and_then(|()| Greeting::receive(&mut way));
    // The caller is not a process of a team.
    let Ok(greeting) = greeting else { return Ok(None) };
    let (own, processes) = (hosts.process as u64, hosts.addresses.len() as u64);
    // If the two lists of processes differ, the answer shows that to the caller.
    let answer = Greeting { from: own, to: greeting.from, processes };
    let is_ours = greeting.answer() == answer && (own + 1..processes).contains(&greeting.from);
    if answer.send(&mut way).is_err() || !is_ours {
        return Ok(None);
    }
    Ok(Some((greeting.from as usize, Way::new(way)?)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workers::hosts::tests::hosts;
    use std::time::Instant;

    /// Time limit of a test. A busy machine needs some seconds.
    const LIMIT: Duration = Duration::from_secs(60);

    /// Waits for others, with a limit.
    fn patiently() -> impl FnMut(&[&str]) -> bool {
        let started = Instant::now();
        move |_| started.elapsed() < LIMIT
    }

    #[test]
    fn processes_connect_in_any_order() {
        let meet = |host: Hosts| {
            std::thread::spawn(move || {
                std::thread::sleep(Duration::from_millis(50 * (host.process as u64 * 2 % 3)));
                let mut ways = meet(&host, patiently()).unwrap();
                for way in ways.iter_mut().flatten() {
                    way.write_all(&[host.process as u8]).unwrap();
                }
                let mut heard = Vec::new();
                for way in ways.iter_mut().flatten() {
                    way.set_read_timeout(Some(LIMIT)).unwrap();
                    let mut from = [0];
                    way.read_exact(&mut from).unwrap();
                    heard.push(usize::from(from[0]));
                }
                (host.process, heard)
            })
        };
        let threads: Vec<_> = hosts(4).into_iter().map(meet).collect();
        for thread in threads {
            let (own, heard) = thread.join().unwrap();
            assert!((0..4).filter(|&one| one != own).eq(heard));
        }
    }

    /// The first process is killed and restarted while others wait for the last one.
    #[test]
    fn a_restarted_process_is_found_again() {
        let [first, second, third] = hosts(3).try_into().unwrap();
        let mut is_in_time = patiently();
        let until_second_is_there = move |missing: &[&str]| {
            assert!(is_in_time(missing), "the second one did not come");
            missing.len() > 1
        };
        let anew = first.clone();
        let killed = std::thread::spawn(move || meet(&first, until_second_is_there).is_err());
        let waiting = std::thread::spawn(move || meet(&second, patiently()));
        assert!(killed.join().unwrap());
        let last = std::thread::spawn(move || meet(&third, patiently()));
        // No process starts before all are connected, so the others wait for the restarted one.
        let all = [meet(&anew, patiently()), waiting.join().unwrap(), last.join().unwrap()];
        assert!(all.iter().all(|ways| ways.as_ref().unwrap().iter().flatten().count() == 2));
    }

    #[test]
    fn strangers_are_let_go_and_other_lists_are_an_error() {
        let [first, second] = hosts(2).try_into().unwrap();
        let listener = first.bind;
        let waiting = std::thread::spawn(move || meet(&first, patiently()));
        let mut is_in_time = patiently();
        let mut stranger = loop {
            match TcpStream::connect(listener) {
                Ok(way) => break way,
                Err(error) => assert!(is_in_time(&[]), "{error}"),
            }
        };
        stranger.write_all(&[7; 100]).unwrap();
        // A process whose list has a third address.
        let mut longer = second.clone();
        longer.addresses.push("127.0.0.1:1".into());
        let error = meet(&longer, patiently()).unwrap_err().to_string();
        assert!(error.contains("is process 0 of 2, not 0 of 3"), "{error}");
        let both = [meet(&second, patiently()), waiting.join().unwrap()];
        assert!(both.iter().all(|ways| ways.as_ref().unwrap().iter().flatten().count() == 1));
    }

    /// A process may fail directly after connecting. The others notice that during their work, not while they connect.
    #[test]
    fn a_connected_process_may_leave_at_once() {
        for leaving in 0..3 {
            let meet = |host: Hosts| {
                std::thread::spawn(move || {
                    let ways = meet(&host, patiently());
                    let is_leaving = host.process == leaving;
                    ways.map(|ways| (!is_leaving).then_some(ways))
                })
            };
            let threads: Vec<_> = hosts(3).into_iter().map(meet).collect();
            for thread in threads {
                let ways = thread.join().unwrap().unwrap();
                assert!(ways.is_none_or(|ways| ways.iter().flatten().count() == 2));
            }
        }
    }

    #[test]
    fn a_missing_process_is_named() {
        let [first, second] = hosts(2).try_into().unwrap();
        let mut turns = 0;
        let error = meet(&first, |missing| {
            assert_eq!(missing, [&*second.addresses[1]]);
            turns += 1;
            turns < 3
        });
        let named = format!("{} did not connect: start", second.addresses[1]);
        let error = error.unwrap_err().to_string();
        assert!(error.starts_with(&named), "{error}");
    }
}
