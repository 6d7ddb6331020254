//! A driver's settings with typed events. lamma's own processes use these.

use std::time::{Duration, Instant};

use lamma_protocol::internal::Entry;
use lamma_protocol::{Node, Tick, record};

use super::{Recorder, Stop};
use crate::journal::Journal;

/// How a driver works. All fields but the last are those of [`driver::Settings`](super::Settings).
#[allow(missing_docs)]
pub struct Settings<'a, Done> {
    pub incarnation: u32,
    pub number: u64,
    pub start: Instant,
    pub stop: Stop,
    pub journal: Option<Journal>,
    pub record: Option<Recorder<'a, Done>>,
    pub sink: Option<Sink<'a>>,
    /// The least time between the starts of two turns. The inputs of that time share one write to the journal, one to
    /// the event log, and one batch of messages.
    pub shortest_turn: Duration,
}

/// Takes events, each with its tick and its node.
pub type Sink<'a> = Box<dyn FnMut(&[(Tick, Node, Box<Entry>)]) + Send + 'a>;

impl<Done> Default for Settings<'_, Done> {
    fn default() -> Self {
        super::Settings::default().into()
    }
}

#[doc(hidden)]
impl<'a, Done> From<super::Settings<'a, Done>> for Settings<'a, Done> {
    fn from(settings: super::Settings<'a, Done>) -> Self {
        let super::Settings { incarnation, number, start, stop, journal, record, sink } = settings;
        Settings {
            incarnation,
            number,
            start,
            stop,
            journal,
            record,
            sink: sink.map(converting),
            shortest_turn: Duration::ZERO,
        }
    }
}

fn converting(mut released: super::Sink<'_>) -> Sink<'_> {
    Box::new(move |events| {
        let convert = |(at, node, entry): &(Tick, Node, Box<Entry>)| {
            (*at, *node, Box::new(record::Entry::from(Entry::clone(entry))))
        };
        released(&Vec::from_iter(events.iter().map(convert)));
    })
}
