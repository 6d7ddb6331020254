//! What the launcher tells of a run before it starts: the task, the team and the room.

use std::collections::BTreeSet;

use lamma_domains::world::WorldSetup;
use lamma_pddl::ast::{Action, Effect, Term};
use lamma_protocol::record::{Entry, Placed, Robot, Room, Task};

use crate::run::spec::RunSpec;
use crate::run::world::{self, World, WorldSource};

/// The side of a square of the floor, in metres.
const CELL_M: f64 = 0.25;

/// What the run is about.
pub fn task(spec: &RunSpec, bus: &str) -> Entry {
    let mut task = Task {
        command: std::env::args().skip(1).collect(),
        seed: spec.seed,
        bus: Some(bus.into()),
        team: spec.source.robot_names().into_iter().filter(|name| !name.is_empty()).map(plain).collect(),
        ..Task::default()
    };
    let path = |path: &std::path::Path| path.display().to_string();
    match &spec.source {
        WorldSource::Household(household) => {
            task.scene = Some(household.scene.clone());
            task.team = household.team.iter().map(robot).collect();
        }
        WorldSource::Pddl(files) => task.files = vec![path(&files.domain), path(&files.problem)],
        WorldSource::Factored(files) => {
            task.files = files.agents.iter().flat_map(|a| [path(&a.domain), path(&a.problem)]).collect();
        }
    }
    if let Some(world::Task::Instruction { text, .. }) = spec.source.task() {
        task.instruction = Some(text.clone());
        task.lm = Some(spec.lm.spec.clone());
    }
    Entry::Task(task)
}

fn plain(name: &str) -> Robot {
    Robot { name: name.into(), ..Robot::default() }
}

fn robot(robot: &lamma_domains::robots::Robot) -> Robot {
    Robot { name: robot.name.clone(), skills: robot.skills.clone(), capacity_kg: Some(robot.capacity_kg) }
}

/// Where things are, if they have places.
pub fn room(world: &World) -> Option<Entry> {
    let World::Household(setup) = world else { return None };
    let things = setup.things.iter().filter_map(|thing| {
        let [x, _, z] = thing.at?;
        Some(Placed { name: thing.name.clone(), at: [x, z], stand: thing.stand })
    });
    let things: Vec<Placed> = things.collect();
    let moves = setup.domain.actions.iter().filter(|it| is_move(it)).map(|it| it.name.to_string()).collect();
    (!things.is_empty()).then(|| Entry::Room(Room { things, moves, ..floor(setup) }))
}

/// Whether an action changes only one relation between its robot and things. A household's robot is at several at once.
fn is_move(action: &Action) -> bool {
    let robot = action.params.first().map(|robot| Term::Variable(robot.name.clone()));
    let (mut changed, mut arrives) = (BTreeSet::new(), false);
    for effect in action.effect.leaves() {
        let (Effect::Add(atom) | Effect::Delete(atom)) = effect else { continue };
        if atom.args.len() != 2 || atom.args.first() != robot.as_ref() {
            return false;
        }
        changed.insert(&atom.predicate);
        arrives |= matches!(effect, Effect::Add(_));
    }
    arrives && changed.len() == 1
}

fn floor(setup: &WorldSetup) -> Room {
    // The world was made of the scene: it is there.
    let floor = lamma_domains::scene::load(&setup.scene).ok().map(|scene| scene.floor);
    floor.map_or_else(Room::default, |floor| Room {
        corner: Some(floor.corner),
        cell: Some(CELL_M),
        rows: floor.rows,
        ..Room::default()
    })
}
