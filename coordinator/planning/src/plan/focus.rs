//! Which objects a call for bids mentions.
//!
//! To deliver one tote a robot need not hear of the other thousand, and its grounding stays small. Leaving objects out
//! is a guess: every bid is checked on the whole state, and a lot without a bid is offered again with all of them.
//!
//! A *lot* is one job's part of the goal. A *sort* is the objects of one type (without types, those with the same
//! static predicates), and a *thing* is an object that is neither a place nor a robot.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::{atoms, objects_in};
use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Decimal, GroundAtom, Init, Problem, Term};
use lamma_planner::WorldState;
use lamma_structure::fillers;

use crate::plan::model::Model;

/// Objects of a sort are left out only if there are more than so many. An object with more neighbours than this, such
/// as a colour, does not relate them to each other.
const FEW: usize = 6;

pub struct Focus {
    /// The objects that may be left out, each with the number of its sort.
    optional: BTreeMap<Name, usize>,
    /// Objects that robots move among.
    places: BTreeSet<Name>,
    /// Objects that share a static fact.
    links: BTreeMap<Name, BTreeSet<Name>>,
    /// Robots that the domain names, and by action those that can be a further parameter.
    named: BTreeSet<usize>,
    partners: BTreeMap<Name, BTreeSet<usize>>,
    /// A bid has failed because of robots that its call did not mention: from then on calls mention all.
    pub all_robots: bool,
}

impl Focus {
    pub fn new(model: &Model) -> Self {
        let domain = &model.team.domain;
        let sorts = sorts(model);
        let landmarks = landmarks(model);
        let named = objects_in(domain);
        let (places, things): (Vec<_>, Vec<_>) =
            sorts.iter().partition(|sort| sort.iter().any(|o| landmarks.contains(o)));
        let numerous = things.into_iter().filter(|sort| sort.len() > FEW).enumerate();
        let optional = numerous.flat_map(|(at, sort)| sort.iter().map(move |object| (object.clone(), at)));
        let partners = domain.actions.iter().map(|action| {
            let objects: Vec<Name> =
                action.params.iter().skip(1).flat_map(|p| fillers(&model.interpreter, p)).collect();
            (action.name.clone(), model.members_in(&objects).collect())
        });
        let mut focus = Focus {
            optional: optional.filter(|(object, _)| !model.named.contains(object)).collect(),
            places: places.into_iter().flatten().cloned().collect(),
            links: BTreeMap::new(),
            named: model.members_in(&named).collect(),
            partners: partners.collect(),
            all_robots: false,
        };
        focus.links = focus.links_in(model, &model.statics);
        focus
    }

    fn links_in(&self, model: &Model, state: &WorldState) -> BTreeMap<Name, BTreeSet<Name>> {
        let mut links: BTreeMap<Name, BTreeSet<Name>> = BTreeMap::new();
        for fact in state.facts.iter().filter(|fact| fact.args.len() > 1) {
            let things: Vec<&Name> = fact.args.iter().filter(|arg| self.is_thing(model, arg)).collect();
            for thing in things.iter().filter(|_| things.len() > 1) {
                links.entry((*thing).clone()).or_default().extend(things.iter().copied().cloned());
            }
        }
        links
    }

    fn is_thing(&self, model: &Model, object: &Name) -> bool {
        !self.places.contains(object) && model.member(object).is_none()
    }

    /// Those of the objects that are neither places nor robots, and what facts tie to them: a stack, a kit of parts.
    pub fn related(&self, model: &Model, state: &WorldState, objects: &BTreeSet<Name>) -> BTreeSet<Name> {
        let mut open: Vec<&Name> = objects.iter().filter(|object| self.is_thing(model, object)).collect();
        let mut related = BTreeSet::new();
        while let Some(object) = open.pop() {
            if related.insert(object.clone()) {
                let facts = state.facts.iter().filter(|fact| fact.args.contains(object));
                let near = facts.flat_map(|fact| &fact.args).filter(|arg| self.is_thing(model, arg));
                let near: BTreeSet<&Name> =
                    near.chain(self.links.get(object).into_iter().flatten()).collect();
                if near.len() <= FEW {
                    open.extend(near);
                }
            }
        }
        related
    }

    /// The objects that seem not to matter to these robots for a goal about `objects`.
    pub(crate) fn unrelated(
        &self,
        model: &Model,
        state: &WorldState,
        objects: &BTreeSet<Name>,
        robots: &[usize],
    ) -> BTreeSet<&Name> {
        if self.optional.is_empty() {
            return BTreeSet::new();
        }
        let mut shown = self.related(model, state, objects);
        let sorts: BTreeSet<&usize> = shown.iter().filter_map(|object| self.optional.get(object)).collect();
        let names: Vec<&Name> = robots.iter().map(|&robot| model.name(robot)).collect();
        let carried = state.facts.iter().filter(|fact| fact.args.iter().any(|arg| names.contains(&arg)));
        shown.extend(carried.flat_map(|fact| fact.args.iter().cloned()));
        let hidden =
            self.optional.iter().filter(|(object, sort)| sorts.contains(sort) && !shown.contains(*object));
        hidden.map(|(object, _)| object).collect()
    }

    /// The robots that seem not to matter to these for a goal about `objects`.
    pub(crate) fn bystanders<'m>(
        &self,
        model: &'m Model,
        objects: &BTreeSet<Name>,
        robots: &[usize],
    ) -> Vec<&'m Name> {
        let mut shown = vec![self.all_robots; model.team.members.len()];
        let used = |action: &Name| robots.iter().any(|&robot| model.team.members[robot].can(action));
        let partners =
            self.partners.iter().filter(|(action, _)| used(action)).flat_map(|(_, partners)| partners);
        for robot in partners.chain(robots).chain(&self.named).copied().chain(model.members_in(objects)) {
            shown[robot] = true;
        }
        (0..shown.len()).filter(|&robot| !shown[robot]).map(|robot| model.name(robot)).collect()
    }
}

/// The problem of reaching a goal from a state, without the hidden objects and all facts about them.
pub fn problem(model: &Model, state: &WorldState, goal: &Condition, hidden: &BTreeSet<&Name>) -> Problem {
    let shown = |atom: &GroundAtom| !atom.args.iter().any(|arg| hidden.contains(arg));
    let facts = model.statics.facts.union(&state.facts).filter(|fact| shown(fact));
    let changed = state.values.iter().filter(|(function, _)| model.changing.contains(&function.predicate));
    let values = model.statics.values.iter().chain(changed).filter(|(function, _)| shown(function));
    let values = values.map(|(function, value)| Init::Value(function.clone(), Decimal(value.to_string())));
    Problem {
        name: Name::new("lot"),
        domain: model.team.domain.name.clone(),
        objects: model.team.objects.iter().filter(|object| !hidden.contains(&object.name)).cloned().collect(),
        init: facts.cloned().map(Init::Fact).chain(values).collect(),
        goal: goal.clone(),
        metric: None,
    }
}

/// The objects other than robots, by type, or in untyped PDDL by their static predicates of one argument.
fn sorts(model: &Model) -> Vec<Vec<Name>> {
    let mut unary: BTreeMap<&Name, Vec<Name>> = BTreeMap::new();
    for fact in model.statics.facts.iter().filter(|fact| fact.args.len() == 1) {
        unary.entry(&fact.args[0]).or_default().push(fact.predicate.clone());
    }
    let mut sorts: BTreeMap<&[Name], Vec<Name>> = BTreeMap::new();
    for object in model.team.objects.iter().filter(|object| model.member(&object.name).is_none()) {
        let untyped = object.types.iter().all(|name| name == "object");
        let sort = unary.get(&object.name).filter(|_| untyped).unwrap_or(&object.types);
        sorts.entry(sort).or_default().push(object.name.clone());
    }
    sorts.into_values().collect()
}

/// Objects that robots can move to or that stand for their states, and those that the map names.
fn landmarks(model: &Model) -> BTreeSet<Name> {
    let mut objects = BTreeSet::new();
    let (mut map, mut positions) = (BTreeSet::new(), BTreeSet::new());
    for action in model.team.domain.actions.iter().filter(|it| !model.roles.switches(&it.name).is_empty()) {
        map.extend(
            atoms(&action.precondition).filter(|atom| atom.args.len() > 1).map(|atom| &atom.predicate),
        );
        for to in model.roles.switches(&action.name) {
            positions.insert(&to.predicate);
            let params =
                action.params.iter().skip(1).filter(|p| to.args.contains(&Term::Variable(p.name.clone())));
            let typed = params.filter(|param| param.types.iter().any(|name| name != "object"));
            objects.extend(typed.flat_map(|param| fillers(&model.interpreter, param)));
        }
    }
    let of_robot = |fact: &GroundAtom| model.members_in(&fact.args).next().is_some();
    let map = model.statics.facts.iter().filter(|fact| map.contains(&fact.predicate) && !of_robot(fact));
    let positions =
        model.start.facts.iter().filter(|fact| positions.contains(&fact.predicate) && of_robot(fact));
    objects.extend(map.chain(positions).flat_map(|fact| fact.args.iter().cloned()));
    objects
}
