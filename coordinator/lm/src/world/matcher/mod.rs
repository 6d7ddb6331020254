//! Reads plain commands by matching their words with a world's names. A clause counts only if one reading accounts
//! for all its words; anything else is asked about.

mod binding;
mod clauses;
mod frames;
pub(super) mod mentions;

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};

use super::meaning::{Draft, Interpretation, MOST_GOALS, WorldRequest};
use super::vocabulary::Vocabulary;
use super::words::{Word, listed, words};
use crate::answer::too_long;
use clauses::{Clause, clauses, is_content};
use frames::{Frame, Source, frames, is_common};
use mentions::{Index, Mention, Quantity};

const MOST_ARGUMENTS: usize = 5;

pub fn interpret(request: &WorldRequest<'_>) -> Interpretation {
    if let Some(refusal) = too_long(request.instruction) {
        return Interpretation::Clarify(refusal);
    }
    let matcher = Matcher::new(*request);
    matcher.read(request.instruction).finish(request.assume, || match matcher.examples().as_slice() {
        [] => " Give a PDDL goal with --goal.".to_owned(),
        examples => format!(" Sentences that work in this world: \"{}\".", examples.join("\", \"")),
    })
}

impl Vocabulary {
    /// A few commands that are understood in this world without a chat model.
    pub fn examples(&self, facts: &BTreeSet<GroundAtom>) -> Vec<String> {
        Matcher::new(WorldRequest {
            vocabulary: self,
            facts,
            instruction: "",
            assume: false,
            deadline: Duration::ZERO,
        })
        .examples()
    }
}

struct Matcher<'a> {
    request: WorldRequest<'a>,
    index: Index,
    frames: Vec<Frame>,
}

/// A goal, and the robots named for it.
type Goal = (Condition, Vec<Name>);

impl<'a> Matcher<'a> {
    fn new(request: WorldRequest<'a>) -> Self {
        let index = Index::new(request.vocabulary, request.facts);
        Self { request, frames: frames(request.vocabulary, &index), index }
    }

    fn is_verb(&self, word: &Word) -> bool {
        self.frames.iter().any(|frame| !frame.is_place() && frame.knows(word))
    }

    fn read(&self, text: &str) -> Draft {
        let vocabulary = self.request.vocabulary;
        let (mut draft, mut topic, mut named) = (Draft::default(), Vec::new(), BTreeSet::new());
        let mut words = words(text);
        words.retain(|word| !word.is("number"));
        for at in 1..words.len() {
            // "Shut down" and "power up" mean off and on.
            if words[at - 1].is("shut power") && words[at].is("up down off") {
                for (at, plain) in [(at - 1, "turn"), (at, if words[at].is("up") { "on" } else { "off" })] {
                    (words[at].text, words[at].stem) = (plain.to_owned(), plain.to_owned());
                }
            }
        }
        for sentence in words.split_inclusive(|word| word.is(". ; ! ? \n")) {
            let has = |list: &str| sentence.iter().any(|word| word.is(list));
            let tells = has("is are been") && !has("sure ensure once after") || sentence[0].is("is are has");
            if tells || has("if unless when until") || has("?") && !has("you please") {
                let said = text[sentence[0].span.start..sentence[sentence.len() - 1].span.end].trim();
                draft.gaps.push(format!("\"{said}\" (a question, statement or condition, not a command)"));
                continue;
            }
            let mut items = self.index.items(sentence, |word| self.is_verb(word) || frames::is_motion(word));
            items.retain(|(word, _)| !word.is(". ; ! ? \n"));
            let mut all = clauses(&items, &mut topic, &|name| vocabulary.robots.contains(name));
            for at in 0..all.len() {
                let said = &text[all[at].span.clone()];
                let mut readings = completions(&all, at)
                    .into_iter()
                    .map(|clause| Ok((self.goals(&clause, &named)?, clause)));
                let first: Result<_, String> = readings.next().unwrap_or(Err(String::new()));
                if all[at].then {
                    draft.then();
                }
                match first.or_else(|why| readings.find(Result::is_ok).unwrap_or(Err(why))) {
                    Ok(((goals, chosen), clause)) => {
                        for (goal, robots) in goals {
                            if clause.negated {
                                draft.forbid(said, &goal, &robots, vocabulary);
                            } else {
                                draft.want(said, goal, &robots, vocabulary);
                            }
                        }
                        if clause
                            .arguments
                            .iter()
                            .any(|a| matches!(a.mention.quantity, Quantity::Any(_) | Quantity::Another))
                        {
                            let chosen: Vec<&str> = chosen.iter().map(Name::as_str).collect();
                            draft
                                .meaning
                                .assumptions
                                .push(format!("\"{said}\" is about {}", chosen.join(", ")));
                        }
                        named.extend(chosen);
                        all[at] = clause;
                    }
                    Err(why) => draft.gaps.push(format!("\"{said}\" ({why})")),
                }
            }
        }
        draft
    }

    /// The goals of a clause, and the objects that they are about.
    fn goals(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<(Vec<Goal>, Vec<Name>), String> {
        if clause.arguments.len() > MOST_ARGUMENTS {
            return Err("it names too many objects for one clause".to_owned());
        }
        let is_source = |at: &usize| listed("from off", &clause.arguments[*at].preposition);
        let source = (1..clause.arguments.len()).find(is_source);
        let direct =
            if source.is_none() { self.direct(clause, named) } else { Err("it is not there".to_owned()) };
        direct.or_else(|why| {
            // "From bay 2" and "in bay 2" may tell where an object is now.
            let locates = |at: &usize| listed("in on at of inside", &clause.arguments[*at].preposition);
            let at = source.or((1..clause.arguments.len()).find(locates)).ok_or(&why)?;
            let mut narrowed = clause.clone();
            let place = narrowed.arguments.remove(at).mention.objects;
            narrowed.words.retain(|word| !(word.is("out") || source.is_some() && word.is("off")));
            let facts =
                self.request.facts.iter().filter(|fact| fact.args.iter().any(|arg| place.contains(arg)));
            let there: BTreeSet<&Name> = facts.flat_map(|fact| &fact.args).collect();
            let mention = &mut narrowed.arguments[if source.is_some() { 0 } else { at - 1 }].mention;
            let count = mention.objects.len();
            mention.objects.retain(|object| there.contains(object));
            if mention.objects.is_empty() || !mention.by_type && mention.objects.len() < count {
                return Err(why);
            }
            self.goals(&narrowed, named)
        })
    }

    fn direct(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<(Vec<Goal>, Vec<Name>), String> {
        let fit = |frame| Some((frame, Frame::fit(frame, clause, &|word| self.is_verb(word))?));
        let fitting: Vec<_> = self.frames.iter().filter_map(fit).collect();
        let unknown = clause.words.iter().find(|word| !is_common(word) && !self.is_verb(word));
        if let Some(word) = unknown.filter(|_| fitting.is_empty()) {
            return Err(format!("nothing in this world matches \"{}\"", word.text));
        }
        let choose = |mention| choose(mention, named, clause.negated);
        let lists = clause
            .arguments
            .iter()
            .map(|argument| choose(&argument.mention))
            .collect::<Result<Vec<_>, _>>()?;
        let robots = clause
            .robots
            .iter()
            .find(|robots| robots.quantity != Quantity::Any(1))
            .map(choose)
            .transpose()?
            .unwrap_or_default();
        let count = lists.iter().map(Vec::len).max().unwrap_or(1);
        let two_places = lists.len() == 2
            && lists[1].len() > 1
            && clause.arguments[1].preposition != "with"
            && fitting.iter().any(|(frame, _)| frame.is_place());
        if lists.iter().filter(|list| list.len() > 1).count() > 1
            || two_places
            || count * robots.len().max(1) > MOST_GOALS
        {
            return Err("say which object goes with which".to_owned());
        }
        let mut goals: Vec<Goal> = Vec::new();
        for at in 0..count {
            let objects: Vec<&Name> = lists.iter().map(|list| &list[at % list.len()]).collect();
            for robot in robots.iter().map(Some).chain(robots.is_empty().then_some(None)) {
                let mut readings = Vec::new();
                for (frame, (loose, wanted)) in &fitting {
                    let found = binding::goals(frame, *wanted, &objects, robot, self.request.vocabulary);
                    readings
                        .extend(found.into_iter().map(|(cost, goal)| ((*loose, frame.source, cost), goal)));
                }
                readings.sort_by_key(|(rank, _)| *rank);
                let (best, goal) =
                    readings.first().ok_or("no predicate or action fits these words and objects")?;
                if let Some((_, other)) = readings.iter().find(|(rank, other)| rank == best && other != goal)
                {
                    return Err(format!("it may mean {goal} or {other}"));
                }
                match goals.last_mut() {
                    Some((known, robots)) if known == goal => robots.extend(robot.cloned()),
                    _ => goals.push((goal.clone(), robot.cloned().into_iter().collect())),
                }
            }
        }
        Ok((goals, lists.concat()))
    }

    /// One sentence for each of the first frames, checked by reading it.
    fn examples(&self) -> Vec<String> {
        let vocabulary = self.request.vocabulary;
        let example = |frame: &Frame| {
            let values: Vec<&Name> =
                frame.params.iter().map(|p| vocabulary.values(p).last()).collect::<Option<_>>()?;
            let verb = frame
                .words
                .iter()
                .enumerate()
                .filter(|(at, word)| *at == 0 || !self.index.is_type(&word.stem));
            let verb = verb.map(|(_, word)| word.text.as_str()).collect::<Vec<_>>().join(" ");
            let tries = match (frame.source, values.as_slice()) {
                (Source::Location, [what, place]) => vec![format!("move {what} to {place}")],
                (Source::Action, [actor, rest @ ..]) if !frame.words.iter().any(frames::is_motion) => {
                    rest.iter().chain([actor]).map(|object| format!("{verb} {object}")).collect()
                }
                _ => Vec::new(),
            };
            tries.into_iter().find(|text| matches!(&self.read(text).meaning.steps[..], [step] if !matches!(step.goal, Condition::Exists(..))))
        };
        let mut seen = BTreeSet::new();
        self.frames.iter().filter_map(example).filter(|text| seen.insert(text.clone())).take(5).collect()
    }
}

/// A clause with what it leaves to its neighbours filled in, the likelier reading first.
fn completions(all: &[Clause], at: usize) -> Vec<Clause> {
    let (clause, mut found) = (&all[at], Vec::new());
    if let Some(last) =
        all[..at].last().filter(|_| !clause.words.iter().any(|word| is_content(word) || word.is("go get")))
    {
        // "… and tote 2 to bay 3", "…, then to bay 4"
        let lacks_subject = clause.arguments.len() < last.arguments.len()
            && clause.arguments.iter().all(|a| !a.preposition.is_empty());
        let same_robots =
            clause.robots.as_ref().map(|m| &m.objects) == last.robots.as_ref().map(|m| &m.objects);
        let subject = last.arguments.iter().take(usize::from(lacks_subject && same_robots));
        let arguments: Vec<_> = subject.chain(&clause.arguments).cloned().collect();
        let directed = |clause: &Clause| clause.arguments.iter().any(|a| a.preposition == "to");
        if !clause.words.last().is_some_and(|word| word.is("on")) || arguments.len() > 1 {
            let words = if directed(clause) && !directed(last) { &clause.words } else { &last.words };
            found.push(Clause {
                words: words.clone(),
                arguments,
                negated: clause.negated || last.negated,
                ..clause.clone()
            });
        }
    }
    found.push(clause.clone());
    if let ([pronoun], Some(place)) =
        (&clause.arguments[..], all[..at].last().and_then(|last| last.arguments.last()))
        && pronoun.head.is_empty()
    {
        // "take tote 1 to bay 7 and sweep it"
        found.push(Clause { arguments: vec![place.clone()], ..clause.clone() });
    }
    if let Some(next) =
        all[at..].iter().find(|next| !next.arguments.is_empty()).filter(|_| clause.arguments.is_empty())
    {
        // "wash and dry plate 1"
        found.push(Clause { arguments: next.arguments[..1].to_vec(), ..clause.clone() });
    }
    found
}

fn choose(mention: &Mention, named: &BTreeSet<Name>, negated: bool) -> Result<Vec<Name>, String> {
    let (old, new): (Vec<Name>, Vec<Name>) =
        mention.objects.iter().cloned().partition(|object| named.contains(object));
    match (mention.quantity, mention.objects.as_slice()) {
        (_, []) => Err("there is no such object".to_owned()),
        (Quantity::Each, all) | (Quantity::The | Quantity::Any(1), all @ [_]) => Ok(all.to_vec()),
        (Quantity::Any(1), all) if negated => Ok(all.to_vec()),
        (Quantity::The, _) if old.len() == 1 => Ok(old),
        (Quantity::Same(count), _) if !old.is_empty() => Ok(old[old.len().saturating_sub(count)..].to_vec()),
        (Quantity::Same(count), all) => Ok(all.iter().take(count).cloned().collect()),
        (Quantity::The, [first, second, ..]) => Err(format!("say which one, such as {first} or {second}")),
        (Quantity::Any(count), _) if count <= new.len() => Ok(new[..count].to_vec()),
        (Quantity::Another, _) if !new.is_empty() => Ok(new[..1].to_vec()),
        (_, all) => Err(format!("there are only {}", all.len())),
    }
}
