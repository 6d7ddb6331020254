//! Checks that the order of the jobs has no cycle, and leaves time for each deadline.

use std::collections::BTreeMap;

use lamma_world::WorldError;

use crate::error::{Result, list};
use crate::site::{Job, Location, SHORTEST_STEP, Site};

/// The time between two steps of a plan that depend on each other.
const GAP: f64 = 0.001;
/// The error that a sum of durations may have.
const ROUNDING: f64 = 1e-6;

/// The jobs, each after its predecessors and its finder.
pub(super) fn check(site: &mut Site) -> Result<Vec<usize>> {
    let after = site.predecessors();
    let mut before = after.clone();
    for (firsts, job) in before.iter_mut().zip(&site.jobs) {
        firsts.extend(job.found_by);
    }
    let mut successors = vec![Vec::new(); site.jobs.len()];
    for (job, firsts) in before.iter().enumerate() {
        for &first in firsts {
            successors[first].push(job);
        }
    }
    let mut waiting = Vec::from_iter(before.iter().map(Vec::len));
    let mut ready = Vec::from_iter((0..site.jobs.len()).filter(|&job| waiting[job] == 0));
    // The earliest end of each job, if robots needed no time to travel.
    let mut ends = vec![0.0; site.jobs.len()];
    let (mut sorted, mut spans) = (Vec::new(), Vec::new());
    while let Some(index) = ready.pop() {
        sorted.push(index);
        let job = &site.jobs[index];
        let start = after[index].iter().map(|&first| ends[first]).fold(job.earliest.unwrap_or(0.0), f64::max);
        let takes = if is_instant(job) { 0.0 } else { job.takes.shortest() };
        ends[index] = start + takes * f64::from(steps(site, job));
        if let Some(deadline) = job.deadline.filter(|deadline| *deadline < ends[index] - ROUNDING) {
            return Err(job.label.at.error(format!(
                "job `{}` cannot end before its deadline of {deadline} s: it starts at {start} s at the earliest, and \
                 ends at {} s. Set a later `deadline`",
                job.label.text, ends[index]
            )));
        }
        spans.push((start, ends[index], index));
        for &next in &successors[index] {
            waiting[next] -= 1;
            if waiting[next] == 0 {
                ready.push(next);
            }
        }
    }
    if let Some(stuck) = waiting.iter().position(|count| *count > 0) {
        return Err(cycle(site, &before, &waiting, stuck));
    }
    leave_room_for_gaps(site, spans);
    Ok(sorted)
}

/// Whether the job has a duration of 0, so that it fits into any window.
fn is_instant(job: &Job) -> bool {
    job.takes.shortest() <= SHORTEST_STEP
}

fn steps(site: &Site, job: &Job) -> u32 {
    if matches!(site.objects[job.object].location, Location::Carried { .. }) { 2 } else { 1 }
}

/// Appointments that follow each other without a break would be impossible, since plans have a gap between such steps. Their
/// deadlines move by these gaps. `spans` has the earliest start and end of each job.
fn leave_room_for_gaps(site: &mut Site, mut spans: Vec<(f64, f64, usize)>) {
    let ticks = |time: f64| (time / GAP).round() as u64;
    spans.sort_by(|a, b| a.0.total_cmp(&b.0).then((a.1 > a.0).cmp(&(b.1 > b.0))));
    // For each time: the most gaps before a job that starts then.
    let mut gaps_before = BTreeMap::new();
    for (start, end, job) in spans {
        let mut gaps: u64 = gaps_before.get(&ticks(start)).copied().unwrap_or(0);
        if is_instant(&site.jobs[job]) {
            gaps += ticks(SHORTEST_STEP * f64::from(steps(site, &site.jobs[job])));
        }
        let after = gaps_before.entry(ticks(end)).or_default();
        *after = (gaps + 1).max(*after);
        let needed = ticks(end) + gaps;
        if let Some(deadline) = site.jobs[job].deadline.as_mut().filter(|it| ticks(**it) < needed) {
            *deadline = needed as f64 / GAP.recip();
        }
    }
}

/// Follows waiting predecessors from a job that never became ready, until one repeats.
fn cycle(site: &Site, before: &[Vec<usize>], waiting: &[usize], mut job: usize) -> WorldError {
    let (mut path, mut position) = (Vec::new(), BTreeMap::new());
    while !position.contains_key(&job) {
        position.insert(job, path.len());
        path.push(job);
        job = before[job].iter().copied().find(|&first| waiting[first] > 0).unwrap_or(job);
    }
    let members = &path[position[&job]..];
    let names = list(members.iter().map(|&job| site.jobs[job].label.text.as_str()));
    let mut links = members.iter().zip(members.iter().cycle().skip(1));
    site.jobs[job].label.at.error(if links.any(|(&job, &first)| site.jobs[job].found_by == Some(first)) {
        format!("`found_by` forms a cycle through {names}, so none can be the first: remove a `found_by` or an `after`")
    } else {
        format!("`after` forms a cycle through {names}: remove one `after` in [jobs] or [work]")
    })
}
