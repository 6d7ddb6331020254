//! Builds the prompt with which a chat model reads an instruction in any PDDL world: the answer's format, the
//! domain, the state, examples and the instruction. A *glossary* here is a draft of the `[names]` and
//! `[phrases]` of `world.toml`. The prompt that asks for one also takes its description of the domain from
//! here.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Signature, Term, TypedName};
use serde_json::{Value, json};

use super::examples::examples;
use super::objects::{Distinction, joined, type_of};
use super::state::{ShownState, StateView};
use crate::world::effects::{is_static, literals, movement};
use crate::world::grammar::{self, Named};
use crate::world::meaning::WorldRequest;
use crate::world::vocabulary::Vocabulary;

/// A schema, and the prompt for a glossary, list this many objects of each type.
pub const OBJECTS_PER_TYPE: usize = 40;
/// The most objects that the prompt lists as named by the instruction.
const MOST_NAMED: usize = 60;
/// Only this many actions are shown with their conditions and effects, which bounds the prompt's length.
const MOST_ACTIONS: usize = 40;

const TASK: &str = r#"Translate the instruction into a mission for a robot team: what shall be true, not which actions to take. Answer with JSON.
"steps": one for each clause that asks for work, with its words, its goals, the numbers of the earlier steps that it comes "after", the "robots" that it names, and its deadline in units of time.
A goal is "PREDICATE OBJECT OBJECT", may begin with "not", and may have "all TYPE" or "any TYPE" for an object. It is "impossible" if this world lacks the object or the work. Only where needed: {"count": N, "of": [GOAL]}, or {"pddl": CONDITION} such as (>= (f x) 90) or (imply TRUE-NOW GOAL).
"never": what the instruction forbids, as facts, or as actions {"action": NAME, "args": [OBJECT]} without the actor; "*" is any.
The rest is mostly empty. "always": what must stay true. "extent": {"text": WORDS, "kind": "again", "times" or "stay", "value": a count, seconds, or null for no end}, with the steps of one turn. "unclear": questions, reports and ambiguous clauses. "unused": named objects, negations and times that rightly lead to nothing."#;
pub const ALLOCATE: &str = r#"Also give each step "allocated": the robots that are to do it. Choose robots that have the actions and meet their conditions, so that the team finishes soonest."#;

/// The prompt for one instruction.
pub struct Prompt<'a> {
    pub request: &'a WorldRequest<'a>,
    pub named: Named,
    /// Whether the model also chooses the robots for each sub-goal.
    pub allocates: bool,
    /// The model is scored alone, so the grammar's reading has no part in the checks.
    pub is_scored: bool,
}

fn parameters(params: &[TypedName]) -> String {
    joined(params.iter().map(|param| format!("?{} - {}", param.name, type_of(param))))
}

fn called(vocabulary: &Vocabulary, name: &Name) -> String {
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
    let comment =
        |name: &Name| vocabulary.comments.get(name).map(|text| format!(" ; {text}")).unwrap_or_default();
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

impl<'a> Prompt<'a> {
    pub fn new(request: &'a WorldRequest<'a>, allocates: bool, is_scored: bool) -> Self {
        Self { request, named: grammar::named(request), allocates, is_scored }
    }

    pub fn messages(&self, objections: &[String]) -> Vec<Value> {
        let task = if self.allocates { format!("{TASK}\n{ALLOCATE}") } else { TASK.to_owned() };
        self.messages_with(task, &examples(self.request, self.allocates), objections)
    }

    /// What changes least comes first, so that servers can cache it: the task, the world, the state, the instruction.
    pub fn messages_with(
        &self,
        task: String,
        examples: &[(String, Value)],
        objections: &[String],
    ) -> Vec<Value> {
        let vocabulary = self.request.vocabulary;
        let mut lines = vec![task, String::new()];
        let distinction = Distinction::of(self.request);
        lines.extend(described(vocabulary, &|objects| distinction.listed(objects), &|it| {
            without_map(it, vocabulary)
        }));
        lines.extend(self.abilities());
        let ShownState { constant, present } =
            StateView { request: self.request, named: &self.named.objects }.shown(&distinction);
        lines.extend(constant);
        let mut messages = vec![json!({"role": "system", "content": lines.join("\n")})];
        for (text, answer) in examples {
            messages.push(json!({"role": "user", "content": format!("Instruction: {text}")}));
            messages.push(json!({"role": "assistant", "content": crate::order::text(answer)}));
        }
        let named = joined(self.named.objects.iter().take(MOST_NAMED).map(|name| called(vocabulary, name)));
        let mut said = format!("{present}\nNamed: {named}\nInstruction: {}", self.request.instruction);
        said.extend(objections.iter().map(|why| format!("\nYour last answer cannot be achieved: {why}")));
        messages.push(json!({"role": "user", "content": said}));
        messages
    }

    /// Robots with the same actions share a line.
    fn abilities(&self) -> Vec<String> {
        let vocabulary = self.request.vocabulary;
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
}
