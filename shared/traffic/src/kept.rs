//! What is still valid of an earlier plan's routes. A repair starts from them, so that robots keep their routes unless the
//! change concerns them.

use crate::action::{Action, Kind, Link, Route, State};
use crate::model::Model;
use crate::problem::KeptStep;
use crate::retime;

/// Routes without collisions, after each of which the robot can stay for ever. They may lack later stops.
pub(crate) struct Kept<'m> {
    pub routes: Vec<Route<'m>>,
    /// By robot: whether its route has to be planned anew after its last kept stop.
    pub is_concerned: Vec<bool>,
}

/// Does the steps one after the other. A robot whose step is impossible stays where it is, and may block others in turn.
/// `None` if a stop then misses its time window.
pub(crate) fn replay<'m>(model: &'m Model, steps: &[(usize, KeptStep)]) -> Option<Kept<'m>> {
    let robots = model.robots.len();
    let mut states = Vec::from_iter((0..robots).map(|robot| model.start(robot)));
    let mut occupancy = vec![0; model.capacity.len()];
    for state in &states {
        model.zones[state.place].into_iter().chain([state.place]).for_each(|it| occupancy[it] += 1);
    }
    let (mut has_stalled, mut is_concerned) = (vec![false; robots], vec![false; robots]);
    let mut sequence = Vec::new();
    for &(robot, step) in steps {
        is_concerned[robot] |= step == KeptStep::OtherWork;
        // Others count on its moves, so it goes on with them, but does no more stops on that route.
        if has_stalled[robot] || is_concerned[robot] && !matches!(step, KeptStep::Move { .. }) {
            continue;
        }
        let has_room = |link: &&Link| {
            let mut entered =
                model.crossing(link).1.into_iter().chain((link.to != link.from).then_some(link.to));
            entered.all(|resource| occupancy[resource] < model.capacity[resource])
        };
        let after = |link: &Link| states[robot].after(&Action { link, start: 0 });
        let can_go_on = |link: &&Link| model.legs[robot][after(link).leg].is_feasible(&after(link));
        let Some(link) = link_of(model, &states, robot, step).filter(has_room).filter(can_go_on) else {
            (has_stalled[robot], is_concerned[robot]) = (true, true);
            continue;
        };
        states[robot] = after(link);
        let (left, entered) = model.crossing(link);
        left.into_iter().chain([link.from]).for_each(|resource| occupancy[resource] -= 1);
        entered.into_iter().chain([link.to]).for_each(|resource| occupancy[resource] += 1);
        sequence.push((robot, link));
    }
    for (robot, state) in states.iter().enumerate() {
        is_concerned[robot] |= !model.is_done(robot, state.leg, state.place);
    }
    Some(Kept { routes: retime::schedule(model, sequence.into_iter())?, is_concerned })
}

fn link_of<'m>(model: &'m Model, states: &[State], robot: usize, step: KeptStep) -> Option<&'m Link> {
    let state = &states[robot];
    match step {
        KeptStep::Move { from, edge } if from == state.place => {
            let is_it = |link: &&Link| matches!(link.kind, Kind::Move { edge: own } if own == edge);
            model.moves_from(robot, state).iter().find(is_it)
        }
        KeptStep::Stop => {
            let earlier = &model.robots[robot].stops.get(state.leg)?.after;
            let is_due = earlier.iter().all(|id| id.stop < states[id.robot].leg);
            model.legs[robot][state.leg].stop.as_ref().filter(|stop| is_due && stop.from == state.place)
        }
        KeptStep::Move { .. } | KeptStep::OtherWork => None,
    }
}
