//! The page and the text say what the account of a run says: of faults, crews, deadlines and running steps.

mod faults;

use std::time::Duration;

use serde_json::{Value, json};

use super::handling::{count_outside, labels_on_robots};
use super::live::Watched;
use super::map::{seek, succeed};
use super::{ROOT, keep, of, record, report, texts};
use crate::browser::Browser;
use crate::sites::WORKSHOP;
use crate::tools::{Folder, eventually, json, output, run_args};
use crate::worlds::shipped;

const PATIENCE: Duration = Duration::from_secs(60);

/// Runs the folder's world `w` into the folder `name`, and gives the text that is printed.
fn run(folder: &Folder, name: &str, options: &[&str]) -> String {
    let args = ["run", "--world", "w", "--bus", "inproc", "--effort", "quick", "--run-dir", name];
    String::from_utf8(output(folder, &[&args[..], options].concat()).stdout).unwrap()
}

fn example(name: &str) -> Folder {
    let folder = Folder::new(&format!("account-{name}"));
    succeed(&folder, &["new", "--world", "w", "--example", name]);
    folder
}

fn workshop(test: &str) -> Folder {
    let folder = Folder::new(test);
    folder.file("site.toml", WORKSHOP);
    succeed(&folder, &["new", "--world", "w", "--site", "site.toml"]);
    folder
}

fn browser(folder: &Folder, run: &str) -> Browser {
    let mut browser = Browser::start(folder);
    browser.look(1280, false);
    browser.open(&report(folder, run));
    browser
}

fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in: {text}");
    }
}

fn roster_at(browser: &mut Browser, time: f64) -> String {
    seek(browser, time);
    browser.text(".roster li")
}

#[test]
fn the_text_says_when_a_fault_struck_and_who_took_over() {
    let folder = example("solar");
    let text = run(&folder, "run", &["--fault", "kill husky at time 260"]);
    let parts = [
        "struck at 260, noticed at 260",
        "wash panel3 went from husky to no other robot",
        "makespan 330 in the first",
    ];
    assert_has(&text, &parts);
    let lines = record(&folder.0.join("run"));
    for kind in ["injected", "killed", "refused"] {
        assert_eq!(of(&lines, kind)[0]["time"], 260.0, "{kind}");
    }
    let wash = of(&lines, "awarded").into_iter().find(|award| award["goal"] == "(washed panel1)").unwrap();
    assert!(
        wash["unable"].as_array().unwrap().iter().all(|it| it["lacks"].to_string().contains("wash")),
        "{wash}"
    );
    let carry =
        of(&lines, "awarded").into_iter().find(|award| award["goal"] == "(item-at fuse1 hill)").unwrap();
    assert_has(&carry["unable"].to_string(), &["the payload of husky is 0, and the weight of fuse1 is 1"]);
}

#[test]
fn a_verbose_run_prints_steps_and_no_raw_events() {
    let folder = example("solar");
    let done = output(&folder, &["run", "--world", "w", "--bus", "inproc", "--effort", "quick", "-v"]);
    let printed = String::from_utf8([done.stdout, done.stderr].concat()).unwrap();
    assert!(printed.contains("] husky wash panel1 north") && !printed.contains("\"kind\""), "{printed}");
}

#[test]
fn a_step_that_tidies_up_belongs_to_the_work_that_it_follows() {
    let folder = Folder::new("account-tidy");
    let said = "Put the tomato in the fridge, then switch off the light";
    succeed(&folder, &run_args(said, "robot1,robot24", &["--run-dir", "run", "--bus", "inproc"]));
    let lines = record(&folder.0.join("run"));
    let steps = of(&lines, "plan")[0]["steps"].as_array().unwrap();
    assert_eq!(steps.iter().find(|step| step["action"] == "CloseObject").unwrap()["subtasks"], json!(["s1"]));
    assert_eq!(of(&lines, "awarded").iter().filter(|award| award["subtask"] == "s2").count(), 1);
}

#[test]
#[ignore = "long"]
fn a_load_is_handed_over_and_awarded_only_among_robots_that_touch_it() {
    let folder = shipped("account-traffic", "traffic", 12, 12);
    let text = run(&folder, "run", &["--fault", "kill r3 at time 4", "--format", "json"]);
    let (result, lines): (Value, _) = (serde_json::from_str(&text).unwrap(), record(&folder.0.join("run")));
    let handovers = result["account"]["faults"][0]["handovers"].as_array().unwrap();
    assert!(
        handovers.iter().any(|it| it["from"] == json!(["r3"]) && it["to"][0].is_string()),
        "{handovers:?}"
    );
    let planned =
        Vec::from_iter(of(&lines, "plan").into_iter().flat_map(|plan| plan["steps"].as_array().unwrap()));
    for award in of(&lines, "awarded") {
        let tote = award["goal"].as_str().unwrap().split(' ').nth(1).unwrap();
        let touches = |step: &&Value| {
            step["robot"] == award["winner"] && step["args"].as_array().unwrap().contains(&json!(tote))
        };
        assert!(planned.iter().any(touches), "{award}");
    }
}

#[test]
fn a_ranking_has_a_report_and_no_report_is_written_as_a_pdf() {
    let folder = Folder::new("account-ranking");
    let ranking = format!("{ROOT}/deploy/lamma/tests/released/798a39da/ranking");
    succeed(&folder, &["report", &ranking, "--out", "page.html"]);
    assert_has(
        &std::fs::read_to_string(folder.0.join("page.html")).unwrap(),
        &["Ranking of 4 methods", "page.runs/2.html"],
    );
    let refused = output(&folder, &["report", &ranking, "--out", "page.pdf"]);
    assert_eq!((refused.status.code(), folder.0.join("page.pdf").exists()), (Some(20), false));
}

#[test]
#[ignore = "needs Chromium"]
fn a_pause_is_one_card_with_its_times_and_the_robot_stands_still() {
    let folder = example("solar");
    run(&folder, "run", &["--fault", "pause husky at time 50 for 100", "--detection-delay", "20"]);
    let mut browser = browser(&folder, "run");
    assert_eq!(
        browser.text(".trouble .course"),
        "Struck husky at 50 s. Noticed at 1 min 10 s. Ended at 2 min 30 s."
    );
    assert_has(&browser.text("#trouble"), &["Planned in 5 min 30 s at first; the run took 7 min 30 s."]);
    assert_has(
        &browser.ask("[...document.querySelectorAll('.uses')].map(it => it.ariaLabel)").to_string(),
        &["40 % working, 38 % driving"],
    );
    assert_has(&roster_at(&mut browser, 60.0), &["husky silent"]);
    assert_has(&roster_at(&mut browser, 100.0), &["husky lost"]);

    run(&folder, "short", &["--fault", "pause husky at time 50 for 15", "--detection-delay", "20"]);
    browser.open(&report(&folder, "short"));
    let [before, first, last] = [45.0, 51.0, 64.0].map(|time| {
        seek(&mut browser, time);
        browser.ask("document.querySelector('[data-robot=husky]').getAttribute('transform')")
    });
    assert!(before != first && first == last, "{before} {first} {last}");
}

#[test]
#[ignore = "needs Chromium"]
fn a_kill_in_mid_step_has_its_time_and_an_older_log_gets_none_that_it_lacks() {
    let folder = example("solar");
    run(&folder, "run", &["--fault", "kill husky at time 260"]);
    let mut browser = browser(&folder, "run");
    assert_eq!(browser.text(".mark.lost title"), "husky was lost at 4 min 20 s");
    assert_eq!(browser.text(".handovers li"), "wash panel3 went from husky to no other robot.");
    assert_eq!(browser.text("#totals"), "4 of 5 jobs done");
    assert_has(&browser.text("#undone"), &["missed wash panel3 was given up at 4 min 20 s: husky was lost"]);
    assert_has(&browser.text("#awards"), &["spot: lacks the skills inspect and wash"]);
    assert_has(&roster_at(&mut browser, 250.0), &["husky drive"]);

    // As releases without these times have written it.
    run(&folder, "older", &["--fault", "kill husky during 6"]);
    let mut log = String::new();
    for mut line in record(&folder.0.join("older")).into_iter().filter(|line| line["kind"] != "killed") {
        if ["epoch", "injected", "refused"].iter().any(|kind| line["kind"] == *kind) {
            line.as_object_mut().unwrap().retain(|key, _| key != "time" && key != "number");
        }
        log += &format!("{line}\n");
    }
    folder.file("older/record.jsonl", &log);
    browser.open(&report(&folder, "older"));
    assert_eq!(browser.text(".mark.lost title"), "husky was lost");
    assert_eq!(browser.text(".trouble .course"), "husky was killed after step 5.");
}

#[test]
#[ignore = "needs Chromium"]
fn every_member_of_a_crew_works_and_a_deadline_is_met_or_missed() {
    let folder = workshop("account-crew");
    run(&folder, "run", &[]);
    let lines = record(&folder.0.join("run"));
    let install = of(&lines, "applied").into_iter().find(|step| step["action"] == "install").unwrap();
    let (partner, start) = (install["args"][0].as_str().unwrap(), install["start"].as_f64().unwrap());
    let mut browser = browser(&folder, "run");
    assert_eq!(roster_at(&mut browser, start + 5.0).matches(" install ").count(), 2);
    let bars = "document.querySelectorAll('.done[aria-label*=\": install\"]').length";
    assert_eq!(browser.ask(bars), 4);
    assert_has(&browser.text("#deadlines .met"), &["polish beam1: due 2 min 30 s, done "]);
    assert_has(&browser.text("#jobs tbody tr"), &["2 min 30 s, met"]);

    let pause = format!("pause {partner} at time {} for 200", start + 5.0);
    run(&folder, "late", &["--fault", &pause, "--detection-delay", "300"]);
    browser.open(&report(&folder, "late"));
    assert_eq!(browser.text("#deadlines .missed"), "polish beam1: due 2 min 30 s, missed");
    assert_eq!(browser.ask("document.querySelectorAll('line.deadline.missed').length"), 1);
    assert_has(&browser.text("#undone"), &["missed polish beam1"]);
    assert_has(&roster_at(&mut browser, start + 10.0), &["ox waiting", " silent"]);
}

#[test]
#[ignore = "needs Chromium"]
fn the_controls_keep_still_and_nothing_is_cut_off() {
    let folder = example("rescue");
    run(&folder, "run", &["--fault", "kill medic2 at time 200"]);
    let mut browser = browser(&folder, "run");
    let slider = |browser: &mut Browser| browser.ask("moment.getBoundingClientRect().width");
    let width = slider(&mut browser);
    assert!(width.as_f64().unwrap() > 400.0, "{width}");
    assert_eq!(browser.text(".robot > text"), "dr1\ndr2\nm1\nm2\ndi1");
    assert_has(&browser.text("#timeline .legend"), &["replanned", "job arrived or found"]);
    assert_has(&browser.text(".verdict.ask h1"), &[" of 15 jobs done in ", " of 72; medic2 was lost."]);
    assert!(!browser.text(".frame").contains("victim"), "no victim has been found yet");
    browser.press(" ");
    assert_eq!(browser.text("#play"), "Pause");
    seek(&mut browser, 135.0);
    assert_eq!(slider(&mut browser), width);
    assert_has(&browser.text(".frame"), &["victim1"]);
    keep("jobs.png", &browser.picture(1000));
    browser.click(".done.working");
    let chosen = "(step => step.start < moment.value && moment.value < step.end)(views.map.run.steps[document.querySelector('.chosen').dataset.step])";
    assert_eq!(browser.ask(chosen), true, "the map shows the step that is selected");
    let fits = "(steps.open = true) && (box => box.scrollWidth <= box.clientWidth)(document.querySelector('#steps .scroll'))";
    assert_eq!(browser.ask(fits), true);

    browser.look(390, true);
    browser.open(&report(&folder, "run"));
    assert_eq!(count_outside(&mut browser, ".robot .body, .frame .chip, .place-name", ".frame"), 0);
    for time in [0.0, 1e4] {
        seek(&mut browser, time);
        assert_eq!(labels_on_robots(&mut browser), json!([]), "at {time}");
    }

    run(&folder, "bleak", &["--fault", "kill medics at time 1", "--fault", "kill drones at time 50"]);
    browser.open(&report(&folder, "bleak"));
    seek(&mut browser, 1e4);
    let rows = "[...document.querySelectorAll('#jobs tbody tr')].filter(row => row.cells[1].textContent === 'undiscovered')";
    let hidden = browser.ask(&format!("{rows}.map(row => row.cells[0].textContent.split(' ')[1])"));
    let hidden = Vec::from_iter(texts(&hidden));
    assert!(!hidden.is_empty() && !hidden.iter().any(|it| browser.text(".frame").contains(it)), "{hidden:?}");
    let arrivals =
        format!("{rows}.map(row => row.querySelector('[data-head=Arrived]').textContent).join('')");
    assert_eq!(browser.ask(&arrivals), "");
    let lines = record(&folder.0.join("bleak"));
    let places =
        of(&lines, "outcome")[0]["jobs"].as_array().unwrap().iter().filter_map(|job| job["place"].as_str());
    assert_eq!(browser.text("#jobs [data-head=Place] bdi"), Vec::from_iter(places).join("\n"));

    run(&folder, "unrewarded", &["--fault", "kill medics at time 100"]);
    browser.open(&report(&folder, "unrewarded"));
    assert_has(&browser.text(".verdict.bad h1"), &["reward 0 of 72; medic1 and medic2 were lost."]);
}

fn wait_for(browser: &mut Browser, selector: &str, text: &str) {
    eventually(PATIENCE, text, || browser.text(selector).contains(text).then_some(()));
}

#[test]
#[ignore = "needs Chromium"]
fn the_live_page_shows_an_executors_running_step_and_returns_to_the_present() {
    let folder = example("solar");
    folder.file("executor.py", include_str!("executor.py"));
    let hang = folder.file("hang-panel2", "");
    let team = Watched::of(folder, &["--executor", "python3 executor.py"]);
    let tell = |args: &[&str]| output(&team.folder, &[args, &["--run", "run"]].concat());
    let mut browser = Browser::start(&team.folder);
    browser.look(1280, false);
    browser.visit(&team.url);
    tell(&["submit", "Wash panel1", "--wait"]);
    tell(&["submit", "Wash it and the thing", "--id", "vague", "--wait"]);
    wait_for(&mut browser, "#missions", "needs clarification");
    let row = "[...[...document.querySelectorAll('#missions tbody tr')].find(it => it.cells[0].textContent === 'vague').cells]";
    assert_eq!(
        browser.ask(&format!("{row}.at(-1).textContent")),
        "",
        "a mission that waits has not finished"
    );
    tell(&["answer", "vague", "Wash panel2"]);
    wait_for(&mut browser, ".roster", "crazyflie inspect panel2");
    assert_has(&browser.text("#missions"), &["Answered: Wash panel2"]);
    assert!(!roster_at(&mut browser, 1.0).contains("panel2"));
    browser.click("#present");
    assert_has(&browser.text(".roster"), &["crazyflie inspect panel2"]);
    std::fs::remove_file(team.folder.0.join(hang)).unwrap();
    wait_for(&mut browser, "h1", "2 of 2 missions done");

    let resume = browser.text("#again code");
    tell(&["down"]);
    let words = Vec::from_iter(resume.split(' ').skip(1).chain(["--format", "json"]));
    assert_eq!(json(&output(&team.folder, &words)).1["resumed"], true, "{resume}");
}

#[test]
#[ignore = "needs Chromium"]
fn the_live_page_shows_simulated_steps_that_take_real_time() {
    let team = Watched::of(example("solar"), &["--step-ms", "3000"]);
    let mut browser = Browser::start(&team.folder);
    browser.visit(&team.url);
    succeed(&team.folder, &["submit", "Wash panel1", "--run", "run"]);
    wait_for(&mut browser, "#map-now", "1 working, 1 driving, 1 idle");
}
