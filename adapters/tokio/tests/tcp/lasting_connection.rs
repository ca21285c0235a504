//! Searches of a backup that keeps one connection to its primary, and replaces it only after an error.

use crate::search::violated;
use highwater::{nodes::*, prelude::*};
use highwater_tokio::Host;
use highwater_tokio::tcp::{Server, Turmoil};
use std::io::Result;
use std::rc::Rc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::watch;
use tokio::task::spawn_local;
use tokio::time::{sleep, timeout};
use turmoil::net::{TcpListener, TcpStream};

model! {
    struct Lasting {
        /// The backup writes while it waits, and so learns of a connection that the primary has lost.
        heartbeats: bool,
    }
}

const PRIMARY: Id = Id::new(0);
const PORT: u16 = 7000;

/// A frame is one of these, a length, and that many values.
const CLIENT: u8 = 0;
const FOLLOW: u8 = 1;
const STORE: u8 = 2;
const STORED: u8 = 3;
const HEARTBEAT: u8 = 4;

async fn send(stream: &mut TcpStream, kind: u8, values: &[Value]) -> Result<()> {
    let numbers = [values.len()].into_iter().chain(values.iter().map(|value| value.index()));
    let bytes = numbers.flat_map(|number| (number as u16).to_be_bytes());
    stream.write_all(&[kind].into_iter().chain(bytes).collect::<Vec<_>>()).await
}

async fn receive(stream: &mut TcpStream) -> Result<(u8, Vec<Value>)> {
    let (kind, mut values) = (stream.read_u8().await?, Vec::new());
    for _ in 0..stream.read_u16().await? {
        values.push(Value::new(stream.read_u16().await?.into()));
    }
    Ok((kind, values))
}

struct Replica {
    host: Host<Lasting, Vec<Value>>,
    committed: watch::Sender<usize>,
}

impl Replica {
    async fn serve(self: Rc<Self>, mut stream: TcpStream) -> Result<()> {
        let (kind, values) = receive(&mut stream).await?;
        if kind == FOLLOW {
            return self.replicate(stream).await;
        }
        let disk = &self.host.disk;
        disk.write(|log| log.extend(values));
        let (length, mut committed) = (disk.read(Vec::len), self.committed.subscribe());
        let _ = committed.wait_for(|&committed| committed >= length).await;
        send(&mut stream, CLIENT, &disk.read(|log| log[..length].to_vec())).await
    }

    async fn replicate(&self, mut stream: TcpStream) -> Result<()> {
        let disk = &self.host.disk;
        loop {
            while *self.committed.borrow() == disk.read(Vec::len) {
                sleep(Self::TICK).await;
            }
            let log = disk.read(Vec::clone);
            disk.sync().await;
            send(&mut stream, STORE, &log).await?;
            while receive(&mut stream).await?.0 != STORED {}
            self.committed.send_modify(|committed| *committed = log.len().max(*committed));
        }
    }

    async fn follow(&self) -> Result<()> {
        let Host { config, disk, .. } = &self.host;
        let mut stream = TcpStream::connect((PRIMARY.to_string(), PORT)).await?;
        send(&mut stream, FOLLOW, &[]).await?;
        loop {
            while timeout(Self::TICK * 4, stream.peek(&mut [0])).await.is_err() {
                if config.heartbeats {
                    send(&mut stream, HEARTBEAT, &[]).await?;
                }
            }
            let (_, values) = receive(&mut stream).await?;
            disk.write(|log| log.extend(values.iter().skip(log.len())));
            disk.sync().await;
            send(&mut stream, STORED, &[]).await?;
        }
    }
}

impl Server for Replica {
    type Config = Lasting;
    type Disk = Vec<Value>;

    fn new(host: Host<Lasting, Vec<Value>>) -> Self {
        Self { host, committed: watch::Sender::new(0) }
    }

    async fn run(self: Rc<Self>) -> turmoil::Result {
        if self.host.id != PRIMARY {
            loop {
                let _ = self.follow().await;
                sleep(Self::TICK).await;
            }
        }
        let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
        loop {
            spawn_local(Rc::clone(&self).serve(listener.accept().await?.0));
        }
    }

    async fn request(node: Id, request: Request) -> Option<Answer> {
        if node != PRIMARY {
            return Some(Answer::Refused);
        }
        let mut stream = TcpStream::connect((node.to_string(), PORT)).await.ok()?;
        send(&mut stream, CLIENT, request.value().as_slice()).await.ok()?;
        let (_, log) = receive(&mut stream).await.ok()?;
        Some(if request.value().is_some() { Answer::Done } else { Answer::Log(log) })
    }
}

fn model(heartbeats: bool) -> Nodes<Simulated<Turmoil<Replica>>> {
    Nodes::simulated(2, Lasting { heartbeats }).linearizable()
}

#[test]
fn correct_code_with_one_lasting_connection_is_clean() {
    assert_eq!(violated(&model(true), 300), [""; 0]);
}

#[test]
fn a_half_open_connection_stalls_a_backup_without_heartbeats() {
    assert_eq!(violated(&model(false), 300), ["recovery"]);
}

#[test]
fn only_a_power_loss_leaves_a_connection_half_open() {
    assert_eq!(violated(&model(false).without_faults([Fault::PowerLoss]), 100), [""; 0]);
}
