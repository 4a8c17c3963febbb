//! Turns the names of tools' windows, such as `/src/+TestOutput`, into words.

use apex_config::actions;
use apex_replica::ids::{ViewId, WindowId};
use apex_replica::model::buffer::{is_errors_name, is_recovered_name};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::protocol::projects::MAIN_SESSION;

use super::catalog::{STDIN_WINDOW, is_output_terminal, last_component, terminal_project};
use crate::view::file_row::shortened;

const OUTPUT: &str = "Output";
/// The most cells of the title that a program gives its terminal.
const PROGRAM_WIDTH_MAX: usize = 24;

/// Returns a window's title, unless its name is what the user knows it by. Panels with the same
/// title are a group.
pub(crate) fn title(state: &State, window: WindowId) -> Option<String> {
    if let Some(root) = terminal_project(state, window) {
        let is_earlier = |id: WindowId| id < window && terminal_project(state, id) == Some(root);
        return Some(
            match state.windows().filter(|(id, _)| is_earlier(*id)).count() {
                0 => "Terminal".into(),
                count => format!("Terminal {}", count + 1),
            },
        );
    }
    if is_output_terminal(state, window) {
        let term = state.term(state.buffer_of(ViewId::Body(window))?.term())?;
        return Some(match term.title.trim() {
            "" => "Program".into(),
            own => shortened(own, PROGRAM_WIDTH_MAX),
        });
    }
    let name = scratch_name(state, window)?;
    let owner = state
        .any_dock_of(ViewId::Body(transcript_of(state, window)))
        .map(|dock| dock.tool);
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    match actions::title(state.meta(), stem, owner) {
        Some(title) => Some(format!("{title} {}", &name[stem.len()..]).trim_end().into()),
        None => of_name(name),
    }
}

/// Returns a window's title apart from its group.
pub(crate) fn own_title(state: &State, window: WindowId) -> Option<String> {
    of_name(scratch_name(state, window)?)
}

/// Returns the transcript of a console's window, and any other window itself.
pub(super) fn transcript_of(state: &State, window: WindowId) -> WindowId {
    let console = state.console_windows(window);
    console.map_or(window, |[transcript, _]| transcript)
}

fn scratch_name(state: &State, window: WindowId) -> Option<&str> {
    let id = state.buffer_of(ViewId::Body(transcript_of(state, window)))?;
    let is_scratch = state.buffer(id)?.kind() == BufferKind::Scratch;
    (is_scratch && state.term(id.term()).is_none()).then(|| last_component(state.shown_name(id)))
}

/// Returns the words for the last part of a name. The user's own texts keep their names, because
/// messages refer to them.
pub(crate) fn of_name(name: &str) -> Option<String> {
    if is_recovered_name(name) || name.starts_with(STDIN_WINDOW) {
        return None;
    }
    if is_errors_name(name) {
        return Some(OUTPUT.into());
    }
    let mut marks = name.match_indices('+').map(|(at, _)| at);
    let start = marks.find(|at| *at == 0 || name[at + 1..].starts_with(char::is_uppercase))?;
    let (subject, rest) = name.split_at(start);
    // A file's name can follow, as in `+Source-main.rs`.
    let (kind, file) = rest.split_once('-').unwrap_or((rest, ""));
    let mut words = words_of(kind).to_lowercase();
    if subject.is_empty()
        && let Some(first) = words.get_mut(..1)
    {
        first.make_ascii_uppercase();
    }
    let parts = [subject, &words, file];
    let title = Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(" ");
    (!title.is_empty()).then_some(title)
}

/// Separates the words of a name such as `+TestOutput2` or `GitOpen`.
pub(crate) fn words_of(name: &str) -> String {
    let mut words = String::new();
    let mut previous = ' ';
    for c in name.chars().map(|c| if c == '+' { ' ' } else { c }) {
        if previous.is_lowercase() && (c.is_uppercase() || c.is_ascii_digit()) {
            words.push(' ');
        }
        words.push(c);
        previous = c;
    }
    words.trim().into()
}

/// Returns the name of a session's project, and of the session if that tells the user more.
pub(crate) fn session_title(session: &str, root: Option<&str>) -> String {
    match root.map(|root| last_component(root).trim_end_matches('/')) {
        Some(name) if session == MAIN_SESSION || session.starts_with(name) => name.into(),
        Some(name) => format!("{session}:{name}"),
        None => session.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_become_words() {
        for (name, title) in [
            ("+Errors", Some("Output")),
            ("+tree", Some("Tree")),
            ("+TestOutput", Some("Test output")),
            ("+Grep2", Some("Grep 2")),
            ("c++.md+History+Diff", Some("c++.md history diff")),
            ("+Source-Main.java", Some("Source Main.java")),
            ("+été", Some("été")),
            ("+Recovered", None),
            ("+Stdin2", None),
            ("a+b", None),
            ("+", None),
        ] {
            assert_eq!(of_name(name).as_deref(), title, "{name}");
        }
    }
}
