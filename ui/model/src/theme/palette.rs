//! Named colours, and the notation for the others.

use std::collections::BTreeMap;

use apex_replica::model::term::Colour;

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
    let colour = match text {
        "default" => Some(Colour::Default),
        _ => Colour::from_hexadecimal(text).or_else(|| text.parse().ok().map(Colour::Indexed)),
    };
    colour.ok_or_else(|| format!("unknown colour {text:?}; use #rrggbb, 0 to 255 or default"))
}
