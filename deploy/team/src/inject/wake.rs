//! Processes that stand still by design are woken when their time is over: they cannot do it themselves.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use lamma_bus::faulty::{Board, Landing};
use lamma_bus::process::monotonic_us;
use rustix::process::{Pid, PidfdFlags, Signal, pidfd_open, pidfd_send_signal};

use crate::error::Failure;
use crate::fault::grammar::{Blow, Fault};
use crate::run::spec::RunSpec;

/// How often it looks who has stopped.
const LOOK: Duration = Duration::from_millis(2);

/// The thread that looks after stopped processes; it ends when this is dropped.
pub struct Waking {
    over: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

/// A process that is to stand still, or does.
struct Pause {
    fault: u32,
    length: Option<Duration>,
    landing: Option<Landing>,
}

impl Waking {
    /// Looks after the run in `folder`, if it has pauses.
    pub fn start(spec: &RunSpec, folder: &Path) -> Result<Option<Waking>, Failure> {
        let pause = |(fault, what): (u32, Fault)| match what {
            Fault::Process(_, Blow::Pause(length), _) => Some(Pause { fault, length, landing: None }),
            _ => None,
        };
        let mut pauses: Vec<Pause> = (1..).zip(spec.injected()).filter_map(pause).collect();
        if pauses.is_empty() {
            return Ok(None);
        }
        let board = Board::of(folder).map_err(|e| Failure::io("create", folder, &e))?;
        let over = Arc::new(AtomicBool::new(false));
        let ends = over.clone();
        let work = move || {
            while !ends.load(Ordering::Acquire) && !pauses.is_empty() {
                pauses.retain_mut(|pause| !pause.tend(&board));
                std::thread::sleep(LOOK);
            }
        };
        let thread = std::thread::Builder::new().name("waking".into()).spawn(work);
        Ok(Some(Waking { over, thread: Some(thread.map_err(Failure::fault)?) }))
    }
}

impl Drop for Waking {
    fn drop(&mut self) {
        self.over.store(true, Ordering::Release);
        if let Some(thread) = self.thread.take() {
            // It does nothing that panics, and there would be nothing left to do.
            let _ = thread.join();
        }
    }
}

impl Pause {
    /// True when there is nothing more to do.
    fn tend(&mut self, board: &Board) -> bool {
        let Some(landing) = &self.landing else {
            let landing = board.landing(self.fault).filter(|landing| state(landing.pid) == Some('T'));
            if landing.is_some() {
                board.confirm(self.fault, "SIGSTOP");
            }
            self.landing = landing;
            return false;
        };
        let Some(length) = self.length else { return true };
        if u128::from(monotonic_us().saturating_sub(landing.at_us)) < length.as_micros() {
            return false;
        }
        // A stopped child that nobody has reaped keeps its number.
        let process = Pid::from_raw(landing.pid.cast_signed()).filter(|_| state(landing.pid) == Some('T'));
        if let Some(process) = process
            && let Ok(process) = pidfd_open(process, PidfdFlags::empty())
        {
            // If it has ended meanwhile, nobody needs to be woken.
            let _ = pidfd_send_signal(process, Signal::CONT);
        }
        true
    }
}

/// The state of a process as the kernel writes it: `T` is stopped.
fn state(pid: u32) -> Option<char> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    stat.rsplit_once(") ")?.1.chars().next()
}
