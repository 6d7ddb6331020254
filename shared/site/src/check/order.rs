//! Checks that the order of the jobs has no cycle, and leaves time for each deadline.

use std::collections::BTreeMap;

use lamma_world::WorldError;

use crate::error::{Result, list};
use crate::site::Site;

/// The error that a sum of durations may have.
const ROUNDING: f64 = 1e-6;

/// A job's earliest start and end, if robots needed no time to travel.
pub(crate) struct Span {
    pub job: usize,
    pub start: f64,
    pub end: f64,
}

/// The jobs, each after its predecessors and its finder.
pub(crate) fn check(site: &mut Site) -> Result<Vec<Span>> {
    let after = site.predecessors();
    // A verb's `wait` concerns only its jobs that have predecessors.
    for (job, firsts) in site.jobs.iter_mut().zip(&after) {
        job.wait = job.wait.filter(|_| !firsts.is_empty());
    }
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
    let mut ends = vec![0.0; site.jobs.len()];
    let mut spans = Vec::new();
    while let Some(index) = ready.pop() {
        let job = &site.jobs[index];
        let ready_at = after[index].iter().map(|&first| ends[first] + job.wait.unwrap_or(0.0));
        let start = ready_at.fold(job.earliest.unwrap_or(0.0), f64::max);
        let takes = if job.is_instant() { 0.0 } else { job.takes.shortest() };
        ends[index] = start + takes * f64::from(site.steps_of(job));
        if let Some(deadline) = job.deadline.filter(|deadline| *deadline < ends[index] - ROUNDING) {
            return Err(job.label.at.error(format!(
                "job `{}` cannot end before its deadline of {deadline} s: it starts at {start} s at the earliest, and \
                 ends at {} s. Set a later `deadline`",
                job.label.text, ends[index]
            )));
        }
        spans.push(Span { job: index, start, end: ends[index] });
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
    Ok(spans)
}

/// Refuses a verb's `wait` that concerns none of its jobs.
pub(super) fn check_waits(site: &Site) -> Result<()> {
    let mut is_ordered = BTreeMap::new();
    for (job, firsts) in site.jobs.iter().zip(site.predecessors()) {
        *is_ordered.entry(job.verb).or_insert(false) |= !firsts.is_empty();
    }
    let mut unordered = is_ordered.into_iter().filter(|(_, is_ordered)| !is_ordered);
    match unordered.find(|&(verb, _)| site.verbs[verb].wait.is_some()) {
        Some((verb, _)) => Err(site.verbs[verb].label.at.error(format!(
            "`wait` counts from the end of earlier jobs, but no job of `{}` comes after another: add `after` to the \
             verb or to its jobs",
            site.verbs[verb].label.text
        ))),
        None => Ok(()),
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
