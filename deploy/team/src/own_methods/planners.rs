//! The values of `--planner`: which robot bids with which command.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_pddl::Name;
use lamma_planning::plan::own_methods::OwnMethods;
use thiserror::Error;

use crate::executor::split_robots;

/// What stands for the paths of the domain, the problem and the plan.
const PLACEHOLDERS: [&str; 3] = ["{domain}", "{problem}", "{plan}"];

/// A value of `--planner` that cannot be used.
#[derive(Debug, Error)]
pub(super) enum PlannerError {
    #[error("--planner `{0}`: a closing quote is missing")]
    Quotes(String),
    #[error("--planner `{0}` is missing {1}: write \"COMMAND {{domain}} {{problem}} {{plan}}\"")]
    Lacks(String, &'static str),
    #[error(
        "--planner: there is no robot `{0}`; the robots are \
         {1}. To set an environment variable, write `env {0}=… COMMAND`"
    )]
    UnknownRobot(String, String),
    #[error("--planner is specified twice for {0}; write ROBOT=COMMAND once for each robot")]
    Twice(String),
}

/// A planner's command. No shell runs it, so a path is never read as anything else.
#[derive(Clone, Debug)]
pub(super) struct Planner {
    /// As it was given.
    pub line: String,
    words: Vec<String>,
}

impl Planner {
    /// The planner runs in a folder of its own, so words that name files in `directory` become whole paths.
    fn parse(line: &str, directory: &Path) -> Result<Planner, PlannerError> {
        let words = shlex::split(line).ok_or_else(|| PlannerError::Quotes(line.into()))?;
        if let Some(missing) = PLACEHOLDERS.into_iter().find(|it| !words.iter().any(|word| word.contains(it)))
        {
            return Err(PlannerError::Lacks(line.into(), missing));
        }
        let whole = |word: String| match directory.join(&word) {
            path if path.is_file() => path.display().to_string(),
            _ => word,
        };
        Ok(Planner { line: line.trim().into(), words: words.into_iter().map(whole).collect() })
    }

    /// The program and its arguments, with the paths of the domain, the problem and the plan.
    pub(crate) fn words(&self, paths: [&Path; 3]) -> Vec<String> {
        let fill = |piece: &str| {
            let filled = |(placeholder, path): (&str, &Path)| {
                Some(format!("{}{}", piece.strip_suffix(placeholder)?, path.display()))
            };
            PLACEHOLDERS.into_iter().zip(paths).find_map(filled).unwrap_or_else(|| piece.to_owned())
        };
        self.words.iter().map(|word| word.split_inclusive('}').map(fill).collect()).collect()
    }
}

/// The planners of a team.
#[derive(Debug, Default)]
pub(super) struct Planners {
    named: BTreeMap<Name, Planner>,
    for_all: Option<Planner>,
}

impl Planners {
    pub(crate) fn parse(own: &OwnMethods) -> Result<Planners, PlannerError> {
        let mut planners = Planners::default();
        for value in &own.planners {
            let (robots, line) = split_robots(value).unzip();
            let planner = Planner::parse(line.unwrap_or(value), Path::new(&own.directory))?;
            let Some(robots) = robots else {
                if planners.for_all.replace(planner).is_some() {
                    return Err(PlannerError::Twice("all robots".into()));
                }
                continue;
            };
            for robot in robots.split(',').map(str::trim) {
                if planners.named.insert(Name::new(robot), planner.clone()).is_some() {
                    return Err(PlannerError::Twice(robot.into()));
                }
            }
        }
        Ok(planners)
    }

    /// Fails if a robot is named that the team does not have.
    pub fn check(&self, team: &[&str]) -> Result<(), PlannerError> {
        match self.named.keys().find(|name| !team.iter().any(|member| **name == *member)) {
            Some(name) => Err(PlannerError::UnknownRobot(name.to_string(), team.join(", "))),
            None => Ok(()),
        }
    }

    /// A robot's own takes precedence over that for all.
    pub fn of(&self, robot: &str) -> Option<&Planner> {
        self.named.get(&Name::new(robot)).or(self.for_all.as_ref())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(values: &[&str]) -> Result<Planners, PlannerError> {
        let planners = values.iter().map(ToString::to_string).collect();
        Planners::parse(&OwnMethods { planners, directory: "/nowhere".into(), allocator: None })
    }

    #[test]
    fn a_path_stays_one_argument_whatever_it_holds() {
        let planners = parse(&["p --out={plan} 'a b' {domain} {problem}"]).unwrap();
        let words = planners.of("r1").unwrap().words(["$(x) {plan}", "q; r", "'"].map(Path::new));
        assert_eq!(words, ["p", "--out='", "a b", "$(x) {plan}", "q; r"]);
    }

    #[test]
    fn a_named_robot_has_its_own() {
        let planners = parse(&["R1,r3=a {domain} {problem} {plan}"]).unwrap();
        assert!(planners.of("r1").is_some() && planners.of("r2").is_none());
        assert!(
            matches!(planners.check(&["r1", "r2"]), Err(PlannerError::UnknownRobot(name, _)) if name == "r3")
        );
    }
}
