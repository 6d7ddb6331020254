//! Applies an amendment of the book: the objects, facts and timed literals that rows of jobs and shifts stand for.

use std::collections::BTreeSet;

use lamma_pddl::ast::{GroundAtom, TypedName};
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::interpreter::Change;
use lamma_protocol::message::{Amendment, Book, BookedShift, Guard, Object, Window};
use lamma_protocol::timing::Time;

use super::Arbiter;
use super::objects::ObjectError;
use crate::observation::{Observable, Observation};

impl Arbiter {
    /// On an error nothing has changed.
    pub(super) fn amend(&mut self, amendment: Amendment) -> Result<(), ObjectError> {
        if amendment.serial != self.objects.book.serial + 1 {
            return Err(ObjectError::Refused("other rows were accepted meanwhile: send these again".into()));
        }
        if let Some(guard) = amendment.guards.iter().find(|guard| self.is_under_way(guard)) {
            return Err(ObjectError::Refused(guard.why.clone()));
        }
        let new = self.new_objects(&amendment.objects)?;
        let mut stated = self.stated_by(&amendment, &new);
        stated.check_room(&self.state, self.facts.live_bytes(), self.numbers.bytes())?;

        let (now, mut book) = (self.time(), std::mem::take(&mut self.objects.book));
        let requested = amendment.requested.unwrap_or(now);
        // Their indices are about to change, so all that is due has to have happened.
        while self.literal_time(self.steps.literals).is_some_and(|time| time <= now) {
            self.timed_literal();
        }
        for window in &amendment.windows {
            let Ok(fact) = parse_ground_atom(&window.fact) else { continue };
            let (holds, changes) = self.changes_for(&fact, window, requested);
            stated.facts.insert(fact, holds);
            book.windows.insert(window.fact.clone(), changes);
        }
        book.serial = amendment.serial;
        for (id, job) in amendment.jobs {
            match job {
                Some(job) => book.jobs.insert(id, job.resolved(requested)),
                None => book.jobs.remove(&id),
            };
        }
        for (robot, BookedShift { row, end }) in amendment.shifts {
            book.shifts.insert(robot, BookedShift { row, end: end.resolved(requested) });
        }
        let added =
            Vec::from_iter(new.iter().map(|object| TypedName::new(&object.name, &object.object_type)));
        book.objects.extend(new.iter().map(|object| object.name.clone()));
        self.objects.added.extend(new);
        let mut change = self.impose_as(&stated, false);
        let retired = self.retire(&amendment.retired, &mut book, &mut change);
        let is_order = |fact: &&GroundAtom| self.domain.relations.has(&fact.predicate);
        book.order = self.state.facts.iter().filter(is_order).map(GroundAtom::to_string).collect();
        self.objects.book = book;
        self.follow_book(&retired, &added)?;
        self.steps.literals = self.timed.literals().partition_point(|it| Time::from_units(it.time) <= now);
        self.watch_anew();
        self.objects_changed(&change, None);
        self.facts.compact();
        // A step may have lost its window or its robot's shift.
        self.disturbed(None);
        Ok(())
    }

    /// Brings the interpreters up to date with the book, and with the objects that have gone and come.
    pub(super) fn follow_book(&mut self, removed: &[Name], added: &[TypedName]) -> Result<(), ObjectError> {
        let (declared, book) = (self.declared.as_ref().ok_or(ObjectError::Fixed)?, &self.objects.book);
        if book.serial == 0 {
            return Ok(());
        }
        self.domain.relations = declared.domain.relations.with_order(&book.order, &book.objects);
        self.observable = Observable::of(&self.domain);
        self.timed.set_literals(declared.timing.with_windows(book.literals()).literals);
        self.start.changing.extend(self.timed.literals().iter().map(|it| it.atom.predicate.clone()));
        self.change_interpreters(removed, added)
    }

    fn is_under_way(&self, guard: &Guard) -> bool {
        let object = Name::new(&guard.object);
        let result = guard.result.as_deref().and_then(|fact| parse_ground_atom(fact).ok());
        self.open.naming(object.clone()).next().is_some()
            || result.is_some_and(|fact| self.state.facts.contains(&fact))
            || guard.predicates.iter().any(|predicate| self.facts_with(predicate, &object).next().is_some())
    }

    fn facts_with<'a>(&'a self, predicate: &str, object: &'a Name) -> impl Iterator<Item = &'a GroundAtom> {
        let predicate = Name::new(predicate);
        let facts = self.state.facts.range(GroundAtom { predicate: predicate.clone(), args: Vec::new() }..);
        facts.take_while(move |fact| fact.predicate == predicate).filter(|fact| fact.args.contains(object))
    }

    /// Those that do not exist yet.
    fn new_objects(&self, objects: &[Object]) -> Result<Vec<Object>, ObjectError> {
        let declared = self.declared.as_ref().ok_or(ObjectError::Fixed)?;
        let mut new = Vec::new();
        for object in objects {
            let name = Name::new(&object.name);
            if !self.interpreter.has_object(&name) {
                declared.check(object)?;
                new.push(object.clone());
            } else if !self.interpreter.is_of_type(&name, &Name::new(&object.object_type)) {
                return Err(ObjectError::Refused(format!(
                    "{name} was added as an object of another type: give the job's object another name"
                )));
            }
        }
        Ok(new)
    }

    /// The amendment's facts and numbers, without those about objects that have been removed.
    fn stated_by(&self, amendment: &Amendment, new: &[Object]) -> Observation {
        let new = BTreeSet::from_iter(new.iter().map(|object| Name::new(&object.name)));
        let exists = |name: &Name| new.contains(name) || self.interpreter.has_object(name);
        let atom = |text: &String| parse_ground_atom(text).ok().filter(|atom| atom.args.iter().all(exists));
        let mut stated = Observation::default();
        for (predicate, object) in &amendment.cleared {
            stated
                .facts
                .extend(self.facts_with(predicate, &Name::new(object)).map(|fact| (fact.clone(), false)));
        }
        stated.facts.extend(amendment.facts.iter().filter_map(|(fact, holds)| Some((atom(fact)?, *holds))));
        let value = |(term, value): &(String, String)| Some((atom(term)?, value.parse().ok()?));
        stated.values.extend(amendment.values.iter().filter_map(value));
        stated
    }

    /// Whether a window's fact holds now, and its timed literals. A past end stays among them, since reasons name it.
    fn changes_for(&self, fact: &GroundAtom, window: &Window, requested: Time) -> (bool, Vec<(Time, bool)>) {
        let now = self.time();
        let [opens, closes] = [window.opens, window.closes].map(|time| Some(time?.resolved(requested)));
        let opens = opens.filter(|time| *time > now);
        let mut changes = Vec::new();
        if let Some(opens) = opens.filter(|_| window.is_further) {
            let pending = self.timed.literals()[self.steps.literals..].iter().filter(|it| it.atom == *fact);
            changes.extend(pending.map(|literal| (Time::from_units(literal.time), literal.holds)));
            // A window that reaches into the new one is continued by it.
            let reaches = changes.iter().position(|(time, holds)| !holds && *time >= opens);
            changes.retain(|(time, _)| *time < opens);
            let holds = self.state.facts.contains(fact);
            let is_open = changes.last().map_or(holds, |(_, holds)| *holds);
            if !is_open || reaches.is_some() {
                changes.extend((!is_open).then_some((opens, true)));
                changes.extend(closes.map(|time| (time, false)));
                return (holds, changes);
            }
            changes.clear();
        }
        changes.extend(opens.map(|time| (time, true)).into_iter().chain(closes.map(|time| (time, false))));
        (opens.is_none() && closes.is_none_or(|time| time > now), changes)
    }

    /// Forgets those of the objects that nothing needs, and gives them.
    fn retire(&mut self, objects: &[String], book: &mut Book, change: &mut Change) -> Vec<Name> {
        let is_free = |name: &Name| {
            self.open.naming(name.clone()).next().is_none() && self.constraint_naming(name).is_none()
        };
        let own = objects.iter().filter(|name| book.objects.contains(*name));
        let gone = BTreeSet::from_iter(own.map(Name::new).filter(is_free));
        if gone.is_empty() {
            return Vec::new();
        }
        let names_one = |atom: &GroundAtom| atom.args.iter().any(|name| gone.contains(name));
        change.deleted.extend(self.state.facts.extract_if(.., names_one));
        self.state.values.retain(|term, _| !names_one(term));
        self.numbers.forget(|name| gone.contains(name));
        self.objects.added.retain(|object| !gone.contains(&Name::new(&object.name)));
        book.objects.retain(|name| !gone.contains(&Name::new(name)));
        book.windows.retain(|fact, _| parse_ground_atom(fact).is_ok_and(|fact| !names_one(&fact)));
        gone.into_iter().collect()
    }
}
