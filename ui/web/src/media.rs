//! Turns the model's pictures and previews into messages for the page.

use std::collections::BTreeMap;

use apex_replica::ids::WindowId;
use apex_ui_model::browser::parts::Area;
use apex_ui_model::{Embed, Media};
use serde::Serialize;

use crate::markdown::{Document, Splice};

/// A change of a window's media. A picture's bytes follow the JSON.
#[derive(Debug, Serialize)]
pub(crate) struct MediaChange {
    window: String,
    change: Change,
    #[serde(skip)]
    pub(crate) bytes: Vec<u8>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
enum Change {
    /// The media type.
    Picture(&'static str),
    Markdown(Splice),
    /// The address in the source, and the media type.
    LinkedPicture(String, &'static str),
    /// A text in place of the media, or `None` if the window no longer shows any.
    Message(Option<String>),
}

/// The place of a window's media.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Place {
    window: String,
    area: Area,
    source_line: Option<u64>,
}

/// Remembers the previews that the page shows, and the places of all media.
#[derive(Debug, Default)]
pub(crate) struct Previews {
    documents: BTreeMap<WindowId, Document>,
    embeds: Vec<Embed>,
}

impl Previews {
    /// Returns the places of the media if they have changed.
    pub(crate) fn place(&mut self, embeds: Vec<Embed>) -> Option<Vec<Place>> {
        let old = std::mem::replace(&mut self.embeds, embeds);
        (old != self.embeds).then(|| self.embeds.iter().cloned().map(Place::from).collect())
    }

    pub(crate) fn encode(&mut self, window: WindowId, media: Media) -> MediaChange {
        if !matches!(media, Media::Markdown(_) | Media::LinkedPicture(..)) {
            self.documents.remove(&window);
        }
        let (change, bytes) = match media {
            Media::Picture(picture) => (Change::Picture(picture.media_type), picture.bytes),
            Media::LinkedPicture(url, picture) => (
                Change::LinkedPicture(url, picture.media_type),
                picture.bytes,
            ),
            Media::Markdown(source) => {
                let splice = self.documents.entry(window).or_default().update(&source);
                (Change::Markdown(splice), Vec::new())
            }
            Media::Message(text) => (Change::Message(Some(text)), Vec::new()),
            Media::Gone => (Change::Message(None), Vec::new()),
        };
        let window = window.raw().to_string();
        MediaChange {
            window,
            change,
            bytes,
        }
    }
}

impl From<Embed> for Place {
    fn from(embed: Embed) -> Self {
        Self {
            window: embed.window.raw().to_string(),
            area: embed.area.into(),
            source_line: embed.source_line,
        }
    }
}
