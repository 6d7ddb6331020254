//! Several vehicles deliver totes through seeded disturbances, and are judged by their true positions and loads.
//!
//! A simple planner stands for the coordinator. The operator does only what a report asks for.

use std::collections::VecDeque;
use std::ops::Range;

use lamma_tiers::{Tier, in_both_tiers};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

use super::model::{COLUMNS, FirstNode, Obstacle, SPACING, distance, spot};
use super::{Bench, NODES, drive, neighbours, number, one_way, work};
use crate::machine::Input;
use crate::report::{Failure, Report, Trouble};
use crate::step::{Step, StepKind};

const DISTURBED_TICKS: u32 = 400;
const CALM_TICKS: u32 = 4_000;
/// Vehicles that are closer have collided, in metres.
const COLLISION: f64 = 0.9;

/// The attribute tells the check that state machines print nothing that this is no part of one.
#[cfg(test)]
fn show(text: &str) {
    println!("{text}");
}

/// Of two that are equally near, the first.
fn nearest_node([x, y]: [f64; 2]) -> usize {
    let index = |metres: f64, count: usize| ((metres / SPACING - 0.5).ceil() as usize).min(count - 1);
    COLUMNS * index(y, NODES / COLUMNS) + index(x, COLUMNS)
}

/// A vehicle with a tote of its own, which it takes to one node after another.
struct Member {
    bench: Bench,
    ahead: usize,
    /// Where the tote lies while the vehicle has no load: in truth, and in the world state.
    tote: usize,
    believed_tote: usize,
    target: usize,
    /// The node to which its last move has failed.
    avoided: Option<usize>,
    /// Staff have moved it, and the world state cannot know yet.
    is_displaced: bool,
    /// One of its open steps was granted before the world state could know of a displaced vehicle.
    is_excused: bool,
    /// The steps during which staff have touched its load.
    handled: Vec<String>,
}

#[derive(Debug, Default)]
struct Counts {
    deliveries: usize,
    failures: usize,
    cancellations: usize,
    calls_to_operator: usize,
}

struct Shift {
    members: Vec<Member>,
    random: SplitMix64,
    granted: usize,
    /// The last step that was granted while the world state could not know of a displaced vehicle.
    last_excused: usize,
    counts: Counts,
    /// The last description, if each new one is printed.
    story: Option<String>,
}

impl Member {
    fn reserved(&self) -> Vec<usize> {
        let world = &self.bench.world;
        let nodes = world.open.iter().flat_map(|step| step.kind.nodes());
        nodes.map(|node| number(&node.place)).chain([world.place]).collect()
    }

    fn is_delivered(&self) -> bool {
        self.bench.world.loads == 0 && self.believed_tote == self.target
    }

    /// Whether the master control has a valid state with the true position.
    fn is_heard(&self) -> bool {
        let Bench { master, model, now, .. } = &self.bench;
        let state = master.contact.state();
        state.is_ok_and(|state| {
            state.position() == Some(model.position) && master.compare(*now, &state).is_ok()
        })
    }

    /// The operator looks where the tote is.
    fn find_tote(&mut self) {
        self.bench.world.loads = self.bench.model.loads as i64;
        self.believed_tote = self.tote;
    }

    fn tick(&mut self, counts: &mut Counts) {
        let here = nearest_node(self.bench.model.position);
        let open = self.bench.world.open.clone();
        let model = &mut self.bench.model;
        model.finds_load = model.loads == 0 && self.tote == here;
        let (loads, begun, entered) = (model.loads, model.begun.len(), model.entered.len());
        self.bench.tick();
        let model = &self.bench.model;
        if model.loads < loads {
            self.tote = here;
        }
        for id in &model.begun[begun..] {
            let step =
                open.iter().find(|step| step.id == *id).expect("an action begins without an open step");
            let is_load_right = (step.kind.load_change() > 0) == (loads == 0);
            assert!(is_load_right || self.handled.contains(id), "{id} is repeated");
        }
        for edge in &model.entered[entered..] {
            let (from, to) = edge[1..].split_once('-').unwrap();
            let has =
                |end: &str| open.iter().flat_map(|step| step.kind.nodes()).any(|node| node.id[1..] == *end);
            assert!(has(from) && has(to), "{edge} is not reserved");
        }
        for report in std::mem::take(&mut self.bench.reports) {
            if let Report::Ended { id, failure, .. } = report {
                self.judge(open.iter().find(|step| step.id == id).unwrap(), failure, counts);
            }
        }
    }

    fn judge(&mut self, step: &Step, failure: Option<Failure>, counts: &mut Counts) {
        let Step { id, kind, .. } = step;
        let is_made = self.bench.model.finished.contains(id);
        let is_handled = self.handled.contains(id);
        match (kind, failure) {
            (StepKind::Drive(drive), None) => {
                // Each passage counts for one move.
                let driven = &mut self.bench.model.driven;
                match driven.iter().position(|edge| *edge == drive.edge) {
                    Some(at) => drop(driven.drain(..=at)),
                    None => assert!(self.is_excused, "{id} is falsely done"),
                }
            }
            (StepKind::Work(work), None) => {
                assert!(is_made || is_handled, "{id} is falsely done");
                if work.load_change < 0 {
                    self.believed_tote = self.target;
                    assert!(is_handled || self.tote == self.target, "{id} has delivered nothing");
                    counts.deliveries += 1;
                }
            }
            (_, Some(failure)) => {
                assert!(!is_made || is_handled, "{id} was made, and has failed: {failure}");
                counts.failures += 1;
                if let (StepKind::Drive(drive), Failure::Blocked(_)) = (kind, &failure) {
                    self.avoided = Some(number(&drive.to.place));
                }
                if kind.load_change() > 0 && matches!(failure, Failure::Action(_)) {
                    self.believed_tote = self.tote;
                }
            }
        }
    }
}

impl Shift {
    fn new(seed: u64, tells_story: bool) -> Shift {
        let mut shift = Shift {
            members: Vec::new(),
            random: SplitMix64::seed_from_u64(seed),
            granted: 0,
            last_excused: 0,
            counts: Counts::default(),
            story: tells_story.then(String::new),
        };
        for index in 0..2 + shift.draw(2) {
            let mut bench = Bench::new(["2.0.0", "2.1.0", "3.0.0"][shift.draw(3)], shift.random.next_u64());
            bench.loss = bench.draw(30);
            bench.delay = bench.draw(50);
            bench.world.place = 5 * index;
            let model = &mut bench.model;
            model.put_at(5 * index);
            model.reports_loads = shift.draw(3) > 0;
            model.is_terse = shift.draw(3) == 0;
            model.thinking_ticks = [0, 0, 3, 30][shift.draw(4)];
            model.docking = [0.0, 0.8][shift.draw(2)];
            model.first_node = [FirstNode::Acts, FirstNode::Acts, FirstNode::Waits][shift.draw(3)];
            model.checks_edges = model.first_node == FirstNode::Acts;
            let (tote, target, ahead) = (shift.draw(NODES), shift.draw(NODES), 1 + shift.draw(4));
            shift.members.push(Member {
                bench,
                ahead,
                tote,
                believed_tote: tote,
                target,
                avoided: None,
                is_displaced: false,
                is_excused: false,
                handled: Vec::new(),
            });
        }
        shift
    }

    fn draw(&mut self, bound: usize) -> usize {
        (self.random.next_u64() % bound as u64) as usize
    }

    fn others(&self, index: usize) -> impl Iterator<Item = &Member> {
        self.members.iter().enumerate().filter(move |(at, _)| *at != index).map(|(_, member)| member)
    }

    /// The first node of a shortest way on which no other robot is.
    fn next_node(&self, index: usize, from: usize, goal: usize, taken: &[usize]) -> Option<usize> {
        let mut seen = taken.to_vec();
        seen.extend(self.members[index].avoided.filter(|node| *node != goal));
        let mut queue = VecDeque::from_iter(neighbours(from).into_iter().map(|first| (first, first)));
        while let Some((node, first)) = queue.pop_front() {
            if seen.contains(&node) {
                continue;
            }
            if node == goal {
                return Some(first);
            }
            seen.push(node);
            queue.extend(neighbours(node).into_iter().map(|next| (next, first)));
        }
        None
    }

    fn grant(&mut self, index: usize) {
        let (dice, side) = (self.draw(10), self.draw(12));
        let member = &self.members[index];
        let world = &member.bench.world;
        let is_on_duty =
            world.trouble.is_none() && world.doubt.is_none() && !world.is_recovering && !world.is_voiding;
        if !world.is_surveyed || !is_on_duty || world.open.len() >= member.ahead {
            return;
        }
        let from = match world.open.back().map(|step| step.kind.drive()) {
            None => world.place,
            Some(Some(drive)) => number(&drive.to.place),
            Some(None) => return,
        };
        let taken = Vec::from_iter(self.others(index).flat_map(Member::reserved));
        let (goal, action) =
            if world.loads > 0 { (member.target, "drop") } else { (member.believed_tote, "pick") };
        let kind = if from == goal && !member.is_delivered() {
            work(action, from)
        } else {
            // Now and then it steps aside, so that nobody waits for ever.
            let around = neighbours(from);
            let aside = Some(around[side % around.len()]).filter(|node| dice == 0 && !taken.contains(node));
            let ahead = self.next_node(index, from, goal, &taken).filter(|_| !member.is_delivered());
            let Some(to) = ahead.or(aside) else { return };
            if side < 2 { StepKind::Drive(one_way(from, to)) } else { drive(from, to) }
        };
        self.granted += 1;
        let bench = &mut self.members[index].bench;
        if bench.world.open.is_empty() {
            bench.model.driven.clear();
        }
        bench.start(&format!("s{}", self.granted), kind);
    }

    /// The arbiter asks for the stop of a move to a place at which another robot was observed.
    fn stop_contradicted(&mut self, index: usize) {
        let occupied = Vec::from_iter(self.others(index).map(|other| other.bench.world.place));
        let bench = &mut self.members[index].bench;
        let is_contradicted = |step: &&Step| {
            step.kind.drive().is_some_and(|drive| occupied.contains(&number(&drive.to.place)))
                && !bench.world.stopped.contains(&step.id)
        };
        let ids = Vec::from_iter(bench.world.open.iter().filter(is_contradicted).map(|step| step.id.clone()));
        let world = &mut bench.world;
        world.stopped.retain(|id| world.open.iter().any(|step| step.id == *id));
        world.occupied = if ids.is_empty() && world.stopped.is_empty() && world.trouble.is_none() {
            Vec::new()
        } else {
            occupied
        };
        ids.iter().for_each(|id| bench.stop(id));
    }

    /// Staff put the vehicle at a position, unless another one is there.
    fn displace(&mut self, index: usize, position: [f64; 2]) {
        if self.others(index).any(|other| distance(other.bench.model.position, position) < 2.0 * COLLISION) {
            return;
        }
        let member = &mut self.members[index];
        member.is_displaced = true;
        member.bench.change(|model| {
            if spot(nearest_node(position)) == position {
                model.put_at(nearest_node(position));
            }
            model.position = position;
        });
        self.members.iter_mut().for_each(|member| member.is_excused = true);
    }

    fn disturb(&mut self, index: usize) {
        let (dice, node, other) = (self.draw(600), self.draw(NODES), self.draw(12));
        let member = &mut self.members[index];
        let bench = &mut member.bench;
        let here = nearest_node(bench.model.position);
        let is_manual = bench.model.mode == "MANUAL";
        match dice {
            0..3 => bench.restart_master(),
            3 => {
                bench.master.handle(bench.now, &Input::Disconnected("reset".into()));
                bench.connect();
            }
            4 | 5 => {
                bench.model.restart();
                bench.model.is_off = true;
                bench.to_vehicle.clear();
                // A quick restart leaves no last will.
                if other.is_multiple_of(2) {
                    bench.announce("CONNECTIONBROKEN");
                }
            }
            6..8 => bench.switch_to("MANUAL"),
            8 => bench.change(|model| model.is_unlocalised = true),
            9 => bench.change(|model| model.is_field_violated = true),
            10 => bench.change(|model| model.clear_order()),
            11..15 => {
                let (distance, level) = ([SPACING, 2.0, 1.0][other % 3], ["WARNING", "CRITICAL"][other % 2]);
                let before = format!("n{}", neighbours(here)[node % neighbours(here).len()]);
                bench.model.obstacle = Some(Obstacle { before, distance, level });
            }
            15..20 if bench.model.reports_loads && (bench.model.loads > 0 || member.tote == here) => {
                member.tote = here;
                member.handled.extend(bench.world.open.iter().map(|step| step.id.clone()));
                bench.change(|model| model.loads = 1 - model.loads);
            }
            20..50 if is_manual => {
                let ([x, y], [to_x, to_y]) =
                    (spot(node), spot(neighbours(node)[other % neighbours(node).len()]));
                let part = [0.0, 0.0, 0.25, 0.5][other % 4];
                self.displace(index, [x + part * (to_x - x), y + part * (to_y - y)]);
            }
            50..70 => recover(bench, other.is_multiple_of(2)),
            _ => {}
        }
    }

    fn operate(&mut self, index: usize) {
        let member = &mut self.members[index];
        let world = &mut member.bench.world;
        match (&world.doubt, &world.trouble) {
            (Some(Trouble::Forgotten | Trouble::LoadUnchanged | Trouble::Unanswered(_)), _) => {
                world.conclude(false);
                member.find_tote();
            }
            (_, Some(Trouble::Load { .. })) if world.open.is_empty() => member.find_tote(),
            (_, Some(Trouble::NotAtNode(_))) if member.bench.model.is_idle() => {
                let node = self.draw(NODES);
                self.displace(index, spot(node));
            }
            _ => return,
        }
        self.counts.calls_to_operator += 1;
    }

    fn tick(&mut self, index: usize) {
        self.grant(index);
        self.stop_contradicted(index);
        if self.story.is_some() && self.story != Some(self.describe()) {
            show(&self.describe());
            self.story = Some(self.describe());
        }
        let before = self.members[index].bench.model.position;
        self.members[index].tick(&mut self.counts);
        let member = &self.members[index];
        for other in self.others(index) {
            let gap = |position| distance(position, other.bench.model.position);
            let has_hit = gap(before) >= COLLISION && gap(member.bench.model.position) < COLLISION;
            assert!(
                !has_hit || member.is_excused || other.is_excused,
                "{index} has hit another: {}",
                self.describe()
            );
        }
        // A vehicle that was put on another's place makes that one move to the other end of its lane, a moment later.
        let is_alone =
            |at: usize| self.others(at).all(|it| it.bench.world.place != self.members[at].bench.world.place);
        let is_known = (0..self.members.len()).all(|at| !self.members[at].is_displaced && is_alone(at));
        if !is_known {
            self.last_excused = self.granted;
        }
        let member = &mut self.members[index];
        member.is_displaced &= !member.is_heard();
        let has_old_step = member.bench.world.open.iter().any(|step| number(&step.id) <= self.last_excused);
        member.is_excused &= !is_known || has_old_step;
    }

    fn describe(&self) -> String {
        let line = |Member { bench: Bench { world, model, master, .. }, .. }: &Member| {
            let steps = Vec::from_iter(master.steps.iter().map(|open| {
                let places = Vec::from_iter(open.step.kind.nodes().map(|node| &node.place));
                format!("{} {places:?} {:?}", open.step.id, open.stage)
            }));
            format!(
                "\nat p{}, {:?}, {:?}, {steps:?}\n{}",
                world.place,
                world.trouble,
                world.doubt,
                model.state()
            )
        };
        self.members.iter().map(line).collect()
    }

    fn run(mut self) -> Counts {
        let count = self.members.len();
        for _ in 0..DISTURBED_TICKS {
            for index in 0..count {
                self.disturb(index);
                if self.members[index].is_delivered() {
                    self.members[index].target = self.draw(NODES);
                }
                if self.draw(100) == 0 {
                    self.operate(index);
                }
                self.tick(index);
            }
        }
        for member in &mut self.members {
            member.bench.loss = 0;
            recover(&mut member.bench, false);
        }
        let is_over = |member: &Member| {
            let Bench { world, model, .. } = &member.bench;
            let is_true = model.loads == 0 && member.tote == member.target;
            member.is_delivered() && is_true && world.trouble.is_none()
        };
        for _ in 0..CALM_TICKS {
            if self.members.iter().all(is_over) {
                let cancelled = self.members.iter().map(|member| member.bench.model.count("cancelOrder"));
                return Counts { cancellations: cancelled.sum(), ..self.counts };
            }
            for index in 0..count {
                if self.draw(100) == 0 {
                    self.operate(index);
                }
                self.tick(index);
                // Staff may have moved the tote while no state got through. They say so.
                let member = &mut self.members[index];
                if member.is_delivered() && !member.handled.is_empty() && member.bench.model.loads == 0 {
                    member.believed_tote = member.tote;
                }
            }
        }
        panic!("a mission does not end: {}", self.describe());
    }
}

/// What has disturbed the vehicle ceases. One that was switched off may be in the mode `STARTUP` until the next time.
fn recover(bench: &mut Bench, starts_slowly: bool) {
    let was_off = std::mem::take(&mut bench.model.is_off);
    if was_off {
        bench.announce("ONLINE");
    }
    bench.change(|model| {
        model.mode = if was_off && starts_slowly { "STARTUP" } else { "AUTOMATIC" };
        model.is_unlocalised = false;
        model.is_field_violated = false;
        model.obstacle = None;
    });
}

fn sweep(seeds: Range<u64>) {
    let mut sums = Counts::default();
    let mut failed = Vec::new();
    for seed in seeds.clone() {
        let counts = std::panic::catch_unwind(|| Shift::new(seed, seeds.end - seeds.start == 1).run());
        let Ok(counts) = counts else {
            show(&format!("the seed {seed} fails"));
            failed.push(seed);
            continue;
        };
        sums.deliveries += counts.deliveries;
        sums.failures += counts.failures;
        sums.cancellations += counts.cancellations;
        sums.calls_to_operator += counts.calls_to_operator;
    }
    show(&format!("schedules {seeds:?}: {sums:?}"));
    assert!(failed.is_empty(), "with the seeds {failed:?}");
    let are_disturbed = sums.failures > 0 && sums.cancellations > 0 && sums.calls_to_operator > 0;
    assert!(seeds.end - seeds.start < 100 || are_disturbed && sums.deliveries > 0, "{sums:?}");
}

/// A load is added at the moment of a request (8328), and a doubt crosses the operator's verdict (the others).
#[test]
fn rare_coincidences_do_no_harm() {
    for seed in [2349, 8328, 9196, 14921] {
        Shift::new(seed, false).run();
    }
}

in_both_tiers!(no_collision_no_repeated_pick_no_false_done_and_every_mission_ends);
/// `LAMMA_SEEDS=0..20000` tries more. A range of one seed prints what happens.
fn no_collision_no_repeated_pick_no_false_done_and_every_mission_ends(tier: Tier) {
    let seeds = std::env::var("LAMMA_SEEDS").unwrap_or(tier.pick("0..2", "0..200").into());
    let (first, end) = seeds.split_once("..").expect("LAMMA_SEEDS is FIRST..END");
    sweep(first.parse().unwrap()..end.parse().unwrap());
}
