//! The Sub-Plan Combiner of the paper: a language model says which of the robots' plans waits for which. What it says is
//! carried out on the plain semantics, and goes back to it if that fails.

use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::Condition;
use lamma_planner::GroundAct;
use lamma_planner::interpreter::Interpreter;

use crate::optimise::shorten::Combined;
use crate::plan::allocation::PackageSpec;
use crate::plan::merge::Merger;
use crate::plan::team_plan::{TeamPlan, combine};
use crate::team::Team;

/// What is to be combined.
pub(crate) struct Plans<'a> {
    pub team: &'a Team,
    pub merger: &'a Merger,
    pub packages: &'a [PackageSpec],
    pub goal: &'a Condition,
    /// No plan of the team is shorter.
    pub bound: f64,
}

/// For each plan those that it waits for.
type Waits = Vec<Vec<usize>>;

/// The packages for which something is left to do.
pub(crate) fn busy(merger: &Merger, packages: &[PackageSpec], plan: &TeamPlan) -> Vec<PackageSpec> {
    let busy = merger.packages.iter().zip(&plan.ends).filter(|(_, end)| !end.idle);
    busy.map(|(merged, _)| packages[merged.package].clone()).collect()
}

/// The team's plan in the order that the model tells when it is asked, or why there is none.
pub(crate) fn as_told(
    input: &Plans<'_>,
    interpreter: &Interpreter,
    ask: impl FnOnce(&[String], &dyn Fn(&[Vec<usize>]) -> Vec<String>) -> Result<Waits, String>,
    cancel: &AtomicBool,
) -> Result<Combined, String> {
    let plans: Vec<String> = (0..input.merger.packages.len()).map(|plan| told(input, plan)).collect();
    let check = |waits: &[Vec<usize>]| ordered(input, interpreter, waits, cancel).err().into_iter().collect();
    let waits = ask(&plans, &check)?;
    ordered(input, interpreter, &waits, cancel)
}

/// One robot's plan in a line: "robot1: GoToObject Apple_1, PickupObject Apple_1 Fridge_1".
fn told(input: &Plans<'_>, plan: usize) -> String {
    let merged = &input.merger.packages[plan];
    let name = &input.team.members[input.packages[merged.package].member].name;
    let steps = acts(input.merger, plan).into_iter().map(|act| {
        let things = act.args.iter().filter(|arg| *arg != name).map(ToString::to_string);
        std::iter::once(act.action.to_string()).chain(things).collect::<Vec<_>>().join(" ")
    });
    format!("{name}: {}", steps.collect::<Vec<_>>().join(", "))
}

fn acts(merger: &Merger, plan: usize) -> Vec<GroundAct> {
    merger.steps[merger.packages[plan].steps.clone()].iter().map(|step| step.action.act.clone()).collect()
}

/// The plans one after the other as they wait for each other, then side by side where nothing speaks against it.
fn ordered(
    input: &Plans<'_>,
    interpreter: &Interpreter,
    waits: &[Vec<usize>],
    cancel: &AtomicBool,
) -> Result<Combined, String> {
    let mut merger = Merger::new(input.merger.initial.clone());
    let mut packages: Vec<PackageSpec> = input.packages.to_vec();
    let number_of = |plan: usize| input.merger.packages[plan].package;
    let mut left: Vec<usize> = (0..waits.len()).collect();
    while !left.is_empty() {
        let free = left.iter().position(|&plan| waits[plan].iter().all(|before| !left.contains(before)));
        let free = free.ok_or_else(|| format!("plan {} would have to wait for itself", left[0] + 1))?;
        let plan = left.remove(free);
        let merged = &input.merger.packages[plan];
        let member = input.packages[merged.package].member;
        merger.merge(interpreter, merged.package, member, &acts(input.merger, plan), &merged.goal).map_err(
            |conflict| {
                format!("plan {}: {} is not possible then: {}", plan + 1, conflict.act, conflict.reason)
            },
        )?;
        packages[merged.package].asked_after.extend(waits[plan].iter().map(|&before| number_of(before)));
    }
    let ground = interpreter.ground_condition(input.goal).map_err(|e| e.to_string())?;
    if !interpreter.holds(&merger.state, &ground) {
        return Err("in this order the goal does not hold at the end: plans undo each other".into());
    }
    let plan = combine(input.team, interpreter, &merger, &packages, input.goal, cancel)?;
    let busy = busy(&merger, input.packages, &plan);
    Ok(Combined { plan, end: merger.state, packages: Some(busy), bound: input.bound, note: None })
}
