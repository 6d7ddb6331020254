//! Recipes for jobs that a crew does in one step. No single robot can bid for such a job, so the step is read from its
//! action: a *seat* can be filled by the robots that meet the conditions on its parameters.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::{GroundAct, GroundCondition};
use lamma_schedule::Matching;
use lamma_structure::{Binding, Join, RobotId, Time, requirements};

use super::analysis::{Analysis, conjuncts};
use super::chain::{Chain, Work, holds, parts, replay};
use super::crew_actions::{CrewAction, Seat, bindings_for};
use super::demands::Meter;
use super::modes::{Builder, Mode, Operation, Recipe, Subjob};
use super::unfit::Unfit;
use crate::plan::prerequisites::is_possible;

/// The most instances of a crew's step that are offered for one job, such as at different stations.
const MOST_INSTANCES: usize = 12;
/// The most instances that are looked at.
const MOST_BINDINGS: usize = 5_000;
/// The most combinations of groups whose durations are compared.
const MOST_CREWS: usize = 500;

/// For each seat: the groups of robots that can fill it.
type Candidates = Vec<Vec<Arc<[RobotId]>>>;

impl<'a: 'b, 'b> Builder<'a, 'b> {
    /// The recipes in which a crew reaches the goal, and first that of the `kept` step if it still works. There are none if
    /// the team lacks the robots. It fails if the step would need other steps before it.
    pub(crate) fn crew_recipes(
        &mut self,
        crews: &[CrewAction<'_>],
        kept: Option<&Chain>,
    ) -> Result<Vec<Recipe>, Unfit> {
        let (analysis, mut recipes) = (self.analysis, Vec::new());
        for crew in crews {
            let unfit = || Unfit::NoMode { action: crew.action.name.clone() };
            let mut bindings = Vec::new();
            for binding in bindings_for(crew.action, self.goal) {
                if !is_possible(analysis.model, crew.action, &binding) {
                    continue;
                }
                let (world, positions) = (&analysis.world, &BTreeMap::new());
                let join =
                    |state| Join { world, action: &crew.shared, state, positions, most: MOST_BINDINGS };
                let possible = join(Some(&self.sandbox.state)).extend(binding.clone()).ok_or_else(unfit)?;
                if possible.is_empty() && !self.has_closed_window(crew, &binding) {
                    join(None).extend(binding).filter(Vec::is_empty).ok_or_else(unfit)?;
                }
                bindings.extend(possible);
            }
            for binding in bindings.iter().take(MOST_INSTANCES) {
                let candidates = self.candidates(crew, binding)?;
                let kept = kept
                    .and_then(|chain| Some((crew.robots_in(analysis, chain, binding, &candidates)?, chain)));
                let robots = kept
                    .as_ref()
                    .map(|(robots, _)| robots.clone())
                    .or_else(|| fill(analysis, &candidates, None));
                let Some(robots) = robots else { continue };
                let mut recipe = self.crew_recipe(crew, binding, &candidates, &robots)?;
                recipe.chain.kept = kept.map(|(_, chain)| chain.kept.clone()).unwrap_or_default();
                if recipe.subjobs.iter().all(|subjob| !subjob.modes.is_empty()) {
                    recipes.push(recipe);
                }
            }
        }
        recipes.sort_by_key(|recipe| recipe.chain.kept.is_empty());
        Ok(recipes)
    }

    /// Whether the step needs a fact that only timed literals change, and that will not hold again.
    fn has_closed_window(&self, crew: &CrewAction<'_>, binding: &Binding) -> bool {
        let model = self.analysis.model;
        let is_closed = |condition: &&Condition| {
            let Some(GroundCondition::Literal(literal)) = crew.ground(model, condition, binding) else {
                return false;
            };
            model.timing.literals.iter().any(|timed| timed.atom == literal.atom)
                && !self.sandbox.state.facts.contains(&literal.atom)
        };
        crew.shared.precondition.conjuncts().iter().any(is_closed)
    }

    fn candidates(&mut self, crew: &CrewAction<'_>, binding: &Binding) -> Result<Candidates, Unfit> {
        let (analysis, model) = (self.analysis, self.analysis.model);
        let unfit = || Unfit::NoMode { action: crew.action.name.clone() };
        let groups = self.partition.parts(&self.goal.eligible, self.groups);
        let mut all = Vec::new();
        for seat in &crew.seats {
            let (mut able, mut needs_preparation) = (Vec::new(), false);
            for group in &groups {
                // The goal may name the robot of a seat, and robots of one group may differ in their types.
                let suits = |robot: &RobotId| {
                    let name = analysis.name(*robot);
                    seat.fillers.contains(name)
                        && seat
                            .positions
                            .iter()
                            .all(|&at| binding[at].as_ref().is_none_or(|named| named == name))
                        && (!seat.positions.contains(&0)
                            || analysis.world.robots[*robot].skills.contains(&crew.action.name))
                };
                let robots: Arc<[RobotId]> = group.iter().copied().filter(suits).collect();
                let Some(&robot) = robots.first() else { continue };
                let mut binding = binding.clone();
                seat.bind(&mut binding, analysis.name(robot));
                let ground = seat.conditions.iter().map(|condition| crew.ground(model, condition, &binding));
                let mut condition = GroundCondition::And(ground.collect::<Option<_>>().ok_or_else(unfit)?);
                model.statics().fold(&mut condition);
                if self.could_hold(&condition) {
                    able.push(robots);
                } else {
                    needs_preparation |= !self.is_out_of_reach(&condition);
                }
            }
            if able.is_empty() && needs_preparation {
                return Err(unfit());
            }
            all.push(able);
        }
        Ok(without_needless_partners(crew, &all))
    }

    /// Whether a condition asks for what no step brings about, such as a shift that is over.
    fn is_out_of_reach(&self, condition: &GroundCondition) -> bool {
        let (facts, roles) = (&self.sandbox.state.facts, &self.analysis.map.roles);
        condition.is_false()
            || requirements(condition).into_iter().any(|it| {
                facts.contains(&it.atom) != it.holds
                    && !roles.can_make(&it.atom.predicate, it.holds)
                    && !self.analysis.model.derived.contains(&it.atom.predicate)
            })
    }

    /// Whether a condition holds for robots that are where it wants them, and are charged and set up.
    fn could_hold(&self, condition: &GroundCondition) -> bool {
        let analysis = self.analysis;
        let holds = |part: &&GroundCondition| {
            matches!(part, GroundCondition::Literal(it) if it.holds && analysis.traveller(&it.atom).is_some())
                || analysis.model.interpreter.holds(&self.sandbox.state, part)
        };
        conjuncts(&analysis.tooling.assumed_in(condition)).iter().all(holds)
    }

    /// The recipe whose chain has these robots.
    fn crew_recipe(
        &mut self,
        crew: &CrewAction<'_>,
        binding: &Binding,
        candidates: &Candidates,
        robots: &[RobotId],
    ) -> Result<Recipe, Unfit> {
        let (analysis, goal, start) = (self.analysis, self.goal, self.sandbox.log.len());
        let unfit = || Unfit::NoMode { action: crew.action.name.clone() };
        let work = Work::Act(crew.act(analysis, binding, robots).ok_or_else(unfit)?);
        let mut chain = Chain::default();
        chain.steps.push((robots[0], work.clone()));
        let steps = chain.replay(analysis, self.sandbox, goal);
        let changes = self.changes_since(start);
        self.sandbox.roll_back(start);
        parts(analysis, goal, &steps.ok_or_else(unfit)?, None)?;
        let (mut subjobs, mut quickest) = (Vec::new(), crew.quickest_crews(analysis, binding, candidates));
        for (seat, groups) in candidates.iter().enumerate() {
            let mut modes = Vec::new();
            for group in groups {
                let others = quickest.remove(&(seat, group[0])).map(|(_, robots)| robots);
                let Some(others) = others.or_else(|| fill(analysis, candidates, Some((seat, group[0]))))
                else {
                    continue;
                };
                let act = crew.act(analysis, binding, &others).ok_or_else(unfit)?;
                let Some(mut operation) = self.seat_operation(act, &others, seat) else { continue };
                // The stops put the chosen robots in the place of the chain's.
                operation.work = (seat == 0).then(|| work.clone());
                modes.push(Mode { robots: group.clone(), operations: vec![operation] });
            }
            // A crew takes as long as its slowest seat, so a seat that has no influence must not count.
            let durations = BTreeSet::from_iter(modes.iter().map(|mode| mode.operations[0].demands.duration));
            if seat > 0 && durations.len() == 1 {
                for demands in modes.iter_mut().map(|mode| &mut mode.operations[0].demands) {
                    // Its latest end stays the same.
                    let saved = std::mem::replace(&mut demands.duration, 1) - 1;
                    demands.windows.iter_mut().for_each(|window| window.until += saved);
                }
            }
            subjobs.push(Subjob { is_joint: true, modes, ..Subjob::of(robots[seat], vec![0]) });
        }
        Ok(Recipe { chain, subjobs, changes, is_crew: true })
    }

    /// What a step asks of the robot in one seat. What it asks of the whole crew is left to the first seat.
    fn seat_operation(&mut self, act: GroundAct, robots: &[RobotId], seat: usize) -> Option<Operation> {
        let (analysis, start) = (self.analysis, self.sandbox.log.len());
        let step = replay(analysis, self.sandbox, robots[0], &Work::Act(act));
        self.sandbox.roll_back(start);
        let (step, robot) = (step?, robots[seat]);
        let action = step.action.as_ref()?;
        let mut meter = Meter { analysis, goal: self.goal, robot, is_loaded: false, changed: Vec::new() };
        let counts =
            |fact: &GroundAtom| analysis.is_own(fact, robot) || seat == 0 && analysis.is_shared(fact);
        let mut demands = meter.before_with_windows(action, &self.sandbox.state, counts)?;
        meter.after(&mut demands, action, &step.deltas, |_, _| 1);
        if seat == 0 {
            demands.takes = holds(analysis, &[&step]).into_iter().map(|hold| hold.resource).collect();
            demands.gives.clone_from(&demands.takes);
        } else {
            (demands.cost, demands.pools) = (0.0, Vec::new());
        }
        Some(Operation { work: None, demands })
    }
}

impl CrewAction<'_> {
    /// `None` if the binding leaves a parameter open that is no seat.
    fn act(&self, analysis: &Analysis<'_>, binding: &Binding, robots: &[RobotId]) -> Option<GroundAct> {
        let mut args = binding.clone();
        for (seat, &robot) in self.seats.iter().zip(robots) {
            seat.bind(&mut args, analysis.name(robot));
        }
        Some(GroundAct { action: self.action.name.clone(), args: args.into_iter().collect::<Option<_>>()? })
    }

    /// By seat and by its group's first robot: the crew in which that robot is quickest. A slower partner counts in its own
    /// seat. It is empty if all crews take the same time.
    fn quickest_crews(
        &self,
        analysis: &Analysis<'_>,
        binding: &Binding,
        candidates: &Candidates,
    ) -> BTreeMap<(usize, RobotId), (Time, Vec<RobotId>)> {
        let mut quickest = BTreeMap::new();
        if !self.is_timed_by_robots && analysis.world.paces.is_empty() {
            return quickest;
        }
        let count = candidates.iter().fold(1_usize, |count, groups| count.saturating_mul(groups.len()));
        for mut number in 0..count.min(MOST_CREWS) {
            let (mut robots, mut firsts) = (Vec::new(), Vec::new());
            for groups in candidates {
                let group = &groups[number % groups.len()];
                number /= groups.len();
                robots.extend(group.iter().copied().find(|robot| !robots.contains(robot)));
                firsts.push(group[0]);
            }
            let act = self.act(analysis, binding, &robots).filter(|_| robots.len() == candidates.len());
            let action = act.and_then(|act| analysis.world.instantiate(&act));
            let Some(ticks) = action.and_then(|it| analysis.world.ticks(&it, analysis.world.state)) else {
                continue;
            };
            for key in firsts.into_iter().enumerate() {
                if quickest.get(&key).is_none_or(|(least, _)| ticks < *least) {
                    quickest.insert(key, (ticks, robots.clone()));
                }
            }
        }
        quickest
    }

    /// The robots of a chain that is one step with this binding, if they can still fill their seats.
    fn robots_in(
        &self,
        analysis: &Analysis<'_>,
        chain: &Chain,
        binding: &Binding,
        candidates: &Candidates,
    ) -> Option<Vec<RobotId>> {
        let [(_, Work::Act(act))] = &chain.steps[..] else { return None };
        let robot = |(seat, groups): (&Seat<'_>, &Vec<Arc<[RobotId]>>)| {
            analysis
                .robot(act.args.get(seat.positions[0])?)
                .filter(|it| groups.iter().any(|group| group.contains(it)))
        };
        let robots = self.seats.iter().zip(candidates).map(robot).collect::<Option<Vec<_>>>()?;
        (self.act(analysis, binding, &robots)? == *act).then_some(robots)
    }
}

/// Leaves out of each seat the robots that could fill another seat as well. Their partner would have nothing to do, and the
/// same action with fewer seats is offered too.
fn without_needless_partners(crew: &CrewAction<'_>, all: &Candidates) -> Candidates {
    let mut needed = all.clone();
    for &(seat, other) in &crew.mergeable {
        needed[seat].retain(|group| !all[other].iter().flat_map(|it| it.iter()).any(|it| *it == group[0]));
    }
    needed
}

/// A robot of its own for each seat, with the `pinned` one in its seat.
fn fill(
    analysis: &Analysis<'_>,
    candidates: &Candidates,
    pinned: Option<(usize, RobotId)>,
) -> Option<Vec<RobotId>> {
    let options = |seat: usize| candidates[seat].iter().flat_map(|group| group.iter()).map(|robot| robot.0);
    let mut matching = Matching::default();
    matching.reset(candidates.len(), analysis.members.len());
    if let Some((seat, robot)) = pinned {
        matching.pin(seat, robot.0, options(seat).position(|other| other == robot.0)?);
    }
    for seat in (0..candidates.len()).filter(|&seat| pinned.is_none_or(|(own, _)| own != seat)) {
        matching.fill(seat, &options).then_some(())?;
    }
    (0..candidates.len()).map(|seat| Some(RobotId(options(seat).nth(matching.option(seat)?)?))).collect()
}
