//! Parses the dump files of acme, from Plan 9 or plan9port.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::replica::tag_text::{split_tag, tag_name};
use apex_replica::small_map::SmallMap;
use apex_replica::text::lines::BOM;
use apex_replica::text::name::unquote;
use apex_replica::text::{Span, escaped_byte};

/// The width of a number and the space after it.
const FIELD_LEN: usize = 12;
const COLUMN_COUNT_MAX: usize = 100;

#[derive(Debug, Default, PartialEq)]
pub(super) struct Dump {
    pub(super) directory: String,
    /// The left edge of each column, in percent.
    pub(super) columns: Vec<f64>,
    /// The tags of columns by index, and of the top row.
    pub(super) tags: SmallMap<Option<usize>, String>,
    pub(super) windows: VecDeque<Window>,
}

#[derive(Debug, PartialEq)]
pub(super) struct Window {
    pub(super) contents: Contents,
    pub(super) column: usize,
    /// The top edge, in percent.
    pub(super) top: f64,
    pub(super) id: u64,
    pub(super) dot: Span,
    pub(super) name: String,
    /// The part of the tag after the bar.
    pub(super) tag: String,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Contents {
    File,
    /// Unsaved text.
    Text(String),
    /// The same buffer as the window with this id.
    Clone(u64),
    Program {
        directory: String,
        command: String,
    },
}

impl Dump {
    /// Parses a dump, or returns the number of its first invalid line.
    pub(super) fn parse(text: &str) -> Result<Self, usize> {
        let mut reader = Reader {
            rest: text.strip_prefix(BOM).unwrap_or(text),
            line: 0,
        };
        reader.dump().ok_or(reader.line.max(1))
    }
}

struct Reader<'a> {
    rest: &'a str,
    line: usize,
}

impl<'a> Reader<'a> {
    fn line(&mut self) -> Option<&'a str> {
        let line = self.rest.lines().next()?;
        self.rest = self.rest.split_once('\n').map_or("", |(_, rest)| rest);
        self.line += 1;
        Some(line)
    }

    fn characters(&mut self, count: usize) -> Option<&'a str> {
        let end = self
            .rest
            .char_indices()
            .map(|(at, _)| at)
            .chain([self.rest.len()])
            .nth(count)?;
        let (taken, rest) = self.rest.split_at(end);
        self.rest = rest;
        self.line += taken.matches('\n').count();
        Some(taken)
    }

    fn dump(&mut self) -> Option<Dump> {
        let directory = self.line()?.into();
        let _fonts = (self.line()?, self.line()?);
        let columns: Vec<f64> = self
            .line()?
            .split_whitespace()
            .map(percent)
            .collect::<Option<_>>()?;
        if columns.len() > COLUMN_COUNT_MAX {
            return None;
        }
        let mut dump = Dump {
            directory,
            columns,
            ..Dump::default()
        };
        while !self.rest.trim_start().is_empty() {
            match self.line()?.split_at_checked(1)? {
                ("w", tag) => {
                    dump.tags
                        .insert(None, tag.strip_prefix(' ').unwrap_or(tag).into());
                }
                ("c", rest) => {
                    let rest = rest.trim_start();
                    let (index, tag) = rest.split_once(' ').unwrap_or((rest, ""));
                    let index = index
                        .parse()
                        .ok()
                        .filter(|index| *index < dump.columns.len())?;
                    dump.tags.insert(Some(index), tag.into());
                }
                (kind, fields) => dump.windows.push_back(self.window(kind, fields)?),
            }
        }
        Some(dump)
    }

    fn window(&mut self, kind: &str, fields: &str) -> Option<Window> {
        let fields: Vec<&str> = fields.split_whitespace().collect();
        let number = |index: usize| fields.get(index)?.parse::<u64>().ok();
        let (column, top) = (usize::try_from(number(0)?).ok()?, percent(fields.get(4)?)?);
        let (q0, q1) = (number(2)?, number(3)?);
        let (control, tag) = self.line()?.split_at_checked(5 * FIELD_LEN)?;
        // The first line of an `F` record has an index instead of the id that clones refer to.
        let id = control.split_ascii_whitespace().next()?.parse().ok()?;
        let contents = match kind {
            "f" => Contents::File,
            "F" => Contents::Text(self.characters(usize::try_from(number(5)?).ok()?)?.into()),
            "x" => Contents::Clone(number(1)?),
            "e" => Contents::Program {
                directory: self.line()?.into(),
                command: self.line()?.into(),
            },
            _ => return None,
        };
        let custom = split_tag(tag).map_or("", |(_, custom)| custom);
        Some(Window {
            contents,
            column,
            top,
            id,
            dot: Span::new(q0.min(q1), q1),
            name: unquote(tag_name(tag)).into_owned(),
            // plan9port writes a newline in a tag as the byte 0xff.
            tag: custom.replace(|c| escaped_byte(c) == Some(0xff), "\n"),
        })
    }
}

fn percent(field: &str) -> Option<f64> {
    field.parse().ok().filter(|value: &f64| value.is_finite())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A directory, unsaved text, a clone of it, and a shell.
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
    fn dumps_are_read_with_and_without_column_tags() {
        let tags = "60.0000000\nw Newcol mk \nc          0 New \nc          1 \n";
        let tagged = Dump::parse(&DUMP.replace("60.0000000\n", tags)).unwrap();
        assert!(tagged.tags.values().eq(["Newcol mk ", "New ", ""]));
        let dump = Dump::parse(DUMP).unwrap();
        assert_eq!(dump.windows, tagged.windows);
        assert_eq!(dump.columns, [0.0, 60.0]);
        assert_eq!(dump.windows[0].tag, " Look mine");
        let text = &dump.windows[1];
        assert_eq!(
            (text.id, text.name.as_str(), text.dot),
            (2, "/usr/me/a b", Span::new(2, 3))
        );
        assert_eq!(text.contents, Contents::Text("é\nb\nc\n".into()));
        assert_eq!(dump.windows[2].contents, Contents::Clone(1));
        assert!(matches!(dump.windows[3].contents, Contents::Program { .. }));
    }

    #[test]
    fn an_error_names_the_line() {
        for (text, line) in [
            ("", 1),
            ("/\n\n\nNaN\n", 4),
            ("/\n\n\n0.0\nq 1\n", 5),
            ("/\n\n\n0.0\nc 1 New\n", 5),
            ("/\n\n\n0.0\nf 0 1 0 0 0.0\nshort\n", 6),
        ] {
            assert_eq!(Dump::parse(text), Err(line), "{text:?}");
        }
    }
}
