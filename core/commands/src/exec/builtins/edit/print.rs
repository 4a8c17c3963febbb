//! Formats the output of Edit commands.

use alloc::format;
use alloc::string::String;
use alloc::vec;

use apex_replica::text::Span;

use crate::sam::{File, Outcome, Print, Source, WhereForm};

/// The most that one command prints, in bytes.
const LEN_MAX: usize = 1 << 20;

pub(super) struct Output {
    pub(super) text: String,
    /// Whether it quotes a private buffer.
    pub(super) is_private: bool,
    pub(super) is_truncated: bool,
}

pub(super) fn render(
    outcome: &Outcome,
    files: &[File],
    fetched: &[String],
    current: Option<usize>,
    is_private_file: impl Fn(usize) -> bool,
) -> Option<Output> {
    let (mut text, mut is_private) = (String::new(), false);
    for print in &outcome.prints {
        match print {
            Print::Text { file, at } => {
                is_private |= is_private_file(*file);
                text += &files[*file]
                    .text
                    .slice(at.clamped(at.q0 + LEN_MAX as u64 + 1));
            }
            Print::Where { file, at, form } => text += &place(&files[*file], *at, *form),
            Print::Source(index) => {
                is_private |= match &outcome.sources[*index] {
                    Source::Shell {
                        input: Some((file, _)),
                        ..
                    } => is_private_file(*file),
                    _ => current.is_some_and(&is_private_file),
                };
                text += &fetched[*index];
            }
            Print::Name(file) => text += &menu_line(&files[*file], current == Some(*file)),
        }
        if text.len() > LEN_MAX {
            break;
        }
    }
    let is_truncated = text.len() > LEN_MAX;
    if is_truncated {
        let kept = text[..text.floor_char_boundary(LEN_MAX)].trim_end_matches('\n');
        text = format!("{kept}\n(more than {LEN_MAX} bytes are not shown)\n");
    }
    (!text.is_empty()).then_some(Output {
        text,
        is_private,
        is_truncated,
    })
}

/// Returns a file's line in sam's menu.
fn menu_line(file: &File, is_current: bool) -> String {
    let modified = if file.is_modified { '\'' } else { ' ' };
    let current = if is_current { '.' } else { ' ' };
    format!("{modified}+{current} {}\n", file.name)
}

/// Returns where a span is, as acme writes it: `name:12,14`, `name:#5,#9` or `name:2+#1,3+#0`.
fn place(file: &File, at: Span, form: WhereForm) -> String {
    let text = &file.text;
    let mut last = at.q1;
    if form == WhereForm::Lines && !at.is_empty() && text.char_at(last - 1) == Some('\n') {
        last -= 1;
    }
    let point = |q: u64| match (form, text.line_of(q)) {
        (WhereForm::Positions, _) => format!("#{q}"),
        (WhereForm::Lines, line) => format!("{}", line + 1),
        (WhereForm::Columns, line) => format!("{}+#{}", line + 1, q - text.line_start(line)),
    };
    let mut ends = vec![point(at.q0), point(last)];
    ends.dedup();
    let colon = if file.name.is_empty() { "" } else { ":" };
    format!("{}{colon}{}\n", file.name, ends.join(","))
}

#[cfg(test)]
mod tests {
    use apex_replica::text::Text;

    use super::*;

    #[test]
    fn a_place_is_printed_as_an_address_of_itself() {
        let mut file = File {
            text: Text::from("one\ntwo\nthree\n"),
            dot: Span::at(0),
            name: "/a".into(),
            is_modified: false,
            is_warned: false,
        };
        for (at, lines, positions, columns) in [
            (Span::at(5), "/a:2", "/a:#5", "/a:2+#1"),
            (Span::new(4, 8), "/a:2", "/a:#4,#8", "/a:2+#0,3+#0"),
            (Span::new(1, 6), "/a:1,2", "/a:#1,#6", "/a:1+#1,2+#2"),
        ] {
            let said = |form| String::from(place(&file, at, form).trim_end());
            assert_eq!(said(WhereForm::Lines), lines);
            assert_eq!(said(WhereForm::Positions), positions);
            assert_eq!(said(WhereForm::Columns), columns);
            for (said, is_exact) in [(lines, false), (positions, true)] {
                let address = said.strip_prefix("/a:").unwrap();
                let found = apex_replica::sam::address::resolve(&file.text, address).unwrap();
                assert!(found.q0 <= at.q0 && at.q1 <= found.q1, "{said}");
                assert!(!is_exact || found == at, "{said}");
            }
        }
        file.name.clear();
        assert_eq!(place(&file, Span::at(0), WhereForm::Lines), "1\n");
    }
}
