//! The command line of vim keys. A line that is not in its table is for apex or a tool.

mod arguments;
mod blanks;
mod call;
mod files;
mod global;
mod line;
mod lines;
mod locations;
mod options;
mod sort;
mod substitute;

use apex_config::presets::{VIM_COMMANDS, VIM_PRINT_ADVICE};
use apex_core::editing::vi::lines::{last, number};
use apex_core::replica::feed::NOT_ARRIVED;

pub(super) use self::arguments::take as take_arguments;
use self::call::{Call, apex, play};
pub(super) use self::global::next as next_marked_line;
use self::line::{Line, is_among};
pub(super) use self::locations::{at_location, list_matches};
use super::registers::UNNAMED;
use super::scene::{Next, Scene};
use super::window;
use crate::app::editor::search::vim::split;
use crate::app::failure::{Failure, Result, miss};
use crate::app::input::intent::built_in;
use crate::app::input::queue::Step;
use crate::app::sync::placeholders;
use crate::input::Input;
use crate::input::vim::command::Way;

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

/// Each name has a `[` after its shortest form.
#[rustfmt::skip]
const TABLE: &[(&str, Work)] = &[
    ("s[ubstitute] &", Edit(substitute::run)),
    ("g[lobal]", Edit(|scene, call| for_lines(scene, call, call.is_forced))),
    ("v[global]", Edit(|scene, call| for_lines(scene, call, true))),
    ("norm[al]", Other(global::normal)),
    ("d[elete]", Edit(lines::delete)),
    ("p[rint]", Other(|scene, call| lines::stay(scene, call.ends().1))),
    ("y[ank]", Other(lines::yank)),
    ("pu[t]", Edit(lines::put)),
    ("m[ove]", Edit(lines::relocate)),
    ("co[py] t", Edit(lines::copy)),
    ("j[oin]", Edit(lines::join)),
    (">", Edit(|scene, call| lines::shift(scene, call, Way::Forward))),
    ("<", Edit(|scene, call| lines::shift(scene, call, Way::Back))),
    ("sor[t]", Edit(sort::run)),
    ("le[ft]", Edit(blanks::left)),
    ("ce[nter]", Edit(|scene, call| blanks::align(scene, call, 2))),
    ("ri[ght]", Edit(|scene, call| blanks::align(scene, call, 1))),
    ("ret[ab]", Edit(blanks::retab)),
    ("ma[rk] k", Other(lines::mark)),
    ("delm[arks]", Other(lines::unmark)),
    ("!", Other(files::bang)),
    ("r[ead]", Edit(files::read)),
    ("w[rite] W", Other(files::write)),
    ("up[date]", Other(files::update)),
    ("wa[ll]", Command("Putall")),
    ("wq Wq", Other(files::write_and_quit)),
    ("x[it] exi[t]", Other(files::exit)),
    ("wqa[ll] xa[ll]", Other(|_, _| play([apex("Putall"), apex("Exit")]))),
    ("q[uit] Q", Other(files::quit)),
    ("qa[ll] quita[ll]", Other(files::quit_all)),
    ("sus[pend] st[op]", Action("suspend")),
    ("cq[uit]", Other(files::abort)),
    ("e[dit] tabe[dit] tabnew", Other(files::edit)),
    ("ene[w] new vne[w]", Command("New")),
    ("sp[lit]", Other(|scene, call| files::split(scene, call, "split-down"))),
    ("vs[plit]", Other(|scene, call| files::split(scene, call, "split-right"))),
    ("clo[se]", Action("close-pane")),
    ("on[ly]", Action("close-other-panes")),
    ("b[uffer]", Other(files::switch)),
    ("bn[ext] tabn[ext]", Action("next-window")),
    ("bp[revious] bN[ext] tabp[revious]", Action("previous-window")),
    ("bd[elete] bw[ipeout] tabc[lose]", Other(files::close)),
    ("ar[gs]", Other(|scene, call| arguments::set(scene, call, false))),
    ("arga[dd]", Other(|scene, call| arguments::set(scene, call, true))),
    ("n[ext]", Other(|scene, call| arguments::step(scene, call, Way::Forward))),
    ("prev[ious] N[ext]", Other(|scene, call| arguments::step(scene, call, Way::Back))),
    ("wn[ext]", Other(|_, _| play([files::ex("write|next")]))),
    ("fir[st] rew[ind]", Other(|scene, _| arguments::visit(scene, 0))),
    ("la[st]", Other(|scene, _| arguments::visit(scene, usize::MAX))),
    ("argdo", Other(arguments::in_each)),
    ("bufd[o]", Other(arguments::in_open_files)),
    ("gr[ep]", Other(locations::grep)),
    ("vim[grep]", Other(locations::vimgrep)),
    ("cdo", Other(|scene, call| locations::at_each(scene, call, false))),
    ("cfd[o]", Other(|scene, call| locations::at_each(scene, call, true))),
    ("cfir[st] cr[ewind]", Command("NextError restart")),
    ("cla[st]", Command("PrevError restart")),
    ("ls buffers", Command("Windows")),
    ("noh[lsearch]", Other(|scene, _| { scene.search.clear_highlights(); Ok(Next::Nothing) })),
    ("u[ndo]", Other(|_, call| without_argument(call, "Undo"))),
    ("red[o]", Other(|_, call| without_argument(call, "Redo"))),
    ("ea[rlier]", Other(|scene, call| travel(scene, Way::Back, call.argument))),
    ("lat[er]", Other(|scene, call| travel(scene, Way::Forward, call.argument))),
    ("se[t] setl[ocal]", Other(options::set)),
    ("reg[isters] di[splay]", Other(options::list_registers)),
    ("marks", Other(options::list_marks)),
    ("h[elp]", Command("Help")),
    ("ter[minal]", Command("Term")),
    ("colo[rscheme]", Command("Theme")),
    ("cn[ext]", Command("NextError")),
    ("cp[revious] cN[ext]", Command("PrevError")),
    ("cope[n] ccl[ose]", Action("toggle-panel")),
    ("map nm[ap] nn[oremap] no[remap] vm[ap] vn[oremap] xn[oremap] im[ap] ino[remap]",
        Advice("mappings go in keys.toml; see Help vim")),
    ("let cal[l] exe[cute] so[urce] au[tocmd] lua", Advice("Vim script and Lua are not supported")),
    ("sav[eas]", Advice("write the copy with :w FILE, and open it with :e FILE")),
    ("sy[ntax] filet[ype]", Advice("the language is detected; change it with :set ft=NAME")),
    ("tab", Advice("there are no tab pages; open a file with :e FILE")),
    ("cd lcd", Advice("the directory cannot be changed; start apex in the other one")),
];

fn find(line: &Line<'_>) -> Option<Work> {
    // A name such as `close-pane` is not `close`.
    let goes_on = |c: char| c == '_' || c == '-' && line.name.len() > 2;
    let of_tools = VIM_COMMANDS.iter().map(|it| (it.0, Command(it.1)));
    let mut rows = TABLE.iter().copied().chain(of_tools);
    let (_, work) = rows.find(|(names, _)| is_among(line.name, names))?;
    (!line.rest.starts_with(goes_on) || line.name == "s").then_some(work)
}

/// Returns whether a line can change the text by itself, and so must wait for its turn.
pub(crate) fn edits(text: &str) -> bool {
    Line::parse(text).is_ok_and(|line| matches!(find(&line), Some(Edit(_))))
}

/// Returns whether a line names or changes lines of the text.
pub(crate) fn needs_text(text: &str) -> bool {
    edits(text) || Line::parse(text).is_ok_and(|line| !line.range.is_empty())
}

/// Returns the register that a line reads.
pub(super) fn source(text: &str) -> Option<char> {
    let line = Line::parse(text).ok()?;
    let (argument, _) = split_at_bar(line.name, line.rest.trim_start_matches(['!', ' ']));
    matches!(line.name, "pu" | "put").then(|| argument.chars().next().unwrap_or(UNNAMED))
}

pub(super) fn run(scene: &mut Scene<'_>, text: &str) -> Result<Next> {
    let line = Line::parse(text)?;
    let search = scene.search.last();
    let result = run_line(scene, &line, text);
    if line.modifiers.keeps_pattern && !scene.search.is_open() {
        scene.search.return_to(search);
    }
    if line.modifiers.is_silent {
        scene.ws.clear_message();
    }
    match result {
        Err(Failure::Miss(_) | Failure::Evident) if line.modifiers.may_miss => {
            let (_, following) = split_at_bar(line.name, line.rest.trim_start());
            Ok(Next::Play(Vec::from_iter(following.map(files::ex))))
        }
        result => result,
    }
}

fn run_line(scene: &mut Scene<'_>, line: &Line<'_>, text: &str) -> Result<Next> {
    if placeholders::awaited_in(scene.ws, scene.view).is_some() && needs_text(text) {
        return Err(NOT_ARRIVED.into());
    }
    let mut range = call::resolve(scene, &line.range)?;
    let cx = scene.cx()?;
    let work = find(line);
    let current = number(cx.text(), cx.selections().primary().head) + 1;
    let end = last(cx.text()) + 1;
    let (first, last) = range.unwrap_or((current, current));
    if line.command.is_empty() {
        return range.map_or(Ok(Next::Nothing), |_| {
            lines::go(scene, last.saturating_sub(1))
        });
    }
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
    let rest = line
        .rest
        .strip_prefix('!')
        .filter(|_| !matches!(line.name, "!" | "s"));
    let (argument, following) = split_at_bar(line.name, rest.unwrap_or(line.rest).trim_start());
    if following.is_some() && !scene.is_playing {
        // The steps that are played together are undone together.
        return play([files::ex(text)]);
    }
    let mut call = Call {
        range,
        address_count: line.range.len(),
        lines: vec![first..=last],
        is_forced: rest.is_some(),
        argument,
    };
    let next = match work {
        Some(Edit(function) | Other(function)) => function(scene, &mut call)?,
        Some(Command(name)) => Next::Play(vec![named(&format!("{name} {argument}"))]),
        Some(Action(name)) => Next::Play(vec![Step::Input(Input::action(name))]),
        Some(Advice(advice)) => return Err(format!(":{}: {advice}", line.name).into()),
        None => {
            range.map(|_| files::select(scene, &call)).transpose()?;
            return play([named(line.command)]);
        }
    };
    Ok(match (next, following.map(files::ex)) {
        (Next::Play(mut steps), following) => {
            steps.extend(line.modifiers.may_miss.then_some(Step::Barrier));
            steps.extend(following);
            Next::Play(steps)
        }
        (_, Some(following)) => Next::Play(vec![following]),
        (next, None) => next,
    })
}

fn named(line: &str) -> Step {
    Step::Named(line.trim().into())
}

/// Splits an argument from the command that follows a `|`, unless the `|` is part of it.
fn split_at_bar<'a>(name: &str, argument: &'a str) -> (&'a str, Option<&'a str>) {
    let takes_all = is_among(
        name,
        "g[lobal] v[global] norm[al] ! argdo bufd[o] cdo cfd[o] gr[ep]",
    );
    let is_substitute = is_among(name, "s[ubstitute]");
    if takes_all || argument.starts_with('!') && !is_substitute {
        return (argument, None);
    }
    let start = if is_substitute {
        substitute::delimited_len(argument)
    } else {
        0
    };
    let following = split(&argument[start..], '|', false).1;
    let end = following.map_or(argument.len(), |rest| argument.len() - rest.len() - 1);
    (
        &argument[..start + argument[start..end].trim_end().len()],
        following,
    )
}

/// Runs `:earlier` or `:later`.
pub(super) fn travel(scene: &Scene<'_>, way: Way, distance: &str) -> Result<Next> {
    let line = match way {
        Way::Back => format!("History earlier {distance}"),
        Way::Forward => format!("History later {distance}"),
    };
    play([Step::Run(built_in(scene.view, &line))])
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
            substitute::run(scene, call)
        }
        _ if matches!(find(&line), Some(Edit(_) | Other(_))) => {
            global::begin(scene, &selected, files::ex(text))
        }
        _ => Err(format!("{}: :global runs only vim's editing commands", line.command).into()),
    }
}
