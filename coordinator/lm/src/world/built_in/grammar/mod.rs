//! Reads instructions in any world with one grammar, `english.txt`, and reads missions back with it.
//!
//! | step | files |
//! |---|---|
//! | the grammar and the words of English | `rules`, `senses` (on `world::lexicon`) |
//! | the words of the world | `world`, `names`, `frames`, `sorts`, `spelling`, `mentions` |
//! | a sentence to trees | `sentence`, `chart`, `tree` |
//! | a phrase to objects | `group`, `phrases`, `descriptions`, `extension`, `outdated` |
//! | a clause to goals and prohibitions | `acts`, `scope`, `resolve`, `links`, `numbers`, `goals`, `routes`, `prohibitions`, `loads`, `lasting` |
//! | the table of jobs | `listed`, `selection` |
//! | sentences to a mission | `discourse`, `asides`, `times`, `mission`, `choices`, `crews`, `ambiguities`, `qualifiers`, `modifiers`, `extent` |
//! | the household, whose network reads the rest | `outline`, `islands`, `part`, `caveats` |
//! | what a question adds | `advice`, `stand_ins` |
//! | a mission to English | `generate`, `read_back`, `wording`, `samples` |
//!
//! A sentence counts only if one reading accounts for all its words. Where readings tie, or the best one is in doubt,
//! the user is asked and offered them.
//!
//! A *read-back* is a mission written in English. A *gap* is text that cannot be acted on, and a *doubt*
//! makes the user confirm a reading. A *sample* is a provisional object for a choice such as "any cellar".

mod acts;
mod advice;
mod ambiguities;
mod asides;
pub(crate) mod caveats;
mod chart;
mod choices;
mod crews;
mod descriptions;
mod discourse;
mod extension;
pub(crate) mod extent;
mod frames;
mod generate;
mod goals;
mod group;
mod islands;
mod lasting;
mod links;
mod listed;
mod loads;
pub(crate) mod mentions;
mod mission;
pub(crate) mod modifiers;
mod names;
mod numbers;
mod outdated;
pub(crate) mod outline;
pub(crate) mod part;
mod phrases;
mod prohibitions;
mod qualifiers;
mod read_back;
mod resolve;
mod routes;
mod rules;
mod samples;
mod scope;
mod selection;
mod senses;
mod sentence;
pub(crate) mod sorts;
mod spelling;
mod stand_ins;
#[cfg(test)]
mod tests;
pub(crate) mod times;
mod tree;
mod wording;
mod world;

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;

use crate::Note;
use crate::reading::answer::{Clarification, too_long};
use crate::world::Interpretation;
use crate::world::meaning::{Draft, MOST_READINGS, Meaning, Step, WorldRequest};
use crate::world::same_robot::{Robots, says_same};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{unread_sign, words};
use chart::Edge;
use discourse::Walk;
use mission::{Clause, Doubt, Mission};
pub use read_back::read_back;
pub use samples::samples;
use sentence::{MOST_WORDS, Sentence, Slip};
pub(crate) use spelling::is_slip;
use world::World;

/// The limit on the parser's work for a whole instruction. Beyond it, no further sentence is parsed.
const MOST_WORK: usize = 4 * chart::MOST_WORK;

/// The result of reading.
#[derive(Clone, Debug, PartialEq)]
pub enum Heard {
    /// Act on this.
    Sure(Meaning),
    /// Ask first.
    Unsure(Question),
}

/// Why no reading is acted on.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Question {
    /// The question in words. Its own `readings` are empty.
    pub clarification: Clarification,
    /// Up to three candidates, the likeliest first.
    pub readings: Vec<Meaning>,
    /// The instruction reports, withdraws, delays, repeats or asks something, so no further guess at work should be offered.
    pub is_no_command: bool,
    /// Why fewer robots would work than the instruction wants. No other reader's goals can say more.
    pub unseated: Vec<String>,
    /// What may be offered if an object is unknown.
    pub(crate) stand_ins: stand_ins::StandIns,
}

/// One reading of a whole instruction.
struct Reading {
    draft: Draft,
    doubts: Vec<Doubt>,
    is_no_command: bool,
    is_open: bool,
    parts: Vec<part::Part>,
    /// The objects for which any other of their kind would do.
    arbitrary: BTreeSet<Name>,
    /// The words of the clauses that forbid something.
    prohibitions: BTreeSet<Rc<str>>,
    /// See [`Question::unseated`]. They are among the doubts too.
    unseated: Vec<String>,
}

/// The sentences of an instruction with their parses.
struct Parsed<'a> {
    world: &'a World<'a>,
    text: &'a str,
    sentences: Vec<(Sentence<'a>, Option<Vec<Edge>>)>,
    /// What parsing them took.
    work: usize,
}

impl<'a> Parsed<'a> {
    fn new(world: &'a World<'a>, text: &'a str) -> Self {
        let mut work = 0;
        let parse = |sentence: Sentence<'a>| {
            let edges = if work > MOST_WORK { None } else { sentence.parse(&mut work) };
            (sentence, edges)
        };
        let sentences = Sentence::split(world, text).into_iter().map(parse).collect();
        Parsed { world, text, sentences, work }
    }

    /// `pick` says which candidate to take wherever there is a choice.
    fn reading(&self, pick: usize) -> Reading {
        let mut mission = self.mission(pick, BTreeSet::new());
        // A count must not choose what a later clause spares.
        let untouched = mission.untouched();
        if !untouched.is_empty()
            && mission.clauses.iter().any(|it| it.is_work() && !it.effects.notes.is_empty())
        {
            mission = self.mission(pick, untouched.clone());
        }
        // Another clause may name a sample by coincidence, so try other samples. A pronoun would follow the
        // new sample, and stay bound.
        let bound = mission.bound_choices();
        if bound > 0 {
            let other = self.mission(pick, &untouched | &mission.bound_options());
            if other.bound_choices() < bound {
                mission = other;
            }
        }
        if let Some(sign) = unread_sign(self.text) {
            let text = format!("\"{sign}\": this symbol may change the meaning");
            mission.doubts.push(Doubt { text, is_no_command: true });
        }
        let is_no_command = mission.is_no_command || mission.question.is_some();
        let (parts, is_open) = (std::mem::take(&mut mission.parts), mission.is_open);
        let arbitrary = mission.clauses.iter().flat_map(|it| it.effects.arbitrary.clone()).collect();
        let forbidding = mission.clauses.iter().filter(|it| it.restricts() && !it.is_work() && !it.is_void);
        let prohibitions = forbidding.map(|it| it.text.clone()).collect();
        mission.doubts.extend(ambiguities::doubts(&mission.clauses, self.world));
        let unseated = mission.unseated(self.world);
        mission.doubts.extend(unseated.iter().map(|text| Doubt { text: text.clone(), is_no_command: false }));
        let (clauses, is_unordered) = (mission.clauses.clone(), mission.is_unordered);
        let (mut draft, doubts) = mission.draft(self.world);
        if self.world.vocabulary.domain.types.is_empty() {
            draft.meaning.steps.iter_mut().for_each(|step| sorts::untyped(&mut step.goal));
        }
        if !self.world.vocabulary.is_household() {
            self.world.assign_robots(&mut draft.meaning, &clauses, is_unordered);
        }
        let is_no_command = is_no_command || doubts.iter().any(|it| it.is_no_command);
        Reading { draft, doubts, is_no_command, is_open, parts, arbitrary, prohibitions, unseated }
    }

    /// The likeliest reading, with the assumption about what it passes over.
    fn likeliest(&self) -> Reading {
        let mut reading = self.reading(0);
        let note = self.passed_over(&reading);
        reading.draft.meaning.assumptions.extend(note);
        reading
    }

    fn mission(&self, pick: usize, untouched: BTreeSet<Name>) -> Mission {
        let mut mission = Mission::default();
        mission.scope.pick = pick;
        mission.scope.untouched = &untouched | &self.world.vocabulary.off_duty;
        for (sentence, edges) in &self.sentences {
            mission = self.continued(mission, sentence, edges.as_deref());
        }
        mission
    }

    /// The mission with the cheapest reading of one more sentence.
    fn continued(&self, mission: Mission, sentence: &Sentence<'_>, edges: Option<&[Edge]>) -> Mission {
        let whole = 0..sentence.tokens.len();
        let mut best: Vec<(tree::Cost, Mission)> = Vec::new();
        for edge in edges.unwrap_or_default() {
            if best.first().is_some_and(|(cost, _)| *cost < edge.cost) {
                break;
            }
            let (cost, read) = Walk::new(self.world, sentence, mission.clone()).read(edge);
            let cost = cost + edge.cost;
            best.retain(|(other, _)| *other <= cost);
            let is_rival = |(other, own): &(_, Mission)| {
                *other == cost && read.gaps.is_empty() && !own.means(&read, self.world)
            };
            if best.len() < MOST_READINGS && best.iter().all(is_rival) {
                best.push((cost, read));
            }
        }
        let count = best.len();
        let read = if count == 0 { mission } else { best.swap_remove(mission.scope.pick.min(count - 1)).1 };
        let mut walk = Walk::new(self.world, sentence, read);
        match count {
            0 => {
                walk.gap(&whole, edges.is_none().then(|| "the sentence is too long: split it".into()));
                walk.islands(&whole, false);
            }
            1 => {}
            _ => walk.doubt(&whole, "it can be read in several ways", false),
        }
        for Slip { at, typed, is_doubtful } in &sentence.slips {
            let meant = &sentence.tokens[*at].text;
            if *is_doubtful {
                walk.doubt(&(*at..at + 1), &format!("it may be a typo for \"{meant}\""), false);
            } else {
                walk.mission.notes.push(Note::remark(format!("\"{typed}\" is \"{meant}\"")));
            }
        }
        Mission { links: walk.links, ..walk.mission }
    }
}

impl World<'_> {
    /// Says which robots the clauses are about that only tell where to go.
    fn assign_robots(&self, meaning: &mut Meaning, clauses: &[Clause], is_unordered: bool) {
        // A numbered goal states its own order.
        let apart = clauses.iter().filter(|clause| clause.has("meanwhile") || clause.has("exact"));
        let apart = BTreeSet::from_iter(apart.map(|clause| &*clause.text));
        let may_order = |step: &Step| !is_unordered && !apart.contains(&*step.text) || says_same(&step.text);
        let is_sample = |robot: &Name| meaning.assumptions.contains(&choices::taken_note(robot.as_str()));
        let robots = Robots { vocabulary: self.vocabulary, facts: self.facts };
        robots.assign(&mut meaning.steps, &|robot| !is_sample(robot), &may_order);
    }

    /// The meaning of a text, if nothing in it is in doubt.
    fn sure(&self, text: &str) -> Option<Meaning> {
        let Reading { draft, doubts, .. } = Parsed::new(self, text).reading(0);
        (doubts.is_empty() && draft.gaps.is_empty()).then_some(draft.meaning)
    }
}

/// Reads an instruction.
pub fn read(request: &WorldRequest<'_>) -> Heard {
    if let Some(clarification) = too_long(request.instruction) {
        return Heard::Unsure(Question { clarification, ..Question::default() });
    }
    let refusal = |question: String| {
        let clarification = Clarification { question, ..Clarification::default() };
        Heard::Unsure(Question { clarification, is_no_command: true, ..Question::default() })
    };
    if let Some(count) = sentence::most_words(request.instruction).filter(|count| *count > MOST_WORDS) {
        return refusal(format!(
            "A sentence has {count} words, and the limit is {MOST_WORDS}: split it. What should be done first?"
        ));
    }
    let vocabulary = sorts::typed(request.vocabulary, request.facts);
    let mut world = World::new(&vocabulary, request.facts);
    world.rule = vocabulary.keeps_descriptions.then(|| words(request.instruction));
    let parsed = Parsed::new(&world, request.instruction);
    if parsed.work > MOST_WORK {
        return refusal(
            "The instruction is too complex to interpret at once. What should be done first?".into(),
        );
    }
    let Reading { mut draft, doubts, is_no_command, unseated, .. } = parsed.likeliest();
    let has_gaps = !draft.gaps.is_empty();
    let shortfalls = extent::extend(request, &mut draft.meaning).gaps;
    // If only repetitions, stays or crews cannot be honoured, the trained proposer would merely offer other work.
    let is_beyond_goals = !has_gaps && (!shortfalls.is_empty() || !unseated.is_empty());
    draft.gaps.extend(shortfalls);
    let doubts = doubts.into_iter().map(|doubt| doubt.text);
    // What may be no command at all is not assumed to be one.
    let assume = request.assume && !is_no_command;
    if assume {
        draft.meaning.assumptions.extend(doubts.into_iter().map(Note::remark));
    } else {
        draft.gaps.extend(doubts);
    }
    let (mut readings, mut stand_ins) = (Vec::new(), stand_ins::StandIns::default());
    let finished = draft.finish(&WorldRequest { assume, ..*request }, || {
        if has_gaps {
            let (advice, guesses) = world.advice(&parsed);
            if !is_no_command {
                stand_ins = world.stand_ins(&parsed);
                readings.extend(guesses.into_iter().filter(|guess| stand_ins.admit(guess)));
            }
            return advice;
        }
        readings.extend(
            (0..MOST_READINGS)
                .map(|pick| parsed.reading(pick).draft)
                .filter(|it| it.gaps.is_empty())
                .map(|it| it.meaning),
        );
        if readings[0].steps.is_empty() { world.advice(&parsed).0 } else { String::new() }
    });
    match finished {
        Interpretation::Understood(meaning) => Heard::Sure(meaning),
        Interpretation::Clarify(clarification, _) => {
            let mut distinct: Vec<Meaning> = Vec::new();
            for mut reading in readings
                .into_iter()
                .filter(|it| (1..=crate::world::meaning::MOST_GOALS).contains(&it.steps.len()))
            {
                reading.drop_repeated_prohibitions();
                distinct.extend((!distinct.iter().any(|it| is_same(it, &reading))).then_some(reading));
            }
            distinct.truncate(MOST_READINGS);
            Heard::Unsure(Question {
                clarification,
                readings: distinct,
                is_no_command: is_no_command || is_beyond_goals,
                // What is not understood may be further work for the crew.
                unseated: if has_gaps { Vec::new() } else { unseated },
                stand_ins,
            })
        }
    }
}

/// The bytes and the time of each deadline that is found in an instruction, whatever else is not understood.
pub fn deadlines(request: &WorldRequest<'_>) -> Vec<(Range<usize>, f64)> {
    let text = request.instruction;
    if too_long(text).is_some() || sentence::most_words(text).is_some_and(|count| count > MOST_WORDS) {
        return Vec::new();
    }
    let vocabulary = sorts::typed(request.vocabulary, request.facts);
    let world = World::new(&vocabulary, request.facts);
    let mut times = Parsed::new(&world, text).mission(0, BTreeSet::new()).times;
    times.dedup();
    times
}

/// Whether an instruction may correct the one before it: "actually, …", or "… instead" in its first sentence.
pub fn is_correction(text: &str) -> bool {
    let first = Vec::from_iter(sentence::tokens(text).into_iter().take_while(|word| !sentence::is_end(word)));
    let mut chart = chart::Chart::new(&rules::ENGLISH, &first);
    !chart.edges_from(&rules::ENGLISH.category("Corrected"), 0).is_empty()
}

/// Whether two missions ask for the same, whatever their words.
pub fn is_same(one: &Meaning, other: &Meaning) -> bool {
    let steps = |mission: &Meaning| {
        let mut all: Vec<(_, BTreeSet<usize>)> = Vec::new();
        for step in &mission.steps {
            let earlier = step
                .after
                .iter()
                .flat_map(|at| all.get(*at).into_iter().flat_map(|it| it.1.iter()).chain([at]));
            let robots = BTreeSet::from_iter(step.robots.iter().cloned());
            all.push((
                (step.goal.clone(), step.lasting, step.deadline, step.earliest, robots),
                earlier.copied().collect(),
            ));
        }
        all
    };
    let bans = |mission: &Meaning| {
        BTreeSet::from_iter(
            mission.forbidden.iter().map(|it| (it.action.clone(), it.args.clone(), it.described.clone())),
        )
    };
    one.extent == other.extent
        && one.invariants == other.invariants
        && bans(one) == bans(other)
        && steps(one) == steps(other)
}

/// What an instruction speaks of, as far as names tell.
pub struct Named {
    /// The objects that it names one by one.
    pub objects: BTreeSet<Name>,
    /// It speaks of robots by their type.
    pub describes_robots: bool,
}

/// The objects that a text calls by their own names, and the kinds that it speaks of.
fn names_in(
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
    text: &str,
) -> (BTreeSet<Name>, Vec<Vec<Name>>) {
    let vocabulary = sorts::typed(vocabulary, facts);
    let world = World::new(&vocabulary, facts);
    let mut objects = BTreeSet::new();
    let mut kinds = Vec::new();
    for (_, group) in Sentence::split(&world, text).iter().flat_map(Sentence::heads) {
        if group.is_described { kinds.push(group.objects) } else { objects.extend(group.objects) }
    }
    (objects, kinds)
}

pub fn named(request: &WorldRequest<'_>) -> Named {
    let (mut objects, kinds) = names_in(request.vocabulary, request.facts, request.instruction);
    let (single, several): (Vec<_>, Vec<_>) = kinds.into_iter().partition(|kind| kind.len() == 1);
    objects.extend(single.into_iter().flatten());
    Named {
        objects,
        describes_robots: several.iter().flatten().any(|it| request.vocabulary.robots.contains(it)),
    }
}

impl Vocabulary {
    /// The objects that an instruction calls by their own names, and not by their type.
    pub fn objects_named(&self, facts: &BTreeSet<GroundAtom>, instruction: &str) -> BTreeSet<Name> {
        names_in(self, facts, instruction).0
    }

    /// A few commands that are understood in this world without a chat model.
    pub fn examples(&self, facts: &BTreeSet<GroundAtom>) -> Vec<String> {
        World::new(&sorts::typed(self, facts), facts).examples()
    }
}
