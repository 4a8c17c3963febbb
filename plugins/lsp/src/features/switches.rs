//! The settings that turn features on and off for a buffer.

use std::collections::BTreeMap;

use apex_sdk::{BufferId, Event, session};

#[derive(Clone, Copy, Default)]
pub struct Switches {
    pub has_hints: bool,
    pub has_highlights: bool,
    pub has_lenses: bool,
}

/// Remembers each buffer's switches, since reading its settings touches the disk.
#[derive(Default)]
pub struct Switchboard {
    /// With whether they are still current.
    known: BTreeMap<BufferId, (Switches, bool)>,
    /// The choice of `InlayHints`. It applies to all files, until their setting changes.
    pub shows_hints: Option<bool>,
}

impl Switchboard {
    pub fn event(&mut self, event: &Event) {
        let buffer = match event {
            Event::Closed(buffer) => return self.known.retain(|known, _| known != buffer),
            Event::BufferSetting(buffer) | Event::Reset(buffer) => buffer,
            Event::Named(named) => &named.buffer,
            _ => return,
        };
        if let Some((_, is_current)) = self.known.get_mut(buffer) {
            *is_current = false;
        }
    }

    pub fn of(&mut self, buffer: BufferId) -> Switches {
        let mut switches = match self.known.get(&buffer).copied() {
            Some((known, true)) => known,
            old => {
                let new = read(buffer);
                if old.is_some_and(|(old, _)| old.has_hints != new.has_hints) {
                    self.shows_hints = None;
                }
                self.known.insert(buffer, (new, true));
                new
            }
        };
        switches.has_hints = self.shows_hints.unwrap_or(switches.has_hints);
        switches
    }
}

fn read(buffer: BufferId) -> Switches {
    let settings = session::buffer(buffer).and_then(|buffer| buffer.settings());
    let settings = settings.unwrap_or_default();
    let is_on = |key| settings.get(key).is_some_and(|value| value != "off");
    Switches {
        has_hints: is_on("inlay-hints"),
        has_highlights: is_on("highlight-symbol"),
        has_lenses: is_on("code-lenses"),
    }
}
