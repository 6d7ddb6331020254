//! What a fault can be. What [`Fault`] can hold is what can happen; whether it can happen in this run is asked by
//! [`check`](crate::inject::check). `reading` and `writing` know how it is written.

use std::time::Duration;

pub use lamma_bus::faulty::Moment;
use serde::{Deserialize, Serialize};

use super::outage::{Onset, Outage};
use super::rate::FailureRate;
use super::slowdown::Slowdown;
use super::target::Target;
use super::variation::Variation;

/// A fault. It is stored as it is written.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Fault {
    /// To a process.
    Process(Whom, Blow, Point),
    /// To the link of one process, or of all.
    Link(Option<Whom>, Weather, Point, Option<Duration>),
    /// To the world, or to what a robot can do in it.
    World(String, Trigger, Mishap),
    /// To the language model.
    Model(Nonsense),
    /// Members are silent for a span of logical time.
    Outage(Outage),
    /// `slow`.
    Slowdown(Slowdown),
    /// `fail` at a rate.
    Failures(FailureRate),
    /// `vary`.
    Variation(Variation),
}

/// When a fault of the world happens.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Trigger {
    /// Before this step of the robot, counted from 1.
    Step(u64),
    /// See [`Point::Time`].
    Time(f64),
}

/// Whom it befalls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Whom {
    /// By name.
    Robot(String),
    /// Who holds the thing when the time has come.
    Holder(String),
    /// The coordinator.
    Coordinator,
    /// The simulator.
    Simulator,
}

/// What befalls a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blow {
    /// It is killed, and started again after this time, if ever.
    Kill(Option<Duration>),
    /// It stands still for this time, if not for ever.
    Pause(Option<Duration>),
}

/// What befalls a link.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Weather {
    /// Nothing passes.
    Cut,
    /// This share is lost, so many in a row on average.
    Loss(f64, Option<f64>),
    /// Each statement is held back for up to this time.
    Delay(Duration),
    /// This share comes twice.
    Duplicate(f64),
    /// This share is overtaken.
    Reorder(f64),
    /// This share has a wrong bit.
    Corrupt(f64),
}

/// What befalls the world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mishap {
    /// The step has no effect.
    Fail,
    /// Somebody carries the thing elsewhere.
    Move(String, String),
    /// Somebody shuts the door.
    Close(String),
    /// One of the two, drawn by the seed.
    Any,
    /// The robot loses a skill for good.
    Unable(String),
    /// Facts and numbers change: PDDL literals, in which `?r` stands for the robot.
    Set(String),
}

/// What befalls the language model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nonsense {
    /// It does not answer in time.
    Timeout,
    /// It answers with something that is no answer.
    Garbage,
    /// It speaks of things that are not there.
    WrongName,
}

/// When it happens. Steps are counted from 1 over the whole run: a robot's own, the team's for the others.
#[derive(Clone, Debug, PartialEq)]
pub enum Point {
    /// From the beginning, or as soon as the thing is held.
    Start,
    /// So long after the process has joined.
    At(Duration),
    /// At a step.
    Step(Moment, u64),
    /// At a logical time: after every step that starts earlier, and before all others.
    Time(f64),
    /// When the coordinator comes to this phase.
    Phase(Phase),
    /// So long after another fault of the run has landed, counted from 1.
    Following(u32, Duration),
}

/// Phases of a run that come once or more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Phase(pub(super) &'static str);

/// Their names, as a run prints them.
pub(super) const PHASES: [&str; 6] =
    ["joining", "decomposing", "allocating", "planning", "combining", "executing"];
pub(super) const KINDS: [&str; 14] = [
    "kill",
    "pause",
    "cut",
    "loss",
    "delay",
    "duplicate",
    "reorder",
    "corrupt",
    "fail",
    "disturb",
    "unable",
    "slow",
    "vary",
    "lm",
];
pub(super) const NONSENSE: [(&str, Nonsense); 3] =
    [("timeout", Nonsense::Timeout), ("nonsense", Nonsense::Garbage), ("wrong-name", Nonsense::WrongName)];

impl Fault {
    /// The robot that it names. An [ongoing](Self::is_ongoing) fault may name a kind instead.
    pub fn robot(&self) -> Option<&str> {
        match self {
            Fault::World(robot, ..)
            | Fault::Process(Whom::Robot(robot), ..)
            | Fault::Link(Some(Whom::Robot(robot)), ..) => Some(robot),
            Fault::Outage(outage) => outage.robot(),
            Fault::Slowdown(Slowdown { target: Target::Robot(robot), .. })
            | Fault::Failures(FailureRate { target: Target::Robot(robot), .. }) => Some(robot),
            _ => None,
        }
    }

    /// Whether it lasts or recurs in logical time. All others strike once, and are numbered first.
    pub fn is_ongoing(&self) -> bool {
        matches!(self, Fault::Outage(_) | Fault::Slowdown(_) | Fault::Failures(_) | Fault::Variation(_))
    }

    /// Whether it removes a robot for good.
    pub fn loses_a_robot(&self) -> bool {
        matches!(
            self,
            Fault::Process(Whom::Robot(_) | Whom::Holder(_), Blow::Kill(None) | Blow::Pause(None), _)
                | Fault::Link(Some(Whom::Robot(_)), Weather::Cut, _, None)
        )
    }

    /// The logical time that it names. Rates and noise name none.
    pub fn onset(&self) -> Option<f64> {
        match self {
            Fault::Failures(_)
            | Fault::Variation(_)
            | Fault::Outage(Outage { onset: Onset::Rate(_), .. }) => None,
            _ => self.time(),
        }
    }

    /// Its logical time, if it has one.
    pub fn time(&self) -> Option<f64> {
        match self {
            Fault::World(_, Trigger::Time(time), _)
            | Fault::Process(_, _, Point::Time(time))
            | Fault::Link(_, _, Point::Time(time), _)
            | Fault::Outage(Outage { onset: Onset::Time(time), .. })
            | Fault::Slowdown(Slowdown { from: time, .. }) => Some(*time),
            Fault::Failures(_)
            | Fault::Variation(_)
            | Fault::Outage(Outage { onset: Onset::Rate(_), .. }) => Some(0.0),
            _ => None,
        }
    }
}

impl Weather {
    /// Whether it does nothing: where a sweep begins.
    pub fn is_calm(self) -> bool {
        match self {
            Weather::Cut => false,
            Weather::Delay(time) => time.is_zero(),
            Weather::Loss(share, _)
            | Weather::Duplicate(share)
            | Weather::Reorder(share)
            | Weather::Corrupt(share) => share == 0.0,
        }
    }
}

impl Phase {
    /// As a run prints it.
    pub fn name(self) -> &'static str {
        self.0
    }
}
