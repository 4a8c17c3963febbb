//! The warnings in a journal. A notice has no field for its kind, so their affixes never change.

use alloc::format;
use alloc::string::String;

/// A kind of warning that the daemon withdraws when its cause is gone, even after a restart.
#[derive(Clone, Copy, Debug)]
pub enum Warning {
    /// `plumbing.toml` is invalid.
    Plumbing,
    /// A directory holds the files of a damaged journal.
    Quarantine,
    /// `settings.toml` has a mistake.
    Settings,
    /// A project's `settings.toml` has a mistake, or a setting that it may not make.
    ProjectSettings,
    /// The file history is damaged, or cannot be written.
    History,
    /// Some tools are not ready yet.
    Compiling,
    /// Several projects share the session.
    SharedSession,
    /// A tool's file cannot run.
    BrokenTool,
    /// A package is on offer or being installed, or its installation has ended.
    Package,
}

impl Warning {
    /// Returns the start and the end of every such warning.
    const fn affixes(self) -> (&'static str, &'static str) {
        match self {
            Self::Plumbing => ("ignoring the plumbing rules: ", ""),
            Self::Settings => ("settings.toml: ", ""),
            Self::ProjectSettings => (".apex/settings.toml: ", ""),
            Self::History => ("file history: ", ""),
            Self::Compiling => ("compiling tools for their first use: ", ""),
            Self::BrokenTool => ("cannot load the tool ", ""),
            Self::Package => ("package ", ""),
            Self::SharedSession => (
                "several projects share this session: ",
                "; run `Separate` to give each its own",
            ),
            Self::Quarantine => (
                "",
                " (move or delete that directory to dismiss this warning)",
            ),
        }
    }

    /// Returns the text of a warning.
    #[must_use]
    pub fn text(self, detail: &str) -> String {
        let (start, end) = self.affixes();
        format!("{start}{detail}{end}")
    }

    /// Returns whether a notice came from [`Self::text`].
    #[must_use]
    pub fn matches(self, text: &str) -> bool {
        let (start, end) = self.affixes();
        text.starts_with(start) && text.ends_with(end)
    }
}
