//! Measures automatic indentation: `retype [-v] FILE...`.
//!
//! Each line that is not blank is removed from its file, and typed again without its indentation
//! from the end of the text before it. The result is the share of lines that come out the same, for
//! each extension. `-v` also prints the lines that differ.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::Write as _;

use apex_core::editing::{Context, typing};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{ApplyLimits, BufferKind, BufferOp};
use apex_core::model::state::State;
use apex_core::selection::{Selection, Selections};
use apex_core::text::Span;
use apex_core::text::edit::Splice;

type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result {
    let (flags, paths): (Vec<_>, Vec<_>) = std::env::args().skip(1).partition(|it| it == "-v");
    let (mut out, mut totals) = (std::io::stdout(), BTreeMap::<_, [u32; 2]>::new());
    for path in &paths {
        let buffer = open(path)?;
        let [same, all] = totals.entry(path.rsplit('.').next()).or_default();
        let (text, mut previous_end) = (buffer.text(), None);
        for number in 0..text.line_count() {
            let span = text.line_content(text.line_start(number));
            let line = text.slice(span);
            if line.trim().is_empty() {
                continue;
            }
            let Some(from) = previous_end.replace(span.q1) else {
                continue;
            };
            let typed = retype(buffer.clone(), Span::new(from, span.q1))?;
            *all += 1;
            *same += u32::from(typed == line);
            if typed != line && !flags.is_empty() {
                writeln!(out, "{path}:{}:\n-{line}\n+{typed}", number + 1)?;
            }
        }
    }
    for (extension, [same, all]) in totals {
        let (extension, share) = (extension.unwrap_or(""), f64::from(same) / f64::from(all));
        writeln!(out, "{extension}: {:.1}% of {all} lines", share * 100.0)?;
    }
    Ok(())
}

fn open(path: &str) -> Result<Buffer> {
    let text = std::fs::read_to_string(path).map_err(|why| format!("cannot read {path}: {why}"))?;
    let mut buffer = Buffer::new(BufferKind::File, path.into());
    edit(&mut buffer, vec![Splice::new(Span::at(0), text)])?;
    // The keys already have the closing brackets and the signs of comments.
    for key in ["pairs", "continue"] {
        let (key, value) = (key.into(), Some("off".into()));
        let op = BufferOp::Setting { key, value };
        buffer.apply(&op, None, &ApplyLimits::default())?;
    }
    Ok(buffer)
}

/// Types a span that starts with line breaks again, and returns the last line.
fn retype(mut buffer: Buffer, span: Span) -> Result<String> {
    let old = buffer.text().slice(span);
    let keys: Vec<_> = old.lines().map(str::trim_start).collect();
    edit(&mut buffer, vec![Splice::new(span, "")])?;
    let (state, cursor) = (State::new(), Selections::from(Selection::cursor(span.q0)));
    let plan = typing::type_text(&Context::new(&state, &buffer, &cursor), &keys.join("\n"));
    edit(&mut buffer, plan.splices)?;
    let text = buffer.text();
    Ok(text.slice(text.line_content(plan.selections.primary().head)))
}

fn edit(buffer: &mut Buffer, splices: Vec<Splice>) -> Result {
    let op = BufferOp::Edit {
        splices: splices.into(),
        group: None,
        dot: None,
    };
    buffer.apply(&op, None, &ApplyLimits::default())?;
    Ok(())
}
