//! Work steps of several robots as jobs for the dispatcher: one *leg* for each run of steps that one robot sees through.
//!
//! A robot that does not move may act within the leg of one that does, as an arm that loads a carrier. For a step of two
//! moving robots, one ends its leg by waiting at its place, and the step begins a leg of the other.
//!
//! The steps come from a bid or a plan, and each leg becomes an [`Offer`], the dispatcher's form of a job. A *lot* is
//! one job's part of the goal.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_structure::{RobotId, compared, requirements};

use super::analysis::{Analysis, Goal};
use super::chain::{Replayed, Work, replay};
use super::offers::{Errand, Offer, Stage, stage, stage_at};
use super::sandbox::Sandbox;
use crate::plan::lots::Lot;

/// Steps of a chain that go with one robot.
struct Leg {
    robot: RobotId,
    steps: Vec<usize>,
    /// The earlier legs that it depends on.
    after: BTreeSet<usize>,
    /// The step of another leg that its robot then waits for.
    waits_for: Option<usize>,
    /// The leg whose robot waits for its first step, and that robot.
    partner: Option<(usize, RobotId)>,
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

/// The legs of steps that have been replayed. `None` if one needs more than two moving robots.
fn legs(analysis: &Analysis<'_>, steps: &[Replayed]) -> Option<Vec<Leg>> {
    let uses = Vec::from_iter(steps.iter().map(uses));
    let moving =
        |at: usize| Vec::from_iter(steps[at].robots.iter().copied().filter(|&it| analysis.map.is_mobile(it)));
    let clash = |a: usize, b: usize| {
        let ((read, changed), (other_read, other_changed)) = (&uses[a], &uses[b]);
        !changed.is_disjoint(other_read)
            || !changed.is_disjoint(other_changed)
            || !other_changed.is_disjoint(read)
            || moving(a).iter().any(|robot| steps[b].robots.contains(robot))
    };
    let mut legs: Vec<Leg> = Vec::new();
    for (at, step) in steps.iter().enumerate() {
        let is_needed = |leg: &Leg| leg.steps.iter().any(|&earlier| clash(earlier, at));
        let mut after = BTreeSet::from_iter((0..legs.len()).filter(|&leg| is_needed(&legs[leg])));
        let mut robots = moving(at);
        // Of two moving robots, the one with the more recent leg is taken to be there first, and waits.
        robots.sort_by_key(|&robot| legs.iter().rposition(|leg| leg.robot == robot));
        let (robot, partner) = match robots[..] {
            [] => (step.robots[0], None),
            [robot] => (robot, None),
            [robot, waiter] => {
                let waiting = leg_for(&mut legs, waiter, after.clone(), true);
                legs[waiting].waits_for = Some(at);
                after.insert(waiting);
                (robot, Some((waiting, waiter)))
            }
            _ => return None,
        };
        let own = leg_for(&mut legs, robot, after, partner.is_none());
        legs[own].partner = legs[own].partner.or(partner);
        legs[own].steps.push(at);
    }
    Some(legs)
}

/// The leg in which a robot does something after some other legs: its last one if it `may_go_on` and that one waits for them
/// all, and else a new one.
fn leg_for(legs: &mut Vec<Leg>, robot: RobotId, mut after: BTreeSet<usize>, may_go_on: bool) -> usize {
    let last = legs.iter().rposition(|leg| leg.robot == robot);
    let fits = |&own: &usize| {
        legs[own].waits_for.is_none() && after.iter().all(|leg| *leg == own || legs[own].after.contains(leg))
    };
    last.filter(|_| may_go_on).filter(fits).unwrap_or_else(|| {
        after.extend(last);
        let indirect = Vec::from_iter(after.iter().flat_map(|&leg| &legs[leg].after).copied());
        after.extend(indirect);
        legs.push(Leg { robot, steps: Vec::new(), after, waits_for: None, partner: None });
        legs.len() - 1
    })
}

impl Leg {
    /// Whether any robot could take this leg: its robot is mobile, is not named by the lot, has no other leg, and is
    /// left as it was.
    fn is_open_to_all(
        &self,
        analysis: &Analysis<'_>,
        legs: &[Leg],
        replayed: &[Replayed],
        lot: &Lot,
    ) -> bool {
        let mut changes: BTreeMap<&GroundAtom, f64> = BTreeMap::new();
        for delta in self.steps.iter().chain(&self.waits_for).flat_map(|&at| &replayed[at].deltas) {
            *changes.entry(&delta.atom).or_default() += delta.after - delta.before;
        }
        let roles = &analysis.map.roles;
        let is_unread = |atom: &GroundAtom| {
            roles.tallies.contains(&atom.predicate) || !analysis.relevant.contains(&atom.predicate)
        };
        analysis.map.is_mobile(self.robot)
            && !lot.objects.contains(analysis.name(self.robot))
            && legs.iter().filter(|leg| leg.robot == self.robot).count() == 1
            && changes
                .iter()
                .all(|(atom, change)| *change == 0.0 || !analysis.is_own(atom, self.robot) || is_unread(atom))
    }

    /// This leg as a job that any of these members may take.
    fn offer(
        &self,
        analysis: &Analysis<'_>,
        steps: &[(RobotId, Work)],
        members: Arc<BTreeSet<usize>>,
        lot: &Lot,
    ) -> Option<Offer> {
        let stages = self.steps.iter().map(|&at| stage(analysis, self.robot, &steps[at].1));
        let mut stages = stages.collect::<Option<Vec<Stage>>>()?;
        if let Some((actor, Work::Act(act))) = self.waits_for.map(|at| &steps[at]) {
            let place =
                analysis.place_in(requirements(&analysis.action(act, *actor)?.precondition), self.robot);
            stages.push(stage_at(analysis, Errand::Wait, place));
        }
        Some(Offer {
            after: self.after.clone(),
            partner: self.partner.map(|(leg, robot)| (leg, analysis.name(robot).clone())),
            ..Offer::new(vec![stages], Some(members), lot)
        })
    }
}

impl Analysis<'_> {
    /// The jobs for steps that reach a goal, and that have been replayed. The `carrier` holds its object already.
    pub(super) fn offers_of_steps(
        &self,
        steps: &[(RobotId, Work)],
        replayed: &[Replayed],
        goal: &Goal,
        mut carrier: Option<RobotId>,
    ) -> Option<Vec<Offer>> {
        let legs = legs(self, replayed)?;
        let moving = self.mobile_members(&goal.eligible);
        let offer = |leg: &Leg| {
            let is_open = moving.contains(&self.members[leg.robot])
                && leg.is_open_to_all(self, &legs, replayed, &goal.lot);
            let members = if is_open { moving.clone() } else { self.members_of([leg.robot]) };
            let carrier = carrier.take_if(|carrier| *carrier == leg.robot).map(|robot| self.members[robot]);
            Some(Offer { carrier, ..leg.offer(self, steps, members, &goal.lot)? })
        };
        legs.iter().map(offer).collect()
    }

    /// The jobs that do the work of a plan for a lot. Its travel is left to the dispatcher, since the other robots have
    /// driven on. `None` if that is not enough, or if the plan no longer works.
    pub(crate) fn offers_of_plan(
        &self,
        acts: &[GroundAct],
        lot: &Lot,
        eligible: &[usize],
    ) -> Option<Vec<Offer>> {
        let goal = self.goal(lot, eligible).filter(|_| !self.asks_posture(lot))?;
        let mut steps = Vec::new();
        for act in acts {
            let robot = self.robot(act.args.first()?)?;
            if self.map.roles.moves.contains(&act.action) {
                let action = self.action(act, robot)?;
                let place = self.place_in(action.literal_effects().map(|(_, literal)| literal), robot);
                let is_marked = |place: &_| !self.marks(robot, *place).is_empty();
                steps.extend(place.filter(is_marked).map(|place| (robot, Work::Visit(place))));
            } else if self.map.roles.is_work(&act.action)
                || !self.omitted.contains(&act.action) && !self.is_turn(act)
            {
                steps.push((robot, Work::Act(act.clone())));
            }
        }
        let mut sandbox = Sandbox::new(self);
        let replayed = steps.iter().map(|(robot, work)| replay(self, &mut sandbox, *robot, work));
        let replayed = replayed.collect::<Option<Vec<_>>>()?;
        if !goal.lot.holds(self.model, &sandbox.state) {
            return None;
        }
        let mut offers = self.offers_of_steps(&steps, &replayed, &goal, None)?;
        // A robot goes to its final place after all other jobs, since any work would take it away again.
        let after = BTreeSet::from_iter(0..offers.len());
        for (robot, place) in BTreeMap::from_iter(self.ends(lot)) {
            let stages: Vec<Stage> = vec![stage_at(self, Errand::Stand, Some(place))];
            let own = Offer::new(vec![stages], Some(self.members_of([robot])), lot);
            offers.push(Offer { after: after.clone(), ..own });
        }
        Some(offers)
    }
}
