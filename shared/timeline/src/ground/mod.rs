//! Grounding on demand: only the actions that the search asks for are instantiated.

mod changers;
pub(crate) mod condition;
mod join;
pub(crate) mod lifted;
pub(crate) mod operator;
pub(crate) mod relaxation;
mod scale;
mod translate;
pub(crate) mod variables;

use std::rc::Rc;

use lamma_pddl::ast::{AssignOp, GroundAtom};
use smallvec::SmallVec;

use crate::ids::{Fluent, Id, Map, Object, RobotId, SchemaId, Symbol, Table, VariableId};
use crate::task::{Failure, Task};
use crate::value::Ticks;
pub(crate) use changers::{Scope, Transition};
use condition::Condition;
use join::Relations;
use lifted::{Arguments, Binding, Outcome, Schema};
use operator::Operator;
pub(crate) use scale::Scale;
use translate::{Names, TOTAL_COST, Translator};
use variables::{Shape, Variables};

/// What actions, timed literals and goals do with a predicate or function.
#[derive(Clone, Copy, Default)]
pub(crate) struct Usage {
    pub is_number: bool,
    can_rise: bool,
    can_fall: bool,
    is_assigned: bool,
    /// Shifts that nothing reads, such as those of a cost, are left out.
    is_read: bool,
}

impl Usage {
    fn is_static(self) -> bool {
        !self.can_rise && !self.can_fall
    }
}

pub(crate) struct FluentInfo {
    pub symbol: Symbol,
    pub args: Arguments,
    pub initial: f64,
    /// The one that is best searched in comes first.
    pub variables: SmallVec<VariableId, 3>,
    /// Whether a timed literal changes it.
    pub is_timed: bool,
    is_in_goal: bool,
    /// Whether some action lowers it and whether one raises it, once that has been asked.
    can_change: [Option<bool>; 2],
}

/// A timed literal.
pub(crate) struct Literal {
    pub fluent: Fluent,
    pub holds: bool,
    /// From the start, in the domain's unit.
    pub time: f64,
}

pub(crate) struct Grounder {
    pub names: Names,
    pub schemas: Rc<Table<SchemaId, Schema>>,
    pub symbols: Table<Symbol, Usage>,
    initial: Relations,
    fluent_ids: Map<(Symbol, Arguments), Fluent>,
    pub fluents: Table<Fluent, FluentInfo>,
    pub variables: Variables,
    pub robots: Table<RobotId, Object>,
    pub robot_of: Table<Object, Option<RobotId>>,
    /// See [`Robot::busy_for`](crate::Robot::busy_for).
    pub busy_for: Table<RobotId, f64>,
    paces: Table<RobotId, f64>,
    /// From when on each [`Pending`](crate::Pending) fluent can be read, and from when on it can be written.
    pending: Map<Fluent, (f64, f64)>,
    /// See [`Task::served`].
    pub served: Vec<Vec<Fluent>>,
    partners_are_busy: bool,
    prices: Map<(Symbol, Arguments), f64>,
    pub scale: Scale,
    pub literals: Vec<Literal>,
    /// In the order of the task's.
    pub goals: Vec<Condition>,
    changers: Map<(Fluent, bool), Rc<[Rc<Operator>]>>,
    /// Elementary operations so far, of the search too.
    pub effort: u64,
    /// Those of them whose results are kept.
    pub setup_effort: u64,
}

impl Grounder {
    pub fn new(task: &Task) -> Result<Self, Failure> {
        let mut translator = Translator::new(task);
        let actions = task.domain.actions.iter().filter(|action| !action.params.is_empty());
        let schemas: Table<SchemaId, Schema> =
            actions.map(|action| translator.schema(action)).collect::<Result<_, _>>()?;
        let goals: Vec<_> =
            task.goals.iter().map(|goal| translator.goal(&goal.condition)).collect::<Result<_, _>>()?;
        let variables = Variables::new(task, &mut translator, &schemas);
        let names = translator.names;
        let mut symbols = usages(task, &names, &schemas)?;
        for (goal, _) in &goals {
            goal.visit_symbols(&mut |symbol| symbols[symbol].is_read = true);
        }
        let robots: Table<RobotId, Object> =
            task.robots.iter().map(|robot| names.object(&robot.name)).collect::<Result<_, _>>()?;
        let mut robot_of: Table<Object, Option<RobotId>> = names.objects.iter().map(|_| None).collect();
        robots.iter().for_each(|(robot, &object)| robot_of[object] = Some(robot));
        let prices =
            task.prices.functions.iter().map(|(function, price)| Ok((names.atom(function)?, *price)));
        let mut grounder = Grounder {
            initial: relations(task, &names),
            prices: prices.collect::<Result<_, Failure>>()?,
            names,
            schemas: Rc::new(schemas),
            symbols,
            fluent_ids: Map::default(),
            fluents: Table::default(),
            variables,
            robots,
            robot_of,
            busy_for: task.robots.iter().map(|robot| robot.busy_for).collect(),
            paces: task.robots.iter().map(|robot| robot.pace).collect(),
            pending: Map::default(),
            served: Vec::new(),
            partners_are_busy: task.partners_are_busy,
            scale: Scale::exact(!task.timing.is_empty()),
            literals: Vec::new(),
            goals: Vec::new(),
            changers: Map::default(),
            effort: 0,
            setup_effort: 0,
        };
        grounder.add_initial_fluents(task)?;
        grounder.scale = grounder.choose_scale(task);
        for (goal, slots) in &goals {
            let goal = grounder
                .condition(goal, &mut Binding::from_iter(std::iter::repeat_n(Object::default(), *slots)));
            goal.visit_fluents(&mut |fluent| grounder.fluents[fluent].is_in_goal = true);
            grounder.goals.push(goal);
        }
        for pending in &task.pending {
            if let Some(fluent) = grounder.fluent_of(&pending.atom) {
                grounder.pending.insert(fluent, (pending.readable, pending.writable));
            }
        }
        for atoms in &task.served {
            let fluents = atoms.iter().filter_map(|atom| grounder.fluent_of(atom)).collect();
            grounder.served.push(fluents);
        }
        Ok(grounder)
    }

    /// `None` for a fact or number that no step can change.
    fn fluent_of(&mut self, atom: &GroundAtom) -> Option<Fluent> {
        let (symbol, args) = self.names.atom(atom).ok()?;
        (!self.symbols[symbol].is_static()).then(|| self.fluent(symbol, args))
    }

    /// Numbers the fluents that have a value at the start, and those of timed literals. All later ones start at 0.
    fn add_initial_fluents(&mut self, task: &Task) -> Result<(), Failure> {
        for symbol in self.symbols.ids() {
            if !self.symbols[symbol].is_static() {
                for args in Vec::from_iter(self.initial.entries(symbol).map(|(args, _)| args.clone())) {
                    self.fluent(symbol, args);
                }
            }
        }
        for literal in task.timing.literals.iter().filter(|literal| literal.time >= task.now) {
            let (symbol, args) = self.names.atom(&literal.atom)?;
            let fluent = self.fluent(symbol, args);
            self.fluents[fluent].is_timed = true;
            self.literals.push(Literal { fluent, holds: literal.holds, time: literal.time - task.now });
        }
        for &variable in self.fluents.values().flat_map(|fluent| &fluent.variables) {
            self.variables.all[variable].has_value = true;
        }
        Ok(())
    }

    pub(crate) fn fluent(&mut self, symbol: Symbol, args: Arguments) -> Fluent {
        let key = (symbol, args);
        if let Some(&known) = self.fluent_ids.get(&key) {
            return known;
        }
        let args = key.1.clone();
        let initial = self.initial.value(symbol, &args).unwrap_or(0.0);
        let variables = self.variables.of(symbol, &args, &self.robot_of);
        let info = FluentInfo {
            symbol,
            args,
            initial,
            variables,
            is_timed: false,
            is_in_goal: false,
            can_change: [None; 2],
        };
        let fluent = self.fluents.push(info);
        self.fluent_ids.insert(key, fluent);
        fluent
    }

    /// The effort without that for what is kept, such as operators and graphs.
    pub(crate) fn search_effort(&self) -> u64 {
        self.effort - self.setup_effort
    }

    pub(crate) fn is_number(&self, fluent: Fluent) -> bool {
        self.symbols[self.fluents[fluent].symbol].is_number
    }

    /// Whether a fact says where a robot is, or is another value that it reaches along a path.
    pub(crate) fn is_place(&self, fluent: Fluent) -> bool {
        self.graph_variable(fluent).is_some_and(|variable| self.variables.all[variable].robot.is_some())
    }

    /// Whether a number has no value and never gets one. `total-cost` starts at 0.
    fn is_undefined(&self, symbol: Symbol, args: &[Object]) -> bool {
        !self.symbols[symbol].is_assigned
            && self.initial.value(symbol, args).is_none()
            && self.names.symbols[symbol.index()] != TOTAL_COST
    }

    /// The variable along whose transitions a fact is reached.
    pub(crate) fn graph_variable(&self, fluent: Fluent) -> Option<VariableId> {
        let first = self.fluents[fluent].variables.first().copied();
        first.filter(|&variable| self.variables.all[variable].shape == Shape::Graph)
    }

    /// The first robot among a fluent's arguments.
    pub(crate) fn robot_in(&self, fluent: Fluent) -> Option<RobotId> {
        self.fluents[fluent].args.iter().find_map(|&object| self.robot_of[object])
    }

    pub(crate) fn atom(&self, fluent: Fluent) -> GroundAtom {
        let FluentInfo { symbol, args, .. } = &self.fluents[fluent];
        let args = args.iter().map(|object| self.names.objects[object.index()].clone());
        GroundAtom::new(self.names.symbols[symbol.index()].clone(), args)
    }

    /// What an amount of the objective weighs against ticks of makespan.
    pub(crate) fn cost(&self, amount: f64) -> Ticks {
        self.scale.cost(amount)
    }
}

fn usages(
    task: &Task,
    names: &Names,
    schemas: &Table<SchemaId, Schema>,
) -> Result<Table<Symbol, Usage>, Failure> {
    let is_predicate =
        |name: &lamma_pddl::Name| task.domain.predicates.iter().any(|predicate| predicate.name == *name);
    let mut symbols: Table<Symbol, Usage> = Table::default();
    for name in &names.symbols {
        symbols.push(Usage { is_number: !is_predicate(name), ..Usage::default() });
    }
    for schema in schemas.values() {
        schema.visit_read_symbols(&mut |symbol| symbols[symbol].is_read = true);
        for (_, atom, outcome) in schema.outcomes() {
            // An amount may be negative, so a number can go either way.
            let usage = &mut symbols[atom.symbol];
            usage.is_assigned |= matches!(outcome, Outcome::Number(AssignOp::Assign, _));
            usage.can_rise |= usage.is_number || outcome.moves(true);
            usage.can_fall |= usage.is_number || outcome.moves(false);
        }
    }
    for literal in task.timing.literals.iter().filter(|literal| literal.time >= task.now) {
        let usage = &mut symbols[names.symbol(&literal.atom.predicate)?];
        usage.can_rise |= literal.holds;
        usage.can_fall |= !literal.holds;
    }
    Ok(symbols)
}

/// What names an unknown object or symbol is left out: no action can read it.
fn relations(task: &Task, names: &Names) -> Relations {
    let mut relations = Relations::new(names.symbols.len());
    let facts = task.facts.iter().map(|fact| (fact, 1.0));
    for (atom, value) in facts.chain(task.values.iter().map(|(function, value)| (function, *value))) {
        if let Ok((symbol, args)) = names.atom(atom) {
            relations.insert(symbol, args, value);
        }
    }
    relations
}
