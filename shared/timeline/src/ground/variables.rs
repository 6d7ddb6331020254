//! State variables: the instances of mutex groups.

use lamma_pddl::durative::Moment;
use smallvec::SmallVec;

use super::lifted::{Arguments, Atom, Outcome, Schema, Term};
use super::translate::Translator;
use crate::ids::{Id, Map, Object, RobotId, SchemaId, Set, Symbol, Table, VariableId};
use crate::task::{Invariant, Task};

/// How a variable gets from one value to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    /// Always by way of the fact of this predicate, as a hand is empty between two loads.
    Star(Symbol),
    /// Along paths, as a robot's place does.
    Graph,
}

/// A mutex group of predicates.
pub(super) struct Group {
    /// Each with the positions of the arguments that name the variable.
    pub parts: Vec<(Symbol, Vec<usize>)>,
    shape: Shape,
    /// The predicates whose facts a robot only puts a thing into and takes it out of, as it does with a place.
    pub stopovers: Vec<Symbol>,
    /// How many values one variable has at most.
    size: usize,
}

pub(crate) struct Variable {
    pub group: usize,
    pub key: Arguments,
    pub shape: Shape,
    /// The robot whose own state it is.
    pub robot: Option<RobotId>,
    /// One that has no value at the start, and gets none from a timed literal, never has one.
    pub has_value: bool,
}

impl Variable {
    /// Whether it is the state of an object other than a robot.
    pub(crate) fn is_thing(&self) -> bool {
        self.robot.is_none() && !self.key.is_empty()
    }
}

pub(crate) struct Variables {
    /// Those that are best searched in come first.
    pub(super) groups: Vec<Group>,
    ids: Map<(usize, Arguments), VariableId>,
    pub all: Table<VariableId, Variable>,
}

impl Variables {
    pub(super) fn new(
        task: &Task,
        translator: &mut Translator<'_>,
        schemas: &Table<SchemaId, Schema>,
    ) -> Self {
        let exclusive = task.invariants.iter().filter(|invariant| is_exclusive_at_start(task, invariant));
        let groups = exclusive.filter_map(|invariant| group(task, invariant, translator, schemas));
        let mut groups = Vec::from_iter(groups.filter(|group| group.size > 1));
        groups.sort_by_key(|group| (group.shape != Shape::Graph, std::cmp::Reverse(group.size)));
        Variables { groups, ids: Map::default(), all: Table::default() }
    }

    /// Whether two variables are the same or share values, as where a crate is and what it stands on do while it is carried.
    pub(crate) fn overlap(&self, first: VariableId, second: VariableId) -> bool {
        let symbols = |variable: VariableId| {
            self.groups[self.all[variable].group].parts.iter().map(|(symbol, _)| *symbol)
        };
        first == second
            || self.all[first].key == self.all[second].key
                && symbols(first).any(|symbol| symbols(second).any(|other| other == symbol))
    }

    /// How many values a variable has at most.
    pub(crate) fn size(&self, variable: &Variable) -> usize {
        self.groups[variable.group].size
    }

    /// The variables that a fact is a value of.
    pub(super) fn of(
        &mut self,
        symbol: Symbol,
        args: &[Object],
        robots: &Table<Object, Option<RobotId>>,
    ) -> SmallVec<VariableId, 3> {
        let mut found = SmallVec::new();
        for (index, group) in self.groups.iter().enumerate() {
            let Some((_, positions)) = group.parts.iter().find(|(own, _)| *own == symbol) else { continue };
            let key: Arguments = positions.iter().map(|&position| args[position]).collect();
            let id = self.ids.entry((index, key.clone())).or_insert_with(|| {
                let robot = key.iter().find_map(|&object| robots[object]);
                self.all.push(Variable { group: index, key, shape: group.shape, robot, has_value: false })
            });
            found.push(*id);
        }
        found
    }
}

/// An invariant only says that no action adds to a variable's true facts. There may be several to begin with.
fn is_exclusive_at_start(task: &Task, invariant: &Invariant) -> bool {
    let mut keys = Set::default();
    task.facts.iter().all(|fact| {
        let positions = invariant.get(&fact.predicate);
        positions.is_none_or(|positions| {
            keys.insert(Vec::from_iter(positions.iter().map(|&at| fact.args.get(at))))
        })
    })
}

fn group(
    task: &Task,
    invariant: &Invariant,
    translator: &mut Translator<'_>,
    schemas: &Table<SchemaId, Schema>,
) -> Option<Group> {
    let mut group = Group { parts: Vec::new(), shape: Shape::Graph, stopovers: Vec::new(), size: 0 };
    let mut single_facts = Vec::new();
    for (predicate, key) in invariant {
        let signature = task.domain.predicates.iter().find(|signature| signature.name == *predicate)?;
        let symbol = Symbol::new(translator.names.symbols.get_index_of(predicate)?);
        let counted = signature.params.iter().enumerate().filter(|(position, _)| !key.contains(position));
        group.size += counted.map(|(_, parameter)| translator.objects_of(parameter).len()).product::<usize>();
        if key.len() == signature.params.len() {
            single_facts.push(symbol);
        }
        group.parts.push((symbol, key.clone()));
    }
    // Invariants are found on actions without their times, which hide a fact that holds only while a step runs.
    let at_start = |schema: &Schema, holds: bool| {
        let outcomes =
            schema.outcomes().filter(|(at, _, outcome)| *at == Moment::Start && outcome.moves(holds));
        outcomes.filter(|(_, atom, _)| group.parts.iter().any(|(symbol, _)| *symbol == atom.symbol)).count()
    };
    if schemas.values().any(|schema| at_start(schema, true) > at_start(schema, false)) {
        return None;
    }
    let enters = |schema: &Schema| {
        let mut added = schema.outcomes().filter(|(.., outcome)| matches!(outcome, Outcome::Fact(true)));
        added.any(|(_, atom, _)| group.parts.iter().any(|(symbol, _)| *symbol == atom.symbol))
    };
    let is_hub = |hub: &Symbol| {
        let mut changing = schemas.values().filter(|schema| enters(schema));
        changing.all(|schema| schema.outcomes().any(|(_, atom, _)| atom.symbol == *hub))
    };
    if let Some(hub) = single_facts.into_iter().find(is_hub) {
        group.shape = Shape::Star(hub);
    }
    let symbols = group.parts.iter().map(|(symbol, _)| *symbol);
    group.stopovers = symbols.filter(|&symbol| is_stopover(&group, symbol, schemas)).collect();
    Some(group)
}

/// Whether all ways into and out of a predicate's facts are by one other fact, which only says that the actor has the thing.
fn is_stopover(group: &Group, symbol: Symbol, schemas: &Table<SchemaId, Schema>) -> bool {
    let mut carried = Set::default();
    for schema in schemas.values() {
        let atoms = schema.outcomes().map(|(_, atom, _)| atom);
        let (own, others): (Vec<&Atom>, Vec<&Atom>) = atoms
            .filter(|atom| group.parts.iter().any(|(part, _)| *part == atom.symbol))
            .partition(|atom| atom.symbol == symbol);
        if own.windows(2).any(|pair| pair[0] != pair[1]) {
            return false;
        }
        for atom in others.into_iter().filter(|_| !own.is_empty()) {
            let key = group.parts.iter().filter(|(part, _)| *part == atom.symbol).flat_map(|(_, key)| key);
            let key = Vec::from_iter(key);
            let mut values = atom.args.iter().enumerate().filter(|(position, _)| !key.contains(&position));
            if !matches!((values.next(), values.next()), (Some((_, Term::Slot(0))), None)) {
                return false;
            }
            carried.insert(atom.symbol);
        }
    }
    carried.len() == 1
}
