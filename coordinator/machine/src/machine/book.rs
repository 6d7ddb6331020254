//! Follows the book of a standing team: the windows, order, urgencies and rewards that rows have given its jobs.

use std::collections::BTreeMap;
use std::sync::Arc;

use lamma_pddl::ast::{Condition, Domain};
use lamma_pddl::{Relations, TaskConstraints, Timing, Urgency, parse_condition, parse_ground_atom};
use lamma_planning::team::Team;
use lamma_protocol::timing::Time;

use crate::machine::Coordinator;

/// What the world's files say of the things that rows replace.
pub(super) struct Unamended {
    timing: Arc<Timing>,
    rewards: BTreeMap<Condition, f64>,
    relations: Relations,
    /// The book that has been followed.
    pub serial: u64,
}

impl Coordinator {
    /// Call this before the objects are followed, which brings the interpreters up to date.
    pub(super) fn follow_book(&mut self) {
        let serial = self.fleet.view.objects().map_or(0, |objects| objects.book.serial);
        if serial == self.unamended.as_ref().map_or(0, |it| it.serial) {
            return;
        }
        let files = self.unamended.take().unwrap_or_else(|| Unamended {
            timing: self.timing.clone(),
            rewards: self.rewards(),
            relations: self.config.team.domain.relations.clone(),
            serial,
        });
        let Some(book) = self.fleet.view.objects().map(|objects| &objects.book) else { return };
        let (mut timing, mut rewards) = (files.timing.with_windows(book.literals()), files.rewards.clone());
        for job in book.jobs.values().filter(|_| timing.is_amendable) {
            let (Ok(fact), Ok(goal)) = (parse_ground_atom(&job.goal), parse_condition(&job.goal)) else {
                continue;
            };
            match (Urgency { priority: job.priority, due: job.due.map(Time::units) }) {
                urgency if urgency == Urgency::default() => timing.urgencies.remove(&fact),
                urgency => timing.urgencies.insert(fact, urgency),
            };
            match job.reward.as_ref().and_then(|reward| reward.parse().ok()) {
                Some(reward) => rewards.insert(goal, reward),
                None => rewards.remove(&goal),
            };
        }
        let relations = files.relations.with_order(&book.order, &book.objects);
        self.constraints = Arc::new(TaskConstraints::of_rewards(rewards));
        if let Some(Some(timed)) = self.timed.get_mut() {
            timed.set_literals(timing.literals.clone());
        }
        self.timing = Arc::new(timing);
        for team in self.fleet.declared.iter_mut().map(|(team, _)| team).chain([&mut self.config.team]) {
            relate(Arc::make_mut(team), &relations);
        }
        self.unamended = Some(Unamended { serial, ..files });
    }
}

/// Gives all domains of a team these relations. Members that have shared a domain still do.
fn relate(team: &mut Team, relations: &Relations) {
    let mut known: Vec<(Arc<Domain>, Arc<Domain>)> = Vec::new();
    for domain in team.members.iter_mut().map(|member| &mut member.domain).chain([&mut team.domain]) {
        let at = known.iter().position(|(old, _)| Arc::ptr_eq(old, domain)).unwrap_or_else(|| {
            let new = Domain { relations: relations.clone(), ..Domain::clone(domain) };
            known.push((domain.clone(), Arc::new(new)));
            known.len() - 1
        });
        *domain = known[at].1.clone();
    }
}
