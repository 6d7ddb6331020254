//! Ordinary tables are accepted, and nothing in them is merged or lost.

use std::fs;

use crate::generate::generate;

/// The problem file of a site's world with the notes below it, or the refusal. Any table may be `table.csv`.
fn problem(site: &str, csv: &str) -> Result<String, String> {
    let folder = tempfile::tempdir().unwrap();
    let (file, out) = (folder.path().join("site.toml"), folder.path().join("world"));
    fs::write(&file, site).unwrap();
    fs::write(folder.path().join("table.csv"), csv).unwrap();
    let notes = generate(&file, &out).map_err(|error| error.to_string())?.notes;
    lamma_world::World::load(&out).unwrap();
    Ok(fs::read_to_string(out.join("problem.pddl")).unwrap() + &notes.join("\n"))
}

const TEAM: &str = "kinds.cart = { skills = 'check' }\nrobots.r1 = { kind = 'cart', at = 'dock' }\n";

fn with_distances(csv: &str) -> Result<String, String> {
    problem(&format!("distances = 'table.csv'\n{TEAM}jobs.'check belt' = {{ at = 'mill', takes = 1 }}"), csv)
}

fn with_jobs(csv: &str) -> Result<String, String> {
    problem(&format!("jobs = 'table.csv'\nplaces = {{ dock = [0, 0], 'Level 1' = [5, 0] }}\n{TEAM}"), csv)
}

#[track_caller]
fn assert_refused(result: Result<String, String>, says: &str) {
    let refusal = result.unwrap_err();
    assert!(refusal.contains(says), "{refusal}");
}

#[test]
fn a_square_table_gives_the_same_world_as_pairs() {
    let pairs =
        with_distances("from,to,distance\ndock,mill,1500\ndock,Kiln (old),20.5\nmill,Kiln (old),30\n");
    assert!(pairs.is_ok());
    for square in [
        ",dock,mill,Kiln (old)\ndock,0,1500,20.5\nmill,1500,0,30\nKiln (old),20.5,30,0\n",
        "Our yard\n\nFrom/To;dock;mill;Kiln (old);Notes\ndock;-;1.500;20,5;gate\nMill;;-;30\nKiln (old);NA;;-\n",
        "distance (km)\tdock\tmill\tKiln (old)\ndock\nmill\t1.5\nKiln (old)\t0.0205\t0.03\n",
        ",name,dock,mill,Kiln (old)\n0,dock,,1500,20.5\n1,mill,,,30\n2,Kiln (old),,,\n",
    ] {
        assert_eq!(with_distances(square), pairs, "{square}");
    }
    for (square, says) in [
        (
            ",dock,mil,kiln\ndock,0,1,2\nmill,1,0,3\nkiln,2,3,0\n",
            "line 1: the place `mil` has a column, but no row",
        ),
        (
            ",dock,mill,Total\ndock,0,1,1\nmill,1,0,1\nTotal,1,1,2\n",
            "line 4: the last row, `Total`, seems to be a sum",
        ),
        ("minutes,dock,mill\ndock,0,1\nmill,1,0\n", "has the unit `minutes`"),
        ("to/from,dock,mill\ndock,0,1\nmill,2,0\n", "puts the destinations into the rows"),
        ("0,1,2\n1,0,3\n2,3,0\n", "there is no header"),
        ("origin,target,km\ndock,mill,1\nmill,kiln,2\n", "there is no header"),
    ] {
        assert_refused(with_distances(square), says);
    }
}

#[test]
fn null_closes_a_direction_and_an_empty_cell_does_not() {
    let has = |csv: &str| {
        let text = with_distances(csv).unwrap();
        ["(lane dock mill)", "(lane mill dock)", "from `dock` to `mill` is one-way"]
            .map(|it| text.contains(it))
    };
    assert_eq!(has("from,to,distance\ndock,mill,10\nmill,dock,NULL\nmill,kiln,5\n"), [true, false, true]);
    assert_eq!(has("from,to,distance\ndock,mill,10\nmill,dock,\nmill,kiln,5\n"), [true, true, false]);
    assert_eq!(has(",dock,mill,kiln\ndock,0,10,null\nmill,null,0,5\nkiln,null,,0\n"), [true, false, true]);
    assert_refused(with_distances("from,to,distance\ndock,mill,10\nmill,kiln,\n"), "line 3: this row needs");
    assert_refused(
        with_distances("from,to,distance\ndock,mill,10\ndock,mill,null\n"),
        "is `null`, but line 2 says 10",
    );
    // The order of the places does not matter, since programs sort the keys of JSON.
    for triangle in
        ["dock,0,1,2\nmill,null,0,3\nkiln,null,null,0", "dock,0,null,2\nmill,1,0,3\nkiln,null,null,0"]
    {
        assert_refused(with_distances(&format!(",dock,mill,kiln\n{triangle}")), "whole triangle");
    }
}

#[test]
fn names_that_may_differ_are_not_merged() {
    let text = with_jobs("name,at,takes\ncheck blood A+,dock,1\ncheck blood A-,Level 1,1\n").unwrap();
    assert!(text.contains("(checked blood-a-plus)") && text.contains("(checked blood-a-minus)"), "{text}");
    assert!(with_jobs("name,at,takes\ncheck probe -1,dock,1\n").unwrap().contains("probe-minus-1 - probe)"));
    assert_refused(with_jobs("name,at,takes\ncheck belt,Level -1,1\n"), "there is no place `Level -1`");
    let bays = |other: &str| with_distances(&format!("from,to,distance\ndock,Bay 1.2,1\n{other},mill,1\n"));
    assert!(bays("bay  1.2").is_ok());
    assert_refused(bays("Bay 1/2"), "line 3: the place `Bay 1/2` differs from `Bay 1.2` on line 2");
    assert_refused(
        with_jobs("name,at,takes\ncheck rosé,dock,1\nwash rose,,1\n"),
        "the object `rose` differs from `rosé`",
    );
}

#[test]
fn a_skill_is_refused_or_noted_if_it_would_have_no_effect() {
    let with_skills = |skills: &str, work: &str| {
        let site = format!(
            "kinds = 'table.csv'\nplaces.gate = [0, 0]\nrobots.r1 = {{ kind = 'fitter', at = 'gate' }}\n\
             robots.r2 = {{ kind = 'welder', at = 'gate' }}\nwork.weld = {{ takes = 5{work} }}\njobs.'weld beam' = {{ at = 'gate' }}"
        );
        problem(&site, &format!("name,skills\nfitter,\"{skills}\"\nwelder,weld\n"))
    };
    assert_refused(
        with_skills("weld, paint", ""),
        "line 2: kind `fitter`: `skills` has `weld, paint`, which would be a single skill: write `weld;paint`",
    );
    assert_refused(with_skills("lift, hold", ", crew = 'lift, hold'"), "`crew` has `lift, hold`");
    let notes = with_skills("paint;wled", "").unwrap();
    let expected = "no job needs the skill `wled` of `fitter`; the nearest needed skill is `weld`\nno job needs the skill `paint`";
    assert!(notes.contains(expected), "{notes}");
    assert!(!with_skills("weld", "").unwrap().contains("no job needs"));
}

#[test]
fn placeholders_and_grouped_digits_mean_what_they_say() {
    let plain =
        with_jobs("name,at,takes,deadline,after,by\ncheck a,dock,90.5,3600,,\ncheck b,dock,5,,check a,\n");
    let written =
        "name,at,takes,deadline,after,by\ncheck a,dock,90.5,\"3,600\",-,n/a\ncheck b,dock,5,NA,check a,—\n";
    assert!(plain.is_ok());
    assert_eq!(with_jobs(written), plain);
    assert_refused(with_jobs(&written.replace("90.5", "90")), "`3,600`, which is ambiguous");
    assert_refused(with_jobs("name,at,takes\ncheck a,NA,5\n"), "`at` is missing");
    assert_refused(
        with_jobs("name,at,takes,earliest\ncheck a,dock,5,08:30\n"),
        "write 8:30:00 for hours and minutes, or 0:08:30 for minutes and seconds",
    );
    // A place of that name is meant.
    let site = "robots = 'table.csv'\nplaces = { dock = [0, 0], NA = [1, 0] }\nkinds.cart.skills = 'check'\n\
                jobs.'check a' = { at = 'dock', takes = 1 }";
    assert!(
        problem(site, "name,kind,at,end,shift\nr1,cart,dock,NA,NA\n").unwrap().contains("(robot-at r1 na)")
    );
}

#[test]
fn other_spellings_of_keys_are_known() {
    let site = |places: &str, remark: &str| {
        format!(
            r#"{{"places": {places}, "kinds": {{"cart": {{"skills": ["check"]}}}}, "robots": {{"r1": {{"kind": "cart", "at": "dock"}}}},
                "jobs": {{"check a": {{"at": "mill", "takes": 5{remark}}}}}}}"#
        )
    };
    let plain =
        problem(&site(r#"{"dock": {"lat": 52.1, "lon": 5.1}, "mill": {"lat": 52.2, "lon": 5.3}}"#, ""), "");
    assert!(plain.is_ok());
    let long = r#"{"dock": {"latitude": 52.1, "lng": 5.1}, "mill": {"Latitude": 52.2, "longitude": 5.3}}"#;
    assert_eq!(problem(&site(long, r#", "remarks": "urgent""#), ""), plain);
    assert_eq!(
        problem(&site(r#""table.csv""#, ""), "name,Latitude (deg),lng\ndock,52.1,5.1\nmill,52.2,5.3\n"),
        plain
    );
}
