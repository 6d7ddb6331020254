//! A package's problem, planned in the robot's own domain.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_bidding::Bidder;
use lamma_pddl::ast::Domain;
use lamma_protocol::message::{Package, PackageReport};

/// Work that the robot hands out: plan one package.
#[derive(Clone, Debug, PartialEq)]
pub struct RobotJob {
    /// The package.
    pub package: Package,
    /// The robot's own domain.
    pub domain: Arc<Domain>,
    /// Bounds of the search; counts only, so that every run of the same problem ends the same way.
    pub expansions: u64,
}

/// What comes back.
pub type RobotDone = PackageReport;

impl RobotJob {
    /// Plans with nothing kept from earlier jobs. `elapsed_us` is left at 0 for whoever has a clock.
    pub fn run(self, cancel: &AtomicBool) -> RobotDone {
        self.run_with(&mut Bidder::default(), cancel)
    }

    /// The same with a bidder that keeps its grounded tasks from job to job.
    pub fn run_with(self, bidder: &mut Bidder, cancel: &AtomicBool) -> RobotDone {
        let answer = bidder.bid(&self.domain, &self.package.call, self.expansions, None, cancel);
        PackageReport { id: self.package.id, answer, elapsed_us: 0 }
    }
}
