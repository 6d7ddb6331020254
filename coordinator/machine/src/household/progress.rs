//! Tells a model that writes a new plan how far the last one has come.

use lamma_domains::view::views;
use lamma_domains::world::WorldSetup;
use lamma_lm::Request;

use crate::baselines::written::WriteInput;

/// Leaves the lost robots out of a request, and adds to its instruction what has changed. Not every method's prompt shows
/// where things are, and none shows who holds them.
pub(super) fn tell(request: &mut Request, world: &WorldSetup, input: &WriteInput, why: &str) {
    let is_available = |name: &str| input.available.iter().any(|&it| input.team.members[it].name == name);
    request.robots.retain(|robot| is_available(&robot.name));
    let mut changes = Vec::new();
    for (now, first) in request.objects.iter().zip(views(world, world.facts())) {
        let mut holders =
            input.facts.iter().filter(|it| it.predicate == "holding" && it.args[1] == now.name.as_str());
        if let Some(holder) = holders.next() {
            changes.push(format!("{} holds {}", holder.args[0], now.name));
        } else if let Some(place) =
            now.parents.first().filter(|_| now.parents.first() != first.parents.first())
        {
            changes.push(format!("{} is in or on {place}", now.name));
        }
        for state in now.states.iter().filter(|it| !first.states.contains(it)) {
            changes.push(format!("{} has {state}", now.name));
        }
        for state in first.states.iter().filter(|it| !now.states.contains(it)) {
            changes.push(format!("{} no longer has {state}", now.name));
        }
    }
    let changes = if changes.is_empty() { "no object has changed".to_owned() } else { changes.join("; ") };
    request.instruction +=
        &format!("\n(You are asked again because {why}. By now, {changes}. Plan only what is left to do.)");
}
