//! The choice of transport.

/// Transports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// Shared memory between processes on one host.
    Iceoryx2,
    /// One process, one thread per machine.
    Inproc,
    /// Zenoh, between hosts.
    Zenoh,
}

impl Transport {
    /// As it is written on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Transport::Iceoryx2 => "iceoryx2",
            Transport::Inproc => "inproc",
            Transport::Zenoh => "zenoh",
        }
    }
}
