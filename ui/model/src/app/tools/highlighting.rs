//! Colours for code in previews and popups. The text is painted at once, and tools colour it later.

use std::collections::{BTreeMap, VecDeque};

use apex_replica::ids::{AttachmentId, BufferId};
use apex_replica::model::records;
use apex_replica::protocol::highlight::{CodeBlock, Source, StyledSpan};
use apex_replica::protocol::overlay::Event;
use apex_replica::settings::BufferSettings;
use apex_replica::text::Span;

use crate::app::tools;
use crate::app::workspace::Workspace;
use crate::view::floating::dialog::Excerpt;

const TEXT_COUNT_MAX: usize = 64;

/// The colours of the file in a preview. They stay while the preview moves within the file.
#[derive(Debug, Default)]
pub(crate) struct FileColours {
    path: String,
    skip: Option<u32>,
    request: Option<u64>,
    /// The tools that were asked. The request itself can start one for the file's language.
    providers: Vec<AttachmentId>,
    /// By line number, from 1.
    pub(crate) lines: BTreeMap<u64, Vec<StyledSpan>>,
}

impl FileColours {
    pub(crate) fn follow(&mut self, ws: &mut Workspace, excerpt: &Excerpt) {
        if self.path != excerpt.location.path {
            *self = Self::default();
            self.path.clone_from(&excerpt.location.path);
        }
        let providers = tools::providers(ws, &records::HIGHLIGHTER);
        let is_asked = self.skip == Some(excerpt.skipped) && self.providers == providers;
        if excerpt.lines.is_ok() && !is_asked {
            self.providers = providers;
            let path = self.path.clone();
            let skip = excerpt.skipped;
            self.request = ask(ws, &Source::File { path, skip });
            self.skip = self.request.map(|_| skip);
        }
    }

    pub(crate) fn receive(&mut self, request: u64, lines: Vec<Vec<StyledSpan>>) {
        if self.request.take_if(|id| *id == request).is_some() {
            let first = self.skip.map_or(0, u64::from) + 1;
            self.lines.extend((first..).zip(lines));
        }
    }
}

/// The colours of recent popups by their text, so that one that is shown again does not flicker.
#[derive(Debug, Default)]
pub(crate) struct TextColours(VecDeque<ColouredText>);

#[derive(Debug)]
struct ColouredText {
    text: String,
    code: Vec<CodeBlock>,
    request: u64,
    styles: Vec<StyledSpan>,
}

impl TextColours {
    /// Asks for the colours of the code in a text about the focused buffer.
    pub(crate) fn mark(&mut self, ws: &mut Workspace, text: &str, code: Vec<CodeBlock>) {
        let subject = ws.focus.and_then(|view| ws.state().buffer_of(view));
        self.mark_for(ws, subject, text, code);
    }

    /// The same for a text about any buffer.
    pub(crate) fn mark_for(
        &mut self,
        ws: &mut Workspace,
        subject: Option<BufferId>,
        text: &str,
        mut code: Vec<CodeBlock>,
    ) {
        if code.is_empty() {
            return;
        }
        let buffer = subject.and_then(|id| ws.node().shown(id));
        let settings = buffer.map(|buffer| BufferSettings::new(ws.state(), buffer));
        let own = settings.and_then(|it| it.language().map(String::from));
        let len = text.chars().count() as u64;
        for (at, language) in &mut code {
            *at = at.clamped(len);
            if language.is_empty() {
                language.push_str(own.as_deref().unwrap_or_default());
            }
        }
        let is_known = |old: &ColouredText| old.text == text && old.code == code;
        if self
            .0
            .iter()
            .any(|it| is_known(it) && !it.styles.is_empty())
        {
            return;
        }
        self.0.retain(|old| old.text != text);
        let block = |(at, language): &CodeBlock| {
            let chars = (0..at.q1).zip(text.chars()).filter(|(q, _)| *q >= at.q0);
            (language.clone(), chars.map(|(_, c)| c).collect())
        };
        if let Some(request) = ask(ws, &Source::Code(code.iter().map(block).collect())) {
            self.0.truncate(TEXT_COUNT_MAX - 1);
            self.0.push_front(ColouredText {
                text: text.into(),
                code,
                request,
                styles: Vec::new(),
            });
        }
    }

    /// Takes the first answer to a request, if that came from here.
    pub(crate) fn receive(&mut self, request: u64, blocks: &[Vec<StyledSpan>]) {
        let is_waiting = |it: &&mut ColouredText| it.request == request && it.styles.is_empty();
        let Some(found) = self.0.iter_mut().find(is_waiting) else {
            return;
        };
        for ((block, _), styles) in found.code.iter().zip(blocks) {
            found.styles.extend(moved(styles, |q| q + block.q0));
        }
    }

    pub(crate) fn of(&self, text: &str) -> &[StyledSpan] {
        let found = self.0.iter().find(|it| it.text == text);
        found.map_or(&[], |it| &it.styles)
    }
}

pub(crate) fn moved(styles: &[StyledSpan], to: impl Fn(u64) -> u64) -> Vec<StyledSpan> {
    let moved = |(at, style): &StyledSpan| (Span::new(to(at.q0), to(at.q1)), style.clone());
    styles.iter().map(moved).collect()
}

/// Returns the request's id, or `None` if no tool provides highlighting.
fn ask(ws: &mut Workspace, source: &Source) -> Option<u64> {
    ask_of(ws, &tools::providers(ws, &records::HIGHLIGHTER), source)
}

pub(crate) fn ask_of(
    ws: &mut Workspace,
    providers: &[AttachmentId],
    source: &Source,
) -> Option<u64> {
    if providers.is_empty() || ws.session.is_offline() {
        return None;
    }
    let id = ws.session.client.next_request().raw();
    for &tool in providers {
        tools::send(ws, tool, Event::Highlight(id, source.clone()));
    }
    Some(id)
}
