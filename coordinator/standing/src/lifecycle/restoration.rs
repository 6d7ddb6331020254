//! Restores the facts that a renewal has withdrawn, if its mission ends without having made them true again. Bread that
//! was to be sliced again is still sliced when that order is cancelled.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Service, ServiceView};
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::parse_ground_atom;
use lamma_protocol::message::OperatorInput;
use lamma_protocol::record::Entry;

use super::goals::goal_facts;
use crate::missions::{Event, Mission, Missions, Phase};

#[derive(Debug, Default)]
pub(super) struct Restoration {
    /// The facts that have been sent to the arbiter, with the number of that input.
    sent: Option<(u64, Vec<String>)>,
}

impl Restoration {
    /// The world state must be readable, and show all withdrawals.
    pub fn follow(&mut self, core: &mut Service, missions: &mut Missions) {
        if let Some((number, facts)) =
            self.sent.take_if(|(number, _)| *number <= core.view().status().handled)
        {
            facts.iter().for_each(|fact| missions.settle_withdrawn(fact));
            if let Some((_, why)) = core.view().status().rejected.iter().find(|(it, _)| *it == number) {
                let text = format!("{} could not be restored: {why}", facts.join(" "));
                core.write(Entry::Note { text });
            }
        }
        if self.sent.is_none() {
            settle_needless(core, missions);
            let facts = Vec::from_iter(missions.unrestored().iter().cloned());
            if facts.is_empty() {
                return;
            }
            self.sent = core.intervene(OperatorInput::Restore(facts.clone())).map(|number| (number, facts));
        }
        // They would be given steps for work that is done.
        let has_to_wait = |it: &Mission| {
            matches!(it.phase(), Phase::Ready(_))
                && !it.is_series()
                && !it.is_chore()
                && !wanted_facts(core, it).is_disjoint(missions.unrestored())
        };
        for key in missions.keys(has_to_wait) {
            missions.apply(key, Event::Repeats);
        }
    }
}

/// Drops the facts that hold or whose objects are gone. One that another mission is to make true anew passes to that
/// mission, which would otherwise be done without its work.
fn settle_needless(core: &ServiceView, missions: &mut Missions) {
    let is_missing = |fact: GroundAtom| {
        !core.view().last_known_facts().contains(&fact)
            && fact.args.iter().all(|it| core.interpreter().has_object(it))
    };
    for fact in missions.unrestored().clone() {
        if !parse_ground_atom(&fact).is_ok_and(is_missing) {
            missions.settle_withdrawn(&fact);
        }
    }
    if missions.unrestored().is_empty() {
        return;
    }
    for key in missions.unusual_keys(|it| it.status.submission.again && !it.owes_renewal && !it.is_series()) {
        let Some(mission) = missions.get(key) else { continue };
        for fact in &wanted_facts(core, mission) & missions.unrestored() {
            missions.settle_withdrawn(&fact);
            missions.keep(key, |mission| mission.withdrawn.extend([fact]));
        }
    }
}

fn wanted_facts(core: &ServiceView, mission: &Mission) -> BTreeSet<String> {
    goal_facts(core, mission).iter().map(ToString::to_string).collect()
}

#[cfg(test)]
mod tests {
    use lamma_planning::mission::result::OutcomeKind;

    use super::*;
    use crate::api::{State, Submission};
    use crate::testing::{add, goal, observe, yard};

    const FACT: &str = "(swept a)";

    /// As a restarted team has them, after a mission that has withdrawn the fact was cancelled.
    fn after_cancelling(core: &ServiceView) -> Missions {
        let (mut missions, mut restarted) = (Missions::default(), Missions::default());
        let key = add(core, &mut missions, Submission { id: "cancelled".into(), ..goal(FACT) });
        missions.keep(key, |mission| mission.withdrawn = [FACT.into()].into());
        missions.end(key, State::Cancelled, OutcomeKind::GaveUp, None);
        restarted.restore(missions.take_changes());
        restarted
    }

    #[test]
    fn a_fact_is_owed_until_the_arbiter_has_it_and_a_plain_order_waits() {
        let ((mut core, _), mut restoration) = (yard(&[]), Restoration::default());
        let mut missions = after_cancelling(&core);
        let plain = add(&core, &mut missions, goal(FACT));
        for _ in 0..2 {
            restoration.follow(&mut core, &mut missions);
        }
        assert!(core.pending_inputs().eq([&OperatorInput::Restore(vec![FACT.into()])]));
        assert!(!missions.unrestored().is_empty() && missions.is(plain, |it| !it.phase().is_admissible()));
        observe(&mut core, &[FACT], |status| status.handled = 1);
        restoration.follow(&mut core, &mut missions);
        assert!(missions.unrestored().is_empty());
    }

    #[test]
    fn a_fact_passes_to_a_mission_that_does_the_work_again() {
        let (mut core, _) = yard(&[]);
        let mut missions = after_cancelling(&core);
        let next = add(&core, &mut missions, Submission { again: true, ..goal(FACT) });
        missions.keep(next, |mission| mission.owes_renewal = false);
        Restoration::default().follow(&mut core, &mut missions);
        assert!(
            core.pending_inputs().next().is_none() && missions.is(next, |it| it.withdrawn.contains(FACT))
        );
    }
}
