//! The axes of a figure: their ticks, whether they are linear or logarithmic, and where a value lies along them.

/// Values that span a greater factor get a logarithmic axis, on which the small ones can still be told apart.
const WIDEST_LINEAR: f64 = 25.0;

/// The levels of a factor keep this share of the axis free at each end.
const MARGIN: f64 = 0.12;

pub struct Scale {
    /// In ascending order. The first and the last are the ends of the axis.
    pub ticks: Vec<f64>,
    is_logarithmic: bool,
}

/// Rounds away floating-point noise, so that the value prints well.
fn rounded(value: f64) -> f64 {
    format!("{value:.9e}").parse().unwrap_or(value)
}

impl Scale {
    /// From a round number to a round number, in at most six steps.
    pub(crate) fn linear(least: f64, most: f64) -> Scale {
        let (least, most) = match most - least {
            span if !span.is_finite() => (0.0, 1.0),
            span if span < 1e-6 && most.abs() < 1e-6 => (0.0, 1.0),
            // An axis beyond the only value might show what cannot be, such as a share above 1.
            span if span < 1e-6 => (least.min(0.0), most.max(0.0)),
            _ => (least, most),
        };
        let unit = 10f64.powf(((most - least) / 5.0).log10().floor());
        let ends = |step: f64| ((least / step + 1e-9).floor() as i64, (most / step - 1e-9).ceil() as i64);
        let fits = |step: &f64| ends(*step).1 - ends(*step).0 <= 6;
        let step =
            [1.0, 2.0, 5.0, 10.0].map(|factor| factor * unit).into_iter().find(fits).unwrap_or(20.0 * unit);
        let (first, last) = ends(step);
        Scale {
            ticks: (first..=last).map(|index| rounded(index as f64 * step)).collect(),
            is_logarithmic: false,
        }
    }

    /// An axis that includes 0, or one by powers of ten. It reaches to the intervals' `ends`.
    pub(crate) fn for_magnitudes(values: &[f64], ends: &[f64]) -> Scale {
        let least = values.iter().copied().fold(f64::INFINITY, f64::min);
        let largest = values.iter().copied().fold(0.0, f64::max);
        if least < 0.0 {
            let reach = 3.0 * largest.max(-least);
            let ends = ends.iter().map(|end| end.clamp(-reach, reach));
            return Scale::linear(ends.clone().fold(least, f64::min), ends.fold(largest, f64::max));
        }
        // The interval of two cases may be so wide that it would flatten all points.
        let most = ends.iter().copied().fold(largest, f64::max).min(3.0 * largest);
        if least <= 0.0 || largest / least <= WIDEST_LINEAR {
            return Scale::linear(0.0, most);
        }
        let decades = least.log10().floor() as i32..=most.log10().ceil() as i32;
        Scale { ticks: decades.map(|decade| rounded(10f64.powi(decade))).collect(), is_logarithmic: true }
    }

    /// From 0 at the first tick to 1 at the last.
    pub fn place(&self, value: f64) -> f64 {
        let along = |value: f64| if self.is_logarithmic { value.max(f64::MIN_POSITIVE).ln() } else { value };
        let (first, last) = (along(self.ticks[0]), along(self.ticks[self.ticks.len() - 1]));
        (along(value) - first) / (last - first)
    }
}

/// The places of a factor's levels: linear or logarithmic, whichever spaces them more evenly.
pub fn places_of_levels(levels: &[f64]) -> Vec<f64> {
    let spread = |values: Vec<f64>| {
        let least = values.iter().copied().fold(f64::INFINITY, f64::min);
        let span = values.iter().copied().fold(least, f64::max) - least;
        let share = |value: f64| if span > 0.0 { (value - least) / span } else { 0.5 };
        Vec::from_iter(values.into_iter().map(|value| MARGIN + (1.0 - 2.0 * MARGIN) * share(value)))
    };
    let smallest_gap = |places: &[f64]| {
        let mut sorted = places.to_vec();
        sorted.sort_by(f64::total_cmp);
        sorted.windows(2).map(|pair| pair[1] - pair[0]).fold(1.0, f64::min)
    };
    let linear = spread(levels.to_vec());
    if levels.iter().any(|level| *level <= 0.0) {
        return linear;
    }
    let logarithmic = spread(levels.iter().map(|level| level.ln()).collect());
    if smallest_gap(&logarithmic) > smallest_gap(&linear) { logarithmic } else { linear }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_round_and_enclose_the_values() {
        assert_eq!(Scale::linear(-130.0, 3400.0).ticks, [-1000.0, 0.0, 1000.0, 2000.0, 3000.0, 4000.0]);
        assert_eq!(Scale::for_magnitudes(&[0.1, 0.25], &[0.3]).ticks, [0.0, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3]);
        assert_eq!(Scale::for_magnitudes(&[3.0, 900.0], &[]).ticks, [1.0, 10.0, 100.0, 1000.0]);
        assert_eq!(Scale::for_magnitudes(&[], &[]).ticks.last(), Some(&1.0));
    }

    #[test]
    fn an_axis_for_one_value_reaches_from_0_to_it() {
        assert_eq!(Scale::linear(1.0, 1.0).ticks, [0.0, 0.2, 0.4, 0.6, 0.8, 1.0]);
        assert_eq!(Scale::linear(0.0, 0.0).ticks, Scale::linear(1.0, 1.0).ticks);
        assert_eq!(Scale::linear(-3.0, -3.0).ticks.last(), Some(&0.0));
    }

    #[test]
    fn doubling_and_counting_levels_are_both_evenly_spaced() {
        for levels in [[4.0, 8.0, 16.0], [1.0, 2.0, 3.0]] {
            assert!((places_of_levels(&levels)[1] - 0.5).abs() < 1e-9);
        }
    }
}
