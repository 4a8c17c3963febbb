//! The released `diary` module.

pub use crate::logging::{FILE_LEN_MAX, Logger as Diary};

impl crate::config::Paths {
    #[doc(hidden)]
    #[must_use]
    pub fn diary(&self) -> std::path::PathBuf {
        self.log()
    }
}
