//! Choosing another project or session.

use apex_config::settings::PER_PROJECT;
use apex_replica::ids::RequestId;
use apex_replica::protocol::projects::{SessionQuery, SessionUsage};
use apex_replica::protocol::request::DaemonRequest;

use super::picker::{Completion, Picker, Unlisted};
use super::{Dialogs, Owner, options};
use crate::app::intent::Intent;
use crate::app::part::Reply;
use crate::app::workspace::Workspace;
use crate::app::{tools, windows};
use crate::shutdown::Switch;
use crate::view::floating::dialog::Shape;

impl Dialogs {
    /// Runs `Sessions`: switches to the named session, or lets the user pick one.
    pub(crate) fn show_sessions(&mut self, ws: &mut Workspace, name: &str) {
        let request = ws.session.ask(DaemonRequest::ListSessions);
        if !name.is_empty() {
            // The next keys are meant for that session, if it exists.
            ws.session.checked.insert(request);
            ws.session.awaited = Some(request);
        }

        let mut options = options("Projects (or type a folder's path)", name);
        options.directory = ws.project().unwrap_or("/").into();
        let mut picker = Picker::new(options, Shape::List, ws.now);
        if !ws.session.is_watcher {
            picker.unlisted = Unlisted::Project;
        }
        if !ws.session.is_watcher && !ws.session.is_acme() {
            picker.completion = Completion::Outside;
        }
        self.replace(ws, picker, Owner::Sessions(request, name.into()));
    }

    /// Asks for the session of a folder, unless the user keeps all projects in one.
    pub(crate) fn open_folder(&mut self, ws: &mut Workspace, folder: &str) -> Option<Intent> {
        let per_project = ws.state().meta().settings.get(PER_PROJECT);
        if per_project.is_some_and(|value| !tools::is_switched_on(value)) {
            return windows::enter_folder(ws, folder);
        }

        let asked = ws
            .session
            .ask_typed(DaemonRequest::choose_session(SessionQuery {
                path: None,
                directory: folder.into(),
                usage: SessionUsage::OpenFolder,
            }));
        // The next keys are meant for that session.
        ws.session.checked.insert(asked.id);
        ws.session.awaited = Some(asked.id);
        self.opening_folder = Some((asked, folder.into()));
        None
    }

    /// Goes to the session of a folder, if this is the answer about it.
    pub(crate) fn on_chosen(
        &mut self,
        ws: &mut Workspace,
        id: RequestId,
        answer: &Reply,
    ) -> Option<Intent> {
        let (asked, folder) = self.opening_folder.take_if(|(asked, _)| asked.id == id)?;
        let chosen = asked.codec.decode(answer.as_ref().ok()?).ok()?;
        if chosen.label == ws.state().meta().label {
            return windows::enter_folder(ws, &folder);
        }
        self.switch_to(ws, &chosen.label);
        None
    }

    pub(super) fn switch_to(&mut self, ws: &mut Workspace, name: &str) {
        if name != ws.state().meta().label {
            self.switch = Some(Switch {
                label: name.into(),
                origin: ws.state().meta().label.clone(),
                keys: Vec::new(),
            });
            ws.leave("");
        }
    }
}
