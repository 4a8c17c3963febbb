//! Styles that a tool spells out instead of naming, such as `#000000 on #ff8800 bold`.

use alloc::string::String;

use crate::model::term::{Colour, Style, attribute};

/// A word that has no place in a literal style.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "unexpected {0:?}; write a style such as \"#rrggbb on #rrggbb bold\", with any of bold, dim, \
     italic, underline, undercurl, reverse and strike"
)]
pub struct LiteralError(String);

/// Returns whether a style is meant as a literal. A theme's names have neither `#` nor spaces.
#[must_use]
pub fn is_literal(style: &str) -> bool {
    style.contains(['#', ' '])
}

/// Parses a text colour, `on` with a background, and modifiers. Each part is optional, and a colour
/// that is left out is [`Colour::Default`].
///
/// # Errors
/// A word is none of these, or a colour is given twice.
pub fn literal_style(text: &str) -> Result<Style, LiteralError> {
    let (mut style, mut words) = (Style::default(), text.split_whitespace());
    while let Some(word) = words.next() {
        if let Some(bit) = attribute::named(word) {
            style.attributes |= bit;
            continue;
        }
        let (slot, word) = match word {
            "on" => (&mut style.ground, words.next().unwrap_or(word)),
            _ => (&mut style.ink, word),
        };
        let colour = Colour::from_hexadecimal(word).filter(|_| *slot == Colour::Default);
        *slot = colour.ok_or_else(|| LiteralError(word.into()))?;
    }
    Ok(style)
}
