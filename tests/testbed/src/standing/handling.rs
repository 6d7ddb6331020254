//! A person pauses the team, changes the true world by hand, reports that, and lets the team go on.

use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_protocol::Tick;
use lamma_standing::{Answer, Rejection, Request, Ticket};

use crate::rng::Rng;
use crate::scenario::CELLS;

const PAUSE: Ticket = Ticket(3_000);
const OBSERVE: Ticket = Ticket(3_001);
const RESUME: Ticket = Ticket(3_002);

#[derive(Clone, Debug, PartialEq)]
enum Stage {
    Pausing,
    /// The team has confirmed the pause, and its last steps end.
    Paused,
    /// With the start of the coordinator that has been told. Told twice, it might undo a later step.
    Reporting(Vec<String>, Option<u32>),
    Resuming,
    Done,
}

pub(super) struct Handling {
    due: Tick,
    /// Where the apple is put, if it lies somewhere; the cupboard is closed in any case. On the grid, where a robot is
    /// pushed, if that is free.
    place: &'static str,
    stage: Stage,
    pub observations: usize,
}

impl Handling {
    /// Nobody touches anything.
    pub(crate) fn none() -> Handling {
        Handling { due: Tick(0), place: "", stage: Stage::Done, observations: 0 }
    }

    pub(crate) fn draw(rng: &mut Rng, is_grid: bool) -> Handling {
        let stage = if rng.chance(0.4) { Stage::Pausing } else { Stage::Done };
        let places: &[&str] = if is_grid { &CELLS } else { &["table", "floor", "cupboard"] };
        let place = places[rng.range(0, places.len() as u64) as usize];
        Handling { due: Tick(rng.range(0, 900_000)), place, stage, observations: 0 }
    }

    /// Changes the true world, once the paused team stands still.
    pub(crate) fn act(&mut self, truth: &mut WorldState) {
        if self.stage != Stage::Paused {
            return;
        }
        let observations =
            if CELLS.contains(&self.place) { self.push_robot(truth) } else { self.move_apple(truth) };
        self.stage = Stage::Reporting(observations, None);
    }

    /// Only the new place is reported: the team has to find what follows from it.
    fn push_robot(&self, truth: &mut WorldState) -> Vec<String> {
        let is_its_place = |fact: &&GroundAtom| fact.predicate == "robot-at" && fact.args[0] == "ann";
        let Some(old) = truth.facts.iter().find(is_its_place).cloned() else { return Vec::new() };
        if !truth.facts.remove(&GroundAtom::new("free", [self.place])) {
            return vec![old.to_string()];
        }
        let new = GroundAtom::new("robot-at", ["ann", self.place]);
        truth.facts.remove(&old);
        truth.facts.extend([new.clone(), GroundAtom::new("free", [old.args[1].clone()])]);
        vec![new.to_string()]
    }

    fn move_apple(&self, truth: &mut WorldState) -> Vec<String> {
        let lying =
            truth.facts.iter().find(|fact| fact.predicate == "in" && fact.args[0] == "apple").cloned();
        let mut observations = Vec::new();
        for gone in lying.iter().chain([&GroundAtom::new("open", ["cupboard"])]) {
            truth.facts.remove(gone);
            observations.push(format!("(not {gone})"));
        }
        if lying.is_some() {
            let put = GroundAtom::new("in", ["apple", self.place]);
            observations.push(put.to_string());
            truth.facts.insert(put);
        }
        observations
    }

    pub fn request(&mut self, now: Tick, incarnation: u32) -> Option<(Ticket, Request)> {
        match &mut self.stage {
            Stage::Pausing if self.due <= now => Some((PAUSE, Request::Pause)),
            Stage::Reporting(observations, told) if *told != Some(incarnation) => {
                *told = Some(incarnation);
                Some((OBSERVE, Request::Observe { observations: observations.clone() }))
            }
            Stage::Resuming => Some((RESUME, Request::Resume)),
            _ => None,
        }
    }

    pub(crate) fn hear(&mut self, ticket: Ticket, answer: &Result<Answer, Rejection>) {
        self.stage = match (ticket, &self.stage, answer) {
            (PAUSE, Stage::Pausing, Ok(_)) => Stage::Paused,
            (OBSERVE, Stage::Reporting(..), Ok(_)) => {
                self.observations += 1;
                Stage::Resuming
            }
            (OBSERVE, Stage::Reporting(observations, _), Err(_)) => {
                Stage::Reporting(observations.clone(), None)
            }
            (RESUME, Stage::Resuming, Ok(_)) => Stage::Done,
            _ => return,
        };
    }

    /// Whether no step may begin.
    pub(crate) fn is_paused(&self) -> bool {
        matches!(self.stage, Stage::Paused | Stage::Reporting(..))
    }

    /// Whether the team may not know of the change yet.
    pub(crate) fn is_reporting(&self) -> bool {
        matches!(self.stage, Stage::Reporting(..))
    }

    pub(crate) fn is_done(&self) -> bool {
        self.stage == Stage::Done
    }
}
