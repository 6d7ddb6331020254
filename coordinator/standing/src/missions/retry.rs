//! What a mission tries next, after something has come to nothing. All counters and limits for that are here, and nothing
//! here reads the team. The `after_` methods count an event and return what follows from it.
//!
//! A dispatched mission climbs a ladder of *approaches*: bids, a planner's work, a whole plan ([`Approach::stronger`]).
//!
//! | What has happened | What follows |
//! |---|---|
//! | its jobs have come to nothing | the same approach; after [`MOST_FAILURES`], the next stronger |
//! | its whole plan was outdated when it was ready | a new plan; after [`MOST_OUTDATED`], the next stronger approach |
//! | there is no stronger approach | a whole plan once the other missions have ended, [`MOST_RESTARTS`] times; then it is given up |
//! | its whole plan would drain a robot | a recharge and the planner's work, with ever less [thrift](Retry::thrift); after [`MOST_DRAINING_PLANS`] it waits for a repair, or is blocked if nothing is broken |
//! | a dead charger has cut it off while another works | new jobs, [`MOST_DETOURS`] times; then as if a search had given up during a fault |
//! | a search has given up | bids again if the circumstances have changed, [`MOST_RETURNS`] times |
//! | a search has given up during a fault | it waits, and is [tried again](Retry::is_due) |
//! | a search has used up its budget while others wait | it goes last, with twice the [budget](Overruns::budget_us) |
//! | a round with it has found no plan | it is checked, and [admitted](Retry::fit) with fewer others; after [`MOST_FAILED_ROUNDS`], alone |
//! | its robot is still busy in a round | it is taken back, [`MOST_RELEASES`] times |
//! | a step of it has failed | a new plan; it fails after [`MOST_FAILED_STEPS`], or after [`MOST_TRIES`] if it has no way round the step |

use lamma_protocol::Tick;
use lamma_rolling::Thrift;

/// Bidding again is cheap and outlasts a passing hindrance, but delays a mission that needs a planner.
const MOST_FAILURES: u32 = 2;
const MOST_OUTDATED: u32 = 5;
/// More restarts save more missions, and report a hopeless one later.
const MOST_RESTARTS: u32 = 3;
/// After so many plans in a row that would drain a robot, the reserve alone has to do.
const PLANS_AT_WORKING_LEVEL: u32 = 2;
const MOST_DRAINING_PLANS: u32 = 5;
/// Its jobs may only have come from a plan that was made before the charger failed.
const MOST_DETOURS: u32 = 2;
/// In a world that keeps changing, a hopeless mission would go back to bids for ever.
const MOST_RETURNS: u32 = 3;
/// So often it is tried as soon as the team has nothing else to do. Two such missions could keep each other going.
const PROMPT_TRIES: u32 = 3;
/// Otherwise it waits this long for each search that has given up.
const PAUSE_MS: u64 = 60_000;
/// How long planning may hold up other missions at first. A smaller budget serves them sooner, but restarts hard
/// searches more often.
const BUDGET_US: u64 = 2_000_000;
const MOST_DOUBLINGS: u32 = 16;
/// A lower limit gives a mission that does not fit the team sooner, but leaves robots idle more often.
const MOST_FAILED_ROUNDS: u32 = 3;
/// It may be that no other robot can do it.
const MOST_RELEASES: u32 = 2;
/// A higher limit survives longer faults, but keeps robots on a hopeless mission for longer.
const MOST_FAILED_STEPS: u32 = 24;
const MOST_TRIES: u32 = 8;
/// The failures after which a step is first avoided.
const FIRST_TRIES: u32 = 3;

/// What else the team is doing, as far as that decides a mission's next approach.
#[derive(Clone, Copy)]
pub(crate) struct Company {
    /// Other missions may have robots.
    pub has_others: bool,
    /// Without a map, jobs also overlap with those of the missions that are still being planned.
    pub shares_machines: bool,
}

/// Where a mission's steps come from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Approach {
    /// The robots' bids become jobs.
    #[default]
    Bids,
    /// It has several parts and the team to itself, so the scheduler's whole plan is shorter. This ends with the next mission.
    Scheduled,
    /// The work steps of a plan become jobs, and its travel is left to the dispatcher.
    PlannedWork,
    /// A plan is committed as it is.
    WholePlan,
    /// It has an order and has begun in a round, so it ends in one, even if the team could be dispatched by now.
    Round,
}

impl Approach {
    pub(crate) fn makes_jobs(self) -> bool {
        matches!(self, Approach::Bids | Approach::PlannedWork)
    }

    pub(crate) fn is_whole(self) -> bool {
        matches!(self, Approach::Scheduled | Approach::WholePlan)
    }

    pub(crate) fn needs_round(self) -> bool {
        self == Approach::Round
    }

    /// The approach after this one has come to nothing. A whole plan is at once the best while no other robots drive.
    pub(crate) fn stronger(self, company: Company, is_chore: bool) -> Option<Approach> {
        match self {
            Approach::Bids if (company.has_others || company.shares_machines) && !is_chore => {
                Some(Approach::PlannedWork)
            }
            Approach::Bids | Approach::Scheduled | Approach::PlannedWork => Some(Approach::WholePlan),
            Approach::WholePlan | Approach::Round => None,
        }
    }
}

/// What follows when a mission's jobs or its whole plan have come to nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NextApproach {
    Same,
    Stronger,
}

/// What follows when a step of a mission has failed or was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AfterFailedStep {
    NewPlan,
    GiveUp { failed_steps: u32 },
}

/// What follows when a whole plan would drain a robot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AfterDrainingPlan {
    NewPlan,
    /// It waits for a repair, or is blocked if nothing is broken.
    Wait,
}

/// How a mission is admitted to a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fit {
    WithOthers,
    /// It is the round's only newcomer, which finds the mission that does not fit.
    OneByOne,
    /// It also holds back the missions behind it, until it has the team to itself.
    Alone,
}

/// How often planning for a mission has overrun its budget. The mission with the fewest is planned first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Overruns(u32);

impl Overruns {
    pub const NONE: Overruns = Overruns(0);

    /// How long a search or a round may hold up other missions. It begins with at least `least_us`.
    pub(crate) fn budget_us(self, least_us: u64) -> u64 {
        BUDGET_US.max(least_us) << self.0.min(MOST_DOUBLINGS)
    }
}

/// The counts that survive a restart, as the journal stores them.
pub(super) struct Journalled {
    pub failures: u32,
    pub misfits: u32,
    pub overruns: u32,
}

/// The counts of one approach. They begin anew with the next.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Tries {
    failures: u32,
    outdated: u32,
    restarts: u32,
}

impl Tries {
    pub(crate) fn after_failure(&mut self) -> NextApproach {
        self.failures += 1;
        if self.failures >= MOST_FAILURES { NextApproach::Stronger } else { NextApproach::Same }
    }

    pub(crate) fn after_outdated_plan(&mut self) -> NextApproach {
        self.outdated += 1;
        if self.outdated >= MOST_OUTDATED { NextApproach::Stronger } else { NextApproach::Same }
    }

    pub(crate) fn has_outdated_plan(&self) -> bool {
        self.outdated > 0
    }

    /// Its jobs or its plan have been handed out. A search for what is hidden is not expected to reach the goal.
    pub(crate) fn note_placed(&mut self, is_search: bool) {
        self.outdated = 0;
        if is_search {
            self.failures = 0;
        }
    }

    /// The counts with which the strongest approach begins anew, unless it has done so often enough.
    pub(crate) fn restarted(self) -> Option<Tries> {
        (self.restarts < MOST_RESTARTS).then(|| Tries { restarts: self.restarts + 1, ..Tries::default() })
    }
}

/// The counts of a mission's whole life.
#[derive(Clone, Debug, Default)]
pub(crate) struct Retry {
    /// Its steps that failed or were refused.
    failed_steps: u32,
    /// How often in a row a plan that included it was not found.
    failed_rounds: u32,
    overruns: Overruns,
    releases: u32,
    draining_plans: u32,
    detours: u32,
    /// The dispatcher has found no robot whose battery lasts for one of its jobs.
    is_out_of_range: bool,
    searches: u32,
    /// When the last search gave up during a fault, and the team's count of ended steps when it began.
    pending: Option<(Tick, u64)>,
    /// The generation of the circumstances in which its bids have last had their turn.
    bid_in: Option<u64>,
    returns: u32,
}

/// The journal.
impl Retry {
    pub(super) fn restored(counts: Journalled) -> Retry {
        Retry {
            failed_steps: counts.failures,
            failed_rounds: counts.misfits,
            overruns: Overruns(counts.overruns),
            ..Retry::default()
        }
    }

    pub(super) fn journalled(&self) -> Journalled {
        Journalled { failures: self.failed_steps, misfits: self.failed_rounds, overruns: self.overruns.0 }
    }
}

/// Failed steps.
impl Retry {
    pub(crate) fn after_failed_step(&mut self) -> AfterFailedStep {
        self.failed_steps += 1;
        if self.failed_steps >= MOST_FAILED_STEPS {
            AfterFailedStep::GiveUp { failed_steps: self.failed_steps }
        } else {
            AfterFailedStep::NewPlan
        }
    }

    pub(crate) fn has_failed_step(&self) -> bool {
        self.failed_steps > 0
    }

    /// Of the missions that wait for a failing step, the one with the highest priority tries it. That is the one with the
    /// most failures, whose load is likely to be nearest to the step.
    pub(crate) fn trial_priority(&self) -> impl Ord + use<> {
        self.failed_steps
    }

    /// Whether it is given up if it has no way round a step that keeps failing.
    pub(crate) fn has_tried_enough(&self) -> bool {
        self.failed_steps >= MOST_TRIES
    }

    /// How often it has paused for a step that keeps failing.
    pub(crate) fn pauses(&self) -> u32 {
        self.failed_steps.saturating_sub(FIRST_TRIES)
    }
}

/// Rounds, and the time for planning.
impl Retry {
    pub(crate) fn fit(&self) -> Fit {
        match self.failed_rounds {
            0 => Fit::WithOthers,
            1..MOST_FAILED_ROUNDS => Fit::OneByOne,
            _ => Fit::Alone,
        }
    }

    pub(crate) fn note_failed_round(&mut self) {
        self.failed_rounds += 1;
    }

    /// It has no plan even by itself. The other missions were not to blame, so it returns one by one and holds nobody back.
    pub(crate) fn note_blocked(&mut self) {
        self.failed_rounds = 1;
    }

    /// The dispatcher has given it a robot.
    pub(crate) fn forget_failed_rounds(&mut self) {
        self.failed_rounds = 0;
    }

    pub(crate) fn overruns(&self) -> Overruns {
        self.overruns
    }

    pub(crate) fn has_overrun(&self) -> bool {
        self.overruns > Overruns::NONE
    }

    pub(crate) fn note_overrun(&mut self) {
        self.overruns.0 += 1;
    }

    pub(crate) fn has_planning_setbacks(&self) -> bool {
        self.failed_rounds > 0 || self.has_overrun()
    }

    /// A round with it has found a plan.
    pub(crate) fn forget_planning_setbacks(&mut self) {
        (self.failed_rounds, self.overruns) = (0, Overruns::NONE);
    }

    pub(crate) fn may_be_released(&self) -> bool {
        self.releases < MOST_RELEASES
    }

    pub(crate) fn note_release(&mut self) {
        self.releases += 1;
    }
}

/// Charge.
impl Retry {
    pub(crate) fn note_out_of_range(&mut self) {
        self.is_out_of_range = true;
    }

    pub(crate) fn after_draining_plan(&mut self) -> AfterDrainingPlan {
        self.draining_plans += 1;
        if self.draining_plans < MOST_DRAINING_PLANS {
            return AfterDrainingPlan::NewPlan;
        }
        self.forget_charge();
        AfterDrainingPlan::Wait
    }

    /// Whether it gets new jobs at once, so as to use another charger than the dead one.
    pub(crate) fn may_try_other_charger(&self) -> bool {
        self.detours < MOST_DETOURS
    }

    pub(crate) fn note_other_charger(&mut self) {
        self.detours += 1;
    }

    /// Its whole plan has been handed out, or it has to wait for other circumstances.
    pub(crate) fn forget_charge(&mut self) {
        (self.draining_plans, self.is_out_of_range) = (0, false);
    }

    /// What its next whole plan has to leave the robots. A charger that has failed is waited for, and no reason to count on the
    /// model's drain.
    pub(crate) fn thrift(&self, do_all_chargers_work: bool) -> Thrift {
        match (self.is_out_of_range, self.draining_plans) {
            (true, 1..) if do_all_chargers_work => Thrift::ModelsReserve,
            (false, count) if count < PLANS_AT_WORKING_LEVEL => Thrift::WorkingLevel,
            _ => Thrift::Reserve,
        }
    }
}

/// Searches that have given up. That proves nothing: other robots may only have been in the way, and the dispatcher gets through
/// crowds in which a planner gives up.
impl Retry {
    pub(crate) fn schedule(&mut self, now: Tick, steps_ended: u64) {
        self.searches += 1;
        self.pending = Some((now, steps_ended));
    }

    pub fn cancel(&mut self) {
        self.pending = None;
    }

    pub(crate) fn note_failed_bids(&mut self, generation: u64) {
        self.bid_in = Some(generation);
    }

    pub(crate) fn may_return_to_bids(&self, generation: u64) -> bool {
        self.bid_in != Some(generation) && self.returns < MOST_RETURNS
    }

    pub(crate) fn note_return_to_bids(&mut self, generation: u64) {
        self.bid_in = Some(generation);
        self.returns += 1;
    }

    /// Without a step in between, the search would only end as before.
    pub(crate) fn is_due(&self, now: Tick, steps_ended: u64, is_team_idle: bool) -> bool {
        let Some((then, steps_then)) = self.pending else { return false };
        let is_prompt = is_team_idle && self.searches <= PROMPT_TRIES;
        steps_ended > steps_then && (is_prompt || then.after_ms(PAUSE_MS * u64::from(self.searches)) <= now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_strongest_approach_begins_anew_only_a_few_times() {
        let company = Company { has_others: true, shares_machines: false };
        let ladder = std::iter::successors(Some(Approach::Bids), |it| it.stronger(company, false));
        assert!(ladder.eq([Approach::Bids, Approach::PlannedWork, Approach::WholePlan]));
        assert_eq!(std::iter::successors(Tries::default().restarted(), |it| it.restarted()).count(), 3);
    }

    #[test]
    fn only_a_job_beyond_every_battery_does_without_the_drain_factor() {
        let mut retry = Retry::default();
        for _ in 1..MOST_DRAINING_PLANS {
            assert_eq!(retry.after_draining_plan(), AfterDrainingPlan::NewPlan);
        }
        assert_eq!(retry.thrift(true), Thrift::Reserve);
        retry.note_out_of_range();
        assert_eq!([true, false].map(|works| retry.thrift(works)), [Thrift::ModelsReserve, Thrift::Reserve]);
    }

    #[test]
    fn a_mission_that_keeps_failing_in_rounds_gets_the_team_until_it_is_blocked() {
        let mut retry = Retry::default();
        for fit in [Fit::WithOthers, Fit::OneByOne, Fit::OneByOne, Fit::Alone] {
            assert_eq!(retry.fit(), fit);
            retry.note_failed_round();
        }
        retry.note_blocked();
        assert_eq!(retry.fit(), Fit::OneByOne);
    }

    #[test]
    fn failed_steps_count_across_a_restart() {
        let mut retry = Retry::default();
        for _ in 1..MOST_FAILED_STEPS {
            assert_eq!(retry.after_failed_step(), AfterFailedStep::NewPlan);
        }
        let decision = Retry::restored(retry.journalled()).after_failed_step();
        assert_eq!(decision, AfterFailedStep::GiveUp { failed_steps: MOST_FAILED_STEPS });
    }

    #[test]
    fn a_retry_needs_a_step_and_either_an_idle_team_or_a_pause() {
        let (mut retry, later) = (Retry::default(), Tick(0).after_ms(PAUSE_MS));
        retry.schedule(Tick(0), 5);
        assert!(!retry.is_due(later, 5, true));
        assert!(!retry.is_due(Tick(0), 6, false));
        assert!(retry.is_due(Tick(0), 6, true) && retry.is_due(later, 6, false));
        retry.cancel();
        assert!(!retry.is_due(later, 6, true));
    }

    #[test]
    fn bids_get_another_turn_only_in_new_circumstances_and_only_a_few_times() {
        let mut retry = Retry::default();
        retry.note_failed_bids(0);
        for generation in 1..=u64::from(MOST_RETURNS) {
            assert!(!retry.may_return_to_bids(generation - 1) && retry.may_return_to_bids(generation));
            retry.note_return_to_bids(generation);
        }
        assert!(!retry.may_return_to_bids(99));
    }

    #[test]
    fn a_search_that_keeps_giving_up_waits_ever_longer() {
        let mut retry = Retry::default();
        (0..=PROMPT_TRIES).for_each(|_| retry.schedule(Tick(0), 0));
        let after = |pauses: u32| Tick(0).after_ms(PAUSE_MS * u64::from(pauses));
        assert!(!retry.is_due(after(PROMPT_TRIES), 1, true));
        assert!(retry.is_due(after(PROMPT_TRIES + 1), 1, true));
    }
}
