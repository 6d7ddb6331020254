//! Turns the auction's final plan into its result, [`Planned`]: who has won each lot and why, and after which steps
//! each sub-goal counts as reached. The pipeline calls it after the improvers.
//!
//! A *lot* is one job's part of the goal. A *package* is a run of one robot's steps that serve the same lots.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_planner::{GroundAct, WorldState};
use lamma_protocol::StepIndex;

use crate::allocators::report::Report;
use crate::bidding::market::Market;
use crate::jobs::Cause;
use crate::mission::result::{Declined, Origin};
use crate::plan::Plan;
use crate::plan::allocation::{Allocation, AllocationRule, PackageSpec};
use crate::plan::award::{Award, MODELS_CHOICE};
use crate::plan::inability;
use crate::plan::left_out::LeftOut;
use crate::plan::lots::Lot;
use crate::plan::request::Planned;
use crate::plan::team_plan::{PackageEnd, TeamPlan, ground_act};

impl Market<'_> {
    pub fn explain(&self, plan: Plan, report: &Report, declined: Vec<Declined>) -> Planned {
        let mut steps_of: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (at, lots) in plan.trace.serves.iter().enumerate() {
            lots.iter().for_each(|&lot| steps_of.entry(lot).or_default().push(at));
        }
        let (mut awards, mut told) = (Vec::new(), Vec::new());
        let mut is_by_model = false;
        for (lot, steps) in steps_of {
            let (record, subgoal) = (&self.bid_records[lot], self.task.lots[lot].subgoal);
            if record.winners.is_empty()
                && (plan.origin == Origin::Robots || self.request.replanning.is_some())
            {
                // Kept from the last plan.
                continue;
            }
            let acts = Vec::from_iter(steps.iter().map(|&at| plan.steps[at].action.act.clone()));
            let members = self.workers(&plan, lot, &steps);
            let refusals = record.refusals.iter().filter(|(member, _)| !members.contains(member));
            let unable = Vec::from_iter(refusals.map(|(member, why)| {
                inability::explain(self.model, *member, &self.task.lots[lot].goal, &acts, why)
            }));
            for &winner in &members {
                let award = Award {
                    subgoal,
                    goal: self.task.lots[lot].goal.clone(),
                    winner,
                    named: self.task.named.get(&subgoal).is_some_and(|named| named.contains(&winner)),
                    bids: record.bids.iter().map(|(&member, bid)| (member, bid.1.ceil() as u64)).collect(),
                    unable: unable.clone(),
                };
                let mut entry = award.tell(&self.model.team, &self.request.subgoals[subgoal].id);
                let has_crew = |act: &&GroundAct| self.model.members_in(&act.args).nth(1).is_some();
                let is_in_crew =
                    acts.iter().filter(has_crew).any(|act| act.args.contains(self.model.name(winner)));
                if let Some(why) =
                    self.why(lot, winner, &members, is_in_crew, plan.origin).filter(|_| !award.named)
                {
                    entry.why = why.into();
                }
                is_by_model |= !award.named && self.is_models_choice(lot, winner);
                told.push(entry);
                awards.push(award);
            }
        }
        let unused_metric = self.model.unused_metric.as_ref().filter(|_| self.request.kept.is_empty());
        let unused_metric = unused_metric.map(|why| {
            format!("the metric cannot be optimised, since {why}: the makespan is minimised instead")
        });
        let allocation = Allocation {
            packages: self.packages(&plan),
            // A short plan is not what a metric asks for, so nothing is claimed of its length.
            lower_bound: if self.model.unused_metric.is_some() { 0.0 } else { plan.bound },
            awards,
            kept_to: self.task.named.clone(),
            notes: self.task.notes.iter().cloned().chain(unused_metric).collect(),
        };
        let ends = self.ends(&plan);
        let Plan { schedule, end, origin, .. } = plan;
        let plan = TeamPlan { ends, ..schedule };
        let left_out =
            self.task.left_out.iter().map(|(&lot, part)| self.completed(lot, part, &end)).collect();
        let withheld = |&lot: &usize| Some((self.task.lots[lot].goal.clone(), self.withheld(lot)?));
        Planned {
            withheld: self.task.left_out.keys().filter_map(withheld).collect(),
            plan,
            end,
            allocation,
            awards: told,
            is_by_model,
            origin,
            left_out,
            has_chosen: report.has_chosen,
            relays: report.schedule.iter().flat_map(|it| it.relays.iter().cloned()).collect(),
            unrestored: Vec::new(),
            has_traffic: report.has_traffic,
            allocator: report.allocator,
            declined,
        }
    }

    /// A lot that is left out, with a cause for each of its facts that the plan misses.
    fn completed(&self, lot: usize, part: &LeftOut, end: &WorldState) -> LeftOut {
        let (lot, interpreter) = (&self.task.lots[lot], &self.model.interpreter);
        let mut facts = part.facts.clone();
        // The cause of a lot whose facts have their own is that of the first, and says nothing about the others.
        let common = if facts.is_empty() { part.cause.clone() } else { Cause::NoPlan };
        for goal in
            lot.goal.conjuncts().into_iter().filter(|goal| part.facts.iter().all(|(own, _)| own != *goal))
        {
            if !interpreter.ground_condition(goal).is_ok_and(|ground| interpreter.holds(end, &ground)) {
                facts.push((goal.clone(), common.clone()));
            }
        }
        let mut completed = LeftOut {
            facts,
            name: self.task.job_name(lot),
            subgoal: self.request.subgoals[lot.subgoal].id.clone(),
            is_optional: self.task.worth(lot).is_optional,
            ..part.clone()
        };
        if let Some(cause) = self.task.missed_final_place(lot).filter(|_| part.cause != Cause::NotReplanned) {
            completed.set_cause(&cause);
        }
        completed
    }

    /// Who does a lot: whole crews, but no robot that only drives out of the way.
    fn workers(&self, plan: &Plan, lot: usize, steps: &[usize]) -> BTreeSet<usize> {
        let achieves = |at: &usize| plan.trace.achievers[lot].as_ref().is_some_and(|all| all.contains(at));
        let mut workers = BTreeSet::new();
        for at in steps {
            let act = &plan.steps[*at].action.act;
            if achieves(at) || !self.model.is_move(act) {
                workers.insert(plan.steps[*at].agent);
                workers.extend(self.model.members_in(&act.args));
            }
        }
        if workers.is_empty() { steps.iter().map(|&at| plan.steps[at].agent).collect() } else { workers }
    }

    /// Why a member works on a lot. `None` if comparing the bids explains the award.
    fn why(
        &self,
        lot: usize,
        member: usize,
        members: &BTreeSet<usize>,
        is_in_crew: bool,
        origin: Origin,
    ) -> Option<&'static str> {
        let record = &self.bid_records[lot];
        let all_asked = record.bids.len() + record.refusals.len() >= self.request.available.len();
        Some(match origin {
            _ if self.exchange.holders(&self.task.lots[lot]).is_some_and(|it| it.contains(&member)) => {
                "it keeps the job from the last plan"
            }
            _ if self.is_models_choice(lot, member) => MODELS_CHOICE,
            _ if self.assignee(lot) == Some(member) => "the custom allocator assigned it to this robot",
            Origin::Robots | Origin::Joint | Origin::Improved if record.winners.contains(&member) => {
                if record.has_crew {
                    "the job needs a crew, and this choice of robots lets the team finish earliest"
                } else if record.winners.len() > 1 && members.len() > 1 {
                    "the job is split at a handover between robots, and this robot does one part"
                } else if !self.model.objective.is_makespan() {
                    "according to the bids and distances, this assignment minimises the metric"
                } else if all_asked && record.bids.contains_key(&member) {
                    return None;
                } else {
                    "according to the bids and estimated distances, this lets the team finish earliest"
                }
            }
            _ if is_in_crew => "it is a member of a crew that this job needs",
            Origin::Robots => "its plan for another sub-task contributes to this one",
            Origin::Improved if !self.model.objective.is_makespan() => {
                "the coordinator found a plan with a better metric value than the bids, and this is the \
                 robot's part of it"
            }
            Origin::Improved => {
                "the coordinator found a shorter plan than the bids, and this is the robot's part of it"
            }
            Origin::Joint => {
                "the robots were planned jointly, and this is the robot's part of the joint plan"
            }
        })
    }

    /// Robots that the instruction names are in the model's answer too, but are not its choice.
    fn is_models_choice(&self, lot: usize, member: usize) -> bool {
        let subgoal = &self.request.subgoals[self.task.lots[lot].subgoal];
        let robot = &self.model.team.members[member];
        if self.request.asks_model() {
            return self.assignee(lot) == Some(member);
        }
        self.request.rule == AllocationRule::AsAdvised
            && robot.is_one_of(&subgoal.advice)
            && !robot.is_one_of(&subgoal.meant_for)
    }

    fn subgoals_of(&self, lots: &BTreeSet<usize>) -> Vec<usize> {
        Vec::from_iter(lots.iter().map(|&lot| self.task.lots[lot].subgoal).collect::<BTreeSet<_>>())
    }

    /// Where each package ends. Each step of the equipment is a package of its own.
    fn ends(&self, Plan { steps, trace, schedule, .. }: &Plan) -> Vec<PackageEnd> {
        let team = &self.model.team;
        let mut own: BTreeMap<usize, Vec<&BTreeSet<usize>>> = BTreeMap::new();
        let mut of_equipment: BTreeMap<&GroundAct, VecDeque<&BTreeSet<usize>>> = BTreeMap::new();
        for (step, lots) in steps.iter().zip(&trace.serves) {
            match team.is_equipment_action(&step.action.act.action) {
                true => of_equipment.entry(&step.action.act).or_default().push_back(lots),
                false => own.entry(step.agent).or_default().push(lots),
            }
        }
        let mut ends = Vec::new();
        for step in schedule.timeline.iter().filter(|step| team.is_channel(step.member)) {
            let lots = of_equipment.get_mut(&ground_act(&step.act)).and_then(VecDeque::pop_front);
            let subgoals = lots.map(|lots| self.subgoals_of(lots)).unwrap_or_default();
            ends.push(PackageEnd {
                subgoals,
                member: step.member,
                done: step.index.next(),
                ..PackageEnd::default()
            });
        }
        for (member, served) in own {
            let mut done = StepIndex(0);
            for job in served.chunk_by(|a, b| a == b) {
                done.0 += job.len() as u32;
                ends.push(PackageEnd {
                    subgoals: self.subgoals_of(job[0]),
                    member,
                    done,
                    ..PackageEnd::default()
                });
            }
        }
        // The work for an intermediate goal is over once all its packages have ended. So a goal that takes no step needs
        // an empty package, and a goal that is left out needs a package that never ends.
        for (index, subgoal) in self.request.subgoals.iter().enumerate().filter(|(_, s)| !s.lasting) {
            let never = self.task.left_out.keys().any(|&lot| self.task.lots[lot].subgoal == index);
            let earlier = ends.iter().filter(|end| end.subgoals.iter().any(|s| subgoal.after.contains(s)));
            let waits = earlier
                .map(|end| (end.member, end.done))
                .chain([(0, StepIndex(if never { u32::MAX } else { 0 }))]);
            let waits: BTreeSet<_> = waits.collect();
            if never || !ends.iter().any(|end| end.subgoals.contains(&index)) {
                ends.extend(waits.into_iter().map(|(member, done)| PackageEnd {
                    subgoals: vec![index],
                    member,
                    done,
                    idle: true,
                    restores: None,
                }));
            }
        }
        ends
    }

    /// The plan as a sequence of single robots' plans.
    fn packages(&self, Plan { steps, trace, .. }: &Plan) -> Vec<PackageSpec> {
        let mut packages: Vec<PackageSpec> = Vec::new();
        let mut serving: Vec<Vec<usize>> = vec![Vec::new(); self.request.subgoals.len()];
        let all: Vec<usize> = (0..steps.len()).collect();
        for run in
            all.chunk_by(|&a, &b| steps[a].agent == steps[b].agent && trace.serves[a] == trace.serves[b])
        {
            let lots = &trace.serves[run[0]];
            let achieved = |lot: &&usize| trace.achievers[**lot].iter().flatten().last() == run.last();
            let subgoals = self.subgoals_of(lots);
            let earlier = subgoals.iter().flat_map(|&s| &self.request.subgoals[s].after);
            let asked = BTreeSet::from_iter(earlier.flat_map(|&s| &serving[s]).copied());
            let asked_after = Vec::from_iter(asked);
            subgoals.iter().for_each(|&s| serving[s].push(packages.len()));
            let previous = packages.len().checked_sub(1).filter(|previous| !asked_after.contains(previous));
            packages.push(PackageSpec {
                member: steps[run[0]].agent,
                goal: Lot::all(lots.iter().filter(achieved).map(|&lot| &self.task.lots[lot])).goal,
                after: asked_after.iter().copied().chain(previous).collect(),
                asked_after,
                subgoals,
                fallback: Some(run.iter().map(|&at| steps[at].action.act.clone()).collect()),
            });
        }
        packages
    }
}
