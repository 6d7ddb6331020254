//! The thread that spawns the children, hears of their ends, and sees them all out.

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, TryRecvError};
use std::task::Waker;
use std::time::{Duration, Instant};

use lamma_bus::process::{own_program, tie_own_program, tie_to_parent};
use rustix::buffer::spare_capacity;
use rustix::event::epoll::{self, CreateFlags, EventData, EventFlags};
use rustix::event::{EventfdFlags, Timespec, eventfd};
use rustix::io::Errno;
use rustix::process::{Pid, PidfdFlags, Signal, kill_process_group, pidfd_open, pidfd_send_signal};

use super::signals::{self, Signals};
use super::terms::{Ending, Event, Grace, Spec, SuperviseError};

/// How long a killed process may take to end before the keeper leaves it to the kernel: it may hang in a
/// driver or on a dead network disk, where not even SIGKILL reaches it.
const LAST_PATIENCE: Duration = Duration::from_secs(10);

/// What `epoll` gives for the bell and for signals. For a child it gives the process id, which is never this.
const OWN_EVENT: u64 = 0;
/// Ends of children that are taken in one wait.
const EVENTS_AT_ONCE: usize = 256;

/// What the owner asks for.
pub(super) enum Order {
    /// Start this and reply with its process number.
    Spawn(Box<Spec>, Sender<Result<u32, SuperviseError>>),
    /// Send this to the child of that name.
    Signal(String, Signal, Sender<Result<(), SuperviseError>>),
    /// End all, with this patience.
    End(Grace),
}

/// Tells the keeper that there is an order.
pub(super) struct Bell(OwnedFd);

impl Bell {
    pub(super) fn new() -> io::Result<Bell> {
        Ok(Bell(eventfd(0, EventfdFlags::CLOEXEC | EventfdFlags::NONBLOCK)?))
    }

    pub(super) fn ring(&self) {
        // The only failure is a counter near 2^64: it rings already.
        let _ = rustix::io::write(&self.0, &1u64.to_ne_bytes());
    }
}

pub(super) struct Keeper {
    orders: Receiver<Order>,
    bell: Arc<Bell>,
    events: Sender<Event>,
    waker: Option<Waker>,
    signals: Signals,
    interrupts: usize,
    children: BTreeMap<String, Member>,
    /// The children's names by process id.
    names: BTreeMap<u64, String>,
    /// With `poll`, each start and each end would cost as much as there are children.
    epoll: OwnedFd,
    ladder: Option<Ladder>,
}

/// A living child, or one that waits to be reaped.
struct Member {
    child: Child,
    pid: Pid,
    pidfd: OwnedFd,
}

/// Where the end of the run is.
struct Ladder {
    rung: Rung,
    until: Instant,
    patience: Grace,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Rung {
    Asked,
    Terminated,
    Killed,
}

impl Keeper {
    pub(super) fn new(
        orders: Receiver<Order>,
        bell: Arc<Bell>,
        events: Sender<Event>,
        waker: Option<Waker>,
    ) -> io::Result<Keeper> {
        let signals = Signals::new()?;
        let epoll = epoll::create(CreateFlags::CLOEXEC)?;
        for own in [bell.0.as_fd(), signals.as_fd()] {
            epoll::add(&epoll, own, EventData::new_u64(OWN_EVENT), EventFlags::IN)?;
        }
        let (children, names) = (BTreeMap::new(), BTreeMap::new());
        Ok(Keeper {
            orders,
            bell,
            events,
            waker,
            signals,
            interrupts: 0,
            children,
            names,
            epoll,
            ladder: None,
        })
    }

    pub(super) fn run(mut self) {
        loop {
            self.take_orders();
            self.climb();
            if self.over() {
                return;
            }
            let ended = match self.wait() {
                Ok(ended) => ended,
                Err(error) => {
                    tracing::error!("cannot monitor the child processes ({error}): killing all of them");
                    return;
                }
            };
            ended.iter().for_each(|name| self.reap(name));
            self.heed_signals();
        }
    }

    /// Whether there is nothing more to wait for.
    fn over(&self) -> bool {
        let Some(ladder) = &self.ladder else { return false };
        let given_up = ladder.rung == Rung::Killed && ladder.until <= Instant::now();
        if given_up && !self.children.is_empty() {
            let names: Vec<_> = self.children.keys().collect();
            tracing::error!("{names:?} did not exit after SIGKILL: the kernel will end them when it can");
        }
        self.children.is_empty() || given_up
    }

    /// Sleeps until something has happened, and gives the names of children that have ended.
    fn wait(&self) -> io::Result<Vec<String>> {
        let mut events = Vec::with_capacity(EVENTS_AT_ONCE);
        let left = self.ladder.as_ref().map(|l| l.until.saturating_duration_since(Instant::now()));
        let left =
            left.map(|l| Timespec { tv_sec: l.as_secs().cast_signed(), tv_nsec: l.subsec_nanos().into() });
        match epoll::wait(&self.epoll, spare_capacity(&mut events), left.as_ref()) {
            Ok(_) | Err(Errno::INTR) => {}
            Err(error) => return Err(error.into()),
        }
        let _ = rustix::io::read(&self.bell.0, &mut [0; 8]);
        Ok(events.iter().filter_map(|event| self.names.get(&{ event.data }.u64())).cloned().collect())
    }

    fn tell(&self, event: Event) {
        // An owner that does not listen any more is no reason to leave children alone.
        let _ = self.events.send(event);
        if let Some(waker) = &self.waker {
            waker.wake_by_ref();
        }
    }

    fn take_orders(&mut self) {
        loop {
            match self.orders.try_recv() {
                Ok(Order::Spawn(spec, reply)) => {
                    let _ = reply.send(self.spawn(&spec));
                }
                Ok(Order::Signal(name, signal, reply)) => {
                    let _ = reply.send(self.signal(name, signal));
                }
                Ok(Order::End(patience)) => self.begin_the_end(patience),
                Err(TryRecvError::Empty) => return,
                // The owner is gone without a word: it has panicked.
                Err(TryRecvError::Disconnected) => return self.begin_the_end(Grace::NONE),
            }
        }
    }

    fn spawn(&mut self, spec: &Spec) -> Result<u32, SuperviseError> {
        if self.ladder.is_some() {
            return Err(SuperviseError::Ending);
        }
        if self.children.contains_key(&spec.name) {
            let reason = "it is already running".to_owned();
            return Err(SuperviseError::Spawn {
                name: spec.name.clone(),
                reason,
                cure: "give it another name",
            });
        }
        let member = Member::start(spec, &self.epoll).map_err(|error| SuperviseError::Spawn {
            name: spec.name.clone(),
            reason: error.to_string(),
            cure: cure(&error),
        })?;
        let pid = member.child.id();
        self.names.insert(pid.into(), spec.name.clone());
        self.children.insert(spec.name.clone(), member);
        Ok(pid)
    }

    fn signal(&self, name: String, signal: Signal) -> Result<(), SuperviseError> {
        let sent = self.children.get(&name).map(|member| pidfd_send_signal(&member.pidfd, signal));
        match sent {
            Some(Ok(())) => Ok(()),
            Some(Err(_)) | None => Err(SuperviseError::Unknown { name }),
        }
    }

    fn reap(&mut self, name: &str) {
        let Some(mut member) = self.children.remove(name) else { return };
        self.names.remove(&member.child.id().into());
        // Closing the descriptor would not do while a process that another thread is starting has a copy of it.
        let _ = epoll::delete(&self.epoll, &member.pidfd);
        // Whatever it has started itself. Until it is reaped its number cannot become another's.
        member.signal_group(Signal::KILL);
        match member.child.wait() {
            Ok(status) => {
                let (name, pid) = (name.to_owned(), member.child.id());
                self.tell(Event::Ended { name, pid, how: Ending::from(status) });
            }
            Err(error) => tracing::error!("cannot determine how {name} ended: {error}"),
        }
    }

    fn heed_signals(&mut self) {
        for _ in 0..self.signals.take() {
            self.interrupts += 1;
            if self.interrupts >= 3 {
                signals::give_up();
            }
            let again = self.interrupts > 1;
            if again {
                self.children.values().for_each(|m| m.signal_group(Signal::KILL));
            }
            self.tell(Event::Interrupted { again });
        }
    }

    fn begin_the_end(&mut self, patience: Grace) {
        if self.ladder.is_none() {
            let until = Instant::now() + patience.ask;
            self.ladder = Some(Ladder { rung: Rung::Asked, until, patience });
        }
    }

    /// Takes the next rung of the ladder if it is time.
    fn climb(&mut self) {
        let Some(ladder) = &mut self.ladder else { return };
        while ladder.until <= Instant::now() && ladder.rung != Rung::Killed {
            let (rung, signal, time) = match ladder.rung {
                Rung::Asked => (Rung::Terminated, Signal::TERM, ladder.patience.term),
                Rung::Terminated | Rung::Killed => (Rung::Killed, Signal::KILL, LAST_PATIENCE),
            };
            (ladder.rung, ladder.until) = (rung, Instant::now() + time);
            for (name, member) in &mut self.children {
                tracing::debug!("sending {signal:?} to {name}");
                drop(member.child.stdin.take());
                member.signal_group(signal);
            }
        }
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        // Children normally have ended by now. If not, the end of this thread kills them; their groups
        // go with them.
        self.children.values().for_each(|m| m.signal_group(Signal::KILL));
    }
}

impl Member {
    fn start(spec: &Spec, epoll: &OwnedFd) -> io::Result<Member> {
        let log = OpenOptions::new().create(true).append(true).open(&spec.log)?;
        let mut command = spec.program.as_ref().map_or_else(own_program, Command::new);
        command.args(&spec.args).envs(spec.env.iter().map(|(k, v)| (k, v)));
        command.stdin(Stdio::piped()).stdout(log.try_clone()?).stderr(log);
        let command =
            if spec.ties_itself { tie_own_program(&mut command) } else { tie_to_parent(&mut command) };
        let mut child = command.spawn()?;
        let pid = Pid::from_child(&child);
        let event = EventData::new_u64(child.id().into());
        let watch = |pidfd: OwnedFd| epoll::add(epoll, &pidfd, event, EventFlags::IN).map(|()| pidfd);
        match pidfd_open(pid, PidfdFlags::empty()).and_then(watch) {
            Ok(pidfd) => Ok(Member { child, pid, pidfd }),
            Err(error) => {
                let _ = child.kill();
                let _ = child.wait();
                Err(error.into())
            }
        }
    }

    fn signal_group(&self, signal: Signal) {
        // An empty group is what is wanted.
        let _ = kill_process_group(self.pid, signal);
    }
}

/// What to do when a child cannot be started.
fn cure(error: &io::Error) -> &'static str {
    match error.raw_os_error().map(Errno::from_raw_os_error) {
        Some(Errno::AGAIN | Errno::NOMEM) => {
            "raise the process limit (`ulimit -u`), or use `--workers auto` to run fewer processes"
        }
        Some(Errno::MFILE | Errno::NFILE) => {
            "raise the limit on open files (`ulimit -n`), or use `--workers auto`"
        }
        Some(Errno::NOENT | Errno::ACCESS | Errno::PERM) => {
            "check that the program and the log folder are accessible"
        }
        Some(Errno::NOSYS) => {
            "Linux 5.3 or later is required (pidfd_open); on older kernels, use `--bus inproc`"
        }
        _ => "see `lamma doctor`",
    }
}
