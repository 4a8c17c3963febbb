//! The known agents, and those in the user's `tools/agent.toml`.

use std::collections::BTreeMap;

use apex_sdk::{Error, ErrorKind, Result, config, formats, programs};
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    default: Option<String>,
    #[serde(default)]
    agent: BTreeMap<String, Program>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Program {
    #[serde(skip)]
    pub name: String,
    #[serde(skip)]
    is_configured: bool,
    pub command: Vec<String>,
    pub install: Option<String>,
    /// The command that logs in, if the agent names none.
    pub login: Option<Vec<String>>,
    /// Whether the project's files are saved before each turn.
    pub save: Option<bool>,
}

pub struct Agents {
    default: Option<String>,
    all: BTreeMap<String, Program>,
}

impl Agents {
    pub fn load() -> Result<Self> {
        let file = config::read()?;
        Self::with(&file.text).map_err(|why| Error::failed(format!("{}: {why}", file.path)))
    }

    fn with(text: &str) -> Result<Self, String> {
        let mut all = parse(include_str!("agents.toml"))?.agent;
        let File { default, agent } = parse(text)?;
        for (name, own) in agent {
            let known = all.remove(&name).unwrap_or_default();
            let is_configured = !own.command.is_empty();
            let program = Program {
                is_configured,
                command: if is_configured {
                    own.command
                } else {
                    known.command
                },
                install: own.install.or(known.install),
                login: own.login.or(known.login),
                save: own.save.or(known.save),
                ..own
            };
            if program.command.is_empty() {
                return Err(format!("{name} has an empty command; name its program"));
            }
            all.insert(name, program);
        }
        all.iter_mut()
            .for_each(|(name, it)| it.name.clone_from(name));
        Ok(Self { default, all })
    }

    pub fn named(&self, name: &str) -> Result<Program> {
        self.all.get(name).cloned().ok_or_else(|| {
            let names = Vec::from_iter(self.all.keys().map(String::as_str)).join(", ");
            Error::failed(format!(
                "no agent {name}; run `Agent new` with one of {names}"
            ))
        })
    }

    /// Returns the agents to choose from if none is named: the default one, or else the user's own,
    /// or else the known ones that are installed. There is at least one.
    pub fn candidates(&self, root: &str) -> Result<Vec<Program>> {
        self.choose(|it| it.is_installed(root))
    }

    /// Returns every agent that can run, with the commands that install the others.
    pub fn survey(&self, root: &str) -> Result<Vec<(Program, bool)>> {
        let all = self.all.values();
        all.map(|it| Ok((it.clone(), it.is_installed(root)?)))
            .collect()
    }

    fn choose(&self, is_installed: impl Fn(&Program) -> Result<bool>) -> Result<Vec<Program>> {
        if let Some(name) = &self.default {
            return Ok(vec![self.named(name)?]);
        }
        let mut found = Vec::from_iter(self.all.values().filter(|it| it.is_configured).cloned());
        if found.is_empty() {
            for program in self.all.values() {
                found.extend(is_installed(program)?.then(|| program.clone()));
            }
        }
        if found.is_empty() {
            let commands = self.all.values().filter_map(|it| it.install.as_deref());
            return Err(Error::failed(format!(
                "No agent is installed. Run one of these, or see `Help agents`:\n{}",
                Vec::from_iter(commands).join("\n")
            )));
        }
        Ok(found)
    }
}

impl Program {
    fn is_installed(&self, root: &str) -> Result<bool> {
        programs::is_installed(&self.command, root).map_err(|error| match error.kind() {
            ErrorKind::NotGranted if !self.is_configured => {
                let advice = "trust the project, and run `Grant agent`";
                Error::failed(format!(
                    "Cannot look for agents: {}; {advice}",
                    error.message
                ))
            }
            _ => error,
        })
    }

    pub fn advice(&self) -> String {
        match &self.install {
            Some(command) => format!("run `{command}`"),
            None => "install it, or edit tools/agent.toml".into(),
        }
    }
}

fn parse(text: &str) -> Result<File, String> {
    toml::from_str(text).map_err(|it| formats::at_line(text, it.span(), it.message()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn agents_are_offered_or_the_error_says_what_to_do() {
        let two = "agent.a.command = ['x']\nagent.b.command = ['y']\n";
        for (text, installed, expected) in [
            ("agent.a.command = ['x']", "claude", "x"),
            (two, "", "x y"),
            (&format!("{two}default = 'b'"), "", "y"),
            ("default = 'c'", "", "no agent c"),
            ("", "gemini", "gemini"),
            (
                "agent.codex.save = false",
                "claude codex",
                "claude-agent-acp codex-acp",
            ),
            (include_str!("../fixtures/config-2.toml"), "", "env"),
            ("", "", "No agent is installed"),
            ("agent.a.command = []", "", "a has an empty command"),
            ("[agent.a]\ncomand = ['x']", "", "line 2: unknown field"),
        ] {
            let found = Agents::with(text).and_then(|agents| {
                let found = agents.choose(|it| Ok(installed.contains(&it.name)));
                let programs = found.map_err(|it| it.message)?.into_iter();
                Ok(Vec::from_iter(programs.map(|it| it.command[0].clone())).join(" "))
            });
            let (Ok(found) | Err(found)) = found;
            assert!(found.starts_with(expected), "{found}");
        }
    }
}
