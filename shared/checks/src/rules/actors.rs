//! A check of a world: warns of an object that has an agent type but is the actor of no action, and so is left out of
//! the team.

use lamma_pddl::Name;
use lamma_pddl::ast::TypedName;
use lamma_world::Check;

use crate::site::Site;
use crate::warning::{Warnings, and_more};

pub(super) fn check(site: &Site<'_>, found: &mut Warnings<'_>) {
    for agent_type in &site.world.agent_types {
        let variable = TypedName { name: Name::new("r"), types: vec![agent_type.clone()], private_to: None };
        let kinds = site.kinds.of_variable(&variable, &[], &[]);
        let mut passive = Vec::from_iter(site.kinds.objects(&kinds));
        // In untyped PDDL, an agent type is a predicate.
        passive.extend(site.facts_of(agent_type).iter().filter_map(|fact| fact.args.first()));
        passive.retain(|object| !site.kinds.contains(&site.kinds.robots, object));
        passive.sort();
        passive.dedup();
        let declared = passive.iter().find_map(|object| Some((object, site.declaration(object)?)));
        if let Some((object, at)) = declared {
            let problem = format!(
                "{object}{} has the agent type `{agent_type}` but is not the actor of any action, so it is \
                not a robot",
                and_more(passive.len())
            );
            let remedy = "add an action whose first robot parameter accepts this object".to_owned();
            found.add(Check::NoAction, at, problem, remedy);
        }
    }
}
