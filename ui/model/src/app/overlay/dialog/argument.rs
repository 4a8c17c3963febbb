//! Asks for the argument of a row, and completes its command line with the answer.

use apex_core::exec::path::resolve;
use apex_core::protocol::v2::extension::overlay;
use apex_core::text::name;

use super::list::item;
use super::picker::{Picker, Unlisted};
use crate::app::failure::{Result, miss};
use crate::app::intent::Intent;
use crate::app::table::{Answers, ArgumentPrompt};
use crate::app::tools;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::floating::dialog::Shape;

pub(super) fn picker(ws: &Workspace, prompt: &ArgumentPrompt) -> Picker {
    let mut options = overlay::Picker {
        title: prompt.title.clone(),
        ..overlay::Picker::default()
    };
    if matches!(prompt.answers, Answers::Path) {
        let directory = ws.relative(&ws.directory(ws.command_view()));
        options.title += &format!(" (in {directory})");
    }

    let mut picker = match &prompt.answers {
        Answers::Text | Answers::Path => {
            options.query = prompt.present.clone().unwrap_or_default();
            Picker::new(options, Shape::Line, ws.now)
        }
        Answers::OneOf(choices) | Answers::Suggested(choices) => {
            let mut picker = Picker::new(options, Shape::List, ws.now);
            add_choices(&mut picker, choices, prompt);
            picker
        }
    };

    if !prompt.tool.is_empty() {
        picker.origin = tools::badge(ws, &prompt.tool);
    }
    picker
}

/// The present value comes first, so that Enter alone keeps it.
fn add_choices(picker: &mut Picker, choices: &[String], prompt: &ArgumentPrompt) {
    let is_open = matches!(prompt.answers, Answers::Suggested(_));
    if is_open {
        picker.unlisted = Unlisted::New("use this");
    }

    let present = prompt.present.as_ref();
    let present = present.filter(|present| is_open || choices.contains(present));
    let mut items = Vec::from_iter(present.map(|value| item(value.clone(), "current".into())));
    for choice in choices.iter().filter(|choice| Some(*choice) != present) {
        items.push(item(choice.clone(), String::new()));
    }
    picker.add(0, items, true);
    picker.list.step();
}

pub(super) fn conclude(ws: &Workspace, prompt: &ArgumentPrompt, picker: &Picker) -> Result<Intent> {
    let typed = picker.options.query.trim();
    let answer = picker.list.selected_label().unwrap_or(typed);
    if answer.is_empty() {
        return miss("nothing was done, because the answer was empty");
    }

    let is_built_in = prompt.tool.is_empty();
    let mut argument = answer.to_owned();
    if matches!(prompt.answers, Answers::Path) {
        argument = resolve(ws.state(), &ws.directory(ws.command_view()), answer);
        // A built-in command splits its argument into names. A tool gets the rest of the line.
        if is_built_in {
            argument = name::quote(&argument).into();
        }
    }

    let line = format!("{} {argument}", prompt.line);
    if is_built_in {
        return Ok(Intent::Submit(line));
    }
    let tool = prompt.tool.clone();
    Ok(Intent::Input(Input::Tool { tool, line }))
}
