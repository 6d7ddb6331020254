//! Finds the words that describe objects by where they are, such as "the dishes in the sink", and the objects that they
//! mean in the room. The network sees only the room's types, so it would guess them.

mod check;
mod classes;
mod rewrite;

use std::ops::Range;

pub(crate) use check::contradictions;
pub use check::select;
pub(crate) use classes::{CLASSES, FOOD};
pub(crate) use rewrite::resolved;

use crate::ObjectView;
use crate::household::built_in::instruments::{COOKWARE, HEATERS};
use crate::household::built_in::nouns::Noun;
use crate::household::built_in::reading::Count;
use crate::household::built_in::room::Room;
use crate::household::built_in::sentence::{ARTICLES, DESTINATIONS, Sentence};
use crate::household::built_in::text::{follows, has_word, listed, number};

/// The words before a place from which something is taken, and those before any other place.
const SOURCES: [&str; 8] =
    ["from on top of", "from inside", "out of", "out from", "off of", "from in", "from", "off"];
const POSITIONS: [&str; 5] = ["on top of", "inside of", "inside", "in", "on"];
/// What may stand between a noun and its place.
const LINKS: &str = "that which is are s re was were currently now still sitting lying standing stored kept \
                     left you can find see i we have ve there";
/// After these verbs, "in the sink" is no destination.
const IN_PLACE: &str = "wash rinse clean slice cut chop dice break smash open close discard bin take grab fetch collect \
                        gather remove clear empty";
const IN_PLACE_PHRASES: [&str; 7] =
    ["pick up", "throw away", "throw out", "put away", "take out", "get rid", "tidy away"];
/// With these, some of the described objects may not be meant.
const RESERVATIONS: &str =
    "except but apart besides excluding other than save leave leaving not if unless only or";

/// The sort of word that says what the objects are.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
enum Head {
    Noun,
    /// "the dishes"
    Class,
    /// "everything"
    Anything,
}

/// A noun phrase, and the objects at its place that fit it.
#[derive(Clone, Debug)]
struct Phrase<'r> {
    span: Range<usize>,
    head: Head,
    count: Count,
    /// The room's types that it may mean anywhere.
    kinds: Vec<&'r str>,
    objects: Vec<&'r ObjectView>,
    /// Its words alone could be taken for other objects, or for fewer.
    is_narrowed: bool,
    /// It has an adjective, so not all of `objects` may be meant.
    is_qualified: bool,
}

/// Objects that are described by their place.
#[derive(Clone, Debug)]
pub struct Description<'r> {
    what: Phrase<'r>,
    /// The bytes from the noun of its first place to that of its last, with which the description ends.
    pub place: Range<usize>,
    /// The objects are taken from there: "out of the sink".
    is_source: bool,
    /// The words cannot be a destination, so they are wrong if nothing is there.
    is_certain: bool,
}

impl<'r> Description<'r> {
    pub(crate) fn span(&self) -> Range<usize> {
        self.what.span.start..self.place.end
    }

    pub fn objects(&self) -> &[&'r ObjectView] {
        &self.what.objects
    }

    /// Whether "everything on the table" may be about any of several tables. Counters are one worktop to people.
    fn is_ambiguous(&self, text: &str) -> bool {
        let place =
            |object: &&'r ObjectView| object.parents.first().filter(|it| !it.starts_with("CounterTop"));
        let has_several = self.objects().windows(2).any(|pair| place(&pair[0]) != place(&pair[1]));
        self.what.head == Head::Anything && has_several && !text[self.place.clone()].ends_with('s')
    }
}

/// The descriptions of a text, in its order.
pub fn descriptions<'r>(text: &str, room: &Room<'r>) -> Vec<Description<'r>> {
    let sentence = Sentence::new(text);
    let mut found: Vec<Description<'r>> = Vec::new();
    for place in &sentence.nouns {
        let Some(description) = sentence.description(place, room) else { continue };
        let is_apart = found.last().is_none_or(|last| last.place.end <= description.what.span.start);
        if is_apart && !sentence.may_have_changed(&description, place, &found) {
            found.push(description);
        }
    }
    found
}

impl Sentence<'_> {
    /// The description that ends with a place's noun, if there is one.
    fn description<'r>(&self, place: &Noun, room: &Room<'r>) -> Option<Description<'r>> {
        let mut places = places(place, room);
        if places.is_empty() {
            return None;
        }
        let mut article = self.skip_back(self.index(place.span.start), "kitchen bathroom");
        article = self.skip_back(article, "the a my our your that this");
        let source = self.phrase_before(article, &SOURCES);
        let preposition = source.or_else(|| self.phrase_before(article, &POSITIONS))?;
        let end = self.skip_back(preposition, LINKS);
        let mut what = self.list(end, &places, source.is_some(), room)?;
        let mut place = place.span.clone();
        if let Some(other) = self.second_place(&place, room).filter(|_| what.count == Count::All) {
            places.extend(self::places(other, room));
            what = self.list(end, &places, source.is_some(), room)?;
            place.end = other.span.end;
        }
        let (start, links) = (self.index(what.span.start), &self.words[end..preposition]);
        let next = self.index(place.end);
        let has_destination = self.is_destination(next);
        let is_relative = links.iter().any(|word| listed("that which find see", word))
            || !links.is_empty() && listed("whatever what", &self.words[end - 1]);
        // "The mug is in the sink" states a fact, or a goal.
        let is_statement = !is_relative && links.iter().any(|word| listed("is are s was were", word));
        let is_worked_on =
            self.is_after_verb(start, IN_PLACE) || self.phrase_before(start, &IN_PLACE_PHRASES).is_some();
        let is_certain = source.is_some()
            || self.says_where_it_goes(next)
            || is_relative
            || has_destination && self.words[next] != "in" && self.words[next] != "on";
        let is_likely = (is_worked_on || has_destination) && !what.objects.is_empty();
        // "Fill the mug from the coffee machine" says where the coffee is.
        let is_description =
            (is_certain || is_likely) && !is_statement && !self.is_after_verb(start, "fill refill");
        is_description.then_some(Description { what, place, is_source: source.is_some(), is_certain })
    }

    /// Whether the words from `at` on make a description the subject of a wish: "… belongs in a drawer".
    fn says_where_it_goes(&self, at: usize) -> bool {
        let is_auxiliary = |word: &&String| listed("should must can need needs has have to", word);
        let verb = at + self.words[at..].iter().take_while(is_auxiliary).count();
        self.is_joined(at)
            && self.is_after(verb + 1, "go goes belong belongs")
            && self.is_destination(verb + 1)
    }

    /// The floor of "the things in the bathtub and on the floor", if a destination or another clause follows it.
    fn second_place(&self, first: &Range<usize>, room: &Room<'_>) -> Option<&Noun> {
        let noun = self.nouns.iter().find(|noun| noun.span.start >= first.end)?;
        let article = self.skip_back(self.index(noun.span.start), "the my our");
        let preposition = self.skip_back(article, "in on from off out of");
        let next = self.index(noun.span.end);
        let is_listed = preposition == self.index(first.end) + 1 && self.is_after(preposition, "and");
        let is_furniture = places(noun, room).first().is_some_and(|it| !room.affords(it, "pickupable"));
        // "Out of the sink and in the cupboard" ends with a destination.
        let goes_on = self.is_destination(next)
            || !self.words[preposition..article].iter().any(|word| listed("in on", word))
                && self.is_joined(next)
                && self.words[next] == "and";
        (is_listed && is_furniture && goes_on).then_some(noun)
    }

    /// The noun phrase before the word `end`. The members of a list share a source, as far as they are there.
    fn list<'r>(&self, end: usize, places: &[&str], is_source: bool, room: &Room<'r>) -> Option<Phrase<'r>> {
        let mut list = self.phrase(end, places, room)?;
        while is_source && !list.objects.is_empty() && !list.is_qualified {
            let start = self.index(list.span.start);
            let end = self.skip_back(start, "and");
            if end == start
                && (start == 0 || self.text[self.spans[start - 1].1..list.span.start].trim() != ",")
            {
                break;
            }
            let Some(mut earlier) = self.phrase(end, places, room) else { break };
            let is_whole =
                |it: &Phrase<'_>| it.count == Count::All || it.count == Count::Some(it.objects.len());
            if earlier.objects.is_empty()
                || earlier.is_qualified
                || !is_whole(&earlier)
                || !is_whole(&list)
                || follows(self.text, earlier.span.start, DESTINATIONS)
            {
                break;
            }
            list.objects.retain(|object| !earlier.objects.contains(object));
            earlier.objects.extend(list.objects);
            earlier.kinds.extend(list.kinds);
            list = Phrase {
                span: earlier.span.start..list.span.end,
                head: if earlier.head > list.head { earlier.head } else { list.head },
                count: Count::All,
                is_narrowed: earlier.is_narrowed || list.is_narrowed,
                ..earlier
            };
        }
        Some(list)
    }

    /// The noun phrase before the word `end`, if it means items, with those of them that are at one of the `places`.
    fn phrase<'r>(&self, end: usize, places: &[&str], room: &Room<'r>) -> Option<Phrase<'r>> {
        let last = end.checked_sub(1)?;
        let (word, end_byte) = (self.words[last].as_str(), self.spans[last].1);
        let noun = self.nouns.iter().find(|noun| noun.span.end == end_byte);
        let is_alone = noun.is_none_or(|noun| noun.span.start == self.spans[last].0);
        let class = classes::members(word).filter(|_| is_alone);
        let items = room.kinds().filter(|kind| room.affords(kind, "pickupable"));
        let (head, first, is_plural, kinds): (_, _, _, Vec<&'r str>) = match (class, noun) {
            (Some(members), _) => (
                Head::Class,
                last,
                classes::is_plural(word),
                items.filter(|it| listed(members, it)).collect(),
            ),
            (None, Some(noun)) => {
                let candidates = noun.candidates(room);
                let kinds = items.filter(|it| noun.kinds.contains(it) || candidates.contains(it)).collect();
                (Head::Noun, self.index(noun.span.start), noun.plural, kinds)
            }
            _ if listed(classes::ANYTHING, word) => {
                (Head::Anything, last, !listed("thing item object something", word), items.collect())
            }
            _ => return None,
        };
        if kinds.is_empty() {
            return None;
        }
        // Contents go along with their vessel, so "everything" is only what lies right there.
        let depth = if head == Head::Anything { 1 } else { usize::MAX };
        let is_there =
            |object: &&ObjectView| object.parents.iter().take(depth).any(|it| places.contains(&it.as_str()));
        let mut objects =
            Vec::from_iter(kinds.iter().flat_map(|kind| room.all(kind)).copied().filter(is_there));
        let mut is_narrowed = true;
        if let Some(noun) = noun.filter(|_| head == Head::Noun) {
            // "The knife" is the butter knife only where no other knife is.
            let own = noun.kind(room).filter(|own| !is_plural && objects.iter().any(|it| it.kind == *own));
            objects.retain(|object| own.is_none_or(|own| object.kind == own));
            objects.retain(|object| noun.numbers.is_empty() || is_numbered(object, noun));
            let all = noun.kind(room).map_or(&[][..], |kind| room.all(kind));
            is_narrowed = noun.numbers.is_empty() && (objects != all || is_plural && objects.len() > 1);
        }
        let (start, count, is_qualified) = self.determiners(first, is_plural, &mut objects);
        Some(Phrase {
            span: self.spans[start].0..end_byte,
            head,
            count,
            kinds,
            objects,
            is_narrowed,
            is_qualified,
        })
    }

    /// Reads the words before a noun: where they begin, how many objects they ask for, and whether they say more of them.
    fn determiners(
        &self,
        noun: usize,
        is_plural: bool,
        objects: &mut Vec<&ObjectView>,
    ) -> (usize, Count, bool) {
        let mut start = noun;
        if self.is_after(start, "dirty used") {
            start -= 1;
            // People call the dishes in a sink dirty, whereas a scene's objects start clean.
            let is_dirty = |object: &&ObjectView| object.states.iter().any(|state| state == "isDirty");
            if objects.iter().any(is_dirty) {
                objects.retain(is_dirty);
            }
        }
        let adjectives = start;
        let mut count = None;
        while self.is_joined(start) {
            let word = &self.words[start - 1];
            let is_count = number(word).is_some() && !self.is_after(start - 1, "robot");
            if !is_count && !listed(ARTICLES, word) {
                break;
            }
            count = number(word)
                .map(Count::Some)
                .or(listed("all every each", word).then_some(Count::All))
                .or(count);
            start -= 1;
        }
        // "The red vase": the article comes before a word that is not known here.
        let is_qualified = start == adjectives
            && self.is_joined(start)
            && !listed("everything anything whatever what something", &self.words[noun])
            && (self.is_after(start - 1, ARTICLES) || self.is_after(start, "other another"));
        let is_partitive = self.words[start] == "of" && !self.is_after(start, "rid");
        let count = count.unwrap_or(if is_plural { Count::All } else { Count::Some(1) });
        (start + usize::from(self.words[start] == "of"), count, is_qualified || is_partitive)
    }

    /// Whether an earlier clause may move objects to the place, or move these. Then the room's present state says nothing.
    fn may_have_changed(
        &self,
        description: &Description<'_>,
        place: &Noun,
        earlier: &[Description<'_>],
    ) -> bool {
        let start = description.what.span.start;
        let is_appliance = place.kinds.iter().any(|kind| HEATERS.contains(kind) || COOKWARE.contains(kind));
        let changes = |noun: &Noun| {
            let is_destination = follows(self.text, noun.span.start, DESTINATIONS)
                && noun.kinds[0] == place.kinds[0]
                && earlier.iter().all(|it| !it.place.contains(&noun.span.start));
            let is_same = description.what.head == Head::Noun
                && description.what.kinds.contains(&noun.kinds[0])
                && earlier.iter().all(|it| !it.what.span.contains(&noun.span.start));
            is_destination || is_same
        };
        self.nouns.iter().filter(|noun| noun.span.end <= start).any(changes)
            || is_appliance && has_word(&self.text[..start], "and then after afterwards when once")
    }
}

fn is_numbered(object: &ObjectView, noun: &Noun) -> bool {
    noun.numbers.iter().any(|number| object.name == format!("{}_{number}", object.kind))
}

/// The names of the receptacles that a noun may mean. What is in a sink is in its basin.
pub(crate) fn places<'r>(noun: &Noun, room: &Room<'r>) -> Vec<&'r str> {
    let kinds = noun.kind(room).map_or_else(|| noun.candidates(room), |kind| vec![kind]);
    let is_meant =
        |kind: &&str| kinds.iter().any(|it| it.trim_end_matches("Basin") == kind.trim_end_matches("Basin"));
    let receptacles = room.kinds().filter(is_meant).filter(|kind| room.affords(kind, "receptacle"));
    let objects = receptacles.flat_map(|kind| room.all(kind)).copied();
    objects.filter(|it| noun.numbers.is_empty() || is_numbered(it, noun)).map(|it| it.name.as_str()).collect()
}
