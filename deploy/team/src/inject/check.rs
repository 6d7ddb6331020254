//! Whether a fault can happen in a run: are those and what it names there?

use lamma_domains::nearest;
use lamma_domains::robots::SKILLS;
use lamma_domains::world::WorldSetup;

use crate::error::Failure;
use crate::fault::grammar::{Fault, Mishap, Point, Whom};
use crate::fault::partition::misleading;
use crate::fault::words::Wrong;
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// Checks the faults of a run before anything starts.
pub fn check(spec: &RunSpec, world: &World) -> Result<(), Failure> {
    spec.faults()?;
    if let Some(warning) = spec.fault_bus.as_deref().and_then(|text| misleading(text, &spec.source.names())) {
        eprintln!("warning: {warning}");
    }
    let faults = spec.injected()?;
    let household = match world {
        World::Household(setup) => Some(&**setup),
        World::Team(_) => None,
    };
    let place = Place { team: spec.source.names(), household };
    for (text, fault) in spec.inject.iter().zip(&faults) {
        place.check(text, fault, faults.len()).map_err(Failure::bad_input)?;
        if spec.workers.is_some() && matches!(fault, Fault::Process(..) | Fault::Link(Some(_), ..)) {
            return Err(Failure::bad_input(format!(
                "`{fault}` is about one process, and with --workers robots share theirs: leave --workers out"
            )));
        }
    }
    Ok(())
}

/// What there is to be hit.
struct Place<'a> {
    team: Vec<&'a str>,
    household: Option<&'a WorldSetup>,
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
            Fault::Model(_) => (None, None),
        };
        match whom {
            Some(Whom::Robot(name)) => self.robot(text, name)?,
            Some(Whom::Holder(thing)) => self.thing(text, thing)?,
            Some(Whom::Coordinator | Whom::Simulator) | None => {}
        }
        match point {
            Some(Point::Following(other, _)) if *other as usize > faults => {
                Err(at(text, &other.to_string(), format!("this run has {faults} faults, counted from 1")))
            }
            _ => Ok(()),
        }
    }

    fn robot(&self, text: &str, name: &str) -> Result<(), Wrong> {
        if self.team.contains(&name) {
            return Ok(());
        }
        let hint = nearest::hint(name, self.team.iter().copied());
        Err(at(text, name, format!("the team has no `{name}`: it is {}{hint}", self.team.join(", "))))
    }

    fn household(&self, text: &str, word: &str) -> Result<&WorldSetup, Wrong> {
        self.household.ok_or_else(|| {
            at(
                text,
                word,
                "this fault is for a household: PDDL says nothing of what is held, moved or shut".into(),
            )
        })
    }

    fn thing(&self, text: &str, name: &str) -> Result<(), Wrong> {
        let setup = self.household(text, name)?;
        if setup.thing(name).is_some() {
            return Ok(());
        }
        let hint = nearest::hint(name, setup.things.iter().map(|thing| thing.name.as_str()));
        Err(at(text, name, format!("{} has no `{name}`{hint}", setup.scene)))
    }

    fn mishap(&self, text: &str, mishap: &Mishap) -> Result<(), Wrong> {
        match mishap {
            Mishap::Fail => Ok(()),
            Mishap::Any => self.household(text, text).map(drop),
            Mishap::Close(door) => self.thing(text, door),
            Mishap::Move(thing, to) => self.thing(text, thing).and_then(|()| self.thing(text, to)),
            Mishap::Unable(skill) => {
                self.household(text, skill)?;
                if SKILLS.contains(&skill.as_str()) {
                    return Ok(());
                }
                let hint = nearest::hint(skill, SKILLS);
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
