//! Compares rows with those that the team has, and turns what is new into an amendment of its book.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::message::{Amendment, BookedJob, Guard, Object, When, Window};

use super::generation::same_name;
use super::lines::{Line, Lines};
use super::rows::{Rows, check_count};
use super::times::{TIME_KEYS, later, span};
use super::{Accepted, Service, Team};
use crate::check::Keys;
use crate::check::table::Table;
use crate::error::Result;
use crate::site::Location;
use crate::write::{Work, result};

/// The keys that say what a job's steps are. The others may change while these run.
const KEYS_OF_STEPS: [&str; 8] = ["at", "from", "to", "weight", "takes", "by", "after", "wait"];

/// A row that opens a job, or changes an open one.
struct Change {
    is_opened: bool,
    /// Its work is to be done anew.
    is_again: bool,
    /// The keys that it gives another value. For a job that it opens, those are all.
    keys: BTreeSet<String>,
}

/// The team's jobs on their way to those after a request.
struct Draft<'a> {
    team: &'a dyn Team,
    request: &'a str,
    lines: Lines,
    changes: BTreeMap<String, Change>,
    /// The jobs that are not open, and that the book has to have in another form, each with whether to state its result.
    context: BTreeMap<String, bool>,
    accepted: Accepted,
}

impl Service {
    /// Checks the rows of a request with this id. `again` repeats the jobs and shifts that have ended.
    pub fn accept(&mut self, rows: &Rows, again: bool, request: &str, team: &dyn Team) -> Result<Accepted> {
        let [jobs, robots] = rows.tables()?;
        let mut before = self.own.clone();
        before.extend(team.book().jobs.values().filter_map(|job| self.stored_line(&job.row)));
        let old = self.generate(&before).or_else(|_| {
            before.retain(|_, line| self.can_read(line));
            self.generate(&before)
        })?;
        let (changes, context, accepted) = Default::default();
        let mut draft = Draft { team, request, lines: before, changes, context, accepted };
        for (id, line) in self.given_lines(rows, &jobs)? {
            self.take_line(&mut draft, id, line, again)?;
        }
        let mut amendment = Amendment { serial: team.book().serial + 1, ..Amendment::default() };
        self.add_shifts(&robots, (team, again), (&mut amendment, &mut draft.accepted))?;
        if !draft.changes.is_empty() {
            self.recall_finished(&mut draft)?;
            self.retire(&mut draft, &mut amendment);
            self.amend(&draft, &old, &mut amendment)?;
        }
        let is_news = !draft.changes.is_empty() || !amendment.shifts.is_empty();
        Ok(Accepted { amendment: is_news.then_some(amendment), ..draft.accepted })
    }

    fn given_lines(&self, rows: &Rows, jobs: &Table) -> Result<Lines> {
        let is_own = rows.jobs.is_none() && rows.robots.is_none();
        let (jobs, mut lines) = (if is_own { &self.tables.jobs } else { jobs }, Lines::new());
        for (label, row) in jobs.iter() {
            check_count(lines.len() + 1, &label.at)?;
            let (id, line) = self.line(label, row.keys()?)?;
            if row.get("found_by").is_some() {
                return Err(line.error("a standing team has no hidden jobs: remove `found_by`, and hand the job in when it is found"));
            }
            if let Some(first) = lines.get(&id) {
                return Err(same_name(&line.object, &first.object));
            }
            lines.insert(id, line);
        }
        Ok(lines)
    }

    /// Sorts a row into the receipt, and merges it with the job's last one.
    fn take_line(&self, draft: &mut Draft<'_>, id: String, mut line: Line, again: bool) -> Result<()> {
        let is_open = draft.team.is_open(&id);
        let ended = if is_open { None } else { draft.team.ended(&id) };
        let stored = ended.as_ref().and_then(|ended| ended.row.as_ref());
        let last = draft.lines.get(&id).cloned().or_else(|| Some(self.stored_line(&stored?.0)?.1));
        if let Some(last) = last.as_ref().filter(|last| last.object.key != line.object.key) {
            return Err(same_name(&line.object, &last.object));
        }
        if is_open && draft.team.book().jobs.get(&id).is_none_or(|job| job.opened == 0) {
            return Err(
                line.error("an open mission that is no row has this id: wait for it to end, or cancel it")
            );
        }
        if ended.is_some() && (!again || stored.is_some_and(|(_, request)| request == draft.request)) {
            draft.accepted.finished.push(id);
            return Ok(());
        }
        let mut keys = last.map_or_default(|last| last.keys);
        let is_other = |(key, value): &(&String, _)| keys.get(*key) != Some(*value);
        let mut given = BTreeSet::from_iter(line.keys.iter().filter(is_other).map(|(key, _)| key.clone()));
        if is_open && given.is_empty() {
            draft.accepted.unchanged.push(id);
            return Ok(());
        }
        keys.extend(std::mem::take(&mut line.keys));
        if !is_open {
            given = keys.keys().cloned().collect();
        }
        let unknown =
            ["earliest", "deadline", "reward", "after", "wait"].into_iter().find(|key| given.contains(*key));
        if let Some(key) = unknown.filter(|_| !self.form.is_general) {
            return Err(line.error(self.too_simple(key)));
        }
        let list = if is_open { &mut draft.accepted.changed } else { &mut draft.accepted.added };
        list.push(id.clone());
        draft
            .changes
            .insert(id.clone(), Change { is_opened: !is_open, is_again: again && !is_open, keys: given });
        draft.lines.insert(id, Line { keys, ..line });
        Ok(())
    }

    /// Brings back the finished jobs that the changed ones refer to, and moves the jobs that share their objects.
    fn recall_finished(&self, draft: &mut Draft<'_>) -> Result<()> {
        for id in Vec::from_iter(draft.changes.keys().cloned()) {
            let line = draft.lines[&id].clone();
            let mut objects = Vec::new();
            if !self.site.verbs[line.verb].after.is_empty() || !line.keys.contains_key("at") {
                objects.push(line.object.clone());
            }
            let after = line.after().into_iter().filter(|_| draft.changes[&id].keys.contains("after"));
            for (first_id, first) in after.filter_map(|name| self.earlier_line(name, &line)) {
                let is_to_do = draft.changes.contains_key(&first_id) || draft.team.is_open(&first_id);
                if let Some(undone) = (!is_to_do).then(|| draft.team.ended(&first_id)?.undone).flatten() {
                    return Err(line.error(format!(
                        "it comes after `{}`, which {undone}: hand that job in again, or remove it from `after`",
                        first.label.text
                    )));
                }
                objects.push(first.object);
            }
            for object in objects.iter().filter(|object| !draft.team.exists(&object.name)) {
                for id in (0..self.site.verbs.len()).map(|verb| self.id_of(verb, object)) {
                    let ended = (!draft.lines.contains_key(&id)).then(|| draft.team.ended(&id)).flatten();
                    if let Some((row, _)) = ended.filter(|it| it.undone.is_none()).and_then(|it| it.row) {
                        draft.lines.extend(self.stored_line(&row));
                        draft.context.insert(id, true);
                    }
                }
            }
        }
        let mut places = BTreeMap::new();
        for line in draft.changes.keys().map(|id| &draft.lines[id]) {
            places.extend(line.keys.get("at").map(|place| (line.object.key.clone(), place.clone())));
        }
        for (id, line) in draft.lines.iter_mut().filter(|(id, _)| !draft.changes.contains_key(*id)) {
            if let (Some(place), Some(own)) = (places.get(&line.object.key), line.keys.get_mut("at"))
                && place != own
                && !draft.team.is_open(id)
            {
                own.clone_from(place);
                draft.context.entry(id.clone()).or_insert(false);
            }
        }
        Ok(())
    }

    /// Forgets the objects of rows whose jobs have all ended, unless an open job comes after one of these.
    fn retire(&self, draft: &mut Draft<'_>, amendment: &mut Amendment) {
        let mut idle = draft.team.book().objects.clone();
        for (_, line) in
            draft.lines.iter().filter(|(id, _)| draft.changes.contains_key(*id) || draft.team.is_open(id))
        {
            idle.remove(&line.object.name);
            for (_, first) in line.after().into_iter().filter_map(|name| self.earlier_line(name, line)) {
                idle.remove(&first.object.name);
            }
        }
        idle.retain(|object| !draft.team.needs(object));
        draft.lines.retain(|_, line| !idle.contains(&line.object.name));
        let gone = draft.team.book().jobs.keys().filter(|id| !draft.lines.contains_key(*id));
        amendment.jobs.extend(gone.map(|id| (id.clone(), None)));
        amendment.retired.extend(idle);
    }

    fn amend(&mut self, draft: &Draft<'_>, old: &Work, amendment: &mut Amendment) -> Result<()> {
        let mut times = BTreeMap::new();
        for id in draft.changes.keys() {
            times.insert(id.as_str(), spans_to_check(draft, id)?);
        }
        self.check(&draft.lines, &times, &draft.accepted.added)?;
        let new = self.generate(&draft.lines)?;
        if let Some(id) = draft.changes.keys().next().filter(|_| new.domain != self.domain) {
            return Err(draft.lines[id].label.at.error(
                "these rows use `takes`, `by` or `after` in a way that the team's world does not have: add such a job to \
                 the site file, generate the world again, and restart the team",
            ));
        }
        let earlier = self.site.predecessors();
        let mut added = BTreeSet::new();
        for (index, (id, line)) in draft.lines.iter().enumerate() {
            let (job, is_done) = (&self.site.jobs[index], draft.context.get(id));
            if !draft.changes.contains_key(id) && is_done.is_none() {
                continue;
            }
            if !draft.team.exists(&line.object.name) && added.insert(line.object.name.as_str()) {
                let object_type = new.symbols.own(&new.symbols.objects[job.object]).to_owned();
                amendment.objects.push(Object { name: line.object.name.clone(), object_type });
            }
            if let Some(place) =
                self.site.places_of(job).into_iter().find(|&it| !draft.team.exists(self.site.place_name(it)))
            {
                return Err(line
                    .error(format!("the place `{}` has been removed", self.site.places[place].label.text)));
            }
            let after = earlier[index]
                .iter()
                .filter_map(|&first| draft.lines.get_index(first))
                .map(|(id, _)| id.clone());
            amendment.jobs.insert(id.clone(), Some(self.booked(draft, (index, &new), after.collect())));
        }
        state_difference(old, &new, &added, amendment);
        // What a job has achieved, the jobs that it implies have too.
        let is_done = |(index, id): (usize, &String)| (draft.context.get(id) == Some(&true)).then_some(index);
        let mut done = Vec::from_iter(draft.lines.keys().enumerate().filter_map(is_done));
        while let Some(index) = done.pop() {
            let job = &self.site.jobs[index];
            amendment.facts.push((self.goal(index, &new), true));
            done.extend(earlier[index].iter().filter(|&&first| {
                self.site.jobs[first].object == job.object && self.site.jobs[first].is_implied
            }));
        }
        for (index, id) in draft.lines.keys().enumerate().filter(|(_, id)| draft.changes.contains_key(*id)) {
            self.start_job(draft, (id, index), &new, amendment);
        }
        Ok(())
    }

    fn goal(&self, job: usize, work: &Work) -> String {
        work.symbols.with_own_names(result(&self.site, &work.symbols, &self.site.jobs[job]))
    }

    /// The book's entry for the job with this index.
    fn booked(
        &self,
        draft: &Draft<'_>,
        (index, work): (usize, &Work),
        after: Vec<String>,
    ) -> BookedJob<When> {
        let (line, job, book) = (&draft.lines[index], &self.site.jobs[index], draft.team.book());
        let id = self.id_of(line.verb, &line.object);
        let (change, last) = (draft.changes.get(&id), book.jobs.get(&id));
        let kept = last.filter(|_| change.is_none_or(|change| !change.is_opened));
        let kept_times = kept.map_or_default(|job| [job.earliest, job.deadline, job.due]);
        let time = |at: usize| match change.filter(|change| change.keys.contains(TIME_KEYS[at])) {
            Some(_) => span(&line.keys[TIME_KEYS[at]], draft.team).map(later),
            None => kept_times[at].map(When::At),
        };
        let serial = change.map(|_| book.serial + 1);
        BookedJob {
            row: line.row(),
            goal: self.goal(index, work),
            after,
            opened: kept.map(|job| job.opened).or(serial).unwrap_or(0),
            revised: serial.or(kept.map(|job| job.revised)).unwrap_or(0),
            request: kept.map_or(draft.request, |job| &job.request).to_owned(),
            priority: job.priority,
            reward: job.reward.map(|reward| reward.to_string()),
            earliest: time(0),
            deadline: time(1),
            due: time(2),
        }
    }

    /// Adds what steps and time change about a job that is opened or changed: its windows, its load, its wait and its result.
    fn start_job(
        &self,
        draft: &Draft<'_>,
        (id, index): (&String, usize),
        work: &Work,
        amendment: &mut Amendment,
    ) {
        let (change, job, symbols) = (&draft.changes[id], &self.site.jobs[index], &work.symbols);
        let (object, own) = (self.site.object_name(job.object), |symbol| symbols.own(symbol).to_owned());
        let location = self.site.objects[job.object].location;
        let Some(Some(booked)) = amendment.jobs.get(id) else { return };
        let (opens, closes) = (booked.earliest, booked.deadline.map(|time| time.after(self.gap())));
        let windows = match location {
            Location::Carried { .. } => {
                vec![(own("may-pick-up"), opens, None), (own("may-put-down"), None, closes)]
            }
            _ => Vec::from_iter(symbols.windows.get(&job.verb).map(|window| (window.clone(), opens, closes))),
        };
        for (predicate, opens, closes) in windows.into_iter().filter(|_| self.form.is_general) {
            amendment.windows.push(Window {
                fact: format!("({predicate} {object})"),
                opens,
                closes,
                is_further: false,
            });
        }
        let last = draft.team.book().jobs.get(id);
        let differs = |key: &str| {
            change.keys.contains(key) && (!change.is_opened || self.differs_from_own(draft, id, key))
        };
        if change.is_again || KEYS_OF_STEPS.into_iter().any(differs) {
            let name = &draft.lines[index].label.text;
            amendment.guards.push(Guard {
                object: object.to_owned(),
                predicates: vec![own("carries")],
                result: last.filter(|_| !change.is_opened).map(|job| job.goal.clone()),
                why: format!("job `{name}`: a robot is at work on `{object}`, so only its times, its `priority` and its `reward` can change now"),
            });
        }
        if let Location::Carried { from, .. } = location {
            if change.is_again || differs("from") || !draft.team.exists(object) {
                amendment
                    .cleared
                    .extend(["item-at", "item-left"].map(|place| (own(place), object.to_owned())));
                amendment
                    .facts
                    .push((format!("({} {object} {})", own("item-at"), self.site.place_name(from)), true));
            }
        } else if change.is_again {
            amendment.facts.push((self.goal(index, work), false));
        }
        if let Some(ready) =
            symbols.waits.get(&job.verb).filter(|_| change.is_again || differs("wait") || differs("after"))
        {
            amendment.facts.push((format!("({ready} {object})"), job.wait.is_none()));
        }
    }

    /// Whether a row opens one of the site's own jobs with another value under a key.
    fn differs_from_own(&self, draft: &Draft<'_>, id: &str, key: &str) -> bool {
        self.own.get(id).is_some_and(|own| own.keys.get(key) != draft.lines[id].keys.get(key))
    }
}

/// The times of a changed job as a site file would have them if it began now. Those that have passed are left out.
fn spans_to_check(draft: &Draft<'_>, id: &str) -> Result<Keys> {
    let (line, mut spans) = (&draft.lines[id], Keys::new());
    for key in TIME_KEYS.into_iter().filter(|key| draft.changes[id].keys.contains(*key)) {
        let value = &line.keys[key];
        match span(value, draft.team) {
            Some(span) if value.is_number() || span >= 0.001 => drop(spans.insert(key.into(), span.into())),
            _ if key == "deadline" => {
                return Err(line.error(format!(
                    "its deadline, {}, has passed: set a later one",
                    value.as_str().unwrap_or_default()
                )));
            }
            _ => {}
        }
    }
    Ok(spans)
}

/// States the facts that differ between two generations, and all those about the `added` objects. Where loads are is left out.
fn state_difference(old: &Work, new: &Work, added: &BTreeSet<&str>, amendment: &mut Amendment) {
    let place = format!("({} ", new.symbols.own("item-at"));
    let retired = BTreeSet::from_iter(amendment.retired.iter().map(String::as_str));
    let names =
        |item: &str, objects: &BTreeSet<&str>| item.split(['(', ')', ' ']).any(|word| objects.contains(word));
    let gone =
        old.init.difference(&new.init).filter(|item| !item.starts_with("(= ") && !names(item, &retired));
    let mut facts = Vec::from_iter(gone.map(|fact| (fact.clone(), false)));
    for item in new.init.iter().filter(|item| !old.init.contains(*item) || names(item, added)) {
        match item.strip_prefix("(= ").and_then(|rest| rest.strip_suffix(')')?.rsplit_once(' ')) {
            Some((term, value)) => amendment.values.push((term.to_owned(), value.to_owned())),
            None => facts.push((item.clone(), true)),
        }
    }
    facts.retain(|(fact, _)| !fact.starts_with(&place));
    amendment.facts.extend(facts);
}
