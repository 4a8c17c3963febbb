//! The third-party themes that come with apex. Their colours are the presets of `palette-core`.

use std::collections::BTreeMap;

use apex_replica::model::term::{Colour, attribute};
use palette_core::Color;

use super::import::Import;
use super::palette::literal;
use super::scheme::Patch;

const AYU: &str = "Ike Ku, MIT";
const CATPPUCCIN: &str = "Catppuccin Org, MIT";
const EVERFOREST: &str = "Sainnhe Park, MIT";
const GITHUB: &str = "GitHub Inc., MIT";
const GRUVBOX: &str = "Pavel Pertsev, MIT";
const ROSE_PINE: &str = "mvllow, MIT";
const SOLARIZED: &str = "Ethan Schoonover, MIT";
const TOKYO_NIGHT: &str = "Folke Lemaitre, Apache-2.0";

/// The names are Helix's, so that its users' themes find their parents.
pub(super) const ALL: [Bundled; 27] = [
    Bundled::new("ayu_dark", AYU),
    Bundled::new("ayu_light", AYU),
    Bundled::new("ayu_mirage", AYU),
    Bundled::new("catppuccin_frappe", CATPPUCCIN),
    Bundled::new("catppuccin_latte", CATPPUCCIN),
    Bundled::new("catppuccin_macchiato", CATPPUCCIN),
    Bundled::new("catppuccin_mocha", CATPPUCCIN).preset("catppuccin"),
    Bundled::new("dracula", "Zeno Rocha, MIT"),
    Bundled::new("everforest_dark", EVERFOREST),
    Bundled::new("everforest_light", EVERFOREST),
    Bundled::new("github_dark", GITHUB).scopes(GITHUB_SCOPES),
    Bundled::new("github_light", GITHUB).scopes(GITHUB_SCOPES),
    Bundled::new("gruvbox", GRUVBOX).preset("gruvbox_dark"),
    Bundled::new("gruvbox_light", GRUVBOX),
    Bundled::new("kanagawa", "rebelot, MIT"),
    Bundled::new("nord", "Sven Greb, MIT"),
    Bundled::new("onedark", GITHUB).preset("one_dark"),
    Bundled::new("onelight", GITHUB).preset("one_light"),
    Bundled::new("rose_pine", ROSE_PINE),
    Bundled::new("rose_pine_dawn", ROSE_PINE),
    Bundled::new("rose_pine_moon", ROSE_PINE),
    Bundled::new("solarized_dark", SOLARIZED),
    Bundled::new("solarized_light", SOLARIZED),
    Bundled::new("tokyonight", TOKYO_NIGHT),
    Bundled::new("tokyonight_day", TOKYO_NIGHT),
    Bundled::new("tokyonight_moon", TOKYO_NIGHT),
    Bundled::new("tokyonight_storm", TOKYO_NIGHT),
];

/// Names of apex's, each with a preset's section and field, or with a colour.
type Mapping = &'static [(&'static str, &'static str)];

const PALETTE: Mapping = &[
    ("text", "base.foreground"),
    ("background", "base.background"),
    ("panel", "surface.statusline"),
    ("focus", "surface.focus"),
    ("selection", "surface.selection"),
    ("red", "semantic.error"),
    ("orange", "semantic.warning"),
    ("yellow", "semantic.warning"),
    ("green", "semantic.success"),
    ("cyan", "terminal.cyan"),
    ("blue", "semantic.info"),
    ("magenta", "terminal.magenta"),
];

const INTERFACE: Mapping = &[
    ("ui.gutter", "typography.gutter"),
    ("diff.plus", "diff.added"),
    ("diff.minus", "diff.removed"),
    ("diff.delta", "diff.modified"),
];

const SCOPES: Mapping = &[
    ("attribute", "syntax.attributes"),
    ("comment", "syntax.comments"),
    ("constant", "syntax.constants"),
    ("constant.builtin.boolean", "syntax.booleans"),
    ("constant.character", "syntax.constants_char"),
    ("constant.character.escape", "syntax.strings_escape"),
    ("constant.numeric", "syntax.numbers"),
    ("constructor", "syntax.constructor"),
    ("function", "syntax.functions"),
    ("function.builtin", "syntax.functions_builtin"),
    ("function.macro", "syntax.functions_macro"),
    ("function.method", "syntax.functions_method"),
    ("keyword", "syntax.keywords"),
    ("label", "syntax.labels"),
    ("namespace", "syntax.modules"),
    ("operator", "syntax.operators"),
    ("punctuation", "syntax.punctuation"),
    ("punctuation.bracket", "syntax.punctuation_bracket"),
    ("punctuation.special", "syntax.punctuation_special"),
    ("string", "syntax.strings"),
    ("string.regexp", "syntax.strings_regex"),
    ("tag", "syntax.tag"),
    ("type", "syntax.types"),
    ("type.builtin", "syntax.types_builtin"),
    ("variable.builtin", "syntax.variables_builtin"),
    ("variable.other.member", "syntax.properties"),
    ("variable.parameter", "syntax.parameters"),
];

/// The light GitHub preset repeats the dark one's syntax colours, and those are not GitHub's. The
/// presets' other colours are close to the original, but lack its purple.
const GITHUB_SCOPES: Mapping = &[
    ("attribute", "semantic.info"),
    ("comment", "syntax.comments"),
    ("constant", "semantic.info"),
    ("constructor", "syntax.modules"),
    ("function", "#a371f7"),
    ("keyword", "semantic.error"),
    ("operator", "semantic.error"),
    ("string", "semantic.info"),
    ("tag", "semantic.success"),
    ("type", "syntax.modules"),
    ("variable.builtin", "semantic.info"),
];

#[derive(Debug)]
pub(super) struct Bundled {
    pub(super) name: &'static str,
    /// The author and the licence, as the package's `NOTICE` states them.
    pub(super) credit: &'static str,
    preset: &'static str,
    scopes: Mapping,
}

impl Bundled {
    const fn new(name: &'static str, credit: &'static str) -> Self {
        Self {
            name,
            credit,
            preset: name,
            scopes: SCOPES,
        }
    }

    const fn preset(self, preset: &'static str) -> Self {
        Self { preset, ..self }
    }

    const fn scopes(self, scopes: Mapping) -> Self {
        Self { scopes, ..self }
    }

    pub(super) fn import(&self) -> Import {
        let preset = palette_core::load_preset(self.preset).expect("a test loads every preset");
        let mut slots = BTreeMap::new();
        let mut add = |section: &str, fields: &mut dyn Iterator<Item = (&'static str, &Color)>| {
            slots
                .extend(fields.map(|(field, value)| (format!("{section}.{field}"), colour(value))));
        };
        add("base", &mut preset.base.populated_slots());
        add("diff", &mut preset.diff.populated_slots());
        add("semantic", &mut preset.semantic.populated_slots());
        add("surface", &mut preset.surface.populated_slots());
        add("syntax", &mut preset.syntax.populated_slots());
        add("terminal", &mut preset.terminal.populated_slots());
        add("typography", &mut preset.typography.populated_slots());
        let mapped = |mapping: Mapping| {
            let pairs = mapping.iter();
            pairs.filter_map(|(name, slot)| {
                Some((*name, slots.get(*slot).copied().or(literal(slot).ok())?))
            })
        };
        let style = |(name, colour): (&str, Colour)| {
            let patch = Patch {
                foreground: Some(colour),
                attributes: if name == "comment" {
                    attribute::ITALIC
                } else {
                    0
                },
                ..Patch::default()
            };
            (name.to_owned(), patch)
        };
        let ansi = preset.terminal.populated_slots();
        let import = Import {
            palette: mapped(PALETTE).collect(),
            styles: mapped(INTERFACE)
                .chain(mapped(self.scopes))
                .map(style)
                .collect(),
            ansi: ansi.map(|(_, value)| colour(value)).collect(),
            warning: None,
        };
        import.complete()
    }
}

/// Finds a theme however its words are joined, as in `tokyo-night` or `One Dark`.
pub(super) fn find(name: &str) -> Option<&'static Bundled> {
    let key = |name: &str| name.to_lowercase().replace(['-', '_', ' '], "");
    let wanted = key(name);
    ALL.iter()
        .find(|theme| key(theme.name) == wanted || key(theme.preset) == wanted)
}

const fn colour(value: &Color) -> Colour {
    Colour::Rgb(value.r, value.g, value.b)
}
