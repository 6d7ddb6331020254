//! A [`Timing`] encoded in the plain syntax tree, so that transformations of that tree apply to it too.
//!
//! A packed durative action is an ordinary action. Its precondition is the `at start` condition; every other part is
//! an effect under a tag, `(when (@at-end) …)`. A packed timed literal is a fact with one more argument.

use crate::ast::{Action, Atom, Condition, Domain, Effect, FunctionTerm, GroundAtom, Init, NumericExpr};
use crate::durative::{Around, DURATION, DurationBound, DurativeAction, Moment, TimedEffect};
use crate::name::Name;
use crate::rewrite::Rewrite;
use crate::timing::{TimedLiteral, Timing};

const OVER_ALL: &str = "@over-all";
const END_CONDITION: &str = "@end-condition";
/// Pairs of tags are indexed by [`Moment`].
const BOUND: [&str; 2] = ["@start-bound", "@end-bound"];
const WHEN: [&str; 2] = ["@when-start", "@when-end"];
const EFFECT: [&str; 2] = ["@at-start", "@at-end"];
const PACKED_DURATION: &str = "@duration";
const BECOMES: [&str; 2] = ["@false-at-", "@true-at-"];

impl Timing {
    /// Writes the table into a domain and an initial state. The result can be renamed, merged
    /// ([`crate::multi_agent`]), printed and parsed, but must be unpacked before it is checked or planned with.
    /// Preconditions and effects added in between apply `at start` and `at end`.
    pub fn pack(&self, domain: &mut Domain, init: &mut Vec<Init>) {
        for action in &mut domain.actions {
            if let Some(durative) = self.durative.iter().find(|durative| durative.name == action.name) {
                *action = pack(durative);
            }
        }
        init.extend(self.literals.iter().map(|literal| {
            let mut atom = literal.atom.clone();
            atom.args.push(Name::new(format!("{}{}", BECOMES[usize::from(literal.holds)], literal.time)));
            Init::Fact(atom)
        }));
    }

    /// Reverses [`Timing::pack`]. A tree that is not packed stays as it is.
    pub fn unpack(domain: &mut Domain, init: &mut Vec<Init>) -> Timing {
        let mut timing = Timing::default();
        for action in &mut domain.actions {
            if let Some(durative) = unpack(action) {
                *action = durative.flat();
                timing.durative.push(durative);
            }
        }
        init.retain(|item| unpack_literal(item).map(|literal| timing.literals.push(literal)).is_none());
        timing
    }
}

fn unpack_literal(item: &Init) -> Option<TimedLiteral> {
    let Init::Fact(atom) = item else { return None };
    let (last, args) = atom.args.split_last()?;
    [false, true].into_iter().find_map(|holds| {
        let time = last.as_str().strip_prefix(BECOMES[usize::from(holds)])?.parse().ok()?;
        Some(TimedLiteral { time, atom: GroundAtom::new(atom.predicate.clone(), args.to_vec()), holds })
    })
}

fn tagged(tag: &str, effect: Effect) -> Effect {
    Effect::When(Condition::Atom(Atom { predicate: Name::new(tag), args: Vec::new() }), Box::new(effect))
}

fn tag_of(effect: &Effect) -> Option<(&str, &Effect)> {
    let Effect::When(Condition::Atom(tag), inner) = effect else { return None };
    Some((tag.predicate.as_str(), inner))
}

fn moment(tags: [&str; 2], tag: &str) -> Option<Moment> {
    [Moment::Start, Moment::End].into_iter().find(|at| tags[*at as usize] == tag)
}

fn pack(action: &DurativeAction) -> Action {
    let condition = |tag, condition| tagged(tag, Effect::When(condition, Box::new(Effect::And(Vec::new()))));
    let mut parts =
        vec![condition(OVER_ALL, action.over_all.clone()), condition(END_CONDITION, action.at_end.clone())];
    parts.extend(action.durations.iter().map(|bound| {
        let duration = NumericExpr::Function(FunctionTerm { function: DURATION.into(), args: Vec::new() });
        condition(BOUND[bound.at as usize], Condition::Compare(bound.is, duration, bound.value.clone()))
    }));
    parts.extend(action.effects.iter().map(|timed| {
        let effect = tagged(EFFECT[timed.at as usize], timed.effect.clone());
        timed.around.iter().rev().fold(effect, |inner, around| match around {
            Around::Forall(_) => around.wrap(inner),
            Around::When(at, _) => tagged(WHEN[*at as usize], around.wrap(inner)),
        })
    }));
    Action {
        name: action.name.clone(),
        agent: action.agent.clone(),
        params: action.params.clone(),
        precondition: action.at_start.clone(),
        effect: RenameFunction(DURATION, PACKED_DURATION).effect(&Effect::And(parts)),
        duration: None,
    }
}

fn unpack(action: &Action) -> Option<DurativeAction> {
    let effect = RenameFunction(PACKED_DURATION, DURATION).effect(&action.effect);
    let (mut over_all, mut at_end) = (None, None);
    let (mut durations, mut effects) = (Vec::new(), Vec::new());
    for part in effect.conjuncts() {
        match tag_of(part) {
            Some((OVER_ALL, Effect::When(condition, _))) => over_all = Some(condition.clone()),
            Some((END_CONDITION, Effect::When(condition, _))) => at_end = Some(condition.clone()),
            Some((tag, Effect::When(Condition::Compare(is, _, value), _))) if BOUND.contains(&tag) => {
                durations.push(DurationBound { at: moment(BOUND, tag)?, is: *is, value: value.clone() });
            }
            _ => effects.push(unpack_effect(part)),
        }
    }
    Some(DurativeAction {
        over_all: over_all?,
        at_end: at_end?,
        name: action.name.clone(),
        agent: action.agent.clone(),
        params: action.params.clone(),
        at_start: action.precondition.clone(),
        durations,
        effects,
    })
}

fn unpack_effect(mut effect: &Effect) -> TimedEffect {
    let mut around = Vec::new();
    loop {
        let under = |tags| tag_of(effect).and_then(|(tag, inner)| Some((moment(tags, tag)?, inner)));
        if let Effect::Forall(params, inner) = effect {
            around.push(Around::Forall(params.clone()));
            effect = inner;
        } else if let Some((at, Effect::When(condition, inner))) = under(WHEN) {
            around.push(Around::When(at, condition.clone()));
            effect = inner;
        } else {
            let (at, effect) = under(EFFECT).unwrap_or((Moment::End, effect));
            return TimedEffect { at, around, effect: effect.clone() };
        }
    }
}

struct RenameFunction(&'static str, &'static str);

impl Rewrite for RenameFunction {
    fn function(&self, term: &FunctionTerm) -> FunctionTerm {
        let function = if term.function == self.0 { Name::new(self.1) } else { term.function.clone() };
        FunctionTerm { function, args: term.args.clone() }
    }
}
