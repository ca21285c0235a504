//! The server of `ui`. It listens on this machine only, and requires the key in the printed address. So other pages in
//! the same browser and other programs cannot use it.

use crate::commands::ui::answer::{Opened, Route, answer};
use crate::commands::ui::http::{
    A_MOMENT, Answer, BAD_REQUEST, CONTENT_TOO_LARGE, Client, FORBIDDEN, Head, NOT_FOUND, OK,
    REDIRECT, UNAVAILABLE,
};
use crate::lab::{Failed, Lab, interrupt};
use highwater_base::parallel::lock;
use highwater_engine::run::caught;
use highwater_render::walking_page;
use std::net::{TcpListener, TcpStream};
use std::sync::Mutex;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};

/// Maximum size of a request body in bytes, ten times that of a scenario with 10,000 operations.
const QUESTION_MAX: usize = 16 << 20;
/// Maximum number of requests that are answered at once.
const TURNS: usize = 4;
/// Maximum number of connections; a browser opens six. Others wait until one ends.
const CLIENTS_MAX: usize = 32;

const TEXT: &str = "text/plain; charset=utf-8";

/// Checks and answers requests.
struct Server<'a> {
    lab: &'a Lab,
    runs: &'a [Opened],
    /// The accepted values of the `Host` header.
    hosts: [String; 2],
    /// The secret key in the printed address.
    token: String,
    /// A semaphore: holds one token for each further request that may be answered concurrently.
    turns: Mutex<Receiver<()>>,
    give_back: Sender<()>,
}

/// Answers until Ctrl-C. `tell` receives the address.
pub(super) fn serve(
    lab: &Lab,
    runs: &[Opened],
    listener: TcpListener,
    tell: impl FnOnce(&str) -> Result<(), Failed>,
) -> Result<(), Failed> {
    let port = listener.local_addr();
    let port = port.map_err(|error| Failed::from(format!("cannot serve pages: {error}")))?.port();
    let token = token()?;
    let hosts = [format!("127.0.0.1:{port}"), format!("localhost:{port}")];
    tell(&format!("http://{}/{token}/", hosts[0]))?;
    let (give_back, turns) = channel();
    for _ in 0..TURNS {
        let _ = give_back.send(());
    }
    let server = Server { lab, runs, hosts, token, turns: Mutex::new(turns), give_back };
    let (accepted, clients) = sync_channel(0);
    // This thread is not joined, because only a new client would wake it.
    std::thread::spawn(move || accept(&listener, &accepted));
    let clients = Mutex::new(clients);
    std::thread::scope(|scope| {
        for _ in 0..CLIENTS_MAX {
            scope.spawn(|| {
                while let Some(client) = next(&clients) {
                    server.serve_connection(client);
                }
            });
        }
    });
    Ok(())
}

/// A random key of 128 bits.
fn token() -> Result<String, Failed> {
    let mut token = [0; 16];
    getrandom::fill(&mut token).map_err(|error| {
        Failed::from(format!("cannot get random bytes from the system: {error}"))
    })?;
    Ok(token.iter().map(|byte| format!("{byte:02x}")).collect())
}

/// Passes new connections to the workers, until all workers have ended.
fn accept(listener: &TcpListener, accepted: &SyncSender<TcpStream>) {
    loop {
        let Ok((client, _)) = listener.accept() else {
            // For example, too many files are open.
            std::thread::sleep(A_MOMENT);
            continue;
        };
        if accepted.send(client).is_err() {
            return;
        }
    }
}

/// Waits for a client. `None` after Ctrl-C.
fn next(clients: &Mutex<Receiver<TcpStream>>) -> Option<TcpStream> {
    let clients = lock(clients);
    while !interrupt::is_requested() {
        if let Ok(client) = clients.recv_timeout(A_MOMENT) {
            return Some(client);
        }
    }
    None
}

impl Server<'_> {
    /// Answers all requests of a connection.
    fn serve_connection(&self, client: TcpStream) {
        let Ok(mut client) = Client::new(client) else { return };
        while let Some(head) = client.request() {
            let answer = self.answer(&mut client, &head);
            client.answer(answer);
        }
    }

    fn answer(&self, client: &mut Client, head: &Head) -> Answer {
        let Some(path) = self.admits(head) else { return Answer::empty(FORBIDDEN) };
        let Some(path) = path.strip_prefix('/') else {
            // The page's requests are relative to the folder.
            let headers = vec![("location", format!("/{}/", self.token))];
            return Answer { status: REDIRECT, headers, body: String::new() };
        };
        let (status, content_type, body) = self.answer_admitted(client, head, path);
        let mut headers = vec![
            ("cache-control", "no-store"),
            ("referrer-policy", "no-referrer"),
            ("x-content-type-options", "nosniff"),
            ("content-security-policy", "frame-ancestors 'none'"),
        ];
        if !body.is_empty() {
            headers.push(("content-type", content_type));
        }
        let headers = headers.into_iter().map(|(name, value)| (name, value.into())).collect();
        Answer { status, headers, body }
    }

    /// The status, the type of the body, and the body.
    fn answer_admitted(
        &self,
        client: &mut Client,
        head: &Head,
        path: &str,
    ) -> (&'static str, &'static str, String) {
        if path.is_empty() && ["GET", "HEAD"].contains(&head.method.as_str()) {
            return (OK, "text/html; charset=utf-8", walking_page());
        }
        let Some(asked) = Route::of(path).filter(|_| head.method == "POST") else {
            return (NOT_FOUND, TEXT, String::new());
        };
        let question = match client.body(head, QUESTION_MAX) {
            Ok(question) => question,
            Err(CONTENT_TOO_LARGE) => {
                return (CONTENT_TOO_LARGE, TEXT, "the scenario is too long".to_owned());
            }
            Err(status) => return (status, TEXT, status.to_owned()),
        };
        match self.answer_in_turn(client, asked, &question) {
            Some(Ok(answer)) => (OK, "application/json", answer),
            Some(Err(why)) => (BAD_REQUEST, TEXT, why),
            None => (UNAVAILABLE, TEXT, String::new()),
        }
    }

    /// Answers a request as soon as fewer than `TURNS` others are in progress. `None` if the client has gone, or after
    /// Ctrl-C.
    fn answer_in_turn(
        &self,
        client: &Client,
        asked: Route,
        question: &[u8],
    ) -> Option<Result<String, String>> {
        let go_on = || client.is_there() && !interrupt::is_requested();
        let _ = lock(&self.turns).recv();
        let answer = go_on().then(|| {
            let answer = caught(|| answer(self.lab, self.runs, asked, question, &go_on));
            answer.unwrap_or_else(|why| Err(format!("the model panics: {why}")))
        });
        let _ = self.give_back.send(());
        answer
    }

    /// Returns the path after the key, if the request has the secret key and comes from the server's own page.
    fn admits<'a>(&self, head: &'a Head) -> Option<&'a str> {
        let is_host = |host: &str| self.hosts.iter().any(|known| known == host);
        let is_own = |origin: &str| origin.strip_prefix("http://").is_some_and(is_host);
        let is_admitted = head.values("host").next().is_some()
            && head.values("host").all(is_host)
            && head.values("origin").all(is_own);
        let path = head.path.strip_prefix('/')?;
        let (token, path) = path.split_at(path.find('/').unwrap_or(path.len()));
        (is_admitted && is_same(token, &self.token)).then_some(path)
    }
}

/// Whether two texts are equal. The time taken does not reveal where they differ.
fn is_same(one: &str, other: &str) -> bool {
    let differences = one.bytes().zip(other.bytes()).fold(0, |all, (one, other)| all | one ^ other);
    one.len() == other.len() && differences == 0
}
