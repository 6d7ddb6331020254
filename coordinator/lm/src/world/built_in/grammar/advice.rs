//! What a question adds: readings with an unknown word replaced, how to teach that word, and sentences that work.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition, Term, TypedName};
use lamma_pddl::suggest::nearest;

use super::Parsed;
use super::frames::{Frame, Source};
use super::world::World;
use crate::Note;
use crate::reading::assumption::Assumption;
use crate::world::effects::{effects, is_feasible, literals};
use crate::world::meaning::{MOST_READINGS, Meaning, Step, step};
use crate::world::words::Word;

/// Terms are tried in the place of an unknown word only in an instruction of up to so many bytes.
const LONGEST: usize = 400;
/// Each try parses it again, so its parse must have taken little work too.
const MOST_WORK: usize = super::chart::MOST_WORK / 4;
pub const MOST_TERMS: usize = 12;
const MOST_EXAMPLES: usize = 5;
/// Objects that are tried for an example.
const MOST_TRIED: usize = 8;

impl Parsed<'_> {
    /// Whether the instruction may be parsed again with other words.
    pub(super) fn is_quick(&self) -> bool {
        self.text.len() <= LONGEST && self.work <= MOST_WORK
    }
}

impl World<'_> {
    /// The advice, and the readings that it rests on.
    pub(super) fn advice(&self, parsed: &Parsed<'_>) -> (String, Vec<Meaning>) {
        let text = parsed.text;
        let mut tokens = parsed.sentences.iter().flat_map(|(sentence, _)| &sentence.tokens);
        let unknown = tokens.find(|word| {
            (self.is_unknown(word)
                || word.is_a("sense") && !self.is_word(word) && !word.is_a("particle") && !self.is_verb(word))
                && text[word.span.clone()].eq_ignore_ascii_case(&word.text)
        });
        let (lesson, readings) = unknown.map(|word| self.lesson(parsed, word)).unwrap_or_default();
        let examples = match self.examples_of(|frame| !self.is_place_of_equipment(frame)).as_slice() {
            [] => " Give a PDDL goal with --goal.".to_owned(),
            examples => format!(" Sentences that work in this world: \"{}\".", examples.join("\", \"")),
        };
        // The jobs of the named objects are likelier than a guess at a word.
        let heads =
            parsed.sentences.iter().filter(|_| self.vocabulary.has_jobs()).flat_map(|(it, _)| it.heads());
        let named = heads.filter(|(_, group)| group.objects.len() == 1).flat_map(|(_, group)| group.objects);
        let jobs = self.open_jobs(&named.collect()).into_iter().take(MOST_READINGS).map(|job| Meaning {
            steps: vec![Step { text: job.name.clone(), ..step(job.goal.clone()) }],
            assumptions: vec![Assumption::Guessed.note(format!("the job \"{}\" is meant", job.name))],
            ..Meaning::default()
        });
        let is_listed =
            |reading: &Meaning| reading.steps.iter().all(|it| self.vocabulary.is_listed(&it.goal));
        let (listed, others): (Vec<_>, Vec<_>) = readings.into_iter().partition(is_listed);
        (format!("{lesson}{examples}"), listed.into_iter().chain(jobs).chain(others).collect())
    }

    /// The nearest term is one with which the instruction would be understood, or else one that is spelt alike.
    fn lesson(&self, parsed: &Parsed<'_>, word: &Word) -> (String, Vec<Meaning>) {
        let text = parsed.text;
        let is_quick = parsed.is_quick();
        let said = &word.text;
        let with = |term: &str| {
            let changed = format!("{}{term}{}", &text[..word.span.start], &text[word.span.end..]);
            let mut meaning = is_quick.then(|| self.sure(&changed))??;
            meaning.assumptions.push(if term.is_empty() {
                Note::remark(format!("\"{said}\" is left out"))
            } else {
                Note::remark(format!("\"{said}\" is \"{term}\""))
            });
            (!meaning.steps.is_empty()).then_some(meaning)
        };
        let ending = if word.is_plural() { "s" } else { "" };
        let singular = said.strip_suffix(ending).unwrap_or(said);
        let name = |term: &Name| {
            format!(
                " If \"{said}\" means `{term}`, say so, or add this line to world.toml under [names]: \
                 {term} = [\"{singular}\"]."
            )
        };
        let mut types =
            Vec::from_iter(self.vocabulary.domain.types.iter().map(|kind| &kind.name).take(MOST_TERMS));
        let has_robots = |kind: &Name| {
            self.vocabulary.values(&TypedName::new("x", kind.clone())).any(|it| self.is_robot(it))
        };
        types.sort_by_key(|kind| has_robots(kind));
        types.retain(|kind| !self.vocabulary.has_jobs() || !has_robots(kind));
        let as_type = Vec::from_iter(
            types.into_iter().filter_map(|kind| Some((kind, with(&format!("{kind}{ending}"))?))).take(2),
        );
        let near = nearest(said, self.objects());
        let moved = with("move");
        let lesson = match (as_type.first(), moved.as_ref().and_then(|it| literals(&it.steps[0].goal).pop()))
        {
            (Some((kind, _)), _) => name(kind),
            (None, Some((atom, true))) if atom.args.len() == 2 => format!(
                " If \"{said}\" means `{0}`, add this line to world.toml under [phrases]: \
                 {0} = [\"{said} {{0}} to {{1}}\"].",
                atom.predicate
            ),
            _ => near.map(name).unwrap_or(format!(
                " To define \"{said}\", add it to world.toml under [names] for an object or a type, or \
                 under [phrases] for a predicate."
            )),
        };
        let guesses = moved.into_iter().chain(as_type.into_iter().map(|(_, meaning)| meaning));
        (lesson, guesses.chain(near.and_then(|near| with(near.as_str()))).chain(with("")).collect())
    }

    /// Whether a frame says where something is that moves without a robot, as a lift's cabin does.
    fn is_place_of_equipment(&self, frame: &Frame) -> bool {
        let moves_by_itself = |action: &Action| {
            let actor = action.params.first().map(|actor| Term::Variable(actor.name.clone()));
            let changes = effects(&action.effect);
            let used = literals(&action.precondition).into_iter().chain(changes.iter().copied());
            changes.iter().any(|(atom, set)| *set && atom.predicate == frame.name)
                && used.flat_map(|(atom, _)| &atom.args).all(|term| Some(term) != actor.as_ref())
        };
        frame.source == Source::Location && self.vocabulary.domain.actions.iter().any(moves_by_itself)
    }

    /// One sentence for each of the first kinds of listed work, or else of the first frames, checked by reading it.
    pub(crate) fn examples(&self) -> Vec<String> {
        self.examples_of(|_| true)
    }

    fn examples_of(&self, is_wanted: impl Fn(&Frame) -> bool) -> Vec<String> {
        let listed = self.listed_examples(MOST_EXAMPLES);
        if !listed.is_empty() {
            return listed;
        }
        let can_be = |step: &Step| {
            !matches!(step.goal, Condition::Exists(..))
                && literals(&step.goal)
                    .into_iter()
                    .all(|it| is_feasible(self.vocabulary, self.facts, it, None))
        };
        let works =
            |text: &String| self.sure(text).is_some_and(|it| matches!(&it.steps[..], [step] if can_be(step)));
        let example = |frame: &Frame| {
            let values: Vec<&Name> =
                frame.params.iter().map(|it| self.vocabulary.values(it).last()).collect::<Option<_>>()?;
            let verb = Vec::from_iter(
                frame.words.iter().filter(|it| frame.keys.contains(it)).map(|word| word.text.as_str()),
            )
            .join(" ");
            match (frame.source, values.as_slice()) {
                (Source::Location, [_, place])
                    if !crate::world::effects::is_static(&self.vocabulary.domain, &frame.name) =>
                {
                    // The last of them may be fixed to the ground.
                    let things =
                        Vec::from_iter(self.vocabulary.values(&frame.params[0]).filter(|it| it != place));
                    things
                        .iter()
                        .rev()
                        .take(MOST_TRIED)
                        .map(|what| format!("move {what} to {place}"))
                        .find(works)
                }
                (Source::Action, [actor, rest @ ..]) if !frame.words.iter().any(|word| word.is_a("move")) => {
                    // A robot is charged, but it is the pallet that is hoisted.
                    let is_about_actor = frame.literals.iter().all(|(atom, set)| !set || atom.args.len() < 2);
                    rest.iter()
                        .chain(is_about_actor.then_some(actor))
                        .map(|object| format!("{verb} {object}"))
                        .find(works)
                }
                _ => None,
            }
        };
        let mut seen = BTreeSet::new();
        let frames = self.frames.iter().filter(|frame| is_wanted(frame));
        frames.filter_map(example).filter(|text| seen.insert(text.clone())).take(MOST_EXAMPLES).collect()
    }
}
