//! Where a better plan is searched for: among which robots, and with how much effort.
//!
//! A [`Space`] is grounded once and shared by all optimisers. Time is *bought* if the user has allowed extra time for a
//! better plan.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::time::Duration;

use lamma_bidding::schema::effects;
use lamma_pddl::ast::Effect;
use lamma_planner::{Countdown, GroundAct, GroundLimits, Limits, MakespanLimits, WorldState};

use super::time_limit::timed;
use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::draft::Draft;
use crate::plan::eliminate::without_needless_errands;
use crate::plan::focus::Focus;
use crate::plan::request::Effort;
use crate::plan::task::DecomposedTask;
use crate::proof::bound::JointTask;
use crate::team::Team;

/// The largest team that is searched whole at thorough effort, unless time is bought. More robots allow better plans,
/// and enlarge the grounded task.
const MOST_ROBOTS: usize = 12;
/// The largest team that is searched whole at lower efforts. A team beyond either limit is cut to this many robots:
/// those that act, and the next best bidders. If more than these act, there is no search.
const FEW: usize = 5;
/// The largest task that is improved, in instances of actions and effects, and how much more if time was bought.
const INSTANCES: usize = 300_000;
const BOUGHT: usize = 20;
/// An exact search is expected to finish for plans up to this makespan. With durations or a metric, the limit is
/// [`STEPS`] steps instead.
pub(super) const HORIZON: f64 = 30.0;
const STEPS: usize = 24;

/// What the auction has learnt.
pub struct Hints<'a> {
    pub focus: &'a Focus,
    /// The available members, those with most bids first.
    pub bidders: Vec<usize>,
    /// Whether the plan is the scheduler's. Such a plan is only worth a search if it is short enough for an exact one.
    pub is_scheduled: bool,
}

/// The task for some of the robots, grounded.
pub struct Space<'a> {
    pub task: &'a DecomposedTask<'a>,
    pub members: Vec<usize>,
    /// The team and the state without the other robots.
    pub team: Team,
    pub state: WorldState,
    pub joint: JointTask,
    pub countdown: Countdown,
    limits: MakespanLimits,
    is_thorough: bool,
}

impl<'a> Space<'a> {
    /// Chooses the robots for improving a plan, and grounds the task for them. `None` if it is too large to be worth
    /// it.
    pub(crate) fn around(
        task: &'a DecomposedTask<'a>,
        plan: &Plan,
        hints: &Hints<'_>,
        countdown: Countdown,
    ) -> Option<Self> {
        let (model, request) = (task.model, task.request);
        let solver_limits = request.improvement.as_ref().filter(|_| !plan.steps.is_empty())?;
        let is_thorough = request.effort == Effort::Thorough;
        let is_bought = request.extra_time().is_some();
        let is_short = match (model.objective.is_makespan(), model.timing.is_empty()) {
            (true, true) if is_thorough => true,
            (true, true) => plan.makespan() <= HORIZON,
            _ => plan.steps.len() <= STEPS,
        };
        if hints.is_scheduled && !is_short && !is_bought {
            return None;
        }
        let most = if is_thorough { MOST_ROBOTS } else { FEW };
        let (mut team, mut state) = (Team::clone(&model.team), request.state.clone());
        let (goal, mut members) = (task.final_goal(), request.available.clone());
        if !is_bought && members.len() > most {
            // After a fault, the robots that it does not concern keep their plans.
            members = shortlist(plan, &hints.bidders).filter(|_| request.kept.is_empty())?;
            let hidden = BTreeSet::from_iter(hints.focus.bystanders(model, &goal.objects, &members));
            team.objects.retain(|object| !hidden.contains(&object.name));
            state.facts.retain(|fact| !fact.args.iter().any(|arg| hidden.contains(arg)));
        }
        let countdown = share_of(task, countdown);
        let instances = if is_bought { BOUGHT * INSTANCES } else { INSTANCES };
        let joint = timed(task, countdown, |time| {
            let limits = Limits { time, ..Limits::default() };
            let grounding = GroundLimits { instances, ..limits.for_grounding(task.cancel) };
            JointTask::within(&team, &members, &state.facts, &goal.goal, &grounding).ok()
        })?;
        let limits = solver_limits.clone();
        Some(Space { task, members, team, state, joint, countdown, limits, is_thorough })
    }

    /// The space of a task that is grounded for everybody already.
    pub fn whole(task: &'a DecomposedTask<'a>, joint: JointTask, countdown: Countdown) -> Self {
        let request = task.request;
        Space {
            task,
            members: request.available.clone(),
            team: Team::clone(&task.model.team),
            state: request.state.clone(),
            joint,
            countdown: share_of(task, countdown),
            limits: request.improvement.clone().unwrap_or_default(),
            is_thorough: true,
        }
    }

    pub(crate) fn has_everybody(&self) -> bool {
        self.members.len() == self.task.request.available.len()
    }

    /// Whether a search that could go on must end.
    pub(crate) fn is_over(&self) -> bool {
        let is_time_up = self.countdown.left().is_some_and(|left| left.is_zero());
        self.task.cancel.load(Ordering::Relaxed) || self.task.request.cut_short.set_if(is_time_up)
    }

    /// Whether no step takes less than one unit of time, so that a bound in steps is one in time.
    fn counts_steps(&self) -> bool {
        self.task.model.has_unit_steps() || self.team.travel.is_some()
    }

    /// Whether a satisfiability solver can look for a shorter schedule, and that is what is wanted.
    pub(crate) fn is_propositional(&self) -> bool {
        self.counts_steps() && !self.joint.task.has_numbers() && self.task.model.objective.is_makespan()
    }

    /// Whether a part of a schedule can be planned anew on its own. Conditional effects make the parts too large, and an
    /// order or named robots tie them together.
    pub(crate) fn has_separable_parts(&self) -> bool {
        let mut effects = self.team.domain.actions.iter().flat_map(|action| effects(&action.effect));
        self.is_propositional()
            && self.team.travel.is_none()
            && self.task.request.is_unconstrained()
            && !effects.any(|effect| matches!(effect, Effect::When(..)))
    }

    /// A lower bound of the makespan that takes no search.
    pub fn floor(&self) -> u32 {
        let is_wanted = self.counts_steps() && self.task.model.objective.is_makespan();
        is_wanted.then(|| self.joint.floor_of(&self.team, &self.state.facts)).flatten().unwrap_or(0)
    }

    /// What the solver may spend on this plan.
    pub(crate) fn limits(&self, plan: &Plan) -> MakespanLimits {
        let worth = || self.limits.worth(self.joint.task.operators.len(), plan.makespan() as u32);
        let limits = if self.is_thorough { worth() } else { self.limits.clone() };
        MakespanLimits { time: self.countdown.left(), ..limits }
    }

    /// The plan of these acts without needless errands, as a rival of `instead_of`. `None` if they are no valid plan.
    pub(crate) fn candidate(&self, acts: &[GroundAct], instead_of: &Plan) -> Option<Plan> {
        let draft = without_needless_errands(self.task, Draft::of(self.task.model, acts)?);
        Plan::new(self.task, draft, instead_of.origin.max(Origin::Improved)).ok()
    }
}

/// The robots that act and the next best bidders; `None` if too many act.
fn shortlist(plan: &Plan, bidders: &[usize]) -> Option<Vec<usize>> {
    let mut members: BTreeSet<usize> = plan.steps.iter().map(|step| step.agent).collect();
    for &member in bidders {
        if members.len() < FEW {
            members.insert(member);
        }
    }
    (members.len() <= FEW).then(|| Vec::from_iter(members))
}

/// The time that was bought, and at most half of what is left: the plan is still to be carried out.
fn share_of(task: &DecomposedTask<'_>, countdown: Countdown) -> Countdown {
    let times = [task.request.extra_time(), countdown.left().map(|left| left / 2)];
    Countdown::from(times.into_iter().flatten().min().unwrap_or(Duration::MAX))
}
