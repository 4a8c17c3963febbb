//! The commands that open files, and that move among files and panes.

use apex_commands::exec::{Invocation, path};
use apex_editing::vi::lines;
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::text::name;

use super::call::{Call, apex, ex, play, print};
use super::panes::opening;
use super::{expand, files, line, shell};
use crate::app::failure::{Failure, Result, miss};
use crate::app::input::queue::Step;
use crate::app::vim::scene::{Next, Scene};
use crate::app::windows::panes;
use crate::input::Input;
use crate::input::vim::command::{Act, Arrival, Command, Way};

pub(super) fn edit(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let own = scene.body().map_or("", |(_, own)| own.name()).to_owned();
    let is_unsaved = scene.body().is_some_and(|(_, it)| it.is_unsaved());
    let other = call.files.pop().filter(|path| *path != own);
    if other.is_none() {
        scene.memory.departures.stay();
    }

    let mut steps = if let Some(path) = other {
        vec![opening(path, Arrival::Edit)]
    } else if is_unsaved && !call.is_forced {
        return Err(files::UNSAVED.into());
    } else {
        scene.memory.buffers.before_opening(scene.ws, &own, true);
        let reload = match call.is_forced {
            true => Step::Run(Invocation::Reload { view: scene.view }),
            false => apex("Get"),
        };
        let line = lines::number(scene.cx()?.text(), scene.cursor()?);
        vec![reload, ex(&format!("keepjumps {}", line + 1))]
    };
    steps.extend(call.start.take());
    Ok(Next::Play(steps))
}

/// Runs `:badd`.
pub(super) fn add(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let path = call.files.pop().ok_or("name the file to add to :ls")?;
    scene.memory.buffers.add(&[path]);
    Ok(Next::Nothing)
}

/// Runs `:find`, which looks beside the current file and then where the UI started.
pub(super) fn find(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if let Some(found) = scene.memory.names.take() {
        let Some(name) = found.first() else {
            return miss(format!(
                "there is no file {}; Space f searches",
                call.argument
            ));
        };
        call.files = vec![expand::absolute(scene, name)];
        return edit(scene, call);
    }
    let names = expand::names(scene, call.argument, false)?;
    let word = names
        .words
        .first()
        .ok_or("name a file, as in :find **/main.c")?;
    let beside = path::join(&scene.ws.directory(scene.view), "");
    let beside = name::quote(beside.trim_end_matches('/'));
    let test = format!("if [ -f \"$f\" ]; then {}; break; fi", shell::PRINT_NAME);
    let script = format!("for f in {beside}/{word} {word}; do {test}; done");
    let bang = if call.is_forced { "!" } else { "" };
    play([
        shell::capture(&script, None),
        Command::from(Act::TakeNames).into(),
        ex(&format!("find{bang} {}", call.argument)),
    ])
}

/// Splits the pane, and shows the named file in the new one. Without a name, `:new` shows none.
pub(super) fn split(scene: &mut Scene<'_>, call: &mut Call<'_>, is_new: bool) -> Result<Next> {
    let action = if call.is_vertical {
        "split-right"
    } else {
        "split-down"
    };
    let content = match call.files.pop() {
        Some(path) => {
            if scene.body().is_some_and(|(_, own)| own.name() != path) {
                scene.memory.buffers.set_alternate(&path);
            }
            Some(opening(path, Arrival::Split))
        }
        // In columns, a new window needs no split.
        None if is_new && !scene.ws.has_panes() => return play([apex("New")]),
        None => is_new.then(|| apex("New")),
    };
    let steps = [Step::Input(Input::action(action))]
        .into_iter()
        .chain(content);
    Ok(Next::Play(steps.chain(call.start.take()).collect()))
}

pub(super) fn split_beside(
    scene: &mut Scene<'_>,
    call: &mut Call<'_>,
    is_new: bool,
) -> Result<Next> {
    call.is_vertical = true;
    split(scene, call, is_new)
}

/// Runs `:tabedit`. There are no tab pages, so it only notes where `:quit` returns to.
pub(super) fn edit_in_tab(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if let Some(window) = scene.view.window() {
        scene.memory.tabs.add(window);
    }
    let step = call
        .files
        .pop()
        .map_or_else(|| apex("New"), |path| opening(path, Arrival::Edit));
    Ok(Next::Play(
        [step].into_iter().chain(call.start.take()).collect(),
    ))
}

/// Runs `:buffer`, with a number or with a part of a name.
pub(super) fn switch(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let number = match line::number(call.argument) {
        (number, "") => number.or(call.count),
        _ => None,
    };
    let path = match (number, call.argument) {
        (Some(number), _) => scene
            .memory
            .buffers
            .path(scene.ws, number)
            .map(String::from),
        (None, "") => return play([apex("Windows")]),
        (None, "%") => return Ok(Next::Nothing),
        (None, "#") => {
            let alternate = scene.memory.buffers.alternate(scene.ws, scene.view);
            if alternate.is_none() {
                // Unlike `:edit #`, this is no error in vim.
                scene.ws.info("there is no alternate file");
                return Ok(Next::Nothing);
            }
            alternate.map(String::from)
        }
        (None, part) => named(scene, &name::unquote(part).replace(r"\ ", " ")),
    };
    match path {
        Some(path) => play([opening(path, Arrival::Buffer)]),
        None => Err(format!(
            "{} does not name one open file; :ls lists them",
            call.argument
        )
        .into()),
    }
}

/// Returns the open file whose name alone contains a part, starts or ends with it, or is it.
fn named(scene: &mut Scene<'_>, part: &str) -> Option<String> {
    let ws = &*scene.ws;
    let buffers = ws.state().buffers().map(|(_, it)| it);
    let open = buffers.filter(|it| it.kind() == BufferKind::File);
    let mut found: Vec<&str> = open.map(Buffer::name).collect();
    for (_, path) in scene.memory.buffers.listed(ws) {
        found.extend((!found.contains(&path)).then_some(path));
    }
    let tests: [fn(&str, &str) -> bool; 5] = [
        |name, part| name.contains(part),
        |name, part| name.starts_with(part),
        |name, part| name.ends_with(part),
        |name, part| name == part,
        |name, part| name.ends_with(&format!("/{part}")),
    ];
    tests.iter().find_map(|test| {
        let mut passing = found.iter().filter(|path| test(&ws.relative(path), part));
        passing
            .next()
            .xor(passing.next())
            .map(|path| (*path).into())
    })
}

/// Runs `:bnext` or `:bprevious`.
pub(super) fn step(scene: &mut Scene<'_>, call: &Call<'_>, way: Way) -> Result<Next> {
    let own = scene
        .body()
        .filter(|(_, own)| own.kind() == BufferKind::File);
    let own = own.map_or("", |(_, own)| own.name()).to_owned();
    let own = scene
        .memory
        .buffers
        .number(&own)
        .map_or(0, |index| index as u64 + 1);
    let mut all = scene.memory.buffers.listed(scene.ws);
    if all.iter().all(|(number, _)| *number == own) {
        return step_row(call, way);
    }
    if way == Way::Back {
        all.reverse();
    }
    let is_ahead = |number: u64| number != own && Way::forward_if(number > own) == way;
    let next = all
        .iter()
        .position(|(number, _)| is_ahead(*number))
        .unwrap_or(0);
    let further = (call.count.unwrap_or(1) - 1) % all.len() as u64;
    let path = all[(next + usize::try_from(further).unwrap_or(0)) % all.len()]
        .1
        .into();
    play([opening(path, Arrival::Buffer)])
}

/// Runs `gt` or `gT`.
pub(crate) fn tab_key(way: Way, count: Option<u64>) -> Result<Next> {
    let count = count.map(|count| count.to_string()).unwrap_or_default();
    play([ex(&match way {
        Way::Forward => format!("tabnext {count}"),
        Way::Back => format!("tabprevious {count}"),
    })])
}

/// Runs `:tabnext`, whose count is the number of a tab, or `:tabprevious`, whose count is a
/// distance. Until `:tabedit` has made tabs, the row of files stands for them.
pub(super) fn step_tabs(scene: &mut Scene<'_>, call: &Call<'_>, way: Way) -> Result<Next> {
    let tabs = &mut scene.memory.tabs;
    let count = usize::try_from(call.count.unwrap_or(1)).unwrap_or(usize::MAX);
    let is_numbered = way == Way::Forward && call.count.is_some();

    let window = if tabs.count() > 1 {
        let index = match way {
            Way::Forward if is_numbered => count - 1,
            Way::Forward => (tabs.index() + 1) % tabs.count(),
            Way::Back => (tabs.index() + tabs.count() - count % tabs.count()) % tabs.count(),
        };
        tabs.switch(scene.view.window().ok_or(Failure::Evident)?, index)
    } else if is_numbered {
        let catalog = &scene.ws.geometry.panes.catalog;
        let row = catalog.tabs.iter().map(|tab| tab.window);
        row.filter(|window| catalog.documents.contains(window))
            .nth(count - 1)
    } else {
        return step_row(call, way);
    };

    match window {
        Some(window) => play([Command::from(Act::Focus(window)).into()]),
        None => miss(format!("there is no tab {count}")),
    }
}

/// Steps through the row of files, which also has terminals and files without a name.
fn step_row(call: &Call<'_>, way: Way) -> Result<Next> {
    let action = match way {
        Way::Forward => "next-window",
        Way::Back => "previous-window",
    };
    let step = Step::Input(Input::action(action));
    play([Step::Repeat([step].into(), call.count.unwrap_or(1))])
}

/// Runs `:bfirst` or `:blast`.
pub(super) fn go_to_end(scene: &mut Scene<'_>, way: Way) -> Result<Next> {
    let mut all = listed(scene).into_iter();
    let end = match way {
        Way::Forward => all.next_back(),
        Way::Back => all.next(),
    };
    play([opening(end.ok_or("no file is open")?, Arrival::Buffer)])
}

pub(super) fn listed(scene: &mut Scene<'_>) -> Vec<String> {
    let all = scene.memory.buffers.listed(scene.ws).into_iter();
    all.map(|(_, path)| path.into()).collect()
}

/// Runs `:ls`.
pub(super) fn list(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    let ws = &*scene.ws;
    let own = scene.body().map(|(_, it)| it.name().to_owned());
    let alternate = scene
        .memory
        .buffers
        .alternate(ws, scene.view)
        .map(String::from);
    let row = |(number, path): (u64, &str)| {
        let signs = [(&own, '%'), (&alternate, '#')].into_iter();
        let mut signs = signs.filter(|(file, _)| file.as_deref() == Some(path));
        let sign = signs.next().map_or(' ', |(_, sign)| sign);
        let buffer = ws
            .state()
            .buffer_named(path)
            .and_then(|id| ws.node().shown(id));
        let state = if buffer.is_some_and(Buffer::is_unsaved) {
            '+'
        } else {
            ' '
        };
        format!("{number:3} {sign}{state} {}\n", name::one_line(path))
    };
    let text = scene
        .memory
        .buffers
        .listed(ws)
        .into_iter()
        .map(row)
        .collect();
    print(scene, text, "no file is open")
}

/// Returns the steps that go to each pane, for `:windo`.
pub(super) fn each_pane(scene: &Scene<'_>) -> Vec<Step> {
    let geometry = &scene.ws.geometry;
    let windows = match scene.ws.has_panes() {
        true => geometry.panes.shown.panes(),
        false => geometry.visible_windows().collect(),
    };
    let is_file = |window: &_| {
        let buffer = scene.ws.buffer(ViewId::Body(*window));
        buffer.is_some_and(|it| it.kind() == BufferKind::File)
    };
    let files = windows.into_iter().filter(is_file);
    files
        .map(|it| Command::from(Act::Focus(it)).into())
        .collect()
}

/// Runs `:copen`.
pub(super) fn open_panel(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    play([match scene.ws.geometry.panes.shown.visible_panel() {
        Some(window) => Command::from(Act::Focus(window)).into(),
        None => Step::Input(Input::action("toggle-panel")),
    }])
}

/// Runs `:cclose`.
pub(super) fn close_panel(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    if !scene.ws.has_panes() {
        return miss(panes::NO_PANES);
    }
    panes::close_panel(scene.ws);
    Ok(Next::Nothing)
}

/// Runs `:diffthis`. The second one shows the comparison.
pub(super) fn compare_this(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    let own = scene.body().map(|(_, it)| it.name().to_owned());
    let own = own.ok_or(Failure::Evident)?;
    if own.is_empty() {
        return Err("only files can be compared; save this one first".into());
    }
    if let Some(first) = scene.memory.compared.take_if(|first| *first != own) {
        return play([apex(format!("Compare {}", name::quote(&first)))]);
    }
    scene.memory.compared = Some(own);
    scene
        .ws
        .info("run :diffthis in the file to compare this one with");
    Ok(Next::Nothing)
}

/// Runs `:diffsplit`, which leaves the cursor in the named file.
pub(super) fn compare_with(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let path = call
        .files
        .pop()
        .ok_or("name the file to compare this one with")?;
    scene.memory.compared = None;
    play([ex("diffthis"), opening(path, Arrival::Edit), ex("diffthis")])
}

/// Runs `:diffoff`.
pub(super) fn stop_comparing(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    scene.memory.compared = None;
    match scene.ws.comparisons.shown() {
        Some(_) => play([Step::Input(Input::action("close-comparison"))]),
        None => Ok(Next::Nothing),
    }
}
