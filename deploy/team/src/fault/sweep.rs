//! From one line to many faults: lists, `each` robot, `every` step, and what the seed draws (`any`, `random`).

use lamma_domains::seed::Seed;

use super::grammar::{Fault, Point, Whom};
use super::reading::parse;
use super::words::{Word, Wrong, words};

/// Steps that most plans have: what is drawn from where no run is known.
const EARLY: u64 = 6;

/// How a task goes when nothing happens: what faults can be tied to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    /// The team, in roster order, with how many steps each takes.
    pub steps: Vec<(String, u64)>,
}

impl Course {
    /// Of a team of which no run is known.
    pub fn unknown<'a>(team: impl IntoIterator<Item = &'a str>) -> Self {
        Course { steps: team.into_iter().map(|name| (name.to_string(), 0)).collect() }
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

/// All faults that a line stands for, in its order.
pub fn sweep(text: &str, course: &Course, seed: u64) -> Result<Vec<Fault>, Wrong> {
    let mut faults = Vec::new();
    let mut open = vec![words(text)?];
    let mut random = Seed::new(seed, &["fault", text]);
    while let Some(line) = open.pop() {
        match widen(text, &line, course, &mut random)? {
            // The first of a list comes first.
            Some(lines) => open.extend(lines.into_iter().rev()),
            None => faults.push(parse(text, &line)?),
        }
    }
    Ok(faults)
}

/// The lines that a line with lists stands for: each is a row of the table and a point in the plot.
pub fn lists(text: &str) -> Result<Vec<String>, Wrong> {
    let mut lines = vec![String::new()];
    for word in words(text)? {
        let with = |line: &String| -> Vec<String> {
            word.choices.iter().map(|choice| format!("{line} {choice}").trim_start().to_string()).collect()
        };
        lines = lines.iter().flat_map(with).collect();
    }
    Ok(lines)
}

/// Whether chance has a part in what a line stands for.
pub fn is_drawn(text: &str) -> bool {
    words(text).is_ok_and(|line| line.iter().any(|word| matches!(word.text(), "any" | "random")))
}

/// What the first open word of a line stands for; None if there is none.
fn widen(
    text: &str,
    line: &[Word],
    course: &Course,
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
    if let Some(at) = line.iter().position(|word| matches!(word.text(), "each" | "any")) {
        let steps_matter = line.iter().any(|word| matches!(word.text(), "every" | "random"));
        let fixed =
            line.windows(2).find(|pair| matches!(pair[0].text(), "before" | "during" | "after" | "at"));
        let least =
            fixed.and_then(|pair| pair[1].text().parse::<u64>().ok()).unwrap_or(u64::from(steps_matter));
        let fits = course.steps.iter().filter(|(_, steps)| !course.is_known() || *steps >= least);
        let names: Vec<String> = fits.map(|(name, _)| name.clone()).collect();
        if names.is_empty() {
            let what = format!("nobody of the team takes {least} steps when nothing happens");
            return Err(Wrong { text: text.into(), place: line[at].place.clone(), what });
        }
        let drawn = line[at].text() == "any";
        let names = if drawn { vec![names[random.below(names.len())].clone()] } else { names };
        return Ok(Some(with(at, names)));
    }
    let Some(at) = line.iter().position(|word| matches!(word.text(), "every" | "random")) else {
        return Ok(None);
    };
    // Whose steps they are: with a step in place of the word the line is a fault and tells.
    let one = parse(text, &with(at, vec!["1".into()])[0])?;
    let steps = if course.is_known() { course.of(whose(&one)) } else { EARLY };
    if steps == 0 {
        let what = format!("{} takes no step when nothing happens", whose(&one));
        return Err(Wrong { text: text.into(), place: line[at].place.clone(), what });
    }
    Ok(Some(match line[at].text() {
        "every" => with(at, (1..=steps).map(|step| step.to_string()).collect()),
        _ => with(at, vec![(1 + random.below(usize::try_from(steps).unwrap_or(1))).to_string()]),
    }))
}

/// Whose steps a fault counts.
pub fn whose(fault: &Fault) -> &str {
    match fault {
        Fault::World(robot, ..)
        | Fault::Process(Whom::Robot(robot), ..)
        | Fault::Link(Some(Whom::Robot(robot)), ..) => robot,
        Fault::Process(..) | Fault::Link(..) | Fault::Model(_) => "the team",
    }
}

/// Faults that cannot land in this course, with the reason: their step never comes.
pub fn never(fault: &Fault, course: &Course) -> Option<String> {
    let step = match fault {
        Fault::World(_, step, _) => *step,
        Fault::Process(_, _, Point::Step(_, step)) | Fault::Link(_, _, Point::Step(_, step), _) => *step,
        Fault::Process(..) | Fault::Link(..) | Fault::Model(_) => return None,
    };
    let (who, steps) = (whose(fault), course.of(whose(fault)));
    (step > steps).then(|| match steps {
        0 => format!("`{fault}` cannot land: {who} takes no step when nothing happens"),
        _ => format!("`{fault}` cannot land: {who} takes {steps} steps when nothing happens"),
    })
}
