//! What a step reads and writes. Each request is compared with every open step, so that comparison has to be quick.

use std::hash::{DefaultHasher, Hash, Hasher};

use lamma_pddl::durative::Moment;
use lamma_planner::internal::clash;
use lamma_planner::interpreter::WorldState;
use lamma_planner::timed::{Footprint, TimedAction, TimedInterpreter};

const WORDS: usize = 8;

#[derive(Default)]
pub(crate) struct Reservation {
    pub uses: Footprint,
    /// A Bloom filter of its facts and numbers. Two steps without a common bit have none in common.
    filter: [u64; WORDS],
}

impl Reservation {
    /// That of both ends of an action.
    pub fn of(timed: &TimedInterpreter, state: &WorldState, action: &TimedAction) -> Reservation {
        Reservation::new(
            [Moment::Start, Moment::End]
                .into_iter()
                .flat_map(|at| timed.footprint(state, action, at))
                .collect(),
        )
    }

    fn new(uses: Footprint) -> Reservation {
        let mut filter = [0; WORDS];
        for (target, _) in &uses {
            let mut hasher = DefaultHasher::new();
            target.hash(&mut hasher);
            let bit = hasher.finish() as usize;
            filter[bit / 64 % WORDS] |= 1 << (bit % 64);
        }
        Reservation { uses, filter }
    }

    pub fn clashes_with(&self, other: &Reservation) -> bool {
        self.filter.iter().zip(&other.filter).any(|(own, other)| own & other != 0)
            && clash(&self.uses, &other.uses)
    }
}

#[test]
fn steps_clash_over_one_fact_however_it_is_spelt() {
    use lamma_pddl::ast::GroundAtom;
    use lamma_planner::timed::{Target, Use};

    let using = |place, how| Reservation::new([(Target::Fact(GroundAtom::new("free", [place])), how)].into());
    let taking = using("Loading-Dock-North", Use::Deletes);
    assert!(taking.clashes_with(&using("loading-dock-NORTH", Use::Reads)));
    assert!(!taking.clashes_with(&using("hall", Use::Reads)));
}
