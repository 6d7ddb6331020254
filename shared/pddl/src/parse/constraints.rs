//! `(:constraints …)`, and preferences in a goal (PDDL 3).

use super::Parser;
use crate::ast::Condition;
use crate::constraints::{Constraint, Formula};
use crate::name::Name;
use crate::sexpr::{List, Sexpr};

const SUPPORTED: &str = "supported constraints are `always`, `sometime`, `at end`, `within`, `at-most-once`, \
                         `sometime-before`, `sometime-after`, `always-within`, `hold-during` and `hold-after`, \
                         optionally nested in `and`, `forall` or `preference`";

impl Parser {
    pub(super) fn constraints_section(&mut self, list: &List<'_>) {
        let read: Vec<_> = list.rest().iter().filter_map(|item| self.constraint(item, true)).collect();
        self.constraints.get_or_insert_default().extend(read);
    }

    /// `may_prefer` is false inside a preference.
    pub(super) fn constraint(&mut self, sexpr: &Sexpr<'_>, may_prefer: bool) -> Option<Formula> {
        if sexpr.as_list().is_some_and(|list| list.items.is_empty()) {
            return Some(Formula::And(Vec::new()));
        }
        let Some((head, list)) = sexpr.as_list().and_then(|list| Some((list.head()?, list))) else {
            self.expected(sexpr.place(), "a constraint", SUPPORTED);
            return None;
        };
        let constraint = match head.text.to_ascii_lowercase().as_str() {
            "and" => {
                let parts: Vec<_> =
                    list.rest().iter().map(|part| self.constraint(part, may_prefer)).collect();
                return parts.into_iter().collect::<Option<_>>().map(Formula::And);
            }
            "forall" => {
                let (variables, body) = self.quantifier(list)?;
                return Some(Formula::Forall(variables, Box::new(self.constraint(body, may_prefer)?)));
            }
            "preference" if may_prefer => {
                let (name, body) = self.preference(list)?;
                return Some(Formula::Preference(name, Box::new(self.constraint(body, false)?)));
            }
            "always" => Constraint::Always(self.one_condition(list)?),
            "sometime" => Constraint::Sometime(self.one_condition(list)?),
            "at-most-once" => Constraint::AtMostOnce(self.one_condition(list)?),
            "sometime-before" => self.two_conditions(list).map(|(a, b)| Constraint::SometimeBefore(a, b))?,
            "sometime-after" => self.two_conditions(list).map(|(a, b)| Constraint::SometimeAfter(a, b))?,
            "at" if list.rest().first().and_then(Sexpr::as_word).is_some_and(|word| word.is("end")) => {
                let [_, condition] =
                    self.operands(list, "`end` and one condition", "`(at end (open d1))`")?;
                Constraint::AtEnd(self.condition(condition)?)
            }
            "within" => {
                let help = "`(within 10 (open d1))`";
                let [time, condition] = self.operands(list, "a time and one condition", help)?;
                Constraint::Within(self.time(time, help)?, self.condition(condition)?)
            }
            "always-within" => {
                let help = "`(always-within 10 (open d1) (closed d1))`";
                let [time, first, second] = self.operands(list, "a time and two conditions", help)?;
                Constraint::AlwaysWithin(
                    self.time(time, help)?,
                    self.condition(first)?,
                    self.condition(second)?,
                )
            }
            "hold-during" => {
                let help = "`(hold-during 10 20 (open d1))`";
                let [from, until, condition] = self.operands(list, "two times and one condition", help)?;
                let (start, end) = (self.time(from, help)?, self.time(until, help)?);
                if end < start {
                    self.expected(until.place(), &format!("a time of {start} or more"), help);
                    return None;
                }
                Constraint::HoldDuring(start, end, self.condition(condition)?)
            }
            "hold-after" => {
                let help = "`(hold-after 10 (open d1))`";
                let [time, condition] = self.operands(list, "a time and one condition", help)?;
                Constraint::HoldAfter(self.time(time, help)?, self.condition(condition)?)
            }
            _ => {
                self.unsupported(head.span, &format!("`{}` as a constraint", head.text), SUPPORTED);
                return None;
            }
        };
        Some(Formula::Is(constraint))
    }

    /// What a goal or a precondition requires, and what it only prefers.
    pub(super) fn goal(&mut self, sexpr: &Sexpr<'_>) -> Option<(Condition, Vec<Formula>)> {
        let Some(list) = sexpr.as_list().filter(|_| self.constraints.is_some() && has_preference(sexpr))
        else {
            return Some((self.condition(sexpr)?, Vec::new()));
        };
        if list.head_is("preference") {
            let (name, body) = self.preference(list)?;
            let at_end = Formula::Is(Constraint::AtEnd(self.condition(body)?));
            return Some((Condition::TRUE, vec![Formula::Preference(name, Box::new(at_end))]));
        }
        if list.head_is("forall") {
            let (variables, body) = self.quantifier(list)?;
            let (required, preferred) = self.goal(body)?;
            let preferred = vec![Formula::Forall(variables.clone(), Box::new(Formula::And(preferred)))];
            let is_empty = required == Condition::TRUE;
            return Some((
                if is_empty { required } else { Condition::Forall(variables, Box::new(required)) },
                preferred,
            ));
        }
        let parts: Vec<_> = list.rest().iter().map(|part| self.goal(part)).collect();
        let (required, preferred): (Vec<_>, Vec<_>) = parts.into_iter().collect::<Option<_>>()?;
        Some((crate::formula::all(required), preferred.concat()))
    }

    fn time(&mut self, sexpr: &Sexpr<'_>, help: &str) -> Option<f64> {
        let Some(word) = sexpr.as_word().filter(|word| !word.text.starts_with('-')) else {
            self.expected(sexpr.place(), "a time of 0 or more", help);
            return None;
        };
        Some(self.decimal(word)?.value())
    }

    pub(super) fn preference<'t, 's>(&mut self, list: &'t List<'s>) -> Option<(Name, &'t Sexpr<'s>)> {
        if let [body] = list.rest() {
            return Some((Name::new("unnamed"), body));
        }
        let [name, body] =
            self.operands(list, "a name and one formula", "`(preference tidy (closed d1))`")?;
        Some((self.name(name, "the name of the preference")?, body))
    }

    fn one_condition(&mut self, list: &List<'_>) -> Option<Condition> {
        let [condition] = self.operands(list, "one condition", "`(always (and (a) (b)))`")?;
        self.condition(condition)
    }

    fn two_conditions(&mut self, list: &List<'_>) -> Option<(Condition, Condition)> {
        let [first, second] = self.operands(list, "two conditions", "`(sometime-before (a) (b))`")?;
        let (first, second) = (self.condition(first), self.condition(second));
        first.zip(second)
    }
}

/// Whether a goal has a preference where one may stand: under `and` and `forall` only.
fn has_preference(sexpr: &Sexpr<'_>) -> bool {
    sexpr.as_list().is_some_and(|list| {
        list.head_is("preference") && list.rest().iter().any(|item| item.as_list().is_some())
            || (list.head_is("and") || list.head_is("forall")) && list.rest().iter().any(has_preference)
    })
}
