//! Searches the contents of a project's files, using unsaved text where there is any.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::sync::atomic::AtomicBool;

use apex_replica::text::Span;
use grep_matcher::{LineTerminator, Matcher as _};
use grep_regex::{RegexMatcher, RegexMatcherBuilder};
use grep_searcher::{BinaryDetection, Searcher, SearcherBuilder, Sink, SinkMatch};
use rustix::fs::{Mode, OFlags};

use super::buffers::Buffers;
use super::is_vcs_metadata;
use super::path_filter::PathFilter;
use super::walk::{Batch, Summary, Walk};

/// The most bytes of a line that a match carries.
const TEXT_LEN_MAX: usize = 1024;
/// The longest line that can be searched, in bytes.
const LINE_LEN_MAX: usize = 64 << 20;
/// The size limit of a compiled pattern, and of its cache, in bytes.
const REGEX_LEN_MAX: usize = 10 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Case {
    /// Ignores case unless the pattern has a capital letter.
    Smart,
    Sensitive,
    Insensitive,
}

#[derive(Clone, Debug)]
pub struct Query {
    pub pattern: String,
    pub is_regex: bool,
    pub case: Case,
    /// Other files are not read, so they do not count towards the limit.
    pub paths: PathFilter,
    /// The most lines to report.
    pub limit: usize,
}

#[derive(Debug)]
pub struct LineMatch {
    /// Relative to the searched directory.
    pub path: String,
    /// Zero-based.
    pub line: u64,
    /// The first match, in code points from the start of the line.
    pub at: Span,
    pub text: String,
    /// Whether `text` is truncated or has invalid UTF-8 replaced.
    pub is_partial: bool,
}

#[derive(Debug, thiserror::Error)]
#[error("invalid pattern: {0}")]
pub struct InvalidPattern(String);

/// A compiled query.
#[derive(Clone, Debug)]
pub struct Search {
    matcher: RegexMatcher,
    paths: PathFilter,
    limit: usize,
}

impl Search {
    pub fn new(query: &Query) -> Result<Self, InvalidPattern> {
        let matcher = RegexMatcherBuilder::new()
            .fixed_strings(!query.is_regex)
            .case_smart(query.case == Case::Smart)
            .case_insensitive(query.case == Case::Insensitive)
            .multi_line(true)
            .crlf(true)
            .size_limit(REGEX_LEN_MAX)
            .dfa_size_limit(REGEX_LEN_MAX)
            .build(&query.pattern)
            .map_err(|error| {
                // The earlier lines only repeat the pattern.
                let message = error.to_string();
                let cause = message.lines().last().unwrap_or_default();
                InvalidPattern(cause.trim_start_matches("error: ").into())
            })?;
        Ok(Self {
            matcher,
            paths: query.paths.clone(),
            limit: query.limit,
        })
    }

    /// Searches one text, as if it were the file at `path`.
    pub fn in_text(&self, path: &str, text: &str) -> Vec<LineMatch> {
        if !self.paths.admits(path) {
            return Vec::new();
        }
        let matches = text.lines().zip(0..).filter_map(|(text, line)| {
            let found = self.matcher.find(text.as_bytes()).ok()??;
            let column = |end: usize| Some(text.get(..end)?.chars().count() as u64);
            Some(LineMatch {
                path: path.into(),
                line,
                at: Span::new(column(found.start())?, column(found.end())?),
                text: text.into(),
                is_partial: false,
            })
        });
        matches.collect()
    }

    /// Searches the files at or under a canonical path, except private and secret ones. Blocks.
    pub fn run(
        &self,
        directory: &Path,
        buffers: &Buffers,
        cancel: &AtomicBool,
        emit: &(dyn Fn(Vec<LineMatch>) + Sync),
    ) -> Summary {
        let walk = Walk::new(directory, self.limit, cancel);
        let visitor = || {
            let searcher = SearcherBuilder::new()
                .line_terminator(LineTerminator::crlf())
                .binary_detection(BinaryDetection::quit(0))
                .heap_limit(Some(LINE_LEN_MAX))
                .build();
            let mut worker = Worker {
                searcher,
                matcher: self.matcher.clone(),
                walk: &walk,
                buffers,
                emit,
            };
            move |path: &Path| {
                let is_wanted =
                    self.paths.admits_all() || self.paths.admits(&worker.walk.relative(path));
                if is_wanted && let Err(error) = worker.search(path) {
                    worker.walk.report(format!("{}: {error}", path.display()));
                }
            }
        };
        let is_new =
            |path: &&Path| path.starts_with(directory) && !is_vcs_metadata(path) && !path.exists();
        buffers
            .unsaved
            .keys()
            .map(Path::new)
            .filter(is_new)
            .for_each(visitor());
        if directory.is_file() {
            visitor()(directory);
        } else {
            walk.run(visitor);
        }
        walk.finish()
    }
}

/// The state of one thread.
struct Worker<'a> {
    searcher: Searcher,
    matcher: RegexMatcher,
    walk: &'a Walk<'a>,
    buffers: &'a Buffers,
    emit: &'a (dyn Fn(Vec<LineMatch>) + Sync),
}

impl Worker<'_> {
    fn search(&mut self, path: &Path) -> io::Result<()> {
        let sink = FileSink {
            path,
            matcher: &self.matcher,
            walk: self.walk,
            buffers: self.buffers,
            batch: Batch::new(self.emit),
            has_matched: false,
        };
        if let Some(text) = self.buffers.unsaved.get(path) {
            return self
                .searcher
                .search_slice(&self.matcher, text.to_string().as_bytes(), sink);
        }
        // The file may have become a link or a pipe since it was listed.
        let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let file = File::from(rustix::fs::open(path, flags, Mode::empty())?);
        self.searcher.search_reader(
            &self.matcher,
            Interruptible {
                file,
                walk: self.walk,
            },
            sink,
        )
    }
}

/// Receives the matching lines of one file.
struct FileSink<'a> {
    path: &'a Path,
    matcher: &'a RegexMatcher,
    walk: &'a Walk<'a>,
    buffers: &'a Buffers,
    batch: Batch<'a, LineMatch>,
    has_matched: bool,
}

impl Sink for FileSink<'_> {
    type Error = io::Error;

    fn matched(&mut self, _: &Searcher, found: &SinkMatch<'_>) -> io::Result<bool> {
        let is_protected = || self.buffers.protections.of_canonical(self.path).is_some();
        if !self.has_matched && is_protected() || !self.walk.admit() {
            return Ok(false);
        }
        self.has_matched = true;
        let line = found.line_number().map_or(0, |number| number - 1);
        let path = self.walk.relative(self.path);
        self.batch
            .push(line_match(self.matcher, path, line, found.bytes()));
        Ok(true)
    }

    fn binary_data(&mut self, _: &Searcher, _: u64) -> io::Result<bool> {
        // The matches so far would look like all of the file's matches.
        if self.has_matched {
            return Err(io::Error::other("the rest of the file is binary"));
        }
        Ok(false)
    }
}

fn line_match(matcher: &RegexMatcher, path: String, line: u64, bytes: &[u8]) -> LineMatch {
    let bytes = bytes.strip_suffix(b"\n").unwrap_or(bytes);
    let bytes = bytes.strip_suffix(b"\r").unwrap_or(bytes);
    let column = |end: usize| String::from_utf8_lossy(&bytes[..end]).chars().count() as u64;
    let found = matcher.find(bytes).ok().flatten();
    let text = String::from_utf8_lossy(bytes);
    let text = &text[..text.floor_char_boundary(TEXT_LEN_MAX)];
    LineMatch {
        path,
        line,
        at: found.map_or(Span::at(0), |at| {
            Span::new(column(at.start()), column(at.end()))
        }),
        is_partial: text.as_bytes() != bytes,
        text: text.into(),
    }
}

/// A file that ends early when the walk is over.
struct Interruptible<'a> {
    file: File,
    walk: &'a Walk<'a>,
}

impl Read for Interruptible<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        if self.walk.is_over() {
            Ok(0)
        } else {
            self.file.read(bytes)
        }
    }
}
