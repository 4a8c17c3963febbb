//! Watches the user's `keys.toml`, and creates it on request.

use std::path::PathBuf;
use std::time::Duration;

use apex_sys::watch::{Depth, Watch, Watcher};
use apex_ui_model::Event;
use tokio::time::{Instant, sleep_until};

use crate::config;

pub const NAME: &str = "keys.toml";
/// The delay after a change. Many editors empty or remove a file just before they write it.
const SETTLE: Duration = Duration::from_millis(100);
/// How often the file is read if the system has no watches left.
const POLL: Duration = Duration::from_secs(2);

pub fn path() -> Option<PathBuf> {
    Some(config::directory()?.join(NAME))
}

pub(super) struct KeysFile {
    /// The contents that the model has.
    text: String,
    watcher: Watcher,
    watch: Watch,
    read_at: Option<Instant>,
}

impl KeysFile {
    /// The watch starts a little later, so that it does not delay the first frame.
    pub(super) fn new(text: String) -> Self {
        Self {
            text,
            watcher: Watcher::default(),
            watch: Watch::default(),
            read_at: Some(Instant::now() + SETTLE),
        }
    }

    /// Waits until the file has other contents, or cannot be read. Safe to cancel.
    pub(super) async fn change(&mut self) -> Event {
        loop {
            if self.read_at.is_none() {
                self.watcher.changed().await;
            }
            sleep_until(*self.read_at.get_or_insert(Instant::now() + SETTLE)).await;
            if let Some(path) = path() {
                self.watch = self.watcher.path((), &path, Depth::Entries);
            }
            self.read_at = self.watch.is_limited().then(|| Instant::now() + POLL);
            let mut errors = Vec::new();
            let text = config::read(NAME, &mut errors);
            if let Some(error) = errors.pop() {
                return Event::Failed(error);
            }
            if text != self.text {
                self.text.clone_from(&text);
                return Event::Keys(text);
            }
        }
    }
}

/// Creates the file unless it exists.
pub(super) fn create(template: &str) -> Result<(), String> {
    let Some(path) = path() else { return Ok(()) };
    apex_sys::private::create_missing(&path, template.as_bytes())
        .map_err(|error| format!("cannot create {}: {error}", path.display()))
}
