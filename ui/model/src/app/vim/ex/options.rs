//! `:set`, and the commands that list registers and marks.

use std::fmt::Write as _;

use apex_config::settings::SETTINGS;
use apex_core::editing::BufferSettings;
use apex_core::editing::indent::{self, Indent};
use apex_core::editing::vi::lines;
use apex_core::exec::Invocation;
use apex_core::text::name::one_line;

use super::call::{Call, apex, play};
use crate::app::commands::settings;
use crate::app::failure::Result;
use crate::app::input::queue::Step;
use crate::app::vim::scene::{Next, Scene};

/// vim's switches: their names, apex's setting, and its values for on and off.
const SWITCHES: [(&str, &str, [&str; 2]); 8] = [
    ("number nu", "line-numbers", ["on", "off"]),
    ("relativenumber rnu", "line-numbers", ["relative", "on"]),
    ("wrap", "wrap", ["words", "off"]),
    ("list", "whitespace", ["on", "off"]),
    ("ignorecase ic", "vim.ignore-case", ["on", "off"]),
    ("smartcase scs", "vim.ignore-case", ["smart", "on"]),
    ("autoindent ai", "indent", ["on", "off"]),
    ("title", "title", ["on", "off"]),
];
/// The switches that describe what apex does anyway.
const ALWAYS_ON: [&str; 7] = [
    "hlsearch",
    "hls",
    "incsearch",
    "is",
    "hidden",
    "paste",
    "nopaste",
];
/// The characters of a register or a line that are listed.
const LISTED_COUNT_MAX: usize = 200;

pub(super) fn set(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let mut steps = Vec::new();
    for word in call.argument.split_whitespace() {
        steps.extend(set_one(scene, word)?);
    }
    Ok(Next::Play(if call.argument.is_empty() {
        vec![apex("Settings")]
    } else {
        steps
    }))
}

fn set_one(scene: &mut Scene<'_>, word: &str) -> Result<Option<Step>> {
    let switch = |name: &str| {
        SWITCHES
            .iter()
            .find(|it| it.0.split(' ').any(|known| known == name))
    };
    let (key, value) = match word.split_once('=') {
        Some(("tabstop" | "ts", width)) => return Ok(Some(apex(format!("Tab {width}")))),
        Some(("textwidth" | "tw", width)) => ("reflow.width", width),
        Some(("shiftwidth" | "sw" | "softtabstop" | "sts", width)) => {
            return Ok(Some(apex(format!("Indent {width}"))));
        }
        Some(("filetype" | "ft", name)) => return Ok(Some(apex(format!("Language {name}")))),
        Some(("fileformat" | "ff", "unix")) => return Ok(Some(apex("Eol lf"))),
        Some(("fileformat" | "ff", "dos")) => return Ok(Some(apex("Eol crlf"))),
        Some(("scrolloff" | "so", rows)) => ("scroll-margin", rows),
        Some(("clipboard" | "cb", value)) => {
            ("vim.clipboard", if value.is_empty() { "off" } else { "on" })
        }
        Some((key, value)) if SETTINGS.iter().any(|it| it.key == key) => (key, value),
        None if matches!(word, "noexpandtab" | "noet") => return Ok(Some(apex("Indent tabs"))),
        None if matches!(word, "expandtab" | "et") => return Ok(expand_tabs(scene)),
        None if ALWAYS_ON.contains(&word) => return Ok(None),
        _ => match (switch(word), word.strip_prefix("no").and_then(switch)) {
            (Some((_, key, [on, _])), _) => (*key, *on),
            (_, Some((_, key, [_, off]))) => (*key, *off),
            _ => return Err(format!("{word} is not a supported option; see Help vim").into()),
        },
    };
    settings::set(scene.ws, key, value)?;
    Ok(None)
}

/// Returns the step that indents by as many spaces as a tab is wide, unless the file has spaces.
fn expand_tabs(scene: &Scene<'_>) -> Option<Step> {
    let settings = BufferSettings::new(scene.ws.state(), scene.ws.buffer(scene.view)?);
    let has_tabs = indent::unit(&settings) == Indent::Tab;
    has_tabs.then(|| apex(format!("Indent {}", indent::tab_stop(&settings))))
}

pub(super) fn list_registers(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    if scene.memory.registers.has_private {
        return Err("the registers are not listed, because they may hold private text".into());
    }
    let mut text = String::new();
    for (name, clip) in scene.memory.registers.iter() {
        let start: String = clip.text().chars().take(LISTED_COUNT_MAX).collect();
        writeln!(text, "\"{name}  {}", one_line(&start)).ok();
    }
    print(scene, text, "the registers are empty")
}

pub(super) fn list_marks(scene: &mut Scene<'_>, _: &mut Call<'_>) -> Result<Next> {
    let cx = scene.cx()?;
    let marks = &scene.memory.marks;
    let mut text = String::new();
    let own = scene.ws.text(scene.view).map_or("", |(_, it, _)| it.name());
    for name in marks.names(scene.ws, scene.view) {
        let place = match marks.elsewhere(scene.ws, scene.view, name) {
            Some((path, q)) => format!("{path}:#{q}"),
            None => format!(
                "{own}:{}",
                lines::number(cx.text(), marks.get(scene.ws, scene.view, name)?) + 1
            ),
        };
        writeln!(text, "{name}  {place}").ok();
    }
    print(scene, text, "no mark is set")
}

fn print(scene: &mut Scene<'_>, text: String, if_empty: &str) -> Result<Next> {
    if text.is_empty() {
        scene.ws.info(if_empty);
        return Ok(Next::Nothing);
    }
    let directory = scene.ws.directory(scene.view);
    play([Step::Run(Invocation::Print { directory, text })])
}
