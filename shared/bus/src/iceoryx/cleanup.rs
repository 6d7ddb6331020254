//! Frees the shared memory of a run's dead processes.
//!
//! iceoryx2 0.10 lists all shared memory of the host twice for each dead publisher, to find its connections and its
//! data segments. The coordinator and the simulator have a publisher for each robot, which makes that quadratic. So
//! those two kinds of file are found here, in one listing, and iceoryx2 removes the rest.
#![expect(unsafe_code, reason = "only the caller can know that a connection's port is dead")]

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::thread::JoinHandle;

use iceoryx2::node::{DeadNodeView, NodeView};
use iceoryx2::prelude::{CallbackProgression, Config, FileName, Node, NodeState, SemanticString, Service};
use iceoryx2_cal::named_concept::{NamedConceptConfiguration, NamedConceptMgmt};
use iceoryx2_cal::zero_copy_connection::ZeroCopyConnection;

use super::layout::Party;
use super::scope::Scope;
use super::services::SPARE;
use super::sweep::{files_of, remove_half_made};
use super::variant::{Ipc, WithoutListing};

type Connection = <Ipc as Service>::Connection;

/// How often a clean-up is tried before the rest is left to the next one.
const TRIES: usize = 3;

/// Cleans up on another thread, so that a process can be restarted first.
#[derive(Default)]
pub(super) struct Background {
    /// Deaths for which no clean-up has begun.
    waiting: usize,
    /// The thread, and the deaths that it deals with.
    running: Option<(JoinHandle<()>, usize)>,
}

impl Background {
    /// Returns at once, unless the dead may hold all spare ports of a service, so that a successor would find none.
    pub fn note_deaths(&mut self, scope: &Scope, count: usize) {
        self.waiting += count;
        if self.waiting + self.running.as_ref().map_or(0, |(_, deaths)| *deaths) >= SPARE {
            self.join();
        }
        if self.waiting >= SPARE {
            self.waiting = 0;
            clean_up(scope);
        }
    }

    /// Begins a clean-up if one is due and none is running.
    pub fn poll(&mut self, scope: &Scope) {
        if self.running.as_ref().is_some_and(|(thread, _)| !thread.is_finished()) {
            return;
        }
        self.join();
        let deaths = std::mem::take(&mut self.waiting);
        if deaths > 0 {
            let own = scope.clone();
            match std::thread::Builder::new().name("clean-up".into()).spawn(move || clean_up(&own)) {
                Ok(thread) => self.running = Some((thread, deaths)),
                Err(_) => clean_up(scope),
            }
        }
    }

    pub fn join(&mut self) {
        if self.running.take().is_some_and(|(thread, _)| thread.join().is_err()) {
            tracing::warn!(
                "clean-up failed: dead processes' shared memory may not be freed until the run ends"
            );
        }
    }
}

/// Frees all that the run's dead processes hold.
pub(super) fn clean_up(scope: &Scope) {
    // iceoryx2 cleans only once at a time in a process, and skips the dead otherwise.
    static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());
    let _guard = ONE_AT_A_TIME.lock().unwrap_or_else(PoisonError::into_inner);
    let Ok(config) = scope.config(Party::Supervisor) else { return };
    if !(0..TRIES).any(|_| scope.is_removed() || try_clean_up(scope, &config)) {
        tracing::warn!("dead processes still hold shared memory");
    }
}

/// True if no dead node is left.
fn try_clean_up(scope: &Scope, config: &Config) -> bool {
    let mut dead = Vec::new();
    let listed = Node::<WithoutListing>::list(config, |state| {
        if let NodeState::Dead(node) = state {
            dead.push((ports_of(&node, config), node));
        }
        CallbackProgression::Continue
    });
    let ports: BTreeSet<u128> = dead.iter().flat_map(|(ports, _)| ports.iter().copied()).collect();
    // After the nodes, so that it has all files that the dead have made.
    let files = files_of(scope.tag());
    remove_half_made(&files);
    for (_, stem) in with_suffix(&files, &config.global.service.connection_suffix) {
        if let Some((sender, receiver)) = ends_of_connection(stem) {
            disconnect(config, sender, receiver, &ports);
        }
    }
    let (mut removed, mut is_complete) = (BTreeSet::new(), listed.is_ok());
    for (ports, node) in dead {
        match node.try_remove_stale_resources() {
            Ok(()) => removed.extend(ports),
            Err(_) => is_complete = false,
        }
    }
    // Last, since a reader that joins opens the segment of each publisher that is still registered.
    for (file, stem) in with_suffix(&files, &config.global.service.data_segment_suffix) {
        if owners_of_segment(stem).any(|port| removed.contains(&port)) {
            // The end of the run sweeps what stays.
            let _ = fs::remove_file(file);
        }
    }
    is_complete
}

/// The files with this suffix, each with the rest of its name.
fn with_suffix<'a>(files: &'a [PathBuf], suffix: &FileName) -> impl Iterator<Item = (&'a PathBuf, &'a str)> {
    let suffix = suffix.to_string();
    files.iter().filter_map(move |file| Some((file, file.file_name()?.to_str()?.strip_suffix(&suffix)?)))
}

/// A node's folder has a file `PREFIX_PORT.SUFFIX` for each of its ports.
fn ports_of(node: &DeadNodeView<WithoutListing>, config: &Config) -> Vec<u128> {
    let nodes = config.global.node_dir();
    let folder = Path::new(std::ffi::OsStr::from_bytes(nodes.as_bytes())).join(node.id().value().to_string());
    let suffix = config.global.node.port_tag_suffix.to_string();
    let port = |file: fs::DirEntry| Some(split_port(file.file_name().to_str()?.strip_suffix(&suffix)?)?.1);
    fs::read_dir(folder).into_iter().flatten().flatten().filter_map(port).collect()
}

/// Reads `REST_PORT`.
fn split_port(stem: &str) -> Option<(&str, u128)> {
    let (rest, port) = stem.rsplit_once('_')?;
    Some((rest, port.parse().ok()?))
}

/// Reads `PREFIX_SENDER_RECEIVER`.
fn ends_of_connection(stem: &str) -> Option<(u128, u128)> {
    let (rest, receiver) = split_port(stem)?;
    Some((split_port(rest)?.1, receiver))
}

/// Reads `PREFIX_PORT`, and `PREFIX_PORT__PART` of a segment that grows. A name may fit both.
fn owners_of_segment(stem: &str) -> impl Iterator<Item = u128> {
    let without_part = stem.rsplit_once("__").map(|(rest, _)| rest);
    without_part.into_iter().chain([stem]).filter_map(|stem| Some(split_port(stem)?.1))
}

/// Takes the dead ends off a connection. Whoever leaves it last removes its file.
fn disconnect(config: &Config, sender: u128, receiver: u128, dead: &BTreeSet<u128>) {
    if !dead.contains(&sender) && !dead.contains(&receiver) {
        return;
    }
    let Ok(name) = FileName::new(format!("{sender}_{receiver}").as_bytes()) else { return };
    let names = <Connection as NamedConceptMgmt>::Configuration::default()
        .prefix(&config.global.prefix)
        .suffix(&config.global.service.connection_suffix)
        .path_hint(config.global.root_path());
    // Both fail if the living end has removed the connection meanwhile.
    if dead.contains(&sender) {
        // SAFETY: the port's process is dead.
        let _ = unsafe { Connection::remove_sender(&name, &names) };
    }
    if dead.contains(&receiver) {
        // SAFETY: as above.
        let _ = unsafe { Connection::remove_receiver(&name, &names) };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_read_from_the_ends_of_names() {
        assert_eq!(ends_of_connection("lamma-00_a_7_12_34"), Some((12, 34)));
        for stem in ["lamma-00_a7_12", "lamma-00_a7__12", "lamma-00_a7_12__mgmt", "lamma-00_a7_12__3"] {
            assert_eq!(owners_of_segment(stem).next(), Some(12), "{stem}");
        }
    }
}
