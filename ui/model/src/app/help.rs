//! `Help TOPIC`, and the list of everything that the user can run.

use apex_core::exec;
use apex_core::ids::ViewId;
use apex_core::model::records;
use apex_core::model::state::State;
use apex_core::replica::node::windows::Placement;
use apex_core::text::Span;

use super::bindings::{Bindings, keys_for};
use super::geometry::catalog::HELP_WINDOW;
use super::windows;
use super::workspace::Workspace;
use crate::config::nearest;
use crate::input::Input;
use crate::input::key::Sequence;
use crate::input::keymap::Keymap;

const ROWS_MIN: u16 = 16;

macro_rules! pages {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!("../../../../docs/", $name, ".md")))),*]
    };
}

/// The pages of the manual by name, with the most general first.
const PAGES: &[(&str, &str)] = pages![
    "getting-started",
    "concepts",
    "editing",
    "files",
    "search-and-replace",
    "settings",
    "commands",
    "agents",
    "build-errors",
    "cli",
    "edit-language",
    "git",
    "installation",
    "installing-tools",
    "key-bindings",
    "language-servers",
    "macros",
    "pickers",
    "plumbing",
    "project-search",
    "reading",
    "remote",
    "screen",
    "scripting",
    "security",
    "sessions",
    "sharing-tools",
    "shell",
    "snippets",
    "syntax",
    "terminals",
    "tool-services",
    "writing-tools"
];

/// Released page names, each with the page's current name.
const RENAMED: [(&str, &str); 3] = [
    ("building", "build-errors"),
    ("finding", "project-search"),
    ("search", "search-and-replace"),
];

/// A built-in command, a tool's command or a named action.
#[derive(Debug)]
pub(super) struct Command {
    pub(super) name: String,
    pub(super) arguments: &'static str,
    pub(super) help: String,
    pub(super) input: Input,
}

pub(super) fn commands(state: &State, keymap: &Keymap) -> Vec<Command> {
    let command = |name: &str, arguments, help: &str| Command {
        name: name.into(),
        arguments,
        help: help.into(),
        input: Input::command(name.to_owned()),
    };
    let mut all = Vec::new();
    for row in exec::commands() {
        let names = row
            .aliases
            .iter()
            .chain([&row.name])
            .filter(|name| !exec::is_tool_command(state, name));
        all.extend(names.map(|name| command(name, row.arguments, row.help)));
    }
    for (name, (tool, summary)) in records::COMMAND.members(state.meta()) {
        if exec::is_tool_command(state, name) {
            all.push(command(name, "", &format!("{tool}: {summary}")));
        }
    }
    all.sort_by(|a, b| a.name.cmp(&b.name));
    all.extend(keymap.actions().iter().map(|action| Command {
        input: action.input.clone(),
        ..command(action.name, "", action.help)
    }));
    all
}

/// Runs `Help TOPIC`.
pub(super) fn show(ws: &mut Workspace, bindings: &Bindings, topic: &str) {
    let text = match describe(ws, bindings, topic) {
        Ok(text) => text,
        Err(nearest) => {
            return ws.error(&format!(
                "no help for {topic}; try Help {nearest} or Help topics"
            ));
        }
    };
    if !ws.require_lead() {
        return;
    }
    let node = ws.node_mut();
    let shown = node.scratch_window(HELP_WINDOW, Placement::LastColumn);
    match shown.and_then(|(buffer, window)| node.set_scratch_text(buffer, &text).map(|()| window)) {
        Ok(window) => {
            ws.set_dot(ViewId::Body(window), Span::at(0));
            ws.set_origin(ViewId::Body(window), 0);
            ws.set_focus(ViewId::Body(window));
            windows::uncover_rows(ws, window, ROWS_MIN);
        }
        Err(error) => ws.error(&error),
    }
}

/// Returns the help for a topic, or else the most similar topic.
fn describe(ws: &Workspace, bindings: &Bindings, topic: &str) -> Result<String, String> {
    if topic == "topics" {
        let pages: Vec<_> = PAGES
            .iter()
            .map(|(name, _)| format!("Help {name}\n"))
            .collect();
        return Ok(format!(
            "A topic is a command, action, key, setting or page:\n\n{}",
            pages.concat()
        ));
    }
    let renamed = RENAMED.iter().find(|(old, _)| *old == topic);
    let topic = renamed.map_or(topic, |&(_, new)| new);
    if let Some((_, page)) = PAGES.iter().find(|(name, _)| *name == topic) {
        return Ok(unwrapped(page));
    }
    let all = commands(ws.state(), &bindings.keymap);
    let active = bindings.in_editor(ws);
    let bound = Sequence::parse(topic).ok().and_then(|keys| {
        let binding = active.iter().find(|binding| binding.keys == keys)?;
        binding.target.inputs.first()
    });
    let mut text = String::new();
    for Command {
        name,
        arguments,
        help,
        input,
    } in &all
    {
        if name.eq_ignore_ascii_case(topic) || bound == Some(input) {
            text += &format!("{}\n    {help}\n", format!("{name} {arguments}").trim_end());
            let keys = keys_for(&active, input);
            if !keys.is_empty() {
                text += &format!("    Keys: {}\n", keys.join(", "));
            }
        }
    }
    let spellings = [format!("`{topic}`"), format!("`{topic} ")];
    text += &excerpts(|passage| spellings.iter().any(|code| passage.contains(code)));
    if text.is_empty() {
        let lowercase = topic.to_lowercase();
        text = excerpts(|passage| passage.to_lowercase().contains(&lowercase));
    }
    if text.is_empty() {
        let names = all.iter().map(|command| command.name.as_str());
        return Err(nearest(topic, names.chain(PAGES.iter().map(|(name, _)| *name))).into());
    }
    Ok(text.trim_start().into())
}

/// Returns the matching paragraphs and table rows of the manual.
fn excerpts(matches: impl Fn(&str) -> bool) -> String {
    let mut text = String::new();
    for (name, page) in PAGES {
        let page = unwrapped(page);
        let passages = page
            .split("\n\n")
            .flat_map(|block| block.split(if block.contains("\n|") { "\n" } else { "\n\n" }));
        let found: Vec<_> = passages
            .filter(|passage| matches(passage))
            .map(str::trim_end)
            .collect();
        if !found.is_empty() {
            text += &format!("\nFrom Help {name}:\n\n{}\n", found.join("\n\n"));
        }
    }
    text
}

/// Joins the lines of each paragraph, so that it wraps at the window's width, and drops comments.
fn unwrapped(page: &str) -> String {
    let (mut text, mut is_code, mut is_in_paragraph) = (String::new(), false, false);
    for line in page.lines().filter(|line| !line.starts_with("<!--")) {
        let is_fence = line.trim_start().starts_with("```");
        is_code ^= is_fence;
        let is_prose = !(is_code || is_fence || line.is_empty() || line.starts_with(['|', '#']));
        let marker = line.trim_start().trim_start_matches(char::is_numeric);
        if is_in_paragraph && is_prose && !marker.starts_with("- ") && !marker.starts_with(". ") {
            text.pop();
            text += &format!(" {}\n", line.trim_start());
        } else {
            text += &format!("{line}\n");
        }
        is_in_paragraph = is_prose;
    }
    text
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_paragraphs_are_joined() {
        let kept = "\n- c\n- d\n\n```\ne\nf\n```\n|g|\n|h|\n";
        assert_eq!(
            super::unwrapped(&format!("a\nb\n{kept}")),
            format!("a b\n{kept}")
        );
    }
}
