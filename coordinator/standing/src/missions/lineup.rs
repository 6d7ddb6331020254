//! The running missions as one task.

use std::collections::BTreeSet;

use lamma_planning::mission::understand::{Extent, MissionSpec, ScoreGoal, Subgoal};
use serde::{Deserialize, Serialize};

use super::mission::{Key, Mission};

/// For each sub-goal of the coordinator's task, its mission and its index there.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Lineup(Vec<(Key, usize)>);

impl Lineup {
    /// Concatenates missions, which have the same prohibitions. Also returns the sub-goals that are reached already.
    pub fn of<'a>(missions: impl Iterator<Item = &'a Mission>) -> (Lineup, MissionSpec, BTreeSet<usize>) {
        let mut lineup = Vec::new();
        let mut subgoals = Vec::new();
        let mut bans = Vec::new();
        let mut reached = BTreeSet::new();
        for mission in missions {
            let Some(understanding) = &mission.understanding else { continue };
            let offset = subgoals.len();
            for (index, subgoal) in understanding.subgoals.iter().enumerate() {
                lineup.push((mission.key, index));
                subgoals.push(Subgoal {
                    id: Lineup::id_of(mission, subgoal),
                    after: subgoal.after.iter().map(|before| before + offset).collect(),
                    ..subgoal.clone()
                });
            }
            reached.extend(mission.reached.iter().map(|index| index + offset));
            if !mission.is_chore() {
                bans.clone_from(&understanding.bans);
            }
        }
        let task = MissionSpec {
            subgoals,
            goal: ScoreGoal::default(),
            assumptions: Vec::new(),
            bans,
            preferences: Vec::new(),
            extent: Extent::default(),
        };
        (Lineup(lineup), task, reached)
    }

    /// The id of a mission's sub-goal in the task.
    pub fn id_of(mission: &Mission, subgoal: &Subgoal) -> String {
        format!("{}/{}", mission.id(), subgoal.id)
    }

    pub fn iter(&self) -> impl Iterator<Item = (Key, usize)> {
        self.0.iter().copied()
    }

    pub fn owner(&self, subgoal: usize) -> Option<(Key, usize)> {
        self.0.get(subgoal).copied()
    }

    pub fn position(&self, owner: (Key, usize)) -> Option<usize> {
        self.0.iter().position(|other| *other == owner)
    }

    pub fn owners<'a>(&'a self, subgoals: &'a [usize]) -> impl Iterator<Item = Key> + 'a {
        subgoals.iter().filter_map(|subgoal| Some(self.owner(*subgoal)?.0))
    }

    /// The sub-goals of a mission.
    pub fn subgoals(&self, key: Key) -> impl Iterator<Item = usize> {
        self.0.iter().enumerate().filter(move |(_, (owner, _))| *owner == key).map(|(subgoal, _)| subgoal)
    }

    pub fn missions(&self) -> BTreeSet<Key> {
        self.0.iter().map(|(key, _)| *key).collect()
    }
}
