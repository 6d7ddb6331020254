//! Plans that a language model has written step by step, carried out as they are.
//!
//! This serves the baselines, which skip the auction. By default, nothing is replanned: a step that the simulator refuses is left
//! out and the rest is tried, as in those methods' own simulators. Each refusal ends an epoch, once all robots have
//! come as far as they can without the step.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_lm::{Allotted, Script};
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::GroundAct;
use lamma_planner::interpreter::{Interpreter, WorldState};
use lamma_planning::plan::allocation::Allocation;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep, ground_act, world_state};
use lamma_planning::proof::bound::makespan_lower_bound;
use lamma_planning::team::Team;
use lamma_protocol::message::{Act, Gate, Step};
use lamma_protocol::{AgentId, StepIndex};
use serde::{Deserialize, Serialize};

/// What the model is asked to write.
#[derive(Clone, Debug)]
pub struct WriteInput {
    /// The team.
    pub team: Arc<Team>,
    /// Members that are alive, by index.
    pub available: Vec<usize>,
    /// What holds now.
    pub facts: BTreeSet<GroundAtom>,
    /// The sub-tasks and who does them, where that is known.
    pub parts: Vec<Allotted>,
    /// What shall hold at the end, if the plan is to be checked before it is carried out.
    pub check: Option<Condition>,
    /// What shall hold at the end, for the bound.
    pub goal: Condition,
    /// What has happened, if the model is asked again.
    pub why: Option<String>,
}

/// Why there is no plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotWritten {
    /// The model's answer held no usable plan.
    Unusable(String),
    /// The model could not be asked.
    Failed(String),
}

/// A plan and what is known about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrittenPlan {
    /// As the model wrote it.
    pub script: Script,
    /// No plan of the team is shorter, in steps.
    pub bound: u32,
}

impl WriteInput {
    /// Gets the plan from `write`, and adds a lower bound. `write` is given a function that lists the faults of a
    /// script.
    pub fn run(
        &self,
        write: impl FnOnce(&WriteInput, &dyn Fn(&Script) -> Vec<String>) -> Result<Script, NotWritten>,
    ) -> Result<WrittenPlan, NotWritten> {
        let script = write(self, &|script: &Script| self.faults(script))?;
        let bound = makespan_lower_bound(&self.team, &self.available, &self.facts, &self.goal);
        Ok(WrittenPlan { script, bound: bound.unwrap_or(0) })
    }

    /// What is wrong with a plan, in words a model can act on; nothing where it is not to be checked.
    fn faults(&self, script: &Script) -> Vec<String> {
        let Some(goal) = &self.check else { return Vec::new() };
        let Ok(interpreter) = self.team.interpreter() else { return Vec::new() };
        let mut state = world_state(&self.facts);
        let mut faults = Vec::new();
        for (index, step) in in_order(script).enumerate() {
            let args = std::iter::once(&step.robot).chain(&step.args).map(String::as_str);
            let act = GroundAct::new(step.action.as_str(), args);
            let done = interpreter
                .instantiate(&act)
                .map_err(|e| e.to_string())
                .and_then(|a| interpreter.apply(&mut state, &a).map_err(|e| e.to_string()));
            if let Err(why) = done {
                faults.push(format!("step {} (in chronological order): {why}", index + 1));
            }
        }
        if let Ok(ground) = interpreter.ground_condition(goal) {
            let missing = interpreter.missing(&state, &ground);
            faults.extend(missing.iter().map(|what| format!("{what} does not hold at the end")));
        }
        faults
    }
}

/// The steps by their time.
fn in_order(script: &Script) -> impl Iterator<Item = &lamma_lm::ScriptStep> {
    let mut steps: Vec<_> = script.steps.iter().collect();
    steps.sort_by_key(|step| step.at);
    steps.into_iter()
}

/// What of a written plan is still to be done.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Written {
    /// Each member's steps with their time.
    steps: Vec<Vec<(u32, Act)>>,
    pub(crate) allocation: Allocation,
    /// Members whose next step is left out.
    pub(crate) skip: BTreeSet<usize>,
}

impl Written {
    pub(crate) fn new(team: &Team, script: &Script, allocation: Allocation) -> Written {
        let mut steps = vec![Vec::new(); team.members.len()];
        for step in in_order(script) {
            let member = team.members.iter().position(|m| m.name == step.robot.as_str());
            if let Some(member) = member {
                let args = std::iter::once(step.robot.as_str()).chain(step.args.iter().map(String::as_str));
                steps[member].push((step.at, Act::new(&step.action, args)));
            }
        }
        Written { steps, allocation, skip: BTreeSet::new() }
    }

    /// Leaves out what is done, and what was refused.
    pub(crate) fn advance(&mut self, done: &[StepIndex]) {
        for (member, steps) in self.steps.iter_mut().enumerate() {
            let done = done.get(member).map_or(0, |d| d.index()).min(steps.len());
            steps.drain(..done);
            if self.skip.remove(&member) && !steps.is_empty() {
                steps.remove(0);
            }
        }
    }

    /// The rest as a plan of those who are there, and where it leads as far as its steps are possible.
    pub(crate) fn plan(
        &self,
        interpreter: &Interpreter,
        available: &[usize],
        facts: &BTreeSet<GroundAtom>,
    ) -> (TeamPlan, WorldState) {
        let mut order: Vec<(u32, usize, usize)> = available
            .iter()
            .flat_map(|&m| self.steps[m].iter().enumerate().map(move |(index, (at, _))| (*at, m, index)))
            .collect();
        order.sort_unstable();
        let mut state = world_state(facts);
        let mut steps: Vec<Vec<Step>> = vec![Vec::new(); self.steps.len()];
        let mut timeline: Vec<TimedStep> = Vec::with_capacity(order.len());
        let mut free = vec![0.0f64; self.steps.len()];
        // Steps with equal times in the script form a round, which waits for all earlier rounds. `number` is the
        // current round's time in the script, `barrier` is when the earlier rounds end, and `before` counts each
        // member's steps in them.
        let (mut barrier, mut before, mut number) = (0.0f64, vec![0u32; self.steps.len()], None);
        for (at, member, index) in order {
            if number != Some(at) {
                barrier = free.iter().copied().fold(0.0, f64::max);
                before = steps.iter().map(|s| s.len() as u32).collect();
                number = Some(at);
            }
            let act = &self.steps[member][index].1;
            let duration = happen(interpreter, &mut state, act);
            let start = free[member].max(barrier);
            free[member] = start + duration;
            let others = (0..before.len()).filter(|&o| o != member && before[o] > 0);
            let gates =
                others.map(|o| Gate { agent: AgentId(o as u16), done: StepIndex(before[o]) }).collect();
            steps[member].push(Step::new(act.clone(), gates));
            let index = StepIndex(index as u32);
            timeline.push(TimedStep { start, duration, member, index, act: act.clone() });
        }
        timeline.sort_by(|a, b| a.start.total_cmp(&b.start).then(a.member.cmp(&b.member)));
        let makespan = free.into_iter().fold(0.0, f64::max);
        (TeamPlan { steps, timeline, ends: Vec::new(), makespan }, state)
    }
}

/// Does the act, if it is possible, and says how long it takes.
fn happen(interpreter: &Interpreter, state: &mut WorldState, act: &Act) -> f64 {
    let Ok(action) = interpreter.instantiate(&ground_act(act)) else { return 1.0 };
    let duration = interpreter.duration(state, &action).unwrap_or(1.0);
    // What is not possible is refused later, by the simulator.
    let _ = interpreter.apply(state, &action);
    duration
}
