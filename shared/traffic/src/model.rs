//! The routing problem in the form that the router's searches use: checked, with places, lanes and zones numbered as
//! one list of resources, and with distances computed.
//!
//! A *stop* is work that a robot does at a place, and a *leg* is the way to a stop or to the robot's final place. A
//! *link* is a move or a stop.

use std::collections::BTreeMap;

use lamma_roadmap::{Pose, PoseGraph, Turn, turn_from};

use crate::action::{Kind, Link, State};
use crate::critical_path::{self, Timing};
use crate::leg::{Leg, is_feasible_alone, legs_of};
use crate::problem::{ANY_POSE, Graph, NoRoutes, Objective, Place, Problem, Robot, StopId, Time, UNLIMITED};
use crate::target::Targets;
use crate::work::Work;

pub(crate) struct Model<'p> {
    pub robots: &'p [Robot],
    pub objective: Objective,
    /// The places, the lanes, then the zones. What holds all robots at once is [`UNLIMITED`].
    pub capacity: Vec<u32>,
    /// By place: its zone, as an index into `capacity`.
    pub zones: Vec<Option<usize>>,
    /// The moves, by graph and origin.
    graphs: Vec<Vec<Vec<Link>>>,
    /// By graph, origin and pose: the same moves, each with the turn before it.
    turned: Vec<Vec<Vec<Vec<Link>>>>,
    /// Each robot's legs: one to each stop, and one to its end.
    pub legs: Vec<Vec<Leg>>,
    pub timing: Timing,
}

impl<'p> Model<'p> {
    pub fn new(problem: &'p Problem, work: &Work) -> Result<Self, NoRoutes> {
        if !problem.is_well_formed() {
            return Err(NoRoutes::GaveUp);
        }
        let places = problem.capacity.len();
        let starters = count_by_place(places, problem.robots.iter().map(|robot| robot.start));
        // A place that is overfull at the start is closed, so that its robots can only leave.
        let open: Vec<bool> =
            (0..places).map(|place| problem.capacity[place] >= starters[place].max(1)).collect();
        let (graphs, lanes) = links(problem, &open);
        // Nobody ever waits for what holds all robots, so it needs no reservations.
        let limited = |(&capacity, &starters): (&u32, &u32)| {
            if capacity as usize >= problem.robots.len() { UNLIMITED } else { capacity.max(starters) }
        };
        let mut capacity: Vec<u32> = problem.capacity.iter().zip(&starters).map(limited).collect();
        capacity.resize(places + lanes, 1);
        let mut zones = vec![None; places];
        for zone in &problem.zones {
            let inside = zone.places.iter().map(|&place| starters[place]).sum();
            zone.places.iter().for_each(|&place| zones[place] = Some(capacity.len()));
            capacity.push(limited((&(zone.capacity as u32), &inside)));
        }

        let mut targets = Targets::new(&graphs, places);
        let poses = Vec::from_iter(problem.graphs.iter().map(|graph| PoseGraph::new(graph, places)));
        let mut legs = Vec::new();
        for (index, robot) in problem.robots.iter().enumerate() {
            if work.was_cancelled() {
                return Err(NoRoutes::Cancelled);
            }
            let own = legs_of(robot, problem.objective, &mut targets, poses[robot.graph].as_ref(), work);
            let rides_are_open = robot.stops.iter().all(|stop| stop.exit == stop.place || open[stop.exit]);
            if !rides_are_open || !is_feasible_alone(robot, &own) {
                return Err(NoRoutes::Unreachable { robot: index });
            }
            legs.push(own);
        }
        for (robot, Robot { stops, .. }) in problem.robots.iter().enumerate() {
            for (stop, after) in stops.iter().map(|stop| &stop.after).enumerate() {
                after.iter().for_each(|id| legs[id.robot][id.stop].successors.push(StopId { robot, stop }));
            }
        }
        let timing = critical_path::analyse(&problem.robots, &legs)?;
        let enders = count_by_place(places, problem.robots.iter().filter_map(|robot| robot.end));
        // A robot holds its end for ever, so the searches would use up their effort in vain.
        if enders.iter().zip(&capacity).any(|(enders, capacity)| enders > capacity) {
            return Err(NoRoutes::GaveUp);
        }
        Ok(Model {
            robots: &problem.robots,
            objective: problem.objective,
            capacity,
            zones,
            turned: problem.graphs.iter().zip(&graphs).map(|it| turned(it, problem.objective)).collect(),
            graphs,
            legs,
            timing,
        })
    }

    pub fn start(&self, robot: usize) -> State {
        State::initial(&self.robots[robot])
    }

    pub(crate) fn moves(&self, robot: usize, place: usize) -> &[Link] {
        &self.graphs[self.robots[robot].graph][place]
    }

    /// The moves that a robot can make next, with their turns.
    pub(crate) fn moves_from(&self, robot: usize, state: &State) -> &[Link] {
        let poses = self.turned[self.robots[robot].graph].get(state.place);
        poses
            .and_then(|poses| poses.get(usize::from(state.pose)))
            .map_or(self.moves(robot, state.place), |it| it)
    }

    /// The link of an edge of the problem, unless it leads to a closed place.
    pub(crate) fn edge(&self, robot: usize, from: Place, index: usize) -> Option<&Link> {
        self.moves(robot, from).iter().find(|link| matches!(link.kind, Kind::Move { edge } if edge == index))
    }

    /// The work of building this model, in the router's units of effort.
    pub(crate) fn size(&self) -> usize {
        4 * self.robots.len() + 2 * self.graphs.len() * self.capacity.len()
    }

    /// The zone that a link leaves and the one that it enters, where those differ.
    pub(crate) fn crossing(&self, link: &Link) -> (Option<usize>, Option<usize>) {
        let (from, to) = (self.zones[link.from], self.zones[link.to]);
        if from == to { (None, None) } else { (from, to) }
    }

    pub(crate) fn leg_count(&self) -> usize {
        self.legs.iter().map(Vec::len).sum()
    }

    /// The cost of the robot's route without traffic.
    pub(crate) fn least_cost(&self, robot: usize) -> f64 {
        let first = &self.legs[robot][0];
        first.cost.length + first.later_cost
    }

    /// Whether the robot has done its stops and may stay at `place`.
    pub(crate) fn is_done(&self, robot: usize, leg: usize, place: usize) -> bool {
        let robot = &self.robots[robot];
        leg == robot.stops.len() && robot.end.is_none_or(|end| end == place)
    }
}

fn count_by_place(places: usize, items: impl Iterator<Item = Place>) -> Vec<u32> {
    let mut counts = vec![0; places];
    items.for_each(|place| counts[place] += 1);
    counts
}

/// The edges that lead to another, open place, and the number of lanes.
fn links(problem: &Problem, open: &[bool]) -> (Vec<Vec<Vec<Link>>>, usize) {
    let mut lanes = BTreeMap::new();
    let mut graphs = Vec::new();
    for graph in &problem.graphs {
        let mut links: Vec<Vec<Link>> = open.iter().map(|_| Vec::new()).collect();
        for (from, edges) in graph.edges.iter().enumerate() {
            for (index, edge) in edges.iter().enumerate() {
                if edge.to == from || !open[edge.to] {
                    continue;
                }
                // The caller's numbers for lanes may have gaps, and ours are indices.
                let unused = open.len() + lanes.len();
                links[from].push(Link {
                    kind: Kind::Move { edge: index },
                    from,
                    to: edge.to,
                    duration: edge.duration,
                    vacates: edge.vacates,
                    turning: 0,
                    arrival: turn_from(graph.turns_before(edge), ANY_POSE).map(|turn| turn.arrival),
                    lane: edge.lane.map(|lane| *lanes.entry(lane).or_insert(unused)),
                    cost: match problem.objective {
                        Objective::Makespan | Objective::Arrivals | Objective::Service => {
                            edge.duration as f64
                        }
                        Objective::Cost => edge.cost.max(0.0),
                    },
                    energy: edge.energy.max(0.0),
                });
            }
        }
        graphs.push(links);
    }
    (graphs, lanes.len())
}

fn turns_before<'g>(graph: &'g Graph, link: &Link) -> &'g [Option<Turn<Time>>] {
    match link.kind {
        Kind::Move { edge } => graph.turns_before(&graph.edges[link.from][edge]),
        Kind::Stop { .. } => &[],
    }
}

/// By origin and pose: the links of a graph, each with the turn before it. Empty if no move needs a pose.
fn turned((graph, links): (&Graph, &Vec<Vec<Link>>), objective: Objective) -> Vec<Vec<Vec<Link>>> {
    let at_origin = |links: &Vec<Link>| {
        let poses = links.iter().map(|link| turns_before(graph, link).len()).max().unwrap_or(0);
        let mut by_pose: Vec<Vec<Link>> = vec![Vec::new(); poses];
        for link in links {
            for (pose, own) in by_pose.iter_mut().enumerate() {
                own.extend(turn_from(turns_before(graph, link), pose as Pose).map(|turn| Link {
                    turning: turn.duration,
                    arrival: Some(turn.arrival),
                    cost: link.cost
                        + if objective == Objective::Cost {
                            turn.cost.max(0.0)
                        } else {
                            turn.duration as f64
                        },
                    energy: link.energy + turn.energy.max(0.0),
                    ..*link
                }));
            }
        }
        by_pose
    };
    links.iter().filter(|_| !graph.turns.is_empty()).map(at_origin).collect()
}
