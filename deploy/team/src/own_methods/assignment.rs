//! The lines that pass between lamma and the user's allocator.

use std::collections::BTreeMap;
use std::fmt;

use lamma_planning::plan::own_methods::{AllocatorRequest, Assignment, OpenJob, TravelTimes, Withheld};
use lamma_schedule::Matching;
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};
use thiserror::Error;

use super::process::excerpt;

/// The answer to a question for travel times grows with the square of this.
const MOST_PLACES: usize = 4096;

/// An answer that is no assignment of the jobs. It reads after the allocator's name.
#[derive(Debug, Error)]
pub(super) enum Nonsense {
    #[error(
        r#"answered `{line}`, which is not {{"type": "assignment", "robots": {{"ROBOT": ["JOB"]}}}} ({why}); print anything else to stderr"#
    )]
    Unreadable { line: String, why: String },
    #[error("named the robot `{0}`, which is not in the request")]
    UnknownRobot(String),
    #[error("named the job `{0}`, which is not in the request")]
    UnknownJob(String),
    #[error("assigned {0} twice")]
    Twice(String),
    #[error("did not assign {0} to any robot")]
    Unassigned(String),
    #[error(
        "deferred or declined {0}, but a robot is already carrying its load; assign the job \
         to the robot that bid for it"
    )]
    Carried(String),
    #[error(
        "deferred or declined {0}, but a standing team does not allow this; see the `accepts` field of \
        the request"
    )]
    NotAccepted(String),
    #[error("assigned {job} to {robot}, which did not bid for it")]
    NoBid { job: String, robot: String },
    #[error(
        "assigned {job} to {robots}, but it takes a crew of {seats}; list it for one robot of each of its `seats`, or \
         only for one robot that bid for it"
    )]
    CrewSize { job: String, robots: String, seats: usize },
    #[error("assigned {job} to {robots}, which cannot fill its seats; the seat for {seat} stays empty")]
    EmptySeat { job: String, robots: String, seat: String },
    #[error(r#"asked `{0}`, which is not {{"type": "travel", "robot": "ROBOT", "places": ["PLACE"]}}"#)]
    UnreadableQuestion(String),
    #[error(
        "asked for the travel times of `{0}`, which is not on the map; use the places in the request's \
         `name`, `at`, `from` and `to` fields"
    )]
    NotOnMap(String),
    #[error("asked for the travel times between {0} places; ask for at most {MOST_PLACES} at once")]
    TooManyPlaces(usize),
}

#[derive(Deserialize)]
struct TravelQuestion {
    robot: String,
    places: Vec<String>,
}

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
enum Answer {
    Assignment {
        #[serde(deserialize_with = "entries")]
        robots: Vec<(String, Vec<String>)>,
        #[serde(default)]
        ordered: bool,
        #[serde(default)]
        deferred: Vec<String>,
        #[serde(default)]
        declined: Vec<String>,
    },
}

/// All entries of an object: a map would drop the first list of a robot that is named twice.
fn entries<'de, D: Deserializer<'de>>(object: D) -> Result<Vec<(String, Vec<String>)>, D::Error> {
    struct Entries;
    impl<'de> Visitor<'de> for Entries {
        type Value = Vec<(String, Vec<String>)>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("an object with a list of jobs for each robot")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
            std::iter::from_fn(|| map.next_entry().transpose()).collect()
        }
    }
    object.deserialize_map(Entries)
}

/// The line that asks for an assignment.
pub(super) fn request(request: &AllocatorRequest, seed: u64) -> String {
    let AllocatorRequest { why, time, robots, jobs, may_withhold } = request;
    let mut line =
        json!({ "type": "allocate", "seed": seed, "time": time, "why": why, "robots": robots, "jobs": jobs });
    line["accepts"] =
        if *may_withhold { json!(["ordered", "deferred", "declined"]) } else { json!(["ordered"]) };
    // A question that cannot be answered ends the run, so a program has to know whether it may ask.
    if robots.iter().any(|robot| robot.at.is_some()) {
        line["questions"] = json!(["travel"]);
    }
    format!("{line}\n")
}

/// The reply to a line, if that asks for travel times.
pub(super) fn times(line: &str, travel: &mut TravelTimes<'_>) -> Result<Option<String>, Nonsense> {
    let Some(question) = serde_json::from_str::<Value>(line).ok().filter(|it| it["type"] == "travel") else {
        return Ok(None);
    };
    let TravelQuestion { robot, places } =
        serde_json::from_value(question).map_err(|_| Nonsense::UnreadableQuestion(excerpt(line)))?;
    if places.len() > MOST_PLACES {
        return Err(Nonsense::TooManyPlaces(places.len()));
    }
    let times = travel(&robot, &places).map_err(|name| Nonsense::NotOnMap(excerpt(&name)))?;
    // Numbers can always be serialised.
    let times = serde_json::to_string(&times).unwrap_or_default();
    Ok(Some(format!("{{\"type\":\"times\",\"times\":{times}}}\n")))
}

/// The assignment that an answer makes.
pub(super) fn read(line: &str, request: &AllocatorRequest) -> Result<Assignment, Nonsense> {
    let jobs = &request.jobs;
    let unreadable = |error: serde_json::Error| Nonsense::Unreadable {
        line: excerpt(line),
        why: excerpt(&error.to_string()),
    };
    let Answer::Assignment { robots: lists, ordered, deferred, declined } =
        serde_json::from_str(line).map_err(unreadable)?;
    let by_id: BTreeMap<&String, &OpenJob> = jobs.iter().map(|job| (&job.id, job)).collect();
    let mut named: BTreeMap<&String, Vec<(String, usize)>> = BTreeMap::new();
    for (robot, ids) in &lists {
        if request.robots.iter().all(|offered| offered.name != *robot) {
            return Err(Nonsense::UnknownRobot(excerpt(robot)));
        }
        for (position, id) in ids.iter().enumerate() {
            let job = by_id.get(id).ok_or_else(|| Nonsense::UnknownJob(excerpt(id)))?;
            let robots = named.entry(id).or_default();
            if robots.iter().any(|(earlier, _)| earlier == robot || job.seats.is_empty()) {
                return Err(Nonsense::Twice(described(job)));
            }
            robots.push((robot.clone(), position));
        }
    }
    let mut withheld = BTreeMap::new();
    for (ids, how) in [(&deferred, Withheld::Deferred), (&declined, Withheld::Declined)] {
        for id in ids {
            let job = by_id.get(id).ok_or_else(|| Nonsense::UnknownJob(excerpt(id)))?;
            if named.contains_key(id) || withheld.insert(id, how).is_some() {
                return Err(Nonsense::Twice(described(job)));
            } else if !request.may_withhold {
                return Err(Nonsense::NotAccepted(described(job)));
            } else if job.carried {
                return Err(Nonsense::Carried(described(job)));
            }
        }
    }
    let mut decisions = Vec::new();
    for job in jobs {
        decisions.push(match (named.remove(&job.id), withheld.get(&job.id)) {
            (Some(robots), _) => Ok(seated(job, robots)?),
            (None, Some(how)) => Err(*how),
            (None, None) if job.reward.is_none() || !request.may_withhold => {
                return Err(Nonsense::Unassigned(described(job)));
            }
            (None, None) if job.carried => return Err(Nonsense::Carried(described(job))),
            (None, None) => Err(Withheld::Declined),
        });
    }
    Ok(Assignment { jobs: decisions, is_ordered: ordered })
}

/// The robots in whose lists a job stands, in the order of its seats.
fn seated(job: &OpenJob, named: Vec<(String, usize)>) -> Result<Vec<(String, usize)>, Nonsense> {
    let robots = || excerpt(&Vec::from_iter(named.iter().map(|(robot, _)| robot.as_str())).join(", "));
    let seats = job.seats.len();
    match &named[..] {
        [(robot, _)] if job.bids.contains_key(robot) => return Ok(named),
        [(robot, _)] if job.seats.is_empty() => {
            return Err(Nonsense::NoBid { job: described(job), robot: robot.clone() });
        }
        _ if named.len() != seats => {
            return Err(Nonsense::CrewSize { job: described(job), robots: robots(), seats });
        }
        _ => {}
    }
    let mut options = Vec::new();
    for able in &job.seats {
        options.push(Vec::from_iter((0..seats).filter(|&member| able.contains(&named[member].0))));
    }
    let mut matching = Matching::default();
    matching.reset(seats, seats);
    for (seat, able) in job.seats.iter().enumerate() {
        if !matching.fill(seat, &|seat| options[seat].iter().copied()) {
            let seat = excerpt(&able.join(" or "));
            return Err(Nonsense::EmptySeat { job: described(job), robots: robots(), seat });
        }
    }
    let member = |seat: usize| Some(named[options[seat][matching.option(seat)?]].clone());
    Ok((0..seats).filter_map(member).collect())
}

fn described(job: &OpenJob) -> String {
    format!("{} {}", job.id, excerpt(&job.goal.join(" ")))
}

#[cfg(test)]
mod tests {
    use lamma_planning::plan::own_methods::OfferedRobot;

    use super::*;

    /// The reading of these lists, where r1 carries j1 and bids for j2, as r2 does.
    fn reading(lists: &str) -> Result<Vec<String>, String> {
        let job = |id: &str, bidders: &[&str]| OpenJob {
            id: id.into(),
            goal: vec!["(g)".into()],
            bids: bidders.iter().map(|robot| (robot.to_string(), 1.0)).collect(),
            carried: bidders.len() == 1,
            ..OpenJob::default()
        };
        let robots =
            ["r1", "r2"].map(|name| OfferedRobot { name: name.into(), at: None, free_at: 0.0 }).into();
        let jobs = vec![job("j1", &["r1"]), job("j2", &["r1", "r2"])];
        let line = format!(r#"{{"type": "assignment", "robots": {lists}}}"#);
        let shown = |job: Result<Vec<(String, usize)>, Withheld>| {
            job.map_or_else(|how| format!("{how:?}"), |it| it[0].0.clone())
        };
        read(&line, &AllocatorRequest { why: String::new(), time: 0.0, robots, jobs, may_withhold: true })
            .map(|assignment| assignment.jobs.into_iter().map(shown).collect())
            .map_err(|nonsense| nonsense.to_string())
    }

    /// The decision on the only job, for which r1 and r2 bid.
    fn decision(job: &OpenJob, lists: &str, may_withhold: bool) -> String {
        let bids = ["r1", "r2"].map(|robot| (robot.into(), 1.0)).into();
        let jobs = vec![OpenJob { id: "j".into(), bids, ..job.clone() }];
        let robots =
            ["r1", "r2", "r3"].map(|name| OfferedRobot { name: name.into(), at: None, free_at: 0.0 }).into();
        let line = format!(r#"{{"type": "assignment", "robots": {lists}}}"#);
        match read(&line, &AllocatorRequest { why: String::new(), time: 0.0, robots, jobs, may_withhold }) {
            Ok(assignment) => format!("{:?}", assignment.jobs[0]),
            Err(nonsense) => nonsense.to_string(),
        }
    }

    #[test]
    fn a_crew_is_named_whole_or_by_one_bidder() {
        let seats = vec![vec!["r1".into(), "r2".into()], vec!["r1".into()]];
        let job = OpenJob { seats, ..OpenJob::default() };
        for (lists, expected) in [
            (r#"{"r1": ["j"], "r2": ["j"]}"#, r#"Ok([("r2", 0), ("r1", 0)])"#),
            (r#"{"r2": ["j"]}"#, r#"Ok([("r2", 0)])"#),
            (r#"{"r3": ["j"]}"#, "to r3, but it takes a crew of 2"),
            (r#"{"r1": ["j"], "r2": ["j"], "r3": ["j"]}"#, "to r1, r2, r3, but it takes a crew of 2"),
            (r#"{"r2": ["j"], "r3": ["j"]}"#, "the seat for r1 stays empty"),
            (r#"{"r1": ["j", "j"]}"#, "twice"),
        ] {
            let found = decision(&job, lists, true);
            assert!(found.contains(expected), "{found:?} lacks {expected:?}");
        }
    }

    #[test]
    fn an_optional_job_in_no_list_is_declined_where_that_is_allowed() {
        let job = OpenJob { reward: Some(3.0), ..OpenJob::default() };
        assert_eq!(decision(&job, "{}", true), "Err(Declined)");
        assert!(decision(&job, "{}", false).contains("to any robot"));
        assert!(decision(&OpenJob { carried: true, ..job }, "{}", true).contains("already carrying"));
    }

    #[test]
    fn a_job_may_be_deferred_or_declined_instead_unless_it_is_carried() {
        assert_eq!(reading(r#"{"r1": ["j1"]}, "deferred": ["j2"]"#).unwrap(), ["r1", "Deferred"]);
        assert_eq!(reading(r#"{"r1": ["j1"]}, "declined": ["j2"]"#).unwrap(), ["r1", "Declined"]);
        for (lists, why) in [
            (r#"{"r2": ["j2"]}, "deferred": ["j1"]"#, "already carrying"),
            (r#"{"r1": ["j1", "j2"]}, "declined": ["j2"]"#, "j2 (g) twice"),
            (r#"{"r1": ["j1"]}, "deferred": ["j2"], "declined": ["j2"]"#, "j2 (g) twice"),
            (r#"{"r1": ["j1", "j2"]}, "deferred": ["j3"]"#, "the job `j3`"),
        ] {
            let refusal = reading(lists).unwrap_err();
            assert!(refusal.contains(why), "{refusal:?} lacks {why:?}");
        }
    }

    #[test]
    fn every_job_goes_to_exactly_one_of_its_bidders() {
        assert_eq!(reading(r#"{"r2": ["j2"], "r1": ["j1"]}"#).unwrap(), ["r1", "r2"]);
        for (lists, why) in [
            (r#"{"r1": ["j1", "j2"], "r9": []}"#, "the robot `r9`"),
            (r#"{"r1": ["j1", "j2", "j3"]}"#, "the job `j3`"),
            (r#"{"r1": ["j1", "j2"], "r2": ["j2"]}"#, "j2 (g) twice"),
            (r#"{"r1": ["j1"], "r1": ["j1", "j2"]}"#, "j1 (g) twice"),
            (r#"{"r1": ["j1"]}"#, "j2 (g) to any robot"),
            (r#"{"r2": ["j1", "j2"]}"#, "to r2, which did not bid"),
            (r#"["j1"]"#, "a list of jobs for each robot"),
        ] {
            let refusal = reading(lists).unwrap_err();
            assert!(refusal.contains(why), "{refusal:?} lacks {why:?}");
        }
    }
}
