//! `--execute-plan`: reads the user's plan, validates it against the task as the user has written it, and puts it into the
//! words of the team, in which each step begins with its robot.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lamma_machine::machine::PlanFile;
use lamma_pddl::ast::Condition;
use lamma_pddl::ast::TypedName;
use lamma_pddl::multi_agent::{TeamAgent, TeamTask};
use lamma_pddl::{Name, Source};
use lamma_planner::timed::{SEPARATION, TimedInterpreter};
use lamma_planner::{
    GroundAct, Judgement, PlanSteps, Snapshot, TimedStep, Validator, WrittenPlan, spaced_out,
};
use lamma_planning::mission::method::Steps;
use lamma_planning::plan::given::GivenPlan;
use lamma_structure::{ALLOW_OVERLAPS, Occupancy, Overlap};
use lamma_world::FinalPlaces;
use lamma_world::parse_goal;

use super::constraints::PreferredGoal;
use super::spec::RunSpec;
use super::world::{Task, World, WorldSource};
use crate::error::Failure;
use crate::pddl_task::read_source;
use lamma_planning::central::constrained_task::WrittenTask;

/// The latest time in a plan. Far beyond it, sums of times lose the thousandths that separate dependent steps.
const LATEST: f64 = 1e7;

/// Makes the plan in this file the run's first. The preferences that it keeps are those that repairs plan for.
pub fn attach(spec: &mut RunSpec, file: &Path) -> Result<(), Failure> {
    let source = read_source(file)?;
    let file = PlanFile { name: source.name.to_string(), text: source.text.to_string() };
    let (_, preferred) = read(spec, &file, &|note| eprintln!("note: {note}"))?;
    if let WorldSource::Pddl(files) = &mut spec.source {
        files.task = files.task.take().or(preferred.map(Task::OwnGoal));
    }
    spec.options.coordinator.given_plan = Some(file);
    Ok(())
}

/// Where the robots end in a run with a given plan. Such a plan is complete, so one for another goal says that itself.
pub(crate) fn final_places(spec: &RunSpec) -> Result<FinalPlaces, Failure> {
    let is_own_goal = spec.source.task().is_none() || spec.source.has_preferences();
    Ok(spec
        .source
        .user_world()?
        .filter(|_| is_own_goal)
        .map(|world| world.final_places.clone())
        .unwrap_or_default())
}

/// The run's given plan, if it has one. An experiment may have changed the seed or the team since it was attached.
pub(crate) fn of_run(spec: &RunSpec) -> Result<Option<GivenPlan>, Failure> {
    spec.options.coordinator.given_plan.as_ref().map(|file| Ok(read(spec, file, &|_| {})?.0)).transpose()
}

/// The plan, and in a problem with preferences the goal with those that it keeps. `note` is told how the plan differs
/// from the file.
fn read(
    spec: &RunSpec,
    file: &PlanFile,
    note: &dyn Fn(&str),
) -> Result<(GivenPlan, Option<PreferredGoal>), Failure> {
    let task = GivenTask::of(spec)?;
    let source = Source::new(file.name.as_str(), file.text.as_str());
    let written = WrittenPlan::read(&source).map_err(|report| Failure::diagnosed(&report, Vec::new()))?;
    let WrittenPlan { acts, mut timed, note: selection, .. } = written;
    selection.iter().for_each(|selection| note(selection));
    let wrong = |step: Option<usize>, what: String| {
        let before = step.and_then(|step| source.text.get(..acts[step].action.span().start as usize));
        let line = before.map(|text| format!(":{}", text.matches('\n').count() + 1)).unwrap_or_default();
        Failure::bad_input(format!("--execute-plan {}{line}: {what}", file.name))
    };
    let wrong_step = |(step, what): (usize, String)| {
        wrong(Some(step), format!("step {} {}: {what}", step + 1, acts[step]))
    };

    let is_out_of_range =
        |step: &TimedStep| step.start < 0.0 || step.start + step.duration.unwrap_or(0.0) > LATEST;
    if let Some(step) = timed.iter().flatten().position(is_out_of_range) {
        return Err(wrong_step((step, format!("times in a plan must be between 0 and {LATEST}"))));
    }
    let validator = task.written.validator().map_err(Failure::bad_input)?;
    let steps = timed.as_deref().map_or(PlanSteps::Sequence(&acts), PlanSteps::Timed);
    let mut judgement = validator.judge(steps).map_err(Failure::bad_input)?;
    if let Some(steps) = timed.as_mut()
        && let Some((moved, anew)) = task.moved_apart(&validator, steps, judgement.verdict.is_ok())?
    {
        let shifts = moved.iter().zip(steps.iter()).map(|(new, old)| (new.start - old.start).abs());
        note(&format!(
            "dependent steps in {} are less than {SEPARATION} apart, so they were moved apart in the same order \
             (by at most {:.4})",
            file.name,
            shifts.fold(0.0, f64::max)
        ));
        (*steps, judgement) = (moved, anew);
    }
    let valid = judgement.verdict.map_err(|invalid| {
        // Only `lamma validate` has that option.
        let text = invalid.to_string();
        wrong(invalid.step(), text.split(", or use a --tolerance").next().unwrap_or_default().into())
    })?;
    let preferred = judgement.end.filter(|_| task.written.constraints.has_preferences()).map(|state| {
        let time = valid.makespan.unwrap_or(acts.len() as f64);
        let all = judgement.monitors.preferences(Snapshot { state: &state, time, ..validator.start() });
        let kept = all.into_iter().filter(|it| !it.is_violated).map(|it| (it.name, it.formula)).collect();
        PreferredGoal { required: task.required.clone(), kept }
    });

    let has_times = timed.is_some() && !task.written.timing.is_empty();
    if let Some(steps) = timed.as_deref().filter(|_| has_times) {
        let driven = BTreeSet::from_iter(spec.endpoints()?.into_keys().map(Name::new));
        if let Some(overlap) = task.overlap(steps, &driven)? {
            return Err(wrong_step(overlap));
        }
    }
    let in_turn =
        |(at, act): (usize, &GroundAct)| TimedStep { start: at as f64, act: act.clone(), duration: None };
    let steps = timed.unwrap_or_else(|| acts.iter().enumerate().map(in_turn).collect());
    let steps = task.with_robots(steps).map_err(wrong_step)?;
    let plan = match has_times {
        true => GivenPlan::Timed(steps),
        false => GivenPlan::Sequence(steps.into_iter().map(|step| step.act).collect()),
    };
    Ok((plan, preferred))
}

/// A run's task in the user's words, and the way from those to the team's.
struct GivenTask {
    /// Its actions have their parameters in the user's order.
    written: WrittenTask,
    /// Its goal without the final places.
    required: Condition,
    robots: Vec<TeamAgent>,
    /// For each action, the position of its robot among the written parameters, if it has one.
    actors: BTreeMap<Name, Option<usize>>,
    on_lost: Option<Name>,
}

impl GivenTask {
    fn of(spec: &RunSpec) -> Result<GivenTask, Failure> {
        let conflicts = [
            (spec.instruction().is_some(), "an instruction: pass the plan's goal with --goal"),
            (
                matches!(spec.source, WorldSource::Factored(_)),
                "--codmap: pass the task as a single domain and problem",
            ),
            (
                spec.options.arrivals.is_some(),
                "--arrivals, because the plan already covers all goals: remove one of the options",
            ),
            (
                !spec.hidden()?.is_empty(),
                "hidden state, which a fixed plan cannot react to: pass --reveal, or remove --hide",
            ),
            (
                spec.method.steps != Steps::Planned || spec.method.model_combines,
                "a language model that writes or combines the plan: remove one of the options",
            ),
        ];
        if let Some((_, what)) = conflicts.into_iter().find(|(applies, _)| *applies) {
            return Err(Failure::bad_input(format!("--execute-plan cannot be combined with {what}")));
        }
        let (task, user_world) = (team_task(spec)?, spec.source.user_world()?);
        let mut problem = task.problem();
        let (required, ends) = (problem.goal.clone(), final_places(spec)?.0.into_values());
        problem.goal = Condition::And(std::iter::once(problem.goal).chain(ends).collect());
        let TeamTask { mut domain, agents: robots, agentless, .. } = task;
        let (mut timing, mut actors) = (spec.source.timing()?, BTreeMap::new());
        for action in &mut domain.actions {
            let names = Vec::from_iter(action.params.iter().map(|param| param.name.clone()));
            let order = match &user_world {
                Some(world) => world.written_order(&action.name, names.clone()),
                None => names[usize::from(agentless.contains(&action.name))..].to_vec(),
            };
            actors.insert(action.name.clone(), order.iter().position(|name| Some(name) == names.first()));
            let param = |name: &Name| action.params.iter().find(|param| param.name == *name).cloned();
            action.params = Vec::<TypedName>::from_iter(order.iter().filter_map(param));
            for durative in timing.durative.iter_mut().filter(|durative| durative.name == action.name) {
                durative.params.clone_from(&action.params);
            }
        }
        let written = WrittenTask { domain, problem, timing, constraints: spec.source.task_constraints()? };
        Ok(GivenTask {
            written,
            required,
            robots,
            actors,
            on_lost: user_world.and_then(|world| world.on_lost.clone()),
        })
    }

    /// The plan with room between its dependent steps, and the judgement on it. `None` if it needs no more room.
    fn moved_apart(
        &self,
        validator: &Validator<'_>,
        steps: &[TimedStep],
        is_valid: bool,
    ) -> Result<Option<(Vec<TimedStep>, Judgement)>, Failure> {
        let WrittenTask { domain, problem, timing, .. } = &self.written;
        let timed = TimedInterpreter::new(domain, &problem.objects, timing).map_err(Failure::bad_input)?;
        // The validator's tolerance lets a step start just before the end that it needs, but the simulator does not.
        let least_gap = if is_valid { 0.0 } else { SEPARATION };
        let mut last = None;
        for moved in spaced_out(&timed, validator.start().state, steps, least_gap) {
            let judgement = validator.judge(PlanSteps::Timed(&moved)).map_err(Failure::bad_input)?;
            if last.insert((moved, judgement)).1.verdict.is_ok() {
                break;
            }
        }
        Ok(last.filter(|(_, judgement)| !is_valid || judgement.verdict.is_ok()))
    }

    /// A step of a valid plan that starts during another of its robot, and may not. No steps of a robot that is `driven`
    /// by an executor may overlap.
    fn overlap(
        &self,
        steps: &[TimedStep],
        driven: &BTreeSet<Name>,
    ) -> Result<Option<(usize, String)>, Failure> {
        let WrittenTask { domain, problem, timing, .. } = &self.written;
        let occupancy = Occupancy::new(domain, problem, timing, self.robots.iter().map(|robot| &robot.name));
        let refusal = |overlap: &Overlap, why: String| {
            (overlap.step, format!("it starts during step {}, but {why}", overlap.during + 1))
        };
        let all = occupancy.overlaps(steps).map_err(Failure::bad_input)?;
        if let Some(overlap) = all.iter().find(|overlap| driven.contains(&overlap.robot)) {
            let why = format!("the executor of {} runs only one step at a time", overlap.robot);
            return Ok(Some(refusal(overlap, why)));
        }
        let Some(overlap) = occupancy.forbidden(steps).map_err(Failure::bad_input)? else { return Ok(None) };
        let why = format!(
            "{} does one step at a time, and would have to do both at once: {ALLOW_OVERLAPS}",
            overlap.robot
        );
        Ok(Some(refusal(&overlap, why)))
    }

    /// The steps of a valid plan in the order of their starts, each with its robot first, and spelt as the task spells its
    /// names. The error has the position of a step that nobody can do.
    fn with_robots(&self, steps: Vec<TimedStep>) -> Result<Vec<TimedStep>, (usize, String)> {
        let WrittenTask { domain, problem, .. } = &self.written;
        let objects = BTreeSet::from_iter(domain.constants.iter().chain(&problem.objects).map(|it| &it.name));
        let robots = BTreeMap::from_iter(self.robots.iter().map(|robot| (&robot.name, robot)));
        let mut steps = Vec::from_iter(steps.into_iter().enumerate());
        steps.sort_by(|(_, a), (_, b)| a.start.total_cmp(&b.start));
        let mut actors = Vec::new();
        for (at, TimedStep { act, .. }) in &mut steps {
            let Some((action, &position)) = self.actors.get_key_value(&act.action) else {
                return Err((*at, "the domain has no such action".into()));
            };
            act.action = action.clone();
            for arg in &mut act.args {
                *arg = objects.get(arg).map_or_else(|| arg.clone(), |declared| (*declared).clone());
            }
            let actor = position.map(|position| act.args.remove(position));
            match actor.as_ref().map(|name| (name, robots.get(name))) {
                Some((name, None)) => return Err((*at, format!("{name} is not a robot in the team"))),
                Some(_)
                    if self.on_lost.as_ref() == Some(action)
                        && !self.robots.iter().any(|it| it.actions.contains(action)) =>
                {
                    let why = "this is the world's `on_lost` action, which no plan may use: give your planner the \
                               domain that `lamma show --world DIR --domain` prints";
                    return Err((*at, why.into()));
                }
                Some((name, Some(robot))) if !robot.actions.contains(action) => {
                    return Err((*at, format!("{name} cannot perform the action `{action}`")));
                }
                _ => actors.push(actor),
            }
        }
        let (positions, mut steps): (Vec<usize>, Vec<TimedStep>) = steps.into_iter().unzip();
        for (at, position) in positions.into_iter().enumerate() {
            let actor = actors[at].clone().or_else(|| self.stand_in(at, &steps, &actors));
            let actor = actor
                .ok_or_else(|| (position, "no robot in the team can perform this action".to_string()))?;
            steps[at].act.args.insert(0, actor.clone());
            actors[at] = Some(actor);
        }
        Ok(steps)
    }

    /// The robot for a step that names none. It does the step where there is no equipment, so one that is free meanwhile is
    /// preferred, and then the one that acts next.
    fn stand_in(&self, at: usize, steps: &[TimedStep], actors: &[Option<Name>]) -> Option<Name> {
        let able =
            Vec::from_iter(self.robots.iter().filter(|robot| robot.actions.contains(&steps[at].act.action)));
        if let [only] = able[..] {
            return Some(only.name.clone());
        }
        let end = |step: &TimedStep| step.start + step.duration.unwrap_or(0.0);
        let overlaps = |other: &TimedStep| other.start <= end(&steps[at]) && steps[at].start <= end(other);
        let busy = BTreeSet::from_iter(
            steps.iter().zip(actors).filter(|(step, _)| overlaps(step)).flat_map(|(_, it)| it),
        );
        let next = actors[at..].iter().flatten().next();
        let best =
            able.into_iter().min_by_key(|robot| (busy.contains(&robot.name), Some(&robot.name) != next));
        best.map(|robot| robot.name.clone())
    }
}

/// The run's world with its goal.
fn team_task(spec: &RunSpec) -> Result<TeamTask, Failure> {
    let setup = match spec.source.world(spec.seed)? {
        World::Team(task) => return Ok(*task),
        World::Household(setup) => setup,
    };
    let Some(Task::Condition(goal)) = spec.source.task() else {
        return Err(Failure::bad_input("--execute-plan needs the plan's goal in PDDL: pass --goal"));
    };
    let goal = parse_goal(goal, &setup.domain, &setup.objects)?;
    let robot = |member: &lamma_planning::team::Member| TeamAgent {
        name: member.name.clone(),
        actions: member.domain.actions.iter().map(|action| action.name.clone()).collect(),
    };
    let agents = lamma_machine::household::team::team(&setup).members.iter().map(robot).collect();
    let (domain, objects, init) = (setup.domain, setup.objects, setup.init);
    Ok(TeamTask { domain, objects, init, goal, metric: None, agents, agentless: Vec::new() })
}
