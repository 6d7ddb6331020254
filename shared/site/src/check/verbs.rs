//! Reads `[work]`, and adds the verbs that only jobs name.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;
use lamma_pddl::Name;
use lamma_pddl::suggest::nearest;

use super::row::Row;
use super::table::{Table, WORK};
use crate::error::Result;
use crate::names::{Label, is_reserved, participle};
use crate::site::{CARRY, Job, Verb};

const LARGEST_CREW: usize = 8;
/// The default time to load or to unload, in seconds.
const HANDLING: f64 = 5.0;
/// The actions that lamma adds by itself.
const BUILT_IN: [&str; 7] = ["drive", "fly", "recharge", "change-tool", "pick-up", "put-down", "drop-load"];

pub(super) struct Verbs {
    verbs: IndexMap<String, Verb>,
    /// The number of verbs that have a row in `[work]`. They come first.
    listed: usize,
}

impl Verbs {
    pub fn read(work: &Table, tools: &Table, places: &Table) -> Result<Verbs> {
        let mut verbs = IndexMap::new();
        for (label, row) in work.iter() {
            verbs.insert(label.name.clone(), read_verb(label, row, work, tools, places)?);
        }
        Ok(Verbs { listed: verbs.len(), verbs })
    }

    pub(crate) fn get(&self, index: usize) -> &Verb {
        &self.verbs[index]
    }

    /// The index of a job's verb, which need not have a row in `[work]`.
    pub(crate) fn index_of(&mut self, label: &Label) -> Result<usize> {
        if let Some(index) = self.verbs.get_index_of(&label.name) {
            return Ok(index);
        }
        if self.verbs.len() == WORK.most_rows {
            return Err(label.at.error(format!("a site can have at most {} verbs", WORK.most_rows)));
        }
        Ok(self.verbs.insert_full(label.name.clone(), plain_verb(label)?).0)
    }

    /// The verb in `[work]` that a verb without a row may be a misspelling of.
    pub(crate) fn similar_listed(&self, index: usize) -> Option<&Verb> {
        let listed = Vec::from_iter(self.verbs.keys().take(self.listed).map(Name::new));
        let similar = nearest(&self.verbs[index].label.name, &listed).filter(|_| index >= self.listed)?;
        self.verbs.get(similar.as_str())
    }

    pub(crate) fn finish(self, jobs: &[Job]) -> Result<Vec<Verb>> {
        let used = BTreeSet::from_iter(jobs.iter().map(|job| job.verb));
        let mut by_result: BTreeMap<&str, &Label> = BTreeMap::new();
        for (index, verb) in self.verbs.values().enumerate() {
            // With a misspelt verb in [work], the jobs would silently lose their order, crew or tool.
            if let Some(similar) = self.similar_listed(index)
                && !used.iter().any(|used| self.get(*used).label.name == similar.label.name)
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

fn plain_verb(label: &Label) -> Result<Verb> {
    let Label { text, name, at } = label;
    if BUILT_IN.contains(&name.as_str()) {
        return Err(at.error(format!(
            "`{text}` cannot be a job's verb, because lamma adds such steps by itself: use `carry` to move an \
             object, `end` to send a robot to a place, or another verb"
        )));
    }
    if is_reserved(name) && !["place", "ground"].contains(&name.as_str()) {
        return Err(at.error(format!("the verb `{text}` is a reserved word: choose another verb")));
    }
    Ok(Verb {
        label: label.clone(),
        done: participle(name),
        takes: (name == CARRY).then_some(HANDLING),
        after: Vec::new(),
        crew: vec![name.clone()],
        tool: None,
        stations: Vec::new(),
    })
}

fn read_verb(label: &Label, row: &Row, work: &Table, tools: &Table, places: &Table) -> Result<Verb> {
    let mut verb = plain_verb(label)?;
    if label.text.contains(char::is_whitespace) {
        return Err(row.error(format!("a verb is one word: write `{}`", label.name)));
    }
    if let Some(key) =
        row.first_of(&["after", "crew", "tool", "stations", "done"]).filter(|_| verb.is_carry())
    {
        return Err(row.error(format!("`carry` accepts only `takes`: remove `{key}`")));
    }
    if row.names("after")?.iter().any(|first| first.name == CARRY) {
        return Err(row.error(
            "an object is either carried or worked on, so `after` cannot name `carry`; to wait for a delivery, give \
             the job an `after` such as \"carry fuse1\"",
        ));
    }
    verb.takes = row.positive("takes")?.or(verb.takes);
    verb.after = work.find_all(row, "after")?;
    verb.tool = tools.find_key(row, "tool")?;
    verb.stations = places.find_all(row, "stations")?;
    if let Some(done) = row.name("done")? {
        verb.done = done.name;
    }
    let crew = row.names("crew")?;
    if crew.len() > LARGEST_CREW {
        return Err(row.error(format!("a crew can have at most {LARGEST_CREW} robots")));
    }
    if let Some(key) = row.first_of(&["tool", "stations"]).filter(|_| crew.len() > 1) {
        return Err(row.error(format!("a crew cannot use a tool or a station: remove `crew` or `{key}`")));
    }
    if !crew.is_empty() {
        verb.crew = crew.into_iter().map(|skill| skill.name).collect();
    }
    Ok(verb)
}
