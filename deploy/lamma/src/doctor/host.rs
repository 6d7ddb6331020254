//! What a host must have for a team, looked at one by one.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime};

use lamma_bus::iceoryx::{
    Mib, Space, address_space_limit, spare_by_address_space, stale, team_by_open_files,
};
use lamma_bus::process::{clock_is_synchronised, open_files_limit, processes_limit, raise_open_files_limit};

use lamma_team::standing::automatic_workers;

use super::check::{Check, Status};

/// Robots of the smallest team worth the name, and of an ordinary one.
const SMALL: u16 = 2;
const ORDINARY: u16 = 16;

/// Looks at this host.
pub fn examine() -> Vec<Check> {
    // As a run does before it begins.
    let _ = raise_open_files_limit();
    let mut resources = vec![shared_memory(), open_files(), processes()];
    resources.extend(address_space_limit().map(address_space));
    let largest = largest_team(&resources);
    let mut checks = Vec::from_iter(resources.into_iter().map(|(check, _)| check));
    checks.extend([largest, leftovers(), clock()]);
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

/// The most robots that a resource allows: with a process for each, and with `--workers auto`.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Room {
    separate: u16,
    shared: u16,
}

impl Room {
    /// For a resource of which a worker needs as much as `each` robots with their own processes, however many it has.
    fn of_processes(separate: u16, each: u16) -> Room {
        let has_workers = separate >= each * automatic_workers();
        Room { separate, shared: if has_workers { u16::MAX } else { separate } }
    }

    /// The check, with its cure if few robots fit.
    fn judge(self, name: &'static str, found: &str, cure: &str) -> (Check, Room) {
        let check = Check::ok(name, format!("{found}: enough for {} robots", count(self.separate)));
        let check = match self.separate {
            team if team < SMALL => check.needs(Status::Problem, cure),
            team if team < ORDINARY => check.needs(Status::Warning, cure),
            _ => check,
        };
        (check, self)
    }
}

fn count(robots: u16) -> String {
    if robots == u16::MAX { "any number of".into() } else { robots.to_string() }
}

/// The largest team that all resources allow, and which of them sets that limit.
fn largest_team(resources: &[(Check, Room)]) -> Check {
    let least = |robots: fn(&Room) -> u16| match resources.iter().min_by_key(|(_, room)| robots(room)) {
        Some((check, room)) if robots(room) < u16::MAX => {
            format!("{} robots (limited by {})", robots(room), check.name)
        }
        _ => "no limit".into(),
    };
    let (separate, shared) = (least(|room| room.separate), least(|room| room.shared));
    Check::ok(
        "largest team",
        format!("{separate}; with `--workers auto`, {shared}; CPU time and RAM are not counted"),
    )
}

/// The shared memory of a robot in a worker, in bytes, as the bus counts it when a run begins.
const SHARED_BYTES: u64 = 4 << 10;

fn shared_memory() -> (Check, Room) {
    const NAME: &str = "shared memory";
    let larger = "mount a larger /dev/shm (`docker run --shm-size 256m`), or run with --bus inproc";
    match Space::now() {
        Ok(space) => {
            let found = format!("{} of {} free in /dev/shm", Mib(space.free), Mib(space.total));
            room_in(space, automatic_workers()).judge(NAME, &found, larger)
        }
        Err(error) => {
            let check = Check::ok(NAME, format!("/dev/shm: {error}")).needs(Status::Problem, larger);
            (check, Room { separate: 0, shared: 0 })
        }
    }
}

fn room_in(space: Space, workers: u16) -> Room {
    // A worker needs as much as a robot with its own process, and a little for each further robot.
    let fits = |further: &u16| {
        let free = space.free.saturating_sub(SHARED_BYTES * u64::from(*further));
        Space { free, ..space }.largest_team() >= workers
    };
    let further = Vec::from_iter(1..=u16::MAX).partition_point(fits) as u16;
    let separate = space.largest_team();
    Room { separate, shared: if separate < workers { separate } else { further.saturating_add(workers) } }
}

/// The simulator has most of them open: some for itself, and for each robot. A worker counts twice.
fn open_files() -> (Check, Room) {
    let limit = open_files_limit();
    let cure = "raise the limit (`ulimit -n`, or LimitNOFILE= in a systemd unit), or use `--workers auto`";
    Room::of_processes(team_by_open_files(limit), 2).judge("open files", &format!("limit {limit}"), cure)
}

/// Looked at only where it is limited.
fn address_space(limit: u64) -> (Check, Room) {
    let separate = spare_by_address_space(limit, 0, 1, 0, u16::MAX);
    // What a worker maps at the start does not depend on its robots.
    let has_workers = spare_by_address_space(limit, 2 * automatic_workers(), 2, 0, 1) > 0;
    let cure = "remove the limit (`ulimit -v unlimited`, or LimitAS= in a systemd unit), or use --bus zenoh";
    let room = Room { separate, shared: if has_workers { u16::MAX } else { separate } };
    room.judge("address space", &format!("limit {}", Mib(limit)), cure)
}

/// Each thread counts. A robot has one to act, one to plan, and one that sees its launcher end.
const THREADS: u64 = 3;

fn processes() -> (Check, Room) {
    let group = || fs::read_to_string("/sys/fs/cgroup/pids.max").ok()?.trim().parse::<u64>().ok();
    let limit = processes_limit().min(group().unwrap_or(u64::MAX));
    let cure = "raise the limit (`ulimit -u`, or `docker run --pids-limit`), or use `--workers auto` to run several \
         robots in each process";
    let team = u16::try_from(limit / THREADS).unwrap_or(u16::MAX);
    let found = match limit {
        u64::MAX => "no limit".to_owned(),
        _ => format!("limit {limit} (including threads); each robot needs {THREADS}"),
    };
    let check = Check::ok("processes", found);
    let check = match team {
        0..8 => check.needs(Status::Problem, cure),
        8..32 => check.needs(Status::Warning, cure),
        _ => check,
    };
    (check, Room::of_processes(team, 1))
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
    fn the_scarcest_resource_sets_the_largest_team() {
        let memory = room_in(Space { total: 64 << 20, free: 64 << 20 }, 2);
        assert_eq!(memory, Room { separate: 625, shared: 16_206 });
        let files = Room { separate: 118, shared: u16::MAX };
        let resources = [memory.judge("shared memory", "", ""), files.judge("open files", "", "")];
        let found = largest_team(&resources).found;
        let both = "118 robots (limited by open files); with `--workers auto`, 16206 robots (limited by shared memory)";
        assert!(found.starts_with(both), "{found}");
    }

    #[test]
    fn a_user_who_does_not_linger_is_warned() {
        let lingering = tempfile::tempdir().expect("a folder");
        fs::write(lingering.path().join("ada"), "").expect("a file");
        assert!(logout("ada", lingering.path()).is_none());
        let cure = logout("ben", lingering.path()).and_then(|check| check.cure);
        assert_eq!(cure.as_deref(), Some("run `loginctl enable-linger ben`"));
    }
}
