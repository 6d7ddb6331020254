//! The committed steps that have not ended.

use std::collections::BTreeMap;

use lamma_protocol::message::Step;
use lamma_protocol::{AgentId, StepIndex};

/// A step that a robot is given.
#[derive(Clone, Debug)]
pub struct Committed {
    pub agent: AgentId,
    pub index: StepIndex,
    /// It has a slot if it belongs to a plan that relies on its times.
    pub step: Step,
    /// In logical time since the epoch began.
    pub start: f64,
    pub duration: f64,
    /// The mission that it serves.
    pub mission: Option<u64>,
    pub kind: Kind,
}

/// How a step serves its mission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Work,
    Travel,
    /// Its robot has no part in the mission.
    MakingWay,
}

/// The steps in the order of their commitment.
#[derive(Debug, Default)]
pub struct PendingSteps {
    steps: Vec<Committed>,
    /// How many steps work or travel for each mission, so that a question about one mission needs no pass over the team.
    by_mission: BTreeMap<u64, usize>,
}

fn mission_served(step: &Committed) -> Option<u64> {
    step.mission.filter(|_| step.kind != Kind::MakingWay)
}

impl PendingSteps {
    pub fn iter(&self) -> std::slice::Iter<'_, Committed> {
        self.steps.iter()
    }

    pub fn len(&self) -> usize {
        self.steps.len()
    }

    /// Whether a step works or travels for the mission. Making way for it does not count.
    pub fn serves(&self, mission: u64) -> bool {
        self.by_mission.contains_key(&mission)
    }

    pub fn push(&mut self, step: Committed) {
        if let Some(mission) = mission_served(&step) {
            *self.by_mission.entry(mission).or_default() += 1;
        }
        self.steps.push(step);
    }

    pub fn remove_ended(&mut self, has_ended: impl Fn(&Committed) -> bool) {
        for step in self.steps.extract_if(.., |step| has_ended(step)) {
            let Some(mission) = mission_served(&step) else { continue };
            match self.by_mission.get_mut(&mission) {
                Some(count) if *count > 1 => *count -= 1,
                _ => {
                    self.by_mission.remove(&mission);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::message::Act;

    use super::*;

    #[test]
    fn a_mission_is_served_until_its_last_own_step_has_ended() {
        let mut pending = PendingSteps::default();
        for (index, kind) in (0..).zip([Kind::Travel, Kind::Work, Kind::MakingWay]) {
            pending.push(Committed {
                agent: AgentId(0),
                index: StepIndex(index),
                step: Step::new(Act::new("go", ["r1"]), Vec::new()),
                start: 0.0,
                duration: 1.0,
                mission: Some(7),
                kind,
            });
        }
        assert!(pending.serves(7) && !pending.serves(8));
        pending.remove_ended(|step| step.index < StepIndex(1));
        assert!(pending.serves(7));
        pending.remove_ended(|step| step.index < StepIndex(2));
        assert!(!pending.serves(7));
        assert_eq!(pending.len(), 1);
    }
}
