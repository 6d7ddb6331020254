//! Puts an allocator's request to a language model, as questions of a bounded size.

use std::collections::{BTreeMap, BTreeSet};

use lamma_lm::{Choice, Choices, LmError};
use lamma_planning::plan::own_methods::{AllocatorRequest, Assignment, OpenJob, Withheld};

/// A question has at most so many jobs, and each of them so many crews and predecessors. Together they stay below the 250
/// values that some services allow in a schema.
const MOST_JOBS: usize = 40;
const MOST_CREWS: usize = 5;
const LONGEST_NAME: usize = 200;

/// By robot: the time that the jobs which it has been given take.
type Loads = BTreeMap<String, f64>;

fn rounded(time: f64) -> f64 {
    (time * 10.0).round() / 10.0
}

/// Gets the assignment from `ask`, which gives the position of each job's crew. A later question's bids include the earlier
/// answers.
pub fn assign(
    request: &AllocatorRequest,
    mut ask: impl FnMut(&Choices) -> Result<Vec<Option<usize>>, LmError>,
) -> Result<Assignment, LmError> {
    let waits =
        Loads::from_iter(request.robots.iter().map(|it| (it.name.clone(), it.free_at - request.time)));
    let (mut loads, mut decisions) = (Loads::new(), Vec::new());
    for jobs in request.jobs.chunks(MOST_JOBS) {
        let choices = choices(request, jobs, &waits, &loads);
        for ((job, choice), chosen) in jobs.iter().zip(&choices.jobs).zip(ask(&choices)?) {
            let crew = chosen.map(|at| &choice.crews[at].0).ok_or(Withheld::Declined);
            if let Ok(crew) = crew {
                book(&mut loads, job, crew, &waits);
            }
            decisions.push(crew.map(|crew| crew.iter().map(|robot| (robot.clone(), 0)).collect()));
        }
    }
    Ok(Assignment { jobs: decisions, is_ordered: false })
}

fn book(loads: &mut Loads, job: &OpenJob, crew: &[String], waits: &Loads) {
    let time = (job.bids[&crew[0]] - waits[&crew[0]]).max(0.0);
    for robot in crew {
        *loads.entry(robot.clone()).or_default() += time;
    }
}

fn choices(request: &AllocatorRequest, jobs: &[OpenJob], waits: &Loads, loads: &Loads) -> Choices {
    let load = |robot: &String| loads.get(robot).copied().unwrap_or(0.0);
    // If each job listed its lowest bids, a large team's jobs would all list the same few robots.
    let mut expected = loads.clone();
    let (mut listed, mut all) = (BTreeSet::new(), Vec::new());
    for job in jobs {
        let shortlist = shortlist(job, waits, &expected);
        book(&mut expected, job, &shortlist[0], waits);
        listed.extend(shortlist.iter().flatten().cloned());
        let mut crews = Vec::new();
        for crew in shortlist {
            let lead = &crew[0];
            let start = crew.iter().map(|robot| waits[robot] + load(robot)).fold(0.0, f64::max);
            let bid = rounded(job.bids[lead] - waits[lead] + start);
            crews.push((crew, bid));
        }
        crews.sort_by(|a, b| a.1.total_cmp(&b.1));
        let is_optional = job.reward.is_some() && request.may_withhold && !job.carried;
        all.push(Choice { text: described(job, jobs), crews, is_optional });
    }
    let mut robots = Vec::new();
    for robot in request.robots.iter().filter(|it| listed.contains(&it.name)) {
        let place = robot.at.as_ref().map_or_default(|place| format!(" at {place},"));
        let busy = rounded(waits[&robot.name] + load(&robot.name));
        let state = if busy > 0.0 { format!("busy for {busy}") } else { "free".to_owned() };
        robots.push(format!("{}:{place} {state}", robot.name));
    }
    Choices { why: request.why.clone(), time: rounded(request.time), robots, jobs: all }
}

/// The crews that would be done first, in the order of the job's seats. There is at least one.
fn shortlist(job: &OpenJob, waits: &Loads, loads: &Loads) -> Vec<Vec<String>> {
    let load = |robot: &String| loads.get(robot).copied().unwrap_or(0.0);
    let ranked = |robots: Vec<&String>, time: &dyn Fn(&String) -> f64| {
        let mut robots = Vec::from_iter(robots.into_iter().cloned());
        robots.sort_by(|a, b| (time(a) + load(a)).total_cmp(&(time(b) + load(b))));
        robots
    };
    let leads = ranked(job.bids.keys().collect(), &|robot| job.bids[robot]);
    let partners = job.seats.iter().skip(1).map(|able| ranked(able.iter().collect(), &|robot| waits[robot]));
    let (partners, mut crews, mut seen) = (Vec::from_iter(partners), Vec::new(), BTreeSet::new());
    for turn in 0..MOST_CREWS {
        for lead in leads.iter().take(MOST_CREWS) {
            let mut crew = vec![lead.clone()];
            for able in &partners {
                let free = Vec::from_iter(able.iter().filter(|it| !crew.contains(it)));
                crew.extend(free.get(turn).or(free.first()).map(|it| (*it).clone()));
            }
            // The scheduler fills the other seats of a robot that is named alone.
            crew.truncate(if crew.len() > partners.len() { crew.len() } else { 1 });
            if crews.len() < MOST_CREWS && seen.insert(BTreeSet::from_iter(crew.clone())) {
                crews.push(crew);
            }
        }
    }
    crews
}

fn described(job: &OpenJob, all: &[OpenJob]) -> String {
    let mut facts = vec![String::from_iter(job.name.chars().take(LONGEST_NAME))];
    if let Some(details) = &job.details {
        match (&details.from, &details.to) {
            (Some(from), Some(to)) if from != to => facts.push(format!("from {from} to {to}")),
            (from, to) => facts.extend(from.as_ref().or(to.as_ref()).map(|place| format!("at {place}"))),
        }
        facts.push(format!("takes {}", rounded(details.work)));
        if let Some((earliest, latest)) = details.window {
            if earliest > 0.0 {
                facts.push(format!("begins at time {} or later", rounded(earliest)));
            }
            facts.extend(latest.map(|latest| format!("must begin by time {}", rounded(latest))));
        }
    }
    let earlier = (1..).zip(all).filter(|(_, other)| job.after.contains(&other.id));
    facts.extend(earlier.take(MOST_CREWS).map(|(number, _)| format!("after part {number}")));
    facts.extend(job.reward.map(|reward| format!("optional with reward {reward}")));
    facts.join(", ")
}

#[cfg(test)]
mod tests {
    use lamma_planning::plan::own_methods::OfferedRobot;

    use super::*;

    #[test]
    fn a_large_team_gets_small_questions_that_can_spread_the_work() {
        let robots = Vec::from_iter((0..300).map(|it| OfferedRobot {
            name: format!("r{it}"),
            at: None,
            free_at: 0.0,
        }));
        let bids = BTreeMap::from_iter(robots.iter().map(|robot| (robot.name.clone(), 10.0)));
        let jobs = vec![OpenJob { bids, ..OpenJob::default() }; 100];
        let request = AllocatorRequest { robots, jobs, ..AllocatorRequest::default() };
        let mut busy = BTreeSet::new();
        let assignment = assign(&request, |choices| {
            assert!(choices.jobs.len() <= MOST_JOBS && choices.robots.len() <= MOST_JOBS * MOST_CREWS);
            assert!(choices.jobs.iter().all(|job| job.crews.len() == MOST_CREWS));
            let idle = |job: &Choice| job.crews.iter().position(|(crew, _)| busy.insert(crew.clone()));
            Ok(choices.jobs.iter().map(idle).collect())
        });
        assert!(assignment.unwrap().jobs.iter().all(Result::is_ok) && busy.len() == 100);
    }
}
