//! iceoryx2's static storage, without a file descriptor.
//!
//! Each service and each port has a small file that is written once. iceoryx2 keeps it open, which is a quarter of the
//! open files of a process that speaks with all robots. This storage has iceoryx2 write and read the file, and closes it.
#![expect(unsafe_code, reason = "iceoryx2's traits have unsafe methods")]

use std::ptr::NonNull;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use iceoryx2::prelude::{FileName, Path};
use iceoryx2_bb_elementary_traits::testing::abandonable::Abandonable;
use iceoryx2_cal::named_concept::{
    NamedConcept, NamedConceptBuilder, NamedConceptDoesExistError, NamedConceptListError, NamedConceptMgmt,
    NamedConceptPathHintRemoveError, NamedConceptRemoveError,
};
use iceoryx2_cal::static_storage::file::{self, Configuration};
use iceoryx2_cal::static_storage::{
    StaticStorage, StaticStorageBuilder, StaticStorageCreateError, StaticStorageLocked,
    StaticStorageOpenError, StaticStorageReadError, StaticStorageUnlockError, StaticStorageView,
};

pub(super) struct ClosedFile {
    name: FileName,
    config: Configuration,
    /// Whether the file is removed when this is dropped.
    is_owned: AtomicBool,
    contents: Vec<u8>,
}

/// Short, since iceoryx2 formats its services for each port that it opens, in case there is an error.
impl std::fmt::Debug for ClosedFile {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ClosedFile")
    }
}

#[derive(Debug)]
pub(super) struct Builder {
    name: FileName,
    config: Configuration,
    is_owned: bool,
}

/// A file that exists, and that nobody can read yet.
#[derive(Debug)]
pub(super) struct Locked {
    file: file::Locked,
    builder: Builder,
}

impl Builder {
    fn of_open_file(&self) -> file::Builder {
        file::Builder::new(&self.name).config(&self.config)
    }

    fn closed(self, contents: Vec<u8>) -> ClosedFile {
        ClosedFile { name: self.name, config: self.config, is_owned: self.is_owned.into(), contents }
    }
}

impl NamedConceptBuilder<ClosedFile> for Builder {
    fn new(name: &FileName) -> Self {
        Builder { name: *name, config: Configuration::default(), is_owned: true }
    }

    fn config(self, config: &Configuration) -> Self {
        Builder { config: config.clone(), ..self }
    }
}

impl StaticStorageBuilder<ClosedFile> for Builder {
    fn has_ownership(self, is_owned: bool) -> Self {
        Builder { is_owned, ..self }
    }

    fn create_locked(self) -> Result<Locked, StaticStorageCreateError> {
        let file = self.of_open_file().has_ownership(self.is_owned).create_locked()?;
        Ok(Locked { file, builder: self })
    }

    fn open(self, timeout: Duration) -> Result<ClosedFile, StaticStorageOpenError> {
        let file = self.of_open_file().has_ownership(false).open(timeout)?;
        let mut contents = vec![0; file.len() as usize];
        file.read(&mut contents).map_err(|_| StaticStorageOpenError::Read)?;
        Ok(self.closed(contents))
    }
}

impl StaticStorageLocked<ClosedFile> for Locked {
    fn unlock(self, contents: &[u8]) -> Result<ClosedFile, StaticStorageUnlockError> {
        self.file.unlock(contents)?.release_ownership();
        Ok(self.builder.closed(contents.to_vec()))
    }
}

impl NamedConcept for Locked {
    fn name(&self) -> &FileName {
        &self.builder.name
    }
}

impl Abandonable for Locked {
    unsafe fn abandon_in_place(mut this: NonNull<Self>) {
        // SAFETY: the caller gives up a valid value, and with it its field.
        unsafe { file::Locked::abandon_in_place(NonNull::from(&mut this.as_mut().file)) }
    }
}

impl Abandonable for ClosedFile {
    /// Nothing is open that the death of a process would close.
    unsafe fn abandon_in_place(_: NonNull<Self>) {}
}

impl Drop for ClosedFile {
    fn drop(&mut self) {
        if *self.is_owned.get_mut() {
            // SAFETY: the owner may remove the file, as iceoryx2's own storage does. The end of the run sweeps what stays.
            let _ = unsafe { ClosedFile::remove_cfg(&self.name, &self.config) };
        }
    }
}

impl NamedConcept for ClosedFile {
    fn name(&self) -> &FileName {
        &self.name
    }
}

impl NamedConceptMgmt for ClosedFile {
    type Configuration = Configuration;

    unsafe fn remove_cfg(name: &FileName, config: &Configuration) -> Result<bool, NamedConceptRemoveError> {
        // SAFETY: the caller's obligations are the same.
        unsafe { file::Storage::remove_cfg(name, config) }
    }

    fn does_exist_cfg(name: &FileName, config: &Configuration) -> Result<bool, NamedConceptDoesExistError> {
        file::Storage::does_exist_cfg(name, config)
    }

    fn list_cfg(config: &Configuration) -> Result<Vec<FileName>, NamedConceptListError> {
        file::Storage::list_cfg(config)
    }

    fn remove_path_hint(path: &Path) -> Result<(), NamedConceptPathHintRemoveError> {
        file::Storage::remove_path_hint(path)
    }
}

impl StaticStorageView for ClosedFile {
    fn len(&self) -> u64 {
        self.contents.len() as u64
    }

    fn is_empty(&self) -> bool {
        self.contents.is_empty()
    }

    fn read(&self, buffer: &mut [u8]) -> Result<(), StaticStorageReadError> {
        let part = buffer.get_mut(..self.contents.len()).ok_or(StaticStorageReadError::BufferTooSmall)?;
        part.copy_from_slice(&self.contents);
        Ok(())
    }
}

impl StaticStorage for ClosedFile {
    type Builder = Builder;
    type Locked = Locked;
    type View = Self;

    fn view(&self) -> &Self {
        self
    }

    fn release_ownership(&self) {
        self.is_owned.store(false, Ordering::Relaxed);
    }

    fn acquire_ownership(&self) {
        self.is_owned.store(true, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use iceoryx2::prelude::SemanticString;
    use iceoryx2_cal::named_concept::NamedConceptConfiguration;

    use super::*;

    #[test]
    fn a_file_is_read_back_and_removed_by_its_owner_only() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = Path::new(folder.path().as_os_str().as_encoded_bytes()).expect("a path");
        let (name, config) =
            (FileName::new(b"x").expect("a name"), Configuration::default().path_hint(&path));
        let builder = || Builder::new(&name).config(&config);
        let owner = builder().create(b"text").expect("a new file");
        let reader = builder().has_ownership(false).open(Duration::ZERO).expect("the file");
        assert_eq!(reader.contents, b"text");
        assert_eq!(reader.read(&mut [0; 3]), Err(StaticStorageReadError::BufferTooSmall));
        drop(reader);
        assert_eq!(ClosedFile::does_exist_cfg(&name, &config), Ok(true));
        drop(owner);
        assert_eq!(ClosedFile::does_exist_cfg(&name, &config), Ok(false));
    }
}
