//! The checks of a world, in a module for each subject. `check` infers the predicates that say where robots and loads
//! are, and then runs every check on the `Site`, which is the world's actions and facts as lists.

mod actors;
mod contradictions;
mod goal;
mod lanes;
mod levels;
mod loss;
mod overlap;
mod presence;
mod reserves;
mod resources;
mod start;
mod surplus;
mod unused;
mod values;

use lamma_world::allowed;

use crate::capacities::capacities;
use crate::groups::groups;
use crate::positions::Positions;
use crate::site::Site;
use crate::warning::{Warning, Warnings};
use crate::witness::Witnesses;

/// A predicate with more initial facts is not checked for missing lanes and values. Such a map is generated, and the check
/// would delay every run.
const MOST_FACTS: usize = 20_000;

pub(crate) fn check(site: &Site<'_>, is_for_service: bool) -> Vec<Warning> {
    let positions = &Positions::of(site);
    let capacities = &capacities(site, positions);
    let groups = &groups(site, positions, capacities);
    let mut movable = site.kinds.robots.clone();
    positions.all.iter().for_each(|position| movable.add(&position.objects));
    let possible = site.schemas.iter().filter(|schema| contradictions::of(schema).is_empty()).collect();
    let mut warnings =
        Warnings::except(allowed(&site.world.settings), Witnesses::new(site, possible, movable));
    let found = &mut warnings;
    actors::check(site, found);
    contradictions::check(site, found);
    goal::check(site, found);
    surplus::check(site, positions, groups, found);
    loss::check(site, positions, groups, found);
    overlap::check(groups, found);
    presence::check(site, positions, found);
    resources::check(site, positions, capacities, found);
    levels::check(site, positions, found);
    start::check(site, positions, found);
    unused::check(site, positions, found);
    lanes::check(site, positions, MOST_FACTS, found);
    values::check(site, MOST_FACTS, found);
    if found.is_empty() {
        surplus::check_conditional(site, positions, groups, found);
    }
    if is_for_service {
        reserves::check(site, found);
    }
    warnings.sorted()
}
