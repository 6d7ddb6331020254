//! Checks that the order of the jobs has no cycle, and leaves time for each deadline.

use std::collections::BTreeMap;

use lamma_world::WorldError;

use crate::error::{Result, list};
use crate::site::{Location, Site};

pub(super) fn check(site: &Site) -> Result<()> {
    let before = site.predecessors();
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
    while let Some(index) = ready.pop() {
        let job = &site.jobs[index];
        let start =
            before[index].iter().map(|&first| ends[first]).fold(job.earliest.unwrap_or(0.0), f64::max);
        let is_carried = matches!(site.objects[job.object].location, Location::Carried { .. });
        ends[index] = start + if is_carried { 2.0 * job.takes } else { job.takes };
        if let Some(deadline) = job.deadline.filter(|deadline| *deadline <= ends[index]) {
            return Err(job.label.at.error(format!(
                "job `{}` cannot end before its deadline of {deadline} s: it starts at {start} s at the earliest, and \
                 ends at {} s. Set a later `deadline`",
                job.label.text, ends[index]
            )));
        }
        for &next in &successors[index] {
            waiting[next] -= 1;
            if waiting[next] == 0 {
                ready.push(next);
            }
        }
    }
    match waiting.iter().position(|count| *count > 0) {
        Some(stuck) => Err(cycle(site, &before, &waiting, stuck)),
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
    let names = list(path[position[&job]..].iter().map(|&job| site.jobs[job].label.text.as_str()));
    site.jobs[job]
        .label
        .at
        .error(format!("`after` forms a cycle through {names}: remove one `after` in [jobs] or [work]"))
}
