//! A robot's *view*: the part of a frame that concerns it.
//!
//! A frame grows with the team, so over a network a robot states its [`Interest`] and gets views instead. A view says
//! that all other robots have done no step. That is safe, since it can only keep a gate closed.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::frame::{Frame, FrameHeader, write_frame};
use crate::id::{AgentId, Epoch, StepIndex};
use crate::message::Gate;

/// What a robot waits for, beside a new epoch and changes in its own part of the status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interest {
    /// The epoch of the gates.
    pub epoch: Epoch,
    /// It wants a view once all of these are open.
    pub gates: Vec<Gate>,
}

/// See the module.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    epoch: Epoch,
    version: u64,
    /// The robot's own steps in the last epoch.
    closed: StepIndex,
    /// Of the robot, and of those that it waits for.
    progress: BTreeMap<AgentId, StepIndex>,
    /// Its parts of the status, as the frame encodes them.
    parts: Vec<Vec<u64>>,
}

impl View {
    /// The words of a frame that says the same to `agent`.
    pub fn to_frame(&self, agent: AgentId) -> Vec<u64> {
        let agents = self.progress.keys().copied().fold(agent, AgentId::max).index() + 1;
        let (mut progress, mut closed) = (vec![StepIndex(0); agents], vec![StepIndex(0); agents]);
        for (other, done) in &self.progress {
            progress[other.index()] = *done;
        }
        closed[agent.index()] = self.closed;
        let header = FrameHeader {
            epoch: self.epoch,
            version: self.version,
            progress,
            closed,
            ..FrameHeader::default()
        };
        let mut words = write_frame(&header, &[]);
        crate::parts::append_parts(agent, &self.parts, &mut words);
        words
    }
}

#[derive(Debug, Default)]
struct Viewer {
    interest: Interest,
    /// No view has shown the gates of its interest as open yet.
    is_waiting: bool,
    /// What its last view said.
    epoch: Option<Epoch>,
    parts: Vec<Vec<u64>>,
}

impl Viewer {
    fn next_view(&mut self, agent: AgentId, frame: &Frame<'_>, parts: &[&[u64]]) -> Option<View> {
        let Interest { epoch, gates } = &self.interest;
        let may_go = self.is_waiting && *epoch == frame.epoch() && gates.iter().all(|gate| frame.open(*gate));
        if !may_go && self.epoch == Some(frame.epoch()) && self.parts == parts {
            return None;
        }
        self.is_waiting &= !may_go;
        self.epoch = Some(frame.epoch());
        self.parts = parts.iter().map(|part| part.to_vec()).collect();
        let shown = gates.iter().map(|gate| gate.agent).chain([agent]);
        Some(View {
            epoch: frame.epoch(),
            version: frame.version(),
            closed: frame.closed(agent),
            progress: shown.map(|other| (other, frame.progress(other))).collect(),
            parts: self.parts.clone(),
        })
    }
}

/// The simulator's side: decides which robots get a view of the newest frame.
#[derive(Debug, Default)]
pub struct Views {
    frame: Vec<u64>,
    viewers: BTreeMap<AgentId, Viewer>,
    /// What has changed since the last [`Views::take_due`].
    is_frame_new: bool,
    new_interests: BTreeSet<AgentId>,
}

impl Views {
    /// Takes a published frame. Injected faults may have corrupted or delayed it.
    pub fn show(&mut self, words: &[u64]) {
        let version = |words: &[u64]| Frame::new(words).ok().map(|frame| frame.version());
        if version(words) > version(&self.frame) {
            words.clone_into(&mut self.frame);
            self.is_frame_new = true;
        }
    }

    /// Replaces a robot's interest.
    pub fn follow(&mut self, agent: AgentId, interest: Interest) {
        let viewer = self.viewers.entry(agent).or_default();
        viewer.is_waiting = !interest.gates.is_empty();
        viewer.interest = interest;
        self.new_interests.insert(agent);
    }

    /// The robot's process has been replaced.
    pub fn forget(&mut self, agent: AgentId) {
        self.viewers.remove(&agent);
    }

    /// The views that have news for their robots.
    pub fn take_due(&mut self) -> Vec<(AgentId, View)> {
        let is_frame_new = std::mem::take(&mut self.is_frame_new);
        let new_interests = std::mem::take(&mut self.new_interests);
        let frame = Frame::new(&self.frame).ok().filter(|_| is_frame_new || !new_interests.is_empty());
        let Some(frame) = frame else { return Vec::new() };
        let view = |agent: AgentId, viewer: &mut Viewer| {
            Some((agent, viewer.next_view(agent, &frame, &frame.parts_of(agent))?))
        };
        if is_frame_new {
            self.viewers.iter_mut().filter_map(|(agent, viewer)| view(*agent, viewer)).collect()
        } else {
            new_interests.iter().filter_map(|agent| view(*agent, self.viewers.get_mut(agent)?)).collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::status::Status;

    const OWN: AgentId = AgentId(1);

    fn frame(version: u64, progress: [u32; 4], held: &[AgentId]) -> Vec<u64> {
        let progress = progress.map(StepIndex).into();
        let mut words = write_frame(&FrameHeader { version, progress, ..FrameHeader::default() }, &[]);
        Status { held: held.iter().copied().collect(), ..Status::default() }.move_to(&mut words);
        words
    }

    fn after(views: &mut Views, words: &[u64]) -> Option<Vec<u64>> {
        views.show(words);
        views.take_due().pop().map(|(agent, view)| view.to_frame(agent))
    }

    #[test]
    fn a_robot_gets_one_view_when_all_its_gates_are_open() {
        let gates = [0, 3].map(|agent| Gate { agent: AgentId(agent), done: StepIndex(2) });
        let interest = Interest { epoch: Epoch(0), gates: gates.into() };
        let mut views = Views::default();
        views.follow(OWN, interest.clone());
        assert!(after(&mut views, &frame(1, [0; 4], &[])).is_some(), "its first");
        assert_eq!(after(&mut views, &frame(2, [2, 0, 5, 1], &[])), None);
        let words = after(&mut views, &frame(3, [2, 0, 5, 2], &[])).unwrap();
        assert!(gates.iter().all(|gate| Frame::new(&words).unwrap().open(*gate)));
        assert_eq!(after(&mut views, &frame(4, [3, 0, 6, 3], &[])), None);
        views.follow(OWN, interest);
        assert_eq!(views.take_due().len(), 1, "gates that are open already need no new frame");
    }

    #[test]
    fn only_its_own_part_of_the_status_is_news() {
        let mut views = Views::default();
        views.follow(OWN, Interest::default());
        after(&mut views, &frame(1, [0; 4], &[]));
        assert_eq!(after(&mut views, &frame(2, [0; 4], &[AgentId(0)])), None);
        let whole = frame(3, [0; 4], &[AgentId(0), OWN]);
        let words = after(&mut views, &whole).unwrap();
        assert_eq!(Frame::new(&words).unwrap().status(), Frame::new(&whole).unwrap().status_of(OWN));
        assert_eq!(after(&mut views, &frame(2, [0; 4], &[])), None, "a delayed frame");
        assert!(after(&mut views, &frame(4, [0; 4], &[])).is_some(), "the part is gone");
    }
}
