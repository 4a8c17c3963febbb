//! Insert and Replace mode. The editor does the typing; this begins, repeats and ends it.

use apex_editing::clip::{Clip, Shape};
use apex_editing::vi::lines;
use apex_editing::vi::motion::{self, Purpose, Request};
use apex_editing::vi::operator::Side;
use apex_editing::vi::region::END_OF_LINE;
use apex_editing::{Context, typing};
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::plan::Plan;
use apex_replica::replica::anchor::Gravity;
use apex_replica::selection::{Selection, Selections};
use apex_replica::text::Span;
use apex_replica::text::edit::{Bias, Splice};

use super::mode::{Afterwards, Insertion, State};
use super::scene::{Next, Scene};
use super::{marks, window};
use crate::app::editor::splices;
use crate::app::failure::{Failure, Result, miss};
use crate::app::input::queue::Step;
use crate::app::workspace::Workspace;
use crate::input::vim::command::{Act, Command, Entrance, Typing, Way};
use crate::input::{Edit, Erase, Input, Motion};

/// The register that holds the last typed text.
const TYPED: char = '.';

pub(super) fn enter(scene: &mut Scene<'_>, entrance: Entrance, command: &Command) -> Result {
    scene.check_writable()?;
    let cx = scene.cx()?;
    let text = cx.text();
    let each = |place: &dyn Fn(u64) -> u64| {
        cx.selections()
            .transform(|it| Selection::cursor(place(it.head)))
            .into()
    };
    let plan = match entrance {
        Entrance::Character(Side::After) => each(&|q| lines::after_character(&cx, q)),
        Entrance::Character(_) | Entrance::Replace => each(&|q| q),
        Entrance::Line(Side::After) => each(&|q| lines::around(text, q).q1),
        Entrance::Line(_) => each(&|q| lines::indent_end(text, lines::number(text, q))),
        Entrance::FirstColumn => each(&|q| lines::around(text, q).q0),
        Entrance::Last => {
            let last = scene.marked(marks::LAST_INSERT).ok();
            each(&|q| last.unwrap_or(q))
        }
        Entrance::NewLine(side) if scene.memory.is_pasting => open_bare(scene, &cx, side),
        Entrance::NewLine(Side::After) => {
            typing::open_below(&window::below_folds(scene.ws, scene.view, &cx))
        }
        Entrance::NewLine(_) => typing::open_above(&cx),
    };
    let is_file = |it: &Buffer| it.kind() == BufferKind::File;
    let is_filling = text.is_empty() && scene.ws.text(scene.view).is_some_and(|it| is_file(it.1));
    scene.edit(plan)?;
    scene.memory.filling = is_filling.then_some(scene.view);
    let insertion = begin(scene, command.clone(), command.count);
    insertion.has_own_line = matches!(entrance, Entrance::NewLine(_));
    insertion.overwritten = (entrance == Entrance::Replace).then(Vec::new);
    Ok(())
}

/// Returns the plan that opens lines without indentation or a comment's mark.
fn open_bare(scene: &Scene<'_>, cx: &Context<'_>, side: Side) -> Plan {
    let is_below = side == Side::After;
    let edges = cx.selections().transform(|cursor| {
        let line = lines::around(cx.text(), cursor.head);
        Selection::cursor(if is_below { line.q1 } else { line.q0 })
    });

    let line_break = |at| splices::replacement(scene.ws, scene.view, at, "\n");
    let breaks: Vec<_> = edges.spans().map(line_break).collect();
    let cursors = edges.map(&breaks, if is_below { Bias::Right } else { Bias::Left });
    Plan::new(breaks, cursors)
}

/// Enters Insert mode at the view's cursors. The typing is entered `count` times.
pub(super) fn begin<'a>(
    scene: &'a mut Scene<'_>,
    command: Command,
    count: Option<u64>,
) -> &'a mut Insertion {
    let start = scene.ws.selections(scene.view).primary().head;
    scene.memory.changes.keep_line(scene.ws, scene.view, start);
    *scene.state = State::Insert(Insertion {
        steps: vec![command.into()],
        repeat_count: count.unwrap_or(1) - 1,
        start: scene.ws.anchor(scene.view, start, Gravity::Left),
        ..Insertion::default()
    });
    scene.state.insertion().expect("the state was just set")
}

/// Goes on typing as another change, after the cursor has moved or a command has run.
pub(super) fn resume<'a>(scene: &'a mut Scene<'_>, is_replacing: bool) -> &'a mut Insertion {
    scene.editor.hold_undo_step(scene.ws);
    let entrance = if is_replacing {
        Entrance::Replace
    } else {
        Entrance::Character(Side::Before)
    };
    let insertion = begin(scene, Act::Insert(entrance).into(), None);
    insertion.is_resumed = true;
    insertion.overwritten = is_replacing.then(Vec::new);
    insertion
}

/// Returns to the end of a line after one command, if the cursor was there or has gone there.
fn resume_after_command(scene: &mut Scene<'_>, line_end: Option<u64>) -> Result {
    let cx = scene.cx()?;
    let cursors = cx.selections().transform(|it| {
        let line = lines::number(cx.text(), it.head);
        let next = lines::after_character(&cx, it.head);
        let wants_end = Some(line) == line_end || it.goal == Some(END_OF_LINE);
        let is_last = next == lines::content(cx.text(), line).q1;
        Selection::cursor(if wants_end && is_last { next } else { it.head })
    });
    scene.go(cursors);
    resume(scene, false);
    Ok(())
}

/// Returns the ending in which the cursor goes back to the corner of a block.
pub(super) fn return_to(scene: &Scene<'_>, corner: u64) -> Afterwards {
    let anchor = scene.ws.anchor(scene.view, corner, Gravity::Left);
    anchor.map_or(Afterwards::First, Afterwards::At)
}

pub(super) fn run(scene: &mut Scene<'_>, typing: Typing, command: &Command) -> Result<Next> {
    match typing {
        Typing::End | Typing::Pause => return end(scene, typing),
        Typing::Resume(line_end) => {
            return resume_after_command(scene, line_end).map(|()| Next::Nothing);
        }
        Typing::Register => {
            let clip = scene.register(command.character.ok_or(Failure::Evident)?)?;
            return Ok(inserting(clip.text().into()));
        }
        Typing::Literal => return Ok(inserting(command.character.ok_or(Failure::Evident)?.into())),
        Typing::Copy(way) => {
            return neighbour(&scene.cx()?, way)
                .map(inserting)
                .ok_or(Failure::Evident);
        }
        Typing::CompleteLine => return rest_of_line(&scene.cx()?).map(inserting),
        // It follows from the typing, also when that is repeated.
        Typing::Wrap => return wrap(scene).map(|()| Next::Nothing),
        Typing::Outdent => outdent(scene)?,
        Typing::EraseWord | Typing::EraseLine => erase(scene, typing)?,
        Typing::Overwrite => overwrite(scene, command.character.ok_or(Failure::Evident)?)?,
        Typing::Restore => restore(scene)?,
        Typing::BreakUndo => scene.editor.hold_undo_step(scene.ws),
    }
    if let Some(insertion) = scene.state.insertion().filter(|it| !it.is_repeating) {
        insertion.steps.push(command.clone().into());
    }
    Ok(Next::Nothing)
}

fn inserting(text: String) -> Next {
    Next::Play(vec![Step::Input(Input::Edit(Edit::Insert(text)))])
}

/// Returns the character in the cursor's column of the next or the previous line.
fn neighbour(cx: &Context<'_>, way: Way) -> Option<String> {
    let text = cx.text();
    let q = cx.selections().primary().head;
    let line = lines::number(text, q).checked_add_signed(way.signed(1));
    let line = line.filter(|line| *line <= lines::last(text))?;
    let at = lines::at_column(cx, line, lines::column(cx, q));
    let end = lines::content(text, line).q1;
    (at < end).then(|| text.slice(Span::new(at, lines::after_character(cx, at))))
}

/// Returns the rest of the nearest earlier line that starts like the cursor's, wrapping around.
fn rest_of_line(cx: &Context<'_>) -> Result<String> {
    let text = cx.text();
    let q = cx.selections().primary().head;
    let own = lines::number(text, q);
    let typed = text.slice(Span::new(lines::indent_end(text, own).min(q), q));
    let found = (own + 1..=lines::last(text))
        .chain(0..own)
        .rev()
        .find_map(|line| {
            let other = text.slice(lines::content(text, line));
            let rest = other.trim_start().strip_prefix(&typed)?;
            (!rest.is_empty()).then(|| rest.to_owned())
        });
    found.map_or_else(|| miss("no other line starts like this one"), Ok)
}

/// Breaks each line that is too wide at the last blanks that leave a part which fits, or else at
/// the first ones.
fn wrap(scene: &mut Scene<'_>) -> Result {
    let width = scene.memory.text_width.unwrap_or(u64::MAX);
    let cx = scene.cx()?;
    let text = cx.text();
    let is_blank = |q| matches!(text.char_at(q), Some(' ' | '\t'));
    let wide = cx.selections().iter();
    let wide = wide.filter(|cursor| lines::column(&cx, cursor.head) > width);
    let gaps = wide.filter_map(|cursor| {
        let line = lines::number(text, cursor.head);
        // The blanks after the mark of a comment or a list are not a place to break.
        let mut words = lines::indent_end(text, line)..cursor.head;
        let first = words.find(|q| text.char_at(*q).is_some_and(char::is_alphabetic))?;
        let mut starts = (first + 1..cursor.head).filter(|q| is_blank(*q) && !is_blank(q - 1));
        let limit = lines::at_column(&cx, line, width);
        let fitting = starts.clone().take_while(|q| *q <= limit).last();
        let start = fitting.or_else(|| starts.next())?;
        let end = (start..cursor.head).find(|q| !is_blank(*q))?;
        Some(Selection::new(start, end))
    });
    let Some(gaps) = Selections::new(gaps, 0) else {
        return Ok(());
    };
    let plan = typing::newline(&cx.clone().with_selections(gaps));
    scene.edit(Plan::following(plan.splices, cx.selections()))
}

/// Removes one level of indentation, or all of it together with a `0` or `^` that was just typed.
fn outdent(scene: &mut Scene<'_>) -> Result {
    let last = scene.state.insertion().and_then(|it| it.steps.last());
    let is_total =
        matches!(last, Some(Step::Input(Input::Edit(Edit::Type(it)))) if it == "0" || it == "^");
    let cx = scene.cx()?;
    if !is_total {
        return scene.edit(apex_editing::lines::outdent(&cx));
    }
    let text = cx.text();
    let mut spans: Vec<Span> = cx
        .selections()
        .iter()
        .flat_map(|it| {
            let line = lines::number(text, it.head);
            [
                Span::new(lines::content(text, line).q0, lines::indent_end(text, line)),
                Span::new(lines::before(&cx, it.head), it.head),
            ]
        })
        .filter(|it| !it.is_empty())
        .collect();
    spans.sort_unstable();
    spans.dedup();
    let splices = spans.into_iter().map(|it| Splice::new(it, ""));
    scene.edit(Plan::following(splices.collect(), cx.selections()))
}

/// Returns whether an arrow would leave the line sideways, or the text.
pub(super) fn is_at_edge(ws: &Workspace, view: ViewId, motion: Motion) -> bool {
    let Some((buffer, (flow, _))) = ws.buffer(view).zip(ws.flow(view)) else {
        return false;
    };
    let text = buffer.text();
    let dot = ws.dot(view);
    let is_in_row_of = |q| flow.row_start(text, q) == flow.row_start(text, dot.q0);
    dot.is_empty()
        && match motion {
            Motion::Left => dot.q0 == lines::around(text, dot.q0).q0,
            Motion::Right => dot.q0 == lines::around(text, dot.q0).q1,
            Motion::Up => is_in_row_of(text.content_start()),
            Motion::Down => is_in_row_of(lines::around(text, text.len()).q1),
            _ => false,
        }
}

/// Ends the last line of a file that was empty, because vim's files always have that ending.
fn end_last_line(scene: &mut Scene<'_>) -> Result {
    let cx = scene.cx()?;
    let end = cx.text().len();
    if cx
        .text()
        .chars_before(end)
        .next()
        .is_none_or(|last| last == '\n')
    {
        return Ok(());
    }
    let splices = vec![splices::replacement(
        scene.ws,
        scene.view,
        Span::at(end),
        "\n",
    )];
    scene.edit(Plan::new(splices, cx.selections().clone()))
}

fn end(scene: &mut Scene<'_>, typing: Typing) -> Result<Next> {
    let insertion = scene.state.insertion().ok_or(Failure::Evident)?;
    if let count @ 1.. = std::mem::take(&mut insertion.repeat_count)
        && (insertion.steps.len() > 1 || insertion.has_own_line)
    {
        insertion.is_repeating = true;
        let newline = insertion
            .has_own_line
            .then_some(Step::Input(Input::Edit(Edit::Newline)));
        let typed = newline
            .into_iter()
            .chain(insertion.steps[1..].iter().cloned());
        let again = Command::from(Act::InInsert(typing)).into();
        return Ok(Next::Play(vec![
            Step::Repeat(typed.collect(), count),
            Step::Barrier,
            again,
        ]));
    }
    let is_untouched = match insertion.steps[1..].last() {
        Some(last) => matches!(last, Step::Input(Input::Edit(Edit::Newline))),
        None => insertion.has_own_line,
    };
    if is_untouched && typing == Typing::End && !scene.ws.session.is_watcher {
        // The mode must end even if the text cannot be changed.
        drop(remove_indentation(scene));
    }
    if typing == Typing::End && scene.memory.filling.take() == Some(scene.view) {
        drop(end_last_line(scene));
    }
    let cx = scene.cx()?;
    let head = cx.selections().primary().head;
    let text = cx.text();
    let mut cursors = cx.selections().transform(|it| match typing {
        Typing::End => {
            Selection::cursor(lines::before(&cx, it.head).max(lines::around(text, it.head).q0))
        }
        _ => Selection::cursor(it.head),
    });
    let State::Insert(insertion) = std::mem::take(scene.state) else {
        return Err(Failure::Evident);
    };
    match &insertion.afterwards {
        Afterwards::All => {}
        Afterwards::First => cursors = cursors[0].into(),
        Afterwards::At(corner) => cursors = Span::at(corner.get(scene.ws.node())).into(),
    }
    scene.mark([marks::LAST_INSERT], [head]);
    remember(scene, insertion, head);
    scene.go(cursors);
    Ok(Next::Nothing)
}

/// Keeps the typing that has ended at `end` for `.`, and sets the marks and the register for it.
pub(super) fn remember(scene: &mut Scene<'_>, insertion: Insertion, end: u64) {
    let Insertion {
        mut steps, start, ..
    } = insertion;
    if steps.len() > 1 {
        let start = start.map_or(end, |it| it.get(scene.ws.node())).min(end);
        scene.mark(marks::CHANGED, [start, end]);
        scene.mark([marks::LAST_CHANGE], [end.saturating_sub(1).max(start)]);
        let clip = Clip::new(typed_text(&steps), Shape::Characters);
        scene.memory.registers.set(TYPED, clip.into());
    }
    if steps.len() > 1 || !insertion.is_resumed {
        steps.push(Command::from(Act::InInsert(Typing::End)).into());
        scene.memory.last_change = steps;
    }
}

fn typed_text(steps: &[Step]) -> String {
    let mut text = String::new();
    for step in steps {
        match step {
            Step::Input(Input::Edit(Edit::Erase(Erase::Char))) => drop(text.pop()),
            Step::Input(Input::Edit(edit)) => text.extend(edit.text()),
            _ => {}
        }
    }
    text
}

/// Removes the blanks that end an untouched new line: its indentation, or those after its mark.
fn remove_indentation(scene: &mut Scene<'_>) -> Result {
    let cx = scene.cx()?;
    let blank = cx.selections().iter().filter_map(|it| {
        let line = cx.text().line_content(it.head);
        let before = cx.text().chars_before(it.head);
        let count = before.take_while(|c| matches!(c, ' ' | '\t')).count() as u64;
        (it.head == line.q1 && count > 0)
            .then(|| Splice::new(Span::new(line.q1 - count, line.q1), ""))
    });
    let plan = Plan::following(blank.collect(), cx.selections());
    scene.edit(plan)
}

/// Erases back to the start of a word or of the line's text, but first to where the typing began.
fn erase(scene: &mut Scene<'_>, typing: Typing) -> Result {
    let start = scene.state.insertion().and_then(|it| it.start.clone());
    let start = start.map(|it| it.get(scene.ws.node()));
    let cx = scene.cx()?;
    let text = cx.text();
    let erased = cx.selections().transform(|it| {
        let q = it.head;
        let line = text.line_content(it.head);
        let indent_end = lines::indent_end(text, lines::number(text, q));
        let to = match typing {
            _ if !it.is_empty() => return it,
            _ if q == line.q0 => lines::before(&cx, q),
            Typing::EraseLine if indent_end < q => indent_end,
            Typing::EraseLine => line.q0,
            _ => motion::PREVIOUS_WORD
                .land(&cx, it, Request::new(None, Purpose::Select))
                .at
                .max(line.q0),
        };
        Selection::new(start.filter(|it| (to..q).contains(it)).unwrap_or(to), q)
    });
    if scene.state.is_replace() {
        let count = erased.primary().span().len();
        return (0..count).try_for_each(|_| restore(scene));
    }
    let plan = typing::erase(
        &cx.clone().with_selections(erased),
        typing::Extent::Selection,
    );
    scene.edit(plan)
}

fn overwrite(scene: &mut Scene<'_>, new: char) -> Result {
    let cx = scene.cx()?;
    let old = |it: &Selection| match new {
        '\n' => Span::at(it.head),
        _ => Span::new(it.head, lines::after_character(&cx, it.head)),
    };
    let spans: Vec<Span> = cx.selections().iter().map(old).collect();
    let overwritten = spans.iter().map(|span| cx.text().slice(*span)).collect();
    let plan = match new {
        '\n' if scene.memory.is_pasting => Clip::from(String::from(new)).paste(&cx, false)?,
        '\n' => typing::continued_line(&cx),
        _ => {
            let splices = spans
                .iter()
                .map(|span| Splice::new(*span, String::from(new)));
            Plan::following(splices.collect(), &heads(&cx))
        }
    };
    scene.edit(plan)?;
    let stack = scene.state.overwritten();
    stack.ok_or(Failure::Evident)?.push(overwritten);
    Ok(())
}

fn heads(cx: &Context<'_>) -> Selections {
    cx.selections().transform(|it| Selection::cursor(it.head))
}

/// Moves left, and brings back what the last key has overwritten.
fn restore(scene: &mut Scene<'_>) -> Result {
    let old = scene.state.overwritten().and_then(Vec::pop);
    let cx = scene.cx()?;
    let typed = heads(&cx).transform(|it| Selection::new(it.head, lines::before(&cx, it.head)));
    let splices = typed
        .spans()
        .zip(old.into_iter().flatten())
        .map(|(at, old)| Splice::new(at, old));
    let splices: Vec<_> = splices.filter(|it| !it.at.is_empty()).collect();
    let cursors = typed
        .transform(|it| Selection::cursor(it.head))
        .map(&splices, Bias::Left);
    scene.edit(Plan::new(splices, cursors))
}
