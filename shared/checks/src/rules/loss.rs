//! A check of a world: seeks a step after which no fact of a `Group` holds. A robot or load is then nowhere, or a place
//! or gripper is neither in use nor free.

use lamma_pddl::ast::{Atom, Condition, Term};
use lamma_pddl::{all, terms};
use lamma_world::Check;

use crate::groups::{Group, Owner};
use crate::harm::{Harm, is};
use crate::positions::Positions;
use crate::schema::{Schema, literal};
use crate::site::Site;
use crate::warning::Warnings;

pub(super) fn check(
    site: &Site<'_>,
    positions: &Positions<'_>,
    groups: &[Group<'_>],
    found: &mut Warnings<'_>,
) {
    for group in groups.iter().filter(|it| it.changes(true).next().is_none() && it.results().next().is_none())
    {
        let schema = group.schema;
        for atom in group.changes(false).map(|change| change.atom) {
            let at = schema.at(&atom.predicate);
            if let Some((fact, available)) = group.room()
                && schema.written(available).all(|given| given != fact)
            {
                let room = literal(fact, available);
                let problem = format!("`{}` deletes {atom} but does not restore {room}", schema.name);
                let harm =
                    Harm::of(schema).then([schema.for_some(all([is(atom, false), is(fact, !available)]))]);
                found.suspect(
                    &harm,
                    Check::NeverGivenBack,
                    at,
                    problem,
                    schema.add_to_effect("at end", &room),
                );
            } else if let Owner::Object { term, is_robot } = group.owner
                && (is_robot || !is_disposed_of(site, positions, schema, atom, term))
            {
                let problem = format!(
                    "`{}` deletes {atom} but adds no fact about {term}, leaving it without a location",
                    schema.name
                );
                // Under a `forall`, the step must be one that has an object to lose.
                let is_premise =
                    |it: &&Atom| schema.is_quantified(term) && it.args.contains(term) && *it != atom;
                let premises = schema.tested(true).filter(is_premise).map(|it| is(it, true));
                let harm = Harm::of(schema).then([schema.for_some(all(premises.chain([is(atom, false)])))]);
                found.suspect(
                    &harm,
                    Check::NoPlace,
                    at,
                    problem,
                    format!("add a fact for the new location of {term}"),
                );
            }
        }
    }
}

/// Whether the action is meant to end a load: at a special place such as `(bin ?p)`, for some gain, or because the goal
/// has no use for such loads. `position` is the fact that it deletes.
fn is_disposed_of(
    site: &Site<'_>,
    positions: &Positions<'_>,
    schema: &Schema<'_>,
    position: &Atom,
    load: &Term,
) -> bool {
    let is_special = |required: &Atom| {
        site.is_static(required)
            && matches!(&required.args[..], [place] if schema.kinds(place).overlaps(&positions.places))
    };
    let is_about_others = |terms: &[Term]| {
        let is_known = |term: &Term| Some(term) == schema.actor.as_ref() || position.args.contains(term);
        !positions.is_move(schema) && !terms.iter().all(is_known)
    };
    let is_gain = |added: &Atom| is_about_others(&added.args) || !site.is_written(&added.predicate, false);
    let names_load = |goal: &&Condition| {
        let is_load = |term: &Term| match term {
            Term::Constant(name) => site.kinds.contains(schema.kinds(load), name),
            Term::Variable(_) => true,
        };
        !matches!(goal, Condition::Not(_)) && terms(goal).any(is_load)
    };
    let goals = site.goal.conjuncts();
    schema.required(true).any(is_special)
        || schema.written(true).any(is_gain)
        || schema.updates.iter().any(|update| is_about_others(&update.target.args))
        || !goals.is_empty() && !goals.iter().any(names_load)
}
