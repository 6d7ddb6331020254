//! The layer of the auction that plans for [followers](crate::mission::same_robot). It is called by `sorted`, and plans
//! through `on_request`.
//!
//! A first auction, without the followers, chooses the robots for their leaders. The second keeps the leaders to these
//! robots, and has the followers' goals for them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::{Countdown, Interpreter};

use super::on_request;
use crate::bidding::exchange::{Course, Exchange};
use crate::mission::same_robot::{Followers, is_open};
use crate::plan::allocation::NoAllocation;
use crate::plan::replay::{apply_effects, sort_by_effect};
use crate::plan::request::{Planned, Request};
use crate::plan::team_plan::ground_act;

/// If the robots of the first auction cannot all follow, so many of them are tried alone. A dock may hold only one.
const MOST_TRIED_ALONE: usize = 2;

/// For each leader, the robots that work on it.
type Workers = BTreeMap<usize, BTreeSet<Name>>;

pub fn plan<'a>(
    mut request: Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        if !request.subgoals.iter().any(is_open) {
            return on_request::plan(request, exchange, cancel).await;
        }
        let countdown = Countdown::from(request.time);
        let interpreter =
            request.team.interpreter().map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
        let past = bind_to_past_work(&mut request, &interpreter);
        if !request.subgoals.iter().any(is_open) {
            return on_request::plan(request, exchange, cancel).await;
        }

        let mut relaxed =
            Request { improvement: None, restore: None, time: request.time / 2, ..request.clone() };
        for subgoal in relaxed.subgoals.iter_mut().filter(|subgoal| is_open(subgoal)) {
            subgoal.goal = Condition::TRUE;
        }
        let first = on_request::plan(relaxed, exchange, cancel).await?;
        let followers = Followers::of(&request.subgoals, &request.team, &interpreter);
        let workers = workers(&request, &interpreter, &followers, &first, &past);
        let attempt = async |workers: &Workers| {
            let time = countdown.left().unwrap_or(request.time);
            on_request::plan(Request { time, ..kept_to(&request, &followers, workers) }, exchange, cancel)
                .await
        };
        let is_whole = |planned: &Planned| planned.left_out.len() <= first.left_out.len();
        let mut planned = attempt(&workers).await;
        let robots = BTreeSet::from_iter(workers.values().flatten());
        for &robot in robots.iter().take(if robots.len() > 1 { MOST_TRIED_ALONE } else { 0 }) {
            if planned.as_ref().is_ok_and(is_whole) {
                break;
            }
            let alone = workers.keys().map(|&leader| (leader, BTreeSet::from([robot.clone()]))).collect();
            // A further note would say that other robots do this one's work.
            let is_its_own = |it: &Planned| it.allocation.notes.len() <= first.allocation.notes.len();
            if let Some(other) = attempt(&alone).await.ok().filter(|it| is_whole(it) && is_its_own(it)) {
                planned = Ok(other);
            }
        }
        match planned {
            Ok(planned) => Ok(as_chosen(planned, &first, &request, &workers)),
            // Other robots might have been able to do both the work and what follows it.
            Err(NoAllocation::Infeasible(why)) if !robots.is_empty() => {
                let robots = Vec::from_iter(robots.iter().map(|robot| robot.as_str())).join(" and ");
                Err(NoAllocation::GaveUp(format!("the work was allocated to {robots}, but then {why}")))
            }
            Err(error) => Err(error),
        }
    })
}

/// Binds followers to the robots of running steps, and settles those whose leaders need no more work. Returns for each
/// sub-goal whether it is reached when the plan starts.
fn bind_to_past_work(request: &mut Request, interpreter: &Interpreter) -> Vec<bool> {
    let Request { subgoals, team, state, running, .. } = request;
    let followers = Followers::of(subgoals, team, interpreter);
    for step in running.iter() {
        let change = followers.change_of(&step.act, &state.facts);
        followers.note_step(subgoals, (&step.act, &change), |leader| !step.subgoals.contains(&leader));
    }
    let mut past: Vec<bool> = Vec::new();
    for index in 0..subgoals.len() {
        let is_due = subgoals[index].after.iter().all(|&earlier| past[earlier]);
        if is_due && is_open(&subgoals[index]) {
            followers.settle(subgoals, state, |leader| past.get(leader) == Some(&true));
        }
        let holds = |goal: &Condition| {
            interpreter.ground_condition(goal).is_ok_and(|it| interpreter.holds(state, &it))
        };
        past.push(is_due && holds(&subgoals[index].goal));
    }
    past
}

fn workers(
    request: &Request,
    interpreter: &Interpreter,
    followers: &Followers<'_>,
    planned: &Planned,
    past: &[bool],
) -> Workers {
    let mut steps = Vec::from_iter(&planned.plan.timeline);
    sort_by_effect(&mut steps, !request.timing.is_empty());
    let (mut state, mut workers) = (request.state.clone(), Workers::new());
    for step in steps {
        let act = ground_act(&step.act);
        let change = apply_effects(interpreter, &mut state, &act);
        for leader in followers.leaders_served(&act, &change) {
            let is_taken = followers.is_choice_of_robot(leader) && workers.contains_key(&leader);
            if !past[leader] && !is_taken {
                workers.entry(leader).or_default().extend(act.args.first().cloned());
            }
        }
    }
    workers
}

/// The request in which these robots do the leaders, and all followers are settled.
fn kept_to(request: &Request, followers: &Followers<'_>, workers: &Workers) -> Request {
    let mut request = request.clone();
    for (&leader, robots) in workers {
        for robot in robots {
            followers.bind(&mut request.subgoals, leader, robot);
        }
        let subgoal = &mut request.subgoals[leader];
        let is_named = |robot: &Name| subgoal.meant_for.iter().any(|name| *robot == name.as_str());
        if subgoal.meant_for.is_empty() || robots.iter().all(is_named) {
            subgoal.meant_for = robots.iter().map(Name::to_string).collect();
        }
        let chosen = robots.first().filter(|_| followers.is_choice_of_robot(leader));
        if let Some(goal) = chosen.and_then(|robot| followers.for_robot(&subgoal.goal, robot)) {
            subgoal.goal = goal;
        }
    }
    followers.settle(&mut request.subgoals, &request.state, |_| true);
    request
}

/// The plan with the reasons for which the first auction has chosen its robots. What the second has proved holds only
/// for these robots.
fn as_chosen(mut planned: Planned, first: &Planned, request: &Request, workers: &Workers) -> Planned {
    if workers.is_empty() {
        return planned;
    }
    for award in &mut planned.awards {
        let mut leaders = workers.keys().map(|&leader| &request.subgoals[leader]);
        if !leaders.any(|leader| leader.id == award.subtask && leader.meant_for.is_empty()) {
            continue;
        }
        let mut earlier = first.awards.iter().filter(|it| it.subtask == award.subtask);
        match earlier.find(|it| it.winner == award.winner && it.goal == award.goal) {
            Some(earlier) => award.clone_from(earlier),
            None => award.why = "one robot has to do both this and the sub-task that follows it".into(),
        }
    }
    planned.allocation.lower_bound = first.allocation.lower_bound;
    let is_proved = first.left_out.iter().any(|part| part.proved);
    planned.left_out.iter_mut().for_each(|part| part.proved &= is_proved);
    planned
}
