//! A household instruction as the grammar reads it. Where the grammar accounts for every word, its steps are the
//! reading. Otherwise the parts that it understands are taken out or put plainly, and the network reads the rest.

mod prohibitions;
mod scene;
mod wishes;

use std::collections::BTreeSet;
use std::ops::Range;

pub use crate::Prohibition;
pub(crate) use prohibitions::STATES as FORBIDDEN_STATES;

use super::clauses::{clauses, is_remark, segments};
use super::commands::command;
use super::nouns::nouns;
use super::reading::Reading;
use super::robots::named_robots;
use super::room::Room;
use super::spelling::corrected;
use super::text::{Reworded, blank, has_word};
use crate::Note;
use crate::reading::assumption::Assumption;
use crate::world::WorldRequest;
use crate::world::built_in::grammar::outline::{Outline, outline};
use crate::world::built_in::grammar::part::{Content, Part};
use crate::world::completeness::occurrences;
use crate::{Ban, Request};
use wishes::Steps;

/// With these, later words may need a report for their meaning.
const ANAPHORS: &str = "it them they that those there same too back again both one other others rest";
const JOINTS: [&str; 6] = [",", "and", "but", "so", "though", "while"];

/// The constraints of a household instruction.
#[derive(Clone, Debug, Default)]
pub struct Constraints {
    /// What robots must not do.
    pub prohibitions: Vec<Prohibition>,
    /// The states that some of them stand for, each a predicate and an object.
    pub avoided: Vec<(&'static str, String)>,
    /// Some of them forbid taking an object, where only cooking, heating or chilling it was forbidden.
    pub is_widened: bool,
    /// In steps, for the whole instruction.
    pub deadline: Option<f64>,
    /// A deadline that cannot be kept as one, and why.
    pub unread_deadline: Option<String>,
    /// The assumptions by which the prohibitions may say more than their words.
    pub(crate) guesses: Vec<Note>,
    /// The instruction with its names corrected, and the bytes of its prohibitions and deadlines.
    text: String,
    restrictions: Vec<Range<usize>>,
    /// Objects that no plural and no "any" includes.
    excepted: BTreeSet<String>,
    /// Those of them that the text goes on to give a place of their own.
    continued: Vec<String>,
    gaps: Vec<String>,
    pub(super) notes: Vec<Note>,
    /// The reading, if the grammar accounts for every word. Its robots are those of `team`.
    pub(super) complete: Option<Reading>,
    /// The complete reading has what the network cannot find: a constraint, or one object among several of a type.
    pub(super) is_decisive: bool,
    pub(super) team: Vec<String>,
    /// What is left for the network to read.
    pub(super) rest: Reworded,
    /// The bytes of the reports that nothing refers to, and that are still in the rest.
    pub(super) reports: Vec<Range<usize>>,
}

impl Constraints {
    /// Reads them.
    pub fn of(request: &Request) -> Self {
        let mut found = Constraints::default();
        if crate::reading::answer::too_long(&request.instruction).is_some() {
            return found;
        }
        let room = Room::new(&request.objects);
        let text = &corrected(&request.instruction, &room).0;
        let named = named_robots(request);
        found.team = request.robots.iter().map(|robot| robot.name.clone()).collect();
        if found.team.is_empty() {
            found.team.clone_from(&named);
        }
        for absent in named.iter().filter(|robot| !found.team.contains(robot)) {
            found.gaps.push(format!("\"{absent}\" (there is no {absent} in the team)"));
        }
        if is_plain(text, &room) {
            found.rest.push(text, 0, text.len(), None);
            return found;
        }
        let (vocabulary, facts) = &scene::world(text, &room, &found.team);
        let asked =
            WorldRequest { vocabulary, facts, instruction: text, assume: false, deadline: request.deadline };
        let Outline { meaning, is_complete, arbitrary, parts } = outline(&asked);
        let team = found.team.clone();
        let steps = Steps { text, room: &room, team: &team, all: &meaning.steps, arbitrary: &arbitrary };
        found.prohibitions = prohibitions::prohibitions(&meaning.forbidden, &room);
        found.avoided = prohibitions::avoided_states(&meaning.forbidden);
        found.is_widened = prohibitions::is_widened(&meaning.forbidden);
        found.guesses = prohibitions::guesses(&meaning, &room);
        let restricts = |part: &&Part| matches!(part.content, Content::Prohibition | Content::Deadline(_));
        found.restrictions = parts.iter().filter(restricts).map(|part| part.bytes.clone()).collect();
        found.text.clone_from(text);
        found.complete = is_complete.then(|| steps.reading()).flatten();
        let is_object = |name: &String| room.kind_of(name) != name;
        let mut wishes = found.complete.iter().flat_map(|it| &it.wishes);
        found.is_decisive =
            !parts.is_empty() || wishes.any(|it| is_object(&it.kind) || it.place.iter().any(is_object));
        found.take_deadline(&parts, text);
        found.rewrite(&parts, &steps);
        found.gaps.extend(found.unread_deadline.clone());
        found
    }

    /// Whether the grammar accounts for every word.
    pub(crate) fn is_complete(&self) -> bool {
        self.complete.is_some()
    }

    /// The instruction with spaces in the place of its prohibitions and deadlines.
    pub(crate) fn without_restrictions(&self, request: &Request) -> String {
        if self.restrictions.is_empty() {
            return request.instruction.clone();
        }
        let mut rest = self.text.clone();
        self.restrictions.iter().for_each(|bytes| blank(&mut rest, bytes));
        rest
    }

    /// The same without the prohibitions and deadlines that have any of these words.
    pub(crate) fn without(&self, quotations: &[String], request: &Request) -> Self {
        let quoted = Vec::from_iter(quotations.iter().flat_map(|words| occurrences(words, &self.text)));
        let is_quoted =
            |bytes: &&Range<usize>| quoted.iter().any(|it| it.start < bytes.end && bytes.start < it.end);
        let mut instruction = self.text.clone();
        self.restrictions.iter().filter(is_quoted).for_each(|bytes| blank(&mut instruction, bytes));
        if instruction == self.text {
            return self.clone();
        }
        let mut rest = Constraints::of(&Request { instruction, ..request.clone() });
        // The gap must not join the other words to a new prohibition.
        rest.prohibitions.retain(|it| self.prohibitions.contains(it));
        rest.avoided.retain(|it| self.avoided.contains(it));
        rest
    }

    fn take_deadline(&mut self, parts: &[Part], text: &str) {
        let requests = requests(text, parts);
        for Part { bytes, content } in parts {
            let Content::Deadline(time) = content else { continue };
            let is_between = requests.iter().any(|it| it.start < bytes.start)
                && requests.iter().any(|it| it.start > bytes.end);
            // "Guests in ten minutes!"
            let is_told = text[bytes.clone()].starts_with("in ")
                && !requests.iter().any(|it| it.contains(&bytes.start));
            let why = match time {
                None if is_told => continue,
                None => "time is counted in steps here",
                Some(_) if is_between || self.deadline.is_some_and(|known| Some(known) != *time) => {
                    "a deadline can only be for the whole instruction here"
                }
                Some(_) => {
                    // "The guests come within 2 steps."
                    let clause =
                        text[..bytes.start].rfind([',', '.', ';', '!']).map_or(0, |at| at + 1)..bytes.start;
                    let has_request =
                        requests.iter().any(|it| it.start < clause.end && clause.start < it.end);
                    if !has_request && text[clause].split_whitespace().count() > 1 {
                        self.guesses.push(
                            Assumption::Guessed
                                .note(format!("\"{}\" is a deadline for the task", &text[bytes.clone()])),
                        );
                    }
                    self.deadline = *time;
                    continue;
                }
            };
            self.unread_deadline = Some(format!("\"{}\" ({why})", &text[bytes.clone()]));
        }
    }

    fn rewrite(&mut self, parts: &[Part], steps: &Steps<'_>) {
        let text = steps.text;
        let has_request = !requests(text, parts).is_empty() || !steps.all.is_empty();
        let mut done = 0;
        for Part { bytes, content } in parts {
            if bytes.start < done {
                continue;
            }
            let said = text[bytes.clone()].trim_matches([',', ' ']);
            let names = |objects: &[lamma_pddl::Name]| {
                Vec::from_iter(objects.iter().map(|it| steps.noun(it.as_str()))).join(" and ")
            };
            let (instead, note) = match content {
                Content::Work(clauses) => {
                    let Some(commands) = steps.commands(|step| clauses.iter().any(|it| **it == step.text))
                    else {
                        continue;
                    };
                    (commands.clone(), format!("is taken as \"{commands}\""))
                }
                // A hint describes things in passing.
                Content::Objects(_) | Content::Unclear(_) if !has_request => continue,
                Content::Objects(objects) => (names(objects), format!("is {}", names(objects))),
                Content::Subject(objects) => {
                    self.continued.extend(objects.iter().map(ToString::to_string));
                    self.excepted.extend(objects.iter().map(ToString::to_string));
                    (format!("and put {}", names(objects)), format!("is about {}", names(objects)))
                }
                Content::Unclear(why) => {
                    self.gaps.push(format!("\"{said}\" ({why})"));
                    continue;
                }
                Content::Exception(objects) => {
                    self.excepted.extend(objects.iter().map(ToString::to_string));
                    (String::new(), format!("leaves out {}", names(objects)))
                }
                Content::Prohibition => (String::new(), "is kept as a prohibition".to_owned()),
                Content::Report if !has_request => {
                    self.reports.push(bytes.clone());
                    continue;
                }
                Content::Report if self.complete.is_none() && is_referred_to(bytes, parts, text) => continue,
                Content::Report => (String::new(), "asks for nothing".to_owned()),
                Content::Deadline(None) => continue,
                Content::Deadline(Some(_)) => (String::new(), "is the deadline".to_owned()),
            };
            let bytes = if instead.is_empty() { with_joint(bytes, text) } else { bytes.clone() };
            self.rest.push(text, done, bytes.start.max(done), None);
            self.rest.push(text, bytes.start.max(done), bytes.end, Some(&instead));
            self.notes.extend(
                (!matches!(content, Content::Deadline(_)))
                    .then(|| Note::remark(format!("\"{said}\" {note}"))),
            );
            done = bytes.end;
        }
        self.rest.push(text, done, text.len(), None);
    }

    /// Adds the constraints to the reading of the rest, which was read as `said`.
    pub(super) fn impose(&self, reading: &mut Reading, said: &str, room: &Room<'_>) {
        let guessed = BTreeSet::from_iter(reading.bans.iter().map(|ban| ban.object.as_str()));
        if !guessed.is_empty() {
            let objects = Vec::from_iter(guessed).join(", ");
            reading
                .notes
                .push(Assumption::Guessed.note(format!("which actions are forbidden for {objects}")));
        }
        // Pushing is forbidden along with picking up.
        if reading.wishes.iter().any(|wish| wish.states.contains_key("isMoved"))
            && self.prohibitions.iter().any(|it| it.skill == Some("PushObject"))
        {
            reading.notes.push(Assumption::Widened.note("every way of moving the object"));
        }
        self.choose(reading, said, room);
        // The only object of its type goes by the type's name, as in goals.
        let short = |name: String| {
            if room.all(room.kind_of(&name)).len() == 1 { room.kind_of(&name).to_owned() } else { name }
        };
        let bans = self.prohibitions.iter().filter_map(Prohibition::as_ban);
        reading.bans.extend(bans.map(|ban| Ban {
            skill: ban.skill,
            object: short(ban.object),
            item: ban.item.map(short),
        }));
        reading.gaps.extend(self.gaps.iter().cloned());
    }
}

/// Whether a text is one plain command, which needs no parse.
fn is_plain(text: &str, room: &Room<'_>) -> bool {
    let [only] = &clauses(text)[..] else { return false };
    command(only, room, &[]).is_some() && !only.references().any(|it| it.other)
}

/// The clauses that name an object and may ask for something.
fn requests(text: &str, parts: &[Part]) -> Vec<Range<usize>> {
    let is_no_work = |part: &&Part| matches!(part.content, Content::Prohibition | Content::Report);
    let is_open = |at: usize| !parts.iter().filter(is_no_work).any(|part| part.bytes.contains(&at));
    let has_object = |clause: &Range<usize>| {
        let said = &text[clause.clone()];
        nouns(said).iter().any(|noun| is_open(clause.start + noun.span.start))
            || has_word(said, "everything whatever it them") && is_open(clause.start)
    };
    let is_request = |clause: &Range<usize>| {
        // A description is no remark, whatever its words.
        let is_described = |part: &&Part| matches!(part.content, Content::Objects(_) | Content::Unclear(_));
        let starts = parts.iter().filter(is_described).map(|part| part.bytes.start);
        let description = starts
            .filter(|at| clause.contains(at))
            .find(|at| text[clause.start..*at].split_whitespace().count() == 1);
        let said = &text[clause.start..description.unwrap_or(clause.end)];
        (has_object(clause) || description.is_some())
            && !said.trim_start_matches("but ").starts_with("not ")
            && (!is_remark(said) || has_word(said, "go goes belongs belong"))
    };
    segments(text).into_iter().filter(is_request).collect()
}

/// Whether later words that stay as they are may refer to these.
fn is_referred_to(bytes: &Range<usize>, parts: &[Part], text: &str) -> bool {
    let is_open = |clause: &Range<usize>| {
        clause.start >= bytes.end && !parts.iter().any(|part| part.bytes.contains(&clause.start))
    };
    segments(text).into_iter().filter(is_open).any(|clause| has_word(&text[clause], ANAPHORS))
}

/// Some words with the conjunction or comma that ties them to the rest.
fn with_joint(bytes: &Range<usize>, text: &str) -> Range<usize> {
    let is_apart = |rest: &str, joint: &str| joint == "," || !rest.ends_with(char::is_alphanumeric);
    let mut before = text[..bytes.start].trim_end();
    while let Some(rest) =
        JOINTS.iter().find_map(|it| before.strip_suffix(it).filter(|rest| is_apart(rest, it)))
    {
        before = rest.trim_end();
    }
    if !before.is_empty() && !before.ends_with(['.', '!', '?', ';', ':']) {
        return before.len()..bytes.end;
    }
    let mut after = text[bytes.end..].trim_start_matches([' ', ',', '.', ';', ':', '!']);
    after = JOINTS.iter().find_map(|it| after.strip_prefix(it)?.strip_prefix(' ')).unwrap_or(after);
    bytes.start..text.len() - after.len()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn constraints(instruction: &str) -> Constraints {
        let world = lamma_domains::world::setup("FloorPlan6", &[], None, 0).unwrap();
        Constraints::of(&Request {
            instruction: instruction.to_owned(),
            objects: lamma_domains::view::views(&world, world.facts()),
            robots: Vec::new(),
            assume: false,
            deadline: Duration::from_secs(5),
        })
    }

    #[test]
    fn a_sentence_of_the_grammar_is_read_whole() {
        let found = constraints("Open all the drawers except drawer 2");
        let objects = Vec::from_iter(found.complete.unwrap().wishes.into_iter().map(|wish| wish.kind));
        assert_eq!(objects, ["Drawer_1", "Drawer_3", "Drawer_4"]);
    }

    #[test]
    fn constraints_are_taken_out_of_words_that_the_grammar_does_not_know() {
        let found = constraints("Rustle up some toast without opening the fridge, within 20 steps");
        assert!(found.complete.is_none());
        assert_eq!(found.rest.text, "Rustle up some toast");
        assert_eq!(found.deadline, Some(20.0));
        let args = vec![Some("Fridge_1".to_owned())];
        assert_eq!(found.prohibitions, [Prohibition { robots: Vec::new(), skill: Some("OpenObject"), args }]);
    }

    #[test]
    fn a_joint_goes_with_the_words_that_it_ties() {
        assert_eq!(with_joint(&(13..17), "Slice it, so much"), 8..17);
        assert_eq!(with_joint(&(0..4), "Stop, but slice it"), 0..10);
    }
}
