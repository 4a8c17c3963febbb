//! The colours reported to programs that query them with OSC 4, 10, 11 or 12.

use std::sync::{Arc, Mutex};

use apex_replica::model::meta::Meta;
use apex_replica::model::records;
use vte::ansi::{NamedColor, Rgb};

use crate::lock::lock;

/// The foreground and background until a UI has published its theme.
const LIGHT: [[u8; 3]; 2] = [[0x00, 0x00, 0x00], [0xff, 0xff, 0xea]];
const DARK: [[u8; 3]; 2] = [[0xe5, 0xe5, 0xe5], [0x00, 0x00, 0x00]];
/// xterm's first 16 colours.
const ANSI: [[u8; 3]; 16] = [
    [0x00, 0x00, 0x00],
    [0xcd, 0x00, 0x00],
    [0x00, 0xcd, 0x00],
    [0xcd, 0xcd, 0x00],
    [0x00, 0x00, 0xee],
    [0xcd, 0x00, 0xcd],
    [0x00, 0xcd, 0xcd],
    [0xe5, 0xe5, 0xe5],
    [0x7f, 0x7f, 0x7f],
    [0xff, 0x00, 0x00],
    [0x00, 0xff, 0x00],
    [0xff, 0xff, 0x00],
    [0x5c, 0x5c, 0xff],
    [0xff, 0x00, 0xff],
    [0x00, 0xff, 0xff],
    [0xff, 0xff, 0xff],
];

/// The foreground, background and 16 ANSI colours, as far as they are set. Clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Palette(Arc<Mutex<Vec<Option<[u8; 3]>>>>);

impl Palette {
    /// Takes the colours that the leading UI has published.
    pub(crate) fn update(&self, meta: &Meta) {
        let dark = || (meta.settings.get("theme")? == "dark").then(|| DARK.map(Some).into());
        *lock(&self.0) = records::TERMINAL_PALETTE
            .get(meta)
            .or_else(dark)
            .unwrap_or_default();
    }

    /// Returns a colour by its index in the emulator.
    pub(super) fn colour(&self, index: usize) -> Rgb {
        let themed = |position: usize, default| {
            let published = lock(&self.0).get(position).copied().flatten();
            let [r, g, b] = published.unwrap_or(default);
            Rgb { r, g, b }
        };
        let level = |step: u8| if step == 0 { 0 } else { 55 + 40 * step };
        match u8::try_from(index) {
            Ok(..16) => themed(index + 2, ANSI[index]),
            Ok(index @ 16..232) => {
                let [r, g, b] = [36, 6, 1].map(|unit| level((index - 16) / unit % 6));
                Rgb { r, g, b }
            }
            Ok(index) => {
                let [r, g, b] = [8 + 10 * (index - 232); 3];
                Rgb { r, g, b }
            }
            Err(_) => {
                let position = usize::from(index == NamedColor::Background as usize);
                themed(position, LIGHT[position])
            }
        }
    }
}
