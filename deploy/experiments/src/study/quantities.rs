//! The quantities that a study can compare, and the names that its results use.

use crate::engine::runs::{Measure, Unit};

/// Comparisons that are corrected together. They are kept apart so that the host's timing has no part in the p-value of a
/// logical measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// Whether missions are completed, and the quantity that gives the answer.
    Main,
    /// The other logical quantities.
    Secondary,
    /// All that depends on the host.
    Host,
}

impl Family {
    pub const ALL: [Family; 3] = [Family::Main, Family::Secondary, Family::Host];

    /// Its part of the study's 5 % risk of reporting a difference where there is none. The parts add up to 1.
    pub(crate) fn weight(self) -> f64 {
        match self {
            Family::Main => 0.5,
            Family::Secondary | Family::Host => 0.25,
        }
    }
}

/// The values that a quantity takes, which decide how it is compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Above 0 as a rule. It is compared by ratios.
    Magnitude,
    /// From 0 to 1. It is compared by differences.
    Share,
    /// Any number. It is compared by differences, unless all that a study has are above 0.
    Amount,
}

/// A measure with how it is shown and tested.
#[derive(Clone, Copy, Debug)]
pub struct Quantity {
    pub measure: Measure,
    pub name: &'static str,
    /// Empty for a count.
    pub unit: &'static str,
    pub digits: usize,
    pub family: Family,
    pub kind: Kind,
}

/// A study may test a quantity in another way, and it is still the same.
impl PartialEq for Quantity {
    fn eq(&self, other: &Self) -> bool {
        self.measure == other.measure
    }
}

const TIME_UNITS: &str = "time units";

impl Quantity {
    /// For an axis or a table.
    pub fn label(&self) -> String {
        if self.unit.is_empty() { self.name.into() } else { format!("{} ({})", self.name, self.unit) }
    }

    /// Only the problem's metric and a script's measures may be below 0.
    pub(crate) fn is_signed(&self) -> bool {
        self.name == COST.name || built_in().all(|it| it.name != self.name)
    }

    /// The digits that show two significant ones of a difference.
    pub(crate) fn digits_for(&self, difference: f64) -> usize {
        let needed = if difference == 0.0 { 0.0 } else { 1.0 - difference.abs().log10().floor() };
        self.digits.max(needed.clamp(0.0, 6.0) as usize)
    }

    pub(crate) fn is_time(&self) -> bool {
        [TIME_UNITS, "ms", "µs"].contains(&self.unit)
    }

    /// Whether it is time that has passed, which runs that share the cores distort.
    pub(crate) fn is_elapsed(&self) -> bool {
        self.unit == "ms" && *self != CPU
    }
}

const fn of_host(measure: Measure, name: &'static str, unit: &'static str) -> Quantity {
    Quantity { measure, name, unit, digits: 0, family: Family::Host, kind: Kind::Magnitude }
}

const fn timing(key: &'static str, name: &'static str, unit: &'static str) -> Quantity {
    of_host(Measure::of_completed(key).per(Unit::Timing), name, unit)
}

const fn amount(measure: Measure, name: &'static str, unit: &'static str, digits: usize) -> Quantity {
    Quantity { measure, name, unit, digits, family: Family::Secondary, kind: Kind::Amount }
}

const fn share(key: &'static str, name: &'static str) -> Quantity {
    Quantity { kind: Kind::Share, ..amount(Measure::of_all(key), name, "", 2) }
}

pub const COMPLETED: Quantity = Quantity {
    measure: Measure::COMPLETED,
    name: "completed runs",
    unit: "share",
    digits: 2,
    family: Family::Main,
    kind: Kind::Share,
};
pub const MAKESPAN: Quantity = Quantity {
    measure: Measure::of_completed("makespan"),
    name: "makespan",
    unit: TIME_UNITS,
    digits: 1,
    family: Family::Main,
    kind: Kind::Magnitude,
};
pub const STEPS: Quantity = Quantity {
    measure: Measure::of_completed("steps"),
    name: "steps",
    unit: "",
    digits: 0,
    family: Family::Secondary,
    kind: Kind::Magnitude,
};
pub const COST: Quantity = amount(Measure::of_completed("cost"), "problem's metric", "", 2);
pub const JOB_SHARE: Quantity = share("job_share", "share of jobs done");
pub const REWARD_SHARE: Quantity = share("reward_share", "share of the reward");
pub const WALL: Quantity = timing("wall_ms", "wall time", "ms");
pub const CPU: Quantity = timing("cpu_ms", "CPU time", "ms");
pub const OUTAGE: Quantity = timing("outage_ms", "outage", "ms");
pub const RECOVERY: Quantity = timing("recovery_ms", "recovery time", "ms");

/// What a study compares unless it names its measures.
pub const USUAL: [Quantity; 10] = [
    COMPLETED,
    MAKESPAN,
    STEPS,
    WALL,
    CPU,
    timing("messages", "messages", ""),
    OUTAGE,
    RECOVERY,
    of_host(Measure::of_all("barrier_p50_us").per(Unit::Seed), "median barrier latency", "µs"),
    of_host(
        Measure::of_all("barrier_p99_us").per(Unit::Seed),
        "99th percentile of the barrier latency",
        "µs",
    ),
];

/// The fields of [`RunMeasures`](lamma_measures::run::RunMeasures).
pub const FURTHER: [Quantity; 13] = [
    COST,
    share("goal_share", "share of goals reached"),
    amount(Measure::of_completed("travel"), "total travel", TIME_UNITS, 1),
    amount(Measure::of_completed("travel_max"), "longest travel", TIME_UNITS, 1),
    amount(Measure::of_completed("service_time"), "service time", TIME_UNITS, 1),
    amount(Measure::of_completed("replans"), "number of replans", "", 1),
    amount(Measure::of_all("robots_lost"), "number of robots lost", "", 1),
    amount(Measure::of_all("tokens"), "number of tokens", "", 0),
    amount(Measure::of_all("unrequested"), "number of unrequested goals", "", 2),
    amount(Measure::of_all("jobs_done"), "number of jobs done", "", 1),
    JOB_SHARE,
    amount(Measure::of_all("reward"), "collected reward", "", 1),
    REWARD_SHARE,
];

/// The columns of `runs.csv` that are no quantity.
const OTHER_COLUMNS: &str = "seed method outcome verdict faults_injected cut_short run task detect_ms detector \
    faults_landed alone why progress progress_clock fault_start fault_end case deviations same_goal plan_stages \
    lamma_version partial";

pub fn built_in() -> impl Iterator<Item = Quantity> {
    USUAL.into_iter().chain(FURTHER)
}

/// Whether `runs.csv` has such a column of its own.
pub fn is_column(name: &str) -> bool {
    built_in().any(|it| it.measure.key == name) || OTHER_COLUMNS.split(' ').any(|column| column == name)
}

/// A number that the user's script prints. The script decides whether a failed run has it.
pub fn of_script(key: &'static str) -> Quantity {
    amount(Measure::of_all(key), key, "", 3)
}
