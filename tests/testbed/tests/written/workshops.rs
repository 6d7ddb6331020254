//! Drawn sites that share nothing, in three ways of writing a world, and a first-come allocator for them.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use lamma_planning::plan::own_methods::{AllocatorRequest, Assignment, OwnAllocator, TravelTimes};
use lamma_simulator::{Happening, OneOffFault, SlowSpell};
use lamma_testbed::TimedRun;
use lamma_testbed::rng::Rng;

const HEAD: &str = "(define (domain shop) (:requirements :typing :durative-actions :numeric-fluents)
  (:types robot job place) (:functions (length ?j - job) (way ?a ?b - place))
  (:predicates (able ?r - robot ?j - job) (open ?j - job) (done ?j - job) (follows ?j ?a ?b - job)
    (at ?r - robot ?p - place) (lane ?a ?b - place) (lies ?j - job ?p - place))";
const BENCH: &str = "(:durative-action work :parameters (?r - robot ?j ?a ?b - job) :duration (= ?duration (length ?j))
  :condition (and (at start (able ?r ?j)) (at start (open ?j)) (at start (follows ?j ?a ?b)) (at start (done ?a))
    (over all (done ?b)))
  :effect (and (at start (not (open ?j))) (at end (done ?j))))";
const FIELD: &str = "(:durative-action go :parameters (?r - robot ?a ?b - place) :duration (= ?duration (way ?a ?b))
    :condition (and (at start (at ?r ?a)) (at start (lane ?a ?b)))
    :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b))))
  (:durative-action work :parameters (?r - robot ?j - job ?p - place) :duration (= ?duration (length ?j))
    :condition (and (at start (lies ?j ?p)) (at start (able ?r ?j)) (over all (at ?r ?p))) :effect (at end (done ?j)))";
const UNIT_STEPS: &str = "(:action work :parameters (?r - robot ?j ?a ?b - job)
  :precondition (and (able ?r ?j) (open ?j) (follows ?j ?a ?b) (done ?a) (done ?b))
  :effect (and (not (open ?j)) (done ?j)))";

/// The job that is done from the start.
pub const NONE: &str = "none";

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Style {
    /// Steps with durations, and no map.
    Bench,
    /// Robots drive to their jobs, which have no order.
    Field,
    /// Steps without durations. Only slow ones run across whole times.
    UnitSteps,
}

#[derive(Clone)]
pub struct Job {
    pub name: String,
    pub length: f64,
    pub robots: Vec<String>,
    pub after: [String; 2],
    pub arrival: f64,
}

#[derive(Clone, Default)]
pub struct Site {
    pub robots: Vec<String>,
    pub jobs: Vec<Job>,
    /// A robot's next step from this time on fails.
    pub failures: Vec<(String, f64)>,
    /// A robot's step that runs at one of these times fails.
    pub draws: Vec<(String, Vec<f64>)>,
    pub slow: Vec<(String, f64)>,
    pub kills: Vec<(String, f64)>,
}

impl Site {
    /// Any robot can do any job. No two times are equal, so that no rule has to break a tie.
    pub fn open(name: &str, robots: u64, jobs: u64, longest: u64, rng: &mut Rng) -> Site {
        let robots = Vec::from_iter((1..=robots).map(|number| format!("{name}-r{number}")));
        let job = |number| Job {
            name: format!("{name}-j{number}"),
            length: rng.range(100, 100 * longest) as f64 / 100.0,
            robots: robots.clone(),
            after: [NONE.into(), NONE.into()],
            arrival: 0.0,
        };
        Site { jobs: (1..=jobs).map(job).collect(), robots, ..Site::default() }
    }

    /// The robots take the jobs in turn. Each follows its robot's last one and a drawn earlier one, which leaves one plan.
    pub fn line(name: &str, robots: u64, jobs: u64, longest: u64, rng: &mut Rng) -> Site {
        let mut site = Site::open(name, robots, jobs, longest, rng);
        for at in 0..site.jobs.len() {
            site.jobs[at].robots = vec![site.robots[at % site.robots.len()].clone()];
            let earlier = [at.checked_sub(site.robots.len()), at.checked_sub(rng.range(1, 6) as usize)];
            site.jobs[at].after =
                earlier.map(|job| job.map_or(NONE.into(), |job| site.jobs[job].name.clone()));
        }
        site
    }

    /// The jobs arrive in their order, with gaps of up to `gap`.
    pub fn arriving(mut self, gap: u64, rng: &mut Rng) -> Site {
        let mut time = 0.0;
        for job in &mut self.jobs[1..] {
            time += rng.range(1, gap + 1) as f64;
            job.arrival = time;
        }
        self
    }

    /// With failures of both kinds and a slow robot, all before the time `until`.
    pub fn troubled(mut self, until: u64, rng: &mut Rng) -> Site {
        let robot = |rng: &mut Rng| self.robots[rng.range(0, self.robots.len() as u64) as usize].clone();
        self.failures = vec![(robot(rng), rng.range(0, until) as f64)];
        let first = rng.fraction(until as f64 / 2.0);
        self.draws = vec![(robot(rng), vec![first, first + rng.fraction(until as f64 / 2.0)])];
        self.slow = vec![(robot(rng), 2.5)];
        self
    }
}

fn problem(sites: &[&Site]) -> String {
    let (mut objects, mut init, mut goal) =
        (format!("{NONE} - job"), format!("(done {NONE})"), String::new());
    for Site { robots, jobs, .. } in sites {
        let home = format!("{}-home", robots[0]);
        write!(objects, " {} - robot {home} - place", robots.join(" ")).unwrap();
        robots.iter().for_each(|robot| write!(init, " (at {robot} {home})").unwrap());
        for (number, Job { name, length, robots, after: [a, b], .. }) in (1..).zip(jobs) {
            write!(goal, " (done {name})").unwrap();
            if name == NONE {
                continue;
            }
            write!(objects, " {name} - job at-{name} - place").unwrap();
            write!(
                init,
                " (open {name}) (= (length {name}) {length}) (follows {name} {a} {b}) (lies {name} at-{name})"
            )
            .unwrap();
            robots.iter().for_each(|robot| write!(init, " (able {robot} {name})").unwrap());
            for (from, to) in [(&home, &format!("at-{name}")), (&format!("at-{name}"), &home)] {
                write!(init, " (lane {from} {to}) (= (way {from} {to}) {})", 1.0 + f64::from(number) / 8.0)
                    .unwrap();
            }
        }
    }
    format!("(define (problem day) (:domain shop) (:objects {objects}) (:init {init}) (:goal (and{goal})))")
}

/// The run of these sites in one world.
pub fn run_of(style: Style, sites: &[&Site]) -> TimedRun {
    let actions = match style {
        Style::Bench => BENCH,
        Style::Field => FIELD,
        Style::UnitSteps => UNIT_STEPS,
    };
    let mut run = TimedRun::of_texts(&format!("{HEAD} {actions})"), &problem(sites));
    run.arrivals = sites.iter().flat_map(|site| &site.jobs).map(|job| job.arrival).collect();
    for site in sites {
        let failures = site.failures.iter().map(|fault| (fault, Some(Happening::Fail)));
        for ((robot, time), happening) in failures.chain(site.kills.iter().map(|fault| (fault, None))) {
            let id = run.faults.len() as u32 + 1;
            run.faults.push(OneOffFault { id, time: *time, agent: run.robot(robot), happening });
        }
        for (robot, times) in &site.draws {
            run.failures.insert(run.robot(robot), times.clone());
        }
        for (robot, factor) in &site.slow {
            run.slow_spells.push(SlowSpell {
                agent: run.robot(robot),
                starts: 0.0..f64::INFINITY,
                factor: *factor,
            });
        }
    }
    run
}

/// Gives each job, in the order of the goal, to the robot that is free first. It keeps its requests with their times.
#[derive(Debug, Default)]
pub struct FirstCome(pub Mutex<Vec<(f64, String)>>);

impl FirstCome {
    pub fn allocate(run: TimedRun) -> (TimedRun, Arc<FirstCome>) {
        let allocator = Arc::new(FirstCome::default());
        (TimedRun { allocator: Some(allocator.clone()), ..run }, allocator)
    }
}

impl OwnAllocator for FirstCome {
    fn assign(
        &self,
        request: &AllocatorRequest,
        _: &mut TravelTimes<'_>,
        _: Duration,
        _: &AtomicBool,
    ) -> Result<Assignment, String> {
        self.0.lock().unwrap().push((request.time, format!("{request:?}")));
        let waits =
            BTreeMap::from_iter(request.robots.iter().map(|it| (&it.name, it.free_at - request.time)));
        let (mut free, mut jobs) = (waits.clone(), Vec::new());
        for (position, job) in request.jobs.iter().enumerate() {
            let (robot, bid) = job.bids.iter().min_by(|a, b| free[a.0].total_cmp(&free[b.0])).unwrap();
            *free.get_mut(robot).unwrap() += bid - waits[robot];
            jobs.push(Ok(vec![(robot.clone(), position)]));
        }
        Ok(Assignment { jobs, is_ordered: true })
    }
}
