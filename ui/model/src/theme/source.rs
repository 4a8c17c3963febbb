//! Finds a theme by its name, and lists the themes that can be found.
//!
//! The order is: apex's built-in themes, files, packages, then the bundled third-party themes.
//! Bundling or installing another theme therefore never replaces a user's file.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use apex_config::spelling;
use apex_replica::sort::Sort;
use toml::{Spanned, Value};

use super::bundled::{self, Bundled};
use super::error::ThemeError;

macro_rules! built_in {
    ($name:literal, $about:literal) => {{
        let text = include_str!(concat!("../../themes/", $name, ".toml"));
        ($name, $about, text)
    }};
}

/// The name, description and text of each of apex's own themes.
pub(super) const BUILT_IN: [(&str, &str, &str); 7] = [
    built_in!("auto", "light or dark"),
    built_in!("light", "apex's own"),
    built_in!("dark", "apex's own"),
    built_in!("acme", "black on pale yellow"),
    built_in!("terminal", "the terminal's colours"),
    built_in!("terminal-light", "the terminal's colours"),
    built_in!("mono", "no colours"),
];

/// The themes inside Helix's executable, and what replaces them as a parent.
const HELIX_BUILT_IN: [(&str, &str); 2] = [("default", "dark"), ("base16_default", "terminal")];

/// The top-level keys that only apex's format has.
const APEX_KEYS: [&str; 4] = ["styles", "ansi", "contrast", "if-light"];

/// The first parts of Helix's scopes, which are top-level keys only in its format.
const HELIX_KEYS: &str = "attribute comment constant constructor diagnostic diff error function \
    hint info keyword label markup namespace operator punctuation rainbow special string tag type \
    ui variable warning";

/// Access to the theme files on the user's machine, and to those of a session's packages.
#[derive(Clone, Copy, Debug)]
pub struct Files<'a> {
    list: fn() -> Vec<Location>,
    read: fn(&str) -> io::Result<String>,
    /// The name and the text of each.
    packaged: &'a [(String, String)],
}

impl<'a> Files<'a> {
    /// For a front end without files.
    pub const NONE: Self = Self::new(Vec::new, |_| Err(io::ErrorKind::NotFound.into()));

    /// `list` returns the preferred file of each name first. `read` is given one of their paths.
    #[must_use]
    pub const fn new(list: fn() -> Vec<Location>, read: fn(&str) -> io::Result<String>) -> Self {
        Self {
            list,
            read,
            packaged: &[],
        }
    }

    #[must_use]
    pub const fn with_packaged(self, packaged: &'a [(String, String)]) -> Self {
        Self { packaged, ..self }
    }

    fn locations(self) -> Vec<Location> {
        let packaged = self.packaged.iter().map(|(name, text)| Location {
            name: name.clone(),
            path: format!("{name}.toml"),
            is_helix: false,
            text: Some(text.clone()),
        });
        (self.list)().into_iter().chain(packaged).collect()
    }

    /// Returns the name and a short description of each theme: apex's own, then the user's files
    /// in apex's directory, the bundled themes and Helix's files.
    pub(crate) fn themes(self) -> Vec<(String, String)> {
        let mut seen = BTreeSet::new();
        seen.extend(BUILT_IN.map(|(name, ..)| name.to_owned()));
        let mut files = self.locations();
        files.retain(|file| seen.insert(file.name.clone()));
        files.order_by(|a, b| a.name.cmp(&b.name));
        let (helix, own): (Vec<_>, Vec<_>) = files.into_iter().partition(|file| file.is_helix);
        let built_in = BUILT_IN.map(|(name, about, _)| (name.to_owned(), about.to_owned()));
        let bundled = bundled::ALL
            .iter()
            .filter(|theme| !seen.contains(theme.name))
            .map(|theme| (theme.name.to_owned(), theme.credit.to_owned()));
        built_in
            .into_iter()
            .chain(own.into_iter().map(|file| {
                let origin = if file.text.is_some() {
                    "from a package"
                } else {
                    "your file"
                };
                (file.name, origin.into())
            }))
            .chain(bundled)
            .chain(
                helix
                    .into_iter()
                    .map(|file| (file.name, "from Helix".into())),
            )
            .collect()
    }
}

/// A theme file.
#[derive(Clone, Debug)]
pub struct Location {
    name: String,
    path: String,
    is_helix: bool,
    /// The contents, if a package has it.
    text: Option<String>,
}

impl Location {
    /// Describes the file at a path, unless it is not a theme. `is_helix` says that it is in one
    /// of Helix's directories.
    #[must_use]
    pub fn new(path: &str, is_helix: bool) -> Option<Self> {
        let name = path.rsplit('/').next()?.strip_suffix(".toml")?;
        (!name.is_empty()).then(|| Self {
            name: name.into(),
            path: path.into(),
            is_helix,
            text: None,
        })
    }

    /// Returns enough of the path to tell the directories apart, such as `apex/themes/a.toml`.
    fn label(&self) -> String {
        let start = self.path.rmatch_indices('/').nth(2);
        self.path[start.map_or(0, |(at, _)| at + 1)..].into()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Format {
    BuiltIn,
    Apex,
    Helix,
    /// The file has at most a parent and a palette, so it has its parent's format.
    Inherited,
}

/// The text of a theme, which is valid TOML.
#[derive(Debug)]
pub(super) struct Source {
    pub(super) label: String,
    pub(super) text: String,
    pub(super) table: BTreeMap<Spanned<String>, Value>,
    pub(super) format: Format,
}

impl Source {
    fn parse(label: String, text: String, format: Option<Format>) -> Result<Self, ThemeError> {
        let mut source = Self {
            label,
            text,
            table: BTreeMap::new(),
            format: Format::Apex,
        };
        source.table = toml::from_str(&source.text).map_err(|error| source.toml_error(&error))?;
        source.format = format.unwrap_or_else(|| source.detect_format());
        Ok(source)
    }

    fn detect_format(&self) -> Format {
        let has = |keys: &dyn Fn(&str) -> bool| {
            let mut all = self.table.keys();
            all.any(|key| keys(key.get_ref().split('.').next().unwrap_or_default()))
        };
        if has(&|key| APEX_KEYS.contains(&key)) {
            Format::Apex
        } else if has(&|key| HELIX_KEYS.split(' ').any(|known| known == key)) {
            Format::Helix
        } else {
            Format::Inherited
        }
    }

    /// Returns the value of a top-level key, if it is a string.
    pub(super) fn string(&self, key: &str) -> Option<&str> {
        self.table.get(key)?.as_str()
    }

    pub(super) fn toml_error(&self, error: &toml::de::Error) -> ThemeError {
        self.error(error.span().unwrap_or_default().start, error.message())
    }

    pub(super) fn error(&self, offset: usize, cause: impl Into<String>) -> ThemeError {
        ThemeError::Invalid {
            file: self.label.clone(),
            line: crate::config::line_at(&self.text, offset),
            cause: cause.into(),
        }
    }
}

#[derive(Debug)]
pub(super) enum Found {
    Text(Source),
    Bundled(&'static Bundled),
}

/// Finds the themes of one chain of `inherits`. It finds each file only once, so a file can
/// inherit from the theme that it hides.
#[derive(Debug)]
pub(super) struct Finder<'a> {
    files: Files<'a>,
    /// `None` until a file is needed, so the default theme reads no directory.
    unused: Option<Vec<Location>>,
    used: Vec<Location>,
}

impl<'a> Finder<'a> {
    pub(super) const fn new(files: Files<'a>) -> Self {
        Self {
            files,
            unused: None,
            used: Vec::new(),
        }
    }

    pub(super) fn find(&mut self, name: &str) -> Result<Found, ThemeError> {
        if let Some((.., text)) = BUILT_IN.iter().find(|(known, ..)| *known == name) {
            let label = format!("themes/{name}.toml");
            return Source::parse(label, (*text).into(), Some(Format::BuiltIn)).map(Found::Text);
        }
        if let Some(source) = self.file(name)? {
            return Ok(Found::Text(source));
        }
        if let Some(theme) = bundled::find(name) {
            return Ok(Found::Bundled(theme));
        }
        if let Some(file) = self.used.iter().find(|file| file.name == name) {
            return Err(ThemeError::Chain { file: file.label() });
        }
        let known = self.files.themes();
        Err(ThemeError::Unknown {
            name: name.into(),
            nearest: spelling::nearest(name, known.iter().map(|(name, _)| name.as_str())).into(),
        })
    }

    /// Finds the parent of a Helix theme, which cannot mean one of apex's built-in themes if Helix
    /// has a theme of that name.
    pub(super) fn find_for_helix(&mut self, name: &str) -> Result<Found, ThemeError> {
        if let Some(source) = self.file(name)? {
            return Ok(Found::Text(source));
        }
        let replacement = HELIX_BUILT_IN.iter().find(|(known, _)| *known == name);
        self.find(replacement.map_or(name, |(_, own)| own))
    }

    fn file(&mut self, name: &str) -> Result<Option<Source>, ThemeError> {
        let unused = self.unused.get_or_insert_with(|| self.files.locations());
        let Some(index) = unused.iter().position(|file| file.name == name) else {
            return Ok(None);
        };
        let file = unused.remove(index);
        let text = file
            .text
            .clone()
            .map_or_else(|| (self.files.read)(&file.path), Ok);
        let text = text.map_err(|cause| ThemeError::Read {
            file: file.label(),
            cause,
        })?;
        let source = Source::parse(file.label(), text, file.is_helix.then_some(Format::Helix));
        self.used.push(file);
        source.map(Some)
    }
}
