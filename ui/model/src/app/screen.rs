//! Builds what the user sees: frames, the rows around the windows, and the theme.

pub(super) mod advice;
pub(super) mod file_row;
pub(super) mod hints;
pub(super) mod hotspots;
pub(super) mod links;
pub(super) mod notices;
pub(super) mod regions;
pub(super) mod render;
pub(super) mod sheet;
pub(super) mod status;
pub(super) mod status_row;
pub(super) mod themes;
