//! One robot's trouble delays only that robot: seeded properties of runs whose steps continue through arrivals and faults.

use lamma_protocol::Node;
use lamma_protocol::record::Entry;
use lamma_testbed::rng::Rng;
use lamma_testbed::{Finished, TimedRun};
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::json;

use crate::workshops::{FirstCome, Job, NONE, Site, Style, run_of};

pub const STYLES: [Style; 3] = [Style::Bench, Style::Field, Style::UnitSteps];

/// A step that has ended or failed, with its times in thousandths.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Step {
    pub start: i64,
    pub end: i64,
    pub robot: String,
    pub what: String,
    has_failed: bool,
}

pub fn thousandths(time: f64) -> i64 {
    // A slow step may end at half a thousandth, which must not be rounded by chance.
    (time * 1e3 + 0.01).round() as i64
}

/// The steps of a run, which must have succeeded with no deviation but deaths, and whose result must agree with its event log.
#[track_caller]
pub fn steps(finished: &Finished) -> Vec<Step> {
    let result = json!(finished.result);
    let has_deviated = result["deviations"].as_array().unwrap().iter().any(|it| it["code"] != "member-lost");
    assert!(result["outcome"] == "success" && !has_deviated, "{result}");
    let mut steps = Vec::from_iter(finished.log.iter().filter_map(|entry| {
        let (step, has_failed) = match entry {
            Entry::Applied(step) => (step.clone(), false),
            Entry::Aborted { step, .. } => (step.clone(), true),
            _ => return None,
        };
        let (start, end) = (thousandths(step.start), thousandths(step.end));
        Some(Step {
            start,
            end,
            what: format!("{} {}", step.action, step.args.join(" ")),
            robot: step.robot,
            has_failed,
        })
    }));
    steps.sort();
    for (at, step) in steps.iter().enumerate() {
        let next = steps[at + 1..].iter().find(|next| next.robot == step.robot);
        assert!(next.is_none_or(|next| next.start >= step.end), "{step:?} overlaps {next:?}");
    }
    let told = result["plan"]["actions"].as_array().unwrap().iter();
    let mut told = Vec::from_iter(
        told.map(|it| (thousandths(it["start"].as_f64().unwrap()), it["robot"].as_str().unwrap())),
    );
    let mut done =
        Vec::from_iter(steps.iter().filter(|it| !it.has_failed).map(|it| (it.start, it.robot.as_str())));
    told.sort_unstable();
    done.sort_unstable();
    assert_eq!(told, done, "the result's steps are not those of the event log");
    steps
}

#[track_caller]
pub fn steps_of_site(run: &TimedRun, site: &str) -> Vec<Step> {
    let mut steps = steps(&run.run());
    steps.retain(|step| step.robot.starts_with(site));
    steps.sort_by(|a, b| a.robot.cmp(&b.robot));
    steps
}

pub fn seeds(tier: Tier) -> impl Iterator<Item = (u64, Rng)> {
    (0..tier.pick(2, 12)).map(|seed| (seed, Rng::new(seed)))
}

/// A site with long steps, arrivals, failures, a slow robot and a death.
fn far_site(rng: &mut Rng) -> Site {
    let mut site = Site::open("far", 3, 5, 60, rng).arriving(6, rng).troubled(20, rng);
    site.kills.push(("far-r3".into(), rng.range(1, 8) as f64));
    site
}

in_both_tiers!(an_unconnected_site_changes_no_step);
fn an_unconnected_site_changes_no_step(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let (near, far) = (Site::line("near", 3, 9, 9, &mut rng).troubled(6, &mut rng), far_site(&mut rng));
        for style in [Style::Bench, Style::UnitSteps] {
            let alone = steps_of_site(&run_of(style, &[&near]), "near");
            let beside = steps_of_site(&run_of(style, &[&near, &far]), "near");
            assert_eq!(beside.len(), alone.len(), "seed {seed}, {style:?}");
            for (one, other) in beside.iter().zip(&alone) {
                // A step needs no separation from the end that makes its `over all` condition true. The scheduler
                // leaves one anyway, and a repair does not.
                let earlier = alone.iter().filter(|step| step.start < other.start).count() as i64;
                let shift = (one.start - other.start).clamp(-earlier, earlier);
                let shifted = Step { start: other.start + shift, end: other.end + shift, ..other.clone() };
                assert_eq!(one, &shifted, "seed {seed}, {style:?}");
            }
        }
    }
}

in_both_tiers!(an_unconnected_site_changes_no_step_of_a_users_allocator);
fn an_unconnected_site_changes_no_step_of_a_users_allocator(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        // Another site's event would let the allocator notice a slow robot sooner, and rightly give its jobs away.
        let near = Site::open("near", 2, 8, 9, &mut rng).arriving(3, &mut rng).troubled(15, &mut rng);
        let (near, far) = (Site { slow: Vec::new(), ..near }, far_site(&mut rng));
        let steps =
            |sites: &[&Site]| steps_of_site(&FirstCome::allocate(run_of(Style::Bench, sites)).0, "near");
        assert_eq!(steps(&[&near, &far]), steps(&[&near]), "seed {seed}");
    }
}

in_both_tiers!(another_sites_faults_change_no_step_of_a_free_plan);
fn another_sites_faults_change_no_step_of_a_free_plan(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let (near, calm) = (Site::open("near", 3, 9, 9, &mut rng), Site::open("far", 3, 5, 60, &mut rng));
        let troubled = calm.clone().troubled(20, &mut rng);
        for style in STYLES {
            let steps = |far: &Site| steps_of_site(&run_of(style, &[&near, far]), "near");
            assert_eq!(steps(&troubled), steps(&calm), "seed {seed}, {style:?}");
        }
    }
}

in_both_tiers!(splitting_another_sites_long_step_changes_no_step);
fn splitting_another_sites_long_step_changes_no_step(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let near = Site::line("near", 2, 8, 9, &mut rng).arriving(5, &mut rng).troubled(15, &mut rng);
        let (mut whole, mut split) =
            (Site::line("far", 1, 1, 9, &mut rng), Site::line("far", 1, 2, 9, &mut rng));
        whole.jobs[0].length = 100.0;
        split.jobs[1].length = 100.0 - split.jobs[0].length;
        let steps = |far: &Site| steps_of_site(&run_of(Style::Bench, &[&near, far]), "near");
        assert_eq!(steps(&split), steps(&whole), "seed {seed}");
    }
}

in_both_tiers!(a_goal_that_holds_on_arrival_changes_no_time);
fn a_goal_that_holds_on_arrival_changes_no_time(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let site = Site::open("near", 3, 8, 20, &mut rng).arriving(2, &mut rng);
        let mut extended = site.clone();
        extended.jobs.push(Job {
            name: NONE.into(),
            arrival: rng.range(1, 12) as f64,
            ..site.jobs[0].clone()
        });
        for style in STYLES {
            let steps = |site: &Site| steps(&run_of(style, &[site]).run());
            assert_eq!(steps(&extended), steps(&site), "seed {seed}, {style:?}");
        }
    }
}

in_both_tiers!(moving_an_event_later_changes_nothing_before_its_old_time);
fn moving_an_event_later_changes_nothing_before_its_old_time(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let site = far_site(&mut rng);
        let mut later = site.clone();
        let time = match seed % 3 {
            0 => &mut later.jobs[4].arrival,
            1 => &mut later.kills[0].1,
            _ => &mut later.failures[0].1,
        };
        let old = std::mem::replace(time, *time + rng.range(1, 30) as f64);
        for (style, is_own) in [(Style::Bench, true), (Style::Field, false), (Style::UnitSteps, false)] {
            let before = |site: &Site| {
                let (own, allocator) = FirstCome::allocate(run_of(style, &[site]));
                let steps = steps(&if is_own { own } else { run_of(style, &[site]) }.run());
                let begun = steps.into_iter().filter(|step| step.start < thousandths(old));
                let mut begun = Vec::from_iter(begun.map(|step| (step.start, step.robot, step.what)));
                begun.sort();
                let requests =
                    allocator.0.lock().unwrap().clone().into_iter().filter(|(time, _)| *time < old);
                (begun, Vec::from_iter(requests))
            };
            assert_eq!(before(&later), before(&site), "seed {seed}, {style:?}");
        }
    }
}

in_both_tiers!(killing_the_coordinator_or_the_simulator_at_any_record_changes_no_step);
fn killing_the_coordinator_or_the_simulator_at_any_record_changes_no_step(tier: Tier) {
    for seed in 0..tier.pick(1, 6) {
        let run = run_of(STYLES[seed % 3], &[&far_site(&mut Rng::new(seed as u64))]);
        let undisturbed = run.run();
        for node in [Node::Coordinator, Node::Simulator] {
            for record in (1..=undisturbed.records[&node]).step_by(tier.pick(7, 1)) {
                let crashed = TimedRun { crash: Some((node, record)), seed: record as u64, ..run.clone() };
                assert_eq!(
                    steps(&crashed.run()),
                    steps(&undisturbed),
                    "seed {seed}, record {record} of {node}"
                );
            }
        }
    }
}

in_both_tiers!(a_lone_robots_failure_costs_exactly_the_steps_duration);
fn a_lone_robots_failure_costs_exactly_the_steps_duration(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let clean = Site::open("near", 1, 5, 30, &mut rng);
        let (robot, time) = (clean.robots[0].clone(), rng.range(0, 4) as f64);
        let timed = Site { failures: vec![(robot.clone(), time)], ..clean.clone() };
        let drawn = Site { draws: vec![(robot, vec![time + 0.5])], ..clean.clone() };
        for (style, site) in STYLES.into_iter().flat_map(|style| [(style, &timed), (style, &drawn)]) {
            let [clean, faulty] = [&clean, site].map(|site| steps(&run_of(style, &[site]).run()));
            let [failed] = Vec::from_iter(faulty.iter().filter(|step| step.has_failed))[..] else {
                panic!("seed {seed}: not one failure in {faulty:?}");
            };
            let planned = clean.iter().find(|step| step.start == failed.start).unwrap();
            let cost = faulty.last().unwrap().end - clean.last().unwrap().end;
            let separation = i64::from(style != Style::UnitSteps);
            assert_eq!(cost, planned.end - planned.start + separation, "seed {seed}, {style:?}");
        }
    }
}

in_both_tiers!(killing_any_share_makes_one_repair);
fn killing_any_share_makes_one_repair(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let mut site = Site::open("near", 8, 24, 9, &mut rng);
        let victims = rng.range(2, 8) as usize;
        site.kills = site.robots[..victims].iter().map(|robot| (robot.clone(), 2.0)).collect();
        for style in STYLES {
            let run = run_of(style, &[&site]);
            let (first, second) = (run.run(), TimedRun { seed: 1, ..run.clone() }.run());
            let lost = first.log.iter().filter_map(|entry| match entry {
                Entry::Epoch { lost, .. } => Some(lost.len()),
                _ => None,
            });
            assert_eq!(Vec::from_iter(lost), [0, victims], "seed {seed}, {style:?}");
            assert_eq!(
                json!(first.result)["recoveries"].as_array().unwrap().len(),
                1,
                "seed {seed}, {style:?}"
            );
            assert_eq!(steps(&first), steps(&second), "seed {seed}, {style:?}");
        }
    }
}
