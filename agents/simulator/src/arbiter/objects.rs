//! Objects and robots that are added and removed while the team is up.
//!
//! The arbiter calls this for an operator's `lamma add` and `lamma remove`. It updates the interpreters, the
//! state and the roster, in which a robot's index is its *slot*. A *frame* is one published version of the
//! world state, and the *fact table* is the list of facts that a frame's bits refer to.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Domain, GroundAtom, TypedName};
use lamma_pddl::suggest::did_you_mean;
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::{Change, InterpretError, Interpreter};
use lamma_planner::timed::TimedInterpreter;
use lamma_protocol::codec::MAX_FACT_TABLE_BYTES;
use lamma_protocol::message::{AddedRobot, Object, ObjectChanges, ObjectEdit};
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, EQUIPMENT, StepIndex, is_channel};
use lamma_world::vacated_counters;
use thiserror::Error;

use super::Arbiter;
use crate::config::{AgentSpec, Site, WorldConfig};
use crate::locks::locks;
use crate::observation::{Observation, ObservationError};
use crate::open_step::ground_act;
use crate::record;

const MAX_NAME_BYTES: usize = 128;
/// The fact table is one message, and needs room for the facts that steps add.
const MAX_TABLE_BYTES: usize = MAX_FACT_TABLE_BYTES / 2;

#[derive(Debug, Error)]
pub(super) enum ObjectError {
    #[error("objects can be added and removed only in a standing team that uses a PDDL world")]
    Fixed,
    #[error(
        "`{0}` is not a valid name: start with a letter, followed by letters, digits, `-` or `_`, up to \
        {MAX_NAME_BYTES} characters in total"
    )]
    Name(String),
    #[error("`{0}` is reserved as a process name: give the robot another name")]
    Reserved(String),
    #[error("`{0}` is the name of a robot in the world's files: give the object another name")]
    OnlyRobot(String),
    #[error("`{0}` is not a type of this world; {1}")]
    Type(String, String),
    #[error("{0} already exists: change its facts with `lamma observe`, or remove it first")]
    Exists(String),
    #[error("there is no object `{0}`")]
    Unknown(String),
    #[error("{0} cannot be removed: {1}")]
    Needed(String, String),
    #[error(
        "the world's files declare no robot of the type {0}: stop the team and declare the first robot of \
         this type in those files"
    )]
    FirstOfType(String),
    #[error(
        "this team has reached its limit of {0} added robots: remove one, or declare robots in the world's \
         files while the team is down"
    )]
    NoSlot(usize),
    #[error("the world has reached its limit of {} MiB of facts: remove objects first", MAX_TABLE_BYTES >> 20)]
    Full,
    #[error("{0}")]
    Refused(String),
    #[error(transparent)]
    Facts(#[from] ObservationError),
    #[error(transparent)]
    World(#[from] InterpretError),
}

/// The world as its files declare it, from which the interpreters are built again.
pub(super) struct Declared {
    pub site: Site,
    pub domain: Domain,
    pub timing: Timing,
    pub objects: Vec<TypedName>,
    /// The robot that each slot is kept for, even while it is removed.
    owners: BTreeMap<AgentId, Name>,
    /// For each type, the skills that most of its robots have.
    skills: BTreeMap<Name, BTreeSet<Name>>,
    locks: Vec<Name>,
}

pub(super) struct Interpreters {
    pub flat: Interpreter,
    pub timed: TimedInterpreter,
}

impl Declared {
    pub fn new(site: Site, config: &WorldConfig, timing: &Timing) -> Self {
        let mut counts: BTreeMap<(Name, &BTreeSet<Name>), usize> = BTreeMap::new();
        let robots = config.agents.iter().filter(|robot| !robot.skills.is_empty());
        let mut skills = BTreeMap::from_iter(robots.map(|robot| (&robot.name, &robot.skills)));
        for object in config.objects.iter().chain(&config.domain.constants) {
            if let Some(skills) = skills.remove(&object.name) {
                *counts.entry((type_of(object), skills)).or_default() += 1;
            }
        }
        let mut counts = Vec::from_iter(counts);
        counts.sort_by_key(|(_, count)| *count);
        let slots = (0..).map(AgentId).zip(config.agents.iter().map(|robot| robot.name.clone()));
        Declared {
            site,
            locks: locks(config, timing),
            owners: slots.filter(|(_, name)| !name.as_str().is_empty()).collect(),
            domain: config.domain.clone(),
            timing: timing.clone(),
            objects: config.objects.clone(),
            skills: counts.into_iter().map(|((kind, skills), _)| (kind, skills.clone())).collect(),
        }
    }

    pub(crate) fn skills_of(&self, object: &Object) -> Result<Vec<String>, ObjectError> {
        let skills = self.skills.get(&Name::new(&object.object_type));
        let skills = skills.ok_or_else(|| ObjectError::FirstOfType(object.object_type.clone()))?;
        Ok(skills.iter().map(Name::to_string).collect())
    }

    /// The objects that exist, without the domain's constants.
    pub(crate) fn living(&self, changes: &ObjectChanges) -> Vec<TypedName> {
        let removed: BTreeSet<Name> = changes.removed.iter().map(Name::new).collect();
        let kept = self.objects.iter().filter(|object| !removed.contains(&object.name)).cloned();
        kept.chain(changes.added.iter().map(|object| TypedName::new(&object.name, &object.object_type)))
            .collect()
    }

    pub(crate) fn interpreters(&self, changes: &ObjectChanges) -> Result<Interpreters, InterpretError> {
        let objects = self.living(changes);
        Ok(Interpreters {
            flat: Interpreter::new(&self.domain, &objects)?,
            timed: TimedInterpreter::new(
                &self.domain,
                &objects,
                &self.timing.with_windows(changes.book.literals()),
            )?,
        })
    }

    pub(super) fn check(&self, object: &Object) -> Result<(), ObjectError> {
        let Object { name, object_type } = object;
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
        let begins_well = name.starts_with(|c: char| c.is_ascii_alphabetic());
        if !begins_well || !name.chars().all(is_allowed) || name.len() > MAX_NAME_BYTES {
            return Err(ObjectError::Name(name.clone()));
        }
        let types = || self.domain.types.iter().flat_map(|kind| kind.types.iter().chain([&kind.name]));
        if !object_type.eq_ignore_ascii_case("object") && !types().any(|kind| kind == object_type.as_str()) {
            let hint = did_you_mean(object_type, types(), "use a type that the domain declares, or `object`");
            return Err(ObjectError::Type(object_type.clone(), hint));
        }
        Ok(())
    }

    /// Whether the object that was just added is a robot. An agent type is a type, or in untyped PDDL a predicate of one argument.
    fn is_robot(&self, interpreter: &Interpreter, name: &Name, facts: &Observation) -> bool {
        self.site.agent_types.iter().any(|kind| {
            // It was declared last.
            interpreter.objects_of(kind).last() == Some(name)
                || facts.facts.get(&GroundAtom::new(kind.clone(), [name.clone()])) == Some(&true)
        })
    }
}

/// A robot's name is also that of its process and its log.
fn is_name_of_process(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    ["launcher", "coordinator", "simulator", "bridge"].contains(&name.as_str())
        || name.strip_prefix("worker").is_some_and(|number| number.parse::<u16>().is_ok())
}

fn vacant() -> AgentSpec {
    AgentSpec { name: Name::new(""), skills: BTreeSet::new() }
}

fn type_of(object: &TypedName) -> Name {
    object.types.first().cloned().unwrap_or_else(|| Name::new("object"))
}

impl Arbiter {
    /// Adds an object with its facts. On an error nothing has changed. Adding what exists with the same facts
    /// is no error, so a client may repeat it.
    pub(super) fn add_object(&mut self, object: Object, facts: &[String]) -> Result<(), ObjectError> {
        let declared = self.declared.as_ref().ok_or(ObjectError::Fixed)?;
        declared.check(&object)?;
        let name = Name::new(&object.name);
        if self.interpreter.has_object(&name) {
            let living = declared.living(&self.objects);
            let known = living.iter().chain(&declared.domain.constants).find(|known| known.name == name);
            let stated = self.observable.parse(&self.interpreter, facts)?;
            let is_same = known.is_some_and(|known| type_of(known) == object.object_type.as_str())
                && stated.apply(&mut self.state.clone()) == Change::default();
            return if is_same { Ok(()) } else { Err(ObjectError::Exists(object.name)) };
        }
        if self.facts.live_bytes() > MAX_TABLE_BYTES {
            return Err(ObjectError::Full);
        }
        self.change_interpreters(&[], &[TypedName::new(&object.name, &object.object_type)])?;
        let (stated, robot) = match self.check_new(&object, facts) {
            Ok(checked) => checked,
            Err(error) => {
                self.change_interpreters(&[name], &[])?;
                return Err(error);
            }
        };
        let edit = robot.is_none().then(|| ObjectEdit::Added(object.clone()));
        self.objects.added.push(object);
        if let Some(robot) = robot {
            let mut changes = self.take_objects();
            changes.robots.push(robot);
            self.adopt(changes);
        }
        let change = self.impose_as(&stated, false);
        self.hide_new_objects(&[name].into());
        self.watch_anew();
        self.objects_changed(&change, edit);
        self.note_difference(&change);
        Ok(())
    }

    /// The facts of a new object that the interpreters know already, and its place in the roster if it is a robot.
    fn check_new(
        &mut self,
        object: &Object,
        facts: &[String],
    ) -> Result<(Observation, Option<AddedRobot>), ObjectError> {
        let declared = self.declared.as_ref().ok_or(ObjectError::Fixed)?;
        let name = Name::new(&object.name);
        let mut stated = self.observable.parse(&self.interpreter, facts)?;
        let is_robot = declared.is_robot(&self.interpreter, &name, &stated);
        if !is_robot && self.ids.contains_key(&name) {
            return Err(ObjectError::OnlyRobot(object.name.clone()));
        }
        let robot = is_robot.then(|| self.new_robot(declared, object)).transpose()?;
        if is_robot {
            self.idle_facts(declared, object).iter().for_each(|fact| stated.imply(fact));
            self.note_robots(Some(&name));
        } else if self.concerns_only(&name, &stated) {
            return Ok((self.checked(stated)?, None));
        }
        let completed = self.completed(stated);
        if is_robot && completed.is_err() {
            self.note_robots(None);
        }
        Ok((completed?, robot))
    }

    /// The facts that say that a new robot is not busy: those that all robots of its type have at the start.
    fn idle_facts(&self, declared: &Declared, robot: &Object) -> Vec<GroundAtom> {
        let objects = declared.objects.iter().chain(&declared.domain.constants);
        let peers =
            objects.filter(|it| type_of(it) == robot.object_type.as_str() && self.ids.contains_key(&it.name));
        let fact = |lock: &Name, name: &Name| GroundAtom::new(lock.clone(), [name.clone()]);
        let mut facts = Vec::new();
        for lock in declared.locks.iter().filter(|_| self.completes_objects) {
            if peers.clone().all(|peer| self.start.facts.contains(&fact(lock, &peer.name))) {
                facts.push(fact(lock, &Name::new(&robot.name)));
            }
        }
        facts
    }

    /// What an object frees that is about to be removed with these facts.
    fn freed_by(&self, name: &Name, deleted: &[GroundAtom]) -> Observation {
        let Some(declared) = self.declared.as_ref().filter(|_| self.completes_objects) else {
            return Observation::default();
        };
        let mut freed = self.variables().vacancies(name, deleted, &self.state.facts);
        if self.ids.contains_key(name) {
            let objects = declared.living(&self.objects);
            for (counter, amount) in vacated_counters(&declared.domain, &objects, name, deleted) {
                freed.values.extend(self.state.values.get(&counter).map(|value| (counter, value + amount)));
            }
        }
        freed
    }

    pub(super) fn change_interpreters(
        &mut self,
        removed: &[Name],
        added: &[TypedName],
    ) -> Result<(), ObjectError> {
        self.interpreter.change_objects(&self.domain, removed, added)?;
        Ok(self.timed.change_objects(&self.domain, removed, added)?)
    }

    fn new_robot(&self, declared: &Declared, object: &Object) -> Result<AddedRobot, ObjectError> {
        let skills = declared.skills_of(object)?;
        if let Some((agent, name)) = declared.owners.iter().find(|(_, name)| **name == object.name.as_str()) {
            return Ok(AddedRobot { agent: *agent, name: name.to_string(), skills });
        }
        let has_equipment = declared.owners.values().any(|name| is_channel(name.as_str()));
        if is_name_of_process(&object.name) || has_equipment && object.name.eq_ignore_ascii_case(EQUIPMENT) {
            return Err(ObjectError::Reserved(object.name.clone()));
        }
        let shared =
            (0..declared.site.robot_slots).map(AgentId).filter(|slot| !declared.owners.contains_key(slot));
        let is_free =
            |slot: &AgentId| self.agents.get(slot.index()).is_none_or(|robot| robot.name.as_str().is_empty());
        let agent = shared.clone().find(is_free).ok_or_else(|| ObjectError::NoSlot(shared.count()))?;
        Ok(AddedRobot { agent, name: object.name.clone(), skills })
    }

    pub(super) fn remove_object(&mut self, text: &str) -> Result<(), ObjectError> {
        let declared = self.declared.as_ref().ok_or(ObjectError::Fixed)?;
        let name = Name::new(text);
        if let Some(why) = self.need_of(declared, &name) {
            return Err(ObjectError::Needed(text.into(), why));
        }
        if !self.interpreter.has_object(&name) {
            return Err(ObjectError::Unknown(text.into()));
        }
        let own = declared.objects.iter().filter(|object| object.name == name);
        let own = Vec::from_iter(own.map(|object| object.name.to_string()));
        let deleted = self.facts_naming(&name, !own.is_empty());
        let freed = self.freed_by(&name, &deleted);
        self.change_interpreters(std::slice::from_ref(&name), &[])?;
        let mut changes = self.take_objects();
        let added = changes.added.iter().find(|object| name == object.name.as_str());
        let is_plain = !self.ids.contains_key(&name) && own.is_empty();
        let edit = added.filter(|_| is_plain).map(|object| ObjectEdit::Removed(object.name.clone()));
        changes.added.retain(|object| name != object.name.as_str());
        changes.robots.retain(|robot| name != robot.name.as_str());
        changes.removed.extend(own);
        match self.ids.get(&name) {
            Some(agent) => {
                self.steps.readiness.remove(agent);
                self.adopt(changes);
            }
            None => self.objects = changes,
        }
        for fact in &deleted {
            self.state.facts.remove(fact);
        }
        let numbers = self.state.values.len();
        self.state.values.retain(|term, _| !term.args.contains(&name));
        self.numbers.forget(|object| *object == name);
        self.hide_new_objects(&BTreeSet::new());
        self.watch_anew();
        let mut change = Change::default();
        if !freed.facts.is_empty() || !freed.values.is_empty() {
            change = self.impose_as(&freed, false);
        }
        change.deleted.extend(deleted);
        self.objects_changed(&change, edit);
        if self.state.values.len() == numbers {
            self.note_difference(&change);
        }
        // A large table loses the facts of objects that are gone once they are many.
        if self.publisher.table.object_edits().is_empty() {
            self.facts.compact();
        }
        Ok(())
    }

    /// The map is most of a large world. For an added object it is searched only if one may be a part of it.
    fn facts_naming(&mut self, name: &Name, is_declared: bool) -> Vec<GroundAtom> {
        let names_it = |fact: &&GroundAtom| fact.args.contains(name);
        if is_declared {
            return self.state.facts.iter().filter(names_it).cloned().collect();
        }
        let predicates = self.predicates_of_added.get_or_insert_with(|| {
            let added = BTreeSet::from_iter(self.objects.added.iter().map(|object| Name::new(&object.name)));
            let facts =
                self.state.facts.iter().filter(|fact| fact.args.iter().any(|arg| added.contains(arg)));
            facts.map(|fact| &fact.predicate).chain(&self.start.changing).cloned().collect()
        });
        let candidates = predicates.iter().flat_map(|predicate| {
            let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
            self.state.facts.range(first..).take_while(move |fact| fact.predicate == *predicate)
        });
        candidates.filter(names_it).cloned().collect()
    }

    fn need_of(&self, declared: &Declared, name: &Name) -> Option<String> {
        if declared.domain.constants.iter().any(|constant| constant.name == *name) {
            return Some("it is a constant of the domain".into());
        }
        if self.objects.book.objects.iter().any(|object| *name == object.as_str()) {
            return Some("the row of a job has added it, and it is forgotten once that job has ended".into());
        }
        if self.timed.literals().iter().any(|literal| literal.atom.args.contains(name)) {
            return Some("a timed literal of the problem refers to it".into());
        }
        if let Some(why) = self.constraint_naming(name) {
            return Some(why);
        }
        let mut steps = self.open.iter().map(|open| &open.begun.request.act);
        let naming = steps.find(|act| act.args.iter().any(|arg| *name == arg.as_str()));
        naming.map(|act| format!("the step {} uses it and has not finished", ground_act(act)))
    }

    /// The objects, to be changed and [adopted](Arbiter::adopt) at once. A copy of the added robots stays,
    /// since `adopt` frees their slots.
    fn take_objects(&mut self) -> ObjectChanges {
        let changes = std::mem::take(&mut self.objects);
        self.objects.robots.clone_from(&changes.robots);
        changes
    }

    /// Takes over other objects, with a place in the roster for each robot. The interpreters know them already.
    pub(super) fn adopt(&mut self, changes: ObjectChanges) {
        for robot in std::mem::take(&mut self.objects.robots) {
            if self.declared.as_ref().is_some_and(|declared| !declared.owners.contains_key(&robot.agent)) {
                self.ids.remove(&Name::new(&robot.name));
                self.agents[robot.agent.index()] = vacant();
            }
        }
        for robot in &changes.robots {
            self.grow_roster(robot.agent.index() + 1);
            let name = Name::new(&robot.name);
            self.ids.insert(name.clone(), robot.agent);
            self.agents[robot.agent.index()] =
                AgentSpec { name, skills: robot.skills.iter().map(Name::new).collect() };
            if self.declared.as_ref().is_some_and(|declared| declared.site.executor_for_all) {
                self.executors.insert(robot.agent);
            }
        }
        self.fit_roster();
        self.note_robots(None);
        self.objects = changes;
    }

    pub(super) fn grow_roster(&mut self, slots: usize) {
        self.agents.resize_with(self.agents.len().max(slots), vacant);
    }

    /// Gives every table with a row for each robot the size of the roster.
    pub(super) fn fit_roster(&mut self) {
        let agents = self.agents.len();
        self.progress.resize(agents, StepIndex(0));
        self.closed.resize(agents, StepIndex(0));
        self.heard.resize(agents, None);
        self.publisher.acks.grow(agents);
        self.clock.grow(agents);
        self.events.grow(agents);
    }

    pub(super) fn objects_changed(&mut self, change: &Change, edit: Option<ObjectEdit>) {
        self.objects.generation += 1;
        self.publisher.table.note_edit(edit, self.objects.generation, &self.facts);
        let deleted = change.deleted.clone();
        self.facts.change(&Change { deleted, ..Change::default() });
        self.publish_belief();
        self.steps.disturbances += 1;
        self.publisher.table.objects_changed(self.now, &self.facts);
        self.write(Entry::Observed { source: "operator".into(), change: record::change(change) });
    }
}
