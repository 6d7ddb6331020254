//! Fault injection at a logical time, for experiments that wrap the arbiter.
//!
//! The [sequencer](crate::sequencer) asks when a request would begin, and injects an action or a failure
//! before it. Injections are journalled, so they survive a restart. A plan *keeps to the clock* if its steps
//! begin in the order of their planned start times.

use lamma_protocol::message::{Act, Request};
use lamma_protocol::record::Entry;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, StepIndex};

use super::Arbiter;
use super::inputs::Injection;
use super::journal::Recording;
use crate::events::Happening;
use crate::open_step::ground_act;

impl Arbiter {
    /// The logical time at which `request`, the agent's next one and with open gates, would begin.
    pub(crate) fn time_of(&self, agent: AgentId, request: &Request) -> f64 {
        match request.slot {
            Some(slot) => slot.start.units(),
            None => {
                self.after_past_windows(self.start_after(agent, &request.gates, &request.waits), &request.act)
            }
        }
    }

    /// For a step of a temporal plan that keeps to the clock: whether everything before it has happened.
    pub(crate) fn is_due(&self, request: &Request) -> Option<bool> {
        self.clocked_slot(request).map(|slot| self.is_turn_of(slot))
    }

    /// Temporal plans keep to the clock also with executors, so that each step begins at a known logical time.
    pub(crate) fn keep_clock(&mut self) {
        if !self.keeps_clock {
            self.submit_injection(Injection::KeepClock);
        }
    }

    /// Applies an action now, or makes the agent's next step fail.
    pub(crate) fn inject(&mut self, agent: AgentId, what: Happening) {
        self.submit_injection(match what {
            Happening::Act(act) => Injection::Act(agent, Act::new(&act.action, &act.args)),
            Happening::Fail => Injection::Failure(agent),
        });
    }

    /// The logical time that the plan has come to, unless a step of it was aborted.
    pub(crate) fn reached_time(&self) -> Option<Time> {
        (!self.steps.halted).then(|| self.time())
    }

    /// Runs the clock on to the arrival of a goal. The world state then shows a pause, which a new epoch ends.
    pub(crate) fn pause_for_arrival(&mut self, time: Time) {
        if self.paces.paused_at.is_none() {
            self.submit_injection(Injection::Arrival(time));
        }
    }

    /// All that [`Arbiter::inject`] was given, also before a restart.
    pub(crate) fn injected(&self) -> impl Iterator<Item = (AgentId, Happening)> {
        self.injected.iter().filter_map(|injection| match injection {
            Injection::Act(agent, act) => Some((*agent, Happening::Act(ground_act(act)))),
            Injection::Failure(agent) => Some((*agent, Happening::Fail)),
            _ => None,
        })
    }

    /// Whether logical time stands until the coordinator has decided.
    pub(crate) fn is_stopped(&self) -> bool {
        self.steps.halted && self.coordinator_back_at().is_none()
            || self.paces.paused_at.is_some()
            || !self.steps.dying.is_empty()
            || self.steps.outages.as_ref().is_some_and(|outages| outages.has_team_changed)
    }

    /// Whether a step was refused or aborted, so that none begins in this epoch.
    pub(crate) fn is_halted(&self) -> bool {
        self.steps.halted
    }

    pub(crate) fn is_lost(&self, agent: AgentId) -> bool {
        self.lost.contains(&agent)
    }

    /// How many of the robot's steps have begun or were refused, in the whole run.
    pub(crate) fn steps_judged(&self, agent: AgentId) -> u64 {
        self.events.counts().get(agent.index()).copied().unwrap_or(0)
    }

    /// The robot's first step of this epoch that has not begun.
    pub(crate) fn next_to_begin(&self, agent: AgentId) -> Option<StepIndex> {
        let done = *self.progress.get(agent.index())?;
        Some(if self.awaits_end(agent) { done.next() } else { done })
    }

    pub(crate) fn is_draining(&self) -> bool {
        self.steps.draining.is_some()
    }

    pub(crate) fn dying(&self) -> &[AgentId] {
        &self.steps.dying
    }

    /// Whether a fault has killed the robot, also before a restart.
    pub(crate) fn was_killed(&self, agent: AgentId) -> bool {
        self.steps.killed.contains(&agent)
    }

    /// When a rate last made a step of the robot fail.
    pub(crate) fn failed_at(&self, agent: AgentId) -> Option<f64> {
        self.steps.failed_at.get(&agent).copied()
    }

    /// Whether the robot's next step is to fail.
    pub(crate) fn is_to_fail(&self, agent: AgentId) -> bool {
        self.events.failing.contains(&agent)
    }

    /// Whether the robot's progress waits for the end of an open step.
    pub(crate) fn awaits_end(&self, agent: AgentId) -> bool {
        self.steps_of(agent).any(|open| open.begun.awaited)
    }

    pub(crate) fn literal_time(&self, index: usize) -> Option<Time> {
        Some(Time::from_units(self.timed.literals().get(index)?.time))
    }

    pub(crate) fn next_rank(&self) -> usize {
        self.steps.next_rank as usize
    }

    /// How long after its request a simulated step is judged, in milliseconds.
    pub(crate) fn step_ms(&self) -> u64 {
        self.step_ms
    }

    pub(super) fn apply_injection(&mut self, recording: &Recording, injection: &Injection) {
        match injection {
            Injection::Act(agent, act) => {
                self.befall(recording, &ground_act(act), Some(*agent));
                self.injected.push(injection.clone());
            }
            Injection::Failure(agent) => {
                self.events.failing.push(*agent);
                self.injected.push(injection.clone());
            }
            Injection::Slowdown(agent, factor) => {
                self.paces.injected.insert(*agent, *factor);
            }
            Injection::Draw(agent, task, factor) => {
                self.paces.draws.insert(*agent, *factor);
                self.paces.next_task = Some(task.clone());
            }
            Injection::Pause(time) => {
                self.paces.paused_at = Some(*time);
                self.steps.outages.iter_mut().for_each(|outages| outages.has_postponed_news = false);
                self.changed(recording);
            }
            Injection::Arrival(time) => {
                if self.temporal {
                    self.run_until(Some(*time));
                } else {
                    self.steps.time = self.steps.time.max(*time);
                }
                self.clock.wait_until(time.units());
                self.apply_injection(recording, &Injection::Pause(*time));
            }
            Injection::KeepClock => self.keeps_clock = true,
            Injection::Continue => {
                self.steps.continuing.get_or_insert_default();
                self.changed(recording);
            }
            Injection::Advance(time) => {
                self.run_to(*time);
                self.changed(recording);
            }
            Injection::Reveal(request) => {
                if let Some(key) = self.doomed_in_the_way(request) {
                    self.cancel_suspension(key);
                    self.end(key);
                }
                self.changed(recording);
            }
            Injection::FailureAtRate(agent, time) => {
                self.events.failing.push(*agent);
                self.steps.failed_at.insert(*agent, *time);
            }
            Injection::Kill(victims) => {
                for victim in victims {
                    let robot = self.agents[victim.index()].name.to_string();
                    self.write(Entry::Killed { robot, time: self.time().units() });
                }
                self.steps.killed.extend(victims);
                self.steps.dying.extend(victims.iter().filter(|agent| !self.lost.contains(agent)));
                self.changed(recording);
            }
            Injection::ExpectOutages => {
                self.steps.outages.get_or_insert_default();
                self.changed(recording);
            }
            Injection::Outage(onset) => {
                self.begin_outage(onset);
                self.changed(recording);
            }
            Injection::Absent(absent) => {
                self.set_absent(absent);
                self.changed(recording);
            }
            Injection::Postpone => self.postpone_news(),
            Injection::HeldUp(holdup) => self.note_holdup(*holdup),
        }
    }
}
