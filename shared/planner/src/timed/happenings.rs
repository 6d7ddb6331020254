//! The partial order of a timed plan: which happenings each one must wait for.

use std::collections::BTreeMap;

use lamma_pddl::durative::Moment;

use super::action::TimedInterpreter;
use super::clock::{SEPARATION, seconds};
use super::execution::{Event, Executed, Execution};
use super::footprint::{Target, Use};
use super::running::{AfterRunning, RunningUses};
use super::schedule::Constraints;
use super::verdict::StepFault;
use crate::interpreter::WorldState;
use crate::plan::TimedStep;

/// An event of a plan and its direct dependencies.
#[derive(Clone, Debug, PartialEq)]
pub struct Happening {
    /// What happens.
    pub event: Event,
    /// When the plan has it happen.
    pub time: f64,
    /// The indices of earlier happenings that it depends on, ascending.
    pub after: Vec<usize>,
    /// Its dependencies on steps that began before the plan.
    pub after_running: Vec<AfterRunning>,
}

/// The latest users of a target that commute with each other, and the group before them.
#[derive(Default)]
struct Users {
    how: Option<Use>,
    latest: Vec<usize>,
    previous: Vec<usize>,
}

impl Users {
    fn join(&mut self, happening: usize, how: Use) -> &[usize] {
        if self.how.replace(how).is_some_and(|latest| latest.clashes(how)) {
            self.previous = std::mem::take(&mut self.latest);
        }
        self.latest.push(happening);
        &self.previous
    }
}

impl TimedInterpreter {
    /// Executes a timed plan from `state` at the time `now` and lists its happenings in the order of time. Timed
    /// literals after the last step are left out.
    pub fn happenings(
        &self,
        state: &WorldState,
        now: f64,
        steps: &[TimedStep],
        constraints: &Constraints<'_>,
    ) -> Result<Vec<Happening>, StepFault> {
        let mut run = Execution::new(self, state.clone(), now, steps, SEPARATION);
        let predecessors = constraints.predecessors(steps.len());
        let mut users: BTreeMap<Target, Users> = BTreeMap::new();
        let mut latest: Vec<Option<usize>> = vec![None; steps.len()];
        let running = RunningUses::of(self, state, constraints.running, |act| constraints.occupied(act));
        let mut all = Vec::new();
        while let Some(moment) = run.next_moment()? {
            for Executed { event, time, mut uses } in serialise(moment) {
                let mut after = Vec::new();
                if let Some((step, _)) = event.step() {
                    uses.extend(constraints.occupied(&steps[step].act));
                    after.extend(predecessors[step].iter().filter_map(|&before| latest[before]));
                    after.extend(latest[step].replace(all.len()));
                }
                let mut after_running = running.before(&uses);
                if let Some((step, _)) = event.step()
                    && after_running.iter().any(|after| after.earliest > now + SEPARATION)
                    && let Ok(action) = self.action(&steps[step].act)
                {
                    after_running = running.before(&(&uses - &self.moot_reads(state, &action)));
                }
                if let Event::Start(step) = event {
                    let ordered =
                        |(step, free)| AfterRunning { step, moment: Moment::End, earliest: seconds(free) };
                    after_running.extend(constraints.running_before(step).map(ordered));
                }
                let mut uses = uses.into_iter().peekable();
                while let Some((target, mut how)) = uses.next() {
                    while let Some((_, also)) = uses.next_if(|next| next.0 == target) {
                        how = if how.clashes(also) { Use::Sets } else { how };
                    }
                    after.extend(users.entry(target).or_default().join(all.len(), how));
                }
                after.sort_unstable();
                after.dedup();
                all.push(Happening { event, time, after, after_running });
            }
        }
        Ok(all)
    }
}

/// Orders simultaneous events so that invariants also hold between them: an action ends before its invariant is
/// written, and starts after that. Events that need each other in a cycle are left in any order.
fn serialise(mut moment: Vec<Executed>) -> Vec<Executed> {
    moment.sort_by_key(|done| !matches!(done.event, Event::End(_)));
    let uses = || {
        moment
            .iter()
            .enumerate()
            .flat_map(|(at, done)| done.uses.iter().map(move |(target, how)| (at, target, *how)))
    };
    let mut writers: BTreeMap<&Target, Vec<usize>> = BTreeMap::new();
    for (writer, target, _) in uses().filter(|(.., how)| how.writes()) {
        writers.entry(target).or_default().push(writer);
    }
    let mut before = vec![Vec::new(); moment.len()];
    for (holder, target, _) in uses().filter(|(.., how)| *how == Use::Holds) {
        for &writer in writers.get(target).into_iter().flatten() {
            match moment[holder].event {
                Event::End(_) => before[writer].push(holder),
                _ => before[holder].push(writer),
            }
        }
    }
    let mut waiting: Vec<Option<Executed>> = moment.into_iter().map(Some).collect();
    let (mut ordered, mut stack) = (Vec::new(), Vec::new());
    for root in 0..waiting.len() {
        stack.extend(waiting[root].take().map(|done| (root, done)));
        while let Some(&(at, _)) = stack.last() {
            match before[at].pop() {
                Some(first) => stack.extend(waiting[first].take().map(|done| (first, done))),
                None => ordered.extend(stack.pop().map(|(_, done)| done)),
            }
        }
    }
    ordered
}
