//! The embedded default: a small network reads what was said before the things of the room, with no server behind it.
//!
//! `spelling` corrects names, `idioms` rewords set phrases, and `descriptions` names objects that are described by place.
//! `caveats` finds the usual words for work that is postponed, withdrawn or only mentioned, and
//! the tagger of `unrequested` finds most others.
//! `parsed` has the grammar read the text, or else its prohibitions, exceptions, descriptions, deadlines and reports.
//! `robots` and `lexicon` rewrite what the network cannot know. `pipeline` evaluates `conditions`, reads plain
//! `commands` directly and gives the rest to the `network`, as a whole or in `clauses` that `sequence` joins. `coverage`
//! compares the result with what the `tagger` says was requested, and `audit`, `amounts` and `relations` with the words.
//! `drinks` and `stages` add what the network passes over. `subtasks` makes goals of it all, and `answer` acts or asks.
//! `risk` tells which of the network's readings the user should confirm.
//! The programs in `training/` make the weights. Everything is deterministic.

pub(crate) mod amounts;
pub(crate) mod answer;
mod audit;
pub(crate) mod caveats;
pub(crate) mod clauses;
pub(crate) mod commands;
pub(crate) mod common_sense;
mod conditions;
mod counts;
mod coverage;
pub(crate) mod descriptions;
pub(crate) mod drinks;
pub(crate) mod idioms;
mod instances;
pub(crate) mod instruments;
mod lexicon;
mod lost_steps;
pub(crate) mod nouns;
pub(crate) mod parsed;
mod pipeline;
pub(crate) mod reading;
mod relations;
mod risk;
pub(crate) mod robots;
pub(crate) mod room;
pub(crate) mod sentence;
pub(crate) mod sequence;
mod situation;
mod spelling;
mod stages;
pub(crate) mod states;
pub(crate) mod subtasks;
mod tagger;
pub(crate) mod text;
mod unrequested;
mod windows;

use crate::Note;
use crate::Provenance;
use crate::Restrictions;
use std::cell::LazyCell;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::household::HouseholdRequest;
use crate::text::language;
use crate::world::dialogue::reader;
use crate::world::{Interpretation, WorldRequest};
use crate::{Answer, LanguageModel, LmError, Request};
use common_sense::with_common_sense;
use lamma_network::tokens::is_invisible;
use lamma_network::weights::Weights;
use lexicon::Lexicon;
use parsed::Constraints;
use reading::Reading;
use room::{Room, spaced};
use states::Label;
pub use text::squash;

/// The embedded default.
pub struct Offline {
    network: &'static Network,
    lexicon: Lexicon,
}

/// Whether a reading gets what its words take for granted.
#[derive(Clone, Copy, PartialEq)]
enum Implications {
    Added,
    Omitted,
}

/// Adds the implied goals and orders to a reading and its alternatives.
fn add_implications(reading: &mut Reading, text: &str, room: &Room<'_>) {
    drinks::complete(reading, text, room);
    stages::divide(reading, text, room);
    for other in reading.others.iter_mut().chain(reading.doubted.as_deref_mut()) {
        add_implications(other, text, room);
    }
    // "Boil the kettle" may be read as a full one or a cooked one, and both come to the same.
    let goals = |it: &Reading| {
        Vec::from_iter(
            it.wishes
                .iter()
                .map(|wish| (wish.kind.clone(), wish.states.clone(), wish.first.clone(), wish.place.clone())),
        )
    };
    if !reading.others.is_empty() && reading.others.iter().all(|other| goals(other) == goals(reading)) {
        reading.others.clear();
        reading.sure = 0.0;
    }
}

/// The weights, and what its labels mean to this program.
struct Network {
    weights: &'static Weights,
    tagger: tagger::Tagger,
    unrequested: unrequested::Tagger,
    labels: Vec<Option<Label>>,
}

impl Network {
    /// Read once, however many readers there are.
    fn get() -> Result<&'static Self, LmError> {
        static NETWORK: OnceLock<Result<Network, String>> = OnceLock::new();
        let read = || {
            let weights = crate::weights::encoder()?;
            let labels = weights.labels.iter().map(|label| Label::parse(label)).collect();
            Ok(Network {
                weights,
                tagger: tagger::Tagger::new()?,
                unrequested: unrequested::Tagger::new()?,
                labels,
            })
        };
        NETWORK
            .get_or_init(read)
            .as_ref()
            .map_err(|why| LmError::Configuration(format!("the built-in language model: {why}")))
    }
}

impl Offline {
    /// With the words that it has learned.
    pub fn new() -> Result<Self, LmError> {
        Ok(Self { network: Network::get()?, lexicon: Lexicon::default() })
    }

    /// Adds a user's lexicon: the text of a TOML file, and its name for messages.
    pub fn extend(&mut self, name: &str, text: &str) -> Result<(), LmError> {
        self.lexicon.extend(name, text)
    }

    /// What it makes of an instruction. [`crate::doubts`] tells whether a reading should be confirmed first.
    pub fn read(&self, request: &Request) -> Answer {
        let mut answer = self.answer(request, Implications::Added);
        for reading in answer.readings_mut() {
            *reading = with_common_sense(request, reading).0;
        }
        answer
    }

    /// The same with only what the words state, which is all that a chat model's reading is held to.
    pub(crate) fn read_as_stated(&self, request: &Request) -> Answer {
        self.answer(request, Implications::Omitted)
    }

    /// The answer for the coordinator, which applies common sense itself.
    pub(crate) fn read_with_restrictions(&self, asked: &HouseholdRequest<'_>) -> Answer {
        let mut answer = self.answer(asked.request, Implications::Added);
        for reading in answer.readings_mut() {
            let instruments = std::mem::take(&mut reading.restrictions.instruments);
            reading.restrictions = Restrictions { instruments, ..Restrictions::of(asked.constraints) };
        }
        answer
    }

    fn answer(&self, request: &Request, implications: Implications) -> Answer {
        if request.instruction.contains(is_invisible) {
            let instruction = request.instruction.replace(is_invisible, "");
            return self.answer(&Request { instruction, ..request.clone() }, implications);
        }
        let said = request.instruction.as_str();
        if let Some(refusal) = crate::reading::answer::too_long(said) {
            return Answer::Clarify(refusal);
        }
        if let Some(language) = language::foreign(said) {
            return Answer::Clarify(language::ask_for_english(language, &text::shortened(said)));
        }
        let room = Room::of(request);
        let (mut instruction, slips) = self.reworded(request, &room);
        let request = &Request { instruction: instruction.clone(), ..request.clone() };
        let caveats = caveats::Caveats::extract(&mut instruction);
        let without_caveats = Request { instruction, ..request.clone() };
        let constraints = Constraints::of(&without_caveats);
        let (mut reading, names) = self.reading(&constraints, request, &room);
        if !reading.hint && reading.gaps.is_empty() {
            let (wishes, rest) = (&reading.wishes, &constraints.rest.text);
            let mut gaps = amounts::unkept(wishes, rest, &room);
            gaps.extend(relations::unshared(wishes, rest, &room));
            if !reading.parsed && !reading.defined {
                gaps.extend(relations::unkept(wishes, rest, &room));
            }
            reading.gaps = gaps;
        }
        caveats.report(&mut reading);
        let (asked, _) = self.lexicon.reworded(&constraints.rest.text, &room);
        let places = answer::chosen_places(&reading, &asked.text, &room);
        reading.notes.extend(places);
        let requests = constraints.without_restrictions(&without_caveats);
        if implications == Implications::Added {
            add_implications(&mut reading, &requests, &room);
        }
        let instruments = instruments::enforced(&reading, &room);
        let is_inferred = audit::is_inferred(&reading, &asked.text, &room);
        let provenance = Provenance {
            is_inferred,
            risk: risk::risk(&reading, &asked.text, is_inferred, &room),
            is_defined: reading.defined,
            is_parsed: reading.plain || reading.parsed,
            wording: Some(self.lexicon.reworded(&requests, &room).0.text),
            ..Provenance::default()
        };
        let notes =
            [slips, std::mem::take(&mut reading.notes), constraints.notes, constraints.guesses].concat();
        let mut answer = answer::answer(reading, notes, request, &names, &room);
        for reading in answer.readings_mut() {
            reading.restrictions.instruments.clone_from(&instruments);
            reading.provenance = provenance.clone();
        }
        answer
    }

    /// The instruction with its names corrected, its set phrases put plainly and its descriptions resolved, and a note for each change.
    fn reworded(&self, request: &Request, room: &Room<'_>) -> (String, Vec<Note>) {
        let (text, slips) = spelling::corrected(&request.instruction, room);
        let slips = Vec::from_iter(slips.into_iter().map(Note::remark));
        // The user's own words go before ours.
        if !self.lexicon.reworded(&text, room).1.is_empty() || self.situations(&text, room).is_some() {
            return (text, slips);
        }
        let (text, idioms) = idioms::reworded(&text, room);
        let grammar =
            LazyCell::new(|| Constraints::of(&Request { instruction: text.clone(), ..request.clone() }));
        let is_known = |words: &str| grammar.is_complete() || !grammar.rest.text.contains(words);
        let (named, described) = descriptions::resolved(&text, room, &is_known);
        (named, [slips, idioms.into_iter().map(Note::remark).collect(), described].concat())
    }

    /// The grammar's reading or the network's, and the robots that it counts.
    fn reading(
        &self,
        constraints: &Constraints,
        request: &Request,
        room: &Room<'_>,
    ) -> (Reading, Vec<String>) {
        let (rest, instruction) = (&constraints.rest, request.instruction.as_str());
        let (called, names) = robots::reworded(&rest.text, &request.robots);
        let (plain, notes) = self.lexicon.reworded(&called.text, room);
        let pipeline = pipeline::Pipeline {
            room,
            robots: &names,
            network: &|text| self.read_text(text, room),
            tagger: &|text| self.network.tagger.tags(text, self.network.weights),
        };
        let situation = self.situations(&plain.text, room);
        // The user's own words go before the grammar's. So do plain commands, unless they miss an order.
        let is_better = |parsed: &Reading| {
            let misses_order = |own: Reading| own.order.is_empty() && !parsed.order.is_empty();
            situation.is_none() && notes.is_empty() && pipeline.plain(&plain.text).is_none_or(misses_order)
        };
        let mut parsed =
            constraints.complete.clone().filter(is_better).map(|it| Reading { parsed: true, ..it });
        parsed.iter_mut().for_each(|parsed| constraints.impose(parsed, &plain.text, room));
        if let Some(parsed) = parsed.take_if(|_| constraints.is_decisive) {
            return (parsed, constraints.team.clone());
        }
        let original = |at: usize| rest.original(called.original(plain.original(at))).min(instruction.len());
        let finished = |mut reading: Reading, text: &str| {
            if !text.contains(char::is_alphanumeric) {
                reading = Reading::default();
            }
            constraints.impose(&mut reading, text, room);
            audit::audit(&mut reading, text, names.len(), room);
            reading
        };
        let read = |text: &str| finished(pipeline.read(text), text);
        let mut reading = match situation {
            Some(reading) => finished(reading, &plain.text),
            // The grammar has accounted for every word.
            None if constraints.complete.is_some() => read(&plain.text),
            None => {
                let source = |at: usize| rest.source(called.source(plain.source(at)));
                let excerpt = unrequested::Excerpt { instruction, text: &plain.text, original: &source };
                self.requested(&excerpt, &read)
            }
        };
        if let Some(parsed) = parsed.filter(|parsed| audit::is_better(parsed, &reading)) {
            return (parsed, constraints.team.clone());
        }
        for (called, name) in robots::CALLED.iter().zip(&names) {
            reading.gaps.iter_mut().for_each(|gap| *gap = gap.replace(called, name));
        }
        reading.wishes.iter_mut().flat_map(|wish| &mut wish.said).for_each(|at| *at = original(*at));
        audit::reports(&mut reading, &constraints.reports, instruction);
        reading.notes.splice(0..0, notes.into_iter().map(Note::remark));
        (reading, names)
    }

    /// The network's reading, with a gap wherever it rests on work that is not requested.
    fn requested(&self, excerpt: &unrequested::Excerpt<'_>, read: &dyn Fn(&str) -> Reading) -> Reading {
        let reading = read(excerpt.text);
        // Plain commands leave no word that could postpone or withdraw them.
        if reading.plain && reading.notes.is_empty() && excerpt.text == excerpt.instruction {
            return reading;
        }
        let spans = self.network.unrequested.find(excerpt.instruction, self.network.weights);
        unrequested::checked(reading, &spans, excerpt, read)
    }

    /// What a situation of the user's own asks for, if the words fit one.
    fn situations(&self, text: &str, room: &Room<'_>) -> Option<Reading> {
        let mut fitting =
            self.lexicon.situations.iter().map(|situation| (situation, situation.wishes(text, room)));
        let (situation, wishes) = fitting.find(|(_, wishes)| !wishes.is_empty())?;
        let notes = vec![Note::remark(format!("took it as \"{}\"", situation.name))];
        Some(Reading { wishes, notes, defined: true, ..Reading::default() })
    }

    fn read_text(&self, text: &str, room: &Room<'_>) -> Reading {
        let Network { weights, labels, .. } = self.network;
        let kinds: Vec<&str> = room.kinds().collect();
        let mut things: Vec<Vec<f32>> = kinds.iter().map(|kind| weights.thing(kind, &spaced(kind))).collect();
        let robots = robots::CALLED.iter().take_while(|robot| text.contains(*robot));
        things.extend(robots.map(|robot| weights.thing(robot, robot)));
        let mut reading = Reading::default();
        for window in windows::windows(text, &weights.vocabulary) {
            let said = &text[window.letters.clone()];
            let mut scores = weights.scores(said, &things);
            if said.trim_start().to_lowercase().starts_with("never ") {
                // Who only says what must not be leaves open what to do.
                scores.hint = scores.hint.max(1.0);
            }
            let mut later = reading::decide(&scores, &kinds, labels, room);
            later
                .wishes
                .iter_mut()
                .flat_map(|wish| &mut wish.said)
                .for_each(|at| *at += window.letters.start);
            reading.go_on(later, window.then, room);
        }
        counts::count(&mut reading, text, room);
        reading
    }
}

impl LanguageModel for Offline {
    fn name(&self) -> String {
        "offline".to_owned()
    }

    fn decompose(&mut self, asked: &HouseholdRequest<'_>, cancel: &AtomicBool) -> Result<Answer, LmError> {
        if cancel.load(Ordering::Relaxed) {
            return Err(LmError::Cancelled);
        }
        Ok(self.read_with_restrictions(asked))
    }

    fn interpret(&mut self, request: &WorldRequest<'_>, _: &AtomicBool) -> Result<Interpretation, LmError> {
        Ok(reader::interpret(request))
    }
}

#[cfg(test)]
#[path = "../../../tests/unit/offline.rs"]
mod tests;
