//! Holds back a test's keys until the UIs know what its peers and commands have seen.
//!
//! The daemon relays a hash query behind all that it has sent to a UI, so the answer proves that
//! the UI has caught up. The query changes neither the session nor the screen.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::SessionName;
use apex_core::protocol::request::{DaemonRequest, Inspection, Request};
use apex_core::protocol::typed::Typed;

use super::observations;
use super::peer::{PEER_NAME, Raw};

/// How long to wait for a daemon or a UI, which the test may have stalled on purpose.
const WAIT: Duration = Duration::from_secs(2);

pub(super) struct Barrier {
    socket: PathBuf,
    observation_count: u64,
}

impl Barrier {
    pub(super) fn new(socket: PathBuf) -> Self {
        Self {
            socket,
            observation_count: observations::count(),
        }
    }

    /// Returns at once unless the test has seen something new, so a burst of keys stays a burst.
    pub(super) fn pass(&mut self) {
        if self.observation_count != observations::count() {
            self.observation_count = observations::count();
            // Tests also type while the daemon is gone.
            query_uis(&self.socket).ok();
        }
    }
}

fn query_uis(socket: &Path) -> io::Result<()> {
    let mut raw = Raw::open(socket, WAIT)?;
    raw.introduce();
    let Typed { request, codec } = DaemonRequest::list_sessions();
    let Some(Ok(sessions)) = raw.query(request)?.map(|it| codec.decode(&it)) else {
        return Ok(());
    };
    for session in sessions {
        for (id, kind, name, _) in session.attachments {
            // A peer answers only while its test is waiting for it.
            if kind == AttachmentKind::Ui && name != PEER_NAME {
                raw.query(Request::Inspect(
                    Some(SessionName::Id(session.id)),
                    Inspection::Hashes(id),
                ))?;
            }
        }
    }
    Ok(())
}
