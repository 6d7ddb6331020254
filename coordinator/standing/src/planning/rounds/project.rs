//! Rounds in a *project world*, one with windows, shifts, order, tools, crews or rewards. All open missions are one task, and the
//! scheduler does what fits. A mission is blocked once the plan has nothing left for it but jobs that are left out. Each
//! later round tries those jobs again.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::{Orders, ServiceView, Shortfall};
use lamma_pddl::{Name, Urgency};
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::AgentId;

use super::Rounds;
use crate::context::Context;
use crate::lifecycle::left_out::is_left_out;
use crate::lifecycle::verdicts::{block, verdict};
use crate::missions::lineup::Lineup;
use crate::missions::{Chore, Event, Key, Mission, Missions, Phase, Verdict};

/// So many reasons of one mission are shown. The table of jobs has all.
const MOST_REASONS: usize = 5;

/// The blocked missions that a round tries beside the `running` ones. They stay blocked unless its plan has work for them.
pub(super) fn offer_left_out(cx: &Context, missions: &mut Missions, running: &[Key]) -> Vec<Key> {
    let running = Vec::from_iter(running.iter().filter_map(|key| missions.get(*key)));
    let has_room = running.iter().all(|mission| mission.bans().is_empty() && !mission.stays());
    let mut taken = BTreeSet::from_iter(running.iter().flat_map(|mission| &mission.subjects));
    let (mut offered, mut stale) = (Vec::new(), Vec::new());
    for mission in missions.unusual(|mission| is_left_out(&cx.core, mission)) {
        let Phase::Blocked { why, is_proved, is_stale, .. } = mission.phase().clone() else { continue };
        let has_chance = !mission.history.is_overdue && (is_stale || !is_proved);
        if has_chance && has_room && mission.subjects.iter().all(|subject| !taken.contains(subject)) {
            taken.extend(&mission.subjects);
            offered.push(mission.key);
        }
        if is_stale {
            stale.push((mission.key, Event::NoPlan { why, is_proved, outcome: None, is_stale: false }));
        }
    }
    for (key, event) in stale {
        missions.apply(key, event);
    }
    offered
}

/// What the scheduler has to know of the missions in a lineup. The `newcomers` have been in no plan since their admission.
pub(super) fn orders(
    cx: &Context,
    missions: &Missions,
    lineup: &Lineup,
    newcomers: &BTreeSet<Key>,
) -> Orders {
    let (now, mut orders) = (cx.core.logical_time(), Orders::default());
    let planned = Vec::from_iter(lineup.missions().into_iter().filter_map(|key| missions.get(key)));
    for (position, (key, index)) in lineup.iter().enumerate() {
        let Some(mission) = missions.get(key) else { continue };
        let Some(id) = mission.subgoals().nth(index).map(|it| Lineup::id_of(mission, it)) else { continue };
        let units = |ms: f64| cx.time_unit_ms().filter(|unit| *unit > 0.0).map(|unit| ms / unit);
        let age_ms = cx.age_ms(mission);
        let due = mission.status.submission.deadline_ms.and_then(|ms| units(ms as f64 - age_ms));
        let priority = match mission.status.submission.priority {
            _ if mission.is_chore() => 0,
            _ if mission.is_starved() => i32::MAX,
            priority => priority,
        };
        let urgency = Urgency { priority, due: due.map(|left| now + left) };
        if urgency != Urgency::default() {
            orders.urgencies.insert(id.clone(), urgency);
        }
        orders.arrived.insert(id, now - units(age_ms).unwrap_or(0.0));
        if !mission.competes() {
            orders.given_up.insert(position);
        }
    }
    let mut running = planned.iter().filter(|mission| mission.competes() && !mission.is_chore());
    orders.news =
        running.clone().filter(|it| newcomers.contains(&it.key)).map(|it| it.id().to_owned()).collect();
    orders.is_first = running.all(|mission| newcomers.contains(&mission.key) && !mission.has_begun());
    // The idle rule may have called a robot away from its final place.
    if cx.settings.idle.is_none() || planned.iter().any(|mission| !mission.is_chore()) {
        let available = cx.core.roster().available().into_iter().map(|member| AgentId(member as u16));
        for agent in available.filter(|agent| !cx.robots.leaving.contains(agent)) {
            let name = Name::new(cx.core.name_of(agent));
            let is_free = [Chore::Idle(agent), Chore::SetDown(agent)]
                .iter()
                .all(|it| !missions.is(it.key(), Mission::is_running));
            // While jobs keep coming, the way home would only take a robot from the next one. It goes when the team is idle.
            let goes_home = is_free && (orders.is_first || cx.core.has_time_limit(&name));
            if let Some(place) = cx.settings.final_places.get(&name).filter(|_| goes_home) {
                orders.final_places.insert(name, place.clone());
            }
        }
    }
    orders
}

impl Rounds {
    /// Starts the blocked missions for which a new plan has work, and notes why it leaves out jobs.
    pub(super) fn follow_choice(&mut self, core: &ServiceView, lineup: &Lineup, missions: &mut Missions) {
        let (left_out, working) = (left_out_by_mission(core, lineup), working(core, lineup));
        for key in lineup.missions() {
            let parts = left_out.get(&key).map_or(&[][..], Vec::as_slice);
            missions.note(key, |mission| mission.jobs.note_left_out(parts));
            let is_blocked = missions.is(key, |mission| matches!(mission.phase(), Phase::Blocked { .. }));
            if is_blocked && (parts.is_empty() || working.contains(&key)) {
                missions.apply(key, Event::Released);
                missions.apply(key, Event::Started);
            }
        }
        self.has_unjudged = true;
    }

    /// Blocks the missions for which the plan has nothing left but jobs that it leaves out. `is_over` if it has run to its end.
    pub(crate) fn block_left_out(&mut self, cx: &Context, missions: &mut Missions, is_over: bool) {
        let (core, lineup) = (&cx.core, &cx.progress.lineup);
        if !core.is_project() || !is_over && core.running_plan().is_none() {
            return;
        }
        let (left_out, is_new) = (left_out_by_mission(core, lineup), std::mem::take(&mut self.has_unjudged));
        let working = if left_out.is_empty() { BTreeSet::new() } else { working(core, lineup) };
        for (key, parts) in left_out.iter().filter(|(key, _)| !working.contains(key)) {
            let Some(mission) = missions.get(*key).filter(|it| it.attempts.is_empty()) else { continue };
            let is_overdue = parts.iter().all(|part| part.is_overdue);
            // The first reason says why the job has become overdue.
            let keeps_reason = mission.status.outcome.is_some() || is_overdue;
            match mission.phase().clone() {
                // A step of an earlier plan may be about to end one of its other jobs.
                Phase::Running(_) if core.is_busy() && mission.has_begun() && !is_over => continue,
                Phase::Running(_) => block(cx, missions, None, *key, self.verdict_on(cx, parts)),
                Phase::Blocked { is_stale: false, .. } if is_new && !keeps_reason => {
                    block(cx, missions, None, *key, self.verdict_on(cx, parts));
                }
                _ => {}
            }
            missions.note(*key, |mission| mission.history.is_overdue = is_overdue);
        }
    }

    fn verdict_on(&self, cx: &Context, parts: &[&Shortfall]) -> Verdict {
        let mut reasons = Vec::from_iter(parts.iter().map(|part| part.why.clone()));
        reasons.dedup();
        if reasons.len() > MOST_REASONS {
            let rest = reasons.split_off(MOST_REASONS).len();
            reasons.push(format!("and {rest} more"));
        }
        // A proof about time holds for the present state. Other steps before it might have left the job within reach.
        let is_proved = parts.iter().any(|part| part.proved) && cx.core.timed_predicates().next().is_none();
        let kind = if is_proved { OutcomeKind::Infeasible } else { OutcomeKind::GaveUp };
        let (kind, why) = cx.core.qualify(kind, reasons.join("; "));
        Verdict { generation: self.generation, ..verdict(cx, kind, why) }
    }
}

fn left_out_by_mission<'a>(core: &'a ServiceView, lineup: &Lineup) -> BTreeMap<Key, Vec<&'a Shortfall>> {
    let mut all: BTreeMap<Key, Vec<&Shortfall>> = BTreeMap::new();
    for (subgoal, part) in core.left_out() {
        if let Some((key, _)) = lineup.owner(subgoal) {
            all.entry(key).or_default().push(part);
        }
    }
    all
}

/// The missions for which the running plan has steps left.
fn working(core: &ServiceView, lineup: &Lineup) -> BTreeSet<Key> {
    lineup.owners(&core.open_subgoals().unwrap_or_default()).collect()
}
