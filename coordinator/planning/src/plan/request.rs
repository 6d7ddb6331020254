//! What an auction is asked, and what it answers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use lamma_pddl::ast::{Condition, Effect, GroundAtom, Metric};
use lamma_pddl::multi_agent::Part;
use lamma_pddl::{Compiled, Formula, Name, TaskConstraints, Timing, Urgency};
use lamma_planner::{GroundAct, MakespanLimits, Monitors, WorldState};
use lamma_protocol::message::Act;
use lamma_protocol::record::Awarded;
use lamma_structure::Recogniser;
use lamma_structure::energy::EnergyPolicy;
use serde::{Deserialize, Serialize};

use super::left_out::LeftOut;
use crate::conduct::restore::{Restore, Unrestored};
use crate::jobs::{JobId, Jobs};
use crate::mission::bans::Ban;
use crate::mission::result::{Declined, Origin};
use crate::mission::understand::Subgoal;
use crate::plan::allocation::{Allocation, AllocationRule, Cut};
use crate::plan::cut_short::CutShort;
use crate::plan::goal_facts::GoalFacts;
use crate::plan::own_methods::{OwnAllocator, Withheld};
use crate::plan::team_plan::TeamPlan;
use crate::plan::uncertainty::Uncertainty;
use crate::team::Team;
use crate::team::equipment::Channels;

/// What is to be planned.
#[derive(Clone, Debug)]
pub struct Request {
    pub team: Arc<Team>,
    pub timing: Arc<Timing>,
    /// What each agent of a factored task knows; it is told nothing else.
    pub knowledge: Arc<BTreeMap<usize, Part>>,
    /// The members that can be asked.
    pub available: Vec<usize>,
    /// Those of the other members that are lost, and not only unavailable. Reasons tell the two apart.
    pub lost: BTreeSet<usize>,
    /// Where the equipment's steps can go.
    pub channels: Channels,
    /// Where the plan starts, and at which logical time.
    pub state: WorldState,
    pub now: f64,
    /// In a world with hidden state: what that state only assumes.
    pub uncertainty: Option<Arc<Uncertainty>>,
    pub subgoals: Vec<Subgoal>,
    /// The mission's table of jobs, and those of them that earlier plans have left out. Their causes are known.
    pub jobs: Arc<Jobs>,
    pub given_up: BTreeSet<JobId>,
    pub bans: Vec<Ban>,
    /// Those of the bans that come from the world's `[on_request]`.
    pub on_request: Vec<Ban>,
    /// What the plan puts back; `None` for a literal plan.
    pub restore: Option<Restore>,
    pub constraints: ActiveConstraints,
    /// What a plan should leave true if it can.
    pub goal_facts: GoalFacts,
    /// Set if the constraints are compiled, as hints for the planners, into the team, the timing, the state and the
    /// sub-goals.
    pub hinted: Option<Arc<Hinted>>,
    /// Pairs of a sub-goal and a member that must not get it.
    pub excluded: BTreeSet<(usize, usize)>,
    /// What is left of the last plan, in a valid order.
    pub kept: Vec<KeptStep>,
    /// Those steps, and the ones of reopened jobs, where the scheduler and the router are to start from them. Unlike `kept`,
    /// they bind no job to its robot.
    pub routed: Vec<KeptStep>,
    /// In a run with arrivals: when each sub-goal has arrived, by its id.
    pub arrived: BTreeMap<String, f64>,
    /// How urgent some sub-goals are, by their ids. The timing may say so of single facts too.
    pub urgencies: BTreeMap<String, Urgency>,
    /// Without a metric, the sum of the times at which the jobs are done is minimised, and not the makespan.
    pub minimises_service: bool,
    /// The members that are late.
    pub delays: BTreeMap<usize, Delay>,
    /// By member of a standing team: the logical time that it still needs for its running or committed steps, which
    /// count as done in `state`. Unlike [`Overdue::left`], it also covers steps that are on time.
    pub busy_for: BTreeMap<usize, f64>,
    /// In a run whose simulated steps continue: those of earlier plans that new steps may have to wait for. They count as
    /// done in `state`.
    pub running: Vec<RunningStep>,
    /// The kept steps' starts count from `now`, and they keep their times if they still reach the goal.
    pub may_resume: bool,
    /// Set while the allocators and improvers try to beat a quick repair: their share of a first plan's effort.
    pub replanning: Option<f64>,
    /// Meanwhile: the makespan that a new plan has to stay below, if it is judged by that.
    pub to_beat: Option<f64>,
    /// Set in a quick repair: the scheduler may move kept jobs where that is clearly better.
    pub may_revise: bool,
    /// The standard deviation of the steps' real durations, as a share of the planned ones.
    pub spread: f64,
    /// Shared by the requests of one team.
    pub recogniser: Arc<Recogniser>,
    pub scope: Scope,
    /// The ids of the sub-goals that get no new steps: what the kept steps do not reach of them is left out.
    pub settled: BTreeSet<String>,
    /// More work follows, and may replace the plan at any step. So it is made quickly, and strands no robot.
    pub is_online: bool,
    pub sequel: Sequel,
    /// How much charge a standing team's robots keep.
    pub energy: Option<EnergyPolicy>,
    /// The dispatcher checks the plan's charges and adds the recharges that it lacks, so no plan is rejected for them here.
    pub leaves_charge_to_dispatcher: bool,
    /// Something is broken or closed that may cut places off. It is then worth trying the costlier proof that the goal
    /// is unreachable, which follows each robot on the map.
    pub has_closures: bool,
    /// What is minimised, if not the makespan.
    pub metric: Option<Metric>,
    pub rule: AllocationRule,
    /// The user's allocator, or a language model. Its assignment is final: no later stage moves a job to another robot.
    pub allocator: Option<Arc<dyn OwnAllocator>>,
    /// What it is told has happened.
    pub why: String,
    /// Whether it may defer and decline jobs, and the goals that it has declined before.
    pub may_withhold: bool,
    pub declined_goals: BTreeSet<Condition>,
    /// Whether some robots bid with the user's planner. The plan then consists of whole bids.
    pub has_own_planner: bool,
    /// The finest decomposition that is tried.
    pub cut: Cut,
    /// The task is MA-PDDL, where an agent among another's parameters may act meanwhile (a depot, say).
    pub ma_pddl: bool,
    /// The most states that one search may expand.
    pub expansions: u64,
    /// What central improvement may spend; `None` switches it off.
    pub improvement: Option<MakespanLimits>,
    pub effort: Effort,
    /// What is left of the user's time limit. Searches normally end by counted effort. As a backstop, each also gets a
    /// share of this time as its deadline.
    pub time: Duration,
    /// Set once the time limit has ended a search, so that the plan may differ from run to run.
    pub cut_short: CutShort,
}

impl Request {
    /// The whole team in this state, with nothing to do yet.
    pub fn new(team: Arc<Team>, state: WorldState) -> Self {
        Request {
            available: (0..team.members.len()).filter(|&member| !team.is_channel(member)).collect(),
            lost: BTreeSet::new(),
            channels: Channels::of(&team),
            team,
            state,
            timing: Arc::default(),
            knowledge: Arc::default(),
            now: 0.0,
            uncertainty: None,
            subgoals: Vec::new(),
            jobs: Arc::default(),
            given_up: BTreeSet::new(),
            bans: Vec::new(),
            on_request: Vec::new(),
            restore: None,
            constraints: ActiveConstraints::default(),
            goal_facts: GoalFacts::default(),
            hinted: None,
            excluded: BTreeSet::new(),
            kept: Vec::new(),
            routed: Vec::new(),
            arrived: BTreeMap::new(),
            urgencies: BTreeMap::new(),
            minimises_service: false,
            delays: BTreeMap::new(),
            busy_for: BTreeMap::new(),
            running: Vec::new(),
            may_resume: false,
            replanning: None,
            to_beat: None,
            may_revise: false,
            spread: 0.0,
            recogniser: Arc::default(),
            sequel: Sequel::Awaited,
            scope: Scope::Everything,
            settled: BTreeSet::new(),
            is_online: false,
            energy: None,
            leaves_charge_to_dispatcher: false,
            has_closures: false,
            metric: None,
            rule: AllocationRule::Shortest,
            allocator: None,
            why: String::new(),
            may_withhold: false,
            declined_goals: BTreeSet::new(),
            has_own_planner: false,
            cut: Cut::Parts,
            ma_pddl: false,
            expansions: u64::MAX,
            improvement: None,
            effort: Effort::Normal,
            time: Duration::MAX,
            cut_short: CutShort::default(),
        }
    }

    /// Whether the user's allocator or planner is at work, whose results no search may replace.
    pub(crate) fn has_own_method(&self) -> bool {
        self.allocator.is_some() || self.has_own_planner
    }

    /// Whether a language model is the allocator.
    pub(crate) fn asks_model(&self) -> bool {
        self.allocator.as_ref().is_some_and(|allocator| allocator.is_model())
    }

    /// Those of these facts that hold, and that other missions have asked for. A fact about a robot, or about one of the
    /// `own` objects of the goal at hand, may be changed.
    pub(crate) fn to_be_spared(
        &self,
        facts: impl Iterator<Item = GroundAtom>,
        own: &BTreeSet<Name>,
    ) -> BTreeSet<GroundAtom> {
        let foreign = facts
            .filter(|fact| !fact.args.iter().any(|it| own.contains(it)) && self.state.facts.contains(fact));
        let mut asked = self.goal_facts.among(&foreign.collect());
        // This comes last, since it searches the whole team.
        asked.retain(|fact| !self.team.mentions_other(fact, None));
        asked
    }

    /// Whether the plan is wanted quickly rather than well, since more work will soon replace it.
    pub(crate) fn is_provisional(&self) -> bool {
        self.is_online && self.replanning.is_none()
    }

    /// Whether each robot has to keep the charge to reach a charger.
    pub(crate) fn keeps_reserves(&self) -> bool {
        self.is_online && self.sequel != Sequel::None
    }

    /// Whether some jobs have priorities or due times, which only the scheduler weighs.
    pub(crate) fn is_ranked(&self) -> bool {
        !self.urgencies.is_empty() || !self.timing.urgencies.is_empty()
    }

    /// Whether an earlier plan has been under way.
    pub(crate) fn is_repair(&self) -> bool {
        self.now > 0.0 || self.replanning.is_some() || !self.kept.is_empty()
    }

    /// The multiple of their normal work that searches get.
    pub(crate) fn effort_factor(&self) -> f64 {
        self.effort.factor() * self.replanning.unwrap_or(1.0)
    }

    /// The extra time that the user allows for finding a better plan.
    pub(crate) fn extra_time(&self) -> Option<Duration> {
        self.improvement.as_ref()?.time
    }

    /// Whether only the final state matters, and not when or by whom it is reached.
    pub(crate) fn is_unconstrained(&self) -> bool {
        let free = |s: &Subgoal| {
            (s.lasting || s.goal == Condition::TRUE) && s.after.is_empty() && s.meant_for.is_empty()
        };
        self.subgoals.iter().all(free) && self.rule == AllocationRule::Shortest && self.excluded.is_empty()
    }
}

/// The constraints that a plan must keep, and the preferences that it is judged by.
#[derive(Clone, Debug, Default)]
pub struct ActiveConstraints {
    /// Those of the problem and the standing rules, after the state that the plan starts from.
    pub monitors: Monitors,
    /// The time of the plan's initial state as constraints count it. In a task without durations, that is in steps.
    pub clock: f64,
    /// The constraints that the task itself states, with the metric that counts violations.
    pub task: Arc<TaskConstraints>,
    /// The preferences about more than the last state that are planned for. The others are among the sub-goals.
    pub preferred: Vec<(Name, Formula)>,
    /// The preferences among the sub-goals, each with what missing it adds to the metric.
    pub optional: Vec<(Condition, f64)>,
}

/// What the hints have added to a request: the preconditions, effects and goals that are compiled from constraints.
#[derive(Debug)]
pub struct Hinted {
    /// The request without the hints.
    pub written: Request,
    pub compiled: Compiled,
    /// What a robot must add to its own domain to bid: preconditions and effects by action, and their symbols.
    pub required: Vec<(Name, Condition)>,
    pub effects: Vec<(Name, Effect)>,
    pub predicates: Vec<(Name, usize)>,
    pub functions: Vec<Name>,
}

/// How late a robot is. The planners allow for it; the plan's own times do not.
#[derive(Clone, Debug)]
pub struct Delay {
    /// The multiple of their durations that its steps take.
    pub pace: f64,
    pub overdue: Option<Overdue>,
    /// Whether the last plan was made without this delay.
    pub is_new: bool,
}

/// A step of an earlier plan that is running, or has only just ended.
#[derive(Clone, Debug)]
pub struct RunningStep {
    pub act: GroundAct,
    /// When it began, in logical time.
    pub start: f64,
    /// When it is expected to end.
    pub end: f64,
    /// The sub-goals that it serves.
    pub subgoals: Vec<usize>,
}

/// A step that still runs, and counts as done in the request's state.
#[derive(Clone, Debug)]
pub struct Overdue {
    pub act: GroundAct,
    /// How long it is expected to go on, in logical time.
    pub left: f64,
}

/// How much work goes into a plan. It is counted, not timed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Effort {
    /// A tenth of the normal work for scheduling and routing.
    Quick,
    /// Up to several seconds.
    #[default]
    Normal,
    /// More work for scheduling and routing, a second auction for small tasks, and central improvement of larger teams
    /// and longer plans.
    Thorough,
}

impl Effort {
    /// The multiple of their normal work that searches get.
    pub(crate) fn factor(self) -> f64 {
        match self {
            Effort::Quick => 0.1,
            Effort::Normal => 1.0,
            Effort::Thorough => 3.0,
        }
    }
}

impl std::str::FromStr for Effort {
    type Err = serde::de::value::Error;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        Effort::deserialize(serde::de::value::StrDeserializer::new(&name.to_ascii_lowercase()))
    }
}

/// The work that follows an online plan. It decides what becomes of a plan that strands a robot, if no other is found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sequel {
    /// More will come, and the team can wait for it. Such a plan is refused.
    Awaited,
    /// More may come, but waiting could cost a job. Such a plan is the last resort.
    Possible,
    /// Nothing follows, so no robot needs a reserve.
    None,
}

/// How much of the goal a plan must reach.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    Everything,
    /// What can be reached.
    BestEffort,
    /// What the kept steps reach: nothing is auctioned.
    KeptOnly,
}

/// A step of the last plan that is not done yet.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct KeptStep {
    pub member: usize,
    pub act: Act,
    /// Steps of one job are kept or dropped together.
    pub job: usize,
    pub subgoals: Vec<usize>,
    /// The step's start and duration in the last plan. Both are 0 in journals that were written without them.
    #[serde(default)]
    pub start: f64,
    #[serde(default)]
    pub duration: f64,
}

/// The team's plan and its explanation.
#[derive(Clone, Debug)]
pub struct Planned {
    pub plan: TeamPlan,
    /// The state after the plan.
    pub end: WorldState,
    pub allocation: Allocation,
    pub awards: Vec<Awarded>,
    /// Whether a chat model has chosen robots.
    pub is_by_model: bool,
    pub origin: Origin,
    pub left_out: Vec<LeftOut>,
    /// Whether the scheduler has chosen what is left out, so that no required job has given way to an optional one.
    pub has_chosen: bool,
    /// The goals of those of them that no single robot can deliver in time, but several might.
    pub relays: Vec<Condition>,
    /// The goals of those of them that the user's allocator has given to no robot.
    pub withheld: Vec<(Condition, Withheld)>,
    pub unrestored: Vec<Unrestored>,
    /// Whether robots can be in each other's way, and were routed.
    pub has_traffic: bool,
    /// What made the first plan, and why the allocators before it did not.
    pub allocator: &'static str,
    pub declined: Vec<Declined>,
}
