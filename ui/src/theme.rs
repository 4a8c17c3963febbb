//! The roles of cells, and the themes that give them colours.
//!
//! The view paints roles and style names. Themes are TOML files; the built-in ones are in
//! `ui/themes/`. A terminal without true colour gets the nearest of 256 colours.

pub(crate) mod file;
#[cfg(test)]
mod file_tests;
pub mod printed;
pub(crate) mod rgb;
pub(crate) mod scheme;
pub(crate) mod sgr;

use std::sync::{Arc, OnceLock};

use self::rgb::Rgb;
use self::scheme::Scheme;

/// Which part of the screen a cell belongs to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Surface {
    /// The text of a body.
    #[default]
    Body,
    /// A tag, a column's tag or the top row.
    Tag,
    /// The tag of the window that has the keyboard.
    TagFocused,
    /// The part of a scroll bar that stands for text out of sight.
    Track,
    /// The part of a scroll bar that stands for the text in sight.
    Thumb,
    /// A layout box.
    Handle,
    /// The layout box of a modified window.
    HandleModified,
    /// What the top row says of the session.
    Status,
    /// What the top row says when something is wrong.
    Alarm,
}

/// What is special about a cell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mark {
    /// Nothing.
    #[default]
    Plain,
    /// It is selected.
    Selected,
    /// It is swept with the second button.
    Executing,
    /// It is swept with the third button.
    Looking,
    /// It spells out something that is not a character.
    Spelled,
    /// A tool has something to say about it.
    Noted(Tone),
}

/// What a tool's annotation is about; the later, the more it matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    /// Prose in a program.
    Comment,
    /// A text in quotes, a number.
    Literal,
    /// A word of the language.
    Keyword,
    /// Something that is looked for.
    Match,
    /// A hint.
    Hint,
    /// Good to know.
    Information,
    /// Something may be wrong.
    Warning,
    /// Something is wrong.
    Error,
}

impl Tone {
    /// Returns what an annotation of a style and a severity is about; the severity decides unless
    /// it is 0, style only. A style that has no colours here is shown plainly.
    #[must_use]
    pub fn of(style: &str, severity: u8) -> Option<Self> {
        Some(match (severity, style) {
            (4, _) => Self::Error,
            (3, _) => Self::Warning,
            (2, _) => Self::Information,
            (1, _) => Self::Hint,
            (_, "comment") => Self::Comment,
            (_, "string" | "number" | "literal") => Self::Literal,
            (_, "keyword") => Self::Keyword,
            (_, "match") => Self::Match,
            (_, "hint") => Self::Hint,
            (_, "information") => Self::Information,
            (_, "warning") => Self::Warning,
            (_, "error") => Self::Error,
            _ => return None,
        })
    }
}

/// The number of a program's style or of a stack of theme styles; 0 for none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Look(pub(crate) u16);

/// The role of a cell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Role {
    /// Where it is.
    pub surface: Surface,
    /// What is special about it.
    pub mark: Mark,
    /// How it looks beside that.
    pub look: Look,
}

impl Role {
    /// Returns a role without a mark.
    #[must_use]
    pub const fn plain(surface: Surface) -> Self {
        Self {
            surface,
            mark: Mark::Plain,
            look: Look(0),
        }
    }
}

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
    fn shown(self, colour: Rgb) -> Rgb {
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

/// A choice of colours.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// acme's: black on pale yellow, tags pale blue.
    #[default]
    Acme,
    /// Pale text on a dark ground.
    Dark,
    /// The terminal's own text and ground, and its sixteen colours.
    Terminal,
}

impl Theme {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Acme, Self::Dark, Self::Terminal];

    /// Returns its name in settings.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Acme => "acme",
            Self::Dark => "dark",
            Self::Terminal => "terminal",
        }
    }

    /// Returns the theme of a name.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|theme| theme.name() == name)
    }
}

/// What a role looks like depends on: how much colour there is, and which.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Colours {
    /// How much.
    pub depth: Depth,
    /// Which.
    pub theme: Theme,
}

impl Colours {
    pub(crate) fn scheme(self) -> &'static Arc<Scheme> {
        static LOADED: [[OnceLock<Arc<Scheme>>; 3]; 4] =
            [const { [const { OnceLock::new() }; 3] }; 4];
        LOADED[self.depth as usize][self.theme as usize].get_or_init(|| {
            let name = self.depth.required_theme().unwrap_or(self.theme.name());
            Arc::new(file::load(name, false, |_| Ok(None)).expect("built-in themes are valid"))
        })
    }
}

impl Role {
    /// Returns the parameters of the escape sequence that sets this role, all others off.
    #[must_use]
    pub fn parameters(self, colours: Colours) -> String {
        sgr::parameters(
            colours.scheme().style(self, &[], colours.depth),
            colours.depth,
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_environment_decides_the_depth() {
        assert_eq!(
            Depth::of(None, Some("truecolor"), Some("xterm-256color")),
            Depth::True
        );
        assert_eq!(
            Depth::of(None, None, Some("xterm-256color")),
            Depth::Indexed
        );
        assert_eq!(
            Depth::of(Some("1"), Some("truecolor"), Some("xterm")),
            Depth::Mono
        );
        assert_eq!(Depth::of(Some(""), Some("24bit"), None), Depth::True);
        assert_eq!(Depth::of(None, None, Some("dumb")), Depth::Mono);
        assert_eq!(Depth::of(None, None, Some("vt100")), Depth::Mono);
        assert_eq!(Depth::of(None, None, Some("linux")), Depth::Sixteen);
    }

    fn colours(depth: Depth, theme: Theme) -> Colours {
        Colours { depth, theme }
    }

    fn shown(role: Role, depth: Depth) -> String {
        role.parameters(colours(depth, Theme::Acme))
    }

    #[test]
    fn a_role_becomes_parameters_of_each_depth() {
        let body = Role::plain(Surface::Body);
        assert_eq!(shown(body, Depth::True), "0;38;2;0;0;0;48;2;255;255;234");
        assert_eq!(shown(body, Depth::Indexed), "0;38;5;16;48;5;230");
        assert_eq!(shown(body, Depth::Sixteen), "0");
        assert_eq!(shown(body, Depth::Mono), "0");
        let selected = Role {
            mark: Mark::Selected,
            ..Role::plain(Surface::Tag)
        };
        assert_eq!(shown(selected, Depth::Mono), "0;7");
    }

    #[test]
    fn no_colour_is_asked_for_where_none_is_wanted_whatever_the_theme() {
        for theme in Theme::ALL {
            assert_eq!(Theme::named(theme.name()), Some(theme));
            let tag = Role::plain(Surface::Tag);
            assert_eq!(tag.parameters(colours(Depth::Mono, theme)), "0;4");
        }
    }

    #[test]
    fn annotations_of_different_kinds_look_different_at_every_depth() {
        let kinds = [
            ("comment", 0),
            ("match", 0),
            ("keyword", 0),
            ("error", 0),
            ("", 3),
            ("", 1),
        ];
        let look = |style, severity, depth| {
            let role = Role {
                mark: Tone::of(style, severity).map_or(Mark::Plain, Mark::Noted),
                ..Role::plain(Surface::Body)
            };
            shown(role, depth)
        };
        for depth in [Depth::True, Depth::Indexed, Depth::Sixteen] {
            let looks = kinds.map(|(style, severity)| look(style, severity, depth));
            let plain = look("unheard of", 0, depth);
            let mut all: Vec<_> = looks.into_iter().chain([plain]).collect();
            all.sort();
            all.dedup();
            assert_eq!(all.len(), kinds.len() + 1, "{depth:?}: {all:?}");
        }
        for depth in [Depth::True, Depth::Indexed, Depth::Mono] {
            let plain = shown(Role::plain(Surface::Body), depth);
            assert_eq!(look("unheard of", 0, depth), plain);
            assert_eq!(look("unheard of", 9, depth), plain);
            let error = look("error", 0, depth);
            assert_eq!(look("comment", 4, depth), error, "the severity decides");
        }
        assert_eq!(look("error", 0, Depth::Mono), "0;1;4");
    }
}
