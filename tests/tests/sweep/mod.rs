//! What runs report is so: a few instructions of all suites. `examples/sweep.rs` tries as many as one likes.

#![allow(dead_code, reason = "the example uses the rest")]

mod household;
mod judge;

use std::path::Path;

use household::{Driver, Reader, run};
use judge::{Verdict, drawn, judge};
use lamma_coordinator::Coordinator;
use lamma_coordinator::result::OutcomeKind;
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

#[allow(deprecated, reason = "the released way to drive a coordinator")]
impl Driver for Coordinator {
    fn of(coordinator: Coordinator) -> Self {
        coordinator
    }

    fn coordinator(&self) -> &Coordinator {
        self
    }

    fn work(job: Self::Job, reader: &mut Reader<'_>) -> Self::Done {
        job.run(reader, &false.into())
    }
}

#[test]
fn a_coordinator_that_is_driven_directly_still_works() {
    let task = r#"{"id": "t", "scene": "FloorPlan6", "instruction": "Put the apple in the fridge", "team": ["robot1"],
        "goal": [{"object": "Fridge", "contains": ["Apple"]}]}"#;
    let task: lamma_domains::tasks::Task = serde_json::from_str(task).expect("a task");
    let (setup, mut model) = (task.world(0).expect("a scene").0, Offline::new().expect("built in"));
    let ended = run::<Coordinator>(Reader::new(&mut model, &setup, &task.instruction)).expect("the run ends");
    assert_eq!(ended.report.outcome, OutcomeKind::Success);
}
