//! A standing team that a test speaks to through the command.

use serde_json::Value;

use crate::tools::{Folder, HANG, eventually, json, output};

/// A team that is up, and goes down at the end of the test.
pub struct Team<'a> {
    folder: &'a Folder,
    run: String,
}

impl<'a> Team<'a> {
    /// Starts a team in the folder `run`.
    pub fn up(folder: &'a Folder, args: &[&str]) -> Self {
        let team = Team::at(folder, "run");
        let out = output(folder, &[&["up", "--run-dir", "run"], args].concat());
        assert!(out.status.success(), "{out:?}");
        team
    }

    /// The team that the test starts in the folder `run`.
    pub fn at(folder: &'a Folder, run: &str) -> Self {
        Team { folder, run: run.into() }
    }

    /// Resumes the team in the folder `run`.
    pub fn resume(folder: &'a Folder, run: &str) -> Self {
        let team = Team::at(folder, run);
        let out = output(folder, &["up", "--run-dir", run]);
        assert!(out.status.success(), "{out:?}");
        team
    }

    fn call(&self, args: &[&str]) -> std::process::Output {
        output(self.folder, &[args, &["--run", &self.run, "--format", "json"]].concat())
    }

    /// The answer to a command that must succeed.
    pub fn ok(&self, args: &[&str]) -> Value {
        let out = self.call(args);
        assert!(out.status.success(), "{args:?}: {out:?}");
        json(&out).1
    }

    /// What a command says that must be refused as bad input.
    pub fn refused(&self, args: &[&str]) -> String {
        let out = self.call(args);
        assert_eq!(out.status.code(), Some(20), "{args:?}: {out:?}");
        String::from_utf8_lossy(&[out.stdout, out.stderr].concat()).into_owned()
    }

    pub fn mission(&self, id: &str) -> Value {
        self.ok(&["status", id])["missions"][0].take()
    }

    pub fn until_done(&self, id: &str) -> Value {
        eventually(HANG / 10, id, || Some(self.mission(id)).filter(|mission| mission["state"] == "done"))
    }

    /// Submits a goal, and gives the mission once it has an outcome. A blocked one is cancelled afterwards.
    pub fn achieve(&self, goal: &str) -> Value {
        let mission = json(&self.call(&["submit", "--goal", goal, "--wait"])).1;
        self.ok(&["cancel", mission["id"].as_str().unwrap()]);
        mission
    }
}

impl Drop for Team<'_> {
    fn drop(&mut self) {
        self.call(&["down"]);
    }
}
