//! The numbers of a drafted site are compared with those of its description.

use std::sync::{Arc, Mutex};

use serde_json::json;

use crate::endpoint::{last_said, model};
use crate::tools::{Folder, json, output};

const DESCRIPTION: &str = "The oven is at 0,0 and the shop at 30,0. The robot pip drives at 2 m/s, starts at the oven and \
    carries up to 10 kg. Carry the bread (4 kg) from the oven to the shop within 45 seconds. Carry the cake (3 kg) there \
    too. Glaze the tart at the oven, which takes 20 minutes.";
const FAITHFUL: &str = r#"[places]
oven = [0, 0]
shop = [30, 0]
[kinds]
bot = { speed = 2, payload = 10, skills = ["glaze"] }
[robots]
pip = { kind = "bot", at = "oven" }
[jobs]
"carry bread" = { from = "oven", to = "shop", weight = 4, deadline = 45 }
"carry cake" = { from = "oven", to = "shop", weight = 3 }
"glaze tart" = { at = "oven", takes = 1200 }
"#;

fn faulty() -> String {
    FAITHFUL
        .replace(", deadline = 45", "")
        .replace("weight = 3", "weight = 3, takes = '7min'")
        .replace("1200", "20")
}

/// The folder with the world `w`, the site file, and what was sent back. The model gives the last answer again and again.
fn draft(answers: Vec<String>) -> (Folder, String, Vec<String>) {
    let (folder, requests) = (Folder::new("site-draft"), Arc::new(Mutex::new(Vec::new())));
    let heard = requests.clone();
    let url = model(move |_, body| {
        let mut heard = heard.lock().unwrap();
        heard.push(last_said(body).to_owned());
        json!({"site": answers[heard.len().min(answers.len()) - 1], "left_out": []}).to_string()
    });
    folder.file("bakery.txt", DESCRIPTION);
    let out = output(&folder, &["new", "--world", "w", "--describe", "bakery.txt", "--lm-url", &url]);
    assert!(out.status.success(), "{out:?}");
    let site = std::fs::read_to_string(folder.0.join("w/site.toml")).unwrap();
    let sent_back = requests.lock().unwrap()[1..].to_vec();
    (folder, site, sent_back)
}

#[test]
fn differences_go_back_to_the_model() {
    let (_, site, sent_back) = draft(vec![FAITHFUL.into()]);
    assert_eq!((site.as_str(), sent_back.len()), (FAITHFUL, 0));
    let (_, site, sent_back) = draft(vec![faulty(), FAITHFUL.into()]);
    assert_eq!((site.as_str(), sent_back.len()), (FAITHFUL, 1));
    for difference in
        ["lacks \"45 seconds\"", "lacks \"20 minutes\"", "line 10 has 420 s", "line 11 has 20 s"]
    {
        assert!(sent_back[0].contains(difference), "{sent_back:?}");
    }
}

#[test]
fn differences_that_stay_are_marked_and_named_in_each_result() {
    // A correction that is no valid site does not cost the first draft.
    let (folder, site, _) = draft(vec![faulty(), FAITHFUL.replace("\"shop\"", "\"shed\"")]);
    let marked = site.lines().filter(|line| line.ends_with("# invented")).map(|line| &line[1..11]);
    assert_eq!(Vec::from_iter(marked), ["carry cake", "glaze tart"], "{site}");
    let deadline = "\"45 seconds\" in: Carry the bread (4 kg) from the oven to the shop within 45 seconds.";
    let run = ["run", "--bus", "inproc", "--effort", "quick", "--world"];
    let text = output(&folder, &[&run[..], &["w"]].concat());
    assert!(String::from_utf8_lossy(&text.stdout).contains(&format!("left out {deadline}")), "{text:?}");
    let (_, result) = json(&output(&folder, &[&run[..], &["w/site.toml", "--format", "json"]].concat()));
    assert_eq!(result["left_out"][0], deadline, "{result}");
}
