//! What the sub-tasks of a reading take, found by planning them: the knowledge of a chat model that allocates.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_domains::robots::{SKILLS, actions_of};
use lamma_domains::world::WorldSetup;
use lamma_lm::{Decomposition, Needs, SubtaskPlanner};
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, Limits, Outcome};
use lamma_planning::mission::bans::restrict;
use lamma_planning::mission::understand::Subgoal;
use lamma_planning::plan::team_plan::world_state;
use lamma_planning::team::Team;
use lamma_planning::team::problem::team_plan;

use super::grounding::ground;
use super::restrictions::further_bans;
use super::team::team;

/// The limit of one search.
const EXPANSIONS: u64 = 20_000;
/// Each sub-task costs a grounding or two, so those of a longer instruction are judged by their goals.
const MOST_SUBTASKS: usize = 24;

type Facts = BTreeSet<GroundAtom>;

pub(super) struct TeamPlanner<'a> {
    pub world: &'a WorldSetup,
    pub facts: &'a Facts,
    pub cancel: &'a AtomicBool,
}

impl TeamPlanner<'_> {
    /// What comes of planning each sub-task for the members that `crew` gives it, after those before it. One that waits for
    /// none may also come first, so it has a second outcome, from the present state.
    fn outcomes(
        &self,
        reading: &Decomposition,
        crew: impl Fn(&Team, &Subgoal) -> Vec<usize>,
    ) -> Vec<Vec<Option<Outcome>>> {
        let Ok(mission) = ground(self.world, reading) else { return Vec::new() };
        let bans = [further_bans(self.world, &reading.restrictions, &[]), mission.bans].concat();
        let mut team = team(self.world);
        team.domain = Arc::new(restrict(&team.domain, &bans));
        let limits = Limits { expansions: Some(EXPANSIONS), ..Limits::default() };
        let (mut state, mut all) = (self.facts.clone(), Vec::new());
        for subgoal in mission.subgoals.iter().take(MOST_SUBTASKS) {
            let crew = crew(&team, subgoal);
            let plan =
                |facts: &Facts| team_plan(&team, &crew, facts, &[], &subgoal.goal, &limits, self.cancel).ok();
            let mut outcomes = vec![plan(&state)];
            if subgoal.after.is_empty() && state != *self.facts {
                outcomes.push(plan(self.facts));
            }
            if let Some(Outcome::Found(plan)) = &outcomes[0] {
                state = after(&team, &state, &plan.acts).unwrap_or(state);
            }
            all.push(outcomes);
        }
        all
    }
}

fn after(team: &Team, facts: &Facts, acts: &[GroundAct]) -> Option<Facts> {
    let (interpreter, mut state) = (team.interpreter().ok()?, world_state(facts));
    for act in acts {
        interpreter.apply(&mut state, &interpreter.instantiate(act).ok()?).ok()?;
    }
    Some(state.facts)
}

impl SubtaskPlanner for TeamPlanner<'_> {
    fn needs(&self, reading: &Decomposition) -> Vec<Option<Needs>> {
        let of = |outcomes: Vec<Option<Outcome>>| {
            let mut needs: Option<Needs> = None;
            for outcome in outcomes {
                let Some(Outcome::Found(plan)) = outcome else { continue };
                let Needs { skills, carried } = needs.get_or_insert_default();
                for act in &plan.acts {
                    let gives_it =
                        |skill: &&str| actions_of([*skill]).iter().any(|action| act.action == *action);
                    skills.extend(SKILLS.into_iter().find(gives_it).map(String::from));
                    let mut things = act.args.iter().filter_map(|arg| self.world.thing(arg.as_str()));
                    let load = things.next().filter(|_| act.action.as_str().starts_with("Pickup"));
                    carried.extend(load.map(|thing| thing.name.clone()));
                }
            }
            needs
        };
        self.outcomes(reading, |team, _| (0..team.members.len()).collect()).into_iter().map(of).collect()
    }

    fn is_beyond_crew(&self, reading: &Decomposition) -> Vec<bool> {
        let crew = |team: &Team, subgoal: &Subgoal| {
            (0..team.members.len())
                .filter(|&member| team.members[member].is_one_of(&subgoal.advice))
                .collect()
        };
        let is_proved = |outcome: &Option<Outcome>| matches!(outcome, Some(Outcome::Unsolvable(_)));
        self.outcomes(reading, crew).iter().map(|outcomes| outcomes.iter().all(is_proved)).collect()
    }
}
