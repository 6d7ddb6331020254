//! Makes the CPU time of a user's programs count. The kernel adds a process's time to whoever waits for it, and nobody
//! waits for the child of a shell that is killed with it.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use lamma_team::error::Failure;
use rustix::process::{WaitOptions, getpid, set_child_subreaper, wait};

/// How long killed processes get to end. A server that a program has detached never does.
const PATIENCE: Duration = Duration::from_secs(2);

static IS_ADOPTING: AtomicBool = AtomicBool::new(false);

/// Makes this process the parent of its runs' orphans. It must make one run at a time, and have no other children.
pub fn adopt_orphans() -> Result<(), Failure> {
    set_child_subreaper(Some(getpid())).map_err(Failure::fault)?;
    IS_ADOPTING.store(true, Ordering::Relaxed);
    Ok(())
}

/// Waits for the orphans of a run that has ended.
pub fn reap() {
    let began = Instant::now();
    while IS_ADOPTING.load(Ordering::Relaxed) && began.elapsed() < PATIENCE {
        match wait(WaitOptions::NOHANG) {
            Ok(Some(_)) => {}
            Ok(None) => std::thread::sleep(Duration::from_millis(1)),
            // None is left.
            Err(_) => return,
        }
    }
}
