//! A world is refused once its site file has changed, but only for new work.

use std::fs;
use std::process::Output;

use crate::team::Team;
use crate::tools::{Folder, json, output};

const SITE: &str = "jobs = 'jobs.csv'\nplaces = { shed = [0, 0], roof = [9, 0] }\nkinds.washer.skills = 'wash'\n\
                    robots.husky = { kind = 'washer', at = 'shed' }\n";
const JOBS: &str = "name,at,takes\nwash panel1,roof,5\n";
const RUN: &str = "run --bus inproc --effort quick --format json --world";

fn call(folder: &Folder, line: &str) -> Output {
    output(folder, &Vec::from_iter(line.split(' ')))
}

/// What a command that must succeed prints on standard error.
#[track_caller]
fn succeed(folder: &Folder, line: &str) -> String {
    let out = call(folder, line);
    assert!(out.status.success(), "{line}: {out:?}");
    String::from_utf8_lossy(&out.stderr).into_owned()
}

#[track_caller]
fn refusal(folder: &Folder, line: &str) -> String {
    let out = call(folder, line);
    assert_eq!(out.status.code(), Some(20), "{line}: {out:?}");
    String::from_utf8_lossy(&out.stderr).into_owned()
}

fn site() -> Folder {
    let folder = Folder::new("site-stale");
    folder.file("site.toml", SITE);
    folder.file("jobs.csv", JOBS);
    succeed(&folder, "new --world w --site site.toml");
    folder
}

fn worker(folder: &Folder, world: &str) -> serde_json::Value {
    let (code, mut result) = json(&call(folder, &format!("{RUN} {world}")));
    assert_eq!(code, 0, "{result}");
    result["jobs"][0]["robots"][0].take()
}

#[test]
fn new_work_on_a_stale_world_is_refused_with_both_remedies() {
    let folder = site();
    folder.file("campaign.toml", "world = 'w'\nfaults = ['kill husky at time 1']");
    folder.file("study.toml", "[task]\nworld = 'w'\n[methods]\nplain = []");
    folder.file("site.toml", &SITE.replace("husky", "bear"));
    for line in [
        "run --world w",
        "solve --world w",
        "up --world w",
        "fault --world w",
        "fault run campaign.toml --out out",
        "fault rank campaign.toml --out out",
        "scale --world w --agents 1",
        "study study.toml --out out",
    ] {
        let said = refusal(&folder, line);
        assert!(
            said.contains("site.toml has changed") && said.contains("w/generated-from.toml"),
            "{line}: {said}"
        );
    }
    assert!(refusal(&folder, "run --world w").contains("\n  lamma new --world w --site site.toml\n"));
    assert!(succeed(&folder, "show --world w").contains("warning: site.toml has changed"));

    succeed(&folder, "new --world w --site site.toml");
    assert_eq!(worker(&folder, "w"), "bear");
    folder.file("jobs.csv", &JOBS.replace('\n', "\r\n"));
    assert!(!succeed(&folder, "show --world w").contains("has changed"));
    folder.file("jobs.csv", &format!("{JOBS}wash panel2,shed,5\n"));
    assert!(refusal(&folder, "run --world w").contains("jobs.csv has changed"));
    fs::remove_file(folder.0.join("w/generated-from.toml")).unwrap();
    assert_eq!(worker(&folder, "w"), "bear");
}

#[test]
fn a_world_follows_its_site_file_when_both_move_and_runs_without_it() {
    let folder = site();
    fs::create_dir(folder.0.join("moved")).unwrap();
    for name in ["w", "site.toml", "jobs.csv"] {
        fs::rename(folder.0.join(name), folder.0.join("moved").join(name)).unwrap();
    }
    folder.file("moved/jobs.csv", "");
    assert!(
        refusal(&folder, "run --world moved/w").contains("lamma new --world moved/w --site moved/site.toml")
    );
    fs::remove_file(folder.0.join("moved/site.toml")).unwrap();
    assert_eq!(worker(&folder, "moved/w"), "husky");
}

#[test]
fn a_site_file_runs_as_it_is_now_and_earlier_runs_stay_readable() {
    let folder = site();
    for (world, out) in [("site.toml", "of-file"), ("w", "of-folder")] {
        let fault = [
            "fault",
            "--world",
            world,
            "--bus",
            "inproc",
            "--fault",
            "slow husky at time 0 by 2",
            "--out",
            out,
        ];
        let done = output(&folder, &fault);
        assert!(done.status.success(), "{done:?}");
        succeed(&folder, &format!("{RUN} {world} --run-dir run-{out}"));
    }
    folder.file("site.toml", &SITE.replace("husky", "bear"));
    assert_eq!(worker(&folder, "site.toml"), "bear");
    for out in ["of-file", "of-folder"] {
        succeed(&folder, &format!("report run-{out}"));
        succeed(&folder, &format!("fault replay {out} 1"));
    }
}

#[test]
fn a_team_goes_on_in_a_stale_world_and_follows_its_site_file() {
    let folder = site();
    let team = Team::up(&folder, &["--world", "site.toml"]);
    folder.file("jobs.csv", &format!("{JOBS}wash panel2,shed,5\n"));
    assert_eq!(team.achieve("(washed panel1)")["state"], "done");
    team.ok(&["down"]);
    assert!(succeed(&folder, "up --run-dir run").contains("jobs.csv has changed"));
    team.ok(&["down"]);
    assert!(succeed(&folder, "up --run-dir run --world site.toml").contains("were applied"));
    assert_eq!(team.achieve("(washed panel2)")["state"], "done");
}
