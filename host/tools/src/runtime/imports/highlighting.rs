//! The `highlighting` interface, and the text that a highlighter gets.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use apex_daemon::project::protection::Protections;
use apex_daemon::storage::files::{name_of, path_of, paths};
use apex_replica::model::meta::Meta;
use apex_replica::model::records;
use apex_replica::protocol::highlight::{BLOCK_COUNT_MAX, CodeBlock, Source, StyledSpan};
use apex_replica::protocol::overlay::{PREVIEW_LINE_COUNT_MAX, Update};
use apex_replica::settings::language::{self, Languages};
use apex_replica::settings::{BufferSettings, claims};
use apex_replica::text::Span;

use super::project;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::exports::highlighter;
use crate::runtime::bindings::wit::highlighting::{self, Host};
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;

/// The most bytes in the name of a language or a style.
const NAME_LEN_MAX: usize = 64;
/// The most styled spans for one preview or popup.
const SPAN_COUNT_MAX: usize = 20_000;
/// How far into a file a preview has colours: bytes of a file, or code points of a buffer.
const READ_LEN_MAX: u64 = 4 << 20;
/// The most bytes of a file in one call.
const TEXT_LEN_MAX: usize = 256 << 10;

impl Host for Guest {
    fn provide_highlighting(&mut self) -> Result {
        self.require("highlighting.provide-highlighting")?;
        let setting = records::HIGHLIGHTER.at(&self.identity.tool).set("on");
        self.request(Effect::Set(setting))
    }

    fn find_language(
        &mut self,
        name: String,
        buffer: Option<u64>,
    ) -> Result<Vec<(String, String)>> {
        let buffer = buffer.map(|id| self.readable(id)).transpose()?;
        let languages = Languages::of(&self.state, buffer);
        let found = languages.of_fence(&name);
        Ok(found.map_or_else(Vec::new, |name| {
            project::language_settings(&languages, name)
        }))
    }

    fn mark_popup(&mut self, popup: u64, code: Vec<highlighting::CodeBlock>) -> Result {
        self.overlays
            .push(None, Update::PopupCode(popup, blocks(code)?))
    }

    fn mark_documentation(
        &mut self,
        request: u64,
        index: u32,
        code: Vec<highlighting::CodeBlock>,
    ) -> Result {
        let (code, asked) = (blocks(code)?, self.overlays.request(request)?);
        let update = Update::DocumentationCode {
            request: asked.request.id,
            index,
            code,
        };
        self.overlays.push(Some(asked.ui), update)
    }
}

/// One call of a highlighter.
#[derive(Debug)]
pub(crate) struct Job {
    pub(crate) language: String,
    pub(crate) text: String,
    /// The parts that the UI shows, in order: the lines of a preview, or all of a code block.
    parts: Vec<Span>,
}

impl Job {
    /// Returns the calls that colour a source. There are none if the tool may not read it.
    pub(crate) fn all(guest: &Guest, source: &Source) -> Vec<Self> {
        match source {
            Source::File { path, skip } => {
                let found = read(guest, path);
                Vec::from_iter(found.map(|(language, text)| Self::lines(language, &text, *skip)))
            }
            // Documentation can quote any file.
            Source::Code(blocks) if guest.check_all(Cap::Follow).is_ok() => {
                let languages = Languages::of(&guest.state, None);
                let job = |(language, text): &(String, String)| Self {
                    language: languages.named(language).unwrap_or(language).into(),
                    text: text.clone(),
                    parts: vec![Span::new(0, text.chars().count() as u64)],
                };
                blocks.iter().take(BLOCK_COUNT_MAX).map(job).collect()
            }
            Source::Code(_) => Vec::new(),
        }
    }

    /// Returns the tool that has claimed the languages of all the calls. It alone answers, because
    /// a UI takes the first answer.
    pub(crate) fn claimant<'a>(jobs: &[Self], meta: &'a Meta) -> Option<&'a str> {
        let mut tools = jobs
            .iter()
            .map(|it| claims::highlighter(meta, &it.language));
        let first = tools.next()?;
        first.filter(|_| tools.all(|other| other == first))
    }

    /// Includes the text around a preview if it can, because the preview may start or end inside a
    /// comment or a string.
    fn lines(language: String, file: &str, skip: u32) -> Self {
        let file = file.trim_start_matches('\u{feff}');
        let lines = || file.split_inclusive('\n');
        let start: usize = lines().take(skip as usize).map(str::len).sum();
        let shown = || {
            lines()
                .skip(skip as usize)
                .take(PREVIEW_LINE_COUNT_MAX as usize)
        };
        let end = start + shown().map(str::len).sum::<usize>();
        let first = if end <= TEXT_LEN_MAX { 0 } else { start };
        let mut q = file[first..start].chars().count() as u64;
        let parts = shown().map(|line| {
            let q0 = q;
            q += line.chars().count() as u64;
            Span::new(q0, q)
        });
        let last = file.floor_char_boundary((end + TEXT_LEN_MAX / 32).min(first + TEXT_LEN_MAX));
        Self {
            language,
            parts: parts.collect(),
            text: file[first..last].into(),
        }
    }

    pub(crate) fn within(&self) -> Span {
        let ends = self.parts.first().zip(self.parts.last());
        let within = ends.map(|(first, last)| Span::new(first.q0, last.q1));
        within
            .unwrap_or_default()
            .clamped(self.text.chars().count() as u64)
    }

    /// Adds a list to `styles` for each part, with positions from the part's start.
    pub(crate) fn split(
        &self,
        spans: &[highlighter::StyledSpan],
        styles: &mut Vec<Vec<StyledSpan>>,
    ) {
        let mut room = SPAN_COUNT_MAX - styles.iter().map(Vec::len).sum::<usize>();
        let spans = spans.iter().filter(|it| it.style.len() <= NAME_LEN_MAX);
        let mut spans = spans.peekable();
        for part in &self.parts {
            let (mut own, mut done) = (Vec::new(), part.q0);
            while let Some(span) = spans.peek().filter(|it| it.at.q0 < part.q1 && room > 0) {
                let (q0, q1) = (span.at.q0.max(done), span.at.q1.min(part.q1));
                if q0 < q1 {
                    own.push((Span::new(q0 - part.q0, q1 - part.q0), span.style.clone()));
                    (done, room) = (q1, room - 1);
                }
                if span.at.q1 > part.q1 {
                    break;
                }
                spans.next();
            }
            styles.push(own);
        }
    }
}

pub(super) fn blocks(code: Vec<highlighting::CodeBlock>) -> Result<Vec<CodeBlock>> {
    check_limit(code.len(), BLOCK_COUNT_MAX, "code blocks")?;
    let mut end = 0;
    let convert = |highlighting::CodeBlock { at, language }| {
        check_limit(language.len(), NAME_LEN_MAX, "bytes in a language's name")?;
        if at.q0 < end || at.q1 < at.q0 {
            return Err(Code::OutOfRange.error("code blocks must be in order and not overlap"));
        }
        end = at.q1;
        Ok((at.into(), language))
    };
    code.into_iter().map(convert).collect()
}

/// Returns a file's language and the start of its text, from its buffer if it has one.
fn read(guest: &Guest, name: &str) -> Option<(String, String)> {
    guest.check_buffer(Cap::Follow, name).ok()?;
    if let Some(id) = guest.state.buffer_named(name) {
        let buffer = guest.readable(id.raw()).ok()?;
        let settings = BufferSettings::new(&guest.state, buffer);
        let (language, text) = (settings.language()?, buffer.text());
        let start = Span::new(0, READ_LEN_MAX).clamped(text.len());
        return Some((language.into(), text.slice(start)));
    }
    // The tool's own replica lacks the private buffers.
    let (path, state) = (paths::canonical(name), guest.identity.port.state()?);
    guest.check_buffer(Cap::Follow, &name_of(&path)).ok()?;
    if Protections::of(&state).of_file(&path_of(name)).is_some() {
        return None;
    }
    let text = read_start(&path)?;
    let language = language::detect_in(&Languages::of(&state, None), name, &text.as_str().into())?;
    Some((language.into(), text))
}

fn read_start(path: &Path) -> Option<String> {
    // Opening a pipe or a device could block.
    let file = path.is_file().then(|| File::open(path))?.ok()?;
    let mut bytes = Vec::new();
    file.take(READ_LEN_MAX).read_to_end(&mut bytes).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(job: &Job, spans: &[(u64, u64)]) -> Vec<Vec<(u64, u64)>> {
        let styled = |&(q0, q1): &(u64, u64)| highlighter::StyledSpan {
            at: Span { q0, q1 }.into(),
            style: "s".into(),
        };
        let mut styles = Vec::new();
        job.split(&Vec::from_iter(spans.iter().map(styled)), &mut styles);
        let ends = |part: Vec<StyledSpan>| part.iter().map(|(at, _)| (at.q0, at.q1)).collect();
        styles.into_iter().map(ends).collect()
    }

    #[test]
    fn a_preview_has_its_context_and_gets_styles_by_line() {
        let job = Job::lines("c".into(), "\u{feff}/* é\r\nb\r\n*/ x\ny", 1);
        assert!(job.text.starts_with("/*"));
        assert_eq!(job.within(), Span::new(6, 15));
        let expected = [vec![(0, 3)], vec![(0, 2), (3, 4)], vec![]];
        assert_eq!(split(&job, &[(0, 11), (12, 13)]), expected);
        let wrong = [(8, 7), (6, 8), (7, 9), (0, 2), (14, u64::MAX), (9, 10)];
        let expected = [vec![(0, 2), (2, 3)], vec![], vec![(0, 1)]];
        assert_eq!(split(&job, &wrong), expected);
    }

    #[test]
    fn the_text_and_the_styles_of_a_preview_are_bounded() {
        let file = "é".repeat(TEXT_LEN_MAX) + "\nlast";
        let job = Job::lines("c".into(), &file, 0);
        assert_eq!(job.text.len(), TEXT_LEN_MAX);
        let spans = Vec::from_iter((0..2 * SPAN_COUNT_MAX as u64).map(|q| (q, q + 1)));
        assert_eq!(split(&job, &spans).concat().len(), SPAN_COUNT_MAX);
        assert_eq!(Job::lines("c".into(), &file, 1).text, "last");
        assert!(Job::lines("c".into(), &file, 9).within().is_empty());
    }
}
