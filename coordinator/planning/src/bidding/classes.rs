//! Robots that are interchangeable but for where they are, and what one robot's bid says about the others.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::fluents;
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, Literal, WorldState};
use lamma_structure::{Transitions, anonymous};

use crate::operations::{robot, world};
use crate::plan::access::{Resource, accesses, read};
use crate::plan::draft::Draft;
use crate::plan::model::Model;

/// With more classes than this, those with the same actions share their distances.
const MOST_GRAPHS: usize = 16;

/// The facts and numbers about one robot, anonymous and sorted.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Own {
    pub facts: Vec<GroundAtom>,
    pub numbers: Vec<(GroundAtom, u64)>,
}

/// What a state says about each member.
pub(crate) fn own_states(model: &Model, state: &WorldState) -> Vec<Own> {
    let mut all = vec![Own::default(); model.team.members.len()];
    for fact in &state.facts {
        model.members_in(&fact.args).for_each(|m| all[m].facts.push(anonymous(fact, model.name(m))));
    }
    for (function, value) in &state.values {
        for m in model.members_in(&function.args) {
            all[m].numbers.push((anonymous(function, model.name(m)), value.to_bits()));
        }
    }
    all.iter_mut().for_each(|own| own.facts.sort());
    all
}

fn own_facts(state: &WorldState, robot: &Name) -> Vec<GroundAtom> {
    let own = state.facts.iter().filter(|fact| fact.args.contains(robot));
    own.map(|fact| anonymous(fact, robot)).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Equal items get equal numbers, from 0 in order of appearance.
pub(crate) fn numbered<T: Ord>(items: impl IntoIterator<Item = T>) -> Vec<usize> {
    let mut numbers = BTreeMap::new();
    let number = |item| {
        let next = numbers.len();
        *numbers.entry(item).or_insert(next)
    };
    items.into_iter().map(number).collect()
}

/// For each member a number, equal for those with the same actions.
pub(crate) fn kinds(model: &Model) -> Vec<usize> {
    numbered(model.team.members.iter().map(|m| m.domain.actions.iter().map(|a| &a.name).collect::<Vec<_>>()))
}

/// All by member.
pub(crate) struct Classes {
    /// Equal for robots with the same actions.
    pub kind: Vec<usize>,
    /// Equal for robots of a kind with the same traits, in the same connected region.
    pub class: Vec<usize>,
    /// What the robot cannot change about itself.
    traits: Vec<Own>,
    graph: Vec<usize>,
    graphs: Vec<Transitions>,
}

/// A bid as an estimate of what the same job takes other robots, or the same robot later.
#[derive(Clone, Debug)]
pub(crate) struct Profile {
    pub bidder: usize,
    /// What holds of the robot where the job proper begins, and after it.
    entry: Vec<GroundAtom>,
    pub exit: Vec<GroundAtom>,
    /// The time beyond the way to the entry.
    core: f64,
    /// What the whole bid costs under the metric.
    pub cost: f64,
    actions: BTreeSet<Name>,
    /// The static facts about the robot that it relies on.
    needs: Vec<Literal>,
    /// The first time at which a timed literal takes away something that it needs.
    pub deadline: f64,
}

impl Classes {
    pub fn new(model: &Model) -> Self {
        let members = &model.team.members;
        let kind = kinds(model);
        let (mut traits, own) = (own_states(model, &model.statics), own_states(model, &model.start));
        let mut changed = BTreeMap::new();
        for (m, traits) in traits.iter_mut().enumerate() {
            let changed = changed.entry(kind[m]).or_insert_with(|| fluents(&members[m].domain.actions));
            traits
                .facts
                .extend(own[m].facts.iter().filter(|fact| !changed.contains(&fact.predicate)).cloned());
            traits.facts.sort();
        }
        let alike = numbered(kind.iter().zip(&traits));
        let shared = alike.contains(&MOST_GRAPHS);
        let graph = if shared { kind.clone() } else { alike.clone() };
        let world = world(model, &model.start);
        let mut graphs = Vec::new();
        for (member, &number) in graph.iter().enumerate() {
            if number == graphs.len() {
                graphs.push(Transitions::of(&world, &robot(model, member), shared));
            }
        }
        let class = numbered((0..members.len()).map(|m| (alike[m], graphs[graph[m]].regions(&own[m].facts))));
        Classes { kind, class, traits, graph, graphs }
    }

    /// The profile of a bid that starts in `state`. Its job proper begins with the first step, other than a move, that
    /// handles an object of the first of the `subjects` that any step handles.
    pub(crate) fn profile(
        &mut self,
        model: &Model,
        state: &WorldState,
        bidder: usize,
        bid: &Draft,
        subjects: [&BTreeSet<Name>; 2],
    ) -> Profile {
        let robot = model.name(bidder);
        let works = |act: &GroundAct| !model.is_move(act);
        let handles = |objects: &BTreeSet<Name>| {
            bid.acts().position(|act| works(act) && act.args[1..].iter().any(|arg| objects.contains(arg)))
        };
        let first = subjects.into_iter().find_map(handles).or_else(|| bid.acts().position(works));
        let first = first.unwrap_or(bid.steps.len().saturating_sub(1));
        let (mut entry, mut needs, mut deadline) = (Vec::new(), Vec::new(), f64::INFINITY);
        let mut now = state.clone();
        for (at, step) in bid.steps.iter().enumerate() {
            for resource in read(&accesses::<GroundAtom>(model, &now, step)) {
                let Resource::Atom(fact) = resource else { continue };
                if at == first && fact.args.contains(robot) && now.facts.contains(fact) {
                    entry.push(anonymous(fact, robot));
                }
                let ending =
                    model.timing.literals.iter().filter(|literal| !literal.holds && literal.atom == *fact);
                deadline = ending.map(|literal| literal.time).fold(deadline, f64::min);
            }
            if works(&step.action.act) {
                needs.extend(static_needs(model, step));
            }
            let _ = model.interpreter.apply(&mut now, &step.action);
        }
        let mut way = self.graphs[self.graph[bidder]].between(&own_facts(state, robot), &entry);
        if way.is_infinite() {
            // The graph has missed how the bidder gets there, so it cannot tell for others either.
            (entry, way) = (Vec::new(), 0.0);
        }
        let core = (bid.work() - way).max(bid.durations[first..].iter().sum());
        let actions = bid.acts().map(|act| act.action.clone()).collect();
        Profile {
            bidder,
            entry,
            exit: own_facts(&bid.state, robot),
            core,
            cost: bid.cost,
            actions,
            needs,
            deadline,
        }
    }

    /// Whether the member has the skills and traits that the bid relies on.
    pub(crate) fn suits(&self, model: &Model, profile: &Profile, member: usize) -> bool {
        let has = |need: &Literal| self.traits[member].facts.binary_search(&need.atom).is_ok() == need.holds;
        profile.needs.iter().all(has)
            && profile.actions.iter().all(|action| model.team.members[member].can(action))
    }

    /// Whether speed, payload and other static numbers are the same.
    pub(crate) fn same_numbers(&self, a: usize, b: usize) -> bool {
        self.traits[a].numbers == self.traits[b].numbers
    }

    /// How long the job takes a robot of which these facts hold.
    pub(crate) fn estimate(&mut self, profile: &Profile, own: &[GroundAtom]) -> f64 {
        self.graphs[self.graph[profile.bidder]].between(own, &profile.entry) + profile.core
    }
}

/// The static facts about its actor that a step cannot do without.
fn static_needs(model: &Model, step: &TeamStep) -> Vec<Literal> {
    use lamma_planner::GroundCondition as C;
    fn needs(model: &Model, robot: &Name, condition: &C) -> Option<Vec<Literal>> {
        match condition {
            C::And(parts) => {
                Some(parts.iter().map(|p| needs(model, robot, p)).collect::<Option<Vec<_>>>()?.concat())
            }
            C::Or(parts) => parts.iter().filter_map(|part| needs(model, robot, part)).min_by_key(Vec::len),
            C::Literal(Literal { atom, holds }) if !model.changing.contains(&atom.predicate) => {
                let own = atom
                    .args
                    .contains(robot)
                    .then(|| Literal { atom: anonymous(atom, robot), holds: *holds });
                (model.statics.facts.contains(atom) == *holds).then(|| Vec::from_iter(own))
            }
            C::Literal(_) | C::Compare(..) => Some(Vec::new()),
        }
    }
    let unfolded = model.interpreter.instantiate(&step.action.act).ok();
    unfolded.and_then(|action| needs(model, model.name(step.agent), &action.precondition)).unwrap_or_default()
}
