//! What people call the job that achieves a fact, where it is done and when it is due. All that is read from the actions that
//! achieve the fact.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{
    Action, Atom, Comparison, Condition, Decimal, Effect, GroundAtom, Metric, NumericExpr, Term,
};
use lamma_pddl::durative::DurativeAction;
use lamma_pddl::{Name, Timing};
use lamma_planner::{GroundAct, Literal, WorldState};
use lamma_roles::{Role, Roles};
use lamma_structure::actions::{effects, fluents};
use lamma_structure::{Objective, written};

use crate::mission::parts::condition_of;
use crate::team::Team;

/// The latest end of every step that achieves a fact.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Deadline {
    pub time: f64,
    /// The least duration of such a step.
    pub work: f64,
}

/// An effect by which an action adds a fact.
struct Achiever {
    action: Name,
    params: Vec<Name>,
    args: Vec<Term>,
    /// The static conditions that tie the robot's place to other parameters, each with the position of that place.
    sites: Vec<(Atom, usize)>,
    /// The conditions that only timed literals change, each with its truth, and whether it is needed until the end.
    windows: Vec<(Atom, bool, bool)>,
    /// `None` unless it is fixed by the arguments.
    duration: Option<NumericExpr>,
}

/// The effects of an action that have no condition, each with the truth that it gives its fact.
struct SureEffects {
    params: Vec<Name>,
    atoms: Vec<(Atom, bool)>,
}

pub struct JobIndex {
    /// By predicate.
    achievers: BTreeMap<Name, Vec<Achiever>>,
    /// By action.
    sure_effects: BTreeMap<Name, SureEffects>,
    /// The predicates and functions that can change.
    changing: BTreeSet<Name>,
    /// The last change of each fact that no action changes.
    last_changes: BTreeMap<GroundAtom, (f64, bool)>,
    /// By robot.
    shift_ends: BTreeMap<Name, f64>,
    roles: Roles,
}

/// The fact that a condition consists of.
pub fn only_fact(condition: &Condition) -> Option<GroundAtom> {
    let [Condition::Atom(atom)] = condition.conjuncts()[..] else { return None };
    ground(&atom.predicate, &atom.args, &BTreeMap::new())
}

/// The fact, or the negated fact, that a condition consists of.
pub fn only_literal(condition: &Condition) -> Option<Literal> {
    match condition.conjuncts()[..] {
        [Condition::Not(inner)] => Some(Literal { atom: only_fact(inner)?, holds: false }),
        _ => Some(Literal { atom: only_fact(condition)?, holds: true }),
    }
}

pub(crate) fn ground(symbol: &Name, terms: &[Term], bound: &BTreeMap<&Name, &Name>) -> Option<GroundAtom> {
    let object = |term: &Term| match term {
        Term::Constant(object) => Some(object.clone()),
        Term::Variable(variable) => bound.get(variable).copied().cloned(),
    };
    Some(GroundAtom { predicate: symbol.clone(), args: terms.iter().map(object).collect::<Option<_>>()? })
}

impl JobIndex {
    pub fn new(team: &Team, timing: &Timing) -> Self {
        let changed = fluents(&team.domain.actions);
        let mut last_changes = BTreeMap::new();
        for literal in timing.literals.iter().filter(|it| !changed.contains(&it.atom.predicate)) {
            let last = last_changes.entry(literal.atom.clone()).or_insert((literal.time, literal.holds));
            if literal.time >= last.0 {
                *last = (literal.time, literal.holds);
            }
        }
        let timed = BTreeSet::from_iter(last_changes.keys().map(|fact| &fact.predicate));
        let mut changing = changed.clone();
        changing.extend(timed.iter().map(|&predicate| predicate.clone()));
        changing.extend(team.domain.axioms.iter().map(|axiom| axiom.head.name.clone()));
        let (roles, mut sure_effects) = (Roles::of(&team.domain), BTreeMap::new());
        let mut achievers: BTreeMap<Name, Vec<Achiever>> = BTreeMap::new();
        for action in
            team.domain.actions.iter().filter(|it| team.members.iter().any(|member| member.can(&it.name)))
        {
            let durative = timing.durative.iter().find(|durative| durative.name == action.name);
            let params = Vec::from_iter(action.params.iter().map(|param| param.name.clone()));
            let mut atoms = Vec::new();
            for effect in action.effect.conjuncts() {
                match effect {
                    Effect::Add(atom) => atoms.push((atom.clone(), true)),
                    Effect::Delete(atom) => atoms.push((atom.clone(), false)),
                    _ => {}
                }
            }
            sure_effects.insert(action.name.clone(), SureEffects { params: params.clone(), atoms });
            for effect in effects(&action.effect) {
                let Effect::Add(atom) = effect else { continue };
                achievers.entry(atom.predicate.clone()).or_default().push(Achiever {
                    action: action.name.clone(),
                    params: params.clone(),
                    args: atom.args.clone(),
                    sites: sites(action, &roles, &changing),
                    windows: windows(action, durative, &timed),
                    duration: fixed_duration(durative, &changed),
                });
            }
        }
        let robots = BTreeSet::from_iter(team.members.iter().map(|member| &member.name));
        let mut shift_ends = BTreeMap::new();
        for (fact, &(time, holds)) in &last_changes {
            if let [robot] = &fact.args[..]
                && !holds
                && robots.contains(robot)
            {
                shift_ends.insert(robot.clone(), time);
            }
        }
        JobIndex { achievers, sure_effects, changing, last_changes, shift_ends, roles }
    }

    pub(super) fn changing(&self) -> &BTreeSet<Name> {
        &self.changing
    }

    /// The achievers that can add a fact, each with what that says about its parameters.
    fn achievers<'s>(
        &'s self,
        fact: &'s GroundAtom,
    ) -> impl Iterator<Item = (&'s Achiever, BTreeMap<&'s Name, &'s Name>)> {
        self.achievers.get(&fact.predicate).into_iter().flatten().filter_map(|achiever| {
            let mut bound = BTreeMap::new();
            for (term, object) in achiever.args.iter().zip(&fact.args) {
                let known = match term {
                    Term::Constant(constant) => constant,
                    Term::Variable(variable) => *bound.entry(variable).or_insert(object),
                };
                (known == object).then_some(())?;
            }
            Some((achiever, bound))
        })
    }

    /// The load that a fact is the place of.
    pub fn load<'f>(&self, fact: &'f GroundAtom) -> Option<&'f Name> {
        fact.args.get(self.roles.subject(&fact.predicate, &Role::Lying)?)
    }

    /// Whether an action picks a load up or puts one down.
    pub fn handles_loads(&self, action: &Name) -> bool {
        self.roles.handling(action).is_some()
    }

    pub fn only_picks_loads_up(&self, action: &Name) -> bool {
        self.roles.handling(action).is_some_and(|handling| handling.picked > 0 && handling.dropped == 0)
    }

    pub fn is_move(&self, action: &Name) -> bool {
        self.roles.moves().contains(action)
    }

    /// Whether a fact says where a robot is, which is no job.
    pub fn is_position(&self, fact: &GroundAtom) -> bool {
        self.roles.is_position(&fact.predicate) && self.load(fact).is_none()
    }

    /// Such as `wash panel1` or `carry fuse1`. It is the literal itself unless one action achieves that.
    pub fn name(&self, literal: &Literal) -> String {
        let fact = &literal.atom;
        let mut actions =
            BTreeSet::from_iter(self.achievers(fact).map(|(achiever, _)| written(&achiever.action)));
        if !literal.holds {
            let deletes = |(atom, holds): &(Atom, bool)| !holds && atom.predicate == fact.predicate;
            let deleting = self.sure_effects.iter().filter(|(_, effects)| effects.atoms.iter().any(deletes));
            actions = deleting.map(|(action, _)| written(action)).collect();
        }
        match (self.load(fact), actions.first()) {
            (Some(load), _) if literal.holds => format!("carry {load}"),
            (None, Some(&verb)) if actions.len() == 1 && !self.is_position(fact) => {
                Vec::from_iter([verb].into_iter().chain(fact.args.iter().map(Name::as_str))).join(" ")
            }
            _ => condition_of(literal).to_string(),
        }
    }

    /// Where a fact is achieved, or where it puts its load. `None` unless the state's static facts allow exactly one place.
    pub fn place<'s>(&self, fact: &'s GroundAtom, facts: &'s BTreeSet<GroundAtom>) -> Option<&'s Name> {
        if let (Some(load), [one, other]) = (self.load(fact), &fact.args[..]) {
            return Some(if load == one { other } else { one });
        }
        let mut places = BTreeSet::new();
        for (achiever, bound) in self.achievers(fact) {
            for (atom, position) in &achiever.sites {
                let known = |term: &Term| match term {
                    Term::Constant(object) => Some(object.clone()),
                    Term::Variable(variable) => bound.get(variable).copied().cloned(),
                };
                let first = GroundAtom::new(atom.predicate.clone(), atom.args.iter().map_while(known));
                let later = facts.range(&first..);
                let alike = later
                    .take_while(|it| it.predicate == first.predicate && it.args.starts_with(&first.args));
                places.extend(alike.take(2).filter_map(|it| it.args.get(*position)));
            }
        }
        places.pop_first().filter(|_| places.is_empty())
    }

    /// When a robot's working hours end for good.
    pub fn shift_end(&self, robot: &Name) -> Option<f64> {
        self.shift_ends.get(robot).copied()
    }

    /// The least duration of a step that achieves a fact, or 0 if that depends on more than the fact.
    pub fn least_work(&self, fact: &GroundAtom, state: &WorldState) -> f64 {
        let work = |(achiever, bound): (&Achiever, _)| {
            achiever.duration.as_ref().and_then(|duration| value(duration, &bound, &[state])).unwrap_or(0.0)
        };
        self.achievers(fact).map(work).reduce(f64::min).unwrap_or(0.0)
    }

    pub fn may_add(&self, action: &Name, predicate: &Name) -> bool {
        self.achievers.get(predicate).is_some_and(|all| all.iter().any(|it| it.action == *action))
    }

    /// The literals that a step is sure to bring about.
    pub fn sure_effects(&self, act: &GroundAct) -> Vec<Literal> {
        let Some(SureEffects { params, atoms }) = self.sure_effects.get(&act.action) else {
            return Vec::new();
        };
        let bound = params.iter().zip(&act.args).collect();
        let literal = |(atom, holds): &(Atom, bool)| {
            Some(Literal { atom: ground(&atom.predicate, &atom.args, &bound)?, holds: *holds })
        };
        atoms.iter().filter_map(literal).collect()
    }

    /// The deadline of a fact, seen from a state at the time `now`. An observation may have reopened a window there.
    pub fn deadline(&self, fact: &GroundAtom, state: &WorldState, now: f64) -> Option<Deadline> {
        let mut latest: Option<Deadline> = None;
        for (achiever, bound) in self.achievers(fact) {
            let work = achiever.duration.as_ref().and_then(|duration| value(duration, &bound, &[state]));
            let closes = |(atom, holds, lasts): &(Atom, bool, bool)| {
                let window = ground(&atom.predicate, &atom.args, &bound)?;
                let &(time, _) = self.last_changes.get(&window).filter(|(_, last)| last != holds)?;
                let is_reopened = time < now && state.facts.contains(&window) == *holds;
                (!is_reopened).then_some(if *lasts { time } else { time + work? })
            };
            let own = Deadline {
                time: achiever.windows.iter().filter_map(closes).reduce(f64::min)?,
                work: work.unwrap_or(0.0),
            };
            latest = Some(
                latest
                    .map_or(own, |it| Deadline { time: it.time.max(own.time), work: it.work.min(own.work) }),
            );
        }
        latest
    }

    /// The facts that a step needs and that a timed literal takes away for good, each with that time.
    pub fn closing_windows(&self, act: &GroundAct) -> Vec<(GroundAtom, f64)> {
        let Some(achiever) = self.achievers.values().flatten().find(|it| it.action == act.action) else {
            return Vec::new();
        };
        let bound = BTreeMap::from_iter(achiever.params.iter().zip(&act.args));
        let closing = |(atom, holds, _): &(Atom, bool, bool)| {
            let window = ground(&atom.predicate, &atom.args, &bound)?;
            let &(time, _) = self.last_changes.get(&window).filter(|(_, last)| last != holds)?;
            Some((window, time))
        };
        achiever.windows.iter().filter_map(closing).collect()
    }
}

/// The static conditions of an action on the place of its robot.
fn sites(action: &Action, roles: &Roles, changing: &BTreeSet<Name>) -> Vec<(Atom, usize)> {
    let mut atoms = Vec::new();
    for condition in action.precondition.conjuncts() {
        if let Condition::Atom(atom) = condition {
            atoms.push(atom);
        }
    }
    let place = atoms.iter().find_map(|atom| {
        let subject = roles.subject(&atom.predicate, &Role::Position).filter(|_| atom.args.len() == 2)?;
        Some(&atom.args[1 - subject])
    });
    let mut sites = Vec::new();
    for atom in atoms.iter().filter(|atom| !changing.contains(&atom.predicate)) {
        if let Some(position) = atom.args.iter().position(|term| Some(term) == place) {
            sites.push(((*atom).clone(), position));
        }
    }
    sites
}

fn windows(
    action: &Action,
    durative: Option<&DurativeAction>,
    timed: &BTreeSet<&Name>,
) -> Vec<(Atom, bool, bool)> {
    let phases = match durative {
        Some(it) => vec![(&it.at_start, false), (&it.over_all, true), (&it.at_end, true)],
        None => vec![(&action.precondition, true)],
    };
    let mut windows = Vec::new();
    for (condition, lasts) in phases {
        for part in condition.conjuncts() {
            let (inner, holds) =
                if let Condition::Not(inner) = part { (&**inner, false) } else { (part, true) };
            if let Condition::Atom(atom) = inner
                && timed.contains(&atom.predicate)
            {
                windows.push((atom.clone(), holds, lasts));
            }
        }
    }
    windows
}

fn fixed_duration(durative: Option<&DurativeAction>, changed: &BTreeSet<Name>) -> Option<NumericExpr> {
    let bound = durative?.durations.iter().find(|bound| bound.is == Comparison::Equal)?;
    bound.value.functions().iter().all(|term| !changed.contains(&term.function)).then(|| bound.value.clone())
}

/// `None` if the expression has a parameter that is not bound, or a function that none of the states has.
pub(crate) fn value(
    expression: &NumericExpr,
    bound: &BTreeMap<&Name, &Name>,
    states: &[&WorldState],
) -> Option<f64> {
    let expression = expression.substitute(&|term| {
        let term = ground(&term.function, &term.args, bound)?;
        let value = states.iter().find_map(|state| state.values.get(&term))?;
        Some(NumericExpr::Number(Decimal(value.to_string())))
    });
    let metric = expression.functions().is_empty().then_some(Metric { minimize: true, expression })?;
    Objective::value(&metric, &WorldState::default(), 0.0)
}
