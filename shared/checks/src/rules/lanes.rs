//! A check of a world: warns of a dead end, a place that a lane leads into and none leads out of. A *position* is a
//! predicate that says where a robot is, and the lanes are the static facts that its moves require.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term};
use lamma_world::Check;

use crate::harm::{Harm, is};
use crate::positions::{Positions, Role};
use crate::schema::Schema;
use crate::site::Site;
use crate::warning::Warnings;

/// Each takes a search for its witness.
const MOST_DEAD_ENDS: usize = 3;

/// An initial fact that lets a move go from one of its arguments to another.
struct Lane<'a> {
    fact: &'a GroundAtom,
    /// The move, the position that it adds, and its term for the place.
    entry: (&'a Schema<'a>, &'a Atom, &'a Term),
    from: usize,
    to: usize,
}

impl<'a> Lane<'a> {
    fn ends(&self) -> (&'a Name, &'a Name) {
        (&self.fact.args[self.from], &self.fact.args[self.to])
    }
}

pub(super) fn check(site: &Site<'_>, positions: &Positions<'_>, most_lanes: usize, found: &mut Warnings<'_>) {
    for position in positions.all.iter().filter(|position| position.role == Role::Robot) {
        let Some(lanes) = lanes(site, positions, position.predicate, most_lanes) else { continue };
        let all = BTreeSet::from_iter(lanes.iter().map(Lane::ends));
        let origins = BTreeSet::from_iter(all.iter().map(|(from, _)| *from));
        // A robot need not leave the place where the goal wants it.
        let goals = site.goal.conjuncts();
        let is_destination = |place: &Name| {
            let is_robot = |term: &Term| matches!(term, Term::Constant(name) if site.kinds.contains(&position.objects, name));
            goals.iter().any(|goal| match goal {
                Condition::Atom(atom) if atom.predicate == *position.predicate => {
                    atom.args.contains(&Term::Constant(place.clone())) && atom.args.iter().any(is_robot)
                }
                _ => false,
            })
        };
        let is_dead_end = |lane: &&Lane<'_>| {
            let ((schema, _, to), (_, place)) = (lane.entry, lane.ends());
            !origins.contains(place) && site.kinds.contains(schema.kinds(to), place) && !is_destination(place)
        };
        let mut dead_ends = Vec::from_iter(lanes.iter().filter(is_dead_end));
        dead_ends.sort_by_key(|lane| lane.ends().1);
        dead_ends.dedup_by_key(|lane| lane.ends().1);
        if dead_ends.is_empty() {
            continue;
        }
        // Where at least half of the lanes are one-way, a dead end is taken to be intended.
        let two_way = all.iter().filter(|(from, to)| all.contains(&(to, from))).count();
        if 2 * two_way <= all.len() {
            continue;
        }
        for lane in dead_ends.into_iter().take(MOST_DEAD_ENDS) {
            let mut back = lane.fact.clone();
            back.args.swap(lane.from, lane.to);
            let problem = format!("{} leads into {}, but no lane leads out", lane.fact, lane.ends().1);
            let (schema, entered, to) = lane.entry;
            let is_there = Condition::Equal(to.clone(), Term::Constant(lane.ends().1.clone()));
            let harm = Harm::of(schema).given([is_there]).then([is(entered, true)]);
            found.suspect(
                &harm,
                Check::DeadEnd,
                site.at(&lane.fact.predicate),
                problem,
                format!("add {back} to `:init`"),
            );
        }
    }
}

/// The lanes of all moves that change this position. `None` if some move follows no static fact, or there are too many.
fn lanes<'a>(
    site: &'a Site<'_>,
    positions: &'a Positions<'_>,
    predicate: &Name,
    most: usize,
) -> Option<Vec<Lane<'a>>> {
    let mut links = Vec::new();
    for schema in &site.schemas {
        let of_robots = |holds: bool| {
            positions
                .changed(schema, holds)
                .filter(|it| it.position.role == Role::Robot && it.atom.predicate == *predicate)
        };
        for left in of_robots(false) {
            let entered = of_robots(true).find(|entered| entered.object == left.object)?;
            let differing =
                Vec::from_iter(left.atom.args.iter().zip(&entered.atom.args).filter(|(a, b)| a != b));
            let [(from, to)] = differing[..] else { return None };
            let connects =
                |atom: &&Atom| site.is_static(atom) && atom.args.contains(from) && atom.args.contains(to);
            let link = schema.required(true).find(connects)?;
            let index_of = |term| link.args.iter().position(|arg| arg == term);
            links.push((&link.predicate, index_of(from)?, index_of(to)?, (schema, entered.atom, to)));
        }
    }
    let distinct = BTreeSet::from_iter(links.iter().map(|&(link, from, to, _)| (link, from, to)));
    let count: usize = distinct.iter().map(|(link, ..)| site.facts_of(link).len()).sum();
    let of_link =
        |(link, from, to, entry)| site.facts_of(link).iter().map(move |fact| Lane { fact, entry, from, to });
    (count <= most).then(|| links.into_iter().flat_map(of_link).collect())
}
