//! A load whose mission cannot go on is set down, so that its robot can do other work. It goes to the nearest place where it
//! can be taken up again, unless it is too late for that.
//!
//! The work is a *chore*, an internal mission. A standing team calls `look` to find such loads, and the dispatcher
//! calls `hand_out`. A mission is *halted* if it is blocked or waits for something unavailable.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::all;
use lamma_planner::Literal;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::parts::condition_of;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::{AgentId, Tick};
use lamma_rolling::RollingPlan;

use super::late_loads::LateLoads;
use crate::api::{Objective, Submission};
use crate::lifecycle::goals::has_open_work;
use crate::missions::{Chore, Mission, Missions, Setback};
use crate::vocabulary::{Load, Vocabulary};

/// How often the loads are looked at. A shorter interval frees a robot sooner, but scans the missions more often.
const LOOK_MS: u64 = 100;

#[derive(Debug, Default)]
pub(crate) struct SetDowns {
    /// By robot: its first load that has nowhere to go.
    halted: BTreeMap<AgentId, Load>,
    /// By robot: when setting down its load may next be tried. A place may be found later, and a chore may come to
    /// nothing.
    setbacks: BTreeMap<AgentId, Setback>,
    late: LateLoads,
    looked_at: Tick,
    /// The missions' revision at `looked_at`.
    revision: u64,
}

impl SetDowns {
    /// Finds the loads to set down, and ends the chores of those whose missions go on.
    pub fn look(&mut self, core: &ServiceView, vocabulary: &Vocabulary, missions: &mut Missions) {
        let has_news = !self.halted.is_empty() && self.revision != missions.revision();
        if !has_news && core.now() < self.looked_at.after_ms(LOOK_MS) {
            return;
        }
        self.looked_at = core.now();
        self.late.look(core, vocabulary, missions);
        let halted = halted_loads(core, vocabulary, missions);
        let before = std::mem::replace(&mut self.halted, halted);
        self.setbacks.retain(|agent, _| self.halted.get(agent) == before.get(agent));
        for agent in before.into_keys().filter(|agent| !self.halted.contains_key(agent)) {
            // The load is no longer aboard once its last step has begun, which then ends the chore.
            let chore = Chore::SetDown(agent);
            if missions.is(chore.key(), |it| !has_open_work(core, it)) {
                missions.end_chore(chore);
            }
        }
        self.revision = missions.revision();
    }

    /// What keeps planners from giving up a load that is not too late.
    pub fn bans(&self) -> &[Ban] {
        self.late.bans()
    }

    fn due<'a>(&'a self, core: &'a ServiceView, missions: &'a Missions) -> impl Iterator<Item = &'a Load> {
        self.halted.values().filter(|Load { carrier, .. }| {
            missions.get(Chore::SetDown(*carrier).key()).is_none()
                && self.setbacks.get(carrier).is_none_or(|setback| setback.retry_at <= core.now())
        })
    }

    /// Whether a load needs a chore.
    pub fn is_due(&self, core: &ServiceView, missions: &Missions) -> bool {
        self.due(core, missions).next().is_some()
    }

    pub(crate) fn hand_out(&mut self, core: &ServiceView, missions: &mut Missions, plan: &mut RollingPlan) {
        for Load { carrier, object, fact } in Vec::from_iter(self.due(core, missions).cloned()) {
            let setback = Setback::after(self.setbacks.get(&carrier), String::new(), core.now());
            self.setbacks.insert(carrier, setback);
            let Some(semantics) = core.semantics() else { return };
            let goal = if self.late.contains(&object) {
                condition_of(&Literal { atom: fact, holds: false })
            } else if let Some(facts) = plan.resting_place(semantics, carrier.index(), &fact, &object) {
                all(facts.into_iter().map(|atom| condition_of(&Literal { atom, holds: true })))
            } else {
                continue;
            };
            for key in Vec::from_iter(missions.naming(&object).map(|mission| mission.key)) {
                missions.edit(key, |mission| mission.has_set_down = true);
            }
            let robot = core.name_of(carrier);
            let mut task = MissionSpec::of_goal(&goal);
            task.subgoals[0].text = goal.to_string();
            let submission = Submission::new(format!("set-down/{robot}"), Objective::Goal(goal.to_string()));
            missions.add_chore(Chore::SetDown(carrier), submission, task);
        }
    }
}

/// By available robot: a load that only halted missions name, or that a failed mission has left on it.
fn halted_loads(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
) -> BTreeMap<AgentId, Load> {
    let halted = missions.unusual(|mission| mission.phase().is_halted());
    let mut objects = BTreeSet::from_iter(halted.flat_map(Mission::objects));
    if objects.is_empty() && missions.leftovers.abandoned_loads.is_empty() {
        return BTreeMap::new();
    }
    let mut loads = vocabulary.loads(core, core.view().last_known_facts());
    missions.leftovers.abandoned_loads.retain(|object| loads.iter().any(|load| load.object == *object));
    objects.extend(missions.leftovers.abandoned_loads.iter().cloned());
    let available = core.roster().available();
    loads.retain(|load| objects.contains(&load.object) && available.contains(&load.carrier.index()));
    loads.retain(|load| !missions.naming(&load.object).any(Mission::is_active));
    loads.into_iter().rev().map(|load| (load.carrier, load)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::missions::{Event, Reason};
    use crate::testing::{add, goal, yard};

    #[test]
    fn a_load_is_to_be_set_down_only_while_its_mission_is_halted() {
        let ((mut core, vocabulary), mut missions) = (yard(&["(carries r1 t)"]), Missions::default());
        let key = add(&core, &mut missions, goal("(in t b)"));
        let mut set_downs = SetDowns::default();
        let halt = Event::CutOff(Vec::new(), Reason::Unavailable("a door".into()));
        for (event, is_due) in [(Event::Started, false), (halt, true), (Event::Released, false)] {
            missions.apply(key, event);
            core.set_now(core.now().after_ms(LOOK_MS));
            set_downs.look(&core, &vocabulary, &mut missions);
            assert_eq!(set_downs.is_due(&core, &missions), is_due);
        }
    }
}
