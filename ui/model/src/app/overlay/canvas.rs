//! Where overlays are shown: in the cells of a terminal, or as the elements of a page.

use crate::app::screen::sheet::Sheet;
use crate::app::table::capitalized;
use crate::app::workspace::Workspace;
use crate::browser::parts::{Button, Dialog, Field, Group, Part, Row, Seat, Table};
use crate::input::control::{Command, Control};
use crate::input::key::Key;
use crate::layout::wrap::spelled;
use crate::view::floating::field::FieldView;
use crate::view::floating::keys::KeyHints;
use crate::view::floating::{self, banner, secret};
use crate::view::grid::Grid;
use crate::view::overlays;

pub(crate) enum Canvas<'a, 'b> {
    Cells(&'a mut Grid),
    Page(&'a mut Sheet<'b>),
}

/// A line of input in the row of messages.
pub(crate) struct Line<'a> {
    /// The words that keys answer, if there are no fields.
    pub(crate) question: &'a str,
    /// The fields, each with the words before it.
    pub(crate) fields: &'a [(&'a str, FieldView<'a>)],
    /// The index of the field that has the keyboard.
    pub(crate) active: usize,
    pub(crate) hint: &'a str,
    /// The keys, as a terminal names them in the cells after the hint, and as a page offers them.
    pub(crate) keys: &'a dyn Fn(u16) -> String,
    pub(crate) buttons: &'a dyn Fn() -> Vec<Button>,
}

impl Canvas<'_, '_> {
    pub(crate) fn line(&mut self, ws: &Workspace, line: &Line<'_>) {
        // The line covers the place of messages, such as that a key has done nothing.
        let hint = match ws.message.text.as_str() {
            "" => line.hint.to_owned(),
            message => format!("{}   {message}", line.hint.trim_end()),
        };
        match self {
            Self::Cells(grid) if line.fields.is_empty() => {
                let keys = (line.keys)(grid.size.width);
                let keys = FieldView::fixed(&keys, keys.len());
                overlays::prompt(grid, &[(line.question, keys)], 0, &hint);
            }
            Self::Cells(grid) => {
                let rest = overlays::prompt(grid, line.fields, line.active, &hint);
                overlays::add_hint(grid, rest, &(line.keys)(rest.width));
            }
            Self::Page(sheet) => {
                let mut fields = Vec::new();
                for (index, (label, view)) in line.fields.iter().enumerate() {
                    fields.push(Field {
                        control: Control::Field(index).into(),
                        label: if index == 0 { "" } else { label.trim_end() }.into(),
                        is_active: index == line.active,
                        ..field(*view)
                    });
                }
                let title = line
                    .fields
                    .first()
                    .map_or(line.question, |(label, _)| label);
                let dialog = Dialog {
                    seat: Seat::Line,
                    title: title.trim_end().into(),
                    fields,
                    note: spelled(hint.trim()),
                    buttons: (line.buttons)(),
                    ..Dialog::default()
                };
                add_dialog(sheet, "line", dialog);
            }
        }
    }

    /// Shows the completions of a line.
    pub(super) fn words(&mut self, words: &[String]) {
        match self {
            Self::Cells(grid) => overlays::list(grid, words),
            Self::Page(sheet) => {
                let dialog = Dialog {
                    seat: Seat::Corner,
                    title: "Completions".into(),
                    text: sheet.spans(&words.join("\n"), sheet.role(&["ui.popup"]), &[], &[]),
                    dismiss: Some(Control::key("Esc").into()),
                    ..Dialog::default()
                };
                add_dialog(sheet, "words", dialog);
            }
        }
    }

    pub(crate) fn banner(&mut self, contents: &banner::Contents<'_>) {
        match self {
            Self::Cells(grid) => banner::paint(grid, contents),
            Self::Page(sheet) => {
                let [plain, strong] = [&["ui.question"][..], &["ui.question", "markup.bold"]]
                    .map(|names| sheet.role(names));
                let mut text = sheet.spans(&spelled(contents.subject), strong, &[], &[]);
                let detail = spelled(&format!(" {}", contents.detail));
                text.extend(sheet.spans(&detail, plain, &[], &[]));
                let dialog = Dialog {
                    seat: Seat::Question,
                    title: contents.title.into(),
                    text,
                    buttons: answers(contents.answers),
                    ..Dialog::default()
                };
                add_dialog(sheet, "question", dialog);
            }
        }
    }

    pub(super) fn secret(&mut self, contents: &secret::Contents<'_>) {
        match self {
            Self::Cells(grid) => secret::paint(grid, contents),
            Self::Page(sheet) => {
                let dialog = Dialog {
                    title: spelled(contents.title),
                    origin: spelled(contents.origin),
                    text: sheet.spans(contents.text, sheet.role(&["ui.popup"]), &[], &[]),
                    fields: vec![field(contents.answer)],
                    buttons: answers(contents.answers),
                    ..Dialog::default()
                };
                add_dialog(sheet, "secret", dialog);
            }
        }
    }

    pub(super) fn keys(&mut self, hints: &KeyHints<Key>) {
        match self {
            Self::Cells(grid) => hints.paint(grid),
            Self::Page(sheet) => sheet.add("keys", menu(hints)),
        }
    }
}

fn menu(hints: &KeyHints<Key>) -> Part {
    let button = |index: usize| {
        let hint = &hints.hints[index];
        let control = hint
            .key
            .map(|key| Control::Answer(Command::key(key)).into());
        Button {
            control,
            is_current: hints.selected == Some(index),
            ..Button::plain(&hint.label).with_key(&hint.name)
        }
    };
    let groups = hints.headings().into_iter().map(|(heading, rows)| Group {
        heading: spelled(heading),
        buttons: rows.into_iter().map(button).collect(),
    });
    let keys = [("Backspace", "back"), ("Esc", "close")];
    Part::Menu {
        title: spelled(&hints.title),
        groups: groups.collect(),
        buttons: answers(&keys[usize::from(!hints.has_parent)..]),
    }
}

pub(super) fn add_dialog(sheet: &mut Sheet<'_>, name: &str, dialog: Dialog) {
    sheet.add(name, Part::Dialog(Box::new(dialog)));
}

/// Returns a button for each key and its meaning.
pub(super) fn answers(keys: &[(&str, &str)]) -> Vec<Button> {
    let button = |(key, meaning): &(&str, &str)| {
        Button::new(&capitalized(meaning), Control::key(key)).with_key(*key)
    };
    keys.iter().map(button).collect()
}

/// Returns a button that gives an action to the overlay.
pub(super) fn action(label: &str, icon: &str, name: &str) -> Button {
    Button::new(label, Control::Answer(Command::action(name))).only_icon(icon)
}

/// Describes the only field of a dialog.
pub(super) fn field(view: FieldView<'_>) -> Field {
    let shown_before = |offset: usize| spelled(&view.text[..offset]).chars().count();
    Field {
        control: Control::Field(0).into(),
        label: String::new(),
        text: spelled(view.text),
        selection: [view.anchor, view.cursor].map(shown_before),
        is_active: true,
        hint: String::new(),
    }
}

/// Describes a row of a picker or of the completions. A press names it by `item`.
pub(super) fn row(
    sheet: &mut Sheet<'_>,
    index: usize,
    item: usize,
    row: &floating::Row<'_>,
) -> Row {
    let names = ["ui.popup", "ui.popup.selected"];
    let role = sheet.role(&names[..=usize::from(row.is_selected)]);
    let dim = sheet.grid.looks.over(role, "ui.popup.dim");
    Row {
        index,
        control: Control::Item(item, row.label.into()).into(),
        style: sheet.style(role),
        icon: "".into(),
        text: sheet.spans(row.label, role, &row.matches, &[]),
        detail: sheet.spans(row.detail, dim, &[], &[]),
        table: Table::default(),
        place: None,
        is_expanded: None,
        buttons: Vec::new(),
    }
}
