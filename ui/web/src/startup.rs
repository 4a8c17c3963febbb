//! The time before the model exists, in which the spools of earlier pages are compared with the
//! daemon's logs.
//!
//! One address can lead to different servers, and one label to different sessions. A spool is
//! therefore used only if it has the id of the session to which the page attaches.

use std::collections::{BTreeMap, VecDeque};

use apex_replica::ids::RequestId;
use apex_replica::model::entry::AttachmentKind;
use apex_replica::protocol::request::{DaemonRequest, Inspection, Request, TypedDaemonRequest};
use apex_replica::protocol::wire::WireError;
use apex_replica::protocol::{
    Answer, ClientMessage, Entries, Hello, ServerMessage, SessionInfo, SessionName, Takeover,
};
use apex_ui_model::layout::Size;
use apex_ui_model::progress::{Progress, Stage};
use apex_ui_model::shutdown::Switch;
use apex_ui_model::spool::Recording;
use apex_ui_model::{Event, Model, Opening};

use crate::imports::{self, now};
use crate::input::Start;
use crate::output::Output;

/// The id of every query, since only one is under way at a time.
const QUERY: RequestId = RequestId::new(1);

#[derive(Debug, Default)]
pub(crate) struct Startup {
    pub(crate) start: Start,
    /// Whether the page has sent that. After a switch it first makes a new connection.
    pub(crate) has_start: bool,
    /// The spools that no page owns, by path, until this page has claimed its share.
    pub(crate) found: BTreeMap<String, Recording>,
    /// The spools that this page has claimed.
    orphans: Vec<Recording>,
    /// The user's choice of this session in another.
    pub(crate) switch: Option<Switch>,
    /// Input and settings for the model.
    pub(crate) events: Vec<Event>,
}

impl Startup {
    /// Returns the next query, or `None` once the model can be created.
    pub(crate) fn next_query(&self) -> Option<ClientMessage> {
        if !self.found.is_empty() {
            return Some(ClientMessage::request(QUERY, DaemonRequest::ListSessions));
        }
        self.orphans.iter().find_map(|orphan| {
            let (shard, from) = orphan.next_unchecked()?;
            let session = orphan.session().map(SessionName::Id);
            let request = Request::Inspect(session, Inspection::Entries(shard, from));
            Some(ClientMessage::request(QUERY, request))
        })
    }

    /// Returns whether the next query is due. After an error, a claimed spool's text is recovered
    /// although the daemon may have it.
    pub(crate) fn receive(
        &mut self,
        message: ServerMessage,
        outputs: &mut VecDeque<Output>,
    ) -> Result<bool, WireError> {
        let ServerMessage::Reply { answer, .. } = message else {
            return Ok(false);
        };
        if !self.found.is_empty() {
            let sessions = answer.and_then(|it| TypedDaemonRequest::list_sessions().decode(&it));
            self.sift(&sessions.unwrap_or_default(), outputs);
            return Ok(false);
        }
        let entries = match answer {
            Ok(Answer::Entries(Entries { entries, .. })) => entries,
            _ => Vec::new(),
        };
        let mut orphans = self.orphans.iter_mut();
        if let Some(orphan) = orphans.find(|orphan| orphan.next_unchecked().is_some()) {
            orphan.forget_arrived(&entries)?;
        }
        Ok(true)
    }

    /// Asks the page to claim the spools of its session, and tells the user about the others.
    fn sift(&mut self, sessions: &[SessionInfo], outputs: &mut VecDeque<Output>) {
        let mut paths = Vec::new();
        for (path, spool) in &self.found {
            let session = sessions.iter().find(|it| Some(it.id) == spool.session());
            match session.map(|it| &it.label) {
                Some(label) if *label == self.start.session => paths.push(path.clone()),
                Some(label) => {
                    let hint =
                        format!("this browser has edits of another session; run Sessions {label}");
                    self.start.complaint.get_or_insert(hint);
                }
                // Nothing in it can be read, so it is claimed only to be removed.
                None if spool.session().is_none() => paths.push(path.clone()),
                None => outputs.extend(offer(path, spool)),
            }
        }
        outputs.push_back(Output::ClaimOrphans { paths });
    }

    /// Keeps the spools that the page has locked, and forgets the others.
    pub(crate) fn adopt(&mut self, paths: &[String]) {
        let mut found = std::mem::take(&mut self.found);
        self.orphans
            .extend(paths.iter().filter_map(|path| found.remove(path)));
    }

    /// Returns whether the spools of earlier pages have edits that the daemon may lack.
    pub(crate) fn has_edits(&self) -> bool {
        !self.orphans.iter().all(Recording::is_empty)
    }

    pub(crate) fn into_model(self) -> Model {
        apex_ui_model::pages::provide(apex_manual::PAGES);
        let mut opening = Opening::default();
        opening.switch = self.switch;
        for orphan in &self.orphans {
            opening.inherit(orphan);
        }
        let is_damaged = self.orphans.iter().any(Recording::is_damaged);
        let damage = "browser storage is damaged: some unconfirmed edits cannot be recovered";
        let start = self.start;
        opening.complaint = start
            .complaint
            .or_else(|| is_damaged.then(|| damage.into()));
        (opening.directory, opening.is_remote) = (start.directory, true);
        (opening.keys, opening.keys_path) = (start.keys, start.keys_path);
        (opening.key_note, opening.snippets) = (start.key_note, start.snippets);
        (opening.shows_media, opening.has_controls) = (true, true);
        let owner = self.orphans.iter().find_map(Recording::session);
        let hello = Hello {
            session: owner.map_or(SessionName::Label(start.session), SessionName::Id),
            kind: AttachmentKind::Ui,
            name: start.name,
            takeover: Takeover::Transfer,
            is_follower: true,
            resume: None,
        };
        let mut model = Model::new(hello, opening, Size::default(), start.seed);
        model.report_to(Progress::new(|_, stage| match stage {
            Stage::Percent(percent) => imports::is_cancelled(percent),
            Stage::Uninterruptible => imports::is_cancelled(0),
        }));
        for event in [Event::ClipboardProgram(true)]
            .into_iter()
            .chain(self.events)
        {
            model.handle(now(), event);
        }
        model
    }
}

/// Returns the download of a spool's text, if it has any.
fn offer(path: &str, spool: &Recording) -> Option<Output> {
    let entry = |(name, text)| format!("typed in {name}:\n{text}\n");
    let entries: Vec<_> = spool.typed().into_iter().map(entry).collect();
    (!entries.is_empty()).then(|| Output::ForeignSpool {
        path: path.into(),
        bytes: apex_replica::text::encode(&entries.concat()),
    })
}
