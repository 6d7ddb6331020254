//! `[found_by]` in `world.toml`: jobs that the team knows nothing of until another job has ended.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, GroundAtom, Term};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::parse_condition;

use crate::goal::parse_goal;

/// For the goal fact of each hidden job: the goal fact of the job that finds it. There is no cycle.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FoundBy(pub BTreeMap<GroundAtom, GroundAtom>);

impl FoundBy {
    pub(crate) fn read(table: &BTreeMap<String, String>, task: &TeamTask) -> Result<Self, String> {
        let mut finders = BTreeMap::new();
        for (job, finder) in table {
            if finders.insert(fact(job)?, fact(finder)?).is_some() {
                return Err(format!("[found_by] \"{job}\" is listed twice: remove one entry"));
            }
        }
        // All facts are checked in one go, because each check indexes the world's objects.
        if !finders.is_empty() {
            let facts = String::from_iter(finders.iter().map(|(job, finder)| format!("{job} {finder}\n")));
            parse_goal(&format!("(and\n{facts})"), &task.domain, &task.objects)
                .map_err(|error| format!("[found_by]: {error}"))?;
        }
        let found_by = FoundBy(finders);
        match found_by.cycle() {
            Some(job) => Err(format!(
                "[found_by] forms a cycle through \"{job}\", which would never be found: remove one entry"
            )),
            None => Ok(found_by),
        }
    }

    /// A job that is among its own finders.
    fn cycle(&self) -> Option<&GroundAtom> {
        let mut reachable = BTreeSet::new();
        for mut job in self.0.keys() {
            let mut path = BTreeSet::new();
            while let Some(finder) = self.0.get(job).filter(|_| !reachable.contains(job)) {
                if !path.insert(job) {
                    return Some(job);
                }
                job = finder;
            }
            reachable.extend(path);
        }
        None
    }
}

fn fact(text: &str) -> Result<GroundAtom, String> {
    let expected = || format!("[found_by] \"{text}\": expected one fact, such as \"(treated victim3)\"");
    let Ok(Condition::Atom(atom)) = parse_condition(text) else { return Err(expected()) };
    let mut args = Vec::new();
    for term in atom.args {
        let Term::Constant(name) = term else { return Err(expected()) };
        args.push(name);
    }
    Ok(GroundAtom { predicate: atom.predicate, args })
}
