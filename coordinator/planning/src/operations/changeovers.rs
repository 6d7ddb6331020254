//! The table from which the scheduler plans set-ups: for each state of a robot and each need of a step, the shortest
//! sequences of set-ups that meet the need.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::{GroundAct, Literal};
use lamma_structure::{Place, RobotId, Time, anonymous, personal, requirements};

use super::analysis::Analysis;
use super::modes::Recipe;
use super::setup_rules::{Setup, SetupRules};
use super::unfit::Unfit;

/// The most states of one group of robots.
const MOST_STATES: usize = 256;
/// The most set-ups in a row, and the most sequences that are kept of each length.
const LONGEST: usize = 4;
const MOST_SEQUENCES: usize = 64;
/// The most alternatives for one state and need, such as racks. The scheduler tries each on every leg.
const MOST_ALTERNATIVES: usize = 8;

#[derive(Clone)]
pub(super) struct SetupStep {
    /// With any robot of the group as its actor.
    pub act: GroundAct,
    pub place: Option<Place>,
    pub duration: Time,
    pub energy: f64,
}

/// The numbers of some steps, and the state after them.
pub(super) type Sequence = (Vec<usize>, usize);

#[derive(Clone, Default)]
pub(crate) struct Changeovers {
    /// The number of each need.
    pub(super) needs: BTreeMap<Vec<Literal>, usize>,
    pub(super) steps: Vec<SetupStep>,
    /// For each group: one of its robots, and by state and need the alternative sequences.
    pub(super) tables: Vec<(RobotId, Vec<Vec<Vec<Sequence>>>)>,
    /// For each robot: its table and its state. Empty if no step has a need.
    pub(super) states: Vec<(usize, usize)>,
}

impl Changeovers {
    /// `groups` has the number of each robot's group.
    pub(super) fn new(
        analysis: &Analysis<'_>,
        jobs: &[Vec<Recipe>],
        groups: &[usize],
    ) -> Result<Self, Unfit> {
        let mut all = Changeovers::default();
        let modes = jobs.iter().flatten().flat_map(|recipe| &recipe.subjobs).flat_map(|subjob| &subjob.modes);
        for need in modes.flat_map(|mode| &mode.operations).map(|operation| &operation.demands.setup) {
            if !need.is_empty() && !all.needs.contains_key(need) {
                all.needs.insert(need.clone(), all.needs.len());
            }
        }
        if all.needs.is_empty() {
            return Ok(all);
        }
        let mut members: BTreeMap<usize, Vec<RobotId>> = BTreeMap::new();
        for robot in analysis.all_robots() {
            members.entry(groups[robot]).or_default().push(robot);
        }
        all.states = vec![(0, 0); groups.len()];
        for robots in members.values() {
            all.add_table(analysis, robots)?;
        }
        Ok(all)
    }

    fn add_table(&mut self, analysis: &Analysis<'_>, robots: &[RobotId]) -> Result<(), Unfit> {
        let predicates = BTreeSet::from_iter(analysis.tooling.predicates.keys());
        let rules = |robot| SetupRules {
            analysis,
            robot,
            actions: &analysis.tooling.actions,
            predicates: &predicates,
        };
        let (own, name) = (rules(robots[0]), analysis.name(robots[0]));
        let mut states: Vec<Setup> = Vec::new();
        for &robot in robots {
            let start = rules(robot).start();
            let state =
                start.iter().map(|fact| personal(&anonymous(fact, analysis.name(robot)), name)).collect();
            self.states[robot] = (self.tables.len(), number_of(&mut states, state));
        }
        let battery = analysis.map.graph(own.robot).battery.as_ref();
        let mut instances = Vec::new();
        for action in own.instances() {
            let Some(duration) = analysis.world.ticks(&action, analysis.world.state) else { continue };
            let place = analysis.place_in(requirements(&action.precondition), own.robot);
            let energy = battery.map_or(0.0, |battery| battery.demand(name, &action, analysis.world.state).0);
            self.steps.push(SetupStep { act: action.act.clone(), place, duration, energy });
            instances.push((self.steps.len() - 1, action));
        }
        // For each state: the steps that are possible in it, each with the state after it.
        let mut transitions: Vec<Vec<(usize, usize)>> = Vec::new();
        while let Some(state) = states.get(transitions.len()).cloned() {
            let mut possible = Vec::new();
            for (step, action) in &instances {
                let Some(after) = own.after(&state, action) else { continue };
                possible.push((*step, number_of(&mut states, after)));
                if states.len() > MOST_STATES {
                    return Err(Unfit::TooManySetups { action: action.act.action.clone() });
                }
            }
            transitions.push(possible);
        }
        let mut table = vec![vec![Vec::new(); self.needs.len()]; states.len()];
        for (need, &number) in &self.needs {
            let holds =
                |state: &Setup| need.iter().all(|it| state.contains(&personal(&it.atom, name)) == it.holds);
            let meets = Vec::from_iter(states.iter().map(holds));
            for (state, row) in table.iter_mut().enumerate() {
                row[number] = self.shortest(&transitions, &meets, state);
            }
        }
        self.tables.push((own.robot, table));
        Ok(())
    }

    /// The sequences of the fewest steps from a state to one that `meets` a need, the quickest first.
    fn shortest(&self, transitions: &[Vec<(usize, usize)>], meets: &[bool], from: usize) -> Vec<Sequence> {
        let (mut sequences, mut seen) = (vec![(Vec::new(), from)], BTreeSet::new());
        for _ in 0..LONGEST {
            if sequences.iter().any(|&(_, state)| meets[state]) {
                break;
            }
            sequences.truncate(MOST_SEQUENCES);
            seen.extend(sequences.iter().map(|&(_, state)| state));
            let mut longer = Vec::new();
            for (steps, state) in &sequences {
                let onward = transitions[*state].iter().filter(|(_, after)| !seen.contains(after));
                longer.extend(onward.map(|&(step, after)| ([&steps[..], &[step]].concat(), after)));
            }
            sequences = longer;
        }
        sequences.retain(|&(_, state)| meets[state]);
        sequences.sort_by_key(|(steps, _)| steps.iter().map(|&step| self.steps[step].duration).sum::<Time>());
        sequences.truncate(MOST_ALTERNATIVES);
        sequences
    }
}

fn number_of(states: &mut Vec<Setup>, state: Setup) -> usize {
    states.iter().position(|known| *known == state).unwrap_or_else(|| {
        states.push(state);
        states.len() - 1
    })
}
