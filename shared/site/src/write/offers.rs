//! The objects on which each verb may be done, and how.

use std::collections::BTreeSet;

use super::Form;
use super::symbols::Symbols;
use crate::site::{Crowd, Job, Location, Site, Takes, Verb};

/// In a site with more pairs of a verb and an object, a verb applies only to the objects of its jobs.
const MOST_PAIRS: usize = 500_000;

pub(super) struct Offer<'a> {
    pub object: &'a str,
    pub takes: &'a Takes,
    pub by: Option<&'a Crowd>,
    pub wait: Option<f64>,
    pub earliest: Option<f64>,
    pub deadline: Option<f64>,
}

/// The verb's jobs, followed by the other objects of their types, so that "wash every panel" can include a panel
/// that has no washing job.
pub(super) fn offers<'a>(
    site: &'a Site,
    symbols: &Symbols,
    verb: &'a Verb,
    jobs: &[&'a Job],
    form: Option<&Form>,
) -> Vec<Offer<'a>> {
    let mut offers = Vec::from_iter(jobs.iter().map(|job| Offer {
        object: site.object_name(job.object),
        takes: &job.takes,
        by: job.by.as_ref(),
        wait: job.wait,
        earliest: job.earliest,
        deadline: job.deadline,
    }));
    let by = common(&offers, |offer| offer.by);
    let shared_takes = common(&offers, |offer| offer.takes);
    let takes = shared_takes.unwrap_or(&verb.takes);
    // Only a job shows that each robot that may do it has a duration.
    let has_durations = takes.otherwise.is_some() || by.is_some() && takes == offers[0].takes;
    if !has_durations || site.verbs.len() * site.objects.len() > MOST_PAIRS {
        return offers;
    }
    let by = by.unwrap_or(verb.by.as_ref());
    let own = BTreeSet::from_iter(jobs.iter().map(|job| job.object));
    let types = BTreeSet::from_iter(own.iter().map(|&object| &symbols.objects[object]));
    // In the world of a run, nothing keeps such a verb from the site's other objects.
    let is_for_all = verb.stations.is_empty() && shared_takes.is_some();
    let declared = form.filter(|form| form.is_general && is_for_all).map_or(0, |form| form.declared);
    for (index, object) in site.objects.iter().enumerate() {
        let needs_station = object.location == Location::Station;
        let is_alike = index < declared || types.contains(&symbols.objects[index]);
        let is_jobless = form.is_some_and(|form| index >= form.first_jobless);
        if !own.contains(&index)
            && verb.is_carry() == matches!(object.location, Location::Carried { .. })
            && (is_jobless || is_alike && needs_station != verb.stations.is_empty())
        {
            let wait = verb.wait.filter(|_| !verb.after.is_empty());
            offers.push(Offer {
                object: &object.label.name,
                takes,
                by,
                wait,
                earliest: None,
                deadline: None,
            });
        }
    }
    offers
}

/// A property in which all offers agree.
pub(super) fn common<'a, T: PartialEq>(
    offers: &[Offer<'a>],
    property: impl Fn(&Offer<'a>) -> T,
) -> Option<T> {
    let first = property(offers.first()?);
    offers.iter().all(|offer| property(offer) == first).then_some(first)
}
