//! From one line to many faults: lists, `each` robot, `every` step, and what the seed draws (`any`, `random`).

use std::collections::{BTreeMap, BTreeSet};

use lamma_domains::seed::Seed;
use serde::{Deserialize, Serialize};

use super::grammar::{Fault, Point, Trigger};
use super::reading::{has_rate, killed_share, parse};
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

    /// All that a line stands for, in its order. Each item has the faults of one run: several for a killed share. `any`
    /// avoids the robots named by `earlier` faults of the same run.
    pub fn faults(&self, text: &str, seed: u64, earlier: &[Fault]) -> Result<Vec<Vec<Fault>>, Wrong> {
        let taken: Vec<&str> = earlier.iter().filter_map(Fault::robot).collect();
        expand(text, self, seed, &taken)?
            .iter()
            .map(|line| self.together(text, line, seed, earlier))
            .collect()
    }

    fn together(&self, text: &str, line: &[Word], seed: u64, earlier: &[Fault]) -> Result<Vec<Fault>, Wrong> {
        let as_written = parse(text, line)?;
        let Some(share) = killed_share(text, line)? else { return Ok(vec![as_written]) };
        let team = Vec::from_iter(self.steps.iter().map(|(name, _)| name.as_str()));
        let kill = |robot: &str| {
            let mut line = line.to_vec();
            line[1].choices = vec![robot.into()];
            parse(text, &line)
        };
        let drawn = |share: f64| Target::Share(share).robots(&team, Seed::new(seed, &["kill"]));
        let losses = earlier.iter().filter(|it| it.loses_a_robot());
        let lost = BTreeSet::from_iter(losses.filter_map(Fault::robot));
        let left = drawn(1.0).into_iter().filter(|robot| !lost.contains(robot));
        left.take(drawn(share).len()).map(kill).collect()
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

/// The words of each fault that a line stands for.
fn expand(text: &str, course: &Course, seed: u64, taken: &[&str]) -> Result<Vec<Vec<Word>>, Wrong> {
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
        match widen(text, &line, course, taken, &mut random)? {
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
    hits_a_share || has_rate(text) || line.iter().any(|word| matches!(word.text(), "any" | "random"))
}

/// What the first open word of a line stands for; None if there is none.
fn widen(
    text: &str,
    line: &[Word],
    course: &Course,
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
    // Who comes before when: the steps are theirs.
    if let Some(at) =
        line.iter().position(|word| word.text() == "any" || word.text() == "each" && !has_rate(text))
    {
        let steps_matter = line.iter().any(|word| matches!(word.text(), "every" | "random"));
        let time = line.windows(2).find(|pair| pair[0].text() == "time").map(|pair| pair[1].text());
        let fixed =
            line.windows(2).find(|pair| matches!(pair[0].text(), "before" | "during" | "after" | "at"));
        let least =
            fixed.and_then(|pair| pair[1].text().parse::<u64>().ok()).unwrap_or(u64::from(steps_matter));
        let fits = course.steps.iter().filter(|(_, steps)| !course.is_known() || *steps >= least);
        let mut names: Vec<String> = fits.map(|(name, _)| name.clone()).collect();
        if names.is_empty() {
            let what = format!("no robot executes {least} or more steps in the fault-free run");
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
        return Ok(Some(with(at, names)));
    }
    let Some(at) = line.iter().position(|word| matches!(word.text(), "every" | "random")) else {
        return Ok(None);
    };
    // Whose steps they are: with a step in place of the word the line is a fault and tells.
    let one = parse(text, &with(at, vec!["1".into()])[0])?;
    let robot = one.robot().filter(|name| !name.ends_with('%'));
    let who = robot.unwrap_or(TEAM);
    let steps = if course.is_known() { course.of(who) } else { EARLY };
    if steps == 0 {
        let what = format!("{who} executes no steps in the fault-free run");
        return Err(Wrong { text: text.into(), place: line[at].place.clone(), what });
    }
    let mut moments = match course.starts.get(who) {
        Some(starts) if one.time().is_some() => starts.clone(),
        None if one.time().is_some() && robot.is_none() && course.is_known() => {
            Vec::from_iter(course.starts.values().flatten().copied().collect::<BTreeSet<u64>>())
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
