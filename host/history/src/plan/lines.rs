//! Replaces lines in the contents of a file, and keeps every other byte.

use apex_replica::stored::history::LineEdit;
use apex_replica::text::lines::BOM;

use crate::error::Mismatch;

/// The edits must ascend by line.
pub(crate) fn edit(contents: &[u8], edits: &[LineEdit]) -> Result<String, Mismatch> {
    let whole = str::from_utf8(contents).map_err(|_| Mismatch::Encoding)?;
    let text = whole.strip_prefix(BOM).unwrap_or(whole);
    let mut new = String::from(&whole[..whole.len() - text.len()]);

    let mut edits = edits.iter().peekable();
    // The last line may lack one, and then has that of the line before it.
    let mut usual_ending = "\n";
    for (number, line) in (0..).zip(text.split_inclusive('\n')) {
        let content = line.strip_suffix('\n').unwrap_or(line);
        let content = content.strip_suffix('\r').unwrap_or(content);
        let ending = &line[content.len()..];
        if ending.ends_with('\n') {
            usual_ending = ending;
        }

        match edits.next_if(|edit| edit.line == number) {
            None => new += line,
            Some(edit) if edit.before == content => {
                new += &edit.after.replace('\n', usual_ending);
                new += ending;
            }
            Some(_) => return Err(Mismatch::Line(number)),
        }
    }

    match edits.next() {
        Some(beyond) => Err(Mismatch::Line(beyond.line)),
        None => Ok(new),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn edited(contents: &[u8], edits: &[(u64, &str, &str)]) -> Result<String, Mismatch> {
        let convert = |&(line, before, after): &(u64, &str, &str)| LineEdit {
            line,
            before: before.into(),
            after: after.into(),
        };
        edit(contents, &Vec::from_iter(edits.iter().map(convert)))
    }

    #[test]
    fn endings_and_the_byte_order_mark_stay() {
        let old = "\u{feff}a\nb\r\nc";
        let edits = [(0, "a", "1\n2"), (2, "c", "3\n4")];
        let new = edited(old.as_bytes(), &edits).unwrap();
        assert_eq!(new, "\u{feff}1\n2\nb\r\n3\r\n4");
    }

    #[test]
    fn another_text_or_encoding_is_refused() {
        assert_eq!(edited(b"a\nb\n", &[(1, "a", "")]), Err(Mismatch::Line(1)));
        assert_eq!(edited(b"a\n", &[(1, "", "b")]), Err(Mismatch::Line(1)));
        let latin = edited(b"a\n\xe9\n", &[(0, "a", "é")]);
        assert_eq!(latin, Err(Mismatch::Encoding));
    }
}
