//! When each fact held, and when each goal was open.

use lamma_pddl::ast::Condition;
use lamma_pddl::parse_condition;
use lamma_protocol::record::{Change, Understood};

use super::names::{Names, words};

/// An interval of logical time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Span {
    pub from: f64,
    /// `None` while it lasts.
    pub to: Option<f64>,
}

/// The times at which something was the case, in order.
#[derive(Clone, Debug, Default)]
pub(crate) struct Spans(pub Vec<Span>);

impl Spans {
    pub fn between(from: f64, to: Option<f64>) -> Spans {
        Spans(vec![Span { from, to }])
    }

    pub fn lasts(&self) -> bool {
        self.0.last().is_some_and(|span| span.to.is_none())
    }

    pub fn set(&mut self, time: f64, holds: bool) {
        match self.0.last_mut() {
            Some(Span { from, to: to @ None }) if !holds => *to = Some(time.max(*from)),
            Some(Span { to: None, .. }) => {}
            _ if holds => self.0.push(Span { from: time, to: None }),
            _ => {}
        }
    }

    pub fn contains(&self, time: f64) -> bool {
        self.0.iter().any(|span| span.from <= time && span.to.is_none_or(|to| time < to))
    }

    /// When it begins or ends.
    pub fn changes(&self) -> impl Iterator<Item = f64> + '_ {
        self.0.iter().flat_map(|span| [Some(span.from), span.to]).flatten()
    }
}

/// A literal of the goal.
pub(crate) struct Goal {
    pub fact: String,
    pub positive: bool,
    wanted: Spans,
}

#[derive(Default)]
pub(crate) struct Facts {
    facts: Names,
    held: Vec<Spans>,
    literals: Names,
    goals: Vec<Goal>,
}

impl Facts {
    pub fn apply(&mut self, time: f64, change: &Change) {
        let deleted = change.deleted.iter().map(|fact| (fact, false));
        let added = change.added.iter().filter(|fact| !fact.starts_with("(= ")).map(|fact| (fact, true));
        for (fact, holds) in deleted.chain(added) {
            let index = self.facts.insert(fact);
            self.held.resize_with(self.facts.all().len(), Spans::default);
            self.held[index].set(time, holds);
        }
    }

    pub fn all(&self) -> impl Iterator<Item = (&str, &Spans)> {
        self.facts.all().iter().map(String::as_str).zip(&self.held)
    }

    /// When the fact held.
    pub fn held(&self, fact: &str) -> &Spans {
        static NEVER: Spans = Spans(Vec::new());
        self.facts.find(fact).map_or(&NEVER, |index| &self.held[index])
    }

    /// From this time on, no fact holds.
    pub fn end_all(&mut self, time: f64) {
        self.held.iter_mut().for_each(|held| held.set(time, false));
    }

    /// Whether a fact that holds names the object.
    pub fn mention(&self, object: &str) -> bool {
        self.all().any(|(fact, held)| held.lasts() && words(fact).1.contains(&object))
    }

    /// From now on the goal is the literals among these sub-tasks' conjuncts.
    pub fn pursue(&mut self, time: f64, understood: &Understood) {
        let mut wanted = vec![false; self.goals.len()];
        for goal in understood.subtasks.iter().filter_map(|subtask| parse_condition(&subtask.goal).ok()) {
            for literal in goal.conjuncts() {
                let (atom, positive) = match literal {
                    Condition::Not(inner) => (&**inner, false),
                    other => (other, true),
                };
                if !matches!(atom, Condition::Atom(_)) {
                    continue;
                }
                match wanted.get_mut(self.literals.insert(&literal.to_string())) {
                    Some(known) => *known = true,
                    None => {
                        wanted.push(true);
                        self.goals.push(Goal { fact: atom.to_string(), positive, wanted: Spans::default() });
                    }
                }
            }
        }
        for (goal, wanted) in self.goals.iter_mut().zip(wanted) {
            goal.wanted.set(time, wanted);
        }
    }

    /// No goal is pursued any more.
    pub fn drop_goals(&mut self, time: f64) {
        self.pursue(time, &Understood::default());
    }

    /// Each goal with the times at which it was wanted and did not hold.
    pub fn goals(&self) -> impl Iterator<Item = (&Goal, Spans)> {
        self.goals.iter().map(|goal| {
            let held = self.held(&goal.fact);
            let mut times: Vec<f64> = goal.wanted.changes().chain(held.changes()).collect();
            times.sort_by(f64::total_cmp);
            let mut open = Spans::default();
            for time in times {
                open.set(time, goal.wanted.contains(time) && held.contains(time) != goal.positive);
            }
            (goal, open)
        })
    }
}
