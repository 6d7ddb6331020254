//! What was left of a mission after the faults, as one planning task for the survivors, and what the planner says of it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_measures::constraints::{Deadline, Obligations, TOLERANCE};
use lamma_measures::monitor::milestones;
use lamma_measures::running::Snapshot;
use lamma_pddl::ast::{
    Action, Atom, Condition, Decimal, Domain, Effect, GroundAtom, Init, Problem, Signature, Term, TypedName,
};
use lamma_pddl::{self as pddl3, Clock, Constraint, Hints, Name, Phase, Timing, Tracked, all};
use lamma_planner::timed::{TemporalOutcome, TemporalPlanner};
use lamma_planner::{GroundLimits, Interpreter, Limits, Outcome, SearchOptions};
use lamma_planning::auction::reach::Reachability;
use lamma_planning::central::constrained_task::Occupancy;
use lamma_planning::conduct::on_request::forbid_unrequested;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::bans::restrict;
use lamma_planning::mission::method::Steps;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::team::Team;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;

use crate::result_log::write_file;

// No limit is a time, so that a verdict does not depend on the host's load.
const EXPANSIONS: u64 = 200_000;
const GROUND_ACTIONS: usize = 500_000;
/// Expansions times operators: large tasks get fewer expansions.
const WORK: u64 = 200_000_000;
const TEMPORAL_EXPANSIONS: u64 = 50_000;

const LOST: &str = "robot-was-lost";

/// What the planner says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// There is a plan, and what shows it.
    Possible(String),
    /// There is none, and why.
    Impossible(String),
    /// It found neither a plan nor a proof. Every limit ends here.
    Open(String),
}

/// Where the last fault left a run.
pub struct Situation {
    /// The world, after lost robots have released what they held.
    pub snapshot: Snapshot,
    /// The milestones reached so far.
    pub reached: BTreeSet<usize>,
    /// The robots that are gone for good.
    pub gone: BTreeSet<String>,
    /// The deadlines that have not been met yet.
    pub deadlines: Vec<Deadline>,
    /// What is left of the constraints.
    pub obligations: Obligations,
    /// When each robot's last step has ended.
    pub clocks: BTreeMap<String, f64>,
}

/// See the module.
pub struct Remaining {
    domain: Domain,
    timing: Timing,
    /// Its initial state has only the facts that the snapshot lacks.
    problem: Problem,
    snapshot: Snapshot,
    /// The deadlines in the task's own time, such that a plan which keeps them is in time; `None` if there are no such.
    sufficient: Option<Vec<Deadline>>,
    /// The same, such that every plan which is in time keeps them.
    necessary: Vec<Deadline>,
    obligations: Obligations,
    survivors: Survivors,
}

/// A task for the planner.
struct Task {
    domain: Domain,
    problem: Problem,
    timing: Timing,
    /// That it has no plan proves nothing.
    loses_plans: bool,
}

/// The task as the relaxation for large teams takes it.
struct Survivors {
    team: Arc<Team>,
    timing: Timing,
    members: Vec<usize>,
    bans: Vec<Ban>,
    goal: Condition,
}

impl Survivors {
    fn cannot_reach(&self, goal: &Condition, from: &Snapshot) -> bool {
        let Survivors { team, timing, members, bans, .. } = self;
        let relaxed = Reachability::new(team.clone(), timing, from.state.clone(), members, bans);
        relaxed.is_ok_and(|relaxed| !relaxed.unreachable(&[goal], members).is_empty())
    }
}

/// The mission with the world's `[on_request]` among its prohibitions: what only damage could reach was not possible. A
/// model that writes the plan is not bound by that table.
pub fn with_on_request(spec: &RunSpec, world: &World, mission: &MissionSpec) -> Result<MissionSpec, Failure> {
    let (mut mission, conduct) = (mission.clone(), spec.conduct(Some(world))?);
    if spec.method.steps == Steps::Planned && !conduct.on_request.is_empty() {
        let team = match world {
            World::Household(setup) => lamma_machine::household::team::team(setup),
            World::Team(task) => Team::of_world(task),
        };
        forbid_unrequested(&mut mission, &conduct, &team);
    }
    Ok(mission)
}

fn reached(milestone: usize) -> Atom {
    Atom { predicate: Name::new(format!("milestone-{}-reached", milestone + 1)), args: Vec::new() }
}

fn with_milestones(condition: &Condition, milestones: impl IntoIterator<Item = usize>) -> Condition {
    Condition::And(
        milestones.into_iter().map(|s| Condition::Atom(reached(s))).chain([condition.clone()]).collect(),
    )
}

impl Remaining {
    /// Lost robots take part in no action, forbidden actions are inapplicable, and each milestone is an action that
    /// needs its goal and its predecessors.
    pub fn new(
        world: &World,
        timing: &Timing,
        mission: &MissionSpec,
        situation: &Situation,
    ) -> Result<Self, Failure> {
        let team = match world {
            World::Household(setup) => lamma_machine::household::team::team(setup),
            World::Team(task) => {
                let names = Vec::from_iter(task.agents.iter().map(|agent| agent.name.clone()));
                // A constraint may read a number that nothing else does.
                match situation.obligations.tracked.is_empty() {
                    true => Team::of_task(task, &names),
                    false => Team::of_priced_task(task, &names),
                }
            }
        };
        let bans = Vec::from_iter(mission.bans.iter().filter(|ban| ban.action().is_some()).cloned());
        let is_gone = |name: &Name| situation.gone.iter().any(|gone| *name == gone.as_str());
        let left: Vec<usize> = (0..team.members.len()).filter(|m| !is_gone(&team.members[*m].name)).collect();
        let survivors = Survivors {
            team: Arc::new(team.clone()),
            timing: timing.clone(),
            members: left.clone(),
            bans: bans.clone(),
            goal: mission.goal.joint(),
        };
        // Packed, the durative actions get the conditions that are added below.
        let (mut packed, mut literals) = (Domain::clone(&team.domain), Vec::new());
        timing.pack(&mut packed, &mut literals);
        let packed = Arc::new(restrict(&packed, &bans));
        let (mut domain, mut facts) = Team { domain: packed, ..team.clone() }.joint(&left);

        let interpreter = team.interpreter().map_err(Failure::fault)?;
        domain.predicates.push(Signature {
            name: LOST.into(),
            params: vec![TypedName::new("r", "object")],
            private_to: None,
        });
        facts.extend(situation.gone.iter().map(|robot| GroundAtom::new(LOST, [robot.as_str()])));
        for action in &mut domain.actions {
            let may_be_lost = |param: &&TypedName| {
                param.types.is_empty() || param.types.iter().any(|of| interpreter.objects_of(of).any(is_gone))
            };
            let alive = action.params.iter().skip(1).filter(may_be_lost).map(|param| {
                let lost = Atom { predicate: LOST.into(), args: vec![Term::Variable(param.name.clone())] };
                Condition::Not(Box::new(Condition::Atom(lost)))
            });
            action.precondition = Condition::And(alive.chain([action.precondition.clone()]).collect());
            action.agent = None;
        }

        let mut timing = Timing::unpack(&mut domain, &mut literals);
        timing.overlapping_steps = survivors.timing.overlapping_steps;

        let mut objects = team.objects.clone();
        if !mission.bans.is_empty()
            || !situation.obligations.tracked.is_empty()
            || milestones(mission).next().is_some()
        {
            // Prohibitions and milestones name objects, which PDDL allows of constants only.
            domain.constants.append(&mut objects);
        }
        for (s, subgoal) in milestones(mission) {
            let name = reached(s).predicate;
            facts.extend(
                situation
                    .reached
                    .contains(&s)
                    .then(|| GroundAtom { predicate: name.clone(), args: Vec::new() }),
            );
            domain.predicates.push(Signature { name, params: Vec::new(), private_to: None });
            domain.actions.push(Action {
                name: Name::new(format!("reach-milestone-{}", s + 1)),
                agent: None,
                params: Vec::new(),
                precondition: with_milestones(&subgoal.goal, subgoal.after.iter().copied()),
                effect: Effect::Add(reached(s)),
                duration: None,
            });
        }
        if !domain.requirements.iter().any(|known| *known == ":adl") {
            domain.requirements.push(":adl".into());
        }
        let problem = Problem {
            name: "after-the-faults".into(),
            domain: domain.name.clone(),
            objects,
            init: facts.into_iter().map(Init::Fact).collect(),
            goal: with_milestones(&mission.goal.joint(), milestones(mission).map(|(s, _)| s)),
            metric: None,
        };
        let Situation { snapshot, deadlines, clocks, .. } = situation;
        let within = |time: &dyn Fn(f64) -> f64| {
            deadlines.iter().map(|due| Deadline { time: time(due.time), goal: due.goal.clone() }).collect()
        };
        let (sufficient, necessary) = if !timing.is_empty() {
            let earliest = snapshot.without_waiting().time;
            (Some(within(&|due| due - snapshot.time)), within(&|due| due + TOLERANCE - earliest))
        } else if team.travel.is_none() && domain.actions.iter().all(|action| action.duration.is_none()) {
            // Without durations the planner's time counts the steps of all robots, which may be taken side by side.
            let latest = clocks.values().copied().fold(snapshot.time, f64::max);
            let free_at =
                |member: &usize| clocks.get(team.members[*member].name.as_str()).copied().unwrap_or(0.0);
            let steps = |due: f64| {
                left.iter().map(|member| (due + TOLERANCE - free_at(member)).floor().max(0.0)).sum::<f64>()
            };
            // Steps of the equipment occupy no robot, so there may be more.
            let has_equipment = matches!(world, World::Team(task) if !task.agentless.is_empty());
            let necessary =
                (!has_equipment).then(|| within(&|due| steps(due) + milestones(mission).count() as f64));
            (Some(within(&|due| (due - latest).floor())), necessary.unwrap_or_default())
        } else {
            (deadlines.is_empty().then(Vec::new), Vec::new())
        };
        Ok(Remaining {
            domain,
            timing,
            problem,
            snapshot: snapshot.clone(),
            sufficient,
            necessary,
            obligations: situation.obligations.clone(),
            survivors,
        })
    }

    /// Whether the whole mission can be completed.
    pub fn whole(&self) -> Answer {
        if let Some(broken) = &self.obligations.broken {
            return Answer::Impossible(broken.clone());
        }
        let goal = &self.problem.goal;
        let untimed = self.or_relaxed(self.answer(goal), &self.survivors.goal);
        if matches!(untimed, Answer::Impossible(_)) || self.sufficient.as_ref().is_some_and(Vec::is_empty) {
            return untimed;
        }
        let in_time = self.sufficient.as_ref().map(|deadlines| self.solve(&self.snapshot, goal, deadlines));
        if let Some(possible @ Answer::Possible(_)) = in_time {
            return possible;
        }
        match self.solve(&self.snapshot.without_waiting(), goal, &self.necessary) {
            Answer::Impossible(why) => Answer::Impossible(format!("no plan meets the deadline: {why}")),
            _ => Answer::Open("it is not known whether the deadline can still be met".into()),
        }
    }

    /// Whether the condition can hold after these milestones.
    pub fn part(&self, condition: &Condition, milestones: &[usize]) -> Answer {
        self.or_relaxed(self.answer(&with_milestones(condition, milestones.iter().copied())), condition)
    }

    /// A team that is too large to be grounded may still be shown not to reach a goal.
    fn or_relaxed(&self, answer: Answer, goal: &Condition) -> Answer {
        let cannot_reach = |from: &Snapshot| self.survivors.cannot_reach(goal, from);
        match answer {
            Answer::Open(_)
                if cannot_reach(&self.snapshot)
                    && (self.timing.literals.is_empty()
                        || cannot_reach(&self.snapshot.without_waiting())) =>
            {
                Answer::Impossible("even the relaxed task has no plan".into())
            }
            answer => answer,
        }
    }

    fn answer(&self, goal: &Condition) -> Answer {
        match self.solve(&self.snapshot, goal, &[]) {
            Answer::Impossible(why) if !self.timing.literals.is_empty() => {
                match self.solve(&self.snapshot.without_waiting(), goal, &[]) {
                    Answer::Impossible(_) => Answer::Impossible(why),
                    _ => Answer::Open(
                        "there is no plan that starts after the running steps end, but there may be one that \
                         overlaps them"
                            .into(),
                    ),
                }
            }
            answer => answer,
        }
    }

    /// The task from a snapshot, with its time counted from there.
    fn task(
        &self,
        from: &Snapshot,
        goal: &Condition,
        deadlines: &[Deadline],
        hints: Hints,
    ) -> Result<Task, String> {
        let value = |(function, value): (&GroundAtom, &f64)| {
            Init::Value(function.clone(), Decimal(value.to_string()))
        };
        let mut problem = Problem { goal: goal.clone(), ..self.problem.clone() };
        problem.init.extend(from.state.facts.iter().cloned().map(Init::Fact));
        problem.init.extend(from.state.values.iter().map(value));
        let mut timing = self.timing.clone();
        timing.literals.retain(|literal| literal.time >= from.time);
        timing.literals.iter_mut().for_each(|literal| literal.time -= from.time);
        let mut domain = self.domain.clone();
        // A part of the mission need not meet what the constraints ask for at the end.
        let is_whole = *goal == self.problem.goal;
        let (clock, origin) = if self.timing.is_empty() {
            (Clock::Steps(0.0), self.obligations.steps)
        } else {
            (Clock::Time(0.0), from.time)
        };
        let mut tracked =
            Vec::from_iter(self.obligations.tracked.iter().map(|tracked| tracked.delayed(-origin)));
        let interpreter = Interpreter::new(&domain, &problem.objects).map_err(|error| error.to_string())?;
        for Deadline { time, goal } in deadlines {
            let ground = interpreter.ground_condition(goal).map_err(|error| error.to_string())?;
            let phase = if interpreter.holds(&from.state, &ground) {
                Phase::Met
            } else {
                Phase::Pending(Some(*time))
            };
            tracked.push(Tracked { constraint: Constraint::Within(time.max(0.0), goal.clone()), phase });
        }
        let facts = &from.state.facts;
        let parts =
            pddl3::Task { domain: &mut domain, timing: &mut timing, objects: &problem.objects, facts, clock };
        let compiled = pddl3::compile(&tracked, hints, parts);
        problem.init.extend(compiled.init);
        if is_whole {
            problem.goal = all([problem.goal, all(compiled.goals)]);
        }
        Ok(Task { domain, problem, timing, loses_plans: compiled.loses_plans })
    }

    fn solve(&self, from: &Snapshot, goal: &Condition, deadlines: &[Deadline]) -> Answer {
        if deadlines.iter().any(|due| due.time < 0.0) {
            return Answer::Impossible("it has passed".into());
        }
        let search = |hints| match self.task(from, goal, deadlines, hints) {
            Ok(task) => (task.search(&self.survivors.team), task.loses_plans),
            Err(why) => (Answer::Open(why), false),
        };
        match search(Hints::All) {
            (Answer::Impossible(_), true) => match search(Hints::Necessary).0 {
                Answer::Possible(_) => {
                    Answer::Open("a plan may need simultaneous steps to satisfy the constraints".into())
                }
                answer => answer,
            },
            (answer, _) => answer,
        }
    }

    /// Writes the task as PDDL, for another planner to check.
    pub fn export(&self, folder: &Path) -> Result<(), Failure> {
        let task = |deadlines| {
            self.task(&self.snapshot.without_waiting(), &self.problem.goal, deadlines, Hints::Necessary)
        };
        let Task { mut domain, problem, timing, .. } =
            task(&self.necessary).or_else(|_| task(&[])).map_err(Failure::fault)?;
        if !self.necessary.is_empty() && !domain.requirements.iter().any(|known| *known == ":numeric-fluents")
        {
            domain.requirements.extend([":numeric-fluents".into(), ":timed-initial-literals".into()]);
        }
        domain.actions.iter_mut().for_each(|action| action.effect = unnested(&action.effect, &[]));
        write_file(folder, "domain.pddl", &timing.domain_text(&domain))?;
        write_file(folder, "problem.pddl", &timing.problem_text(&problem))
    }
}

impl Task {
    fn search(&self, team: &Team) -> Answer {
        let Task { domain, problem, timing, .. } = self;
        let cancel = AtomicBool::new(false);
        let possible =
            |steps: usize| Answer::Possible(format!("a plan of {steps} steps was still available"));
        if !timing.is_empty() {
            let limits = Limits { expansions: Some(TEMPORAL_EXPANSIONS), ..Limits::default() };
            let robots = team.members.iter().map(|member| &member.name);
            let outcome = Occupancy::new(domain, problem, timing, robots).search(|constraints| {
                TemporalPlanner::new(domain, problem, timing).constraints(constraints).plan(&limits, &cancel)
            });
            return match outcome {
                Ok(TemporalOutcome::Found(plan)) => {
                    possible(plan.steps.iter().filter(|step| !step.act.args.is_empty()).count())
                }
                Ok(TemporalOutcome::Unsolvable(why)) => Answer::Impossible(why.to_string()),
                Ok(TemporalOutcome::GaveUp(why)) => Answer::Open(why.to_string()),
                Ok(TemporalOutcome::NotFound) => Answer::Open("the temporal search is incomplete".into()),
                Err(error) => Answer::Open(error.to_string()),
            };
        }
        let size = GroundLimits { instances: GROUND_ACTIONS, ..GroundLimits::default() };
        let task = match lamma_planner::ground(domain, problem, &size) {
            Ok(task) => task,
            Err(error) => return Answer::Open(error.to_string()),
        };
        let limits = Limits {
            expansions: Some(EXPANSIONS.min(WORK / task.operators.len().max(1) as u64)),
            ..Limits::default()
        };
        match lamma_planner::solve(&task, &SearchOptions::default(), &limits, &cancel) {
            Outcome::Found(plan) => possible(plan.acts.iter().filter(|act| !act.args.is_empty()).count()),
            Outcome::Unsolvable(why) => Answer::Impossible(why.to_string()),
            Outcome::GaveUp(why) => Answer::Open(why.to_string()),
        }
    }
}

/// The effect under these conditions, with no `when` or `forall` inside a `when`: PDDL's grammar allows neither.
fn unnested(effect: &Effect, conditions: &[Condition]) -> Effect {
    match effect {
        Effect::And(parts) => Effect::And(parts.iter().map(|part| unnested(part, conditions)).collect()),
        Effect::Forall(params, inner) => {
            Effect::Forall(params.clone(), Box::new(unnested(inner, conditions)))
        }
        Effect::When(condition, inner) => {
            unnested(inner, &[conditions, std::slice::from_ref(condition)].concat())
        }
        simple if conditions.is_empty() => simple.clone(),
        simple => Effect::When(Condition::And(conditions.to_vec()), Box::new(simple.clone())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exported_effect_has_only_literals_inside_a_when() {
        let when = |conditions, effect| Effect::When(conditions, Box::new(effect));
        let forall = |effect| Effect::Forall(vec![TypedName::new("x", "object")], Box::new(effect));
        let (a, b, add) = (Condition::Atom(reached(0)), Condition::Atom(reached(1)), Effect::Add(reached(2)));
        let nested = when(a.clone(), forall(when(b.clone(), add.clone())));
        assert_eq!(unnested(&nested, &[]), forall(when(Condition::And(vec![a, b]), add)));
    }
}
