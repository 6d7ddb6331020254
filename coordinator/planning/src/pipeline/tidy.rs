//! Adds the steps that put back what a plan has changed of the literals in `[restore]`.
//!
//! The goal is planned for first, so tidying cannot make a mission fail. Robots then bid for each undone literal from
//! the end of that plan. While the plan is improved, the literals are further lots of the task, so a bound refers to
//! tidy plans. At last the restoring steps are advanced, and appliances are switched on later.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::effects;
use lamma_pddl::ast::{Condition, Effect};
use lamma_planner::timed::SEPARATION;
use lamma_planner::{GroundCondition, Literal, WorldState};
use lamma_protocol::record::Awarded;

use crate::bidding::exchange::Exchange;
use crate::bidding::market::{BidRecord, Market, View};
use crate::conduct::restore::{Asked, Restore, Unrestored, are_rivals, covers, holds, listed_in, subject};
use crate::mission::understand::{MissionSpec, Subgoal};
use crate::operations::stranding;
use crate::plan::Plan;
use crate::plan::advance::{advanced, missed_deadlines};
use crate::plan::approach::with_plain_moves;
use crate::plan::award::Award;
use crate::plan::draft::Draft;
use crate::plan::lots::Lot;
use crate::plan::model::Model;
use crate::plan::postpone::postponed;
use crate::plan::request::{Planned, Request};
use crate::plan::task::DecomposedTask;
use crate::plan::team_plan::PackageEnd;

/// The most states that a bid for one literal expands. Restoring is optional, and must not hold up the work.
const EXPANSIONS: u64 = 1_000;
/// Robots are asked so many at a time, in at most so many rounds for one literal.
const BIDDERS: usize = 2;
const ROUNDS: usize = 4;
/// Restoring one literal may undo another, such as a drawer that is opened for the knife.
const PASSES: usize = 3;
/// Up to so many literals that a plan has not touched are lots for the improvers.
const MOST_PROTECTED: usize = 100;

const NO_SKILL: &str = "no available robot has an action that restores it";
const NO_WAY: &str =
    "no plan was found that restores it, preserves the goal and avoids forbidden and failing steps";
const NO_TIME: &str = "restoring it would miss a deadline or strand a robot";

/// The request with one more sub-goal, to which the lots of the literals belong. `None` if nothing is to be restored.
pub(super) fn extended(request: &Request) -> Option<Request> {
    request.restore.as_ref()?;
    let mut extended = request.clone();
    let tidy = |whole| Subgoal { id: "tidy".into(), text: "put things back".into(), ..whole };
    extended.subgoals.extend(MissionSpec::of_goal(&Condition::TRUE).subgoals.into_iter().map(tidy));
    Some(extended)
}

pub(super) struct Tidier<'a> {
    /// The task with its own lots only, for the extended request.
    task: DecomposedTask<'a>,
    restore: &'a Restore,
    exchange: &'a Exchange,
    /// The literals for which no bid was found, with the reason.
    failed: BTreeMap<Literal, &'static str>,
}

/// What a plan does to a literal that should hold at its end.
struct Touched {
    literal: Literal,
    /// The step that has last undone it, unless an earlier plan has.
    undone_by: Option<usize>,
}

impl<'a> Tidier<'a> {
    pub fn new(extended: &'a Request, task: &DecomposedTask<'a>, exchange: &'a Exchange) -> Option<Self> {
        let task = DecomposedTask { request: extended, ..task.clone() };
        Some(Tidier { task, restore: extended.restore.as_ref()?, exchange, failed: BTreeMap::new() })
    }

    /// Takes over the lots that an improver has left out.
    pub fn follow(&mut self, task: &DecomposedTask<'_>) {
        let own = task.left_out.range(..self.task.lots.len());
        self.task.left_out = own.map(|(&lot, left_out)| (lot, left_out.clone())).collect();
    }

    fn lot(&self, literal: &Literal) -> Lot {
        Lot::new(
            self.task.model,
            self.task.request.subgoals.len() - 1,
            GroundCondition::Literal(literal.clone()),
        )
    }

    fn task_with(&self, literals: &[Literal]) -> DecomposedTask<'a> {
        let mut task = self.task.clone();
        task.lots.extend(literals.iter().map(|literal| self.lot(literal)));
        task
    }

    /// Whether a literal that held before the team's steps should hold in the state after them.
    fn is_wanted(&self, literal: &Literal, asked: &Asked, end: &WorldState) -> bool {
        let (Restore { conduct, owed, .. }, model) = (self.restore, self.task.model);
        let is_displaced =
            |other: &Literal| are_rivals(&model.roles, other, literal) && !holds(other, &model.start.facts);
        covers(conduct, &model.interpreter, end, literal)
            && !asked.overrides(&model.roles, literal)
            && (owed.contains(literal) || !owed.iter().any(is_displaced))
    }

    /// The wanted literals that are false at some point of the plan. Objects come first, since they go back through
    /// doors that are closed afterwards.
    fn touched(&self, plan: &Plan) -> Vec<Touched> {
        let (model, mut touched) = (self.task.model, self.changed(plan));
        let end = model.whole(&plan.end);
        let asked = Asked::in_state(&self.task.request.subgoals, &model.interpreter, &end);
        touched.retain(|literal, _| self.is_wanted(literal, &asked, &end));
        let mut touched =
            Vec::from_iter(touched.into_iter().map(|(literal, undone_by)| Touched { literal, undone_by }));
        touched.sort_by_key(|it| !it.literal.holds);
        touched
    }

    /// The same with those that the goal has a say in, each with the step that has last undone it.
    fn changed(&self, plan: &Plan) -> BTreeMap<Literal, Option<usize>> {
        let (model, restore) = (self.task.model, self.restore);
        let end = model.whole(&plan.end);
        let is_undone = |it: &&Literal| !holds(it, &model.start.facts) || !holds(it, &end.facts);
        let mut touched =
            BTreeMap::from_iter(restore.owed.iter().filter(is_undone).map(|it| (it.clone(), None)));
        for (at, step) in plan.steps.iter().enumerate().filter(|_| !restore.is_only_owed) {
            let serves = &plan.trace.serves[at];
            let is_literal = |lot: &usize| {
                self.task.lots.get(*lot).is_some_and(|lot| restore.literal_subgoals.contains(&lot.subgoal))
            };
            if !serves.is_empty() && serves.iter().all(is_literal) {
                continue;
            }
            for (_, effect) in step.action.literal_effects() {
                let is_listed =
                    restore.conduct.restore.iter().any(|it| it.literal.name == effect.atom.predicate);
                if is_listed && model.start.facts.contains(&effect.atom) != effect.holds {
                    touched.insert(Literal { atom: effect.atom.clone(), holds: !effect.holds }, Some(at));
                }
            }
        }
        touched
    }

    /// The touched literals that hold, or do not, at the end of the plan.
    fn touched_that_hold(&self, plan: &Plan, hold: bool) -> Vec<Literal> {
        let literals = self.touched(plan).into_iter().map(|it| it.literal);
        literals.filter(|literal| holds(literal, &plan.end.facts) == hold).collect()
    }

    /// The plan with restoring steps at its end; `None` if it needs none, or none were found.
    pub async fn completed(&mut self, plan: &Plan) -> Option<Plan> {
        let mut longer: Option<Plan> = None;
        for _ in 0..PASSES {
            let last = longer.as_ref().unwrap_or(plan);
            let mut open = self.touched_that_hold(last, false);
            open.retain(|literal| !self.failed.contains_key(literal));
            if open.is_empty() {
                break;
            }
            let (tail, sold) = self.sell(last, &open).await;
            if sold.is_empty() {
                break;
            }
            match self.appended(last, &tail) {
                Ok(plan) => longer = Some(plan),
                Err(reason) => self.failed.extend(sold.into_iter().map(|literal| (literal, reason))),
            }
        }
        longer
    }

    /// The winning bids for these literals from the end of a plan, and the literals that they restore.
    async fn sell(&mut self, plan: &Plan, literals: &[Literal]) -> (Draft, Vec<Literal>) {
        let model = self.task.model;
        let mut market = Market::new(self.task_with(literals), self.exchange);
        market.expansions = market.expansions.min(EXPANSIONS);
        // Steps that must overlap make no sequence, so the bids then know only the state after them.
        let steps = Draft::of(model, plan.steps.iter().map(|step| &step.action.act));
        market.draft = steps.unwrap_or_else(|| Draft::at(&plan.end));
        let mut tail = Draft::at(&market.draft.state);
        let mut kept = Vec::from_iter(self.task.lasting().map(|lot| self.task.lots[lot].clone()));
        kept.extend(self.restore.spared.iter().map(|literal| self.lot(literal)));
        let mut sold = Vec::new();
        for (index, literal) in (self.task.lots.len()..).zip(literals) {
            kept.retain(|lot| lot.holds(model, &market.draft.state));
            match best_bid(&mut market, index, literal, &kept).await {
                Ok(trial) => {
                    tail.append(trial.clone());
                    market.draft.append(trial);
                    kept.push(self.lot(literal));
                    sold.push(literal.clone());
                }
                Err(reason) => drop(self.failed.insert(literal.clone(), reason)),
            }
        }
        (tail, sold)
    }

    /// The plan followed by these steps, each of which starts as early as it can.
    fn appended(&self, plan: &Plan, tail: &Draft) -> Result<Plan, &'static str> {
        let model = self.task.model;
        let mut restored = Vec::from_iter(self.touched(plan).into_iter().map(|it| it.literal));
        restored.retain(|literal| holds(literal, &tail.state.facts));
        let task = self.task_with(&restored);
        let acts = plan.steps.iter().map(|step| &step.action.act).chain(tail.acts());
        let ordered = Draft::of(model, acts).and_then(|draft| Plan::new(&task, draft, plan.origin).ok());
        let latest = plan.makespan() + tail.work() + SEPARATION * (tail.steps.len() + 1) as f64;
        let longer = match ordered {
            Some(ordered) if model.timing.is_empty() || ordered.makespan() <= latest => ordered,
            ordered => after_the_end(task.clone(), plan, tail).or(ordered).ok_or(NO_WAY)?,
        };
        let request = self.task.request;
        let strands = |plan: &Plan| stranding(request, model, plan, request.energy).is_some();
        if missed_deadlines(&task, &longer) > missed_deadlines(&task, plan)
            || strands(&longer) && !strands(plan)
        {
            return Err(NO_TIME);
        }
        Ok(Plan { bound: plan.bound, ..longer })
    }

    /// A market for the improvers, whose task also asks for the literals that hold after this plan. Otherwise they would
    /// save a step by leaving another drawer open.
    pub(crate) fn market_for(&self, first: &Market<'_>, plan: &Plan) -> Option<(Market<'a>, Plan)> {
        let (model, request) = (self.task.model, self.task.request);
        let end = model.whole(&plan.end);
        // An improver may reach the goal in another of its alternatives.
        let asked = Asked::in_any_way(&request.subgoals, &model.interpreter);
        let mut literals = self.touched_that_hold(plan, true);
        literals.retain(|literal| !asked.overrides(&model.roles, literal));
        let mut others = listed_in(&self.restore.conduct, &model.team.domain, &model.interpreter, &end);
        others.retain(|it| {
            holds(it, &model.start.facts) && !literals.contains(it) && self.is_wanted(it, &asked, &end)
        });
        if others.len() <= MOST_PROTECTED {
            literals.extend(others);
        }
        let mut market = Market::new(self.task_with(&literals), self.exchange);
        for (record, known) in market.bid_records.iter_mut().zip(&first.bid_records) {
            *record = BidRecord::clone(known);
        }
        market.expansions = first.expansions;
        let plan = retraced(&market.task, plan)?;
        Some((market, plan))
    }

    /// The tidy plan, with a trace for the task's own lots, and what it leaves undone.
    pub async fn finish(&mut self, plan: Plan) -> (Plan, Vec<Unrestored>) {
        let mut plan = self.completed(&plan).await.unwrap_or(plan);
        let restored = self.touched_that_hold(&plan, true);
        let task = self.task_with(&restored);
        if let Some(traced) = retraced(&task, &plan).filter(|_| !restored.is_empty()) {
            plan = advanced(&task, traced, &restored);
        }
        if !task.request.has_own_method() {
            let changed = Vec::from_iter(self.changed(&plan).into_keys());
            plan = postponed(&task, plan, &changed);
            plan = with_plain_moves(&task, &plan).unwrap_or(plan);
        }
        self.settle(plan)
    }

    /// The plan with a trace for the task's own lots, and what it leaves undone.
    fn settle(&self, mut plan: Plan) -> (Plan, Vec<Unrestored>) {
        let own = self.task.lots.len();
        plan.trace.achievers.truncate(own);
        plan.trace.serves.iter_mut().for_each(|lots| lots.retain(|&lot| lot < own));
        let mut unrestored = Vec::new();
        for Touched { literal, undone_by } in self.touched(&plan) {
            if holds(&literal, &plan.end.facts) {
                continue;
            }
            let mut reason = self.failed.get(&literal).copied().unwrap_or(NO_WAY).to_owned();
            let mut culprits = BTreeSet::new();
            if let Some(at) = undone_by.filter(|_| reason == NO_WAY) {
                let (model, robot) = (self.task.model, plan.steps[at].agent);
                let subgoals = plan.trace.serves[at].iter().map(|&lot| self.task.lots[lot].subgoal);
                culprits.extend(subgoals.map(|subgoal| (subgoal, robot)));
                if !has_action_for(model, robot, &literal) {
                    reason = format!(
                        "{} cannot restore it, and no plan was found for any other robot",
                        model.name(robot)
                    );
                }
            }
            unrestored.push(Unrestored { literal, reason, culprits });
        }
        (plan, unrestored)
    }
}

/// A resumed plan with the restoring steps that it lacks, and what it leaves undone. Its own steps stay where they are.
pub(super) async fn go_on(market: &Market<'_>, plan: Plan) -> (Plan, Vec<Unrestored>) {
    let extended = extended(market.request);
    let tidier = extended.as_ref().and_then(|request| Tidier::new(request, &market.task, market.exchange));
    let Some(mut tidier) = tidier else { return (plan, Vec::new()) };
    let plan = tidier.completed(&plan).await.unwrap_or(plan);
    tidier.settle(plan)
}

/// The same steps at the same times, as a plan for a task with other lots.
fn retraced(task: &DecomposedTask<'_>, plan: &Plan) -> Option<Plan> {
    let trace = task.trace(&plan.steps, &plan.end)?;
    let Plan { steps, schedule, end, origin, bound, .. } = plan;
    Some(Plan {
        steps: steps.clone(),
        schedule: schedule.clone(),
        trace,
        end: end.clone(),
        origin: *origin,
        bound: *bound,
    })
}

/// A timed plan with its own times, and then these steps one after the other.
fn after_the_end(mut task: DecomposedTask<'_>, plan: &Plan, tail: &Draft) -> Option<Plan> {
    let mut steps = plan.planned_steps();
    for (mut step, position) in tail.planned_steps().into_iter().zip(1..) {
        step.start += plan.makespan() + SEPARATION * f64::from(position);
        steps.push(step);
    }
    let durations = plan.schedule.timeline.iter().map(|step| &step.duration).chain(&tail.durations);
    for (step, &duration) in steps.iter_mut().zip(durations) {
        let is_durative = task.model.timing.durative.iter().any(|action| action.name == step.action);
        step.duration = is_durative.then_some(duration);
    }
    let goals = task.goals();
    task.plan_of(&steps, &goals, plan.origin).ok()
}

/// The best bid for the lot of a literal that leaves the `kept` lots true.
async fn best_bid(
    market: &mut Market<'_>,
    index: usize,
    literal: &Literal,
    kept: &[Lot],
) -> Result<Draft, &'static str> {
    let (model, mut lot) = (market.model, market.task.lots[index].clone());
    if let Some(nothing) = market.trial(&lot, &[]) {
        return Ok(nothing);
    }
    let bidders = bidders(market, &lot, literal);
    if bidders.is_empty() {
        return Err(NO_SKILL);
    }
    for members in bidders.chunks(BIDDERS).take(ROUNDS) {
        loop {
            let showed_all = market.focus.all_robots;
            let calls = Vec::from_iter(members.iter().map(|&member| (member, &lot)));
            let bids = market.ask(&calls, &market.draft.state, View::Focused).await;
            let trials =
                members.iter().zip(bids).filter_map(|(&member, bid)| market.enter(index, &lot, member, bid));
            let Some(best) = Draft::best(model, trials) else {
                // A robot that the call did not mention was in the way.
                if market.focus.all_robots == showed_all {
                    break;
                }
                continue;
            };
            let undone = Vec::from_iter(kept.iter().filter(|other| !other.holds(model, &best.state)));
            if undone.is_empty() {
                return Ok(best);
            }
            lot = Lot::all([&lot].into_iter().chain(undone));
        }
    }
    Err(NO_WAY)
}

fn has_action_for(model: &Model, member: usize, literal: &Literal) -> bool {
    let restores = |effect: &Effect| match effect {
        Effect::Add(atom) => literal.holds && atom.predicate == literal.atom.predicate,
        Effect::Delete(atom) => !literal.holds && atom.predicate == literal.atom.predicate,
        _ => false,
    };
    model.skills(member).any(|action| effects(&action.effect).into_iter().any(restores))
}

/// The robots with an action for the literal. The one that has last used its object comes first, then the one that is
/// free soonest, and then those that are tied to the object.
fn bidders(market: &Market<'_>, lot: &Lot, literal: &Literal) -> Vec<usize> {
    let (model, draft) = (market.model, &market.draft);
    let mut able = market.request.available.clone();
    able.retain(|&member| has_action_for(model, member, literal));
    able.sort_by(|&a, &b| draft.free(a).total_cmp(&draft.free(b)));
    let subject = subject(&model.roles, &literal.atom);
    let user = draft.steps.iter().rfind(|step| subject.is_some_and(|it| step.action.act.args.contains(it)));
    let mut tied = market.tied(lot, &draft.state).into_iter();
    let first = user.map(|step| step.agent).or_else(|| tied.next());
    let mut bidders = Vec::new();
    for member in first.into_iter().chain(able.first().copied()).chain(tied).chain(able.iter().copied()) {
        if bidders.len() < BIDDERS * ROUNDS && able.contains(&member) && !bidders.contains(&member) {
            bidders.push(member);
        }
    }
    bidders
}

/// Gives each run of restoring steps to the lasting sub-goal after whose work it tidies up, so that a standing team's
/// mission ends only after them. An intermediate sub-goal is reached with its own steps, and gets no further ones.
pub(super) fn assign_restoring_steps(planned: &mut Planned, request: &Request) {
    let (plan, subgoals) = (&mut planned.plan, &request.subgoals);
    let lasting_after = |first: usize| {
        let mut followers = BTreeSet::from([first]);
        for (index, subgoal) in subgoals.iter().enumerate().skip(first) {
            if subgoal.after.iter().any(|earlier| followers.contains(earlier)) {
                followers.insert(index);
            }
        }
        followers.into_iter().rfind(|&index| subgoals[index].lasting)
    };
    for index in 0..plan.ends.len() {
        let end = &plan.ends[index];
        let last = plan.timeline.iter().position(|it| it.member == end.member && it.index.next() == end.done);
        let Some(last) = last.filter(|_| end.subgoals.is_empty()) else { continue };
        let objects = plan.timeline[last].act.args.get(1..).unwrap_or_default();
        let mut related = plan.timeline[..last].iter().rev();
        let served = related.find_map(|step| {
            let own =
                plan.ends.iter().filter(|it| !it.idle && it.member == step.member && it.done > step.index);
            let package = own.min_by_key(|it| it.done)?;
            let subgoal = package.restores.as_ref().or(package.subgoals.first())?;
            step.act.args.iter().any(|arg| objects.contains(arg)).then_some(*subgoal)
        });
        let owner = served.and_then(lasting_after).or_else(|| subgoals.iter().rposition(|it| it.lasting));
        let (Some(subgoal), member) = (owner, end.member) else { continue };
        let restored = served.unwrap_or(subgoal);
        let serves =
            |it: &PackageEnd| it.restores.map_or(it.subgoals.contains(&restored), |it| it == restored);
        if !plan.ends.iter().any(|it| it.member == member && !it.idle && serves(it)) {
            planned.awards.push(award_for_restoring(request, restored, member));
        }
        plan.ends[index].subgoals.push(subgoal);
        plan.ends[index].restores = Some(restored);
    }
}

/// Explains why a robot has steps for a sub-goal whose work others do.
fn award_for_restoring(request: &Request, subgoal: usize, winner: usize) -> Awarded {
    let Subgoal { id, goal, .. } = &request.subgoals[subgoal];
    let (bids, unable) = Default::default();
    let award = Award { subgoal, goal: goal.clone(), winner, named: false, bids, unable };
    let mut entry = award.tell(&request.team, id);
    entry.why = "it restores what was changed during the work".into();
    entry
}

/// The request in which other robots do the work after which its robots could not tidy up. A robot that cannot put
/// things down should leave the knife to one that can. `None` if there is no such choice.
pub(super) fn with_other_robots(request: &Request, planned: &Planned) -> Option<Request> {
    let mut culprits = BTreeSet::from_iter(planned.unrestored.iter().flat_map(|it| &it.culprits).copied());
    culprits.retain(|&(subgoal, _)| request.subgoals[subgoal].meant_for.is_empty());
    let may_choose = request.available.len() > 1 && request.kept.is_empty() && !request.has_own_method();
    if culprits.is_empty() || !may_choose || !planned.left_out.is_empty() {
        return None;
    }
    let mut other = request.clone();
    other.excluded.extend(culprits);
    other.expansions = other.expansions.min(EXPANSIONS);
    Some(other)
}
