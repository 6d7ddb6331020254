//! A check of a world: seeks a moment within a durative step at which a `Group`'s invariant is broken, because the step
//! takes its source too late or arrives too early.

use lamma_world::Check;

use crate::groups::{Group, Owner, Source};
use crate::harm::{Harm, Moment, is};
use crate::schema::literal;
use crate::warning::Warnings;

pub(super) fn check(groups: &[Group<'_>], found: &mut Warnings<'_>) {
    for group in groups.iter().filter(|group| group.schema.duration.is_some()) {
        // A step that leaves a place or gripper takes no room.
        if group.room().is_none() || group.changes(true).next().is_some() {
            group.sources().into_iter().for_each(|source| check_taking(group, source, found));
        }
        check_arriving(group, found);
    }
}

fn check_taking(group: &Group<'_>, source: Source<'_>, found: &mut Warnings<'_>) {
    let (schema, Source { atom, holds, .. }) = (group.schema, source);
    let Some(taking) = source.taking.filter(|it| it.is_certain && it.is_at_end && source.is_tested) else {
        return;
    };
    let arrival = group.changes(true).find(|it| it.is_certain && !it.is_at_end && group.room().is_none());
    // A robot takes one step at a time, so its own place and gripper may be taken late.
    let is_actors = schema.actor.as_ref().is_some_and(|actor| atom.args.contains(actor));
    let (consequence, harm) = if let Some(arrival) = arrival {
        let harm =
            Harm::of(schema).given([is(arrival.atom, false)]).then([is(atom, true), is(arrival.atom, true)]);
        (format!("{} while the action runs", group.consequence()), harm.at(Moment::During))
    } else if schema.is_late(taking) && !is_actors {
        let harm = Harm::of(schema).at(Moment::Twice(atom.args.clone()));
        (format!("another step can use it at the same time, and {}", group.consequence()), harm)
    } else {
        return;
    };
    let check = if group.room().is_some() { Check::ResourceNotTaken } else { Check::TwoPlaces };
    let verb = if holds { "deletes" } else { "adds" };
    let problem = format!("`{}` {verb} {atom} only when it ends, so {consequence}", schema.name);
    let remedy = format!("write (at start {})", literal(atom, !holds));
    found.suspect(&harm, check, schema.at(&taking.atom.predicate), problem, remedy);
}

fn check_arriving(group: &Group<'_>, found: &mut Warnings<'_>) {
    let (schema, Owner::Object { term, is_robot: true }) = (group.schema, &group.owner) else { return };
    let leaves_at_start = group.changes(false).any(|it| it.is_certain && !it.is_at_end);
    // An effect at the end, such as `(ready ?r)`, may be what says that the robot has arrived.
    let arrives_at_end = schema.changes.iter().any(|it| it.is_at_end && it.atom.args.contains(term));
    for atom in group.changes(true).map(|it| it.atom).filter(|_| leaves_at_start && !arrives_at_end) {
        let problem = format!(
            "`{}` adds {atom} when it starts, so {term} is treated as having arrived while still in transit",
            schema.name
        );
        let harm = Harm::of(schema).given([is(atom, false)]).at(Moment::During).then([is(atom, true)]);
        found.suspect(
            &harm,
            Check::TwoPlaces,
            schema.at(&atom.predicate),
            problem,
            format!("write (at end {atom})"),
        );
    }
}
