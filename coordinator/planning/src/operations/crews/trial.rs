//! Finds out how a task is done by trying it in the interpreter: robots join until the work is possible, the work is
//! done, and they leave until they are as they were.
//!
//! Between tasks the robots are nowhere. A robot arrives where a step first needs it, and stays there.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};

use lamma_pddl::Name;
use lamma_pddl::ast::{Comparison, GroundAtom};
use lamma_planner::interpreter::GroundExpr;
use lamma_planner::{GroundAct, GroundCondition, Literal, WorldState};
use lamma_structure::RobotId;
use lamma_structure::actions::needs_no_robot;

use super::actions::{Actions, Step, fluents};
use super::chaining::{Chain, MOST_TEMPLATES, Memory, Next, Phase};
use super::declined::{Cause, Declined};
use super::script::{Event, Role, Script, Thousandths, Value};
use super::templates::Template;

/// The most events of a task are so many for each robot of its crew. Steps that undo each other end there.
const EVENTS_PER_ROBOT: usize = 24;
/// The most templates that one pass over all tasks looks at. Until a crew has been seen, it gets a twentieth.
const MOST_WORK: usize = 300_000;
/// The longest step. Sums of such durations cannot overflow.
const LONGEST: Thousandths = 1 << 44;

/// Why a trial has ended without a script.
pub(super) enum Stop {
    /// The task that brings this about comes first.
    After(Literal),
    /// All robots that qualify for a role have others. The trial has to start again with this crew.
    Recast(Vec<RobotId>),
    Declined(Declined),
}

impl From<Declined> for Stop {
    fn from(declined: Declined) -> Self {
        Stop::Declined(declined)
    }
}

pub(super) struct Trial<'a> {
    pub actions: &'a Actions<'a>,
    pub memory: Memory<'a>,
    /// The state after the tasks so far.
    pub state: WorldState,
    script: Script,
    /// The robots that are preferred for the roles.
    crew: Vec<RobotId>,
    /// The starts of the steps that go on until the work is done.
    held: Vec<usize>,
    work: usize,
    cancel: &'a AtomicBool,
}

impl<'a> Trial<'a> {
    pub fn new(actions: &'a Actions<'a>, cancel: &'a AtomicBool) -> Self {
        let (memory, state, script, crew, held) = Default::default();
        let mut trial = Trial { actions, memory, state, script, crew, held, work: 0, cancel };
        trial.restart();
        trial
    }

    /// Goes back to the state before all tasks.
    pub(crate) fn restart(&mut self) {
        self.work = 0;
        self.state = self.actions.model.start.clone();
        self.state.facts.retain(|fact| !self.actions.is_position(fact));
    }

    pub(crate) fn holds(&self, literal: &Literal) -> bool {
        self.state.facts.contains(&literal.atom) == literal.holds
    }

    /// A reason that lies with the task that was tried last.
    pub(crate) fn declined(&self, cause: Cause) -> Declined {
        cause.of(self.action())
    }

    /// The action that does the task that was tried last.
    pub fn action(&self) -> &'a Name {
        self.memory.head.unwrap_or(&self.actions.schemas[0].action.name)
    }

    /// Does the task that brings `result` about, and `sequel` too if that needs only steps of the same crew that are no
    /// work. On failure the state stays as it was.
    pub fn run(
        &mut self,
        result: &Literal,
        sequel: Option<&Literal>,
        crew: &[RobotId],
    ) -> Result<Script, Stop> {
        self.crew = crew.to_vec();
        let outcome = self.perform(result, sequel);
        let mut script = std::mem::take(&mut self.script);
        let acting = BTreeSet::from_iter(script.events.iter().flat_map(|event| &event.robots));
        self.memory.has_crew |= acting.len() > 1;
        if outcome.is_err() {
            script.truncate(0, &mut self.state);
            self.held.clear();
        }
        for position in script.roles.iter().flat_map(|role| &role.position) {
            self.state.facts.remove(position);
        }
        outcome.map(|()| script)
    }

    fn perform(&mut self, result: &Literal, sequel: Option<&Literal>) -> Result<(), Stop> {
        self.reach(&GroundCondition::Literal(result.clone()), Phase::Joining)?;
        if let Some(sequel) = sequel {
            let mark = self.mark();
            let is_reached = self.reach(&GroundCondition::Literal(sequel.clone()), Phase::Closing).is_ok();
            // A step that waits for other tasks too would make this one wait for them.
            let is_own = |part: &GroundCondition| {
                let is_own =
                    |it: &GroundAtom| self.script.writer(it).is_some() || self.actions.is_position(it);
                self.actions.holds_at_start(part) || fluents(part).iter().any(is_own)
            };
            if !is_reached
                || !self.script.events[mark.0..].iter().flat_map(|it| it.step.conditions()).all(is_own)
            {
                self.return_to(mark);
            }
        }
        while let Some(start) = self.held.pop() {
            self.end(start, Phase::Leaving)?;
        }
        // In reverse, so that robots that have queued up need not wait for each other.
        (0..self.script.roles.len()).rev().try_for_each(|role| self.release(self.script.roles[role].robot))
    }

    fn mark(&self) -> (usize, Vec<usize>) {
        (self.script.events.len(), self.held.clone())
    }

    fn return_to(&mut self, (events, held): (usize, Vec<usize>)) {
        self.script.truncate(events, &mut self.state);
        self.held = held;
    }

    /// Takes steps until a condition holds.
    fn reach(&mut self, condition: &GroundCondition, phase: Phase) -> Result<(), Stop> {
        while self.script.events.len() < EVENTS_PER_ROBOT * (self.script.roles.len() + 2)
            && self.work < (if self.memory.has_crew { MOST_WORK } else { MOST_WORK / 20 })
            && !self.cancel.load(Ordering::Relaxed)
        {
            let Trial { actions, memory, state, script, .. } = self;
            let mut chain = Chain {
                actions,
                memory,
                state,
                script,
                phase,
                open: Vec::new(),
                templates_seen: 0,
                failure: None,
            };
            let (next, failure) = (chain.next(condition), chain.failure);
            self.work += chain.templates_seen + 1;
            match next.filter(|_| chain.templates_seen < MOST_TEMPLATES) {
                Some(Next::Done) => return Ok(()),
                Some(Next::Task(literal)) => return Err(Stop::After(literal)),
                Some(Next::Enlist { mut qualified, named }) => {
                    qualified.retain(|&robot| named.is_none_or(|named| named == robot));
                    self.enlist(qualified).map_err(|stop| match (stop, failure) {
                        (Stop::Declined(_), Some(cause)) => cause.into(),
                        (stop, _) => stop,
                    })?;
                }
                Some(Next::Arrive(robot, position)) => {
                    for role in self.script.roles.iter_mut().filter(|role| role.robot == robot) {
                        role.position = Some(position.clone());
                    }
                    self.state.facts.insert(position);
                }
                Some(Next::Start { template, seats, is_work }) => {
                    for role in &mut self.script.roles {
                        for (_, seat) in seats.iter().filter(|(robot, _)| *robot == role.robot) {
                            role.qualified.retain(|robot| seat.conditions.contains_key(robot));
                        }
                    }
                    self.start(&template, is_work, phase)?;
                }
                // What is missing may come with the end of a step that is held.
                None => match self.held.pop() {
                    Some(start) => self.end(start, phase)?,
                    None => {
                        return Err(failure
                            .unwrap_or_else(|| self.declined(Cause::Unmet(condition.to_string())))
                            .into());
                    }
                },
            }
        }
        Err(self.declined(Cause::TooLarge).into())
    }

    fn enlist(&mut self, qualified: BTreeSet<RobotId>) -> Result<(), Stop> {
        let Script { roles, events } = &self.script;
        // If the robots so far have been of no use, more will not be.
        let is_unused = |role: &&Role| {
            role.position.is_none() && events.iter().all(|it| !it.robots.contains(&role.robot))
        };
        let unused = roles.iter().filter(is_unused).count();
        if self.actions.schemas.iter().all(|schema| schema.seats.len() < unused) {
            return Err(self.declined(Cause::TooFewRobots).into());
        }
        let preferred = self.crew.get(roles.len()).filter(|robot| qualified.contains(robot));
        if let Some(&robot) =
            preferred.into_iter().chain(&qualified).find(|it| self.script.role(**it).is_none())
        {
            self.script.roles.push(Role { robot, qualified, position: None });
            return Ok(());
        }
        let mut crew = Vec::from_iter(roles.iter().map(|role| role.robot));
        let robot = free_one(&qualified, roles, &mut crew, &mut BTreeSet::new());
        crew.push(robot.ok_or_else(|| self.declined(Cause::TooFewRobots))?);
        Err(Stop::Recast(crew))
    }

    fn start(&mut self, template: &Template<'_>, is_work: bool, phase: Phase) -> Result<(), Stop> {
        let event = self.event(template).ok_or_else(|| Cause::Duration.of(template.name()))?;
        if is_work && phase == Phase::Joining && self.held.is_empty() {
            self.check_crew_stays(&event)?;
        }
        let (start, is_durative) = (self.script.events.len(), event.step.end.is_some());
        self.script.push(&self.actions.model.interpreter, &mut self.state, event)?;
        if template.achiever.is_held {
            self.held.push(start);
        } else if is_durative {
            self.end(start, phase)?;
        }
        Ok(())
    }

    /// The start of a template whose seats are filled.
    fn event(&self, template: &Template<'_>) -> Option<Event> {
        let (actions, team, schema) = (self.actions, &self.actions.model.team, template.schema);
        let mut args = template.binding[..schema.action.params.len()].to_vec();
        let mut robots =
            Vec::from_iter(schema.seats.iter().filter_map(|&seat| actions.robot(args[seat].as_ref()?)));
        if needs_no_robot(schema.action) {
            // A team without equipment leaves the step to a robot, and those of the crew are there anyway.
            let is_robots = !team.is_equipment_action(template.name());
            let crew = self.crew.iter().copied().filter(|_| is_robots);
            let mut all = crew.chain(RobotId::all(actions.members.len()));
            let actor = all.find(|&robot| team.members[actions.members[robot]].can(template.name()))?;
            args[0] = Some(actions.name(actor).clone());
            if is_robots && !self.crew.is_empty() {
                robots.push(actor);
            }
        }
        let (mut least, mut most) = (1, LONGEST);
        for bound in schema.durative.iter().flat_map(|durative| &durative.durations) {
            let value =
                ((template.value(&bound.value, &self.state)? * 1e3).round() as Thousandths).clamp(1, LONGEST);
            match bound.is {
                Comparison::Less => most = most.min(value - 1),
                Comparison::LessEqual => most = most.min(value),
                Comparison::Equal => (least, most) = (value, value),
                Comparison::GreaterEqual => least = least.max(value),
                Comparison::Greater => least = least.max(value + 1),
            }
        }
        let act =
            GroundAct { action: template.name().clone(), args: args.into_iter().collect::<Option<_>>()? };
        Some(Event {
            step: actions.step(&act)?,
            robots,
            duration: least..=most,
            start: None,
            changed: BTreeMap::new(),
        })
    }

    fn end(&mut self, start: usize, phase: Phase) -> Result<(), Stop> {
        let event = Event { start: Some(start), ..self.script.events[start].clone() };
        self.reach(
            &event.action().precondition,
            if phase == Phase::Joining { Phase::Working } else { phase },
        )?;
        Ok(self.script.push(&self.actions.model.interpreter, &mut self.state, event)?)
    }

    /// Fails if the work stays possible after a robot has left. It could then fill several places in turn, as by fetching
    /// loads, and that is no crew.
    fn check_crew_stays(&mut self, work: &Event) -> Result<(), Declined> {
        let Some(role) = self.script.roles.iter().rfind(|role| !work.robots.contains(&role.robot)) else {
            return Ok(());
        };
        let (robot, mark) = (role.robot, self.mark());
        let has_left = self.release(robot).is_ok();
        let since = &self.script.events[mark.0..];
        let is_possible = since.iter().all(|event| event.step.name() != work.step.name())
            && work.step.conditions().all(|part| self.actions.model.interpreter.holds(&self.state, part));
        let early =
            since.last().filter(|_| has_left && is_possible).map(|it| Cause::LeavesEarly.of(it.step.name()));
        self.return_to(mark);
        early.map_or(Ok(()), Err)
    }

    /// Gives a robot back what it has needed for this task, or needs to move.
    fn release(&mut self, robot: RobotId) -> Result<(), Stop> {
        let actions = self.actions;
        let mut wanted = Vec::new();
        for (fluent, before) in self.script.net_changes(&self.state) {
            if actions.subject(fluent) != Some(robot) {
                continue;
            }
            let mut conditions = self.script.steps().flat_map(Step::conditions);
            let (is_read, condition) = match before {
                Value::Fact(holds) => {
                    let literal = Literal { atom: fluent.clone(), holds };
                    (
                        conditions.any(|part| part.literals().contains(&&literal)),
                        GroundCondition::Literal(literal),
                    )
                }
                Value::Number(Some(value)) => (
                    conditions.any(|part| fluents(part).contains(fluent)),
                    GroundCondition::Compare(
                        Comparison::Equal,
                        GroundExpr::Value(fluent.clone()),
                        GroundExpr::Number(value),
                    ),
                ),
                Value::Number(None) => continue,
            };
            if is_read || actions.read_by_moves.contains(&fluent.predicate) {
                wanted.push((fluent.clone(), condition));
            }
        }
        for (fluent, condition) in wanted {
            let mark = self.mark();
            if self.reach(&condition, Phase::Leaving).is_ok() && self.held.is_empty() {
                continue;
            }
            self.return_to(mark);
            // A fact about the robot and this task, such as its having served, may stay.
            if fluent.args.len() == 1 || actions.is_position(&fluent) {
                let action = self.script.writer(&fluent).map_or(self.action(), |event| event.step.name());
                return Err(Cause::RobotLeftChanged(fluent).of(action).into());
            }
        }
        Ok(())
    }
}

/// Frees one of the `wanted` robots by giving its role to another, along an augmenting path.
fn free_one(
    wanted: &BTreeSet<RobotId>,
    roles: &[Role],
    crew: &mut [RobotId],
    seen: &mut BTreeSet<RobotId>,
) -> Option<RobotId> {
    for &robot in wanted {
        if !seen.insert(robot) {
            continue;
        }
        let Some(role) = crew.iter().position(|&other| other == robot) else { return Some(robot) };
        if let Some(substitute) = free_one(&roles[role].qualified, roles, crew, seen) {
            crew[role] = substitute;
            return Some(robot);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_robot_is_freed_only_if_others_can_move_up() {
        let [a, b, c] = [0, 1, 2].map(RobotId);
        let role = |robot, other| Role { robot, qualified: [robot, other].into(), position: None };
        for (spare, freed, after) in [(c, Some(a), [b, c]), (a, None, [a, b])] {
            let mut crew = [a, b];
            let found = free_one(&[a].into(), &[role(a, b), role(b, spare)], &mut crew, &mut BTreeSet::new());
            assert_eq!((found, crew), (freed, after));
        }
    }
}
