//! Random steps through lost messages, restarts of either side, manual mode and cancelled orders.

use std::collections::{BTreeSet, VecDeque};

use serde_json::{Value, json};

use super::{Bench, NODES, drive, step, work};
use crate::machine::Input;
use crate::message::Publication;
use crate::report::{Reading, Report, Trouble};
use crate::step::{Command, Step, StepKind};

const FAULTY_TICKS: u32 = 600;
const CALM_TICKS: u32 = 900;

/// The arbiter's part: it grants steps, and checks what is said of them.
#[derive(Default)]
struct Judge {
    place: usize,
    open: VecDeque<Step>,
    is_in_doubt: bool,
    is_unavailable: bool,
    is_voiding: bool,
    granted: usize,
    failed: BTreeSet<String>,
    done: usize,
    resolved: usize,
}

fn number(place: &str) -> usize {
    place[1..].parse().unwrap()
}

impl Judge {
    fn grant(&mut self, bench: &mut Bench, ahead: usize) {
        let from = match self.open.back().map(|step| &step.kind) {
            None => self.place,
            Some(StepKind::Drive(drive)) => number(&drive.to.place),
            Some(StepKind::Work(_)) => return,
        };
        if self.is_in_doubt || self.is_unavailable || self.is_voiding || self.open.len() >= ahead {
            return;
        }
        let kind = match bench.draw(8) {
            0 | 1 => work("pick", from),
            2 | 3 => drive(from, (from + NODES - 1) % NODES),
            _ => drive(from, (from + 1) % NODES),
        };
        self.granted += 1;
        let step = step(&format!("s{}", self.granted), self.open.back().map(|last| last.id.as_str()), kind);
        self.open.push_back(step.clone());
        bench.master.command(bench.now, Command::Start(step));
    }

    fn observe(&mut self, reading: &Reading) {
        self.place = reading.place.as_deref().map_or(self.place, number);
    }

    fn hear(&mut self, report: Report, bench: &Bench) {
        match report {
            Report::Ended { id, failure, reading } => {
                let step = self.open.pop_front().unwrap();
                assert_eq!(step.id, id, "steps end in order");
                match (&step.kind, &failure) {
                    (StepKind::Drive(drive), None) => {
                        assert!(bench.model.entered.contains(&drive.edge), "{id} is not done");
                        self.place = number(&drive.to.place);
                    }
                    (StepKind::Work(_), None) => {
                        assert!(bench.model.finished.contains(&id), "{id} is not done")
                    }
                    (_, Some(_)) => drop(self.failed.insert(id)),
                }
                self.done += usize::from(failure.is_none());
                self.is_voiding = failure.is_some() && !self.open.is_empty();
                self.is_in_doubt &= !self.open.is_empty();
                self.observe(&reading);
            }
            // A person looks at the load.
            Report::Unknown(id, Trouble::Forgotten) => {
                assert_eq!(self.open.pop_front().unwrap().id, id);
                self.resolved += 1;
                self.is_in_doubt = false;
                self.is_voiding = false;
            }
            Report::Unknown(..) => self.is_in_doubt = true,
            Report::Running(_) => self.is_in_doubt = false,
            Report::Observed(reading) => self.observe(&reading),
            Report::Available(trouble) => self.is_unavailable = trouble.is_some(),
        }
    }

    /// The vehicle has entered an edge just now.
    fn check_edge(&self, edge: &str) {
        let is_granted = |step: &Step| matches!(&step.kind, StepKind::Drive(drive) if drive.edge == edge);
        assert!(self.open.iter().any(is_granted), "{edge} is not reserved");
    }

    fn disturb(&mut self, bench: &mut Bench) {
        match bench.draw(200) {
            0 | 1 => {
                bench.restart_master();
                let mut after = None;
                for step in &self.open {
                    bench.master.command(bench.now, Command::Recover(Step { after, ..step.clone() }));
                    after = Some(step.id.clone());
                }
                self.is_in_doubt = !self.open.is_empty();
                self.is_unavailable = false;
            }
            2 | 3 => {
                bench.model.restart();
                bench.to_vehicle.clear();
                // A quick restart leaves no last will.
                if bench.draw(2) == 0 {
                    bench.announce("CONNECTIONBROKEN");
                }
                bench.announce("ONLINE");
            }
            4 => {
                bench.master.handle(bench.now, &Input::Disconnected("reset".into()));
                bench.connect();
            }
            5 => {
                bench.model.clear_order();
                bench.model.mode = "MANUAL";
                bench.publish_state();
            }
            6 => {
                bench.model.clear_order();
                bench.publish_state();
            }
            7..20 if bench.model.mode != "AUTOMATIC" => back_to_automatic(bench),
            _ => {}
        }
    }
}

fn back_to_automatic(bench: &mut Bench) {
    bench.model.mode = "AUTOMATIC";
    bench.publish(bench.model.topic("state"), &bench.model.state());
}

/// Gives how many steps were done, failed and left to a person.
fn run(seed: u64) -> [usize; 3] {
    let mut bench = Bench::new(["2.0.0", "2.1.0", "3.0.0"][seed as usize % 3], seed);
    bench.loss = bench.draw(30);
    bench.delay = bench.draw(60);
    bench.model.reports_loads = bench.draw(2) == 0;
    let ahead = 1 + bench.draw(4) as usize;
    let mut judge = Judge::default();
    for tick in 0..FAULTY_TICKS + CALM_TICKS {
        if tick < FAULTY_TICKS {
            judge.grant(&mut bench, ahead);
            judge.disturb(&mut bench);
        } else if tick == FAULTY_TICKS {
            bench.loss = 0;
            back_to_automatic(&mut bench);
        }
        let entered = bench.model.entered.len();
        bench.tick();
        std::mem::take(&mut bench.reports).into_iter().for_each(|report| judge.hear(report, &bench));
        bench.model.entered[entered..].iter().for_each(|edge| judge.check_edge(edge));
    }
    let model = &bench.model;
    assert_eq!(BTreeSet::from_iter(&model.begun).len(), model.begun.len(), "a pick is repeated");
    assert!(model.finished.iter().all(|id| !judge.failed.contains(id)), "a pick that was made has failed");
    assert!(judge.open.is_empty() && !judge.is_unavailable && model.is_idle(), "{:?} stay open", judge.open);
    assert_eq!(judge.place, number(&model.at));
    [judge.done, judge.failed.len(), judge.resolved]
}

fn sweep(seeds: std::ops::Range<u64>) {
    let mut sums = [0; 3];
    for seed in seeds {
        let counts =
            std::panic::catch_unwind(|| run(seed)).unwrap_or_else(|_| panic!("with the seed {seed}"));
        sums = std::array::from_fn(|at| sums[at] + counts[at]);
    }
    let [done, failed, resolved] = sums;
    assert!(done > 2 * failed && failed > 0 && resolved > 0, "{sums:?}");
}

#[test]
fn no_pick_is_repeated_no_step_is_falsely_done_and_no_edge_is_driven_unreserved() {
    sweep(0..30);
}

#[test]
#[ignore = "a longer run of the same"]
fn the_same_on_many_seeds() {
    sweep(0..1_500);
}

/// Replaces a random value somewhere in the message.
fn mutate(value: &mut Value, bench: &mut Bench) {
    let children: Vec<&mut Value> = match value {
        Value::Object(keys) => keys.values_mut().collect(),
        Value::Array(items) => items.iter_mut().collect(),
        _ => Vec::new(),
    };
    let at = bench.draw(children.len() as u64 + 1) as usize;
    if let Some(child) = children.into_iter().nth(at) {
        return mutate(child, bench);
    }
    let odd = [
        json!(null),
        json!(-1),
        json!(u64::MAX),
        json!(1e308),
        json!(""),
        json!("é\n"),
        json!([{}]),
        json!({}),
    ];
    *value = odd[bench.draw(odd.len() as u64) as usize].clone();
}

#[test]
#[ignore = "a fuzz run"]
fn no_message_of_a_vehicle_or_url_causes_a_panic() {
    for seed in 0..2_000 {
        let mut bench = Bench::new(["2.0.0", "3.0.0"][seed as usize % 2], seed);
        bench.start("a", None, drive(0, 1));
        bench.start("b", Some("a"), work("startCharging", 1));
        for _ in 0..40 {
            let limits = json!({"maxArrayLens": {"order.nodes": 1}, "timing": {"minOrderInterval": 0.1}});
            let (kind, mut message) = match bench.draw(8) {
                0 => ("factsheet", json!({"protocolLimits": limits})),
                1 => ("connection", json!({"version": bench.model.version, "connectionState": "ONLINE"})),
                _ => ("state", bench.model.state()),
            };
            mutate(&mut message, &mut bench);
            let publication =
                Publication { topic: bench.model.topic(kind), payload: message.to_string().into() };
            bench.master.handle(bench.now, &Input::Message { publication, is_retained: false });
            bench.tick();
            let parts = ["mqtt://", "[", "]", ":", "/", "?", "ahead=", "1", "é", "a"];
            let url = String::from_iter((0..6).map(|_| parts[bench.draw(parts.len() as u64) as usize]));
            let _ = url.parse::<crate::Broker>();
        }
    }
}
