//! Sub-goals for the robot that has done earlier work, as in "…, then return to the dock".
//!
//! Such a *follower* has a goal like `(exists (?same-robot - robot) (at ?same-robot dock))`. The name of the variable
//! says whose goal it is, also where the goal is shown or stored. Its *leaders* are the sub-goals that it follows.
//!
//! Whenever a robot brings about a fact of a leader, the follower is *bound* to it: its goal gains `(at r1 dock)`. Once
//! all leaders are reached, the follower is *settled*, and only the bound facts remain. Until then, a repair may give
//! the rest of the work to any robot.

use std::collections::BTreeSet;

use lamma_bidding::schema::atoms;
use lamma_lm::Follows;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Name, all};
use lamma_planner::interpreter::{Change, GroundExpr, Outcome};
use lamma_planner::{GroundAct, GroundCondition, Interpreter, Literal, WorldState};

use super::parts::condition_from;
use super::understand::Subgoal;
use crate::team::Team;

/// The part of a follower's goal that is not bound yet.
fn open_part(subgoal: &Subgoal) -> Option<(&Condition, Follows)> {
    if subgoal.after.is_empty() {
        return None;
    }
    subgoal.goal.conjuncts().into_iter().find_map(|part| Some((part, Follows::of(part)?)))
}

fn bound_parts(subgoal: &Subgoal) -> Vec<Condition> {
    subgoal.goal.conjuncts().into_iter().filter(|part| Follows::of(part).is_none()).cloned().collect()
}

/// Whether a sub-goal is a follower that is not settled.
pub fn is_open(subgoal: &Subgoal) -> bool {
    open_part(subgoal).is_some()
}

fn leaders_of(subgoals: &[Subgoal], follower: &Subgoal, follows: Follows) -> BTreeSet<usize> {
    let mut leaders = BTreeSet::from_iter(follower.after.iter().copied());
    let mut earlier = BTreeSet::new();
    let mut open = Vec::from_iter(leaders.iter().flat_map(|&leader| &subgoals[leader].after));
    while let Some(&subgoal) = open.pop() {
        if earlier.insert(subgoal) && (follows == Follows::AllWork || leaders.len() > 1) {
            open.extend(&subgoals[subgoal].after);
        }
    }
    match follows {
        Follows::LastWork => leaders.retain(|leader| !earlier.contains(leader)),
        Follows::AllWork => leaders.extend(earlier),
    }
    leaders
}

/// The open followers of a mission.
pub struct Followers<'a> {
    team: &'a Team,
    interpreter: &'a Interpreter,
    /// Each follower with its leaders, ascending.
    links: Vec<(usize, BTreeSet<usize>)>,
    /// The leaders that are no open followers themselves, with their goals.
    leaders: Vec<(usize, GroundCondition)>,
}

impl<'a> Followers<'a> {
    pub fn of(subgoals: &[Subgoal], team: &'a Team, interpreter: &'a Interpreter) -> Self {
        let mut links = Vec::new();
        for (index, subgoal) in subgoals.iter().enumerate() {
            links.extend(open_part(subgoal).map(|(_, it)| (index, leaders_of(subgoals, subgoal, it))));
        }
        let mut leaders = BTreeSet::from_iter(links.iter().flat_map(|(_, leaders)| leaders).copied());
        leaders.retain(|&leader| !is_open(&subgoals[leader]));
        let ground =
            |leader: usize| Some((leader, interpreter.ground_condition(&subgoals[leader].goal).ok()?));
        Followers { team, interpreter, links, leaders: leaders.into_iter().filter_map(ground).collect() }
    }

    /// The leaders of which a step has brought about a fact, or changed a number.
    pub(crate) fn leaders_served(&self, act: &GroundAct, change: &Change) -> Vec<usize> {
        if self.team.is_equipment_action(&act.action) {
            return Vec::new();
        }
        let served = self.leaders.iter().filter(|(_, goal)| self.advances(goal, change));
        served.map(|(leader, _)| *leader).collect()
    }

    fn advances(&self, goal: &GroundCondition, change: &Change) -> bool {
        match goal {
            GroundCondition::And(parts) | GroundCondition::Or(parts) => {
                parts.iter().any(|part| self.advances(part, change))
            }
            GroundCondition::Literal(Literal { atom, holds }) => {
                let axioms = self.team.domain.axioms.iter().filter(|it| it.head.name == atom.predicate);
                let mut premises = axioms.flat_map(|axiom| atoms(&axiom.body));
                let changed = || change.added.iter().chain(&change.deleted);
                if *holds { &change.added } else { &change.deleted }.contains(atom)
                    || premises.any(|premise| changed().any(|fact| fact.predicate == premise.predicate))
            }
            GroundCondition::Compare(_, left, right) => {
                change.values.iter().any(|(number, _)| reads(left, number) || reads(right, number))
            }
        }
    }

    /// Binds followers to the robot of a step. `is_past` says which sub-goals were reached before the step.
    pub fn note_step(
        &self,
        subgoals: &mut [Subgoal],
        (act, change): (&GroundAct, &Change),
        is_past: impl Fn(usize) -> bool,
    ) {
        let Some(robot) = act.args.first() else { return };
        for leader in self.leaders_served(act, change) {
            // Of the robots that come to a place, only the first has gone there for the leader.
            let is_taken = self.is_choice_of_robot(leader)
                && self
                    .links
                    .iter()
                    .any(|(it, own)| own.contains(&leader) && !bound_parts(&subgoals[*it]).is_empty());
            if !is_past(leader) && !is_taken {
                self.bind(subgoals, leader, robot);
            }
        }
    }

    /// Whether a leader's goal is about any one of several robots.
    pub(crate) fn is_choice_of_robot(&self, leader: usize) -> bool {
        let mut goals = self.leaders.iter().filter(|(own, _)| *own == leader);
        goals.any(|(_, goal)| {
            matches!(goal, GroundCondition::Or(_)) && self.robots_in(goal.literals()).len() > 1
        })
    }

    fn robots_in<'l>(&self, literals: impl IntoIterator<Item = &'l Literal>) -> BTreeSet<Name> {
        let objects = literals.into_iter().flat_map(|literal| &literal.atom.args);
        objects.filter(|object| self.team.member(object).is_some()).cloned().collect()
    }

    /// Binds the followers of a leader, and their followers, to a robot that has worked on it.
    pub fn bind(&self, subgoals: &mut [Subgoal], leader: usize, robot: &Name) {
        let mut done = BTreeSet::from([leader]);
        for (follower, leaders) in &self.links {
            let subgoal = &mut subgoals[*follower];
            let open = open_part(subgoal).filter(|_| !leaders.is_disjoint(&done));
            let Some(own) = open.and_then(|(open, _)| self.for_robot(open, robot)) else { continue };
            if !subgoal.goal.conjuncts().contains(&&own) {
                subgoal.goal = all([own, subgoal.goal.clone()]);
            }
            done.insert(*follower);
        }
    }

    /// The alternatives of a goal that are about no other robot; `None` if there are none.
    pub(crate) fn for_robot(&self, goal: &Condition, robot: &Name) -> Option<Condition> {
        let ground = self.interpreter.ground_condition(goal).ok()?;
        Some(condition_from(&self.without_others(ground, robot)?))
    }

    fn without_others(&self, goal: GroundCondition, robot: &Name) -> Option<GroundCondition> {
        let kept =
            |parts: Vec<GroundCondition>| parts.into_iter().map(|part| self.without_others(part, robot));
        match goal {
            GroundCondition::And(parts) => {
                let parts: Vec<_> = kept(parts).collect::<Option<_>>()?;
                Some(<[_; 1]>::try_from(parts).map_or_else(GroundCondition::And, |[only]| only))
            }
            GroundCondition::Or(parts) => {
                let parts = Some(Vec::from_iter(kept(parts).flatten())).filter(|it| !it.is_empty())?;
                Some(<[_; 1]>::try_from(parts).map_or_else(GroundCondition::Or, |[only]| only))
            }
            leaf => self.robots_in(leaf.literals()).iter().all(|it| it == robot).then_some(leaf),
        }
    }

    /// Settles the followers whose leaders are all past. One that no step has bound is for the robots that its leaders
    /// are about in this state, such as the robot that stood at the first stop of a route.
    pub fn settle(&self, subgoals: &mut [Subgoal], state: &WorldState, is_past: impl Fn(usize) -> bool) {
        for (follower, leaders) in &self.links {
            if !is_open(&subgoals[*follower]) || !leaders.iter().all(|&leader| is_past(leader)) {
                continue;
            }
            if bound_parts(&subgoals[*follower]).is_empty() {
                for &leader in leaders {
                    let ground = self.interpreter.ground_condition(&subgoals[leader].goal);
                    let witness = ground.ok().and_then(|it| it.witness(state)).unwrap_or_default();
                    for robot in self.robots_in(&witness) {
                        self.bind(subgoals, leader, &robot);
                    }
                }
            }
            let bound = bound_parts(&subgoals[*follower]);
            if !bound.is_empty() {
                subgoals[*follower].goal = all(bound);
            }
        }
    }

    /// What a step has presumably changed, where only the facts after it are known.
    pub fn change_of(&self, act: &GroundAct, facts: &BTreeSet<GroundAtom>) -> Change {
        let mut change = Change::default();
        for effect in self.interpreter.instantiate(act).into_iter().flat_map(|action| action.effects) {
            match effect.outcome {
                Outcome::Literal(Literal { atom, holds }) => {
                    if effect.condition.is_true() || facts.contains(&atom) == holds {
                        if holds { &mut change.added } else { &mut change.deleted }.push(atom);
                    }
                }
                Outcome::Assign(_, number, _) => change.values.push((number, 0.0)),
            }
        }
        change
    }
}

fn reads(expression: &GroundExpr, number: &GroundAtom) -> bool {
    match expression {
        GroundExpr::Number(_) => false,
        GroundExpr::Value(own) => own == number,
        GroundExpr::Operation(_, operands) => operands.iter().any(|operand| reads(operand, number)),
    }
}
