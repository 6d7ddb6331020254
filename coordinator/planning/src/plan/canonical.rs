//! The task in an order that depends only on its names.
//!
//! Searches break ties by position. So objects, robots and the parts of a PDDL goal are sorted before an auction, and
//! its plan is given back in the numbers of the request. Facts need no sorting, since a state is a set.

use std::collections::BTreeMap;
use std::sync::Arc;

use lamma_pddl::ast::Condition;
use lamma_protocol::message::{Gate, Step};
use lamma_protocol::{AgentId, Awaited};

use super::request::{Planned, Request};
use crate::mission::bans::Ban;
use crate::mission::understand::Subgoal;
use crate::team::Team;

/// For each member and sub-goal of a sorted request, its number in the given one.
pub(crate) struct Numbering {
    pub members: Vec<usize>,
    subgoals: Vec<usize>,
}

/// Sorts a request. `None` where its order means something: a standing team's missions come in turn, the user's methods
/// see the user's order, and the agents of a factored task have their own files.
pub(crate) fn sort(request: &mut Request) -> Option<Numbering> {
    if request.is_online || request.has_own_method() || !request.knowledge.is_empty() {
        return None;
    }
    let numbering = Numbering { members: sort_team(request), subgoals: sort_goal(request) };
    let (member, subgoal) = (inverse(&numbering.members), inverse(&numbering.subgoals));
    renumber(&mut request.available, &member);
    request.lost = request.lost.iter().map(|&lost| member[lost]).collect();
    request.excluded = request.excluded.iter().map(|&(part, robot)| (subgoal[part], member[robot])).collect();
    request.delays = with_keys(std::mem::take(&mut request.delays), &member);
    request.busy_for = with_keys(std::mem::take(&mut request.busy_for), &member);
    for step in request.kept.iter_mut().chain(&mut request.routed) {
        step.member = member[step.member];
        renumber(&mut step.subgoals, &subgoal);
    }
    Some(numbering)
}

fn sort_team(request: &mut Request) -> Vec<usize> {
    let team = &request.team;
    // The equipment's channels keep their numbers.
    let robots = Vec::from_iter((0..team.members.len()).filter(|&member| !team.is_channel(member)));
    let mut sorted = robots.clone();
    sorted.sort_by_cached_key(|&member| natural(team.members[member].name.as_str()));
    let mut order = Vec::from_iter(0..team.members.len());
    for (position, member) in robots.into_iter().zip(sorted) {
        order[position] = member;
    }
    let members = order.iter().map(|&member| team.members[member].clone()).collect();
    let mut team = Team { members, ..Team::clone(team) };
    team.objects.sort_by_cached_key(|object| natural(object.name.as_str()));
    request.team = Arc::new(team);
    order
}

fn sort_goal(request: &mut Request) -> Vec<usize> {
    let mut order = Vec::from_iter(0..request.subgoals.len());
    // An instruction tends to name its parts in the order of work. A deadline finds its sub-goal by the goal as written.
    let is_pddl = |subgoal: &Subgoal| request.ma_pddl || subgoal.text == subgoal.goal.to_string();
    let is_free = |subgoal: &Subgoal| subgoal.after.is_empty() && is_pddl(subgoal);
    if !request.subgoals.iter().all(is_free) || request.bans.iter().any(Ban::is_deadline) {
        return order;
    }
    for subgoal in &mut request.subgoals {
        sort_parts(&mut subgoal.goal);
    }
    order.sort_by_cached_key(|&subgoal| first_words(&request.subgoals[subgoal].goal));
    request.subgoals = order.iter().map(|&subgoal| request.subgoals[subgoal].clone()).collect();
    order
}

fn sort_parts(condition: &mut Condition) {
    match condition {
        Condition::And(parts) | Condition::Or(parts) => {
            parts.iter_mut().for_each(sort_parts);
            parts.sort_by_cached_key(first_words);
        }
        Condition::Not(inner) | Condition::Exists(_, inner) | Condition::Forall(_, inner) => {
            sort_parts(inner)
        }
        Condition::Imply(..) | Condition::Atom(_) | Condition::Equal(..) | Condition::Compare(..) => {}
    }
}

/// A conjunction sorts by its parts, so that a thing with two goals stays among the things with one.
fn first_words(condition: &Condition) -> Vec<Vec<Word>> {
    condition.conjuncts().into_iter().map(|part| natural(&part.to_string())).collect()
}

/// A piece of a sort key: a run of digits with its length, so that longer numbers come later, or other text with 0.
type Word = (usize, String);

/// A key by which `r2` comes before `r10`, whatever the letter case.
fn natural(text: &str) -> Vec<Word> {
    let runs = text.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
    let word = |run: &[u8]| {
        let digits = if run[0].is_ascii_digit() { run.len() } else { 0 };
        (digits, String::from_utf8_lossy(run).to_ascii_lowercase())
    };
    runs.map(word).collect()
}

fn inverse(order: &[usize]) -> Vec<usize> {
    let mut positions = vec![0; order.len()];
    for (position, &number) in order.iter().enumerate() {
        positions[number] = position;
    }
    positions
}

/// Gives ascending numbers their new values, in ascending order. A kept step may name a sub-goal that is gone.
fn renumber(numbers: &mut [usize], new: &[usize]) {
    for number in numbers.iter_mut() {
        *number = new.get(*number).copied().unwrap_or(*number);
    }
    numbers.sort_unstable();
}

fn with_keys<T>(map: BTreeMap<usize, T>, new: &[usize]) -> BTreeMap<usize, T> {
    map.into_iter().map(|(key, value)| (new[key], value)).collect()
}

impl Numbering {
    /// Changes the plan for the sorted request into one for the given request.
    pub fn restore(&self, planned: &mut Planned) {
        let Numbering { members, subgoals } = self;
        let (plan, allocation) = (&mut planned.plan, &mut planned.allocation);
        if !members.is_sorted() {
            let sorted = std::mem::replace(&mut plan.steps, vec![Vec::new(); members.len()]);
            for (mut steps, &member) in sorted.into_iter().zip(members) {
                steps.iter_mut().for_each(|step| self.restore_step(step));
                plan.steps[member] = steps;
            }
        }
        for step in &mut plan.timeline {
            step.member = members[step.member];
        }
        for end in &mut plan.ends {
            end.member = members[end.member];
            renumber(&mut end.subgoals, subgoals);
            end.restores = end.restores.map(|subgoal| subgoals[subgoal]);
        }
        for package in &mut allocation.packages {
            package.member = members[package.member];
            renumber(&mut package.subgoals, subgoals);
        }
        for award in &mut allocation.awards {
            award.subgoal = subgoals[award.subgoal];
            award.winner = members[award.winner];
            award.bids.iter_mut().for_each(|(member, _)| *member = members[*member]);
        }
        allocation.kept_to = with_keys(std::mem::take(&mut allocation.kept_to), subgoals);
        for named in allocation.kept_to.values_mut() {
            *named = named.iter().map(|&member| members[member]).collect();
        }
    }

    fn restore_step(&self, step: &mut Step) {
        let restore = |gate: &mut Gate| gate.agent = AgentId(self.members[gate.agent.index()] as u16);
        step.gates.iter_mut().for_each(restore);
        step.gates.sort_unstable();
        for awaited in step.waits.begin.iter_mut().chain(&mut step.waits.end) {
            match awaited {
                Awaited::Begin(gate) | Awaited::End(gate) => restore(gate),
                Awaited::Literal(_) | Awaited::LiteralsUntil(_) | Awaited::Earlier(_) => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::parse_condition;

    use super::*;

    #[test]
    fn names_sort_by_their_numbers_whatever_the_case() {
        let mut names = ["r10", "R2", "bay1", "r1", "r01", "r"];
        names.sort_by_key(|name| natural(name));
        assert_eq!(names, ["bay1", "r", "r1", "R2", "r01", "r10"]);
    }

    #[test]
    fn a_goal_is_the_same_in_any_order() {
        let sorted = |text: &str| {
            let mut goal = parse_condition(text).unwrap();
            sort_parts(&mut goal);
            goal
        };
        assert_eq!(
            sorted("(and (or (b) (a)) (done t10) (done t9))"),
            sorted("(and (done t9) (done t10) (or (a) (b)))")
        );
    }
}
