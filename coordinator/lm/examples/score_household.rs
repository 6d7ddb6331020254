//! Scores the embedded default on household sentences: `score_household [FILE] [SHOW | features]`.
//!
//! The lines are told in `tests/judge/mod.rs`. Questions count as failures, as in a run without `--assume`. A doubtful
//! reading, which the user has to confirm, is judged like any other. What is wrong and not doubtful is silently wrong.
//! `features` prints the input of `training/risk.py` instead.

#[path = "../tests/judge/mod.rs"]
mod judge;

use std::collections::BTreeMap;

use lamma_lm::{Offline, Risk};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/listeners.txt");

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let file = arguments.first().map_or(FILE, String::as_str);
    let show: usize = arguments.get(1).and_then(|n| n.parse().ok()).unwrap_or(0);
    let outcomes = judge::outcomes(&std::fs::read_to_string(file)?, &Offline::new()?)?;
    if arguments.get(1).is_some_and(|mode| mode == "features") {
        print_features(&outcomes);
        return Ok(());
    }
    for bad in outcomes.iter().filter(|outcome| !outcome.good).take(show) {
        println!("{}: {}\n    want {}\n    {}", bad.line, bad.sentence, bad.goal, bad.told);
        if is_doubtful(bad) {
            println!("    doubtful");
        }
    }
    let mut by_kind: BTreeMap<judge::Kind, Vec<&judge::Outcome>> = BTreeMap::new();
    for outcome in &outcomes {
        by_kind.entry(outcome.kind).or_default().push(outcome);
    }
    for (kind, all) in by_kind {
        let share = |is: &dyn Fn(&judge::Outcome) -> bool| {
            all.iter().filter(|outcome| is(outcome)).count() as f64 / all.len() as f64
        };
        println!(
            "{kind:?}: {:.3} of {} as meant, {:.3} asked back, {:.3} silently wrong",
            share(&|o| o.good),
            all.len(),
            share(&|o| o.asked && !o.good),
            share(&|o| !o.asked && !o.good && !is_doubtful(o))
        );
    }
    for (name, doable) in [("doable instructions", true), ("others", false)] {
        let all = || outcomes.iter().filter(|o| (o.kind != judge::Kind::Asks) == doable);
        println!("asked about {} of {} {name}", all().filter(|o| o.asked).count(), all().count());
    }
    let answered = outcomes.iter().filter(|o| !o.asked).count();
    let wrong = outcomes.iter().filter(|o| !o.asked && !o.good).count();
    println!("of {answered} answers {:.3} are wrong", wrong as f64 / answered.max(1) as f64);
    print_unquestioned(&outcomes);
    println!("with another threshold: answered, of these wrong; orders and hints as meant");
    for threshold in [0.3, 0.5, 0.7, 0.8, 0.85, 0.9, 0.95] {
        let answered: Vec<&judge::Outcome> = outcomes.iter().filter(|o| o.best.0 >= threshold).collect();
        let wrong = answered.iter().filter(|o| !o.best.1).count() as f64 / answered.len().max(1) as f64;
        let meant = |kind: judge::Kind| {
            let right = answered.iter().filter(|o| o.kind == kind && o.best.1).count();
            right as f64 / outcomes.iter().filter(|o| o.kind == kind).count().max(1) as f64
        };
        let (orders, hints) = (meant(judge::Kind::Plain), meant(judge::Kind::Vague));
        println!(
            "  {threshold}: {:.3}, {wrong:.3}; {orders:.3}, {hints:.3}",
            answered.len() as f64 / outcomes.len() as f64
        );
    }
    let extras: Vec<bool> = outcomes.iter().filter(|o| o.good).filter_map(|o| o.extra).collect();
    if !extras.is_empty() {
        let kept = extras.iter().filter(|kept| **kept).count() as f64 / extras.len() as f64;
        println!("order, robots and prohibitions as said in {kept:.3} of {} of those as meant", extras.len());
    }
    Ok(())
}

fn is_doubtful(outcome: &judge::Outcome) -> bool {
    outcome.risk.is_some_and(|risk| risk.is_doubtful())
}

/// What is left of the answers when the doubtful ones are asked about.
fn print_unquestioned(outcomes: &[judge::Outcome]) {
    let (mut right, mut kept, mut wrong) = (0, 0, 0);
    for outcome in outcomes.iter().filter(|outcome| !outcome.asked) {
        right += usize::from(outcome.good);
        kept += usize::from(outcome.good && !is_doubtful(outcome));
        wrong += usize::from(!outcome.good && !is_doubtful(outcome));
    }
    let all = kept + wrong;
    println!(
        "{all} answers need no confirmation: {wrong} wrong ({:.3}), and {kept} of the {right} right ones ({:.3})",
        wrong as f64 / all.max(1) as f64,
        kept as f64 / right.max(1) as f64
    );
}

/// A line for each answer: whether it is right, and its features if it is the network's.
fn print_features(outcomes: &[judge::Outcome]) {
    for outcome in outcomes.iter().filter(|outcome| !outcome.asked) {
        print!("{}", if outcome.good { "right" } else { "wrong" });
        for feature in outcome.risk.iter().flat_map(Risk::features) {
            print!(" {feature}");
        }
        println!();
    }
}
