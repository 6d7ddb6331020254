//! A whole plan that relies on its times, as a part of the rolling plan: its steps overlap, wait for a timed literal, or
//! meet the time bound of a constraint.
//!
//! It is placed so late that no committed step holds it up in logical time, and keeps its own schedule. Later steps of
//! other robots wait only for those of its steps that they clash with.
//!
//! A *whole plan* is a planner's plan for one mission, travel included. The *projection* is the state after all
//! committed steps. A step's *slot* is its start and duration. With a *flexible* slot, a step waits only for the steps
//! that it depends on; otherwise for all that was planned before it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::durative::Moment;
use lamma_pddl::{TaskConstraints, TimedLiteral};
use lamma_planner::timed::{Footprint, SEPARATION};
use lamma_planner::{GroundAct, Invalid, PlanSteps, TimedStep, Validator};
use lamma_planning::plan::constraints::without_goal;
use lamma_planning::plan::team_plan::ground_act;
use lamma_planning::team::equipment::Channels;
use lamma_protocol::message::{Gate, Step};
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Awaited, StepIndex, UNRANKED, Waits};

use super::order::latest;
use super::pending::{Committed, Kind};
use super::projection::{Projection, Semantics};
use super::rules::next_due;
use super::time_bounds::Room;
use super::whole_plan::{Bans, Misfit, WholePlan, is_banned};

/// A plan is early if it stands still for more than this share of the time that it works. It is then made again when half of
/// the allowed wait is left. A smaller share holds up other robots less, and leaves less margin for a late start.
const MOST_IDLE: f64 = 0.5;

/// A step of the plan, with the member that takes it and its slot on the team's clock.
struct Scheduled<'a> {
    agent: AgentId,
    step: &'a Step,
    act: GroundAct,
    footprint: Footprint,
    slot: Slot,
    /// The committed steps that it waits for.
    awaited: Vec<Gate>,
    /// If a time bound runs meanwhile: until it has ended, no other step may end later than this.
    limit: Option<f64>,
}

impl Scheduled<'_> {
    fn end(&self) -> f64 {
        (self.slot.start + self.slot.duration).units()
    }

    /// By how much it can be late before a timed literal changes something that it uses.
    fn slack(&self, literals: &[TimedLiteral]) -> f64 {
        let is_used =
            |literal: &&TimedLiteral| self.footprint.iter().any(|(it, _)| *it.atom() == literal.atom);
        let slacks = literals.iter().filter(is_used).map(|literal| literal.time - self.end());
        slacks.filter(|slack| *slack >= 0.0).fold(f64::INFINITY, f64::min)
    }
}

pub(super) struct TimedPlan<'a> {
    /// In the order of their starts.
    steps: Vec<Scheduled<'a>>,
    /// For each member of the plan, the one that takes its steps. They differ for channels of the equipment.
    agents: BTreeMap<usize, AgentId>,
    /// The time from which it is judged, and the earliest at which it can begin.
    now: f64,
    earliest: f64,
}

impl<'a> TimedPlan<'a> {
    pub fn new(
        plan: &'a WholePlan,
        semantics: Semantics<'_>,
        projection: &Projection,
        channels: &Channels,
    ) -> Result<TimedPlan<'a>, Misfit> {
        let agents = agents_for(plan, semantics, projection, channels).ok_or(Misfit::Outdated)?;
        let mut steps = Vec::new();
        // Which conditional effects a step has depends on the steps before it.
        let mut state = projection.state.clone();
        for (member, step) in &plan.steps {
            let act = ground_act(&step.act);
            let footprint = projection.free_footprint(semantics, &state, &act).ok_or(Misfit::Outdated)?;
            let mut slot = step.slot.ok_or(Misfit::Outdated)?;
            // Otherwise one of its robots could take the arbiter's clock past a bound that another has yet to meet.
            slot.flexible &= !projection.rules.has_time_bound || agents.len() == 1;
            semantics.force(&mut state, &act, slot.duration.units());
            steps.push(Scheduled {
                agent: agents[member],
                step,
                act,
                footprint,
                slot,
                awaited: Vec::new(),
                limit: None,
            });
        }
        steps.sort_by_key(|step| step.slot.rank);

        let robots = plan.members(semantics.team).into_iter().map(|member| AgentId(member as u16));
        let members = BTreeSet::from_iter(robots.chain(agents.values().copied()));
        await_predecessors(&mut steps, &members, projection);
        // Unless something speaks of times, each robot has its own logical time, as its other steps do.
        let has_fixed_times = projection.next_literal().is_some() || projection.rules.has_time_bound;
        let now = if has_fixed_times { semantics.now } else { projection.began };
        let mut earliest = earliest_start(&steps, projection).max(now);
        if !steps.iter().all(|step| step.slot.flexible) {
            earliest = earliest.max(projection.clocked_until);
        }
        let mut timed = TimedPlan { steps, agents, now, earliest };
        timed.shift(has_fixed_times);
        if projection.rules.has_time_bound {
            timed.keep_time_bounds(semantics, projection);
        }
        Ok(timed)
    }

    /// Sees to it that no committed step takes the arbiter's clock past a limit while a bound runs.
    fn keep_time_bounds(&mut self, semantics: Semantics<'_>, projection: &Projection) {
        let Some(limit) = self.set_limits(semantics, projection) else { return };
        let latest_end = projection.latest_end();
        if latest_end <= limit || projection.rules.next_due().is_some() {
            return;
        }
        // A later logical time makes no robot wait. It is no help if the bound or a timed literal is at a fixed time.
        if projection.next_literal().is_none() {
            let lag = Time::from_units(latest_end - limit + SEPARATION);
            let before = Vec::from_iter(self.steps.iter().map(|step| step.slot));
            self.steps.iter_mut().for_each(|step| step.slot.start = step.slot.start + lag);
            if self.set_limits(semantics, projection).is_some_and(|limit| latest_end <= limit) {
                self.earliest += lag.units();
                return;
            }
            self.steps.iter_mut().zip(before).for_each(|(step, slot)| step.slot = slot);
            self.set_limits(semantics, projection);
        }
        let late = projection.ending_after(limit);
        for step in self.steps.iter_mut().filter(|step| step.limit.is_some()) {
            step.awaited.extend(&late);
        }
    }

    /// Gives a limit to the steps during which a bound runs, and returns the earliest.
    ///
    /// A new epoch starts every robot at the latest time that any has reached. So the others may be ahead of such a step by only
    /// half of the time that the plan has to spare. The rest is for a new plan's detours.
    fn set_limits(&mut self, semantics: Semantics<'_>, projection: &Projection) -> Option<f64> {
        let mut happenings = Vec::new();
        for (position, step) in self.steps.iter().enumerate() {
            happenings.push((step.slot.start.units(), Moment::Start, position));
            happenings.push((step.end(), Moment::End, position));
        }
        happenings.sort_by(|a, b| a.0.total_cmp(&b.0));
        let mut state = projection.state.clone();
        let mut monitors = projection.rules.restraints.monitors.clone();
        let (mut spare, mut bounded) = (f64::INFINITY, BTreeSet::new());
        for (time, moment, position) in happenings {
            if let Some(due) = next_due(&monitors) {
                spare = spare.min(due - time);
                bounded.insert(position);
            }
            let Scheduled { act, slot, .. } = &self.steps[position];
            let action = semantics.timed.action(act).ok()?;
            let change = semantics.timed.force(&mut state, &action, moment, slot.duration.units());
            let now = Semantics { now: time, ..semantics }.snapshot(&state);
            monitors.advance_excused(now, &change.unwrap_or_default());
        }
        for (position, step) in self.steps.iter_mut().enumerate() {
            step.limit = bounded.contains(&position).then(|| step.slot.start.units() + spare / 2.0);
        }
        self.steps.iter().find_map(|step| step.limit)
    }

    /// Moves the steps to the earliest time. Timed literals keep theirs, so a wait for one takes up the delay.
    fn shift(&mut self, has_fixed_times: bool) {
        let Some(first) = self.steps.first().map(|step| step.slot.start.units()) else { return };
        let mut delay = self.earliest + SEPARATION - first;
        let mut busy_until = first;
        for Scheduled { slot, .. } in &mut self.steps {
            if has_fixed_times {
                let wait = (slot.start.units() - busy_until - SEPARATION).max(0.0);
                delay = (delay - wait).max(0.0);
            }
            busy_until = busy_until.max((slot.start + slot.duration).units());
            slot.start = slot.start + Time::from_units(delay);
        }
    }

    /// The time at which to plan it again, if it would stand still for long. Other robots would have to wait for as long
    /// wherever it has yet to pass.
    pub(crate) fn due(&self, literals: &[TimedLiteral]) -> Option<f64> {
        let (mut idle, mut busy_until, mut most_delay) = (0.0, self.earliest, f64::INFINITY);
        for step in &self.steps {
            idle += (step.slot.start.units() - busy_until - SEPARATION).max(0.0);
            busy_until = busy_until.max(step.end());
            // The waits before a step take up a delay, and only the rest makes it late.
            most_delay = most_delay.min(idle + step.slack(literals));
        }
        let allowed = (MOST_IDLE * (busy_until - self.earliest - idle)).max(SEPARATION);
        let delay = most_delay.min(idle);
        (delay > allowed).then_some(self.now + delay - allowed / 2.0)
    }

    /// Judges the steps with the validator, and leaves the projection in the state after them.
    pub fn apply(
        &self,
        semantics: Semantics<'_>,
        projection: &mut Projection,
        bans: &Bans,
    ) -> Result<(), Misfit> {
        let is_forbidden =
            |act: &GroundAct| projection.rules.forbid(act) || is_banned(semantics.team, bans, act);
        if self.steps.iter().any(|step| is_forbidden(&step.act)) {
            return Err(Misfit::Outdated);
        }
        let steps = Vec::from_iter(self.steps.iter().map(|Scheduled { act, slot, .. }| TimedStep {
            start: slot.start.units(),
            act: act.clone(),
            duration: Some(slot.duration.units()).filter(|duration| *duration > 0.0),
        }));
        let monitors = projection.rules.restraints.monitors.clone();
        let (problem, constraints) = (without_goal(semantics.team), TaskConstraints::default());
        let judgement = Validator::new(&semantics.team.domain, &problem, semantics.timing, &constraints)
            .map(|validator| validator.resumed(&projection.state, self.now, self.now, monitors))
            .and_then(|validator| validator.judge(PlanSteps::Timed(&steps)))
            .map_err(|_| Misfit::Outdated)?;
        match judgement.verdict {
            Ok(_) => {}
            // What a constraint still asks for at its end is left to the next mission.
            Err(Invalid::Constraint(breach, None)) if breach.time.is_none() => {}
            Err(Invalid::Constraint(..)) => return Err(Misfit::Breach),
            Err(_) => return Err(Misfit::Outdated),
        }
        if self.steps.iter().any(|it| projection.awaits_carried_step(semantics.team, &it.act, &it.footprint))
        {
            return Err(Misfit::NotYet);
        }
        let end = self.steps.iter().map(Scheduled::end).fold(self.now, f64::max);
        projection.go_on_from(judgement.end.ok_or(Misfit::Outdated)?, end, judgement.monitors);
        Ok(())
    }

    pub(crate) fn commit(
        self,
        projection: &mut Projection,
        mission: u64,
        kind_of: impl Fn(&GroundAct) -> Kind,
    ) -> Vec<Committed> {
        let counts = self.agents.iter().map(|(&member, &agent)| (member, projection.last_step(agent)));
        let before: BTreeMap<usize, Gate> = counts.collect();
        let moved = |gate: Gate| {
            let Gate { agent, done } = *before.get(&gate.agent.index())?;
            Some(Gate { agent, done: StepIndex(done.0 + gate.done.0) })
        };
        let moved_wait = |awaited: Awaited| match awaited {
            Awaited::Begin(gate) => moved(gate).map(Awaited::Begin),
            Awaited::End(gate) => moved(gate).map(Awaited::End),
            Awaited::Literal(_) | Awaited::LiteralsUntil(_) | Awaited::Earlier(_) => Some(awaited),
        };

        let (mut committed, mut limits) = (Vec::new(), Vec::new());
        for (position, Scheduled { agent, step, act, footprint, slot, awaited, limit }) in
            self.steps.iter().enumerate()
        {
            let mut gates = Vec::from_iter(step.gates.iter().copied().filter_map(moved));
            gates.extend(awaited);
            projection.time_bounds.admit(&mut gates, |_| (slot.start + slot.duration).units());
            let gates = latest(gates.into_iter().filter(|gate| gate.agent != *agent));
            let Waits { begin, end } = if slot.flexible { step.waits.clone() } else { Waits::default() };
            let waits = Waits {
                begin: begin.into_iter().filter_map(moved_wait).collect(),
                end: end.into_iter().filter_map(moved_wait).collect(),
            };
            // The gate of a step that its robot's next one overlaps with opens at its begin.
            let mut later = self.steps[position + 1..].iter().filter(|it| it.agent == *agent);
            let (mut overlapping, mut is_overlapped) = (0, slot.overlapped);
            while is_overlapped && let Some(next) = later.next() {
                overlapping += 1;
                is_overlapped = next.slot.overlapped;
            }
            let slot = &Slot { overlapped: overlapping > 0, ..*slot };
            let index = projection.last_step(*agent).done;
            let own = Gate { agent: *agent, done: StepIndex(index.0 + 1 + overlapping) };
            let slot = match slot.flexible {
                true => Slot { rank: UNRANKED, next: None, ..*slot },
                false => {
                    let next = self.steps.get(position + 1).map(|next| next.slot.start);
                    Slot { rank: projection.take_rank(slot.start + slot.duration), next, ..*slot }
                }
            };
            let step = Committed {
                agent: *agent,
                index,
                step: Step { act: step.act.clone(), slot: Some(slot), waits, gates },
                start: slot.start.units() - projection.began,
                duration: slot.duration.units(),
                mission: Some(mission),
                kind: kind_of(act),
            };
            projection.commit_timed(&step, own, footprint);
            committed.push(step);
            limits.extend(limit.map(|time| (Room::Until(time), own)));
        }
        limits.into_iter().for_each(|(room, gate)| projection.time_bounds.add(room, gate));
        committed
    }
}

/// Each step waits for the committed steps that it depends on. If steps have to overlap, the first ones wait for all of
/// those: an oven should not run while its robot is held up.
fn await_predecessors(steps: &mut [Scheduled<'_>], members: &BTreeSet<AgentId>, projection: &Projection) {
    let has_overlaps = steps.iter().any(|it| !it.slot.flexible || !it.step.waits.end.is_empty());
    let footprints = steps.iter().filter(|_| has_overlaps).map(|step| &step.footprint);
    let before_all = projection.predecessors(members, footprints);
    let mut has_begun = BTreeSet::new();
    for step in steps {
        if !has_overlaps {
            step.awaited = projection.predecessors(&BTreeSet::new(), std::iter::once(&step.footprint));
        }
        if has_begun.insert(step.agent) {
            step.awaited.extend(&before_all);
        }
    }
}

/// The earliest time for the first step at which each step comes after those that it waits for.
fn earliest_start(steps: &[Scheduled<'_>], projection: &Projection) -> f64 {
    let (mut earliest, mut worked, mut busy_until) = (0.0, 0.0, 0.0);
    for step in steps {
        // The time that the plan stands still does not count, since it may shrink.
        let start = step.slot.start.units();
        let lead = worked - f64::max(busy_until - start, 0.0);
        earliest = f64::max(earliest, projection.end_of(&step.awaited) - lead);
        worked += f64::max(step.end() - start.max(busy_until), 0.0);
        busy_until = step.end().max(busy_until);
    }
    earliest
}

/// Each robot takes its own steps. The plan's channels become those with the least to do, each another one.
fn agents_for(
    plan: &WholePlan,
    semantics: Semantics<'_>,
    projection: &Projection,
    channels: &Channels,
) -> Option<BTreeMap<usize, AgentId>> {
    let mut left = channels.clone();
    let mut agents = BTreeMap::new();
    for member in BTreeSet::from_iter(plan.steps.iter().map(|(member, _)| *member)) {
        let is_channel = semantics.team.is_channel(member);
        let agent = if is_channel { projection.freest(&left)? } else { AgentId(member as u16) };
        left.idle.retain(|channel| *channel != agent.index());
        left.busy.retain(|channel| *channel != agent.index());
        agents.insert(member, agent);
    }
    Some(agents)
}
