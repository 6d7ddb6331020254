//! The `View` of a study's runs, from which its tests, tables and figures are made.

use std::collections::BTreeSet;

use super::selection::Selection;
use crate::engine::runs::{Cell, Row, RunTable, SAME_GOAL, Unit};
use crate::statistics::Mean;
use crate::statistics::resampling::bootstrap;
use crate::study::quantities::{
    COMPLETED, COST, Family, JOB_SHARE, Kind, MAKESPAN, OUTAGE, Quantity, REWARD_SHARE, USUAL, WALL,
};

/// A table of runs, seen as a comparison.
pub struct View<'a> {
    pub table: &'a RunTable,
    /// The dimension whose levels are compared with its first.
    pub compared: usize,
    /// The quantities that the table has values for, without elapsed times if runs shared the cores.
    pub quantities: Vec<Quantity>,
    /// The quantity that answers the study's question.
    pub headline: Quantity,
    /// What stands beside it: the problem's metric, the makespan beside the share of jobs, and times on the clock in a study that measures time.
    pub beside: Vec<Quantity>,
    /// The cells of the baseline, one for each setting that has runs.
    pub settings: Vec<Cell>,
    /// Whether each run had the cores to itself.
    pub is_alone: bool,
    /// Whether some completed runs have no makespan, since a fault followed the wall clock.
    pub has_unpriced: bool,
}

fn is_unpriced(row: Row<'_>) -> bool {
    row.run.is_completed && row.get(MAKESPAN.measure.key).is_null()
}

impl<'a> View<'a> {
    pub fn new(table: &'a RunTable, compared: usize, measures_time: bool, selection: &Selection) -> View<'a> {
        let is_alone = table.rows().all(|row| row.get("alone") != false);
        let has_unpriced = table.rows().any(is_unpriced);
        let is_usable = |quantity: &Quantity| {
            let has_values = || table.rows().any(|row| row.get(quantity.measure.key).is_number());
            *quantity == MAKESPAN && !has_unpriced || (is_alone || !quantity.is_elapsed()) && has_values()
        };
        let mut quantities = Vec::from_iter(selection.named.iter().copied().filter(is_usable));
        let mut beside = if measures_time { vec![WALL, OUTAGE] } else { Vec::new() };
        let mut first = quantities.first().copied().unwrap_or(MAKESPAN);
        if quantities.is_empty() {
            let (cost, shares) = (selection.in_study(COST), telling_shares(table, selection));
            let further = cost.into_iter().chain(shares.clone()).chain(selection.of_script.iter().copied());
            quantities.extend(USUAL.into_iter().chain(further).filter(is_usable));
            first = shares.iter().copied().chain([MAKESPAN, WALL]).find(is_usable).unwrap_or(COMPLETED);
            // Runs that choose different jobs have no comparable makespans, and their metric only repeats the reward.
            if Some(first) != selection.in_study(REWARD_SHARE) {
                beside.extend(cost.into_iter().chain([MAKESPAN]));
            }
            for quantity in quantities.iter_mut().filter(|it| it.family != Family::Host && **it != COMPLETED)
            {
                quantity.family = if *quantity == first { Family::Main } else { Family::Secondary };
            }
        } else if !quantities.contains(&COMPLETED) {
            quantities.insert(0, COMPLETED);
        }
        // Only the wall time shows what those runs' faults have cost.
        if has_unpriced && is_usable(&WALL) {
            beside.push(WALL);
            if !quantities.contains(&WALL) {
                quantities.push(WALL);
            }
        }
        for quantity in quantities.iter_mut().filter(|quantity| quantity.kind == Kind::Amount) {
            if table.cells().flat_map(|cell| table.sample(cell, quantity.measure)).all(|value| value > 0.0) {
                quantity.kind = Kind::Magnitude;
            }
        }
        let headline = quantities.iter().copied().find(|it| *it == first).unwrap_or(first);
        let beside = quantities.iter().copied().filter(|it| beside.contains(it) && *it != headline).collect();
        let settings = BTreeSet::from_iter(table.cells().map(|cell| with_level(cell, compared, 0)));
        let settings = settings.into_iter().collect();
        View { table, compared, quantities, headline, beside, settings, is_alone, has_unpriced }
    }

    /// Whether a fault on the wall clock leaves a cell without this quantity, however many cases it has.
    pub(crate) fn is_withheld(&self, cell: &[usize], quantity: Quantity) -> bool {
        quantity.family != Family::Host
            && self.table.rows_in(cell).any(is_unpriced)
            && self.table.sample(cell, quantity.measure).is_empty()
    }

    /// Whether the answer speaks of this quantity.
    pub(crate) fn is_in_answer(&self, quantity: Quantity) -> bool {
        quantity == self.headline || self.beside.contains(&quantity)
    }

    /// The mean in a cell. The widened interval of few cases is cut to the values that the quantity can take.
    pub fn mean(&self, cell: &[usize], quantity: Quantity) -> Option<Mean> {
        let sample = self.table.sample(cell, quantity.measure);
        let least = if quantity.is_signed() { f64::NEG_INFINITY } else { 0.0 };
        let most = if quantity.kind == Kind::Share { 1.0 } else { f64::INFINITY };
        let mean = bootstrap(&sample)?;
        Some(Mean { interval: mean.interval.map(|(low, high)| (low.max(least), high.min(most))), ..mean })
    }

    /// The compared level of each run that pursued another goal than the first run of its case.
    pub(crate) fn other_goals(&self) -> impl Iterator<Item = usize> {
        self.table.rows().filter(|row| row.get(SAME_GOAL) == false).map(|row| row.run.cell[self.compared])
    }

    /// The names of what is compared. The first is the baseline.
    pub(crate) fn names(&self) -> &'a [String] {
        &self.table.dimensions[self.compared].levels
    }

    /// The cell of a setting with one of the compared levels.
    pub(crate) fn cell(&self, setting: &[usize], level: usize) -> Cell {
        with_level(setting, self.compared, level)
    }

    /// The dimensions in which the settings differ.
    pub(crate) fn varied(&self) -> Vec<usize> {
        let is_varied =
            |index: &usize| *index != self.compared && self.table.dimensions[*index].levels.len() > 1;
        (0..self.table.dimensions.len()).filter(is_varied).collect()
    }

    /// The dimension of the faults.
    pub(crate) fn faults(&self) -> Option<usize> {
        self.table.dimensions.iter().position(|dimension| dimension.name.eq_ignore_ascii_case("faults"))
    }

    /// Those of the dimensions that a quantity depends on. The transport benchmark has no faults.
    pub(crate) fn bearing_on(&self, quantity: Quantity, dimensions: &[usize]) -> Vec<usize> {
        let is_of_transport = quantity.measure.unit == Unit::Seed;
        dimensions.iter().copied().filter(|index| !is_of_transport || Some(*index) != self.faults()).collect()
    }

    /// The levels of these dimensions in words, such as `robots = 4, faults = none`.
    pub(crate) fn describe(&self, cell: &[usize], dimensions: &[usize]) -> String {
        let level = |index: &usize| {
            let dimension = &self.table.dimensions[*index];
            format!("{} = {}", dimension.name, dimension.levels[cell[*index]])
        };
        Vec::from_iter(dimensions.iter().map(level)).join(", ")
    }
}

/// The share of the reward if there are rewards, and that of the jobs if some were not done.
fn telling_shares(table: &RunTable, selection: &Selection) -> Vec<Quantity> {
    let (Some(reward), Some(jobs)) = (selection.in_study(REWARD_SHARE), selection.in_study(JOB_SHARE)) else {
        return Vec::new();
    };
    let values =
        |quantity: Quantity| table.rows().filter_map(move |row| row.get(quantity.measure.key).as_f64());
    // An answer must not leave out the stored runs that lack these measures.
    if table.rows().any(|row| row.get("outcome") != "error" && row.get(jobs.measure.key).is_null()) {
        return Vec::new();
    }
    let mut shares = Vec::from_iter(values(reward).next().map(|_| reward));
    shares.extend(values(jobs).any(|share| share < 1.0).then_some(jobs));
    shares
}

pub fn with_level(cell: &[usize], dimension: usize, level: usize) -> Cell {
    let mut cell = cell.to_vec();
    cell[dimension] = level;
    cell
}
