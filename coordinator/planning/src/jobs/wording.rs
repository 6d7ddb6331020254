//! Puts reasons into words. For a site, these contain no PDDL.

use lamma_pddl::{Name, parse_condition};
use lamma_protocol::timing::Rounding;

use super::reason::{Cause, Reason};
use super::table::Jobs;

/// So many robots are named in a reason.
const MOST_NAMED: usize = 3;
const NO_PLAN: &str = "no plan was found";

#[derive(Clone, Copy)]
pub struct Wording<'a> {
    pub jobs: &'a Jobs,
    pub rounding: Rounding,
    /// See [`Timing::gap_allowance`](lamma_pddl::Timing::gap_allowance).
    pub gap_allowance: f64,
}

impl Wording<'_> {
    /// A sentence about the job with this name.
    pub fn reason(&self, name: &str, reason: &Reason) -> String {
        let Reason { at, cause, lost, afterwards } = reason;
        let clause = self.clause(cause, *at);
        let mut text = match cause {
            Cause::FinalPlace { .. } => return clause,
            _ if *at == 0.0 && lost.is_empty() => format!("{name} was not planned: {clause}"),
            _ if lost.is_empty() || !cause.lost_robots().is_empty() => {
                format!("{name} was given up at {}: {clause}", self.moment(*at))
            }
            _ => format!("{name} was given up at {}, after {}: {clause}", self.moment(*at), were_lost(lost)),
        };
        if let Some((later, cause)) = afterwards {
            text += &format!("; at {}, {}", self.moment(*later), self.clause(cause, *later));
        }
        text
    }

    /// Why a run does not reach a part of its goal. A planner's explanation stands alone there, since it names that part.
    pub fn shortfall(&self, name: &str, reason: &Reason) -> String {
        match &reason.cause {
            Cause::Explained { text } if !self.jobs.is_site() => text.clone(),
            _ => self.reason(name, reason),
        }
    }

    /// Why a job is not done that the team has never given up.
    pub fn unfinished(&self, now: f64, lost: &[Name]) -> String {
        let ended = format!("the run ended at {} before it was done", self.moment(now));
        if lost.is_empty() { ended } else { format!("{}, and {ended}", were_lost(lost)) }
    }

    /// What a cause says about "it", as seen from the time `at`.
    fn clause(&self, cause: &Cause, at: f64) -> String {
        let its_deadline =
            |deadline: &f64| format!("its deadline of {}", self.span(deadline - self.gap_allowance));
        match cause {
            Cause::Overdue { deadline, .. } if at >= *deadline => {
                format!("{} had passed", its_deadline(deadline))
            }
            Cause::Overdue { deadline, work } => {
                let [work, left] = self.spans_apart(*work, (deadline - self.gap_allowance - at).max(0.0));
                format!("it takes {work}, and only {left} remained until {}", its_deadline(deadline))
            }
            Cause::TooFar { deadline, robot_kind, end } => {
                let [end, deadline] = self.spans_apart(*end, deadline - self.gap_allowance);
                format!("the nearest {robot_kind} needed until {end}, but its deadline is {deadline}")
            }
            Cause::OthersPreferred { deadline: Some(deadline) } => format!(
                "other jobs were preferred, and no schedule with them was found that meets {}",
                its_deadline(deadline)
            ),
            Cause::OthersPreferred { deadline: None } => {
                "other jobs were preferred, and no schedule with them was found that has room for it".into()
            }
            Cause::DoesNotFit { deadline, shifts, is_tried_alone } => {
                let mut text = match deadline {
                    Some(deadline) => format!("no schedule was found that meets {}", its_deadline(deadline)),
                    None => "no schedule was found that has room for it".to_owned(),
                };
                if !shifts.is_empty() {
                    text += &format!(" within {}", self.shifts(shifts));
                }
                text + if *is_tried_alone { ", even without the other jobs" } else { "" }
            }
            Cause::NoRobot { lost, shifts, needs_crew } => {
                let mut clauses = Vec::new();
                if !lost.is_empty() {
                    clauses.push(were_lost(lost));
                }
                if !shifts.is_empty() {
                    clauses.push(format!("too little was left of {}", self.shifts(shifts)));
                }
                let rest = match (needs_crew, clauses.is_empty()) {
                    (true, true) => "no crew was found for it",
                    (true, false) => "and no crew was found among the others",
                    (false, true) => "no robot had a plan for it",
                    (false, false) => "and no other robot had a plan for it",
                };
                clauses.push(rest.into());
                clauses.join(", ")
            }
            Cause::Predecessor { name, cause } => {
                format!("its predecessor {name} was left out of the plan: {}", self.clause(cause, at))
            }
            Cause::FinalPlace { robot, place, shift_end: Some(end) } if at >= *end => {
                format!(
                    "{robot} was not at its final place {place} when its shift ended at {}",
                    self.moment(*end)
                )
            }
            Cause::FinalPlace { robot, place, shift_end } => {
                let when = if at > 0.0 { format!("at {}, ", self.moment(at)) } else { String::new() };
                let shift =
                    shift_end.map_or_default(|end| format!(" before its shift ends at {}", self.moment(end)));
                format!("{when}no way was found for {robot} to its final place {place}{shift}")
            }
            Cause::Needless => "no planned job needs it".into(),
            Cause::NotWorthIt => "it is optional, and does not fit or is not worth its cost".into(),
            Cause::WithoutRewards => {
                "no plan was found with the optional jobs, so the team went on without them".into()
            }
            Cause::Deferred => {
                "the allocator has deferred it, and no remaining event will trigger a new offer".into()
            }
            Cause::Declined => "the allocator has declined it".into(),
            Cause::NotReplanned => "this recovery policy does not replan it".into(),
            Cause::Explained { text } => self.explanation(text),
            Cause::NoPlan => format!("{NO_PLAN} for it"),
        }
    }

    /// `the shift of r1, which ends at 5 min`
    fn shifts(&self, shifts: &[(Name, f64)]) -> String {
        let last = self.moment(shifts.iter().map(|(_, end)| *end).fold(0.0, f64::max));
        match shifts {
            [(robot, _)] => format!("the shift of {robot}, which ends at {last}"),
            _ => format!(
                "the shifts of {}, which end by {last}",
                listed(shifts.iter().map(|(robot, _)| robot))
            ),
        }
    }

    /// A planner's text. For a site, a job's fact becomes its name, and what else speaks of the generated PDDL is dropped.
    pub fn explanation(&self, text: &str) -> String {
        if !self.jobs.is_site() {
            return text.to_owned();
        }
        let mut kept: Vec<String> = Vec::new();
        for sentence in text.split("; ") {
            let sentence = self.without_pddl(sentence);
            if !kept.contains(&sentence) && (sentence != NO_PLAN || kept.is_empty()) {
                kept.push(sentence);
            }
        }
        kept.join("; ")
    }

    fn without_pddl(&self, sentence: &str) -> String {
        let (mut clauses, mut names_a_job) = (Vec::new(), false);
        for clause in sentence.split(": ") {
            let named = self.with_names(clause);
            if self.is_pddl(&named) {
                // The clauses before an explanation say nothing by themselves, unless they name the job.
                return if names_a_job { clauses.join(": ") } else { NO_PLAN.to_owned() };
            }
            names_a_job |= named != clause;
            clauses.push(named);
        }
        clauses.join(": ")
    }

    /// The text with the name of each job in place of its fact.
    fn with_names(&self, text: &str) -> String {
        let mut named = String::new();
        for piece in text.split_inclusive(')') {
            let (before, fact) = piece.split_at(piece.rfind('(').unwrap_or(piece.len()));
            let job = parse_condition(fact).ok().and_then(|goal| self.jobs.find(&goal));
            named += before;
            named += job.map_or(fact, |job| &self.jobs[job].name);
        }
        named
    }

    fn is_pddl(&self, text: &str) -> bool {
        let is_symbol = |word: &str| {
            matches!(word, "and" | "or" | "not")
                || self.jobs.generated.iter().any(|all| all.contains(&Name::new(word)))
        };
        let mut heads = text.split('(').skip(1).filter_map(|rest| rest.split([' ', ')']).next());
        heads.any(is_symbol) || text.contains(":init")
    }

    /// A point in time, such as `7 min 42 s` or `time 12`.
    pub fn moment(&self, time: f64) -> String {
        if self.rounding.is_in_seconds { self.span(time) } else { format!("time {}", self.span(time)) }
    }

    pub fn span(&self, time: f64) -> String {
        self.exact_span(self.rounding.time(time))
    }

    /// Two times, with as many digits as it takes to tell them apart.
    fn spans_apart(&self, one: f64, other: f64) -> [String; 2] {
        let spans = [one, other].map(|time| self.span(time));
        if spans[0] == spans[1] { [one, other].map(|time| self.exact_span(time)) } else { spans }
    }

    fn exact_span(&self, time: f64) -> String {
        let thousandths = (time * 1e3).round().max(0.0) as u64;
        if !self.rounding.is_in_seconds {
            return (thousandths as f64 / 1e3).to_string();
        }
        let (hours, minutes, rest) =
            (thousandths / 3_600_000, thousandths / 60_000 % 60, thousandths % 60_000);
        let mut parts = Vec::new();
        for (count, unit) in [(hours, "h"), (minutes, "min")] {
            if count > 0 {
                parts.push(format!("{count} {unit}"));
            }
        }
        if rest > 0 || parts.is_empty() {
            parts.push(format!("{} s", rest as f64 / 1e3));
        }
        parts.join(" ")
    }
}

fn were_lost(robots: &[Name]) -> String {
    format!("{} {} lost", listed(robots), if robots.len() == 1 { "was" } else { "were" })
}

/// `a, b, c and 4 more`
pub fn listed(items: impl IntoIterator<Item = impl ToString>) -> String {
    let mut items = Vec::from_iter(items.into_iter().map(|item| item.to_string()));
    if items.len() > MOST_NAMED + 1 {
        let rest = items.split_off(MOST_NAMED).len();
        items.push(format!("{rest} more"));
    }
    match items.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}

#[cfg(test)]
mod tests {
    use lamma_planner::GroundCondition;
    use lamma_protocol::timing::Time;

    use super::*;
    use crate::jobs::table::{Job, Need};

    fn site() -> Jobs {
        let mut jobs = Jobs::default();
        jobs.generated = Some(["washed", "on-shift"].map(Name::new).into());
        jobs.add(Job {
            name: "wash car".into(),
            goal: parse_condition("(washed car)").unwrap(),
            ground: GroundCondition::TRUE,
            subgoal: None,
            need: Need::Required,
            reward: None,
            arrives: Time::default(),
            found_by: None,
        });
        jobs
    }

    #[test]
    fn a_planners_text_has_no_pddl_in_a_site() {
        let wording =
            Wording { jobs: &site(), rounding: Rounding { is_in_seconds: true }, gap_allowance: 0.0 };
        for (text, expected) in [
            ("nobody can achieve (washed car): it needs (on-shift r1)", "nobody can achieve wash car"),
            ("step 10: (on-shift r1) does not hold; r1 is slow", "no plan was found; r1 is slow"),
            ("out of time (r2 went offline)", "out of time (r2 went offline)"),
        ] {
            assert_eq!(wording.explanation(text), expected);
        }
    }

    #[test]
    fn a_deadline_that_only_the_gaps_miss_shows_them() {
        let wording =
            Wording { jobs: &site(), rounding: Rounding { is_in_seconds: true }, gap_allowance: 0.0 };
        let cause = Cause::TooFar { deadline: 3_700.0, robot_kind: "cart".into(), end: 3_700.002 };
        assert_eq!(
            wording.reason("wash car", &Reason { lost: vec![Name::new("r2")], ..Reason::new(60.0, cause) }),
            "wash car was given up at 1 min, after r2 was lost: the nearest cart needed until 1 h 1 min 40.002 s, \
             but its deadline is 1 h 1 min 40 s"
        );
    }
}
