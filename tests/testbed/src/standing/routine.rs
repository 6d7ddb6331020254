//! A *routine*: a simulated run of a standing team that tests a series, work that is done again, robots that stay at
//! their goal, and a hold. Robots inspect meters on a ring. Each mission that is reported done is checked against the
//! steps that the executors have really taken.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_protocol::{AgentId, Tick};
use lamma_standing::{
    Answer, HoldState, MissionStatus, Notice, Objective, Pause, Request, Resume, Standing, State, Stay,
    Submission, Ticket,
};
use lamma_world::World;

use super::invariants::{Invariant, Violation};
use super::truth::Truth;
use crate::rng::Rng;
use crate::sites::load_world;

const DOMAIN: &str = include_str!("../../domains/watch.pddl");
pub(super) const ROBOTS: u16 = 3;
/// The number of places on the ring. Each has a bay beside it.
const RING: u64 = 5;
/// A meter for each kind of order that inspects one.
const METERS: [&str; 3] = ["series", "again", "stay"];
/// When the last order and the hold are due at the latest, and the longest stay or hold, in microseconds.
const LATEST_US: u64 = 1_000_000;
const LONGEST_US: u64 = 3_000_000;

const PAUSE: Ticket = Ticket(5_000);
const RESUME: Ticket = Ticket(5_001);

/// What the history must show when an order is done.
#[derive(Clone, Debug)]
enum Evidence {
    /// This meter was inspected exactly so often.
    Inspections(&'static str, u64),
    /// This robot has stood at this place for so many milliseconds.
    StoodAt(String, String, u64),
    /// The robot that has inspected the meter has stood since, for so many milliseconds.
    StoodAfter(&'static str, u64),
}

struct Order {
    submission: Submission,
    evidence: Evidence,
    due: Tick,
    is_accepted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Stage {
    Pausing(Tick),
    /// The team has confirmed the pause, which lasts until then.
    Paused(Tick),
    Resuming,
    Over,
}

pub(super) struct Routine {
    orders: Vec<Order>,
    /// The robot that is held, or else all.
    one: Option<AgentId>,
    hold_us: u64,
    stage: Stage,
    /// The steps that have succeeded, each with its end.
    history: Vec<(GroundAct, Tick)>,
    /// The executors that have been sent `hold` and no `proceed` since.
    pub holding: BTreeSet<AgentId>,
    /// The steps that would have ended during a hold.
    pub frozen: Vec<(AgentId, String)>,
}

fn draw_place(rng: &mut Rng) -> String {
    format!("{}{}", if rng.chance(0.5) { "ring" } else { "bay" }, rng.range(0, RING))
}

/// The ring, with the meters at drawn places.
pub(super) fn draw_world(rng: &mut Rng) -> Result<World, String> {
    let mut objects = format!("{} - meter", METERS.join(" "));
    let mut facts = String::from_iter(METERS.map(|meter| format!("(hangs {meter} {}) ", draw_place(rng))));
    for number in 0..RING {
        let (ring, bay) = (format!("ring{number}"), format!("bay{number}"));
        objects += &format!(" {ring} {bay} - place");
        for other in [&format!("ring{}", (number + 1) % RING), &bay] {
            facts += &format!("(way {ring} {other}) (way {other} {ring}) ");
        }
        facts += &format!("(free {ring}) ");
        if number < ROBOTS.into() {
            objects += &format!(" r{number} - robot");
            facts += &format!("(at r{number} {bay}) ");
        } else {
            facts += &format!("(free {bay}) ");
        }
    }
    let problem = format!("(define (problem night) (:domain watch) (:objects {objects}) (:init {facts}))");
    let settings = "agent_types = [\"robot\"]\non_lost = \"be-lost\"\n";
    load_world([("domain.pddl", DOMAIN.into()), ("problem.pddl", problem), ("world.toml", settings.into())])
}

/// Whether the object is a meter. The team's facts about meters may rightly differ from the truth, since it withdraws
/// an inspection in order to repeat it.
pub(super) fn is_meter(object: &str) -> bool {
    METERS.contains(&object)
}

impl Routine {
    pub fn draw(rng: &mut Rng) -> Routine {
        let inspect =
            |id: &str, meter: &str| Submission::new(id, Objective::Goal(format!("(inspected {meter})")));
        let [of_series, of_again, of_stay] = METERS;
        let turns = rng.range(2, 5);
        let mut series = inspect("series", of_series);
        series.times = Some(turns);
        series.every_ms = rng.chance(0.3).then(|| rng.range(100, 800));
        let mut again = [inspect("first", of_again), inspect("second", of_again)];
        again.iter_mut().for_each(|submission| submission.again = true);
        let ms = rng.range(100, LONGEST_US / 1_000);
        let (mut stay, evidence) = if rng.chance(0.5) {
            (inspect("stay", of_stay), Evidence::StoodAfter(of_stay, ms))
        } else {
            let (robot, place) = (format!("r{}", rng.range(0, ROBOTS.into())), draw_place(rng));
            let goal = Objective::Goal(format!("(at {robot} {place})"));
            (Submission::new("stay", goal), Evidence::StoodAt(robot, place, ms))
        };
        stay.stay_ms = Some(Stay::For(ms));
        let [first, second] = again;
        let orders = [
            (series, Evidence::Inspections(of_series, turns)),
            (first, Evidence::Inspections(of_again, 1)),
            (second, Evidence::Inspections(of_again, 2)),
            (stay, evidence),
        ];
        let order = |(submission, evidence)| Order {
            submission,
            evidence,
            due: Tick(rng.range(0, LATEST_US)),
            is_accepted: false,
        };
        Routine {
            orders: orders.into_iter().map(order).collect(),
            one: rng.chance(0.5).then(|| AgentId(rng.range(0, ROBOTS.into()) as u16)),
            hold_us: rng.range(10_000, LONGEST_US),
            stage: Stage::Pausing(Tick(rng.range(0, LATEST_US))),
            history: Vec::new(),
            holding: BTreeSet::new(),
            frozen: Vec::new(),
        }
    }

    /// A request is repeated until it is answered.
    pub fn requests(&mut self, now: Tick) -> Vec<(Ticket, Request)> {
        let mut requests = Vec::new();
        // The second order of the same work expects the first one's inspection, so it is submitted only after the first
        // is accepted.
        let has_first = self.orders.iter().any(|it| it.submission.id == "first" && it.is_accepted);
        for order in self.orders.iter().filter(|order| order.due <= now && !order.is_accepted) {
            if has_first || order.submission.id != "second" {
                requests.push((Ticket(0), Request::Submit(order.submission.clone())));
            }
        }
        let robots = Vec::from_iter(self.one.map(|agent| format!("r{}", agent.0)));
        match self.stage {
            Stage::Pausing(due) if due <= now => {
                let pause = Pause { robots, now: true };
                requests.push((PAUSE, Request::PauseRobots(pause)));
            }
            Stage::Paused(until) if until <= now => self.stage = Stage::Resuming,
            Stage::Resuming => {
                requests.push((RESUME, Request::ResumeRobots(Resume { robots })));
            }
            _ => {}
        }
        requests
    }

    /// Whether no step of the robot may begin, and its executor must not be let go.
    pub fn keeps(&self, agent: AgentId) -> bool {
        matches!(self.stage, Stage::Paused(_)) && self.one.is_none_or(|one| one == agent)
    }

    pub(crate) fn note_success(&mut self, act: GroundAct, now: Tick) {
        self.history.push((act, now));
    }

    pub(crate) fn hear(&mut self, notice: &Notice, truth: &Truth<'_>, now: Tick) -> Result<(), Violation> {
        match notice {
            Notice::Answer(PAUSE, Ok(answer)) if matches!(self.stage, Stage::Pausing(_)) => {
                self.stage = Stage::Paused(now.after_us(self.hold_us));
                return self.judge_hold(answer);
            }
            Notice::Answer(RESUME, Ok(_)) => self.stage = Stage::Over,
            Notice::Answer(_, Ok(answer)) => {
                for order in &mut self.orders {
                    order.is_accepted |=
                        answer.missions.iter().any(|it| it.submission.id == order.submission.id);
                }
            }
            Notice::Mission(mission) if mission.state == State::Done => {
                return self.judge_done(mission, truth, now);
            }
            _ => {}
        }
        Ok(())
    }

    fn judge_hold(&self, answer: &Answer) -> Result<(), Violation> {
        let holds = |name: &str| self.holding.iter().any(|agent| format!("r{}", agent.0) == name);
        match answer.robots.iter().find(|robot| robot.hold == Some(HoldState::Held) && !holds(&robot.name)) {
            Some(robot) => Err((Invariant::PauseKept, format!("{} is said to be held", robot.name))),
            None => Ok(()),
        }
    }

    fn inspections(&self, meter: &str) -> impl Iterator<Item = &GroundAct> {
        self.history
            .iter()
            .map(|(act, _)| act)
            .filter(move |act| act.action == "inspect" && act.args[1] == meter)
    }

    fn judge_done(&self, mission: &MissionStatus, truth: &Truth<'_>, now: Tick) -> Result<(), Violation> {
        let Some(order) = self.orders.iter().find(|it| it.submission.id == mission.submission.id) else {
            return Ok(());
        };
        let last_step = |robot: &str| self.history.iter().rfind(|(act, _)| act.args[0] == robot);
        let has_stood = |robot: &str, ms: u64| {
            truth.running.values().all(|step| step.act.args[0] != robot)
                && last_step(robot).is_none_or(|(_, end)| end.after_ms(ms) <= now)
        };
        let is_true = match &order.evidence {
            Evidence::Inspections(meter, count) => self.inspections(meter).count() as u64 == *count,
            Evidence::StoodAt(robot, place, ms) => {
                let is_there = |fact: &GroundAtom| {
                    fact.predicate == "at" && fact.args[0] == robot.as_str() && fact.args[1] == place.as_str()
                };
                truth.state.facts.iter().any(is_there) && has_stood(robot, *ms)
            }
            Evidence::StoodAfter(meter, ms) => self.inspections(meter).last().is_some_and(|act| {
                let robot = act.args[0].as_str();
                last_step(robot).is_some_and(|(last, _)| last == act) && has_stood(robot, *ms)
            }),
        };
        let id = &mission.submission.id;
        is_true
            .then_some(())
            .ok_or_else(|| (Invariant::DoneIsTrue, format!("{id} is done without {:?}", order.evidence)))
    }

    /// Whether every order is done, and every executor has been let go.
    pub(crate) fn is_over(&self, team: &Standing) -> bool {
        let is_done = |order: &Order| {
            team.missions().any(|it| it.submission.id == order.submission.id && it.state == State::Done)
        };
        self.stage == Stage::Over && self.holding.is_empty() && self.orders.iter().all(is_done)
    }
}
