//! The classical task whose plans are the orders of happenings that the search considers.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{
    Condition, Domain, Effect, FunctionTerm, Init, Metric, NumericExpr, Problem, TypedName,
};
use lamma_pddl::durative::DurativeAction;

use super::compress::{discretise, is_envelope, split, whole};
use super::durations::{allowed, candidates};
use super::input::Input;
use super::syntax::{all, as_literal, declare, extended, instantaneous, literal_action, not, number};

/// Which durative actions have their start and end as separate operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Splitting {
    None,
    Envelopes,
    All,
}

impl Splitting {
    pub(crate) fn splits(self, action: &DurativeAction, domain: &Domain) -> bool {
        self == Splitting::All || (self == Splitting::Envelopes && is_envelope(action, domain))
    }
}

/// What an operator stands for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Part {
    #[default]
    Instant,
    Whole,
    Start,
    End,
    /// An index into [`Input::literals`].
    Literal(usize),
}

/// Where an action of the compiled domain comes from.
pub(super) struct Origin {
    pub action: Name,
    pub params: Vec<TypedName>,
    pub part: Part,
    pub duration: NumericExpr,
}

pub(super) struct Compiled {
    pub domain: Domain,
    pub problem: Problem,
    pub origins: BTreeMap<Name, Origin>,
}

pub(super) fn compile(input: &Input<'_>, splitting: Splitting) -> Compiled {
    let domain = instantaneous(input.domain, input.timing);
    let origins = domain
        .actions
        .iter()
        .map(|action| (action.name.clone(), origin(&action.name, Part::Instant)))
        .collect();
    let mut compiled = Compiled { domain, problem: input.problem.clone(), origins };
    let expression = NumericExpr::Function(FunctionTerm { function: "total-time".into(), args: Vec::new() });
    compiled.problem.metric.get_or_insert(Metric { minimize: true, expression });
    let mut goals = vec![input.problem.goal.clone()];
    for action in input.timing.actions_of(input.domain) {
        compiled.add_action(input, action, splitting, &mut goals);
    }
    compiled.add_literals(input, &mut goals);
    compiled.problem.goal = Condition::And(goals);
    compiled.open_windows(input);
    compiled
}

fn origin(action: &Name, part: Part) -> Origin {
    Origin { action: action.clone(), params: Vec::new(), part, duration: number(0.0) }
}

impl Compiled {
    fn add_action(
        &mut self,
        input: &Input<'_>,
        action: &DurativeAction,
        splitting: Splitting,
        goals: &mut Vec<Condition>,
    ) {
        for (index, duration) in candidates(action, input.domain, &input.problem.goal).iter().enumerate() {
            let mut variant = discretise(action, duration);
            variant.name = Name::new(format!("{}@{index}", action.name));
            variant.at_start = all(vec![variant.at_start, allowed(action, duration)]);
            let parts = if splitting.splits(action, input.domain) {
                let running = declare(&mut self.domain, format!("{} runs", variant.name), &action.params);
                let [start, end] = split(&variant, duration, &running, &mut self.domain);
                goals.push(Condition::Forall(action.params.clone(), Box::new(not(Condition::Atom(running)))));
                vec![(start, Part::Start), (end, Part::End)]
            } else {
                vec![(whole(&variant, duration), Part::Whole)]
            };
            for (classical, part) in parts {
                let (params, duration) = (action.params.clone(), duration.clone());
                self.origins.insert(
                    classical.name.clone(),
                    Origin { params, duration, ..origin(&action.name, part) },
                );
                self.domain.actions.push(classical);
            }
        }
    }

    /// A literal that is no window is an action that every plan does once, after the earlier ones on the same fact.
    fn add_literals(&mut self, input: &Input<'_>, goals: &mut Vec<Condition>) {
        let mut previous = BTreeMap::new();
        for (index, literal) in input.literals().iter().enumerate() {
            if input.windowed.contains(&literal.atom.predicate) {
                continue;
            }
            let atom = declare(&mut self.domain, format!("literal {index} done"), &[]);
            let done = Condition::Atom(atom.clone());
            let conditions =
                previous.insert(&literal.atom, done.clone()).into_iter().chain([not(done.clone())]);
            let action =
                extended(literal_action(index, literal), conditions.collect(), vec![Effect::Add(atom)]);
            self.origins.insert(action.name.clone(), origin(&action.name, Part::Literal(index)));
            self.domain.actions.push(action);
            goals.push(done);
        }
    }

    /// Conditions on windows are left to the schedule.
    fn open_windows(&mut self, input: &Input<'_>) {
        let opening =
            input.literals().iter().filter(|l| l.holds && input.windowed.contains(&l.atom.predicate));
        self.problem.init.extend(opening.map(|literal| Init::Fact(literal.atom.clone())));
        let stays = |part: &&Condition| {
            as_literal(part).is_none_or(|(atom, holds)| holds || !input.windowed.contains(&atom.predicate))
        };
        let preconditions = self.domain.actions.iter_mut().map(|action| &mut action.precondition);
        for condition in preconditions.chain([&mut self.problem.goal]) {
            *condition = Condition::And(condition.conjuncts().into_iter().filter(stays).cloned().collect());
        }
    }
}
