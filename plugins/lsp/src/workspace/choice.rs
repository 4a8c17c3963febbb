//! The servers that a file asks for, before it is known which of them are installed.

use std::rc::Rc;

use crate::config::ServerConfig;
use crate::document::SourceFile;

#[derive(Default)]
pub struct Choice {
    /// The servers that the file's language names. The first usable one of each list runs.
    pub alternatives: Vec<Vec<Rc<ServerConfig>>>,
    /// The servers whose own `languages` or `files` include the file. They all run.
    pub own: Vec<Rc<ServerConfig>>,
    /// The names that no table defines.
    pub unknown: Vec<String>,
}

impl Choice {
    pub fn new(configs: &[Rc<ServerConfig>], file: &SourceFile) -> Self {
        let is_usable = |it: &ServerConfig| it.enabled && !it.language_id(file).is_empty();
        let own = configs.iter().filter(|it| it.lists(file) && is_usable(it));
        let mut choice = Self {
            own: own.cloned().collect(),
            ..Self::default()
        };
        for names in file.server_names() {
            let mut list = Vec::new();
            for name in names {
                match configs.iter().find(|config| config.name == name) {
                    Some(config) => list.push(Rc::clone(config)),
                    None => choice.unknown.push(name.into()),
                }
            }
            let is_replaced = |it: &ServerConfig| choice.own.iter().any(|own| own.replaces(it));
            // The user has made the choice, but may rely on having an original server as well.
            if list.iter().any(|it| is_replaced(it)) {
                list.retain(|it| it.is_original() && !is_replaced(it));
            }
            list.retain(|it| it.languages.is_empty() && is_usable(it));
            choice
                .alternatives
                .extend((!list.is_empty()).then_some(list));
        }
        choice
    }

    pub fn includes(&self, name: &str) -> bool {
        let mut all = self.alternatives.iter().flatten().chain(&self.own);
        all.any(|config| config.name == name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config;

    /// Describes the choice for a Python file as `ALTERNATIVES; OWN; UNKNOWN`.
    fn choose(user: &str, servers: &str) -> String {
        let file = SourceFile {
            path: "/p/a.py".into(),
            language: "python".into(),
            servers: servers.into(),
            ..SourceFile::default()
        };
        let choice = Choice::new(&config::parse(&[], user, "").unwrap(), &file);
        let names = |list: &Vec<Rc<ServerConfig>>| {
            Vec::from_iter(list.iter().map(|config| config.name.as_str())).join("|")
        };
        let alternatives = Vec::from_iter(choice.alternatives.iter().map(names)).join(" ");
        let (own, unknown) = (names(&choice.own), choice.unknown.join(" "));
        format!("{alternatives}; {own}; {unknown}")
    }

    #[test]
    fn the_users_tables_keep_their_meaning_and_start_no_program_twice() {
        let table = |name, command| {
            format!("[server.{name}]\ncommand = {command}\nlanguages = ['Python']\n")
        };
        for (user, expected) in [
            (String::new(), "pyright|ty|pylsp ruff; ; "),
            ("server.pyright.enabled = false".into(), "ty|pylsp ruff; ; "),
            (
                "server.ty.languages = ['c']".into(),
                "pyright|pylsp ruff; ; ",
            ),
            (
                table("ruff", "['ruff', 'server']"),
                "pyright|ty|pylsp; ruff; ",
            ),
            (
                table("lint", "['/bin/ruff', 'server', '-q']"),
                "pyright|ty|pylsp; lint; ",
            ),
            (table("pylsp", "['pylsp']"), "pyright ruff; pylsp; "),
            (
                table("z", "['z']") + &table("ruff", "['r']"),
                "pyright|ty|pylsp; z|ruff; ",
            ),
        ] {
            assert_eq!(choose(&user, "pyright|ty|pylsp ruff"), expected, "{user}");
        }
        assert_eq!(choose("", "pyrite|ty"), "ty; ; pyrite");
    }
}
