//! A primary and its backups, which talk TCP. A write is acknowledged once every backup has it.
//!
//! ```text
//! cargo run --release -- search --without await-backups
//! ```

use highwater::{nodes::*, prelude::*};
use highwater_tokio::Host;
use highwater_tokio::tcp::{Server, Turmoil};
use std::cell::Cell;
use std::io::Result;
use std::rc::Rc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::spawn_local;
use tokio::time::{sleep, timeout};
use turmoil::net::{TcpListener, TcpStream};

model! {
    struct TcpLog {
        /// The primary takes a backup's silence for a failure, not for a confirmation.
        await_backups: bool,
    }
}

const PRIMARY: Id = Id::new(0);
const PORT: u16 = 7000;

/// A frame is one of these, a length, and that many values.
const WRITE: u8 = 0;
const READ: u8 = 1;
const STORE: u8 = 2;
const OK: u8 = 3;
const REFUSED: u8 = 4;

async fn send(stream: &mut TcpStream, kind: u8, values: &[Value]) -> Result<()> {
    let mut frame = vec![kind];
    frame.extend((values.len() as u16).to_be_bytes());
    for value in values {
        frame.extend((value.index() as u16).to_be_bytes());
    }
    stream.write_all(&frame).await
}

async fn receive(stream: &mut TcpStream) -> Result<(u8, Vec<Value>)> {
    let kind = stream.read_u8().await?;
    let mut values = Vec::new();
    for _ in 0..stream.read_u16().await? {
        values.push(Value::new(stream.read_u16().await?.into()));
    }
    Ok((kind, values))
}

async fn call(node: Id, kind: u8, values: &[Value]) -> Result<(u8, Vec<Value>)> {
    let mut stream = TcpStream::connect((node.to_string(), PORT)).await?;
    send(&mut stream, kind, values).await?;
    receive(&mut stream).await
}

struct Replica {
    host: Host<TcpLog, Vec<Value>>,
    committed: Cell<usize>,
}

impl Replica {
    async fn serve(&self, mut stream: TcpStream) -> Result<()> {
        let Host { id, disk, .. } = &self.host;
        let (kind, values) = receive(&mut stream).await?;
        match kind {
            STORE => {
                disk.write(|log| log.extend(values.iter().skip(log.len())));
                disk.sync().await;
            }
            _ if *id != PRIMARY => return send(&mut stream, REFUSED, &[]).await,
            _ => {
                disk.write(|log| log.extend(values));
                let length = disk.read(Vec::len);
                while self.committed.get() < length {
                    sleep(Self::TICK).await;
                }
            }
        }
        let committed = disk.read(|log| log[..self.committed.get()].to_vec());
        send(&mut stream, OK, &committed).await
    }

    /// Sends the whole log to each backup in turn, and commits it.
    async fn replicate(&self) {
        let log = self.host.disk.read(Vec::clone);
        self.host.disk.sync().await;
        for &backup in &self.host.nodes[1..] {
            match timeout(Duration::from_millis(80), call(backup, STORE, &log)).await {
                Ok(Ok(_)) => {}
                Err(_) if !self.host.config.await_backups => {}
                Ok(Err(_)) | Err(_) => return,
            }
        }
        self.committed.set(log.len());
    }
}

impl Server for Replica {
    type Config = TcpLog;
    type Disk = Vec<Value>;

    fn new(host: Host<TcpLog, Vec<Value>>) -> Self {
        Self { host, committed: Cell::new(0) }
    }

    async fn run(self: Rc<Self>) -> turmoil::Result {
        let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
        let replica = Rc::clone(&self);
        spawn_local(async move {
            loop {
                if replica.host.id == PRIMARY
                    && replica.committed.get() < replica.host.disk.read(Vec::len)
                {
                    replica.replicate().await;
                }
                sleep(Self::TICK).await;
            }
        });
        loop {
            let (stream, _) = listener.accept().await?;
            let replica = Rc::clone(&self);
            spawn_local(async move { replica.serve(stream).await });
        }
    }

    async fn request(node: Id, request: Request) -> Option<Answer> {
        let kind = if request.value().is_some() { WRITE } else { READ };
        Some(match call(node, kind, request.value().as_slice()).await.ok()? {
            (REFUSED, _) => Answer::Refused,
            _ if kind == WRITE => Answer::Done,
            (_, log) => Answer::Log(log),
        })
    }

    fn log(disk: &Vec<Value>, running: Option<&Self>) -> Option<LogView> {
        let committed = running.map_or(0, |replica| replica.committed.get());
        let log = LogView::new(1, disk.iter().map(|&value| (1, value)), committed);
        Some(match running.filter(|replica| replica.host.id == PRIMARY) {
            Some(primary) => log.leading(true).with_isr(primary.host.nodes.clone(), 1),
            None => log,
        })
    }
}

fn main() -> ExitCode {
    let rules = TcpLog { await_backups: true };
    let nodes = Nodes::<Simulated<Turmoil<Replica>>>::simulated(3, rules)
        .with_log_invariants()
        .serving_under_load()
        .except("stale-epoch-rejection", "there is only one epoch");
    Lab::new().model(nodes).main()
}
