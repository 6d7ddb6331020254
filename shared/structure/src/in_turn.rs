//! Ways to put two overlapping steps of a timed plan in turn. Only the validator can say whether one of them works.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::TimedLiteral;
use lamma_planner::TimedStep;
use lamma_planner::timed::{Event, Happening, SEPARATION};

/// A part of a plan that happens later.
#[derive(PartialEq)]
pub(crate) struct Delay {
    by: f64,
    steps: BTreeSet<usize>,
    /// The timed literals that must follow these steps: their deadlines.
    literals: BTreeSet<usize>,
}

impl Delay {
    /// The steps keep their positions.
    pub fn steps(&self, steps: &[TimedStep]) -> Vec<TimedStep> {
        let mut steps = steps.to_vec();
        for &step in &self.steps {
            steps[step].start += self.by;
        }
        steps
    }

    /// Timed literals that set the delayed steps no deadline. Those after the plan's end are left out.
    pub(crate) fn literals(&self, literals: &[TimedLiteral], happenings: &[Happening]) -> Vec<TimedLiteral> {
        let mut kept = Vec::new();
        for happening in happenings {
            if let Event::Literal(index) = happening.event {
                let by = if self.literals.contains(&index) { self.by } else { 0.0 };
                kept.push(TimedLiteral { time: literals[index].time + by, ..literals[index].clone() });
            }
        }
        kept
    }
}

/// The delays after which one of the steps starts when the other has ended.
pub(crate) fn delays(happenings: &[Happening], one: usize, other: usize) -> Vec<Delay> {
    let mut next = vec![Vec::new(); happenings.len()];
    let mut spans = BTreeMap::new();
    for (at, happening) in happenings.iter().enumerate() {
        for &before in &happening.after {
            next[before].push(at);
        }
        if let Some((step, _)) = happening.event.step() {
            spans.entry(step).or_insert([at; 2])[1] = at;
        }
    }
    let order = Order { happenings, next, spans };
    let mut delays = Vec::new();
    for (late, early) in [(one, other), (other, one)] {
        for is_wide in [false, true] {
            let delay = order.delay(late, early, is_wide);
            if !delays.contains(&delay) {
                delays.push(delay);
            }
        }
    }
    delays
}

struct Order<'a> {
    happenings: &'a [Happening],
    /// For each happening, those that depend on it.
    next: Vec<Vec<usize>>,
    /// The first and the last happening of each step.
    spans: BTreeMap<usize, [usize; 2]>,
}

impl Order<'_> {
    /// Moves `late` behind `early`, with what depends on it. A wide delay also moves the steps that are already running,
    /// and what depends on `late` only through `early`.
    fn delay(&self, late: usize, early: usize, is_wide: bool) -> Delay {
        let (start, end) = (self.spans[&late][0], self.spans[&early][1]);
        let by = self.happenings[end].time + SEPARATION - self.happenings[start].time;
        let mut delay = Delay { by, steps: BTreeSet::new(), literals: BTreeSet::new() };
        let (mut open, mut seen) = (vec![start], BTreeSet::new());
        while let Some(at) = open.pop() {
            if !seen.insert(at) {
                continue;
            }
            match self.happenings[at].event {
                Event::Literal(index) => {
                    delay.literals.insert(index);
                }
                Event::Start(step) | Event::End(step) => {
                    if !is_wide && (step == early || self.spans[&step][0] < start) {
                        continue;
                    }
                    if step != early {
                        delay.steps.insert(step);
                        open.extend(self.spans[&step]);
                    }
                }
            }
            open.extend(&self.next[at]);
        }
        delay
    }
}
