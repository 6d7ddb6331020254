//! First routes for crowded maps, by lazy constraints addition search (LaCAM; Okumura, AAAI 2023).
//!
//! It searches depth first over the states of all robots. PIBT proposes each successor, and each time the search
//! returns to a node, more robots' steps are dictated. Times are assigned afterwards, so time windows are only checked.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use lamma_roadmap::Random;

use crate::action::{Link, Route, State};
use crate::model::Model;
use crate::pibt::Round;
use crate::retime;
use crate::work::Work;

/// Bounds the memory to about 100 MB: the number of nodes times the number of robots.
const MOST_STATES: usize = 1_000_000;

struct Node<'m> {
    states: Vec<State>,
    parent: Option<usize>,
    /// From the parent.
    steps: Vec<(usize, &'m Link)>,
    /// By robot. It grows by 1 with each round that the robot spends on its leg.
    priorities: Vec<f64>,
    /// How many successors have been tried.
    tried: usize,
}

pub(crate) fn plan<'m>(model: &'m Model, work: &Work, random: &mut Random) -> Option<Vec<Route<'m>>> {
    let robots = model.robots.len();
    let states: Vec<State> = (0..robots).map(|robot| model.start(robot)).collect();
    let mut explored = BTreeMap::from([(key(&states), 0)]);
    let priorities = (0..robots).map(|_| random.unit()).collect();
    let mut nodes = vec![Node { states, parent: None, steps: Vec::new(), priorities, tried: 0 }];
    let mut stack = vec![0];
    let mut round = Round::new(model);
    while let Some(&index) = stack.last() {
        work.spend(10 + 4 * robots);
        if work.is_over() || nodes.len() * robots > MOST_STATES {
            break;
        }
        let node = &mut nodes[index];
        if node.states.iter().enumerate().all(|(robot, state)| model.is_done(robot, state.leg, state.place)) {
            return routes_to(model, &nodes, index);
        }
        match next_successor(node, &mut round, random) {
            Successor::Found => {}
            Successor::Impossible => continue,
            Successor::NoMore => {
                stack.pop();
                continue;
            }
        }
        let priority = |robot: usize| {
            let goes_on = round.states[robot].leg == node.states[robot].leg && !round.is_idle(robot);
            if goes_on { node.priorities[robot] + 1.0 } else { node.priorities[robot].fract() }
        };
        let priorities = (0..robots).map(priority).collect();
        let known = explored.entry(key(&round.states)).or_insert(nodes.len());
        let has_more_charge =
            |old: &Node| old.states.iter().zip(&round.states).any(|(old, new)| new.charge > old.charge);
        if nodes.get(*known).is_none_or(has_more_charge) {
            *known = nodes.len();
            let (states, steps) = (round.states.clone(), round.steps.clone());
            nodes.push(Node { states, parent: Some(index), steps, priorities, tried: 0 });
        }
        if *known != index {
            stack.push(*known);
        }
    }
    None
}

fn key(states: &[State]) -> Vec<(usize, usize)> {
    states.iter().map(|state| (state.place, state.leg)).collect()
}

enum Successor {
    Found,
    Impossible,
    NoMore,
}

/// Leaves the successor in `round`. The digits of `tried`, in bijective numeration, choose the options of the robots
/// with the highest priorities: first of none, then of one, then of two, and so on.
fn next_successor<'m>(node: &mut Node, round: &mut Round<'m>, random: &mut Random) -> Successor {
    let mut order: Vec<usize> = (0..node.states.len()).collect();
    order.sort_by_key(|&robot| Reverse(node.priorities[robot].to_bits()));
    round.begin(&node.states);
    let mut digits = node.tried;
    node.tried += 1;
    let mut dictated = Vec::new();
    for &robot in &order {
        let Some(rest) = digits.checked_sub(1) else { break };
        let options = round.options(robot);
        dictated.push((robot, options[rest % options.len()]));
        digits = rest / options.len();
    }
    if digits > 0 {
        return Successor::NoMore;
    }
    if !dictated.into_iter().all(|(robot, option)| round.force(robot, option, random)) {
        return Successor::Impossible;
    }
    for robot in order {
        round.turn(robot, 0, random);
    }
    Successor::Found
}

fn routes_to<'m>(model: &Model, nodes: &[Node<'m>], last: usize) -> Option<Vec<Route<'m>>> {
    let path: Vec<usize> = std::iter::successors(Some(last), |&index| nodes[index].parent).collect();
    retime::schedule(model, path.into_iter().rev().flat_map(|index| nodes[index].steps.iter().copied()))
}
