//! Plans one job against the timelines, with everything else fixed.
//!
//! The search is means-ends analysis. A step goes into the first gap where it fits (`place`). A condition that has no
//! such gap is brought about first (`achieve`): along the transition graph of its state variable, as in safe-interval
//! path planning (`route`), or by one of the steps that change it. Tentative steps are on the timelines like any other,
//! and are taken back in reverse order.
//!
//! A step may take away what a later step relies on, such as a free cell or a lift's floor. That is a debt, and the job
//! must give the value back in time.

mod achieve;
mod apply;
pub(crate) mod bid;
mod detour;
mod estimate;
mod expand;
mod frontier;
mod graph;
pub(crate) mod model;
mod place;
mod route;

use std::rc::Rc;

use smallvec::SmallVec;

use crate::ids::{Fluent, JobId, Map, RobotId, StepId, VariableId};
use crate::jobs::Job;
use crate::plan::retime::Spacing;
use crate::plan::timeline::Violation;
use crate::plan::timelines::{Step, Timelines};
use crate::value::{NEVER, Range, Ticks};
use graph::Graph;
use model::{Actors, Model};

/// What a search may do.
#[derive(Clone)]
pub(crate) struct Terms<'a> {
    pub job: JobId,
    pub demands: &'a Job,
    /// From when on its goal may be reached.
    pub release: Ticks,
    /// The robot that bids. The time of others is spent only where that pays.
    pub lead: RobotId,
    /// Another robot that may move what the job moves.
    pub helper: Option<RobotId>,
    /// Whether all robots may be called where these fail. That takes long.
    pub may_call_all: bool,
    /// No step ends later.
    pub horizon: Ticks,
    /// The variables that the goals of open jobs are about. This job leaves them to those.
    pub claims: &'a Map<VariableId, JobId>,
    /// Whether robots may leave their place or state between two steps that they have, and come back.
    pub uses_own_gaps: bool,
    /// Whether a robot must be able to refill what it has used up.
    pub keeps_reserve: bool,
    pub spacing: Spacing,
    /// Estimates are blurred by up to so much.
    pub noise: Ticks,
    /// The effort that it may spend, apart from that for what is kept.
    pub budget: u64,
}

impl<'a> Terms<'a> {
    /// Without limits or liberties.
    pub(crate) fn plain(demands: &'a Job, lead: RobotId, claims: &'a Map<VariableId, JobId>) -> Self {
        Terms {
            job: JobId::default(),
            demands,
            release: 0,
            lead,
            helper: None,
            may_call_all: false,
            horizon: NEVER,
            claims,
            uses_own_gaps: false,
            keeps_reserve: false,
            spacing: Spacing::Exact,
            noise: 0,
            budget: u64::MAX,
        }
    }
}

/// A value that is wanted from some time on.
#[derive(Clone, Copy, Debug)]
struct Want {
    fluent: Fluent,
    range: Range,
    /// It must hold at this tick or later, for `length` more ticks. `NEVER` means in the end.
    from: Ticks,
    length: Ticks,
    /// The robot whose step needs it.
    agent: RobotId,
}

/// A read that tentative steps have broken.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Debt {
    fluent: Fluent,
    violation: Violation,
}

/// A tentative step.
#[derive(Clone, Debug)]
struct Placed {
    step: Step,
    /// All that is owed after it.
    debts: Vec<Debt>,
    /// Of it and all tentative steps before it: the metric's, and the time taken from robots other than the lead.
    cost: Ticks,
}

/// Where a search is freer, or less free, than the one before it, which has failed.
#[derive(Default)]
struct Liberties {
    /// Any robot may change any variable.
    uses_all_robots: bool,
    /// Goals that hold may be undone for a while.
    borrows_goals: bool,
    /// Debts that were not repaid in time.
    bans: Vec<Debt>,
    borrows_nothing: bool,
}

/// What has been in the way.
#[derive(Clone, Copy, Default)]
struct Obstacles {
    /// A condition that could not be met on the way, and may have to be met before setting out.
    shortage: Option<Want>,
    /// An open job whose variable would have to change.
    claimant: Option<JobId>,
    overdue: Option<Debt>,
    has_hit_goal: bool,
    has_hit_horizon: bool,
    /// A timed literal has ended a condition for good.
    has_missed_window: bool,
}

/// What is being achieved. Asking for it again would go round in a circle.
#[derive(Clone, Copy, PartialEq)]
enum Aim {
    Variable(VariableId),
    Fluent(Fluent),
}

pub(crate) struct Search<'a> {
    model: &'a mut Model,
    timelines: &'a mut Timelines,
    terms: Terms<'a>,
    /// Steps from this one on are tentative.
    first_step: StepId,
    effort_limit: u64,
    trail: Vec<Placed>,
    aims: Vec<Aim>,
    /// The values from which steps are about to go on. What prepares those steps must leave them as they are.
    sources: Vec<Fluent>,
    liberties: Liberties,
    obstacles: Obstacles,
    /// How many of the aims are about a robot's own state.
    own_aims: usize,
    nested_detours: usize,
}

impl<'a> Search<'a> {
    pub fn new(model: &'a mut Model, timelines: &'a mut Timelines, terms: Terms<'a>) -> Self {
        Search {
            first_step: timelines.next_id(),
            effort_limit: model.ground.search_effort().saturating_add(terms.budget),
            model,
            timelines,
            terms,
            trail: Vec::new(),
            aims: Vec::new(),
            sources: Vec::new(),
            liberties: Liberties::default(),
            obstacles: Obstacles::default(),
            own_aims: 0,
            nested_detours: 0,
        }
    }

    fn is_exhausted(&self) -> bool {
        let ground = &self.model.ground;
        ground.search_effort() > self.effort_limit || ground.effort > self.model.effort_limit
    }

    fn is_aimed_at(&self, fluent: Fluent) -> bool {
        let variable = self.model.ground.graph_variable(fluent);
        self.aims.contains(&Aim::Fluent(fluent)) || variable.is_some_and(|variable| self.is_routing(variable))
    }

    fn is_routing(&self, variable: VariableId) -> bool {
        let overlaps = |other| self.model.ground.variables.overlap(variable, other);
        self.aims.iter().any(|aim| matches!(*aim, Aim::Variable(other) if overlaps(other)))
    }

    fn debts(&self) -> &[Debt] {
        self.trail.last().map_or(&[], |placed| &placed.debts)
    }

    fn cost(&self) -> Ticks {
        self.trail.last().map_or(0, |placed| placed.cost)
    }

    /// When the tentative steps from this one on have ended, plus the cost so far.
    fn value_since(&self, mark: usize) -> Ticks {
        self.trail[mark..].iter().map(|placed| placed.step.end()).max().unwrap_or(0) + self.cost()
    }

    /// Takes back all but so many tentative steps, and returns them.
    fn take_back(&mut self, mark: usize) -> Vec<Placed> {
        let taken = self.trail.split_off(mark);
        for placed in taken.iter().rev() {
            self.timelines.remove(&self.model.ground, &placed.step);
        }
        self.model.ground.effort += 2 * taken.len() as u64;
        taken
    }

    /// Puts back steps that were taken back from this very state.
    fn redo(&mut self, steps: &[Placed]) {
        for placed in steps {
            self.timelines.insert(&self.model.ground, &placed.step);
        }
        self.model.ground.effort += 2 * steps.len() as u64;
        self.trail.extend_from_slice(steps);
    }

    fn noise(&mut self) -> Ticks {
        if self.terms.noise == 0 { 0 } else { (self.model.random.unit() * self.terms.noise as f64) as Ticks }
    }

    /// The robot that may take a thing over: only one that the job is about, where that is known.
    fn helper_with(&self, variable: VariableId) -> Option<RobotId> {
        let claims = &self.terms.demands.claims;
        self.terms.helper.filter(|_| claims.is_empty() || claims.contains(&variable))
    }

    /// The graph in which a variable gets from one value to another: that of the robots at hand, if they suffice.
    fn graph_for(
        &mut self,
        variable: VariableId,
        from: Fluent,
        to: Fluent,
        agent: RobotId,
    ) -> Option<Rc<Graph>> {
        let ground = &self.model.ground;
        let owner = ground.variables.all[variable].robot;
        let named = [from, to].map(|value| ground.robot_in(value));
        if self.liberties.uses_all_robots {
            return self.model.graph(variable, Actors::All);
        }
        let helper = self.helper_with(variable);
        let nearest = named.into_iter().flatten().chain([self.terms.lead]);
        if helper.is_none()
            && let Some(graph) = self.graph_of_one(variable, [from, to], nearest)
        {
            return Some(graph);
        }
        let at_hand = [Some(self.terms.lead), helper].into_iter().chain(named).flatten();
        let mut robots: SmallVec<_, 4> =
            owner.map_or_else(|| at_hand.collect(), |owner| SmallVec::from([owner]));
        loop {
            robots.sort_unstable();
            robots.dedup();
            let graph = self.model.graph(variable, Actors::These(robots.clone()))?;
            // What a robot cannot reach by itself, it is not asked to.
            let is_own = owner.is_some() && !graph.edges.is_empty();
            if is_own || graph.distance(from, to, &mut self.model.ground.effort) < NEVER {
                return Some(graph);
            } else if owner.is_some() || robots.contains(&agent) {
                break;
            }
            robots.push(agent);
        }
        let mut others = Vec::from_iter(self.model.ground.robots.ids());
        others.sort_by_key(|&robot| self.timelines.free_from(robot));
        self.graph_of_one(variable, [from, to], others).or_else(|| self.model.graph(variable, Actors::All))
    }

    /// The graph of the first of these robots that can move a thing alone from one value to the other.
    fn graph_of_one(
        &mut self,
        variable: VariableId,
        ends: [Fluent; 2],
        robots: impl IntoIterator<Item = RobotId>,
    ) -> Option<Rc<Graph>> {
        self.model.ground.has_stopovers(variable).then_some(())?;
        robots.into_iter().find_map(|robot| {
            self.model.ground.effort += 1;
            let graph = self.model.graph(variable, Actors::Alone(robot, ends))?;
            (graph.distance(ends[0], ends[1], &mut self.model.ground.effort) < NEVER).then_some(graph)
        })
    }
}
