//! The channels of the equipment as members of a run.

use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use lamma_bus::driver::Settings;
use lamma_protocol::Revision;

use super::join::{Member, join};
use crate::error::Failure;
use crate::executor::EquipmentChannel;
use crate::run::spec::RunSpec;

impl EquipmentChannel {
    /// The channels of a run. This starts their executor, if they have one.
    pub fn all(spec: &RunSpec, folder: &Path) -> Result<Vec<EquipmentChannel>, Failure> {
        let endpoint = spec.executors.equipment().map_err(Failure::bad_input)?.filter(|_| !spec.solve_only);
        EquipmentChannel::start(spec.channels(), endpoint, folder)
    }

    /// Drives each channel of a run on a thread, until the run is over or one fails. `birth` is their first revision.
    pub fn drive_all(member: &Member, birth: Revision) -> Result<(), Failure> {
        let (spec, start) = (RunSpec::read(&member.run_dir)?, Instant::now());
        let (ends, ended) = std::sync::mpsc::channel();
        for channel in EquipmentChannel::all(&spec, &member.run_dir)? {
            let (member, spec, ends) = (member.clone(), Arc::clone(&spec), ends.clone());
            let Revision { incarnation, number } = birth;
            let drive = move || {
                let mut bus = join(&member, &spec, channel.node())?;
                let team = spec.source.names().into_iter().map(String::from).collect();
                let sink = spec.pen(&member.run_dir).map(|pen| pen.sink(start, 0, team));
                let settings = Settings { start, sink, incarnation, number, ..Settings::default() };
                channel.drive(bus.as_mut(), settings).map_err(Failure::fault)
            };
            std::thread::Builder::new().spawn(move || drop(ends.send(drive()))).map_err(Failure::fault)?;
        }
        drop(ends);
        ended.into_iter().try_for_each(|end| end.map(drop))
    }
}
