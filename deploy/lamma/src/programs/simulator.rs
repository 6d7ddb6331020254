//! `lamma simulator` begins here. Its state machine, the arbiter, is in `agents/simulator`.

use lamma_protocol::Node;
use lamma_team::error::Failure;
use lamma_team::team::journals::Kept;
use lamma_team::team::machines::arbiter_parts;

use super::member::{read_spec, serve};
use crate::cli::ChildArgs;

/// The simulator, until it is told to end.
pub fn main(args: &ChildArgs) -> Result<u8, Failure> {
    let spec = read_spec(args)?;
    let kept = Kept::open(&spec, &args.run_dir, "simulator")?;
    let parts = arbiter_parts(&spec, &spec.world()?, &args.run_dir, Some(&kept))?;
    serve(args, &spec, Node::Simulator, parts, kept.journal)
}
