//! Named colours, and the notation for the others.

use std::collections::BTreeMap;

use apex_core::model::term::Colour;

#[derive(Debug, Default)]
pub(super) struct Palette<'a>(BTreeMap<&'a str, Colour>);

impl<'a> Palette<'a> {
    pub(super) fn extend(&mut self, colours: impl IntoIterator<Item = (&'a str, Colour)>) {
        self.0.extend(colours);
    }

    /// Returns the colour with a name, or else parses the name.
    pub(super) fn colour(&self, name: &str) -> Result<Colour, String> {
        self.0.get(name).copied().map_or_else(|| literal(name), Ok)
    }
}

pub(super) fn literal(text: &str) -> Result<Colour, String> {
    let colour = match text.strip_prefix('#') {
        Some(digits) => hexadecimal(digits),
        None if text == "default" => Some(Colour::Default),
        None => text.parse().ok().map(Colour::Indexed),
    };
    colour.ok_or_else(|| format!("unknown colour {text:?}; use #rrggbb, 0 to 255 or default"))
}

fn hexadecimal(digits: &str) -> Option<Colour> {
    let digit = |c: char| u8::try_from(c.to_digit(16)?).ok();
    match digits.chars().map(digit).collect::<Option<Vec<_>>>()?[..] {
        [r, g, b] => Some(Colour::Rgb(r * 17, g * 17, b * 17)),
        [r1, r0, g1, g0, b1, b0] => Some(Colour::Rgb(r1 * 16 + r0, g1 * 16 + g0, b1 * 16 + b0)),
        _ => None,
    }
}
