//! `ui` as seen by a browser, by another program of this machine, and by a foreign page.

use crate::support::command::{Folder, LIMIT, Printed, executable, run, until};
use crate::support::files::{regression, same_as_file};
use predicates::str::contains;
use serde_json::{Value, json};
use std::fs::File;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Child;

/// A server, which ends with the test.
struct Server {
    process: Child,
    /// `127.0.0.1:PORT`
    host: String,
    token: String,
}

impl Server {
    fn start(arguments: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let said = folder.path().join("said");
        let process = std::process::Command::new(executable())
            .arg("ui")
            .args(arguments)
            .stdout(File::create(&said).unwrap())
            .spawn()
            .unwrap();
        let mut server = Self { process, host: String::new(), token: String::new() };
        let mut line = String::new();
        until("the address is printed", || {
            assert!(server.process.try_wait().unwrap().is_none(), "it has ended");
            line = std::fs::read_to_string(&said).unwrap();
            line.contains('\n')
        });
        let address = line.lines().next().unwrap().strip_prefix("open http://").unwrap();
        let (host, token) = address.trim_end_matches('/').split_once('/').unwrap();
        (server.host, server.token) = (host.into(), token.into());
        server
    }

    /// Sends a request with these headers and the length. Returns the status and the body of the answer.
    fn request(&self, first: &str, headers: &[&str], body: &[u8]) -> (u16, String) {
        let mut stream = TcpStream::connect(&self.host).unwrap();
        stream.set_read_timeout(Some(LIMIT)).unwrap();
        stream.set_write_timeout(Some(LIMIT)).unwrap();
        let headers = headers.join("\r\n");
        let length = body.len();
        let head = format!(
            "{first} HTTP/1.1\r\n{headers}\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n"
        );
        stream.write_all(head.as_bytes()).unwrap();
        // The server may refuse a request before it has read the whole body.
        let _ = stream.write_all(body);
        let mut answer = Vec::new();
        let _ = stream.read_to_end(&mut answer);
        let answer = String::from_utf8(answer).unwrap();
        let (head, body) = answer.split_once("\r\n\r\n").unwrap();
        (head.split(' ').nth(1).unwrap().parse().unwrap(), body.to_owned())
    }

    /// Asks as the page does.
    fn ask(&self, what: &str, question: &Value) -> (u16, String) {
        let first = format!("POST /{}/{what}", self.token);
        let (host, origin) =
            (format!("Host: {}", self.host), format!("Origin: http://{}", self.host));
        self.request(&first, &[&host, &origin], question.to_string().as_bytes())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[test]
fn only_requests_with_the_key_are_answered() {
    let server = Server::start(&[]);
    let Server { host, token, .. } = &server;
    let known = format!("Host: {host}");
    let get = |path: &str, headers: &[&str]| server.request(&format!("GET {path}"), headers, b"");
    let nothing = |status: u16| (status, String::new());
    let page = format!("/{token}/");

    let (status, text) = get(&page, &[&known]);
    assert_eq!(status, 200);
    assert!(text.contains("<!doctype html>"));

    assert_eq!(get(page.trim_end_matches('/'), &[&known]), nothing(307));

    // Without the token, a client learns nothing.
    for path in ["/", "/favicon.ico", "/00000000000000000000000000000000/", "//", &page[..20]] {
        assert_eq!(get(path, &[&known]), nothing(403), "{path}");
    }
    // Foreign host names that lead to this machine (DNS rebinding).
    assert_eq!(get(&page, &["Host: example.com"]), nothing(403));
    assert_eq!(get(&page, &[&format!("Host: example.com:{}", &host[10..])]), nothing(403));
    // A foreign page that has guessed the address.
    for origin in ["http://example.com", "null", "https://127.0.0.1", "http://127.0.0.1:1"] {
        let post = format!("POST /{token}/start");
        let origin = format!("Origin: {origin}");
        assert_eq!(server.request(&post, &[&known, &origin], b"{}"), nothing(403), "{origin}");
    }
    // There are no files to read, and known requests need `POST`.
    for path in ["start", "nothing", "../Cargo.toml", "%2e%2e/Cargo.toml"] {
        assert_eq!(get(&format!("/{token}/{path}"), &[&known]), nothing(404), "{path}");
    }
    assert_eq!(server.ask("start", &Value::Null).0, 200);
}

#[test]
fn a_malformed_request_gets_an_error_message() {
    let server = Server::start(&[]);
    for (question, words) in [
        (json!({}), "scenario"),
        (json!({"scenario": "", "other": 1}), "other"),
        (json!({"scenario": "{"}), "not complete JSON"),
        (json!({"scenario": r#"{"model": "nothing"}"#}), "nothing"),
    ] {
        let (status, answer) = server.ask("here", &question);
        assert_eq!(status, 400, "{question}: {answer}");
        assert!(answer.contains(words), "{question}: {answer}");
    }
    let scenario = std::fs::read_to_string(regression("kip-101-strong-isr.json")).unwrap();
    let (status, answer) = server.ask("run", &json!({"scenario": scenario, "keep": 99}));
    assert_eq!((status, answer.contains("no operation 99")), (400, true), "{answer}");
    let (status, answer) = server.ask("ahead", &json!({"scenario": scenario, "goal": "HW > x"}));
    assert_eq!((status, answer.contains("not a number")), (400, true), "{answer}");
    let (status, answer) = server.ask("here", &json!({"scenario": " ".repeat(17 << 20)}));
    assert!(status == 413 && answer.contains("too long"), "{status} {answer}");
}

/// A branch from the middle of a run is an ordinary scenario.
#[test]
fn saved_scenarios_can_be_replayed() {
    let file = regression("kip-101-strong-isr.json");
    let server = Server::start(&[file.to_str().unwrap()]);
    let start: Value = serde_json::from_str(&server.ask("start", &Value::Null).1).unwrap();
    let scenario = start["runs"][0]["scenario"].as_str().unwrap();
    assert_eq!(scenario, std::fs::read_to_string(&file).unwrap());

    let asked = |what, question: Value| {
        let (status, answer) = server.ask(what, &question);
        assert_eq!(status, 200, "{answer}");
        serde_json::from_str::<Value>(&answer).unwrap()
    };
    let here = asked("here", json!({"scenario": scenario, "keep": 3}));
    let offers = here["offers"].as_array().unwrap();
    let place = offers.iter().position(|offer| offer["is_refused"] == false).unwrap();
    let run = asked("run", json!({"scenario": scenario, "keep": 3, "take": [place]}));
    let folder = Folder::new();
    folder.write("run.json", run["scenario"].as_str().unwrap());
    let replay = folder.command("replay run.json").assert();
    replay.stdout(contains(offers[place]["words"].as_str().unwrap()));
}

/// The scenario of a run as the page saves it, after a step with these first words, if any.
fn scenario_after(server: &Server, scenario: &str, step: Option<&str>, has_ended: bool) -> String {
    let asked = |what, question| server.ask(what, &question).1.parse::<Value>().unwrap();
    let here = asked("here", json!({"scenario": scenario}));
    let take = step.map(|words| {
        let mut offers = here["offers"].as_array().unwrap().iter();
        offers.position(|it| it["words"].as_str().unwrap().starts_with(words)).expect(words)
    });
    let question = json!({"scenario": scenario, "take": take.as_slice(), "has_ended": has_ended});
    asked("run", question)["scenario"].as_str().unwrap().into()
}

#[test]
fn all_saved_forms_show_a_violation_after_the_operations() {
    let server = Server::start(&[]);
    let start: Value = server.ask("start", &Value::Null).1.parse().unwrap();
    let mut scenario = start["runs"][0]["scenario"].as_str().unwrap().to_owned();
    for step in ["submit k0=v1 LEADER", "elect node-2"] {
        scenario = scenario_after(&server, &scenario, Some(step), false);
    }
    assert_eq!(scenario_after(&server, &scenario, None, true), scenario);
    let folder = Folder::new();
    folder.write("run.json", &scenario);
    let replayed = folder.run("replay run.json --json", 0).json();
    assert_eq!(replayed["verdict"], "violated");
    assert_ne!(replayed["violations"][0]["phase"], "operations");

    let saved = |form| server.ask(form, &json!({"scenario": scenario})).1;
    let page = saved("page");
    let data = page.split("id=\"picture\">").nth(1).unwrap().split("</script>").next().unwrap();
    assert_eq!(data.parse::<Value>().unwrap()["violations"], replayed["violations"]);
    assert_eq!(saved("mermaid"), folder.run("replay run.json --mermaid", 0).text());
    // CI compiles this test, and requires that it fails.
    same_as_file("tests/compatibility/generated/saved.rs", &saved("rust-test"));
}

#[test]
fn an_unchanged_finding_is_saved_as_it_was() {
    let server = Server::start(&[]);
    // Another invariant is violated first, or none before the recovery.
    for name in [
        "published-committed-prefix-agreement-isr-members-disagree.json",
        "hardened-without-replace-fenced-leader.json",
    ] {
        let file = std::fs::read_to_string(regression(name)).unwrap();
        for has_ended in [false, true] {
            assert_eq!(scenario_after(&server, &file, None, has_ended), file, "{name}");
        }
    }
}

#[test]
fn a_used_port_and_a_missing_file_are_errors() {
    let server = Server::start(&[]);
    let port = server.host.split_once(':').unwrap().1;
    run(&format!("ui --port {port}"), 2).stderr(contains("choose another one"));
    run("ui missing.json", 2).stderr(contains("missing.json"));
}
