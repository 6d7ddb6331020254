//! The services of a run: their names and sizes.

use iceoryx2::prelude::*;
use iceoryx2::service::port_factory::publish_subscribe;
use lamma_protocol::Node as Member;

use super::batch::least_messages;
use super::head::Head;
use super::layout::{Layout, Line, Party};
use super::space::is_full;
use super::variant::Ipc;
use super::{OpenError, Scope};

pub(super) type LineService<T> = publish_subscribe::PortFactory<Ipc, [T], Head>;

/// Ports that the dead may hold on to until [`Run::bury_the_dead`], per service.
pub(super) const SPARE: usize = 6;

/// What one reader holds at once: the newest so far, and one to compare it with.
const BORROWED: usize = 2;

/// A process's handle on the run's services. Everything it creates ends with it.
pub(super) struct Handle {
    node: Node<Ipc>,
    scope: Scope,
}

impl Handle {
    pub(super) fn new(scope: &Scope, party: Party) -> Result<Handle, OpenError> {
        // What concerns our users is said by us.
        set_log_level(LogLevel::Error);
        let fail = |reason: String| error(scope, "the node".into(), reason);
        let config = scope.config(party).map_err(fail)?;
        let node = NodeBuilder::new()
            .config(&config)
            .signal_handling_mode(SignalHandlingMode::Disabled)
            .create::<Ipc>()
            .map_err(|e| fail(e.to_string()))?;
        Ok(Handle { node, scope: scope.clone() })
    }

    /// An error about `what`.
    pub(super) fn error(&self, what: impl std::fmt::Display, reason: impl std::fmt::Display) -> OpenError {
        error(&self.scope, what.to_string(), reason.to_string())
    }

    fn name(&self, text: &str) -> Result<ServiceName, OpenError> {
        ServiceName::new(text).map_err(|e| self.error(text, e))
    }

    /// A data service, whose elements are bytes or, for the frame, words.
    pub(super) fn line<T>(&self, line: Line, create: bool) -> Result<LineService<T>, OpenError>
    where
        T: std::fmt::Debug + ZeroCopySend + 'static,
    {
        let builder = self.node.service_builder(&self.name(&line.to_string())?);
        let builder = builder.publish_subscribe::<[T]>().user_header::<Head>();
        if !create {
            return builder.open().map_err(|e| self.error(line, e));
        }
        let layout = self.scope.layout();
        let (readers, publishers) = (layout.readers(line).len(), layout.publishers(line));
        let builder = builder
            .history_size(1)
            .subscriber_max_buffer_size(depth(layout, line))
            .subscriber_max_borrowed_samples(BORROWED)
            .enable_safe_overflow(true)
            .max_publishers(publishers + spare(publishers))
            .max_subscribers(readers + spare(readers))
            .max_nodes(readers + publishers + 1 + 2 * spare(readers + publishers));
        builder.create().map_err(|e| self.error(line, e))
    }
}

/// The samples that one publisher of a service has room for: what each reader may hold, its history and its loan.
pub(super) fn samples(layout: Layout, line: Line) -> usize {
    let readers = layout.readers(line).len();
    (readers + spare(readers)) * (depth(layout, line) + BORROWED) + 2
}

/// Room for the dead who are not buried yet, beside `living` ports.
fn spare(living: usize) -> usize {
    SPARE + living / 4
}

/// How many samples of one publisher wait for a reader: the newest of its only topic, or the batches for two messages of each.
pub(super) fn depth(layout: Layout, line: Line) -> usize {
    match layout.topics_per_publisher(line) {
        0 | 1 => 1,
        topics => 2 * topics.div_ceil(least_messages(topics)),
    }
}

fn error(scope: &Scope, what: String, reason: String) -> OpenError {
    if is_full() {
        return OpenError::Full;
    }
    OpenError::Service { what, tag: scope.tag().to_owned(), reason }
}

/// Descriptors of a process that speaks with all seats, beside those for the seats. A seat itself has fewer than 64 open.
const OPEN_FILES: u64 = 256;
/// The simulator has most: the service towards the seat, a segment and a connection in each direction, and a connection
/// for frames. The rest is for shards, and for connections of the dead.
const OPEN_FILES_OF_SEAT: f64 = 6.5;
/// A seat of many robots has further segments while its messages grow.
const OPEN_FILES_OF_SHARED_SEAT: f64 = 13.0;

/// The largest team that this limit on open files allows, a process for each robot.
pub fn team_by_open_files(limit: u64) -> u16 {
    // The cast saturates.
    (limit.saturating_sub(OPEN_FILES) as f64 / OPEN_FILES_OF_SEAT) as u16
}

/// Refuses to begin where descriptors would run out later.
pub(super) fn check_open_files(node: Member, layout: Layout) -> Result<(), OpenError> {
    let layout = layout.at_start();
    let needed = match node {
        Member::Robot(_) => 128,
        Member::Supervisor | Member::Coordinator | Member::Simulator => {
            let each =
                if layout.sharing.per_seat() > 1 { OPEN_FILES_OF_SHARED_SEAT } else { OPEN_FILES_OF_SEAT };
            OPEN_FILES + (each * f64::from(layout.seats())).ceil() as u64
        }
    };
    let limit = crate::process::open_files_limit();
    let agents = layout.agents;
    if limit < needed { Err(OpenError::OpenFiles { node, agents, needed, limit }) } else { Ok(()) }
}
