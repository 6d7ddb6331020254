//! A new epoch costs only the missions that it is about their jobs and routes. Bids and steps are counted.

use lamma_protocol::record::Entry;
use lamma_standing::State;
use lamma_testbed::{Conduct, Execution};

use crate::map::{Map, corridor, grid};
use crate::operator::{Team, strings};

fn count_bids(team: &Team) -> usize {
    team.entries().filter(|entry| matches!(entry, Entry::Planned { .. })).count()
}

fn count_epochs(team: &Team) -> usize {
    team.entries().filter(|entry| matches!(entry, Entry::Epoch { .. })).count()
}

/// Orders that have all been bid for.
fn at_work(robots: usize, orders: usize) -> (Team, Vec<String>) {
    let map = Map { execution: Execution::Robots, ..Map::new(grid(), robots, orders) };
    let mut team = map.up();
    let missions = team.at_once(map.goals.clone());
    team.until(|team| !team.steps.is_empty());
    (team, missions)
}

#[test]
fn failed_moves_have_no_mission_bid_for_again() {
    let (mut team, missions) = at_work(3, 4);
    let (bids, epochs) = (count_bids(&team), count_epochs(&team));
    let moves = std::cell::Cell::new(0);
    team.set_fault_where(Conduct::Fails, move |step| {
        step.has("drive") && moves.replace(moves.get() + 1) % 7 == 3
    });
    team.done(&missions);
    assert!(count_epochs(&team) >= epochs + 4);
    assert_eq!(count_bids(&team), bids);
    assert_eq!((team.taken("pick-up").len(), team.taken("put-down").len()), (4, 4));
}

#[test]
#[ignore = "long"]
fn cancellations_have_no_other_mission_bid_for_again() {
    let (mut team, mut missions) = at_work(5, 20);
    let (bids, epochs) = (count_bids(&team), count_epochs(&team));
    for _ in 0..4 {
        team.wait(130);
        // A load would have to be taken back, which is a new mission.
        let is_unloaded = |team: &Team, id: &String| {
            team.is(id, State::Running) && team.taken(&id.replace('m', "pick-up t")).is_empty()
        };
        team.until(|team| missions.iter().any(|id| is_unloaded(team, id)));
        let id = missions.remove(missions.iter().rposition(|id| is_unloaded(&team, id)).unwrap());
        team.cancel(&id);
    }
    team.done(&missions);
    assert!(count_epochs(&team) >= epochs + 4);
    assert_eq!(count_bids(&team), bids);
}

#[test]
fn a_robot_stops_when_its_mission_is_cancelled_and_the_other_drives_on() {
    let mut map = Map::new([corridor("a", 20), corridor("b", 20)].concat(), 0, 0);
    map.starts = strings(&["a0", "b0"]);
    map.execution = Execution::Robots;
    let mut team = map.up();
    let missions = team.at_once(strings(&["(robot-at r0 a19)", "(robot-at r1 b19)"]));
    team.until(|team| team.taken("r0").len() >= 3);
    team.cancel(&missions[0]);
    let before = team.taken("r0").len();
    team.done(&missions[1..]);
    assert!(team.taken("r0").len() <= before + 1);
    assert_eq!(team.taken("r1").len(), 19);
}
