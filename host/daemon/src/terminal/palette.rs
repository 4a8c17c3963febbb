//! The colours reported to programs that query them with OSC 4, 10, 11 or 12.

use std::sync::{Arc, Mutex};

use apex_replica::model::meta::Meta;
use apex_replica::model::records::Colours;
use apex_replica::model::records::{self, Codec as _};
use vte::ansi::{NamedColor, Rgb};

use crate::lock::lock;

/// The foreground and background until a UI has published its theme.
const LIGHT: &str = "000000 ffffea";
const DARK: &str = "e5e5e5 000000";
/// xterm's first 16 colours.
const ANSI: &str = "000000 cd0000 00cd00 cdcd00 0000ee cd00cd 00cdcd e5e5e5 \
                    7f7f7f ff0000 00ff00 ffff00 5c5cff ff00ff 00ffff ffffff";

/// The encoded [`Colours`], which clones share. They are updated at every step of the session and
/// rarely queried, so only a query decodes them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Palette(Arc<Mutex<String>>);

impl Palette {
    /// Takes the colours that the leading UI has published.
    pub(crate) fn update(&self, meta: &Meta) {
        let dark = || (meta.settings.get("theme")? == "dark").then_some(DARK);
        let colours = records::TERMINAL_PALETTE
            .as_text()
            .get(meta)
            .or_else(dark)
            .unwrap_or_default();
        colours.clone_into(&mut lock(&self.0));
    }

    /// Returns a colour by its index in the emulator.
    pub(super) fn colour(&self, index: usize) -> Rgb {
        let themed = |word| parse(&lock(&self.0), word);
        let level = |step: u8| if step == 0 { 0 } else { 55 + 40 * step };
        match u8::try_from(index) {
            Ok(..16) => themed(index + 2)
                .or_else(|| parse(ANSI, index))
                .unwrap_or_default(),
            Ok(index @ 16..232) => {
                let [r, g, b] = [36, 6, 1].map(|unit| level((index - 16) / unit % 6));
                Rgb { r, g, b }
            }
            Ok(index) => {
                let [r, g, b] = [8 + 10 * (index - 232); 3];
                Rgb { r, g, b }
            }
            Err(_) => {
                let word = usize::from(index == NamedColor::Background as usize);
                themed(word)
                    .or_else(|| parse(LIGHT, word))
                    .unwrap_or_default()
            }
        }
    }
}

fn parse(colours: &str, index: usize) -> Option<Rgb> {
    let [r, g, b] = Colours::decode(colours)?.get(index).copied().flatten()?;
    Some(Rgb { r, g, b })
}
