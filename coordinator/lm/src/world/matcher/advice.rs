//! What a question adds: how to teach an unknown word, and sentences that work.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, TypedName};
use lamma_pddl::suggest::nearest;

use super::context::Matcher;
use super::frames::{Frame, Source};
use super::lexicon::is_motion;
use super::paraphrases::plainer;
use super::spelling::Speller;
use crate::world::effects::{is_feasible, literals};
use crate::world::meaning::Step;
use crate::world::words::{Word, words};

/// Terms are tried in the place of an unknown word only in an instruction of up to so many bytes.
const LONGEST: usize = 400;
const MOST_TERMS: usize = 40;
/// Objects that are tried for an example.
const MOST_TRIED: usize = 8;

impl Matcher<'_> {
    /// `gaps` quotes what was not understood.
    pub fn advice(&self, text: &str, gaps: &str) -> String {
        let speller = Speller::new(self);
        let mut said = words(text);
        speller.correct(&mut said);
        let is_written = |word: &Word| text[word.span.clone()].eq_ignore_ascii_case(&word.text);
        let is_open = |word: &&Word| {
            speller.is_unknown(word) && self.is_foreign(word) && is_written(word) && gaps.contains(&word.text)
        };
        let lesson = plainer(said, self).iter().find(is_open).map(|word| self.lesson(text, word));
        let examples = match self.examples().as_slice() {
            [] => " Give a PDDL goal with --goal.".to_owned(),
            examples => format!(" Sentences that work in this world: \"{}\".", examples.join("\", \"")),
        };
        format!("{}{examples}", lesson.unwrap_or_default())
    }

    /// The nearest term is one with which the instruction would be understood, or else one that is spelt alike.
    fn lesson(&self, text: &str, word: &Word) -> String {
        let (domain, said) = (&self.vocabulary.domain, &word.text);
        let steps = |term: &str| {
            let changed = format!("{}{term}{}", &text[..word.span.start], &text[word.span.end..]);
            let draft = (text.len() <= LONGEST).then(|| self.read(&changed))?;
            (draft.gaps.is_empty() && !draft.meaning.steps.is_empty()).then_some(draft.meaning.steps)
        };
        let (ending, singular) =
            if word.is_plural() { ("s", said.trim_end_matches('s')) } else { ("", said.as_str()) };
        let name = |term: &Name| {
            format!(
                " If \"{said}\" means `{term}`, say so, or add to world.toml under [names]: {term} = [\"{singular}\"]."
            )
        };
        let phrase = |predicate: &Name, arity: usize| {
            let rest: String = (0..arity)
                .map(|at| if at == 1 { " to {1}".to_owned() } else { format!(" {{{at}}}") })
                .collect();
            format!(
                " If \"{said}\" asks for `{predicate}`, add to world.toml under [phrases]: {predicate} = [\"{said}{rest}\"]."
            )
        };
        let mut types = Vec::from_iter(domain.types.iter().map(|kind| &kind.name).take(MOST_TERMS));
        let is_robot = |kind: &Name| {
            self.vocabulary
                .robots
                .iter()
                .any(|it| self.vocabulary.fits(it, &TypedName::new("x", kind.clone())))
        };
        types.sort_by_key(|kind| is_robot(kind));
        if let Some(kind) = types.into_iter().find(|kind| steps(&format!("{kind}{ending}")).is_some()) {
            return name(kind);
        }
        if let Some(near) = nearest(said, self.vocabulary.objects.declared.iter().map(|object| &object.name))
        {
            return name(near);
        }
        let verbs = self
            .frames
            .iter()
            .filter(|frame| frame.source == Source::Action)
            .filter_map(|frame| frame.keys.first());
        let found = ["move"]
            .into_iter()
            .chain(verbs.map(|verb| verb.text.as_str()))
            .take(MOST_TERMS)
            .filter_map(steps);
        let asked = |steps: Vec<Step>| {
            let step = steps.iter().find(|step| !text.contains(&step.text))?;
            if let Condition::Atom(atom) = &step.goal {
                Some((atom.predicate.clone(), atom.args.len()))
            } else {
                None
            }
        };
        let found = Vec::from_iter(found.filter_map(asked));
        let near = nearest(said, found.iter().map(|(predicate, _)| predicate));
        match found.iter().find(|(predicate, _)| near.is_none_or(|near| near == predicate)) {
            Some((predicate, arity)) => phrase(predicate, *arity),
            None => format!(
                " If \"{said}\" names an object or a type, add to world.toml under [names]: NAME = [\"{singular}\"]."
            ),
        }
    }

    /// One sentence for each of the first frames, checked by reading it.
    pub fn examples(&self) -> Vec<String> {
        let is_closed = |step: &Step| !matches!(step.goal, Condition::Exists(..));
        let can_be = |step: &Step| {
            literals(&step.goal).into_iter().all(|it| is_feasible(self.vocabulary, self.facts, it, None))
        };
        let works = |text: &String| matches!(&self.read(text).meaning.steps[..], [step] if is_closed(step) && can_be(step));
        let example = |frame: &Frame| {
            let value = |param| self.vocabulary.values(param).last();
            let values: Vec<&Name> = frame.params.iter().map(value).collect::<Option<_>>()?;
            let verb = Vec::from_iter(frame.keys.iter().map(|word| word.text.as_str())).join(" ");
            match (frame.source, values.as_slice()) {
                (Source::Location, [_, place]) => {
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
                }
                (Source::Action, [actor, rest @ ..]) if !frame.words.iter().any(is_motion) => {
                    rest.iter().chain([actor]).map(|object| format!("{verb} {object}")).find(works)
                }
                _ => None,
            }
        };
        let mut seen = BTreeSet::new();
        self.frames.iter().filter_map(example).filter(|text| seen.insert(text.clone())).take(5).collect()
    }
}
