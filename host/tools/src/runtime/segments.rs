//! An instance's texts in the top row.

use std::collections::BTreeMap;

use apex_daemon::channels::tool_channel::Channel;
use apex_replica::ids::AttachmentId;
use apex_replica::protocol::channel::{StatusSegment, ToUi};

use super::bindings::{Result, check_limit};

const SEGMENT_COUNT_MAX: usize = 64;

#[derive(Debug, Default)]
pub(super) struct Segments {
    by_directory: BTreeMap<String, StatusSegment>,
    has_changed: bool,
}

impl Segments {
    /// Adds or replaces a segment, or removes it if its text is empty.
    pub(super) fn set(&mut self, segment: StatusSegment) -> Result {
        let old = self.by_directory.remove(&segment.directory);
        if segment.text.is_empty() {
            self.has_changed |= old.is_some();
            return Ok(());
        }
        check_limit(self.by_directory.len() + 1, SEGMENT_COUNT_MAX, "segments")?;
        self.has_changed |= old.as_ref() != Some(&segment);
        self.by_directory.insert(segment.directory.clone(), segment);
        Ok(())
    }

    pub(super) fn flush(&mut self, channel: &Channel, tool: AttachmentId) {
        if std::mem::take(&mut self.has_changed) {
            let all = self.by_directory.values().cloned().collect();
            channel.publish(tool, "segments", &ToUi::Segments(tool, all));
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.by_directory.is_empty()
    }
}
