//! The standing rules of the newest frame, as planning needs them.

use lamma_pddl::Name;
use lamma_planner::WorldState;
use lamma_planning::mission::bans::Ban;
use lamma_protocol::internal::{Argument, MonitorRecord, Prohibition};
use lamma_rolling::Restraints;

use super::ServiceView;

impl ServiceView {
    /// In the order in which they were added.
    pub fn rules(&self) -> impl Iterator<Item = &MonitorRecord> {
        self.core.fleet.view.status().monitors.iter().filter(|monitor| monitor.constraint.is_some())
    }

    /// What the rules forbid among the objects that exist, what is forbidden for a while, and what nobody has asked for.
    pub fn rule_bans(&self) -> Vec<Ban> {
        let by_rules = self.rules().flat_map(|rule| &rule.prohibitions).flat_map(|one| self.bans_of(one));
        by_rules.chain(self.passing_bans.iter().chain(self.unrequested()).cloned()).collect()
    }

    /// What binds the steps that follow a state, which may include the ends of running steps.
    pub fn restraints(&self, state: &WorldState) -> Restraints {
        Restraints { bans: self.rule_bans(), monitors: self.core.monitors(state) }
    }

    fn bans_of(&self, prohibition: &Prohibition) -> Vec<Ban> {
        let objects = |kind: &str| Vec::from_iter(self.core.interpreter.objects_of(&Name::new(kind)));
        let mut patterns: Vec<Vec<Option<&str>>> = vec![Vec::new()];
        for argument in &prohibition.args {
            let names = match argument {
                Argument::Any => {
                    patterns.iter_mut().for_each(|pattern| pattern.push(None));
                    continue;
                }
                Argument::Object(name) => {
                    Vec::from_iter(objects("object").into_iter().find(|it| **it == name.as_str()))
                }
                Argument::OfType { object_type, except } => {
                    let is_exempt = |object: &Name| except.iter().any(|name| *object == name.as_str());
                    objects(object_type).into_iter().filter(|object| !is_exempt(object)).collect()
                }
            };
            let mut longer = Vec::new();
            for pattern in &patterns {
                longer.extend(names.iter().map(|name| [pattern.as_slice(), &[Some(name.as_str())]].concat()));
            }
            patterns = longer;
        }
        patterns.iter().map(|pattern| Ban::matching(&prohibition.action, pattern)).collect()
    }
}
