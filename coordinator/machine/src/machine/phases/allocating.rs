//! What is auctioned, and what becomes of the result.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_lm::Rejection;
use lamma_pddl::ast::Condition;
use lamma_planner::WorldState;
use lamma_planning::auction::{KeptStep, Planned, Request, Scope};
use lamma_planning::mission::Mission;
use lamma_planning::mission::bans::{Ban, forbidden_steps};
use lamma_planning::mission::result::{DeviationCode, OutcomeKind};
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::allocation::{Allocation, Cut, NoAllocation};
use lamma_planning::plan::given::GIVEN;
use lamma_planning::plan::left_out::refusal;
use lamma_protocol::message::EventKind;
use lamma_protocol::record::Entry;

use crate::baselines::combiner::combined_without_model;
use crate::language::question::Question;
use crate::machine::Coordinator;
use crate::machine::phase::Phase;
use crate::machine::state::ConstraintOutcome;

/// What is kept back from the time limit to carry the plan out and to report it: a second, or half of what is left.
const RESERVE: Duration = Duration::from_secs(1);
/// Reasons in the outcome; the events have all of them.
const MOST_REASONS: usize = 5;

impl Coordinator {
    pub(crate) fn allocate(&mut self) {
        let Some(state) = self.mission.understanding.as_ref().and_then(|_| self.expected_state()) else {
            return;
        };
        let is_at_start = self.mission.first_plan.is_none() && self.fleet.policy.plans_by_itself;
        if let Some(why) = is_at_start.then(|| self.constraint_outcome().broken).flatten() {
            return self.finish(OutcomeKind::Infeasible, Some(format!("before any step, {why}")));
        }
        let request = self.request(state);
        if !self.due_for_recharge().is_empty() {
            return self.auction_recharges(request);
        }
        if self.has_arrivals() { self.auction_arrivals(request) } else { self.start_auction(request) }
    }

    /// The request for the mission from this state, in a run or in the round of a project.
    pub(crate) fn request(&self, state: WorldState) -> Request {
        let mut subgoals = if self.has_arrivals() { Vec::new() } else { self.subgoals().to_vec() };
        for &s in &self.mission.reached_on_the_way {
            // Reached and left behind before this plan: nothing to do, and nothing waits for it.
            subgoals[s].goal = Condition::TRUE;
            subgoals[s].after.clear();
        }
        for subgoal in subgoals.iter_mut().filter(|subgoal| self.has_lapsed(subgoal)) {
            (subgoal.goal, subgoal.text) = (Condition::TRUE, Condition::TRUE.to_string());
        }
        self.drop_ignored_preferences(&mut subgoals);
        let failing = self.mission.forbidden.iter();
        let failing =
            failing.map(|act| Ban::matching(&act.action, &Vec::from_iter(act.args.iter().map(Some))));
        let left =
            Duration::from_micros(self.mission.began.after_ms(self.config.time_limit_ms).since_us(self.now));
        // A standing team keeps its plans as they are, and a language model would not see the improved one.
        // Under hidden state the next discovery replaces it.
        let improve = self.options.improve
            && self.fleet.view.unknown().is_empty()
            && self.fleet.policy.improves_plans
            && !(self.is_written() || self.config.method.model_combines);
        let ma_pddl = !matches!(self.config.mission, Mission::Divide(_));
        // A discovery may have made other steps better, although the old ones still work.
        let is_repair = self.mission.first_plan.is_some()
            || self.mission.terms.is_some() && !self.mission.kept.is_empty();
        let may_resume = self.continuity().is_some() && is_repair && !self.has_hidden_state();
        let is_kept = |step: &&KeptStep| !step.subgoals.iter().any(|it| self.mission.reopened.contains(it));
        let request = Request {
            timing: self.timing.clone(),
            knowledge: self.fleet.knowledge.clone(),
            available: self.fleet.roster.available(),
            lost: self.fleet.roster.lost().into_iter().map(|agent| agent.index()).collect(),
            now: self.fleet.view.time(),
            uncertainty: self.uncertainty(),
            subgoals,
            jobs: self.jobs().clone(),
            given_up: self.mission.jobs.given_up.keys().copied().collect(),
            bans: self.bans().iter().cloned().chain(failing).collect(),
            constraints: self.active_constraints(&state),
            kept: self.mission.kept.iter().filter(is_kept).cloned().collect(),
            running: self.running_steps(),
            may_resume,
            routed: if may_resume { self.mission.kept.clone() } else { Vec::new() },
            may_withhold: self.fleet.policy.plans_by_itself,
            declined_goals: self.mission.declined_goals.clone(),
            scope: self.scope(),
            rule: self.config.rule,
            cut: if self.config.method.divide { Cut::Parts } else { Cut::Whole },
            ma_pddl,
            expansions: self.config.expansions,
            improvement: improve.then(|| self.config.makespan.clone()),
            effort: self.options.effort,
            spread: self.options.spread,
            recogniser: self.recogniser.clone(),
            time: left - RESERVE.min(left / 2),
            ..Request::new(self.config.team.clone(), state)
        };
        match &self.mission.terms {
            Some(terms) => self.on_terms(terms, request),
            None => self.careful(request),
        }
    }

    fn scope(&self) -> Scope {
        let recovering = self.mission.first_plan.is_some();
        // Every policy plans again for discoveries.
        let follows_fault = !self.has_hidden_state() || !self.mission.faults.is_empty();
        if self.mission.terms.is_some() {
            Scope::BestEffort
        } else if !self.fleet.policy.plans_by_itself || self.is_written() {
            Scope::Everything
        } else if recovering && follows_fault && self.allocates_once() && !self.has_arrivals() {
            Scope::KeptOnly
        } else if self.may_miss_jobs() || self.plans_for_preferences() {
            Scope::BestEffort
        } else {
            Scope::Everything
        }
    }

    /// Whether a plan is carried out that leaves out required jobs.
    fn may_miss_jobs(&self) -> bool {
        self.mission.first_plan.is_some()
            || self.has_arrivals()
            || self.mission.terms.is_some()
            || self.options.best_effort
            || !self.mission.faults.is_empty()
    }

    pub(crate) fn bans(&self) -> &[Ban] {
        self.mission.understanding.as_ref().map_or(&[], |understanding| &understanding.bans)
    }

    /// Then a plan may leave out what it cannot reach. If that is more than preferences, the next is made without them.
    fn plans_for_preferences(&self) -> bool {
        !self.mission.ignores_preferences && self.has_preferences()
    }

    /// Whether the mission has preferences, and all that it requires besides holds.
    fn only_preferences_are_open(&self, state: &WorldState) -> bool {
        let preferring = self.mission.understanding.as_ref().filter(|_| self.has_preferences());
        preferring.is_some_and(|understanding| self.judge(&understanding.goal, state).1)
            && self.are_at_final_places(state)
    }

    /// The names of the preferences that were planned for and are violated.
    pub(crate) fn given_up(&self, outcome: &ConstraintOutcome) -> Vec<String> {
        let violated = self.preferences().iter().filter(|planned| outcome.violated.contains(planned));
        violated.map(|(name, _)| name.to_string()).collect()
    }

    pub(crate) fn auctioned(&mut self, mut planned: Result<Box<Planned>, NoAllocation>) {
        if self.is_recharging() {
            return self.execute_recharges(planned);
        }
        if self.has_arrivals() && planned.as_mut().is_ok_and(|planned| !self.adopt_arrivals(planned)) {
            return self.allocate();
        }
        if self.mission.expects_return && !self.has_method_failed() && self.needs_whole_team(&planned) {
            self.event(EventKind::Note, "the team is waiting for a lost robot to return");
            return self.stand_by();
        }
        if planned.is_err() && self.is_busy() && !self.has_method_failed() {
            return self.wait_for_running_steps("no plan was found that can run alongside them");
        }
        if self.objects_to_model(&planned) {
            return self.allocate();
        }
        let whole = planned.as_ref().is_ok_and(|planned| planned.left_out.is_empty());
        if !whole && self.scope() != Scope::KeptOnly && self.wait_for_absent() {
            return;
        }
        let suffices = |planned: &Planned| {
            self.only_preferences_are_open(&planned.end)
                && self.planned_outcome(&planned.plan).is_none_or(|it| it.broken.or(it.unmet).is_none())
        };
        let is_enough = whole || planned.as_deref().is_ok_and(suffices);
        // Then no required job has given way to an optional one.
        let is_best = |planned: &&Planned| {
            self.has_timed_rewards()
                && (planned.has_chosen || planned.left_out.iter().all(|it| it.is_optional || it.proved))
        };
        let best = planned.as_deref().ok().filter(is_best);
        if let Some(best) = best.filter(|_| !is_enough && !self.may_miss_jobs()) {
            let missed = self.give_up(&best.left_out, &best.end).into_iter().filter(|part| !part.is_optional);
            let missed = Vec::from_iter(missed.map(|part| (part.why, part.proved)));
            let why = refusal(&missed);
            return if missed.iter().any(|(_, proved)| *proved) {
                self.infeasible(&why)
            } else {
                self.unplanned(why)
            };
        }
        // Giving the rewards up is for good, so it is no answer to a deferred job, or while jobs may still be found.
        let is_interim =
            planned.as_ref().is_ok_and(|it| !it.withheld.is_empty() || !self.found_by.is_empty());
        let keeps_rewards = best.is_some()
            || self.has_timed_rewards()
                && (is_interim || self.may_wait_for_arrival() || self.mission.terms.is_some());
        if !is_enough && !keeps_rewards && self.plans_for_preferences() {
            self.event(
                EventKind::Note,
                "no plan was found that satisfies the preferences: planning without them".to_owned(),
            );
            self.give_up_rewards();
            self.mission.ignores_preferences = true;
            return self.allocate();
        }
        if let Ok(planned) = &planned {
            self.mission.ledger.explain(&planned.unrestored);
        }
        let Planned {
            plan,
            end,
            allocation,
            awards,
            origin,
            left_out,
            has_traffic,
            allocator,
            declined,
            withheld,
            ..
        } = match planned {
            Ok(planned) => *planned,
            Err(
                NoAllocation::Infeasible(why) | NoAllocation::NotThisWay(why) | NoAllocation::GaveUp(why),
            ) if self.may_wait_for_arrival() => {
                self.event(
                    EventKind::Note,
                    format!(
                        "no plan was found ({}); planning resumes when the next goal arrives",
                        self.wording().explanation(&why)
                    ),
                );
                return self.stand_by();
            }
            Err(NoAllocation::Infeasible(why)) => return self.infeasible(&why),
            Err(NoAllocation::NotThisWay(why) | NoAllocation::GaveUp(why)) => return self.unplanned(why),
        };
        if let Some(question) = self.replaces_named_robot(&allocation) {
            return self.finish(OutcomeKind::NeedsClarification, Some(question));
        }
        if let Some(subtask) = self.unadvised(&allocation) {
            let was_asked = matches!(self.config.mission, Mission::Divide(None));
            if was_asked && self.options.is_model_alone {
                let why = format!("the language model did not name a robot for \"{subtask}\"");
                return self.finish_without_model(OutcomeKind::GaveUp, why);
            }
            let text = format!("the auction allocated \"{subtask}\", since no model had assigned it a robot");
            self.deviate(DeviationCode::ModelReplaced, text);
        }
        self.mission.reopened.clear();
        self.mission.allowance.has_traffic |= has_traffic;
        awards.into_iter().for_each(|award| self.write(Entry::Awarded(award)));
        allocation.notes.iter().for_each(|note| self.remark(note.clone()));
        if self.is_written() {
            return self.write_as_allocated(allocation);
        }
        let left_out = self.give_up(&left_out, &end);
        self.note_left_out(&left_out, withheld);
        self.mission.expected = if whole { 0 } else { self.facts_reached(&end) };
        self.mission.left_out = left_out;
        let details = &mut self.mission.details.plan;
        let is_given = allocator == GIVEN;
        details.origin = details.origin.max((!is_given).then_some(origin));
        if details.allocator.is_none() {
            let own = &self.options.own_methods;
            details.allocator =
                Some(own.allocator_name().filter(|_| !is_given).unwrap_or_else(|| allocator.to_owned()));
            details.planners.clone_from(&own.planners);
            details.declined = Some(declined);
        }
        if self.config.method.model_combines
            && whole
            && self.timing.is_empty()
            && let Some(job) = self.expected_state().and_then(|state| self.combining_job(state, &allocation))
        {
            let job = self.spawn(job);
            return self.enter(Phase::Combining(job, allocation));
        }
        if self.config.method.model_combines && allocation.packages.len() > 1 {
            let why = "the model can only order plans that have no durations and reach the whole goal in \
                sequence";
            self.deviate(DeviationCode::ModelReplaced, combined_without_model(why));
        }
        self.note_search(&end);
        self.carry_out(plan, &allocation, end, allocation.lower_bound);
        if is_given {
            self.repair_for_absent_robots();
        }
    }

    /// Whether nothing should be done without the absent robots. A part of a mission could break its order or preferences.
    fn needs_whole_team(&self, planned: &Result<Box<Planned>, NoAllocation>) -> bool {
        let mut subgoals = self.mission.understanding.iter().flat_map(|it| &it.subgoals);
        let is_entangled = subgoals.any(|subgoal| !subgoal.after.is_empty())
            || self.plans_for_preferences() && !self.has_timed_rewards();
        planned.as_ref().map_or(true, |planned| is_entangled && !planned.left_out.is_empty())
    }

    /// The question about a first plan in which others do what a robot was named for. The user may have mistaken the
    /// robot or the work. A benchmark has nobody to ask.
    fn replaces_named_robot(&self, allocation: &Allocation) -> Option<String> {
        let is_open = self.mission.first_plan.is_none()
            && self.fleet.policy.plans_by_itself
            && self.fleet.roster.lost().is_empty()
            && self.config.score.is_none()
            && !allocation.notes.is_empty();
        let mut subgoals =
            self.mission.understanding.as_ref().filter(|_| is_open)?.subgoals.iter().enumerate();
        let (_, subgoal) =
            subgoals.find(|(at, it)| !it.meant_for.is_empty() && !allocation.kept_to.contains_key(at))?;
        Some(format!(
            "I found no way for {} to do \"{}\", but other robots can. Name another robot, or none. What should be done?",
            subgoal.meant_for.join(" or "),
            subgoal.text
        ))
    }

    /// A sub-task whose robots the auction has chosen in spite of `--allocator lm`. There is nothing to choose in a team of
    /// one, or for a sub-task without steps.
    fn unadvised(&self, allocation: &Allocation) -> Option<String> {
        if !self.follows_advice() || self.config.team.members.len() == 1 {
            return None;
        }
        let subgoals = &self.mission.understanding.as_ref()?.subgoals;
        let with_steps = allocation
            .packages
            .iter()
            .filter(|package| !package.fallback.as_ref().is_some_and(Vec::is_empty));
        let mut allocated =
            with_steps.flat_map(|package| &package.subgoals).filter_map(|&at| subgoals.get(at));
        allocated.find(|subgoal| subgoal.advice.is_empty()).map(|subgoal| subgoal.text.clone())
    }

    /// How many facts of the understood goal hold.
    pub(crate) fn facts_reached(&self, state: &WorldState) -> usize {
        self.mission
            .understanding
            .as_ref()
            .map_or(0, |understanding| self.judge(&understanding.goal, state).0.reached)
    }

    /// The reachable part is done: the outcome is that of the rest.
    pub(crate) fn finish_in_part(&mut self) {
        if self.only_preferences_are_open(&self.final_state()) && self.constraint_outcome().unmet.is_none() {
            return self.succeed();
        }
        let left_out = Vec::from_iter(self.mission.left_out.iter().filter(|part| !part.is_optional));
        let kind = match self.scope() {
            _ if left_out.iter().any(|part| part.proved) => OutcomeKind::Infeasible,
            Scope::KeptOnly => OutcomeKind::GoalNotReached,
            _ if self.has_arrivals() && self.drops_faulted_jobs() => OutcomeKind::GoalNotReached,
            Scope::Everything | Scope::BestEffort => OutcomeKind::GaveUp,
        };
        let mut told = BTreeSet::new();
        let mut reasons = Vec::from_iter(
            left_out.iter().filter(|part| told.insert(&part.why)).map(|part| part.why.clone()),
        );
        if reasons.len() > MOST_REASONS {
            let rest = reasons.split_off(MOST_REASONS).len();
            reasons.push(format!("and {rest} more"));
        }
        let prefix = if self.only_lost_goals_are_open() {
            "all work is done except a goal that belongs to a lost robot: "
        } else {
            ""
        };
        self.finish_without_goal(kind, &format!("{prefix}{}", reasons.join("; ")));
    }

    fn only_lost_goals_are_open(&self) -> bool {
        let Some(understanding) = &self.mission.understanding else { return false };
        let lost: Vec<String> =
            self.fleet.roster.lost().into_iter().map(|agent| self.name_of(agent)).collect();
        let missing = self.judge(&understanding.goal, &self.final_state()).0.missing;
        let names_lost = |fact: &String| {
            fact.split([' ', '(', ')']).any(|word| lost.iter().any(|name| name.eq_ignore_ascii_case(word)))
        };
        !missing.is_empty() && missing.iter().all(names_lost)
    }

    /// Proved out of reach: who read the instruction may have misread it, or somebody who is gone is missing.
    pub(crate) fn infeasible(&mut self, why: &str) {
        let is_chosen = self.mission.details.understood.reading.is_some();
        if is_chosen || !self.ask_again("out of reach", &Rejection::Goals.encode(why)) {
            self.finish_without_goal(OutcomeKind::Infeasible, why);
        }
    }

    /// No plan was found. If the language model has chosen the robots, it may choose others.
    fn unplanned(&mut self, why: String) {
        let tries = self.mission.refined;
        let is_allocated =
            self.mission.understanding.as_ref().is_some_and(|it| self.may_reallocate(it, tries));
        // The model may take half of the time limit.
        let has_time = self.now < self.mission.began.after_ms(self.config.time_limit_ms / 2);
        if is_allocated && !has_time {
            self.deviate(DeviationCode::CutShort, "no time was left to ask the model to reassign robots");
        }
        let may_ask = is_allocated && has_time && self.fleet.policy.plans_by_itself;
        if !(may_ask && self.ask_again("no plan", &Rejection::Allocation.encode(&why))) {
            self.finish(OutcomeKind::GaveUp, Some(why));
        }
    }

    /// Whether the language model has chosen a mission's robots, and may be asked once more after so many tries.
    pub(crate) fn may_reallocate(&self, mission: &MissionSpec, tries: u32) -> bool {
        self.follows_advice()
            && tries < self.config.method.refinements
            && mission.subgoals.iter().any(|subgoal| subgoal.advice != subgoal.meant_for)
    }

    /// Sends an answer back to the model, unless work on it has begun.
    fn ask_again(&mut self, what: &str, why: &str) -> bool {
        let untouched = self.mission.history.is_empty() && self.fleet.roster.lost().is_empty();
        let read = matches!(self.config.mission, Mission::Divide(None));
        let is_open = read && untouched && self.mission.refined < self.config.method.refinements;
        let Some(facts) = self.fleet.view.state().filter(|_| is_open) else { return false };
        self.mission.refined += 1;
        self.event(EventKind::Note, format!("{what}; asking the language model again: {why}"));
        let job = self.spawn(Question::UnderstandAnew { facts, why: why.to_owned() });
        self.enter(Phase::Decomposing(job));
        true
    }

    fn finish_without_goal(&mut self, kind: OutcomeKind, why: &str) {
        let lost: Vec<String> = self
            .fleet
            .roster
            .lost()
            .into_iter()
            .filter(|&agent| !self.fleet.roster.is_further_channel(agent))
            .filter_map(|a| self.fleet.roster.lost_reason(a).map(|r| format!("{} {r}", self.name_of(a))))
            .collect();
        let lost = if lost.is_empty() { String::new() } else { format!(" ({})", lost.join("; ")) };
        let mut reason = self.wording().explanation(why) + &lost;
        // The auction's reason names the invariants.
        let deadlines = self.bans().iter().filter(|ban| ban.is_deadline()).map(Ban::to_string).collect();
        let forbidden = forbidden_steps(self.bans(), &self.config.team.domain);
        for (what, texts) in [("forbidden", forbidden), ("deadline", deadlines)] {
            if !texts.is_empty() {
                reason += &format!(" ({what}: {})", Vec::from_iter(texts).join(", "));
            }
        }
        // Other steps before the goal was known might have left it within reach.
        if kind == OutcomeKind::Infeasible && self.has_arrivals() {
            return self.finish(OutcomeKind::GaveUp, Some(reason));
        }
        // With luck, steps that were shorter than planned might have kept a deadline.
        if kind == OutcomeKind::Infeasible && self.options.spread > 0.0 && !self.timing.literals.is_empty() {
            return self.finish(OutcomeKind::GaveUp, Some(format!("with the planned durations: {reason}")));
        }
        if kind == OutcomeKind::Infeasible && self.timing.has_detours && !self.timing.literals.is_empty() {
            return self
                .finish(OutcomeKind::GaveUp, Some(format!("with the detours of a large site: {reason}")));
        }
        if kind != OutcomeKind::Infeasible || !self.reconsider(&reason) {
            self.finish(kind, Some(reason));
        }
    }
}
