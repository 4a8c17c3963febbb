//! The table of session settings. The palette, `apex set --help`, the template of `settings.toml`
//! and the manual follow from it.

use apex_replica::model::bundled_tools;
use apex_replica::model::records::{self, Owner, Scope};
pub use apex_replica::model::switch::truth;
use apex_replica::model::tool::ToolRole;
use apex_replica::replica::private::PATTERNS_SETTING;
use apex_replica::settings::conventions::ConventionKey;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language::{self, Languages, Property};

use crate::spelling::nearest;
use crate::{conventions, history, servers};

/// The key of the setting that names the theme. Only a UI knows which themes exist.
pub const THEME: &str = "theme";
/// The key of the setting that chooses the keymap.
pub const KEYS: &str = "keys";
/// The value of [`KEYS`] for vim keys.
pub const VIM_KEYS: &str = "vim";
/// The values of [`KEYS`], the default first.
pub const KEYMAPS: [&str; 2] = ["standard", VIM_KEYS];
/// The key of the setting that says how long lines are shown.
pub const WRAP: &str = "wrap";
/// The value of [`WRAP`] that wraps prose at words, and cuts the long lines of code.
pub const WRAP_PROSE: &str = "prose";
/// The key of the setting that lists the columns of rulers.
pub const RULERS: &str = "rulers";
/// The most rulers that are shown.
pub const RULER_COUNT_MAX: usize = 8;
/// The key of the setting that is read before a session is chosen, and so only from the file.
pub const PER_PROJECT: &str = "session.per-project";
/// The key of the setting that says when the tools of an unused project stop.
pub const IDLE_SECONDS: &str = "session.idle-seconds";
/// Describes the default of a setting that has no value by default.
pub const UNSET: &str = "unset";

/// A setting that apex or a bundled tool reads.
#[derive(Debug)]
pub struct Setting {
    /// Its name.
    pub key: &'static str,
    /// Its name on the screen.
    pub label: &'static str,
    /// Its default in the standard preset, or a description of that.
    pub default: &'static str,
    /// The description, in Markdown.
    pub help: &'static str,
    acme_default: Option<&'static str>,
    /// Its values in the order in which the palette steps through them, if they can be listed.
    choices: &'static [&'static str],
    /// Other accepted spellings of the choices.
    synonyms: &'static [&'static str],
    /// Describes what is wrong with a value, if the values cannot be listed.
    check: fn(&str) -> Option<String>,
    reach: Reach,
    /// Whether tools get it among a buffer's settings.
    is_for_tools: bool,
}

/// The narrowest group of files that can have its own value of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reach {
    Session,
    /// A trusted project.
    Project,
    /// A language or a trusted project.
    Buffer,
    /// A language or any project.
    Text,
}

impl Setting {
    const fn new(key: &'static str, label: &'static str, default: &'static str) -> Self {
        Self {
            key,
            label,
            default,
            help: "",
            acme_default: None,
            choices: &[],
            synonyms: &[],
            check: |_| None,
            reach: Reach::Session,
            is_for_tools: false,
        }
    }

    const fn of_role(role: ToolRole, label: &'static str) -> Self {
        Self::new(role.setting(), label, UNSET).per(Reach::Buffer)
    }

    const fn of_tool((key, label, help): (&'static str, &'static str, &'static str)) -> Self {
        Self::new(key, label, UNSET).help(help)
    }

    const fn help(self, help: &'static str) -> Self {
        Self { help, ..self }
    }

    const fn in_acme(mut self, default: &'static str) -> Self {
        self.acme_default = Some(default);
        self
    }

    const fn choices(self, choices: &'static [&'static str]) -> Self {
        Self { choices, ..self }
    }

    const fn also(self, synonyms: &'static [&'static str]) -> Self {
        Self { synonyms, ..self }
    }

    const fn switch(self) -> Self {
        self.choices(&["on", "off"])
            .also(&["true", "false", "yes", "no"])
    }

    const fn checked(self, check: fn(&str) -> Option<String>) -> Self {
        Self { check, ..self }
    }

    const fn per(self, reach: Reach) -> Self {
        Self { reach, ..self }
    }

    const fn read_by_tools(mut self) -> Self {
        self.is_for_tools = true;
        self
    }

    /// Returns its values, or none if they cannot be listed.
    #[must_use]
    pub const fn listed_choices(&self) -> &'static [&'static str] {
        self.choices
    }

    /// Returns the listed choice for another spelling of it, such as `off` for `false`.
    #[must_use]
    pub fn canonical<'a>(&self, value: &'a str) -> &'a str {
        let is_same = |choice: &&str| truth(choice).is_some() && truth(choice) == truth(value);
        self.choices.iter().copied().find(is_same).unwrap_or(value)
    }

    /// Returns whether a language can have its own value.
    #[must_use]
    pub const fn is_per_language(&self) -> bool {
        matches!(self.reach, Reach::Buffer | Reach::Text)
    }

    /// Returns the value that is in effect if the session has none.
    #[must_use]
    pub fn default_in(&self, is_acme: bool) -> &'static str {
        let acme = self.acme_default.filter(|_| is_acme);
        acme.unwrap_or(self.default)
    }

    /// Returns the choice that follows a value, if the setting has a fixed list of values.
    #[must_use]
    pub fn next_choice(&self, value: &str) -> Option<&'static str> {
        let choices = Some(self.choices).filter(|choices| !choices.is_empty())?;
        let value = self.canonical(value);
        let current = choices.iter().position(|choice| *choice == value);
        Some(choices[current.map_or(0, |index| index + 1) % choices.len()])
    }

    /// Returns a valid value, which is the default if that can be written.
    #[must_use]
    pub fn example(&self) -> &'static str {
        match self.default {
            _ if self.key == indent::SETTING => "4",
            UNSET => self.next_choice("").unwrap_or_default(),
            default => default,
        }
    }
}

/// Every setting, in the order in which it is listed.
pub const SETTINGS: &[Setting] = &[
    Setting::new("preset", "Preset", "standard")
        .help("`acme` uses acme's layout, and its Tab, Esc and search.")
        .choices(&["standard", "acme"]),
    Setting::new(KEYS, "Keymap (vim mode)", KEYMAPS[0])
        .help("`vim` gives vim's modes, keys and command line. Each UI can choose otherwise.")
        .choices(&KEYMAPS),
    Setting::new("layout", "Window layout", "panes")
        .help("`columns` tiles all windows, as the acme preset does by default.")
        .choices(&["panes", "columns"])
        .in_acme("columns"),
    Setting::new(THEME, "Colour theme", "auto")
        .help("The name of a theme, such as `dark` or `dracula`. `Theme` lists them.")
        .in_acme("acme"),
    Setting::new("line-numbers", "Line numbers", "on")
        .per(Reach::Buffer)
        .help("`relative` counts from the cursor. `off` is the acme preset's default.")
        .switch()
        .choices(&["on", "relative", "off"])
        .in_acme("off"),
    Setting::new(WRAP, "Word wrap", WRAP_PROSE)
        .per(Reach::Text)
        .help("`words` wraps code too, `off` nothing, and `characters` anywhere, as in acme.")
        .choices(&[WRAP_PROSE, "words", "off", "characters"])
        .also(&["true", "false"])
        .in_acme("characters"),
    Setting::new("wrap-indent", "Indent wrapped lines", "on")
        .per(Reach::Text)
        .help("`off` does not indent wrapped rows, which is the acme preset's default.")
        .switch()
        .in_acme("off"),
    Setting::new("whitespace", "Show whitespace", "off")
        .per(Reach::Buffer)
        .help("`on` shows spaces and tabs, and `trailing` only those at the end of a line.")
        .switch()
        .choices(&["on", "trailing", "off"]),
    Setting::new(RULERS, "Rulers", UNSET)
        .per(Reach::Buffer)
        .help("The columns after which a ruler is shown, such as `80 100`.")
        .checked(check_rulers),
    Setting::new("scroll-margin", "Scroll margin", "3")
        .help("The rows that keys keep in view around the cursor. The acme preset has 0.")
        .checked(check_margin)
        .in_acme("0"),
    Setting::new("indent", "Auto-indent", "on")
        .per(Reach::Text)
        .help("`off` disables auto-indent, as the acme preset does by default.")
        .choices(&["on", "off"])
        .also(&["true", "false", "no"])
        .in_acme("off"),
    Setting::new(indent::SETTING, "Indent size", UNSET)
        .per(Reach::Text)
        .help("`tabs` or a number of spaces, for a file that has no indentation yet.")
        .checked(check_unit),
    Setting::new(indent::TAB_SETTING, "Tab width", "4")
        .per(Reach::Text)
        .help("The columns between tab stops, unless `.editorconfig` sets them.")
        .checked(check_tab),
    Setting::new("continue", "Continue comments and lists", "on")
        .per(Reach::Buffer)
        .help("`off` stops a new line from continuing a comment or a list.")
        .switch(),
    Setting::new("paste.indent", "Indent on paste", "on")
        .per(Reach::Buffer)
        .help("`off` pastes code with the indentation that it has.")
        .switch(),
    Setting::new("pairs", "Auto-close brackets", "on")
        .per(Reach::Buffer)
        .help("`off` stops closing brackets and quotes, as the acme preset does by default.")
        .switch()
        .in_acme("off"),
    Setting::new("reflow.width", "Reflow width", "80")
        .per(Reach::Text)
        .help("The width for reflowing text, unless `.editorconfig` sets `max_line_length`.")
        .checked(check_width),
    Setting::new("completion.auto", "Complete as you type", "on")
        .per(Reach::Buffer)
        .help("`off` completes only on request, as the acme preset does by default.")
        .switch()
        .in_acme("off"),
    Setting::new("hover", "Hover popups", "on")
        .per(Reach::Buffer)
        .help("`off` shows no types or errors under the mouse pointer, as the acme preset does.")
        .switch()
        .in_acme("off"),
    Setting::new("inlay-hints", "Inlay hints", "off")
        .per(Reach::Buffer)
        .help("`on` shows inferred types and parameter names in code.")
        .switch()
        .read_by_tools(),
    Setting::new("code-lenses", "Code lenses", "on")
        .per(Reach::Buffer)
        .help("`off` hides the buttons of language servers and of tests, as the acme preset does.")
        .switch()
        .in_acme("off")
        .read_by_tools(),
    Setting::new("highlight-symbol", "Highlight occurrences", "on")
        .per(Reach::Buffer)
        .help("`off` does not mark the uses of the symbol at the cursor, as in the acme preset.")
        .switch()
        .in_acme("off")
        .read_by_tools(),
    Setting::new("clipboard.ask", "Read clipboard by OSC 52", "no")
        .help("`yes` reads the clipboard through your terminal (OSC 52).")
        .choices(&["yes", "no"])
        .also(&["false", "off"]),
    Setting::new("vim.clipboard", "Vim: system clipboard", "off")
        .help("`on` makes vim keys yank to the system clipboard, and put from it.")
        .switch(),
    Setting::new("vim.ignore-case", "Vim: ignore case", "off")
        .help("`on` makes vim's searches ignore case, and `smart` unless they have a capital.")
        .switch()
        .choices(&["off", "smart", "on"]),
    Setting::new("vim.highlight-search", "Vim: highlight search", "on")
        .help("`off` does not highlight the matches after one of vim's searches.")
        .switch(),
    Setting::new("vim.wrap-search", "Vim: search wraps around", "on")
        .help("`off` stops vim's searches at the ends of the text.")
        .switch(),
    Setting::new("browser.font", "Browser: font", UNSET)
        .help("The monospaced font in a browser, or several with commas between them."),
    Setting::new("browser.font-size", "Browser: font size", UNSET)
        .help("The size of that font in pixels, from 6 to 72. Unset follows the browser.")
        .checked(check_font_size),
    Setting::new("title", "Set the window title", "on")
        .help("`off` leaves the title of your terminal alone.")
        .switch(),
    Setting::new("terminal.copy", "Terminal: clipboard access", UNSET)
        .help("`yes` or `no`: may terminal programs set the clipboard? Unset asks.")
        .choices(&["yes", "no"]),
    Setting::new("terminal.predict", "Terminal: local echo", "off")
        .help("`slow-links` shows keys in a terminal before a slow echo arrives.")
        .choices(&["slow-links", "off"])
        .also(&["false", "no"]),
    Setting::new("build.command", "Build command", UNSET)
        .per(Reach::Project)
        .help("Command for `Build` in a project that has not been given one."),
    Setting::new(PER_PROJECT, "One session per project", "on")
        .help("`off` in settings.toml keeps all projects in the session `main`.")
        .switch(),
    Setting::new(IDLE_SECONDS, "Stop idle tools after", "300")
        .help("How long a project is unused before its tools stop. With 0, they never do.")
        .checked(check_seconds),
    Setting::new("regexp.syntax", "Regular expression syntax", UNSET)
        .help("`sam` limits regular expressions to the sam editor's syntax."),
    Setting::new(PATTERNS_SETTING, "Private files", UNSET)
        .help("Colon-separated patterns of more files to open as private buffers."),
    Setting::new(history::SECRET_PATTERNS, "Secret files", UNSET)
        .help("Colon-separated patterns of more secret files. `!` makes an exception."),
    Setting::new(history::SWITCH, "Local history", "on")
        .help("`off` stores no more versions of files.")
        .switch(),
    Setting::new(history::DAYS, "History: days to keep", "30")
        .help("The days for which a version is kept.")
        .checked(history::check_days),
    Setting::new(history::SIZE, "History: total size", "256MB")
        .help("The size of a session's history, above which the oldest versions are removed.")
        .checked(history::check_size),
    Setting::new(history::FILE_SIZE, "History: largest file", "8MB")
        .help("The size of the largest file that gets versions, up to 8MB.")
        .checked(history::check_file_size),
    Setting::new(history::EXCLUDE, "History: files to skip", UNSET)
        .help("Colon-separated patterns of files that get no versions."),
    Setting::new(history::COMMANDS, "History: shell commands", "on")
        .help("`off` keeps the commands of shells out of the timeline.")
        .switch(),
    Setting::of_role(ToolRole::Files, "Tool for opening files").help("The tool that finds files."),
    Setting::of_role(ToolRole::Search, "Tool for searching")
        .help("The tool that searches the project."),
    Setting::of_role(ToolRole::Tree, "Tool for the file tree")
        .help("The tool that shows the file tree."),
    Setting::of_role(ToolRole::VersionControl, "Tool for version control")
        .help("The tool for version control."),
    Setting::of_role(ToolRole::Format, "Tool for formatting").help("The tool that formats."),
    Setting::of_role(ToolRole::Highlight, "Tool for highlighting")
        .help("The tool that highlights."),
    Setting::of_role(ToolRole::Code, "Tool for code intelligence")
        .help("The tool for code intelligence."),
    Setting::of_role(ToolRole::Tests, "Tool for tests").help("The tool that runs tests."),
    Setting::of_role(ToolRole::Debug, "Tool for debugging").help("The tool that debugs."),
    Setting::of_role(ToolRole::Agent, "Tool for coding agents")
        .help("The tool that talks to a coding agent."),
    Setting::of_tool(bundled_tools::SETTINGS[0]),
    Setting::of_tool(bundled_tools::SETTINGS[1]),
    Setting::of_tool(bundled_tools::SETTINGS[2]),
    Setting::of_tool(bundled_tools::SETTINGS[3]),
    Setting::of_tool(bundled_tools::SETTINGS[4]),
];

/// Returns the settings that tools get among a buffer's own.
pub fn for_tools() -> impl Iterator<Item = &'static Setting> {
    SETTINGS.iter().filter(|setting| setting.is_for_tools)
}

/// Returns the section of `apex set --help` that lists the settings.
#[must_use]
pub fn help() -> String {
    let entries = SETTINGS.iter().map(|setting| {
        let Setting {
            key, default, help, ..
        } = setting;
        format!("\n  {key} (default: {default})\n      {help}")
    });
    format!("Settings:{}", entries.collect::<String>())
}

/// Returns an error message if the key belongs to a record that the user must not write.
#[must_use]
pub fn reserved(key: &str) -> Option<String> {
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
#[must_use]
pub fn warning(key: &str) -> Option<String> {
    if records::find(Scope::Session, key).is_some() {
        return reserved(key);
    }
    if let Some((name, key)) = language::split_key(key) {
        return language_warning(name, key);
    }
    if let Some(key) = ConventionKey::parse(key) {
        return conventions::field(key.topic, key.field).err();
    }
    if servers::is_key(key) {
        return Some(format!(
            "{key} has no effect here; use tools/{}.toml",
            servers::TOOL
        ));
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

fn language_warning(name: &str, key: &str) -> Option<String> {
    let properties = Property::ALL.iter().map(|property| property.key());
    let settings = SETTINGS.iter().filter(|it| it.is_per_language());
    let known = properties.chain(settings.map(|setting| setting.key));
    if find(key).is_some_and(|setting| !setting.is_per_language()) {
        return Some(format!("{key} cannot differ between languages"));
    }
    if !known.clone().any(|other| other == key) {
        let nearest = nearest(key, known);
        return Some(format!("a language has no {key}; did you mean {nearest}?"));
    }
    let proper = Languages::default().named(name)?;
    (!proper.eq_ignore_ascii_case(name)).then(|| format!("write language.{proper}, not {name}"))
}

/// Returns why a project may not make a setting, if it may not.
#[must_use]
pub fn refusal_for_project(key: &str, is_trusted: bool) -> Option<String> {
    let of_language = language::split_key(key).map(|(_, key)| key);
    let reach = match (
        of_language.and_then(Property::parse),
        of_language.unwrap_or(key),
    ) {
        (
            Some(
                Property::Like | Property::IndentUnit | Property::NeedsTabs | Property::ReflowWidth,
            ),
            _,
        ) => Reach::Text,
        (Some(property), _) if property.identifies() => Reach::Text,
        (Some(_), _) => Reach::Buffer,
        (None, _) if servers::is_key(key) => Reach::Project,
        (None, key) => find(key).map_or(Reach::Session, |setting| setting.reach),
    };
    match reach {
        Reach::Session => Some(format!("a project cannot set {key}; use your own settings")),
        Reach::Project | Reach::Buffer if !is_trusted => Some(format!(
            "{key} applies only in a trusted project; choose `Trust`"
        )),
        Reach::Project | Reach::Buffer | Reach::Text => None,
    }
}

/// Returns the setting with a key.
#[must_use]
pub fn find(key: &str) -> Option<&'static Setting> {
    SETTINGS.iter().find(|setting| setting.key == key)
}

/// Returns the columns in a value of [`RULERS`], and the words that are not columns.
pub fn rulers(value: &str) -> impl Iterator<Item = Result<u16, &str>> {
    let words = value.split([' ', ',']).filter(|word| !word.is_empty());
    words.map(|word| word.parse().or(Err(word)))
}

/// Returns a warning if `value` is not one of a setting's values.
#[must_use]
pub fn value_warning(key: &str, value: &str) -> Option<String> {
    if let Some(key) = ConventionKey::parse(key) {
        return key.topic.field(key.field)?.mistake(value);
    }

    let setting = find(language::split_key(key).map_or(key, |(_, key)| key))?;
    if setting.choices.is_empty() {
        return (setting.check)(value);
    }
    (!setting.choices.contains(&value) && !setting.synonyms.contains(&value)).then(|| {
        let choices = setting.choices.join(" or ");
        format!("unknown value {value:?} for {key}; use {choices}")
    })
}

fn check_width(value: &str) -> Option<String> {
    let is_valid = value.parse::<usize>().is_ok_and(|width| width > 0);
    (!is_valid).then(|| format!("invalid width {value:?}; use a number of columns"))
}

fn check_seconds(value: &str) -> Option<String> {
    let message = || format!("invalid time {value:?}; use a number of seconds");
    value.parse::<u32>().is_err().then(message)
}

fn check_unit(value: &str) -> Option<String> {
    let message = || format!("invalid indentation {value:?}; use tabs, or from 1 to 64 spaces");
    Indent::parse(value).is_none().then(message)
}

fn check_tab(value: &str) -> Option<String> {
    let is_valid = matches!(Indent::parse(value), Some(Indent::Spaces(_)));
    (!is_valid).then(|| format!("invalid tab width {value:?}; use from 1 to 64 columns"))
}

fn check_rulers(value: &str) -> Option<String> {
    match rulers(value).find_map(Result::err) {
        Some(wrong) => Some(format!(
            "invalid ruler {wrong:?}; use columns such as \"80 100\""
        )),
        None => (rulers(value).count() > RULER_COUNT_MAX)
            .then(|| format!("too many rulers; use at most {RULER_COUNT_MAX}")),
    }
}

fn check_font_size(value: &str) -> Option<String> {
    let is_valid = value.is_empty()
        || value
            .parse::<f32>()
            .is_ok_and(|size| (6.0..=72.0).contains(&size));
    (!is_valid).then(|| format!("invalid font size {value:?}; use a number from 6 to 72"))
}

fn check_margin(value: &str) -> Option<String> {
    let is_valid = value.parse::<u16>().is_ok();
    (!is_valid).then(|| format!("invalid margin {value:?}; use a number of rows"))
}

fn tool_of(key: &str) -> Option<&str> {
    Some(key.strip_prefix("tool.")?.split_once('.')?.0)
}
