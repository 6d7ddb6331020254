//! Extends the rules in English to the actions that an edit of the world's files adds or changes.
//!
//! A rule is stored as patterns of the actions that the world had when it was read, and with the user's words. The grammar
//! reads these again in the edited world. The patterns of all other actions stay as they are.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_lm::Offline;
use lamma_machine::language::rule::RuleReading;
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Effect};
use lamma_pddl::multi_agent::{TeamAgent, TeamTask};
use lamma_planning::team::Team;
use lamma_protocol::{MonitorRecord, Prohibition};
use lamma_simulator::EditedWorld;
use lamma_structure::actions::needs_no_robot;

use super::coordinator::words_for;

/// What is needed to read the rules in an edited world.
pub(super) struct Restatement<'a> {
    task: &'a TeamTask,
    user_world: Option<Arc<lamma_world::World>>,
    /// The actions that are new, or have other parameters or change other facts than before.
    changed: Vec<Name>,
}

fn facts_changed_by(action: &Action) -> Vec<&Effect> {
    action.effect.leaves().into_iter().filter(|it| matches!(it, Effect::Add(_) | Effect::Delete(_))).collect()
}

impl<'a> Restatement<'a> {
    pub fn new(old: &TeamTask, task: &'a TeamTask, user_world: Option<Arc<lamma_world::World>>) -> Self {
        let (before, after) = (Team::of_world(old).domain, Team::of_world(task).domain);
        let mut changed = Vec::new();
        for action in &after.actions {
            // The type of the robot that is lent to an action without one depends on the team.
            let own = usize::from(needs_no_robot(action));
            let is_same = |old: &Action| {
                (&old.name, old.params.get(own..)) == (&action.name, action.params.get(own..))
                    && facts_changed_by(old) == facts_changed_by(action)
            };
            if !before.actions.iter().any(is_same) {
                changed.push(action.name.clone());
            }
        }
        Restatement { task, user_world, changed }
    }

    /// Gives each rule its patterns of the changed actions, or says which rule cannot be read.
    pub fn apply(&self, rules: &mut [MonitorRecord], world: EditedWorld<'_>) -> Result<(), String> {
        // A constraint is about states, so it covers every action by itself.
        let mut rules = rules.iter_mut().filter(|rule| !rule.prohibitions.is_empty()).peekable();
        if self.changed.is_empty() || rules.peek().is_none() {
            return Ok(());
        }
        let team = Arc::new(self.team(&world));
        let words = words_for(self.user_world.as_deref(), &team).map_err(|failure| failure.text)?;
        let mut reader = Offline::new().map_err(|error| error.to_string())?;
        let is_changed = |it: &Prohibition| self.changed.iter().any(|name| *name == it.action.as_str());
        for rule in rules {
            let text = rule.source.as_deref().unwrap_or_default().trim().to_owned();
            let reading = RuleReading { text, state: world.state.clone(), team: team.clone() };
            let meaning = reading.read(&mut reader, words.clone(), Duration::ZERO, &AtomicBool::new(false));
            let meaning = meaning.map_err(|_| {
                let actions = Vec::from_iter(self.changed.iter().map(Name::as_str)).join(", ");
                format!(
                    "it adds or changes actions ({actions}), and the grammar cannot tell which of them the rule {} \
                     (\"{}\") forbids; remove the rule before the edit, and add it again afterwards",
                    rule.id, reading.text
                )
            })?;
            rule.prohibitions.retain(|it| !is_changed(it));
            rule.prohibitions.extend(meaning.prohibitions.into_iter().filter(is_changed));
        }
        Ok(())
    }

    /// The edited team with the objects and robots that it has now.
    fn team(&self, world: &EditedWorld<'_>) -> Team {
        let mut task = self.task.clone();
        task.objects.clone_from(&world.objects);
        for robot in world.added_robots {
            let (name, actions) = (Name::new(&robot.name), robot.skills.iter().map(Name::new).collect());
            task.agents.retain(|agent| agent.name != name);
            task.agents.push(TeamAgent { name, actions });
        }
        Team::of_world(&task)
    }
}
