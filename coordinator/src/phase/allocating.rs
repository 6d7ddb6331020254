//! Who does what.

use std::collections::BTreeSet;

use crate::allocation::{AllocateInput, Allocation, NoAllocation};
use crate::bans::{Ban, as_planned};
use crate::combine::world_state;
use crate::job::CoordinatorJob;
use crate::machine::Coordinator;
use crate::merge::Merger;
use crate::mission::Mission;
use crate::phase::{Phase, Round};
use crate::result::OutcomeKind;
use lamma_pddl::ast::GroundAtom;
use lamma_protocol::message::EventKind;

impl Coordinator {
    pub(crate) fn allocate(&mut self) {
        let (Some(understanding), Some(facts)) = (&self.mission.understanding, self.planned_from()) else {
            return;
        };
        let mut subgoals = understanding.subgoals.clone();
        for &s in &self.mission.reached_on_the_way {
            // Reached and left behind before this plan: nothing to do, and nothing waits for it.
            subgoals[s].goal = lamma_pddl::ast::Condition::TRUE;
            subgoals[s].after.clear();
        }
        let input = AllocateInput {
            cut: self.mission.cut,
            rule: self.config.rule,
            team: self.config.team.clone(),
            available: self.fleet.roster.available(),
            facts,
            subgoals,
            excluded: self.mission.excluded.clone(),
            final_goal: understanding.final_goal(),
            expansions: self.config.expansions,
        };
        let job = self.spawn(CoordinatorJob::Allocate(Box::new(input)));
        self.enter(Phase::Allocating(job));
    }

    /// The world as plans are made from it: without what the person has forbidden.
    pub(crate) fn planned_from(&self) -> Option<BTreeSet<GroundAtom>> {
        Some(as_planned(self.expected_state()?.facts, self.bans()))
    }

    pub(crate) fn bans(&self) -> &[Ban] {
        self.mission.understanding.as_ref().map_or(&[], |understanding| &understanding.bans)
    }

    pub(crate) fn allocated(&mut self, allocation: Result<Allocation, NoAllocation>) {
        let allocation = match allocation {
            Ok(allocation) => allocation,
            Err(NoAllocation::Infeasible(why)) => return self.infeasible(&why),
            Err(NoAllocation::NotThisWay(why)) => return self.coarsen(OutcomeKind::GaveUp, why),
            Err(NoAllocation::GaveUp(why)) => return self.coarsen(OutcomeKind::GaveUp, why),
        };
        self.write_awards(&allocation);
        let Some(facts) = self.planned_from() else { return };
        self.mission.lower_bound.get_or_insert(allocation.lower_bound);
        for note in &allocation.notes {
            self.remark(note.clone());
        }
        if self.is_written() {
            return self.write_as_allocated(allocation);
        }
        let merger = Merger::new(world_state(&facts));
        let round = Round::new(allocation, merger, self.outbox.directives.agents());
        self.enter(Phase::Planning(Box::new(round)));
    }

    /// Proved out of reach: who read the instruction may have misread it, or somebody who is gone is missing.
    pub(crate) fn infeasible(&mut self, why: &str) {
        if self.wait_for_absent() {
            return;
        }
        let untouched = self.mission.history.is_empty() && self.fleet.roster.lost().is_empty();
        let read = matches!(self.config.mission, Mission::Divide(None));
        if read && untouched && self.mission.refined < self.config.method.refinements {
            let Some(facts) = self.fleet.view.state() else { return };
            self.mission.refined += 1;
            self.event(EventKind::Note, format!("out of reach, asks the language model again: {why}"));
            let job = self.spawn(CoordinatorJob::UnderstandAnew { facts, why: why.to_owned() });
            return self.enter(Phase::Decomposing(job));
        }
        let lost: Vec<String> = self
            .fleet
            .roster
            .lost()
            .into_iter()
            .filter_map(|a| self.fleet.roster.lost_reason(a).map(|r| format!("{} {r}", self.name_of(a))))
            .collect();
        let lost = if lost.is_empty() { String::new() } else { format!(" ({})", lost.join("; ")) };
        let forbidden: BTreeSet<String> = self.bans().iter().map(ToString::to_string).collect();
        let forbidden = if forbidden.is_empty() {
            String::new()
        } else {
            format!(" (forbidden: {})", forbidden.into_iter().collect::<Vec<_>>().join(", "))
        };
        self.finish(OutcomeKind::Infeasible, Some(format!("{why}{lost}{forbidden}")));
    }
}
