//! Parses theme files in apex's own format.

use std::collections::BTreeMap;

use apex_replica::model::term::{Colour, attribute};
use serde::Deserialize;
use toml::{Spanned, Value};

use super::error::ThemeError;
use super::palette::{Palette, literal};
use super::scheme::{Patch, Scheme};
use super::source::{Format, Source};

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

pub(super) struct File {
    source: Source,
    contents: Contents,
}

impl File {
    pub(super) fn parse(source: Source) -> Result<Self, ThemeError> {
        let contents = toml::from_str(&source.text).map_err(|error| source.toml_error(&error))?;
        Ok(Self { source, contents })
    }

    pub(super) fn is_built_in(&self) -> bool {
        self.source.format == Format::BuiltIn
    }

    fn error<T>(&self, at: &Spanned<T>, cause: impl Into<String>) -> ThemeError {
        self.source.error(at.span().start, cause)
    }

    pub(super) fn palette(&self) -> Result<Vec<(&str, Colour)>, ThemeError> {
        let entries = self.contents.palette.iter();
        entries
            .map(|(name, value)| match literal(value.get_ref()) {
                Ok(colour) => Ok((name.as_str(), colour)),
                Err(cause) => Err(self.error(value, cause)),
            })
            .collect()
    }

    pub(super) fn apply(
        &self,
        palette: &Palette<'_>,
        scheme: &mut Scheme,
    ) -> Result<(), ThemeError> {
        if let Some(contrast) = &self.contents.contrast {
            scheme.contrast = *contrast.get_ref();
            scheme.body_contrast = scheme.contrast;
            if !(1.0..=21.0).contains(&scheme.contrast) {
                return Err(self.error(contrast, "contrast must be from 1 to 21"));
            }
        }
        if let Some(ansi) = &self.contents.ansi {
            let colours: Result<_, _> = ansi
                .get_ref()
                .iter()
                .map(|name| palette.colour(name))
                .collect();
            scheme.ansi = colours.map_err(|cause| self.error(ansi, cause))?;
            if scheme.ansi.len() != 16 {
                return Err(self.error(ansi, "ansi must list 16 colours"));
            }
        }
        for (name, value) in &self.contents.styles {
            let patch = style(palette, value).map_err(|cause| self.error(name, cause))?;
            scheme.styles.insert(name.get_ref().clone(), patch);
        }
        Ok(())
    }
}

fn style(palette: &Palette<'_>, value: &Value) -> Result<Patch, String> {
    let mut patch = Patch::default();
    if let Value::String(name) = value {
        patch.foreground = Some(palette.colour(name)?);
        return Ok(patch);
    }
    for (key, value) in value
        .as_table()
        .ok_or("a style is a colour in quotes, or a table")?
    {
        match (key.as_str(), value) {
            ("fg", Value::String(name)) => patch.foreground = Some(palette.colour(name)?),
            ("bg", Value::String(name)) => patch.background = Some(palette.colour(name)?),
            ("underline", Value::String(name)) => patch.underline = Some(palette.colour(name)?),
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

fn modifier(name: &Value) -> Result<u16, String> {
    name.as_str().and_then(attribute::named).ok_or_else(|| {
        format!(
            "unknown modifier {name}; use {}",
            attribute::NAMES.map(|(name, _)| name).join(", ")
        )
    })
}
