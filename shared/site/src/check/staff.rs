//! Reads the keys of verbs and jobs that name robots and kinds: `by`, and `takes` for each kind.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::row::Row;
use super::table::Table;
use crate::error::{Result, list, suggest};
use crate::names::Label;
use crate::site::{Crowd, Robot, Takes};

/// The most robots in all different lists under `by`.
const MOST_LISTED: usize = 2_000_000;

pub(super) struct Staff<'a> {
    kinds: &'a Table,
    robots: &'a Table,
    /// The robots of each kind.
    members: BTreeMap<usize, Vec<usize>>,
    /// The robots of each list that has been read, since many jobs have the same.
    crowds: BTreeMap<BTreeSet<String>, Crowd>,
    listed: usize,
}

impl<'a> Staff<'a> {
    pub fn new(kinds: &'a Table, robots: &'a Table, team: &[Robot]) -> Staff<'a> {
        let mut members: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (index, robot) in team.iter().enumerate() {
            members.entry(robot.kind).or_default().push(index);
        }
        Staff { kinds, robots, members, crowds: BTreeMap::new(), listed: 0 }
    }

    /// A row's `takes`. Durations for some kinds leave the `inherited` ones of the others as they are.
    pub fn takes(&self, row: &Row, inherited: &Takes) -> Result<Takes> {
        let Some(pairs) = row.named_durations("takes")? else {
            return Ok(row.duration("takes")?.map_or_else(|| inherited.clone(), Takes::always));
        };
        let (mut takes, mut given) = (inherited.clone(), BTreeSet::new());
        for (label, seconds) in pairs {
            let kind = self.kinds.find(&label, row)?;
            if !given.insert(kind) {
                return Err(row.error(format!("`takes` has `{}` twice: remove one", label.text)));
            }
            takes.by_kind.insert(kind, seconds);
        }
        Ok(takes)
    }

    /// The robots that a row's `by` names.
    pub fn by(&mut self, row: &Row) -> Result<Option<Crowd>> {
        let (labels, Some(node)) = (row.names("by")?, row.get("by")) else { return Ok(None) };
        if labels.is_empty() {
            return Err(row.error_at(&node.at, "`by` is empty: name robots or kinds, or remove the key"));
        }
        let keys = BTreeSet::from_iter(labels.iter().map(|label| label.key.clone()));
        if let Some(crowd) = self.crowds.get(&keys) {
            return Ok(Some(crowd.clone()));
        }
        let mut crowd = BTreeSet::new();
        for label in &labels {
            crowd.extend(self.named(label, row)?);
        }
        self.listed += crowd.len();
        if self.listed > MOST_LISTED {
            return Err(row.error(format!(
                "the different lists under `by` cover more than {MOST_LISTED} robots in all: use skills instead"
            )));
        }
        Ok(Some(self.crowds.entry(keys).or_insert(Rc::new(crowd)).clone()))
    }

    fn named(&self, label: &Label, row: &Row) -> Result<Vec<usize>> {
        let of_kind =
            self.kinds.index_of(label).map(|kind| self.members.get(&kind).cloned().unwrap_or_default());
        let text = &label.text;
        match (self.robots.index_of(label), of_kind) {
            (Some(robot), Some(others)) if others != [robot] => Err(row.error_at(
                &label.at,
                format!("`{text}` in `by` is both a robot and a kind: rename one of the two"),
            )),
            (Some(robot), _) => Ok(vec![robot]),
            (None, Some(robots)) => Ok(robots),
            (None, None) => {
                let known = || self.kinds.iter().chain(self.robots.iter()).map(|(it, _)| it.text.as_str());
                let hint = suggest(text, known(), format!("use one of {}", list(known())));
                Err(row.error_at(&label.at, format!("there is no robot or kind `{text}`; {hint}")))
            }
        }
    }
}
