//! Draws the way in which the tugs of a tight site charge and use charge, and writes it into the domain.

use crate::rng::Rng;

/// What towing multiplies a move's energy by, where the domain says so.
const TOWING: f64 = 1.5;
/// So many increments make up the charge that a site needs.
const INCREMENTS: f64 = 4.0;

/// What a tug has to do before and after it charges.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Docking {
    #[default]
    None,
    /// It docks, and undocks before it drives on.
    Plug,
    /// It also takes a station, which switches itself on and off.
    Station,
}

/// What one `recharge` does.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Refill {
    #[default]
    Full,
    /// It adds a fixed amount, if that fits into the battery.
    Increments,
    /// It adds a fixed amount, and the domain sets no limit.
    Unlimited,
    /// The charge rises with time, for as long as it takes to fill the battery.
    Continuous,
    /// It fills the battery, but starts only below a threshold.
    BelowThreshold,
}

/// When the team has no mission for longer than a battery lasts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Night {
    BeforeWork,
    AfterWork,
}

/// The default is one step that fills the battery, which only driving uses.
#[derive(Clone, Debug, Default)]
pub(super) struct Charging {
    pub docking: Docking,
    pub refill: Refill,
    /// Whether a move takes more with a cart.
    pub has_heavy_carts: bool,
    /// The share of the capacity beyond which an executor's pack never charges.
    pub ceiling: Option<f64>,
    /// Whether tugs use charge while they stand during the shift too, and not only in the night.
    pub drains_by_day: bool,
    pub night: Option<Night>,
    /// Whether a tug runs flat in a room that an order then needs.
    pub strands_a_tug: bool,
    /// Whether the stations' steps go to an executor of their own.
    pub has_equipment: bool,
}

impl Charging {
    pub(crate) fn draw(rng: &mut Rng) -> Charging {
        let dockings = [Docking::None, Docking::None, Docking::Plug, Docking::Station];
        let refills =
            [Refill::Full, Refill::Increments, Refill::Unlimited, Refill::Continuous, Refill::BelowThreshold];
        Charging {
            docking: dockings[rng.range(0, 4) as usize],
            refill: refills[rng.range(0, 5) as usize],
            has_heavy_carts: rng.chance(0.25),
            ceiling: rng.chance(0.3).then(|| 0.94 + rng.fraction(0.05)),
            drains_by_day: rng.chance(0.3),
            night: Some(if rng.chance(0.3) { Night::BeforeWork } else { Night::AfterWork }),
            strands_a_tug: rng.chance(0.3),
            has_equipment: rng.chance(0.5),
        }
    }

    /// What a move takes with a cart, as a multiple of its lane's energy.
    pub(crate) fn towing(&self) -> f64 {
        if self.has_heavy_carts { TOWING } else { 1.0 }
    }

    /// The capacity with which a tug is sure to get the charge that it needs.
    pub(crate) fn capacity(&self, needed: f64) -> f64 {
        let unusable = match self.refill {
            Refill::Increments | Refill::BelowThreshold => self.increment(needed),
            Refill::Full | Refill::Unlimited | Refill::Continuous => 0.0,
        };
        ((needed + unusable) / self.ceiling.unwrap_or(1.0)).ceil()
    }

    pub(crate) fn increment(&self, needed: f64) -> f64 {
        (needed / INCREMENTS).ceil()
    }

    /// What the domain says that a `recharge` leaves a tug with.
    pub(crate) fn after_refill(&self, charge: f64, needed: f64) -> f64 {
        match self.refill {
            Refill::Increments | Refill::Unlimited => charge + self.increment(needed),
            Refill::Full | Refill::Continuous | Refill::BelowThreshold => self.capacity(needed),
        }
    }

    /// The domain of the tugs with this way of charging.
    pub(crate) fn rewrite(&self, domain: &str, needed: f64) -> String {
        let mut domain = domain.to_owned();
        for (old, new) in self.refill_edits(needed).into_iter().chain(self.docking_edits()) {
            assert!(domain.contains(old), "the domain lacks {old}");
            domain = domain.replacen(old, &new, 1);
        }
        domain
    }

    fn refill_edits(&self, needed: f64) -> Vec<(&'static str, String)> {
        let (fills, starts) = ("(at end (assign (charge ?r) (capacity)))", "(at start (charger ?p))");
        let increment = self.increment(needed);
        let adds = [
            (fills, format!("(at end (increase (charge ?r) {increment}))")),
            ("(= ?duration 10)", "(= ?duration 3)".into()),
        ];
        let mut edits = match self.refill {
            Refill::Full => Vec::new(),
            Refill::Unlimited => adds.into(),
            Refill::Increments => {
                let fits = format!("{starts} (at start (<= (+ (charge ?r) {increment}) (capacity)))");
                adds.into_iter().chain([(starts, fits)]).collect()
            }
            Refill::Continuous => {
                let rate = format!("{:.2}", needed / 10.0);
                vec![
                    (fills, format!("(increase (charge ?r) (* #t {rate}))")),
                    ("(= ?duration 10)", format!("(= ?duration (/ (- (capacity) (charge ?r)) {rate}))")),
                    (starts, format!("{starts} (at start (< (charge ?r) (capacity)))")),
                ]
            }
            Refill::BelowThreshold => vec![(starts, format!("{starts} (at start (< (charge ?r) {needed}))"))],
        };
        if self.has_heavy_carts {
            let uses = "(at end (decrease (charge ?r) (energy ?a ?b)))";
            let extra = format!("(decrease (charge ?r) (* {} (energy ?a ?b)))", TOWING - 1.0);
            edits.push((uses, format!("{uses} (at end (when (not (unhitched ?r)) {extra}))")));
        }
        edits
    }

    fn docking_edits(&self) -> Vec<(&'static str, String)> {
        let (predicates, parameters, connected, actions) = match self.docking {
            Docking::None => return Vec::new(),
            Docking::Plug => (
                "(docked ?r - tug)",
                "",
                "(over all (docked ?r))",
                include_str!("../../../domains/plug.pddl"),
            ),
            Docking::Station => (
                "(plugged ?r - tug ?s - station) (stands ?s - station ?p - place) (vacant ?s - station) \
                 (in-use ?s - station) (live ?s - station) (off ?s - station)",
                " ?s - station",
                "(at start (stands ?s ?p)) (over all (plugged ?r ?s)) (over all (live ?s))",
                include_str!("../../../domains/station.pddl"),
            ),
        };
        let recharge = "(:durative-action recharge\n    :parameters (?r - tug ?p - place";
        vec![
            ("(at start (charger ?p))", format!("(at start (charger ?p)) {connected}")),
            (recharge, format!("{actions}\n{recharge}{parameters}")),
            ("(at start (lane ?a ?b))", "(at start (lane ?a ?b)) (at start (undocked ?r))".into()),
            ("(:predicates", format!("(:predicates (undocked ?r - tug) {predicates}")),
            ("(:types tug", "(:types station tug".into()),
        ]
    }

    /// The objects and facts of the docks, given each charger's place and the tug that is docked there.
    pub(crate) fn docks(&self, chargers: &[(String, Option<usize>)], tugs: usize) -> (String, String) {
        let (mut objects, mut facts) = (String::new(), String::new());
        for (n, (place, tug)) in chargers.iter().enumerate() {
            facts += &match (self.docking, tug) {
                (Docking::None, _) | (Docking::Plug, None) => String::new(),
                (Docking::Plug, Some(tug)) => format!(" (docked tug{tug})"),
                (Docking::Station, Some(tug)) => format!(" (plugged tug{tug} s{n}) (in-use s{n})"),
                (Docking::Station, None) => format!(" (vacant s{n})"),
            };
            if self.docking == Docking::Station {
                objects += &format!("s{n} - station ");
                facts += &format!(" (stands s{n} {place}) (off s{n})");
            }
        }
        let is_undocked =
            |tug: &usize| self.docking != Docking::None && chargers.iter().all(|(_, it)| *it != Some(*tug));
        facts.extend((0..tugs).filter(is_undocked).map(|tug| format!(" (undocked tug{tug})")));
        (objects, facts)
    }
}
