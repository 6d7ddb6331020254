//! Reads `[work]`, and adds the verbs that only jobs name.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;
use lamma_pddl::Name;
use lamma_pddl::suggest::nearest;

use super::row::Row;
use super::skills::comma_advice;
use super::staff::Staff;
use super::table::{Table, WORK};
use crate::error::Result;
use crate::names::{Label, participle};
use crate::site::{BUILT_IN, CARRY, Job, Takes, Verb};

const LARGEST_CREW: usize = 8;
const MOST_NEEDS: usize = 4;
/// The default time to load or to unload, in seconds.
const HANDLING: f64 = 5.0;

pub(super) struct Verbs {
    verbs: IndexMap<String, Verb>,
    /// The number of verbs that have a row in `[work]`. They come first.
    listed: usize,
}

impl Verbs {
    pub fn read(work: &Table, tools: &Table, places: &Table, staff: &mut Staff<'_>) -> Result<Verbs> {
        let mut verbs = IndexMap::new();
        for (label, row) in work.iter() {
            verbs.insert(label.key.clone(), read_verb(label, row, work, tools, places, staff)?);
        }
        Ok(Verbs { listed: verbs.len(), verbs })
    }

    /// Those of a site that has been checked.
    pub fn known(verbs: &[Verb]) -> Verbs {
        let verbs = IndexMap::from_iter(verbs.iter().map(|verb| (verb.label.key.clone(), verb.clone())));
        Verbs { listed: verbs.len(), verbs }
    }

    pub(crate) fn get(&self, index: usize) -> &Verb {
        &self.verbs[index]
    }

    /// The index of a job's verb, which need not have a row in `[work]`.
    pub(crate) fn index_of(&mut self, label: &Label) -> Result<usize> {
        if let Some(index) = self.verbs.get_index_of(&label.key) {
            if index >= self.listed {
                label.check_spelling(&self.get(index).label, "verb")?;
            }
            return Ok(index);
        }
        if self.verbs.len() == WORK.most_rows {
            return Err(label.at.error(format!("a site can have at most {} verbs", WORK.most_rows)));
        }
        Ok(self.verbs.insert_full(label.key.clone(), plain_verb(label)?).0)
    }

    /// The verb in `[work]` that a verb without a row may be a misspelling of.
    pub(crate) fn similar_listed(&self, index: usize) -> Option<&Verb> {
        let listed = Vec::from_iter(self.verbs.keys().take(self.listed).map(Name::new));
        let similar = nearest(&self.verbs[index].label.key, &listed).filter(|_| index >= self.listed)?;
        self.verbs.get(similar.as_str())
    }

    pub(crate) fn finish(self, jobs: &[Job]) -> Result<Vec<Verb>> {
        let used = BTreeSet::from_iter(jobs.iter().map(|job| job.verb));
        let mut by_result: BTreeMap<&str, &Label> = BTreeMap::new();
        for (index, verb) in self.verbs.values().enumerate() {
            // With a misspelt verb in [work], the jobs would silently lose their order, crew or tool.
            if let Some(similar) = self.similar_listed(index)
                && !used.iter().any(|used| self.get(*used).label.key == similar.label.key)
            {
                let (listed, meant) = (&similar.label.text, &verb.label.text);
                return Err(similar
                    .label
                    .at
                    .error(format!("no job has the verb `{listed}`; did you mean `{meant}`?")));
            }
            if let Some(other) = by_result.insert(&verb.done, &verb.label) {
                return Err(verb.label.at.error(format!(
                    "the verbs `{}` and `{}` both have the result `{}`: give one of them another `done` in [work]",
                    other.text, verb.label.text, verb.done
                )));
            }
        }
        Ok(self.verbs.into_values().collect())
    }
}

pub(crate) fn plain_verb(label: &Label) -> Result<Verb> {
    let Label { text, key, at, .. } = label;
    if BUILT_IN.contains(&key.as_str()) {
        return Err(at.error(format!(
            "`{text}` cannot be a job's verb, because lamma adds such steps by itself: use `carry` to move an \
             object, `end` to send a robot to a place, or another verb"
        )));
    }
    Ok(Verb {
        label: label.clone(),
        done: participle(key),
        takes: if key == CARRY { Takes::always(HANDLING) } else { Takes::default() },
        by: None,
        after: Vec::new(),
        wait: None,
        crew: vec![key.clone()],
        shares_robots: false,
        tool: None,
        stations: Vec::new(),
        also: Vec::new(),
    })
}

fn read_verb(
    label: &Label,
    row: &Row,
    work: &Table,
    tools: &Table,
    places: &Table,
    staff: &mut Staff<'_>,
) -> Result<Verb> {
    let mut verb = plain_verb(label)?;
    if label.text.contains(char::is_whitespace) {
        return Err(row.error(format!("a verb is one word: write `{}`", label.key)));
    }
    if let Some(key) =
        row.first_of(&["after", "crew", "needs", "tool", "stations", "done"]).filter(|_| verb.is_carry())
    {
        return Err(
            row.error(format!("`carry` accepts only `takes`, `wait`, `by` and `also`: remove `{key}`"))
        );
    }
    if row.names("after")?.iter().any(|first| first.key == CARRY) {
        return Err(row.error(
            "an object is either carried or worked on, so `after` cannot name `carry`; to wait for a delivery, give \
             the job an `after` such as \"carry fuse1\"",
        ));
    }
    verb.takes = staff.takes(row, &verb.takes)?;
    verb.by = staff.by(row)?;
    verb.after = work.find_all(row, "after")?;
    verb.wait = row.positive_or_zero("wait")?;
    verb.tool = tools.find_key(row, "tool")?;
    verb.stations = places.find_all(row, "stations")?;
    for word in row.names("also")? {
        if word.text.contains(['{', '}']) {
            return Err(row.error(format!("`also` lists words without braces: correct `{}`", word.text)));
        }
        verb.also.extend(word.text.split(',').map(str::trim).filter(|it| !it.is_empty()).map(String::from));
    }
    if let Some(done) = row.name("done")? {
        verb.done = done.key;
    }
    read_crew(row, &mut verb)?;
    Ok(verb)
}

/// Reads `crew` or `needs`.
fn read_crew(row: &Row, verb: &mut Verb) -> Result<()> {
    verb.shares_robots = row.get("needs").is_some();
    if verb.shares_robots && row.get("crew").is_some() {
        return Err(row.error(
            "give `crew` for a different robot for each skill, or `needs` if one robot may cover several, but not both",
        ));
    }
    let own = if verb.shares_robots { "needs" } else { "crew" };
    let skills = row.names(own)?;
    if let Some(skill) = skills.iter().find(|skill| skill.text.contains(',')) {
        return Err(row.error_at(&skill.at, comma_advice(own, skill)));
    }
    let skills = Vec::from_iter(skills.into_iter().map(|skill| skill.key));
    if skills.len() > LARGEST_CREW && !verb.shares_robots {
        return Err(row.error(format!("a crew can have at most {LARGEST_CREW} robots")));
    }
    if verb.shares_robots && (skills.len() > MOST_NEEDS || BTreeSet::from_iter(&skills).len() < skills.len())
    {
        return Err(row.error(format!(
            "`needs` lists up to {MOST_NEEDS} different skills: use `crew` for more, or for two robots with one skill"
        )));
    }
    if let Some(key) = row.first_of(&["tool", "stations"]).filter(|_| skills.len() > 1) {
        return Err(row.error(format!("a crew cannot use a tool or a station: remove `{own}` or `{key}`")));
    }
    if !skills.is_empty() {
        verb.crew = skills;
    }
    Ok(())
}
