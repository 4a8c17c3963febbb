//! A tool's manifest: `NAME.toml`, alone or beside `NAME.wasm`, or embedded in that.
//!
//! Unknown keys and capabilities are errors, so that a typo cannot silently drop a permission.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

use apex_replica::settings::conventions::Topic;
use serde::Deserialize;

use super::conventions::PackagedConvention;
use super::data::{Data, Definition, Job, Keymap, Name, Properties};
use super::grammar::{Grammar, InnerPath};
use super::installs::Install;
use super::program::{self, Uses};
use super::roles::{self, Provision, Roles};
use super::start::Triggers;
use crate::limits;
use crate::permissions::capability::{self, Cap, Permission, is_variable};
use crate::permissions::programs;
use crate::permissions::prompt;

/// A tool's description of itself, with the permissions that it requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Manifest {
    /// A reverse domain name, such as `org.apex.tidy`.
    pub id: String,
    /// Shown to users, and never compared.
    pub version: String,
    /// What the tool does, in one line.
    pub summary: String,
    /// The requested permissions.
    pub wants: Vec<Permission>,
    /// The memory limit in bytes.
    pub memory_len: u64,
    /// The CPU time limit of one call in milliseconds.
    pub call_ms: u64,
    /// A warning for each limit that was lowered to its maximum.
    pub clamped: Vec<String>,
    /// The default keys, with their command lines.
    pub(crate) keys: BTreeMap<String, String>,
    /// The only languages that the tool serves, in lower case. Without any it serves all.
    pub(crate) languages: Vec<String>,
    /// The triggers that wake the tool. Without them it starts with the session.
    pub(crate) start: Option<Triggers>,
    pub(crate) roles: Roles,
    /// The uses of a plain WASI program.
    pub(crate) program: Option<Uses>,
    /// The quota of the scratch directory in bytes.
    pub(crate) scratch_len: u64,
    /// The names of the commands that any of its tables mentions.
    pub(crate) commands: BTreeSet<String>,
    pub(crate) data: Data,
}

/// An invalid manifest.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ManifestError {
    /// Invalid TOML, or a key with an invalid name or value.
    #[error("{0}")]
    Toml(String),
    /// The id is not a reverse domain name.
    #[error(
        "id {0:?} is not a reverse domain name: use lower-case letters, digits and `-`, with at \
         least one dot, such as \"org.example.sort\""
    )]
    Id(String),
    /// A capability does not exist.
    #[error("unknown permission {0:?}; use one of {names}", names = Cap::names().join(", "))]
    UnknownCap(String),
    /// A scope does not suit its capability.
    #[error("scope {scope:?} is not valid for {cap}: use {expected}")]
    Scope {
        /// The capability's name.
        cap: &'static str,
        /// The invalid scope.
        scope: String,
        /// A description of the valid scopes.
        expected: &'static str,
    },
    /// `process.run` lacks a directory, or another capability has one.
    #[error(
        "`directory` is required for process.run and not allowed elsewhere: use a glob of \
         absolute paths such as \"/home/*\", \"*\", or \"trusted-project\""
    )]
    Directory,
    /// A string is too long or contains control characters.
    #[error("{0} must be one line of at most {max} bytes", max = limits::MANIFEST_STRING_LEN_MAX)]
    Text(&'static str),
    /// Too many permissions are requested.
    #[error("more than {max} [[want]] items", max = limits::WANT_COUNT_MAX)]
    TooMany,
    /// A limit is zero.
    #[error("{0} must be at least 1")]
    Zero(&'static str),
}

/// The file as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    id: String,
    version: String,
    summary: String,
    #[serde(default)]
    languages: Vec<String>,
    #[serde(default)]
    want: Vec<toml::Spanned<FilePermission>>,
    #[serde(default)]
    limits: FileLimits,
    #[serde(default)]
    keys: BTreeMap<String, String>,
    #[serde(default)]
    commands: toml::Table,
    #[serde(default)]
    actions: Vec<toml::Value>,
    #[serde(default)]
    titles: toml::Table,
    #[serde(default)]
    roles: BTreeMap<String, Provision>,
    start: Option<Triggers>,
    program: Option<Uses>,
    #[serde(default)]
    language: BTreeMap<Name, Properties>,
    #[serde(default)]
    grammar: BTreeMap<Name, Grammar>,
    #[serde(default)]
    server: BTreeMap<Name, Definition>,
    #[serde(default)]
    formatter: BTreeMap<Name, Definition>,
    #[serde(default)]
    adapter: BTreeMap<Name, Definition>,
    #[serde(default)]
    builder: BTreeMap<Name, toml::Table>,
    #[serde(default)]
    errors: BTreeMap<Name, toml::Table>,
    #[serde(default, rename = "formatter-sign")]
    formatter_sign: BTreeMap<Name, toml::Table>,
    #[serde(default)]
    install: Vec<Install>,
    #[serde(default)]
    snippets: Vec<InnerPath>,
    #[serde(default)]
    themes: Vec<InnerPath>,
    keymap: Option<Keymap>,
}

impl File {
    /// Fills in the languages and limits that grammars stand for, and returns their permissions.
    /// They run in the engine of the bundled highlighter, so they can do whatever that can.
    fn expand_grammars(&mut self) -> Result<Vec<Permission>, String> {
        const WANTS: [(Cap, &str, &str); 3] = [
            (
                Cap::Follow,
                "buffer:*",
                "parses and colours the visible files",
            ),
            (
                Cap::Propose,
                "buffer:*",
                "changes the selection and the language setting",
            ),
            (Cap::Open, "*", "shows the definition that you pick"),
        ];
        if self.grammar.is_empty() {
            return Ok(Vec::new());
        }
        if !self.want.is_empty() || self.start.is_some() || self.program.is_some() {
            return Err("[grammar] takes the place of [[want]], [start] and [program]".into());
        }

        if self.languages.is_empty() {
            self.languages
                .extend(self.grammar.keys().map(|name| name.0.clone()));
        }
        let lacks_grammar = |name: &&String| !self.grammar.contains_key(&Name(name.to_lowercase()));
        if let Some(name) = self.languages.iter().find(lacks_grammar) {
            return Err(format!(
                "`languages` has {name}, but there is no [grammar.{name}]"
            ));
        }

        self.limits.call_ms.get_or_insert(limits::CALL_MS_MAX);
        self.limits
            .memory_mib
            .get_or_insert(5 * limits::MEMORY_MIB_DEFAULT);
        Ok(Vec::from(WANTS.map(|(cap, scope, reason)| Permission {
            cap,
            scope: scope.into(),
            directory: String::new(),
            reason: reason.into(),
            is_optional: false,
        })))
    }

    fn take_data(&mut self) -> Result<Data, String> {
        let tables = [&mut self.server, &mut self.formatter, &mut self.adapter].map(take);
        let definitions = Job::ALL.into_iter().zip(tables).flat_map(|(job, tables)| {
            tables
                .into_iter()
                .map(move |(name, table)| ((job, name), table))
        });

        let mut conventions = Vec::new();
        for (topic, tables) in [
            (Topic::Builder, &self.builder),
            (Topic::Errors, &self.errors),
            (Topic::FormatterSign, &self.formatter_sign),
        ] {
            for (Name(name), table) in tables {
                conventions.push(PackagedConvention::parse(topic, name.clone(), table)?);
            }
        }

        let data = Data {
            languages: take(&mut self.language),
            grammars: take(&mut self.grammar),
            definitions: definitions.collect(),
            conventions,
            installs: take(&mut self.install),
            snippets: take(&mut self.snippets),
            themes: take(&mut self.themes),
            keymap: self.keymap.take(),
        };
        data.check().map(|()| data)
    }

    /// Fills in the tables that `[program]` stands for, and returns its permissions.
    fn expand_program(&mut self) -> Result<Vec<Permission>, String> {
        let Some(uses) = &self.program else {
            return Ok(Vec::new());
        };
        uses.validate().map_err(|why| format!("[program]: {why}"))?;
        if self.start.is_some() || !self.roles.is_empty() {
            return Err("[program] takes the place of [start] and [roles]; remove those".into());
        }

        self.start = Some(uses.triggers(&self.summary));
        self.roles.extend(uses.role());
        // These are for the driver, which holds several copies of the text and compares them.
        self.limits.call_ms.get_or_insert(limits::CALL_MS_MAX);
        self.limits
            .memory_mib
            .get_or_insert(4 * limits::MEMORY_MIB_DEFAULT);
        Ok(uses.wants())
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FilePermission {
    cap: String,
    #[serde(default)]
    inherit: Vec<String>,
    #[serde(default)]
    scope: String,
    #[serde(default)]
    directory: String,
    #[serde(default)]
    reason: String,
    #[serde(default)]
    optional: bool,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct FileLimits {
    memory_mib: Option<u64>,
    call_ms: Option<u64>,
    scratch_mib: Option<u64>,
}

impl Manifest {
    /// Reads a manifest.
    ///
    /// # Errors
    /// What is wrong and what to write instead.
    pub fn parse(text: &str) -> Result<Self, ManifestError> {
        let mut file: File = toml::from_str(text)
            .map_err(|error| ManifestError::Toml(error.to_string().trim_end().to_owned()))?;
        check_id(&file.id)?;
        super::keys::check(&file.keys).map_err(ManifestError::Toml)?;
        apex_config::commands::parse(&file.commands).map_err(ManifestError::Toml)?;
        let rows = apex_config::actions::parse(&file.actions).map_err(ManifestError::Toml)?;
        apex_config::actions::parse_titles(&file.titles).map_err(ManifestError::Toml)?;
        check_text("version", &file.version)?;
        check_text("summary", &file.summary)?;
        if file.want.len() > limits::WANT_COUNT_MAX {
            return Err(ManifestError::TooMany);
        }

        let mut wants = file.expand_grammars().map_err(ManifestError::Toml)?;
        wants.extend(file.expand_program().map_err(ManifestError::Toml)?);
        let data = file.take_data().map_err(ManifestError::Toml)?;
        for want in file.want {
            wants.push(permission(want.into_inner())?);
        }
        if file.program.is_some() {
            wants
                .iter_mut()
                .try_for_each(program::adapt)
                .map_err(ManifestError::Toml)?;
        }
        if let Some(start) = &file.start {
            start
                .check(&file.keys, &wants)
                .map_err(ManifestError::Toml)?;
        }
        let mut clamped = Vec::new();
        let memory_mib = clamp(
            ("memory-mib", file.limits.memory_mib),
            (limits::MEMORY_MIB_DEFAULT, limits::MEMORY_MIB_MAX),
            &mut clamped,
        )?;
        let call_ms = clamp(
            ("call-ms", file.limits.call_ms),
            (limits::CALL_MS_DEFAULT, limits::CALL_MS_MAX),
            &mut clamped,
        )?;
        let scratch_mib = clamp(
            ("scratch-mib", file.limits.scratch_mib),
            (limits::SCRATCH_MIB_DEFAULT, limits::SCRATCH_MIB_MAX),
            &mut clamped,
        )?;

        let languages = check_languages(&file.languages)?;
        let lines = (file.commands.keys())
            .chain(file.keys.values())
            .chain(rows.iter().map(|row| &row.run))
            .chain(file.start.iter().flat_map(|start| start.commands.keys()));
        let names = lines.filter_map(|line| line.split_whitespace().next());
        Ok(Self {
            commands: names.map(String::from).collect(),
            roles: roles::check(file.roles, &languages).map_err(ManifestError::Toml)?,
            id: file.id,
            version: file.version,
            summary: file.summary,
            wants,
            memory_len: memory_mib << 20,
            call_ms,
            clamped,
            keys: file.keys,
            languages,
            start: file.start,
            program: file.program,
            scratch_len: scratch_mib << 20,
            data,
        })
    }

    /// Returns whether it has grammars, which take the place of a component.
    pub(crate) fn has_grammars(&self) -> bool {
        !self.data.grammars.is_empty()
    }

    /// Returns a heading, followed by an indented line for each thing that a grant allows.
    pub(crate) fn list<'a>(
        &self,
        heading: String,
        wants: impl IntoIterator<Item = &'a Permission>,
    ) -> Vec<String> {
        let mut lines = prompt::list(heading, wants);
        lines.splice(
            1..1,
            self.data.describe().iter().map(|line| format!("  {line}")),
        );
        lines
    }

    /// Returns the requested capabilities, each once.
    #[must_use]
    pub(crate) fn wants_caps(&self) -> Vec<Cap> {
        let mut caps: Vec<Cap> = self.wants.iter().map(|want| want.cap).collect();
        caps.sort();
        caps.dedup();
        caps
    }

    /// Returns the hash of the requested permissions, which ignores their order and reasons.
    #[must_use]
    pub(crate) fn wants_digest(&self) -> String {
        capability::digest(&self.wants)
    }

    /// Returns the id, version and summary as one line.
    pub(crate) fn title(&self) -> String {
        let release = prompt::release(&self.id, &self.version);
        format!("{release}: {}", prompt::summary(&self.summary))
    }
}

/// Returns the error of an invalid manifest on one line, with its byte offset or else 0.
pub(super) fn locate_error(text: &str) -> Option<(usize, String)> {
    let error = Manifest::parse(text).err()?;
    Some(match toml::from_str::<File>(text) {
        Ok(file) => {
            let offset = file.want.into_iter().find_map(|want| {
                let offset = want.span().start;
                (permission(want.into_inner()).err().as_ref() == Some(&error)).then_some(offset)
            });
            let message = match error {
                ManifestError::Scope {
                    cap,
                    scope,
                    expected,
                } if scope.is_empty() => {
                    format!("{cap} needs a `scope`: use {expected}")
                }
                error => error.to_string(),
            };
            let offset = offset.or_else(|| super::keys::locate(text, &message));
            (offset.unwrap_or(0), message)
        }
        Err(error) => {
            let offset = error.span().map_or(0, |span| span.start);
            (offset, error.message().to_owned())
        }
    })
}

/// Returns `inherit` as a prefix of the scope, where grants show it and pin it.
fn inherit_prefix(cap: Cap, globs: &[String]) -> Result<String, ManifestError> {
    let word = |glob: &String| {
        if cap == Cap::Run && is_variable(&glob.replace('*', "_")) {
            return Ok(format!("${glob} "));
        }
        Err(ManifestError::Toml(format!(
            "cannot inherit {glob:?}: only process.run inherits, by names such as \"CARGO_*\""
        )))
    };
    globs.iter().map(word).collect()
}

fn permission(mut file: FilePermission) -> Result<Permission, ManifestError> {
    let cap = Cap::parse(&file.cap).ok_or(ManifestError::UnknownCap(file.cap))?;
    file.scope
        .insert_str(0, &inherit_prefix(cap, &file.inherit)?);
    check_text("scope", &file.scope)?;
    check_text("directory", &file.directory)?;
    check_text("reason", &file.reason)?;
    let is_place =
        file.directory.starts_with(['/', '*']) || file.directory == capability::TRUSTED_PROJECT;
    if is_place != (cap == Cap::Run) || (!is_place && !file.directory.is_empty()) {
        return Err(ManifestError::Directory);
    }
    if programs::command_line(&file.scope) == programs::ANY
        && file.directory != capability::TRUSTED_PROJECT
    {
        return Err(ManifestError::Toml(
            r#"the scope @any needs directory = "trusted-project""#.into(),
        ));
    }
    if let Err(expected) = cap.check_scope(&file.scope) {
        return Err(ManifestError::Scope {
            cap: cap.name(),
            scope: file.scope,
            expected,
        });
    }
    Ok(Permission {
        cap,
        scope: file.scope,
        directory: file.directory,
        reason: file.reason,
        is_optional: file.optional,
    })
}

/// Returns the limit that applies, and notes when it is less than what was asked for.
fn clamp(
    (key, asked): (&'static str, Option<u64>),
    (default, ceiling): (u64, u64),
    clamped: &mut Vec<String>,
) -> Result<u64, ManifestError> {
    match asked {
        None => Ok(default),
        Some(0) => Err(ManifestError::Zero(key)),
        Some(asked) if asked > ceiling => {
            clamped.push(format!(
                "{key} = {asked} exceeds the maximum; using {ceiling}"
            ));
            Ok(ceiling)
        }
        Some(asked) => Ok(asked),
    }
}

fn check_id(id: &str) -> Result<(), ManifestError> {
    let is_label = |label: &str| {
        !label.is_empty()
            && label
                .chars()
                .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
    };
    if id.len() <= 255 && id.contains('.') && id.split('.').all(is_label) {
        Ok(())
    } else {
        Err(ManifestError::Id(crate::log::visible(id, 255)))
    }
}

fn check_languages(names: &[String]) -> Result<Vec<String>, ManifestError> {
    let is_name = |name: &String| !name.is_empty() && name.chars().all(|c| c.is_ascii_graphic());
    if !names.iter().all(is_name) {
        let message = "each of `languages` must be one word, such as \"ruby\"";
        return Err(ManifestError::Toml(message.into()));
    }
    check_text("languages", &names.join(" "))?;
    Ok(names.iter().map(|name| name.to_lowercase()).collect())
}

fn check_text(what: &'static str, text: &str) -> Result<(), ManifestError> {
    if text.len() <= limits::MANIFEST_STRING_LEN_MAX && !text.chars().any(char::is_control) {
        Ok(())
    } else {
        Err(ManifestError::Text(what))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "id = \"org.apex.t\"\nversion = \"1\"\nsummary = \"s\"\n";

    fn error(rest: &str) -> String {
        Manifest::parse(&format!("{HEAD}{rest}"))
            .unwrap_err()
            .to_string()
    }

    #[test]
    fn a_manifest_without_wishes_has_the_default_limits() {
        let manifest = Manifest::parse(HEAD).unwrap();
        assert_eq!(manifest.memory_len, limits::MEMORY_MIB_DEFAULT << 20);
        assert_eq!(manifest.call_ms, limits::CALL_MS_DEFAULT);
        assert!(manifest.wants.is_empty() && manifest.clamped.is_empty());
    }

    #[test]
    fn an_unknown_right_is_refused_and_the_known_ones_are_named() {
        let error = error("[[want]]\ncap = \"fs.write\"\n");
        assert!(error.contains("\"fs.write\""), "{error}");
        assert!(
            Cap::names().iter().all(|name| error.contains(name)),
            "{error}"
        );
    }

    #[test]
    fn languages_are_single_words_in_any_case() {
        let manifest = Manifest::parse(&format!("{HEAD}languages = ['Ruby', 'c++']")).unwrap();
        assert_eq!(manifest.languages, ["ruby", "c++"]);
        assert!(error("languages = ['a b']").contains("one word"));
        assert!(error("languages = ['']").contains("one word"));
    }

    #[test]
    fn an_unknown_key_is_refused() {
        assert!(error("[limits]\nmemory = 3\n").contains("memory"));
        assert!(error("wants = []\n").contains("wants"));
        assert!(error("[[want]]\ncap = \"notify\"\nwhy = \"x\"\n").contains("why"));
    }

    #[test]
    fn limits_are_clamped_and_the_clamp_is_named() {
        let text = format!("{HEAD}[limits]\nmemory-mib = 100000\ncall-ms = 5\n");
        let manifest = Manifest::parse(&text).unwrap();
        assert_eq!(manifest.memory_len, limits::MEMORY_MIB_MAX << 20);
        assert_eq!(manifest.call_ms, 5);
        assert_eq!(manifest.clamped.len(), 1);
        assert!(manifest.clamped[0].contains("memory-mib = 100000"));
        assert!(error("[limits]\ncall-ms = 0\n").contains("at least 1"));
    }

    #[test]
    fn a_scope_must_fit_its_right() {
        for (cap, scope) in [
            ("shard.propose", "*"),
            ("file.open", "buffer:*"),
            ("notify", "x"),
            ("file.put", ""),
            ("process.run", "* -c"),
            ("env", "A=b"),
            ("net.connect", "example.org"),
            ("keys.bind", "term:*"),
            ("service.call", "syntax"),
        ] {
            let text = format!("[[want]]\ncap = \"{cap}\"\nscope = \"{scope}\"\n");
            assert!(error(&text).contains(cap), "{cap} {scope}");
        }
    }

    #[test]
    fn a_right_to_run_programs_says_where() {
        let want = |cap, scope, directory| {
            format!("[[want]]\ncap = {cap:?}\nscope = {scope:?}\ndirectory = {directory:?}\n")
        };
        for (cap, scope, directory) in [
            ("process.run", "sort", ""),
            ("process.run", "sort", "home"),
            ("file.open", "/etc/*", "/etc"),
        ] {
            let error = error(&want(cap, scope, directory));
            assert!(
                error.contains("is required for"),
                "{cap} {directory}: {error}"
            );
        }
        assert!(error(&want("process.run", "@any", "*")).contains("trusted-project"));
        let parse = |directory| {
            let want = want("process.run", "sort ...", directory);
            Manifest::parse(&format!("{HEAD}{want}")).unwrap()
        };
        let (home, any) = (parse("/home/*"), parse("*"));
        assert_ne!(home.wants_digest(), any.wants_digest());
        assert_eq!(home.wants[0].to_string(), "process.run sort ... in /home/*");
    }

    #[test]
    fn an_id_is_a_reverse_domain_name() {
        for bad in ["tidy", "Org.apex", "a..b", "", "a.b c", "a.é"] {
            let text = format!("id = \"{bad}\"\nversion = \"1\"\nsummary = \"\"\n");
            assert!(
                matches!(Manifest::parse(&text), Err(ManifestError::Id(_))),
                "{bad}"
            );
        }
    }

    #[test]
    fn the_digest_of_wishes_ignores_reasons_and_order_but_no_wish() {
        let want = |cap: &str, scope: &str, reason: &str| {
            format!("[[want]]\ncap = \"{cap}\"\nscope = \"{scope}\"\nreason = \"{reason}\"\n")
        };
        let (a, b) = (
            want("file.put", "buffer:*", "x"),
            want("shard.follow", "meta", "y"),
        );
        let digest = |rest: &str| {
            Manifest::parse(&format!("{HEAD}{rest}"))
                .unwrap()
                .wants_digest()
        };
        let both = digest(&format!("{a}{b}"));
        assert_eq!(
            both,
            digest(&format!("{}{}", want("shard.follow", "meta", "z"), a))
        );
        assert_ne!(both, digest(&a));
        assert_ne!(
            both,
            digest(&format!("{}{b}", want("file.put", "buffer:/*", "x")))
        );
    }

    #[test]
    fn a_right_covers_what_its_glob_matches_and_nothing_of_another_kind() {
        let want = Permission {
            cap: Cap::Put,
            scope: "buffer:/src/*.rs".to_owned(),
            directory: String::new(),
            reason: String::new(),
            is_optional: false,
        };
        assert!(want.covers(Cap::Put, "buffer:/src/a/b.rs"));
        assert!(!want.covers(Cap::Put, "buffer:/etc/b.rs"));
        assert!(!want.covers(Cap::Propose, "buffer:/src/a.rs"));
    }
}
