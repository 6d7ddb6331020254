//! Finds the skills that no job needs. A robot whose skill is misspelt would stay idle without a word.

use std::collections::BTreeSet;

use indexmap::IndexMap;

use super::table::Table;
use crate::error::{Result, list};
use crate::names::Label;
use crate::site::{CARRY, Site};

/// The most skills that get a note of their own.
const MOST_NOTES: usize = 12;

pub(super) fn comma_advice(key: &str, skill: &Label) -> String {
    let parts = Vec::from_iter(skill.text.split(',').map(str::trim).filter(|part| !part.is_empty()));
    format!(
        "`{key}` has `{}`, which would be a single skill: write `{}`, with semicolons between the skills",
        skill.text,
        parts.join(";")
    )
}

/// The notes on unused skills. One that lists a needed skill between commas is refused.
pub(super) fn check(site: &Site, kinds: &Table) -> Result<Vec<String>> {
    let mut verbs = BTreeSet::from_iter(site.jobs.iter().map(|job| job.verb));
    verbs.extend((0..site.verbs.len()).filter(|_| site.jobs.is_empty()));
    let needed = BTreeSet::from_iter(verbs.iter().flat_map(|&verb| &site.verbs[verb].crew));
    let staffed = BTreeSet::from_iter(site.robots.iter().map(|robot| robot.kind));
    let mut notes = Vec::new();
    // Each unused skill with the kinds that have it.
    let mut unused: IndexMap<String, (String, Vec<&str>)> = IndexMap::new();
    for (index, (kind, row)) in kinds.iter().enumerate().filter(|(index, _)| staffed.contains(index)) {
        for skill in row.names("skills")? {
            let is_needed = |part: &str| Label::new(part, &skill.at).is_ok_and(|it| needed.contains(&it.key));
            if skill.text.contains(',') && skill.text.split(',').any(is_needed) {
                return Err(row.error_at(&skill.at, comma_advice("skills", &skill)));
            }
            if !needed.contains(&skill.key) {
                unused.entry(skill.key).or_insert((skill.text, Vec::new())).1.push(&kind.text);
            } else if skill.key == CARRY && site.kinds[index].payload == 0.0 {
                notes.push(format!(
                    "the kind `{}` has the skill `carry`, but no `payload`, so it carries nothing",
                    kind.text
                ));
            }
        }
    }
    let mut ranked = Vec::new();
    for (key, (text, owners)) in &unused {
        let others = needed.iter().filter(|skill| skill.as_str() != CARRY);
        let similarities = others.map(|skill| (strsim::normalized_damerau_levenshtein(key, skill), *skill));
        ranked.push((similarities.max_by(|a, b| a.0.total_cmp(&b.0)), text, owners));
    }
    // The likely misspellings come first.
    ranked.sort_by(|a, b| b.0.map_or(0.0, |it| it.0).total_cmp(&a.0.map_or(0.0, |it| it.0)));
    for (nearest, text, owners) in ranked.iter().take(MOST_NOTES) {
        let hint = nearest.map(|(_, skill)| format!("; the nearest needed skill is `{skill}`"));
        let owners = list(owners.iter().copied());
        notes.push(format!("no job needs the skill `{text}` of {owners}{}", hint.unwrap_or_default()));
    }
    if ranked.len() > MOST_NOTES {
        let rest = list(ranked[MOST_NOTES..].iter().map(|(_, text, _)| text.as_str()));
        notes.push(format!("no job needs the skills {rest} either"));
    }
    Ok(notes)
}
