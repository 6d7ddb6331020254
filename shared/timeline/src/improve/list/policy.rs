//! The priority rule of one pass of list scheduling, and how the search varies it.

use lamma_roadmap::Random;

use crate::ids::Map;
use crate::value::Ticks;

/// An index into the library's patterns.
pub(super) type PatternId = usize;

#[derive(Clone, Debug)]
pub(super) struct Policy {
    /// How many jobs may be under way. With one, they are taken in their order and not by time.
    pub most_begun: usize,
    /// By which share of its remaining work a job goes ahead of one that could start sooner.
    pub urgency: f64,
    /// What the time for moves and other preparation weighs.
    pub thrift: f64,
    /// A round carries at most so many times one robot's share of its total.
    pub load: f64,
    pub combines_loads: bool,
    /// Whether a machine is avoided that other jobs are bound for. That does not pay where it serves them all at once.
    pub minds_queues: bool,
    /// Casts are blurred by up to so much.
    pub noise: Ticks,
    /// For each target: by how much it goes ahead, and its pattern.
    pub leads: Vec<Ticks>,
    pub patterns: Vec<Option<PatternId>>,
    /// By how much a segment of a pattern is held back, as a kiln is until it is full.
    pub delays: Map<(PatternId, usize), Ticks>,
}

/// What a pass has shown.
#[derive(Clone, Debug, Default)]
pub(super) struct Lessons {
    pub makespan: Ticks,
    /// The targets in the order of their ends. One that has failed comes last.
    pub order: Vec<usize>,
    /// The segments that were placed.
    pub segments: Vec<(PatternId, usize)>,
    /// For each target, the pattern with which it began.
    pub patterns: Vec<Option<PatternId>>,
    pub has_rounds: bool,
}

impl Policy {
    /// One job after the other.
    pub fn sequential(targets: usize) -> Self {
        Policy {
            most_begun: 1,
            urgency: 0.25,
            thrift: 0.5,
            load: 2.0,
            combines_loads: false,
            minds_queues: true,
            noise: 0,
            leads: vec![0; targets],
            patterns: vec![None; targets],
            delays: Map::default(),
        }
    }

    /// Changes one thing.
    pub fn vary(&mut self, lessons: &Lessons, robots: usize, random: &mut Random) {
        // From a hundredth to a third of the makespan.
        let time = (lessons.makespan as f64 * 0.01 * 33.0_f64.powf(random.unit())) as Ticks + 1;
        let factor = 3.0_f64.powf(2.0 * random.unit() - 1.0);
        match random.below(13) {
            0 => self.most_begun = ((self.most_begun.min(2 * robots) as f64 * factor) as usize).max(2),
            1 => self.urgency = 3.0 * random.unit() - 1.0,
            2 => self.thrift = (self.thrift * factor).clamp(0.05, 4.0),
            3 => self.noise = if random.one_in(2) { 0 } else { time / 8 },
            4 | 5 if !lessons.segments.is_empty() => {
                let segment = lessons.segments[random.below(lessons.segments.len())];
                *self.delays.entry(segment).or_default() += if random.one_in(2) { time } else { -time };
            }
            6 if lessons.has_rounds => self.load *= factor,
            7 if lessons.has_rounds => self.combines_loads ^= true,
            8 | 9 if lessons.has_rounds => self.noise = time / 8,
            11 => self.minds_queues ^= true,
            10 => {
                for _ in 0..1 + random.below(4) {
                    let target = random.below(self.leads.len());
                    self.leads[target] += if random.one_in(2) { time } else { -time };
                }
            }
            // Squeaky-wheel optimisation (Joslin and Clements, JAIR 1999): what ends last goes ahead next time.
            _ => lessons
                .order
                .iter()
                .rev()
                .take(1 + random.below(3))
                .for_each(|&target| self.leads[target] += time),
        }
    }
}
