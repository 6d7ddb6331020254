//! Which function a clause speaks of, and the numeric goals and tests that follow.

use lamma_pddl::Name;
use lamma_pddl::ast::{
    Action, AssignOp, Comparison, Condition, Decimal, Effect, FunctionTerm, NumericExpr, Signature, Term,
};
use lamma_pddl::internal::{all, substitute};

use super::binding::only;
use super::clauses::Clause;
use super::context::Matcher;
use super::items::{Amount, Item, Unread, is_at};
use super::lexicon::{JOINTS, agreement, is_content, is_motion};
use super::measures::{MEASURES, UNITS, conversion, direction, is_comparative};
use crate::world::effects::is_static;
use crate::world::words::{Word, listed, stem, stems, words};

/// They go with any function.
const NEUTRAL: &str = "set adjust hit read level value amount left remaining keep stay remain hold contain until whose \
    which than already yet there turn knock bump crank nudge dial pour show say out off setting gauge tank worth board \
    halve double dry completely sit stand total build ease wind shave trim";
/// With a bare number, they add it: "put 40 litres in".
const ADDING: &str = "add put pour give into with more";

fn number(value: f64) -> NumericExpr {
    NumericExpr::Number(Decimal(value.to_string()))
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

/// Whether an assignment raises its function. One to zero is taken to lower it.
fn raises(op: AssignOp, value: &NumericExpr) -> bool {
    match (op, value) {
        (AssignOp::Assign, NumericExpr::Number(number)) => number.value() > 0.0,
        _ => !matches!(op, AssignOp::Decrease | AssignOp::ScaleDown),
    }
}

/// Whether a word is one of the action's name, and no verb of motion.
fn names(action: &Action, word: &Word) -> bool {
    !is_motion(word) && words(action.name.as_str()).iter().any(|own| agreement(own, word) == Some(true))
}

impl Matcher<'_> {
    /// How well a word points to a function; `None` if it cannot be about it.
    fn evidence(&self, function: &Signature, word: &Word) -> Option<usize> {
        let own = words(function.name.as_str());
        let described =
            self.vocabulary.comments.get(&function.name).map(|text| words(text)).unwrap_or_default();
        let changers = self
            .vocabulary
            .domain
            .actions
            .iter()
            .filter(|action| !assignments(action, &function.name).is_empty());
        let comments = changers
            .map(|action| &action.name)
            .chain([&function.name])
            .filter_map(|name| self.vocabulary.comments.get(name));
        let comment = Vec::from_iter(comments.flat_map(|text| stems(text)));
        let is_measure = |(nouns, more, less): &(&str, &str, &str)| {
            own.iter().chain(&described).any(|own| own.is_form_of(nouns))
                && [nouns, more, less].iter().any(|list| word.is_form_of(list))
        };
        let is_general =
            |(_, more, less): &(&str, &str, &str)| word.is_form_of(more) || word.is_form_of(less);
        let mut actions = self.vocabulary.domain.actions.iter();
        if own.iter().any(|own| agreement(own, word) == Some(true)) {
            Some(4)
        } else if actions.any(|action| names(action, word) && !assignments(action, &function.name).is_empty())
        {
            Some(3)
        } else if MEASURES.iter().any(is_measure)
            || comment.contains(&word.stem) && !self.is_verb(word) && !word.is("out off up down")
        {
            Some(2)
        } else if MEASURES[..2].iter().any(is_general) || word.is_form_of(UNITS) {
            Some(1)
        } else {
            (word.is_form_of(NEUTRAL) || is_motion(word)).then_some(0)
        }
    }

    /// The function of these objects that accounts best for all the words. With `is_sure` no word need point to it.
    pub fn term(&self, said: &[Word], objects: &[&Name], is_sure: bool) -> Result<FunctionTerm, Unread> {
        let mut found = Vec::new();
        for function in self.vocabulary.domain.functions.iter().filter(|f| f.params.len() == objects.len()) {
            let scores =
                said.iter().filter(|word| is_content(word)).map(|word| self.evidence(function, word));
            let least = if objects.is_empty() { 2 } else { usize::from(!is_sure) };
            let Some(score) = scores.sum::<Option<usize>>().filter(|score| *score >= least) else { continue };
            if let Some(places) = self.bindings(&function.params, objects).first() {
                let object = |at| {
                    places.iter().position(|place| *place == at).map(|n| Term::Constant(objects[n].clone()))
                };
                let args = (0..objects.len()).filter_map(object).collect();
                let changes = !is_static(&self.vocabulary.domain, &function.name);
                found.push(((score, changes), FunctionTerm { function: function.name.clone(), args }));
            }
        }
        found.sort_by_key(|(rank, _)| std::cmp::Reverse(*rank));
        match &found[..] {
            [] => Err("no number of this world fits these words".to_owned()),
            [(best, one), (next, other), ..] if best == next => {
                Err(format!("it may be about `{}` or `{}`", one.function, other.function))
            }
            [(_, best), ..] => Ok(best.clone()),
        }
    }

    pub fn value(&self, term: &FunctionTerm) -> Result<f64, Unread> {
        let term = NumericExpr::Function(term.clone());
        self.state().value(&term).ok_or_else(|| format!("the current value of {term} is not known"))
    }

    /// The function that an amount is about, and the amount's bounds in that function's unit.
    fn measured(
        &self,
        clause: &Clause,
        amount: &Amount,
        objects: &[&Name],
    ) -> Result<(FunctionTerm, Vec<(Option<Comparison>, f64)>), Unread> {
        // A unit that the world does not know points to no function, and rules none out.
        let functions = &self.vocabulary.domain.functions;
        let is_known =
            |word: &&Word| functions.iter().any(|function| self.evidence(function, word).is_some());
        let mut said = clause.words_and_nouns(|noun| self.index.is_own(noun));
        said.extend(amount.hints.iter().filter(is_known).cloned());
        let term = self.term(
            &said,
            objects,
            amount.bounds[0].0.is_some()
                || !amount.hints.is_empty()
                || clause.has("set turn crank adjust dial"),
        )?;
        // "Over a tonne" says nothing of an object that has only a pressure.
        let own = functions.iter().find(|function| function.name == term.function);
        let best =
            |word: &Word, function: &Signature| self.evidence(function, word).is_some_and(|score| score > 1);
        let is_others = |word: &Word| functions.iter().any(|function| best(word, function));
        if amount.hints.iter().any(is_others)
            && !said.iter().any(|word| own.is_some_and(|own| best(word, own)))
        {
            return Err(format!("`{}` has another unit", term.function));
        }
        let comment = self.vocabulary.comments.get(&term.function).map_or("", String::as_str);
        let factor = conversion(&amount.hints, &words(&format!("{} {comment}", term.function)))
            .ok_or_else(|| format!("`{}` has another unit", term.function))?;
        Ok((term, amount.bounds.iter().map(|(by, value)| (*by, value * factor)).collect()))
    }

    /// Whether an amount is true of these objects now.
    pub fn amounts_to(&self, clause: &Clause, amount: &Amount, objects: &[&Name]) -> Result<bool, Unread> {
        let (term, bounds) = self.measured(clause, amount, objects)?;
        let value = self.value(&term)?;
        Ok(bounds.iter().all(|(by, bound)| by.unwrap_or(Comparison::Equal).holds(value, *bound)))
    }

    /// "Has fuel", "is empty": whether the function that the words name is above zero, or is not.
    pub fn has_some(&self, clause: &Clause, objects: &[&Name]) -> Option<bool> {
        let term = self.term(&clause.words, objects, objects.len() > 1).ok()?;
        let own = stems(term.function.as_str());
        let is_empty = clause.has("empty dry") || clause.has("from") && clause.has("is are run");
        let is_plain =
            |word: &Word| !is_content(word) || own.contains(&word.stem) || word.is("empty dry left tank run");
        let is_said = is_empty
            || clause.has("with has have had is are")
                && (objects.len() > 1 || clause.words.iter().any(|word| own.contains(&word.stem)));
        (is_said && clause.words.iter().all(is_plain)).then_some((self.value(&term).ok()? > 0.0) != is_empty)
    }

    /// "Longer than Otter", "the same level as tank 2": the object stands for its number.
    pub fn read_comparisons(&self, items: &mut Vec<Item>) -> Result<(), Unread> {
        for at in (1..items.len()).rev() {
            let Some([object]) = items
                .get(at + 1)
                .and_then(Item::mention)
                .map(|it| &it.objects[..])
                .filter(|_| is_at(items, at, "than as"))
            else {
                continue;
            };
            let mut said = items[..at].iter().rev().take(3).take_while(|item| !item.is(JOINTS));
            let Some(start) = said.position(|item| item.is("same as") || is_comparative(&item.word)) else {
                continue;
            };
            let start = at - 1 - start;
            let said = Vec::from_iter(items[start..at].iter().map(|item| item.word.clone()));
            let is_equal = said[0].is("same as");
            if is_equal != items[at].is("as") || said.iter().any(|word| word.text.is_empty()) {
                continue;
            }
            let term = self.term(&said[usize::from(is_equal)..], &[object], false)?;
            let by = match direction(&said[0]) {
                Some(true) => "above",
                Some(false) => "below",
                None => "exactly",
            };
            let new = [by, &self.value(&term)?.to_string(), term.function.as_str()].map(words).concat();
            let new = Vec::from_iter(new.iter().map(|word| items[at + 1].as_word(&word.text)));
            items.splice(start..at + 2, new);
        }
        Ok(())
    }

    /// Whether a verb asks for more (true) or less of some function.
    pub fn direction(&self, word: &Word) -> Option<bool> {
        let actions = self.vocabulary.domain.actions.iter().filter(|action| names(action, word));
        let changes = actions.flat_map(|action| action.effect.leaves()).filter_map(|effect| match effect {
            Effect::Assign(op, _, value) => Some(raises(*op, value)),
            _ => None,
        });
        direction(word).or_else(|| only(changes))
    }

    /// "Charge r3 to at least 90", "lower the level of tank 1 by 10".
    pub fn target(&self, clause: &Clause, amount: &Amount, objects: &[&Name]) -> Result<Condition, Unread> {
        let (term, bounds) = self.measured(clause, amount, objects)?;
        if is_static(&self.vocabulary.domain, &term.function) {
            return Err(format!("no action changes `{}`", term.function));
        }
        let has = |list: &str| clause.words.iter().any(|word| word.is_form_of(list));
        // In "the bilge water", "water" is no verb.
        let own = stems(term.function.as_str());
        let verb = clause
            .words
            .iter()
            .position(is_content)
            .filter(|at| !clause.declarative && !clause.words[..*at].iter().any(|word| word.is("the s")));
        let verbs = clause
            .words
            .iter()
            .enumerate()
            .filter(|(at, word)| Some(*at) == verb || !own.contains(&word.stem));
        let particle = clause.has("up").then_some(true).or(clause.has("down").then_some(false));
        let more = particle.or_else(|| verbs.into_iter().find_map(|(_, word)| self.direction(word)));
        let is_target = listed("to at until", &amount.preposition) || clause.has("until");
        let is_bare =
            !is_target && matches!(bounds[..], [(None | Some(Comparison::Equal), _)]) && !clause.negated;
        let is_relative = clause.words.iter().any(|word| {
            is_comparative(word) && !word.is("lower")
                || word.is("lower") && verb.is_some_and(|at| !clause.words[at].is("lower"))
        });
        let takes = clause.has("from off out");
        let is_change = amount.preposition == "by"
            || !is_target && (has("add remove") || clause.has("more less fewer"))
            || is_bare
                && (is_relative
                    || !clause.declarative
                        && (takes
                            || has(ADDING)
                            || more.is_some()
                                && verb.is_some_and(|at| {
                                    !own.contains(&clause.words[at].stem) || particle.is_some()
                                })));
        let more = if is_change && takes {
            Some(false)
        } else {
            more.or((is_change && has(ADDING)).then_some(true))
        };
        let bound = |&(by, value): &(Option<Comparison>, f64)| {
            let towards = |more: bool| if more { Comparison::GreaterEqual } else { Comparison::LessEqual };
            let (by, value) = match (by, more) {
                (None | Some(Comparison::GreaterEqual), Some(more)) if is_change => {
                    (towards(more), self.value(&term)? + if more { value } else { -value })
                }
                (Some(Comparison::Equal), Some(more)) if is_change => {
                    (Comparison::Equal, self.value(&term)? + if more { value } else { -value })
                }
                _ if is_change => return Err("say which value it shall have in the end".to_owned()),
                (Some(by), _) => (by, value),
                (None, _)
                    if clause.negated && !has("reach hit")
                        || more.is_some()
                            && !clause.declarative
                            && !is_target
                            && !own.contains(&stem(&amount.preposition)) =>
                {
                    return Err("say \"to\", \"at least\" or \"at most\" before the number".to_owned());
                }
                (None, Some(more)) => (towards(more), value),
                (None, None) if clause.has("set adjust be is at read reads show make") => {
                    (Comparison::Equal, value)
                }
                (None, None) => (towards(self.value(&term)? <= value), value),
            };
            Ok(Condition::Compare(by, NumericExpr::Function(term.clone()), number(value)))
        };
        Ok(all(bounds.iter().map(bound).collect::<Result<Vec<_>, Unread>>()?))
    }

    /// A target without a number: "halve the level", "empty the tank", "fill it up", and "recharge r3" where an action
    /// assigns the charge.
    pub fn assigned(&self, clause: &Clause, objects: &[&Name]) -> Result<Condition, Unread> {
        let term = self.term(&clause.words_and_nouns(|noun| self.index.is_own(noun)), objects, false)?;
        let compare = |by, value| Condition::Compare(by, NumericExpr::Function(term.clone()), number(value));
        let has = |list: &str| clause.words.iter().any(|word| word.is_form_of(list));
        let changes = Vec::from_iter(
            self.vocabulary.domain.actions.iter().flat_map(|action| assignments(action, &term.function)),
        );
        let lowers = |word: &Word| self.direction(word) == Some(false);
        if clause.has("halve halved") {
            return Ok(compare(Comparison::LessEqual, self.value(&term)? / 2.0));
        } else if has("double") {
            return Ok(compare(Comparison::GreaterEqual, self.value(&term)? * 2.0));
        } else if (has("empty drain dry")
            || clause.inverted && clause.has("have has with be")
            || clause.has("all completely fully") && clause.words.iter().any(lowers))
            && changes.iter().any(|(op, _, value)| !raises(*op, value))
        {
            return Ok(compare(Comparison::LessEqual, 0.0));
        } else if clause.inverted {
            return Err(format!("say which value `{}` shall reach", term.function));
        }
        let is_full = has("fill full fully completely top refill");
        let mut goals = Vec::new();
        for action in &self.vocabulary.domain.actions {
            for (op, target, value) in assignments(action, &term.function) {
                let more = raises(op, value);
                let asks =
                    |word: &Word| names(action, word) || !is_motion(word) && direction(word) == Some(more);
                let by = if more { Comparison::GreaterEqual } else { Comparison::LessEqual };
                // It is full once the action that adds to it no longer applies.
                let limit = action.precondition.conjuncts().into_iter().find_map(|part| match part {
                    Condition::Compare(by @ (Comparison::Less | Comparison::LessEqual), left, right)
                        if left.functions().contains(&target) =>
                    {
                        let by = if *by == Comparison::Less {
                            Comparison::GreaterEqual
                        } else {
                            Comparison::Greater
                        };
                        Some(Condition::Compare(by, left.clone(), right.clone()))
                    }
                    _ => None,
                });
                let mut goal = match (op, limit) {
                    (AssignOp::Assign, _) if clause.words.iter().any(asks) => {
                        Condition::Compare(by, NumericExpr::Function(target.clone()), value.clone())
                    }
                    (AssignOp::Increase, Some(limit))
                        if is_full && changes.iter().all(|(op, ..)| *op != AssignOp::Assign) =>
                    {
                        limit
                    }
                    _ => continue,
                };
                for pair in target.args.iter().zip(&term.args) {
                    if let (Term::Variable(variable), Term::Constant(object)) = pair {
                        goal = substitute(&goal, variable, object);
                    }
                }
                if !goal.to_string().contains('?') && !goals.contains(&goal) {
                    goals.push(goal);
                }
            }
        }
        only(goals.into_iter()).ok_or_else(|| format!("say which value `{}` shall reach", term.function))
    }
}
