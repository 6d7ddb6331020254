//! What a prohibition says of loads and places: a load's passage, its handling at a place, and two things in one place.
//!
//! A carried load has no place of its own, so no pattern of actions can keep it out of a place. Its *passage* is
//! therefore forbidden by an invariant: no robot is there with the load on board.

use lamma_pddl::ast::{Action, Atom, Condition, Term, TypedName};
use lamma_pddl::{Name, all, any, not};
use lamma_roles::{Entry, Holder, Role};

use super::acts::{Act, Argument};
use super::group::{Count, Group, only};
use super::prohibitions::{any_of, definite};
use super::scope::{Effects, Scope};
use super::world::{Unread, World};
use crate::world::effects::{effects, literals};
use crate::world::forbidden::{Forbidden, against_effects, for_robots};
use crate::world::words::Word;

const ONLY_TOGETHER: &str = "things cannot be forbidden only together, except two from being in one place";

impl Act {
    /// Whether it is only about where something comes to rest: "put it in the hall", "it must not be left there".
    pub(crate) fn is_settling(&self) -> bool {
        self.has("settled")
            || self.has("left")
            || self.words.iter().any(|it| it.is_a("setting") || it.is_a("halt"))
    }

    /// Whether a robot only goes away: "drive out of the hall".
    pub(crate) fn is_departure(&self) -> bool {
        let is_travel = |word: &Word| !word.is_a("carry") && !word.is_a("particle");
        matches!(&self.arguments[..], [Argument { role: "from", .. }])
            && matches!(&self.words[..], [verb] if is_travel(verb))
            && self.only_moves()
            && !self.is_settling()
    }

    /// Whether it is about a load's being at a place in any way, and not about its destination.
    fn is_about_presence(&self) -> bool {
        let is_inside = self.has("into") || self.arguments.iter().any(|it| it.role == "in");
        self.has("through") || is_inside && self.only_moves() && !self.is_settling()
    }
}

impl World<'_> {
    fn roles_of(&self, is_wanted: impl Fn(&Role) -> bool) -> impl Iterator<Item = &Entry> {
        self.vocabulary.roles.entries().filter(move |entry| is_wanted(&entry.role))
    }

    fn params_of(&self, predicate: &Name) -> &[TypedName] {
        let declared = self.vocabulary.domain.predicates.iter().find(|it| it.name == *predicate);
        declared.map_or(&[], |it| &it.params)
    }

    /// The index of a place among the arguments of a predicate that says where its subject is.
    fn place_index(&self, entry: &Entry, place: &Name) -> Option<usize> {
        let params = self.params_of(&entry.predicate);
        only((0..params.len()).filter(|&at| at != entry.subject && self.vocabulary.fits(place, &params[at])))
    }

    /// An atom with the `given` terms, and a new variable for each other argument. `None` if a type does not fit.
    fn atom_with(
        &self,
        predicate: &Name,
        given: &[(usize, &Term)],
        variables: &mut Vec<TypedName>,
    ) -> Option<Condition> {
        let mut args = Vec::new();
        for (at, param) in self.params_of(predicate).iter().enumerate() {
            let fresh = Term::Variable(Name::new(format!("other{}", variables.len())));
            let term = given.iter().find(|(own, _)| *own == at).map_or(fresh, |(_, term)| (*term).clone());
            let is_within =
                |inner, outer| self.vocabulary.values(inner).all(|it| self.vocabulary.fits(it, outer));
            match &term {
                Term::Constant(object) => self.vocabulary.fits(object, param).then_some(())?,
                Term::Variable(name) => {
                    let declared = TypedName { name: name.clone(), ..param.clone() };
                    match variables.iter().position(|it| it.name == *name) {
                        None => variables.push(declared),
                        Some(known) if is_within(&variables[known], param) => {}
                        Some(known) if is_within(param, &variables[known]) => variables[known] = declared,
                        Some(_) => return None,
                    }
                }
            }
            args.push(term);
        }
        Some(Condition::Atom(Atom { predicate: predicate.clone(), args }))
    }

    /// That a robot is at a place with a load on board, by one way of holding it and one kind of position.
    fn on_board(
        &self,
        hold: &Entry,
        position: &Entry,
        [robot, load]: [&Term; 2],
        place: &Name,
    ) -> Option<Condition> {
        let (mut variables, mut parts) = (Vec::new(), Vec::new());
        let part = Term::Variable(Name::new("part"));
        let holder = match &hold.role {
            Role::Carried(Holder::Robot(at)) => (*at, robot),
            Role::Carried(Holder::Part { at, link, robot_in_link }) => {
                let given = [(*robot_in_link, robot), (1 - robot_in_link, &part)];
                parts.push(self.atom_with(link, &given, &mut variables)?);
                (*at, &part)
            }
            _ => return None,
        };
        parts.push(self.atom_with(&hold.predicate, &[(hold.subject, load), holder], &mut variables)?);
        let given =
            [(position.subject, robot), (self.place_index(position, place)?, &Term::Constant(place.clone()))];
        parts.push(self.atom_with(&position.predicate, &given, &mut variables)?);
        // The types of an untyped world are only inferred.
        if self.vocabulary.domain.types.is_empty() {
            variables = variables.into_iter().map(|it| TypedName::new(it.name, "object")).collect();
        }
        Some(if variables.is_empty() {
            all(parts)
        } else {
            Condition::Exists(variables, Box::new(all(parts)))
        })
    }

    /// The ways in which a robot, or any robot, can be at a place with a load on board.
    fn ways_on_board(&self, robot: Option<&Name>, load: &Name, place: &Name) -> Vec<Condition> {
        let robot = robot.map_or(Term::Variable(Name::new("carrier")), |it| Term::Constant(it.clone()));
        let (load, mut ways) = (Term::Constant(load.clone()), Vec::new());
        for hold in self.roles_of(|role| matches!(role, Role::Carried(_))) {
            for position in self.roles_of(|role| *role == Role::Position) {
                ways.extend(self.on_board(hold, position, [&robot, &load], place));
            }
        }
        ways
    }

    /// The load and the place of a goal that puts one at the other.
    pub(super) fn load_at<'c>(&self, goal: &'c Condition) -> Option<(&'c Name, &'c Name)> {
        let (Condition::Atom(atom), Some(load)) = (goal, self.moved(goal)) else { return None };
        let others = atom.args.iter().filter_map(|term| match term {
            Term::Constant(object) if object != load => Some(object),
            _ => None,
        });
        (!self.is_robot(load) && !self.vocabulary.is_household()).then_some((load, only(others)?))
    }

    /// The actions that leave a load at a place, by whichever predicate the domain says so.
    fn against_leaving(&self, load: &Name, place: &Name, robots: &[Name]) -> Vec<Forbidden> {
        let (mut bans, terms) = (Vec::new(), [load, place].map(|it| Term::Constant(it.clone())));
        for lying in self.roles_of(|role| *role == Role::Lying) {
            let Some(at) = self.place_index(lying, place) else { continue };
            let given = [(lying.subject, &terms[0]), (at, &terms[1])];
            let atom = self.atom_with(&lying.predicate, &given, &mut Vec::new());
            bans.extend(atom.iter().flat_map(|atom| against_effects(atom, robots, self.vocabulary)));
        }
        bans
    }

    /// What keeps a load from a place. `bans` are the actions that achieve the fact which the clause names.
    pub(super) fn against_load(
        &self,
        act: &Act,
        (load, place): (&Name, &Name),
        robots: &[Name],
        mut bans: Vec<Forbidden>,
    ) -> Result<Effects, Unread> {
        for ban in self.against_leaving(load, place, robots) {
            if !bans.contains(&ban) {
                bans.push(ban);
            }
        }
        let mut found = Effects { forbidden: bans, ..Effects::default() };
        if !act.is_about_presence() {
            return Ok(found);
        }
        let carriers = if robots.is_empty() { vec![None] } else { robots.iter().map(Some).collect() };
        let ways = carriers.into_iter().map(|robot| self.ways_on_board(robot, load, place));
        let ways = Vec::from_iter(ways.filter(|ways| !ways.is_empty()));
        let moves_it = |ban: &Forbidden| ban.is_too_wide || self.vocabulary.is_move(&ban.action);
        if ways.is_empty() && act.has("through") && !found.forbidden.iter().any(moves_it) {
            return Err(format!(
                "this world does not say where {load} is on its way: forbid entering {place}"
            )
            .into());
        }
        // The invariant would keep a load that is there from being taken out.
        if !ways.is_empty() && self.containers(load).contains(&place) {
            found
                .doubts
                .push(format!("{load} is in {place} now, so only bringing it back there can be forbidden"));
        } else if !ways.is_empty() {
            found.invariants.extend(ways.into_iter().map(|ways| not(any(ways))));
            let is_needed = |ban: &Forbidden| !act.has("through") || self.vocabulary.is_move(&ban.action);
            found.forbidden.retain(|ban| !ban.is_too_wide && is_needed(ban));
        }
        Ok(found)
    }

    /// "Don't unload in bay 7", "never load tote 1 at the dock": robots may still go there.
    pub(super) fn handling(&self, act: &Act, robots: &[Name]) -> Result<Option<Effects>, Unread> {
        let (loads, place) = match &act.arguments[..] {
            [place] if place.role != "arg" => (None, place),
            [loads, place] if loads.role == "arg" => (Some(&loads.group), place),
            _ => return Ok(None),
        };
        let Some(verb) = act.words.first().filter(|_| act.only_moves() && !self.vocabulary.is_household())
        else {
            return Ok(None);
        };
        let is_stop = |it: &Name| {
            self.roles_of(|role| *role == Role::Position).any(|own| self.place_index(own, it).is_some())
        };
        let picks = verb.is_form_of("load")
            && ["in", "from"].contains(&place.role)
            && place.group.objects.iter().all(is_stop);
        let drops = loads.is_none() && verb.is_a("unloading") && ["in", "to"].contains(&place.role);
        if !picks && !drops {
            let lacks_load = loads.is_none() && verb.is_a("carry") && !verb.is_a("board");
            return if lacks_load { Err("say what must not be moved".into()) } else { Ok(None) };
        }
        let loads = loads.map(definite).transpose()?;
        let mut found = Effects::default();
        for action in &self.vocabulary.domain.actions {
            let handling = self.vocabulary.roles.handling(&action.name).unwrap_or_default();
            if (if picks { handling.picked } else { handling.dropped }) > 0 {
                for pattern in self.handled_at(action, picks, loads, definite(&place.group)?)? {
                    found.forbidden.extend(for_robots(pattern, robots, self.vocabulary));
                }
            }
        }
        if found.forbidden.is_empty() { self.by_action(act, robots).map(Some) } else { Ok(Some(found)) }
    }

    /// The steps of an action that pick up or set down these loads, or any, at these places.
    fn handled_at(
        &self,
        action: &Action,
        picks: bool,
        loads: Option<&[Name]>,
        places: &[Name],
    ) -> Result<Vec<Forbidden>, Unread> {
        let (mut held, mut sites) = (Vec::new(), self.standing_places(action));
        for (atom, set) in effects(&action.effect) {
            for entry in self.vocabulary.roles.entries_of(&atom.predicate) {
                match entry.role {
                    Role::Carried(_) if set == picks => {
                        held.extend(parameter(action, &atom.args[entry.subject]))
                    }
                    Role::Lying if set != picks => sites.extend(places_in(action, atom, entry)),
                    _ => {}
                }
            }
        }
        if sites.is_empty() || loads.is_some() && held.is_empty() {
            return Err(format!("`{}` does not say where it happens, or with what", action.name).into());
        }
        let mut patterns = self.with_each(action, &any_of(action), &sites, places);
        if let Some(loads) = loads {
            patterns = patterns.iter().flat_map(|it| self.with_each(action, it, &held, loads)).collect();
        }
        Ok(patterns)
    }

    /// A pattern with each of the objects at each of the positions that it fits.
    fn with_each(
        &self,
        action: &Action,
        pattern: &Forbidden,
        positions: &[usize],
        objects: &[Name],
    ) -> Vec<Forbidden> {
        let mut patterns = Vec::new();
        for (at, param) in action.params.iter().enumerate().filter(|(at, _)| positions.contains(at)) {
            for object in objects.iter().filter(|object| self.vocabulary.fits(object, param)) {
                let mut own = pattern.clone();
                own.args[at] = Some(object.clone());
                patterns.push(own);
            }
        }
        patterns
    }

    /// The parameters that say where an action's actor is when it begins.
    pub(super) fn standing_places(&self, action: &Action) -> Vec<usize> {
        let mut places = Vec::new();
        for (atom, _) in literals(&action.precondition).into_iter().filter(|(_, set)| *set) {
            for entry in self.vocabulary.roles.entries_of(&atom.predicate) {
                if entry.role == Role::Position && parameter(action, &atom.args[entry.subject]) == Some(0) {
                    places.extend(places_in(action, atom, entry));
                }
            }
        }
        places
    }

    /// "R1 and r2 must never both be in bay 7". `None` for a clause that forbids something of each of its objects.
    pub(super) fn jointly(&self, act: &Act, scope: &Scope) -> Result<Option<Effects>, Unread> {
        let mut groups = act.arguments.iter().map(|it| &it.group).chain(&act.agent);
        let is_plural = |group: &Group| group.objects.len() > 1 && group.count != Count::First;
        let is_simultaneous = act.has("together") || act.has("at_once") && groups.any(is_plural);
        if !act.is_negated || !is_simultaneous && !act.has("jointly") {
            return Ok(None);
        }
        // "Must not both enter" may forbid entering one after the other too.
        let is_presence = act.has("presence") || act.has("state") && act.words.is_empty() || is_simultaneous;
        if !is_presence || !act.only_moves() || act.is_settling() || self.vocabulary.is_household() {
            return Err(ONLY_TOGETHER.into());
        }
        let mut arguments = Vec::from_iter(act.agent.clone().map(|group| Argument { role: "arg", group }));
        arguments.extend(act.arguments.iter().cloned());
        let [things, Argument { role: "in" | "to", group: place }] = &arguments[..] else {
            return Err(ONLY_TOGETHER.into());
        };
        let is_pair = things.group.objects.len() == 2 && things.group.extension.is_listed();
        if !is_pair || things.group.count != Count::All || definite(place)?.len() != 1 {
            return Err(ONLY_TOGETHER.into());
        }
        let state = Act { arguments, is_negated: true, marks: vec!["state"], ..Act::default() };
        let mut presences = Vec::new();
        for goal in self.reached(&state, scope, true)?.goals {
            let on_board =
                self.load_at(&goal.condition).map(|(load, place)| self.ways_on_board(None, load, place));
            presences.push(any([goal.condition].into_iter().chain(on_board.into_iter().flatten())));
        }
        let invariant = not(all(presences));
        if !self.holds(&invariant) {
            return Err("both are there now".into());
        }
        Ok(Some(Effects { invariants: vec![invariant], ..Effects::default() }))
    }
}

fn parameter(action: &Action, term: &Term) -> Option<usize> {
    action.params.iter().position(|param| matches!(term, Term::Variable(name) if *name == param.name))
}

/// The parameters that name the place in an atom which says where its subject is.
fn places_in(action: &Action, atom: &Atom, entry: &Entry) -> Vec<usize> {
    let others = atom.args.iter().enumerate().filter(|(at, _)| *at != entry.subject);
    others.filter_map(|(_, term)| parameter(action, term)).collect()
}
