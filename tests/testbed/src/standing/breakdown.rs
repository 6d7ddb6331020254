//! The second part of a simulated standing team's run on a random site: after the first orders are served, something
//! breaks for good, and further orders come. `schedule` drives it, and asks for the verdict at the end.
//!
//! Once the team has come to rest, each order must be done if `lamma solve` can do it without the broken thing, and
//! without what hung steps and those granted behind them hold. `verdict` has the rule for the other orders.

use std::time::Duration;

use lamma_pddl::parse_condition;
use lamma_planner::WorldState;
use lamma_protocol::Tick;
use lamma_standing::{
    Answer, Objective, OpenMissions, Rejection, Request, Standing, State, Submission, Ticket,
};

use super::executors::Executors;
use super::invariants::{Invariant, Violation};
use super::verdict::{Feasibility, Undone};
use crate::sites::{Fault, Order, Reachability, Site, held_by};

const OBSERVE: Ticket = Ticket(5_000);
/// A team is at rest if no step has succeeded for so many microseconds. It is longer than any rest of a robot.
const REST_US: u64 = 35_000_000;
/// A failing step is tried again and again, so a team may never be at rest. It passes as soon as it is right in a pause of so
/// many microseconds.
const PAUSE_US: u64 = 2_000_000;
/// The counted effort that a team may spend after its last step, for each order, if all that are left are impossible.
const IDLE_EFFORT_PER_ORDER: Duration = Duration::from_secs(1);

pub(super) struct Breakdown<'a> {
    pub fault: Fault,
    site: &'a Site,
    pub orders: Vec<Order>,
    /// A team that takes more steps than this after the fault is taken to go round in circles.
    most_steps: usize,
    begun: Option<Begun>,
    /// What the coordinator has spent since the last step began that succeeds.
    idle_effort: Duration,
}

struct Begun {
    steps_before: usize,
    /// When the last step that succeeds ends.
    busy_until: Tick,
    /// The team has yet to confirm that it knows of the closed lane.
    is_reporting: bool,
    /// The number of steps at the last verdict in a pause.
    judged_at: Option<usize>,
    /// The orders that were not done when it passed in a pause.
    passed: Option<Undone>,
}

impl Begun {
    fn is_in_new_pause(&self, now: Tick, steps: usize) -> bool {
        now > self.busy_until.after_us(PAUSE_US) && self.judged_at != Some(steps)
    }
}

fn id(number: usize) -> String {
    format!("back{number}")
}

impl<'a> Breakdown<'a> {
    pub fn new(site: &'a Site, fault: Fault, most_steps: usize) -> Self {
        Breakdown {
            fault,
            site,
            orders: site.orders_back(),
            most_steps,
            begun: None,
            idle_effort: Duration::ZERO,
        }
    }

    pub fn begin(&mut self, now: Tick, steps: usize, truth: &mut WorldState) {
        if let Fault::Closed(_, lanes) = &self.fault {
            truth.facts.retain(|fact| lanes.iter().all(|lane| lane.atom != *fact));
        }
        let is_reporting = matches!(self.fault, Fault::Closed(..));
        self.begun =
            Some(Begun { steps_before: steps, busy_until: now, is_reporting, judged_at: None, passed: None });
    }

    pub(crate) fn has_begun(&self) -> bool {
        self.begun.is_some()
    }

    pub(crate) fn is_reporting(&self) -> bool {
        self.begun.as_ref().is_some_and(|begun| begun.is_reporting)
    }

    pub(crate) fn note_effort(&mut self, effort: Duration) {
        self.idle_effort += effort;
    }

    pub(crate) fn note_step(&mut self, ends_at: Tick) {
        self.idle_effort = Duration::ZERO;
        self.begun.iter_mut().for_each(|begun| begun.busy_until = begun.busy_until.max(ends_at));
    }

    pub fn requests(&self, team: &Standing) -> Vec<(Ticket, Request)> {
        if let (Fault::Closed(_, lanes), true) = (&self.fault, self.is_reporting()) {
            let observations = lanes.iter().map(|lane| format!("(not {})", lane.atom)).collect();
            return vec![(OBSERVE, Request::Observe { observations })];
        }
        let is_new =
            |(number, _): &(usize, &Order)| team.missions().all(|it| it.submission.id != id(*number));
        let submit = |(number, order): (usize, &Order)| {
            let goal = Objective::Goal(self.site.goal(number, order));
            (Ticket(0), Request::Submit(Submission::new(id(number), goal)))
        };
        self.orders.iter().enumerate().filter(|_| self.has_begun()).filter(is_new).map(submit).collect()
    }

    pub(crate) fn hear(&mut self, ticket: Ticket, answer: &Result<Answer, Rejection>) {
        if let Some(begun) = self.begun.as_mut().filter(|_| ticket == OBSERVE && answer.is_ok()) {
            begun.is_reporting = false;
        }
    }

    /// Judges a team that has paused with each order done or naming the broken thing, once in each pause.
    pub(crate) fn judge_pause(&mut self, team: &Standing, executors: &Executors, now: Tick, steps: usize) {
        let is_new = |it: &Begun| it.is_in_new_pause(now, steps);
        let is_settled = |number: usize| {
            team.missions().find(|it| it.submission.id == id(number)).is_some_and(|it| {
                it.state == State::Done || self.is_named_in(it.reason.as_deref().unwrap_or_default())
            })
        };
        if self.begun.as_ref().is_some_and(is_new) && (0..self.orders.len()).all(is_settled) {
            let passed = self.judge(team, executors, steps).ok();
            self.begun = self.begun.take().map(|begun| Begun { judged_at: Some(steps), passed, ..begun });
        }
    }

    /// Whether it is time for the verdict.
    pub(crate) fn is_over(&self, team: &Standing, now: Tick, steps: usize) -> bool {
        let Some(begun) = &self.begun else { return false };
        let is_done =
            |number| team.missions().any(|it| it.submission.id == id(number) && it.state == State::Done);
        begun.passed.is_some()
            || now > begun.busy_until.after_us(REST_US)
            || steps - begun.steps_before > self.most_steps
            || (0..self.orders.len()).all(is_done)
    }

    /// Counts the orders that are not done, unless the team is to blame for one.
    pub fn judge(&self, team: &Standing, executors: &Executors, steps: usize) -> Result<Undone, Violation> {
        if let Some(undone) = self.begun.as_ref().and_then(|begun| begun.passed) {
            return Ok(undone);
        }
        let violation = |how: String| Err((Invariant::Finishes, format!("after {:?}: {how}", self.fault)));
        let taken = steps - self.begun.as_ref().map_or(0, |begun| begun.steps_before);
        if taken > self.most_steps {
            return violation(format!("the team is not at rest after {taken} steps"));
        }
        let (mut states, mut unusable) = (vec![executors.truth.state.clone()], Vec::new());
        let mut repaired = [executors.truth.state.clone()];
        match &self.fault {
            Fault::Closed(_, lanes) => repaired[0].facts.extend(lanes.iter().map(|lane| lane.atom.clone())),
            other => unusable.extend(other.names()),
        }
        if let Fault::Hangs(_) = self.fault {
            unusable.extend(executors.open_steps().flat_map(|act| held_by(&act)));
            // A hung step may still end, and take its robot to where a rule counts it.
            states.push(executors.state_after_open_steps());
        }
        let now = Reachability::new(self.site, &states[0], &unusable);
        let mended = Reachability::new(self.site, &repaired[0], &[]);
        let mut undone = Undone::default();
        for number in 0..self.orders.len() {
            let Some(mission) = team.missions().find(|it| it.submission.id == id(number)) else {
                return violation(format!("{} was not accepted", id(number)));
            };
            if mission.state == State::Done {
                continue;
            }
            let reason = mission.reason.as_deref().unwrap_or_default();
            let as_it_is = self.feasibility(team, number, &now, &states, &unusable);
            let after_repair = || self.feasibility(team, number, &mended, &repaired, &[]);
            if let Err(why) = undone.count(as_it_is, self.is_named_in(reason), after_repair) {
                return violation(format!("{} is {:?} ({reason}), {why}", id(number), mission.state));
            }
        }
        if undone.impossible > 0
            && undone.undecided == 0
            && self.idle_effort > IDLE_EFFORT_PER_ORDER * undone.impossible as u32
        {
            return violation(format!(
                "an effort of {:?} for {} impossible orders",
                self.idle_effort, undone.impossible
            ));
        }
        Ok(undone)
    }

    /// Whether an order can be fulfilled from each of the states, of which the first is the present one.
    fn feasibility(
        &self,
        team: &Standing,
        number: usize,
        reachability: &Reachability<'_>,
        states: &[WorldState],
        unusable: &[String],
    ) -> Feasibility {
        let order = &self.orders[number];
        if reachability.refutes(number, order) {
            return Feasibility::Impossible;
        }
        let goal = parse_condition(&self.site.goal(number, order)).expect("the goal parses");
        let plan =
            |state: &WorldState| OpenMissions::of_goal(team, &goal, state.clone(), unusable).planned_steps();
        let plans: Option<Vec<usize>> = states.iter().map(plan).collect();
        plans.map_or(Feasibility::Undecided, |steps| Feasibility::Plan(steps[0]))
    }

    fn is_named_in(&self, reason: &str) -> bool {
        let names = self.fault.names();
        reason.split(|c: char| !c.is_alphanumeric()).any(|word| names.iter().any(|name| name == word))
    }
}

#[cfg(test)]
mod tests {
    use lamma_planning::plan::allocation::AllocationRule;

    use super::*;
    use crate::rng::Rng;
    use crate::scenario::Scenario;

    #[test]
    fn orders_come_after_the_fault_and_the_verdict_after_a_rest_or_too_many_steps() {
        let (site, scenario) = (Site::draw(&mut Rng::new(0)), Scenario::hand_over());
        let team =
            Standing::resume(scenario.new_coordinator(AllocationRule::Shortest, None), [], Tick(0)).unwrap();
        let mut breakdown = Breakdown::new(&site, Fault::OffDuty(0), 100);
        assert!(breakdown.requests(&team).is_empty());
        breakdown.begin(Tick(0), 10, &mut scenario.start());
        assert_eq!(breakdown.requests(&team).len(), site.goals().len());

        breakdown.note_step(Tick(5));
        assert!(!breakdown.is_over(&team, Tick(REST_US + 5), 110));
        assert!(breakdown.is_over(&team, Tick(REST_US + 6), 110));
        assert!(breakdown.is_over(&team, Tick(5), 111));
    }

    #[test]
    fn a_team_is_judged_once_in_each_pause_and_never_while_it_works() {
        let begun = Begun {
            steps_before: 0,
            busy_until: Tick(0),
            is_reporting: false,
            judged_at: Some(3),
            passed: None,
        };
        assert!(begun.is_in_new_pause(Tick(PAUSE_US + 1), 4));
        assert!(!begun.is_in_new_pause(Tick(PAUSE_US + 1), 3));
        assert!(!begun.is_in_new_pause(Tick(PAUSE_US), 4));
    }
}
