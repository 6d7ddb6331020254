//! Finds the goals of a chat model that the instruction has no words for, and the words for what the world lacks.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use lamma_chat::probability::{CONFIDENT, FORCED, Probabilities};
use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::commands::{Command, Kind};
use super::coverage::texts_in_force;
use super::cues;
use super::prompt::Prompt;
use super::verbs::is_said;
use super::verification::Trust;
use super::wording::{Wording, objects};
use crate::Note;
use crate::prompting::doubts::TRANSLATED;
use crate::reading::assumption::Assumption;
use crate::text::language::foreign;
use crate::world::Meaning;
use crate::world::completeness::{interpreted, not_requested, occurrences};
use crate::world::dialogue::reader::understood;
use crate::world::effects::literals;

/// A mismatch between the words of an instruction and the goals of an answer.
pub enum Unrequested {
    /// The answer quotes words that the instruction lacks.
    Quotation(String),
    /// A phrase matches nothing in the world.
    Phrase(String),
    /// A clause has no words for one of its goals.
    Goal { clause: String, goal: Condition },
}

impl Unrequested {
    fn goal(clause: &str, goal: &Condition) -> Self {
        Self::Goal { clause: clause.to_owned(), goal: goal.clone() }
    }

    /// As an objection to the answer.
    pub fn doubt(&self) -> String {
        match self {
            Self::Quotation(words) => format!("the instruction does not contain \"{words}\""),
            Self::Phrase(words) => {
                format!("nothing in this world matches \"{words}\", so that may be impossible")
            }
            Self::Goal { clause, goal } => not_requested(clause, goal),
        }
    }

    /// As a note on an answer that is carried out.
    pub fn assumption(&self) -> String {
        match self {
            Self::Quotation(words) => format!("the chat model added \"{words}\""),
            Self::Phrase(words) => {
                format!(
                    "the chat model guessed the meaning of \"{words}\", which is not a name in this world"
                )
            }
            Self::Goal { clause, goal } => interpreted(clause, goal),
        }
    }
}

impl Prompt<'_> {
    /// The answer has the names and numbers `used`, and lists the words `unused`.
    pub(super) fn unrequested(
        &self,
        meaning: &Meaning,
        used: &BTreeSet<Name>,
        unused: &[String],
        trust: Trust,
    ) -> Vec<Unrequested> {
        let (request, named) = (self.request, &self.named.objects);
        let mut by_clause: BTreeMap<&str, Vec<&Condition>> = BTreeMap::new();
        meaning.steps.iter().for_each(|step| by_clause.entry(&step.text).or_default().push(&step.goal));
        let (mut found, mut unread) = (Vec::new(), Vec::new());
        for (clause, goals) in by_clause {
            if occurrences(clause, request.instruction).is_empty() {
                // A server that enforces no schema lets the model reword a clause, which does no harm by itself.
                if request.vocabulary.objects_named(request.facts, clause).is_subset(named) {
                    unread.extend(goals);
                } else {
                    found.push(Unrequested::Quotation(clause.to_owned()));
                }
            } else if goals.iter().any(|goal| objects(goal).any(|object| !named.contains(object)))
                && let Some(plain) = self.grammars_reading(clause)
            {
                found.extend(beyond(&plain, &goals, named).map(|goal| Unrequested::goal(clause, goal)));
            } else {
                unread.extend(goals);
            }
        }
        let by_words = self.doubts_by_words(meaning, &unread, used, unused);
        let is_paraphrase = trust == Trust::Verified && Wording::new(self).may_paraphrase(&unread);
        // Where the grammar accounts for every word, none is for something absent.
        if !by_words.is_empty() && !is_paraphrase && self.grammars_reading(request.instruction).is_none() {
            found.extend(by_words);
        }
        found
    }

    /// No words check a translation or an unknown verb, so the model must be surer of these.
    pub(super) fn needed_probability(&self, entry: &str, trust: Trust) -> f64 {
        match self.goals.parse(entry) {
            Some(_) if trust == Trust::Verified => 0.0,
            Some((command, _)) if self.is_foreign || self.is_unsaid_work(command) => CONFIDENT,
            None if self.has_words_for(entry) => 0.0,
            _ => FORCED,
        }
    }

    pub(super) fn is_unsaid_work(&self, command: &Command) -> bool {
        command.kind == Kind::Work && !is_said(command, &self.goals.vocabulary, self.request.instruction)
    }

    /// The note on a model's own choice for "two of the totes". A proof about those two is none about the instruction.
    pub(super) fn open_choice(&self, meaning: &Meaning) -> Option<Note> {
        let (_, words) = cues::count(&self.mentions, self.request.instruction)?;
        let is_noted = meaning.assumptions.iter().any(|note| note.kind == Some(Assumption::OpenChoice));
        let has_chosen =
            meaning.steps.iter().any(|step| matches!(step.goal, Condition::Atom(_) | Condition::Not(_)));
        (has_chosen && !is_noted)
            .then(|| Assumption::OpenChoice.note(format!("the chat model chose the objects for \"{words}\"")))
    }

    /// The note on a translation, or on work for which the instruction has no known word. For a small model, reliable
    /// probabilities show whether the schema has forced that work.
    pub(super) fn unchecked(&self, meaning: &Meaning, probabilities: &Probabilities) -> Option<String> {
        let text = self.request.instruction;
        let verb = || Some(&self.wanted(meaning).find(|it| self.is_unsaid_work(it))?.verb);
        let note = match self.profile.is_large() {
            true if foreign(text).is_some() => TRANSLATED.to_owned(),
            true => format!("\"{}\" is how the chat model interpreted the request", verb()?),
            false if probabilities.is_reliable() => return None,
            false => format!(
                "\"{}\" is how the chat model interpreted the request, and the server returned no \
                 probabilities to verify it",
                verb()?
            ),
        };
        self.grammars_reading(text).is_none().then_some(note)
    }

    /// The commands for which a meaning has goals.
    pub(super) fn wanted(&self, meaning: &Meaning) -> impl Iterator<Item = &Command> {
        let all = Vec::from_iter(meaning.steps.iter().flat_map(|step| literals(&step.goal)));
        let commands = self.goals.commands.iter().map(|(command, _)| command);
        commands.filter(move |command| all.iter().any(|goal| command.asks_for(*goal)))
    }

    fn grammars_reading(&self, text: &str) -> Option<Meaning> {
        if self.is_scored { None } else { understood(self.request, text) }
    }

    fn doubts_by_words(
        &self,
        meaning: &Meaning,
        goals: &[&Condition],
        used: &BTreeSet<Name>,
        unused: &[String],
    ) -> Vec<Unrequested> {
        let (wording, text) = (Wording::new(self), self.request.instruction);
        let quantities = used.iter().filter_map(|it| it.as_str().parse().ok()).collect();
        let mut absent = wording.absent(&quantities);
        // The user's answer to a question may say what was meant.
        if texts_in_force(self.request) != [text] {
            absent.clear();
        }
        let stray = wording.unsupported(goals, absent.is_empty());
        let listed = Vec::from_iter(unused.iter().flat_map(|words| occurrences(words, text)));
        let is_listed =
            |bytes: &Range<usize>| listed.iter().any(|it| it.start < bytes.end && bytes.start < it.end);
        absent.retain(|it| it.is_certain && !is_listed(&it.bytes));
        let mut found =
            Vec::from_iter(absent.into_iter().map(|it| Unrequested::Phrase(text[it.bytes].to_owned())));
        let stray = meaning.steps.iter().find(|step| Some(&step.goal) == stray);
        found.extend(stray.map(|step| Unrequested::goal(&step.text, &step.goal)));
        found
    }
}

/// The first goal about an object that is neither in the grammar's `plain` reading of its clause nor named.
fn beyond<'g>(plain: &Meaning, goals: &[&'g Condition], named: &BTreeSet<Name>) -> Option<&'g Condition> {
    let asked = BTreeSet::from_iter(plain.steps.iter().flat_map(|step| objects(&step.goal)).chain(named));
    let is_open = !plain.assumptions.is_empty()
        || plain.steps.iter().any(|it| matches!(it.goal, Condition::Exists(..)));
    goals.iter().copied().find(|goal| !is_open && objects(goal).any(|object| !asked.contains(object)))
}
