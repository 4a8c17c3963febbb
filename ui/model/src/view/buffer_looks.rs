//! Remembers what the settings say about the look of each buffer.
//!
//! Finding that out detects the buffer's language and searches the settings of every installed
//! package. One key asks for it dozens of times, while the layout and the frame are made.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_replica::ids::{BufferId, Seq, Shard, Version};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::state::State;
use apex_replica::settings::{BufferSettings, indent};

use super::preferences::{Preferences, is_code};

#[derive(Clone, Copy, Debug)]
pub(super) struct BufferLook {
    /// Its preferences, if its language or its project may have other ones than the session.
    pub(super) preferences: Option<Preferences>,
    pub(super) is_code: bool,
    /// The cells between its tab stops.
    pub(super) tab: u16,
}

impl BufferLook {
    fn new(state: &State, buffer: &Buffer) -> Self {
        let settings = BufferSettings::new(state, buffer);
        let own_preferences = || Preferences::of(state, Some(&settings));
        Self {
            preferences: settings.has_overrides().then(own_preferences),
            is_code: is_code(&settings),
            tab: indent::tab_stop(&settings).clamp(1, 64),
        }
    }
}

/// Changes whenever a buffer's name, settings or text do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Revision {
    entry: Option<Seq>,
    /// A draft changes this without an entry.
    version: Version,
    is_placeholder: bool,
}

impl Revision {
    fn of(state: &State, id: BufferId, buffer: &Buffer) -> Self {
        let shard = state.shard_of(id);
        Self {
            entry: state.applied(shard),
            version: buffer.version(),
            is_placeholder: state.is_placeholder(shard),
        }
    }
}

#[derive(Debug, Default)]
struct Known {
    /// The metalog's last entry. The metalog has the settings, and records the closing of buffers.
    meta: Option<Seq>,
    looks: BTreeMap<BufferId, (Revision, BufferLook)>,
}

/// The looks that have been asked for. Clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct BufferLooks(Rc<RefCell<Known>>);

impl BufferLooks {
    pub(super) fn get(&self, state: &State, id: BufferId, buffer: &Buffer) -> BufferLook {
        let mut known = self.0.borrow_mut();
        let meta = state.applied(Shard::Meta);
        if known.meta != meta {
            known.meta = meta;
            known.looks.clear();
        }

        let revision = Revision::of(state, id, buffer);
        if let Some((known_revision, look)) = known.looks.get(&id)
            && *known_revision == revision
        {
            return *look;
        }

        let look = BufferLook::new(state, buffer);
        known.looks.insert(id, (revision, look));
        look
    }

    pub(crate) fn clear(&self) {
        self.0.borrow_mut().looks.clear();
    }
}

/// The contents of a cache change no answer, so they do not count.
impl PartialEq for BufferLooks {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for BufferLooks {}
