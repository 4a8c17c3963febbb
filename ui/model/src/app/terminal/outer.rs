//! The state of the terminal in which the UI itself runs: its title and its mouse mode.

use apex_core::ids::ViewId;
use apex_core::model::records::USER_DIRECTORY;

use super::{attention, mouse};
use crate::app::events::Effect;
use crate::app::workspace::Workspace;

/// The most characters of a name in the title.
const NAME_COUNT_MAX: usize = 80;

/// What the front end was last told.
#[derive(Debug, Default)]
pub(crate) struct Outer {
    title: Option<String>,
    tracks_motion: bool,
}

impl Outer {
    /// Returns the effects that bring the front end up to date.
    pub(crate) fn update(&mut self, ws: &Workspace) -> Vec<Effect> {
        let mut effects = Vec::new();
        if !ws.session.is_attached() {
            return effects;
        }
        let (title, tracks_motion) = (title(ws), mouse::wants_motion(ws));
        if title != self.title {
            effects.push(Effect::Title(title.clone()));
        }
        if tracks_motion != self.tracks_motion {
            effects.push(Effect::TrackMotion(tracks_motion));
        }
        *self = Self {
            title,
            tracks_motion,
        };
        effects
    }
}

/// Returns `WINDOW - DIRECTORY [SESSION]`, after the mark of the first terminal that has one.
fn title(ws: &Workspace) -> Option<String> {
    if ws.session.setting("title") == Some("off") {
        return None;
    }
    let state = ws.state();
    let mut terminals = state
        .terms()
        .flat_map(|(id, _)| state.windows_of(id.text()));
    let mark = terminals.find_map(|window| attention::mark(ws, window));
    let window = ws.window_for(ws.command_view()).and_then(|window| {
        let name = || Some(file_name(ws.text(ViewId::Body(window))?.1.name()).to_owned());
        attention::title(ws, window).or_else(name)
    });
    let top = state.buffer_of(ViewId::Top).and_then(|id| state.buffer(id));
    let directory = top.and_then(|top| USER_DIRECTORY.get(top)).map(file_name);
    let names = [window.as_deref(), directory].into_iter().flatten();
    let names: Vec<String> = names.filter(|name| !name.is_empty()).map(clean).collect();
    let mark = mark.map(|mark| format!("{mark} ")).unwrap_or_default();
    let title = format!(
        "{mark}{} [{}]",
        names.join(" - "),
        clean(&state.meta().label)
    );
    Some(title.trim_start().into())
}

fn file_name(path: &str) -> &str {
    path.trim_end_matches('/')
        .rsplit('/')
        .next()
        .unwrap_or_default()
}

/// Removes the characters that could end the escape sequence around a title.
fn clean(name: &str) -> String {
    name.chars()
        .filter(|c| !c.is_control())
        .take(NAME_COUNT_MAX)
        .collect()
}
