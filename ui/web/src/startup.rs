//! The time before the model exists, in which the spools of earlier pages are compared with the
//! daemon's logs.

use apex_core::ids::RequestId;
use apex_core::model::entry::AttachmentKind;
use apex_core::protocol::v2::{Answer, ClientMessage, Hello, ServerMessage, SessionName, Takeover};
use apex_core::protocol::wire::WireError;
use apex_ui_model::layout::Size;
use apex_ui_model::spool::Recording;
use apex_ui_model::{Event, Model, Opening};

use crate::imports::now;
use crate::input::Start;

#[derive(Debug, Default)]
pub(crate) struct Startup {
    pub(crate) start: Start,
    pub(crate) orphans: Vec<Recording>,
    /// Input and settings for the model.
    pub(crate) events: Vec<Event>,
}

impl Startup {
    /// Returns the next query, or `None` once the model can be created.
    pub(crate) fn next_query(&self) -> Option<ClientMessage> {
        self.orphans.iter().find_map(|orphan| {
            Some(ClientMessage::Query {
                // The daemon does not answer request 0.
                request: RequestId::new(1),
                session: orphan.session().map(SessionName::Id),
                query: orphan.next_query()?,
            })
        })
    }

    /// Returns whether the message answers the last query. After an error, the text is recovered
    /// although the daemon may have it.
    pub(crate) fn receive(&mut self, message: ServerMessage) -> Result<bool, WireError> {
        let ServerMessage::Reply { answer, .. } = message else {
            return Ok(false);
        };
        let entries = match answer {
            Ok(Answer::Entries { entries, .. }) => entries,
            _ => Vec::new(),
        };
        let mut orphans = self.orphans.iter_mut();
        if let Some(orphan) = orphans.find(|orphan| orphan.next_query().is_some()) {
            orphan.forget_arrived(&entries)?;
        }
        Ok(true)
    }

    /// Returns the text of earlier pages that the daemon lacks.
    pub(crate) fn typed(&self) -> Vec<(String, String)> {
        self.orphans.iter().flat_map(Recording::typed).collect()
    }

    pub(crate) fn into_model(self) -> Model {
        apex_ui_model::pages::provide(apex_manual::PAGES);
        let mut opening = Opening::default();
        opening.typed = self.typed();
        let is_damaged = self.orphans.iter().any(Recording::is_damaged);
        let damage = "browser storage is damaged: some unconfirmed edits cannot be recovered";
        let start = self.start;
        opening.complaint = start
            .complaint
            .or_else(|| is_damaged.then(|| damage.into()));
        (opening.directory, opening.is_remote) = (start.directory, true);
        (opening.keys, opening.keys_path) = (start.keys, start.keys_path);
        (opening.key_note, opening.snippets) = (start.key_note, start.snippets);
        opening.shows_media = true;
        let hello = Hello {
            session: SessionName::Label(start.session),
            kind: AttachmentKind::Ui,
            name: start.name,
            takeover: Takeover::Transfer,
            is_follower: true,
            resume: None,
        };
        let mut model = Model::new(hello, opening, Size::default(), start.seed);
        for event in [Event::ClipboardProgram(true)]
            .into_iter()
            .chain(self.events)
        {
            model.handle(now(), event);
        }
        model
    }
}
