//! When timed literals allow a step to start.

use std::collections::BTreeMap;

use lamma_pddl::ast::{Condition, GroundAtom, Term};
use lamma_pddl::{Name, Timing};
use lamma_planner::{GroundAction, Literal, WorldState};

use crate::clock::{Clock, TICKS, Time};
use crate::schema::literal;
use crate::world::{World, requirements};

/// From one tick to another, both included, counted from now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interval {
    /// The first.
    pub from: Time,
    /// The last.
    pub until: Time,
}

impl Interval {
    /// From now on.
    pub const ALWAYS: Interval = Interval { from: 0, until: Time::MAX / 2 };

    /// The times that are in both lists.
    pub(crate) fn intersect(left: &[Interval], right: &[Interval]) -> Vec<Interval> {
        let pairs = left.iter().flat_map(|a| right.iter().map(move |b| (a, b)));
        let both = pairs.map(|(a, b)| Interval { from: a.from.max(b.from), until: a.until.min(b.until) });
        both.filter(|interval| interval.from <= interval.until).collect()
    }
}

/// The timed literals that are still to come.
#[derive(Clone, Debug, Default)]
pub struct Windows {
    /// For each fact: whether it holds now, and its changes in order.
    changes: BTreeMap<GroundAtom, (bool, Vec<(Time, bool)>)>,
}

impl Windows {
    /// Those of a task that is in this state at the time `now`.
    pub fn new(timing: &Timing, state: &WorldState, now: f64, clock: Clock) -> Self {
        let mut changes: BTreeMap<GroundAtom, (bool, Vec<(Time, bool)>)> = BTreeMap::new();
        // A plan has whole thousandths, which a time under noise may lie between.
        let start = (now * TICKS - 1e-6).ceil() / TICKS;
        for literal in timing.literals.iter().filter(|literal| literal.time >= now) {
            let entry = changes
                .entry(literal.atom.clone())
                .or_insert((state.facts.contains(&literal.atom), Vec::new()));
            entry.1.push((clock.ticks(literal.time - start).max(0), literal.holds));
        }
        for (_, own) in changes.values_mut() {
            own.sort_by_key(|change| change.0);
        }
        Windows { changes }
    }

    /// Whether timed literals change the fact.
    pub(crate) fn changes(&self, fact: &GroundAtom) -> bool {
        self.changes.contains_key(fact)
    }

    /// The facts that timed literals change.
    pub fn facts(&self) -> impl Iterator<Item = &GroundAtom> {
        self.changes.keys()
    }

    /// When a literal holds, without the ticks at which it changes.
    pub fn holding(&self, literal: &Literal) -> Vec<Interval> {
        let Some((now, changes)) = self.changes.get(&literal.atom) else { return vec![Interval::ALWAYS] };
        // Where timed literals only ever take it away, an action has to bring it about.
        let is_given = changes.iter().any(|change| change.1 == literal.holds);
        let mut since = (*now == literal.holds || !is_given).then_some(0);
        let mut intervals = Vec::new();
        for &(time, holds) in changes {
            if holds == literal.holds {
                since.get_or_insert(time + 1);
            } else if let Some(from) = since.take() {
                intervals.push(Interval { from, until: time - 1 });
            }
        }
        intervals.extend(since.map(|from| Interval { from, ..Interval::ALWAYS }));
        intervals
    }

    /// When a step of this duration can start, by the timed facts that count.
    pub fn starts(
        &self,
        world: &World<'_>,
        action: &GroundAction,
        duration: Time,
        counts: impl Fn(&GroundAtom) -> bool,
    ) -> Vec<Interval> {
        let mut starts = vec![Interval::ALWAYS];
        let mut restrict = |literal: &Literal, first: Time, last: Time| {
            if !self.changes(&literal.atom) || !counts(&literal.atom) {
                return;
            }
            let holding = self.holding(literal).into_iter();
            let shifted = holding
                .map(|interval| Interval { from: interval.from - first, until: interval.until - last });
            starts = Interval::intersect(&starts, &Vec::from_iter(shifted));
        };
        let durative = world.timing.durative.iter().find(|durative| durative.name == action.act.action);
        let Some(durative) = durative.filter(|_| !self.changes.is_empty()) else {
            for literal in requirements(&action.precondition) {
                restrict(literal, 0, 0);
            }
            return starts;
        };
        let object = |term: &Term| -> Option<Name> {
            match term {
                Term::Constant(name) => Some(name.clone()),
                Term::Variable(name) => {
                    action.act.args.get(durative.params.iter().position(|p| p.name == *name)?).cloned()
                }
            }
        };
        // The duration includes the tick that separates the step from the next.
        let end = duration - 1;
        // An invariant need not hold at either end of its step.
        let phases: [(&Condition, Time, Time); 3] =
            [(&durative.at_start, 0, 0), (&durative.over_all, 1, end - 1), (&durative.at_end, end, end)];
        for (condition, first, last) in phases {
            for (atom, holds) in condition.conjuncts().into_iter().filter_map(literal) {
                let args = atom.args.iter().filter_map(object).collect();
                restrict(
                    &Literal { atom: GroundAtom { predicate: atom.predicate.clone(), args }, holds },
                    first,
                    last,
                );
            }
        }
        starts
    }
}
