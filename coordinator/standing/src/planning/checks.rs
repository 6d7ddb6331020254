//! Short searches, one at a time: whether a mission is possible and what is in its way, and whether a robot is stranded.
//!
//! A standing team starts them on a worker thread in its turns. The *suspects* are the faults, absent robots and
//! closures in force when a check begins, each with a `Hindrance` that says what the search must do without. The
//! *culprits* are the suspects that the mission turns out to need. A robot is *stranded* if it cannot reach a place to
//! refill.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_machine::machine::service::{Activity, ServiceView};
use lamma_machine::machine::work::Work;
use lamma_pddl::ast::Condition;
use lamma_planning::auction::Request;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::proof::culprits::{Examination, Finding};
use lamma_protocol::{AgentId, Output};
use lamma_rolling::{Outage, RollingPlan};

use super::hindrances::lasting_hindrance;
use crate::context::Context;
use crate::dispatching::Dispatching;
use crate::jobs::{CHECK, Check, StandingJob};
use crate::lifecycle::left_out::is_left_out;
use crate::lifecycle::verdicts::{Evidence, block, hindered, request_plan, return_to_bids, settle, verdict};
use crate::missions::{Event, Key, Mission, Missions, Phase, Verdict};
use crate::outbox::Outbox;
use crate::robots::Robots;
use crate::robots::range::RangeCheck;

/// The states that a check may expand. A higher limit leaves fewer checks undecided, but keeps the next one waiting.
const EXPANSIONS: u64 = 5_000;
/// Each of its proofs has the time limit of a plan, but at least this: a check that is cut short costs a whole search.
const LEAST_TIME: Duration = Duration::from_secs(2);

#[derive(Debug)]
enum Subject {
    /// With the generation of the circumstances and what was unavailable when the check began.
    Mission {
        key: Key,
        generation: u64,
        suspects: Vec<Outage>,
    },
    Robot(AgentId),
}

#[derive(Debug, Default)]
pub(crate) struct Checks {
    running: Option<Subject>,
    /// The mission that was checked last. Blocked and obstructed missions take turns, beginning after it.
    last_checked: Key,
}

impl Checks {
    pub(super) fn start(
        &mut self,
        cx: &Context,
        missions: &Missions,
        outbox: &mut Outbox,
        dispatching: &mut Dispatching,
    ) {
        if self.running.is_none() {
            self.running = self.check_mission(cx, missions, outbox, dispatching);
        }
    }

    /// Checks the range of a robot, unless a check runs.
    pub(crate) fn start_for_robot(&mut self, core: &ServiceView, robots: &mut Robots, outbox: &mut Outbox) {
        if self.running.is_none() && core.view().is_readable() {
            self.running = check_range(core, robots, outbox);
        }
    }

    fn check_mission(
        &self,
        cx: &Context,
        missions: &Missions,
        outbox: &mut Outbox,
        dispatching: &mut Dispatching,
    ) -> Option<Subject> {
        let turn = |mission: &&Mission| match mission.phase().is_halted() {
            true => (true, i64::from(mission.key <= self.last_checked)),
            false => (false, -i64::from(mission.status.submission.priority)),
        };
        let mission =
            missions.unusual(|it| it.phase().needs_check() && !is_left_out(&cx.core, it)).min_by_key(turn)?;
        // The loss or return of a robot changes the world state when the arbiter opens the next epoch.
        if !cx.core.has_granted_losses()
            || cx.core.activity() == Activity::Granting
            || cx.core.may_be_mid_step()
        {
            return None;
        }
        let key = mission.key;
        let request = cx.core.request_for(mission.understanding.as_ref()?, &mission.reached)?;
        let suspects = Vec::from_iter(cx.unavailable.suspects_of(key).cloned());
        let hindrances = suspects
            .iter()
            .map(|outage| lasting_hindrance(cx, missions, dispatching, outage, &request.state))
            .collect();
        let time = time_limit(&cx.core);
        let mut request =
            Request { expansions: EXPANSIONS, time, has_closures: !suspects.is_empty(), ..request };
        // Paused and staying robots are made available, and their hindrances forbid their steps instead. So the check
        // tells whether the mission needs them.
        request.available.extend(cx.core.roster().halted.iter().map(|agent| agent.index()));
        request.available.sort_unstable();
        outbox.spawn(CHECK, Work::Examine(Box::new(Examination { request, hindrances })));
        Some(Subject::Mission { key, generation: cx.generation, suspects })
    }

    pub(crate) fn mission_checked(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        plan: Option<&RollingPlan>,
        finding: Finding,
    ) {
        let Some(Subject::Mission { key, generation, suspects }) = self.running.take() else { return };
        self.last_checked = key;
        missions.note(key, |mission| mission.history.cut_off_by = None);
        let Some(phase) = missions.get(key).map(Mission::phase).filter(|it| it.needs_check()).cloned() else {
            return;
        };
        match (finding, phase) {
            (Finding::Impossible(why), _) => {
                block(
                    cx,
                    missions,
                    plan,
                    key,
                    Verdict { generation, ..verdict(cx, OutcomeKind::Infeasible, why) },
                );
            }
            // What has come back meanwhile may be a way round the culprits.
            (Finding::Hindered(_), _) if !suspects.iter().all(|outage| cx.unavailable.lists(outage)) => {
                missions.apply(key, Event::Released);
            }
            (Finding::Hindered(positions), _) => {
                let culprits = positions.into_iter().map(|position| suspects[position].clone()).collect();
                hindered(cx, missions, plan, key, culprits, generation, Evidence::Certain);
            }
            (Finding::Undecided, Phase::Checking(Some(verdict))) => {
                // The search has failed while these things were unavailable, and may succeed once they are back.
                let faults = Vec::from_iter(suspects.iter().filter(|it| it.is_fault()).cloned());
                let closed =
                    Vec::from_iter(suspects.into_iter().filter(|it| matches!(it, Outage::Closed(_))));
                if !faults.is_empty() {
                    let is_proved = verdict.kind == OutcomeKind::Infeasible;
                    let evidence = if is_proved {
                        Evidence::Certain
                    } else {
                        Evidence::SearchGaveUp(verdict.steps_ended)
                    };
                    hindered(cx, missions, plan, key, faults, generation, evidence);
                } else if closed.is_empty() {
                    settle(cx, missions, plan, key, verdict);
                } else {
                    let why = format!("{} (meanwhile: {})", verdict.why, cx.unavailable.describe(&closed));
                    block(cx, missions, plan, key, Verdict { why, ..verdict });
                }
            }
            // The dispatcher tells at once whether a stranded robot is still in the way. A search would take long, in vain.
            (Finding::Undecided, Phase::Blocked { .. }) if missions.is(key, is_behind_robot) => {
                missions.apply(key, Event::Released);
            }
            // The last search gave up. The next runs beside the other missions, since a round would hold them up just
            // as long.
            (Finding::Undecided, Phase::Blocked { is_proved: false, .. }) if !cx.core.has_own_method() => {
                if !return_to_bids(cx, missions, plan, key) {
                    request_plan(&cx.core, missions, key);
                }
            }
            (Finding::Undecided, _) => {
                missions.apply(key, Event::Released);
            }
        }
    }

    /// Takes the result of a robot's check: the reason why it is stranded, or `None`.
    pub(crate) fn range_checked(&mut self, robots: &mut Robots, stranded: Option<String>) {
        let Some(Subject::Robot(agent)) = self.running.take() else { return };
        // It may have been recharged by hand while the check ran.
        if stranded.is_none() || !robots.ranges.has_changed(agent) {
            robots.ranges.set(agent, stranded);
        }
    }
}

fn is_behind_robot(mission: &Mission) -> bool {
    mission.escalation.obstacles.iter().any(|outage| matches!(outage, Outage::Robot(_)))
}

fn time_limit(core: &ServiceView) -> Duration {
    Duration::from_millis(core.durations().planning_ms).max(LEAST_TIME)
}

fn check_range(core: &ServiceView, robots: &mut Robots, outbox: &mut Outbox) -> Option<Subject> {
    let agent = robots.ranges.unchecked.pop_first().filter(|agent| !core.roster().is_vacant(*agent))?;
    let request = core.request_for(&MissionSpec::of_goal(&Condition::TRUE), &BTreeSet::new())?;
    let request = Request { available: vec![agent.index()], time: time_limit(core), ..request };
    let dead_refills = robots.chargers.dead();
    let check = Check(Box::new(RangeCheck { member: agent.index(), request, dead_refills }));
    outbox.outputs.push_back(Output::Spawn(CHECK, StandingJob::Check(check)));
    Some(Subject::Robot(agent))
}
