//! Free space and durability of files.

#![allow(unsafe_code, reason = "two system calls that std does not offer")]

use std::ffi::CString;
use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

/// Bytes that this user may still write to the file system of `path`.
pub fn free_bytes(path: &Path) -> io::Result<u64> {
    space(path).map(|(_, free)| free)
}

/// Total and free bytes.
pub(crate) fn space(path: &Path) -> io::Result<(u64, u64)> {
    let path = CString::new(path.as_os_str().as_bytes())?;
    // SAFETY: a plain value of integers, for which zeros are valid.
    let mut told: libc::statvfs = unsafe { std::mem::zeroed() };
    // SAFETY: both pointers are of values that outlive the call.
    if unsafe { libc::statvfs(path.as_ptr(), &raw mut told) } != 0 {
        return Err(io::Error::last_os_error());
    }
    Ok((told.f_blocks * told.f_frsize, told.f_bavail * told.f_frsize))
}

/// Makes the creation or renaming of `path` survive a power failure.
pub fn sync_parent(path: &Path) -> io::Result<()> {
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    File::open(parent.unwrap_or(Path::new(".")))?.sync_all()
}

/// Allocates the file's first `bytes` without changing its length, where the file system can.
pub(crate) fn reserve(file: &File, bytes: u64) {
    // SAFETY: the descriptor is open for the duration of the call, which takes no pointer.
    if unsafe { libc::fallocate(file.as_raw_fd(), libc::FALLOC_FL_KEEP_SIZE, 0, bytes as libc::off_t) } != 0 {
        tracing::debug!("no disk space reserved: {}", io::Error::last_os_error());
    }
}
