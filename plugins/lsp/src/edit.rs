//! Applies a server's workspace edit.
//!
//! Everything is validated first. Then all text changes go into one proposal, and the file
//! operations run only if it is accepted.

mod operations;
mod spelling;

mod renaming;

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::{SystemTime, UNIX_EPOCH};

use apex_sdk::proposals::{Change, Edit, Replacement};
use apex_sdk::timeline::{self, Plan};
use apex_sdk::{BufferId, Error, ErrorKind, Mirror, Result, Splice, files, session};
use formatting::scope::Scope;
use lsp_types::TextEdit;
use ropey::Rope;

use self::operations::{Operations, Origin};
pub use self::renaming::Renaming;
use crate::document::Document;
use crate::protocol::types::{DocumentChange, VersionedDocument};
use crate::protocol::uri;
use crate::tasks;
use crate::text::{self, Encoding};

/// Modification times come from a coarse clock, which can be this far behind.
const CLOCK_LAG_MS: u64 = 20;
/// How many closed files are loaded at once. They are then checked in one call, which has a limit.
const LOAD_COUNT_MAX: usize = 128;
const MAY_DIFFER: &str = "the server's copy may differ; open it and try again";

/// The text that a server had when it received a request.
#[derive(Clone)]
pub struct Snapshot {
    pub project: String,
    pub encoding: Encoding,
    pub documents: BTreeMap<String, (Rc<Document>, Mirror)>,
    /// The server read all other files from disk, as they were at this time.
    pub taken_at: SystemTime,
}

/// The new text of one buffer.
struct BufferEdit {
    buffer: BufferId,
    base: Mirror,
    text: Rope,
    splices: Vec<Splice>,
}

impl BufferEdit {
    fn add(&mut self, splices: Vec<Splice>) {
        splice(&mut self.text, &splices);
        self.splices = if self.splices.is_empty() && !replaces_all(self.base.text(), &splices) {
            splices
        } else {
            vec![text::difference(self.base.text(), &self.text)]
        };
    }

    fn confine(&mut self, scope: &Scope) -> Result {
        let text = scope.confine(&self.base.text().to_string(), self.text.to_string())?;
        if self.text != text {
            self.text = text.into();
            self.splices = vec![text::difference(self.base.text(), &self.text)];
        }
        Ok(())
    }

    fn change(&self) -> Result<Change> {
        let (buffer, base) = (self.buffer, self.base.version());
        let is_coarse = matches!(&self.splices[..], [only] if only.text.contains('\n'));
        Ok(if is_coarse && session::buffer(buffer)?.version == base {
            // The host finds the differences, which keeps the cursor in place.
            Change::Replace(Replacement {
                buffer,
                base,
                text: self.text.to_string(),
            })
        } else {
            Change::Edit(Edit {
                buffer,
                base,
                splices: self.splices.clone(),
            })
        })
    }
}

fn replaces_all(text: &Rope, splices: &[Splice]) -> bool {
    matches!(splices, [only] if only.at.range() == (0..text.len_chars()))
}

fn splice(text: &mut Rope, splices: &[Splice]) {
    for splice in splices.iter().rev() {
        text.remove(splice.at.range());
        text.insert(splice.at.q0 as usize, &splice.text);
    }
}

pub struct Transaction {
    snapshot: Snapshot,
    /// For a rename, the names that may change.
    pub renaming: Option<Renaming>,
    /// Whether to save the edited buffers.
    pub saves: bool,
    /// For formatting, the lines that may change.
    pub scope: Option<Scope>,
    edits: BTreeMap<String, BufferEdit>,
    operations: Operations,
    loaded: BTreeMap<String, BufferId>,
}

impl Transaction {
    pub fn new(snapshot: Snapshot) -> Self {
        Self {
            operations: Operations::new(&snapshot.project),
            snapshot,
            renaming: None,
            saves: false,
            scope: None,
            edits: BTreeMap::new(),
            loaded: BTreeMap::new(),
        }
    }

    /// Returns a summary for the user.
    pub async fn apply(mut self, changes: Vec<DocumentChange>) -> Result<String> {
        self.add_changes(changes).await.map_err(unchanged)?;
        let begun = self.begin_operation().await;
        let result = match self.change_buffers().await {
            Ok(()) => self.operations.run().await,
            Err(error) => Err(unchanged(error)),
        };
        if let Some(Ok(request)) = begun.map(|it| timeline::end(it, "", "")) {
            tasks::finished(request).await.ok();
        }
        let mut summary = result?;
        match self.edits.len() {
            0 if summary.is_empty() => summary.push("nothing to change".into()),
            0 => {}
            1 => summary.push("changed 1 file".into()),
            count => summary.push(format!(
                "changed {count} files without saving; choose `Putall`"
            )),
        }
        Ok(summary.join(", "))
    }

    /// Validates changes to text and returns them, for another author to propose.
    pub async fn plan(mut self, changes: Vec<DocumentChange>) -> Result<Vec<Edit>> {
        self.add_changes(changes).await?;
        let edits = self.edits.values().map(|edit| Edit {
            buffer: edit.buffer,
            base: edit.base.version(),
            splices: edit.splices.clone(),
        });
        Ok(edits.collect())
    }

    async fn add_changes(&mut self, changes: Vec<DocumentChange>) -> Result {
        let mut rest = join_edits(changes).into_iter().peekable();
        while rest.peek().is_some() {
            let slice = Vec::from_iter(rest.by_ref().take(LOAD_COUNT_MAX));
            self.load_together(&slice).await;
            for change in slice {
                self.add_change(change).await?;
            }
        }
        self.edits.retain(|_, edit| edit.text != *edit.base.text());
        self.check_renaming()
    }

    async fn add_change(&mut self, change: DocumentChange) -> Result {
        match change {
            DocumentChange::Edit {
                text_document,
                edits,
            } => self.add_edits(&text_document, edits).await,
            DocumentChange::File { operation, options } => {
                let options = options.unwrap_or_default();
                self.operations.add(&operation, &options)?;
                Ok(())
            }
        }
    }

    /// Asks for the closed files of some changes at once, which spares each a round trip. After a
    /// failure, [`Self::load`] asks again and reports it.
    async fn load_together(&mut self, changes: &[DocumentChange]) {
        // After a file operation, a name may no longer mean the file that has it now.
        if changes.len() < 2 || !self.operations.paths().is_empty() {
            return;
        }

        let mut requests = Vec::new();
        for change in changes {
            let DocumentChange::Edit { text_document, .. } = change else {
                break;
            };
            if let Ok(path) = self.operations.project_path(&text_document.uri)
                && !self.snapshot.documents.contains_key(&path)
                && let Ok(request) = files::load(&path)
            {
                requests.push((path, tasks::finished(request)));
            }
        }

        for (path, request) in requests {
            if let Ok(response) = request.await {
                self.loaded.insert(path, response.buffer);
            }
        }
    }

    /// Lets the timeline record an edit of several files. The edit does not depend on that.
    async fn begin_operation(&self) -> Option<u64> {
        let moved = self.operations.paths();
        if self.edits.len() < 2 && moved.is_empty() {
            return None;
        }
        let summary = self
            .new_name()
            .map_or("refactor".into(), |it| format!("rename to {it}"));
        let paths = self.edits.keys().map(String::as_str).chain(moved);
        let begun =
            timeline::begin(&Plan::new(&self.snapshot.project, &summary).only(paths)).ok()?;
        tasks::finished(begun).await.ok().map(|_| begun)
    }

    async fn change_buffers(&mut self) -> Result {
        let mut changes = Vec::new();
        for path in self.operations.deleted_files() {
            let buffer = self.load(&path).await?;
            if session::buffer(buffer)?.is_modified() || self.edits.contains_key(&path) {
                return Err(self.error(&path, "cannot delete a file with unsaved changes"));
            }
            // Undo cannot restore a deleted file, but Put! in this window can.
            changes.push(Change::Show((buffer, "0".into())));
        }
        let mut results = BTreeMap::new();
        for (path, edit) in &self.edits {
            // Symbolic links can give one buffer several paths.
            match results.insert(edit.buffer, &edit.text) {
                Some(other) if *other == edit.text => continue,
                Some(_) => return Err(self.error(path, "the server edits it under two names")),
                None => {}
            }

            changes.push(edit.change()?);
            changes.extend(
                self.saves
                    .then(|| Change::Put((edit.buffer, edit.base.version()))),
            );
        }
        if changes.is_empty() {
            return Ok(());
        }
        tasks::propose(&changes).await.map(drop)
    }

    async fn add_edits(&mut self, target: &VersionedDocument, mut edits: Vec<TextEdit>) -> Result {
        let encoding = self.snapshot.encoding;
        let path = self.operations.project_path(&target.uri)?;
        let path = match self.operations.origin(&path) {
            Origin::Disk(path) => path,
            Origin::Removed => return Err(self.error(&path, "the server edits a removed file")),
            Origin::Created(text) => {
                let splices = encoding.splices(text, &edits).map_err(Error::failed)?;
                splice(text, &splices);
                return Ok(());
            }
        };
        let mut edit = match self.edits.remove(&path) {
            Some(edit) => edit,
            None => self.begin(&path, target.version.known()).await?,
        };
        if !self.snapshot.documents.contains_key(&path) && !self.align(&edit.text, &mut edits) {
            return Err(self.error(&path, MAY_DIFFER));
        }
        if self.renaming.is_some() {
            // No name needs the same insertion twice, as a formatter's blank lines may.
            edits.sort_by_key(|edit| (edit.range.start, edit.range.end));
            edits.dedup();
        }
        let splices = encoding.splices(&edit.text, &edits);
        edit.add(splices.map_err(|problem| self.error(&path, &problem))?);
        if let Some(scope) = &self.scope {
            edit.confine(scope)?;
        }
        self.edits.insert(path, edit);
        Ok(())
    }

    /// Finds the buffer of a file and the version of it that the server saw.
    async fn begin(&mut self, path: &str, version: Option<u64>) -> Result<BufferEdit> {
        let stale = || Error::new(ErrorKind::Stale, path);
        let (buffer, base) = if let Some((document, sent)) = self.snapshot.documents.get(path) {
            let base = match version {
                Some(version) if version != sent.version() => document.at_version(version),
                _ => Some(sent.clone()),
            };
            (document.buffer, base.ok_or_else(stale)?)
        } else {
            let buffer = session::buffer(self.load(path).await?)?;
            let base = Mirror::load(&buffer)?;
            if buffer.is_modified() || *base.text() != files::read(path)? {
                return Err(self.error(
                    path,
                    "its buffer conflicts with the file; save or reload it",
                ));
            }
            let since_request =
                millis(self.snapshot.taken_at) - CLOCK_LAG_MS..=millis(SystemTime::now());
            // A server may create an empty file and then fill it. That cannot misplace an edit.
            if buffer.length > 0 && since_request.contains(&files::modified(path)?) {
                return Err(stale());
            }
            (buffer.id, base)
        };
        Ok(BufferEdit {
            buffer,
            text: base.text().clone(),
            base,
            splices: Vec::new(),
        })
    }

    /// Checks edits to a file that the server read from disk. Its copy may be out of date, and it
    /// may or may not have counted a byte order mark.
    fn align(&self, text: &Rope, edits: &mut [TextEdit]) -> bool {
        let encoding = self.snapshot.encoding;
        edits.iter_mut().all(|edit| {
            if text::ends_beyond(text, edit.range) {
                return false;
            }
            let follows_mark = edit.range.start.line == 0 && text.get_char(0) == Some('\u{feff}');
            if !follows_mark {
                return true;
            }
            if self.new_name() != Some(&edit.new_text) {
                return false;
            }

            let at = encoding.span(text, edit.range);
            let is_word = |at: apex_sdk::Span| !at.is_empty() && text::word_at(text, at.q0) == at;
            if !is_word(at) {
                let width = encoding.position(text, 1).character;
                for position in [&mut edit.range.start, &mut edit.range.end] {
                    position.character = position.character.saturating_add(width);
                }
            }
            is_word(encoding.span(text, edit.range))
        })
    }

    fn new_name(&self) -> Option<&str> {
        self.renaming.as_ref().map(Renaming::new_name)
    }

    fn check_renaming(&mut self) -> Result {
        let Some(renaming) = &mut self.renaming else {
            return Ok(());
        };
        for (path, edit) in &self.edits {
            renaming.learn(path, edit.base.text(), &edit.splices);
        }

        let moves_files = !self.operations.paths().is_empty();
        let stray = self.edits.iter().find_map(|(path, edit)| {
            let checked = renaming.check(edit.base.text(), &edit.splices, moves_files);
            Some((path, checked.err()?))
        });
        stray.map_or(Ok(()), |(path, problem)| Err(self.error(path, &problem)))
    }

    async fn load(&mut self, path: &str) -> Result<BufferId> {
        if let Some(buffer) = self.loaded.get(path) {
            return Ok(*buffer);
        }

        let buffer = tasks::finished(files::load(path)?).await?.buffer;
        self.loaded.insert(path.into(), buffer);
        Ok(buffer)
    }

    fn error(&self, path: &str, problem: &str) -> Error {
        let path = uri::relative(path, &self.snapshot.project).unwrap_or(path);
        Error::failed(format!("{path}: {problem}"))
    }
}

impl Drop for Transaction {
    fn drop(&mut self) {
        self.loaded.values().copied().for_each(files::unload);
    }
}

/// Joins the edits of each document between two file operations. A server that sends them one by
/// one still counts all their positions in the same text, which is how VS Code reads them.
fn join_edits(changes: Vec<DocumentChange>) -> Vec<DocumentChange> {
    let mut joined = Vec::new();
    let mut indexes = BTreeMap::new();
    for change in changes {
        let DocumentChange::Edit {
            text_document,
            edits,
        } = &change
        else {
            indexes.clear();
            joined.push(change);
            continue;
        };

        let document = (
            uri::to_path(&text_document.uri),
            text_document.version.known(),
        );
        let index = *indexes.entry(document).or_insert(joined.len());
        match joined.get_mut(index) {
            Some(DocumentChange::Edit { edits: earlier, .. }) => earlier.extend_from_slice(edits),
            _ => joined.push(change),
        }
    }
    joined
}

fn unchanged(error: Error) -> Error {
    let cause = match error.kind() {
        ErrorKind::Conflict | ErrorKind::Stale => {
            "the edit conflicts with newer changes; try again"
        }
        _ => &error.message,
    };
    Error::new(error.kind(), format!("nothing was changed: {cause}"))
}

fn millis(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH)
        .unwrap_or_default()
        .as_millis() as u64
}
