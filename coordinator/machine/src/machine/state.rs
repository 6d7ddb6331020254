//! The state of the work in hand.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Formula, Name};
use lamma_planner::WorldState;
use lamma_planning::auction::KeptStep;
use lamma_planning::conduct::ledger::Ledger;
use lamma_planning::jobs::Jobs;
use lamma_planning::mission::result::{ActionResult, Details, FaultResult};
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::message::Act;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Epoch, RunningStep, Tick};
use serde::{Deserialize, Serialize};

use super::causes::Causes;
use super::jobs::{JobProgress, Shortfall};
use super::milestones::Watch;
use super::model_allocator::Asked;
use super::stopwatch::Stopwatch;
use crate::baselines::written::Written;

/// How the constraints and preferences stand if the run ends now.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConstraintOutcome {
    /// A hard constraint that has been broken.
    pub broken: Option<String>,
    /// One that still asks for something.
    pub unmet: Option<String>,
    /// The preferences that are violated.
    pub violated: Vec<(Name, Formula)>,
    /// The names of the preferences in actions, once for each violation; `None` if they were not counted.
    pub in_actions: Option<Vec<Name>>,
}

/// The delays that plans allow for.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Allowance {
    /// Robots can be in each other's way. Otherwise no plan allows for any.
    pub has_traffic: bool,
    /// The slow members of the last plan, each with its pace.
    pub paces: Vec<(usize, f64)>,
    /// The members that have just become slow, each with the logical time of the plan that first allows for it. A
    /// restarted coordinator makes that plan again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub newly_slow: Vec<(usize, f64)>,
}

/// What the coordinator still has to account for of a step that has begun.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Work {
    /// The step as it is kept if it fails, with its start in logical time.
    pub kept: Option<KeptStep>,
    /// Its action and its entry for the history, until it has ended.
    pub result: Option<(Act, ActionResult)>,
    /// It was aborted before its end.
    pub is_cut_short: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct CarriedStep {
    pub step: RunningStep,
    pub work: Work,
}

/// The simulated steps that have continued into this epoch.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Carried {
    /// In the arbiter's order.
    pub steps: Vec<CarriedStep>,
    /// Whether any of them had not ended yet.
    pub was_busy: bool,
    /// The last epoch in which the team has waited for them, and the reason.
    pub waits: Option<(Epoch, String)>,
}

impl Carried {
    fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.waits.is_none()
    }
}

/// Goal, budget and progress of what the team works on. The fields are keys of the journal: a new one needs
/// `#[serde(default)]`.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct MissionState {
    pub understanding: Option<MissionSpec>,
    /// See [`Coordinator::jobs`](super::Coordinator::jobs).
    #[serde(skip)]
    pub table: OnceLock<Arc<Jobs>>,
    #[serde(default)]
    pub jobs: JobProgress,
    /// The members that serve each sub-goal.
    pub who: BTreeMap<usize, Vec<usize>>,
    pub lower_bound: Option<f64>,
    /// Makespan and busy time of the first plan.
    pub first_plan: Option<(f64, f64)>,
    /// The steps applied in closed epochs.
    pub history: Vec<ActionResult>,
    /// The logical time at which this epoch's plan starts.
    #[serde(default)]
    pub plan_start: f64,
    /// The epoch of the last plan.
    #[serde(default)]
    pub plan_epoch: Epoch,
    /// The last epoch whose plan only finishes the work inside open envelopes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub envelopes_epoch: Option<Epoch>,
    /// The members whose vehicles are at their critical battery level, and the last epoch whose plan only recharges them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub low_batteries: BTreeSet<usize>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recharge_epoch: Option<Epoch>,
    #[serde(default, skip_serializing_if = "Carried::is_empty")]
    pub carried: Carried,
    #[serde(default)]
    pub allowance: Allowance,
    pub faults: Vec<FaultResult>,
    pub recoveries: Vec<FaultResult>,
    pub stopwatch: Stopwatch,
    /// The time of the last sub-goal that has arrived.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arrived_by: Option<Time>,
    /// When each hidden sub-goal was discovered.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub found: BTreeMap<usize, Time>,
    /// The sub-goals whose steps the next plan does not keep.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub reopened: BTreeSet<usize>,
    /// Sub-goals that have arrived and are reached, and are auctioned all the same, since a plan would have undone them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub protected: BTreeSet<usize>,
    /// Intermediate sub-goals that have been reached.
    pub reached_on_the_way: BTreeSet<usize>,
    #[serde(default, skip_serializing_if = "Watch::is_empty")]
    pub watch: Watch,
    /// What is left of the last plan, until there is a new one.
    #[serde(default)]
    pub kept: Vec<KeptStep>,
    /// The sub-goals that each robot served when it was lost in an outage, until it is back.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub taken_from: BTreeMap<AgentId, BTreeSet<usize>>,
    /// When this epoch opened, a robot was still to return from an outage, and the recovery policy can use it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub expects_return: bool,
    /// What the current plan does not reach.
    #[serde(default)]
    pub left_out: Vec<Shortfall>,
    /// Whether that includes jobs that the user's allocator has deferred.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_deferred: bool,
    /// The goals of the jobs that it has declined.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub declined_goals: BTreeSet<Condition>,
    /// The facts of the goal that it does reach, if it leaves out any.
    #[serde(default)]
    pub expected: usize,
    /// What is left of a plan that a model wrote.
    pub written: Option<Written>,
    /// How often the model has been asked for a new one.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub rewrites: u32,
    pub replans: u32,
    /// Those of them that injected failures have caused, where their number says nothing about the plans.
    #[serde(default)]
    pub expected_replans: u32,
    /// How often in a row each ground action has failed.
    #[serde(default)]
    pub failures: BTreeMap<String, u32>,
    /// Ground actions that keep failing, which plans must avoid.
    #[serde(default)]
    pub forbidden: BTreeSet<Act>,
    /// What has happened since the last plan.
    #[serde(default, skip_serializing_if = "Causes::is_empty")]
    pub causes: Causes,
    /// What a language model has said about the robots of the next plan.
    #[serde(default, skip_serializing_if = "Asked::is_empty")]
    pub asked: Asked,
    /// The ids of the sub-goals that have arrived and been allocated, where the recovery policy does that only once.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub allocated: BTreeSet<String>,
    /// How often the language model was asked again.
    #[serde(default)]
    pub refined: u32,
    /// Why the mission has become impossible in mid-run, once the model has been told.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<String>,
    #[serde(default)]
    pub details: Details,
    /// What the run's steps have changed of the literals that are put back.
    #[serde(default, skip_serializing_if = "Ledger::is_empty")]
    pub ledger: Ledger,
    /// The result as JSON, once there is one.
    pub result: Option<String>,
    /// When the time limit began to run.
    #[serde(default)]
    pub began: Tick,
    /// Where the plan leads, when it is not carried out.
    #[serde(skip)]
    pub planned_state: Option<WorldState>,
    /// What that plan does to the constraints.
    #[serde(skip)]
    pub planned_constraints: Option<ConstraintOutcome>,
    /// No plan was found with the preferences, so none is planned for.
    #[serde(default)]
    pub ignores_preferences: bool,
    /// The candidates of the hidden things that the goal is about, when the plan was made.
    #[serde(skip)]
    pub sought: Vec<GroundAtom>,
    /// The number of the input that asks the arbiter for the truth.
    #[serde(skip)]
    pub reveal: Option<u64>,
    /// What a standing team adds to the request for a project's round.
    #[serde(skip)]
    pub terms: Option<super::terms::Terms>,
    /// The plan of the epoch that is being closed.
    #[serde(skip)]
    pub closing: Option<TeamPlan>,
}

fn is_zero(count: &u32) -> bool {
    *count == 0
}

impl MissionState {
    pub fn new(understanding: Option<MissionSpec>) -> Self {
        MissionState {
            understanding,
            table: OnceLock::new(),
            jobs: JobProgress::default(),
            who: BTreeMap::new(),
            lower_bound: None,
            first_plan: None,
            history: Vec::new(),
            faults: Vec::new(),
            recoveries: Vec::new(),
            stopwatch: Stopwatch::default(),
            arrived_by: None,
            found: BTreeMap::new(),
            reopened: BTreeSet::new(),
            protected: BTreeSet::new(),
            carried: Carried::default(),
            reached_on_the_way: BTreeSet::new(),
            watch: Watch::default(),
            kept: Vec::new(),
            taken_from: BTreeMap::new(),
            expects_return: false,
            left_out: Vec::new(),
            has_deferred: false,
            declined_goals: BTreeSet::new(),
            expected: 0,
            written: None,
            rewrites: 0,
            replans: 0,
            expected_replans: 0,
            plan_start: 0.0,
            envelopes_epoch: None,
            low_batteries: BTreeSet::new(),
            recharge_epoch: None,
            plan_epoch: Epoch(0),
            allowance: Allowance::default(),
            failures: BTreeMap::new(),
            forbidden: BTreeSet::new(),
            causes: Causes::default(),
            asked: Asked::default(),
            allocated: BTreeSet::new(),
            refined: 0,
            verdict: None,
            details: Details::default(),
            ledger: Ledger::default(),
            result: None,
            began: Tick(0),
            planned_state: None,
            planned_constraints: None,
            ignores_preferences: false,
            sought: Vec::new(),
            reveal: None,
            terms: None,
            closing: None,
        }
    }
}
