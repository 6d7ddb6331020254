//! Makes a standing team's next mission from its last one: the same work for other objects ("the same for
//! tote 2"), or its reverse ("put it back"). The coordinator calls this for such a follow-up. A *step* here
//! is a sub-goal.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term};
use lamma_pddl::{Name, ground, not, terms, with_object};

use super::Interpretation;
use crate::world::effects::{achievable, literals};
use crate::world::meaning::step;
use crate::world::words::words;
use crate::world::{Meaning, Step, WorldRequest};

/// The objects that a text names, if it says nothing else.
pub fn only_names(request: &WorldRequest<'_>, text: &str) -> Option<BTreeSet<Name>> {
    let named = request.vocabulary.objects_named(request.facts, text);
    let spellings = named.iter().flat_map(|name| request.vocabulary.spellings(name));
    let known = Vec::from_iter(spellings.flat_map(words));
    let is_explained = words(text).iter().all(|word| {
        let is_short =
            |full: &str| word.number().is_none() && word.text.len() == 1 && full.starts_with(&word.text);
        word.is("the and & ,") || known.iter().any(|it| it.stem == word.stem || is_short(&it.text))
    });
    (is_explained && !named.is_empty()).then_some(named)
}

fn objects_in(condition: &Condition) -> impl Iterator<Item = &Name> {
    terms(condition).filter_map(|term| match term {
        Term::Constant(name) => Some(name),
        Term::Variable(_) => None,
    })
}

/// The objects of a step's goal, and its robots.
pub(super) fn objects_of(step: &Step) -> impl Iterator<Item = &Name> {
    objects_in(&step.goal).chain(&step.robots)
}

/// The steps that concern `old`, once for each of the `new` objects. The prohibitions stay as they are.
fn substituted(last: &Meaning, old: &Name, new: &BTreeSet<Name>) -> Meaning {
    let mut steps: Vec<Step> = Vec::new();
    for object in new {
        let mut moved_to = BTreeMap::new();
        for (at, step) in last.steps.iter().enumerate() {
            if !objects_of(step).any(|name| name == old) {
                continue;
            }
            let goal = with_object(&step.goal, old, object);
            moved_to.insert(at, steps.len());
            let robot = |robot: &Name| if robot == old { object.clone() } else { robot.clone() };
            steps.push(Step {
                text: goal.to_string(),
                goal,
                after: step.after.iter().filter_map(|earlier| moved_to.get(earlier).copied()).collect(),
                robots: step.robots.iter().map(robot).collect(),
                allocated: Vec::new(),
                ..step.clone()
            });
        }
    }
    Meaning { steps, assumptions: Vec::new(), ..last.clone() }
}

/// The last mission for other objects. They take the place of an object of their type; if that leaves a choice, leaves out
/// steps, or a prohibition is about that object, the result is a question.
pub fn same_for(request: &WorldRequest<'_>, last: &Meaning, new: &BTreeSet<Name>) -> Interpretation {
    let vocabulary = request.vocabulary;
    let types =
        |name: &Name| vocabulary.objects.types.get(name).into_iter().flatten().collect::<BTreeSet<_>>();
    let mut old = BTreeSet::from_iter(last.steps.iter().flat_map(objects_of).cloned());
    let kinship = |name: &Name| {
        let is_alike = |it: &&Name| vocabulary.robots.contains(*it) == vocabulary.robots.contains(name);
        let shared =
            |it: &Name| types(it).intersection(&types(name)).filter(|kind| ***kind != "object").count();
        new.iter().map(|it| Some(it).filter(is_alike).map(shared)).min().flatten()
    };
    let least = usize::from(!vocabulary.domain.types.is_empty());
    let closest = old.iter().filter_map(kinship).max().filter(|shared| *shared >= least);
    old.retain(|name| closest.is_some() && kinship(name) == closest);
    let readings = Vec::from_iter(old.iter().map(|name| substituted(last, name, new)));
    let is_covered = last.steps.iter().all(|step| objects_of(step).any(|name| old.contains(name)));
    let banned = last.forbidden.iter().flat_map(|ban| ban.args.iter().flatten());
    let is_restricted =
        banned.chain(last.invariants.iter().flat_map(objects_in)).any(|name| old.contains(name));
    let names = Vec::from_iter(new.iter().map(Name::as_str)).join(" and ");
    match Interpretation::asking(
        format!("Which part of the last mission should I repeat for {names}?"),
        readings,
    ) {
        Interpretation::Clarify(_, mut readings) if readings.len() == 1 && is_covered && !is_restricted => {
            Interpretation::Understood(readings.remove(0))
        }
        question => question,
    }
}

/// The mission that brings objects back to their `origins`: all of the last mission's, or those that are
/// `named`. What a fact without a place was before is not known, so its opposite is only offered in a
/// question. Nor is it known whether the prohibitions hold for the way back.
pub fn back(
    request: &WorldRequest<'_>,
    last: &Meaning,
    origins: &BTreeSet<GroundAtom>,
    named: Option<&BTreeSet<Name>>,
) -> Interpretation {
    let domain = &request.vocabulary.domain;
    let mut goals: Vec<Condition> = Vec::new();
    let mut is_sure = true;
    let lasting = last.steps.iter().filter(|step| step.lasting);
    for (atom, value) in lasting.flat_map(|step| literals(&step.goal)) {
        let Some(fact) = ground(&atom.predicate, &atom.args) else { continue };
        let at = usize::from(request.vocabulary.has_place_first(&fact.predicate));
        let subject = fact.args.get(at);
        if named.is_some_and(|named| subject.is_none_or(|it| !named.contains(it))) {
            continue;
        }
        let is_origin = |it: &&GroundAtom| it.predicate == fact.predicate && it.args.get(at) == subject;
        let goal = match origins.iter().find(is_origin).filter(|_| value && fact.args.len() > 1) {
            Some(origin) if *origin == fact => continue,
            Some(origin) => {
                let args = origin.args.iter().cloned().map(Term::Constant).collect();
                Condition::Atom(Atom { args, ..atom.clone() })
            }
            None if fact.args.len() > 1 || !achievable(domain, &fact.predicate, !value) => {
                is_sure = false;
                continue;
            }
            None => {
                is_sure = false;
                let same = Condition::Atom(atom.clone());
                if value { not(same) } else { same }
            }
        };
        if !goals.contains(&goal) {
            goals.push(goal);
        }
    }
    let meaning = Meaning { steps: goals.into_iter().map(step).collect(), ..Meaning::default() };
    let restricted = Meaning { steps: meaning.steps.clone(), extent: meaning.extent, ..last.clone() };
    if meaning.steps.is_empty() {
        Interpretation::asking(
            "As far as I know, the last mission moved nothing. What should be done?",
            Vec::new(),
        )
    } else if !is_sure {
        Interpretation::asking(
            "I do not know everything that the last mission changed. Is this what you mean?",
            vec![restricted, meaning],
        )
    } else if restricted != meaning {
        Interpretation::asking("Do the last mission's prohibitions still apply?", vec![restricted, meaning])
    } else {
        Interpretation::Understood(meaning)
    }
}
