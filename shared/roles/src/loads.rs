//! Finds the predicates that say where a load lies, and who carries it.
//!
//! A *hold* is a fact that ties an object to a robot, or to a part of one. It means carrying if an action gives up the
//! object's place for it, if the robot's moves take the object along, or if it begins at one place and ends at another.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Term};

use crate::robots::{blank_of, is_about_robot, places};
use crate::schema::{Schema, index_of, others};
use crate::table::{Argument, Companion, Entry, Handling, Holder, Role, Roles};

pub(crate) fn add_loads(roles: &mut Roles, schemas: &[Schema<'_>]) {
    let mut all = Vec::from_iter(schemas.iter().map(|schema| Work::of(roles, schema)));
    let fixtures = BTreeSet::from_iter(all.iter().flat_map(Work::fixtures));
    for work in all.iter_mut().filter(|work| work.places.is_empty()) {
        let mut movers = schemas.iter().filter(|it| roles.moves.contains(&it.action.name));
        if movers.any(|mover| mover.actor_kind.is_subset(&work.schema.actor_kind)) {
            work.fixtures_elsewhere = Some(fixtures.clone());
        }
    }
    for work in &all {
        work.add_pickups(roles, &all);
        work.add_riders(roles);
    }
    for work in &all {
        work.add_boardings(roles, &all);
    }
    while all.iter().any(|work| work.add_hand_overs(roles)) {}
    for work in &all {
        work.add_pushed(roles, &all);
    }
    for work in &all {
        work.add_last_places(roles);
        work.add_blanks(roles);
        work.add_handling(roles);
        work.add_companions(roles);
    }
}

/// An action, with the terms that name its robots' places.
struct Work<'a, 'd> {
    schema: &'a Schema<'d>,
    places: Vec<&'d Term>,
    /// If a mobile robot may take this action anywhere: the [`Work::fixtures`] of all actions.
    fixtures_elsewhere: Option<BTreeSet<(&'d Name, usize)>>,
}

/// An atom that ties one of its arguments to a robot.
struct Hold<'d> {
    atom: &'d Atom,
    load: &'d Term,
    entry: Entry,
}

impl<'a, 'd> Work<'a, 'd> {
    fn of(roles: &Roles, schema: &'a Schema<'d>) -> Self {
        Work { schema, places: places(roles, schema), fixtures_elsewhere: None }
    }

    /// The arguments of the predicates that it changes which are a robot's place, or an object at that place.
    fn fixtures(&self) -> Vec<(&'d Name, usize)> {
        let mut fixtures = Vec::new();
        for atom in self.schema.changes() {
            for (at, term) in atom.args.iter().enumerate() {
                if self.places.contains(&term) || self.ties(term).next().is_some() {
                    fixtures.push((&atom.predicate, at));
                }
            }
        }
        fixtures
    }

    /// The ways in which these atoms can be read as holds.
    fn holds(&self, roles: &Roles, atoms: &[&'d Atom]) -> Vec<Hold<'d>> {
        let mut holds = Vec::new();
        for &atom in atoms.iter().filter(|atom| !is_about_robot(roles, self.schema, atom)) {
            for (subject, load) in atom.args.iter().enumerate() {
                if matches!(load, Term::Variable(_))
                    && !self.schema.is_robot(load)
                    && let Some(holder) = self.holder(atom, subject)
                {
                    let entry =
                        Entry { predicate: atom.predicate.clone(), role: Role::Carried(holder), subject };
                    holds.push(Hold { atom, load, entry });
                }
            }
        }
        holds
    }

    /// The holds among these atoms that are known to mean carrying.
    fn carried(&self, roles: &Roles, atoms: &[&'d Atom]) -> Vec<Hold<'d>> {
        let mut holds = self.holds(roles, atoms);
        holds.retain(|hold| roles.entries.contains(&hold.entry));
        holds
    }

    fn holder(&self, atom: &Atom, subject: usize) -> Option<Holder> {
        if let Some(at) = self.schema.robot_in(atom) {
            return Some(Holder::Robot(at));
        }
        if atom.args.iter().any(|term| self.places.contains(&term)) {
            return None;
        }
        let goes_with_robot = |at: usize| match &self.fixtures_elsewhere {
            // What a robot can use wherever it is, such as its tray, travels with it.
            Some(fixtures) => !fixtures.contains(&(&atom.predicate, at)),
            // Nothing tells a fixed robot's gripper from a shelf within its reach.
            None => !self.places.is_empty() && self.ties(&atom.args[at]).next().is_none(),
        };
        let parts = (0..atom.args.len()).filter(|&at| at != subject && goes_with_robot(at));
        parts.into_iter().find_map(|at| {
            let links = self
                .schema
                .statics
                .iter()
                .filter(|it| it.args.len() == 2 && it.args.contains(&atom.args[at]));
            links.into_iter().find_map(|link| {
                Some(Holder::Part {
                    at,
                    link: link.predicate.clone(),
                    robot_in_link: self.schema.robot_in(link)?,
                })
            })
        })
    }

    /// The facts without a robot that the action asks for, and that tie an object to a robot's place.
    fn ties<'s>(&'s self, object: &'s Term) -> impl Iterator<Item = &'d Atom> + 's {
        self.schema.tested.iter().chain(&self.schema.statics).copied().filter(move |atom| {
            atom.args.contains(object)
                && self.schema.robot_in(atom).is_none()
                && atom.args.iter().any(|term| term != object && self.places.contains(&term))
        })
    }

    /// The atoms that may say where a load lies, each with the load's index. Those that name a robot's place are preferred.
    fn lying(&self, atoms: &[&'d Atom], load: &Term) -> Vec<(&'d Atom, usize)> {
        let relations =
            atoms.iter().filter(|atom| atom.args.len() > 1 && self.schema.robot_in(atom).is_none());
        let mut all = Vec::from_iter(relations.filter_map(|&atom| Some((atom, index_of(atom, load)?))));
        all.retain(|&(atom, at)| self.holder(atom, at).is_none());
        let is_here = |&(atom, at): &(&Atom, usize)| others(atom, at).any(|term| self.places.contains(&term));
        if all.iter().any(is_here) {
            all.retain(is_here);
        } else if self.places.contains(&load) {
            all.clear();
        }
        all
    }

    /// The facts that may say where a load lies, and that the action deletes without replacing them.
    fn given_up(&self, load: &Term) -> Vec<(&'d Atom, usize)> {
        let new = self.lying(&self.schema.added, load);
        let mut old = self.lying(&self.schema.deleted, load);
        old.retain(|(atom, _)| new.iter().all(|(other, _)| other.predicate != atom.predicate));
        old
    }

    /// A pickup adds a hold, and deletes the fact that says where the load lies.
    fn add_pickups(&self, roles: &mut Roles, all: &[Work<'_, '_>]) {
        let mut pickups = self.holds(roles, &self.schema.added);
        pickups.retain(|hold| !self.given_up(hold.load).is_empty());
        // In `(carries ?r ?crate ?from)`, the place is no load. A robot that stands at a load names it as its place too.
        if pickups.iter().any(|hold| !self.places.contains(&hold.load)) {
            pickups.retain(|hold| !self.places.contains(&hold.load));
        }
        // A fact that stays for good, such as `(picked-by ?r ?crate)`, is only a record.
        let is_released = |hold: &Hold<'_>| {
            all.iter().flat_map(|it| &it.schema.deleted).any(|it| it.predicate == hold.atom.predicate)
        };
        if pickups.iter().any(is_released) {
            pickups.retain(is_released);
        }
        for Hold { load, entry, .. } in pickups {
            roles.entries.insert(entry);
            for (atom, at) in self.given_up(load) {
                roles.add(&atom.predicate, at, Role::Lying);
            }
        }
    }

    /// A move replaces the place of each load that its robot holds.
    fn add_riders(&self, roles: &mut Roles) {
        if !self.is_move(roles) {
            return;
        }
        let asked = [&self.schema.guards[..], &self.schema.tested[..]].concat();
        for hold in self.holds(roles, &asked) {
            if self.places.contains(&hold.load) || self.schema.changes().any(|it| it == hold.atom) {
                continue;
            }
            for (atom, at) in self.lying(&self.schema.added, hold.load) {
                let is_left = |old: &&Atom| old.predicate == atom.predicate && old.args[at] == *hold.load;
                if self.schema.deleted.iter().any(is_left)
                    && others(atom, at).all(|it| self.places.contains(&it))
                {
                    roles.entries.insert(hold.entry.clone());
                    roles.add(&atom.predicate, at, Role::Lying);
                    roles.riding.insert(atom.predicate.clone());
                }
            }
        }
    }

    /// A load may have only a fixed origin. Its hold then ends where another fact ties it to the robot's place. A hold
    /// that begins and ends by the same fact is a robot's use of a machine or a charger.
    fn add_boardings(&self, roles: &mut Roles, all: &[Work<'_, '_>]) {
        for hold in self.holds(roles, &self.schema.added) {
            let origins = Vec::from_iter(self.ties(hold.load).map(|atom| &atom.predicate));
            let ends_elsewhere = |other: &Work<'_, '_>| {
                let ended = other.holds(roles, &other.schema.deleted);
                ended.iter().filter(|it| it.entry == hold.entry).any(|it| {
                    let left = other.lying(&other.schema.added, it.load).into_iter().map(|(atom, _)| atom);
                    other.ties(it.load).chain(left).any(|atom| !origins.contains(&&atom.predicate))
                })
            };
            let is_explained = !self.carried(roles, &self.schema.added).is_empty();
            if !is_explained
                && !origins.is_empty()
                && !self.places.contains(&hold.load)
                && all.iter().any(ends_elsewhere)
            {
                roles.entries.insert(hold.entry);
            }
        }
    }

    /// A carried load passes to another hold, as from a crane to a truck. Says whether that hold is new.
    fn add_hand_overs(&self, roles: &mut Roles) -> bool {
        let given = self.carried(roles, &self.schema.deleted);
        let mut has_new = false;
        for hold in self.holds(roles, &self.schema.added) {
            let is_put_down = !self.lying(&self.schema.added, hold.load).is_empty();
            if !is_put_down
                && given.iter().any(|it| it.load == hold.load && it.atom != hold.atom)
                && self.is_handed(&hold, &given)
            {
                has_new |= roles.entries.insert(hold.entry);
            }
        }
        has_new
    }

    /// Whether a new hold has another holder than the old ones. Else it may be a record, such as `(delivered-by ?r ?crate)`.
    fn is_handed(&self, hold: &Hold<'_>, given: &[Hold<'_>]) -> bool {
        others(hold.atom, hold.entry.subject)
            .any(|holder| given.iter().all(|it| !it.atom.args.contains(holder)))
    }

    /// A load is pushed or towed from a robot's place to another place, or is used up where a robot is.
    fn add_pushed(&self, roles: &mut Roles, all: &[Work<'_, '_>]) {
        let put_down = self.carried(roles, &self.schema.deleted);
        for &atom in self.schema.deleted.iter().filter(|atom| self.schema.robot_in(atom).is_none()) {
            let loads =
                Vec::from_iter((0..atom.args.len()).filter(|&at| !self.places.contains(&&atom.args[at])));
            let [at] = loads[..] else { continue };
            let load = &atom.args[at];
            let is_alike =
                |new: &&&Atom| new.predicate == atom.predicate && self.schema.robot_in(new).is_none();
            let new = Vec::from_iter(self.schema.added.iter().filter(is_alike));
            // A counter or a mode of the place gets another value in place of this one.
            let is_state_of_place = new.iter().any(|new| new.args[at] != *load);
            let is_place_type = |name: &Name| *name != "object" && roles.place_types.contains(name);
            let is_place = self.schema.param(load).is_some_and(|it| it.types.iter().any(is_place_type));
            let is_door = new.is_empty() && (self.is_move(roles) || is_place);
            if atom.args.len() > 1
                && self.schema.param(load).is_some()
                && !is_state_of_place
                && !is_door
                && put_down.iter().all(|hold| hold.load != load)
                && !all.iter().any(|other| other.calls(roles, atom, at))
            {
                roles.add(&atom.predicate, at, Role::Lying);
            }
        }
    }

    /// Whether it changes such a fact from afar, as when a lift is called.
    fn calls(&self, roles: &Roles, like: &Atom, subject: usize) -> bool {
        let is_from_afar = |(from, _): (&Atom, &Atom)| {
            from.predicate == like.predicate && others(from, subject).any(|term| !self.places.contains(&term))
        };
        !self.is_move(roles) && self.schema.replacements().into_iter().any(is_from_afar)
    }

    fn is_move(&self, roles: &Roles) -> bool {
        roles.moves.contains(&self.schema.action.name)
    }

    /// A load that is put down for good may get a predicate of its own, such as `(delivered ?crate ?bay)`.
    fn add_last_places(&self, roles: &mut Roles) {
        for hold in self.carried(roles, &self.schema.deleted) {
            let left = self.lying(&self.schema.added, hold.load);
            let is_known =
                |&(atom, _): &(&Atom, usize)| roles.subject(&atom.predicate, &Role::Lying).is_some();
            if let Some((atom, at)) =
                left.first().filter(|_| roles.riding.is_empty() && !left.iter().any(is_known))
            {
                roles.add(&atom.predicate, *at, Role::Lying);
            }
        }
    }

    fn add_handling(&self, roles: &mut Roles) {
        let is_own = |hold: &&Hold<'_>| {
            self.schema.robot_in(hold.atom).is_none() || hold.atom.args.contains(&self.schema.actor)
        };
        let [picked, dropped] = [&self.schema.added, &self.schema.deleted].map(|atoms| {
            let holds = self.carried(roles, atoms);
            BTreeSet::from_iter(holds.iter().filter(is_own).map(|hold| hold.load))
        });
        // A load that goes from the gripper to the tray stays on its robot.
        let kept = if self.schema.is_alone() { picked.intersection(&dropped).count() } else { 0 };
        let (picked, dropped) = (picked.len() - kept, dropped.len() - kept);
        if picked + dropped > 0 {
            roles.handlings.insert(self.schema.action.name.clone(), Handling { picked, dropped });
        }
    }

    /// A companion is changed by every action that begins a hold, and changed back by every action that ends it.
    fn add_companions(&self, roles: &mut Roles) {
        let Schema { added, deleted, .. } = self.schema;
        for (along, against) in [(added, deleted), (deleted, added)] {
            for hold in self.carried(roles, along) {
                let argument = |term: &Term| match term {
                    Term::Constant(name) => Some(Argument::Constant(name.clone())),
                    Term::Variable(_) => index_of(hold.atom, term).map(Argument::OfHold),
                };
                let companion = |atom: &Atom, holds: bool| {
                    let args = atom.args.iter().map(argument).collect::<Option<_>>()?;
                    (atom != hold.atom).then(|| Companion { predicate: atom.predicate.clone(), args, holds })
                };
                let mut own = Vec::from_iter(along.iter().filter_map(|atom| companion(atom, true)));
                own.extend(against.iter().filter_map(|atom| companion(atom, false)));
                let common = roles.companions.entry(hold.entry).or_insert_with(|| own.clone());
                common.retain(|it| own.contains(it));
            }
        }
    }

    fn add_blanks(&self, roles: &mut Roles) {
        for (from, to) in self.schema.replacements() {
            if let Some(blank) = blank_of(self.schema, from, to) {
                roles.blanks.entry(to.predicate.clone()).or_default().insert(blank.clone());
            }
        }
    }
}
