//! Collects the emulator's events: replies, titles, bells and clipboard writes.

use std::sync::{Arc, Mutex};

use alacritty_terminal::event::{Event, EventListener};

use crate::lock::lock;

/// What the emulator says besides its screen.
#[derive(Clone, Debug, Default)]
pub(super) struct Said(pub(super) Arc<Mutex<Vec<Event>>>);

impl EventListener for Said {
    fn send_event(&self, event: Event) {
        lock(&self.0).push(event);
    }
}
