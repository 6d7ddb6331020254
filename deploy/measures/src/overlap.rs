//! Steps without durations take effect when they begin, and keep their robots busy afterwards. A later plan has to wait for
//! those that it depends on.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundCondition;
use lamma_protocol::record::Applied;

/// Recorded times are rounded to millionths.
const ROUNDING: f64 = 1e-5;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Use {
    Robot(String),
    Needs(GroundAtom),
    Changes(GroundAtom),
}

/// For each use, the epoch and the end of the step that ends last.
#[derive(Default)]
pub struct Overlaps(BTreeMap<Use, (u64, f64)>);

impl Overlaps {
    /// Takes the next step, with the facts that it needs and changes. Fails if it begins before a conflicting step of an
    /// earlier epoch has ended.
    pub fn add(
        &mut self,
        step: &Applied,
        needs: Vec<GroundAtom>,
        changes: Vec<GroundAtom>,
    ) -> Result<(), String> {
        let robot = || Use::Robot(step.robot.clone());
        let writers = needs.iter().chain(&changes).cloned().map(Use::Changes);
        for rival in writers.chain(changes.iter().cloned().map(Use::Needs)).chain([robot()]) {
            if let Some((epoch, end)) = self.0.get(&rival)
                && *epoch < step.epoch
                && *end > step.start + ROUNDING
            {
                return Err(format!(
                    "it begins at {}, but a step that it depends on ends at {end}",
                    step.start
                ));
            }
        }
        for own in
            needs.into_iter().map(Use::Needs).chain(changes.into_iter().map(Use::Changes)).chain([robot()])
        {
            let last = self.0.entry(own).or_insert((step.epoch, step.end));
            if step.end > last.1 {
                *last = (step.epoch, step.end);
            }
        }
        Ok(())
    }
}

/// The facts on which a condition depends in every state.
pub fn needed_facts(condition: &GroundCondition) -> Vec<GroundAtom> {
    match condition {
        GroundCondition::And(parts) => parts.iter().flat_map(needed_facts).collect(),
        GroundCondition::Literal(literal) => vec![literal.atom.clone()],
        GroundCondition::Or(_) | GroundCondition::Compare(..) => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_conflicting_step_has_to_wait() {
        let step = |robot: &str, epoch, start| Applied {
            robot: robot.into(),
            epoch,
            start,
            end: start + 5.0,
            ..Applied::default()
        };
        let door = || vec![GroundAtom::new("open", ["door"])];
        let follows = |second: Applied, needs| {
            let mut overlaps = Overlaps::default();
            overlaps
                .add(&step("a", 1, 0.0), Vec::new(), door())
                .and_then(|()| overlaps.add(&second, needs, Vec::new()))
        };
        assert!(follows(step("b", 2, 1.0), Vec::new()).is_ok());
        assert!(follows(step("b", 2, 5.0), door()).is_ok());
        assert!(follows(step("b", 2, 1.0), door()).is_err());
        assert!(follows(step("a", 2, 1.0), Vec::new()).is_err());
    }
}
