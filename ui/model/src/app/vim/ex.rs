//! The command line of vim keys. A line that is not in its table is for apex or a tool.

mod arguments;
mod blanks;
mod call;
mod expand;
mod files;
mod form;
mod global;
mod leaving;
mod line;
mod lines;
mod locations;
mod named_file;
mod options;
mod panes;
mod shell;
mod sort;
mod substitute;
mod windows;

use apex_commands::exec;
use apex_config::presets::{VIM_COMMANDS, VIM_PRINT_ADVICE};
use apex_editing::vi::lines::{last, number};
use apex_replica::replica::feed::NOT_ARRIVED;
use apex_replica::sort::Sort;

use self::call::{Call, apex, ex, play};
use self::form::{
    BANG, COMMAND, COUNT, FILE, FILES, Form, LINES, NOTHING, PIPE, REST, START, TEXT,
};
pub(super) use self::global::next as next_marked_line;
use self::line::{Line, is_among};
pub(super) use self::locations::{at_location, list_matches, show_location};
pub(super) use self::named_file::{find_file, show_file};
pub(super) use self::panes::{arrive, open};
pub(super) use self::shell::{after_read, take_names};
pub(super) use self::windows::tab_key;
use super::departure::{Destination, Harm};
use super::quickfix::ListKind;
use super::registers::UNNAMED;
use super::scene::{Next, Scene};
use super::spot::Spot;
use super::{marks, window};
use crate::app::failure::{Failure, Result, miss};
use crate::app::input::queue::Step;
use crate::app::intent::built_in;
use crate::app::overlay::search::vim::split;
use crate::app::windows::placeholders;
use crate::input::Input;
use crate::input::vim::command::Verb;
use crate::input::vim::command::Way::{self, Back, Forward};

type Function = fn(&mut Scene<'_>, &mut Call<'_>) -> Result<Next>;

#[derive(Clone, Copy)]
enum Work {
    /// A function that may change the text.
    Edit(Function),
    Other(Function),
    /// The apex command of this name, with the same argument.
    Command(&'static str),
    Action(&'static str),
    /// Advice in the place of a feature that apex lacks.
    Advice(&'static str),
}

use Work::{Action, Advice, Command, Edit, Other};

const EDITING: Form = LINES | TEXT;
const WRITING: Form = LINES | BANG | FILE;
const OPENING: Form = BANG | FILE | START;
/// A count would be the size of the pane, which apex chooses itself.
const SPLITTING: Form = OPENING | COUNT;
const EACH: Form = LINES | BANG | COMMAND;

/// Each name has a `[` after its shortest form.
#[rustfmt::skip]
const TABLE: &[(&str, Form, Work)] = &[
    ("s[ubstitute] &", EDITING, Edit(substitute::run)),
    ("g[lobal]", LINES | BANG | REST, Edit(|scene, call| for_lines(scene, call, call.is_forced))),
    ("v[global]", LINES | REST, Edit(|scene, call| for_lines(scene, call, true))),
    ("norm[al]", LINES | BANG | REST, Other(global::normal)),
    ("d[elete]", EDITING, Edit(lines::delete)),
    ("p[rint]", LINES, Other(|scene, call| lines::stay(scene, call.ends().1))),
    ("y[ank]", EDITING, Other(lines::yank)),
    ("pu[t]", EDITING | BANG, Edit(lines::put)),
    ("m[ove]", EDITING, Edit(lines::relocate)),
    ("co[py] t", EDITING, Edit(lines::copy)),
    ("j[oin]", EDITING | BANG, Edit(lines::join)),
    (">", EDITING, Edit(|scene, call| lines::shift(scene, call, Forward))),
    ("<", EDITING, Edit(|scene, call| lines::shift(scene, call, Back))),
    ("sor[t]", EDITING | BANG, Edit(sort::run)),
    ("le[ft]", EDITING, Edit(blanks::left)),
    ("ce[nter]", EDITING, Edit(|scene, call| blanks::align(scene, call, 2))),
    ("ri[ght]", EDITING, Edit(|scene, call| blanks::align(scene, call, 1))),
    ("ret[ab]", EDITING | BANG, Edit(blanks::retab)),
    ("ma[rk] k", EDITING, Other(lines::mark)),
    ("delm[arks]", BANG | TEXT, Other(lines::unmark)),
    ("!", LINES | REST, Other(shell::bang)),
    ("r[ead]", LINES | FILE | PIPE, Edit(shell::read)),
    ("ter[minal]", REST, Other(shell::terminal)),
    ("w[rite] W", WRITING | PIPE, Other(files::write)),
    ("up[date]", WRITING, Other(files::update)),
    ("sav[eas]", BANG | FILE, Other(files::save_as)),
    ("f[ile]", BANG | FILE, Other(files::rename)),
    ("wa[ll]", BANG, Other(|scene, _| play([files::write_all(scene)?]))),
    ("wq Wq", WRITING, Other(files::write_and_quit)),
    ("x[it] exi[t]", WRITING, Other(files::exit)),
    ("wqa[ll] xa[ll]", BANG, Other(|scene, _| play([files::write_all(scene)?, apex("Exit")]))),
    ("wn[ext]", COUNT | BANG | FILE, Other(files::write_and_go_on)),
    ("q[uit] Q", BANG, Other(files::quit)),
    ("qa[ll] quita[ll]", BANG, Other(files::quit_all)),
    ("sus[pend] st[op]", BANG, Action("suspend")),
    ("cq[uit]", BANG, Other(files::abort)),
    ("bd[elete] bw[ipeout]", EDITING | BANG, Other(files::close)),
    ("tabc[lose]", BANG, Other(files::close_tab)),
    ("e[dit]", OPENING, Other(windows::edit)),
    ("vie[w]", OPENING, Other(|scene, call| windows::edit(scene, call).map(read_only))),
    ("sv[iew]", SPLITTING, Other(|scene, call| windows::split(scene, call, false).map(read_only))),
    ("fin[d]", BANG | TEXT, Other(windows::find)),
    ("tabe[dit] tabnew", OPENING, Other(windows::edit_in_tab)),
    ("ene[w]", BANG, Command("New")),
    ("sp[lit]", SPLITTING, Other(|scene, call| windows::split(scene, call, false))),
    ("new", SPLITTING, Other(|scene, call| windows::split(scene, call, true))),
    ("vs[plit]", SPLITTING, Other(|scene, call| windows::split_beside(scene, call, false))),
    ("vne[w]", SPLITTING, Other(|scene, call| windows::split_beside(scene, call, true))),
    ("clo[se]", BANG, Other(|scene, _| play([panes::closing(scene.ws)]))),
    ("on[ly]", BANG, Action("close-other-panes")),
    ("b[uffer]", COUNT | BANG | TEXT, Other(windows::switch)),
    ("bad[d]", FILE, Other(windows::add)),
    ("bn[ext]", COUNT | BANG, Other(|scene, call| windows::step(scene, call, Forward))),
    ("bp[revious] bN[ext]", COUNT | BANG, Other(|scene, call| windows::step(scene, call, Back))),
    ("bf[irst] br[ewind]", BANG, Other(|scene, _| windows::go_to_end(scene, Back))),
    ("bl[ast]", BANG, Other(|scene, _| windows::go_to_end(scene, Forward))),
    ("tabn[ext]", COUNT, Other(|scene, call| windows::step_tabs(scene, call, Forward))),
    ("tabp[revious] tabN[ext]", COUNT, Other(|scene, call| windows::step_tabs(scene, call, Back))),
    ("tabfir[st] tabr[ewind]", NOTHING, Other(|_, _| play([ex("tabnext 1")]))),
    ("ls buffers files", NOTHING, Other(windows::list)),
    ("difft[his]", NOTHING, Other(windows::compare_this)),
    ("diffs[plit]", FILE, Other(windows::compare_with)),
    ("diffo[ff]", BANG, Other(windows::stop_comparing)),
    ("ar[gs]", BANG | FILES, Other(arguments::set)),
    ("arga[dd]", BANG | FILES, Other(arguments::add)),
    ("n[ext]", COUNT | BANG | FILES, Other(|scene, call| arguments::step(scene, call, Forward))),
    ("prev[ious] N[ext]", COUNT | BANG, Other(|scene, call| arguments::step(scene, call, Back))),
    ("argu[ment]", COUNT | BANG, Other(arguments::go_to)),
    ("fir[st] rew[ind]", BANG, Other(|scene, _| arguments::visit(scene, 0))),
    ("la[st]", BANG, Other(|scene, _| arguments::visit(scene, usize::MAX))),
    ("argdo", EACH, Other(arguments::in_each)),
    ("bufd[o]", EACH, Other(arguments::in_open_files)),
    ("wind[o]", LINES | COMMAND, Other(arguments::in_panes)),
    ("gr[ep] lgr[ep]", BANG | TEXT, Other(locations::grep)),
    ("vim[grep] lv[imgrep]", BANG | TEXT, Other(locations::vimgrep)),
    ("mak[e]", BANG | TEXT, Other(locations::make)),
    ("cdo ld[o]", EACH, Other(|scene, call| locations::at_each(scene, call, false))),
    ("cfd[o] lfd[o]", EACH, Other(|scene, call| locations::at_each(scene, call, true))),
    ("cn[ext] lne[xt]", COUNT | BANG,
        Other(|scene, call| locations::step(scene, call, "NextError nowrap"))),
    ("cp[revious] cN[ext] lp[revious] lN[ext]", COUNT | BANG,
        Other(|scene, call| locations::step(scene, call, "PrevError nowrap"))),
    ("cc ll", COUNT | BANG,
        Other(|scene, call| locations::go_to(scene, call, "NextError current"))),
    ("cfir[st] cr[ewind] lfir[st] lr[ewind]", COUNT | BANG,
        Other(|scene, call| locations::go_to(scene, call, "NextError restart"))),
    ("cla[st] lla[st]", COUNT | BANG,
        Other(|scene, call| locations::go_to(scene, call, "PrevError restart"))),
    ("cope[n]", COUNT, Other(windows::open_panel)),
    ("lop[en]", COUNT, Other(locations::open_list)),
    ("ccl[ose] lcl[ose]", NOTHING, Other(windows::close_panel)),
    ("noh[lsearch]", NOTHING,
        Other(|scene, _| { scene.search.clear_highlights(); Ok(Next::Nothing) })),
    ("u[ndo]", TEXT, Other(|_, call| without_argument(call, "Undo"))),
    ("red[o]", TEXT, Other(|_, call| without_argument(call, "Redo"))),
    ("ea[rlier]", TEXT, Other(|scene, call| travel(scene, Back, call.argument))),
    ("lat[er]", TEXT, Other(|scene, call| travel(scene, Forward, call.argument))),
    ("se[t] setl[ocal]", TEXT, Other(options::set)),
    ("reg[isters] di[splay]", TEXT, Other(options::list_registers)),
    ("marks", TEXT, Other(options::list_marks)),
    ("h[elp]", TEXT, Command("Help")),
    ("colo[rscheme]", TEXT, Command("Theme")),
    ("map nm[ap] nn[oremap] no[remap] vm[ap] vn[oremap] xn[oremap] im[ap] ino[remap]", REST,
        Advice("mappings go in keys.toml; see Help vim")),
    ("let cal[l] exe[cute] so[urce] au[tocmd] lua", REST,
        Advice("Vim script and Lua are not supported")),
    ("sy[ntax] filet[ype]", REST, Advice("the language is detected; change it with :set ft=NAME")),
    ("tab", REST, Advice("there are no tab pages; open a file with :e FILE")),
    ("cd lcd", REST, Advice("the directory cannot be changed; start apex in the other one")),
];

/// A line whose command is in the table.
struct Known<'a> {
    form: Form,
    work: Work,
    is_forced: bool,
    argument: &'a str,
    /// The line after a `|`.
    following: Option<&'a str>,
}

fn find<'a>(line: &Line<'a>) -> Option<Known<'a>> {
    // A name such as `close-pane` is not `close`.
    let goes_on = |c: char| c == '_' || c == '-' && line.name.len() > 2;
    let of_tools = VIM_COMMANDS.iter().map(|it| (it.0, TEXT, Command(it.1)));
    let mut rows = TABLE.iter().copied().chain(of_tools);
    let (_, form, work) = if line.name.is_empty() && line.rest.starts_with('|') {
        (
            "",
            LINES,
            Other(|scene, call| lines::stay(scene, call.ends().1)),
        )
    } else {
        rows.find(|(names, ..)| is_among(line.name, names))?
    };
    if line.rest.starts_with(goes_on) && line.name != "s" {
        return None;
    }
    let has_own_bang = is_among(line.name, "! s[ubstitute] r[ead]");
    let forced = line.rest.strip_prefix('!').filter(|_| !has_own_bang);
    let rest = forced.unwrap_or(line.rest).trim_start();
    let (argument, following) = split_at_bar(line.name, form, rest);
    Some(Known {
        form,
        work,
        is_forced: forced.is_some(),
        argument,
        following,
    })
}

/// Returns whether a command need not wait for its turn among the edits of the current text.
pub(crate) fn runs_at_once(verb: &Verb) -> bool {
    match verb {
        Verb::Ex(line) => !edits(line),
        verb => matches!(verb, Verb::Open(..)),
    }
}

/// Returns whether a line can change the text by itself.
fn edits(text: &str) -> bool {
    Line::parse(text).is_ok_and(|line| find(&line).is_some_and(|it| matches!(it.work, Edit(_))))
}

/// Returns what the first command of a line does to the current file, if anything.
pub(super) fn harm(text: &str) -> Option<Harm> {
    let line = Line::parse(text).ok()?;
    let is_filter = line.name == "!" && !line.range.is_empty();
    let discards = is_among(line.name, "e[dit]") && line.rest.trim() == "!";
    let changes = is_among(
        line.name,
        "u[ndo] red[o] ea[rlier] lat[er] Edit Cut Paste Undo Redo",
    );
    (edits(text) || is_filter || discards || changes).then_some(Harm::Edit)
}

/// Returns where a line leads, if any of its commands leaves the file.
fn destination(mut text: &str) -> Option<Destination> {
    loop {
        if let Some(destination) = leaving::destination(text) {
            return Some(destination);
        }

        let line = Line::parse(text).ok()?;
        text = match find(&line) {
            Some(known) => known.following?,
            None => line.rest.split_once('|')?.1,
        };
    }
}

/// Returns whether a line names, pipes or changes lines of the text.
pub(crate) fn needs_text(text: &str) -> bool {
    let has_lines = |line: Line<'_>| {
        let known = find(&line);
        let pipes =
            |known: &Known<'_>| known.form & FILE != 0 && known.argument.starts_with(['>', '!']);
        known.as_ref().is_some_and(pipes)
            || !line.range.is_empty() && known.is_none_or(|it| it.form & LINES != 0)
    };
    edits(text) || Line::parse(text).is_ok_and(has_lines)
}

/// Returns the register that a line reads.
pub(super) fn source(text: &str) -> Option<char> {
    let line = Line::parse(text).ok()?;
    let argument = find(&line)?.argument;
    matches!(line.name, "pu" | "put").then(|| argument.chars().next().unwrap_or(UNNAMED))
}

pub(super) fn run(scene: &mut Scene<'_>, text: &str) -> Result<Next> {
    let line = Line::parse(text)?;
    let departures = &mut scene.memory.departures;
    match destination(text) {
        Some(destination) => departures.begin(scene.ws, format!(":{}", text.trim()), destination),
        // A command such as `:bufdo` chooses its files itself.
        None if find(&line).is_some_and(|known| known.form & COMMAND != 0) => {
            departures.acknowledge();
        }
        None => departures.stay(),
    }

    let search = scene.search.last();
    let jump = line
        .modifiers
        .keeps_jumps
        .then(|| scene.marked(marks::PREVIOUS).unwrap_or(0));
    let jump = jump.and_then(|q| Spot::new(scene.ws, scene.view, q));
    let result = check(scene, text).and_then(|()| run_line(scene, &line, text));
    if let Some(jump) = jump {
        scene.mark([marks::PREVIOUS], [jump.get(scene.ws)]);
    }
    if line.modifiers.keeps_pattern && !scene.search.is_open() {
        scene.search.return_to(search);
    }
    if line.modifiers.is_silent {
        scene.ws.clear_message();
    }
    match result {
        Err(Failure::Miss(_) | Failure::Evident) if line.modifiers.may_miss => {
            scene.memory.departures.on_failure(scene.ws);
            let following = find(&line).and_then(|it| it.following);
            Ok(Next::Play(Vec::from_iter(following.map(ex))))
        }
        // As in vim, an error ends `:global`.
        Err(failure @ (Failure::Miss(_) | Failure::Error(_))) => {
            scene.memory.marked = None;
            Err(failure)
        }
        result => result,
    }
}

/// Refuses a line before any of it runs, if one of its commands is not supported as it is written.
fn check(scene: &mut Scene<'_>, whole: &str) -> Result {
    let mut text = whole;
    loop {
        let line = Line::parse(text)?;
        let Some(known) = find(&line) else {
            let word = line.command.split_whitespace().next().unwrap_or_default();
            let is_known = scene.keymap.action(word).is_some()
                || exec::find(word).is_some()
                || exec::is_tool_command(scene.ws.state(), word);
            // Only the engine knows of every tool's commands, which are mostly capitalized.
            if is_known || text == whole || !word.starts_with(char::is_lowercase) {
                return Ok(());
            }
            return Err(
                format!("{word} is not a command of apex; to run a program, use :!").into(),
            );
        };
        if let Advice(advice) = known.work {
            return Err(format!(":{}: {advice}", line.name).into());
        }
        form::check(known.form, &line, known.is_forced, known.argument)?;
        if is_among(line.name, "se[t] setl[ocal]") {
            options::check(known.argument)?;
        }
        let inner = if is_among(line.name, "g[lobal] v[global]") {
            global::read(known.argument).map(|(_, command)| command)
        } else {
            (known.form & COMMAND != 0).then_some(known.argument)
        };
        match inner.or(known.following) {
            Some(next) => text = next,
            None => return Ok(()),
        }
    }
}

fn run_line(scene: &mut Scene<'_>, line: &Line<'_>, text: &str) -> Result<Next> {
    if placeholders::awaited_in(scene.ws, scene.view).is_some() && needs_text(text) {
        return Err(NOT_ARRIVED.into());
    }
    if line.command.is_empty() {
        let range = call::resolve(scene, &line.range)?;
        return range.map_or(Ok(Next::Nothing), |(_, last)| {
            lines::go(scene, last.saturating_sub(1))
        });
    }
    let Some(known) = find(line) else {
        let call = with_lines(scene, line, LINES)?;
        call.range
            .map(|_| shell::select(scene, &call))
            .transpose()?;
        return play([named(line.command)]);
    };
    if known.following.is_some() && !scene.is_playing {
        // The steps that are played together are undone together.
        return play([ex(text)]);
    }
    let mut call = Call {
        count: form::check(known.form, line, known.is_forced, known.argument)?,
        is_forced: known.is_forced,
        argument: known.argument,
        ..with_lines(scene, line, known.form)?
    };
    if let Some([capture, take]) = read_files(scene, &mut call, known.form)? {
        return play([capture, take, ex(text)]);
    }
    if matches!(&line.range[..], [.., first, _] if first.is_origin) {
        lines::go_in_column(scene, call.ends().0)?;
    }
    let next = match known.work {
        Edit(function) | Other(function) => function(scene, &mut call)?,
        Command(name) => Next::Play(vec![named(&format!("{name} {}", call.argument))]),
        Action(name) => Next::Play(vec![Step::Input(Input::action(name))]),
        Advice(advice) => return Err(advice.into()),
    };
    Ok(match (next, known.following.map(ex)) {
        (Next::Play(mut steps), following) => {
            steps.extend(line.modifiers.may_miss.then_some(Step::Barrier));
            steps.extend(following);
            Next::Play(steps)
        }
        (_, Some(following)) => Next::Play(vec![following]),
        (next, None) => next,
    })
}

/// Returns a call without an argument, on the lines that a line's range names.
fn with_lines(scene: &mut Scene<'_>, line: &Line<'_>, form: Form) -> Result<Call<'static>> {
    let addresses = if form & LINES == 0 {
        &[]
    } else {
        &line.range[..]
    };
    let mut range = call::resolve(scene, addresses)?;
    if let Some((first, last)) = range.filter(|(first, last)| first > last) {
        if !line.modifiers.is_silent || scene.memory.marked.is_some() {
            return miss(format!(
                "the range {first},{last} is backwards; swap its ends"
            ));
        }
        range = Some((last, first));
    }
    let cx = scene.cx()?;
    let current = number(cx.text(), cx.selections().primary().head) + 1;
    let end = last(cx.text()) + 1;
    let (first, last) = range.unwrap_or((current, current));
    if last > end {
        return miss(format!(
            "the range is outside the text, which has {end} lines"
        ));
    }
    let mut first = first.saturating_sub(1);
    let mut last = last.saturating_sub(1);
    // A line of a closed fold stands for all its lines, unless it is only a place to start from.
    let is_start = line.name.starts_with("norm") && line.range.len() < 2;
    if scene.memory.marked.is_none() && !is_start && range != Some((0, 0)) {
        first = window::fold_start(scene.ws, scene.view, &cx, first);
        last = window::fold_end(scene.ws, scene.view, &cx, last);
        range = range.map(|_| (first + 1, last + 1));
    }
    Ok(Call {
        range,
        address_count: addresses.len(),
        lines: vec![first..=last],
        count: None,
        is_forced: false,
        is_vertical: line.modifiers.is_vertical,
        list_kind: if line.name.starts_with('l') {
            ListKind::Location
        } else {
            ListKind::Quickfix
        },
        argument: "",
        files: Vec::new(),
        start: None,
    })
}

/// Gives a call the files that its argument names. Returns the steps that must come first if the
/// shell has to expand them.
fn read_files(scene: &mut Scene<'_>, call: &mut Call<'_>, form: Form) -> Result<Option<[Step; 2]>> {
    let mut text = call.argument;
    if form & (FILE | FILES) == 0 || form & PIPE != 0 && text.starts_with('!') {
        return Ok(None);
    }
    if form & WRITING == WRITING {
        text = text.strip_prefix(">>").map_or(text, str::trim_start);
    }
    if let Some(rest) = text.strip_prefix('+').filter(|it| !it.starts_with('+'))
        && form & START != 0
    {
        let (command, rest) = split(rest, ' ', false);
        let is_search = command.starts_with('/');
        let prefix = if is_search { "0;" } else { "" };
        let command = if command.is_empty() { "$" } else { &command };
        call.start = Some(ex(&format!("{prefix}{command}")));
        text = rest.unwrap_or_default().trim_start();
    }
    if text.starts_with(['+', '>', '!']) {
        return Err(
            format!("{text}: this option is not supported; a name can start with ./").into(),
        );
    }
    let is_list = form & FILES != 0;
    let names = expand::names(scene, text, is_list)?;
    let mut names = match scene.memory.names.take() {
        _ if !names.need_shell => names.literal,
        None => return Ok(Some(shell::expansion(&names, is_list))),
        Some(found) if found.is_empty() => return miss(format!("no file matches {text}")),
        Some(found) if found.len() > 1 && !is_list => {
            return miss(format!("{} files match {text}; name one", found.len()));
        }
        Some(found) => found,
    };
    names.order_by_key(|name| expand::comes_last(name));
    call.files = names.iter().map(|it| expand::absolute(scene, it)).collect();
    Ok(None)
}

fn named(line: &str) -> Step {
    Step::Named(line.trim().into())
}

/// Splits an argument from the command that follows a `|`, unless the `|` is part of it.
fn split_at_bar<'a>(name: &str, form: Form, argument: &'a str) -> (&'a str, Option<&'a str>) {
    if form & (REST | COMMAND) != 0 || form & PIPE != 0 && argument.starts_with('!') {
        return (argument, None);
    }
    let start = if is_among(name, "s[ubstitute]") {
        substitute::delimited_len(argument)
    } else if is_among(name, "vim[grep] lv[imgrep]") {
        argument.len() - locations::read_pattern(argument).2.len()
    } else {
        0
    };
    let following = if is_among(name, "gr[ep] lgr[ep] mak[e]") {
        let bar = line::unquoted_bars(argument).find(|(_, is_escaped)| !is_escaped);
        bar.map(|(offset, _)| &argument[offset + 1..])
    } else {
        split(&argument[start..], '|', false).1
    };
    let end = following.map_or(argument.len(), |rest| argument.len() - rest.len() - 1);
    (
        &argument[..start + argument[start..end].trim_end().len()],
        following,
    )
}

/// Runs `:earlier` or `:later`.
pub(super) fn travel(scene: &Scene<'_>, way: Way, distance: &str) -> Result<Next> {
    let line = match way {
        Back => format!("History earlier {distance}"),
        Forward => format!("History later {distance}"),
    };
    play([Step::Run(built_in(scene.view, &line))])
}

/// Protects the file that a command opens against `:write`.
fn read_only(mut opening: Next) -> Next {
    if let Next::Play(steps) = &mut opening {
        steps.push(ex("set readonly"));
    }
    opening
}

fn without_argument(call: &Call<'_>, name: &str) -> Result<Next> {
    match call.argument {
        "" => play([apex(name)]),
        _ => Err(format!("{name} takes no argument; see :earlier and :later").into()),
    }
}

/// Runs `:global`. Deleting and substituting act on all its lines at once.
fn for_lines(scene: &mut Scene<'_>, call: &mut Call<'_>, is_inverted: bool) -> Result<Next> {
    let (selected, text) = global::select(scene, call, is_inverted)?;
    if selected.is_empty() {
        return Ok(Next::Nothing);
    }
    let line = Line::parse(text)?;
    let is_plain = line.range.is_empty() && !line.rest.contains('|');
    match (line.name, line.rest.trim()) {
        ("" | "p" | "print", "") if is_plain => {
            Err(format!("name a command, as in g/old/d; {VIM_PRINT_ADVICE}").into())
        }
        ("d" | "delete", argument @ ("" | "_")) if is_plain => {
            call.lines = selected;
            lines::delete_each(scene, call, argument.chars().next())
        }
        ("s" | "substitute", _) if is_plain && !substitute::has_count(line.rest) => {
            call.lines = selected;
            call.argument = line.rest.trim_start();
            substitute::run_on_each(scene, call)
        }
        _ if find(&line).is_some_and(|it| matches!(it.work, Edit(_) | Other(_))) => {
            global::begin(scene, &selected, ex(text))
        }
        _ => Err(format!("{}: :global runs only vim's editing commands", line.command).into()),
    }
}
