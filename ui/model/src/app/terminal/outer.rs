//! The state of the terminal in which the UI itself runs: its title, its mouse mode and the
//! reading of its keys.

use apex_config::settings::truth;
use apex_replica::ids::ViewId;

use super::{attention, mouse};
use crate::app::events::Effect;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;

/// The most characters of a name in the title.
const NAME_COUNT_MAX: usize = 80;

/// The state that was last sent to the front end.
#[derive(Debug, Default)]
pub(crate) struct Outer {
    title: Option<String>,
    tracks_motion: bool,
    expects_escapes: Option<bool>,
}

impl Outer {
    /// Returns the effects that bring the front end up to date.
    pub(crate) fn update(&mut self, ws: &Workspace) -> Vec<Effect> {
        let mut effects = Vec::new();
        if !ws.session.is_attached() {
            return effects;
        }
        let title = title(ws);
        // With the standard preset, a tag shows its commands under the pointer.
        let tracks_motion = !ws.session.is_acme() || mouse::wants_motion(ws);
        if title != self.title {
            effects.push(Effect::Title(title.clone()));
        }
        if tracks_motion != self.tracks_motion {
            effects.push(Effect::TrackMotion(tracks_motion));
        }
        let expects_escapes = Some(ws.has_vim_keys());
        if expects_escapes != self.expects_escapes {
            effects.extend(expects_escapes.map(Effect::ExpectEscapes));
        }
        *self = Self {
            expects_escapes,
            title,
            tracks_motion,
        };
        effects
    }
}

/// Returns `WINDOW - PROJECT [SESSION on SERVER]`, after the first mark that a terminal has.
fn title(ws: &Workspace) -> Option<String> {
    if ws.session.setting("title").and_then(truth) == Some(false) {
        return None;
    }
    let state = ws.state();
    let mark = attention::marks(ws).next();
    let window = ws.window_for(ws.command_view()).and_then(|window| {
        let name = || Some(last_component(ws.buffer(ViewId::Body(window))?.name()).to_owned());
        attention::title(ws, window).or_else(name)
    });
    let project = ws
        .project()
        .map(|root| last_component(root).trim_end_matches('/'));
    let names = [window.as_deref(), project].into_iter().flatten();
    let names: Vec<String> = names.filter(|name| !name.is_empty()).map(clean).collect();
    let mark = mark.map(|(_, mark)| format!("{mark} ")).unwrap_or_default();
    let mut session = clean(&state.meta().label);
    if let Some(server) = &ws.server {
        session = format!("{session} on {}", clean(server));
    }
    let title = format!("{mark}{} [{session}]", names.join(" - "));
    Some(title.trim_start().into())
}

/// Removes the characters that could end the escape sequence around a title.
fn clean(name: &str) -> String {
    name.chars()
        .filter(|c| !c.is_control())
        .take(NAME_COUNT_MAX)
        .collect()
}
