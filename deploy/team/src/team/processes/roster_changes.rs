//! Starts and ends the processes of robots that are added to a standing team and removed from it.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lamma_protocol::{AgentId, Node};
use rustix::process::Signal;

use super::ProcessHost;
use crate::record::ProcessRecord;
use crate::run::spec::RunSpec;
use crate::team::roster::{self, Roster};

const INTERVAL: Duration = Duration::from_millis(200);

pub(super) struct Followed {
    folder: PathBuf,
    /// The robots whose processes are meant to run.
    robots: Roster,
    /// Places up to this one had their processes from the start, here or on another host.
    first_new: u16,
    read_at: Instant,
}

impl Followed {
    pub fn new(spec: &RunSpec, folder: &Path) -> Self {
        let robots = spec.agents().map(|(agent, name)| (agent.0, name.to_owned())).collect();
        Followed { folder: folder.into(), robots, first_new: spec.team_size(), read_at: Instant::now() }
    }
}

impl ProcessHost {
    pub(super) fn follow_roster(&mut self) {
        let Some(followed) = self.roster.as_mut().filter(|followed| followed.read_at.elapsed() >= INTERVAL)
        else {
            return;
        };
        followed.read_at = Instant::now();
        let Some(wanted) = roster::read(&followed.folder).filter(|wanted| *wanted != followed.robots) else {
            return;
        };
        let before = std::mem::replace(&mut followed.robots, wanted.clone());
        let (folder, first_new) = (followed.folder.clone(), followed.first_new);
        // A process of several robots has a name of its own, and stays.
        for (_, name) in before.iter().filter(|(place, _)| !wanted.contains_key(place)) {
            self.comebacks.set(name, None, true);
            // If it has ended already, that is what was wanted.
            let _ = self.supervisor.signal(name, Signal::KILL);
        }
        for (&place, name) in wanted.iter().filter(|(place, _)| !before.contains_key(place)) {
            let node = Node::Robot(AgentId(place));
            if place < first_new || self.nodes.contains_key(name) {
                self.comebacks.set(name, self.robots_back, !self.dead.contains(&node));
                continue;
            }
            match self.spawn("robot", name, vec![node], &folder) {
                Ok(pid) => {
                    let record = ProcessRecord { role: "robot", name: name.clone(), pid, restarts: 0 };
                    self.chronicle.started(std::slice::from_ref(&record));
                    self.records.push(record);
                }
                Err(failure) => tracing::error!("{name} has no process until the team is resumed: {failure}"),
            }
        }
    }
}
