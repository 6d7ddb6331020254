//! The quantities that a study compares, and the `View` of its runs from which its tests, tables and figures are made.

use std::collections::BTreeSet;

use crate::engine::runs::{Cell, Measure, RunTable, SAME_GOAL, Unit};

/// Comparisons that are corrected together. They are kept apart so that the host's timing has no part in the p-value of a
/// logical measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// Whether and how soon missions are completed.
    Main,
    Steps,
    /// All that depends on the host.
    Host,
}

impl Family {
    pub const ALL: [Family; 3] = [Family::Main, Family::Steps, Family::Host];

    /// Its part of the study's 5 % risk of reporting a difference where there is none. The parts add up to 1.
    pub fn weight(self) -> f64 {
        match self {
            Family::Main => 0.5,
            Family::Steps | Family::Host => 0.25,
        }
    }
}

/// A measure with how it is shown and tested.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quantity {
    pub measure: Measure,
    pub name: &'static str,
    /// Empty for a count.
    pub unit: &'static str,
    pub digits: usize,
    pub family: Family,
}

impl Quantity {
    /// For an axis or a table.
    pub fn label(&self) -> String {
        if self.unit.is_empty() { self.name.into() } else { format!("{} ({})", self.name, self.unit) }
    }

    /// Whether it is time that has passed, which runs that share the cores distort.
    fn is_elapsed(&self) -> bool {
        self.unit == "ms" && *self != CPU
    }
}

const fn of_host(measure: Measure, name: &'static str, unit: &'static str) -> Quantity {
    Quantity { measure, name, unit, digits: 0, family: Family::Host }
}

pub const COMPLETED: Quantity = Quantity {
    measure: Measure::COMPLETED,
    name: "completed runs",
    unit: "share",
    digits: 2,
    family: Family::Main,
};
pub const MAKESPAN: Quantity = Quantity {
    measure: Measure::of_completed("makespan"),
    name: "makespan",
    unit: "time units",
    digits: 1,
    family: Family::Main,
};
pub const STEPS: Quantity = Quantity {
    measure: Measure::of_completed("steps"),
    name: "steps",
    unit: "",
    digits: 0,
    family: Family::Steps,
};
pub const WALL: Quantity = of_host(Measure::of_completed("wall_ms"), "wall time", "ms");
pub const CPU: Quantity = of_host(Measure::of_completed("cpu_ms"), "CPU time", "ms");
pub const OUTAGE: Quantity = of_host(Measure::of_completed("outage_ms"), "outage", "ms");
pub const RECOVERY: Quantity = of_host(Measure::of_completed("recovery_ms"), "recovery time", "ms");

const ALL: [Quantity; 10] = [
    COMPLETED,
    MAKESPAN,
    STEPS,
    WALL,
    CPU,
    of_host(Measure::of_completed("messages"), "messages", ""),
    OUTAGE,
    RECOVERY,
    of_host(Measure::of_all("barrier_p50_us").per_seed(), "median barrier latency", "µs"),
    of_host(Measure::of_all("barrier_p99_us").per_seed(), "99th percentile of the barrier latency", "µs"),
];

/// A table of runs, seen as a comparison.
pub struct View<'a> {
    pub table: &'a RunTable,
    /// The dimension whose levels are compared with its first.
    pub compared: usize,
    /// The quantities that the table has values for, without elapsed times if runs shared the cores.
    pub quantities: Vec<Quantity>,
    /// The quantity that answers the study's question.
    pub headline: Quantity,
    /// The times on the clock that stand beside it, in a study that measures time.
    pub on_the_clock: Vec<Quantity>,
    /// The cells of the baseline, one for each setting that has runs.
    pub settings: Vec<Cell>,
    /// Whether each run had the cores to itself.
    pub is_alone: bool,
}

impl<'a> View<'a> {
    pub fn new(table: &'a RunTable, compared: usize, measures_time: bool) -> View<'a> {
        let is_alone = table.rows().all(|row| row.get("alone") != false);
        let is_usable = |quantity: &Quantity| {
            let has_values = || table.rows().any(|row| row.get(quantity.measure.key).is_number());
            *quantity == MAKESPAN || (is_alone || !quantity.is_elapsed()) && has_values()
        };
        let quantities = Vec::from_iter(ALL.into_iter().filter(is_usable));
        let mut on_the_clock = vec![WALL, OUTAGE];
        on_the_clock.retain(|quantity| measures_time && quantities.contains(quantity));
        let settings = BTreeSet::from_iter(table.cells().map(|cell| with_level(cell, compared, 0)));
        let settings = settings.into_iter().collect();
        View { table, compared, quantities, headline: MAKESPAN, on_the_clock, settings, is_alone }
    }

    /// Whether the answer speaks of this quantity.
    pub fn is_in_answer(&self, quantity: Quantity) -> bool {
        quantity == self.headline || self.on_the_clock.contains(&quantity)
    }

    /// The compared level of each run that pursued another goal than the first run of its case.
    pub fn other_goals(&self) -> impl Iterator<Item = usize> {
        self.table.rows().filter(|row| row.get(SAME_GOAL) == false).map(|row| row.run.cell[self.compared])
    }

    /// The names of what is compared. The first is the baseline.
    pub fn names(&self) -> &'a [String] {
        &self.table.dimensions[self.compared].levels
    }

    /// The cell of a setting with one of the compared levels.
    pub fn cell(&self, setting: &[usize], level: usize) -> Cell {
        with_level(setting, self.compared, level)
    }

    /// The dimensions in which the settings differ.
    pub fn varied(&self) -> Vec<usize> {
        let is_varied =
            |index: &usize| *index != self.compared && self.table.dimensions[*index].levels.len() > 1;
        (0..self.table.dimensions.len()).filter(is_varied).collect()
    }

    /// The dimension of the faults.
    pub fn faults(&self) -> Option<usize> {
        self.table.dimensions.iter().position(|dimension| dimension.name.eq_ignore_ascii_case("faults"))
    }

    /// Those of the dimensions that a quantity depends on. The transport benchmark has no faults.
    pub fn bearing_on(&self, quantity: Quantity, dimensions: &[usize]) -> Vec<usize> {
        let is_of_transport = quantity.measure.unit == Unit::Seed;
        dimensions.iter().copied().filter(|index| !is_of_transport || Some(*index) != self.faults()).collect()
    }

    /// The levels of these dimensions in words, such as `robots = 4, faults = none`.
    pub fn describe(&self, cell: &[usize], dimensions: &[usize]) -> String {
        let level = |index: &usize| {
            let dimension = &self.table.dimensions[*index];
            format!("{} = {}", dimension.name, dimension.levels[cell[*index]])
        };
        Vec::from_iter(dimensions.iter().map(level)).join(", ")
    }
}

pub fn with_level(cell: &[usize], dimension: usize, level: usize) -> Cell {
    let mut cell = cell.to_vec();
    cell[dimension] = level;
    cell
}
