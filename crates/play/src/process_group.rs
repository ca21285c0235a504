//! Runs a child program. When this process ends for any reason, the child and all its descendants are killed.

use std::io;
use std::process::{Child, ChildStdin, Command};

/// A program with a process group of its own.
///
/// On Unix, a shell waits for the end of its standard input, which is closed when this program ends, even if it is
/// killed. Then the shell kills the group.
#[derive(Debug)]
pub(super) struct Group {
    program: Child,
    watch: Option<Child>,
}

/// Ignores Ctrl-C and similar signals, so that it outlives this program.
#[cfg(unix)]
const WATCH: &str = "trap '' HUP INT TERM; read -r _; kill -s KILL -- \"-$1\"";

impl Group {
    pub(super) fn start(command: &mut Command) -> io::Result<Self> {
        #[cfg(unix)]
        {
            use std::os::unix::process::CommandExt;
            use std::process::Stdio;
            let program = command.process_group(0).spawn()?;
            let mut group = Self { program, watch: None };
            let id = group.program.id().to_string();
            let mut watch = Command::new("/bin/sh");
            watch.args(["-c", WATCH, "watch", &id]).process_group(0);
            watch.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
            group.watch = Some(watch.spawn().inspect_err(|_| {
                let _ = group.program.kill();
            })?);
            Ok(group)
        }
        #[cfg(not(unix))]
        Ok(Self { program: command.spawn()?, watch: None })
    }

    pub(super) fn program(&mut self) -> &mut Child {
        &mut self.program
    }
}

impl Drop for Group {
    /// Kills the remaining processes. The driver is reaped only afterwards, so that its process id cannot be reused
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
