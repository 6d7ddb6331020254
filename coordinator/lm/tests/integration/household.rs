//! Accuracy floors of the built-in model on the sentence sets that `training/README.md` describes.

use lamma_lm::Offline;

use crate::judge::{self, Kind};

/// Sentences, and which part of them at least must be read as they are meant.
const FILES: [(&str, &[(Kind, f64)]); 12] = [
    (include_str!("../data/tenants.txt"), &[(Kind::Plain, 0.88), (Kind::Vague, 0.85)]),
    (include_str!("../data/researchers.txt"), &[(Kind::Plain, 0.85)]),
    (include_str!("../data/lodgers.txt"), &[(Kind::Plain, 0.9), (Kind::Vague, 0.7)]),
    (include_str!("../data/newcomers.txt"), &[(Kind::Plain, 0.9), (Kind::Vague, 0.85)]),
    (include_str!("../data/listeners.txt"), &[(Kind::Plain, 0.9), (Kind::Vague, 0.83), (Kind::Asks, 0.8)]),
    (include_str!("../data/strangers.txt"), &[(Kind::Plain, 0.85)]),
    (include_str!("../data/guests.txt"), &[(Kind::Plain, 0.68), (Kind::Vague, 0.77)]),
    (include_str!("../data/visitors.txt"), &[(Kind::Plain, 0.83), (Kind::Vague, 0.65)]),
    (include_str!("../data/plain.txt"), &[(Kind::Plain, 0.88)]),
    (include_str!("../data/household.txt"), &[(Kind::Plain, 0.86), (Kind::Vague, 0.68)]),
    (include_str!("../data/coverage.txt"), &[(Kind::Plain, 0.95), (Kind::Asks, 0.93)]),
    (include_str!("../data/coverage_held_out.txt"), &[(Kind::Plain, 0.95), (Kind::Asks, 0.95)]),
];

#[test]
#[ignore = "long"]
fn our_sentences_are_read_as_they_are_meant() {
    std::thread::scope(|scope| {
        for (lines, least) in FILES {
            scope.spawn(move || check(lines, least));
        }
    });
}

fn check(lines: &str, least: &[(Kind, f64)]) {
    let offline = Offline::new().expect("what was learned is built in");
    let outcomes = judge::outcomes(lines, &offline).expect("every line has a scene, a sentence and a goal");
    for &(kind, least) in least {
        let all: Vec<_> = outcomes.iter().filter(|outcome| outcome.kind == kind).collect();
        let bad: Vec<String> = all
            .iter()
            .filter(|outcome| !outcome.good)
            .map(|o| format!("{}: {}\n    want {}\n    {}", o.line, o.sentence, o.goal, o.told))
            .collect();
        let rate = 1.0 - bad.len() as f64 / all.len() as f64;
        assert!(rate >= least, "{kind:?}: {rate:.3}\n{}", bad.join("\n"));
    }
}
