//! What the scheduler and the dispatcher know of a world before any robot bids: its recognised structure, and queries
//! about robots, places and goals in terms of that structure.
//!
//! A *member* is an index into the whole team, and a `RobotId` numbers only the available robots. A *lot* is one job's
//! part of the goal. An *act* is an action's name with its arguments, the actor first. *Work* is any action that is no
//! move, turn, refill or preparation of a move.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use lamma_bidding::schema::{atoms, objects_in};
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition, Effect, GroundAtom};
use lamma_planner::{GroundAct, GroundAction, GroundCondition, Literal, WorldState};
use lamma_schedule::Worth;
use lamma_structure::{
    Clock, JobId, Map, Place, Robot, RobotId, Structure, Time, Windows, World, anonymous, requirements,
    symbols,
};

use super::survey::Survey;
use super::tooling::Tooling;
use super::unfit::Unfit;
use crate::plan::lots::Lot;
use crate::plan::model::Model;
use crate::plan::prerequisites::Wait;
use crate::plan::request::{Delay, KeptStep, Request};
use crate::plan::running::occupying;

/// The structure of a world in one state. Robots are the available members, in traffic in the order of their places.
pub(crate) struct Analysis<'a> {
    pub model: &'a Model,
    pub world: World<'a>,
    structure: Structure,
    /// For each robot, its number in the team.
    pub members: Vec<usize>,
    /// Those of them that can move. Computed on demand.
    mobile: OnceLock<Arc<BTreeSet<usize>>>,
    /// By member.
    pub delays: &'a BTreeMap<usize, Delay>,
    /// The last plan's steps, from whose routes the router starts.
    pub routed: &'a [KeptStep],
    /// Goals arrive over time, and so the jobs that are kept may make room for new ones.
    pub has_arrivals: bool,
    /// By robot.
    running: Vec<Option<(&'a GroundAct, Time)>>,
    robots: BTreeMap<Name, RobotId>,
    /// The objects that name places.
    pub places: BTreeSet<Name>,
    /// Objects that belong to one robot, such as its slots or grippers.
    owners: BTreeMap<Name, usize>,
    /// The predicates and functions that work and goals read.
    pub relevant: BTreeSet<Name>,
    /// The actions that bids leave to the coordinator.
    pub omitted: Vec<Name>,
    /// Under hidden state: how much of what is sought can be expected at each place.
    pub finds: BTreeMap<Place, f64>,
    /// Under hidden state: the graphs and numbers of the edges that may turn out to be closed.
    pub doubtful_edges: BTreeSet<(usize, usize)>,
    /// Discoveries move jobs, so those that are kept may change their robots.
    pub has_hidden_state: bool,
    /// What the lots ask of the robots' postures in the end.
    pub final_postures: Vec<Literal>,
    /// Whether the jobs form a project: each bid covers only its own job, and the scheduler plans the order, the crews and
    /// the set-ups in `tooling`.
    pub is_project: bool,
    pub tooling: Tooling<'a>,
}

pub fn conjuncts(condition: &GroundCondition) -> Vec<&GroundCondition> {
    match condition {
        GroundCondition::And(parts) => parts.iter().flat_map(conjuncts).collect(),
        other => vec![other],
    }
}

/// Robots, ascending.
pub(crate) type Eligible = Arc<[RobotId]>;

/// A lot without the final places and postures of robots.
#[derive(Clone)]
pub(crate) struct Goal {
    pub lot: Lot,
    /// Its objects other than places and robots.
    pub things: BTreeSet<Name>,
    /// The robots that may work on it.
    pub eligible: Eligible,
    /// The action that adds its facts, if only one does, for a message.
    pub action: Option<Name>,
    /// In a project: the jobs that end before it starts, and their literals, which its bidders take as given.
    pub after: Vec<JobId>,
    pub given: BTreeSet<Literal>,
    /// The steps without a robot that lie between those jobs and this one. Their effects are among the given literals.
    pub waits: Vec<Wait>,
    pub worth: Worth,
    /// Whether it is known to be too late, so that nobody bids for it.
    pub is_given_up: bool,
}

/// A model's world in one state, still without robots.
pub(crate) fn world<'a>(model: &'a Model, state: &'a WorldState) -> World<'a> {
    World {
        domain: &model.team.domain,
        timing: &model.timing,
        objects: &model.team.objects,
        interpreter: &model.interpreter,
        statics: model.statics(),
        state,
        robots: Vec::new(),
        paces: BTreeMap::new(),
        clock: Clock::default(),
    }
}

/// A member of the team as a robot of its world.
pub(crate) fn robot(model: &Model, member: usize) -> Robot {
    let actions = &model.team.members[member].domain.actions;
    Robot {
        name: model.name(member).clone(),
        skills: actions.iter().map(|action| action.name.clone()).collect(),
    }
}

/// The structure of a world, and the member that each of its robots is.
fn recognise(request: &Request, model: &Model, world: &World<'_>) -> Result<(Structure, Vec<usize>), Unfit> {
    let windows = Windows::new(&model.timing, &request.state, request.now, world.clock);
    let mut structure =
        request.recogniser.structure_of(world, windows, &model.objective).map_err(Unfit::World)?;
    let map = &mut structure.map;
    let mut order = Vec::from_iter(RobotId::all(request.available.len()));
    if map.has_traffic() {
        // Robots are ordered by their start places, so that their names do not decide ties.
        order.sort_by_key(|&robot| map.starts[robot]);
    }
    map.reorder_robots(&order);
    Ok((structure, order.into_iter().map(|robot| request.available[robot]).collect()))
}

impl Goal {
    /// One that waits for no other.
    pub fn new(lot: Lot, things: BTreeSet<Name>, eligible: Eligible, action: Option<Name>) -> Self {
        Goal {
            lot,
            things,
            eligible,
            action,
            after: Vec::new(),
            given: BTreeSet::new(),
            waits: Vec::new(),
            worth: Worth::default(),
            is_given_up: false,
        }
    }

    /// In PDDL and with its action, for a message.
    pub fn text(&self) -> String {
        let by = self
            .action
            .as_ref()
            .map(|it| format!(" by `{}`", lamma_structure::written(it)))
            .unwrap_or_default();
        match self.lot.goal.conjuncts()[..] {
            [only] => format!("{only}{by}"),
            _ => format!("{}{by}", self.lot.goal),
        }
    }

    /// Whether static facts alone rule it out. Grounding has then made a part of it the empty disjunction.
    pub(crate) fn is_statically_false(&self) -> bool {
        let conjuncts = self.lot.goal.conjuncts();
        conjuncts.into_iter().any(|part| matches!(part, Condition::Or(options) if options.is_empty()))
    }
}

impl Analysis<'_> {
    pub(crate) fn into_map(self) -> Map {
        self.structure.map
    }

    /// The part of this analysis that later requests with the same robots and prohibitions can reuse.
    pub(crate) fn survey(&self, request: &Request) -> Survey {
        let robots = self.all_robots().map(|robot| (self.members[robot], self.name(robot).clone()));
        Survey::new(self.structure.clone(), robots.collect(), self.model, &request.bans)
    }
}

impl std::ops::Deref for Analysis<'_> {
    type Target = Structure;

    fn deref(&self) -> &Structure {
        &self.structure
    }
}

impl<'a> Analysis<'a> {
    pub fn new(
        request: &'a Request,
        model: &'a Model,
        state: &'a WorldState,
        lots: &[Lot],
    ) -> Result<Self, Unfit> {
        Analysis::with_survey(request, model, state, lots, None)
    }

    /// As [`Analysis::new`], but takes the structure from the survey, if one is given, instead of recognising it again.
    pub(crate) fn with_survey(
        request: &'a Request,
        model: &'a Model,
        state: &'a WorldState,
        lots: &[Lot],
        survey: Option<&Survey>,
    ) -> Result<Self, Unfit> {
        let team = &*model.team;
        let members = &request.available[..];
        if team.travel.is_some() {
            return Err(Unfit::TravelTable);
        }
        let robot = |&member: &usize| robot(model, member);
        let pace = |(&member, delay): (&usize, &Delay)| (model.name(member).clone(), delay.pace);
        let due =
            Vec::from_iter(crate::mission::bans::deadlines(&request.bans).into_iter().map(|(time, _)| time));
        let mut world = World {
            robots: members.iter().map(robot).collect(),
            paces: request.delays.iter().filter(|(_, delay)| delay.pace > 1.0).map(pace).collect(),
            clock: Clock::of(&team.domain, &model.timing, &request.state, &due),
            ..world(model, state)
        };
        let (structure, members) = match survey {
            Some(survey) => survey.in_state(state),
            None => recognise(request, model, &world)?,
        };
        let map = &structure.map;
        world.clock = map.clock;
        world.robots = members.iter().map(robot).collect();
        let running = |member: &usize| {
            let overdue = request.delays.get(member).and_then(|delay| delay.overdue.as_ref());
            let steps = occupying(model, *member).chain(overdue.map(|step| (&step.act, step.left)));
            let (act, left) = steps.max_by(|a, b| a.1.total_cmp(&b.1))?;
            (left > 0.0 || overdue.is_some()).then(|| (act, map.clock.ticks(left).max(1)))
        };
        let mut analysis = Analysis {
            running: members.iter().map(running).collect(),
            robots: RobotId::each(&world.robots).map(|(at, robot)| (robot.name.clone(), at)).collect(),
            places: map.all_places().flat_map(|place| map.objects(place)).cloned().collect(),
            owners: BTreeMap::new(),
            mobile: OnceLock::new(),
            relevant: model.premises.clone(),
            omitted: Vec::new(),
            finds: super::searching::expected_finds(request, model, map),
            doubtful_edges: super::searching::doubtful_edges(request, model, map),
            has_hidden_state: request.uncertainty.is_some(),
            final_postures: (lots.iter().flat_map(|lot| requirements(&lot.ground)))
                .filter(|literal| map.roles.postures.has(&literal.atom.predicate))
                .cloned()
                .collect(),
            model,
            world,
            structure,
            members,
            delays: &request.delays,
            routed: &request.routed,
            has_arrivals: !request.arrived.is_empty(),
            is_project: false,
            tooling: Tooling::default(),
        };
        analysis.find_relevant(lots);
        analysis.find_owners(lots);
        Ok(analysis)
    }

    fn find_relevant(&mut self, lots: &[Lot]) {
        let roles = &self.structure.map.roles;
        let actions = &self.world.domain.actions;
        for leaf in lots.iter().flat_map(|lot| lot.goal.leaves()) {
            self.relevant.extend(atoms(leaf).map(|atom| atom.predicate.clone()));
            if let Condition::Compare(_, left, right) = leaf {
                self.relevant.extend(
                    [left, right].iter().flat_map(|side| side.functions()).map(|f| f.function.clone()),
                );
            }
        }
        let (work, others): (Vec<_>, Vec<_>) = actions.iter().partition(|action| roles.is_work(&action.name));
        for action in work.into_iter().chain(others) {
            // Opening a door is work too where a goal or other work needs it open.
            let serves = |effect: &&Effect| match effect {
                Effect::Add(atom) | Effect::Delete(atom) => self.relevant.contains(&atom.predicate),
                Effect::Assign(_, term, _) => {
                    roles.postures.has(&term.function) && self.relevant.contains(&term.function)
                }
                _ => false,
            };
            let may_serve = [&roles.enablers, &roles.postures.turns, &roles.docking.actions]
                .iter()
                .any(|actions| actions.contains(&action.name))
                || roles.refills.contains(&action.name) && sets_flag(action);
            if roles.is_work(&action.name) && !is_quantified(action)
                || may_serve && action.effect.leaves().iter().any(serves)
            {
                let conditions =
                    action.effect.conditions().into_iter().flat_map(atoms).map(|atom| &atom.predicate);
                self.relevant.extend(symbols(action).into_iter().chain(conditions).cloned());
            } else {
                self.omitted.push(action.name.clone());
            }
        }
    }

    fn find_owners(&mut self, lots: &[Lot]) {
        let mut owners: BTreeMap<&Name, BTreeSet<usize>> = BTreeMap::new();
        for fact in self.model.statics.facts.iter().filter(|fact| fact.args.len() == 2) {
            for (owner, object) in [(0, 1), (1, 0)].map(|(a, b)| (&fact.args[a], &fact.args[b])) {
                if let Some(member) = self.model.member(owner).filter(|_| self.is_thing(object)) {
                    owners.entry(object).or_default().insert(member);
                }
            }
        }
        // The object of an earlier job may be in no lot, and `by` may give it to one robot.
        let order =
            self.model.statics.facts.iter().filter(|it| self.world.domain.relations.has(&it.predicate));
        for object in lots.iter().flat_map(|lot| &lot.objects).chain(order.flat_map(|fact| &fact.args)) {
            owners.remove(object);
        }
        let sole = owners.into_iter().filter(|(_, members)| members.len() == 1);
        self.owners =
            sole.filter_map(|(object, members)| Some((object.clone(), *members.first()?))).collect();
    }

    /// The reason for the first of these actions that fits no recognised pattern.
    pub(crate) fn unfit_among<'n>(&self, mut actions: impl Iterator<Item = &'n Name>) -> Option<Unfit> {
        let unfit = |action: &Name| self.map.roles.unfit.iter().find(|unfit| unfit.action() == action);
        actions.find_map(unfit).cloned().map(Unfit::Action)
    }

    /// Whether a step is left to whoever finds the routes, although a bid may need it to do its work.
    pub(crate) fn is_turn(&self, act: &GroundAct) -> bool {
        self.map.roles.postures.turns.contains(&act.action)
    }

    /// Whether a step of a bid is no part of its job, since it depends on the robot's other jobs.
    pub(crate) fn is_on_the_way(&self, act: &GroundAct) -> bool {
        self.is_turn(act) || self.tooling.is_setup(&act.action)
    }

    /// Whether a lot asks for a robot's posture, which no job brings about.
    pub(crate) fn asks_posture(&self, lot: &Lot) -> bool {
        requirements(&lot.ground).iter().any(|literal| self.map.roles.postures.has(&literal.atom.predicate))
    }

    /// All robots, ascending.
    pub(crate) fn all_robots(&self) -> impl Iterator<Item = RobotId> + use<> {
        RobotId::all(self.members.len())
    }

    /// The robot that a member is, if it is available.
    pub(crate) fn robot_of(&self, member: usize) -> Option<RobotId> {
        self.robot(self.model.team.members.get(member).map(|member| &member.name)?)
    }

    /// The members that these robots are.
    pub(crate) fn members_of(&self, robots: impl IntoIterator<Item = RobotId>) -> Arc<BTreeSet<usize>> {
        Arc::new(robots.into_iter().map(|robot| self.members[robot]).collect())
    }

    /// The members among these robots that can move. The set for the whole team is made only once.
    pub(crate) fn mobile_members(&self, robots: &Eligible) -> Arc<BTreeSet<usize>> {
        let mobile = || self.members_of(robots.iter().copied().filter(|&robot| self.map.is_mobile(robot)));
        if robots.len() == self.members.len() { self.mobile.get_or_init(mobile).clone() } else { mobile() }
    }

    pub fn name(&self, robot: RobotId) -> &Name {
        &self.world.robots[robot].name
    }

    pub fn robot(&self, name: &Name) -> Option<RobotId> {
        self.robots.get(name).copied()
    }

    /// A robot's step that still runs, and the ticks for which it is expected to.
    pub fn running(&self, robot: RobotId) -> Option<(&GroundAct, Time)> {
        self.running[robot]
    }

    /// When a robot that is `ready` then has ended its running step, and its shift has begun.
    pub(crate) fn first_start(&self, robot: RobotId, ready: Time) -> Time {
        let gap = if self.model.running.is_empty() { 0 } else { self.gap() };
        let busy = self.running(robot).map_or(0, |(_, left)| left);
        ready.max(self.map.shifts[robot].from).max(busy + gap)
    }

    /// The ticks between two steps that depend on each other.
    pub(crate) fn gap(&self) -> Time {
        Time::from(!self.model.timing.is_empty())
    }

    /// Whether an object is neither a place nor a member of the team.
    pub(crate) fn is_thing(&self, object: &Name) -> bool {
        !self.places.contains(object) && self.model.member(object).is_none()
    }

    /// Whether a robot that moves is also a place for other robots, as a truck is. Lifts are known as vehicles instead.
    pub(crate) fn has_moving_places(&self) -> bool {
        let is_place = |robot| self.places.contains(self.name(robot)) && self.map.is_mobile(robot);
        self.map.vehicles.is_empty() && self.all_robots().any(is_place)
    }

    /// The member that an object is, or belongs to.
    pub(crate) fn owner(&self, object: &Name) -> Option<usize> {
        self.model.member(object).or_else(|| self.owners.get(object).copied())
    }

    /// Whether a fact or number is about this robot or what belongs to it.
    pub(crate) fn is_own(&self, atom: &GroundAtom, robot: RobotId) -> bool {
        atom.args.iter().any(|arg| self.owner(arg) == Some(self.members[robot]))
    }

    /// Whether a fact or number is about no robot.
    pub(crate) fn is_shared(&self, atom: &GroundAtom) -> bool {
        atom.args.iter().all(|arg| self.owner(arg).is_none())
    }

    /// The robot that a fact locates, if it is one that moves.
    pub(crate) fn traveller(&self, fact: &GroundAtom) -> Option<RobotId> {
        let robot = self.robot(fact.args.get(*self.map.roles.positions.get(&fact.predicate)?)?)?;
        self.map.is_mobile(robot).then_some(robot)
    }

    /// The place among these literals that a moving robot is at.
    pub(crate) fn place_in<'l>(
        &self,
        literals: impl IntoIterator<Item = &'l Literal>,
        robot: RobotId,
    ) -> Option<Place> {
        let mut own = literals
            .into_iter()
            .filter(|literal| literal.holds && self.traveller(&literal.atom) == Some(robot));
        self.map.place_of(&own.next()?.atom, self.name(robot))
    }

    /// Where a move takes this robot.
    pub(crate) fn target_of(&self, act: &GroundAct, robot: RobotId) -> Option<Place> {
        self.place_in(self.action(act, robot)?.literal_effects().map(|(_, literal)| literal), robot)
    }

    /// The step of an act, with this robot as its actor.
    pub fn action(&self, act: &GroundAct, robot: RobotId) -> Option<GroundAction> {
        self.world.robots[robot].skills.get(&act.action)?;
        self.world.instantiate(&self.by(act, robot))
    }

    /// An act with this robot as its actor.
    pub fn by(&self, act: &GroundAct, robot: RobotId) -> GroundAct {
        let args = [self.name(robot)].into_iter().chain(act.args.iter().skip(1));
        GroundAct { action: act.action.clone(), args: args.cloned().collect() }
    }

    /// What a robot brings about for good by arriving at a place, if anything reads it.
    pub(crate) fn marks(&self, robot: RobotId, place: Place) -> Vec<Literal> {
        let graph = self.map.graph(robot);
        let roles = &self.map.roles;
        let edge = graph.incoming[place].first().map(|&edge| &graph.edges[edge]);
        let Some(action) = edge.and_then(|edge| self.action(&edge.act, robot)) else { return Vec::new() };
        let is_mark = |literal: &&Literal| {
            let GroundAtom { predicate, args } = anonymous(&literal.atom, self.name(robot));
            roles.is_monotone(&predicate)
                && self.relevant.contains(&predicate)
                && !roles.positions.contains_key(&predicate)
                && args.iter().all(|arg| self.map.places[place].args.contains(arg))
        };
        action.literal_effects().map(|(_, literal)| literal).filter(is_mark).cloned().collect()
    }

    /// The robots whose final place a lot states.
    pub(crate) fn ends<'l>(&'l self, lot: &'l Lot) -> impl Iterator<Item = (RobotId, Place)> + 'l {
        requirements(&lot.ground).into_iter().filter_map(|literal| {
            let robot = self.traveller(&literal.atom)?;
            Some((robot, self.place_in([literal], robot)?))
        })
    }

    /// A lot as a job for these members, without the robots' final places and postures. `None` if it asks for a
    /// battery's level, which all other work changes.
    pub fn goal(&self, lot: &Lot, members: &[usize]) -> Option<Goal> {
        self.goal_for(lot, self.robots_of(members))
    }

    pub(crate) fn robots_of(&self, members: &[usize]) -> Eligible {
        let robots = BTreeSet::from_iter(members.iter().filter_map(|&member| self.robot_of(member)));
        robots.into_iter().collect()
    }

    /// As [`Analysis::goal`], for these robots.
    pub(crate) fn goal_for(&self, lot: &Lot, eligible: Eligible) -> Option<Goal> {
        let is_end = |part: &&GroundCondition| {
            let GroundCondition::Literal(literal) = part else { return false };
            literal.holds && self.traveller(&literal.atom).is_some() || self.final_postures.contains(literal)
        };
        let rest = conjuncts(&lot.ground).into_iter().filter(|part| !is_end(part) && !self.is_released(part));
        let rest = rest.cloned().collect();
        let lot = Lot {
            is_implied: lot.is_implied,
            ..Lot::new(self.model, lot.subgoal, GroundCondition::And(rest))
        };
        let reads_battery = |leaf: &&Condition| match leaf {
            Condition::Compare(_, left, right) => [left, right]
                .iter()
                .flat_map(|side| side.functions())
                .any(|f| self.map.roles.batteries.contains_key(&f.function)),
            _ => false,
        };
        let things = lot.objects.iter().filter(|object| self.is_thing(object)).cloned().collect();
        let is_wanted = |effect: &&Effect| match effect {
            Effect::Add(added) => {
                lamma_structure::actions::atoms(&lot.goal).any(|it| it.predicate == added.predicate)
            }
            _ => false,
        };
        let mut adding =
            self.world.domain.actions.iter().filter(|it| it.effect.leaves().iter().any(is_wanted));
        let action = adding.next().filter(|_| adding.next().is_none()).map(|it| it.name.clone());
        (!lot.goal.leaves().iter().any(reads_battery)).then(|| Goal::new(lot, things, eligible, action))
    }

    /// Whether a part of a goal says that a robot does not carry a load, and already holds. Such a part is dropped: a
    /// job puts its load down anyway, and the part would tie the job to the robot that it names.
    fn is_released(&self, part: &GroundCondition) -> bool {
        let GroundCondition::Literal(Literal { atom, holds: false }) = part else { return false };
        !self.map.roles.load_positions.is_empty()
            && !self.is_shared(atom)
            && atom.args.iter().any(|arg| self.is_thing(arg))
            && !self.world.state.facts.contains(atom)
    }

    /// For each robot a number, equal for those that can do the same work in the same way in this state.
    pub(crate) fn groups(&self, state: &WorldState) -> Vec<usize> {
        let roles = &self.map.roles;
        let statics = &self.model.statics;
        let facts = statics.facts.iter().chain(&state.facts).filter(|fact| self.traveller(fact).is_none());
        let numbers = statics.values.iter().chain(&state.values).filter(|(function, _)| {
            !roles.batteries.contains_key(&function.predicate) && !roles.tallies.contains(&function.predicate)
        });
        let numbers =
            numbers.chain(&self.model.objective.prices).map(|(function, value)| (function, value.to_bits()));
        let mut traits = vec![Vec::new(); self.members.len()];
        for (atom, value) in facts.map(|fact| (fact, 0)).chain(numbers).filter(|(atom, _)| {
            self.relevant.contains(&atom.predicate)
                && !roles.postures.has(&atom.predicate)
                && !self.tooling.has(&atom.predicate)
        }) {
            for robot in atom.args.iter().filter_map(|arg| self.robot(arg)) {
                traits[robot].push((anonymous(atom, self.name(robot)), value));
            }
        }
        for fact in self.windows.facts() {
            for robot in fact.args.iter().filter_map(|arg| self.robot(arg)) {
                let own = anonymous(fact, self.name(robot));
                for hours in self.windows.holding(&Literal { atom: fact.clone(), holds: true }) {
                    traits[robot].extend([hours.from, hours.until].map(|time| (own.clone(), time as u64)));
                }
            }
        }
        let unique = objects_in(self.world.domain);
        let mut numbers = BTreeMap::new();
        let groups = RobotId::each(traits).map(|(robot, mut traits)| {
            traits.sort();
            let kind =
                (&self.world.robots[robot].skills, self.map.graph_of[robot], self.map.is_mobile(robot));
            let next = numbers.len();
            *numbers.entry((kind, traits, unique.get(self.name(robot)))).or_insert(next)
        });
        groups.collect()
    }
}

/// Whether an action leaves a fact behind, and does not just give back what it has taken.
fn sets_flag(action: &Action) -> bool {
    let is_new = |added| atoms(&action.precondition).all(|required| required != added);
    action.effect.leaves().into_iter().any(|effect| matches!(effect, Effect::Add(added) if is_new(added)))
}

/// Whether an action changes a whole set of facts. Its steps belong to no single job, so they are not scheduled.
fn is_quantified(action: &Action) -> bool {
    action.effect.conjuncts().iter().any(|effect| matches!(effect, Effect::Forall(..)))
}
