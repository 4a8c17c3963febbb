//! The properties of built-in commands on which the engine, UIs and the tool host depend.

/// The effect of a command, as far as code other than the command needs to know.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    /// None of the following, or it is not a built-in command.
    #[default]
    Other,
    /// Moves the selection to the clipboard.
    Cut,
    /// Copies the selection. Its key also cancels, as Ctrl-C does in a terminal.
    Copy,
    /// Inserts the clipboard.
    Paste,
    /// Saves one buffer.
    Save,
    /// Saves one buffer even if its file has changed.
    Overwrite,
    /// Saves every modified buffer.
    SaveAll,
    /// Ends the UI.
    Exit,
    /// Stops other commands, so it must never wait behind them.
    Interrupt,
    /// Opens a terminal, for which the keys that follow are meant.
    Terminal,
    /// Opens a file, for which the keys that follow are meant.
    Open,
    /// Places windows itself.
    Layout,
    /// Opens the list of commands.
    Palette,
    /// Opens the list of windows.
    Windows,
    /// Switches to another session, or opens the list of them.
    Sessions,
    /// May set variables, whose values must stay out of the journal.
    Variables,
    /// Chooses a theme, or opens the list of them. Only a UI knows their names.
    Themes,
    /// Goes to a location, for which the keys that follow are meant.
    Location,
    /// May move the focus in another way, such as by adding or closing a window.
    Focus,
    /// Follows another UI, or opens the list of them. Only a UI knows their names.
    Follow,
}

impl Kind {
    /// Returns whether later keys must wait for the command, because it decides where they go.
    #[must_use]
    pub const fn moves_focus(self) -> bool {
        matches!(
            self,
            Self::Terminal
                | Self::Open
                | Self::Layout
                | Self::Palette
                | Self::Windows
                | Self::Sessions
                | Self::Themes
                | Self::Location
                | Self::Focus
                | Self::Follow
        )
    }

    /// Returns whether the command writes buffers to their files.
    #[must_use]
    pub const fn saves(self) -> bool {
        matches!(self, Self::Save | Self::Overwrite | Self::SaveAll)
    }
}

/// The harm that a command can do if it is run by mistake.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Risk {
    /// Discards unsaved text in its window.
    OwnText,
    /// Discards unsaved text in any window.
    AnyText,
    /// Edits a text, saves it or stops a program, which is harmless only if it was meant.
    Acts,
    /// Replaces a file without a check.
    Overwrites,
    /// Starts a program in its directory.
    Program,
    /// Changes what tools may do.
    Permits,
}

/// The capability that a tool needs to execute a command in a window that it can read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ToolAccess {
    /// No tool may execute it.
    Denied,
    /// Reading is enough. The tool cannot give arguments.
    Read,
    /// Proposing changes to the window's buffer.
    Propose,
    /// Proposing changes to every buffer.
    ProposeAll,
    /// Saving the window's buffer. The tool cannot give arguments.
    Put,
    /// Saving every buffer. The tool cannot give arguments.
    PutAll,
}
