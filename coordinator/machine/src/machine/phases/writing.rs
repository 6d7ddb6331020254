//! The coordinator's writing phase, for the baselines: a language model writes the plan, and the robots carry it out as
//! written. A refused step is skipped. Only with `--recovery replan` is the model asked again.

use lamma_lm::Allotted;
use lamma_pddl::ast::Condition;
use lamma_planning::mission::method::Steps;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::plan::allocation::{Allocation, PackageSpec};
use lamma_protocol::AgentId;
use lamma_protocol::message::Refusal;

use crate::baselines::written::{NotWritten, WriteInput, Written, WrittenPlan};
use crate::language::question::Question;
use crate::machine::phase::{Following, Phase};
use crate::machine::{Coordinator, Recovery};

/// How often a plan is written anew, plus once for each lost robot. A model may repeat its own mistake for ever.
const MOST_REWRITES: usize = 5;

impl Coordinator {
    /// Asks the model for the plan: of these sub-tasks, or of the instruction as it is.
    pub(crate) fn write_plan(&mut self, parts: Vec<Allotted>, allocation: Option<Allocation>) {
        let Some(facts) = self.fleet.view.state() else { return };
        let understood = self.mission.understanding.as_ref().map(|u| u.final_goal());
        let scored = self.config.score.as_ref().map(|s| s.joint());
        let input = WriteInput {
            team: self.config.team.clone(),
            available: self.fleet.roster.available(),
            facts,
            check: understood.clone().filter(|_| self.config.method.checked),
            goal: scored.or(understood).unwrap_or(Condition::TRUE),
            parts,
            why: self.mission.first_plan.is_some().then(|| self.why()),
        };
        let job = self.spawn(Question::Write(Box::new(input)));
        self.enter(Phase::Writing(job, allocation));
    }

    /// Asks the model for the plan, with each sub-task given to the robots that the model has named.
    pub(crate) fn write_as_advised(&mut self) {
        let Some(understanding) = &self.mission.understanding else { return };
        let parts: Vec<Allotted> = understanding
            .subgoals
            .iter()
            .map(|s| Allotted { text: s.text.clone(), robots: s.advice.clone() })
            .collect();
        let team = &self.config.team;
        let member = |name: &String| team.members.iter().position(|m| m.name == name.as_str());
        let named = parts.iter().enumerate().flat_map(|(s, part)| {
            part.robots.iter().filter_map(member).map(move |m| PackageSpec {
                member: m,
                goal: Condition::TRUE,
                subgoals: vec![s],
                after: Vec::new(),
                asked_after: Vec::new(),
                fallback: None,
            })
        });
        let allocation = Allocation { packages: named.collect(), ..Allocation::default() };
        self.write_plan(parts, Some(allocation));
    }

    /// Asks the model for the plan, with each sub-task given to the robots that the allocator has chosen.
    pub(crate) fn write_as_allocated(&mut self, allocation: Allocation) {
        let subgoals = self.mission.understanding.as_ref().map_or(&[][..], |u| &u.subgoals);
        let robots = |s| allocation.members_of(s).into_iter().map(|m| self.name_of(AgentId(m as u16)));
        let part = |(s, subgoal): (usize, &lamma_planning::mission::understand::Subgoal)| Allotted {
            text: subgoal.text.clone(),
            robots: robots(s).collect(),
        };
        let parts = subgoals.iter().enumerate().map(part).collect();
        self.write_plan(parts, Some(allocation));
    }

    /// Whether the steps are the model's.
    pub(crate) fn is_written(&self) -> bool {
        self.config.method.steps != Steps::Planned
    }

    /// Whether the model writes a new plan after a fault.
    pub(crate) fn rewrites_plans(&self) -> bool {
        self.is_written() && self.options.recovery == Recovery::Replan
    }

    /// Drops the rest of the written plan, if something has happened that calls for a new one.
    pub(crate) fn drop_disturbed_script(&mut self) {
        let may_ask = (self.mission.rewrites as usize) < MOST_REWRITES + self.fleet.roster.lost().len();
        if self.rewrites_plans()
            && may_ask
            && !self.mission.causes.is_empty()
            && self.mission.written.take().is_some()
        {
            self.mission.rewrites += 1;
            self.recovery(format!("asking the language model again: {}", self.why()));
        }
    }

    /// The model has answered.
    pub(crate) fn plan_written(&mut self, plan: Result<WrittenPlan, NotWritten>) {
        let Phase::Writing(_, allocation) = self.take_phase() else { return };
        match plan {
            Ok(WrittenPlan { script, bound }) => {
                let mut allocation = allocation.unwrap_or_default();
                allocation.lower_bound = f64::from(bound);
                self.mission.written = Some(Written::new(&self.config.team, &script, allocation));
                self.carry_on_written();
            }
            Err(NotWritten::Unusable(why)) => self.finish_without_model(OutcomeKind::GaveUp, why),
            Err(NotWritten::Failed(why)) => self.finish_without_model(OutcomeKind::Error, why),
        }
    }

    /// Carries out the rest of the written plan in the newly opened epoch.
    pub(crate) fn carry_on_written(&mut self) {
        let (Some(written), Some(facts)) = (&self.mission.written, self.fleet.view.state()) else { return };
        let (plan, end) = written.plan(&self.interpreter, &self.fleet.roster.available(), &facts);
        let allocation = written.allocation.clone();
        let bound = allocation.lower_bound;
        if plan.timeline.is_empty() && self.mission.first_plan.is_some() {
            // Everything was tried: the world as it is now is the outcome.
            return self.finish(OutcomeKind::Success, None);
        }
        self.carry_out(plan, &allocation, end, bound);
    }

    /// The refused steps, once every robot is refused, done or waiting for another. Empty until then.
    pub(crate) fn skipped(&self, following: &Following) -> Vec<(AgentId, Refusal)> {
        // Where steps continue, the first refusal stops the clock.
        let frame = self.fleet.view.frame().filter(|_| self.continuity().is_none());
        let Some(frame) = frame.filter(|frame| frame.epoch() == self.fleet.epoch) else {
            return Vec::new();
        };
        let refused = |agent: AgentId| {
            let report = self.fleet.roster.report(agent).filter(|r| r.epoch == self.fleet.epoch);
            report.and_then(|r| r.refused.clone())
        };
        let rests = |agent: AgentId| {
            let next = following.plan.steps[agent.index()].get(frame.progress(agent).index());
            refused(agent).is_some() || next.is_none_or(|step| !step.gates.iter().all(|g| frame.open(*g)))
        };
        if !self.fleet.roster.alive().all(rests) {
            return Vec::new();
        }
        self.fleet.roster.alive().filter_map(|agent| Some((agent, refused(agent)?))).collect()
    }

    /// Leaves these steps out and goes on with the rest.
    pub(crate) fn skip(&mut self, refusals: Vec<(AgentId, Refusal)>) {
        if refusals.is_empty() {
            return;
        }
        for (agent, refusal) in refusals {
            let name = self.name_of(agent);
            let step = self.config.team.describe(&refusal.act);
            self.fault(format!("{name}: {step} was refused and will be skipped: {}", refusal.reason()));
            self.note_refusal(&refusal);
            if let Some(written) = &mut self.mission.written {
                written.skip.insert(agent.index());
            }
        }
        self.begin_epoch();
    }
}
