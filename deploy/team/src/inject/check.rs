//! Whether a fault can happen in a run: are those and what it names there?

use lamma_domains::nearest;
use lamma_domains::robots::SKILLS;
use lamma_planner::Interpreter;
use lamma_structure::written;

use super::clock::delays_step_kill;
use super::stage::restarts;
use super::{arrivals, disturbance, found_by};
use crate::error::Failure;
use crate::fault::bus_faults::misleading;
use crate::fault::grammar::{Blow, Fault, Mishap, Point, Weather, Whom};
use crate::fault::words::Wrong;
use crate::fault::{LONGEST_OUTAGE, Robots, Variation};
use crate::run::given_plan;
use crate::run::spec::RunSpec;
use crate::run::world::{World, WorldSource};

/// How many outages may restart one process. The launcher gives up on a process that dies much more often.
const MOST_RESTARTS: usize = 40;

/// Checks the faults, the arrivals and the given plan of a run before anything starts.
pub fn check(spec: &RunSpec, world: &World) -> Result<(), Failure> {
    spec.faults()?;
    if spec.has_events() && matches!(world, World::Team(_)) {
        return Err(Failure::bad_input(
            "--events and --random-events only apply to household scenes: use --fault with `disturb` or `fail` instead",
        ));
    }
    let has_hidden_jobs = found_by::check(spec, world)?;
    given_plan::of_run(spec)?;
    if let Some(warning) = spec.fault_bus.as_deref().and_then(|text| misleading(text, &spec.source.names())) {
        eprintln!("warning: {warning}");
    }
    let faults = spec.injected();
    let place = Place { team: spec.source.names(), robots: Robots::of(&spec.source), world };
    check_outages(spec)?;
    let (faults, ongoing) = faults.split_at(faults.partition_point(|fault| !fault.is_ongoing()));
    let mut timed = faults.iter().find(|fault| fault.time().is_some()).map(ToString::to_string);
    if delays_step_kill(spec) {
        timed.get_or_insert(format!("--detection-delay {}", spec.options.detection_delay));
    }
    if let Some(text) = &spec.options.arrivals {
        arrivals::of_run(spec, world)?;
        timed.get_or_insert(format!("--arrivals {text}"));
    }
    if has_hidden_jobs {
        timed.get_or_insert("found_by".into());
    }
    for fault in ongoing {
        let text = fault.to_string();
        if let Some(name) = fault.robot().filter(|word| place.robots.of_plural(word).is_none()) {
            place.robot(&text, name).map_err(Failure::bad_input)?;
        }
        if let Fault::Variation(variation) = fault {
            if !spec.executors.is_empty() {
                return Err(Failure::bad_input(format!(
                    "`{text}` only applies to simulated teams, since an executor's steps take their real time: remove \
                     --executor or this fault"
                )));
            }
            place.varied_action(&text, variation).map_err(Failure::bad_input)?;
        }
        if matches!(fault, Fault::Slowdown(_)) && !spec.executors.is_empty() {
            return Err(Failure::bad_input(format!(
                "`{text}` only applies to simulated teams: remove --executor, or slow down the executor itself"
            )));
        }
        timed.get_or_insert(text);
    }
    for fault in faults {
        place.check(&fault.to_string(), fault, faults.len()).map_err(Failure::bad_input)?;
        let stops_time =
            matches!(fault, Fault::Process(_, Blow::Pause(_), _) | Fault::Link(_, Weather::Cut, ..));
        if let Some(timed) = timed.as_ref().filter(|_| stops_time) {
            let remedy = if has_hidden_jobs {
                "give the outage in logical time, as in `at time 5 for 20`"
            } else if spec.options.arrivals.is_some() {
                "remove one of them, or give the outage in logical time, as in `at time 5 for 20`"
            } else {
                "trigger that fault at a step instead, or give the outage in logical time, as in `at time 5 for 20`"
            };
            return Err(Failure::bad_input(format!(
                "`{fault}` would stop the logical clock that `{timed}` depends on: {remedy}"
            )));
        }
        if spec.back_ms.is_some() && matches!(fault, Fault::Process(_, Blow::Kill(_), Point::Time(_))) {
            return Err(Failure::bad_input(format!(
                "`{fault}` cannot be combined with --back, because the logical clock is stopped during the \
                 restart delay: remove --back, and add a logical length such as `back 20` to the kill"
            )));
        }
        if matches!((fault, &spec.source), (Fault::World(_, _, Mishap::Unable(_)), WorldSource::Factored(_)))
        {
            return Err(Failure::bad_input(format!(
                "`{fault}` cannot be used in a factored task, because the agents' domains are \
                 private; use `disturb … set` to \
                 delete a precondition instead"
            )));
        }
    }
    if faults.iter().any(|fault| matches!(fault, Fault::World(..))) {
        let (mut domain, objects) = match world {
            World::Household(setup) => (setup.domain.clone(), &setup.objects),
            World::Team(task) => (task.domain.clone(), &task.objects),
        };
        disturbance::compile(spec, world, &mut domain)?;
        let texts = Vec::from_iter(spec.inject.iter().map(ToString::to_string));
        Interpreter::new(&domain, objects)
            .map_err(|e| Failure::bad_input(format!("`{}`: {e}", texts.join("`, `"))))?;
    }
    Ok(())
}

/// Outages and the detection delay need a simulated team.
fn check_outages(spec: &RunSpec) -> Result<(), Failure> {
    let delay = spec.options.detection_delay;
    if !(0.0..=LONGEST_OUTAGE).contains(&delay) {
        return Err(Failure::bad_input(format!(
            "the detection delay must be from 0 to {LONGEST_OUTAGE}, not {delay}"
        )));
    }
    let first = spec.inject.iter().find(|fault| matches!(fault, Fault::Outage(_))).map(ToString::to_string);
    let Some(text) = first.or((delay > 0.0).then(|| format!("--detection-delay {delay}"))) else {
        return Ok(());
    };
    let mut victims = Vec::from_iter(restarts(spec).into_iter().map(|(_, node)| node));
    victims.sort_unstable();
    let why = if !spec.executors.is_empty() {
        "only applies to simulated teams, because executors follow the wall clock: remove --executor, or use a fault in \
         seconds, such as `pause r1 before 3 for 2s`"
            .into()
    } else if spec.back_ms.is_some() {
        "cannot be combined with --back, which follows the wall clock: remove --back, and write `kill r1 at time 5 back 20`"
            .into()
    } else if victims.chunk_by(|a, b| a == b).any(|same| same.len() > MOST_RESTARTS) {
        format!(
            "comes with more than {MOST_RESTARTS} restarts of one process: use `pause`, which costs the same"
        )
    } else {
        return Ok(());
    };
    Err(Failure::bad_input(format!("`{text}` {why}")))
}

/// What there is to be hit.
struct Place<'a> {
    team: Vec<&'a str>,
    robots: Robots<'a>,
    world: &'a World,
}

impl Place<'_> {
    fn check(&self, text: &str, fault: &Fault, faults: usize) -> Result<(), Wrong> {
        let (whom, point) = match fault {
            Fault::Process(whom, _, point) => (Some(whom), Some(point)),
            Fault::Link(whom, _, point, _) => (whom.as_ref(), Some(point)),
            Fault::World(robot, _, mishap) => {
                self.robot(text, robot)?;
                return self.mishap(text, mishap);
            }
            _ => (None, None),
        };
        match whom {
            Some(Whom::Robot(name)) => self.robot(text, name)?,
            Some(Whom::Holder(thing)) => self.thing(text, thing)?,
            Some(Whom::Coordinator | Whom::Simulator) | None => {}
        }
        match point {
            Some(Point::Following(other, _)) if *other as usize > faults => {
                Err(at(text, &other.to_string(), format!("this run has {faults} faults, numbered from 1")))
            }
            _ => Ok(()),
        }
    }

    fn robot(&self, text: &str, name: &str) -> Result<(), Wrong> {
        if self.team.contains(&name) {
            return Ok(());
        }
        Err(at(text, name, self.robots.unknown(name, &self.team)))
    }

    fn varied_action(&self, text: &str, variation: &Variation) -> Result<(), Wrong> {
        let Some(word) = variation.action(&self.robots) else { return Ok(()) };
        let domain = match self.world {
            World::Household(setup) => &setup.domain,
            World::Team(task) => &task.domain,
        };
        let mut actions = Vec::from_iter(domain.actions.iter().map(|action| written(&action.name)));
        if actions.iter().any(|action| action.eq_ignore_ascii_case(word)) {
            return Ok(());
        }
        actions.sort_unstable();
        actions.dedup();
        let (unknown, hint) =
            (self.robots.unknown(word, self.robots.names()), nearest::hint(word, actions.iter().copied()));
        Err(at(text, word, format!("{unknown}. The actions that can vary are {}{hint}", actions.join(", "))))
    }

    fn thing(&self, text: &str, name: &str) -> Result<(), Wrong> {
        let World::Household(setup) = self.world else {
            return Err(at(
                text,
                name,
                "`holder of` only applies to household scenes: name the robot instead".into(),
            ));
        };
        if setup.thing(name).is_some() {
            return Ok(());
        }
        let hint = nearest::hint(name, setup.things.iter().map(|thing| thing.name.as_str()));
        Err(at(text, name, format!("{} has no `{name}`{hint}", setup.scene)))
    }

    fn mishap(&self, text: &str, mishap: &Mishap) -> Result<(), Wrong> {
        match (mishap, self.world) {
            (Mishap::Close(door), World::Household(_)) => self.thing(text, door),
            (Mishap::Move(thing, to), World::Household(_)) => {
                self.thing(text, thing).and_then(|()| self.thing(text, to))
            }
            (Mishap::Fail | Mishap::Any | Mishap::Set(_) | Mishap::Close(_) | Mishap::Move(..), _) => Ok(()),
            (Mishap::Unable(skill), world) => {
                let skills: Vec<&str> = match world {
                    World::Household(_) => SKILLS.to_vec(),
                    World::Team(task) => {
                        task.domain.actions.iter().map(|action| action.name.as_str()).collect()
                    }
                };
                if skills.iter().any(|known| known.eq_ignore_ascii_case(skill)) {
                    return Ok(());
                }
                let hint = nearest::hint(skill, skills);
                Err(at(text, skill, format!("there is no skill `{skill}`{hint}")))
            }
        }
    }
}

/// An error at a word of the text.
fn at(text: &str, word: &str, what: String) -> Wrong {
    let start = text.find(word).unwrap_or(0);
    Wrong { text: text.into(), place: start..(start + word.len()).min(text.len()), what }
}
