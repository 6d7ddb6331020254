//! The robots' charges as the energy policy counts them: above the floor that moves and rules set, and less what steps that
//! have not ended may still use beyond the model.

use std::collections::BTreeMap;

use lamma_dispatch::{Limits, RobotId};
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_structure::energy::{EnergyPolicy, covers};
use lamma_structure::{Battery, least_levels, personal};

use super::projection::{Projection, Semantics};
use super::site::Site;

/// The share of a battery that is not worth a further refill.
const NEGLIGIBLE: f64 = 0.01;

/// A committed step that has not ended.
#[derive(Debug)]
struct Pending {
    /// How many of its member's steps have ended once it has.
    count: usize,
    used: f64,
    /// It fills the battery. The steps before it are still kept, since it may be taken back.
    is_full: bool,
}

/// What some steps use since the battery was last full, after earlier ones that use `before`.
fn used_by<'a>(before: f64, steps: impl IntoIterator<Item = &'a Pending>) -> f64 {
    steps.into_iter().fold(before, |sum, step| if step.is_full { 0.0 } else { sum + step.used })
}

#[derive(Debug, Default)]
pub(super) struct Charges {
    /// By battery: the least level that the rules allow.
    bounds: BTreeMap<GroundAtom, f64>,
    /// By member: its steps of this epoch that change its level.
    pending: BTreeMap<usize, Vec<Pending>>,
    /// By member: what its steps of earlier epochs use that still run.
    carried: BTreeMap<usize, f64>,
    /// By member: the highest level that a robot of its kind had at first. Its battery is known to hold that much.
    usual: BTreeMap<usize, f64>,
}

impl Charges {
    pub fn new(site: &Site, state: &WorldState) -> Charges {
        let graph_of = |robot: RobotId| site.map().graph_of[robot.0];
        let mut highest: BTreeMap<usize, f64> = BTreeMap::new();
        for (robot, level) in site.robot_ids().filter_map(|robot| Some((robot, site.level(robot, state)?))) {
            highest.entry(graph_of(robot)).and_modify(|it| *it = it.max(level)).or_insert(level);
        }
        let usual = site.robot_ids().filter_map(|it| Some((site.member(it), *highest.get(&graph_of(it))?)));
        Charges { usual: usual.collect(), ..Charges::default() }
    }

    /// The highest level that a robot of a member's kind had at first.
    pub(crate) fn usual_level(&self, member: usize) -> f64 {
        self.usual.get(&member).copied().unwrap_or(f64::NEG_INFINITY)
    }

    /// What a recharge can do for a robot whose battery has stopped at this level.
    pub(crate) fn limits(&self, site: &Site, robot: RobotId, ceiling: Option<f64>) -> Limits {
        let Some(battery) = &site.graph(robot).battery else { return Limits::default() };
        let floor = self.floor(site, robot, battery);
        let charge = |level: f64| policy_of(site, robot).charge(level - floor, 0.0);
        let highest_start = ceiling.map_or(f64::INFINITY, |it| just_below(it, battery));
        Limits {
            start: charge(site.start_level(robot).min(highest_start)),
            ceiling: charge(ceiling.unwrap_or(f64::INFINITY)),
            usual: charge(self.usual_level(site.member(robot))).max(0.0),
        }
    }

    /// Begins an epoch. `begun` has, by member, how many steps of the last one have begun.
    pub(crate) fn restart(
        &mut self,
        semantics: Semantics<'_>,
        site: &Site,
        projection: &Projection,
        begun: &[usize],
    ) {
        let (monitors, batteries) = (&projection.rules.restraints.monitors, &site.map().roles.batteries);
        self.bounds =
            least_levels(monitors, semantics.interpreter, &projection.state, |it| batteries.get(it).copied());
        self.carry_over(begun);
    }

    fn carry_over(&mut self, begun: &[usize]) {
        for (member, steps) in std::mem::take(&mut self.pending) {
            let running = steps.iter().filter(|step| begun.get(member).is_some_and(|&it| step.count <= it));
            let carried = self.carried.entry(member).or_default();
            *carried = used_by(*carried, running);
        }
    }

    /// Forgets the steps that have ended.
    pub(crate) fn follow(&mut self, done: impl Fn(usize) -> usize) {
        self.pending.retain(|&member, steps| {
            steps.retain(|step| step.count > done(member));
            !steps.is_empty()
        });
    }

    pub(crate) fn retain_carried(&mut self, still_runs: impl Fn(usize) -> bool) {
        self.carried.retain(|&member, _| still_runs(member));
    }

    /// Takes note of steps that have just been committed for a member, and have taken so much off its level.
    pub(crate) fn note(&mut self, member: usize, count: usize, used: f64, is_full: bool) {
        if is_full || used > 0.0 {
            self.pending.entry(member).or_default().push(Pending { count, used, is_full });
        }
    }

    /// The same for a robot's steps before which it had this level.
    pub(crate) fn note_since(
        &mut self,
        site: &Site,
        projection: &Projection,
        robot: RobotId,
        before: Option<f64>,
    ) {
        let Some((before, after)) = before.zip(site.level(robot, &projection.state)) else { return };
        let is_full =
            after > before && site.graph(robot).battery.as_ref().is_some_and(|it| covers(after, it.full()));
        let member = site.member(robot);
        self.note(member, projection.progress(member).committed, before - after, is_full);
    }

    /// What a member's steps that have not ended use by the model.
    fn unended(&self, member: usize) -> f64 {
        used_by(
            self.carried.get(&member).copied().unwrap_or(0.0),
            self.pending.get(&member).into_iter().flatten(),
        )
    }

    /// The least level that a robot may have.
    pub fn floor(&self, site: &Site, robot: RobotId, battery: &Battery) -> f64 {
        if self.bounds.is_empty() {
            return battery.floor;
        }
        self.bounds
            .get(&personal(&battery.function, site.name(robot)))
            .map_or(battery.floor, |it| it.max(battery.floor))
    }

    /// A robot's charge in the state after all committed steps; infinite without a battery.
    pub(crate) fn charge(&self, site: &Site, robot: RobotId, state: &WorldState) -> f64 {
        let Some(battery) = &site.graph(robot).battery else { return f64::INFINITY };
        let Some(level) = battery.level(site.name(robot), state) else { return 0.0 };
        let pending = self.unended(site.member(robot));
        policy_of(site, robot).charge(level - self.floor(site, robot, battery), pending)
    }

    /// A robot's charge with a full battery.
    pub(crate) fn range(&self, site: &Site, robot: RobotId) -> Option<f64> {
        let battery = site.graph(robot).battery.as_ref()?;
        Some(policy_of(site, robot).charge(site.full_level(robot) - self.floor(site, robot, battery), 0.0))
    }
}

/// The level from which a battery is as good as at this one.
pub(super) fn just_below(level: f64, battery: &Battery) -> f64 {
    if level.is_finite() { level - NEGLIGIBLE * (level - battery.floor) } else { level }
}

/// What a fixed robot uses up, such as a doser's tips, is counted exactly.
pub(super) fn policy_of(site: &Site, robot: RobotId) -> EnergyPolicy {
    if site.graph(robot).edges.is_empty() { EnergyPolicy::EXACT } else { site.policy }
}

#[test]
fn a_step_counts_until_it_has_ended_or_the_battery_is_full() {
    let mut charges = Charges::default();
    [(0, 1), (0, 2), (1, 1)].into_iter().for_each(|(member, count)| charges.note(member, count, 3.0, false));
    charges.follow(|member| 1 - member);
    assert_eq!([0, 1].map(|member| charges.unended(member)), [3.0, 3.0]);
    charges.note(1, 2, -50.0, true);
    assert_eq!(charges.unended(1), 0.0);
}

#[test]
fn a_running_step_counts_again_once_the_recharge_after_it_is_taken_back() {
    let mut charges = Charges::default();
    charges.note(0, 1, 3.0, false);
    charges.note(0, 2, -50.0, true);
    charges.carry_over(&[1]);
    assert_eq!(charges.unended(0), 3.0);
}
