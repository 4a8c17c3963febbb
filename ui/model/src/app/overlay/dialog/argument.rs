//! Asks for the argument of a row, and completes its command line or its setting with the
//! answer.

use apex_commands::exec::path::resolve;
use apex_commands::exec::{Invocation, Resolution, Saving};
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::overlay::{self, Location};
use apex_replica::text::name;

use super::list::item;
use super::picker::{Completion, Picker, Unlisted};
use crate::app::events::Effect;
use crate::app::failure::{Result, miss};
use crate::app::intent::Intent;
use crate::app::settings;
use crate::app::table::{Answers, ArgumentPrompt, Purpose};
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
        Answers::Text | Answers::Arguments | Answers::Path => {
            options.query = prompt.present.clone().unwrap_or_default();
            Picker::new(options, Shape::Line, ws.now)
        }
        Answers::OneOf(choices) | Answers::Suggested(choices) => {
            let mut picker = Picker::new(options, Shape::List, ws.now);
            add_choices(&mut picker, choices, prompt);
            picker
        }
    };

    if matches!(prompt.answers, Answers::Path) {
        picker.completion = Completion::Always;
    }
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

pub(super) fn conclude(
    ws: &mut Workspace,
    prompt: &ArgumentPrompt,
    picker: &Picker,
) -> Result<Option<Intent>> {
    let typed = picker.options.query.trim();
    let answer = picker.list.selected_label().unwrap_or(typed);
    match &prompt.purpose {
        Purpose::Command(line) => complete(ws, prompt, line, answer).map(Some),
        Purpose::SaveAs(view) => save_as(ws, *view, answer).map(Some),
        Purpose::Resolve(resolution, index) => {
            let mut resolution = resolution.clone();
            let save = &mut resolution.saves[*index];
            save.path = Some(path_to_save(ws, save.view, answer)?);
            Ok(Some(Intent::Run(Invocation::Resolve(resolution))))
        }
        Purpose::Forward => forward(ws, answer).map(|()| None),
        Purpose::Setting { key, root: None } => settings::keep(ws, key, answer).map(|()| None),
        Purpose::Setting {
            key,
            root: Some(root),
        } => settings::keep_for_project(ws, root, key, answer).map(|()| None),
    }
}

/// Completes a prompt's command line with the file that was chosen in a picker.
pub(super) fn conclude_with_file(
    ws: &Workspace,
    prompt: &ArgumentPrompt,
    file: Option<Location>,
) -> Result<Option<Intent>> {
    match (&prompt.purpose, file) {
        (Purpose::Command(line), Some(file)) => complete(ws, prompt, line, &file.path).map(Some),
        _ => miss("nothing was done, because that row is not a file"),
    }
}

fn forward(ws: &mut Workspace, answer: &str) -> Result {
    let ports = answer.parse()?;
    if ws.session.is_offline() {
        return miss("cannot forward a port while offline; try again after reconnecting");
    }
    ws.effects.push(Effect::Forward(ports));
    Ok(())
}

/// Returns the prompt for the next of an answer's texts that has no file, and shows that text.
pub(super) fn missing_name(ws: &mut Workspace, answer: &Resolution) -> Option<ArgumentPrompt> {
    let has_no_file =
        |buffer: &Buffer| buffer.kind() != BufferKind::File || buffer.name().is_empty();
    let needs_name =
        |save: &Saving| save.path.is_none() && ws.buffer(save.view).is_some_and(has_no_file);
    let index = answer.saves.iter().position(needs_name)?;

    ws.set_focus(answer.saves[index].view);
    ws.arrange();
    Some(ArgumentPrompt {
        purpose: Purpose::Resolve(answer.clone(), index),
        ..ArgumentPrompt::for_command("Save as", "Put", Answers::Path)
    })
}

fn path_to_save(ws: &Workspace, view: ViewId, name: &str) -> Result<String> {
    if name.is_empty() {
        return miss("nothing was saved, because the name was empty");
    }
    Ok(resolve(ws.state(), &ws.directory(view), name))
}

fn save_as(ws: &Workspace, view: ViewId, name: &str) -> Result<Intent> {
    let path = path_to_save(ws, view, name)?;
    if ws.buffer(view).is_some_and(|file| file.name() == path) {
        return Ok(Intent::command(view, "Put"));
    }
    Ok(Intent::Run(Invocation::SaveAs {
        view,
        path,
        is_forced: false,
    }))
}

fn complete(ws: &Workspace, prompt: &ArgumentPrompt, line: &str, answer: &str) -> Result<Intent> {
    if answer.is_empty() && !matches!(prompt.answers, Answers::Arguments) {
        return miss("nothing was done, because the answer was empty");
    }

    let is_built_in = prompt.tool.is_empty();
    let mut argument = answer.to_owned();
    if matches!(prompt.answers, Answers::Path) {
        argument = resolve(ws.state(), &ws.directory(ws.command_view()), answer);
        // The other built-in commands split their argument into names.
        let takes_rest_of_line = !is_built_in || line == "AddFolder";
        if !takes_rest_of_line {
            argument = name::quote(&argument).into();
        }
    }

    let line = format!("{line} {argument}");
    if is_built_in {
        return Ok(Intent::Submit(line));
    }
    let tool = prompt.tool.clone();
    Ok(Intent::Input(Input::Tool { tool, line }))
}
