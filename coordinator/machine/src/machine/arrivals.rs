//! Sub-goals that arrive over logical time. No auction hears of one before its time.
//!
//! The simulator pauses at each arrival, and the coordinator opens an epoch and repairs its plan, as after a fault. A team
//! without work gets an empty plan, in which the simulator's clock runs on to the next arrival.

use std::collections::BTreeSet;

use lamma_planner::{GroundCondition, WorldState};
use lamma_planning::auction::{Planned, Request, Sequel};
use lamma_planning::jobs::Job;
use lamma_planning::mission::understand::Subgoal;
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::message::EventKind;
use lamma_protocol::record::Entry;
use lamma_protocol::timing::Time;

use crate::machine::{Coordinator, Objective, Recovery};

#[derive(Debug, Default)]
pub(crate) struct Arrivals {
    /// By sub-goal. Empty in a run without arrivals.
    times: Vec<Time>,
    /// By sub-goal. One that cannot be grounded never holds, and its auction says why.
    goals: Vec<Option<GroundCondition>>,
    /// The sub-goals of the last auction, ascending. Those that are reached are left out, so that a repair costs no more
    /// as they add up.
    auctioned: Vec<usize>,
}

impl Arrivals {
    pub fn times(&self) -> &[Time] {
        &self.times
    }
}

impl Coordinator {
    /// Sets the time at which each sub-goal of the given mission arrives, before the first input.
    #[must_use]
    pub fn with_arrivals(mut self, times: Vec<Time>) -> Self {
        self.set_arrivals(times);
        self
    }

    pub(crate) fn set_arrivals(&mut self, times: Vec<Time>) {
        let subgoals = self.subgoals().iter().take(times.len());
        let goals = subgoals.map(|subgoal| self.interpreter.ground_condition(&subgoal.goal).ok()).collect();
        self.arrivals = Arrivals { times, goals, auctioned: Vec::new() };
    }

    pub(crate) fn subgoals(&self) -> &[Subgoal] {
        self.mission.understanding.as_ref().map_or(&[], |mission| &mission.subgoals)
    }

    /// When a job has arrived, or is due to. `None` while it is hidden.
    pub(crate) fn arrival_of(&self, job: &Job) -> Option<f64> {
        let found = match job.found_by {
            Some(_) => *self.mission.found.get(&job.subgoal?)?,
            None => Time::default(),
        };
        Some(job.arrives.max(found).units())
    }

    /// A hidden sub-goal arrives when it has been found too.
    fn arrival_time(&self, subgoal: usize) -> Time {
        self.arrivals.times[subgoal].max(self.mission.found.get(&subgoal).copied().unwrap_or_default())
    }

    /// Whether any sub-goal arrives after the start, or is hidden.
    pub(crate) fn has_arrivals(&self) -> bool {
        !self.found_by.is_empty() || self.arrivals.times.iter().any(|time| *time > Time::default())
    }

    /// Whether the team knows of a sub-goal by now.
    pub(crate) fn has_arrived(&self, subgoal: usize) -> bool {
        let time = self.arrivals.times.get(subgoal);
        time.is_none_or(|&time| time == Time::default() || Some(time) <= self.mission.arrived_by)
            && !self.is_undiscovered(subgoal)
    }

    pub(crate) fn next_arrival(&self) -> Option<Time> {
        self.arrivals.times.iter().copied().filter(|time| Some(*time) > self.mission.arrived_by).min()
    }

    /// Whether a team without a plan tries again at the next arrival. A user's method that has failed ends the run.
    pub(crate) fn may_wait_for_arrival(&self) -> bool {
        self.next_arrival().is_some() && !self.has_method_failed()
    }

    /// Whether the simulator has paused at the next arrival, or at the discovery of a job.
    pub(crate) fn is_arrival_due(&self) -> bool {
        let is_due =
            |now| self.next_arrival().is_some_and(|time| time <= now) || !self.newly_found().is_empty();
        self.undecided_pause().is_some_and(is_due)
    }

    /// Takes up the sub-goals that have arrived by the start of this epoch.
    pub(crate) fn admit_arrivals(&mut self) {
        let now = Time::from_units(self.fleet.view.time());
        let is_new = |&(time, _): &(Time, usize)| self.mission.arrived_by < Some(time) && time <= now;
        let due = BTreeSet::from_iter(self.arrivals.times.iter().copied().zip(0..).filter(is_new));
        self.mission.arrived_by = due.last().map(|(time, _)| *time).or(self.mission.arrived_by);
        let found = self.newly_found();
        self.mission.found.extend(found.iter().map(|&subgoal| (subgoal, now)));
        let new = due.into_iter().map(|(_, subgoal)| subgoal).chain(found).filter(|&it| self.has_arrived(it));
        for (time, subgoal) in BTreeSet::from_iter(new.map(|subgoal| (self.arrival_time(subgoal), subgoal))) {
            let is_found = self.mission.found.get(&subgoal) == Some(&time);
            let (verb, plural) = if is_found { ("is found", "are found") } else { ("arrives", "arrive") };
            let Subgoal { id, goal, .. } = &self.subgoals()[subgoal];
            let time = time.units();
            let text = match self.site_jobs_of(goal) {
                Some(names) => {
                    let verb = if goal.conjuncts().len() > 1 { plural } else { verb };
                    format!("{names} {verb} at {}", self.wording().moment(time))
                }
                None => format!("{id} {verb} at time {time}: {goal}"),
            };
            let name = self.site_jobs_of(goal).unwrap_or_else(|| goal.to_string());
            self.write(Entry::Arrived { time, subtask: id.clone(), goal: goal.to_string() });
            // What is known from the start is no news.
            if time > 0.0 {
                self.event(EventKind::Note, text);
                self.note_cause(format!("{name} {}", if is_found { "was found" } else { "arrived" }));
            }
        }
    }

    /// The sub-goals that have arrived and do not hold.
    fn open_arrivals(&self, state: &WorldState) -> BTreeSet<usize> {
        let Arrivals { times, goals, .. } = &self.arrivals;
        let holds =
            |subgoal: usize| goals[subgoal].as_ref().is_some_and(|it| self.interpreter.holds(state, it));
        (0..times.len()).filter(|&subgoal| self.has_arrived(subgoal) && !holds(subgoal)).collect()
    }

    /// Starts the auction of a request, with the open sub-goals as its own.
    pub(crate) fn auction_arrivals(&mut self, mut request: Request) {
        let mut open = self.open_arrivals(&request.state);
        if open.is_empty() && self.has_left_something() {
            // The restoring steps need an auction, and a goal that holds adds no others.
            open.extend((0..self.arrivals.times.len()).find(|&subgoal| self.has_arrived(subgoal)));
        }
        // While further goals are to come, a robot is as well placed where it is.
        if self.next_arrival().is_none() && !(open.is_empty() && self.are_at_final_places(&request.state)) {
            open.extend(self.final_subgoals().map(|(subgoal, _)| subgoal));
        }
        if open.is_empty() {
            return self.stand_by();
        }
        let auctioned = Vec::from_iter(&open | &self.mission.protected);
        request.subgoals = auctioned.iter().map(|&subgoal| self.subgoals()[subgoal].clone()).collect();
        for subgoal in &mut request.subgoals {
            subgoal.after = subgoal.after.iter().filter_map(|it| auctioned.binary_search(it).ok()).collect();
        }
        self.drop_ignored_preferences(&mut request.subgoals);
        if self.drops_faulted_jobs() {
            request.settled.clone_from(&self.mission.allocated);
        }
        for step in &mut request.kept {
            step.subgoals = step.subgoals.iter().filter_map(|it| auctioned.binary_search(it).ok()).collect();
        }
        let arrival =
            |&subgoal: &usize| (self.subgoals()[subgoal].id.clone(), self.arrival_time(subgoal).units());
        request.arrived =
            auctioned.iter().filter(|&&it| it < self.arrivals.times.len()).map(arrival).collect();
        request.minimises_service = self.options.objective == Objective::Metric;
        self.arrivals.auctioned = auctioned;
        // However many goals are still to come, their quick repairs must fit into the time limit.
        let is_late = self.now > self.mission.began.after_ms(self.config.time_limit_ms / 2);
        if is_late && request.improvement.take().is_some() {
            self.mission.details.plan.cut_short = true;
        }
        request.sequel = if self.next_arrival().is_some() && self.timing.literals.is_empty() {
            Sequel::Awaited
        } else if (0..self.arrivals.times.len()).all(|subgoal| self.has_arrived(subgoal)) {
            Sequel::None
        } else {
            Sequel::Possible
        };
        // The next arrival replaces the plan, as a standing team's next mission does.
        self.start_auction(Request { is_online: true, ..request });
    }

    /// Gives an auction's sub-goals their numbers in the mission. False if the plan undoes others, which the next auction
    /// then includes.
    pub(crate) fn adopt_arrivals(&mut self, planned: &mut Planned) -> bool {
        let mut undone = self.open_arrivals(&planned.end);
        let auctioned = &self.arrivals.auctioned;
        undone.retain(|subgoal| auctioned.binary_search(subgoal).is_err());
        self.mission.protected.extend(&undone);
        let of_ends = planned.plan.ends.iter_mut().flat_map(|end| &mut end.subgoals);
        let of_packages = planned.allocation.packages.iter_mut().flat_map(|package| &mut package.subgoals);
        of_ends.chain(of_packages).for_each(|subgoal| *subgoal = auctioned[*subgoal]);
        undone.is_empty()
    }

    /// Whether a fault has happened, and the recovery policy gives no job that has been allocated to another robot.
    pub(crate) fn drops_faulted_jobs(&self) -> bool {
        self.allocates_once() && self.mission.first_plan.is_some() && !self.mission.faults.is_empty()
    }

    pub(crate) fn allocates_once(&self) -> bool {
        matches!(self.options.recovery, Recovery::None | Recovery::Retry)
    }

    /// Notes the sub-goals of the plan that is handed out.
    pub(crate) fn note_allocated(&mut self) {
        if self.allocates_once() {
            let work = self.arrivals.auctioned.iter().filter(|&&it| it < self.arrivals.times.len());
            let ids = Vec::from_iter(work.map(|&subgoal| self.subgoals()[subgoal].id.clone()));
            self.mission.allocated.extend(ids);
        }
    }

    /// Drops what is left of the last plan, and hands out an empty one.
    pub(crate) fn stand_by(&mut self) {
        self.mission.kept.clear();
        self.mission.reopened.clear();
        self.mission.left_out.clear();
        self.mission.has_deferred = false;
        self.mission.carried.waits = None;
        self.execute_nothing();
    }

    pub(crate) fn execute_nothing(&mut self) {
        self.mission.plan_epoch = self.fleet.epoch;
        let steps = vec![Vec::new(); self.config.team.members.len()];
        self.execute(TeamPlan { steps, timeline: Vec::new(), ends: Vec::new(), makespan: 0.0 });
    }
}
