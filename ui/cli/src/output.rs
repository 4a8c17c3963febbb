//! The one writer of standard output, and the one of standard error.

use std::fmt;
use std::io::{self, BufWriter, IsTerminal as _, Stdout, Write};

use apex_replica::text::{encode, escaped_byte};
use serde::Serialize;

use crate::error::CliError;

/// Standard output, buffered; whoever shows something as it comes flushes.
#[derive(Debug)]
pub struct Output<W: Write = Stdout> {
    writer: BufWriter<W>,
    /// Text for a terminal is escaped; text for a script is not.
    is_terminal: bool,
}

impl Output {
    /// Returns standard output.
    #[must_use]
    pub fn stdout() -> Self {
        Self {
            is_terminal: io::stdout().is_terminal(),
            ..Self::new(io::stdout())
        }
    }
}

impl<W: Write> Output<W> {
    /// Returns an output into `writer`.
    pub fn new(writer: W) -> Self {
        Self {
            writer: BufWriter::new(writer),
            is_terminal: false,
        }
    }

    /// Writes a line.
    ///
    /// # Errors
    /// [`CliError::Output`].
    pub fn line(&mut self, text: impl fmt::Display) -> Result<(), CliError> {
        self.text(&format!("{text}\n"))
    }

    /// Writes text that brings its own line ends.
    ///
    /// # Errors
    /// [`CliError::Output`].
    pub fn text(&mut self, text: &str) -> Result<(), CliError> {
        if self.is_terminal {
            return self.bytes(printable(text).as_bytes());
        }
        self.bytes(text.as_bytes())
    }

    /// Like [`Self::text`], but a script gets the original bytes of invalid UTF-8.
    pub(super) fn buffer_text(&mut self, text: &str) -> Result<(), CliError> {
        if self.is_terminal {
            return self.text(text);
        }
        self.bytes(&encode(text))
    }

    /// Returns text for use within one line. For a terminal, its newlines are escaped.
    pub(super) fn field(&self, text: &str) -> String {
        if self.is_terminal {
            return text.replace('\n', "\\x0a");
        }
        text.into()
    }

    /// Writes bytes as they are.
    ///
    /// # Errors
    /// [`CliError::Output`].
    pub fn bytes(&mut self, bytes: &[u8]) -> Result<(), CliError> {
        self.writer.write_all(bytes).map_err(CliError::Output)
    }

    /// Writes a value as indented JSON.
    ///
    /// # Errors
    /// [`CliError::Output`].
    pub fn json(&mut self, value: &impl Serialize) -> Result<(), CliError> {
        self.json_text(&serde_json::to_string_pretty(value).map_err(output_error)?)
    }

    /// Writes a value as one line of JSON.
    ///
    /// # Errors
    /// [`CliError::Output`].
    pub(crate) fn json_line(&mut self, value: &impl Serialize) -> Result<(), CliError> {
        self.json_text(&serde_json::to_string(value).map_err(output_error)?)
    }

    /// JSON allows DEL, C1 and bidi controls unescaped, but a terminal may act on them.
    fn json_text(&mut self, json: &str) -> Result<(), CliError> {
        let escaped = escape(json, |c| {
            (self.is_terminal && c > ' ' && (c.is_control() || is_bidi_control(c)))
                .then(|| format!("\\u{:04x}", u32::from(c)))
        });
        writeln!(self.writer, "{escaped}").map_err(CliError::Output)
    }

    /// Hands everything written to the system.
    ///
    /// # Errors
    /// [`CliError::Output`].
    pub fn flush(&mut self) -> Result<(), CliError> {
        self.writer.flush().map_err(CliError::Output)
    }
}

fn output_error(error: serde_json::Error) -> CliError {
    CliError::Output(error.into())
}

/// Writes to standard error. Where that fails there is nobody left to tell.
pub fn complain(words: &str) {
    io::stderr()
        .lock()
        .write_all(printable(words).as_bytes())
        .ok();
}

/// Returns whether a user is there to answer a question.
pub(crate) fn can_ask() -> bool {
    io::stdin().is_terminal() && io::stderr().is_terminal()
}

/// Asks a question, and returns whether the answer is yes. Returns `None` without a terminal.
pub(crate) fn confirm(question: &str) -> Result<Option<bool>, CliError> {
    if !can_ask() {
        return Ok(None);
    }
    complain(&format!("{question} [y/N] "));
    let mut reply = String::new();
    io::stdin()
        .read_line(&mut reply)
        .map_err(CliError::System)?;
    Ok(Some(matches!(reply.trim(), "y" | "Y" | "yes")))
}

/// Writes control characters other than newline and tab, and bytes that are not UTF-8, as `\xNN`.
/// Bidi controls become `\uNNNN`.
pub(super) fn printable(text: &str) -> String {
    escape(text, |c| {
        if is_bidi_control(c) {
            return Some(format!("\\u{:04x}", u32::from(c)));
        }
        let control = u8::try_from(c)
            .ok()
            .filter(|_| c.is_control() && !"\n\t".contains(c));
        control
            .or(escaped_byte(c))
            .map(|byte| format!("\\x{byte:02x}"))
    })
}

/// Returns whether a character has Unicode's `Bidi_Control` property: it can reorder a line.
const fn is_bidi_control(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}')
        || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

fn escape(text: &str, replacement: impl Fn(char) -> Option<String>) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match replacement(c) {
            Some(replacement) => escaped.push_str(&replacement),
            None => escaped.push(c),
        }
    }
    escaped
}

/// Returns rows as lines of aligned columns, two blanks apart; the last column is as it is. Control
/// characters, which a name may have, are shown as a sign and not sent to the terminal.
#[must_use]
pub fn table<const N: usize>(rows: &[[String; N]]) -> String {
    let rows: Vec<[String; N]> = rows
        .iter()
        .map(|row| {
            row.each_ref()
                .map(|cell| cell.replace(char::is_control, "\u{FFFD}"))
        })
        .collect();
    let width = |column: usize| {
        rows.iter()
            .map(|row| row[column].chars().count())
            .max()
            .unwrap_or_default()
    };
    let widths: [usize; N] = std::array::from_fn(width);
    let mut text = String::new();
    for row in &rows {
        let mut line = String::new();
        for (cell, width) in row.iter().zip(widths) {
            line.push_str(&format!("{cell:width$}  "));
        }
        text.push_str(line.trim_end());
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_terminal_gets_escaped_text() {
        for (is_terminal, expected) in [
            (true, "a\\x1b\\x9b\n\"\\u009b\"\n"),
            (false, "a\x1b\u{9b}\n\"\u{9b}\"\n"),
        ] {
            let mut output = Output {
                is_terminal,
                ..Output::new(Vec::new())
            };
            output.line("a\x1b\u{9b}").unwrap();
            output.json_line(&"\u{9b}").unwrap();
            assert_eq!(output.writer.buffer(), expected.as_bytes());
        }
    }

    #[test]
    fn columns_line_up_and_lines_end_without_blanks() {
        let rows = [["a", "bcd", ""], ["äöü", "b", "x"]].map(|row| row.map(String::from));
        assert_eq!(table(&rows), "a    bcd\näöü  b    x\n");
        assert_eq!(table::<2>(&[]), "");
        let odd = [["a\x1b[2J\nb", "c"].map(String::from)];
        assert_eq!(table(&odd), "a\u{FFFD}[2J\u{FFFD}b  c\n");
    }

    #[test]
    fn a_full_disk_is_an_error_at_the_latest_when_flushing() {
        struct Full;
        impl Write for Full {
            fn write(&mut self, _: &[u8]) -> io::Result<usize> {
                Err(io::ErrorKind::StorageFull.into())
            }
            fn flush(&mut self) -> io::Result<()> {
                Ok(())
            }
        }
        let mut output = Output::new(Full);
        output.line("kept for a while").unwrap();
        assert!(matches!(output.flush(), Err(CliError::Output(_))));
    }
}
