//! The constraints of a household instruction. The network would drop them or take them as goals, so they are read
//! here and taken out of the text: each is kept, or asked about.
//!
//! `descriptions` puts names for relative clauses. `deadline`, `prohibitions` and `past` each remove their clauses, and
//! `exceptions` takes objects out of the network's goals.

mod deadline;
mod descriptions;
mod exceptions;
mod past;
mod prohibitions;
mod text;

use std::collections::BTreeSet;

use super::room::Room;
use super::text::Reworded;
use crate::{Answer, Ban, Request};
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
    pub(super) gaps: Vec<String>,
    pub(super) notes: Vec<String>,
    /// The text after each pass.
    passes: Vec<Reworded>,
}

impl Constraints {
    /// Reads them.
    pub fn of(request: &Request) -> Self {
        let (room, mut found) = (Room::new(&request.objects), Constraints::default());
        let passes = [deadline::read, descriptions::read, past::read, prohibitions::read];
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
    pub(super) fn bans(&self, room: &Room<'_>) -> Vec<Ban> {
        // The only object of its type goes by the type's name, as in goals.
        let short = |name: String| {
            if room.all(room.kind_of(&name)).len() == 1 { room.kind_of(&name).to_owned() } else { name }
        };
        let bans = self.prohibitions.iter().filter_map(Prohibition::as_ban);
        bans.map(|ban| Ban { skill: ban.skill, object: short(ban.object), item: ban.item.map(short) })
            .collect()
    }

    /// The answer without the excepted objects.
    pub(super) fn applied_to(&self, answer: Answer, room: &Room<'_>) -> Answer {
        exceptions::apply(answer, &self.excepted, room)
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
