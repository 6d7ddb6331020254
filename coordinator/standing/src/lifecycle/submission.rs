//! Checks a mission that is submitted to a standing team (id, text, times, room in the queue, goal), and stores it.
//!
//! Clients' submissions come through `submit`, and the turns of a series through `store`.

use lamma_machine::language::confirmation::Confirmation;
use lamma_machine::machine::service::ServiceView;

use super::goals::{parse_goal, understand};
use crate::api::{Answer, Objective, Rejection, Stay, Submission};
use crate::missions::{Event, Key, MAX_ID_BYTES, MAX_OPEN, Missions, Reason};
use crate::vocabulary::Vocabulary;

const MAX_TEXT_BYTES: usize = 16 << 10;
/// The shortest period of a series. The coordinator looks at its timers only this often.
pub(super) const MIN_PERIOD_MS: u64 = 100;
/// The longest delay, period or stay: about thirty years, in which ticks cannot overflow.
const MAX_DELAY_MS: u64 = 1_000_000_000_000;
/// Room for the number in the id of a turn.
const SUFFIX_BYTES: usize = 16;

pub(crate) fn check_times(submission: &Submission) -> Result<(), Rejection> {
    let Submission { after_ms, every_ms, times, stay_ms, .. } = *submission;
    let is_series = every_ms.or(times).is_some();
    let stay = if let Some(Stay::For(ms)) = stay_ms { Some(ms) } else { None };
    let why = if after_ms.max(every_ms).max(stay) > Some(MAX_DELAY_MS) {
        format!("a delay, period or stay must be at most {} s", MAX_DELAY_MS / 1_000)
    } else if every_ms.is_some_and(|period| period < MIN_PERIOD_MS) {
        format!("a period must be at least {MIN_PERIOD_MS} ms")
    } else if times == Some(0) {
        "a recurring mission must run at least once".into()
    } else if is_series && times != Some(1) && stay_ms == Some(Stay::Forever) {
        "a mission cannot recur if its robots stay in place indefinitely: specify a stay duration".into()
    } else if is_series && submission.id.len() > MAX_ID_BYTES - SUFFIX_BYTES {
        format!("the id of a recurring mission must be at most {} bytes long", MAX_ID_BYTES - SUFFIX_BYTES)
    } else {
        return Ok(());
    };
    Err(Rejection::BadRequest(why))
}

pub(crate) fn check_id(id: &str, of: &str) -> Result<(), Rejection> {
    if id.is_empty() || id.len() > MAX_ID_BYTES || id.contains(char::is_control) {
        let why =
            format!("a {of} id must be 1 to {MAX_ID_BYTES} bytes long and contain no control characters");
        return Err(Rejection::BadRequest(why));
    }
    Ok(())
}

pub(crate) fn check_text(text: &str) -> Result<(), Rejection> {
    if text.trim().is_empty() || text.len() > MAX_TEXT_BYTES {
        let why = format!(
            "an instruction, goal or constraint must not be empty or longer than {MAX_TEXT_BYTES} bytes"
        );
        return Err(Rejection::BadRequest(why));
    }
    Ok(())
}

/// Whether an instruction with a period is read before its first turn, since its reading may have to be confirmed.
pub(super) fn awaits_first_reading(core: &ServiceView, submission: &Submission) -> bool {
    let confirmation = Confirmation::of(submission.confirm, core.view().status().has_executors);
    let is_instruction = matches!(submission.objective, Objective::Instruction(_));
    is_instruction && submission.every_ms.is_some() && confirmation != Confirmation::Never
}

/// Refuses a further mission if the team has as many as it takes.
pub(crate) fn check_room(open: usize) -> Result<(), Rejection> {
    if open >= MAX_OPEN {
        return Err(Rejection::Limit(format!(
            "{MAX_OPEN} missions are already open: wait for some to finish, or cancel some"
        )));
    }
    Ok(())
}

/// An open or a recently finished mission.
pub(crate) fn look_up(missions: &Missions, id: &str) -> Result<Answer, Rejection> {
    let unknown =
        || Rejection::NotFound(format!("there is no mission {id:?}; `lamma status` lists the missions"));
    missions.find(id).cloned().map(Answer::from).ok_or_else(unknown)
}

pub(crate) fn submit(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    submission: Submission,
) -> Result<Answer, Rejection> {
    let id = submission.id.clone();
    if let Some(known) = missions.find(&id) {
        return submission.repeating(known.clone());
    }
    store(core, vocabulary, missions, submission)?;
    look_up(missions, &id)
}

/// Checks a mission whose id is new, and adds it.
pub(super) fn store(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    submission: Submission,
) -> Result<Key, Rejection> {
    check_id(&submission.id, "mission")?;
    check_text(submission.objective.text())?;
    check_times(&submission)?;
    check_room(missions.count())?;
    let understanding = match &submission.objective {
        Objective::Goal(goal) => Some(vocabulary.parts_task(&parse_goal(core, goal)?)),
        Objective::Instruction(_) => None,
    };
    let is_read_first = submission.after_ms.is_none() && awaits_first_reading(core, &submission);
    let key = missions.add(submission);
    if !is_read_first {
        set_timer(missions, key);
    }
    if let Some(understanding) = understanding {
        understand(core, vocabulary, missions, key, understanding);
    }
    Ok(key)
}

/// Keeps a new mission out of the queue until its time, if it has one.
pub(crate) fn set_timer(missions: &mut Missions, key: Key) {
    let Some(mission) = missions.get(key) else { return };
    let Submission { after_ms, every_ms, times, .. } = mission.status.submission;
    let recurs = every_ms.map(|period_ms| Reason::Recurs { period_ms, times });
    let Some(reason) = recurs.or(after_ms.map(Reason::StartsAfter)) else { return };
    missions.edit(key, |mission| mission.submitted = mission.submitted.after_ms(after_ms.unwrap_or(0)));
    missions.apply(key, Event::Postponed(reason));
}

#[test]
fn a_full_team_refuses_a_further_mission_and_says_what_to_do() {
    assert!(check_room(MAX_OPEN - 1).is_ok());
    assert!(matches!(check_room(MAX_OPEN), Err(Rejection::Limit(why)) if why.contains("cancel")));
}
