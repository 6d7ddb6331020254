//! Which columns of measures a study has, and which of them it compares.

use std::collections::BTreeMap;

use crate::engine::runs::Measure;
use crate::study::design::Design;
use crate::study::quantities::{self, FURTHER, Family, Quantity};
use crate::study::script::{MOST_MEASURES, Scores};

#[derive(Default)]
pub struct Selection {
    /// Those under `measures`.
    pub named: Vec<Quantity>,
    /// Each of [`FURTHER`] by its usual key, with its column in this study.
    pub further: Vec<(&'static str, Quantity)>,
    /// Those that the script has printed.
    pub of_script: Vec<Quantity>,
    /// The script has printed more names than are kept.
    pub is_truncated: bool,
}

impl Selection {
    /// The keys of columns are static. A study leaks a few short names, once.
    pub fn of(design: &Design, scores: &BTreeMap<usize, Scores>) -> Selection {
        let mut largest: BTreeMap<&String, f64> = BTreeMap::new();
        for (name, value) in scores.values().flatten().flatten() {
            let known = largest.entry(name).or_default();
            *known = known.max(value.unwrap_or(0.0).abs());
        }
        let is_printed = |key: &str| largest.keys().any(|name| *name == key);
        let in_study = |quantity: Quantity| {
            let key = quantity.measure.key;
            let key = &*if is_printed(key) { format!("{key}_measured") } else { design.column(key) }.leak();
            Quantity { measure: Measure { key, ..quantity.measure }, ..quantity }
        };
        let printed = |name: &String| {
            // Three significant digits.
            let digits = largest.get(name).filter(|it| **it > 0.0).map_or(0.0, |it| 2.0 - it.log10().floor());
            Quantity {
                digits: digits.clamp(0.0, 12.0) as usize,
                ..quantities::of_script(name.clone().leak())
            }
        };
        let named = |(position, name): (usize, &String)| {
            let built_in = quantities::built_in().find(|it| it.measure.key == name && !is_printed(name));
            let quantity = built_in.map_or_else(|| printed(name), in_study);
            match quantity.family {
                Family::Host => quantity,
                _ if position == 0 || quantity.measure == Measure::COMPLETED => {
                    Quantity { family: Family::Main, ..quantity }
                }
                _ => Quantity { family: Family::Secondary, ..quantity },
            }
        };
        Selection {
            named: design.measures.iter().enumerate().map(named).collect(),
            further: FURTHER.map(|quantity| (quantity.measure.key, in_study(quantity))).into(),
            of_script: largest.keys().copied().take(MOST_MEASURES).map(printed).collect(),
            is_truncated: largest.len() > MOST_MEASURES,
        }
    }

    /// One of [`FURTHER`], with its column in this study.
    pub(crate) fn in_study(&self, quantity: Quantity) -> Option<Quantity> {
        self.further.iter().find(|(key, _)| *key == quantity.measure.key).map(|(_, quantity)| *quantity)
    }
}
