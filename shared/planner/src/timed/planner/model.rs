//! What the operators of a compiled task mean in time. Facts and numbers that order happenings are numbered here as
//! *resources*: the grounded task has dropped many of them, such as a hand that is taken and given back.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use lamma_pddl::Name;
use lamma_pddl::ast::{ArithmeticOp, AssignOp, Comparison, GroundAtom, NumericExpr, Term, TypedName};
use lamma_pddl::durative::{DURATION, ELAPSED, Moment};

use super::compile::{Origin, Part};
use super::input::{Input, interpreter_error};
use super::syntax::written;
use super::windows::{Span, Window};
use crate::ground::GroundError;
use crate::interpreter::{GroundCondition, GroundExpr, InterpretError, Outcome};
use crate::numeric::Expression;
use crate::plan::{GroundAct, Literal};
use crate::search::Meter;
use crate::task::{OperatorId, Task};
use crate::timed::action::{TimedAction, margin};
use crate::timed::clock::{FOREVER, Ticks, ticks, ticks_above};
use crate::timed::footprint::{DERIVED, Target, Use};

/// The numeric variable that holds `?duration` in effects and `total-time` in the metric.
pub(super) const TIME: usize = 0;

/// An operator's use of a resource.
#[derive(Clone, Copy, Debug)]
pub(super) struct Access {
    pub resource: u32,
    pub how: Use,
    pub at_end: bool,
}

/// The temporal side of one operator.
#[derive(Debug, Default)]
pub(super) struct Activity {
    pub part: Part,
    /// The same for the start and the end of one action.
    pub act: usize,
    /// A start also lists the accesses of its end.
    pub accesses: Vec<Access>,
    /// Its duration unless that depends on the state; of a timed literal, its time.
    pub length: Ticks,
    pub variable_length: Option<Expression>,
    pub rounds_up: bool,
    /// How long a split action may be stretched to.
    pub longest: Ticks,
    pub windows: Vec<Window>,
    /// What nobody may do while a split action runs.
    pub forbids: Vec<(u32, Use)>,
    /// Unconditional numeric effects; empty where neither durations nor the metric read changing numbers.
    pub changes: Vec<(AssignOp, usize, Expression)>,
}

impl Activity {
    #[inline]
    pub(crate) fn length(&self, numbers: &[u64]) -> Ticks {
        let Some(length) = &self.variable_length else { return self.length };
        if self.rounds_up { ticks_above(length.value(numbers)) } else { ticks(length.value(numbers)) }.max(1)
    }
}

pub(super) struct Model {
    pub activities: Vec<Activity>,
    pub resources: usize,
    /// The initial values of the numeric variables, as bits.
    pub numbers: Vec<u64>,
    /// To be minimised.
    pub objective: Expression,
    /// When the plan may end.
    pub goal_windows: Vec<Window>,
    /// The operators that are timed literals.
    pub literals: Vec<OperatorId>,
    pub now: Ticks,
}

impl Model {
    pub fn new(
        input: &Input<'_>,
        task: &Task,
        origins: &BTreeMap<Name, Origin>,
        meter: &Meter<'_>,
    ) -> Result<Model, GroundError> {
        let mut builder = Builder::new(input, origins);
        let (mut activities, mut literals) = (Vec::with_capacity(task.operators.len()), Vec::new());
        for operator in (0..task.operators.len() as u32).map(OperatorId) {
            meter.check(|| 2 * size_of_val(&activities[..])).map_err(GroundError::GaveUp)?;
            let act = task.act(operator);
            let activity = builder.activity(&origins[&act.action], act.args)?;
            literals.extend(matches!(activity.part, Part::Literal(_)).then_some(operator));
            activities.push(activity);
        }
        let objective = match &input.problem.metric {
            None => Expression::Variable(TIME as u32),
            Some(metric) if metric.minimize => builder.expression(&bind(&metric.expression, &[], &[])),
            Some(metric) => {
                let value = builder.expression(&bind(&metric.expression, &[], &[]));
                Expression::operation(ArithmeticOp::Subtract, vec![value])
            }
        };
        let goal =
            input.timed.interpreter().ground_condition(&input.problem.goal).map_err(interpreter_error)?;
        Ok(Model {
            goal_windows: builder.windows(&goal, Span::Start).collect(),
            resources: builder.resources.len(),
            numbers: builder.numbers,
            now: ticks_above(input.now),
            activities,
            objective,
            literals,
        })
    }
}

struct Builder<'a> {
    input: &'a Input<'a>,
    /// The predicates and functions that are resources.
    changing: BTreeSet<Name>,
    tracks_numbers: bool,
    timed_facts: HashMap<&'a GroundAtom, Vec<(Ticks, bool)>>,
    resources: HashMap<Target, u32>,
    acts: HashMap<GroundAct, usize>,
    variables: HashMap<GroundAtom, usize>,
    numbers: Vec<u64>,
}

impl<'a> Builder<'a> {
    fn new(input: &'a Input<'a>, origins: &BTreeMap<Name, Origin>) -> Self {
        let mut changing = written(input.domain);
        changing.insert(DERIVED.into());
        let mut timed_facts: HashMap<_, Vec<_>> = HashMap::new();
        for literal in input.literals() {
            timed_facts.entry(&literal.atom).or_default().push((ticks(literal.time), literal.holds));
            if !input.windowed.contains(&literal.atom.predicate) {
                changing.insert(literal.atom.predicate.clone());
            }
        }
        let metric = input.problem.metric.iter().map(|metric| &metric.expression);
        let mut read =
            origins.values().map(|origin| &origin.duration).chain(metric).flat_map(NumericExpr::functions);
        let tracks_numbers = read.any(|term| changing.contains(&term.function));
        let (resources, acts, variables) = Default::default();
        Builder { input, changing, tracks_numbers, timed_facts, resources, acts, variables, numbers: vec![0] }
    }

    fn activity(&mut self, origin: &Origin, args: Vec<Name>) -> Result<Activity, GroundError> {
        let (input, part) = (self.input, origin.part);
        let mut activity = Activity { part, ..Activity::default() };
        if let Part::Literal(index) = part {
            let literal = &input.literals()[index];
            self.access(&mut activity, input.timed.literal_footprint(literal), false);
            return Ok(Activity { length: ticks(literal.time), ..activity });
        }
        let act = GroundAct { action: origin.action.clone(), args };
        let action = input.timed.action(&act).map_err(|_| interpreter_error(InterpretError::TooLarge))?;
        for (at, span) in [(Moment::Start, Span::Start), (Moment::End, Span::End)] {
            let Some(half) = action.half(at).filter(|_| part != Part::End || at == Moment::End) else {
                continue;
            };
            let mut uses = input.timed.footprint_in(None, &action, at);
            uses.retain(|(target, _)| self.changing.contains(&target.atom().predicate));
            self.access(
                &mut activity,
                uses.into_iter().chain(input.constraints.occupied(&act)),
                at == Moment::End,
            );
            activity.windows.extend(self.windows(&half.precondition, span));
        }
        self.track_changes(&mut activity, &action);
        let Some(during) = &action.during else {
            return Ok(Activity { length: input.constraints.delay(), ..activity });
        };
        activity.windows.extend(self.windows(&during.precondition, Span::OverAll));
        activity.rounds_up = action.reads_duration;
        activity.variable_length = Some(self.expression(&bind(&origin.duration, &origin.params, &act.args)));
        activity.length = activity.length(&self.numbers);
        activity.variable_length.take_if(|length| length.constant().is_some());
        if part != Part::Whole {
            let broken =
                literals(&during.precondition).map(|l| (Target::Fact(l.atom.clone()), Use::making(!l.holds)));
            let forbidden = broken.chain(input.constraints.occupied(&act));
            activity.forbids = forbidden.map(|(target, how)| (self.resource(target), how)).collect();
            activity.longest = self.longest(&action);
            let next = self.acts.len();
            activity.act = *self.acts.entry(act).or_insert(next);
        }
        Ok(activity)
    }

    fn longest(&self, action: &TimedAction) -> Ticks {
        if !action.is_flexible() || action.reads_duration {
            return 0;
        }
        let upper =
            action.bounds.iter().filter(|(_, is, _)| matches!(is, Comparison::Less | Comparison::LessEqual));
        let values = upper
            .filter_map(|(_, is, value)| Some(value.value(&self.input.state.values).ok()? + margin(*is)));
        values.map(ticks).fold(FOREVER, Ticks::min)
    }

    fn track_changes(&mut self, activity: &mut Activity, action: &TimedAction) {
        let start = action.half(Moment::Start).filter(|_| activity.part != Part::End);
        let rest =
            action.during.iter().chain(action.half(Moment::End)).filter(|_| activity.part != Part::Start);
        for effect in start.into_iter().chain(rest).flat_map(|half| &half.effects) {
            if let Outcome::Assign(op, target, value) = &effect.outcome
                && self.tracks_numbers
                && effect.condition.is_true()
            {
                activity.changes.push((*op, self.variable(target), self.expression(value)));
            }
        }
    }

    fn resource(&mut self, target: Target) -> u32 {
        let next = self.resources.len() as u32;
        *self.resources.entry(target).or_insert(next)
    }

    fn access(
        &mut self,
        activity: &mut Activity,
        uses: impl IntoIterator<Item = (Target, Use)>,
        at_end: bool,
    ) {
        activity.accesses.extend(uses.into_iter().map(|(target, how)| Access {
            resource: self.resource(target),
            how,
            at_end,
        }));
    }

    fn windows(&self, condition: &GroundCondition, span: Span) -> impl Iterator<Item = Window> {
        literals(condition).filter(|literal| self.input.windowed.contains(&literal.atom.predicate)).map(
            move |literal| {
                let changes = self.timed_facts.get(&literal.atom).into_iter().flatten();
                let initially = self.input.state.facts.contains(&literal.atom) == literal.holds;
                Window::new(span, initially, changes.map(|&(time, holds)| (time, holds == literal.holds)))
            },
        )
    }

    fn initial(&self, function: &GroundAtom) -> f64 {
        self.input.state.values.get(function).copied().unwrap_or(0.0)
    }

    fn variable(&mut self, function: &GroundAtom) -> usize {
        let initial = self.initial(function);
        *self.variables.entry(function.clone()).or_insert_with(|| {
            self.numbers.push(initial.to_bits());
            self.numbers.len() - 1
        })
    }

    fn expression(&mut self, value: &GroundExpr) -> Expression {
        match value {
            GroundExpr::Number(number) => Expression::Constant(*number),
            GroundExpr::Value(of)
                if [DURATION, ELAPSED, "total-time"].iter().any(|name| of.predicate == *name) =>
            {
                Expression::Variable(TIME as u32)
            }
            GroundExpr::Value(of) if self.changing.contains(&of.predicate) => {
                Expression::Variable(self.variable(of) as u32)
            }
            GroundExpr::Value(of) => Expression::Constant(self.initial(of)),
            GroundExpr::Operation(op, parts) => {
                Expression::operation(*op, parts.iter().map(|part| self.expression(part)).collect())
            }
        }
    }
}

/// The conjuncts that are literals.
fn literals(condition: &GroundCondition) -> impl Iterator<Item = &Literal> {
    let parts =
        if let GroundCondition::And(parts) = condition { parts } else { std::slice::from_ref(condition) };
    parts
        .iter()
        .filter_map(|part| if let GroundCondition::Literal(literal) = part { Some(literal) } else { None })
}

/// The expression with arguments in place of parameters.
fn bind(value: &NumericExpr, params: &[TypedName], args: &[Name]) -> GroundExpr {
    let object = |term: &Term| match term {
        Term::Constant(name) => name.clone(),
        Term::Variable(name) => {
            params.iter().position(|param| param.name == *name).map_or(name, |at| &args[at]).clone()
        }
    };
    match value {
        NumericExpr::Number(number) => GroundExpr::Number(number.value()),
        NumericExpr::Function(term) => {
            GroundExpr::Value(GroundAtom::new(term.function.clone(), term.args.iter().map(object)))
        }
        NumericExpr::Operation(op, parts) => {
            GroundExpr::Operation(*op, parts.iter().map(|part| bind(part, params, args)).collect())
        }
    }
}
