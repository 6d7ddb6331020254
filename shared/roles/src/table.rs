//! The table of roles, and its description for people.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Domain, TypedName};

/// What a fact says about its subject.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// A robot is at the place that the other arguments name.
    Position,
    /// A robot has a heading, a tool or the like.
    RobotState,
    /// A load is on a robot.
    Carried(Holder),
    /// A load is at the place that the other arguments name.
    Lying,
    /// Another object has one of several values, as a lift has a floor.
    ObjectState,
}

/// How a fact about a carried load leads to its robot.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Holder {
    /// The robot is the argument with this index.
    Robot(usize),
    /// The fact names only a part of the robot, such as a gripper.
    Part {
        /// The index of the part among the fact's arguments.
        at: usize,
        /// The static predicate of two arguments that ties the part to its robot.
        link: Name,
        /// The index of the robot among those two.
        robot_in_link: usize,
    },
}

/// One role of a predicate. A predicate that robots and loads share has several.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Entry {
    /// The predicate.
    pub predicate: Name,
    /// What it says.
    pub role: Role,
    /// The index of the argument that it is about.
    pub subject: usize,
}

/// How many loads an action takes onto its robot, and how many it takes off.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Handling {
    /// The loads that it picks up.
    pub picked: usize,
    /// The loads that it puts down or hands over.
    pub dropped: usize,
}

/// A fact that changes with each hold of some kind, such as `(empty ?r)`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Companion {
    pub predicate: Name,
    pub args: Vec<Argument>,
    /// Its value while the load is held. Putting the load down gives it the other.
    pub holds: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Argument {
    /// The argument of the hold with this index.
    OfHold(usize),
    Constant(Name),
}

/// The roles of a domain's predicates and actions.
#[derive(Clone, Debug, Default)]
pub struct Roles {
    pub(crate) entries: BTreeSet<Entry>,
    pub(crate) moves: BTreeSet<Name>,
    /// By action: the positions and states that it gives its actor in place of others.
    pub(crate) switches: BTreeMap<Name, Vec<Atom>>,
    pub(crate) handlings: BTreeMap<Name, Handling>,
    /// By entry of a carried load.
    pub(crate) companions: BTreeMap<Entry, Vec<Companion>>,
    /// The predicates of lying loads that also follow a carried load.
    pub(crate) riding: BTreeSet<Name>,
    /// By predicate: the constants that stand for no load, as in `(holds ?r nothing)`.
    pub(crate) blanks: BTreeMap<Name, BTreeSet<Name>>,
    pub(crate) place_types: BTreeSet<Name>,
    pub(crate) unknown: BTreeSet<Name>,
}

impl Roles {
    pub(crate) fn add(&mut self, predicate: &Name, subject: usize, role: Role) -> bool {
        self.entries.insert(Entry { predicate: predicate.clone(), role, subject })
    }

    /// All entries, ordered by predicate and role.
    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter()
    }

    /// The entries of one predicate.
    pub fn entries_of<'a>(&'a self, predicate: &'a Name) -> impl Iterator<Item = &'a Entry> {
        self.entries.iter().filter(move |entry| entry.predicate == *predicate)
    }

    /// The index of the argument that a predicate is about, if it has this role.
    pub fn subject(&self, predicate: &Name, role: &Role) -> Option<usize> {
        self.entries_of(predicate).find(|entry| entry.role == *role).map(|entry| entry.subject)
    }

    /// Whether a predicate says where a robot is.
    pub fn is_position(&self, predicate: &Name) -> bool {
        self.subject(predicate, &Role::Position).is_some()
    }

    /// The actions by which a robot travels: those that change its position, and the turns between them.
    pub fn moves(&self) -> &BTreeSet<Name> {
        &self.moves
    }

    /// The positions and states that an action gives its actor in place of others.
    pub fn switches(&self, action: &Name) -> &[Atom] {
        self.switches.get(action).map_or(&[], Vec::as_slice)
    }

    /// What an action does with the loads of its actor, if anything.
    pub fn handling(&self, action: &Name) -> Option<Handling> {
        self.handlings.get(action).copied()
    }

    /// The types of the objects that robots move between.
    pub fn place_types(&self) -> &BTreeSet<Name> {
        &self.place_types
    }

    /// The predicates of lying loads that also follow a carried load, since its robot's moves change them.
    pub fn riding(&self) -> &BTreeSet<Name> {
        &self.riding
    }

    /// Whether some facts of a predicate say that there is no load, as `(holds r1 nothing)` does.
    pub fn has_blanks(&self, predicate: &Name) -> bool {
        self.blanks.contains_key(predicate)
    }

    /// The predicates of several arguments that actions add and delete, and that fit no role.
    pub fn unknown(&self) -> &BTreeSet<Name> {
        &self.unknown
    }

    /// An entry in the words of its domain, such as `(on ?crate ?cart): ?cart carries ?crate`.
    pub fn describe(&self, entry: &Entry, domain: &Domain) -> String {
        let declared = domain.predicates.iter().filter(|it| it.name == entry.predicate);
        let params = Vec::from_iter(declared.flat_map(|it| &it.params).map(variable));
        let param = |at: usize| params.get(at).map_or("?", String::as_str);
        let subject = param(entry.subject);
        let others = Vec::from_iter((0..params.len()).filter(|&at| at != entry.subject).map(param)).join(" ");
        let meaning = match &entry.role {
            Role::Position => format!("the robot {subject} is at {others}"),
            Role::RobotState => format!("a state of the robot {subject}"),
            Role::Carried(Holder::Robot(at)) => format!("the robot {} carries {subject}", param(*at)),
            Role::Carried(Holder::Part { at, link, .. }) => {
                format!("{subject} is in {}, which is attached to a robot by `{link}`", param(*at))
            }
            Role::Lying if self.riding.contains(&entry.predicate) => {
                format!("the load {subject} is at {others}, even while it is being carried")
            }
            Role::Lying => format!("the load {subject} is at {others}"),
            Role::ObjectState => format!("a state of {subject}"),
        };
        format!("({} {}): {meaning}", entry.predicate, params.join(" "))
    }
}

fn variable(param: &TypedName) -> String {
    format!("?{}", param.name)
}
