//! What an allocator says about its plan. The later stages decide from this whether they apply.

use std::collections::BTreeSet;

use crate::operations::Unfit;
use crate::plan::stages::PlanningStage;

#[derive(Clone, Default)]
pub(crate) struct Report {
    /// The name of what has made the plan.
    pub allocator: &'static str,
    /// Present if the scheduler has taken part.
    pub schedule: Option<ScheduleReport>,
    /// Why the scheduler has left jobs to other allocators.
    pub unscheduled: Option<Unfit>,
    /// Whether robots can be in each other's way.
    pub has_traffic: bool,
    /// Whether the plan has at least the required jobs that the scheduler has chosen, so that none has given way to a reward.
    pub has_chosen: bool,
    /// Whether insertion has searched from the plan, so that reinsertion would repeat that.
    pub has_inserted: bool,
}

#[derive(Clone, Default)]
pub(crate) struct ScheduleReport {
    pub shape: Shape,
    /// How many steps the scheduler has planned.
    pub steps: usize,
    /// The lots that it has left out for lack of time or worth. No other allocator would do better with them.
    pub passed_over: BTreeSet<usize>,
    /// Whether the plan sets a load down that its robot cannot deliver. No goal asks for that step.
    pub sets_loads_down: bool,
    /// See [`Planned::relays`](crate::plan::request::Planned::relays).
    pub relays: Vec<lamma_pddl::ast::Condition>,
    /// Whether it has searched on from the kept jobs, and so has tried all that a new plan could do with them.
    pub is_revised: bool,
}

/// What the scheduled jobs are like.
#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) enum Shape {
    /// No job can be split, or needs a set-up.
    Plain,
    /// The jobs are planned with their order, crews and set-ups.
    Project,
    #[default]
    Other,
}

impl Report {
    pub fn of(allocator: &'static str) -> Self {
        Report { allocator, ..Report::default() }
    }

    pub fn of_schedule(schedule: ScheduleReport) -> Self {
        Report { schedule: Some(schedule), has_chosen: true, ..Report::of(PlanningStage::Scheduler.name()) }
    }

    /// Adds the report for a further wave of lots.
    pub fn extend(&mut self, mut wave: Report) {
        if let (Some(earlier), Some(later)) = (self.schedule.take(), &mut wave.schedule) {
            later.steps += earlier.steps;
            later.passed_over.extend(earlier.passed_over);
            later.sets_loads_down |= earlier.sets_loads_down;
        }
        *self = Report { unscheduled: self.unscheduled.take().or(wave.unscheduled), ..wave };
    }

    /// Notes that a plan from insertion has replaced the allocator's.
    pub fn replace_by_insertion(&mut self) {
        self.allocator = PlanningStage::Insertion.name();
        self.has_inserted = true;
    }

    /// Whether some of the plan is the scheduler's.
    pub fn is_scheduled(&self) -> bool {
        self.schedule.is_some() && self.allocator != PlanningStage::Insertion.name()
    }

    /// Whether the scheduler has planned all jobs, and found them to be of this shape.
    pub fn is_scheduled_as(&self, shape: Shape) -> bool {
        self.unscheduled.is_none() && self.schedule.as_ref().is_some_and(|it| it.shape == shape)
    }

    pub fn passed_over(&self) -> &BTreeSet<usize> {
        static NONE: BTreeSet<usize> = BTreeSet::new();
        self.schedule.as_ref().map_or(&NONE, |it| &it.passed_over)
    }
}
