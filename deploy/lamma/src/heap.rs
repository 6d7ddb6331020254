//! The memory allocator: mimalloc in the coordinator, the simulator, the testbed, workers and their launcher, reports and
//! exports, and the system's in every other process.
//!
//! mimalloc saves a busy team CPU time, but each process that uses it holds more memory, and a team may have thousands
//! of robots' processes. A block must go back to the allocator that it came from, so the choice is made before the
//! first one, and without allocating.
#![expect(unsafe_code, reason = "an allocator has no safe interface")]

use std::alloc::{GlobalAlloc, Layout, System};
use std::ffi::c_long;
use std::sync::OnceLock;

use mimalloc::sys::{mi_option_allow_thp, mi_option_arena_reserve};
use mimalloc::{Arena, MiMalloc, ReserveOptions};
use rustix::fs::{Mode, OFlags};

/// The address space that mimalloc takes at first. Its default of 1 GiB would crowd out shared memory under `ulimit -v`.
const RESERVE_KIB: c_long = 128 << 10;

/// Room for the program's path and the arguments that decide.
const COMMAND_LINE_BYTES: usize = 4200;

/// The global allocator of the programs.
pub struct Heap;

#[inline]
fn uses_mimalloc() -> bool {
    static CHOICE: OnceLock<bool> = OnceLock::new();
    *CHOICE.get_or_init(choose_mimalloc)
}

#[cold]
fn choose_mimalloc() -> bool {
    let mut line = [0_u8; COMMAND_LINE_BYTES];
    let file = rustix::fs::open(c"/proc/self/cmdline", OFlags::RDONLY | OFlags::CLOEXEC, Mode::empty());
    let length = file.and_then(|file| rustix::io::read(&file, &mut line[..])).unwrap_or(0);
    let is_chosen = is_busy_process(&line[..length]);
    if is_chosen {
        mimalloc::option_set(mi_option_arena_reserve, RESERVE_KIB);
        avoid_huge_pages();
    }
    is_chosen
}

/// Huge pages would cost a small team megabytes. Once mimalloc has started, its option only keeps it from asking for
/// them, and a host may grant them unasked. So the first arena, which is all that a small team uses, declines them. The
/// crate's feature would do that for the whole process, and executors would inherit it.
fn avoid_huge_pages() {
    mimalloc::option_set(mi_option_allow_thp, 0);
    let Some(arena) = Arena::reserve_from_os(RESERVE_KIB as usize * 1024, ReserveOptions::default()) else {
        return;
    };
    let area = arena.area();
    // SAFETY: the area stays mapped, and the advice changes none of its content. Without huge pages, the kernel refuses it.
    unsafe { libc::madvise(area.as_ptr().cast(), area.len(), libc::MADV_NOHUGEPAGE) };
}

/// Each argument of `command_line` ends with a zero byte.
fn is_busy_process(command_line: &[u8]) -> bool {
    let mut arguments = command_line.split(|byte| *byte == 0).skip(1);
    match arguments.next().unwrap_or_default() {
        b"coordinator" | b"simulator" => true,
        // They read a whole event log, in many small blocks.
        b"report" | b"export" => true,
        // The testbed runs both in this process.
        b"fault" => arguments.next() == Some(b"sim"),
        // The transport benchmark, whose role follows `--role`.
        b"rally" => matches!(arguments.nth(1), Some(b"coordinator" | b"simulator")),
        // The third part of the scope says how many robots share a process.
        b"robot" => {
            let scope = arguments.skip_while(|argument| *argument != b"--scope").nth(1);
            scope
                .and_then(|scope| scope.split(|byte| *byte == b':').nth(2))
                .is_some_and(|robots| robots != b"1")
        }
        b"run" | b"up" => arguments.any(|argument| argument.starts_with(b"--workers")),
        _ => false,
    }
}

// SAFETY: each call is passed on unchanged, and all calls of a process go to the same allocator.
unsafe impl GlobalAlloc for Heap {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        unsafe { if uses_mimalloc() { MiMalloc.alloc(layout) } else { System.alloc(layout) } }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        unsafe { if uses_mimalloc() { MiMalloc.alloc_zeroed(layout) } else { System.alloc_zeroed(layout) } }
    }

    #[inline]
    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        unsafe {
            if uses_mimalloc() {
                MiMalloc.realloc(block, layout, size)
            } else {
                System.realloc(block, layout, size)
            }
        }
    }

    #[inline]
    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        unsafe {
            if uses_mimalloc() { MiMalloc.dealloc(block, layout) } else { System.dealloc(block, layout) }
        }
    }
}

#[test]
fn only_the_command_and_the_use_of_workers_decide() {
    assert!(is_busy_process(b"/usr/bin/lamma\0simulator\0--run-dir\0run\0"));
    assert!(is_busy_process(b"lamma\0coordinator\0"));
    assert!(!is_busy_process(b"lamma\0robot\0--run-dir\0simulator\0"));
    assert!(is_busy_process(b"lamma\0fault\0sim\0"));
    assert!(!is_busy_process(b"lamma\0fault\0run\0"));
    assert!(is_busy_process(b"lamma\0rally\0--role\0simulator\0"));
    assert!(!is_busy_process(b"lamma\0rally\0--role\0robots\0"));
    assert!(is_busy_process(b"lamma\0robot\0--scope\0tag:900:450:root\0"));
    assert!(!is_busy_process(b"lamma\0robot\0--scope\0tag:900:1:root\0"));
    assert!(is_busy_process(b"lamma\0run\0--workers=2\0") && !is_busy_process(b"lamma\0run\0--world=w\0"));
    assert!(!is_busy_process(b""));
}
