//! The facts and numbers that a step reads and writes. The arbiter reserves them while the step is open, and
//! holds back a step whose use of them would clash, unless the plan means the two to overlap.

use std::hash::{DefaultHasher, Hash, Hasher};

use lamma_pddl::durative::Moment;
use lamma_planner::interpreter::WorldState;
use lamma_planner::timed::{Footprint, Target, TimedAction, TimedInterpreter, Use};

const USES: [Use; 6] = [Use::Reads, Use::Holds, Use::Adds, Use::Deletes, Use::Shifts, Use::Sets];

/// A use of the fact or number with this hash, which is quicker to look up than its names.
pub(crate) type HashedUse = (u64, Use);

pub(crate) struct Reservation {
    pub uses: Footprint,
    hashed: Vec<HashedUse>,
}

impl Reservation {
    /// The reservation for the start and the end of an action together.
    pub fn of(timed: &TimedInterpreter, state: &WorldState, action: &TimedAction) -> Reservation {
        Reservation::new(
            [Moment::Start, Moment::End]
                .into_iter()
                .flat_map(|at| timed.footprint(state, action, at))
                .collect(),
        )
    }

    fn new(uses: Footprint) -> Reservation {
        let hashed = uses.iter().map(|(target, how)| (hash_of(target), *how)).collect();
        Reservation { uses, hashed }
    }

    pub fn hashed(&self) -> &[HashedUse] {
        &self.hashed
    }

    /// The uses that clash with this reservation. A clashing reservation has at least one of them.
    pub fn rivals(&self) -> impl Iterator<Item = HashedUse> {
        self.hashed.iter().flat_map(|&(hash, how)| {
            USES.into_iter().filter(move |other| how.clashes(*other)).map(move |other| (hash, other))
        })
    }
}

fn hash_of(target: &Target) -> u64 {
    let mut hasher = DefaultHasher::new();
    target.hash(&mut hasher);
    hasher.finish()
}

#[test]
fn steps_clash_over_one_fact_however_it_is_spelt() {
    use lamma_pddl::ast::GroundAtom;

    let using = |place, how| Reservation::new([(Target::Fact(GroundAtom::new("free", [place])), how)].into());
    let clash = |a: Reservation, b: Reservation| a.rivals().any(|rival| b.hashed().contains(&rival));
    assert!(clash(using("Loading-Dock-North", Use::Deletes), using("loading-dock-NORTH", Use::Reads)));
    assert!(!clash(using("Loading-Dock-North", Use::Deletes), using("hall", Use::Reads)));
    assert!(!clash(using("hall", Use::Reads), using("hall", Use::Reads)));
}
