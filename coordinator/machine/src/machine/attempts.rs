//! The coordinator's handling of attempts, the steps that executors carry out: the state that open attempts will lead
//! to, attempts in doubt, actions that keep failing, and how all these weaken a run's outcome.

use lamma_bidding::schema::named_objects;
use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_pddl::durative::Moment;
use lamma_planner::WorldState;
use lamma_planner::timed::TimedInterpreter;
use lamma_planning::mission::result::{Deviation, MemberLoss, OutcomeKind};
use lamma_planning::plan::team_plan::ground_act;
use lamma_planning::team::equipment::Channels;
use lamma_protocol::Stage;
use lamma_protocol::attempt::is_obstructed;
use lamma_protocol::message::Act;
use lamma_protocol::status::Attempt;

use crate::machine::phase::Phase;
use crate::machine::{Coordinator, tally};

/// After this many failures in a row, plans avoid a ground action. A lower limit leads to a detour sooner, even if the
/// fault would have passed.
const FAILURES_TO_AVOID: u32 = 3;
/// If no plan avoids a failing action, it is tried this many times in all before the coordinator gives up.
const FAILURES_TO_GIVE_UP: u32 = 8;
/// Where steps fail at a rate, a long one fails often, and so would any detour. No action is then avoided, and the run
/// gives up after this many failures in a row.
const FAILURES_AT_A_RATE: u32 = 100;

impl Coordinator {
    /// The attempts that are not in doubt: those that run, and those that are granted ahead.
    pub(crate) fn running_attempts(&self) -> impl Iterator<Item = &Attempt> {
        self.fleet.view.status().attempts.iter().map(tally::visit).filter(|attempt| attempt.doubt.is_none())
    }

    /// The state from which this epoch's plan goes on: steps that were carried over from earlier epochs count as done.
    /// Their reservations hold back whatever depends on them.
    pub(crate) fn expected_state(&self) -> Option<WorldState> {
        let mut state = self.fleet.view.world_state(&self.config.team)?;
        for attempt in self.running_attempts().filter(|attempt| attempt.epoch < self.fleet.view.epoch()) {
            // An attempt that an observation has invalidated is being stopped, so a failure to apply it is ignored.
            self.conclude(&mut state, attempt);
        }
        self.conclude_carried_steps(&mut state);
        Some(state)
    }

    /// Applies what is left of an open step; false if it cannot be. A durative one that runs has had its start effects.
    pub(crate) fn conclude(&self, state: &mut WorldState, attempt: &Attempt) -> bool {
        let stage = self.fleet.view.status().stage(attempt);
        if stage == Stage::Void {
            return false;
        }
        if self.timing.durative.iter().all(|action| action.name != attempt.act.action.as_str()) {
            return self.simulate(state, &attempt.act);
        }
        let Some(timed) = self.timed() else { return false };
        let Ok(action) = timed.action(&ground_act(&attempt.act)) else { return false };
        (stage == Stage::Running || timed.apply(state, &action, Moment::Start, attempt.duration).is_ok())
            && timed.advance(state, &[(&action, attempt.duration)], attempt.duration).is_ok()
            && timed.force(state, &action, Moment::End, attempt.duration).is_ok()
    }

    pub(crate) fn timed(&self) -> Option<&TimedInterpreter> {
        let team = &self.config.team;
        self.timed
            .get_or_init(|| TimedInterpreter::new(&team.domain, &team.objects, &self.timing).ok())
            .as_ref()
    }

    /// Whether the arbiter may be holding a step back until the wall clock reaches its time.
    pub(crate) fn awaits_timed_literal(&self) -> bool {
        let (Some(time), Phase::Executing(following)) = (self.fleet.view.status().next_literal, &self.phase)
        else {
            return false;
        };
        let mut last_slots = following.plan.steps.iter().filter_map(|steps| steps.last()?.slot);
        last_slots.any(|slot| (slot.start + slot.duration).units() >= time)
    }

    /// Applies the action, if it is applicable.
    pub(crate) fn simulate(&self, state: &mut WorldState, act: &Act) -> bool {
        let action = self.interpreter.instantiate(&ground_act(act));
        action.is_ok_and(|action| self.interpreter.apply(state, &action).is_ok())
    }

    fn describe_attempt(&self, attempt: &Attempt) -> String {
        format!("attempt {} ({})", attempt.id, self.config.team.describe(&attempt.act))
    }

    fn describe_doubt(&self, attempt: &Attempt) -> Option<String> {
        let why = attempt.doubt.as_ref()?;
        Some(format!("{} is in doubt: {why}", self.describe_attempt(attempt)))
    }

    /// Describes the first of the `wanted` attempts that is in doubt.
    pub(crate) fn doubt(&self, wanted: impl Fn(&Attempt) -> bool) -> Option<String> {
        let attempts = self.fleet.view.status().attempts.iter();
        attempts.filter(|attempt| wanted(attempt)).find_map(|attempt| self.describe_doubt(attempt))
    }

    /// Reports each step of a run as soon as it is in doubt. A standing team shows that in its status.
    pub(crate) fn tell_doubts(&mut self) {
        if !self.fleet.policy.tells_supervisor {
            return;
        }
        let attempts = self.fleet.view.status().attempts.iter();
        let doubts = Vec::from_iter(
            attempts.filter_map(|open| Some((open.id.clone(), open.agent, self.describe_doubt(open)?))),
        );
        for (id, agent, text) in doubts {
            if self.fleet.told_doubts.insert(id) {
                self.add_deviation(Deviation::of_loss(MemberLoss::Silence(self.name_of(agent)), &text));
                self.fault(text);
            }
        }
    }

    /// The executor's step that the team may be waiting for: one in doubt, or else one that runs.
    pub(crate) fn awaited_attempt(&self) -> Option<String> {
        let running = |attempt: &Attempt| format!("{} has not ended", self.describe_attempt(attempt));
        self.doubt(|_| true).or_else(|| self.running_attempts().next().map(running))
    }

    pub(crate) fn count_failure(&mut self, act: Act, reason: &str) {
        self.note_battery(&act, reason);
        let is_at_rate = self.fails_at_rate();
        for act in self.config.team.equivalents(&act) {
            let failures = self.mission.failures.entry(act.to_string()).or_default();
            *failures = (*failures + 1).max(if is_obstructed(reason) { FAILURES_TO_AVOID } else { 0 });
            if *failures >= FAILURES_TO_AVOID && !is_at_rate {
                self.mission.forbidden.insert(act);
            }
        }
    }

    fn fails_at_rate(&self) -> bool {
        self.options.has_failure_rate && self.continuity().is_some()
    }

    /// Why the run gives up, if steps fail at too high a rate.
    pub(crate) fn hopeless_step(&self) -> Option<String> {
        let mut failures = self.mission.failures.iter().filter(|_| self.fails_at_rate());
        let (act, count) = failures.find(|(_, count)| **count >= FAILURES_AT_A_RATE)?;
        Some(format!(
            "{act} has failed {count} times in a row: the failure rate is too high for its duration"
        ))
    }

    /// An action has worked, so its failures are no longer in a row.
    pub(crate) fn note_success(&mut self, act: &Act) {
        if !self.mission.failures.is_empty() {
            for act in self.config.team.equivalents(act) {
                self.mission.failures.remove(&act.to_string());
            }
        }
    }

    /// Where the equipment's next steps can go.
    pub(crate) fn channels(&self) -> Channels {
        let is_busy = |channel: &usize| {
            self.running_attempts().any(|it| it.agent.index() == *channel)
                || self.open_carried_steps().any(|it| it.agent.index() == *channel)
        };
        let (busy, idle) = self.fleet.roster.available_channels().into_iter().partition(is_busy);
        Channels { idle, busy, have_executor: self.fleet.view.status().has_executors }
    }

    /// Called when no plan avoids the failing actions. True if some have tries left: planning then starts again with
    /// them.
    pub(crate) fn retry_avoided(&mut self) -> bool {
        let (forbidden, failures) = (&mut self.mission.forbidden, &self.mission.failures);
        let before = forbidden.len();
        forbidden.retain(|act| failures.get(&act.to_string()) >= Some(&FAILURES_TO_GIVE_UP));
        let retry = forbidden.len() < before;
        if retry {
            self.begin_epoch();
        }
        retry
    }

    /// Why the world state is no evidence for this goal: it names a robot whose vehicle does not confirm that state.
    pub(crate) fn unconfirmed(&self, goal: &Condition) -> Option<String> {
        let is_named = |name: &Name| {
            // Only the ground goal has the objects of quantifiers, and only the written one those of comparisons.
            let ground = self.interpreter.ground_condition(goal);
            named_objects(goal).contains(name)
                || ground.is_ok_and(|it| it.literals().iter().any(|literal| literal.atom.args.contains(name)))
        };
        let has_watches =
            |agent| self.fleet.view.status().readiness.get(agent).is_some_and(|it| !it.watches.is_empty());
        self.fleet.roster.unavailable.iter().filter(|(agent, _)| has_watches(*agent)).find_map(
            |(agent, why)| {
                let name = self.name_of(*agent);
                is_named(&Name::new(&name)).then(|| format!("{name} has not confirmed the goal: {why}"))
            },
        )
    }

    /// A search that left out a failing action, or a robot that is in doubt or not available, proves nothing about the task.
    pub(crate) fn qualify(&self, kind: OutcomeKind, reason: Option<String>) -> (OutcomeKind, Option<String>) {
        // A standing team plans for several missions at once, and judges each by itself.
        let mission = self.mission.understanding.as_ref().filter(|_| self.fleet.policy.gives_result);
        let objection = mission.and_then(|mission| match kind {
            OutcomeKind::Success => self.unconfirmed(&mission.goal.joint()),
            OutcomeKind::Infeasible => mission.unproved(reason.as_deref().unwrap_or_default()),
            _ => None,
        });
        if objection.is_some() {
            return (OutcomeKind::GaveUp, objection);
        }
        let failing =
            || Some(format!("{} keeps failing", self.config.team.describe(self.mission.forbidden.first()?)));
        let unavailable = || {
            let (agent, why) = self.fleet.roster.unavailable.first_key_value()?;
            Some(format!("{} is not available: {why}", self.name_of(*agent)))
        };
        let is_unplanned = matches!(kind, OutcomeKind::Infeasible | OutcomeKind::GaveUp);
        if let Some(cause) = self.lost_equipment().filter(|_| is_unplanned && self.fleet.policy.gives_result)
        {
            return (
                OutcomeKind::GaveUp,
                Some(format!("{cause}; without it: {}", reason.unwrap_or_default())),
            );
        }
        match self.doubt(|_| true).or_else(failing).or_else(unavailable) {
            Some(cause) if kind == OutcomeKind::Infeasible => {
                (OutcomeKind::GaveUp, Some(format!("{cause}; without it: {}", reason.unwrap_or_default())))
            }
            _ => (kind, reason),
        }
    }
}
