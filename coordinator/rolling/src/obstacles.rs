//! Which steps the outages stand in the way of.
//!
//! An `Outage` here is something that cannot be used now, such as a step that hangs. A step's *footprint* is the facts and
//! numbers that it reads and writes. A hung or long step blocks the steps whose footprints clash with its own.

use lamma_planner::timed::Footprint;
use lamma_planner::{GroundAct, clash};

use super::outage::Outage;
use super::projection::{Projection, Semantics};

#[derive(Debug, Default)]
pub(super) struct Obstacles {
    /// Each outage with what its step uses, without the facts about robots. A job's steps name the robot that has bid for
    /// it, which need not be the one that does it.
    entries: Vec<(Outage, Footprint)>,
    /// In logical time: a longer step of the equipment is an obstacle from its commitment on.
    pub long_step: Option<f64>,
}

impl Obstacles {
    /// Replaces the outages, and says whether they have changed.
    pub fn set(&mut self, semantics: Semantics<'_>, projection: &Projection, outages: Vec<Outage>) -> bool {
        if self.outages().eq(&outages) {
            return false;
        }
        self.entries.clear();
        for outage in outages {
            self.add(semantics, projection, outage);
        }
        true
    }

    pub fn add(&mut self, semantics: Semantics<'_>, projection: &Projection, outage: Outage) {
        let step = match &outage {
            Outage::Busy(act) => Some(act),
            other => other.stuck_step(),
        };
        let mut footprint = step.and_then(|act| projection.footprint(semantics, act)).unwrap_or_default();
        footprint
            .retain(|(target, _)| target.atom().args.iter().all(|arg| semantics.team.member(arg).is_none()));
        self.entries.push((outage, footprint));
    }

    pub(crate) fn outages(&self) -> impl Iterator<Item = &Outage> {
        self.entries.iter().map(|(outage, _)| outage)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The outage that keeps a step from being taken now.
    pub(crate) fn in_way_of(
        &self,
        semantics: Semantics<'_>,
        projection: &Projection,
        act: &GroundAct,
    ) -> Option<&Outage> {
        let is_equipment = || semantics.team.is_equipment_action(&act.action);
        let clashes = |held: &Footprint| {
            // Most steps have nothing to do with it, which their arguments show sooner than their footprint.
            let is_named =
                held.iter().any(|(target, _)| target.atom().args.iter().all(|it| act.args.contains(it)));
            is_named && projection.footprint(semantics, act).is_some_and(|own| clash(&own, held))
        };
        let entry = self.entries.iter().find(|(outage, held)| match outage {
            Outage::Hung(_) | Outage::InDoubt(_) | Outage::Held(_) => clashes(held),
            // The equipment's next step can wait for its last one, since that keeps no robot.
            Outage::Busy(_) => clashes(held) && !is_equipment(),
            Outage::Failing(step) => step.is(act),
            Outage::Equipment => is_equipment(),
            Outage::Charger(_)
            | Outage::Resting(_)
            | Outage::Halted(_)
            | Outage::Robot(_)
            | Outage::Closed(_)
            | Outage::OffDuty(_) => false,
        });
        entry.map(|(outage, _)| outage)
    }

    /// The outage that keeps a step of travel from being taken now. A step that has failed for one robot counts as failing for
    /// all here. A planner may still send another robot that way.
    pub(crate) fn in_way_of_travel(
        &self,
        semantics: Semantics<'_>,
        projection: &Projection,
        act: &GroundAct,
    ) -> Option<&Outage> {
        let is_failing = |it: &&Outage| matches!(it, Outage::Failing(step) if step.is_but_for_the_actor(act));
        self.outages().find(is_failing).or_else(|| self.in_way_of(semantics, projection, act))
    }
}
