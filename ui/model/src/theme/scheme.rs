//! A loaded theme: turns roles, style names and programs' styles into readable colours.

use std::collections::BTreeMap;
use std::rc::Rc;

use apex_replica::model::decoration::literal_style;
use apex_replica::model::records::Codec as _;
use apex_replica::model::records::Colours;
use apex_replica::model::term::{Colour, Style, attribute};

use super::depth::Depth;
use super::rgb::{self, Rgb};
use super::role::{Mark, Role, Surface, Tone};

/// The styles whose background must be visible on whatever is below it.
const HIGHLIGHTS: [&str; 7] = [
    "match",
    "match.symbol",
    "ui.popup.selected",
    "ui.selection",
    PRIMARY_SELECTION,
    "ui.selection.tag",
    "ui.tag.focused",
];
/// The least [`rgb::distance`] of a highlight from the background below it.
pub(super) const HIGHLIGHT_DISTANCE_MIN: u16 = 48;

/// The style of the primary one among several selections. It goes on top of `ui.selection`.
pub(crate) const PRIMARY_SELECTION: &str = "ui.selection.primary";

/// The style on top of one that is for a whole row. If neither has a background, the row gets a
/// shade of its text colour, so that styles such as `diff.plus` suit rows in every theme.
pub(crate) const SHADED_ROW: &str = "ui.row";
/// The share of the text colour in that shade.
const SHADE_PERCENT: u16 = 16;
/// The style of a comparison's changed words. Without a background, it deepens the row's shade.
pub(crate) const CHANGED_WORD: &str = "ui.changed";
const CHANGED_PERCENT: u16 = 25;

/// The part of a cell's style that one theme entry sets.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Patch {
    pub(super) foreground: Option<Colour>,
    pub(super) background: Option<Colour>,
    pub(super) underline: Option<Colour>,
    pub(super) attributes: u16,
}

impl Patch {
    fn over(self, below: Style) -> Style {
        Style {
            ink: self.foreground.unwrap_or(below.ink),
            ground: self.background.unwrap_or(below.ground),
            line: self.underline.unwrap_or(below.line),
            attributes: below.attributes | self.attributes,
        }
    }
}

/// A loaded theme.
#[derive(Debug, Default)]
pub struct Scheme {
    pub(super) styles: BTreeMap<String, Patch>,
    /// The text colours that programs get for the first sixteen indices.
    pub(super) ansi: Vec<Colour>,
    /// The lowest contrast ratio between text and its background.
    pub(super) contrast: f64,
    /// The same for the text of windows, as opposed to tags, prompts and popups.
    pub(super) body_contrast: f64,
    /// Describes the first entry that was skipped because of a mistake.
    pub(crate) warning: Option<String>,
}

impl Scheme {
    /// Returns the style of a cell: its surface, then `names`, then its mark.
    pub fn style(&self, role: Role, names: &[Rc<str>], depth: Depth) -> Style {
        // Without colours, the underline of a tag would make a selection look like a sweep.
        let has_surface = depth != Depth::Mono || role.mark == Mark::Plain;
        let surface = surface_names(role.surface).iter().filter(|_| has_surface);
        let named = names.iter().map(|name| &**name);
        let style = surface
            .copied()
            .chain(named.clone().filter(|name| *name != PRIMARY_SELECTION))
            .chain(mark_names(role).iter().copied())
            .chain(named.filter(|name| *name == PRIMARY_SELECTION))
            .fold(self.text(), |below, name| self.over(below, name, depth));
        let is_popup = names.first().is_some_and(|name| &**name == "ui.popup");
        // Like a program, a tool that sets both colours gets them as they are.
        let own = names.iter().rfind(|name| &***name != SHADED_ROW);
        let own = own.and_then(|name| literal_style(name).ok());
        let is_explicit = role.mark == Mark::Plain
            && own.is_some_and(|own| own.ink != Colour::Default && own.ground != Colour::Default);
        match role.surface {
            Surface::Track | Surface::Thumb => style,
            _ if is_explicit => style,
            Surface::Body if !is_popup => readable(style, self.body_contrast, depth),
            _ => readable(style, self.contrast, depth),
        }
    }

    /// Returns the style of a program's output. A program that sets both colours gets them as is.
    pub fn printed(&self, mut style: Style, depth: Depth) -> Style {
        let plain = self.text();
        let themed = |colour| match colour {
            Colour::Indexed(index) => self.ansi.get(usize::from(index)).copied().unwrap_or(colour),
            _ => colour,
        };
        let is_explicit = style.ink != Colour::Default && style.ground != Colour::Default;
        style.line = themed(style.line);
        if style.ground == Colour::Default {
            (style.ink, style.ground) = (themed(style.ink), plain.ground);
        }
        if style.ink == Colour::Default {
            style.ink = plain.ink;
        }
        if plain.ground == Colour::Default {
            return style;
        }
        let fixed = |colour| to_rgb(colour).map_or(colour, from_rgb);
        (style.ink, style.ground) = (fixed(style.ink), fixed(style.ground));
        if !is_explicit {
            style = readable(style, self.contrast, depth);
        }
        if style.attributes & attribute::HIDDEN != 0 {
            style.ink = style.ground;
        } else if style.attributes & attribute::INVERSE != 0 {
            (style.ink, style.ground) = (style.ground, style.ink);
        }
        style.attributes &= !(attribute::HIDDEN | attribute::INVERSE);
        style
    }

    /// Returns the foreground, the background and the sixteen colours in hexadecimal, for programs
    /// that query them. `terminal` is the background of the user's terminal.
    pub fn report(&self, terminal: Rgb) -> String {
        let plain = self.text();
        let background = to_rgb(plain.ground).unwrap_or(terminal);
        let opposite = rgb::opposite(background);
        let ansi = (0..16_u8).map(|index| {
            let themed = self.ansi.get(usize::from(index)).copied().and_then(to_rgb);
            themed.unwrap_or_else(|| rgb::indexed(index))
        });
        let all = [to_rgb(plain.ink).unwrap_or(opposite), background]
            .into_iter()
            .chain(ansi);
        Colours::encode(all.map(Some).collect())
    }

    /// Returns a colour for the cursor, unless the terminal's own is known to be visible.
    pub fn cursor(&self, terminal_background: Option<Rgb>) -> Option<Rgb> {
        let plain = self.text();
        let is_light = rgb::is_light(to_rgb(plain.ground)?);
        to_rgb(plain.ink).filter(|_| terminal_background.map(rgb::is_light) != Some(is_light))
    }

    fn text(&self) -> Style {
        self.patch("ui.text").over(Style::default())
    }

    fn patch(&self, name: &str) -> Patch {
        look_up(&self.styles, name).unwrap_or_default()
    }

    /// Returns a style that a tool has spelled out. A theme without colours keeps only modifiers.
    fn literal(&self, text: &str, depth: Depth) -> Patch {
        let style = literal_style(text).unwrap_or_default();
        let is_coloured = |patch: &Patch| patch.foreground.or(patch.background).is_some();
        let shown = |colour| {
            let own = exact(colour).filter(|_| self.styles.values().any(is_coloured))?;
            let distance = |index: &u8| rgb::distance(rgb::indexed(*index), own);
            match depth {
                Depth::Sixteen => (0..16).min_by_key(distance).map(Colour::Indexed),
                _ => Some(colour),
            }
        };
        Patch {
            foreground: shown(style.ink),
            background: shown(style.ground),
            underline: None,
            attributes: style.attributes,
        }
    }

    /// Applies a style. A highlight is lightened or darkened until the terminal can show it.
    fn over(&self, below: Style, name: &str, depth: Depth) -> Style {
        let named = look_up(&self.styles, name);
        let mut patch = named.unwrap_or_else(|| self.literal(name, depth));
        if name == SHADED_ROW
            && below.ground == self.text().ground
            && let Some((ground, ink)) = exact(below.ground).zip(exact(below.ink))
        {
            // Among 256 colours, the nearest to any faint shade is a grey. There are pale tints,
            // but no dark ones, so on a dark background only the text keeps the colour.
            let has_tint =
                depth == Depth::Indexed && rgb::is_light(ground) && below.ink != self.text().ink;
            let shade = match rgb::pale_tint(ink) {
                Some(tint) if has_tint => tint,
                _ => rgb::mix(ground, ink, SHADE_PERCENT),
            };
            patch.background.get_or_insert(from_rgb(shade));
        }
        if name == CHANGED_WORD
            && let Some((ground, ink)) = exact(below.ground).zip(exact(below.ink))
        {
            let shade = rgb::mix(ground, ink, CHANGED_PERCENT);
            patch.background.get_or_insert(from_rgb(shade));
        }

        let is_behind_text =
            HIGHLIGHTS.contains(&name) || [SHADED_ROW, CHANGED_WORD].contains(&name);
        if depth == Depth::Indexed
            && is_behind_text
            && let Some(tint) = patch.background.and_then(exact)
            && let Some(grey) = rgb::grey_for_dark_tint(tint)
        {
            patch.background = Some(from_rgb(grey));
            // A match would otherwise look like the selection.
            if name == "match" {
                patch
                    .foreground
                    .get_or_insert(from_rgb(rgb::brightest(tint)));
            }
        }

        if let Some((own, below)) = patch.background.and_then(exact).zip(exact(below.ground))
            && HIGHLIGHTS.contains(&name)
            && self.contrast > 1.0
        {
            let is_visible = |shade: &Rgb| {
                rgb::distance(depth.shown(*shade), depth.shown(below)) >= HIGHLIGHT_DISTANCE_MIN
            };
            patch.background = rgb::shades(own, below).find(is_visible).map(from_rgb);
        }
        patch.over(below)
    }
}

/// Lightens or darkens the text until it has enough contrast as the terminal will show it.
fn readable(mut style: Style, contrast: f64, depth: Depth) -> Style {
    let shown = |colour| Some(depth.shown(exact(colour)?));
    if matches!(style.ink, Colour::Indexed(_)) && style.ink == style.ground {
        style.ink = Colour::Default;
    }
    if let Some((text, background)) = shown(style.ink).zip(shown(style.ground)) {
        for shade @ [r, g, b] in rgb::shades(text, background) {
            style.ink = Colour::Rgb(r, g, b);
            if rgb::contrast(depth.shown(shade), background) >= contrast {
                break;
            }
        }
    }
    style
}

/// Returns the entry for a name, or else for its longest prefix that ends before a dot.
pub(super) fn look_up(styles: &BTreeMap<String, Patch>, name: &str) -> Option<Patch> {
    std::iter::successors(Some(name), |name| Some(name.rsplit_once('.')?.0))
        .find_map(|name| styles.get(name).copied())
}

/// Returns a colour's channels, unless the terminal chooses them.
pub(super) const fn exact(colour: Colour) -> Option<Rgb> {
    match colour {
        Colour::Rgb(r, g, b) => Some([r, g, b]),
        Colour::Default | Colour::Indexed(_) => None,
    }
}

pub(super) const fn from_rgb([r, g, b]: Rgb) -> Colour {
    Colour::Rgb(r, g, b)
}

/// Returns a colour's channels, with xterm's for an index. The default colour has none.
#[must_use]
pub fn to_rgb(colour: Colour) -> Option<Rgb> {
    match colour {
        Colour::Default => None,
        Colour::Indexed(index) => Some(rgb::indexed(index)),
        Colour::Rgb(r, g, b) => Some([r, g, b]),
    }
}

const fn surface_names(surface: Surface) -> &'static [&'static str] {
    match surface {
        Surface::Body => &["ui.text"],
        Surface::Tag => &["ui.tag"],
        Surface::TagFocused => &["ui.tag", "ui.tag.focused"],
        Surface::Track => &["ui.scroll"],
        Surface::Thumb => &["ui.scroll.thumb"],
        Surface::Handle => &["ui.box"],
        Surface::HandleModified => &["ui.box.modified"],
        Surface::Status => &["ui.status"],
        Surface::Alarm => &["ui.alarm"],
    }
}

fn mark_names(role: Role) -> &'static [&'static str] {
    match role.mark {
        Mark::Plain => &[],
        Mark::Selected if role.surface == Surface::Body => &["ui.selection"],
        Mark::Selected => &["ui.selection.tag"],
        Mark::Executing => &["ui.execute"],
        Mark::Looking => &["ui.look"],
        Mark::Spelled => &["ui.special"],
        Mark::Noted(Tone::Comment) => &["comment"],
        Mark::Noted(Tone::Literal) => &["string"],
        Mark::Noted(Tone::Keyword) => &["keyword"],
        Mark::Noted(Tone::Match) => &["match"],
        Mark::Noted(Tone::Hint) => &["diagnostic"],
        Mark::Noted(Tone::Information) => &["info", "diagnostic"],
        Mark::Noted(Tone::Warning) => &["warning", "diagnostic"],
        Mark::Noted(Tone::Error) => &["error", "diagnostic"],
    }
}
