//! Private buffers: replicated between the daemon and its clients, and stored nowhere.
//!
//! 1. A buffer is private from the entry that sets its `private` setting until it is closed. So
//!    are the tags of its windows. Only its name reaches the journal.
//! 2. A restarted daemon closes private buffers, so none returns empty. A running UI creates them
//!    again from its own replica.
//! 3. Output that may quote private text goes to a scratch buffer that is private by its name.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;

use crate::ids::{Shard, ViewId, WindowId};
use crate::log::Record;
use crate::model::buffer::private::is_marker;
use crate::model::entry::Op;
use crate::model::state::State;
use crate::text::wildcard;

/// The session setting with the patterns of private files, separated by colons.
pub const PATTERNS_SETTING: &str = "private.patterns";
/// Temporary files of pass, passage, gopass, lastpass-cli and ansible-vault.
pub const PATTERNS_DEFAULT: &str =
    "*/pass.*/*:*/passage.*/*:*/gopass-edit*:/dev/shm/gopass*:*/lpass.??????*:*/ansible-local-*/*";

/// Stands in the journal for a command line that may quote private text.
pub const COMMAND_PLACEHOLDER: &str = "private";

const ERRORS: &str = "+Private+Errors";
pub(super) const RECOVERED: &str = "+Private+Recovered";
/// These follow a file's name in the names of windows about it.
const DERIVED_SUFFIXES: [&str; 2] = ["+Diff", "+Preview"];

/// Returns the name of a directory's private counterpart of `+Errors`.
#[must_use]
pub fn errors_name(directory: &str) -> String {
    format!("{}/{ERRORS}", directory.trim_end_matches('/'))
}

/// Returns the name of the private counterpart of `+Recovered` for a directory (ending in a slash)
/// or a file.
#[must_use]
pub fn recovered_name(prefix: &str) -> String {
    format!("{prefix}{RECOVERED}")
}

/// Returns the notice that a restarted daemon shows for a private file.
#[must_use]
pub fn closed_notice(name: &str) -> String {
    format!("private buffer {name} was closed by a restart; reopen the saved file with --private")
}

/// Returns whether a buffer with this name must be private: it matches a pattern, holds output
/// about private text, or names a file that is open privately.
#[must_use]
pub fn is_private_name(state: &State, name: &str) -> bool {
    let source = DERIVED_SUFFIXES.iter().find_map(|it| name.strip_suffix(it));
    let file = source.unwrap_or(name);
    if file.is_empty() || file.ends_with('/') {
        return false;
    }
    let setting = state.meta().settings.get(PATTERNS_SETTING);
    name.ends_with(ERRORS)
        || name.ends_with(RECOVERED)
        || state
            .buffer_named(file)
            .is_some_and(|id| state.is_private(id))
        || is_covered(setting.map_or("", String::as_str), |pattern| {
            wildcard::matches_file(pattern, file)
        })
}

/// Returns whether the default patterns and then those of a setting cover the file that `is_match`
/// tests. The last one that matches decides, and one that starts with `!` is an exception.
pub fn is_covered(setting: &str, is_match: impl Fn(&str) -> bool) -> bool {
    let patterns = PATTERNS_DEFAULT.split(':').chain(setting.split(':'));
    let verdict = patterns.rev().map(str::trim).find_map(|pattern| {
        let exception = pattern.strip_prefix('!');
        let pattern = exception.unwrap_or(pattern);
        (!pattern.is_empty() && is_match(pattern)).then_some(exception.is_none())
    });
    verdict.unwrap_or(false)
}

/// Returns whether output names a private buffer, and so must be private too.
#[must_use]
pub fn names_private_buffer(state: &State, output: &str) -> bool {
    let mut names = state.private_buffers().map(|(_, buffer)| buffer.name());
    names.any(|name| !name.is_empty() && output.contains(name))
}

/// Returns whether a command's `winid` variable names the window of a private or secret buffer.
#[must_use]
pub fn is_confidential_winid(state: &State, winid: &str) -> bool {
    let window = winid.parse().map(WindowId::new);
    window.is_ok_and(|window| state.is_confidential_view(ViewId::Body(window)))
}

/// Tracks which shards of a stream of records are private.
///
/// The state cannot answer that, because a buffer may be closed before its records are sent on.
#[derive(Clone, Debug, Default)]
pub struct PrivateShards(BTreeSet<Shard>);

impl PrivateShards {
    /// Returns an empty set.
    #[must_use]
    pub const fn new() -> Self {
        Self(BTreeSet::new())
    }

    /// Notes the next record. Returns whether it made its shard private.
    pub fn note(&mut self, record: &Record) -> bool {
        matches!(&record.entry.op, Op::Buffer(op) if is_marker(op)) && self.0.insert(record.shard)
    }

    /// Returns whether a noted record made the shard private.
    #[must_use]
    pub fn contains(&self, shard: Shard) -> bool {
        self.0.contains(&shard)
    }
}
