//! Completes a run's deviations with what only the launcher knows: restarts, the disk, the chat model's account and the injected faults.

use std::path::Path;

use lamma_planning::mission::result::{Deviation, DeviationCode, MemberLoss};
use lamma_protocol::{EQUIPMENT, is_channel};

use crate::fault::grammar::{Blow, Fault, Whom};
use crate::inject::clock::Clock;
use crate::inject::evidence::{gather, name_of};
use crate::inject::run_log::RunLog;
use crate::inject::stage::outage_victims;
use crate::record::ProcessRecord;
use crate::run::spec::RunSpec;
use crate::run::{model_usage, storage};

/// The deviations of a run that has ended, given those that were `noted` on the way.
pub fn complete(
    mut noted: Vec<Deviation>,
    spec: &RunSpec,
    folder: &Path,
    processes: &[ProcessRecord],
) -> Vec<Deviation> {
    let expected = ExpectedLosses::of(spec, folder);
    noted.retain_mut(|deviation| deviation.loss.take().is_none_or(|loss| !expected.explain(&loss)));
    let restarted =
        processes.iter().filter(|process| process.restarts as usize > expected.hits(&process.name));
    noted.extend(
        restarted.map(|process| {
            Deviation::new(DeviationCode::MemberLost, format!("{} was restarted", process.name))
        }),
    );
    // The faults were checked before the run began.
    let clock = Clock::of(spec, folder).ok().filter(|_| !spec.solve_only);
    noted.extend(clock.as_ref().and_then(Clock::wall_clock_fault).map(|fault| {
        let text = format!(
            "`{fault}` follows the wall clock: it tests the protocol, and has no cost in logical time"
        );
        Deviation::new(DeviationCode::WallClockFault, text)
    }));
    noted.extend(model_usage::deviations(folder));
    // A full disk is the likely cause of the others.
    storage::deviation(folder).into_iter().chain(noted).collect()
}

/// The losses that follow from the faults that have landed.
#[derive(Default)]
struct ExpectedLosses {
    /// The process that each kill or pause has hit.
    victims: Vec<String>,
    /// A fault can hold up members that it has not hit, so that they seem silent.
    may_silence_others: bool,
}

impl ExpectedLosses {
    fn of(spec: &RunSpec, folder: &Path) -> Self {
        let mut expected = Self::default();
        // The faults were checked before the run began.
        let faults = spec.faults().unwrap_or_default();
        for (_, node) in outage_victims(spec) {
            expected.victims.push(process_name(&name_of(spec, &node.to_string())).into());
        }
        if faults.is_empty() {
            return expected;
        }
        // Faults of processes and links leave their evidence beside the event log, but only on their own host.
        let evidence = gather(spec, &faults, folder, &RunLog::default());
        for (fault, evidence) in
            faults.iter().zip(evidence).filter(|(_, it)| it.landed || !spec.away.is_empty())
        {
            expected.may_silence_others |= may_silence_others(fault, spec.back_ms.is_some());
            if let (Fault::Process(..), Some(victim)) = (fault, evidence.who.as_deref().or(fault.robot())) {
                expected.victims.push(process_name(victim).into());
            }
        }
        expected
    }

    fn hits(&self, member: &str) -> usize {
        self.victims.iter().filter(|victim| *victim == process_name(member)).count()
    }

    fn explain(&self, loss: &MemberLoss) -> bool {
        match loss {
            MemberLoss::Process(member) => self.hits(member) > 0,
            MemberLoss::Silence(member) => self.hits(member) > 0 || self.may_silence_others,
        }
    }
}

fn process_name(member: &str) -> &str {
    if is_channel(member) { EQUIPMENT } else { member }
}

fn may_silence_others(fault: &Fault, are_robots_restarted: bool) -> bool {
    match fault {
        // The launcher reports a robot that stays dead, so nobody waits for it.
        Fault::Process(Whom::Robot(_) | Whom::Holder(_), Blow::Kill(None), _) => are_robots_restarted,
        Fault::Process(..) => true,
        Fault::Link(_, weather, ..) => !weather.is_calm(),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kill_explains_only_its_victim_and_a_bad_link_no_death() {
        let explained = |fault: &str, victims: Vec<String>| {
            let may_silence_others = may_silence_others(&fault.parse().unwrap(), false);
            let expected = ExpectedLosses { victims, may_silence_others };
            let losses = [
                MemberLoss::Process("r1".into()),
                MemberLoss::Process("r2".into()),
                MemberLoss::Silence("r2".into()),
            ];
            losses.map(|loss| expected.explain(&loss))
        };
        assert_eq!(explained("kill r1 at time 1", vec!["r1".into()]), [true, false, false]);
        assert_eq!(explained("loss 30%", Vec::new()), [false, false, true]);
        assert_eq!(explained("loss 0%", Vec::new()), [false; 3]);
    }
}
