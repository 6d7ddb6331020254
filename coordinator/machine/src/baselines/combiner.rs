//! The Sub-Plan Combiner of the paper: a language model says which of the robots' plans waits for which. What it says is
//! carried out on the plain semantics, and goes back to it if that fails.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, Interpreter, WorldState};
use lamma_planning::plan::allocation::PackageSpec;
use lamma_planning::plan::model::Model;
use lamma_planning::plan::order::{Demands, order};
use lamma_planning::plan::request::Request;
use lamma_planning::plan::team_plan::{PackageEnd, TeamPlan, team_plan};
use lamma_planning::team::Team;
use lamma_protocol::StepIndex;

use super::merge::Merger;

/// The robots' plans, one after the other.
#[derive(Debug)]
pub struct Plans {
    pub team: Arc<Team>,
    pub merger: Merger,
    /// Those that were merged, by the index that the merger knows.
    pub packages: Vec<PackageSpec>,
    pub goal: Condition,
}

/// The plans side by side.
#[derive(Debug)]
pub struct Combination {
    pub plan: TeamPlan,
    pub end: WorldState,
    /// Why the model's order is not used.
    pub note: Option<String>,
}

/// The remark on plans that the coordinator has ordered in the model's place.
pub(crate) fn combined_without_model(why: &str) -> String {
    format!("the plans were combined without the language model: {why}")
}

/// For each plan those that it waits for.
type Waits = Vec<Vec<usize>>;

impl Plans {
    /// The team's plan in the order that the model tells, or else in the order that the plans have.
    pub(crate) fn as_told(
        &self,
        ask: impl FnOnce(&[String], &dyn Fn(&[Vec<usize>]) -> Vec<String>) -> Result<Waits, String>,
    ) -> Result<Combination, String> {
        let model = self.model()?;
        let plans: Vec<String> = (0..self.merger.packages.len()).map(|plan| self.in_words(plan)).collect();
        let check = |waits: &[Vec<usize>]| Vec::from_iter(self.with_waits(&model, waits).err());
        let told = (plans.len() > 1).then(|| self.with_waits(&model, &ask(&plans, &check)?));
        let note = match told {
            Some(Ok(combination)) => return Ok(combination),
            Some(Err(why)) => Some(why),
            None => None,
        };
        Ok(Combination { plan: self.side_by_side(&model)?, end: self.merger.state.clone(), note })
    }

    pub fn model(&self) -> Result<Model, String> {
        Model::new(&Request::new(self.team.clone(), self.merger.initial.clone())).map_err(|e| e.to_string())
    }

    /// One robot's plan in a line: "robot1: GoToObject Apple_1, PickupObject Apple_1 Fridge_1".
    fn in_words(&self, plan: usize) -> String {
        let name = &self.team.members[self.packages[self.merger.packages[plan].package].member].name;
        let steps = self.acts(plan).into_iter().map(|act| {
            let things = act.args.iter().filter(|arg| *arg != name).map(ToString::to_string);
            std::iter::once(act.action.to_string()).chain(things).collect::<Vec<_>>().join(" ")
        });
        format!("{name}: {}", steps.collect::<Vec<_>>().join(", "))
    }

    fn acts(&self, plan: usize) -> Vec<GroundAct> {
        let steps = &self.merger.steps[self.merger.packages[plan].steps.clone()];
        steps.iter().map(|step| step.action.act.clone()).collect()
    }

    /// The plans one after the other as they wait for each other, then side by side where nothing speaks against it.
    fn with_waits(&self, model: &Model, waits: &[Vec<usize>]) -> Result<Combination, String> {
        let interpreter = &model.interpreter;
        let (mut merger, mut packages) = (Merger::new(self.merger.initial.clone()), self.packages.clone());
        let number_of = |plan: usize| self.merger.packages[plan].package;
        let mut left: Vec<usize> = (0..waits.len()).collect();
        while !left.is_empty() {
            let free = left.iter().position(|&plan| waits[plan].iter().all(|before| !left.contains(before)));
            let free = free.ok_or_else(|| format!("plan {} is blocked by a circular wait", left[0] + 1))?;
            let plan = left.remove(free);
            let merged = &self.merger.packages[plan];
            let member = self.packages[merged.package].member;
            merger.merge(interpreter, merged.package, member, &self.acts(plan), &merged.goal).map_err(
                |conflict| {
                    format!(
                        "plan {}: {} cannot run at that point: {}",
                        plan + 1,
                        conflict.act,
                        conflict.reason
                    )
                },
            )?;
            packages[merged.package].asked_after.extend(waits[plan].iter().map(|&before| number_of(before)));
        }
        let ground = interpreter.ground_condition(&self.goal).map_err(|e| e.to_string())?;
        if !interpreter.holds(&merger.state, &ground) {
            return Err("in this order, the plans undo each other's work, so the goal does not hold \
                at the end"
                .into());
        }
        let ordered = Plans { team: self.team.clone(), merger, packages, goal: self.goal.clone() };
        Ok(Combination { plan: ordered.side_by_side(model)?, end: ordered.merger.state, note: None })
    }

    /// The plans as they are, ordered only where they must be.
    pub(crate) fn side_by_side(&self, model: &Model) -> Result<TeamPlan, String> {
        let Plans { team, merger, packages, goal } = self;
        let goal = model.interpreter.ground_condition(goal).map_err(|e| e.to_string())?;
        let orderings = asked_order(&model.interpreter, merger, packages)?;
        let demands = Demands { goal: &goal, orderings: &orderings, milestones: &[] };
        let order = order(model, &merger.initial, &merger.steps, &demands).map_err(|e| e.to_string())?;
        let ends = merger.packages.iter().map(|merged| {
            let spec = &packages[merged.package];
            let own = merger.steps[..merged.steps.end].iter().filter(|s| s.agent == spec.member).count();
            PackageEnd {
                subgoals: spec.subgoals.clone(),
                member: spec.member,
                done: StepIndex(own as u32),
                idle: merged.steps.is_empty(),
                restores: None,
            }
        });
        Ok(team_plan(team, &order, ends.collect()))
    }
}

/// The orderings the instruction asks for: where one package is to be done after another, the steps that
/// bring its goal about come after the other's last step. Steps that only prepare may run ahead.
fn asked_order(
    interpreter: &Interpreter,
    merger: &Merger,
    packages: &[PackageSpec],
) -> Result<Vec<(usize, usize)>, String> {
    let mut keep = Vec::new();
    for later in &merger.packages {
        let spec = &packages[later.package];
        let goal = interpreter.ground_condition(&spec.goal).map_err(|e| e.to_string())?;
        let atoms: BTreeSet<_> = goal.literals().into_iter().map(|l| l.atom.clone()).collect();
        let decisive: Vec<usize> =
            later.steps.clone().filter(|&i| touches(&merger.steps[i], &atoms)).collect();
        for last in last_steps_before(spec, merger, packages) {
            keep.extend(decisive.iter().map(|&d| (last, d)));
        }
    }
    Ok(keep)
}

/// The last steps of the packages that `spec` was asked to follow. One without steps stands for those it was
/// to follow itself.
fn last_steps_before(spec: &PackageSpec, merger: &Merger, packages: &[PackageSpec]) -> BTreeSet<usize> {
    let mut last = BTreeSet::new();
    let mut queue = spec.asked_after.clone();
    while let Some(package) = queue.pop() {
        let steps =
            merger.packages.iter().find(|p| p.package == package).and_then(|p| p.steps.clone().last());
        match steps {
            Some(step) => drop(last.insert(step)),
            None => queue.extend(&packages[package].asked_after),
        }
    }
    last
}

fn touches(step: &TeamStep, atoms: &BTreeSet<GroundAtom>) -> bool {
    step.action.literal_effects().any(|(_, effect)| atoms.contains(&effect.atom))
}
