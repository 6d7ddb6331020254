//! A check of a world: each action must take a robot or load from exactly one position to one other. It warns where an
//! object ends up in two places or in none, is moved from a place where it need not be, or arrives too early or leaves
//! too late in a durative action.
//!
//! A *position* is a fact that says where a robot or a load is. A `Schema` is an action's conditions and effects.

use lamma_pddl::ast::Atom;
use lamma_world::internal::Check;

use crate::positions::{Placed, Positions, Role};
use crate::schema::{Change, Schema, literal};
use crate::site::Site;
use crate::warning::Warnings;

pub(super) fn check(site: &Site<'_>, positions: &Positions<'_>, found: &mut Warnings<'_>) {
    for schema in &site.schemas {
        for change in &schema.changes {
            let placed = positions.placed(schema, change.atom);
            let Some(placed) = placed.filter(|it| it.position.role != Role::Attached) else { continue };
            let moved = Moved { site, positions, schema, placed };
            if change.holds {
                moved.check_old_position_is_deleted(found);
                moved.check_time_of_arriving(change, found);
                continue;
            }
            moved.check_new_position_is_added(found);
            // A conditional delete may rely on another fact, as a load's origin is that of its vehicle.
            if change.is_certain {
                moved.check_origin_is_required(found);
                moved.check_time_of_leaving(change, found);
            }
        }
    }
}

/// One position that an action adds or deletes.
struct Moved<'a> {
    site: &'a Site<'a>,
    positions: &'a Positions<'a>,
    schema: &'a Schema<'a>,
    placed: Placed<'a>,
}

impl<'a> Moved<'a> {
    fn is_about_object(&self, atom: &Atom) -> bool {
        atom.args.contains(self.placed.object)
    }

    /// Whether the atom is a position of the same object, or of all objects in a `forall`.
    fn is_own_position(&self, atom: &Atom) -> bool {
        // A robot's place and its level of fuel both look like positions, and neither replaces the other.
        let is_comparable =
            self.placed.position.role != Role::Robot || atom.predicate == self.placed.atom.predicate;
        let other = self
            .positions
            .placed(self.schema, atom)
            .filter(|other| is_comparable && other.position.role != Role::Attached);
        other.is_some_and(|other| {
            other.object == self.placed.object || self.schema.is_quantified(other.object)
        })
    }

    fn check_old_position_is_deleted(&self, found: &mut Warnings<'_>) {
        let (schema, Placed { atom, object, .. }) = (self.schema, self.placed);
        let is_kept = schema.required(true).any(|required| required == atom);
        if is_kept || schema.written(false).any(|deleted| self.is_own_position(deleted)) {
            return;
        }
        let name = schema.name;
        let (problem, remedy) = match schema.required(true).find(|required| self.is_own_position(required)) {
            Some(old) => (
                format!("`{name}` adds {atom} and does not delete {old}, so {object} is then in two places"),
                schema.add_to_effect("at start", &literal(old, false)),
            ),
            None if self.has_other_origin() => return,
            None => (
                format!("`{name}` adds {atom} and takes {object} from nowhere, so it can be in two places"),
                format!("require and delete the fact that says where {object} was"),
            ),
        };
        found.add(Check::TwoPlaces, schema.at(&atom.predicate), problem, remedy);
    }

    /// Whether the object comes from a state that is no position, such as `(in-stock ?x)` or `(not (made ?x))`.
    fn has_other_origin(&self) -> bool {
        let mut used_up = self.schema.written(false).chain(self.schema.tested(false));
        used_up.any(|atom| self.is_about_object(atom) && !self.site.is_static(atom))
            || self.site.tests_derived(self.schema, self.placed.object)
    }

    fn check_origin_is_required(&self, found: &mut Warnings<'_>) {
        let (schema, Placed { atom, object, .. }) = (self.schema, self.placed);
        // Once an action has taken the object from its real origin, a further delete only tidies up.
        let is_tested = |deleted: &Atom| schema.tested(true).any(|tested| tested == deleted);
        let has_origin =
            schema.written(false).any(|deleted| self.is_own_position(deleted) && is_tested(deleted));
        let has_result = schema.written(true).any(|added| self.is_about_object(added));
        // Another position that relates the same objects says where the object is, too.
        let is_implied =
            schema.required(true).any(|it| it.args == atom.args && self.positions.is_position(&it.predicate));
        if has_origin || is_implied || !has_result || self.site.tests_derived(schema, object) {
            return;
        }
        let problem = format!(
            "`{}` deletes {atom} but does not require it, so {object} can come from anywhere and be in two places",
            schema.name
        );
        let is_swapped = |added: &&Atom| self.is_own_position(added) && is_tested(added);
        let remedy = match schema.written(true).find(is_swapped) {
            Some(origin) => format!("it adds {origin}, which it requires: swap the two"),
            None => schema.add_to_condition("at start", &atom.to_string()),
        };
        found.add(Check::OriginNotRequired, schema.at(&atom.predicate), problem, remedy);
    }

    fn check_new_position_is_added(&self, found: &mut Warnings<'_>) {
        let (schema, Placed { atom, object, position }) = (self.schema, self.placed);
        // Any added fact about the object counts, since `(shipped ?t)` may be the last state of a load.
        let is_result = |added: &Atom| self.is_about_object(added);
        // A load is thrown away at a special place, such as `(bin ?p)`.
        let is_special = |required: &Atom| {
            self.site.is_static(required)
                && matches!(&required.args[..], [place] if schema.kinds(place).overlaps(&self.positions.places))
        };
        let is_disposal = position.role != Role::Robot && schema.required(true).any(is_special);
        if schema.written(true).any(is_result) || is_disposal {
            return;
        }
        let problem = format!(
            "`{}` deletes {atom} and adds nothing about {object}, which is then nowhere",
            schema.name
        );
        let remedy = format!("add the fact that says where {object} goes");
        found.add(Check::NoPlace, schema.at(&atom.predicate), problem, remedy);
    }

    fn check_time_of_arriving(&self, change: &Change<'_>, found: &mut Warnings<'_>) {
        let (schema, Placed { atom, object, position }) = (self.schema, self.placed);
        let leaves_at_start =
            schema.certain(false).any(|deleted| !deleted.is_at_end && self.is_own_position(deleted.atom));
        // An effect at the end, such as `(ready ?r)`, may be what says that the robot has arrived.
        let has_other_arrival = schema.changes.iter().any(|it| it.is_at_end && self.is_about_object(it.atom));
        let is_early = schema.duration.is_some() && !change.is_at_end && position.role == Role::Robot;
        if is_early && leaves_at_start && !has_other_arrival {
            let problem = format!(
                "`{}` adds {atom} at its start, so {object} counts as being there while it is on its way",
                schema.name
            );
            found.add(
                Check::TwoPlaces,
                schema.at(&atom.predicate),
                problem,
                format!("write (at end {atom})"),
            );
        }
    }

    fn check_time_of_leaving(&self, change: &Change<'_>, found: &mut Warnings<'_>) {
        let (schema, Placed { atom, object, .. }) = (self.schema, self.placed);
        if !change.is_at_end {
            return;
        }
        let arrives_first =
            schema.certain(true).any(|added| !added.is_at_end && self.is_own_position(added.atom));
        // A robot takes one step at a time, so nobody else can move it or its load meanwhile.
        let is_actors = schema.actor.as_ref().is_some_and(|actor| atom.args.contains(actor));
        let is_locked =
            schema.certain(false).any(|deleted| !deleted.is_at_end && self.is_about_object(deleted.atom));
        let consequence = if arrives_first {
            format!("so {object} is in two places meanwhile")
        } else if schema.is_late(change) && !is_actors && !is_locked {
            format!("so a second step can take {object} meanwhile, and it is then in two places")
        } else {
            return;
        };
        let problem = format!("`{}` deletes {atom} only at its end, {consequence}", schema.name);
        let remedy = format!("write (at start (not {atom}))");
        found.add(Check::TwoPlaces, schema.at(&atom.predicate), problem, remedy);
    }
}
