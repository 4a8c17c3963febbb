//! Which languages a session has shown, among those whose tools start only when they are needed.

use std::collections::BTreeSet;
use std::sync::Arc;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::settings::BufferSettings;

use crate::runtime::replica::Chunk;

/// The languages to look for in sessions.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Watched {
    pub(super) of_tools: BTreeSet<String>,
    /// Their packages can be offered. That alone does not justify a replica of a session.
    pub(super) of_offers: BTreeSet<String>,
}

#[derive(Debug, Default)]
pub(super) struct Demand {
    /// The languages that have a tool and have not been shown.
    awaited: BTreeSet<String>,
    /// A language stays here, so its tool runs until the session is closed.
    shown: BTreeSet<String>,
    /// The awaited languages that a preview or a popup has had. Their tools run too.
    previewed: BTreeSet<String>,
    has_grown: bool,
}

impl Demand {
    /// Replaces the languages that have a tool.
    pub(super) fn offer(&mut self, languages: &BTreeSet<String>) {
        self.shown.retain(|it| languages.contains(it));
        self.previewed.retain(|it| languages.contains(it));
        self.awaited = languages - &self.shown;
    }

    pub(super) fn awaits_any(&self, languages: &BTreeSet<String>) -> bool {
        !self.awaited.is_disjoint(languages)
    }

    /// Returns whether the session needs a tool with these languages in its manifest.
    pub(super) fn needs(&self, languages: &[String]) -> bool {
        let is_seen = |it: &String| self.shown.contains(it) || self.previewed.contains(it);
        languages.is_empty() || languages.iter().any(is_seen)
    }

    pub(super) fn has_buffer_in(&self, language: &str) -> bool {
        self.shown.contains(language)
    }

    /// Returns whether a language was shown for the first time since the last call.
    pub(super) fn take_growth(&mut self) -> bool {
        std::mem::take(&mut self.has_grown)
    }

    pub(super) fn note_preview(&mut self, language: &str) {
        if let Some(language) = self.awaited.get(&language.to_lowercase()) {
            self.has_grown |= self.previewed.insert(language.clone());
        }
    }

    fn note(&mut self, language: &str) {
        if let Some(language) = self.awaited.take(&language.to_lowercase()) {
            self.has_grown |= self.shown.insert(language);
        }
    }

    /// Notes the language of every buffer.
    pub(super) fn scan(&mut self, state: &State) {
        for (_, buffer) in state.buffers() {
            self.note_buffer(state, buffer);
        }
    }

    /// Notes the languages that these entries may have changed. Typing changes none.
    pub(super) fn follow(&mut self, chunks: &[Arc<Chunk>]) {
        for Chunk { told, state, .. } in chunks.iter().map(AsRef::as_ref) {
            for event in told {
                if let Some(buffer) = event.redetected().and_then(|id| state.buffer(id)) {
                    self.note_buffer(state, buffer);
                } else if event.changes_languages() {
                    self.scan(state);
                }
            }
        }
    }

    fn note_buffer(&mut self, state: &State, buffer: &Buffer) {
        if !self.awaited.is_empty()
            && buffer.kind() != BufferKind::Tag
            && let Some(language) = BufferSettings::new(state, buffer).language()
        {
            self.note(language);
        }
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::model::entry::SaveCause;

    use super::*;
    use crate::runtime::replica::Replica;
    use crate::runtime::testing::Script;

    #[test]
    fn a_language_is_needed_once_a_buffer_has_it() {
        let (mut script, mut demand) = (Script::new(), Demand::default());
        let mut replica = Replica::new(State::new(), &[]);
        let languages = ["lua", "ruby", "zig"].map(String::from);
        demand.offer(&languages.clone().into());
        let mut needed = |script: &mut Script| {
            demand.follow(&replica.apply(script.take()).unwrap());
            let is_needed = |it: &&String| demand.needs(std::slice::from_ref(it));
            let names = Vec::from_iter(languages.iter().filter(is_needed).cloned());
            (names.join(" "), demand.take_growth())
        };
        script.buffer(7, "/a.rs", "");
        assert_eq!(needed(&mut script), (String::new(), false));
        script.rename(7, "/a.zig");
        assert_eq!(needed(&mut script), ("zig".into(), true));
        script.buffer(8, "/run", "#!/usr/bin/env lua\n");
        script.save(8, SaveCause::Load, [0; 32]);
        assert_eq!(needed(&mut script), ("lua zig".into(), true));
        script.buffer(9, "/b.lua", "");
        assert_eq!(needed(&mut script), ("lua zig".into(), false));
    }
}
