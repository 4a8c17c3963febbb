//! Builds what the user sees: frames, the top row and the theme.

pub(super) mod file_row;
pub(super) mod hotspots;
pub(super) mod notices;
pub(super) mod regions;
pub(super) mod render;
pub(super) mod status;
pub(super) mod themes;
