//! One pass from the initial state to the goal: explore, choose a step, add it, and again. A choice that fails or leads
//! nowhere is taken back and banned for a while.

use std::cmp::Reverse;

use super::auxiliary::AuxiliaryGoals;
use super::bans::Bans;
use super::carry_out::{Builder, Obstacle};
use super::choice::{Choice, Chooser};
use super::exploration::Exploration;
use super::goals::Goals;
use super::policy::{PassSummary, Policy};
use super::progress::Progress;
use super::relaxed_plan::RelaxedPlan;
use super::reserve::Added;
use super::state::{Envelope, Mark, State, Window};
use super::threats::harmful_rules;
use crate::ground::relaxation::{Node, Relaxation};
use crate::ids::{Fluent, Map, NodeId, RuleId, SchemaId, Set};
use crate::plan::timelines::Step;
use crate::search::model::Model;
use crate::value::Ticks;

/// How often one envelope is postponed, and by which part of its duration at least.
const MOST_POSTPONEMENTS: usize = 24;
const LEAST_POSTPONEMENT: Ticks = 8;

/// A choice that has been carried out.
#[derive(Clone, Copy)]
struct Made {
    /// Before its steps.
    mark: Mark,
    rule: RuleId,
    goal: NodeId,
}

enum Decision {
    Made(Made),
    /// The window has been closed, since a step would have ended so much after it.
    Closed(Window, Ticks),
}

pub(super) struct Pass<'a> {
    builder: Builder<'a>,
    relaxed: RelaxedPlan,
    progress: Progress,
    bans: Bans,
    auxiliary: AuxiliaryGoals,
    /// The last change of the state, until an exploration has reached all goals from there.
    unconfirmed: Option<Decision>,
    /// The fluents that choices were made for.
    achieved: Set<Fluent>,
    postponements: Map<RuleId, usize>,
    /// The envelopes whose ends have turned out to be deadlines.
    strict: Set<SchemaId>,
}

impl<'a> Pass<'a> {
    pub fn new(graph: &'a Relaxation, goals: &'a Goals, model: &'a mut Model, policy: &'a Policy) -> Self {
        model.ground.effort += (graph.nodes.len() + graph.rules.len()) as u64 / 2 + 100;
        let state = State::new(graph, model);
        let exploration = Exploration::new(graph, |rule| policy.work(graph, rule));
        Pass {
            relaxed: RelaxedPlan::new(graph),
            progress: Progress::new(&state),
            builder: Builder { state, exploration, goals, releases: Vec::new(), policy },
            bans: Bans::default(),
            auxiliary: AuxiliaryGoals::new(policy),
            unconfirmed: None,
            achieved: Set::default(),
            postponements: Map::default(),
            strict: Set::default(),
        }
    }

    /// The steps of a plan that ends by `horizon`. `must_stop` gets the effort so far.
    pub fn run(
        mut self,
        horizon: Ticks,
        must_stop: &dyn Fn(u64) -> bool,
    ) -> Option<(Vec<Step>, PassSummary)> {
        while !self.progress.has_stalled(&self.builder.state)
            && !must_stop(self.builder.state.model.ground.effort)
        {
            if let Some((envelope, excess)) = self.builder.state.overdue_envelope() {
                self.postpone(envelope, excess)?;
                continue;
            }
            let goals = self.open_goals();
            self.explore();
            if !goals.iter().all(|&goal| self.builder.exploration.is_reached(goal)) {
                self.leave_dead_end()?;
                continue;
            }
            self.accept();
            if self.builder.state.makespan() > horizon {
                return None;
            } else if goals.is_empty() {
                return self.finish();
            }
            match self.choose(goals) {
                Some(choice) => self.try_choice(choice)?,
                None => self.bans.lift(self.builder.state.graph, &mut self.builder.exploration)?,
            }
        }
        None
    }

    /// What envelopes need by their ends comes first.
    fn open_goals(&self) -> Vec<NodeId> {
        let state = &self.builder.state;
        let owed = state.unfinished_envelopes().flat_map(|envelope| state.graph.final_needs(envelope.rule));
        owed.chain(&self.builder.policy.goal_order).copied().filter(|&goal| !state.holds(goal)).collect()
    }

    /// Steps count as more work if they take away what a choice was made for, and the last relaxed plan still needs.
    fn explore(&mut self) {
        let Builder { state, exploration, goals, policy, .. } = &mut self.builder;
        let is_kept = |&need: &NodeId| {
            goals.contains(need)
                || self.relaxed.uses(need).iter().any(|it| !it.is_consuming || !state.holds(need))
        };
        let mut harmful = Vec::new();
        for &fluent in self.achieved.iter().filter(|_| policy.threat_penalty > 0) {
            let kept = Vec::from_iter(state.graph.readers(fluent).iter().copied().filter(is_kept));
            harmful.extend(harmful_rules(state, fluent, &kept));
        }
        state.model.ground.effort += self.achieved.len() as u64;
        exploration.run_avoiding(state, &harmful, policy.threat_penalty);
    }

    /// `None` if no single decision has led there.
    fn leave_dead_end(&mut self) -> Option<()> {
        match self.unconfirmed.take()? {
            Decision::Made(made) => {
                self.auxiliary.note_dead_end(&self.builder.state, &self.builder.exploration);
                self.reject(made);
                Some(())
            }
            Decision::Closed(window, excess) => self.postpone(window.envelope, excess),
        }
    }

    /// A goal about a robot, such as its final place, would take it from the other work. So it waits while there is any.
    fn choose(&mut self, mut goals: Vec<NodeId>) -> Option<Choice> {
        self.builder.releases = self.builder.goals.releases(&self.builder.state);
        let Builder { state, exploration, releases, .. } = &self.builder;
        goals.retain(|&goal| self.builder.goals.release(goal, releases).is_some());
        let mut work = Vec::from_iter(goals.iter().copied().filter(|&goal| !state.graph.is_own[goal]));
        if work.is_empty() {
            return self.choose_for(&goals);
        }
        let may_turn_to_robots = work.len() < goals.len() && self.bans.has_lifted();
        work.splice(0..0, self.auxiliary.goals(state.graph, exploration));
        self.choose_for(&work).or_else(|| may_turn_to_robots.then(|| self.choose_for(&goals))?)
    }

    fn choose_for(&mut self, goals: &[NodeId]) -> Option<Choice> {
        let Builder { state, exploration, .. } = &mut self.builder;
        let is_strict = |rule| state.graph.schema(rule).is_some_and(|schema| self.strict.contains(&schema));
        let strict = state.windows().filter(|window| is_strict(window.envelope.rule));
        let deadlines = Set::from_iter(strict.map(|window| window.node));
        self.relaxed.extract(state, exploration, goals, &deadlines);
        let chooser =
            Chooser { builder: &self.builder, relaxed: &self.relaxed, goals, achieved: &self.achieved };
        let (choice, effort) = chooser.choose();
        self.builder.state.model.ground.effort += effort;
        choice
    }

    /// `None` if the pass has failed.
    fn try_choice(&mut self, Choice { cast, goal }: Choice) -> Option<()> {
        let made = Made { mark: self.builder.state.mark(), rule: cast.rule, goal };
        let (least_ready, stocks) = (cast.least_ready, self.stocks_served_by(cast.rule));
        let keeps_reserve = self.builder.goals.keeps_reserve || !self.bans.has_lifted_role_bans();
        match self.builder.carry_out_or_refill(cast, keeps_reserve) {
            Ok(Added::Step) => self.judge(made, stocks),
            Ok(Added::Refill(rule)) => self.unconfirmed = Some(Decision::Made(Made { rule, ..made })),
            Err(Obstacle::Late(window, excess)) if window.envelope.mark == made.mark => {
                self.postpone(window.envelope, excess)?
            }
            Err(Obstacle::Late(window, excess)) => {
                // Another envelope may do. If there is none, the next exploration shows a dead end.
                self.builder.state.go_back(made.mark);
                self.builder.state.close(window);
                self.unconfirmed = Some(Decision::Closed(window, excess));
            }
            Err(Obstacle::Other) => {
                self.reject(made);
                if let Some(role) = least_ready {
                    self.bans.add(self.builder.state.graph, &mut self.builder.exploration, role);
                }
            }
        }
        Some(())
    }

    /// The stocks, each with its time, if a rule's step is in the relaxed plan only to make them hold sooner.
    fn stocks_served_by(&self, rule: RuleId) -> Vec<(NodeId, Ticks)> {
        let (state, graph) = (&self.builder.state, self.builder.state.graph);
        let change = graph.rules[rule].head;
        let users = graph.users[change].iter().filter(|_| matches!(graph.nodes[change], Node::Change(..)));
        let served = users.map(|&user| graph.rules[user].head).filter(|&node| self.relaxed.contains(node));
        let stocks: Option<_> =
            served.map(|node| state.holds(node).then(|| (node, state.since[node]))).collect();
        stocks.unwrap_or_default()
    }

    /// Keeps steps for now, unless they are plainly of no use.
    fn judge(&mut self, made: Made, stocks: Vec<(NodeId, Ticks)>) {
        let Builder { state, exploration, .. } = &mut self.builder;
        if !stocks.is_empty() && stocks.iter().all(|&(stock, since)| state.since[stock] >= since) {
            state.go_back(made.mark);
            exploration.supplied.extend(stocks);
        } else if let Some(first) = self.progress.find_cycle(state, made.mark, made.goal) {
            self.discourage(first);
            self.reject(made);
        } else {
            self.achieved.extend(state.graph.fluent(state.graph.rules[made.rule].head));
            self.unconfirmed = Some(Decision::Made(made));
        }
    }

    fn accept(&mut self) {
        if let Some(Decision::Made(Made { mark, rule, goal })) = self.unconfirmed.take() {
            self.progress
                .record(&self.builder.state, mark, goal, rule, |node| self.builder.goals.contains(node));
            self.auxiliary.count_choice(self.builder.state.graph, rule);
            self.bans.count_choice(&mut self.builder.exploration);
        }
    }

    fn reject(&mut self, made: Made) {
        self.builder.state.go_back(made.mark);
        self.bans.add(self.builder.state.graph, &mut self.builder.exploration, made.rule);
    }

    /// Lets all steps of a rule's action count as more work, and be added only with a step that needs them. Any other of
    /// them would begin the same cycle.
    fn discourage(&mut self, rule: RuleId) {
        let Builder { state, exploration, policy, .. } = &mut self.builder;
        let graph = state.graph;
        let more = exploration.work(graph, rule).clamp(policy.unit, policy.last_resort());
        for (other, own) in graph.rules.iter() {
            if graph.schema(other) == graph.schema(rule) && !graph.is_own[own.head] {
                exploration.add_work(other, more);
            }
        }
        self.relaxed.on_demand.extend(graph.schema(rule));
        state.model.ground.effort += graph.rules.len() as u64 / 8;
    }

    /// Goes back to before an envelope, which has to begin later. `None` if that does not help.
    fn postpone(&mut self, envelope: Envelope, excess: Ticks) -> Option<()> {
        let count = self.postponements.entry(envelope.rule).or_default();
        *count += 1;
        (*count <= MOST_POSTPONEMENTS).then_some(())?;
        let Builder { state, exploration, .. } = &mut self.builder;
        state.go_back(envelope.mark);
        let least = (envelope.end - envelope.start) / LEAST_POSTPONEMENT + 1;
        exploration.postpone(envelope.rule, envelope.start + excess.max(least));
        self.strict.extend(state.graph.schema(envelope.rule));
        // To do the steps again that were taken back is no sign of a cycle.
        self.progress = Progress::new(state);
        state.model.ground.effort += state.graph.nodes.len() as u64 / 4;
        self.unconfirmed = None;
        Some(())
    }

    fn finish(self) -> Option<(Vec<Step>, PassSummary)> {
        let state = self.builder.state;
        let mut late_goals = self.builder.policy.goal_order.clone();
        late_goals.sort_by_cached_key(|&goal| Reverse(state.reached_at(goal)));
        let actions = state.steps.iter().map(|step| step.operator.schema).collect();
        state.is_solved().then_some((state.steps, PassSummary { late_goals, actions }))
    }
}
