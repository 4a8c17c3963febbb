//! The `[commands]` table of a manifest, which tells UIs how a tool's commands behave.

use apex_replica::model::card::{CommandEffect, Declaration, Declarations, Occasion};
use toml::{Table, Value};

const COMMAND_COUNT_MAX: usize = 128;
const NAME_LEN_MAX: usize = 64;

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
                let effect = value.as_str().and_then(CommandEffect::named);
                let expected =
                    r#"effect must be "menu", "panel", "jump", "definition" or "motion""#;
                declaration.effect = Some(effect.ok_or(expected)?);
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
            "on" => {
                let occasion = value.as_str().and_then(Occasion::named);
                let expected = r#"on must be "question", "transcript" or "dismissal""#;
                declaration.occasion = Some(occasion.ok_or(expected)?);
            }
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

#[cfg(test)]
mod tests {
    use apex_replica::model::tool::ToolRole;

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
