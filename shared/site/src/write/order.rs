//! Writes `after` and `wait`. What differs from job to job is a fact, so that the domain names no job.

use std::collections::BTreeMap;

use super::Form;
use super::offers::Offer;
use super::pddl::{Action, Pddl, at_end, at_start, over_all};
use super::symbols::Symbols;
use crate::site::{Job, Location, Site, Verb};

fn object_type(verb: &Verb) -> &'static str {
    if verb.is_carry() { "item" } else { "target" }
}

/// The conditions for the first step of a verb's jobs.
pub(super) fn conditions(
    pddl: &mut Pddl,
    site: &Site,
    symbols: &mut Symbols,
    (index, jobs): (usize, &[&Job]),
    offers: &[Offer<'_>],
    form: Option<&Form>,
) -> Vec<String> {
    let verb = &site.verbs[index];
    let mut conditions =
        Vec::from_iter(verb.after.iter().map(|&first| at_start(format!("({} ?x)", symbols.done[first]))));
    let any = 0..if form.is_some_and(Form::has_any_order) { site.verbs.len() } else { 0 };
    // By the verb of the earlier job.
    let mut relations: BTreeMap<usize, String> = BTreeMap::new();
    for first in any.chain(jobs.iter().flat_map(|job| &job.after).map(|&first| site.jobs[first].verb)) {
        relations.entry(first).or_insert_with(|| {
            let name = format!("{}-after-{}", verb.label.name, site.verbs[first].label.name);
            let relation = symbols.claim(&name, "job");
            conditions.push(declare(pddl, site, symbols, (verb, first), &relation));
            relation
        });
    }
    for job in jobs {
        for first in job.after.iter().map(|&first| &site.jobs[first]) {
            let mut args = vec![site.object_name(job.object), site.object_name(first.object)];
            if let Location::Carried { to, .. } = site.objects[first.object].location {
                args.push(site.place_name(to));
            }
            pddl.fact(&relations[&first.verb], &args);
        }
    }
    if form.is_some_and(|form| form.is_general) || offers.iter().any(|offer| offer.wait.is_some()) {
        let ready = write_wait(pddl, symbols, verb, offers, conditions.clone());
        conditions.push(over_all(format!("({ready} ?x)")));
        symbols.waits.insert(index, ready);
    }
    conditions
}

/// Declares the relation between the jobs of a verb and those of an earlier one, and returns its condition. That is an
/// invariant, since PDDL would not let a step start at the moment at which any job of the earlier verb ends.
fn declare(
    pddl: &mut Pddl,
    site: &Site,
    symbols: &Symbols,
    (verb, first): (&Verb, usize),
    relation: &str,
) -> String {
    pddl.require(&[":universal-preconditions", ":disjunctive-preconditions"]);
    let (variables, args, result) = if site.verbs[first].is_carry() {
        ("?y - item ?to - place", "?y ?to", "item-at")
    } else {
        ("?y - target", "?y", symbols.done[first].as_str())
    };
    pddl.predicate(relation, &format!("?x - {} {variables}", object_type(verb)));
    over_all(format!("(forall ({variables}) (imply ({relation} ?x {args}) ({result} {args})))"))
}

/// Writes the wait as a step without a robot, and returns the predicate that says that it is over.
fn write_wait(
    pddl: &mut Pddl,
    symbols: &mut Symbols,
    verb: &Verb,
    offers: &[Offer<'_>],
    mut conditions: Vec<String>,
) -> String {
    let (verb_name, parameters) = (&verb.label.name, format!("?x - {}", object_type(verb)));
    let name = symbols.claim(&format!("wait-to-{verb_name}"), "job");
    let ready = symbols.claim(&format!("ready-to-{verb_name}"), "job");
    let waits = symbols.claim(&format!("waits-to-{verb_name}"), "job");
    let time = symbols.claim(&format!("{verb_name}-wait"), "job");
    pddl.predicate(&ready, &parameters);
    pddl.predicate(&waits, &parameters);
    pddl.function(&time, &parameters);
    for offer in offers {
        pddl.fact(if offer.wait.is_some() { &waits } else { &ready }, &[offer.object]);
        if let Some(wait) = offer.wait {
            pddl.value(&time, &[offer.object], wait);
        }
    }
    conditions.push(at_start(format!("({waits} ?x)")));
    let action = Action {
        comment: "The time between the end of the earlier jobs and the start of this one. It needs no robot."
            .into(),
        name,
        parameters,
        duration: format!("({time} ?x)"),
        conditions,
        effects: vec![at_end(format!("({ready} ?x)"))],
    };
    pddl.action(action, &[] as &[&str]);
    ready
}
