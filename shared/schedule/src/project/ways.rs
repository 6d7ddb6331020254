//! The ways between the seats of one route: their times, and the changeovers and recharges on them.
//!
//! They depend on no other route, so they are planned only for the agents whose routes have changed.

use super::model::{Detour, PRESENCE, Project};
use super::stage::Stage;
use super::timetable::{Cargo, Preference, RouteTotals, Seat, Stay, Timetable, Tooling};
use crate::ids::RobotId;
use crate::model::{Planned, Recharge, resolve};
use crate::problem::{Load, NEVER, Time};
use crate::recharging;
use crate::route_cache::RouteCache;

/// The work of planning the way to one seat, and the recharging before one visit, in nodes of a pass over the list.
const SEAT_WORK: u64 = 2;
const RECHARGING_WORK: u64 = 40;

#[derive(Default)]
pub(super) struct Ways {
    /// The seats of the route at hand, with its finish.
    route: Vec<usize>,
    /// The stages that its robot visits, changeovers included, and the seat that each belongs to.
    visits: Vec<usize>,
    seat_of_visit: Vec<usize>,
    recharging: RouteCache<Planned>,
    pub work: u64,
}

impl Ways {
    pub fn plan(&mut self, project: &Project<'_>, timetable: &mut Timetable, agent: usize) {
        let (origin, travel) = (project.origin(agent), project.travel_of(agent));
        let (mut seat, mut at) = (origin, project.agents[agent].start);
        let mut totals = RouteTotals::default();
        self.route.clear();
        while seat != origin + 1 {
            seat = timetable.seats[seat].next;
            let own = &mut timetable.seats[seat];
            own.direct = travel.from(at, own.site);
            at = resolve(project.stages[own.stage].spec.exit, at);
            (own.at, own.leg, own.wait, own.has_stays, own.range) = (at, own.direct, 0, false, NEVER);
            totals.driving += own.direct;
            self.route.push(seat);
        }
        if agent < project.robots() {
            if project.has_loads {
                totals.faults += self.follow_loads(project, timetable, agent);
            }
            if project.has_setups {
                self.plan_changeovers(project, timetable, agent, &mut totals);
            }
            if project.agents[agent].has_battery {
                self.plan_recharges(project, timetable, agent, &mut totals);
            }
        }
        let mut later = 0.0;
        for &seat in self.route.iter().rev() {
            let own = &mut timetable.seats[seat];
            later += project.nodes.get(own.node).map_or(0.0, |node| node.weight);
            own.later = later;
            totals.on_the_way += own.leg;
        }
        timetable.routes[agent] = totals;
        self.work += SEAT_WORK * self.route.len() as u64;
    }

    /// Returns how many seats begin with too great a load.
    fn follow_loads(&self, project: &Project<'_>, timetable: &mut Timetable, robot: usize) -> usize {
        let mut load = project.problem.robots[robot].load;
        // While the job of a load on board is removed, the load is gone too, as if it had been picked up at the origin.
        for job in project.agents[robot].aboard.iter().map(|&job| &project.jobs[job]) {
            if let Some(aboard) = job.aboard.filter(|_| !timetable.is_placed(job.nodes.start)) {
                load = load - aboard;
            }
        }
        timetable.cargo[project.origin(robot)].load = load;
        let mut overloads = 0;
        for &seat in &self.route {
            let spec = &project.stages[timetable.seats[seat].stage].spec;
            overloads += usize::from(!load.fits(&spec.most_load));
            timetable.cargo[seat] = Cargo { load: load + spec.load, room: spec.most_load - load };
            load = load + spec.load;
        }
        let mut room = Load::UNLIMITED;
        for &seat in self.route.iter().rev() {
            room = room.min(timetable.cargo[seat].room);
            timetable.cargo[seat].room = room;
        }
        overloads
    }

    /// Makes each changeover on one of the legs since the last seat that has a need.
    fn plan_changeovers(
        &self,
        project: &Project<'_>,
        timetable: &mut Timetable,
        robot: usize,
        totals: &mut RouteTotals,
    ) {
        let Timetable { seats, tooling, .. } = timetable;
        let mut state = project.problem.robots[robot].state;
        tooling[project.origin(robot)].state = state;
        let mut first = 0;
        for (last, &needy) in self.route.iter().enumerate() {
            let need = project.stages[seats[needy].stage].spec.setup;
            if need.is_none() && last + 1 < self.route.len() {
                continue;
            }
            let run = &self.route[first..=last];
            first = last + 1;
            let (index, detour) = match need {
                Some(need) => best_leg(project, seats, run, state, need),
                None => (0, Detour { time: 0, stage: PRESENCE, state }),
            };
            let time = if detour.time < NEVER { detour.time } else { 0 };
            totals.faults += usize::from(detour.time >= NEVER);
            for &seat in &run[..index] {
                tooling[seat] = Tooling { state, need, later: time, ..Tooling::default() };
            }
            state = detour.state;
            for &seat in &run[index..] {
                tooling[seat] = Tooling { state, need, ..Tooling::default() };
            }
            (tooling[run[index]].changeover, tooling[run[index]].here) = (detour.stage, time);
            seats[run[index]].leg += time;
            totals.driving += time - project.stages[detour.stage].spec.duration;
        }
    }

    fn plan_recharges(
        &mut self,
        project: &Project<'_>,
        timetable: &mut Timetable,
        robot: usize,
        totals: &mut RouteTotals,
    ) {
        self.list_visits(timetable);
        timetable.stays[robot].clear();
        if self.follow_battery(project, timetable, robot, &[]) {
            return;
        }
        let (visits, work) = (&self.visits[..self.visits.len() - 1], &mut self.work);
        let stages = || visits.iter().map(|&stage| &project.stages[stage]);
        let mut label_with = |latest: fn(&Stage) -> Time| {
            *work += RECHARGING_WORK * visits.len() as u64;
            recharging::label_route(
                project.problem,
                RobotId(robot),
                stages().map(|it| (&it.spec, latest(it))),
            )
        };
        // A route that is late whatever its recharges still needs some, since lateness is only a penalty.
        let label = || {
            let has_deadline = stages().any(|stage| stage.due < NEVER);
            let on_time = has_deadline.then(|| label_with(|stage| stage.due - stage.spec.duration));
            on_time.flatten().or_else(|| label_with(|_| NEVER))
        };
        let Some((_, recharges)) = self.recharging.get_or_insert_with(RobotId(robot), visits, label) else {
            totals.faults += 1;
            return;
        };
        let before: Time = self.route.iter().map(|&seat| timetable.seats[seat].leg).sum();
        self.follow_battery(project, timetable, robot, &recharges);
        let after: Time = self.route.iter().map(|&seat| timetable.seats[seat].leg).sum();
        totals.driving += after - before - recharges.iter().map(|it| it.duration).sum::<Time>();
    }

    fn list_visits(&mut self, timetable: &Timetable) {
        self.visits.clear();
        self.seat_of_visit.clear();
        for &seat in &self.route {
            let changeover = timetable.tooling.get(seat).map(|it| it.changeover).filter(|&it| it != PRESENCE);
            for stage in changeover.into_iter().chain([timetable.seats[seat].stage]) {
                self.visits.push(stage);
                self.seat_of_visit.push(seat);
            }
        }
    }

    /// Enters the legs and the stays with these recharges, and each seat's range. Says whether the charge suffices.
    fn follow_battery(
        &self,
        project: &Project<'_>,
        timetable: &mut Timetable,
        robot: usize,
        recharges: &[Recharge],
    ) -> bool {
        let spec = &project.problem.robots[robot];
        let network = &project.problem.networks[spec.network];
        let per_tick = project.travel_of(robot).energy_per_tick.max(f64::MIN_POSITIVE);
        let (mut at, mut charge, mut leg, mut suffices) = (spec.start, spec.charge, 0, true);
        let (mut recharges, mut unranged) = (recharges.iter().peekable(), 0);
        let mut enter_range = |timetable: &mut Timetable, until: usize, charge: f64| {
            for &seat in &self.seat_of_visit[unranged..until] {
                timetable.seats[seat].range = (charge / per_tick).min(NEVER as f64) as Time;
            }
            unranged = until;
        };
        for (visit, (&stage, &seat)) in self.visits.iter().zip(&self.seat_of_visit).enumerate() {
            while let Some(&recharge) = recharges.next_if(|recharge| recharge.before == visit) {
                let site = network.chargers[recharge.charger].site;
                let way = network.leg(at, site);
                enter_range(timetable, visit, charge - f64::from(way.energy));
                leg += way.ticks();
                timetable.stays[robot].push(Stay { seat, recharge, offset: leg, wait: 0 });
                timetable.seats[seat].has_stays = true;
                (at, charge, leg) = (resolve(site, at), recharge.charge, leg + recharge.duration);
            }
            let step = &project.stages[stage].spec;
            let way = network.leg(at, step.site);
            (charge, leg) = (charge - f64::from(way.energy), leg + way.ticks());
            suffices &= charge >= step.least_charge || way.energy == 0.0 && step.least_charge == 0.0;
            (at, charge) = (resolve(step.exit, at), charge - step.energy);
            if stage == timetable.seats[seat].stage {
                timetable.seats[seat].leg = std::mem::take(&mut leg);
            } else {
                leg += step.duration;
            }
        }
        let is_idle = self.visits.len() == 1 && at == spec.start;
        let reserve = if is_idle {
            spec.final_charge
        } else {
            recharging::reserve(project.problem, RobotId(robot), at)
        };
        enter_range(timetable, self.visits.len(), charge - reserve);
        suffices && charge.max(0.0) >= reserve
    }
}

/// Among the legs to these seats, the one on which the need of the last seat is met, and the changeover there.
fn best_leg(
    project: &Project<'_>,
    seats: &[Seat],
    run: &[usize],
    state: usize,
    need: usize,
) -> (usize, Detour) {
    let mut best = (run.len() - 1, Detour { time: Time::MAX, stage: PRESENCE, state });
    for (index, &seat) in run.iter().enumerate().rev() {
        let own = &seats[seat];
        let is_last = index + 1 == run.len();
        if own.preference == Preference::Never && !is_last {
            continue;
        }
        let detour = project.detour(own.agent, state, need, seats[own.previous].at, own.site);
        if detour.stage == PRESENCE || own.preference == Preference::Always && !is_last {
            return (index, detour);
        } else if detour.time < best.1.time {
            best = (index, detour);
        }
    }
    best
}
