//! The arguments that rows ask for, with their present values.

use apex_commands::exec;
use apex_config::actions::{Argument, Row as Listing};
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::bundled_tools::TIDIER;
use apex_replica::model::format::{Eol, EolCounts, charset_of};
use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language::Languages;
use apex_replica::settings::{BufferSettings, roles};
use apex_replica::text::charset::Charset;

use super::row::Row;
use crate::app::workspace::Workspace;
use crate::input::Input;

/// The question for a row's argument.
#[derive(Clone, Debug)]
pub(crate) struct ArgumentPrompt {
    pub(crate) title: String,
    pub(crate) purpose: Purpose,
    /// The tool that asks, or empty.
    pub(crate) tool: String,
    pub(crate) answers: Answers,
    pub(crate) present: Option<String>,
}

/// Where the answer goes.
#[derive(Clone, Debug)]
pub(crate) enum Purpose {
    /// It completes this command line.
    Command(String),
    /// It is the new name under which a window is saved.
    SaveAs(ViewId),
    /// It is the name for one of the saves, by index, with which the user has answered a question.
    Resolve(exec::Resolution, usize),
    /// It is the value of a setting, for the project with a root or else for the user.
    Setting { key: String, root: Option<String> },
    /// It is a port to forward over ssh.
    Forward,
}

#[derive(Clone, Debug)]
pub(crate) enum Answers {
    Text,
    /// The rest of a command line, which may be empty.
    Arguments,
    Path,
    OneOf(Vec<String>),
    /// The usual ones. The user can type another.
    Suggested(Vec<String>),
}

impl ArgumentPrompt {
    /// Returns none for a row that runs as it is.
    pub(crate) fn of(ws: &Workspace, row: &Row) -> Option<Self> {
        let (answers, present) = match (&row.listing.argument, &row.input) {
            (Some(argument), _) => {
                let key = setting_key(&row.tool, &row.listing);
                (argument.into(), ws.session.setting(&key).map(String::from))
            }
            // With the acme preset, a command without its argument prints the value.
            (None, Input::Command(name)) if row.tool.is_empty() && !ws.session.is_acme() => {
                of_built_in(ws, name)?
            }
            (None, _) => return None,
        };

        Some(Self {
            title: row.label().into(),
            purpose: Purpose::Command(row.name().into()),
            tool: row.tool.clone(),
            answers,
            present,
        })
    }

    /// Returns the question for the rest of a built-in command's line.
    pub(crate) fn for_command(title: &str, command: &str, answers: Answers) -> Self {
        Self {
            title: title.into(),
            purpose: Purpose::Command(command.into()),
            tool: String::new(),
            answers,
            present: None,
        }
    }
}

impl From<&Argument> for Answers {
    fn from(argument: &Argument) -> Self {
        match argument {
            Argument::Text => Self::Text,
            Argument::Path => Self::Path,
            Argument::Choice(choices) => Self::OneOf(choices.clone()),
        }
    }
}

/// Returns the whole key of the setting that a tool's row names.
pub(crate) fn setting_key(tool: &str, listing: &Listing) -> String {
    format!("tool.{tool}.{}", listing.setting)
}

/// Returns `on` or `off`. Only `tidy` tells, because a formatter also runs to format on request.
pub(crate) fn format_on_save_state(ws: &Workspace) -> &'static str {
    if roles::profile(ws.state().meta(), TIDIER).is_enabled() {
        "on"
    } else {
        "off"
    }
}

fn of_built_in(ws: &Workspace, name: &str) -> Option<(Answers, Option<String>)> {
    let state = ws.state();
    let buffer = ws.focused_body().and_then(|view| ws.buffer(view));
    let settings = buffer.map(|buffer| BufferSettings::new(state, buffer));

    let listed = |words: &[&str]| Vec::from_iter(words.iter().map(|word| (*word).to_owned()));
    let completions = || exec::completions(state, &format!("{name} ")).unwrap_or_default();

    Some(match name {
        "Eol" => {
            let usual = buffer.and_then(|buffer| EolCounts::of(buffer.text()).majority());
            let present = usual.map(|eol| if eol == Eol::Crlf { "crlf" } else { "lf" });
            (Answers::OneOf(completions()), present.map(String::from))
        }
        "Encoding" => {
            let present = buffer.map(encoding_of);
            (Answers::Suggested(completions()), present)
        }
        "Indent" => {
            let present = settings.map(|settings| match indent::unit(&settings) {
                Indent::Tab => "tabs".into(),
                Indent::Spaces(width) => width.to_string(),
            });
            (
                Answers::Suggested(listed(&["tabs", "2", "4", "8"])),
                present,
            )
        }
        "Tab" => {
            let present = settings.map(|settings| indent::tab_stop(&settings).to_string());
            (Answers::Suggested(listed(&["2", "4", "8"])), present)
        }
        "Language" => {
            let names = Vec::from_iter(Languages::of(state, buffer).names());
            let present = settings.and_then(|settings| settings.language().map(String::from));
            (Answers::Suggested(listed(&names)), present)
        }
        "FormatOnSave" => {
            let present = format_on_save_state(ws).into();
            (Answers::OneOf(completions()), Some(present))
        }
        "Grant" | "Deny" | "Kill" => (Answers::Suggested(completions()), None),
        "AddFolder" | "History" | "Incl" => (Answers::Path, None),
        "ForgetFolder" => (Answers::Suggested(listed(&state.added_folders())), None),
        "Help" => (Answers::Text, None),
        _ => return None,
    })
}

/// Returns the name with which `Encoding` would keep a buffer as it is.
fn encoding_of(buffer: &Buffer) -> String {
    let charset = charset_of(buffer);
    let has_bom = buffer.text().char_at(0) == Some('\u{feff}');
    if charset == Charset::UTF_8 && has_bom {
        return "utf-8-bom".into();
    }
    charset.to_string().to_lowercase()
}
