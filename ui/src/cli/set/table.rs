//! The table of session settings. `apex set --help` and the manual are generated from it.

use apex_core::model::records::{self, Owner, Scope};

use crate::client::themes;
use crate::config::nearest;
use apex_ui_model::theme;

/// A setting that apex or a bundled tool reads.
pub(super) struct Setting {
    pub(super) key: &'static str,
    pub(super) default: &'static str,
    pub(super) help: &'static str,
}

pub(super) const SETTINGS: &[Setting] = &[
    Setting {
        key: "preset",
        default: "standard",
        help: "`acme` uses acme's layout, and its Tab, Esc and search.",
    },
    Setting {
        key: "layout",
        default: "panes",
        help: "`columns` tiles all windows, as the acme preset does by default.",
    },
    Setting {
        key: "theme",
        default: "auto",
        help: "`auto`, `light`, `dark`, `acme`, `terminal`, or a theme file's name.",
    },
    Setting {
        key: "line-numbers",
        default: "on",
        help: "`relative` counts from the cursor. `off` is the acme preset's default.",
    },
    Setting {
        key: "wrap",
        default: "words",
        help: "`off` cuts long lines. `characters`, the acme preset's default, wraps anywhere.",
    },
    Setting {
        key: "wrap-indent",
        default: "on",
        help: "`off` does not indent wrapped rows, which is the acme preset's default.",
    },
    Setting {
        key: "whitespace",
        default: "off",
        help: "`on` shows spaces and tabs, and `trailing` only those at the end of a line.",
    },
    Setting {
        key: "rulers",
        default: "unset",
        help: "The columns after which a ruler is shown, such as `80 100`.",
    },
    Setting {
        key: "scroll-margin",
        default: "3",
        help: "The rows that keys keep in view around the cursor. The acme preset has 0.",
    },
    Setting {
        key: "indent",
        default: "on",
        help: "`off` disables auto-indent, as the acme preset does by default.",
    },
    Setting {
        key: "pairs",
        default: "on",
        help: "`off` stops closing brackets and quotes, as the acme preset does by default.",
    },
    Setting {
        key: "reflow.width",
        default: "80",
        help: "The width for reflowing text, unless `.editorconfig` sets `max_line_length`.",
    },
    Setting {
        key: "completion.auto",
        default: "on",
        help: "`off` completes only on request, as the acme preset does by default.",
    },
    Setting {
        key: "clipboard.ask",
        default: "no",
        help: "`yes` reads the clipboard through your terminal (OSC 52).",
    },
    Setting {
        key: "terminal.copy",
        default: "unset",
        help: "`yes` or `no`: may terminal programs set the clipboard? Unset asks.",
    },
    Setting {
        key: "terminal.predict",
        default: "off",
        help: "`slow-links` shows keys in a terminal before a slow echo arrives.",
    },
    Setting {
        key: "build.command",
        default: "unset",
        help: "Command for `Build` in a project that has not been given one.",
    },
    Setting {
        key: "session.per-project",
        default: "off",
        help: "`on` in settings.toml makes `--project` the default.",
    },
    Setting {
        key: "regexp.syntax",
        default: "unset",
        help: "`sam` limits regular expressions to the sam editor's syntax.",
    },
    Setting {
        key: "private.patterns",
        default: "password managers' temporary files",
        help: "Colon-separated patterns of files to open as private buffers.",
    },
    Setting {
        key: "tool.tidy.off",
        default: "unset",
        help: "Patterns of files that tidy skips.",
    },
    Setting {
        key: "tool.tidy.keep-blanks",
        default: "unset",
        help: "Patterns of files in which tidy keeps trailing whitespace.",
    },
    Setting {
        key: "tool.tidy.keep-eof",
        default: "unset",
        help: "Patterns of files to which tidy adds no final newline.",
    },
    Setting {
        key: "tool.fmt.off",
        default: "unset",
        help: "Patterns of files that fmt skips.",
    },
    Setting {
        key: "tool.fmt.edition",
        default: "unset",
        help: "Rust edition for fmt, overriding the project's.",
    },
];

/// Returns the section of `apex set --help` that lists the settings.
pub(super) fn help() -> String {
    let entries = SETTINGS.iter().map(|setting| {
        let Setting { key, default, help } = setting;
        format!("\n  {key} (default: {default})\n      {help}")
    });
    format!("Settings:{}", entries.collect::<String>())
}

/// Returns an error message if the key belongs to a record that the user must not write.
pub(super) fn reserved(key: &str) -> Option<String> {
    let owner = match records::find(Scope::Session, key)?.owner {
        Owner::User => return None,
        Owner::Tool => "a tool",
        _ => "apex",
    };
    Some(format!(
        "{key} is internal state that {owner} maintains; `apex settings` lists what you can set"
    ))
}

/// Returns a warning if a key is unknown. Tools that are not in the table may use any key.
pub(super) fn warning(key: &str) -> Option<String> {
    if records::find(Scope::Session, key).is_some() {
        return reserved(key);
    }
    let known = || SETTINGS.iter().map(|setting| setting.key);
    let is_foreign = tool_of(key).is_some() && known().all(|other| tool_of(other) != tool_of(key));
    let is_valid = is_foreign || known().any(|other| other == key);
    (!is_valid).then(|| {
        format!(
            "unknown setting {key}; did you mean {}?",
            nearest(key, known())
        )
    })
}

/// Returns a warning if `value` is not one of a setting's values, or is an unusable theme.
pub(super) fn value_warning(key: &str, value: &str) -> Option<String> {
    let (choices, synonyms): (&[&str], &[&str]) = match key {
        "theme" => {
            let loaded = theme::file::load(value, false, themes::read);
            return loaded.err().map(|error| error.to_string());
        }
        "reflow.width" => {
            let is_valid = value.parse::<usize>().is_ok_and(|width| width > 0);
            return (!is_valid)
                .then(|| format!("invalid width {value:?}; use a number of columns"));
        }
        "rulers" => {
            let mut columns = value.split([' ', ',']).filter(|column| !column.is_empty());
            let wrong = columns.find(|column| column.parse::<u16>().is_err())?;
            return Some(format!(
                "invalid ruler {wrong:?}; use columns such as \"80 100\""
            ));
        }
        "scroll-margin" => {
            let is_valid = value.parse::<u16>().is_ok();
            return (!is_valid).then(|| format!("invalid margin {value:?}; use a number of rows"));
        }
        "preset" => (&["standard", "acme"], &[]),
        "layout" => (&["panes", "columns"], &[]),
        "wrap" => (&["words", "off", "characters"], &["true", "false"]),
        "line-numbers" => (&["on", "relative", "off"], &["true", "false", "yes", "no"]),
        "whitespace" => (&["on", "trailing", "off"], &["true", "false", "yes", "no"]),
        "wrap-indent" | "completion.auto" | "pairs" | "session.per-project" => {
            (&["on", "off"], &["true", "false", "yes", "no"])
        }
        "indent" => (&["on", "off"], &["true", "false", "no"]),
        "clipboard.ask" => (&["yes", "no"], &["false", "off"]),
        "terminal.copy" => (&["yes", "no"], &[]),
        "terminal.predict" => (&["slow-links", "off"], &["false", "no"]),
        _ => return None,
    };
    (!choices.contains(&value) && !synonyms.contains(&value)).then(|| {
        format!(
            "unknown value {value:?} for {key}; use {}",
            choices.join(" or ")
        )
    })
}

fn tool_of(key: &str) -> Option<&str> {
    Some(key.strip_prefix("tool.")?.split_once('.')?.0)
}
