//! One outcome of an action with all that it depends on, divided among the robots that it needs.

use lamma_pddl::ast::{ArithmeticOp, AssignOp, Comparison};
use lamma_pddl::durative::Moment;

use crate::ground::Grounder;
use crate::ground::lifted::{Atom, Effect, Expression, Formula, Outcome, Parameter, Phase, Schema};
use crate::ids::{SchemaId, Symbol};

/// No step takes so long.
const ENDLESS: f64 = 1e15;

/// Each of its instances is a rule.
pub(super) struct Template<'a> {
    pub id: SchemaId,
    pub schema: &'a Schema,
    /// Its effect's position in the schema.
    pub effect: usize,
    pub at: Moment,
    pub atom: &'a Atom,
    /// What happens to the atom. An assignment that depends on the state counts as an increase and as a decrease.
    pub outcome: Outcome,
    /// Those that are about no role.
    pub conditions: Vec<Formula>,
    pub roles: Vec<Role>,
    pub is_envelope: bool,
    /// Those of an envelope's end that are about no robot.
    pub final_conditions: Vec<Formula>,
}

/// A parameter for a robot that the outcome is not about.
pub(super) struct Role {
    pub slot: usize,
    pub conditions: Vec<Formula>,
    /// The other slots that these mention.
    pub context: Vec<usize>,
    /// Whether the role has no conditions but the action's own, so that all outcomes can share it.
    pub is_plain: bool,
    /// Whether the step's duration depends on the robot.
    pub sets_duration: bool,
}

impl Grounder {
    /// The ways to change a function, or to give a predicate's facts this value.
    pub(super) fn templates<'a>(
        &self,
        schemas: impl Iterator<Item = (SchemaId, &'a Schema)>,
        symbol: Symbol,
        holds: bool,
    ) -> Vec<Template<'a>> {
        let mut templates = Vec::new();
        for (id, schema) in schemas {
            let is_envelope = self.schemas.iter().any(|(other, inner)| other != id && schema.encloses(inner));
            for (index, effect) in schema.effects.iter().enumerate() {
                for own @ (at, atom, outcome) in effect.outcomes.iter().filter(|own| own.1.symbol == symbol) {
                    // What a step takes and gives back is no gain.
                    let is_gain = match outcome {
                        Outcome::Fact(new) => *new == holds && !is_required(schema, atom, holds),
                        Outcome::Number(..) => !schema.is_passing(own),
                    };
                    for (outcome, proviso) in self.cases(atom, outcome).into_iter().filter(|_| is_gain) {
                        let mut template = Template {
                            id,
                            schema,
                            effect: index,
                            at: *at,
                            atom,
                            outcome,
                            conditions: Vec::new(),
                            roles: Vec::new(),
                            is_envelope,
                            final_conditions: Vec::new(),
                        };
                        self.add_conditions(&mut template, effect, proviso);
                        templates.push(template);
                    }
                }
            }
        }
        templates
    }

    /// Whether most objects of a parameter's type are robots. One that is lost has the type, but is no robot of the task.
    /// A type that all objects have says nothing.
    fn is_for_robots(&self, parameter: &Parameter) -> bool {
        parameter.objects.len() < self.names.objects.len()
            && 2 * parameter.objects.iter().filter(|&&object| self.robot_of[object].is_some()).count()
                > parameter.objects.len()
    }

    /// The outcome, with the condition under which it does anything: an amount that depends on the state must be positive.
    fn cases(&self, atom: &Atom, outcome: &Outcome) -> Vec<(Outcome, Option<Formula>)> {
        let Outcome::Number(op, amount) = outcome else { return vec![(outcome.clone(), None)] };
        let is_static = self.is_static(amount);
        let shift = |op, by, amount| {
            (Outcome::Number(op, Expression::Number(f64::NAN)), Some(Formula::Compare(by, amount)))
        };
        match op {
            AssignOp::Increase | AssignOp::Decrease if !is_static => {
                vec![shift(*op, Comparison::Greater, amount.clone())]
            }
            AssignOp::Assign if !is_static => {
                let operands = vec![amount.clone(), Expression::Function(atom.clone())];
                let gain = Expression::Operation(ArithmeticOp::Subtract, operands);
                vec![
                    shift(AssignOp::Increase, Comparison::Greater, gain.clone()),
                    shift(AssignOp::Decrease, Comparison::Less, gain),
                ]
            }
            // A rate of 0 for some robots says that they cannot do it.
            AssignOp::Increase | AssignOp::Decrease => {
                let signs =
                    [Comparison::Greater, Comparison::Less].map(|by| Formula::Compare(by, amount.clone()));
                let is_function = matches!(amount, Expression::Function(_));
                vec![(outcome.clone(), is_function.then(|| Formula::Or(signs.into())))]
            }
            _ => vec![(outcome.clone(), None)],
        }
    }

    fn add_conditions(&self, template: &mut Template<'_>, effect: &Effect, proviso: Option<Formula>) {
        let schema = template.schema;
        let is_about_robot = |&slot: &usize| slot == 0 || self.is_for_robots(&schema.parameters[slot]);
        let robots = Vec::from_iter((0..schema.parameters.len()).filter(is_about_robot));
        let robots_in = |formula: &Formula| robots.iter().filter(|&&slot| formula.mentions(slot)).count();
        let further =
            Vec::from_iter(effect.conditions.iter().map(|(_, formula)| formula.clone()).chain(proviso));
        let mut conditions = further.clone();
        let mut inequalities = Vec::new();
        for (phase, formula) in schema.conditions.iter().cloned().chain(self.defined_duration(schema)) {
            if phase != Phase::Start && is_supplied(schema, &formula) {
                continue;
            }
            match (phase, &formula, robots_in(&formula)) {
                // The steps inside an envelope may bring about what its end needs.
                (Phase::End, _, 0) if template.is_envelope => template.final_conditions.push(formula),
                (_, Formula::Equal(.., false), 2) => inequalities.push(formula),
                _ => conditions.push(formula),
            }
        }
        let bound = Vec::from_iter(schema.parameters.iter().chain(&effect.variables).map(|it| it.slot));
        for &slot in &robots {
            let is_assigned =
                matches!(&template.outcome, Outcome::Number(AssignOp::Assign, value) if value.mentions(slot));
            let is_linked = conditions.iter().any(|formula| formula.mentions(slot) && robots_in(formula) > 1);
            if template.atom.mentions(slot) || is_assigned || is_linked {
                continue;
            }
            // A role gets a robot that has no other anyway.
            inequalities.retain(|formula| !formula.mentions(slot));
            let own = Vec::from_iter(conditions.extract_if(.., |formula| formula.mentions(slot)));
            let is_mentioned = |other: &usize| *other != slot && own.iter().any(|it| it.mentions(*other));
            template.roles.push(Role {
                slot,
                context: bound.iter().copied().filter(is_mentioned).collect(),
                conditions: own,
                is_plain: !further.iter().any(|formula| formula.mentions(slot)),
                sets_duration: self.static_duration(schema).is_some_and(|duration| duration.mentions(slot)),
            });
        }
        conditions.append(&mut inequalities);
        template.conditions = conditions;
    }

    fn is_static(&self, expression: &Expression) -> bool {
        let mut is_static = true;
        expression.visit_symbols(&mut |symbol| is_static &= self.symbols[symbol].is_static());
        is_static
    }

    fn static_duration<'s>(&self, schema: &'s Schema) -> Option<&'s Expression> {
        schema.duration.as_ref().filter(|duration| self.is_static(duration))
    }

    /// A duration that is undefined or endless for some robots says that they cannot do the step.
    fn defined_duration(&self, schema: &Schema) -> Option<(Phase, Formula)> {
        let operands = vec![self.static_duration(schema)?.clone(), Expression::Number(ENDLESS)];
        Some((
            Phase::Start,
            Formula::Compare(Comparison::Less, Expression::Operation(ArithmeticOp::Subtract, operands)),
        ))
    }
}

/// Whether an action's own start makes a condition true.
fn is_supplied(schema: &Schema, formula: &Formula) -> bool {
    schema.outcomes().any(|own| match (own, formula) {
        ((Moment::Start, written, Outcome::Fact(new)), Formula::Literal(read, holds)) => {
            written == read && new == holds
        }
        _ => false,
    })
}

/// Whether an action needs a fact to have this value at its start.
fn is_required(schema: &Schema, atom: &Atom, holds: bool) -> bool {
    schema.conditions.iter().any(|(phase, formula)| {
        *phase == Phase::Start
            && matches!(formula, Formula::Literal(own, value) if own == atom && *value == holds)
    })
}
