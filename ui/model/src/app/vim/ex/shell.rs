//! The commands that run programs, and the shell's part in expanding names.

use apex_commands::exec::Invocation;
use apex_editing::vi::lines;
use apex_replica::plan::Plan;
use apex_replica::replica::anchor::Gravity;
use apex_replica::text::{Span, name};

use super::call::{Call, apex, ex, play};
use super::expand::{self, Names};
use crate::app::editor::splices;
use crate::app::failure::Result;
use crate::app::input::queue::Step;
use crate::app::vim::marks;
use crate::app::vim::scene::{Next, Scene};
use crate::input::vim::command::{Act, Command, Verb};
use crate::input::{Edit, Input};

/// Prints `$f`, in a form that suits any name.
pub(super) const PRINT_NAME: &str = r#"printf '%s\0' "$f""#;

/// Runs a shell command. A leading `|`, `<` or `>` connects it to the selection.
fn run(scene: &mut Scene<'_>, sign: &str, line: &str) -> Result<Step> {
    if line.trim().is_empty() {
        return Err("name a shell command after the !".into());
    }
    let line = expand::shell_line(scene, line.trim(), true)?;
    let text = format!("{sign} {line}");
    scene.memory.last_shell = Some(line);
    if matches!(sign, "|" | "<") {
        return Ok(read_lines(scene, text));
    }

    let program = Invocation::Foreground {
        view: scene.view,
        directory: scene.ws.start_directory(),
        text,
    };
    Ok(Step::Repeat(
        [program, Invocation::ReloadChanged].map(Step::Run).into(),
        1,
    ))
}

fn read_lines(scene: &Scene<'_>, source: String) -> Step {
    Step::Run(Invocation::ReadLines {
        view: scene.view,
        directory: scene.ws.start_directory(),
        source,
    })
}

/// Returns the step that runs a POSIX script, and keeps its output for the next one.
pub(super) fn capture(script: &str, input: Option<Span>) -> Step {
    let has_braces = script.replace("${", "").contains('{');
    let shell = match script.contains("**") || has_braces {
        true => "bash -O globstar",
        false => "sh",
    };
    let line = format!("{shell} -c {}", name::quote(script));
    Command::from(Verb::Capture(line, input)).into()
}

/// Returns the steps that have the shell expand names, for the command line after them.
pub(super) fn expansion(names: &Names, is_list: bool) -> [Step; 2] {
    let words = names.words.join(" ");
    let unmatched = r#"case $f in *[*?]*) [ -e "$f" ] || continue;; esac"#;
    let directory = if is_list { r#"[ -d "$f" ] ||"# } else { "" };
    let script = format!("for f in {words}; do {unmatched}; {directory} {PRINT_NAME}; done");
    [capture(&script, None), Command::from(Act::TakeNames).into()]
}

/// Keeps the names that the shell has printed.
pub(crate) fn take_names(scene: &mut Scene<'_>) {
    let output = std::mem::take(&mut scene.memory.captured);
    scene.memory.names = Some(output.split_terminator('\0').map(String::from).collect());
}

pub(super) fn select(scene: &mut Scene<'_>, call: &Call<'_>) -> Result {
    let span = call.span(&scene.cx()?);
    scene.go(span.into());
    Ok(())
}

pub(super) fn bang(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if call.range.is_none() {
        return play([run(scene, "", call.argument)?]);
    }
    scene.check_writable()?;
    let filter = run(scene, "|", call.argument)?;
    if let Some(operator) = scene.memory.filter.take() {
        let typed = [Edit::Insert(call.argument.into()), Edit::Newline];
        let typed = typed.map(|edit| Step::Input(Input::Edit(edit)));
        scene.memory.last_change = [operator.into()].into_iter().chain(typed).collect();
    }
    keep_cursor(scene)?;
    select(scene, call)?;
    let (above, last) = call.ends();
    let below = lines::last(scene.cx()?.text()) - last;
    let end = Command::from(Act::AfterRead {
        above,
        below,
        was_empty: false,
    });
    play([filter, end.into(), ex(&(above + 1).to_string())])
}

pub(super) fn read(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    scene.check_writable()?;
    let cx = scene.cx()?;
    let above = call.range.map_or(call.ends().1 + 1, |range| range.1);
    let below = lines::last(cx.text()) + 1 - above;
    let at = cx.text().line_start(above).max(cx.text().content_start());
    let was_empty = cx.text().is_empty();
    let end = Command::from(Act::AfterRead {
        above,
        below,
        was_empty,
    });
    // The cursor goes to the last line of a program's output, but to the first line of a file.
    let [read, go] = match call.argument.strip_prefix('!') {
        Some(line) => [run(scene, "<", line)?, ex(&format!("$-{below}"))],
        None => {
            let own = scene.body().map(|(_, own)| own.name().to_owned());
            let own = own.ok_or("this window has no text")?;
            let path = call.files.pop().unwrap_or_else(|| own.clone());
            if path.is_empty() {
                return Err("name a file, or a shell command after a !".into());
            }
            if !call.argument.is_empty() {
                scene.memory.buffers.on_read(&path);
            }
            [read_lines(scene, path), ex(&format!("{above}+1"))]
        }
    };
    keep_cursor(scene)?;
    scene.go(Span::at(at).into());
    play([read, end.into(), go])
}

/// Marks the lines that were read. An empty file had one blank line, which stays beside them.
pub(crate) fn after_read(scene: &mut Scene<'_>, above: u64, below: u64, was_empty: bool) -> Result {
    let len = scene.ws.end_of(scene.view);
    if was_empty && len > 0 {
        let at = Span::at(if above == 0 { len } else { 0 });
        let blank = splices::replacement(scene.ws, scene.view, at, "\n");
        scene.edit(Plan::new(vec![blank], at.into()))?;
    }
    let last = lines::last(scene.cx()?.text()).saturating_sub(below);
    scene.mark_lines(marks::CHANGED, [above, last])
}

/// Returns the step of `:w !COMMAND`.
pub(super) fn write(scene: &mut Scene<'_>, call: &mut Call<'_>, line: &str) -> Result<Step> {
    let step = run(scene, ">", line)?;
    call.or_whole(&scene.cx()?);
    keep_cursor(scene)?;
    select(scene, call)?;
    Ok(step)
}

/// Has the cursor return when the steps end, unless one of them is a command of vim keys.
fn keep_cursor(scene: &mut Scene<'_>) -> Result {
    let cursor = scene.ws.anchor(scene.view, scene.cursor()?, Gravity::Right);
    scene.memory.before_read = cursor.map(|it| (scene.view, it));
    Ok(())
}

pub(super) fn terminal(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if call.argument.starts_with("++") {
        return Err(":terminal takes a command, but no ++options; remove them".into());
    }
    let mut line = expand::shell_line(scene, call.argument, false)?;
    // `Term` starts in the directory of the window, and `%` is not relative to that.
    let directory = scene.relative(&scene.ws.directory(scene.view));
    if !line.is_empty() && directory != "./" {
        line = format!("cd {} && {line}", name::quote(&scene.ws.start_directory()));
    }
    play([apex(format!("Term {line}"))])
}
