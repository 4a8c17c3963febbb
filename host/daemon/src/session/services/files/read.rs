//! Sends long texts to a client in pieces, as fast as it reads them.

use std::path::Path;

use apex_replica::bytes::Bytes;
use apex_replica::ids::BufferId;
use apex_replica::limits::{PIECE_LEN_MAX, YIELD_LEN_MAX};
use apex_replica::model::format;
use apex_replica::model::state::State;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use apex_replica::replica::private::is_private_name;
use apex_replica::text::charset::Charset;
use apex_replica::text::lines::BOM;

use super::loading::Loader;
use crate::channels::reply::Reply;
use crate::project::protection::Protections;
use crate::session::context::Context;
use crate::storage::disk::DiskError;
use crate::storage::files::decoding::TextFile;
use crate::storage::files::{self, Found, paths};
use crate::tasks;

/// How many pieces of a file are read ahead of the client.
const PIECE_QUEUE_COUNT_MAX: usize = 4;

/// The requests for buffers that are still loading, because a part would look like the whole.
#[derive(Debug, Default)]
pub(super) struct Texts(Vec<(BufferId, Reply)>);

impl Texts {
    pub(super) fn request(&mut self, ctx: &Context, loader: &Loader, client: Reply, name: &str) {
        match ctx.authority.buffer_called(name) {
            Ok(id) => self.0.push((id, client)),
            Err(error) => client.send(Err(error)),
        }
        self.send_loaded(ctx.state(), loader);
    }

    pub(super) fn send_loaded(&mut self, state: &State, loader: &Loader) {
        for (id, client) in self.0.extract_if(.., |(id, _)| !loader.is_loading(*id)) {
            send_buffer(state, id, client);
        }
    }
}

fn send_buffer(state: &State, id: BufferId, client: Reply) {
    let buffer = state.buffer(id);
    let text = buffer.map(|it| it.text().clone()).unwrap_or_default();
    let charset = buffer.map_or(Charset::UTF_8, format::charset_of);
    tasks::spawn(async move {
        // Text that its encoding cannot represent is sent as UTF-8, so it can always be read.
        if charset != Charset::UTF_8 {
            let text = text.clone();
            let encoding = tasks::run_blocking(move || charset.encode(&text));
            if let Ok(Ok(bytes)) = encoding.await {
                let pieces: Vec<Vec<u8>> = bytes.chunks(PIECE_LEN_MAX).map(Vec::from).collect();
                return send_bytes(&client, pieces.into_iter()).await;
            }
        }
        send_bytes(&client, text.byte_pieces()).await;
    });
}

async fn send_bytes(client: &Reply, pieces: impl Iterator<Item = Vec<u8>>) {
    let send = |piece, is_last| {
        let bytes = Bytes::from(piece);
        client.send(Ok(Answer::Piece { bytes, is_last }));
    };
    let mut piece = Vec::new();
    for bytes in pieces {
        if piece.len() + bytes.len() > PIECE_LEN_MAX {
            if !client.ready().await {
                return;
            }
            send(std::mem::take(&mut piece), false);
        }
        piece.extend(bytes);
    }
    send(piece, true);
}

/// Sends the text of a file or directory, without opening it.
pub(super) fn send_file(ctx: &mut Context, client: Reply, directory: &str, path: &str) {
    let name = match paths::join(directory, path) {
        Ok(name) => name,
        Err(error) => return ctx.refuse(&client, ErrorCode::NotFound, error.to_string()),
    };
    let state = ctx.state().clone();
    // A full queue pauses the reader.
    let (sender, mut answers) = tokio::sync::mpsc::channel(PIECE_QUEUE_COUNT_MAX);
    tasks::spawn_blocking(move || {
        let send = |answer| sender.blocking_send(answer).is_ok();
        let result = check_named_openly(&state, &name).and_then(|()| {
            drop(state);
            read_pieces(&files::path_of(&name), |it| send(Ok(Answer::Text(it))))
        });
        send(result.map(|()| Answer::Done));
    });
    tasks::spawn(async move {
        while let Some(answer) = answers.recv().await
            && client.ready().await
        {
            client.send(answer);
        }
    });
}

/// A client protects the text of a private file only if it can tell that from the name.
fn check_named_openly(state: &State, name: &str) -> Result<(), ErrorMessage> {
    let target = paths::canonical(name);
    if is_private_name(state, name) || !Protections::of(state).is_private(&target) {
        return Ok(());
    }

    let target = target.display();
    let message = format!("{name} leads to the private file {target}; use that name instead");
    Err(ErrorMessage::new(ErrorCode::Denied, message))
}

/// Passes a file or a listing to `take` in pieces, until that returns false.
fn read_pieces(path: &Path, mut take: impl FnMut(String) -> bool) -> Result<(), ErrorMessage> {
    let system = |error: DiskError| ErrorMessage::new(ErrorCode::System, error.to_string());
    match files::find(path).map_err(system)? {
        Found::New => {
            let message = format!("no file {}", path.display());
            Err(ErrorMessage::new(ErrorCode::NotFound, message))
        }
        Found::Directory(listing) => {
            take(listing);
            Ok(())
        }
        Found::File(reader) => {
            let mut len = 0;
            let file = TextFile::detect(reader, crate::project::charset(path)).map_err(system)?;
            let is_utf16 = file.charset().is_utf16();
            let read = file.read(|mut piece| {
                // The BOM describes this file, not the buffer that receives the text.
                if is_utf16 && len == 0 && piece.starts_with(BOM) {
                    piece.remove(0);
                }
                len += piece.len();
                len <= YIELD_LEN_MAX && take(piece)
            });
            read.map_err(system)?;
            if len > YIELD_LEN_MAX {
                let message = format!("{} has more than {YIELD_LEN_MAX} bytes", path.display());
                return Err(ErrorMessage::new(ErrorCode::Limit, message));
            }
            Ok(())
        }
    }
}
