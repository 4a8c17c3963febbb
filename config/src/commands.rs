//! Internal: the `[commands]` table of a manifest, which tells UIs how a tool's commands behave.
//!
//! The daemon publishes each granted tool's table as a record. The bundled manifests are also built
//! in, for a tool that is not running and for a daemon that publishes none.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use apex_core::model::meta::Meta;
use apex_core::model::records::TOOL_COMMANDS;
use apex_core::protocol::v2::ErrorCode;
use toml::{Table, Value};

use crate::actions::{self, Row};

/// The bundled tools whose names and commands users could give to their own in earlier releases.
pub const LATECOMERS: [&str; 3] = ["agent", "debug", "test"];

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

type Declarations = BTreeMap<String, Declaration>;

struct Bundled {
    tool: &'static str,
    commands: Declarations,
    keys: Table,
    rows: Vec<Row>,
}

static BUNDLED: LazyLock<[Bundled; 9]> = LazyLock::new(|| {
    [
        ("agent", include_str!("../../plugins/agent/agent.toml")),
        ("debug", include_str!("../../plugins/debug/debug.toml")),
        ("find", include_str!("../../plugins/find/find.toml")),
        ("fmt", include_str!("../../plugins/fmt/fmt.toml")),
        ("git", include_str!("../../plugins/git/git.toml")),
        ("lsp", include_str!("../../plugins/lsp/lsp.toml")),
        ("syntax", include_str!("../../plugins/syntax/syntax.toml")),
        ("test", include_str!("../../plugins/test/test.toml")),
        ("tree", include_str!("../../plugins/tree/tree.toml")),
    ]
    .map(|(tool, manifest)| {
        let manifest: Table = manifest.parse().expect("a test reads it");
        let table = |name| manifest.get(name).and_then(Value::as_table).cloned();
        let rows = manifest.get("actions").and_then(Value::as_array);
        Bundled {
            tool,
            rows: actions::parse(rows.map_or(&[], Vec::as_slice)).expect("a test reads it"),
            commands: parse(&table("commands").unwrap_or_default()).expect("a test reads it"),
            keys: table("keys").unwrap_or_default(),
        }
    })
});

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

fn is_name(name: &str) -> bool {
    (1..=NAME_LEN_MAX).contains(&name.len())
        && !name.contains(|c: char| c.is_whitespace() || c.is_control())
}

/// Returns the record for a valid manifest, if it has the table.
#[must_use]
pub fn record(tool: &str, manifest: &str) -> Option<(String, String)> {
    let manifest: Table = manifest.parse().ok()?;
    let table = manifest.get("commands")?.as_table()?;
    Some(TOOL_COMMANDS.at(tool).entry(&table.to_string()))
}

fn decode(record: &str) -> Declarations {
    // A newer daemon may publish rows that this UI cannot read.
    let rows = record.parse::<Table>().unwrap_or_default().into_iter();
    rows.filter_map(|(name, row)| Some((name.clone(), parse_row(&name, &row).ok()?)))
        .collect()
}

/// Returns the effect of a tool's command. A tool without the table may stand in for a bundled one.
#[must_use]
pub fn effect(meta: &Meta, tool: &str, name: &str) -> Option<Effect> {
    match TOOL_COMMANDS.at(tool).get(meta) {
        Some(record) => decode(record).get(name)?.effect,
        None => {
            let bundled = BUNDLED.iter().find(|it| it.commands.contains_key(name))?;
            let is_namesake = LATECOMERS.contains(&bundled.tool) && meta.offers(tool, name);
            bundled.commands[name].effect.filter(|_| !is_namesake)
        }
    }
}

/// Returns the first such command that its tool offers, or else a bundled tool's.
pub fn find(
    meta: &Meta,
    is_wanted: impl Fn(&Declaration) -> bool,
) -> Option<(String, Declaration)> {
    let offered = offered(meta).map(|(_, name, it)| (name, it));
    let bundled = BUNDLED.iter().flat_map(|it| it.commands.clone());
    offered.chain(bundled).find(|(_, it)| is_wanted(it))
}

/// Internal: the code with which the tool host asks the daemon for a command's [`fallback`].
/// Scripts never see it.
#[doc(hidden)]
pub const DECLINED: ErrorCode = ErrorCode::NotFound;

/// Internal: returns the line that runs if a tool declines a script's, if another tool offers it.
#[doc(hidden)]
#[must_use]
pub fn fallback(meta: &Meta, line: &str) -> Option<String> {
    let word = line.split_whitespace().next()?;
    let (_, name, _) = offered(meta).find(|it| it.2.fallback_for.as_deref() == Some(word))?;
    Some(line.replacen(word, &name, 1))
}

/// Returns the tool, name and declaration of each command that its tool offers.
pub fn offered(meta: &Meta) -> impl Iterator<Item = (&str, String, Declaration)> {
    TOOL_COMMANDS.members(meta).flat_map(move |(tool, record)| {
        // A tool must not make the UI run a built-in command or a program.
        let is_own =
            move |name: &str| meta.offers(tool, name) && !apex_core::exec::is_reserved(name);
        decode(record)
            .into_iter()
            .filter(move |(name, _)| is_own(name))
            .map(move |(name, it)| (tool, name, it))
    })
}

/// Internal: returns the command that a tool offers for one of the values of `on`.
#[doc(hidden)]
#[must_use]
pub fn on(meta: &Meta, tool: &str, occasion: &str) -> Option<String> {
    let table: Table = TOOL_COMMANDS.at(tool).get(meta)?.parse().ok()?;
    let mut rows = table.into_iter();
    let (name, _) =
        rows.find(|(_, row)| row.get("on").and_then(Value::as_str) == Some(occasion))?;
    (meta.offers(tool, &name) && !apex_core::exec::is_reserved(&name)).then_some(name)
}

/// Returns the granted tool that declares a command line's command, if no tool offers it now.
#[must_use]
pub fn absent_tool<'a>(meta: &'a Meta, line: &str) -> Option<&'a str> {
    let name = line.split_whitespace().next()?;
    // A declaration must not disable a program or a built-in command.
    let is_free = name.starts_with(char::is_uppercase)
        && apex_core::exec::find(name).is_none()
        && meta.tool_of(name).is_none();
    let mut tools = TOOL_COMMANDS.members(meta).filter(|_| is_free);
    let (tool, _) = tools.find(|(_, record)| decode(record).contains_key(name))?;
    Some(tool)
}

/// Returns the bundled tool that declares a command.
#[must_use]
pub fn bundled_tool(name: &str) -> Option<&'static str> {
    let found = BUNDLED.iter().find(|it| it.commands.contains_key(name));
    found.map(|it| it.tool)
}

/// Returns the rows of the bundled tools, each with its tool.
pub fn bundled_rows() -> impl Iterator<Item = (&'static str, &'static Row)> {
    BUNDLED
        .iter()
        .flat_map(|bundled| bundled.rows.iter().map(|row| (bundled.tool, row)))
}

/// Returns the default keys of the bundled tools, with their commands.
pub fn bundled_keys() -> impl Iterator<Item = (&'static str, &'static str)> {
    let bindings = BUNDLED.iter().flat_map(|it| &it.keys);
    bindings.filter_map(|(key, command)| Some((key.as_str(), command.as_str()?)))
}

#[cfg(test)]
mod tests {
    use apex_core::ids::AttachmentId;
    use apex_core::model::entry::AttachmentKind;
    use apex_core::model::meta::Attachment;
    use apex_core::model::records::COMMAND;

    use super::*;

    #[test]
    fn each_bundled_key_runs_a_declared_command() {
        for (key, command) in bundled_keys() {
            assert!(bundled_tool(command).is_some(), "{key}");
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
        meta.settings.extend(record("t", manifest));
        meta.settings
            .extend(["Delete", "tidy"].map(|it| COMMAND.at(it).entry(("t", ""))));
        let found = find(&meta, |it| it.fallback_for.as_deref() == Some("X"));
        assert_eq!(found.unwrap().0, "tidy");
        assert_eq!(effect(&meta, "t", "tidy"), Some(Effect::Menu));
        assert_eq!(effect(&meta, "t", "Git"), None);
        assert_eq!(effect(&meta, "git", "Git"), Some(Effect::Menu));
        assert_eq!(effect(&meta, "test", "Test"), Some(Effect::Menu));
        meta.settings
            .extend([COMMAND.at("Test").entry(("mine", ""))]);
        assert_eq!(effect(&meta, "mine", "Test"), None);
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
