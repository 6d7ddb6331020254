//! The state of one allocator's attempt: [`Market`] writes the calls for bids, checks and records the answers, and
//! holds the steps awarded so far.
//!
//! A *lot* is one job's part of the goal. A *draft* is a valid sequence of steps, and a *trial* is a draft that would
//! continue the awarded steps. A bid's *profile* serves to estimate what other robots would bid.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use lamma_bidding::Terms;
use lamma_bidding::schema::{atoms, fluents};
use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Problem};
use lamma_planner::{GroundAct, WorldState};
use lamma_protocol::message::{Answer, Call, PlanResult};

use super::barred::Barred;
use super::classes::{Classes, Own, Profile, kinds, numbered};
use super::exchange::Exchange;
use super::factored;
use crate::plan::draft::Draft;
use crate::plan::focus::{Focus, problem};
use crate::plan::lots::Lot;
use crate::plan::model::Model;
use crate::plan::project::Order;
use crate::plan::request::Request;
use crate::plan::task::DecomposedTask;
use crate::plan::team_plan::ground_act;
use crate::proof::refute::Prover;

/// The most calls in one round. Larger rounds need fewer round trips, and more shared memory.
const ROUND: usize = 48;
/// A round is closed once its calls to one robot exceed this many bytes.
pub(crate) const BYTES_PER_ROBOT: usize = 1 << 19;

/// A plan, or why there is none.
pub(super) type Bid = Result<Vec<GroundAct>, String>;

/// Whether a call's problem has only the objects that seem related to its lot, or the unrelated ones too.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum View {
    Focused,
    Whole,
}

/// The bids and refusals for one lot, and who has won it.
#[derive(Clone, Default)]
pub(crate) struct BidRecord {
    /// Each member's last bid, with its duration.
    pub bids: BTreeMap<usize, (Vec<GroundAct>, f64)>,
    pub refusals: BTreeMap<usize, String>,
    pub profiles: Vec<Profile>,
    /// Who was awarded it, or a part of it.
    pub winners: BTreeSet<usize>,
    /// Whether its steps are those of the last plan.
    pub is_kept: bool,
    /// Whether a step of it takes several robots.
    pub has_crew: bool,
}

/// The calls and bids of one attempt to auction all lots, and the steps awarded so far.
pub(crate) struct Market<'a> {
    pub task: DecomposedTask<'a>,
    /// The request and the model of `task`.
    pub request: &'a Request,
    pub model: &'a Model,
    pub exchange: &'a Exchange,
    /// Computed on demand, since it reads the whole map, and the dispatcher's enquiries do without it.
    pub focus: LazyLock<Focus, Box<dyn FnOnce() -> Focus + Send + 'a>>,
    /// The classes of interchangeable robots. Computed on demand, since only the sequential auction needs them.
    pub classes: LazyLock<Classes, Box<dyn FnOnce() -> Classes + Send + 'a>>,
    /// For each lot.
    pub bid_records: Vec<BidRecord>,
    pub draft: Draft,
    pub barred: Barred,
    /// The most states that one search may expand.
    pub expansions: u64,
    /// Whether some steps were planned centrally.
    pub joint: bool,
    /// The order among the lots of a user's allocator.
    pub order: Order,
    /// For each member a number, equal for those with the same actions.
    pub kinds: Vec<usize>,
}

impl<'a> Market<'a> {
    pub fn new(task: DecomposedTask<'a>, exchange: &'a Exchange) -> Self {
        let (request, model) = (task.request, task.model);
        Market {
            focus: LazyLock::new(Box::new(move || Focus::new(model))),
            classes: LazyLock::new(Box::new(move || Classes::new(model))),
            bid_records: vec![BidRecord::default(); task.lots.len()],
            draft: Draft::start(model),
            barred: Barred::default(),
            expansions: request.expansions,
            joint: false,
            order: Order::new(),
            kinds: kinds(model),
            task,
            request,
            model,
            exchange,
        }
    }

    pub(crate) fn prover(&self) -> Prover<'_> {
        Prover { task: &self.task, focus: &self.focus, expansions: self.expansions }
    }

    /// The available members, those with most bids first.
    pub fn bidders(&self) -> Vec<usize> {
        let mut bids: BTreeMap<usize, usize> = BTreeMap::new();
        for &member in self.bid_records.iter().flat_map(|record| record.bids.keys()) {
            *bids.entry(member).or_default() += 1;
        }
        let mut members = self.request.available.clone();
        members.sort_by_key(|member| std::cmp::Reverse(bids.get(member)));
        members
    }

    /// The robots that a lot names or that hold one of its objects, the most closely tied first.
    pub fn tied(&self, lot: &Lot, state: &WorldState) -> Vec<usize> {
        let mut by_object: BTreeMap<(&Name, &Name), Vec<usize>> = BTreeMap::new();
        for fact in &state.facts {
            for object in fact.args.iter().filter(|arg| lot.objects.contains(*arg)) {
                by_object
                    .entry((object, &fact.predicate))
                    .or_default()
                    .extend(self.model.members_in(&fact.args));
            }
        }
        let mut groups: Vec<Vec<usize>> = by_object.into_values().collect();
        groups.sort_by_key(Vec::len);
        let mut seen = BTreeSet::new();
        self.model
            .members_in(&lot.objects)
            .chain(groups.concat())
            .filter(|member| seen.insert(*member))
            .collect()
    }

    /// The `members` that the lot names, with `true`. If the lot names none of them, all `members`, with `false`.
    pub(crate) fn named_among(&self, lot: usize, members: Vec<usize>) -> (Vec<usize>, bool) {
        let objects = &self.task.lots[lot].objects;
        let named: Vec<usize> = self.model.members_in(objects).filter(|m| members.contains(m)).collect();
        if named.is_empty() { (members, false) } else { (named, true) }
    }

    /// For each member a number, equal for those that would bid the same. Robots with planners of their own may not.
    pub fn twins(&self, own: &[Own]) -> Vec<usize> {
        if self.request.has_own_planner {
            return (0..own.len()).collect();
        }
        numbered(self.classes.class.iter().zip(own))
    }

    /// The problem that these robots have with a lot.
    pub fn problem(&self, lot: &Lot, state: &WorldState, robots: &[usize], view: View) -> Problem {
        let mut hidden = self.focus.bystanders(self.model, &lot.objects, robots);
        if view == View::Focused {
            hidden.extend(self.focus.unrelated(self.model, state, &lot.objects, robots));
        }
        problem(self.model, state, &lot.goal, &hidden.into_iter().collect())
    }

    /// The terms of a call to a member for this problem.
    pub fn terms(&self, member: usize, problem: &Problem) -> Terms {
        let robot = &self.model.team.members[member];
        let mut terms = Terms {
            actor: Some(robot.name.clone()),
            required: self.model.required_in(member, problem),
            ..Terms::default()
        };
        if let Some(hinted) = &self.request.hinted {
            terms.required.extend(hinted.required.iter().filter(|(action, _)| robot.can(action)).cloned());
            terms.effects = hinted.effects.iter().filter(|(action, _)| robot.can(action)).cloned().collect();
            terms.predicates.clone_from(&hinted.predicates);
            terms.functions.clone_from(&hinted.functions);
        }
        terms.reserve = !self.model.start.values.is_empty();
        terms.expansions = Some(self.expansions);
        terms.prices = self.model.objective.by_name();
        terms
    }

    fn call(&self, member: usize, lot: &Lot, state: &WorldState, view: View) -> Result<Call, String> {
        let robot = &self.model.team.members[member];
        if matches!(lot.goal, Condition::Atom(_)) && !lot.holds(self.model, state) {
            let changed = fluents(&robot.domain.actions);
            if !atoms(&lot.goal)
                .any(|a| changed.contains(&a.predicate) || self.model.derived.contains(&a.predicate))
            {
                return Err(format!("none of its actions can achieve {}", lot.goal));
            }
        }
        let problem = self.problem(lot, state, &[member], view);
        let terms = self.terms(member, &problem);
        match self.request.knowledge.get(&member) {
            Some(part) => factored::call(self.model, part, terms, problem)
                .ok_or("its PDDL files do not declare the names used in this goal".into()),
            None => Ok(terms.call(&problem)),
        }
    }

    /// Asks members for plans from one state. The bids are in the order of the calls, and not yet checked.
    pub async fn ask(&self, calls: &[(usize, &Lot)], state: &WorldState, view: View) -> Vec<Bid> {
        let members: Vec<usize> = calls.iter().map(|call| call.0).collect();
        self.exchange_calls(&members, |at| self.call(calls[at].0, calls[at].1, state, view)).await
    }

    /// Sends `call(i)` to `members[i]`, in rounds of a bounded size.
    pub(crate) async fn exchange_calls(
        &self,
        members: &[usize],
        call: impl Fn(usize) -> Result<Call, String>,
    ) -> Vec<Bid> {
        let mut bids: Vec<Bid> = Vec::with_capacity(members.len());
        while bids.len() < members.len() {
            let (mut round, mut sent, mut bytes) = (Vec::new(), Vec::new(), BTreeMap::new());
            for &member in members[bids.len()..].iter().take(ROUND) {
                let bytes: &mut usize = bytes.entry(member).or_default();
                if *bytes > BYTES_PER_ROBOT {
                    break;
                }
                let at = bids.len();
                bids.push(call(at).map(|call| {
                    *bytes += call.size();
                    round.push((member, call));
                    sent.push(at);
                    Vec::new()
                }));
            }
            for (at, answer) in sent.into_iter().zip(self.exchange.ask(round).await) {
                bids[at] = self.read(members[at], answer);
            }
        }
        bids
    }

    fn read(&self, member: usize, answer: Answer) -> Bid {
        self.request.cut_short.set_if(answer.is_cut_short);
        let mut acts: Vec<GroundAct> = match answer.result {
            PlanResult::Found(acts) => acts.iter().map(ground_act).collect(),
            PlanResult::Malformed(why) if self.request.has_own_planner => {
                self.exchange.fail(why.clone());
                return Err(why);
            }
            PlanResult::Infeasible(why) | PlanResult::GaveUp(why) | PlanResult::Malformed(why) => {
                return Err(why);
            }
        };
        if self.request.knowledge.contains_key(&member) {
            acts.iter_mut().for_each(|act| factored::to_team_names(self.model, member, act));
        }
        let own = acts.iter().all(|act| act.args.first() == Some(self.model.name(member)));
        if own { Ok(acts) } else { Err("its plan includes another robot's steps".into()) }
    }

    /// The acts as a continuation of the plan, if they are valid there and reach the lot.
    pub fn trial(&self, lot: &Lot, acts: &[GroundAct]) -> Option<Draft> {
        self.draft.trial(self.model, acts).filter(|trial| lot.holds(self.model, &trial.state))
    }

    /// Checks a bid that was made for the end of the plan, and records it for the lot.
    pub fn enter(&mut self, index: usize, lot: &Lot, member: usize, bid: Bid) -> Option<Draft> {
        let checked = bid.and_then(|acts| {
            if self.barred.refuses(member, &acts) {
                return Err("its plan would make another job impossible".to_owned());
            }
            let trial = self.trial(lot, &acts);
            self.focus.all_robots |= trial.is_none();
            trial.ok_or_else(|| "other robots or objects are in the way of its plan".to_owned())
        });
        let record = &mut self.bid_records[index];
        match checked {
            Ok(trial) => {
                record.refusals.remove(&member);
                record.bids.insert(member, (trial.acts().cloned().collect(), trial.work()));
                Some(trial)
            }
            Err(why) => {
                record.bids.remove(&member);
                record.refusals.insert(member, why);
                None
            }
        }
    }

    /// The profile of a bid for a lot, from a state.
    pub(crate) fn profile(&mut self, lot: &Lot, state: &WorldState, member: usize, bid: &Draft) -> Profile {
        let related = self.focus.related(self.model, state, &lot.objects);
        self.classes.profile(self.model, state, member, bid, [&related, &lot.objects])
    }

    /// Makes a trial part of the plan.
    pub fn award(&mut self, index: usize, trial: Draft) {
        self.bid_records[index].winners.extend(trial.steps.iter().map(|step| step.agent));
        self.draft.append(trial);
    }
}
