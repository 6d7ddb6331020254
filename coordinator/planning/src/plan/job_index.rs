//! What people call the job that achieves a fact, and when it is due. Both are read from the actions that achieve the fact.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{
    Action, Atom, Comparison, Condition, Decimal, Effect, GroundAtom, Metric, NumericExpr, Term,
};
use lamma_pddl::durative::DurativeAction;
use lamma_pddl::{Name, Timing};
use lamma_planner::{GroundAct, WorldState};
use lamma_roles::{Role, Roles};
use lamma_structure::actions::{effects, fluents};
use lamma_structure::{Objective, written};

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
    /// Whether the effect has no condition, and the step is therefore known to achieve the fact.
    is_certain: bool,
    /// The conditions that only timed literals change, each with its truth, and whether it is needed until the end.
    windows: Vec<(Atom, bool, bool)>,
    /// `None` unless it is fixed by the arguments.
    duration: Option<NumericExpr>,
}

pub struct JobIndex {
    /// By predicate.
    achievers: BTreeMap<Name, Vec<Achiever>>,
    /// The last change of each fact that no action changes.
    last_changes: BTreeMap<GroundAtom, (f64, bool)>,
    roles: Roles,
    is_in_seconds: bool,
}

/// The fact that a condition consists of.
pub fn only_fact(condition: &Condition) -> Option<GroundAtom> {
    let [Condition::Atom(atom)] = condition.conjuncts()[..] else { return None };
    ground(&atom.predicate, &atom.args, &BTreeMap::new())
}

pub(super) fn ground(symbol: &Name, terms: &[Term], bound: &BTreeMap<&Name, &Name>) -> Option<GroundAtom> {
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
        let mut achievers: BTreeMap<Name, Vec<Achiever>> = BTreeMap::new();
        for action in
            team.domain.actions.iter().filter(|it| team.members.iter().any(|member| member.can(&it.name)))
        {
            let durative = timing.durative.iter().find(|durative| durative.name == action.name);
            let certain = action.effect.conjuncts();
            for effect in effects(&action.effect) {
                let Effect::Add(atom) = effect else { continue };
                achievers.entry(atom.predicate.clone()).or_default().push(Achiever {
                    action: action.name.clone(),
                    params: action.params.iter().map(|param| param.name.clone()).collect(),
                    args: atom.args.clone(),
                    is_certain: certain.contains(&effect),
                    windows: windows(action, durative, &timed),
                    duration: fixed_duration(durative, &changed),
                });
            }
        }
        JobIndex {
            achievers,
            last_changes,
            roles: Roles::of(&team.domain),
            is_in_seconds: timing.is_in_seconds,
        }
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

    pub fn is_move(&self, action: &Name) -> bool {
        self.roles.moves().contains(action)
    }

    /// Whether a fact says where a robot is, which is no job.
    pub fn is_position(&self, fact: &GroundAtom) -> bool {
        self.roles.is_position(&fact.predicate) && self.load(fact).is_none()
    }

    /// Such as `wash panel1` or `carry fuse1`. It is the fact itself unless one action achieves that.
    pub fn name(&self, fact: &GroundAtom) -> String {
        let actions =
            BTreeSet::from_iter(self.achievers(fact).map(|(achiever, _)| written(&achiever.action)));
        match (self.load(fact), actions.first()) {
            _ if self.is_position(fact) => fact.to_string(),
            (Some(load), _) => format!("carry {load}"),
            (None, Some(&verb)) if actions.len() == 1 => {
                Vec::from_iter([verb].into_iter().chain(fact.args.iter().map(Name::as_str))).join(" ")
            }
            (None, _) => fact.to_string(),
        }
    }

    pub fn may_add(&self, action: &Name, predicate: &Name) -> bool {
        self.achievers.get(predicate).is_some_and(|all| all.iter().any(|it| it.action == *action))
    }

    /// The facts of a predicate that a step is sure to add.
    pub fn added_by(&self, act: &GroundAct, predicate: &Name) -> impl Iterator<Item = GroundAtom> {
        let own = self.achievers.get(predicate).into_iter().flatten();
        own.filter(|it| it.is_certain && it.action == act.action).filter_map(move |achiever| {
            ground(predicate, &achiever.args, &achiever.params.iter().zip(&act.args).collect())
        })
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

    /// A time or a duration for a message, without the thousandths that separate dependent steps.
    pub fn time_text(&self, time: f64) -> String {
        format!("{}{}", (time * 10.0).round() / 10.0, if self.is_in_seconds { " s" } else { "" })
    }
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
pub(super) fn value(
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
