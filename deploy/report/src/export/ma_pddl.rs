//! The task of a run as multi-agent PDDL: one domain, one problem, `:agent` marks who acts.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_pddl::ast::{
    Action, Atom, Condition, Domain, Effect, GroundAtom, Init, Problem, Signature, Term, TypedName,
};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Constraint, Formula, Name, Source, parse_problem, stored};
use lamma_planning::mission::action_ban::ActionBan;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::bans::restrict;
use lamma_planning::mission::understand::{MissionSpec, Subgoal};
use lamma_protocol::is_channel;
use lamma_protocol::record::{Entry, Line};
use lamma_team::error::Failure;
use lamma_team::run::artefacts;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{World, WorldSource};

/// Domain and problem. What never changes in a world is too much for a record: it is made again from `run.json`, by
/// which the processes of the run made it.
pub fn task(
    folder: &Path,
    lines: impl DoubleEndedIterator<Item = Line>,
) -> Result<(String, String), Failure> {
    let spec = RunSpec::read(folder)?;
    let mut timing = spec.timing()?;
    let mut mission = artefacts::mission(folder);
    let has_travel = matches!(&spec.source, WorldSource::Household(household) if household.rules.travel);
    let (mut domain, objects, init, mut goal, metric) = match spec.world()? {
        World::Household(world) => {
            let domain = world.team_domain();
            mission = Some(mission.map_or_else(|| recorded_mission(lines, &domain.name), Ok)?);
            (domain, world.objects, world.init, Condition::TRUE, None)
        }
        World::Team(mut task) => {
            // A durative action's classical counterpart only collects the added preconditions.
            let is_durative =
                |action: &&mut Action| timing.durative.iter().any(|timed| timed.name == action.name);
            task.domain
                .actions
                .iter_mut()
                .filter(is_durative)
                .for_each(|action| action.precondition = Condition::TRUE);
            restrict_to_skills(&mut task);
            (task.domain, task.objects, task.init, task.goal, task.metric)
        }
    };
    let written = spec.source.task_constraints()?.without_action_preferences();
    let has_preferences = spec.source.has_preferences();
    let (formulas, metric) = match has_preferences {
        true => (written.formulas, written.metric),
        false => (written.formulas.iter().flat_map(Formula::hard).collect(), metric),
    };
    let mut constraints = Vec::from_iter(formulas.iter().map(Formula::to_string));
    if has_preferences {
        require(&mut domain, ":preferences");
    }
    if let Some(mission) = mission {
        domain = restrict(&domain, &mission.bans);
        let milestones = milestones(&mut domain, &mission.subgoals);
        let clock = match () {
            () if !timing.is_empty() => Clock::Time,
            () if domain.actions.iter().any(|action| action.duration.is_some()) || has_travel => {
                Clock::Unknown
            }
            () => Clock::Actions { robots: spec.source.names().len(), confirmations: milestones.len() },
        };
        constraints.extend(mission.constraints().iter().filter_map(|constraint| deadline(constraint, clock)));
        if !mission.bans.is_empty() || !milestones.is_empty() {
            require(&mut domain, ":adl");
        }
        goal =
            both(&stored::without_monitor_facts(&mission.goal.joint(), &domain), &Condition::And(milestones));
    }
    if let Some(world) = spec.source.user_world()?.filter(|world| !world.final_places.0.is_empty()) {
        let mut ending = MissionSpec::of_goal(&goal);
        ending.end_at(&world.final_places.0, &domain);
        let places = ending.subgoals.into_iter().filter(|subgoal| subgoal.final_place.is_some());
        goal = both(&goal, &Condition::And(places.map(|subgoal| subgoal.goal).collect()));
    }
    if !constraints.is_empty() {
        require(&mut domain, ":constraints");
    }
    if goal == Condition::TRUE && formulas.is_empty() {
        return Err(Failure::bad_input("this run has no goal to export"));
    }
    let objects = declare_constants(&mut domain, objects);
    let name = Name::new(format!("run-{}", spec.id));
    let problem = Problem { name, domain: domain.name.clone(), objects, init: facts(init), goal, metric };
    let domain = marked(domain);
    for timed in &mut timing.durative {
        if let Some(action) = domain.actions.iter().find(|action| action.name == timed.name) {
            timed.agent.clone_from(&action.agent);
            timed.at_start = both(&action.precondition, &timed.at_start);
        }
    }
    Ok((timing.domain_text(&domain), with_constraints(timing.problem_text(&problem), &constraints)))
}

/// What `within` counts in the exported task.
#[derive(Clone, Copy)]
enum Clock {
    /// The time of the run.
    Time,
    /// The actions of all robots, which in the run may be taken side by side.
    Actions { robots: usize, confirmations: usize },
    /// Actions, whose durations in the run PDDL does not have.
    Unknown,
}

/// A deadline as a line of `:constraints` that every plan keeps which is in time.
fn deadline(constraint: &Constraint, clock: Clock) -> Option<String> {
    let Constraint::Within(time, goal) = constraint else { return None };
    Some(match clock {
        Clock::Time | Clock::Actions { robots: 1, confirmations: 0 } => constraint.to_string(),
        Clock::Actions { robots, confirmations } => {
            let actions =
                Constraint::Within(time.floor() * robots as f64 + confirmations as f64, goal.clone());
            format!("{actions} ; by time {time}, with up to {robots} steps in parallel")
        }
        Clock::Unknown => format!("; omitted, because this task is not temporal: {constraint}"),
    })
}

/// Adds the section before the metric, where PDDL's grammar has it.
fn with_constraints(mut problem: String, constraints: &[String]) -> String {
    if let Some(at) =
        problem.rfind("(:metric").or_else(|| problem.rfind(')')).filter(|_| !constraints.is_empty())
    {
        problem
            .insert_str(at, &format!("\n  (:constraints (and\n    {}\n  ))\n  ", constraints.join("\n    ")));
    }
    problem
}

/// A flat conjunction.
fn both(a: &Condition, b: &Condition) -> Condition {
    let parts = |condition: &Condition| match condition {
        Condition::And(parts) => parts.clone(),
        other => vec![other.clone()],
    };
    Condition::And([parts(a), parts(b)].concat())
}

fn require(domain: &mut Domain, requirement: &str) {
    if !domain.requirements.iter().any(|known| *known == requirement) {
        domain.requirements.push(Name::new(requirement));
    }
}

/// In one shared domain only a static precondition can say which agents have an action.
fn restrict_to_skills(task: &mut TeamTask) {
    task.agents.retain(|agent| !is_channel(agent.name.as_str()));
    task.domain.actions.retain(|action| task.agents.iter().any(|agent| agent.actions.contains(&action.name)));
    for action in &mut task.domain.actions {
        let able: Vec<_> = task.agents.iter().filter(|agent| agent.actions.contains(&action.name)).collect();
        let Some(actor) = action.params.first().filter(|_| able.len() < task.agents.len()) else { continue };
        let name = Name::new(format!("has-action-{}", action.name));
        task.init
            .extend(able.iter().map(|agent| Init::Fact(GroundAtom::new(name.clone(), [agent.name.clone()]))));
        let has = Atom { predicate: name.clone(), args: vec![Term::Variable(actor.name.clone())] };
        action.precondition = both(&Condition::Atom(has), &action.precondition);
        task.domain.predicates.push(Signature { name, params: vec![actor.clone()], private_to: None });
    }
}

/// Intermediate goals cannot be part of a final goal. Adds an action per sub-goal that confirms it, after its
/// predecessors, and returns the confirmations.
fn milestones(domain: &mut Domain, subgoals: &[Subgoal]) -> Vec<Condition> {
    let actor = domain.actions.iter().find_map(|action| action.params.first().cloned());
    let Some(actor) = actor.filter(|_| subgoals.iter().any(|subgoal| !subgoal.lasting)) else {
        return Vec::new();
    };
    let confirmed =
        |index: usize| Atom { predicate: Name::new(format!("confirmed-s{}", index + 1)), args: Vec::new() };
    for (index, subgoal) in subgoals.iter().enumerate() {
        let earlier = subgoal.after.iter().map(|before| Condition::Atom(confirmed(*before)));
        domain.predicates.push(Signature {
            name: confirmed(index).predicate,
            params: Vec::new(),
            private_to: None,
        });
        domain.actions.push(Action {
            name: Name::new(format!("confirm-s{}", index + 1)),
            agent: None,
            params: vec![actor.clone()],
            precondition: Condition::And(earlier.chain([subgoal.goal.clone()]).collect()),
            effect: Effect::Add(confirmed(index)),
            duration: None,
        });
    }
    (0..subgoals.len()).map(confirmed).map(Condition::Atom).collect()
}

/// Objects that the domain names must be its constants. Returns the others.
fn declare_constants(domain: &mut Domain, objects: Vec<TypedName>) -> Vec<TypedName> {
    let text = domain.to_string();
    let words: BTreeSet<Name> = text.split([' ', '\n', '(', ')']).map(Name::new).collect();
    let undeclared =
        objects.into_iter().filter(|object| domain.constants.iter().all(|c| c.name != object.name));
    let (named, others): (Vec<_>, _) = undeclared.partition(|object| words.contains(&object.name));
    domain.constants.extend(named);
    others
}

/// The domain with its first parameters marked as who acts.
fn marked(mut domain: Domain) -> Domain {
    require(&mut domain, ":multi-agent");
    require(&mut domain, ":unfactored-privacy");
    for action in &mut domain.actions {
        action.agent = action.params.first().map(|agent| TypedName { private_to: None, ..agent.clone() });
    }
    domain
}

/// No fact twice: some readers mind.
fn facts(init: Vec<Init>) -> Vec<Init> {
    let mut seen = BTreeSet::new();
    init.into_iter().filter(|item| seen.insert(format!("{item:?}"))).collect()
}

/// The mission of a run without `mission.json`. The record does not tell intermediate goals from final ones.
fn recorded_mission(
    lines: impl DoubleEndedIterator<Item = Line>,
    domain: &Name,
) -> Result<MissionSpec, Failure> {
    let meaning = lines.rev().find_map(|line| match line.entry {
        Entry::Understood(meaning) if !meaning.subtasks.is_empty() => Some(meaning),
        _ => None,
    });
    let meaning = meaning.ok_or_else(|| {
        Failure::bad_input(
            "this run ended before its instruction was interpreted, so it has no goal \
            to export",
        )
    })?;
    let parts: Vec<&str> = meaning.subtasks.iter().map(|part| part.goal.as_str()).collect();
    let text = format!("(define (problem p) (:domain {domain}) (:init) (:goal (and {})))", parts.join(" "));
    let parsed =
        parse_problem(&Source::new("the goals of the record", text.as_str())).map_err(Failure::fault)?;
    let ban = |text: &String| {
        let mut words = text.split(' ').map(String::from);
        Some(Ban::Action(ActionBan { skill: words.next()?, object: words.next_back()?, item: words.next() }))
    };
    let bans = meaning.bans.iter().filter_map(ban).collect();
    Ok(MissionSpec { bans, ..MissionSpec::of_goal(&parsed.value.goal) })
}
