//! `[priority]` and `[due]` in `world.toml`: how urgent each job is, by its fact.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Urgency, parse_ground_atom};

use crate::settings::Settings;

pub(crate) fn read(settings: &Settings) -> Result<BTreeMap<GroundAtom, Urgency>, String> {
    let fact = |table: &str, text: &str| {
        parse_ground_atom(text)
            .map_err(|_| format!("[{table}] \"{text}\": expected one fact, such as \"(washed panel3)\""))
    };
    let mut urgencies: BTreeMap<GroundAtom, Urgency> = BTreeMap::new();
    for (text, &priority) in &settings.priority {
        urgencies.entry(fact("priority", text)?).or_default().priority = priority;
    }
    for (text, &due) in &settings.due {
        urgencies.entry(fact("due", text)?).or_default().due = Some(due);
    }
    Ok(urgencies)
}
