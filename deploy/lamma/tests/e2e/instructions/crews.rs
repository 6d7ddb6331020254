//! Robots that are named together all take part, or lamma asks. The sentences are model-written.

use serde_json::json;

use super::{run, site, steps};
use crate::endpoint::model;

/// Cy is nearest, and only cy can bolt. One robot inspects, two erect, and raising takes one that bolts.
const HILL: &str = r#"
[places]
yard = [0, 0]
hill = [20, 0]
[kinds]
rover = { skills = ["erect", "inspect"] }
fitter = { skills = ["erect", "inspect", "bolt"] }
[work]
erect = { crew = ["erect", "erect"] }
raise = { crew = ["erect", "bolt"] }
[robots]
ada = { kind = "rover", at = "yard" }
bo = { kind = "rover", at = "yard" }
cy = { kind = "fitter", at = "hill" }
[jobs]
"erect mast" = { at = "hill", takes = 30 }
"raise tent" = { at = "hill", takes = 30 }
"inspect pump" = { at = "hill", takes = 5 }
"#;

fn is_done_by_both(steps: &[String]) -> bool {
    steps.iter().any(|step| step.starts_with("erect ada bo") || step.starts_with("erect bo ada"))
}

#[test]
fn robots_that_are_named_together_fill_the_seats_of_a_crew() {
    let folder = site("seated", HILL);
    let (code, result) = run(&folder, "ada and bo, erect the mast together", &[]);
    assert!(code == 0 && is_done_by_both(&steps(&result)), "{result}");
    assert_eq!(result["understood"]["read_back"], "Erect mast with ada and bo.");
}

#[test]
fn more_robots_than_seats_lead_to_a_question() {
    let folder = site("unseated", HILL);
    for (said, reason) in [
        ("Have both ada and bo inspect the pump", "only 1 of ada, bo"),
        ("ada and bo must each inspect the pump", "only 1 of ada, bo"),
        ("Have every robot erect the mast", "only 2 of ada, bo, cy"),
        ("Have ada and bo raise the tent", "only 1 of ada, bo"),
        ("Inspect the pump together", "does that together"),
    ] {
        let (code, result) = run(&folder, said, &[]);
        assert!(code == 12 && result["reason"].as_str().unwrap().contains(reason), "{said}: {result}");
    }
    let step = json!({"text": "inspect", "goal": [{"pddl": "(inspected pump)"}], "robots": ["ada", "bo"]});
    let url = model(move |_, _| json!({"steps": [step]}).to_string());
    let (code, result) =
        run(&folder, "Have ada and bo inspect the pump", &["--lm-url", &url, "--lm-model", "tiny"]);
    assert!(code == 12 && result["reason"].as_str().unwrap().contains("only 1 of ada, bo"), "{result}");
}

#[test]
#[ignore = "long"]
fn no_named_robot_is_left_out_of_a_crew_by_the_planner() {
    let said = "Have ada and bo erect the mast";
    let late = HILL.replace(r#"bo = { kind = "rover","#, r#"bo = { shift = [0, 10], kind = "rover","#);
    let (code, result) = run(&site("late-partner", &late), said, &[]);
    assert!([10, 11, 12].contains(&code), "{result}");
    let shared = HILL.replace(r#"crew = ["erect", "erect"]"#, r#"needs = ["erect", "inspect"]"#);
    let (code, result) = run(&site("shared-seats", &shared), said, &[]);
    assert!(code == 0 && is_done_by_both(&steps(&result)), "{result}");
}
