//! A check of a world for a standing team: warns of a battery for which the team cannot keep a reserve.

use lamma_pddl::multi_agent::TeamAgent;
use lamma_planner::Interpreter;
use lamma_structure::{Gap, Robot, World, gaps};
use lamma_world::{Check, idle};

use crate::site::Site;
use crate::warning::Warnings;

pub(super) fn check(site: &Site<'_>, found: &mut Warnings<'_>) {
    for Gap { function, why, remedy } in gaps_of(site).unwrap_or_default() {
        let at = site.schemas.iter().find_map(|schema| {
            let update = schema.updates.iter().find(|update| update.target.function == function)?;
            Some(schema.at(&update.target.function))
        });
        if let Some(at) = at {
            let problem = format!("a standing team cannot keep a reserve of `{function}`: {why}");
            found.add(Check::NoReserve, at, problem, remedy.into());
        }
    }
}

fn gaps_of(site: &Site<'_>) -> Option<Vec<Gap>> {
    site.schemas.iter().find(|schema| !schema.updates.is_empty())?;
    let (world, task) = (site.world, &site.world.task);
    let mut domain = task.domain.clone();
    domain.actions.retain(|action| Some(&action.name) != world.on_lost.as_ref());
    let state = Interpreter::new(&domain, &task.objects).ok()?.initial(&task.init).ok()?;
    let robot =
        |it: &TeamAgent| Robot { name: it.name.clone(), skills: it.actions.iter().cloned().collect() };
    let robots = task.agents.iter().map(robot).collect();
    let has_idle_rule = idle(&world.settings).is_some();
    World::at_start(&domain, &world.timing, &task.objects, &state, robots, |it| gaps(it, has_idle_rule))
}
