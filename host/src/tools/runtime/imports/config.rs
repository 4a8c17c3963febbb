//! The `config` interface, and the programs that a tool's configuration file allows.

use toml::Value;

use crate::project;
use crate::storage::files::name_of;
use crate::tools::permissions::programs::Program;
use crate::tools::runtime::bindings::wit::config::{Host, UserFile};
use crate::tools::runtime::bindings::{Code, Result};
use crate::tools::runtime::guest::{Guest, Identity};

/// The `process.run` scope that stands for the user's command lines.
const CONFIGURED: &str = "@configured";

impl Host for Guest {
    fn read(&mut self) -> Result<UserFile> {
        read(&self.identity)
    }
}

fn read(identity: &Identity) -> Result<UserFile> {
    let name = format!("tools/{}.toml", identity.tool);
    // A dry run has no trust store, and must not depend on this machine's files.
    let Some(store) = &identity.trust else {
        return Ok(UserFile {
            path: name,
            text: String::new(),
        });
    };
    let path = store.path().with_file_name(name);
    let text = project::read_config(&path).map_err(|why| Code::Failed.error(why.to_string()))?;
    Ok(UserFile {
        path: name_of(&path),
        text: text.unwrap_or_default(),
    })
}

/// Returns what to check against the tool's permissions: `@configured` if only the user's file
/// allows the program, and otherwise the program itself.
pub(super) fn permission_subject(identity: &Identity, program: &Program) -> Program {
    let configured = Program {
        words: vec![CONFIGURED.into()],
        ..program.clone()
    };
    let is_granted = |program: &Program| identity.permissions.needs_trust(program, "").is_ok();
    if !is_granted(program)
        && is_granted(&configured)
        && let Ok(file) = read(identity)
        && let Ok(table) = file.text.parse()
        && lists(&Value::Table(table), &program.words.clone().into())
    {
        return configured;
    }
    program.clone()
}

fn lists(value: &Value, command: &Value) -> bool {
    match value {
        Value::Table(table) => {
            table.get("command") == Some(command) || table.values().any(|item| lists(item, command))
        }
        Value::Array(items) => items.iter().any(|item| lists(item, command)),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_command_lines_are_listed() {
        let text = "[a.b]\ncommand = ['x', '*']\ncheck = ['z']\n[[c]]\ncommand = ['y']";
        let file = Value::Table(text.parse().unwrap());
        let is_listed = |line: &str| lists(&file, &line.split(' ').collect::<Vec<_>>().into());
        assert!(is_listed("x *") && is_listed("y"));
        for line in ["x", "x a", "x * a", "z"] {
            assert!(!is_listed(line), "{line}");
        }
    }
}
