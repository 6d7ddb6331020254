//! What a shift on a tight site has beside its orders: standby drain, a night without missions, a tug that runs flat in
//! the way, and an operator who has a full tug recharge.

use lamma_protocol::record::{Entry, RestrictionCause};
use lamma_robot::executor::wire::FromExecutor;
use lamma_standing::Request;

use super::floor_plan::name;
use super::site::Fault;
use super::{Shift, Verdict};
use crate::standing::invariants::Invariant;
use crate::written::Execution;

/// How often a tug that stands reports its charge.
const REPORT_MS: u64 = 500;
/// The share of its capacity that it loses in that time, at night and by day.
const NIGHT_DRAIN: f64 = 0.02;
const DAY_DRAIN: f64 = 0.002;
/// A full battery lasts for five sixths of it.
const NIGHT_MS: u64 = (1.2 / NIGHT_DRAIN) as u64 * REPORT_MS;
/// How long the team has to come to rest behind a stranded tug, or with a full one.
const EPISODE_MS: u64 = 15_000;
/// How long a blocked order may be without a reason.
const RETRY_MS: u64 = 2_000;
/// The id of the mission for a full battery, which a pack may never reach.
pub(super) const FILL: &str = "fill";

impl Shift {
    /// Has the tugs that stand use charge, if their report is due. While no charger works, nothing could save them.
    pub(super) fn drain_standing_tugs(&mut self) {
        let by_day = self.site.charging.drains_by_day && self.fault != Fault::AllChargersDead;
        if self.team.now() < self.reported_at.after_ms(REPORT_MS) || !(self.is_night || by_day) {
            return;
        }
        self.reported_at = self.team.now();
        let used = self.site.capacity * if self.is_night { NIGHT_DRAIN } else { DAY_DRAIN };
        for (tug, _, charge) in self.tugs() {
            let is_busy =
                self.team.steps.iter().rfind(|it| it.robot == tug).is_some_and(|it| it.conduct.is_none());
            // A rule is about what the team does, so a tug that it has failed stops just above the bound.
            let left = (charge - used).max(self.least_charge().min(charge));
            if !is_busy && left < charge {
                self.report_charge(&tug, left);
            }
        }
    }

    fn least_charge(&self) -> f64 {
        self.floor.map_or(0.0, |bound| bound + 0.25)
    }

    fn report_charge(&mut self, tug: &str, charge: f64) {
        let observations = vec![format!("(= (charge {tug}) {charge:.3})")];
        if self.site.execution == Execution::Simulated {
            self.team.ask(Request::Observe { observations }).expect("a charge can be observed");
        } else {
            self.team.report(tug, FromExecutor::Observe { observations });
        }
    }

    pub(super) fn pass_night(&mut self) -> Verdict {
        self.is_night = true;
        let verdict = self.wait(NIGHT_MS).map_err(|(invariant, how)| (invariant, format!("at night, {how}")));
        self.is_night = false;
        self.driving.end_trips();
        verdict
    }

    /// A tug runs flat in a room, and an order asks for a cart there. The order must wait and name the tug until staff have
    /// charged it.
    pub(super) fn strand_a_tug(&mut self) -> Verdict {
        let site = self.site.clone();
        self.come_to_rest()?;
        let is_in_the_way = |(_, room, _): &(String, usize, f64)| {
            site.is_exclusive && site.plan.stops.contains(room) && *room != site.orders[0].target
        };
        let Some((tug, room, _)) =
            self.tugs().into_iter().find(is_in_the_way).filter(|_| site.tugs.len() > 1)
        else {
            return Ok(());
        };
        self.flat_tug = Some(tug.clone());
        self.report_charge(&tug, self.least_charge());
        self.team.wait(20);
        self.team.submit("behind", &format!("(cart-at cart0 {})", name(room)));
        self.wait(EPISODE_MS).map_err(|(invariant, how)| (invariant, format!("behind {tug}, {how}")))?;
        // After each change of the world, the order is tried again for a moment.
        for _ in 0..RETRY_MS / 100 {
            if self.team.mission("behind").reason.is_none() {
                self.wait(100)?;
            }
        }
        let order = self.team.mission("behind");
        if order.state.is_final() || order.reason.as_ref().is_none_or(|why| !why.contains(&tug)) {
            let how = format!("an order behind the stranded {tug} is {}: {:?}", order.state, order.reason);
            return Err((Invariant::BlamesTheCause, how));
        }
        self.report_charge(&tug, site.top());
        self.team.wait(20);
        self.flat_tug = None;
        self.serve()
    }

    /// The operator asks for a full battery, which the pack never reports.
    pub(super) fn ask_for_full_battery(&mut self) -> Verdict {
        self.team.submit(FILL, &format!("(>= (charge tug0) {})", self.site.capacity));
        self.wait(EPISODE_MS)?;
        if !self.team.mission(FILL).state.is_final() {
            self.team.ask(Request::Cancel { id: FILL.into() }).expect("the mission is open");
        }
        self.driving.end_trips();
        Ok(())
    }

    /// No charger that has always worked may be listed as failing.
    pub(super) fn judge_blame(&self, entry: &Entry) -> Verdict {
        let Entry::Restrictions { restrictions } = entry else { return Ok(()) };
        let mut failing = restrictions
            .iter()
            .filter(|it| it.cause == RestrictionCause::Failing && it.text.contains("recharge"));
        let innocent = failing.find(|it| match self.site.fault {
            Fault::AllChargersDead => false,
            Fault::DeadCharger { place, .. } => !it.objects.contains(&name(place)),
            Fault::None | Fault::FutileMove(_) => true,
        });
        innocent
            .map_or(Ok(()), |it| Err((Invariant::BlamesTheCause, format!("the charger works: {}", it.text))))
    }
}
