//! Changes of the world and the team that may give a blocked mission a plan, or put a step in doubt.
//!
//! A standing team calls `Circumstances::watch` in each turn. After a change it raises the `generation`, so that older
//! verdicts count as stale, and tells the open missions.

use std::collections::BTreeSet;

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_protocol::AgentId;
use lamma_rolling::Outage;

use super::outages::culprits;
use crate::commands::Commands;
use crate::epochs::Cause;
use crate::missions::escalation::Approach;
use crate::missions::{Event, Mission, Missions, Phase, Reason};
use crate::robots::Robots;
use crate::vocabulary::Vocabulary;

#[derive(Clone, Debug, PartialEq)]
struct Snapshot {
    disturbances: u64,
    available: Vec<usize>,
    in_doubt: BTreeSet<AgentId>,
    /// Nothing is proved impossible while a robot may still return.
    is_short_handed: bool,
}

/// The circumstances as they were last seen.
#[derive(Debug, Default)]
pub(crate) struct Circumstances {
    snapshot: Option<Snapshot>,
    generation: u64,
    /// The world state at the last change, while a charger is out of order or a mission has no plan in a world with batteries.
    state: Option<WorldState>,
}

impl Circumstances {
    pub fn watch(
        &mut self,
        core: &ServiceView,
        vocabulary: &Vocabulary,
        robots: &Robots,
        missions: &mut Missions,
        generation: &mut u64,
    ) -> Commands {
        let mut commands = Commands::default();
        // A project's plans expect the timed literals.
        let (roster, expected) =
            (core.roster(), if core.is_project() { core.view().status().literals_passed } else { 0 });
        let present = Snapshot {
            disturbances: core.view().status().disturbances.saturating_sub(expected),
            available: [roster.available(), roster.available_channels()].concat(),
            in_doubt: roster.in_doubt.clone(),
            is_short_handed: robots.is_short_handed(core.roster()),
        };
        if self.snapshot.as_ref() == Some(&present) && self.generation == *generation {
            return commands;
        }
        let has_other_team = match &self.snapshot {
            Some(before) => before.available != present.available,
            None => !present.in_doubt.is_empty(),
        };
        let is_only_disturbed = self.generation == *generation
            && self
                .snapshot
                .take()
                .is_some_and(|it| Snapshot { disturbances: present.disturbances, ..it } == present);
        let lacks_plan = |it: &Mission| {
            it.phase().is_halted() || it.is_being_planned() || matches!(it.phase(), Phase::Checking(_))
        };
        let is_needed = !robots.chargers.is_empty()
            || !vocabulary.structure.consumables.is_empty() && missions.has_unusual(lacks_plan);
        let state = is_needed.then(|| core.view().world_state(core.team())).flatten();
        let is_world_as_before = is_only_disturbed && state.is_some() && state == self.state;
        let states = self.state.as_ref().zip(state.as_ref()).filter(|_| is_only_disturbed);
        let is_only_drained = states.is_some_and(|(before, now)| has_only_drained(vocabulary, before, now));
        self.state = state;
        self.snapshot = Some(present);
        // Robots that stand report less charge all the time, and that gives no mission a plan.
        if is_only_drained {
            return commands;
        }
        *generation += 1;
        self.generation = *generation;
        if has_other_team {
            commands.request_epoch(Cause::Team);
            // Missions that were left to a planner because bids failed try bids again, now that the robots differ.
            for key in missions.unusual_keys(|mission| mission.escalation.approach == Approach::PlannedWork) {
                missions.set_approach(key, Approach::Bids);
                missions.drop_plan(key);
            }
        }
        commands.append(tell_missions(core, missions, is_world_as_before));
        commands
    }
}

/// Whether some batteries hold less in the second state, and nothing else differs.
fn has_only_drained(vocabulary: &Vocabulary, before: &WorldState, now: &WorldState) -> bool {
    let mut changed =
        now.values.iter().filter(|(term, value)| before.values.get(term) != Some(value)).peekable();
    let has_fallen = |(term, value): (&GroundAtom, &f64)| {
        let sign = vocabulary.structure.consumables.sign(&term.predicate);
        sign.zip(before.values.get(term)).is_some_and(|(sign, old)| sign * (value - old) < 0.0)
    };
    changed.peek().is_some() && changed.all(has_fallen) && before.facts == now.facts
}

fn awaits_chargers(mission: &Mission) -> bool {
    let culprits = culprits(mission);
    !culprits.is_empty() && culprits.iter().all(|outage| matches!(outage, Outage::Charger(_)))
}

fn tell_missions(core: &ServiceView, missions: &mut Missions, is_world_as_before: bool) -> Commands {
    let mut commands = Commands::default();
    let has_doubts = core.doubt(|_| true).is_some();
    let is_told = |mission: &Mission| !mission.is_withdrawing() && !mission.is_chore();
    let waits = |it: &Mission| it.phase().is_halted() || matches!(it.phase(), Phase::Unsettled { .. });
    let keys = match has_doubts {
        true => missions.keys(|mission| is_told(mission) && (waits(mission) || !mission.attempts.is_empty())),
        false => missions.unusual_keys(|mission| is_told(mission) && waits(mission)),
    };
    for key in keys {
        let Some(mission) = missions.get(key) else { continue };
        let event = match has_doubts.then(|| core.doubt(|it| mission.attempts.contains(&it.id))).flatten() {
            Some(doubt) => {
                if mission.is_running() {
                    commands.request_epoch(Cause::Outcome);
                }
                Event::Doubted(Reason::InDoubt(doubt))
            }
            None if matches!(mission.phase(), Phase::Unsettled { .. }) => Event::Released,
            // A failed retry of a charger may count as a disturbance. Planning the mission again would end as before.
            None if is_world_as_before && awaits_chargers(mission) => continue,
            None => Event::CircumstancesChanged,
        };
        missions.apply(key, event);
    }
    commands
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{R2, observe, yard};

    #[test]
    fn any_change_begins_a_generation_but_only_other_robots_need_an_epoch() {
        let (mut core, _) = yard(&[]);
        let vocabulary = Vocabulary::of(&core.team().domain);
        let (mut circumstances, mut generation) = (Circumstances::default(), 0);
        let mut watch = |core: &ServiceView| {
            let commands = circumstances.watch(
                core,
                &vocabulary,
                &Robots::default(),
                &mut Missions::default(),
                &mut generation,
            );
            (generation, commands.requests_epoch(Cause::Team))
        };
        assert_eq!([watch(&core), watch(&core)], [(1, false); 2]);
        observe(&mut core, &["(swept a)"], |_| {});
        assert_eq!(watch(&core), (2, false));
        core.set_off_duty(R2, true);
        assert_eq!(watch(&core), (3, true));
    }
}
