//! Parses theme files and resolves their inheritance and palettes.

use std::collections::BTreeMap;
use std::io;

use apex_core::model::term::{Colour, attribute};
use serde::Deserialize;
use toml::{Spanned, Value};

use super::scheme::{Patch, Scheme};

/// The most themes in one chain of `inherits`.
const CHAIN_COUNT_MAX: usize = 8;

pub(super) const BUILT_IN: [(&str, &str); 7] = [
    ("auto", include_str!("../../themes/auto.toml")),
    ("light", include_str!("../../themes/light.toml")),
    ("dark", include_str!("../../themes/dark.toml")),
    ("acme", include_str!("../../themes/acme.toml")),
    ("terminal", include_str!("../../themes/terminal.toml")),
    (
        "terminal-light",
        include_str!("../../themes/terminal-light.toml"),
    ),
    ("mono", include_str!("../../themes/mono.toml")),
];

const MODIFIERS: [(&str, u16); 7] = [
    ("bold", attribute::BOLD),
    ("dim", attribute::DIM),
    ("italic", attribute::ITALIC),
    ("underline", attribute::UNDERLINED),
    ("undercurl", attribute::WAVE),
    ("reverse", attribute::INVERSE),
    ("strike", attribute::STRUCK),
];

/// Returns the text of the user's theme with a name, if there is one.
pub type Reader = fn(&str) -> io::Result<Option<String>>;

/// Why a theme cannot be loaded.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the messages describe the variants")]
pub enum ThemeError {
    #[error("no theme {0:?}; use auto, light, dark, acme, terminal or a file in themes/")]
    Unknown(String),
    #[error("cannot read themes/{0}.toml: {1}")]
    Read(String, io::Error),
    #[error("themes/{name}.toml:{line}: {cause}")]
    Invalid {
        name: String,
        line: usize,
        cause: String,
    },
    #[error("themes/{0}.toml: `inherits` forms a loop or a chain of over {CHAIN_COUNT_MAX} themes")]
    Chain(String),
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
struct Contents {
    inherits: Option<String>,
    if_light: Option<String>,
    contrast: Option<Spanned<f64>>,
    ansi: Option<Spanned<Vec<String>>>,
    palette: BTreeMap<String, Spanned<String>>,
    styles: BTreeMap<Spanned<String>, Value>,
}

struct File {
    name: String,
    text: String,
    contents: Contents,
}

impl File {
    fn read(name: &str, read: Reader) -> Result<Self, ThemeError> {
        let text = match BUILT_IN.iter().find(|(known, _)| *known == name) {
            Some((_, text)) => Some((*text).to_owned()),
            None if name.contains('/') => None,
            None => read(name).map_err(|error| ThemeError::Read(name.into(), error))?,
        };
        let mut file = Self {
            name: name.into(),
            text: text.ok_or_else(|| ThemeError::Unknown(name.into()))?,
            contents: Contents::default(),
        };
        file.contents = toml::from_str(&file.text)
            .map_err(|error| file.error(error.span().unwrap_or_default().start, error.message()))?;
        Ok(file)
    }

    fn error(&self, offset: usize, cause: impl Into<String>) -> ThemeError {
        ThemeError::Invalid {
            name: self.name.clone(),
            line: self
                .text
                .bytes()
                .take(offset)
                .filter(|byte| *byte == b'\n')
                .count()
                + 1,
            cause: cause.into(),
        }
    }

    fn apply(&self, palette: &Palette<'_>, scheme: &mut Scheme) -> Result<(), ThemeError> {
        if let Some(contrast) = &self.contents.contrast {
            scheme.contrast = *contrast.get_ref();
            if !(1.0..=21.0).contains(&scheme.contrast) {
                return Err(self.error(contrast.span().start, "contrast must be from 1 to 21"));
            }
        }
        if let Some(ansi) = &self.contents.ansi {
            let colours: Result<_, _> = ansi
                .get_ref()
                .iter()
                .map(|name| palette.colour(name))
                .collect();
            scheme.ansi = colours.map_err(|cause| self.error(ansi.span().start, cause))?;
            if scheme.ansi.len() != 16 {
                return Err(self.error(ansi.span().start, "ansi must list 16 colours"));
            }
        }
        for (name, value) in &self.contents.styles {
            let patch = palette
                .style(value)
                .map_err(|cause| self.error(name.span().start, cause))?;
            scheme.styles.insert(name.get_ref().clone(), patch);
        }
        Ok(())
    }
}

/// Loads a theme for a terminal with a light or dark background.
///
/// # Errors
/// The theme does not exist, cannot be read or has a mistake.
pub fn load(name: &str, is_light: bool, read: Reader) -> Result<Scheme, ThemeError> {
    let mut first = File::read(name, read)?;
    if let Some(other) = first.contents.if_light.take().filter(|_| is_light) {
        first = File::read(&other, read)?;
    }
    let mut chain = vec![first];
    while let Some(last) = chain.last() {
        // A user's theme always has a base, so selections and tags stay visible.
        let is_built_in = BUILT_IN.iter().any(|(known, _)| *known == last.name);
        let base = (!is_built_in).then_some(if is_light { "light" } else { "dark" });
        let Some(parent) = last.contents.inherits.as_deref().or(base) else {
            break;
        };
        if chain.len() == CHAIN_COUNT_MAX {
            return Err(ThemeError::Chain(name.into()));
        }
        let parent = File::read(parent, read)?;
        chain.push(parent);
    }
    let mut palette = Palette::default();
    for file in chain.iter().rev() {
        for (name, value) in &file.contents.palette {
            let colour =
                literal(value.get_ref()).map_err(|cause| file.error(value.span().start, cause))?;
            palette.0.insert(name, colour);
        }
    }
    let mut scheme = Scheme::default();
    for file in chain.iter().rev() {
        file.apply(&palette, &mut scheme)?;
    }
    Ok(scheme)
}

#[derive(Default)]
struct Palette<'a>(BTreeMap<&'a str, Colour>);

impl Palette<'_> {
    fn colour(&self, name: &str) -> Result<Colour, String> {
        self.0.get(name).copied().map_or_else(|| literal(name), Ok)
    }

    fn style(&self, value: &Value) -> Result<Patch, String> {
        let mut patch = Patch::default();
        if let Value::String(name) = value {
            patch.foreground = Some(self.colour(name)?);
            return Ok(patch);
        }
        for (key, value) in value
            .as_table()
            .ok_or("a style is a colour in quotes, or a table")?
        {
            match (key.as_str(), value) {
                ("fg", Value::String(name)) => patch.foreground = Some(self.colour(name)?),
                ("bg", Value::String(name)) => patch.background = Some(self.colour(name)?),
                ("underline", Value::String(name)) => patch.underline = Some(self.colour(name)?),
                ("modifiers", Value::Array(names)) => {
                    for name in names {
                        patch.attributes |= modifier(name)?;
                    }
                }
                ("fg" | "bg" | "underline", _) => return Err(format!("{key} must be a string")),
                ("modifiers", _) => return Err("modifiers must be an array".into()),
                _ => {
                    return Err(format!(
                        "unknown key {key:?}; quote style names that have dots"
                    ));
                }
            }
        }
        Ok(patch)
    }
}

fn modifier(name: &Value) -> Result<u16, String> {
    let known = MODIFIERS
        .iter()
        .find(|(known, _)| name.as_str() == Some(*known));
    known.map(|(_, bit)| *bit).ok_or_else(|| {
        format!(
            "unknown modifier {name}; use {}",
            MODIFIERS.map(|(name, _)| name).join(", ")
        )
    })
}

fn literal(text: &str) -> Result<Colour, String> {
    let colour = match text.strip_prefix('#') {
        Some(hex) if hex.len() == 6 && !hex.starts_with('+') => u32::from_str_radix(hex, 16)
            .map(u32::to_be_bytes)
            .map(|[_, r, g, b]| Colour::Rgb(r, g, b)),
        _ if text == "default" => Ok(Colour::Default),
        _ => text.parse().map(Colour::Indexed),
    };
    colour.map_err(|_| format!("unknown colour {text:?}; use #rrggbb, 0 to 255 or default"))
}
