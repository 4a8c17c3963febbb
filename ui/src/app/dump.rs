//! `Dump` and `Load`: the windows in a file as acme writes it (`rowdump` in its `rows.c`), for
//! whoever comes from there or goes there. Sessions need none: they are kept anyway.

use std::fmt::Write as _;

use apex_core::edit::Splice;
use apex_core::entry::{BufferKind, LayoutOp};
use apex_core::ids::{BufferId, ColumnId, ViewId, WindowId};
use apex_core::message::{ClientMessage, Run};
use apex_core::name::unquote;
use apex_core::node::NodeError;
use apex_core::node::tags::{split_tag, tag_name};
use apex_core::node::windows::Placement;
use apex_core::text::Span;

use super::App;
use super::exec::Order;
use super::files::{Pending, join};
use super::open::More;
use super::printing::{Then, quoted};
use crate::view::is_dirty;

/// Where the file is that nobody names, for the shell.
const FILE: &str = "\"$HOME/acme.dump\"";
/// Characters before the tag in its line: five numbers of eleven digits, each with a blank behind
/// it.
const TAG_START: usize = 5 * 12;
/// Weight of a percent of the screen's width.
const PERCENT_WEIGHT: f64 = 100.0;

/// A file as acme writes it.
#[derive(Debug, PartialEq)]
struct Dump {
    directory: String,
    /// Where each column begins, in percent.
    columns: Vec<f64>,
    windows: Vec<Dumped>,
}

/// A window in it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Dumped {
    kind: Kind,
    /// Its column, from 0.
    column: usize,
    /// What others call it that show the same text.
    id: u64,
    dot: Span,
    name: String,
    /// The user's part of its tag.
    tag: String,
}

/// What a window shows.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Kind {
    /// A file or a directory.
    File,
    /// A text that is in no file as it is.
    Text(String),
    /// What the window of this number shows.
    Again(u64),
    /// A program: where it runs, and its command.
    Program(String, String),
}

/// A file that is being read, line by line.
struct Reader<'a> {
    rest: &'a str,
    /// How many lines were read.
    line: usize,
}

impl<'a> Reader<'a> {
    fn next(&mut self) -> Option<&'a str> {
        let (line, rest) = self.rest.split_once('\n')?;
        self.rest = rest;
        self.line += 1;
        Some(line)
    }

    /// Takes so many characters.
    fn take(&mut self, count: usize) -> Option<&'a str> {
        let mut ends = self.rest.char_indices().map(|(at, _)| at);
        let end = ends.nth(count).or_else(|| {
            let is_whole = self.rest.chars().count() == count;
            is_whole.then_some(self.rest.len())
        });
        let (taken, rest) = self.rest.split_at(end?);
        self.rest = rest;
        self.line += taken.matches('\n').count();
        Some(taken)
    }
}

impl Dump {
    /// Reads a file; says in which line it is none.
    fn parse(text: &str) -> Result<Self, usize> {
        let mut reader = Reader {
            rest: text,
            line: 0,
        };
        Self::read(&mut reader).ok_or(reader.line.max(1))
    }

    fn read(reader: &mut Reader<'_>) -> Option<Self> {
        let directory = reader.next()?.to_owned();
        let _fonts = (reader.next()?, reader.next()?);
        let columns = reader.next()?.split_whitespace().map(str::parse);
        let columns: Vec<f64> = columns.collect::<Result<_, _>>().ok()?;
        let mut windows = Vec::new();
        while !reader.rest.is_empty() {
            windows.push(Self::read_window(reader)?);
        }
        Some(Self {
            directory,
            columns,
            windows,
        })
    }

    fn read_window(reader: &mut Reader<'_>) -> Option<Dumped> {
        let head = reader.next()?;
        let (kind, numbers) = head.split_at_checked(1)?;
        let numbers: Vec<&str> = numbers.split_whitespace().collect();
        let number = |index: usize| numbers.get(index)?.parse::<u64>().ok();
        let tag = reader.next()?.get(TAG_START..)?;
        let (_, users) = split_tag(tag).unwrap_or((tag, ""));
        let id = number(1)?;
        let kind = match kind {
            "f" => Kind::File,
            "F" => Kind::Text(reader.take(usize::try_from(number(5)?).ok()?)?.to_owned()),
            "x" => Kind::Again(id),
            "e" => Kind::Program(reader.next()?.to_owned(), reader.next()?.to_owned()),
            _ => return None,
        };
        let (q0, q1) = (number(2)?, number(3)?);
        Some(Dumped {
            kind,
            column: usize::try_from(number(0)?).ok()?,
            id,
            dot: Span::new(q0.min(q1), q1),
            name: unquote(tag_name(tag)).into_owned(),
            tag: users.to_owned(),
        })
    }
}

impl App {
    /// Adds the windows of a dump to those that are there.
    pub(super) fn load_dump(&mut self, order: &Order) {
        if !self.may_arrange() {
            return;
        }
        let directory = self.directory(order.view);
        let file = self.dump_file(order);
        let command = format!("cat {file}");
        self.print_by(("Load", &directory), (command, None), Then::Load);
    }

    fn dump_file(&self, order: &Order) -> String {
        match order.argument.as_str() {
            "" => FILE.to_owned(),
            name => quoted(&join(&self.directory(order.view), &unquote(name))),
        }
    }

    /// Opens what a dump has.
    pub(super) fn load(&mut self, directory: &str, text: &str) {
        if !self.may_arrange() {
            return;
        }
        let dump = match Dump::parse(text) {
            Ok(dump) => dump,
            Err(line) => {
                let words =
                    format!("Load: line {line} is not in acme's dump format; nothing was loaded");
                return self.report_in(directory, &words);
            }
        };
        let columns = match self.columns_for(&dump.columns) {
            Ok(columns) => columns,
            Err(error) => return self.complain(&error),
        };
        let mut texts = Vec::new();
        for window in &dump.windows {
            let column = columns.get(window.column).or(columns.last());
            if let Some(column) = column {
                let placement = Placement::Column(*column);
                self.load_window(&dump, window, placement, &mut texts);
            }
        }
    }

    /// Makes as many columns as there are positions, and moves their edges there.
    fn columns_for(&mut self, positions: &[f64]) -> Result<Vec<ColumnId>, NodeError> {
        let ids = |app: &Self| {
            let layout = app.node().state().layout();
            let columns = layout.map(|layout| layout.columns.iter().map(|column| column.id));
            columns.map_or_else(Vec::new, Iterator::collect)
        };
        let mut columns: Vec<ColumnId> = ids(self);
        while columns.len() < positions.len() {
            columns.push(self.node_mut().new_column()?);
        }
        let ends = positions.iter().skip(1).chain([&100.0]);
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "it is clamped to what a weight may be"
        )]
        let weights = positions.iter().zip(ends).map(|(from, to)| {
            ((to - from) * PERCENT_WEIGHT).clamp(1.0, 100.0 * PERCENT_WEIGHT) as u32
        });
        let weights: Vec<(ColumnId, u32)> = columns.iter().copied().zip(weights).collect();
        if weights.len() == columns.len() {
            self.node_mut()
                .append_layout(LayoutOp::ColumnWeights(weights))?;
        }
        Ok(columns)
    }

    fn load_window(
        &mut self,
        dump: &Dump,
        window: &Dumped,
        placement: Placement,
        texts: &mut Vec<(u64, WindowId)>,
    ) {
        let more = More {
            tag: window.tag.clone(),
            is_another: matches!(window.kind, Kind::Again(_)),
            ..More::default()
        };
        match &window.kind {
            Kind::Text(text) => match self.load_text(window, text, placement) {
                Ok(made) => {
                    self.furnish(made, &more);
                    texts.push((window.id, made));
                }
                Err(error) => self.complain(&error),
            },
            Kind::Again(id) if let Some((_, of)) = texts.iter().find(|(known, _)| known == id) => {
                let of = *of;
                if let Err(error) = self.node_mut().zerox(of) {
                    self.complain(&error);
                }
            }
            // Output of commands, and what tools wrote: it is in no file.
            Kind::File | Kind::Again(_) if is_scratch(&window.name) => {}
            Kind::File | Kind::Again(_) => {
                let address = format!("#{},#{}", window.dot.q0, window.dot.q1);
                let file = (dump.directory.as_str(), window.name.as_str());
                self.open_with(file, &address, Some(placement), more);
            }
            Kind::Program(directory, command) => {
                let directory = join(&dump.directory, &format!("{directory}/"));
                let words = format!("{command}\n");
                self.print_in(&directory, &words);
                self.say(
                    "the dump's programs are listed in +Errors; execute them there to start them",
                );
            }
        }
    }

    fn load_text(
        &mut self,
        window: &Dumped,
        text: &str,
        placement: Placement,
    ) -> Result<WindowId, NodeError> {
        let node = self.node_mut();
        let buffer = node.new_buffer(BufferKind::File, &window.name)?;
        let made = node.new_window(buffer, placement)?;
        let group = node.new_group();
        let len = text.chars().count() as u64;
        let splice = Splice::new(Span::at(0), text);
        node.replace(ViewId::Body(made), splice, window.dot.clamped(len), group)?;
        Ok(made)
    }

    /// Writes the windows as acme would.
    pub(super) fn dump(&mut self, order: &Order) {
        let directory = self.directory(order.view);
        let file = self.dump_file(order);
        // An older one goes when the new one is whole.
        let command = format!("umask 077; cat >{file}.new && mv {file}.new {file}");
        let run = Run {
            input: self.dumped(&directory),
            directory: directory.clone(),
            command,
            environment: Vec::new(),
        };
        let request = self.send(|request| ClientMessage::Run { request, run });
        self.pending.insert(request, Pending::Run(directory));
    }

    fn dumped(&self, directory: &str) -> String {
        let width = f64::from(self.size.width.max(1));
        let columns = &self.screen.columns;
        let starts = columns.iter().map(|column| column.area.x);
        let starts = starts.map(|x| format!("{:11.7}", 100.0 * f64::from(x) / width));
        let starts: Vec<String> = starts.collect();
        let mut text = format!("{directory}\n\n\n{}\n", starts.join(" "));
        let mut known = Vec::new();
        for (index, column) in columns.iter().enumerate() {
            let height = f64::from(column.area.height.max(1));
            for window in &column.windows {
                let top = f64::from(window.area.y - column.area.y);
                let place = (index, 100.0 * top / height);
                self.dump_window(window.id, place, &mut known, &mut text);
            }
        }
        text
    }

    /// Adds a window. acme's numbers have eleven digits at most, ours may have more: in the file
    /// each window has its place in it. `known` has the texts of those before.
    fn dump_window(
        &self,
        id: WindowId,
        (column, top): (usize, f64),
        known: &mut Vec<BufferId>,
        text: &mut String,
    ) {
        let view = ViewId::Body(id);
        let Some((buffer_id, buffer, shown)) = self.text(view) else {
            return;
        };
        // Load would open the file as an ordinary buffer.
        if buffer.is_private() {
            return;
        }
        let first = known.iter().position(|of| *of == buffer_id);
        known.push(buffer_id);
        let number = known.len();
        let tag = self.node().tag_text(id).unwrap_or_default();
        let tag = tag.lines().next().unwrap_or_default();
        let len = buffer.text().len();
        let is_directory = u8::from(buffer.kind() == BufferKind::Directory);
        let is_modified = u8::from(is_dirty(buffer));
        let line = format!(
            "{number:>11} {:>11} {len:>11} {is_directory:>11} {is_modified:>11} {tag}\n",
            tag.chars().count(),
        );
        let (q0, q1) = (shown.dot.q0, shown.dot.q1);
        let head = |kind: char, number: usize| {
            format!("{kind}{column:>11} {number:>11} {q0:>11} {q1:>11} {top:11.7} ")
        };
        let is_file = !buffer.name().is_empty() && is_modified == 0;
        // Writing to a string does not fail.
        let _written = if let Some((_, term)) = self.terminal(view) {
            let head = head('e', number);
            write!(text, "{head}\n{line}{}\nwin {}\n", term.cwd, term.command)
        } else if let Some(first) = first {
            write!(text, "{}\n{line}", head('x', first + 1))
        } else if is_file {
            write!(text, "{}\n{line}", head('f', number))
        } else {
            let (head, body) = (head('F', number), buffer.text());
            write!(text, "{head}{len:>11} \n{line}{body}")
        };
    }
}

/// Returns whether a window holds output: acme reads no file for it.
fn is_scratch(name: &str) -> bool {
    let last = name.rsplit('/').next().unwrap_or_default();
    last.starts_with(['+', '-'])
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Written by acme: a directory, a changed text, the same text again, and a shell.
    const DUMP: &str = "\
/usr/me
/lib/font/bit/lucsans/euro.8.font
/lib/font/bit/lucm/unicode.9.font
  0.0000000  60.0000000
f          0           1           0           0   0.1234567 \u{20}
          1          40          12           1           0 /usr/me/ Del Snarf Get | Look mine
F          1           1           2           3   0.0000000           6 \u{20}
          2          40           6           0           1 /usr/me/a b Del Snarf | Look\u{20}
é\nb\nc
x          1           1           0           1  50.0000000 \u{20}
          3          40           6           0           1 /usr/me/a b Del Snarf | Look\u{20}
e          0           0           0           0  70.0000000 \u{20}
          4          40           6           0           0 /usr/me/-rc Del Snarf | Look\u{20}
/usr/me
win
";

    #[test]
    fn a_file_of_acme_is_read() {
        let dump = Dump::parse(DUMP).unwrap();
        assert_eq!(dump.directory, "/usr/me");
        assert_eq!(dump.columns, [0.0, 60.0]);
        let kinds: Vec<&Kind> = dump.windows.iter().map(|window| &window.kind).collect();
        assert_eq!(
            kinds,
            [
                &Kind::File,
                &Kind::Text("é\nb\nc\n".into()),
                &Kind::Again(1),
                &Kind::Program("/usr/me".into(), "win".into()),
            ]
        );
        assert_eq!(dump.windows[0].tag, " Look mine");
        assert_eq!(dump.windows[1].name, "/usr/me/a b");
        assert_eq!(dump.windows[1].dot, Span::new(2, 3));
    }

    #[test]
    fn what_is_no_dump_is_told_by_its_line() {
        for (text, line) in [
            ("", 1),
            ("/\n\n\nx\n", 4),
            ("/\n\n\n0.0\nq 1\n", 5),
            ("/\n\n\n0.0\nf 0 1 0 0 0.0\nshort\n", 6),
        ] {
            assert_eq!(Dump::parse(text), Err(line), "{text:?}");
        }
    }
}
