//! VDA 5050 vehicles as executors. The protocol is in [`lamma_vda5050`]; here it meets a world's PDDL.

mod link;
mod recognition;
mod site;

pub(super) use link::VehicleLink;
pub(crate) use site::Site;
