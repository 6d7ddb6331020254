//! Instantiates the rules, backwards from the goal, one predicate or function after the other.

use std::ops::ControlFlow;

use lamma_pddl::ast::AssignOp;
use lamma_pddl::durative::Moment;
use smallvec::SmallVec;

use super::template::{Role, Template};
use super::{Action, Direction, Node, Relaxation, Rule, Source};
use crate::ground::Grounder;
use crate::ground::condition::{Condition, Number};
use crate::ground::join::unbound;
use crate::ground::lifted::{Arguments, Atom, Binding, Formula, Outcome, Schema, Term};
use crate::ground::scale::SEPARATION;
use crate::ids::{Fluent, Id, Map, NodeId, Object, RuleId, SchemaId, Set, Symbol};
use crate::task::Task;
use crate::value::Range;

/// The effort for an instance of an action, beside that for its conditions.
const PER_INSTANCE: u64 = 4;

type Needs = SmallVec<NodeId, 4>;

/// A role in one context. Only one with conditions of an outcome's own has that template's number.
type RoleKey = (SchemaId, usize, Option<usize>, Arguments);

/// A simple condition in a form that can be hashed.
type ConditionKey = SmallVec<u64, 3>;

fn key_of(condition: &Condition) -> ConditionKey {
    fn spell(number: &Number, words: &mut ConditionKey) {
        match number {
            Number::Constant(value) => words.extend([0, value.to_bits()]),
            Number::Fluent(fluent) => words.extend([1, fluent.index() as u64]),
            Number::Duration => words.push(2),
            Number::Operation(op, operands) => {
                words.extend([3, *op as u64, operands.len() as u64]);
                operands.iter().for_each(|operand| spell(operand, words));
            }
        }
    }
    let mut words = ConditionKey::new();
    match condition {
        Condition::Within(fluent, range) => {
            words.extend([fluent.index() as u64, range.low.to_bits(), range.high.to_bits()]);
        }
        Condition::Compare(by, number) => {
            words.push(u64::MAX - *by as u64);
            spell(number, &mut words);
        }
        Condition::All(_) | Condition::Any(_) => debug_assert!(false, "it is not simple"),
    }
    words
}

struct Builder<'a> {
    ground: &'a mut Grounder,
    graph: Relaxation,
    always: NodeId,
    simple: Map<ConditionKey, NodeId>,
    changes: Map<Fluent, Vec<(Direction, NodeId)>>,
    /// `None` for a role that no robot can have.
    roles: Map<RoleKey, Option<NodeId>>,
    /// The functions that are read, and the predicates with the values that are asked for.
    relevant: Set<(Symbol, bool)>,
    templates: usize,
    effort_limit: u64,
}

impl Relaxation {
    /// `None` if it takes more than this effort.
    pub fn new(task: &Task, ground: &mut Grounder, most_effort: u64) -> Option<Self> {
        let (schemas, goals) = (ground.schemas.clone(), ground.goals.clone());
        let mut builder = Builder {
            effort_limit: ground.effort.saturating_add(most_effort),
            ground,
            graph: Relaxation::default(),
            always: NodeId::default(),
            simple: Map::default(),
            changes: Map::default(),
            roles: Map::default(),
            relevant: Set::default(),
            templates: 0,
        };
        builder.always = builder.node(Node::Always, false);
        builder.graph.free =
            builder.ground.robots.ids().map(|id| builder.node(Node::Free(id), true)).collect();
        for (goal, condition) in task.goals.iter().zip(goals) {
            let mut needs = Needs::new();
            (goal.penalty.is_some() || builder.require(condition, &mut needs)).then_some(())?;
            builder.graph.goals.push(needs.into_vec());
        }
        let mut next = 0;
        while let Some(&(symbol, holds)) = builder.relevant.get_index(next) {
            next += 1;
            for template in builder.ground.templates(schemas.iter(), symbol, holds) {
                builder.instantiate(&template)?;
            }
        }
        builder.add_approaches()?;
        Some(builder.graph)
    }
}

impl Builder<'_> {
    fn effort_left(&self) -> Option<u64> {
        self.effort_limit.checked_sub(self.ground.effort)
    }

    fn node(&mut self, node: Node, is_own: bool) -> NodeId {
        self.graph.is_own.push(is_own);
        self.graph.users.push(Vec::new());
        self.graph.achievers.push(Vec::new());
        self.graph.nodes.push(node)
    }

    fn rule(&mut self, mut rule: Rule) -> RuleId {
        rule.needs.sort_unstable();
        rule.needs.dedup();
        if rule.needs.is_empty() {
            rule.needs.push(self.always);
        }
        let id = RuleId::new(self.graph.rules.len());
        rule.needs.iter().for_each(|&need| self.graph.users[need].push(id));
        self.graph.achievers[rule.head].push(id);
        self.ground.effort += 4;
        self.graph.rules.push(rule)
    }

    /// A rule without a step.
    fn link(&mut self, needs: Needs, head: NodeId, source: Source) -> RuleId {
        self.rule(Rule { needs, head, delay: 0, duration: 0, source })
    }

    /// Adds the nodes of a condition's conjuncts. `false` if it cannot hold.
    fn require(&mut self, condition: Condition, needs: &mut Needs) -> bool {
        match condition {
            Condition::All(parts) => return parts.into_iter().all(|part| self.require(part, needs)),
            condition if condition.is_false() => return false,
            Condition::Any(parts) => {
                let condition = Condition::Any(parts.clone());
                let is_own = self.is_own(&condition);
                let node = self.node(Node::Disjunction(condition), is_own);
                for part in parts {
                    let mut own = Needs::new();
                    if self.require(part, &mut own) {
                        self.link(own, node, Source::Part);
                    }
                }
                needs.push(node);
            }
            simple => needs.push(self.simple(simple)),
        }
        true
    }

    fn is_own(&self, condition: &Condition) -> bool {
        let mut is_own = true;
        condition.visit_fluents(&mut |fluent| is_own &= self.ground.robot_in(fluent).is_some());
        is_own
    }

    fn simple(&mut self, condition: Condition) -> NodeId {
        let id = NodeId::new(self.graph.nodes.len());
        let known = *self.simple.entry(key_of(&condition)).or_insert(id);
        if known != id {
            return known;
        }
        let holds = matches!(condition, Condition::Within(_, Range::TRUE));
        condition.visit_fluents(&mut |fluent| {
            let readers = self.graph.readers.entry(fluent).or_default();
            if readers.last() != Some(&id) {
                readers.push(id);
            }
            self.relevant
                .insert((self.ground.fluents[fluent].symbol, holds || self.ground.is_number(fluent)));
        });
        let is_own = self.is_own(&condition);
        self.node(Node::Simple(condition), is_own)
    }

    fn change(&mut self, fluent: Fluent, direction: Direction) -> NodeId {
        if let (Direction::To(value), false) = (direction, self.ground.is_number(fluent)) {
            return self.simple(Condition::Within(fluent, Range::exactly(value)));
        }
        let mut known = self.changes.get(&fluent).into_iter().flatten();
        if let Some(&(_, node)) = known.find(|(own, _)| *own == direction) {
            return node;
        }
        let node = self.node(Node::Change(fluent, direction), self.ground.robot_in(fluent).is_some());
        self.changes.entry(fluent).or_default().push((direction, node));
        node
    }

    fn instantiate(&mut self, template: &Template<'_>) -> Option<()> {
        self.templates += 1;
        let mut join = self.ground.join(template.id, Some(template.effect));
        let is_role = |slot: usize| template.roles.iter().any(|role| role.slot == slot);
        join.parameters.retain(|parameter| !is_role(parameter.slot));
        join.atoms.retain(|atom| !template.roles.iter().any(|role| atom.mentions(role.slot)));
        let (mut bindings, left) = (Vec::new(), self.effort_left()?);
        let is_complete = join.extend(
            &Binding::from_iter(std::iter::repeat_n(unbound(), template.schema.slots)),
            &mut |binding| {
                bindings.push(binding.clone());
                if bindings.len() as u64 * PER_INSTANCE > left {
                    ControlFlow::Break(())
                } else {
                    ControlFlow::Continue(())
                }
            },
        );
        is_complete.is_continue().then_some(())?;
        for binding in bindings {
            self.add_instance(template, binding);
            self.ground.effort += PER_INSTANCE;
            self.effort_left()?;
        }
        Some(())
    }

    /// `None` if static facts rule it out.
    fn add_instance(&mut self, template: &Template<'_>, mut binding: Binding) -> Option<()> {
        let schema = template.schema;
        let mut needs = self.needs(&template.conditions, &mut binding)?;
        let mut roles: SmallVec<(usize, NodeId), 2> = SmallVec::new();
        for slot in 0..schema.parameters.len() {
            let Some(role) = template.roles.iter().find(|role| role.slot == slot) else {
                needs.extend(self.occupation(schema, slot, binding[slot])?);
                continue;
            };
            let node = self.role(template, role, &mut binding)?;
            roles.push((slot, node));
            needs.push(node);
            // Any robot that can have the role stands in for the duration and the amounts.
            let Source::Robot(first) = self.graph.rules[*self.graph.achievers[node].first()?].source else {
                return None;
            };
            binding[slot] = first;
        }
        // The role that fewest robots can have is cast first.
        roles.sort_by_key(|&(_, node)| self.graph.achievers[node].len());
        let time = self.time(schema, &binding)?;
        let duration = self.ground.scale.ticks(time).max(1);
        let (fluent, direction) = self.outcome(schema, (template.atom, &template.outcome), &binding, time)?;
        let head = self.change(fluent, direction);
        let final_needs = self.needs(&template.final_conditions, &mut binding)?.into_vec();
        let action = Action {
            schema: template.id,
            changes: self.lasting_changes(schema, &binding, time),
            binding,
            roles,
            is_envelope: template.is_envelope,
            final_needs,
        };
        let delay = if template.at == Moment::End { duration + 1 } else { 1 };
        for &(fluent, direction) in &action.changes {
            let (writers, id) =
                (self.graph.writers.entry(fluent).or_default(), RuleId::new(self.graph.rules.len()));
            match writers.iter_mut().find(|(own, _)| *own == direction) {
                Some((_, rules)) => rules.push(id),
                None => writers.push((direction, vec![id])),
            }
        }
        self.rule(Rule { needs, head, delay, duration, source: Source::Action(Box::new(action)) });
        Some(())
    }

    fn needs(&mut self, conditions: &[Formula], binding: &mut Binding) -> Option<Needs> {
        let mut needs = Needs::new();
        for formula in conditions {
            let condition = self.ground.condition(formula, binding);
            self.require(condition, &mut needs).then_some(())?;
        }
        Some(needs)
    }

    /// The need for an argument to be free, if the step occupies it. `None` if it is the actor and cannot be.
    fn occupation(&self, schema: &Schema, slot: usize, object: Object) -> Option<Needs> {
        let robot = self.ground.robot_of[object];
        (slot > 0 || robot.is_some_and(|robot| schema.is_skill_of[robot])).then_some(())?;
        let is_occupied = if slot == 0 { !schema.is_equipment } else { self.ground.partners_are_busy };
        Some(robot.filter(|_| is_occupied).map(|robot| self.graph.free[robot]).into_iter().collect())
    }

    fn role(&mut self, template: &Template<'_>, role: &Role, binding: &mut Binding) -> Option<NodeId> {
        let context = role.context.iter().map(|&slot| binding[slot]).collect();
        let key = (template.id, role.slot, (!role.is_plain).then_some(self.templates), context);
        if let Some(&known) = self.roles.get(&key) {
            return known;
        }
        let node = self.node(Node::Role, true);
        for &object in template.schema.parameters[role.slot].objects.iter() {
            self.effort_left()?;
            binding[role.slot] = object;
            let Some(free) = self.occupation(template.schema, role.slot, object) else { continue };
            let Some(mut needs) = self.needs(&role.conditions, binding) else { continue };
            needs.extend(free);
            let is_unconditional = needs.is_empty();
            let time = role.sets_duration.then(|| self.time(template.schema, binding)).flatten();
            let duration = time.map_or(0, |time| self.ground.scale.ticks(time));
            self.rule(Rule { needs, head: node, delay: 0, duration, source: Source::Robot(object) });
            // The equipment does the same whoever asks for it.
            if is_unconditional && role.slot == 0 {
                break;
            }
        }
        let known = (!self.graph.achievers[node].is_empty()).then_some(node);
        self.roles.insert(key, known);
        known
    }

    /// A duration that depends on the state is that in the initial state. `None` if it is undefined.
    fn time(&mut self, schema: &Schema, binding: &Binding) -> Option<f64> {
        let Some(duration) = &schema.duration else { return Some(0.0) };
        let duration = self.ground.number(duration, binding);
        let time = duration.value(&mut |fluent| self.ground.fluents[fluent].initial, 0.0).abs();
        time.is_finite().then_some(time.max(SEPARATION))
    }

    /// `None` for a shift that the action's others make up for, and for an assignment that depends on the state.
    fn outcome(
        &mut self,
        schema: &Schema,
        (atom, outcome): (&Atom, &Outcome),
        binding: &Binding,
        time: f64,
    ) -> Option<(Fluent, Direction)> {
        // An amount that depends on the state has no value here. That of a shift counts as positive.
        let mut amount = |outcome: &Outcome| match outcome {
            Outcome::Fact(holds) => f64::from(*holds),
            Outcome::Number(op, amount) => {
                let amount = self.ground.number(amount, binding).value(&mut |_| f64::NAN, time);
                if *op == AssignOp::Decrease { -amount } else { amount }
            }
        };
        let own = amount(outcome);
        let direction = match outcome {
            Outcome::Fact(_) | Outcome::Number(AssignOp::Assign, _) => {
                (!own.is_nan()).then_some(Direction::To(own))?
            }
            Outcome::Number(AssignOp::Increase | AssignOp::Decrease, _) if !own.is_nan() => {
                let certain = schema.effects.iter().filter(|effect| effect.conditions.is_empty());
                let others = certain.flat_map(|effect| &effect.outcomes).filter(|other| other.1 == *atom);
                let opposite: f64 =
                    others.map(|other| amount(&other.2)).filter(|other| other * own < 0.0).sum();
                (own.abs() > opposite.abs()).then_some(if own > 0.0 {
                    Direction::Up
                } else {
                    Direction::Down
                })?
            }
            _ if outcome.moves(true) => Direction::Up,
            _ => Direction::Down,
        };
        Some((self.ground.fluent(atom.symbol, atom.arguments(binding)), direction))
    }

    fn lasting_changes(&mut self, schema: &Schema, binding: &Binding, time: f64) -> Vec<(Fluent, Direction)> {
        let mut changes = Vec::new();
        for effect in schema.effects.iter().filter(|effect| effect.variables.is_empty()) {
            for own @ (at, atom, outcome) in &effect.outcomes {
                let is_robot = |term: &Term| self.ground.robot_of[term.object(binding)].is_some();
                if !atom.args.iter().any(is_robot) && !schema.is_passing(own) {
                    changes.extend(
                        self.outcome(schema, (atom, outcome), binding, time).map(|change| (*at, change)),
                    );
                }
            }
        }
        // Of two changes at one moment, an add wins over a delete.
        changes.sort_by_key(|&(at, (_, direction))| (at == Moment::End, direction != Direction::To(0.0)));
        let mut lasting: Vec<(Fluent, Direction)> = Vec::new();
        for (_, (fluent, direction)) in changes {
            lasting.retain(|(own, _)| *own != fluent || !matches!(direction, Direction::To(_)));
            lasting.push((fluent, direction));
        }
        lasting
    }

    /// Links each change of a number to the comparisons that it may bring about.
    fn add_approaches(&mut self) -> Option<()> {
        for (fluent, changes) in std::mem::take(&mut self.changes) {
            for reader in self.graph.readers(fluent).to_vec() {
                for &(direction, node) in &changes {
                    let range = match self.graph.nodes[reader] {
                        Node::Simple(Condition::Within(_, range)) => Some(range),
                        _ => None,
                    };
                    let may_help = range.is_none_or(|range| match direction {
                        Direction::To(value) => range.contains(value),
                        Direction::Up => range.low.is_finite(),
                        Direction::Down => range.high.is_finite(),
                    });
                    if may_help {
                        self.effort_left()?;
                        self.note_refill(reader, (fluent, direction), node);
                        self.link(Needs::from([node]), reader, Source::Approach(fluent, direction));
                    }
                }
            }
        }
        Some(())
    }

    /// Notes a change that restores what a robot needs to move. One that fills up at once is preferred.
    fn note_refill(&mut self, reader: NodeId, (fluent, direction): (Fluent, Direction), change: NodeId) {
        let (graph, ground) = (&self.graph, &*self.ground);
        let Node::Simple(condition) = &graph.nodes[reader] else { return };
        let is_move =
            |&rule: &RuleId| graph.fluent(graph.rules[rule].head).is_some_and(|head| ground.is_place(head));
        let initial = |other: Fluent| ground.fluents[other].initial;
        let margin = condition.margin(&|other| {
            if other == fluent { direction.applied_to(initial(other)) } else { initial(other) }
        });
        let is_full = matches!(direction, Direction::To(_));
        let restores = if is_full { margin >= 0.0 } else { margin > condition.margin(&initial) };
        if restores
            && graph.is_own[reader]
            && graph.users[reader].iter().any(is_move)
            && (is_full || !graph.refills.contains_key(&fluent))
        {
            self.graph.refills.insert(fluent, change);
        }
    }
}
