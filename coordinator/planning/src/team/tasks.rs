//! The team of a task or a world.

use std::collections::BTreeMap;
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::Domain;
use lamma_pddl::multi_agent::TeamTask;

use super::costs::without_costs;
use super::{Member, Team};

impl Team {
    /// A team of which only the names are known.
    pub fn of_names(names: impl IntoIterator<Item = Name>) -> Team {
        let nothing = Domain {
            name: Name::new("unknown"),
            requirements: Vec::new(),
            types: Vec::new(),
            constants: Vec::new(),
            predicates: Vec::new(),
            functions: Vec::new(),
            actions: Vec::new(),
            relations: Default::default(),
            axioms: Vec::new(),
        };
        let domain = Arc::new(nothing);
        let member = |name| Member { name, domain: domain.clone() };
        Team {
            members: names.into_iter().map(member).collect(),
            domain: domain.clone(),
            objects: Vec::new(),
            relaxations: Vec::new(),
            numbers: Default::default(),
            skill_facts: Default::default(),
            travel: None,
        }
    }

    /// The team of a task; the members are those of `names`, in that order, whether they have a part or not.
    pub fn of_task(task: &TeamTask, names: &[Name]) -> Team {
        Team::with_domain(task, names, without_costs(&task.domain, &task.goal))
    }

    /// The same with the costs of actions, for a team that minimises them.
    pub fn of_priced_task(task: &TeamTask, names: &[Name]) -> Team {
        Team::with_domain(task, names, task.domain.clone())
    }

    /// The team of a world, whose goals may come later and may ask for any number. Actions that are nobody's are left out.
    pub fn of_world(task: &TeamTask) -> Team {
        let mut domain = task.domain.clone();
        domain.actions.retain(|action| task.agents.iter().any(|agent| agent.actions.contains(&action.name)));
        Team::with_domain(task, &Vec::from_iter(task.agents.iter().map(|agent| agent.name.clone())), domain)
    }

    fn with_domain(task: &TeamTask, names: &[Name], domain: Domain) -> Team {
        let actions: BTreeMap<&Name, &[Name]> =
            task.agents.iter().map(|a| (&a.name, &a.actions[..])).collect();
        let mut domains = BTreeMap::new();
        let member = |name: &Name| {
            let own = actions.get(name).copied().unwrap_or_default();
            let domain = domains.entry(own).or_insert_with(|| {
                let mut domain = domain.clone();
                domain.actions.retain(|action| own.contains(&action.name));
                Arc::new(domain)
            });
            Member { name: name.clone(), domain: domain.clone() }
        };
        Team {
            members: names.iter().map(member).collect(),
            objects: task.objects.clone(),
            relaxations: Vec::new(),
            numbers: task.init.iter().cloned().collect(),
            skill_facts: Default::default(),
            travel: None,
            domain: Arc::new(domain),
        }
    }
}
