//! The checks of a world, in a module for each subject. `check` infers the predicates that say where robots and loads
//! are, and then runs every check on the `Site`, which is the world's actions and facts as lists.

mod actors;
mod contradictions;
mod goal;
mod lanes;
mod levels;
mod lifts;
mod moves;
mod presence;
mod resources;
mod start;
mod unused;
mod values;

use crate::positions::Positions;
use crate::site::Site;
use crate::warning::Warnings;

/// A predicate with more initial facts is not checked for missing lanes and values. Such a map is generated, and the check
/// would delay every run.
const MOST_FACTS: usize = 20_000;

pub(crate) fn check(site: &Site<'_>, found: &mut Warnings<'_>) {
    let positions = &Positions::of(site);
    actors::check(site, found);
    contradictions::check(site, found);
    goal::check(site, found);
    moves::check(site, positions, found);
    lifts::check(site, positions, found);
    presence::check(site, positions, found);
    resources::check(site, positions, found);
    levels::check(site, positions, found);
    start::check(site, positions, found);
    unused::check(site, positions, found);
    lanes::check(site, positions, MOST_FACTS, found);
    values::check(site, MOST_FACTS, found);
}
