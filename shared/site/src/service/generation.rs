//! Writes the facts of a table of jobs in a standing team's world. An amendment is the difference between two such
//! *generations*.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;

use super::Service;
use super::lines::{Line, Lines};
use super::times::TIME_KEYS;
use crate::check::table::{JOBS, Table};
use crate::check::{Keys, ability, order};
use crate::error::Result;
use crate::names::Label;
use crate::read::Node;
use crate::site::{Location, Object, SHORTEST_STEP, Takes};
use crate::write::{Form, Work, work};

/// Stands for the name of an object without a job.
const ANY_OBJECT: &str = "lamma--object";

impl Service {
    /// Makes these the site's jobs, in the same order. They have no times: windows are no part of a generation.
    pub(super) fn generate(&mut self, lines: &Lines) -> Result<Work> {
        self.read_jobs(lines, &BTreeMap::new())?;
        order::check(&mut self.site)?;
        self.write(&self.form.clone())
    }

    /// Applies the checks of a site file to the lines of a request, with the spans until their times.
    pub(super) fn check(
        &mut self,
        lines: &Lines,
        given: &BTreeMap<&str, Keys>,
        opened: &[String],
    ) -> Result<()> {
        self.read_jobs(lines, given)?;
        let (jobs, opened) = (self.site.jobs.clone(), BTreeSet::from_iter(opened));
        // Any other job may be done, or nearly so.
        for (index, job) in self.site.jobs.iter_mut().enumerate() {
            if !lines.get_index(index).is_some_and(|(id, _)| opened.contains(id)) {
                (job.takes, job.wait) = (Takes::always(SHORTEST_STEP), None);
            }
        }
        order::check(&mut self.site)?;
        let objects =
            BTreeSet::from_iter(given.keys().filter_map(|id| Some(jobs[lines.get_index_of(*id)?].object)));
        self.site.jobs = jobs.into_iter().filter(|job| objects.contains(&job.object)).collect();
        ability::check(&self.site, &self.network)
    }

    /// Whether the site can still read a line, although it may have been edited since the line was accepted.
    pub(super) fn can_read(&self, line: &Line) -> bool {
        let mut table = Table::new(&JOBS);
        let mut keys = line.keys.clone();
        keys.retain(|key, _| ["at", "from", "to", "by", "takes"].contains(&key.as_str()));
        if !keys.contains_key("at")
            && !keys.contains_key("from")
            && self.site.verbs[line.verb].stations.is_empty()
        {
            keys.insert("at".into(), self.site.places[0].label.text.as_str().into());
        }
        table.add(line.label.clone(), Node::of_json(&keys.into(), &line.label.at)).is_ok()
            && self.tables.other_jobs(&self.site, &table).is_ok()
    }

    /// `given` has the times of the lines that are being checked.
    fn read_jobs(&mut self, lines: &Lines, given: &BTreeMap<&str, Keys>) -> Result<()> {
        let objects = BTreeSet::from_iter(lines.values().map(|line| &line.object.key));
        let mut table = Table::new(&JOBS);
        for (id, line) in lines {
            let mut keys = line.keys.clone();
            keys.retain(|key, _| !TIME_KEYS.contains(&key.as_str()));
            match given.get(id.as_str()) {
                Some(times) => keys.extend(times.clone()),
                None if keys.contains_key("after") => {
                    // A finished job may have outlived those before it.
                    let is_known = |name: &&str| {
                        self.earlier_line(name, line)
                            .is_some_and(|(_, first)| objects.contains(&first.object.key))
                    };
                    let after = Vec::from_iter(line.after().into_iter().filter(is_known));
                    if after.is_empty() && self.site.verbs[line.verb].after.is_empty() {
                        keys.remove("wait");
                    }
                    keys.insert("after".into(), after.into());
                }
                None => {}
            }
            table.add(line.label.clone(), Node::of_json(&Json::Object(keys), &line.label.at))?;
        }
        let (objects, jobs) = self.tables.other_jobs(&self.site, &table)?;
        let named = |object: Object| Object { label: self.named(object.label), ..object };
        (self.site.objects, self.site.jobs) = (objects.into_iter().map(named).collect(), jobs);
        let mut names: BTreeMap<&str, &Label> = BTreeMap::new();
        for Object { label, .. } in &self.site.objects {
            if let Some(first) = names.insert(&label.name, label) {
                return Err(same_name(label, first));
            }
        }
        Ok(())
    }

    fn write(&mut self, form: &Form) -> Result<Work> {
        let site = &mut self.site;
        let staffed = BTreeSet::from_iter(site.robots.iter().map(|robot| robot.kind));
        // Durations by kind need no function of the robot if they are the same for all kinds that can do the work.
        for job in
            site.jobs.iter_mut().filter(|job| !self.has_kinds[job.verb] && !job.takes.by_kind.is_empty())
        {
            let verb = &site.verbs[job.verb];
            let is_able = |kind: &&usize| match &site.kinds[**kind] {
                kind if verb.is_carry() => kind.payload > 0.0,
                kind => verb.crew.iter().any(|skill| kind.skills.contains(skill)),
            };
            let mut all = staffed.iter().filter(is_able).filter_map(|&kind| job.takes.of(kind));
            match all.next() {
                Some(first) if all.all(|other| other == first) => job.takes = Takes::always(first),
                _ => {
                    return Err(job.label.at.error(format!(
                        "job `{}`: `takes` can differ between kinds only if it does so for `{}` in the site file: give \
                         one duration, or change [work] and restart the team",
                        job.label.text, verb.label.text
                    )));
                }
            }
        }
        let mut symbols = self.symbols.clone();
        symbols.retype(&site.objects);
        let too_large = || site.places[0].label.at.error("the team has too many jobs: wait for some to end");
        work(site, symbols, form).ok_or_else(too_large)
    }

    /// The facts that let the site's verbs apply to an object that `lamma add` adds, or let a robot work at any time.
    pub fn facts_of_added(&mut self, name: &str, object_type: &str) -> Vec<String> {
        let mut kind = object_type.to_ascii_lowercase();
        while let Some((_, parent)) = self
            .symbols
            .types
            .iter()
            .find(|(own, parent)| self.symbols.own(own) == kind && parent != "object")
        {
            kind = self.symbols.own(parent).to_owned();
        }
        let class = ["target", "item"].iter().position(|general| self.symbols.own(general) == kind);
        match class {
            _ if !self.form.is_general => Vec::new(),
            None if kind == "robot" => vec![format!("({} {name})", self.symbols.own("on-shift"))],
            None => Vec::new(),
            Some(class) => {
                if self.jobless.is_none() {
                    self.jobless = self.jobless_facts().ok();
                }
                let facts = self.jobless.iter().flat_map(|facts| &facts[class]);
                facts.map(|fact| fact.replace(&format!("{ANY_OBJECT}{class}"), name)).collect()
            }
        }
    }

    fn jobless_facts(&mut self) -> Result<[Vec<String>; 2]> {
        self.generate(&self.own.clone())?;
        let form = Form { first_jobless: self.site.objects.len(), ..self.form.clone() };
        for (class, location) in
            [Location::Station, Location::Carried { from: 0, to: 0, weight: 1.0 }].into_iter().enumerate()
        {
            let label = Label { name: format!("{ANY_OBJECT}{class}"), ..self.site.places[0].label.clone() };
            self.site.objects.push(Object { label, location });
        }
        let work = self.write(&form)?;
        let place = format!("({} ", self.symbols.own("item-at"));
        let about = |class: usize| {
            let facts = work.init.iter().filter(|fact| fact.contains(&format!("{ANY_OBJECT}{class}")));
            facts.filter(|fact| !fact.starts_with(&place)).cloned().collect()
        };
        Ok([about(0), about(1)])
    }
}

pub(super) fn same_name(object: &Label, other: &Label) -> lamma_world::WorldError {
    object.at.error(format!(
        "the objects `{}` and `{}` are both called `{}` in the team's world: rename one",
        object.text, other.text, object.name
    ))
}
