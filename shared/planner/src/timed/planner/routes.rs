//! Moves: operators that only change one variable from one value of a predicate to another, such as driving. Local
//! search leaves them out of a plan and puts shortest routes back in, so that it can reorder the stops.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};

use super::compile::Part;
use super::prefix::Prefix;
use crate::csr::Csr;
use crate::task::{FactId, OperatorId};
use crate::timed::clock::Ticks;

pub(super) struct Routes<'a> {
    costs: &'a [Ticks],
    /// The moves from each fact, with their destinations.
    edges: Csr<(OperatorId, FactId)>,
    is_move: Vec<bool>,
    is_destination: Vec<bool>,
    /// Shortest routes that ignore the moves' other preconditions.
    known: HashMap<(FactId, FactId), Option<Vec<OperatorId>>>,
}

impl<'a> Routes<'a> {
    pub fn new(prefix: &Prefix<'_>, costs: &'a [Ticks]) -> Self {
        let task = prefix.task;
        let predicates: Vec<_> = (0..task.facts.len() as u32)
            .map(|fact| task.literal(FactId(fact)).map(|l| (l.atom.predicate, l.holds)))
            .collect();
        let variable = |fact: FactId| task.facts[fact.index()].variable;
        let edge = |operator: OperatorId| {
            let needs = task.preconditions(operator);
            let mut changes = task.effects(operator).iter().filter(|fact| !needs.contains(fact));
            let to = *changes.next()?;
            let from = *needs.iter().find(|&&fact| variable(fact) == variable(to))?;
            let only_moves = changes.next().is_none() && task.conditional_effects(operator).next().is_none();
            let is_whole = matches!(prefix.timetable.activity(operator).part, Part::Whole | Part::Instant);
            (only_moves && is_whole && predicates[from.index()] == predicates[to.index()])
                .then_some((from.0, (operator, to)))
        };
        let edges: Vec<_> = (0..task.operators.len() as u32).map(OperatorId).filter_map(edge).collect();
        let (mut is_move, mut is_destination) =
            (vec![false; task.operators.len()], vec![false; task.facts.len()]);
        for (_, (operator, to)) in &edges {
            (is_move[operator.index()], is_destination[to.index()]) = (true, true);
        }
        let edges = Csr::from_pairs(task.facts.len(), edges.iter().copied());
        Routes { costs, edges, is_move, is_destination, known: HashMap::new() }
    }

    pub(crate) fn is_move(&self, operator: OperatorId) -> bool {
        self.is_move[operator.index()]
    }

    pub(crate) fn leads_to(&self, fact: FactId) -> bool {
        self.is_destination[fact.index()]
    }

    /// Appends an operator and the moves that it needs, or nothing.
    pub(crate) fn push(&mut self, prefix: &mut Prefix<'_>, operator: OperatorId) -> bool {
        let (mark, needs) = (prefix.len(), prefix.task.preconditions(operator));
        prefix.timetable.work += 3;
        let done = needs.iter().all(|&fact| self.is_destination[fact.index()] || prefix.holds(fact))
            && needs.iter().all(|&fact| self.travel(prefix, fact))
            && prefix.push(operator);
        if !done {
            prefix.truncate(mark);
        }
        done
    }

    /// Appends moves that make a fact true, or nothing.
    pub fn travel(&mut self, prefix: &mut Prefix<'_>, to: FactId) -> bool {
        let task = prefix.task;
        let from = task.variables[task.facts[to.index()].variable as usize].fact(prefix.state());
        if from == to || !self.is_destination[to.index()] {
            return from == to;
        }
        if !self.known.contains_key(&(from, to)) {
            self.known.insert((from, to), self.shortest(prefix, from, to, false));
        }
        let Some(route) = &self.known[&(from, to)] else { return false };
        let mark = prefix.len();
        let follow = |prefix: &mut Prefix<'_>, route: &[OperatorId]| {
            let done = prefix.replace(mark, route);
            if !done {
                prefix.truncate(mark);
            }
            done
        };
        follow(prefix, route)
            || self.shortest(prefix, from, to, true).is_some_and(|route| follow(prefix, &route))
    }

    /// Dijkstra's algorithm; with `enabled`, over the moves whose other preconditions hold now.
    fn shortest(
        &self,
        prefix: &mut Prefix<'_>,
        from: FactId,
        to: FactId,
        enabled: bool,
    ) -> Option<Vec<OperatorId>> {
        let task = prefix.task;
        let variable = task.variables[task.facts[to.index()].variable as usize];
        let slot = |fact: FactId| fact.index() - variable.first.index();
        let mut best = vec![(Ticks::MAX, from, OperatorId(0)); variable.size as usize];
        best[slot(from)].0 = 0;
        let mut queue = BinaryHeap::from([Reverse((0, from))]);
        loop {
            let Reverse((distance, at)) = queue.pop()?;
            if at == to {
                break;
            }
            prefix.timetable.work += 8 + self.edges.row(at.index()).len() as u64;
            for &(operator, next) in self.edges.row(at.index()) {
                let distance = self.costs[operator.index()].saturating_add(distance);
                let mut needs = task.preconditions(operator).iter();
                if distance < best[slot(next)].0
                    && (!enabled || needs.all(|&fact| fact == at || prefix.holds(fact)))
                {
                    best[slot(next)] = (distance, at, operator);
                    queue.push(Reverse((distance, next)));
                }
            }
        }
        let back = std::iter::successors(Some(to), |&at| Some(best[slot(at)].1)).take_while(|&at| at != from);
        let mut route: Vec<_> = back.map(|at| best[slot(at)].2).collect();
        route.reverse();
        Some(route)
    }
}
