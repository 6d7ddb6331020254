//! The process group of a user's command, such as an executor, which must not outlive the lamma process that has
//! started it.
//!
//! The kernel's parent-death signal reaches only the shell, not the programs that it forks. So the group's leader is a
//! watchdog: it waits for the end of a pipe that only the lamma process holds, and then kills the group.

use std::io;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};

use lamma_bus::process::{tie_own_program, tie_to_parent};
use rustix::process::{Pid, Signal, kill_process_group};

use crate::permissions::Permissions;

const WATCHDOG: &str = "trap '' HUP INT TERM; read -r line; kill -s KILL 0";

/// A process group. Dropping it kills all its processes.
pub struct Group {
    watchdog: Child,
}

impl Group {
    /// A group that has only its watchdog.
    pub fn new() -> io::Result<Group> {
        let mut command = Command::new("sh");
        command.args(["-c", WATCHDOG]).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        Ok(Group { watchdog: tie_own_program(&mut command).spawn()? })
    }

    /// Starts a command in the group, without lamma's secrets unless the user has passed them on.
    pub fn spawn(&self, command: &mut Command) -> io::Result<Child> {
        Permissions::current().withhold_secrets(command);
        tie_to_parent(command).process_group(self.watchdog.id().cast_signed()).spawn()
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        // Either fails only if nothing is left to end.
        let _ = kill_process_group(Pid::from_child(&self.watchdog), Signal::KILL);
        let _ = self.watchdog.wait();
    }
}
