//! Which step serves which mission, and when a mission is done.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;
use lamma_protocol::message::Act;
use lamma_protocol::{AgentId, Epoch, StepIndex};

use super::Standing;
use super::admission::age;
use super::api::{Notice, State};
use super::store::Key;
use crate::phase::Phase;
use crate::result::OutcomeKind;

/// The last plan that was handed out. It is followed until the next one, since steps outlive their epoch.
#[derive(Debug, Default)]
pub(super) struct Progress {
    epoch: Epoch,
    /// Each robot's steps, with the missions that they serve.
    steps: Vec<Vec<(Act, BTreeSet<Key>)>>,
    /// How many of them each robot has done; `None` before the first look.
    done: Vec<Option<usize>>,
    /// The version of the world state that was looked at last.
    version: Option<u64>,
}

impl Progress {
    pub fn owners(&self, epoch: Epoch, agent: AgentId, step: StepIndex) -> BTreeSet<Key> {
        let steps = self.steps.get(agent.index()).filter(|_| epoch == self.epoch);
        steps.and_then(|steps| steps.get(step.index())).map(|(_, owners)| owners.clone()).unwrap_or_default()
    }

    /// The robot's steps that are not done.
    fn rest(&self, agent: AgentId) -> &[(Act, BTreeSet<Key>)] {
        let done = self.done.get(agent.index()).copied().flatten().unwrap_or(0);
        self.steps.get(agent.index()).and_then(|steps| steps.get(done..)).unwrap_or_default()
    }
}

impl Standing {
    /// Brings the missions up to date with the newest frame.
    pub(super) fn follow(&mut self) {
        self.adopt_plan();
        let version = self.core.fleet.view.frame().map(|frame| frame.version());
        if version == self.progress.version {
            return;
        }
        self.follow_steps();
        self.follow_attempts();
        let mut finished = BTreeSet::new();
        if let Phase::Executing(following) = &self.core.phase {
            let open = following.plan.ends.iter().filter(|end| following.told[end.member] < end.done);
            let open: BTreeSet<Key> = open.flat_map(|end| self.lineup.owners(&end.subgoals)).collect();
            finished = &self.lineup.missions() - &open;
        }
        if self.complete_reached(finished).is_some() {
            self.progress.version = version;
        }
    }

    /// The robot's next step for a running mission.
    pub(super) fn next_step(&self, agent: AgentId) -> Option<&Act> {
        let running = |owners: &BTreeSet<Key>| owners.iter().any(|key| self.store.is(*key, State::Running));
        self.progress.rest(agent).iter().find(|(_, owners)| running(owners)).map(|(act, _)| act)
    }

    fn adopt_plan(&mut self) {
        let epoch = self.core.fleet.epoch;
        let (plan, epoch) = match (&self.core.phase, &self.core.mission.closing) {
            (Phase::Executing(following), _) if self.progress.epoch != epoch => (&following.plan, epoch),
            // After a restart between two plans.
            (_, Some(closing)) if self.progress.steps.is_empty() => {
                (closing, Epoch(epoch.0.saturating_sub(1)))
            }
            _ => return,
        };
        let mut steps = vec![Vec::new(); plan.steps.len()];
        for step in &plan.timeline {
            let later = || plan.ends.iter().filter(|end| end.member == step.member && end.done > step.index);
            let next = later().map(|end| end.done).min();
            let ends = later().filter(|end| Some(end.done) == next && !end.idle);
            let owners = ends.flat_map(|end| self.lineup.owners(&end.subgoals)).collect();
            steps[step.member].push((step.act.clone(), owners));
        }
        self.progress = Progress { epoch, done: vec![None; steps.len()], steps, version: None };
        self.planned();
    }

    fn follow_steps(&mut self) {
        for agent in (0..self.progress.steps.len() as u16).map(AgentId) {
            let done = match self.core.fleet.view.frame() {
                Some(frame) if frame.epoch() == self.progress.epoch => frame.progress(agent).index(),
                Some(frame) if frame.epoch() == self.progress.epoch.next() => frame.closed(agent).index(),
                _ => return,
            };
            let before = self.progress.done[agent.index()].replace(done);
            if before == Some(done) {
                continue;
            }
            for step in before.unwrap_or(0)..done {
                for key in self.progress.owners(self.progress.epoch, agent, StepIndex(step as u32)) {
                    self.credit(key, agent);
                }
            }
            for index in before.map_or(0, |before| before + 1)..=done {
                let step = self.progress.steps[agent.index()].get(index).and_then(|(act, owners)| {
                    Some((self.store.get(*owners.first()?)?.id().to_owned(), act.to_string()))
                });
                self.notices.push_back(Notice::Step { robot: self.core.name_of(agent), step });
            }
        }
    }

    fn credit(&mut self, key: Key, agent: AgentId) {
        let (name, now) = (self.core.name_of(agent), self.core.now);
        if self.store.get(key).is_some_and(|mission| !mission.status.robots.contains(&name)) {
            self.store.edit(key, |mission| {
                mission.status.robots.push(name);
                mission.status.first_step_ms = mission.status.first_step_ms.or(Some(mission.age_ms(now)));
            });
        }
    }

    fn follow_attempts(&mut self) {
        let attempts = self.core.fleet.view.status().attempts.clone();
        for attempt in &attempts {
            for key in self.progress.owners(attempt.epoch, attempt.agent, attempt.step) {
                self.credit(key, attempt.agent);
                if self.store.get(key).is_some_and(|mission| !mission.attempts.contains(&attempt.id)) {
                    self.store.edit(key, |mission| mission.attempts.extend([attempt.id.clone()]));
                }
            }
        }
        let is_open = |id: &String| attempts.iter().any(|attempt| attempt.id == *id);
        for key in self.store.keys(|mission| !mission.attempts.iter().all(is_open)) {
            self.store.edit(key, |mission| mission.attempts.retain(is_open));
        }
    }

    /// Ends those of the running missions whose goal holds, and will hold after the steps in flight. `None` if the world
    /// state cannot be read yet.
    pub(super) fn complete_reached(&mut self, mut keys: BTreeSet<Key>) -> Option<()> {
        keys.retain(|key| {
            self.store.get(*key).is_some_and(|m| m.is(State::Running) && m.attempts.is_empty())
        });
        if keys.is_empty() {
            return Some(());
        }
        let mut states = vec![self.core.fleet.view.world_state(&self.core.config.team)?];
        for attempt in &self.core.fleet.view.status().attempts {
            let mut after = states[0].clone();
            if self.core.simulate(&mut after, &attempt.act) {
                states.push(after);
            }
        }
        for key in keys {
            let goal = self.store.get(key)?.understanding.as_ref()?.final_goal();
            if states.iter().all(|state| self.core.reaches(state, &goal)) {
                self.complete(key);
            }
        }
        Some(())
    }

    fn complete(&mut self, key: Key) {
        age(&mut self.store, key);
        self.store.end(key, State::Done, OutcomeKind::Success, None, self.core.now);
        self.core.mission.replans = 0;
        // Done stays done: the plan no longer answers for this goal.
        let subgoals = self.core.mission.understanding.iter_mut().flat_map(|task| &mut task.subgoals);
        for (index, subgoal) in subgoals.enumerate() {
            if self.lineup.owner(index).is_some_and(|(owner, _)| owner == key) {
                subgoal.goal = Condition::TRUE;
            }
        }
    }
}
