//! What a host must have for a team, looked at one by one.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime};

use lamma_bus::iceoryx::{Mib, Space, address_space_limit, spare_by_address_space, stale};
use lamma_bus::process::{clock_is_synchronised, open_files_limit, processes_limit, raise_open_files_limit};

use super::check::{Check, Status};

/// Robots of the smallest team worth the name, and of an ordinary one.
const SMALL: u16 = 2;
const ORDINARY: u16 = 16;

/// Looks at this host.
pub fn examine() -> Vec<Check> {
    // As a run does before it begins.
    let _ = raise_open_files_limit();
    let mut checks = vec![shared_memory(), open_files(), processes(), leftovers(), clock()];
    checks.extend(address_space_limit().map(address_space));
    let in_session = std::env::var_os("XDG_SESSION_ID").is_some();
    if let (true, Ok(user)) =
        (in_session && rustix::process::getuid().as_raw() >= FIRST_ORDINARY_USER, std::env::var("USER"))
    {
        checks.extend(logout(&user, Path::new("/var/lib/systemd/linger")));
    }
    checks
}

/// logind leaves the shared memory of root and of system users alone.
const FIRST_ORDINARY_USER: u32 = 1000;

/// With logind's default, `RemoveIPC=yes`, a user's last logout empties their part of /dev/shm, unless they linger.
fn logout(user: &str, lingering: &Path) -> Option<Check> {
    let found = "systemd may remove a standing team's shared memory when you log out";
    let cure = format!("run `loginctl enable-linger {user}`");
    (!lingering.join(user).exists()).then(|| Check::ok("logout", found).needs(Status::Warning, cure))
}

/// So many robots; nobody counts on past a thousand.
fn count(robots: u16) -> String {
    if robots > 1000 { "more than 1000".into() } else { robots.to_string() }
}

fn shared_memory() -> Check {
    const NAME: &str = "shared memory";
    let larger = "mount a larger /dev/shm (`docker run --shm-size 256m`), or run with --bus inproc";
    let space = match Space::now() {
        Ok(space) => space,
        Err(error) => return Check::ok(NAME, format!("/dev/shm: {error}")).needs(Status::Problem, larger),
    };
    let team = space.largest_team();
    let found = format!(
        "{} of {} free in /dev/shm: enough for {} robots",
        Mib(space.free),
        Mib(space.total),
        count(team)
    );
    match team {
        team if team < SMALL => Check::ok(NAME, found).needs(Status::Problem, larger),
        team if team < ORDINARY => Check::ok(NAME, found).needs(Status::Warning, larger),
        _ => Check::ok(NAME, found),
    }
}

/// The simulator has most of them open: some for itself, and for each robot.
fn open_files() -> Check {
    let limit = open_files_limit();
    let team = lamma_bus::iceoryx::team_by_open_files(limit);
    let check = Check::ok("open files", format!("limit {limit}: enough for {} robots", count(team)));
    let cure = "raise the limit (`ulimit -n`, or LimitNOFILE= in a systemd unit)";
    match team {
        team if team < SMALL => check.needs(Status::Problem, cure),
        team if team < ORDINARY => check.needs(Status::Warning, cure),
        _ => check,
    }
}

/// Looked at only where it is limited.
fn address_space(limit: u64) -> Check {
    let team = spare_by_address_space(limit, 0, 1, 0, 1001);
    let check =
        Check::ok("address space", format!("limit {}: enough for {} robots", Mib(limit), count(team)));
    let cure = "remove the limit (`ulimit -v unlimited`, or LimitAS= in a systemd unit), or use --bus zenoh";
    match team {
        team if team < SMALL => check.needs(Status::Problem, cure),
        team if team < ORDINARY => check.needs(Status::Warning, cure),
        _ => check,
    }
}

/// Each thread counts. A robot has one to act, one to plan, and one that sees its launcher end.
const THREADS: u64 = 3;

fn processes() -> Check {
    let group = || fs::read_to_string("/sys/fs/cgroup/pids.max").ok()?.trim().parse::<u64>().ok();
    let limit = processes_limit().min(group().unwrap_or(u64::MAX));
    let cure = "raise the limit (`ulimit -u`, or `docker run --pids-limit`), or use --workers to run several \
         robots in each process";
    let team = limit / THREADS;
    let found = match limit {
        u64::MAX => "no limit".to_owned(),
        _ => format!("limit {limit} (including threads); each robot needs {THREADS}"),
    };
    let check = Check::ok("processes", found);
    match team {
        0..8 => check.needs(Status::Problem, cure),
        8..32 => check.needs(Status::Warning, cure),
        _ => check,
    }
}

fn leftovers() -> Check {
    const NAME: &str = "dead runs";
    let (runs, bytes) = stale().into_iter().fold((0, 0), |(runs, all), (_, bytes)| (runs + 1, all + bytes));
    match runs {
        0 => Check::ok(NAME, "no leftovers"),
        _ => {
            let found = format!("{runs} left over after a launcher was killed, still using {}", Mib(bytes));
            Check::ok(NAME, found).needs(Status::Warning, "run `lamma clean` to free the space")
        }
    }
}

/// A clock may be behind the making of this program by a time zone that was set wrongly.
const DAY: Duration = Duration::from_secs(86_400);

fn clock() -> Check {
    const NAME: &str = "clock";
    let made = std::env::current_exe().and_then(fs::metadata).and_then(|file| file.modified());
    let behind = made.is_ok_and(|made| made.duration_since(SystemTime::now()).is_ok_and(|by| by > DAY));
    let set = "synchronise it (`timedatectl set-ntp true`)";
    if behind {
        let why = "is set to a time before this program's installation date: certificate checks and \
                   multi-host restarts will fail";
        return Check::ok(NAME, why).needs(Status::Problem, set);
    }
    match clock_is_synchronised() {
        true => Check::ok(NAME, "is synchronised"),
        false => Check::ok(NAME, "is not synchronised, which matters only for a team on several hosts"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_who_does_not_linger_is_warned() {
        let lingering = tempfile::tempdir().expect("a folder");
        fs::write(lingering.path().join("ada"), "").expect("a file");
        assert!(logout("ada", lingering.path()).is_none());
        let cure = logout("ben", lingering.path()).and_then(|check| check.cure);
        assert_eq!(cure.as_deref(), Some("run `loginctl enable-linger ben`"));
    }
}
