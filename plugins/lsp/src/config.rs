//! The server definitions: the built-in ones, overridden by the user's `tools/lsp.toml`.

use std::collections::BTreeMap;
use std::rc::Rc;

use serde::Deserialize;
use serde_json::Value;
use toml::Spanned;

use crate::protocol::watchers::Glob;

const BUILT_IN: &str = include_str!("servers.toml");

/// One `[server.NAME]` table. `docs/language-servers.md` describes the keys.
#[derive(Debug, Deserialize, PartialEq)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct ServerConfig {
    #[serde(skip)]
    pub name: String,
    pub enabled: bool,
    pub command: Vec<String>,
    pub languages: Vec<String>,
    pub files: Vec<String>,
    pub roots: Vec<String>,
    pub settings: Value,
    pub initialization_options: Value,
    pub format_on_put: bool,
    pub timeout_seconds: u32,
    pub install: String,
    /// Run by `apex doctor`.
    check: Vec<String>,
}

impl Default for ServerConfig {
    fn default() -> Self {
        Self {
            name: String::new(),
            enabled: true,
            command: Vec::new(),
            languages: Vec::new(),
            files: Vec::new(),
            roots: Vec::new(),
            settings: Value::Null,
            initialization_options: Value::Null,
            format_on_put: false,
            timeout_seconds: 20,
            install: String::new(),
            check: Vec::new(),
        }
    }
}

impl ServerConfig {
    /// Returns the protocol's `languageId` for a file, or `None` if this server does not handle it.
    pub fn language_id<'a>(&'a self, path: &'a str, language: &'a str) -> Option<&'a str> {
        let name = path.rsplit('/').next()?;
        let extension = name.rsplit('.').next()?;
        if self.languages.iter().any(|known| known == language) {
            return Some(match language {
                "tsx" => "typescriptreact",
                "javascript" if extension == "jsx" => "javascriptreact",
                "bash" => "shellscript",
                _ => language,
            });
        }
        let is_listed = self.files.iter().any(|glob| Glob::new(glob).matches(name));
        is_listed.then(|| self.languages.first().map_or(extension, String::as_str))
    }

    /// Returns what to do if the program is missing or broken.
    pub fn remedy(&self) -> String {
        match self.install.as_str() {
            "" => "check its command in tools/lsp.toml, then run `Lsp restart`".into(),
            install => format!("run `{install}`, then `Lsp restart`"),
        }
    }

    /// Returns a dotted section of the settings. They may omit the server's own name.
    pub fn section(&self, section: &str) -> &Value {
        let mut keys = section.split('.').filter(|key| !key.is_empty()).peekable();
        keys.next_if(|key| *key == self.name && self.settings.get(*key).is_none());
        keys.fold(&self.settings, |value, key| &value[key])
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File<T> {
    #[serde(default = "BTreeMap::new")]
    server: BTreeMap<Spanned<String>, T>,
}

/// Returns the enabled servers: the built-in ones, then the user's in the order of the file.
pub fn parse(user: &str) -> Result<Vec<Rc<ServerConfig>>, String> {
    let at = |offset: usize, message: &str| {
        let line = user
            .bytes()
            .take(offset)
            .filter(|byte| *byte == b'\n')
            .count()
            + 1;
        format!("line {line}: {message}")
    };
    let locate =
        |error: toml::de::Error| at(error.span().unwrap_or_default().start, error.message());
    // Merging loses the positions, so types and keys are checked first.
    toml::from_str::<File<ServerConfig>>(user).map_err(locate)?;
    let mut tables: Vec<(Spanned<String>, Value)> = Vec::new();
    for text in [BUILT_IN, user] {
        let file: File<Value> = toml::from_str(text).map_err(locate)?;
        let mut servers = Vec::from_iter(file.server);
        servers.sort_by_key(|(name, _)| name.span().start);
        for (name, table) in servers {
            match tables.iter_mut().find(|(known, _)| *known == name) {
                Some((known, base)) => {
                    *known = name;
                    merge(base, table);
                }
                None => tables.push((name, table)),
            }
        }
    }
    let mut servers = Vec::new();
    for (name, table) in tables {
        let invalid =
            |problem: &str| at(name.span().start, &format!("{} {problem}", name.get_ref()));
        let mut server: ServerConfig =
            serde_json::from_value(table).map_err(|error| invalid(&error.to_string()))?;
        if server.command.is_empty() {
            return Err(invalid(
                "needs a command, such as command = [\"server\", \"--stdio\"]",
            ));
        }
        if server.languages.is_empty() && server.files.is_empty() {
            return Err(invalid("needs `languages` or `files`"));
        }
        if server.timeout_seconds == 0 {
            return Err(invalid("needs a timeout of at least one second"));
        }
        server.name = name.into_inner();
        servers.extend(server.enabled.then(|| Rc::new(server)));
    }
    Ok(servers)
}

fn merge(base: &mut Value, overrides: Value) {
    match (base, overrides) {
        (Value::Object(base), Value::Object(overrides)) => {
            for (key, value) in overrides {
                merge(base.entry(key).or_insert(Value::Null), value);
            }
        }
        (base, value) => *base = value,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manifest_permits_every_built_in_command() {
        let servers = parse("").unwrap();
        assert_eq!(servers.len(), 5);
        for server in servers {
            let scope = format!("scope = \"{}\"", server.command.join(" "));
            assert!(include_str!("../lsp.toml").contains(&scope), "{scope}");
        }
    }

    #[test]
    fn the_user_overrides_disables_and_adds_servers() {
        let text = "[server.zls]\r\ncommand = ['zls']\r\nfiles = ['*.{zig,zon}']\r\n\
                    [server.gopls]\r\nenabled = false\r\n\
                    [server.rust-analyzer.settings]\r\ncheck.command = 'clippy'\r\n";
        let servers = parse(text).unwrap();
        assert_eq!(servers[0].command, ["rust-analyzer"]);
        assert_eq!(servers[0].section("rust-analyzer.check.command"), "clippy");
        assert!(servers[0].section("other").is_null());
        assert_eq!(servers[1].name, "clangd");
        assert_eq!(servers[4].language_id("/p/a.zig", ""), Some("zig"));
        assert_eq!(servers[4].language_id("/p/a.c", "c"), None);
    }

    #[test]
    fn errors_name_the_line_and_the_cause() {
        for (text, cause) in [
            ("[server.a]\ncomand = []", "unknown field `comand`"),
            ("[server.a]\ncommand = 'a'", "expected a sequence"),
            ("\n[server.a]\nfiles = ['*']", "a needs a command"),
            ("\n[servers.a]", "unknown field `servers`"),
        ] {
            let error = parse(text).unwrap_err();
            assert!(
                error.starts_with("line 2: ") && error.contains(cause),
                "{error}"
            );
        }
    }
}
