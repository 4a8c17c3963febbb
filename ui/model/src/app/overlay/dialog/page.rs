//! A picker or a prompt as a page shows it.

use apex_config::icons;

use super::list::List;
use super::preview::Preview;
use crate::app::overlay::canvas::{self, add_dialog, answers};
use crate::app::screen::sheet::{Sheet, wanted_rows};
use crate::app::workspace::Workspace;
use crate::browser::parts::{self, Dialog, Field, Seat};
use crate::input::control::Control;
use crate::layout::wrap::spelled;
use crate::view::floating::dialog::Shape;
use crate::view::floating::field::FieldView;

/// The name of its list.
pub(super) const LIST: &str = "matches";

#[derive(Debug)]
pub(super) struct Contents<'a> {
    pub(super) title: &'a str,
    pub(super) origin: &'a str,
    pub(super) shape: Shape,
    pub(super) field: FieldView<'a>,
    pub(super) count: String,
    pub(super) note: String,
    pub(super) answers: Vec<(&'a str, &'a str)>,
}

pub(super) fn describe(
    ws: &Workspace,
    sheet: &mut Sheet<'_>,
    contents: &Contents<'_>,
    list: &List,
    preview: &Preview,
) {
    let shape = contents.shape;
    let dialog = Dialog {
        seat: if shape == Shape::Corner {
            Seat::Corner
        } else {
            Seat::Top
        },
        title: spelled(contents.title),
        origin: spelled(contents.origin),
        fields: vec![Field {
            hint: contents.count.clone(),
            ..canvas::field(contents.field)
        }],
        list: (shape != Shape::Line).then(|| rows(ws, sheet, contents, list)),
        preview: (shape == Shape::ListAndPreview).then(|| excerpt(ws, sheet, preview)),
        note: spelled(&contents.note),
        buttons: answers(&contents.answers),
        dismiss: Some(Control::key("Esc").into()),
        ..Dialog::default()
    };
    add_dialog(sheet, "dialog", dialog);
}

fn rows(
    ws: &Workspace,
    sheet: &mut Sheet<'_>,
    contents: &Contents<'_>,
    list: &List,
) -> parts::List {
    let count = list.match_count();
    let current = (count > 0).then(|| list.position());
    let mut rows = Vec::new();
    for range in wanted_rows(ws, LIST, count, current) {
        for (index, (item, row)) in range.clone().zip(list.rows_in(range)) {
            let mut row = canvas::row(sheet, index, item, &row);
            if let Some(location) = &list.items[item].location {
                // An empty path stands for the label.
                let path = Some(&location.path).filter(|path| !path.is_empty());
                row.icon = icons::of_file(path.unwrap_or(&list.items[item].label)).into();
            }
            rows.push(row);
        }
    }
    parts::List {
        name: LIST.into(),
        label: spelled(contents.title),
        count,
        current,
        reveal: format!("{current:?} {} {}", contents.title, contents.field.text),
        rows,
        ..parts::List::default()
    }
}

fn excerpt(ws: &Workspace, sheet: &mut Sheet<'_>, preview: &Preview) -> parts::Preview {
    let Some(excerpt) = &preview.excerpt else {
        return parts::Preview::default();
    };
    let target = u64::from(excerpt.location.line);
    let path = spelled(&ws.relative(&excerpt.location.path));
    let mut line = |number: u64, text: &str| {
        let styles = preview.colours.lines.get(&number);
        let text = text.trim_start_matches('\u{feff}').trim_end_matches('\r');
        let styles = styles.map_or(&[][..], Vec::as_slice);
        (number, sheet.spans(text, sheet.role(&[]), &[], styles))
    };
    let lines = match &excerpt.lines {
        Ok(lines) => {
            let numbered = (u64::from(excerpt.skipped) + 1..).zip(lines);
            numbered.map(|(number, text)| line(number, text)).collect()
        }
        Err(why) => vec![line(0, why)],
    };
    parts::Preview {
        path,
        lines,
        target,
    }
}
