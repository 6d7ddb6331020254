//! Robots that carry loads, hold both places while they drive, and take their time.

use std::collections::{BTreeMap, VecDeque};

use crate::{
    Battery, Cause, Dispatcher, Duty, Floor, Graph, Job, JobId, Link, Place, Progress, Purpose, Reached,
    Refusal, Roadmap, RobotId, Stop, Time, Urgency, Visit, Zone,
};

/// The links of a grid, whose places are numbered row by row.
pub fn grid_links(rows: &[&str]) -> Vec<Link> {
    let width = rows[0].len();
    let is_open =
        |place: usize| rows.get(place / width).is_some_and(|row| row.as_bytes()[place % width] == b'.');
    let mut links = Vec::new();
    for place in (0..width * rows.len()).filter(|&place| is_open(place)) {
        let right = Some(place + 1).filter(|next| next % width > 0);
        for other in right.into_iter().chain([place + width]).filter(|&other| is_open(other)) {
            for (from, to) in [(place, other), (other, place)] {
                links.push(Link { from, to, duration: 1.0, energy: 1.0, ..Link::default() });
            }
        }
    }
    links
}

pub fn grid(rows: &[&str]) -> Roadmap {
    grid_with(rows, None)
}

pub fn grid_with(rows: &[&str], battery: Option<Battery>) -> Roadmap {
    let places = rows.len() * rows[0].len();
    Roadmap::new(vec![1; places], vec![Graph::new(places, &grid_links(rows), battery)])
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Deed {
    Drive(Place, Place),
    Load(JobId),
    Unload(JobId),
    SetDown(JobId, Place),
    Recharge,
}

#[derive(Default)]
pub struct SimulatedRobot {
    pub place: Place,
    pub loads: Vec<JobId>,
    pub charge: f64,
    ready: Time,
    /// When its pending steps end.
    ends: VecDeque<Time>,
    done: usize,
}

#[derive(Default)]
pub struct Site {
    pub robots: Vec<SimulatedRobot>,
    pub room: usize,
    pub zones: Vec<Zone>,
    /// They are kept as the zones are, but the dispatcher is only told when it breaks one.
    pub rules: Vec<Zone>,
    pub laden_graph: Option<usize>,
    pub full_charge: f64,
    pub now: Time,
    /// When each place was last left.
    left: BTreeMap<Place, Time>,
    /// The steps in the order of their commitment, each with its end.
    pub log: Vec<(RobotId, Deed, Time)>,
}

impl Site {
    fn commit(&mut self, id: RobotId, deed: Deed, earliest: Time, duration: Time) -> Time {
        let robot = &mut self.robots[id.0];
        robot.ready = robot.ready.max(self.now).max(earliest) + duration;
        robot.ends.push_back(robot.ready);
        self.log.push((id, deed, robot.ready));
        robot.ready
    }
}

impl Floor for Site {
    fn progress(&self, robot: RobotId) -> Progress {
        let robot = &self.robots[robot.0];
        Progress { done: robot.done, committed: robot.done + robot.ends.len() }
    }

    fn takes_steps(&self, _: RobotId) -> bool {
        true
    }

    fn busy_for(&self, _: RobotId) -> Time {
        0.0
    }

    fn restricted_graph(&self, robot: RobotId) -> Option<usize> {
        self.laden_graph.map(|laden| if self.robots[robot.0].loads.is_empty() { 0 } else { laden })
    }

    fn charge(&self, robot: RobotId) -> f64 {
        self.robots[robot.0].charge
    }

    fn drive(&mut self, id: RobotId, link: &Link, _: Cause) -> Result<Time, Refusal> {
        assert!(self.robots.iter().all(|other| other.place != link.to), "{id:?} collides at {}", link.to);
        for zone in self.zones.iter().filter(|zone| zone.places.contains(&link.to)) {
            let others = self
                .robots
                .iter()
                .filter(|other| other.place != link.from && zone.places.contains(&other.place));
            assert!(others.count() < zone.capacity, "{id:?} enters a full zone at {}", link.to);
        }
        for rule in self.rules.iter().filter(|rule| rule.places.contains(&link.to)) {
            let others =
                self.robots.iter().filter(|it| it.place != link.from && rule.places.contains(&it.place));
            if others.count() >= rule.capacity {
                return Err(Refusal::Crowded(rule.clone()));
            }
        }
        let robot = &mut self.robots[id.0];
        assert_eq!(robot.place, link.from);
        robot.place = link.to;
        robot.charge -= link.energy;
        assert!(robot.charge >= 0.0, "{id:?} is stranded");
        let free = self.left.get(&link.to).copied().unwrap_or(0.0);
        let end = self.commit(id, Deed::Drive(link.from, link.to), free, link.duration);
        self.left.insert(link.from, end);
        Ok(link.duration)
    }

    fn work(&mut self, id: RobotId, visit: &Visit) -> Result<Time, Refusal> {
        assert!(self.can_do(id, &[*visit]));
        let robot = &mut self.robots[id.0];
        assert_eq!(visit.stop.place, Some(robot.place));
        let deed = match visit.purpose {
            Purpose::Stop { index: 0, .. } => Deed::Load(visit.job),
            Purpose::Stop { .. } => Deed::Unload(visit.job),
            Purpose::SetDown => Deed::SetDown(visit.job, robot.place),
            Purpose::Recharge => Deed::Recharge,
        };
        match deed {
            Deed::Load(job) => robot.loads.push(job),
            Deed::Recharge => robot.charge = self.full_charge,
            _ => robot.loads.retain(|job| *job != visit.job),
        }
        self.commit(id, deed, 0.0, visit.stop.duration);
        Ok(visit.stop.duration)
    }

    fn can_do(&mut self, robot: RobotId, visits: &[Visit]) -> bool {
        let mut loads = self.robots[robot.0].loads.len();
        visits.iter().all(|visit| {
            match visit.purpose {
                Purpose::Stop { index: 0, .. } => loads += 1,
                Purpose::Stop { .. } | Purpose::SetDown => loads -= 1,
                Purpose::Recharge => {}
            }
            loads <= self.room
        })
    }
}

pub struct Simulation {
    pub dispatcher: Dispatcher,
    pub site: Site,
    pub horizon: usize,
}

impl Simulation {
    pub fn new(roadmap: Roadmap, starts: &[Place]) -> Simulation {
        let mut dispatcher = Dispatcher::new(roadmap, &vec![0; starts.len()]);
        dispatcher.locate(&Vec::from_iter(starts.iter().copied().map(Some)));
        (0..starts.len()).for_each(|robot| dispatcher.set_duty(RobotId(robot), Duty::Working, 1.0));
        let robot =
            |&place: &Place| SimulatedRobot { place, charge: f64::INFINITY, ..SimulatedRobot::default() };
        let site = Site { robots: starts.iter().map(robot).collect(), room: 1, ..Site::default() };
        Simulation { dispatcher, site, horizon: 3 }
    }

    pub fn order(&mut self, id: u64, from: Place, to: Place, urgency: Urgency) {
        let stops = [from, to].map(|place| Stop { place: Some(place), duration: 1.0, energy: 0.0 });
        self.dispatcher.insert(JobId(id), Job { recipes: vec![stops.into()], robots: None, urgency }, None);
    }

    /// Lets the next steps end. False if no robot has any.
    pub fn tick(&mut self) -> bool {
        self.dispatcher.advance(&mut self.site, self.horizon);
        while self.dispatcher.is_behind() {
            self.dispatcher.advance(&mut self.site, self.horizon);
        }
        let ends = self.site.robots.iter().filter_map(|robot| robot.ends.front().copied());
        let Some(next) = ends.reduce(Time::min) else { return false };
        self.site.now = next;
        for robot in self.site.robots.iter_mut().filter(|robot| robot.ends.front() == Some(&next)) {
            robot.ends.pop_front();
            robot.done += 1;
        }
        true
    }

    /// Takes back the steps that have not ended, all of which have to be moves or the two stops of a delivery.
    pub fn open_epoch(&mut self) {
        let site = &mut self.site;
        let mut undone = BTreeMap::new();
        for &(id, deed, _) in site.log.iter().rev().filter(|(.., end)| *end > site.now) {
            let robot = &mut site.robots[id.0];
            match deed {
                Deed::Drive(from, _) => robot.place = from,
                Deed::Load(job) => {
                    robot.loads.retain(|load| *load != job);
                    undone.insert(job, 0);
                }
                Deed::Unload(job) => {
                    robot.loads.push(job);
                    undone.insert(job, 1);
                }
                Deed::SetDown(..) | Deed::Recharge => unreachable!("{deed:?} cannot be taken back here"),
            }
        }
        site.log.retain(|(.., end)| *end <= site.now);
        site.left.clear();
        let places = Vec::from_iter(site.robots.iter().map(|robot| Some(robot.place)));
        // The places alone have to tell how far the robots have come.
        let reached = Vec::from_iter(places.iter().map(|&place| Reached { place, steps: 0 }));
        for robot in &mut site.robots {
            (robot.ready, robot.done) = (site.now, 0);
            robot.ends.clear();
        }
        self.dispatcher.take_back_steps(&reached, &undone);
        assert!(!self.dispatcher.locate(&places));
    }

    pub fn run_until(&mut self, time: Time) {
        while self.site.now < time && self.tick() {}
    }

    /// When a job's load is put down at its destination, if that is committed.
    pub fn delivered(&self, job: u64) -> Option<Time> {
        self.site.log.iter().find(|(_, deed, _)| *deed == Deed::Unload(JobId(job))).map(|(.., end)| *end)
    }
}
