//! Assembles a report's HTML page from the style and scripts in `page/` and the data as JSON. The scripts draw the
//! page.

use lamma_team::error::Failure;
use serde::Serialize;

const STYLE: &str = include_str!("page/style.css");
const SCRIPT: &str = concat!(
    include_str!("page/base.js"),
    include_str!("page/input.js"),
    include_str!("page/equipment.js"),
    include_str!("page/model.js"),
    include_str!("page/state.js"),
    include_str!("page/clock.js"),
    include_str!("page/verdict.js"),
    include_str!("page/faults.js"),
    include_str!("page/jobs.js"),
    include_str!("page/attention.js"),
    include_str!("page/floor.js"),
    include_str!("page/levels.js"),
    include_str!("page/labels.js"),
    include_str!("page/chips.js"),
    include_str!("page/work.js"),
    include_str!("page/restrictions.js"),
    include_str!("page/map.js"),
    include_str!("page/boxes.js"),
    include_str!("page/beliefs.js"),
    include_str!("page/gantt.js"),
    include_str!("page/tables.js"),
    include_str!("page/why.js"),
    include_str!("page/numbers.js"),
    include_str!("page/missions.js"),
    include_str!("page/words.js"),
    include_str!("page/modules.js"),
    include_str!("page/figures.js"),
    include_str!("page/suite.js"),
    include_str!("page/main.js"),
);
const CONTROLS: &str = include_str!("page/controls.js");

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Page {
    Run,
    /// The page of `lamma report --live`, which may ask its server for data.
    LiveRun,
    /// A live page with the controls of a standing team.
    ControlledRun,
    Suite,
}

impl Page {
    pub fn of(self, data: &impl Serialize) -> Result<String, Failure> {
        Ok(self.of_json(&serde_json::to_string(data).map_err(Failure::fault)?))
    }

    /// The page with this JSON as its data. Each `<` is escaped, so that a user's text cannot end the script element.
    pub fn of_json(self, json: &str) -> String {
        let (id, title) = match self {
            Page::Run | Page::LiveRun | Page::ControlledRun => ("record", "Run report"),
            Page::Suite => ("suite", "Report of multiple runs"),
        };
        let connect = match self {
            Page::LiveRun | Page::ControlledRun => "; connect-src 'self'; form-action 'none'",
            Page::Run | Page::Suite => "",
        };
        let controls = if self == Page::ControlledRun { CONTROLS } else { "" };
        let data = json.replace('<', "\\u003c");
        format!(
            r#"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'{connect}">
<title>{title} · lamma</title>
<style>
{STYLE}</style>
</head>
<body>
<main id="page"><p>This page needs JavaScript, which is disabled or has failed.</p></main>
<script type="application/json" id="{id}">{data}</script>
<script>
{SCRIPT}{controls}</script>
</body>
</html>
"#
        )
    }
}
