//! Which step of a standing team's plan serves which mission, and how far the robots are with their steps.
//!
//! Rounds and the dispatcher enter the steps that they hand out, and `lifecycle::steps` marks them as done.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::message::Act;
use lamma_protocol::{AgentId, Epoch, StepIndex};
use lamma_rolling::{Committed, Kind};

use super::missions::lineup::Lineup;
use super::missions::{Key, Mission, Missions};

#[derive(Clone, Debug)]
pub(super) struct PlannedStep {
    pub act: Act,
    /// The missions that it serves.
    pub owners: BTreeSet<Key>,
    /// The robot only makes way for those that work on these missions.
    pub gives_way: bool,
    /// It is a dispatched move. Which mission it serves is not worth a record in the journal.
    pub is_transient: bool,
    /// In logical time since the plan began.
    pub start: f64,
    pub end: f64,
}

/// A robot has been handed a step for a mission.
#[derive(Debug)]
pub(super) struct Grant {
    pub key: Key,
    pub agent: AgentId,
    pub step: (Epoch, StepIndex),
    /// It is the mission's first step in this plan.
    pub is_first: bool,
}

/// The last plan that was handed out. It is followed until the next one, since steps outlive their epoch.
#[derive(Debug, Default)]
pub(super) struct Progress {
    epoch: Epoch,
    /// By robot.
    steps: Vec<Vec<PlannedStep>>,
    /// How many steps each robot has done; `None` before the first look.
    done: Vec<Option<usize>>,
    /// The plan's steps are handed out a few at a time.
    is_dispatched: bool,
    /// By member: the missions that the dispatcher intends it to work on, beyond its steps.
    pub agendas: BTreeMap<usize, Vec<Key>>,
    /// The version of the world state that was looked at last.
    pub version: Option<u64>,
    /// The time from which the steps of a round's plan count, as the table of jobs has it.
    pub began: f64,
    /// The missions of the last round.
    pub lineup: Lineup,
    /// The epoch that the journal ends in. The steps that are found done in its plan were counted before the restart.
    pub restored: Option<Epoch>,
    /// The steps that were counted for their missions when they began, and have not been seen to end.
    counted: BTreeSet<(AgentId, usize)>,
    /// The missions that have been handed steps, until the epoch is over.
    pub granted: BTreeSet<Key>,
    /// The grants that `lifecycle::workers` has not yet recorded in their missions.
    pub new_grants: Vec<Grant>,
    /// The steps of all plans that this process has seen to end.
    pub steps_ended: u64,
}

impl Progress {
    /// Follows an epoch whose steps are handed out a few at a time.
    pub(crate) fn begin_dispatching(&mut self, epoch: Epoch, members: usize) {
        self.epoch = epoch;
        self.steps = vec![Vec::new(); members];
        self.done = vec![Some(0); members];
        self.is_dispatched = true;
        self.version = None;
        self.counted.clear();
        self.granted.clear();
        self.lineup = Lineup::default();
    }

    /// Follows the plan of a round.
    pub(crate) fn begin_round(&mut self, epoch: Epoch, steps: Vec<Vec<PlannedStep>>, began: f64) {
        (self.epoch, self.began) = (epoch, began);
        self.done = vec![None; steps.len()];
        self.granted.clear();
        for (member, own) in steps.iter().enumerate() {
            own.iter().enumerate().for_each(|(index, step)| self.grant(AgentId(member as u16), index, step));
        }
        self.steps = steps;
        self.is_dispatched = false;
        self.version = None;
        self.counted.clear();
    }

    pub(crate) fn epoch(&self) -> Epoch {
        self.epoch
    }

    pub(crate) fn is_dispatched(&self) -> bool {
        self.is_dispatched
    }

    pub fn members(&self) -> impl Iterator<Item = AgentId> + use<> {
        (0..self.steps.len() as u16).map(AgentId)
    }

    /// Notes how many steps a robot has done, and gives how many it had at the last look.
    pub(crate) fn set_done(&mut self, agent: AgentId, done: usize) -> Option<usize> {
        self.done[agent.index()].replace(done)
    }

    /// Notes that a step has begun. Says whether that is news.
    pub(crate) fn count_begin(&mut self, agent: AgentId, index: usize) -> bool {
        self.counted.insert((agent, index))
    }

    /// Notes that a step has ended. Says whether its begin was missed, as that of a simulated or a short step is.
    pub(crate) fn count_end(&mut self, agent: AgentId, index: usize) -> bool {
        !self.counted.remove(&(agent, index))
    }

    pub(crate) fn append(&mut self, committed: &Committed) {
        let step = PlannedStep {
            act: committed.step.act.clone(),
            owners: committed.mission.into_iter().collect(),
            gives_way: committed.kind == Kind::MakingWay,
            is_transient: committed.kind != Kind::Work,
            start: committed.start,
            end: committed.start + committed.duration,
        };
        self.grant(committed.agent, self.steps[committed.agent.index()].len(), &step);
        self.steps[committed.agent.index()].push(step);
    }

    fn grant(&mut self, agent: AgentId, index: usize, step: &PlannedStep) {
        for &key in step.owners.iter().filter(|_| !step.gives_way) {
            let is_first = self.granted.insert(key);
            self.new_grants.push(Grant { key, agent, step: (self.epoch, StepIndex(index as u32)), is_first });
        }
    }

    /// Whether no plan has been followed since the process started.
    pub(crate) fn is_unknown(&self) -> bool {
        self.steps.is_empty()
    }

    pub(crate) fn has_steps_for(&self, key: Key) -> bool {
        self.members().any(|agent| self.serves(agent, key))
    }

    pub fn step(&self, epoch: Epoch, agent: AgentId, step: StepIndex) -> Option<&PlannedStep> {
        self.steps.get(agent.index()).filter(|_| epoch == self.epoch)?.get(step.index())
    }

    pub(crate) fn nth(&self, agent: AgentId, index: usize) -> Option<&PlannedStep> {
        self.steps.get(agent.index())?.get(index)
    }

    pub(crate) fn owners(&self, epoch: Epoch, agent: AgentId, step: StepIndex) -> BTreeSet<Key> {
        self.step(epoch, agent, step).map(|step| step.owners.clone()).unwrap_or_default()
    }

    /// The robot's steps that are not done.
    pub(crate) fn rest(&self, agent: AgentId) -> &[PlannedStep] {
        let done = self.done.get(agent.index()).copied().flatten().unwrap_or(0);
        self.steps.get(agent.index()).and_then(|steps| steps.get(done..)).unwrap_or_default()
    }

    /// The missions for which the robot has more left to do than making way, with repetitions.
    pub(crate) fn work(&self, agent: AgentId) -> impl Iterator<Item = Key> {
        self.rest(agent).iter().filter(|step| !step.gives_way).flat_map(|step| &step.owners).copied()
    }

    /// Whether the robot has work left for the mission.
    pub(crate) fn serves(&self, agent: AgentId, key: Key) -> bool {
        self.work(agent).any(|own| own == key)
    }

    /// The logical time from the start of the robot's first step that is not done to the end of its last.
    pub(crate) fn work_left(&self, agent: AgentId) -> f64 {
        let rest = self.rest(agent);
        rest.first().zip(rest.last()).map_or(0.0, |(first, last)| last.end - first.start)
    }

    /// The mean duration of the plan's steps.
    pub(crate) fn mean_step(&self) -> f64 {
        let steps = self.steps.iter().flatten();
        steps.clone().map(|step| step.end - step.start).sum::<f64>() / steps.count().max(1) as f64
    }

    /// The logical time until the mission's last step ends.
    pub(crate) fn time_left(&self, key: Key) -> f64 {
        let rests = || self.members().filter(|agent| self.serves(*agent, key)).map(|agent| self.rest(agent));
        let has_begun = self.done.iter().any(|done| done.is_some_and(|done| done > 0));
        let next_start = rests().filter_map(|rest| rest.first()).map(|step| step.start).reduce(f64::min);
        let now = next_start.filter(|_| has_begun).unwrap_or(0.0);
        let own = rests().flatten().filter(|step| step.owners.contains(&key));
        own.map(|step| step.end - now).fold(0.0, f64::max)
    }
}

/// The robots' work for the open missions.
impl Progress {
    /// The robot's steps for running missions that are not done, without those of its chores.
    pub(crate) fn steps_ahead<'a>(
        &'a self,
        missions: &'a Missions,
        agent: AgentId,
    ) -> impl Iterator<Item = &'a Act> {
        let is_work = |key: &Key| missions.is(*key, |it| it.is_running() && !it.is_chore());
        let steps = self.rest(agent).iter();
        steps.filter(move |step| step.owners.iter().any(is_work)).map(|step| &step.act)
    }

    /// The submitted missions that the robot has work for, with repetitions.
    pub(crate) fn missions_of<'a>(
        &'a self,
        missions: &'a Missions,
        agent: AgentId,
    ) -> impl Iterator<Item = &'a Mission> {
        let by_steps = self.work(agent).filter_map(|key| missions.get(key));
        let agenda = self.agendas.get(&agent.index()).into_iter().flatten();
        let intended = agenda.filter_map(|key| missions.get(*key)).filter(|mission| mission.is_active());
        by_steps.filter(|mission| mission.is_running()).chain(intended).filter(|mission| !mission.is_chore())
    }

    /// Whether the robot has work for a submitted mission. Making way for others does not count.
    pub(crate) fn has_work(&self, missions: &Missions, agent: AgentId) -> bool {
        self.missions_of(missions, agent).next().is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{R1, R2};

    fn step(owner: Key, start: f64, gives_way: bool) -> PlannedStep {
        PlannedStep {
            act: Act::new("go", ["r"]),
            owners: [owner].into(),
            gives_way,
            is_transient: false,
            start,
            end: start + 2.0,
        }
    }

    #[test]
    fn a_robot_serves_a_mission_until_its_steps_are_done_but_not_by_making_way() {
        let mut progress = Progress::default();
        progress.begin_round(
            Epoch(3),
            vec![vec![step(7, 0.0, false), step(8, 2.0, false)], vec![step(7, 0.0, true)]],
            0.0,
        );
        assert_eq!([R1, R2].map(|agent| progress.serves(agent, 7)), [true, false]);
        assert_eq!((progress.new_grants.len(), progress.time_left(8)), (2, 4.0));
        progress.set_done(R1, 1);
        assert_eq!((progress.has_steps_for(7), progress.time_left(8)), (false, 2.0));
        assert!(progress.owners(Epoch(2), R1, StepIndex(0)).is_empty());
    }
}
