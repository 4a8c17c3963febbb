//! The settings that say how text is shown.

use apex_core::model::preset;
use apex_core::model::state::State;

use crate::layout::wrap::Wrap;

/// The key of the setting that says how long lines are shown.
pub(crate) const WRAP: &str = "wrap";
/// Further rulers are ignored.
const RULER_COUNT_MAX: usize = 8;
const SCROLL_MARGIN_DEFAULT: u16 = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Preferences {
    pub(crate) wrap: Wrap,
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
    pub(crate) fn of(state: &State) -> Self {
        let is_standard = !preset::is_acme(state);
        let setting = |key: &str| state.meta().settings.get(key).map(String::as_str);
        let is_on = |key| setting(key).map_or(is_standard, |value| !is_off(value));
        Self {
            wrap: match setting(WRAP) {
                Some(value) if is_off(value) => Wrap::Off,
                Some("characters") => Wrap::Characters,
                None if !is_standard => Wrap::Characters,
                _ => Wrap::Words,
            },
            keeps_indent: is_on("wrap-indent"),
            numbers: match setting("line-numbers") {
                Some("relative") => Numbers::Relative,
                _ if is_on("line-numbers") => Numbers::Absolute,
                _ => Numbers::Off,
            },
            whitespace: match setting("whitespace") {
                Some("trailing") => Whitespace::Trailing,
                Some("on" | "yes" | "true") => Whitespace::All,
                _ => Whitespace::Off,
            },
            rulers: rulers(setting("rulers").unwrap_or_default()),
            scroll_margin: setting("scroll-margin")
                .and_then(|value| value.parse().ok())
                .unwrap_or(SCROLL_MARGIN_DEFAULT * u16::from(is_standard)),
        }
    }
}

fn is_off(value: &str) -> bool {
    matches!(value, "off" | "no" | "false")
}

fn rulers(value: &str) -> [Option<u16>; RULER_COUNT_MAX] {
    let mut columns = value.split([' ', ',']).filter_map(|it| it.parse().ok());
    std::array::from_fn(|_| columns.next())
}
