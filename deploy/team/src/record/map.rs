//! Builds the `map` event from a PDDL world.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::Init;
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::WorldState;
use lamma_protocol::record::{Entry, MapEntry};
use lamma_roles::{Role, Roles};
use lamma_structure::{Layout, Robot};

use super::movement::{self, MOST_LANES_PER_PLACE};
use super::{landmarks, workplaces};
use crate::pddl_task::domain_of_robots;
use crate::run::world::{World, WorldSource};

/// Of a map on which robots drive straight, enough lanes to tell where its places lie.
const MOST_DIRECT_LANES: usize = 20_000;

/// The event for a PDDL world.
pub(super) fn entry(source: &WorldSource, world: &World) -> Option<Entry> {
    let World::Team(task) = world else { return None };
    let map = match source.user_world().ok()? {
        Some(world) => {
            let map =
                of_task(task, world.on_lost.as_ref(), &world.timing, lamma_world::positions(&world.settings));
            let time_unit_s = lamma_world::time_unit(&world.settings).map(|unit| unit.as_secs_f64());
            MapEntry { levels: landmarks::levels(&world.settings, &map.places), time_unit_s, ..map }
        }
        None => of_task(task, None, &source.timing().ok()?, &BTreeMap::new()),
    };
    Some(Entry::Map(Box::new(map)))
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
        moves: roles.moves().iter().map(Name::to_string).collect(),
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
