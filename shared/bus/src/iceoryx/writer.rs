//! The sending half of a shared-memory endpoint: what one *party* (the endpoint's owner) publishes on one *line* (an
//! iceoryx2 service). The endpoint then wakes the readers that `flush` returns.
//!
//! A *statement* is one published message or frame (a version of the world state).

use std::collections::BTreeMap;

use iceoryx2::port::publisher::Publisher;
use iceoryx2::port::update_connections::UpdateConnections;
use iceoryx2::prelude::*;
use lamma_protocol::{Topic, codec};

use super::OpenError;
use super::batch::Batch;
use super::head::Head;
use super::layout::{Layout, Line, Party};
use super::services::{Handle, LineService};
use super::variant::Ipc;
use crate::PublishError;

/// The initial size of a sample, in bytes, for a publisher with many topics. Its memory grows for a larger statement.
const ROOM_OF_MANY: usize = 256;

type Port<T> = Publisher<Ipc, [T], Head>;

/// What a party publishes on one service.
pub(super) struct Writer {
    port: WriterPort,
    /// The readers to wake, each with the id of the event that announces this line.
    readers: Vec<(Party, usize)>,
    /// Samples so far.
    sent: u64,
    /// The messages that wait for [`Writer::flush`].
    batch: Batch,
    /// The last message of each topic, if the publisher has several: the transport's own history holds only one.
    kept: Option<BTreeMap<Topic, Vec<u8>>>,
}

enum WriterPort {
    Bytes(Port<u8>),
    Words(Port<u64>),
}

/// What is published.
#[derive(Clone, Copy)]
pub(super) enum Content<'a> {
    /// A message.
    Bytes(&'a [u8]),
    /// A frame.
    Words(&'a [u64]),
}

impl Writer {
    pub(super) fn open(handle: &Handle, layout: Layout, line: Line) -> Result<Writer, OpenError> {
        let many = layout.topics_per_publisher(line) > 1;
        let port = match line {
            Line::Frame => WriterPort::Words(port(handle, line, many)?),
            _ => WriterPort::Bytes(port(handle, line, many)?),
        };
        let ring = |reader: Party| Some((reader, layout.news(reader, line)?));
        let readers = layout.readers(line).into_iter().filter_map(ring).collect();
        Ok(Writer {
            port,
            readers,
            sent: 0,
            batch: Batch::new(layout.topics_per_publisher(line)),
            kept: many.then(BTreeMap::new),
        })
    }

    /// Whether the publisher has several topics, whose messages it sends in batches.
    pub(super) fn batches(&self) -> bool {
        self.kept.is_some()
    }

    /// Sends a statement, at the latest with the next [`Writer::flush`].
    pub(super) fn send(&mut self, topic: Topic, content: Content<'_>) -> Result<(), PublishError> {
        let (Some(kept), Content::Bytes(bytes)) = (&mut self.kept, content) else {
            return self.put(topic, content);
        };
        let last = kept.entry(topic).or_default();
        last.clear();
        // A call for bids is far larger than what follows it.
        last.shrink_to(ROOM_OF_MANY.max(4 * bytes.len()));
        last.extend_from_slice(bytes);
        self.add_to_batch(topic, bytes)
    }

    fn add_to_batch(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        let sent = if self.batch.is_full_for(bytes) { self.send_batch() } else { Ok(()) };
        self.batch.add(topic, bytes);
        sent
    }

    /// Sends what waits, and returns the readers to wake, each with its event id.
    pub(super) fn flush(&mut self) -> (Result<(), PublishError>, &[(Party, usize)]) {
        (self.send_batch(), &self.readers)
    }

    fn send_batch(&mut self) -> Result<(), PublishError> {
        let (Some((topic, bytes)), WriterPort::Bytes(port)) = (self.batch.content(), &self.port) else {
            return Ok(());
        };
        let sent = put(port, topic, Head::of_batch(self.sent + 1), bytes);
        self.sent += u64::from(sent.is_ok());
        self.batch.clear();
        sent
    }

    fn put(&mut self, topic: Topic, content: Content<'_>) -> Result<(), PublishError> {
        let head = Head::new(topic, self.sent + 1);
        match (&self.port, content) {
            (WriterPort::Bytes(port), Content::Bytes(bytes)) => put(port, topic, head, bytes)?,
            (WriterPort::Words(port), Content::Words(words)) => put(port, topic, head, words)?,
            _ => return Err(PublishError::BytesOnFrame),
        }
        self.sent += 1;
        Ok(())
    }

    #[cfg(test)]
    pub(super) fn samples(&self) -> u64 {
        self.sent
    }

    /// Connects to readers that have joined since, and hands them the last message of each topic. True if anything has
    /// been published.
    pub(super) fn welcome(&mut self) -> Result<bool, String> {
        let connected = match &self.port {
            WriterPort::Bytes(port) => port.update_connections(),
            WriterPort::Words(port) => port.update_connections(),
        };
        connected.map_err(|e| e.to_string())?;
        if let Some(kept) = self.kept.take() {
            let said = kept.iter().try_for_each(|(topic, bytes)| self.add_to_batch(*topic, bytes));
            self.kept = Some(kept);
            said.and(self.send_batch()).map_err(|e| e.to_string())?;
        }
        Ok(self.sent > 0)
    }
}

/// Fills a loan of shared memory and sends it.
fn put<T>(port: &Port<T>, topic: Topic, head: Head, content: &[T]) -> Result<(), PublishError>
where
    T: Copy + std::fmt::Debug + ZeroCopySend + 'static,
{
    let bytes = size_of_val(content);
    let loan = port.loan_slice_uninit(content.len());
    let mut loan = loan.map_err(|e| PublishError::Memory { topic, bytes, reason: e.to_string() })?;
    *loan.user_header_mut() = head;
    let sent = loan.write_from_slice(content).send();
    sent.map(|_| ()).map_err(|e| PublishError::Transport { topic, reason: e.to_string() })
}

/// Creates the publisher. With one topic, a sample has room for the largest message: unwritten pages cost no memory,
/// and memory that never grows needs less bookkeeping for each reader. With `many` topics, samples start small, and
/// their memory grows with the largest.
fn port<T>(handle: &Handle, line: Line, many: bool) -> Result<Port<T>, OpenError>
where
    T: std::fmt::Debug + ZeroCopySend + 'static,
{
    let (room, strategy) = match many {
        true => (ROOM_OF_MANY, AllocationStrategy::PowerOfTwo),
        false => (codec::max_bytes(line.any_topic()) / size_of::<T>(), AllocationStrategy::Static),
    };
    let service: LineService<T> = handle.line(line, false)?;
    let builder = service.publisher_builder().initial_max_slice_len(room).max_loaned_samples(1);
    let builder = builder.allocation_strategy(strategy);
    // The service's overflow setting already keeps sending from blocking. This makes sure of it for any setting.
    let builder = builder.backpressure_strategy(BackpressureStrategy::DiscardData);
    builder.create().map_err(|e| handle.error(line, e))
}
