//! Orders each action's parameters by how much they look like its actor.
//!
//! The inference of agent types takes an action's first parameter for its subject, and gets the actions in this order.
//! The written order only decides between parameters that nothing else tells apart.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Effect, TypedName};

use super::{Actions, changed, index_in, mentions, moves};

/// What the actions show a kind of objects to be. The least is the likeliest actor.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Nature {
    Traveller,
    /// It takes loads and gives them up, is busy meanwhile, and is no load itself.
    Hand,
    Worker,
    /// A load, or something that is changed for good.
    Passive,
    Place,
}

/// The order of parameters that look alike.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Ties {
    AsWritten,
    LastFirst,
}

/// The evidence about one kind.
#[derive(Clone, Copy)]
struct Evidence {
    nature: Nature,
    /// No action tests or changes a state of it. It may be an arm that is only allowed to act, or a label.
    is_inert: bool,
    is_load: bool,
    /// How many actions have a parameter of the kind.
    actions: usize,
}

impl<'a> Actions<'a> {
    /// Each file's actions, with their parameters ordered. Where the team `has_robots` already, an inert object is no
    /// likelier an actor than a load.
    pub(super) fn ordered(&self, has_robots: bool, ties: Ties) -> Vec<Vec<Action>> {
        let mut known: BTreeMap<&Name, Evidence> = BTreeMap::new();
        let mut order = |action: &'a Action| {
            let mut params = Vec::from_iter(&action.params);
            if ties == Ties::LastFirst {
                params.reverse();
            }
            params.sort_by_cached_key(|&param| {
                let Some(&kind) = self.kinds(action, param).first() else {
                    return (Nature::Place, Reverse(0));
                };
                let it = *known.entry(kind).or_insert_with(|| self.evidence(kind));
                match it.nature {
                    Nature::Passive if !it.is_load && !moves(action, param).is_empty() => {
                        (Nature::Worker, Reverse(it.actions))
                    }
                    Nature::Worker if it.is_inert && has_robots => (Nature::Passive, Reverse(0)),
                    Nature::Passive => (Nature::Passive, Reverse(0)),
                    nature => (nature, Reverse(it.actions)),
                }
            });
            Action { params: params.into_iter().cloned().collect(), ..action.clone() }
        };
        self.by_file.iter().map(|own| own.iter().map(&mut order).collect()).collect()
    }

    fn evidence(&self, kind: &Name) -> Evidence {
        let is_changed = |(action, param)| self.involved(action).iter().any(|atom| mentions(atom, param));
        let is_hand = self.handles_loads(kind, &[]) && self.gets_busy(kind) && !self.is_handed_on(kind);
        let is_load = self.is_load(kind);
        let nature = if self.uses_of(kind).any(|(action, param)| self.travels(action, param)) {
            Nature::Traveller
        } else if is_hand && !self.is_place(kind) {
            Nature::Hand
        } else if self.is_place(kind) || self.uses_of(kind).any(|(action, param)| self.is_way(action, param))
        {
            Nature::Place
        } else if is_load || self.is_worked_on(kind) {
            Nature::Passive
        } else {
            Nature::Worker
        };
        let actions = self.all().filter(|action| self.has(action, std::slice::from_ref(kind))).count();
        Evidence { nature, is_inert: !self.uses_of(kind).any(is_changed), is_load, actions }
    }

    /// Whether objects of a kind are handed on. So is a robot that boards a lift, but it takes part in every action and
    /// is sometimes busy.
    pub(super) fn is_load(&self, kind: &Name) -> bool {
        let is_everywhere = self.all().all(|action| self.has(action, std::slice::from_ref(kind)));
        self.is_handed_on(kind) && !(is_everywhere && self.gets_busy(kind))
    }

    fn is_handed_on(&self, kind: &Name) -> bool {
        self.uses_of(kind).any(|(action, param)| !hand_overs(action, param).is_empty())
    }

    fn gets_busy(&self, kind: &Name) -> bool {
        self.uses_of(kind)
            .any(|(action, param)| changed(action).any(|it| it.args.len() == 1 && mentions(it, param)))
    }

    /// Whether objects of a kind both take loads and give them up, without any of the `robots`.
    pub(super) fn handles_loads(&self, kind: &Name, robots: &[Name]) -> bool {
        let (mut takes, mut gives) = (false, false);
        for (action, holder) in self.uses_of(kind).filter(|(action, _)| !self.has(action, robots)) {
            for (old, new) in
                action.params.iter().filter(|it| *it != holder).flat_map(|load| hand_overs(action, load))
            {
                takes |= mentions(new, holder) && !mentions(old, holder);
                gives |= mentions(old, holder) && !mentions(new, holder);
            }
        }
        takes && gives
    }

    /// Whether the parameter moves by itself. A coordinate or a heading that stays in this action changes in another.
    pub(super) fn travels(&self, action: &'a Action, param: &TypedName) -> bool {
        let Some(position) = moves(action, param).first().copied() else { return false };
        let changes = |at: usize| {
            let all = self.all().flat_map(|other| other.params.iter().map(move |it| moves(other, it)));
            all.into_iter().any(|facts| {
                facts.chunks(2).any(|pair| {
                    pair[0].predicate == position.predicate && pair[0].args[at] != pair[1].args[at]
                })
            })
        };
        self.moves_alone(action, param)
            && self.bystanders(action, param).is_empty()
            && index_in(position, param).is_some_and(|at| !changes(at))
    }
}

/// The relations of a parameter that the action gives up for others, as from a shelf to a gripper.
pub(super) fn hand_overs<'a>(action: &'a Action, param: &TypedName) -> Vec<(&'a Atom, &'a Atom)> {
    let is_relation = |atom: &Atom| atom.args.len() > 1 && mentions(atom, param);
    let effects = action.effect.leaves();
    let pairs = effects.iter().flat_map(|old| effects.iter().map(move |new| (*old, *new)));
    let changes = pairs.filter_map(|pair| match pair {
        (Effect::Delete(old), Effect::Add(new)) => Some((old, new)),
        _ => None,
    });
    changes
        .filter(|(old, new)| old.predicate != new.predicate && is_relation(old) && is_relation(new))
        .collect()
}
