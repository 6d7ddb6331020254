//! The constraints of a household instruction. The network would drop them or take them as goals, so they are read
//! here and taken out of the text: each is kept, or asked about.
//!
//! Passes rewrite the text one after the other. `deadline`, `past`, `robots` and `prohibitions` remove their clauses, and
//! `descriptions` puts names for the noun `phrases` that have a relative clause or `exceptions`. When the rest has been read,
//! `choice` keeps forbidden objects out of the goals, `order` orders them, and `audit` asks about what nothing accounts for.

mod audit;
mod choice;
mod clauses;
mod deadline;
mod descriptions;
mod exceptions;
mod markers;
mod order;
mod past;
mod phrases;

mod prohibitions;
mod references;
mod robots;
mod skills;
mod text;

use std::collections::BTreeSet;

use super::reading::Reading;
use super::room::Room;
use super::text::Reworded;
use crate::{Ban, Request};
use text::Text;

/// Steps that must not occur.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prohibition {
    /// All, if there are none.
    pub robots: Vec<String>,
    /// Any, if there is none.
    pub skill: Option<&'static str>,
    /// The objects after the actor; `None` matches any.
    pub args: Vec<Option<String>>,
}

/// The constraints of a household instruction.
#[derive(Clone, Debug, Default)]
pub struct Constraints {
    /// What robots must not do.
    pub prohibitions: Vec<Prohibition>,
    /// In steps, for the whole instruction.
    pub deadline: Option<f64>,
    /// A deadline that cannot be kept as one, and why.
    pub unread_deadline: Option<String>,
    /// Objects that no plural and no "any" includes.
    excepted: BTreeSet<String>,
    /// Objects whose names stand for "everything …" or "all …": nobody asked for them one by one.
    members: BTreeSet<String>,
    gaps: Vec<String>,
    pub(super) notes: Vec<String>,
    /// The text after each pass.
    passes: Vec<Reworded>,
}

impl Constraints {
    /// Reads them.
    pub fn of(request: &Request) -> Self {
        let (room, mut found) = (Room::new(&request.objects), Constraints::default());
        let passes = [deadline::read, past::read, descriptions::read, robots::read, prohibitions::read];
        for pass in passes {
            let said = found.passes.last().map_or(request.instruction.clone(), |last| last.text.clone());
            let mut text = Text::new(&said, &room, &request.robots);
            pass(&mut text, &mut found);
            found.passes.push(text.edited());
        }
        found.gaps.extend(found.unread_deadline.clone());
        found
    }

    /// What is left for the network to read.
    pub(super) fn rest(&self) -> &str {
        self.passes.last().map_or("", |last| &last.text)
    }

    /// Where a byte of [`Constraints::rest`] was in the instruction.
    pub(super) fn original(&self, at: usize) -> usize {
        self.passes.iter().rev().fold(at, |at, pass| pass.original(at))
    }

    /// The prohibitions that an answer can hold.
    fn bans(&self, room: &Room<'_>) -> Vec<Ban> {
        // The only object of its type goes by the type's name, as in goals.
        let short = |name: String| {
            if room.all(room.kind_of(&name)).len() == 1 { room.kind_of(&name).to_owned() } else { name }
        };
        let bans = self.prohibitions.iter().filter_map(Prohibition::as_ban);
        bans.map(|ban| Ban { skill: ban.skill, object: short(ban.object), item: ban.item.map(short) })
            .collect()
    }

    /// Adds the constraints to the reading of the rest, which was read as `said`.
    pub(super) fn impose(&self, reading: &mut Reading, said: &str, room: &Room<'_>) {
        let text = Text::new(said, room, &[]);
        self.audit(&text, reading);
        self.choose(&text, reading);
        if !reading.hint {
            order::impose(&text, reading);
        }
        reading.bans.extend(self.bans(room));
        reading.gaps.extend(self.gaps.iter().cloned());
    }
}

impl Prohibition {
    /// `None` for one that [`Ban`] cannot express.
    pub fn as_ban(&self) -> Option<Ban> {
        let skill = self.skill.filter(|_| self.robots.is_empty())?;
        let (object, item) = match (&self.args[..], skill == "PutObject") {
            ([item, Some(place)], true) => (place.clone(), item.clone()),
            ([Some(object)], false) => (object.clone(), None),
            _ => return None,
        };
        Some(Ban { skill: skill.to_owned(), object, item })
    }
}
