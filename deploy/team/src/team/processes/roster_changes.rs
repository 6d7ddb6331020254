//! Starts and ends the processes of robots that are added to a standing team and removed from it.
//!
//! The launcher polls the *roster*, a file in which the coordinator lists the robots that exist by *slot*: a robot's
//! index in the team and on the bus. A *seat* is a group of robots that share a process.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use lamma_protocol::{AgentId, Node};
use rustix::process::Signal;

use super::ProcessHost;
use crate::error::Failure;
use crate::run::folder::log_file;
use crate::run::spec::RunSpec;
use crate::team::roster::{self, Roster};
use crate::team::seating;

const INTERVAL: Duration = Duration::from_millis(100);
/// The pause after a process could not be started.
const RETRY: Duration = Duration::from_secs(5);

pub(super) struct Followed {
    /// The robots that exist, as last read.
    wanted: Roster,
    /// The robots whose processes have been started, or that need none of their own.
    present: Roster,
    /// Slots whose process is shared or on another host. It stays while their robots are removed.
    kept: BTreeSet<u16>,
    /// Killed processes that have not ended yet, with their slots.
    retiring: BTreeMap<String, u16>,
    next_look: Instant,
    /// The file, as last read.
    file: Vec<u8>,
    /// `present` was `wanted` at the last look.
    is_settled: bool,
}

impl Followed {
    pub fn new(spec: &RunSpec, folder: &Path) -> Self {
        let mut kept: BTreeSet<u16> = spec.away.values().flatten().copied().collect();
        let seats = seating::seats(spec).into_iter().flat_map(|seats| seats.ranges(spec.first_slots()));
        kept.extend(seats.filter(|seat| seat.len() > 1).flatten());
        let mut present = roster::declared(spec);
        let wanted = roster::read(folder).unwrap_or_else(|| present.clone());
        present.retain(|slot, _| *slot < spec.first_slots());
        Followed {
            wanted,
            present,
            kept,
            retiring: BTreeMap::new(),
            next_look: Instant::now(),
            file: Vec::new(),
            is_settled: false,
        }
    }

    pub(crate) fn wants(&self, agent: AgentId) -> bool {
        self.wanted.contains_key(&agent.0)
    }

    /// A slot, like a name, has one process at a time.
    fn arrivals(&self) -> Roster {
        let mut new = difference(&self.wanted, &self.present);
        new.retain(|slot, name| {
            self.retiring.iter().all(|(other, its_slot)| other != name && its_slot != slot)
        });
        new
    }
}

fn difference(robots: &Roster, others: &Roster) -> Roster {
    let own = robots.iter().filter(|(slot, name)| others.get(slot) != Some(name));
    own.map(|(slot, name)| (*slot, name.clone())).collect()
}

impl ProcessHost {
    pub(super) fn follow_roster(&mut self) {
        let Some(followed) = self.roster.as_mut().filter(|followed| followed.next_look <= Instant::now())
        else {
            return;
        };
        followed.next_look = Instant::now() + INTERVAL;
        match roster::read_if_changed(&self.folder, &mut followed.file) {
            Some(wanted) => followed.wanted = wanted,
            None if followed.is_settled => return,
            None => {}
        }
        followed.is_settled = followed.present == followed.wanted;
        for (slot, name) in difference(&followed.present, &followed.wanted) {
            self.dismiss(slot, &name);
        }
        for (slot, name) in self.roster.iter().flat_map(Followed::arrivals).collect::<Vec<_>>() {
            let started = self.welcome(slot, &name);
            let Some(followed) = &mut self.roster else { return };
            if let Err(failure) = started {
                followed.next_look = Instant::now() + RETRY;
                return tracing::error!("could not start a process for {name} (will retry): {failure}");
            }
            followed.present.insert(slot, name);
        }
    }

    fn dismiss(&mut self, slot: u16, name: &str) {
        let Some(followed) = &mut self.roster else { return };
        followed.present.remove(&slot);
        self.chronicle.removed(name);
        if followed.kept.contains(&slot) {
            return;
        }
        self.comebacks.forget(name);
        self.nodes.remove(name);
        self.records.retain(|record| record.name != name);
        self.returned.extend(self.dead.take(&Node::Robot(AgentId(slot))));
        followed.retiring.insert(name.into(), slot);
        if self.supervisor.signal(name, Signal::KILL).is_err() {
            self.retired(name);
        }
    }

    /// A process has ended that is not started again. If it was a removed robot's, its files go too.
    pub(super) fn retired(&mut self, name: &str) {
        if self.roster.as_mut().and_then(|followed| followed.retiring.remove(name)).is_none() {
            return;
        }
        // A robot is removed only without an open step, so its ledger settles nothing any more.
        let ledgers = fs::read_dir(self.folder.join("ledgers")).into_iter().flatten().flatten();
        let own = [format!("{name}.jsonl"), format!("{name}.retry")];
        let is_own =
            |file: &fs::DirEntry| own.iter().any(|own| file.file_name().to_string_lossy().starts_with(own));
        let log =
            Some(log_file(&self.folder, name)).filter(|log| log.metadata().is_ok_and(|log| log.len() == 0));
        for file in ledgers.filter(is_own).map(|file| file.path()).chain(log) {
            // A file that cannot be removed only takes space.
            let _ = fs::remove_file(file);
        }
    }

    fn welcome(&mut self, slot: u16, name: &str) -> Result<(), Failure> {
        if !self.roster.as_ref().is_some_and(|followed| followed.kept.contains(&slot)) {
            self.renew_if_removed();
            self.meeting.admit(AgentId(slot))?;
            let mut process = self.process("robot", name, Some(AgentId(slot)));
            // Before `--agent`, with which a robot's command line ends.
            let at = process.args.len() - 2;
            process.args.insert(at, format!("--name={name}").into());
            let pid =
                self.supervisor.spawn(self.comebacks.incarnate(process.clone())).map_err(Failure::fault)?;
            self.seated(process, pid, &[(AgentId(slot), name)]);
        }
        self.chronicle
            .started(&Vec::from_iter(self.records.iter().filter(|record| record.name == name).cloned()));
        Ok(())
    }
}
