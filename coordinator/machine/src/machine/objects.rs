//! Updates the coordinator's team, roster and interpreters when the arbiter has added or removed objects or robots.
//!
//! `follow_objects` is called when a fact table or the world state shows such a change. A change that concerns a robot
//! or a declared object rebuilds the team; any other is applied in place. A *slot* is a member's index, which a later
//! robot may reuse.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use lamma_pddl::Name;
use lamma_pddl::ast::{Domain, Init, TypedName};
use lamma_planner::interpreter::InterpretError;
use lamma_planning::team::{Member, Team};
use lamma_protocol::message::Object;
use lamma_protocol::{AgentId, is_channel};

use crate::fleet::Followed;
use crate::machine::{Coordinator, tally};

/// What spares a pass over all objects.
#[derive(Default)]
pub(super) struct Objects {
    /// Built when it is first needed.
    by_name: OnceLock<BTreeMap<Name, TypedName>>,
    /// The generation that the team has.
    generation: u64,
    /// How often the team has been rebuilt, which any change of its robots requires.
    pub rebuilds: u64,
}

/// Changes among the added objects, such as the loads of a stream of orders.
struct Edits {
    /// The position of the first added object among the team's.
    first_added: usize,
    removed: Vec<Name>,
    added: Vec<TypedName>,
}

impl Coordinator {
    pub(super) fn declaration_of(&self, name: &Name) -> Option<&TypedName> {
        let all =
            || self.config.team.objects.iter().map(|object| (object.name.clone(), object.clone())).collect();
        self.objects.by_name.get_or_init(all).get(name)
    }

    pub(super) fn follow_objects(&mut self) {
        self.follow_book();
        let followed = match self.object_edits() {
            Some(edits) => self.edit_objects(edits),
            None => self.rebuild_team(),
        };
        self.objects.generation = self.fleet.view.generation().unwrap_or(0);
        if let Err(error) = followed {
            self.fault(format!("the simulator's objects do not match the domain: {error}"));
        }
    }

    /// The changes since the last call, if they concern neither a robot nor a declared object.
    fn object_edits(&self) -> Option<Edits> {
        let (changes, followed) = (self.fleet.view.objects()?, self.fleet.followed.as_ref()?);
        if followed.removed != changes.removed || followed.robots != changes.robots {
            return None;
        }
        let team = &self.config.team;
        let is_same = |own: &TypedName, new: &Object| {
            own.name.as_str() == new.name && own.types.iter().map(Name::as_str).eq([new.object_type.as_str()])
        };
        let known = team.objects.get(followed.first_added..)?;
        // Without rows, each change is one generation. So if there are as many more objects as generations, none has been removed.
        let has_only_grown = changes.book.serial == 0
            && changes.added.len() as u64 + self.objects.generation
                == known.len() as u64 + changes.generation
            && known
                .last()
                .is_none_or(|last| changes.added.get(known.len() - 1).is_some_and(|new| is_same(last, new)));
        let unchanged = if has_only_grown { known.len() } else { 0 };
        let mut after = changes.added[unchanged..].iter().peekable();
        let mut removed = Vec::new();
        for own in known[unchanged..].iter().map(tally::visit) {
            if after.next_if(|new| is_same(own, new)).is_none() {
                removed.push(own.name.clone());
            }
        }
        let added = Vec::from_iter(after.map(|object| TypedName::new(&object.name, &object.object_type)));
        let edited = BTreeSet::from_iter(removed.iter().chain(added.iter().map(|object| &object.name)));
        if team.members.iter().any(|member| edited.contains(&member.name)) {
            return None;
        }
        Some(Edits { first_added: followed.first_added, removed, added })
    }

    /// Applies the edits in place. The team is copied only if a worker still shares it.
    fn edit_objects(&mut self, Edits { first_added, removed, added }: Edits) -> Result<(), InterpretError> {
        let domain = self.config.team.domain.clone();
        self.edit_interpreters(&domain, &removed, &added)?;
        let removed = BTreeSet::from_iter(removed);
        let objects = &mut Arc::make_mut(&mut self.config.team).objects;
        let earlier = objects.split_off(if removed.is_empty() { objects.len() } else { first_added });
        objects.extend(earlier.into_iter().filter(|object| !removed.contains(&object.name)).chain(added));
        Ok(())
    }

    /// Makes the team from the declared one and all changes.
    fn rebuild_team(&mut self) -> Result<(), InterpretError> {
        let Some(changes) = self.fleet.view.objects() else { return Ok(()) };
        let (declared, own) = self.fleet.declared.get_or_insert_with(|| {
            let team = &self.config.team;
            let objects = team.objects.iter().chain(&team.domain.constants);
            (team.clone(), objects.map(|object| object.name.clone()).collect())
        });
        let removed: BTreeSet<Name> = changes.removed.iter().map(Name::new).collect();
        let mut team = Team { members: self.config.team.members.clone(), ..Team::clone(declared) };
        team.objects.retain(|object| !removed.contains(&object.name));
        let followed = Followed {
            removed: changes.removed.clone(),
            robots: changes.robots.clone(),
            first_added: team.objects.len(),
        };
        team.objects
            .extend(changes.added.iter().map(|object| TypedName::new(&object.name, &object.object_type)));
        if !removed.is_empty() {
            let stays = |(Init::Fact(atom) | Init::Value(atom, _)): &&Init| {
                !atom.args.iter().any(|arg| removed.contains(arg))
            };
            team.numbers = team.numbers.items().iter().filter(stays).cloned().collect();
        }
        let without_actions = domain_with(&team, &[]);
        let vacant = |slot: usize| Member {
            name: Name::new(format!("lamma-vacant-{slot}")),
            domain: without_actions.clone(),
        };
        let slots = changes.robots.iter().map(|robot| robot.agent.index() + 1).max().unwrap_or(0);
        team.members.extend((team.members.len()..slots).map(vacant));
        // Added robots take turns in their slots, and a name may come back in another.
        let is_added = |member: &Member| !own.contains(&member.name) && !is_channel(member.name.as_str());
        for (slot, member) in team.members.iter_mut().enumerate().filter(|(_, member)| is_added(member)) {
            *member = vacant(slot);
        }
        for robot in &changes.robots {
            let member = Member { name: Name::new(&robot.name), domain: domain_with(&team, &robot.skills) };
            team.members[robot.agent.index()] = member;
        }
        self.change_interpreters(&team)?;
        self.fleet.followed = Some(followed);
        self.objects.rebuilds += 1;

        let places =
            (0..).map(AgentId).zip(&team.members).filter(|(agent, _)| !team.is_channel(agent.index()));
        let vacant =
            places.filter(|(_, member)| !self.interpreter.has_object(&member.name)).map(|(agent, _)| agent);
        self.fleet.roster.reseat(team.members.len(), vacant.collect());
        self.outbox.directives.grow(team.members.len());
        let has_grown = team.members.len() > self.config.team.members.len();
        self.config.team = Arc::new(team);
        // A plan has a list of steps for each member.
        if has_grown {
            self.interrupt();
        }
        Ok(())
    }

    /// Tells the interpreters how the objects of `team` differ from the present ones. New objects come last.
    fn change_interpreters(&mut self, team: &Team) -> Result<(), InterpretError> {
        let mut after = team.objects.iter().peekable();
        let gone = self.config.team.objects.iter().filter(|object| after.next_if_eq(object).is_none());
        let removed = Vec::from_iter(gone.map(|object| object.name.clone()));
        let added = Vec::from_iter(after.cloned());
        self.edit_interpreters(&team.domain, &removed, &added)
    }

    fn edit_interpreters(
        &mut self,
        domain: &Domain,
        removed: &[Name],
        added: &[TypedName],
    ) -> Result<(), InterpretError> {
        self.interpreter.change_objects(domain, removed, added)?;
        if let Some(by_name) = self.objects.by_name.get_mut() {
            removed.iter().for_each(|name| drop(by_name.remove(name)));
            by_name.extend(added.iter().map(|object| (object.name.clone(), object.clone())));
        }
        match self.timed.get_mut() {
            Some(Some(timed)) => timed.change_objects(domain, removed, added),
            _ => Ok(()),
        }
    }
}

/// The team's domain with these actions alone. Robots of one kind share it.
fn domain_with(team: &Team, skills: &[String]) -> Arc<Domain> {
    let mut domain = Domain::clone(&team.domain);
    domain.actions.retain(|action| skills.iter().any(|skill| action.name == skill.as_str()));
    let same = team.members.iter().find(|member| member.domain.actions == domain.actions);
    same.map_or_else(|| Arc::new(domain), |member| member.domain.clone())
}
