//! The items and robots that the operator adds and removes, one after the other.

use std::collections::BTreeSet;

use lamma_planner::WorldState;
use lamma_protocol::Tick;
use lamma_standing::{Answer, Rejection, Request, Ticket};

use crate::rng::Rng;

pub(super) const ITEMS: [&str; 3] = ["apple", "pear", "plum"];
/// The robot that opens the cupboard is not among them.
const PASSING_ROBOTS: [&str; 3] = ["bo", "cy", "di"];

/// Adds an object that is absent, and removes one that is not.
struct Change {
    name: &'static str,
    due: Tick,
}

#[derive(Default)]
pub(super) struct Changes {
    all: Vec<Change>,
    /// How many of them the team has confirmed.
    done: usize,
    /// What the true world has and the team does not.
    absent: BTreeSet<&'static str>,
}

impl Changes {
    /// In the end the team has all `needed` items.
    pub(crate) fn draw(
        rng: &mut Rng,
        is_declared: impl Fn(&str) -> bool,
        needed: &[&'static str],
    ) -> Changes {
        let passing = [&PASSING_ROBOTS[..], &ITEMS[1..]].concat();
        let absent: BTreeSet<&str> = passing.iter().copied().filter(|name| !is_declared(name)).collect();
        let (mut all, mut at_last) = (Vec::new(), absent.clone());
        for number in 0..rng.range(0, 4) {
            let name = passing[rng.range(0, passing.len() as u64) as usize];
            all.push(Change { name, due: Tick(number * rng.range(0, 400_000)) });
            toggle(&mut at_last, name);
        }
        let missing = at_last.into_iter().filter(|name| needed.contains(name));
        all.extend(missing.map(|name| Change { name, due: Tick(0) }));
        Changes { all, done: 0, absent }
    }

    /// The request for the next change, if it is due.
    pub fn request(&self, now: Tick, truth: &WorldState) -> Option<(Ticket, Request)> {
        let name = self.all.get(self.done).filter(|change| change.due <= now)?.name;
        if !self.absent.contains(name) {
            return Some((self.ticket(), Request::Remove { name: name.into() }));
        }
        let own = truth.facts.iter().filter(|fact| fact.args.iter().any(|arg| arg == name));
        let object_type = if ITEMS.contains(&name) { "item" } else { "robot" }.into();
        let facts = own.map(ToString::to_string).collect();
        Some((self.ticket(), Request::Add { name: name.into(), object_type, facts }))
    }

    fn ticket(&self) -> Ticket {
        Ticket(self.done as u64 + 1)
    }

    /// A refusal counts as a confirmation if it says that the request has been carried out before.
    pub(crate) fn hear(&mut self, ticket: Ticket, answer: &Result<Answer, Rejection>) {
        let Some(change) = self.all.get(self.done).filter(|_| ticket == self.ticket()) else { return };
        let is_done = match answer {
            Ok(_) | Err(Rejection::NotFound(_)) => true,
            Err(Rejection::BadRequest(why)) => why.contains("already exists") || why.contains("is no object"),
            Err(_) => false,
        };
        if is_done {
            toggle(&mut self.absent, change.name);
            self.done += 1;
        }
    }

    /// Whether the team may know nothing of the object at this time.
    pub(crate) fn is_unsettled(&self, name: &str, now: Tick) -> bool {
        self.absent.contains(name)
            || self.all.get(self.done).is_some_and(|it| it.name == name && it.due <= now)
    }

    pub(crate) fn are_done(&self) -> bool {
        self.done == self.all.len()
    }

    /// The confirmed changes of items, and those of robots.
    pub(crate) fn counts(&self) -> (usize, usize) {
        let items = self.all[..self.done].iter().filter(|change| ITEMS.contains(&change.name)).count();
        (items, self.done - items)
    }
}

fn toggle(names: &mut BTreeSet<&'static str>, name: &'static str) {
    if !names.remove(name) {
        names.insert(name);
    }
}
