//! Builds the prompt with which a chat model reads an instruction in any PDDL world: the answer's format, the world's
//! commands and objects, the state, examples and the instruction.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use lamma_pddl::Name;
use lamma_pddl::ast::TypedName;
use serde_json::{Value, json};

use super::commands::{Kind, is_quantity};
use super::goals::Goals;
use super::objects::{Distinction, joined, shown, type_of};
use super::state::{ShownState, StateView, grouped};
use super::{cues, domain};
use crate::prompting::order;
use crate::prompting::profile::Profile;
use crate::text::language::foreign;
use crate::world::built_in::grammar::mentions::{Mention, Sense, mentions};
use crate::world::built_in::grammar::modifiers::modifiers;
use crate::world::built_in::grammar::{self, Named};
use crate::world::completeness::negations::{self, Negation};
use crate::world::meaning::WorldRequest;
use crate::world::words::stems;

/// The most objects that the prompt lists as named by the instruction.
pub const MOST_NAMED: usize = 60;

const TASK: &str = r#"A person tells a robot team what is wanted, in any language and in any words, perhaps by naming a problem. Translate that into the commands below. Give only the commands that are asked for; the robots work out the rest. Say "impossible" if no command or object has that meaning. Answer with JSON."#;

// A small model that is told of these entries writes them for plain requests too. So its schema describes them, and its
// prompt does only if the instruction has words for them.
pub const EXTENT: &str = r#"For words that repeat the mission or make its robots stay, give the commands once, and add {"text": WORDS, "kind": "again", "times" or "stay", "value": a count, seconds, or null for no end}."#;
pub const CONDITIONS: &str = r#"A command may be {"pddl": CONDITION}, such as (imply TRUE-NOW GOAL). {"always": COMMAND} must stay so, and {"never": COMMAND} must not happen."#;

const ALLOCATE: &str = r#"Give each command "allocated": the robots that are to do it. Choose robots that have the actions and meet their conditions, so that the team finishes soonest."#;

/// A text that is no goal, with the entry that it stands for.
pub type Modifier = (String, Value);

/// The prompt for one instruction.
pub struct Prompt<'a> {
    pub request: &'a WorldRequest<'a>,
    pub named: Named,
    pub mentions: Vec<Mention>,
    pub negations: Vec<Negation>,
    /// The instruction is not in English.
    pub is_foreign: bool,
    pub goals: Goals,
    /// The texts that an answer may have beside the goals.
    pub modifiers: Vec<Modifier>,
    /// Whether the model also chooses the robots for each sub-goal.
    pub allocates: bool,
    /// The model is scored alone, so the grammar's reading has no part in the checks.
    pub is_scored: bool,
    pub profile: Profile,
}

pub(super) fn signature(name: &Name, params: &[TypedName]) -> String {
    format!("({name} {})", joined(params.iter().map(type_of)))
}

impl<'a> Prompt<'a> {
    pub fn new(request: &'a WorldRequest<'a>, allocates: bool, is_scored: bool, profile: Profile) -> Self {
        let mut named = grammar::named(request);
        // The grammar takes "pH" for two words.
        let mixed = request.instruction.split(|c: char| !c.is_alphabetic()).filter(|it| stems(it).len() > 1);
        named.objects.extend(mixed.filter_map(|it| {
            Some(request.vocabulary.objects.types.get_key_value(&Name::new(it))?.0.clone())
        }));
        let mentions = mentions(request);
        let goals = Goals::new(request, &named.objects, &mentions);
        let is_english = |it: &Mention| it.word.is_a("function") || it.is_verb;
        let prompt = Self {
            request,
            is_foreign: foreign(request.instruction).is_some() || !mentions.iter().any(is_english),
            mentions,
            negations: negations::find(request.instruction, &|text| {
                request.vocabulary.objects_named(request.facts, text)
            }),
            modifiers: Vec::new(),
            goals,
            named,
            allocates,
            is_scored,
            profile,
        };
        Self { modifiers: prompt.offered_modifiers(), ..prompt }
    }

    pub(crate) fn state_view(&self) -> StateView<'_> {
        StateView { request: self.request, named: &self.named.objects, profile: self.profile }
    }

    pub(super) fn names_in(&self, text: &str) -> BTreeSet<Name> {
        self.request.vocabulary.objects_named(self.request.facts, text)
    }

    /// Whether the instruction has an object's name, or a part of it.
    pub(super) fn is_named(&self, object: &Name) -> bool {
        self.named.objects.contains(object)
            || self.mentions.iter().any(|it| matches!(&it.sense, Sense::Label(all) if all.contains(object)))
    }

    /// The names that follow one of some words in the instruction, each with the bytes of that word.
    pub(super) fn names_after(&self, list: &str) -> Vec<(Range<usize>, BTreeSet<Name>)> {
        let mentions = Vec::from_iter(self.mentions.iter().filter(|it| !it.word.is("the")));
        let pairs = mentions.windows(2).filter(|pair| pair[0].word.is(list) && pair[1].sense == Sense::Name);
        pairs
            .map(|pair| {
                (pair[0].bytes.clone(), self.names_in(&self.request.instruction[pair[1].bytes.clone()]))
            })
            .collect()
    }

    /// What changes least comes first, so that servers can cache it. But the examples follow a whole state: with that between them
    /// and the instruction, a small model forgets their form.
    pub fn messages(&self, objections: &[String]) -> Vec<Value> {
        let is_large = self.profile.is_large();
        let mut lines = if is_large { self.full_format() } else { vec![TASK.to_owned()] };
        if self.allocates {
            lines.push(ALLOCATE.to_owned());
            lines.extend(is_large.then(|| {
                r#"Write such a command as {"goal": COMMAND, "allocated": [ROBOT, …]}."#.to_owned()
            }));
            lines.extend(domain::with_abilities(self.request));
        }
        lines.push(format!("\nCommands:\n{}\n", self.commands().join("\n")));
        lines.extend(self.objects());
        lines.extend(self.jobs());
        let vocabulary = self.request.vocabulary;
        let state = self.state_view();
        for term in vocabulary.domain.predicates.iter().chain(&vocabulary.domain.functions) {
            lines.extend(
                vocabulary.comments.get(&term.name).map(|comment| format!("{} ; {comment}", term.name)),
            );
        }
        lines.push(String::new());
        let ShownState { constant, present, is_partial } =
            state.facts(&|entries| grouped(entries, vocabulary));
        lines.extend(constant);
        lines.extend((!is_partial).then(|| present.clone()));
        let mut messages = vec![json!({"role": "system", "content": lines.join("\n")})];
        for (text, steps) in self.examples() {
            // With these spaces, a command begins a token.
            let steps = Vec::from_iter(steps.as_array().into_iter().flatten().map(order::text)).join(", ");
            messages.push(json!({"role": "user", "content": format!("Instruction: {text}")}));
            let unused = if is_large { r#", "unused": []"# } else { "" };
            messages
                .push(json!({"role": "assistant", "content": format!("{{\"steps\": [{steps}]{unused}}}")}));
        }

        let mut said =
            Vec::from_iter(is_partial.then_some(present).into_iter().chain(self.question(&state))).join("\n");
        said.extend(objections.iter().map(|why| format!("\nYour last answer cannot be achieved: {why}")));
        messages.push(json!({"role": "user", "content": said}));
        messages
    }

    /// The instruction, after what the model is told for it alone.
    fn question(&self, state: &StateView<'_>) -> Vec<String> {
        let WorldRequest { vocabulary, instruction, .. } = *self.request;
        let is_small = !self.profile.is_large();
        let mut lines = if !is_small || self.allocates || cues::speaks_of_distance(instruction) {
            state.surroundings()
        } else {
            Vec::new()
        };
        if is_small && vocabulary.is_for_standing_team && !modifiers(instruction).is_empty() {
            lines.push(EXTENT.to_owned());
        }
        if is_small && cues::has_condition(instruction) {
            lines.push(format!("{CONDITIONS} {}", self.terms()));
        }
        let said = stems(instruction);
        let named = self.named.objects.iter().map(|name| shown(vocabulary, name));
        let renamed =
            joined(named.filter(|it| !stems(it).iter().all(|stem| said.contains(stem))).take(MOST_NAMED));
        lines.extend((!renamed.is_empty()).then(|| format!("Named: {renamed}")));
        lines.push(format!("Instruction: {instruction}"));
        lines
    }

    /// What PDDL conditions may use.
    pub(super) fn terms(&self) -> String {
        let domain = &self.goals.vocabulary.domain;
        let terms = domain.predicates.iter().chain(&domain.functions);
        format!("PDDL terms: {}", joined(terms.map(|it| signature(&it.name, &it.params))))
    }

    fn commands(&self) -> Vec<String> {
        let vocabulary = self.request.vocabulary;
        let mut lines = Vec::new();
        for (command, _) in &self.goals.commands {
            let phrases = vocabulary
                .phrases
                .iter()
                .filter(|(of, _)| command.value && of.name == command.atom.predicate);
            let phrases: String = phrases.map(|(_, phrase)| format!(" ; for \"{phrase}\"")).collect();
            let (predicate, not) = (&command.atom.predicate, if command.value { "" } else { "not " });
            // A verb such as "scan" does not tell that it leads to "logged".
            let is_plain = command.kind != Kind::Work
                || stems(&command.verb).iter().any(|it| stems(&command.result()).contains(it));
            let result = vocabulary
                .comments
                .get(predicate)
                .filter(|_| command.status().is_none())
                .cloned()
                .unwrap_or(command.result());
            let result = if is_plain { String::new() } else { format!(" ; result: {not}{result}") };
            lines.push(command.form() + &phrases + &domain::comment(vocabulary, &command.source) + &result);
        }
        let domain = &self.goals.vocabulary.domain;
        for function in domain.functions.iter().filter(|it| is_quantity(domain, &it.name)) {
            let types = joined(function.params.iter().map(type_of)).to_uppercase();
            lines.push(format!("set {types} {} to NUMBER", function.name));
        }
        lines
    }

    /// A line for the objects of each type, which also has the types of the slots that they fit.
    fn objects(&self) -> Vec<String> {
        let vocabulary = &self.goals.vocabulary;
        let slots =
            Vec::from_iter(self.goals.commands.iter().flat_map(|(it, _)| &it.slots).map(|(_, param)| param));
        let mut by_types: BTreeMap<Vec<&str>, Vec<&Name>> = BTreeMap::new();
        for object in &vocabulary.objects.declared {
            let fitting = slots.iter().copied().filter(|param| vocabulary.fits(&object.name, param));
            let mut types = Vec::from_iter(fitting.chain([object]).map(type_of));
            types.sort_unstable();
            types.dedup();
            by_types.entry(types).or_default().push(&object.name);
        }
        let with_others = |own: String, name: &Name| {
            let others =
                Vec::from_iter(vocabulary.spellings(name).filter(|it| !it.eq_ignore_ascii_case(&own)));
            if others.is_empty() { own } else { format!("{own} ({})", others.join(", ")) }
        };
        let distinction = Distinction::of(self.request);
        let line = |(types, objects): (Vec<&str>, Vec<&Name>)| {
            let comments: String =
                types.iter().map(|it| domain::comment(vocabulary, &Name::new(it))).collect();
            let types = Vec::from_iter(types.iter().map(|it| with_others(it.to_uppercase(), &Name::new(it))));
            let listed = distinction.listed(&objects).into_iter();
            let mut listed =
                Vec::from_iter(listed.map(|it| with_others(shown(vocabulary, it).to_owned(), it)));
            listed.extend((objects.len() > listed.len()).then(|| format!("… ({} in all)", objects.len())));
            format!("{}: {}{comments}", types.join(", "), listed.join(", "))
        };
        by_types.into_iter().map(line).collect()
    }
}
