//! The timelines of all fluents, state variables and robots.

use std::rc::Rc;

use super::timeline::{Owner, Read, Timeline};
use crate::ground::Grounder;
use crate::ground::lifted::Phase;
use crate::ground::operator::Operator;
use crate::ids::{Fluent, Id, JobId, RobotId, StepId, Table, VariableId};
use crate::value::{Change, NEVER, Range, Ticks};

/// The time of the initial state.
pub(crate) const BEGINNING: Ticks = -1;

static UNTOUCHED: Timeline = Timeline::new(0.0);

/// An operator at its time.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    pub id: StepId,
    pub job: JobId,
    /// Nothing of it is open.
    pub operator: Rc<Operator>,
    pub start: Ticks,
    /// Whether it is part of the job's work. Other steps only get robots into the place or state for that.
    pub is_work: bool,
}

impl Step {
    pub(crate) fn end(&self) -> Ticks {
        self.start + self.operator.duration
    }

    pub(crate) fn owner(&self) -> Owner {
        Owner::Step(self.id, self.job)
    }
}

/// A time in which a robot is occupied, both ends included.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Busy {
    pub start: Ticks,
    pub end: Ticks,
    pub step: StepId,
    pub job: JobId,
}

pub(crate) struct Timelines {
    fluents: Table<Fluent, Timeline>,
    /// When each variable takes which value.
    values: Table<VariableId, Vec<(Ticks, Fluent)>>,
    pub robots: Table<RobotId, Vec<Busy>>,
    /// When each robot can begin.
    ready: Table<RobotId, Ticks>,
    /// When each of the equipment's steps ends, ascending, with its job.
    pub equipment_ends: Vec<(Ticks, JobId)>,
    steps: usize,
}

impl Timelines {
    /// Those of the initial state and the timed literals.
    pub fn new(ground: &Grounder) -> Self {
        let mut timelines = Timelines {
            fluents: ground.fluents.values().map(|fluent| Timeline::new(fluent.initial)).collect(),
            values: Table::default(),
            robots: ground.robots.ids().map(|_| Vec::new()).collect(),
            ready: ground.busy_for.values().map(|time| ground.scale.ticks(*time)).collect(),
            equipment_ends: Vec::new(),
            steps: 0,
        };
        for (fluent, _) in ground.fluents.iter().filter(|(_, info)| info.initial == 1.0) {
            timelines.add_value(ground, fluent, BEGINNING);
        }
        for literal in &ground.literals {
            // Between two ticks, a window opens at the later one and closes at the earlier one.
            let time = if literal.holds {
                ground.scale.ticks(literal.time)
            } else {
                ground.scale.tick_before(literal.time)
            };
            timelines.fluents[literal.fluent].add_write(
                time,
                Owner::Literal,
                Change::Set(f64::from(literal.holds)),
            );
            if literal.holds {
                timelines.add_value(ground, literal.fluent, time);
            }
        }
        timelines
    }

    pub fn of(&self, fluent: Fluent) -> &Timeline {
        if fluent.index() < self.fluents.len() { &self.fluents[fluent] } else { &UNTOUCHED }
    }

    fn of_mut(&mut self, fluent: Fluent) -> &mut Timeline {
        while self.fluents.len() <= fluent.index() {
            self.fluents.push(UNTOUCHED.clone());
        }
        &mut self.fluents[fluent]
    }

    pub(crate) fn final_value(&self, fluent: Fluent) -> f64 {
        self.of(fluent).value_at(NEVER)
    }

    /// The values of a variable, each with the time at which it is taken.
    pub fn history(&self, variable: VariableId) -> &[(Ticks, Fluent)] {
        if variable.index() < self.values.len() { &self.values[variable] } else { &[] }
    }

    /// The last value that a variable has taken by this time.
    pub(crate) fn value_of(&self, variable: VariableId, time: Ticks) -> Option<(Ticks, Fluent)> {
        self.history(variable).iter().rfind(|(since, _)| *since <= time).copied()
    }

    /// When a robot has done all its steps, and is free for another.
    pub(crate) fn free_from(&self, robot: RobotId) -> Ticks {
        self.robots[robot].last().map_or(self.ready[robot], |busy| busy.end + 1)
    }

    /// Whether every step and goal finds the values that it needs.
    pub fn is_consistent(&self) -> bool {
        self.fluents.values().all(|timeline| timeline.first_violation(BEGINNING, NEVER).is_none())
    }

    /// When all robots are free, and the equipment too.
    pub fn makespan(&self) -> Ticks {
        let robots = self.robots.values().filter_map(|steps| Some(steps.last()?.end + 1));
        robots.chain(self.equipment_ends.last().map(|(end, _)| end + 1)).max().unwrap_or(0)
    }

    /// The first start at or after `from` for a step of this duration between a robot's others.
    pub fn gap(&self, robot: RobotId, mut from: Ticks, duration: Ticks) -> Ticks {
        let steps = &self.robots[robot];
        from = from.max(self.ready[robot]);
        for busy in &steps[steps.partition_point(|busy| busy.end < from)..] {
            if busy.start > from + duration {
                break;
            }
            from = busy.end + 1;
        }
        from
    }

    /// The id of the next step. Those of all steps so far are smaller.
    pub(crate) fn next_id(&self) -> StepId {
        StepId::new(self.steps)
    }

    pub fn insert(&mut self, ground: &Grounder, step: &Step) {
        self.steps = self.steps.max(step.id.index() + 1);
        let operator = &*step.operator;
        let owner = step.owner();
        for need in &operator.needs {
            let (first, last) = operator.span(need.phase);
            let is_instant = need.phase != Phase::During;
            let read = Read {
                from: step.start + first,
                until: step.start + last,
                range: need.range,
                owner,
                is_instant,
            };
            self.of_mut(need.fluent).add_read(read);
        }
        for write in &operator.writes {
            let time = step.start + operator.offset(write.at);
            self.of_mut(write.fluent).add_write(time, owner, write.change);
            if write.change == Change::ADD {
                self.add_value(ground, write.fluent, time);
            }
        }
        for &robot in &operator.robots {
            let steps = &mut self.robots[robot];
            let busy = Busy { start: step.start, end: step.end(), step: step.id, job: step.job };
            steps.insert(steps.partition_point(|other| other.start < step.start), busy);
        }
        if operator.is_equipment() {
            let ends = &mut self.equipment_ends;
            ends.insert(ends.partition_point(|(end, _)| *end <= step.end()), (step.end(), step.job));
        }
    }

    pub fn remove(&mut self, ground: &Grounder, step: &Step) {
        let operator = &*step.operator;
        let owner = step.owner();
        for need in &operator.needs {
            self.fluents[need.fluent].remove_read(step.start + operator.span(need.phase).1, owner);
        }
        for write in &operator.writes {
            let time = step.start + operator.offset(write.at);
            self.fluents[write.fluent].remove_write(time, owner);
            for &variable in
                ground.fluents[write.fluent].variables.iter().filter(|_| write.change == Change::ADD)
            {
                let history = &mut self.values[variable];
                if let Some(index) = history.iter().rposition(|value| *value == (time, write.fluent)) {
                    history.remove(index);
                }
            }
        }
        for &robot in &operator.robots {
            let steps = &mut self.robots[robot];
            if let Some(index) = steps.iter().rposition(|busy| busy.step == step.id) {
                steps.remove(index);
            }
        }
        if operator.is_equipment()
            && let Some(index) = self.equipment_ends.iter().rposition(|end| *end == (step.end(), step.job))
        {
            self.equipment_ends.remove(index);
        }
    }

    fn add_value(&mut self, ground: &Grounder, fluent: Fluent, time: Ticks) {
        for &variable in &ground.fluents[fluent].variables {
            while self.values.len() <= variable.index() {
                self.values.push(Vec::new());
            }
            let history = &mut self.values[variable];
            history.insert(history.partition_point(|(since, _)| *since <= time), (time, fluent));
        }
    }

    /// Has a job's goal read a final value, so that no step takes it away unnoticed.
    pub fn protect(&mut self, job: JobId, fluent: Fluent, range: Range) {
        let read = Read { from: NEVER, until: NEVER, range, owner: Owner::Goal(job), is_instant: false };
        self.of_mut(fluent).add_read(read);
    }

    pub(crate) fn unprotect(&mut self, job: JobId, fluent: Fluent) {
        self.of_mut(fluent).remove_read(NEVER, Owner::Goal(job));
    }
}
