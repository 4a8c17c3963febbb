//! The settings that apply to one buffer.
//!
//! The first of these that has a value wins: the buffer, its language in its project, its language
//! in the session, its project, and the session.

use alloc::collections::BTreeMap;
use alloc::string::String;
use core::cell::OnceCell;

use ecow::EcoString;

use super::language::{self, Languages, Property};
use crate::model::buffer::Buffer;
use crate::model::state::State;

/// A buffer with its language and the settings around it.
#[derive(Clone, Debug)]
pub struct BufferSettings<'a> {
    buffer: &'a Buffer,
    session: Option<&'a BTreeMap<String, String>>,
    languages: Languages<'a>,
    /// Detection reads the text, so it is done at most once and only on demand.
    language: OnceCell<Option<EcoString>>,
}

impl<'a> BufferSettings<'a> {
    /// Returns the settings of one of a session's buffers.
    #[must_use]
    pub fn new(state: &'a State, buffer: &'a Buffer) -> Self {
        Self {
            session: Some(&state.meta().settings),
            languages: Languages::of(state, Some(buffer)),
            ..Self::without_session(buffer)
        }
    }

    pub(crate) fn without_session(buffer: &'a Buffer) -> Self {
        Self {
            buffer,
            session: None,
            languages: Languages::default(),
            language: OnceCell::new(),
        }
    }

    /// Returns the buffer.
    #[must_use]
    pub const fn buffer(&self) -> &'a Buffer {
        self.buffer
    }

    /// Returns the languages of the buffer's project.
    #[must_use]
    pub const fn languages(&self) -> &Languages<'a> {
        &self.languages
    }

    /// Returns the name of the buffer's language. Its setting may name one that apex does not know.
    #[must_use]
    pub fn language(&self) -> Option<&str> {
        let detect = || {
            let (buffer, languages) = (self.buffer, &self.languages);
            match buffer.setting(language::SETTING) {
                Some(own) => Some(languages.named(own).unwrap_or(own)),
                None => language::detect_in(languages, buffer.name(), buffer.text()),
            }
        };
        let name = self.language.get_or_init(|| detect().map(EcoString::from));
        name.as_deref()
    }

    /// Sets the language, in place of detection.
    pub fn assume_language(&mut self, name: &str) {
        self.language = Some(EcoString::from(name)).into();
    }

    /// Returns a property of the buffer's language.
    #[must_use]
    pub fn property(&self, property: Property) -> Option<&'a str> {
        self.languages.property(self.language()?, property)
    }

    /// Returns whether a property of the buffer's language is `on`.
    #[must_use]
    pub fn has(&self, property: Property) -> bool {
        self.language()
            .is_some_and(|it| self.languages.has(it, property))
    }

    /// Returns a setting.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<&'a str> {
        let of_session = || Some(self.session?.get(key)?.as_str());
        self.specific(key).or_else(of_session)
    }

    /// Returns a setting of the buffer, its language or its project.
    #[must_use]
    pub fn specific(&self, key: &str) -> Option<&'a str> {
        (self.buffer.setting(key))
            .or_else(|| self.of_language(key))
            .or_else(|| self.languages.setting(None, key))
    }

    /// Returns whether any language, or the buffer's project, has settings.
    #[must_use]
    pub const fn has_overrides(&self) -> bool {
        !self.languages.is_builtin()
    }

    /// Returns a setting that was made for the buffer's language.
    fn of_language(&self, key: &str) -> Option<&'a str> {
        let language = self.languages.overrides(key).then(|| self.language())??;
        self.languages.setting(Some(language), key)
    }
}
