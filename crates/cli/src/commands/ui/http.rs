//! HTTP/1.1 over one connection: requests with a known length, and their answers. Independent of their content.

use crate::lab::interrupt;
use std::cell::Cell;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::time::{Duration, Instant, SystemTime};

/// Interval of checks for Ctrl-C and for closed connections.
pub(super) const A_MOMENT: Duration = Duration::from_millis(100);
/// Time limit for the head of a request, for its body, and for each part of an answer.
const PATIENCE: Duration = Duration::from_secs(30);
/// Time for which a client may continue to send after the last answer.
const FAREWELL: Duration = Duration::from_secs(2);
/// Maximum size of a request head, in bytes. Browsers include the cookies of all other servers on this machine.
const HEAD_BYTES_MAX: usize = 64 << 10;
const HEADERS_MAX: usize = 100;

/// The status code with its name, as in the status line.
pub(super) type Status = &'static str;
pub(super) const OK: Status = "200 OK";
pub(super) const REDIRECT: Status = "307 Temporary Redirect";
pub(super) const BAD_REQUEST: Status = "400 Bad Request";
pub(super) const FORBIDDEN: Status = "403 Forbidden";
pub(super) const NOT_FOUND: Status = "404 Not Found";
const REQUEST_TIMEOUT: Status = "408 Request Timeout";
const LENGTH_REQUIRED: Status = "411 Length Required";
pub(super) const CONTENT_TOO_LARGE: Status = "413 Payload Too Large";
const HEAD_TOO_LARGE: Status = "431 Request Header Fields Too Large";
pub(super) const UNAVAILABLE: Status = "503 Service Unavailable";

/// A request without its body.
#[derive(Debug)]
pub(super) struct Head {
    pub(super) method: String,
    /// The requested path, without its query.
    pub(super) path: String,
    headers: Vec<(String, String)>,
    /// The length of the body in bytes, or the error if it is unknown.
    length: Result<usize, Status>,
    /// Whether the client expects the connection to close after the answer.
    is_last: bool,
}

#[derive(Debug)]
pub(super) struct Answer {
    pub(super) status: Status,
    pub(super) headers: Vec<(&'static str, String)>,
    pub(super) body: String,
}

/// A connection to a client, as the server sees it.
pub(super) struct Client {
    stream: TcpStream,
    /// Received bytes of the next request.
    received: Vec<u8>,
    patience: Duration,
    /// Whether the next answer has a body: an answer to HEAD has none.
    has_body: bool,
    /// Whether the next answer is the last: after an unread body, the start of the next request is unknown.
    is_last: bool,
    is_over: bool,
    /// When the client was last known to be connected.
    seen: Cell<Instant>,
}

impl Head {
    /// Parses the head at the start of `bytes`, and returns it with its length. `None` if it is incomplete.
    fn parse(bytes: &[u8]) -> Result<Option<(Self, usize)>, Status> {
        let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
        let mut request = httparse::Request::new(&mut headers);
        let length = match request.parse(bytes) {
            Ok(httparse::Status::Complete(length)) => length,
            Ok(httparse::Status::Partial) if bytes.len() < HEAD_BYTES_MAX => return Ok(None),
            Ok(httparse::Status::Partial) | Err(httparse::Error::TooManyHeaders) => {
                return Err(HEAD_TOO_LARGE);
            }
            Err(_) => return Err(BAD_REQUEST),
        };
        let target = request.path.unwrap_or_default();
        let text = |value| String::from_utf8_lossy(value).into_owned();
        let mut head = Self {
            method: request.method.unwrap_or_default().to_owned(),
            path: target.split('?').next().unwrap_or_default().to_owned(),
            headers: request
                .headers
                .iter()
                .map(|of| (of.name.to_owned(), text(of.value)))
                .collect(),
            length: Ok(0),
            is_last: false,
        };
        head.length = head.length();
        head.is_last = request.version != Some(1) || head.says("connection", "close");
        Ok(Some((head, length)))
    }

    /// All values of a header.
    pub(super) fn values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        let headers =
            self.headers.iter().filter(move |(known, _)| known.eq_ignore_ascii_case(name));
        headers.map(|(_, value)| value.as_str())
    }

    /// Whether a header with a comma-separated list contains this word.
    fn says(&self, name: &str, word: &str) -> bool {
        let mut words = self.values(name).flat_map(|value| value.split(','));
        words.any(|said| said.trim().eq_ignore_ascii_case(word))
    }

    fn length(&self) -> Result<usize, Status> {
        if self.values("transfer-encoding").next().is_some() {
            return Err(LENGTH_REQUIRED);
        }
        let mut lengths = self.values("content-length");
        match (lengths.next(), lengths.next()) {
            (None, _) => Ok(0),
            (Some(length), None) if is_number(length) => Ok(length.parse().unwrap_or(usize::MAX)),
            _ => Err(BAD_REQUEST),
        }
    }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

impl Answer {
    /// An answer without a body.
    pub(super) fn empty(status: Status) -> Self {
        Self { status, headers: Vec::new(), body: String::new() }
    }
}

impl Client {
    pub(super) fn new(stream: TcpStream) -> io::Result<Self> {
        stream.set_nodelay(true)?;
        // Reads and writes return often, so that `retry` can check for Ctrl-C.
        stream.set_read_timeout(Some(A_MOMENT))?;
        stream.set_write_timeout(Some(A_MOMENT))?;
        Ok(Self {
            stream,
            received: Vec::new(),
            patience: PATIENCE,
            has_body: true,
            is_last: true,
            is_over: false,
            seen: Cell::new(Instant::now()),
        })
    }

    /// The next request. `None` at the end of the connection; invalid requests are answered with an error first.
    pub(super) fn request(&mut self) -> Option<Head> {
        let deadline = Instant::now() + self.patience;
        while !self.is_over {
            match Head::parse(&self.received) {
                Ok(Some((head, length))) => {
                    self.received.drain(..length);
                    self.has_body = head.method != "HEAD";
                    self.is_last = head.is_last || head.length != Ok(0);
                    return Some(head);
                }
                Ok(None) => self.receive(deadline).ok()?,
                Err(status) => {
                    (self.has_body, self.is_last) = (true, true);
                    self.answer(Answer::empty(status));
                }
            }
        }
        None
    }

    /// The body of the last request.
    pub(super) fn body(&mut self, head: &Head, bytes_max: usize) -> Result<Vec<u8>, Status> {
        let length = head.length?;
        if length > bytes_max {
            return Err(CONTENT_TOO_LARGE);
        }
        // The client waits for this answer before it sends the body, but not for long.
        if self.received.len() < length && head.says("expect", "100-continue") {
            self.send(b"HTTP/1.1 100 Continue\r\n\r\n").map_err(|_| REQUEST_TIMEOUT)?;
        }
        let deadline = Instant::now() + self.patience;
        while self.received.len() < length {
            self.receive(deadline).map_err(|_| REQUEST_TIMEOUT)?;
        }
        self.is_last = head.is_last;
        let next = self.received.split_off(length);
        Ok(std::mem::replace(&mut self.received, next))
    }

    /// Answers the last request.
    pub(super) fn answer(&mut self, answer: Answer) {
        let Answer { status, headers, body } = answer;
        let mut text = format!("HTTP/1.1 {status}\r\n");
        for (name, value) in headers {
            text += &format!("{name}: {value}\r\n");
        }
        if self.is_last {
            text += "connection: close\r\n";
        }
        let (length, date) = (body.len(), date(SystemTime::now()));
        text += &format!("content-length: {length}\r\ndate: {date}\r\n\r\n");
        if self.has_body {
            text += &body;
        }
        self.is_over = self.send(text.as_bytes()).is_err() || self.is_last;
        if self.is_over {
            self.part();
        }
    }

    /// Whether the client is still connected. Asks the system at most once in `A_MOMENT`.
    pub(super) fn is_there(&self) -> bool {
        if self.seen.get().elapsed() < A_MOMENT {
            return true;
        }
        let peek = || {
            self.stream.set_nonblocking(true)?;
            let peeked = self.stream.peek(&mut [0]);
            self.stream.set_nonblocking(false)?;
            peeked
        };
        let is_there = match peek() {
            Ok(bytes) => bytes > 0,
            Err(error) => error.kind() == ErrorKind::WouldBlock,
        };
        if is_there {
            self.seen.set(Instant::now());
        }
        is_there
    }

    /// Waits until the client closes the connection, at most for `FAREWELL`. Closing a connection with unread input
    /// resets it, and the client might lose the answer.
    fn part(&mut self) {
        let deadline = Instant::now() + FAREWELL.min(self.patience);
        let _ = self.stream.shutdown(Shutdown::Write);
        while self.receive(deadline).is_ok() {
            self.received.clear();
        }
    }

    fn receive(&mut self, deadline: Instant) -> io::Result<()> {
        let mut bytes = [0; 16 << 10];
        let length = retry(deadline, || (&self.stream).read(&mut bytes))?;
        self.received.extend_from_slice(&bytes[..length]);
        Ok(())
    }

    fn send(&self, mut bytes: &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            let deadline = Instant::now() + self.patience;
            let length = retry(deadline, || (&self.stream).write(bytes))?;
            bytes = &bytes[length..];
        }
        Ok(())
    }
}

/// Repeats a read or write until it succeeds. The deadline, Ctrl-C and the end of the connection are errors.
fn retry(deadline: Instant, mut attempt: impl FnMut() -> io::Result<usize>) -> io::Result<usize> {
    while Instant::now() < deadline && !interrupt::is_requested() {
        match attempt() {
            Ok(0) => return Err(ErrorKind::UnexpectedEof.into()),
            Err(error) if is_transient(error.kind()) => {}
            ended => return ended,
        }
    }
    Err(ErrorKind::TimedOut.into())
}

fn is_transient(error: ErrorKind) -> bool {
    matches!(error, ErrorKind::WouldBlock | ErrorKind::TimedOut | ErrorKind::Interrupted)
}

/// Formats a time for HTTP (RFC 9110, section 5.6.7).
fn date(time: SystemTime) -> String {
    const WEEKDAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    let days = time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs() / 86_400;
    let weekday = WEEKDAYS[days as usize % 7];
    // Has the form 1994-11-06T08:49:37Z.
    let text = humantime::format_rfc3339_seconds(time).to_string();
    let month = text[5..7].parse::<usize>().map_or("", |month| MONTHS[month - 1]);
    format!("{weekday}, {} {month} {} {} GMT", &text[8..10], &text[..4], &text[11..19])
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::TcpListener;
    use std::thread;

    /// Both ends of a connection: the server's and the client's.
    fn connection() -> (Client, TcpStream) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let program = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        (Client::new(listener.accept().unwrap().0).unwrap(), program)
    }

    fn text_from(mut program: TcpStream) -> String {
        let mut text = String::new();
        program.read_to_string(&mut text).unwrap();
        text
    }

    /// Answers each request with its own body. Returns everything that the server sends.
    fn echo(sent: &[u8]) -> String {
        let (mut client, mut program) = connection();
        let server = thread::spawn(move || {
            while let Some(head) = client.request() {
                let body = client.body(&head, 10).map(|body| String::from_utf8(body).unwrap());
                client.answer(match body {
                    Ok(body) => {
                        Answer { status: OK, headers: vec![("x-path", "here".into())], body }
                    }
                    Err(status) => Answer::empty(status),
                });
            }
        });
        program.write_all(sent).unwrap();
        program.shutdown(Shutdown::Write).unwrap();
        let text = text_from(program);
        server.join().unwrap();
        text
    }

    fn statuses(text: &str) -> Vec<&str> {
        text.split("HTTP/1.1 ").skip(1).map(|answer| &answer[..3]).collect()
    }

    #[test]
    fn requests_on_one_connection_are_answered_in_order() {
        let text = echo(
            b"POST /a HTTP/1.1\r\nContent-Length: 3\r\n\r\noneGET /b HTTP/1.1\r\n\r\n\
              POST /c HTTP/1.1\r\ncontent-length: 5\r\nConnection: Close\r\n\r\nthreeGET /d HTTP/1.1\r\n\r\n",
        );
        assert_eq!(statuses(&text), ["200", "200", "200"], "{text}");
        assert!(text.contains("x-path: here\r\ncontent-length: 3\r\n"), "{text}");
        assert!(text.contains("\r\n\r\noneHTTP") && text.ends_with("\r\n\r\nthree"), "{text}");
        assert_eq!(text.matches("connection: close").count(), 1, "{text}");
    }

    #[test]
    fn a_request_without_a_clear_length_ends_the_connection() {
        for (headers, status) in [
            ("Transfer-Encoding: chunked\r\n", "411"),
            ("Transfer-Encoding: chunked\r\nContent-Length: 1\r\n", "411"),
            ("Content-Length: 1\r\nContent-Length: 2\r\n", "400"),
            ("Content-Length: +1\r\n", "400"),
            ("Content-Length: \r\n", "400"),
            ("Content-Length: 11\r\n", "413"),
            ("Content-Length: 99999999999999999999999\r\n", "413"),
            ("no header\r\n", "400"),
        ] {
            let text =
                echo(format!("POST / HTTP/1.1\r\n{headers}\r\nGET / HTTP/1.1\r\n\r\n").as_bytes());
            assert_eq!(statuses(&text), [status], "{headers}");
            assert!(text.contains("connection: close\r\n"), "{text}");
        }
    }

    #[test]
    fn a_head_has_limits() {
        let long = format!("GET / HTTP/1.1\r\nA: {}", "a".repeat(HEAD_BYTES_MAX));
        assert_eq!(statuses(&echo(long.as_bytes())), ["431"]);
        let many = format!("GET / HTTP/1.1\r\n{}\r\n", "A: a\r\n".repeat(HEADERS_MAX + 1));
        assert_eq!(statuses(&echo(many.as_bytes())), ["431"]);
        assert_eq!(statuses(&echo(b"\x16\x03\x01 this is TLS")), ["400"]);
    }

    #[test]
    fn head_is_answered_without_a_body() {
        let text = echo(b"HEAD / HTTP/1.1\r\nContent-Length: 2\r\n\r\nhi");
        assert!(text.contains("content-length: 2\r\n") && text.ends_with("\r\n\r\n"), "{text}");
    }

    #[test]
    fn a_body_that_waits_for_leave_gets_it() {
        let text = echo(b"POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
        assert_eq!(statuses(&text), ["100", "408"], "it never comes: {text}");
        let text = echo(b"POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 11\r\n\r\n");
        assert_eq!(statuses(&text), ["413"]);
    }

    #[test]
    fn a_silent_client_is_left() {
        for sent in ["", "GET / HTTP/1.1\r\n"] {
            let (mut client, mut program) = connection();
            client.patience = Duration::from_millis(50);
            program.write_all(sent.as_bytes()).unwrap();
            assert!(client.request().is_none());
            drop(client);
            assert_eq!(text_from(program), "");
        }
    }

    #[test]
    fn a_body_that_comes_too_slowly_is_refused() {
        let (mut client, mut program) = connection();
        program.write_all(b"POST / HTTP/1.1\r\nContent-Length: 100000\r\n\r\n").unwrap();
        // Sends a byte each millisecond, for about ten seconds.
        let program = thread::spawn(move || {
            (0..10_000).all(|_| {
                thread::sleep(Duration::from_millis(1));
                program.write_all(b" ").is_ok()
            })
        });
        let head = client.request().unwrap();
        client.patience = Duration::from_millis(50);
        assert_eq!(client.body(&head, 100_000), Err(REQUEST_TIMEOUT));
        drop(client);
        assert!(!program.join().unwrap(), "it was listened to until it gave up");
    }

    #[test]
    fn a_client_that_closes_is_noticed() {
        let (client, program) = connection();
        thread::sleep(A_MOMENT);
        assert!(client.is_there());
        drop(program);
        thread::sleep(A_MOMENT);
        assert!(!client.is_there());
    }

    #[test]
    fn a_date_is_written_as_in_the_standard() {
        let time = SystemTime::UNIX_EPOCH + Duration::from_secs(784_111_777);
        assert_eq!(date(time), "Sun, 06 Nov 1994 08:49:37 GMT");
    }
}
