//! Which function a clause speaks of, and the numeric goals and tests that follow.

use lamma_pddl::Name;
use lamma_pddl::ast::{
    Action, AssignOp, Comparison, Condition, Decimal, Effect, FunctionTerm, NumericExpr, Signature, Term,
};
use lamma_pddl::internal::{all, substitute};

use super::binding::only;
use super::clauses::Clause;
use super::context::Matcher;
use super::items::{Amount, Unread};
use super::lexicon::{agreement, is_content, is_motion};
use super::measures::{MEASURES, UNITS, direction};
use crate::world::effects::is_static;
use crate::world::words::{Word, stems, words};

/// They go with any function.
const NEUTRAL: &str = "set adjust bring take put run reach hit read level value amount left remaining more keep stay \
    remain hold contain end until whose which than already yet there";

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
        let comment =
            self.vocabulary.comments.get(&function.name).map(|text| stems(text)).unwrap_or_default();
        let is_measure = |(nouns, more, less): &(&str, &str, &str)| {
            own.iter().any(|own| own.is_form_of(nouns))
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
        } else if MEASURES.iter().any(is_measure) || comment.contains(&word.stem) && !self.is_verb(word) {
            Some(2)
        } else if MEASURES[..2].iter().any(is_general) || word.is_form_of(UNITS) {
            Some(1)
        } else {
            word.is_form_of(NEUTRAL).then_some(0)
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

    fn measured(&self, clause: &Clause, amount: &Amount, objects: &[&Name]) -> Result<FunctionTerm, Unread> {
        // A unit that the world does not know points to no function, and rules none out.
        let functions = &self.vocabulary.domain.functions;
        let is_known =
            |word: &&Word| functions.iter().any(|function| self.evidence(function, word).is_some());
        let said = Vec::from_iter(clause.words.iter().chain(amount.hints.iter().filter(is_known)).cloned());
        self.term(&said, objects, amount.bounds[0].0.is_some() || !amount.hints.is_empty())
    }

    /// Whether an amount is true of these objects now.
    pub fn amounts_to(&self, clause: &Clause, amount: &Amount, objects: &[&Name]) -> Result<bool, Unread> {
        let value = self.value(&self.measured(clause, amount, objects)?)?;
        Ok(amount.bounds.iter().all(|(by, bound)| by.unwrap_or(Comparison::Equal).holds(value, *bound)))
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
        let term = self.measured(clause, amount, objects)?;
        if is_static(&self.vocabulary.domain, &term.function) {
            return Err(format!("no action changes `{}`", term.function));
        }
        let is_noun = |word: &Word| word.is_form_of("charge water") && clause.declarative;
        let more = clause.words.iter().filter(|word| !is_noun(word)).find_map(|word| self.direction(word));
        let more = more.or(clause.has("more").then_some(true));
        let is_change = clause.has("by add remove more");
        let bound = |&(by, value): &(Option<Comparison>, f64)| {
            let towards = |more: bool| if more { Comparison::GreaterEqual } else { Comparison::LessEqual };
            let (by, value) = match (by, more) {
                (None | Some(Comparison::GreaterEqual), Some(more)) if is_change => {
                    (towards(more), self.value(&term)? + if more { value } else { -value })
                }
                _ if is_change => return Err("say which value it shall have in the end".to_owned()),
                (Some(by), _) => (by, value),
                (None, _) if clause.negated || !clause.declarative && !clause.has("to until at") => {
                    return Err("say \"to\", \"at least\" or \"at most\" before the number".to_owned());
                }
                (None, Some(more)) => (towards(more), value),
                (None, None) if clause.has("set adjust be is at") => (Comparison::Equal, value),
                (None, None) => (towards(self.value(&term)? <= value), value),
            };
            Ok(Condition::Compare(by, NumericExpr::Function(term.clone()), number(value)))
        };
        Ok(all(amount.bounds.iter().map(bound).collect::<Result<Vec<_>, Unread>>()?))
    }

    /// "Recharge r3", where an action assigns the charge: the function is to have that value.
    pub fn assigned(&self, clause: &Clause, objects: &[&Name]) -> Result<Condition, Unread> {
        let term = self.term(&clause.words, objects, false)?;
        let mut goals = Vec::new();
        for action in &self.vocabulary.domain.actions {
            for (op, target, value) in assignments(action, &term.function) {
                let more = raises(op, value);
                let asks =
                    |word: &Word| names(action, word) || !is_motion(word) && direction(word) == Some(more);
                if op != AssignOp::Assign || !clause.words.iter().any(asks) {
                    continue;
                }
                let by = if more { Comparison::GreaterEqual } else { Comparison::LessEqual };
                let mut goal = Condition::Compare(by, NumericExpr::Function(target.clone()), value.clone());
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
