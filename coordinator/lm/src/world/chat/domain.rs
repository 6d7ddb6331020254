//! Describes a world's PDDL domain in full, for a chat model that drafts a glossary or chooses robots.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Signature, Term, TypedName};

use super::movement::movement;
use super::objects::{Distinction, joined, type_of};
use crate::world::effects::{is_static, literals};
use crate::world::meaning::WorldRequest;
use crate::world::vocabulary::Vocabulary;

/// A schema, and the prompt for a glossary, list this many objects of each type.
pub const OBJECTS_PER_TYPE: usize = 40;
/// Only this many actions are shown with their conditions and effects, which bounds the prompt's length.
const MOST_ACTIONS: usize = 40;

fn parameters(params: &[TypedName]) -> String {
    joined(params.iter().map(|param| format!("?{} - {}", param.name, type_of(param))))
}

pub fn comment(vocabulary: &Vocabulary, name: &Name) -> String {
    vocabulary.comments.get(name).map(|text| format!(" ; {text}")).unwrap_or_default()
}

pub fn called(vocabulary: &Vocabulary, name: &Name) -> String {
    vocabulary.spellings(name).collect::<Vec<_>>().join("/")
}

fn with_body(action: &Action) -> String {
    let duration = action.duration.as_ref().map(|time| format!(" takes {time}")).unwrap_or_default();
    format!("{duration} if {} then {}", action.precondition, action.effect)
}

/// An action's conditions and effects as text. The prompt does not show the map, so for a move this gives
/// only its ends and what it requires of the robot itself.
fn without_map(action: &Action, vocabulary: &Vocabulary) -> String {
    let (Some(actor), Some((_, from, to))) = (action.params.first(), movement(action)) else {
        return with_body(action);
    };
    let is_ability = |(atom, _): &(&Atom, bool)| {
        atom.args.contains(&Term::Variable(actor.name.clone()))
            && is_static(&vocabulary.domain, &atom.predicate)
    };
    let abilities = literals(&action.precondition).into_iter().filter(is_ability);
    let abilities =
        abilities.map(|(atom, set)| if set { format!(" if {atom}") } else { format!(" unless {atom}") });
    format!(" moves from {from} to {to}{}", String::from_iter(abilities))
}

/// The world without its state, for a glossary.
pub fn describe(vocabulary: &Vocabulary) -> Vec<String> {
    described(vocabulary, &|objects| objects.iter().copied().take(OBJECTS_PER_TYPE).collect(), &with_body)
}

/// `listed` chooses among the objects of a type, and `body` tells an action.
fn described<'v>(
    vocabulary: &'v Vocabulary,
    listed: &dyn Fn(&[&'v Name]) -> Vec<&'v Name>,
    body: &dyn Fn(&Action) -> String,
) -> Vec<String> {
    let domain = &vocabulary.domain;
    let comment = |name: &Name| comment(vocabulary, name);
    let mut by_type: BTreeMap<Name, Vec<&Name>> = BTreeMap::new();
    for object in &vocabulary.objects.declared {
        by_type.entry(Name::new(type_of(object))).or_default().push(&object.name);
    }
    let mut lines = vec!["Objects by type:".to_owned()];
    for (kind, objects) in by_type {
        let above = vocabulary.objects.types[objects[0]].iter().filter(|t| **t != kind && **t != "object");
        let above: String = above.map(|t| format!(" - {t}")).collect();
        let listed = listed(&objects);
        let more = (objects.len() > listed.len()).then(|| format!(" … ({} in all)", objects.len()));
        let listed = joined(listed.into_iter().map(|name| called(vocabulary, name)));
        lines.push(format!(
            "{}{above}: {listed}{}{}",
            called(vocabulary, &kind),
            more.unwrap_or_default(),
            comment(&kind)
        ));
    }
    let line = |signature: &Signature| {
        let phrases = vocabulary.phrases.iter().filter(|(of, _)| of.name == signature.name);
        let phrases: String = phrases.map(|(_, phrase)| format!(" \"{phrase}\"")).collect();
        format!("({} {}){}{phrases}", signature.name, parameters(&signature.params), comment(&signature.name))
    };
    let (fixed, fluent): (Vec<_>, Vec<_>) =
        domain.predicates.iter().partition(|p| is_static(domain, &p.name));
    let functions = Vec::from_iter(&domain.functions);
    for (title, all) in
        [("Predicates:", fluent), ("Predicates that no action changes:", fixed), ("Functions:", functions)]
    {
        lines.extend((!all.is_empty()).then(|| title.to_owned()));
        lines.extend(all.into_iter().map(line));
    }
    lines.push("Actions, with the actor first:".to_owned());
    for (at, action) in domain.actions.iter().enumerate() {
        let body = (at < MOST_ACTIONS).then(|| body(action));
        let text = format!("({} {}){}", action.name, parameters(&action.params), body.unwrap_or_default());
        lines.push(format!("{}{}", joined(text.split_whitespace()), comment(&action.name)));
    }
    lines.extend(vocabulary.time_unit.map(|unit| format!("A unit of time is {} s.", unit.as_secs_f64())));
    lines
}

/// The world without its state and its map, and what each robot can do.
pub fn with_abilities(request: &WorldRequest<'_>) -> Vec<String> {
    let (vocabulary, distinction) = (request.vocabulary, Distinction::of(request));
    let lines =
        described(vocabulary, &|objects| distinction.listed(objects), &|it| without_map(it, vocabulary));
    [lines, abilities(vocabulary)].concat()
}

/// Robots with the same actions share a line.
fn abilities(vocabulary: &Vocabulary) -> Vec<String> {
    let mut robots: BTreeMap<String, Vec<&Name>> = BTreeMap::new();
    for robot in &vocabulary.robots {
        let actions = vocabulary.domain.actions.iter().filter(|action| {
            vocabulary.can(robot, &action.name)
                && action.params.first().is_some_and(|actor| vocabulary.fits(robot, actor))
        });
        robots.entry(joined(actions.map(|action| &action.name))).or_default().push(robot);
    }
    let lines = robots.into_iter().map(|(actions, robots)| format!("{}: {actions}", joined(robots)));
    std::iter::once("Robots and their actions:".to_owned()).chain(lines).collect()
}
