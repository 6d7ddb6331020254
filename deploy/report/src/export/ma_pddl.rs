//! The task of a run as multi-agent PDDL: one domain, one problem, `:agent` marks who acts.

use std::path::Path;

use lamma_pddl::ast::{Condition, Domain, Init, Problem, TypedName};
use lamma_pddl::{Name, Source, parse_problem};
use lamma_protocol::record::{Entry, Line};
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;

/// Domain and problem. What never changes in a world is too much for a record: it is made again from `run.json`, by
/// which the processes of the run made it.
pub fn task(folder: &Path, lines: &[Line]) -> Result<(String, String), Failure> {
    let spec = RunSpec::read(folder)?;
    let (domain, objects, init, goal, metric) = match spec.world()? {
        World::Household(world) => {
            let domain = world.team_domain();
            let goal = goal(lines, &domain.name)?;
            (domain, world.objects, world.init, goal, None)
        }
        World::Team(task) => (task.domain, task.objects, task.init, task.goal, task.metric),
    };
    let name = Name::new(format!("run-{}", spec.id));
    let problem = Problem { name, domain: domain.name.clone(), objects, init: facts(init), goal, metric };
    Ok((marked(domain).to_string(), problem.to_string()))
}

/// The domain with its first parameters marked as who acts.
fn marked(mut domain: Domain) -> Domain {
    domain.requirements.push(Name::new(":multi-agent"));
    for action in &mut domain.actions {
        action.agent = action.params.first().map(|agent| TypedName { private_to: None, ..agent.clone() });
    }
    domain
}

/// No fact twice: some readers mind.
fn facts(init: Vec<Init>) -> Vec<Init> {
    let mut seen = std::collections::BTreeSet::new();
    init.into_iter().filter(|item| seen.insert(format!("{item:?}"))).collect()
}

/// What the team was to bring about, as it was understood. That one thing was to come after another is no part of it.
fn goal(lines: &[Line], domain: &Name) -> Result<Condition, Failure> {
    let meaning = lines.iter().rev().find_map(|line| match &line.entry {
        Entry::Understood(meaning) if !meaning.subtasks.is_empty() => Some(meaning),
        _ => None,
    });
    let meaning = meaning.ok_or_else(|| {
        Failure::bad_input(
            "this run ended before it was understood what is wanted: it has no goal to hand on",
        )
    })?;
    let parts: Vec<&str> = meaning.subtasks.iter().map(|part| part.goal.as_str()).collect();
    let text = format!("(define (problem p) (:domain {domain}) (:init) (:goal (and {})))", parts.join(" "));
    let parsed =
        parse_problem(&Source::new("the goals of the record", text.as_str())).map_err(Failure::fault)?;
    Ok(parsed.value.goal)
}
