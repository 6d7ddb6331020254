//! A world in the form that its checks read: the actions as lists of tests and changes (`Schema`), the initial facts by
//! predicate, and the objects grouped into `Kinds`. The checks use kinds in place of declared types, so that they work
//! on untyped PDDL too.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Atom, Condition, Effect, GroundAtom, Init, NumericExpr};
use lamma_pddl::{Formula, Name, all, reads};
use lamma_structure::actions::fluents;
use lamma_world::{World, idle, repairs};

use crate::kinds::{Facts, Kinds};
use crate::location::Location;
use crate::schema::Schema;

pub(crate) struct Site<'w> {
    pub world: &'w World,
    /// The problem's goal together with its optional jobs.
    pub goal: Condition,
    /// The actions that plans may use. The action for a lost robot is not among them.
    pub schemas: Vec<Schema<'w>>,
    pub kinds: Kinds<'w>,
    /// The predicates and functions that actions, rules or timed literals change.
    pub changing: BTreeSet<Name>,
    pub facts: Facts<'w>,
    /// The numbers that have an initial value, by function.
    pub numbers: Facts<'w>,
    /// The predicates and functions of the goal and the metric, and every word of the constraints and of the `[idle]`
    /// section of `world.toml`.
    pub wanted: BTreeSet<Name>,
}

impl<'w> Site<'w> {
    pub fn of(world: &'w World) -> Self {
        let task = &world.task;
        let mut changing = fluents(&task.domain.actions);
        let timed = world.timing.durative.iter().flat_map(|action| &action.effects);
        changing.extend(timed.flat_map(|timed| timed.effect.leaves()).filter_map(|effect| match effect {
            Effect::Add(atom) => Some(atom.predicate.clone()),
            _ => None,
        }));
        changing.extend(task.domain.axioms.iter().map(|axiom| axiom.head.name.clone()));
        changing.extend(world.timing.literals.iter().map(|literal| literal.atom.predicate.clone()));
        let (mut facts, mut numbers) = (Facts::new(), Facts::new());
        for item in &task.init {
            match item {
                Init::Fact(fact) => facts.entry(&fact.predicate).or_default().push(fact),
                Init::Value(term, _) => numbers.entry(&term.predicate).or_default().push(term),
            }
        }
        let kinds = Kinds::of(task, &facts, &changing);
        let planned =
            task.domain.actions.iter().filter(|action| Some(&action.name) != world.on_lost.as_ref());
        let schemas = planned.filter_map(|action| Schema::new(world, action, &kinds, &changing)).collect();
        let goal = all([task.goal.clone()].into_iter().chain(optional_goals(world)));
        Site { world, goal, schemas, kinds, changing, facts, numbers, wanted: wanted(world) }
    }

    pub(crate) fn facts_of(&self, predicate: &Name) -> &[&'w GroundAtom] {
        self.facts.get(predicate).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn is_static(&self, atom: &Atom) -> bool {
        !self.changing.contains(&atom.predicate)
    }

    pub(crate) fn is_derived(&self, atom: &Atom) -> bool {
        self.world.task.domain.axioms.iter().any(|axiom| axiom.head.name == atom.predicate)
    }

    pub(crate) fn is_timed(&self, predicate: &Name) -> bool {
        self.world.timing.literals.iter().any(|literal| literal.atom.predicate == *predicate)
    }

    /// Whether some action gives a fact of the predicate this truth value.
    pub(crate) fn is_written(&self, predicate: &Name, holds: bool) -> bool {
        self.schemas.iter().flat_map(|schema| schema.written(holds)).any(|atom| atom.predicate == *predicate)
    }

    /// Whether a duration or the change of some number depends on the function.
    pub(crate) fn is_in_formula(&self, function: &Name) -> bool {
        let formulas = self
            .schemas
            .iter()
            .flat_map(|it| it.updates.iter().map(|update| update.value).chain(it.duration));
        formulas.flat_map(NumericExpr::functions).any(|term| term.function == *function)
    }

    /// Whether the action's purpose is to see a hidden fact, as with `:observe`.
    pub(crate) fn is_sensing(&self, schema: &Schema<'_>) -> bool {
        let conditions = self.world.hidden.0.values().flat_map(|hidden| hidden.seen_when.leaves());
        let seen_by = BTreeSet::from_iter(conditions.flat_map(reads).map(|(name, _)| name));
        !schema.changes.is_empty()
            && schema.changes.iter().all(|change| seen_by.contains(&change.atom.predicate))
    }

    /// Where a name of the problem is written.
    pub fn at(&self, name: &Name) -> Location<'w> {
        // `repairs` is a report of warnings about the problem file, and so holds that file's text even if it is empty.
        Location { source: repairs(self.world).source(), span: name.span() }
    }

    /// Where the problem declares an object. A constant of a domain has no such place.
    pub(crate) fn declaration(&self, object: &Name) -> Option<Location<'w>> {
        let declared = self.world.task.objects.iter().find(|declared| declared.name == *object)?;
        Some(self.at(&declared.name))
    }
}

/// The facts for which the problem offers a reward, and which its goal does not require.
pub fn optional_goals(world: &World) -> Vec<Condition> {
    let mut optional = Vec::new();
    if world.constraints.has_only_rewards() {
        let mut known = BTreeSet::from_iter(world.task.goal.conjuncts().into_iter().map(ToString::to_string));
        for (variables, _, formula) in world.constraints.formulas.iter().flat_map(Formula::preferences) {
            let fact = formula.as_goal().map(|goal| match variables.is_empty() {
                true => goal,
                false => Condition::Forall(variables, Box::new(goal)),
            });
            optional.extend(fact.filter(|fact| known.insert(fact.to_string())));
        }
    }
    optional
}

fn wanted(world: &World) -> BTreeSet<Name> {
    let mut names = BTreeSet::new();
    for leaf in world.task.goal.leaves() {
        names.extend(reads(leaf).into_iter().map(|(name, _)| name.clone()));
    }
    let metric = world.task.metric.iter().flat_map(|metric| metric.expression.functions());
    names.extend(metric.map(|term| term.function.clone()));
    let preferences = world.constraints.in_actions.iter().map(|preference| &preference.formula);
    let mut texts =
        Vec::from_iter(world.constraints.formulas.iter().chain(preferences).map(ToString::to_string));
    texts.extend(idle(&world.settings).into_iter().flat_map(|idle| [idle.when("?r"), idle.goal("?r")]));
    let is_separator = |c: char| c.is_whitespace() || c == '(' || c == ')';
    names.extend(texts.iter().flat_map(|text| text.split(is_separator)).map(Name::new));
    names
}
