//! The horizontal axis of a factor. Levels that differ only in a number, such as `poisson 0.1` and `poisson 0.5`, stand at
//! their numbers.

use crate::engine::runs::Dimension;

/// The level of the faults, or of an option, that stands for a rate or share of 0.
const NOTHING: [&str; 2] = ["none", "false"];

pub struct Axis {
    pub label: String,
    /// For each level. A figure places ticks by their values if all are numbers.
    pub ticks: Vec<String>,
}

impl Axis {
    pub fn of(dimension: &Dimension) -> Axis {
        let Dimension { name, levels } = dimension;
        match numbers(levels) {
            Some((pattern, ticks)) if pattern != "x" => Axis { label: format!("{name}: {pattern}"), ticks },
            _ => Axis { label: name.clone(), ticks: levels.clone() },
        }
    }
}

/// A word's number and its unit, as in `10%` or `20ms`.
fn number(word: &str) -> Option<(&str, &str)> {
    let digits = word.trim_end_matches(|it: char| it == '%' || it.is_ascii_alphabetic());
    digits.parse::<f64>().is_ok_and(f64::is_finite).then(|| word.split_at(digits.len()))
}

/// What the levels have in common, with `x` for the number, and the number of each.
fn numbers(levels: &[String]) -> Option<(String, Vec<String>)> {
    let is_nothing = |level: &&String| NOTHING.contains(&level.as_str());
    let words = Vec::from_iter(
        levels.iter().filter(|it| !is_nothing(it)).map(|it| Vec::from_iter(it.split_whitespace())),
    );
    let first = words.first()?;
    let at = (0..first.len()).find(|&at| words.iter().any(|other| other.get(at) != Some(&first[at])))?;
    let pattern_of = |words: &[&str]| {
        let variable = format!("x{}", number(words.get(at)?)?.1);
        Some([&words[..at], &[variable.as_str()], &words[at + 1..]].concat().join(" "))
    };
    let pattern = pattern_of(first)?;
    // No fault is a share, rate or length of 0, but it is no fault at time 0.
    let has_zero = first[at].ends_with('%') || matches!(first[..at].last(), Some(&("rate" | "for" | "back")));
    let tick = |level: &String| {
        if is_nothing(&level) {
            return has_zero.then(|| "0".to_string());
        }
        let words = Vec::from_iter(level.split_whitespace());
        (pattern_of(&words)? == pattern).then(|| number(words[at]))?.map(|(digits, _)| digits.to_string())
    };
    let ticks = levels.iter().map(tick).collect::<Option<_>>()?;
    Some((pattern, ticks))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn axis(levels: &str) -> String {
        let levels = levels.split('|').map(String::from).collect();
        let Axis { label, ticks } = Axis::of(&Dimension { name: "f".into(), levels });
        format!("{label}|{}", ticks.join("|"))
    }

    #[test]
    fn levels_that_differ_in_one_number_stand_at_it() {
        assert_eq!(axis("poisson 0.05|poisson 0.5"), "f: poisson x|0.05|0.5");
        assert_eq!(axis("none|kill 25% at time 1|kill 50% at time 1"), "f: kill x% at time 1|0|25|50");
        assert_eq!(axis("fail each at rate 0.1|fail each at rate 2|none"), "f: fail each at rate x|0.1|2|0");
        assert_eq!(
            axis("none|cut r1 at time 1 for 5|cut r1 at time 1 for 9"),
            "f: cut r1 at time 1 for x|0|5|9"
        );
    }

    #[test]
    fn all_others_keep_their_names() {
        for levels in [
            "2|4",
            "none|loss 5%",
            "none|kill r1 at time 1|kill r1 at time 2",
            "kill r1|kill r2",
            "1 every 5|2 every 10",
            "delay 1s|delay 20ms",
            "at 1 2|at 1",
        ] {
            assert_eq!(axis(levels), format!("f|{levels}"));
        }
    }
}
