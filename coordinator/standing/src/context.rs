//! `Context`: the fleet and the world in which a standing team's missions are carried out. `core` is the coordinator
//! beneath the team, and an *outage* is something that cannot be used now.
//!
//! `&Context` is the view for a function that reads several of these parts. Only the few functions that put the work
//! of a turn in order take `&mut Context`; a test of the architecture counts them.

use std::collections::BTreeSet;

use lamma_machine::machine::service::Service;
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_protocol::Tick;
use lamma_rolling::Outage;

use super::Rules;
use super::epochs::Epochs;
use super::missions::{Mission, Missions};
use super::progress::Progress;
use super::robots::Robots;
use super::unavailable::{Closures, Sources, Streaks, Unavailable};
use super::vocabulary::{Load, Vocabulary};

pub(super) struct Context {
    pub core: Service,
    pub settings: Rules,
    pub vocabulary: Vocabulary,
    pub robots: Robots,
    pub progress: Progress,
    pub epochs: Epochs,
    pub unavailable: Unavailable,
    pub closures: Closures,
    pub streaks: Streaks,
    /// Counts the changes of the world and the team that may give a blocked mission a plan.
    pub generation: u64,
    /// The generation of the objects that the missions were last checked against.
    pub objects: Option<u64>,
    /// When the team was told to go down.
    pub stopping: Option<Tick>,
}

impl Context {
    pub fn new(core: Service) -> Context {
        let domain = &core.team().domain;
        let vocabulary = Vocabulary::of(domain);
        Context {
            closures: Closures::new(domain, vocabulary.roles.moves(), core.timed_predicates()),
            vocabulary,
            core,
            settings: Rules::default(),
            robots: Robots::default(),
            progress: Progress::default(),
            epochs: Epochs::default(),
            unavailable: Unavailable::default(),
            streaks: Streaks::default(),
            generation: 0,
            objects: None,
            stopping: None,
        }
    }

    pub fn now(&self) -> Tick {
        self.core.now()
    }

    /// Brings the table of what is unavailable up to date.
    pub(crate) fn list_outages(&mut self, missions: &Missions) {
        let Context { core, robots, progress, closures, unavailable, vocabulary, .. } = self;
        if let Some(facts) = core.view().facts() {
            let view = core.view();
            let exists = |name: &Name| core.interpreter().has_object(name);
            closures.follow(facts, view.status().disturbances, |name| view.changes_of(name), exists);
        }
        let sources = Sources {
            core,
            robots,
            progress,
            closures,
            missions,
            place_types: vocabulary.roles.place_types(),
        };
        unavailable.update(sources.outages(), core.now(), |outage| sources.words(outage));
        // Equipment that hangs may be lost later, and a paused robot may also stay for a mission.
        for outage in robots.paused.iter().copied().map(Outage::Halted).chain([Outage::Equipment]) {
            unavailable.reword(&outage, |outage| sources.words(outage));
        }
    }

    /// The wall time of one unit, in milliseconds: as set, or else as simulated or measured.
    pub(crate) fn time_unit_ms(&self) -> Option<f64> {
        match self.settings.time_unit {
            Some(unit) => Some(unit.as_secs_f64() * 1e3),
            None if self.core.has_common_clock() => Some(self.core.site_unit_ms()),
            None if !self.core.view().status().has_executors => Some(self.core.durations().step_ms as f64),
            None => self.core.tempo().usual().map(|usual| usual.unit_us / 1e3),
        }
    }

    /// The time since a mission's submission. Where the clock is logical, that is converted with the world's unit of time.
    pub(crate) fn age_ms(&self, mission: &Mission) -> f64 {
        match mission
            .jobs
            .0
            .first()
            .and_then(|row| row.result.arrived)
            .filter(|_| self.core.has_common_clock())
        {
            Some(arrived) => (self.core.site_time() - arrived) * self.core.site_unit_ms(),
            None => mission.age_ms(self.now()),
        }
    }

    /// Whether a robot is out or stranded, or a rule is in force. A search that gives up then ends no mission, since that may change.
    pub(crate) fn is_restricted(&self) -> bool {
        self.robots.is_short_handed(self.core.roster())
            || !self.core.roster().off_duty.is_empty()
            || self.robots.ranges.stranded().next().is_some()
            || self.core.rules().next().is_some()
    }

    pub(crate) fn loads(&self, facts: &BTreeSet<GroundAtom>) -> Vec<Load> {
        self.vocabulary.loads(&self.core, facts)
    }
}
