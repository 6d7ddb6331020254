//! What a coordinator is there for, and the way from there to a plan.

pub(crate) mod state;
mod stopwatch;

use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Domain, Init};
use lamma_pddl::multi_agent::TeamTask;

use crate::costs::without_costs;
use crate::team::{Member, Team};
use crate::understand::{GoalGroup, GoalItem, ScoreGoal, Subgoal, Understanding};

/// What is wanted, and how the coordinator comes to a plan for it.
#[derive(Clone, Debug)]
pub enum Mission {
    /// Sub-tasks are allocated, planned by each robot on its own and combined: the paper's way. Without an
    /// understanding the language model is asked for one.
    Divide(Option<Understanding>),
    /// The whole team is planned for at once, in a task the coordinator knows.
    Joint(Understanding),
    /// The same, but the coordinator knows nothing except the names: the agents, who trust it, tell it their
    /// parts when they join.
    JointAsTold,
}

impl Mission {
    /// What is known to be wanted from the start.
    pub(crate) fn understanding(&self) -> Option<Understanding> {
        match self {
            Mission::Divide(given) => given.clone(),
            Mission::Joint(understanding) => Some(understanding.clone()),
            Mission::JointAsTold => None,
        }
    }
}

impl Understanding {
    /// A goal as one task of the whole team; each of its conjuncts counts as a fact of the goal.
    pub fn of_goal(goal: &Condition) -> Self {
        let mut conjuncts = Vec::new();
        let mut open = vec![goal];
        while let Some(condition) = open.pop() {
            match condition {
                Condition::And(parts) => open.extend(parts.iter().rev()),
                other => conjuncts.push(other.clone()),
            }
        }
        let group = |condition: Condition| GoalGroup {
            items: vec![GoalItem { text: condition.to_string(), condition: condition.clone() }],
            joint: condition,
        };
        let subgoal = Subgoal {
            id: "s1".into(),
            text: "the goal of the task".into(),
            goal: goal.clone(),
            after: Vec::new(),
            lasting: true,
            advice: Vec::new(),
            meant_for: Vec::new(),
            words: Vec::new(),
        };
        Understanding {
            subgoals: vec![subgoal],
            goal: ScoreGoal { groups: conjuncts.into_iter().map(group).collect() },
            assumptions: Vec::new(),
            bans: Vec::new(),
        }
    }
}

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
            axioms: Vec::new(),
        };
        let domain = Arc::new(nothing);
        let member = |name| Member { name, domain: domain.clone() };
        Team {
            members: names.into_iter().map(member).collect(),
            domain: domain.clone(),
            objects: Vec::new(),
            relaxations: Vec::new(),
            numbers: Vec::new(),
            skill_facts: Default::default(),
            travel: None,
        }
    }

    /// The team of a task; the members are those of `names`, in that order, whether they have a part or not.
    pub fn of_task(task: &TeamTask, names: &[Name]) -> Team {
        let domain = without_costs(&task.domain, &task.goal);
        let member = |name: &Name| {
            let agent = task.agents.iter().find(|agent| agent.name == *name);
            let mut domain = domain.clone();
            domain.actions.retain(|action| agent.is_some_and(|a| a.actions.contains(&action.name)));
            Member { name: name.clone(), domain: Arc::new(domain) }
        };
        Team {
            members: names.iter().map(member).collect(),
            objects: task.objects.clone(),
            relaxations: Vec::new(),
            numbers: task.init.iter().filter(|i| matches!(i, Init::Value(..))).cloned().collect(),
            skill_facts: Default::default(),
            travel: None,
            domain: Arc::new(domain),
        }
    }
}
