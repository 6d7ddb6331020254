//! The changes that annealing tries on a sequencing.

use crate::Random;
use crate::edit::{Edit, Turn};
use crate::events::{Action, Kind};
use crate::ids::{ANYWHERE, RobotId};
use crate::model::Model;
use crate::problem::{Load, Time};
use crate::sequencing::{EventId, Sequencing};

/// How often each kind of change is tried.
struct Parameters {
    /// The share of changes that concern the critical path.
    critical: f64,
    /// The share of changes that are to routes, where there are orders on resources too.
    routes: f64,
    /// Of the changes to a ride, the share that choose another vehicle.
    other_vehicle: f64,
    /// Of the changes to an order, the share that move takes forward.
    earlier_turn: f64,
    /// Of the subjobs that are moved to another time, the share whose takes wait for that time.
    waiting: f64,
    /// Of the exchanges, the share with a subjob at about the same time.
    simultaneous: f64,
    /// Of the shifts within a route, the share that go to a later position.
    later: f64,
    /// Of the subjobs of a new recipe, the share that stay with their robot.
    same_robot: f64,
    /// The most operations that a shift passes.
    longest_shift: usize,
    /// Robots that are compared for a subjob, at most.
    tournament: usize,
    /// The most takes that move together on a resource with set-up times, and the farthest move on one without.
    longest_run: usize,
    reach: usize,
    /// Of the changes to an order, the share that pass only the neighbour.
    adjacent: f64,
    /// Of so many relocations, one keeps its time.
    keeps_time_one_in: usize,
    /// The longest wait of a relocated subjob after its predecessors, as a multiple of its present wait.
    longest_wait: f64,
    /// Where either is possible, the share of changes whose takes keep their turn.
    same_turn: f64,
}

const PARAMETERS: Parameters = Parameters {
    critical: 0.6,
    routes: 0.65,
    other_vehicle: 0.2,
    earlier_turn: 0.7,
    waiting: 0.7,
    simultaneous: 0.6,
    later: 0.4,
    same_robot: 0.7,
    longest_shift: 3,
    tournament: 8,
    longest_run: 3,
    reach: 3,
    adjacent: 0.5,
    keeps_time_one_in: 3,
    longest_wait: 1.3,
    same_turn: 0.5,
};

/// A draw below `ROUTE_CHANGES` picks the change to a route: the first that applies and whose bound is above the draw.
const RECIPE_BELOW: usize = 3;
const EXCHANGE_BELOW: usize = 7;
const SHIFT_BELOW: usize = 10;
const ROUTE_CHANGES: usize = 20;
/// A ride's choice is any byte. It counts modulo the number of vehicles that go its way.
const VEHICLE_CHOICES: usize = 256;

/// An operation by its position in a robot's route.
#[derive(Clone, Copy)]
struct Visit {
    robot: RobotId,
    position: usize,
}

/// Where a subjob could go.
struct Placement {
    robot: RobotId,
    mode: usize,
    /// The operation that it would go before, if any.
    before: Option<usize>,
    estimate: Time,
}

pub(crate) struct Neighbourhood<'a> {
    model: &'a Model<'a>,
    /// The takes on the critical path that wait for the resource, and the operations on it.
    critical_takes: Vec<EventId>,
    critical_visits: Vec<Visit>,
    /// The share of changes that are to routes, not to the orders on resources.
    route_share: f64,
}

impl<'a> Neighbourhood<'a> {
    pub fn new(model: &'a Model<'a>, sequencing: &Sequencing) -> Self {
        let choices = |subjob: usize| {
            model.subjobs[subjob].modes.clone().map(|mode| model.robots_of(mode).len()).sum::<usize>()
        };
        let has_choice = (0..model.subjobs.len()).any(|subjob| choices(subjob) > 1);
        let jobs_share_a_robot = sequencing.itineraries.iter().any(|itinerary| {
            itinerary.operations.windows(2).any(|pair| model.job_of(pair[0]) != model.job_of(pair[1]))
        });
        let route_share = match (has_choice || jobs_share_a_robot, model.problem.resources.is_empty()) {
            (false, _) => 0.0,
            (true, false) => PARAMETERS.routes,
            (true, true) => 1.0,
        };
        let mut neighbourhood =
            Neighbourhood { model, critical_takes: Vec::new(), critical_visits: Vec::new(), route_share };
        neighbourhood.follow(sequencing);
        neighbourhood
    }

    pub(crate) fn changes_routes(&self) -> bool {
        self.route_share > 0.0
    }

    /// Finds the critical path: that to a missed window, or else to the last end.
    pub fn follow(&mut self, sequencing: &Sequencing) {
        self.critical_takes.clear();
        self.critical_visits.clear();
        let times = &sequencing.times;
        let itineraries = &sequencing.itineraries;
        let last = RobotId::all(times.ends.len()).max_by_key(|&robot| times.ends[robot]);
        let last = last.map(|robot| EventId::new(robot, itineraries[robot].events.len()));
        let mut next = times.late.or(last);
        while let Some(end) = next {
            let robot = end.robot();
            let index = end.index();
            let itinerary = &itineraries[robot];
            let position = |event: usize| {
                let activity =
                    itinerary.events.get(event).and_then(|event| itinerary.activities.get(event.activity));
                activity.map_or(usize::MAX, |activity| activity.position)
            };
            let waited = times.moments[robot][..index].iter().rposition(|moment| moment.waited);
            let until = position(index).saturating_add(1).min(itinerary.operations.len());
            self.critical_visits
                .extend((waited.map_or(0, position)..until).map(|position| Visit { robot, position }));
            let take = waited.filter(|&event| matches!(itinerary.events[event].action, Action::Take { .. }));
            self.critical_takes.extend(take.map(|event| EventId::new(robot, event)));
            next = waited.and_then(|event| times.moments[robot][event].follows);
        }
    }

    /// Makes a random change. Says whether it is worth computing the times.
    pub fn propose(&self, sequencing: &mut Sequencing, edit: &mut Edit, random: &mut Random) -> bool {
        if !random.chance(self.route_share) {
            return self.reorder(sequencing, edit, random).is_some();
        }
        let visit = match &self.critical_visits[..] {
            critical if !critical.is_empty() && random.chance(PARAMETERS.critical) => {
                Some(random.pick(critical))
            }
            _ => any_visit(sequencing, random),
        };
        let Some(visit) = visit else { return false };
        let job = &self.model.jobs
            [self.model.job_of(sequencing.itineraries[visit.robot].operations[visit.position])];
        let turn = match random.below(ROUTE_CHANGES) {
            _ if job.is_fixed => None,
            0..RECIPE_BELOW if job.recipes.len() > 1 => self.change_recipe(sequencing, edit, random, visit),
            0..EXCHANGE_BELOW => self.exchange(sequencing, edit, random, visit),
            EXCHANGE_BELOW..SHIFT_BELOW => self.shift(sequencing, edit, random, visit),
            _ => self.relocate(sequencing, edit, random, visit),
        };
        turn.is_some_and(|turn| edit.finish(self.model, sequencing, turn))
    }

    /// Moves a few takes to another place in their resource's order, or a ride to another vehicle.
    fn reorder(&self, sequencing: &mut Sequencing, edit: &mut Edit, random: &mut Random) -> Option<()> {
        let is_critical = !self.critical_takes.is_empty()
            && (self.route_share == 0.0 || random.chance(PARAMETERS.critical));
        let take = if is_critical {
            random.pick(&self.critical_takes)
        } else {
            let order = sequencing.orders.get(random.below(sequencing.orders.len()))?;
            *order.get(random.below(order.len()))?
        };
        let event = sequencing.itineraries[take.robot()].events[take.index()];
        let Action::Take { resource, tag, .. } = event.action else { return None };
        let has_setup = !self.model.problem.resources[resource].setup.is_empty();
        if has_setup && self.model.problem.resources.len() > 1 && random.chance(PARAMETERS.other_vehicle) {
            edit.set_vehicle(sequencing, tag, random.below(VEHICLE_CHOICES) as u8);
            edit.route(sequencing, take.robot());
            return edit.finish(self.model, sequencing, Turn::AsBefore).then_some(());
        }
        let order = edit.order(sequencing, resource);
        let at = order.iter().position(|other| *other == take)?;
        // Set-up times reward long moves of whole runs; without them, most gains are between neighbours.
        let length = if has_setup { 1 + random.below(PARAMETERS.longest_run) } else { 1 };
        let reach = if has_setup { order.len() } else { PARAMETERS.reach };
        let distance = if random.chance(PARAMETERS.adjacent) { 1 } else { 1 + random.below(reach) };
        if random.chance(PARAMETERS.earlier_turn) {
            let first = at.checked_sub(distance)?;
            let end = (at + length).min(order.len());
            order[first..end].rotate_left(distance);
        } else {
            let first = at.checked_sub(length)?;
            order.get_mut(first..at + distance)?.rotate_left(length);
        }
        Some(())
    }

    fn operation(&self, sequencing: &Sequencing, visit: Visit) -> &'a crate::model::FlatOperation {
        &self.model.operations[sequencing.itineraries[visit.robot].operations[visit.position]]
    }

    /// When a subjob's first operation starts.
    fn start(&self, sequencing: &Sequencing, edit: &Edit, robot: RobotId, subjob: usize) -> Option<Time> {
        let itinerary = edit.original(sequencing, robot);
        let entry = itinerary.activities.iter().find(|entry| {
            matches!(entry.kind, Kind::Operation(_))
                && self.model.operations[itinerary.operations[entry.position]].subjob == subjob
        })?;
        Some(sequencing.times.start(self.model, robot, entry))
    }

    fn remove(&self, sequencing: &mut Sequencing, edit: &mut Edit, robot: RobotId, subjob: usize) {
        edit.route(sequencing, robot).retain(|&op| self.model.operations[op].subjob != subjob);
    }

    fn insert(&self, sequencing: &mut Sequencing, edit: &mut Edit, placement: &Placement) {
        let route = edit.route(sequencing, placement.robot);
        let at = route.iter().position(|&op| Some(op) == placement.before).unwrap_or(route.len());
        route.splice(at..at, self.model.modes[placement.mode].operations.clone());
    }

    /// The subjob in a robot's route, in the first gap at about `time` where there is room for it.
    fn place(
        &self,
        sequencing: &Sequencing,
        edit: &Edit,
        robot: RobotId,
        mode: usize,
        time: Time,
    ) -> Option<Placement> {
        let model = self.model;
        let own = &model.operations[model.modes[mode].operations.clone()];
        let first = &own[0];
        let last = &own[own.len() - 1];
        let present = &sequencing.itineraries[robot].operations;
        let apart = &model.subjobs[first.subjob].apart;
        if !apart.is_empty() && present.iter().any(|&op| apart.contains(&model.operations[op].subjob)) {
            return None;
        }
        let spec = &model.problem.robots[robot];
        let itinerary = edit.original(sequencing, robot);
        let closed = if model.problem.initial_first { spec.initial.len() } else { 0 };
        let mut at = spec.start;
        let mut free = spec.ready;
        let mut load: Load = spec.load;
        let mut tied = false;
        let mut before = None;
        for entry in itinerary.activities.iter().filter(|entry| matches!(entry.kind, Kind::Operation(_))) {
            let number = itinerary.operations[entry.position];
            let operation = &model.operations[number];
            if edit.is_changed(robot) && !present.contains(&number) {
                continue;
            }
            let start = sequencing.times.start(model, robot, entry);
            if start >= time && !tied && entry.position >= closed && load.fits(&first.spec.most_load) {
                before = Some(number);
                break;
            }
            at = if operation.spec.exit == ANYWHERE { at } else { operation.spec.exit };
            free = start + entry.duration;
            load = load + operation.spec.load;
            tied = operation.spec.tied;
        }
        let leg = |from, to| model.network(robot).leg(from, to).ticks();
        let next = before.map_or(spec.end, |op| model.operations[op].spec.site);
        let work: Time = own.iter().map(|op| op.spec.duration).sum();
        let detour = leg(at, first.spec.site) + leg(last.spec.exit, next) - leg(at, next);
        let wait = (free + leg(at, first.spec.site) - time).max(0);
        Some(Placement { robot, mode, before, estimate: work + detour + wait })
    }

    /// The best of a few random robots and modes for a subjob.
    fn tournament(
        &self,
        sequencing: &Sequencing,
        edit: &Edit,
        random: &mut Random,
        subjob: usize,
        time: Time,
    ) -> Option<Placement> {
        let modes = &self.model.subjobs[subjob].modes;
        let robots = self.model.robots_of(modes.start).len() * modes.len();
        let entries = (0..=random.below(PARAMETERS.tournament.min(robots))).filter_map(|_| {
            let mode = modes.start + random.below(modes.len());
            let robots = self.model.robots_of(mode);
            self.place(sequencing, edit, *robots.get(random.below(robots.len()))?, mode, time)
        });
        entries.min_by_key(|placement| placement.estimate)
    }

    /// A random mode in which this robot can do the subjob.
    fn mode_for(&self, random: &mut Random, robot: RobotId, subjob: usize) -> Option<usize> {
        let modes = &self.model.subjobs[subjob].modes;
        let offset = random.below(modes.len());
        let mut rotated = (0..modes.len()).map(|at| modes.start + (at + offset) % modes.len());
        rotated.find(|&mode| self.model.robots_of(mode).binary_search(&robot).is_ok())
    }

    /// Gives a subjob to any robot, at about the same time or at another.
    fn relocate(
        &self,
        sequencing: &mut Sequencing,
        edit: &mut Edit,
        random: &mut Random,
        visit: Visit,
    ) -> Option<Turn> {
        let subjob = self.operation(sequencing, visit).subjob;
        let start = self.start(sequencing, edit, visit.robot, subjob)?;
        let first = self.model.modes[self.model.subjobs[subjob].modes.start].operations.start;
        let awaited =
            self.model.operations[first].after.iter().filter_map(|&step| sequencing.times.signals[step]);
        let released = awaited.map(|(end, _)| end).max();
        let (time, is_moved) = match (random.below(PARAMETERS.keeps_time_one_in), released) {
            (0, _) => (start, false),
            (_, Some(released)) => (
                released + (random.unit() * PARAMETERS.longest_wait * (start - released) as f64) as Time,
                true,
            ),
            (_, None) => ((random.unit() * sequencing.times.makespan() as f64) as Time, true),
        };
        self.remove(sequencing, edit, visit.robot, subjob);
        let placement = self.tournament(sequencing, edit, random, subjob, time)?;
        self.insert(sequencing, edit, &placement);
        Some(if is_moved && random.chance(PARAMETERS.waiting) {
            Turn::Moved { subjob, time }
        } else {
            any_turn(random)
        })
    }

    /// Swaps two subjobs of two robots, or of one.
    fn exchange(
        &self,
        sequencing: &mut Sequencing,
        edit: &mut Edit,
        random: &mut Random,
        visit: Visit,
    ) -> Option<Turn> {
        let subjob = self.operation(sequencing, visit).subjob;
        let start = self.start(sequencing, edit, visit.robot, subjob)?;
        let rival = self.tournament(sequencing, edit, random, subjob, start)?;
        let operations = &sequencing.itineraries[rival.robot].operations;
        let near = operations.iter().position(|&op| Some(op) == rival.before).unwrap_or(operations.len());
        let position = if random.chance(PARAMETERS.simultaneous) {
            near.saturating_sub(random.below(2))
        } else {
            random.below(operations.len())
        };
        let other = &self.model.operations[*operations.get(position)?];
        if other.subjob == subjob || self.model.jobs[other.id.job].is_fixed {
            return None;
        }
        let other_start = self.start(sequencing, edit, rival.robot, other.subjob)?;
        let other_mode = self.mode_for(random, visit.robot, other.subjob)?;
        self.remove(sequencing, edit, visit.robot, subjob);
        self.remove(sequencing, edit, rival.robot, other.subjob);
        let first = self.place(sequencing, edit, rival.robot, rival.mode, other_start)?;
        let second = self.place(sequencing, edit, visit.robot, other_mode, start)?;
        for placement in if other_start < start { [first, second] } else { [second, first] } {
            self.insert(sequencing, edit, &placement);
        }
        Some(any_turn(random))
    }

    /// Moves one operation past a few of other subjobs in its route.
    fn shift(
        &self,
        sequencing: &mut Sequencing,
        edit: &mut Edit,
        random: &mut Random,
        visit: Visit,
    ) -> Option<Turn> {
        let subjob = self.operation(sequencing, visit).subjob;
        let at = visit.position;
        let goes_further = random.below(2);
        let distance = 1 + goes_further * random.below(PARAMETERS.longest_shift);
        let forward = random.chance(PARAMETERS.later);
        let span = if forward { at..at + distance + 1 } else { at.checked_sub(distance)?..at + 1 };
        let passed = sequencing.itineraries[visit.robot].operations.get(span.clone())?;
        let is_blocked =
            |&op: &usize| self.model.problem.initial_first && self.model.jobs[self.model.job_of(op)].is_fixed;
        if passed.iter().filter(|&&op| self.model.operations[op].subjob == subjob).count() > 1
            || passed.iter().any(is_blocked)
        {
            return None;
        }
        let operations = &mut edit.route(sequencing, visit.robot)[span];
        if forward {
            operations.rotate_left(1)
        } else {
            operations.rotate_right(1)
        }
        Some(any_turn(random))
    }

    /// Does a job by another recipe, where possible with the same robots at the same times.
    fn change_recipe(
        &self,
        sequencing: &mut Sequencing,
        edit: &mut Edit,
        random: &mut Random,
        visit: Visit,
    ) -> Option<Turn> {
        let id = self.operation(sequencing, visit).id;
        let recipes = &self.model.jobs[id.job].recipes;
        let new = (id.recipe + 1 + random.below(recipes.len() - 1)) % recipes.len();
        let mut old = Vec::new();
        for subjob in recipes[id.recipe].clone() {
            let does = |robot: &RobotId| {
                sequencing.itineraries[*robot]
                    .operations
                    .iter()
                    .any(|&op| self.model.operations[op].subjob == subjob)
            };
            let robot = RobotId::all(sequencing.itineraries.len()).find(does)?;
            old.push((robot, self.start(sequencing, edit, robot, subjob)?));
            self.remove(sequencing, edit, robot, subjob);
        }
        for (at, subjob) in recipes[new].clone().enumerate() {
            let (robot, time) = old[at.min(old.len() - 1)];
            let same = self.mode_for(random, robot, subjob).filter(|_| random.chance(PARAMETERS.same_robot));
            let same = same.and_then(|mode| self.place(sequencing, edit, robot, mode, time));
            let placement = same.or_else(|| self.tournament(sequencing, edit, random, subjob, time))?;
            self.insert(sequencing, edit, &placement);
        }
        Some(Turn::NotBeforeArrival)
    }
}

fn any_turn(random: &mut Random) -> Turn {
    if random.chance(PARAMETERS.same_turn) { Turn::AsBefore } else { Turn::NotBeforeArrival }
}

fn any_visit(sequencing: &Sequencing, random: &mut Random) -> Option<Visit> {
    let robot = RobotId(random.below(sequencing.itineraries.len()));
    let count = sequencing.itineraries.get(robot.0)?.operations.len();
    (count > 0).then(|| Visit { robot, position: random.below(count) })
}
