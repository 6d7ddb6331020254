//! Turns a step of the relaxed plan into real ones: first those that bring about what it lacks, and then itself.

use super::cast::Cast;
use super::exploration::{Exploration, helps};
use super::goals::Goals;
use super::policy::Policy;
use super::state::{State, Window};
use super::threats::{breaks, harmful_rules, hurts};
use crate::ground::operator::Operator;
use crate::ground::relaxation::Node;
use crate::ids::{NodeId, RuleId};
use crate::value::Ticks;

/// How often the relaxation is explored anew for one step, because the steps before it have undone what it had relied on.
const MOST_EXPLORATIONS: usize = 8;
/// After so many, the steps that wait on the way to it stay as they are chosen.
const FREE_EXPLORATIONS: usize = 2;
/// How many steps may directly serve one step. Its needs may undo each other for ever.
const MOST_SUPPORTERS: usize = 32;
/// So many of the latest waiting steps are looked at for what they need, since a route may have thousands.
const LOOK_BACK: usize = 32;

/// Why a step has not been added.
pub(super) enum Obstacle {
    /// It would end so much after this window.
    Late(Window, Ticks),
    Other,
}

/// A step that waits for its needs.
struct Pending {
    cast: Cast,
    operator: Operator,
    supporters: usize,
}

/// All that adding steps takes.
pub(super) struct Builder<'a> {
    pub state: State<'a>,
    pub exploration: Exploration,
    pub goals: &'a Goals,
    /// As [`Goals::releases`] gave them before this choice.
    pub releases: Vec<Option<Ticks>>,
    pub policy: &'a Policy,
}

impl Builder<'_> {
    pub(crate) fn cast(&self, rule: RuleId) -> Option<Cast> {
        Cast::new(&self.state, &self.exploration, self.goals, rule)
    }

    /// Adds the steps by which the last exploration has reached a node, and returns the rule of the last one.
    pub(crate) fn reach(&mut self, node: NodeId) -> Option<RuleId> {
        let rule = self.supporting_action(node)?;
        self.carry_out(self.cast(rule)?).ok().map(|()| rule)
    }

    /// After a failure, some of the steps may have been added.
    pub(crate) fn carry_out(&mut self, first: Cast) -> Result<(), Obstacle> {
        let mark = self.state.mark();
        let mut stack = vec![self.pending(first)?];
        let mut explorations = 0;
        // Whether the last exploration has avoided harm to the waiting steps, and no step has been added since.
        let mut is_fresh = false;
        while let Some(mut top) = stack.pop() {
            let Some(need) = self.next_need(&top.cast.needs) else {
                self.add_with_repeats(&top, stack.last())?;
                self.state.open_windows(top.cast.rule, mark);
                is_fresh = false;
                continue;
            };
            top.supporters += 1;
            // The second limit ends a circle of robots that need each other's steps.
            if top.supporters > MOST_SUPPORTERS || stack.len() > self.state.graph.nodes.len() {
                return Err(Obstacle::Other);
            }
            stack.push(top);
            let waiting = stack.iter().take(1).chain(stack.iter().skip(1).rev().take(LOOK_BACK));
            let kept = Vec::from_iter(
                waiting.flat_map(|step| &step.cast.needs).copied().filter(|&it| !self.state.graph.is_own[it]),
            );
            let is_harmless = |&rule: &RuleId| {
                is_fresh || !kept.iter().any(|&need| hurts(&self.state, need, self.state.graph.changes(rule)))
            };
            if let Some(next) =
                self.supporting_action(need).filter(is_harmless).and_then(|rule| self.cast(rule))
            {
                if stack.iter().rev().take(LOOK_BACK).any(|other| other.cast.rule == next.rule) {
                    return Err(Obstacle::Other);
                }
                stack.push(self.pending(next)?);
                continue;
            }
            explorations += 1;
            if is_fresh || explorations > MOST_EXPLORATIONS {
                return Err(Obstacle::Other);
            }
            self.explore_keeping(&kept);
            is_fresh = true;
            // A route has to begin where the robot is by now. The other steps are chosen anew only at first, since each
            // new choice may leave unused what was done for the last.
            let is_stale = |top: &mut Pending| {
                explorations <= FREE_EXPLORATIONS || self.is_place(self.state.graph.rules[top.cast.rule].head)
            };
            while stack.len() > 1 && stack.pop_if(is_stale).is_some() {}
        }
        Ok(())
    }

    fn pending(&mut self, cast: Cast) -> Result<Pending, Obstacle> {
        let action = self.state.graph.action(cast.rule).ok_or(Obstacle::Other)?;
        let operator = self.state.model.ground.operator(action.schema, cast.binding.clone(), None);
        Ok(Pending { cast, operator: operator.ok_or(Obstacle::Other)?, supporters: 0 })
    }

    /// Explores so that steps which hurt these conditions are the last resort.
    fn explore_keeping(&mut self, kept: &[NodeId]) {
        let mut harmful = Vec::new();
        for &need in kept {
            if let Node::Simple(condition) = &self.state.graph.nodes[need] {
                condition
                    .visit_fluents(&mut |fluent| harmful.extend(harmful_rules(&self.state, fluent, &[need])));
            }
        }
        self.exploration.run_avoiding(&mut self.state, &harmful, self.policy.last_resort());
    }

    fn is_place(&self, node: NodeId) -> bool {
        self.state.graph.fluent(node).is_some_and(|fluent| self.state.model.ground.is_place(fluent))
    }

    /// Envelopes come last, so that they begin when all else is ready. Before them come the robots' places, since the other
    /// needs may take a robot elsewhere, and before these a number whose change would block the step for another need.
    fn next_need(&self, needs: &[NodeId]) -> Option<NodeId> {
        let graph = self.state.graph;
        let open = needs.iter().filter(|&&need| !self.state.holds(need));
        let open = Vec::from_iter(open.map(|&need| (need, self.supporting_action(need))));
        let blocks_another = |rule: RuleId| {
            let Node::Change(fluent, direction) = graph.nodes[graph.rules[rule].head] else { return false };
            let others = open.iter().filter_map(|(_, other)| other.filter(|&other| other != rule));
            others
                .flat_map(|other| &graph.rules[other].needs)
                .any(|&need| breaks(&self.state, need, &[(fluent, direction)]))
        };
        let first = open.iter().min_by_key(|&&(need, rule)| {
            let is_enclosing = rule.is_some_and(|rule| graph.is_envelope(rule));
            (
                is_enclosing,
                self.is_place(need),
                rule.is_some_and(blocks_another),
                -self.exploration.labels[need].work,
            )
        });
        first.map(|(need, _)| *need)
    }

    /// The rule of the step by which a node has been reached. `None` if it was reached by what no longer holds.
    fn supporting_action(&self, mut node: NodeId) -> Option<RuleId> {
        let graph = self.state.graph;
        loop {
            let rule = self.exploration.labels[node].supporter.filter(|&rule| helps(&self.state, rule))?;
            if graph.action(rule).is_some() {
                return Some(rule);
            }
            node = graph.rules[rule].needs.iter().copied().find(|&need| !self.state.holds(need))?;
        }
    }

    /// Repeats end where they would overshoot what the user, or a goal, asks for.
    fn add_with_repeats(&mut self, step: &Pending, user: Option<&Pending>) -> Result<(), Obstacle> {
        self.add(step, user)?;
        let graph = self.state.graph;
        let readers =
            graph.fluent(graph.rules[step.cast.rule].head).map_or(&[][..], |fluent| graph.readers(fluent));
        for _ in 0..self.policy.repeats(graph, step.cast.rule) {
            let is_wanted = |node: &NodeId| {
                self.goals.contains(*node) || user.is_some_and(|it| it.cast.needs.contains(node))
            };
            let met = Vec::from_iter(
                readers.iter().copied().filter(is_wanted).filter(|&node| self.state.holds(node)),
            );
            let mark = self.state.mark();
            let is_added =
                step.cast.needs.iter().all(|&need| self.state.holds(need)) && self.add(step, user).is_ok();
            if !is_added || !met.into_iter().all(|node| self.state.holds(node)) {
                self.state.go_back(mark);
                break;
            }
        }
        Ok(())
    }

    fn add(
        &mut self,
        Pending { cast, operator, .. }: &Pending,
        user: Option<&Pending>,
    ) -> Result<(), Obstacle> {
        let state = &mut self.state;
        let (rule, is_envelope) = (&state.graph.rules[cast.rule], state.graph.is_envelope(cast.rule));
        let release = self.goals.release(rule.head, &self.releases).ok_or(Obstacle::Other)?;
        let mut from = state.earliest_start(operator, &cast.needs).max(release);
        from = from.max(self.exploration.postponement(cast.rule));
        // The operator does not list an effect that depends on the state, and an early one would be overwritten.
        if let (Node::Simple(_), Some(fluent)) =
            (&state.graph.nodes[rule.head], state.graph.fluent(rule.head))
        {
            from = from.max(state.timelines.of(fluent).last_change() - rule.delay);
        }
        if let Some(user) = user.filter(|_| is_envelope) {
            from = from.max(state.earliest_start(&user.operator, &user.cast.needs));
        }
        let window = state
            .windows()
            .filter(|window| cast.needs.contains(&window.node))
            .min_by_key(|window| window.envelope.end);
        let late = |window: Window| Obstacle::Late(window, from + operator.duration - window.envelope.end);
        state.add(operator.clone(), from, is_envelope).ok_or_else(|| window.map_or(Obstacle::Other, late))
    }
}
