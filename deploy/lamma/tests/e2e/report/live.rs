//! The report of a standing team: live, and with more missions than its event log keeps.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::process::Child;
use std::time::{Duration, Instant};

use serde_json::json;

use super::map::succeed;
use super::{of, record};
use crate::browser::Browser;
use crate::tools::{Folder, eventually, output, signal, start};
use crate::worlds::shipped;

const PATIENCE: Duration = Duration::from_secs(30);

/// A standing team and its live report, which end with the test.
pub struct Watched {
    pub folder: Folder,
    server: Child,
    pub url: String,
}

impl Watched {
    fn start(test: &str) -> Watched {
        Watched::of(shipped(test, "warehouse", 3, 3), &[])
    }

    /// A team in the folder's world `w`.
    pub fn of(folder: Folder, options: &[&str]) -> Watched {
        succeed(&folder, &[&["up", "--world", "w", "--run-dir", "run"], options].concat());
        let server = start(&folder, &["report", "run", "--live"]);
        let mut watched = Watched { folder, server, url: String::new() };
        BufReader::new(watched.server.stdout.as_mut().unwrap()).read_line(&mut watched.url).unwrap();
        watched.url = watched.url.trim().into();
        watched
    }

    fn connect(&self) -> TcpStream {
        let port = self.url.strip_prefix("http://127.0.0.1:").unwrap().split('/').next().unwrap();
        let stream = TcpStream::connect(("127.0.0.1", port.parse().unwrap())).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream
    }

    /// The request's path is relative to the page.
    fn status(&self, request: &str, host: &str) -> String {
        let token = self.url.split('/').nth(3).unwrap();
        self.status_from_root(&request.replacen('/', &format!("/{token}/"), 1), host)
    }

    fn status_from_root(&self, request: &str, host: &str) -> String {
        let mut stream = self.connect();
        stream.write_all(format!("{request} HTTP/1.1\r\nHost: {host}\r\n\r\n").as_bytes()).unwrap();
        let mut answer = String::new();
        // A refused connection may be reset.
        let _ = stream.read_to_string(&mut answer);
        answer.split(' ').nth(1).unwrap_or_default().into()
    }

    fn deliver(&self, goal: &str) {
        succeed(&self.folder, &["submit", "--goal", goal, "--wait", "--run", "run"]);
    }
}

impl Drop for Watched {
    fn drop(&mut self) {
        let _ = self.server.kill();
        let _ = self.server.wait();
        output(&self.folder, &["down", "--run", "run"]);
    }
}

#[test]
#[ignore = "needs Chromium"]
fn the_live_page_shows_missions_changes_of_the_team_and_a_kill() {
    let team = Watched::start("live");
    let mut browser = Browser::start(&team.folder);
    browser.look(1200, false);
    browser.visit(&team.url);
    assert_eq!(browser.ask("document.querySelectorAll('.robot').length"), 3);
    team.deliver("(and (tote-at tote1 bay1) (tote-at tote2 bay9))");
    eventually(PATIENCE, "the mission is shown", || {
        (browser.text("h1") == "1 of 1 mission done.").then_some(())
    });
    let has_metrics = "/Done.*1Failed/.test(document.querySelector('#service')?.textContent)";
    eventually(PATIENCE, "the metrics are shown", || (browser.ask(has_metrics) == true).then_some(()));
    succeed(&team.folder, &["add", "r4", "robot", "(robot-at r4 bay5)", "(empty r4)", "--run", "run"]);
    let drawn = "document.querySelectorAll('.robot:not(.unplaced)').length";
    eventually(PATIENCE, "the new robot is drawn", || (browser.ask(drawn) == 4).then_some(()));
    succeed(&team.folder, &["remove", "r1", "--run", "run"]);
    eventually(PATIENCE, "the removed robot is gone", || (browser.ask(drawn) == 3).then_some(()));
    let lines = record(&team.folder.0.join("run"));
    let r2 = of(&lines, "started").into_iter().rfind(|line| line["name"] == "r2").unwrap();
    let killed = Instant::now();
    signal(r2["pid"].as_u64().unwrap() as u32, "KILL");
    eventually(PATIENCE, "the kill is shown", || browser.text("#trouble").contains("r2").then_some(()));
    println!("the kill is on the page after {} ms", killed.elapsed().as_millis());
    assert!(!browser.text("#trouble").contains("r1"), "a removal is no fault");
}

#[test]
fn other_users_can_read_neither_the_folder_nor_the_page() {
    let team = Watched::start("live-private");
    let folder = team.folder.0.join("run");
    let mode = || folder.metadata().unwrap().permissions().mode() & 0o777;
    assert_eq!(mode(), 0o700);
    let guess = format!("GET /lamma_{}/", "A".repeat(43));
    for request in ["GET /", "GET /data/0", "GET //", "GET //data/0", &guess] {
        assert_eq!(team.status_from_root(request, "127.0.0.1"), "403", "{request}");
    }
    assert_eq!(team.status("GET /data/0", "127.0.0.1"), "200");

    // As earlier releases left it.
    succeed(&team.folder, &["down", "--run", "run"]);
    std::fs::set_permissions(&folder, std::fs::Permissions::from_mode(0o755)).unwrap();
    succeed(&team.folder, &["up", "--run-dir", "run"]);
    assert_eq!(mode(), 0o700);
}

#[test]
fn the_server_is_read_only_checks_the_host_and_stalled_clients_do_not_hold_up_the_team() {
    let team = Watched::start("live-guards");
    assert_eq!(team.status("GET /", "localhost:1"), "200");
    assert_eq!(team.status("GET /", "localhost.example"), "403");
    assert_eq!(team.status("POST /", "127.0.0.1"), "405");
    assert_eq!(team.status("GET /run.json", "127.0.0.1"), "404");
    let stalled = eventually(PATIENCE, "a client too many is refused", || {
        let stalled: Vec<TcpStream> = (0..32).map(|_| team.connect()).collect();
        (team.status("GET /", "127.0.0.1") == "503").then_some(stalled)
    });
    team.deliver("(tote-at tote1 bay2)");
    drop(stalled);
    eventually(PATIENCE, "clients are served again", || {
        (team.status("GET /", "127.0.0.1") == "200").then_some(())
    });
}

#[test]
#[ignore = "needs Chromium"]
fn totals_and_failures_cover_rotated_logs_and_the_archive() {
    let folder = Folder::new("many-missions");
    let missions = |ids: std::ops::Range<u32>| -> String {
        let line = |id| {
            let (state, reason) = if id == 3 { ("failed", json!("no way")) } else { ("done", json!(null)) };
            let goal = "(tote-at tote1 bay1) ".repeat(250);
            json!({"t": id, "by": "coordinator", "kind": "mission", "id": format!("m{id}"), "goal": goal,
                   "state": state, "reason": reason, "robots": []})
        };
        ids.map(|id| format!("{}\n", line(id))).collect()
    };
    let opening = format!(
        "{}\n{}\n",
        json!({"t": 0, "by": "launcher", "kind": "begin", "record": 1, "lamma": "0.1.0", "run": "x",
               "clock": {"unix_us": 1, "monotonic_us": 1, "boot": "b"}}),
        json!({"t": 0, "by": "simulator", "kind": "world", "facts": []}),
    );
    std::fs::create_dir(folder.0.join("missions")).unwrap();
    folder.file("missions/000.jsonl", &missions(0..20));
    folder.file("record.1.jsonl", &(opening.clone() + &missions(10..60)));
    folder.file("record.jsonl", &(opening + &missions(60..101)));
    let mut browser = Browser::start(&folder);
    succeed(&folder, &["report", ".", "--out", "page.html"]);
    browser.open(&folder.0.join("page.html"));
    assert_eq!(browser.text("h1"), "100 of 101 missions done, 1 failed.");
    assert_eq!(browser.text("#trouble strong, #trouble .what + p"), "Mission m3 failed\nno way");
}
