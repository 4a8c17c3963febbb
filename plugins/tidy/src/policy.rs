//! Decides which files must be left alone because their whitespace is data.

use std::collections::BTreeMap;

use crate::rules::Rules;

/// Extensions of formats in which trailing whitespace or the exact length matters.
const DATA_EXTENSIONS: &str = "tsv tab csv psv dat bed sam vcf gff gtf fwf \
    diff patch debdiff rej eml mbox ics ldif properties snap golden expected stdout stderr \
    pdf ps eps rtf pbm pgm ppm bin uu uue ws mk mak";
/// In makefiles, trailing whitespace is part of a variable's value.
const DATA_NAMES: [&str; 4] = ["makefile", "gnumakefile", "makefile.am", ".signature"];
/// First bytes of binary formats that may consist of printable characters.
const SIGNATURES: [&str; 4] = ["%PDF-", "%!PS", "!<arch>\n", "{\\rtf"];

/// Narrows the user's rules by the file's name, encoding and EditorConfig properties.
#[must_use]
pub fn restrict(rules: Rules, path: &str, settings: &BTreeMap<String, String>) -> Rules {
    let is_utf16 = settings
        .get("encoding")
        .is_some_and(|name| name.starts_with("UTF-16"));
    let target = settings.get("project.file").map_or(path, String::as_str);
    let is_exempt = is_utf16 || is_data_name(path) || is_data_name(target);
    // `unset` counts as off: projects use it to exempt vendored files.
    let allows = |key| !is_exempt && settings.get(key).is_none_or(|value| value == "true");
    Rules {
        strip_blanks: rules.strip_blanks && allows("editorconfig.trim_trailing_whitespace"),
        end_last_line: rules.end_last_line && allows("editorconfig.insert_final_newline"),
        ..rules
    }
}

/// Returns the line ending for a file that has none yet.
#[must_use]
pub fn first_line_ending(settings: &BTreeMap<String, String>) -> &'static str {
    let ending = settings
        .get("eol")
        .or(settings.get("editorconfig.end_of_line"));
    match ending.map(String::as_str) {
        Some("crlf") => "\r\n",
        Some("cr") => "\r",
        _ => "\n",
    }
}

fn is_data_name(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    let extension = name.rsplit_once('.').map(|(_, extension)| extension);
    DATA_NAMES.contains(&name.as_str())
        || DATA_EXTENSIONS
            .split(' ')
            .any(|known| Some(known) == extension)
}

/// Recognizes binary files, patches and tab-separated tables by their contents.
#[derive(Debug)]
pub struct Sniffer {
    is_first: bool,
    is_data: bool,
    /// How many more control characters the file may have and still be text.
    controls_left: usize,
}

impl Sniffer {
    /// Starts on a file. One stray control character does not make a `.txt` file binary.
    #[must_use]
    pub fn new(path: &str) -> Self {
        Self {
            is_first: true,
            is_data: false,
            controls_left: usize::from(path.ends_with(".txt")),
        }
    }

    /// Examines the next piece of the file. Formats are recognized from the first piece.
    pub fn feed(&mut self, piece: &str) {
        if std::mem::take(&mut self.is_first) {
            self.is_data = SIGNATURES.iter().any(|start| piece.starts_with(start))
                || is_patch(piece)
                || is_table(piece);
        }
        // Bell, backspace, form feed and escape occur in logs and source code.
        let count = piece
            .bytes()
            .filter(|byte| matches!(byte, 0..=6 | 14..=26 | 28..=31))
            .count();
        self.is_data |= count > self.controls_left;
        self.controls_left = self.controls_left.saturating_sub(count);
    }

    /// Returns whether the file must be left alone.
    #[must_use]
    pub fn is_data(&self) -> bool {
        self.is_data
    }
}

fn is_patch(text: &str) -> bool {
    text.lines()
        .any(|line| line.starts_with("@@ -") && line.contains(" @@"))
}

/// Returns whether the text starts with rows that all have the same number of tab-separated cells.
fn is_table(text: &str) -> bool {
    let rows = || {
        text.lines()
            .filter(|row| !row.is_empty() && !row.starts_with('#'))
            .take(20)
    };
    let mut tabs = rows().map(|row| row.matches('\t').count());
    let first = tabs.next();
    rows().count() > 1
        && rows().any(|row| row.trim().contains('\t'))
        && tabs.all(|count| Some(count) == first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_is_recognized_in_any_piece_and_text_is_not() {
        for (path, pieces, expected) in [
            ("a", &["text \n", "\0"][..], true),
            ("a.txt", &["h\0", "i\0"], true),
            ("a.txt", &["id\tnote\r\n1\t\r\n"], true),
            ("a", &["%PDF-1.4\n0000000000 65535 f \n"], true),
            ("a", &["--- a\n+++ b\n@@ -1 +1 @@\n \n"], true),
            ("a.txt", &["stray \0 \n"], false),
            ("a.log", &["\x1b[1mbold \n\x0c"], false),
            ("a.c", &["int\tx;\t\n\ty = 1;\n"], false),
            ("a.c", &["x;\t\ny;\t\n"], false),
        ] {
            let mut sniffer = Sniffer::new(path);
            pieces.iter().for_each(|piece| sniffer.feed(piece));
            assert_eq!(sniffer.is_data(), expected, "{pieces:?}");
        }
    }
}
