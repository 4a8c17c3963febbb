//! The `config` interface, and the programs that a tool's configuration file allows.

use std::collections::VecDeque;

use apex_config::servers;
use apex_daemon::project;
use apex_daemon::storage::files::name_of;
use apex_replica::model::records::{PROJECT_SETTING, PathDigest};
use apex_replica::model::tool::ToolRole;
use toml::Value;

use crate::packages::data::Job;
use crate::permissions::programs::Program;
use crate::runtime::bindings::wit::config::{Host, Member, TomlValue, UserFile};
use crate::runtime::bindings::{Code, Result};
use crate::runtime::guest::{Guest, Identity};

/// The `process.run` scope that stands for the user's command lines.
const CONFIGURED: &str = "@configured";
const COMMAND_KEY: &str = "command";
/// The key of a command line that only `apex doctor` runs.
const CHECK_KEY: &str = "check";

impl Host for Guest {
    fn read(&mut self) -> Result<UserFile> {
        read(&self.identity)
    }

    fn read_json(&mut self) -> Result<String> {
        Ok(to_json(parse(&self.identity)?).to_string())
    }

    fn read_values(&mut self) -> Result<Vec<TomlValue>> {
        parse(&self.identity).map(flatten)
    }
}

fn parse(identity: &Identity) -> Result<Value> {
    let UserFile { path, text } = read(identity)?;
    // The error's own text would quote the line, which may hold a token.
    let table = text.parse::<toml::Table>().map_err(|error| {
        let before = text.bytes().take(error.span().map_or(0, |it| it.start));
        let line = before.filter(|it| *it == b'\n').count() + 1;
        Code::Failed.error(format!("{path}:{line}: {}", error.message()))
    })?;
    Ok(Value::Table(table))
}

/// Lists a value and all those inside it, level by level.
fn flatten(root: Value) -> Vec<TomlValue> {
    let mut values = Vec::new();
    let mut waiting = VecDeque::from([root]);
    let mut last_index = 0;
    while let Some(value) = waiting.pop_front() {
        let mut enqueue = |inner| {
            waiting.push_back(inner);
            last_index += 1;
            last_index
        };
        values.push(match value {
            Value::String(text) => TomlValue::Text(text),
            Value::Integer(number) => TomlValue::Integer(number),
            Value::Float(number) => TomlValue::Real(number),
            Value::Boolean(flag) => TomlValue::Boolean(flag),
            Value::Datetime(time) => TomlValue::DateTime(time.to_string()),
            Value::Array(items) => TomlValue::Array(items.into_iter().map(enqueue).collect()),
            Value::Table(table) => {
                let member = |(key, inner)| Member {
                    key,
                    value: enqueue(inner),
                };
                TomlValue::Table(table.into_iter().map(member).collect())
            }
        });
    }
    values
}

fn to_json(value: Value) -> serde_json::Value {
    match value {
        Value::String(it) => it.into(),
        Value::Integer(it) => it.into(),
        Value::Float(it) => it.into(),
        Value::Boolean(it) => it.into(),
        Value::Datetime(it) => it.to_string().into(),
        Value::Array(items) => items.into_iter().map(to_json).collect(),
        Value::Table(table) => table
            .into_iter()
            .map(|(key, it)| (key, to_json(it)))
            .collect(),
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

/// Returns a project's `[server.NAME]` tables, if they are for this tool. A project that is not
/// trusted has none.
pub(super) fn project_servers(guest: &Guest, project: PathDigest) -> Option<String> {
    if *guest.identity.tool != *servers::TOOL && !guest.identity.provides(ToolRole::Code) {
        return None;
    }
    let all = PROJECT_SETTING.members(guest.state.meta());
    let own = all.filter_map(|((of, key), value)| (of == project).then_some((key, value)));
    Some(servers::text(own))
}

/// Returns the tables that packages have for this tool's roles.
fn packaged_tables(identity: &Identity) -> Vec<String> {
    let supplied = identity.supplies().get();
    let jobs = Job::ALL
        .into_iter()
        .filter(|job| identity.provides(job.role()));
    jobs.flat_map(|job| supplied.tables_for(job))
        .map(String::from)
        .collect()
}

/// Returns what to check against the tool's permissions: `@configured` if only the user's file, a
/// package or the project's settings allow the program, and otherwise the program itself.
pub(super) fn permission_subject(guest: &Guest, program: &Program) -> Program {
    let identity = &guest.identity;
    let configured = Program {
        words: vec![CONFIGURED.into()],
        ..program.clone()
    };
    let is_granted = |program: &Program| identity.permissions.needs_trust(program, "").is_ok();
    let is_listed = |text: String| file_lists(&text, COMMAND_KEY, program);
    let of_project = || {
        let root = project::root(&program.directory)?;
        project_servers(guest, PathDigest::of(&name_of(root)))
    };
    if !is_granted(program)
        && is_granted(&configured)
        && (read(identity).is_ok_and(|file| is_listed(file.text))
            || packaged_tables(identity).into_iter().any(is_listed)
            || of_project().is_some_and(is_listed))
    {
        return configured;
    }
    program.clone()
}

/// Returns `@configured` in place of a program that `apex doctor` may run under that scope. A table
/// can list it as its `command` or as its `check`.
pub(crate) fn configured_for_trial(
    identity: &Identity,
    program: &Program,
    project_servers: &str,
) -> Option<Program> {
    let mut texts = packaged_tables(identity);
    texts.extend(read(identity).map(|file| file.text));
    texts.push(project_servers.into());

    let has = |key| texts.iter().any(|text| file_lists(text, key, program));
    let is_listed = has(COMMAND_KEY) || has(CHECK_KEY);
    is_listed.then(|| Program {
        words: vec![CONFIGURED.into()],
        ..program.clone()
    })
}

fn file_lists(text: &str, key: &str, program: &Program) -> bool {
    let table = text.parse().map(Value::Table);
    table.is_ok_and(|table| lists(&table, key, &program.words))
}

fn lists(value: &Value, key: &str, command: &[String]) -> bool {
    match value {
        Value::Table(table) => {
            let listed = table.get(key).and_then(Value::as_array);
            listed.is_some_and(|it| covers(it, command))
                || table.values().any(|item| lists(item, key, command))
        }
        Value::Array(items) => items.iter().any(|item| lists(item, key, command)),
        _ => false,
    }
}

/// A last word `...` after the program allows further arguments.
fn covers(listed: &[Value], command: &[String]) -> bool {
    let matches = |words: &[Value], given: &[String]| {
        let mut pairs = words.iter().zip(given);
        words.len() == given.len()
            && pairs.all(|(it, word)| it.as_str().is_some_and(|it| stands_for(it, word)))
    };
    match listed {
        [start @ .., last] if last.as_str() == Some("...") && !start.is_empty() => command
            .get(..start.len())
            .is_some_and(|given| matches(start, given)),
        _ => matches(listed, command),
    }
}

/// `{path}` in an argument stands for any absolute path, and `{edition}` for a number. No program
/// can take either for an option.
fn stands_for(listed: &str, word: &str) -> bool {
    let in_place_of = |placeholder| {
        let (before, after) = listed.split_once(placeholder)?;
        word.strip_prefix(before)?.strip_suffix(after)
    };
    listed == word
        || in_place_of("{path}").is_some_and(|path| path.starts_with('/'))
        || in_place_of("{edition}").is_some_and(|edition| edition.parse::<u32>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_command_lines_are_listed() {
        let text = "[a.b]\ncommand = ['x', '*']\ncheck = ['z']\n[[c]]\ncommand = ['y']";
        let file = Value::Table(text.parse().unwrap());
        let is_listed = |line: &str| {
            let words = Vec::from_iter(line.split(' ').map(String::from));
            lists(&file, COMMAND_KEY, &words)
        };
        assert!(is_listed("x *") && is_listed("y"));
        for line in ["x", "x a", "x * a", "z"] {
            assert!(!is_listed(line), "{line}");
        }
    }

    #[test]
    fn a_placeholder_never_stands_for_an_option() {
        assert!(stands_for("{edition}", "2024") && !stands_for("{edition}", "-1"));
        assert!(stands_for("{path}", "/a b") && stands_for("--name={path}.x", "--name=/a.x"));
        assert!(!stands_for("{path}", "--plugin=/a") && !stands_for("--name={path}", "/a"));
    }

    #[test]
    fn only_dots_after_a_program_allow_further_arguments() {
        let command = ["a", "b", "c"].map(String::from);
        for (listed, expected) in [
            ("a b c", true),
            ("a ...", true),
            ("a b c ...", true),
            ("a b", false),
            ("a x ...", false),
            ("a ... c", false),
            ("...", false),
            ("a b {path}", false),
        ] {
            let words: Vec<Value> = listed.split(' ').map(Value::from).collect();
            assert_eq!(covers(&words, &command), expected, "{listed}");
        }
    }
}
