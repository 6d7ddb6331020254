//! Ground actions, as ranges that they need and changes that they make.

use lamma_pddl::ast::AssignOp;
use lamma_pddl::durative::Moment;
use smallvec::SmallVec;

use super::Grounder;
use super::condition::{Condition, Number};
use super::lifted::{Binding, Effect, Outcome, Phase, Schema};
use super::scale::SEPARATION;
use crate::ids::{Fluent, RobotId, SchemaId};
use crate::value::{Change, Range, Ticks};

/// A fluent's value as a step requires it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Need {
    pub fluent: Fluent,
    pub phase: Phase,
    pub range: Range,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Write {
    pub fluent: Fluent,
    pub at: Moment,
    pub change: Change,
}

#[derive(Clone, Debug)]
pub(crate) struct Operator {
    pub schema: SchemaId,
    pub binding: Binding,
    actor: RobotId,
    /// The robots that it occupies. The equipment does not occupy its actor.
    pub robots: SmallVec<RobotId, 2>,
    pub needs: Vec<Need>,
    /// At most one for each fluent and moment.
    pub writes: Vec<Write>,
    /// The duration in the domain's unit, and in ticks at its robots' pace. If it depends on the state: that in the
    /// initial state.
    pub time: f64,
    pub duration: Ticks,
    /// The earliest start that the running steps of an earlier plan allow, in the domain's unit and in ticks.
    pub release: f64,
    pub earliest: Ticks,
    /// What it adds to the objective, in its unit and in ticks.
    pub price: f64,
    pub cost: Ticks,
    /// What is known only once the step has its time.
    pub open: Option<Box<Open>>,
}

/// The parts of an operator that depend on the state.
#[derive(Clone, Debug, Default)]
pub(crate) struct Open {
    /// Disjunctions, and comparisons of several fluents.
    pub conditions: Vec<(Phase, Condition)>,
    pub duration: Option<Number>,
    /// Indices into the schema's effects.
    pub effects: Vec<usize>,
}

/// The values of fluents just before a step starts, while it runs, or just before it ends.
pub(crate) type Valuation<'a> = &'a dyn Fn(Fluent, Phase) -> f64;

impl Operator {
    pub fn actor(&self) -> RobotId {
        self.actor
    }

    pub(crate) fn is_equipment(&self) -> bool {
        self.robots.first() != Some(&self.actor)
    }

    pub(crate) fn offset(&self, at: Moment) -> Ticks {
        match at {
            Moment::Start => 0,
            Moment::End => self.duration,
        }
    }

    /// The first and the last tick, from its start, after whose changes a condition must hold.
    pub(crate) fn span(&self, phase: Phase) -> (Ticks, Ticks) {
        match phase {
            Phase::Start => (-1, -1),
            Phase::During => (0, self.duration - 1),
            Phase::End => (self.duration - 1, self.duration - 1),
        }
    }

    pub fn write(&self, fluent: Fluent, at: Moment) -> Option<Change> {
        self.writes.iter().find(|write| write.fluent == fluent && write.at == at).map(|write| write.change)
    }

    /// Whether it takes back at its end what it does to a fact at its start.
    pub(crate) fn is_passing(&self, fluent: Fluent) -> bool {
        let ends = [Moment::Start, Moment::End].map(|at| self.write(fluent, at));
        matches!(ends, [Some(Change::Set(first)), Some(Change::Set(second))] if first != second)
    }

    /// What it adds to a number in all.
    pub(crate) fn shift(&self, fluent: Fluent) -> f64 {
        let own = self.writes.iter().filter(|write| write.fluent == fluent);
        own.map(|write| if let Change::Shift(amount) = write.change { amount } else { 0.0 }).sum()
    }

    /// The range that a need asks of others. `None` if the operator's own start sets the value.
    pub(crate) fn required(&self, need: &Need) -> Option<Range> {
        if need.phase == Phase::Start {
            return Some(need.range);
        }
        match self.write(need.fluent, Moment::Start) {
            None => Some(need.range),
            Some(Change::Shift(amount)) => Some(need.range.shifted(-amount)),
            Some(Change::Set(_)) => None,
        }
    }

    /// Adds a condition. `false` if it cannot hold.
    fn require(&mut self, phase: Phase, condition: Condition) -> bool {
        match condition {
            Condition::All(parts) => return parts.into_iter().all(|part| self.require(phase, part)),
            Condition::Within(fluent, range) => self.needs.push(Need { fluent, phase, range }),
            condition if condition.is_false() => return false,
            condition => self.open.get_or_insert_default().conditions.push((phase, condition)),
        }
        true
    }

    /// Of two changes at one moment, an add wins over a delete and shifts add up.
    fn add_write(&mut self, new: Write) {
        let Some(old) = self.writes.iter_mut().find(|old| old.fluent == new.fluent && old.at == new.at)
        else {
            return self.writes.push(new);
        };
        old.change = match (old.change, new.change) {
            (Change::Shift(first), Change::Shift(second)) => Change::Shift(first + second),
            (Change::ADD, Change::DELETE) => Change::ADD,
            (_, second) => second,
        };
    }

    fn rely_on(&mut self, phase: Phase, reasons: &mut Vec<(Fluent, Range)>) {
        self.needs.extend(reasons.drain(..).map(|(fluent, range)| Need { fluent, phase, range }));
    }
}

impl Grounder {
    /// The operator of a binding, if static facts allow it. With `firing`, the conditions of that effect are required too.
    pub(crate) fn operator(
        &mut self,
        id: SchemaId,
        mut binding: Binding,
        firing: Option<usize>,
    ) -> Option<Operator> {
        let schemas = self.schemas.clone();
        let schema = &schemas[id];
        let actor = self.robot_of[binding[0]].filter(|&robot| schema.is_skill_of[robot])?;
        let mut operator = Operator {
            schema: id,
            actor,
            robots: self.occupied(schema, actor, &binding),
            binding: Binding::new(),
            needs: Vec::new(),
            writes: Vec::new(),
            time: 0.0,
            duration: 0,
            release: 0.0,
            earliest: 0,
            price: 0.0,
            cost: 0,
            open: None,
        };
        let guards = firing.into_iter().flat_map(|effect| &schema.effects[effect].conditions);
        for (phase, formula) in schema.conditions.iter().chain(guards) {
            operator.require(*phase, self.condition(formula, &mut binding)).then_some(())?;
        }
        if let Some(duration) = &schema.duration {
            let duration = self.number(duration, &binding);
            let time = duration.evaluate(&|fluent| self.fluents[fluent].initial, 0.0, &mut Vec::new());
            if matches!(duration, Number::Constant(_)) {
                (time >= 0.0 && time.is_finite()).then_some(())?;
            } else {
                operator.open.get_or_insert_default().duration = Some(duration);
            }
            self.set_duration(&mut operator, time);
        } else if !self.scale.is_temporal {
            // A slow robot stays busy after the tick of its step.
            operator.duration = self.scale.ticks(self.pace(&operator) - 1.0);
        }
        for (index, effect) in schema.effects.iter().enumerate() {
            if !self.add_constant_effect(&mut operator, effect, &mut binding) {
                operator.open.get_or_insert_default().effects.push(index);
            }
        }
        operator.cost = self.cost(operator.price);
        operator.binding = binding;
        self.set_release(&mut operator);
        self.effort += 20;
        operator.price.is_finite().then_some(operator)
    }

    fn occupied(&self, schema: &Schema, actor: RobotId, binding: &Binding) -> SmallVec<RobotId, 2> {
        let mut robots = SmallVec::from_iter((!schema.is_equipment).then_some(actor));
        let others = &binding[1..if self.partners_are_busy { schema.parameters.len() } else { 1 }];
        for partner in others.iter().filter_map(|&object| self.robot_of[object]) {
            if !robots.contains(&partner) {
                robots.push(partner);
            }
        }
        robots
    }

    fn set_duration(&self, operator: &mut Operator, time: f64) {
        operator.time = ((time / SEPARATION).round() * SEPARATION).max(SEPARATION);
        operator.duration = self.scale.ticks(operator.time * self.pace(operator)).max(1);
    }

    /// That of its slowest robot.
    fn pace(&self, operator: &Operator) -> f64 {
        operator.robots.iter().map(|&robot| self.paces[robot]).fold(1.0, f64::max)
    }

    fn set_release(&self, operator: &mut Operator) {
        if self.pending.is_empty() {
            return;
        }
        let lead = |is_at_end: bool| if is_at_end { operator.time } else { 0.0 };
        let mut release: f64 = 0.0;
        for need in &operator.needs {
            if let Some((readable, _)) = self.pending.get(&need.fluent) {
                release = release.max(readable - lead(need.phase == Phase::End));
            }
        }
        // Shifts of one number commute.
        for write in operator.writes.iter().filter(|write| matches!(write.change, Change::Set(_))) {
            if let Some((_, writable)) = self.pending.get(&write.fluent) {
                release = release.max(writable - lead(write.at == Moment::End));
            }
        }
        (operator.release, operator.earliest) = (release, self.scale.ticks(release));
    }

    /// Adds an effect that is the same in every state. `false` for any other.
    fn add_constant_effect(
        &mut self,
        operator: &mut Operator,
        effect: &Effect,
        binding: &mut Binding,
    ) -> bool {
        if !effect.variables.is_empty() {
            return false;
        }
        let mut is_certain = true;
        for (_, formula) in &effect.conditions {
            let condition = self.condition(formula, binding);
            if condition.is_false() {
                return true;
            }
            is_certain &= condition.is_true();
        }
        let is_constant = |(.., outcome): &(_, _, Outcome)| match outcome {
            Outcome::Fact(_) => true,
            Outcome::Number(AssignOp::ScaleUp | AssignOp::ScaleDown, _) => false,
            Outcome::Number(_, amount) => matches!(self.number(amount, binding), Number::Constant(_)),
        };
        is_certain && effect.outcomes.iter().all(is_constant) && {
            self.add_outcomes(operator, effect, binding, &|_, _| f64::NAN);
            true
        }
    }

    fn add_outcomes(
        &mut self,
        operator: &mut Operator,
        effect: &Effect,
        binding: &Binding,
        values: Valuation<'_>,
    ) {
        for (at, atom, outcome) in &effect.outcomes {
            let key = (atom.symbol, atom.arguments(binding));
            let change = match outcome {
                Outcome::Fact(holds) => Change::Set(f64::from(*holds)),
                Outcome::Number(op, amount) => {
                    let phase = if *at == Moment::Start { Phase::Start } else { Phase::End };
                    let amount = self.number(amount, binding);
                    let amount = Self::read_number(operator, &amount, phase, values);
                    let mut before = || {
                        let own = Number::Fluent(self.fluent(key.0, key.1.clone()));
                        Self::read_number(operator, &own, phase, values)
                    };
                    match op {
                        AssignOp::Assign => Change::Set(amount),
                        AssignOp::Increase => Change::Shift(amount),
                        AssignOp::Decrease => Change::Shift(-amount),
                        AssignOp::ScaleUp => Change::Set(before() * amount),
                        AssignOp::ScaleDown => Change::Set(before() / amount),
                    }
                }
            };
            if let Change::Shift(amount) = change {
                // An undefined amount makes the price undefined, which rules the operator out.
                operator.price += amount * self.prices.get(&key).unwrap_or(&0.0);
            }
            let is_shift = matches!(change, Change::Shift(_));
            if is_shift && self.is_undefined(key.0, &key.1) {
                operator.price = f64::NAN;
            }
            if self.symbols[atom.symbol].is_read || !is_shift {
                operator.add_write(Write { fluent: self.fluent(key.0, key.1), at: *at, change });
            }
        }
    }

    /// A fluent's value for a step, with what its own start has done to it.
    fn value_for(operator: &Operator, fluent: Fluent, phase: Phase, values: Valuation<'_>) -> f64 {
        let value = values(fluent, phase);
        let own = operator.write(fluent, Moment::Start).filter(|_| phase != Phase::Start);
        own.map_or(value, |change| change.applied_to(value))
    }

    fn read_number(operator: &mut Operator, number: &Number, phase: Phase, values: Valuation<'_>) -> f64 {
        let mut reasons = Vec::new();
        let value = number.evaluate(
            &|fluent| Self::value_for(operator, fluent, phase, values),
            operator.time,
            &mut reasons,
        );
        operator.rely_on(phase, &mut reasons);
        value
    }

    fn read_condition(
        operator: &mut Operator,
        condition: &Condition,
        phase: Phase,
        values: Valuation<'_>,
    ) -> bool {
        let mut reasons = Vec::new();
        let holds =
            condition.evaluate(&|fluent| Self::value_for(operator, fluent, phase, values), &mut reasons);
        operator.rely_on(phase, &mut reasons);
        holds
    }

    /// The operator as it acts on these values: with nothing open, and with needs that keep it so. The error is the index
    /// of an open condition that does not hold, or `None` if a number is undefined.
    pub fn resolve(&mut self, operator: &Operator, values: Valuation<'_>) -> Result<Operator, Option<usize>> {
        let mut resolved = operator.clone();
        let Some(open) = resolved.open.take() else { return Ok(resolved) };
        for (index, (phase, condition)) in open.conditions.iter().enumerate() {
            Self::read_condition(&mut resolved, condition, *phase, values)
                .then_some(())
                .ok_or(Some(index))?;
        }
        if let Some(duration) = &open.duration {
            let time = Self::read_number(&mut resolved, duration, Phase::Start, values);
            (time >= SEPARATION / 2.0 && time.is_finite()).then_some(()).ok_or(None)?;
            self.set_duration(&mut resolved, time);
        }
        let schemas = self.schemas.clone();
        let mut binding = operator.binding.clone();
        for &index in &open.effects {
            self.add_open_effect(
                &mut resolved,
                &schemas[operator.schema].effects[index],
                0,
                &mut binding,
                values,
            );
        }
        resolved.cost = self.cost(resolved.price);
        self.set_release(&mut resolved);
        self.effort += 4 + resolved.needs.len() as u64;
        if resolved.price.is_finite() { Ok(resolved) } else { Err(None) }
    }

    /// Adds an effect for all values of its variables from this one on.
    fn add_open_effect(
        &mut self,
        operator: &mut Operator,
        effect: &Effect,
        variable: usize,
        binding: &mut Binding,
        values: Valuation<'_>,
    ) {
        if let Some(parameter) = effect.variables.get(variable) {
            for &object in parameter.objects.iter() {
                binding[parameter.slot] = object;
                self.add_open_effect(operator, effect, variable + 1, binding, values);
            }
            return;
        }
        let first = operator.needs.len();
        for (phase, formula) in &effect.conditions {
            let own = operator.needs.len();
            let condition = self.condition(formula, binding);
            if !Self::read_condition(operator, &condition, *phase, values) {
                // One false condition is reason enough.
                operator.needs.drain(first..own);
                return;
            }
        }
        self.add_outcomes(operator, effect, binding, values);
    }
}
