//! Results in the gutter of open files, and messages at the lines that failed.

use std::collections::BTreeMap;

use apex_sdk::drawing::Options;
use apex_sdk::{BufferId, BufferInfo, Layer, Result, Severity, Span, decorations, session};
use runners::Source;

use crate::document::{Document, real_path};
use crate::places::FILE_LEN_MAX;
use crate::report::Status;
use crate::results::Suite;

const LAYER: &str = "results";
/// Above git's marks and below diagnostics.
const PRIORITY: i32 = 5;
/// A UI moves every mark of a file with each key. Failures come first.
const SIGN_COUNT_MAX: usize = 1000;
const MESSAGE_COUNT_MAX: usize = 200;

#[derive(Default)]
pub struct Marks(BTreeMap<BufferId, File>);

/// The cached analysis of a version of a buffer.
#[derive(Default)]
struct File {
    version: Option<u64>,
    path: String,
    /// The file as part of each suite.
    sources: Vec<Option<Source>>,
    /// With the index of its suite.
    document: Option<(usize, Document)>,
    shown: Layer,
}

impl Marks {
    /// Draws in every open file. Until [`Self::clear`], suites can only be added.
    pub fn draw(&mut self, suites: &[Suite]) -> Result {
        self.0.retain(|id, _| session::buffer(*id).is_ok());
        let buffers = session::buffers().into_iter();
        let mut files = buffers.filter(|it| it.is_file() && it.length <= FILE_LEN_MAX);
        files.try_for_each(|it| self.0.entry(it.id).or_default().draw(&it, suites))
    }

    pub fn clear(&mut self) {
        for (id, file) in std::mem::take(&mut self.0) {
            if file.shown != Layer::default() {
                // A closed buffer has no marks.
                decorations::clear(id, LAYER).ok();
            }
        }
    }
}

impl File {
    fn draw(&mut self, buffer: &BufferInfo, suites: &[Suite]) -> Result {
        let is_edited = self.version.replace(buffer.version) != Some(buffer.version);
        if is_edited {
            self.path = real_path(buffer).unwrap_or_default();
            self.sources.clear();
            self.document = None;
        }
        let new = &suites[self.sources.len()..];
        self.sources
            .extend(new.iter().map(|it| it.package.source(&self.path)));
        let mut layer = Layer::default();
        for (index, (suite, source)) in suites.iter().zip(&self.sources).enumerate() {
            let has_tests = source
                .as_ref()
                .is_some_and(|it| suite.under(&it.group).next().is_some());
            let mut places = suite.failures().filter_map(|it| it.1.places.first());
            if has_tests || places.any(|it| it.file.path == self.path) {
                let mut document = match self.document.take().filter(|it| it.0 == index) {
                    Some((_, document)) => document,
                    None => Document::new(suite, &self.path, buffer.text()?),
                };
                mark(&mut layer, suite, &mut document);
                self.document = Some((index, document));
            }
        }
        if layer != self.shown || is_edited && layer != Layer::default() {
            let options = Options {
                within: None,
                ui: 0,
                priority: PRIORITY,
            };
            layer.draw(buffer.id, buffer.version, LAYER, options)?;
            self.shown = layer;
        }
        Ok(())
    }
}

fn mark(layer: &mut Layer, suite: &Suite, document: &mut Document) {
    let spans = line_spans(&document.text);
    let mut signs = Vec::from_iter(document.items.iter().filter_map(|item| {
        Some((
            suite.under(&item.test).map(|it| it.1.status()).max()?,
            item.line,
        ))
    }));
    signs.sort_by_key(|it| it.0 != Status::Failed);
    for (status, line) in signs.into_iter().take(SIGN_COUNT_MAX) {
        let (sign, style) = status.sign();
        let q0 = spans[line].q0;
        layer.sign(Span { q0, q1: q0 + 1 }, style, sign);
    }
    let failures = suite.failures().filter(|it| !it.1.message.is_empty());
    let located = failures.filter_map(|(test, outcome)| {
        let line = document.line_in(test, &outcome.places);
        Some((
            line.or_else(|| document.line_of(outcome.places.first()?))?,
            &outcome.message,
        ))
    });
    for (line, message) in located.take(MESSAGE_COUNT_MAX) {
        layer.diagnostic(
            spans[line.min(spans.len() - 1)],
            Severity::Error,
            message.clone(),
        );
    }
}

/// Returns the span of each line without the blanks around it.
pub fn line_spans(text: &str) -> Vec<Span> {
    let mut next = 0;
    let span = |line: &str| {
        let start = next + line.chars().take_while(|it| it.is_whitespace()).count();
        next += line.chars().count() + 1;
        Span::from(start..start + line.trim().chars().count())
    };
    text.split('\n').map(span).collect()
}
