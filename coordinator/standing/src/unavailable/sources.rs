//! Collects a standing team's *outages*, the things that cannot be used now, from the world state, the roster and the
//! steps' timing, and describes each in words. `Context::list_outages` puts them into the table.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::{Activity, ServiceView};
use lamma_pddl::Name;
use lamma_planner::GroundAct;
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::AgentId;
use lamma_protocol::message::Act;
use lamma_rolling::{FailingStep, Outage};

use super::closures::Closures;
use crate::missions::Missions;
use crate::progress::Progress;
use crate::robots::Robots;

/// No robot waits for a step of the equipment that lasts longer than so many usual steps. A smaller number frees robots
/// sooner, and has loads set down more often.
const LONG_STEPS: f64 = 12.0;

pub(crate) struct Sources<'a> {
    pub core: &'a ServiceView,
    pub robots: &'a Robots,
    pub progress: &'a Progress,
    pub closures: &'a Closures,
    pub missions: &'a Missions,
    /// The types of the objects that robots move between.
    pub place_types: &'a BTreeSet<Name>,
}

impl Sources<'_> {
    /// The logical duration beyond which a step of the equipment is long. `None` until an executor's step has been
    /// timed: simulated robots simply wait.
    pub(crate) fn long_step(core: &ServiceView) -> Option<f64> {
        core.tempo().usual().map(|usual| LONG_STEPS * usual.step_us / usual.unit_us)
    }

    pub(crate) fn outages(&self) -> BTreeSet<Outage> {
        let core = self.core;
        let mut outages = BTreeSet::new();
        let in_doubt = core.view().status().attempts.iter().filter(|attempt| attempt.doubt.is_some());
        outages.extend(in_doubt.map(|attempt| Outage::InDoubt(ground_act(&attempt.act))));
        let overdue = Vec::from_iter(core.tempo().overdue(core.now()));
        // A grant is never withdrawn, so the steps that are granted to follow an overdue one hang with it.
        let stuck = BTreeSet::from_iter(overdue.iter().map(|attempt| attempt.agent));
        let hung = core.running_attempts().filter(|attempt| stuck.contains(&attempt.agent));
        outages.extend(hung.map(|attempt| Outage::Hung(ground_act(&attempt.act))));
        // While the whole team is paused, nobody needs a way round.
        let held = core.running_attempts().filter(|it| core.view().status().is_holding(it.agent));
        let held = held.filter(|attempt| core.roster().halted.contains(&attempt.agent));
        outages.extend(held.map(|attempt| Outage::Held(ground_act(&attempt.act))));
        let chargers = &self.robots.chargers;
        let is_charger =
            |step: &FailingStep| chargers.is_dispatched(&FailingStep { actor: None, ..step.clone() });
        outages.extend(self.failing_steps().filter(|step| !is_charger(step)).map(Outage::Failing));
        outages.extend(chargers.dead().into_iter().filter(is_charger).map(Outage::Charger));
        outages.extend(self.closures.closed().cloned().map(Outage::Closed));

        let channels = Vec::from_iter(core.team().channels().map(|channel| AgentId(channel as u16)));
        if !channels.is_empty() {
            let hangs = |channel: &usize| overdue.iter().any(|attempt| attempt.agent.index() == *channel);
            if core.roster().available_channels().iter().all(hangs) {
                outages.insert(Outage::Equipment);
            }
            let long = self.long_steps(&channels).into_iter();
            let on_time = Vec::from_iter(long.filter(|act| !outages.contains(&Outage::Hung(act.clone()))));
            outages.extend(on_time.into_iter().map(Outage::Busy));
        }

        let roster = core.roster();
        outages.extend(roster.resting.iter().copied().map(Outage::Resting));
        outages.extend(roster.halted.iter().copied().map(Outage::Halted));
        let is_robot = |agent: &AgentId| !channels.contains(agent);
        let off_duty = roster.off_duty.iter().chain(roster.unavailable.keys()).copied();
        outages.extend(off_duty.filter(is_robot).map(Outage::OffDuty));
        let kept =
            roster.in_doubt.iter().copied().chain(self.robots.ranges.stranded().map(|(agent, _)| agent));
        outages.extend(roster.lost().into_iter().chain(kept).filter(is_robot).map(Outage::Robot));
        outages
    }

    /// A step that has failed for two robots is taken to fail for all. The equipment's steps are listed for every robot.
    fn failing_steps(&self) -> impl Iterator<Item = FailingStep> {
        let mut actors: BTreeMap<FailingStep, Vec<Name>> = BTreeMap::new();
        for act in self.core.avoided().iter().map(ground_act) {
            actors.entry(FailingStep::by_anyone(&act)).or_default().extend(act.args.first().cloned());
        }
        actors.into_iter().map(|(step, actors)| match &actors[..] {
            [only] if !self.core.team().is_equipment_action(&step.action) => {
                FailingStep { actor: Some(only.clone()), ..step }
            }
            _ => step,
        })
    }

    /// The equipment's long steps that run, or have been dispatched.
    fn long_steps(&self, channels: &[AgentId]) -> Vec<GroundAct> {
        let Some(long) = Sources::long_step(self.core) else { return Vec::new() };
        let running =
            self.core.running_attempts().filter(|it| it.duration > long && channels.contains(&it.agent));
        let mut steps = Vec::from_iter(running.map(|attempt| ground_act(&attempt.act)));
        if self.core.activity() == Activity::Dispatching {
            let ahead = channels.iter().flat_map(|channel| self.progress.rest(*channel));
            steps.extend(ahead.filter(|step| step.end - step.start > long).map(|step| ground_act(&step.act)));
        }
        steps
    }

    pub(crate) fn words(&self, outage: &Outage) -> String {
        let (core, roster) = (self.core, self.core.roster());
        let step = |act: &GroundAct| core.team().describe(&Act::new(&act.action, &act.args));
        match outage {
            Outage::Hung(act) => {
                let own = core.running_attempts().find(|attempt| ground_act(&attempt.act) == *act);
                let first = own.and_then(|own| core.running_attempts().find(|it| it.agent == own.agent));
                format!("{} is overdue", first.map_or_else(|| step(act), |it| core.team().describe(&it.act)))
            }
            Outage::InDoubt(act) => format!("{} is in doubt", step(act)),
            Outage::Held(act) => format!("{} is held", step(act)),
            Outage::Busy(act) => format!("{} has not ended", step(act)),
            Outage::Failing(step) | Outage::Charger(step) => self.robots.errors.words_for(step),
            Outage::Equipment => {
                let first = AgentId(core.team().channels().next().unwrap_or_default() as u16);
                match (roster.unavailable.get(&first), roster.lost_reason(first)) {
                    (Some(why), _) => format!("the equipment is not available: {why}"),
                    (None, Some(why)) => format!("the equipment {why}"),
                    (None, None) => {
                        "all equipment channels are occupied by steps that are stalled or in doubt".into()
                    }
                }
            }
            Outage::Resting(agent) => {
                format!(
                    "{} {}",
                    core.name_of(*agent),
                    self.robots.failures.rest_reason(*agent).unwrap_or("is resting")
                )
            }
            Outage::Halted(agent) => match self.missions.keeping(*agent) {
                Some(mission) => {
                    format!("{} is holding its position for {}", core.name_of(*agent), mission.id())
                }
                None => format!("{} is paused", core.name_of(*agent)),
            },
            Outage::OffDuty(agent) => format!("{} is off duty", core.name_of(*agent)),
            Outage::Robot(agent) => match self.robots.ranges.why_stranded(*agent) {
                Some(why) => format!("{} is stranded ({why})", core.name_of(*agent)),
                None => format!("{} takes no steps", core.name_of(*agent)),
            },
            Outage::Closed(literal) => {
                let is_of =
                    |name: &Name, kind: &Name| core.interpreter().objects_of(kind).any(|it| it == name);
                self.closures.words(literal, |name| self.place_types.iter().any(|kind| is_of(name, kind)))
            }
        }
    }
}
