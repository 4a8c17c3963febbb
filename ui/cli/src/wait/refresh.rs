//! Brings a file that is already open up to date, before any UI shows it for `--wait`.

use apex_replica::ids::BufferId;
use apex_replica::limits::PIECE_LEN_MAX;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::proposal::Change;
use apex_replica::model::records::{UNSAVED_AFTER_WAIT, UNSAVED_BEFORE_WAIT};
use apex_replica::model::state::State;
use apex_replica::protocol::Answer;
use apex_replica::protocol::request::{DaemonRequest, FileRequest};
use apex_replica::text::Span;
use apex_replica::text::edit::{self, Splice};

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::lookup;
use crate::output::complain;
use crate::place::Place;

pub(super) async fn run(
    asker: &mut Asker,
    context: &Context,
    place: &mut Place,
) -> Result<(), CliError> {
    let id = match lookup::in_session(asker, context, &place.path).await {
        Err(CliError::NoSession { .. } | CliError::NoBuffer(_)) => return Ok(()),
        found => found?.id,
    };
    let query = DaemonRequest::ExistingFiles(vec![place.path.clone()]);
    let found = asker.ask("the path lookup", query).await?;
    let exists = matches!(found, Answer::Lines(paths) if !paths.is_empty());
    let connection = Asker::connect(context, Missing::Fail).await?;
    let mut following = Following::join(connection, context, "wait").await?;
    let has_changed = refresh(&mut following, id, exists).await?;
    if has_changed && place.address.is_empty() {
        place.address = "1:1".into();
    }
    following.leave().await
}

/// Returns whether the text was replaced.
async fn refresh(following: &mut Following, id: BufferId, exists: bool) -> Result<bool, CliError> {
    let state = following.node().state().clone();
    let Some(old) = state.buffer(id).filter(|it| it.kind() == BufferKind::File) else {
        return Ok(false);
    };
    let is_only_copy = !old.text().is_empty() && (old.is_modified() || !exists);
    let is_too_large = is_only_copy && old.text().len_bytes() > PIECE_LEN_MAX as u64;
    if is_too_large || old.is_modified() && !is_abandoned(&state, id, old) {
        // This makes the UI ask.
        let record = UNSAVED_BEFORE_WAIT.at(id).set(old.version());
        following.request("the setting", record.into()).await?;
        return Ok(false);
    }
    if is_only_copy {
        set_aside(following, old).await?;
    }
    if exists {
        let reload = FileRequest::Reload(id);
        following.ask("the reload request", reload).await?;
    } else if is_only_copy {
        let at = Span::new(0, old.text().len());
        let clear = Change::Edit {
            buffer: id,
            base: old.version(),
            splices: vec![Splice {
                at,
                text: "".into(),
            }],
        };
        following.propose(vec![clear]).await?;
    }
    let new = following.node().state().buffer(id);
    Ok(new.is_some_and(|new| edit::difference(old.text(), new.text()).is_some()))
}

/// Returns whether all unsaved edits were made while an earlier call waited.
fn is_abandoned(state: &State, id: BufferId, buffer: &Buffer) -> bool {
    UNSAVED_AFTER_WAIT.at(id).get(state.meta()) == Some(buffer.version())
        && UNSAVED_BEFORE_WAIT.at(id).get(state.meta()).is_none()
}

/// Keeps a text that is about to be replaced, and tells the user how to get it back.
async fn set_aside(following: &mut Following, buffer: &Buffer) -> Result<(), CliError> {
    let file = buffer.name();
    if buffer.is_private() {
        complain(&format!("apex: Undo restores the earlier text of {file}\n"));
        return Ok(());
    }
    let name = format!("{}+Recovered", following.node().state().directory_for(file));
    let text = format!("left unsaved in {file}:\n{}\n", buffer.text());
    following
        .propose(vec![Change::Append { name, text }])
        .await?;
    complain(&format!(
        "apex: the earlier text of {file} is in +Recovered\n"
    ));
    Ok(())
}
