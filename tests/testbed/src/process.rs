//! A process of the testbed: a machine that may be dead, and what outlives it.

use lamma_protocol::journal::{self, Contents, Damage, Head, JOURNAL_VERSION};
use lamma_protocol::{Machine, Output, Revision, Tick};

/// See the module.
pub(crate) struct Process<M> {
    /// None: it is dead.
    pub machine: Option<M>,
    /// Of what it said last.
    pub revision: Revision,
    /// When it wants to be woken.
    pub timer: Option<Tick>,
}

/// What a machine wants, by what must come first.
pub(crate) struct Wishes<Job> {
    pub records: Vec<String>,
    pub others: Vec<Output<Job>>,
}

impl<M: Machine> Process<M> {
    pub fn new(machine: M) -> Self {
        Process { machine: Some(machine), revision: Revision::default(), timer: None }
    }

    /// It dies.
    pub(crate) fn die(&mut self) {
        (self.machine, self.timer) = (None, None);
    }

    /// It is started again, as `machine`.
    pub fn start(&mut self, machine: M) {
        self.revision = Revision { incarnation: self.revision.incarnation + 1, number: 0 };
        self.machine = Some(machine);
    }

    pub(crate) fn next_revision(&mut self) -> Revision {
        self.revision = self.revision.next();
        self.revision
    }

    /// Everything that the machine wants now.
    pub(crate) fn wishes(&mut self) -> Wishes<M::Job> {
        let mut wishes = Wishes { records: Vec::new(), others: Vec::new() };
        let Some(machine) = &mut self.machine else { return wishes };
        while let Some(output) = machine.poll_output() {
            match output {
                Output::Persist(record) => wishes.records.push(record),
                output => wishes.others.push(output),
            }
        }
        wishes
    }
}

/// A file that outlives its process.
pub(crate) struct Disk {
    of: &'static str,
    pub bytes: Vec<u8>,
    sum: u32,
}

impl Disk {
    pub fn new(of: &'static str) -> Self {
        let head = Head { version: JOURNAL_VERSION, of: of.into(), began_us: 0 };
        let mut disk = Disk { of, bytes: Vec::new(), sum: 0 };
        disk.write([serde_json::to_string(&head).unwrap_or_default()]);
        disk
    }

    /// The records as they are written, and the checksum after them.
    fn encode(&self, records: impl IntoIterator<Item = String>) -> (String, u32) {
        let mut text = String::new();
        let sum = records.into_iter().fold(self.sum, |sum, record| journal::write(&mut text, sum, &record));
        (text, sum)
    }

    pub fn write(&mut self, records: impl IntoIterator<Item = String>) {
        let (text, sum) = self.encode(records);
        self.bytes.extend(text.as_bytes());
        self.sum = sum;
    }

    /// The writer is killed on the way: `share` of it arrives, but never all.
    pub(crate) fn tear(&mut self, records: Vec<String>, share: f64) {
        let (text, _) = self.encode(records);
        let part = (text.len() as f64 * share) as usize;
        self.bytes.extend(&text.as_bytes()[..part.min(text.len().saturating_sub(1))]);
    }

    /// What a new process finds, with the tail cut.
    pub fn open(&mut self, cut: bool) -> Result<Vec<String>, Damage> {
        let Some(Contents { records, whole, sum, .. }) = journal::read(&self.bytes, self.of)? else {
            return Ok(Vec::new());
        };
        let records = records.into_iter().map(str::to_owned).collect();
        self.sum = sum;
        if cut {
            self.bytes.truncate(whole);
        }
        Ok(records)
    }
}
