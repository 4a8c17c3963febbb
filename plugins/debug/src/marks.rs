//! Draws breakpoints, the current line and the values of variables in files.

use std::collections::BTreeMap;
use std::mem::take;

use apex_sdk::drawing::Options;
use apex_sdk::positions::{self, LineColumn};
use apex_sdk::{BufferId, Layer, Result, Span, decorations, session};

use crate::breakpoints::{Breakpoint, Breakpoints};
use crate::console::{NOTE, PROBLEM};
use crate::run::Run;
use crate::sources::CODE_POINTS;
use crate::text::{brief, contents};
use crate::variables::Variables;

/// Both are above the signs of diagnostics and tests.
const BREAKPOINT_PRIORITY: i32 = 60;
const STOP_PRIORITY: i32 = 70;
pub const CURRENT: &str = "diff.delta";
/// How far above the current line values are shown.
const VALUE_LINE_COUNT: usize = 60;

/// Returns a breakpoint's sign, its style and its description.
pub fn appearance(point: &Breakpoint) -> (char, &'static str, String) {
    let mut notes = Vec::new();
    let mut sign = '◆';
    for (word, text, shape) in [("if", &point.condition, '◈'), ("log", &point.message, '≡')] {
        if !text.is_empty() {
            notes.push(format!("{word} {}", brief(text, 200)));
            sign = shape;
        }
    }
    notes.extend(point.rejection().cloned());
    match point.rejection() {
        Some(_) => ('◇', NOTE, notes.join("; ")),
        None => (sign, PROBLEM, notes.join("; ")),
    }
}

/// Returns whether any breakpoint has changed.
pub fn draw_breakpoints(breakpoints: &mut Breakpoints) -> Result<bool> {
    let mut has_changed = false;
    for file in breakpoints.files.values_mut() {
        has_changed |= file.needs_drawing;
        let (true, Some((buffer, mirror))) = (take(&mut file.needs_drawing), &file.buffer) else {
            continue;
        };
        let text = mirror.text();
        let mut layer = Layer::default();
        for point in &file.points {
            let start = text.line_to_char(point.line().min(text.len_lines() - 1));
            let (sign, style, note) = appearance(point);
            layer.sign((start..start).into(), style, sign);
            if !note.is_empty() {
                layer.end_of_line((start..start).into(), style, note);
            }
        }
        layer.draw(
            *buffer,
            mirror.version(),
            "breakpoints",
            options(BREAKPOINT_PRIORITY),
        )?;
    }
    Ok(has_changed)
}

/// The buffer that shows the current line.
#[derive(Default)]
pub struct StopMark(pub Option<BufferId>);

impl StopMark {
    pub fn draw(&mut self, run: Option<&Run>, variables: &Variables) -> Result {
        let old = self.0;
        self.0 = run.and_then(|it| draw_stop(it, variables));
        match old.filter(|it| self.0 != old && session::buffer(*it).is_ok()) {
            Some(old) => decorations::clear(old, "stop"),
            None => Ok(()),
        }
    }
}

/// Returns nothing if the program runs, or if its line is not in an open file.
fn draw_stop(run: &Run, variables: &Variables) -> Option<BufferId> {
    let stack = run.stack.as_ref()?;
    let place = run.place()?;
    let buffer = session::buffers()
        .into_iter()
        .find(|it| it.name == place.path)?;
    let start_of = |line: usize| {
        let at = LineColumn {
            line: line as u64,
            column: 0,
        };
        let q0 = positions::from_line_column(buffer.id, at, CODE_POINTS).ok()?;
        Some(Span { q0, q1: q0 })
    };
    let at = start_of(place.line)?;
    let mut layer = Layer::default();
    layer.sign(
        at,
        CURRENT,
        if stack.selected == Some(0) {
            '▶'
        } else {
            '▷'
        },
    );
    layer.rows(at, CURRENT);
    if let Some(exception) = run.exception() {
        layer.lines_below(at, PROBLEM, brief(exception, 400));
    }
    let first = place.line.saturating_sub(VALUE_LINE_COUNT);
    let lines = session::lines(buffer.id, first as u64, (place.line + 1 - first) as u64);
    let values = variables
        .locals()
        .map(|it| (it.name.as_str(), it.value.as_str()));
    let function = &stack.frame()?.name;
    for (index, text) in inline_values(&lines.unwrap_or_default(), function, values.collect()) {
        layer.end_of_line(start_of(first + index)?, "ui.virtual", brief(&text, 400));
    }
    layer
        .draw(buffer.id, buffer.version, "stop", options(STOP_PRIORITY))
        .ok()?;
    Some(buffer.id)
}

/// Puts each value beside its last mention, between the function's heading and the last line.
fn inline_values(
    lines: &[String],
    function: &str,
    mut values: BTreeMap<&str, &str>,
) -> Vec<(usize, String)> {
    let is_separator = |it: char| !it.is_alphanumeric() && it != '_';
    let mut notes = Vec::new();
    let mut outermost = usize::MAX;
    for (index, line) in lines.iter().enumerate().rev() {
        // A field is not the local variable of the same name.
        let code = line.replace("->", ".").replace("..", " ");
        let paths = code.split(|it| is_separator(it) && it != '.');
        let names = paths.filter_map(|it| it.split('.').next());
        let found = names
            .filter_map(|it| values.remove_entry(it))
            .filter(|it| !it.1.is_empty());
        let texts = found.map(|(name, value)| format!("{name} = {}", brief(contents(value), 50)));
        let texts = Vec::from_iter(texts);
        if !texts.is_empty() {
            notes.push((index, texts.join(", ")));
        }
        let depth = line.len() - line.trim_start().len();
        if depth < outermost && line[depth..].starts_with(char::is_alphabetic) {
            let mut names = function.split(is_separator).filter(|it| !it.is_empty());
            if outermost != usize::MAX && names.any(|it| line.contains(&format!(" {it}("))) {
                break;
            }
            outermost = depth;
        }
    }
    notes
}

fn options(priority: i32) -> Options {
    Options {
        within: None,
        ui: 0,
        priority,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_shown_once_and_only_inside_its_function() {
        let lines = ["c = 0", "def f(a, b):", "  x = f(a)", "  return x.b + ab"].map(String::from);
        let values = [("a", "1"), ("b", "2"), ("c", "3"), ("x", "[\n 4]")];
        let expected = [(3, "x = [ 4]"), (2, "a = 1"), (1, "b = 2")];
        assert_eq!(
            inline_values(&lines, "main.f", values.into()),
            expected.map(|(line, text)| (line, text.to_owned()))
        );
    }
}
