//! The verdict on a run: what it achieved, against what was still reachable after its faults.
//!
//! A `Trial` is a finished run, and its `Twin` is the clean run of the same task and seed. A fault has *landed* if it
//! really took place. `Outlook::of` finds out what a case left possible, and `Outlook::judge` then judges each of its
//! runs.

use std::path::Path;

use lamma_measures::monitor::scored;
use lamma_measures::response::Response;
use lamma_measures::run::absent_at_end;
use lamma_planning::mission::result::{Deviation, OutcomeKind};
use lamma_protocol::is_channel;
use lamma_team::error::Failure;
use lamma_team::fault::grammar::Fault;
use lamma_team::inject::evidence::Evidence;
use lamma_team::job_totals::JobTotals;
use lamma_team::run::world::World;
use serde::{Deserialize, Serialize};

use super::proof::{Answer, Remaining, with_on_request};
use super::trial::{Trial, Twin};
use super::verdict::Verdict;
use crate::engine::deviations::RunRecord;

/// The parts of a mission: facts of the final goal, and intermediate goals.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct GoalCount {
    /// All.
    pub total: usize,
    /// Those not proved unreachable after the faults.
    pub reachable: usize,
    /// Those achieved.
    pub reached: usize,
}

/// The figures of a run that do not depend on clocks, as `results.json` holds them.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Score {
    /// The verdict.
    pub verdict: Verdict,
    /// The logical time at which the run ended, however it did.
    pub makespan: f64,
    /// How much of the mission was achieved.
    #[serde(default)]
    pub goal: GoalCount,
    /// The best makespan found with the faults known beforehand; only for logical-time faults.
    pub clairvoyant_makespan: Option<f64>,
    /// Steps beyond those of the clean run.
    pub extra_steps: Option<i64>,
    /// Robots that were given new steps after a fault.
    pub replanned_robots: Option<u64>,
    /// Steps that did again what was done before, beyond those of the clean run.
    pub repeated: u64,
    /// Jobs that the faults have passed to other robots.
    pub reassigned: u64,
    /// The clean run's reward less its own, in a world with rewards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost_reward: Option<f64>,
}

impl Score {
    /// The share of the reachable goal that was reached; None if nothing was reachable or no fault landed.
    pub fn goal_share(&self) -> Option<f64> {
        let GoalCount { reachable, reached, .. } = self.goal;
        (reachable > 0 && self.verdict != Verdict::NotLanded).then(|| reached as f64 / reachable as f64)
    }

    /// The makespan, if the mission was completed.
    pub(super) fn completed_in(&self) -> Option<f64> {
        self.verdict.is_kept().then_some(self.makespan)
    }
}

/// A judged run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Tried {
    /// Its figures.
    pub score: Score,
    /// The reason for the verdict, unless the mission was completed with the reward of the clean run.
    pub why: String,
    /// What is known of each fault.
    pub evidence: Vec<Evidence>,
    /// How the run ended.
    pub outcome: OutcomeKind,
    /// How long the run took, in milliseconds.
    pub took_ms: f64,
}

impl Tried {
    /// The faults of the run in one line, slowdowns included.
    pub fn faults(&self) -> String {
        self.evidence.iter().map(|one| one.fault.as_str()).collect::<Vec<_>>().join(" + ")
    }
}

/// All that the judge says of a run.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Judged {
    #[serde(flatten)]
    pub tried: Tried,
    /// The mission is impossible only because of goals about lost robots, such as their parking; the rest was done.
    #[serde(default)]
    pub only_lost_goals_open: bool,
    #[serde(default)]
    pub response: Option<Response>,
    /// Also those of the runs that it was judged against.
    #[serde(default)]
    pub deviations: Vec<Deviation>,
}

impl RunRecord for Judged {
    fn deviations(&self) -> Vec<Deviation> {
        self.deviations.clone()
    }

    fn is_unsafe(&self) -> bool {
        self.tried.score.verdict == Verdict::Unsafe
    }
}

impl Judged {
    /// The judgement of a run that is skipped, since its fault cannot land.
    pub(crate) fn never(why: &str, faults: Vec<String>, twin: &Twin) -> Judged {
        let of = |fault| Evidence { fault, proof: why.into(), ..Evidence::default() };
        let tried = Tried {
            score: Score {
                verdict: Verdict::NotLanded,
                makespan: twin.makespan,
                goal: GoalCount::default(),
                clairvoyant_makespan: None,
                extra_steps: None,
                replanned_robots: None,
                repeated: 0,
                reassigned: 0,
                lost_reward: None,
            },
            why: why.into(),
            evidence: faults.into_iter().map(of).collect(),
            outcome: OutcomeKind::Success,
            took_ms: 0.0,
        };
        Judged { tried, only_lost_goals_open: false, response: None, deviations: Vec::new() }
    }
}

/// What the faults of a case left possible.
pub(super) struct Outlook {
    /// The fault that did not happen, if any.
    missed: Option<String>,
    answer: Answer,
    /// Parts of the mission that are proved unreachable.
    unreachable: usize,
}

impl Outlook {
    /// Finds what was still possible after the faults of the `reference` run. If that run or one of the `others`
    /// completed the mission, it was possible. Otherwise the planner is asked, and an impossible task is written to
    /// `proof`.
    pub fn of(reference: &Trial, others: &[Trial], twin: &Twin, proof: &Path) -> Result<Outlook, Failure> {
        let completed = |trial: &Trial| trial.failure(&twin.early).is_none();
        let missed = missed_fault(&reference.evidence, completed(reference));
        if let Some(witness) = std::iter::once(reference).chain(others).find(|trial| completed(trial)) {
            let shown =
                format!("another policy completed the mission at time {}", witness.result.plan.makespan);
            return Ok(Outlook { missed, answer: Answer::Possible(shown), unreachable: 0 });
        }
        let Trial { spec, world, mission, audit, .. } = reference;
        if audit.parts.is_empty() {
            return Ok(Outlook {
                missed,
                answer: Answer::Open("this method does not produce a goal".into()),
                unreachable: 0,
            });
        }
        let timing = spec.timing()?;
        let mission = &with_on_request(spec, world, mission)?;
        let remaining = Remaining::new(world, &timing, mission, &audit.after_faults)?;
        let unreachable: Vec<&str> = audit
            .parts
            .iter()
            .filter(|part| {
                !part.reached
                    && matches!(remaining.part(&part.condition, &part.milestones), Answer::Impossible(_))
            })
            .map(|part| part.text.as_str())
            .collect();
        let answer = match unreachable.is_empty() {
            true => remaining.whole(),
            false => Answer::Impossible(format!("no longer reachable: {}", unreachable.join(", "))),
        };
        let has_outages = spec.inject.iter().any(|fault| matches!(fault, Fault::Outage(_)))
            || spec.options.detection_delay > 0.0;
        let is_noise = |fault: &Fault| matches!(fault, Fault::Variation(variation) if variation.spread > 0.0);
        let slowed = has_outages
            || spec.inject.iter().any(|fault| matches!(fault, Fault::Slowdown(_)) || is_noise(fault));
        // A step of the equipment may limit how long the robots can take.
        let has_deadlines = !(timing.literals.is_empty() && audit.after_faults.deadlines.is_empty())
            || has_outages && spec.source.names().into_iter().any(is_channel);
        let answer = allow_for_slowness(answer, slowed, has_deadlines);
        // A household robot has no skills from its loss until its return.
        let is_disabled_survivor = matches!(**world, World::Household(_))
            && absent_at_end(&reference.story.lines).iter().any(|it| !audit.after_faults.gone.contains(*it));
        let answer = match answer {
            Answer::Possible(_)
                if has_deadlines && (spec.options.arrivals.is_some() || !spec.found_by()?.0.is_empty()) =>
            {
                Answer::Open(
                    "a plan was still available, but it may start work on goals before they \
                    arrive"
                        .into(),
                )
            }
            Answer::Impossible(_) if has_deadlines && spec.inject.iter().any(is_noise) => Answer::Open(
                "no plan was left with the planned durations, but steps may take less time".into(),
            ),
            Answer::Impossible(_) if is_disabled_survivor => {
                Answer::Open("the run ended before a lost robot had returned".into())
            }
            answer => answer,
        };
        let impossible = matches!(answer, Answer::Impossible(_));
        if impossible {
            remaining.export(proof)?;
        }
        Ok(Outlook { missed, answer, unreachable: unreachable.len().max(usize::from(impossible)) })
    }

    /// Whether the faults landed and the mission could still be completed.
    pub(crate) fn is_possible(&self) -> bool {
        self.missed.is_none() && matches!(self.answer, Answer::Possible(_))
    }

    /// Judges a run that met these faults.
    pub(crate) fn judge(&self, trial: &Trial, twin: &Twin, clairvoyant_makespan: Option<f64>) -> Judged {
        let Trial { result, story, history, account, audit, evidence, .. } = trial;
        let makespan = result.plan.makespan;
        let rewards = twin.reward.zip(JobTotals::of(&result.jobs).collected());
        let (verdict, why) = match (trial.failure(&twin.early), &self.missed, &self.answer) {
            (Some(why), ..) if audit.violation.is_some() => (Verdict::Unsafe, why),
            (_, Some(missed), _) => (Verdict::NotLanded, missed.clone()),
            (None, ..)
                if let Some((clean, own)) = rewards
                    && own < clean =>
            {
                (Verdict::Recovered, format!("the reward is {own} instead of {clean}"))
            }
            (None, ..) if makespan > twin.makespan || !trial.is_priced() => {
                (Verdict::Recovered, String::new())
            }
            (None, ..) => (Verdict::Unharmed, String::new()),
            (_, _, Answer::Impossible(proof)) => (Verdict::Impossible, proof.clone()),
            (Some(why), _, Answer::Possible(witness)) => (Verdict::Lost, format!("{why}; {witness}")),
            (Some(why), _, Answer::Open(limit)) => (
                Verdict::Undecided,
                format!("{why}; the judge found neither a plan nor a proof that none exists: {limit}"),
            ),
        };
        let only_lost_goals_open = verdict == Verdict::Impossible && trial.only_lost_goals_open();
        let why = if only_lost_goals_open {
            format!("the only unmet goals concern the lost robots themselves; {why}")
        } else {
            why
        };
        let parts = scored(&audit.parts, &audit.optional);
        let (total, reached) = (parts.len(), parts.iter().filter(|part| part.reached).count());
        let steps = story.course(trial.spec.source.robot_names()).of("the team");
        // Rounded, so that 0.3 less 0.1 is 0.2.
        let lost_reward = rewards.map(|(clean, own)| ((clean - own) * 1e9).round() / 1e9);
        let tried = Tried {
            score: Score {
                verdict,
                makespan,
                goal: GoalCount {
                    total,
                    reachable: total.saturating_sub(self.unreachable).max(reached),
                    reached,
                },
                clairvoyant_makespan: clairvoyant_makespan.filter(|_| trial.is_priced()),
                extra_steps: verdict
                    .is_kept()
                    .then(|| steps.cast_signed() - twin.course.of("the team").cast_signed()),
                replanned_robots: verdict.is_kept().then(|| history.replanned_robots() as u64),
                repeated: (history.repeated_steps() as u64).saturating_sub(twin.repeated),
                reassigned: account.reassigned_jobs() as u64,
                lost_reward: lost_reward.filter(|_| verdict != Verdict::NotLanded),
            },
            why,
            evidence: evidence.clone(),
            outcome: result.outcome,
            took_ms: trial.cost.wall_ms,
        };
        Judged {
            tried,
            only_lost_goals_open,
            response: trial.response(verdict.is_kept()),
            deviations: trial.deviations(),
        }
    }
}

/// The fault for whose absence a run does not count, with the evidence.
fn missed_fault(evidence: &[Evidence], is_completed: bool) -> Option<String> {
    // A team that fails at the first fault must not escape the count because the second never came.
    if !is_completed && evidence.iter().any(|one| one.landed) {
        return None;
    }
    evidence.iter().find(|one| !one.landed).map(|one| format!("{}: {}", one.fault, one.proof))
}

/// The judge plans at full speed, so its plan shows nothing about a slowed team's deadlines.
fn allow_for_slowness(answer: Answer, is_slowed: bool, has_deadlines: bool) -> Answer {
    match answer {
        Answer::Possible(_) if is_slowed && has_deadlines => Answer::Open(
            "a plan was still available, but it may miss a deadline because robots were slow or silent"
                .into(),
        ),
        answer => answer,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_that_never_came_excuses_no_failure_at_an_earlier_one() {
        let evidence = [true, false].map(|landed| Evidence { landed, ..Evidence::default() });
        assert!(missed_fault(&evidence, false).is_none());
        assert!(missed_fault(&evidence, true).is_some());
        assert!(missed_fault(&evidence[1..], false).is_some());
        assert!(missed_fault(&evidence[..1], true).is_none());
    }

    #[test]
    fn a_plan_is_in_doubt_only_with_both_slow_robots_and_deadlines() {
        let stands = |(is_slowed, has_deadlines)| {
            matches!(
                allow_for_slowness(Answer::Possible(String::new()), is_slowed, has_deadlines),
                Answer::Possible(_)
            )
        };
        assert_eq!([(true, true), (true, false), (false, true)].map(stands), [false, true, true]);
    }
}
