//! Encodes a style as the parameters of an SGR escape sequence.

use apex_replica::model::term::{Colour, Style, attribute};

use super::depth::Depth;
use super::rgb::nearest;

const UNDERLINES: u16 =
    attribute::UNDERLINED | attribute::DOUBLE | attribute::WAVE | attribute::LINK;
/// Underline shapes get their own sequence, which a terminal that lacks them skips as a whole.
const ATTRIBUTES: [(u16, &str); 9] = [
    (attribute::BOLD, ";1"),
    (attribute::DIM, ";2"),
    (attribute::ITALIC, ";3"),
    (UNDERLINES, ";4"),
    (attribute::INVERSE, ";7"),
    (attribute::HIDDEN, ";8"),
    (attribute::STRUCK, ";9"),
    (attribute::DOUBLE, "m\x1b[4:2"),
    (attribute::WAVE, "m\x1b[4:3"),
];

/// Returns the parameters that reset all attributes and then set the style.
pub fn parameters(style: Style, depth: Depth) -> String {
    let ink = colour(style.ink, 30, depth);
    let mut out = format!("0{ink}{}", colour(style.ground, 40, depth));
    let set = ATTRIBUTES
        .iter()
        .filter(|(bits, _)| style.attributes & bits != 0);
    out.extend(set.map(|(_, code)| *code));
    out += &underline_colour(style.line, depth);
    // xterm 379 turns the foreground black after any parameter with a colon that it does not know.
    if out.contains(':') {
        out += "m\x1b[";
        out += ink.strip_prefix(';').unwrap_or("39");
    }
    out
}

fn underline_colour(colour: Colour, depth: Depth) -> String {
    match (colour, depth) {
        (Colour::Default, _) | (_, Depth::Mono | Depth::Sixteen) => String::new(),
        (Colour::Indexed(index), _) => format!("m\x1b[58:5:{index}"),
        (Colour::Rgb(r, g, b), Depth::True) => format!("m\x1b[58:2::{r}:{g}:{b}"),
        (Colour::Rgb(r, g, b), _) => format!("m\x1b[58:5:{}", nearest([r, g, b])),
    }
}

/// `base` is 30 for the foreground and 40 for the background.
fn colour(colour: Colour, base: u8, depth: Depth) -> String {
    let extended = base + 8;
    match (colour, depth) {
        (Colour::Default, _) | (_, Depth::Mono) => String::new(),
        (Colour::Indexed(index @ 0..=7), _) => format!(";{}", base + index),
        (Colour::Indexed(index @ 8..=15), _) => format!(";{}", base + 60 + index - 8),
        (_, Depth::Sixteen) => String::new(),
        (Colour::Indexed(index), _) => format!(";{extended};5;{index}"),
        (Colour::Rgb(r, g, b), Depth::True) => format!(";{extended};2;{r};{g};{b}"),
        (Colour::Rgb(r, g, b), _) => format!(";{extended};5;{}", nearest([r, g, b])),
    }
}
