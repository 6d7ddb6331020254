//! Which robots are asked for a job. How the job began for one robot tells how soon another could begin it.

use std::rc::Rc;

use smallvec::SmallVec;

use super::Editor;
use super::insert::{Offer, Round, Style};
use crate::ground::lifted::Arguments;
use crate::ground::operator::Operator;
use crate::ids::{Id, JobId, RobotId};
use crate::plan::Work;
use crate::search::bid::Refusal;
use crate::value::{NEVER, Ticks};

/// The most robots whose bids are estimated for one job.
const MOST_ESTIMATES: usize = 64;
/// One in so many offers with noise goes to a drawn robot, whatever its estimate.
const ASKS_OUTSIDER_ONE_IN: usize = 8;
/// Of so many robots, one becomes a bidder's helper.
const HELPERS_DRAWN: usize = 4;
/// So many jobs without a bid show that insertion does not suit a task.
const FAILURES: usize = 2;
/// The first steps of so many ways to do a job are remembered.
const MOST_OPENINGS: usize = 3;

/// What has been learnt about a job.
#[derive(Clone, Default)]
pub(crate) struct Experience {
    /// The first steps of its work. With another actor, they tell how soon that one could begin.
    openings: SmallVec<Rc<Operator>, MOST_OPENINGS>,
    /// From the end of that step to the end of the job.
    pub length: Ticks,
    /// Whether a bid has needed more robots than those at hand.
    pub needs_others: bool,
    /// Whether a survey has found no bid for it.
    was_refused: bool,
}

impl Editor<'_> {
    /// The robots to ask, the most promising one last.
    pub(super) fn candidates(&mut self, offer: Offer, round: &Round, makespan: Ticks) -> Vec<RobotId> {
        if let Some(robot) = self.jobs[offer.job].parks {
            return vec![robot];
        }
        let may_bid = |&robot: &RobotId| !self.is_parked(robot) && self.jobs[offer.job].allows(robot);
        let mut robots = Vec::from_iter(self.model.ground.robots.ids().filter(may_bid));
        self.model.random.shuffle(&mut robots);
        robots.truncate(MOST_ESTIMATES);
        if self.experience[offer.job].openings.is_empty() {
            robots.sort_by_key(|&robot| {
                std::cmp::Reverse((Some(robot) != offer.lead, self.plan.timelines.free_from(robot)))
            });
            return robots;
        }
        let length = self.experience[offer.job].length;
        let mut ranked = Vec::new();
        for robot in robots {
            let end = self.beginning(offer.job, robot, round) + length;
            ranked.push((self.scorer.extension(&self.plan, makespan, robot, end), robot));
        }
        ranked.sort_by(|a, b| b.0.total_cmp(&a.0));
        let able = ranked.iter().filter(|(price, _)| *price < NEVER as f64 / 2.0).count();
        let mut robots = Vec::from_iter(ranked.into_iter().map(|(_, robot)| robot));
        let unable = robots.len() - able;
        if able == 0 {
            robots.sort_by_key(|&robot| std::cmp::Reverse(self.plan.timelines.free_from(robot)));
        }
        // A robot of another kind may do the job in another way, of which the estimates know nothing.
        if round.style.noise > 0.0 && robots.len() > 1 && self.model.random.one_in(ASKS_OUTSIDER_ONE_IN) {
            let outsider = robots.remove(self.model.random.below(robots.len() - 1));
            robots.push(outsider);
            return robots;
        }
        robots.split_off(if able > 0 { unable } else { 0 })
    }

    /// When a robot could have done the first step of a job's work, with noise. At least `NEVER` if that is not known.
    pub(super) fn beginning(&mut self, job: JobId, robot: RobotId, round: &Round) -> Ticks {
        let blur = (self.model.random.unit() * self.noise(round) as f64) as Ticks;
        let openings = self.experience[job].openings.clone();
        let steps: SmallVec<_, MOST_OPENINGS> =
            openings.iter().filter_map(|opening| self.with_actor(opening, robot)).collect();
        let mut search = self.search(job, robot, None, round);
        steps.iter().map(|step| search.estimate_step(step)).fold(NEVER, Ticks::min) + blur
    }

    /// Of a few robots, the one that could be somewhere soonest.
    pub(super) fn helper_for(&mut self, lead: RobotId) -> Option<RobotId> {
        let robots: SmallVec<_, HELPERS_DRAWN> = (0..HELPERS_DRAWN).map(|_| self.any_robot()).collect();
        let others = robots.into_iter().filter(|&robot| robot != lead && !self.is_parked(robot));
        others.min_by_key(|&robot| self.plan.timelines.free_from(robot) + self.model.usual_travel(robot))
    }

    pub(super) fn any_robot(&mut self) -> RobotId {
        RobotId::new(self.model.random.below(self.model.ground.robots.len()))
    }

    /// Whether a robot has gone to its final place.
    pub(super) fn is_parked(&self, robot: RobotId) -> bool {
        self.parking[robot].iter().any(|&job| self.plan.jobs()[job].is_some())
    }

    fn with_actor(&mut self, step: &Operator, actor: RobotId) -> Option<Operator> {
        let ground = &mut self.model.ground;
        let old = step.binding[0];
        let new = ground.robots[actor];
        let args = &step.binding[..ground.schemas[step.schema].parameters.len()];
        let args: Arguments = args
            .iter()
            .map(|&arg| {
                if arg == old {
                    new
                } else if arg == new {
                    old
                } else {
                    arg
                }
            })
            .collect();
        ground.instance(step.schema, &args)
    }

    pub(super) fn learn(&mut self, job: JobId, work: &Work) {
        self.experience[job].needs_others |= work.has_called_all;
        let Some(first) = work.steps.iter().find(|step| step.is_work) else { return };
        let experience = &mut self.experience[job];
        let length = work.end() - first.end();
        experience.length =
            if experience.openings.is_empty() { length } else { length.min(experience.length) };
        experience.openings.retain(|opening| opening.schema != first.operator.schema);
        experience.openings.truncate(MOST_OPENINGS - 1);
        experience.openings.insert(0, first.operator.clone());
    }

    /// Lets one robot plan each job as if there were no other, to learn how it begins, how long it takes, and which job it
    /// has to follow. Returns the ends of those that need none, or gives up if most of the first ones find no bid.
    pub(super) fn survey(&mut self, offers: &[Offer], style: Style, may_give_up: bool) -> Option<Vec<Ticks>> {
        let round = self.round(offers, Style { bidders: 1, ..style });
        let mut ends = Vec::new();
        let mut failures = 0;
        let mut last_opening: Option<Rc<Operator>> = None;
        for &Offer { job, .. } in offers {
            if self.model.ground.robots.len() == 0 || self.is_over() {
                break;
            }
            // The first survey has asked the same, and a failure takes the whole budget of a bid.
            if self.experience[job].was_refused && self.experience[job].openings.is_empty() {
                continue;
            }
            // A robot like the one that has done the last job is likely to be able to do this one.
            let mut robots = [(); 4].map(|()| self.any_robot());
            robots.sort_by_key(|&robot| {
                last_opening.as_ref().is_some_and(|step| self.with_actor(step, robot).is_none())
            });
            match self.best_bid(Offer { job, lead: Some(robots[0]), is_displaced: true }, &round) {
                Ok(work) => ends.push(work.end()),
                Err(Refusal::After(other)) => self.jobs[job].predecessors.push(other),
                Err(Refusal::Late | Refusal::NoWay) => {
                    self.experience[job].was_refused = may_give_up && !self.is_over();
                    failures += usize::from(self.jobs[job].penalty.is_none());
                }
            }
            if may_give_up && failures >= FAILURES && failures > ends.iter().filter(|&&end| end > 0).count() {
                return None;
            }
            last_opening = self.experience[job].openings.first().cloned().or(last_opening);
        }
        Some(ends)
    }
}
