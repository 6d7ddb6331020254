//! A planner's steps, travel included, as a part of the rolling plan. This serves the missions that jobs cannot express.
//!
//! Such a *whole plan* is appended to the steps that a standing team has committed so far (the *rolling plan*). It is first tried
//! in the *projection*, the state after those steps.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::mission::bans::Ban;
use lamma_planning::team::Team;
use lamma_protocol::message::{Act, Step};
use lamma_structure::Roles;

use super::pending::Kind;
use super::projection::{Projection, Semantics, Trial};

use super::rules::Restraints;

pub struct WholePlan {
    pub mission: u64,
    /// In the order of their starts.
    pub acts: Vec<GroundAct>,
    /// The steps as the planner has scheduled them, each with its member.
    pub steps: Vec<(usize, Step)>,
    /// It only has robots look for what is hidden.
    pub is_search: bool,
    /// The members that its goal names.
    pub named: BTreeSet<usize>,
    pub thrift: Thrift,
}

/// What a whole plan has to leave its robots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Thrift {
    /// The fallback allowance at every step, and the jam margin too at the end.
    WorkingLevel,
    Reserve,
    /// The reserve, if the steps use no more than the model says.
    ModelsReserve,
}

/// How the steps of a whole plan are ordered when it is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ordering {
    /// Each waits for the ends of the earlier ones that it clashes with, like any dispatched step.
    ByFootprint,
    /// As the planner has scheduled them.
    ByTime,
}

/// Why a whole plan is not committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Misfit {
    /// One of its robots cannot be given steps at this moment, or a step of an earlier epoch has to end first.
    NotYet,
    /// A step would break a constraint.
    Breach,
    /// A step is impossible in the projection.
    Outdated,
    /// It would leave this member too little charge.
    Drains(usize),
}

fn members_in(team: &Team, act: &GroundAct) -> Vec<usize> {
    act.args.iter().filter_map(|arg| team.member(arg)).collect()
}

/// What is forbidden to each member.
pub(super) type Bans = BTreeMap<usize, Vec<Ban>>;

pub(super) fn is_banned(team: &Team, bans: &Bans, act: &GroundAct) -> bool {
    let mut own = members_in(team, act).into_iter().filter_map(|member| bans.get(&member)).flatten();
    own.any(|ban| ban.forbids(&Act::new(&act.action, &act.args)))
}

impl WholePlan {
    pub(super) fn members(&self, team: &Team) -> BTreeSet<usize> {
        self.acts.iter().flat_map(|act| members_in(team, act)).collect()
    }

    /// The arguments of all its steps, which include its robots and places.
    pub fn objects(&self) -> impl Iterator<Item = &Name> {
        self.acts.iter().flat_map(|act| &act.args)
    }

    /// Whether it fails even in the state that it was made for, since its steps rely on their times.
    pub fn needs_clock(&self, semantics: Semantics<'_>, state: WorldState, restraints: Restraints) -> bool {
        self.apply(semantics, &mut Projection::new(semantics, state, restraints), &BTreeMap::new()).is_err()
    }

    /// Applies all steps or none.
    ///
    /// The projection takes each step as a whole. So one that needs the end of a step which starts later is put off.
    pub(super) fn apply(
        &self,
        semantics: Semantics<'_>,
        projection: &mut Projection,
        bans: &Bans,
    ) -> Result<Trial, Misfit> {
        let mut trial = Trial::of_whole_plan();
        let mut left = Vec::from_iter(&self.acts);
        while !left.is_empty() {
            // All pending steps may come first.
            let semantics = semantics.after_steps(projection.pending.len() + trial.steps.len() + 1);
            if let Some(due) = projection.rules.next_due() {
                // With durations, only a plan that keeps its times can meet a time bound.
                if !semantics.counts_steps() || due < semantics.now {
                    projection.take_back(trial);
                    return Err(Misfit::Breach);
                }
                trial.note_spare_steps((due - semantics.now) as usize);
            }
            let mut waiting = BTreeSet::new();
            let applied = left.iter().position(|act| {
                let members = members_in(semantics.team, act);
                let is_next = members.iter().all(|member| !waiting.contains(member));
                let is_applied = is_next
                    && !is_banned(semantics.team, bans, act)
                    && semantics
                        .interpreter
                        .instantiate(act)
                        .is_ok_and(|action| projection.attempt(semantics, &mut trial, &action).is_some());
                waiting.extend(members);
                is_applied
            });
            let Some(position) = applied else {
                let misfit = if trial.has_breach { Misfit::Breach } else { Misfit::Outdated };
                projection.take_back(trial);
                return Err(misfit);
            };
            left.remove(position);
        }
        if trial.is_early {
            projection.take_back(trial);
            return Err(Misfit::NotYet);
        }
        Ok(trial)
    }

    /// How each step serves the mission. A robot makes way if it only travels, and the goal does not name it.
    pub(super) fn kinds(&self, team: &Team, roles: &Roles) -> impl Fn(&GroundAct) -> Kind {
        let work = self.acts.iter().filter(|act| roles.is_work(&act.action));
        let mut workers = BTreeSet::from_iter(work.flat_map(|act| members_in(team, act)));
        workers.extend(&self.named);
        move |act| match members_in(team, act).first() {
            _ if roles.is_work(&act.action) => Kind::Work,
            Some(actor) if !workers.is_empty() && !workers.contains(actor) => Kind::MakingWay,
            _ => Kind::Travel,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use lamma_pddl::{Source, Timing, parse_constraint, parse_domain, parse_problem};
    use lamma_planner::timed::TimedInterpreter;
    use lamma_protocol::AgentId;

    use super::*;
    use lamma_planning::team::Member;

    const DOMAIN: &str = "(define (domain d) (:predicates (at ?r ?p) (ward ?p) (inside ?r))
      (:action go :parameters (?r ?from ?to) :precondition (at ?r ?from)
        :effect (and (not (at ?r ?from)) (at ?r ?to)
          (when (ward ?to) (inside ?r)) (when (inside ?r) (not (inside ?r))))))";
    /// The state after `r1` has left the ward.
    const PROBLEM: &str = "(define (problem p) (:domain d) (:objects r1 r2 ward hall dock)
      (:init (ward ward) (at r1 hall) (at r2 hall)) (:goal (and)))";
    const ABOUT_PLACES: &str = "(always (not (and (at r1 ward) (at r2 ward))))";
    const ABOUT_CONDITIONAL_EFFECTS: &str = "(always (not (and (inside r1) (inside r2))))";

    /// Why a robot's move from the hall is not committed under a rule, while `r1` is leaving the ward or has left it.
    fn misfit(rule: &str, is_leaving: bool, robot: &str, to: &str) -> Option<Misfit> {
        let domain = Arc::new(parse_domain(&Source::new("d", DOMAIN)).unwrap().value);
        let problem = parse_problem(&Source::new("p", PROBLEM)).unwrap().value;
        let members = ["r1", "r2"].map(|name| Member { name: Name::new(name), domain: domain.clone() });
        let team = &Team { members: members.into(), domain, objects: problem.objects, ..Team::of_names([]) };
        let (interpreter, timing) = (&team.interpreter().unwrap(), &Timing::default());
        let timed = &TimedInterpreter::new(&team.domain, &team.objects, timing).unwrap();
        let semantics = Semantics { team, timing, interpreter, timed, now: 0.0 };
        let state = interpreter.initial(&problem.init).unwrap();
        let rules = [parse_constraint(rule).unwrap()];
        let restraints = Restraints::default().with_invariants(&rules, semantics.snapshot(&state));
        let mut projection = Projection::new(semantics, state.clone(), restraints);
        let carried = is_leaving.then(|| (AgentId(0), GroundAct::new("go", ["r1", "ward", "hall"])));
        projection.set_carried_steps(semantics, carried.as_slice());

        let acts = vec![GroundAct::new("go", [robot, "hall", to])];
        let plan = WholePlan {
            mission: 0,
            acts,
            steps: Vec::new(),
            is_search: false,
            named: BTreeSet::new(),
            thrift: Thrift::Reserve,
        };
        let misfit = plan.apply(semantics, &mut projection, &Bans::new()).err();
        assert_eq!(projection.state.facts == state.facts, misfit.is_some());
        misfit
    }

    #[test]
    fn a_step_waits_for_one_of_an_earlier_epoch_that_changes_what_the_same_rule_reads() {
        for rule in [ABOUT_PLACES, ABOUT_CONDITIONAL_EFFECTS] {
            assert_eq!(misfit(rule, true, "r2", "ward"), Some(Misfit::NotYet), "{rule}");
            assert_eq!(misfit(rule, false, "r2", "ward"), None, "{rule}");
        }
    }

    #[test]
    fn unrelated_steps_and_those_of_the_same_robot_do_not_wait() {
        assert_eq!(misfit(ABOUT_PLACES, true, "r2", "dock"), None);
        assert_eq!(misfit(ABOUT_PLACES, true, "r1", "ward"), None);
    }
}
