//! How a terminal's text looks: colours and attributes, packed into the number of an entry.

use alloc::vec::Vec;

use crate::model::entry::{TermLine, TermRun};

/// A colour that a program asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Colour {
    /// That of the text, or of what is behind it.
    #[default]
    Default,
    /// One of the 256 of xterm.
    Indexed(u8),
    /// Red, green and blue.
    Rgb(u8, u8, u8),
}

/// The bits of [`Style::attributes`].
pub mod attribute {
    /// Heavier.
    pub const BOLD: u16 = 1;
    /// Fainter.
    pub const DIM: u16 = 1 << 1;
    /// Slanted.
    pub const ITALIC: u16 = 1 << 2;
    /// Text and ground change places.
    pub const INVERSE: u16 = 1 << 3;
    /// Not to be seen.
    pub const HIDDEN: u16 = 1 << 4;
    /// Struck through.
    pub const STRUCK: u16 = 1 << 5;
    /// Underlined once.
    pub const UNDERLINED: u16 = 1 << 6;
    /// Underlined twice.
    pub const DOUBLE: u16 = 1 << 7;
    /// Underlined with a wave, or with dots or dashes.
    pub const WAVE: u16 = 1 << 8;
    /// Leads to the address that stands before it.
    pub const LINK: u16 = 1 << 9;
    /// Is no text of the screen, but an address: that of the runs behind it that have `LINK`.
    pub const ADDRESS: u16 = 1 << 10;
    /// Is no text of the screen: its ink is that of the lines under the runs behind it.
    pub const LINE: u16 = 1 << 11;

    /// The attributes that themes and tools can name.
    pub const NAMES: [(&str, u16); 7] = [
        ("bold", BOLD),
        ("dim", DIM),
        ("italic", ITALIC),
        ("underline", UNDERLINED),
        ("undercurl", WAVE),
        ("reverse", INVERSE),
        ("strike", STRUCK),
    ];

    /// Returns the attribute that has one of the [`NAMES`].
    #[must_use]
    pub fn named(name: &str) -> Option<u16> {
        let known = NAMES.iter().find(|(known, _)| *known == name);
        known.map(|(_, bit)| *bit)
    }
}

/// How a run of text looks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Style {
    /// The colour of the text.
    pub ink: Colour,
    /// The colour behind it.
    pub ground: Colour,
    /// Of [`attribute`].
    pub attributes: u16,
    /// The colour of the lines under the text; the default is that of the text. It is not in the
    /// run's number, but in that of a run with `LINE` before it.
    pub line: Colour,
}

/// Bits of a colour: two for its kind, 24 for the colour.
const COLOUR_BITS: u32 = 26;
/// The whole style of the blanks that a tab has made. It is the fourth kind of ink, which unpacks
/// to the default, so a client that does not know it shows plain blanks.
const TAB: u64 = 3 << 24;

impl Colour {
    /// Parses `#rrggbb` or `#rgb`.
    #[must_use]
    pub fn from_hexadecimal(text: &str) -> Option<Self> {
        let digit = |c: char| u8::try_from(c.to_digit(16)?).ok();
        let digits: Option<Vec<_>> = text.strip_prefix('#')?.chars().map(digit).collect();
        match digits?[..] {
            [r, g, b] => Some(Self::Rgb(r * 17, g * 17, b * 17)),
            [r1, r0, g1, g0, b1, b0] => Some(Self::Rgb(r1 * 16 + r0, g1 * 16 + g0, b1 * 16 + b0)),
            _ => None,
        }
    }

    const fn pack(self) -> u64 {
        match self {
            Self::Default => 0,
            Self::Indexed(index) => 1 << 24 | index as u64,
            Self::Rgb(r, g, b) => 2 << 24 | (r as u64) << 16 | (g as u64) << 8 | b as u64,
        }
    }

    const fn unpack(bits: u64) -> Self {
        let [b, g, r, kind, ..] = bits.to_le_bytes();
        match kind & 0b11 {
            1 => Self::Indexed(b),
            2 => Self::Rgb(r, g, b),
            _ => Self::Default,
        }
    }
}

impl Style {
    /// Returns it as the number that a run has; 0 is plain text.
    #[must_use]
    pub const fn pack(self) -> u64 {
        let colours = self.ink.pack() | self.ground.pack() << COLOUR_BITS;
        colours | (self.attributes as u64) << (2 * COLOUR_BITS)
    }

    /// Returns what a number means; bits that mean nothing are passed over.
    #[must_use]
    pub const fn unpack(bits: u64) -> Self {
        let [low, high, ..] = (bits >> (2 * COLOUR_BITS)).to_le_bytes();
        Self {
            ink: Colour::unpack(bits),
            ground: Colour::unpack(bits >> COLOUR_BITS),
            attributes: u16::from_le_bytes([low, high]) & 0xfff,
            line: Colour::Default,
        }
    }

    /// Returns whether a run of such a number is an address.
    #[must_use]
    pub const fn is_address(bits: u64) -> bool {
        bits >> (2 * COLOUR_BITS) & attribute::ADDRESS as u64 != 0
    }
}

impl TermRun {
    /// Returns the blanks that one tab has made.
    #[must_use]
    pub fn tab(width: usize) -> Self {
        Self {
            text: " ".repeat(width),
            style: TAB,
        }
    }

    /// Returns whether it is the blanks that one tab has made.
    #[must_use]
    pub const fn is_tab(&self) -> bool {
        self.style == TAB
    }
}

impl TermLine {
    /// Returns its runs that are text of the screen.
    pub fn shown(&self) -> impl Iterator<Item = &TermRun> {
        let other = u64::from(attribute::ADDRESS | attribute::LINE) << (2 * COLOUR_BITS);
        self.runs.iter().filter(move |run| run.style & other == 0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_style_reads_back() {
        let colours = [
            Colour::Default,
            Colour::Indexed(0),
            Colour::Indexed(255),
            Colour::Rgb(0, 0, 0),
            Colour::Rgb(1, 2, 255),
        ];
        for ink in colours {
            for ground in colours {
                for attributes in [0, attribute::BOLD | attribute::WAVE, 0xfff] {
                    let style = Style {
                        ink,
                        ground,
                        attributes,
                        line: Colour::Default,
                    };
                    assert_eq!(Style::unpack(style.pack()), style);
                }
            }
        }
        assert_eq!(Style::default().pack(), 0);
    }
}
