//! The standing rules that the operator adds and removes. What breaks one is decided here, without lamma's monitors.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_protocol::Tick;
use lamma_standing::{Answer, Rejection, Request, RuleText, Ticket};

use super::invariants::{Invariant, Violation};
use crate::rng::Rng;

/// The tickets of a rule's addition and of its removal are these plus its number.
const ADD_TICKETS: u64 = 1_000;
const REMOVE_TICKETS: u64 = 2_000;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    NoRobotOnTheFloor,
    OneRobotAtTheCupboard,
    NoItemInTheCupboard,
    CupboardBeforeFloor,
    /// In English, which becomes a prohibition of actions.
    NoGoingToTheCupboard,
}

const KINDS: [Kind; 5] = [
    Kind::NoRobotOnTheFloor,
    Kind::OneRobotAtTheCupboard,
    Kind::NoItemInTheCupboard,
    Kind::CupboardBeforeFloor,
    Kind::NoGoingToTheCupboard,
];

impl Kind {
    fn text(self) -> RuleText {
        let constraint = match self {
            Kind::NoRobotOnTheFloor => "(forall (?r - robot) (always (not (at ?r floor))))",
            Kind::OneRobotAtTheCupboard => {
                "(forall (?a ?b - robot) (always (imply (and (at ?a cupboard) (at ?b cupboard)) (= ?a ?b))))"
            }
            Kind::NoItemInTheCupboard => "(always (forall (?x - item) (not (in ?x cupboard))))",
            Kind::CupboardBeforeFloor => {
                "(forall (?r - robot) (sometime-before (at ?r floor) (at ?r cupboard)))"
            }
            Kind::NoGoingToTheCupboard => {
                return RuleText::Instruction("No robot may go to the cupboard".into());
            }
        };
        RuleText::Constraint(constraint.into())
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Stage {
    Wanted,
    /// The team has confirmed it, and has not been asked to remove it.
    InForce,
    Withdrawn,
    Removed,
}

struct Rule {
    kind: Kind,
    from: Tick,
    /// It is removed in the end, since it may block a mission.
    until: Tick,
    stage: Stage,
}

#[derive(Default)]
pub(super) struct Rules {
    all: Vec<Rule>,
    /// The robots that have ever been at the cupboard.
    visitors: BTreeSet<GroundAtom>,
    /// Rules that the team has confirmed, and steps that ended under one.
    pub confirmed: usize,
    pub steps: usize,
}

impl Rules {
    pub(crate) fn draw(rng: &mut Rng) -> Rules {
        let count = rng.range(0, 3);
        let rule = |_| {
            let kind = KINDS[rng.range(0, KINDS.len() as u64) as usize];
            let from = Tick(rng.range(0, 2) * rng.range(0, 600_000));
            Rule { kind, from, until: from.after_us(rng.range(300_000, 2_500_000)), stage: Stage::Wanted }
        };
        Rules { all: (0..count).map(rule).collect(), visitors: BTreeSet::new(), confirmed: 0, steps: 0 }
    }

    /// A rule that is refused is asked for again. One that was never confirmed may still have been added.
    pub fn requests(&mut self, now: Tick) -> Vec<(Ticket, Request)> {
        let mut requests = Vec::new();
        for (number, rule) in (0..).zip(&mut self.all) {
            let id = format!("rule{number}");
            if rule.stage != Stage::Removed && rule.until <= now {
                rule.stage = Stage::Withdrawn;
                requests.push((Ticket(REMOVE_TICKETS + number), Request::RemoveRule { id }));
            } else if rule.stage == Stage::Wanted && rule.from <= now {
                requests
                    .push((Ticket(ADD_TICKETS + number), Request::AddRule { id, text: rule.kind.text() }));
            }
        }
        requests
    }

    pub(crate) fn hear(&mut self, ticket: Ticket, answer: &Result<Answer, Rejection>) {
        for (number, rule) in (0..).zip(&mut self.all) {
            if ticket == Ticket(ADD_TICKETS + number) && rule.stage == Stage::Wanted && answer.is_ok() {
                rule.stage = Stage::InForce;
                self.confirmed += 1;
            } else if ticket == Ticket(REMOVE_TICKETS + number)
                && matches!(answer, Ok(_) | Err(Rejection::NotFound(_)))
            {
                rule.stage = Stage::Removed;
            }
        }
    }

    pub(crate) fn are_done(&self) -> bool {
        self.all.iter().all(|rule| rule.stage == Stage::Removed)
    }

    /// Judges a step that has truly succeeded. `counts` says of a robot whether the team has it at its true place.
    pub(crate) fn judge(
        &mut self,
        before: &WorldState,
        after: &WorldState,
        counts: impl Fn(&str) -> bool,
    ) -> Result<(), Violation> {
        let is = |fact: &GroundAtom, predicate: &str, place: &str| {
            fact.predicate == predicate && fact.args[1] == place
        };
        let at_cupboard = Vec::from_iter(after.facts.iter().filter(|fact| is(fact, "at", "cupboard")));
        let in_force = Vec::from_iter(self.all.iter().filter(|rule| rule.stage == Stage::InForce));
        self.steps += usize::from(!in_force.is_empty());
        for new in after.facts.difference(&before.facts) {
            let has_visited = self.visitors.iter().any(|visit| visit.args[0] == new.args[0]);
            let meets_another =
                at_cupboard.iter().any(|other| *other != new && counts(other.args[0].as_str()));
            let is_broken = |rule: &&&Rule| match rule.kind {
                Kind::NoRobotOnTheFloor => is(new, "at", "floor"),
                Kind::OneRobotAtTheCupboard => is(new, "at", "cupboard") && meets_another,
                Kind::NoItemInTheCupboard => is(new, "in", "cupboard"),
                Kind::CupboardBeforeFloor => is(new, "at", "floor") && !has_visited,
                Kind::NoGoingToTheCupboard => is(new, "at", "cupboard"),
            };
            if let Some(rule) = in_force.iter().find(is_broken) {
                return Err((
                    Invariant::RulesKept,
                    format!("a step brings about {new} under {:?}", rule.kind),
                ));
            }
        }
        self.visitors.extend(at_cupboard.into_iter().cloned());
        Ok(())
    }
}
