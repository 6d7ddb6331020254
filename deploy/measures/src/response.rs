//! How a team responded to its faults in wall time, read from a run's account: what noticed them, the outage, and the
//! time to recover. Fault experiments and studies report it. A fault has *landed* if it really took place.

use std::time::Duration;

use lamma_protocol::record::{Entry, Line};
use lamma_team::account::{Detector, Reaction};
use lamma_team::fault::grammar::{Blow, Fault, Whom};
use lamma_team::inject::evidence::Evidence;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// All times are in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Response {
    /// When the first fault landed, since the run began.
    pub onset: f64,
    /// When the last fault was over, since the run began. None if one lasts for good.
    pub end: Option<f64>,
    /// The longest time from the onset on in which no step ended, up to the last step of a completed mission.
    pub outage: f64,
    pub detector: Detector,
    /// From the onset until the detector noticed.
    pub detection: Option<f64>,
    /// From the detection until there was a new plan.
    #[serde(default)]
    pub replanning: Option<f64>,
    /// From the onset until a step of that plan was done.
    #[serde(default)]
    pub resumption: Option<f64>,
    /// From the onset until a step ended after the new plan, the restart, and the end of the passing faults. If the
    /// mission was completed before those, until its last step. None if the team never got back to work.
    pub recovery: Option<f64>,
}

impl Response {
    /// The columns that tables of runs have for it.
    pub fn fields(response: Option<Response>) -> [(&'static str, Value); 4] {
        [
            ("outage_ms", json!(response.map(|response| response.outage))),
            ("recovery_ms", json!(response.and_then(|response| response.recovery))),
            ("detect_ms", json!(response.and_then(|response| response.detection))),
            ("detector", json!(response.map(|response| response.detector.name()))),
        ]
    }
}

/// A run's faults with what became of them.
pub struct Faults<'a> {
    pub faults: &'a [Fault],
    /// What is known of each fault, in the order of `faults`.
    pub evidence: &'a [Evidence],
}

fn ms(line: &Line) -> f64 {
    line.t as f64 / 1e3
}

/// The times at which steps ended, in order. Each process writes its own lines, so the log is not sorted.
pub fn step_ends(lines: &[Line]) -> Vec<f64> {
    let mut ends =
        Vec::from_iter(lines.iter().filter(|line| matches!(line.entry, Entry::Applied(_))).map(ms));
    ends.sort_by(f64::total_cmp);
    ends
}

/// The earliest line from that time on whose entry fits.
fn first(lines: &[Line], from: f64, fits: impl Fn(&Entry) -> bool) -> Option<&Line> {
    lines.iter().filter(|line| ms(line) >= from && fits(&line.entry)).min_by_key(|line| line.t)
}

/// How long a fault lasts; None if for good.
fn length(fault: &Fault) -> Option<Duration> {
    match fault {
        // The launcher restarts these two unasked.
        Fault::Process(Whom::Coordinator | Whom::Simulator, Blow::Kill(None) | Blow::Pause(None), _) => {
            Some(Duration::ZERO)
        }
        Fault::Process(_, Blow::Kill(length) | Blow::Pause(length), _) | Fault::Link(.., length) => *length,
        Fault::World(..) | Fault::Model(_) => Some(Duration::ZERO),
        Fault::Outage(_) | Fault::Slowdown(_) | Fault::Failures(_) | Fault::Variation(_) => None,
    }
}

impl Faults<'_> {
    /// When each fault that landed began, and when it was over.
    fn spans(&self, lines: &[Line]) -> Vec<(f64, Option<f64>)> {
        let reached = |time: f64| {
            first(lines, 0.0, |entry| matches!(entry, Entry::Applied(step) if step.start >= time)).map(ms)
        };
        let span = |(fault, evidence): (&Fault, &Evidence)| {
            if let Fault::Slowdown(slowdown) = fault {
                let end = slowdown.length.and_then(|length| reached(slowdown.from + length));
                return Some((reached(slowdown.from)?, end));
            }
            let onset = evidence.at_ms?;
            Some((onset, length(fault).map(|length| onset + length.as_secs_f64() * 1e3)))
        };
        self.faults.iter().zip(self.evidence).filter_map(span).collect()
    }

    /// The team's response according to the event log `lines`. None if no fault has landed.
    ///
    /// `reaction` gives the account's first reaction to faults that began at a time in microseconds.
    pub fn response(
        &self,
        lines: &[Line],
        reaction: impl FnOnce(u64) -> Option<Reaction>,
        is_completed: bool,
    ) -> Option<Response> {
        let spans = self.spans(lines);
        let onset = spans.iter().map(|(onset, _)| *onset).min_by(f64::total_cmp)?;
        let mut ends = step_ends(lines);
        ends.retain(|end| *end >= onset);
        // The wait for the outcome counts as an outage only if the mission was not completed.
        let outcome = first(lines, onset, |entry| matches!(entry, Entry::Outcome(_) | Entry::End { .. }))
            .filter(|_| !is_completed);
        let moments = Vec::from_iter([onset].into_iter().chain(ends.iter().copied()).chain(outcome.map(ms)));
        let outage = moments.windows(2).map(|pair| pair[1] - pair[0]).fold(0.0, f64::max);

        let reaction = reaction((onset * 1e3).round() as u64);
        let time = |of: fn(Reaction) -> Option<u64>| Some(onset.max(of(reaction?)? as f64 / 1e3));
        let (noticed, new_plan) = (time(|it| Some(it.noticed)), time(|it| it.replanned));
        let is_restart = |entry: &Entry| matches!(entry, Entry::Started { restarts: 1.., .. });
        let restart = noticed.and_then(|noticed| first(lines, noticed, is_restart)).map(ms);
        let over = spans.iter().filter_map(|(_, end)| *end).chain(restart).fold(onset, f64::max);
        let ready = new_plan.map_or(over, |new_plan| new_plan.max(over));
        let last_step = is_completed.then(|| ends.last().copied().unwrap_or(onset));
        let back_at_work = ends.iter().copied().find(|end| *end >= ready).or(last_step);

        let since_onset = |time: f64| whole_microseconds(time - onset);
        Some(Response {
            onset: whole_microseconds(onset),
            end: spans.iter().all(|(_, end)| end.is_some()).then(|| whole_microseconds(over)),
            outage: whole_microseconds(outage),
            detector: reaction.map_or(Detector::None, |reaction| reaction.detector),
            detection: noticed.map(since_onset),
            replanning: noticed
                .zip(new_plan)
                .map(|(noticed, plan)| whole_microseconds((plan - noticed).max(0.0))),
            resumption: time(|it| it.resumed).map(since_onset),
            recovery: back_at_work.map(since_onset),
        })
    }
}

fn whole_microseconds(ms: f64) -> f64 {
    (ms * 1e3).round() / 1e3
}

#[cfg(test)]
mod tests {
    use lamma_protocol::record::{Applied, Injected, Plan};
    use lamma_team::account::{History, RunAccount};

    use super::*;

    /// The response to a fault that lands at 100 ms, in a log with steps at these times and these other lines.
    fn response(fault: &str, steps: &[u64], others: Vec<(u64, Entry)>, is_completed: bool) -> Response {
        let step = |time: u64| Applied { epoch: if time < 2300 { 1 } else { 2 }, ..Applied::default() };
        let steps = steps.iter().map(|&time| (time, Entry::Applied(step(time))));
        let injected =
            Injected { fault: fault.into(), target: Some("r1".into()), landed: true, ..Injected::default() };
        let line = |(time, entry): (u64, Entry)| Line { t: time * 1000, by: "coordinator".into(), entry };
        let lines = Vec::from_iter(steps.chain(others).chain([(100, Entry::Injected(injected))]).map(line));
        let history = History::of(lines.clone());
        let evidence = Evidence { at_ms: Some(100.0), who: Some("r1".into()), ..Evidence::default() };
        let faults = Faults { faults: &[fault.parse().unwrap()], evidence: &[evidence] };
        faults
            .response(&lines, |onset| RunAccount::of(&history).first_reaction(&history, onset), is_completed)
            .unwrap()
    }

    #[test]
    fn a_partition_that_nobody_notices_has_its_outage() {
        let found = response("cut all at 1s for 3s", &[90, 110, 3600, 3700], Vec::new(), true);
        assert_eq!((found.outage, found.recovery, found.end), (3490.0, Some(3500.0), Some(3100.0)));
        assert_eq!((found.detector, found.detection), (Detector::None, None));
    }

    #[test]
    fn a_new_plan_for_another_reason_detects_nothing() {
        let replanned = (120, Entry::Replanned { why: "the cup is not in the sink".into() });
        let found = response("cut all at 1s for 3s", &[110, 3600], vec![replanned], true);
        assert_eq!((found.detector, found.detection), (Detector::None, None));
    }

    #[test]
    fn the_kernels_news_and_silence_are_told_apart() {
        let lost = || (2200, Entry::Lost { robot: "r1".into(), why: String::new() });
        let died = || (2100, Entry::Died { name: "r1".into(), how: String::new() });
        let epoch = (2210, Entry::Epoch { epoch: 2, lost: vec!["r1".into()], time: None });
        let plan = (2300, Entry::Plan(Plan { epoch: 2, ..Plan::default() }));
        let frozen =
            response("pause r1 before 1", &[150, 2250, 2400], vec![died(), lost(), epoch, plan], true);
        assert_eq!((frozen.detector, frozen.detection), (Detector::ProcessState, Some(2000.0)));
        assert_eq!((frozen.outage, frozen.recovery, frozen.end), (2100.0, Some(2300.0), None));
        assert_eq!((frozen.replanning, frozen.resumption), (Some(200.0), Some(2300.0)));
        assert_eq!(response("kill r1 before 1", &[], vec![died()], true).detector, Detector::ProcessExit);
        assert_eq!(response("cut r1", &[], vec![lost()], true).detector, Detector::Silence);
    }

    #[test]
    fn the_wait_for_the_outcome_after_the_last_step_is_no_outage() {
        let end = (9100, Entry::End { outcome: "success".into(), reason: None });
        assert_eq!(response("kill coordinator before 1", &[120, 150], vec![end], true).outage, 30.0);
    }

    #[test]
    fn a_team_that_never_works_again_is_out_until_the_end() {
        let end = (9100, Entry::End { outcome: "gave_up".into(), reason: None });
        let found = response("cut all", &[50], vec![end], false);
        assert_eq!((found.outage, found.recovery), (9000.0, None));
    }
}
