//! What every way from lots to a first plan has in common.

use std::pin::Pin;

use super::attempts::{Attempts, Failure, Sold};
use crate::plan::stages::PlanningStage;

/// An allocator at work. It pauses whenever it needs bids.
pub(crate) type Allocating<'s, 'a> = Pin<Box<dyn Future<Output = Result<Sold<'a>, Failure>> + Send + 's>>;

/// A way from lots to a first plan.
pub(crate) trait Allocator: Sync {
    fn stage(&self) -> PlanningStage;

    /// Its name in a result.
    fn name(&self) -> &'static str {
        self.stage().name()
    }

    /// A plan for all lots that are not proved unreachable. One for fewer goes into [`Attempts::partial`].
    fn allocate<'s, 'a>(&self, attempts: &'s mut Attempts<'a>) -> Allocating<'s, 'a>;
}
