//! `:grep`, `:vimgrep` and `:make`, and the commands that go to the locations of the latest list.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use apex_commands::exec::{Invocation, path};
use apex_editing::vi::lines;
use apex_replica::ids::ViewId;
use apex_replica::replica::private::is_private_name;
use apex_replica::replica::rewriting::set_scratch_text;
use apex_replica::replica::windows::{Placement, scratch_window};
use apex_replica::sort::Sort;
use apex_replica::text::{Span, Text, name};

use super::call::{Call, apex, ex, play};
use super::{arguments, expand, line, panes, shell};
use crate::app::failure::{Result, miss};
use crate::app::input::queue::Step;
use crate::app::overlay::search::Pattern;
use crate::app::overlay::search::vim::split;
use crate::app::vim::quickfix::{ListKind, Quickfix};
use crate::app::vim::scene::{ListSource, Listing, Next, Scene, Tour};
use crate::app::windows;
use crate::app::workspace::Workspace;
use crate::input::vim::command::{Act, Arrival, Command};

const GREP: &str = "grep -rnHI --exclude-dir=.git";
/// This leaves out the files that git ignores.
const GIT_GREP: &str = "git -c core.quotePath=false grep --untracked --no-color --no-full-name -nI";
const FIRST: &str = "NextError restart";
/// The characters of a matching line that are listed.
const LISTED_COUNT_MAX: u64 = 500;

pub(super) fn grep(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let words = shell_words(scene, call)?;
    let is_one_phrase =
        words.starts_with('"') && words[1..].find('"') == words.len().checked_sub(2);
    let is_option = |word: &String| matches!(word.as_str(), "-i" | "-w" | "-E" | "-F");
    let count = name::split(&words).filter(|it| !is_option(it)).count();
    let line = match count {
        0 => return Err("name a pattern, as in :grep -w word src".into()),
        2.. if !is_one_phrase => format!("{GREP} {words}"),
        _ => format!(
            "if git rev-parse 2>/dev/null; then {GIT_GREP} {words}; else {GREP} {words}; fi"
        ),
    };
    // Several names keep their order, as in vim. The files of a directory have none.
    let order = if count > 2 && !is_one_phrase {
        "cat"
    } else {
        "sort -s -t: -k1,1"
    };
    let script = format!("{line} | {order}");
    list(scene, call, &script, ListSource::Grep, !call.is_forced)
}

pub(super) fn make(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let program = scene.ws.session.setting("build.command");
    let program = program.unwrap_or("make").to_owned();
    let program = expand::shell_line(scene, &program, false)?;
    let words = shell_words(scene, call)?;
    let line = match program.contains("$*") {
        true => program.replace("$*", &words),
        false => format!("{program} {words}"),
    };
    scene.ws.info(format!("running {}", line.trim_end()));
    let script = format!("exec 2>&1; {line}");
    list(scene, call, &script, ListSource::Make, !call.is_forced)
}

/// A `\|` outside quotes is a pipe, because a `|` there would end the command.
fn shell_words(scene: &mut Scene<'_>, call: &Call<'_>) -> Result<String> {
    let mut words = call.argument.to_owned();
    let pipes = line::unquoted_bars(call.argument).filter(|(_, is_escaped)| *is_escaped);
    for (offset, _) in pipes.collect::<Vec<_>>().into_iter().rev() {
        words.remove(offset - 1);
    }
    expand::shell_line(scene, &words, false)
}

/// Returns the pattern of `:vimgrep`, its flags and the rest.
pub(super) fn read_pattern(argument: &str) -> (String, &str, &str) {
    let mut chars = argument.chars();
    let Some(delimiter) = chars
        .next()
        .filter(|c| c.is_ascii_punctuation() && *c != '_')
    else {
        let (pattern, rest) = split(argument, ' ', true);
        return (pattern, "", rest.unwrap_or_default());
    };
    let (pattern, rest) = split(chars.as_str(), delimiter, true);
    let rest = rest.unwrap_or_default();
    let (flags, rest) = rest.split_at(rest.find(|c| !"gjf".contains(c)).unwrap_or(rest.len()));
    (pattern, flags, rest.trim_start())
}

/// Has the shell name the files, and grep find the lines that may match.
pub(super) fn vimgrep(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let (query, flags, names) = read_pattern(call.argument);
    let words = expand::names(scene, names.trim_start(), true)?
        .words
        .join(" ");
    if words.is_empty() || flags.contains('f') {
        return Err("name a pattern, g or j, and files, as in :vim /word/g *.c".into());
    }
    let last = scene.search.last();
    let pattern = scene.search.use_query(scene.ws, &query, None)?;
    scene.search.return_to(last);
    let mut escapes = pattern.query.split('\\').skip(1);
    if escapes.clone().any(|it| it.starts_with(['n', '_'])) {
        return Err(":vimgrep cannot match across lines; use :bufdo with a search".into());
    }
    let is_common = escapes.all(|it| it.starts_with(|c| "<>()|+?.*[]^$sSwW".contains(c)));
    // To grep, the CR of a line ending comes before `$`.
    let sieve = Some(&pattern.query).filter(|query| is_common && !query.contains('$'));
    let sieve = name::quote(sieve.map_or("", String::as_str));
    let script = format!(
        "for f in {words}; do [ -f \"$f\" ] && {}; done; echo; \
         grep --null -snHIi -d skip -e {sieve} -- {words}",
        shell::PRINT_NAME
    );
    let count_max = if flags.contains('g') { usize::MAX } else { 1 };
    let source = ListSource::Pattern(pattern, count_max);
    list(scene, call, &script, source, !flags.contains('j'))
}

fn list(
    scene: &mut Scene<'_>,
    call: &Call<'_>,
    script: &str,
    source: ListSource,
    jumps: bool,
) -> Result<Next> {
    let mut steps = vec![shell::capture(script, None)];
    if matches!(source, ListSource::Make) {
        steps.push(Step::Run(Invocation::ReloadChanged));
    }
    steps.push(Command::from(Act::ListMatches).into());

    let kind = call.list_kind;
    scene.memory.listing = Some(Listing {
        source,
        kind,
        jumps,
    });
    Ok(Next::Play(steps))
}

/// Shows the output of the program as a list, and goes to its first location.
pub(crate) fn list_matches(scene: &mut Scene<'_>) -> Result<Next> {
    let Some(Listing {
        source,
        kind,
        jumps,
    }) = scene.memory.listing.take()
    else {
        return Ok(Next::Nothing);
    };
    scene.ws.require_lead()?;
    switch_list(scene, kind);

    let ws = &mut *scene.ws;
    let output = std::mem::take(&mut scene.memory.captured);
    let is_make = matches!(source, ListSource::Make);
    let has_columns = !matches!(source, ListSource::Grep);
    let (name, text) = match source {
        ListSource::Grep => ("+Matches", with_columns(ws, &output)),
        ListSource::Pattern(pattern, most) => ("+Matches", matches(ws, &output, &pattern, most)),
        ListSource::Make => ("+Make", output),
    };
    let name = match kind {
        ListKind::Quickfix => name,
        ListKind::Location => "+Locations",
    };
    let name = path::join(&ws.start_directory(), name);
    // Without matches, the window must not keep those of an earlier search for `:cdo`.
    let (buffer, window) = scratch_window(ws.node_mut(), &name, Placement::LastColumn)?;
    // The same text is a new list too, whose line numbers refer to the files as they are now.
    set_scratch_text(ws.node_mut(), buffer, "")?;
    set_scratch_text(ws.node_mut(), buffer, &text)?;
    let view = ViewId::Body(window);
    ws.set_dot(view, Span::at(0));
    ws.clear_message();
    if is_make {
        windows::uncover(ws, window);
    }
    scene.memory.quickfix = Some(Quickfix::new(ws, window, has_columns));
    number_files(scene, &text);
    // Even an empty list must become the current one.
    let choose = Step::Run(Invocation::Command {
        view,
        text: walk(scene, "NextError here"),
    });
    if text.is_empty() && !is_make {
        play([
            choose,
            Command::from(Act::Miss("grep found no match")).into(),
        ])
    } else if jumps {
        play([choose, Command::from(Act::ShowLocation).into()])
    } else {
        // Later keys wait only while a step is left.
        play([choose, ex("")])
    }
}

fn switch_list(scene: &mut Scene<'_>, kind: ListKind) {
    let memory = &mut *scene.memory;
    if memory.list_kind != kind {
        memory.list_kind = kind;
        std::mem::swap(&mut memory.quickfix, &mut memory.other_list);
    }
}

/// Returns the steps after which `NextError` walks the list of this kind.
fn resume_list(scene: &mut Scene<'_>, kind: ListKind) -> Result<Vec<Step>> {
    // Until a location list is used, any later list, such as a build's, replaces the quickfix list.
    let is_current = kind == ListKind::Quickfix && scene.memory.list_kind == kind;
    if is_current {
        return Ok(Vec::new());
    }

    switch_list(scene, kind);
    let view = scene
        .memory
        .quickfix
        .as_ref()
        .map(|list| ViewId::Body(list.window));
    let Some(view) = view.filter(|view| scene.ws.end_of(*view) > 0) else {
        return miss(match kind {
            ListKind::Quickfix => "the quickfix list is empty; fill it with :vimgrep",
            ListKind::Location => "the location list is empty; fill it with :lvimgrep",
        });
    };
    let text = walk(scene, "NextError current");
    Ok(vec![Step::Run(Invocation::Command { view, text })])
}

/// Runs `:lopen`.
pub(super) fn open_list(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let mut steps = resume_list(scene, call.list_kind)?;
    steps.push(ex("copen"));
    Ok(Next::Play(steps))
}

/// As in vim, a file gets its number when a list mentions it.
fn number_files(scene: &mut Scene<'_>, list: &str) {
    for (name, rest) in list.lines().filter_map(|row| row.split_once(':')) {
        if line::number(rest).0.is_some() {
            let path = expand::absolute(scene, name);
            scene.memory.buffers.number(&path);
        }
    }
}

fn is_private(ws: &Workspace, name: &str) -> bool {
    is_private_name(ws.state(), &path::join(&ws.start_directory(), name))
}

/// Returns the output of grep without private files, and with the column of each line's text.
fn with_columns(ws: &Workspace, output: &str) -> String {
    let mut text = String::new();
    for line in output.split_inclusive('\n') {
        // A colon follows the name in a match, and a dash in a line of context.
        let ends = line.match_indices([':', '-']).map(|(end, _)| end);
        let mut ends = ends.filter(|end| line[end + 1..].starts_with(|c: char| c.is_ascii_digit()));
        if ends.clone().any(|end| is_private(ws, &line[..end])) {
            continue;
        }
        let content = ends.find_map(|end| {
            let (_, rest) = line::number(line[end..].strip_prefix(':')?);
            rest.strip_prefix(':')
        });
        text += &line[..line.len() - content.map_or(0, str::len)];
        if let Some(content) = content {
            let column = 1 + content.len() - content.trim_start_matches([' ', '\t']).len();
            write!(text, "{column}:{content}").ok();
        }
    }
    text
}

/// Lists the matches of a pattern in the lines that grep has found, or in a file's unsaved text.
fn matches(ws: &Workspace, output: &str, pattern: &Pattern, count_max: usize) -> String {
    let (names, found) = output.split_once('\n').unwrap_or_default();
    let mut saved: BTreeMap<&str, Vec<(u64, &str)>> = BTreeMap::new();
    for (name, rest) in found.lines().filter_map(|line| line.split_once('\0')) {
        let (number, rest) = line::number(rest);
        let lines = saved.entry(name).or_default();
        lines.extend(number.zip(rest.strip_prefix(':')));
    }
    let mut listed = String::new();
    let mut names = Vec::from_iter(names.split_terminator('\0'));
    names.order_by_key(|name| expand::comes_last(name));
    for name in names.into_iter().filter(|it| !is_private(ws, it)) {
        let mut add = |first_line: u64, text: &Text| {
            let all = pattern.all(text, Span::new(0, text.len()), usize::MAX);
            for same in all.chunk_by(|a, b| text.line_of(a.q0) == text.line_of(b.q0)) {
                let number = first_line + text.line_of(same[0].q0);
                let line = lines::around(text, same[0].q0);
                let content = text.slice(line.clamped(line.q0 + LISTED_COUNT_MAX));
                for at in same.iter().take(count_max) {
                    let column = 1 + at.q0.saturating_sub(line.q0);
                    writeln!(listed, "{name}:{number}:{column}:{content}").ok();
                }
            }
        };
        let id = ws
            .state()
            .buffer_named(&path::join(&ws.start_directory(), name));
        let lines = saved.remove(name).unwrap_or_default();
        match id
            .and_then(|id| ws.node().shown(id))
            .filter(|it| it.is_unsaved())
        {
            Some(buffer) => add(1, buffer.text()),
            None => lines
                .iter()
                .for_each(|(number, line)| add(*number, &(*line).into())),
        }
    }
    listed
}

/// Returns a line of `NextError` or `PrevError` that leaves a location of the quickfix list to
/// [`show_location`]. It shows those of other lists itself.
fn walk(scene: &mut Scene<'_>, command: &str) -> String {
    scene.memory.captured.clear();
    match &scene.memory.quickfix {
        Some(list) => command.replacen(' ', &format!(" quickfix={} ", list.window), 1),
        None => command.into(),
    }
}

pub(crate) fn show_location(scene: &mut Scene<'_>) -> Next {
    let found = std::mem::take(&mut scene.memory.captured);
    let Some(((path, address), list)) = found.split_once('\0').zip(scene.memory.quickfix.as_ref())
    else {
        return Next::Nothing;
    };
    let mut numbers = address
        .split(':')
        .map(|digits| line::number(digits).0?.checked_sub(1));
    let line = numbers.next().flatten().unwrap_or(0);
    let column = if list.has_columns {
        numbers.next().flatten()
    } else {
        None
    };
    let path = list.path_now(scene.ws, path);
    let mut steps = vec![panes::opening(path.into(), Arrival::Location(line, column))];
    if scene.ws.state().buffer_named(path).is_none() {
        // For `]q`, the engine must see the file before it is edited.
        steps.extend([apex(walk(scene, "NextError current")), ex("")]);
    }
    Next::Play(steps)
}

/// Runs `NextError` or `PrevError` with the call's count.
pub(super) fn step(scene: &mut Scene<'_>, call: &Call<'_>, command: &str) -> Result<Next> {
    let command = format!("{command} {}", call.count.unwrap_or(1));
    let mut steps = resume_list(scene, call.list_kind)?;
    steps.push(apex(walk(scene, &command)));
    steps.push(Command::from(Act::ShowLocation).into());
    Ok(Next::Play(steps))
}

/// Goes to the location with the call's count as its number, or else runs a command.
pub(super) fn go_to(scene: &mut Scene<'_>, call: &Call<'_>, otherwise: &str) -> Result<Next> {
    step(scene, call, call.count.map_or(otherwise, |_| FIRST))
}

pub(super) fn at_each(scene: &mut Scene<'_>, call: &Call<'_>, is_per_file: bool) -> Result<Next> {
    if scene.memory.tour.is_some() {
        return Err(":cdo cannot run within another; remove one".into());
    }
    let mut steps = resume_list(scene, call.list_kind)?;
    scene.memory.tour = Some(Tour {
        step: arguments::repeated(call)?,
        file: is_per_file.then(String::new),
        has_played: false,
        cursor: None,
        row: None,
    });
    steps.push(apex(walk(scene, FIRST)));
    steps.push(Command::from(Act::AtLocation).into());
    Ok(Next::Play(steps))
}

/// Plays the step at this location, and goes on to the next. A failure ends only this one's.
pub(crate) fn at_location(scene: &mut Scene<'_>) -> Next {
    let listed = scene.memory.captured.split_once('\0').map(|(path, _)| path);
    let list = listed
        .and(scene.memory.quickfix.as_ref())
        .map(|list| ViewId::Body(list.window));
    let path = listed
        .or_else(|| Some(scene.body()?.1.name()))
        .map(String::from);
    let Some((tour, path)) = scene.memory.tour.as_mut().zip(path) else {
        return Next::Nothing;
    };
    let again = Command::from(Act::AtLocation).into();
    if std::mem::take(&mut tour.has_played) {
        tour.cursor = Some((scene.view, scene.ws.dot(scene.view)));
    } else if tour.file.as_ref() != Some(&path) {
        tour.file = tour.file.is_some().then_some(path);
        tour.has_played = true;
        tour.row = list.map(|list| (list, scene.ws.dot(list)));
        let show = Command::from(Act::ShowLocation).into();
        return Next::Play(vec![show, tour.step.clone(), Step::Barrier, again]);
    } else if let Some((view, dot)) = tour.cursor.filter(|it| it.0 == scene.view) {
        scene.ws.set_dot(view, dot);
    }
    Next::Play(vec![apex(walk(scene, "NextError list")), again])
}
