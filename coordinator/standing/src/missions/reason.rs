//! Why a standing team's mission is in its phase, as `status` shows it. No code reads the words: they are only for
//! people.

use std::fmt;

use crate::api::Stay;

/// Why a mission waits or has stopped. Missions are named by their ids, and robots by their names.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Reason {
    /// The delay after its submission, in milliseconds.
    StartsAfter(u64),
    Recurs {
        period_ms: u64,
        times: Option<u64>,
    },
    /// A series without a period, with the reason of its open turn if that is blocked.
    AtTurn {
        number: u64,
        times: Option<u64>,
        blocked: Option<String>,
    },
    /// An endless series pauses after a failed turn. Holds what became of that turn.
    TriesAgain(String),
    Stays {
        robots: String,
        stay: Stay,
    },
    /// A series cannot store its turns. Holds what is wrong with the team's folder.
    SkipsTurns(String),
    Paused,
    Unread,
    Unchecked,
    Planning,
    /// It has the team to itself. Holds the description of the faults that its plan has to avoid, if any.
    PlanningAlone(Option<String>),
    Reallocating(String),
    /// It waits for a timed literal. Holds the logical time at which it goes on.
    TimedLiteral(f64),
    /// An earlier mission is about the same state variable.
    Rival {
        mission: String,
        subject: String,
    },
    /// No plan was found for it together with this mission.
    Incompatible(String),
    OtherProhibitions(String),
    EarlierProhibitions,
    NeedsTeam(String),
    OneByOne,
    MoreUrgent,
    /// It waits because this many missions run already.
    Turn(usize),
    FreeRobot,
    BusyRobot(String),
    /// A more urgent mission has taken the robot with its load.
    Displaced {
        mission: String,
        robot: String,
    },
    Preempted,
    OwnStep,
    OwnStepOverdue(String),
    /// Its own step is granted to follow this one.
    BehindOverdueStep(String),
    OtherStepOverdue(String),
    StepHeld(String),
    /// It needs things that are unavailable. Holds their description.
    Unavailable(String),
    /// Its search has given up while these things were unavailable. It is not known to need them.
    NoPlanMeanwhile(String),
    InDoubt(String),
    Unconfirmed(String),
    NoPlan(String),
    TimeLimit,
    /// Its goal or its next turn has been refused.
    Invalid(String),
    /// A reason that was restored from the journal, which has only its words.
    Stored(String),
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = |ms: &u64| *ms as f64 / 1e3;
        match self {
            Reason::StartsAfter(ms) => write!(f, "will start {} s after it was submitted", seconds(ms)),
            Reason::Recurs { period_ms, times: None } => {
                write!(f, "recurs every {} s until it is cancelled", seconds(period_ms))
            }
            Reason::Recurs { period_ms, times: Some(times) } => {
                write!(f, "recurs every {} s, {times} times in total", seconds(period_ms))
            }
            Reason::AtTurn { number, times, blocked } => {
                match times {
                    Some(times) => write!(f, "is on turn {number} of {times}")?,
                    None => write!(f, "is on turn {number}, and will repeat until it is cancelled")?,
                }
                blocked.iter().try_for_each(|why| write!(f, "; that turn is blocked: {why}"))
            }
            Reason::Stays { robots, stay: Stay::For(ms) } => {
                write!(f, "has reached its goal and is keeping {robots} in place for {} s", seconds(ms))
            }
            Reason::Stays { robots, stay: Stay::Forever } => {
                write!(f, "has reached its goal and is keeping {robots} in place until it is cancelled")
            }
            Reason::TriesAgain(last) => write!(f, "will retry after a pause, because {last}"),
            Reason::SkipsTurns(why) => write!(f, "is skipping its turns because {why}"),
            Reason::Paused => f.write_str("the team is paused: run `lamma resume` to continue"),
            Reason::Unread => f.write_str("waits for an earlier instruction to be interpreted"),
            Reason::Unchecked => f.write_str("waits for a feasibility check"),
            Reason::Planning => f.write_str("is being planned alongside the other missions"),
            Reason::PlanningAlone(None) => f.write_str("is being planned"),
            Reason::PlanningAlone(Some(faults)) => write!(
                f,
                "is looking for an alternative plan, because \
                {faults}"
            ),
            Reason::Reallocating(why) => write!(f, "the language model is reallocating the work: {why}"),
            Reason::TimedLiteral(time) => {
                write!(f, "waits for a timed literal, and will continue at time {time:.0}")
            }
            Reason::Rival { mission, subject } => write!(
                f,
                "waits for {mission}: both missions involve \
                {subject}"
            ),
            Reason::Incompatible(mission) => write!(
                f,
                "waits for {mission}: no plan was found that covers \
                both missions"
            ),
            Reason::OtherProhibitions(mission) => write!(f, "waits for {mission}: their prohibitions differ"),
            Reason::EarlierProhibitions => {
                f.write_str("waits for an earlier mission with different prohibitions")
            }
            Reason::NeedsTeam(mission) => {
                write!(f, "waits for {mission}, which needs exclusive use of the team")
            }
            Reason::OneByOne => f.write_str("waits for earlier missions to be planned one by one"),
            Reason::MoreUrgent => f.write_str("waits for more urgent missions"),
            Reason::Turn(most) => write!(f, "waits for its turn: at most {most} missions can run at once"),
            Reason::FreeRobot => f.write_str("waits for a free robot"),
            Reason::BusyRobot(robot) => write!(f, "waits for {robot}, which must finish other steps first"),
            Reason::Displaced { mission, robot } => {
                write!(f, "waits for {mission}, which needs {robot} first")
            }
            Reason::Preempted => f.write_str("preempted by a more urgent mission"),
            Reason::OwnStep => f.write_str(
                "waits for its current step to finish, so that the parts of the mission are done \
                    in order",
            ),
            Reason::OwnStepOverdue(step) => write!(f, "its step {step} is overdue"),
            Reason::BehindOverdueStep(step) => {
                write!(f, "its step is queued behind {step}, which is overdue")
            }
            Reason::OtherStepOverdue(step) => write!(f, "waits while {step} is overdue"),
            Reason::StepHeld(step) => write!(f, "waits while {step} is held"),
            Reason::Unavailable(what) => write!(f, "waits for something that is unavailable: {what}"),
            Reason::NoPlanMeanwhile(what) => write!(
                f,
                "no plan has been found yet under these conditions: \
                {what}"
            ),
            Reason::InDoubt(doubt) => write!(f, "{doubt}; resolve it with `lamma resolve`"),
            Reason::TimeLimit => f.write_str("its time limit has passed"),
            Reason::Unconfirmed(text)
            | Reason::NoPlan(text)
            | Reason::Invalid(text)
            | Reason::Stored(text) => f.write_str(text),
        }
    }
}
