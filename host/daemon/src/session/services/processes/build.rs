//! Chooses a project's build command, and prepares its output window.

use std::path::{Path, PathBuf};

use apex_replica::model::proposal::Change;
use apex_replica::model::records::{LAST_BUILD, PROJECT_SETTING, PathDigest};
use apex_replica::protocol::{ErrorCode, ErrorMessage, Run};
use apex_replica::settings::conventions::{self, Topic};

use super::builders::Build;
use crate::channels::reply::Reply;
use crate::session::context::{Context, Then};
use crate::storage::files::path_of;
use crate::trust::TrustStore;

/// The setting with the command for projects that have not been given one.
const DEFAULT_SETTING: &str = "build.command";

/// Lets a build that is started in its `output` window count as started where the `last` one was.
pub(super) fn keep_package(run: &mut Run, output: &str, last: &mut String) {
    match run.environment.iter_mut().find(|it| it.0 == "samfile") {
        Some((_, name)) if name != output => last.clone_from(name),
        Some((_, name)) if last.starts_with(&run.directory) => name.clone_from(last),
        _ => {}
    }
}

/// Returns the command to run. An explicit command is remembered for the project's next build.
pub(super) fn choose_command(
    ctx: &mut Context,
    run: &Run,
    trust: Option<&TrustStore>,
) -> Result<String, ErrorMessage> {
    let root = &run.directory;
    let last = LAST_BUILD.at(PathDigest::of(root));
    if !run.command.is_empty() {
        ctx.append_meta(last.set(&run.command).into());
        ctx.settle();
        return Ok(run.command.clone());
    }
    let meta = ctx.state().meta();
    let default = meta.settings.get(DEFAULT_SETTING).map(String::as_str);
    let project = PathDigest::of(root.trim_end_matches('/'));
    let own = PROJECT_SETTING.at((project, DEFAULT_SETTING));
    if let Some(configured) = last.get(meta).or(own.get(meta)).or(default) {
        return Ok(configured.into());
    }

    let builders = conventions::tables(&meta.settings, Topic::Builder);
    let directories = directories(run);
    let Some(build) = Build::find(&builders, &path_of(root), &directories) else {
        let message = format!("no build command yet; run `Build COMMAND` once for {root}");
        return Err(ErrorMessage::new(ErrorCode::NotFound, message));
    };

    // Granting a package trusts no project.
    if let Some(command) = build.packaged_command() {
        require_trust(trust, root).map_err(|why| {
            let message = format!("cannot run `{command}`, which comes from a package: {why}");
            ErrorMessage::new(ErrorCode::Denied, message)
        })?;
    }
    Ok(build.line())
}

fn require_trust(trust: Option<&TrustStore>, root: &str) -> Result<(), String> {
    let trust = trust.ok_or("this daemon trusts no project; use `Build COMMAND`")?;
    trust.require(root).map_err(|why| why.to_string())
}

/// Replaces the previous build's output with the new command line.
pub(super) fn reset_window(ctx: &mut Context, client: &Reply, name: String, command: &str) {
    // Appending to an emptied window leaves its cursor at the end, where it follows the output.
    let clear = Change::Board {
        name: name.clone(),
        text: String::new(),
        column: None,
    };
    let text = format!("$ {command}\n");
    for change in [clear, Change::Append { name, text }] {
        ctx.propose_for(
            ctx.cause_of(client),
            change,
            Then::Log("the start of a build"),
        );
    }
}

/// Returns the virtual environment that is nearest to the build's window.
pub(super) fn virtual_environment(run: &Run) -> Option<PathBuf> {
    let root = path_of(&run.directory);
    directories(run)
        .iter()
        .find_map(|it| apex_sys::project::virtual_environment(&root.join(it)))
}

/// Returns the paths from the build's window up to the root, relative to the root.
fn directories(run: &Run) -> Vec<PathBuf> {
    let file = run.environment.iter().find(|(name, _)| name == "samfile");
    let relative = file.and_then(|(_, name)| name.strip_prefix(&run.directory));
    let path = path_of(relative.unwrap_or_default().trim_start_matches('/'));
    path.ancestors().map(Path::to_owned).collect()
}
