//! The files of a project, as the host shows them.

use std::path::Path;

use apex_sdk::{ErrorKind, files};

use crate::root::Files;

pub struct Disk;

impl Files for Disk {
    fn exists(&self, path: &Path) -> bool {
        matches!(files::kind(&path.to_string_lossy()), Ok(1..))
    }

    fn leads_outside(&self, path: &Path) -> bool {
        let kind = files::kind(&path.to_string_lossy());
        kind.is_err_and(|error| error.kind() == ErrorKind::NotGranted)
            && path.parent().is_some_and(|parent| self.exists(parent))
    }

    fn read(&self, path: &Path) -> Option<String> {
        files::read(path.to_str()?).ok()
    }
}
