//! What a process uses, as the system tells it.

use std::path::Path;
use std::time::Duration;

/// A process that is alive.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Process {
    /// Time on a processor so far.
    pub cpu: Duration,
    /// Since it was started.
    pub age: Duration,
    /// Memory of its own and shared with others, in bytes.
    pub memory: u64,
}

impl Process {
    /// The process of that number, if it is one of this program's.
    pub fn of(pid: u32) -> Option<Process> {
        let folder = Path::new("/proc").join(pid.to_string());
        let stat = std::fs::read_to_string(folder.join("stat")).ok()?;
        // The name stands in parentheses and may hold anything: what counts begins behind the last.
        let (name, rest) = stat.rsplit_once(')')?;
        let fields: Vec<&str> = rest.split_whitespace().collect();
        let number = |index: usize| fields.get(index)?.parse::<u64>().ok();
        // A number is given to somebody else in time.
        let own = std::env::current_exe().ok()?;
        let own = own.file_name()?.to_string_lossy().chars().take(15).collect::<String>();
        if fields.first() == Some(&"Z") || name.split_once('(')?.1 != own {
            return None;
        }
        // proc(5), counted from the state, which is the third field: utime 14, stime 15, starttime 22, rss 24.
        let second = rustix::param::clock_ticks_per_second();
        let time = |ticks: u64| Duration::from_secs_f64(ticks as f64 / second as f64);
        let up: f64 = std::fs::read_to_string("/proc/uptime").ok()?.split(' ').next()?.parse().ok()?;
        Some(Process {
            cpu: time(number(11)? + number(12)?),
            age: Duration::try_from_secs_f64(up).ok()?.saturating_sub(time(number(19)?)),
            memory: number(21)? * rustix::param::page_size() as u64,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_of_this_program_is_known_and_others_are_not() {
        let own = Process::of(std::process::id()).unwrap();
        assert!(own.memory > 100_000 && own.age < Duration::from_secs(3600), "{own:?}");
        assert_eq!(Process::of(1), None, "the first process is another program's");
    }
}
