//! `:set`, and the commands that list registers and marks.

use std::fmt::Write as _;

use apex_config::settings::{SETTINGS, WRAP, WRAP_PROSE};
use apex_editing::vi::lines;
use apex_replica::model::records::{ENCODING, EOL};
use apex_replica::model::switch::truth;
use apex_replica::settings::BufferSettings;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::sort::Sort;
use apex_replica::text::name::one_line;

use super::call::{Call, apex, ex, play, print};
use crate::app::failure::{Failure, Result};
use crate::app::settings;
use crate::app::vim::scene::{Next, Scene};
use crate::view::is_code;

/// vim's switches: their names, apex's setting, the values that count as on, and the one for off.
/// Switching on sets the first of those values.
#[rustfmt::skip]
const SWITCHES: &[(&str, &str, &[&str], &str)] = &[
    ("number nu", "line-numbers", &["on", "relative"], "off"),
    ("relativenumber rnu", "line-numbers", &["relative"], "on"),
    ("wrap", "wrap", &["words", "characters", "on"], "off"),
    ("linebreak lbr", "wrap", &["words", "on", "off"], "characters"),
    ("breakindent bri", "wrap-indent", &["on"], "off"),
    ("list", "whitespace", &["on"], "off"),
    ("ignorecase ic", "vim.ignore-case", &["on", "smart"], "off"),
    ("smartcase scs", "vim.ignore-case", &["smart"], "on"),
    ("hlsearch hls", "vim.highlight-search", &["on"], "off"),
    ("wrapscan ws", "vim.wrap-search", &["on"], "off"),
    ("autoindent ai smartindent si cindent cin", "indent", &["on"], "off"),
    ("title", "title", &["on"], "off"),
];
/// The options whose value is that of a setting.
const VALUES: &[(&str, &str)] = &[
    ("textwidth tw", "reflow.width"),
    ("scrolloff so", "scroll-margin"),
    ("colorcolumn cc", "rulers"),
    ("makeprg mp", "build.command"),
];
/// The options whose value is the argument of a command.
const COMMANDS: &[(&str, &str)] = &[
    ("tabstop ts", "Tab"),
    (SHIFT_WIDTH, "Indent"),
    ("filetype ft syntax syn", "Language"),
    ("fileencoding fenc", "Encoding"),
    ("background bg", "Theme"),
];
const SHIFT_WIDTH: &str = "shiftwidth sw softtabstop sts";
const EXPAND_TAB: &str = "expandtab et";
const PASTE: &str = "paste";
const READ_ONLY: &str = "readonly ro";
/// The words that describe what apex does anyway.
const ALWAYS: &str = "incsearch is hidden hid nocompatible nocp ruler ru showcmd sc \
    showmode smd showmatch sm wildmenu wmnu autoread ar smarttab sta splitbelow sb splitright spr \
    termguicolors tgc undofile udf noswapfile noswf nobackup nobk nowritebackup nowb noerrorbells \
    noeb nospell magic nojoinspaces nojs startofline sol mouse=a encoding=utf-8 enc=utf-8 \
    laststatus=2 ls=2 backspace=indent,eol,start bs=2";
/// The characters of a register or a line that are listed.
const LISTED_COUNT_MAX: usize = 200;

pub(super) fn set(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let mut words = words(call.argument);
    check(call.argument)?;
    // A width would switch to spaces again.
    words.order_by_key(|it| matches!(*it, "noexpandtab" | "noet"));
    match words[..] {
        [] => play([apex("Settings")]),
        [word] if lists(ALWAYS, word) => Ok(Next::Nothing),
        [word] => match word.split_once('=') {
            Some((name, value)) => assign(scene, name, &value.replace(r"\ ", " ")),
            None => switch(scene, word),
        },
        // Each word must see the result of the one before.
        _ => Ok(Next::Play(
            words.iter().map(|it| ex(&format!("set {it}"))).collect(),
        )),
    }
}

/// Splits an argument at the blanks that no backslash precedes.
fn words(argument: &str) -> Vec<&str> {
    let mut is_escaped = false;
    let words = argument
        .split(move |c: char| !std::mem::replace(&mut is_escaped, c == '\\') && c.is_whitespace());
    words.filter(|word| !word.is_empty()).collect()
}

/// Fails if an argument of `:set` names an option that apex lacks.
pub(super) fn check(argument: &str) -> Result {
    let others = "fileformat ff clipboard cb clipboard+ clipboard^";
    for word in words(argument).into_iter().filter(|it| !lists(ALWAYS, it)) {
        let name = word.split(['=', '!', '?']).next().unwrap_or(word);
        let switch = name.strip_prefix("no").or(name.strip_prefix("inv"));
        let switch = switch.unwrap_or(name);
        let is_known = SWITCHES.iter().any(|row| lists(row.0, switch))
            || [EXPAND_TAB, PASTE, READ_ONLY]
                .iter()
                .any(|names| lists(names, switch))
            || COMMANDS.iter().any(|row| lists(row.0, name))
            || lists(others, name);
        if !is_known {
            setting_for(name)?;
        }
    }
    Ok(())
}

fn lists(names: &str, name: &str) -> bool {
    names.split(' ').any(|it| it == name)
}

fn unsupported(name: &str) -> Failure {
    format!("{name} is not a supported option; see Help vim").into()
}

fn setting_for(name: &str) -> Result<&str> {
    let own = SETTINGS.iter().any(|it| it.key == name).then_some(name);
    let key = VALUES.iter().find(|it| lists(it.0, name)).map(|it| it.1);
    key.or(own).ok_or_else(|| unsupported(name))
}

fn assign(scene: &mut Scene<'_>, name: &str, value: &str) -> Result<Next> {
    if let Some((_, command)) = COMMANDS.iter().find(|it| lists(it.0, name)) {
        return play([apex(format!("{command} {value}"))]);
    }
    match (name, value) {
        ("fileformat" | "ff", "unix") => return play([apex("Eol lf")]),
        ("fileformat" | "ff", "dos") => return play([apex("Eol crlf")]),
        ("clipboard" | "cb", "") => settings::set(scene.ws, "vim.clipboard", "off")?,
        ("clipboard" | "cb" | "clipboard+" | "clipboard^", _) => {
            settings::set(scene.ws, "vim.clipboard", "on")?;
        }
        ("textwidth" | "tw" | "colorcolumn" | "cc", "0") => {
            settings::set(scene.ws, setting_for(name)?, "")?;
        }
        ("colorcolumn" | "cc", _) => settings::set(scene.ws, "rulers", &value.replace(',', " "))?,
        _ => settings::set(scene.ws, setting_for(name)?, value)?,
    }
    if lists("textwidth tw", name) {
        scene.memory.text_width = value.parse().ok().filter(|width| *width > 0);
    }
    Ok(Next::Nothing)
}

/// Carries out `name`, `noname`, `invname`, `name!` or `name?`.
fn switch(scene: &mut Scene<'_>, word: &str) -> Result<Next> {
    let bare = word.trim_end_matches(['!', '?']);
    let name = bare
        .strip_prefix("no")
        .or(bare.strip_prefix("inv"))
        .unwrap_or(bare);
    let (id, buffer, _) = scene.ws.text(scene.view).ok_or(Failure::Evident)?;
    let own = BufferSettings::new(scene.ws.state(), buffer);
    let row = SWITCHES.iter().find(|it| lists(it.0, name));
    let was_on = match row {
        Some((_, key, on, _)) => {
            let value = value_of(scene, &own, key);
            on.contains(&truth(value).map_or(value, |it| if it { "on" } else { "off" }))
        }
        None if name == PASTE => scene.memory.is_pasting,
        None if lists(READ_ONLY, name) => scene.memory.read_only.contains(&id),
        None if lists(EXPAND_TAB, name) => indent::unit(&own) != Indent::Tab,
        None => {
            let value = describe(scene, &own, bare)?;
            scene.ws.info(format!("{bare}={value}"));
            return Ok(Next::Nothing);
        }
    };
    let is_change =
        word.ends_with('!') || word.starts_with("inv") || word.starts_with("no") == was_on;
    match row {
        _ if word.ends_with('?') => scene
            .ws
            .info(format!("{}{name}", if was_on { "" } else { "no" })),
        _ if !is_change => {}
        Some((_, key, on, off)) => settings::set(scene.ws, key, if was_on { off } else { on[0] })?,
        None if name == PASTE => scene.memory.is_pasting = !was_on,
        None if lists(READ_ONLY, name) && was_on => _ = scene.memory.read_only.remove(&id),
        None if lists(READ_ONLY, name) => _ = scene.memory.read_only.insert(id),
        None if was_on => return play([apex("Indent tabs")]),
        None => return play([apex(format!("Indent {}", indent::tab_stop(&own)))]),
    }
    Ok(Next::Nothing)
}

fn value_of<'a>(scene: &Scene<'_>, own: &BufferSettings<'a>, key: &str) -> &'a str {
    let setting = SETTINGS.iter().find(|it| it.key == key);
    let default = setting.map(|it| it.default_in(scene.ws.session.is_acme()));
    match own.get(key).or(default).unwrap_or_default() {
        // vim's options describe the current window.
        WRAP_PROSE if key == WRAP && is_code(own) => "off",
        WRAP_PROSE if key == WRAP => "words",
        value => value,
    }
}

/// Returns the value of an option that is not a switch.
fn describe(scene: &Scene<'_>, own: &BufferSettings<'_>, name: &str) -> Result<String> {
    Ok(match (name, indent::unit(own)) {
        (_, Indent::Spaces(width)) if lists(SHIFT_WIDTH, name) => width.to_string(),
        _ if lists(SHIFT_WIDTH, name) || lists("tabstop ts", name) => {
            indent::tab_stop(own).to_string()
        }
        ("filetype" | "ft", _) => own.language().unwrap_or_default().into(),
        ("fileformat" | "ff", _) if EOL.get(own.buffer()) == Some("crlf") => "dos".into(),
        ("fileformat" | "ff", _) => "unix".into(),
        ("fileencoding" | "fenc", _) => ENCODING.get(own.buffer()).unwrap_or("utf-8").into(),
        _ => value_of(scene, own, setting_for(name)?).into(),
    })
}

pub(super) fn list_registers(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    if scene.memory.registers.has_private {
        return Err("the registers are not listed, because they may hold private text".into());
    }
    let mut text = String::new();
    for (name, clip) in scene
        .memory
        .registers
        .iter()
        .filter(|it| is_named(call, it.0))
    {
        let start: String = clip.text().chars().take(LISTED_COUNT_MAX).collect();
        writeln!(text, "\"{name}  {}", one_line(&start)).ok();
    }
    print(scene, text, "the registers are empty")
}

pub(super) fn list_marks(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let cx = scene.cx()?;
    let marks = &scene.memory.marks;
    let mut text = String::new();
    let own = scene.ws.text(scene.view).map_or("", |(_, it, _)| it.name());
    for name in marks
        .names(scene.ws, scene.view)
        .filter(|it| is_named(call, *it))
    {
        let place = match marks.elsewhere(scene.ws, scene.view, name) {
            Some((path, q)) => format!("{path}:#{q}"),
            None => match marks.get(scene.ws, scene.view, name) {
                Ok(q) => format!("{own}:{}", lines::number(cx.text(), q) + 1),
                Err(_) => continue,
            },
        };
        writeln!(text, "{name}  {place}").ok();
    }
    print(scene, text, "no mark is set")
}

fn is_named(call: &Call<'_>, name: char) -> bool {
    call.argument.is_empty() || call.argument.contains(name)
}
