//! The work of a standing team's coordinator for one step and for one order does not grow with the team.
//!
//! Work is counted, not timed: each visit to a mission, an open step or an object, and all memory that is allocated. So
//! the test also notices a new pass that copies or collects anything.
#![expect(unsafe_code, reason = "an allocator has no safe interface")]

use std::alloc::{GlobalAlloc, Layout, System};
use std::collections::BTreeMap;

use lamma_coordinator::standing::internal::tally;
use lamma_coordinator::standing::{Request, State};
use lamma_testbed::internal::{Setup, VirtualTeam};
use lamma_testbed::rng::Rng;
use lamma_world::internal::traffic_texts;

/// So many bytes count as much as one visit.
const BYTES_PER_UNIT: u64 = 64;
const STEP_MS: u64 = 100;
/// Each tote goes so many random lanes, so that an order has as many steps on a large map as on a small one.
const LANES: usize = 12;

struct CountingHeap;

// SAFETY: each call is passed on as it is, and the tally does not allocate.
unsafe impl GlobalAlloc for CountingHeap {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        tally::add(1 + layout.size() as u64 / BYTES_PER_UNIT);
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        unsafe { System.dealloc(block, layout) }
    }

    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        tally::add(1 + size.saturating_sub(layout.size()) as u64 / BYTES_PER_UNIT);
        unsafe { System.realloc(block, layout, size) }
    }
}

#[global_allocator]
static HEAP: CountingHeap = CountingHeap;

/// A team in the traffic example.
struct Site {
    team: VirtualTeam,
    /// By place: where its lanes lead.
    lanes: Vec<(String, Vec<usize>)>,
    rng: Rng,
    orders: usize,
}

impl Site {
    fn new(robots: usize) -> Site {
        let (domain, problem) = traffic_texts(robots, 1, 0);
        let ends = problem.split("(lane ").skip(1).filter_map(|rest| rest.split(')').next()?.split_once(' '));
        let mut by_name: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        ends.for_each(|(from, to)| by_name.entry(from).or_default().push(to));
        let numbers = BTreeMap::from_iter(by_name.keys().zip(0..));
        let lanes =
            by_name.iter().map(|(from, to)| (from.to_string(), to.iter().map(|it| numbers[it]).collect()));
        let setup = Setup::of_texts(domain, &problem, r#"agent_types = ["robot"]"#);
        let team = VirtualTeam::up(Setup { unit_us: 1_000 * STEP_MS, ..setup });
        Site { team, lanes: lanes.collect(), rng: Rng::new(1), orders: 0 }
    }

    fn below(&mut self, count: usize) -> usize {
        self.rng.range(0, count as u64) as usize
    }

    /// Adds a tote, and a mission for it.
    fn order(&mut self) {
        let from = self.below(self.lanes.len());
        let mut to = from;
        for lane in 0.. {
            if lane >= LANES && to != from {
                break;
            }
            let choice = self.below(self.lanes[to].1.len());
            to = self.lanes[to].1[choice];
        }
        self.orders += 1;
        let name = format!("order{}", self.orders);
        let [here, there] = [from, to].map(|place| format!("(tote-at {name} {})", self.lanes[place].0));
        self.team
            .ask(Request::Add { name: name.clone(), object_type: "tote".into(), facts: vec![here] })
            .expect("the request is accepted");
        self.team.submit(&name, &there);
    }
}

/// The units of work for one order and for one step.
fn work(robots: usize) -> [f64; 2] {
    let mut site = Site::new(robots);
    site.team.ask(Request::Pause).expect("the request is accepted");
    (0..robots).for_each(|_| site.order());
    tally::take();
    (0..robots).for_each(|_| site.order());
    let an_order = tally::take() as f64 / robots as f64;

    site.team.ask(Request::Resume).expect("the request is accepted");
    while site.team.steps.len() < 3 * robots {
        assert!(site.team.now().0 < 600_000_000, "the robots do not set out");
        site.team.wait(STEP_MS);
    }
    let before = site.team.steps.len();
    tally::take();
    site.team.wait(10 * STEP_MS);
    let steps = site.team.steps.len() - before;
    let a_step = tally::take() as f64 / steps as f64;
    let done = site.team.missions().filter(|mission| mission.state == State::Done).count();
    assert!(
        steps > 4 * robots && done > robots / 4,
        "{robots} robots take {steps} steps, and end {done} orders"
    );
    [an_order, a_step]
}

#[test]
#[ignore = "long"]
fn four_times_the_robots_need_hardly_more_work_for_an_order_or_a_step() {
    let size = |name: &str, usual: usize| std::env::var(name).map_or(usual, |it| it.parse().unwrap());
    let (small, large) = (work(size("SMALL", 60)), work(size("LARGE", 240)));
    println!(
        "an order and a step take {small:.0?} units in the small team, and {large:.0?} in the large one"
    );
    for ((what, small), large) in ["an order", "a step"].into_iter().zip(small).zip(large) {
        assert!(
            small > 0.0 && large < 1.25 * small,
            "{what} takes {small:.0} units, and {large:.0} in the larger team"
        );
    }
}
