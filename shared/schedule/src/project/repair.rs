//! Repairs a schedule. New jobs are first added to the initial routes, and a second search starts from that *extension*. Its
//! result counts if it saves a job or a margin. If it is merely better, it must be clearly so, and only the robots change
//! their routes that the new jobs *concern*: those that get one, and those that exchange or share jobs with them.

use super::kept::{Kept, of_initial_routes, of_timetable};
use super::margins::Margins;
use super::model::Project;
use super::search::Search;
use super::timetable::Timetable;
use crate::effort::Effort;
use crate::ids::JobId;
use crate::problem::{Loss, Repair, Time};
use crate::schedule::NoSchedule;

/// A schedule is clearly better if it saves this share of the makespan, in the makespan or in the sum of the jobs' ends.
const CLEAR_GAIN: f64 = 0.02;
/// The share of its effort that the extension gets if a second search will improve on it anyway.
const BEFORE_REVISION: f64 = 0.1;

/// The best timetable found. The jobs that it leaves out have no agents.
pub(super) fn search<'a>(project: &'a Project<'a>, effort: Effort<'a>) -> Result<Timetable, NoSchedule> {
    let mut search = Search::new(project, of_initial_routes(project), effort);
    let has_routes = search.is_fixed.contains(&true);
    match project.problem.repair {
        Repair::Revise { factor, may_improve } if has_routes => {
            return revise(search, Effort { factor, ..effort }, may_improve);
        }
        Repair::Revise { factor, may_improve: true } => search.effort.factor = factor.max(effort.factor),
        Repair::Restart if has_routes => search = search.warmed(effort),
        Repair::Extend | Repair::Revise { .. } | Repair::Restart => {}
    }
    search.run()?;
    Ok(search.best)
}

fn revise<'a>(
    mut search: Search<'a>,
    effort: Effort<'a>,
    may_improve: bool,
) -> Result<Timetable, NoSchedule> {
    let project = search.project;
    search.inserter.time(project, &mut search.best, false);
    let (makespan_before, is_kept) = (search.best.totals.makespan, search.is_fixed.clone());
    if may_improve {
        search.effort.factor *= BEFORE_REVISION;
    }
    let extension = search.run().map(|()| Outcome::of(&mut search));
    let is_new = |job: JobId| !is_kept[job] && search.best.has(project, job);
    let new_jobs = Vec::from_iter(JobId::all(project.jobs.len()).filter(|&job| is_new(job)));
    let is_free = !project.has_urgency && search.best.totals.makespan <= makespan_before;
    let is_whole = extension.as_ref().is_ok_and(|it| it.loss == Loss::default() && it.haste == 0);
    if is_whole && (!may_improve || is_free || new_jobs.is_empty()) {
        return Ok(search.best);
    }
    let mut search = search.warmed(effort);
    let revision = search.run().map(|()| Outcome::of(&mut search));
    let (extension, revision) = match (extension, revision) {
        (Ok(extension), Ok(revision)) => (extension, revision),
        (extension, revision) => return extension.or(revision).map(|it| it.timetable),
    };
    if revision.rank() != extension.rank() {
        return Ok(if revision.rank() < extension.rank() { revision } else { extension }.timetable);
    }
    if !may_improve || !revision.is_clearly_better(project, &extension) {
        return Ok(extension.timetable);
    }
    let limited = limited(project, [&extension.timetable, &revision.timetable], &new_jobs, effort);
    let best = limited.filter(|it| it.rank() <= extension.rank()).unwrap_or(revision);
    Ok(if best.is_clearly_better(project, &extension) { best } else { extension }.timetable)
}

/// A timetable that is on time, and what it is judged by.
struct Outcome {
    timetable: Timetable,
    loss: Loss,
    /// What the needed jobs and the final places lack of their margins.
    haste: Time,
}

impl Outcome {
    fn of(search: &mut Search<'_>) -> Outcome {
        let project = search.project;
        search.set_margins(Margins::of(project, &search.needed()));
        let haste = search.best.totals.haste;
        search.set_margins(None);
        let mut timetable = Timetable::default();
        timetable.adopt(&search.best);
        let could_fit = |job: &JobId| !project.jobs[*job].nodes.is_empty();
        let left_out =
            JobId::all(project.jobs.len()).filter(could_fit).filter(|&job| !timetable.has(project, job));
        Outcome { loss: project.problem.loss(left_out), haste, timetable }
    }

    /// Less is better.
    fn rank(&self) -> (f64, usize, Time, f64) {
        (self.loss.precedence, self.loss.required, self.haste, self.loss.reward)
    }

    fn is_clearly_better(&self, project: &Project<'_>, other: &Outcome) -> bool {
        let (own, other) = (self.timetable.totals, other.timetable.totals);
        let gain = if project.has_urgency {
            other.completion - own.completion
        } else {
            (other.makespan - own.makespan) as f64
        };
        gain > CLEAR_GAIN * other.makespan as f64
    }
}

/// The revision for the concerned robots, and the extension for the others. `None` if that makes no schedule.
fn limited<'a>(
    project: &'a Project<'a>,
    timetables: [&Timetable; 2],
    new_jobs: &[JobId],
    effort: Effort<'a>,
) -> Option<Outcome> {
    let [extension, revision] = timetables;
    let mut jobs = JobId::all(project.jobs.len());
    jobs.all(|job| extension.has(project, job) == revision.has(project, job)).then_some(())?;
    let is_revised = concerned_jobs(project, timetables, new_jobs);
    let mut seats = Vec::new();
    for (timetable, is_wanted) in [(extension, false), (revision, true)] {
        let own = of_timetable(timetable).into_iter();
        let own = own.filter(|&(node, _)| is_revised[project.nodes[node].job] == is_wanted);
        seats.extend(own.map(|(node, fit)| (timetable.slots[node].start, node, fit)));
    }
    seats.sort_by_key(|&(start, ..)| start);
    let mut search =
        Search::new(project, Kept::from_iter(seats.into_iter().map(|(_, node, fit)| (node, fit))), effort);
    for job in JobId::all(project.jobs.len()).filter(|&job| !revision.has(project, job)) {
        search.inserter.give_up(project, &mut search.best, job);
    }
    search.inserter.time(project, &mut search.best, false);
    search.aim().score(project, &search.best).is_feasible().then(|| Outcome::of(&mut search))
}

/// By job: whether a concerned robot has it in either timetable.
fn concerned_jobs(project: &Project<'_>, timetables: [&Timetable; 2], new_jobs: &[JobId]) -> Vec<bool> {
    let mut robots_of = vec![Vec::new(); project.jobs.len()];
    let mut jobs_of = vec![Vec::new(); project.robots()];
    for (node, fit) in
        timetables.into_iter().flat_map(of_timetable).filter(|(_, fit)| fit.agent < project.robots())
    {
        robots_of[project.nodes[node].job].push(fit.agent);
        jobs_of[fit.agent].push(project.nodes[node].job);
    }
    let (mut is_concerned, mut open) = (vec![false; project.jobs.len()], new_jobs.to_vec());
    while let Some(job) = open.pop() {
        if !std::mem::replace(&mut is_concerned[job], true) {
            for &robot in &robots_of[job] {
                open.append(&mut jobs_of[robot]);
            }
        }
    }
    is_concerned
}
