//! Compares a chat model's reading in the household with the built-in model's.

use crate::Note;
use crate::Provenance;
use crate::Restrictions;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_domains::goal::{Content, GoalEntry};

use super::goals::{kind, named_types};
use crate::household::HouseholdRequest;
use crate::household::built_in::caveats;
use crate::household::built_in::descriptions::contradictions;
use crate::household::built_in::nouns::nouns;
use crate::household::built_in::robots::named_robots;
use crate::household::built_in::room::Room;
use crate::household::built_in::states::{FORBIDDEN, in_words};
use crate::prompting::checks::Check;
use crate::prompting::profile::Profile;
use crate::reading::assumption::Assumption;
use crate::text::quotations;
use crate::world::completeness::{RESTORED, negations};
use crate::world::dialogue::answers::split;
use crate::{Answer, Ban, Decomposition, Offline, Prohibition, Request, Subtask};

/// A thing, and its state or place.
type Goal = (String, String);

pub struct SecondReader<'a> {
    asked: &'a HouseholdRequest<'a>,
    room: Room<'a>,
    /// The built-in model with the user's lexicon, if there is one.
    model: Option<Arc<Offline>>,
    /// The objects that the instruction asks for by their numbers. Any other stands for its type.
    numbered: BTreeSet<String>,
    reading: OnceCell<Option<Decomposition>>,
}

impl<'a> SecondReader<'a> {
    pub fn new(asked: &'a HouseholdRequest<'a>, model: Option<Arc<Offline>>) -> Self {
        let (room, mut numbered) = (Room::of(asked.request), BTreeSet::new());
        for noun in nouns(&asked.constraints.without_restrictions(asked.request)) {
            for kind in noun.candidates(&room).into_iter().filter(|kind| room.all(kind).len() > 1) {
                numbered.extend(noun.numbers.iter().map(|number| format!("{kind}_{number}")));
            }
        }
        SecondReader { asked, room, model, numbered, reading: OnceCell::new() }
    }

    /// The reading that the built-in model would act on, unless it guesses or leaves something out.
    fn reading(&self) -> Option<&Decomposition> {
        let read = || {
            // The user's answers may take any part of the instruction back.
            if !split(&self.asked.request.instruction).1.is_empty() {
                return None;
            }
            let model = self.model.clone().or_else(|| Offline::new().ok().map(Arc::new))?;
            let request = Request { assume: false, ..self.asked.request.clone() };
            let Answer::Understood(reading) = model.read_as_stated(&request) else { return None };
            let is_doubt = |note: &Note| matches!(note.kind, Some(Assumption::LeftOut | Assumption::Guessed));
            let (restrictions, provenance) =
                (Restrictions::of(self.asked.constraints), Provenance::default());
            (!reading.assumptions.iter().any(is_doubt)).then_some(Decomposition {
                restrictions,
                provenance,
                ..reading
            })
        };
        self.reading.get_or_init(read).as_ref()
    }

    /// The same, unless it contradicts the room, or other readings are as good: those of a hint, or of "put it away".
    pub fn sure(&self) -> Option<&Decomposition> {
        let is_open = |note: &Note| match note.kind {
            Some(Assumption::Hint | Assumption::Unused) => true,
            Some(Assumption::OpenChoice) => {
                note.text.split([' ', ',']).any(|word| self.room.kinds().any(|kind| kind == word))
            }
            _ => false,
        };
        let text = &self.asked.request.instruction;
        let fits_room = |reading: &&Decomposition| contradictions(reading, text, &self.room).is_empty();
        self.reading().filter(|reading| !reading.assumptions.iter().any(is_open)).filter(fits_room)
    }

    /// The built-in model's remarks, if it reads the same mission. Then nothing is objected.
    pub fn confirmation(&self, reading: &Decomposition) -> Option<Vec<Note>> {
        let (own, text) = (self.reading()?, &self.asked.request.instruction);
        // The network may pass over a clause that only negates, so there both readers could lose the same prohibition.
        let has_read_all = negations::count(text) == 0
            || quotations::clauses(text).len() == 1
            || self.asked.constraints.is_complete() && own.assumptions.is_empty();
        let (bans, prohibitions) = self.lost(&own.bans, reading);
        let is_same = bans.is_empty() && prohibitions.is_empty() && self.agree(own, reading);
        let is_remark = |note: &&Note| !note.narrows();
        (has_read_all && is_same).then(|| own.assumptions.iter().filter(is_remark).cloned().collect())
    }

    /// The built-in model's reading, if that is sure, and the answer lacks or contradicts a part of it. A small model may
    /// not add to it either.
    pub fn rival(&self, reading: &Decomposition, profile: Profile) -> Option<Decomposition> {
        let differs = |own: &&Decomposition| {
            if self.includes(own, reading) {
                profile == Profile::Small && Check::Additions.is_on() && !self.agree(own, reading)
            } else {
                Check::SecondReader.is_on()
            }
        };
        self.sure().filter(differs).cloned()
    }

    /// The durations and repetitions that a reading lacks. No repair can add a duration, so only the user hears of them.
    pub(crate) fn shortfalls(&self, reading: &Decomposition) -> Vec<String> {
        let (text, answers) = split(&self.asked.request.instruction);
        // A repetition is spelt out by goals that later ones undo.
        let is_done_once = reading.subtasks.iter().all(|subtask| subtask.lasting);
        let lost = if answers.is_empty() { caveats::shortfalls(text, is_done_once) } else { Vec::new() };
        lost.iter().map(|words| format!("the answer does not account for {words}")).collect()
    }

    /// Adds the prohibitions that only the built-in model has read.
    pub(crate) fn restore_prohibitions(&self, reading: &mut Decomposition) {
        if !Check::SecondReader.is_on() {
            return;
        }
        let (bans, prohibitions, note) = if let Some(own) = self.sure() {
            let (bans, prohibitions) = self.lost(&own.bans, reading);
            (bans, prohibitions, Note::remark(RESTORED))
        } else {
            // The grammar has only fragments, so it yields where the answer forbids something about the same object.
            let grammar = self.asked.constraints.without(&reading.provenance.unused, self.asked.request);
            let stated = reading.bans.iter().flat_map(|ban| ban.item.iter().chain([&ban.object]));
            let stated = stated
                .chain(reading.restrictions.prohibitions.iter().flat_map(|it| it.args.iter().flatten()));
            let stated = BTreeSet::from_iter(stated.map(|name| kind(name, &self.room)));
            // "But not the tomato, that goes on the plate" forbids nothing.
            let named = |text: &str| {
                BTreeSet::from_iter(named_types(text, &self.room).into_iter().map(|it| kind(it, &self.room)))
            };
            let negations = negations::find(&self.asked.request.instruction, &named);
            let excepted = BTreeSet::from_iter(
                negations.into_iter().filter(|it| it.is_exception).flat_map(|it| it.about),
            );
            let mut bans = Vec::from_iter(grammar.prohibitions.iter().filter_map(Prohibition::as_ban));
            bans.retain(|ban| {
                ban.item.iter().chain([&ban.object]).all(|it| !excepted.contains(&kind(it, &self.room)))
            });
            bans.retain(|ban| !stated.contains(&kind(&ban.object, &self.room)));
            (self.lost(&bans, reading).0, Vec::new(), Assumption::Guessed.note(RESTORED))
        };
        let is_spelt_out = |name: &String, robots: &[String]| self.is_off_limits(name, robots, reading);
        let is_missed =
            bans.iter().any(|ban| !ban.item.iter().chain([&ban.object]).any(|it| is_spelt_out(it, &[])))
                || prohibitions
                    .iter()
                    .any(|it| !it.args.iter().flatten().any(|name| is_spelt_out(name, &it.robots)));
        reading.bans.extend(bans);
        reading.restrictions.prohibitions.extend(prohibitions);
        if is_missed {
            reading.assumptions.push(note);
            reading.provenance.is_completed_by_grammar = true;
        }
    }

    /// Whether an answer forbids touching or using an object, to these robots or to all. The built-in model lists more skills
    /// for these verbs than an answer can, so its further prohibitions only spell out what the answer says.
    fn is_off_limits(&self, name: &str, robots: &[String], reading: &Decomposition) -> bool {
        let is_it = |own: &String| own == name || own == self.room.kind_of(name);
        let is_banned = |skill: &&str| {
            let covers = |own: &Prohibition| {
                own.skill == Some(*skill) && own.robots == robots && own.args.iter().flatten().any(is_it)
            };
            reading.bans.iter().any(|own| own.skill == *skill && own.item.is_none() && is_it(&own.object))
                || reading.restrictions.prohibitions.iter().any(covers)
        };
        FORBIDDEN.iter().any(|(verb, skills)| ["touch", "use"].contains(verb) && skills.iter().all(is_banned))
    }

    /// Those of some bans, and of the grammar's other prohibitions, that a reading lacks.
    fn lost(&self, bans: &[Ban], reading: &Decomposition) -> (Vec<Ban>, Vec<Prohibition>) {
        let includes = |wide: &str, narrow: &str| {
            self.room.all(narrow).iter().all(|it| it.name == wide || it.kind == wide)
        };
        let is_kept = |ban: &Ban| {
            let covers = |own: &Ban| {
                let has_item = |wide: &String| ban.item.as_ref().is_some_and(|item| includes(wide, item));
                own.skill == ban.skill
                    && includes(&own.object, &ban.object)
                    && own.item.as_ref().is_none_or(has_item)
            };
            let covers_all = |own: &Prohibition| {
                own.robots.is_empty() && own.skill == Some(&ban.skill) && own.args.iter().all(Option::is_none)
            };
            // The built-in model forbids taking what must not be cooked, where a chat model forbids the state.
            let is_avoided =
                |(_, object): &(_, String)| ban.skill == "PickupObject" && includes(&ban.object, object);
            reading.bans.iter().any(covers)
                || reading.restrictions.prohibitions.iter().any(covers_all)
                || reading.restrictions.avoided.iter().any(is_avoided)
        };
        let mut prohibitions = Restrictions::of(self.asked.constraints).prohibitions;
        prohibitions.retain(|read| {
            let covers = |own: &Prohibition| {
                let binds_them =
                    !read.robots.is_empty() && read.robots.iter().all(|it| own.robots.contains(it));
                (own.robots.is_empty() || binds_them)
                    && (own.skill.is_none() || own.skill == read.skill)
                    && own
                        .args
                        .iter()
                        .enumerate()
                        .all(|(at, arg)| arg.is_none() || read.args.get(at) == Some(arg))
            };
            !reading.restrictions.prohibitions.iter().any(covers)
        });
        (bans.iter().filter(|ban| !is_kept(ban)).cloned().collect(), prohibitions)
    }

    /// Whether a reading has the goals, the order, the robots and the deadline of the built-in model's `own`.
    fn includes(&self, own: &Decomposition, reading: &Decomposition) -> bool {
        let (all, lasting) = (self.goals(reading.subtasks.iter()), self.lasting(reading));
        // The built-in model may have lost the clause that undoes one of its goals.
        let may_pass = quotations::clauses(&self.asked.request.instruction).len() > self.lasting(own).len();
        let is_kept = |(goal, count): (&Goal, &usize)| {
            lasting.get(goal).or(all.get(goal).filter(|_| may_pass)) == Some(count)
        };
        let passing = self.goals(own.subtasks.iter().filter(|subtask| !subtask.lasting));
        let mut deadlines =
            reading.restrictions.deadline.iter().chain(reading.restrictions.deadlines.values());
        self.lasting(own).iter().all(is_kept)
            && passing.keys().all(|goal| goal.1 == "held" || all.contains_key(goal))
            && self.order(own).is_subset(&self.order(reading))
            && self.robots(own).is_subset(&self.robots(reading))
            && self.asked.constraints.deadline.is_none_or(|due| deadlines.any(|it| (it - due).abs() <= 1.0))
    }

    /// Whether a reading includes the built-in model's `own`, and adds nothing.
    fn agree(&self, own: &Decomposition, reading: &Decomposition) -> bool {
        self.includes(own, reading)
            && self.lasting(own) == self.lasting(reading)
            && self.robots(own) == self.robots(reading)
            && (self.asked.constraints.deadline.is_some() || !reading.restrictions.has_deadline())
            && !self.forbids_unasked(own, reading)
    }

    fn lasting(&self, reading: &Decomposition) -> BTreeMap<Goal, usize> {
        self.goals(reading.subtasks.iter().filter(|subtask| subtask.lasting))
    }

    /// The things that named robots deal with. An answer that allocates also has robots that the person does not name.
    fn robots(&self, reading: &Decomposition) -> BTreeSet<(String, Vec<String>)> {
        let named = named_robots(self.asked.request);
        let pairs = reading.subtasks.iter().filter(|subtask| subtask.lasting).flat_map(|subtask| {
            self.goals([subtask].into_iter()).into_keys().map(|goal| (goal.0, subtask.robots.clone()))
        });
        pairs.filter(|(_, robots)| robots.iter().any(|it| named.contains(it))).collect()
    }

    /// Whether a reading restricts an object or a robot that the instruction gives no cause to.
    fn forbids_unasked(&self, own: &Decomposition, reading: &Decomposition) -> bool {
        let request = self.asked.request;
        let restricts =
            !self.asked.constraints.prohibitions.is_empty() || negations::count(&request.instruction) > 0;
        let mut objects = BTreeSet::from_iter(own.bans.iter().map(|ban| kind(&ban.object, &self.room)));
        if restricts {
            objects.extend(
                named_types(&request.instruction, &self.room).into_iter().map(|it| kind(it, &self.room)),
            );
        }
        let mut robots = named_robots(request);
        robots.extend(self.asked.constraints.prohibitions.iter().flat_map(|it| it.robots.clone()));
        let is_asked = |it: &Prohibition| restricts && it.robots.iter().all(|robot| robots.contains(robot));
        reading.bans.iter().any(|ban| !objects.contains(&kind(&ban.object, &self.room)))
            || !reading.restrictions.prohibitions.iter().all(is_asked)
    }

    /// The pairs of different things of which the first is dealt with before the second.
    fn order(&self, reading: &Decomposition) -> BTreeSet<(String, String)> {
        let mut done_by: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
        let mut pairs = BTreeSet::new();
        for subtask in &reading.subtasks {
            let earlier = subtask.after.iter().filter_map(|id| done_by.get(id.as_str())).flatten();
            let earlier = BTreeSet::from_iter(earlier.cloned());
            let things =
                BTreeSet::from_iter(self.goals([subtask].into_iter()).into_keys().map(|goal| goal.0));
            for first in earlier.difference(&things) {
                pairs.extend(things.iter().map(|second| (first.clone(), second.clone())));
            }
            done_by.insert(&subtask.id, &earlier | &things);
        }
        pairs
    }

    /// The goals of some sub-tasks, each with its number of objects, and without those that another implies.
    fn goals<'s>(&self, subtasks: impl Iterator<Item = &'s Subtask>) -> BTreeMap<Goal, usize> {
        let mut objects = BTreeMap::new();
        subtasks.flat_map(|subtask| &subtask.goal).for_each(|entry| self.collect(entry, &mut objects));
        let is_implied = |(thing, state): &Goal| {
            let is_preparation = matches!(
                (thing.as_str(), state.as_str()),
                (_, "hot") | ("Bread", "sliced") | ("Egg", "broken")
            );
            state == "filled with water"
                || is_preparation && objects.contains_key(&(thing.clone(), "cooked".into()))
        };
        let counted = objects.iter().map(|(goal, names)| (goal.clone(), names.len()));
        counted.filter(|(goal, _)| !is_implied(goal)).collect()
    }

    fn collect(&self, entry: &GoalEntry, objects: &mut BTreeMap<Goal, BTreeSet<String>>) {
        let label = |name: &String| {
            if self.numbered.contains(name) { name.clone() } else { kind(name, &self.room).to_string() }
        };
        let first =
            |name: &str, count: usize| self.room.all(name).iter().take(count).map(|it| it.name.clone());
        for (property, value) in &entry.is {
            let goal = (label(&entry.object), in_words(property, value));
            objects
                .entry(goal)
                .or_default()
                .extend(first(&entry.object, if entry.all { usize::MAX } else { 1 }));
        }
        let mut counts: BTreeMap<&String, usize> = BTreeMap::new();
        for content in &entry.contains {
            let name = match content {
                Content::Named(name) => name,
                Content::With(inner) => {
                    self.collect(inner, objects);
                    &inner.object
                }
            };
            *counts.entry(name).or_default() += 1;
        }
        for (name, count) in counts {
            let goal = (label(name), format!("at {}", label(&entry.object)));
            objects.entry(goal).or_default().extend(first(name, count));
        }
    }
}
