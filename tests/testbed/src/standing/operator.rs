//! The person who submits missions, and holds the team to its answers.

use lamma_coordinator::standing::{Notice, Objective, Request, Standing, State, Submission};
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

pub(super) struct Operator(Vec<Wanted>);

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
        Operator(missions.collect())
    }

    /// A submission is repeated until it is answered, and never after that.
    pub fn submissions(&self, now: Tick) -> Vec<Request> {
        let due = self.0.iter().filter(|wanted| wanted.due <= now && !wanted.accepted);
        due.map(|wanted| Request::Submit(wanted.submission.clone())).collect()
    }

    pub fn watch(&mut self, truth: &WorldState) {
        self.0.iter_mut().for_each(|wanted| wanted.reached |= truth.facts.contains(&wanted.goal));
    }

    pub fn hear(&mut self, notice: Notice) -> Result<(), Violation> {
        let missions = match notice {
            Notice::Answer(_, Ok(answer)) => answer.missions,
            Notice::Mission(mission) => vec![mission],
            _ => Vec::new(),
        };
        for mission in missions {
            for wanted in self.0.iter_mut().filter(|wanted| wanted.submission.id == mission.submission.id) {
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
        self.0.iter().try_fold(true, |served, Wanted { submission, accepted, .. }| {
            match team.missions().find(|mission| mission.submission.id == submission.id) {
                None if *accepted => Err((Invariant::MissionKept, format!("{} is gone", submission.id))),
                known => Ok(served && known.is_some_and(|mission| mission.state == State::Done)),
            }
        })
    }

    pub fn accepted(&self) -> usize {
        self.0.iter().filter(|wanted| wanted.accepted).count()
    }
}
