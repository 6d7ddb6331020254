//! From one line to many faults: lists, `each` robot, `every` step, kinds, and what the seed draws (`any`, `random`).

use std::collections::{BTreeMap, BTreeSet};

use lamma_domains::seed::Seed;
use serde::{Deserialize, Serialize};

use super::grammar::{Fault, Point, Trigger};
use super::reading::{hits_each_at_once, killed_share, parse};
use super::robots::Robots;
use super::target::Target;
use super::words::{Word, Wrong, words};

/// Steps that most plans have: what is drawn from where no run is known.
const EARLY: u64 = 6;

/// The most rows that the lists of a campaign may expand to.
pub const MOST_LINES: usize = 10_000;

/// Whose steps a fault counts that names no robot.
const TEAM: &str = "the team";

/// Words that expand, and so cannot name a robot.
const RESERVED: [&str; 4] = ["each", "any", "every", "random"];

/// The words that can follow a fault's target. Any other word after `any` or `each` is a kind.
const CLAUSES: [&str; 8] = ["at", "before", "during", "after", "in", "for", "back", "by"];

/// How a task goes when nothing happens: what faults can be tied to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Course {
    /// The team, in roster order, with how many steps each takes.
    pub steps: Vec<(String, u64)>,
    /// The logical times, rounded down, at which the steps of each robot start.
    pub starts: BTreeMap<String, Vec<u64>>,
}

impl Course {
    /// Of a team of which no run is known.
    pub fn unknown<'a>(team: impl IntoIterator<Item = &'a str>) -> Self {
        Course { steps: team.into_iter().map(|name| (name.to_string(), 0)).collect(), ..Course::default() }
    }

    /// All that a line stands for, in its order. Each item has the faults of one run: several for a killed share, and
    /// for a kind that is struck once. `any` avoids the robots named by `earlier` faults of the same run.
    pub fn faults(
        &self,
        text: &str,
        team: &Robots<'_>,
        seed: u64,
        earlier: &[Fault],
    ) -> Result<Vec<Vec<Fault>>, Wrong> {
        let text = &team.resolved(text);
        let taken: Vec<&str> = earlier.iter().filter_map(Fault::robot).collect();
        expand(text, self, team, seed, &taken)?
            .iter()
            .map(|line| together(text, line, team, seed, earlier))
            .collect()
    }

    /// Whether the steps are known.
    fn is_known(&self) -> bool {
        self.steps.iter().any(|(_, steps)| *steps > 0)
    }

    /// The steps of one robot; of the whole team, if it is none.
    pub fn of(&self, name: &str) -> u64 {
        let own = self.steps.iter().find(|(robot, _)| robot.eq_ignore_ascii_case(name));
        own.map_or_else(|| self.steps.iter().map(|(_, steps)| steps).sum(), |(_, steps)| *steps)
    }
}

/// The faults of one run that a line without open words stands for.
fn together(
    text: &str,
    line: &[Word],
    team: &Robots<'_>,
    seed: u64,
    earlier: &[Fault],
) -> Result<Vec<Fault>, Wrong> {
    let as_written = parse(text, line)?;
    let losses = earlier.iter().filter(|it| it.loses_a_robot());
    let lost = BTreeSet::from_iter(losses.filter_map(Fault::robot));
    let (mut robots, count) = if let Some(share) = killed_share(text, line)? {
        let drawn = |share: f64| Target::Share(share).robots(team, Seed::new(seed, &["kill"]));
        (drawn(1.0), drawn(share).len())
    } else if !as_written.is_ongoing()
        && let Some(all) = as_written.robot().and_then(|word| team.of_plural(word))
    {
        (all.to_vec(), all.len())
    } else {
        return Ok(vec![as_written]);
    };
    // A robot dies only once.
    if as_written.loses_a_robot() || as_written.is_ongoing() {
        robots.retain(|robot| !lost.contains(robot));
    }
    let (mut line, at) = (line.to_vec(), target_position(line));
    let mut faults = Vec::new();
    for robot in robots.into_iter().take(count) {
        line[at].choices = vec![robot.into()];
        faults.push(parse(text, &line)?);
    }
    Ok(faults)
}

/// Where a line says whom it befalls: after its first word, or after the `of` of a fault of messages.
fn target_position(line: &[Word]) -> usize {
    let is_own_of =
        |at: &usize| line[at - 1].text() == "of" && !matches!(line[at - 2].text(), "bursts" | "holder");
    let has_amount =
        matches!(line.first().map(Word::text), Some("loss" | "delay" | "duplicate" | "reorder" | "corrupt"));
    (2..line.len()).find(is_own_of).filter(|_| has_amount).unwrap_or(1)
}

/// Where the kind of `any medic` or `each medic` stands.
fn kind_position(line: &[Word]) -> Option<usize> {
    let at = target_position(line);
    // `unable` has its skill between the target and the moment.
    let skills = usize::from(line.first()?.text() == "unable");
    let following = line.get(at + 1..at + 2 + skills)?;
    let has_kind = following.iter().all(|word| !CLAUSES.contains(&word.text()));
    (matches!(line[at].text(), "any" | "each") && has_kind).then_some(at + 1)
}

/// Faults like those that a line stands for in any team. None for a wrong line.
pub fn samples(text: &str) -> Vec<Fault> {
    let (line, mut text) = (words(text).unwrap_or_default(), text.to_string());
    if let Some(at) = kind_position(&line) {
        text.replace_range(line[at].place.clone(), "");
    }
    let team = ["robot"];
    Course::unknown(team).faults(&text, &Robots::named(&team), 0, &[]).unwrap_or_default().concat()
}

/// The words of each fault that a line stands for.
fn expand(
    text: &str,
    course: &Course,
    team: &Robots<'_>,
    seed: u64,
    taken: &[&str],
) -> Result<Vec<Vec<Word>>, Wrong> {
    if let Some((name, _)) = course.steps.iter().find(|(name, _)| RESERVED.contains(&name.as_str())) {
        let what = format!("the robot name `{name}` is a keyword in fault descriptions: rename the robot");
        return Err(Wrong { text: text.into(), place: 0..text.len(), what });
    }
    lists(text)?;
    let mut faults = Vec::new();
    let mut open = vec![words(text)?];
    // All shares are killed at the same random moment, so that they can be compared.
    let drawn_for = if killed_share(text, &open[0])?.is_some() { "kill a share" } else { text };
    let mut random = Seed::new(seed, &[&["fault", drawn_for], taken].concat());
    while let Some(line) = open.pop() {
        match widen(text, &line, course, team, taken, &mut random)? {
            // The first of a list comes first.
            Some(lines) => open.extend(lines.into_iter().rev()),
            None => faults.push(line),
        }
    }
    Ok(faults)
}

/// The lines that a line with lists stands for: each is a row of the table and a point in the plot.
pub fn lists(text: &str) -> Result<Vec<String>, Wrong> {
    let mut lines = vec![String::new()];
    for word in words(text)? {
        if lines.len() * word.choices.len() > MOST_LINES {
            let what = format!("the lists expand to more than {MOST_LINES} faults: shorten them");
            return Err(Wrong { text: text.into(), place: word.place, what });
        }
        let with = |line: &String| -> Vec<String> {
            word.choices.iter().map(|choice| format!("{line} {choice}").trim_start().to_string()).collect()
        };
        lines = lines.iter().flat_map(with).collect();
    }
    Ok(lines)
}

/// Whether chance has a part in what a line stands for.
pub fn is_drawn(text: &str) -> bool {
    let Ok(line) = words(text) else { return false };
    let hits_a_share = line.windows(2).any(|pair| {
        matches!(pair[0].text(), "slow" | "kill" | "pause" | "cut") && pair[1].text().ends_with('%')
    });
    hits_a_share || hits_each_at_once(text) || line.iter().any(|word| matches!(word.text(), "any" | "random"))
}

/// What the first open word of a line stands for; None if there is none.
fn widen(
    text: &str,
    line: &[Word],
    course: &Course,
    team: &Robots<'_>,
    taken: &[&str],
    random: &mut Seed,
) -> Result<Option<Vec<Vec<Word>>>, Wrong> {
    let with = |at: usize, choices: Vec<String>| -> Vec<Vec<Word>> {
        let one = |choice: String| {
            let mut line = line.to_vec();
            line[at].choices = vec![choice];
            line
        };
        choices.into_iter().map(one).collect()
    };
    if let Some(at) = line.iter().position(|word| word.choices.len() > 1) {
        return Ok(Some(with(at, line[at].choices.clone())));
    }
    let kind = kind_position(line).map(|at| {
        let wrong = |what| Wrong { text: text.into(), place: line[at].place.clone(), what };
        team.of_kind(line[at].text()).map(|robots| (at, robots)).map_err(wrong)
    });
    let kind = kind.transpose()?;
    // The robot or the plural takes the place of both words.
    let naming = |at: usize, names: Vec<String>| {
        let mut lines = with(at, names);
        if let Some((kind_at, _)) = kind {
            for line in &mut lines {
                line.remove(kind_at);
            }
        }
        lines
    };
    if let Some((at, _)) = kind.filter(|(at, _)| line[at - 1].text() == "each" && hits_each_at_once(text)) {
        return Ok(Some(naming(at - 1, vec![team.plural_of(line[at].text())])));
    }
    // Who comes before when: the steps are theirs.
    if let Some(at) =
        line.iter().position(|word| word.text() == "any" || word.text() == "each" && !hits_each_at_once(text))
    {
        let steps_matter = line.iter().any(|word| matches!(word.text(), "every" | "random"));
        let time = line.windows(2).find(|pair| pair[0].text() == "time").map(|pair| pair[1].text());
        let fixed =
            line.windows(2).find(|pair| matches!(pair[0].text(), "before" | "during" | "after" | "at"));
        let least =
            fixed.and_then(|pair| pair[1].text().parse::<u64>().ok()).unwrap_or(u64::from(steps_matter));
        let fits = course.steps.iter().filter(|(_, steps)| !course.is_known() || *steps >= least);
        let mut names: Vec<String> = fits.map(|(name, _)| name.clone()).collect();
        if let Some((_, robots)) = kind {
            names.retain(|name| robots.contains(&name.as_str()));
        }
        if names.is_empty() {
            let who = kind.map_or("robot", |(at, _)| line[at].text());
            let what = format!("no {who} executes {least} or more steps in the fault-free run");
            return Err(Wrong { text: text.into(), place: line[at].place.clone(), what });
        }
        if line[at].text() == "any" {
            let from = time.and_then(|time| time.parse::<f64>().ok()).map(|time| time as u64);
            let works =
                |name: &String| course.starts.get(name).and_then(|starts| starts.last().copied()) >= from;
            prefer(&mut names, |name| !taken.contains(&name.as_str()));
            prefer(&mut names, works);
            names = vec![names.swap_remove(random.below(names.len()))];
        }
        return Ok(Some(naming(at, names)));
    }
    let Some(at) = line.iter().position(|word| matches!(word.text(), "every" | "random")) else {
        return Ok(None);
    };
    // Whose steps they are: with a step in place of the word the line is a fault and tells.
    let one = parse(text, &with(at, vec!["1".into()])[0])?;
    let robot = one.robot().filter(|name| !name.ends_with('%'));
    let who = robot.unwrap_or(TEAM);
    let several = robot.and_then(|word| team.of_plural(word));
    let steps = match several {
        _ if !course.is_known() => EARLY,
        // A step that each of them takes, apart from the idle ones.
        Some(robots) => robots.iter().map(|it| course.of(it)).filter(|steps| *steps > 0).min().unwrap_or(0),
        None => course.of(who),
    };
    if steps == 0 {
        let what = format!("{who} executes no steps in the fault-free run");
        return Err(Wrong { text: text.into(), place: line[at].place.clone(), what });
    }
    let mut moments = match course.starts.get(who) {
        Some(starts) if one.time().is_some() => starts.clone(),
        None if one.time().is_some() && (robot.is_none() || several.is_some()) && course.is_known() => {
            let mut times = BTreeSet::new();
            for (name, starts) in &course.starts {
                if several.is_none_or(|robots| robots.contains(&name.as_str())) {
                    times.extend(starts.iter().copied());
                }
            }
            Vec::from_iter(times)
        }
        _ => (1..=steps).collect(),
    };
    moments.dedup();
    if line[at].text() == "random" {
        // At time 0 there is nothing to recover from yet.
        prefer(&mut moments, |moment| *moment > 0);
        moments = vec![moments[random.below(moments.len())]];
    }
    Ok(Some(with(at, moments.iter().map(ToString::to_string).collect())))
}

/// Keeps the choices that fit, unless none does.
fn prefer<T>(choices: &mut Vec<T>, fits: impl Fn(&T) -> bool) {
    if choices.iter().any(&fits) {
        choices.retain(fits);
    }
}

/// Whose steps a fault counts.
fn whose(fault: &Fault) -> &str {
    fault.robot().unwrap_or(TEAM)
}

/// Faults that cannot land in this course, with the reason: their step never comes.
pub fn never(fault: &Fault, course: &Course) -> Option<String> {
    let step = match fault {
        Fault::World(_, Trigger::Step(step), _) => *step,
        Fault::Process(_, _, Point::Step(_, step)) | Fault::Link(_, _, Point::Step(_, step), _) => *step,
        _ => return None,
    };
    let (who, steps) = (whose(fault), course.of(whose(fault)));
    (step > steps).then(|| match steps {
        0 => format!("`{fault}` cannot take effect: {who} executes no steps in the fault-free run"),
        _ => format!("`{fault}` cannot take effect: {who} executes only {steps} steps in the fault-free run"),
    })
}
