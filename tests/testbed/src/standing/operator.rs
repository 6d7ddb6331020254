//! The simulated operator of a standing team in the testbed. It submits drawn missions until they are accepted, and
//! checks the team's answers against the true world: no accepted mission is lost, and none is called done before its
//! goal has held.

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{parse_condition, parse_ground_atom};
use lamma_planner::WorldState;
use lamma_protocol::Tick;
use lamma_standing::{Notice, Objective, Request, Standing, State, Submission, Ticket};

use super::changes::{Changes, ITEMS};
use super::invariants::{Invariant, Violation};
use crate::rng::Rng;
use crate::scenario::CELLS;

struct Wanted {
    submission: Submission,
    /// Facts that are to hold together.
    goal: Vec<GroundAtom>,
    due: Tick,
    accepted: bool,
    /// The goal has truly held.
    reached: bool,
    /// The state that it has to end in.
    end: State,
}

impl Wanted {
    fn draw(rng: &mut Rng, number: u64, goal: GroundAtom) -> Wanted {
        let mut submission = Submission::new(format!("m{number}"), Objective::Goal(goal.to_string()));
        submission.priority = rng.range(0, 3) as i32;
        let due = Tick(number * rng.range(0, 400_000));
        Wanted { submission, goal: vec![goal], due, accepted: false, reached: false, end: State::Done }
    }
}

#[derive(Default)]
pub(super) struct Operator {
    wanted: Vec<Wanted>,
    pub changes: Changes,
}

impl Operator {
    /// Draws one to three missions that put an item somewhere. They may coincide or contradict each other.
    pub(crate) fn draw(rng: &mut Rng, is_declared: impl Fn(&str) -> bool) -> Operator {
        let (mut wanted, mut items) = (Vec::new(), Vec::new());
        for number in 0..rng.range(1, 4) {
            let item = ITEMS[rng.range(0, ITEMS.len() as u64) as usize];
            let goal = GroundAtom::new("in", [item, if rng.chance(0.5) { "cupboard" } else { "floor" }]);
            wanted.push(Wanted::draw(rng, number, goal));
            items.push(item);
        }
        Operator { wanted, changes: Changes::draw(rng, is_declared, &items) }
    }

    /// Deliveries on the grid.
    pub(crate) fn draw_deliveries(rng: &mut Rng) -> Operator {
        let mut wanted = Vec::new();
        for number in 0..rng.range(1, 4) {
            let tote = ITEMS[rng.range(0, 2) as usize];
            let cell = CELLS[rng.range(0, CELLS.len() as u64) as usize];
            wanted.push(Wanted::draw(rng, number, GroundAtom::new("tote-at", [tote, cell])));
        }
        Operator { wanted, changes: Changes::default() }
    }

    /// A mission for each of the `goals`, which are conjunctions of facts. Every second one is due at `calm`, when the
    /// faults are over.
    pub(crate) fn draw_orders(rng: &mut Rng, goals: Vec<String>, calm: Tick) -> Operator {
        let wanted = |(number, goal): (usize, String)| {
            let condition = parse_condition(&goal).expect("the goal parses");
            let facts =
                condition.conjuncts().into_iter().filter_map(|it| parse_ground_atom(&it.to_string()).ok());
            let mut submission = Submission::new(format!("m{number}"), Objective::Goal(goal));
            submission.priority = i32::from(rng.chance(0.1));
            let due = if number % 2 == 0 { Tick(rng.range(0, 600_000)) } else { calm };
            Wanted {
                submission,
                goal: facts.collect(),
                due,
                accepted: false,
                reached: false,
                end: State::Done,
            }
        };
        Operator { wanted: goals.into_iter().enumerate().map(wanted).collect(), changes: Changes::default() }
    }

    /// Adds an instruction that means this goal, and gives its id. It comes among the first missions.
    pub(crate) fn add_instruction(&mut self, rng: &mut Rng, goal: GroundAtom, end: State) -> String {
        let mut wanted = Wanted::draw(rng, self.wanted.len() as u64, goal);
        let text = format!("Tidy up, part {}", self.wanted.len());
        wanted.submission.objective = Objective::Instruction(text.clone());
        wanted.submission.confirm = Some(false);
        let due = Tick(rng.range(0, 400_000));
        self.wanted.insert(0, Wanted { due, end, ..wanted });
        text
    }

    /// Whether the missions with a PDDL goal are done.
    pub(crate) fn has_reached_goals(&self, team: &Standing) -> bool {
        let mut goals = self.wanted.iter().filter(|it| matches!(it.submission.objective, Objective::Goal(_)));
        goals.all(|goal| {
            team.missions().any(|it| it.submission.id == goal.submission.id && it.state == State::Done)
        })
    }

    pub(crate) fn has_submitted_all(&self) -> bool {
        self.accepted() == self.wanted.len()
    }

    /// The missions that are more urgent than one before them.
    pub(crate) fn urgent(&self) -> usize {
        self.wanted
            .windows(2)
            .filter(|pair| pair[1].submission.priority > pair[0].submission.priority)
            .count()
    }

    /// A request is repeated until it is answered, and never after that.
    pub fn requests(&self, now: Tick, truth: &WorldState) -> Vec<(Ticket, Request)> {
        let may_name = |wanted: &&Wanted| !self.changes.is_unsettled(wanted.goal[0].args[0].as_str(), now);
        let due = self.wanted.iter().filter(|wanted| wanted.due <= now && !wanted.accepted).filter(may_name);
        let submissions = due.map(|wanted| (Ticket(0), Request::Submit(wanted.submission.clone())));
        submissions.chain(self.changes.request(now, truth)).collect()
    }

    pub(crate) fn watch(&mut self, truth: &WorldState) {
        for wanted in &mut self.wanted {
            wanted.reached |= wanted.goal.iter().all(|fact| truth.facts.contains(fact));
        }
    }

    pub(crate) fn hear(&mut self, notice: Notice) -> Result<(), Violation> {
        if let Notice::Answer(ticket, answer) = &notice {
            self.changes.hear(*ticket, answer);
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
                    return Err((Invariant::DoneIsTrue, format!("{:?} has never held", wanted.goal)));
                }
            }
        }
        Ok(())
    }

    /// Whether all missions are done. An accepted one that the team does not know is a violation.
    pub(crate) fn is_served(&self, team: &Standing) -> Result<bool, Violation> {
        self.wanted.iter().try_fold(
            self.changes.are_done(),
            |served, Wanted { submission, accepted, end, .. }| match team
                .missions()
                .find(|mission| mission.submission.id == submission.id)
            {
                None if *accepted => Err((Invariant::MissionKept, format!("{} is gone", submission.id))),
                known => Ok(served && known.is_some_and(|mission| mission.state == *end)),
            },
        )
    }

    pub fn accepted(&self) -> usize {
        self.wanted.iter().filter(|wanted| wanted.accepted).count()
    }
}
