//! More robots and jobs than are offered to each other.

use super::ORDINARY;
use super::simulation::{Simulation, grid};
use crate::nearby::NEAREST;
use crate::{Closures, Time, Urgency};

#[test]
fn near_jobs_that_cannot_be_done_hide_no_far_one() {
    let mut simulation = Simulation::new(grid(&[&".".repeat(60) as &str; 2]), &[0]);
    simulation.dispatcher.close(Closures { places: [60].into(), ..Closures::default() });
    (1..NEAREST + 8).for_each(|place| simulation.order(place as u64, place, 60, ORDINARY));
    simulation.order(0, 58, 59, ORDINARY);
    simulation.run_until(Time::INFINITY);
    assert!(simulation.delivered(0).is_some());
}

#[test]
fn near_jobs_of_a_lower_priority_hide_none_that_can_be_taken_along() {
    let mut simulation = Simulation::new(grid(&[&".".repeat(60) as &str; 2]), &[0]);
    simulation.site.room = 2;
    let urgent = Urgency { priority: 1, ..ORDINARY };
    simulation.order(0, 0, 59, urgent);
    simulation.run_until(2.0);
    (1..NEAREST + 8).for_each(|id| simulation.order(id as u64, 15, 16, ORDINARY));
    simulation.order(99, 15, 30, urgent);
    simulation.run_until(80.0);
    let (along, own) = (simulation.delivered(99), simulation.delivered(0));
    assert!(along.is_some() && along < own, "{along:?} {own:?}");
}

#[test]
#[ignore = "long"]
fn a_large_team_delivers_more_orders_than_it_has_robots() {
    let (side, robots, orders) = (40, 160, 400);
    let starts = Vec::from_iter((0..robots).map(|robot| robot * 10));
    let mut simulation = Simulation::new(grid(&vec![".".repeat(side).as_str(); side]), &starts);
    for order in 0..orders {
        simulation.order(order as u64, order * 4, (order * 541 + 7) % (side * side), ORDINARY);
    }
    simulation.run_until(Time::INFINITY);
    assert!((0..orders).all(|order| simulation.delivered(order as u64).is_some()));
}
