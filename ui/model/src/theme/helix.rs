//! Reads themes in Helix's format.
//!
//! As in Helix, a mistake in one entry does not reject the theme.

use std::collections::BTreeMap;

use apex_replica::model::term::{Colour, attribute};
use toml::Value;

use super::error::ThemeError;
use super::import::Import;
use super::palette::Palette;
use super::scheme::{Patch, exact, look_up};
use super::source::Source;

/// Helix's names for the terminal's colours, by their index.
const ANSI: &str = "black red green yellow blue magenta cyan light-gray gray light-red \
    light-green light-yellow light-blue light-magenta light-cyan white";

/// Text never blinks and is never hidden.
const MODIFIERS: [(&str, u16); 9] = [
    ("bold", attribute::BOLD),
    ("dim", attribute::DIM),
    ("italic", attribute::ITALIC),
    ("underlined", attribute::UNDERLINED),
    ("reversed", attribute::INVERSE),
    ("crossed_out", attribute::STRUCK),
    ("slow_blink", 0),
    ("rapid_blink", 0),
    ("hidden", 0),
];

const UNDERLINES: [(&str, u16); 5] = [
    ("line", attribute::UNDERLINED),
    ("curl", attribute::WAVE),
    ("double_line", attribute::DOUBLE),
    ("dashed", attribute::UNDERLINED),
    ("dotted", attribute::UNDERLINED),
];

/// apex's styles that need a background, each with the scopes that may supply one.
const BARS: [(&str, &[&str]); 6] = [
    ("ui.tag", &["ui.statusline.inactive"]),
    ("ui.status", &["ui.statusline.inactive"]),
    ("ui.tag.focused", &["ui.statusline"]),
    ("ui.popup", &["ui.popup", "ui.menu"]),
    ("ui.popup.selected", &["ui.menu.selected"]),
    ("ui.selection", &["ui.selection.primary", "ui.selection"]),
];

/// apex's styles that take only a scope's text colour, and their attributes.
const TEXTS: [(&str, &str, u16); 3] = [
    ("ui.gutter", "ui.linenr", 0),
    ("ui.gutter.current", "ui.linenr.selected", attribute::BOLD),
    ("ui.popup.match", "special", attribute::BOLD),
];

/// The hues of apex's palette. A theme that does not name one may have it in a scope.
const HUES: [(&str, Option<&str>); 7] = [
    ("red", Some("error")),
    ("orange", Some("warning")),
    ("yellow", Some("warning")),
    ("green", Some("diff.plus")),
    ("cyan", None),
    ("blue", None),
    ("magenta", None),
];

type Scopes = BTreeMap<String, Patch>;

/// Imports files of which each inherits from the one before it.
pub(super) fn import(sources: &[Source]) -> Import {
    let mut import = Import::default();
    let named = palette(sources, &mut import.warning);
    let mut colours = Palette::default();
    colours.extend(ANSI.split(' ').zip((0..16).map(Colour::Indexed)));
    colours.extend(named.iter().copied());
    let mut scopes = scopes(sources, &colours, &mut import.warning);
    for (hue, scope) in HUES {
        let own = named.iter().rfind(|(name, _)| *name == hue);
        let colour = own.map(|(_, colour)| *colour);
        let colour = colour.or_else(|| look_up(&scopes, scope?)?.foreground);
        import.palette.extend(colour.map(|colour| (hue, colour)));
    }
    let has_parent = sources.iter().all(|file| file.string("inherits").is_some());
    map_background(&scopes, has_parent, &mut import);
    map_interface(&scopes, &mut import);
    scopes.retain(|name, _| name != "ui" && !name.starts_with("ui."));
    import.styles.extend(scopes);
    import.complete()
}

/// Returns the named colours, of which later ones replace earlier ones.
fn palette<'a>(sources: &'a [Source], warning: &mut Option<ThemeError>) -> Vec<(&'a str, Colour)> {
    let mut named = Vec::new();
    for source in sources {
        let Some((key, Value::Table(table))) = source.table.get_key_value("palette") else {
            continue;
        };
        for (name, value) in table {
            match colour(&Palette::default(), value) {
                Ok(colour) => named.push((name.as_str(), colour)),
                Err(cause) => {
                    warning.get_or_insert_with(|| source.error(key.span().start, cause));
                }
            }
        }
    }
    named
}

fn scopes(sources: &[Source], colours: &Palette<'_>, warning: &mut Option<ThemeError>) -> Scopes {
    let mut scopes = Scopes::new();
    for source in sources.iter().rev() {
        for (key, value) in &source.table {
            let name = key.get_ref();
            let is_style = !matches!(name.as_str(), "inherits" | "palette" | "rainbow");
            if !is_style || scopes.contains_key(name) {
                continue;
            }
            let mut patch = Patch::default();
            let results: Vec<_> = match value {
                Value::Table(table) => table
                    .iter()
                    .map(|(key, value)| set(&mut patch, colours, key, value))
                    .collect(),
                _ => vec![set(&mut patch, colours, "fg", value)],
            };
            if let Some(cause) = results.into_iter().find_map(Result::err) {
                warning.get_or_insert_with(|| source.error(key.span().start, cause));
            }
            scopes.insert(name.clone(), patch);
        }
    }
    scopes
}

fn set(patch: &mut Patch, colours: &Palette<'_>, key: &str, value: &Value) -> Result<(), String> {
    match (key, value) {
        ("fg", _) => patch.foreground = Some(colour(colours, value)?),
        ("bg", _) => patch.background = Some(colour(colours, value)?),
        ("modifiers", Value::Array(names)) => {
            for name in names {
                patch.attributes |= attribute_in(&MODIFIERS, "modifier", name)?;
            }
        }
        ("underline", Value::Table(table)) => {
            if let Some(name) = table.get("style") {
                patch.attributes |= attribute_in(&UNDERLINES, "underline style", name)?;
            }
            if let Some(name) = table.get("color") {
                patch.underline = Some(colour(colours, name)?);
            }
        }
        ("modifiers", _) => return Err("modifiers must be an array".into()),
        ("underline", _) => return Err("underline must be a table".into()),
        _ => return Err(format!("unknown key {key:?}; quote scopes that have dots")),
    }
    Ok(())
}

fn colour(colours: &Palette<'_>, value: &Value) -> Result<Colour, String> {
    colours.colour(value.as_str().ok_or("a colour must be in quotes")?)
}

fn attribute_in(known: &[(&str, u16)], kind: &str, name: &Value) -> Result<u16, String> {
    let found = known.iter().find(|(known, _)| name.as_str() == Some(known));
    found
        .map(|(_, bit)| *bit)
        .ok_or_else(|| format!("unknown {kind} {name}"))
}

/// Sets the colours of plain text. Without a background, a theme shows the terminal's.
fn map_background(scopes: &Scopes, has_parent: bool, import: &mut Import) {
    let [window, text] = ["ui.background", "ui.text"].map(|name| look_up(scopes, name));
    let foreground = text.and_then(|patch| patch.foreground);
    let foreground = foreground.or(window.and_then(|patch| patch.foreground));
    import.palette.extend(foreground.map(|text| ("text", text)));
    if has_parent && window.is_none() {
        return;
    }
    let background = window.and_then(|patch| patch.background);
    let background = background.unwrap_or_default();
    import.palette.insert("background", background);
    if exact(background).is_some() {
        // The terminal's text colour may not suit this background.
        import
            .palette
            .retain(|_, colour| *colour != Colour::Default);
    } else if !has_parent {
        import.palette.entry("text").or_default();
        import.ansi = (0..16).map(Colour::Indexed).collect();
    }
}

fn map_interface(scopes: &Scopes, import: &mut Import) {
    for (name, candidates) in BARS {
        let mut patches = candidates.iter().filter_map(|scope| look_up(scopes, scope));
        let is_visible = |patch: &Patch| {
            patch.attributes & attribute::INVERSE != 0
                || patch
                    .background
                    .is_some_and(|colour| import.stands_out(colour))
        };
        if let Some(mut patch) = patches.find(is_visible) {
            patch.attributes &= !attribute::DIM;
            import.styles.insert(name.into(), patch);
        }
    }
    let text = import.palette.get("text").copied();
    // Helix's colours for these are meant for borders and idle windows, and are often faint.
    for name in ["ui.status", "ui.popup"] {
        if let Some(patch) = import.styles.get_mut(name)
            && text
                .and_then(exact)
                .and(patch.background.and_then(exact))
                .is_some()
        {
            patch.foreground = text;
        }
    }
    // apex can shade only exact colours to tell two tags apart.
    let [tag, focused] =
        ["ui.tag", "ui.tag.focused"].map(|name| import.styles.get(name)?.background);
    if tag == focused && matches!(tag, Some(Colour::Indexed(_))) {
        import.styles.remove("ui.tag.focused");
    }
    if let Some(focused) = import.styles.get_mut("ui.tag.focused") {
        focused.foreground = focused.foreground.or(text);
        // Only the theme's own text colour is known to suit its status line.
        let bold = Patch {
            attributes: attribute::BOLD,
            ..Patch::default()
        };
        import.styles.insert("ui.path".into(), Patch::default());
        import.styles.insert("ui.path.file".into(), bold);
    }
    for (colour, name) in [("panel", "ui.tag"), ("selection", "ui.selection")] {
        let background = import.styles.get(name).and_then(|patch| patch.background);
        import.palette.extend(background.map(|own| (colour, own)));
    }
    for (name, scope, attributes) in TEXTS {
        if let Some(colour) = look_up(scopes, scope).and_then(|patch| patch.foreground) {
            let patch = Patch {
                foreground: Some(colour),
                attributes,
                ..Patch::default()
            };
            import.styles.insert(name.into(), patch);
        }
    }
}
