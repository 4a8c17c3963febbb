//! The module's messages to the page.

use apex_ui_model::browser::BrowserEffect;
use serde::Serialize;

use crate::frame::Frame;
use crate::media::{MediaChange, Place};

/// Something that the page must do.
#[derive(Debug, Serialize)]
#[serde(
    tag = "type",
    rename_all = "camelCase",
    rename_all_fields = "camelCase"
)]
pub(crate) enum Output {
    Frame(Frame),
    /// The places of the media in the next frame.
    Embeds {
        embeds: Vec<Place>,
    },
    Media(MediaChange),
    Browser {
        effect: BrowserEffect,
    },
    Ring,
    Title {
        title: Option<String>,
    },
    TrackMotion {
        is_wanted: bool,
    },
    Send {
        #[serde(skip)]
        bytes: Vec<u8>,
    },
    /// Close the connection if there is one, and make another.
    Reconnect {
        delay_ms: u64,
        may_start: bool,
    },
    AppendSpool {
        #[serde(skip)]
        bytes: Vec<u8>,
    },
    ClearSpool,
    /// Lock these spools, and answer with `Claimed`.
    ClaimOrphans {
        paths: Vec<String>,
    },
    RemoveOrphans,
    /// Offer the attached text of a spool as a download, because this server lacks its session.
    ForeignSpool {
        path: String,
        #[serde(skip)]
        bytes: Vec<u8>,
    },
    Copy {
        text: String,
    },
    AskClipboard,
    /// The input of this paste event has had its turn, so later reads must not use its text.
    PasteEventOver {
        serial: u32,
    },
    OpenUrl {
        url: String,
    },
    /// The next output may take arbitrarily long.
    JobStarts,
    /// Offer the attached bytes as a download, because no session holds them.
    Rescue {
        name: String,
        #[serde(skip)]
        bytes: Vec<u8>,
    },
    /// There is nothing more to do until the next input.
    Wait {
        delay_ms: Option<u64>,
        has_idle_work: bool,
        /// Whether the UI is connected and the daemon has confirmed everything.
        is_settled: bool,
        /// Whether closing the page could lose edits or a save.
        is_at_risk: bool,
    },
    /// The UI has exited.
    Ended {
        message: String,
        is_error: bool,
        next_session: Option<String>,
    },
}

impl Output {
    pub(crate) const IDLE: Self = Self::Wait {
        delay_ms: None,
        has_idle_work: false,
        is_settled: false,
        is_at_risk: false,
    };

    /// Returns the bytes that follow the JSON.
    pub(crate) fn bytes(&self) -> &[u8] {
        match self {
            Self::Send { bytes }
            | Self::AppendSpool { bytes }
            | Self::ForeignSpool { bytes, .. }
            | Self::Rescue { bytes, .. } => bytes,
            Self::Media(media) => &media.bytes,
            _ => &[],
        }
    }
}
