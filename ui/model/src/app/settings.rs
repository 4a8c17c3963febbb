//! Changes the session's settings and opens the user's key bindings.

use apex_config::settings;
use apex_core::model::records::Setting;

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

/// Switches between vim keys and the standard ones, in this UI only.
pub(crate) fn toggle_vim_keys(ws: &mut Workspace) {
    ws.own_vim_keys = Some(!ws.has_vim_keys());
    ws.info(match ws.has_vim_keys() {
        true => r#"vim keys are on: Space opens a menu; keys = "vim" in settings.toml keeps them"#,
        false => "vim keys are off in this UI",
    });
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
