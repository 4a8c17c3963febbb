//! Finds the login for a registry, by the rules of Docker's client.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use serde_json::Value;

use crate::error::Error;

const DOCKER_HUB: &str = "index.docker.io";
/// Docker stores its login for Docker Hub under this key.
const DOCKER_HUB_KEY: &str = "https://index.docker.io/v1/";
/// A credential helper exits with 1 for every failure, so only this text means "no login".
const NOT_FOUND: &str = "credentials not found";

/// A login. Without any part, it is anonymous.
#[derive(Default)]
pub(crate) struct Credentials {
    /// The user name and the password.
    pub(crate) basic: Option<(String, String)>,
    /// An OAuth refresh token for the token service.
    pub(crate) identity_token: Option<String>,
    /// A bearer token for the registry itself.
    pub(crate) registry_token: Option<String>,
}

impl Credentials {
    /// Reads the user's login for a host. An unusable source is only a warning, because a public
    /// repository needs none.
    pub(crate) fn find(host: &str) -> Self {
        let key = match hostname(host) {
            DOCKER_HUB => DOCKER_HUB_KEY,
            _ => host,
        };
        if let Some(found) = or_warn("DOCKER_AUTH_CONFIG", Self::from_environment(key)) {
            return found;
        }
        let Some(path) = config_path() else {
            return Self::default();
        };
        let source = path.display().to_string();
        let config = or_warn(&source, read(&path));
        let stored = or_warn(&source, Self::from_entry(entry(&config, key)));
        let Some(helper) = helper(&config, key) else {
            return stored;
        };
        match or_warn(&source, Self::from_helper(helper, key).map(Some)) {
            Some(found) => Self {
                registry_token: stored.registry_token,
                ..found
            },
            None => stored,
        }
    }

    fn from_environment(key: &str) -> Result<Option<Self>, String> {
        let config = parse(&std::env::var("DOCKER_AUTH_CONFIG").unwrap_or_default())?;
        let found = Some(entry(&config, key)).filter(|entry| !entry.is_null());
        found.map(Self::from_entry).transpose()
    }

    fn from_entry(entry: &Value) -> Result<Self, String> {
        let owned = |name| text(entry, name).map(str::to_owned);
        let basic = match text(entry, "auth") {
            Some(auth) => Some(decode(auth).ok_or("`auth` is not USER:PASSWORD in Base64")?),
            None => owned("username").zip(owned("password")),
        };
        Ok(Self {
            basic,
            identity_token: owned("identitytoken"),
            registry_token: owned("registrytoken"),
        })
    }

    /// Errors never quote the helper's output, which could contain a secret.
    fn from_helper(helper: &str, key: &str) -> Result<Self, String> {
        let program = format!("docker-credential-{helper}");
        let output = run(&program, key).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => format!("the helper {program} is not installed"),
            _ => format!("cannot run the helper {program}: {error}"),
        })?;
        let reply = String::from_utf8_lossy(&output.stdout);
        if !output.status.success() && reply.contains(NOT_FOUND) {
            return Ok(Self::default());
        }
        let reply = parse(&reply).ok().filter(|_| output.status.success());
        let reply = reply.ok_or_else(|| format!("the helper {program} failed"))?;
        let secret = text(&reply, "Secret").map(str::to_owned);
        let mut found = Self::default();
        match text(&reply, "Username") {
            Some("<token>") => found.identity_token = secret,
            user => found.basic = user.map(str::to_owned).zip(secret),
        }
        Ok(found)
    }
}

fn or_warn<T: Default>(source: &str, result: Result<T, String>) -> T {
    result.unwrap_or_else(|why| {
        let error = Error::Credentials(format!("{source}: {why}"));
        drop(writeln!(io::stderr(), "apex: warning: {error}"));
        T::default()
    })
}

fn config_path() -> Option<PathBuf> {
    let variable = |name| std::env::var_os(name).filter(|value| !value.is_empty());
    let directory = variable("DOCKER_CONFIG").map(PathBuf::from);
    let directory = directory.or_else(|| Some(Path::new(&variable("HOME")?).join(".docker")));
    Some(directory?.join("config.json"))
}

fn read(path: &Path) -> Result<Value, String> {
    match std::fs::read(path) {
        Ok(bytes) => parse(&String::from_utf8_lossy(&bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Value::Null),
        Err(error) => Err(error.to_string()),
    }
}

/// Returns the first JSON value, or null for an empty text.
fn parse(text: &str) -> Result<Value, String> {
    let text = text.trim_start_matches('\u{feff}');
    match serde_json::Deserializer::from_str(text).into_iter().next() {
        None => Ok(Value::Null),
        Some(Ok(value @ (Value::Object(_) | Value::Null))) => Ok(value),
        Some(Ok(_)) => Err("it is not a JSON object".into()),
        Some(Err(error)) => Err(format!("invalid JSON: {error}")),
    }
}

/// Returns a member of an object. Like Go, this ignores the case of its name.
fn field<'a>(object: &'a Value, name: &str) -> &'a Value {
    let mut members = object.as_object().into_iter().flatten();
    let similar = || Some(members.find(|(key, _)| key.eq_ignore_ascii_case(name))?.1);
    object.get(name).or_else(similar).unwrap_or(&Value::Null)
}

/// Returns a member that is a string and not empty.
pub(crate) fn text<'a>(object: &'a Value, name: &str) -> Option<&'a str> {
    field(object, name).as_str().filter(|text| !text.is_empty())
}

/// Returns the member of `auths` for a key, or null.
fn entry<'a>(config: &'a Value, key: &str) -> &'a Value {
    let auths = field(config, "auths");
    let mut entries = auths.as_object().into_iter().flatten();
    let similar = || Some(entries.find(|(it, _)| hostname(it) == hostname(key))?.1);
    auths.get(key).or_else(similar).unwrap_or(&Value::Null)
}

/// An empty name in `credHelpers` selects the file, even if there is a `credsStore`.
fn helper<'a>(config: &'a Value, key: &str) -> Option<&'a str> {
    let helpers = field(config, "credHelpers");
    match helpers.get(key) {
        Some(_) => text(helpers, key),
        None => text(config, "credsStore"),
    }
}

/// Removes the scheme and the path from a key.
fn hostname(key: &str) -> &str {
    let rest = key.split_once("://").map_or(key, |(_, rest)| rest);
    match rest.split('/').next().unwrap_or(rest) {
        "docker.io" | "registry-1.docker.io" => DOCKER_HUB,
        host => host,
    }
}

fn decode(auth: &str) -> Option<(String, String)> {
    let bytes = BASE64_STANDARD_NO_PAD.decode(auth.replace(['=', '\r', '\n'], ""));
    let text = String::from_utf8(bytes.ok()?).ok()?;
    let (user, password) = text.split_once(':')?;
    Some((user.into(), password.trim_matches('\0').into()))
}

#[expect(clippy::disallowed_methods, reason = "this is not the serving daemon")]
fn run(program: &str, key: &str) -> io::Result<std::process::Output> {
    let mut command = Command::new(program);
    command.arg("get").stdin(Stdio::piped());
    let mut child = command
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()?;
    if let Some(mut input) = child.stdin.take() {
        // A helper may answer without reading.
        drop(input.write_all(key.as_bytes()));
    }
    child.wait_with_output()
}
