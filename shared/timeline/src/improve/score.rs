//! What plans and bids are compared by.

use smallvec::SmallVec;

use crate::ids::{JobId, RobotId, Table};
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

/// Smaller is better, in this order.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
pub(crate) struct Score {
    /// Required jobs that are open.
    pub missing: usize,
    /// The makespan, the steps' costs and the penalties.
    pub objective: Ticks,
    /// The objective plus the robots' end times. Most edits leave the makespan as it is, and this tells them apart.
    pub guide: f64,
}

impl Score {
    /// Whether it is better by what the user has asked for.
    pub fn beats(self, other: Score) -> bool {
        (self.missing, self.objective) < (other.missing, other.objective)
    }
}

/// Weighs the robots' end times, the late ones most.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scorer {
    /// About the makespan.
    pub reference: f64,
    /// How many robots share the work.
    pub robots: f64,
}

impl Scorer {
    fn weight(self, end: Ticks) -> f64 {
        let share = end as f64 / self.reference;
        self.reference * (LINEAR * share + QUARTIC * share.min(MOST_SHARE).powi(4)) / self.robots
    }

    pub fn score(self, plan: &Plan, jobs: &Table<JobId, Job>) -> Score {
        let mut score = Score { missing: 0, objective: plan.makespan() + plan.cost(), guide: 0.0 };
        for (job, _) in plan.jobs().iter().filter(|(_, work)| work.is_none()) {
            match jobs[job].penalty {
                Some(penalty) => score.objective += penalty,
                None => score.missing += 1,
            }
        }
        let ends = plan.timelines.robots.ids().map(|robot| self.weight(plan.timelines.free_from(robot)));
        let costs = (score.objective - plan.makespan()) as f64;
        score.guide = plan.makespan() as f64 + COST_WEIGHT * costs + ends.sum::<f64>();
        score
    }

    /// What it adds to the guide if a robot is busy until `end`, in a plan of this makespan.
    pub fn extension(self, plan: &Plan, makespan: Ticks, robot: RobotId, end: Ticks) -> f64 {
        let before = plan.timelines.free_from(robot);
        (end - makespan).max(0) as f64 + self.weight(end.max(before)) - self.weight(before)
    }

    /// What a bid adds to the guide.
    pub fn price(self, plan: &Plan, makespan: Ticks, work: &Work) -> f64 {
        let mut ends: SmallVec<[(RobotId, Ticks); 4]> = SmallVec::new();
        let mut price = (work.end() + 1 - makespan).max(0) as f64;
        for step in &work.steps {
            price += COST_WEIGHT * step.operator.cost as f64;
            for &robot in &step.operator.robots {
                match ends.iter_mut().find(|(own, _)| *own == robot) {
                    Some((_, end)) => *end = (step.end() + 1).max(*end),
                    None => ends.push((robot, step.end() + 1)),
                }
            }
        }
        price + ends.into_iter().map(|(robot, end)| self.extension(plan, end, robot, end)).sum::<f64>()
    }
}
