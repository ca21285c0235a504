//! Several processes of one search or exploration, on this machine.

use crate::support::command::until;
use std::fs::File;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output};
use std::sync::atomic::{AtomicU8, Ordering};
use tempfile::TempDir;

/// Processes that work together, each in a folder of its own. They end with the test.
pub(super) struct Processes {
    pub(super) folder: TempDir,
    pub(super) children: Vec<Child>,
}

impl Drop for Processes {
    fn drop(&mut self) {
        for child in &mut self.children {
            // It may have ended already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

/// Free addresses of this machine.
fn addresses(number: usize) -> String {
    static NEXT: AtomicU8 = AtomicU8::new(1);
    if cfg!(target_os = "linux") {
        // All of 127.0.0.0/8 is this machine.
        let [high, low] = (std::process::id() as u16).to_be_bytes();
        let host = NEXT.fetch_add(1, Ordering::Relaxed);
        return (0..number)
            .map(|port| format!("127.{high}.{low}.{host}:{}\n", 2101 + port))
            .collect();
    }
    let free: Vec<_> = (0..number).map(|_| TcpListener::bind("127.0.0.1:0").unwrap()).collect();
    free.iter().map(|one| format!("{}\n", one.local_addr().unwrap())).collect()
}

impl Processes {
    pub(super) fn start(
        program: &Path,
        number: usize,
        arguments: &dyn Fn(usize) -> String,
    ) -> Self {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("hosts"), addresses(number)).unwrap();
        let start = |process: usize| {
            let own = folder.path().join(process.to_string());
            std::fs::create_dir(&own).unwrap();
            let file = |kind| File::create(own.with_extension(kind)).unwrap();
            Command::new(program)
                .current_dir(&own)
                .args(arguments(process).split(' '))
                .args(["--json", "--hosts", "../hosts", "--process", &process.to_string()])
                .stdout(file("out"))
                .stderr(file("err"))
                .spawn()
                .unwrap()
        };
        let children = (0..number).map(start).collect();
        Self { folder, children }
    }

    /// The folder of a process.
    pub(super) fn folder(&self, process: usize) -> PathBuf {
        self.folder.path().join(process.to_string())
    }

    /// Waits for all processes, and returns their outputs.
    pub(super) fn end(&mut self) -> Vec<Output> {
        let mut statuses = Vec::new();
        for (process, child) in self.children.iter_mut().enumerate() {
            until(&format!("process {process} ends"), || {
                statuses.extend(child.try_wait().unwrap());
                statuses.len() > process
            });
        }
        let output = |(process, status)| {
            let read = |kind| std::fs::read(self.folder(process).with_extension(kind)).unwrap();
            Output { status, stdout: read("out"), stderr: read("err") }
        };
        statuses.into_iter().enumerate().map(output).collect()
    }
}
