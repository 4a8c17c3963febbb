//! Syntax colours for sides that come from the history. Tools cannot read those buffers, so the
//! visible parts are sent to the bundled highlighters.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::{AttachmentId, BufferId};
use apex_replica::model::decoration::{Item, Kind, Layer};
use apex_replica::model::records::HIGHLIGHTER;
use apex_replica::protocol::highlight::{Source, StyledSpan};
use apex_replica::settings::BufferSettings;
use apex_replica::settings::roles;
use apex_replica::sort::Gather;
use apex_replica::text::{Span, Text};

use crate::app::part::Part;
use crate::app::tools::{self, highlighting};
use crate::app::windows::sides::Sides;
use crate::app::workspace::Workspace;
use crate::layout::differences::SIDES;

/// Roughly the code points in one request.
const PIECE_COUNT: u64 = 1 << 15;

#[derive(Debug, Default)]
pub(crate) struct Colours([Asked; 2]);

/// The requests for one side.
#[derive(Debug, Default)]
struct Asked {
    buffer: Option<BufferId>,
    /// A request can itself start the tool for its language.
    providers: Vec<AttachmentId>,
    /// The request for each piece, until it is answered.
    pieces: BTreeMap<Span, Option<u64>>,
}

impl Part for Colours {
    fn settle(&mut self, ws: &mut Workspace) {
        for side in SIDES {
            self.0[side].update(ws, side);
        }
    }
}

impl Colours {
    pub(crate) fn receive(
        &mut self,
        ws: &mut Workspace,
        request: u64,
        blocks: &[Vec<StyledSpan>],
    ) -> Option<()> {
        let (side, at) = SIDES.into_iter().find_map(|side| {
            let (at, id) = self.0[side]
                .pieces
                .iter_mut()
                .find(|(_, id)| **id == Some(request))?;
            *id = None;
            Some((side, *at))
        })?;
        let id = self.0[side]
            .buffer
            .filter(|id| Sides::of(ws).is_some_and(|it| it.buffers[side] == *id))?;
        let version = ws.state().buffer(id)?.version();
        let (spans, styles): (Vec<_>, Vec<_>) = highlighting::moved(blocks.first()?, |q| q + at.q0)
            .into_iter()
            .unzip();
        let item = |(style, at)| Item {
            at,
            kind: Kind::Style,
            style,
            text: String::new(),
        };
        let new = Layer::new(
            version,
            styles,
            spans.into_iter().enumerate().map(item).collect(),
        );
        let all = &mut ws.comparisons.colours[side];
        let old = all
            .take()
            .unwrap_or_else(|| Layer::new(version, Vec::new(), Vec::new()));
        *all = Some(old.patched(at, &new));
        ws.comparisons.revision += 1;
        Some(())
    }
}

impl Asked {
    fn update(&mut self, ws: &mut Workspace, side: usize) -> Option<()> {
        let id = Sides::of(ws)?.buffers[side];
        if self.buffer.replace(id) != Some(id) {
            self.pieces.clear();
            ws.comparisons.colours[side] = None;
        }
        let state = ws.state();
        let sides = Sides::of(ws).filter(|_| state.is_private(id) && state.may_highlight(id))?;
        let mut providers = tools::providers(ws, &HIGHLIGHTER);
        providers.retain(|tool| roles::is_bundled(state.meta(), tools::name(ws, *tool)));
        if self.providers != providers || ws.session.is_offline() {
            self.providers = providers;
            self.pieces.retain(|_, request| request.is_none());
        }
        let language = BufferSettings::new(state, state.buffer(id)?)
            .language()?
            .to_owned();
        let text = sides.differences.texts[side].clone();
        let visible = &sides.visible_spans()[side];
        let ends = visible.iter().flat_map(|at| [at.q0, at.q1]);
        let mut pieces: BTreeSet<_> = ends.map(|q| piece_at(&text, q)).gather();
        pieces.retain(|at| !self.pieces.contains_key(at));
        for at in pieces {
            let source = Source::Code(vec![(language.clone(), text.slice(at))]);
            self.pieces.insert(
                at,
                Some(highlighting::ask_of(ws, &self.providers, &source)?),
            );
        }
        Some(())
    }
}

/// Returns the lines that start between the same multiples of [`PIECE_COUNT`] as that of `q`.
fn piece_at(text: &Text, q: u64) -> Span {
    let start = text.line_start(text.line_of(q)) / PIECE_COUNT * PIECE_COUNT;
    let next_line = |q: u64| {
        q.checked_sub(1)
            .map_or(0, |q| text.line_start(text.line_of(q) + 1))
    };
    Span::new(
        next_line(start),
        next_line(start + PIECE_COUNT).min(start + 2 * PIECE_COUNT),
    )
}
