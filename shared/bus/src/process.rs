//! What the processes of a run need from the operating system: a child must never outlive its parent, must inherit
//! nothing by accident, and needs enough descriptors. Also limits, clocks and signals, for the launcher and for
//! benchmarks.
#![expect(
    unsafe_code,
    reason = "between fork and exec, for close_range, the allocator and a thread's clock, only the C interface can be used"
)]

use std::ffi::CString;
use std::io::{self, Read};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;
use std::sync::OnceLock;
use std::time::Duration;

use rustix::io::Errno;
use rustix::process::{Pid, Resource, Rlimit, Signal};

/// The exit code of a process whose launcher is gone, or that cannot restart itself after a memory fault.
const ORPHANED: i32 = 30;

/// A command that starts this very program, also after its file has been replaced or removed.
pub fn own_program() -> Command {
    // The path is preferred, since the kernel names a process after it. That of a replaced file ends in " (deleted)".
    if let Some(path) = std::env::current_exe().ok().filter(|path| path.exists()) {
        return Command::new(path);
    }
    let mut command = Command::new("/proc/self/exe");
    command.arg0(std::env::args_os().next().unwrap_or_default());
    command
}

/// Gives a process that [`own_program`] has started its usual name, by which `ps` and `lamma top` know it.
pub fn restore_own_name() {
    const NAME: &str = "/proc/self/comm";
    let program = std::env::args_os().next().unwrap_or_default();
    if std::fs::read(NAME).is_ok_and(|name| name == b"exe\n")
        && let Some(name) = Path::new(&program).file_name()
    {
        // The process works under any name.
        let _ = std::fs::write(NAME, name.as_encoded_bytes());
    }
}

/// Prepares `command` to start a member of a run: in a process group of its own (a Ctrl-C at the terminal
/// reaches only the launcher, which ends the others in order), killed by the kernel when the *thread* that
/// spawns it ends, and without any descriptor of the parent beyond the standard three.
pub fn tie_to_parent(command: &mut Command) -> &mut Command {
    let parent = Pid::from_raw(std::process::id().cast_signed());
    command.process_group(0);
    // SAFETY: runs in the child between fork and exec, where only async-signal-safe functions may be
    // called and nothing may be allocated: it makes three system calls and builds errors from numbers.
    unsafe {
        command.pre_exec(move || {
            rustix::process::set_parent_process_death_signal(Some(Signal::KILL))?;
            // The parent may have died before the line above.
            if rustix::process::getppid() != parent {
                return Err(Errno::SRCH.into());
            }
            // The transport's files are not close-on-exec. An old kernel without this call costs
            // descriptors, not correctness.
            libc::syscall(libc::SYS_close_range, 3u32, u32::MAX, libc::CLOSE_RANGE_CLOEXEC);
            Ok(())
        })
    }
}

/// As [`tie_to_parent`], for a program that calls [`tie_self_to_parent`] itself. Without code between fork and exec
/// the system need not copy this process's map of memory for each child, which in the owner of a large run costs
/// more than all the rest of a start.
pub fn tie_own_program(command: &mut Command) -> &mut Command {
    // The transport's files are not close-on-exec; see above. SAFETY: a system call without pointers that changes
    // what happens to descriptors at an exec, and nothing in this process.
    unsafe { libc::syscall(libc::SYS_close_range, 3u32, u32::MAX, libc::CLOSE_RANGE_CLOEXEC) };
    command.process_group(0)
}

/// Has the kernel kill this process when the thread that spawned it ends. Between the spawn and this call, and where
/// the kernel's signal has no effect, [`exit_when_stdin_closes`] takes its place.
pub fn tie_self_to_parent() -> io::Result<()> {
    Ok(rustix::process::set_parent_process_death_signal(Some(Signal::KILL))?)
}

/// Installs a SIGBUS handler that executes this program anew with `arguments`. The signal comes when shared memory
/// cannot be backed, after which the process cannot even clean up by itself. Children that are tied to it end then.
pub fn become_on_memory_fault(arguments: &[&str]) -> io::Result<()> {
    let arguments = arguments.iter().map(|a| CString::new(*a)).collect::<Result<Vec<_>, _>>()?;
    if AFTER_FAULT.set(arguments).is_err() {
        return Ok(());
    }
    // SAFETY: a plain value of integers and an empty set of signals, for which zeros are valid.
    let mut action: libc::sigaction = unsafe { std::mem::zeroed() };
    action.sa_sigaction = begin_anew as extern "C" fn(i32) as libc::sighandler_t;
    // SIGBUS must not stay blocked in the program that the handler executes.
    action.sa_flags = libc::SA_NODEFER;
    // SAFETY: the handler makes only calls that are allowed in one, and the pointer is of a value that outlives the call.
    match unsafe { libc::sigaction(libc::SIGBUS, &raw const action, std::ptr::null_mut()) } {
        0 => Ok(()),
        _ => Err(io::Error::last_os_error()),
    }
}

/// The arguments for `begin_anew`, the program's name first.
static AFTER_FAULT: OnceLock<Vec<CString>> = OnceLock::new();

/// The arguments that a handler has room for.
const ARGUMENTS: usize = 8;

extern "C" fn begin_anew(_signal: i32) {
    let mut arguments = [std::ptr::null(); ARGUMENTS + 1];
    for (place, argument) in arguments.iter_mut().zip(AFTER_FAULT.get().into_iter().flatten()).take(ARGUMENTS)
    {
        *place = argument.as_ptr();
    }
    // SAFETY: both calls are allowed in a signal handler; the texts live as long as the process, and the last pointer of
    // the list is null.
    unsafe {
        libc::execv(c"/proc/self/exe".as_ptr(), arguments.as_ptr());
        libc::_exit(ORPHANED);
    }
}

/// Has all threads allocate from one heap, where glibc would map another for each. For a process of which there are
/// thousands, and whose threads take turns.
pub fn use_one_heap() {
    #[cfg(target_env = "gnu")]
    // SAFETY: it only sets a parameter. If that fails, the process needs a little more memory.
    unsafe {
        libc::mallopt(libc::M_ARENA_MAX, 1);
    }
}

/// How many processes and threads this user may have.
pub fn processes_limit() -> u64 {
    rustix::process::getrlimit(Resource::Nproc).current.unwrap_or(u64::MAX)
}

/// Whether the kernel reports its clock as synchronised, as by NTP.
pub fn clock_is_synchronised() -> bool {
    // SAFETY: a plain value of integers, for which zeros are valid; none of them asks for a change.
    let mut clock: libc::timex = unsafe { std::mem::zeroed() };
    // SAFETY: the pointer is of a value that outlives the call.
    let state = unsafe { libc::adjtimex(&raw mut clock) };
    state >= 0 && clock.status & libc::STA_UNSYNC == 0
}

/// Whether this process ignores the signal, as a process under `nohup` ignores SIGHUP, and a background job of a shell
/// script SIGINT.
pub fn ignores(signal: i32) -> bool {
    // SAFETY: a plain value of integers, for which zeros are valid.
    let mut now: libc::sigaction = unsafe { std::mem::zeroed() };
    // SAFETY: nothing is changed, and the pointer is of a value that outlives the call.
    let asked = unsafe { libc::sigaction(signal, std::ptr::null(), &raw mut now) };
    asked == 0 && now.sa_sigaction == libc::SIG_IGN
}

/// Processor time that the calling thread has used, for benchmarks.
pub fn thread_time() -> Duration {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the pointer is of a value that outlives the call. The call cannot fail: the clock is there.
    unsafe { libc::clock_gettime(libc::CLOCK_THREAD_CPUTIME_ID, &raw mut time) };
    Duration::new(time.tv_sec.cast_unsigned(), u32::try_from(time.tv_nsec).unwrap_or(0))
}

/// Processor time, user and system, of this process and of the descendants that have been waited for.
pub fn cpu_time() -> Duration {
    cpu_time_of(libc::RUSAGE_SELF) + cpu_time_of_children()
}

/// Processor time, user and system, of the descendants that have been waited for.
pub(crate) fn cpu_time_of_children() -> Duration {
    cpu_time_of(libc::RUSAGE_CHILDREN)
}

fn cpu_time_of(who: i32) -> Duration {
    // SAFETY: a plain value of integers, for which zeros are valid.
    let mut usage: libc::rusage = unsafe { std::mem::zeroed() };
    // SAFETY: the pointer is of a value that outlives the call.
    unsafe { libc::getrusage(who, &raw mut usage) };
    let duration = |time: libc::timeval| {
        Duration::from_secs(u64::try_from(time.tv_sec).unwrap_or(0))
            + Duration::from_micros(u64::try_from(time.tv_usec).unwrap_or(0))
    };
    duration(usage.ru_utime) + duration(usage.ru_stime)
}

/// The host's monotonic clock in microseconds: the same for all processes, whatever the time of day does.
pub fn monotonic_us() -> u64 {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: the pointer is of a value that outlives the call. The call cannot fail: the clock is there.
    unsafe { libc::clock_gettime(libc::CLOCK_MONOTONIC, &raw mut time) };
    time.tv_sec.cast_unsigned() * 1_000_000 + time.tv_nsec.cast_unsigned() / 1_000
}

/// Sends this process a signal, for fault experiments: SIGKILL does not return, SIGSTOP when somebody wakes it.
pub fn signal_self(signal: Signal) -> io::Result<()> {
    Ok(rustix::process::kill_process(rustix::process::getpid(), signal)?)
}

/// Ends this process when its standard input closes: the launcher holds the other end, so this is the
/// second line of defence after [`tie_to_parent`], for where that has no effect.
pub fn exit_when_stdin_closes() -> io::Result<()> {
    let watch = || {
        let mut stdin = io::stdin().lock();
        let mut byte = [0];
        loop {
            match stdin.read(&mut byte) {
                Ok(1..) => {}
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Ok(0) | Err(_) => {
                    tracing::error!("the launcher has exited: shutting down");
                    std::process::exit(ORPHANED);
                }
            }
        }
    };
    std::thread::Builder::new().name("orphan-watch".into()).spawn(watch).map(|_| ())
}

/// Raises the limit on open files as far as this user may, and gives it. Children inherit it.
pub fn raise_open_files_limit() -> io::Result<u64> {
    let limit = rustix::process::getrlimit(Resource::Nofile);
    rustix::process::setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, maximum: limit.maximum })?;
    Ok(open_files_limit())
}

/// How many files this process may have open.
pub fn open_files_limit() -> u64 {
    rustix::process::getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX)
}
