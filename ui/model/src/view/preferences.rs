//! The settings that say how text is shown.

use apex_config::settings::{self, RULER_COUNT_MAX, RULERS, SETTINGS, WRAP, WRAP_PROSE, truth};
use apex_replica::model::preset;
use apex_replica::model::state::State;
use apex_replica::settings::BufferSettings;
use apex_replica::settings::language::Property;

use crate::layout::wrap::Wrap;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Preferences {
    pub(crate) wrap: Wrap,
    /// Whether that is only for prose.
    pub(crate) cuts_code: bool,
    /// Whether the further rows of a wrapped line start at its indentation.
    pub(crate) keeps_indent: bool,
    pub(crate) numbers: Numbers,
    pub(crate) whitespace: Whitespace,
    /// The number of columns before each ruler.
    pub(crate) rulers: [Option<u16>; RULER_COUNT_MAX],
    /// The rows that keys keep in view above and below the cursor.
    pub(crate) scroll_margin: u16,
}

/// The line numbers in the gutter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Numbers {
    #[default]
    Off,
    Absolute,
    /// Distances from the cursor's line.
    Relative,
}

/// The blanks that are made visible.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Whitespace {
    #[default]
    Off,
    Trailing,
    All,
}

impl Preferences {
    /// Returns those of a buffer, or else of the session.
    pub(crate) fn of(state: &State, buffer: Option<&BufferSettings<'_>>) -> Self {
        let is_acme = preset::is_acme(state);
        let default = |key: &str| {
            let known = SETTINGS.iter().find(|setting| setting.key == key);
            known.map_or("", |setting| setting.default_in(is_acme))
        };
        let value = |key: &str| {
            let of_session = || state.meta().settings.get(key).map(String::as_str);
            let own = buffer.and_then(|it| it.specific(key)).or_else(of_session);
            own.unwrap_or_else(|| default(key))
        };
        let mut rulers = settings::rulers(value(RULERS)).flatten();
        let margins = [value("scroll-margin"), default("scroll-margin")];
        Self {
            wrap: match value(WRAP) {
                "characters" => Wrap::Characters,
                other if truth(other) == Some(false) => Wrap::Off,
                _ => Wrap::Words,
            },
            cuts_code: value(WRAP) == WRAP_PROSE,
            keeps_indent: truth(value("wrap-indent")) != Some(false),
            numbers: match value("line-numbers") {
                "relative" => Numbers::Relative,
                other if truth(other) == Some(false) => Numbers::Off,
                _ => Numbers::Absolute,
            },
            whitespace: match value("whitespace") {
                "trailing" => Whitespace::Trailing,
                other if truth(other) == Some(true) => Whitespace::All,
                _ => Whitespace::Off,
            },
            rulers: std::array::from_fn(|_| rulers.next()),
            scroll_margin: margins.iter().find_map(|it| it.parse().ok()).unwrap_or(0),
        }
    }
}

/// Returns whether a text is code, whose shape wrapping would destroy. HTML and its like count too.
pub(crate) fn is_code(settings: &BufferSettings<'_>) -> bool {
    settings.language().is_some()
        && (!settings.has(Property::Prose) || settings.has(Property::Tags))
}
