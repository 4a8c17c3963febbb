//! The arguments and the result of a text object's function.

use apex_replica::selection::Selection;
use apex_replica::settings::language::Property;
use apex_replica::text::Span;

use crate::code::Code;
use crate::context::Context;
use crate::syntax::{LOOKBEHIND_COUNT, Syntax};
use crate::vi::lines;
use crate::vi::region::Reach;
use crate::vi::walk::Walk;

/// The arguments of a text object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The number of objects, or of levels of nesting.
    pub count: u64,
    /// Whether to include the delimiters, or the blanks on one side.
    pub is_around: bool,
    /// The reach of the selection, if it is one of Visual mode.
    pub visual: Option<Reach>,
}

/// The text that an object covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extent {
    /// The positions of its ends. After a failure, the head is where the cursor goes.
    pub ends: Selection,
    /// The text that an operator takes. It is never exclusive in Visual mode.
    pub reach: Reach,
    /// Whether there is no such object.
    pub has_failed: bool,
}

impl Request {
    /// Returns the request with these parts.
    #[must_use]
    pub fn new(count: u64, is_around: bool, visual: Option<Reach>) -> Self {
        Self {
            count: count.max(1),
            is_around,
            visual,
        }
    }
}

impl Extent {
    /// Returns the extent of an object that has been found.
    #[must_use]
    pub const fn new(ends: Selection, reach: Reach) -> Self {
        Self {
            ends,
            reach,
            has_failed: false,
        }
    }
}

/// An object that is being selected. Its function sets `extent`, and returns `None` if it fails.
pub(super) struct Scope<'a> {
    pub(super) cx: &'a Context<'a>,
    pub(super) request: Request,
    pub(super) extent: Extent,
}

impl<'a> Scope<'a> {
    pub(super) fn new(cx: &'a Context<'a>, from: Selection, request: Request) -> Self {
        let ends = Selection::new(from.anchor, from.head);
        let extent = Extent::new(ends, request.visual.unwrap_or(Reach::Inclusive));
        Self {
            cx,
            request,
            extent,
        }
    }

    pub(super) const fn is_visual(&self) -> bool {
        self.request.visual.is_some()
    }

    pub(super) fn walk(&self, q: u64) -> Walk<'a> {
        Walk::new(self.cx, q)
    }

    /// Returns the code around the cursor, whether braces make its blocks, and the cursor's index.
    pub(super) fn code(&self) -> Option<(Code, bool, usize)> {
        let q = self.extent.ends.span().q0;
        let cx = self.cx.clone().with_selections(Span::at(q).into()).or_c();
        let syntax = Syntax::of(&cx)?;
        let code = Code::at_selections(&cx, syntax, LOOKBEHIND_COUNT);
        let at = code.index(q)?;
        Some((code, syntax.get(Property::Statements) == "braces", at))
    }

    pub(super) const fn set(&mut self, anchor: u64, head: u64, reach: Reach) {
        (self.extent.ends, self.extent.reach) = (Selection::new(anchor, head), reach);
    }

    /// Selects the characters of a span.
    pub(super) fn cover(&mut self, span: Span) {
        if self.is_visual() {
            self.set(span.q0, lines::before(self.cx, span.q1), Reach::Inclusive);
        } else {
            self.set(span.q0, span.q1, Reach::Exclusive);
        }
    }
}
