//! Chooses the theme from the session's setting and the terminal's background, and runs `Theme`.

use std::sync::Arc;

use apex_config::settings::THEME;
use apex_replica::ids::RequestId;
use apex_replica::model::records;

use crate::app::failure::{Result, fail};
use crate::app::settings::save;
use crate::app::workspace::Workspace;
use crate::theme::scheme::Scheme;
use crate::theme::{self, Files, Surroundings, ThemeError, rgb};

#[derive(Debug, Default)]
pub(crate) struct Themes {
    surroundings: Option<Surroundings>,
    /// The name that was last loaded, or `None` to load again.
    name: Option<String>,
    scheme: Option<Arc<Scheme>>,
    /// Whether the daemon has been sent the scheme's colours since this UI began to lead.
    is_reported: bool,
    preview: Option<Preview>,
    /// The name and the text of each theme of the session's packages.
    packaged: Vec<(String, String)>,
}

/// A theme that only this UI shows, in place of the session's.
#[derive(Debug)]
struct Preview {
    name: String,
    scheme: Result<Arc<Scheme>, ThemeError>,
    /// The request that makes it the session's theme. It stays until the reply, to avoid a flash.
    request: Option<RequestId>,
}

impl Themes {
    pub(crate) fn configure(&mut self, surroundings: Surroundings) {
        self.surroundings = Some(surroundings);
        self.name = None;
        self.preview = None;
    }

    pub(crate) fn set_packaged(&mut self, themes: Vec<(String, String)>) {
        if self.packaged != themes {
            self.packaged = themes;
            self.name = None;
        }
    }

    pub(crate) fn scheme(&self) -> Option<&Arc<Scheme>> {
        let preview = self.preview.as_ref().filter(|_| self.required().is_none());
        let previewed = preview.and_then(|preview| preview.scheme.as_ref().ok());
        previewed.or(self.scheme.as_ref())
    }

    /// Returns the name and description of each theme.
    pub(crate) fn list(&self) -> Vec<(String, String)> {
        self.files().themes()
    }

    /// Loads the theme if the setting has changed.
    pub(crate) fn update(&mut self, ws: &mut Workspace) {
        let Some(Surroundings { background, .. }) = self.surroundings else {
            return;
        };
        let name = self.required().unwrap_or(current(ws));
        if self.name.as_deref() != Some(name) {
            self.name = Some(name.into());
            let loaded = self.load(name).or_else(|error| {
                // A package may have it, which is known a moment after the daemon's start.
                if ws.session.setting(records::TOOLS_UNLISTED.key()).is_some() {
                    self.name = None;
                } else {
                    ws.error(&error);
                }
                self.load(default(ws))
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
                records::TERMINAL_PALETTE.key(),
                &scheme.report(background),
            );
        }
        self.is_reported = may_report;
    }

    /// Shows the theme that is selected in the picker, or else the session's.
    pub(crate) fn preview(&mut self, ws: &mut Workspace, selected: Option<&str>) {
        let Some(name) = selected else {
            let is_awaited = |request| ws.session.checked.contains(&request);
            self.preview
                .take_if(|preview| !preview.request.is_some_and(is_awaited));
            return;
        };
        if self.preview.as_ref().is_none_or(|old| old.name != name) {
            self.preview = Some(Preview {
                name: name.into(),
                scheme: self.load(name).map(Arc::new),
                request: None,
            });
        }
        if let Some(Err(error)) = self.preview.as_ref().map(|preview| &preview.scheme) {
            ws.error(error);
        }
    }

    /// Runs `Theme NAME`, which also reloads the theme's file.
    pub(crate) fn choose(&mut self, ws: &mut Workspace, name: &str) -> Result {
        let scheme = self.load(name).or_else(fail)?;
        ws.require_full_ui()?;
        ws.require_connection()?;
        ws.info(match (&scheme.warning, self.required()) {
            (Some(warning), _) => format!("skipped {warning}"),
            (None, Some(_)) => format!("theme {name} needs a terminal with 256 colours"),
            (None, None) => format!("the theme of this session is {name}"),
        });
        self.name.take_if(|current| current == name);
        self.preview = Some(Preview {
            name: name.into(),
            scheme: Ok(Arc::new(scheme)),
            request: store(ws, THEME, name),
        });
        Ok(())
    }

    /// Like [`Self::choose`], and also makes it the theme in the user's settings.
    pub(crate) fn keep(&mut self, ws: &mut Workspace, name: &str) -> Result {
        self.choose(ws, name)?;

        let is_as_chosen =
            self.required().is_none() && self.scheme().is_some_and(|own| own.warning.is_none());
        let confirmation = match is_as_chosen {
            true => format!("theme {name} is saved in your settings"),
            // The reason why it looks different matters more.
            false => ws.message.text.clone(),
        };
        save(
            ws,
            crate::app::settings::request(None, "theme", name),
            confirmation,
        );

        Ok(())
    }

    /// Returns the only theme that the terminal can show, if it has few colours.
    fn required(&self) -> Option<&'static str> {
        self.surroundings?.depth.required_theme()
    }

    fn files(&self) -> Files<'_> {
        let own = self.surroundings.map_or(Files::NONE, |known| known.files);
        own.with_packaged(&self.packaged)
    }

    fn load(&self, name: &str) -> Result<Scheme, ThemeError> {
        let background = self.surroundings.map(|known| known.background);
        theme::load(name, background.is_some_and(rgb::is_light), self.files())
    }
}

/// Returns the name of the session's theme.
pub(crate) fn current(ws: &Workspace) -> &str {
    ws.session.setting(THEME).unwrap_or(default(ws))
}

fn default(ws: &Workspace) -> &'static str {
    if ws.session.is_acme() { "acme" } else { "auto" }
}

/// Changes a setting, and returns the request unless it already has the value.
fn store(ws: &mut Workspace, key: &str, value: &str) -> Option<RequestId> {
    if ws.session.setting(key) == Some(value) {
        return None;
    }
    let op = records::Setting::new(key, Some(value.into())).into();
    let id = ws.session.change_meta(op);
    if key == THEME {
        ws.session.checked.insert(id);
    }
    Some(id)
}
