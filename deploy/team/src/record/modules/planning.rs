//! Writes the planning of a single run, not of a standing team, into `modules/` in its folder, filed under the LaMMA-P
//! paper's modules: each robot's problems and bids, the allocation and the combined plan.
//!
//! The coordinator's worker calls `PlanningLog::before` and `PlanningLog::after` around each piece of its work, which
//! is what *job* means in this file. The limits below trade completeness for time and disk space.

use serde_json::json;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_machine::machine::work::{Done, Work};
use lamma_machine::products::{Allocated, Product, bids, product};
use lamma_planning::mission::method::Steps;
use lamma_planning::mission::understand::{MissionSpec, Understood};
use lamma_planning::plan::given::GIVEN;
use lamma_planning::plan::stages::who_planned;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep};
use lamma_protocol::message::{Call, Gate, PlanResult};
use lamma_protocol::record::Awarded;
use lamma_robot::Terms;

use super::entry::{Module, ModuleCall, first_lines};
use super::folder::Folder;
use crate::run::spec::RunSpec;

/// How many calls for bids are kept. An auction of a large team makes thousands.
#[derive(Clone, Copy)]
struct Allowance {
    calls: usize,
    calls_of_a_robot: usize,
    /// The bytes of all kept problems together.
    bytes: usize,
}

/// Enough for the whole auction of a household task.
const WITH_INSTRUCTION: Allowance = Allowance { calls: 32, calls_of_a_robot: 12, bytes: 1 << 20 };
/// Small, since experiments make thousands of runs with PDDL goals, and measure their time.
const WITH_GOAL: Allowance = Allowance { calls: 4, calls_of_a_robot: 1, bytes: 128 << 10 };
/// The most auctions that are kept. A search for hidden objects has one for each discovery.
const MOST_AUCTIONS: usize = 4;
/// The most awards or steps in one file. The event log has all.
const MOST_LINES: usize = 100;
/// The most bids that are listed for one award.
const MOST_BIDS: usize = 8;

/// A call for bids that is kept, and waits for its answer.
struct OpenCall {
    member: usize,
    /// The files of its domain and problem, and its goal.
    given: String,
}

/// Follows the jobs of a run's coordinator, and writes what they do into `modules/`.
pub(crate) struct PlanningLog {
    run: PathBuf,
    members: Vec<String>,
    /// Who chooses the robots, if it is the user's program.
    own_allocator: Option<String>,
    /// The auction only allocates, and a chat model writes the steps.
    is_written: bool,
    model_combines: bool,
    /// The chat model is asked for the order of the last allocation's plans.
    awaits_order: bool,
    left: Allowance,
    auctions_left: usize,
    kept_by_member: BTreeMap<usize, usize>,
    /// For each call of the last round, if it is kept.
    round: Vec<Option<OpenCall>>,
}

impl PlanningLog {
    /// The log of the run in `run`, unless that run leaves no record.
    pub fn of(spec: &RunSpec, run: &Path) -> Option<PlanningLog> {
        (!spec.unrecorded).then(|| PlanningLog {
            run: run.to_owned(),
            members: spec.source.names().into_iter().map(String::from).collect(),
            own_allocator: spec.options.coordinator.own_methods.allocator.clone(),
            is_written: spec.method.steps != Steps::Planned,
            // The coordinator asks no model for the order of a temporal plan.
            model_combines: spec.method.model_combines && spec.timing().is_ok_and(|timing| timing.is_empty()),
            awaits_order: false,
            left: if spec.instruction().is_some() { WITH_INSTRUCTION } else { WITH_GOAL },
            auctions_left: MOST_AUCTIONS,
            kept_by_member: BTreeMap::new(),
            round: Vec::new(),
        })
    }

    /// Notes the bids that a job brings.
    pub fn before(&mut self, job: &Work) {
        let (round, bids) = (std::mem::take(&mut self.round), bids(job));
        // An auction that a fault has ended leaves its last round without bids.
        if round.len() != bids.len() || round.iter().all(Option::is_none) {
            return;
        }
        let mut folder = Folder::open(&self.run);
        for (call, bid) in round.iter().zip(bids) {
            if let Some(OpenCall { member, given }) = call {
                let robot = self.name(*member);
                folder.add(&of_bid(robot, given, &bid.result), Some(robot));
            }
        }
    }

    /// Notes what a job has produced.
    pub fn after(&mut self, done: &Done) {
        if let Some(Understood::Yes(mission)) = done.understood() {
            self.add(&of_mission(mission));
        }
        let Some(product) = product(done).filter(|_| self.auctions_left > 0) else { return };
        match product {
            Product::Calls(calls) => return self.keep_calls(calls),
            Product::Allocated(allocated) if allocated.allocator == GIVEN => {
                self.add(&self.of_plan(
                    "the coordinator",
                    "The plan given with --execute-plan.",
                    allocated.plan,
                ));
            }
            Product::Allocated(allocated) => {
                let file = self.add(&self.of_allocation(&allocated));
                self.awaits_order = self.model_combines
                    && allocated.is_whole
                    && allocated.robot_plans > 1
                    && !self.is_written;
                if self.awaits_order {
                    // The combiner's answer ends this auction.
                    return;
                }
                if !self.is_written {
                    let planned = who_planned(allocated.allocator, allocated.origin).unwrap_or_default();
                    let given = format!("The allocation in {file}.\nHow the steps were planned: {planned}.");
                    self.add(&self.of_plan("the coordinator", &given, allocated.plan));
                }
            }
            Product::Combined { .. } if !self.awaits_order => return,
            Product::Combined { plan, is_by_model } => {
                let by = match is_by_model {
                    true => "the coordinator, in the order chosen by the chat model",
                    false => "the coordinator, without a step order from the chat model",
                };
                self.add(&self.of_plan(by, "The robots' plans for the last allocation.", plan));
            }
            Product::Infeasible(why) => {
                let call =
                    ModuleCall::new(Module::Validator, "the coordinator", "the goal was proved unreachable");
                self.add(&call.with("answer", why));
            }
            Product::NoPlan(why) => {
                let call = ModuleCall::new(Module::TaskAllocator, "the coordinator", "no plan was found");
                self.add(&call.with("answer", why));
            }
        }
        self.auctions_left -= 1;
    }

    fn add(&self, call: &ModuleCall) -> String {
        Folder::open(&self.run).add(call, None)
    }

    fn name(&self, member: usize) -> &str {
        self.members.get(member).map_or("robot", String::as_str)
    }

    fn keep_calls(&mut self, calls: &[(usize, Call)]) {
        let mut folder = None;
        for (member, call) in calls {
            let Some(terms) = self.admits(*member, call).then(|| Terms::of(call).ok()).flatten() else {
                self.round.push(None);
                continue;
            };
            let text = call.problem();
            let folder = folder.get_or_insert_with(|| Folder::open(&self.run));
            let robot = self.name(*member);
            let domain = folder.add_domain(robot).unwrap_or_else(|| "the agent's own".to_owned());
            let problem = folder.add_problem(robot, &(in_comments(&terms) + &with_a_fact_a_line(text)));
            let goal = text.rsplit_once("(:goal ").and_then(|(_, goal)| goal.strip_suffix("))"));
            let given = format!("domain: {domain}\nproblem: {problem}\ngoal: {}", goal.unwrap_or_default());
            self.round.push(Some(OpenCall { member: *member, given }));
        }
    }

    /// Takes a call from the allowance, if that has room for it.
    fn admits(&mut self, member: usize, call: &Call) -> bool {
        // A plan for the whole team is not made in the robot's own domain.
        if self.is_written
            || self.left.calls == 0
            || call.size() > self.left.bytes
            || matches!(call, Call::Team { .. })
        {
            return false;
        }
        let kept = self.kept_by_member.entry(member).or_default();
        if *kept == self.left.calls_of_a_robot {
            return false;
        }
        *kept += 1;
        self.left.calls -= 1;
        self.left.bytes -= call.size();
        true
    }

    fn of_allocation(&self, allocated: &Allocated<'_>) -> ModuleCall {
        let by = match &self.own_allocator {
            Some(command) => format!("the program `{command}`"),
            None if allocated.is_by_model() => {
                "the coordinator, following the chat model's choice".to_owned()
            }
            None => format!("the coordinator ({} allocator)", allocated.allocator),
        };
        let awards = allocated.awards;
        let lines =
            |line: fn(&Awarded) -> String| first_lines(awards.iter().map(line), awards.len(), MOST_LINES);
        let result =
            if allocated.is_whole { "the allocation" } else { "the allocation for part of the goal" };
        ModuleCall::new(Module::TaskAllocator, by, result).with("given", &lines(offers)).with(
            "answer",
            &lines(|award| format!("{} goes to {}: {}", award.subtask, award.winner, award.why)),
        )
    }

    fn of_plan(&self, by: &str, given: &str, plan: &TeamPlan) -> ModuleCall {
        let line = |timed: &TimedStep| {
            let step = plan.steps.get(timed.member).and_then(|steps| steps.get(timed.index.index()));
            let gate = |gate: &Gate| format!("step {} of {}", gate.done.0, self.name(gate.agent.index()));
            let waits = Vec::from_iter(step.iter().flat_map(|step| &step.gates).map(gate)).join(", ");
            let comment = if waits.is_empty() { "" } else { " ; after " };
            format!("{}: ({}){comment}{waits}", (timed.start * 1e3).round() / 1e3, timed.act)
        };
        let count = plan.timeline.len();
        let result = format!("{}, makespan {}", steps(count), (plan.makespan * 1e3).round() / 1e3);
        ModuleCall::new(Module::Combiner, by, result)
            .with("given", given)
            .with("answer", &first_lines(plan.timeline.iter().map(line), count, MOST_LINES))
    }
}

fn steps(count: usize) -> String {
    if count == 1 { "1 step".to_owned() } else { format!("{count} steps") }
}

/// The terms that differ from their defaults, as lines of PDDL comments.
fn in_comments(terms: &Terms) -> String {
    let (terms, defaults, mut text) = (json!(terms), json!(Terms::default()), String::new());
    for (name, value) in terms.as_object().into_iter().flatten() {
        if *value != defaults[name] {
            text.push_str(&format!("; {name} {value}\n"));
        }
    }
    text
}

/// Puts each initial fact of a call for bids on a line of its own. The call has them in one line, which is hard to
/// read.
fn with_a_fact_a_line(call: &str) -> String {
    match call.split_once("\n(:init ") {
        Some((head, rest)) => format!("{head}\n(:init\n  {}\n", rest.replace(")(", ")\n  (")),
        None => call.to_owned(),
    }
}

fn of_mission(mission: &MissionSpec) -> ModuleCall {
    let goals = mission.subgoals.iter().map(|subgoal| format!("{}: {}", subgoal.id, subgoal.goal));
    ModuleCall::new(Module::Validator, "the coordinator", "the goals are accepted")
        .with("given", &first_lines(goals, mission.subgoals.len(), MOST_LINES))
        .with("answer", "Each goal is valid PDDL that uses only the world's predicates and objects.")
}

fn of_bid(robot: &str, given: &str, bid: &PlanResult) -> ModuleCall {
    let (result, answer) = match bid {
        PlanResult::Found(acts) => {
            let lines = acts.iter().map(|act| format!("({act})"));
            (format!("a plan of {}", steps(acts.len())), first_lines(lines, acts.len(), MOST_LINES))
        }
        PlanResult::Infeasible(why) => ("the robot cannot do this alone".to_owned(), why.clone()),
        PlanResult::GaveUp(why) => ("no plan found within its search limits".to_owned(), why.clone()),
        PlanResult::Malformed(why) => ("its planner failed".to_owned(), why.clone()),
    };
    ModuleCall::new(Module::Planner, robot, result).with("given", given).with("answer", &answer)
}

/// A part of a sub-task with its cheapest bids, and the robots that cannot do it.
fn offers(award: &Awarded) -> String {
    let mut bids = Vec::from_iter(&award.bids);
    bids.sort_by_key(|bid| bid.cost);
    let bids = bids.iter().take(MOST_BIDS).map(|bid| format!("\n  {} bids {}", bid.robot, bid.cost));
    let unable = award.unable.iter().take(MOST_BIDS).map(|unable| match &unable.why {
        Some(why) => format!("\n  {} cannot: {why}", unable.robot),
        None => format!("\n  {} lacks {}", unable.robot, unable.lacks.join(", ")),
    });
    format!("{}: {}{}", award.subtask, award.goal, String::from_iter(bids.chain(unable)))
}
