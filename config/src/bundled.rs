//! The rows and commands of the bundled tools, from their manifests.
//!
//! The daemon publishes these only for a tool that is installed and granted. Until then, they let a
//! familiar key say which tool is missing. They also give the commands of a role their usual labels
//! and effects, whichever tool has the role.

use std::sync::LazyLock;

use apex_replica::model::bundled_tools::{self, BundledTool};
use apex_replica::model::card::{CommandEffect, Declaration, Declarations};
use apex_replica::model::meta::Meta;
use apex_replica::model::records::TOOL_CARD;
use apex_replica::model::tool::ToolRole;
use apex_replica::settings::roles;
use toml::Table;

use crate::actions::{self, Row};
use crate::commands;
use crate::presets::ROLE_KEYS;

/// In the order of [`bundled_tools::TOOLS`].
const MANIFESTS: [&str; bundled_tools::TOOLS.len()] = [
    include_str!("../../plugins/agent/agent.toml"),
    include_str!("../../plugins/debug/debug.toml"),
    include_str!("../../plugins/find/find.toml"),
    include_str!("../../plugins/fmt/fmt.toml"),
    include_str!("../../plugins/git/git.toml"),
    include_str!("../../plugins/lsp/lsp.toml"),
    include_str!("../../plugins/syntax/syntax.toml"),
    include_str!("../../plugins/test/test.toml"),
    include_str!("../../plugins/tree/tree.toml"),
];

struct Declared {
    tool: &'static BundledTool,
    commands: Declarations,
    rows: Vec<Row>,
}

static DECLARED: LazyLock<Vec<Declared>> = LazyLock::new(|| {
    let read = |(tool, manifest): (&'static BundledTool, Table)| {
        let mut rows = actions::parse(manifest["actions"].as_array()?).ok()?;
        rows.retain(|row| !row.is_setting());
        Some(Declared {
            tool,
            commands: commands::parse(manifest["commands"].as_table()?).ok()?,
            rows,
        })
    };
    let tools: Option<_> = manifests().map(read).collect();
    tools.expect("a test reads them")
});

/// Returns each tool with its manifest.
pub fn manifests() -> impl Iterator<Item = (&'static BundledTool, Table)> {
    let parse = |text: &str| text.parse().expect("a test reads them");
    bundled_tools::TOOLS.iter().zip(MANIFESTS.map(parse))
}

/// Returns the effect of a tool's command. A role's command has its usual effect by default, and a
/// tool that declares no commands may stand in for a bundled one.
#[must_use]
pub fn effect(meta: &Meta, tool: &str, name: &str) -> Option<CommandEffect> {
    let own = TOOL_CARD
        .at(tool)
        .get(meta)
        .unwrap_or_default()
        .declarations;
    if let Some(declaration) = own.get(name) {
        return declaration.effect;
    }

    let bundled = DECLARED.iter().find(|it| it.commands.contains_key(name))?;
    let usual = bundled.commands[name].effect;
    if ToolRole::of_command(name).is_some_and(|role| roles::provides(meta, tool, role)) {
        // A menu would swallow the next key, so a tool has to ask for that.
        return usual.filter(|effect| *effect != CommandEffect::Menu);
    }
    let is_namesake = bundled.tool.has_common_name && meta.offers(tool, name);
    usual.filter(|_| own.is_empty() && !is_namesake)
}

/// Returns the first command with such a declaration.
pub fn find_command(
    is_wanted: impl Fn(&Declaration) -> bool,
) -> Option<(&'static String, &'static Declaration)> {
    let mut all = DECLARED.iter().flat_map(|it| &it.commands);
    all.find(|(_, it)| is_wanted(it))
}

/// Returns the tool that declares a command.
#[must_use]
pub fn owner(command: &str) -> Option<&'static str> {
    let found = DECLARED.iter().find(|it| it.commands.contains_key(command));
    found.map(|it| it.tool.name)
}

/// Returns all rows, each with its tool.
pub fn rows() -> impl Iterator<Item = (&'static BundledTool, &'static Row)> {
    DECLARED
        .iter()
        .flat_map(|declared| declared.rows.iter().map(|row| (declared.tool, row)))
}

/// Returns the keys that people expect of a complete installation, with their commands.
pub fn keys() -> impl Iterator<Item = (&'static str, &'static str)> {
    ROLE_KEYS.iter().copied().chain(bundled_tools::KEYS)
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::AttachmentId;
    use apex_replica::model::card::ToolCard;
    use apex_replica::model::entry::AttachmentKind;
    use apex_replica::model::meta::Attachment;
    use apex_replica::model::records::COMMAND;

    use super::*;

    #[test]
    fn each_tool_is_paired_with_its_own_manifest() {
        for (tool, manifest) in manifests() {
            let id = manifest["id"].as_str().unwrap();
            assert!(bundled_tools::is_id_of(tool.name, id), "{id}");
        }
    }

    #[test]
    fn each_key_runs_a_declared_command() {
        for (key, command) in keys() {
            assert!(owner(command).is_some(), "{key}");
        }
    }

    #[test]
    fn a_command_has_its_usual_effect_unless_it_is_a_namesake() {
        let mut meta = Meta::default();
        let tool = Attachment {
            kind: AttachmentKind::Tool,
            name: "t".into(),
        };
        meta.attachments.insert(AttachmentId::new(1), tool);
        let card = ToolCard {
            declarations: commands::parse(&"tidy.effect = 'menu'".parse().unwrap()).unwrap(),
            ..ToolCard::default()
        };
        meta.settings.extend([TOOL_CARD.at("t").entry(card)]);

        assert_eq!(effect(&meta, "t", "tidy"), Some(CommandEffect::Menu));
        assert_eq!(effect(&meta, "t", "Git"), None);
        assert_eq!(effect(&meta, "git", "Git"), Some(CommandEffect::Menu));
        assert_eq!(effect(&meta, "test", "Test"), Some(CommandEffect::Menu));

        meta.settings
            .extend([COMMAND.at("Test").entry(("mine", ""))]);
        assert_eq!(effect(&meta, "mine", "Test"), None);
    }
}
