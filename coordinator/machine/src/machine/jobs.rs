//! The result's table of jobs: one row for each fact of the goal, and for each reward.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::mission::result::{ActionResult, JobResult, JobState};
use lamma_planning::mission::understand::ScoreGoal;
use lamma_planning::plan::job_index::{JobIndex, only_fact};
use lamma_planning::plan::team_plan::{TeamPlan, ground_act};

use super::Coordinator;

/// A job before it is known what has become of it.
struct Job {
    goal: Condition,
    text: String,
    is_required: bool,
    reward: Option<f64>,
}

/// The steps of a run that matter to its jobs.
#[derive(Default)]
struct Steps<'a> {
    /// The last step that has added each fact.
    achieving: BTreeMap<GroundAtom, &'a ActionResult>,
    /// By object: the steps that have picked it up or put it down.
    handling: BTreeMap<Name, Vec<&'a ActionResult>>,
}

impl Coordinator {
    pub(crate) fn job_results(&self, score: &ScoreGoal, state: &WorldState) -> Vec<JobResult> {
        let (index, jobs) = (JobIndex::new(&self.config.team, &self.timing), self.jobs(score, state));
        let predicates = jobs.iter().filter_map(|job| Some(only_fact(&job.goal)?.predicate)).collect();
        let (steps, arrivals) = (self.steps(&index, &predicates), self.arrival_times());
        let members =
            BTreeMap::from_iter(self.config.team.members.iter().map(|it| (&it.name, it.name.as_str())));
        let left_out = self.mission.left_out.iter();
        let reasons =
            BTreeMap::from_iter(left_out.flat_map(|part| part.facts.iter().map(|fact| (fact, &part.why))));
        let unexplained = if self.mission.first_plan.is_some() {
            "the run ended before it was done"
        } else {
            "no plan was made"
        };
        let (mut rows, undiscovered) = (Vec::new(), self.undiscovered_jobs());
        for Job { goal, text, is_required, reward } in jobs {
            let (fact, key, is_done) = (only_fact(&goal), goal.to_string(), self.reaches(state, &goal));
            let last = fact.as_ref().filter(|_| is_done).and_then(|fact| steps.achieving.get(fact).copied());
            let load =
                fact.as_ref().filter(|_| is_done).and_then(|fact| steps.handling.get(index.load(fact)?));
            let own = Vec::from_iter(load.into_iter().flatten().copied().chain(last));
            let mut robots = Vec::new();
            for name in own.iter().flat_map(|step| std::iter::once(&step.robot).chain(&step.args)) {
                let member = members.get(&Name::new(name)).map(|&member| member.to_owned());
                robots.extend(member.filter(|member| !robots.contains(member)));
            }
            let (not_done, reason) = match undiscovered.get(&key) {
                Some(finder) => (JobState::Undiscovered, format!("{} was not done", index.name(finder))),
                None => (
                    if is_required { JobState::Missed } else { JobState::Skipped },
                    reasons.get(&key).map_or(unexplained, |why| why.as_str()).to_owned(),
                ),
            };
            rows.push(JobResult {
                name: fact.as_ref().map_or(text, |fact| index.name(fact)),
                state: if is_done { JobState::Done } else { not_done },
                robots,
                start: own.iter().map(|step| step.start).reduce(f64::min),
                end: last.map(ActionResult::end),
                arrived: arrivals.get(&key).copied().unwrap_or(0.0),
                deadline: fact.and_then(|fact| Some(index.deadline(&fact, state, 0.0)?.time)),
                reward,
                reason: (!is_done).then_some(reason),
            });
        }
        rows
    }

    /// For each step of a plan, the jobs that it does: those that it achieves, and those whose load it handles.
    pub(crate) fn jobs_of_steps(&self, plan: &TeamPlan, index: &JobIndex) -> Vec<Vec<String>> {
        let subgoals = self.mission.understanding.iter().flat_map(|it| &it.subgoals);
        let facts = subgoals.flat_map(|it| it.goal.conjuncts()).filter_map(only_fact);
        let facts = BTreeSet::from_iter(facts.filter(|fact| !index.is_position(fact)));
        let predicates = BTreeSet::from_iter(facts.iter().map(|fact| &fact.predicate));
        let loads = BTreeMap::from_iter(facts.iter().filter_map(|fact| Some((index.load(fact)?, fact))));
        let mut all = Vec::new();
        for step in &plan.timeline {
            let (act, mut own) = (ground_act(&step.act), BTreeSet::new());
            if index.handles_loads(&act.action) {
                own.extend(act.args.iter().filter_map(|arg| loads.get(arg).copied()));
            }
            for predicate in &predicates {
                own.extend(index.added_by(&act, predicate).filter_map(|fact| facts.get(&fact)));
            }
            all.push(own.into_iter().map(|fact| index.name(fact)).collect());
        }
        all
    }

    /// The required jobs, and then the optional ones.
    fn jobs(&self, score: &ScoreGoal, state: &WorldState) -> Vec<Job> {
        let (mut jobs, mut numbers) = (Vec::new(), BTreeMap::new());
        for item in score.groups.iter().flat_map(|group| &group.items) {
            numbers.insert(item.condition.to_string(), jobs.len());
            jobs.push(Job {
                goal: item.condition.clone(),
                text: item.text.clone(),
                is_required: true,
                reward: None,
            });
        }
        for (goal, reward) in self.rewards(state) {
            let text = goal.to_string();
            let number = *numbers.entry(text.clone()).or_insert(jobs.len());
            if number == jobs.len() {
                jobs.push(Job { goal, text, is_required: false, reward: None });
            }
            *jobs[number].reward.get_or_insert(0.0) += reward;
        }
        jobs
    }

    fn steps(&self, index: &JobIndex, predicates: &BTreeSet<Name>) -> Steps<'_> {
        let mut steps = Steps::default();
        for step in &self.mission.history {
            let action = Name::new(&step.action);
            if index.handles_loads(&action) {
                for object in &step.args {
                    steps.handling.entry(Name::new(object)).or_default().push(step);
                }
            }
            if !predicates.iter().any(|predicate| index.may_add(&action, predicate)) {
                continue;
            }
            let act = GroundAct::new(&step.action, std::iter::once(&step.robot).chain(&step.args));
            for fact in predicates.iter().flat_map(|predicate| index.added_by(&act, predicate)) {
                let last = steps.achieving.entry(fact).or_insert(step);
                if step.end() > last.end() {
                    *last = step;
                }
            }
        }
        steps
    }
}
