//! Describes the host that made a study's runs, for `host.json` and the report. Nothing in it names the host or its
//! user.

use std::fs::read_to_string;

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Host {
    pub processor: String,
    /// The number of cores that this process may use.
    pub cores: usize,
    pub memory_mib: u64,
    pub system: String,
    pub kernel: String,
    pub architecture: String,
}

/// What follows `key` and the separator in a line of the file; empty if there is none.
fn field(file: &str, key: &str, separator: char) -> String {
    let text = read_to_string(file).unwrap_or_default();
    let found =
        text.lines().filter_map(|line| line.split_once(separator)).find(|(name, _)| name.trim() == key);
    found.map(|(_, value)| value.trim().trim_matches('"').to_string()).unwrap_or_default()
}

impl Host {
    pub(crate) fn this() -> Host {
        let memory_kib = field("/proc/meminfo", "MemTotal", ':').trim_end_matches(" kB").parse::<u64>();
        Host {
            processor: field("/proc/cpuinfo", "model name", ':'),
            cores: std::thread::available_parallelism().map_or(1, std::num::NonZero::get),
            memory_mib: memory_kib.unwrap_or(0) / 1024,
            system: field("/etc/os-release", "PRETTY_NAME", '='),
            kernel: read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default().trim().into(),
            architecture: std::env::consts::ARCH.into(),
        }
    }
}

impl std::fmt::Display for Host {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Host { processor, cores, memory_mib, system, kernel, architecture } = self;
        let gib = *memory_mib as f64 / 1024.0;
        write!(f, "{cores} cores of {processor} ({architecture}), {gib:.0} GiB, {system}, Linux {kernel}")
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn this_host_has_cores_memory_and_a_kernel() {
        let host = super::Host::this();
        assert!(host.cores > 0 && host.memory_mib > 0 && !host.kernel.is_empty(), "{host}");
    }
}
