//! The steps so far, and since when each condition holds after them. Steps can be taken back.

use std::rc::Rc;

use lamma_pddl::durative::Moment;

use crate::ground::condition::Condition;
use crate::ground::lifted::Phase;
use crate::ground::operator::{Need, Operator};
use crate::ground::relaxation::{Direction, Node, Relaxation};
use crate::ids::{Fluent, Map, NodeId, RuleId, Set, Table};
use crate::jobs::Job;
use crate::plan::timeline::Owner;
use crate::plan::timelines::{Step, Timelines};
use crate::search::model::Model;
use crate::search::{Search, Terms};
use crate::value::{Change, NEVER, Ticks};

/// A point to go back to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Mark {
    steps: usize,
    changes: usize,
}

/// A step during which others have to run.
#[derive(Clone, Copy, Debug)]
pub(super) struct Envelope {
    pub rule: RuleId,
    /// Its position among the steps.
    step: usize,
    pub start: Ticks,
    pub end: Ticks,
    /// Before the steps that were added with it.
    pub mark: Mark,
}

/// A condition that holds only during an envelope.
#[derive(Clone, Copy, Debug)]
pub(super) struct Window {
    pub node: NodeId,
    pub envelope: Envelope,
}

pub(super) struct State<'a> {
    pub graph: &'a Relaxation,
    pub model: &'a mut Model,
    pub timelines: Timelines,
    pub steps: Vec<Step>,
    /// `NEVER` for a condition that does not hold in the end, and for nodes that only rules reach.
    pub since: Table<NodeId, Ticks>,
    /// The earlier entries of `since`.
    changes: Vec<(NodeId, Ticks)>,
    envelopes: Vec<Envelope>,
    windows: Vec<Window>,
    /// Steps are placed for no job in particular.
    any_job: Job,
}

impl<'a> State<'a> {
    pub fn new(graph: &'a Relaxation, model: &'a mut Model) -> Self {
        let mut state = State {
            graph,
            timelines: Timelines::new(&model.ground),
            steps: Vec::new(),
            since: Table::default(),
            changes: Vec::new(),
            envelopes: Vec::new(),
            windows: Vec::new(),
            any_job: Job::new(&model.ground, Condition::TRUE),
            model,
        };
        state.since = graph.nodes.ids().map(|node| state.find_since(node)).collect();
        state
    }

    pub fn value(&self, fluent: Fluent) -> f64 {
        self.timelines.final_value(fluent)
    }

    /// The final value without the steps since a mark.
    pub(crate) fn value_before(&self, mark: Mark, fluent: Fluent) -> f64 {
        let first = self.steps.get(mark.steps).map(|step| step.id);
        let is_older = |owner| !matches!(owner, Owner::Step(id, _) if first.is_some_and(|first| id >= first));
        let older = self.timelines.of(fluent).writes().iter().filter(|write| is_older(write.owner));
        older.fold(self.model.ground.fluents[fluent].initial, |value, write| write.change.applied_to(value))
    }

    pub(crate) fn holds(&self, node: NodeId) -> bool {
        match &self.graph.nodes[node] {
            Node::Disjunction(condition) => self.satisfies(condition),
            _ => self.since[node] < NEVER,
        }
    }

    /// 0 if a simple condition holds, and otherwise the less, the further it is from that.
    pub fn margin(&self, node: NodeId) -> f64 {
        match &self.graph.nodes[node] {
            Node::Simple(condition) if !self.holds(node) => {
                condition.margin(&|fluent| self.value(fluent)) - 1.0
            }
            _ => 0.0,
        }
    }

    pub(crate) fn margin_after(&self, condition: &Condition, changes: &[(Fluent, Direction)]) -> f64 {
        condition.margin(&|fluent| {
            let own = changes.iter().filter(|(own, _)| *own == fluent);
            own.fold(self.value(fluent), |value, (_, direction)| direction.applied_to(value))
        })
    }

    pub(crate) fn satisfies(&self, condition: &Condition) -> bool {
        condition.evaluate(&|fluent| self.value(fluent), &mut Vec::new())
    }

    fn find_since(&self, node: NodeId) -> Ticks {
        match self.graph.nodes[node] {
            Node::Always => 0,
            Node::Free(robot) => self.timelines.free_from(robot),
            Node::Simple(Condition::Within(fluent, range)) => {
                let timeline = self.timelines.of(fluent);
                // Where only timed literals bring it about, placing a step finds the time that suits it.
                let is_timed = self.graph.achievers[node].is_empty()
                    && timeline.writes().iter().all(|write| write.owner == Owner::Literal);
                let first = || is_timed.then(|| timeline.earliest(range, 0, 0))?;
                timeline.holds_since(range).or_else(first).unwrap_or(NEVER)
            }
            Node::Simple(ref condition) if self.satisfies(condition) => {
                let mut since = 0;
                condition
                    .visit_fluents(&mut |fluent| since = since.max(self.timelines.of(fluent).last_change()));
                since
            }
            _ => NEVER,
        }
    }

    fn set_since(&mut self, node: NodeId, since: Ticks) {
        self.changes.push((node, std::mem::replace(&mut self.since[node], since)));
    }

    /// The first start for a step that goes on from this state. It may fill a gap of what it only borrows.
    pub(crate) fn earliest_start(&self, operator: &Operator, needs: &[NodeId]) -> Ticks {
        let is_borrowed = |fluent| borrows(operator, fluent);
        let mut start = 0;
        for &need in needs.iter().filter(|&&need| self.since[need] < NEVER) {
            if !matches!(self.graph.nodes[need], Node::Free(_))
                && !self.graph.fluent(need).is_some_and(is_borrowed)
            {
                start = start.max(self.since[need]);
            }
        }
        for write in &operator.writes {
            let is_timed = self.model.ground.fluents[write.fluent].is_timed;
            if matches!(write.change, Change::Set(_)) && !is_borrowed(write.fluent) && !is_timed {
                let timeline = self.timelines.of(write.fluent);
                // The last read may be that of an envelope's end, which waits for this very value.
                let is_awaited = timeline
                    .reads()
                    .last()
                    .is_some_and(|read| read.range.contains(write.change.applied_to(0.0)));
                let after = if is_awaited { timeline.last_change() } else { timeline.last_use() };
                start = start.max(after - operator.offset(write.at));
            }
        }
        operator
            .robots
            .iter()
            .fold(start, |start, &robot| self.timelines.gap(robot, start, operator.duration))
    }

    /// Adds a step at the first time from `from` on at which it fits. What the end of an envelope needs of shared fluents
    /// is not checked.
    pub fn add(&mut self, mut operator: Operator, from: Ticks, is_envelope: bool) -> Option<()> {
        let is_shared = |fluent| self.model.ground.robot_in(fluent).is_none();
        let is_open = |need: &mut Need| is_envelope && need.phase == Phase::End && is_shared(need.fluent);
        let open = Vec::from_iter(operator.needs.extract_if(.., is_open));
        let claims = Map::default();
        let terms = Terms::plain(&self.any_job, operator.actor(), &claims);
        let mut step =
            Search::new(self.model, &mut self.timelines, terms).step_at(&Rc::new(operator), from)?;
        if !open.is_empty() {
            Rc::make_mut(&mut step.operator).needs.extend(open);
        }
        self.timelines.insert(&self.model.ground, &step);
        self.model.ground.effort += 20;
        let graph = self.graph;
        for write in &step.operator.writes {
            // That a robot is busy is in its own node, so that a gap between its steps can be seen.
            if borrows(&step.operator, write.fluent) && self.model.ground.robot_in(write.fluent).is_some() {
                continue;
            }
            self.model.ground.effort += graph.readers(write.fluent).len() as u64;
            for &node in graph.readers(write.fluent) {
                self.set_since(node, self.find_since(node));
            }
        }
        for &robot in &step.operator.robots {
            self.set_since(graph.free[robot], self.timelines.free_from(robot));
        }
        self.steps.push(step);
        Some(())
    }

    /// If the last step is an envelope, lets what it provides while it runs count as holding.
    pub(crate) fn open_windows(&mut self, rule: RuleId, mark: Mark) {
        let Some(step) = self.steps.last().filter(|_| self.graph.is_envelope(rule)).cloned() else { return };
        let envelope =
            Envelope { rule, step: self.steps.len() - 1, start: step.start, end: step.end(), mark };
        self.envelopes.push(envelope);
        let writes = step.operator.writes.iter().filter(|write| write.at == Moment::Start);
        for write in writes.filter(|write| step.operator.is_passing(write.fluent)) {
            for &node in self.graph.readers(write.fluent) {
                let Node::Simple(Condition::Within(_, range)) = self.graph.nodes[node] else { continue };
                if range.contains(write.change.applied_to(0.0)) {
                    self.set_since(node, step.start);
                    self.windows.push(Window { node, envelope });
                }
            }
        }
    }

    /// Those by which conditions hold, the latest first.
    pub(crate) fn windows(&self) -> impl Iterator<Item = Window> {
        self.windows.iter().rev().copied().filter(|window| window.envelope.start == self.since[window.node])
    }

    pub fn close(&mut self, window: Window) {
        self.set_since(window.node, NEVER);
    }

    /// Those whose ends still lack something.
    pub(crate) fn unfinished_envelopes(&self) -> impl Iterator<Item = Envelope> {
        self.envelopes.iter().copied().filter(|envelope| {
            let mut needs =
                self.steps[envelope.step].operator.needs.iter().filter(|need| need.phase == Phase::End);
            needs.any(|need| !need.range.contains(self.timelines.of(need.fluent).value_at(envelope.end - 1)))
        })
    }

    /// An envelope whose end gets what it needs, but so much too late.
    pub(crate) fn overdue_envelope(&self) -> Option<(Envelope, Ticks)> {
        self.unfinished_envelopes().find_map(|envelope| {
            let needs = self.graph.final_needs(envelope.rule);
            let last = needs.iter().map(|&need| self.reached_at(need)).max().unwrap_or(0);
            needs.iter().all(|&need| self.holds(need)).then_some((envelope, last - envelope.end))
        })
    }

    /// When the last step ends that has changed what a condition reads.
    pub(crate) fn reached_at(&self, node: NodeId) -> Ticks {
        let (Node::Simple(condition) | Node::Disjunction(condition)) = &self.graph.nodes[node] else {
            return 0;
        };
        let mut end = 0;
        condition.visit_fluents(&mut |fluent| {
            if let Some(Owner::Step(id, _)) =
                self.timelines.of(fluent).writes().last().map(|write| write.owner)
                && let Ok(position) = self.steps.binary_search_by_key(&id, |step| step.id)
            {
                end = end.max(self.steps[position].end());
            }
        });
        end
    }

    pub fn makespan(&self) -> Ticks {
        self.timelines.makespan()
    }

    pub(crate) fn written_since(&self, mark: Mark) -> Set<Fluent> {
        self.steps[mark.steps..]
            .iter()
            .flat_map(|step| &step.operator.writes)
            .map(|write| write.fluent)
            .collect()
    }

    pub(crate) fn mark(&self) -> Mark {
        Mark { steps: self.steps.len(), changes: self.changes.len() }
    }

    pub(crate) fn go_back(&mut self, mark: Mark) {
        for step in self.steps.drain(mark.steps..).rev() {
            self.timelines.remove(&self.model.ground, &step);
        }
        for (node, since) in self.changes.drain(mark.changes..).rev() {
            self.since[node] = since;
        }
        self.envelopes.retain(|envelope| envelope.step < mark.steps);
        self.windows.retain(|window| window.envelope.step < mark.steps);
    }

    /// Whether the goal holds, and the ends of envelopes have what they need.
    pub(crate) fn is_solved(&self) -> bool {
        let is_reached = |&goal: &NodeId| match &self.graph.nodes[goal] {
            Node::Simple(condition) | Node::Disjunction(condition) => self.satisfies(condition),
            _ => false,
        };
        self.graph.goals.iter().flatten().all(is_reached) && self.unfinished_envelopes().next().is_none()
    }
}

/// Whether a step takes a value that it needs, and gives it back at its end.
fn borrows(operator: &Operator, fluent: Fluent) -> bool {
    let is_shifted = matches!(operator.write(fluent, Moment::Start), Some(Change::Shift(_)));
    let is_needed = || operator.needs.iter().any(|need| need.fluent == fluent && need.phase == Phase::Start);
    if is_shifted { operator.shift(fluent) == 0.0 } else { operator.is_passing(fluent) && is_needed() }
}
