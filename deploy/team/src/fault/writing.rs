//! A fault as text: the same that it is read from.

use std::fmt;
use std::time::Duration;

use lamma_protocol::OutageCause;

use super::grammar::{Blow, Fault, Mishap, Moment, NONSENSE, Phase, Point, Trigger, Weather, Whom};
use super::outage::{Members, Onset, Outage};
use super::target::Target;
use super::target::percent;

/// A time as it is read.
struct Time(Duration);

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.as_micros() {
            0 => f.write_str("0s"),
            us if us % 1_000_000 == 0 => write!(f, "{}s", us / 1_000_000),
            us if us % 1_000 == 0 => write!(f, "{}ms", us / 1_000),
            us => write!(f, "{us}us"),
        }
    }
}

impl fmt::Display for Whom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Whom::Robot(name) => f.write_str(name),
            Whom::Holder(thing) => write!(f, "holder of {thing}"),
            Whom::Coordinator => f.write_str("coordinator"),
            Whom::Simulator => f.write_str("simulator"),
        }
    }
}

impl fmt::Display for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Point::Start => Ok(()),
            Point::Time(time) => write!(f, " at time {time}"),
            Point::At(time) => write!(f, " at {}", Time(*time)),
            Point::Step(Moment::Before, step) => write!(f, " before {step}"),
            Point::Step(Moment::During, step) => write!(f, " during {step}"),
            Point::Step(Moment::After, step) => write!(f, " after {step}"),
            Point::Phase(Phase(phase)) => write!(f, " in {phase}"),
            Point::Following(fault, delay) if delay.is_zero() => write!(f, " after fault {fault}"),
            Point::Following(fault, delay) => write!(f, " after fault {fault} by {}", Time(*delay)),
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Process(whom, Blow::Kill(back), point) => {
                write!(f, "kill {whom}{point}")?;
                back.map_or(Ok(()), |back| write!(f, " back {}", Time(back)))
            }
            Fault::Process(whom, Blow::Pause(length), point) => {
                write!(f, "pause {whom}{point}")?;
                length.map_or(Ok(()), |length| write!(f, " for {}", Time(length)))
            }
            Fault::Link(whom, weather, point, length) => {
                match weather {
                    Weather::Cut => f.write_str("cut")?,
                    Weather::Loss(share, None) => write!(f, "loss {}", percent(*share))?,
                    Weather::Loss(share, Some(n)) => write!(f, "loss {} in bursts of {n}", percent(*share))?,
                    Weather::Delay(time) => write!(f, "delay {}", Time(*time))?,
                    Weather::Duplicate(share) => write!(f, "duplicate {}", percent(*share))?,
                    Weather::Reorder(share) => write!(f, "reorder {}", percent(*share))?,
                    Weather::Corrupt(share) => write!(f, "corrupt {}", percent(*share))?,
                }
                match (whom, weather) {
                    (Some(whom), Weather::Cut) => write!(f, " {whom}")?,
                    (Some(whom), _) => write!(f, " of {whom}")?,
                    (None, Weather::Cut) => f.write_str(" all")?,
                    (None, _) => {}
                }
                write!(f, "{point}")?;
                length.map_or(Ok(()), |length| write!(f, " for {}", Time(length)))
            }
            Fault::World(robot, trigger, mishap) => {
                let when = match (trigger, mishap) {
                    (Trigger::Time(time), _) => format!("at time {time}"),
                    (Trigger::Step(step), Mishap::Fail) => format!("at {step}"),
                    (Trigger::Step(step), _) => format!("before {step}"),
                };
                match mishap {
                    Mishap::Fail => write!(f, "fail {robot} {when}"),
                    Mishap::Any => write!(f, "disturb {robot} {when}"),
                    Mishap::Move(x, to) => write!(f, "disturb {robot} {when} move {x} to {to}"),
                    Mishap::Close(door) => write!(f, "disturb {robot} {when} close {door}"),
                    Mishap::Set(facts) => write!(f, "disturb {robot} {when} set {facts}"),
                    Mishap::Unable(skill) => write!(f, "unable {robot} {skill} {when}"),
                }
            }
            Fault::Model(harm) => {
                let name = NONSENSE.iter().find(|(_, known)| known == harm).map_or("", |(name, _)| name);
                write!(f, "lm {name}")
            }
            Fault::Outage(outage) => outage.fmt(f),
            Fault::Slowdown(slowdown) => slowdown.fmt(f),
            Fault::Failures(failures) => failures.fmt(f),
            Fault::Variation(variation) => variation.fmt(f),
        }
    }
}

impl From<Fault> for String {
    fn from(fault: Fault) -> String {
        fault.to_string()
    }
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ", self.cause.name())?;
        match (&self.members, self.onset) {
            (Members::Robots(Target::Share(1.0)), Onset::Rate(_)) => f.write_str("each")?,
            (Members::Robots(target), _) => target.fmt(f)?,
            (Members::Coordinator, _) => f.write_str("coordinator")?,
            (Members::All, _) => f.write_str("all")?,
        }
        match self.onset {
            Onset::Time(time) => write!(f, " at time {time}")?,
            Onset::Step(moment, step) => Point::Step(moment, step).fmt(f)?,
            Onset::Rate(rate) => write!(f, " at rate {rate}")?,
        }
        let word = if self.cause == OutageCause::Kill { "back" } else { "for" };
        self.length.map_or(Ok(()), |length| write!(f, " {word} {length}"))
    }
}
