//! The *read-back*: a mission in English, generated from its goals and prohibitions, so that the user sees
//! what was understood.
//!
//! Each goal and prohibition has several wordings, as parse trees, the plainest first. The first wording that
//! the grammar reads as the same goal or prohibition is taken. The last resort is PDDL in backquotes, which
//! is always exact. A *step* here is a sub-goal, and a *frame* is a way to ask for a predicate or action.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, GroundAtom, NumericExpr, Term};

use super::generate::{branch, generate, leaf};
use super::numbers::comparison_mark;
use super::tree::Node;
use super::world::World;
use super::{is_same, sorts};
use crate::world::effects::literals;
use crate::world::forbidden::{Forbidden, against_robots};
use crate::world::meaning::{Meaning, Step};
use crate::world::same_robot::{Follows, Robots};
use crate::world::sequence::order_by_object;
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, words};

/// Up to this many goals, each wording and the whole text are checked by parsing them. A longer mission
/// reuses wordings, and numbers its goals if it has an order.
const MOST_UNNUMBERED: usize = 40;
/// After this many sentences, further prohibitions are written as patterns, which need no parsing.
const MOST_WORDED: usize = 60;

type Tree = Vec<Rc<Node>>;

/// The mission in words that are read as this mission.
pub fn read_back(mission: &Meaning, vocabulary: &Vocabulary, facts: &BTreeSet<GroundAtom>) -> String {
    let vocabulary = sorts::typed(vocabulary, facts);
    let mut world = World::new(&vocabulary, facts);
    world.shown = world.own_names(&mission.steps);
    let mut sentences = world.steps_in_words(&mission.steps);
    sentences.extend(mission.extent.in_words());
    sentences.extend(world.prohibitions_in_words(&mission.forbidden));
    for (at, invariant) in mission.invariants.iter().enumerate() {
        let trees = if at < MOST_WORDED { world.presence_trees(invariant) } else { Vec::new() };
        sentences.push(world.invariant_in_words(invariant, &trees));
    }
    let finished = |sentence: String| {
        // A name keeps its own case.
        let is_name = world.names.own.beginning(&words(&sentence)).any(|(_, cost, _)| cost == 0);
        let mut letters = sentence.chars();
        let first =
            String::from_iter(letters.next().filter(|_| !is_name).into_iter().flat_map(char::to_uppercase));
        format!("{first}{}.", if is_name { &sentence } else { letters.as_str() })
    };
    Vec::from_iter(sentences.into_iter().map(finished)).join(" ")
}

fn formula(text: impl std::fmt::Display) -> Rc<Node> {
    leaf("formula", &format!("`{text}`"))
}

fn said(terminal: &'static str, words: &[Word]) -> Tree {
    let word = |(at, word): (usize, &Word)| {
        let label = if word.is_a("particle") {
            "particle"
        } else if at == 0 {
            terminal
        } else {
            "word"
        };
        leaf(label, &word.text)
    };
    words.iter().enumerate().map(word).collect()
}

fn constants(args: &[Term]) -> Vec<&Name> {
    args.iter()
        .filter_map(|term| if let Term::Constant(object) = term { Some(object) } else { None })
        .collect()
}

fn clause(tree: &[Rc<Node>]) -> Option<String> {
    generate("Clause", tree, None)
}

impl World<'_> {
    /// The trees that may ask for a goal, the plainest first.
    pub(crate) fn goal_trees(&self, goal: &Condition) -> Vec<Tree> {
        let mut trees = Vec::new();
        if *goal == Condition::TRUE {
            trees.push(vec![Node::mark("nothing")]);
        } else if let [(atom, set)] = literals(goal)[..] {
            trees = self.literal_trees(atom, set);
        } else if let Some((objects, attribute, amount)) = amount_tree(goal) {
            let subject = objects.iter().take(1).map(|it| self.name("arg", it)).chain(attribute);
            trees.push(subject.chain([amount, Node::mark("state")]).collect());
        }
        trees.push(vec![formula(goal)]);
        trees
    }

    fn literal_trees(&self, atom: &Atom, set: bool) -> Vec<Tree> {
        let mut objects = constants(&atom.args);
        if self.vocabulary.has_place_first(&atom.predicate) {
            objects.reverse();
        }
        let mut trees = Vec::new();
        let frames = || {
            self.frames
                .iter()
                .filter(|frame| frame.literals.iter().any(|(own, _)| own.predicate == atom.predicate))
        };
        if set && frames().any(|frame| frame.is_place()) {
            match objects[..] {
                [place] => trees.push(vec![leaf("verb", "go"), self.name("to", place)]),
                [one, other] => {
                    // "Bring the office to the letter" may lead back to the goal, but no reader would confirm it.
                    let is_swapped = self.is_place(one) && !self.is_place(other);
                    let (theme, place) = if is_swapped { (other, one) } else { (one, other) };
                    if !self.is_robot(theme) && !self.is_robot(place) || self.is_place(place) {
                        let verb = if self.is_robot(theme) { "send" } else { "bring" };
                        trees.push(vec![leaf("verb", verb), self.name("arg", theme), self.name("to", place)]);
                    }
                }
                _ => {}
            }
        }
        let mut orders = vec![objects.clone()];
        orders.extend(
            objects
                .split_first()
                .filter(|(first, rest)| self.is_robot(first) && !rest.is_empty())
                .map(|(_, rest)| rest.to_vec()),
        );
        for objects in orders.iter().rev() {
            let args = || {
                objects
                    .iter()
                    .zip(["arg", if set { "to" } else { "from" }, "with"])
                    .map(|(it, role)| self.name(role, it))
            };
            for frame in frames().filter(|it| {
                it.is_action
                    && it.literals.iter().any(|(own, value)| own.predicate == atom.predicate && *value == set)
            }) {
                let own = Vec::from_iter(frame.words.iter().filter(|it| frame.keys.contains(it)).cloned());
                let noun =
                    own.iter().skip(1).position(|word| !word.is_a("particle")).map_or(own.len(), |at| at + 1);
                trees.push([said("verb", &own[..noun]), args().collect()].concat());
                trees.push([said("verb", &own), args().collect()].concat());
            }
        }
        let negation = (!set).then(|| Node::mark("not"));
        let keys = frames()
            .find(|frame| frame.source == super::frames::Source::Predicate)
            .map_or(&[][..], |frame| &frame.keys);
        let subject = objects.first().map(|it| self.name("arg", it));
        let place = objects.get(1).map(|it| self.name("in", it));
        trees.push(
            subject
                .into_iter()
                .chain(negation)
                .chain(said("word", keys))
                .chain(place)
                .chain([Node::mark("state")])
                .collect(),
        );
        trees
    }

    /// A goal's tree with the step's robots and times appended.
    fn with_terms(&self, tree: &[Rc<Node>], step: &Step) -> Tree {
        let moves_itself = matches!(&step.robots[..], [robot] if tree.iter().any(|it| it.key == self.name("arg", robot).key) && tree[0].key == leaf("verb", "send").key);
        let members = step.robots.iter().map(|robot| self.name("member", robot));
        let robots = match &step.robots[..] {
            [robot] => (!moves_itself).then(|| self.name("by", robot)),
            [] => None,
            crew if self.takes_all(&step.goal, crew) => Some(branch("by", members)),
            _ => Some(branch("by", members.chain([Node::mark("some")]))),
        };
        let earliest = step.earliest.map(|time| {
            branch("someday", [Node::mark("timed")].into_iter().chain(self.limit(time).children.clone()))
        });
        let deadline = step.deadline.map(|time| self.limit(time));
        tree.iter().cloned().chain(robots).chain(deadline).chain(earliest).collect()
    }

    /// A deadline in the largest unit of which it is a whole number above one, or else in seconds, or else as a bare time.
    fn limit(&self, time: f64) -> Rc<Node> {
        let span = |value: f64, unit| branch("limit", [leaf("number", &value.to_string()), Node::mark(unit)]);
        let in_unit = |unit| {
            let value = (1e3 * time / self.time(&span(1.0, unit)).ok()?).round() / 1e3;
            let is_round = value > 1.0 && (value.fract() == 0.0 || unit == "seconds");
            Some(span(value, unit)).filter(|limit| is_round && self.time(limit) == Ok(time))
        };
        let spoken = ["hours", "minutes", "seconds", "steps"].into_iter().find_map(in_unit);
        spoken.unwrap_or_else(|| branch("limit", [leaf("number", &time.to_string())]))
    }

    /// `is_route`: the mission has places that any robot only passes. "Go to" says that, and "send any robot to" does not.
    fn step_in_words(&self, step: &Step, is_route: bool, chosen: &mut BTreeMap<String, usize>) -> String {
        let mut trees = self.goal_trees(&step.goal);
        let rank = usize::from(is_route).min(trees.len() - 1);
        trees.splice(rank..rank, self.choice_trees(&step.goal).into_iter().flatten());
        let wording = |tree: &Tree| clause(&self.with_terms(tree, step));
        let alone = Meaning {
            steps: vec![Step { after: Vec::new(), lasting: true, ..step.clone() }],
            ..Meaning::default()
        };
        let is_exact = |tree: &Tree| {
            wording(tree).and_then(|text| self.sure(&text)).is_some_and(|it| is_same(&it, &alone))
        };
        // Goals that differ only in objects of the same types have the same wording.
        let shape = Vec::from_iter(literals(&step.goal).iter().map(|(atom, set)| {
            (
                &atom.predicate,
                *set,
                Vec::from_iter(constants(&atom.args).into_iter().map(|it| self.names.sort(it))),
            )
        }));
        let key = format!(
            "{shape:?} {:?} {:?}",
            step.robots,
            [step.deadline, step.earliest].map(|it| it.is_some())
        );
        let known = chosen.get(&key).copied().filter(|at| *at < trees.len());
        let at = known.or_else(|| trees.iter().position(is_exact)).unwrap_or(trees.len() - 1);
        chosen.insert(key, at);
        wording(&trees[at]).unwrap_or_else(|| step.goal.to_string())
    }

    /// A trip of the robot that has done the work before it. On a route, it is clear that the robot stays the same.
    fn follower_in_words(&self, step: &Step, is_route: bool) -> Option<String> {
        Follows::of(&step.goal)?;
        let robots = Robots { vocabulary: self.vocabulary, facts: self.facts };
        let trip = robots.trip(&step.goal)?;
        let place =
            constants(&trip.values().next()?.first()?.args).into_iter().find(|it| !self.is_robot(it))?;
        let going = |verb: &str| vec![leaf("verb", verb), self.name("to", place)];
        let same = vec![Node::mark("identical"), self.name("to", place), leaf("implied", "go")];
        let mut trees = if is_route { vec![going("go")] } else { vec![same] };
        let moves = self.frames.iter().filter(|it| it.is_action && self.vocabulary.is_move(&it.name));
        trees.extend(moves.filter_map(|frame| Some(going(&frame.words.first()?.text))));
        let is_exact = |text: &String| {
            self.sure(text).is_some_and(
                |it| matches!(&it.steps[..], [only] if robots.trip(&only.goal).as_ref() == Some(&trip)),
            )
        };
        let worded = trees.iter().filter_map(|tree| clause(&self.with_terms(tree, step))).find(is_exact);
        let is_at_start = |atom: &Atom| self.holds(&Condition::Atom(atom.clone()));
        let is_return =
            trip.len() == self.vocabulary.robots.len() && trip.values().flatten().all(is_at_start);
        let back = || clause(&self.with_terms(&[Node::mark("back"), Node::mark("homeward")], step));
        worded.or_else(|| back().filter(|_| is_return))
    }

    fn steps_in_words(&self, steps: &[Step]) -> Vec<String> {
        let mut chosen = BTreeMap::new();
        let is_route = steps.iter().any(|step| !step.lasting && self.is_visit(&step.goal));
        let texts = Vec::from_iter(steps.iter().map(|step| {
            // In a short mission each goal is checked.
            chosen.retain(|_, _| steps.len() > MOST_UNNUMBERED);
            let follows_visit = step.after.last().is_some_and(|&last| self.is_visit(&steps[last].goal));
            // After other goals, "go to" would be about the robot that has reached them.
            let is_route = is_route && std::ptr::eq(step, &steps[0]);
            self.follower_in_words(step, follows_visit)
                .unwrap_or_else(|| self.step_in_words(step, is_route, &mut chosen))
        }));
        let has_order = steps.iter().any(|step| !step.after.is_empty() || !step.lasting);
        // Commands about one object would be read as a sequence.
        let mut as_read = steps.to_vec();
        order_by_object(&mut as_read, self.vocabulary, |_| true);
        let unordered = |at: usize| match as_read[at].after.is_empty() {
            true => texts[at].clone(),
            false => format!("meanwhile, {}", texts[at]),
        };
        if steps.len() > MOST_UNNUMBERED && !has_order {
            return (0..steps.len()).map(unordered).collect();
        }
        // "Then" begins a sentence whose goals wait for all before it.
        let mut sentences: Vec<String> = Vec::new();
        for (at, (step, text)) in steps.iter().zip(&texts).enumerate() {
            match sentences.last_mut() {
                Some(last) if !step.after.is_empty() && step.after == steps[at - 1].after => {
                    *last += &format!(", and {text}")
                }
                _ if !step.after.is_empty() => sentences.push(format!("then {text}")),
                _ => sentences.push(unordered(at)),
            }
        }
        let whole = Meaning { steps: steps.to_vec(), ..Meaning::default() };
        if steps.len() <= MOST_UNNUMBERED
            && self.sure(&sentences.join(". ")).is_some_and(|it| is_same(&it, &whole))
        {
            return sentences;
        }
        let numbered = |(at, (step, text)): (usize, (&Step, &String))| {
            let after = step
                .after
                .iter()
                .map(|earlier| branch("after", [leaf("number", &(earlier + 1).to_string())]));
            let tree = Vec::from_iter([leaf("number", &(at + 1).to_string())].into_iter().chain(after));
            let passing = generate("Passing", &[Node::mark("passing")], None).filter(|_| !step.lasting);
            format!(
                "{} {text}{}",
                generate("Numbering", &tree, None).unwrap_or_default(),
                passing.unwrap_or_default()
            )
        };
        steps.iter().zip(&texts).enumerate().map(numbered).collect()
    }

    fn prohibitions_in_words(&self, forbidden: &[Forbidden]) -> Vec<String> {
        let key = |ban: &Forbidden| (ban.action.clone(), ban.args.clone());
        let all = BTreeSet::from_iter(forbidden.iter().map(key));
        let mut open = all.clone();
        let mut sentences = Vec::new();
        for robot in self.robots() {
            let bans = against_robots(std::slice::from_ref(&robot), self.vocabulary);
            if !bans.is_empty() && bans.iter().all(|ban| all.contains(&key(ban))) {
                for ban in &bans {
                    open.remove(&key(ban));
                }
                sentences.extend(generate("Idle", &[self.name("agent", &robot)], None));
            }
        }
        for ban in forbidden {
            if !open.remove(&key(ban)) {
                continue;
            }
            let is_within = |text: String| {
                let read =
                    self.sure(&text).filter(|it| it.steps.is_empty() && it.invariants.is_empty())?.forbidden;
                (read.contains(ban) && read.iter().all(|it| all.contains(&key(it)))).then_some((text, read))
            };
            let trees = if sentences.len() < MOST_WORDED { self.prohibition_trees(ban) } else { Vec::new() };
            let (text, covered) =
                trees.iter().filter_map(|tree| clause(tree)).find_map(is_within).unwrap_or_else(|| {
                    let args = ban.args.iter().map(|arg| arg.as_ref().map_or("*", Name::as_str));
                    let pattern = Vec::from_iter([ban.action.as_str()].into_iter().chain(args)).join(" ");
                    let tree = [Node::mark("not"), Node::mark("pattern"), formula(format!("({pattern})"))];
                    (clause(&tree).unwrap_or(pattern), Vec::new())
                });
            for ban in &covered {
                open.remove(&key(ban));
            }
            sentences.push(text);
        }
        sentences
    }

    /// The trees that may state a prohibition, the widest first.
    fn prohibition_trees(&self, ban: &Forbidden) -> Vec<Tree> {
        let agent = ban.args.first().and_then(Option::as_ref).map(|robot| self.name("agent", robot));
        let mut objects = Vec::from_iter(ban.args.iter().skip(1).flatten());
        // A thing is said before its place, whatever the order of the parameters.
        objects.sort_by_key(|object| self.is_place(object));
        let verb = said("verb", &words(ban.action.as_str()));
        let mut bodies = Vec::new();
        match objects[..] {
            [] => bodies.push(verb),
            [place] if self.is_place(place) && self.vocabulary.roles.handling(&ban.action).is_some() => {
                bodies.extend([
                    vec![Node::mark("use"), self.name("arg", place)],
                    vec![leaf("verb", "load"), self.name("in", place)],
                    vec![leaf("verb", "unload"), self.name("in", place)],
                    [verb, vec![self.name("in", place)]].concat(),
                ])
            }
            [object] => bodies.extend([
                vec![leaf("verb", "enter"), self.name("arg", object)],
                vec![Node::mark("use"), self.name("arg", object)],
                vec![leaf("verb", "move"), self.name("arg", object)],
                [verb.clone(), vec![self.name("arg", object)]].concat(),
                vec![Node::mark("leave"), self.name("from", object)],
                [verb, vec![self.name("in", object)]].concat(),
            ]),
            [one, other] => bodies.extend([
                vec![leaf("verb", "go"), self.name("from", one), self.name("to", other)],
                vec![leaf("verb", "bring"), self.name("arg", one), self.name("to", other)],
                [verb, vec![self.name("arg", one), self.name("in", other)]].concat(),
            ]),
            _ => {}
        }
        bodies
            .into_iter()
            .map(|body| agent.iter().cloned().chain([Node::mark("not")]).chain(body).collect())
            .collect()
    }

    /// The trees that may keep a load, or a pair, out of a place.
    fn presence_trees(&self, invariant: &Condition) -> Vec<Tree> {
        let named = Vec::from_iter(lamma_pddl::terms(invariant).cloned());
        let (mut objects, mut seen) = (constants(&named), BTreeSet::new());
        objects.retain(|object| seen.insert(*object));
        objects.sort_by_key(|object| (self.is_place(object), !self.is_robot(object)));
        let passage = |load, place| {
            vec![
                Node::mark("not"),
                leaf("verb", "carry"),
                self.name("arg", load),
                Node::mark("through"),
                self.name("via", place),
            ]
        };
        match objects[..] {
            [load, place] => vec![passage(load, place)],
            [one, other, place] => {
                let pair = branch("arg", [one, other].map(|it| self.name("member", it)));
                let [not, both, state] = ["not", "apiece", "state"].map(Node::mark);
                vec![
                    [vec![self.name("agent", one)], passage(other, place)].concat(),
                    vec![pair, not, both, self.name("in", place), state],
                ]
            }
            _ => Vec::new(),
        }
    }

    fn invariant_in_words(&self, invariant: &Condition, trees: &[Tree]) -> String {
        let worded = amount_tree(invariant).and_then(|(objects, attribute, amount)| {
            let subject = objects.iter().take(1).map(|it| self.name("arg", it)).chain(attribute);
            clause(&Vec::from_iter([Node::mark("keep")].into_iter().chain(subject).chain([amount])))
        });
        let is_exact = |text: &String| {
            self.sure(text).is_some_and(|it| it.steps.is_empty() && it.invariants == [invariant.clone()])
        };
        let exact = || clause(&[Node::mark("keep"), formula(invariant)]);
        let mut wordings = worded.into_iter().chain(trees.iter().filter_map(|tree| clause(tree)));
        wordings.find(is_exact).or_else(exact).unwrap_or_else(|| invariant.to_string())
    }
}

/// The objects, the words and the bounds of a comparison with numbers.
fn amount_tree(goal: &Condition) -> Option<(Vec<&Name>, Tree, Rc<Node>)> {
    let mut bounds = Vec::new();
    let mut function = None;
    for part in goal.conjuncts() {
        let Condition::Compare(by, NumericExpr::Function(term), NumericExpr::Number(value)) = part else {
            return None;
        };
        bounds.extend([Node::mark(comparison_mark(*by)), leaf("number", &value.0)]);
        function = Some(term);
    }
    let function = function?;
    let attribute = words(function.function.as_str()).into_iter().filter(|word| !word.is_a("function"));
    Some((
        constants(&function.args),
        attribute.map(|word| leaf("noun", &word.text)).collect(),
        branch("amount", bounds),
    ))
}
