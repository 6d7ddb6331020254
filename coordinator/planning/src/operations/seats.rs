//! Recipes for jobs that a crew does in one step. No single robot can bid for such a job, so the step is read from its
//! action: each robot parameter is a *seat*, which the robots can fill that meet the conditions on that parameter.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::ast::{Action, Condition, Effect, Term};
use lamma_pddl::{Name, substitute};
use lamma_planner::{GroundAct, GroundCondition};
use lamma_schedule::Matching;
use lamma_structure::actions::needs_no_robot;
use lamma_structure::{Binding, Interval, Join, RobotId, fillers, requirements};

use super::analysis::{Analysis, Goal, conjuncts};
use super::chain::{Chain, Work, holds, parts, replay};
use super::demands::Meter;
use super::modes::{Builder, Mode, Operation, Recipe, Subjob};
use super::unfit::Unfit;
use crate::plan::model::Model;
use crate::plan::prerequisites::is_possible;

/// The most instances of a crew's step that are offered for one job, such as at different stations.
const MOST_INSTANCES: usize = 12;
/// The most instances that are looked at.
const MOST_BINDINGS: usize = 5_000;

/// An action for several robots.
pub(crate) struct CrewAction<'a> {
    action: &'a Action,
    seats: Vec<Seat<'a>>,
    /// The action with only the atoms about no robot as its precondition.
    shared: Action,
}

struct Seat<'a> {
    /// Its position among the parameters.
    position: usize,
    /// The objects of its type.
    fillers: BTreeSet<Name>,
    /// The conditions on it and no other seat.
    conditions: Vec<&'a Condition>,
}

/// The actions of a world that take several robots.
pub(crate) fn crew_actions(model: &Model) -> Vec<CrewAction<'_>> {
    let mut all = Vec::new();
    for action in model.team.domain.actions.iter().filter(|it| model.partners_are_busy && !needs_no_robot(it))
    {
        let positions = model.seats(action);
        if positions.len() < 2 {
            continue;
        }
        let seat = |&position: &usize| Seat {
            position,
            fillers: fillers(&model.interpreter, &action.params[position]).into_iter().collect(),
            conditions: Vec::new(),
        };
        let (mut seats, mut shared) = (Vec::from_iter(positions.iter().map(seat)), Vec::new());
        for condition in lamma_structure::actions::conjuncts(&action.precondition) {
            let is_about = |seat: &&mut Seat<'_>| {
                substitute(condition, &action.params[seat.position].name, &Name::new("")) != *condition
            };
            let mut about = seats.iter_mut().filter(is_about);
            match (about.next(), about.next()) {
                (Some(only), None) => only.conditions.push(condition),
                (None, _) if matches!(condition, Condition::Atom(_)) => shared.push(condition.clone()),
                _ => {}
            }
        }
        let (precondition, effect) = (Condition::And(shared), Effect::And(Vec::new()));
        let (name, params) = (action.name.clone(), action.params.clone());
        let shared = Action { name, agent: None, params, precondition, effect, duration: None };
        all.push(CrewAction { action, seats, shared });
    }
    all
}

/// For each effect of an action that can be the first fact of a goal: the values that this gives the parameters.
fn bindings_for(action: &Action, goal: &Goal) -> Vec<Binding> {
    let Some(wanted) = requirements(&goal.lot.ground).into_iter().next() else { return Vec::new() };
    let mut all = Vec::new();
    for effect in action.effect.leaves() {
        let atom = match effect {
            Effect::Add(atom) if wanted.holds => atom,
            Effect::Delete(atom) if !wanted.holds => atom,
            _ => continue,
        };
        let mut binding = vec![None; action.params.len()];
        let fits = |(term, object): (&Term, &Name)| match term {
            Term::Constant(constant) => constant == object,
            Term::Variable(variable) => {
                let position = action.params.iter().position(|param| param.name == *variable);
                position.is_none_or(|at| binding[at].get_or_insert_with(|| object.clone()) == object)
            }
        };
        if atom.predicate == wanted.atom.predicate && atom.args.iter().zip(&wanted.atom.args).all(fits) {
            all.push(binding);
        }
    }
    all
}

/// Whether some action can reach a goal, and each that does takes several robots.
pub(crate) fn needs_crew(model: &Model, crews: &[CrewAction<'_>], goal: &Goal) -> bool {
    let reaches =
        |action: &Action| bindings_for(action, goal).iter().any(|it| is_possible(model, action, it));
    let is_for_crew = |action: &Action| crews.iter().any(|crew| crew.action.name == action.name);
    crews.iter().any(|crew| reaches(crew.action))
        && model.team.domain.actions.iter().all(|action| is_for_crew(action) || !reaches(action))
}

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
                        && binding[seat.position].as_ref().is_none_or(|named| named == name)
                        && (seat.position > 0
                            || analysis.world.robots[*robot].skills.contains(&crew.action.name))
                };
                let robots: Arc<[RobotId]> = group.iter().copied().filter(suits).collect();
                let Some(&robot) = robots.first() else { continue };
                let mut binding = binding.clone();
                binding[seat.position] = Some(analysis.name(robot).clone());
                let ground = seat.conditions.iter().map(|condition| crew.ground(model, condition, &binding));
                let mut condition = GroundCondition::And(ground.collect::<Option<_>>().ok_or_else(unfit)?);
                model.statics().fold(&mut condition);
                if self.could_hold(&condition) {
                    able.push(robots);
                } else {
                    needs_preparation |= !condition.is_false();
                }
            }
            if able.is_empty() && needs_preparation {
                return Err(unfit());
            }
            all.push(able);
        }
        Ok(all)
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
        let mut subjobs = Vec::new();
        for (seat, groups) in candidates.iter().enumerate() {
            let mut modes = Vec::new();
            for group in groups {
                let Some(others) = fill(analysis, candidates, Some((seat, group[0]))) else { continue };
                let act = crew.act(analysis, binding, &others).ok_or_else(unfit)?;
                let Some(mut operation) = self.seat_operation(act, &others, seat) else { continue };
                // The stops put the chosen robots in the place of the chain's.
                operation.work = (seat == 0).then(|| work.clone());
                modes.push(Mode { robots: group.clone(), operations: vec![operation] });
            }
            // A crew takes as long as its slowest seat, so a seat that has no influence must not count.
            let durations = BTreeSet::from_iter(modes.iter().map(|mode| mode.operations[0].demands.duration));
            if seat > 0 && durations.len() == 1 {
                modes.iter_mut().for_each(|mode| mode.operations[0].demands.duration = 1);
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
        let mut demands = meter.before(action, &self.sandbox.state)?;
        meter.after(&mut demands, action, &step.deltas, |_, _| 1);
        if seat == 0 {
            demands.takes = holds(analysis, &[&step]).into_iter().map(|hold| hold.resource).collect();
            demands.gives.clone_from(&demands.takes);
        } else {
            (demands.windows, demands.cost, demands.pools) = (vec![Interval::ALWAYS], 0.0, Vec::new());
        }
        Some(Operation { work: None, demands })
    }
}

impl CrewAction<'_> {
    /// `None` if the binding leaves a parameter of the condition open.
    fn ground(&self, model: &Model, condition: &Condition, binding: &Binding) -> Option<GroundCondition> {
        let mut condition = condition.clone();
        for (param, object) in self.action.params.iter().zip(binding) {
            if let Some(object) = object {
                condition = substitute(&condition, &param.name, object);
            }
        }
        model.interpreter.ground_condition(&condition).ok()
    }

    /// `None` if the binding leaves a parameter open that is no seat.
    fn act(&self, analysis: &Analysis<'_>, binding: &Binding, robots: &[RobotId]) -> Option<GroundAct> {
        let mut args = binding.clone();
        for (seat, &robot) in self.seats.iter().zip(robots) {
            args[seat.position] = Some(analysis.name(robot).clone());
        }
        Some(GroundAct { action: self.action.name.clone(), args: args.into_iter().collect::<Option<_>>()? })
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
                .robot(act.args.get(seat.position)?)
                .filter(|it| groups.iter().any(|group| group.contains(it)))
        };
        let robots = self.seats.iter().zip(candidates).map(robot).collect::<Option<Vec<_>>>()?;
        (self.act(analysis, binding, &robots)? == *act).then_some(robots)
    }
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
