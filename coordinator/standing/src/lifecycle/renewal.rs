//! Work that a standing team is to do again (the option `again`). Such a mission's goal may still hold from the last
//! time, so its facts that actions only add, such as "inspected", are first withdrawn by an observation. This is its
//! *renewal*.
//!
//! A renewal waits until no earlier mission is about the same facts, since such a mission would set them again.

use std::collections::BTreeMap;

use lamma_lm::is_only_added;
use lamma_machine::machine::service::{Service, ServiceView};
use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, GroundAtom, Term, TypedName};
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::message::OperatorInput;

use super::endings::fail;
use super::goals::{ground_goals, supporting_facts};
use super::restoration::Restoration;
use crate::missions::admission::renewing;
use crate::missions::{Event, Key, Mission, Missions, Phase};
use crate::vocabulary::Vocabulary;

#[derive(Debug, Default)]
pub(crate) struct Renewals {
    /// The missions whose facts the arbiter has been asked to withdraw, each with the number of that input.
    asked: BTreeMap<Key, u64>,
    /// The revision of the missions when none of them could go on.
    settled_at: Option<u64>,
    restoration: Restoration,
}

impl Renewals {
    pub fn follow(&mut self, core: &mut Service, vocabulary: &Vocabulary, missions: &mut Missions) {
        if self.asked.is_empty() && self.settled_at == Some(missions.revision()) {
            return;
        }
        let is_new =
            |it: &Mission| it.owes_renewal && !it.is_series() && matches!(it.phase(), Phase::Ready(_));
        for key in missions.unusual_keys(is_new) {
            missions.apply(key, Event::Repeats);
        }
        if !core.view().is_readable() {
            return;
        }
        self.take_answers(core, vocabulary, missions);
        if self.asked.is_empty() {
            self.restoration.follow(core, missions);
        }
        // A fact that was restored after a renewal would pass for the new work.
        if missions.is_paused() || !missions.unrestored().is_empty() {
            self.settled_at = None;
            return;
        }
        let mut is_settled = true;
        for (key, rival) in renewing(missions) {
            if missions.is(key, |mission| !mission.owes_renewal) {
                // It has only waited for facts to be restored.
                missions.apply(key, Event::Released);
            } else if rival.is_none() && !self.asked.contains_key(&key) {
                is_settled &= self.ask(core, missions, key).is_some();
            }
            if missions.is(key, |mission| mission.owes_renewal) {
                missions.apply(key, Event::Waits(rival));
            }
        }
        self.settled_at = is_settled.then(|| missions.revision());
    }

    /// Asks the arbiter to withdraw the mission's facts, or releases the mission if there are none. `None` if this has
    /// to be tried again.
    fn ask(&mut self, core: &mut Service, missions: &mut Missions, key: Key) -> Option<()> {
        let state = core.world_state()?;
        let goals = ground_goals(core, missions.get(key)?).unwrap_or_default();
        let facts = goals.iter().flat_map(|goal| supporting_facts(core, &state, goal));
        let withdrawn =
            Vec::from_iter(facts.filter(|fact| is_renewable(core, fact)).map(ToString::to_string));
        if withdrawn.is_empty() {
            release(missions, key);
        } else {
            self.asked.insert(key, core.intervene(OperatorInput::Withdraw(withdrawn.clone()))?);
            missions.keep(key, |mission| mission.withdrawn.extend(withdrawn));
        }
        Some(())
    }

    fn take_answers(&mut self, core: &ServiceView, vocabulary: &Vocabulary, missions: &mut Missions) {
        let handled = core.view().status().handled;
        for (key, number) in std::mem::take(&mut self.asked) {
            let rejected = core.view().status().rejected.iter().find(|(rejected, _)| *rejected == number);
            match rejected.map(|(_, why)| format!("its work cannot be repeated: {why}")) {
                _ if number > handled => drop(self.asked.insert(key, number)),
                Some(why) => fail(core, vocabulary, missions, key, OutcomeKind::GaveUp, why),
                None => release(missions, key),
            }
        }
    }
}

fn release(missions: &mut Missions, key: Key) {
    missions.edit(key, |mission| mission.owes_renewal = false);
    missions.apply(key, Event::Released);
}

/// Whether some action adds the fact, and none deletes it.
pub(crate) fn is_renewable(core: &ServiceView, fact: &GroundAtom) -> bool {
    let fits = |object: &Name, param: &TypedName| {
        let is_of_type = |kind: &Name| core.interpreter().objects_of(kind).any(|it| it == object);
        param.types.is_empty() || param.types.iter().any(is_of_type)
    };
    let simple = core.team().domain.actions.iter().map(|action| (action.params.as_slice(), &action.effect));
    // A durative action's effects are taken one by one: merged, a delete at its start and an add at its end would
    // cancel.
    let timed = core.durative_actions();
    let timed = timed.flat_map(|it| it.effects.iter().map(|own| (it.params.as_slice(), &own.effect)));
    let args = fact.args.iter().cloned().map(Term::Constant).collect();
    is_only_added(simple.chain(timed), &Atom { predicate: fact.predicate.clone(), args }, fits)
}
