//! Goal entries and bans as PDDL over a scene's objects.

use std::collections::BTreeSet;

use lamma_domains::condition::{Goal, condition as goal};
use lamma_domains::goal::{Content, GoalEntry};
use lamma_domains::world::{Thing, WorldSetup};
use lamma_lm::{Decomposition, Subtask};
use lamma_planning::mission::action_ban::ActionBan;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::understand::{Extent, GoalGroup, GoalItem, MissionSpec, ScoreGoal, Subgoal};

/// Grounds a reading: every goal entry becomes a closed PDDL condition over the scene's objects.
pub fn ground(world: &WorldSetup, decomposition: &Decomposition) -> Result<MissionSpec, String> {
    let subtasks = &decomposition.subtasks;
    let index = |id: &str| subtasks.iter().position(|s| s.id == id);
    let mut subgoals = Vec::with_capacity(subtasks.len());
    for (i, subtask) in subtasks.iter().enumerate() {
        let after: Vec<usize> = subtask.after.iter().filter_map(|id| index(id)).collect();
        if after.iter().any(|&p| p >= i) {
            return Err(format!("\"{}\" is ordered after a later sub-task", subtask.text));
        }
        let entries = with_tied(subtask, &subtasks[..i]);
        subgoals.push(Subgoal {
            id: subtask.id.clone(),
            text: subtask.text.clone(),
            goal: goal(&entries, world)
                .map_err(|e| format!("\"{}\": {}", subtask.text, e.in_words()))?
                .condition(),
            after,
            lasting: subtask.lasting,
            advice: subtask.robots.clone(),
            meant_for: Vec::new(),
            words: subtask.words.clone(),
            final_place: None,
        });
    }
    let lasting: Vec<GoalEntry> =
        subtasks.iter().filter(|s| s.lasting).flat_map(|s| s.goal.iter().cloned()).collect();
    Ok(MissionSpec {
        goal: match lasting.as_slice() {
            [] => ScoreGoal::default(),
            lasting => scored(goal(lasting, world).map_err(|e| e.in_words())?),
        },
        subgoals,
        assumptions: decomposition.assumptions.clone(),
        bans: decomposition.bans.iter().flat_map(|ban| bans(world, ban)).collect(),
        preferences: Vec::new(),
        extent: Extent::default(),
    })
}

/// A ban on a type or an object, for each object it is about.
pub(super) fn bans(world: &WorldSetup, ban: &lamma_lm::Ban) -> Vec<Ban> {
    let named = |said: &str| -> Vec<String> {
        let is_meant = |thing: &&Thing| thing.name.eq_ignore_ascii_case(said) || thing.kind == said;
        world.things.iter().filter(is_meant).map(|thing| thing.name.clone()).collect()
    };
    let items: Vec<Option<String>> = match &ban.item {
        Some(item) => named(item).into_iter().map(Some).collect(),
        None => vec![None],
    };
    let of = |object: String| {
        items.iter().map(move |item| ActionBan {
            skill: ban.skill.clone(),
            object: object.clone(),
            item: item.clone(),
        })
    };
    let mut bans: Vec<ActionBan> = named(&ban.object).into_iter().flat_map(of).collect();
    // What one robot may not carry, a crew may not either.
    let has_crews = world.objects.iter().any(|object| object.types.iter().any(|kind| kind == "crew"));
    if let Some(verb @ ("Pickup" | "Put")) = ban.skill.strip_suffix("Object").filter(|_| has_crews) {
        let together = |ban: &ActionBan| {
            ActionBan::matching(&format!("{verb}Together"), &[vec![None], ban.pattern()].concat())
        };
        bans.extend(bans.iter().map(together).collect::<Vec<_>>());
    }
    bans.into_iter().map(Ban::Action).collect()
}

/// The goal of a sub-task with what earlier ones demand of the same objects: "wash the fork, put it in the
/// bowl" is about one fork, and the robot that puts it must know which.
fn with_tied(subtask: &Subtask, earlier: &[Subtask]) -> Vec<GoalEntry> {
    let marks: BTreeSet<&str> = subtask.goal.iter().flat_map(marks).collect();
    let tied = |entry: &&GoalEntry| self::marks(entry).iter().any(|m| marks.contains(m));
    let mut entries = subtask.goal.clone();
    for entry in earlier.iter().filter(|s| s.lasting).flat_map(|s| &s.goal).filter(tied) {
        if !entries.contains(entry) {
            entries.push(entry.clone());
        }
    }
    entries
}

/// All marks of an entry, those of what it contains included.
fn marks(entry: &GoalEntry) -> Vec<&str> {
    let inner = entry.contains.iter().flat_map(|content| match content {
        Content::Named(_) => Vec::new(),
        Content::With(inner) => marks(inner),
    });
    entry.same.as_deref().into_iter().chain(inner).collect()
}

/// A task's goal entries as what an outcome is judged by.
pub fn score_goal(world: &WorldSetup, entries: &[GoalEntry]) -> Result<ScoreGoal, String> {
    goal(entries, world).map(scored).map_err(|e| e.to_string())
}

fn scored(goal: Goal) -> ScoreGoal {
    ScoreGoal { groups: goal.groups.into_iter().map(score_group).collect() }
}

fn score_group(group: lamma_domains::condition::GoalGroup) -> GoalGroup {
    let items = group.facts.into_iter().map(|fact| GoalItem { text: fact.text, condition: fact.condition });
    GoalGroup { items: items.collect(), joint: group.joint }
}

/// An understanding from goal entries alone: each independent part is a sub-task, and none has to wait.
pub fn given(world: &WorldSetup, entries: &[GoalEntry]) -> Result<MissionSpec, String> {
    let goal = score_goal(world, entries)?;
    let subgoals = goal.groups.iter().enumerate().map(|(i, group)| Subgoal {
        id: format!("s{}", i + 1),
        text: group.items.iter().map(|item| item.text.as_str()).collect::<Vec<_>>().join(", "),
        goal: group.joint.clone(),
        after: Vec::new(),
        lasting: true,
        advice: Vec::new(),
        meant_for: Vec::new(),
        words: Vec::new(),
        final_place: None,
    });
    Ok(MissionSpec {
        subgoals: subgoals.collect(),
        goal,
        assumptions: Vec::new(),
        bans: Vec::new(),
        preferences: Vec::new(),
        extent: Extent::default(),
    })
}
