//! Consecutive steps of one robot, merged into what the search treats as a single visit.

use crate::events::Kind;
use crate::ids::{ANYWHERE, Site};
use crate::model::resolve;
use crate::problem::{NEVER, Network, Operation, Time};
use crate::schedule::NoSchedule;

/// Steps that follow each other without a wait, with the travel between them.
pub(super) struct Stage {
    /// Their sum. Its latest start is open, since lateness is only a penalty.
    pub spec: Operation,
    /// The latest end.
    pub due: Time,
    /// Each step, with its start after the stage's start, and its duration.
    pub steps: Vec<(Kind, Time, Time)>,
}

impl Stage {
    /// A station's part in a node, and the start and the end of a route.
    pub(crate) fn presence(site: Site) -> Stage {
        Stage { spec: Operation::at(site, 0), due: NEVER, steps: Vec::new() }
    }

    /// A resource is held throughout, even if only one of the steps needs it.
    pub fn of<'a>(
        network: &Network,
        steps: impl IntoIterator<Item = (Kind, &'a Operation)>,
    ) -> Result<Stage, NoSchedule> {
        let (mut spec, mut steps_so_far, mut latest) = (Operation::at(ANYWHERE, 0), Vec::new(), NEVER);
        for (kind, step) in steps {
            let leg = network.leg(spec.exit, step.site);
            let offset = spec.duration + leg.ticks();
            spec.site = resolve(spec.site, step.site);
            spec.exit = resolve(step.exit, spec.exit);
            spec.energy += f64::from(leg.energy);
            if step.least_charge > 0.0 {
                spec.least_charge = spec.least_charge.max(spec.energy + step.least_charge);
            }
            spec.energy += step.energy;
            spec.cost += f64::from(leg.cost) + step.cost;
            spec.urgency += step.urgency;
            spec.earliest = spec.earliest.max(step.earliest - offset);
            latest = latest.min(step.latest - offset);
            spec.most_load = spec.most_load.min(step.most_load - spec.load);
            spec.load = spec.load + step.load;
            spec.takes.extend(&step.takes);
            spec.gives.extend(&step.gives);
            if spec.setup.zip(step.setup).is_some_and(|(first, second)| first != second) {
                return Err(NoSchedule::Unsupported("a job that needs two set-ups in a row"));
            }
            spec.setup = spec.setup.or(step.setup);
            spec.duration = offset + step.duration;
            steps_so_far.push((kind, offset, step.duration));
        }
        for resources in [&mut spec.takes, &mut spec.gives] {
            resources.sort_unstable();
            resources.dedup();
        }
        if spec.takes != spec.gives {
            return Err(NoSchedule::Unsupported("a station that stays taken while its robot is elsewhere"));
        }
        Ok(Stage { due: (latest + spec.duration).min(NEVER), spec, steps: steps_so_far })
    }
}
