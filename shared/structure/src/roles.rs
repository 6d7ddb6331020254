//! The role of each action, predicate and function in getting around: the scheduler's stricter layer above the table of
//! `lamma_roles`, which says what the positions are.
//!
//! The map is built on these [`Roles`]. A `Transition` is *pure*, and may be a move, if all its other effects go with
//! moving, such as taking room at the target. A *gate* is a shared fact that a move needs, such as an open door. A
//! schema is *plain* if its effects are not quantified and do not depend on the state.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Domain, GroundAtom, Term};
use lamma_roles::Role;

use crate::actions::{atoms, fluents};
use crate::consumption::uses;
use crate::docking::Docking;
use crate::loads::{takes_along, without_loads};
use crate::postures::Postures;
use crate::schema::{Schema, Valued, compared};
use crate::unfit::Unfit;
use crate::world::World;

/// Roles by name.
#[derive(Clone, Debug, Default)]
pub struct Roles {
    /// Predicates that say where a robot is, each with the position of the robot among its arguments.
    pub positions: BTreeMap<Name, usize>,
    /// Actions that change nothing but their robot's position and what goes with it.
    pub moves: BTreeSet<Name>,
    /// What a move needs of its robot beside its place, and the steps on the spot that change that.
    pub postures: Postures,
    /// Predicates that say where a load is, and that a move changes for the loads of its robot.
    pub load_positions: BTreeSet<Name>,
    /// Predicates and functions that a move takes of its target and gives back to its origin.
    pub occupancy: BTreeSet<Name>,
    /// Predicates that only moves take and give back, about something other than their origin or target.
    pub(crate) zones: BTreeSet<Name>,
    /// Predicates that say where a shared vehicle is.
    pub vehicles: BTreeSet<Name>,
    /// Predicates of gates that a move needs open and shuts behind itself, and that only an enabler opens again.
    pub(crate) shutting: BTreeSet<Name>,
    /// Actions that only prepare moves: opening a door, calling a lift.
    pub enablers: BTreeSet<Name>,
    /// Functions of a robot that are used up, each with 1 if it counts what is left and -1 if what is used.
    pub batteries: BTreeMap<Name, f64>,
    /// Actions that only fill a battery.
    pub refills: BTreeSet<Name>,
    /// What a refill needs beforehand, and the actions that see to it.
    pub docking: Docking,
    /// Predicates that taking a load up or putting it down changes.
    pub(crate) cargo: BTreeSet<Name>,
    /// Functions that actions change and nothing reads.
    pub tallies: BTreeSet<Name>,
    /// Predicates in which one action replaces an object of its robot by another, such as its tool or its next errand.
    pub switched: BTreeSet<Name>,
    /// The actions that fit no pattern, each with the reason.
    pub unfit: Vec<Unfit>,
    /// Predicates that conditions and axioms read.
    read: BTreeSet<Name>,
    /// Predicates that actions make true, and those that they make false.
    added: BTreeSet<Name>,
    deleted: BTreeSet<Name>,
}

/// An action that takes its robot from one fact to another.
#[derive(Clone, Copy)]
struct Transition<'a> {
    schema: &'a Schema<'a>,
    from: &'a Atom,
    to: &'a Atom,
}

/// The predicates that moves take, that only moves write, and that are not about a move's robot, origin or target.
fn taken_by_moves<'a>(schemas: &[Schema<'a>]) -> BTreeSet<&'a Name> {
    let mut taken = BTreeSet::new();
    let mut others = BTreeSet::new();
    for schema in schemas {
        let way = schema.transitions().into_iter().find(|(from, to)| from.predicate == to.predicate);
        for &(atom, value) in &schema.writes {
            let is_apart = |(from, to): (&Atom, &Atom)| {
                atom.args.iter().all(|term| !from.args.contains(term) && !to.args.contains(term))
            };
            if !way.is_some_and(is_apart) {
                others.insert(&atom.predicate);
            } else if schema.requires.contains(&(atom, !value)) {
                taken.insert(&atom.predicate);
            }
        }
    }
    taken.difference(&others).copied().collect()
}

impl Roles {
    /// The roles in a world, where the `excluded` predicates are no positions.
    pub fn new(world: &World<'_>, excluded: &BTreeSet<Name>) -> Roles {
        Roles::find(world, excluded, true)
    }

    /// As [`Roles::new`]. If `has_postures` is false, no postures are recognised, and turns count as work.
    pub(crate) fn find(world: &World<'_>, excluded: &BTreeSet<Name>, has_postures: bool) -> Roles {
        let table = lamma_roles::Roles::of(world.domain);
        let mut loads = table.riding().clone();
        let bare = Vec::from_iter(world.domain.actions.iter().map(|action| without_loads(action, &loads)));
        // A robot's load changes from value to value too, if a constant stands for none.
        let carrying = table
            .entries()
            .filter(|it| matches!(it.role, Role::Carried(_)) && !table.is_position(&it.predicate));
        let no_places = carrying.map(|it| &it.predicate).chain(excluded).cloned().collect();
        let postures =
            if has_postures { Postures::of(world, &bare, &no_places) } else { Postures::default() };
        let bare = Vec::from_iter(bare.iter().filter_map(|action| postures.strip(action)));
        let schemas = Vec::from_iter(bare.iter().map(|action| Schema::new(action, world.statics.changing)));
        let written = |value: bool| {
            let writes = schemas.iter().flat_map(|schema| &schema.writes);
            let predicates = writes.filter(|write| write.1 == value).map(|write| &write.0.predicate);
            predicates.chain(&loads).cloned().collect()
        };
        let actions = world.domain.actions.iter();
        let conditions =
            actions.flat_map(|action| action.effect.conditions().into_iter().chain([&action.precondition]));
        let read = conditions.chain(world.domain.axioms.iter().map(|axiom| &axiom.body)).flat_map(atoms);
        let read = read.map(|atom| atom.predicate.clone()).collect();
        let mut roles =
            Roles { postures, read, added: written(true), deleted: written(false), ..Roles::default() };
        roles.docking = Docking::of(world.domain, &table, &schemas);
        let handling = schemas.iter().filter(|schema| table.handling(&schema.action.name).is_some());
        roles.cargo =
            handling.flat_map(|schema| &schema.writes).map(|(atom, _)| atom.predicate.clone()).collect();
        roles.find_tallies(&schemas);
        roles.find_zones(&schemas);
        roles.find_switched(&schemas);
        let plain = schemas.iter().filter(|schema| schema.is_plain);
        let transitions = plain.flat_map(|schema| {
            schema.transitions().into_iter().map(move |(from, to)| Transition { schema, from, to })
        });
        let candidates: Vec<Transition<'_>> =
            transitions.filter(|t| t.from != t.to && roles.side_effect(t, &schemas).is_none()).collect();
        roles.find_positions(world, &table, &candidates, excluded);
        for transition in candidates.iter().filter(|t| roles.positions.contains_key(&t.from.predicate)) {
            if roles.positions.contains_key(&transition.to.predicate) {
                roles.moves.insert(transition.schema.action.name.clone());
                let shut = transition.shut(&schemas);
                roles
                    .occupancy
                    .extend(transition.taken().into_iter().filter(|it| !shut.contains(it)).cloned());
                roles.shutting.extend(shut.into_iter().cloned());
                roles.vehicles.extend(transition.ridden(&schemas).cloned());
            }
        }
        if !roles.moves.is_disjoint(&roles.docking.actions) {
            // The dock is a place of the map.
            roles.docking = Docking::default();
        }
        let moves = Vec::from_iter(roles.moves.iter().filter_map(|name| world.action(name)));
        loads.retain(|position| moves.iter().any(|action| takes_along(action, position)));
        roles.load_positions = loads;
        roles.find_batteries(&schemas);
        roles.find_enablers(&schemas);
        roles.find_unfit(world, &table, &schemas, excluded);
        roles
    }

    /// Whether the moves of a domain take facts that may stand for zones. It needs no state, and so is quick.
    pub fn may_have_zones(domain: &Domain) -> bool {
        let changing = fluents(&domain.actions);
        let schemas = Vec::from_iter(domain.actions.iter().map(|action| Schema::new(action, &changing)));
        !taken_by_moves(&schemas).is_empty()
    }

    /// Whether an action is work: no move, turn, enabler, refill or docking.
    pub fn is_work(&self, action: &Name) -> bool {
        [&self.moves, &self.postures.turns, &self.enablers, &self.refills, &self.docking.actions]
            .iter()
            .all(|it| !it.contains(action))
    }

    /// The predicates that travel sees to, each with the position of the robot among its arguments.
    pub fn left_to_travel(&self) -> BTreeMap<Name, usize> {
        self.positions.clone().into_iter().chain(self.postures.symbols.clone()).collect()
    }

    /// Whether a fact says where this robot is.
    pub fn locates(&self, fact: &GroundAtom, robot: &Name) -> bool {
        self.positions.get(&fact.predicate).is_some_and(|&at| fact.args.get(at) == Some(robot))
    }

    /// Whether actions change a predicate in one direction at most.
    pub fn is_monotone(&self, predicate: &Name) -> bool {
        !(self.added.contains(predicate) && self.deleted.contains(predicate) || self.postures.has(predicate))
    }

    /// Whether some action gives a fact of this predicate this value for good.
    pub fn can_make(&self, predicate: &Name, value: bool) -> bool {
        if value { self.added.contains(predicate) } else { self.deleted.contains(predicate) }
    }

    /// Whether a conjunct of a move's precondition quantifies over positions: "no robot is at the target".
    pub(crate) fn asks_for_room(&self, world: &World<'_>, condition: &Condition) -> bool {
        let is_position = |atom: &Atom| self.positions.contains_key(&atom.predicate);
        match condition {
            Condition::Not(inner) => match &**inner {
                Condition::Exists(_, body) => atoms(body).any(is_position),
                Condition::Atom(atom) => {
                    let axioms = world.domain.axioms.iter().filter(|axiom| axiom.head.name == atom.predicate);
                    axioms.flat_map(|axiom| atoms(&axiom.body)).any(is_position)
                }
                _ => false,
            },
            Condition::Forall(_, body) => atoms(body).any(is_position),
            _ => false,
        }
    }

    fn find_tallies(&mut self, schemas: &[Schema<'_>]) {
        let mut read: BTreeSet<&Name> = BTreeSet::new();
        for schema in schemas {
            let timed = schema.action.duration.iter().flat_map(|duration| duration.functions());
            read.extend(compared(schema.action).into_iter().chain(timed).map(|term| &term.function));
        }
        let assigned = schemas.iter().flat_map(|schema| &schema.assigns).map(|(term, _)| &term.function);
        self.tallies = assigned.filter(|function| !read.contains(function)).cloned().collect();
    }

    fn find_zones(&mut self, schemas: &[Schema<'_>]) {
        let zones = taken_by_moves(schemas).into_iter().filter(|predicate| !self.is_monotone(predicate));
        self.zones = zones.cloned().collect();
    }

    /// Finds [`Roles::switched`]. Atoms with a constant do not count: as in `(holds ?r nothing)`, a constant stands for
    /// the lack of a load.
    fn find_switched(&mut self, schemas: &[Schema<'_>]) {
        let is_open = |atom: &Atom| atom.args.iter().all(|term| matches!(term, Term::Variable(_)));
        let transitions = schemas.iter().flat_map(Schema::transitions);
        let switches =
            transitions.filter(|(from, to)| from.predicate == to.predicate && is_open(from) && is_open(to));
        self.switched = switches.map(|(_, to)| to.predicate.clone()).collect();
    }

    /// The first thing that a transition changes which does not go with moving.
    fn side_effect<'a>(&self, transition: &Transition<'a>, schemas: &'a [Schema<'a>]) -> Option<&'a Atom> {
        let Transition { schema, from, to } = *transition;
        let is_about_the_way = |atom: &Atom| {
            atom.args.iter().all(|term| {
                matches!(term, Term::Constant(_)) || from.args.contains(term) || to.args.contains(term)
            })
        };
        let ridden: Vec<&Name> = transition.ridden(schemas).collect();
        let shut = transition.shut(schemas);
        let goes_with_it = |&(atom, value): &Valued<'_>| {
            let is_shared =
                !schema.is_own(&atom.args) && ![from, to].iter().any(|own| own.predicate == atom.predicate);
            // Another move takes what this one gives back.
            let is_given_back = || {
                schemas
                    .iter()
                    .flat_map(|other| other.transitions().into_iter().map(move |pair| (other, pair)))
                    .any(|(schema, (from, to))| {
                        Transition { schema, from, to }
                            .takes()
                            .any(|t| t.0.predicate == atom.predicate && t.1 != value)
                    })
            };
            let names = |own: &Atom| atom.args.iter().any(|term| own.args.contains(term));
            // A counter of objects replaces one fact by another, at both ends.
            let is_counted = transition.takes().any(|taken| taken.0.predicate == atom.predicate);
            let is_room = is_counted && (names(to) || names(from)) || names(from) && is_given_back();
            let is_mirror = !self.read.contains(&atom.predicate) && self.read.contains(&to.predicate);
            atom == from
                || atom == to
                || self.zones.contains(&atom.predicate)
                || self.docking.has(&atom.predicate)
                || (self.is_monotone(&atom.predicate) || is_mirror) && is_about_the_way(atom)
                || is_shared
                    && (is_room || ridden.contains(&&atom.predicate) || is_of(schema, &(atom, value), &shut))
        };
        schema.writes.iter().find(|write| !goes_with_it(write)).map(|write| write.0)
    }

    /// The map's positions are those of the table that a pure transition changes, and the predicates that such
    /// transitions link to them. A robot without such a position may move between its states instead.
    fn find_positions(
        &mut self,
        world: &World<'_>,
        table: &lamma_roles::Roles,
        candidates: &[Transition<'_>],
        excluded: &BTreeSet<Name>,
    ) {
        let same = candidates
            .iter()
            .filter(|t| t.from.predicate == t.to.predicate && !excluded.contains(&t.to.predicate));
        let seeds = [Role::Position, Role::RobotState].into_iter().flat_map(|role| {
            same.clone().filter_map(move |t| Some((&t.to.predicate, table.subject(&t.to.predicate, &role)?)))
        });
        let robots: BTreeSet<&Name> = world.robots.iter().map(|robot| &robot.name).collect();
        let mut located: BTreeSet<&Name> = BTreeSet::new();
        for (predicate, at) in seeds {
            let facts = world.state.facts.iter().filter(|fact| fact.predicate == *predicate);
            let owners: Vec<&Name> =
                facts.filter_map(|fact| fact.args.get(at)).filter(|name| robots.contains(name)).collect();
            if owners.iter().all(|owner| !located.contains(owner)) {
                located.extend(owners);
                self.positions.insert(predicate.clone(), at);
            }
        }
        for _ in 0..candidates.len() {
            for Transition { schema, from, to } in candidates {
                if [from, to].iter().any(|atom| self.positions.contains_key(&atom.predicate)) {
                    let linked = [from, to]
                        .into_iter()
                        .filter_map(|atom| Some((atom.predicate.clone(), schema.actor_in(&atom.args)?)));
                    self.positions.extend(linked);
                }
            }
        }
    }

    /// A battery is a robot's number that a move uses up, or else one that an action without other effects resets.
    fn find_batteries(&mut self, schemas: &[Schema<'_>]) {
        let used = |schema: &Schema<'_>| -> Vec<(Name, f64)> {
            let checked = uses(schema.action).into_iter().filter(|used| used.is_checked);
            checked.map(|used| (used.function.clone(), used.sign)).collect()
        };
        let changes_no_other_number = |schema: &Schema<'_>, function: &Name| {
            let changes = schema
                .assigns
                .iter()
                .any(|(term, _)| term.function == *function && schema.is_own(&term.args));
            let others = schema.assigns.iter().any(|(term, _)| {
                term.function != *function
                    && schema.is_own(&term.args)
                    && !self.tallies.contains(&term.function)
            });
            schema.is_plain && changes && !others
        };
        let only_changes = |schema: &Schema<'_>, function: &Name| {
            schema.writes.is_empty() && changes_no_other_number(schema, function)
        };
        let (moves, others): (Vec<_>, Vec<_>) =
            schemas.iter().partition(|s| self.moves.contains(&s.action.name));
        let mut batteries: BTreeMap<Name, f64> = moves.into_iter().flat_map(used).collect();
        if batteries.is_empty() {
            let by_work =
                others.iter().filter(|schema| !schema.writes.is_empty()).flat_map(|schema| used(schema));
            let mut refilled =
                by_work.filter(|(function, _)| others.iter().any(|schema| only_changes(schema, function)));
            batteries.extend(refilled.next());
        }
        let mut refills = BTreeSet::new();
        for (function, sign) in &batteries {
            let has_pure_refill = others.iter().any(|schema| only_changes(schema, function));
            // A refill may end the docking, or set a flag that no action reads.
            let is_incidental = |(atom, _): &Valued<'_>| {
                self.docking.has(&atom.predicate) || !has_pure_refill && !self.read.contains(&atom.predicate)
            };
            let is_refill = |schema: &&&Schema<'_>| {
                let drains = uses(schema.action).iter().any(|it| it.function == function && it.sign == *sign);
                changes_no_other_number(schema, function)
                    && (schema.writes.is_empty() || !drains && schema.writes.iter().all(is_incidental))
            };
            refills.extend(others.iter().filter(is_refill).map(|schema| schema.action.name.clone()));
        }
        self.refills = refills;
        self.batteries = batteries;
    }

    fn find_enablers(&mut self, schemas: &[Schema<'_>]) {
        let moves = schemas.iter().filter(|schema| self.moves.contains(&schema.action.name));
        let gates =
            moves.flat_map(|schema| schema.requires.iter().filter(|(atom, _)| !schema.is_own(&atom.args)));
        let mut gates: Vec<&Name> = gates.map(|(atom, _)| &atom.predicate).collect();
        gates.retain(|gate| !self.occupancy.contains(*gate) && !self.positions.contains_key(*gate));
        let enablers = schemas.iter().filter(|schema| {
            let opens = |write: &Valued<'_>| is_of(schema, write, &gates) && !schema.is_own(&write.0.args);
            schema.is_plain && !schema.writes.is_empty() && schema.writes.iter().all(opens)
        });
        self.enablers = enablers.map(|schema| schema.action.name.clone()).collect();
    }

    fn find_unfit(
        &mut self,
        world: &World<'_>,
        table: &lamma_roles::Roles,
        schemas: &[Schema<'_>],
        excluded: &BTreeSet<Name>,
    ) {
        let changes_value = |(from, to): &(&Atom, &Atom)| {
            from.predicate == to.predicate && from != to && !excluded.contains(&to.predicate)
        };
        let mut positions: BTreeSet<&Name> = self.positions.keys().collect();
        if positions.is_empty() {
            // No move is pure, and the reasons are given for the moves of the table.
            let changed = schemas.iter().flat_map(Schema::transitions).filter(changes_value);
            let changed = changed.map(|(_, to)| &to.predicate);
            positions.extend(changed.max_by_key(|name| table.is_position(name)));
        }
        let unfit = |schema: &Schema<'_>| {
            let action = schema.action.name.clone();
            if schema.is_quantified() {
                return Some(Unfit::QuantifiedEffect { action });
            }
            schema.transitions().into_iter().filter(changes_value).find_map(|(from, to)| {
                let action = action.clone();
                let side_effect = self.side_effect(&Transition { schema, from, to }, schemas);
                match (positions.contains(&to.predicate), side_effect) {
                    (true, _) if !schema.is_plain => Some(Unfit::ConditionalMove { action }),
                    // Moving a partner along is work that robots do together.
                    (true, Some(atom)) if !positions.contains(&atom.predicate) => {
                        Some(Unfit::MoveWithSideEffect { action, predicate: atom.predicate.clone() })
                    }
                    (false, None) => Some(Unfit::SecondState { action, predicate: to.predicate.clone() }),
                    (true, _) | (false, Some(_)) => None,
                }
            })
        };
        let is_skill = |action: &Name| world.robots.iter().any(|robot| robot.skills.contains(action));
        let work = schemas.iter().filter(|it| self.is_work(&it.action.name) && is_skill(&it.action.name));
        self.unfit = work.filter_map(unfit).collect();
    }
}

/// Whether a change is of one of these predicates, or goes with such a change of the same objects in the same action, as
/// `closed` does with `open`.
fn is_of(schema: &Schema<'_>, &(atom, _): &Valued<'_>, predicates: &[&Name]) -> bool {
    let is_same = |(other, _): &Valued<'_>| predicates.contains(&&other.predicate) && other.args == atom.args;
    schema.writes.iter().any(is_same)
}

impl<'a> Transition<'a> {
    /// Whether the terms name the target and not the origin.
    fn names_target(&self, terms: &[Term]) -> bool {
        let only = |own: &Atom, other: &Atom| {
            terms.iter().any(|term| own.args.contains(term) && !other.args.contains(term))
        };
        only(self.to, self.from) && !only(self.from, self.to)
    }

    /// The shared facts about its target that it requires and reverses, with their new values.
    fn takes(self) -> impl Iterator<Item = Valued<'a>> {
        self.schema.writes.iter().copied().filter(move |&(atom, value)| {
            !self.schema.is_own(&atom.args)
                && self.names_target(&atom.args)
                && self.schema.requires.contains(&(atom, !value))
        })
    }

    /// The predicates and functions in which it takes room at its target.
    fn taken(&self) -> Vec<&'a Name> {
        let compared = compared(self.schema.action);
        let counters = self.schema.assigns.iter().map(|(term, _)| *term);
        let counters = counters.filter(|term| {
            !self.schema.is_own(&term.args) && self.names_target(&term.args) && compared.contains(term)
        });
        self.takes().map(|(atom, _)| &atom.predicate).chain(counters.map(|term| &term.function)).collect()
    }

    /// The predicates of doors that close behind it: it requires and reverses a shared fact, which only actions that do
    /// nothing else bring back.
    fn shut(self, schemas: &'a [Schema<'a>]) -> Vec<&'a Name> {
        let is_shut = |&&(atom, value): &&Valued<'a>| {
            let opens = |schema: &&Schema<'_>| {
                schema.writes.iter().any(|write| write.0.predicate == atom.predicate && write.1 != value)
            };
            let does_nothing_else = |schema: &Schema<'_>| {
                schema.is_plain && schema.writes.iter().all(|write| is_of(schema, write, &[&atom.predicate]))
            };
            let mut openers = schemas.iter().filter(opens).peekable();
            !self.schema.is_own(&atom.args)
                && self.schema.requires.contains(&(atom, !value))
                && openers.peek().is_some()
                && openers.all(does_nothing_else)
        };
        self.schema.writes.iter().filter(is_shut).map(|(atom, _)| &atom.predicate).collect()
    }

    /// The predicates of vehicles that it takes along, and that another action moves without a robot.
    fn ridden(self, schemas: &'a [Schema<'a>]) -> impl Iterator<Item = &'a Name> {
        let left = self.schema.writes.iter().filter(move |&&(atom, value)| {
            let reversed = |schema: &Schema<'_>| {
                schema.writes.iter().any(|w| w.0.predicate == atom.predicate && w.1 != value)
            };
            let calls = |other: &Schema<'_>| {
                reversed(other) && other.writes.iter().all(|w| w.0.predicate == atom.predicate)
            };
            !self.schema.is_own(&atom.args)
                && !self.names_target(&atom.args)
                && self.schema.requires.contains(&(atom, !value))
                && reversed(self.schema)
                && schemas.iter().any(calls)
        });
        left.map(|(atom, _)| &atom.predicate)
    }
}
