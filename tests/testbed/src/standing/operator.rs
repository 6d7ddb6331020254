//! The person who submits missions, and holds the team to its answers.

use lamma_coordinator::standing::{
    Notice, Objective, Rejection, Request, Standing, State, Submission, Ticket,
};
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_protocol::Tick;

use super::invariants::{Invariant, Violation};
use crate::rng::Rng;

struct Wanted {
    submission: Submission,
    goal: GroundAtom,
    due: Tick,
    accepted: bool,
    /// The goal has truly held.
    reached: bool,
}

/// The object that may be removed and added again, and its one fact until a mission moves it.
const PASSING: &str = "pear";
const ITS_FACT: &str = "(in pear table)";
const REMOVAL: Ticket = Ticket(1);
const ADDITION: Ticket = Ticket(2);

/// What is still to happen to [`PASSING`] before missions may name it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Remove,
    Add,
}

pub(super) struct Operator {
    wanted: Vec<Wanted>,
    change: Option<Change>,
}

impl Operator {
    /// Missions may coincide or contradict each other.
    pub fn draw(rng: &mut Rng) -> Operator {
        let missions = (0..rng.range(1, 4)).map(|number| {
            let mut either = |names: [&'static str; 2]| names[usize::from(rng.chance(0.5))];
            let goal = GroundAtom::new("in", [either(["apple", "pear"]), either(["cupboard", "floor"])]);
            let mut submission = Submission::new(format!("m{number}"), Objective::Goal(goal.to_string()));
            submission.priority = rng.range(0, 2) as i32;
            Wanted {
                submission,
                goal,
                due: Tick(number * rng.range(0, 400_000)),
                accepted: false,
                reached: false,
            }
        });
        let wanted = missions.collect();
        Operator { wanted, change: rng.chance(0.5).then_some(Change::Remove) }
    }

    /// A request is repeated until it is answered, and never after that.
    pub fn requests(&self, now: Tick) -> Vec<(Ticket, Request)> {
        let may_name = |wanted: &&Wanted| self.unsettled().is_none_or(|name| wanted.goal.args[0] != name);
        let due = self.wanted.iter().filter(|wanted| wanted.due <= now && !wanted.accepted).filter(may_name);
        let change = self.change.map(|change| match change {
            Change::Remove => (REMOVAL, Request::Remove { name: PASSING.into() }),
            Change::Add => {
                let (name, object_type) = (PASSING.into(), "item".into());
                (ADDITION, Request::Add { name, object_type, facts: vec![ITS_FACT.into()] })
            }
        });
        due.map(|wanted| (Ticket(0), Request::Submit(wanted.submission.clone()))).chain(change).collect()
    }

    /// The object of which the team may know nothing just now.
    pub fn unsettled(&self) -> Option<&'static str> {
        self.change.map(|_| PASSING)
    }

    pub fn watch(&mut self, truth: &WorldState) {
        self.wanted.iter_mut().for_each(|wanted| wanted.reached |= truth.facts.contains(&wanted.goal));
    }

    pub fn hear(&mut self, notice: Notice) -> Result<(), Violation> {
        match (&notice, self.change) {
            (Notice::Answer(_, Err(Rejection::Limit(_))), _) => {}
            // A repeated removal finds nothing to remove.
            (Notice::Answer(REMOVAL, _), Some(Change::Remove)) => self.change = Some(Change::Add),
            (Notice::Answer(ADDITION, Ok(_)), Some(Change::Add)) => self.change = None,
            _ => {}
        }
        let missions = match notice {
            Notice::Answer(_, Ok(answer)) => answer.missions,
            Notice::Mission(mission) => vec![mission],
            _ => Vec::new(),
        };
        for mission in missions {
            for wanted in
                self.wanted.iter_mut().filter(|wanted| wanted.submission.id == mission.submission.id)
            {
                wanted.accepted = true;
                if mission.state == State::Done && !wanted.reached {
                    return Err((Invariant::DoneIsTrue, format!("{} has never held", wanted.goal)));
                }
            }
        }
        Ok(())
    }

    /// Whether all missions are done. An accepted one that the team does not know is a violation.
    pub fn is_served(&self, team: &Standing) -> Result<bool, Violation> {
        self.wanted.iter().try_fold(self.change.is_none(), |served, Wanted { submission, accepted, .. }| {
            match team.missions().find(|mission| mission.submission.id == submission.id) {
                None if *accepted => Err((Invariant::MissionKept, format!("{} is gone", submission.id))),
                known => Ok(served && known.is_some_and(|mission| mission.state == State::Done)),
            }
        })
    }

    pub fn accepted(&self) -> usize {
        self.wanted.iter().filter(|wanted| wanted.accepted).count()
    }
}
