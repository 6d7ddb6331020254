//! What clients ask a standing team, and its answers. The serde forms are those of the control socket.

use std::collections::BTreeMap;

use lamma_pddl::parse_condition;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

pub use super::alarm::{Alarm, AlarmCause};
use super::metrics::Metrics;
use super::overload::Overload;
pub use super::stay::Stay;
use lamma_planning::mission::result::{JobResult, OutcomeKind, Reading, TidyResult};

/// A client's request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Request {
    /// Hands in a mission. The same id and text again return that mission; another text under its id is refused.
    Submit(Submission),
    /// Hands in jobs and shifts as rows of the team's site file. All rows apply, or none.
    SubmitJobs(JobRows),
    /// Lists missions and robots.
    Status {
        /// Only this mission.
        id: Option<String>,
    },
    /// Lists the jobs of the open missions and of the last finished ones.
    Jobs,
    /// Returns a mission. The control socket holds the answer back for a while if the mission has no outcome yet.
    Wait {
        /// The mission.
        id: String,
    },
    /// Withdraws a mission that is open or has a question. Nothing is undone.
    Cancel {
        /// The mission.
        id: String,
    },
    /// Corrects the world state.
    Observe {
        /// PDDL literals and assignments; all are applied, or none.
        observations: Vec<String>,
    },
    /// Settles a step that is in doubt or overdue.
    Resolve {
        /// The attempt's id.
        attempt: String,
        /// Whether the action had its effects.
        done: bool,
        /// Corrections, applied afterwards.
        #[serde(default)]
        observations: Vec<String>,
    },
    /// Takes a robot off duty once it has done the steps it was given.
    Leave {
        /// Its name.
        robot: String,
    },
    /// Puts a robot back on duty.
    Join {
        /// Its name.
        robot: String,
    },
    /// Adds an object. One of an agent type becomes a robot with a process of its own.
    Add {
        /// Its name.
        name: String,
        /// Its PDDL type.
        object_type: String,
        /// PDDL literals and assignments that are so from now on.
        #[serde(default)]
        facts: Vec<String>,
    },
    /// Forgets an object or a robot with its facts, unless an open mission or step needs it.
    Remove {
        /// Its name.
        name: String,
    },
    /// Ends the team's processes. Open missions continue when it is resumed.
    Down,
    /// Lets no new step begin. It is answered once that holds; steps in flight end.
    Pause,
    /// Ends a pause.
    Resume,
    /// Lists events, oldest first; up to 1,000 in one answer.
    Events {
        /// Only those after this cursor.
        after: Option<u64>,
    },
    /// Adds a rule that binds every mission until it is removed. The same id and text again change nothing.
    AddRule {
        /// Chosen by the client.
        id: String,
        /// What it says.
        #[serde(flatten)]
        text: RuleText,
    },
    /// Lists the rules.
    Rules,
    /// Removes a rule.
    RemoveRule {
        /// The rule.
        id: String,
    },
    /// Settles a question about a mission, which is queued again under its id.
    Answer {
        /// The mission.
        id: String,
        /// The number of a reading, from 1, or words.
        #[schemars(extend("type" = ["string", "integer"]))]
        answer: String,
    },
    /// A pause with keys. On the control socket its type is `pause` too.
    #[serde(rename = "pause", skip_deserializing)]
    #[schemars(skip)]
    PauseRobots(Pause),
    /// The end of some robots' pause. On the control socket its type is `resume` too.
    #[serde(rename = "resume", skip_deserializing)]
    #[schemars(skip)]
    ResumeRobots(Resume),
}

/// Rows of a site file. A time counts from the request, or is a timestamp with an offset.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct JobRows {
    /// The keys of each job under its name, such as {"wash panel9": {"at": "row2", "deadline": "20 min"}}. The keys are
    /// at, takes, after, wait, earliest, deadline, due, priority, reward, by, from, to and weight. A string is
    /// that table as CSV. Without `jobs` and `robots`, the jobs of the site file are handed in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("type" = ["object", "string"]))]
    pub jobs: Option<Value>,
    /// The next shift of each robot under its name, such as {"tech2": {"shift": [0, "8 h"]}}.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("type" = ["object", "string"]))]
    pub robots: Option<Value>,
    /// Repeat the jobs and shifts that have ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub again: bool,
    /// Chosen by the client, which makes a repeated request with `again` harmless.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// For messages: the file and the line of each row, by its name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(skip)]
    pub origins: BTreeMap<String, (String, usize)>,
}

/// What has become of rows. A job's name is also the id of its mission.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Receipt {
    /// The jobs that are new, or are done again.
    pub added: Vec<String>,
    /// The open jobs whose keys have changed.
    pub changed: Vec<String>,
    /// The open jobs whose rows say nothing new.
    pub unchanged: Vec<String>,
    /// The jobs that have ended, and are not repeated.
    pub finished: Vec<String>,
    /// The robots that have a new shift.
    pub shifts: Vec<String>,
}

/// The row from which a mission comes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct JobRow {
    /// The job's name and keys, as they were last accepted.
    #[serde(flatten)]
    pub row: Map<String, Value>,
    /// Counts the team's accepted requests, up to the one that has opened the job.
    pub opened: u64,
    /// The id of that request.
    pub request: String,
}

/// Whom a pause is for, and whether it holds running steps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Pause {
    /// Only these robots are paused, and the others work on.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1))]
    pub robots: Vec<String>,
    /// Also ask running steps to hold where they are. This is not an emergency stop.
    #[serde(default)]
    pub now: bool,
}

/// Whose pause ends.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Resume {
    /// Only these robots go on.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1))]
    pub robots: Vec<String>,
}

/// A rule as it is handed in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RuleText {
    /// A prohibition in plain English.
    Instruction(String),
    /// A PDDL 3 constraint.
    Constraint(String),
}

/// A rule as clients see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RuleStatus {
    /// Its id.
    pub id: String,
    /// The user's words, if it was given in English.
    pub instruction: Option<String>,
    /// What it demands of the states, in PDDL 3.
    pub constraint: Option<String>,
    /// The actions that it forbids, such as `(drive * * bay3)`.
    pub forbids: Vec<String>,
}

/// What a mission is to achieve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Objective {
    /// Plain English.
    Instruction(String),
    /// A PDDL condition.
    Goal(String),
}

impl Objective {
    /// The user's text.
    pub fn text(&self) -> &str {
        match self {
            Objective::Instruction(text) | Objective::Goal(text) => text,
        }
    }
}

/// A mission as it is handed in.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Submission {
    /// Chosen by the client, which makes a repeated submission harmless.
    pub id: String,
    /// What to achieve.
    #[serde(flatten)]
    pub objective: Objective,
    /// Greater is more urgent.
    #[serde(default)]
    pub priority: i32,
    /// Take the best reading of an instruction instead of asking.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub assume: bool,
    /// Whether the reading of an instruction is only offered, so that nothing is done until an answer accepts it. By
    /// default, a team with executors offers it unless the grammar has read every word and assumed nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirm: Option<bool>,
    /// The mission fails if it is not done this long after its submission.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_limit_ms: Option<u64>,
    /// The mission should be done this long after its submission. That is planned for, and aborts nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline_ms: Option<u64>,
    /// The mission starts this long after its submission. Its other times count from then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after_ms: Option<u64>,
    /// The mission recurs with this period until it is cancelled. Its turns are the missions `ID/1`, `ID/2`, ….
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub every_ms: Option<u64>,
    /// First withdraw the facts of the goal that some action adds and none deletes, so that the work is done anew. Every
    /// later turn of a series does so.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub again: bool,
    /// The mission is a series of so many turns, each when the last has ended or, with `every_ms`, in its period.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub times: Option<u64>,
    /// The robots that reach the goal stay there this long, and the mission is then done. With "forever" they stay until
    /// it is cancelled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stay_ms: Option<Stay>,
    /// Whether the robots put back what the world's `[restore]` table lists. The default is the team's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tidy: Option<bool>,
    /// Who hands it in: "cancel that" refers to the last mission of the same client. The command line, HTTP and MCP
    /// set it, and a mission's status does not show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(skip)]
    pub client: Option<String>,
}

impl Submission {
    /// A mission of priority 0 without a time limit.
    pub fn new(id: impl Into<String>, objective: Objective) -> Self {
        Submission {
            id: id.into(),
            objective,
            priority: 0,
            assume: false,
            confirm: None,
            time_limit_ms: None,
            deadline_ms: None,
            after_ms: None,
            every_ms: None,
            again: false,
            times: None,
            stay_ms: None,
            tidy: None,
            client: None,
        }
    }

    /// The answer to this submission if the mission `known` has its id already: `known` itself, or a rejection if its
    /// instruction or goal differs.
    pub fn repeating(&self, known: MissionStatus) -> Result<Answer, Rejection> {
        let is_same = match (&self.objective, &known.submission.objective) {
            (Objective::Goal(new), Objective::Goal(old)) => {
                new == old
                    || parse_condition(new).is_ok_and(|new| parse_condition(old).is_ok_and(|old| new == old))
            }
            (Objective::Instruction(new), Objective::Instruction(old)) => new.trim() == old.trim(),
            _ => false,
        };
        if is_same {
            return Ok(known.into());
        }
        Err(Rejection::BadRequest(format!(
            "the id {:?} belongs to an earlier mission with a different instruction or goal, so nothing was \
             started: use another id",
            self.id
        )))
    }
}

/// Where a mission is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Accepted, and waiting for its turn.
    Queued,
    /// Part of the team's plan.
    Running,
    /// It cannot go on until the world or the team changes.
    Blocked,
    /// Its instruction was not understood.
    NeedsClarification,
    /// Withdrawn, while a step of it may still be running.
    Cancelling,
    /// Its goal was reached.
    Done,
    /// Given up.
    Failed,
    /// Withdrawn.
    Cancelled,
}

impl State {
    /// Whether the state can no longer change, except that an answer queues a mission that needs clarification again.
    pub fn is_final(self) -> bool {
        matches!(self, State::NeedsClarification | State::Done | State::Failed | State::Cancelled)
    }
}

/// A mission as clients see it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct MissionStatus {
    /// What was handed in.
    #[serde(flatten, serialize_with = "without_tidy")]
    pub submission: Submission,
    /// Where it is.
    pub state: State,
    /// Why it is there.
    pub reason: Option<String>,
    /// What `lamma run` would report: set in a final state, and while blocked with nothing left to wait for.
    #[schemars(with = "Option<String>")]
    pub outcome: Option<OutcomeKind>,
    /// What reading the instruction took for granted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumptions: Vec<String>,
    /// The robots that have worked on it.
    pub robots: Vec<String>,
    /// From its submission until its first step began.
    pub first_step_ms: Option<f64>,
    /// From its submission to its final state.
    pub total_ms: Option<f64>,
    /// With a deadline: from its submission to the end of its plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_ms: Option<f64>,
    /// What its instruction was taken to mean, in English that is generated from the mission.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_back: Option<String>,
    /// What an answer may choose from.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub readings: Vec<Reading>,
    /// The last answers to questions about it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answers: Vec<String>,
    /// The steps that have begun for it. A mission from a release that did not count them has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub steps: Option<u64>,
    /// Of a series: the turns that are done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub turns: Option<u64>,
    /// What was put back and what was left when it ended, if it tidies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tidy: Option<TidyResult>,
    /// Once it has ended: its rows in the table of jobs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<JobResult>,
    /// If it is a job that was handed in as a row.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub row: Option<JobRow>,
}

/// In a status, the key `tidy` has the result and not the wish.
fn without_tidy<S: serde::Serializer>(submission: &Submission, serializer: S) -> Result<S::Ok, S::Error> {
    Submission { tidy: None, ..submission.clone() }.serialize(serializer)
}

/// What a robot is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RobotState {
    /// Not heard from yet.
    Joining,
    /// It has no steps to do.
    Idle,
    /// It has steps to do.
    Busy,
    /// The outcome of its last step is unknown.
    InDoubt,
    /// It finishes its steps and then goes off duty.
    Leaving,
    /// It gets no work.
    OffDuty,
    /// Its process is dead or silent.
    Lost,
    /// It gets no work for a while, because its steps keep failing.
    Resting,
    /// It has too little left of what moving uses up to reach a place where it can refill.
    Stranded,
    /// The operator has paused it by name.
    Paused,
    /// It stays at the goal of a mission.
    Staying,
}

/// How far a robot is with a pause that holds running steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum HoldState {
    /// Its executor has not confirmed the hold.
    Asked,
    /// It stands.
    Held,
    /// It cannot be held, so its running steps go on to their end.
    Unable,
}

/// A robot as clients see it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RobotStatus {
    /// Its name.
    pub name: String,
    /// What it is doing.
    pub state: RobotState,
    /// Why it is in that state, or what it does by the idle rule.
    pub reason: Option<String>,
    /// Its process.
    pub pid: Option<u32>,
    /// Its current step.
    pub step: Option<String>,
    /// The id of its executor's attempt at that step.
    pub attempt: Option<String>,
    /// The objects that it carries.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub load: Vec<String>,
    /// While its running steps are to hold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<HoldState>,
    /// Where it is, unless it is between two places.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<String>,
    /// The value of its battery's function.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub charge: Option<f64>,
    /// The value that takes it from its place to a charger that works.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reserve: Option<f64>,
    /// For how long its step has been overdue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overdue_ms: Option<u64>,
    /// Its last failed step with the executor's words, until that action works for it again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
}

/// The answer to a request: the missions that it concerns, and for `status` the robots.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Answer {
    /// Finished missions in the order of their ends, then open ones in the order of submission.
    pub missions: Vec<MissionStatus>,
    /// In roster order.
    pub robots: Vec<RobotStatus>,
    /// For `status` and `pause`: whether the team is paused.
    #[serde(default)]
    pub paused: bool,
    /// For `status` and the requests about rules: all rules, oldest first.
    #[serde(default)]
    pub rules: Vec<RuleStatus>,
    /// For `jobs`: those of the finished missions in the order of their ends, and then the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jobs: Option<Vec<JobResult>>,
    /// For `submit_jobs`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub receipt: Option<Receipt>,
    /// For `events`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<Event>,
    /// For `status` without an id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<Metrics>,
    /// For `status` without an id: why the team plans in rounds, if it does not dispatch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rounds: Option<String>,
    /// For `status`: what needs a person now, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub alarms: Vec<Alarm>,
    /// For `status`: set while the coordinator cannot keep up with the team.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overload: Option<Overload>,
}

/// A change of a mission's state or of the team's, a step that is overdue, or an alarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Event {
    /// Its number in the life of the team, from 1.
    pub cursor: u64,
    /// When it happened, counted from the team's first start.
    pub time_ms: u64,
    /// What happened.
    #[serde(flatten)]
    pub kind: EventKind,
}

/// What an event tells of.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum EventKind {
    /// A mission has entered a state.
    Mission {
        /// The mission.
        id: String,
        /// Its new state.
        state: State,
        /// The beginning of its reason.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
        /// If it is done: the steps that it has taken.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        steps: Option<u64>,
        /// If it is a series that has ended: the turns that were done.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        turns: Option<u64>,
        /// Whether it is done after its deadline.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        late: bool,
    },
    /// The team was paused or resumed.
    Team {
        /// Whether it is paused now.
        paused: bool,
    },
    /// An executor's step has become overdue.
    Overdue {
        /// The robot, or the channel of the equipment.
        robot: String,
        /// The step.
        step: String,
        /// The id by which `resolve` settles it.
        attempt: String,
    },
    /// An alarm has been raised or has ended.
    Alarm {
        /// What it is about.
        #[serde(flatten)]
        alarm: Alarm,
        /// False once the charger works again, or the robot can reach one.
        active: bool,
    },
    /// A kind that a later version has added.
    #[serde(other)]
    #[schemars(skip)]
    Unknown,
}

impl From<MissionStatus> for Answer {
    fn from(mission: MissionStatus) -> Self {
        Answer { missions: vec![mission], ..Answer::default() }
    }
}

/// Why a request was refused. It has changed nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(tag = "code", content = "message", rename_all = "snake_case")]
pub enum Rejection {
    /// The request is wrong.
    #[error("{0}")]
    BadRequest(String),
    /// There is no such mission or robot.
    #[error("{0}")]
    NotFound(String),
    /// A limit is reached; the request may succeed later.
    #[error("{0}")]
    Limit(String),
    /// The team's folder cannot be used.
    #[error("{0}")]
    Storage(String),
}

/// Pairs a request with its answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ticket(pub u64);

/// What a standing team has for the outside. It may be passed on once the team's `Persist` outputs are on disk.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "notices are taken at once, and never kept in numbers")]
pub enum Notice {
    /// The answer to a request.
    Answer(Ticket, Result<Answer, Rejection>),
    /// A mission has changed.
    Mission(MissionStatus),
    /// A robot has moved on to another step, or to none.
    Step {
        /// Its name.
        robot: String,
        /// The mission's id and the ground action.
        step: Option<(String, String)>,
    },
}

impl std::fmt::Display for State {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.serialize(f)
    }
}

impl std::fmt::Display for RobotState {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.serialize(f)
    }
}
