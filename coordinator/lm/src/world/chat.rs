//! Asks a chat model for PDDL goals. Prompt and schema are derived from the world, and the PDDL checker's diagnostics
//! go back to the model for repair.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, Condition, Problem, Signature, Term, TypedName};
use lamma_pddl::{Name, Report, Source, check_problem, parse_condition};
use serde::Deserialize;
use serde_json::{Value, json};

use super::effects::{achievable, literals};
use super::matcher::mentions::Index;
use super::meaning::{Draft, Interpretation, WorldRequest};
use super::vocabulary::Vocabulary;
use super::words::words;
use crate::answer::json_part;
use crate::schema::object;

/// The prompt lists this many objects of each type, besides those that the instruction names.
const OBJECTS_PER_TYPE: usize = 12;
const MOST_NAMED: usize = 60;
const MOST_FACTS: usize = 40;

const TASK: &str = r#"Translate the instruction into goals for a robot team. Say what shall be true, not which actions to take. Answer with JSON, one step for each clause:
{"steps": [{"text": CLAUSE, "then": false, "goal": [FACT], "never": [], "robots": []}], "unclear": []}
FACT is {"predicate": NAME, "args": [OBJECT], "value": true}. An argument may be "all TYPE" or "any TYPE". Anything else is {"pddl": CONDITION}.
"then": true if the step waits for the steps before it. "never": facts that must not be brought about. "robots": only those that the instruction names for the step.
"unclear": clauses that are questions, or ask for something that this world lacks."#;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Wire {
    steps: Vec<WireStep>,
    #[serde(default)]
    unclear: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct WireStep {
    text: String,
    then: bool,
    goal: Vec<Fact>,
    never: Vec<Fact>,
    robots: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Fact {
    predicate: String,
    args: Vec<String>,
    value: Option<bool>,
    pddl: Option<String>,
}

/// The prompt for one instruction.
pub struct Prompt<'a> {
    request: &'a WorldRequest<'a>,
    named: BTreeSet<Name>,
}

fn joined<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(" ")
}

impl<'a> Prompt<'a> {
    pub fn new(request: &'a WorldRequest<'a>) -> Self {
        let items =
            Index::new(request.vocabulary, request.facts).items(&words(request.instruction), |_| false);
        let mentions = items
            .into_iter()
            .filter_map(|(_, mention)| mention)
            .filter(|m| !m.by_type || m.objects.len() == 1);
        Self { request, named: mentions.flat_map(|mention| mention.objects).collect() }
    }

    fn fluents(&self) -> impl Iterator<Item = &Signature> {
        let domain = &self.request.vocabulary.domain;
        domain
            .predicates
            .iter()
            .filter(|p| [true, false].iter().any(|value| achievable(domain, &p.name, *value)))
    }

    fn by_type(&self) -> BTreeMap<Name, Vec<&Name>> {
        let mut all: BTreeMap<Name, Vec<&Name>> = BTreeMap::new();
        for object in &self.request.vocabulary.objects {
            all.entry(object.types.first().cloned().unwrap_or(Name::new("object")))
                .or_default()
                .push(&object.name);
        }
        all
    }

    /// The world comes first and does not depend on the instruction, so that servers can cache it.
    pub fn messages(&self, objections: &[String]) -> Vec<Value> {
        let vocabulary = self.request.vocabulary;
        let called = |name: &Name| vocabulary.spellings(name).collect::<Vec<_>>().join("/");
        let comment =
            |name: &Name| vocabulary.comments.get(name).map(|text| format!(" ; {text}")).unwrap_or_default();
        let mut lines = vec!["Objects by type:".to_owned()];
        for (kind, objects) in self.by_type() {
            let above = joined(
                vocabulary.types[objects[0]]
                    .iter()
                    .filter(|t| **t != kind && **t != "object")
                    .map(|t| format!("- {t}")),
            );
            let listed = joined(objects.iter().take(OBJECTS_PER_TYPE).map(|name| called(name)));
            let more = if objects.len() > OBJECTS_PER_TYPE {
                format!(" … ({} in all)", objects.len())
            } else {
                String::new()
            };
            lines.push(format!("{} {above}: {listed}{more}{}", called(&kind), comment(&kind)));
        }
        lines.push("Predicates and functions:".to_owned());
        for signature in self.fluents().chain(&vocabulary.domain.functions) {
            let params = joined(
                signature
                    .params
                    .iter()
                    .map(|p| format!("?{} - {}", p.name, p.types.first().map_or("object", Name::as_str))),
            );
            let phrases = vocabulary.phrases.iter().filter(|(of, _)| of.name == signature.name);
            let phrases = joined(phrases.map(|(_, phrase)| format!(" \"{phrase}\"")));
            lines.push(format!("({} {params}){}{phrases}", signature.name, comment(&signature.name)));
        }
        let mut messages =
            vec![json!({"role": "system", "content": format!("{}\n\n{TASK}", lines.join("\n"))})];
        for text in vocabulary.examples(self.request.facts).iter().take(3) {
            let request = WorldRequest { instruction: text, ..*self.request };
            let Interpretation::Understood(meaning) = super::matcher::interpret(&request) else { continue };
            let fact = |(atom, value): (&Atom, bool)| json!({"predicate": atom.predicate.as_str(), "args": atom.args.iter().map(Term::to_string).collect::<Vec<_>>(), "value": value});
            let goal: Vec<Value> =
                meaning.steps.iter().flat_map(|step| literals(&step.goal)).map(fact).collect();
            let answer = json!({"steps": [{"text": text, "then": false, "goal": goal, "never": [], "robots": []}], "unclear": []});
            messages.push(json!({"role": "user", "content": format!("Instruction: {text}")}));
            messages.push(json!({"role": "assistant", "content": crate::order::text(&answer)}));
        }
        let facts: Vec<_> = self
            .request
            .facts
            .iter()
            .filter(|fact| fact.args.iter().any(|arg| self.named.contains(arg)))
            .collect();
        let mut said = format!(
            "Named: {}\nTrue now{}: {}\nInstruction: {}",
            joined(self.named.iter().take(MOST_NAMED).map(called)),
            if facts.len() > MOST_FACTS { " (incomplete)" } else { "" },
            joined(facts.iter().take(MOST_FACTS)),
            self.request.instruction
        );
        said.extend(objections.iter().map(|why| format!("\nYour last answer cannot be achieved: {why}")));
        messages.push(json!({"role": "user", "content": said}));
        messages
    }

    pub fn schema(&self) -> Value {
        let (text, flag) = (json!({"type": "string"}), json!({"type": "boolean"}));
        let list = |item: &Value| json!({"type": "array", "items": item});
        let (vocabulary, mut argument) = (self.request.vocabulary, text.clone());
        if self.by_type().values().all(|objects| objects.len() <= OBJECTS_PER_TYPE) {
            let quantified = vocabulary
                .domain
                .types
                .iter()
                .flat_map(|t| [format!("all {}", t.name), format!("any {}", t.name)]);
            argument["enum"] = vocabulary.types.keys().map(Name::to_string).chain(quantified).collect();
        }
        let predicates: Vec<&str> = self.fluents().map(|predicate| predicate.name.as_str()).collect();
        let atom = object(
            json!({"predicate": {"type": "string", "enum": predicates}, "args": list(&argument), "value": flag}),
        );
        let forms: Vec<Value> = (!predicates.is_empty())
            .then_some(atom)
            .into_iter()
            .chain([object(json!({"pddl": text}))])
            .collect();
        let facts = list(&json!({"$ref": "#/$defs/fact"}));
        let step =
            object(json!({"text": text, "then": flag, "goal": facts, "never": facts, "robots": list(&text)}));
        let mut schema = object(json!({"steps": list(&step), "unclear": list(&text)}));
        schema["$defs"] = json!({"fact": {"anyOf": forms}});
        schema
    }

    /// The meaning of an answer, or what is wrong with it.
    pub fn read(&self, answer: &str) -> Result<Interpretation, Vec<String>> {
        let vocabulary = self.request.vocabulary;
        let body = json_part(answer).ok_or_else(|| vec!["the answer holds no JSON object".to_owned()])?;
        let wire: Wire =
            serde_json::from_str(body).map_err(|error| vec![format!("not the format asked for: {error}")])?;
        let (mut draft, mut errors) = (Draft::default(), Vec::new());
        for step in &wire.steps {
            // A robot that only the model has thought of binds nobody.
            let robots = step.robots.iter().filter_map(|robot| self.named.get(&Name::new(robot)));
            let robots: Vec<Name> =
                robots.filter(|robot| vocabulary.robots.contains(robot)).cloned().collect();
            if step.then {
                draft.then();
            }
            if step.goal.is_empty() && step.never.is_empty() {
                draft.meaning.assumptions.push(format!("\"{}\" asks for nothing", step.text));
            }
            for (fact, wanted) in
                step.goal.iter().map(|f| (f, true)).chain(step.never.iter().map(|f| (f, false)))
            {
                match checked(&fact.pddl(), vocabulary) {
                    Ok(goal) if wanted => {
                        draft.want(&step.text, expanded(goal, vocabulary), &robots, vocabulary)
                    }
                    Ok(goal) => draft.forbid(&step.text, &goal, &robots, vocabulary),
                    Err(found) => errors.extend(found),
                }
            }
        }
        draft.gaps.extend(
            wire.unclear.iter().map(|clause| format!("\"{clause}\" (unclear to the language model)")),
        );
        if errors.is_empty() { Ok(draft.finish(self.request.assume, String::new)) } else { Err(errors) }
    }
}

impl Fact {
    fn pddl(&self) -> String {
        if let Some(text) = &self.pddl {
            return text.clone();
        }
        let args = self.args.iter().enumerate();
        let is_variable = |arg: &str| arg.starts_with("all ") || arg.starts_with("any ");
        let terms = joined(
            args.clone().map(|(at, arg)| if is_variable(arg) { format!("?x{at}") } else { arg.clone() }),
        );
        let mut text = format!("({} {terms})", self.predicate);
        if self.value == Some(false) {
            text = format!("(not {text})");
        }
        for (word, quantifier) in [("any ", "exists"), ("all ", "forall")] {
            for (at, kind) in args.clone().filter_map(|(at, arg)| Some((at, arg.strip_prefix(word)?))) {
                text = format!("({quantifier} (?x{at} - {kind}) {text})");
            }
        }
        text
    }
}

fn checked(text: &str, vocabulary: &Vocabulary) -> Result<Condition, Vec<String>> {
    let errors = |report: Report| -> Vec<String> {
        report
            .errors()
            .map(|error| {
                format!("{text}: {}; {}", error.message, error.help.as_deref().unwrap_or("correct it"))
            })
            .collect()
    };
    let domain = &vocabulary.domain;
    let objects =
        vocabulary.objects.iter().filter(|object| domain.constants.iter().all(|c| c.name != object.name));
    let problem = Problem {
        name: Name::new("instruction"),
        domain: domain.name.clone(),
        objects: objects.cloned().collect(),
        init: Vec::new(),
        goal: parse_condition(text).map_err(errors)?,
        metric: None,
    };
    let found = errors(check_problem(domain, &problem, &Source::new("goal", text)));
    if found.is_empty() { Ok(problem.goal) } else { Err(found) }
}

/// Writes an outer `forall` over one literal out, so that each object is a sub-goal that can be allocated.
fn expanded(goal: Condition, vocabulary: &Vocabulary) -> Condition {
    fn bound(body: &Condition, variable: &TypedName, object: &Name) -> Option<Condition> {
        Some(match body {
            Condition::Not(inner) => Condition::Not(Box::new(bound(inner, variable, object)?)),
            Condition::Exists(own, inner) if own.iter().all(|own| own.name != variable.name) => {
                Condition::Exists(own.clone(), Box::new(bound(inner, variable, object)?))
            }
            Condition::Atom(atom) => {
                let mut atom = atom.clone();
                let uses = atom
                    .args
                    .iter_mut()
                    .filter(|term| matches!(term, Term::Variable(name) if *name == variable.name));
                uses.for_each(|term| *term = Term::Constant(object.clone()));
                Condition::Atom(atom)
            }
            _ => return None,
        })
    }
    let Condition::Forall(variables, body) = &goal else { return goal };
    let [variable] = variables.as_slice() else { return goal };
    let parts: Option<Vec<_>> =
        vocabulary.values(variable).map(|object| bound(body, variable, object)).collect();
    parts.map_or(goal, Condition::And)
}
