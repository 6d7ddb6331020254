//! The draws of `vary`. Each depends only on the seed, the job or lane, and how often that has been begun, so all methods
//! meet the same delays.

use std::collections::BTreeSet;
use std::f64::consts::TAU;

use lamma_domains::seed::Seed;
use lamma_pddl::Name;
use lamma_planner::Interpreter;
use lamma_protocol::AgentId;
use lamma_protocol::message::Act;
use lamma_roles::Roles;
use lamma_simulator::{Noise, WorldConfig};
use lamma_structure::written;

use crate::error::Failure;
use crate::fault::grammar::Fault;
use crate::fault::rate::uniform;
use crate::fault::{Robots, Variation};
use crate::run::spec::RunSpec;

/// The steps that one `vary` applies to.
pub(super) struct Scope {
    pub robots: BTreeSet<AgentId>,
    action: Option<Name>,
    spread: f64,
}

impl Scope {
    pub fn of(spec: &RunSpec, variation: &Variation) -> Scope {
        let team = Robots::of(&spec.source);
        let names = BTreeSet::from_iter(variation.robots(&team, spec.seed));
        Scope {
            robots: spec.agents().filter(|(_, name)| names.contains(name)).map(|(agent, _)| agent).collect(),
            action: variation.action(&team).map(Name::new),
            spread: variation.spread,
        }
    }

    pub fn has_action(&self, action: &str) -> bool {
        self.action.as_ref().is_some_and(|named| *named == written(&Name::new(action)))
    }
}

/// The variations that change anything.
pub(crate) fn variations(spec: &RunSpec) -> impl Iterator<Item = &Variation> {
    spec.inject.iter().filter_map(|fault| match fault {
        Fault::Variation(variation) if variation.spread > 0.0 => Some(variation),
        _ => None,
    })
}

pub(super) struct Draws {
    seed: u64,
    scopes: Vec<Scope>,
    moves: BTreeSet<Name>,
    members: BTreeSet<Name>,
    places: BTreeSet<Name>,
}

impl Draws {
    /// `None` in a run without noise.
    pub fn of(spec: &RunSpec, config: &WorldConfig) -> Result<Option<Draws>, Failure> {
        let scopes = Vec::from_iter(variations(spec).map(|variation| Scope::of(spec, variation)));
        if scopes.is_empty() {
            return Ok(None);
        }
        let roles = Roles::of(&config.domain);
        let interpreter = Interpreter::new(&config.domain, &config.objects).map_err(Failure::fault)?;
        Ok(Some(Draws {
            seed: spec.seed,
            scopes,
            moves: roles.moves().clone(),
            members: config.agents.iter().map(|agent| agent.name.clone()).collect(),
            places: roles.place_types().iter().flat_map(|it| interpreter.objects_of(it)).cloned().collect(),
        }))
    }
}

impl Noise for Draws {
    /// A lane is the same for all kinds of move, and a job at all stations.
    fn task(&self, act: &Act) -> String {
        let action = Name::new(&act.action);
        let mut objects =
            Vec::from_iter(act.args.iter().map(Name::new).filter(|it| !self.members.contains(it)));
        let is_move = self.moves.contains(&action);
        if !is_move && objects.iter().any(|object| !self.places.contains(object)) {
            objects.retain(|object| !self.places.contains(object));
        }
        let verb = if is_move { "move" } else { written(&action) };
        Vec::from_iter([verb].into_iter().chain(objects.iter().map(Name::as_str))).join(" ").to_lowercase()
    }

    fn factor(&self, act: &Act, robots: &[AgentId], repetition: u32) -> f64 {
        let mut spread: f64 = 0.0;
        for scope in &self.scopes {
            if scope.has_action(&act.action) || robots.iter().any(|robot| scope.robots.contains(robot)) {
                spread = spread.max(scope.spread);
            }
        }
        log_normal(spread, Seed::new(self.seed, &["vary", &self.task(act), &repetition.to_string()]))
    }
}

/// With a mean of 1, by the Box–Muller transform. Whole thousandths are the same with every maths library.
fn log_normal(spread: f64, mut random: Seed) -> f64 {
    let normal = (-2.0 * uniform(&mut random).ln()).sqrt() * (TAU * uniform(&mut random)).cos();
    let variance = (spread * spread).ln_1p();
    ((variance.sqrt() * normal - variance / 2.0).exp() * 1e3).round().max(1.0) / 1e3
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn factors_have_a_mean_of_one_and_the_spread_as_their_deviation() {
        let factors = Vec::from_iter((0..40_000).map(|seed| log_normal(0.3, Seed::new(seed, &["vary"]))));
        let mean = |of: fn(f64) -> f64| factors.iter().copied().map(of).sum::<f64>() / 40_000.0;
        assert!((mean(|factor| factor) - 1.0).abs() < 0.005);
        assert!((mean(|factor| (factor - 1.0).powi(2)).sqrt() - 0.3).abs() < 0.005);
        assert_eq!(log_normal(0.0, Seed::from(1)), 1.0);
    }
}
