//! The built-in languages together with the packages and settings that change them.

use alloc::vec::Vec;
use core::ops::Bound;

use super::builtin::{LANGUAGES, Language};
use super::property::Property;
use crate::model::buffer::Buffer;
use crate::model::packaged::Packaged;
use crate::model::records::{PACKAGED, PROJECT_ID, PROJECT_SETTING};
use crate::model::state::State;
use crate::model::switch::truth;

const KEY_PREFIX: &str = "language.";
/// The most steps from one language to those that it is like. This also ends a cycle.
const LIKE_COUNT_MAX: usize = 8;

/// The languages of a session, or of one project in it. The default has only the built-in ones.
#[derive(Clone, Debug, Default)]
pub struct Languages<'a> {
    /// The project's settings, and then the session's that name a language.
    overrides: Vec<Override<'a>>,
    /// The properties from packages. They change the table, so every setting comes before them.
    packaged: Vec<Override<'a>>,
}

#[derive(Clone, Copy, Debug)]
struct Override<'a> {
    /// `None` for a setting of the whole project.
    language: Option<&'a str>,
    key: &'a str,
    value: &'a str,
}

/// Returns the language and the rest of a key such as `language.go.tab`.
#[must_use]
pub fn split_key(key: &str) -> Option<(&str, &str)> {
    key.strip_prefix(KEY_PREFIX)?.split_once('.')
}

pub(super) fn builtin(name: &str) -> Option<&'static Language> {
    let mut all = LANGUAGES.iter();
    all.find(|language| language.name.eq_ignore_ascii_case(name))
}

impl<'a> Languages<'a> {
    /// Returns the languages for a buffer, or without one, those of the session.
    #[must_use]
    pub fn of(state: &'a State, buffer: Option<&Buffer>) -> Self {
        let meta = state.meta();
        let of_project = |id| {
            let all = PROJECT_SETTING.members(meta);
            all.filter_map(move |((of, key), value)| (of == id).then_some((key, value)))
        };
        let project = buffer.and_then(|buffer| PROJECT_ID.get(buffer));
        let from_prefix = (Bound::Included(KEY_PREFIX), Bound::Unbounded);
        let of_session = (meta.settings.range::<str, _>(from_prefix))
            .map(|(key, value)| (key.as_str(), value.as_str()))
            .take_while(|(key, _)| key.starts_with(KEY_PREFIX));
        let all = project.into_iter().flat_map(of_project).chain(of_session);
        let overrides = all.map(|(key, value)| {
            let (language, key) = split_key(key).map_or((None, key), |(it, key)| (Some(it), key));
            Override {
                language,
                key,
                value,
            }
        });
        let packaged = PACKAGED
            .members(meta)
            .filter_map(|(what, value)| match what {
                Packaged::Property { language, key } => Some(Override {
                    language: Some(language),
                    key,
                    value,
                }),
                _ => None,
            });
        Self {
            overrides: overrides.collect(),
            packaged: packaged.collect(),
        }
    }

    /// Returns the name of every language. One that settings change appears more than once.
    pub fn names(&self) -> impl Iterator<Item = &'a str> {
        let own = self.changes().filter_map(|it| it.language);
        LANGUAGES.iter().map(|language| language.name).chain(own)
    }

    /// Returns the name of the language that has this name or alias.
    #[must_use]
    pub fn named(&self, word: &str) -> Option<&'a str> {
        let is_word = |other: &str| other.eq_ignore_ascii_case(word);
        let is_defined = |name: &&str| is_word(name) && self.is_defined(name);
        (self.names().find(is_defined)).or_else(|| self.find(Property::Aliases, is_word))
    }

    /// Returns the language of fenced code, which can also be named by a file extension.
    #[must_use]
    pub fn of_fence(&self, word: &str) -> Option<&'a str> {
        let is_word = |other: &str| other.trim_start_matches('.').eq_ignore_ascii_case(word);
        (self.named(word)).or_else(|| self.find(Property::Extensions, is_word))
    }

    /// Returns a language's property unless that is empty.
    #[must_use]
    pub fn property(&self, language: &str, property: Property) -> Option<&'a str> {
        let is_inherited = !property.identifies() && property != Property::Like;
        let count = if is_inherited { LIKE_COUNT_MAX } else { 1 };
        let mut lineage = self.lineage(language).take(count);
        let value = lineage.find_map(|name| self.own(name, property));
        value.filter(|value| !value.is_empty())
    }

    /// Returns whether a language's property comes from the settings.
    #[must_use]
    pub fn is_set(&self, language: &str, property: Property) -> bool {
        let mut lineage = self.lineage(language);
        let source = lineage.find(|name| self.own(name, property).is_some());
        self.setting(Some(source.unwrap_or(language)), property.key())
            .is_some()
    }

    /// Returns whether a language's property is `on`.
    #[must_use]
    pub fn has(&self, language: &str, property: Property) -> bool {
        self.property(language, property).and_then(truth) == Some(true)
    }

    /// Returns a language and those that it is like, nearest first.
    pub fn lineage<'b>(&'b self, language: &'b str) -> impl Iterator<Item = &'b str> {
        let like = |name: &&str| self.named(self.own(name, Property::Like)?);
        core::iter::successors(Some(language), like).take(LIKE_COUNT_MAX)
    }

    /// Returns whether the project or a language has its own value for a setting.
    pub(crate) fn overrides(&self, key: &str) -> bool {
        self.overrides.iter().any(|it| it.key == key)
    }

    /// Returns whether neither the project nor any language has settings.
    pub(crate) const fn is_builtin(&self) -> bool {
        self.overrides.is_empty()
    }

    /// Returns a setting for one language, or with `None`, for the whole project.
    pub(crate) fn setting(&self, language: Option<&str>, key: &str) -> Option<&'a str> {
        let is_for_language = |other: Option<&str>| match language.zip(other) {
            Some((wanted, other)) => wanted.eq_ignore_ascii_case(other),
            None => language == other,
        };
        let mut all = self.overrides.iter();
        let found = all.find(|it| it.key == key && is_for_language(it.language));
        found.map(|it| it.value)
    }

    /// Returns the first language with a matching item in a list. Settings come before the table.
    pub(super) fn find(&self, list: Property, matches: impl Fn(&str) -> bool) -> Option<&'a str> {
        let mut all = self.configured(list).chain(Self::built_in(list));
        let found = all.find(|(_, items)| items.split_ascii_whitespace().any(&matches));
        found.map(|(name, _)| name)
    }

    /// Returns the languages that have a property in the settings, and its values.
    pub(super) fn configured(&self, list: Property) -> impl Iterator<Item = (&'a str, &'a str)> {
        let all = self.changes().filter(move |it| it.key == list.key());
        all.filter_map(|it| {
            let name = it.language?;
            Some((builtin(name).map_or(name, |known| known.name), it.value))
        })
    }

    /// Returns the languages that have a property in the table, and its values.
    pub(super) fn built_in(list: Property) -> impl Iterator<Item = (&'a str, &'a str)> {
        let all = LANGUAGES.iter();
        all.filter_map(move |language| Some((language.name, language.property(list)?)))
    }

    /// A misspelled name in a setting such as `language.js.wrap` must not hide the alias.
    fn is_defined(&self, name: &str) -> bool {
        let has = |property: &Property| self.setting(Some(name), property.key()).is_some();
        let is_packaged = self.packaged.iter().any(|it| it.is_for(name));
        builtin(name).is_some() || is_packaged || Property::ALL.iter().any(has)
    }

    fn changes(&self) -> impl Iterator<Item = &Override<'a>> {
        self.overrides.iter().chain(&self.packaged)
    }

    fn own(&self, language: &str, property: Property) -> Option<&'a str> {
        let configured = |property: Property| self.setting(Some(language), property.key());
        let packaged = |property: Property| {
            let mut all = self.packaged.iter();
            Some(
                all.find(|it| it.key == property.key() && it.is_for(language))?
                    .value,
            )
        };
        let from = |source: &dyn Fn(Property) -> Option<&'a str>| match source(property) {
            // The two marks of a comment belong together.
            None if property == Property::CommentEnd => source(Property::Comment).map(|_| ""),
            value => value,
        };
        from(&configured)
            .or_else(|| from(&packaged))
            .or_else(|| builtin(language)?.property(property))
    }
}

impl Override<'_> {
    fn is_for(&self, language: &str) -> bool {
        self.language
            .is_some_and(|own| own.eq_ignore_ascii_case(language))
    }
}
