//! The record of a clean stop, which distinguishes a truncated journal from a torn tail.
//!
//! The marker is an empty file named `SEGMENT-ITEM.stopped`. It has no contents that could be torn,
//! and readers that do not know it ignore it.

use alloc::string::String;

use super::folder::Folder;
use crate::ids::Place;

const SUFFIX: &str = ".stopped";

/// States that a segment was synced up to an item and then closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StopMarker {
    pub(super) segment: u64,
    pub(super) last: Place,
}

impl StopMarker {
    /// Parses a file name.
    pub(super) fn parse(name: &str) -> Option<Self> {
        let (segment, last) = name.strip_suffix(SUFFIX)?.split_once('-')?;
        Some(Self {
            segment: segment.parse().ok()?,
            last: Place::new(last.parse().ok()?),
        })
    }

    /// Writes this marker, then removes those of earlier stops.
    pub(super) fn write<F: Folder>(self, folder: &mut F) -> Result<(), F::Error> {
        folder.create(&self.file_name())?;
        folder.sync_names()?;
        for name in folder.names()? {
            if Self::parse(&name).is_some_and(|other| other != self) {
                folder.remove(&name)?;
            }
        }
        Ok(())
    }

    fn file_name(self) -> String {
        alloc::format!("{:012}-{}{SUFFIX}", self.segment, self.last.raw())
    }
}
