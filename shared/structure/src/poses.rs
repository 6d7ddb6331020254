//! The poses that robots can have at each spot, and the turns between them.
//!
//! A pose is a posture together with a place. The place matters where it holds the heading itself, so that one cell has several.
//! The searches for routes get only the sum of the turns before each move. The steps are found again when the move is made, from
//! the state as it is then.
//!
//! This is the last stage of building the map. A *cell* is one physical spot. A *rule* is what a step needs of a
//! posture and does to it. A turn's need is *doubtful* if it may fail on the way, such as being empty.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_planner::{GroundAct, GroundAction, GroundCondition, Literal, WorldState};
use lamma_roadmap::{ANY_POSE, Pose, Turn};

use crate::clock::Time;
use crate::ids::{Place, RobotId};
use crate::map::{Edge, Graph, Map};
use crate::objective::Objective;
use crate::posture_rule::{Posture, Rule};
use crate::turn_needs::TurnNeeds;
use crate::turns::{Grounding, OnTheSpot, Poses};
use crate::world::{World, facts_about, personal, requirements};

/// The most poses of one cell. Each multiplies the states of a search for a route.
const MOST_POSES: usize = 32;

/// A robot's place, and the number of its posture.
type Stance = (Place, usize);

/// The numbers of postures before and after steps.
type Changes = BTreeSet<(usize, usize)>;

fn leads_to(changes: &Changes, from: usize, to: usize) -> bool {
    let (mut open, mut seen) = (VecDeque::from([from]), BTreeSet::from([from]));
    while let Some(posture) = open.pop_front().filter(|_| !seen.contains(&to)) {
        let next = changes.range((posture, 0)..(posture + 1, 0)).map(|change| change.1);
        open.extend(next.filter(|&next| seen.insert(next)));
    }
    seen.contains(&to)
}

/// A step on the spot from some pose.
struct Candidate {
    turn: Turn<Time>,
    action: Name,
    /// The number of the posture afterwards.
    after: usize,
    /// Its needs that may fail.
    doubtful: Vec<Literal>,
}

/// A turn that takes as much time, cost and energy as either of two with the same arrival.
fn worst_of(one: Turn<Time>, other: Turn<Time>) -> Turn<Time> {
    Turn {
        duration: one.duration.max(other.duration),
        cost: one.cost.max(other.cost),
        energy: one.energy.max(other.energy),
        arrival: one.arrival,
    }
}

impl Candidate {
    /// The turn that a route can rely on: this one, or the worst of two for opposite cases, such as empty and loaded.
    fn reliable(&self, all: &[Candidate], needs: &TurnNeeds<'_>) -> Option<Turn<Time>> {
        let [need] = &self.doubtful[..] else { return self.doubtful.is_empty().then_some(self.turn) };
        let is_alternative = |other: &&Candidate| {
            other.turn.arrival == self.turn.arrival
                && matches!(&other.doubtful[..], [own] if needs.are_alternatives(need, own))
        };
        let other = all.iter().find(is_alternative)?.turn;
        Some(worst_of(self.turn, other))
    }

    /// Whether two candidates differ only in the objects that their doubtful needs name, such as the load that is
    /// carried.
    fn is_like(&self, other: &Candidate) -> bool {
        !self.doubtful.is_empty()
            && !other.doubtful.is_empty()
            && (&self.action, self.turn.arrival) == (&other.action, other.turn.arrival)
    }
}

/// Finds the poses that robots can get into, from those that they have.
struct Exploration<'a> {
    map: &'a Map,
    grounding: Grounding<'a>,
    cells: &'a [usize],
    poses: Poses,
    postures: Vec<Posture>,
    /// By rule and posture: the posture afterwards.
    results: BTreeMap<(usize, usize), Option<usize>>,
    /// By cell and pose: the stance, and the poses that one step on the spot leads to.
    found: Vec<Vec<(Stance, Vec<Turn<Time>>)>>,
    open: VecDeque<(Stance, Pose)>,
    by_moves: Changes,
    /// By action: the cells in which it is possible, and its changes.
    by_turns: BTreeMap<Name, (BTreeSet<usize>, Changes)>,
    /// The changes of the turns that routes leave out, since their needs may fail.
    left_out: Changes,
}

impl Exploration<'_> {
    fn number(&mut self, posture: Posture) -> usize {
        *self.poses.postures.entry(posture).or_insert_with_key(|posture| {
            self.postures.push(posture.clone());
            self.postures.len() - 1
        })
    }

    fn after(&mut self, rule: usize, posture: usize) -> Option<usize> {
        if let Some(known) = self.results.get(&(rule, posture)) {
            return *known;
        }
        let after = self.poses.rules[rule].after(&self.postures[posture]).map(|after| self.number(after));
        self.results.insert((rule, posture), after);
        after
    }

    /// The number of a stance within its cell. A new stance is queued for exploration. `None` if the cell has too many
    /// poses.
    fn pose(&mut self, stance: Stance) -> Option<Pose> {
        let own = &mut self.found[self.cells[stance.0]];
        if let Some(known) = own.iter().position(|(known, _)| *known == stance) {
            return Some(known as Pose);
        }
        let pose = (own.len() < MOST_POSES).then_some(own.len() as Pose)?;
        own.push((stance, Vec::new()));
        self.poses.by_place[stance.0].push((stance.1, pose));
        self.open.push_back((stance, pose));
        Some(pose)
    }

    /// The steps on the spot from a stance. `None` if its cell has too many poses.
    fn candidates(&mut self, (place, posture): Stance, needs: &mut TurnNeeds<'_>) -> Option<Vec<Candidate>> {
        self.poses.ground_at(self.grounding, &self.map.places[place], &self.postures[posture]);
        let steps = self.poses.steps_at(&self.map.places[place], &self.postures[posture]).into_iter();
        let steps = steps.map(|it| {
            let turn = Turn { duration: it.time, cost: it.cost, energy: it.energy, arrival: ANY_POSE };
            (it.rule, it.to, turn, it.act.action.clone(), needs.doubtful(&it.needs))
        });
        let mut candidates: Vec<Candidate> = Vec::new();
        for (rule, to, turn, action, doubtful) in Vec::from_iter(steps) {
            let Some(after) = self.after(rule, posture) else { continue };
            let arrival = self.pose((to.unwrap_or(place), after))?;
            let candidate = Candidate { turn: Turn { arrival, ..turn }, action, after, doubtful };
            if !candidates.iter().any(|known| known.is_like(&candidate)) {
                candidates.push(candidate);
            }
        }
        Some(candidates)
    }

    fn run(&mut self, moves: &[Vec<&Edge>], needs: &mut TurnNeeds<'_>) -> Option<()> {
        while let Some(((place, posture), pose)) = self.open.pop_front() {
            let candidates = self.candidates((place, posture), needs)?;
            for candidate in &candidates {
                let Some(turn) = candidate.reliable(&candidates, needs) else {
                    self.left_out.insert((posture, candidate.after));
                    continue;
                };
                let (cells, changes) = self.by_turns.entry(candidate.action.clone()).or_default();
                cells.insert(self.cells[place]);
                changes.insert((posture, candidate.after));
                self.found[self.cells[place]][usize::from(pose)].1.push(turn);
            }
            for edge in &moves[place] {
                if let Some(after) = self.after(edge.rule, posture) {
                    self.by_moves.insert((posture, after));
                    self.pose((edge.to, after))?;
                }
            }
        }
        (self.can_undo_moves() && self.can_do_without_left_out()).then_some(())
    }

    /// Whether the turns that routes leave out can be replaced: moves and reliable turns make the same changes of
    /// posture.
    fn can_do_without_left_out(&self) -> bool {
        let by_turns = self.by_turns.values().flat_map(|(_, changes)| changes);
        let changes = Changes::from_iter(by_turns.chain(&self.by_moves).copied());
        // A turn that keeps the posture changes a heading within the place.
        self.left_out.iter().all(|&(before, after)| {
            if before == after { !self.by_turns.is_empty() } else { leads_to(&changes, before, after) }
        })
    }

    /// Whether a robot gets its posture back after a move, without a place of a rare kind. What moves use up, such as fuel that
    /// is counted in objects, is no posture: routes would not keep a reserve of it.
    fn can_undo_moves(&self) -> bool {
        let reached = self.found.iter().filter(|poses| !poses.is_empty()).count();
        let common = self.by_turns.values().filter(|(cells, _)| 2 * cells.len() > reached);
        let changes =
            Changes::from_iter(common.flat_map(|(_, changes)| changes).chain(&self.by_moves).copied());
        self.by_moves.iter().all(|&(before, after)| leads_to(&changes, after, before))
    }

    /// By two poses of a cell: the quickest turns from the first to the second, in sum.
    fn quickest_turns(&self, cell: usize) -> Vec<Vec<Option<Turn<Time>>>> {
        let own = &self.found[cell];
        let from = |first: usize| {
            let mut best = vec![None; own.len()];
            let mut open = VecDeque::from([Turn { arrival: first as Pose, ..Turn::default() }]);
            while let Some(turn) = open.pop_front() {
                let known: &mut Option<Turn<Time>> = &mut best[usize::from(turn.arrival)];
                if known.is_none_or(|known| turn.duration < known.duration) {
                    *known = Some(turn);
                    open.extend(own[usize::from(turn.arrival)].1.iter().map(|next| Turn {
                        duration: turn.duration + next.duration,
                        cost: turn.cost + next.cost,
                        energy: turn.energy + next.energy,
                        arrival: next.arrival,
                    }));
                }
            }
            best
        };
        (0..own.len()).map(from).collect()
    }

    /// By pose: the quickest turn after which a move can be made.
    fn turns_before(&mut self, edge: &Edge, quickest: &[Vec<Option<Turn<Time>>>]) -> Vec<Option<Turn<Time>>> {
        let mut exits = Vec::new();
        for (posture, pose) in self.poses.by_place[edge.from].clone() {
            let arrival = self.after(edge.rule, posture).and_then(|after| self.pose((edge.to, after)));
            exits.extend(arrival.map(|arrival| (usize::from(pose), arrival)));
        }
        let best = |turns: &Vec<Option<Turn<Time>>>| {
            let options = exits.iter().filter_map(|&(pose, arrival)| Some(Turn { arrival, ..turns[pose]? }));
            options.min_by_key(|turn| turn.duration)
        };
        quickest.iter().map(best).collect()
    }
}

impl Map {
    /// Gives each move its turns. `None` if some cell has too many poses, if moves use a posture up, or if robots
    /// depend on turns whose needs may fail.
    pub(crate) fn find_poses(&mut self, world: &World<'_>, objective: &Objective) -> Option<()> {
        let cells = self.cells();
        (0..self.graphs.len()).try_for_each(|number| {
            let mut graph = std::sync::Arc::unwrap_or_clone(std::mem::take(&mut self.graphs[number]));
            let has_poses = !self.roles.postures.symbols.is_empty()
                || graph.edges.iter().any(|edge| cells[edge.from] == cells[edge.to]);
            let found =
                if has_poses { self.explore(world, objective, &cells, number, &mut graph) } else { Some(()) };
            self.graphs[number] = graph.into();
            found
        })
    }

    fn explore(
        &self,
        world: &World<'_>,
        objective: &Objective,
        cells: &[usize],
        number: usize,
        graph: &mut Graph,
    ) -> Option<()> {
        let mut poses = Arc::unwrap_or_clone(std::mem::take(&mut graph.poses));
        poses.by_place = vec![Vec::new(); cells.len()];
        let mut moves: Vec<Vec<&Edge>> = vec![Vec::new(); cells.len()];
        for edge in &graph.edges {
            if cells[edge.from] != cells[edge.to] {
                moves[edge.from].push(edge);
                continue;
            }
            let Edge { rule, to, time, cost, energy, .. } = *edge;
            let step = OnTheSpot {
                act: edge.act.clone(),
                rule,
                needs: edge.restrictions.clone(),
                to: Some(to),
                time,
                cost,
                energy,
            };
            poses.steps.entry(Some(self.places[edge.from].clone())).or_default().push(step);
        }
        let (postures, results, open, by_moves, by_turns) = Default::default();
        let found = vec![Vec::new(); cells.len()];
        let grounding = Grounding { world, roles: &self.roles, objective, battery: graph.battery.as_ref() };
        let mut exploration = Exploration {
            map: self,
            grounding,
            cells,
            poses,
            postures,
            results,
            found,
            open,
            by_moves,
            by_turns,
            left_out: Changes::new(),
        };
        let mut needs = TurnNeeds {
            world,
            roles: &self.roles,
            robots: Vec::new(),
            moves: moves.iter().flatten().map(|&edge| &edge.act).collect(),
            judged: BTreeMap::new(),
        };
        for (robot, own) in RobotId::each(&world.robots).filter(|(robot, _)| self.graph_of[*robot] == number)
        {
            needs.robots.push(&own.name);
            let posture = exploration.number(Posture::of(&self.roles.postures, &own.name, world.state));
            if let Some(start) = self.starts[robot] {
                exploration.pose((start, posture))?;
            }
        }
        exploration.run(&moves, &mut needs)?;
        let mut quickest = (usize::MAX, Vec::new());
        for edge in graph.edges.iter_mut().filter(|edge| cells[edge.from] != cells[edge.to]) {
            if quickest.0 != cells[edge.from] {
                quickest = (cells[edge.from], exploration.quickest_turns(cells[edge.from]));
            }
            edge.turns = exploration.turns_before(edge, &quickest.1).into();
        }
        graph.poses = Arc::new(exploration.poses);
        Some(())
    }

    /// Whether some move needs a pose.
    pub fn has_poses(&self) -> bool {
        self.graphs.iter().any(|graph| !graph.poses.by_place.is_empty())
    }

    fn stance(&self, robot: &Name, state: &WorldState) -> Option<(Place, Posture)> {
        let positions = self.roles.positions.iter();
        let mut facts = positions.flat_map(|(predicate, &at)| facts_about(state, predicate, at, robot));
        let place = facts.find_map(|fact| self.place_of(fact, robot))?;
        Some((place, Posture::of(&self.roles.postures, robot, state)))
    }

    /// The pose of a robot of a graph in a state.
    pub fn pose(&self, graph: &Graph, robot: &Name, state: &WorldState) -> Pose {
        let known = || {
            graph.poses.by_place.first()?;
            let (place, posture) = self.stance(robot, state)?;
            let number = graph.poses.postures.get(&posture)?;
            Some(graph.poses.by_place[place].iter().find(|(known, _)| known == number)?.1)
        };
        known().unwrap_or(ANY_POSE)
    }

    /// The quickest steps on the spot after which a robot of a graph has the place and the posture that a condition asks for.
    /// They name any robot of the graph.
    pub fn turns_for<'a>(
        &self,
        graph: &'a Graph,
        robot: &Name,
        condition: &GroundCondition,
        state: &WorldState,
    ) -> Option<Vec<&'a GroundAct>> {
        let poses = &*graph.poses;
        poses.by_place.first()?;
        let postures = &self.roles.postures;
        let wanted = Rule::asking(postures, robot, &postures.open_alternatives(condition, state));
        let holds = |it: &Literal| state.facts.contains(&personal(&it.atom, robot)) == it.holds;
        let mut needed = requirements(condition).into_iter().filter(|literal| literal.holds);
        let target = needed.find_map(|literal| self.place_of(&literal.atom, robot));
        let mut open = BTreeMap::from([((0, self.stance(robot, state)?), Vec::new())]);
        let mut seen = BTreeSet::new();
        while let Some(((time, stance), acts)) = open.pop_first().filter(|_| seen.len() <= MOST_POSES) {
            let (place, posture) = &stance;
            if target.is_none_or(|target| target == *place) && wanted.after(posture).is_some() {
                return Some(acts);
            } else if !seen.insert(stance.clone()) {
                continue;
            }
            for step in poses
                .steps_at(&self.places[*place], posture)
                .into_iter()
                .filter(|it| it.needs.iter().all(holds))
            {
                let Some(after) = poses.rules[step.rule].after(posture) else { continue };
                let key = (time + step.time, (step.to.unwrap_or(*place), after));
                open.entry(key).or_insert_with(|| [&acts[..], &[&step.act]].concat());
            }
        }
        None
    }

    /// If a work step names another place of the robot's cell, the same step at the robot's own place. That spares the
    /// robot a turn.
    pub fn without_turn(&self, action: &GroundAction, state: &WorldState) -> Option<GroundAct> {
        let robot = action.act.args.first()?;
        let mut needed = requirements(&action.precondition).into_iter().filter(|literal| literal.holds);
        let named = needed.find_map(|literal| self.place_of(&literal.atom, robot))?;
        let (own, _) = self.stance(robot, state)?;
        let is_same_cell = self.room.get(&named)?.0 == self.room.get(&own)?.0;
        (is_same_cell && named != own && self.roles.is_work(&action.act.action))
            .then(|| self.relocated(&action.act, named, own))
    }
}

#[test]
fn the_energy_of_the_quicker_turn_counts_if_it_is_higher() {
    let slow = Turn { duration: 3, cost: 2.0, energy: 1.0, arrival: 1 };
    let quick = Turn { duration: 1, cost: 1.0, energy: 5.0, arrival: 1 };
    for worst in [worst_of(slow, quick), worst_of(quick, slow)] {
        assert_eq!((worst.duration, worst.cost, worst.energy), (3, 2.0, 5.0));
    }
}
