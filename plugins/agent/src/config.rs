//! The agents in the user's `tools/agent.toml`.

use std::collections::BTreeMap;

use apex_sdk::{Error, Result, config};
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    default: Option<String>,
    #[serde(default)]
    agent: BTreeMap<String, Program>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Program {
    #[serde(skip)]
    pub name: String,
    pub command: Vec<String>,
}

/// Returns the agent with this name, or else the default one.
pub fn find(name: Option<&str>) -> Result<Program> {
    let file = config::read()?;
    choose(&file.text, name).map_err(|why| Error::failed(format!("{}: {why}", file.path)))
}

fn choose(text: &str, name: Option<&str>) -> Result<Program, String> {
    // The full message would quote the line, which may have a key in it.
    let mut file: File = toml::from_str(text).map_err(|error| {
        let before = text.bytes().take(error.span().map_or(0, |it| it.start));
        let line = before.filter(|it| *it == b'\n').count() + 1;
        format!("line {line}: {}", error.message())
    })?;
    let names = Vec::from_iter(file.agent.keys().cloned());
    let name = match (name.or(file.default.as_deref()), names.as_slice()) {
        (_, []) => {
            let example = "[agent.NAME]\ncommand = [\"PROGRAM\", \"ARGUMENT\"]";
            return Err(format!("no agent is configured; add one:\n{example}"));
        }
        (Some(name), _) => name,
        (None, [only]) => only,
        (None, _) => {
            let all = names.join(", ");
            return Err(format!(
                "choose one of {all} with `Agent new NAME`, or set `default`"
            ));
        }
    };
    match file.agent.remove(name) {
        None => Err(format!(
            "no agent {name}; run `Agent new` with one of {}",
            names.join(", ")
        )),
        Some(it) if it.command.is_empty() => {
            Err(format!("{name} has an empty command; name its program"))
        }
        Some(it) => Ok(Program {
            name: name.into(),
            ..it
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_agent_is_chosen_or_the_error_says_what_to_do() {
        let two = "agent.a.command = ['x']\nagent.b.command = ['y']\n";
        for (text, name, expected) in [
            ("agent.a.command = ['x']", None, "a runs x"),
            (two, Some("b"), "b runs y"),
            (&format!("{two}default = 'b'"), None, "b runs y"),
            (two, None, "choose one of a, b"),
            (two, Some("c"), "no agent c"),
            ("", None, "no agent is configured"),
            ("agent.a.command = []", None, "a has an empty command"),
            ("[agent.a]\ncomand = ['x']", None, "line 2: unknown field"),
        ] {
            let found = choose(text, name).map(|it| format!("{} runs {}", it.name, it.command[0]));
            let (Ok(found) | Err(found)) = found;
            assert!(found.starts_with(expected), "{found}");
        }
    }
}
