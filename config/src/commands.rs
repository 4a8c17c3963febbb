//! The `[commands]` table of a manifest, which tells UIs how a tool's commands behave.
//!
//! The daemon publishes each granted tool's table as a record.

use std::collections::BTreeMap;

use apex_commands::exec::absence::{is_capitalized, will_offer};
use apex_replica::model::meta::Meta;
use apex_replica::model::records::TOOL_COMMANDS;
use toml::{Table, Value};

const COMMAND_COUNT_MAX: usize = 128;
const NAME_LEN_MAX: usize = 64;

/// What a command does to the UI.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Without arguments, it opens a menu that takes the next key.
    Menu,
    /// Without arguments, it shows the tool's panel, or closes it if it has the focus.
    Panel,
    /// It goes to another place.
    Jump,
    /// It is the jump of a Ctrl-click.
    Definition,
    /// It moves the cursor within its window, also for an operator of vim keys.
    Motion,
}

/// One row of the table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Declaration {
    /// What it does to the UI.
    pub effect: Option<Effect>,
    /// The command in whose place it runs if that one cannot.
    pub fallback_for: Option<String>,
    /// Whether it gets the selected lines as `FIRST,LAST` when it does.
    pub takes_lines: bool,
    /// Its label in the context menu of a file.
    pub file_label: Option<String>,
    /// Its label in the context menu of the tool's panel.
    pub panel_label: Option<String>,
    /// Whether the palette and the help leave it out.
    pub is_hidden: bool,
}

/// The values of `on`.
const OCCASIONS: [&str; 3] = ["question", "transcript", "dismissal"];

pub(crate) type Declarations = BTreeMap<String, Declaration>;

/// Reads the table.
///
/// # Errors
/// What is wrong and what to write instead.
pub fn parse(table: &Table) -> Result<Declarations, String> {
    if table.len() > COMMAND_COUNT_MAX {
        return Err(format!(
            "[commands] has more than {COMMAND_COUNT_MAX} commands"
        ));
    }
    let row = |(name, value): (&String, &Value)| match parse_row(name, value) {
        Ok(declaration) => Ok((name.clone(), declaration)),
        Err(why) => Err(format!("[commands] {name:?}: {why}")),
    };
    table.iter().map(row).collect()
}

fn parse_row(name: &str, row: &Value) -> Result<Declaration, &'static str> {
    if !is_name(name) {
        return Err("a command's name must be one short word");
    }
    let row = row
        .as_table()
        .ok_or(r#"use a table, such as { effect = "jump" }"#)?;
    let mut declaration = Declaration::default();
    for (key, value) in row {
        match key.as_str() {
            "effect" => {
                declaration.effect = Some(match value.as_str() {
                    Some("menu") => Effect::Menu,
                    Some("panel") => Effect::Panel,
                    Some("jump") => Effect::Jump,
                    Some("definition") => Effect::Definition,
                    Some("motion") => Effect::Motion,
                    _ => {
                        return Err(
                            r#"effect must be "menu", "panel", "jump", "definition" or "motion""#,
                        );
                    }
                });
            }
            "fallback-for" => {
                let other = value.as_str().filter(|it| is_name(it) && *it != name);
                let other = other.ok_or("fallback-for must name another command")?;
                declaration.fallback_for = Some(other.into());
            }
            "takes-lines" => {
                declaration.takes_lines =
                    value.as_bool().ok_or("takes-lines must be true or false")?;
            }
            "hidden" => {
                declaration.is_hidden = value.as_bool().ok_or("hidden must be true or false")?;
            }
            "on" if value.as_str().is_some_and(|it| OCCASIONS.contains(&it)) => {}
            "on" => return Err(r#"on must be "question", "transcript" or "dismissal""#),
            "file-menu" => declaration.file_label = Some(parse_label(value)?),
            "panel-menu" => declaration.panel_label = Some(parse_label(value)?),
            _ => {
                return Err(
                    "unknown key; use effect, fallback-for, takes-lines, hidden, on, file-menu or \
                     panel-menu",
                );
            }
        }
    }
    Ok(declaration)
}

fn parse_label(value: &Value) -> Result<String, &'static str> {
    let label = value.as_str().filter(|it| is_name(&it.replace(' ', "-")));
    label
        .map(Into::into)
        .ok_or("a menu's label must be a few words")
}

/// Returns whether a word can be the name of a command.
#[must_use]
pub fn is_name(name: &str) -> bool {
    (1..=NAME_LEN_MAX).contains(&name.len())
        && !name.contains(|c: char| c.is_whitespace() || c.is_control())
}

/// Returns the record for a valid manifest, if it has the table.
#[must_use]
pub fn record(tool: &str, manifest: &Table) -> Option<(String, String)> {
    let table = manifest.get("commands")?.as_table()?;
    Some(TOOL_COMMANDS.at(tool).entry(&table.to_string()))
}

fn decode(record: &str) -> Declarations {
    // A newer daemon may publish rows that this UI cannot read.
    let rows = record.parse::<Table>().unwrap_or_default().into_iter();
    rows.filter_map(|(name, row)| Some((name.clone(), parse_row(&name, &row).ok()?)))
        .collect()
}

/// Returns the table that the daemon has published for a tool.
pub(crate) fn published(meta: &Meta, tool: &str) -> Option<Declarations> {
    TOOL_COMMANDS.at(tool).get(meta).map(decode)
}

/// Returns the tool, name and declaration of each command that its tool offers, or is about to.
pub fn offered(meta: &Meta) -> impl Iterator<Item = (&str, String, Declaration)> {
    TOOL_COMMANDS.members(meta).flat_map(move |(tool, record)| {
        // A tool must not make the UI run a built-in command or a program.
        let is_own = move |name: &str| {
            // If the tool never registers such a name, the command is refused.
            let is_safe_early = is_capitalized(name) && apex_commands::exec::find(name).is_none();
            let is_offered = meta.offers(tool, name) && !apex_commands::exec::is_reserved(name);
            is_offered || is_safe_early && will_offer(meta, tool, name)
        };
        decode(record)
            .into_iter()
            .filter(move |(name, _)| is_own(name))
            .map(move |(name, it)| (tool, name, it))
    })
}

/// Returns the command that a tool offers for one of the values of `on`.
#[must_use]
pub fn on(meta: &Meta, tool: &str, occasion: &str) -> Option<String> {
    let table: Table = TOOL_COMMANDS.at(tool).get(meta)?.parse().ok()?;
    let mut rows = table.into_iter();
    let (name, _) =
        rows.find(|(_, row)| row.get("on").and_then(Value::as_str) == Some(occasion))?;
    (meta.offers(tool, &name) && !apex_commands::exec::is_reserved(&name)).then_some(name)
}

#[cfg(test)]
mod tests {
    use apex_replica::ids::AttachmentId;
    use apex_replica::model::entry::AttachmentKind;
    use apex_replica::model::meta::Attachment;
    use apex_replica::model::records::{COMMAND, TOOL_STANDING, TOOL_WORDS};
    use apex_replica::model::tool::{Launch, Standing, ToolRole};

    use super::*;

    #[test]
    fn the_presets_run_only_the_commands_of_roles() {
        use crate::presets::{ROLE_KEYS, STANDARD_KEYS, VIM_COMMANDS, VIM_KEYS};

        let pairs = [ROLE_KEYS, &STANDARD_KEYS, VIM_COMMANDS].concat();
        let of_vim = VIM_KEYS.iter().flat_map(|it| it.1).map(|it| it.2);
        for command in pairs.iter().map(|it| it.1).chain(of_vim) {
            assert!(ToolRole::of_command(command).is_some(), "{command}");
        }
    }

    #[test]
    fn a_tool_declares_only_its_own_commands() {
        let manifest = "[commands]\nDelete.fallback-for = 'X'\nrm.fallback-for = 'X'\n\
                        tidy = { fallback-for = 'X', effect = 'menu' }";
        let mut meta = Meta::default();
        let tool = Attachment {
            kind: AttachmentKind::Tool,
            name: "t".into(),
        };
        meta.attachments.insert(AttachmentId::new(1), tool);
        meta.settings
            .extend(record("t", &manifest.parse().unwrap()));
        meta.settings
            .extend(["Delete", "tidy"].map(|it| COMMAND.at(it).entry(("t", ""))));
        assert_eq!(Vec::from_iter(offered(&meta).map(|it| it.1)), ["tidy"]);
    }

    #[test]
    fn a_starting_tool_declares_neither_a_program_nor_a_built_in_command() {
        let manifest = "commands = { rm = {}, Revert = {}, Mine = {} }";
        let standing = Standing::Enabled {
            launch: Launch(1),
            is_new: true,
        };
        let mut meta = Meta::default();
        meta.settings
            .extend(record("t", &manifest.parse().unwrap()));
        meta.settings.extend([
            TOOL_STANDING.at("t").entry(standing),
            TOOL_WORDS.at("t").entry(vec!["rm", "Revert", "Mine"]),
        ]);

        let names = offered(&meta).map(|(_, name, _)| name);
        assert_eq!(Vec::from_iter(names), ["Mine"]);
    }

    #[test]
    fn invalid_rows_are_refused() {
        for row in [
            "A = 1",
            "'A B' = {}",
            "A.effect = 'x'",
            "A.fallback-for = 'A'",
            "A.takes-lines = 1",
            "A.b = 1",
            "A.hidden = 1",
            "A.file-menu = ''",
            "A.panel-menu = 1",
        ] {
            let error = parse(&row.parse().unwrap()).unwrap_err();
            assert!(error.starts_with("[commands] \"A"), "{error}");
        }
    }
}
