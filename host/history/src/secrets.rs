//! Decides which files are secret. The history, the daemon and the tool host all ask here.
//!
//! The user's patterns decide first. Any other file is secret if it has one of the usual names or
//! holds a private key, unless git tracks it: then it is no secret to anyone who has the project.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;
use std::sync::LazyLock;

use apex_config::history::{SECRET_EXAMPLES, SECRET_NAMES};
use apex_sys::case;

use crate::names::{matches_any_spelling, name_of};
use crate::patterns::Patterns;

/// The starts of the lines that have a private key in age, in PuTTY and in a kubeconfig.
const KEY_LINES: [&str; 3] = [
    "AGE-SECRET-KEY-1",
    "PuTTY-User-Key-File-",
    "client-key-data:",
];
/// How far into a file a key is looked for. Certificates often come first.
pub(crate) const HEAD_LEN: usize = 8192;

/// Returns whether git tracks the file at a path without links.
pub type IsTracked = fn(&Path) -> bool;

#[derive(Clone, Debug)]
pub struct Secrets {
    patterns: Patterns,
    is_tracked: IsTracked,
}

impl Secrets {
    /// `setting` is the value of `secret.patterns`.
    pub fn new(setting: &str, is_tracked: IsTracked) -> Self {
        Self {
            patterns: Patterns::parse(setting),
            is_tracked,
        }
    }

    pub(crate) fn set_patterns(&mut self, setting: &str) {
        self.patterns = Patterns::parse(setting);
    }

    /// Returns whether the file at a path is secret. Only its last part may be a link. Blocks.
    pub fn covers(&self, path: &Path) -> bool {
        self.judge(path, || holds_key(&head(path)))
    }

    /// The same for a file that has these contents.
    pub fn covers_contents(&self, path: &Path, contents: &[u8]) -> bool {
        self.judge(path, || holds_key(contents))
    }

    /// The same without a look at the contents, which makes it quick for most files.
    pub fn covers_name(&self, path: &Path) -> bool {
        self.judge(path, || false)
    }

    fn judge(&self, path: &Path, holds_key: impl FnOnce() -> bool) -> bool {
        let is_usual = || (has_usual_name(path) || holds_key()) && !(self.is_tracked)(path);
        self.patterns.verdict(path).unwrap_or_else(is_usual) && !path.is_dir()
    }
}

impl Default for Secrets {
    fn default() -> Self {
        Self::new("", |_| false)
    }
}

impl PartialEq for Secrets {
    fn eq(&self, other: &Self) -> bool {
        self.patterns == other.patterns
    }
}

impl Eq for Secrets {}

/// A list of wildcards, sorted so that most names meet few of them.
struct Names {
    /// By the character with which a name must end, in lower case.
    by_end: BTreeMap<char, Vec<&'static str>>,
    others: Vec<&'static str>,
}

impl Names {
    fn new(list: &'static str) -> Self {
        let mut by_end = BTreeMap::<_, Vec<_>>::new();
        let mut others = Vec::new();
        for pattern in list.split(' ') {
            match pattern.chars().next_back() {
                Some('*' | '?') | None => others.push(pattern),
                Some(end) => by_end
                    .entry(end.to_ascii_lowercase())
                    .or_default()
                    .push(pattern),
            }
        }
        Self { by_end, others }
    }

    fn covers(&self, name: &str) -> bool {
        let end = case::fold(name).chars().next_back();
        let alike = end.and_then(|end| self.by_end.get(&end));
        let mut patterns = alike.into_iter().flatten().chain(&self.others);
        patterns.any(|pattern| matches_any_spelling(pattern, name))
    }
}

fn has_usual_name(path: &Path) -> bool {
    static SECRET: LazyLock<Names> = LazyLock::new(|| Names::new(SECRET_NAMES));
    static EXAMPLES: LazyLock<Names> = LazyLock::new(|| Names::new(SECRET_EXAMPLES));

    let name = name_of(path);
    SECRET.covers(&name) && !EXAMPLES.covers(&name)
}

/// Returns the start of a regular file, or nothing. Opening a pipe could block for good.
pub fn head(path: &Path) -> Vec<u8> {
    let mut head = Vec::new();
    if path.is_file()
        && let Ok(file) = File::open(path)
    {
        file.take(HEAD_LEN as u64).read_to_end(&mut head).ok();
    }
    head
}

/// A program that only mentions a key's header has it in quotes, and not at the start of a line.
fn holds_key(contents: &[u8]) -> bool {
    let head = &contents[..contents.len().min(HEAD_LEN)];
    // Checking that text is valid is much quicker than repairing it.
    let head = str::from_utf8(head).map_or_else(|_| String::from_utf8_lossy(head), Into::into);
    let head = head.trim_start_matches('\u{feff}');
    let is_key_line = |line: &str| {
        let is_armoured = line.starts_with("-----BEGIN ") && line.contains(" PRIVATE KEY");
        is_armoured || KEY_LINES.iter().any(|start| line.starts_with(start))
    };

    let is_service_account = head.starts_with('{') && head.contains(" PRIVATE KEY-----\\n");
    is_service_account || head.lines().map(str::trim_start).any(is_key_line)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn a_secret_is_recognized_by_its_name_or_by_a_key() {
        let pem = "-----BEGIN PRIVATE KEY-----";
        for (name, text, is_secret) in [
            (".env", "", true),
            (".env.local", "", true),
            (".env-production", "", true),
            ("prod.env", "", true),
            (".decrypted~values.yaml", "", true),
            (".aws/credentials", "", true),
            (".ssh/id_ed25519_work", "", true),
            ("account.json", &format!("{{\"key\": \"{pem}\\nMII"), true),
            ("deploy", &format!("\u{feff}\r\n{pem}\r\n"), true),
            ("me.asc", "-----BEGIN PGP PRIVATE KEY BLOCK-----", true),
            ("keys.txt", "# created: today\nAGE-SECRET-KEY-1", true),
            ("config", "users:\n- user:\n    client-key-data: x", true),
            (".ssh/id_rsa.pub", "-----BEGIN PUBLIC KEY-----", false),
            (".ssh/config", "Host a", false),
            (".env.example", "", false),
            (".env.local.sample", "", false),
            (".env.example.local", "", false),
            ("secrets.rs", "", false),
            ("credentials.go", "", false),
            ("parse.py", &format!("HEADER = \"{pem}\\n\""), false),
        ] {
            let path = Path::new("/nowhere").join(name);
            let verdict = Secrets::default().covers_contents(&path, text.as_bytes());
            assert_eq!(verdict, is_secret, "{name}");
        }
    }

    #[test]
    fn the_users_patterns_decide_before_git_and_a_directory_is_never_secret() {
        let dir = TempDir::new();
        dir.write("p/.git/HEAD", "");
        dir.write("p/venv/.env/pyvenv.cfg", "");
        let is_tracked = |path: &Path| path.parent().is_some_and(|it| it.ends_with("tracked"));

        for (setting, name, is_secret) in [
            ("", "p/tracked/.env", false),
            ("", "p/venv/.env", false),
            ("", "p/venv/.env/pyvenv.cfg", false),
            ("*.txt", "p/.env", true),
            ("*.txt", "p/tracked/a.txt", true),
            ("vault/", "p/vault/a/b", true),
            ("!.env.test", "p/.env.test", false),
            ("!*/p/.env", "p/.env", false),
            ("!.env.test", "p/.env", true),
        ] {
            let verdict = Secrets::new(setting, is_tracked).covers(&dir.join(name));
            assert_eq!(verdict, is_secret, "{setting} {name}");
        }
    }
}
