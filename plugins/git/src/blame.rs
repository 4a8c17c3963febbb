//! Finds the commit that last changed a line, or each line of a file.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use apex_sdk::overlays::{self, Popup};
use apex_sdk::{BufferInfo, Call, Error, Result, positions};

use crate::file::{self, File};
use crate::index::Baseline;
use crate::path::Path;
use crate::text::alignment::content;
use crate::text::comparison::Comparison;
use crate::text::hunks::{Ranges, hunks};

const DESCRIBE: &str = "log -1 --no-show-signature --encoding=UTF-8 --format=%h%x20%aN%x20%as%n%B";
const DESCRIBE_ALL: &str = "log --no-walk --stdin --no-show-signature --encoding=UTF-8 \
                            --format=%H%x20%as%x20%<(12,trunc)%aN";
const UNCOMMITTED: &str = "Not committed yet";
const KEYS: &str = "\n\nIn git's menu, h opens this commit, and H the line's previous one";
/// The cells of a hash, a date and an author.
pub const LABEL_WIDTH: usize = 7 + 1 + 10 + 1 + 12;

/// The commit that last changed a line.
pub struct Origin {
    pub commit: String,
    /// The file and the zero-based line in that commit.
    pub path: Path,
    pub line: usize,
    /// The commit before it and the file's name there, unless the file was new.
    pub previous: Option<(String, Path)>,
}

impl Origin {
    /// Parses the output of `git blame --porcelain` for one line, unless that is not committed.
    pub fn parse(output: &str) -> Option<Self> {
        let mut words = output.split(' ');
        let field = |name| output.lines().find_map(|line| line.strip_prefix(name));
        let previous = field("previous ").and_then(|it| it.split_once(' '));
        Some(Self {
            commit: words.next().filter(|it| is_commit(it))?.into(),
            line: words.next()?.parse::<usize>().ok()?.checked_sub(1)?,
            path: Path::parse(field("filename ")?),
            previous: previous.map(|(commit, path)| (commit.into(), Path::parse(path))),
        })
    }
}

/// The lines of a saved file, each with a label that describes its commit.
#[derive(Default)]
pub struct Annotations {
    lines: Vec<String>,
    labels: Vec<Option<Rc<str>>>,
}

impl Annotations {
    pub async fn fetch(file: File) -> Result<Self> {
        let blame = file.git("blame --porcelain --no-textconv --");
        let output = blame.arguments(&[&file.name]).read().await?;
        let output = String::from_utf8_lossy(&output);
        let lines = parse(&output);
        let mut labels: BTreeMap<&str, Option<Rc<str>>> = BTreeMap::new();
        let commits = lines.iter().filter(|(commit, _)| is_commit(commit));
        labels.extend(commits.map(|(commit, _)| (*commit, None)));
        if !labels.is_empty() {
            let commits = String::from_iter(labels.keys().flat_map(|commit| [*commit, "\n"]));
            let described = file.git(DESCRIBE_ALL).input(commits.as_bytes());
            for line in String::from_utf8_lossy(&described.read().await?).lines() {
                if let Some((commit, rest)) = line.split_once(' ')
                    && let Some(label) = labels.get_mut(commit)
                {
                    *label = Some(format!("{commit:.7} {rest}").into());
                }
            }
        }
        let label = |commit| labels.get(commit).cloned().flatten();
        Ok(Self {
            labels: lines.iter().map(|(commit, _)| label(commit)).collect(),
            lines: lines.iter().map(|(_, line)| (*line).into()).collect(),
        })
    }

    /// Returns a label of one width for each line of a text, which may have been edited since.
    pub fn labels(&self, text: &str) -> Vec<Rc<str>> {
        self.labels_after(self.all_lines(), &self.hunks(self.all_lines(), text))
    }

    pub const fn all_lines(&self) -> Range<usize> {
        0..self.lines.len()
    }

    /// Returns the changes that turn some of the blamed lines into a text.
    pub fn hunks(&self, lines: Range<usize>, text: &str) -> Vec<Ranges> {
        let old = Vec::from_iter(self.lines[lines].iter().map(|line| comparable(line)));
        let new = Vec::from_iter(text.split_inclusive('\n').map(comparable));
        hunks(&old, &new, |_, _| {})
    }

    /// Returns the labels for the text that such changes give.
    pub fn labels_after(&self, lines: Range<usize>, changes: &[Ranges]) -> Vec<Rc<str>> {
        let old = &self.labels[lines];
        let (mut labels, mut next) = (Vec::new(), 0);
        for hunk in changes {
            labels.extend_from_slice(&old[next..hunk.old.start]);
            labels.resize(hunk.new.end, None);
            next = hunk.old.end;
        }
        labels.extend_from_slice(&old[next..]);

        let uncommitted: Rc<str> = format!("{UNCOMMITTED:LABEL_WIDTH$}").into();
        let or_uncommitted = |label: Option<_>| label.unwrap_or_else(|| Rc::clone(&uncommitted));
        labels.into_iter().map(or_uncommitted).collect()
    }
}

/// `Blame`: describes the commit of the cursor's line.
pub async fn describe_line(call: &Call, buffer: &BufferInfo, baseline: &Baseline) -> Result {
    let file = &baseline.staged.entry.file;
    let mut text = match commit_of_line(call, buffer, baseline).await? {
        Some(Origin { commit, .. }) => {
            file.git(DESCRIBE)
                .arguments(&[&commit, "--"])
                .text()
                .await?
        }
        None => UNCOMMITTED.into(),
    };
    if !call.is_interactive() {
        return call.print(&format!("{text}\n"));
    }
    if text != UNCOMMITTED {
        text += KEYS;
    }
    let popup = Popup {
        window: call.window,
        version: buffer.version,
        at: call.body_selection,
        emphasis: (0..text.chars().take_while(|c| *c != '\n').count()).into(),
        text,
        sticky: false,
    };
    overlays::show_popup(&popup).map(drop)
}

pub fn uncommitted() -> Error {
    Error::failed("this line is not committed yet; `Diff` shows what it replaces")
}

pub async fn commit_of_line(
    call: &Call,
    buffer: &BufferInfo,
    base: &Baseline,
) -> Result<Option<Origin>> {
    if buffer.lines == 0 {
        return Err(Error::failed("the file is empty"));
    }
    let line = positions::to_line_column(buffer.id, call.body_selection.q0, 0)?.line;
    let mut line = line.min(buffer.lines - 1) as usize;
    let (staged, text) = (&base.staged, file::read(buffer)?);
    let (file, attributes) = (&staged.entry.file, &staged.entry.attributes);
    staged.check_encoding(&text)?;
    let mut contents = text.as_bytes();
    // Git numbers the lines after its conversions.
    if attributes.filter.is_some() || attributes.encoding.is_some() {
        let texts = base.texts(buffer, &text)?;
        let comparison = Comparison::new(&texts);
        let cleaned = comparison.cleaned_line(line).filter(|_| !staged.is_opaque);
        line = cleaned.ok_or_else(|| {
            Error::failed("this line has no commit, because the file's filter changes or drops it")
        })?;
        // Git expects the file's own encoding, in which only the staged version is at hand.
        if attributes.encoding.is_some() {
            let Some(staged_line) = comparison.staged_line(line) else {
                return Ok(None);
            };
            (line, contents) = (staged_line, &staged.checked_out);
        }
    }
    let options = format!("blame --porcelain -L {0},{0} --contents - --", line + 1);
    let blame = file.git(&options).arguments(&[&file.name]).input(contents);
    Ok(Origin::parse(&blame.text().await?))
}

/// Returns the commit and the text of each line in the output of `git blame --porcelain`.
fn parse(output: &str) -> Vec<(&str, &str)> {
    let (mut lines, mut commit) = (Vec::new(), None);
    for line in output.split_inclusive('\n') {
        match line.strip_prefix('\t') {
            Some(text) => lines.extend(commit.take().map(|commit| (commit, text))),
            None => commit = commit.or(line.split(' ').next()),
        }
    }
    lines
}

fn is_commit(id: &str) -> bool {
    id.bytes().any(|digit| digit != b'0')
}

/// Returns a line without the parts that git may convert.
fn comparable(line: &str) -> &str {
    content(line).trim_start_matches('\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Annotations {
        /// Gives each run of `run_count` lines a commit of its own.
        pub fn of_commits(text: &str, run_count: usize) -> Self {
            let lines = Vec::from_iter(text.split_inclusive('\n').map(String::from));
            let label = |line: usize| Some((line / run_count).to_string().into());
            Self {
                labels: (0..lines.len()).map(label).collect(),
                lines,
            }
        }
    }

    #[test]
    fn labels_follow_their_lines_through_edits() {
        let output = "aa 1 1 2\nauthor A\n\tone\naa 2 2\n\t\ttwo\n00 3 3 1\nauthor N\n\tthree\n";
        let lines = parse(output);
        assert_eq!(
            lines,
            [("aa", "one\n"), ("aa", "\ttwo\n"), ("00", "three\n")]
        );
        let annotations = Annotations {
            lines: lines.iter().map(|(_, line)| (*line).into()).collect(),
            labels: vec![Some("1".into()), Some("2".into()), None],
        };
        let labels = annotations.labels("new\r\n\ttwo\r\nthree");
        let labels: Vec<_> = labels.iter().map(|label| label.trim_end()).collect();
        assert_eq!(labels, [UNCOMMITTED, "2", UNCOMMITTED]);
    }
}
