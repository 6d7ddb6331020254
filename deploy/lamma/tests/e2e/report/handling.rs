//! What a reader can see and reach on the page, on a laptop and on a phone.

use serde_json::{Value, json};

use super::map::{run, succeed};
use super::report;
use crate::browser::Browser;
use crate::tools::Folder;

/// Two long jobs among short drives. The run takes an hour and a half, so the axis ends with a long label.
const LONG_JOBS: &str = r#"
lanes = [["a", "b", "c", "d", "e"]]
places = { a = [0, 0], b = [10, 0], c = [20, 0], d = [20, 10], e = [20, 20] }
kinds.mower = { skills = ["mow"] }
robots.m1 = { kind = "mower", at = "a" }
work.mow = { takes = 2680 }
jobs = { "mow lawn1" = { at = "c" }, "mow lawn2" = { at = "e" } }
"#;

/// How many of the elements `inner` reach out of the first `outer`.
pub fn count_outside(browser: &mut Browser, inner: &str, outer: &str) -> Value {
    browser.ask(&format!(
        "(frame => [...document.querySelectorAll({inner:?})].map(it => it.getBoundingClientRect()).filter(it => it.left < frame.left \
         || it.right > frame.right || it.top < frame.top || it.bottom > frame.bottom).length)\
         (document.querySelector({outer:?}).getBoundingClientRect())"
    ))
}

/// The labels of objects that overlap a robot.
pub fn labels_on_robots(browser: &mut Browser) -> Value {
    browser.ask(
        "[...views.map.objects.querySelectorAll('.chip')].filter(chip => [...document.querySelectorAll('.robot .body')].some(robot =>
           (([a, b]) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1)
           ([chip, robot].map(it => it.getBoundingClientRect())))).map(chip => chip.querySelector('text').textContent)",
    )
}

#[test]
#[ignore = "needs Chromium"]
fn a_run_of_hours_has_a_long_slider_labelled_bars_and_steps_that_can_be_selected() {
    let folder = Folder::new("handling-long");
    folder.file("site.toml", LONG_JOBS);
    succeed(&folder, &["new", "--world", "w", "--site", "site.toml"]);
    run(&folder, &["--bus", "inproc", "--effort", "quick"]);
    let mut browser = Browser::start(&folder);
    browser.look(1280, false);
    browser.open(&report(&folder, "run"));
    assert_eq!(browser.ask("moment.getBoundingClientRect().width > 400"), true);
    assert_eq!(browser.text(".done .thing"), "lawn1 c\nlawn2 e");
    assert_eq!(
        browser.ask("[...document.querySelectorAll('.axis-row text')].at(-1).textContent"),
        "1 h 30 min"
    );
    assert_eq!(count_outside(&mut browser, ".axis-row text", ".chart"), 0);

    let zooms = "[views.map.zoom, document.querySelector('.axis-row').textContent]";
    let ticks = browser.ask(zooms)[1].clone();
    browser.press("+");
    assert_eq!(browser.ask(zooms), json!([2, ticks]), "the keys of a fresh page are the map's");
    // The two drives between the bars take little more than two pixels.
    browser.ask(
        "(bar => document.querySelector('.gantt').dispatchEvent(new MouseEvent('click',
           { bubbles: true, clientX: Math.round(bar.left - 1), clientY: bar.top + 20 })))
         (document.querySelectorAll('.done rect')[1].getBoundingClientRect())",
    );
    assert!(browser.text(".panel").starts_with("m1 drive"), "{}", browser.text(".panel"));
    browser.press("+");
    let zoomed = browser.ask(zooms);
    assert!(zoomed[0] == 2 && zoomed[1] != ticks, "the timeline has the focus: {zoomed}");
}
