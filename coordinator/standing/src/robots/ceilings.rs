//! The levels at which the robots' batteries have stopped taking charge. A real pack may never read full, and a recharge that
//! adds nothing to it is no fault of the charger.

use std::collections::BTreeMap;

use lamma_protocol::{AgentId, Tick};

/// For so long a robot is not sent to recharge beyond its ceiling. The cause may pass, as a hot pack cools down.
const MEMORY_MS: u64 = 3_600_000;

/// It is not journalled: a restart costs each such robot one more try.
#[derive(Debug, Default)]
pub(crate) struct Ceilings {
    /// Each level with when it was found.
    found: BTreeMap<AgentId, (f64, Tick)>,
    /// The level that each robot's last recharge has led to, until it does something else.
    pub reached: BTreeMap<AgentId, f64>,
}

impl Ceilings {
    pub fn note(&mut self, agent: AgentId, level: f64, now: Tick) {
        self.found.insert(agent, (level, now));
    }

    pub fn forget(&mut self, agent: AgentId) {
        self.found.remove(&agent);
    }

    pub fn of(&self, agent: AgentId, now: Tick) -> Option<f64> {
        self.found.get(&agent).filter(|(_, since)| now < since.after_ms(MEMORY_MS)).map(|(level, _)| *level)
    }
}

#[test]
fn a_ceiling_is_forgotten_after_a_while() {
    let mut ceilings = Ceilings::default();
    ceilings.note(AgentId(0), 99.0, Tick(0));
    assert_eq!([1, MEMORY_MS].map(|ms| ceilings.of(AgentId(0), Tick(0).after_ms(ms))), [Some(99.0), None]);
}
