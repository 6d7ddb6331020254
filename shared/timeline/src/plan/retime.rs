//! The order that the timelines impose on steps, and the earliest times that keep it.

use lamma_pddl::durative::Moment;

use super::Plan;
use super::timeline::{Owner, Read, Timeline};
use super::timelines::Step;
use crate::ground::lifted::Phase;
use crate::ground::{Grounder, Scale};
use crate::ids::{Map, Set, StepId, Symbol};
use crate::value::Ticks;

/// Times that have not settled after so many passes never will.
const MOST_PASSES: usize = 200;

/// How long a shared fact stays after a step that relied on it throughout, as boarding relies on the lift.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Spacing {
    Exact,
    /// For a few ticks, so that others can do the same meanwhile, although dependent starts are a tick apart.
    Tight,
    /// For as long again, so that others can follow: they board once some have left.
    Loose,
}

impl Spacing {
    pub fn after(self, hold: &Read) -> Ticks {
        const FEW_TICKS: Ticks = 8;
        match self {
            Spacing::Exact => 0,
            Spacing::Tight => FEW_TICKS,
            Spacing::Loose => 2 * FEW_TICKS + hold.until - hold.from,
        }
    }
}

/// `later` starts at least `delay` after `earlier` does.
struct Precedence {
    earlier: usize,
    later: usize,
    delay: Ticks,
}

/// The start or the end of a step, by the predicates and functions that it uses.
struct Happening {
    offset: Ticks,
    mentioned: Vec<Symbol>,
    written: Vec<Symbol>,
}

impl Happening {
    fn disturbs(&self, other: &Happening) -> bool {
        let writes_for = |writer: &Happening, reader: &Happening| {
            writer.written.iter().any(|symbol| reader.mentioned.contains(symbol))
        };
        writes_for(self, other) || writes_for(other, self)
    }
}

/// A plan's steps as a simple temporal network.
pub(crate) struct Network<'a> {
    /// By their starts.
    pub steps: Vec<&'a Step>,
    pub durations: Vec<Ticks>,
    index: Map<StepId, usize>,
    precedences: Vec<Precedence>,
    /// What timed literals and the robots' earlier steps allow.
    releases: Vec<Ticks>,
    ground: &'a Grounder,
    scale: Scale,
}

impl<'a> Network<'a> {
    /// With times in this scale. What was so far apart stays so.
    pub fn new(plan: &'a Plan, ground: &'a Grounder, scale: Scale, spacing: Spacing) -> Self {
        let mut steps = Vec::from_iter(plan.steps());
        steps.sort_by_key(|step| (step.start, step.id));
        let duration = |step: &&Step| match spacing {
            // A printed plan has the domain's durations, also for slow robots.
            Spacing::Exact if step.operator.time == 0.0 => 0,
            Spacing::Exact => scale.ticks(step.operator.time).max(1),
            Spacing::Tight | Spacing::Loose => step.operator.duration,
        };
        let ready = |step: &&Step| {
            let busy = step.operator.robots.iter().map(|&robot| ground.busy_for[robot]);
            scale.ticks(busy.fold(step.operator.release, f64::max))
        };
        let mut network = Network {
            durations: steps.iter().map(duration).collect(),
            index: steps.iter().enumerate().map(|(at, step)| (step.id, at)).collect(),
            precedences: Vec::new(),
            releases: steps.iter().map(ready).collect(),
            steps,
            ground,
            scale,
        };
        let written = plan.steps().flat_map(|step| &step.operator.writes).map(|write| write.fluent);
        for fluent in Set::from_iter(written.chain(ground.literals.iter().map(|literal| literal.fluent))) {
            let is_shared = ground.robot_in(fluent).is_none();
            network.order(plan.timelines.of(fluent), if is_shared { spacing } else { Spacing::Exact });
        }
        for pair in plan.timelines.robots.values().flat_map(|steps| steps.windows(2)) {
            let earlier = (Owner::Step(pair[0].step, pair[0].job), pair[0].end);
            network.add(earlier, (Owner::Step(pair[1].step, pair[1].job), pair[1].start), 1);
        }
        for (earlier, later) in plan.jobs.values().flatten().flat_map(|work| &work.orderings) {
            if let (Some(&earlier), Some(&later)) = (network.index.get(earlier), network.index.get(later)) {
                network.precedences.push(Precedence {
                    earlier,
                    later,
                    delay: network.durations[earlier] + 1,
                });
            }
        }
        network.precedences.sort_unstable_by_key(|precedence| precedence.later);
        network
    }

    fn order(&mut self, timeline: &Timeline, spacing: Spacing) {
        let writes = timeline.writes();
        for pair in writes.windows(2) {
            let gap = Ticks::from(!pair[0].change.commutes_with(pair[1].change));
            self.add((pair[0].owner, pair[0].time), (pair[1].owner, pair[1].time), gap);
        }
        for read @ &Read { from, until, owner, is_instant, .. } in timeline.reads() {
            if matches!(owner, Owner::Goal(_)) {
                continue;
            }
            let begin = if is_instant { until + 1 } else { from };
            if let Some(before) = writes[..timeline.count_until(from)].last() {
                self.add((before.owner, before.time), (owner, begin), Ticks::from(is_instant));
            }
            if let Some(after) =
                writes[timeline.count_until(until)..].iter().find(|write| write.owner != owner)
            {
                let gap = if is_instant { 1 } else { spacing.after(read).min(after.time - (until + 1)) };
                self.add((owner, until + 1), (after.owner, after.time), gap);
            }
        }
    }

    /// Keeps two happenings, each given by its owner and its present time, at least `gap` apart.
    fn add(&mut self, earlier: (Owner, Ticks), later: (Owner, Ticks), gap: Ticks) {
        let locate = |(owner, time): (Owner, Ticks)| {
            let Owner::Step(id, _) = owner else { return None };
            let at = *self.index.get(&id)?;
            Some((at, if time == self.steps[at].start { 0 } else { self.durations[at] }))
        };
        // Steps only move forward, so one that precedes a timed literal goes on doing so.
        let Some((later, later_offset)) = locate(later) else { return };
        match locate(earlier) {
            Some((earlier, _)) if earlier == later => {}
            Some((earlier, offset)) => {
                self.precedences.push(Precedence { earlier, later, delay: offset + gap - later_offset });
            }
            None => {
                let time = self.scale.ticks(self.ground.scale.time(earlier.1));
                self.releases[later] = self.releases[later].max(time + gap - later_offset);
            }
        }
    }

    /// The earliest start of each step, if there is any.
    pub(crate) fn earliest_starts(&self) -> Option<Vec<Ticks>> {
        self.starts_from(self.releases.clone())
    }

    /// The same, but no happening coincides with one that writes a predicate which it merely mentions. PDDL counts that as
    /// interference, even where the fact makes no difference to it.
    pub(crate) fn separated_starts(&mut self) -> Option<Vec<Ticks>> {
        // An invariant may hold from the very moment at which another step's start supplies it. But if it also mentions
        // what its own step writes, dispatch cannot tell which of the two has to begin first.
        for precedence in self.precedences.iter_mut().filter(|precedence| precedence.delay == 0) {
            let schema = &self.ground.schemas[self.steps[precedence.later].operator.schema];
            precedence.delay = Ticks::from(schema.has_compound_invariant());
        }
        let mut starts = self.earliest_starts()?;
        let happenings = Vec::from_iter((0..self.steps.len()).map(|step| self.happenings(step)));
        let mut order = Vec::from_iter(0..self.steps.len());
        for pass in 0..MOST_PASSES {
            order.sort_by_key(|&step| starts[step]);
            // Of two steps, the second gives way. If the first may not come before it, both would move on for ever.
            if pass % 3 == 2 {
                order.reverse();
            }
            let mut placed: Map<Ticks, Vec<&Happening>> = Map::default();
            let before = starts.clone();
            // A step that moves takes its successors along in the same pass. Otherwise each link of a chain would need one.
            for &step in &order {
                let first = self.precedences.partition_point(|precedence| precedence.later < step);
                let own = self.precedences[first..].iter().take_while(|precedence| precedence.later == step);
                let mut start = own.map(|it| starts[it.earlier] + it.delay).fold(starts[step], Ticks::max);
                let is_disturbed = |start: Ticks, happening: &Happening| {
                    placed
                        .get(&(start + happening.offset))
                        .into_iter()
                        .flatten()
                        .any(|other| other.disturbs(happening))
                };
                while happenings[step].iter().any(|happening| is_disturbed(start, happening)) {
                    start += 1;
                }
                starts[step] = start;
                for happening in &happenings[step] {
                    placed.entry(start + happening.offset).or_default().push(happening);
                }
            }
            if starts == before {
                return Some(starts);
            }
            starts = self.starts_from(starts)?;
        }
        None
    }

    /// A step's start and end.
    fn happenings(&self, step: usize) -> [Happening; 2] {
        let operator = &self.steps[step].operator;
        [(Moment::Start, 0), (Moment::End, self.durations[step])].map(|(at, offset)| {
            let mut mentioned = Vec::new();
            self.ground.schemas[operator.schema]
                .visit_mentioned_symbols(at, &mut |symbol| mentioned.push(symbol));
            let writes = operator.writes.iter().filter(|write| write.at == at);
            let written = writes.map(|write| self.ground.fluents[write.fluent].symbol).collect();
            Happening { offset, mentioned, written }
        })
    }

    /// The earliest starts that are not before these.
    pub(crate) fn starts_from(&self, mut starts: Vec<Ticks>) -> Option<Vec<Ticks>> {
        for _ in 0..MOST_PASSES {
            let mut has_changed = false;
            for &Precedence { earlier, later, delay } in &self.precedences {
                if starts[later] < starts[earlier] + delay {
                    starts[later] = starts[earlier] + delay;
                    has_changed = true;
                }
            }
            if !has_changed {
                return Some(starts);
            }
        }
        None
    }

    /// The steps whose earliest starts are not their present ones, and the effort of finding them.
    fn moves(&self) -> (Map<StepId, Ticks>, u64) {
        let starts = self.steps.iter().zip(self.earliest_starts().unwrap_or_default());
        let moved = starts.filter(|(step, start)| step.start != *start).map(|(step, start)| (step.id, start));
        (moved.collect(), self.precedences.len() as u64)
    }
}

impl Plan {
    /// Starts each step as early as the order on the timelines allows.
    pub(crate) fn compact(&mut self, ground: &mut Grounder, spacing: Spacing) {
        let (moved, effort) = Network::new(self, ground, ground.scale, spacing).moves();
        ground.effort += effort;
        self.move_steps(ground, &moved);
    }

    /// Whether spacing makes a difference: some step changes a shared fact that a robot's step has relied on throughout.
    /// Nobody follows a step of the equipment as passengers follow each other, so the time after it would only be lost.
    pub(crate) fn has_shared_holds(&self, ground: &Grounder) -> bool {
        self.steps().filter(|step| !step.operator.is_equipment()).any(|step| {
            let mut holds = step
                .operator
                .needs
                .iter()
                .filter(|need| need.phase == Phase::During && ground.robot_in(need.fluent).is_none());
            holds.any(|need| {
                ground.graph_variable(need.fluent).is_some()
                    && self.timelines.of(need.fluent).next_change(step.end() - 1).is_some()
            })
        })
    }

    /// Opens a gap after each run of work steps, so that more work can be done there. All that follows moves later.
    pub(crate) fn stretch(&mut self, ground: &mut Grounder, gap: Ticks) {
        let mut network = Network::new(self, ground, ground.scale, Spacing::Loose);
        for pair in self.timelines.robots.values().flat_map(|steps| steps.windows(2)) {
            let [earlier, later] = [0, 1].map(|at| network.index[&pair[at].step]);
            if network.steps[earlier].is_work && !network.steps[later].is_work {
                network.precedences.push(Precedence {
                    earlier,
                    later,
                    delay: network.durations[earlier] + gap,
                });
            }
        }
        network.precedences.sort_by_key(|precedence| precedence.later);
        let (moved, effort) = network.moves();
        ground.effort += effort;
        self.move_steps(ground, &moved);
    }

    fn move_steps(&mut self, ground: &mut Grounder, starts: &Map<StepId, Ticks>) {
        let mut changed = Vec::new();
        for job in self.jobs.ids() {
            let moves = |work: &super::Work| work.steps.iter().any(|step| starts.contains_key(&step.id));
            if self.jobs[job].as_ref().is_some_and(moves) {
                changed.extend(self.set(ground, job, None).map(|work| (job, work)));
            }
        }
        for (job, mut work) in changed {
            for step in &mut work.steps {
                step.start = starts.get(&step.id).copied().unwrap_or(step.start);
            }
            ground.effort += 4 * work.steps.len() as u64;
            self.put(ground, job, Some(work));
        }
    }
}
