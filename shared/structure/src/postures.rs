//! A robot's *posture*: its own state beside its place, which moves depend on and which travel changes. A heading, a raised fork
//! and a gear are postures. A load is none, since only work changes it.
//!
//! The rest of the structure is read from the actions without their postures.
//!
//! This file finds the predicates and functions of postures from the action schemas, before the other roles are
//! assigned. *Travel* is the moves and the turns, and *work* is every other action.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, Atom, Condition, Effect, Term};
use lamma_planner::{GroundAction, GroundCondition, WorldState};

use crate::actions::has_actor;
use crate::linear::compared;
use crate::schema::Schema;
use crate::world::{World, fillers};

/// The names that make up the postures of a world's robots.
#[derive(Clone, Debug, Default)]
pub struct Postures {
    /// Predicates and functions, each with the position of the robot among its arguments.
    pub symbols: BTreeMap<Name, usize>,
    /// The actions that change nothing else. They are called turns, whatever the posture is.
    pub turns: BTreeSet<Name>,
}

#[derive(Clone, Copy, PartialEq)]
enum Change {
    Add,
    Delete,
    Number(AssignOp),
}

/// What an action does to a fact or number for good.
struct Write<'a> {
    symbol: &'a Name,
    /// The position of the actor among its arguments.
    actor: Option<usize>,
    change: Change,
}

/// An action, as far as it bears on postures.
struct Usage<'a> {
    schema: &'a Schema<'a>,
    is_move: bool,
    writes: Vec<Write<'a>>,
    reads: Vec<(&'a Name, &'a [Term])>,
}

impl<'a> Usage<'a> {
    fn new(schema: &'a Schema<'a>, positions: &BTreeSet<&Name>) -> Self {
        // Conditional effects may add and delete the same atom in different cases, which looks like holding it.
        let lasts = |atom: &Atom| !schema.is_plain || !schema.holds.contains(&atom);
        let write = |symbol, terms: &[Term], change| Write { symbol, actor: schema.actor_in(terms), change };
        let writes = schema.action.effect.leaves().into_iter().filter_map(|effect| match effect {
            Effect::Add(atom) if lasts(atom) => Some(write(&atom.predicate, &atom.args, Change::Add)),
            Effect::Delete(atom) if lasts(atom) => Some(write(&atom.predicate, &atom.args, Change::Delete)),
            Effect::Assign(op, term, _) => Some(write(&term.function, &term.args, Change::Number(*op))),
            _ => None,
        });
        let conditions = schema.action.effect.conditions().into_iter().chain([&schema.action.precondition]);
        let reads = conditions.flat_map(Condition::leaves).flat_map(|leaf| match leaf {
            Condition::Atom(atom) => vec![(&atom.predicate, &atom.args[..])],
            Condition::Compare(_, left, right) => {
                let terms = [left, right].into_iter().flat_map(|side| side.functions());
                terms.map(|term| (&term.function, &term.args[..])).collect()
            }
            _ => Vec::new(),
        });
        let is_move = steps(schema).any(|(_, to)| positions.contains(&to.predicate));
        Usage { schema, is_move, writes: writes.collect(), reads: reads.collect() }
    }

    fn reads(&self, symbol: &Name) -> bool {
        self.reads.iter().any(|(read, _)| *read == symbol)
    }

    fn writes(&self, symbol: &Name) -> bool {
        self.writes.iter().any(|write| write.symbol == symbol)
    }

    /// Whether it asks something of its robot's place, as turning on a turntable does.
    fn needs_place(&self, positions: &BTreeSet<&Name>) -> bool {
        let places = self.reads.iter().filter(|(symbol, _)| positions.contains(symbol));
        let is_place = |term: &&Term| !has_actor(self.schema.action, std::slice::from_ref(term));
        let places = Vec::from_iter(places.flat_map(|(_, terms)| *terms).filter(is_place));
        let written = self.schema.writes.iter().map(|(atom, _)| (&atom.predicate, &atom.args[..]));
        places.iter().any(|term| matches!(term, Term::Constant(_)))
            || self.reads.iter().copied().chain(written).any(|(symbol, terms)| {
                !positions.contains(symbol) && terms.iter().any(|term| places.contains(&term))
            })
    }
}

/// The pairs of an action's own facts of one predicate of which the second replaces the first.
fn steps<'a>(schema: &Schema<'a>) -> impl Iterator<Item = (&'a Atom, &'a Atom)> {
    schema.transitions().into_iter().filter(|(from, to)| from.predicate == to.predicate && from != to)
}

/// The predicates that say where robots are. A heading changes from value to value just as a place does. Of two that one action
/// uses, the place is the one that takes room, or else that more work needs, or else that has more values.
fn positions<'a>(world: &World<'_>, schemas: &[Schema<'a>], excluded: &BTreeSet<Name>) -> BTreeSet<&'a Name> {
    let mut ranks: BTreeMap<&Name, (bool, usize, usize)> = BTreeMap::new();
    for schema in schemas {
        for (from, to) in steps(schema).filter(|(_, to)| !excluded.contains(&to.predicate)) {
            let is_target = |term: &Term| to.args.contains(term) && !from.args.contains(term);
            let is_taken = |terms: &[Term]| !schema.is_own(terms) && terms.iter().any(is_target);
            let takes_room = schema.assigns.iter().any(|(counter, _)| is_taken(&counter.args))
                || schema
                    .writes
                    .iter()
                    .any(|&(atom, value)| is_taken(&atom.args) && schema.requires.contains(&(atom, !value)));
            let is_work_there = |other: &&Schema<'_>| {
                other.requires.iter().any(|(atom, _)| atom.predicate == to.predicate)
                    && other.writes.iter().any(|(atom, _)| !other.is_own(&atom.args))
                    && steps(other).next().is_none()
            };
            let params = schema.action.params.iter();
            let targets = params.filter(|param| is_target(&Term::Variable(param.name.clone())));
            let values = targets.map(|param| fillers(world.interpreter, param).len()).max().unwrap_or(1);
            let rank = ranks.entry(&to.predicate).or_default();
            *rank = (*rank).max((takes_room, schemas.iter().filter(is_work_there).count(), values));
        }
    }
    let requires = |schema: &Schema<'_>, predicate: &Name| {
        schema.requires.iter().any(|(atom, _)| atom.predicate == *predicate && schema.is_own(&atom.args))
    };
    let is_outranked = |own: &Name| {
        let meets = |other| schemas.iter().any(|schema| requires(schema, own) && requires(schema, other));
        ranks.iter().any(|(other, rank)| *rank > ranks[own] && meets(other))
    };
    ranks.keys().copied().filter(|predicate| !is_outranked(predicate)).collect()
}

struct Recogniser<'a> {
    positions: BTreeSet<&'a Name>,
    usages: Vec<Usage<'a>>,
}

impl<'a> Recogniser<'a> {
    fn moves(&self) -> impl Iterator<Item = &Usage<'a>> {
        self.usages.iter().filter(|usage| usage.is_move)
    }

    /// Whether moves count a number up or down, as they do a battery or a cost. A turn may do so too.
    fn is_spent(&self, symbol: &Name) -> bool {
        let shifts = |write: &Write<'_>| {
            write.symbol == symbol && matches!(write.change, Change::Number(op) if op != AssignOp::Assign)
        };
        self.moves().any(|usage| usage.writes.iter().any(shifts))
    }

    fn may_be_posture(&self, write: &Write<'_>) -> bool {
        write.actor.is_some() && !self.positions.contains(write.symbol) && !self.is_spent(write.symbol)
    }

    /// Whether an action changes some of these symbols of its robot, and nothing else, without the help of another robot.
    fn is_turn(&self, usage: &Usage<'_>, is_posture: impl Fn(&Write<'_>) -> bool) -> bool {
        let mut writes = usage.writes.iter().filter(|write| !self.is_spent(write.symbol)).peekable();
        let mut places = usage.reads.iter().filter(|(symbol, _)| self.positions.contains(symbol));
        let is_alone = places.all(|(_, terms)| usage.schema.is_own(terms));
        !usage.is_move && is_alone && writes.peek().is_some() && writes.all(is_posture)
    }

    /// The robot's own changing symbols that moves use, and those that change together with them.
    fn candidates(&self) -> BTreeMap<&'a Name, usize> {
        let is_used = |symbol: &Name| {
            let is_read = self.usages.iter().any(|usage| usage.reads(symbol));
            self.moves().any(|usage| usage.reads(symbol) || is_read && usage.writes(symbol))
        };
        let own = |write: &Write<'a>| {
            write.actor.filter(|_| self.may_be_posture(write)).map(|actor| (write.symbol, actor))
        };
        let writes = self.usages.iter().flat_map(|usage| &usage.writes);
        let mut symbols = BTreeMap::from_iter(writes.filter(|write| is_used(write.symbol)).filter_map(own));
        for _ in &self.usages {
            for usage in self.usages.iter().filter(|it| self.is_turn(it, |write| self.may_be_posture(write)))
            {
                if usage.writes.iter().any(|write| symbols.contains_key(write.symbol)) {
                    symbols.extend(usage.writes.iter().filter_map(own));
                }
            }
        }
        symbols
    }

    /// Whether travel alone takes care of a symbol: it can undo each change, and can meet the needs of work wherever that is.
    fn is_left_to_travel(&self, symbol: &Name, turns: &[&Usage<'_>]) -> bool {
        let travel = self.moves().chain(turns.iter().copied());
        let writes = travel.flat_map(|usage| &usage.writes).filter(|write| write.symbol == symbol);
        let changes = Vec::from_iter(writes.map(|write| write.change));
        let is_number = changes.iter().any(|change| matches!(change, Change::Number(_)));
        let is_reversible = is_number || changes.contains(&Change::Add) && changes.contains(&Change::Delete);
        let is_work = |usage: &&Usage<'_>| {
            !usage.is_move && turns.iter().all(|turn| turn.schema.action.name != usage.schema.action.name)
        };
        let work = || self.usages.iter().filter(is_work);
        let mut own_turns = turns.iter().filter(|turn| turn.writes(symbol)).peekable();
        let turns_anywhere =
            own_turns.peek().is_some() && own_turns.all(|turn| !turn.needs_place(&self.positions));
        let is_private = self.usages.iter().all(|usage| {
            usage.reads.iter().all(|(read, terms)| *read != symbol || usage.schema.is_own(terms))
        });
        is_reversible
            && is_private
            && (turns_anywhere || !work().any(|usage| usage.reads(symbol) || usage.writes(symbol)))
            && !(is_number && work().any(|usage| usage.writes(symbol)))
    }
}

impl Postures {
    /// The postures that these actions use. The `excluded` predicates are not taken as positions.
    pub(crate) fn of(world: &World<'_>, actions: &[Action], excluded: &BTreeSet<Name>) -> Postures {
        let schemas =
            Vec::from_iter(actions.iter().map(|action| Schema::new(action, world.statics.changing)));
        let positions = positions(world, &schemas, excluded);
        let usages = schemas.iter().map(|schema| Usage::new(schema, &positions)).collect();
        let recogniser = Recogniser { positions, usages };
        let mut symbols = recogniser.candidates();
        loop {
            let is_posture = |write: &Write<'_>| write.actor.is_some() && symbols.contains_key(write.symbol);
            let turns =
                Vec::from_iter(recogniser.usages.iter().filter(|it| recogniser.is_turn(it, is_posture)));
            let before = symbols.len();
            symbols.retain(|symbol, _| recogniser.is_left_to_travel(symbol, &turns));
            if symbols.len() == before {
                return Postures {
                    symbols: symbols.into_iter().map(|(symbol, at)| (symbol.clone(), at)).collect(),
                    turns: turns.iter().map(|turn| turn.schema.action.name.clone()).collect(),
                };
            }
        }
    }

    /// Whether a predicate or function is part of a posture.
    pub fn has(&self, symbol: &Name) -> bool {
        self.symbols.contains_key(symbol)
    }

    /// The action without its effects on the posture; `None` if it is a turn.
    pub(crate) fn strip(&self, action: &Action) -> Option<Action> {
        let is_on_posture = |leaf: &&Effect| match leaf {
            Effect::Add(atom) | Effect::Delete(atom) => self.has(&atom.predicate),
            Effect::Assign(_, term, _) => self.has(&term.function),
            _ => false,
        };
        let others =
            action.effect.conjuncts().into_iter().filter(|it| !it.leaves().iter().all(is_on_posture));
        let effect = Effect::And(others.cloned().collect());
        (!self.turns.contains(&action.name)).then(|| Action { effect, ..action.clone() })
    }

    /// Whether a literal or a comparison is about a posture.
    pub(crate) fn is_tested_by(&self, leaf: &GroundCondition) -> bool {
        match leaf {
            GroundCondition::Literal(literal) => self.has(&literal.atom.predicate),
            _ => compared(leaf).any(|number| self.has(&number.predicate)),
        }
    }

    /// A condition without those of its alternatives that are false in a state whatever the postures are.
    pub(crate) fn open_alternatives(
        &self,
        condition: &GroundCondition,
        state: &WorldState,
    ) -> GroundCondition {
        let narrowed = |part| self.open_alternatives(part, state);
        let may_hold =
            |part: &&GroundCondition| only(part, &|leaf| !self.is_tested_by(leaf)).witness(state).is_some();
        match condition {
            GroundCondition::And(parts) => GroundCondition::And(parts.iter().map(narrowed).collect()),
            GroundCondition::Or(parts) if parts.iter().any(|part| may_hold(&part)) => {
                GroundCondition::Or(parts.iter().filter(may_hold).map(narrowed).collect())
            }
            other => other.clone(),
        }
    }

    /// A step for a robot that is taken to have turned as the step needs it to.
    pub fn assumed_in(&self, action: &GroundAction) -> GroundAction {
        let mut action = action.clone();
        action.precondition = only(&action.precondition, &|leaf| !self.is_tested_by(leaf));
        action
    }
}

/// A condition in which the literals and comparisons that are not kept count as true.
pub(crate) fn only(
    condition: &GroundCondition,
    is_kept: &impl Fn(&GroundCondition) -> bool,
) -> GroundCondition {
    match condition {
        GroundCondition::And(parts) => GroundCondition::And(
            parts.iter().map(|it| only(it, is_kept)).filter(|it| !it.is_true()).collect(),
        ),
        GroundCondition::Or(parts) => {
            let parts = Vec::from_iter(parts.iter().map(|part| only(part, is_kept)));
            if parts.iter().any(GroundCondition::is_true) {
                GroundCondition::TRUE
            } else {
                GroundCondition::Or(parts)
            }
        }
        leaf if is_kept(leaf) => leaf.clone(),
        _ => GroundCondition::TRUE,
    }
}
