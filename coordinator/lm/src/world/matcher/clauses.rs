//! Splits a sentence into clauses, in the order in which they are to be carried out.

use std::ops::Range;

use lamma_pddl::Name;

use super::mentions::{Item, Mention, PREPOSITIONS, Quantity};
use crate::world::words::Word;

const JOINTS: &str = ", : and & but while meanwhile plus";
const THEN: &str = "then afterwards afterward finally lastly next";
const NEGATIONS: &str = "not never don dont without avoid nobody";
/// Words that add nothing to a command.
pub const FILLERS: &str = "please kindly now first also too again back over the a an be should must shall can could would will you \
    i we d s t like want need needs have has let tell ask make sure ensure that is are been do done thanks thank hi hello hey ok \
    okay just both as well straight right asap immediately go goes get gets use";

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
        let end = joined.len() - joined.iter().rev().take_while(|(word, _)| word.is(", and &")).count();
        let has_joint = end < joined.len();
        let mut rest = items[at..].windows(2).skip_while(|two| two[1].1.is_some() || two[1].0.is(", and &"));
        let continues = rest.next().is_some_and(|two| two[0].1.is_some() && !is_boundary(&two[1]));
        let definite = |m: &Mention| m.quantity == Quantity::Each || m.objects.len() == 1;
        if let (Some(new), [earlier @ .., (word, Some(old))]) = (&item.1, &mut joined[..end]) {
            let has_subject =
                earlier.iter().rev().take_while(|item| !is_boundary(item)).any(|item| item.1.is_some());
            let complete = has_subject && earlier.last().is_some_and(|(word, _)| word.is(PREPOSITIONS));
            if has_joint
                && definite(old)
                && definite(new)
                && is_robot(old) == is_robot(new)
                && !(complete && continues)
            {
                old.objects.extend(new.objects.iter().cloned());
                (old.quantity, old.by_type, word.span.end) = (Quantity::Each, false, item.0.span.end);
                joined.truncate(end);
                continue;
            }
        }
        joined.push(item.clone());
    }
    while let Some(at) = joined
        .windows(3)
        .position(|three| three[1].0.is("except") && three[0].1.is_some() && three[2].1.is_some())
    {
        let excepted: Vec<Name> =
            joined.drain(at + 1..at + 3).filter_map(|item| item.1).flat_map(|m| m.objects).collect();
        joined[at].1.iter_mut().for_each(|all| all.objects.retain(|object| !excepted.contains(object)));
    }
    joined
}

/// `topic` carries what "it" refers to from one sentence to the next.
pub fn clauses(items: &[Item], topic: &mut Vec<Argument>, is_robot: &dyn Fn(&Name) -> bool) -> Vec<Clause> {
    let is_robot = |mention: &Mention| !mention.objects.is_empty() && mention.objects.iter().all(is_robot);
    let items = join_lists(items, &is_robot);
    let (mut found, mut robots, mut then): (Vec<Clause>, _, _) = (Vec::new(), None, false);
    // Where a subordinate clause begins, its conjunction, and where a comma ends it.
    let (mut subordinate, mut comma) = (None, None);
    for part in items.chunk_by(|_, next| !is_boundary(next)) {
        let joint = &part[0].0;
        let mut clause = read(&part[usize::from(is_boundary(&part[0]))..], topic, &is_robot);
        let refers_back =
            joint.is("after once") && clause.words.first().is_some_and(|word| word.is("that done"));
        then |= joint.is(THEN) || refers_back;
        if joint.is("before after once") && !refers_back && subordinate.is_none() {
            subordinate = Some((found.len(), joint.is("before")));
        } else if joint.is("before after once") && !refers_back {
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
        if !clause.arguments.is_empty() || clause.words.iter().any(is_content) || clause.negated {
            found.push(Clause { then: std::mem::take(&mut then), ..clause });
        }
    }
    if let Some((start, before)) = subordinate {
        let count = found.len();
        let (middle, end) =
            if start == 0 { (comma.unwrap_or(1), count) } else { (start, comma.unwrap_or(count)) };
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

fn read(items: &[Item], topic: &mut Vec<Argument>, is_robot: &dyn Fn(&Mention) -> bool) -> Clause {
    let span = items.first().zip(items.last()).map(|(first, last)| first.0.span.start..last.0.span.end);
    let mut clause = Clause { span: span.unwrap_or_default(), ..Clause::default() };
    for (at, (word, mention)) in items.iter().enumerate() {
        let before =
            items[..at].last().map(|item| &item.0).filter(|word| word.is(PREPOSITIONS) || word.is("off"));
        let preposition = before.map(|word| word.text.clone()).unwrap_or_default();
        let referent = match word.text.as_str() {
            "it" | "them" | "him" | "her" => topic.first().map(|argument| (argument, preposition.clone())),
            "there" => topic.last().map(|argument| (argument, "to".to_owned())),
            _ => None,
        };
        if let Some(mention) = mention {
            let leads = clause.arguments.is_empty()
                && clause.words.iter().all(|word| !is_content(word) || word.is("send"));
            if is_robot(mention)
                && clause.robots.is_none()
                && (leads || before.is_some_and(|word| word.is("with using by")))
            {
                clause.robots = Some(mention.clone());
                clause.words.retain(|word| !leads || !word.is("send"));
            } else {
                clause.arguments.push(Argument {
                    mention: mention.clone(),
                    preposition,
                    head: word.stem.clone(),
                });
            }
        } else if let Some((argument, preposition)) = referent {
            let mut argument = Argument { preposition, head: String::new(), ..argument.clone() };
            argument.mention.quantity = match argument.mention.quantity {
                Quantity::Any(count) => Quantity::Same(count),
                Quantity::Another => Quantity::Same(1),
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
    let robot = clause.robots.clone().filter(|_| moves).map(|mention| Argument {
        mention,
        preposition: String::new(),
        head: String::new(),
    });
    if robot.is_some()
        || clause.arguments.first().is_some_and(|first| first.preposition != "to" || topic.is_empty())
    {
        *topic = robot.into_iter().chain(clause.arguments.iter().cloned()).collect();
    }
    clause
}
