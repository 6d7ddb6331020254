//! Slack before deadlines and the ends of shifts, for steps that take longer than planned.
//!
//! A margin is *wanted* or *binding*. The search tries to reach the wanted ones before it shortens the schedule. What the
//! required jobs and the final places have reached is binding from then on, so that optional jobs cannot use it up.

use super::model::Project;
use crate::ids::ANYWHERE;
use crate::margin::{margin, typical_step};
use crate::problem::{NEVER, Time};

#[derive(Clone, Copy, Default)]
pub(super) struct Margin {
    pub wanted: Time,
    pub binding: Time,
}

/// The latest ends that two margins allow.
#[derive(Clone, Copy)]
pub(super) struct Limits {
    pub wanted: Time,
    pub binding: Time,
}

#[derive(Clone)]
pub(super) struct Margins {
    /// By node: before its deadline.
    pub nodes: Vec<Margin>,
    /// By agent: before the end of its shift.
    pub shifts: Vec<Margin>,
    /// By node: whether its job is required, or comes before one that is.
    pub is_needed: Vec<bool>,
    /// Whether the optional jobs want margins too.
    pub is_for_all: bool,
}

impl Margins {
    /// Those that the needed jobs and the final places want. `None` if durations are certain, or nothing can be late.
    pub fn of(project: &Project<'_>, is_needed: &[bool]) -> Option<Margins> {
        let spread = project.problem.spread;
        let work = typical_step(project.nodes.iter().map(|node| node.duration as f64));
        // Most ways in a schedule are shorter than the mean way between two sites.
        let way = project.travel.iter().map(|it| 0.5 / it.distance_per_tick).fold(f64::INFINITY, f64::min);
        let step = if way.is_finite() { work.max(way) } else { work };
        let before = |due: Time| Margin {
            wanted: if due < NEVER { margin(spread, step, due as f64) as Time } else { 0 },
            binding: 0,
        };
        let margins = Margins {
            nodes: project.nodes.iter().map(|node| before(node.due)).collect(),
            shifts: project.agents.iter().map(|agent| before(agent.horizon)).collect(),
            is_needed: project.nodes.iter().map(|node| is_needed[node.job]).collect(),
            is_for_all: false,
        };
        margins.nodes.iter().chain(&margins.shifts).any(|it| it.wanted > 0).then_some(margins)
    }

    /// The same with nothing wanted beyond what is binding.
    pub fn binding_only(&self) -> Margins {
        let mut margins = self.clone();
        margins.nodes.iter_mut().chain(&mut margins.shifts).for_each(|it| it.wanted = it.binding);
        margins
    }
}

/// Whether a robot has to be somewhere when its shift ends.
pub(super) fn has_final_place(project: &Project<'_>, agent: usize) -> bool {
    project.stages[project.agents[agent].end].spec.site != ANYWHERE
}

/// The limits of a node whose seats have these agents and deadlines.
pub(super) fn limits(
    project: &Project<'_>,
    margins: Option<&Margins>,
    node: usize,
    seats: impl Iterator<Item = (usize, Time)>,
) -> Limits {
    let less =
        |due: Time, margin: Margin| Limits { wanted: due - margin.wanted, binding: due - margin.binding };
    let Some(spec) = project.nodes.get(node) else {
        let agent = (node - project.nodes.len()) / 2;
        let margins = margins.filter(|_| has_final_place(project, agent));
        return less(project.agents[agent].horizon, margins.map_or_default(|it| it.shifts[agent]));
    };
    let margins = margins.filter(|it| it.is_needed[node] || it.is_for_all);
    let own = margins.map_or_default(|it| it.nodes[node]);
    let mut limits = less(spec.due, own);
    for (agent, due) in seats {
        let mut bounds = [Some(less(due, own)), None];
        if let Some(margins) = margins.filter(|_| project.agents[agent].horizon < NEVER) {
            let binding = if margins.is_needed[node] { margins.shifts[agent].binding } else { 0 };
            bounds[1] =
                Some(less(project.agents[agent].horizon, Margin { binding, ..margins.shifts[agent] }));
        }
        for bound in bounds.into_iter().flatten() {
            limits = Limits {
                wanted: limits.wanted.min(bound.wanted),
                binding: limits.binding.min(bound.binding),
            };
        }
    }
    limits
}
