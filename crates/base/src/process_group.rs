//! Runs a child program. When this process ends for any reason, the child and all its descendants are killed.

use std::io;
use std::path::Path;
use std::process::{Child, ChildStdin, Command};

/// A program with a process group of its own.
///
/// On Unix, a shell waits for the end of its standard input, which is closed when this program ends, even if it is
/// killed. Then the shell kills the group.
#[derive(Debug)]
pub struct Group {
    program: Child,
    watch: Option<Child>,
}

/// Ignores Ctrl-C and similar signals, so that it outlives this program.
#[cfg(unix)]
const WATCH: &str = r#"trap '' HUP INT TERM; read -r _; kill -s KILL -- "-$1"
[ -z "$2" ] || rm -rf -- "$2" || { sleep 1; rm -rf -- "$2"; }"#;

impl Group {
    /// Starts the program. On Unix, the folder `scratch` is removed once it is killed.
    #[cfg_attr(not(unix), expect(unused_variables))]
    pub fn start(command: &mut Command, scratch: Option<&Path>) -> io::Result<Self> {
        #[cfg(unix)]
        {
            use std::os::unix::process::CommandExt;
            use std::process::Stdio;
            let program = command.process_group(0).spawn()?;
            let mut group = Self { program, watch: None };
            let id = group.program.id().to_string();
            let mut watch = Command::new("/bin/sh");
            watch.args(["-c", WATCH, "watch", &id]).args(scratch).process_group(0);
            watch.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
            group.watch = Some(watch.spawn().inspect_err(|_| {
                let _ = group.program.kill();
            })?);
            Ok(group)
        }
        #[cfg(not(unix))]
        Ok(Self { program: command.spawn()?, watch: None })
    }

    /// The resident memory of all its processes, in bytes. It is known only on Linux, and 0 elsewhere.
    pub fn memory(&self) -> u64 {
        let id = self.program.id().to_string();
        let of = |process: std::fs::DirEntry| {
            let stat = std::fs::read_to_string(process.path().join("stat")).ok()?;
            stat.rsplit(')').next()?.split_whitespace().nth(2).filter(|&group| group == id)?;
            let status = std::fs::read_to_string(process.path().join("status")).ok()?;
            let resident = status.split_once("VmRSS:")?.1.split_whitespace().next()?;
            Some(resident.parse::<u64>().ok()? * 1024)
        };
        std::fs::read_dir("/proc").into_iter().flatten().flatten().filter_map(of).sum()
    }

    /// The program itself.
    pub fn program(&mut self) -> &mut Child {
        &mut self.program
    }
}

impl Drop for Group {
    /// Kills the remaining processes. The program is reaped only afterwards, so that its process id cannot be reused
    /// before the kill.
    fn drop(&mut self) {
        match &mut self.watch {
            Some(watch) => {
                drop::<Option<ChildStdin>>(watch.stdin.take());
                let _ = watch.wait();
            }
            None => {
                let _ = self.program.kill();
            }
        }
        let _ = self.program.wait();
    }
}
