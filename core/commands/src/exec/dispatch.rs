//! Decides who runs a command: a tool that has claimed the window, the table, a tool that offers
//! the command, the window's terminal, or the shell.

use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Shard, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, Exec};
use apex_replica::model::proposal::Change;
use apex_replica::replica::judge::FollowUp;
use apex_replica::replica::node::{Node, NodeError};
use apex_replica::replica::windows::{self, tags};
use apex_replica::sam::address::user::is_address;
use apex_replica::text::Span;
use apex_replica::text::lines::LineEnding;
use apex_replica::text::name;

use super::builtins::open::{self, Target};
use super::builtins::windows::close_all;
use super::builtins::{
    catalogue, edit, files, foreground, history, look, shell, show, tools, versions,
};
use super::call::Call;
use super::candidate::Candidate;
use super::consent;
use super::context::Context;
use super::env::{Env, directory};
use super::error::{Error, Result};
use super::invocation::Invocation;
use super::kind::Kind;
use super::path::{directory_of, resolve};
use super::resolution::{Resolution, Sequel};
use super::route::{self, Route};
use super::save::Save;
use super::search::{is_word, run_at, swept};
use super::table::{self, Completion};

/// A command line and its origin.
pub(super) struct Line {
    pub(super) view: ViewId,
    pub(super) at: Span,
    pub(super) text: String,
    pub(super) chord: Option<String>,
    /// Set while it may need the user's consent.
    pub(super) unchecked: Option<Candidate>,
    /// Whether a shell command may be typed into the view's terminal.
    pub(super) may_type: bool,
    pub(super) may_use_shell: bool,
    /// Whether a tool's command takes precedence over a built-in one.
    pub(super) may_use_tool: bool,
}

impl Line {
    pub(super) fn new(view: ViewId, at: Span, text: &str) -> Self {
        Self {
            view,
            at,
            text: LineEnding::Lf.convert(text.trim()).into_owned(),
            chord: None,
            unchecked: None,
            may_type: true,
            may_use_shell: true,
            may_use_tool: true,
        }
    }

    /// Returns the first word and the rest.
    fn split(&self) -> (&str, &str) {
        let parts = self.text.split_once([' ', '\t', '\n']);
        parts.map_or((&self.text, ""), |(word, rest)| (word, rest.trim()))
    }

    fn entry(&self, env: &Env<'_>) -> Result<Exec> {
        tools::entry(env, self.view, self.at, &self.text, self.chord.as_deref())
    }
}

pub(super) fn start(cx: &mut Context<'_>, invocation: Invocation) {
    match invocation {
        Invocation::Command { view, text } => {
            let line = Line::new(view, cx.env.dot(view), &text);
            cx.spawn(view, |cx| offer(cx, line));
        }
        Invocation::NoShell { view, text } => {
            let mut line = Line::new(view, cx.env.dot(view), &text);
            line.may_use_shell = false;
            cx.spawn(view, |cx| offer(cx, line));
        }
        Invocation::Execute { view, at, argument } => {
            cx.spawn(view, |cx| execute(cx, view, at, argument));
        }
        Invocation::Look { view, at } => cx.spawn(view, |cx| {
            cx.task().moves_focus = true;
            tools::offer_look(cx, view, at, move |cx| look::look_at(cx, view, at))
        }),
        Invocation::LookBack { view, at } => cx.spawn(view, |cx| look::look_back(cx, view, at)),
        Invocation::Search { view, text } => cx.spawn(view, |cx| look::search(cx, view, text)),
        Invocation::Open {
            path,
            address,
            placement,
            is_private,
        } => cx.spawn(ViewId::Top, |cx| {
            cx.task().directory = directory_of(&path).into();
            let target = Target {
                placement,
                is_private,
                ..Target::at(address)
            };
            cx.task().moves_focus = cx.env.awaits_lead(&[]);
            cx.with_lead(Vec::new(), move |cx| open::open_named(cx, &path, target))
        }),
        Invocation::RestartShell { view } => cx.spawn(view, |cx| {
            cx.with_lead(Vec::new(), move |cx| shell::restart(cx, view))
        }),
        Invocation::ProjectShell { view, root } => cx.spawn(view, |cx| {
            cx.task().kind = Kind::Terminal;
            cx.with_lead(Vec::new(), move |cx| shell::in_project(cx, root))
        }),
        Invocation::Tool {
            view, tool, text, ..
        } if tool.is_empty() => cx.spawn(view, |cx| run_built_in(cx, view, &text)),
        Invocation::Tool {
            view,
            place,
            tool,
            text,
        } => cx.spawn(view, |cx| tools::run_own(cx, &tool, view, place, text)),
        Invocation::Shell {
            view,
            directory,
            text,
        } => cx.spawn(view, |cx| edit::shell_in(cx, view, directory, text)),
        Invocation::ReadLines {
            view,
            directory,
            source,
        } => cx.spawn(view, |cx| edit::read_lines(cx, view, directory, source)),
        Invocation::Foreground {
            view,
            directory,
            text,
        } => cx.spawn(view, |cx| foreground::run(cx, view, directory, text)),
        Invocation::ReloadChanged => cx.spawn(ViewId::Top, foreground::reload_changed),
        Invocation::FindFile { view, directory } => {
            cx.spawn(view, |cx| find_file(cx, view, directory));
        }
        Invocation::Rename { view, path } => cx.spawn(view, |cx| files::set_name(cx, view, path)),
        Invocation::SaveAs {
            view,
            path,
            is_forced,
        } => cx.spawn(view, |cx| files::save_as(cx, view, path, is_forced)),
        Invocation::Resolve(answer) => cx.spawn(answer.view, |cx| carry_on(cx, answer)),
        Invocation::Reload { view } => cx.spawn(view, |cx| files::get(cx, view, true)),
        Invocation::SudoSave(save) => cx.spawn(ViewId::Top, |cx| files::sudo::write(cx, save)),
        Invocation::Forget(path) => cx.spawn(ViewId::Top, |cx| versions::forget(cx, path)),
        Invocation::Permit(permit) => {
            cx.spawn(permit.view, |cx| catalogue::permit(cx, permit));
        }
        Invocation::Discard { views, own } => cx.spawn(ViewId::Top, |cx| {
            history::discard(cx, views, &own);
            Ok(())
        }),
        Invocation::Print { directory, text } => cx.spawn(ViewId::Top, |cx| {
            cx.task().directory = directory;
            cx.print(&text, false);
            Ok(())
        }),
    }
}

fn run_built_in(cx: &mut Context<'_>, view: ViewId, text: &str) -> Result {
    let mut line = Line::new(view, cx.env.dot(view), text);
    line.may_use_shell = false;
    line.may_use_tool = false;
    cx.with_lead(Vec::new(), |cx| run(cx, line))
}

/// Continues a command that has asked about unsaved text.
fn carry_on(cx: &mut Context<'_>, answer: Resolution) -> Result {
    cx.task().resolution = Some(answer.clone());
    cx.task().moves_focus = answer.sequel != Sequel::SaveAllAndExit;

    let view = answer.view;
    files::save_each(cx, answer.saves, move |cx| match answer.sequel {
        Sequel::Command(line) => run_built_in(cx, view, &line),
        Sequel::Close(windows) => close_all(cx, view, windows),
        Sequel::SaveAllAndExit => files::save_and_exit(cx, view),
    })
}

fn find_file(cx: &mut Context<'_>, view: ViewId, directory: String) -> Result {
    cx.task().moves_focus = true;
    let at = look::next_name(&cx.env, view)?;
    tools::offer_look(cx, view, at, move |cx| {
        look::find_file(cx, view, at, &directory)
    })
}

/// Does the part of an accepted proposal that needs the host.
pub(super) fn follow_up(cx: &mut Context<'_>, follow_up: &FollowUp) {
    let causes = cx.env.causes.as_ref();
    let right = causes.map(|it| it.proposed).unwrap_or_default();
    cx.spawn(ViewId::Top, |cx| match follow_up.clone() {
        FollowUp::Put {
            buffer,
            version,
            cause,
        } => {
            // If the user has typed since, the next Put saves it.
            if cx.env.state().buffer(buffer).map(Buffer::version) != Some(version) {
                return Ok(());
            }
            files::write(cx, Save::new(cx.env.state(), buffer, cause))
        }
        FollowUp::Get(buffer) => files::reload(cx, buffer),
        FollowUp::Open { path, address } => show::follow(cx, right, Change::Open { path, address }),
        FollowUp::OpenBeside { path, address } => {
            show::follow(cx, right, Change::OpenBeside { path, address })
        }
        FollowUp::Look { window, text } => show::follow(cx, right, Change::Look { window, text }),
    });
}

/// Reports commands that seemed to succeed, but reached the daemon without their leases.
pub(super) fn report_reverted(cx: &mut Context<'_>) {
    let mut changes = windows::take_reverted(cx.env.node_mut());
    // A command that is still running adds its window again.
    let is_repeated = |window| {
        cx.runtime
            .tasks
            .values()
            .any(|it| it.created == Some(window))
    };
    changes.retain(|_, added| !added.is_some_and(is_repeated));
    if changes.is_empty() {
        return;
    }
    let message = format!(
        "reached apexd too late, so do it again: {}",
        Vec::from_iter(changes.into_keys()).join("; ")
    );
    cx.spawn(ViewId::Top, |cx| {
        // The news of merged edits may replace the status at once.
        cx.print_after_stall(&message);
        Err(Error::alert(message))
    });
}

/// Follows the other changes that have asked for the keyboard.
pub(super) fn follow_moves(cx: &mut Context<'_>) {
    let causes = cx.env.causes.as_mut();
    let moves = causes.map(|it| core::mem::take(&mut it.moves));
    for (right, change) in moves.unwrap_or_default() {
        cx.spawn(ViewId::Top, |cx| show::follow(cx, right, change));
    }
}

fn execute(cx: &mut Context<'_>, view: ViewId, at: Span, chord: Option<String>) -> Result {
    let text = cx.env.buffer(view)?.1.text();
    let mut at = swept(at.clamped(text.len()), cx.env.dot(view));
    let is_unselected = at.is_empty();
    if is_unselected {
        at = run_at(text, at.q0, |c| is_word(c) || ".-+/@<>|!".contains(c));
    }
    let mut line = Line {
        chord,
        ..Line::new(view, at, &text.slice(at))
    };
    if consent::is_needed(&cx.env, view) {
        let argument = line.chord.clone();
        let whole = format!("{} {}", line.text, argument.as_deref().unwrap_or_default());
        line.unchecked = Some(Candidate {
            view,
            line: whole.trim_end().into(),
            is_word: is_unselected,
            invocation: Invocation::Execute { view, at, argument },
        });
    }
    let builtin = table::find(line.split().0);
    let completion = builtin.map_or(Completion::Files, |command| command.completion);
    let takes_file = matches!(completion, Completion::Files | Completion::Directories);
    let is_name = |text: &&str| takes_file && !text.trim().is_empty() && !text.contains('\n');
    let file = line.chord.as_deref().filter(is_name);
    let Some(file) = file.filter(|_| !cx.env.is_offline()) else {
        return offer(cx, line);
    };
    // The command may run in another directory, so a file is passed by its absolute name.
    let selected = cx.env.selected.unwrap_or(view);
    let path = resolve(cx.env.state(), &cx.env.directory(selected), file);
    cx.probe(vec![path], move |cx, mut found| {
        if let Some(path) = found.pop() {
            line.chord = Some(if builtin.is_some() {
                name::quote(&path).into_owned()
            } else {
                path
            });
        }
        offer(cx, line)
    })
}

fn offer(cx: &mut Context<'_>, line: Line) -> Result {
    if line.text.is_empty() {
        return Ok(());
    }
    // `Del` and `Exit` must work in the window of a `win` that hangs.
    let word = line.split().0;
    let is_declined = table::find(word).is_some_and(|command| command.name == word)
        && tools::is_taken_by_win(cx.env.state().meta(), line.view);
    if is_declined || table::sets_variables(&line.text) {
        return run(cx, line);
    }
    let exec = line.entry(&cx.env)?;
    tools::offer_command(cx, exec, |cx| run(cx, line))
}

/// Runs a command that no tool has claimed.
pub(super) fn run(cx: &mut Context<'_>, mut line: Line) -> Result {
    let unchecked = line.unchecked.take();
    let last_window = cx.env.last_window;
    commit_rename(cx.env.node_mut(), last_window)?;
    let (view, at, (word, rest)) = (line.view, line.at, line.split());
    if word.is_empty() {
        return Ok(());
    }
    cx.task().title = word.into();
    cx.task().kind = table::kind_of(word);
    cx.task().directory = cx.env.directory(view);
    let route = match line.may_use_tool {
        true => route::resolve(cx.env.state(), word, view),
        false => Route::BuiltIn,
    };
    if let Some(error) = route.error() {
        return Err(Error::alert(error));
    }

    let is_for_tool = matches!(route, Route::Tool(_));
    if let Some(address) = line.text.strip_prefix(':')
        && !is_for_tool
        && !address.starts_with(' ')
        && !address.is_empty()
        && is_address(address)
    {
        let (body, address) = (cx.env.body(view)?, String::from(address));
        return cx.in_turn(move |cx| go_to(cx, body, &address));
    }
    if let Some(candidate) = unchecked {
        // Del offers to save, also the last copy of a deleted file.
        if word == "Delete" {
            line.text = "Del".into();
        }
        return consent::check(cx, candidate, |cx| run(cx, line));
    }
    if let Some(command) = table::find(word).filter(|_| !is_for_tool) {
        let argument = if rest.is_empty() {
            line.chord.unwrap_or_default()
        } else {
            rest.into()
        };
        let call = Call { view, at, argument };
        cx.task().moves_focus = cx.task().kind.moves_focus();
        if command.is_immediate {
            return (command.run)(cx, &call);
        }
        return cx.in_turn(move |cx| (command.run)(cx, &call));
    }
    if !is_for_tool && !line.may_use_shell {
        return Err(Error::alert(format!(
            "{word} is not a command of apex; to run a program, use :!"
        )));
    }
    cx.in_turn(move |cx| {
        let is_private = cx.task().is_private;
        cx.expect_output(is_private);
        let chord = line.chord.as_deref();
        if is_for_tool {
            tools::run(cx, line.entry(&cx.env)?)
        } else if line.may_type && chord.is_none() && shell::type_line(cx, view, &line.text) {
            Ok(())
        } else {
            cx.runtime.output.set_command(&line.text);
            edit::shell_command(cx, view, &line.text, chord)
        }
    })
}

/// Runs `:ADDRESS`. A line number places the cursor, so that the next key does not replace the
/// line. A number past the end means the last line.
fn go_to(cx: &mut Context<'_>, body: ViewId, address: &str) -> Result {
    let (id, buffer) = cx.env.buffer(body)?;
    let target = match address.parse::<u64>() {
        Ok(line @ 1..) if !address.starts_with('+') => {
            let last = if cx.env.is_loading(id) {
                line
            } else {
                buffer.text().line_count()
            };
            format!(":{}:1", line.min(last))
        }
        _ => format!(":{address}"),
    };
    look::look_up(cx, body, &target)
}

/// Gives a buffer the name that was typed into its tag, and makes relative names absolute.
///
/// # Errors
/// As [`Node::append`].
pub fn commit_rename(node: &mut Node, last_window: Option<WindowId>) -> Result<(), NodeError> {
    tags::commit_rename(node)?;
    let relative: Vec<(BufferId, String)> = node
        .state()
        .buffers_with_relative_names()
        .filter(|(id, buffer)| buffer.kind() == BufferKind::File && node.leads(Shard::Buffer(*id)))
        .map(|(id, buffer)| (id, buffer.name().into()))
        .collect();
    for (id, name) in relative {
        let name = resolve(
            node.state(),
            &directory(node, ViewId::Top, last_window),
            &name,
        );
        let group = Some(node.new_group());
        if let Err(error) = node.append_buffer(id, BufferOp::Name { name, group }) {
            // Keeping the relative name would make every later command fail here too.
            let name = String::new();
            node.append_buffer(id, BufferOp::Name { name, group })?;
            return Err(error);
        }
    }
    Ok(())
}
