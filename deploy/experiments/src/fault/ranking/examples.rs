//! The example allocators that `lamma fault rank` compares. They are embedded in the binary, with the Python package
//! that they import, and are written into a folder to be run.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lamma_team::error::Failure;

use crate::result_log::write_file;

macro_rules! package {
    ($($file:literal),*) => { &[$(($file, include_str!(concat!("../../../data/lamma/", $file)))),*] };
}

const PACKAGE: &[(&str, &str)] = package![
    "__init__.py",
    "_allocator.py",
    "_callbacks.py",
    "_command.py",
    "_display.py",
    "_executor.py",
    "_fingerprint.py",
    "_frames.py",
    "_http.py",
    "_jobs.py",
    "_ledger.py",
    "_progress.py",
    "_relay.py",
    "_run.py",
    "_site.py",
    "_socket.py",
    "_study.py",
    "_team.py",
    "_watchdog.py",
    "_world_copies.py"
];

const EXAMPLES: [(&str, &str); 2] = [
    ("greedy", include_str!("../../../data/examples/greedy_allocator.py")),
    ("hungarian", include_str!("../../../data/examples/hungarian_allocator.py")),
];

/// Refuses a host that cannot run the examples.
pub fn check_python() -> Result<(), Failure> {
    let mut python = Command::new("python3");
    python.args(["-c", "import sys; sys.exit(sys.version_info < (3, 10))"]).stdin(Stdio::null());
    let problem = match python.output() {
        Ok(output) if output.status.success() => return Ok(()),
        Ok(_) => "is too old or does not work".to_string(),
        Err(error) => format!("cannot be started ({error})"),
    };
    Err(Failure::bad_input(format!(
        "the example allocators for a ranking require Python 3.10 or later, but `python3` {problem}: \
         install it, or add it to PATH"
    )))
}

/// Writes the Python package into a folder. Python looks beside a script first, so no other version is imported there.
pub fn write_package(folder: &Path) -> Result<(), Failure> {
    PACKAGE.iter().try_for_each(|(file, text)| write_file(folder, &format!("lamma/{file}"), text))
}

/// Writes the examples into a folder, and gives the name and the script of each.
pub fn write_examples(folder: &Path) -> Result<Vec<(&'static str, PathBuf)>, Failure> {
    write_package(folder)?;
    let write = |(name, text): &(&'static str, &str)| {
        let file = format!("{name}_allocator.py");
        write_file(folder, &file, text).map(|()| (*name, folder.join(file)))
    };
    EXAMPLES.iter().map(write).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_module_of_the_package_is_embedded() {
        let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/data/lamma")).unwrap();
        let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
        let modules = BTreeSet::from_iter(names.filter(|name| name.ends_with(".py")));
        assert_eq!(modules, PACKAGE.iter().map(|(file, _)| file.to_string()).collect());
    }
}
