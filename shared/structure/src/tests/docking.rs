//! Which actions are docking, and which steps surround a refill.

use lamma_planner::GroundAct;

use super::*;

fn station() -> lamma_world::World {
    lamma_world::World::load(concat!(env!("CARGO_MANIFEST_DIR"), "/src/tests/station")).unwrap()
}

#[test]
fn a_refill_is_surrounded_by_the_steps_that_prepare_it_and_undo_that() {
    let world = station();
    let map = structure_of(&world).unwrap().map;
    let Dock { before, after, .. } = &map.graphs[0].battery.as_ref().unwrap().refills[0].dock;
    let names = |acts: &[GroundAct]| Vec::from_iter(acts.iter().map(|act| act.action.to_string())).join(" ");
    assert_eq!([names(before), names(after)], ["dock switch-on", "switch-off undock"]);
    assert_eq!(analyse(&world, |world| gaps(world, false)), []);
}

#[test]
fn what_other_work_depends_on_is_no_docking_and_leaves_a_gap() {
    let mut world = station();
    let actions = &mut world.task.domain.actions;
    let needs_current = actions.iter().find(|it| it.name == "recharge").unwrap().precondition.clone();
    actions.iter_mut().find(|it| it.name == "look").unwrap().precondition = needs_current;
    assert!(structure_of(&world).into_iter().all(|it| it.map.roles.docking.actions.is_empty()));
    assert_eq!(analyse(&world, |world| gaps(world, false)).len(), 1);
}
