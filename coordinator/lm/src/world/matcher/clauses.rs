//! Splits a sentence into clauses, in the order in which they are to be carried out.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;

use super::mentions::{Item, Mention, PREPOSITIONS, Quantity};
use crate::world::words::{Word, stem};

const MOTION: &str = "move take bring carry deliver put place send drive fly transport transfer return haul fetch drop set \
    park store stow leave head come navigate travel enter visit shift relocate run give hand \
    push wheel ferry walk lay hang deposit proceed";
const JOINTS: &str = ", : and & but while meanwhile plus";
const THEN: &str = "then afterwards afterward finally lastly next";
pub const NEGATIONS: &str = "not never don dont without avoid nobody";
/// Words that add nothing to a command.
pub const FILLERS: &str = "please kindly now first also too again back over the a an be should must shall can could would will you \
    i we d s t like want need needs have has let tell ask make sure ensure that is are been do done thanks thank hi hello hey ok \
    okay just both either as well straight right asap immediately go goes get gets use";

/// A mention and the preposition before it.
#[derive(Clone, Debug)]
pub struct Argument {
    pub mention: Mention,
    pub preposition: String,
    /// The first stem of its name; empty for a pronoun.
    pub head: String,
}

#[derive(Clone, Debug, Default)]
pub struct Clause {
    pub span: Range<usize>,
    /// Everything but mentions, joints and negations.
    pub words: Vec<Word>,
    pub arguments: Vec<Argument>,
    /// The robots that are told to do it.
    pub robots: Option<Mention>,
    /// It waits for the clauses before it.
    pub then: bool,
    pub negated: bool,
}

pub fn is_motion(word: &Word) -> bool {
    MOTION.split(' ').any(|verb| stem(verb) == word.stem) || word.is("going")
}

pub fn is_content(word: &Word) -> bool {
    !word.text.is_empty() && !word.is(FILLERS) && !word.is(PREPOSITIONS)
}

fn is_boundary((word, _): &Item) -> bool {
    word.is(JOINTS) || word.is(THEN) || word.is("before after once without")
}

/// Joins "tote 1 and tote 2" into one mention, but not the bay and the tote of "… to bay 1 and tote 2 to bay 3".
fn join_lists(items: &[Item], is_robot: &dyn Fn(&Mention) -> bool) -> Vec<Item> {
    let mut joined: Vec<Item> = Vec::new();
    for (at, item) in items.iter().enumerate() {
        let end = joined.len() - joined.iter().rev().take_while(|(word, _)| word.is(", and & or")).count();
        let (has_joint, is_choice) = (end < joined.len(), joined.last().is_some_and(|last| last.0.is("or")));
        let mut rest = items[at..].windows(2).skip_while(|two| two[1].1.is_some() || two[1].0.is(", and &"));
        let continues = rest.next().is_some_and(|two| two[0].1.is_some() && !is_boundary(&two[1]));
        let definite = |m: &Mention| m.quantity == Quantity::Each || m.objects.len() == 1;
        if let (Some(new), [earlier @ .., (word, Some(old))]) = (&item.1, &mut joined[..end]) {
            let mut own = earlier.iter().rev().take_while(|item| !is_boundary(item));
            let complete =
                own.next().is_some_and(|last| last.0.is(PREPOSITIONS)) && own.any(|it| it.1.is_some());
            let alike = definite(old) && definite(new) && is_robot(old) == is_robot(new);
            let is_pair = old.objects.len() + new.objects.len() == 2;
            if has_joint && alike && !(complete && continues) && (is_pair || !is_choice) {
                old.objects.extend(new.objects.iter().cloned());
                old.quantity = if is_choice { Quantity::Any(1) } else { Quantity::Each };
                (old.by_type, word.span.end) = (false, item.0.span.end);
                joined.truncate(end);
                continue;
            }
        }
        joined.push(item.clone());
    }
    joined
}

/// Takes the objects after "except" or "but" out of the last mention that has them.
fn subtract(items: &mut Vec<Item>) {
    for at in (0..items.len()).rev() {
        let (earlier, rest) = items.split_at_mut(at);
        let [(joint, _), (_, Some(some)), rest @ ..] = rest else { continue };
        // "…, but tote 2 first" excepts nothing.
        let ends = rest.first().is_none_or(|next| is_boundary(next) || next.0.is("to"));
        let has = |all: &&mut Mention| all.by_type && some.objects.iter().all(|it| all.objects.contains(it));
        let all = earlier.iter_mut().filter_map(|item| item.1.as_mut()).rfind(has);
        if let Some(all) = all.filter(|_| joint.is("except") || joint.is("but") && ends) {
            all.objects.retain(|object| !some.objects.contains(object));
            items.drain(at..at + 2);
        }
    }
}

/// `topic` carries what "it" refers to from one sentence to the next.
pub fn clauses(items: &[Item], topic: &mut Vec<Argument>, team: &BTreeSet<Name>) -> Vec<Clause> {
    let is_robot = |m: &Mention| !m.objects.is_empty() && m.objects.iter().all(|it| team.contains(it));
    let mut items = join_lists(items, &is_robot);
    subtract(&mut items);
    let (mut found, mut robots, mut then): (Vec<Clause>, _, _) = (Vec::new(), None, false);
    // Where a subordinate clause begins, its conjunction, and where a comma ends it.
    let (mut subordinate, mut comma) = (None, None);
    for part in items.chunk_by(|_, next| !is_boundary(next)) {
        let joint = &part[0].0;
        let mut clause = read(&part[usize::from(is_boundary(&part[0]))..], topic, &is_robot);
        then |= joint.is(THEN);
        if joint.is("before after once") && subordinate.is_none() {
            subordinate = Some((found.len(), joint.is("before")));
        } else if joint.is("before after once") {
            // A second one stays an unknown word, so that the user is asked.
            clause.words.push(joint.clone());
        } else if !found.is_empty() && clause.words.iter().any(|word| word.is("first")) {
            subordinate = subordinate.or(Some((found.len(), false)));
        } else if joint.is(", then") && subordinate.is_some_and(|(at, _)| at < found.len()) {
            comma = comma.or(Some(found.len()));
        }
        robots = clause.robots.take().or(robots);
        clause.robots.clone_from(&robots);
        clause.negated |= joint.is("without");
        if let Some(last) = found.last_mut().filter(|last| fetches_for(last, &clause)) {
            last.arguments.extend(clause.arguments.pop());
            (last.words, last.span.end, then) = (clause.words, clause.span.end, false);
        } else if !clause.arguments.is_empty() || clause.words.iter().any(is_content) || clause.negated {
            found.push(Clause { then: std::mem::take(&mut then), ..clause });
        }
    }
    if let Some((start, before)) = subordinate {
        let middle = if start == 0 { comma.unwrap_or(1) } else { start };
        let end = comma.filter(|_| start > 0).unwrap_or(found.len());
        if middle < end {
            found[middle].then = true;
            if before == (start == 0) {
                found[middle].then = std::mem::replace(&mut found[0].then, true);
                found[..end].rotate_left(middle);
            }
        }
    }
    found
}

/// Whether two clauses are one errand: "fetch tote 1 from bay 2 and leave it in bay 7".
fn fetches_for(first: &Clause, next: &Clause) -> bool {
    let takes = first.words.iter().filter(|word| is_content(word)).all(|word| word.is("take fetch"));
    let has_place = first.arguments.iter().any(|a| !matches!(&a.preposition[..], "" | "from"));
    let places =
        matches!(&next.arguments[..], [it, _] if it.head.is_empty()) && next.words.iter().any(is_motion);
    takes && !has_place && places && !first.negated && !next.negated && first.robots == next.robots
}

fn read(items: &[Item], topic: &mut Vec<Argument>, is_robot: &dyn Fn(&Mention) -> bool) -> Clause {
    let span = items.first().zip(items.last()).map(|(first, last)| first.0.span.start..last.0.span.end);
    let mut clause = Clause { span: span.unwrap_or_default(), ..Clause::default() };
    for (at, (word, mention)) in items.iter().enumerate() {
        let before = items[..at].last().map(|item| &item.0).filter(|w| w.is(PREPOSITIONS) || w.is("off"));
        let preposition = before.map(|word| word.text.clone()).unwrap_or_default();
        let referent = match word.text.as_str() {
            "it" | "its" | "them" | "their" | "him" | "her" => topic.first().zip(Some(preposition.clone())),
            "there" => topic.last().map(|argument| (argument, "to".to_owned())),
            _ => None,
        };
        if let Some(mention) = mention {
            let leads = clause.arguments.is_empty()
                && clause.words.iter().all(|word| !is_content(word) || word.is("send"));
            let acts = leads || before.is_some_and(|word| word.is("with using by"));
            if acts && is_robot(mention) && clause.robots.is_none() {
                clause.robots = Some(mention.clone());
                clause.words.retain(|word| !leads || !word.is("send"));
            } else {
                let (mention, head) = (mention.clone(), word.stem.clone());
                clause.arguments.push(Argument { mention, preposition, head });
            }
        } else if let Some((argument, preposition)) = referent {
            let mut argument = Argument { preposition, head: String::new(), ..argument.clone() };
            argument.mention.quantity = match argument.mention.quantity {
                Quantity::Any(count) => Quantity::Same(count),
                Quantity::Each if argument.mention.by_type => Quantity::Same(usize::MAX),
                definite => definite,
            };
            clause.arguments.push(argument);
        } else if word.is(NEGATIONS) && !clause.negated {
            clause.negated = true;
            clause.words.extend(word.is("avoid").then(|| Word { text: "the".into(), ..word.clone() }));
        } else {
            clause.words.push(word.clone());
        }
    }
    let moves = clause.arguments.first().is_none_or(|first| first.preposition == "to")
        && !clause.words.iter().any(|word| word.is("go"));
    let subject = |mention| Argument { mention, preposition: String::new(), head: String::new() };
    let robot = clause.robots.clone().filter(|_| moves).map(subject);
    let names = clause.arguments.first().is_some_and(|first| first.preposition != "to" || topic.is_empty());
    if robot.is_some() || names {
        *topic = robot.into_iter().chain(clause.arguments.iter().cloned()).collect();
    }
    clause
}
