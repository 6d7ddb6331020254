//! Cuts long jobs where the first plan shows that another robot could go on: after one of the parts for an assembly has
//! been brought, or one of the parcels for a pallet.

use super::Editor;
use super::bidders::Experience;
use crate::ground::condition::Condition;
use crate::ground::operator::Write;
use crate::ids::{Fluent, JobId, Set};
use crate::jobs::Job;
use crate::plan::timeline::Owner;
use crate::plan::timelines::Step;
use crate::value::{Change, Range};

/// What a step leaves behind for a later step of its job.
struct Product {
    goal: Condition,
    /// The positions of the two steps.
    made_by: usize,
    used_by: usize,
}

impl Editor<'_> {
    /// Makes a job of each such product. Says whether there is any.
    pub(crate) fn subdivide(&mut self) -> bool {
        let whole = Vec::from_iter(self.jobs.ids().filter(|&job| !self.is_fixed[job]));
        let mut wanted = Set::default();
        for job in self.jobs.values() {
            wanted.extend(&job.fluents);
        }
        let count = self.jobs.len();
        for &job in &whole {
            let products = self.products(job, &wanted);
            self.add_parts(job, &products);
        }
        self.plan.commit();
        self.jobs.len() > count
    }

    /// Inserts all jobs anew, if that gives a better plan.
    pub(crate) fn construct_anew(&mut self) {
        let undivided = self.incumbent();
        let all = Vec::from_iter(self.jobs.ids().filter(|&job| !self.is_fixed[job]));
        self.remove(&all);
        self.plan.commit();
        self.construct(false);
        if undivided.score < self.score() {
            self.restore(&undivided);
        }
    }

    /// The parts begin without steps, since the whole job has them all.
    fn add_parts(&mut self, whole: JobId, products: &[Product]) {
        let mut parts: Vec<JobId> = Vec::new();
        for product in products {
            let mut part = Job::new(&self.model.ground, product.goal.clone()).passing();
            part.is_part = true;
            part.robots.clone_from(&self.jobs[whole].robots);
            // The steps of one number are planned in their order.
            part.predecessors.extend(parts.iter().rfind(|&&other| self.jobs[other].fluents == part.fluents));
            let part = self.jobs.push(part);
            self.experience.push(Experience::default());
            self.is_fixed.push(false);
            self.plan.add_job();
            parts.push(part);
        }
        for (product, &part) in products.iter().zip(&parts) {
            let user = products.iter().position(|other| other.made_by >= product.used_by);
            crate::jobs::order(&mut self.jobs, part, user.map_or(whole, |index| parts[index]));
        }
    }

    /// In the order of their steps.
    fn products(&self, job: JobId, wanted: &Set<Fluent>) -> Vec<Product> {
        let own = &self.jobs[job];
        let Some(work) = self.plan.jobs()[job].as_ref().filter(|_| own.penalty.is_none()) else {
            return Vec::new();
        };
        let mut products = Vec::new();
        for (made_by, step) in work.steps.iter().enumerate().filter(|(_, step)| self.frees_its_robot(step)) {
            let mut writes = step.operator.writes.iter().filter(|write| !wanted.contains(&write.fluent));
            products.extend(writes.find_map(|write| {
                let range = self.lasting_range(job, step, write)?;
                let reads =
                    |later: &Step| later.operator.needs.iter().any(|need| need.fluent == write.fluent);
                let distance = work.steps[made_by + 1..].iter().position(reads)?;
                let goal = Condition::Within(write.fluent, range);
                // What is used at once is best made by the robot that uses it.
                (distance > 0).then_some(Product { goal, made_by, used_by: made_by + 1 + distance })
            }));
        }
        products
    }

    /// Whether it is a step of the work after which its robot has nothing with it that it had.
    fn frees_its_robot(&self, step: &Step) -> bool {
        let ground = &self.model.ground;
        let is_carried = |fluent: Fluent| {
            let variable = ground.graph_variable(fluent).map(|variable| &ground.variables.all[variable]);
            ground.robot_in(fluent).is_some() && variable.is_some_and(|variable| variable.is_thing())
        };
        let writes = &step.operator.writes;
        let gives_up =
            |fluent| writes.iter().any(|write| write.fluent == fluent && write.change == Change::DELETE);
        let mut needs = step.operator.needs.iter().filter(|need| need.range == Range::TRUE);
        step.is_work
            && needs.all(|need| !is_carried(need.fluent) || gives_up(need.fluent))
            && !writes.iter().any(|write| write.change == Change::ADD && is_carried(write.fluent))
    }

    /// The value that a write brings about, if no other job has a hand in it and it is no stop of the job's own load.
    fn lasting_range(&self, job: JobId, step: &Step, write: &Write) -> Option<Range> {
        let ground = &self.model.ground;
        let info = &ground.fluents[write.fluent];
        let timeline = self.plan.timelines.of(write.fluent);
        let mut writers = timeline.writes().iter().map(|entry| entry.owner);
        let is_private = writers.all(|owner| matches!(owner, Owner::Step(_, writer) if writer == job));
        let is_load = info.variables.iter().any(|variable| self.jobs[job].claims.contains(variable));
        if !is_private || is_load || ground.robot_in(write.fluent).is_some() {
            return None;
        }
        let value = timeline.value_at(step.end());
        match write.change {
            _ if value == info.initial => None,
            Change::Shift(amount) if amount > 0.0 => Some(Range { low: value, high: f64::INFINITY }),
            Change::Shift(_) => None,
            Change::Set(_) => Some(Range::exactly(value)),
        }
    }
}
