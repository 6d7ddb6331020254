//! What counts as enough charge. The dispatcher and the planners take all their margins from here.
//!
//! ```text
//! reserve       = floor + drain factor × the energy to the nearest charger that works
//! working level = reserve + jam margin + fallback allowance
//! idle level    = working level + standby margin
//! ```
//!
//! The *floor* is the least level that moves and rules allow. The *fallback allowance* takes a robot on to a second charger
//! if the first is dead. Work has to leave a robot its working level, and making way its reserve.
//!
//! A *charge* is counted in the model's energies: it is what the level above the floor pays for at the full drain factor.

/// How much more than the model says a robot with an executor may use, unless `world.toml` sets another factor.
const USUAL_DRAIN_FACTOR: f64 = 1.5;
/// What traffic may add to the energy for a way: a share of it, and so many typical moves.
const DETOURS: f64 = 0.2;
const SPARE_MOVES: f64 = 6.0;
/// The jam margin: the typical moves beyond those out of the longest dead end and back, and the greatest share of a battery.
const MARGIN_MOVES: f64 = 8.0;
const MOST_MARGIN: f64 = 0.15;
/// With more than this share of a full battery, a robot does not recharge for the margin's sake.
const AMPLE: f64 = 0.6;
/// The share of a battery that a robot may lose between two reports and in the queue for a charger.
const STANDBY: f64 = 0.1;
/// From this share on, a battery counts as nearly full. Real packs stop short of their nominal level.
const NEARLY_FULL: f64 = 0.9;
/// The scheduler does not see traffic, so it leaves each robot the charge for at least this many further moves.
const ROUTER_MOVES: f64 = 4.0;
/// Absorbs rounding in sums of energies.
const TOLERANCE: f64 = 1e-6;
/// The share by which a reserve with turns may be too low, since it is found in single precision.
const ROUNDING: f64 = f32::EPSILON as f64;

/// How a team allows for what its model does not know.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct EnergyPolicy {
    /// The most that a step really uses, as a multiple of what the model says.
    pub drain_factor: f64,
    /// Whether work leaves a robot the fallback allowance.
    pub has_fallback: bool,
}

impl Default for EnergyPolicy {
    fn default() -> Self {
        EnergyPolicy::EXACT
    }
}

impl EnergyPolicy {
    /// For simulated robots, which use what the model says, and whose chargers work.
    pub const EXACT: EnergyPolicy = EnergyPolicy { drain_factor: 1.0, has_fallback: false };

    /// The policy of a standing team, whose world may set a drain factor.
    pub fn of_team(has_executors: bool, drain_factor: Option<f64>) -> EnergyPolicy {
        let usual = if has_executors { USUAL_DRAIN_FACTOR } else { 1.0 };
        EnergyPolicy { drain_factor: drain_factor.unwrap_or(usual), has_fallback: has_executors }
    }

    /// The charge of a robot whose level is so far above its floor. The level counts the model's energy for the steps
    /// that are `pending`, but not yet what they use beyond that.
    pub fn charge(self, above_floor: f64, pending: f64) -> f64 {
        (above_floor + pending) / self.drain_factor - pending
    }

    /// How far above its floor a level has to be for this charge.
    pub fn level(self, charge: f64) -> f64 {
        self.drain_factor * charge
    }

    /// Whether a way to a charger is worth trying. A robot that may not arrive at the full drain is lost for sure if it stays.
    pub fn may_reach(self, charge: f64, way: f64) -> bool {
        covers(self.level(charge), way)
    }

    /// What a job may take in traffic beyond its way, for a robot with this charge in a full battery. What the drain factor
    /// sets aside counts towards it. A robot that meets both the worst drain and a jam recharges in the middle of its job.
    pub fn traffic_spare(self, way: f64, typical_move: f64, full: f64) -> f64 {
        let set_aside = if full.is_finite() { self.level(full) - full } else { 0.0 };
        (DETOURS * way + SPARE_MOVES * typical_move - set_aside).max(0.0)
    }

    /// What a planner that knows only the model's energies has to leave a robot beyond the way to a charger.
    pub fn planners_spare(self, typical_move: Option<f64>, full: f64) -> f64 {
        let for_traffic = |typical: f64| router_spare(typical).max(jam_margin(typical, 1, full));
        let for_drain = if full.is_finite() { full - self.charge(full, 0.0) } else { 0.0 };
        typical_move.map_or(0.0, for_traffic) + for_drain
    }
}

/// Whether a charge is enough for what is needed.
pub fn covers(charge: f64, needed: f64) -> bool {
    needed <= charge + TOLERANCE
}

/// The check of every step: after it, the robot still has the reserve of its new place, or is no further from a charger.
pub fn keeps_reserve(charge: f64, used: f64, reserve_before: f64, reserve_after: f64) -> bool {
    covers(charge.max((1.0 + ROUNDING) * reserve_before), used + reserve_after)
}

/// What a robot keeps when it makes way or a detour. Without it, it could only move towards a charger, and so could never let
/// out a robot that stands there in a dead end, which is so many moves long.
pub fn jam_margin(typical_move: f64, dead_end: usize, full: f64) -> f64 {
    ((2.0 * dead_end as f64 + MARGIN_MOVES) * typical_move).min(MOST_MARGIN * full)
}

/// What a way may take in traffic.
pub fn with_detours(way: f64) -> f64 {
    (1.0 + DETOURS) * way
}

/// What the scheduler leaves for the router's detours.
pub fn router_spare(typical_move: f64) -> f64 {
    ROUTER_MOVES * typical_move
}

/// The charge from which a robot does not recharge just for its margins.
pub fn ample(full: f64) -> f64 {
    AMPLE * full
}

/// The charge below which a robot without work recharges. `usual` is that of a full battery, or stands in for an infinite one.
pub fn idle_level(working_level: f64, usual: f64, full: f64) -> f64 {
    (working_level + STANDBY * usual).min(working_level.max(nearly_full(full)))
}

/// The charge from which a recharge may add nothing.
pub fn nearly_full(full: f64) -> f64 {
    NEARLY_FULL * full
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pending_steps_are_paid_for_at_the_full_drain() {
        let policy = EnergyPolicy::of_team(true, None);
        // 30 was observed, and the model has taken 4 off for pending steps. They may take 6.
        assert_eq!(policy.charge(26.0, 4.0), policy.charge(24.0, 0.0));
        assert_eq!(EnergyPolicy::of_team(false, None).charge(26.0, 4.0), 26.0);
    }

    #[test]
    fn a_robot_below_its_reserve_may_only_move_towards_a_charger() {
        assert!(keeps_reserve(14.0, 2.0, 10.0, 12.0) && !keeps_reserve(13.0, 2.0, 10.0, 12.0));
        assert!(keeps_reserve(5.0, 2.0, 10.0, 8.0) && !keeps_reserve(5.0, 2.0, 10.0, 10.0));
    }
}
