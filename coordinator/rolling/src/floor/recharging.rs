//! The steps of a recharge: docking, as many refills as are of use, and undocking.
//!
//! A new epoch may cut a recharge short, and a robot may start on its dock. So docking steps that are done already are left
//! out, and a docked robot undocks before it does anything else.

use lamma_dispatch::{self as dispatch, Floor, RobotId};
use lamma_planner::GroundAct;
use lamma_planning::plan::draft::is_done_already;
use lamma_structure::{Refill, personal};

use super::{Mode, ProjectedFloor};
use crate::charges::just_below;
use crate::projection::Trial;

/// How often a refill that adds to the level is repeated at most.
const MOST_REFILLS: usize = 100;

impl ProjectedFloor<'_> {
    /// The level at which a robot's battery has stopped taking charge.
    pub(super) fn ceiling(&self, robot: RobotId) -> Option<f64> {
        self.availability.get(self.site.member(robot))?.ceiling
    }

    pub(super) fn has_load_fit_for_refill(&self, robot: RobotId) -> bool {
        let (name, facts) = (self.site.name(robot), &self.projection.state.facts);
        let mut refills = self.site.graph(robot).battery.iter().flat_map(|battery| &battery.refills);
        refills.any(|it| {
            it.restrictions.iter().all(|own| facts.contains(&personal(&own.atom, name)) == own.holds)
        })
    }

    /// Applies a recharge at a place. Where the domain sets no limit, it ends once the robot has the `wanted` charge.
    pub(super) fn fill(
        &mut self,
        trial: &mut Trial,
        robot: RobotId,
        cell: Option<dispatch::Place>,
        wanted: f64,
    ) -> Option<()> {
        let site = self.site;
        let battery = site.graph(robot).battery.as_ref()?;
        let is_here = |refill: &&Refill| refill.place.as_ref().and_then(|fact| site.cell(fact)) == cell;
        let mut has_refilled = false;
        for _ in 0..MOST_REFILLS {
            let wanted = has_refilled.then_some(wanted);
            let here = battery.refills.iter().filter(is_here);
            let useful = Vec::from_iter(here.filter(|refill| self.is_useful(robot, refill, wanted)));
            if useful.is_empty() {
                break;
            }
            let is_applied = useful.iter().any(|refill| self.refill(trial, robot, refill).is_some())
                || !has_refilled
                    && self.free_station(trial, robot, cell).is_some()
                    && useful.iter().any(|refill| self.refill(trial, robot, refill).is_some());
            if !is_applied {
                has_refilled.then_some(())?;
                break;
            }
            has_refilled = true;
        }
        self.undock(trial, robot, Mode::Real)
    }

    /// Whether a refill is worth taking. `wanted` is `None` for the first of a recharge.
    fn is_useful(&self, robot: RobotId, refill: &Refill, wanted: Option<f64>) -> bool {
        let site = self.site;
        let Some((battery, level)) =
            site.graph(robot).battery.as_ref().zip(site.level(robot, &self.projection.state))
        else {
            return false;
        };
        let is_below = |limit: f64| level < just_below(limit, battery);
        let Some(after) = refill.raises(level).filter(|_| self.ceiling(robot).is_none_or(is_below)) else {
            return false;
        };
        match wanted {
            None => true,
            Some(_) if site.full_level(robot).is_finite() => {
                refill.level.1 == 0.0 || is_below(site.full_level(robot))
            }
            Some(wanted) => {
                self.charge(robot) < wanted || after <= self.charges.usual_level(site.member(robot))
            }
        }
    }

    /// Applies a refill, after docking for it.
    fn refill(&mut self, trial: &mut Trial, robot: RobotId, refill: &Refill) -> Option<()> {
        self.prepare_and_apply(trial, robot, &refill.act).or_else(|| {
            self.take_open_steps(trial, robot, &refill.dock.before, Mode::Real);
            self.prepare_and_apply(trial, robot, &refill.act)
        })
    }

    /// Has the other robots at a place undock. `None` if none does.
    fn free_station(
        &mut self,
        trial: &mut Trial,
        robot: RobotId,
        cell: Option<dispatch::Place>,
    ) -> Option<()> {
        let (site, before) = (self.site, trial.steps.len());
        for other in site.robot_ids().filter(|&other| other != robot) {
            let dock = site.dock_of(other, &self.projection.state);
            let is_here = dock.is_some_and(|it| it.place.as_ref().and_then(|fact| site.cell(fact)) == cell);
            let is_free = self.availability.get(site.member(other)).is_some_and(|it| it.duty.moves());
            if is_here && is_free && self.takes_steps(other) {
                self.undock(trial, other, Mode::Real);
            }
        }
        (trial.steps.len() > before).then_some(())
    }

    /// Takes a robot off its dock, if it is on one.
    pub(super) fn undock(&mut self, trial: &mut Trial, robot: RobotId, mode: Mode) -> Option<()> {
        let site = self.site;
        let Some(refill) = site.dock_of(robot, &self.projection.state) else { return Some(()) };
        self.take_open_steps(trial, robot, &refill.dock.after, mode);
        // Without such steps, it leaves the dock by driving off.
        (refill.dock.after.is_empty() || site.dock_of(robot, &self.projection.state).is_none()).then_some(())
    }

    /// Applies those of some docking steps that are possible and not done yet.
    fn take_open_steps(&mut self, trial: &mut Trial, robot: RobotId, acts: &[GroundAct], mode: Mode) {
        for act in acts {
            match mode {
                _ if self.is_needless_docking(robot, act) => None,
                Mode::Real => self.prepare_and_apply(trial, robot, act),
                Mode::Supposed => self.apply(trial, robot, act, mode),
            };
        }
    }

    pub(super) fn is_needless_docking(&self, robot: RobotId, act: &GroundAct) -> bool {
        self.site.map().roles.docking.actions.contains(&act.action)
            && self.action(robot, act).is_some_and(|step| is_done_already(&self.projection.state, &step))
    }
}
