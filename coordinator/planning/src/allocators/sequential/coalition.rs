//! The sequential auction's fallback for a lot (one job's part of the goal) that no robot reaches alone.
//!
//! The coordinator plans it for the few robots concerned, cuts that plan where one robot hands over to another, and
//! auctions the legs.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::minimise_time;
use lamma_pddl::ast::Init;
use lamma_planner::{
    GroundAct, GroundCondition, GroundLimits, Limits, Literal, Outcome, SearchOptions, Task,
};

use super::named::Reservation;
use crate::bidding::classes::own_states;
use crate::bidding::market::{Market, View};
use crate::plan::access::{Accesses, Mode, Resource, accesses, read, reads};
use crate::plan::draft::Draft;
use crate::plan::lots::Lot;
use crate::plan::order::{Demands, order};

/// How many robots of each class of interchangeable robots are considered, in successive tries. The robots of one try
/// are a *circle*. A small circle is quick to ground, and may lack a robot that is needed.
const CIRCLES: [usize; 3] = [2, 8, usize::MAX];
/// The largest task that is grounded for one lot, in instances of actions and effects.
const INSTANCES: usize = 1_000_000;
/// How many other robots bid for a leg, beside its robot in the central plan. Each costs a call, and may be quicker.
const RIVALS: usize = 2;

/// One robot's steps between two hand-overs.
struct Leg {
    member: usize,
    acts: Vec<GroundAct>,
    /// The literals that this leg brings about and that other robots' legs, or the lot, need.
    handed_over: Vec<Literal>,
}

impl Market<'_> {
    /// A central plan for the lot from the end of the team's plan. With a reservation, robots that are not named for the
    /// lot may do all that is not reserved.
    pub(crate) fn plan_coalition(
        &mut self,
        lot: &Lot,
        view: View,
        reserved: Option<&Reservation>,
    ) -> Option<Draft> {
        let mut eligible = match reserved {
            Some(_) => self.task.helpers(lot.subgoal),
            None => self.task.eligible(lot.subgoal),
        };
        eligible.retain(|&member| !self.barred.excludes(member, lot.subgoal));
        eligible.sort_by(|&a, &b| self.draft.free(a).total_cmp(&self.draft.free(b)));
        // The smallest circle has the first robots of each class, and must have a named one.
        eligible.sort_by_key(|member| reserved.is_some_and(|it| !it.members.contains(member)));
        let tied = self.tied(lot, &self.draft.state);
        let mut tried = 0;
        for size in CIRCLES {
            let mut taken: BTreeMap<usize, usize> = BTreeMap::new();
            let within = |member: &usize| {
                let count = taken.entry(self.classes.class[*member]).and_modify(|n| *n += 1).or_insert(1);
                *count <= size || tied.iter().take(size).any(|m| m == member)
            };
            let circle: Vec<usize> = eligible.iter().copied().filter(within).collect();
            if std::mem::replace(&mut tried, circle.len()) == circle.len() {
                continue;
            }
            while let Some(acts) = self.plan_among(lot, &circle, view, reserved) {
                if let Some(trial) = self.trial(lot, &acts) {
                    return Some(trial);
                }
                if std::mem::replace(&mut self.focus.all_robots, true) {
                    break;
                }
            }
        }
        None
    }

    /// A relaxed plan that prefers idle robots says who is concerned. Only if they fail does the whole circle plan.
    fn plan_among(
        &self,
        lot: &Lot,
        circle: &[usize],
        view: View,
        reserved: Option<&Reservation>,
    ) -> Option<Vec<GroundAct>> {
        let task = self.ground(lot, circle, view, reserved)?;
        let mut first_free: BTreeMap<usize, f64> = BTreeMap::new();
        let delay = |&member: &usize| {
            let free = self.draft.free(member);
            (member, free - *first_free.entry(self.classes.kind[member]).or_insert(free))
        };
        let delays: BTreeMap<usize, f64> = circle.iter().map(delay).collect();
        let relaxed = task.relaxed_plan(|operator| {
            let act = task.act(operator);
            let delay = |member| delays.get(&member).copied().unwrap_or(self.draft.end);
            let delay: f64 = self.model.members_in(&act.args).map(delay).sum();
            (4.0 * task.operators[operator.index()].cost + delay).clamp(1.0, 1e4) as u32
        })?;
        let concerned: BTreeSet<usize> =
            self.model.members_in(relaxed.iter().flat_map(|act| &act.args)).collect();
        let concerned: Vec<usize> =
            circle.iter().copied().filter(|member| concerned.contains(member)).collect();
        let search = |task: &Task| {
            let limits = Limits {
                expansions: Some(self.expansions),
                time: self.model.time_limit.left(),
                ..Limits::default()
            };
            match lamma_planner::solve(task, &SearchOptions::default(), &limits, self.task.cancel) {
                Outcome::Found(plan) => Some(plan.acts),
                Outcome::Unsolvable(_) | Outcome::GaveUp(_) => None,
            }
        };
        let smaller =
            (concerned.len() < circle.len()).then(|| search(&self.ground(lot, &concerned, view, reserved)?));
        smaller.flatten().or_else(|| search(&task))
    }

    fn ground(
        &self,
        lot: &Lot,
        members: &[usize],
        view: View,
        reserved: Option<&Reservation>,
    ) -> Option<Task> {
        let mut problem = self.problem(lot, &self.draft.state, members, view);
        let (mut domain, skills) = self.model.joint_in(members, &problem);
        if let Some(reserved) = reserved {
            reserved.restrict(self.model, &mut domain, members);
        }
        problem.init.extend(skills.into_iter().map(Init::Fact));
        problem.metric = minimise_time(&mut domain);
        let limits =
            GroundLimits { instances: INSTANCES, ..self.model.time_limit.for_grounding(self.task.cancel) };
        lamma_planner::ground(&domain, &problem, &limits).ok()
    }

    /// The robots' own plans for the legs of a central plan; `None` if they do not add up to the lot.
    pub(crate) async fn auction_legs(&mut self, lot: &Lot, central: &Draft, view: View) -> Option<Draft> {
        let model = self.model;
        let mut trial = Draft::at(&self.draft.state);
        let legs = self.legs(lot, central)?;
        // The central plan in the order of its legs, for their profiles.
        let mut planned = Draft::at(&self.draft.state);
        for (at, leg) in legs.iter().enumerate() {
            let alone = planned.trial(model, &leg.acts)?;
            let before = std::mem::replace(&mut planned, Draft::at(&alone.state)).state;
            let literals = leg.handed_over.iter().cloned().map(GroundCondition::Literal).collect();
            let mut goal = Lot::new(model, lot.subgoal, GroundCondition::And(literals));
            if at + 1 == legs.len() {
                goal = lot.clone();
            }
            if goal.holds(model, &trial.state) {
                continue;
            }
            let mut members = vec![leg.member];
            if !goal.objects.contains(model.name(leg.member)) {
                let profile = self.profile(lot, &before, leg.member, &alone);
                let own = own_states(model, &trial.state);
                let mut rivals = self.task.eligible(lot.subgoal);
                rivals.retain(|&m| m != leg.member && self.classes.kind[m] == self.classes.kind[leg.member]);
                rivals.retain(|&m| self.classes.suits(model, &profile, m));
                let end = |m: usize| {
                    (
                        self.draft.free(m).max(trial.free(m))
                            + self.classes.estimate(&profile, &own[m].facts),
                        m,
                    )
                };
                let mut rivals: Vec<(f64, usize)> =
                    rivals.into_iter().map(end).filter(|r| r.0.is_finite()).collect();
                rivals.sort_by(|a, b| a.0.total_cmp(&b.0));
                members.extend(rivals.iter().take(RIVALS).map(|rival| rival.1));
            }
            goal.objects
                .extend(lot.objects.iter().chain(leg.acts.iter().flat_map(|act| &act.args[1..])).cloned());
            let calls: Vec<(usize, &Lot)> = members.into_iter().map(|member| (member, &goal)).collect();
            let bids = self.ask(&calls, &trial.state, view).await;
            let longer =
                bids.iter().flatten().filter_map(|acts| trial.clone().extended(model, &self.draft, acts));
            trial = Draft::best(model, longer.filter(|longer| goal.holds(model, &longer.state)))?;
        }
        Some(trial).filter(|trial| lot.holds(model, &trial.state))
    }

    /// A step's level is the number of hand-overs before it; a robot's steps of one level are a leg.
    fn legs(&self, lot: &Lot, central: &Draft) -> Option<Vec<Leg>> {
        let (model, steps) = (self.model, &central.steps);
        let mut level: Vec<usize> = Vec::new();
        let demands = Demands { goal: &lot.ground, orderings: &[], milestones: &[] };
        for (step, before) in steps.iter().zip(order(model, &self.draft.state, steps, &demands).ok()?.before)
        {
            level.push(
                before
                    .iter()
                    .map(|&p| level[p] + usize::from(steps[p].agent != step.agent))
                    .max()
                    .unwrap_or(0),
            );
        }
        let mut order: Vec<usize> = (0..steps.len()).collect();
        order.sort_by_key(|&at| (level[at], steps[at].agent));
        let (mut legs, mut state): (Vec<Leg>, _) = (Vec::new(), self.draft.state.clone());
        let mut producer: BTreeMap<Resource, (usize, Literal)> = BTreeMap::new();
        let consume = |legs: &mut Vec<Leg>, producer: &BTreeMap<_, (usize, Literal)>, used: &Accesses, by| {
            for (leg, literal) in read(used).filter_map(|resource| producer.get(resource)) {
                let leg = &mut legs[*leg];
                if Some(leg.member) != by && !leg.handed_over.contains(literal) {
                    leg.handed_over.push(literal.clone());
                }
            }
        };
        for step in order.into_iter().map(|at| &steps[at]) {
            if legs.last().is_none_or(|leg| leg.member != step.agent) {
                legs.push(Leg { member: step.agent, acts: Vec::new(), handed_over: Vec::new() });
            }
            legs.last_mut()?.acts.push(step.action.act.clone());
            let used = accesses(model, &state, step);
            consume(&mut legs, &producer, &used, Some(step.agent));
            model.interpreter.apply(&mut state, &step.action).ok()?;
            for (resource, mode) in used {
                if let (Resource::Atom(atom), Mode::Add | Mode::Delete) = (&resource, mode) {
                    let literal = Literal { atom: atom.clone(), holds: state.facts.contains(atom) };
                    producer.insert(resource, (legs.len() - 1, literal));
                }
            }
        }
        let mut wanted = Accesses::new();
        reads(model, &lot.ground, Some(&state), &mut wanted);
        consume(&mut legs, &producer, &wanted, None);
        Some(legs)
    }
}
