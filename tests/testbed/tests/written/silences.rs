//! Seeded properties of outages in logical time, and of faults that steps trigger.

use lamma_protocol::record::Entry;
use lamma_protocol::timing::Time;
use lamma_protocol::{Node, OutageCause};
use lamma_simulator::{Outage, StepFault, StepMoment, StepTrigger};
use lamma_testbed::rng::Rng;
use lamma_testbed::{Finished, TimedRun};
use lamma_tiers::{Tier, in_both_tiers};

use crate::continuity::{STYLES, seeds, steps, steps_of_site, thousandths};
use crate::workshops::{FirstCome, Site, Style, run_of};

const CAUSES: [OutageCause; 3] = [OutageCause::Pause, OutageCause::Cut, OutageCause::Kill];

fn add(run: &mut TimedRun, member: Node, cause: OutageCause, start: f64, length: Option<f64>) {
    let (fault, length) = (100 + run.outages.len() as u32, length.map(Time::from_units));
    run.outages.push((start, Outage { fault, member, cause, length }));
}

/// With outages of the site's robots on both sides of the detection delay. One robot may never return.
fn with_outages(mut run: TimedRun, site: &Site, rng: &mut Rng) -> TimedRun {
    run.detection_delay = rng.range(0, 4) as f64;
    for number in 0..5 {
        let robot = Node::Robot(run.robot(&site.robots[rng.range(0, site.robots.len() as u64) as usize]));
        add(
            &mut run,
            robot,
            CAUSES[number % 3],
            rng.range(0, 24) as f64 / 2.0,
            Some(rng.range(1, 16) as f64 / 2.0),
        );
    }
    let last = Node::Robot(run.robot(&site.robots[0]));
    add(&mut run, last, CAUSES[rng.range(0, 3) as usize], rng.range(2, 30) as f64, None);
    run
}

fn with_coordinator_outages(mut run: TimedRun, rng: &mut Rng) -> TimedRun {
    for _ in 0..2 {
        add(
            &mut run,
            Node::Coordinator,
            OutageCause::Pause,
            rng.range(0, 12) as f64,
            Some(rng.range(1, 9) as f64),
        );
    }
    run
}

fn busy_site(rng: &mut Rng) -> Site {
    Site::open("far", 3, 9, 9, rng).arriving(2, rng)
}

fn count(finished: &Finished, is_it: fn(&Entry) -> bool) -> usize {
    finished.log.iter().filter(|entry| is_it(entry)).count()
}

in_both_tiers!(a_kill_at_a_step_equals_a_kill_at_that_time);
fn a_kill_at_a_step_equals_a_kill_at_that_time(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        // A step that an arrival brings about begins after that time's kills, so `before` is tried without arrivals.
        let (known, arriving) = (Site::open("far", 3, 9, 9, &mut rng), busy_site(&mut rng));
        let moments = [
            (StepMoment::Before, 0.0, &known),
            (StepMoment::During, 0.5, &arriving),
            (StepMoment::After, 1.0, &arriving),
        ];
        for (style, (moment, share, site)) in
            STYLES.into_iter().flat_map(|style| moments.map(|it| (style, it)))
        {
            let detection_delay = (seed % 2 * 3) as f64;
            let calm = TimedRun { detection_delay, ..run_of(style, &[site]) };
            let own = steps_of_site(&calm, "far-r1");
            let number = rng.range(0, own.len() as u64) as usize;
            let time =
                (own[number].start as f64 + share * (own[number].end - own[number].start) as f64) / 1e3;
            let trigger =
                StepTrigger { agent: calm.robot("far-r1"), moment, step: number as u64 + 1, condition: None };
            let at_step =
                TimedRun { step_faults: vec![StepFault { id: 1, trigger, happening: None }], ..calm };
            let killed = Site { kills: vec![("far-r1".into(), time)], ..site.clone() };
            let at_time = TimedRun { detection_delay, ..run_of(style, &[&killed]) };
            assert_eq!(steps(&at_step.run()), steps(&at_time.run()), "seed {seed}, {style:?}, {moment:?}");
        }
    }
}

in_both_tiers!(an_outage_within_the_delay_costs_a_lone_robot_its_length_and_no_decision);
fn an_outage_within_the_delay_costs_a_lone_robot_its_length_and_no_decision(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let site = Site::open("near", 1, 4, 9, &mut rng);
        let calm = TimedRun { detection_delay: 30.0, ..run_of(Style::Field, &[&site]) };
        let (before, mut paused) = (steps(&calm.run()), calm.clone());
        let step = &before[rng.range(0, before.len() as u64) as usize];
        add(
            &mut paused,
            Node::Robot(calm.robot("near-r1")),
            OutageCause::Pause,
            step.start as f64 / 1e3 + 0.5,
            Some(30.0),
        );
        let finished = paused.run();
        let ends = [&before, &steps(&finished)].map(|steps| steps[steps.len() - 1].end);
        assert_eq!(ends[1] - ends[0], 30_000, "seed {seed}");
        assert_eq!(count(&finished, |it| matches!(it, Entry::Epoch { .. })), 1, "seed {seed}");
    }
}

in_both_tiers!(lengthening_an_outage_changes_nothing_before_its_former_end);
fn lengthening_an_outage_changes_nothing_before_its_former_end(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let site = busy_site(&mut rng);
        for (style, is_own) in [(Style::Bench, true), (Style::Field, false), (Style::UnitSteps, false)] {
            let run = with_outages(run_of(style, &[&site]), &site, &mut rng);
            let run = with_coordinator_outages(run, &mut rng);
            let (mut longer, which) = (run.clone(), [0, 1, 2, 6][rng.range(0, 4) as usize]);
            let (start, outage) = &mut longer.outages[which];
            let end = *start + outage.length.unwrap().units();
            outage.length = outage.length.map(|length| length + Time::from_units(rng.range(1, 20) as f64));
            let before = |run: &TimedRun| {
                let (own, allocator) = FirstCome::allocate(run.clone());
                let steps = steps(&if is_own { &own } else { run }.run());
                let begun = steps.into_iter().filter(|step| step.start < thousandths(end));
                let mut begun = Vec::from_iter(begun.map(|step| (step.start, step.robot, step.what)));
                begun.sort();
                let requests =
                    allocator.0.lock().unwrap().clone().into_iter().filter(|(time, _)| *time < end);
                (begun, Vec::from_iter(requests))
            };
            assert_eq!(before(&longer), before(&run), "seed {seed}, {style:?}");
        }
    }
}

in_both_tiers!(another_sites_outages_change_no_step);
fn another_sites_outages_change_no_step(tier: Tier) {
    for (seed, mut rng) in seeds(tier) {
        let (near, far) = (Site::open("near", 3, 9, 9, &mut rng), Site::open("far", 3, 7, 20, &mut rng));
        for style in STYLES {
            let calm = run_of(style, &[&near, &far]);
            let troubled = with_outages(calm.clone(), &far, &mut rng);
            let (steps, expected) = (steps_of_site(&troubled, "near"), steps_of_site(&calm, "near"));
            assert_eq!(steps.len(), expected.len(), "seed {seed}, {style:?}");
            for (step, other) in steps.iter().zip(&expected) {
                // A repair drops the separations that a step does not need.
                let is_same = (&step.robot, &step.what) == (&other.robot, &other.what)
                    && (step.start - other.start).abs() < 20;
                assert!(is_same, "seed {seed}, {style:?}: {step:?} was {other:?}");
            }
        }
    }
}

in_both_tiers!(a_team_waits_for_robots_that_it_needs_however_often_they_are_lost);
fn a_team_waits_for_robots_that_it_needs_however_often_they_are_lost(tier: Tier) {
    for (seed, mut rng) in seeds(tier).take(3) {
        let site = Site::line("near", 2, 4, 4, &mut rng);
        let mut run = run_of(STYLES[seed as usize], &[&site]);
        for (robot, number) in site.robots.iter().flat_map(|robot| (0..30).map(move |number| (robot, number)))
        {
            let robot = Node::Robot(run.robot(robot));
            add(&mut run, robot, OutageCause::Cut, f64::from(number) * 5.0 + 0.1, Some(4.89));
        }
        let finished = run.run();
        let expected = if STYLES[seed as usize] == Style::UnitSteps { 2 } else { 60 };
        assert!(!steps(&finished).is_empty());
        assert!(count(&finished, |it| matches!(it, Entry::Returned { .. })) >= expected, "seed {seed}");
    }
}

in_both_tiers!(a_crash_at_any_record_changes_no_step_of_a_run_with_outages);
fn a_crash_at_any_record_changes_no_step_of_a_run_with_outages(tier: Tier) {
    for seed in 0..tier.pick(1, 6) {
        let rng = &mut Rng::new(seed as u64);
        let site = Site::open("far", 3, 5, 9, rng).arriving(4, rng);
        let run = with_outages(run_of(STYLES[seed % 3], &[&site]), &site, rng);
        let run = with_coordinator_outages(run, rng);
        let expected = run.run();
        assert!(count(&expected, |it| matches!(it, Entry::Outage { .. })) > 2, "seed {seed}");
        for node in [Node::Coordinator, Node::Simulator] {
            for record in (1..=expected.records[&node]).step_by(tier.pick(7, 1)) {
                let crashed = TimedRun { crash: Some((node, record)), seed: record as u64, ..run.clone() };
                assert_eq!(steps(&crashed.run()), steps(&expected), "seed {seed}, record {record} of {node}");
            }
        }
    }
}
