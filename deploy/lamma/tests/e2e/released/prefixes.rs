//! Each stopped team resumes from every prefix of its journals, as it would after a crash at that record.

use std::fs;
use std::process::Command;

use super::fixtures;
use crate::team::Team;
use crate::tools::output;

fn check(stored: &str) {
    let folder = fixtures(&format!("prefixes-{}", stored.replace('/', "-")));
    for role in ["simulator", "coordinator"] {
        let journal = format!("journal/{role}.jsonl");
        let text = fs::read_to_string(folder.0.join(stored).join(&journal)).unwrap();
        let lines = Vec::from_iter(text.split_inclusive('\n'));
        assert!(lines.len() > 2, "{stored} has records");
        // The first line is the journal's head.
        for length in 2..=lines.len() {
            let copy = format!("{stored}-{role}-{length}");
            assert!(
                Command::new("cp")
                    .args(["-r", stored, &copy])
                    .current_dir(&folder.0)
                    .status()
                    .unwrap()
                    .success()
            );
            fs::write(folder.0.join(&copy).join(&journal), lines[..length].concat()).unwrap();
            let team = Team::at(&folder, &copy);
            let out = output(&folder, &["up", "--run-dir", &copy, "--repair"]);
            assert!(out.status.success(), "{copy}: {out:?}");
            assert!(
                team.ok(&["status"])["robots"].as_array().is_some_and(|robots| !robots.is_empty()),
                "{copy}"
            );
        }
    }
}

macro_rules! teams {
    ($($name:ident: $stored:literal,)*) => {$(
        #[test]
        #[ignore = "long"]
        fn $name() {
            check($stored);
        }
    )*};
}

teams! {
    with_an_added_robot: "adcfa98/team",
    with_constraints: "adcfa98/ward-team",
    with_a_snapshot: "adcfa98/clinic-team",
    with_rules: "e10efd25/team",
    with_equipment: "aeeae38f/team",
    with_a_hold: "c88245d5/team",
    in_a_household: "1bc984ad/team",
    with_a_ledger: "95b9f93c/team",
    with_an_alarm: "798a39da/team",
    with_written_names: "edec5973/team",
}
