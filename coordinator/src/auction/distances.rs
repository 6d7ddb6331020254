//! How long a robot needs at least from one fact about itself to another, such as from place to place.
//!
//! This is the domain transition graph (Helmert, "The Fast Downward planning system", JAIR 26, 2006) of the robot's own
//! facts: an action is an edge from a fact that it deletes to one that it adds. Only static preconditions count.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use lamma_bidding::schema::{has_actor, own_changes};
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, GroundAtom, NumericExpr, Term};
use lamma_planner::interpreter::GroundExpr;
use lamma_structure::fillers;

use crate::plan::model::Model;

/// Edges of one action, and pairs tried in one join. Beyond that the action counts as possible from anywhere.
const MOST_EDGES: usize = 100_000;
const MOST_PAIRS: usize = 3_000_000;

/// A value for some parameters of an action, by position.
type Binding = Vec<Option<Name>>;

/// A fact about a robot with the robot's name left out, so that robots can be compared.
pub(super) fn anonymous(fact: &GroundAtom, robot: &Name) -> GroundAtom {
    let args = fact.args.iter().map(|arg| if arg == robot { Name::new("") } else { arg.clone() });
    GroundAtom { predicate: fact.predicate.clone(), args: args.collect() }
}

#[derive(Default)]
pub(super) struct Distances {
    nodes: BTreeMap<GroundAtom, usize>,
    /// For each node the edges that lead to it.
    incoming: Vec<Vec<(usize, f64)>>,
    /// For each node the first one that it is connected with.
    component: Vec<usize>,
    /// Predicates whose facts the robot can reach in one step from anywhere.
    anywhere: BTreeSet<Name>,
    known: BTreeMap<usize, Vec<f64>>,
}

impl Distances {
    /// The graph of a member. If it is `shared` by robots whose static facts differ, those are ignored.
    pub fn new(model: &Model, member: usize, shared: bool) -> Self {
        let mut graph = Distances::default();
        for action in model.skills(member) {
            let (deleted, added) = own_changes(action);
            let instances = Instances { model, action, robot: model.name(member), shared };
            for to in added {
                let from = deleted.iter().find(|from| from.predicate == to.predicate).or(deleted.first());
                match from.and_then(|from| instances.edges(from, to)) {
                    Some(edges) => {
                        edges.into_iter().for_each(|(from, to, time)| graph.connect(from, to, time))
                    }
                    None => drop(graph.anywhere.insert(to.predicate.clone())),
                }
            }
        }
        graph.component = (0..graph.component.len()).map(|node| graph.root(node)).collect();
        graph
    }

    fn connect(&mut self, from: GroundAtom, to: GroundAtom, time: f64) {
        let [from, to] = [from, to].map(|fact| {
            *self.nodes.entry(fact).or_insert_with(|| {
                self.component.push(self.incoming.len());
                self.incoming.push(Vec::new());
                self.incoming.len() - 1
            })
        });
        self.incoming[to].push((from, time));
        let (a, b) = (self.root(from), self.root(to));
        [a, b, from, to].into_iter().for_each(|node| self.component[node] = a.min(b));
    }

    fn root(&self, mut node: usize) -> usize {
        while self.component[node] != node {
            node = self.component[node];
        }
        node
    }

    /// The connected parts of the graph that a robot with these facts is in.
    pub fn regions(&self, own: &[GroundAtom]) -> BTreeSet<usize> {
        own.iter().filter_map(|fact| Some(self.component[*self.nodes.get(fact)?])).collect()
    }

    /// The time until all `wanted` facts hold, from the sorted facts `own`; infinite if one never does.
    pub fn between(&mut self, own: &[GroundAtom], wanted: &[GroundAtom]) -> f64 {
        let (mut sum, mut jump) = (0.0, 0.0);
        for fact in wanted.iter().filter(|fact| own.binary_search(fact).is_err()) {
            let time = self.nodes.get(fact).map_or(f64::INFINITY, |&to| {
                let times = self.known.entry(to).or_insert_with(|| dijkstra(&self.incoming, to));
                own.iter()
                    .filter_map(|fact| Some(times[*self.nodes.get(fact)?]))
                    .fold(f64::INFINITY, f64::min)
            });
            if time.is_infinite() && self.anywhere.contains(&fact.predicate) {
                jump = 1.0;
            } else {
                sum += time;
            }
        }
        sum + jump
    }
}

fn dijkstra(incoming: &[Vec<(usize, f64)>], target: usize) -> Vec<f64> {
    let mut times = vec![f64::INFINITY; incoming.len()];
    // The bits of floats that are not negative are ordered as their values.
    let mut open = BinaryHeap::from([(Reverse(0), target)]);
    while let Some((Reverse(bits), node)) = open.pop() {
        if times[node].is_infinite() {
            times[node] = f64::from_bits(bits);
            let fresh = incoming[node].iter().filter(|(from, _)| times[*from].is_infinite());
            open.extend(fresh.map(|&(from, time)| (Reverse((times[node] + time).to_bits()), from)));
        }
    }
    times
}

/// The instances of one action that static facts allow.
struct Instances<'a> {
    model: &'a Model,
    action: &'a Action,
    robot: &'a Name,
    shared: bool,
}

impl Instances<'_> {
    fn edges(&self, from: &Atom, to: &Atom) -> Option<Vec<(GroundAtom, GroundAtom, f64)>> {
        let variables = from.args.iter().chain(&to.args).filter(|term| matches!(term, Term::Variable(_)));
        let wanted: BTreeSet<usize> = variables.map(|term| self.position(term)).collect::<Option<_>>()?;
        let mut first: Binding = vec![None; self.action.params.len()];
        first[0] = Some(self.robot.clone());
        let mut bindings = self.join(&self.action.precondition, vec![first])?;
        for at in wanted {
            let objects = fillers(&self.model.interpreter, &self.action.params[at]);
            let (bound, open): (Vec<_>, Vec<_>) =
                bindings.into_iter().partition(|binding| binding[at].is_some());
            if open.len() * objects.len() > MOST_EDGES {
                return None;
            }
            bindings = bound;
            for mut binding in open {
                for object in &objects {
                    binding[at] = Some(object.clone());
                    bindings.push(binding.clone());
                }
            }
        }
        let edge = |binding: &Binding| {
            let end = |atom: &Atom| {
                Some(anonymous(&self.ground(&atom.predicate, &atom.args, binding)?, self.robot))
            };
            let duration = self.action.duration.as_ref().and_then(|duration| self.number(duration, binding));
            let time = duration.map_or(Ok(1.0), |duration| duration.value(&self.model.statics.values));
            Some((end(from)?, end(to)?, time.ok()?.max(0.0)))
        };
        Some(bindings.iter().filter_map(edge).collect())
    }

    fn join(&self, condition: &Condition, bindings: Vec<Binding>) -> Option<Vec<Binding>> {
        match condition {
            Condition::And(parts) => {
                parts.iter().try_fold(bindings, |bindings, part| self.join(part, bindings))
            }
            Condition::Or(parts) => {
                let each =
                    parts.iter().map(|part| self.join(part, bindings.clone())).collect::<Option<Vec<_>>>()?;
                Some(each.into_iter().flatten().collect::<BTreeSet<_>>().into_iter().collect())
            }
            Condition::Atom(atom)
                if !(self.model.changing.contains(&atom.predicate)
                    || self.shared && has_actor(self.action, &atom.args)) =>
            {
                let (mut joined, mut pairs) = (Vec::new(), 0);
                for binding in &bindings {
                    let args = atom.args.iter().map_while(|term| self.value(term, binding)).collect();
                    let prefix = GroundAtom { predicate: atom.predicate.clone(), args };
                    let facts = self.model.statics.facts.range(&prefix..);
                    for fact in facts
                        .take_while(|f| f.predicate == atom.predicate && f.args.starts_with(&prefix.args))
                    {
                        pairs += 1;
                        joined.extend(self.unify(atom, fact, binding));
                    }
                    if pairs > MOST_PAIRS || joined.len() > MOST_EDGES {
                        return None;
                    }
                }
                Some(joined)
            }
            _ => Some(bindings),
        }
    }

    fn unify(&self, atom: &Atom, fact: &GroundAtom, binding: &Binding) -> Option<Binding> {
        let mut binding = binding.clone();
        for (term, object) in atom.args.iter().zip(&fact.args) {
            match self.value(term, &binding) {
                Some(value) if value != *object => return None,
                Some(_) => {}
                None => binding[self.position(term)?] = Some(object.clone()),
            }
        }
        Some(binding)
    }

    fn position(&self, term: &Term) -> Option<usize> {
        self.action
            .params
            .iter()
            .position(|param| matches!(term, Term::Variable(name) if *name == param.name))
    }

    fn value(&self, term: &Term, binding: &Binding) -> Option<Name> {
        match term {
            Term::Constant(name) => Some(name.clone()),
            Term::Variable(_) => binding[self.position(term)?].clone(),
        }
    }

    fn ground(&self, symbol: &Name, terms: &[Term], binding: &Binding) -> Option<GroundAtom> {
        let args = terms.iter().map(|term| self.value(term, binding)).collect::<Option<_>>()?;
        Some(GroundAtom { predicate: symbol.clone(), args })
    }

    /// `None` if it depends on the state or on parameters without a value.
    fn number(&self, expression: &NumericExpr, binding: &Binding) -> Option<GroundExpr> {
        Some(match expression {
            NumericExpr::Number(number) => GroundExpr::Number(number.value()),
            NumericExpr::Function(term) if self.model.changing.contains(&term.function) => return None,
            NumericExpr::Function(term) => {
                GroundExpr::Value(self.ground(&term.function, &term.args, binding)?)
            }
            NumericExpr::Operation(op, operands) => GroundExpr::Operation(
                *op,
                operands.iter().map(|o| self.number(o, binding)).collect::<Option<_>>()?,
            ),
        })
    }
}
