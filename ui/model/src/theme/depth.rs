//! How many colours a terminal can show.

use super::rgb::{self, Rgb};

/// How much colour a terminal has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// None, or none wanted.
    Mono,
    /// The sixteen that the terminal itself defines.
    Sixteen,
    /// The 256 colours of xterm.
    Indexed,
    /// 24 bits.
    True,
}

impl Depth {
    /// Returns the only theme that a terminal with few colours can show.
    pub(crate) const fn required_theme(self) -> Option<&'static str> {
        match self {
            Self::Mono => Some("mono"),
            Self::Sixteen => Some("terminal"),
            Self::Indexed | Self::True => None,
        }
    }

    /// Returns a colour as the terminal shows it.
    pub(super) fn shown(self, colour: Rgb) -> Rgb {
        match self {
            Self::True => colour,
            _ => rgb::indexed(rgb::nearest(colour)),
        }
    }

    /// Returns the depth that the environment speaks of: `NO_COLOR`, `COLORTERM` and `TERM`.
    #[must_use]
    pub fn of(no_color: Option<&str>, colorterm: Option<&str>, term: Option<&str>) -> Self {
        let term = term.unwrap_or_default();
        let is_plain = term == "dumb" || term.starts_with("vt");
        if no_color.is_some_and(|value| !value.is_empty()) || is_plain {
            return Self::Mono;
        }
        let is_true = colorterm.is_some_and(|value| value == "truecolor" || value == "24bit")
            || term.contains("direct")
            || term.contains("kitty");
        if is_true {
            Self::True
        } else if matches!(term, "linux" | "ansi" | "cygwin") || term.ends_with("-16color") {
            Self::Sixteen
        } else {
            Self::Indexed
        }
    }
}
