//! The stages of planning: their names, who works in each, and the switch by which benchmarks measure their gain.

use std::collections::BTreeSet;
use std::sync::OnceLock;

use crate::mission::result::Origin;

/// An allocator, an improver, or a part of one that can be left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PlanningStage {
    Scheduler,
    Insertion,
    Sequential,
    Joint,
    Grounding,
    JointSearch,
    SatWindows,
    SatShortest,
    Relocation,
    Reinsertion,
    LocalSearch,
    /// Without it, a standing team plans in rounds.
    Dispatcher,
    /// The scheduler's routes through traffic, and its choice of other robots on a crowded map.
    Router,
    Reassignment,
    /// The sequential auction's first round of bids, and the assignment by their estimates.
    Survey,
    Assignment,
    /// A plan made goal by goal, from which `SatWindows` goes on if it is shorter than the given one.
    GoalAuction,
    /// The general planner behind insertion and reinsertion.
    ForwardSearch,
    /// Without it, a standing team opens a round for a mission whose plan it would commit whole.
    WholePlans,
    /// The dispatcher's last resort for a robot without a route.
    PebbleMotion,
}

/// Each stage with its name in results, in the event log and for the switch.
const NAMES: [(PlanningStage, &str); 20] = [
    (PlanningStage::Scheduler, "scheduler"),
    (PlanningStage::Insertion, "insertion"),
    (PlanningStage::Sequential, "sequential"),
    (PlanningStage::Joint, "joint"),
    (PlanningStage::Grounding, "grounding"),
    (PlanningStage::JointSearch, "joint-search"),
    (PlanningStage::SatWindows, "sat-windows"),
    (PlanningStage::SatShortest, "sat-shortest"),
    (PlanningStage::Relocation, "relocation"),
    (PlanningStage::Reinsertion, "reinsertion"),
    (PlanningStage::LocalSearch, "local-search"),
    (PlanningStage::Dispatcher, "dispatcher"),
    (PlanningStage::Router, "router"),
    (PlanningStage::Reassignment, "reassignment"),
    (PlanningStage::Survey, "survey"),
    (PlanningStage::Assignment, "assignment"),
    (PlanningStage::GoalAuction, "goal-auction"),
    (PlanningStage::ForwardSearch, "forward-search"),
    (PlanningStage::WholePlans, "whole-plans"),
    (PlanningStage::PebbleMotion, "pebble-motion"),
];

/// The stages that are switched off. The set belongs to the process and not to a run's options, so that no stored run
/// or team depends on it.
static SWITCHED_OFF: OnceLock<BTreeSet<PlanningStage>> = OnceLock::new();

impl PlanningStage {
    pub fn name(self) -> &'static str {
        NAMES[self as usize].1
    }

    pub fn named(name: &str) -> Option<Self> {
        NAMES.iter().find(|(_, own)| own.eq_ignore_ascii_case(name)).map(|(stage, _)| *stage)
    }

    pub fn is_off(self) -> bool {
        SWITCHED_OFF.get().is_some_and(|stages| stages.contains(&self))
    }

    /// Which processes have made a plan of this origin in this stage.
    pub(crate) fn planners(self, origin: Origin) -> &'static str {
        match (self, origin) {
            (Self::Scheduler, _) => {
                "robots proposed the steps for each job in their bids; the coordinator assigned the jobs and \
                 planned the moves"
            }
            (Self::Insertion | Self::Reinsertion, Origin::Robots) => {
                "at most two robots planned for the whole team, in the team's domain"
            }
            (Self::Sequential, Origin::Robots) => {
                "robots planned their own jobs in their own domains; the coordinator awarded and ordered them"
            }
            (Self::Sequential, _) => {
                "robots planned their own jobs where they could, and the coordinator planned the rest"
            }
            _ => "the coordinator planned for the whole team",
        }
    }
}

/// Who has made a run's plans, by its `plan.allocator` and `plan.origin`. `None` for an allocator of the user's.
///
/// The allocator is that of the first plan, but the origin may be due to a later one.
pub fn who_planned(allocator: &str, origin: Origin) -> Option<String> {
    let stage = PlanningStage::named(allocator)?;
    let by_robots = stage.planners(Origin::Robots);
    Some(match (stage, origin) {
        (PlanningStage::Joint, _) | (_, Origin::Robots) => by_robots.to_owned(),
        // Whether robots had a part in it is not known.
        (PlanningStage::Insertion, _) => {
            "the whole team was planned jointly, partly or entirely by the coordinator".to_owned()
        }
        (_, Origin::Improved) => format!("{by_robots}, and then found a better plan itself"),
        (_, Origin::Joint) => {
            "the coordinator planned some or all jobs itself, and robots bid for any others".to_owned()
        }
    })
}

fn stages_in(names: &str) -> Result<BTreeSet<PlanningStage>, String> {
    let stage = |name: &str| {
        PlanningStage::named(name).ok_or_else(|| {
            let known = NAMES.map(|(_, name)| name).join(", ");
            format!("unknown planning stage {name:?}; expected one of {known}")
        })
    };
    names.split([',', ' ']).filter(|name| !name.is_empty()).map(stage).collect()
}

/// Leaves these stages out of all planning in this process. Only the first call has an effect.
pub fn switch_off(names: &str) -> Result<(), String> {
    let stages = stages_in(names)?;
    SWITCHED_OFF.get_or_init(|| stages);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_stage_is_found_by_its_name() {
        for (stage, name) in NAMES {
            assert_eq!((stage.name(), PlanningStage::named(name)), (name, Some(stage)));
        }
    }

    #[test]
    fn the_switch_takes_a_list_and_refuses_an_unknown_name() {
        let both = BTreeSet::from([PlanningStage::Joint, PlanningStage::SatWindows]);
        assert_eq!(stages_in("Joint, sat-windows,"), Ok(both));
        assert_eq!(stages_in(""), Ok(BTreeSet::new()));
        assert!(
            stages_in("joint,sat").is_err_and(|why| why.contains("\"sat\"; expected one of scheduler, "))
        );
    }

    #[test]
    fn only_the_sequential_auction_is_called_the_robots_own_planning() {
        for (_, name) in NAMES {
            let text = who_planned(name, Origin::Robots).unwrap_or_default();
            assert_eq!(text.contains("their own domains"), name == "sequential", "{name}: {text}");
        }
        assert_eq!(who_planned("command:mine", Origin::Robots), None);
    }
}
