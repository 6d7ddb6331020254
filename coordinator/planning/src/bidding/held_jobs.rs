//! The jobs that an allocator is not asked about: those that a robot keeps, and for a language model those that the user has
//! given to one robot.

use std::collections::BTreeMap;

use lamma_pddl::Name;

use super::exchange::Assigned;
use super::market::Market;
use crate::plan::own_methods::OpenJob;

impl Market<'_> {
    /// The robots that have a job already, in the order of its seats, if they can still do it.
    fn holders(&self, lot: usize, job: &OpenJob) -> Option<Vec<usize>> {
        let lot = &self.task.lots[lot];
        let is_given = self.task.named.contains_key(&lot.subgoal)
            || self.model.members_in(&lot.objects).next().is_some();
        if is_given && self.request.asks_model() && job.bids.len() == 1 && job.seats.is_empty() {
            return Some(vec![self.model.member(&Name::new(job.bids.keys().next()?))?]);
        }
        let mut members = self.exchange.holders(lot)?;
        members.truncate(job.seats.len().max(1));
        let names = Vec::from_iter(members.iter().map(|&member| self.model.name(member).to_string()));
        let fill_seats = names.len() >= job.seats.len()
            && job.seats.iter().zip(&names).all(|(able, it)| able.contains(it));
        (fill_seats && job.bids.contains_key(&names[0])).then_some(members)
    }

    fn give(&self, lot: usize, members: &[usize]) {
        let partners = members[1..].iter().map(|&member| (member, None)).collect();
        self.exchange.assign(&self.task.lots[lot], Ok(Assigned { member: members[0], turn: None, partners }));
    }

    /// Assigns these jobs and removes them. Returns the time that they take, by robot.
    pub(super) fn assign_held_jobs(&self, jobs: &mut BTreeMap<usize, OpenJob>) -> BTreeMap<String, f64> {
        let mut loads = BTreeMap::new();
        jobs.retain(|&lot, job| {
            let Some(members) = self.holders(lot, job) else { return true };
            let time = job.bids[self.model.name(members[0]).as_str()] - self.wait_of(members[0]);
            for &member in &members {
                *loads.entry(self.model.name(member).to_string()).or_default() += time.max(0.0);
            }
            self.give(lot, &members);
            false
        });
        loads
    }

    /// In a trial auction: gives each job to its holders, or else to its lowest bidder.
    pub(super) fn assign_on_trial(&self, jobs: &BTreeMap<usize, OpenJob>) {
        for (&lot, job) in jobs {
            let lowest = || {
                let (robot, _) = job.bids.iter().min_by(|a, b| a.1.total_cmp(b.1))?;
                Some(vec![self.model.member(&Name::new(robot))?])
            };
            if let Some(members) = self.holders(lot, job).or_else(lowest) {
                self.give(lot, &members);
            }
        }
    }
}
