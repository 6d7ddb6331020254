//! Reads plain commands by matching their words with a world's names. A clause counts only if one reading accounts
//! for all its words; anything else is asked about.

mod binding;
mod clauses;
mod frames;
pub(super) mod mentions;

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};

use super::meaning::{Draft, Interpretation, MOST_GOALS, Step, WorldRequest};
use super::vocabulary::Vocabulary;
use super::words::{Word, listed, plainer, words};
use crate::answer::too_long;
use clauses::{Clause, clauses, is_content, is_motion};
use frames::{Frame, Source, frames, is_common};
use mentions::{Index, Mention, Quantity};

const MOST_ARGUMENTS: usize = 5;

pub fn interpret(request: &WorldRequest<'_>) -> Interpretation {
    if let Some(refusal) = too_long(request.instruction) {
        return Interpretation::Clarify(refusal);
    }
    let matcher = Matcher::new(request.vocabulary, request.facts);
    matcher.read(request.instruction).finish(request.assume, || match matcher.examples().as_slice() {
        [] => " Give a PDDL goal with --goal.".to_owned(),
        examples => format!(" Sentences that work in this world: \"{}\".", examples.join("\", \"")),
    })
}

impl Vocabulary {
    /// A few commands that are understood in this world without a chat model.
    pub fn examples(&self, facts: &BTreeSet<GroundAtom>) -> Vec<String> {
        Matcher::new(self, facts).examples()
    }
}

struct Matcher<'a> {
    vocabulary: &'a Vocabulary,
    facts: &'a BTreeSet<GroundAtom>,
    index: Index,
    frames: Vec<Frame>,
}

/// A goal, and the robots named for it.
type Goal = (Condition, Vec<Name>);

impl<'a> Matcher<'a> {
    fn new(vocabulary: &'a Vocabulary, facts: &'a BTreeSet<GroundAtom>) -> Self {
        let index = Index::new(vocabulary, facts);
        Self { vocabulary, facts, frames: frames(vocabulary, &index), index }
    }

    fn is_verb(&self, word: &Word) -> bool {
        self.frames.iter().any(|frame| !frame.is_place() && frame.knows(word))
    }

    fn read(&self, text: &str) -> Draft {
        let (mut draft, mut topic, mut named) = (Draft::default(), Vec::new(), BTreeSet::new());
        for sentence in plainer(words(text)).split_inclusive(|word| word.is(". ; ! ? \n")) {
            let has = |list: &str| sentence.iter().any(|word| word.is(list));
            let tells = has("is are been") && !has("sure ensure once after") || sentence[0].is("is are has");
            if tells || has("if unless when until") || has("?") && !has("you please") {
                let said = text[sentence[0].span.start..sentence[sentence.len() - 1].span.end].trim();
                draft.gaps.push(format!("\"{said}\" (a question, statement or condition, not a command)"));
                continue;
            }
            let mut items = self.index.items(sentence, |word| self.is_verb(word) || is_motion(word));
            items.retain(|(word, _)| !word.is(". ; ! ? \n"));
            let mut all = clauses(&items, &mut topic, &self.vocabulary.robots);
            for at in 0..all.len() {
                let (said, completed) = (&text[all[at].span.clone()], completions(&all, at));
                let readings = completed.into_iter().map(|c| self.goals(&c, &named).map(|goals| (goals, c)));
                if all[at].then {
                    draft.then();
                }
                match readings.reduce(|first, next| first.or_else(|why| next.or(Err(why)))) {
                    Some(Ok(((goals, chosen), clause))) => {
                        for (goal, robots) in goals {
                            if clause.negated {
                                draft.forbid(said, &goal, &robots, self.vocabulary);
                            } else {
                                draft.want(said, goal, &robots, self.vocabulary);
                            }
                        }
                        if clause.arguments.iter().any(|a| matches!(a.mention.quantity, Quantity::Any(_))) {
                            let chosen = Vec::from_iter(chosen.iter().map(Name::as_str)).join(", ");
                            draft.meaning.assumptions.push(format!("\"{said}\" is about {chosen}"));
                        }
                        named.extend(chosen);
                        all[at] = clause;
                    }
                    Some(Err(why)) => draft.gaps.push(format!("\"{said}\" ({why})")),
                    None => {}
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
            // Without a destination, to take something off is to remove it.
            let removes = narrowed.arguments.len() == 1 && clause.arguments[at].preposition == "off";
            narrowed.words.retain(|word| source.is_none() || !word.is("off"));
            narrowed.words.extend(words(if removes { "remove" } else { "" }));
            let facts = self.facts.iter().filter(|fact| fact.args.iter().any(|arg| place.contains(arg)));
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
        let fitting = Vec::from_iter(self.frames.iter().filter_map(|f| f.fit(clause, &|w| self.is_verb(w))));
        let unknown = clause.words.iter().find(|word| !is_common(word) && !self.is_verb(word));
        if let Some(word) = unknown.filter(|_| fitting.is_empty()) {
            return Err(format!("nothing in this world matches \"{}\"", word.text));
        }
        let (team, choose) = (&self.vocabulary.robots, |mention| choose(mention, named, clause.negated));
        let lists: Vec<_> = clause.arguments.iter().map(|a| choose(&a.mention)).collect::<Result<_, _>>()?;
        let is_anyone = |m: &&Mention| m.quantity == Quantity::Any(1) && m.objects.len() == team.len();
        let robots = clause.robots.as_ref().filter(|m| !is_anyone(m)).map_or(Ok(Vec::new()), choose)?;
        let count = lists.iter().map(Vec::len).max().unwrap_or(1);
        let places = fitting.iter().any(|fit| fit.frame.is_place());
        let two_places =
            places && lists.len() == 2 && lists[1].len() > 1 && clause.arguments[1].preposition != "with";
        let two_lists = lists.iter().filter(|list| list.len() > 1).count() > 1;
        if two_lists || two_places || count * robots.len().max(1) > MOST_GOALS {
            return Err("say which object goes with which".to_owned());
        }
        let mut goals: Vec<Goal> = Vec::new();
        for at in 0..count {
            let objects: Vec<&Name> = lists.iter().map(|list| &list[at % list.len()]).collect();
            for robot in robots.iter().map(Some).chain(robots.is_empty().then_some(None)) {
                let mut readings = Vec::new();
                for fit in &fitting {
                    let all = self.bindings(fit.frame, &objects).into_iter();
                    let found = all.filter_map(|places| self.goal(fit, &places, &objects, robot));
                    readings.extend(found.map(|(cost, goal)| ((fit.loose, fit.frame.source, cost), goal)));
                }
                readings.sort_by_key(|(rank, _)| *rank);
                let (best, goal) = readings.first().ok_or("no predicate or action fits these words")?;
                if let Some(other) = readings.iter().find(|(rank, other)| rank == best && other != goal) {
                    return Err(format!("it may mean {goal} or {}", other.1));
                }
                // A robot that is moved somewhere goes there itself.
                let robot = robot.or(objects.first().copied().filter(|it| places && team.contains(it)));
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
        let is_closed = |step: &Step| !matches!(step.goal, Condition::Exists(..));
        let works = |text: &String| matches!(&self.read(text).meaning.steps[..], [step] if is_closed(step));
        let example = |frame: &Frame| {
            let value = |param| self.vocabulary.values(param).last();
            let values: Vec<&Name> = frame.params.iter().map(value).collect::<Option<_>>()?;
            let verb = Vec::from_iter(frame.keys.iter().map(|word| word.text.as_str())).join(" ");
            match (frame.source, values.as_slice()) {
                (Source::Location, [what, place]) => Some(format!("move {what} to {place}")).filter(works),
                (Source::Action, [actor, rest @ ..]) if !frame.words.iter().any(is_motion) => {
                    rest.iter().chain([actor]).map(|object| format!("{verb} {object}")).find(works)
                }
                _ => None,
            }
        };
        let mut seen = BTreeSet::new();
        self.frames.iter().filter_map(example).filter(|text| seen.insert(text.clone())).take(5).collect()
    }
}

/// A clause with what it leaves to its neighbours filled in, the likelier reading first.
fn completions(all: &[Clause], at: usize) -> Vec<Clause> {
    let (clause, last, mut found) = (&all[at], all[..at].last(), Vec::new());
    let has_verb = clause.words.iter().any(|word| is_content(word) || word.is("go get"));
    let is_switch = clause.words.last().is_some_and(|word| word.is("on")) && clause.arguments.len() == 1;
    if let Some(last) = last.filter(|_| !has_verb) {
        // "… and tote 2 to bay 3", "…, then to bay 4"
        let lacks_subject = clause.arguments.len() < last.arguments.len()
            && clause.arguments.iter().all(|a| !a.preposition.is_empty())
            && clause.robots == last.robots;
        let subject = last.arguments.iter().take(usize::from(lacks_subject));
        let arguments = subject.chain(&clause.arguments).cloned().collect();
        let directed = |clause: &Clause| clause.arguments.iter().any(|a| a.preposition == "to");
        let words = if directed(clause) && !directed(last) { clause } else { last }.words.clone();
        let joined = Clause { words, arguments, negated: clause.negated || last.negated, ..clause.clone() };
        found.extend((lacks_subject || !is_switch).then_some(joined));
    }
    let other = match &clause.arguments[..] {
        // "take tote 1 to bay 7 and sweep it"
        [pronoun] if pronoun.head.is_empty() => last.and_then(|last| last.arguments.last()),
        // "wash and dry plate 1", "plate 1 needs washing and drying"
        [] => all[at..].iter().chain(last).find_map(|clause| clause.arguments.first()),
        _ => None,
    };
    found.push(clause.clone());
    found.extend(other.map(|other| Clause { arguments: vec![other.clone()], ..clause.clone() }));
    found
}

fn choose(mention: &Mention, named: &BTreeSet<Name>, negated: bool) -> Result<Vec<Name>, String> {
    let (old, new): (Vec<_>, Vec<_>) = mention.objects.iter().cloned().partition(|it| named.contains(it));
    match (mention.quantity, mention.objects.as_slice()) {
        (_, []) => Err("there is no such object".to_owned()),
        (Quantity::Each, all) | (Quantity::The, all @ [_]) => Ok(all.to_vec()),
        (Quantity::Any(1), all) if negated => Ok(all.to_vec()),
        (Quantity::The, _) if old.len() == 1 => Ok(old),
        (Quantity::Same(count), _) if !old.is_empty() => Ok(old[old.len().saturating_sub(count)..].to_vec()),
        (Quantity::Same(count), all) => Ok(all.iter().take(count).cloned().collect()),
        (Quantity::The, [first, second, ..]) => Err(format!("say which one, such as {first} or {second}")),
        (Quantity::Any(count), _) if count <= new.len() => Ok(new[..count].to_vec()),
        (_, all) => Err(format!("there are only {}", all.len())),
    }
}
