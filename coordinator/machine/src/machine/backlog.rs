//! Arrivals that no robot could act on yet. One repair serves them all, just before a step would begin.

use crate::machine::Coordinator;
use crate::machine::phase::{Following, Phase};

/// With so many jobs ahead of it, a robot that waits for another is not sent elsewhere at once.
const BACKLOG: usize = 4;

impl Coordinator {
    /// Whether the simulator, which has paused for an arrival, will pause for the next before the plan could matter.
    pub(crate) fn can_arrival_wait(&self) -> bool {
        let (Phase::Executing(following), Some(now)) = (&self.phase, self.undecided_pause()) else {
            return false;
        };
        // The plan's times are the real ones, and the user's own methods and a model are asked at each arrival.
        let is_on_schedule = self.options.spread == 0.0
            && self.continuity().is_some()
            && self.mission.faults.is_empty()
            && self.fleet.view.status().paces.is_empty()
            && self.options.own_methods.is_empty()
            && !self.has_allocator()
            && !self.has_hidden_state()
            && self.newly_found().is_empty();
        let next = self.arrivals.times().iter().filter(|time| **time > now).min();
        is_on_schedule && next.is_some_and(|next| self.is_occupied(following, now.units(), next.units()))
    }

    /// Whether no step begins between two times, and each robot is at work throughout or has a backlog.
    fn is_occupied(&self, Following { plan, told, .. }: &Following, from: f64, until: f64) -> bool {
        let (base, team) = (self.mission.plan_start, &self.config.team);
        let mut busy = Vec::new();
        for step in &plan.timeline {
            let (start, end) = (base + step.start, base + step.start + step.duration);
            if (from - 1e-6..until).contains(&start) {
                return false;
            } else if start < from && end >= until {
                busy.push(&step.act);
            }
        }
        busy.extend(self.open_carried_steps().filter(|step| step.end.units() >= until).map(|step| &step.act));
        let jobs_ahead = plan.ends.iter().filter(|end| !end.idle && end.done > told[end.member]).count();
        let robots = self.fleet.roster.available();
        let works = |&member: &usize| {
            busy.iter().any(|act| act.args.iter().any(|arg| team.members[member].name == arg.as_str()))
        };
        let has_steps_ahead = |&member: &usize| told[member].index() < plan.steps[member].len();
        robots
            .iter()
            .all(|member| works(member) || jobs_ahead >= BACKLOG * robots.len() && has_steps_ahead(member))
    }
}
