//! Chooses the theme from the session's setting and the terminal's background, and runs `Theme`.

use std::sync::Arc;

use apex_core::model::entry::MetaOp;
use apex_core::model::records;
use apex_core::protocol::v2::ClientMessage;

use super::workspace::Workspace;
use crate::theme::file::{self, ThemeError};
use crate::theme::scheme::Scheme;
use crate::theme::{Surroundings, Theme, rgb};

const SETTING: &str = "theme";

#[derive(Debug, Default)]
pub(crate) struct Themes {
    surroundings: Option<Surroundings>,
    /// The name that was last loaded, or `None` to load again.
    name: Option<String>,
    scheme: Option<Arc<Scheme>>,
    /// Whether the daemon has been sent the scheme's colours since this UI began to lead.
    is_reported: bool,
}

impl Themes {
    pub(crate) fn configure(&mut self, surroundings: Surroundings) {
        self.surroundings = Some(surroundings);
        self.name = None;
    }

    pub(crate) const fn scheme(&self) -> Option<&Arc<Scheme>> {
        self.scheme.as_ref()
    }

    /// Loads the theme if the setting has changed.
    pub(super) fn update(&mut self, ws: &mut Workspace) {
        let Some(Surroundings {
            depth, background, ..
        }) = self.surroundings
        else {
            return;
        };
        let default = if ws.session.is_acme() { "acme" } else { "auto" };
        let name = depth
            .required_theme()
            .or(ws.session.setting(SETTING))
            .unwrap_or(default);
        if self.name.as_deref() != Some(name) {
            self.name = Some(name.into());
            let loaded = self.load(name).or_else(|error| {
                ws.error(&error);
                self.load(default)
            });
            self.scheme = loaded.ok().map(Arc::new);
            self.is_reported = false;
        }
        let may_report = ws.session.is_leading() && !ws.session.is_offline();
        if let Some(scheme) = self
            .scheme
            .as_ref()
            .filter(|_| may_report && !self.is_reported)
        {
            store(
                ws,
                records::TERMINAL_COLOURS.key(),
                &scheme.report(background),
            );
        }
        self.is_reported = may_report;
    }

    /// Runs `Theme`, which also reloads the theme's file.
    pub(super) fn choose(&mut self, ws: &mut Workspace, name: &str) {
        if let Err(error) = self.load(name) {
            ws.error(&error);
        } else if ws.require_lead() && ws.require_connection() {
            self.name.take_if(|current| current == name);
            store(ws, SETTING, name);
        }
    }

    fn load(&self, name: &str) -> Result<Scheme, ThemeError> {
        match self.surroundings {
            Some(known) => file::load(name, rgb::is_light(known.background), known.read),
            None => file::load(name, false, |_| Ok(None)),
        }
    }
}

/// Returns the session's theme for a front end that knows only [`Theme`].
pub(super) fn built_in(ws: &Workspace) -> Theme {
    ws.session
        .setting(SETTING)
        .and_then(Theme::named)
        .unwrap_or_default()
}

fn store(ws: &mut Workspace, key: &str, value: &str) {
    if ws.session.setting(key) != Some(value) {
        let op = MetaOp::Setting {
            key: key.into(),
            value: Some(value.into()),
        };
        let id = ws
            .session
            .request(|request| ClientMessage::MetaRequest { request, op });
        if key == SETTING {
            ws.session.checked.insert(id);
        }
    }
}
