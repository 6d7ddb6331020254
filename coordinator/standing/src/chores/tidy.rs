//! The chore that puts back what missions have left, such as a door that stayed open when its mission was cancelled. It
//! begins only while no mission is active, and is about one literal; its plan restores the others on the way.

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::all;
use lamma_planner::Literal;
use lamma_planning::conduct::restore::holds;
use lamma_planning::mission::parts::condition_of;
use lamma_planning::mission::understand::MissionSpec;

use crate::api::{Objective, Submission};
use crate::lifecycle::tidying::settle;
use crate::missions::{Chore, Missions, Setback};

#[derive(Debug, Default)]
pub(crate) struct Tidying {
    /// The literals that have had a chore and are still undone, with when the next may begin.
    setbacks: Vec<(Literal, Setback)>,
    /// The generation of the circumstances for which the setbacks count.
    generation: u64,
    /// The literal of the last chore.
    current: Option<Literal>,
}

impl Tidying {
    /// Forgets what holds again, whoever has seen to that, and starts or ends the chore.
    pub fn look(&mut self, core: &ServiceView, missions: &mut Missions, generation: u64) {
        let has_news = !missions.untidy().is_empty() || self.current.is_some();
        let Some(facts) = core.view().facts().filter(|_| has_news) else { return };
        let exists = |literal: &Literal| literal.atom.args.iter().all(|it| core.interpreter().has_object(it));
        let mut untidy = missions.untidy().to_vec();
        for entry in &mut untidy {
            entry.literals.retain(|literal| !holds(literal, facts) && exists(literal));
            entry.spared.retain(|literal| holds(literal, facts) && exists(literal));
        }
        missions.set_untidy(untidy);
        let owed = Vec::from_iter(missions.untidy().iter().flat_map(|entry| &entry.literals).cloned());
        // A robot that has come back may be able to do it.
        let has_changed = std::mem::replace(&mut self.generation, generation) != generation;
        self.setbacks.retain(|(literal, _)| owed.contains(literal) && !has_changed);

        let is_busy = missions.active_count() > 0;
        if let Some(chore) = missions.get(Chore::Tidy.key()) {
            let is_owed = self.current.as_ref().is_some_and(|literal| owed.contains(literal));
            if !chore.is_running() && (is_busy || !is_owed) {
                settle(core, missions, Chore::Tidy.key(), false);
                missions.end_chore(Chore::Tidy);
                self.setbacks.clear();
            }
            return;
        }
        let last =
            |literal: &Literal| self.setbacks.iter().rfind(|(own, _)| own == literal).map(|(_, it)| it);
        let is_due = |literal: &Literal| last(literal).is_none_or(|setback| setback.retry_at <= core.now());
        let due = owed.into_iter().filter(is_due).min_by_key(|literal| !literal.holds);
        self.current = due.filter(|_| !is_busy && !core.roster().available().is_empty());
        let Some(literal) = &self.current else { return };
        let setback = Setback::after(last(literal), String::new(), core.now());
        self.setbacks.retain(|(own, _)| own != literal);
        self.setbacks.push((literal.clone(), setback));
        let spared = missions.untidy().iter().flat_map(|entry| &entry.spared);
        let goal = all([literal].into_iter().chain(spared).map(condition_of));
        let mut task = MissionSpec::of_goal(&goal);
        task.subgoals[0].text = condition_of(literal).to_string();
        missions.add_chore(Chore::Tidy, Submission::new("tidy", Objective::Goal(goal.to_string())), task);
    }
}
