//! `apex -`: shows standard input in a window.

use std::fs::File;
use std::io::{self, Read as _};

use apex_client::path::name_of;
use apex_commands::exec::escapes::Stripper;
use apex_commands::exec::path::join;
use apex_replica::limits::PIECE_LEN_MAX;
use apex_replica::model::proposal::Change;
use apex_replica::replica::windows;
use apex_replica::settings::language::{Languages, detect_in};
use apex_replica::text::Decoder;
use apex_ui_model::{STDIN_WINDOW, fresh_window};

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::place::Place;

/// The most input that is accepted, in bytes.
const INPUT_LEN_MAX: u64 = 64 << 20;
/// The bytes in one proposal. An invalid byte decodes to four.
const CHUNK_LEN: usize = PIECE_LEN_MAX / 8;

/// Reads all input into a new scratch window, and returns its start. With `takes_focus`, the
/// running UI goes there.
pub(super) async fn read(context: &Context, takes_focus: bool) -> Result<Place, CliError> {
    let mut bytes = Vec::new();
    io::stdin()
        .take(INPUT_LEN_MAX + 1)
        .read_to_end(&mut bytes)
        .map_err(CliError::System)?;
    if bytes.len() as u64 > INPUT_LEN_MAX {
        let limit = INPUT_LEN_MAX >> 20;
        return Err(CliError::Usage(format!(
            "the input exceeds {limit} MiB; redirect it to a file and open that"
        )));
    }
    let asker = Asker::connect(context, Missing::Start).await?;
    let mut following = Following::join(asker, context, "open").await?;
    let first = join(&name_of(&context.directory), STDIN_WINDOW);
    let listing = fresh_window(following.node(), &first);
    let mut names = [first.clone()]
        .into_iter()
        .chain((2..u32::MAX).map(|number| format!("{first}{number}")));
    let name = names
        .find(|name| following.node().state().buffer_named(name).is_none())
        .unwrap_or_default();
    let column = windows::active_column(following.node()).map(|column| column.id);
    let board = Change::Board {
        name: name.clone(),
        text: String::new(),
        column,
    };
    let created = following.propose(vec![board]).await?;
    let buffer = created
        .first()
        .and_then(|created| created.buffer)
        .ok_or(CliError::Unexpected("the new window request"))?;
    let mut decoder = Decoder::default();
    let mut pieces: Vec<String> = bytes
        .chunks(CHUNK_LEN)
        .map(|chunk| decoder.decode(chunk))
        .collect();
    pieces.push(decoder.finish());
    // Git colours what it sends to a pager.
    if bytes.starts_with(b"\x1b[") {
        let start = Stripper::default().strip(&pieces[0]);
        if detect_in(&Languages::default(), &name, &(&*start).into()) == Some("diff") {
            let mut stripper = Stripper::default();
            pieces = pieces
                .iter()
                .map(|it| stripper.strip(it).into_owned())
                .collect();
        }
    }
    for text in pieces.into_iter().filter(|text| !text.is_empty()) {
        following
            .propose(vec![Change::Append {
                name: name.clone(),
                text,
            }])
            .await?;
    }
    let start = Place {
        path: name,
        address: "#0".into(),
    };
    if takes_focus {
        let address = start.address.clone();
        following
            .propose(vec![Change::Show { buffer, address }])
            .await?;
        following.await_keyboard().await;
    }
    if let Some(listing) = listing {
        following.propose(vec![Change::Close(listing)]).await?;
    }
    following.leave().await?;
    Ok(start)
}

/// Makes the terminal standard input again, for the UI's keys.
pub(super) fn reopen_terminal() -> io::Result<()> {
    let terminal = File::options().read(true).write(true).open("/dev/tty")?;
    Ok(rustix::stdio::dup2_stdin(terminal)?)
}
