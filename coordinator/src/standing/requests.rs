//! Clients' requests.

use lamma_domains::nearest;
use lamma_pddl::{Name, Source, check_problem, parse_condition};
use lamma_protocol::AgentId;
use lamma_protocol::control::MAX_INTERVENTIONS;
use lamma_protocol::internal::OperatorInput;

use super::Standing;
use super::api::{
    Answer, Notice, Objective, Rejection, Request, RobotState, RobotStatus, State, Submission, Ticket,
};
use super::store::MAX_OPEN;
use crate::phase::Phase;
use crate::problem::joint_problem;
use crate::result::{OutcomeKind, RunResult};
use crate::understand::Understanding;

const MAX_ID_BYTES: usize = 128;
const MAX_TEXT_BYTES: usize = 16 << 10;
/// How long running steps may take to end when the team goes down. Those that do not are in doubt when it is resumed.
const DRAIN_MS: u64 = 10_000;

impl Standing {
    pub(super) fn request(&mut self, ticket: Ticket, request: Request) {
        let answer = match request {
            Request::Submit(submission) => self.submit(submission),
            Request::Status { id } => self.status(id.as_deref()),
            Request::Wait { id } => self.mission(&id),
            Request::Cancel { id } => {
                for key in self.store.keys(|mission| mission.id() == id && !mission.is(State::Cancelling)) {
                    self.withdraw(key, None);
                }
                self.mission(&id)
            }
            Request::Observe { observations } => {
                return self.forward(ticket, OperatorInput::Observe(observations));
            }
            Request::Resolve { attempt, done, observations: observed } => {
                return self.forward(ticket, OperatorInput::Resolve { attempt, done, observed });
            }
            Request::Leave { robot } => self.set_duty(&robot, false),
            Request::Join { robot } => self.set_duty(&robot, true),
            Request::Down => {
                self.stopping.get_or_insert(self.core.now);
                self.interrupt();
                Ok(Answer::default())
            }
        };
        self.notices.push_back(Notice::Answer(ticket, answer));
    }

    fn mission(&self, id: &str) -> Result<Answer, Rejection> {
        let unknown =
            || Rejection::NotFound(format!("there is no mission {id:?}; `lamma status` lists them"));
        self.store.find(id).cloned().map(Answer::from).ok_or_else(unknown)
    }

    fn submit(&mut self, submission: Submission) -> Result<Answer, Rejection> {
        let (id, text) = (submission.id.clone(), submission.objective.text());
        if let Ok(known) = self.mission(&id) {
            return Ok(known);
        }
        if id.is_empty() || id.len() > MAX_ID_BYTES || id.contains(char::is_control) {
            let why = format!("a mission id has 1 to {MAX_ID_BYTES} bytes and no control characters");
            return Err(Rejection::BadRequest(why));
        }
        if text.trim().is_empty() || text.len() > MAX_TEXT_BYTES {
            let why =
                format!("an instruction or goal must not be empty or longer than {MAX_TEXT_BYTES} bytes");
            return Err(Rejection::BadRequest(why));
        }
        if self.store.open().len() >= MAX_OPEN {
            return Err(Rejection::Limit(format!(
                "{MAX_OPEN} missions are open: wait for some, or cancel them"
            )));
        }
        let understanding = match &submission.objective {
            Objective::Goal(goal) => Some(self.goal(goal).map_err(Rejection::BadRequest)?),
            Objective::Instruction(_) => None,
        };
        let key = self.store.add(submission, self.core.now);
        if let Some(understanding) = understanding {
            self.understand(key, understanding);
        }
        self.mission(&id)
    }

    fn goal(&self, text: &str) -> Result<Understanding, String> {
        let goal = parse_condition(text).map_err(|report| report.to_string())?;
        let team = &self.core.config.team;
        let mut problem = joint_problem(team, &Default::default(), &[], &goal);
        problem.init.clear();
        let report = check_problem(&team.domain, &problem, &Source::new("<goal>", text));
        if let Some(error) = report.errors().next() {
            let help = error.help.as_ref().map(|help| format!("; {help}")).unwrap_or_default();
            return Err(format!("in the goal: {}{help}", error.message));
        }
        self.core.interpreter.ground_condition(&goal).map_err(|error| error.to_string())?;
        Ok(Understanding::of_parts(&goal))
    }

    fn status(&self, id: Option<&str>) -> Result<Answer, Rejection> {
        let missions = match id {
            Some(id) => self.mission(id)?.missions,
            None => self.store.all().cloned().collect(),
        };
        let agents = (0..self.core.config.team.members.len() as u16).map(AgentId);
        Ok(Answer { missions, robots: agents.map(|agent| self.robot(agent)).collect() })
    }

    fn robot(&self, agent: AgentId) -> RobotStatus {
        let (roster, view) = (&self.core.fleet.roster, &self.core.fleet.view);
        let attempt = view.status().attempts.iter().find(|attempt| attempt.agent == agent);
        let (doubt, lost) = (attempt.and_then(|attempt| attempt.doubt.as_deref()), roster.lost_reason(agent));
        let step = attempt.map(|attempt| &attempt.act).or_else(|| self.next_step(agent));
        let state = match () {
            () if doubt.is_some() => RobotState::InDoubt,
            () if lost.is_some() => RobotState::Lost,
            () if roster.report(agent).is_none() || view.frame().is_none() => RobotState::Joining,
            () if roster.off_duty.contains(&agent) => RobotState::OffDuty,
            () if self.leaving.contains(&agent) => RobotState::Leaving,
            () if step.is_some() => RobotState::Busy,
            () => RobotState::Idle,
        };
        RobotStatus {
            name: self.core.name_of(agent),
            state,
            reason: doubt.or(lost).map(String::from),
            pid: roster.report(agent).filter(|_| lost.is_none()).map(|report| report.pid),
            step: step.map(ToString::to_string),
            attempt: attempt.map(|attempt| attempt.id.clone()),
        }
    }

    fn set_duty(&mut self, robot: &str, on: bool) -> Result<Answer, Rejection> {
        let team = &self.core.config.team;
        let Some(agent) = team.member(&Name::new(robot)).map(|member| AgentId(member as u16)) else {
            let hint = nearest::hint(robot, team.members.iter().map(|member| member.name.as_str()));
            return Err(Rejection::NotFound(format!("the world declares no robot {robot:?}{hint}")));
        };
        if on {
            self.leaving.remove(&agent);
            self.core.fleet.roster.off_duty.remove(&agent);
        } else {
            self.leaving.insert(agent);
        }
        (self.journalled.duty_changed, self.scheduling.stale) = (true, true);
        self.schedule();
        Ok(Answer { missions: Vec::new(), robots: vec![self.robot(agent)] })
    }

    /// Passes a request on to the arbiter. It is answered when a frame shows it, and so once it is journalled there.
    fn forward(&mut self, ticket: Ticket, intervention: OperatorInput) {
        if let Some(number) = self.core.intervene(intervention) {
            self.intervening.insert(number, ticket);
        } else {
            let why = format!("{MAX_INTERVENTIONS} observations are waiting for the simulator: try again");
            self.notices.push_back(Notice::Answer(ticket, Err(Rejection::Limit(why))));
        }
    }

    pub(super) fn answer_interventions(&mut self) {
        let status = self.core.fleet.view.status();
        self.core.fleet.interventions.retain(|(number, _)| *number > status.handled);
        while let Some(waiting) =
            self.intervening.first_entry().filter(|first| *first.key() <= status.handled)
        {
            let answer = match status.rejected.iter().find(|(number, _)| number == waiting.key()) {
                Some((_, why)) => Err(Rejection::BadRequest(why.clone())),
                None => Ok(Answer::default()),
            };
            self.notices.push_back(Notice::Answer(waiting.remove(), answer));
        }
    }

    /// Once the steps in flight have ended, publishes a result: that makes the supervisor end the processes.
    pub(super) fn go_down(&mut self) {
        let Some(since) = self.stopping.filter(|_| self.core.mission.result.is_none()) else { return };
        let drained = matches!(self.core.phase, Phase::Idle) && self.core.running_attempts().next().is_none();
        if drained || self.core.now >= since.after_ms(DRAIN_MS) {
            let result = RunResult::unfinished(OutcomeKind::Success, "the team is down");
            self.core.mission.result = serde_json::to_string(&result).ok();
            self.core.say_outcome();
        }
    }
}
