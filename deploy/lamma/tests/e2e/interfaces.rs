//! The controls of the live page. The tests of HTTP and MCP are in `deploy/python/tests`.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Child;
use std::time::Duration;

use serde_json::Value;

use crate::browser::Browser;
use crate::tools::{Folder, eventually, json, output, start};
use crate::worlds::shipped;

const PATIENCE: Duration = Duration::from_secs(60);

/// A team with HTTP and its live page, which end with the test.
struct Controlled {
    folder: Folder,
    server: Child,
    url: String,
}

impl Controlled {
    fn start(test: &str) -> Controlled {
        let folder = shipped(test, "warehouse", 2, 2);
        assert!(output(&folder, &["up", "--world", "w", "--run-dir", "run", "--http", "0"]).status.success());
        let server = start(&folder, &["report", "run", "--live"]);
        let mut team = Controlled { folder, server, url: String::new() };
        BufReader::new(team.server.stdout.as_mut().unwrap()).read_line(&mut team.url).unwrap();
        team.url = team.url.trim().into();
        team
    }

    fn token(&self, key: &str) -> String {
        let file = std::fs::read(self.folder.0.join("run/http.json")).unwrap();
        serde_json::from_slice::<Value>(&file).unwrap()[key].as_str().unwrap().into()
    }

    fn status(&self) -> Value {
        json(&output(&self.folder, &["status", "--run", "run", "--format", "json"])).1
    }

    fn address(&self) -> &str {
        self.url.split('/').nth(2).unwrap()
    }

    fn ask(&self, request: &str, headers: &str) -> String {
        let request = request.replacen('/', &format!("/{}/", self.url.split('/').nth(3).unwrap()), 1);
        let mut stream = TcpStream::connect(self.address()).unwrap();
        stream.write_all(format!("{request} HTTP/1.1\r\n{headers}\r\n\r\n").as_bytes()).unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    }
}

impl Drop for Controlled {
    fn drop(&mut self) {
        let _ = self.server.kill();
        let _ = self.server.wait();
        output(&self.folder, &["down", "--run", "run"]);
    }
}

fn enter(browser: &mut Browser, field: &str, text: &str) {
    browser.ask(&format!("document.querySelector('#controls [name={field}]').value = {}", Value::from(text)));
    browser.click(&format!("#controls [name={field}] + button"));
}

fn shown(browser: &mut Browser, selector: &str, text: &str) {
    eventually(PATIENCE, text, || browser.text(selector).contains(text).then_some(()));
}

#[test]
#[ignore = "needs Chromium"]
fn with_the_token_the_live_page_submits_answers_cancels_and_pauses() {
    let team = Controlled::start("controls");
    let mut browser = Browser::start(&team.folder);
    browser.look(1200, false);
    browser.visit(&team.url);
    enter(&mut browser, "token", &"x".repeat(49));
    shown(&mut browser, "#controls .said", "not valid for this team");
    enter(&mut browser, "token", &team.token("token"));
    shown(&mut browser, "#pause", "Pause");
    browser.click("#pause");
    shown(&mut browser, "#pause", "Resume");
    assert_eq!(team.status()["paused"], true);

    enter(&mut browser, "mission", "(tote-at tote1 bay1)");
    shown(&mut browser, "#controls li", "(tote-at tote1 bay1)");
    browser.click("#controls .cancel");
    shown(&mut browser, "#controls .said", "Cancellation of mission");
    browser.click("#pause");
    shown(&mut browser, "#pause", "Pause");
    enter(&mut browser, "mission", "Bring tote2 to bay1 and mop the <b>floor</b>");
    shown(&mut browser, "#controls .reading", "1. ");
    assert!(browser.text("#controls li").contains("<b>floor</b>"));
    if let Some(file) = std::env::var_os("LAMMA_PICTURE") {
        std::fs::write(file, browser.picture(900)).unwrap();
    }
    browser.click("#controls .reading");
    eventually(PATIENCE, "the answered mission is done", || {
        let missions = team.status()["missions"].take();
        (missions[0]["state"] == "cancelled" && missions[1]["state"] == "done").then_some(())
    });
    enter(&mut browser, "mission", "Bring tote99 to bay1");
    shown(&mut browser, "#controls li.asked", "tote99");
    browser.click("#controls li.asked .cancel");
    shown(&mut browser, "#controls .said", "Cancellation of mission");
    assert_eq!(team.status()["missions"][2]["state"], "cancelled");
    assert_eq!(browser.ask("location.href"), team.url, "the token is in no URL");
}

#[test]
fn the_controls_answer_only_their_own_page_with_the_token() {
    let team = Controlled::start("controls-guards");
    let host = format!("Host: {}", team.address());
    let [token, read_token] =
        ["token", "read_token"].map(|key| format!("Authorization: Bearer {}", team.token(key)));
    for (request, headers, status) in [
        ("POST /v1/pause", host.clone(), "401"),
        ("GET /v1/status", host.clone(), "401"),
        ("POST /v1/pause", format!("{host}\r\n{read_token}"), "403"),
        ("POST /v1/pause", format!("Host: site.example\r\n{token}"), "403"),
        ("POST /v1/pause", format!("{host}\r\nOrigin: http://site.example\r\n{token}"), "403"),
        ("POST /v1/down", format!("{host}\r\n{token}"), "404"),
    ] {
        assert_eq!(team.ask(request, &headers).split(' ').nth(1), Some(status), "{request}");
    }
    assert_eq!(team.status()["paused"], false);
    let page = team.ask("GET /", &host);
    assert!(page.contains("x-frame-options: DENY"));
    assert!(!page.contains(&team.token("token")) && !page.contains(&team.token("read_token")));
}
