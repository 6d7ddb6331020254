//! `lamma fault rank` and `lamma fault suite 3`: runs several methods, among them the example allocators, on the same
//! faults, and prints their ranking. `lamma-experiments` makes the runs; this file sets up their folder.

use std::path::Path;
use std::time::Instant;

use lamma_experiments::fault::experiment::Workspace;
use lamma_experiments::fault::{Contest, INPUTS, Ranking, check_python, store};
use lamma_experiments::method_identity;
use lamma_experiments::result_log::{Earlier, ResultLog, world_identity};
use lamma_team::error::Failure;
use lamma_team::exit;
use serde_json::json;

use crate::cli::Format;
use crate::out::{say, table_text};
use crate::request::ranking::Request;

const CAMPAIGN: &str = "ranked-campaign.toml";
const EXAMPLES: &str = "example-allocators";
const RUNS: &str = "runs";

/// Runs and prints a ranking. `command` is the command line that repeats it, which is stored with the results.
pub fn rank(
    request: &Request,
    out: Option<&Path>,
    jobs: usize,
    format: Format,
    command: &str,
) -> Result<u8, Failure> {
    let start = Instant::now();
    check_python()?;
    let (mut contest, campaign) = request.contest()?;
    contest.check()?;
    // A finished ranking is never reused: the program behind an allocator's command may have changed.
    let mut own = [&Ranking::FILES[..], &[RUNS, EXAMPLES]].concat();
    // A stored campaign that is ranked again needs its inputs where they are.
    if !campaign.contains(INPUTS) {
        own.push(INPUTS);
    }
    let stored = out.and_then(|out| std::fs::read_to_string(out.join(CAMPAIGN)).ok());
    if stored.is_some_and(|stored| stored != campaign) {
        own.push(CAMPAIGN);
    }
    let log = ResultLog::open(out, &identity(&contest, &campaign)?, Earlier::MoveAside(&own))?;
    let folder = log.folder().to_path_buf();
    store(&folder, CAMPAIGN, &campaign)?;
    contest.methods.extend(request.examples(&folder.join(EXAMPLES))?);
    eprintln!("methods: {}", Vec::from_iter(contest.methods.iter().map(|one| one.name.as_str())).join(", "));

    let place = Workspace { log, runs: folder.join(RUNS), jobs };
    let Some(ranking) = contest.run(&place)? else { return Ok(exit::GAVE_UP) };
    ranking.write(&folder, command)?;
    if ranking.partial().is_none() {
        place.log.complete()?;
    }
    match format {
        Format::Json => {
            let mut json = ranking.json(command);
            json["out"] = json!(folder.to_string_lossy());
            say(json);
        }
        Format::Text => {
            ranking.tables().iter().for_each(|table| say(table_text(table)));
            say(format_args!(
                "in {:.1} s; {}",
                start.elapsed().as_secs_f64(),
                out.unwrap_or(&folder).display()
            ));
        }
    }
    Ok(ranking.exit())
}

/// What an interrupted ranking must share with the one that resumes it.
fn identity(contest: &Contest, campaign: &str) -> Result<String, Failure> {
    let methods = Vec::from_iter(contest.methods.iter().map(|method| &method.name));
    let mut identity = format!("ranking {campaign}{methods:?}{:?}", contest.deadline);
    for subject in &contest.plan.subjects {
        identity += &world_identity(&subject.spec)?;
    }
    for spec in contest.methods.iter().filter_map(|method| method.specs.first()) {
        identity += &method_identity(spec);
    }
    Ok(identity)
}
