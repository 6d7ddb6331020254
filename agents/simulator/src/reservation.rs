//! The facts and numbers that a step reads and writes. The arbiter reserves them while the step is open, and
//! holds back a step whose use of them would clash, unless the plan means the two to overlap.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::Moment;
use lamma_planner::GroundCondition;
use lamma_planner::interpreter::{Interpreter, WorldState};
use lamma_planner::timed::{Footprint, Target, TimedAction, TimedInterpreter, Use};

const MOMENTS: [Moment; 2] = [Moment::Start, Moment::End];
const USES: [Use; 6] = [Use::Reads, Use::Holds, Use::Adds, Use::Deletes, Use::Shifts, Use::Sets];

/// A use of the fact or number with this hash, which is quicker to look up than its names.
pub(crate) type HashedUse = (u64, Use);

pub(crate) struct Reservation {
    pub uses: Footprint,
    hashed: Vec<HashedUse>,
}

impl Reservation {
    /// The reservation for the start and the end of an action together.
    pub fn of(timed: &TimedInterpreter, state: &WorldState, action: &TimedAction) -> Reservation {
        let mut uses =
            Footprint::from_iter(MOMENTS.into_iter().flat_map(|at| timed.footprint(state, action, at)));
        for fact in irrelevant_facts(timed.interpreter(), state, action, &uses) {
            uses.remove(&(Target::Fact(fact.clone()), Use::Reads));
        }
        Reservation::new(uses)
    }

    fn new(uses: Footprint) -> Reservation {
        let hashed = uses.iter().map(|(target, how)| (hash_of(target), *how)).collect();
        Reservation { uses, hashed }
    }

    pub(crate) fn hashed(&self) -> &[HashedUse] {
        &self.hashed
    }

    /// The uses that clash with this reservation, among those of the wanted hashes. A clashing reservation has at least one.
    pub(crate) fn rivals(&self, is_wanted: impl Fn(u64) -> bool) -> impl Iterator<Item = HashedUse> {
        let by_target = self.hashed.chunk_by(|a, b| a.0 == b.0);
        by_target.filter(move |uses| is_wanted(uses[0].0)).flatten().flat_map(|&(hash, how)| {
            USES.into_iter().filter(move |other| how.clashes(*other)).map(move |other| (hash, other))
        })
    }
}

/// Every use of a fact or number.
pub(crate) fn uses_of(target: &Target) -> [HashedUse; USES.len()] {
    let hash = hash_of(target);
    USES.map(|how| (hash, how))
}

/// The facts that only conditional effects read which do not happen. One false conjunct, which stays reserved, keeps
/// such an effect from happening. Without this, a step that heats whatever is in an oven would reserve all food.
fn irrelevant_facts<'a>(
    interpreter: &Interpreter,
    state: &WorldState,
    action: &'a TimedAction,
    uses: &Footprint,
) -> BTreeSet<&'a GroundAtom> {
    // A durative action's start may change what its end reads, also by way of a derived fact.
    let may_change = |fact: &GroundAtom| {
        let is_written = |how| uses.contains(&(Target::Fact(fact.clone()), how));
        action.is_durative()
            && (interpreter.has_axioms() || is_written(Use::Adds) || is_written(Use::Deletes))
    };
    let stays_false = |part: &GroundCondition| match part {
        GroundCondition::Literal(literal) => !interpreter.holds(state, part) && !may_change(&literal.atom),
        _ => false,
    };
    let facts =
        |condition: &'a GroundCondition| condition.literals().into_iter().map(|literal| &literal.atom);
    let halves = || MOMENTS.into_iter().filter_map(|at| action.half(at));
    let (mut irrelevant, mut relevant) = (BTreeSet::new(), Vec::new());
    for condition in halves().flat_map(|half| &half.effects).map(|effect| &effect.condition) {
        let false_part = find_conjunct(condition, &stays_false);
        irrelevant.extend(false_part.iter().flat_map(|_| facts(condition)));
        relevant.push(false_part.unwrap_or(condition));
    }
    if !irrelevant.is_empty() {
        for fact in relevant.into_iter().chain(halves().map(|half| &half.precondition)).flat_map(facts) {
            irrelevant.remove(fact);
        }
    }
    irrelevant
}

fn find_conjunct<'a>(
    condition: &'a GroundCondition,
    is_wanted: &impl Fn(&GroundCondition) -> bool,
) -> Option<&'a GroundCondition> {
    match condition {
        GroundCondition::And(parts) => parts.iter().find_map(|part| find_conjunct(part, is_wanted)),
        other => is_wanted(other).then_some(other),
    }
}

fn hash_of(target: &Target) -> u64 {
    let mut hasher = DefaultHasher::new();
    target.hash(&mut hasher);
    hasher.finish()
}

#[test]
fn steps_clash_over_one_fact_however_it_is_spelt() {
    let using = |place, how| Reservation::new([(Target::Fact(GroundAtom::new("free", [place])), how)].into());
    let clash = |a: Reservation, b: Reservation| a.rivals(|_| true).any(|rival| b.hashed().contains(&rival));
    assert!(clash(using("Loading-Dock-North", Use::Deletes), using("loading-dock-NORTH", Use::Reads)));
    assert!(!clash(using("Loading-Dock-North", Use::Deletes), using("hall", Use::Reads)));
    assert!(!clash(using("hall", Use::Reads), using("hall", Use::Reads)));
}

#[test]
fn an_effect_that_does_not_happen_reserves_only_what_keeps_it_from_happening() {
    use lamma_pddl::{Source, Timing, parse_domain};

    let text = "(define (domain oven) (:requirements :conditional-effects) (:predicates (inside) (raw) (hot))
        (:action heat :parameters () :effect (when (and (inside) (raw)) (hot))))";
    let domain = parse_domain(&Source::new("oven", text)).unwrap().value;
    let timed = TimedInterpreter::new(&domain, &[], &Timing::default()).unwrap();
    let heat = timed.action(&lamma_planner::GroundAct::new("heat", [""; 0])).unwrap();
    let reserved = |facts: &[&str]| {
        let facts = facts.iter().map(|fact| GroundAtom::new(*fact, [""; 0])).collect();
        let uses = Reservation::of(&timed, &WorldState { facts, ..WorldState::default() }, &heat).uses;
        Vec::from_iter(uses.iter().map(|(target, _)| target.atom().to_string())).concat()
    };
    assert_eq!(reserved(&[]), "(inside)");
    assert_eq!(reserved(&["inside"]), "(raw)");
    assert_eq!(reserved(&["inside", "raw"]), "(hot)(inside)(raw)");
}
