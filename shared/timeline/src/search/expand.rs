//! The edges of a search in a transition graph: which are worth following, and what following one leads to.

use std::cmp::Reverse;
use std::rc::Rc;

use lamma_pddl::durative::Moment;
use smallvec::SmallVec;

use super::estimate::{CIRCULAR, MANY_WAYS};
use super::frontier::{Frontier, Label, Move};
use super::graph::{Edge, Graph};
use super::model::Actors;
use super::{Debt, Search};
use crate::ids::VariableId;
use crate::value::{NEVER, Ticks};

/// Of many robots that could make the same change to a thing, so many are tried.
const MOST_ACTORS: usize = 2;

impl Search<'_> {
    /// Adds the steps of an edge. If they must be over by some time, the edge is queued again for the next gap.
    pub(super) fn follow(
        &mut self,
        frontier: &mut Frontier<'_>,
        parent: usize,
        edge: usize,
        from: Ticks,
    ) -> Option<Label> {
        let graph = frontier.graph;
        let own = &graph.edges[edge];
        let mark = self.trail.len();
        let old_debts = self.debts().to_vec();
        self.apply(&own.operator, from, Some(graph.values[own.from])).then_some(())?;
        let step = self.trail.last()?.step.clone();
        let is_at_end = step.operator.write(graph.values[own.to], Moment::End).is_some();
        let time = if is_at_end { step.end() } else { step.start };
        let mut value = step.end() + self.cost();
        let new_debts = self.debts().iter().filter(|debt| !old_debts.contains(debt));
        if let Some(next) = new_debts
            .map(|debt| debt.violation.read.until + 1)
            .min()
            .filter(|&next| step.start < next && next < frontier.labels[parent].due)
        {
            let estimate = value + (next - step.start) + frontier.remaining(own.to);
            frontier.queue.push((Reverse(estimate), parent, Move::Follow(edge, next)));
        }
        // What is due by now is repaid at once, or else this path leads nowhere.
        let is_due = |debt: &&Debt| debt.violation.time <= step.end() && !frontier.old_debts.contains(debt);
        while let Some(&debt) = self.debts().iter().find(is_due) {
            if !self.repay(debt) {
                self.take_back(mark);
                return None;
            }
            value = step.end() + self.cost();
        }
        Some(Label {
            parent: Some(parent),
            node: own.to,
            time,
            value,
            due: self.due(),
            steps: self.trail[mark..].to_vec(),
        })
    }

    /// Keeps a label, whose steps are on the timelines, and queues its edges.
    pub(super) fn expand(&mut self, frontier: &mut Frontier<'_>, label: Label) {
        let index = frontier.labels.len();
        let graph = frontier.graph;
        let cost = self.cost();
        let mut edges = self.useful_edges(frontier, label.node);
        if edges.len() > MANY_WAYS && !frontier.is_own {
            let mut ways = Vec::from_iter(edges.iter().map(|&edge| (edge, &graph.edges[edge])));
            self.retain_plausible(&mut ways, |(_, edge)| (edge.to, &edge.operator));
            edges = ways.into_iter().map(|(edge, _)| edge).collect();
        }
        let mut rated: SmallVec<(usize, Ticks, usize), 8> = SmallVec::new();
        for edge in edges {
            let own = &graph.edges[edge];
            let least = label.time + own.operator.duration + cost;
            if frontier.distances[own.to] == NEVER || frontier.is_dominated(own.to, least, NEVER) {
                continue;
            }
            let end = self.estimate(&own.operator, label.time, 0);
            if end >= NEVER {
                continue;
            }
            frontier.note_wait(edge, end - label.time, &mut self.model.ground.effort);
            let estimate = self.estimate_rest(frontier, own, label.time, end);
            // Estimates may be a little high, and they include costs.
            let earliest = if frontier.is_own { estimate } else { end } - own.operator.cost;
            if end < CIRCULAR && earliest - (earliest - label.time) / 4 > self.terms.horizon {
                self.obstacles.has_hit_horizon = true;
                continue;
            }
            if frontier.is_own {
                frontier.queue.push((Reverse(estimate + cost), index, Move::Follow(edge, label.time)));
            } else {
                rated.push((own.to, estimate + cost, edge));
            }
        }
        rated.sort_unstable();
        for &(_, estimate, edge) in
            rated.chunk_by(|a, b| a.0 == b.0).flat_map(|same| same.iter().take(MOST_ACTORS))
        {
            frontier.queue.push((Reverse(estimate), index, Move::Follow(edge, label.time)));
        }
        frontier.by_node.entry(label.node).or_default().push(index);
        frontier.labels.push(label);
    }

    fn useful_edges(&self, frontier: &Frontier<'_>, node: usize) -> SmallVec<usize, 8> {
        let graph = frontier.graph;
        let is_direct = |edge: &usize| graph.edges[*edge].to == frontier.target;
        // What one robot can bring to its place, it does not put down elsewhere.
        let is_last =
            !frontier.is_own && frontier.takeover.is_none() && graph.outgoing(node).iter().any(is_direct);
        // Whether a hand-over pays is told by comparing bids with and without one.
        let is_handed_over = self.terms.helper.is_some()
            && !self.liberties.uses_all_robots
            && self.model.ground.robot_in(graph.values[node]) == Some(self.terms.lead)
            && frontier
                .takeover
                .as_ref()
                .is_some_and(|takeover| takeover.values.contains(&graph.values[frontier.target]));
        let is_explored = frontier.is_own || self.terms.helper.is_some() || self.liberties.uses_all_robots;
        let is_useful = |edge: &usize| match graph.edges[*edge].to {
            _ if is_last => is_direct(edge),
            _ if is_handed_over && is_direct(edge) => {
                Some(graph.edges[*edge].operator.actor()) == self.terms.helper
            }
            to if is_explored || self.model.ground.robot_in(graph.values[to]).is_some() => true,
            to => frontier.distances[to] < frontier.distances[node],
        };
        graph.outgoing(node).iter().copied().filter(is_useful).collect()
    }

    /// The graph of the robots that may take a thing over from the lead, if there are any.
    pub(super) fn takeover(&mut self, variable: VariableId, graph: &Rc<Graph>) -> Option<Rc<Graph>> {
        match self.helper_with(variable) {
            Some(helper) => self.model.graph(variable, Actors::These(SmallVec::from([helper]))),
            None => Some(graph.clone()).filter(|graph| {
                graph.edges.first().map(|edge| edge.operator.actor())
                    != graph.edges.last().map(|edge| edge.operator.actor())
            }),
        }
    }

    /// When the target could be reached after an edge that ends at this time.
    fn estimate_rest(&mut self, frontier: &Frontier<'_>, edge: &Edge, start: Ticks, end: Ticks) -> Ticks {
        let [value, target] = [edge.to, frontier.target].map(|node| frontier.graph.values[node]);
        if frontier.is_own && frontier.distances[edge.to] > 0 && frontier.graph.is_hub(edge.to) {
            // Aboard something that goes anywhere, the graph knows only how far places usually are.
            let rest: SmallVec<_, 2> =
                frontier.graph.path_forwards(value, target, &mut self.model.ground.effort).take(2).collect();
            if let [last] = rest[..] {
                return self.end_of_path(frontier.graph, &[edge, last], start, 0).max(end);
            }
        }
        let is_put_down = !frontier.is_own && self.model.ground.robot_in(value).is_none() && value != target;
        let takeover = frontier.takeover.as_ref().filter(|_| is_put_down);
        let handed_over = takeover.and_then(|takeover| self.estimate_hand_over(takeover, value, end, target));
        // A robot that hands over by choice does so to save its own time.
        let own_time = if self.terms.helper.is_some() { end - start } else { 0 };
        handed_over.map_or(end + frontier.remaining(edge.to), |time| time + own_time)
    }
}
