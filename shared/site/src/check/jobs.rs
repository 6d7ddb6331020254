//! Reads `[jobs]`, and adds the jobs that `after` in `[work]` implies.

use indexmap::IndexMap;

use super::row::Row;
use super::staff::Staff;
use super::table::{JOBS, Table};
use super::verbs::Verbs;
use crate::error::{Result, suggest};
use crate::names::{Label, pddl_name};
use crate::site::{Job, Location, Object, Takes, Verb};

/// As many as the scheduler tells apart.
const MOST_PRIORITIES: usize = 32;

/// The jobs under their verb's and object's indices.
type Jobs = IndexMap<(usize, usize), Job>;
/// Each object's label and, once a job has given it, its location with the name of that job.
type Objects = IndexMap<String, (Label, Option<(Location, Label)>)>;

pub(super) fn read(
    table: &Table,
    verbs: &mut Verbs,
    places: &Table,
    staff: &mut Staff<'_>,
) -> Result<(Vec<Object>, Vec<Job>)> {
    let (mut jobs, mut objects) = (Jobs::new(), Objects::new());
    let mut priorities = std::collections::BTreeSet::new();
    for (label, row) in table.iter() {
        let (verb, object) = split(label)?;
        let verb = verbs.index_of(&verb)?;
        let entry = objects.entry(object.key.clone());
        let index = entry.index();
        let (first, known) = entry.or_insert_with(|| (object.clone(), None));
        object.check_spelling(first, "object")?;
        if let Some(location) = location(row, verbs.get(verb), places)? {
            locate(first, known, location, label)?;
        }
        let mut job = new_job(label.clone(), verb, index, staff.takes(row, &verbs.get(verb).takes)?, verbs)?;
        job.by = staff.by(row)?.or(job.by);
        (job.earliest, job.deadline) = (row.positive_or_zero("earliest")?, row.positive("deadline")?);
        (job.reward, job.due, job.priority) = (row.positive("reward")?, row.positive("due")?, priority(row)?);
        if priorities.insert(job.priority) && priorities.len() > MOST_PRIORITIES {
            return Err(row.error(format!(
                "a site can have at most {MOST_PRIORITIES} different priorities: give jobs the same `priority`, or order \
                 them with `after`"
            )));
        }
        if let Some(first) = jobs.insert((verb, index), job) {
            return Err(row.error(format!("this job is already on {}", first.label.at.seen_from(&label.at))));
        }
    }
    add_implied(&mut jobs, &mut objects, verbs)?;
    let by_name = IndexMap::<_, _>::from_iter(
        jobs.keys()
            .zip(0..)
            .map(|(&(verb, object), index)| ((&verbs.get(verb).label.key, &objects[object].0.key), index)),
    );
    let find = |jobs: &Jobs, label: &Label, row: &Row| {
        let parts = split(label).ok();
        let found = parts.as_ref().and_then(|(verb, object)| by_name.get(&(&verb.key, &object.key)));
        found.copied().ok_or_else(|| {
            let advice =
                "name a whole job, such as \"carry fuse1\", and put `;` between several in a CSV file";
            let hint = suggest(&label.text, jobs.values().map(|job| job.label.text.as_str()), advice.into());
            row.error_at(&label.at, format!("there is no job `{}`; {hint}", label.text))
        })
    };
    for (index, (_, row)) in table.iter().enumerate() {
        for first in row.names("after")? {
            let first = find(&jobs, &first, row)?;
            jobs[index].after.push(first);
        }
        if row.get("wait").is_some() {
            let job = &mut jobs[index];
            job.wait = row.positive_or_zero("wait")?;
            if job.wait.is_some() && job.after.is_empty() && verbs.get(job.verb).after.is_empty() {
                return Err(row.error(
                    "`wait` counts from the end of the jobs before this one, and there are none: add `after`, or \
                     give the time as `earliest`",
                ));
            }
        }
        if let Some(finder) = row.name("found_by")? {
            let finder = find(&jobs, &finder, row)?;
            jobs[index].found_by = Some(finder);
            jobs[finder].is_implied = false;
        }
    }
    let objects = located(objects, &jobs, verbs)?;
    Ok((objects, jobs.into_values().collect()))
}

fn priority(row: &Row) -> Result<i32> {
    let priority = row.signed("priority")?.unwrap_or(0.0);
    if priority.fract() != 0.0 || priority.abs() > f64::from(i32::MAX) {
        return Err(row.error("`priority` must be a whole number, such as 1: a higher one goes first"));
    }
    Ok(priority as i32)
}

/// The verb and the object of a job's name.
pub(crate) fn split(job: &Label) -> Result<(Label, Label)> {
    let Some((verb, object)) = job.text.split_once(char::is_whitespace) else {
        return Err(job.at.error(format!(
            "job `{}`: name a job by a verb and an object, such as \"wash panel1\"",
            job.text
        )));
    };
    Ok((Label::new(verb, &job.at)?, Label::new(object, &job.at)?))
}

fn new_job(label: Label, verb: usize, object: usize, takes: Takes, verbs: &Verbs) -> Result<Job> {
    if !takes.is_given() {
        let advice = match verbs.similar_listed(verb) {
            Some(similar) => format!("did you mean the verb `{}`?", similar.label.text),
            None => format!(
                "give it `takes`, or add `{} = {{ takes = SECONDS }}` to [work]",
                verbs.get(verb).label.text
            ),
        };
        return Err(label.at.error(format!("job `{}` has no duration; {advice}", label.text)));
    }
    Ok(Job {
        label,
        verb,
        object,
        takes,
        by: verbs.get(verb).by.clone(),
        after: Vec::new(),
        wait: verbs.get(verb).wait,
        earliest: None,
        deadline: None,
        due: None,
        priority: 0,
        reward: None,
        found_by: None,
        is_implied: false,
    })
}

/// Where a job says that its object is. A job may leave that to another job on the same object.
fn location(row: &Row, verb: &Verb, places: &Table) -> Result<Option<Location>> {
    if verb.is_carry() {
        let (Some(from), Some(to), None) =
            (places.find_key(row, "from")?, places.find_key(row, "to")?, row.get("at"))
        else {
            return Err(row.error("a `carry` job needs `from` and `to`, and has no `at`"));
        };
        if from == to {
            return Err(row.error("`from` and `to` are the same place: change one, or remove the job"));
        }
        return Ok(Some(Location::Carried { from, to, weight: row.positive("weight")?.unwrap_or(1.0) }));
    }
    if let Some(key) = row.first_of(&["from", "to", "weight"]) {
        return Err(row.error(format!(
            "only a job with the verb `carry` has `{key}`: use that verb, or give `at` instead"
        )));
    }
    match (places.find_key(row, "at")?, verb.stations.is_empty()) {
        (Some(_), false) => {
            Err(row.error(format!("`{}` is done at its `stations`: remove `at`", verb.label.text)))
        }
        (None, false) => Ok(Some(Location::Station)),
        (at, true) => Ok(at.map(Location::At)),
    }
}

/// Records where a job puts its object, unless another job disagrees.
fn locate(
    object: &Label,
    known: &mut Option<(Location, Label)>,
    location: Location,
    job: &Label,
) -> Result<()> {
    let (first, other) = known.get_or_insert_with(|| (location, job.clone()));
    if *first == location { Ok(()) } else { Err(conflict(object, job, other, [*first, location])) }
}

fn conflict(object: &Label, job: &Label, other: &Label, locations: [Location; 2]) -> lamma_world::WorldError {
    let problem = if locations.iter().any(|it| matches!(it, Location::Carried { .. })) {
        "an object is either carried or worked on"
    } else if locations.contains(&Location::Station) {
        "an object is either at a place or worked on at stations"
    } else {
        "an object cannot be in two places"
    };
    job.at.error(format!(
        "job `{}`: {problem}, and `{}` is also the object of `{}` on {}. Give the two jobs different objects, and \
         order them with `after` if necessary",
        job.text,
        object.text,
        other.text,
        other.at.seen_from(&job.at)
    ))
}

fn add_implied(jobs: &mut Jobs, objects: &mut Objects, verbs: &Verbs) -> Result<()> {
    let mut next = 0;
    while let Some((&(verb, object), job)) = jobs.get_index(next) {
        let at = job.label.at.clone();
        for &first in &verbs.get(verb).after {
            if jobs.contains_key(&(first, object)) {
                continue;
            }
            if jobs.len() == JOBS.most_rows {
                return Err(at.error(format!(
                    "a site can have at most {} jobs, including implied ones",
                    JOBS.most_rows
                )));
            }
            let (name, known) = &mut objects[object];
            let verb = verbs.get(first);
            let text = format!("{} {}", verb.label.text, name.text);
            let key = format!("{}-{}", verb.label.key, name.key);
            let label = Label { text, name: pddl_name(&key), key, at: at.clone() };
            if !verb.stations.is_empty() {
                locate(name, known, Location::Station, &label)?;
            }
            jobs.insert(
                (first, object),
                Job { is_implied: true, ..new_job(label, first, object, verb.takes.clone(), verbs)? },
            );
        }
        next += 1;
    }
    Ok(())
}

/// Checks the jobs that left their object's place to another job.
fn located(objects: Objects, jobs: &Jobs, verbs: &Verbs) -> Result<Vec<Object>> {
    for job in jobs.values() {
        let (verb, (object, known)) = (verbs.get(job.verb), &objects[job.object]);
        match known {
            None => {
                return Err(job.label.at.error(format!(
                    "job `{}`: `at` is missing: set it to the place of `{}`",
                    job.label.text, object.text
                )));
            }
            Some((Location::At(_), _)) => {}
            Some(_) if verb.is_carry() || !verb.stations.is_empty() => {}
            Some((location, other)) => return Err(conflict(object, &job.label, other, [*location; 2])),
        }
    }
    let objects =
        objects.into_values().filter_map(|(label, known)| Some(Object { label, location: known?.0 }));
    Ok(objects.collect())
}
