//! Which worlds a standing team plans as a project. Its coordinator and its simulator both ask.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition};
use lamma_structure::{Robot, Roles, Unfit, World};

use crate::error::Failure;
use crate::run::spec::RunSpec;

/// Whether robots move freely on a map, and the work has windows, shifts, order, tools, crews, rewards or urgencies.
pub(crate) fn is_project(spec: &RunSpec) -> Result<bool, Failure> {
    let Some(world) = spec.source.user_world()? else { return Ok(false) };
    let (task, timing) = (&world.task, &world.timing);
    if timing.durative.is_empty() || !world.hidden.is_empty() || !spec.source.has_at_most_rewards()? {
        return Ok(false);
    }
    if timing.is_amendable {
        return Ok(true);
    }
    let interpreter = lamma_planner::interpreter::Interpreter::new(&task.domain, &task.objects);
    let Ok(state) = interpreter.and_then(|interpreter| interpreter.initial(&task.init)) else {
        return Ok(false);
    };
    let robots = task
        .agents
        .iter()
        .map(|it| Robot { name: it.name.clone(), skills: it.actions.iter().cloned().collect() });
    let judge = |analysed: &World<'_>| {
        let roles = Roles::new(analysed, &BTreeSet::new());
        let has_traffic =
            !roles.occupancy.is_empty() || !roles.vehicles.is_empty() || Roles::may_have_zones(&task.domain);
        let robots = BTreeSet::from_iter(task.agents.iter().map(|agent| &agent.name));
        let is_seat =
            |kind: &Name| analysed.interpreter.objects_of(kind).next().is_some_and(|it| robots.contains(it));
        let mut work = task
            .domain
            .actions
            .iter()
            .filter(|it| roles.is_work(&it.name) && Some(&it.name) != world.on_lost.as_ref());
        let has_crew =
            |action: &Action| action.params.iter().filter(|it| it.types.iter().all(is_seat)).count() > 1;
        let has_features = !timing.literals.is_empty()
            || !timing.urgencies.is_empty()
            || world.constraints.has_timed_rewards(timing)
            || roles.unfit.iter().any(|unfit| matches!(unfit, Unfit::SecondState { .. }))
            || work.any(|action| has_crew(action) || follows_work(&roles, &action.precondition));
        !roles.moves.is_empty() && !has_traffic && has_features
    };
    Ok(World::at_start(&task.domain, timing, &task.objects, &state, robots.collect(), judge) == Some(true))
}

/// Whether a condition needs a lasting result of other work, or reads a relation between jobs.
fn follows_work(roles: &Roles, condition: &Condition) -> bool {
    condition.conjuncts().into_iter().any(|part| match part {
        Condition::Atom(atom) => roles.can_make(&atom.predicate, true) && roles.is_monotone(&atom.predicate),
        Condition::Forall(..) => true,
        _ => false,
    })
}
