//! Travel for the scheduler of crews. It numbers the places of tasks and robots as *sites*, gives the travel times
//! between sites, and later the moves along the shortest ways.

use lamma_planner::GroundAct;
use lamma_schedule::{ANYWHERE, Leg, Network, Robot, Site};
use lamma_structure::{Clock, JobId, Map, Paths, Place, RobotId};

use super::actions::Actions;
use super::tasks::Tasks;
use crate::operations::analysis::Analysis;
use crate::plan::task::DecomposedTask;

pub(super) struct Travel<'a> {
    actions: &'a Actions<'a>,
    graphs: usize,
    paths: Paths<'a>,
    /// By site. [`ANYWHERE`] and the site of robots that are at no place have none.
    places: Vec<Option<Place>>,
    /// By task.
    pub sites: Vec<Site>,
    pub robots: Vec<Robot>,
    /// Where each robot is after the moves that have been asked for.
    positions: Vec<Option<Place>>,
}

/// The map for these tasks, which is empty if nobody has to be anywhere. `None` if robots need a router or chargers.
pub(super) fn map_for(task: &DecomposedTask<'_>, tasks: &Tasks) -> Option<Map> {
    if tasks.final_places.is_empty() && tasks.all.iter().all(|task| task.place.is_none()) {
        let mut map = Map::default();
        map.clock = Clock::for_times(tasks.all.iter().map(|task| task.duration), std::iter::empty());
        map.graph_of = vec![0; task.request.available.len()];
        map.starts = vec![None; task.request.available.len()];
        return Some(map);
    }
    let map = Analysis::new(task.request, task.model, &task.model.start, &task.lots).ok()?.into_map();
    (!map.has_traffic() && map.graphs.iter().all(|graph| graph.battery.is_none())).then_some(map)
}

impl<'a> Travel<'a> {
    /// `None` if some place is not on the map.
    pub fn new(map: &'a Map, actions: &'a Actions<'a>, tasks: &Tasks) -> Option<Self> {
        let mut places = vec![None];
        let mut site = |place: Option<Place>| {
            let number = (1..places.len()).find(|&number| places[number] == place).unwrap_or(places.len());
            if number == places.len() {
                places.push(place);
            }
            Site(number)
        };
        let robot = |robot: RobotId| Robot::at(map.graph_of[robot], site(map.starts[robot]));
        let mut robots = Vec::from_iter(RobotId::all(map.starts.len()).map(robot));
        for fact in &tasks.final_places {
            let robot = RobotId::all(robots.len()).find(|&robot| fact.args.contains(actions.name(robot)))?;
            robots[robot].end = site(Some(map.place_of(fact, actions.name(robot))?));
        }
        let mut sites = Vec::new();
        for task in &tasks.all {
            sites.push(match &task.place {
                Some(fact) => site(Some(map.place(fact)?)),
                None => ANYWHERE,
            });
        }
        let paths = Paths::new(map, &actions.model.objective);
        Some(Travel {
            actions,
            graphs: map.graphs.len(),
            paths,
            places,
            sites,
            robots,
            positions: map.starts.clone(),
        })
    }

    /// The travel times between the sites, by graph. An empty map has one network without ways.
    pub(crate) fn networks(&mut self) -> Vec<Network> {
        let mut networks = vec![Network::new(self.places.len()); self.graphs.max(1)];
        for (graph, network) in networks.iter_mut().enumerate() {
            for (to, target) in self.places.iter().enumerate().skip(1) {
                let way_from = target.map(|target| self.paths.to(graph, target));
                for (from, origin) in self.places.iter().enumerate().skip(1) {
                    let way = way_from.as_ref().zip(*origin).and_then(|(way_from, origin)| way_from(origin));
                    let leg = way.map(|way| Leg { time: way.time, ..Leg::default() });
                    *network.leg_mut(Site(from), Site(to)) = leg.unwrap_or(Leg::IMPOSSIBLE);
                }
            }
        }
        networks
    }

    pub(crate) fn go_to_task(&mut self, robot: RobotId, task: JobId) -> Vec<GroundAct> {
        self.go(robot, self.sites[task])
    }

    pub(crate) fn go_to_end(&mut self, robot: RobotId) -> Vec<GroundAct> {
        self.go(robot, self.robots[robot].end)
    }

    fn go(&mut self, robot: RobotId, site: Site) -> Vec<GroundAct> {
        let Some((from, target)) = self.positions[robot].zip(self.places[site]) else { return Vec::new() };
        self.positions[robot] = Some(target);
        let edges = self.paths.edges(self.robots[robot].network, from, target);
        let mut acts = Vec::from_iter(edges.flat_map(|(_, edge)| edge.acts()).cloned());
        for act in &mut acts {
            act.args[0].clone_from(self.actions.name(robot));
        }
        acts
    }
}
