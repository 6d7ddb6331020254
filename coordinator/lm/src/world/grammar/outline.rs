//! Outlines a household instruction: which parts the grammar understands, and what it recognises within the others.
//! The household's network reads what is left.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use lamma_pddl::Name;

use super::discourse::Walk;
use super::group::{Count, Group};
use super::mission::{Clause, Mission};
use super::scope::Scope;
use super::tree::{Cost, Node};
use super::world::World;
use super::{Parsed, Reading};
use crate::world::meaning::{Meaning, WorldRequest};

/// The roles and marks that the network would pass over, or take for goals.
const INTRICATE: [&str; 8] = ["marked", "except", "but", "where", "place", "final", "thing", "respectively"];

/// A parse that costs more is a worse guess at work than the network's.
const MOST_COST: Cost = 4;

const UNRESOLVED: Content = Content::Unclear("I cannot tell which objects that means now");

/// What the grammar makes of an instruction.
pub struct Outline {
    /// What the understood parts come to.
    pub meaning: Meaning,
    /// They account for every word, and nothing is in doubt.
    pub is_complete: bool,
    /// The objects for which any other of their kind would do.
    pub arbitrary: BTreeSet<Name>,
    /// In the order of the text. One may lie within the one before it.
    pub parts: Vec<Part>,
}

/// Words that the network must not be given as they are.
#[derive(Clone, Debug)]
pub struct Part {
    pub bytes: Range<usize>,
    pub content: Content,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Content {
    /// It asks for the steps of the clauses with these texts.
    Work(Vec<Rc<str>>),
    /// It forbids steps, or says who takes none.
    Prohibition,
    /// The last step that is in time; `None` for a time of the clock.
    Deadline(Option<f64>),
    /// It tells what has happened.
    Report,
    /// A description, and the objects that fit it.
    Objects(Vec<Name>),
    /// "Which go", after an exception of these objects.
    Subject(Vec<Name>),
    /// No plural includes these objects.
    Exception(Vec<Name>),
    /// It has to be asked about, for this reason.
    Unclear(&'static str),
}

pub fn outline(request: &WorldRequest<'_>) -> Outline {
    let world = World::new(request.vocabulary, request.facts);
    let Reading { draft, doubts, mut parts, arbitrary, is_open, .. } =
        Parsed::new(&world, request.instruction).reading(0);
    parts.sort_by_key(|part| (part.bytes.start, std::cmp::Reverse(part.bytes.end)));
    let is_complete = doubts.is_empty() && draft.gaps.is_empty() && !is_open;
    Outline { meaning: draft.meaning, is_complete, arbitrary, parts }
}

fn objections(mission: &Mission) -> usize {
    mission.gaps.len() + mission.doubts.len()
}

impl Walk<'_> {
    pub fn record(&mut self, span: &Range<usize>, content: Content) {
        if self.world.vocabulary.is_household() {
            self.mission.parts.push(Part { bytes: self.sentence.bytes(span), content });
        }
    }

    /// Reads a part of a sentence, and records what it is. `cost` is that of the sentence's parse.
    pub fn outlined(&mut self, part: &Rc<Node>, cost: Cost) {
        let (before, start) = (objections(&self.mission), self.mission.clauses.len());
        let (scope, links) = (self.mission.scope.clone(), self.links.clone());
        self.parts(std::slice::from_ref(part));
        if part.span.is_empty() {
            return;
        }
        let is_work = self.mission.clauses[start..].iter().any(Clause::is_work);
        let follows_report = self.mission.parts.last().is_some_and(|last| last.content == Content::Report);
        let is_guess = match part.label {
            "remark" => true,
            // "The knife | you used goes in the sink"
            "report" => links.contains(&"run_on") && !follows_report,
            _ if is_work => cost > MOST_COST || self.mission.is_open && links.contains(&"correct"),
            _ => self.mission.clauses[start..].iter().any(Clause::restricts) && self.is_cut_short(part),
        };
        if is_guess || objections(&self.mission) > before {
            // A misreading must not forbid or move anything.
            self.mission.clauses[start..].iter_mut().for_each(|it| it.is_void = true);
            self.mission.scope = scope;
            self.mission.is_open = true;
            return self.islands(&part.span, false);
        }
        let own = &self.mission.clauses[start..];
        let content = if ["report", "fact"].contains(&part.label) {
            self.islands(&part.span, true);
            // "The mirror is clean" may be how the work is to end.
            let is_state = part.label == "fact" && part.contains("word");
            self.mission.is_open |= is_state;
            (!is_state).then_some(Content::Report)
        } else if is_work {
            let is_intricate = INTRICATE.iter().any(|label| part.contains(label));
            // "I left the tap on and the door open"
            (is_intricate || follows_report && !links.contains(&"and"))
                .then(|| Content::Work(own.iter().map(|it| it.text.clone()).collect()))
        } else {
            own.iter().any(|clause| clause.restricts()).then_some(Content::Prohibition)
        };
        content.into_iter().for_each(|content| self.record(&part.span, content));
    }

    /// Whether a prohibition has lost its object: "do not open | it", "with the tap | not running".
    fn is_cut_short(&self, prohibition: &Node) -> bool {
        let (tokens, span) = (&self.sentence.tokens, &prohibition.span);
        let follows_noun =
            |from| self.sentence.islands(from).any(|it| it.label == "noun" && it.span.end == span.start);
        let has_object =
            ["name", "kind", "it", "them", "thing", "ones"].iter().any(|it| prohibition.contains(it));
        tokens.get(span.end).is_some_and(|next| next.is("it them"))
            || !has_object && (0..span.start).any(follows_noun)
    }

    /// Island parsing: takes the longest phrases that mean something from words that are not understood as a whole.
    pub fn islands(&mut self, span: &Range<usize>, is_report: bool) {
        let (cost, links) = (self.cost, std::mem::take(&mut self.links));
        let sentence = self.sentence;
        self.mission.scope.previous = None;
        let mut at = span.start.max(self.scanned);
        let mut nouns = 0;
        while at < span.end {
            // The parser may have cut a list in two.
            let ends_list =
                |end: usize| !is_report && sentence.tokens.get(end).is_none_or(|next| next.is(","));
            let is_open = |island: &&Rc<Node>| {
                (island.span.end <= span.end || ends_list(island.span.end) && island.contains("member"))
                    && match island.label {
                        "told" => is_report,
                        "described" => {
                            ["test", "except", "place", "final", "other"].iter().any(|role| island.has(role))
                        }
                        _ => true,
                    }
            };
            let mut candidates = Vec::from_iter(sentence.islands(at).filter(is_open));
            // "Do not leave the light" is no reading of "do not leave the light on".
            let longest = candidates.iter().find(|it| it.label == "restriction").map(|it| it.span.end);
            candidates.retain(|it| it.label != "restriction" || Some(it.span.end) == longest);
            let labelled = |label: &str| candidates.iter().find(|island| island.label == label);
            let taken = candidates.iter().find(|island| self.island(island, is_report, &mut nouns));
            let is_bare = taken.is_none_or(|it| ["noun", "relative"].contains(&it.label));
            let unread = labelled("described").filter(|it| is_bare && !is_report && self.singles_out(it));
            unread.into_iter().for_each(|described| self.record(&described.span, UNRESOLVED));
            // A report's description has nouns that can be referred to as well.
            at = labelled("noun").filter(|_| is_report).or(taken).map_or(at + 1, |island| island.span.end);
        }
        self.scanned = at;
        (self.cost, self.links) = (cost, links);
    }

    /// Whether a description is beyond the network, which does read "everything on the desk" and "the other way".
    fn singles_out(&self, described: &Node) -> bool {
        let mentioned = Vec::from_iter(self.mission.scope.referents.iter().flat_map(|it| &it.objects));
        let is_new =
            described.get("kind").is_some_and(|kind| !kind.objects.iter().any(|it| mentioned.contains(&it)));
        let is_marked = ["marked", "except", "place", "final"].iter().any(|role| described.contains(role));
        is_marked && !described.has("some") || described.has("other") && is_new
    }

    /// Whether an island means something here. `nouns` counts the referents of its part, which stay in their order.
    fn island(&mut self, island: &Rc<Node>, is_report: bool, nouns: &mut usize) -> bool {
        let content = match island.label {
            "passed" => return true,
            "restriction" | "limit" | "exception" | "unclear" | "undecided" | "anaphor" if is_report => {
                return false;
            }
            "unclear" => UNRESOLVED,
            "undecided" => Content::Unclear("is that done, or to be done?"),
            "anaphor" if self.mission.parts.is_empty() => return false,
            "anaphor" => Content::Unclear("say in full what is to be done"),
            "pronoun" | "which" | "continued" if is_report || *nouns > 0 => return false,
            "pronoun" | "which" | "continued" => match self.antecedent(island) {
                Some(content) => content,
                None => return false,
            },
            "restriction" => return self.restriction(island),
            "limit" => Content::Deadline(self.world.time(island).ok()),
            _ => {
                let group = self.world.group(island, &self.mission.scope).ok();
                let Some(group) = group.filter(|it| !it.objects.is_empty() && it.doubt.is_none()) else {
                    return false;
                };
                let group = if is_report { self.with_contents(group, *nouns) } else { group };
                let content = match island.label {
                    "exception" if group.count == Count::All || group.objects.len() == 1 => {
                        Some(Content::Exception(group.objects.clone()))
                    }
                    "exception" => return false,
                    _ if is_report => None,
                    "described" => Some(self.described(&group)),
                    "relative"
                        if group.objects.len() > 1
                            && !island.has("some")
                            && !self.world.is_robot(&group.objects[0]) =>
                    {
                        Some(UNRESOLVED)
                    }
                    _ => None,
                };
                let scope = &mut self.mission.scope;
                if group.count == Count::All || group.objects.len() == 1 {
                    scope.mentioned.extend(group.objects.iter().filter(|_| is_report).cloned());
                }
                scope.referents.insert((*nouns).min(scope.referents.len()), group);
                *nouns += 1;
                scope.recent = *nouns;
                let Some(content) = content else { return true };
                content
            }
        };
        self.record(&island.span, content);
        true
    }

    /// What a pronoun stands for, if those words are not given to the network.
    fn antecedent(&self, pronoun: &Node) -> Option<Content> {
        let last = self.mission.parts.last()?;
        let at = self.sentence.bytes(&pronoun.span).start;
        if pronoun.label != "pronoun" {
            let ends_here = |it: &&Rc<Node>| it.label == "exception" && it.span.end + 1 == pronoun.span.start;
            let exception =
                (0..pronoun.span.start).find_map(|from| self.sentence.islands(from).find(ends_here))?;
            let group =
                self.world.group(exception, &Scope::default()).ok().filter(|_| last.bytes.end + 2 >= at)?;
            let is_definite = group.count == Count::All || group.objects.len() == 1;
            return Some(if is_definite && pronoun.label == "which" {
                Content::Subject(group.objects)
            } else {
                UNRESOLVED
            });
        }
        let nouns = (0..pronoun.span.start)
            .flat_map(|from| self.sentence.islands(from))
            .filter(|it| it.label == "noun");
        let named = BTreeSet::from_iter(nouns.map(|noun| noun.span.end)).len();
        let group = self.world.group(pronoun, &self.mission.scope).ok()?;
        let is_sure = last.content == Content::Prohibition && named == group.objects.len();
        is_sure.then_some(Content::Objects(group.objects))
    }

    /// Of the places in a report, the one that has what it has spoken of: "the watch is in one of the drawers".
    fn with_contents(&self, places: Group, nouns: usize) -> Group {
        let things = self.mission.scope.referents.iter().take(nouns).flat_map(|it| &it.objects);
        let mut holders =
            things.flat_map(|it| self.world.containers(it)).filter(|it| places.objects.contains(it));
        match holders.next() {
            Some(holder) => Group { kind: places.kind.clone(), ..Group::of(vec![holder.clone()]) },
            None => places,
        }
    }

    fn described(&self, group: &Group) -> Content {
        let is_one_kind = group
            .objects
            .windows(2)
            .all(|two| self.world.names.sort(&two[0]) == self.world.names.sort(&two[1]));
        match group.count {
            Count::Some(count) if count > group.objects.len() || group.has("the") && !is_one_kind => {
                UNRESOLVED
            }
            Count::Some(count) => Content::Objects(group.objects[..count].to_vec()),
            _ => Content::Objects(group.objects.clone()),
        }
    }

    /// Adds an island's prohibitions to the mission, unless it asks for work or is in doubt.
    fn restriction(&mut self, island: &Node) -> bool {
        let before = self.mission.clone();
        self.parts(&island.children);
        let own = &self.mission.clauses[before.clauses.len()..];
        let restricts = own.iter().all(|it| !it.is_work()) && own.iter().any(|it| it.restricts());
        if restricts && !self.is_cut_short(island) && objections(&self.mission) == objections(&before) {
            self.record(&island.span, Content::Prohibition);
            return true;
        }
        self.mission = before;
        false
    }
}
