//! The alarms that are active. Each is told by an event when it is raised and when it ends, and outlasts a restart.

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_protocol::message::Act;
use lamma_rolling::FailingStep;

use super::Robots;
use crate::api::{Alarm, AlarmCause, EventKind};

impl Robots {
    /// Brings the alarms up to date, and gives the events that tell of the changes.
    pub(crate) fn follow_alarms(&mut self, core: &ServiceView) -> Vec<EventKind> {
        if core.view().generation().is_some() {
            self.chargers.retain(|step| step.args.iter().all(|object| core.interpreter().has_object(object)));
        }
        let dead = self.chargers.dead().into_iter().map(|step| {
            let subject = Act::new(&step.action, &step.args).to_string();
            Alarm { cause: AlarmCause::Charger, subject, reason: self.errors.words_for(&step) }
        });
        let stranded = self.ranges.stranded().filter(|(agent, _)| !core.roster().is_vacant(*agent));
        let stranded = stranded.map(|(agent, why)| {
            let subject = core.name_of(agent);
            Alarm { cause: AlarmCause::Stranded, reason: format!("{subject} is stranded: {why}"), subject }
        });
        let present = Vec::from_iter(dead.chain(stranded));
        // A robot's range is not known while it tries a charger, nor just after a restart.
        let may_be_stranded = |alarm: &Alarm| {
            let mut agents = core.agents().into_iter().filter(|agent| core.name_of(*agent) == alarm.subject);
            core.view().generation().is_none() || agents.any(|agent| !self.ranges.is_in_range(agent))
        };
        let lasts = |alarm: &Alarm| {
            present.iter().any(|other| is_same(alarm, other))
                || alarm.cause == AlarmCause::Stranded && may_be_stranded(alarm)
        };
        let (mut active, ended): (Vec<_>, Vec<_>) = self.alarms.iter().cloned().partition(lasts);
        let mut events =
            Vec::from_iter(ended.into_iter().map(|alarm| EventKind::Alarm { alarm, active: false }));
        for alarm in present {
            if !active.iter().any(|other| is_same(&alarm, other)) {
                events.push(EventKind::Alarm { alarm: alarm.clone(), active: true });
                active.push(alarm);
            }
        }
        self.alarms = active;
        events
    }

    /// Takes the alarms from the journal. Their chargers count as dead until a recharge there succeeds.
    pub(crate) fn restore_alarms(&mut self, alarms: &[Alarm]) {
        self.alarms = alarms.to_vec();
        for alarm in alarms.iter().filter(|alarm| alarm.cause == AlarmCause::Charger) {
            let mut words = alarm.subject.split_whitespace().map(Name::new);
            if let Some(action) = words.next() {
                self.chargers.restore(FailingStep { action, args: words.collect(), actor: None });
            }
        }
    }
}

fn is_same(a: &Alarm, b: &Alarm) -> bool {
    (a.cause, &a.subject) == (b.cause, &b.subject)
}
