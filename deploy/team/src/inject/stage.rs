//! Who brings a fault about: the endpoint of the process that it befalls, the simulator, or the language model.

use std::path::Path;
use std::time::Duration;

use lamma_bus::Bus;
use lamma_bus::faulty::{Board, Harm, Landing, Life, Plan, StagedBus, Trap, When};
use lamma_protocol::OutageCause;
use lamma_protocol::record::Entry;

use lamma_protocol::Node;
use lamma_protocol::record::Injected;

use super::clock::{Clock, Sequencing};
use super::evidence::{kill_text, name_of};
use super::grip::grip;
use super::schedule::ScheduleTap;
use super::sequencer::{kill_mark, own_kill_mark};
use crate::error::Failure;
use crate::fault::grammar::{Blow, Fault, Nonsense, Point, Weather, Whom};
use crate::fault::{Onset, Outage, Robots};
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// Logical time stands still until the victims of a timed kill are dead, so they need not notice it at once. Each looks for
/// its mark once in this interval times their number, which keeps their total load constant.
const LOOK_PER_VICTIM: Duration = Duration::from_millis(2);
const LONGEST_LOOK: Duration = Duration::from_millis(250);

/// Puts the faults of a run in front of the endpoint of one of its nodes; gives it back as it is if there are none.
pub(crate) fn staged<B: Bus>(
    bus: B,
    spec: &RunSpec,
    folder: &Path,
    life: Life,
) -> Result<Result<ScheduleTap<StagedBus<B>>, B>, Failure> {
    let clock = Clock::of(spec, folder)?;
    let faults = &clock.faults;
    let sequenced = bus.node() == Node::Coordinator && clock.sequencing()? != Sequencing::None;
    if faults.is_empty() && !sequenced {
        return Ok(Err(bus));
    }
    let board = Board::of(folder).map_err(|e| Failure::io("create", folder, &e))?;
    let mut traps = traps(spec, faults, bus.node())?;
    // Any robot may turn out to be the holder of a thing, or die at a rate.
    let is_death_rate = |fault: &Fault| {
        matches!(fault, Fault::Outage(Outage { cause: OutageCause::Kill, onset: Onset::Rate(_), .. }))
    };
    let may_hit_any = traps.iter().any(|trap| trap.holding.is_some()) || faults.iter().any(is_death_rate);
    let candidates = if may_hit_any { spec.agents().count() } else { 0 };
    let is_sequenced = |fault: &Fault| fault.time().is_some() || clock.strikes_at_step(fault);
    let marked =
        |id| Trap { id, harm: Harm::Kill, when: When::Phase(own_kill_mark(id, bus.node())), holding: None };
    for trap in &mut traps {
        let fault = &faults[trap.id as usize - 1];
        if fault.time().is_none() && is_sequenced(fault) {
            *trap = marked(trap.id);
        }
    }
    // A thread cannot be restarted, and its outage is the same without that.
    let own_kills =
        outage_victims(spec).into_iter().filter(|(_, node)| *node == bus.node() && life == Life::Process);
    traps.extend(own_kills.map(|(id, _)| marked(id)));
    // The coordinator's endpoint also tells the others of phases and schedules.
    let has_bad_links = faults.iter().any(|fault| matches!(fault, Fault::Link(..)));
    if traps.is_empty() && !has_bad_links && bus.node() != Node::Coordinator {
        return Ok(Err(bus));
    }
    let is_timed =
        |trap: &Trap| matches!(&trap.when, When::Phase(mark) if mark.starts_with(&kill_mark(trap.id)));
    let victims =
        faults.iter().filter(|fault| matches!(fault, Fault::Process(..)) && is_sequenced(fault)).count();
    let look_every = if traps.iter().all(is_timed) {
        (LOOK_PER_VICTIM * victims.max(candidates) as u32).min(LONGEST_LOOK)
    } else {
        Duration::ZERO
    };
    let (pen, who) = (spec.pen(folder), name_of(spec, &bus.node().to_string()));
    let known = Vec::from_iter(faults.iter().map(|it| (it.clone(), is_sequenced(it).then(|| kill_text(it)))));
    let tell = move |landing: &Landing| {
        // The simulator records outages.
        let own = known.get(landing.fault as usize - 1).filter(|(fault, _)| !fault.is_ongoing());
        let Some(((fault, what), pen)) = own.zip(pen.as_ref()) else { return };
        let injected = Injected {
            fault: fault.to_string(),
            number: Some(landing.fault),
            time: fault.onset(),
            target: Some(who.clone()),
            landed: true,
            evidence: what.clone().unwrap_or_else(|| landing.what.clone()),
        };
        pen.write(&who, &Entry::Injected(injected));
    };
    let staged = StagedBus::new(bus, spec.seed, traps, board, life).telling(Box::new(tell));
    Ok(Ok(ScheduleTap::new(staged.looking_every(look_every), sequenced.then_some(folder))))
}

/// Who is started again after a kill, and how long after it. Who holds a thing is not known yet: any robot may be hit.
pub fn comebacks(spec: &RunSpec) -> Vec<(Node, Duration)> {
    let robots: Vec<(Node, String)> =
        spec.agents().map(|(agent, name)| (Node::Robot(agent), name.to_string())).collect();
    let mut back = Vec::new();
    for fault in spec.injected() {
        let Fault::Process(whom, Blow::Kill(Some(after)), _) = fault else { continue };
        let is_hit = |(_, name): &&(Node, String)| match &whom {
            Whom::Robot(robot) => robot == name,
            Whom::Holder(_) => true,
            Whom::Coordinator | Whom::Simulator => false,
        };
        back.extend(robots.iter().filter(is_hit).map(|(node, _)| (*node, after)));
        back.extend((whom == Whom::Coordinator).then_some((Node::Coordinator, after)));
        back.extend((whom == Whom::Simulator).then_some((Node::Simulator, after)));
    }
    back
}

/// Those of the [victims](outage_victims) that are restarted at once, since their outage has an end.
pub(crate) fn restarts(spec: &RunSpec) -> Vec<(u32, Node)> {
    let (faults, mut victims) = (spec.injected(), outage_victims(spec));
    victims
        .retain(|(id, _)| matches!(faults[*id as usize - 1], Fault::Outage(Outage { length: Some(_), .. })));
    victims
}

/// The processes that an outage may kill, each with the number of that fault.
pub(crate) fn outage_victims(spec: &RunSpec) -> Vec<(u32, Node)> {
    let mut all = Vec::new();
    for (id, fault) in (1..).zip(spec.injected()) {
        if let Fault::Outage(outage) = fault
            && outage.cause == OutageCause::Kill
        {
            let names = outage.robots(&Robots::of(&spec.source), spec.seed);
            let robots =
                spec.agents().filter(|(_, name)| names.contains(name) || outage.robot() == Some(name));
            let nodes = robots
                .map(|(agent, _)| Node::Robot(agent))
                .chain(outage.hits_coordinator().then_some(Node::Coordinator));
            all.extend(nodes.map(|node| (id, node)));
        }
    }
    all
}

/// What the endpoint of `node` does to itself, and when.
fn traps(spec: &RunSpec, faults: &[Fault], node: Node) -> Result<Vec<Trap>, Failure> {
    let own_name = match node {
        Node::Robot(agent) => spec.source.names().get(agent.index()).map(ToString::to_string),
        Node::Supervisor | Node::Coordinator | Node::Simulator => None,
    };
    let is_hit = |whom: &Whom| match whom {
        Whom::Robot(name) => own_name.as_deref() == Some(name),
        Whom::Holder(_) => own_name.is_some(),
        Whom::Coordinator => node == Node::Coordinator,
        Whom::Simulator => node == Node::Simulator,
    };
    let mut traps = Vec::new();
    for (id, fault) in (1..).zip(faults) {
        let (whom, harm, point) = match fault {
            Fault::Process(whom, Blow::Kill(_), point) => (Some(whom), Harm::Kill, point),
            Fault::Process(whom, Blow::Pause(length), point) => (Some(whom), Harm::Pause(*length), point),
            Fault::Link(whom, weather, point, length) => (whom.as_ref(), weather.harm(*length), point),
            _ => continue,
        };
        if whom.is_none_or(is_hit) {
            let holding = match whom {
                Some(Whom::Holder(thing)) if let World::Household(setup) = spec.world()? => {
                    Some(grip(&setup.domain, thing))
                }
                _ => None,
            };
            traps.push(Trap { id, harm, when: point.when(id), holding });
        }
    }
    Ok(traps)
}

impl Weather {
    fn harm(self, length: Option<Duration>) -> Harm {
        let calm = Plan::default();
        let plan = match self {
            Weather::Cut => return Harm::Cut(length),
            Weather::Loss(loss, burst) => Plan { loss, burst: burst.unwrap_or(0.0), ..calm },
            Weather::Delay(delay) => Plan { delay, ..calm },
            Weather::Duplicate(dup) => Plan { dup, ..calm },
            Weather::Reorder(reorder) => Plan { reorder, ..calm },
            Weather::Corrupt(corrupt) => Plan { corrupt, ..calm },
        };
        Harm::Link(plan, length)
    }
}

impl Point {
    fn when(&self, fault: u32) -> When {
        match self {
            Point::Start => When::At(Duration::ZERO),
            Point::At(time) => When::At(*time),
            Point::Time(_) => When::Phase(kill_mark(fault)),
            Point::Step(moment, step) => When::Step(*moment, *step),
            Point::Phase(phase) => When::Phase(phase.name().into()),
            Point::Following(fault, delay) => When::Following(*fault, *delay),
        }
    }
}

/// What befalls the language model, and which fault of the run that is.
pub(crate) fn nonsense(faults: &[Fault]) -> Option<(u32, Nonsense)> {
    (1..)
        .zip(faults)
        .find_map(|(id, fault)| if let Fault::Model(harm) = fault { Some((id, *harm)) } else { None })
}
