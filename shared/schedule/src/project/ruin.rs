//! Chooses the jobs that a round removes, and the order in which it inserts them again.
//!
//! It removes strings of seats near one node (Christiaens & Vanden Berghe, "Slack induction by string removals for vehicle
//! routing problems", Transp. Sci. 54, 2020). Nearness is in space, in time, or in neither.

use super::model::Project;
use super::timetable::Timetable;
use crate::Random;
use crate::ids::JobId;

/// The share of the rounds that begin at a node on which the makespan or the lateness depends.
const CRITICAL_SHARE: f64 = 0.4;
/// Each round draws one of these: what a tick of travel and a tick between two starts count for.
const METRICS: [(f64, f64); 10] = [
    (1.0, 0.02),
    (1.0, 0.02),
    (1.0, 0.02),
    (1.0, 0.3),
    (1.0, 0.3),
    (1.0, 0.3),
    (1.0, 2.0),
    (1.0, 2.0),
    (1.0, 2.0),
    (0.0, 0.0),
];

/// The order in which removed jobs are inserted again.
#[derive(Clone, Copy)]
pub(super) enum Order {
    EarliestFirst,
    LongestTailFirst,
    LargestFirst,
    LeastSlackFirst,
    Random,
}

const ORDERS: [Order; 7] = {
    use Order::*;
    [EarliestFirst, LongestTailFirst, LargestFirst, LeastSlackFirst, Random, Random, Random]
};

#[derive(Default)]
pub(super) struct Ruin {
    /// The jobs that are placed and may be moved, and for each job whether it is one.
    movable: Vec<JobId>,
    is_movable: Vec<bool>,
    /// The jobs of the present round.
    pub removed: Vec<JobId>,
    near: Vec<(f64, usize)>,
    ranked: Vec<(f64, JobId)>,
}

impl Ruin {
    /// From now on, only these jobs are removed.
    pub fn keep_to(&mut self, project: &Project<'_>, movable: impl Iterator<Item = JobId>) {
        self.movable.clear();
        self.movable.extend(movable);
        self.is_movable.clear();
        self.is_movable.resize(project.jobs.len(), false);
        for &job in &self.movable {
            self.is_movable[job] = true;
        }
    }

    pub fn jobs(&self) -> usize {
        self.movable.len()
    }

    /// Fills `removed` with up to about `most` jobs, and more often with few. It needs the starts and the tails.
    pub fn choose(
        &mut self,
        project: &Project<'_>,
        timetable: &Timetable,
        most: usize,
        is_for_makespan: bool,
        random: &mut Random,
    ) {
        let seed = self.seed(project, timetable, is_for_makespan, random);
        let bound = 1 + random.below(2 * most);
        let count = (1 + random.below(bound) % most + random.below(2)).min(self.jobs());
        let longest = 1 + random.below(count.min(1 + project.seats / project.robots()));
        self.list_near(project, timetable, seed, 2 * count, random);
        let follows_order = random.one_in(2);
        self.removed.clear();
        for index in 0..self.near.len() {
            let node = self.near[index].1;
            if self.removed.len() >= count {
                break;
            } else if self.removed.contains(&project.nodes[node].job) {
                continue;
            }
            let slot = &timetable.slots[node];
            let (mut seat, length) = (slot.first_seat + random.below(slot.filled), 1 + random.below(longest));
            for _ in 0..random.below(length) {
                seat = Some(timetable.seats[seat].previous).filter(|&it| it < project.seats).unwrap_or(seat);
            }
            for _ in 0..length {
                self.take(project, timetable.seats[seat].node);
                seat = timetable.seats[seat].next;
            }
            for related in [&project.nodes[node].before, &project.nodes[node].after] {
                if follows_order && !related.is_empty() {
                    self.take(project, random.pick(related));
                }
            }
        }
    }

    fn take(&mut self, project: &Project<'_>, node: usize) {
        if let Some(job) = project.nodes.get(node).map(|node| node.job)
            && self.is_movable[job]
            && !self.removed.contains(&job)
        {
            self.removed.push(job);
        }
    }

    fn seed(
        &self,
        project: &Project<'_>,
        timetable: &Timetable,
        is_for_makespan: bool,
        random: &mut Random,
    ) -> usize {
        let draw = |random: &mut Random| {
            let nodes = &project.jobs[random.pick(&self.movable)].nodes;
            nodes.start + random.below(nodes.len())
        };
        let is_late = timetable.totals.lateness > 0;
        let is_critical = |node: usize| {
            let slot = &timetable.slots[node];
            if is_late {
                slot.start >= slot.latest
            } else {
                slot.start + slot.tail >= timetable.totals.makespan
            }
        };
        let mut node = draw(random);
        if (is_for_makespan || is_late) && random.chance(CRITICAL_SHARE) {
            for _ in 0..self.jobs() {
                if is_critical(node) {
                    break;
                }
                node = draw(random);
            }
        }
        node
    }

    /// Lists so many nodes, the seed first and then those nearest to it.
    fn list_near(
        &mut self,
        project: &Project<'_>,
        timetable: &Timetable,
        seed: usize,
        count: usize,
        random: &mut Random,
    ) {
        let (by_space, by_time) = random.pick(&METRICS);
        let seat_time = timetable.totals.makespan as f64 * project.robots() as f64 / project.seats as f64;
        let noise = seat_time * random.unit();
        let (own, robots) = (&timetable.slots[seed], project.jobs[project.nodes[seed].job].robots);
        let seat = &timetable.seats[own.first_seat];
        let travel = project.travel_of(seat.agent);
        self.near.clear();
        for job in self.movable.iter().map(|&job| &project.jobs[job]) {
            // Jobs that no robot could exchange have less to do with each other.
            let apart = if job.robots & robots == 0 { noise } else { 0.0 };
            for node in job.nodes.clone() {
                let slot = &timetable.slots[node];
                let space = travel.from(seat.site, timetable.seats[slot.first_seat].site) as f64;
                let distance = by_space * space + by_time * (slot.start - own.start).abs() as f64;
                self.near
                    .push((if node == seed { -1.0 } else { distance + apart + noise * random.unit() }, node));
            }
        }
        let nearer = |a: &(f64, usize), b: &(f64, usize)| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1));
        if count < self.near.len() {
            self.near.select_nth_unstable_by(count, nearer);
            self.near.truncate(count);
        }
        self.near.sort_unstable_by(nearer);
    }

    /// Sorts `removed` by the times in a timetable, in the given or else a random order.
    pub fn sort(
        &mut self,
        project: &Project<'_>,
        timetable: &Timetable,
        order: Option<Order>,
        random: &mut Random,
    ) {
        let order = order.unwrap_or_else(|| random.pick(&ORDERS));
        self.ranked.clear();
        for &job in &self.removed {
            let spec = &project.jobs[job];
            let slot = &timetable.slots[spec.nodes.start];
            let key = match order {
                // No other job can know how much room is left until a load on board has its place.
                _ if spec.aboard.is_some() => f64::NEG_INFINITY,
                Order::EarliestFirst => slot.start as f64,
                Order::LongestTailFirst => -slot.tail as f64,
                Order::LargestFirst => -slot.duration as f64 * spec.variants[0].seats.len() as f64,
                Order::LeastSlackFirst => (slot.latest - slot.start) as f64,
                Order::Random => random.unit(),
            };
            self.ranked.push((key * (1.0 + 0.1 * random.unit()), job));
        }
        self.ranked.sort_unstable_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
        self.removed.clear();
        self.removed.extend(self.ranked.iter().map(|&(_, job)| job));
    }
}
