//! What a reader can see and reach on the page, on a laptop and on a phone.

use serde_json::{Value, json};

use super::map::{run, succeed};
use super::report;
use crate::browser::Browser;
use crate::tools::Folder;

/// Two jobs of over an hour, among many short steps.
const LONG_JOBS: &str = r#"
lanes = [["a", "b", "c", "d", "e"]]
places = { a = [0, 0], b = [5, 0], c = [10, 0], d = [10, 5], e = [10, 10] }
kinds.mower = { skills = ["mow"] }
robots.m1 = { kind = "mower", at = "a" }
work.mow = { takes = 3590 }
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
    assert_eq!(browser.ask("[...document.querySelectorAll('.axis-row text')].at(-1).textContent"), "2 h");
    assert_eq!(count_outside(&mut browser, ".axis-row text", ".chart"), 0);

    let zooms = "[views.map.zoom, document.querySelector('.axis-row').textContent]";
    let ticks = browser.ask(zooms)[1].clone();
    browser.press("+");
    assert_eq!(browser.ask(zooms), json!([2, ticks]), "the keys of a fresh page are the map's");
    // The row is 56 pixels high, and its first drives take less than one of its width.
    browser.ask("(([x, y]) => document.elementFromPoint(x, y).dispatchEvent(new MouseEvent('click', { bubbles: true, clientX: x, clientY: y })))\
        ((box => [box.left - 2, box.top + 20])(document.querySelector('.done').getBoundingClientRect()))");
    assert!(browser.text(".panel").starts_with("m1 drive"), "{}", browser.text(".panel"));
    browser.press("+");
    let zoomed = browser.ask(zooms);
    assert!(zoomed[0] == 2 && zoomed[1] != ticks, "the timeline has the focus: {zoomed}");
}
