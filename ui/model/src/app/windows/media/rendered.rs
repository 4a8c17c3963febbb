//! Markdown previews as text, for a front end that cannot show media.
//!
//! The leading UI writes the text, as it does for the help. Each UI derives the styles.

use std::collections::BTreeMap;

use apex_replica::ids::{BufferId, SERVER, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::decoration::LayerId;
use apex_replica::replica::anchor::Revision;
use apex_replica::replica::rewriting;

use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::PREVIEW_SUFFIX;
use crate::layout::markdown::Document;

/// The whole text is rendered again after each edit.
const SOURCE_LEN_MAX: u64 = 256 << 10;

#[derive(Debug, Default)]
pub(super) struct RenderedPreviews(BTreeMap<WindowId, Inputs>);

/// The values that a visible preview was rendered from.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    source: Revision,
    preview: Revision,
    width: usize,
    is_led: bool,
    /// A new connection clears all decorations.
    has_styles: bool,
}

impl RenderedPreviews {
    /// Follows the visible previews, each of which is given with its source.
    pub(super) fn update(&mut self, ws: &mut Workspace, previews: Vec<(WindowId, BufferId)>) {
        let old = std::mem::take(&mut self.0);
        for (window, source) in previews {
            let Some(inputs) = Inputs::of(ws, window, source) else {
                continue;
            };
            if old.get(&window) != Some(&inputs) {
                render(ws, &inputs);
            }
            self.0
                .extend(Inputs::of(ws, window, source).map(|inputs| (window, inputs)));
        }
    }
}

impl Inputs {
    fn of(ws: &Workspace, window: WindowId, source: BufferId) -> Option<Self> {
        let view = ViewId::Body(window);
        let preview = ws.state().buffer_of(view)?;
        Some(Self {
            source: ws.node().revision(source),
            preview: ws.node().revision(preview),
            // The cursor needs a cell after a full line.
            width: ws.geometry.text_area(view)?.width.saturating_sub(1).into(),
            is_led: ws.leads_text(view),
            has_styles: ws.decorations.get(&layer_id(preview)).is_some(),
        })
    }
}

fn render(ws: &mut Workspace, inputs: &Inputs) -> Option<()> {
    let source = markdown_of(ws.node().shown(inputs.source.buffer())?);
    let document = Document::render(&source, inputs.width, |_| true);

    let preview = inputs.preview.buffer();
    if inputs.is_led {
        let result = rewriting::set_scratch_text(ws.node_mut(), preview, &document.text);
        ws.check(result);
    }

    // Another UI may have laid the text out for its own width.
    let buffer = ws.state().buffer(preview)?;
    let is_own = buffer.text().to_string() == document.text;
    let layer = is_own.then(|| document.layer(buffer.version()));
    ws.decorations.set(layer_id(preview), layer);
    Some(())
}

fn markdown_of(source: &Buffer) -> String {
    let text = source.text();
    if source.is_private() {
        // The preview's own text is journaled, and tools can read it.
        "A private file has no preview in a terminal.".into()
    } else if text.len_bytes() > SOURCE_LEN_MAX {
        let limit = SOURCE_LEN_MAX >> 10;
        format!("This file is too large: in a terminal, a preview is limited to {limit} KiB.")
    } else {
        text.to_string().trim_start_matches('\u{feff}').into()
    }
}

fn layer_id(buffer: BufferId) -> LayerId {
    LayerId {
        buffer,
        tool: SERVER,
        name: PREVIEW_SUFFIX.into(),
    }
}
