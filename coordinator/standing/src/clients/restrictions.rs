//! Writes to the event log what restricts the team now: outages, robots that take no work, rules and a pause. The
//! report shows them. Each entry lists them all, so a restarted coordinator's first entry ends those that are over.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planner::GroundAct;
use lamma_protocol::Tick;
use lamma_protocol::record::{Entry, Restriction, RestrictionCause as Cause};
use lamma_rolling::Outage;

use super::interventions::list_rules;
use super::robots::robot_statuses;
use crate::api::{HoldState, RobotState, RobotStatus, RuleStatus};
use crate::context::Context;
use crate::missions::Missions;

/// The pause between two looks. It grows with the list, which bounds the bytes written in a second.
const PAUSE_MS: u64 = 200;
const PAUSE_PER_ITEM_MS: u64 = 10;

#[derive(Debug, Default)]
pub(crate) struct RestrictionRecord {
    written: Option<Vec<Restriction>>,
    due_at: Tick,
}

impl RestrictionRecord {
    /// The next entry, if one is due and differs from the last.
    pub fn next_entry(&mut self, cx: &Context, missions: &Missions) -> Option<Entry> {
        let is_due = self.due_at <= cx.now() || cx.stopping.is_some();
        if !is_due || cx.core.view().frame().is_none() {
            return None;
        }
        let restrictions = restrictions(cx, missions);
        self.due_at = cx.now().after_ms(PAUSE_MS + PAUSE_PER_ITEM_MS * restrictions.len() as u64);
        if self.written.as_ref() == Some(&restrictions) {
            return None;
        }
        self.written = Some(restrictions.clone());
        Some(Entry::Restrictions { restrictions })
    }
}

fn restrictions(cx: &Context, missions: &Missions) -> Vec<Restriction> {
    // A failing step is not in force while it is tried again, but is not repaired either.
    let failing = cx.unavailable.failing_steps().map(|(step, _)| Outage::Failing(step.clone()));
    let mut robots = BTreeSet::from_iter(cx.robots.held.iter().copied());
    // Both directions of a lane have the same words, and are listed once.
    let mut by_text = BTreeMap::new();
    for outage in cx.unavailable.in_force().cloned().chain(failing) {
        let (cause, robot, objects) = match &outage {
            Outage::Hung(act) => (Cause::Overdue, actor(cx, act), act.args.get(1..).unwrap_or_default()),
            Outage::InDoubt(act) => (Cause::InDoubt, actor(cx, act), act.args.get(1..).unwrap_or_default()),
            Outage::Failing(step) | Outage::Charger(step) => (Cause::Failing, None, &step.args[..]),
            Outage::Equipment => (Cause::Unavailable, None, &[][..]),
            Outage::Closed(literal) => (Cause::Closed, None, &literal.atom.args[..]),
            Outage::Resting(agent)
            | Outage::Halted(agent)
            | Outage::Robot(agent)
            | Outage::OffDuty(agent) => {
                robots.insert(*agent);
                continue;
            }
            Outage::Held(_) | Outage::Busy(_) => continue,
        };
        let text = cx.unavailable.describe(std::slice::from_ref(&outage));
        let new = Restriction { cause, text: text.clone(), robot, objects: BTreeSet::new() };
        by_text.entry(text).or_insert(new).objects.extend(objects.iter().map(Name::to_string));
    }
    let mut all = Vec::from_iter(by_text.into_values());
    robots.retain(|agent| !cx.core.roster().is_vacant(*agent));
    if !robots.is_empty() {
        all.extend(robot_statuses(cx, missions, &Vec::from_iter(robots)).into_iter().filter_map(of_robot));
    }
    all.extend(list_rules(&cx.core, missions).rules.into_iter().map(of_rule));
    if missions.is_paused() {
        let text = "the team is paused".into();
        all.push(Restriction { cause: Cause::Paused, text, robot: None, objects: BTreeSet::new() });
    }
    all
}

/// `None` for a step of the equipment.
fn actor(cx: &Context, act: &GroundAct) -> Option<String> {
    act.args.first().filter(|_| !cx.core.team().is_equipment_action(&act.action)).map(Name::to_string)
}

/// `None` for the states that other entries tell, such as a loss.
fn of_robot(RobotStatus { name, state, hold, reason, .. }: RobotStatus) -> Option<Restriction> {
    let (cause, words) = match (hold, state) {
        (Some(HoldState::Held), _) => (Cause::Held, "is held"),
        (Some(_), _) => (Cause::NotHeld, "may still move"),
        (None, RobotState::Paused) => (Cause::Paused, "is paused"),
        (None, RobotState::Staying) => (Cause::Staying, "is staying"),
        (None, RobotState::Resting) => (Cause::Resting, "is resting"),
        (None, RobotState::Stranded) => (Cause::Stranded, "is stranded"),
        (None, RobotState::OffDuty) => (Cause::OffDuty, "is off duty"),
        (None, _) => return None,
    };
    let text = match (cause, reason) {
        (Cause::Held, _) | (_, None) => format!("{name} {words}"),
        (Cause::Staying, Some(for_mission)) => format!("{name} {words} {for_mission}"),
        (_, Some(reason)) => format!("{name} {words}: {reason}"),
    };
    Some(Restriction { cause, text, robot: Some(name), objects: BTreeSet::new() })
}

fn of_rule(RuleStatus { id, instruction, constraint, forbids }: RuleStatus) -> Restriction {
    let formulas = Vec::from_iter(constraint.into_iter().chain(forbids)).join(" ");
    let objects = objects_in(&formulas);
    let text = format!("{id}: {}", instruction.unwrap_or(formulas));
    Restriction { cause: Cause::Rule, text, robot: None, objects }
}

/// The arguments in formulas that are names. A list that begins with a variable declares types.
fn objects_in(formulas: &str) -> BTreeSet<String> {
    let lists = formulas.split('(').filter(|list| !list.trim_start().starts_with('?'));
    let arguments = lists.flat_map(|list| list.split(')').next().unwrap_or(list).split_whitespace().skip(1));
    arguments.filter(|word| word.starts_with(char::is_alphabetic)).map(String::from).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_names_its_objects_but_no_types_variables_or_numbers() {
        let rule =
            "(forall (?t - tote) (always (or (not (at ?t bay1)) (> (charge r1) 20)))) (drive * * bay7)";
        assert_eq!(Vec::from_iter(objects_in(rule)), ["bay1", "bay7", "r1"]);
    }
}
