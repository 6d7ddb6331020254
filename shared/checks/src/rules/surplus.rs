//! A check of a world: seeks a step after which two facts of a `Group` hold, such as two places of one load, or two
//! loads in one gripper.
//!
//! A step that requires and uses up a source for the fact that it adds keeps the invariant (the balance of Helmert, AIJ
//! 173, 2009), and needs no search. For any other step the search decides. The `Flaw` only guides it, and words the warning.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Atom, Condition, Term};
use lamma_pddl::{Name, all};
use lamma_world::Check;

use crate::groups::{Group, Owner, Source};
use crate::harm::{Harm, Moment, is};
use crate::positions::{Positions, Role};
use crate::schema::{Schema, literal};
use crate::site::Site;
use crate::warning::Warnings;

/// Why a step is not known to keep the invariant.
#[derive(Clone, Copy)]
enum Flaw<'a> {
    NotRequired(Source<'a>),
    NotTaken(Source<'a>),
    /// It requires the fact that it adds, and not the one that it deletes.
    Swapped(Source<'a>),
    NoSource,
    /// It takes its source only under a condition, or has a choice of conditions. That is usually right.
    Conditional,
}

pub(super) fn check(
    site: &Site<'_>,
    positions: &Positions<'_>,
    groups: &[Group<'_>],
    found: &mut Warnings<'_>,
) {
    for (step, flaw) in unbalanced(site, positions, groups) {
        if !matches!(flaw, Flaw::Conditional) {
            step.suspect(flaw, found);
        }
    }
}

/// For a world without other warnings. A right conditional effect often passes on the harm of another action.
pub(super) fn check_conditional(
    site: &Site<'_>,
    positions: &Positions<'_>,
    groups: &[Group<'_>],
    found: &mut Warnings<'_>,
) {
    for (step, flaw) in unbalanced(site, positions, groups) {
        if matches!(flaw, Flaw::Conditional) {
            step.suspect(flaw, found);
        }
    }
}

fn unbalanced<'a>(
    site: &'a Site<'a>,
    positions: &'a Positions<'a>,
    groups: &'a [Group<'a>],
) -> Vec<(Step<'a>, Flaw<'a>)> {
    let mut all = Vec::new();
    for group in groups {
        let own = Vec::from_iter(group.changes(true).map(|change| change.atom));
        let last_state = group.results().next().filter(|_| own.is_empty());
        for &added in own.iter().chain(&last_state) {
            let step = Step { site, positions, group, added };
            let is_wrong = |flaw: &Flaw<'_>| match flaw {
                Flaw::NotRequired(_) | Flaw::Swapped(_) => true,
                Flaw::NotTaken(_) | Flaw::NoSource | Flaw::Conditional => {
                    last_state.is_none() && !step.is_stock()
                }
            };
            all.extend(step.flaw().filter(is_wrong).map(|flaw| (step, flaw)));
        }
    }
    all
}

/// An action's adding one fact.
#[derive(Clone, Copy)]
struct Step<'a> {
    site: &'a Site<'a>,
    positions: &'a Positions<'a>,
    group: &'a Group<'a>,
    added: &'a Atom,
}

impl<'a> Step<'a> {
    /// `None` if the step is balanced.
    fn flaw(&self) -> Option<Flaw<'a>> {
        let (schema, sources) = (self.group.schema, self.group.sources());
        if let (Some(_), &[room]) = (self.group.room(), &sources[..]) {
            // A room that is tested or taken under a condition limits only some places.
            return match (room.is_tested, room.taking) {
                (false, _) => Some(Flaw::NotRequired(room)),
                (true, None) => Some(Flaw::NotTaken(room)),
                (true, Some(_)) => None,
            };
        }
        let (taken, kept): (Vec<Source<'a>>, Vec<Source<'a>>) =
            sources.iter().partition(|it| it.taking.is_some());
        let is_certain = |source: &Source<'_>| source.taking.is_some_and(|taking| taking.is_certain);
        if let Some(origin) = taken.iter().find(|it| it.is_tested) {
            // Each of two robots that hold one load must let go.
            let is_alike =
                |it: &&Source<'_>| it.atom.predicate == origin.atom.predicate && it.atom != self.added;
            let is_balanced = taken.iter().any(|it| it.is_required && is_certain(it));
            let second = kept.iter().find(is_alike).copied().map(Flaw::NotTaken);
            return second.or((!is_balanced).then_some(Flaw::Conditional));
        }
        let is_there = schema.required(true).any(|required| required == self.added);
        let is_own = self.group.changes(true).next().is_some();
        match (taken.iter().copied().find(is_certain), kept.first()) {
            (Some(origin), _) if is_there && is_own => Some(Flaw::Swapped(origin)),
            (Some(origin), _) => Some(Flaw::NotRequired(origin)),
            _ if is_there => None,
            _ if !taken.is_empty() => Some(Flaw::Conditional),
            (None, Some(&origin)) => Some(Flaw::NotTaken(origin)),
            (None, None) => Some(Flaw::NoSource),
        }
    }

    fn suspect(&self, flaw: Flaw<'a>, found: &mut Warnings<'_>) {
        let (schema, added) = (self.group.schema, self.added);
        let (not_required, not_taken) = match self.group.owner {
            Owner::Room { .. } => (Check::ResourceNotRequired, Check::ResourceNotTaken),
            _ => (Check::OriginNotRequired, Check::TwoPlaces),
        };
        let problem =
            |fault: &str| format!("`{}` adds {added} {fault}, so {}", schema.name, self.group.consequence());
        let (check, harm, problem, remedy) = match flaw {
            Flaw::NotRequired(Source { atom, holds, .. }) => {
                let is_new = self.group.room().map(|_| is(added, false));
                let harm = self.doubling().given([is(atom, !holds)].into_iter().chain(is_new));
                let needed = literal(atom, holds);
                let remedy = schema.add_to_condition("at start", &needed);
                (not_required, harm, problem(&format!("but does not require {needed}")), remedy)
            }
            Flaw::NotTaken(Source { atom, holds, .. }) => {
                let harm = match self.group.owner {
                    // The second occupant comes with a later step.
                    Owner::Room { .. } => self.doubling().at(Moment::Later),
                    _ => match self.left_behind(atom) {
                        Some(harm) => harm,
                        None if self.is_required_beside(atom) => return,
                        None => self.doubling(),
                    },
                };
                let fault = format!("and does not {} {atom}", if holds { "delete" } else { "add" });
                (not_taken, harm, problem(&fault), schema.add_to_effect("at start", &literal(atom, !holds)))
            }
            Flaw::Swapped(Source { atom, .. }) => {
                let harm = Harm::of(schema).given([is(atom, false)]).then([is(added, true)]);
                let problem = format!(
                    "`{}` deletes {atom} but requires and adds {added}, so nothing moves",
                    schema.name
                );
                (not_required, harm, problem, "swap the two facts in the action's effect".to_owned())
            }
            Flaw::NoSource => {
                let remedy = "require and delete the fact for its previous location".to_owned();
                (not_taken, self.doubling(), problem("but does not delete the previous location"), remedy)
            }
            Flaw::Conditional => {
                let remedy = "delete the previous location whenever the new one is added".to_owned();
                let harm = self.doubling().unlikely();
                (not_taken, harm, problem("but does not always delete the previous location"), remedy)
            }
        };
        let written = match flaw {
            Flaw::NotRequired(source) | Flaw::Swapped(source) => {
                source.taking.map_or(added, |taking| taking.atom)
            }
            Flaw::NotTaken(_) | Flaw::NoSource | Flaw::Conditional => added,
        };
        found.suspect(&harm, check, schema.at(&written.predicate), problem, remedy);
    }

    /// The added fact holds, and so does another of its group. Facts that are added together are meant to, as when two
    /// robots lift one load.
    fn doubling(&self) -> Harm<'a> {
        let schema = self.group.schema;
        let is_new = |atom: &&Atom| schema.required(true).all(|required| required != *atom);
        let together = schema.certain(true).map(|change| change.atom).filter(is_new);
        let other = self.group.other_than(self.site, &Vec::from_iter(together.chain([self.added])));
        Harm::of(schema)
            .then([schema.for_some(all([is(self.added, true), other]))])
            .among(self.group.occupants())
    }

    /// A load may be both held and at its robot's place, if moves take it along. So for a robot that picks a load up and
    /// can move, the harm is that it leaves the load where it lies.
    fn left_behind(&self, lying: &Atom) -> Option<Harm<'a>> {
        let (schema, positions) = (self.group.schema, self.positions);
        let role = |atom: &Atom| positions.placed(schema, atom).map(|placed| placed.position.role);
        let moves = |other: &Schema<'_>, robot: &Term| {
            positions.changed(other, true).any(|to| other.kinds(to.object).overlaps(schema.kinds(robot)))
        };
        let carrier = schema.required(true).filter_map(|it| positions.placed(schema, it)).find(|it| {
            Some(it.object) == schema.actor.as_ref()
                && it.atom.args.iter().any(|arg| lying.args.contains(arg))
                && self.site.schemas.iter().any(|other| moves(other, it.object))
        })?;
        let then = [is(self.added, true), is(lying, true), is(carrier.atom, false)];
        let is_pickup = (role(lying), role(self.added)) == (Some(Role::Lying), Some(Role::Carried));
        is_pickup.then(|| Harm::of(schema).at(Moment::Later).then(then))
    }

    /// Whether another action requires both the added and the kept fact of one load. They are then meant to hold together.
    fn is_required_beside(&self, kept: &Atom) -> bool {
        let requires_both = |other: &Schema<'_>| {
            let placed =
                Vec::from_iter(other.required(true).filter_map(|it| self.positions.placed(other, it)));
            let objects = |like: &Atom| {
                BTreeSet::from_iter(
                    placed.iter().filter(|it| it.atom.predicate == like.predicate).map(|it| it.object),
                )
            };
            !objects(kept).is_disjoint(&objects(self.added))
        };
        kept.predicate != self.added.predicate && self.site.schemas.iter().any(requires_both)
    }

    /// Whether the load stands for a stock: it is filled into another load, or the goal wants one delivered twice. A goal
    /// that wants it to lie in two places, in the predicate from which this step takes it, asks for a copy.
    fn is_stock(&self) -> bool {
        let Owner::Object { term: load, is_robot: false } = self.group.owner else { return false };
        let (site, schema, positions) = (self.site, self.group.schema, self.positions);
        let is_container = |term: &Term| {
            let mut loads = positions.all.iter().filter(|it| it.role == Role::Carried);
            term != load && loads.any(|it| schema.kinds(term).is_within(&it.objects))
        };
        let is_carried =
            positions.placed(schema, self.added).is_some_and(|it| it.position.role == Role::Carried);
        // Other facts, such as what a shipment includes, may be many for one object.
        let is_destination = |predicate: &Name, index: usize| {
            site.schemas.iter().any(|other| {
                let is_moved = |term: &Term| {
                    let mut changed = positions.changed(other, false).chain(positions.changed(other, true));
                    changed.any(|placed| placed.object == term)
                };
                other.written(true).any(|added| added.predicate == *predicate && is_moved(&added.args[index]))
            })
        };
        let is_origin = |predicate: &Name| schema.required(true).any(|atom| atom.predicate == *predicate);
        let mut wanted = BTreeSet::new();
        for goal in site.goal.conjuncts() {
            let Condition::Atom(goal) = goal else { continue };
            for (index, arg) in goal.args.iter().enumerate() {
                if matches!(arg, Term::Constant(name) if site.kinds.contains(schema.kinds(load), name))
                    && !wanted.insert((&goal.predicate, index, arg))
                    && is_destination(&goal.predicate, index)
                    && !is_origin(&goal.predicate)
                {
                    return true;
                }
            }
        }
        is_carried && self.added.args.iter().any(is_container)
    }
}
