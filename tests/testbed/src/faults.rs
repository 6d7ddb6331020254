//! What goes wrong in a run: drawn from the seed, printed with a failure.

use lamma_protocol::{AgentId, Node};

use crate::rng::Rng;

/// The faults of one run. All of them begin before `quiet_us`; from then on nothing new goes wrong, and the run has to
/// come to its end (a safety phase, then a liveness phase, as in TigerBeetle's simulator).
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FaultPlan {
    /// Chance that a delivery is lost.
    pub loss: f64,
    /// Chance that a delivery comes twice.
    pub duplication: f64,
    /// Chance that a bit of a delivery is turned over.
    pub corruption: f64,
    /// Mean extra delay of a delivery, in microseconds; deliveries overtake each other.
    pub delay_us_mean: u64,
    /// When the faults are over.
    pub quiet_us: u64,
    /// Processes that die.
    pub kills: Vec<Kill>,
    /// Processes that stand still for a while. Long ones are given up and wake up late.
    pub pauses: Vec<Span>,
    /// Processes that are cut off for a while.
    pub cuts: Vec<Span>,
    /// How long the supervisor takes to notice a death.
    pub notice_us: u64,
    /// A bit of the simulator's journal is turned over while the process is away: there is nothing to go on from.
    pub damage: bool,
}

/// A process dies: in the middle of what it is just saying, as soon as it says something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Kill {
    /// Whose.
    pub node: Node,
    /// When.
    pub at_us: u64,
    /// Whether it comes back.
    pub back: Back,
}

/// Whether a process comes back, and how long after its death.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Back {
    /// It does not.
    Never,
    /// It is started again without a word to the others.
    After(u64),
    /// The others were told that it is dead.
    Unexpected(u64),
}

/// Something that lasts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    /// Whose process.
    pub node: Node,
    /// When it begins.
    pub from_us: u64,
    /// When it is over.
    pub until_us: u64,
}

impl Span {
    /// Whether it is so for this process now.
    pub(crate) fn covers(&self, node: Node, now_us: u64) -> bool {
        self.node == node && (self.from_us..self.until_us).contains(&now_us)
    }
}

/// Faults begin before this, in microseconds.
const LAST_US: u64 = 2_000_000;

impl FaultPlan {
    /// Nothing goes wrong.
    pub fn none() -> Self {
        FaultPlan { notice_us: 1_000, ..FaultPlan::default() }
    }

    /// A plan for a team of `robots`. Each kind of fault is absent in a share of the runs, so that the others are seen
    /// alone too.
    pub(crate) fn draw(rng: &mut Rng, robots: usize) -> Self {
        let mut sometimes = |p: f64| if rng.chance(p) { 1.0 } else { 0.0 };
        let (lossy, doubling, corrupting, slow) =
            (sometimes(0.6), sometimes(0.5), sometimes(0.3), sometimes(0.6));
        let mut plan = FaultPlan {
            loss: lossy * rng.fraction(0.3),
            duplication: doubling * rng.fraction(0.5),
            corruption: corrupting * rng.fraction(0.05),
            delay_us_mean: (slow * rng.fraction(30_000.0)) as u64,
            quiet_us: rng.range(0, LAST_US),
            notice_us: rng.range(100, 50_000),
            ..FaultPlan::default()
        };
        for robot in 0..robots {
            let node = Node::Robot(AgentId(robot as u16));
            let at_us = rng.range(0, 800_000);
            if rng.chance(0.2) {
                let back = match rng.range(0, 4) {
                    0 => Back::After(rng.range(20_000, 1_000_000)),
                    1 => Back::Unexpected(rng.range(100_000, 1_500_000)),
                    _ => Back::Never,
                };
                plan.kills.push(Kill { node, at_us, back });
            } else if rng.chance(0.15) {
                plan.pauses.push(Span {
                    node,
                    from_us: at_us,
                    until_us: at_us + rng.range(1_000, 9_000_000),
                });
            } else if rng.chance(0.1) {
                plan.cuts.push(Span { node, from_us: at_us, until_us: at_us + rng.range(1_000, 3_000_000) });
            }
        }
        for node in [Node::Coordinator, Node::Simulator] {
            for _ in 0..rng.range(0, 3) {
                let (at_us, away_us) = (rng.range(0, 800_000), rng.range(20_000, 400_000));
                plan.kills.push(Kill { node, at_us, back: Back::After(away_us) });
            }
            let from_us = rng.range(0, 800_000);
            if rng.chance(0.15) {
                plan.pauses.push(Span { node, from_us, until_us: from_us + rng.range(1_000, 3_000_000) });
            } else if rng.chance(0.15) {
                plan.cuts.push(Span { node, from_us, until_us: from_us + rng.range(1_000, 3_000_000) });
            }
        }
        plan.damage = rng.chance(0.02);
        let over = |spans: &[Span]| spans.iter().map(|span| span.until_us).max().unwrap_or_default();
        let killed = plan.kills.iter().map(|kill| kill.at_us).max().unwrap_or_default();
        plan.quiet_us = plan.quiet_us.max(killed).max(over(&plan.cuts));
        plan
    }

    /// When no process is away or stands still any more, if one that is gone for good is back after so long.
    pub(crate) fn over_us(&self, never_us: u64) -> u64 {
        let back = self.kills.iter().map(|kill| match kill.back {
            Back::After(us) | Back::Unexpected(us) => kill.at_us + us,
            Back::Never => kill.at_us + never_us,
        });
        back.chain(self.pauses.iter().map(|span| span.until_us)).fold(self.quiet_us, u64::max)
    }

    /// Whether the process stands still, and until when.
    pub(crate) fn paused_until_us(&self, node: Node, now_us: u64) -> Option<u64> {
        self.pauses.iter().filter(|span| span.covers(node, now_us)).map(|span| span.until_us).max()
    }

    /// Whether something happens to the process itself.
    pub(crate) fn hit(&self, node: Node) -> bool {
        let spans = self.pauses.iter().chain(&self.cuts).map(|span| span.node);
        spans.chain(self.kills.iter().map(|kill| kill.node)).any(|hit| hit == node)
    }

    /// Whether nothing passes between the two.
    pub(crate) fn cuts(&self, one: Node, other: Node, now_us: u64) -> bool {
        self.cuts.iter().any(|span| span.covers(one, now_us) || span.covers(other, now_us))
    }
}
