//! From the network's scores to what is wanted: the likeliest of what is possible in the room.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::room::Room;
use super::states::{Label, States};
use crate::Ban;
use crate::Note;
use lamma_network::algebra::{exp, sigmoid};
use lamma_network::network::Scores;

/// What is less likely than this is not done.
const LIKELY: f32 = 0.5;

/// The same where several choices share it.
const SHARED: f32 = 0.2;

/// Who only hints leaves the choice: then the likeliest is done, and what is nearly as likely, down to a limit.
const NEARLY: f32 = 0.8;
const LEAST: f32 = 0.1;

/// Several things that one word may stand for are all meant if each is as likely as this.
const CERTAIN: f32 = 0.85;

/// A word speaks of a thing if it has such a share in it.
const SPEAKS: f32 = 0.15;

/// So much less likely is a place that does not take the thing.
const UNFIT: f32 = 3.0;

/// The place of things in each other, in [`Scores::related`]; what comes first; who does it.
const IN: usize = 0;
const BEFORE: usize = 1;
const BY: usize = 2;

/// Below this confidence it asks.
pub const THRESHOLD: f64 = 0.5;

/// How many of a type are meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Count {
    /// So many.
    Some(usize),
    /// Every one.
    All,
}

/// What is wanted of things of one type.
#[derive(Clone, Debug, PartialEq)]
pub struct Wish {
    /// The type, or one object.
    pub kind: String,
    /// How many.
    pub count: Count,
    /// How they are to be at the end.
    pub states: States,
    /// How they were to be on the way.
    pub first: States,
    /// The type of thing they are to be in or on.
    pub place: Option<String>,
    /// Who was named for it: numbers of the robots in the text.
    pub robots: Vec<usize>,
    /// Where the words begin that speak of it, in bytes of the text; most of all the first.
    pub said: Vec<usize>,
    /// Of its type and its place, those for which other objects are meant than before.
    pub others: Vec<String>,
    /// The instrument that was named.
    pub tool: Option<String>,
    /// The appliance or the cookware that its words imply.
    pub appliance: Option<&'static str>,
    /// A later wish undoes it.
    pub intermediate: bool,
    /// It is one of several stages for its object, and need not wait for those of other objects.
    pub is_stage: bool,
    /// The step by which it is to be so.
    pub deadline: Option<u32>,
}

impl Wish {
    /// Nothing yet, of one thing of a type.
    pub fn new(kind: &str) -> Self {
        Self {
            kind: kind.to_owned(),
            count: Count::Some(1),
            states: States::new(),
            first: States::new(),
            place: None,
            robots: Vec::new(),
            said: Vec::new(),
            others: Vec::new(),
            tool: None,
            appliance: None,
            intermediate: false,
            is_stage: false,
            deadline: None,
        }
    }

    /// Whether its object has to be lifted.
    pub(crate) fn is_carried(&self) -> bool {
        let lifts = |property: &&str| self.states.contains_key(*property);
        self.place.is_some() || ["isPickedUp", "isCooked", "temperature"].iter().any(lifts)
    }

    /// Whether two wishes are about one thing: two books that go to different places are two.
    fn is_about_the_same(&self, other: &Wish, room: &Room<'_>) -> bool {
        let apart = self.place.is_some() && other.place.is_some() && self.place != other.place;
        let any = [self.count, other.count].contains(&Count::All) || room.all(&self.kind).len() < 2;
        self.kind == other.kind && (any || !apart)
    }
}

/// A reading of a text.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    /// In the order in which they are spoken of.
    pub wishes: Vec<Wish>,
    /// Pairs of wishes of which the first comes first.
    pub order: Vec<(usize, usize)>,
    /// What must not be done.
    pub bans: Vec<Ban>,
    /// The logarithm of how likely all of it is.
    pub sure: f32,
    /// That nobody said what to do.
    pub hint: bool,
    /// It is made of plain commands, which account for every word.
    pub plain: bool,
    /// It is the grammar's, which has accounted for every word.
    pub parsed: bool,
    /// It is a situation of the user's lexicon.
    pub defined: bool,
    /// What was taken for granted.
    pub notes: Vec<Note>,
    /// Parts of the text that led to nothing, each with the reason.
    pub gaps: Vec<String>,
    /// What else it may be, the likeliest first.
    pub others: Vec<Reading>,
    /// The reading with the parts that the gaps are about, which the user may still confirm.
    pub doubted: Option<Box<Reading>>,
}

/// One choice among some, or none of them.
struct Choice {
    chosen: Option<usize>,
    /// How likely each is; last, that it is none.
    shares: Vec<f32>,
}

impl Choice {
    fn among(scores: &[f32], likely: f32) -> Self {
        let most = scores.iter().copied().fold(0.0f32, f32::max);
        let weights: Vec<f32> = scores.iter().chain(&[0.0]).map(|score| exp(score - most)).collect();
        let sum: f32 = weights.iter().sum();
        let shares: Vec<f32> = weights.iter().map(|weight| weight / sum).collect();
        let best = (0..scores.len()).max_by(|&a, &b| shares[a].total_cmp(&shares[b]));
        // Two tables share what speaks for "the table": it is enough that one is likelier than none.
        let enough = if likely < LIKELY { likely } else { shares[scores.len()].max(SHARED) };
        Self { chosen: best.filter(|&at| shares[at] > enough), shares }
    }

    /// The likeliest but one, none included, and its share by that of the likeliest.
    fn second(&self) -> (f32, Option<usize>) {
        let mut order: Vec<usize> = (0..self.shares.len()).collect();
        order.sort_by(|&a, &b| self.shares[b].total_cmp(&self.shares[a]));
        let second = order[1];
        (self.shares[second] / self.shares[order[0]], Some(second).filter(|&at| at + 1 < self.shares.len()))
    }

    /// The share of what was chosen.
    fn sure(&self) -> f32 {
        self.shares[self.chosen.unwrap_or(self.shares.len() - 1)]
    }
}

/// How likely states are of any thing. Who hints at coffee leaves open whether it comes in the mug or the cup: that both are
/// possible makes it no less sure that coffee is wanted.
struct OfAny {
    /// Of the thing that is the likeliest to have it, by label.
    most: Vec<f32>,
    /// Of one or the other.
    all: Vec<f32>,
}

impl OfAny {
    fn new(things: &[Vec<f32>], labels: &[Option<Label>]) -> Self {
        let mut any = Self { most: vec![0.0; labels.len()], all: vec![0.0; labels.len()] };
        for group in groups(labels) {
            for scores in things {
                let shares = Choice::among(&scores[group.clone()], LIKELY).shares;
                for (label, share) in group.clone().zip(shares) {
                    any.most[label] = any.most[label].max(share);
                    any.all[label] = (any.all[label] + share).min(1.0);
                }
            }
        }
        any
    }

    /// How likely a choice is right where any thing will do: its state is had by this one or another, or it has none because
    /// another has it.
    fn sure(&self, choice: &Choice, group: &Range<usize>) -> f32 {
        match choice.chosen {
            Some(chosen) => self.all[group.start + chosen],
            None => {
                let others =
                    group.clone().zip(&choice.shares).filter(|(label, share)| self.most[*label] > **share);
                choice.sure() + others.map(|(_, share)| share).sum::<f32>()
            }
        }
    }
}

fn ln(share: f32) -> f32 {
    share.max(1e-6).ln()
}

/// How many other readings are offered, of how many that are tried, and how likely each is at least by the best.
const OTHERS: usize = 2;
const TRIED: usize = 6;
const WORTH: f32 = 0.05;

/// A score that settles a choice.
const SETTLED: f32 = 30.0;

/// Decides, and says what else it may be: the same with the least certain choice made otherwise.
pub fn decide(scores: &Scores, kinds: &[&str], labels: &[Option<Label>], room: &Room<'_>) -> Reading {
    let mut reading = best(scores, kinds, labels, room);
    if !reading.wishes.is_empty() && reading.confidence() >= THRESHOLD {
        // Nobody will be asked which one is meant.
        return reading;
    }
    let states: Vec<Range<usize>> = groups(labels)
        .into_iter()
        .filter(|group| matches!(labels[group.start], Some(Label::State(..))))
        .collect();
    // For each choice: how likely the second best is by the best, and how the scores would have to be for it.
    let mut seconds: Vec<(f32, usize, Option<Range<usize>>, Option<usize>)> = Vec::new();
    for thing in 0..kinds.len() {
        for group in &states {
            let (ratio, second) = Choice::among(&scores.states[thing][group.clone()], LIKELY).second();
            seconds.push((ratio, thing, Some(group.clone()), second));
        }
        let places = places(&scores.related[IN][thing][..kinds.len()], thing, kinds, room, UNFIT);
        let (ratio, second) = Choice::among(&places, LIKELY).second();
        seconds.push((ratio, thing, None, second));
    }
    seconds.retain(|(ratio, ..)| *ratio > WORTH);
    seconds.sort_by(|a, b| b.0.total_cmp(&a.0));
    for (_, thing, group, second) in seconds.into_iter().take(TRIED) {
        let mut changed = scores.clone();
        let choice = match group {
            Some(group) => &mut changed.states[thing][group],
            None => &mut changed.related[IN][thing][..kinds.len()],
        };
        choice.fill(-SETTLED);
        if let Some(second) = second {
            choice[second] = SETTLED;
        }
        let other = best(&changed, kinds, labels, room);
        let known =
            other.wishes == reading.wishes || reading.others.iter().any(|known| known.wishes == other.wishes);
        if !other.wishes.is_empty() && !known && reading.others.len() < OTHERS {
            reading.others.push(other);
        }
    }
    reading
}

/// The likeliest reading. `kinds` are those that the scores are about, robots after them.
fn best(scores: &Scores, kinds: &[&str], labels: &[Option<Label>], room: &Room<'_>) -> Reading {
    let mut reading = Reading { hint: scores.hint > 0.0, ..Reading::default() };
    let likely = if reading.hint { likely(scores, kinds, labels) } else { LIKELY };
    let any = reading.hint.then(|| OfAny::new(&scores.states[..kinds.len()], labels));
    let mut wishes: BTreeMap<usize, Wish> = BTreeMap::new();
    // How likely the least likely part of each wish is.
    let mut weakest: BTreeMap<usize, f32> = BTreeMap::new();
    for (at, kind) in kinds.iter().enumerate() {
        let mut wish = Wish { said: most_said(&scores.words[at]), ..Wish::new(kind) };
        let states = reading.states(&mut wish, &scores.states[at], labels, likely, any.as_ref());
        let mut said = scores.related[IN][at][..kinds.len()].to_vec();
        if reading.hint {
            // Nobody hints that a thing should be where it is: they complain of it.
            let is_there =
                |kind: &str| room.all(wish.kind.as_str()).iter().all(|thing| room.lies_in(thing, kind));
            (0..kinds.len()).filter(|&place| is_there(kinds[place])).for_each(|place| said[place] = -SETTLED);
        }
        let said = said.as_slice();
        let mut choice = Choice::among(&places(said, at, kinds, room, UNFIT), likely);
        if choice.chosen.is_none() {
            // Who wants the pan in the mug is to hear why not.
            choice = Choice::among(&places(said, at, kinds, room, 0.0), LIKELY);
        }
        reading.sure += ln(choice.sure());
        wish.place = choice.chosen.map(|place| kinds[place].to_owned());
        if wish.place.is_some() || !wish.states.is_empty() || !wish.first.is_empty() {
            let robots =
                (kinds.len()..scores.states.len()).filter(|&robot| scores.related[BY][robot][at] > 0.0);
            wish.robots = robots.map(|robot| robot - kinds.len()).collect();
            weakest.insert(at, choice.chosen.map_or(states, |place| states.min(choice.shares[place])));
            wishes.insert(at, wish);
        }
    }
    // One word is one thing: "the knife" is the knife or the butter knife, and only who says "cutlery" means both.
    let is_meant = |at: usize, wish: &Wish| {
        let alike = |other: &Wish| {
            !wish.said.is_empty()
                && (&wish.said, &wish.states, &wish.place) == (&other.said, &other.states, &other.place)
        };
        let likelier = |(other, of): (&usize, &Wish)| weakest[other] > weakest[&at] && alike(of);
        weakest[&at] > CERTAIN || !wishes.iter().any(likelier)
    };
    let mut said: Vec<usize> =
        wishes.iter().filter(|(at, wish)| is_meant(**at, wish)).map(|(at, _)| *at).collect();
    said.sort_by_key(|at| wishes[at].said.first().copied());
    for (i, &one) in said.iter().enumerate() {
        for (j, &other) in said.iter().enumerate() {
            let before = scores.related[BEFORE][one][other];
            if i != j && before > 0.0 && before > scores.related[BEFORE][other][one] {
                reading.order.push((i, j));
            }
        }
    }
    reading.wishes = said.iter().filter_map(|at| wishes.remove(at)).collect();
    reading.sure += ln(sigmoid(-scores.ask));
    reading
}

impl Reading {
    /// How likely it is to be meant, from how likely its choices are. Fitted on `listeners.txt`: of what is answered at
    /// [`THRESHOLD`], one in ten is wrong, and asking more often would cost more right answers than wrong ones.
    pub(crate) fn confidence(&self) -> f64 {
        f64::from(sigmoid(2.5 * self.sure + 3.15))
    }

    /// Whether it can be acted on without a question.
    pub(crate) fn is_clear(&self) -> bool {
        !self.wishes.is_empty() && self.gaps.is_empty() && self.confidence() >= THRESHOLD
    }

    /// Carries the order over after wishes were split or removed. `origins` has each wish's former index, ascending.
    pub(crate) fn renumber(&mut self, origins: &[usize]) {
        let now =
            |old: usize| origins.partition_point(|at| *at < old)..origins.partition_point(|at| *at <= old);
        let mut order: BTreeSet<(usize, usize)> = self.order.drain(..).collect();
        for gone in
            order.iter().map(|pair| pair.1).filter(|old| now(*old).is_empty()).collect::<BTreeSet<_>>()
        {
            let before = order.iter().filter(|pair| pair.1 == gone);
            let bridges: Vec<_> =
                before.flat_map(|a| order.range((gone, 0)..(gone + 1, 0)).map(|b| (a.0, b.1))).collect();
            order.extend(bridges);
        }
        self.order.extend(
            order.into_iter().flat_map(|(a, b)| now(a).flat_map(move |a| now(b).map(move |b| (a, b)))),
        );
    }

    /// Goes on with what comes later in the text, and waits for what came before if `then`. Of one thing the last word counts;
    /// what it takes back was to be so on the way.
    pub fn go_on(&mut self, later: Reading, then: bool, room: &Room<'_>) {
        if self.wishes.is_empty() && self.bans.is_empty() {
            *self = later;
            return;
        }
        let before = self.wishes.len();
        // Other readings are those of a whole text.
        self.others.clear();
        let mut numbers = Vec::with_capacity(later.wishes.len());
        for wish in later.wishes {
            let Some(number) = self.wishes.iter().position(|known| known.is_about_the_same(&wish, room))
            else {
                numbers.push(self.wishes.len());
                self.wishes.push(wish);
                continue;
            };
            let known = &mut self.wishes[number];
            for (property, value) in wish.states {
                match known.states.insert(property.clone(), value.clone()) {
                    Some(before) if before != value => drop(known.first.insert(property, before)),
                    _ => {}
                }
            }
            known.place = wish.place.or(known.place.take());
            known.count = known.count.max(wish.count);
            known.first.extend(wish.first);
            known.robots =
                if wish.robots.is_empty() { std::mem::take(&mut known.robots) } else { wish.robots };
            numbers.push(number);
        }
        let order = later.order.iter().map(|&(one, other)| (numbers[one], numbers[other]));
        self.order.extend(order.filter(|(one, other)| one != other));
        if then {
            let new = before..self.wishes.len();
            self.order.extend((0..before).flat_map(|one| new.clone().map(move |other| (one, other))));
        }
        // What wants nothing is a remark, and leaves nothing to be unsure of.
        if before == 0 || !numbers.is_empty() {
            self.sure = if before == 0 { later.sure } else { self.sure.min(later.sure) };
        }
        self.bans.extend(later.bans);
        self.hint |= later.hint;
    }

    /// One choice for each group of states that exclude each other.
    /// Says how likely the least likely of them is.
    fn states(
        &mut self,
        wish: &mut Wish,
        scores: &[f32],
        labels: &[Option<Label>],
        likely: f32,
        any: Option<&OfAny>,
    ) -> f32 {
        let mut weakest = 1.0f32;
        for group in groups(labels) {
            // What is wanted may be guessed, but not what is forbidden.
            let is_state = matches!(labels[group.start], Some(Label::State(..)));
            let choice = Choice::among(&scores[group.clone()], if is_state { likely } else { LIKELY });
            self.sure += ln(any.filter(|_| is_state).map_or(choice.sure(), |any| any.sure(&choice, &group)));
            if let Some(chosen) = choice.chosen {
                weakest = weakest.min(choice.shares[chosen]);
            }
            match choice.chosen.and_then(|chosen| labels[group.start + chosen].as_ref()) {
                Some(Label::State(property, value)) => {
                    wish.states.insert((*property).to_owned(), value.clone());
                }
                Some(Label::First(property, value)) => {
                    wish.first.insert((*property).to_owned(), value.clone());
                }
                Some(Label::Count(0)) => wish.count = Count::All,
                Some(Label::Count(count)) => wish.count = Count::Some(*count),
                Some(Label::Never(_, skills)) => {
                    let ban = |skill: &&str| Ban {
                        skill: (*skill).to_owned(),
                        object: wish.kind.clone(),
                        item: None,
                    };
                    self.bans.extend(skills.iter().map(ban));
                }
                None => {}
            }
        }
        weakest
    }
}

/// Labels that exclude each other, which stand together.
fn groups(labels: &[Option<Label>]) -> Vec<Range<usize>> {
    let group = |at: usize| labels[at].as_ref().map(Label::group);
    let ends = (1..=labels.len()).filter(|&at| at == labels.len() || group(at) != group(at - 1));
    let mut first = 0;
    ends.map(|end| std::mem::replace(&mut first, end)..end).collect()
}

/// The scores of places for one thing; so much less likely is what does not take it.
fn places(scores: &[f32], at: usize, kinds: &[&str], room: &Room<'_>, unfit: f32) -> Vec<f32> {
    let score = |(place, score): (usize, &f32)| match place {
        _ if place == at => f32::MIN,
        _ if unfit == 0.0 || room.accepts(kinds[place], kinds[at]) => *score,
        _ => *score - unfit,
    };
    scores.iter().enumerate().map(score).collect()
}

/// How likely something has to be that is done for a hint.
fn likely(scores: &Scores, kinds: &[&str], labels: &[Option<Label>]) -> f32 {
    let wanted = |group: &Range<usize>| matches!(labels[group.start], Some(Label::State(..)));
    let best = |scores: &[f32]| {
        let shares = Choice::among(scores, LIKELY).shares;
        shares[..scores.len()].iter().copied().fold(0.0, f32::max)
    };
    let groups: Vec<Range<usize>> = groups(labels).into_iter().filter(wanted).collect();
    let of = |at: usize| {
        let states = groups.iter().map(|group| best(&scores.states[at][group.clone()]));
        states.fold(best(&scores.related[IN][at][..kinds.len()]), f32::max)
    };
    (NEARLY * (0..kinds.len()).map(of).fold(0.0, f32::max)).clamp(LEAST, LIKELY)
}

/// Where the tokens begin that speak of a thing, the one that does so most first.
fn most_said(words: &[(Range<usize>, f32)]) -> Vec<usize> {
    let mut words: Vec<&(Range<usize>, f32)> = words.iter().filter(|(_, share)| *share > SPEAKS).collect();
    words.sort_by(|a, b| b.1.total_cmp(&a.1));
    words.iter().map(|(letters, _)| letters.start).collect()
}
