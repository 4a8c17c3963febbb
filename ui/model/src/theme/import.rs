//! A theme that was made for another program, in apex's terms.
//!
//! It fills in the palette of `dark.toml`, so every style of apex's interface gets the theme's
//! colours, including the styles that the other program does not have.

use std::collections::BTreeMap;

use apex_replica::model::term::Colour;

use super::error::ThemeError;
use super::rgb::{self, Rgb};
use super::scheme::{Patch, Scheme, exact, from_rgb, look_up};

/// Lower than apex's own, because these themes make comments and line numbers faint on purpose.
pub(super) const BODY_CONTRAST: f64 = 3.0;

/// The highlight of search matches, for a theme without a yellow.
const AMBER: Rgb = [0xe0, 0xb0, 0x40];

/// The first parts of the base theme's styles that are kept. The others colour code.
const INTERFACE: &str = "diagnostic diff error hint info markup match text ui warning";

/// Captures of the grammars' own highlight queries, and Helix's scopes for the same things.
const CAPTURES: [(&str, &str); 17] = [
    ("boolean", "constant.builtin.boolean"),
    ("character", "constant.character"),
    ("comment.documentation", "comment.line.documentation"),
    ("delimiter", "punctuation.delimiter"),
    ("escape", "constant.character.escape"),
    ("module", "namespace"),
    ("number", "constant.numeric"),
    ("property", "variable.other.member"),
    ("string.escape", "constant.character.escape"),
    ("string.special.key", "variable.other.member"),
    ("string.special.regex", "string.regexp"),
    ("text.emphasis", "markup.italic"),
    ("text.literal", "markup.raw"),
    ("text.reference", "markup.link.text"),
    ("text.strong", "markup.bold"),
    ("text.title", "markup.heading"),
    ("text.uri", "markup.link.url"),
];

#[derive(Debug, Default)]
pub(super) struct Import {
    /// By the names in `dark.toml`.
    pub(super) palette: BTreeMap<&'static str, Colour>,
    /// Styles of apex's interface, and of code by Helix's scopes.
    pub(super) styles: BTreeMap<String, Patch>,
    /// Sixteen colours, or none.
    pub(super) ansi: Vec<Colour>,
    /// The first entry that was skipped.
    pub(super) warning: Option<ThemeError>,
}

impl Import {
    /// Returns whether the background is light, unless it is the terminal's.
    pub(super) fn is_light(&self) -> Option<bool> {
        self.colour("background").map(rgb::is_light)
    }

    /// Returns whether a bar in a colour can be told from the text around it.
    pub(super) fn stands_out(&self, colour: Colour) -> bool {
        match (exact(colour), self.colour("background")) {
            (Some(a), Some(b)) => rgb::distance(a, b) >= 18 && rgb::nearest(a) != rgb::nearest(b),
            _ => colour != Colour::Default && Some(&colour) != self.palette.get("background"),
        }
    }

    /// Adds the colours and styles that can be derived from the others.
    pub(super) fn complete(mut self) -> Self {
        for (capture, scope) in CAPTURES {
            if let Some(patch) = look_up(&self.styles, scope) {
                self.styles.entry(capture.into()).or_insert(patch);
            }
        }
        if let Some(&text) = self.palette.get("text") {
            self.palette.insert("strong", text);
        }
        if let Some(background) = self.colour("background") {
            self.derive_tints(background);
        }
        self
    }

    fn derive_tints(&mut self, background: Rgb) {
        let text = self.colour("text").unwrap_or(rgb::opposite(background));
        let tint = |percent| from_rgb(rgb::mix(background, text, percent));
        let own = self.palette.get("panel").copied();
        let mut panels = own.into_iter().chain([8, 12, 16, 20].map(tint));
        let panel = panels.find(|colour| self.stands_out(*colour));
        let selection = *self.palette.entry("selection").or_insert(tint(22));
        let focus = *self.palette.entry("focus").or_insert(selection);
        let on_focus = exact(focus).map_or(tint(40), |focus| from_rgb(rgb::mix(focus, text, 25)));
        let found = rgb::mix(background, self.colour("yellow").unwrap_or(AMBER), 35);
        self.palette.extend([
            ("panel", panel.unwrap_or(tint(20))),
            ("dim", tint(70)),
            ("rule", tint(25)),
            ("tag-selection", on_focus),
            ("found", from_rgb(found)),
        ]);
    }

    /// Adds its styles to those of the themes below it. A theme without a parent is complete, so
    /// code that it leaves plain must not get the base theme's colours.
    pub(super) fn apply(&self, scheme: &mut Scheme, has_parent: bool) {
        if !has_parent {
            scheme.body_contrast = BODY_CONTRAST;
            scheme.styles.retain(|name, _| {
                let first = name.split('.').next();
                INTERFACE.split(' ').any(|kept| first == Some(kept))
            });
        }
        scheme.styles.extend(self.styles.clone());
        if !self.ansi.is_empty() {
            scheme.ansi.clone_from(&self.ansi);
        }
        if let Some(warning) = &self.warning {
            scheme.warning = Some(warning.to_string());
        }
    }

    fn colour(&self, name: &str) -> Option<Rgb> {
        exact(*self.palette.get(name)?)
    }
}
