//! A buffer's indentation style: from its settings, `.editorconfig`, its text or its language.

use alloc::string::String;

use super::language::Property;
use crate::model::buffer::Buffer;
use crate::model::entry::BufferKind;
use crate::model::preset;
use crate::model::records::EDITORCONFIG;
use crate::model::state::State;
use crate::model::switch::truth;
use crate::settings::BufferSettings;
use crate::text::{Span, Text};

/// The setting with the style: `tabs`, or a number of spaces. Only a buffer's own value takes
/// precedence over the style of the text.
pub const SETTING: &str = Property::IndentUnit.key();
/// The setting with the distance between tab stops.
pub const TAB_SETTING: &str = "tab";
/// The setting of a buffer or session that turns automatic indentation `on` or `off`.
pub const AUTOMATIC: &str = "indent";
/// How many characters at the start of a buffer are examined.
const SAMPLE_COUNT: u64 = 32_768;
const WIDTH_DEFAULT: u16 = 4;

/// One level of indentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Indent {
    /// A tab.
    Tab,
    /// From 1 to 64 spaces.
    Spaces(u16),
}

impl Indent {
    /// Reads a value of [`SETTING`].
    #[must_use]
    pub fn parse(value: &str) -> Option<Self> {
        (value == "tabs")
            .then_some(Self::Tab)
            .or_else(|| parse_width(value).map(Self::Spaces))
    }

    /// Returns its characters.
    #[must_use]
    pub fn text(self) -> String {
        match self {
            Self::Tab => "\t".into(),
            Self::Spaces(width) => " ".repeat(width.into()),
        }
    }
}

fn parse_width(value: &str) -> Option<u16> {
    value.parse().ok().filter(|width| (1..=64).contains(width))
}

/// Returns the distance between a buffer's tab stops.
#[must_use]
pub fn tab_stop(settings: &BufferSettings<'_>) -> u16 {
    let (width, buffer) = (|value: Option<&str>| parse_width(value?), settings.buffer());
    width(buffer.setting(TAB_SETTING))
        .or_else(|| width(EDITORCONFIG.find(&"tab_width", buffer)))
        .or_else(|| width(settings.get(TAB_SETTING)))
        .unwrap_or(WIDTH_DEFAULT)
}

/// Returns whether Enter indents the new line.
pub fn is_automatic(state: &State, buffer: Option<&Buffer>) -> bool {
    let own = buffer.and_then(|buffer| BufferSettings::new(state, buffer).specific(AUTOMATIC));
    match own.or_else(|| state.meta().settings.get(AUTOMATIC).map(String::as_str)) {
        Some(value) => truth(value) == Some(true),
        None => !preset::is_acme(state) && buffer.map(Buffer::kind) == Some(BufferKind::File),
    }
}

/// Returns a buffer's indentation style.
#[must_use]
pub fn unit(settings: &BufferSettings<'_>) -> Indent {
    let buffer = settings.buffer();
    if let Some(own) = buffer.setting(SETTING).and_then(Indent::parse) {
        return own;
    }
    let size = EDITORCONFIG
        .at("indent_size")
        .get(buffer)
        .and_then(|size| match size {
            "tab" => Some(tab_stop(settings)),
            _ => parse_width(size),
        });
    let guess = match detect(buffer.text()) {
        _ if settings.has(Property::NeedsTabs) => Indent::Tab,
        Some(found) => found,
        None => configured(settings).unwrap_or_else(|| match settings.language() {
            None => size.map_or(Indent::Tab, Indent::Spaces),
            Some(_) => Indent::Spaces(WIDTH_DEFAULT),
        }),
    };
    match (EDITORCONFIG.at("indent_style").get(buffer), guess) {
        (Some("tab"), _) => Indent::Tab,
        (_, Indent::Spaces(width)) => Indent::Spaces(size.unwrap_or(width)),
        (Some("space"), Indent::Tab) => Indent::Spaces(size.unwrap_or(WIDTH_DEFAULT)),
        (_, Indent::Tab) => Indent::Tab,
    }
}

/// Returns the style for a text without indentation. A language that uses tabs keeps them, unless a
/// setting names that language.
fn configured(settings: &BufferSettings<'_>) -> Option<Indent> {
    let usual = settings
        .property(Property::IndentUnit)
        .and_then(Indent::parse);
    (usual.filter(|usual| *usual == Indent::Tab))
        .or_else(|| Indent::parse(settings.get(SETTING)?))
        .or(usual)
}

/// Returns the most common step by which indentation increases from one line to the next.
pub fn detect(text: &Text) -> Option<Indent> {
    let (mut tabbed, mut spaced, mut previous) = (0_u32, 0_u32, 0);
    let mut steps = [0_u32; 9];
    for line in text
        .slice(Span::new(text.content_start(), SAMPLE_COUNT))
        .lines()
    {
        // The inner lines of a block comment are aligned, not indented.
        if matches!(line.trim_start().chars().next(), None | Some('*')) {
            continue;
        }
        let width = line.bytes().take_while(|byte| *byte == b' ').count();
        tabbed += u32::from(line.starts_with('\t'));
        spaced += u32::from(width > 1);
        if let Some(count) = steps.get_mut(width.saturating_sub(previous)) {
            *count += 1;
        }
        previous = width;
    }
    if tabbed > spaced {
        return Some(Indent::Tab);
    }
    // A few steps of eight are more likely to be continuation lines.
    steps[8] = steps[8].saturating_sub(2);
    let count = |width: &u16| steps[usize::from(*width)];
    [8, 3, 4, 2]
        .into_iter()
        .max_by_key(count)
        .filter(|width| count(width) > 0)
        .map(Indent::Spaces)
}
