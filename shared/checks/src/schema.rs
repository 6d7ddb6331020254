//! An action, plain or durative, as flat lists of what it tests and what it changes. The checks of a world work on this
//! form. `holds` is the truth value that a test asks for or a change sets, and a *kind* is a class of objects that no
//! action tells apart by type.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{
    Action, AssignOp, Atom, Condition, Effect, FunctionTerm, NumericExpr, Term, TypedName,
};
use lamma_pddl::durative::{Around, DurativeAction, Moment};
use lamma_pddl::multi_agent::own_name;
use lamma_pddl::{Name, Source, terms};
use lamma_world::{World, source_of};

use crate::kinds::{KindSet, Kinds};
use crate::location::Location;

/// An atom, equality or comparison in a condition of the action or of one of its effects.
#[derive(Clone, Copy)]
pub(crate) struct Test<'w> {
    pub leaf: &'w Condition,
    pub holds: bool,
    /// Whether the action is impossible without it. One in a disjunction is not required.
    pub is_required: bool,
    pub time: TestTime,
}

/// When a condition is tested. A plain action has only a start.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum TestTime {
    Start,
    OverAll,
    End,
}

/// An add or a delete.
#[derive(Clone, Copy)]
pub(crate) struct Change<'w> {
    pub atom: &'w Atom,
    pub holds: bool,
    pub is_at_end: bool,
    /// Whether no `when` or `forall` stands around it.
    pub is_certain: bool,
    /// The condition of the innermost `when`.
    pub guard: Option<&'w Condition>,
}

/// A change of a number.
#[derive(Clone, Copy)]
pub(crate) struct Update<'w> {
    pub op: AssignOp,
    pub target: &'w FunctionTerm,
    pub value: &'w NumericExpr,
    pub is_certain: bool,
}

pub(crate) struct Schema<'w> {
    /// As its file spells it.
    pub name: &'w str,
    pub action: &'w Action,
    source: &'w Source,
    pub params: &'w [TypedName],
    /// `None` for an action of the equipment.
    pub actor: Option<Term>,
    /// Set for a durative action.
    pub duration: Option<&'w NumericExpr>,
    pub tests: Vec<Test<'w>>,
    pub changes: Vec<Change<'w>>,
    pub updates: Vec<Update<'w>>,
    /// The variables of `forall` effects.
    pub quantified: Vec<&'w TypedName>,
    kinds: BTreeMap<Term, KindSet>,
    no_kinds: KindSet,
}

impl<'w> Schema<'w> {
    pub fn new(
        world: &'w World,
        action: &'w Action,
        kinds: &Kinds<'_>,
        changing: &BTreeSet<Name>,
    ) -> Option<Self> {
        let has_actor = !world.task.agentless.contains(&action.name);
        let mut schema = Schema {
            name: own_name(action.name.as_str(), ""),
            action,
            source: source_of(world, &action.name)?,
            params: &action.params,
            actor: action.params.first().filter(|_| has_actor).map(variable),
            duration: action.duration.as_ref(),
            tests: Vec::new(),
            changes: Vec::new(),
            updates: Vec::new(),
            quantified: Vec::new(),
            kinds: BTreeMap::new(),
            no_kinds: KindSet::default(),
        };
        match world.timing.durative.iter().find(|durative| durative.name == action.name) {
            Some(durative) => schema.add_durative(durative),
            None => {
                schema.add_condition(&action.precondition, true, TestTime::Start);
                schema.add_effect(&action.effect, false, true, None);
            }
        }
        schema.kinds = schema.kinds_of_terms(&action.name, kinds, changing);
        Some(schema)
    }

    fn add_durative(&mut self, durative: &'w DurativeAction) {
        self.add_condition(&durative.at_start, true, TestTime::Start);
        self.add_condition(&durative.over_all, true, TestTime::OverAll);
        self.add_condition(&durative.at_end, true, TestTime::End);
        for timed in &durative.effects {
            let mut guard = None;
            for around in &timed.around {
                match around {
                    Around::Forall(variables) => self.quantified.extend(variables),
                    Around::When(_, condition) => {
                        self.add_condition(condition, false, TestTime::Start);
                        guard = Some(condition);
                    }
                }
            }
            self.add_effect(&timed.effect, timed.at == Moment::End, timed.around.is_empty(), guard);
        }
    }

    fn add_condition(&mut self, condition: &'w Condition, is_required: bool, time: TestTime) {
        let mut open = vec![Test { leaf: condition, holds: true, is_required, time }];
        while let Some(test) = open.pop() {
            let part = |leaf, holds, is_required| Test { leaf, holds, is_required, time };
            match test.leaf {
                Condition::And(parts) | Condition::Or(parts) => {
                    let is_conjunction =
                        matches!(test.leaf, Condition::And(_)) == test.holds || parts.len() == 1;
                    let is_required = test.is_required && is_conjunction;
                    open.extend(parts.iter().rev().map(|inner| part(inner, test.holds, is_required)));
                }
                Condition::Not(inner) => open.push(part(inner, !test.holds, test.is_required)),
                Condition::Imply(left, right) => {
                    open.extend([part(right, test.holds, false), part(left, !test.holds, false)]);
                }
                Condition::Exists(_, inner) | Condition::Forall(_, inner) => {
                    open.push(part(inner, test.holds, false))
                }
                Condition::Atom(_) | Condition::Equal(..) | Condition::Compare(..) => self.tests.push(test),
            }
        }
    }

    fn add_effect(
        &mut self,
        effect: &'w Effect,
        is_at_end: bool,
        is_certain: bool,
        guard: Option<&'w Condition>,
    ) {
        match effect {
            Effect::And(parts) => {
                parts.iter().for_each(|part| self.add_effect(part, is_at_end, is_certain, guard))
            }
            Effect::Forall(variables, inner) => {
                self.quantified.extend(variables);
                self.add_effect(inner, is_at_end, false, guard);
            }
            Effect::When(condition, inner) => {
                self.add_condition(condition, false, TestTime::Start);
                self.add_effect(inner, is_at_end, false, Some(condition));
            }
            Effect::Add(atom) => {
                self.changes.push(Change { atom, holds: true, is_at_end, is_certain, guard })
            }
            Effect::Delete(atom) => {
                self.changes.push(Change { atom, holds: false, is_at_end, is_certain, guard })
            }
            Effect::Assign(op, target, value) => {
                self.updates.push(Update { op: *op, target, value, is_certain })
            }
        }
    }

    fn kinds_of_terms(
        &self,
        name: &Name,
        kinds: &Kinds<'_>,
        changing: &BTreeSet<Name>,
    ) -> BTreeMap<Term, KindSet> {
        let statics = Vec::from_iter(self.required(true).filter(|atom| !changing.contains(&atom.predicate)));
        let atoms = Vec::from_iter(self.required(true).chain(self.changes.iter().map(|change| change.atom)));
        let mut all = BTreeMap::new();
        for declared in self.quantified.iter().copied().chain(self.params) {
            all.insert(variable(declared), kinds.of_variable(declared, &statics, &atoms));
        }
        for term in atoms.iter().flat_map(|atom| &atom.args) {
            if let Term::Constant(object) = term {
                all.insert(term.clone(), kinds.of_object(object));
            }
        }
        if let Some(actor) = self.actor.as_ref().and_then(|actor| all.get_mut(actor)) {
            *actor = actor.common(&kinds.able_to(name));
        }
        all
    }

    /// The kinds of object that a term can stand for.
    pub(crate) fn kinds(&self, term: &Term) -> &KindSet {
        self.kinds.get(term).unwrap_or(&self.no_kinds)
    }

    /// Whether the term is the variable of a `forall` effect.
    pub(crate) fn is_quantified(&self, term: &Term) -> bool {
        self.quantified.iter().any(|declared| variable(declared) == *term)
    }

    /// A condition for some values of the variables of `forall` effects.
    pub(crate) fn for_some(&self, condition: Condition) -> Condition {
        let named = self.quantified.iter().filter(|it| terms(&condition).any(|term| *term == variable(it)));
        Condition::Exists(named.copied().cloned().collect(), Box::new(condition))
    }

    /// The atoms that must have this truth value.
    pub(crate) fn required(&self, holds: bool) -> impl Iterator<Item = &'w Atom> {
        self.tests.iter().filter(move |test| test.is_required && test.holds == holds).filter_map(Test::atom)
    }

    /// The atoms that are tested for this truth value, whether required or not.
    pub(crate) fn tested(&self, holds: bool) -> impl Iterator<Item = &'w Atom> {
        self.tests.iter().filter(move |test| test.holds == holds).filter_map(Test::atom)
    }

    /// The atoms that may get this truth value.
    pub(crate) fn written(&self, holds: bool) -> impl Iterator<Item = &'w Atom> {
        self.changes.iter().filter(move |change| change.holds == holds).map(|change| change.atom)
    }

    /// The changes to this truth value that always happen.
    pub(crate) fn certain(&self, holds: bool) -> impl Iterator<Item = &Change<'w>> {
        self.changes.iter().filter(move |change| change.is_certain && change.holds == holds)
    }

    /// Whether a durative action makes a change only at its end, although it tests the fact only at its start. Two such steps
    /// can then overlap, and both use the fact.
    pub(crate) fn is_late(&self, change: &Change<'_>) -> bool {
        change.is_at_end
            && !self.tests.iter().any(|test| test.time != TestTime::Start && test.atom() == Some(change.atom))
    }

    /// Whether it changes no fact but locks, which it both deletes and adds, such as the one hose of a site.
    pub(crate) fn changes_only_locks(&self) -> bool {
        self.changes.iter().all(|change| self.written(!change.holds).any(|atom| atom == change.atom))
    }

    /// Whether it replaces a fact between its robot and other robots, such as whom it follows or stands behind.
    pub(crate) fn changes_leader(&self, robots: &KindSet) -> bool {
        let is_own = |atom: &&Atom| {
            self.actor.as_ref().is_some_and(|actor| atom.args.contains(actor))
                && atom.args.len() > 1
                && atom.args.iter().all(|arg| self.kinds(arg).is_within(robots))
        };
        self.written(true)
            .filter(is_own)
            .any(|to| self.written(false).filter(is_own).any(|from| from.predicate == to.predicate))
    }

    /// How often its conditions and effects name a term.
    pub(crate) fn uses_of(&self, term: &Term) -> usize {
        let tested = self.tests.iter().flat_map(|test| terms(test.leaf));
        let changed = self.changes.iter().flat_map(|change| &change.atom.args);
        let updated = self.updates.iter().flat_map(|update| &update.target.args);
        tested.chain(changed).chain(updated).filter(|used| *used == term).count()
    }

    /// Where one of its names is written.
    pub fn at(&self, name: &Name) -> Location<'w> {
        Location { source: self.source, span: name.span() }
    }

    /// The remedy of adding a condition. `time` is for a durative action, such as `at start`.
    pub(crate) fn add_to_condition(&self, time: &str, condition: &str) -> String {
        match self.duration {
            Some(_) => format!("add ({time} {condition}) to its condition"),
            None => format!("add {condition} to its precondition"),
        }
    }

    /// The remedy of adding an effect. `time` is for a durative action, such as `at end`.
    pub(crate) fn add_to_effect(&self, time: &str, effect: &str) -> String {
        match self.duration {
            Some(_) => format!("add ({time} {effect}) to the effect of `{}`", self.name),
            None => format!("add {effect} to the effect of `{}`", self.name),
        }
    }
}

impl<'w> Test<'w> {
    pub(crate) fn atom(&self) -> Option<&'w Atom> {
        match self.leaf {
            Condition::Atom(atom) => Some(atom),
            _ => None,
        }
    }
}

pub(crate) fn variable(declared: &TypedName) -> Term {
    Term::Variable(declared.name.clone())
}

/// An atom or its negation as PDDL.
pub(crate) fn literal(atom: &Atom, holds: bool) -> String {
    if holds { atom.to_string() } else { format!("(not {atom})") }
}
