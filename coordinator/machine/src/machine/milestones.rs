//! Judges from the applied steps whether each sub-goal is reached in its turn: all its facts hold together, and the
//! sub-goals that it follows have been reached. What the planner meant a step to serve plays no part.
//!
//! Every *frame*, a published version of the world state, is evidence. A frame may show several new steps, so the states
//! between two frames are found by replaying these steps from the earlier one. The same replay tells which robot has done
//! the work that a [follower](lamma_planning::mission::same_robot) refers to.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::fluents;
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::parse_ground_atom;
use lamma_planner::{GroundCondition, WorldState};
use lamma_planning::mission::same_robot::{Followers, is_open};
use lamma_planning::mission::understand::Subgoal;
use lamma_planning::plan::replay::{apply_effects, sort_by_effect};
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep, ground_act};
use lamma_protocol::message::Act;
use lamma_protocol::{AgentId, Epoch, StepIndex};
use serde::{Deserialize, Serialize};

use crate::machine::Coordinator;

/// How far the applied steps have been judged. It is journalled, since robots go on while a coordinator restarts.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Watch {
    /// The lasting sub-goals that have been reached in their turn. `reached_on_the_way` has the intermediate ones.
    passed: BTreeSet<usize>,
    /// The last frame that was judged. `None` before the first plan, and if the journal has none.
    last: Option<Snapshot>,
    /// How many steps of the present plan each member had done by then.
    done: Vec<StepIndex>,
    /// The steps of earlier plans that were still running then.
    running: Vec<((AgentId, Epoch, StepIndex), Act)>,
    /// By member and step: its position in the present plan's timeline. Empty until it is needed.
    #[serde(skip)]
    positions: Vec<Vec<Option<usize>>>,
}

/// The part of a frame that steps can change.
#[derive(Debug, Serialize, Deserialize)]
struct Snapshot {
    version: u64,
    disturbances: u64,
    facts: Vec<String>,
    values: Vec<(String, f64)>,
}

impl Watch {
    pub(crate) fn is_empty(&self) -> bool {
        self.last.is_none()
    }

    /// The present plan's steps between two counts for each member, in the order of its timeline.
    pub(crate) fn steps_between<'p>(
        &mut self,
        plan: &'p TeamPlan,
        from: &[StepIndex],
        to: &[StepIndex],
    ) -> Vec<&'p TimedStep> {
        if self.positions.is_empty() {
            self.positions = Vec::from_iter(plan.steps.iter().map(|own| vec![None; own.len()]));
            for (position, step) in plan.timeline.iter().enumerate() {
                if let Some(own) = self.positions[step.member].get_mut(step.index.index()) {
                    *own = Some(position);
                }
            }
        }
        let members = self.positions.iter().zip(from.iter().zip(to));
        let new = members.flat_map(|(own, (from, to))| own.iter().take(to.index()).skip(from.index()));
        let mut new = Vec::from_iter(new.flatten().copied());
        new.sort_unstable();
        new.into_iter().map(|position| &plan.timeline[position]).collect()
    }
}

/// The sub-goals that the final state says too little about: intermediate ones, open followers, and all before these.
fn watched(subgoals: &[Subgoal]) -> Vec<usize> {
    let mut is_watched = Vec::from_iter(subgoals.iter().map(|subgoal| !subgoal.lasting || is_open(subgoal)));
    for (index, subgoal) in subgoals.iter().enumerate().rev() {
        if is_watched[index] {
            subgoal.after.iter().for_each(|&earlier| is_watched[earlier] = true);
        }
    }
    (0..subgoals.len()).filter(|&index| is_watched[index]).collect()
}

/// Follows a mission through a sequence of states.
struct Judge<'a> {
    coordinator: &'a Coordinator,
    subgoals: Vec<Subgoal>,
    followers: Followers<'a>,
    /// The watched sub-goals that are not reached, ascending.
    open: Vec<usize>,
    reached: BTreeSet<usize>,
    /// The goals that have been grounded. Those of open followers still change.
    goals: BTreeMap<usize, GroundCondition>,
}

impl<'a> Judge<'a> {
    fn new(coordinator: &'a Coordinator) -> Self {
        let subgoals = coordinator.subgoals_of_mission().to_vec();
        let reached = &coordinator.mission.reached_on_the_way | &coordinator.mission.watch.passed;
        Judge {
            coordinator,
            followers: Followers::of(&subgoals, &coordinator.config.team, &coordinator.interpreter),
            open: watched(&subgoals).into_iter().filter(|index| !reached.contains(index)).collect(),
            subgoals,
            reached,
            goals: BTreeMap::new(),
        }
    }

    fn step(&mut self, state: &mut WorldState, act: &Act) {
        let act = ground_act(act);
        let change = apply_effects(&self.coordinator.interpreter, state, &act);
        self.followers.note_step(&mut self.subgoals, (&act, &change), |it| self.reached.contains(&it));
        self.observe(state);
    }

    fn observe(&mut self, state: &WorldState) {
        for index in std::mem::take(&mut self.open) {
            let is_due = self.subgoals[index].after.iter().all(|earlier| self.reached.contains(earlier));
            if is_due && self.holds(index, state) {
                self.reached.insert(index);
            } else {
                self.open.push(index);
            }
        }
    }

    fn holds(&mut self, index: usize, state: &WorldState) -> bool {
        if !self.goals.contains_key(&index) {
            if is_open(&self.subgoals[index]) {
                self.followers.settle(&mut self.subgoals, state, |it| self.reached.contains(&it));
            }
            let goal = self.coordinator.interpreter.ground_condition(&self.subgoals[index].goal);
            self.goals.insert(index, goal.unwrap_or(GroundCondition::FALSE));
        }
        self.coordinator.is_certain(state, &self.goals[&index])
    }

    /// Opens the sub-goals again about whose facts a replay has ended otherwise than the frame, and those after them. The
    /// steps have then run in another order than the replay assumed.
    fn distrust(&mut self, replayed: &WorldState, frame: &WorldState) {
        let differs = |atom: &GroundAtom| replayed.facts.contains(atom) != frame.facts.contains(atom);
        for (index, goal) in &self.goals {
            let is_early = self.subgoals[*index].after.iter().any(|earlier| !self.reached.contains(earlier));
            let is_wrong = is_early || goal.literals().iter().any(|literal| differs(&literal.atom));
            if is_wrong && self.reached.remove(index) {
                self.open.push(*index);
            }
        }
        self.open.sort_unstable();
    }
}

impl Coordinator {
    fn subgoals_of_mission(&self) -> &[Subgoal] {
        self.mission.understanding.as_ref().map_or(&[], |mission| &mission.subgoals)
    }

    fn has_milestones_ahead(&self) -> bool {
        self.subgoals_of_mission().iter().enumerate().any(|(index, subgoal)| {
            !subgoal.lasting && !self.mission.reached_on_the_way.contains(&index) || is_open(subgoal)
        })
    }

    /// Judges the state from which a new plan starts.
    pub(crate) fn watch_new_plan(&mut self) {
        self.mission.watch.done.clear();
        self.mission.watch.positions.clear();
        if self.has_milestones_ahead() {
            self.judge_frame(None, &[]);
        } else {
            self.mission.watch = Watch::default();
        }
    }

    /// Judges what has happened since the last time. `done` has the number of steps that each member has done of `plan`.
    pub(crate) fn watch_steps(&mut self, plan: &TeamPlan, done: &[StepIndex]) {
        let Some(last) = &self.mission.watch.last else { return self.trust_plan(plan, done) };
        let is_new = self.fleet.view.frame().is_some_and(|frame| frame.version() != last.version);
        if (is_new || self.config.solve_only) && self.has_milestones_ahead() {
            self.judge_frame(Some(plan), done);
        }
    }

    /// Judges the last steps of the plan whose epoch has just closed, and notes those that go on.
    pub(crate) fn watch_closed_plan(&mut self) {
        let Some(plan) = self.mission.closing.take() else { return };
        let mut next = self.closed_progress();
        self.watch_steps(&plan, &next);
        let epoch = self.mission.plan_epoch;
        let mut running = Vec::new();
        if let Some(continuity) = self.continuity() {
            let open = continuity.running.iter().filter(|step| step.epoch == epoch && step.is_open);
            running.extend(open.map(|step| (step.id(), step.act.clone())));
        } else if !self.has_open_envelopes() {
            for &agent in &self.fleet.view.status().carried_over {
                let Some(index) = next.get_mut(agent.index()) else { continue };
                let step = plan.steps.get(agent.index()).and_then(|own| own.get(index.index()));
                running.extend(step.map(|step| ((agent, epoch, *index), step.act.clone())));
                *index = index.next();
            }
        }
        let watch = &mut self.mission.watch;
        running.retain(|step| watch.last.is_some() && !watch.running.contains(step));
        watch.running.extend(running);
        self.mission.closing = Some(plan);
    }

    fn judge_frame(&mut self, plan: Option<&TeamPlan>, done: &[StepIndex]) {
        let (view, team) = (&self.fleet.view, &self.config.team);
        // A frame that cannot be read yet is judged with the next, but the first replay needs a state to start from.
        let first = || self.mission.watch.last.is_none().then(|| team.state(view.last_known_facts().clone()));
        let Some(frame) = view.world_state(team).or_else(first) else { return };
        let mut acts = self.take_ended_steps();
        acts.extend(plan.map(|plan| self.new_steps(plan, done)).unwrap_or_default());

        let mut judge = Judge::new(self);
        if let Some(last) = self.mission.watch.last.as_ref().filter(|_| !acts.is_empty()) {
            let mut state = self.restored(last, frame.clone());
            acts.iter().for_each(|act| judge.step(&mut state, act));
            // A disturbance explains a difference, and so do the start effects of a running durative action. A discovery
            // means that the replay began with a wrong belief.
            let is_disturbed =
                last.disturbances != self.fleet.view.status().disturbances && !self.has_hidden_state();
            if !self.config.solve_only && self.timing.is_empty() && !is_disturbed {
                judge.distrust(&state, &frame);
            }
        }
        if !self.config.solve_only || plan.is_none() {
            judge.observe(&frame);
        }

        let Judge { subgoals, reached, .. } = judge;
        (self.mission.watch.passed, self.mission.reached_on_the_way) =
            reached.into_iter().partition(|&index| subgoals[index].lasting);
        self.mission.watch.last = Some(self.changing_part(&frame));
        self.mission.watch.done = done.to_vec();
        if let Some(mission) = &mut self.mission.understanding {
            mission.subgoals = subgoals;
        }
    }

    /// The steps of earlier plans that have ended since the last judgement, without those that have failed.
    fn take_ended_steps(&mut self) -> Vec<Act> {
        let mut steps = std::mem::take(&mut self.mission.watch.running);
        let status = self.fleet.view.status();
        let setbacks =
            self.continuity().into_iter().flat_map(|it| it.setbacks.iter().chain(&it.closed_setbacks));
        let failures = status.failed.iter().map(|(attempt, _)| (attempt.agent, attempt.epoch, attempt.step));
        for (agent, epoch, step) in setbacks.map(|setback| setback.id()).chain(failures) {
            steps.retain(|(id, _)| (id.0, id.1) != (agent, epoch) || id.2 < step);
        }
        let attempts = status.attempts.iter().map(|attempt| (attempt.agent, attempt.epoch, attempt.step));
        let open = BTreeSet::from_iter(attempts.chain(self.open_carried_steps().map(|step| step.id())));
        let (running, ended): (Vec<_>, Vec<_>) = steps.into_iter().partition(|(id, _)| open.contains(id));
        self.mission.watch.running = running;
        ended.into_iter().map(|(_, act)| act).collect()
    }

    /// The plan's steps that have been done since the last judgement, in the order of their logical times.
    fn new_steps(&self, plan: &TeamPlan, done: &[StepIndex]) -> Vec<Act> {
        let count = |counts: &[StepIndex], member: usize| counts.get(member).copied().unwrap_or(StepIndex(0));
        let timeline = self.as_carried_out(plan);
        let mut steps = Vec::from_iter(timeline.iter().filter(|step| {
            (count(&self.mission.watch.done, step.member)..count(done, step.member)).contains(&step.index)
        }));
        sort_by_effect(&mut steps, !self.timing.is_empty());
        steps.into_iter().map(|step| step.act.clone()).collect()
    }

    fn changing_part(&self, state: &WorldState) -> Snapshot {
        let changing = fluents(&self.config.team.domain.actions);
        let facts = state.facts.iter().filter(|fact| changing.contains(&fact.predicate));
        let values = state.values.iter().filter(|(number, _)| changing.contains(&number.predicate));
        Snapshot {
            version: self.fleet.view.frame().map_or(0, |frame| frame.version()),
            disturbances: self.fleet.view.status().disturbances,
            facts: facts.map(GroundAtom::to_string).collect(),
            values: values.map(|(number, value)| (number.to_string(), *value)).collect(),
        }
    }

    /// The state of a snapshot. A later `state` supplies what no step changes.
    fn restored(&self, snapshot: &Snapshot, mut state: WorldState) -> WorldState {
        let changing = fluents(&self.config.team.domain.actions);
        state.facts.retain(|fact| !changing.contains(&fact.predicate));
        state.facts.extend(snapshot.facts.iter().filter_map(|fact| parse_ground_atom(fact).ok()));
        let values = snapshot.values.iter();
        state
            .values
            .extend(values.filter_map(|(number, value)| Some((parse_ground_atom(number).ok()?, *value))));
        state
    }

    /// After a disturbance: whether the steps that are not done would miss an intermediate sub-goal from this state on.
    /// Under hidden state, the plan is judged again at each discovery.
    pub(crate) fn would_miss_milestone(
        &self,
        plan: &TeamPlan,
        done: &[StepIndex],
        state: &WorldState,
    ) -> bool {
        if self.missed_milestone().is_none() || self.has_hidden_state() {
            return false;
        }
        let mut rest = Vec::from_iter(plan.timeline.iter().filter(|step| step.index >= done[step.member]));
        sort_by_effect(&mut rest, !self.timing.is_empty());
        let (mut judge, mut state) = (Judge::new(self), state.clone());
        judge.observe(&state);
        for step in rest {
            judge.step(&mut state, &step.act);
        }
        judge.open.iter().any(|&index| !judge.subgoals[index].lasting)
    }

    /// The first intermediate sub-goal that has not been reached in its turn.
    pub(crate) fn missed_milestone(&self) -> Option<usize> {
        let is_missed = |(index, subgoal): (usize, &Subgoal)| {
            !subgoal.lasting && !self.mission.reached_on_the_way.contains(&index)
        };
        self.subgoals_of_mission().iter().enumerate().position(is_missed)
    }

    /// Whether a lasting sub-goal holds that was to follow this one. It is then too late to make up for it.
    pub(crate) fn is_overtaken(&self, missed: usize, state: &WorldState) -> bool {
        let mut later = BTreeSet::from([missed]);
        for (index, subgoal) in self.subgoals_of_mission().iter().enumerate().skip(missed) {
            if subgoal.after.iter().any(|earlier| later.contains(earlier)) {
                if subgoal.lasting && self.reaches(state, &subgoal.goal) {
                    return true;
                }
                later.insert(index);
            }
        }
        false
    }

    /// Why the mission is not carried out if it ends in this state, although the facts of its goal may hold.
    pub(crate) fn missed_subgoal(&self, state: &WorldState) -> Option<String> {
        let subgoals = self.subgoals_of_mission();
        if let Some(missed) = self.missed_milestone() {
            let Subgoal { text, goal, .. } = &subgoals[missed];
            return Some(format!("\"{text}\" was not carried out: {goal} never held when it was due"));
        }
        // The facts of the goal do not say to which robots followers are bound.
        let optional = self.mission.understanding.iter().flat_map(|mission| mission.optional_subgoals());
        let optional = BTreeSet::from_iter(optional.map(|subgoal| &subgoal.id));
        let mut ordered =
            subgoals.iter().filter(|it| it.lasting && !it.after.is_empty() && !optional.contains(&it.id));
        let Subgoal { text, goal, .. } = ordered.find(|subgoal| !self.reaches(state, &subgoal.goal))?;
        Some(format!("\"{text}\" was not carried out: {goal} does not hold at the end"))
    }
}
