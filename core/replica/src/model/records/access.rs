//! Typed reading and writing of records.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::marker::PhantomData;
use core::ops::Bound;

use super::codec::Codec;
use crate::model::entry::{BufferOp, MetaOp, WindowOp};

/// A session's metalog, a buffer or a window.
pub trait Store {
    /// Returns its settings, records included.
    fn stored(&self) -> &BTreeMap<String, String>;
}

impl Store for BTreeMap<String, String> {
    fn stored(&self) -> &Self {
        self
    }
}

/// A write to a setting. It converts into an operation on the metalog, a buffer or a window.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Setting {
    /// The full key.
    pub key: String,
    /// The new value, or `None` to remove the setting.
    pub value: Option<String>,
}

impl Setting {
    /// Returns a write to a setting that is not a record, or whose key is already encoded.
    pub fn new(key: impl Into<String>, value: Option<String>) -> Self {
        let key = key.into();
        Self { key, value }
    }
}

macro_rules! into_op {
    ($($op:ty),*) => {$(
        impl From<Setting> for $op {
            fn from(Setting { key, value }: Setting) -> Self {
                Self::Setting { key, value }
            }
        }
    )*};
}

into_op!(MetaOp, BufferOp, WindowOp);

/// One setting whose value is encoded by `V`.
#[derive(Debug)]
pub struct Record<V: ?Sized, Key = &'static str> {
    key: Key,
    codec: PhantomData<V>,
}

impl<V: ?Sized> Record<V> {
    pub(super) const fn new(key: &'static str) -> Self {
        let codec = PhantomData;
        Self { key, codec }
    }

    /// Returns the setting's key.
    #[must_use]
    pub const fn key(&self) -> &'static str {
        self.key
    }

    /// Returns the same record without its codec, to copy or compare the stored text.
    #[must_use]
    pub const fn as_text(&self) -> Record<str> {
        Record::new(self.key)
    }
}

impl<V: Codec + ?Sized, Key: AsRef<str>> Record<V, Key> {
    /// Returns the value, unless it is absent or malformed.
    pub fn get<'a>(&self, store: &'a impl Store) -> Option<V::Value<'a>> {
        V::decode(store.stored().get(self.key.as_ref())?)
    }

    /// Returns whether it is stored, even with a value that this release cannot decode.
    pub fn exists(&self, store: &impl Store) -> bool {
        store.stored().contains_key(self.key.as_ref())
    }

    /// Like [`Self::replace`], but returns `None` if the write would change nothing.
    pub fn update(&self, store: &impl Store, value: Option<V::Value<'_>>) -> Option<Setting> {
        let key = self.key.as_ref();
        let text = value.map(V::encode);
        let differs = store.stored().get(key) != text.as_ref();
        differs.then(|| Setting::new(key, text))
    }

    /// Returns the write that stores a value.
    pub fn set(&self, value: V::Value<'_>) -> Setting {
        self.replace(Some(value))
    }

    /// Returns the write that removes the record.
    pub fn clear(&self) -> Setting {
        self.replace(None)
    }

    /// Returns the write that stores a value or removes the record.
    pub fn replace(&self, value: Option<V::Value<'_>>) -> Setting {
        Setting::new(self.key.as_ref(), value.map(V::encode))
    }

    /// Returns the key and the encoded value, for a map of settings.
    pub fn entry(&self, value: V::Value<'_>) -> (String, String) {
        (self.key.as_ref().into(), V::encode(value))
    }
}

/// Records whose keys differ in a parameter, which is encoded by `K`.
#[derive(Debug)]
pub struct Family<K: ?Sized, V: ?Sized> {
    /// The parts of the pattern before and after `*`.
    prefix: &'static str,
    suffix: &'static str,
    codecs: PhantomData<fn(&K, &V)>,
}

impl<K: Codec + ?Sized, V: Codec + ?Sized> Family<K, V> {
    pub(super) const fn new(pattern: &'static str) -> Self {
        let mut star = 0;
        while pattern.as_bytes()[star] != b'*' {
            star += 1;
        }
        Self {
            prefix: pattern.split_at(star).0,
            suffix: pattern.split_at(star + 1).1,
            codecs: PhantomData,
        }
    }

    /// Returns the same family without the values' codec, so that it includes the members
    /// that this release cannot decode.
    #[must_use]
    pub const fn as_text(&self) -> Family<K, str> {
        self.read_as()
    }

    /// Returns the same family with another codec for its values.
    pub(super) const fn read_as<Other: ?Sized>(&self) -> Family<K, Other> {
        Family {
            prefix: self.prefix,
            suffix: self.suffix,
            codecs: PhantomData,
        }
    }

    /// Returns one member.
    pub fn at(&self, parameter: K::Value<'_>) -> Record<V, String> {
        Record {
            key: [self.prefix, K::encode(parameter).as_str(), self.suffix].concat(),
            codec: PhantomData,
        }
    }

    /// Returns a member's value without building its key. It suits a small family that is
    /// read for every typed key.
    pub fn find<'a>(self, wanted: &K::Value<'a>, store: &'a impl Store) -> Option<V::Value<'a>>
    where
        K::Value<'a>: PartialEq,
    {
        let mut members = self.members(store);
        Some(members.find(|(own, _)| own == wanted)?.1)
    }

    /// Returns the parameter of a key that belongs to the family.
    #[must_use]
    pub fn parameter<'a>(&self, key: &'a str) -> Option<K::Value<'a>> {
        K::decode(self.encoded_parameter(key)?)
    }

    fn encoded_parameter<'a>(&self, key: &'a str) -> Option<&'a str> {
        key.strip_prefix(self.prefix)?.strip_suffix(self.suffix)
    }

    /// Returns the well-formed members in the order of their keys.
    pub fn members<'a>(
        self,
        store: &'a impl Store,
    ) -> impl Iterator<Item = (K::Value<'a>, V::Value<'a>)> {
        let settings = self.candidates(store);
        settings.filter_map(move |(key, value)| Some((self.parameter(key)?, V::decode(value)?)))
    }

    /// Returns the members whose stored text contains a word. Searching costs far less than
    /// decoding, so this suits a family of long values that is read for a key press.
    pub fn mentioning<'a>(
        self,
        word: &str,
        store: &'a impl Store,
    ) -> impl Iterator<Item = (K::Value<'a>, V::Value<'a>)> {
        let settings = self.candidates(store);
        let found = settings.filter(move |(_, value)| value.contains(word));
        found.filter_map(move |(key, value)| Some((self.parameter(key)?, V::decode(value)?)))
    }

    /// Returns the writes after which the family has exactly the [entries](Record::entry) `wanted`.
    pub fn mirror(&self, store: &impl Store, wanted: &BTreeMap<String, String>) -> Vec<Setting> {
        let stored = store.stored();
        let is_obsolete =
            |key: &&String| self.encoded_parameter(key).is_some() && !wanted.contains_key(*key);
        let keys = self.candidates(store).map(|(key, _)| key);
        let keys = keys.filter(is_obsolete).chain(wanted.keys());
        keys.filter(|key| stored.get(*key) != wanted.get(*key))
            .map(|key| Setting::new(key, wanted.get(key).cloned()))
            .collect()
    }

    /// Returns the settings whose keys start like the family's.
    fn candidates<'a, S: Store>(
        &self,
        store: &'a S,
    ) -> impl Iterator<Item = (&'a String, &'a String)> + use<'a, S, K, V> {
        let prefix = self.prefix;
        let from_prefix = (Bound::Included(prefix), Bound::Unbounded);
        let settings = store.stored().range::<str, _>(from_prefix);
        settings.take_while(move |(key, _)| key.starts_with(prefix))
    }
}
