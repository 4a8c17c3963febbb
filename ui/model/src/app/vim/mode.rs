//! The current mode, and the state that lasts only as long as it does.

use apex_editing::Context;
use apex_editing::clip::Shape;
use apex_editing::vi::lines;
use apex_editing::vi::region::Region;
use apex_replica::ids::ViewId;
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;

use super::window;
use crate::app::input::queue::Step;
use crate::app::workspace::Workspace;

#[derive(Debug, Default)]
pub(super) enum State {
    #[default]
    Normal,
    Visual(Visual),
    Insert(Insertion),
}

/// A selection of Visual mode.
///
/// The view's selections cover its text, so the mouse, tools and commands see it as any other.
/// They cannot tell its shape or where the cursor is.
#[derive(Debug)]
pub(super) struct Visual {
    pub(super) view: ViewId,
    pub(super) shape: Shape,
    /// The characters at the ends of each selection.
    ends: Anchor<Selections>,
    /// The view's selections, unless something else has changed them.
    shown: Anchor<Selections>,
}

#[derive(Debug, Default)]
pub(super) struct Insertion {
    /// The command that began the typing, and everything since. `.` plays them again.
    pub(super) steps: Vec<Step>,
    /// The number of times that the typing is still to be repeated.
    pub(super) repeat_count: u64,
    /// Whether that is under way.
    pub(super) is_repeating: bool,
    /// Whether it began on a line of its own.
    pub(super) has_own_line: bool,
    /// Whether it goes on from earlier typing, which `.` repeats unless more is typed.
    pub(super) is_resumed: bool,
    /// The primary cursor at the start.
    pub(super) start: Option<Anchor<u64>>,
    pub(super) afterwards: Afterwards,
    /// In Replace mode, the text that each key has overwritten at each cursor.
    pub(super) overwritten: Option<Vec<Vec<String>>>,
}

/// The cursors that remain after typing.
#[derive(Debug, Default)]
pub(super) enum Afterwards {
    #[default]
    All,
    /// Only the first, because the others stood for the lines of one selection.
    First,
    /// One at the corner of a block.
    At(Anchor<u64>),
}

impl Afterwards {
    /// Returns the cursors that remain if the user has moved them while typing.
    pub(super) const fn after_moving(&self) -> Self {
        match self {
            Self::All => Self::All,
            Self::First | Self::At(_) => Self::First,
        }
    }
}

impl Visual {
    /// Selects the text between the characters at `ends`.
    pub(super) fn show(
        ws: &mut Workspace,
        view: ViewId,
        shape: Shape,
        ends: &Selections,
    ) -> Option<Self> {
        let cx = ws.editing(view)?;
        let (ends, shown) = match shape {
            Shape::Block => (ends.primary().into(), block(&cx, ends.primary())?),
            _ => {
                let cover = |it: Selection| {
                    let region = window::with_fold(ws, view, &cx, Region::selected(&cx, it, shape));
                    it.with_span(region.spans(&cx)[0])
                };
                (ends.clone(), ends.transform(|it| cover(it).with_goal(None)))
            }
        };
        ws.set_selections(view, shown);
        Self::new(ws, view, shape, ends)
    }

    /// Takes a view's selections as they are. Returns `None` if they are all cursors.
    pub(super) fn adopt(ws: &Workspace, view: ViewId) -> Option<Self> {
        let cx = ws.editing(view)?;
        cx.selections().iter().find(|it| !it.is_empty())?;
        let ends = cx.selections().transform(|it| {
            let Span { q0, q1 } = it.span();
            it.with_span(Span::new(q0, lines::before(&cx, q1).max(q0)))
                .with_goal(None)
        });
        Self::new(ws, view, Shape::Characters, ends)
    }

    fn new(ws: &Workspace, view: ViewId, shape: Shape, ends: Selections) -> Option<Self> {
        Some(Self {
            view,
            shape,
            ends: ws.anchor(view, ends, Gravity::Inward)?,
            shown: ws.anchor(view, ws.selections(view), Gravity::Inward)?,
        })
    }

    pub(super) fn ends(&self, ws: &Workspace) -> Selections {
        self.ends.get(ws.node())
    }

    /// Follows the buffer's changes. Returns false if they have removed all the selected text.
    pub(super) fn update(&mut self, ws: &Workspace) -> bool {
        let has_text = |shown: &Selections| shown.iter().any(|it| !it.is_empty());
        let had_text = has_text(self.shown.last_known());
        self.ends.update(ws.node());
        self.shown.update(ws.node());
        has_text(self.shown.last_known()) || !had_text
    }

    /// Returns whether the view still has this selection.
    pub(super) fn is_shown(&self, ws: &Workspace) -> bool {
        self.shown
            .get(ws.node())
            .spans()
            .eq(ws.selections(self.view).spans())
    }
}

/// Returns a selection for each line that has text in a block, and for the cursor's line.
fn block(cx: &Context<'_>, ends: Selection) -> Option<Selections> {
    let mut spans = Region::selected(cx, ends, Shape::Block).spans(cx);
    let own = lines::around(cx.text(), ends.head);
    spans.retain(|span| !span.is_empty() || (own.q0..=own.q1).contains(&span.q0));
    let primary = if ends.is_backward() { 0 } else { spans.len() };
    Selections::new(spans.into_iter().map(Selection::from), primary)
}

impl State {
    pub(super) const fn visual(&self) -> Option<&Visual> {
        match self {
            Self::Visual(visual) => Some(visual),
            Self::Normal | Self::Insert(_) => None,
        }
    }

    /// Returns the shape of the selection in Visual mode.
    pub(super) fn shape(&self) -> Option<Shape> {
        self.visual().map(|it| it.shape)
    }

    pub(super) const fn insertion(&mut self) -> Option<&mut Insertion> {
        match self {
            Self::Insert(insertion) => Some(insertion),
            Self::Normal | Self::Visual(_) => None,
        }
    }

    /// Returns the text that Replace mode has overwritten.
    pub(super) fn overwritten(&mut self) -> Option<&mut Vec<Vec<String>>> {
        self.insertion()?.overwritten.as_mut()
    }

    pub(super) const fn is_replace(&self) -> bool {
        matches!(self, Self::Insert(it) if it.overwritten.is_some())
    }

    pub(super) const fn is_insert(&self) -> bool {
        matches!(self, Self::Insert(_))
    }
}
