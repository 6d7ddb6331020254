//! Writes `world.toml`: what PDDL cannot say about a site.

use std::fmt::Write;

use toml::Value;

use super::Form;
use super::goal::final_place;
use super::symbols::Symbols;
use super::work::{ON_LOST, result};
use crate::moves::{Network, points};
use crate::names::Label;
use crate::site::Site;

/// `objects` are the labels of the world's objects.
pub(super) fn settings<'a>(
    site: &'a Site,
    network: &Network,
    symbols: &Symbols,
    form: Option<&Form>,
    objects: impl Iterator<Item = &'a Label>,
) -> String {
    let mut text = String::from("version = 1\nagent_types = [\"robot\"]\ntime_unit = \"1s\"\n");
    let is_written =
        Vec::from_iter(site.jobs_by_verb().iter().map(|jobs| form.is_some() || !jobs.is_empty()));
    let is_general = form.is_some_and(|form| form.is_general);
    if site.verbs.iter().zip(&is_written).any(|(verb, is_written)| verb.is_carry() && *is_written) {
        let _ = writeln!(text, "on_lost = \"{ON_LOST}\"");
    }
    if is_general {
        text.push_str("is_amendable = true\n");
    }
    if is_general || site.jobs.iter().any(|job| job.deadline.is_some()) {
        let _ = writeln!(text, "gap_allowance = {:?}", site.gap_allowance);
    }
    if network.has_detours() {
        text.push_str("has_detours = true\n");
    }
    if !site.left_out.is_empty() {
        let _ = writeln!(text, "left_out = {}", Value::from(site.left_out.clone()));
    }
    let mut labels = Vec::from_iter(objects.map(|label| (&label.name, &label.text)));
    labels.extend(symbols.kinds.iter().map(|(&kind, name)| (name, &site.kinds[kind].label.text)));
    labels.extend(symbols.respelled.iter().map(|(name, written)| (name, written)));
    let mut phrases = Vec::new();
    for (index, verb) in site.verbs.iter().enumerate().filter(|(index, _)| is_written[*index]) {
        let mut words = Vec::from_iter(&verb.also);
        let (predicate, slots) = if verb.is_carry() {
            (symbols.own("item-at"), "{0} to {1}")
        } else {
            labels.push((&verb.label.name, &verb.label.text));
            if !verb.label.text.eq_ignore_ascii_case(&verb.label.name)
                && !verb.label.text.contains(['{', '}'])
            {
                words.push(&verb.label.text);
            }
            (symbols.done[index].as_str(), "{0}")
        };
        if !words.is_empty() {
            let words = Vec::from_iter(words.iter().map(|word| format!("{word} {slots}")));
            phrases.push(format!("{predicate} = {}", Value::from(words)));
        }
    }
    let labels = labels.into_iter().filter(|(name, written)| name != written);
    table(
        &mut text,
        "labels",
        labels.map(|(name, written)| format!("{name} = {}", Value::from(written.as_str()))),
    );
    table(&mut text, "phrases", phrases);
    let ends = site.robots.iter().filter_map(|robot| {
        final_place(site, robot)
            .map(|fact| format!("{} = \"{}\"", robot.label.name, symbols.with_own_names(fact)))
    });
    table(&mut text, "final_places", ends);
    let hidden = site.jobs.iter().filter_map(|job| {
        let [job, finder] =
            [job, &site.jobs[job.found_by?]].map(|job| symbols.with_own_names(result(site, symbols, job)));
        Some(format!("\"{job}\" = \"{finder}\""))
    });
    table(&mut text, "found_by", hidden);
    let fact = |job| symbols.with_own_names(result(site, symbols, job));
    let ranked = site.jobs.iter().filter(|job| job.priority != 0);
    table(&mut text, "priority", ranked.map(|job| format!("\"{}\" = {}", fact(job), job.priority)));
    table(
        &mut text,
        "due",
        site.jobs.iter().filter_map(|job| Some(format!("\"{}\" = {:?}", fact(job), job.due?))),
    );
    let places = site.places.iter().zip(points(site));
    let positions = places.filter_map(|(place, point)| Some(format!("{} = {:?}", place.label.name, point?)));
    table(&mut text, "positions", positions);
    text
}

/// Appends a table, unless it has no lines.
fn table(text: &mut String, name: &str, lines: impl IntoIterator<Item = String>) {
    for (index, line) in lines.into_iter().enumerate() {
        if index == 0 {
            let _ = writeln!(text, "\n[{name}]");
        }
        let _ = writeln!(text, "{line}");
    }
}
