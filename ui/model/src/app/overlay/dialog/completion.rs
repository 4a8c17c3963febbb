//! Completes a path in a prompt or a picker, as the command line would after `New`.

use apex_commands::exec::path::join;
use apex_replica::ids::Millis;
use apex_replica::text::name;

use super::picker::Picker;
use crate::app::editor::complete::common_prefix;
use crate::app::intent::Intent;
use crate::app::workspace::geometry::catalog::last_component;

pub(super) fn request(picker: &Picker) -> Intent {
    let path = base(picker) + picker.field.before_cursor();
    Intent::Complete(match path.as_str() {
        "" => "New ".into(),
        path => format!("New {}", name::quote(path)),
    })
}

/// Extends the path as far as the candidates agree, and lists them if they do not.
pub(super) fn apply(picker: &mut Picker, asked: &str, candidates: &[String], now: Millis) {
    let base = base(picker);
    let typed = picker.field.before_cursor();
    if asked.strip_prefix(&base) != Some(typed) {
        return;
    }

    let paths = candidates
        .iter()
        .filter_map(|path| path.strip_prefix(&base));
    let paths = Vec::from_iter(paths);
    picker.field.replace(0..typed.len(), common_prefix(&paths));
    picker.follow_field(now);

    let mut choices = Vec::new();
    if paths.len() > 1 {
        choices.extend(paths.iter().map(|path| last_component(path)));
    }
    picker.candidates = choices.join(" ");
}

/// Returns what goes before the typed path. A picker's paths start in its own directory, but a
/// command line's start in that of the window.
fn base(picker: &Picker) -> String {
    let directory = &picker.options.directory;
    if directory.is_empty() || picker.field.before_cursor().starts_with(['/', '~']) {
        return String::new();
    }
    join(directory, "")
}
