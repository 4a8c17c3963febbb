//! Named features, by which clients and the daemon tell each other what they can do.
//!
//! Each side announces its features in the frame after its preamble. The first two releases skip
//! that frame and send none, so their features are inferred here.

use alloc::string::String;
use alloc::vec::Vec;

/// Ends the build string of a daemon that announces its features. A client cannot otherwise know
/// whether to wait for them. It ends in the marker that clients of the second release look for.
pub const BUILD_SUFFIX: &str = "+features+ext";
/// Ends the build string of a daemon that answers extension requests.
pub(crate) const EXTENSIONS_SUFFIX: &str = "+ext";
/// The build string of the `apex` program in the first two releases.
const RELEASED_CLIENT: &str = "apex 0.1.0";
/// The number in the pings of [`Feature::Heartbeat`].
pub const HEARTBEAT: u64 = u64::from_be_bytes(*b"apexbeat");
/// The most names that are read from an announcement.
const NAME_COUNT_MAX: usize = 256;

/// Something that a peer may be too old to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// The daemon answers the extension requests that have no feature of their own.
    Extensions,
    /// The daemon keeps private buffers out of its journal.
    PrivateBuffers,
    /// The daemon saves a buffer in its encoding.
    Encodings,
    /// The daemon acknowledges numbered terminal input.
    TerminalInput,
    /// The daemon hands its terminals over on SIGUSR1, which kills one that cannot.
    Handover,
    /// The daemon uses the origin of a location to find its file.
    LocateFrom,
    /// The daemon compares and reloads buffers for agents.
    AgentDisk,
    /// As a leader, the peer applies proposed buffer settings.
    BufferSettings,
    /// As a leader, the peer deletes a buffer that is no longer needed when the daemon proposes it.
    Unload,
    /// The daemon creates its settings file on request.
    SettingsFile,
    /// The daemon reports the running commands and the notifications of terminals.
    TerminalActivity,
    /// The daemon starts a new shell in the place of one that has exited.
    RestartShell,
    /// The UI reports or resolves the obstacles to tools' commands.
    BlockedCommands,
    /// The UI decodes the kinds of decorations that interface 1.2 added.
    DecorationKinds,
    /// The daemon reports the steps and the end of a tool's command to the UI that ran it.
    CommandSteps,
    /// The peer understands decisions about one tool's access to a project's files.
    FileAccess,
    /// The daemon tells a tool that the user accepted one of its completions.
    AcceptedCompletions,
    /// The daemon lists and creates directories for agents, and unloads their buffers.
    AgentFiles,
    /// The daemon moves leases between the UIs that share a session.
    Sharing,
    /// The daemon restricts a connection to viewing one session.
    ReadOnly,
    /// The daemon tells UIs of each other's names and positions.
    Presence,
    /// The daemon says whether a project is trusted.
    RequireTrust,
    /// After a [`HEARTBEAT`] ping, the daemon repeats its answer while data arrives.
    /// Later pings may be stuck behind that data.
    Heartbeat,
    /// The daemon reads compressed frames, and sends them once it has read one.
    Compression,
    /// The daemon defers bulk data for a UI that asks for it.
    Feed,
    /// The daemon tells UIs which command has caused a proposal or a notice.
    Causes,
    /// The daemon saves through `sudo` for a UI.
    Sudo,
    /// The daemon prepares comparisons, and as a leader the peer opens them.
    Comparisons,
    /// The daemon keeps earlier versions of files.
    Versions,
    /// The UI asks for the passwords that tools and their programs need.
    Secrets,
    /// The UI decodes the kinds of decorations that interface 1.3 added.
    Drawing,
    /// The UI gives keys to tools' commands, takes them back, and reports its mode.
    ToolInput,
    /// As a leader, the peer opens consoles.
    Consoles,
    /// As a leader, it gives a tool's terminal a window without moving the focus.
    ToolTerminals,
    /// The daemon lists and installs the tools of catalogues.
    Catalogue,
    /// The daemon writes a chosen theme to the settings file.
    KeepTheme,
    /// A UI that asks the daemon to run a tool's command gets its output.
    OutputForUis,
    /// The daemon records a project's operations, and takes them back.
    Timeline,
    /// A running tool can ask for one more host or folder.
    Access,
    /// The daemon writes any chosen setting to the settings file.
    KeepSetting,
    /// A UI shows the next steps that a tool's command offers.
    Offers,
    /// The daemon first compiles the tool for which a UI waits.
    AwaitTool,
}

/// The names on the wire, which never change. Add a row for each new feature.
const NAMES: [(Feature, &str); 42] = [
    (Feature::Extensions, "extensions"),
    (Feature::PrivateBuffers, "private-buffers"),
    (Feature::Encodings, "encodings"),
    (Feature::TerminalInput, "terminal-input"),
    (Feature::Handover, "handover"),
    (Feature::LocateFrom, "locate-from"),
    (Feature::AgentDisk, "agent-disk"),
    (Feature::BufferSettings, "buffer-settings"),
    (Feature::Unload, "unload"),
    (Feature::SettingsFile, "settings-file"),
    (Feature::TerminalActivity, "terminal-activity"),
    (Feature::RestartShell, "restart-shell"),
    (Feature::BlockedCommands, "blocked-commands"),
    (Feature::DecorationKinds, "decoration-kinds"),
    (Feature::CommandSteps, "command-steps"),
    (Feature::FileAccess, "file-access"),
    (Feature::AcceptedCompletions, "accepted-completions"),
    (Feature::AgentFiles, "agent-files"),
    (Feature::Sharing, "sharing"),
    (Feature::ReadOnly, "read-only"),
    (Feature::Presence, "presence"),
    (Feature::RequireTrust, "require-trust"),
    (Feature::Heartbeat, "heartbeat"),
    (Feature::Compression, "compression"),
    (Feature::Feed, "feed"),
    (Feature::Causes, "causes"),
    (Feature::Sudo, "sudo"),
    (Feature::Comparisons, "comparisons"),
    (Feature::Versions, "versions"),
    (Feature::Secrets, "secrets"),
    (Feature::Drawing, "drawing"),
    (Feature::ToolInput, "tool-input"),
    (Feature::Consoles, "consoles"),
    (Feature::ToolTerminals, "tool-terminals"),
    (Feature::Catalogue, "catalogue"),
    (Feature::KeepTheme, "keep-theme"),
    (Feature::OutputForUis, "output-for-uis"),
    (Feature::Timeline, "timeline-2"),
    (Feature::Access, "access"),
    (Feature::KeepSetting, "keep-setting"),
    (Feature::Offers, "offers"),
    (Feature::AwaitTool, "await-tool"),
];

/// The features of a peer. The default is none, as in the first release.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Features(u64);

impl Features {
    /// The features of this build.
    pub const ALL: Self = Self((1 << NAMES.len()) - 1);
    /// The features of the first release.
    pub const NONE: Self = Self(0);
    /// The features of the second release, which has extensions but announces nothing.
    pub const SECOND_RELEASE: Self = Self::NONE
        .with(Feature::Extensions)
        .with(Feature::PrivateBuffers)
        .with(Feature::Encodings)
        .with(Feature::TerminalInput)
        .with(Feature::Handover)
        .with(Feature::BufferSettings)
        .with(Feature::Unload);

    const fn with(self, feature: Feature) -> Self {
        Self(self.0 | 1 << feature as u32)
    }

    /// Returns whether the peer has a feature.
    #[must_use]
    pub const fn has(self, feature: Feature) -> bool {
        self.0 & 1 << feature as u32 != 0
    }

    /// Infers a daemon's features from its build string. Returns `None` if it will announce them.
    #[must_use]
    pub fn of_daemon(build: &str) -> Option<Self> {
        if build.ends_with(BUILD_SUFFIX) {
            None
        } else if build.ends_with(EXTENSIONS_SUFFIX) {
            Some(Self::SECOND_RELEASE)
        } else {
            Some(Self::NONE)
        }
    }

    /// Infers the features of a client that reached `Hello` without announcing any.
    ///
    /// The first two releases have the same build string, but the second sends its environment in
    /// an extension request. Other programs cannot be told apart, and get the benefit of the doubt.
    #[must_use]
    pub fn of_client(build: &str, has_sent_extension: bool) -> Self {
        if build == RELEASED_CLIENT && !has_sent_extension {
            Self::NONE
        } else {
            Self::SECOND_RELEASE
        }
    }

    /// Returns the names, separated by spaces.
    pub(super) fn encode(self) -> String {
        let present = NAMES.iter().filter(|(feature, _)| self.has(*feature));
        present.map(|(_, name)| *name).collect::<Vec<_>>().join(" ")
    }

    /// Ignores unknown names and those beyond the limit. None is stored, so any length is harmless.
    pub(super) fn decode(text: &[u8]) -> Self {
        let words = text.split(|byte| *byte == b' ').take(NAME_COUNT_MAX);
        let known = words.filter_map(|word| NAMES.iter().find(|(_, name)| name.as_bytes() == word));
        known.fold(Self::NONE, |features, (feature, _)| features.with(*feature))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_and_excess_names_are_ignored() {
        let unload = Features::NONE.with(Feature::Unload);
        assert_eq!(Features::decode(b"\xff  later unload unloading"), unload);
        let excess = "x ".repeat(NAME_COUNT_MAX) + "unload";
        assert_eq!(Features::decode(excess.as_bytes()), Features::NONE);
    }

    #[test]
    fn the_features_of_released_peers_are_inferred() {
        let (first, second) = (Features::NONE, Features::SECOND_RELEASE);
        assert_eq!(Features::of_daemon("apexd 0.1.0"), Some(first));
        assert_eq!(Features::of_daemon("apexd 0.1.0+ext"), Some(second));
        assert_eq!(Features::of_daemon("apexd 0.1.0+features+ext"), None);
        assert_eq!(Features::of_client("apex 0.1.0", false), first);
        assert_eq!(Features::of_client("apex 0.1.0", true), second);
        assert_eq!(Features::of_client("a script", false), second);
    }
}
