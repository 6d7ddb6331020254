//! Rows of jobs and shifts as a client hands them in.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_world::WorldError;
use serde_json::{Map, Value as Json};

use crate::check::encoding;
use crate::check::row::Row;
use crate::check::table::{JOBS, ROBOTS, Schema, TOP_KEYS, Table, drop_placeholders};
use crate::error::{Origin, Result};
use crate::names::Label;
use crate::read::{Entry, Node, Value, parse, read_text};

/// In one request.
pub const MOST_ROWS: usize = 5_000;
/// What messages call rows that come from no file.
const REQUEST: &str = "the request";
const CSV_JOBS: Schema = Schema { keys: &JOB_OR_ROBOT_KEYS, noun: "row", ..JOBS };
const JOB_OR_ROBOT_KEYS: [&str; 17] = [
    "at", "takes", "after", "wait", "earliest", "deadline", "due", "priority", "reward", "found_by", "by",
    "from", "to", "weight", "shift", "kind", "end",
];

/// Each row's keys under its name. Without either table, they stand for the site's own jobs.
#[derive(Clone, Debug, Default)]
pub struct Rows {
    /// As under `[jobs]`, or the text of that table in CSV.
    pub jobs: Option<Json>,
    /// The same for `[robots]`.
    pub robots: Option<Json>,
    /// The file and the line of each row that has one, by its name.
    pub origins: BTreeMap<String, (String, usize)>,
}

impl Rows {
    /// Reads `[jobs]` and `[robots]` in TOML or JSON, or one of the two in CSV. The other tables of a site file are ignored.
    pub fn read(file: &Path) -> Result<Rows> {
        let is_csv = file.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("csv"));
        let at = Origin { file: file.into(), line: 0 };
        let naming = |table: &str| {
            let name = Value::Text(file.file_name().unwrap_or_default().to_string_lossy().into());
            let entry = Entry { key: table.into(), node: Node { at: at.clone(), value: name } };
            Node { at: at.clone(), value: Value::Table(vec![entry]) }
        };
        let root = if is_csv && file.is_file() {
            let any = Table::take(
                &mut Row::new(String::new(), naming("jobs"), &TOP_KEYS)?,
                &CSV_JOBS,
                encoding_rs::UTF_8,
            );
            let has_shifts = any.is_ok_and(|table| table.iter().any(|(_, row)| row.get("shift").is_some()));
            naming(if has_shifts { "robots" } else { "jobs" })
        } else {
            parse(file, &read_text(file)?)?
        };
        let mut top = Row::new("the file".into(), root, &TOP_KEYS)?;
        if top.first_of(&["jobs", "robots"]).is_none() {
            return Err(at.error("there are no rows: list them under [jobs] or [robots]"));
        }
        let encoding = encoding(&top)?;
        let (mut jobs, mut robots) =
            (Table::take(&mut top, &JOBS, encoding)?, Table::take(&mut top, &ROBOTS, encoding)?);
        drop_placeholders(&mut [&mut jobs, &mut robots]);
        check_count(jobs.iter().count() + robots.iter().count(), &at)?;
        let mut origins = BTreeMap::new();
        let mut as_json = |table: &Table| -> Result<_> {
            let mut rows = Map::new();
            for (label, row) in table.iter() {
                origins.insert(label.text.clone(), (label.at.file.display().to_string(), label.at.line));
                rows.insert(label.text.clone(), Json::Object(row.keys()?));
            }
            Ok(Some(Json::Object(rows)))
        };
        Ok(Rows { jobs: as_json(&jobs)?, robots: as_json(&robots)?, origins })
    }

    /// The jobs and the robots.
    pub(super) fn tables(&self) -> Result<[Table; 2]> {
        let nowhere = Origin { file: Path::new(REQUEST).into(), line: 0 };
        let mut jobs = self.table(&JOBS, self.jobs.as_ref(), &nowhere)?;
        let mut robots = self.table(&ROBOTS, self.robots.as_ref(), &nowhere)?;
        check_count(jobs.iter().count() + robots.iter().count(), &nowhere)?;
        drop_placeholders(&mut [&mut jobs, &mut robots]);
        Ok([jobs, robots])
    }

    fn table(&self, schema: &'static Schema, rows: Option<&Json>, nowhere: &Origin) -> Result<Table> {
        let mut table = Table::new(schema);
        match rows {
            None => {}
            Some(Json::String(text)) => return Table::of_csv(schema, Path::new(schema.table), text),
            Some(Json::Object(rows)) => {
                check_count(rows.len(), nowhere)?;
                let origin =
                    |(file, line): &(String, usize)| Origin { file: Path::new(file).into(), line: *line };
                for (name, keys) in rows {
                    let at = self.origins.get(name).map_or_else(|| nowhere.clone(), origin);
                    table.add(Label::new(name, &at)?, Node::of_json(keys, &at))?;
                }
            }
            Some(_) => {
                return Err(nowhere
                    .error(format!("`{}` must have the keys of each row under its name", schema.table)));
            }
        }
        Ok(table)
    }
}

pub(super) fn check_count(rows: usize, at: &Origin) -> std::result::Result<(), WorldError> {
    if rows > MOST_ROWS {
        return Err(at.error(format!(
            "there are {rows} rows, and one request takes at most {MOST_ROWS}: send them in parts"
        )));
    }
    Ok(())
}
