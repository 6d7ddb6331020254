//! Constraints in planning: compiled into the request as hints, and judged on the states of the plan that comes of it.

use std::sync::Arc;

use lamma_pddl::ast::{Condition, Domain, Init, Problem};
use lamma_pddl::{
    Clock, Compiled, Constraint, Formula, Hints, Name, Phase, Task, TaskConstraints, Timing, Tracked, all,
    compile,
};
use lamma_planner::interpreter::InterpretError;
use lamma_planner::{GroundAct, Judgement, PROBLEM, PlanSteps, Snapshot, TimedStep, Validator};

use super::guards::Guards;
use super::request::{ActiveConstraints, Hinted, Request};
use super::team_plan::{TeamPlan, ground_act};
use crate::mission::bans::Ban;
use crate::team::{Member, Team};

/// The id of the monitor for an instruction's invariants.
const INSTRUCTION: &str = "of the instruction";
/// The constraints that a reason names.
const MOST_NAMED: usize = 5;

impl Request {
    /// The request in the user's own actions, state and goals.
    pub(crate) fn written(&self) -> &Request {
        self.hinted.as_ref().map_or(self, |hinted| &hinted.written)
    }

    /// The same request with the mission's invariants among its monitors. One that does not hold yet binds once it does.
    pub(crate) fn with_invariants_monitored(mut self) -> Result<Request, InterpretError> {
        let always = |condition: &Condition| Formula::Is(Constraint::Always(condition.clone()));
        let invariants = Vec::from_iter(self.bans.iter().filter_map(Ban::invariant).map(always));
        if !invariants.is_empty() {
            self.bans.retain(|ban| ban.invariant().is_none());
            let interpreter = self.team.interpreter()?;
            let now =
                Snapshot { interpreter: &interpreter, state: &self.state, time: self.constraints.clock };
            self.constraints.monitors.add(INSTRUCTION, &invariants, now)?;
        }
        Ok(self)
    }

    /// What is left of the hard constraints and of the preferences that are planned for.
    fn tracked(&self, hints: Hints) -> Result<Vec<Tracked>, InterpretError> {
        let ActiveConstraints { monitors, clock, preferred, .. } = &self.constraints;
        let interpreter = self.team.interpreter()?;
        let now = Snapshot { interpreter: &interpreter, state: &self.state, time: *clock };
        let mut tracked = monitors.tracked(now);
        if hints != Hints::Necessary && !preferred.is_empty() {
            let open = monitors.preferences(now).into_iter().filter(|preference| !preference.is_lost);
            let wanted =
                open.filter(|it| preferred.iter().any(|(name, own)| *name == it.name && *own == it.formula));
            tracked.extend(wanted.flat_map(|preference| preference.parts));
        }
        Ok(tracked)
    }

    /// The request with its constraints compiled in. What they ask for at the end is part of its last lasting sub-goal.
    pub(crate) fn with_hints(&self, hints: Hints) -> Result<Request, InterpretError> {
        Ok(self.compiled(&self.tracked(hints)?, hints))
    }

    /// The same with each `always-within` as a `sometime-after`. `None` unless one counts steps.
    pub(crate) fn with_hints_but_step_counts(&self, hints: Hints) -> Result<Option<Request>, InterpretError> {
        // Only hard constraints are judged afterwards.
        let may_relax = self.timing.is_empty() && self.constraints.preferred.is_empty();
        let mut tracked = if may_relax { self.tracked(hints)? } else { Vec::new() };
        let mut is_relaxed = false;
        for Tracked { constraint, phase } in tracked.iter_mut().filter(|it| it.phase != Phase::Broken) {
            if let Constraint::AlwaysWithin(_, trigger, response) = constraint {
                *constraint = Constraint::SometimeAfter(trigger.clone(), response.clone());
                *phase = if *phase == Phase::Idle { Phase::Idle } else { Phase::Pending(None) };
                is_relaxed = true;
            }
        }
        Ok(is_relaxed.then(|| self.compiled(&tracked, hints)))
    }

    /// A request with hints, with guards too.
    pub(crate) fn guarded(mut self, guards: &Guards) -> Request {
        if let Some(hinted) = self.hinted.clone().filter(|_| !guards.is_empty()) {
            let domain = guards.add_to(&mut self);
            let mut compiled = hinted.compiled.clone();
            compiled.loses_plans = true;
            self.hinted = Some(Arc::new(Hinted::new(&hinted.written, compiled, &domain)));
            self.team = Arc::new(with_domain(&self.team, domain));
        }
        self
    }

    fn compiled(&self, tracked: &[Tracked], hints: Hints) -> Request {
        let (mut domain, mut timing) = (Domain::clone(&self.team.domain), Timing::clone(&self.timing));
        let clock =
            if timing.is_empty() { Clock::Steps(self.constraints.clock) } else { Clock::Time(self.now) };
        let task = Task {
            domain: &mut domain,
            timing: &mut timing,
            objects: &self.team.objects,
            facts: &self.state.facts,
            clock,
        };
        let compiled = compile(tracked, hints, task);
        let mut request = self.clone();
        for item in &compiled.init {
            match item {
                Init::Fact(fact) => request.state.facts.extend([fact.clone()]),
                Init::Value(term, value) => request.state.values.extend([(term.clone(), value.value())]),
            }
        }
        let last =
            request.subgoals.iter_mut().max_by_key(|subgoal| (subgoal.lasting, subgoal.meant_for.is_empty()));
        if let Some(subgoal) = last.filter(|_| !compiled.goals.is_empty()) {
            subgoal.goal = all([subgoal.goal.clone(), all(compiled.goals.clone())]);
        }
        request.hinted = Some(Arc::new(Hinted::new(self, compiled, &domain)));
        request.team = Arc::new(with_domain(&self.team, domain));
        request.timing = Arc::new(timing);
        request
    }
}

impl Hinted {
    /// Whether a predicate is one of the hints'.
    pub fn has(&self, predicate: &Name) -> bool {
        self.predicates.iter().any(|(name, _)| name == predicate)
    }

    /// A reason in the user's terms, with the constraints under which it holds.
    pub fn explain(&self, why: &str) -> String {
        let mut named = Vec::new();
        // Rules come last, and are what a user is least likely to think of.
        for monitor in self.written.constraints.monitors.iter().rev() {
            named.extend(monitor.formulas().iter().flat_map(Formula::hard).map(
                |formula| match monitor.id() {
                    PROBLEM | INSTRUCTION => format!("constraint: {}", formula.in_words()),
                    id => format!("rule {id}: {}", formula.in_words()),
                },
            ));
        }
        let more = named.len().saturating_sub(MOST_NAMED);
        named.truncate(MOST_NAMED);
        named.extend((more > 0).then(|| format!("and {more} more")));
        let why = without_twin_alternatives(&self.compiled.in_users_terms(why));
        if named.is_empty() { why } else { format!("{why} ({})", named.join("; ")) }
    }

    fn new(written: &Request, compiled: Compiled, domain: &Domain) -> Self {
        let before = &written.team.domain;
        let (mut required, mut effects) = (Vec::new(), Vec::new());
        for (action, old) in domain.actions.iter().zip(&before.actions) {
            let conditions =
                action.precondition.conjuncts().into_iter().skip(old.precondition.conjuncts().len());
            required.extend(conditions.map(|condition| (action.name.clone(), condition.clone())));
            let added = action.effect.conjuncts().into_iter().skip(old.effect.conjuncts().len());
            effects.extend(added.map(|effect| (action.name.clone(), effect.clone())));
        }
        let predicates = domain.predicates[before.predicates.len()..].iter();
        Hinted {
            written: written.clone(),
            compiled,
            required,
            effects,
            predicates: predicates.map(|it| (it.name.clone(), it.params.len())).collect(),
            functions: domain.functions[before.functions.len()..].iter().map(|it| it.name.clone()).collect(),
        }
    }
}

/// `(or A A)` as `A`. Several facts of the hints may stand for one constraint, and all read the same to the user.
fn without_twin_alternatives(text: &str) -> String {
    let mut plain = text.to_owned();
    for (at, opening) in text.match_indices("(or ") {
        let rest = &text[at + opening.len()..];
        let mut depth = 0;
        let end = rest.find(|letter| {
            depth += i32::from(letter == '(') - i32::from(letter == ')');
            depth <= 0
        });
        if let Some(first) = end.and_then(|end| rest.get(..=end)) {
            plain = plain.replace(&format!("(or {first} {first})"), first);
        }
    }
    plain
}

/// The team with another version of its actions. Members that share a domain still do.
fn with_domain(team: &Team, domain: Domain) -> Team {
    let mut shared: Vec<(&Arc<Domain>, Arc<Domain>)> = Vec::new();
    let mut members = Vec::new();
    for member in &team.members {
        let known =
            shared.iter().find(|(old, _)| Arc::ptr_eq(old, &member.domain)).map(|(_, new)| new.clone());
        let own = known.unwrap_or_else(|| {
            let actions = domain.actions.iter().filter(|action| member.can(&action.name)).cloned().collect();
            let own = Arc::new(Domain { actions, ..domain.clone() });
            shared.push((&member.domain, own.clone()));
            own
        });
        members.push(Member { name: member.name.clone(), domain: own });
    }
    Team { members, domain: Arc::new(domain), ..team.clone() }
}

/// A problem of the team's objects, whose first state is given to the validator.
pub fn without_goal(team: &Team) -> Problem {
    Problem {
        name: Name::new("for-the-team"),
        domain: team.domain.name.clone(),
        objects: team.objects.clone(),
        init: Vec::new(),
        goal: Condition::TRUE,
        metric: None,
    }
}

/// Validates a team's plan on the states of the task as written. Its sub-goals are not looked at.
pub fn judge(request: &Request, plan: &TeamPlan) -> Result<Judgement, InterpretError> {
    let Request { team, timing, state, now, constraints, metric, .. } = request.written();
    let problem = Problem { metric: metric.clone(), ..without_goal(team) };
    // The monitors have the formulas already.
    let task = TaskConstraints {
        formulas: Vec::new(),
        in_actions: constraints.task.in_actions.clone(),
        metric: metric.as_ref().and(constraints.task.metric.clone()),
    };
    let validator = Validator::new(&team.domain, &problem, timing, &task)?;
    let validator = validator.resumed(state, *now, constraints.clock, constraints.monitors.clone());
    if timing.is_empty() {
        let acts: Vec<GroundAct> = plan.timeline.iter().map(|step| ground_act(&step.act)).collect();
        return validator.judge(PlanSteps::Sequence(&acts));
    }
    let timed = |step: &super::team_plan::TimedStep| TimedStep {
        start: now + step.start,
        act: ground_act(&step.act),
        duration: (step.duration > 0.0).then_some(step.duration),
    };
    validator.judge(PlanSteps::Timed(&Vec::from_iter(plan.timeline.iter().map(timed))))
}
