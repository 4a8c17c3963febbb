//! Start-up: lists the working directory or opens the files on the command line,
//! and recovers what earlier UIs left behind. Input is held back until its target is on the screen.

use apex_commands::exec::Invocation;
use apex_replica::ids::{
    AttachmentId, BufferId, Millis, RequestId, SERVER, Shard, ViewId, WindowId,
};
use apex_replica::limits::TRANSFER_MS;
use apex_replica::model::entry::{AttachmentKind, BufferKind};
use apex_replica::protocol::Answer;
use apex_replica::protocol::comparison::command_for;
use apex_replica::protocol::request::{DaemonRequest, FileRequest};
use apex_replica::protocol::shell::Project;
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::replica::private::is_private_name;
use apex_replica::replica::windows::{self, Placement};

use super::inheritance::Inheritance;
use crate::app::events::Opening;
use crate::app::input::gate::Gate;
use crate::app::intent::Intent;
use crate::app::part::{Part, Reply};
use crate::app::target::Target;
use crate::app::tools::questions::is_library;
use crate::app::windows::{home, uncover};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;
use crate::app::workspace::kind::WindowKind;
use crate::app::workspace::session::Asked;
use crate::view::is_guide;

/// How long input is held back while start-up makes no progress.
const STALL_MS: u64 = 6 * TRANSFER_MS;

#[derive(Debug, Default)]
pub(crate) struct Startup {
    pub(crate) opening: Opening,
    /// The focus that an excerpt has shown. The user may already be typing there.
    pub(crate) shown_focus: Option<ViewId>,
    /// The working directory, until it is recorded in the session.
    directory: Option<String>,
    /// The request for the working directory's project, and that directory.
    project: Option<(Asked<Project>, String)>,
    home: Option<Home>,
    /// The session's only window, if it is a listing that the first file replaces.
    unwanted: Option<WindowId>,
    /// The files on the command line.
    paths: Vec<String>,
    /// The roots on the command line that become folders of the project, and are not shown.
    folders: Vec<String>,
    opened_count: usize,
    /// The file that gets the focus, if there are several. They can arrive in any order.
    focused_path: Option<String>,
    /// The number of files that have been shown or have failed.
    ended_count: usize,
    /// The views of the files that have been shown.
    shown: Vec<ViewId>,
    error: Option<String>,
    deadline: Option<Millis>,
    is_finished: bool,
    pub(crate) inheritance: Inheritance,
}

/// The listing of the working directory, which replaces a new session's only window.
#[derive(Clone, Copy, Debug)]
struct Home {
    request: RequestId,
    replaces: Option<WindowId>,
    buffer: Option<BufferId>,
}

impl Startup {
    pub(crate) fn new(mut opening: Opening) -> Self {
        let directory = opening.directory.clone();
        if opening.skips_listing {
            opening.directory = None;
        }
        Self {
            directory,
            opening,
            ..Self::default()
        }
    }

    pub(crate) const fn is_finished(&self) -> bool {
        self.is_finished
    }

    /// Returns whether keys are meant for a file on the command line that has yet to be shown.
    pub(crate) const fn awaits_file(&self) -> bool {
        let has_unopened = !self.opening.files.is_empty() || self.opening.comparison.is_some();
        let is_opening = self.ended_count < self.opened_count;
        !self.is_finished && self.shown.is_empty() && (has_unopened || is_opening)
    }

    /// Returns the listing that will become the first screen once start-up has finished.
    pub(crate) fn coming_first_screen(&self, ws: &Workspace) -> Option<WindowId> {
        let (window, name) = only_listing(ws)?;
        let is_other_file = |path: &String| {
            path.trim_end_matches('/') != name && !self.opening.further_roots.contains_key(path)
        };
        let has_other_file = self.paths.iter().any(is_other_file);
        (ws.has_panes() && !has_other_file).then_some(window)
    }

    /// Stops waiting for the files.
    pub(crate) const fn abandon(&mut self) {
        self.is_finished = true;
    }

    /// Returns what the held input is meant for, if the command line has named it.
    pub(crate) fn target(&self, ws: &Workspace) -> Option<Target> {
        let mut paths = self.paths.iter();
        let is_private = paths.clone().any(|path| is_private_name(ws.state(), path));
        let path = if ws.has_vim_keys() {
            paths.next()
        } else {
            paths.last()
        };
        Some(Target::file(path?, is_private || self.opening.is_private))
    }

    /// Returns whether its next step needs the lead. The commands that open its files ask for that
    /// themselves, and other UIs must be able to keep it while those files load.
    pub(crate) const fn needs_lead(&self) -> bool {
        !self.is_finished && self.ended_count >= self.opened_count
    }

    /// Takes the next step. Returns the files to open once their time has come.
    pub(crate) fn advance(&mut self, ws: &mut Workspace) -> Vec<Invocation> {
        self.inheritance.settle(ws);
        if self.paths.is_empty() {
            self.paths
                .extend(self.opening.files.iter().map(|file| file.path.clone()));
        }
        if ws.session.awaits_lead() {
            return Vec::new();
        }
        if !ws.session.is_leading() || ws.session.is_offline() {
            self.home = None;
            return Vec::new();
        }
        if let Some(path) = self.directory.take_if(|_| ws.leads_text(ViewId::Top)) {
            self.record_directory(ws, path);
        }
        if self.awaits_project(ws) && !self.opening.further_roots.is_empty() {
            return Vec::new();
        }
        // The project may have panes to show instead of a listing.
        let can_choose = !self.awaits_project(ws) || !self.opening.files.is_empty();
        if let Some(path) = self.opening.directory.take_if(|_| can_choose) {
            self.choose_listing(ws, path);
        }
        if let Some(home) = self.home {
            let Some(buffer) = home.buffer.filter(|id| ws.state().buffer(*id).is_some()) else {
                return Vec::new();
            };
            self.home = None;
            let focus = self
                .shown_focus
                .filter(|view| ws.focus == Some(*view) && home.replaces.is_none());
            let result = show_home(ws, buffer, home.replaces);
            ws.check(result);
            if let Some(focus) = focus {
                ws.set_focus(focus);
            }
        }
        if let Some(error) = self.opening.complaint.take() {
            ws.error(&error);
        }
        self.inheritance.begin(ws, &mut self.opening);
        let last_column = ws
            .state()
            .layout()
            .and_then(|layout| layout.columns.last())
            .map(|column| Placement::Column(column.id));
        let mut invocations = self.add_folders(ws);

        if let [first, .., last] = &self.opening.files[..] {
            let focused = if ws.has_vim_keys() { first } else { last };
            self.focused_path = Some(focused.path.clone());
        }
        for file in self.opening.files.drain(..) {
            self.opened_count += 1;

            invocations.push(Invocation::Open {
                placement: last_column.filter(|_| is_guide(&file.path)),
                path: file.path,
                address: file.address,
                is_private: self.opening.is_private,
            });
        }
        if let Some([before, after]) = self.opening.comparison.take() {
            self.opened_count += 1;
            // `Awaited` decides which of its buffers to wait for.
            self.opening.waits = false;
            invocations.push(Invocation::Tool {
                view: ViewId::Top,
                place: None,
                tool: String::new(),
                text: command_for(&before, &after),
            });
        }

        invocations
    }

    /// Takes the roots of other projects out of the files, and returns the commands that add them
    /// to this one. Without a top row, a search covers only its window's project, so they stay.
    fn add_folders(&mut self, ws: &Workspace) -> Vec<Invocation> {
        let roots = std::mem::take(&mut self.opening.further_roots);
        let mut commands = Vec::new();
        if !ws.geometry.options.has_status_row {
            return commands;
        }

        for (path, root) in roots {
            let is_added = ws.state().added_folders().contains(&root.as_str());
            if !is_added && !is_library(ws, &root) {
                continue;
            }
            self.opening.files.retain(|file| file.path != path);
            self.paths.retain(|named| *named != path);
            if self.folders.contains(&root) {
                continue;
            }

            if !is_added {
                self.opened_count += 1;
                commands.push(Invocation::Command {
                    view: ViewId::Top,
                    text: format!("AddFolder {root}"),
                });
            }
            self.folders.push(root);
        }
        commands
    }

    /// Says how to take the folders out, because they stay in the project when apex starts again.
    fn announce_folders(&self, ws: &mut Workspace) {
        if self.folders.is_empty() || self.error.is_some() || ws.message.is_alarm {
            return;
        }
        let names = Vec::from_iter(self.folders.iter().map(|root| last_component(root)));
        ws.info(format!(
            "the project includes {}; to undo that, use `ForgetFolder`",
            names.join(" and ")
        ));
    }

    /// Stores the working directory, and asks the daemon for its project.
    fn record_directory(&mut self, ws: &mut Workspace, path: String) {
        let named = self.opening.project_path.take();
        let stored = home::stored(ws).filter(|_| named.is_none());
        let resumes = self.opening.is_over_ssh() && stored.is_some();
        // Returning to the same directory does not wait for the answer.
        if let Some((directory, root)) = stored
            && (resumes || *directory == *home::as_directory(&path) && directory.starts_with(&root))
        {
            self.enter(ws, &path, &root);
        }
        let result = windows::set_user_directory(ws.node_mut(), &path);
        ws.check(result);
        let subject = named.unwrap_or_else(|| path.clone());
        if subject != "/" && !resumes {
            let request = DaemonRequest::find_project(subject);
            self.project = Some((ws.session.ask_typed(request), path));
        }
    }

    fn awaits_project(&self, ws: &Workspace) -> bool {
        self.project.is_some() && ws.home.is_none() && ws.has_panes()
    }

    /// Makes a project this UI's. If the session has shown it before, its panes stay as they were.
    fn enter(&mut self, ws: &mut Workspace, directory: &str, root: &str) {
        let root = home::as_directory(root);
        let is_same = ws.project() == Some(&root);
        home::set(ws, directory, &root);
        if self.is_finished || !is_same || !self.opening.files.is_empty() {
            return;
        }

        ws.refresh();
        ws.arrange();
        let active = ws.geometry.panes.active().map(ViewId::Body);
        let is_restored = active
            .and_then(|view| ws.buffer(view))
            .is_some_and(|buffer| self.opening.is_over_ssh() || !buffer.name().starts_with(&*root));
        // A new session's only window may list another directory.
        if is_restored && fresh_window(ws.node(), directory).is_none() {
            self.opening.directory = None;
        }
    }

    /// Keeps a UI without a directory in the session's project.
    fn settle_in(&self, ws: &mut Workspace) {
        if ws.home.is_none()
            && self.project.is_none()
            && let Some((directory, root)) = home::stored(ws)
        {
            home::set(ws, &directory, &root);
        }
        ws.arrange();
    }

    fn choose_listing(&mut self, ws: &mut Workspace, path: String) {
        let files = &self.opening.files;
        let earlier = || earlier_first_screen(ws, &path);
        let replaces = fresh_window(ws.node(), &path).or_else(earlier);
        let listing = only_listing(ws);
        let is_listed =
            |path: &str| listing.is_some_and(|(_, name)| name == path.trim_end_matches('/'));
        // Behind a pane, a listing would only lengthen the file row.
        let home = format!("{}/", path.trim_end_matches('/'));
        let is_at_home = ws.has_panes() && ws.focus.is_some_and(|view| !is_away(ws, view, &home));
        if !files.is_empty() && !ws.session.is_acme() {
            let is_wanted = files.iter().any(|file| is_listed(&file.path));
            let is_kept = is_wanted || ws.session.has_company();
            self.unwanted = listing.map(|(window, _)| window).filter(|_| !is_kept);
        } else if replaces.is_some()
            || files.is_empty() && !ws.session.is_watcher && !is_listed(&path) && !is_at_home
        {
            let request = ws.session.request(FileRequest::Open {
                directory: "/".into(),
                path,
            });
            self.home = Some(Home {
                request,
                replaces,
                buffer: None,
            });
        }
    }

    /// Notes the result of opening one of the files.
    pub(crate) fn on_opened(
        &mut self,
        ws: &mut Workspace,
        view: Option<ViewId>,
        error: Option<&str>,
    ) {
        self.ended_count += 1;
        // Another UI may have closed the window while its address was awaited.
        self.shown
            .extend(view.filter(|view| ws.text(*view).is_some()));
        self.error = error.map(Into::into).or(self.error.take());
        if self.opening.waits {
            // The buffer's name may differ from the argument if the file is open through a link.
            let buffer = view.and_then(|view| ws.state().buffer_of(view));
            ws.awaited.extend(buffer);
        }
    }

    /// Says why no file was shown.
    pub(crate) fn error(&self) -> &str {
        self.error.as_deref().unwrap_or("the file was not opened")
    }

    /// Ends start-up once the target of the held input is ready or will not appear.
    pub(crate) fn try_finish(&mut self, ws: &mut Workspace, gate: &mut Gate) {
        let is_leading = ws.session.client.can_lead();
        if let Some(window) = self.unwanted.take_if(|_| !self.shown.is_empty())
            && ws.focused_window().is_some_and(|focus| focus != window)
            && windows::close_window(ws.node_mut(), window).is_ok()
        {
            ws.refresh();
        }
        if self.is_finished {
            return;
        }
        // Keys that overtook the edits of an earlier UI would conflict with them. Those edits
        // cannot come back while this UI is offline, and typing must work then.
        let is_inheriting = ws.session.client.is_inheriting();
        // The held keys must find their cursor in place, and `settle` runs after them.
        self.inheritance.place_cursors(ws);
        let is_opening = self.ended_count < self.opened_count;
        let is_working = is_leading
            && !ws.session.is_offline()
            && (ws.session.awaits_lead()
                || self.home.is_some()
                || is_opening
                || is_inheriting
                || ws.neighbours.is_awaited()
                || self.awaits_project(ws));
        if is_working || self.deadline.is_none() {
            self.deadline = Some(ws.now.after(STALL_MS));
        }
        let is_ready = (is_leading || ws.session.is_watcher) && !is_opening;
        self.is_finished = !is_working && (is_ready || self.deadline <= Some(ws.now));
        if self.is_finished && is_leading && self.directory.is_none() {
            self.settle_in(ws);
            self.announce_folders(ws);
        }
        if let Some(path) = self.focused_path.take_if(|_| self.is_finished)
            && let Some(buffer) = ws.state().buffer_named(&path)
            && let Some(window) = windows::window_of_buffer(ws.node(), buffer)
        {
            ws.set_focus(ViewId::Body(window));
            uncover(ws, window);
        }
        let wanted_files = self.opened_count + self.opening.files.len() > 0;
        if self.is_finished && wanted_files && self.shown.is_empty() && !ws.session.is_watcher {
            gate.refuse(
                ws,
                self.target(ws).unwrap_or_else(|| ws.target()),
                self.error(),
            );
        }
    }
}

impl Part for Startup {
    fn before_input(&mut self, _ws: &Workspace) {
        self.inheritance.keeps_cursors = true;
    }

    fn settle(&mut self, ws: &mut Workspace) {
        self.inheritance.place_cursors(ws);
    }

    fn on_reply(
        &mut self,
        ws: &mut Workspace,
        request: RequestId,
        answer: &Reply,
    ) -> Option<Intent> {
        // The answer is void if the user has switched projects meanwhile.
        if let Some((asked, directory)) = self.project.take_if(|(asked, _)| asked.id == request)
            && let Ok(answer) = answer
            && let Ok(project) = asked.codec.decode(answer)
            && ws
                .home
                .as_ref()
                .is_none_or(|it| it.directory == home::as_directory(&directory))
        {
            self.enter(ws, &directory, &project.root);
        }
        match (self.home.take_if(|home| home.request == request), answer) {
            (Some(home), Ok(Answer::Opened { buffer, .. })) => {
                self.home = Some(Home {
                    buffer: Some(*buffer),
                    ..home
                });
            }
            (Some(_), Err(error)) => ws.error(&error.message),
            _ => {}
        }
        None
    }

    fn deadline(&self, _now: Millis) -> Option<Millis> {
        self.deadline.filter(|_| !self.is_finished)
    }
}

/// Returns the session's only window and its directory, if it is a listing that nobody has edited.
fn only_listing(ws: &Workspace) -> Option<(WindowId, &str)> {
    let mut windows = ws.state().windows();
    let (window, _) = windows.next().filter(|_| windows.next().is_none())?;
    let body = ws.buffer(ViewId::Body(window))?;
    let tag = ws.buffer(ViewId::Tag(window))?;
    let is_edited = body.undo_group().is_some() || tag.undo_group().is_some();
    (body.kind() == BufferKind::Directory && !is_edited)
        .then(|| (window, body.name().trim_end_matches('/')))
}

/// Returns the listing that an earlier UI has left, which was started in another directory.
fn earlier_first_screen(ws: &Workspace, directory: &str) -> Option<WindowId> {
    let (window, name) = ws.geometry.panes.only_listing(ws.state())?;
    let is_elsewhere = name != &*home::as_directory(directory);
    let can_replace = ws.has_panes() && !ws.session.is_acme() && !ws.session.has_company();
    (is_elsewhere && can_replace).then_some(window)
}

/// Returns whether a view is outside a directory. A shell never is, wherever it has gone, unless it
/// may be another UI's.
fn is_away(ws: &Workspace, view: ViewId, home: &str) -> bool {
    (ws.kind(view) != WindowKind::Terminal || ws.session.has_company())
        && !ws.directory(view).starts_with(home)
}

fn show_home(
    ws: &mut Workspace,
    buffer: BufferId,
    replaces: Option<WindowId>,
) -> Result<(), NodeError> {
    let known = windows::window_of_buffer(ws.node(), buffer);
    // A remote daemon may not have the directory.
    if let Some(file) = ws
        .state()
        .buffer(buffer)
        .filter(|found| found.kind() != BufferKind::Directory)
    {
        ws.error(&format!(
            "the daemon cannot open the directory {}; open another one",
            file.name()
        ));
        if known.is_none() {
            ws.node_mut().delete_shard(Shard::Buffer(buffer))?;
        }
        return Ok(());
    }
    let window = match known {
        Some(window) => window,
        None => windows::new_window(
            ws.node_mut(),
            buffer,
            replaces.map_or(Placement::Active, Placement::Below),
        )?,
    };
    let home = ws.directory(ViewId::Body(window));
    let is_outdated = |focus: ViewId| match replaces {
        Some(_) => focus.window() == replaces,
        None => is_away(ws, focus, &home),
    };
    if ws.focus.is_none_or(is_outdated) {
        ws.set_focus(ViewId::Body(window));
    }
    if let Some(replaces) = replaces.filter(|replaces| *replaces != window) {
        windows::close_window(ws.node_mut(), replaces)?;
    }
    uncover(ws, window);
    Ok(())
}

/// Returns the only window of a session that no client has used before `node`, if it lists a
/// directory other than `directory`.
#[must_use]
pub fn fresh_window(node: &Node, directory: &str) -> Option<WindowId> {
    // Attachments are numbered from 1 without reuse; tools may have attached earlier.
    let attached = &node.state().meta().attachments;
    let is_tool = |id: &AttachmentId| {
        attached
            .get(id)
            .is_some_and(|other| other.kind == AttachmentKind::Tool)
    };
    let before = (SERVER.next().raw()..node.attachment().raw()).map(AttachmentId::new);
    let is_first = before.into_iter().all(|id| is_tool(&id));
    let mut windows = node.state().windows().map(|(id, _)| id);
    let only = windows.next()?;
    if !is_first || windows.next().is_some() {
        return None;
    }
    let buffer = node.state().buffer_of(ViewId::Body(only))?;
    let buffer = node.state().buffer(buffer)?;
    let is_other = buffer.name().trim_end_matches('/') != directory.trim_end_matches('/');
    (buffer.kind() == BufferKind::Directory && is_other).then_some(only)
}
