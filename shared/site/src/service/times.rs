//! The times of rows, which count from the request or are timestamps.

use jiff::Timestamp;
use lamma_protocol::message::{Amendment, BookedShift, When, Window};
use lamma_protocol::timing::Time;
use serde_json::Value as Json;

use super::{Accepted, Service, Team};
use crate::check::table::Table;
use crate::check::timestamp;
use crate::error::Result;

pub(super) const TIME_KEYS: [&str; 3] = ["earliest", "deadline", "due"];

/// The span from the request to a time of a row.
pub(super) fn span(value: &Json, team: &dyn Team) -> Option<f64> {
    let until = |time: Timestamp| time.duration_since(Timestamp::now()).as_secs_f64() / team.unit_s();
    value.as_f64().or_else(|| Some(until(timestamp(value.as_str()?)?)))
}

pub(super) fn later(span: f64) -> When {
    When::In(Time::from_units(span))
}

impl Service {
    pub(super) fn gap(&self) -> Time {
        Time::from_units(self.site.gap_allowance)
    }

    /// Adds the shifts that are new to an amendment.
    pub(super) fn add_shifts(
        &self,
        robots: &Table,
        (team, again): (&dyn Team, bool),
        (amendment, accepted): (&mut Amendment, &mut Accepted),
    ) -> Result<()> {
        for (label, row) in robots.iter() {
            let index = self.tables.robots.find(label, row)?;
            let (mut keys, name) = (row.keys()?, &self.site.robots[index].label.name);
            let shift = keys.remove("shift");
            let own = self
                .tables
                .robots
                .iter()
                .nth(index)
                .map(|(_, row)| row.keys())
                .transpose()?
                .unwrap_or_default();
            let differs = |key: &&String| own.get(*key).map(same_name) != keys.get(*key).map(same_name);
            if let Some(key) = keys.keys().find(differs) {
                return Err(row.error(format!(
                    "only `shift` can change while the team is up: remove `{key}`, or change it in the site file and \
                     restart the team"
                )));
            }
            let Some(shift) = shift else { continue };
            let written = shift.to_string();
            let is_known = match team.book().shifts.get(name) {
                Some(last) => last.row == written && !(again && last.end <= team.now()),
                None => {
                    own.get("shift") == Some(&shift)
                        && !(again && shift[1].as_f64() <= Some(team.now().units()))
                }
            };
            let [Some(start), Some(end)] = [&shift[0], &shift[1]].map(|time| span(time, team)) else {
                continue;
            };
            if is_known {
                continue;
            }
            if !self.form.is_general {
                return Err(row.error(self.too_simple("shift")));
            }
            if end <= 0.0 {
                return Err(row.error("its `shift` is over: give a later one"));
            }
            let fact = format!("({} {name})", self.symbols.own("on-shift"));
            let closes = Some(later(end).after(self.gap()));
            amendment.windows.push(Window { fact, opens: Some(later(start)), closes, is_further: true });
            amendment.shifts.insert(name.clone(), BookedShift { row: written, end: later(end) });
            accepted.shifts.push(name.clone());
        }
        Ok(())
    }

    /// Why the world of a large team refuses a key.
    pub(super) fn too_simple(&self, key: &str) -> String {
        format!(
            "a team of more than {} robots takes `{key}` only if its site file has a window, a shift, an order, a tool, a \
             crew or a reward: add one there, generate the world again, and restart the team",
            super::MOST_SCHEDULED_ROBOTS
        )
    }
}

fn same_name(value: &Json) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_lowercase)
}
