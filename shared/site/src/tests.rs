//! The whole way from a file to the world's text. `deploy/lamma/tests/e2e/sites.rs` runs the worlds.

mod tables;

use std::fs;

use lamma_world::World;

use crate::generate::generate;

const SOLAR: &str = include_str!("../data/solar/site.toml");
const JOBS_CSV: &str = "name,at,from,to,after\nwash panel1,north,,,\nwash panel2,north,,,\nwash panel3,east,,,\n\
                        carry fuse1,,shed,hill,\nrepair panel4,hill,,,carry fuse1\n";

/// The three files of the world, or the refusal without its folder.
fn world(site: &str, csv: &[u8]) -> Result<String, String> {
    let folder = tempfile::tempdir().unwrap();
    let (file, out) = (folder.path().join("site.toml"), folder.path().join("world"));
    fs::write(&file, site).unwrap();
    fs::write(folder.path().join("jobs.csv"), csv).unwrap();
    if let Err(error) = generate(&file, &out) {
        assert!(!out.exists());
        return Err(error.to_string().replace(&format!("{}/", folder.path().display()), ""));
    }
    World::load(&out).unwrap();
    Ok(["domain.pddl", "problem.pddl", "world.toml"]
        .map(|name| fs::read_to_string(out.join(name)).unwrap())
        .concat())
}

fn edited(old: &str, new: &str) -> Result<String, String> {
    assert!(SOLAR.contains(old), "{old}");
    world(&SOLAR.replace(old, new), b"")
}

fn with_csv(csv: &[u8]) -> Result<String, String> {
    world(&format!("jobs = 'jobs.csv'\n{}", SOLAR.split("[jobs]").next().unwrap()), csv)
}

#[test]
fn mistakes_are_refused_with_their_line_and_a_remedy() {
    let panel3 = r#""wash panel3" = { at = "east" }"#;
    for (old, new, line, says) in [
        ("speed = 5", "sped = 5", 13, "there is no key `sped`; did you mean `speed`?"),
        ("speed = 5", "speed = 0", 13, "`speed` must be at least 0.001"),
        ("speed = 5", "speed = nan", 13, "`speed` must be a number"),
        ("speed = 5", "speed = '5 mph'", 13, "has the unit `mph`: use `m/s` or `km/h`"),
        (", recharge = 60", "", 13, "give both `range`"),
        ("[0, 0]", "[0, 0, 0]", 6, "expected two coordinates"),
        ("at = \"east\"", "at = \"eest\"", 30, "there is no place `eest`; did you mean `east`?"),
        ("kind = \"washer\"", "kind = \"x\"", 19, "one of `drone`, `washer`, `mechanic`"),
        ("husky =", "Well =", 19, "has the same name as the place on line 7"),
        ("husky =", "'()' =", 19, "it needs a letter or a digit"),
        ("kind = \"washer\"", "kind = \"washer\", shift = [9, 3]", 19, "a start and a later end"),
        ("[0, 0]", "{ lat = 1, lon = 2 }", 7, "use the same for all"),
        ("[0, 0]", "{ lat = 100, lon = 2 }", 6, "are they swapped?"),
        ("[0, 0]", "{}", 6, "or give the site `distances`"),
        ("at = \"east\"", "at = \"east\", by = 'huskey'", 30, "did you mean `husky`?"),
        ("at = \"east\"", "at = \"east\", by = 'spot'", 30, "no robot in its `by` has the skill `wash`"),
        ("at = \"east\"", "at = \"east\", takes = { wascher = 5 }", 30, "did you mean `washer`?"),
        ("takes = 90", "takes = { washer = 5 }", 32, "the kind `mechanic` could do it, but has no duration"),
        ("takes = 90", "takes = 90, needs = ['wash', 'wash']", 25, "up to 4 different skills"),
        ("takes = 90", "takes = 90, needs = 'wash', crew = 'wash'", 25, "but not both"),
        ("at = \"east\"", "at = \"east\", found_by = 'wash panel'", 30, "there is no job `wash panel`"),
        ("to = \"hill\"", "to = \"hill\", found_by = 'repair panel4'", 31, "`found_by` forms a cycle"),
        ("\"wash panel3\"", "wash panel3", 30, "in quotation marks"),
        ("\"wash panel3\"", "\"Wash  Panel2\"", 30, "has the same name as `wash panel2` on line 29"),
        ("\"wash panel3\"", "panel3", 30, "a verb and an object"),
        ("\"wash panel3\"", "\"wsah panel3\"", 30, "did you mean the verb `wash`?"),
        ("\"wash panel3\"", "\"drive panel3\"", 30, "lamma adds such steps by itself"),
        ("\"wash panel3\"", "\"repair panel2\"", 30, "cannot be in two places"),
        ("\"wash panel3\"", "\"wash fuse1\"", 31, "either carried or worked on"),
        (panel3, "\"wash panel3\" = {}", 30, "`at` is missing"),
        (panel3, "chargers = ['east']", 30, "move this line to the top of the file"),
        ("at = \"east\"", "at = \"east\", deadline = 70", 30, "starts at 20 s at the earliest"),
        ("after = \"carry fuse1\"", "after = \"carry fuse\"", 32, "did you mean `carry fuse1`?"),
        (
            "to = \"hill\"",
            "to = \"hill\", after = 'repair panel4'",
            31,
            "cycle through `carry fuse1`, `repair panel4`",
        ),
        ("takes = 20", "takes = 20, after = 'wash'", 28, "cycle"),
        (
            "skills = [\"wash\"]",
            "skills = [\"wahs\"]",
            28,
            "no robot has the skill `wash`; did you mean `wahs`?",
        ),
        ("payload = 1", "payload = 0.5", 31, "a `payload` of at least 1"),
        (", \"east\", \"hill\"]", ", \"east\"]", 31, "connect their places with `lanes`"),
        ("range = 200", "range = 150", 32, "is 162 m, but the kind `drone` has a range of 150 m"),
        ("takes = 90", "takes = 90, crew = ['wash', 'wash']", 32, "a different robot for each"),
        ("takes = 90", "crew = ['wash', 'repair'], stations = ['well']", 25, "a crew cannot use"),
    ] {
        let refusal = edited(old, new).expect_err(new);
        assert!(
            refusal.starts_with(&format!("site.toml: line {line}: ")) && refusal.contains(says),
            "{new}: {refusal}"
        );
    }
}

#[test]
fn a_chain_of_chargers_extends_the_range_but_a_gap_does_not() {
    let site = |far: u32| {
        format!(
            "chargers = ['a', 'b']\nplaces = {{ a = [0, 0], b = [{far}, 0], c = [{far}, 40] }}\n\
             kinds.rover = {{ skills = 'dig', range = 100, recharge = 9 }}\nrobots.r1 = {{ kind = 'rover', at = 'a' }}\n\
             jobs.'dig hole' = {{ at = 'c', takes = 5 }}"
        )
    };
    assert!(world(&site(100), b"").is_ok());
    assert!(world(&site(101), b"").unwrap_err().contains("cannot reach a charger near `c`"));
}

#[test]
fn json_gives_the_same_world_and_knows_its_lines() {
    let json = r#"{"places": {"a": [0, 0], "b": {"x": 3, "y": 4}},
        "kinds": {"rover": {"skills": ["dig"], "range": null}},
        "robots": {"r1": {"kind": "rover", "at": "a"}},
        "jobs": {"dig z": {"at": "b", "takes": 5
        }, "dig y": {"at": "a", "takes": 5}}}"#;
    let toml = "places = { a = [0, 0], b = [3, 4] }\nkinds.rover.skills = 'dig'\nrobots.r1 = { kind = 'rover', at = 'a' }\n\
                [jobs]\n'dig z' = { at = 'b', takes = 5 }\n'dig y' = { at = 'a', takes = 5 }";
    assert_eq!(world(json, b"").unwrap(), world(toml, b"").unwrap());
    assert!(world(&json.replacen(": 5", ": -5", 1), b"").unwrap_err().starts_with("site.toml: line 4: "));
    assert!(
        world(&json.replace("dig y", "dig z"), b"")
            .unwrap_err()
            .contains("line 5: job `dig z` has the same name")
    );
    assert!(world(&json.replace("null", "nil"), b"").unwrap_err().contains("line 2: this is not valid JSON"));
}

#[test]
fn csv_is_read_as_spreadsheets_save_it() {
    let expected = world(SOLAR, b"");
    let utf16 = JOBS_CSV.replace(',', "\t").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for csv in [
        JOBS_CSV.into(),
        JOBS_CSV.replace('\n', ",Notes\n").into_bytes(),
        format!("\u{feff}sep=;\r\n{}", JOBS_CSV.replace(',', ";").replace('\n', ";;\r\n")).into_bytes(),
        format!("Jobs for Monday,,\n\n{}\n,,,,\n", JOBS_CSV.replace("name,at", " Name , AT")).into_bytes(),
        [vec![0xff, 0xfe], utf16].concat(),
        JOBS_CSV.replace("name,", "ID,").into_bytes(),
    ] {
        assert_eq!(with_csv(&csv), expected, "{}", String::from_utf8_lossy(&csv));
    }
    assert!(with_csv(b"name;at;takes\nwash p1;north;2,5").unwrap().contains("(= ?duration 2.5)"));
    for (csv, says) in [
        (
            "name,at,takes\r\n\r\nwash p1,north,\"1,500\"",
            "line 3: job `wash p1`: `takes` is `1,500`, which is ambiguous",
        ),
        ("name,at,takes\nwash p1,north,2,5", "line 2: `5` is in column 4"),
        ("name,at\n,north", "line 2: this row has no `name`"),
        ("job,at\nwash p1,north", "line 1: there is no `name` column"),
    ] {
        let refusal = with_csv(csv.as_bytes()).unwrap_err();
        assert!(refusal.starts_with(&format!("jobs.csv: {says}")), "{refusal}");
    }
}

#[test]
fn the_users_words_may_be_those_of_the_domain() {
    assert!(edited("washer", "robot").unwrap().contains("husky - robot-kind"));
    assert!(edited("washer", "husky").unwrap().contains("husky - husky-kind"));
    assert!(edited("takes = 60", "takes = 60, done = 'lane'").unwrap().contains("(lane-done panel1)"));
    assert!(edited("panel", "speed").unwrap().contains("speed1 speed2 speed3 speed4 - target"));
}

#[test]
fn lammas_symbols_give_way_to_the_users_names_but_its_steps_do_not() {
    let text = edited("well", "distance").unwrap();
    assert!(text.contains("(= (site-distance shed distance) "), "{text}");
    assert!(edited("well", "ground").unwrap().contains("?r - site-ground ?from"));
    assert!(edited("well", "drive").unwrap().contains("drive-place = \"drive\""));
    assert!(edited("wash", "start").unwrap().contains("(:durative-action start-job"));
}

#[test]
fn a_finder_is_required_and_a_job_after_a_hidden_one_is_hidden() {
    let site = SOLAR.replace("to = \"hill\"", "to = \"hill\", found_by = 'wash panel3'");
    let text = world(&site.replace("at = \"east\"", "at = \"east\", reward = 2"), b"").unwrap();
    assert!(
        text.contains("(washed panel3)\n    (preference") || text.contains("(washed panel3) (preference"),
        "{text}"
    );
    let hidden =
        "\"(item-at fuse1 hill)\" = \"(washed panel3)\"\n\"(repaired panel4)\" = \"(washed panel3)\"";
    assert!(text.contains(hidden), "{text}");
    let sooner = site.replace("after = \"carry fuse1\"", "after = \"carry fuse1\", found_by = 'wash panel1'");
    assert!(world(&sooner, b"").unwrap_err().contains("may reveal it sooner"));
}

#[test]
fn only_unedited_files_are_overwritten() {
    let folder = tempfile::tempdir().unwrap();
    let (file, problem) = (folder.path().join("site.toml"), folder.path().join("problem.pddl"));
    for site in [SOLAR.to_owned(), SOLAR.replace("panel3", "panel7")] {
        fs::write(&file, site).unwrap();
        generate(&file, folder.path()).unwrap();
    }
    let by_hand = fs::read_to_string(&problem).unwrap().replace("panel7", "panel8");
    fs::write(&problem, &by_hand).unwrap();
    assert!(generate(&file, folder.path()).unwrap_err().to_string().contains("has been edited"));
    assert_eq!(fs::read_to_string(&problem).unwrap(), by_hand);
}

#[test]
fn the_world_grows_no_faster_than_the_site() {
    let size = |count: usize| {
        let places =
            String::from_iter((0..count).map(|n| format!("p{n} = [{}, {}]\n", n * 37 % 1009, n * n % 997)));
        edited("[places]\n", &format!("[places]\n{places}")).unwrap().len()
    };
    assert!(size(440) < 5 * size(110));
}

/// A site with the keys that the example lacks, and its jobs.
const MIXED: [&str; 2] = [
    "jobs = \"jobs.csv\"\nencoding = \"utf-8\"\n[places]\nground = { lat = 52.1 , lon = 5.1 }\n\"Łódź\" = { lat = 52.2 , lon = 5.2 }\n\
     [distances]\nground = { \"Łódź\" = \"1.5 km\" }\n[kinds]\nrover = { skills = \"lift;weld\" , payload = 2 }\n\
     drone = { skills = [ \"weld\" , \"мыть\" ] , flies = true }\n[robots]\nox = { kind = \"rover\" , at = \"ground\" , \
     shift = [ 60 , \"9 h\" ] }\nstart = { kind = \"drone\" , at = \"ground\" }\n[work]\nfit = { needs = [ \"lift\" , \
     \"weld\" ] , takes = { rover = 9 , drone = 4 } , also = \"put up\" }\ncarry = { by = \"ox\" }\n",
    "id;at;takes (min);by;found_by;reward;from;to;notes\nfit 台车;Łódź;drone=1,5;;;;;;\"a;\nb\"\nмыть 7;ground;0:05:00;start;\
     fit 台车;2;;;\ncarry box1;;1 h 30 s;;;;ground;Łódź;\n",
];

/// Damages sites and a table in seeded ways. Each result must be a refusal or a world that loads.
fn damage(rounds: usize) {
    world(MIXED[0], MIXED[1].as_bytes()).unwrap();
    let mut worlds = 0;
    for round in 0..rounds {
        let (text, round) = ([SOLAR, MIXED[0], MIXED[1]][round % 3], round / 3);
        let pieces = Vec::from_iter(text.split_inclusive([' ', '"', '\n', ';', '.']));
        let mut damaged = pieces.clone();
        for edit in 0..=round % 3 {
            let pick = |factor: usize| (round * factor + edit * 131 + round / pieces.len()) % pieces.len();
            damaged[pick(7)] = pieces[pick(13 + round % 11)];
        }
        let damaged = damaged.concat();
        let [site, csv] = if text == MIXED[1] { [MIXED[0], &damaged] } else { [&damaged, MIXED[1]] };
        worlds += usize::from(world(site, csv.as_bytes()).is_ok());
    }
    println!("{worlds} of {rounds} damaged sites gave a world");
}

#[test]
fn a_damaged_file_never_panics() {
    damage(200);
}

#[test]
#[ignore = "on demand: fuzzes the site reader"]
fn a_damaged_file_never_panics_in_many_rounds() {
    damage(60_000);
}
