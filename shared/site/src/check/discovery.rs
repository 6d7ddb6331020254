//! A job that comes after a hidden job is hidden too. Otherwise the team would learn of the first from the second.

use std::collections::BTreeSet;

use crate::error::Result;
use crate::site::Site;

/// Gives each such job the finder that ends last. `sorted` has each job after its predecessors and its finder.
pub(super) fn hide_dependants(site: &mut Site, sorted: &[usize]) -> Result<()> {
    let before = site.predecessors();
    for &job in sorted {
        for &first in &before[job] {
            let Some(finder) = site.jobs[first].found_by else { continue };
            match site.jobs[job].found_by {
                Some(own) if follows(site, &before, own, finder) => {}
                Some(own) if !follows(site, &before, finder, own) => {
                    let [name, first, finder, own] =
                        [job, first, finder, own].map(|it| &site.jobs[it].label.text);
                    return Err(site.jobs[job].label.at.error(format!(
                        "job `{name}` comes after `{first}`, which `{finder}` finds, but `{own}` may reveal it sooner: put \
                         one of these two finders `after` the other"
                    )));
                }
                _ => site.jobs[job].found_by = Some(finder),
            }
        }
    }
    Ok(())
}

/// Whether a job is the other one, or cannot end before it.
fn follows(site: &Site, before: &[Vec<usize>], job: usize, other: usize) -> bool {
    let (mut open, mut seen) = (vec![job], BTreeSet::new());
    while let Some(job) = open.pop() {
        if job == other {
            return true;
        }
        open.extend(
            before[job].iter().copied().chain(site.jobs[job].found_by).filter(|&first| seen.insert(first)),
        );
    }
    false
}
