//! Takes a state variable to a value: A* in its transition graph, where following an edge means adding that step with
//! all that it needs. A value may be reached once in each gap that others leave, as in safe-interval path planning
//! (Phillips and Likhachev, ICRA 2011).

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use lamma_pddl::durative::Moment;
use smallvec::SmallVec;

use super::detour::Way;
use super::estimate::CIRCULAR;
use super::graph::{Edge, Graph};
use super::model::Actors;
use super::{Aim, Debt, Placed, Search, Want};
use crate::ids::{Fluent, Map, VariableId};
use crate::value::{NEVER, Range, Ticks};

/// How often something is fetched, or refilled, before setting out again.
const MOST_DETOURS: usize = 8;
/// Edges of a load, say, each need a search of their own. So many are followed until the target is reached, and so many
/// more after that.
const MOST_DEEP_EDGES: usize = 24;
const MOST_RIVALS: usize = 2;
/// How many waits one search takes into its distances.
const MOST_DELAYS: usize = 4;
/// How many robots may be on their ways for each other.
const MOST_ROBOTS: usize = 2;
/// Distances count for a 64th more, so that of equal paths the one that has come furthest is followed.
const GREED: Ticks = 64;

/// A value, and the steps from its parent's value to it.
struct Label {
    parent: Option<usize>,
    node: usize,
    /// Since when the value holds.
    time: Ticks,
    /// The time plus the cost so far.
    value: Ticks,
    /// When the first debt is due.
    due: Ticks,
    steps: Vec<Placed>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Move {
    Finish,
    /// An edge, and its earliest start.
    Follow(usize, Ticks),
}

struct Frontier<'g> {
    graph: &'g Graph,
    target: usize,
    /// To the target, with the delays.
    distances: Cow<'g, [Ticks]>,
    /// Edges at which there is a long wait. Coming later does not avoid it, so only ways round them are worth a look.
    delays: Vec<(usize, Ticks)>,
    /// Whether the variable is a robot's own.
    is_own: bool,
    /// The transitions of a robot that may take a thing over.
    takeover: Option<Rc<Graph>>,
    /// What was owed before this search.
    old_debts: Vec<Debt>,
    labels: Vec<Label>,
    by_node: Map<usize, SmallVec<[usize; 2]>>,
    /// By estimate; the newest label first.
    queue: BinaryHeap<(Reverse<Ticks>, usize, Move)>,
    /// The label whose steps are on the timelines.
    current: Option<usize>,
}

impl Frontier<'_> {
    fn is_dominated(&self, node: usize, value: Ticks, due: Ticks) -> bool {
        let mut labels = self.by_node.get(&node).into_iter().flatten().map(|&label| &self.labels[label]);
        labels.any(|label| label.value <= value && label.due >= due)
    }

    fn remaining(&self, node: usize) -> Ticks {
        self.distances[node] + self.distances[node] / GREED
    }

    /// Notes that an edge takes so long from now, if that is a long wait on a shortest path.
    fn note_wait(&mut self, edge: usize, time: Ticks, effort: &mut u64) {
        let own = &self.graph.edges[edge];
        let delay = time - own.weight;
        let is_shortest = self.distances[own.from] == own.weight + self.distances[own.to];
        if !self.is_own
            || !is_shortest
            || delay < own.weight
            || time >= CIRCULAR
            || self.delays.len() >= MOST_DELAYS
        {
            return;
        }
        // Around a short wait, searching is cheaper than finding all distances anew.
        let steps = delay / own.weight;
        if steps.saturating_pow(2).saturating_mul(40) < self.graph.values.len() as Ticks {
            return;
        }
        self.delays.push((edge, delay));
        let delayed = self.graph.delayed(self.target, &self.delays, effort);
        let mut queue = std::mem::take(&mut self.queue).into_vec();
        for (Reverse(estimate), _, next) in &mut queue {
            if let Move::Follow(edge, _) = *next {
                let to = self.graph.edges[edge].to;
                *estimate += delayed[to] - self.distances[to];
            }
        }
        self.queue = queue.into();
        self.distances = Cow::Owned(delayed);
    }
}

impl Search<'_> {
    /// Whether it has succeeded. `None` if the variable has no graph, or no value yet.
    pub(super) fn route(&mut self, variable: VariableId, want: Want) -> Option<bool> {
        if self.is_routing(variable) || !self.may_involve(variable) {
            return Some(false);
        }
        let (_, source) = self.timelines.value_of(variable, self.due_on(variable).unwrap_or(NEVER))?;
        let graph = self.graph_for(variable, source, want.fluent, want.agent)?;
        let is_own = usize::from(self.model.ground.variables.all[variable].robot.is_some());
        let outer_shortage = self.obstacles.shortage.take();
        self.own_aims += is_own;
        let is_reached = self.search_with_detours(variable, &graph, want);
        self.own_aims -= is_own;
        if is_reached {
            self.obstacles.shortage = outer_shortage;
        }
        Some(is_reached)
    }

    /// Where something is missing on the way, or the reserve at its end, that is fetched and the search begins again.
    fn search_with_detours(&mut self, variable: VariableId, graph: &Rc<Graph>, want: Want) -> bool {
        let mark = self.trail.len();
        let minds_reserve = self.model.ground.variables.all[variable].robot.is_some() && self.own_aims == 1;
        let mut remedied: SmallVec<[Fluent; MOST_DETOURS]> = SmallVec::new();
        let mut without_reserve = None;
        while let Some((_, source)) =
            self.timelines.value_of(variable, self.due_on(variable).unwrap_or(NEVER))
        {
            let before = self.trail.len();
            self.aims.push(Aim::Variable(variable));
            let is_reached = source == want.fluent && before > mark
                || self.search_graph(variable, graph, want, remedied.is_empty());
            self.aims.pop();
            if is_reached {
                let Some(reserve) = minds_reserve.then(|| self.missing_reserve()).flatten() else {
                    return true;
                };
                self.obstacles.shortage = Some(reserve);
                without_reserve.get_or_insert_with(|| self.trail[mark..].to_vec());
                self.take_back(before);
            }
            let Some(shortage) = self.obstacles.shortage.filter(|_| remedied.len() < MOST_DETOURS) else {
                break;
            };
            if !self.detour(
                &Way { graph, from: source, to: want.fluent },
                shortage,
                remedied.contains(&shortage.fluent),
            ) {
                self.obstacles.shortage = Some(shortage);
                break;
            }
            remedied.push(shortage.fluent);
            self.obstacles.shortage = None;
        }
        self.take_back(mark);
        without_reserve.map(|steps| self.redo(&steps)).is_some()
    }

    /// A robot on its way may call another for help, but that one no third: the search would grow exponentially.
    fn may_involve(&self, variable: VariableId) -> bool {
        let robot_of = |variable| self.model.ground.variables.all[variable].robot;
        let variables = self
            .aims
            .iter()
            .filter_map(|aim| if let Aim::Variable(variable) = aim { Some(*variable) } else { None });
        let mut robots: SmallVec<[_; 4]> = variables.chain([variable]).filter_map(robot_of).collect();
        robots.sort_unstable();
        robots.dedup();
        robots.len() <= MOST_ROBOTS + usize::from(self.liberties.uses_all_robots)
    }

    /// When a variable must be back at a value that it has left.
    fn due_on(&self, variable: VariableId) -> Option<Ticks> {
        let owed = self
            .debts()
            .iter()
            .filter(|debt| self.model.ground.graph_variable(debt.fluent) == Some(variable));
        owed.filter(|debt| debt.violation.read.range == Range::TRUE).map(|debt| debt.violation.time).min()
    }

    /// The values to start from: the last, and those that stay long enough for a round trip.
    fn sources(
        &self,
        variable: VariableId,
        frontier: &Frontier<'_>,
        want: Want,
    ) -> SmallVec<[(Ticks, usize); 4]> {
        let node = |&(since, value): &(Ticks, Fluent)| {
            Some((since.max(0), frontier.graph.values.get_index_of(&value)?))
        };
        if let Some(due) = self.due_on(variable) {
            return self.timelines.value_of(variable, due).iter().filter_map(node).collect();
        }
        let history = self.timelines.history(variable);
        let mut sources: SmallVec<_> = history.last().and_then(node).into_iter().collect();
        let is_own = self.model.ground.variables.all[variable].robot.is_some();
        if want.from < NEVER && !self.liberties.borrows_nothing && (self.terms.uses_own_gaps || !is_own) {
            for pair in history.windows(2).filter(|pair| pair[1].0 > want.from) {
                let Some((since, node)) = node(&pair[0]) else { continue };
                let trip = frontier.distances[node];
                let back = (since + trip).max(want.from) + want.length + trip;
                if self.timelines.of(pair[0].1).leaves(Range::TRUE, since).is_some_and(|end| back <= end) {
                    sources.push((since, node));
                }
            }
        }
        sources
    }

    /// With `stops_at_shortage`, a search whose edges need searches ends at the first thing that is missing.
    fn search_graph(
        &mut self,
        variable: VariableId,
        graph: &Rc<Graph>,
        want: Want,
        stops_at_shortage: bool,
    ) -> bool {
        let Some(target) = graph.values.get_index_of(&want.fluent) else { return false };
        let is_own = self.model.ground.variables.all[variable].robot.is_some();
        let mut frontier = Frontier {
            graph,
            target,
            distances: Cow::Borrowed(&graph.to(target, &mut self.model.ground.effort).distances),
            delays: Vec::new(),
            is_own,
            takeover: if is_own { None } else { self.takeover(variable, graph) },
            old_debts: self.debts().to_vec(),
            labels: Vec::new(),
            by_node: Map::default(),
            queue: BinaryHeap::new(),
            current: None,
        };
        let mark = self.trail.len();
        for (time, node) in self.sources(variable, &frontier, want) {
            if node != target {
                let due = self.timelines.of(graph.values[node]).leaves(Range::TRUE, time).unwrap_or(NEVER);
                let label = Label {
                    parent: None,
                    node,
                    time,
                    value: time + self.cost(),
                    due: due.min(self.due()),
                    steps: Vec::new(),
                };
                self.expand(&mut frontier, label);
            }
        }
        let mut deep_edges_left = if is_own { usize::MAX } else { MOST_DEEP_EDGES };
        let mut shortage = None;
        let mut best: Option<usize> = None;
        while let Some((Reverse(estimate), label, next)) = frontier.queue.pop() {
            let Move::Follow(edge, from) = next else { break };
            let is_hopeless = estimate >= CIRCULAR && shortage.is_some();
            if deep_edges_left == 0 || is_hopeless || self.is_exhausted() {
                break;
            }
            let to = graph.edges[edge].to;
            if to != target && is_own && frontier.is_dominated(to, estimate - frontier.remaining(to), NEVER) {
                continue;
            }
            self.switch(&mut frontier, mark, label);
            let before = self.trail.len();
            let reached = self.follow(&mut frontier, label, edge, from);
            let missing = self.obstacles.shortage.take().filter(|_| reached.is_none());
            shortage = shortage.or(missing);
            if missing.is_some()
                && stops_at_shortage
                && !is_own
                && best.is_none()
                && self.can_prepare(missing)
            {
                break;
            }
            deep_edges_left -= usize::from(reached.is_none() || self.trail.len() > before + 1);
            if reached.is_none() && to == target && !is_own && self.obstacles.has_hit_horizon {
                deep_edges_left = deep_edges_left.min(MOST_RIVALS);
            }
            let Some(reached) = reached else { continue };
            if to == target && self.lasts(variable, want, reached.time) {
                if best.is_none_or(|best| reached.value < frontier.labels[best].value) {
                    deep_edges_left = if best.is_none() { MOST_RIVALS } else { deep_edges_left };
                    best = Some(frontier.labels.len());
                    frontier.queue.push((Reverse(reached.value), frontier.labels.len(), Move::Finish));
                }
                frontier.current = Some(frontier.labels.len());
                frontier.labels.push(reached);
            } else if frontier.is_dominated(to, reached.value, reached.due) {
                self.take_back(before);
            } else {
                frontier.note_wait(
                    edge,
                    reached.value - frontier.labels[label].value,
                    &mut self.model.ground.effort,
                );
                frontier.current = Some(frontier.labels.len());
                self.expand(&mut frontier, reached);
            }
        }
        self.obstacles.shortage = shortage;
        match best {
            Some(best) => self.switch(&mut frontier, mark, best),
            None => drop(self.take_back(mark)),
        }
        best.is_some()
    }

    /// Whether a missing condition is one that a robot can take along: no place of its own.
    fn can_prepare(&self, shortage: Option<Want>) -> bool {
        shortage.is_some_and(|want| self.model.ground.graph_variable(want.fluent).is_none())
    }

    fn due(&self) -> Ticks {
        self.debts().iter().map(|debt| debt.violation.time).min().unwrap_or(NEVER)
    }

    /// Whether a value stays for as long as it is wanted, and leaves time to bring the variable back.
    fn lasts(&mut self, variable: VariableId, want: Want, since: Ticks) -> bool {
        let until = since.max(want.from) + want.length;
        let due = self.due_on(variable).filter(|&due| due < NEVER && want.from < NEVER);
        self.timelines.of(want.fluent).leaves(want.range, since).is_none_or(|end| end > until)
            && due.is_none_or(|due| until + self.model.shortest_change(want.fluent, true) <= due)
    }

    /// Adds the steps of an edge. If they must be over by some time, the edge is queued again for the next gap.
    fn follow(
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
    fn expand(&mut self, frontier: &mut Frontier<'_>, label: Label) {
        let index = frontier.labels.len();
        let graph = frontier.graph;
        let cost = self.cost();
        let is_direct = |edge: &usize| graph.edges[*edge].to == frontier.target;
        // What one robot can bring to its place, it does not put down elsewhere.
        let is_last = !frontier.is_own
            && frontier.takeover.is_none()
            && graph.outgoing(label.node).iter().any(is_direct);
        // Whether a hand-over pays is told by comparing bids with and without one.
        let is_handed_over = self.terms.helper.is_some()
            && !self.liberties.uses_all_robots
            && self.model.ground.robot_in(graph.values[label.node]) == Some(self.terms.lead)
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
            to => frontier.distances[to] < frontier.distances[label.node],
        };
        let edges: SmallVec<[usize; 8]> =
            graph.outgoing(label.node).iter().copied().filter(is_useful).collect();
        let mut rated: SmallVec<[(usize, Ticks, usize); 8]> = SmallVec::new();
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
        // Of many robots that could make the same change, the best few are enough.
        rated.sort_unstable();
        for &(_, estimate, edge) in
            rated.chunk_by(|a, b| a.0 == b.0).flat_map(|same| same.iter().take(MOST_RIVALS))
        {
            frontier.queue.push((Reverse(estimate), index, Move::Follow(edge, label.time)));
        }
        frontier.by_node.entry(label.node).or_default().push(index);
        frontier.labels.push(label);
    }

    /// The graph of the robots that may take a thing over from the lead, if there are any.
    fn takeover(&mut self, variable: VariableId, graph: &Rc<Graph>) -> Option<Rc<Graph>> {
        match self.terms.helper {
            Some(helper) => self.model.graph(variable, Actors::These(SmallVec::from_elem(helper, 1))),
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
            let rest: SmallVec<[_; 2]> =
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

    /// Puts the steps of another label on the timelines, keeping those that it shares with the current one.
    fn switch(&mut self, frontier: &mut Frontier<'_>, mark: usize, label: usize) {
        let mut old = frontier.current.replace(label);
        let mut new = Some(label);
        let mut dropped = 0;
        let mut path: SmallVec<[usize; 16]> = SmallVec::new();
        // A label comes after its parent, so the later of two is not the other's ancestor.
        while old != new {
            if let Some(at) = old.filter(|_| old > new) {
                dropped += frontier.labels[at].steps.len();
                old = frontier.labels[at].parent;
            } else if let Some(at) = new {
                path.push(at);
                new = frontier.labels[at].parent;
            }
        }
        if dropped > 0 {
            self.take_back((self.trail.len() - dropped).max(mark));
        }
        for &at in path.iter().rev() {
            self.redo(&frontier.labels[at].steps);
        }
    }
}
