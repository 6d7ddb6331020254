//! The standing rules of the newest frame, as planning needs them.

use std::cell::LazyCell;

use lamma_pddl::{Name, parse_condition, substitute};
use lamma_planner::WorldState;
use lamma_planning::mission::bans::Ban;
use lamma_protocol::{Argument, MonitorRecord, Prohibition};
use lamma_rolling::Restraints;

use super::ServiceView;

impl ServiceView {
    /// In the order in which they were added.
    pub fn rules(&self) -> impl Iterator<Item = &MonitorRecord> {
        self.core.fleet.view.status().monitors.iter().filter(|monitor| monitor.constraint.is_some())
    }

    /// Whether a rule describes objects, so that what it forbids depends on the state.
    pub fn has_described_rules(&self) -> bool {
        self.rules().flat_map(|rule| &rule.prohibitions).any(|one| one.descriptions().next().is_some())
    }

    /// What the rules forbid among the objects as they are now, what is forbidden for a while, and what nobody has
    /// asked for.
    pub fn rule_bans(&self) -> Vec<Ban> {
        // Most rules need no copy of the state.
        let state = LazyCell::new(|| {
            self.world_state().unwrap_or_else(|| self.team().state(self.view().last_known_facts().clone()))
        });
        let fitting =
            |objects: &mut Vec<&Name>, condition: &str| self.keep_fitting(objects, condition, &state);
        let prohibitions = self.rules().flat_map(|rule| &rule.prohibitions);
        let by_rules = prohibitions.flat_map(|one| self.bans_of(one, &fitting));
        by_rules.chain(self.passing_bans.iter().chain(self.unrequested()).cloned()).collect()
    }

    /// What binds the steps that follow a state, which may include the ends of running steps.
    pub fn restraints(&self, state: &WorldState) -> Restraints {
        Restraints { bans: self.rule_bans(), monitors: self.core.monitors(state) }
    }

    /// As for the arbiter, a description that cannot be evaluated fits.
    fn keep_fitting(&self, objects: &mut Vec<&Name>, condition: &str, state: &WorldState) {
        let Ok(condition) = parse_condition(condition) else { return };
        let (interpreter, subject) = (self.interpreter(), Name::new(Argument::SUBJECT));
        objects.retain(|object| {
            let ground = interpreter.ground_condition(&substitute(&condition, &subject, object));
            ground.ok().is_none_or(|ground| interpreter.holds(state, &ground))
        });
    }

    fn bans_of(&self, prohibition: &Prohibition, keep_fitting: &dyn Fn(&mut Vec<&Name>, &str)) -> Vec<Ban> {
        let objects = |kind: &str| Vec::from_iter(self.core.interpreter.objects_of(&Name::new(kind)));
        let mut patterns: Vec<Vec<Option<&str>>> = vec![Vec::new()];
        for argument in &prohibition.args {
            let mut names = match argument {
                Argument::Any => {
                    patterns.iter_mut().for_each(|pattern| pattern.push(None));
                    continue;
                }
                Argument::Object(name) => {
                    Vec::from_iter(objects("object").into_iter().find(|it| **it == name.as_str()))
                }
                Argument::OfType { object_type, except }
                | Argument::Described { object_type, except, .. } => {
                    let is_exempt = |object: &Name| except.iter().any(|name| *object == name.as_str());
                    objects(object_type).into_iter().filter(|object| !is_exempt(object)).collect()
                }
            };
            if let Argument::Described { condition, .. } = argument {
                keep_fitting(&mut names, condition);
            }
            let mut longer = Vec::new();
            for pattern in &patterns {
                longer.extend(names.iter().map(|name| [pattern.as_slice(), &[Some(name.as_str())]].concat()));
            }
            patterns = longer;
        }
        patterns.iter().map(|pattern| Ban::matching(&prohibition.action, pattern)).collect()
    }
}
