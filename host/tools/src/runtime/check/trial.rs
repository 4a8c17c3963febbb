//! Starts a tool in an empty session, to see whether it can, and which commands it registers.

use std::sync::Arc;

use apex_commands::exec;
use apex_config::bundled;
use apex_replica::model::bundled_tools;
use apex_replica::model::tool::ToolRole;

use crate::limits;
use crate::log::visible;
use crate::packages::keys;
use crate::packages::manifest::Manifest;
use crate::permissions::capability::{Cap, Permission};
use crate::permissions::grants::GrantStatus;
use crate::permissions::live::Permissions;
use crate::runtime::loader::Loaded;
use crate::runtime::{ask, imports};

/// The user has granted nothing yet, so the tool gets only what cannot reach beyond the session.
const WITHIN_SESSION: [Cap; 7] = [
    Cap::Follow,
    Cap::Propose,
    Cap::Put,
    Cap::Get,
    Cap::Notify,
    Cap::Bind,
    Cap::Diagnostics,
];

/// The result of a tool's start.
struct Started {
    commands: Vec<String>,
    /// The mistakes in the keymaps that it has bound.
    mistakes: Vec<String>,
}

/// Returns a line for each thing that would not work as the author expects.
pub(super) fn findings(name: &str, loaded: &Arc<Loaded>) -> Result<Vec<String>, String> {
    let manifest = &loaded.manifest;
    let is_safe = |want: &&Permission| WITHIN_SESSION.contains(&want.cap);
    let granted = Vec::from_iter(manifest.wants.iter().filter(is_safe).cloned());
    let permissions =
        Permissions::of(&granted, GrantStatus::GrantedDev).with_advice(loaded.is_script());

    let mut lines = Vec::new();
    let mut commands = manifest.commands.clone();
    match ask::run_alone(start(name, loaded, permissions))? {
        Ok(started) => {
            lines.extend(keys::warnings(&manifest.keys, &started.commands));
            lines.extend(started.mistakes);
            commands.extend(started.commands);
        }
        Err(why) if granted.len() == manifest.wants.len() => {
            lines.push(format!("it fails to start: {why}"));
        }
        Err(why) => lines.push(format!(
            "it fails to start here, where it has no files, programs or network: {why}"
        )),
    }

    if !bundled_tools::is_id_of(name, &manifest.id) {
        let replaces = bundled_tools::named(name).is_some();
        lines.extend(
            replaces.then(|| format!("it replaces the bundled {name} while it is granted")),
        );
        lines.extend(
            commands
                .iter()
                .filter_map(|command| clash(name, manifest, command)),
        );
    }
    Ok(lines
        .iter()
        .map(|line| visible(line, limits::LOG_LINE_LEN_MAX))
        .collect())
}

async fn start(
    name: &str,
    loaded: &Arc<Loaded>,
    permissions: Permissions,
) -> Result<Started, String> {
    let mut instance = ask::instantiate(name, loaded, permissions).await?;
    let interest = instance
        .start(&[])
        .await
        .map_err(|crash| crash.to_string())?;
    let interest = interest.map_err(|error| error.message)?;
    imports::followable(instance.guest(), &interest.follow).map_err(|error| error.message)?;

    let commands = instance
        .list_commands()
        .await
        .map_err(|crash| crash.to_string())?;
    let commands = Vec::from_iter(commands.into_iter().map(|command| command.name));
    let mistakes = instance.guest().keymaps.set_commands(commands.clone());
    Ok(Started { commands, mistakes })
}

/// Says who else has a command's name, unless the tool means to take their place.
fn clash(tool: &str, manifest: &Manifest, command: &str) -> Option<String> {
    if exec::is_reserved(command) {
        return Some(format!(
            "the command {command} will never run: apex has one of that name; rename it"
        ));
    }
    if exec::find(command).is_some() {
        return Some(format!(
            "the command {command} replaces apex's own while the tool runs"
        ));
    }

    let has_role =
        ToolRole::of_command(command).is_some_and(|role| manifest.roles.contains_key(&role));
    let owner = bundled::owner(command).filter(|owner| *owner != tool && !has_role)?;
    Some(format!(
        "the command {command} replaces that of the bundled {owner} while the tool runs"
    ))
}
