//! The goals of a clause: which objects its counts and plurals come to, and the routes and returns that it asks for.
//!
//! `World::clause` takes a parsed clause and the `Scope` (what was said before), and returns its `Effects`:
//! goals, prohibitions and doubts that the user must confirm. The parser also calls it as a *trial*, only to
//! learn whether a clause can mean anything.
//!
//! An `Act` is a clause with its noun phrases resolved to `Group`s of objects. Its *marks* are flags from
//! `english.txt`. A `Linker` matches it with a *frame*, a way to ask for a predicate or action. The *theme*
//! is the object that is moved or changed, and a *sort* is a class of objects of the same types.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lamma_pddl::ast::{Condition, Term, TypedName};
use lamma_pddl::{Name, parse_condition};

use super::acts::{Act, Argument};
use super::choices::{NEAREST, Selection, taken_note};
use super::frames::{Frame, Source};
use super::group::{Count, Group, listed, only};
use super::links::Linker;
use super::outdated::OUTDATED;
use super::scope::{Effects, Goal, Scope};
use super::tree::{Cost, Node};
use super::world::{Unread, World};
use crate::world::effects::{is_feasible, literals};
use crate::world::meaning::MOST_GOALS;
use crate::world::words::Word;

impl World<'_> {
    pub(crate) fn clause(&self, clause: &Rc<Node>, scope: &Scope) -> Result<Effects, Unread> {
        let mut all = Effects::default();
        let mut scope = std::borrow::Cow::Borrowed(scope);
        if let Some(formula) = clause.get("formula").and_then(|formula| formula.word.as_ref()) {
            return self.formula(&formula.text[1..], &self.act(clause, &scope)?);
        }
        if clause.has("nothing") {
            return self.formula("(and)", &self.act(clause, &scope)?);
        }
        if let Some(jobs) = clause.get("jobs") {
            return self.selected_work(jobs, self.act(clause, &scope)?, &scope);
        }
        if clause.has("any") && clause.has("each") {
            return Err("say which of them is wanted".into());
        }
        for conjunct in clause.conjuncts() {
            let mut act = self.act(&conjunct, &scope)?;
            if ["fragment", "again", "same"].iter().any(|mark| act.has(mark)) {
                act = self.completed(act, &scope)?;
            }
            // "Send the same drone to the hall" only says where to go, and so may "have the same robot …".
            let is_same =
                |it: &Argument| it.role == "arg" && it.group.has("identical") && self.is_robots(&it.group);
            if act.only_moves() && act.arguments.len() > 1 && is_same(&act.arguments[0]) {
                act.arguments.remove(0);
            }
            let is_same_robot =
                act.agent.take_if(|agent| agent.has("identical") && agent.objects.len() > 1).is_some();
            if act.agent.is_none() && !act.has("state") {
                act.agent.clone_from(&scope.agent);
            }
            // "Goes to the hall" is no command.
            let is_inflected = |verb: &Word| {
                verb.is_plural()
                    && self.terms.iter().all(|it| it.text != verb.text)
                    && !verb.text.ends_with("us")
            };
            let is_imperative =
                ["state", "terse", "fragment", "use"].iter().all(|mark| !act.has(mark)) && !act.is_negated;
            if is_imperative
                && act.agent.is_none()
                && conjunct.children[0].word.as_ref().is_some_and(is_inflected)
            {
                return Err(Unread::Context);
            }
            let mut effects = self.effects(act.clone(), &scope)?;
            effects.cost += act.cost;
            effects.cost += self.cost_beside_table(&act);
            // "Don't paint it before 200 s" asks for a job, and "don't enter the hall before 200 s" for nothing.
            if act.has("postponed")
                && !effects.goals.iter().all(|it| self.vocabulary.is_listed(&it.condition))
            {
                return Err(Unread::Unlikely);
            }
            effects.cost +=
                4 * Cost::from(act.is_negated && conjunct.has("limit") && self.vocabulary.has_jobs());
            let is_known = act.sole_robot().is_some()
                || act.has("moves_itself")
                || act.arguments.iter().all(|it| it.role == "to");
            if is_same_robot && !is_known {
                effects.doubts.push("another robot might do it: name the robot".to_owned());
            }
            // Among the objects of a move, `instances` has already handled "the nearest".
            let is_moved = |it: &Argument| {
                ["arg", "to", "via"].contains(&it.role) || it.role == "in" && act.only_moves()
            };
            let is_allocated = !effects.goals.is_empty()
                && !act.is_negated
                && !act.has("keep")
                && !act.has("swap")
                && act.arguments.iter().filter(|it| it.group.has("nearest")).all(is_moved);
            effects.doubts.extend(act.doubts.iter().filter(|it| *it != NEAREST || !is_allocated).cloned());
            effects.act.get_or_insert(Rc::new(act));
            if !scope.is_trial && clause.has("each") {
                scope.to_mut().referents.splice(0..0, effects.referents.clone());
            }
            let stage = if clause.has("sequence") { all.next_stage() } else { 0 };
            all.absorb(effects, stage);
        }
        Ok(all)
    }

    /// PDDL in backquotes, for what has no words.
    fn formula(&self, text: &str, act: &Act) -> Result<Effects, Unread> {
        if act.has("pattern") {
            return Ok(Effects { forbidden: vec![self.pattern(text)?], ..Effects::default() });
        }
        let condition = parse_condition(text).map_err(|_| "that is no PDDL condition")?;
        let domain = &self.vocabulary.domain;
        for leaf in condition.leaves() {
            for (name, args) in lamma_pddl::reads(leaf) {
                let mut signatures = domain.predicates.iter().chain(&domain.functions);
                let own = signatures.find(|it| it.name == *name && it.params.len() == args.len());
                let fits = |(term, param): (&Term, &TypedName)| !matches!(term, Term::Constant(it) if !self.vocabulary.fits(it, param));
                if !own.is_some_and(|own| args.iter().zip(&own.params).all(fits)) {
                    return Err(format!("{leaf} is not a valid condition in this world").into());
                }
            }
        }
        if act.has("keep") {
            return Ok(Effects { invariants: vec![condition], ..Effects::default() });
        }
        let robots = act.agent.iter().flat_map(|agent| agent.objects.clone()).collect();
        Ok(Effects {
            goals: vec![Goal { condition, robots, stage: 0, is_described: false, choices: Vec::new() }],
            ..Effects::default()
        })
    }

    fn effects(&self, mut act: Act, scope: &Scope) -> Result<Effects, Unread> {
        if act.words.iter().any(|word| word.is_a("enter"))
            && act.arguments.iter().all(|it| it.role != "to" && it.role != "in")
            && let Some(place) = act.arguments.iter_mut().rfind(|it| it.role == "arg")
        {
            place.role = "to";
        }
        if act.has("mention") {
            let group = act
                .take("arg")
                .filter(|it| it.count != Count::First || !scope.is_trial)
                .ok_or(Unread::Context)?;
            let mut found = Effects::default();
            let objects = self.chosen(&group, group.objects.clone(), scope, &mut found)?;
            found.referents.push(Group { kind: group.kind, ..Group::of(objects) });
            return Ok(found);
        }
        if act.is_negated || ["keep", "permit", "confined"].iter().any(|mark| act.has(mark)) {
            return self.prohibition(act, scope);
        }
        let mut found = match () {
            () if act.has("swap") => self.swap(act.clone(), scope)?,
            () if act.has("leave") => self.leaving(act.clone(), scope)?,
            () => self.journey(act.clone(), scope)?,
        };
        if let Some(agent) = &act.agent {
            found.idle.extend(agent.excepted.iter().cloned());
            if agent.has("only") || act.has("only") {
                found.idle.extend(self.robots().into_iter().filter(|robot| !agent.objects.contains(robot)));
            }
        }
        Ok(found)
    }

    /// The goals with the places on the way before them, and the way back after them.
    fn journey(&self, mut act: Act, scope: &Scope) -> Result<Effects, Unread> {
        let mut found = Effects::default();
        let is_return = act.has("back") && act.words.is_empty();
        // "Bring the keg to the hall and come back" leaves the keg there.
        let follows_work = scope.referents.first().is_some_and(|it| !self.is_robots(it));
        if is_return && act.has("homeward") && follows_work && !self.vocabulary.is_household() {
            return self.homeward(&act, scope);
        }
        let mut stops = Vec::from_iter(std::iter::from_fn(|| act.take("via")));
        if act.only_moves() && act.arguments.iter().all(|it| it.role == "arg" && self.is_robots(&it.group)) {
            // "Go through the hall" visits it.
            act.arguments.extend(stops.pop().map(|group| Argument { role: "to", group }));
        }
        if act.only_moves() && act.arguments.iter().map(|it| it.role).eq(["from", "to"]) {
            stops.splice(0..0, act.take("from"));
        }
        if !stops.is_empty() && act.arguments.len() == 1 && act.arguments[0].role == "arg" {
            return Err("a route needs a destination".into());
        }
        let mut work = if is_return { Effects::default() } else { self.work(&act, scope)? };
        // After "go to the hall with keg 1" another robot would bring the keg, and the named one would go nowhere.
        let takes_along = act.only_moves() && act.arguments.iter().any(|it| it.role == "with");
        if takes_along && !work.goals.iter().all(|goal| self.is_for_its_robots(goal)) {
            work.doubts.push("that robot cannot bring it there".to_owned());
        }
        if stops.is_empty() && !is_return && !act.has("return") {
            return Ok(work);
        }
        let named = act.take("arg").filter(|_| is_return);
        let moved = named.or_else(|| {
            Some(if is_return { scope.referents.first()? } else { work.referents.first()? }.clone())
        });
        let mut moved = moved.filter(|_| act.only_moves()).ok_or(if is_return {
            Unread::Context
        } else {
            "a route is understood only for moving something".into()
        })?;
        if moved.count == Count::First {
            moved = Group::of(moved.objects[..1].to_vec());
        }
        if is_return && !moved.objects.iter().all(|it| scope.mentioned.contains(it)) {
            return Err(Unread::Context);
        }
        let leg = |moved: Group, place: Group| {
            let arguments =
                vec![Argument { role: "arg", group: moved }, Argument { role: "to", group: place }];
            self.work(&Act { arguments, agent: act.agent.clone(), ..Act::default() }, scope)
        };
        for stop in stops {
            let places = if stop.count == Count::All {
                stop.objects.iter().map(|it| Group::of(vec![it.clone()])).collect()
            } else {
                vec![stop]
            };
            for place in places {
                found.absorb(Effects { cost: 0, ..leg(moved.clone(), place)? }, found.next_stage());
            }
        }
        let referents = std::mem::take(&mut work.referents);
        found.absorb(work, found.next_stage());
        let stage = found.next_stage();
        for object in moved.objects.iter().filter(|_| is_return || act.has("return")) {
            let home = self
                .containers(object)
                .into_iter()
                .next()
                .ok_or_else(|| format!("the location of {object} is unknown"))?;
            // "Bring it back" undoes the one move before it.
            let moves = self.moves_of(object, scope).len();
            if moves > usize::from(is_return) || is_return && moves == 0 && self.vocabulary.is_household() {
                found.doubts.push(OUTDATED.to_owned());
            }
            found.absorb(leg(Group::of(vec![object.clone()]), Group::of(vec![home.clone()]))?, stage);
        }
        found.referents = referents;
        Ok(found)
    }

    /// The goal that the addressed robot, or else the one that has done the work, is back where it stands now.
    fn homeward(&self, act: &Act, scope: &Scope) -> Result<Effects, Unread> {
        let robots = act.agent.as_ref().map_or_else(|| self.robots(), |agent| agent.objects.clone());
        let mut found = Effects::default();
        for robot in &robots {
            let home = self.containers(robot).into_iter().next();
            let home = home.ok_or_else(|| format!("the location of {robot} is unknown"))?;
            if !self.moves_of(robot, scope).is_empty() && robots.len() == 1 {
                found.doubts.push(OUTDATED.to_owned());
            }
            let arguments = [("arg", robot), ("to", home)]
                .map(|(role, it)| Argument { role, group: Group::of(vec![it.clone()]) });
            found
                .goals
                .extend(self.work(&Act { arguments: arguments.into(), ..Act::default() }, scope)?.goals);
        }
        let is_for_each = act.agent.as_ref().is_some_and(|agent| agent.count == Count::All);
        if found.goals.len() > 1 && !is_for_each {
            let condition = Condition::Or(found.goals.drain(..).map(|goal| goal.condition).collect());
            found.goals.push(Goal {
                condition,
                robots: Vec::new(),
                stage: 0,
                is_described: false,
                choices: Vec::new(),
            });
        }
        Ok(found)
    }

    pub(crate) fn is_robots(&self, group: &Group) -> bool {
        !group.objects.is_empty() && group.objects.iter().all(|object| self.is_robot(object))
    }

    fn swap(&self, act: Act, scope: &Scope) -> Result<Effects, Unread> {
        let is_definite = act.arguments.iter().all(|it| it.group.count == Count::All);
        let objects =
            Vec::from_iter(act.arguments.iter().flat_map(|it| &it.group.objects).filter(|_| is_definite));
        let [one, other] = objects[..] else { return Err("say which two are to be swapped".into()) };
        let mut found = Effects::default();
        if [one, other].iter().any(|it| !self.moves_of(it, scope).is_empty()) {
            found.doubts.push(OUTDATED.to_owned());
        }
        for (moved, partner) in [(one, other), (other, one)] {
            let place = self
                .containers(partner)
                .into_iter()
                .next()
                .ok_or_else(|| format!("the location of {partner} is unknown"))?;
            let arguments = [("arg", moved), ("to", place)]
                .map(|(role, it)| Argument { role, group: Group::of(vec![it.clone()]) });
            found.absorb(
                self.work(
                    &Act { arguments: arguments.into(), agent: act.agent.clone(), ..Act::default() },
                    scope,
                )?,
                0,
            );
        }
        Ok(found)
    }

    /// "Leave the hall": to be there no longer.
    pub(crate) fn leaving(&self, mut act: Act, scope: &Scope) -> Result<Effects, Unread> {
        act.arguments.iter_mut().filter(|it| it.role == "from").for_each(|it| it.role = "in");
        let mut found = self.reached(&act, scope, false)?;
        for goal in &mut found.goals {
            if !act.is_negated && !self.holds(&goal.condition) {
                return Err(format!("{} is not currently true", goal.condition).into());
            }
            goal.condition = lamma_pddl::not(goal.condition.clone());
        }
        Ok(found)
    }

    /// The goals of an act, whose further phrases say where things are now or where the work is to be done.
    fn work(&self, act: &Act, scope: &Scope) -> Result<Effects, Unread> {
        if let Some(found) = self.delivered(act, scope) {
            return found;
        }
        let why = match self.reached(act, scope, false) {
            Ok(found) => return Ok(found),
            Err(why) => why,
        };
        if self.vocabulary.has_jobs()
            && let Ok(found) = self.worked_at(act, scope).or_else(|_| self.with_own_tool(act, scope))
        {
            return Ok(found);
        }
        let mut plain = act.clone();
        let roles = Vec::from_iter(act.arguments.iter().map(|it| it.role));
        let found = match roles[..] {
            ["arg", .., "from"] | ["arg", "from", ..] if roles.len() > 2 => {
                let source = plain.take("from").unwrap_or_default();
                let is_there =
                    |object: &Name| self.containers(object).iter().any(|it| source.objects.contains(it));
                let theme = &mut plain.arguments[usize::from(roles[1] == "arg")].group;
                let elsewhere =
                    theme.objects.iter().find(|object| !is_there(object)).filter(|_| !theme.is_described);
                let doubt = elsewhere.map(|object| format!("{object} is not in {}", listed(&source.objects)));
                let is_moved = doubt.is_some() && theme.objects.iter().all(|it| scope.mentioned.contains(it));
                let is_outdated = theme.is_described
                    && scope.is_sequel
                    && self.arrives(&theme.objects, &source.objects, scope);
                let doubt = doubt.or(is_outdated.then(|| OUTDATED.to_owned()));
                theme.objects.retain(|object| !theme.is_described || is_there(object));
                self.work(&plain, scope).map(|it| Effects {
                    doubts: it.doubts.into_iter().chain(doubt.filter(|_| !is_moved)).collect(),
                    ..it
                })
            }
            // "Go to the sink with the mug"
            ["to", "with"] | ["with", "to"] if act.only_moves() => {
                let load = plain.take("with").filter(|it| !self.is_robots(it)).ok_or(why.clone())?;
                plain.arguments.insert(0, Argument { role: "arg", group: load });
                self.reached(&plain, scope, false).map(|found| Effects { cost: found.cost + 2, ..found })
            }
            // A robot goes near a thing by going to it, unless places have neighbours.
            ["near"] | ["arg", "near"]
                if act.only_moves()
                    && act.arguments[roles.len() - 1].group.objects.iter().all(|it| {
                        !self.related(it).iter().any(|other| self.names.sort(other) == self.names.sort(it))
                    }) =>
            {
                plain.arguments[roles.len() - 1].role = "to";
                let doubts = Vec::from_iter(
                    (roles.len() > 1).then(|| "this world has no place beside that".to_owned()),
                );
                self.reached(&plain, scope, false)
                    .map(|found| Effects { doubts: [doubts, found.doubts.clone()].concat(), ..found })
            }
            [.., "in" | "with"]
                if !act.only_moves()
                    || act
                        .words
                        .iter()
                        .any(|it| self.is_own_verb(it) && !it.is_a("transport") && !it.is_a("light")) =>
            {
                self.at_site(plain, scope)
            }
            // "…, connect the power": what was spoken of last is meant.
            [] if !act.only_moves()
                && (act.amount.is_some() || act.words.iter().skip(1).any(|it| !it.is_a("particle"))) =>
            {
                let last = scope.referents.first().filter(|it| it.objects.len() == 1);
                let Some(group) = last.cloned() else {
                    return Err(if scope.is_trial { Unread::Context } else { why });
                };
                plain.arguments.push(Argument { role: "arg", group });
                self.reached(&plain, scope, false).map(|found| Effects { cost: found.cost + 3, ..found })
            }
            _ => Err(why.clone()),
        };
        found.map_err(|_| why)
    }

    /// Whether work is for any so many robots, as in "with two robots". A goal can only name those that may do it.
    /// "Different" robots are dealt out to the goals.
    fn loses_number_of_robots(&self, act: &Act) -> bool {
        let is_choice = |agent: &Group| {
            !agent.has("different")
                && matches!(agent.count, Count::Some(count @ 2..) if count != agent.objects.len())
        };
        !self.vocabulary.is_household()
            && !act.has("moves_itself")
            && act.agent.as_ref().is_some_and(is_choice)
    }

    /// Whether a goal has no robots, or one that may be able to reach it.
    fn is_for_its_robots(&self, goal: &Goal) -> bool {
        let is_able = |robot: &Name| {
            let mut wanted = literals(&goal.condition).into_iter();
            wanted.all(|it| is_feasible(self.vocabulary, self.facts, it, Some(robot)))
        };
        goal.robots.is_empty() || self.vocabulary.is_household() || goal.robots.iter().any(is_able)
    }

    /// The goals of an act as it stands, or with its robot as the first object: "go to the hall", "recharge".
    pub fn reached(&self, act: &Act, scope: &Scope, is_test: bool) -> Result<Effects, Unread> {
        let goes = act.only_moves()
            && !act.words.is_empty()
            && act.arguments.iter().all(|it| ["to", "in"].contains(&it.role));
        let as_said = if goes {
            Err("say what is to be moved, and where".into())
        } else {
            self.instances(act, scope, is_test)
        };
        let boards = act.words.len() > 1
            && act.words[0].is_a("board")
            && act.arguments.iter().all(|it| it.role == "to");
        if as_said.is_ok() && !act.arguments.is_empty() && !boards
            || act.arguments.iter().any(|it| it.role == "arg") && act.only_moves()
        {
            return as_said;
        }
        let anyone = Group { count: Count::Some(1), is_described: true, ..Group::of(self.robots()) };
        let mut robots = act.agent.clone().unwrap_or(anyone);
        let is_anyone = robots.objects.len() == self.vocabulary.robots.len()
            && !robots.objects.is_empty()
            && (robots.objects.len() > 1 || act.is_negated)
            && (act.is_negated || matches!(robots.count, Count::Some(1) | Count::One));
        if act.agent.is_none()
            && (act.has("state")
                || act.has("terse")
                || !act.only_moves() && !boards && robots.objects.len() > 1)
        {
            return if scope.is_trial && !act.has("state") && act.arguments.is_empty() {
                Err(Unread::Context)
            } else {
                as_said
            };
        }
        if is_anyone {
            robots = Group::of(robots.objects[..1].to_vec());
        }
        let mut own = act.clone();
        own.marks.push("moves_itself");
        own.arguments.insert(0, Argument { role: "arg", group: robots.clone() });
        let Ok(mut found) = self.instances(&own, scope, is_test) else { return as_said };
        if is_anyone {
            found.referents.retain(|it| it.objects != robots.objects);
            found.goals = found
                .goals
                .into_iter()
                .map(|goal| self.by_anyone(goal, &robots.objects[0]))
                .collect::<Result<_, _>>()?;
        }
        if let Some(act) = found.act.as_mut().map(Rc::make_mut) {
            act.arguments.remove(0);
            act.agent = if is_anyone { own.agent } else { act.agent.take().or(Some(robots)) };
        }
        Ok(found)
    }

    fn by_anyone(&self, goal: Goal, sample: &Name) -> Result<Goal, Unread> {
        let Condition::Atom(mut atom) = goal.condition else { return Err("say which robot".into()) };
        let types = &self.vocabulary.objects.types;
        let is_theirs = |kind: &&Name| types.iter().all(|(it, own)| own.contains(*kind) == self.is_robot(it));
        let at = atom
            .args
            .iter()
            .position(|arg| *arg == Term::Constant(sample.clone()))
            .ok_or("say which robot")?;
        let predicate = self.vocabulary.domain.predicates.iter().find(|it| it.name == atom.predicate);
        let mut variable = predicate.and_then(|it| it.params.get(at)).ok_or("say which robot")?.clone();
        if !self.vocabulary.values(&variable).all(|it| self.is_robot(it)) {
            variable.types = vec![types[sample].iter().find(is_theirs).ok_or("say which robot")?.clone()];
        }
        atom.args[at] = Term::Variable(variable.name.clone());
        Ok(Goal {
            condition: Condition::Exists(vec![variable], Box::new(Condition::Atom(atom))),
            robots: Vec::new(),
            ..goal
        })
    }

    fn instances(&self, act: &Act, scope: &Scope, is_test: bool) -> Result<Effects, Unread> {
        let mut act = act.clone();
        if let [theme, own] = &mut act.arguments[..]
            && own.group.has("own")
        {
            self.keep_deliverable(&mut theme.group);
            if theme.group.count == Count::One && theme.group.objects.len() > 1 {
                return Err(format!("say which of {}", listed(&theme.group.objects)).into());
            }
            own.group.objects = theme
                .group
                .objects
                .iter()
                .map(|it| self.destination(it, &own.group.relation))
                .collect::<Result<_, _>>()?;
            act.marks.push("respectively");
        }
        let linker = Linker::new(self, &act, is_test);
        let (mut candidates, cost) = self.fitting(&act, &linker)?;
        if self.vocabulary.has_jobs() && !is_test {
            self.keep_listed(&act, &linker, &mut candidates);
        }
        let mut found = Effects { cost, ..Effects::default() };
        let tuples = Chooser { world: self, act: &act, linker: &linker, scope }
            .tuples(candidates.clone(), &mut found)?;
        let selection = Selection { candidates: &candidates, tuples: &tuples };
        let crew = act.agent.iter().flat_map(|agent| agent.objects.iter().cloned());
        let crew = Vec::from_iter(crew.filter(|_| {
            act.agent
                .as_ref()
                .is_some_and(|it| !it.is_described || it.objects.len() < self.vocabulary.robots.len())
        }));
        for (at, tuple) in tuples.iter().enumerate().take(if scope.is_trial { 2 } else { usize::MAX }) {
            let (_, condition) = linker.condition(&Vec::from_iter(tuple))?;
            if act.is_relative() && found.doubts.is_empty() && self.is_changed(&condition, scope) {
                found.doubts.push(OUTDATED.to_owned());
            }
            let mover = self.mover(&condition);
            if mover.as_ref().is_some_and(|mover| !crew.is_empty() && !crew.contains(mover)) {
                return Err("a robot can only move itself".into());
            }
            if found.doubts.is_empty() && mover.is_none() && !is_test && self.loses_number_of_robots(&act) {
                found.doubts.push("the number of robots would be ignored: name the robots".to_owned());
            }
            let robots = mover.map_or(crew.clone(), |mover| vec![mover]);
            let is_described =
                act.arguments.iter().any(|it| it.group.is_described && it.group.count == Count::All);
            let is_asked = !is_test && !scope.is_trial;
            let choices =
                if is_asked { self.choices(&act, &selection, tuple, &condition) } else { Vec::new() };
            let stage = if act.is_ordered() { at } else { 0 };
            let goal = Goal { condition, robots, stage, is_described, choices };
            if found.doubts.is_empty() && selection.guesses_nearest(&act, &goal, tuple) {
                found.doubts.push(NEAREST.to_owned());
            }
            found.goals.push(goal);
        }
        self.check_places(&act, &mut found.goals)?;
        let mut resolved = act.clone();
        for (at, argument) in resolved.arguments.iter_mut().enumerate() {
            let mut seen = BTreeSet::new();
            let objects =
                Vec::from_iter(tuples.iter().map(|tuple| &tuple[at]).filter(|it| seen.insert(*it)).cloned());
            found.idle.extend(
                argument.group.excepted.iter().filter(|it| self.is_robot(it) && !act.is_negated).cloned(),
            );
            argument.group = Group { kind: argument.group.kind.clone(), ..Group::of(objects) };
            found.referents.push(argument.group.clone());
        }
        // After "go to the hall", the robot that goes does what follows.
        if let ([goal], false) =
            (&found.goals[..], act.arguments.iter().any(|it| it.role == "arg") && !act.has("moves_itself"))
        {
            resolved.agent =
                self.mover(&goal.condition).map(|robot| Group::of(vec![robot])).or(resolved.agent);
        }
        found.referents.extend(resolved.agent.clone());
        found.act = Some(Rc::new(resolved));
        Ok(found)
    }

    /// One thing cannot be wanted in several places. A robot can visit them in turn.
    fn check_places(&self, act: &Act, goals: &mut [Goal]) -> Result<(), Unread> {
        let moved = Vec::from_iter(goals.iter().filter_map(|goal| self.moved(&goal.condition)).cloned());
        let things = Vec::from_iter(BTreeSet::from_iter(&moved));
        if things.len() == moved.len() || act.is_negated || act.has("keep") {
            return Ok(());
        }
        if !matches!(things[..], [robot] if self.is_robot(robot)) || act.has("state") {
            return Err("one thing cannot be in several places".into());
        }
        goals.iter_mut().enumerate().for_each(|(at, goal)| goal.stage = at);
        Ok(())
    }

    /// The object that a goal puts somewhere.
    pub(crate) fn moved<'c>(&self, goal: &'c Condition) -> Option<&'c Name> {
        let Condition::Atom(atom) = goal else { return None };
        let frame =
            self.frames.iter().find(|it| it.source == Source::Location && it.name == atom.predicate)?;
        let theme = Term::Variable(frame.params[0].name.clone());
        let at = frame.literals[0].0.args.iter().position(|arg| *arg == theme)?;
        if let Term::Constant(object) = atom.args.get(at)? { Some(object) } else { None }
    }

    /// The robot whose place a condition is about.
    pub(crate) fn mover(&self, condition: &Condition) -> Option<Name> {
        let [(atom, _)] = literals(condition)[..] else { return None };
        let is_moving = self.frames.iter().any(|it| it.is_place() && it.name == atom.predicate)
            && self.vocabulary.is_robots_value(&atom.predicate);
        let robot = |term: &Term| {
            if let Term::Constant(it) = term { self.is_robot(it).then(|| it.clone()) } else { None }
        };
        atom.args.iter().filter(|_| is_moving).find_map(robot)
    }

    /// The place that a job or a fixed fact gives to an object: "its destination".
    fn destination(&self, object: &Name, relation: &[Word]) -> Result<Name, Unread> {
        let is_fixed = |frame: &&Frame| {
            let is_said =
                relation.iter().all(|word| frame.keys.iter().any(|key| key.agreement(word) == Some(true)));
            !frame.is_action
                && is_said
                && crate::world::effects::is_static(&self.vocabulary.domain, &frame.name)
        };
        let facts = self.frames.iter().filter(is_fixed).flat_map(|frame| self.facts_of(&frame.name));
        let places = facts
            .filter(|fact| fact.args.len() == 2 && fact.args[0] == *object && self.is_place(&fact.args[1]));
        let listed = self.vocabulary.destination(object).filter(|_| relation.is_empty());
        listed
            .or_else(|| only(BTreeSet::from_iter(places.map(|fact| &fact.args[1])).into_iter()))
            .cloned()
            .ok_or_else(|| format!("{object} has no unique location").into())
    }

    /// The objects of each argument for which the clause means something, and the cost of that reading.
    fn fitting(&self, act: &Act, linker: &Linker<'_>) -> Result<(Vec<Vec<Name>>, Cost), Unread> {
        let mut tuples: Vec<Vec<&Name>> = vec![Vec::new()];
        for argument in &act.arguments {
            let samples =
                BTreeMap::from_iter(argument.group.objects.iter().map(|it| (self.names.sort(it), it)));
            if samples.is_empty() {
                return Err("nothing fits the description".into());
            }
            tuples = tuples
                .iter()
                .flat_map(|tuple| samples.values().map(|it| [&tuple[..], &[*it]].concat()))
                .take(512)
                .collect();
        }
        let costs = Vec::from_iter(tuples.iter().map(|tuple| linker.cost(tuple)));
        let Some(cost) = costs.iter().flatten().min() else {
            return costs[0].clone().map(|cost| (Vec::new(), cost));
        };
        let mut all = Vec::new();
        let mut rank = 0;
        for (at, Argument { group, .. }) in act.arguments.iter().enumerate() {
            let slack = if group.has("bare") {
                0
            } else if group.has("thing") {
                1
            } else {
                Cost::MAX
            };
            let linked = tuples
                .iter()
                .zip(&costs)
                .filter(|(_, own)| own.as_ref().is_ok_and(|own| *own <= cost.saturating_add(slack)));
            let sorts = BTreeSet::from_iter(linked.map(|(tuple, _)| self.names.sort(tuple[at])));
            let fits = |object: &&Name| sorts.contains(&self.names.sort(object));
            if let Some(other) = group.objects.iter().find(|it| !fits(it)).filter(|_| !group.is_described) {
                return Err(format!("that cannot be done with {other}").into());
            }
            if group.has("bare") && sorts.len() > 1 {
                return Err("it is not clear what the numbers stand for".into());
            }
            if group.count == Count::First {
                rank += group.objects.iter().position(|it| fits(&it)).unwrap_or(0).min(3) as Cost;
            }
            all.push(group.objects.iter().filter(fits).cloned().collect());
        }
        Ok((all, cost + rank))
    }

    /// The objects that a count comes to, of candidates in the order of preference.
    pub(crate) fn chosen(
        &self,
        group: &Group,
        mut candidates: Vec<Name>,
        scope: &Scope,
        found: &mut Effects,
    ) -> Result<Vec<Name>, Unread> {
        match group.count {
            Count::One if candidates.len() > 1 => {
                let known =
                    Vec::from_iter(candidates.iter().filter(|it| scope.mentioned.contains(*it)).cloned());
                if known.len() == 1 {
                    return Ok(known);
                }
                found.doubts.push(format!("say which of {}", listed(&candidates)));
                candidates = vec![candidates.swap_remove(scope.pick.min(candidates.len() - 1))];
            }
            Count::First if candidates.len() > 1 => {
                candidates.truncate(1);
                found.notes.push(taken_note(&listed(&candidates)));
            }
            Count::Some(count) => {
                if candidates.len() < count {
                    return Err(format!("only {} of them can be selected", candidates.len()).into());
                }
                if candidates.len() > count {
                    candidates.truncate(count);
                    let is_known = group.has("the") && scope.mentioned.contains(&candidates[0]);
                    let sort = self.names.sort(&candidates[0]);
                    if group.has("the")
                        && !is_known
                        && group.objects.iter().any(|it| self.names.sort(it) != sort)
                    {
                        found.doubts.push(format!("say which of {}", listed(&group.objects)));
                    }
                    if !is_known && self.vocabulary.is_household() && self.is_whole_kind(group) {
                        found.arbitrary.extend(candidates.iter().cloned());
                    }
                    found.notes.push(taken_note(&listed(&candidates)));
                }
            }
            _ => {}
        }
        Ok(candidates)
    }
}

/// Chooses the objects of each goal.
struct Chooser<'a, 'l> {
    world: &'a World<'a>,
    act: &'a Act,
    linker: &'a Linker<'l>,
    scope: &'a Scope,
}

impl Chooser<'_, '_> {
    fn tuples(&self, candidates: Vec<Vec<Name>>, found: &mut Effects) -> Result<Vec<Vec<Name>>, Unread> {
        let act = self.act;
        let mut groups = Vec::from_iter(act.arguments.iter().map(|argument| argument.group.clone()));
        for (group, candidates) in groups.iter_mut().zip(candidates) {
            // "Don't take a keg" is about each, and "to different cellars" about one for each.
            if act.is_negated && matches!(group.count, Count::Some(1)) {
                group.count = Count::All;
            }
            let (spare, candidates): (Vec<_>, Vec<_>) =
                candidates.into_iter().partition(|it| group.spare.contains(it) && !act.is_negated);
            let sort = |object: &Name| self.world.names.sort(object);
            found.arbitrary.extend(
                candidates.iter().filter(|it| spare.iter().any(|other| sort(other) == sort(it))).cloned(),
            );
            group.objects = match group.count {
                Count::Some(_) if act.is_negated => return Err("a count cannot be forbidden".into()),
                Count::Some(_) => candidates,
                _ if group.has("different") => candidates,
                _ => self.world.chosen(group, candidates, self.scope, found)?,
            };
        }
        let is_open = |group: &Group| matches!(group.count, Count::Some(_)) || group.has("different");
        let mut tuples = Vec::new();
        match &groups[..] {
            [one, other] if act.has("respectively") => {
                if one.objects.len() != other.objects.len() {
                    return Err("the two lists differ in length".into());
                }
                tuples
                    .extend(one.objects.iter().zip(&other.objects).map(|(a, b)| vec![a.clone(), b.clone()]));
            }
            [one, other] if is_open(other) => {
                let themes = self.taken(one, 0, &other.objects[..1], &[], found)?;
                let mut used = if other.has("different") {
                    Vec::from_iter(self.scope.mentioned.iter().cloned())
                } else {
                    Vec::new()
                };
                let count = match other.count {
                    Count::Some(count) if !other.has("different") || themes.len() == 1 => count,
                    _ => 1,
                };
                for theme in themes {
                    let places = self.taken(
                        &Group { count: Count::Some(count), ..other.clone() },
                        1,
                        std::slice::from_ref(&theme),
                        &used,
                        found,
                    )?;
                    used.extend(places.iter().filter(|_| other.has("different")).cloned());
                    tuples.extend(places.into_iter().map(|place| vec![theme.clone(), place]));
                }
            }
            // "Have a porter go to the hall and the yard" is about one porter.
            [one, other] if one.count == Count::Some(1) && act.has("moves_itself") => {
                for robot in self.taken(one, 0, &other.objects[..1], &[], found)? {
                    tuples.extend(other.objects.iter().map(|place| vec![robot.clone(), place.clone()]));
                }
            }
            [one, other] if is_open(one) => {
                for place in &other.objects {
                    let used = Vec::from_iter(tuples.iter().map(|tuple: &Vec<Name>| tuple[0].clone()));
                    let themes = self.taken(one, 0, std::slice::from_ref(place), &used, found)?;
                    tuples.extend(themes.into_iter().map(|theme| vec![theme, place.clone()]));
                }
            }
            [one] => tuples.extend(self.taken(one, 0, &[], &[], found)?.into_iter().map(|it| vec![it])),
            _ if groups.iter().any(is_open) => return Err("it is not clear which are meant".into()),
            _ => tuples = self.product(&groups)?,
        }
        if tuples.is_empty() { Err("nothing fits the description".into()) } else { Ok(tuples) }
    }

    fn product(&self, groups: &[Group]) -> Result<Vec<Vec<Name>>, Unread> {
        let mut tuples = vec![Vec::new()];
        for group in groups {
            let longer = |tuple: &Vec<Name>| {
                Vec::from_iter(group.objects.iter().map(|it| [&tuple[..], std::slice::from_ref(it)].concat()))
            };
            tuples = tuples.iter().flat_map(longer).take(MOST_GOALS + 1).collect();
        }
        if groups.first().is_some_and(|first| first.has("thing"))
            && !self.act.is_negated
            && !self.scope.is_trial
        {
            tuples.retain(|tuple| self.is_possible(&Vec::from_iter(tuple)));
        }
        Ok(tuples)
    }

    fn is_possible(&self, objects: &[&Name]) -> bool {
        let world = self.world;
        self.linker.condition(objects).is_ok_and(|(_, condition)| {
            world.holds(&condition)
                || literals(&condition)
                    .into_iter()
                    .all(|it| is_feasible(world.vocabulary, world.facts, it, None))
        })
    }

    /// The objects of one argument, given the other. A command takes those that need the work, a wish those that do not.
    fn taken(
        &self,
        group: &Group,
        at: usize,
        other: &[Name],
        used: &[Name],
        found: &mut Effects,
    ) -> Result<Vec<Name>, Unread> {
        let Count::Some(count) = group.count else { return Ok(group.objects.clone()) };
        let tuple = |object| {
            if at == 0 {
                [object].into_iter().chain(other).collect::<Vec<&Name>>()
            } else {
                other.iter().chain([object]).collect()
            }
        };
        let holds = |object| self.linker.condition(&tuple(object)).is_ok_and(|(_, it)| self.world.holds(&it));
        let is_wish = self.act.has("state") && !group.has("different") && !group.has("other");
        let free = group.objects.iter().filter(|object| !used.contains(object));
        let mut ranked = Vec::from_iter(
            free.take(if self.scope.is_trial { count } else { usize::MAX }).map(|it| (holds(it), it)),
        );
        if group.has("exactly")
            && (is_wish || self.act.has("keep") || self.act.words.iter().any(|it| it.is_form_of("leave")))
            && ranked.iter().filter(|(holds, _)| *holds).count() > count
        {
            return Err("there are already more objects than that: \
                say where the extra objects should go"
                .into());
        }
        let is_taken = |object: &Name| {
            at == 0
                && self.scope.mentioned.contains(object)
                && !self
                    .scope
                    .referents
                    .first()
                    .is_some_and(|it| it.objects.contains(object) && it.objects.len() > 1)
        };
        let is_choice = ranked.len() > count;
        ranked.sort_by_cached_key(|(holds, object)| {
            let is_known = group.has("the") && self.scope.mentioned.contains(*object);
            is_choice.then(|| {
                (self.scope.untouched.contains(object), !is_known, is_taken(object), *holds != is_wish)
            })
        });
        let possible = ranked.iter().filter(|(_, it)| self.scope.is_trial || self.is_possible(&tuple(it)));
        let candidates = possible.take(count + 1).map(|(_, object)| (*object).clone()).collect();
        self.world.chosen(group, candidates, self.scope, found)
    }
}
