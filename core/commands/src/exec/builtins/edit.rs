//! Edit, and the commands that are short Edit scripts: pipes and `Get FILE`.
//!
//! A script runs as jobs on copies of the buffers, so the user can keep typing. Its changes are
//! staged, and committed as one undo step at the end, or earlier if the host needs to see them.

mod commit;
mod exit_status;
mod print;
mod requests;
mod script;

use alloc::borrow::ToOwned as _;
use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use core::mem;

use apex_replica::ids::{Shard, ViewId};
use apex_replica::limits::EDIT_LEN_MAX;
use apex_replica::model::preset;
use apex_replica::protocol::request::FileRequest;
use apex_replica::protocol::shell::USER_SHELL;
use apex_replica::protocol::{Answer, ErrorCode};
use apex_replica::replica::private::is_private_name;
use apex_replica::text::name::{one_line, quote, unquote};

use self::exit_status::OnFailure;
use self::script::{Again, Script};
use super::shell::{self, Variables};
use super::{files, tools};
use crate::exec::call::Call;
use crate::exec::context::{Applied, Context, Purpose, Reading, Reply};
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::lookup::{Route, resolve_external};
use crate::exec::path::{expand_home, home, join};
use crate::exec::readiness::after_removal;
use crate::sam::{Command, CommandError, Source};

pub(crate) fn edit(cx: &mut Context<'_>, call: &Call) -> Result {
    if call.argument.is_empty() {
        return Err(Error::alert(
            "Edit needs a command, for example `Edit ,s/old/new/g`",
        ));
    }
    let parsed = Command::parse_for_user(&call.argument, &mut cx.runtime.memory, cx.env.dialect());
    let (commands, warning) = parsed.map_err(|error| Error::logged(format!("Edit: {error}")))?;
    let warning = warning.map(|warning| Error::logged(format!("Edit: {warning}")));
    let variables = shell::variables(&cx.env, call.view, false);
    let same = Call {
        argument: call.argument.clone(),
        ..*call
    };
    let again: Again = Box::new(move |cx| edit(cx, &same));
    start(cx, call.view, commands, variables, warning, Some(again))
}

pub(crate) fn get(cx: &mut Context<'_>, call: &Call) -> Result {
    if call.argument.is_empty() {
        return files::get(cx, call.view, false);
    }
    let command = Command::edit_file(&unquote(&call.argument));
    start(cx, call.view, vec![command], Vec::new(), None, None)
}

/// Replaces the selection by the lines of a file, or of a shell command after `|` or `<`.
pub(crate) fn read_lines(
    cx: &mut Context<'_>,
    view: ViewId,
    directory: String,
    source: String,
) -> Result {
    cx.task().directory = directory;
    cx.task().reading = Reading::WholeLines;
    if source.starts_with(['|', '<']) {
        cx.task().has_user_shell = true;
        cx.expect_output(cx.env.state().is_confidential_view(view));
        return cx.with_lead(Vec::new(), move |cx| shell_command(cx, view, &source, None));
    }
    cx.task().title = "read".into();
    let at = cx.env.dot(view);
    let argument = format!("r {}", quote(&source));
    cx.in_turn(move |cx| edit(cx, &Call { view, at, argument }))
}

/// Like [`shell_command`], in a directory of its own. Keys wait for the task.
pub(crate) fn shell_in(
    cx: &mut Context<'_>,
    view: ViewId,
    directory: String,
    text: String,
) -> Result {
    cx.task().directory = directory;
    cx.task().moves_focus = true;
    cx.expect_output(cx.env.state().is_confidential_view(view));
    cx.with_lead(Vec::new(), move |cx| shell_command(cx, view, &text, None))
}

/// Runs a shell command, which a leading `|`, `<` or `>` connects to each selection in turn.
pub(crate) fn shell_command(
    cx: &mut Context<'_>,
    view: ViewId,
    text: &str,
    chord: Option<&str>,
) -> Result {
    cx.env.require_lead()?;
    let command = text.strip_prefix(['<', '>', '|']).unwrap_or(text);
    let argument = chord.map(|argument| format!(" {}", quote(argument)));
    let line = command.trim_start().to_owned() + &argument.unwrap_or_default();
    let mut variables = shell::variables(&cx.env, view, chord.is_some());
    if cx.task().has_user_shell {
        variables.push((USER_SHELL.into(), String::new()));
    }

    let selections = match cx.env.body(view) {
        Ok(body) if cx.task().reading == Reading::Exact => cx.env.selections(body),
        _ => Vec::new(),
    };
    match text.chars().next() {
        // One program's output is shown as it arrives. That of several would be interleaved.
        Some('>') if selections.len() < 2 => shell::run_on_selection(cx, view, line, variables),
        Some(sign @ ('|' | '<' | '>')) => {
            let program = line.split_whitespace().next().unwrap_or_default();
            cx.task().title = format!("{sign}{program}");
            let pipe = Command::shell(sign, &line).map(|pipe| pipe.at_each(selections));
            let commands = Vec::from_iter(pipe);
            let again: Again =
                Box::new(move |cx| shell_command(cx, view, &format!("{sign}{line}"), None));
            start(cx, view, commands, variables, None, Some(again))
        }
        _ => shell::run(cx, &line, variables),
    }
}

fn start(
    cx: &mut Context<'_>,
    view: ViewId,
    commands: Vec<Command>,
    variables: Variables,
    warning: Option<Error>,
    again: Option<Again>,
) -> Result {
    // A UI without the buffer's lease continues through proposals, unless it only watches.
    if cx.env.has_ui() && !cx.env.can_lead() {
        cx.env.require_lead()?;
    }
    let body = cx.env.body(view).ok();
    cx.task().is_editing = true;
    let own = cx.task().buffer;
    let spans_files = commands.iter().any(Command::reads_other_files);
    let is_standard = !preset::is_acme(cx.env.state());
    // vim's commands have their own rules for lines and for the cursor.
    let keeps_lines = is_standard && cx.task().reading == Reading::Exact;
    let has_only_cursors = |body| cx.env.selections(body).iter().all(|span| span.is_empty());
    let inserts_output =
        keeps_lines && commands.iter().all(Command::is_pipe) && body.is_some_and(has_only_cursors);
    // Nobody expects a selection after either of these, and the next key would replace it.
    let leaves_cursors = (spans_files || inserts_output) && is_standard && cx.is_awaited();

    let state = cx.env.state();
    let mut needed = Vec::from_iter(own.map(|id| state.shard_of(id)));
    if spans_files {
        needed.extend(
            state
                .placeholders()
                .filter(|it| matches!(it, Shard::Buffer(_))),
        );
    }
    let begin = move |cx: &mut Context<'_>| {
        let mut script = Script::new(cx, body, commands);
        script.variables = variables;
        script.warning = warning;
        script.again = again;
        script.keeps_lines = keeps_lines;
        script.leaves_cursors = leaves_cursors;
        compute(cx, script);
        Ok(())
    };
    cx.after_arrival(needed, move |cx| match body.zip(own) {
        Some((body, buffer)) if cx.env.is_loading(buffer) => cx.with_lease(body, begin),
        _ => begin(cx),
    })
}

/// The event that a script needs before it can continue.
enum Next {
    Compute,
    Fetch(Source),
    /// The start of the tool that a pipe names.
    Tool {
        tool: String,
        word: String,
        view: ViewId,
    },
    Lease(Shard),
    /// The replies to its requests and proposals.
    Replies,
    Finished,
}

fn compute(cx: &mut Context<'_>, mut script: Script) {
    cx.job(
        move |monitor| (script.compute(monitor), script),
        |cx, (result, mut script)| {
            let result = computed(cx, &mut script, result);
            resume(cx, script, result)
        },
    );
}

fn computed(cx: &mut Context<'_>, script: &mut Script, result: Result<(), CommandError>) -> Result {
    check_size(cx)?;
    cx.runtime.memory.shell.clone_from(&script.memory.shell);
    for output in mem::take(&mut script.output) {
        cx.print(&output.text, output.is_private);
        script.is_truncated |= output.is_truncated;
    }
    if let Err(CommandError::FileHasChanges(names)) = &result {
        for (file, staged) in script.files.iter().zip(&script.staged) {
            if file.is_modified && names.split('\n').any(|name| name == one_line(&file.name)) {
                cx.warnings_mut().insert(staged.buffer, staged.base);
            }
        }
    }
    result.map_err(|error| Error::logged(error.to_string()))?;
    script.check_read_only()?;
    script.extract_tool_commands(cx.env.state())
}

fn check_size(cx: &mut Context<'_>) -> Result {
    if !cx.task().monitor.is_over_limit() {
        return Ok(());
    }
    Err(Error::logged(format!(
        "the result is too large (the limit is {} MiB); edit in smaller parts",
        EDIT_LEN_MAX >> 20
    )))
}

/// Continues a script after a step with this result.
fn resume(cx: &mut Context<'_>, mut script: Script, result: Result) -> Result {
    match result.and_then(|()| advance(cx, &mut script)) {
        Ok(Next::Compute) => compute(cx, script),
        Ok(Next::Fetch(source)) => return fetch(cx, script, source),
        Ok(Next::Tool { tool, word, view }) => return await_tool(cx, script, tool, word, view),
        Ok(Next::Lease(shard)) => {
            return cx.with_lead(vec![shard], |cx| resume(cx, script, Ok(())));
        }
        Ok(Next::Replies) => cx.join(|cx| {
            if cx.task().report.error.is_some() {
                return Ok(());
            }
            script.refresh(cx);
            resume(cx, script, Ok(()))
        }),
        end => {
            cx.attempt(|cx| {
                end.map(drop)
                    .map_err(|error| error.titled(&cx.task().title))
            });
            // Reported last, because the script may edit the error window too.
            if let Some(warning) = script.warning.take() {
                cx.warn(warning);
            }
            if script.is_truncated {
                cx.note_truncation();
            }
        }
    }
    Ok(())
}

fn advance(cx: &mut Context<'_>, script: &mut Script) -> Result<Next> {
    let is_computed = script.outcome.is_none() && script.commands.is_empty();
    if is_computed && script.leaves_cursors {
        script.deselect_changes();
    }
    if is_computed || !script.requests.is_empty() || script.pipes_own_changes() {
        if let Some(shard) = commit::missing_lease(cx, script) {
            return Ok(Next::Lease(shard));
        }
        if commit::commit(cx, script)? == commit::Committed::Proposed {
            return Ok(Next::Replies);
        }
    }
    if !script.requests.is_empty() {
        requests::serve_next(cx, script);
        return Ok(Next::Replies);
    }
    if let Some((word, view)) = script.next_pipe() {
        let route = resolve_external(cx.env.state(), word, view);
        if let Route::Wait(tool) = route
            && !cx.env.is_offline()
        {
            return Ok(Next::Tool {
                tool: tool.into(),
                word: word.into(),
                view,
            });
        }
        if let Some(error) = route.error() {
            return Err(Error::logged(error));
        }
    }
    if let Some(source) = script.next_source() {
        return Ok(Next::Fetch(source.clone()));
    }
    if !is_computed {
        return Ok(Next::Compute);
    }
    if let Some(staged) = script.current.map(|index| &script.staged[index])
        && script.printed.len() > 1
        && !script.is_rebased
        && commit::may_select(cx, staged.view)
    {
        cx.emit(Effect::SelectEach {
            view: staged.view,
            version: staged.base,
            spans: mem::take(&mut script.printed),
        });
    }
    for (view, at, command) in mem::take(&mut script.tool_commands) {
        if at != cx.env.dot(view) && !commit::may_select(cx, view) {
            cx.fail_script(&format!("{command} did not run"));
            break;
        }
        cx.select(view, at)?;
        tools::run(cx, tools::entry(&cx.env, view, at, &command, None)?)?;
    }
    Ok(Next::Finished)
}

fn await_tool(
    cx: &mut Context<'_>,
    mut script: Script,
    tool: String,
    word: String,
    view: ViewId,
) -> Result {
    let is_settled = move |env: &Env<'_>| {
        env.is_offline() || !matches!(resolve_external(env.state(), &word, view), Route::Wait(_))
    };
    cx.until(None, is_settled, move |cx| {
        if let Some((word, _)) = script.next_pipe()
            && let Some(error) = after_removal(cx.env.state().meta(), &tool, word)
        {
            return resume(cx, script, Err(Error::logged(error)));
        }

        // The pipe's range is a position in the text as it was.
        if script.is_outdated(cx.env.state()) {
            let message = "the text changed while a tool was starting; try again";
            return resume(cx, script, Err(Error::logged(message)));
        }
        let result = script.extract_tool_commands(cx.env.state());
        resume(cx, script, result)
    })
}

/// Asks the host for the output of a command or the contents of a file.
fn fetch(cx: &mut Context<'_>, script: Script, source: Source) -> Result {
    match source {
        Source::Shell { command, input } => {
            let on_failure = on_failure(cx, &script, input.is_some());
            let input = input.map(|(file, at)| script.staged[file].input(at));
            let variables = script.variables.clone();
            shell::capture(cx, &command, input, variables, move |cx, reply| {
                fetched(cx, script, on_failure, reply)
            })
        }
        Source::File { name } => {
            let path = expand_home(&name, home(cx.env.state()));
            let directory = cx.task().directory.clone();
            if is_private_name(cx.env.state(), &join(&directory, &path))
                && !script.changes_only_private()
            {
                let message =
                    format!("{path} is private and this buffer is not; run `Private` here first");
                return resume(cx, script, Err(Error::logged(message)));
            }
            let message = FileRequest::Read { directory, path };
            cx.ask(Purpose::Capture, message, |cx, reply| {
                fetched(cx, script, OnFailure::Keep, reply)
            })
        }
    }
}

/// Decides what becomes of the output of the script's next program if that fails.
fn on_failure(cx: &mut Context<'_>, script: &Script, has_input: bool) -> OnFailure {
    if script.is_at_each && script.prints_next_source() {
        return OnFailure::Continue;
    }

    let is_for_vim = cx.task().reading == Reading::WholeLines;
    let is_lenient = !has_input && (preset::is_acme(cx.env.state()) || script.prints_next_source());
    if is_for_vim || is_lenient {
        OnFailure::Keep
    } else {
        OnFailure::Discard
    }
}

fn fetched(
    cx: &mut Context<'_>,
    mut script: Script,
    on_failure: OnFailure,
    mut reply: Reply,
) -> Result {
    // The edits before the script were overtaken, so it has read a text that the daemon lacks.
    let is_fenced = reply
        .answer
        .as_ref()
        .is_err_and(|it| it.code == ErrorCode::Fenced);
    let has_acted = cx.task().applied != Applied::Nothing || !cx.task().report.processes.is_empty();
    if is_fenced
        && !has_acted
        && cx.is_awaited()
        && let Some(buffer) = cx.task().buffer
        && let Some(again) = script.again
    {
        return cx.after_edits(buffer, move |cx| {
            if !cx.is_awaited() {
                return Ok(reply.answer.map(drop)?);
            }
            again(cx)
        });
    }
    cx.task().monitor.reserve(reply.text.len() as u64);
    let result = match reply.answer {
        Ok(Answer::Exited(code)) => {
            exit_status::check(code, on_failure, &reply.text).and_then(|()| check_size(cx))
        }
        Ok(_) => check_size(cx),
        Err(error) => Err(Error::logged(error.message)),
    };
    // Earlier commands of the script may have been committed for this program to read.
    if result.is_err() {
        cx.roll_back();
    }
    if cx.task().reading == Reading::WholeLines {
        script.complete_lines(&mut reply.text);
    }
    script.fetched.push(reply.text);
    let count = script.outcome.as_ref().map_or(0, |it| it.sources.len());
    let monitor = &cx.task().monitor;
    monitor.set_position(script.fetched.len() as u64, count as u64);
    resume(cx, script, result)
}
