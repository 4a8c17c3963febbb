//! The first state of a new session.

use apex_replica::ids::{Incarnation, SessionId};
use apex_replica::model::entry::ApplyLimits;
use apex_replica::model::records::HOME_DIRECTORY;
use apex_replica::replica::authority::{Authority, Genesis};
use apex_replica::replica::windows;
use uuid::Uuid;

use super::config::Config;
use super::context::Context;
use super::services::files::first_piece;
use crate::storage::files::{self, Found};
use crate::tasks;

pub(crate) fn new_authority(label: String) -> Authority {
    Authority::new(Genesis {
        session: SessionId(Uuid::new_v4()),
        incarnation: Incarnation(Uuid::new_v4()),
        label,
        limits: ApplyLimits::default(),
    })
}

/// Tells clients what `~` means. A stored session may come from another machine.
pub(super) fn record_home(ctx: &mut Context, config: &Config) {
    let home = config.home.as_str();
    if HOME_DIRECTORY.get(ctx.state().meta()) != Some(home) {
        ctx.append_meta(HOME_DIRECTORY.set(home).into());
    }
}

/// Creates the first window. Returns warnings for the user.
pub(super) async fn lay_out(ctx: &mut Context, config: &Config) -> Vec<String> {
    let directory = &config.directory;
    let path = files::path_of(directory);
    let read = tasks::run_blocking(move || files::find(&path)).await;
    let found = read.expect("reading a directory does not panic");
    let mut warnings = Vec::new();
    let listing = match found {
        Ok(Found::Directory(listing)) => Ok(listing),
        Ok(Found::File(_) | Found::New) => Err(format!("{directory} is not a directory")),
        Err(error) => Err(error.to_string()),
    };
    let listing = listing.map_err(|warning| warnings.push(warning));
    let name = format!("{}/", directory.strip_suffix('/').unwrap_or(directory));
    let node = ctx.authority.node_mut();
    let created = windows::init_session(node, &name, first_piece(&listing.unwrap_or_default()));
    if let Err(error) = created.and_then(|_| windows::set_user_directory(node, &name)) {
        tracing::error!(
            session = ctx.label(),
            "cannot create the initial layout: {error}"
        );
    }
    warnings
}
