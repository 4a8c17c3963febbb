//! Opening files: the daemon makes the buffer, loads it piece by piece, and gives it to whoever
//! leads. A large file is on screen after its first piece.

pub(super) mod reopen;

use std::collections::BTreeMap;
use std::time::Duration;

use apex_core::exec::path::directory_of;
use apex_core::ids::{BufferId, Shard, Version};
use apex_core::limits;
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{BufferKind, BufferOp, SaveCause, Saved};
use apex_core::model::format::{EOL, EolCounts};
use apex_core::model::proposal::Change;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage};
use apex_core::replica::authority::Asker;
use apex_core::replica::node::NodeError;
use apex_core::replica::private::is_private_name;
use tokio::sync::{mpsc, oneshot};

use self::reopen::Reopen;
use super::lookup::{self, Contents, Lookup, Unopened};
use super::{NO_REQUEST, OnDecided, Session, private};
use crate::config::{LOAD_AHEAD_LEN, LOAD_PACE_MS};
use crate::seam::{LoadStep, Peer, SessionInput, TaskReport};
use crate::storage::disk::DiskError;
use crate::storage::files::decoding::TextFile;
use crate::storage::files::{Known, Loaded, paths};

/// A content that no version has: a buffer that was edited while it was loading is modified.
pub(super) const NO_CONTENT: Version = Version::new(u64::MAX);

/// Who wants a file open.
#[derive(Clone, Debug)]
pub(super) enum Opener {
    /// A peer, which hears of the buffer.
    Asker(Asker),
    /// A peer that wants the buffer to be private.
    Private(Asker),
    /// A client that wants the whole text of this name, without a window.
    Load(Asker, String),
    /// SERVER, which shows it at this address.
    Show(String),
}

/// The buffers that are being loaded.
#[derive(Debug, Default)]
pub(super) struct Opens {
    loading: BTreeMap<BufferId, Loading>,
}

#[derive(Debug)]
struct Loading {
    path: String,
    /// Its version after the last piece: another one means that it was edited meanwhile.
    version: Version,
    is_edited: bool,
    endings: EolCounts,
    /// Who has not heard of the buffer yet.
    openers: Vec<Opener>,
}

impl Opens {
    pub(super) fn is_loading(&self, buffer: BufferId) -> bool {
        self.loading.contains_key(&buffer)
    }
}

impl Session {
    pub(super) fn open(&mut self, opener: Opener, directory: &str, path: &str) {
        let name = match paths::join(directory, path) {
            Ok(name) => name,
            Err(error) => {
                let error = ErrorMessage::new(ErrorCode::NotFound, error.to_string());
                return self.open_failed(&opener, directory, error);
            }
        };
        let state = self.authority.node().state();
        if let Some(buffer) = lookup::named(state, &name) {
            return reopen::start(
                self,
                Reopen {
                    opener,
                    buffer,
                    name,
                },
            );
        }
        let (state, wanted) = (state.clone(), name.clone());
        self.background.run(
            move || lookup::look_up(state, &wanted),
            move |session, found| session.found(opener, &name, found),
        );
    }

    /// Answers with an existing buffer, as soon as it has its first piece.
    fn join_open(&mut self, opener: Opener, buffer: BufferId) {
        let found = self.authority.node().state().buffer(buffer);
        let public = found.filter(|found| found.kind() == BufferKind::File && !found.is_private());
        if let (Opener::Private(asker), Some(public)) = (&opener, public) {
            return self.answer(*asker, Err(private::already_journaled(public.name())));
        }
        let is_new = found.is_some_and(|found| {
            found.kind() == BufferKind::File
                && found.saved().is_none()
                && found.version() == Version::default()
        });
        match self.opens.loading.get_mut(&buffer) {
            Some(loading) if loading.version == Version::default() => loading.openers.push(opener),
            Some(_) | None => self.opened(opener, buffer, is_new),
        }
    }

    /// Finds the files whose reading was cut short by the end of another run of the daemon: they
    /// have a text that was neither typed nor read to its end.
    pub(super) fn find_incomplete(&mut self) {
        let buffers = self.authority.node().state().buffers();
        let is_cut = |buffer: &Buffer| {
            buffer.kind() == BufferKind::File
                && buffer.saved().is_none()
                && buffer.undo_group().is_none()
                && !buffer.text().is_empty()
        };
        let cut = buffers.filter(|(_, buffer)| is_cut(buffer));
        self.incomplete.extend(cut.map(|(id, _)| id));
    }

    /// Tells the user of them.
    pub(super) fn tell_incomplete(&mut self) {
        let state = self.authority.node().state();
        let names = self.incomplete.iter();
        let names = names.filter_map(|id| Some(state.buffer(*id)?.name().to_owned()));
        for name in names.collect::<Vec<_>>() {
            let line = format!(
                "the daemon stopped while loading {name}; the buffer holds only its first part \
                 and cannot overwrite the file; Get reloads it"
            );
            self.tell_error(directory_of(name.trim_end_matches('/')), &line);
        }
    }

    fn found(&mut self, opener: Opener, name: &str, found: Result<Lookup, DiskError>) {
        let state = self.authority.node().state();
        let buffer = match found {
            Ok(Lookup::Open(buffer)) => {
                let name = name.into();
                return reopen::start(
                    self,
                    Reopen {
                        opener,
                        buffer,
                        name,
                    },
                );
            }
            Ok(Lookup::Unopened(unopened)) => match unopened.opened_since(state) {
                Some(id) => Ok(id),
                None => self
                    .create_buffer(*unopened, &opener)
                    .map_err(|error| format!("cannot open {name}: {error}")),
            },
            Err(error) => Err(error.to_string()),
        };
        match buffer {
            Ok(buffer) => self.join_open(opener, buffer),
            Err(message) => {
                let error = ErrorMessage::new(ErrorCode::System, message);
                self.open_failed(&opener, directory_of(name.trim_end_matches('/')), error);
            }
        }
    }

    fn create_buffer(
        &mut self,
        unopened: Unopened,
        opener: &Opener,
    ) -> Result<BufferId, NodeError> {
        let is_private = matches!(opener, Opener::Private(_))
            || is_private_name(self.authority.node().state(), &unopened.canonical);
        let Unopened {
            name,
            settings,
            contents,
            ..
        } = unopened;
        let node = self.authority.node_mut();
        let buffer = if matches!(contents, Contents::Directory(_)) {
            node.new_buffer(
                BufferKind::Directory,
                &format!("{}/", name.trim_end_matches('/')),
            )?
        } else {
            node.new_buffer(BufferKind::File, &name)?
        };
        if is_private && !matches!(contents, Contents::Directory(_)) {
            node.make_private(buffer)?;
        }
        for (key, value) in &settings {
            node.set_buffer(buffer, key, Some(value))?;
        }
        match contents {
            Contents::Missing => {}
            Contents::Directory(listing) => {
                let mut rest = listing.as_str();
                while !rest.is_empty() {
                    let text = cut(rest, limits::PIECE_LEN_MAX).to_owned();
                    rest = &rest[text.len()..];
                    node.append_buffer(buffer, BufferOp::Load { text })?;
                }
                self.know_listing(buffer, listing);
            }
            Contents::File(file) => {
                self.authority.begin_load(Shard::Buffer(buffer));
                let loading = Loading {
                    path: name,
                    version: Version::default(),
                    is_edited: false,
                    endings: EolCounts::default(),
                    openers: Vec::new(),
                };
                self.opens.loading.insert(buffer, loading);
                let inputs = self.inputs.clone();
                tokio::task::spawn_blocking(move || read(buffer, file, &inputs));
                return Ok(buffer);
            }
        }
        self.authority.grant_to_leading_ui(Shard::Buffer(buffer));
        self.settle();
        Ok(buffer)
    }

    pub(super) fn load(&mut self, buffer: BufferId, step: LoadStep) {
        match step {
            LoadStep::Piece { text, permit } => {
                if self.load_piece(buffer, text) {
                    self.settle();
                    self.tell_openers(buffer);
                    self.pace(permit);
                }
            }
            LoadStep::End(result) => self.end_load(buffer, result),
        }
    }

    /// Appends a piece; returns false when the buffer is gone, so that reading stops.
    fn load_piece(&mut self, buffer: BufferId, text: String) -> bool {
        let node = self.authority.node_mut();
        let before = node.state().buffer(buffer).map(Buffer::version);
        if let Some(loading) = self.opens.loading.get_mut(&buffer) {
            loading.endings.add(&text);
            let current = node
                .state()
                .buffer(buffer)
                .and_then(|found| found.setting(EOL));
            if let Some(eol) = loading
                .endings
                .majority()
                .filter(|eol| eol.setting() != current)
            {
                // If this fails, so does the append below.
                let _ = node.set_buffer(buffer, EOL, eol.setting()).is_ok();
            }
        }
        let load = BufferOp::Load { text };
        let is_appended = node.append_buffer(buffer, load).is_ok();
        let after = node.state().buffer(buffer).map(Buffer::version);
        let (Some(before), Some(after), true) = (before, after, is_appended) else {
            self.opens.loading.remove(&buffer);
            self.authority.end_load(Shard::Buffer(buffer));
            return false;
        };
        if let Some(loading) = self.opens.loading.get_mut(&buffer) {
            loading.is_edited |= before != loading.version;
            loading.version = after;
        }
        true
    }

    fn tell_openers(&mut self, buffer: BufferId) {
        let loading = self.opens.loading.get_mut(&buffer);
        for opener in loading
            .map(|loading| std::mem::take(&mut loading.openers))
            .unwrap_or_default()
        {
            self.opened(opener, buffer, false);
        }
    }

    /// Lets the next piece come once the followers have little to take before it, or after a
    /// moment: a dead follower does not keep others from their file. What is typed meanwhile comes
    /// behind the pieces that are on their way.
    fn pace(&self, permit: oneshot::Sender<()>) {
        let outlets: Vec<_> = self
            .peers
            .values()
            .filter(|peer| peer.is_follower)
            .filter_map(|peer| match &peer.asker.peer {
                Peer::Socket(outlet) => Some(outlet.clone()),
                Peer::Tool(_) => None,
            })
            .collect();
        tokio::spawn(async move {
            let pace = Duration::from_millis(LOAD_PACE_MS);
            let all_have_room = async {
                for outlet in outlets {
                    outlet.shorter_than(LOAD_AHEAD_LEN).await;
                }
            };
            drop(tokio::time::timeout(pace, all_have_room).await);
            // A reader that has ended needs no permit.
            let _ = permit.send(());
        });
    }

    fn end_load(&mut self, buffer: BufferId, result: Result<Loaded, DiskError>) {
        let Some(mut loading) = self.opens.loading.remove(&buffer) else {
            return;
        };
        let node = self.authority.node();
        let found = node
            .state()
            .buffer(buffer)
            .map(|found| (found.version(), found.content()));
        let Some((version, content)) = found else {
            self.answer_texts(buffer);
            return self.authority.end_load(Shard::Buffer(buffer));
        };
        loading.is_edited |= version != loading.version;
        match result {
            Ok(loaded) => {
                let content = if loading.is_edited {
                    NO_CONTENT
                } else {
                    content
                };
                let known = Known {
                    digest: loaded.digest,
                    stamp: Some(loaded.stamp),
                };
                let path = loading.path.clone();
                self.known.insert(buffer, path.clone(), known);
                let digest = loaded.digest;
                let saved = Saved {
                    version,
                    content,
                    digest,
                    path,
                    cause: SaveCause::Load,
                };
                let op = BufferOp::Saved(saved);
                if let Err(error) = self.authority.node_mut().append_buffer(buffer, op) {
                    let session = &self.config.label;
                    tracing::error!(session, "{}: {error}", loading.path);
                }
            }
            Err(error) => {
                self.incomplete.insert(buffer);
                let line = format!(
                    "{error}; the buffer holds only its first part and cannot overwrite the file; \
                     Get reloads it"
                );
                self.file_errors.load_failed(buffer, &line);
                self.tell_error(directory_of(&loading.path), &line);
            }
        }
        for opener in std::mem::take(&mut loading.openers) {
            // The file had no piece. Its buffer must reach the UI before the reply, which releases
            // the keys that wait for it.
            self.settle();
            self.opened(opener, buffer, false);
        }
        self.authority.end_load(Shard::Buffer(buffer));
        self.answer_texts(buffer);
        self.settle();
    }

    fn opened(&mut self, opener: Opener, buffer: BufferId, is_new: bool) {
        match opener {
            Opener::Asker(asker) | Opener::Private(asker) => {
                self.answer(asker, Ok(Answer::Opened { buffer, is_new }));
            }
            Opener::Load(asker, name) => self.services.loads.opened(asker, buffer, name),
            Opener::Show(address) => {
                let change = Change::Show { buffer, address };
                self.propose(vec![change], OnDecided::Tell("showing a file"));
            }
        }
    }

    fn open_failed(&mut self, opener: &Opener, directory: &str, error: ErrorMessage) {
        match opener {
            Opener::Asker(asker) | Opener::Private(asker) if asker.request != NO_REQUEST => {
                self.answer(*asker, Err(error));
            }
            Opener::Load(asker, _) => self.answer(*asker, Err(error)),
            Opener::Asker(_) | Opener::Private(_) | Opener::Show(_) => {
                self.tell_error(directory, &error.message);
            }
        }
    }
}

/// Reads a file on a thread for it, one piece at a time as the session takes them.
fn read(buffer: BufferId, file: TextFile, inputs: &mpsc::Sender<SessionInput>) {
    let report = |step: LoadStep| {
        let report = TaskReport::Load { buffer, step };
        inputs.blocking_send(SessionInput::Task(report)).is_ok()
    };
    let result = file.read(|text| {
        let (permit, permitted) = oneshot::channel();
        report(LoadStep::Piece { text, permit }) && permitted.blocking_recv().is_ok()
    });
    match result {
        Ok(Some(loaded)) => drop(report(LoadStep::End(Ok(loaded)))),
        // The buffer or the session is gone.
        Ok(None) => {}
        Err(error) => drop(report(LoadStep::End(Err(error)))),
    }
}

/// Returns the longest start of a text of at most `len` bytes.
pub(super) fn cut(text: &str, len: usize) -> &str {
    let mut end = text.len().min(len);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    &text[..end]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cut_keeps_code_points_whole() {
        assert_eq!(cut("aé", 2), "a");
        assert_eq!(cut("aé", 3), "aé");
    }
}
