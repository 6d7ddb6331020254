//! An instruction as words, nouns and clauses, with the edits that a pass makes to it.

use std::ops::Range;

use crate::offline::nouns::{Noun, nouns};
use crate::offline::robots::robot;
use crate::offline::room::Room;
use crate::offline::text::{Reworded, listed, stems, words};
use crate::{ObjectView, RobotView};

pub const DETERMINERS: &str = "the a an my our your any all every each both either this those these that of";
const JOINTS: &str = "and but so then while because since though although yet";
/// They begin a clause, and are part of it.
const OPENERS: &str = "without except apart aside excluding minus besides save instead rather leaving keeping avoiding skipping";
pub const POLITE: &str = "this time here okay ok anyway today tonight lastly afterwards instead actually plus please kindly now just only also first next finally can could would will you go ahead simply still \
    have let d like to i we want need";
const VERBS: &str = "put place move bring take get fetch carry set open close shut turn switch slice cut chop wash clean rinse \
    fill empty break smash cook heat warm chill cool toast make throw toss stash store stick drop pick grab give return pour \
    dice tidy clear gather collect pop do finish handle use microwave boil fry brew start stop power crack load hand lay \
    stack refrigerate dump bin prepare serve transfer shift flip scrub wipe drain";

pub struct Text<'a> {
    pub said: &'a str,
    pub room: &'a Room<'a>,
    team: &'a [RobotView],
    spans: Vec<(usize, usize)>,
    /// In lower case.
    pub words: Vec<String>,
    /// Each with the positions of its words.
    pub nouns: Vec<(Range<usize>, Noun)>,
    edits: Vec<(Range<usize>, String)>,
}

impl<'a> Text<'a> {
    pub fn new(said: &'a str, room: &'a Room<'a>, team: &'a [RobotView]) -> Self {
        let spans = words(said);
        let position = |byte: usize| spans.partition_point(|(from, _)| *from < byte);
        let nouns = nouns(said)
            .into_iter()
            .map(|noun| (position(noun.span.start)..position(noun.span.end), noun))
            .collect();
        let words = spans.iter().map(|&(from, to)| said[from..to].to_lowercase()).collect();
        Text { said, room, team, spans, words, nouns, edits: Vec::new() }
    }

    pub fn is(&self, at: usize, list: &str) -> bool {
        self.words.get(at).is_some_and(|word| listed(list, word))
    }

    /// Whether the word is one of the list in any form.
    pub fn is_form(&self, at: usize, list: &str) -> bool {
        self.is(at, list)
            || self.words.get(at).is_some_and(|word| stems(word).any(|stem| listed(list, &stem)))
    }

    pub fn has(&self, mut range: Range<usize>, list: &str) -> bool {
        range.any(|at| self.is(at, list))
    }

    /// Where the first of some phrases, with `|` between them, ends if it begins here.
    pub fn past(&self, at: usize, phrases: &str) -> Option<usize> {
        let end =
            |phrase: &str| phrase.split(' ').try_fold(at, |at, word| self.is(at, word).then_some(at + 1));
        phrases.split('|').find_map(end)
    }

    /// The first of some phrases in a range.
    pub fn find(&self, range: Range<usize>, phrases: &str) -> Option<Range<usize>> {
        range.clone().find_map(|at| Some(at..self.past(at, phrases).filter(|end| *end <= range.end)?))
    }

    pub fn skip(&self, at: usize, list: &str) -> usize {
        (at..self.words.len()).find(|at| !self.is(*at, list)).unwrap_or(self.words.len().max(at))
    }

    /// The punctuation before a word.
    pub fn gap(&self, at: usize) -> &str {
        match (at.checked_sub(1).and_then(|last| self.spans.get(last)), self.spans.get(at)) {
            (Some(last), Some(next)) => self.said[last.1..next.0].trim_matches([' ', '\'', '’', '_']),
            _ => ".",
        }
    }

    pub fn quote(&self, range: Range<usize>) -> &str {
        &self.said[self.bytes(range)]
    }

    fn bytes(&self, range: Range<usize>) -> Range<usize> {
        let end = range.end.min(self.spans.len());
        if range.start < end { self.spans[range.start].0..self.spans[end - 1].1 } else { 0..0 }
    }

    /// The noun that begins here, after its determiners.
    pub fn noun_at(&self, at: usize) -> Option<&(Range<usize>, Noun)> {
        let at = self.skip(at, DETERMINERS);
        self.nouns.iter().find(|(range, _)| range.start == at)
    }

    pub fn nouns_in(&self, range: Range<usize>) -> impl DoubleEndedIterator<Item = &(Range<usize>, Noun)> {
        self.nouns.iter().filter(move |(own, _)| range.contains(&own.start))
    }

    /// The objects that a noun may mean. A knife is no butter knife here, unless `widely`.
    pub fn objects(&self, noun: &Noun, widely: bool) -> Vec<&'a ObjectView> {
        let exact = noun.kind(self.room).filter(|_| !widely || !noun.numbers.is_empty());
        let is_meant = |kind: &&str| {
            exact.is_none_or(|own| own.trim_end_matches("Basin") == kind.trim_end_matches("Basin"))
        };
        let is_numbered = |object: &&ObjectView| {
            noun.numbers.is_empty()
                || noun.numbers.iter().any(|number| object.name.ends_with(&format!("_{number}")))
        };
        let kinds = noun.candidates(self.room).into_iter().filter(is_meant);
        kinds.flat_map(|kind| self.room.all(kind).iter().copied()).filter(is_numbered).collect()
    }

    /// The robot whose name begins here, and where that ends.
    pub fn robot_at(&self, at: usize) -> Option<(String, usize)> {
        let in_noun = self.nouns.iter().any(|(range, _)| range.contains(&at));
        robot(self.spans.get(at..)?, self.said, self.team)
            .filter(|_| !in_noun)
            .map(|(name, length)| (name, at + length))
    }

    pub fn team(&self) -> impl Iterator<Item = &str> {
        self.team.iter().map(|robot| robot.name.as_str())
    }

    /// The clauses without the conjunctions between them. A list of nouns stays in its clause.
    pub fn clauses(&self) -> Vec<Range<usize>> {
        let (mut found, mut open): (Vec<Range<usize>>, bool) = (Vec::new(), false);
        for at in 0..self.words.len() {
            let in_noun = self.nouns.iter().any(|(range, _)| range.start < at && at < range.end);
            let is_mark = !in_noun
                && !self.gap(at).is_empty()
                && (self.gap(at) != "-" || self.said[..self.spans[at].0].ends_with(' '));
            let is_joint = self.is(at, JOINTS) && !in_noun;
            let follows_noun = self.nouns.iter().any(|(range, _)| range.end == at);
            let listed = self.noun_at(at + usize::from(self.is(at, "and or"))).is_some_and(|(range, _)| {
                !self.gap(range.end).is_empty() && !self.has(range.end..range.end + 1, "which")
                    || self.is(range.end, "and or but so alone untouched already earlier")
                    || self.is(range.end, "are were have")
                        && found.last().is_some_and(|last| {
                            self.noun_at(last.start).is_some_and(|(own, _)| own.end == last.end)
                        })
            });
            let continues = open
                && follows_noun
                && listed
                && [",", ""].contains(&self.gap(at))
                && (self.is(at, "and") || is_mark && !is_joint);
            match found.last_mut() {
                Some(last) if continues || open && !is_mark && !is_joint && !self.is(at, OPENERS) => {
                    last.end = at + 1
                }
                _ if is_joint => open = false,
                _ => {
                    found.push(at..at + 1);
                    open = true;
                }
            }
        }
        found
    }

    /// Whether a clause asks for something in so many words.
    pub fn is_request(&self, clause: &Range<usize>) -> bool {
        let start = self.skip(clause.start, "have let please ask tell get");
        let start = self.robot_at(start).map_or(clause.start, |(_, end)| end);
        let verb = self.skip(start, POLITE).min(clause.end - 1);
        let is_command =
            self.is(verb, VERBS) && !self.is(verb + 1, "not they you we i") && !self.is(start, "i we");
        let is_wish = self.has(clause.clone(), "should must need needs want please goes")
            && self.nouns_in(clause.clone()).next().is_some();
        is_command || is_wish && !self.has(clause.clone(), "not t never stay remain")
    }

    pub fn replace(&mut self, range: Range<usize>, new: String) {
        self.edits.push((self.bytes(range), new));
    }

    /// Removes some words with the conjunction or comma that ties them to the rest.
    pub fn remove(&mut self, range: Range<usize>) {
        let ends = self.is(range.end, "yet though") && !self.gap(range.end + 1).is_empty();
        let range = range.start..range.end + usize::from(ends);
        let opens = |at: usize| at == 0 || self.gap(at).contains(['.', '!', '?', ';', '\n']);
        let start = range.start
            - (0..range.start).rev().take_while(|at| self.is(*at, JOINTS) && !opens(at + 1)).count();
        let bytes = if opens(start) {
            let next = self.skip(range.end, "and but so");
            self.spans[start].0..self.spans.get(next).map_or(self.said.len(), |span| span.0)
        } else {
            // In "put the laptop, but not the box, on the sofa" both commas go.
            let is_inserted = self.gap(start) == ","
                && self.gap(range.end) == ","
                && self.is(range.end, "in into on onto to");
            self.spans[start - 1].1..if is_inserted {
                self.spans[range.end].0 - 1
            } else {
                self.bytes(range).end
            }
        };
        self.edits.push((bytes, String::new()));
    }

    /// Before a clause is removed, puts its noun for a pronoun of the next clause that stands for it. An error is a
    /// next clause that cannot do without it.
    pub fn resolve_pronoun(&mut self, clause: &Range<usize>) -> Result<bool, String> {
        let nouns = Vec::from_iter(self.nouns_in(clause.clone()).map(|(range, _)| range.clone()));
        let later = self
            .clauses()
            .into_iter()
            .filter(|next| next.start >= clause.end)
            .find(|next| self.is_request(next));
        let Some((first, next)) = nouns.first().zip(later) else { return Ok(false) };
        let pronoun = self.find(next.clone(), "it|them");
        let is_place = pronoun
            .as_ref()
            .is_some_and(|word| self.is(word.start - usize::from(word.start > 0), "in on into onto"));
        let dangles = self.is(next.end - 1, "in inside on") && !self.has(next.clone(), "turn switch");
        if self.has(next.clone(), "there back")
            || dangles
            || is_place && self.nouns_in(clause.end..next.end).count() < 2
        {
            return Err(format!("\"{}\" (name the place)", self.quote(next)));
        }
        let Some(word) = pronoun.filter(|word| self.nouns_in(clause.end..word.start).next().is_none()) else {
            return Ok(false);
        };
        let is_list = self.is(word.start, "them") && !self.has(clause.clone(), "in on into");
        let end = if is_list { nouns[nouns.len() - 1].end } else { first.end };
        let name = format!("the {}", self.quote(first.start..end));
        self.replace(word, name);
        Ok(true)
    }

    pub fn edited(mut self) -> Reworded {
        let (mut new, mut done) = (Reworded::default(), 0);
        self.edits.sort_by_key(|(range, _)| range.start);
        for (range, text) in self.edits.iter().filter(|(range, _)| self.said.is_char_boundary(range.end)) {
            new.push(self.said, done, range.start.max(done), None);
            new.push(self.said, range.start.max(done), range.end, Some(text));
            done = done.max(range.end);
        }
        new.push(self.said, done, self.said.len(), None);
        new
    }
}
