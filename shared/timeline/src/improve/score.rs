//! What plans and bids are compared by.

use smallvec::SmallVec;

use crate::ids::{Fluent, JobId, RobotId, Table};
use crate::jobs::Job;
use crate::plan::{Plan, Work};
use crate::value::Ticks;

/// The weight of a robot's end time, and of its fourth power, when both are taken as shares of the makespan.
const LINEAR: f64 = 0.4;
const QUARTIC: f64 = 0.5;

/// Beyond this share, an end time weighs by the makespan that it causes.
const MOST_SHARE: f64 = 1.25;
/// With the end times, time counts about so many times in the guide. Costs and penalties must do so too.
const COST_WEIGHT: f64 = 2.5;
/// Where service time is minimised, the makespan counts this little in the objective, and each robot's end time this
/// much in the guide. Of two equally quick plans, the one whose robots are free sooner serves later goals better.
const MAKESPAN_PART: Ticks = 100;
const FREE_SOONER: f64 = 0.1;

/// Smaller is better, in this order.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
pub(crate) struct Score {
    /// Required jobs that are open.
    pub missing: usize,
    /// The makespan or the [`service_time`], the steps' costs and the penalties.
    pub objective: Ticks,
    /// The objective plus the robots' end times. Most edits leave the makespan as it is, and this tells them apart.
    pub guide: f64,
}

impl Score {
    /// Whether it is better by what the user has asked for.
    pub(crate) fn beats(self, other: Score) -> bool {
        (self.missing, self.objective) < (other.missing, other.objective)
    }
}

/// The objective of a plan that minimises service time, given when each fluent gets its final value.
pub(crate) fn service_time(
    served: &[Vec<Fluent>],
    makespan: Ticks,
    last_change: impl Fn(Fluent) -> Ticks,
) -> Ticks {
    let reached =
        served.iter().map(|fluents| fluents.iter().map(|&fluent| last_change(fluent)).max().unwrap_or(0));
    reached.sum::<Ticks>() + makespan / MAKESPAN_PART
}

/// Weighs the robots' end times: for the makespan, the late ones most.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scorer {
    /// About the makespan.
    pub reference: f64,
    /// How many robots share the work.
    pub robots: f64,
    pub minimises_service: bool,
}

impl Scorer {
    fn weight(self, end: Ticks) -> f64 {
        if self.minimises_service {
            return FREE_SOONER * end as f64;
        }
        let share = end as f64 / self.reference;
        self.reference * (LINEAR * share + QUARTIC * share.min(MOST_SHARE).powi(4)) / self.robots
    }

    /// What a job that ends at `end` adds to the objective of a plan with this makespan.
    fn delay(self, makespan: Ticks, end: Ticks) -> f64 {
        if self.minimises_service { end as f64 } else { (end - makespan).max(0) as f64 }
    }

    pub fn score(self, plan: &Plan, jobs: &Table<JobId, Job>, served: &[Vec<Fluent>]) -> Score {
        let time = match self.minimises_service {
            true => service_time(served, plan.makespan(), |fluent| plan.timelines.of(fluent).last_change()),
            false => plan.makespan(),
        };
        let mut score = Score { missing: 0, objective: time + plan.cost(), guide: 0.0 };
        for (job, _) in plan.jobs().iter().filter(|(_, work)| work.is_none()) {
            match jobs[job].penalty {
                Some(penalty) => score.objective += penalty,
                None => score.missing += 1,
            }
        }
        let ends = plan.timelines.robots.ids().map(|robot| self.weight(plan.timelines.free_from(robot)));
        let costs = (score.objective - time) as f64;
        score.guide = time as f64 + COST_WEIGHT * costs + ends.sum::<f64>();
        score
    }

    /// What it adds to the guide if a robot is busy until `end`, in a plan of this makespan.
    pub fn extension(self, plan: &Plan, makespan: Ticks, robot: RobotId, end: Ticks) -> f64 {
        self.delay(makespan, end) + self.occupation(plan, robot, end)
    }

    fn occupation(self, plan: &Plan, robot: RobotId, end: Ticks) -> f64 {
        let before = plan.timelines.free_from(robot);
        self.weight(end.max(before)) - self.weight(before)
    }

    /// What a bid adds to the guide.
    pub fn price(self, plan: &Plan, makespan: Ticks, work: &Work) -> f64 {
        let mut ends: SmallVec<(RobotId, Ticks), 4> = SmallVec::new();
        let mut price = self.delay(makespan, work.end() + 1);
        for step in &work.steps {
            price += COST_WEIGHT * step.operator.cost as f64;
            for &robot in &step.operator.robots {
                match ends.iter_mut().find(|(own, _)| *own == robot) {
                    Some((_, end)) => *end = (step.end() + 1).max(*end),
                    None => ends.push((robot, step.end() + 1)),
                }
            }
        }
        price + ends.into_iter().map(|(robot, end)| self.occupation(plan, robot, end)).sum::<f64>()
    }
}
