//! A user's allocator that defers and declines jobs.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use lamma_planning::plan::own_methods::{
    AllocatorRequest, Assignment, OpenJob, OwnAllocator, TravelTimes, Withheld,
};
use lamma_protocol::Node;
use lamma_testbed::rng::Rng;
use lamma_testbed::{Finished, TimedRun};
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::json;

use crate::workshops::{Site, Style, run_of};

/// Gives the oldest jobs to the robots that are free now, and defers the others.
#[derive(Debug, Default)]
struct Dispatcher {
    /// The goal that it withholds whoever is free, and how.
    unwanted: Option<(String, Withheld)>,
    /// The goal and the arrival of each job that it has been offered.
    offered: Mutex<Vec<(String, f64)>>,
}

impl OwnAllocator for Dispatcher {
    fn assign(
        &self,
        request: &AllocatorRequest,
        _: &mut TravelTimes<'_>,
        _: Duration,
        _: &AtomicBool,
    ) -> Result<Assignment, String> {
        let mut free = request.robots.iter().filter(|robot| robot.free_at <= request.time + 0.002);
        let decide = |job: &OpenJob| {
            self.offered.lock().unwrap().push((job.goal[0].clone(), job.arrived));
            match &self.unwanted {
                Some((goal, withheld)) if *goal == job.goal[0] => Err(*withheld),
                _ => free.next().map(|robot| vec![(robot.name.clone(), 0)]).ok_or(Withheld::Deferred),
            }
        };
        Ok(Assignment { jobs: request.jobs.iter().map(decide).collect(), is_ordered: false })
    }
}

fn dispatched(style: Style, site: &Site, dispatcher: &Arc<Dispatcher>) -> TimedRun {
    TimedRun { allocator: Some(dispatcher.clone()), ..run_of(style, &[site]) }
}

/// When the work on each job has started.
fn starts(finished: &Finished) -> BTreeMap<String, f64> {
    let result = json!(finished.result);
    let start = |step: &serde_json::Value| {
        (step["args"][0].as_str().unwrap().into(), step["start"].as_f64().unwrap())
    };
    result["plan"]["actions"].as_array().unwrap().iter().map(start).collect()
}

in_both_tiers!(a_deferred_job_starts_as_soon_as_a_robot_is_free);
fn a_deferred_job_starts_as_soon_as_a_robot_is_free(tier: Tier) {
    for seed in 0..tier.pick(2, 20) {
        let mut rng = Rng::new(seed);
        let at_once = Site::open("shop", 3, 9, 20, &mut rng);
        for site in [at_once.clone(), at_once.arriving(3, &mut rng)] {
            for style in [Style::Bench, Style::UnitSteps] {
                let dispatcher = Arc::new(Dispatcher::default());
                let finished = dispatched(style, &site, &dispatcher).run();
                let result = json!(finished.result);
                assert!(result["outcome"] == "success" && result["deviations"] == json!([]), "{result}");
                let (starts, mut free) = (starts(&finished), [0.0_f64; 3]);
                for job in &site.jobs {
                    free.sort_by(f64::total_cmp);
                    let expected = free[0].max(job.arrival);
                    assert!(
                        (starts[&job.name] - expected).abs() < 0.01,
                        "seed {seed}, {style:?}: {starts:?}"
                    );
                    free[0] = expected + if style == Style::Bench { job.length } else { 1.0 };
                    assert!(
                        dispatcher
                            .offered
                            .lock()
                            .unwrap()
                            .contains(&(format!("(done {})", job.name), job.arrival))
                    );
                }
            }
        }
    }
}

#[test]
fn a_job_that_is_declined_or_deferred_for_ever_is_unreached_and_the_others_are_done() {
    let mut rng = Rng::new(1);
    let site = Site::open("shop", 2, 6, 20, &mut rng).arriving(3, &mut rng);
    for (withheld, said) in [(Withheld::Declined, "has declined"), (Withheld::Deferred, "has deferred")] {
        let goal = "(done shop-j2)".to_owned();
        let dispatcher =
            Arc::new(Dispatcher { unwanted: Some((goal.clone(), withheld)), ..Dispatcher::default() });
        let result = json!(dispatched(Style::Bench, &site, &dispatcher).run().result);
        assert_eq!(
            (&result["outcome"], &result["goal"]["missing"]),
            (&json!("gave_up"), &json!([goal])),
            "{result}"
        );
        let reason = result["reason"].as_str().unwrap();
        assert!(reason.starts_with("work shop-j2 was given up") && reason.contains(said), "{result}");
        let offers =
            dispatcher.offered.lock().unwrap().iter().filter(|(offered, _)| *offered == goal).count();
        assert_eq!(offers == 1, withheld == Withheld::Declined);
    }
}

in_both_tiers!(a_restart_loses_no_deferred_job_and_delays_none);
fn a_restart_loses_no_deferred_job_and_delays_none(tier: Tier) {
    let mut rng = Rng::new(2);
    let site = Site::open("shop", 2, 5, 20, &mut rng).arriving(3, &mut rng).troubled(10, &mut rng);
    for style in [Style::Bench, Style::UnitSteps] {
        let run = dispatched(style, &site, &Arc::default());
        let undisturbed = run.run();
        assert_eq!(starts(&undisturbed).len(), site.jobs.len());
        for node in [Node::Coordinator, Node::Simulator] {
            for record in (1..=undisturbed.records[&node]).step_by(tier.pick(11, 1)) {
                let crashed = TimedRun { crash: Some((node, record)), seed: record as u64, ..run.clone() };
                assert_eq!(
                    starts(&crashed.run()),
                    starts(&undisturbed),
                    "{style:?}, record {record} of {node}"
                );
            }
        }
    }
}
