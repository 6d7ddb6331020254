//! The `map` event: what a picture of the run needs of its world, and cannot learn from the steps.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::Init;
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::WorldState;
use lamma_protocol::record::Entry;
use lamma_roles::{Role, Roles};
use lamma_structure::{Layout, Robot};
use serde::{Deserialize, Serialize};

use super::movement::{self, MOST_LANES_PER_PLACE};
use super::{landmarks, workplaces};
use crate::pddl_task::domain_of_robots;
use crate::run::world::{World, WorldSource};

/// Of a map on which robots drive straight, enough lanes to tell where its places lie.
const MOST_DIRECT_LANES: usize = 20_000;

/// Described in `docs/record.md`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default, tag = "kind", rename = "map")]
pub struct MapEntry {
    /// A place of several objects, such as a column and a row, has spaces in its name.
    pub places: Vec<String>,
    /// For each place, from `[positions]`.
    pub positions: Vec<Option<[f64; 2]>>,
    /// From a place to a place, and the travel time.
    pub lanes: Vec<(usize, usize, f64)>,
    /// Whether robots drive straight between all places. `lanes` may then have only the shortest.
    pub direct: bool,
    /// The predicates that say where a robot is, with the index of the robot's argument.
    pub robot_at: BTreeMap<String, usize>,
    /// The other predicates that may say where an object is or who carries it.
    pub object_at: Vec<String>,
    /// For those of them that say who carries a load, the index of the load's argument.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub load_at: BTreeMap<String, usize>,
    /// The robot of each gripper that such facts name in its place.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub grippers: BTreeMap<String, String>,
    /// Whether a carried load keeps a place, which follows its robot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub loads_ride: bool,
    /// The initial facts of both kinds; the `world` event may be cut short.
    pub facts: Vec<String>,
    /// The functions of a robot that its steps use up.
    pub batteries: Vec<String>,
    /// The predicates and functions that steps take and give back.
    pub resources: Vec<String>,
    /// The places of each level, if there are several.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub levels: BTreeMap<String, BTreeSet<usize>>,
    /// The places of each sort, such as `station` and `charger`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub place_marks: BTreeMap<String, BTreeSet<usize>>,
    /// The ends of the lanes with a `door`, and of the rides in a `lift`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub lane_marks: BTreeMap<String, BTreeSet<(usize, usize)>>,
    /// The same ends, by the name of each door and lift.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub equipment: BTreeMap<String, BTreeSet<(usize, usize)>>,
    /// The robots of each type, if there are several.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub robot_types: BTreeMap<String, Vec<String>>,
    /// The world's `time_unit`, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_unit_s: Option<f64>,
    /// The moves that follow no lane, such as flights, in a world whose other moves do. `lanes` leaves them out.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub straight_moves: BTreeSet<String>,
    /// The ends of the lanes of each move, if different robots have different lanes.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub move_lanes: BTreeMap<String, BTreeSet<(usize, usize)>>,
    /// The place of each object that is worked on and never moves.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub targets: BTreeMap<String, usize>,
    /// The predicates that give a robot's tool, each with the tools that racks offer.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub tools: BTreeMap<String, BTreeSet<String>>,
}

/// The event for a PDDL world.
pub(super) fn entry(source: &WorldSource, world: &World) -> Option<Entry> {
    let World::Team(task) = world else { return None };
    let map = match source.user_world().ok()? {
        Some(world) => {
            let map = of_task(
                task,
                world.on_lost.as_ref(),
                &world.timing,
                lamma_world::internal::positions(&world.settings),
            );
            let time_unit_s =
                lamma_world::internal::time_unit(&world.settings).map(|unit| unit.as_secs_f64());
            MapEntry { levels: landmarks::levels(&world.settings, &map.places), time_unit_s, ..map }
        }
        None => of_task(task, None, &source.timing().ok()?, &BTreeMap::new()),
    };
    Some(Entry::extension(&map))
}

fn of_task(
    task: &TeamTask,
    on_lost: Option<&Name>,
    timing: &Timing,
    positions: &BTreeMap<String, [f64; 2]>,
) -> MapEntry {
    let mut state = WorldState::default();
    for item in &task.init {
        match item {
            Init::Fact(fact) => {
                state.facts.insert(fact.clone());
            }
            Init::Value(term, value) => {
                state.values.insert(term.clone(), value.value());
            }
        }
    }
    // The slots of a standing team's added robots have no names.
    let robots = task
        .agents
        .iter()
        .filter(|agent| !agent.name.as_str().is_empty())
        .map(|agent| Robot { name: agent.name.clone(), skills: agent.actions.iter().cloned().collect() });
    let domain = domain_of_robots(&task.domain, on_lost);
    let roles = Roles::of(&domain);
    let read = |world: &lamma_structure::World<'_>| {
        let layout = Layout::of(world);
        let marks = (landmarks::of_places(world, &roles, &layout), landmarks::of_lanes(world, &layout));
        (marks, workplaces::of(world, &roles, &layout), movement::of(world, &layout), layout)
    };
    let ((mut place_marks, lane_marks), work, movement, mut layout) =
        lamma_structure::World::at_start(&domain, timing, &task.objects, &state, robots.collect(), read)
            .unwrap_or_default();
    for (mark, places) in work.marks {
        place_marks.entry(mark).or_default().extend(places);
    }
    if !movement.straight.is_empty() {
        layout.lanes.retain(|&(from, to, _)| movement.lanes.contains(&(from, to)));
    }
    let places: Vec<String> = layout.places.iter().map(|objects| texts(objects).join(" ")).collect();
    let positions: BTreeMap<Name, [f64; 2]> =
        positions.iter().map(|(name, at)| (Name::new(name), *at)).collect();
    let of_objects = roles.entries().filter(|it| !matches!(it.role, Role::Position | Role::RobotState));
    let mut object_at =
        BTreeSet::from_iter(of_objects.map(|it| &it.predicate).chain(roles.unknown()).cloned());
    object_at.retain(|name| !layout.positions.contains_key(name) && !layout.resources.contains(name));
    let carrying = roles.entries().filter(|it| matches!(it.role, Role::Carried(_)));
    let is_located = |name: &Name| {
        layout.positions.contains_key(name)
            || object_at.contains(name)
            || work.tools.keys().any(|tool| *name == tool.as_str())
    };
    let count = places.len();
    let direct = movement::is_direct(layout.lanes.len(), count);
    let lane_marks = if direct { landmarks::LaneMarks::default() } else { lane_marks };
    MapEntry {
        positions: places.iter().map(|place| positions.get(&Name::new(place)).copied()).collect(),
        places,
        lanes: if direct { shortest(layout.lanes.clone(), count) } else { layout.lanes.clone() },
        direct,
        robot_at: layout.positions.iter().map(|(name, at)| (name.to_string(), *at)).collect(),
        facts: texts(state.facts.iter().filter(|fact| is_located(&fact.predicate))),
        load_at: carrying.map(|it| (it.predicate.to_string(), it.subject)).collect(),
        grippers: roles
            .parts(&state.facts)
            .iter()
            .map(|(part, robot)| (part.to_string(), robot.to_string()))
            .collect(),
        loads_ride: !roles.riding().is_empty(),
        object_at: texts(&object_at),
        batteries: texts(&layout.batteries),
        resources: texts(&layout.resources),
        place_marks,
        lane_marks: lane_marks.by_sort,
        equipment: lane_marks.by_name,
        robot_types: robot_types(task),
        straight_moves: movement.straight,
        move_lanes: movement.by_action,
        targets: work.targets,
        tools: work.tools,
        ..MapEntry::default()
    }
}

fn robot_types(task: &TeamTask) -> BTreeMap<String, Vec<String>> {
    let robots = BTreeSet::from_iter(task.agents.iter().map(|agent| &agent.name));
    let mut types: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for robot in task.objects.iter().filter(|object| robots.contains(&object.name)) {
        if let Some(kind) = robot.types.first() {
            types.entry(kind.to_string()).or_default().push(robot.name.to_string());
        }
    }
    if types.len() > 1 { types } else { BTreeMap::new() }
}

/// The shortest lanes from each place.
fn shortest(mut lanes: Vec<(usize, usize, f64)>, places: usize) -> Vec<(usize, usize, f64)> {
    let most = (MOST_DIRECT_LANES / places).max(MOST_LANES_PER_PLACE);
    lanes.sort_by(|a, b| a.0.cmp(&b.0).then(a.2.total_cmp(&b.2)));
    lanes.chunk_by(|a, b| a.0 == b.0).flat_map(|from_one| from_one.iter().take(most)).copied().collect()
}

fn texts(items: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    items.into_iter().map(|item| item.to_string()).collect()
}
