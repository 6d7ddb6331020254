//! What runs report is so: a few instructions of all suites. `examples/sweep.rs` tries as many as one likes.

#![allow(dead_code, reason = "the example uses the rest")]

mod household;
mod judge;

use std::path::Path;

use judge::{Verdict, drawn, judge};
use lamma_lm::Offline;
use lamma_tiers::{Tier, in_both_tiers};

in_both_tiers!(no_run_claims_a_success_that_is_none);
fn no_run_claims_a_success_that_is_none(tier: Tier) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut model = Offline::new().expect("what was learned is built in");
    let mut done = 0;
    for task in drawn(&root, tier.pick(1, 20), 7).expect("the suites can be read") {
        let verdict = judge(&task, &mut model);
        assert!(!verdict.is_lie(), "{:?} by {:?}: {verdict:?}", task.instruction, task.team);
        done += u32::from(verdict == Verdict::True);
    }
    assert!(tier.is_quick() || done >= 5, "only {done} were carried out");
}
