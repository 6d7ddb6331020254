//! The work of a standing team's coordinator for one step and for one order does not grow with the team.
//!
//! Work is counted, not timed: each visit to a mission, an open step or an object, and all memory that is allocated. So
//! the test also notices a new pass that copies or collects anything.
#![expect(unsafe_code, reason = "an allocator has no safe interface")]

use std::alloc::{GlobalAlloc, Layout, System};
use std::collections::BTreeMap;

use lamma_machine::machine::tally::{self, Tally};
use lamma_standing::{Request, State};
use lamma_testbed::rng::Rng;
use lamma_testbed::{Setup, VirtualTeam};
use lamma_world::traffic_texts;

const STEP_MS: u64 = 100;
/// Each tote goes so many random lanes, so that an order has as many steps on a large map as on a small one.
const LANES: usize = 12;

struct CountingHeap;

// SAFETY: each call is passed on as it is, and the tally does not allocate.
unsafe impl GlobalAlloc for CountingHeap {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        tally::allocate(layout.size());
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        unsafe { System.dealloc(block, layout) }
    }

    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        tally::allocate(size.saturating_sub(layout.size()));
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

    fn wait_until(&mut self, is_reached: impl Fn(&VirtualTeam) -> bool) {
        let end = self.team.now().after_ms(300 * STEP_MS);
        while !is_reached(&self.team) {
            assert!(self.team.now() < end, "the team is stuck after {} steps", self.team.steps.len());
            self.team.wait(STEP_MS);
        }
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

/// The visits and the allocated bytes for one order, and those for one step.
fn work(robots: usize) -> [f64; 4] {
    let each = |count: usize| {
        let Tally { visits, bytes } = tally::take();
        [visits, bytes].map(|all| all as f64 / count as f64)
    };
    let mut site = Site::new(robots);
    site.team.ask(Request::Pause).expect("the team pauses");
    (0..robots).for_each(|_| site.order());
    tally::take();
    (0..robots).for_each(|_| site.order());
    let [order_visits, order_bytes] = each(robots);

    site.team.ask(Request::Resume).expect("the team goes on");
    site.wait_until(|team| team.steps.len() >= 2 * robots);
    let before = site.team.steps.len();
    tally::take();
    site.wait_until(|team| team.missions().filter(|mission| mission.state == State::Done).count() >= robots);
    let [step_visits, step_bytes] = each(site.team.steps.len() - before);
    [order_visits, order_bytes, step_visits, step_bytes]
}

/// A pass over the team or its missions for each order or step would take four times as long in the larger team. Passes
/// that are paced by the size of the team add the same in both.
#[test]
#[ignore = "long"]
fn four_times_the_robots_need_hardly_more_work_for_an_order_or_a_step() {
    // Both teams are large enough to take one turn for many inputs, and small enough to dispatch at the same pace.
    let (small, large) = (work(64), work(250));
    println!("small team: {small:.0?}, large team: {large:.0?}");
    let figures = ["visits for an order", "bytes for an order", "visits for a step", "bytes for a step"];
    for ((what, small), large) in figures.into_iter().zip(small).zip(large) {
        assert!(small > 0.0 && large < 1.5 * small, "{small:.0} {what}, but {large:.0} in the larger team");
    }
}
