//! Starts each language server in the `lsp` tool's configuration that is installed.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;
use std::{env, fs};

use apex_client::config;
use apex_replica::model::bundled_tools::tables;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::process::Command;
use tokio::sync::Semaphore;

use super::handshake::{self, first_line};
use super::programs::Programs;
use super::report::Finding;
use super::settings::read_project_file;
use crate::sources;

const BUILT_IN: &str = tables::SERVERS;
const CLIENT: &str = tables::CLIENT_CAPABILITIES;
const USER_FILE: &str = tables::USER_SERVERS;
/// The built-in servers that get a warning of their own if they are missing.
const COMMON: [&str; 5] = [
    "clangd",
    "gopls",
    "pyright",
    "rust-analyzer",
    "typescript-language-server",
];
const TIMEOUT_SECONDS: u64 = 20;
const RUNNING_COUNT_MAX: usize = 4;

#[derive(Default, Deserialize)]
#[serde(default)]
struct File {
    server: BTreeMap<String, toml::Table>,
}

/// The keys of a server that matter here.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
struct Server {
    enabled: Option<bool>,
    command: Vec<String>,
    check: Vec<String>,
    install: Option<String>,
    initialization_options: Value,
    timeout_seconds: Option<u64>,
    tentative: bool,
    /// Whether the user probably wants it.
    #[serde(skip)]
    is_expected: bool,
}

pub(super) async fn check(programs: Programs) -> Vec<Finding> {
    let servers = match servers(&programs) {
        Ok(servers) => servers,
        Err(error) => return vec![Finding::error(error, format!("correct {USER_FILE}"))],
    };
    let shared = Arc::new((programs, Semaphore::new(RUNNING_COUNT_MAX)));
    let start = |(name, server): (String, Server)| {
        let (shared, own_name) = (Arc::clone(&shared), name.clone());
        let task = tokio::spawn(async move {
            let _permit = shared.1.acquire().await;
            examine(&own_name, &server, &shared.0).await
        });
        (name, task)
    };
    let (mut findings, mut missing) = (Vec::new(), Vec::new());
    for (name, task) in servers.into_iter().map(start).collect::<Vec<_>>() {
        match task.await {
            Ok(Some(finding)) => findings.push(finding),
            _ => missing.push(name),
        }
    }
    findings.extend(Finding::not_installed(&missing));
    findings
}

/// Returns the enabled servers, with the keys of the user and of a trusted project.
fn servers(programs: &Programs) -> Result<BTreeMap<String, Server>, String> {
    let mut tables = config::from_toml::<File>(sources::file(BUILT_IN).unwrap_or_default())?.server;
    let user = config::load(USER_FILE, config::from_toml::<File>)?.server;
    let project = programs.trusted_root().and_then(project_file);
    let mut expected = COMMON.map(String::from).to_vec();
    for (name, table) in user.into_iter().chain(project.unwrap_or_default().server) {
        expected.push(name.clone());
        tables.entry(name).or_default().extend(table);
    }
    let mut servers = BTreeMap::new();
    for (name, table) in tables {
        let invalid = |error: toml::de::Error| format!("server {name}: {}", error.message());
        let mut server: Server = table.try_into().map_err(invalid)?;
        server.is_expected = expected.contains(&name);
        servers.extend((server.enabled != Some(false)).then_some((name, server)));
    }
    Ok(servers)
}

fn project_file(root: &Path) -> Option<File> {
    let values = read_project_file(root, true).ok()?.values;
    let text = apex_config::servers::text(values.iter().map(|(key, it)| (&**key, &**it)));
    config::from_toml(&text).ok()
}

/// Returns `None` for a server that is neither installed nor expected.
async fn examine(name: &str, server: &Server, programs: &Programs) -> Option<Finding> {
    let warn = |problem: &str| {
        let fallback = || format!("install it, or correct its command in {USER_FILE}");
        let fix = server.install.clone().unwrap_or_else(fallback);
        Finding::warning(format!("{name} {problem}"), fix)
    };
    let Some(program) = server.command.first() else {
        return Some(warn("has no command"));
    };
    let Some(path) = programs.find(program) else {
        return server.is_expected.then(|| warn("is not installed"));
    };
    let check = server.check.first().and_then(|it| programs.find(it));
    let mut needed = [&path].into_iter().chain(&check);
    if let Some(owner) = needed.find_map(|it| programs.untrusted_owner(it)) {
        return Some(Finding::warning(
            format!("{name} was not started: it belongs to a project that is not trusted"),
            format!("run `apex trust` in {}", owner.display()),
        ));
    }
    match start(server, &path, programs).await {
        Ok(()) => Some(Finding::ok(format!("{name}: {}", path.display()))),
        Err(_) if server.tentative && !server.is_expected => None,
        Err(problem) => Some(warn(&problem)),
    }
}

async fn start(server: &Server, path: &Path, programs: &Programs) -> Result<(), String> {
    let folder = EmptyFolder::new().map_err(|error| format!("was not started: {error}"))?;
    let wait = Duration::from_secs(server.timeout_seconds.unwrap_or(TIMEOUT_SECONDS));
    let command = |path: &Path, words: &[String]| {
        let mut command = Command::new(path);
        command.args(&words[1..]).env("PATH", programs.safe_path());
        command.current_dir(programs.trusted_root().unwrap_or(&folder.0));
        command
    };
    if let Some(name) = server.check.first() {
        let missing = || format!("cannot be checked: {name} is not installed");
        let check = command(&programs.find(name).ok_or_else(missing)?, &server.check);
        run_check(check, wait).await?;
    }
    let params = folder.initialize_params(&server.initialization_options);
    handshake::run(command(path, &server.command), params, wait).await
}

pub(super) async fn run_check(mut command: Command, wait: Duration) -> Result<(), String> {
    command.stdin(Stdio::null()).kill_on_drop(true);
    match tokio::time::timeout(wait, command.output()).await {
        Ok(Ok(output)) if output.status.success() => Ok(()),
        Ok(Ok(output)) => match &*first_line(&String::from_utf8_lossy(&output.stderr)) {
            "" => Err(format!("does not run: {}", output.status)),
            cause => Err(format!("does not run: {cause}")),
        },
        Ok(Err(error)) => Err(format!("does not run: {error}")),
        Err(_) => Err("does not respond".into()),
    }
}

/// A temporary workspace, in which a server has nothing to index or to run.
struct EmptyFolder(PathBuf);

impl EmptyFolder {
    fn new() -> std::io::Result<Self> {
        let path = env::temp_dir().join(format!("apex-doctor-{}", uuid::Uuid::new_v4()));
        fs::create_dir(&path).map(|()| Self(path))
    }

    fn initialize_params(&self, options: &Value) -> Value {
        let escape = |byte: &u8| match byte {
            b'/' | b'-' | b'.' | b'0'..=b'9' | b'a'..=b'z' => char::from(*byte).to_string(),
            _ => format!("%{byte:02X}"),
        };
        let bytes = self.0.as_os_str().as_encoded_bytes();
        let uri = format!("file://{}", bytes.iter().map(escape).collect::<String>());
        let mut params = json!({
            "processId": std::process::id(),
            "rootUri": uri,
            "workspaceFolders": [{"uri": uri, "name": "doctor"}],
            "capabilities": capabilities(),
        });
        if !options.is_null() {
            params["initializationOptions"] = options.clone();
        }
        params
    }
}

impl Drop for EmptyFolder {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).ok();
    }
}

/// Returns the capabilities that the tool announces to a server.
fn capabilities() -> Option<Value> {
    serde_json::from_str(sources::file(CLIENT)?).ok()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use apex_replica::settings::language::{Languages, Property};

    use super::*;

    #[test]
    fn the_table_of_languages_names_the_built_in_servers() {
        let languages = Languages::default();
        let lists = languages
            .names()
            .filter_map(|name| languages.property(name, Property::Servers));
        let mut named: BTreeSet<_> = lists.flat_map(|list| list.split([' ', '|'])).collect();
        assert!(named.len() >= 40);
        named.insert("deno");
        let defined = config::from_toml::<File>(sources::file(BUILT_IN).unwrap_or_default())
            .unwrap()
            .server;
        assert_eq!(named, defined.keys().map(String::as_str).collect());
    }
}
