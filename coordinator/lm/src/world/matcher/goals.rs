//! The goals of one clause: which objects are meant, which go together, and who is named for each.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom, Term};
use lamma_pddl::internal::all;

use super::clauses::{Argument, Clause};
use super::context::Matcher;
use super::frames::{Fit, Frame, Source};
use super::items::{Mention, Quantity, Unread};
use super::lexicon::{is_akin, is_common, is_motion};
use crate::world::effects::{is_feasible, literals, mentions};
use crate::world::meaning::MOST_GOALS;
use crate::world::words::{Word, listed};

const MOST_ARGUMENTS: usize = 5;

#[derive(Clone, Debug)]
pub struct Goal {
    pub condition: Condition,
    /// Any of these may do it; if there are none, any robot.
    pub robots: Vec<Name>,
    /// The objects of the clause that it is about.
    pub objects: Vec<Name>,
}

/// The objects that a mention may stand for, and how many of them are to be chosen, if not all.
pub struct Candidates {
    pub objects: Vec<Name>,
    count: Option<usize>,
    /// Those of which the clause makes no sense are passed over.
    lenient: bool,
}

/// `named` are the objects of earlier clauses.
pub fn candidates(mention: &Mention, named: &BTreeSet<Name>, negated: bool) -> Result<Candidates, Unread> {
    if mention.own_by.is_some() {
        return Ok(Candidates { objects: mention.objects.clone(), count: Some(1), lenient: false });
    }
    let (old, new): (Vec<_>, Vec<_>) = mention.objects.iter().cloned().partition(|it| named.contains(it));
    let meant = if mention.other { new.clone() } else { mention.objects.clone() };
    let (objects, count) = match (mention.quantity, meant.len()) {
        (_, 0) => return Err("there is no such object now".to_owned()),
        (Quantity::Each | Quantity::No, _) => (meant, None),
        (Quantity::Any(1), _) if negated => (meant, None),
        (Quantity::Any(_) | Quantity::Different(_), _) if negated => {
            return Err("a prohibition cannot count".to_owned());
        }
        (Quantity::The(count), all) if count == all => (meant, None),
        (Quantity::The(1), _) if old.len() == 1 && !mention.other => (old, None),
        (Quantity::The(_), _) => return Err(format!("say which of {} are meant", listing(&meant))),
        (Quantity::Same(count), _) if !old.is_empty() => {
            (old[old.len().saturating_sub(count)..].to_vec(), None)
        }
        (Quantity::Same(usize::MAX), _) => (meant, None),
        (Quantity::Any(count) | Quantity::Same(count), _) if count <= new.len() => (new, Some(count)),
        (Quantity::Any(1), _) => (meant, Some(1)),
        (Quantity::Different(count), _) => (meant, Some(count)),
        (_, all) => return Err(format!("there are only {all}")),
    };
    Ok(Candidates {
        objects,
        count,
        lenient: mention.generic || count.is_some() || negated && mention.by_type,
    })
}

pub fn is_different(mention: &Mention) -> bool {
    matches!(mention.quantity, Quantity::Different(_))
}

pub fn listing(objects: &[Name]) -> String {
    const SHOWN: usize = 6;
    let shown = Vec::from_iter(objects.iter().take(SHOWN).map(Name::as_str)).join(", ");
    if objects.len() > SHOWN { format!("{shown} and {} more", objects.len() - SHOWN) } else { shown }
}

impl Matcher<'_> {
    /// What a clause asks for or, if it is negated, what it is against.
    pub fn goals(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Vec<Goal>, Unread> {
        if clause.arguments.len() > MOST_ARGUMENTS {
            return Err("it names too many objects for one clause".to_owned());
        }
        if clause.arguments.iter().skip(1).any(|argument| listed("from off through", &argument.preposition)) {
            return Err("a route or a source cannot be asked for".to_owned());
        }
        let zipped = clause.has("respectively");
        let (mut clause, rides) = self.with_vehicle(clause.without("respectively inorder"));
        // "Send the porters to different cellars"
        if matches!(&clause.arguments[..], [place] if is_different(&place.mention)) && clause.robots_lead {
            let robots = clause.robots.take().map(Argument::plain);
            clause.arguments.splice(0..0, robots);
        }
        let lists =
            clause.arguments.iter().map(|argument| candidates(&argument.mention, named, clause.negated));
        let mut lists: Vec<Candidates> = lists.collect::<Result<_, _>>()?;
        for (list, _) in
            lists.iter_mut().zip(&clause.arguments).skip(1).filter(|(_, it)| is_different(&it.mention))
        {
            list.count = Some(1);
        }
        let team = self.vocabulary.robots.len();
        let is_anyone = |m: &&Mention| {
            // "A robot in the lounge" is about one of them.
            let is_moved = clause.arguments.len() == 1
                && !clause.arguments[0].preposition.is_empty()
                && clause.words.iter().all(|word| is_common(word) || word.is("only"));
            m.objects.len() == team
                && !m.other
                && (m.quantity == Quantity::Any(1) && !is_moved || clause.negated)
        };
        let robots =
            clause.robots.as_ref().filter(|m| !is_anyone(m) || clause.amount.is_some() && clause.negated);
        let robots = robots
            .map(|m| candidates(m, if m.other { named } else { &EMPTY }, clause.negated))
            .transpose()?;
        let sizes = lists.iter().chain(&robots).map(|list| list.objects.len());
        if sizes.fold(1, usize::saturating_mul) > 16 * MOST_GOALS {
            return Err("it is about too many objects".to_owned());
        }
        let fits = self.frames.iter().filter(|_| clause.amount.is_none());
        let fits = fits.filter_map(|frame| frame.fit(&clause, &|word| self.is_verb(word)));
        let fits = fits.map(|fit| Fit { wanted: fit.wanted != clause.inverted, ..fit }).collect();
        let reader = Reader { matcher: self, clause: &clause, fits, lists, robots };
        let mut goals = if zipped { reader.zipped()? } else { reader.crossed()? };
        for goal in goals.iter_mut().filter(|_| rides) {
            let own = goal
                .condition
                .conjuncts()
                .into_iter()
                .filter(|part| goal.robots.iter().any(|it| mentions(part, it)));
            goal.condition = all(own.cloned().collect::<Vec<_>>());
        }
        Ok(goals)
    }

    /// "R1, take the lift" is the action that has the lift in its name and moves its actor.
    fn with_vehicle(&self, mut clause: Clause) -> (Clause, bool) {
        let verb = clause.words.iter().position(|word| word.is_form_of("take use"));
        let noun = verb.and_then(|at| clause.words[at + 1..].iter().find(|word| !word.is("the a")));
        let moves_actor = |frame: &&Frame| {
            let actor = frame.params.first().map(|param| Term::Variable(param.name.clone()));
            let moves = frame
                .literals
                .iter()
                .any(|(atom, set)| *set && atom.args.len() == 2 && atom.args.first() == actor.as_ref());
            frame.source == Source::Action
                && moves
                && frame.keys.iter().skip(1).any(|key| noun.is_some_and(|noun| is_akin(key, noun)))
        };
        let ride = self
            .frames
            .iter()
            .find(moves_actor)
            .filter(|_| clause.robots.is_some() && clause.arguments.len() == 1);
        let Some((at, ride)) = verb.zip(ride) else { return (clause, false) };
        clause.words[at] = ride.keys[0].clone();
        (clause, true)
    }
}

static EMPTY: BTreeSet<Name> = BTreeSet::new();

struct Reader<'r> {
    matcher: &'r Matcher<'r>,
    clause: &'r Clause,
    fits: Vec<Fit<'r>>,
    lists: Vec<Candidates>,
    robots: Option<Candidates>,
}

impl Reader<'_> {
    /// "Totes 1 and 2 to bays 5 and 6 respectively"
    fn zipped(&self) -> Result<Vec<Goal>, Unread> {
        let all = || self.lists.iter().chain(&self.robots);
        let count = all().map(|list| list.objects.len()).max().unwrap_or(1);
        if all().any(|list| list.count.is_some() || ![1, count].contains(&list.objects.len())) {
            return Err("the lists differ in length".to_owned());
        }
        let goal = |at: usize| {
            let nth = |list: &'_ Candidates| list.objects[at % list.objects.len()].clone();
            self.goal(self.lists.iter().map(nth).collect(), self.robots.as_ref().map(nth).as_ref())
        };
        (0..count).map(goal).collect()
    }

    /// "A towel in every room": each gets its own.
    fn is_shared_out(&self) -> bool {
        matches!(&self.clause.arguments[..], [some, each] if matches!(some.mention.quantity, Quantity::Any(_)) && each.mention.distributive)
            && !self.clause.negated
    }

    /// A goal for each object of the one list that has several, with a choice made for the other arguments.
    fn crossed(&self) -> Result<Vec<Goal>, Unread> {
        let is_several = |list: &Candidates| list.count.unwrap_or(list.objects.len()) > 1;
        let mut several = Vec::from_iter((0..self.lists.len()).filter(|at| is_several(&self.lists[*at])));
        if self.is_shared_out() {
            several = vec![1];
        }
        let places = self.fits.iter().any(|fit| fit.frame.is_place());
        let two_places = places
            && !self.is_shared_out()
            && several == [1]
            && self.clause.arguments[1].preposition != "with";
        if !self.clause.negated && (several.len() > 1 || two_places) {
            return Err("say which object goes with which".to_owned());
        }
        let main = several.first().copied().unwrap_or(0);
        let Some(list) = self.lists.get(main) else { return self.for_robots(Vec::new()) };
        let (mut taken, mut groups, mut why) = (BTreeSet::new(), Vec::new(), None);
        for object in &list.objects {
            match self.for_object(main, object, &taken) {
                Ok(goals) => {
                    taken.extend(goals.iter().flat_map(|goal| &goal.objects).cloned());
                    groups.push(goals);
                }
                Err(error) if list.lenient => why = why.or(Some(error)),
                Err(error) => return Err(error),
            }
        }
        // "Everything" is not what is fixed to the ground.
        if self.clause.arguments[main].mention.generic
            && !self.clause.negated
            && groups.iter().any(|goals| self.can_be(goals))
        {
            groups.retain(|goals| self.can_be(goals));
        }
        match self.choose(groups, list.count) {
            Some(goals) if !goals.is_empty() => Ok(goals),
            _ => Err(why.unwrap_or_else(|| "there are too few such objects".to_owned())),
        }
    }

    fn for_object(&self, main: usize, object: &Name, taken: &BTreeSet<Name>) -> Result<Vec<Goal>, Unread> {
        let mut tuples: Vec<Vec<Name>> = vec![Vec::new()];
        for (at, list) in self.lists.iter().enumerate() {
            let is_different =
                (is_different(&self.clause.arguments[at].mention) || self.is_shared_out()) && at != main;
            let values = if at == main { std::slice::from_ref(object) } else { &list.objects[..] };
            let own_by = self.clause.arguments[at].mention.own_by.as_ref();
            let is_own = |it: &Name| {
                own_by.is_none_or(|by| {
                    self.matcher.facts.contains(&GroundAtom::new(by.clone(), [object.clone(), it.clone()]))
                })
            };
            let values = || values.iter().filter(|it| is_own(it) && (!is_different || !taken.contains(*it)));
            tuples = tuples
                .iter()
                .flat_map(|tuple| values().map(move |it| [&tuple[..], std::slice::from_ref(it)].concat()))
                .collect();
        }
        let (found, errors): (Vec<_>, Vec<_>) =
            tuples.into_iter().map(|tuple| self.for_robots(tuple)).partition(Result::is_ok);
        let is_choice = self.lists.iter().enumerate().any(|(at, list)| at != main && list.count.is_some());
        match errors.into_iter().next() {
            Some(error) if found.is_empty() || self.lists.iter().all(|list| !list.lenient) => error,
            _ => self
                .choose(
                    found.into_iter().flatten().collect(),
                    if self.is_shared_out() { self.lists[0].count } else { is_choice.then_some(1) },
                )
                .ok_or("there are too few such objects".to_owned()),
        }
    }

    /// One goal for the robots together, or one for each if it is about the robot itself.
    fn for_robots(&self, objects: Vec<Name>) -> Result<Vec<Goal>, Unread> {
        let Some(robots) = &self.robots else { return Ok(vec![self.goal(objects, None)?]) };
        let goals: Vec<Goal> = robots
            .objects
            .iter()
            .map(|robot| self.goal(objects.clone(), Some(robot)))
            .collect::<Result<_, _>>()?;
        match goals.first() {
            Some(first) if goals.iter().all(|goal| goal.condition == first.condition) => Ok(vec![Goal {
                robots: goals.iter().flat_map(|goal| goal.robots.clone()).collect(),
                ..first.clone()
            }]),
            _ => self
                .choose(goals.into_iter().map(|goal| vec![goal]).collect(), robots.count)
                .ok_or("there are too few such robots".to_owned()),
        }
    }

    /// Whether goals hold, or may be reached.
    fn can_be(&self, goals: &[Goal]) -> bool {
        let Matcher { vocabulary, facts, .. } = self.matcher;
        goals.iter().all(|goal| {
            let robot = goal.robots.first().filter(|_| goal.robots.len() == 1);
            self.matcher.state().holds(&goal.condition)
                || literals(&goal.condition).into_iter().all(|it| is_feasible(vocabulary, facts, it, robot))
        })
    }

    /// So many groups: those that can be reached, and of these what is not so yet for a command, or is for a state.
    fn choose(&self, mut groups: Vec<Vec<Goal>>, count: Option<usize>) -> Option<Vec<Goal>> {
        if let Some(count) = count {
            let is_so = |goal: &Goal| self.matcher.state().holds(&goal.condition);
            let mentions = || self.clause.arguments.iter().map(|it| &it.mention).chain(&self.clause.robots);
            let is_exact = mentions().any(|it| it.exact);
            let is_wished = self.clause.has("want need like have")
                && self.clause.words.iter().all(|word| !is_motion(word) || self.matcher.is_verb(word));
            let is_state = (self.clause.declarative
                || is_wished
                || is_exact && (!self.clause.has_verb() || self.clause.has("leave")))
                && !mentions().any(|it| it.other);
            if is_exact && is_state && groups.iter().filter(|goals| goals.iter().all(is_so)).count() > count {
                return None;
            }
            groups.sort_by_cached_key(|goals| (!self.can_be(goals), goals.iter().all(is_so) != is_state));
            groups = groups.get(..count)?.to_vec();
        }
        Some(groups.concat())
    }

    fn goal(&self, objects: Vec<Name>, robot: Option<&Name>) -> Result<Goal, Unread> {
        let Self { matcher, clause, .. } = self;
        let named = Vec::from_iter(&objects);
        // With no object, a number is the robot's own.
        let measured = if named.is_empty() { Vec::from_iter(robot) } else { named.clone() };
        let is_own = |robot: &&Name| !named.is_empty() || !measured.contains(robot);
        if let Some(amount) = &clause.amount {
            let condition = matcher.target(clause, amount, &measured)?;
            let robots = robot.filter(is_own).cloned().into_iter().collect();
            return Ok(Goal { condition, robots, objects: measured.into_iter().cloned().collect() });
        }
        let team = &matcher.vocabulary.robots;
        let assigned = || {
            matcher
                .assigned(clause, &measured)
                .map_err(|why| (why, matcher.term(&clause.words, &measured, false).is_ok()))
        };
        let condition = match self.reading(&named, robot) {
            // What an action does to its actor beside the number is bookkeeping.
            Ok((Source::Action, literal))
                if measured.iter().all(|it| team.contains(*it)) && !clause.negated =>
            {
                assigned().unwrap_or(literal)
            }
            Ok((_, literal)) => literal,
            Err(why) if clause.negated => return Err(why),
            Err(why) => assigned().map_err(|(own, is_number)| if is_number { own } else { why })?,
        };
        // A robot that is moved somewhere goes there itself.
        let places = self.fits.iter().any(|fit| fit.frame.is_place());
        let robot = robot.or(named.first().copied().filter(|it| places && team.contains(*it)));
        Ok(Goal { condition, robots: robot.cloned().into_iter().collect(), objects })
    }

    /// The best reading by a predicate, a phrase or an action, unless another is as good.
    fn reading(&self, objects: &[&Name], robot: Option<&Name>) -> Result<(Source, Condition), Unread> {
        let Self { matcher, clause, fits, .. } = self;
        let is_unknown = |word: &&Word| !is_common(word) && !matcher.is_verb(word);
        if let Some(word) = clause.words.iter().find(is_unknown).filter(|_| fits.is_empty()) {
            return Err(format!("nothing in this world matches \"{}\"", word.text));
        }
        let mut readings = Vec::new();
        for fit in fits {
            let all = matcher.bindings(&fit.frame.params, objects).into_iter();
            let found = all.filter_map(|places| matcher.goal(fit, &places, objects, robot));
            // Where types do not tell `at` from `in`, what can be reached does, and then the preposition.
            let is_said = fit
                .frame
                .words
                .iter()
                .any(|word| clause.arguments.iter().any(|a| a.preposition == word.text));
            readings.extend(found.map(|(cost, goal)| {
                (
                    (fit.loose, fit.frame.source, cost),
                    (false, !is_said, matches!(goal, Condition::Exists(..))),
                    goal,
                )
            }));
        }
        let best = readings
            .iter()
            .map(|reading| reading.0)
            .min()
            .ok_or("no predicate or action fits these words")?;
        readings.retain(|reading| reading.0 == best);
        if readings.len() > 1 {
            let can_be = |goal: &Condition| {
                literals(goal).into_iter().all(|it| is_feasible(matcher.vocabulary, matcher.facts, it, None))
            };
            readings.iter_mut().for_each(|(_, tie, goal)| tie.0 = !can_be(goal));
            readings.sort_by_key(|reading| reading.1);
        }
        let (_, tie, goal) = &readings[0];
        match readings.iter().find(|(_, own, other)| own == tie && other != goal) {
            Some((.., other)) => Err(format!("it may mean {goal} or {other}")),
            None => Ok((best.1, goal.clone())),
        }
    }
}
