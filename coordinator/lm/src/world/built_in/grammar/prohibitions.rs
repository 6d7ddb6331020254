//! What a clause forbids: an effect, an action, a way, the use of an object, or a change of what is to be kept.

use crate::Note;
use lamma_pddl::ast::{Action, Atom, Condition, Term};
use lamma_pddl::{Name, not};

use super::acts::{Act, Argument};
use super::frames::Source;
use super::group::{Count, Group, listed, only};
use super::numbers::opposite;
use super::scope::{Effects, Goal, Scope};
use super::world::{Unread, World};
use crate::reading::assumption::Assumption;
use crate::world::effects::{effects, literals, mentions};
use crate::world::forbidden::{Forbidden, against_effects, for_robots};
use crate::world::meaning::MOST_GOALS;
use crate::world::same_robot::Robots;
use crate::world::words::Word;

pub fn contrary(condition: Condition) -> Condition {
    match condition {
        Condition::Compare(by, left, right) => match opposite(by) {
            Some(opposite) => Condition::Compare(opposite, left, right),
            None => not(Condition::Compare(by, left, right)),
        },
        other => not(other),
    }
}

pub fn any_of(action: &Action) -> Forbidden {
    Forbidden::new(action.name.clone(), vec![None; action.params.len()])
}

/// The assumption about a verb that means only some ways of moving.
fn any_move(verb: &Word) -> Note {
    Assumption::Widened.note(format!("\"{}\" is interpreted as any move", verb.text))
}

/// Every object that a phrase can mean under a negation.
pub fn definite(group: &Group) -> Result<&[Name], Unread> {
    match group.count {
        Count::First => Ok(&group.objects[..1]),
        Count::One if group.objects.len() > 1 => {
            Err(format!("say which of {}", listed(&group.objects)).into())
        }
        Count::Some(2..) => Err("a count cannot be forbidden".into()),
        _ => Ok(&group.objects),
    }
}

impl World<'_> {
    pub(crate) fn prohibition(&self, mut act: Act, scope: &Scope) -> Result<Effects, Unread> {
        if act.has("permit") && !act.is_negated {
            // "Only r1 may …" forbids it to the others.
            let agent = act.agent.as_mut().filter(|it| it.has("only") || act.marks.contains(&"only"));
            let agent = agent.ok_or("say what is forbidden, not what is allowed")?;
            agent.extension = self.complement(agent, self.robots());
            agent.objects =
                self.robots().into_iter().filter(|robot| !agent.objects.contains(robot)).collect();
            if agent.objects.is_empty() && agent.extension.range().is_empty() {
                return Ok(Effects::default());
            }
            act.is_negated = true;
        }
        // "Nobody goes there" binds whoever acts.
        let is_everyone = |it: &Group| {
            self.is_robots(it) && it.has("none") && it.objects.len() == self.vocabulary.robots.len()
        };
        if act.only_moves()
            && !act.words.is_empty()
            && act.arguments.first().is_some_and(|it| is_everyone(&it.group))
        {
            act.agent = act.take("arg");
            act.marks.retain(|mark| *mark != "state");
        }
        let referent = |Argument { group, .. }: &Argument| Group {
            extension: group.extension.clone(),
            ..Group::of(definite(group).unwrap_or_default().to_vec())
        };
        let referents = act.arguments.iter().map(referent).chain(act.agent.clone()).collect();
        if let Some(found) = self.jointly(&act, scope)? {
            return Ok(Effects { referents, ..found });
        }
        if act.is_negated && act.agent.as_ref().is_some_and(|it| matches!(it.count, Count::Some(2..))) {
            return Err("a count cannot be forbidden".into());
        }
        let doubt = self.unkept_preposition(&act)?;
        let samples = self.take_samples(&mut act)?;
        let mut robots = act.agent.as_ref().map(|agent| agent.objects.clone()).unwrap_or_default();
        if robots.len() >= self.vocabulary.robots.len()
            && !samples.iter().any(|it| robots.contains(&it.object))
        {
            robots.clear();
        }
        let mut found = if act.has("confined") {
            self.confined(act, &robots, scope)
        } else if !act.is_negated {
            self.kept(&act, scope)
        } else if act.has("use") {
            self.unused(&act, &robots)
        } else if act.has("leave") || act.is_departure() {
            let doubts = Vec::from_iter(self.forbids_more(&act, &robots));
            let goals = self.leaving(act, scope)?.goals;
            let bans = goals.iter().flat_map(|goal| against_effects(&goal.condition, &[], self.vocabulary));
            Ok(Effects { forbidden: bans.collect(), doubts, ..Effects::default() })
        } else if let Some(absence) = self.absence(&act, scope) {
            Ok(absence)
        } else if let Some(ways) = self.ways(&act, &robots)? {
            Ok(ways)
        } else if let Some(handling) = self.handling(&act, &robots)? {
            Ok(handling)
        } else {
            self.follow_route(&mut act);
            self.by_effect(&act, &robots, scope).or_else(|why| {
                self.unmoved(&act, &robots).or_else(|_| self.by_action(&act, &robots)).map_err(|_| why)
            })
        }?;
        found.doubts.extend(doubt);
        Ok(Effects { referents, ..self.generalised(found, &samples)? })
    }

    /// The doubt about a preposition that the prohibition would not keep, or else the reason to refuse the reading.
    fn unkept_preposition(&self, act: &Act) -> Result<Option<String>, Unread> {
        if self.vocabulary.is_household() {
            return Ok(None);
        }
        if act.has("along") && !act.is_settling() {
            return Err("things cannot be kept from travelling together".into());
        }
        let has_particle = act.words.iter().any(|word| word.is_a("particle"));
        // A straight flight between two other places may lead over it.
        let flies_over = act.has("above") && act.words.iter().any(|word| word.is_form_of("fly"));
        let mut is_rough = act.has("roughly") || flies_over;
        for Argument { role, group } in act.arguments.iter().filter(|_| act.is_negated && act.only_moves()) {
            let is_place = !group.objects.is_empty() && group.objects.iter().all(|it| self.is_place(it));
            // In "don't take the acid next to the ward", the place does not tell which acid is meant.
            let has_any = |roles: &[&str]| roles.iter().any(|role| group.has(role));
            let selects_nothing = group.objects.is_empty() && (group.has("sole") || self.rule.is_none());
            let is_idle = group.has("sole") && has_any(&["near", "with", "of"])
                || selects_nothing && has_any(&["in", "from", "near", "with", "of"]);
            // In "don't drive off the ward", "off" is no particle.
            let is_stray = is_place && (*role == "arg" && has_particle || ["with", "of"].contains(role));
            if is_idle && *role == "arg" || is_stray {
                return Err(Unread::Unlikely);
            }
            is_rough |= *role == "arg" && !is_place && group.has("near");
        }
        Ok(is_rough.then(|| "only the place itself can be forbidden, and nothing around it".to_owned()))
    }

    /// Reads the place of "through the hall" as one that the robot, or its load, must not get to.
    fn follow_route(&self, act: &mut Act) {
        if !act.only_moves() {
            return;
        }
        // "Don't go through the hall with keg 1"
        if act.arguments.len() == 2
            && act.arguments.iter().all(|it| it.role != "arg")
            && let Some(group) = act.take("with")
        {
            act.arguments.insert(0, Argument { role: "arg", group });
        }
        let has_load = act.arguments.iter().any(|it| it.role == "arg" && !self.is_robots(&it.group));
        if act.is_settling() && has_load {
            return;
        }
        for argument in act.arguments.iter_mut().filter(|it| it.role == "via") {
            argument.role = if has_load { "to" } else { "in" };
            act.marks.push("through");
        }
    }

    /// The doubt about keeping robots out of a place, where the words forbid only some ways of being there.
    fn forbids_more(&self, act: &Act, robots: &[Name]) -> Option<String> {
        if act.is_settling() {
            return Some("passing through would be forbidden too".to_owned());
        }
        let verb = &act.words.first()?.text;
        let able = Robots { vocabulary: self.vocabulary, facts: self.facts }.selected_by_verb(verb)?;
        let binds_others = robots.is_empty() || robots.iter().any(|robot| !able.contains(robot));
        binds_others.then(|| {
            format!("it would also bind robots that cannot {verb}: name the robots, or say \"enter\"")
        })
    }

    /// "Keep gate A closed", "r1's charge must stay above 20".
    fn kept(&self, act: &Act, scope: &Scope) -> Result<Effects, Unread> {
        let mut found = self.reached(act, scope, true)?;
        for goal in std::mem::take(&mut found.goals) {
            let ended = contrary(goal.condition.clone());
            match (self.holds(&goal.condition), act.amount.is_some()) {
                // In the household it is a goal as well. "Leave the fridge closed" is about the end alone.
                (true, false) if self.vocabulary.is_household() => {
                    found.forbidden.extend(
                        against_effects(&ended, &[], self.vocabulary)
                            .into_iter()
                            .filter(|_| !act.has("left")),
                    );
                    found.unwanted.push(ended);
                    found.goals.push(goal);
                }
                (true, true) => found.invariants.push(goal.condition),
                (true, false) => {
                    found.forbidden.extend(against_effects(&ended, &[], self.vocabulary));
                    found.unwanted.push(ended);
                }
                (false, _) if act.has("always") => {
                    return Err(format!("{} is not currently true", goal.condition).into());
                }
                (false, false) if against_effects(&goal.condition, &[], self.vocabulary).is_empty() => {
                    return Err("no action has that effect".into());
                }
                (false, _) => found.goals.push(goal),
            }
        }
        Ok(found)
    }

    /// "r1 may not be in the hall", where it is now: a ban on entering would let it stay, so it has to leave.
    fn absence(&self, act: &Act, scope: &Scope) -> Option<Effects> {
        let group = act.agent.clone().filter(|_| act.has("presence"))?;
        let mut arguments = vec![Argument { role: "arg", group }];
        arguments.extend(act.arguments.iter().cloned());
        let state = Act { arguments, is_negated: true, marks: vec!["state"], ..Act::default() };
        self.by_effect(&state, &[], scope).ok().filter(|found| !found.goals.is_empty())
    }

    /// "Don't enter bay 2", "tote 1 must not be in bay 3", "never let the charge drop below 20".
    fn by_effect(&self, act: &Act, robots: &[Name], scope: &Scope) -> Result<Effects, Unread> {
        let is_state =
            act.has("state") || act.has("terse") || act.words.iter().any(|word| word.is_form_of("leave"));
        let mut plain = act.clone();
        plain.words.retain(|word| !word.is_form_of("leave") || act.only_moves());
        // "Don't leave the tap running" allows its use, which "the tap must not be turned on" does not.
        let is_passive = !act.has("left")
            && !act.has("keep")
            && plain.words.len() == act.words.len()
            && act.words.iter().any(Word::is_past_participle);
        let is_about_the_end = self.vocabulary.is_household() && (is_state || act.has("keep")) && !is_passive;
        let mut found = self.reached(&plain, scope, true)?;
        let mut is_about_travel = false;
        for goal in std::mem::take(&mut found.goals) {
            let ended = contrary(goal.condition.clone());
            // Nothing gets to a place by being moved from it.
            let is_source = |it: &Argument| {
                it.role == "from"
                    && it.group.objects.iter().any(|it| self.is_place(it) && mentions(&goal.condition, it))
            };
            if self.moved(&goal.condition).is_some() && act.arguments.iter().any(is_source) {
                return Err(Unread::Unlikely);
            }
            let is_number = matches!(goal.condition.leaves()[..], [Condition::Compare(..), ..]);
            if is_number && act.amount.is_none() && !is_state {
                return Err("no action has that effect".into());
            }
            let can_end = is_number || !against_effects(&ended, &[], self.vocabulary).is_empty();
            if is_about_the_end && self.moved(&goal.condition).is_none() {
                found.unwanted.push(goal.condition.clone());
                found.goals.push(Goal { condition: ended, robots: Vec::new(), ..goal });
            } else if self.holds(&goal.condition) && can_end && (is_state && !act.has("through") || is_number)
            {
                found.goals.push(Goal { condition: ended, robots: Vec::new(), ..goal });
            } else if is_number {
                found.invariants.push(ended);
            } else {
                let bans = against_effects(&goal.condition, robots, self.vocabulary);
                // What no action brings about is as it should be.
                let stays_so = is_state && can_end && bans.is_empty();
                found.goals.extend(stays_so.then(|| Goal { condition: ended, ..goal.clone() }));
                let own = match self.load_at(&goal.condition) {
                    Some(load) => self.against_load(act, load, robots, bans)?,
                    None => Effects { forbidden: bans, ..Effects::default() },
                };
                is_about_travel |= literals(&goal.condition).iter().any(|(atom, set)| {
                    *set && self.vocabulary.is_position(&atom.predicate)
                        && self.load_at(&goal.condition).is_none()
                });
                found.forbidden.extend(own.forbidden);
                found.invariants.extend(own.invariants);
                found.doubts.extend(own.doubts);
                found.unwanted.extend(robots.is_empty().then_some(goal.condition));
            }
        }
        if found.forbidden.is_empty() && found.invariants.is_empty() && found.goals.is_empty() {
            return Err("no action has that effect".into());
        }
        if is_about_travel && !self.vocabulary.is_household() {
            let named = Vec::from_iter(found.forbidden.iter().filter_map(|it| it.args.first()?.clone()));
            found.doubts.extend(self.forbids_more(&plain, &named));
        }
        // "Walk" and "push" mean only some of the ways to get somewhere.
        let is_particular = |word: &&Word| {
            (word.is_a("move") || word.is_a("halt"))
                && !["enter", "transport", "light"].iter().any(|class| word.is_a(class))
                && !self.is_own_verb(word)
                && (!word.is_a("setting") || self.vocabulary.is_household())
        };
        if found.goals.is_empty() && !found.forbidden.is_empty() {
            found.notes.extend(plain.words.iter().find(is_particular).map(any_move));
        }
        Ok(Effects { act: None, ..found })
    }

    /// "Don't drive from bay 1 to bay 2", "never use the door between the hall and the yard".
    fn ways(&self, act: &Act, robots: &[Name]) -> Result<Option<Effects>, Unread> {
        let (from, to) = match &act.arguments[..] {
            [from, to] if (from.role, to.role) == ("from", "to") => {
                (definite(&from.group)?, definite(&to.group)?)
            }
            [both] if both.role == "between" && both.group.objects.len() == 2 => {
                (&both.group.objects[..], &both.group.objects[..])
            }
            _ => return Ok(None),
        };
        let mut pairs =
            Vec::from_iter(from.iter().flat_map(|from| to.iter().map(move |to| (from, to))).take(MOST_GOALS));
        pairs.extend(pairs.clone().into_iter().map(|(from, to)| (to, from)).filter(|_| act.has("both_ways")));
        let mut found = Effects::default();
        for action in self.vocabulary.domain.actions.iter().filter(|_| act.only_moves()) {
            let Some((start, end)) = ends(action) else { continue };
            let fits = |object: &Name, at: usize| self.vocabulary.fits(object, &action.params[at]);
            for (from, to) in
                pairs.iter().filter(|(from, to)| from != to && fits(from, start) && fits(to, end))
            {
                let mut pattern = any_of(action);
                pattern.args[start] = Some((*from).clone());
                pattern.args[end] = Some((*to).clone());
                found.forbidden.extend(for_robots(pattern, robots, self.vocabulary));
            }
        }
        Ok(Some(found).filter(|found| !found.forbidden.is_empty()))
    }

    /// "Scrub it at the quay", "fire it in the gas kiln": the action is forbidden everywhere else.
    pub(crate) fn at_site(&self, mut act: Act, scope: &Scope) -> Result<Effects, Unread> {
        let site = act.arguments.pop().ok_or("it names no place")?.group;
        definite(&site)?;
        // In "label the kegs in the yard", the yard is where they are.
        if act.arguments.iter().any(|it| it.group.is_described && it.group.count != Count::First)
            || self.is_robots(&site)
        {
            return Err("it is not clear which are meant".into());
        }
        let mut found = self.reached(&act, scope, false)?;
        let mut patterns = Vec::from_iter(
            found.goals.iter().flat_map(|it| against_effects(&it.condition, &[], self.vocabulary)),
        );
        if patterns.is_empty() {
            patterns = self.by_action(&Act { amount: None, ..act }, &[])?.forbidden;
        }
        found.forbidden = self.elsewhere(patterns, &site)?;
        found.cost += 3;
        Ok(found)
    }

    /// "Recharge only in the yard"
    fn confined(&self, mut act: Act, robots: &[Name], scope: &Scope) -> Result<Effects, Unread> {
        let site = act
            .arguments
            .pop_if(|last| last.role == "in")
            .filter(|_| !act.is_negated)
            .ok_or("it names no place")?;
        if act.arguments.is_empty() {
            let forbidden = self.elsewhere(self.by_action(&act, robots)?.forbidden, &site.group)?;
            return Ok(Effects { forbidden, ..Effects::default() });
        }
        act.arguments.push(site);
        self.at_site(act, scope)
    }

    /// The patterns with every other value of the one parameter that the allowed objects fit.
    fn elsewhere(&self, patterns: Vec<Forbidden>, site: &Group) -> Result<Vec<Forbidden>, Unread> {
        let is_described = self.rule.is_some() && !site.extension.is_listed();
        let allowed = if is_described { site.extension.range() } else { definite(site)? };
        let mut found = Vec::new();
        for pattern in patterns {
            let action = self
                .vocabulary
                .domain
                .actions
                .iter()
                .find(|it| it.name == pattern.action)
                .ok_or(Unread::Context)?;
            let fits = |at: &usize| {
                pattern.args[*at].is_none()
                    && allowed.iter().all(|it| self.vocabulary.fits(it, &action.params[*at]))
            };
            let at = only((1..action.params.len()).filter(fits))
                .ok_or("that action is not done at such a place")?;
            if is_described {
                found.extend(self.outside(&pattern, at, &action.params[at], site)?);
                continue;
            }
            for other in self.vocabulary.values(&action.params[at]).filter(|it| !allowed.contains(it)) {
                found.push(pattern.clone());
                found.last_mut().into_iter().for_each(|pattern| pattern.args[at] = Some(other.clone()));
            }
        }
        Ok(found)
    }

    /// "Don't touch tote 1", "without using dock 2": no action has it as an argument, except to leave it.
    pub(crate) fn unused(&self, act: &Act, robots: &[Name]) -> Result<Effects, Unread> {
        let objects = match (&act.arguments[..], &act.words[..]) {
            ([], [_, ..]) => return self.by_action(act, robots),
            ([], []) if !robots.is_empty() => robots,
            ([only], []) => definite(&only.group)?,
            _ => return Err("say of which object that is meant".into()),
        };
        let mut found = Effects::default();
        if objects.iter().all(|object| self.is_robot(object)) {
            found.idle = objects.to_vec();
            return Ok(found);
        }
        // One may go to the fridge without using it.
        let uses = |action: &&Action| !self.vocabulary.is_household() || ends(action).is_none();
        for action in self.vocabulary.domain.actions.iter().filter(uses) {
            for (at, param) in action.params.iter().enumerate().filter(|(at, _)| !leaves(action, *at)) {
                for object in objects.iter().filter(|object| self.vocabulary.fits(object, param)) {
                    let mut pattern = any_of(action);
                    pattern.args[at] = Some(object.clone());
                    found.forbidden.extend(for_robots(pattern, robots, self.vocabulary));
                }
            }
        }
        found.untouched = if robots.is_empty() { objects.to_vec() } else { Vec::new() };
        Ok(found)
    }

    /// "Don't move tote 1", "r1 must not move".
    fn unmoved(&self, act: &Act, robots: &[Name]) -> Result<Effects, Unread> {
        let is_plain =
            act.words.iter().all(|word| word.is_a("transport") || word.is_a("light") || word.is_a("carry"));
        let objects = match &act.arguments[..] {
            _ if !is_plain
                || act.words.is_empty()
                || act.amount.is_some()
                || act.words.iter().any(|it| it.is_form_of("load unload")) =>
            {
                &[]
            }
            [] => robots,
            [only] if only.role == "arg" => definite(&only.group)?,
            _ => &[],
        };
        let mut found = Effects::default();
        for object in objects {
            for frame in self
                .frames
                .iter()
                .filter(|it| it.source == Source::Location && self.vocabulary.fits(object, &it.params[0]))
            {
                let theme = Term::Variable(frame.params[0].name.clone());
                let mut atom = frame.literals[0].0.clone();
                atom.args
                    .iter_mut()
                    .filter(|arg| **arg == theme)
                    .for_each(|arg| *arg = Term::Constant(object.clone()));
                found.unwanted.extend(robots.is_empty().then(|| Condition::Atom(atom.clone())));
                for change in [not(Condition::Atom(atom.clone())), Condition::Atom(atom)] {
                    found.forbidden.extend(against_effects(&change, robots, self.vocabulary));
                }
            }
        }
        found.notes.extend(act.words.iter().find(|word| !word.is_a("transport")).map(any_move));
        if found.forbidden.is_empty() { Err("no action moves that".into()) } else { Ok(found) }
    }

    /// "Without using the lift", "r1 must not recharge": the actions that have these words in their names.
    pub(crate) fn by_action(&self, act: &Act, robots: &[Name]) -> Result<Effects, Unread> {
        let said = Vec::from_iter(act.words.iter().filter(|it| !it.is_a("light") || act.words.len() == 1));
        let is_named = |action: &&Action| {
            let own = self.words_of(&action.name);
            // What is used is a noun, so the lift is no picking up.
            let akin = &own[usize::from(act.has("use")).min(own.len())..];
            let is_own = |word: &&Word| {
                own.iter().any(|own| own.stem == word.stem)
                    || akin.iter().any(|own| own.agreement(word) == Some(true))
                    || word.is("up") && said.len() > 1
            };
            // "Go in" has only its particle in common with `hand_in`.
            let is_only_particle =
                said.iter().all(|it| it.is("in")) && !act.words.iter().all(|it| is_own(&it));
            !said.is_empty() && !is_only_particle && act.amount.is_none() && said.iter().all(is_own)
        };
        let mut found = Effects { cost: 2, ..Effects::default() };
        for action in self.vocabulary.domain.actions.iter().filter(is_named) {
            let mut patterns = vec![any_of(action)];
            for argument in &act.arguments {
                let with = |pattern: &Forbidden, object: &Name| {
                    let fits = |at: &usize| {
                        pattern.args[*at].is_none()
                            && self.vocabulary.fits(object, &action.params[*at])
                            && self.may_play(argument.role, action, *at)
                    };
                    let mut pattern = pattern.clone();
                    pattern.args[only((0..action.params.len()).filter(fits))?] = Some(object.clone());
                    Some(pattern)
                };
                let objects = definite(&argument.group)?;
                let longer =
                    patterns.iter().flat_map(|pattern| objects.iter().filter_map(|it| with(pattern, it)));
                patterns = longer.take(MOST_GOALS + 1).collect();
            }
            if patterns.len() > MOST_GOALS {
                return Err("it is about too many objects".into());
            }
            found.forbidden.extend(
                patterns.into_iter().flat_map(|pattern| for_robots(pattern, robots, self.vocabulary)),
            );
        }
        if found.forbidden.is_empty() { Err("no action has that name".into()) } else { Ok(found) }
    }

    /// Whether a phrase in a role can mean a parameter. "Near the hall" and "for the hall" do not say where a step is taken.
    fn may_play(&self, role: &str, action: &Action, at: usize) -> bool {
        let handling = self.vocabulary.roles.handling(&action.name).unwrap_or_default();
        match role {
            "near" | "between" | "is" => false,
            "via" => self.vocabulary.is_move(&action.name),
            _ if !self.standing_places(action).contains(&at) => true,
            "from" => handling.dropped == 0,
            "to" => handling.picked == 0,
            _ => ["arg", "in"].contains(&role),
        }
    }

    /// An action with its arguments, `*` for any.
    pub(crate) fn pattern(&self, text: &str) -> Result<Forbidden, Unread> {
        let mut parts = text.trim_matches(['(', ')']).split_whitespace();
        let name = parts.next().unwrap_or_default();
        let args = Vec::from_iter(parts.map(|part| (part != "*").then(|| Name::new(part))));
        let fits = |action: &&Action| {
            let is_value = |(arg, param): (&Option<Name>, _)| {
                arg.as_ref().is_none_or(|it| {
                    self.vocabulary.objects.types.contains_key(it)
                        && (self.is_robot(it) || self.vocabulary.fits(it, param))
                })
            };
            action.name == name
                && action.params.len() == args.len()
                && args.iter().zip(&action.params).all(is_value)
        };
        let action =
            self.vocabulary.domain.actions.iter().find(fits).ok_or("that is no action of this world")?;
        Ok(Forbidden::new(action.name.clone(), args))
    }
}

/// Whether the parameter is the place that the actor leaves.
fn leaves(action: &Action, at: usize) -> bool {
    let pair = [0, at].map(|at| Term::Variable(action.params[at].name.clone()));
    let all = effects(&action.effect);
    let is_replaced = |old: &Atom| all.iter().any(|(new, set)| *set && new.predicate == old.predicate);
    let is_required = |old: &Atom| literals(&action.precondition).contains(&(old, true));
    all.iter().any(|(old, set)| !set && old.args == pair && is_replaced(old) && is_required(old))
}

/// The parameters from which and to which an action moves its actor.
fn ends(action: &Action) -> Option<(usize, usize)> {
    let start = (1..action.params.len()).find(|at| leaves(action, *at))?;
    let pair = |at: usize| [0, at].map(|at| Term::Variable(action.params[at].name.clone()));
    let all = effects(&action.effect);
    let is_end = |at: &usize| *at != start && all.iter().any(|(atom, set)| *set && atom.args == pair(*at));
    Some((start, (1..action.params.len()).find(is_end)?))
}
