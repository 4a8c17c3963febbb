//! The table of session settings. `apex set --help` and the manual are generated from it.

/// A setting that apex or a bundled tool reads.
struct Setting {
    key: &'static str,
    default: &'static str,
    help: &'static str,
}

const SETTINGS: &[Setting] = &[
    Setting {
        key: "theme",
        default: "acme",
        help: "Colour theme: `acme`, `dark` or `terminal`.",
    },
    Setting {
        key: "indent",
        default: "off",
        help: "`on` starts a new line with the previous line's indentation.",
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
