//! Which robot does which job next.
//!
//! Every job that has not begun is assigned anew, tier by tier, by a cheapest matching. A robot gets one job in this way:
//! later ones would be decided long before they are needed. Between such full assignments, a large team keeps its pairs, and
//! matches only the robots and jobs that have none.
//!
//! A *tier* is the jobs of one priority that are *pressed*, and so come first, or those that are not. A job has
//! alternative *recipes*, each a list of stops. A robot's *agenda* is the stops that it will visit. The *floor* is the
//! caller, which says whether a robot can do an agenda. A *typical move* is the median duration of a move.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use crate::assignment::{Assignment, Scope, Search};
use crate::dispatcher::{Dispatcher, LARGE_TEAM};
use crate::effort::OFFER;
use crate::floor::Floor;
use crate::ids::{JobId, Place, RobotId};
use crate::job::{Purpose, Stop, Tier, Visit};
use crate::matching::cheapest_matching;
use crate::nearby::{JobsByPlace, NEAREST, RobotsByPlace, Way};
use crate::roadmap::Time;
use crate::robot::{Duty, Position};

/// The weight of a job's own length, beside the time until it begins. Short jobs first make the mean wait shorter.
const LENGTH_WEIGHT: Time = 0.3;
/// In typical moves: how soon a robot must be free to be given its next job. With more, jobs wait for busy robots nearby; with
/// fewer, they go to idle ones far away.
const SOON: Time = 12.0;
/// In typical moves: what another robot must gain to take a job over. Less follows changes better, and wastes more travel.
const INERTIA: Time = 2.0;
/// In typical moves: what must be gained by interrupting a job. Less serves urgent jobs sooner, and sets more loads down.
const INTERRUPTION: Time = 8.0;
/// What each move that earlier robots have made for a job adds to `INERTIA`. So a job cannot go back and forth for ever.
const INERTIA_PER_WASTED_MOVE: Time = 0.5;
/// How long a step that hangs is expected to go on, in typical moves.
const STUCK: Time = 1e4;
/// A job is late if it would miss its deadline in taking `LATE` times its estimate, and at risk if it would in taking
/// `AT_RISK` times that after a wait for the busiest robot. Larger margins save more deadlines, and disturb the other
/// jobs more often.
const LATE: Time = 1.25;
const AT_RISK: Time = 2.0;
/// The most matchings for one tier. Each may find robots unable to do their jobs; jobs that are left wait for the next
/// assignment.
const MATCHINGS: usize = 4;

/// When and where a robot has done the jobs that it has begun.
#[derive(Clone, Copy)]
struct Release {
    robot: RobotId,
    time: Time,
    place: Option<Place>,
    charge: f64,
}

/// One way for a robot to do a job.
#[derive(Clone, Copy)]
struct Offer {
    recipe: usize,
    position: Position,
    /// Until its first stop, and from there to its end.
    approach: Time,
    length: Time,
    /// In typical moves: what counts against it for interrupting another job.
    interruption: Time,
}

impl Offer {
    fn end(self) -> Time {
        self.approach + self.length
    }
}

/// What the robots had before it was taken back to be assigned anew.
#[derive(Default)]
struct Before {
    holders: BTreeMap<JobId, RobotId>,
    agendas: BTreeMap<RobotId, Vec<Visit>>,
}

/// The jobs of one matching, in order. They are indexed once, when that is first needed.
struct Jobs<'a> {
    ids: &'a [JobId],
    index: OnceCell<JobsByPlace>,
}

impl Jobs<'_> {
    fn new(ids: &[JobId]) -> Jobs<'_> {
        debug_assert!(ids.is_sorted(), "a job's row is found by binary search");
        Jobs { ids, index: OnceCell::new() }
    }
}

impl Dispatcher {
    /// Makes one slice of an assignment, in which no search for candidates begins once the `allowance` is spent. Says whether
    /// a further slice is needed.
    pub(crate) fn assign(
        &mut self,
        floor: &mut dyn Floor,
        assignment: &mut Assignment,
        allowance: usize,
    ) -> bool {
        self.adjust_admission();
        let before = if assignment.scope == Scope::All { self.take_back() } else { Before::default() };
        let mut releases = self.releases();
        if assignment.searches.is_first_slice() {
            assignment.late = self.judge_deadlines(&releases);
        }
        if assignment.scope == Scope::Unpaired {
            let has_begun = |visit: &Visit| self.jobs.get(&visit.job).is_some_and(|entry| entry.has_begun);
            releases.retain(|release| self.robots[release.robot.0].agenda.iter().all(has_begun));
        }
        let mut tiers: BTreeMap<Tier, Vec<JobId>> = BTreeMap::new();
        for (&job, entry) in self.jobs.iter().filter(|(_, entry)| entry.robot.is_none()) {
            tiers.entry(entry.tier()).or_default().push(job);
        }
        self.roadmap.effort.allow(allowance);
        for (tier, mut jobs) in tiers.into_iter().rev() {
            let is_candidate =
                |it: &Release| self.is_soon_free(it, tier) || self.may_interrupt(it, tier, false);
            let (mut candidates, others) = releases.into_iter().partition(is_candidate);
            for _ in 0..MATCHINGS {
                jobs.retain(|job| self.jobs[job].robot.is_none());
                if self.match_tier(floor, &mut candidates, &Jobs::new(&jobs), &before, assignment) {
                    break;
                }
            }
            releases = [candidates, others].concat();
        }
        for robot in self.add_to_trips(floor, &mut assignment.searches) {
            self.keep_agenda(robot, &before);
        }
        self.plan_recharging(floor);
        if assignment.scope == Scope::All {
            self.forget_unused_distances();
        }
        assignment.searches.end_slice()
    }

    fn forget_unused_distances(&mut self) {
        let stops = self.jobs.values().flat_map(|entry| entry.job.recipes.iter().flatten());
        let chargers =
            self.roadmap.graphs.iter().flat_map(|graph| &graph.battery).flat_map(|it| &it.chargers);
        let targets = stops.map(|stop| stop.place).chain(chargers.copied()).flatten().collect();
        self.roadmap.keep_distances(&targets);
    }

    /// Takes what has not begun off the agendas, and says who had it. A robot that leaves keeps what it has.
    fn take_back(&mut self) -> Before {
        let mut before = Before::default();
        for (&job, entry) in self.jobs.iter_mut().filter(|(_, entry)| !entry.has_begun) {
            let Some(id) = entry.robot else { continue };
            let robot = &self.robots[id.0];
            if robot.duty != Duty::Leaving || robot.unable.iter().any(|(other, ..)| *other == job) {
                entry.robot = None;
                before.holders.insert(job, id);
                before.agendas.entry(id).or_insert_with(|| robot.agenda.clone());
            }
        }
        for robot in &mut self.robots {
            let is_kept = |job| self.jobs.get(&job).is_some_and(|entry| entry.robot.is_some());
            let keeps_all = robot.duty == Duty::Leaving;
            robot.agenda.retain(|it| is_kept(it.job) && (keeps_all || it.purpose != Purpose::SetDown));
        }
        before
    }

    /// Gives a robot its former agenda back without a trial, unless it or one of those jobs has been paired otherwise. Says
    /// whether it has.
    fn keep_agenda(&mut self, id: RobotId, before: &Before) -> bool {
        let Some(agenda) = before.agendas.get(&id) else { return false };
        let robot = &mut self.robots[id.0];
        let is_available = |visit: &Visit| {
            let holder = self.jobs.get(&visit.job).and_then(|entry| entry.robot);
            holder.is_none_or(|holder| holder == id) && robot.unable.iter().all(|(job, ..)| *job != visit.job)
        };
        if !agenda.iter().all(is_available) || !robot.agenda.iter().all(|visit| agenda.contains(visit)) {
            return false;
        }
        robot.agenda.clone_from(agenda);
        for visit in agenda {
            self.jobs.entry(visit.job).and_modify(|entry| entry.robot = Some(id));
        }
        true
    }

    /// When and where each robot that can take jobs is free, in the order of the robots.
    fn releases(&self) -> Vec<Release> {
        let working = self.all_robots().filter(|id| self.robots[id.0].duty.takes_jobs());
        let release = |id: RobotId| {
            let robot = &self.robots[id.0];
            let pending = robot.ready - self.traffic.now;
            let (time, place) = self.travel(robot, robot.place, &robot.agenda);
            let time = pending + time + self.delay(robot, robot.agenda.len());
            Release { robot: id, time, place, charge: self.final_charge(robot) }
        };
        working.map(release).collect()
    }

    /// Presses the jobs that have little time to spare. Gives those that are late unless another job is interrupted.
    fn judge_deadlines(&mut self, releases: &[Release]) -> BTreeSet<JobId> {
        let busy = Vec::from_iter(releases.iter().map(|it| it.time).filter(|time| time.is_finite()));
        // If it is passed over, it may have to wait for a whole job of another robot.
        let wait = busy.iter().copied().fold(0.0, Time::max);
        let robots = RobotsByPlace::new(releases.iter().map(|it| (it.robot, it.time, it.place)));
        let mut late = BTreeSet::new();
        for job in Vec::from_iter(self.jobs.keys().copied()) {
            let entry = &self.jobs[&job];
            let Some(time_left) = entry.job.urgency.time_left else { continue };
            let end = match entry.robot {
                Some(robot) => {
                    releases.binary_search_by_key(&robot, |it| it.robot).map_or(0.0, |at| releases[at].time)
                }
                None => {
                    let is_large = releases.len() >= LARGE_TEAM;
                    let near =
                        if is_large { self.robots_near(job, &robots) } else { (0..releases.len()).collect() };
                    let offers = near.into_iter().filter_map(|at| self.offer(&releases[at], job, false));
                    offers.map(Offer::end).fold(Time::INFINITY, Time::min)
                }
            };
            late.extend((entry.robot.is_none() && LATE * end > time_left).then_some(job));
            self.jobs.entry(job).and_modify(|entry| entry.is_at_risk |= AT_RISK * end + wait > time_left);
        }
        late
    }

    /// Matches robots and jobs, and removes the robots that it has paired. Says whether a further matching would be of no use.
    fn match_tier(
        &mut self,
        floor: &mut dyn Floor,
        releases: &mut Vec<Release>,
        jobs: &Jobs<'_>,
        before: &Before,
        Assignment { late, searches, .. }: &mut Assignment,
    ) -> bool {
        let holders = &before.holders;
        let cost = |release: &Release, job: JobId, known: Option<Way>| {
            let mut offer = self.offer_at(release, job, late.contains(&job), known)?;
            let entry = &self.jobs[&job];
            if let Some(&holder) = holders.get(&job) {
                let first = entry.job.recipes[offer.recipe].iter().find_map(|stop| stop.place);
                offer.approach =
                    offer.approach.max(self.time_to_replace(holder, release, first).unwrap_or(0.0));
            }
            let inertia = match holders.get(&job) == Some(&release.robot) {
                true => INERTIA + INERTIA_PER_WASTED_MOVE * entry.wasted_moves as Time,
                false => 0.0,
            };
            let delay = if self.robots[release.robot.0].duty == Duty::Stuck { STUCK } else { 0.0 };
            let cost = self.weigh(offer) + (delay - inertia) * self.roadmap.step;
            // Of the pressed jobs, the one that is due first is served first.
            let time_left = entry.job.urgency.time_left.filter(|_| entry.tier().is_pressed);
            Some(cost + time_left.unwrap_or(0.0).max(0.0))
        };
        let costs =
            self.candidates(releases, jobs, holders, |it| searches.admit(it, &self.roadmap.effort), cost);
        let (rows, columns) = (jobs.ids.len(), releases.len());
        let mut pairs = cheapest_matching(rows, columns, &costs);
        // Where only near pairs are offered, those that are left over may still make one.
        let mut is_complete =
            pairs.is_empty() || pairs.len() == rows.min(columns) || rows.max(columns) <= NEAREST;
        let mut paired = BTreeSet::new();
        let mut vacancies = jobs.ids.first().map_or(0, |job| self.vacancies(self.jobs[job].tier()));
        pairs.sort_by(|a, b| a.2.total_cmp(&b.2));
        for (row, column, _) in pairs {
            let job = jobs.ids[row];
            let release = releases[column];
            // A job that only this robot can do, such as parking, gains nothing by waiting for a nearer one.
            let is_personal = self.jobs[&job].job.robots.as_ref().is_some_and(|robots| robots.len() == 1);
            let sets_out = self.robots[release.robot.0].agenda.is_empty() && !is_personal;
            // The job may have come back with a whole agenda.
            if sets_out && vacancies == 0 || self.jobs[&job].robot.is_some() {
                continue;
            }
            let is_short_of_effort = self.roadmap.effort.is_exhausted() || !searches.is_first_slice();
            let is_as_before = holders.get(&job) == Some(&release.robot);
            if is_short_of_effort && is_as_before && self.keep_agenda(release.robot, before) {
                paired.insert(release.robot);
                vacancies -= usize::from(sets_out);
                continue;
            }
            let Some(offer) = self.offer(&release, job, late.contains(&job)) else { continue };
            match self.agenda_with(floor, release.robot, job, offer) {
                Some(agenda) => {
                    self.robots[release.robot.0].agenda = agenda;
                    self.jobs.entry(job).and_modify(|entry| {
                        entry.robot = Some(release.robot);
                        if !is_as_before {
                            entry.wasted_moves = entry.moves;
                        }
                    });
                    paired.insert(release.robot);
                    vacancies -= usize::from(sets_out);
                }
                None => {
                    self.note_unable(release.robot, job, offer.recipe, offer.position);
                    if !self.roadmap.effort.is_exhausted() {
                        self.find_able(floor, release, jobs, releases, job);
                        let is_refused = !self.all_robots().any(|id| self.could_do(floor, id, job));
                        self.jobs.entry(job).and_modify(|entry| entry.is_refused = is_refused);
                    }
                    is_complete = false;
                }
            }
        }
        releases.retain(|release| !paired.contains(&release.robot));
        is_complete || self.roadmap.effort.is_exhausted()
    }

    /// The positions of the jobs and robots that are worth pairing, each pair with its cost. The search is from the side that
    /// has fewer, for which the others are near. A job is always offered to the robot that has had it.
    fn candidates(
        &self,
        releases: &[Release],
        Jobs { ids: jobs, index }: &Jobs<'_>,
        holders: &BTreeMap<JobId, RobotId>,
        mut admit: impl FnMut(Search) -> bool,
        cost: impl Fn(&Release, JobId, Option<Way>) -> Option<Time>,
    ) -> Vec<(usize, usize, Time)> {
        let mut pairs = BTreeMap::new();
        let priced =
            |row: usize, column: usize| Some(((row, column), cost(&releases[column], jobs[row], None)?));
        if jobs.len() <= releases.len() {
            let robots = RobotsByPlace::new(releases.iter().map(|it| (it.robot, it.time, it.place)));
            for (row, &job) in jobs.iter().enumerate().filter(|(_, job)| admit(Search::RobotsFor(**job))) {
                pairs.extend(
                    self.robots_near(job, &robots).into_iter().filter_map(|column| priced(row, column)),
                );
            }
        } else {
            let tier = self.jobs[&jobs[0]].tier();
            for (column, release) in
                releases.iter().enumerate().filter(|(_, it)| admit(Search::JobsFor(it.robot, tier)))
            {
                let index = index.get_or_init(|| self.by_place(jobs));
                // The only job that a robot can do may be anywhere.
                let places = self.roadmap.places();
                let near = self.jobs_near(index, release.robot, release.place, places, |job, way| {
                    cost(release, job, way)
                });
                pairs.extend(
                    near.into_iter()
                        .filter_map(|(job, cost)| Some(((jobs.binary_search(&job).ok()?, column), cost))),
                );
            }
        }
        let columns = BTreeMap::from_iter(releases.iter().enumerate().map(|(column, it)| (it.robot, column)));
        for (job, robot) in holders {
            let pair = jobs.binary_search(job).ok().zip(columns.get(robot).copied());
            let missing = pair.filter(|pair| !pairs.contains_key(pair));
            pairs.extend(missing.and_then(|(row, column)| priced(row, column)));
        }
        pairs.into_iter().map(|((row, column), cost)| (row, column, cost)).collect()
    }

    /// The least time until another robot is at a job's first place, if the `holder` of the job is on its way there in a dead
    /// end, and so has to back out first. Without this, robots would take the job from each other, and turn back in turn.
    fn time_to_replace(&self, holder: RobotId, other: &Release, first: Option<Place>) -> Option<Time> {
        let (inside, outside) = (&self.robots[holder.0], &self.robots[other.robot.0]);
        let dead_end = self.roadmap.dead_ends[first?]?;
        let is_in_it = |place: Place| self.roadmap.dead_ends[place] == Some(dead_end);
        let place = inside.place.filter(|place| is_in_it(*place) && self.roadmap.capacity(*place) == 1)?;
        if holder == other.robot || !inside.agenda.is_empty() || other.place.is_none_or(is_in_it) {
            return None;
        }
        let way_out = self.roadmap.distance(inside.graph, Some(place), Some(dead_end.mouth));
        let way_in = self.roadmap.distance(outside.graph, Some(dead_end.mouth), first);
        let pending = (inside.ready - self.traffic.now).max(0.0);
        // From beyond the job's place, it is in nobody's way.
        (way_out <= way_in).then_some(pending + way_out * inside.pace + way_in * outside.pace)
    }

    /// After one pair has failed, tries out the other pairs of its robot and of its job. One by one, a team of many kinds
    /// would need as many matchings as it has robots.
    fn find_able(
        &mut self,
        floor: &mut dyn Floor,
        own: Release,
        jobs: &Jobs<'_>,
        releases: &[Release],
        job: JobId,
    ) {
        let time = |release: &Release, job, way| self.offer_at(release, job, false, way).map(Offer::end);
        let near = |releases: &[Release], jobs: &Jobs<'_>| {
            self.candidates(releases, jobs, &BTreeMap::new(), |_| true, time)
        };
        let own_pairs = near(&[own], jobs).into_iter().map(|it| (own, jobs.ids[it.0]));
        let others = near(releases, &Jobs::new(&[job])).into_iter().map(|it| (releases[it.1], job));
        for (release, job) in own_pairs.chain(others) {
            if self.jobs[&job].robot.is_some() {
                continue;
            }
            while let Some(offer) = self.offer(&release, job, false) {
                if self.agenda_with(floor, release.robot, job, offer).is_some() {
                    break;
                }
                self.note_unable(release.robot, job, offer.recipe, offer.position);
            }
        }
    }

    /// Whether a robot could do a job after those that it has.
    fn could_do(&self, floor: &mut dyn Floor, id: RobotId, job: JobId) -> bool {
        let robot = &self.robots[id.0];
        let entry = &self.jobs[&job];
        let mut agendas =
            (0..entry.job.recipes.len()).map(|it| [robot.agenda.clone(), entry.visits(job, it)].concat());
        robot.duty.takes_jobs() && entry.allows(id) && agendas.any(|agenda| self.can_do(floor, id, &agenda))
    }

    fn weigh(&self, offer: Offer) -> Time {
        offer.approach + LENGTH_WEIGHT * offer.length + offer.interruption * self.roadmap.step
    }

    /// Whether a robot is given a job of this tier to do after its own. A pressed job does not wait for a better choice.
    fn is_soon_free(&self, release: &Release, tier: Tier) -> bool {
        let soon = SOON * self.roadmap.step;
        tier.is_pressed || release.time <= soon || self.robots[release.robot.0].agenda.is_empty()
    }

    /// Whether a job of this tier may go before a robot's own. A robot whose own is out of reach has nothing to lose.
    fn may_interrupt(&self, release: &Release, tier: Tier, is_late: bool) -> bool {
        self.tier_of(&self.robots[release.robot.0]).is_some_and(|own| {
            own.priority < tier.priority || is_late && own < tier || release.time.is_infinite()
        })
    }

    /// The best way for a robot to do a job, of those that it has not turned out to be unable to.
    fn offer(&self, release: &Release, job: JobId, is_late: bool) -> Option<Offer> {
        self.offer_at(release, job, is_late, None)
    }

    /// The best way for a robot to do a job. The distance from its release to one place may be `known`, which spares a search.
    fn offer_at(&self, release: &Release, job: JobId, is_late: bool, known: Option<Way>) -> Option<Offer> {
        let robot = &self.robots[release.robot.0];
        let entry = self.jobs.get(&job).filter(|entry| entry.allows(release.robot))?;
        self.roadmap.effort.add(OFFER * entry.job.recipes.len());
        let tier = entry.tier();
        let may_interrupt = self.may_interrupt(release, tier, is_late);
        let mut best: Option<Offer> = None;
        for (recipe, stops) in entry.job.recipes.iter().enumerate() {
            let first = stops.iter().find_map(|stop| stop.place);
            let length = self.length(robot.graph, first, stops) * robot.pace;
            let to_first = |from, charge| {
                let known = known.filter(|(place, _)| from == release.place && first == Some(*place));
                let way =
                    known.map_or_else(|| self.roadmap.distance(robot.graph, from, first), |(_, way)| way);
                way * robot.pace + self.recharging_time(robot, from, charge, stops)
            };
            let last = Some((Position::Last, release.time + to_first(release.place, release.charge)));
            let at_once = may_interrupt.then(|| (Position::First, to_first(robot.place, robot.charge)));
            for (position, approach) in last.into_iter().chain(at_once) {
                let saves_deadline = is_late && entry.job.urgency.time_left >= Some(approach + length);
                let interruption =
                    if position == Position::First && !saves_deadline { INTERRUPTION } else { 0.0 };
                let offer = Offer { recipe, position, approach, length, interruption };
                let is_possible = offer.end().is_finite()
                    && self.is_in_range(robot, stops)
                    && !robot.unable.contains(&(job, recipe, position));
                if is_possible && best.is_none_or(|best| self.weigh(offer) < self.weigh(best)) {
                    best = Some(offer);
                }
            }
        }
        best
    }

    fn length(&self, graph: usize, from: Option<Place>, stops: &[Stop]) -> Time {
        let mut time = 0.0;
        let mut place = from;
        for stop in stops {
            time += stop.duration;
            if stop.place != place {
                time += self.roadmap.distance(graph, place, stop.place);
            }
            place = stop.place.or(place);
        }
        time
    }

    /// The robot's agenda with the job, if it can do that. To go first, the job may have a load set down: preferably where
    /// it begins, so that nothing is set down before it is certain that this robot takes it.
    fn agenda_with(
        &self,
        floor: &mut dyn Floor,
        id: RobotId,
        job: JobId,
        offer: Offer,
    ) -> Option<Vec<Visit>> {
        let robot = &self.robots[id.0];
        let visits = self.jobs[&job].visits(job, offer.recipe);
        let agenda = match offer.position {
            Position::Last => [&robot.agenda[..], &visits].concat(),
            Position::First => [&visits[..], &robot.agenda].concat(),
        };
        if self.can_do(floor, id, &agenda) {
            return Some(agenda);
        }
        let load = robot.agenda.last().filter(|_| offer.position == Position::First)?;
        let (time_left, _) = self.travel(robot, robot.place, &robot.agenda);
        // A way is often closed only for a moment. If it stays closed, the caller has the load set down.
        if time_left.is_infinite() && self.tier_of(robot) >= Some(self.jobs[&job].tier()) {
            return None;
        }
        let others = Vec::from_iter(robot.agenda.iter().filter(|visit| visit.job != load.job).copied());
        [visits.first()?.stop.place, robot.place].into_iter().flatten().find_map(|place| {
            let stop = Stop { place: Some(place), ..load.stop };
            let set_down = [Visit { job: load.job, purpose: Purpose::SetDown, stop }];
            let is_possible = self.can_do(floor, id, &[&set_down[..], &visits, &others].concat());
            // The load's own visits stay until it is set down, since the job may go to another robot before.
            is_possible.then(|| [&set_down[..], &agenda].concat())
        })
    }
}
