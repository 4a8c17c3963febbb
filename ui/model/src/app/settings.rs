//! Changes and saves settings, and opens the user's key bindings.

use apex_config::settings;
use apex_config::settings_file::PROJECT_PATH;
use apex_replica::model::preset;
use apex_replica::model::records::{Setting, TOOL_PROFILE};
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::request::{DaemonRequest, Request};

use super::intent::Intent;
use crate::app::events::{Effect, Opening};
use crate::app::failure::{Result, fail};
use crate::app::workspace::Workspace;

const KEYS_TEMPLATE: &str = r#"# Your key bindings. Saving this file takes effect at once.
# The palette shows each name at the right, and `Help key-bindings` explains this file.

[actions]
# "Ctrl-B" = "Tree"
# "Alt-4" = "previous-match"
# "Ctrl-K Ctrl-C" = "toggle-comment"
# "F10" = ["save", "build"]
# "Ctrl-Q" = ""

[execute]
# "Alt-5" = "Edit ,|sort"

[terminal]
# "Alt-P" = "palette"

# With keys = "vim"; `Help vim` explains these.
[vim.insert]
# "jk" = "<Esc>"
"#;

/// Sets a setting as `apex set` does. An empty value removes it.
pub(crate) fn set(ws: &mut Workspace, key: &str, value: &str) -> Result {
    let value = Some(value).filter(|value| !value.is_empty());
    if let Some(warning) = value.and_then(|value| settings::value_warning(key, value)) {
        return fail(warning);
    }
    ws.require_full_ui()?;
    ws.require_connection()?;
    let op = Setting::new(key, value.map(Into::into)).into();
    let id = ws.session.change_meta(op);
    ws.session.checked.insert(id);
    ws.session.awaited = Some(id);
    if key == settings::KEYS {
        ws.own_vim_keys = None;
    }
    ws.info(match value {
        Some(value) => format!("{key} = {value} in this session"),
        None => format!("{key} follows settings.toml again"),
    });
    Ok(())
}

/// Like [`set`], for a choice that was made on the screen. It is also saved for the user.
pub(crate) fn keep(ws: &mut Workspace, key: &str, value: &str) -> Result {
    check_tool(ws, key, value)?;
    set(ws, key, value)?;
    if !can_save(ws, key) {
        return Ok(());
    }

    let can_differ = settings::refusal_for_project(key, true).is_none();
    let confirmation = if value.is_empty() {
        format!("{key} is removed from your settings, and has its default again")
    } else if can_differ {
        format!("{key} = {value} is saved for all projects; see also “Change a project setting”")
    } else {
        format!("{key} = {value} is saved in your settings")
    };
    save(ws, request(None, key, value), confirmation);
    Ok(())
}

/// Saves a choice in the file of the project with a root. It applies once the daemon has read that.
pub(crate) fn keep_for_project(ws: &mut Workspace, root: &str, key: &str, value: &str) -> Result {
    if !value.is_empty()
        && let Some(warning) = settings::value_warning(key, value)
    {
        return fail(warning);
    }
    check_tool(ws, key, value)?;
    ws.require_full_ui()?;
    ws.require_connection()?;

    let confirmation = match value {
        "" => format!("{key} is removed from {PROJECT_PATH}"),
        _ => format!("{key} = {value} is saved in {PROJECT_PATH}"),
    };
    save(ws, request(Some(root), key, value), confirmation);
    Ok(())
}

/// Refuses to give a role to a tool that is not installed, which would have no effect.
fn check_tool(ws: &Workspace, key: &str, tool: &str) -> Result {
    let is_role = ToolRole::ALL.iter().any(|role| role.setting() == key);
    let is_missing = || TOOL_PROFILE.at(tool).get(ws.state().meta()).is_none();
    if is_role && !tool.is_empty() && is_missing() {
        return fail(format!(
            "{tool} is not one of apex's installed tools; `Tools` lists them"
        ));
    }
    Ok(())
}

/// Switches between vim keys and the standard ones. If the choice cannot be saved, it
/// lasts only for this UI.
pub(crate) fn toggle_vim_keys(ws: &mut Workspace) {
    let is_on = !ws.has_vim_keys();
    let [standard, vim] = settings::KEYMAPS;
    let value = if is_on { vim } else { standard };

    let is_saved = can_save(ws, settings::KEYS) && set(ws, settings::KEYS, value).is_ok();
    ws.own_vim_keys = Some(is_on);

    let (state, hint) = match is_on {
        true => ("vim keys are on", "; Space opens a menu"),
        false => ("vim keys are off", ""),
    };
    ws.info(format!("{state} in this UI{hint}"));
    if is_saved {
        let confirmation = format!("{state}, and saved in your settings{hint}");
        save(ws, request(None, settings::KEYS, value), confirmation);
    }
}

/// Asks the daemon to write a setting. The user sees the confirmation once it has, or its error.
pub(crate) fn save(ws: &mut Workspace, request: Request, confirmation: String) {
    let request = ws.session.ask(request);
    ws.session.checked.insert(request);
    ws.session.confirmation = Some((request, confirmation));
}

pub(crate) fn request(root: Option<&str>, key: &str, value: &str) -> Request {
    Request::Daemon(DaemonRequest::KeepSetting {
        key: key.into(),
        value: value.into(),
        root: root.map(String::from),
    })
}

fn can_save(ws: &Workspace, key: &str) -> bool {
    // The acme preset saves nothing, except the choice to leave it.
    !ws.session.is_acme() || key == preset::SETTING
}

/// Returns the intent that opens `keys.toml`, which is on the UI's machine.
pub(crate) fn open_keys(ws: &mut Workspace, opening: &Opening) -> Result<Option<Intent>> {
    let Some(path) = &opening.keys_path else {
        return fail("there is no configuration directory; set HOME and start apex again");
    };
    if opening.is_remote {
        return fail(format!(
            "a remote session cannot open this machine's keys; edit {path} in a local one"
        ));
    }
    ws.effects.push(Effect::CreateKeys(KEYS_TEMPLATE));
    Ok(Some(Intent::open(path.into(), String::new())))
}
