//! An auction under hidden state. It plans as if the assumptions were true, which is enough where robots see in passing
//! what they need. If that plan would act on a fact that nobody has seen by then, or there is none, a search is planned
//! instead: its goals are the conditions under which unknown facts are seen.
//!
//! Here a *search* is the robots' looking for hidden facts, not a planner's search. The *view* of a fact is the
//! condition under which it is seen. A fact is *blind* if a plan relies on it before its view holds. This layer is
//! called by `sparing`, and plans through `constrained`.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::{GroundCondition, Interpreter, WorldState};
use lamma_structure::PartialState;

use super::constrained;
use crate::bidding::exchange::{Course, Exchange};
use crate::conduct::Roles;
use crate::conduct::restore::{Asked, holds};
use crate::mission::understand::Subgoal;
use crate::plan::allocation::{Allocation, NoAllocation};
use crate::plan::request::{Planned, Request, Scope};
use crate::plan::team_plan::ground_act;
use crate::plan::uncertainty::Uncertainty;
use crate::proof::optimism::Polarities;
use crate::proof::reason::likely_cause;
use crate::proof::refute::refute;

/// Plans for a state without hidden facts. If the planners give up, the likely cause is added to the reason.
async fn plan_or_explain(
    request: Request,
    exchange: &Exchange,
    cancel: &AtomicBool,
) -> Result<Planned, NoAllocation> {
    // A standing team gives up often, whenever other missions are in the way.
    let asked = (!request.is_online && request.scope != Scope::KeptOnly).then(|| request.clone());
    match constrained::plan(request, exchange, cancel).await {
        Err(NoAllocation::GaveUp(why)) if !cancel.load(Ordering::Relaxed) => {
            let cause = asked.as_ref().and_then(likely_cause).map(|cause| format!("; {cause}"));
            Err(NoAllocation::GaveUp(why + &cause.unwrap_or_default()))
        }
        planned => planned,
    }
}

pub fn plan<'a>(
    request: Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        let Some(uncertainty) = request.uncertainty.clone() else {
            return plan_or_explain(request, exchange, cancel).await;
        };
        let assumed = constrained::plan(request.clone(), exchange, cancel).await;
        let assumed = without_false_proofs(assumed, &request, cancel);
        let is_final =
            matches!(assumed, Err(NoAllocation::Infeasible(_))) || request.scope == Scope::KeptOnly;
        if is_final || !uncertainty.may_search || uncertainty.unknown.is_empty() {
            return assumed;
        }
        let interpreter =
            request.team.interpreter().map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
        let search = Search {
            request: &request,
            uncertainty: &uncertainty,
            interpreter: &interpreter,
            exchange,
            cancel,
        };
        let blind = assumed.as_ref().map_or(Vec::new(), |planned| search.blind_facts(&request, planned));
        if let Some(first) = blind.first() {
            let found = match search.for_facts(&blind).await {
                Some(planned) => Some(planned),
                None => search.for_anything().await,
            };
            let why =
                || format!("the plan depends on {first}, but no plan was found in which a robot observes it");
            return found.ok_or_else(|| NoAllocation::GaveUp(why()));
        }
        let is_stuck =
            assumed.as_ref().map_or(true, |it| !it.left_out.is_empty() && it.plan.timeline.is_empty());
        if is_stuck && let Some(planned) = search.for_anything().await {
            return Ok(planned);
        }
        assumed
    })
}

/// The result for the assumed state, without the proofs and bounds that rest on assumptions.
fn without_false_proofs(
    assumed: Result<Planned, NoAllocation>,
    request: &Request,
    cancel: &AtomicBool,
) -> Result<Planned, NoAllocation> {
    let Some(uncertainty) = &request.uncertainty else { return assumed };
    if uncertainty.may_prove && uncertainty.unknown.is_empty() && uncertainty.not_found.is_empty() {
        return assumed;
    }
    let explained = |why: &str| match uncertainty.not_found.as_slice() {
        [] => format!("no plan was found based on the team's observations and assumptions: {why}"),
        groups => format!("a match for {} was not found among the candidates, so {why}", groups.join(", ")),
    };
    match assumed {
        Ok(mut planned) => {
            planned.allocation.lower_bound = 0.0;
            for part in &mut planned.left_out {
                part.proved = false;
                part.reword(explained);
            }
            Ok(planned)
        }
        Err(NoAllocation::Infeasible(why)) => Err(refute(request, cancel)
            .map_or_else(|| NoAllocation::GaveUp(explained(&why)), NoAllocation::Infeasible)),
        Err(other) => Err(other),
    }
}

struct Search<'a> {
    request: &'a Request,
    uncertainty: &'a Uncertainty,
    interpreter: &'a Interpreter,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
}

impl Search<'_> {
    /// The unknown facts that steps or goals of the plan depend on while they are out of view, in the plan's order.
    fn blind_facts(&self, request: &Request, planned: &Planned) -> Vec<GroundAtom> {
        let interpreter = self.interpreter;
        let mut state = request.state.clone();
        let mut unknown = self.uncertainty.unknown.clone();
        let mut blind = Vec::new();
        // An intermediate goal that seems to hold would be passed over.
        let intermediate = request.subgoals.iter().filter(|subgoal| !subgoal.lasting);
        intermediate.for_each(|subgoal| self.note_assumed(&subgoal.goal, &state, &mut unknown, &mut blind));
        for step in &planned.plan.timeline {
            let Ok(action) = interpreter.instantiate(&ground_act(&step.act)) else { return blind };
            let needed = PartialState { interpreter, state: &state, unknown: &unknown }.deciding(&action);
            self.note_blind(needed, &state, &mut unknown, &mut blind);
            // Steps that must overlap cannot be replayed in turn. The arbiter refuses a blind one all the same.
            let Ok(change) = interpreter.apply(&mut state, &action) else { return blind };
            for fact in change.added.iter().chain(&change.deleted) {
                if action.effects_on(fact).all(|(condition, _)| condition.is_true()) {
                    self.forget(fact, &state, &mut unknown);
                }
            }
        }
        let lasting = request.subgoals.iter().filter(|subgoal| subgoal.lasting);
        lasting.for_each(|subgoal| self.note_assumed(&subgoal.goal, &state, &mut unknown, &mut blind));
        blind
    }

    /// Adds those of the needed facts to `blind` that are out of view in this state. All count as known from then on.
    fn note_blind(
        &self,
        needed: Vec<GroundAtom>,
        state: &WorldState,
        unknown: &mut BTreeSet<GroundAtom>,
        blind: &mut Vec<GroundAtom>,
    ) {
        // A property such as `cold` is seen where its object is, so the object's hidden place is needed too.
        let independent = needed.iter().filter(|fact| self.uncertainty.hidden.group(fact).is_none());
        let views = independent.map(|fact| self.interpreter.ground_condition(&self.uncertainty.view(fact)));
        let premises =
            Vec::from_iter(views.flatten().filter_map(|view| self.premises(&view, state)).flatten());
        // Seeing a group's assumed fact settles the others.
        let (assumed, others): (Vec<_>, Vec<_>) =
            premises.into_iter().chain(needed).partition(|fact| state.facts.contains(fact));
        for fact in assumed.into_iter().chain(others) {
            if !unknown.contains(&fact) {
                continue;
            }
            let view = self.interpreter.ground_condition(&self.uncertainty.view(&fact));
            let is_in_view = view.is_ok_and(|view| self.interpreter.holds(state, &view));
            self.forget(&fact, state, unknown);
            if !is_in_view {
                blind.push(fact);
            }
        }
    }

    /// If a goal holds in this state, adds to `blind` the unknown facts that the goal rests on and that are out of
    /// view.
    fn note_assumed(
        &self,
        goal: &Condition,
        state: &WorldState,
        unknown: &mut BTreeSet<GroundAtom>,
        blind: &mut Vec<GroundAtom>,
    ) {
        let interpreter = self.interpreter;
        if let Some(goal) =
            interpreter.ground_condition(goal).ok().filter(|goal| interpreter.holds(state, goal))
        {
            let needed = PartialState { interpreter, state, unknown }.doubts(&goal);
            self.note_blind(needed, state, unknown, blind);
        }
    }

    /// The facts of groups on which a view rests in this state; `None` if they rule it out.
    fn premises(&self, view: &GroundCondition, state: &WorldState) -> Option<Vec<GroundAtom>> {
        let of = |part| self.premises(part, state);
        match view {
            GroundCondition::And(parts) => Some(parts.iter().map(of).collect::<Option<Vec<_>>>()?.concat()),
            GroundCondition::Or(parts) => parts.iter().filter_map(of).reduce(|a, b| [a, b].concat()),
            GroundCondition::Literal(literal) if self.uncertainty.hidden.group(&literal.atom).is_some() => {
                (state.facts.contains(&literal.atom) == literal.holds).then(|| vec![literal.atom.clone()])
            }
            _ => Some(Vec::new()),
        }
    }

    /// The fact is no longer unknown, and if it holds, neither is its group.
    fn forget(&self, fact: &GroundAtom, state: &WorldState, unknown: &mut BTreeSet<GroundAtom>) {
        unknown.remove(fact);
        let hidden = &self.uncertainty.hidden;
        if let Some(group) = hidden.group(fact).filter(|_| state.facts.contains(fact)) {
            unknown.retain(|other| {
                other.predicate != fact.predicate || hidden.group(other).as_ref() != Some(&group)
            });
        }
    }

    /// A search for these facts. Of their groups, the views with most expected finds come first, one for each robot.
    async fn for_facts(&self, blind: &[GroundAtom]) -> Option<Planned> {
        let uncertainty = self.uncertainty;
        let (assumed, absent): (Vec<_>, Vec<_>) = blind
            .iter()
            .filter_map(|fact| Some((fact, uncertainty.hidden.group(fact)?)))
            .partition(|(fact, _)| self.request.state.facts.contains(fact));
        let groups = BTreeSet::from_iter(assumed.into_iter().map(|(_, group)| group));
        let mut wanted = uncertainty.candidates(&self.request.state, |group| groups.contains(group));
        // An object's absence from a place is seen at that place, wherever else the object is.
        wanted.extend(absent.into_iter().map(|(fact, _)| (fact.clone(), 1.0)));
        if wanted.is_empty() {
            wanted = blind.iter().map(|fact| (fact.clone(), 1.0)).collect();
        }
        let mut views: Vec<(Condition, f64)> = Vec::new();
        for (fact, chance) in &wanted {
            let view = uncertainty.view(fact);
            match views.iter_mut().find(|(other, _)| *other == view) {
                Some((_, finds)) => *finds += chance,
                None => views.push((view, *chance)),
            }
        }
        views.sort_by(|a, b| b.1.total_cmp(&a.1));
        views.truncate(self.request.available.len());
        let in_groups = uncertainty.unknown.iter().filter(|fact| uncertainty.hidden.group(fact).is_some());
        self.for_views(views.into_iter().map(|(view, _)| view), in_groups.chain(blind)).await
    }

    /// A search for whichever unknown fact is easiest to see, on no assumption.
    async fn for_anything(&self) -> Option<Planned> {
        let unknown = &self.uncertainty.unknown;
        let mut texts = BTreeSet::new();
        let views = unknown.iter().map(|fact| self.uncertainty.view(fact));
        let any = Condition::Or(views.filter(|view| texts.insert(view.to_string())).collect());
        self.for_views([any].into_iter(), unknown.iter()).await
    }

    /// A plan with steps that reaches some of the views, and does not count on the `doubted` facts.
    async fn for_views(
        &self,
        views: impl Iterator<Item = Condition>,
        doubted: impl Iterator<Item = &GroundAtom>,
    ) -> Option<Planned> {
        let mut request = Request {
            subgoals: views.map(look_at).collect(),
            state: self.worst_case(doubted),
            scope: Scope::BestEffort,
            // The next plan follows as soon as something is seen.
            is_online: true,
            kept: Vec::new(),
            excluded: BTreeSet::new(),
            uncertainty: None,
            ..self.request.clone()
        };
        request.bans.retain(|ban| !ban.is_deadline());
        if let Some(restore) = &mut request.restore {
            let asked = Asked::in_state(&self.request.subgoals, self.interpreter, &self.request.state);
            let roles = Roles::of(&self.request.team.domain);
            restore.owed.retain(|it| !holds(it, &self.request.state.facts) && !asked.overrides(&roles, it));
            restore.is_only_owed = true;
        }
        let mut planned = constrained::plan(request.clone(), self.exchange, self.cancel).await.ok()?;
        if !self.reaches_a_view(&request, &planned) || !self.blind_facts(&request, &planned).is_empty() {
            return None;
        }
        // The views are not sub-goals of the mission, so reaching them must not be reported as such.
        planned.plan.ends.clear();
        Some(Planned {
            allocation: Allocation::default(),
            awards: Vec::new(),
            is_by_model: false,
            left_out: Vec::new(),
            ..planned
        })
    }

    /// Whether a view holds after some step. A plan for a part of one, such as going to a door that nobody can open,
    /// shows nothing.
    fn reaches_a_view(&self, request: &Request, planned: &Planned) -> bool {
        let interpreter = self.interpreter;
        let views = request.subgoals.iter().filter_map(|view| interpreter.ground_condition(&view.goal).ok());
        let views = Vec::from_iter(views);
        let mut state = request.state.clone();
        planned.plan.timeline.iter().any(|step| {
            let Ok(action) = interpreter.instantiate(&ground_act(&step.act)) else { return false };
            // Steps that must overlap cannot be replayed in turn, so such a plan is tried out.
            interpreter.apply(&mut state, &action).is_err()
                || views.iter().any(|view| interpreter.holds(&state, view))
        })
    }

    /// The state in which these facts are of no use to a plan.
    fn worst_case<'f>(&self, facts: impl Iterator<Item = &'f GroundAtom>) -> WorldState {
        let polarities = Polarities::of(self.request);
        let mut state = self.request.state.clone();
        for fact in facts {
            let is_obstacle = polarities.negative.contains(&fact.predicate)
                && !polarities.positive.contains(&fact.predicate)
                && self.uncertainty.hidden.group(fact).is_none();
            if is_obstacle {
                state.facts.insert(fact.clone());
            } else {
                state.facts.remove(fact);
            }
        }
        state
    }
}

fn look_at(view: Condition) -> Subgoal {
    Subgoal { lasting: false, ..Subgoal::new("search", "look for what is hidden", view) }
}
