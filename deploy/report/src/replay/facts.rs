//! When each fact held, and when each goal was open.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;
use lamma_pddl::parse_condition;
use lamma_protocol::record::{Change, Understood};
use lamma_team::account::{Names, Span, Spans, words};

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
    /// Then a goal is wanted only from its arrival on, whenever the coordinator has taken it up.
    has_arrivals: bool,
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
    pub(crate) fn end_all(&mut self, time: f64) {
        self.held.iter_mut().for_each(|held| held.set(time, false));
    }

    /// Whether a fact that holds names the object.
    pub(crate) fn mention(&self, object: &str) -> bool {
        self.all().any(|(fact, held)| held.lasts() && words(fact).1.contains(&object))
    }

    /// The indices in `goals` of the literals among a condition's conjuncts. New ones are added.
    fn literals_of(&mut self, condition: &str) -> Vec<usize> {
        let Ok(condition) = parse_condition(condition) else { return Vec::new() };
        let mut indices = Vec::new();
        for literal in condition.conjuncts() {
            let (atom, positive) = match literal {
                Condition::Not(inner) => (&**inner, false),
                other => (other, true),
            };
            if !matches!(atom, Condition::Atom(_)) {
                continue;
            }
            let index = self.literals.insert(&literal.to_string());
            if index == self.goals.len() {
                let fact = atom.to_string();
                self.goals.push(Goal { fact, positive, wanted: Spans::default() });
            }
            indices.push(index);
        }
        indices
    }

    /// From now on the goal is the literals among these sub-tasks' conjuncts.
    pub(crate) fn pursue(&mut self, time: f64, understood: &Understood) {
        let wanted =
            BTreeSet::from_iter(understood.subtasks.iter().flat_map(|it| self.literals_of(&it.goal)));
        if self.has_arrivals {
            return;
        }
        for (index, goal) in self.goals.iter_mut().enumerate() {
            goal.wanted.set(time, wanted.contains(&index));
        }
    }

    /// From the first arrival on, a goal that has had none is hidden or yet to come. Only a robot's final place needs none.
    pub(crate) fn arrive(&mut self, time: f64, goal: &str, robots: &Names) {
        if !std::mem::replace(&mut self.has_arrivals, true) {
            for goal in &mut self.goals {
                if words(&goal.fact).1.iter().all(|arg| robots.find(arg).is_none()) {
                    goal.wanted = Spans::default();
                }
            }
        }
        for index in self.literals_of(goal) {
            self.goals[index].wanted = Spans::between(time, None);
        }
    }

    /// `None` for a goal that has not arrived. In a run without arrivals it is 0.
    pub(crate) fn arrival(&self, goal: &Goal) -> Option<f64> {
        if self.has_arrivals { goal.wanted.changes().next() } else { Some(0.0) }
    }

    /// No goal is pursued any more.
    pub(crate) fn drop_goals(&mut self, time: f64) {
        self.pursue(time, &Understood::default());
    }

    /// Each goal with the times at which it was wanted and did not hold.
    pub(crate) fn goals(&self) -> impl Iterator<Item = (&Goal, Spans)> {
        self.goals.iter().map(|goal| {
            let held = self.held(&goal.fact);
            let is_open = |time| goal.wanted.contains(time) && held.contains(time) != goal.positive;
            (goal, Spans::wherever(goal.wanted.changes().chain(held.changes()), is_open))
        })
    }

    /// The times from when a goal's fact is both wanted and true until it is false again.
    pub(crate) fn held_on_request(&self, goal: &Goal) -> Spans {
        let spans = self.held(&goal.fact).0.iter().filter_map(|held| {
            // A mission ends at the very time at which its goal comes true.
            let over = goal.wanted.0.partition_point(|wanted| wanted.to.is_some_and(|to| to < held.from));
            let wanted = goal.wanted.0.get(over)?;
            let from = held.from.max(wanted.from);
            held.to.is_none_or(|to| from < to).then_some(Span { from, to: held.to })
        });
        Spans(spans.collect())
    }
}
