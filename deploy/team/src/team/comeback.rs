//! Which processes of a run are started again when they end, and when.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::time::{Duration, Instant};

use crate::team::supervise::{Ending, Spec};

/// Starts that may fail one after the other before a process is left dead.
const TRIES: u32 = 5;

/// How often a process is started again in one run, whatever it dies of.
const STARTS: u32 = 50;

/// Who has lived so long has not failed to start.
const HEALTHY: Duration = Duration::from_secs(2);

/// The processes of a run, by name, with what it takes to start them again.
#[derive(Debug, Default)]
pub struct Comebacks {
    processes: BTreeMap<String, Comeback>,
    /// The team stays up, so restarts are not counted against a limit.
    pub standing: bool,
    /// The last incarnation of any process: what a later one says counts more, also in another robot's former slot.
    incarnation: u32,
}

/// One process.
#[derive(Debug)]
struct Comeback {
    spec: Spec,
    pid: u32,
    alive: bool,
    /// How often it was started again.
    restarts: u32,
    /// Starts in a row after which it did not live long.
    failed: u32,
    started: Instant,
    /// How long after its end it is started again; never without.
    after: Option<Duration>,
    /// It has ended, and when it is started again.
    due: Option<Instant>,
}

/// A process that is to be started now.
#[derive(Debug)]
pub struct Due {
    /// How.
    pub spec: Spec,
    /// How often it will have been started again.
    pub restarts: u32,
    /// The process that it was.
    pub pid: u32,
}

impl Comebacks {
    /// A process was started for the first time.
    pub fn started(&mut self, spec: Spec, pid: u32, after: Option<Duration>) {
        let name = spec.name.clone();
        let started = Instant::now();
        self.processes.insert(
            name,
            Comeback { spec, pid, alive: true, restarts: 0, failed: 0, started, after, due: None },
        );
    }

    /// The spec for a start that follows all earlier ones.
    pub(crate) fn incarnate(&mut self, spec: Spec) -> Spec {
        incarnate(spec, &mut self.incarnation)
    }

    /// The process is not started again.
    pub(crate) fn forget(&mut self, name: &str) {
        self.processes.remove(name);
    }

    pub(crate) fn is_any_due(&self) -> bool {
        self.processes.values().any(|process| process.due.is_some_and(|at| at <= Instant::now()))
    }

    /// All processes were killed, and are due now. They meet with the arguments `to` instead of `from`.
    pub(crate) fn relocate(&mut self, from: &[OsString], to: &[OsString]) {
        for process in self.processes.values_mut() {
            let args = &mut process.spec.args;
            if let Some(at) = args.windows(from.len()).position(|window| window == from) {
                args.splice(at..at + from.len(), to.iter().cloned());
            }
            if std::mem::take(&mut process.alive) {
                process.due = Some(Instant::now());
            }
        }
    }

    /// A process was started again.
    pub(crate) fn lives(&mut self, name: &str, pid: u32) {
        if let Some(process) = self.processes.get_mut(name) {
            process.pid = pid;
        }
    }

    /// The process called `name`, dead or alive.
    pub fn pid(&self, name: &str) -> Option<u32> {
        self.processes.get(name).map(|process| process.pid)
    }

    /// Changes when a process is started again. One that has ended already is started then, too.
    pub fn set(&mut self, name: &str, after: Option<Duration>, lives: bool) {
        if let Some(process) = self.processes.get_mut(name) {
            process.after = after;
            process.due = after.filter(|_| !lives).map(|after| Instant::now() + after);
        }
    }

    /// The processes with their names, and whether they are started again.
    pub(crate) fn living(&self) -> impl Iterator<Item = (&str, u32, bool)> {
        let living = self.processes.iter().filter(|(_, process)| process.due.is_none());
        living.map(|(name, process)| (name.as_str(), process.pid, process.after.is_some()))
    }

    /// A process has ended; true if it will be started again.
    pub fn ended(&mut self, name: &str, how: Ending) -> bool {
        let Some(process) = self.processes.get_mut(name) else { return false };
        process.alive = false;
        match how {
            Ending::Exited(_) if process.started.elapsed() < HEALTHY => process.failed += 1,
            Ending::Exited(_) | Ending::Killed(_) => process.failed = 0,
        }
        let again = process.failed < TRIES && (self.standing || process.restarts < STARTS);
        process.due = process.after.filter(|_| again).map(|after| Instant::now() + after);
        process.due.is_some()
    }

    /// What is to be started now.
    pub fn due(&mut self) -> Vec<Due> {
        let now = Instant::now();
        let due = self.processes.values_mut().filter(|process| process.due.is_some_and(|at| at <= now));
        due.map(|process| {
            (process.due, process.started, process.alive) = (None, now, true);
            process.restarts += 1;
            let spec = incarnate(process.spec.clone(), &mut self.incarnation);
            Due { spec, restarts: process.restarts, pid: process.pid }
        })
        .collect()
    }
}

fn incarnate(mut spec: Spec, last: &mut u32) -> Spec {
    *last += 1;
    spec.args.extend(["--incarnation".into(), last.to_string().into()]);
    spec
}

#[cfg(test)]
mod tests {
    use super::*;

    fn comebacks(after: Option<Duration>) -> Comebacks {
        let mut comebacks = Comebacks::default();
        comebacks.started(Spec { name: "simulator".into(), ..Spec::default() }, 1, after);
        comebacks
    }

    #[test]
    fn each_start_has_the_next_incarnation_until_it_fails_again_and_again() {
        let mut comebacks = comebacks(Some(Duration::ZERO));
        for restart in 1..TRIES {
            assert!(comebacks.ended("simulator", Ending::Exited(1)));
            let due = comebacks.due();
            assert_eq!(due[0].restarts, restart);
            assert_eq!(due[0].spec.args, ["--incarnation", &restart.to_string()]);
            assert!(comebacks.due().is_empty(), "it lives");
        }
        assert!(!comebacks.ended("simulator", Ending::Exited(1)), "enough is enough");
        assert!(comebacks.due().is_empty());
    }

    #[test]
    fn who_is_not_to_come_back_stays_away_until_that_is_asked_for() {
        let mut comebacks = comebacks(None);
        assert!(!comebacks.ended("simulator", Ending::Killed(9)) && comebacks.due().is_empty());
        comebacks.set("simulator", Some(Duration::ZERO), false);
        assert_eq!(comebacks.due().len(), 1);
    }
}
