//! The part of the world that a call for bids shows: the job's objects, the places that matter, and the ways between them.
//!
//! This part is an *excerpt*: a small PDDL problem that a robot can plan quickly. Its *outline* replaces the map's moves by
//! *ways*, each one action for a whole journey between two shown places. The *anchors* are the places of the job's objects,
//! and a *landmark* is a fact about one place, such as a dock; the landmarks nearest to each anchor are shown too.
//!
//! What matters is a guess. A job without a bid is offered again with a wider excerpt, and at last with the whole world.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_bidding::schema::{conjuncts, named_objects};
use lamma_bidding::{Outline, Way, guard_of, keep_guards_of};
use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Decimal, Domain, Effect, GroundAtom, Init, Problem, TypedName};
use lamma_planner::Literal;
use lamma_roadmap::LocalSearch;
use lamma_structure::{Paths, Place, RobotId, personal};

use super::analysis::{Analysis, Goal};
use super::loads::{effect_of_way, with_loads_put_down};
use super::sandbox::Sandbox;
use crate::mission::parts::condition_of;

/// In the narrow excerpt: the most facts of one predicate that are followed from an object, the nearest landmarks of each
/// predicate, and the most objects without a place. The wide excerpt multiplies each by `WIDER`. Larger limits leave fewer
/// jobs without a bid, and make every bid slower.
const FOLLOWED: usize = 6;
const NEAREST: usize = 2;
const UNPLACED: usize = 24;
const WIDER: usize = 5;
/// The most places between which ways are given. The number of ways grows with its square.
const MOST_PLACES: usize = 40;
/// Of more landmarks than this, such as the loads of a large team, the nearest are found by a search around the anchor.
const MANY_LANDMARKS: usize = 256;
/// The least price of a unit of time, so that the quicker of two equally cheap ways wins.
const LEAST_TIME_PRICE: f64 = 1e-3;

/// A problem for some robots, and what replaces the map in it.
pub(crate) struct Excerpt {
    pub problem: Problem,
    pub outline: Outline,
    /// What the ways' actions do to loads.
    pub effects: Vec<(Name, Effect)>,
    /// For each way: its robot and its target.
    pub(super) targets: Vec<(RobotId, Place)>,
}

impl Excerpt {
    /// Replaces the moves in a domain by the ways.
    pub fn apply(&self, domain: &mut Domain) {
        self.outline.apply(domain);
        for (name, effect) in &self.effects {
            if let Some(way) = domain.actions.iter_mut().find(|action| action.name == *name) {
                way.effect = Effect::And(vec![way.effect.clone(), effect.clone()]);
            }
        }
    }
}

/// The relevant facts and numbers of a world, by object.
pub(super) struct Index<'a> {
    analysis: &'a Analysis<'a>,
    declared: BTreeMap<&'a Name, &'a TypedName>,
    about: BTreeMap<&'a Name, Vec<&'a GroundAtom>>,
    /// The facts that order an object's jobs after others. They say nothing about where it is, or who holds it.
    ordered: BTreeMap<&'a Name, Vec<&'a GroundAtom>>,
    /// The facts and numbers without arguments.
    global: Vec<&'a GroundAtom>,
    /// The places by their first object.
    places: BTreeMap<&'a Name, Vec<Place>>,
    /// By predicate: the facts about one place and no job's object, such as docks and stations, sorted by place.
    landmarks: BTreeMap<&'a Name, Vec<(Place, &'a GroundAtom)>>,
    search: RefCell<LocalSearch>,
    /// The objects that have no place, no owner and no goal: stages, numbers, machines.
    unplaced: Vec<&'a Name>,
    /// Whether some work takes robots along, and so needs the places on the way.
    has_carrying: bool,
    /// The objects that the domain names, and that every excerpt shows.
    named: BTreeSet<Name>,
    /// By object: those that the conditions for it alone name, such as the object of an earlier job.
    guarding: BTreeMap<&'a Name, Vec<Name>>,
}

impl<'a> Index<'a> {
    pub fn new(analysis: &'a Analysis<'a>, goals: &[Goal]) -> Self {
        let world = &analysis.world;
        let map = &analysis.map;
        let statics = &analysis.model.statics;
        let work = || world.domain.actions.iter().filter(|action| map.roles.is_work(&action.name));
        let moved = work().flat_map(|action| analysis.model.roles.switches(&action.name));
        let mut index = Index {
            analysis,
            declared: world.objects.iter().map(|object| (&object.name, object)).collect(),
            about: BTreeMap::new(),
            ordered: BTreeMap::new(),
            global: Vec::new(),
            places: BTreeMap::new(),
            landmarks: BTreeMap::new(),
            search: RefCell::default(),
            named: always_shown(analysis),
            guarding: BTreeMap::new(),
            unplaced: Vec::new(),
            has_carrying: moved.into_iter().any(|to| map.roles.positions.contains_key(&to.predicate)),
        };
        for condition in world.domain.actions.iter().flat_map(|action| conjuncts(&action.precondition)) {
            if let Some((_, object)) = guard_of(condition) {
                index.guarding.entry(object).or_default().extend(named_objects(condition));
            }
        }
        for place in map.all_places() {
            if let Some(object) = map.objects(place).next() {
                index.places.entry(object).or_default().push(place);
            }
        }
        let wanted: BTreeSet<&Name> = goals.iter().flat_map(|goal| &goal.things).collect();
        let mut placed = BTreeSet::new();
        let facts = statics.facts.union(&world.state.facts).map(|fact| (fact, true));
        let numbers =
            statics.values.keys().chain(world.state.values.keys()).map(|function| (function, false));
        for (atom, is_fact) in
            facts.chain(numbers).filter(|(atom, _)| analysis.relevant.contains(&atom.predicate))
        {
            if analysis.traveller(atom).is_some() {
                continue;
            }
            if world.domain.relations.has(&atom.predicate) {
                index.ordered.entry(&atom.args[0]).or_default().push(atom);
                continue;
            }
            for arg in &atom.args {
                index.about.entry(arg).or_default().push(atom);
            }
            index.global.extend(atom.args.is_empty().then_some(atom));
            let places: Vec<Place> =
                atom.args.iter().filter_map(|arg| index.places.get(arg)?.first().copied()).collect();
            placed.extend(atom.args.iter().filter(|_| !places.is_empty()));
            let is_free = atom.args.iter().all(|arg| !wanted.contains(arg) && analysis.owner(arg).is_none());
            if let ([place], true) = (&places[..], is_fact && is_free) {
                index.landmarks.entry(&atom.predicate).or_default().push((*place, atom));
            }
        }
        index.landmarks.values_mut().for_each(|landmarks| landmarks.sort_by_key(|(place, _)| *place));
        let objects = world.objects.iter().map(|object| &object.name);
        let is_taken = |object: &Name| {
            placed.contains(object) || wanted.contains(object) || analysis.owner(object).is_some()
        };
        index.unplaced = objects.filter(|object| analysis.is_thing(object) && !is_taken(object)).collect();
        index
    }

    /// The relevant facts and numbers about an object.
    pub(crate) fn about(&self, object: &Name) -> &[&'a GroundAtom] {
        self.about.get(object).map_or(&[], Vec::as_slice)
    }

    /// The types that an object is declared with; none for a constant.
    pub(crate) fn types_of(&self, object: &Name) -> &'a [Name] {
        self.declared.get(object).map_or(&[], |declared| &declared.types)
    }

    /// Landmarks with their times to an anchor, the nearest first: at least so many, if that many have a way there.
    fn nearest(
        &self,
        landmarks: &[(Place, &'a GroundAtom)],
        paths: &mut Paths<'_>,
        (graph, anchor): (usize, Place),
        count: usize,
    ) -> Vec<(u32, &'a GroundAtom)> {
        let (map, mut near) = (&self.analysis.map, Vec::new());
        if landmarks.len() <= MANY_LANDMARKS {
            let way_from = paths.to(graph, anchor);
            near.extend(landmarks.iter().filter_map(|&(place, fact)| Some((way_from(place)?.time, fact))));
        } else {
            let (graph, mut search) = (&map.graphs[graph], self.search.borrow_mut());
            search.begin(map.places.len(), [anchor.0]);
            while let Some((place, time)) = search.settle()
                && near.get(count - 1).is_none_or(|&(last, _)| time <= f64::from(last))
            {
                let later = &landmarks[landmarks.partition_point(|(other, _)| other.0 < place)..];
                let here = later.iter().take_while(|(other, _)| other.0 == place);
                near.extend(here.map(|&(_, fact)| (time as u32, fact)));
                for edge in graph.incoming[place].iter().map(|&edge| &graph.edges[edge]) {
                    search.relax(edge.from.0, time + (edge.time + edge.preparation) as f64);
                }
            }
        }
        near.sort();
        near
    }

    /// The robots that share a fact with the goal's objects, or else the first that a chain of facts links to them, as a list of
    /// errands is linked to its robot.
    pub(crate) fn robots_near(&self, goal: &Goal) -> BTreeSet<RobotId> {
        let mut seen = BTreeSet::from_iter(&goal.things);
        let mut things = Vec::from_iter(&goal.things);
        loop {
            let facts = things.iter().filter_map(|thing| self.about.get(thing)).flatten();
            let objects = Vec::from_iter(facts.flat_map(|fact| &fact.args));
            let robots = BTreeSet::from_iter(objects.iter().filter_map(|it| self.analysis.robot(it)));
            let is_link = |object: &Name| {
                self.analysis.is_thing(object)
                    && self.about.get(object).is_some_and(|it| it.len() <= FOLLOWED)
            };
            things = objects.into_iter().filter(|object| is_link(object) && seen.insert(object)).collect();
            if !robots.is_empty() || things.is_empty() {
                return robots;
            }
        }
    }

    /// The robot that holds one of the goal's objects.
    pub(crate) fn carrier(&self, goal: &Goal) -> Option<RobotId> {
        self.holders(goal).find_map(|member| self.analysis.robot_of(member))
    }

    /// The members that hold one of the goal's objects, available or not.
    pub(crate) fn holders(&self, goal: &Goal) -> impl Iterator<Item = usize> {
        let analysis = self.analysis;
        let facts = goal.things.iter().filter_map(|thing| self.about.get(thing)).flatten();
        let roles = &analysis.map.roles;
        let changing =
            facts.filter(|it| !roles.is_monotone(&it.predicate) && !roles.switched.contains(&it.predicate));
        changing.flat_map(|fact| &fact.args).filter_map(|arg| analysis.owner(arg))
    }

    /// The places that facts put the goal's objects at.
    pub(crate) fn places_of(&self, goal: &Goal) -> Vec<Place> {
        let facts = goal.things.iter().filter_map(|thing| self.about.get(thing)).flatten();
        let objects = facts.flat_map(|fact| &fact.args).chain(&goal.lot.objects);
        objects.filter_map(|object| self.places.get(object)?.first().copied()).collect()
    }

    /// The problem of reaching a goal in the sandbox's state, for these robots at these places.
    pub(crate) fn excerpt(
        &self,
        sandbox: &Sandbox<'_>,
        paths: &mut Paths<'_>,
        goal: &Goal,
        robots: &[(RobotId, Option<Place>)],
        is_wide: bool,
    ) -> Excerpt {
        let analysis = self.analysis;
        let map = &self.analysis.map;
        let breadth = if is_wide { WIDER } else { 1 };
        let mut view = View { index: self, sandbox, shown: BTreeSet::new(), followed: FOLLOWED * breadth };
        view.shown.extend(robots.iter().map(|&(robot, _)| analysis.name(robot)));
        for object in goal.lot.objects.iter().chain(&self.named) {
            view.show(object);
        }
        for &(robot, _) in robots {
            view.follow(analysis.name(robot));
        }
        if self.unplaced.len() <= UNPLACED * breadth {
            for object in &self.unplaced {
                view.show(object);
            }
        }
        let mobile: Vec<(RobotId, Place)> = robots
            .iter()
            .filter(|robot| map.is_mobile(robot.0))
            .filter_map(|&(robot, at)| Some((robot, at?)))
            .collect();
        let mut anchors = view.places();
        if let Some(&(robot, at)) = mobile.first() {
            anchors.extend(anchors.is_empty().then_some(at));
            view.show_landmarks(paths, map.graph_of[robot], &anchors, breadth);
        }
        view.shown.extend(mobile.iter().flat_map(|&(_, at)| map.objects(at)));
        if is_wide && map.places.len() <= MOST_PLACES {
            view.shown.extend(&analysis.places);
        }
        let places = view.places_for(goal.lot.objects.iter());
        // Without the facts that order them, the objects of earlier jobs do not matter.
        let related = BTreeSet::from_iter(
            goal.things.iter().flat_map(|it| analysis.world.domain.relations.related(it)),
        );
        view.shown.extend(
            goal.given.iter().flat_map(|literal| &literal.atom.args).filter(|it| !related.contains(it)),
        );
        // An earlier job that is done is no longer among the given facts.
        view.shown.extend(goal.lot.objects.iter().filter_map(|object| self.guarding.get(object)).flatten());
        let mut ways = Vec::new();
        let mut origins_of_ways = Vec::new();
        let mut targets = Vec::new();
        for &(robot, at) in &mobile {
            let origins: BTreeSet<Place> = places.iter().copied().chain([at]).collect();
            for &to in &places {
                for (from, way) in self.ways(paths, robot, &origins, to) {
                    origins_of_ways.push(from);
                    targets.push((robot, to));
                    ways.push(way);
                }
                for &from in anchors.iter().filter(|_| self.has_carrying) {
                    view.shown.extend(
                        paths.edges(map.graph_of[robot], from, to).flat_map(|(_, edge)| map.objects(edge.to)),
                    );
                }
            }
        }
        let mut arrivals = BTreeMap::new();
        let mut effects = Vec::new();
        if analysis.moves_take_loads() {
            for (way, (&from, &(robot, to))) in origins_of_ways.iter().zip(&targets).enumerate() {
                for place in [from, to] {
                    let loads = || analysis.arrivals_among(robot, place, &view.shown);
                    arrivals.entry((robot, place)).or_insert_with(loads);
                }
                let effect = effect_of_way(&arrivals[&(robot, from)], &arrivals[&(robot, to)]);
                effects.push((Outline::action_of(way), effect));
            }
        }
        let positions =
            mobile.iter().map(|&(robot, at)| Init::Fact(personal(&map.places[at], analysis.name(robot))));
        let problem = Problem {
            name: Name::new("lot"),
            domain: analysis.world.domain.name.clone(),
            objects: view
                .shown
                .iter()
                .filter_map(|object| self.declared.get(object).copied().cloned())
                .collect(),
            init: view.init().into_iter().chain(positions).collect(),
            goal: with_loads_put_down(goal, arrivals.values().flatten()),
            metric: None,
        };
        let outline = Outline { without: analysis.omitted.clone(), ways, is_excerpt: true };
        Excerpt { problem, outline, effects, targets }
    }

    /// The ways to a place, each with its origin.
    fn ways(
        &self,
        paths: &mut Paths<'_>,
        robot: RobotId,
        origins: &BTreeSet<Place>,
        to: Place,
    ) -> Vec<(Place, Way)> {
        let analysis = self.analysis;
        let name = self.analysis.name(robot);
        let position =
            |place: Place| Literal { atom: personal(&analysis.map.places[place], name), holds: true };
        let arrival = analysis.marks(robot, to).into_iter().chain([position(to)]);
        let arrival = Condition::And(arrival.map(|literal| condition_of(&literal)).collect());
        let way_from = paths.to(analysis.map.graph_of[robot], to);
        let ways = origins.iter().filter(|&&from| from != to).filter_map(|&origin| {
            let (way, Condition::Atom(from)) = (way_from(origin)?, condition_of(&position(origin))) else {
                return None;
            };
            let time = analysis.map.clock.units(way.time.into());
            let cost = f64::from(way.cost) + analysis.model.objective.time.max(LEAST_TIME_PRICE) * time;
            Some((origin, Way { robot: name.clone(), cost, from, arrival: arrival.clone() }))
        });
        ways.collect()
    }
}

/// The objects that the domain names. In a project, constants are left out that only the conditions for single jobs name:
/// there may be thousands, and each job is shown its own.
fn always_shown(analysis: &Analysis<'_>) -> BTreeSet<Name> {
    let (model, mut named) = (analysis.model, analysis.model.named.clone());
    if analysis.is_project {
        let mut domain = Domain::clone(&model.team.domain);
        keep_guards_of(&mut domain, &BTreeSet::new());
        let general = BTreeSet::from_iter(domain.constants.iter().map(|constant| &constant.name));
        for constant in model.team.domain.constants.iter().filter(|it| !general.contains(&it.name)) {
            named.remove(&constant.name);
        }
    }
    named
}

/// The objects of an excerpt while they are collected.
struct View<'v> {
    index: &'v Index<'v>,
    sandbox: &'v Sandbox<'v>,
    shown: BTreeSet<&'v Name>,
    followed: usize,
}

impl<'v> View<'v> {
    fn show(&mut self, object: &'v Name) {
        if self.shown.insert(object) && self.index.analysis.is_thing(object) {
            self.follow(object);
        }
    }

    /// The present facts and numbers about an object that pass `is_wanted`, except those of robots that are not shown.
    fn atoms(&self, object: &Name, is_wanted: impl Fn(&GroundAtom) -> bool) -> BTreeSet<&'v GroundAtom> {
        let analysis = self.index.analysis;
        let state = &self.sandbox.state;
        let changed =
            self.sandbox.log.iter().map(|delta| &delta.atom).filter(|atom| atom.args.contains(object));
        // In a project, a bid takes the earlier jobs as done.
        let ordered = self.index.ordered.get(object).filter(|_| !analysis.is_project);
        let all = self.index.about.get(object).into_iter().chain(ordered).flatten().copied().chain(changed);
        let is_foreign = |arg: &Name| {
            analysis.owner(arg).is_some_and(|member| !self.shown.contains(analysis.model.name(member)))
        };
        let holds = |atom: &GroundAtom| {
            !analysis.model.changing.contains(&atom.predicate)
                || state.facts.contains(atom)
                || state.values.contains_key(atom)
        };
        all.filter(|atom| is_wanted(atom) && !atom.args.iter().any(is_foreign) && holds(atom)).collect()
    }

    /// Shows the objects that share a fact with this one, unless there are many of that predicate.
    fn follow(&mut self, object: &Name) {
        let atoms = Vec::from_iter(self.atoms(object, |_| true));
        for same in atoms.chunk_by(|a, b| a.predicate == b.predicate) {
            if same.len() <= self.followed {
                for arg in same.iter().flat_map(|atom| &atom.args) {
                    self.show(arg);
                }
            }
        }
    }

    fn places(&self) -> Vec<Place> {
        let places = self.shown.iter().filter_map(|object| self.index.places.get(object)).flatten();
        let map = &self.index.analysis.map;
        places
            .copied()
            .filter(|&place| map.objects(place).all(|object| self.shown.contains(object)))
            .collect()
    }

    /// The places that ways are given for. If there are too many, it keeps those that the shortest chains of facts link
    /// to `objects`.
    fn places_for(&self, objects: impl Iterator<Item = &'v Name>) -> Vec<Place> {
        let analysis = self.index.analysis;
        let mut places = self.places();
        if places.len() <= MOST_PLACES {
            return places;
        }
        let mut open: VecDeque<(&Name, usize)> = objects.map(|object| (object, 0)).collect();
        let mut links: BTreeMap<&Name, usize> = open.iter().copied().collect();
        while let Some((object, count)) = open.pop_front() {
            for arg in self.atoms(object, |_| true).into_iter().flat_map(|atom| &atom.args) {
                if self.shown.contains(arg) && !links.contains_key(arg) {
                    links.insert(arg, count + 1);
                    open.extend(analysis.is_thing(arg).then_some((arg, count + 1)));
                }
            }
        }
        places.sort_by_key(|&place| {
            analysis
                .map
                .objects(place)
                .filter_map(|object| links.get(object).copied())
                .min()
                .unwrap_or(usize::MAX)
        });
        places.truncate(MOST_PLACES);
        places
    }

    /// Shows the nearest landmarks of each sort that an anchor lacks, and the places from which it can be worked on.
    fn show_landmarks(&mut self, paths: &mut Paths<'_>, graph: usize, anchors: &[Place], breadth: usize) {
        let index = self.index;
        let analysis = self.index.analysis;
        for &anchor in anchors {
            for landmarks in index.landmarks.values() {
                let mut near = index.nearest(landmarks, paths, (graph, anchor), NEAREST * breadth);
                // What most places of a large map have, such as the spot that a pose is on, is not worth a detour. Each
                // neighbour would bring its own places along, and the ways grow with their square.
                let is_common = landmarks.len() > MOST_PLACES.max(analysis.map.places.len() / 2);
                if is_common && breadth == 1 && near.iter().any(|(time, _)| *time == 0) {
                    near.retain(|(time, _)| *time == 0);
                }
                let is_here = near.first().is_some_and(|(time, fact)| *time == 0 && fact.args.len() == 1);
                let wanted = if is_here { 1 } else { NEAREST * breadth };
                for arg in near.iter().take(wanted).flat_map(|(_, fact)| &fact.args) {
                    self.show(arg);
                }
            }
            let is_link = |fact: &GroundAtom| {
                fact.args.len() > 1 && fact.args.iter().all(|arg| analysis.places.contains(arg))
            };
            let links =
                Vec::from_iter(analysis.map.objects(anchor).flat_map(|object| self.atoms(object, is_link)));
            if !index.has_carrying && links.len() <= 2 * self.followed {
                self.shown.extend(links.iter().flat_map(|fact| &fact.args));
            }
        }
    }

    /// The facts and numbers about the shown objects alone.
    fn init(&self) -> Vec<Init> {
        let statics = &self.index.analysis.model.statics;
        let state = &self.sandbox.state;
        let changed = self.sandbox.log.iter().map(|delta| &delta.atom);
        let about = self.shown.iter().filter_map(|object| self.index.about.get(object)).flatten().copied();
        let all = about.chain(self.index.global.iter().copied()).chain(changed);
        let atoms: BTreeSet<&GroundAtom> =
            all.filter(|atom| atom.args.iter().all(|arg| self.shown.contains(arg))).collect();
        let items = atoms.into_iter().filter_map(|atom| {
            match state.values.get(atom).or_else(|| statics.values.get(atom)) {
                Some(value) => Some(Init::Value(atom.clone(), Decimal(value.to_string()))),
                None => (state.facts.contains(atom) || statics.facts.contains(atom))
                    .then(|| Init::Fact(atom.clone())),
            }
        });
        items.collect()
    }
}
