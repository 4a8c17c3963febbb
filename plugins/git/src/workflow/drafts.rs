//! The windows in which the user writes messages. They close without asking, so their text is also
//! stored until a commit succeeds.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::proposals::{Change, Replacement};
use apex_sdk::{
    BufferId, BufferInfo, Error, Event, Layer, Level, Mirror, Result, log, session, show_output,
    storage,
};

use super::settings::Settings;
use crate::repository::Repository;
use crate::tasks::{self, Task};

const STORE_DELAY: Duration = Duration::from_millis(500);
/// The digits of a hash in a window's name.
pub const HASH_LEN: usize = 12;

/// What a message is for. A commit is named by the start of its hash.
#[derive(Clone, PartialEq, Eq)]
pub enum Purpose {
    New,
    Amend(String),
    Reword(String),
    /// A step of a rebase, by its number and the commit at which git has stopped.
    Step(String),
}

/// A window whose name says all of this, so that a new instance can take it over.
#[derive(Clone, PartialEq, Eq)]
pub struct MessageWindow {
    pub at: Repository,
    pub purpose: Purpose,
}

impl MessageWindow {
    pub fn for_new_commit(at: &Repository) -> Self {
        Self {
            at: at.clone(),
            purpose: Purpose::New,
        }
    }

    pub fn of(buffer: &BufferInfo) -> Option<Self> {
        let (root, name) = buffer.name.rsplit_once("/+")?;
        let purpose = match name.split_once('-') {
            _ if buffer.is_file() => return None,
            None if name == "Commit" => Purpose::New,
            Some(("Amend", hash)) => Purpose::Amend(hash.into()),
            Some(("Reword", hash)) => Purpose::Reword(hash.into()),
            Some(("Message", step)) => Purpose::Step(step.into()),
            _ => return None,
        };
        let at = Repository { root: root.into() };
        Some(Self { at, purpose })
    }

    /// Returns a repository's open windows, the newest last.
    pub fn all(at: &Repository) -> Vec<(Self, BufferInfo)> {
        let buffers = session::buffers().into_iter();
        let windows = buffers.filter_map(|buffer| Some((Self::of(&buffer)?, buffer)));
        windows.filter(|(window, _)| window.at == *at).collect()
    }

    pub fn buffer(&self) -> Option<BufferInfo> {
        let name = self.name();
        session::buffers().into_iter().find(|it| it.name == name)
    }

    /// Opens the window with a text, and gives it the keyboard.
    pub async fn show(&self, text: String, settings: &Settings) -> Result {
        self.bind_keys(true);
        let end = text.lines().next().map_or(0, |it| it.chars().count());
        let mut address = format!("#{end}");
        match self.buffer() {
            Some(open) if open.text()? == text => address.clear(),
            // Unlike new output, a replacement keeps what the user is typing there.
            Some(open) => {
                let replacement = Replacement {
                    buffer: open.id,
                    base: open.version,
                    text,
                };
                tasks::propose(&[Change::Replace(replacement)]).await?;
            }
            None => drop(tasks::decided(show_output(&self.name(), text)?).await?),
        }
        let Some(buffer) = self.buffer() else {
            return Ok(());
        };
        // The hint invites typing, so it appears only when the keys go to the message.
        tasks::propose(&[Change::Show((buffer.id, address))]).await?;

        let mut hint = String::from(match self.purpose {
            Purpose::New => "Ctrl-S commits",
            Purpose::Amend(_) => "Ctrl-S amends",
            Purpose::Reword(_) => "Ctrl-S rewords",
            Purpose::Step(_) => "Ctrl-S commits and continues",
        });
        if settings.cleanup() == Some("strip") {
            hint += ", without comments";
        }
        let mut layer = Layer::default();
        layer.end_of_line((0..0).into(), "ui.virtual", hint);
        layer.show(buffer.id, buffer.version, "hint")
    }

    pub const fn is_for_step(&self) -> bool {
        matches!(self.purpose, Purpose::Step(_))
    }

    /// Returns whether the draft was stored or removed.
    pub fn store(&self, draft: Option<&str>) -> bool {
        store(&self.at, &self.storage_key(), draft)
    }

    fn name(&self) -> String {
        let root = &self.at.root;
        match &self.purpose {
            Purpose::New => format!("{root}/+Commit"),
            Purpose::Amend(hash) => format!("{root}/+Amend-{hash}"),
            Purpose::Reword(hash) => format!("{root}/+Reword-{hash}"),
            Purpose::Step(step) => format!("{root}/+Message-{step}"),
        }
    }

    pub fn storage_key(&self) -> String {
        match &self.purpose {
            Purpose::New => "message".into(),
            Purpose::Amend(hash) | Purpose::Reword(hash) => format!("message {hash}"),
            Purpose::Step(step) => format!("message {step}"),
        }
    }

    /// `Commit` works without its keys, so a failure is only logged.
    fn bind_keys(&self, is_open: bool) {
        let keys = ["Ctrl-S", "Ctrl-Enter"].map(|key| Binding::to_command(key, "Commit"));
        let keys = if is_open { &keys[..] } else { &[] };
        if let Err(error) = keymaps::bind(&Scope::Output(self.name()), keys) {
            log(Level::Warning, &error.message);
        }
    }
}

#[derive(Default)]
pub struct Drafts {
    drafts: BTreeMap<BufferId, Draft>,
    delay: Task<()>,
}

struct Draft {
    window: MessageWindow,
    /// A buffer cannot be read if it was closed right after its last edit.
    mirror: Mirror,
    is_stored: bool,
}

impl Drafts {
    /// Starts to follow a buffer, if it is a message.
    pub fn adopt(&mut self, id: BufferId) {
        if let Ok(buffer) = session::buffer(id)
            && let Some(window) = MessageWindow::of(&buffer)
            && let Ok(mirror) = Mirror::load(&buffer)
        {
            window.bind_keys(true);
            let draft = Draft {
                window,
                mirror,
                is_stored: buffer.length == 0,
            };
            self.drafts.insert(id, draft);
        }
    }

    pub fn contains(&self, id: BufferId) -> bool {
        self.drafts.contains_key(&id)
    }

    pub fn handle(&mut self, event: &Rc<Event>) {
        match &**event {
            Event::Reset(id) => self.adopt(*id),
            Event::Edited(edit) => {
                let applied = self.drafts.get_mut(&edit.buffer).map(|draft| {
                    draft.is_stored = false;
                    draft.mirror.apply(edit)
                });
                if applied != Some(Ok(())) {
                    self.adopt(edit.buffer);
                }
                if self.drafts.contains_key(&edit.buffer) && !self.delay.is_running() {
                    self.delay.start(tasks::sleep(STORE_DELAY));
                }
            }
            Event::Closed(id) => {
                self.store_all();
                let closed = self.drafts.extract_if(id..=id, |_, it| it.is_stored);
                closed.for_each(|(_, draft)| draft.window.bind_keys(false));
            }
            _ => {}
        }
        if self.delay.handle(event).is_some() {
            self.store_all();
        }
    }

    /// Returns the unfinished message from the window, or else from an earlier one.
    pub fn text(&self, window: &MessageWindow) -> Option<String> {
        let shown = window.buffer().and_then(|it| it.text().ok());
        let known = self.drafts.values().rfind(|it| it.window == *window);
        let draft = shown.or_else(|| known.map(|it| it.mirror.text().to_string()));
        let draft = draft.or_else(|| load(&window.at, &window.storage_key()));
        draft.filter(|it| !it.trim().is_empty())
    }

    /// Forgets a message that has been committed.
    pub fn forget(&mut self, window: &MessageWindow) {
        self.drafts.retain(|_, it| it.window != *window);
        window.store(None);
        window.bind_keys(false);
    }

    fn store_all(&mut self) {
        for draft in self.drafts.values_mut().filter(|it| !it.is_stored) {
            draft.is_stored = draft.window.store(Some(&draft.mirror.text().to_string()));
        }
    }
}

pub fn load(at: &Repository, key: &str) -> Option<String> {
    String::from_utf8(storage::load(Some(&at.root), key).ok()??).ok()
}

/// Returns whether the text was stored or removed.
pub fn store(at: &Repository, key: &str, text: Option<&str>) -> bool {
    let result = storage::store(Some(&at.root), key, text.map(str::as_bytes));
    let failed = |error: &Error| log(Level::Warning, &error.message);
    result.inspect_err(failed).is_ok()
}
