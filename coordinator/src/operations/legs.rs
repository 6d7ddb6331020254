//! Work steps of several robots as jobs for the dispatcher: one *leg* for each run of steps that one robot sees through.
//!
//! A robot that does not move may act within the leg of one that does, as an arm that loads a carrier. A step that needs two
//! moving robots fits no leg.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_structure::{RobotId, compared};

use super::analysis::Analysis;
use super::chain::{Replayed, Work, replay};
use super::offers::{Errand, Offer, Stage, stage, stage_at};
use super::sandbox::Sandbox;
use crate::plan::lots::Lot;

/// Steps of a chain that go with one robot.
pub(super) struct Leg {
    pub robot: RobotId,
    pub steps: Vec<usize>,
    /// The earlier legs that it depends on.
    after: BTreeSet<usize>,
}

/// What a step reads, and what it changes.
fn uses(step: &Replayed) -> (BTreeSet<GroundAtom>, BTreeSet<GroundAtom>) {
    let mut read = BTreeSet::new();
    if let Some(action) = &step.action {
        read.extend(compared(&action.precondition));
        read.extend(action.precondition.literals().into_iter().map(|literal| literal.atom.clone()));
    }
    (read, step.deltas.iter().map(|delta| delta.atom.clone()).collect())
}

/// The legs of steps that have been replayed. `None` if one needs two moving robots.
pub(super) fn legs(analysis: &Analysis<'_>, steps: &[Replayed]) -> Option<Vec<Leg>> {
    let uses = Vec::from_iter(steps.iter().map(uses));
    let clash = |a: usize, b: usize| {
        let ((read, changed), (other_read, other_changed)) = (&uses[a], &uses[b]);
        !changed.is_disjoint(other_read)
            || !changed.is_disjoint(other_changed)
            || !other_changed.is_disjoint(read)
    };
    let mut legs: Vec<Leg> = Vec::new();
    for (at, step) in steps.iter().enumerate() {
        let mut moving = step.robots.iter().filter(|&&robot| analysis.map.is_mobile(robot));
        let robot = *moving.next().unwrap_or(&step.robots[0]);
        if moving.next().is_some() {
            return None;
        }
        let is_needed = |leg: &Leg| leg.steps.iter().any(|&earlier| clash(earlier, at));
        let mut after = BTreeSet::from_iter((0..legs.len()).filter(|&leg| is_needed(&legs[leg])));
        let own = legs.iter().rposition(|leg| leg.robot == robot);
        // A step that waits for a leg which its robot's last one does not wait for begins a new leg.
        match own.filter(|&own| after.iter().all(|leg| *leg == own || legs[own].after.contains(leg))) {
            Some(own) => legs[own].steps.push(at),
            None => {
                after.extend(own);
                let indirect = Vec::from_iter(after.iter().flat_map(|&leg| &legs[leg].after).copied());
                after.extend(indirect);
                legs.push(Leg { robot, steps: vec![at], after });
            }
        }
    }
    Some(legs)
}

impl Leg {
    /// As a job for its own robot alone.
    pub fn offer(&self, analysis: &Analysis<'_>, steps: &[(RobotId, Work)], lot: &Lot) -> Option<Offer> {
        let stages = self.steps.iter().map(|&at| stage(analysis, self.robot, &steps[at].1));
        Some(Offer {
            after: self.after.clone(),
            ..Offer::new(
                vec![stages.collect::<Option<_>>()?],
                Some([analysis.members[self.robot]].into()),
                lot,
            )
        })
    }
}

impl Analysis<'_> {
    /// The jobs that do the work of a plan for a lot. Its travel is left to the dispatcher, since the other robots have
    /// driven on. `None` if that is not enough, or if the plan no longer works.
    pub fn offers_of_plan(&self, acts: &[GroundAct], lot: &Lot) -> Option<Vec<Offer>> {
        let goal = self.goal(lot, &[])?;
        let mut steps = Vec::new();
        for act in acts {
            let robot = self.robot(act.args.first()?)?;
            if self.map.roles.moves.contains(&act.action) {
                let action = self.action(act, robot)?;
                let place = self.place_in(action.literal_effects().map(|(_, literal)| literal), robot);
                let is_marked = |place: &_| !self.marks(robot, *place).is_empty();
                steps.extend(place.filter(is_marked).map(|place| (robot, Work::Visit(place))));
            } else if self.map.roles.is_work(&act.action) || !self.omitted.contains(&act.action) {
                steps.push((robot, Work::Act(act.clone())));
            }
        }
        let mut sandbox = Sandbox::new(self);
        let replayed = steps.iter().map(|(robot, work)| replay(self, &mut sandbox, *robot, work));
        let replayed = replayed.collect::<Option<Vec<_>>>()?;
        if !goal.lot.holds(self.model, &sandbox.state) {
            return None;
        }
        let legs = legs(self, &replayed)?;
        let mut offers = legs.iter().map(|leg| leg.offer(self, &steps, lot)).collect::<Option<Vec<_>>>()?;
        // A robot's final place would not outlast any work.
        let after = BTreeSet::from_iter(0..offers.len());
        for (robot, place) in BTreeMap::from_iter(self.ends(lot)) {
            let stages: Vec<Stage> = vec![stage_at(self, Errand::Stand, Some(place))];
            let own = Offer::new(vec![stages], Some([self.members[robot]].into()), lot);
            offers.push(Offer { after: after.clone(), ..own });
        }
        Some(offers)
    }
}
