//! The grammar's reading of amounts and times: which PDDL function a clause such as "charge r1 to 80" speaks
//! of, the comparison that it asks for, superlatives, and deadlines in the world's unit of time.
//!
//! An `Act` is a clause with its noun phrases resolved. A *measure* of the lexicon is a line of words for one
//! quantity. `is_test` says that a clause states a condition, and is no command.

use std::cmp::Reverse;

use lamma_pddl::ast::{
    Action, AssignOp, Comparison, Condition, Decimal, Effect, FunctionTerm, NumericExpr, Signature, Term,
};
use lamma_pddl::{Name, all, substitute};

use super::acts::Act;
use super::group::only;
use super::senses::phrasal_readings;
use super::tree::{Cost, Node};
use super::world::{Unread, World};
use crate::world::effects::is_static;
use crate::world::words::Word;

/// The measures before this line of the lexicon suit any function.
const GENERAL_MEASURES: usize = 2;

const COMPARISONS: [(&str, Comparison); 5] = [
    ("ge", Comparison::GreaterEqual),
    ("gt", Comparison::Greater),
    ("le", Comparison::LessEqual),
    ("lt", Comparison::Less),
    ("eq", Comparison::Equal),
];

/// A function, with the parameter of each object.
pub struct Measure {
    function: Name,
    places: Vec<usize>,
    /// From the unit that was said to the function's own.
    factor: f64,
    /// Whether the words ask for more.
    rises: Option<bool>,
    /// The words that point to it.
    said: Vec<Word>,
    pub cost: Cost,
}

pub fn comparison_mark(comparison: Comparison) -> &'static str {
    COMPARISONS.iter().find(|(_, own)| *own == comparison).map_or("eq", |(mark, _)| mark)
}

pub fn opposite(comparison: Comparison) -> Option<Comparison> {
    match comparison {
        Comparison::Less => Some(Comparison::GreaterEqual),
        Comparison::LessEqual => Some(Comparison::Greater),
        Comparison::Greater => Some(Comparison::LessEqual),
        Comparison::GreaterEqual => Some(Comparison::Less),
        Comparison::Equal => None,
    }
}

fn assignments<'a>(
    action: &'a Action,
    function: &Name,
) -> Vec<(AssignOp, &'a FunctionTerm, &'a NumericExpr)> {
    let of = |effect: &'a Effect| match effect {
        Effect::Assign(op, target, value) if target.function == *function => Some((*op, target, value)),
        _ => None,
    };
    action.effect.leaves().into_iter().filter_map(of).collect()
}

/// Whether an assignment raises its function. Assigning zero or less is taken to lower it.
fn raises(op: AssignOp, value: &NumericExpr) -> bool {
    match (op, value) {
        (AssignOp::Assign, NumericExpr::Number(number)) => number.value() > 0.0,
        _ => !matches!(op, AssignOp::Decrease | AssignOp::ScaleDown),
    }
}

impl Measure {
    fn term(&self, objects: &[&Name]) -> FunctionTerm {
        let object = |at| {
            self.places.iter().position(|place| *place == at).map(|it| Term::Constant(objects[it].clone()))
        };
        FunctionTerm {
            function: self.function.clone(),
            args: (0..objects.len()).filter_map(object).collect(),
        }
    }
}

impl World<'_> {
    /// The actions that change `function` and have `word` in their names.
    fn changers<'s>(&'s self, function: &'s Name, word: &'s Word) -> impl Iterator<Item = &'s Action> {
        let is_named = |action: &&Action| {
            let frames = self.frames.iter().filter(|frame| frame.is_action && frame.name == action.name);
            frames.flat_map(|frame| &frame.keys).any(|key| key.agreement(word) == Some(true))
        };
        let is_telling = !["move", "light", "particle"].iter().any(|class| word.is_a(class));
        let all = self.vocabulary.domain.actions.iter().filter(move |_| is_telling);
        all.filter(is_named).filter(|action| !assignments(action, function).is_empty())
    }

    /// How well a word points to a function, the higher the better; `None` if it cannot be about it.
    fn evidence(&self, function: &Signature, described: &[&Word], word: &Word) -> Option<Cost> {
        let own = self.words_of(&function.name);
        let is_measure =
            |line: usize| described.iter().any(|own| own.measures_named().any(|own| own == line));
        let is_neutral = ["adjust", "move", "light", "particle", "part", "remove", "halt"]
            .iter()
            .any(|class| word.is_a(class));
        if own.iter().any(|own| own.agreement(word) == Some(true)) && !word.is_a("particle") {
            Some(4)
        } else if self.changers(&function.name, word).next().is_some() {
            Some(3)
        } else if word.measures().any(is_measure)
            || described.iter().any(|it| it.stem == word.stem) && !self.is_own_verb(word)
        {
            Some(2)
        } else if word.measures().any(|line| line < GENERAL_MEASURES) || word.is_a("unit") {
            Some(1)
        } else {
            is_neutral.then_some(0)
        }
    }

    /// The function of these objects that accounts best for all the words.
    fn function(
        &self,
        said: &[Word],
        objects: &[&Name],
        least: Cost,
        is_test: bool,
    ) -> Result<Measure, Unread> {
        let domain = &self.vocabulary.domain;
        let mut found = Vec::new();
        for function in domain.functions.iter().filter(|it| it.params.len() == objects.len()) {
            let Some(places) = self.placings(&function.params, objects).into_iter().next() else { continue };
            let described = self.description(&function.name);
            let score =
                said.iter().map(|word| self.evidence(function, &described, word)).sum::<Option<Cost>>();
            let changes = !is_static(domain, &function.name);
            if let Some(score) = score.filter(|score| *score >= least && (changes || is_test)) {
                found.push(((score, changes), function, places, described));
            }
        }
        found.sort_by_key(|(rank, ..)| Reverse(*rank));
        if let [(best, one, ..), (next, other, ..), ..] = &found[..]
            && best == next
        {
            return Err(format!("it may refer to `{}` or `{}`", one.name, other.name).into());
        }
        let (_, function, places, described) =
            found.into_iter().next().ok_or("no number of this world fits these words")?;
        let factor =
            conversion(said, &described).ok_or_else(|| format!("`{}` has another unit", function.name))?;
        let by_action = |word: &Word| {
            let all =
                self.changers(&function.name, word).flat_map(|action| assignments(action, &function.name));
            let ways = Vec::from_iter(all.map(|(op, _, value)| raises(op, value)));
            let is_noun = described.iter().any(|own| own.stem == word.stem);
            ways.first().copied().filter(|first| !is_noun && ways.iter().all(|way| way == first))
        };
        // The water of `bilge-water` is no verb, but the charge of "charge r1" is.
        let is_noun = |(at, word): &(usize, &Word)| {
            let own = self.words_of(&function.name);
            own.iter().any(|own| own.stem == word.stem) && (*at > 0 || own.len() > 1)
        };
        let mut others = said.iter().enumerate().filter(|it| !is_noun(it));
        let rises = said.iter().find_map(by_action).or_else(|| others.find_map(|(_, word)| word.direction()));
        Ok(Measure { function: function.name.clone(), places, factor, rises, said: said.to_vec(), cost: 1 })
    }

    pub(crate) fn measure(&self, act: &Act, objects: &[&Name], is_test: bool) -> Result<Measure, Unread> {
        if self.vocabulary.domain.functions.is_empty() {
            return Err("this world has no numbers".into());
        }
        let hints = act.amount.iter().flat_map(|amount| amount.words()).cloned();
        let said = Vec::from_iter(act.words.iter().cloned().chain(hints));
        let least = if objects.is_empty() || act.amount.is_none() { 2 } else { 0 };
        let readings = phrasal_readings(&said);
        let mut measures = readings.iter().map(|said| {
            let is_whole = said.iter().any(|word| word.is("empty full") || word.is_form_of("drain fill"));
            self.function(said, objects, if is_whole { 1 } else { least }, is_test)
        });
        let first = measures.next().unwrap_or(Err(Unread::Context));
        let mut measure = first.or_else(|why| measures.find(Result::is_ok).unwrap_or(Err(why)))?;
        measure.cost += 2 * Cost::from(act.amount.is_none());
        Ok(measure)
    }

    fn value(&self, term: &NumericExpr) -> Result<f64, Unread> {
        let value = self.vocabulary.state(self.facts).value(term);
        value.ok_or_else(|| format!("the current value of {term} is not known").into())
    }

    /// The comparison that an act asks of a function of these objects.
    pub(crate) fn compared(
        &self,
        measure: &Measure,
        act: &Act,
        objects: &[&Name],
        is_test: bool,
    ) -> Result<Condition, Unread> {
        let term = measure.term(objects);
        let left = NumericExpr::Function(term.clone());
        let compare = |by, value: f64| {
            let rounded = if value.abs() < 1e6 { (value * 1e9).round() / 1e9 } else { value };
            Condition::Compare(by, left.clone(), NumericExpr::Number(Decimal(rounded.to_string())))
        };
        let towards = |rises: bool| if rises { Comparison::GreaterEqual } else { Comparison::LessEqual };
        if is_test {
            self.value(&left)
                .or_else(|why| if act.is_negated || act.has("keep") { Ok(0.0) } else { Err(why) })?;
        }
        let Some(amount) = act.amount.as_ref().filter(|amount| !amount.has("full")) else {
            return match act.words.iter().any(|word| word.is("dry") || word.is_form_of("empty drain")) {
                true => Ok(compare(Comparison::LessEqual, 0.0)),
                false if is_test && measure.rises.is_none() && act.amount.is_none() => {
                    Ok(compare(Comparison::Greater, 0.0))
                }
                false => self
                    .assigned(&term, &measure.said, act.amount.is_some())
                    .map(|(rises, value)| compare(towards(rises), value)),
            };
        };
        let mut values = Vec::from_iter(amount.numbers().map(|value| value * measure.factor));
        if let Some(other) = &act.compared_with {
            values = vec![self.value(&NumericExpr::Function(measure.term(&[other])))?];
        }
        let comparisons = comparisons(amount)?;
        // In "charge every robot below 50", the amount describes the robots.
        let is_against =
            |rises: bool| comparisons == [if rises { Comparison::Less } else { Comparison::Greater }];
        if !is_test && !amount.has("to") && !act.has("state") && measure.rises.is_some_and(is_against) {
            return Err(Unread::Unlikely);
        }
        if !comparisons.is_empty() {
            return Ok(all(comparisons.into_iter().zip(values).map(|(by, value)| compare(by, value))));
        }
        let is_bare = !amount.has("to");
        let is_change = act.is_relative();
        let value = values.first().copied().unwrap_or_default();
        if is_test && !is_change {
            return Ok(compare(Comparison::Equal, value));
        }
        let now = self.value(&left);
        if amount.has("half") {
            return Ok(compare(Comparison::LessEqual, now? / 2.0));
        }
        if amount.has("double") {
            return Ok(compare(Comparison::GreaterEqual, now? * 2.0));
        }
        if is_change {
            let takes = amount.has("less") || act.arguments.iter().any(|it| it.role == "from");
            let adds = amount.has("more") || is_bare && !amount.has("by");
            let rises = if takes { Some(false) } else { measure.rises.or(adds.then_some(true)) };
            let rises = rises.ok_or("say whether it is to rise or to fall")?;
            return Ok(compare(towards(rises), if rises { now? + value } else { now? - value }));
        }
        let is_exact = act.words.iter().any(|word| word.is_form_of("set read"))
            || is_bare && act.has("state") && amount.words().all(|it| it.is_a("unit"));
        match (measure.rises, now) {
            (None, _) if is_exact => Ok(compare(Comparison::Equal, value)),
            (Some(rises), _) => Ok(compare(towards(rises), value)),
            (None, Ok(now)) if now != value => Ok(compare(towards(now < value), value)),
            (None, _) => Ok(compare(Comparison::Equal, value)),
        }
    }

    /// The value that the named action assigns, as in "recharge r3", and whether that raises it.
    fn assigned(&self, term: &FunctionTerm, said: &[Word], is_full: bool) -> Result<(bool, f64), Unread> {
        let is_full = is_full || said.iter().any(|word| word.direction() == Some(true));
        let named = Vec::from_iter(said.iter().flat_map(|word| self.changers(&term.function, word)));
        let actions = self.vocabulary.domain.actions.iter();
        let actions = actions
            .filter(|action| named.iter().any(|it| it.name == action.name) || named.is_empty() && is_full);
        let mut values = Vec::new();
        for (op, target, value) in actions.flat_map(|action| assignments(action, &term.function)) {
            let mut bound = Condition::Compare(Comparison::Equal, value.clone(), value.clone());
            for pair in target.args.iter().zip(&term.args) {
                if let (Term::Variable(variable), Term::Constant(object)) = pair {
                    bound = substitute(&bound, variable, object);
                }
            }
            if let (AssignOp::Assign, Condition::Compare(_, fixed, _)) = (op, &bound)
                && (raises(op, value) || !named.is_empty())
            {
                values.extend(self.value(fixed).ok().map(|fixed| (raises(op, value), fixed)));
            }
        }
        values.dedup();
        only(values.into_iter())
            .ok_or_else(|| format!("specify the target value for `{}`", term.function).into())
    }

    /// The `count` objects with the most or the least of something, and any that tie with them.
    pub(crate) fn best(&self, best: &Node, objects: &[Name], count: usize) -> Result<Vec<Name>, Unread> {
        let said = Vec::from_iter(best.words().cloned());
        let mut directions = said.iter().filter_map(|word| Some((word, word.direction()?)));
        let (degree, mut rises) =
            directions.clone().find(|(word, _)| word.is_degree()).ok_or("that is no superlative")?;
        // "The least heavy"
        rises ^= degree.is("most least") && directions.any(|(word, rises)| word != degree && !rises);
        let mut measures = std::collections::BTreeMap::new();
        let mut ranked = Vec::new();
        for object in objects {
            let measure = measures
                .entry(self.names.sort(object))
                .or_insert_with(|| self.function(&said, &[object], 1, true));
            if let Ok(measure) = measure {
                let value = self.value(&NumericExpr::Function(measure.term(&[object])))?;
                ranked.push((if rises { -value } else { value }, object));
            }
        }
        ranked.sort_by(|one, other| one.0.total_cmp(&other.0));
        let (last, _) = *ranked.get(count - 1).ok_or("no number of this world fits these words")?;
        ranked.retain(|(value, _)| *value <= last);
        if ranked.len() > count && count > 1 {
            return Err("several are equal in that".into());
        }
        Ok(ranked.into_iter().map(|(_, object)| object.clone()).collect())
    }

    /// A deadline in the world's time.
    pub fn time(&self, limit: &Node) -> Result<f64, Unread> {
        let further = limit.get("further").map_or(Ok(0.0), |further| self.time(further))?;
        Ok(self.first_span(limit)? + further)
    }

    /// The "2 minutes" of "2 minutes and 30 seconds", in the world's time.
    fn first_span(&self, limit: &Node) -> Result<f64, Unread> {
        let vocabulary = self.vocabulary;
        let ordinal = limit.get("ordinal").and_then(|it| it.word.as_ref()?.rank()).map(|at| (at + 1) as f64);
        let value =
            limit.numbers().next().or(ordinal).filter(|value| *value >= 0.0).ok_or("that is no time")?;
        let value = value + if limit.has("half") { 0.5 } else { 0.0 };
        let seconds = limit.seconds_per_unit();
        let has_durations = vocabulary.domain.actions.iter().any(|action| action.duration.is_some());
        match seconds {
            None if limit.has("steps") && has_durations => {
                Err("actions in this world have durations: give the deadline as a time, not in steps".into())
            }
            None if limit.has("strict") && !has_durations => Ok(value - 1.0),
            _ => Ok(vocabulary.in_units(value, seconds)?),
        }
    }
}

fn comparisons(amount: &Node) -> Result<Vec<Comparison>, Unread> {
    let mut found = Vec::new();
    for (at, child) in amount.children.iter().enumerate() {
        if child.label == "than" && child.children.is_empty() {
            let mut before = amount.children[..at].iter().filter_map(|it| it.word.as_ref());
            let rises = before.find_map(Word::direction).ok_or("that is no comparison")?;
            let by = if rises { Comparison::Greater } else { Comparison::Less };
            found.extend(if amount.is_negated() { opposite(by) } else { Some(by) });
        }
        found.extend(COMPARISONS.iter().filter(|(mark, _)| *mark == child.label).map(|(_, by)| *by));
    }
    Ok(found)
}

/// The factor from the unit that was said to the one in which a function is described; `None` if there is none.
fn conversion(said: &[Word], described: &[&Word]) -> Option<f64> {
    let is_share = |word: &Word| word.text == "percent";
    let is_absolute =
        described.iter().any(|word| word.is_a("unit")) && !described.iter().any(|word| is_share(word));
    match (said.iter().find_map(Word::size), described.iter().find_map(|word| word.size())) {
        (Some((scale, size)), Some((own, own_size))) => (scale == own).then_some(size / own_size),
        _ if is_absolute && said.iter().any(is_share) => None,
        _ => Some(1.0),
    }
}
