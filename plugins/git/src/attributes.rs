//! The conversions that git applies to a working file before it compares or stores it.
//!
//! The built-in ones follow gitattributes(5) and run here, so that marks can keep up with typing.

use std::borrow::Cow;
use std::collections::BTreeMap;

/// The git command that prints the attributes, given a file name.
pub const LIST_ATTRIBUTES: &str = "check-attr -z --all --";
/// The git command that prints the settings.
pub const LIST_SETTINGS: &str = "config -z --get-regexp ^core.autocrlf|^filter";

/// When git stores CRLF as LF.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Normalize {
    Never,
    Always,
    /// Unless the file looks binary, or is text with CRLF in the index.
    Auto,
}

/// The conversions of one file.
#[derive(Clone, PartialEq, Eq)]
pub struct Attributes {
    normalize: Normalize,
    has_ident: bool,
    /// The `working-tree-encoding`, unless it is UTF-8.
    pub encoding: Option<String>,
    /// The command of the clean filter.
    pub filter: Option<String>,
}

impl Attributes {
    /// Parses the output of [`LIST_ATTRIBUTES`] and [`LIST_SETTINGS`].
    pub fn parse(attributes: &str, settings: &str) -> Self {
        let fields: Vec<&str> = attributes.split('\0').collect();
        let (rows, _) = fields.as_chunks();
        let attributes: BTreeMap<_, _> = rows
            .iter()
            .map(|[_, name, value]| (*name, *value))
            .collect();
        let attribute = |name| attributes.get(name).copied();
        let settings: BTreeMap<_, _> = settings
            .split('\0')
            .map(|entry| entry.split_once('\n').unwrap_or((entry, "true")))
            .collect();
        let declared = |name| match attribute(name)? {
            "set" | "input" => Some(Normalize::Always),
            "unset" => Some(Normalize::Never),
            "auto" => Some(Normalize::Auto),
            _ => None,
        };
        let is_on =
            |value: &&str| !["", "0", "false", "no", "off"].contains(&&*value.to_lowercase());
        let implied = match attribute("eol") {
            Some("lf" | "crlf") => Normalize::Always,
            _ if settings.get("core.autocrlf").is_some_and(is_on) => Normalize::Auto,
            _ => Normalize::Never,
        };
        let command = |kind| {
            let key = format!("filter.{}.{kind}", attribute("filter")?);
            settings.get(&*key).filter(|command| !command.is_empty())
        };
        let is_other =
            |name: &&str| !["", "unset", "utf-8", "utf8"].contains(&&*name.to_lowercase());
        Self {
            normalize: declared("text").or(declared("crlf")).unwrap_or(implied),
            has_ident: attribute("ident") == Some("set"),
            encoding: attribute("working-tree-encoding")
                .filter(is_other)
                .map(String::from),
            filter: command("process")
                .or(command("clean"))
                .map(|command| (*command).to_owned()),
        }
    }

    /// Returns whether git ignores the line endings of a text file with this staged version.
    pub fn ignores_endings(&self, staged: &str) -> bool {
        match self.normalize {
            Normalize::Never => false,
            Normalize::Always => true,
            Normalize::Auto => !staged.contains('\r'),
        }
    }

    /// Returns whether git stores a text as it is, also after edits that add no carriage return.
    pub fn converts_nothing_in(&self, text: &str) -> bool {
        let keeps_endings = self.normalize == Normalize::Never || !text.contains('\r');
        keeps_endings && !self.has_ident && self.encoding.is_none() && self.filter.is_none()
    }

    /// Returns a text as git would store it if there were no filter.
    pub fn clean<'a>(&self, text: &'a str, staged: &str) -> Cow<'a, str> {
        let has_crlf = |text: &str| text.contains('\r') && text.contains("\r\n");
        let is_text_with_crlf = |text| has_crlf(text) && !looks_binary(text);
        let is_normalized = match self.normalize {
            Normalize::Never => false,
            Normalize::Always => has_crlf(text),
            Normalize::Auto => is_text_with_crlf(text) && !is_text_with_crlf(staged),
        };
        let mut text = Cow::from(text);
        if is_normalized {
            text = text.replace("\r\n", "\n").into();
        }
        if self.has_ident {
            text = collapse_idents(&text).into();
        }
        text
    }
}

/// Applies git's test: a NUL, a lone CR, or one control character for 128 printable ones.
fn looks_binary(text: &str) -> bool {
    let text = text.strip_suffix('\x1a').unwrap_or(text);
    let count = |is_counted: fn(&u8) -> bool| text.bytes().filter(is_counted).count();
    let controls = count(|byte| byte.is_ascii_control() && !b"\x08\t\n\x0c\r\x1b".contains(byte));
    let printable = text.len() - controls - count(|byte| b"\r\n".contains(byte));
    text.contains('\0')
        || count(|byte| *byte == b'\r') > text.matches("\r\n").count()
        || printable / 128 < controls
}

/// Replaces each `$Id: ...$` with `$Id$`.
fn collapse_idents(mut text: &str) -> String {
    let mut collapsed = String::new();
    while let Some((before, after)) = text.split_once("$Id:") {
        let end = after.find(['$', '\n']);
        let rest = end.and_then(|end| after[end..].strip_prefix('$'));
        collapsed.extend([before, if rest.is_some() { "$Id$" } else { "$Id:" }]);
        text = rest.unwrap_or(after);
    }
    collapsed + text
}
