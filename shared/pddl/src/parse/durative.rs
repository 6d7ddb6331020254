//! Durative actions.

use super::Parser;
use super::numeric::{assign_op, comparison};
use crate::ast::Condition;
use crate::constraints::{ActionPreference, Constraint, Formula};
use crate::durative::{Around, DurationBound, DurativeAction, Moment, TimedEffect, join};
use crate::name::Name;
use crate::sexpr::{List, Sexpr};

/// When a condition must hold.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Time {
    At(Moment),
    OverAll,
}

/// Conditions with their times, in the order they were written.
type Timed = Vec<(Time, Condition)>;

const DURATION_HELP: &str = "`:duration (= ?duration 5)`";

impl Parser {
    pub(super) fn durative_action(&mut self, list: &List<'_>) -> Option<DurativeAction> {
        let known = &[":agent", ":parameters", ":duration", ":condition", ":effect"];
        let fields = self.fields(list, known)?;
        let mut durations = Vec::new();
        let duration_read = match fields.get(":duration") {
            Some(duration) => self.duration(duration, Moment::Start, &mut durations),
            None => {
                self.expected(list.place(), "a `:duration`", DURATION_HELP);
                None
            }
        };
        let mut conditions = Vec::new();
        let action = self.constraints.is_some().then_some(&fields.name);
        let conditions_read =
            fields.get(":condition").is_none_or(|c| self.timed_condition(c, action, &mut conditions));
        let mut effects = Vec::new();
        self.in_durative_effect = true;
        let effects_read =
            fields.get(":effect").is_none_or(|e| self.timed_effect(e, &mut Vec::new(), &mut effects));
        self.in_durative_effect = false;
        (duration_read.is_some() && conditions_read && effects_read).then_some(())?;
        let mut at = |time: Time| {
            let of_time = conditions.extract_if(.., |(at, _)| *at == time).map(|(_, condition)| condition);
            join(of_time.collect(), Condition::And)
        };
        Some(DurativeAction {
            name: fields.name,
            agent: fields.agent,
            params: fields.params,
            durations,
            at_start: at(Time::At(Moment::Start)),
            over_all: at(Time::OverAll),
            at_end: at(Time::At(Moment::End)),
            effects,
        })
    }

    /// `(= ?duration e)`, bounds joined by `and`, or `()` for any duration.
    fn duration(&mut self, sexpr: &Sexpr<'_>, at: Moment, into: &mut Vec<DurationBound>) -> Option<()> {
        let Some(list) = sexpr.as_list() else {
            self.expected(sexpr.place(), "a duration", DURATION_HELP);
            return None;
        };
        if list.items.is_empty() {
            return Some(());
        }
        if list.head_is("and") {
            let read: Vec<_> = list.rest().iter().map(|bound| self.duration(bound, at, into)).collect();
            return read.into_iter().collect();
        }
        if list.head_is("at") && list.items.len() == 3 {
            let (time, bound) = self.timed(list)?;
            let at = self.moment(time, list)?;
            return self.duration(bound, at, into);
        }
        let [variable, value] = self.operands(list, "`?duration` and a number", DURATION_HELP)?;
        let is = list.head().and_then(comparison);
        let Some(is) = is.filter(|_| variable.as_word().is_some_and(|word| word.is("?duration"))) else {
            self.expected(list.place(), "a duration", DURATION_HELP);
            return None;
        };
        into.push(DurationBound { at, is, value: self.numeric(value)? });
        Some(())
    }

    /// The time and the body of `(at start …)`, `(at end …)`, `(over all …)`.
    fn timed<'t, 's>(&mut self, list: &'t List<'s>) -> Option<(Time, &'t Sexpr<'s>)> {
        if let [Sexpr::Word(first), Sexpr::Word(second), body] = list.items.as_slice() {
            let times = [
                ("at", "start", Time::At(Moment::Start)),
                ("at", "end", Time::At(Moment::End)),
                ("over", "all", Time::OverAll),
            ];
            if let Some((.., time)) = times.iter().find(|(a, b, _)| first.is(a) && second.is(b)) {
                return Some((*time, body));
            }
        }
        let help = "every condition and effect of a durative action needs a time specifier: `(at start \
            (idle ?r))`";
        self.expected(list.place(), "`(at start ...)`, `(over all ...)` or `(at end ...)`", help);
        None
    }

    /// A time that only conditions of the action itself may have `over all`.
    fn moment(&mut self, time: Time, list: &List<'_>) -> Option<Moment> {
        match time {
            Time::At(moment) => Some(moment),
            Time::OverAll => {
                self.unsupported(list.place(), "`over all` here", "use `at start` or `at end`");
                None
            }
        }
    }

    /// Whether all of it could be read. With the name of its `action`, it may have preferences.
    fn timed_condition(&mut self, sexpr: &Sexpr<'_>, action: Option<&Name>, into: &mut Timed) -> bool {
        let Some(list) = sexpr.as_list() else {
            self.expected(sexpr.place(), "a condition", "`(at start (idle ?r))`");
            return false;
        };
        if list.items.is_empty() {
            return true;
        }
        if list.head_is("and") {
            let unread = list.rest().iter().filter(|item| !self.timed_condition(item, action, into));
            return unread.count() == 0;
        }
        if list.head_is("forall") {
            let Some((params, body)) = self.quantifier(list) else { return false };
            let mut inner = Vec::new();
            let known = self.in_actions.len();
            let read = self.timed_condition(body, action, &mut inner);
            for preference in &mut self.in_actions[known..] {
                preference.formula = Formula::Forall(params.clone(), Box::new(preference.formula.clone()));
            }
            let wrap = |(time, c)| (time, Condition::Forall(params.clone(), Box::new(c)));
            into.extend(inner.into_iter().map(wrap));
            return read;
        }
        if list.head_is("preference") {
            if let Some(action) = action {
                return self.timed_preference(list, action).is_some();
            }
            self.unsupported(list.place(), "`preference` (PDDL 3)", "make it a condition, or remove it");
            return false;
        }
        let condition = self.timed(list).and_then(|(time, body)| Some((time, self.condition(body)?)));
        let read = condition.is_some();
        into.extend(condition);
        read
    }

    /// `(preference NAME (at start (a)))`
    fn timed_preference(&mut self, list: &List<'_>, action: &Name) -> Option<()> {
        let (name, body) = self.preference(list)?;
        let Some(body) = body.as_list() else {
            self.expected(body.place(), "a condition", "`(at start (idle ?r))`");
            return None;
        };
        let (time, condition) = self.timed(body)?;
        let at = match time {
            Time::At(moment) => Some(moment),
            Time::OverAll => None,
        };
        let holds = Formula::Is(Constraint::AtEnd(self.condition(condition)?));
        let formula = Formula::Preference(name, Box::new(holds));
        self.in_actions.push(ActionPreference { action: action.clone(), at, formula });
        Some(())
    }

    /// Whether all of it could be read. `around` is what stands around it.
    fn timed_effect(
        &mut self,
        sexpr: &Sexpr<'_>,
        around: &mut Vec<Around>,
        into: &mut Vec<TimedEffect>,
    ) -> bool {
        let Some(list) = sexpr.as_list() else {
            self.expected(sexpr.place(), "an effect", "`(at end (idle ?r))`");
            return false;
        };
        if list.items.is_empty() {
            return true;
        }
        if list.head_is("and") {
            let unread = list.rest().iter().filter(|item| !self.timed_effect(item, around, into));
            return unread.count() == 0;
        }
        let outside = around.len();
        if list.head_is("forall") {
            let Some((params, body)) = self.quantifier(list) else { return false };
            around.push(Around::Forall(params));
            let read = self.timed_effect(body, around, into);
            around.truncate(outside);
            return read;
        }
        if list.head_is("when") {
            let read = self.timed_when(list, around, into);
            around.truncate(outside);
            return read.is_some();
        }
        if list.head().is_some_and(|head| assign_op(head).is_some()) {
            return self.continuous_effect(list, around).map(|effect| into.push(effect)).is_some();
        }
        let effect = self.timed(list).and_then(|(time, body)| {
            let at = self.moment(time, list)?;
            let is_late = |around: &Around| matches!(around, Around::When(when, _) if *when > at);
            if around.iter().any(is_late) {
                let help = "an `at start` effect cannot depend on an `at end` condition";
                self.expected(list.place(), "an effect `at end`", help);
                return None;
            }
            Some(TimedEffect { at, around: around.clone(), effect: self.effect(body)? })
        });
        let read = effect.is_some();
        into.extend(effect);
        read
    }

    /// `(when (at start (a)) (at end (b)))`
    fn timed_when(
        &mut self,
        list: &List<'_>,
        around: &mut Vec<Around>,
        into: &mut Vec<TimedEffect>,
    ) -> Option<()> {
        let help = "`(when (at start (condition)) (at end (effect)))`";
        let [condition, body] = self.operands(list, "a condition and an effect", help)?;
        let mut conditions = Vec::new();
        let read = self.timed_condition(condition, None, &mut conditions);
        for (time, condition) in conditions {
            around.push(Around::When(self.moment(time, list)?, condition));
        }
        (self.timed_effect(body, around, into) && read).then_some(())
    }
}
