//! The table of a standing team's *outages*, the things that cannot be used now, each with its description and its age.
//!
//! `Context::list_outages` fills it from `Sources`, and planning and dispatching avoid what is *in force*. A failing
//! step is not in force during a *trial*, in which one mission tries it again.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::GroundAct;
use lamma_protocol::Tick;
use lamma_rolling::{FailingStep, Outage};

/// So many outages are named in one reason.
const MOST_NAMED: usize = 4;

#[derive(Debug)]
struct Entry {
    /// A sentence for people, such as "the step open-door gate is overdue".
    words: String,
    /// When it began or, for a failing step, when it was last tried.
    since: Tick,
    /// How often a failing step has been tried again.
    trials: u32,
}

/// A mission may try failing steps again, which is the only way to learn of their repair.
#[derive(Debug)]
struct Trial {
    mission: u64,
    steps: Vec<Outage>,
}

#[derive(Debug, Default)]
pub(crate) struct Unavailable {
    entries: BTreeMap<Outage, Entry>,
    trial: Option<Trial>,
    /// Counts the changes of what is in force.
    revision: u64,
    /// A fault has ended since this was last asked.
    has_repair: bool,
}

fn is_suspect(outage: &Outage) -> bool {
    outage.is_fault() || outage.absent_robot().is_some() || matches!(outage, Outage::Closed(_))
}

impl Unavailable {
    /// Takes what is unavailable now. `words` is asked only for what is new.
    pub(crate) fn update(&mut self, found: BTreeSet<Outage>, now: Tick, words: impl Fn(&Outage) -> String) {
        if self.entries.keys().eq(&found) {
            return;
        }
        self.has_repair |= self.entries.keys().any(|outage| outage.is_fault() && !found.contains(outage));
        self.entries.retain(|outage, _| found.contains(outage));
        for outage in found {
            self.entries.entry(outage).or_insert_with_key(|it| Entry {
                words: words(it),
                since: now,
                trials: 0,
            });
        }
        self.revision += 1;
    }

    /// Gives an outage other words, if it is listed and its cause has changed. That counts as a repair, so that the missions
    /// which wait for it are checked again, and get the new reason.
    pub(crate) fn reword(&mut self, outage: &Outage, words: impl FnOnce(&Outage) -> String) {
        if let Some(entry) = self.entries.get_mut(outage) {
            let before = std::mem::replace(&mut entry.words, words(outage));
            self.has_repair |= before != entry.words;
        }
    }

    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Whether a fault has ended since the last call.
    pub(crate) fn take_repair(&mut self) -> bool {
        std::mem::take(&mut self.has_repair)
    }

    /// Whether the table has this outage. A step on trial is still listed, so the other missions that need it go on
    /// waiting.
    pub fn lists(&self, outage: &Outage) -> bool {
        self.entries.contains_key(outage)
    }

    /// What no new step may use.
    pub(crate) fn in_force(&self) -> impl Iterator<Item = &Outage> {
        let is_on_trial =
            |outage: &Outage| self.trial.as_ref().is_some_and(|trial| trial.steps.contains(outage));
        self.entries.keys().filter(move |outage| !is_on_trial(outage))
    }

    /// What may be the cause if a search finds no plan, beside the robots that are lost.
    pub(crate) fn suspects(&self) -> impl Iterator<Item = &Outage> {
        self.in_force().filter(|outage| is_suspect(outage))
    }

    /// The same for one mission. Another's trial clears no step: it may have begun after the search, and may fail.
    pub(crate) fn suspects_of(&self, mission: u64) -> impl Iterator<Item = &Outage> {
        let tried = self.tried_by(mission);
        self.entries.keys().filter(move |outage| is_suspect(outage) && !tried.contains(outage))
    }

    /// The failing steps that this mission has on trial.
    pub(crate) fn tried_by(&self, mission: u64) -> &[Outage] {
        self.trial.as_ref().filter(|trial| trial.mission == mission).map_or(&[], |trial| &trial.steps)
    }

    /// The open steps that hang or are in doubt.
    pub(crate) fn stuck_steps(&self) -> impl Iterator<Item = &GroundAct> {
        self.entries.keys().filter_map(Outage::stuck_step)
    }

    /// The steps that keep failing, each with when it was last tried.
    pub(crate) fn failing_steps(&self) -> impl Iterator<Item = (&FailingStep, Tick)> {
        self.entries.iter().filter_map(|(outage, entry)| match outage {
            Outage::Failing(step) => Some((step, entry.since)),
            _ => None,
        })
    }

    /// The chargers that keep failing.
    pub(crate) fn dead_chargers(&self) -> Vec<Outage> {
        self.entries.keys().filter(|outage| matches!(outage, Outage::Charger(_))).cloned().collect()
    }

    pub(crate) fn since(&self, outage: &Outage) -> Option<Tick> {
        Some(self.entries.get(outage)?.since)
    }

    pub(crate) fn trials(&self, outage: &Outage) -> u32 {
        self.entries.get(outage).map_or(0, |entry| entry.trials)
    }

    pub(crate) fn describe(&self, outages: &[Outage]) -> String {
        // Both directions of a lane have the same words.
        let all =
            BTreeSet::from_iter(outages.iter().filter_map(|it| Some(self.entries.get(it)?.words.as_str())));
        let named = Vec::from_iter(all.iter().copied().take(MOST_NAMED)).join("; ");
        match all.len().saturating_sub(MOST_NAMED) {
            0 => named,
            more => format!("{named}; and {more} more"),
        }
    }

    pub(crate) fn mission_on_trial(&self) -> Option<u64> {
        self.trial.as_ref().map(|trial| trial.mission)
    }

    pub(crate) fn begin_trial(&mut self, mission: u64, steps: Vec<Outage>) {
        self.trial = Some(Trial { mission, steps });
        self.revision += 1;
    }

    /// Puts the steps on trial back into force.
    pub(crate) fn end_trial(&mut self, now: Tick) {
        let Some(trial) = self.trial.take() else { return };
        for step in trial.steps {
            self.entries.entry(step).and_modify(|entry| {
                entry.since = now;
                entry.trials += 1;
            });
        }
        self.revision += 1;
    }

    /// The mission for whose sake a step may be tried again, if it is on trial.
    pub(crate) fn mission_trying(&self, act: &GroundAct) -> Option<u64> {
        let is_it =
            |outage: &Outage| matches!(outage, Outage::Failing(step) if step.is_but_for_the_actor(act));
        self.trial.as_ref().filter(|trial| trial.steps.iter().any(is_it)).map(|trial| trial.mission)
    }

    pub(crate) fn note_failure(&mut self, act: &GroundAct, now: Tick) {
        if self.mission_trying(act).is_some() {
            self.end_trial(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn door() -> GroundAct {
        GroundAct::new("open", ["r1", "gate"])
    }

    #[test]
    fn a_step_on_trial_is_a_suspect_for_the_other_missions() {
        let mut table = Unavailable::default();
        let failing = Outage::Failing(FailingStep::by_anyone(&door()));
        table.update([failing.clone()].into(), Tick(1), |_| "the gate keeps failing".into());
        table.begin_trial(7, vec![failing.clone()]);
        assert_eq!([7, 8].map(|mission| table.suspects_of(mission).next()), [None, Some(&failing)]);
        assert_eq!([7, 8].map(|mission| table.tried_by(mission).len()), [1, 0]);
    }

    #[test]
    fn an_entry_keeps_its_age_and_its_words_while_others_come_and_go() {
        let mut table = Unavailable::default();
        let hung = Outage::Hung(door());
        table.update([hung.clone()].into(), Tick(1), |_| "the gate hangs".into());
        let revision = table.revision();
        table.update([hung.clone()].into(), Tick(2), |_| unreachable!());
        assert_eq!(table.revision(), revision);
        table.update([hung.clone(), Outage::Equipment].into(), Tick(3), |_| "no power".into());
        assert_eq!(table.since(&hung), Some(Tick(1)));
        assert_eq!(table.describe(&[Outage::Equipment, hung.clone()]), "no power; the gate hangs");
        assert!(!table.take_repair());
        table.update([Outage::Equipment].into(), Tick(4), |_| unreachable!());
        assert_eq!([table.take_repair(), table.take_repair()], [true, false]);
        assert!(!table.lists(&hung) && table.stuck_steps().next().is_none());
    }

    #[test]
    fn an_outage_whose_cause_changes_gets_new_words() {
        let mut table = Unavailable::default();
        table.reword(&Outage::Equipment, |_| unreachable!());
        table.update([Outage::Equipment].into(), Tick(1), |_| "it hangs".into());
        table.reword(&Outage::Equipment, |_| "it hangs".into());
        assert!(!table.take_repair());
        table.reword(&Outage::Equipment, |_| "it is lost".into());
        assert!(table.take_repair());
        assert_eq!(table.describe(&[Outage::Equipment]), "it is lost");
    }

    #[test]
    fn a_step_on_trial_is_listed_but_not_in_force_until_it_fails_again() {
        let mut table = Unavailable::default();
        let failing = Outage::Failing(FailingStep::by_anyone(&door()));
        table.update([failing.clone()].into(), Tick(1), |_| String::new());
        table.begin_trial(7, vec![failing.clone()]);
        table.note_failure(&GroundAct::new("open", ["r1", "hatch"]), Tick(2));
        assert!(table.lists(&failing) && table.in_force().next().is_none());
        table.note_failure(&GroundAct::new("open", ["r2", "gate"]), Tick(3));
        assert_eq!((table.mission_on_trial(), table.in_force().count()), (None, 1));
        assert_eq!((table.since(&failing), table.trials(&failing)), (Some(Tick(3)), 1));
    }
}
