//! A check of a world: warns of an action (`Schema`) that is never possible, because it requires a fact and its
//! negation, or undoes at its start what it requires over all.

use lamma_world::Check;

use crate::location::Location;
use crate::schema::{Schema, TestTime, literal};
use crate::site::Site;
use crate::warning::Warnings;

pub(super) fn check(site: &Site<'_>, found: &mut Warnings<'_>) {
    for schema in &site.schemas {
        for (at, problem, remedy) in of(schema) {
            found.add(Check::NeverPossible, at, problem, remedy);
        }
    }
}

/// An action's contradictions, each with its remedy.
pub(super) fn of<'w>(schema: &Schema<'w>) -> Vec<(Location<'w>, String, String)> {
    let mut all = Vec::new();
    let required = || schema.tests.iter().filter(|test| test.is_required);
    for test in required() {
        let Some(atom) = test.atom() else { continue };
        let (name, needed) = (schema.name, literal(atom, test.holds));
        let is_opposed = required().any(|it| it.atom() == Some(atom) && it.time == test.time && !it.holds);
        let is_set_at_start = |holds: bool| schema.certain(holds).any(|it| !it.is_at_end && it.atom == atom);
        // An add wins over a delete of the same fact.
        let is_undone =
            if test.holds { is_set_at_start(false) && !is_set_at_start(true) } else { is_set_at_start(true) };
        let (problem, remedy) = if test.holds && is_opposed {
            (format!("`{name}` requires both {atom} and (not {atom})"), "remove one of them".to_owned())
        } else if test.time == TestTime::OverAll && is_undone {
            let problem = format!("`{name}` requires {needed} `over all` but negates it `at start`");
            (problem, format!("write (at start {needed}) in its condition"))
        } else {
            continue;
        };
        let problem = format!("{problem}, so it is never applicable");
        all.push((schema.at(&atom.predicate), problem, remedy));
    }
    all
}
