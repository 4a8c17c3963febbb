//! The roles of cells, and the themes that give them colours.
//!
//! The view paints roles and style names. A theme is a TOML file in apex's or Helix's format, or
//! one of the bundled third-party themes. The built-in ones are in `ui/model/themes/`. A terminal
//! without true colour gets the nearest of 256 colours.

mod bundled;
mod depth;
mod error;
mod file;
#[cfg(test)]
mod file_tests;
mod helix;
mod import;
mod load;
mod palette;
pub mod printed;
pub mod rgb;
mod role;
pub mod scheme;
pub mod sgr;
mod source;

use std::sync::{Arc, OnceLock};

pub use self::depth::Depth;
pub use self::error::ThemeError;
pub use self::load::load;
use self::rgb::Rgb;
pub use self::role::{Look, Mark, Role, Surface, Tone};
use self::scheme::Scheme;
pub use self::source::{Files, Location};

/// What a front end knows about the user's terminal and theme files.
#[derive(Clone, Copy, Debug)]
pub struct Surroundings {
    /// How many colours the screen has.
    pub depth: Depth,
    /// The colour behind the UI.
    pub background: Rgb,
    /// The user's theme files.
    pub files: Files<'static>,
}

impl Surroundings {
    /// Describes a screen, and how to read theme files.
    #[must_use]
    pub const fn new(depth: Depth, background: Rgb, files: Files<'static>) -> Self {
        Self {
            depth,
            background,
            files,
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
    /// Returns the built-in theme.
    #[must_use]
    pub fn scheme(self) -> &'static Arc<Scheme> {
        static LOADED: [[OnceLock<Arc<Scheme>>; 3]; 4] =
            [const { [const { OnceLock::new() }; 3] }; 4];
        LOADED[self.depth as usize][self.theme as usize].get_or_init(|| {
            let name = self.depth.required_theme().unwrap_or(self.theme.name());
            Arc::new(load(name, false, Files::NONE).expect("built-in themes are valid"))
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

    fn stacked(theme: &str, names: &[&str], depth: Depth) -> String {
        let scheme = load(theme, false, Files::NONE).unwrap();
        let names: Vec<_> = names.iter().map(|name| (*name).into()).collect();
        sgr::parameters(scheme.style(Role::default(), &names, depth), depth)
    }

    #[test]
    fn a_literal_style_is_reduced_to_the_colours_that_there_are() {
        for (theme, depth, expected) in [
            ("dark", Depth::True, "0;38;2;255;0;0;48;2;205;0;0;1"),
            ("dark", Depth::Indexed, "0;38;5;196;48;5;160;1"),
            ("terminal", Depth::Sixteen, "0;91;41;1"),
            ("mono", Depth::Mono, "0;1"),
            ("mono", Depth::True, "0;1"),
        ] {
            let found = stacked(theme, &["#ff0000 on #cd0000 bold"], depth);
            assert_eq!(found, expected, "{theme} {depth:?}");
        }
    }

    #[test]
    fn a_row_without_a_background_gets_a_shade_of_its_text_colour() {
        let row = |style| stacked("acme", &[style, scheme::SHADED_ROW], Depth::True);
        assert!(row("#000000").ends_with("48;2;214;214;196"));
        assert!(row("on #ffeeee").ends_with("48;2;255;238;238"));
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
