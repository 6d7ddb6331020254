//! A fake language model for a *schedule*, one simulated run of a standing team. It answers the coordinator's
//! *readings* of instructions and rules after drawn delays, and sometimes fails.

use std::collections::BTreeMap;

use lamma_machine::language::rule::NoRule;
use lamma_machine::machine::work::{Done, Work};
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::parse_condition;
use lamma_planning::mission::understand::{MissionSpec, Understood};
use lamma_protocol::JobId;
use lamma_standing::{self, Rules, Standing, StandingDone, StandingJob, State};

use super::changes::ITEMS;
use super::operator::Operator;
use crate::rng::Rng;

/// In microseconds. An instruction's reading may outlast the faults; a rule is withdrawn within a few seconds.
const LONGEST_READING_US: u64 = 8_000_000;
const LONGEST_RULE_READING_US: u64 = 1_000_000;
const FAILURE_RATE: f64 = 0.25;
const FAILURE: &str = "the service has failed";
/// Readings at once. A schedule may have more instructions, so that some have to queue.
const PARALLEL_READINGS: usize = 2;

/// What becomes of a piece of work that the coordinator has given to its workers.
pub(super) enum Reply {
    /// It is done after so many microseconds.
    After(u64, Box<StandingDone>),
    /// The model keeps it; see [`Model::release`].
    Withheld,
    /// It is done as without this model, but so many microseconds later.
    Usual(Box<StandingJob>, u64),
}

/// A slow model that sometimes fails.
pub(super) struct Model {
    rng: Rng,
    /// The goal of each instruction by its text; `None` if its reading fails.
    meanings: BTreeMap<String, Option<GroundAtom>>,
    /// It reads no instruction until all PDDL goals are reached, which therefore must not wait for it.
    is_silent: bool,
    withheld: Vec<(JobId, StandingDone)>,
}

impl Model {
    /// Draws the model, and adds instructions to the operator's missions. They are about the one item that is never
    /// removed.
    pub(crate) fn draw(mut rng: Rng, operator: &mut Operator) -> Model {
        let mut meanings = BTreeMap::new();
        for _ in 0..rng.range(1, 5) {
            let goal = GroundAtom::new("in", [ITEMS[0], if rng.chance(0.5) { "cupboard" } else { "floor" }]);
            let fails = rng.chance(FAILURE_RATE);
            let end = if fails { State::Failed } else { State::Done };
            meanings.insert(operator.add_instruction(&mut rng, goal.clone(), end), (!fails).then_some(goal));
        }
        Model { is_silent: rng.chance(0.3), rng, meanings, withheld: Vec::new() }
    }

    /// Sets up a coordinator that has started. The jobs of the one before it are lost.
    pub(crate) fn serve(&mut self, team: Standing) -> Standing {
        self.withheld.clear();
        let rules = Rules { has_slow_model: true, parallel_readings: PARALLEL_READINGS, ..Rules::default() };
        team.with_rules(rules)
    }

    pub(crate) fn reply(&mut self, id: JobId, job: StandingJob) -> Reply {
        match job {
            StandingJob::Core(Work::ReadTurn(turn)) => {
                let understood = match &self.meanings[&turn.text] {
                    Some(goal) => {
                        let goal = parse_condition(&goal.to_string()).expect("the goal parses");
                        Understood::Yes(MissionSpec::of_goal(&goal))
                    }
                    None => Understood::NoAnswer(FAILURE.into()),
                };
                let done = StandingDone::Core(Done::TurnRead(understood.into()));
                if self.is_silent {
                    self.withheld.push((id, done));
                    return Reply::Withheld;
                }
                Reply::After(self.delay_us(LONGEST_READING_US), Box::new(done))
            }
            StandingJob::Core(Work::ReadRule(_)) if self.rng.chance(FAILURE_RATE) => {
                let done = StandingDone::Core(Done::RuleRead(Err(NoRule::Unread(FAILURE.into()))));
                Reply::After(self.delay_us(LONGEST_RULE_READING_US), Box::new(done))
            }
            job @ StandingJob::Core(Work::ReadRule(_)) => {
                Reply::Usual(Box::new(job), self.delay_us(LONGEST_RULE_READING_US))
            }
            job => Reply::Usual(Box::new(job), 0),
        }
    }

    /// Draws a delay. Short ones end while the faults last, and long ones let later readings overtake.
    fn delay_us(&mut self, longest: u64) -> u64 {
        let longest = if self.rng.chance(0.5) { longest / 20 } else { longest };
        self.rng.range(1_000, longest)
    }

    /// The readings that were withheld, once the operator's goals are reached.
    pub(crate) fn release(&mut self, operator: &Operator, team: &Standing) -> Vec<(JobId, StandingDone)> {
        self.is_silent &= !operator.has_reached_goals(team);
        if self.is_silent { Vec::new() } else { std::mem::take(&mut self.withheld) }
    }
}
