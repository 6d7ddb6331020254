//! The causal links of an example, and which of them belong to the job's own work.

use crate::ground::Grounder;
use crate::ground::condition::Condition;
use crate::ground::lifted::{Outcome, Phase};
use crate::ground::operator::{Need, Operator};
use crate::ids::{Map, Object, StepId};
use crate::plan::timeline::Owner;
use crate::plan::timelines::{Step, Timelines};
use crate::value::{Change, NEVER, Range};

/// How much of an example a pattern keeps.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Detail {
    /// What each job has to do anew. What jobs can share, such as an open face of a mine, is brought about on demand.
    Work,
    /// Everything but plain moves, for conditions that the search does not bring about, or not well.
    Preparation,
}

#[derive(Clone, Debug)]
pub(super) struct GroundLink {
    /// Positions in the example.
    pub suppliers: Vec<usize>,
    pub consumer: Option<usize>,
    pub need: Need,
    pub is_amount: bool,
    /// The value was there before the example changed it, as an empty hand is.
    pub is_restored: bool,
    /// The supplier provides it only while it runs.
    pub is_enclosing: bool,
    pub consumed: f64,
}

pub(super) struct Links<'a> {
    pub all: Vec<GroundLink>,
    ground: &'a Grounder,
    steps: &'a [Step],
    objects: &'a [Object],
}

impl<'a> Links<'a> {
    /// The steps are on the timelines, and `objects` are those that the goal is about.
    pub fn new(
        ground: &'a Grounder,
        timelines: &Timelines,
        steps: &'a [Step],
        goal: &Condition,
        objects: &'a [Object],
    ) -> Self {
        let positions: Map<StepId, usize> =
            steps.iter().enumerate().map(|(at, step)| (step.id, at)).collect();
        let mut reasons = Vec::new();
        goal.evaluate(&|fluent| timelines.final_value(fluent), &mut reasons);
        let of_goal =
            reasons.into_iter().map(|(fluent, range)| (None, Need { fluent, phase: Phase::Start, range }));
        let of_steps = steps.iter().enumerate();
        let of_steps =
            of_steps.flat_map(|(at, step)| step.operator.needs.iter().map(move |need| (Some(at), *need)));
        let mut all: Vec<GroundLink> = Vec::new();
        for (consumer, mut need) in of_steps.chain(of_goal) {
            let step = consumer.map(|at| &steps[at]);
            let is_amount = step.is_some_and(|step| is_amount(ground, &step.operator, &need));
            if is_amount {
                need.range = Range::beyond(0.0, need.range.low > 0.0);
            }
            let is_same = |link: &GroundLink| {
                (link.consumer, link.need.fluent, link.is_amount) == (consumer, need.fluent, is_amount)
            };
            if all.iter().any(is_same) {
                continue;
            }
            let timeline = timelines.of(need.fluent);
            let time = step.map_or(NEVER, |step| step.start + step.operator.span(need.phase).0);
            let suppliers = timeline.suppliers(need.range, time).into_iter().rev();
            let suppliers = suppliers.filter_map(|(_, id)| positions.get(&id).copied());
            let suppliers = Vec::from_iter(suppliers.filter(|&at| Some(at) != consumer));
            let is_own = |owner: Owner| matches!(owner, Owner::Step(id, _) if positions.contains_key(&id));
            let first_write = timeline.writes().iter().find(|write| is_own(write.owner));
            all.push(GroundLink {
                is_restored: !is_amount
                    && first_write
                        .is_some_and(|write| need.range.contains(timeline.value_at(write.time - 1))),
                is_enclosing: suppliers
                    .iter()
                    .any(|&at| steps[at].operator.is_passing(need.fluent) && time < steps[at].end()),
                consumed: step.filter(|_| !is_amount).map_or(0.0, |step| consumed(&step.operator, &need)),
                suppliers,
                consumer,
                need,
                is_amount,
            });
        }
        Links { all, ground, steps, objects }
    }

    /// Which links the pattern keeps, and so which steps: those that lead to the goal by such links.
    pub fn kept(&self, detail: Detail) -> (Vec<bool>, Vec<bool>) {
        let mut links = vec![false; self.all.len()];
        let mut steps = vec![false; self.steps.len()];
        let mut open = vec![None];
        while let Some(consumer) = open.pop() {
            for (index, link) in self.all.iter().enumerate().filter(|(_, link)| link.consumer == consumer) {
                if link.suppliers.is_empty() || !self.is_kept(link, detail) {
                    continue;
                }
                links[index] = true;
                for &supplier in &link.suppliers {
                    if !std::mem::replace(&mut steps[supplier], true) {
                        open.push(Some(supplier));
                    }
                }
            }
        }
        (links, steps)
    }

    fn is_kept(&self, link: &GroundLink, detail: Detail) -> bool {
        let fluent = link.need.fluent;
        let is_of_robot = self.ground.robot_in(fluent).is_some();
        let is_of_job = self.ground.fluents[fluent].args.iter().any(|object| self.objects.contains(object));
        let supplier = link.suppliers[link.suppliers.len() - 1];
        let operator = &self.steps[supplier].operator;
        let Some(consumer) = link.consumer.filter(|_| !link.is_amount) else { return true };
        if link.is_enclosing || link.is_restored && (is_of_robot || !is_of_job) {
            return false;
        }
        if detail == Detail::Preparation {
            return !self.moves_robot(operator) || self.is_prepared(supplier);
        }
        // Other jobs may share an enclosing step, and with it all that it supplies.
        let encloses = |other: &GroundLink| {
            other.is_enclosing && other.consumer == link.consumer && other.suppliers.contains(&supplier)
        };
        // How many facts a quantifier asks for differs from job to job.
        let schema = &self.ground.schemas[self.steps[consumer].operator.schema];
        if self.all.iter().any(encloses) || schema.quantifies_over(self.ground.fluents[fluent].symbol) {
            return false;
        }
        // The way of a robot, or of what it takes along, differs from job to job.
        if self.moves_robot(operator) && self.ground.graph_variable(fluent).is_some() {
            return false;
        }
        if !is_of_robot {
            return is_of_job || link.consumed > 0.0;
        }
        if self.ground.is_number(fluent) {
            // Units that are carried to a total, as opposed to fuel.
            let adds_up = |other: &GroundLink| {
                other.suppliers.contains(&consumer)
                    && self.ground.is_number(other.need.fluent)
                    && self.ground.robot_in(other.need.fluent).is_none()
            };
            let is_added = operator.shift(fluent) != 0.0;
            return link.consumed > 0.0 && is_added && self.all.iter().any(adds_up);
        }
        // A load, as opposed to a tool that the robot happens to put away later.
        let is_given_up = self.all.iter().any(|other| other.need.fluent == fluent && other.consumed > 0.0);
        let is_used_up = link.consumed > 0.0 || is_of_job && is_given_up;
        is_used_up && (self.changes_world(operator) || operator.robots.len() > 1)
    }

    fn moves_robot(&self, operator: &Operator) -> bool {
        operator.writes.iter().any(|write| self.ground.is_place(write.fluent))
    }

    /// Whether the example has done something for a step, other than moving there and making its robot ready.
    fn is_prepared(&self, step: usize) -> bool {
        let mut inputs = self.all.iter().filter(|link| link.consumer == Some(step) && !link.is_restored);
        let prepares = |operator: &Operator| !self.moves_robot(operator) && self.changes_world(operator);
        inputs.any(|link| link.suppliers.iter().any(|&at| prepares(&self.steps[at].operator)))
    }

    /// Whether a step changes more than the state of robots.
    fn changes_world(&self, operator: &Operator) -> bool {
        operator.writes.iter().any(|write| self.ground.robot_in(write.fluent).is_none())
    }
}

/// Whether a step reads a number that is not zero for the amount of one of its effects.
fn is_amount(ground: &Grounder, operator: &Operator, need: &Need) -> bool {
    let mut is_read = false;
    for (.., outcome) in ground.schemas[operator.schema].outcomes() {
        if let Outcome::Number(_, amount) = outcome {
            amount.visit_symbols(&mut |symbol| is_read |= symbol == ground.fluents[need.fluent].symbol);
        }
    }
    is_read && need.range.low == need.range.high && !need.range.contains(0.0)
}

fn consumed(operator: &Operator, need: &Need) -> f64 {
    let last = operator
        .writes
        .iter()
        .filter(|write| write.fluent == need.fluent)
        .max_by_key(|write| operator.offset(write.at));
    match last.map(|write| write.change) {
        Some(Change::Set(value)) if !need.range.contains(value) => need.range.low.max(1.0),
        Some(Change::Shift(_)) if need.range.high.is_infinite() => (-operator.shift(need.fluent)).max(0.0),
        _ => 0.0,
    }
}
