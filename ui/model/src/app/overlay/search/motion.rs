//! The searches of vim keys, whose result is a motion and not a selection.

use std::rc::Rc;

use apex_editing::Context;
use apex_replica::ids::ViewId;
use apex_replica::model::switch::truth;
use apex_replica::text::Span;

use super::offset::{Offset, last_of};
use super::pattern::{Pattern, Syntax};
use super::vim::{self, Case};
use super::{Bar, LastSearch, Outcome, Search, Stage, jump};
use crate::app::failure::Result;
use crate::app::overlay;
use crate::app::overlay::field::Field;
use crate::app::overlay::prompt::cancels_vim_line;
use crate::app::workspace::Workspace;
use crate::input::vim::command::Way;
use crate::input::{Edit, Input};

const CASE_SETTING: &str = "vim.ignore-case";
const HIGHLIGHT_SETTING: &str = "vim.highlight-search";
const WRAP_SETTING: &str = "vim.wrap-search";

impl Search {
    pub(crate) fn last(&self) -> LastSearch {
        LastSearch {
            pattern: self.pattern.clone(),
            is_backward: self.is_backward,
            offset: self.offset,
        }
    }

    pub(crate) fn return_to(&mut self, last: LastSearch) {
        self.pattern = last.pattern;
        self.is_backward = last.is_backward;
        self.offset = last.offset;
    }

    /// Opens the bar for `/` or `?`, with the cursor at `from`. Unless `is_shown`, as in a macro,
    /// the matches are not looked for while the pattern is typed.
    pub(crate) fn open_for_motion(
        &mut self,
        ws: &mut Workspace,
        from: u64,
        way: Way,
        is_shown: bool,
    ) -> Result {
        self.open(ws, false)?;
        if let Some(bar) = &mut self.bar {
            let from = is_shown.then_some(from);
            let previous = self.pattern.clone();
            bar.stage = Stage::Motion {
                way,
                from,
                previous,
            };
            bar.fields.query = Field::default();
        }
        Ok(())
    }

    /// Returns the last pattern as it was typed.
    pub(crate) fn query(&self) -> Option<&str> {
        self.pattern.as_ref().map(|pattern| pattern.query.as_str())
    }

    /// Makes a query the last pattern, unless it is empty, and returns that pattern.
    pub(crate) fn use_query(
        &mut self,
        ws: &Workspace,
        query: &str,
        case: Option<Case>,
    ) -> Result<Rc<Pattern>, String> {
        let last = self.pattern.clone().ok_or("there is no previous pattern");
        if query.is_empty() && case.is_none() {
            return Ok(last?);
        }
        let query = if query.is_empty() {
            &last.clone()?.query
        } else {
            query
        };
        let syntax = Syntax::Vim(case.unwrap_or_else(|| case_in(ws)));
        let pattern = match last
            .ok()
            .filter(|last| last.query == query && last.syntax == syntax)
        {
            Some(same) => same,
            None => Pattern::new(query, syntax, self.switches)
                .map_err(|error| error.to_string())?
                .reporting_to(&ws.session.progress),
        };
        self.pattern = Some(Rc::clone(&pattern));
        Ok(pattern)
    }

    /// Compiles the last pattern again if it treats case otherwise than the setting does now.
    pub(crate) fn follow_case_setting(&mut self, ws: &Workspace) -> Result<(), String> {
        let wanted = case_in(ws);
        match self.pattern.as_ref().map(|pattern| pattern.syntax) {
            Some(Syntax::Vim(case)) if (case == Case::Match) != (wanted == Case::Match) => {
                self.use_query(ws, "", Some(wanted)).map(drop)
            }
            _ => Ok(()),
        }
    }

    /// Searches for the word at the primary cursor from now on. Returns the start of that word.
    pub(crate) fn take_word(
        &mut self,
        ws: &Workspace,
        cx: &Context<'_>,
        way: Way,
        is_whole: bool,
    ) -> Result<u64, String> {
        let found = jump::word(cx.text(), cx.selections().primary().head, is_whole);
        let (start, query) = found.ok_or("there is no word at the cursor")?;
        self.take_query(ws, &query, way).map(|()| start)
    }

    /// Searches for exactly this text from now on.
    pub(crate) fn take_text(&mut self, ws: &Workspace, text: &str, way: Way) -> Result<(), String> {
        self.take_query(ws, &vim::escape(text), way)
    }

    fn take_query(&mut self, ws: &Workspace, query: &str, way: Way) -> Result<(), String> {
        let case = if case_in(ws) == Case::Match {
            Case::Match
        } else {
            Case::Ignore
        };
        self.use_query(ws, query, Some(case))?;
        self.history.add(query);
        self.offset = Offset::None;
        self.is_backward = way == Way::Back;
        Ok(())
    }

    /// Like [`Self::nth_match`], for a motion from a cursor that the offset may have placed.
    pub(crate) fn destination(
        &self,
        ws: &Workspace,
        cx: &Context<'_>,
        cursor: u64,
        (way, mut count): (Way, u64),
    ) -> Result<Span, String> {
        let is_forward = self.is_forward(way);
        let mut from = self.offset.undo(cx, cursor);
        if let Offset::End(_) = self.offset
            && let Some(here) = self.match_at(cx, from)
        {
            count -= u64::from(is_forward && from < last_of(cx, here));
            if count == 0 {
                return Ok(here);
            }
            from = here.q0;
        }
        let mut found = self.nth_match(cx, from, way, count)?;
        if matches!(self.offset, Offset::Lines(_)) && self.offset.apply(cx, found).0 == cursor {
            found = self.nth_match(cx, found.q0, way, 1)?;
        }
        let has_wrapped = found.q0 == from || (found.q0 > from) != is_forward;
        if has_wrapped && is_off(ws, WRAP_SETTING) {
            return Err("no more matches in this direction; :set wrapscan goes around".into());
        }
        Ok(found)
    }

    /// Returns a match of the last search, in its own direction unless `way` is back.
    pub(crate) fn nth_match(
        &self,
        cx: &Context<'_>,
        from: u64,
        way: Way,
        count: u64,
    ) -> Result<Span, String> {
        let pattern = self
            .pattern
            .as_ref()
            .ok_or("there is no previous pattern")?;
        let step = |q| jump::beside(pattern, cx.text(), q, self.is_forward(way));
        let first = step(from)?.ok_or_else(|| format!("no match for {}", pattern.query))?;
        let mut found = first;
        let mut done = 1;
        let mut count = count;
        while done < count {
            found = step(found.q0)?.unwrap_or(found);
            if found == first {
                // Whole rounds through the text change nothing.
                count = done + 1 + (count - 1) % done;
            }
            done += 1;
        }
        Ok(found)
    }

    pub(crate) fn match_at(&self, cx: &Context<'_>, q: u64) -> Option<Span> {
        jump::at(self.pattern.as_ref()?, cx.text(), q)
    }

    /// Returns the way, relative to the last search, that leads in a direction of the text.
    pub(crate) fn relative(&self, way: Way) -> Way {
        Way::forward_if(self.is_forward(way))
    }

    fn is_forward(&self, way: Way) -> bool {
        (way == Way::Forward) != self.is_backward
    }

    /// Highlights the matches, and says which one a motion has gone to.
    pub(crate) fn report(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        from: u64,
        found: Span,
        way: Way,
    ) {
        if let Some((pattern, (_, buffer, _))) = self.pattern.as_ref().zip(ws.text(view)) {
            let wrapped = super::wrap_note(found.q0.cmp(&from), self.is_forward(way));
            self.highlighted = (!is_off(ws, HIGHLIGHT_SETTING)).then_some((view, buffer.version()));
            ws.info(pattern.position(buffer.text(), found) + wrapped);
        }
    }

    /// Offers an input to a bar that reads the pattern of a motion.
    pub(super) fn edit_motion(
        &mut self,
        cx: &mut overlay::Context<'_>,
        bar: &mut Bar,
        input: &Input,
    ) -> Outcome {
        let Stage::Motion {
            way,
            from,
            previous,
        } = &bar.stage
        else {
            return Outcome::Unused;
        };
        let way = *way;
        if cancels_vim_line(&bar.fields.query, input) {
            return self.close(cx.ws, bar);
        }
        let is_enter = *input == Input::Edit(Edit::Newline);
        if !is_enter && !bar.fields.handle(cx, input) {
            return Outcome::Unused;
        }

        let ws = &mut *cx.ws;
        let typed = bar.fields.query.text();
        self.pattern.clone_from(previous);
        self.restore(ws, bar);
        if is_enter {
            let accepted = self
                .use_typed(ws, typed, way)
                .map_err(|error| ws.error(&error));
            self.is_backward = way == Way::Back;
            if !typed.is_empty() {
                self.history.add(typed);
                self.offset = accepted.as_ref().map_or(self.offset, |entry| entry.1);
            }
            return Outcome::Searched(accepted.is_ok());
        }

        bar.note.clear();
        if !typed.is_empty()
            && let Some(from) = *from
        {
            bar.note = self
                .preview_motion(ws, (bar.view, typed), from, way)
                .unwrap_or_else(|why| why);
        }
        Outcome::Keep
    }

    fn use_typed(
        &mut self,
        ws: &Workspace,
        typed: &str,
        way: Way,
    ) -> Result<(Rc<Pattern>, Offset), String> {
        let delimiter = if way == Way::Forward { '/' } else { '?' };
        let (query, rest) = vim::split(typed, delimiter, true);
        let rest = rest.unwrap_or_default();
        let offset = Offset::parse(rest).ok_or_else(|| {
            format!("{rest} is not an offset such as e+1; write \\{delimiter} for a {delimiter}")
        })?;
        Ok((self.use_query(ws, &query, None)?, offset))
    }

    /// Shows the match of what has been typed so far, and returns a note about it.
    fn preview_motion(
        &mut self,
        ws: &mut Workspace,
        (view, typed): (ViewId, &str),
        from: u64,
        way: Way,
    ) -> Result<String, String> {
        let (pattern, _) = self.use_typed(ws, typed, way)?;
        let text = ws.text(view).ok_or_else(String::new)?.1.text();
        let found = if text.len() > super::SCAN_COUNT_MAX {
            let ahead = Span::new(from + 1, from + super::SCAN_COUNT_MAX);
            match pattern.find(text, ahead) {
                Some(found) if way == Way::Forward => found,
                _ => return Err("Enter searches the whole file".into()),
            }
        } else {
            jump::beside(&pattern, text, from, way == Way::Forward)?.ok_or("no match")?
        };
        let note = pattern.position(text, found);
        self.show(ws, view, found);
        Ok(note)
    }
}

fn is_off(ws: &Workspace, key: &str) -> bool {
    ws.session.setting(key).and_then(truth) == Some(false)
}

fn case_in(ws: &Workspace) -> Case {
    match ws.session.setting(CASE_SETTING) {
        Some("smart") => Case::Smart,
        _ if ws.session.is_on(CASE_SETTING) => Case::Ignore,
        _ => Case::Match,
    }
}
