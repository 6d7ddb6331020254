//! Plans have a gap between steps that depend on each other. Deadlines and shifts are extended by these gaps, so that round
//! numbers fit: eight jobs of an hour fill a shift of eight hours.
//!
//! Work could use an extension just as well as gaps do. So it stays below the *grain*, of which all the site's times are
//! multiples, or else below what the rounding of distances changes anyway.

use std::collections::{BTreeMap, BTreeSet};

use super::order::Span;
use crate::moves::Network;
use crate::site::{Job, Site};

/// Gaps in a second. Times are counted in gaps here.
const PER_SECOND: f64 = 1000.0;
/// The extension on a site without a grain. It is less than a centimetre takes at 1 m/s.
const FEW_GAPS: u64 = 9;
/// The same in seconds, for a site whose jobs are not known yet.
pub(crate) const SMALL_ALLOWANCE: f64 = FEW_GAPS as f64 / PER_SECOND;
/// The most steps that a job adds to its own, without its moves: a wait, a change of tools and a recharge.
const FURTHER_STEPS: u64 = 3;

fn gaps(seconds: f64) -> u64 {
    (seconds * PER_SECOND).round() as u64
}

fn extended(time: f64, by: u64) -> f64 {
    (gaps(time) + by) as f64 / PER_SECOND
}

fn gcd(a: u64, b: u64) -> u64 {
    if b == 0 { a } else { gcd(b, a % b) }
}

pub(super) fn allow_for(site: &mut Site, network: &Network, spans: Vec<Span>) {
    let shift_ends = site.robots.iter().filter_map(|robot| Some(robot.shift?[1]));
    let Some(last) = site.jobs.iter().filter_map(|job| job.deadline).chain(shift_ends).reduce(f64::max)
    else {
        return;
    };
    let durations = durations(site, network);
    let grain = durations.iter().copied().chain(moments(site).map(gaps)).fold(0, gcd);
    let fitting = gaps(last) / durations.first().map_or(1, |shortest| (*shortest).max(1));
    let common = most_steps(site, network).min(fitting).min(grain.saturating_sub(1).max(FEW_GAPS));
    let appointments = ends_of_appointments(site, spans);
    for (job, end) in site.jobs.iter_mut().zip(appointments) {
        job.deadline = job.deadline.map(|time| extended(time, common.max(end.saturating_sub(gaps(time)))));
    }
    let stints = stints(site);
    for [start, end] in site.robots.iter_mut().filter_map(|robot| robot.shift.as_mut()) {
        let length = gaps(*end) - gaps(*start);
        *end = extended(*end, stints.iter().map(|stint| stint.gaps_in(length)).fold(common, u64::max));
    }
    site.gap_allowance = common as f64 / PER_SECOND;
}

/// Of every step that a plan can have.
fn durations(site: &Site, network: &Network) -> BTreeSet<u64> {
    let mut all = BTreeSet::new();
    for job in &site.jobs {
        all.extend(job.takes.all().chain(job.wait).map(gaps));
    }
    all.extend(site.tools.iter().map(|tool| gaps(tool.takes)));
    all.extend(site.team().filter_map(|(_, kind)| Some(gaps(kind.battery?.recharge))));
    for (speed, flies) in BTreeSet::from_iter(site.team().map(|(_, kind)| (kind.speed.to_bits(), kind.flies)))
    {
        let lanes = network.moves(flies).into_iter().flat_map(|moves| &moves.lanes);
        all.extend(lanes.map(|lane| gaps(lane.length / f64::from_bits(speed))));
    }
    all
}

/// When windows and shifts begin and end.
fn moments(site: &Site) -> impl Iterator<Item = f64> {
    let windows = site.jobs.iter().flat_map(|job| [job.earliest, job.deadline]).flatten();
    windows.chain(site.robots.iter().filter_map(|robot| robot.shift).flatten())
}

/// The most steps that follow each other in a plan.
fn most_steps(site: &Site, network: &Network) -> u64 {
    let is_direct =
        [false, true].into_iter().filter_map(|flies| network.moves(flies)).all(|it| it.is_complete);
    let way = if is_direct { 1 } else { site.places.len() as u64 };
    let has_extras =
        |job: &Job| job.wait.is_some() || site.verbs[job.verb].tool.is_some() || !site.chargers.is_empty();
    let mut steps = way;
    for job in &site.jobs {
        steps += (u64::from(site.steps_of(job)) + FURTHER_STEPS * u64::from(has_extras(job))) * (1 + way);
    }
    steps
}

/// By job: its earliest end, with the gaps between the appointments that lead up to it without a break.
fn ends_of_appointments(site: &Site, mut spans: Vec<Span>) -> Vec<u64> {
    spans.sort_by(|a, b| a.start.total_cmp(&b.start).then((a.end > a.start).cmp(&(b.end > b.start))));
    // For each time: the most gaps before a job that starts then.
    let mut gaps_before = BTreeMap::new();
    let mut ends = vec![0; site.jobs.len()];
    for Span { job, start, end } in spans {
        let mut count: u64 = gaps_before.get(&gaps(start)).copied().unwrap_or(0);
        if site.jobs[job].is_instant() {
            count += u64::from(site.steps_of(&site.jobs[job]));
        }
        let after = gaps_before.entry(gaps(end)).or_default();
        *after = (count + 1).max(*after);
        ends[job] = gaps(end) + count;
    }
    ends
}

/// The jobs at one place, which a robot can do without a move between them.
#[derive(Default)]
struct Stint {
    jobs: u64,
    work: u64,
    shortest: u64,
    grain: u64,
}

impl Stint {
    /// The gaps between these jobs, if they can fill a shift of this length exactly.
    fn gaps_in(&self, length: u64) -> u64 {
        let can_fill = self.work >= length && length.is_multiple_of(self.grain);
        if can_fill { self.jobs.min(length / self.shortest).min(self.grain - 1) } else { 0 }
    }
}

fn stints(site: &Site) -> Vec<Stint> {
    let mut by_place: BTreeMap<usize, Stint> = BTreeMap::new();
    for job in site.jobs.iter().filter(|job| site.steps_of(job) == 1) {
        for place in site.places_of(job) {
            let stint = by_place.entry(place).or_insert(Stint { shortest: u64::MAX, ..Stint::default() });
            stint.jobs += 1;
            stint.work += gaps(job.takes.longest());
            stint.shortest = stint.shortest.min(gaps(job.takes.shortest()));
            stint.grain = job.takes.all().map(gaps).fold(stint.grain, gcd);
        }
    }
    by_place.into_values().collect()
}
